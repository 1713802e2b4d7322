/* What code that was written for real processes needs: data of its own, an end, a later call. */
#include "tests/world/stage.h"

/* Alone in its pages, however large these are. */
static alignas(1 << 16) struct {
	uint64_t counter, rest[(1 << 13) - 1];
} memory;
static const uint64_t as_loaded[2] = {5};
static struct protocol library;

static void prepare(void)
{
	static struct static_data data;

	play_prepare();
	memory.counter = as_loaded[0];
	library = players;
	library.library = true;
	data = (struct static_data){
		.at = &memory, .size = sizeof(as_loaded), .loaded = as_loaded, .library = &library};
	play.setup.groups[0].protocol = &library;
	play.setup.statics = &data;
	play.setup.static_count = 1;
	play.setup.foreign = true;
	play.quiet = true;
	play_begin();
}

static void count(struct env *env)
{
	play_say(" n%u counts %d", env_self(env) + 1, (int)++memory.counter);
}

static void each_process_has_its_own_static_data(void)
{
	prepare();
	play_act_at(MS, 0, count);
	play_act_at(2 * MS, 0, count);
	play_act_at(3 * MS, 1, count);
	play_act_at(4 * MS, 0, count);
	EQUAL(play_run(S), RAN_UNTIL);
	TOLD(" n1 counts 6 n1 counts 7 n2 counts 6 n1 counts 8");
	EQUAL(play.world->counters.statics_watched, 0);
}

static void a_crash_takes_it_and_a_branch_keeps_it(void)
{
	prepare();
	play_act(0, count);
	struct snapshot *snapshot = world_snapshot(play.world);

	play_act(0, count);
	world_restore(play.world, snapshot);
	play_act(0, count);
	world_crash_now(play.world, 0);
	world_restart(play.world, 0);
	play_act(0, count);
	TOLD(" n1 counts 6 n1 counts 7 n1 counts 7 n1 counts 6");
}

static void a_run_begins_with_it_as_it_was_loaded(void)
{
	prepare();
	play_act(1, count);
	play_reset();
	play_act(1, count);
	TOLD(" n2 counts 6 n2 counts 6");
}

static uintptr_t taken;

static void take_memory(struct env *env)
{
	taken = (uintptr_t)env_alloc(env, 100);
}

/* Which may decide something in a library: a table of pointers has an order. */
static void memory_lies_where_it_lay_whatever_ran_before(void)
{
	prepare();
	play_act(0, take_memory);
	play_act(0, take_memory);
	uintptr_t before = taken;

	play_act(0, count);
	play_reset();
	play_act(0, take_memory);
	play_act(0, take_memory);
	EQUAL(taken, before);
}

/* ---- An end ---------------------------------------------------------------------------------- */

static void write_send_and_exit(struct env *env)
{
	uint64_t value = 7;

	env_cell_put(env, 1, &value, sizeof(value));
	play_send_after(env, 0, 1, PLAIN, 3);
	env_exit(env, "enough");
}

static void exited(struct world *world, process_id id)
{
	play_say(" n%u ends itself", id + 1);
	CU_ASSERT(world_process(world, id)->exited);
}

static void who_ends_itself_keeps_what_it_wrote_and_has_not_crashed(void)
{
	prepare();
	const void *value;
	size_t size;

	play.above.exited = exited;
	play.quiet = false;
	play_act_at(MS, 0, write_send_and_exit);
	EQUAL(play_run(S), RAN_UNTIL);
	TOLD(" n1 ends itself n2<3@2000");
	EQUAL(play.world->counters.exits, 1);
	EQUAL(play.world->counters.crashes, 0);
	EQUAL(world_process(play.world, 0)->status, DOWN);
	world_restart(play.world, 0);
	CU_ASSERT(!world_process(play.world, 0)->exited);
	EQUAL(env_cell_get(play_env(0), 1, &value, &size), WHOLE);
}

static void only_a_library_may(void)
{
	prepare();
	library.library = false;
	play_reset();
	play_act_at(MS, 0, write_send_and_exit);
	EQUAL(play_run(S), RAN_FAILED);
	CU_ASSERT_PTR_NOT_NULL(strstr(play.failure, "requires `.library = true`"));
}

/* ---- A call later on ------------------------------------------------------------------------- */

static void called(struct env *env, void *state, void *argument)
{
	CU_ASSERT_PTR_EQUAL(state, world_process(play.world, env_self(env))->state);
	play_say(" n%u is called for %s", env_self(env) + 1, (const char *)argument);
}

static void ask_for_calls(struct env *env)
{
	env_later(env, called, (void *)(uintptr_t) "one");
	env_later(env, called, (void *)(uintptr_t) "two");
	play_say(" n%u returns", env_self(env) + 1);
}

static void calls_come_in_order_once_the_handler_has_returned(void)
{
	prepare();
	play_act_at(MS, 2, ask_for_calls);
	EQUAL(play_run(S), RAN_UNTIL);
	TOLD(" n3 returns n3 is called for one n3 is called for two");
}

