/* Generators of a node's inputs, memory, timers, metrics and debugging aids. */
#include "tests/calls/calls.h"

/* ---- Inputs ---------------------------------------------------------------------------------- */

static bool identity(struct callback *call)
{
	const struct env *env = call->env;
	const process_id *members;
	unsigned count = env_members(env, env_group(env), &members);
	uint64_t set = 0, group = UINT64_C(1) << env_group(env);

	for (unsigned i = 0; i < count; i++)
		set |= UINT64_C(1) << members[i];
	CHECK(call, members[count] == NO_PROCESS && set >> env_self(env) & 1);
	CHECK(call, env_voters(env) && !(env_voters(env) & ~set));
	CHECK(call, env_servers(env) && !(env_servers(env) & ~set));
	CHECK(call, env_siblings(env) & group && !(env_asks(env) & group));
	CHECK(call, env_base(env) <= env_group(env));
	CHECK(call, env_asked_again(env, env_group(env)) == own_group(call)->protocol->asked_again);
	CHECK(call, env_cluster_id(env) == env_cluster_id(progress.any_env));
	CHECK(call, *(const int64_t *)env_options(env) == 5);
	CHECK(call, !env_bug(env, below(call, POINTS)));
	CHECK(call, !call->node || env_current() == env);
	env_base_leads(env);
	env_workload_active(env);
	return true;
}

static bool clocks(struct callback *call)
{
	nanoseconds now = env_now(call->env), wall = env_wall(call->env);

	CHECK(call, now >= 0 && env_now(call->env) == now && env_wall(call->env) == wall);
	return true;
}

static bool quorums(struct callback *call)
{
	enum quorum_phase phase = (enum quorum_phase)below(call, PHASES);
	uint64_t voters = env_voters(call->env), set = pcg32_next64(call->random);
	unsigned size = env_quorum_size(call->env, phase, voters);

	CHECK(call, size >= 1 && size <= count_bits(voters));
	CHECK(call,
	      count_bits(set & voters) < size || env_is_quorum(call->env, phase, voters, set));
	CHECK(call, !env_is_quorum(call->env, phase, voters, ~voters));
	voters = any_members(call);
	CHECK(call, env_is_quorum(call->env, phase, voters, set) ==
			    env_is_quorum(call->env, phase, voters, set & voters));
	env_quorum_size(call->env, phase, voters);
	return true;
}

static bool random_number(struct callback *call)
{
	uint32_t bound = (uint32_t)any_key(call), number = env_random(call->env, bound);

	CHECK(call, number < bound || number == 0);
	return true;
}

/* ---- Memory ---------------------------------------------------------------------------------- */

static bool is_filled(const uint8_t *bytes, size_t size, unsigned value)
{
	return !size || (bytes[0] == value && memcmp(bytes, bytes + 1, size - 1) == 0);
}

/* Replaces a block by a new one, or with `keeps` resizes it. */
static bool replace_block(struct callback *call, bool keeps)
{
	unsigned i = below(call, KEPT);
	size_t size = below(call, is_extreme(call) ? 100000 : 600);
	size_t kept = keeps ? call->node->block_sizes[i] : 0;
	uint8_t *block = call->node->blocks[i];

	CHECK(call, is_filled(block, call->node->block_sizes[i], i + 1));
	if (!keeps)
		env_free(call->env, block);
	block = keeps ? env_realloc(call->env, block, size) : env_alloc(call->env, size);
	kept = kept < size ? kept : size;
	CHECK(call, block && (uintptr_t)block % 16 == 0);
	CHECK(call, is_filled(block, kept, i + 1) && is_filled(block + kept, size - kept, 0));
	call->node->blocks[i] = memset(block, (int)i + 1, size);
	call->node->block_sizes[i] = size;
	return true;
}

static bool allocate(struct callback *call)
{
	return replace_block(call, false);
}

static bool reallocate(struct callback *call)
{
	return replace_block(call, true);
}

/* ---- Timers ---------------------------------------------------------------------------------- */

static uint64_t timer_key(const struct callback *call, unsigned position)
{
	const uint64_t special[] = {UINT64_MAX, UINT64_C(1) << 63, (uintptr_t)call->node,
				    (uintptr_t)&call->node->role};

	return position < COUNT(special) ? special[position] : position - COUNT(special);
}

static bool arm(struct callback *call)
{
	unsigned type = FIRST_TIMER + below(call, TIMER_TYPES - FIRST_TIMER);
	unsigned position = below(call, TIMER_KEYS);
	nanoseconds min = below(call, 4) ? below(call, 300 * MILLISECONDS) : 0;
	nanoseconds max = below(call, 2) ? min : min + below(call, 50 * MILLISECONDS);

	if (is_extreme(call)) {
		max = INT64_MAX;
		min = below(call, 2) ? max : min;
	}
	env_arm(call->env, type, timer_key(call, position), min, max);
	call->node->timers[type][position] = min == INT64_MAX ? min : 1 + env_now(call->env) + min;
	return true;
}

