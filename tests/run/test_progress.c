/*
 * Who is safe and serves nobody: `progress` under faults, `usefulness` after them. Raft's patience
 * is 300 ms and a client's a second, so a majority has eleven seconds.
 */
#include "tests/run/stage.h"

#include "sim/world/world.h"

#define MS ((nanoseconds)1000000)

/* ---- A protocol that is changed -------------------------------------------------------------- */

static struct habits { /* true times; the clocks do not drift */
	nanoseconds deaf_from, deaf_until;
	int refuses; /* enum request_kind; -1: nothing */
	nanoseconds refuses_from;
	bool needs_first, needs_everyone;
} habits;

static void request_by_habit(struct env *env, void *state, const struct request *request)
{
	nanoseconds now = env_now(env);

	if (now >= habits.deaf_from && now < habits.deaf_until)
		return;
	if ((int)request->kind == habits.refuses && now >= habits.refuses_from)
		env_refuse(env, request->id);
	else
		original->request(env, state, request);
}

static void play(const char *more, struct habits of)
{
	parse(raft3, more);
	replace();
	changed.request = request_by_habit;
	changed.survives.needs_everyone_back = of.needs_everyone;
	changed.needs_first_member = of.needs_first;
	habits = of;
	run_seed(1);
}

/* ---- Progress -------------------------------------------------------------------------------- */

static const struct habits none = {.refuses = -1};
static const struct habits deaf = {.deaf_from = 2000 * MS, .deaf_until = 18000 * MS, .refuses = -1};

static void a_majority_that_is_well_serves(void)
{
	open_theatres();
	play("run: {duration: 20s}\n", deaf);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	CU_ASSERT(result.check.first.time > 12900 * MS && result.check.first.time < 13100 * MS);
	CONTAINS(result.check.first.sentence, "although a majority (n1, n2, n3) was healthy");
	play("run: {duration: 20s}\nfaults: [{at: 1500ms, crash: n2, for: 16s}]\n", deaf);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	CONTAINS(result.check.first.sentence, "under crash n2, although a majority (n1, n3)");
	play("run: {duration: 20s}\nnetwork: {default: {loss: 1%}}\n", deaf);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	play("run: {duration: 20s}\n", none);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_PROGRESS], HOLDS);
	close_theatres();
}

/* The leader hears a quorum only with the stalled node, and the nodes that it cannot hear form a
 * quorum with the healthy ones. The faults name n1 as the leader, which it is in some seeds. */
static void check_stalled_quorum(const char *cluster, const char *faults)
{
	char more[400];
	unsigned led_by_n1 = 0;

	snprintf(more, sizeof(more), "run: {duration: 16s, heal: 15s}\nfaults: [%s]\n", faults);
	for (uint64_t seed = 1; seed <= 12; seed++) {
		parse(cluster, "run: {duration: 1s, heal: 1s}\n");
		run_seed(seed);
		if (world_leader(theatre_world(here), 0) != 0)
			continue;
		led_by_n1++;
		parse(cluster, more);
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		/* After the heal, n1 may win another election. */
		run_scenario(
			here, scenario,
			&(struct run_options){.seed = seed, .duration_max = scenario->heal - 1},
			&result);
		CU_ASSERT(world_leader(theatre_world(here), 0) != NO_PROCESS);
		CU_ASSERT(world_leader(theatre_world(here), 0) != 0);
	}
	CU_ASSERT(led_by_n1 > 0);
}

static void a_leader_whose_quorum_has_a_stalled_disk_is_replaced(void)
{
	const char *own = "{at: 1s, slow_disk: n1, times: 10000x}, {at: 1s, cut: n2 -> n1}";

	open_theatres();
	check_stalled_quorum("protocol: raft, nodes: 4, app: register, options: {pre_vote: true}",
			     own);
	check_stalled_quorum("protocol: multipaxos, nodes: 4, app: register", own);
	check_stalled_quorum("protocol: raft, nodes: 5, app: register, options: {early_acks: true}",
			     "{at: 1s, slow_disk: n3, times: 10000x}, {at: 1s, cut: n4 -> n1}, "
			     "{at: 1s, cut: n5 -> n1}");
	close_theatres();
}

static void an_indispensable_node_is_needed_for_progress(void)
{
	struct habits fixed_leader = deaf;

	fixed_leader.needs_everyone = true;
	open_theatres();
	play("run: {duration: 20s}\nfaults: [{at: 1500ms, crash: n2, for: 16s}]\n", fixed_leader);
	EQUAL(result.verdict, HOLDS);
	play("run: {duration: 20s}\n", fixed_leader);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	fixed_leader = deaf;
	fixed_leader.needs_first = true;
	play("run: {duration: 20s}\nfaults: [{at: 1500ms, crash: n1, for: 16s}]\n", fixed_leader);
	EQUAL(result.verdict, HOLDS);
	play("run: {duration: 20s}\nfaults: [{at: 1500ms, crash: n2, for: 16s}]\n", fixed_leader);
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	close_theatres();
}

