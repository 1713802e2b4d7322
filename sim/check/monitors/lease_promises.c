/*
 * The lease-promise checker: the promises behind a leader's lease (Ongaro's thesis, 6.4.1).
 *
 * A lease is safe if a quorum has promised to elect no other leader until it ends, and if each of
 * these nodes keeps its promise. The checker tests both halves, so it needs no second leader. Each
 * deadline is kept on the clock of its own node, which a restart does not reset.
 */
#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

enum {
	PPM = 1000000,
	ROUNDING = 1000 /* In nanoseconds. Protocols and clocks round their durations. */
};

struct promise {
	uint64_t term;
	nanoseconds until; /* On the clock of the node that promised. */
	struct fact fact;
};

struct lease_promises {
	/* By holder, and then by node: the latest one. NULL until the holder gets a promise. */
	struct promise *latest[PROCESSES_MAX];
	uint64_t ballot[PROCESSES_MAX]; /* By node: the latest ballot that it has promised. */
	bool any; /* Until a node promises, no clock is read: exploration would notice that. */
};

static bool applies(const struct world *world)
{
	return monitor_has_evidence(world, JUDGE_LEASE_PROMISE, judges[JUDGE_LEASE_PROMISE].hears);
}

static nanoseconds local_time(const struct world *world, process_id id)
{
	return env_now(&world->processes[id].env);
}

static nanoseconds deadline(const struct world *world, process_id id, uint64_t remaining)
{
	nanoseconds now = local_time(world, id);

	return remaining < (uint64_t)(INT64_MAX - now) ? now + (nanoseconds)remaining : INT64_MAX;
}

static bool reports(const struct world *world, process_id id, enum observation observation)
{
	return protocol_observes(world_protocol(world, id), observation);
}

/* ---- The nodes that promise ------------------------------------------------------------------ */

/* May the holder still rely on promises for this term? */
static bool lease_may_run(const struct world *world, process_id id, uint64_t term)
{
	const struct judged *holder = judged_of(world, id);

	if (reports(world, id, SAW_LEASE_HELD))
		return holder->lease.term == term && local_time(world, id) < holder->lease.until;
	return holder->is_leader && holder->leads == term &&
	       group_ledger(world, holder->ledger)->last_elected.term <= term;
}

/* Finds a promise by `node` that is broken if, from `when` on its clock, the node supports `term`.
 * If there is one, records it as a fact and returns it. A promise to `exempt` is ignored.
 * Ballots do not name their owner, so a holder that has promised the ballot counts as its owner. */
static const struct promise *find_broken(struct world *world, const struct lease_promises *promises,
					 process_id node, nanoseconds when, uint64_t term,
					 uint64_t exempt)
{
	char name[8];

	for (unsigned holder = 0; holder < world->process_count; holder++) {
		if (!promises->latest[holder] || holder == exempt || holder == node)
			continue;
		const struct promise *promise = &promises->latest[holder][node];

		if (!promise->until || promise->term >= term || promises->ballot[holder] == term)
			continue;
		check_count(world, JUDGE_LEASE_PROMISE, 1);
		if (promise->until - ROUNDING <= when ||
		    !lease_may_run(world, (process_id)holder, promise->term))
			continue;
		check_fact(world, &promise->fact, "promised a lease to %s in term %" PRIu64,
			   endpoint_name((endpoint_t)holder, name), promise->term);
		return promise;
	}
	return NULL;
}

static void check_boot(struct world *world, const struct lease_promises *promises, process_id node,
		       nanoseconds until)
{
	if (!process_votes(world_process(world, node)))
		return;
	const struct promise *broken = find_broken(world, promises, node, until, UINT64_MAX,
						   NO_PROCESS);

	if (!broken)
		return;
	check_fact_now(world, node,
		       "restarted, and was ready to vote %" PRId64 " us before that promise ended",
		       (broken->until - until) / 1000);
	check_report(world, RULE_PROMISE_FORGOTTEN, node,
		     "a restarted node must not vote until any promise that it made has ended");
}

static void on_promised(struct world *world, void *state, const struct monitor_event *event)
{
	struct lease_promises *promises = state;
	nanoseconds until = deadline(world, event->node, event->c);

	if (event->a == NO_PROCESS) {
		check_boot(world, promises, event->node, until);
		return;
	}
	struct promise **latest = &promises->latest[event->a];

	promises->any = true;
	if (!*latest)
		*latest = arena_bump(&world->arena, world->process_count * sizeof(**latest));
	struct promise *promise = &(*latest)[event->node];

	if (event->b > promise->term || (event->b == promise->term && until > promise->until))
		*promise = (struct promise){event->b, until, fact_now(world, event->node)};
}

