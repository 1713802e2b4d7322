/*
 * The non-blocking checker for atomic commit. The heal restarts every node of such a protocol, so
 * `liveness` cannot tell whether a participant had to wait for a crashed coordinator. This checker
 * compares each participant's time in doubt with the faults of that time.
 */
#include "sim/check/rules.h"
#include "sim/run/context.h"

#include <inttypes.h>

enum { PATIENCES = 10 };

struct blocking {
	struct world *world;
	const struct scenario *scenario;
	nanoseconds bound;
	struct told_doubt first; /* The earliest wait that violates the rule, if `down` is set. */
	uint64_t down;
};

/* Returns the nodes that were down at some time within the bound. Returns 0 if another fault may
 * have delayed the decision, or if no crash began during the wait and outlasted the bound. */
static uint64_t crashed_during(const struct blocking *blocking, const struct told_doubt *doubt)
{
	const struct world *world = blocking->world;
	nanoseconds from = doubt->voted.time, to = from + blocking->bound;
	bool could_block = false;
	uint64_t down = 0;

	for (unsigned i = 0; i < faults_count(world); i++) {
		const struct fault_state *state = faults_state(world, i);
		enum fault_number kind = faults_fault(world, i)->kind;
		nanoseconds ended = state->state == FAULT_OVER ? state->ended : world->now;

		if (!fault_has_fired(state) || state->began > to || ended < from ||
		    kind == FAULT_CLOCK_JUMP)
			continue;
		if (kind != FAULT_CRASH)
			return 0;
		down |= state->hit.processes;
		could_block |= ended >= to && (doubt->until < 0 || state->began <= doubt->until);
	}
	return could_block ? down : 0;
}

static void check_wait(void *context, const struct told_doubt *doubt)
{
	struct blocking *blocking = context;
	struct world *world = blocking->world;
	group_id id = world_process(world, doubt->voted.process)->group;
	const struct group *group = &world->groups[id];
	nanoseconds deadline = doubt->voted.time + blocking->bound;

	if (!group->declared->nonblocking_crashes || scenario_loses(blocking->scenario, id) ||
	    (group->damaged.count && group->damaged.since <= deadline))
		return;
	uint64_t down = crashed_during(blocking, doubt) & world_members(world, id);

	if (!down || down >> doubt->voted.process & 1 || 2 * count_bits(down) >= group->count ||
	    count_bits(down) > group->declared->nonblocking_crashes)
		return;
	check_count(world, JUDGE_NON_BLOCKING, 1);
	if ((doubt->until >= 0 && doubt->until <= deadline) ||
	    (blocking->down && blocking->first.voted.event < doubt->voted.event))
		return;
	blocking->first = *doubt;
	blocking->down = down;
}

void run_check_blocking(struct theatre *theatre)
{
	struct world *world = theatre->world;
	struct blocking blocking = {.world = world,
				    .scenario = theatre->scenario,
				    .bound = PATIENCES * scenario_patience(theatre->scenario)};
	bool declared = false;
	char set[SET_TEXT_MAX];

	for (unsigned i = 0; i < world->group_count; i++)
		declared |= world->groups[i].declared->nonblocking_crashes != 0;
	if (!declared)
		return;
	const char *overload = scenario_overload_reason(theatre->scenario);

	if (overload) {
		check_skipped(world, JUDGE_NON_BLOCKING, overload);
		return;
	}
	check_doubts(world, check_wait, &blocking);
	check_skipped(world, JUDGE_NON_BLOCKING,
		      "no participant was in doubt during a long crash without other faults");
	if (!blocking.down)
		return;
	check_fact(world, &blocking.first.voted, "voted to commit transaction %" PRIu64,
		   blocking.first.txn);
	check_report(world, RULE_PARTICIPANT_BLOCKED, blocking.first.voted.process,
		     "it was still in doubt %" PRId64
		     " ms later, although only %s had crashed; the "
		     "others must decide within %d protocol timeouts",
		     blocking.bound / 1000000, set_text(blocking.down, set), PATIENCES);
}