static void redirect_to_next(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) < 2000 * MS)
		env_redirect(env, request->id, (process_id)((env_self(env) + 1) % 3));
	else
		original->request(env, state, request);
}

static void a_client_pauses_in_a_loop_of_redirects(void)
{
	open_theatres();
	parse(raft3, "network: {default: {latency: 1us}}\n"
		     "workload: {clients: 1, think: 10ms, backoff: 20ms}\n"
		     "run: {duration: 3s, max_events: 200K}\n");
	replace();
	changed.request = redirect_to_next;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.operations.redirects > 10000);
	close_theatres();
}

static void a_slow_workload_reveals_a_long_stall(void)
{
	open_theatres();
	play("run: {duration: 40s}\nworkload: {clients: 1, rate: 1440/h, arrival: constant}\n",
	     (struct habits){.deaf_from = 4000 * MS, .deaf_until = 38000 * MS, .refuses = -1});
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	CU_ASSERT(result.check.first.time > 16000 * MS);
	close_theatres();
}

static void excused(const char *fault, struct habits of)
{
	char more[200];

	snprintf(more, sizeof(more), "run: {duration: 20s}\nfaults: [{at: 1s, %s}]\n", fault);
	play(more, of);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.check.verdict[JUDGE_PROGRESS] != VIOLATED);
}

static void who_is_no_majority_owes_nothing(void)
{
	open_theatres();
	excused("crash: [n1, n2], for: 17s", none);
	excused("partition: [[n1], [n2], [n3]], for: 17s", none);
	excused("pause: random_majority, for: 17s", none);
	close_theatres();
}

static void what_keeps_a_majority_from_answering_excuses_it(void)
{
	open_theatres();
	excused("loss: all <-> all, share: 90%, for: 17s", deaf);
	excused("slow_disk: random_majority, times: 2x, for: 17s", deaf);
	excused("partition: [[clients], [n1, n2, n3]], for: 17s", none);
	excused("partition: [[leader, clients], [rest]], for: 17s", none);
	excused("cut: leader -> clients, for: 17s", none);
	close_theatres();
}

static void who_hears_only_reads_is_deaf_too(void)
{
	open_theatres();
	play("run: {duration: 20s}\n",
	     (struct habits){.refuses = REQUEST_WRITE, .refuses_from = 2000 * MS});
	EQUAL(result.check.first.judge, JUDGE_PROGRESS);
	CU_ASSERT(result.check.first.time > 12500 * MS && result.check.first.time < 13500 * MS);
	CU_ASSERT(strstr(result.check.first.sentence, "no write has succeeded") ||
		  strstr(result.check.first.sentence, "no cas has succeeded"));
	close_theatres();
}

/* One of them may be an account that is empty. */
static void what_never_succeeded_is_asked_of_several_keys(void)
{
	open_theatres();
	play("run: {duration: 3s}\n", (struct habits){.refuses = REQUEST_WRITE});
	EQUAL(result.check.first.judge, JUDGE_USEFULNESS);
	struct world *world = theatre_world(here);
	uint64_t keys = 0; /* a set */
	unsigned asked = 0;

	for (size_t i = history_count(world); i-- > 0 && asked < 8;)
		if (history_at(world, i)->type == HISTORY_INVOKE) {
			keys |= (uint64_t)1 << history_at(world, i)->key;
			asked++;
		}
	CU_ASSERT(count_bits(keys) > 1);
	close_theatres();
}

static void who_answers_too_late_serves(void)
{
	open_theatres();
	parse(raft3, "run: {duration: 14s}\n");
	scenario->workload.timeout = MS;
	run_seed(1);
	EQUAL(result.operations.ok, 0);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.verdict[JUDGE_PROGRESS], HOLDS);
	EQUAL(result.check.checks[JUDGE_USEFULNESS], 3);
	close_theatres();
}

/* ---- Usefulness ------------------------------------------------------------------------------ */