/* Handles a vote, and the promise of a ballot. */
static void on_supported(struct world *world, void *state, const struct monitor_event *event)
{
	struct lease_promises *promises = state;
	bool votes = event->kind == SAW_VOTED;
	uint64_t term = votes ? event->a : event->c;

	if (!votes)
		promises->ballot[event->node] = term;
	if (!promises->any || (votes && event->b == NO_PROCESS))
		return;
	nanoseconds now = local_time(world, event->node);
	const struct promise *broken = find_broken(world, promises, event->node, now, term,
						   votes ? event->b : NO_PROCESS);

	if (!broken)
		return;
	check_fact_now(
		world, event->node, "%s %" PRIu64 ", %" PRId64 " us before that promise ended",
		votes ? "voted in term" : "promised ballot", term, (broken->until - now) / 1000);
	check_report(world, RULE_VOTED_DURING_PROMISE, event->node,
		     "a node must not support another leader until its promise has ended");
}

/* ---- The holder ------------------------------------------------------------------------------ */

/* Returns the rate of the node's clock in parts per million. `sign` selects the fastest (1) or the
 * slowest (-1) rate of the fault model, if that has a bound. */
static int128_t worst_rate(const struct world *world, process_id id, int sign)
{
	int32_t bound = world_declared(world, id)->survives.clock_drift_ppm;

	return PPM + (bound >= 0 && bound < PPM ? sign * bound : world->processes[id].clock.ppm);
}

/* Returns the holder, and the nodes whose promises outlast `remaining` on the holder's clock. */
static uint64_t bound_nodes(const struct world *world, const struct promise *latest,
			    process_id holder, uint64_t term, uint64_t remaining)
{
	uint64_t nodes = (uint64_t)1 << holder;
	int128_t slowest = worst_rate(world, holder, -1);

	for (process_id id = 0; latest && id < world->process_count; id++) {
		if (!latest[id].until || latest[id].term < term)
			continue;
		int128_t left = (int128_t)latest[id].until - local_time(world, id) + ROUNDING;

		if (left * slowest >= (int128_t)remaining * worst_rate(world, id, 1))
			nodes |= (uint64_t)1 << id;
	}
	return nodes;
}

/* Without SAW_CONFIG_ACTIVATED, a leader may adopt new voters when it commits or applies them. */
static bool is_quorum(const struct world *world, const struct judged *holder, uint64_t nodes)
{
	const struct ledger *ledger = group_ledger(world, holder->ledger);
	struct voters voters = voters_of_node(world, holder);

	return voters_hold(&world->groups[ledger->group], &voters, PHASE_2, nodes) ||
	       (!ledger->configurations && holder->commit > holder->applied &&
		ledger_is_quorum(world, ledger, holder->commit + 1, PHASE_2, nodes));
}

static void check_lease(struct world *world, const struct lease_promises *promises, process_id id,
			uint64_t term, uint64_t remaining)
{
	char set[SET_TEXT_MAX];

	if (!reports(world, id, SAW_LEASE_PROMISED))
		return;
	uint64_t bound = bound_nodes(world, promises->latest[id], id, term, remaining);

	check_count(world, JUDGE_LEASE_PROMISE, 1);
	if (is_quorum(world, judged_of(world, id), bound | world->faulty) ||
	    quorum_assume(world, judged_of(world, id), PHASE_2, bound,
			  RULE_LEASE_OUTLASTS_PROMISES))
		return;
	check_fact_now(world, id,
		       "relied on a lease for term %" PRIu64 " with %" PRIu64
		       " us left, although only %s had promised that long",
		       term, remaining / 1000, set_text(bound, set));
	check_report(
		world, RULE_LEASE_OUTLASTS_PROMISES, id,
		"a lease must end before the promises of a quorum, at any declared clock drift");
}

static void on_held(struct world *world, void *state, const struct monitor_event *event)
{
	if (event->b && !event->c)
		check_lease(world, state, event->node, event->a, event->b);
}

/* A reported lease was checked when it was extended. The voters may have changed since then. */
static void on_used(struct world *world, void *state, const struct monitor_event *event)
{
	const struct lease *lease = &judged_of(world, event->node)->lease;

	if (!reports(world, event->node, SAW_LEASE_HELD)) {
		check_lease(world, state, event->node, event->a, event->b);
		return;
	}
	check_count(world, JUDGE_LEASE_PROMISE, 1);
	if (lease->term == event->a && local_time(world, event->node) <= lease->until)
		return;
	if (lease->fact.event)
		check_fact(world, &lease->fact, "last reported its lease");
	check_fact_now(world, event->node, "relied on a lease for term %" PRIu64 " that had ended",
		       event->a);
	check_report(world, RULE_EXPIRED_LEASE_USED, event->node,
		     "a leader may skip the confirmation of a read only while its lease is valid");
}

static const struct monitor_handler handlers[] = {
	{SAW_LEASE_PROMISED, on_promised}, {SAW_VOTED, on_supported}, {SAW_PROMISED, on_supported},
	{SAW_LEASE_HELD, on_held},         {SAW_LEASE_USED, on_used}, {0},
};

const struct monitor lease_promises_monitor = {
	.state_size = sizeof(struct lease_promises), .handlers = handlers, .applies = applies};