static bool disarm(struct callback *call)
{
	unsigned type = FIRST_TIMER + below(call, TIMER_TYPES - FIRST_TIMER);
	unsigned position = below(call, TIMER_KEYS);

	env_disarm(call->env, type, timer_key(call, position));
	call->node->timers[type][position] = 0;
	return true;
}

void timer_check(struct callback *call, unsigned type, uint64_t key)
{
	unsigned position = 0;

	while (position < TIMER_KEYS && timer_key(call, position) != key)
		position++;
	CHECK(call, position < TIMER_KEYS && call->node->timers[type][position] != 0);
	CHECK(call, env_now(call->env) >= call->node->timers[type][position] - 1);
	call->node->timers[type][position] = 0;
}

static bool call_later(struct callback *call)
{
	call->node->later_calls++;
	env_later(call->env, on_later, call->node);
	return true;
}

static bool charge_cpu(struct callback *call)
{
	bool longest = is_extreme(call) && below(call, 16) == 0;

	env_charge_cpu(call->env, longest ? 3600000 * MILLISECONDS : below(call, 3) * MILLISECONDS);
	return true;
}

static bool exit_process(struct callback *call)
{
	struct twin *twin = call->disk.twin;

	if (!own_group(call)->protocol->library || below(call, 4))
		return false;
	drafts_complete(call);
	if (!process_of(call->env)->crash_armed) /* An exit keeps all writes. */
		twin_synced(twin, twin_ticket(twin), twin_ticket(twin));
	env_exit(call->env, "100% done");
}

/* ---- Metrics and debugging ------------------------------------------------------------------- */

static bool measure(struct callback *call)
{
	unsigned metric = below(call, METRICS);
	uint64_t value = any_key(call), whole = any_key(call);

	env_measure(call->env, metric, value);
	env_measure_ratio(call->env, below(call, 2) ? MEAN : LAST, value, whole ? whole : 1);
	return true;
}

static bool start_stopwatch(struct callback *call)
{
	env_stopwatch_start(call->env, any_key(call));
	env_stopwatch_start_at_crash(call->env, any_key(call));
	return true;
}

static bool start_stopwatch_at_reply(struct callback *call)
{
	const struct kept_request *request = any_request(call);

	if (request)
		env_stopwatch_start_at_reply(call->env, request->id);
	return request != NULL;
}

static bool read_stopwatch(struct callback *call)
{
	const struct kept_request *request = below(call, 2) ? any_request(call) : NULL;
	uint64_t key = request ? request->id : any_key(call);

	env_stopwatch_measure(call->env, key, below(call, METRICS));
	env_stopwatch_count(call->env, below(call, METRICS));
	env_stopwatch_clear(call->env, below(call, 2) ? key : any_key(call));
	return true;
}

static bool note(struct callback *call)
{
	int width = is_extreme(call) ? 1000 : 1;

	for (unsigned left = is_extreme(call) && below(call, 32) == 0 ? 1100 : 1; left > 0; left--)
		env_note(call->env, "%*s %u", width, "a \"note\"\n\xff", left);
	return true;
}

static bool reach_point(struct callback *call)
{
	env_sometimes(call->env, below(call, POINTS));
	bool taken = env_buggify(call->env, below(call, POINTS));

	CHECK(call, !taken || env_workload_active(call->env));
	return true;
}

const struct generator process_generators[] = {
	{"env_self env_group env_members env_voters env_servers env_siblings env_asks env_base "
	 "env_asked_again env_cluster_id env_options env_bug env_current env_base_leads "
	 "env_workload_active",
	 IN_QUERY, 2, identity},
	{"env_now env_wall", IN_QUERY, 2, clocks},
	{"env_is_quorum env_quorum_size", IN_QUERY, 2, quorums},
	{"env_random", IN_HANDLER, 2, random_number},
	{"env_alloc env_free", IN_HANDLER, 3, allocate},
	{"env_realloc", IN_HANDLER, 3, reallocate},
	{"env_arm", IN_HANDLER, 15, arm},
	{"env_disarm", IN_HANDLER, 5, disarm},
	{"env_later", IN_HANDLER, 3, call_later},
	{"env_charge_cpu", IN_HANDLER, 2, charge_cpu},
	{"env_exit", IN_HANDLER, 1, exit_process},
	{"env_measure env_measure_ratio", IN_HANDLER, 2, measure},
	{"env_stopwatch_start env_stopwatch_start_at_crash", IN_HANDLER, 1, start_stopwatch},
	{"env_stopwatch_start_at_reply", IN_HANDLER, 1, start_stopwatch_at_reply},
	{"env_stopwatch_measure env_stopwatch_count env_stopwatch_clear", IN_HANDLER, 2,
	 read_stopwatch},
	{"env_note", IN_HANDLER, 2, note},
	{"env_sometimes env_buggify", IN_HANDLER, 2, reach_point},
	{0},
};
