/*
 * The leader-lease checker: no node takes over while an earlier leader believes that it may serve
 * reads on its own (Ongaro's thesis, 6.4.1).
 *
 * A lease expires on its holder's clock, so the check is exact under drift and pauses. It does not
 * need a client at the old leader, which a stale read would.
 */
#include "sim/check/ledger.h"

#include <inttypes.h>

static nanoseconds local_time(const struct world *world, const struct judged *judged)
{
	return env_now(&world->processes[judged->id].env);
}

static void check_lease(struct world *world, struct judged *holder, const struct takeover *takeover,
			const char *deed)
{
	struct lease *lease = &holder->lease;
	nanoseconds now = local_time(world, holder);

	if (takeover->term <= lease->term || now >= lease->until)
		return;
	check_fact(world, &lease->fact, "renewed its lease for term %" PRIu64, lease->term);
	check_fact(world, &takeover->fact,
		   "%s in term %" PRIu64 ", while that lease had %" PRId64 " us left", deed,
		   takeover->term, (lease->until - now - 1) / 1000 + 1);
	check_report(world, RULE_LEASE_OUTLIVES_LEADER, holder->id,
		     "a leader's lease must expire before another leader takes over");
	lease->until = 0;
}

static void check_holder(struct world *world, struct judged *holder)
{
	const struct ledger *ledger = group_ledger(world, holder->ledger);

	if (!holder->lease.successors_wait)
		check_lease(world, holder, &ledger->last_elected, "was elected");
	check_lease(world, holder, &ledger->last_decided, "committed a command");
}

/* Has the group reported an event of the kind that this lease must not overlap? */
static bool can_see_takeover(struct world *world, const struct judged *holder)
{
	const struct ledger *ledger = group_ledger(world, holder->ledger);

	return ledger->last_decided.term ||
	       (ledger->last_elected.term && !holder->lease.successors_wait);
}

void lease_held(struct world *world, struct judged *judged, uint64_t term, uint64_t remaining,
		bool successors_wait)
{
	nanoseconds now = local_time(world, judged);

	judged->lease = (struct lease){
		.term = term,
		.until = remaining < (uint64_t)(INT64_MAX - now) ? now + (nanoseconds)remaining
								 : INT64_MAX,
		.fact = fact_now(world, judged->id),
		.successors_wait = successors_wait,
	};
	if (can_see_takeover(world, judged))
		check_of(world)->checks[JUDGE_LEADER_LEASE] += remaining != 0;
	else
		check_skipped(world, JUDGE_LEADER_LEASE,
			      "no election or commit was reported that could end a lease");
	check_holder(world, judged);
}

void lease_taken_over(struct world *world, struct judged *judged, struct takeover *latest,
		      uint64_t term)
{
	const struct group *group = &world->groups[judged->ledger->group];

	*latest = (struct takeover){term, fact_now(world, judged->id)};
	if (judged->lease.term < term)
		judged->lease.until = 0; /* It knows that its old term is over. */
	for (unsigned i = 0; i < group->count; i++) {
		struct judged *holder = judged_of(world, group->members[i]);

		check_of(world)->checks[JUDGE_LEADER_LEASE] += holder->lease.term &&
							       can_see_takeover(world, holder);
		check_holder(world, holder);
	}
}