static void a_crash_takes_them_and_a_pause_keeps_them(void)
{
	prepare();
	play_act(0, ask_for_calls);
	play_act(1, ask_for_calls);
	world_crash_now(play.world, 0);
	world_restart(play.world, 0);
	world_pause(play.world, 1);
	EQUAL(play_run(MS), RAN_UNTIL);
	TOLD(" n1 returns n2 returns");
	world_resume(play.world, 1);
	EQUAL(play_run(2 * MS), RAN_UNTIL);
	TOLD(" n2 is called for one n2 is called for two");
}

/* ---- Tags ------------------------------------------------------------------------------------ */

static void append_and_send(struct env *env)
{
	static const uint64_t command = 9;

	env_log_append(env, 1, &command, sizeof(command));
	env_tag(env, 3);
	struct number_body *body = env_send(env, 1, PLAIN, 0);

	env_attach_log(env, body, 1, 1);
	env_attach(env, body, 2, 1, &command, sizeof(command));
	env_tag(env, 4);
}

static void append_what_came(struct env *env, process_id from, unsigned type, uint64_t number,
			     const void *body)
{
	struct record_view record = {0};

	(void)from, (void)type, (void)number;
	while (env_next_record(body, &record))
		env_log_append(env, record.term, record.command, record.size);
	for (uint64_t i = 1; i <= 2; i++)
		if (env_log_read(env, i, &record) == WHOLE)
			play_say(" %u", record.tag);
}

static void a_tag_goes_wherever_its_record_does(void)
{
	prepare();
	play.script.message = append_what_came;
	play_act_at(MS, 0, append_and_send);
	EQUAL(play_run(S), RAN_UNTIL);
	TOLD(" 3 4");
}

static void append_and_tell(struct env *env)
{
	static const uint64_t command = 9;

	env_log_append(env, 1, &command, sizeof(command));
	env_attach_log(env, env_send(env, 1, PLAIN, 0), 1, 1);
}

static void append_and_tag(struct env *env, process_id from, unsigned type, uint64_t number,
			   const void *body)
{
	struct record_view record = {0};

	(void)from, (void)type, (void)number;
	env_next_record(body, &record);
	env_log_append(env, record.term, record.command, record.size);
	env_tag(env, 5);
}

static void see_tag(struct env *env)
{
	struct record_view record;

	env_log_read(env, 1, &record);
	play_say(" n%u %u", env_self(env) + 1, record.tag);
}

static void whoever_tags_what_came_tags_his_own(void)
{
	prepare();
	play.script.message = append_and_tag;
	play_act_at(MS, 0, append_and_tell);
	play_act_at(S / 2, 0, see_tag);
	play_act_at(S / 2, 1, see_tag);
	EQUAL(play_run(S), RAN_UNTIL);
	TOLD(" n1 0 n2 5");
}

static ticket_t (*removes)(struct env *, uint64_t index);

/* N2 forwards the entry to n3, and only then removes and tags it. */
static void forward_remove_and_tag(struct env *env, process_id from, unsigned type, uint64_t number,
				   const void *body)
{
	struct record_view record = {0};

	(void)from, (void)type, (void)number;
	env_next_record(body, &record);
	if (env_self(env) == 2) {
		play_say(" n3 %u", record.tag);
		return;
	}
	env_log_append(env, record.term, record.command, record.size);
	EQUAL(env_attach_log(env, env_send(env, 2, PLAIN, 0), 1, 1), 1);
	removes(env, 1);
	env_tag(env, 5);
}

static void a_tag_reaches_a_received_record_that_was_attached_or_removed(void)
{
	for (int discards = 0; discards <= 1; discards++) {
		prepare();
		removes = discards ? env_log_discard : env_log_truncate;
		play.script.message = forward_remove_and_tag;
		play_act_at(MS, 0, append_and_tell);
		play_act_at(S / 2, 0, see_tag);
		EQUAL(play_run(S), RAN_UNTIL);
		TOLD(" n3 5 n1 0");
	}
}

static void an_empty_range_attaches_nothing(void)
{
	prepare();
	struct env *env = play_enter(0);

	EQUAL(env_attach_log(env, env_send(env, 1, PLAIN, 0), 5, 0), 0);
	play_leave();
}

CU_TestInfo library_tests[] = {
	{"a tag reaches a received record that was attached or removed",
	 a_tag_reaches_a_received_record_that_was_attached_or_removed},
	{"an empty range attaches nothing", an_empty_range_attaches_nothing},
	{"each process has its own static data", each_process_has_its_own_static_data},
	{"a crash takes it, and a branch keeps it", a_crash_takes_it_and_a_branch_keeps_it},
	{"a run begins with it as it was loaded", a_run_begins_with_it_as_it_was_loaded},
	{"memory lies where it lay, whatever ran before",
	 memory_lies_where_it_lay_whatever_ran_before},
	{"who ends itself keeps what it wrote, and has not crashed",
	 who_ends_itself_keeps_what_it_wrote_and_has_not_crashed},
	{"only a library may", only_a_library_may},
	{"calls come in order, once the handler has returned",
	 calls_come_in_order_once_the_handler_has_returned},
	{"a crash takes them, and a pause keeps them", a_crash_takes_them_and_a_pause_keeps_them},
	{"a tag goes wherever its record does", a_tag_goes_wherever_its_record_does},
	{"whoever tags what came in a message tags his own", whoever_tags_what_came_tags_his_own},
	CU_TEST_INFO_NULL,
};