static void what_is_always_refused_is_useless(void)
{
	open_theatres();
	play("run: {duration: 2s}\n", (struct habits){.refuses = REQUEST_READ});
	EQUAL(result.check.first.judge, JUDGE_USEFULNESS);
	EQUAL(result.check.violations, 1);
	CONTAINS(result.check.first.sentence, "read never succeeded");
	play("run: {duration: 2s}\n", (struct habits){.refuses = REQUEST_WRITE});
	EQUAL(result.check.first.judge, JUDGE_USEFULNESS);
	EQUAL(result.check.violations, 2); /* write and cas */
	close_theatres();
}

static void an_earlier_success_does_not_excuse_refusals(void)
{
	open_theatres();
	play("run: {duration: 3s, heal: 2s}\n",
	     (struct habits){.refuses = REQUEST_WRITE, .refuses_from = 1000 * MS});
	EQUAL(result.check.first.judge, JUDGE_USEFULNESS);
	CONTAINS(result.check.first.sentence, "write never succeeded after the heal");
	close_theatres();
}

/* However short the run was, and whatever went wrong in it. */
static void what_was_never_tried_is_tried_when_all_is_well(void)
{
	open_theatres();
	play("run: {duration: 2s}\nfaults: [{at: 1ms, crash: all}]\n", none);
	EQUAL(result.verdict, HOLDS);
	EQUAL(result.check.checks[JUDGE_USEFULNESS], 3);
	play("run: {duration: 2s}\nfaults: [{at: 1ms, crash: all}]\n",
	     (struct habits){.refuses = REQUEST_READ});
	EQUAL(result.check.first.judge, JUDGE_USEFULNESS);
	close_theatres();
}

static const struct app *honest;

static size_t says_no(struct env *env, void *state, const void *command, size_t size, void *answer)
{
	size_t length = honest->apply(env, state, command, size, answer);
	uint64_t operation;

	memcpy(&operation, command, sizeof(operation));
	if (operation == REGISTER_WRITE)
		memset(answer, 0, length);
	return length;
}

static void who_says_no_to_a_write_that_cannot_fail_is_convicted(void)
{
	struct app app;

	open_theatres();
	parse(raft3, "run: {duration: 2s}\n");
	honest = scenario->groups[0].app;
	app = *honest;
	app.apply = says_no;
	scenario->groups[0].app = &app;
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_USEFULNESS], VIOLATED);
	EQUAL(result.check.first.judge, JUDGE_LINEARIZABILITY); /* Safety is reported first. */
	/* And were it once in a while: no state gives that answer. */
	scenario->stop_on = checker_set_of(JUDGE_LINEARIZABILITY);
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], VIOLATED);
	close_theatres();
}

/* With one client who asks for one thing at a time; and with many, who lose their sessions. */
static void each_operation_has_its_own_tries(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 1, app: kv, options: {sessions: 2}",
	      "workload: {mix: {get: 4%, put: 93%, delete: 1%, append: 1%, cas: 1%}}\n"
	      "draw: {workload.clients: [1, 12]}\n"
	      "run: {duration: 1s, heal: 1ms}\n");
	for (uint64_t seed = 1; seed <= 20; seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.check.checks[JUDGE_USEFULNESS], 5);
	}
	close_theatres();
}

CU_TestInfo progress_tests[] = {
	{"a client pauses in a loop of redirects", a_client_pauses_in_a_loop_of_redirects},
	{"an indispensable node is needed for progress",
	 an_indispensable_node_is_needed_for_progress},
	{"a leader whose quorum has a stalled disk is replaced",
	 a_leader_whose_quorum_has_a_stalled_disk_is_replaced},
	{"a slow workload reveals a long stall", a_slow_workload_reveals_a_long_stall},
	{"a majority that is well serves, whatever befalls the others",
	 a_majority_that_is_well_serves},
	{"who is no majority owes nothing", who_is_no_majority_owes_nothing},
	{"what keeps a majority from answering excuses it",
	 what_keeps_a_majority_from_answering_excuses_it},
	{"who hears only reads is deaf, too", who_hears_only_reads_is_deaf_too},
	{"what never succeeded is asked of several keys",
	 what_never_succeeded_is_asked_of_several_keys},
	{"who answers too late serves", who_answers_too_late_serves},
	CU_TEST_INFO_NULL,
};

CU_TestInfo usefulness_tests[] = {
	{"what is always refused is useless", what_is_always_refused_is_useless},
	{"an earlier success does not excuse refusals after the heal",
	 an_earlier_success_does_not_excuse_refusals},
	{"what was never tried is tried when all is well",
	 what_was_never_tried_is_tried_when_all_is_well},
	{"who says no to a write that cannot fail is convicted",
	 who_says_no_to_a_write_that_cannot_fail_is_convicted},
	{"each operation has its own tries", each_operation_has_its_own_tries},
	CU_TEST_INFO_NULL,
};
