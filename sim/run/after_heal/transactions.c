/* See transactions.h. The length of a wait depends on the checkers. A repetition has none, so it
 * copies the waits of its original. */
#include "sim/run/after_heal/transactions.h"

#include "sim/base/compare.h"
#include "sim/check/participants/doubts.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/experiments/slowness.h"

static bool is_unfinished(struct theatre *theatre, const struct monitor_run *run)
{
	struct world *world = theatre->world;
	const struct repetition *repetition = theatre->options->repetition;

	if (theatre->options->unjudged)
		return repetition && world->now < repetition->awaited[run != NULL];
	bool unfinished = doubts_remain(world) && liveness_all_available(world);

	unfinished |= run && check_has_leaked_locks(world, run->core);
	if (run && !unfinished) {
		struct monitor_run asked = *run;

		asked.unfinished = &unfinished;
		monitor_publish_run(world, ON_AWAITING, &asked);
	}
	return unfinished;
}

bool transactions_await(struct theatre *theatre, const struct monitor_run *run)
{
	struct world *world = theatre->world;
	const nanoseconds timeout = scenario_patience(theatre->scenario);
	const nanoseconds deadline = world->now + LIVENESS_SETTLE_PATIENCES * timeout;
	bool continues = true;

	for (nanoseconds pause = timeout / 4 + 1;
	     continues && world->now < deadline && is_unfinished(theatre, run); pause *= 2) {
		const uint64_t events = world->events, limit = theatre->setup.max_events;

		/* The wait does not count towards the event limit. */
		run_bound_events(theatre, limit + theatre->scenario->max_events);
		continues = run_advance(theatre, lesser(pause, deadline - world->now));
		run_bound_events(theatre, limit + world->events - events);
		theatre->result->awaited[run != NULL] = world->now;
	}
	return continues;
}

void transactions_conclude(struct theatre *theatre)
{
	struct world *world = theatre->world;
	struct run_result *result = theatre->result;

	if (!doubts_remain(world) || result->cut_short || !liveness_all_available(world))
		return;
	const bool has_stalled = check_only_liveness_violated(world);
	const nanoseconds since = world->now -
				  LIVENESS_SETTLE_PATIENCES * scenario_patience(theatre->scenario);

	if (since < result->healed || (world->stop && !has_stalled) ||
	    liveness_exemption(world, theatre->scenario))
		return;
	/* The decision of a later transaction may be waiting to accompany the next one. */
	const nanoseconds before = result->settled ? lesser(since, result->settled) : since;

	theatre->miss = &(struct missed_bound){.is_stuck = true};
	if (doubts_check(world, before, has_stalled || result->final_reads.unread))
		obligations_note(&result->obligations, OBLIGATION_DECISIONS_REPORTED, "", 0, 1);
	theatre->miss = NULL;
}
