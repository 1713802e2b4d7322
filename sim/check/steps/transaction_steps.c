/*
 * The transaction-guards checker: RMChooseToAbort, RMRcvAbortMsg and RMRcvCommitMsg of Lamport's
 * TwoPhase.tla. A prepared participant decides only after the coordinator has.
 *
 * Two usual extensions take no reported decision. A restarted coordinator presumes the outcome, and
 * in cooperative termination a participant that has not voted tells the others to abort.
 *
 * A decision need not be durable if recovery would make the same one. `one-decision` checks that.
 */
#include "sim/check/commitment.h"
#include "sim/world/disk/txn_promise.h"

#include <inttypes.h>

struct transaction_steps {
	uint64_t
		begun_at_boot[PROCESSES_MAX]; /* The number of transactions before its last boot. */
};

static bool applies(const struct world *world)
{
	return monitor_checks_guards(world, commitment_is_two_phase);
}

static void on_booted(struct world *world, void *state, const struct monitor_event *event)
{
	struct transaction_steps *steps = state;
	const struct commitments *all = check_of(world)->commitments;

	steps->begun_at_boot[event->node] = all ? all->begun : 0;
}

/* Has the coordinator made this decision, although its record is pending or was lost? */
static bool has_unsynced_decision(struct world *world, const struct commitment *txn, bool commit)
{
	const struct process *coordinator = world_process(world, txn->begun_by);

	for (const struct held *it = txn_promise_next(world, coordinator, txn->txn, NULL); it;
	     it = txn_promise_next(world, coordinator, txn->txn, it))
		if (it->what == SAW_TXN_DECIDED && (it->b != 0) == commit)
			return true;
	return failed_writes_cancelled(judged_of(world, txn->begun_by), SAW_TXN_DECIDED, txn->txn,
				       commit);
}

static void on_decided(struct world *world, void *state, const struct monitor_event *event)
{
	const struct transaction_steps *steps = state;
	struct commitment *txn = commitment_of(world, event->a);
	bool heuristic = event->c != 0;
	char name[8];

	if (heuristic || event->node == txn->begun_by)
		return;
	if (txn->place <= steps->begun_at_boot[txn->begun_by] || txn->who & ~txn->voted)
		return;
	check_count(world, JUDGE_TRANSACTION_GUARDS, 1);
	if (txn->told || !commitment_is_two_phase(world_declared(world, event->node)))
		return;
	const struct part_in *part = commitment_part(world, txn, event->node);

	if (part->vote != 1 + VOTES_YES || has_unsynced_decision(world, txn, event->b != 0))
		return;
	check_fact(world, &part->voted, "voted for transaction %" PRIu64, txn->txn);
	check_fact_now(world, event->node, "%s it before the coordinator %s had decided",
		       event->b ? "committed" : "aborted", endpoint_name(txn->begun_by, name));
	check_report(world, RULE_DECIDED_BEFORE_COORDINATOR, event->node,
		     "a prepared participant may decide only after the coordinator has");
}

static const struct monitor_handler handlers[] = {
	{ON_BOOTED, on_booted},
	{SAW_TXN_DECIDED, on_decided},
	{0},
};

const struct monitor transaction_steps_monitor = {
	.state_size = sizeof(struct transaction_steps), .handlers = handlers, .applies = applies};
