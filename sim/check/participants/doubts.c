/* See doubts.h. A protocol that has the inspector `in_doubt` is checked by settled.c instead. */
#include "sim/check/participants/doubts.h"

#include "sim/check/participants/txn_executions.h"
#include "sim/workload/history.h"
#include "sim/world/disk/txn_promise.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

static bool derives_doubt(const struct world *world, process_id node)
{
	return commitment_reports(world, node, SAW_TXN_DECIDED) &&
	       !find_inspector(world_protocol(world, node), "in_doubt");
}

bool doubts_is_current(const struct world *world, const struct part_in *part)
{
	return part->doubt == DOUBTS && derives_doubt(world, part->process) &&
	       part->last_vote_incarnation ==
		       check_of(world)->commitments->of[part->process].incarnation;
}

bool doubts_remain(const struct world *world)
{
	const struct commitments *all = world->check ? check_of(world)->commitments : NULL;

	for (process_id node = 0; all && node < world->process_count; node++)
		if (all->of[node].doubts && derives_doubt(world, node))
			return true;
	return false;
}

bool doubts_affects_app(struct world *world, const struct commitment *txn,
			const struct part_in *part)
{
	if (part->doubt != DOUBTS || !derives_doubt(world, part->process))
		return false;
	if (!txn->first_decision || commitment_is_committed(world, txn))
		return true;
	/* An abort changes the app only by an undo. */
	return !txn->request || txn_execution_of(world, txn->request).nodes >> part->process & 1;
}

bool doubts_affect_any_app(struct world *world)
{
	if (!doubts_remain(world))
		return false;
	const struct ref_map *by_txn = &check_of(world)->commitments->by_txn;
	const struct part_in *part;

	for (uint32_t i = 0; i < by_txn->capacity; i++) {
		const struct commitment *txn = arena_at(&world->arena, by_txn->entries[i].value);

		for (ref_t at = by_txn->entries[i].value ? txn->parts : 0; at; at = part->next) {
			part = arena_at(&world->arena, at);
			if (doubts_affects_app(world, txn, part))
				return true;
		}
	}
	return false;
}

/* A participant that only reads may report a yes, and rightly never get the decision. */
static bool has_reads(struct world *world, const struct commitment *txn)
{
	const struct history_record *request = history_invocation(world, txn->request);
	const struct app *app = world->groups[world->group_count - 1].app;

	for (uint32_t left = request ? history_operation_set(world, request) : 0; left;
	     left &= left - 1)
		if (app->operations[lowest_bit(left)].reads)
			return true;
	return false;
}

/* The record of an abort that no message has disclosed may never get a sync. */
static bool has_unsynced_decision(struct world *world, process_id id, uint64_t txn)
{
	const struct process *node = world_process(world, id);

	for (const struct held *it = NULL; (it = txn_promise_next(world, node, txn, it));)
		if (it->what == SAW_TXN_DECIDED)
			return true;
	return false;
}

bool doubts_check(struct world *world, nanoseconds since, bool has_stalled)
{
	const struct commitments *all = check_of(world)->commitments;
	const struct part_in *part, *oldest = NULL;
	uint64_t oldest_txn = 0;
	bool any = false;

	assert(doubts_remain(world));
	for (uint32_t i = 0; i < all->by_txn.capacity; i++) {
		if (!all->by_txn.entries[i].value)
			continue;
		const struct commitment *txn = arena_at(&world->arena,
							all->by_txn.entries[i].value);
		const bool would_report = all->learned[commitment_is_committed(world, txn)] &&
					  !has_reads(world, txn);

		for (ref_t at = txn->parts; at; at = part->next) {
			part = arena_at(&world->arena, at);
			if (part->doubt != DOUBTS || part->voted.time > since ||
			    has_unsynced_decision(world, part->process, txn->txn))
				continue;
			/* A crash can cancel the report of a decision, and keep its record. */
			any |= !failed_writes_cancelled(judged_of(world, part->process),
							SAW_TXN_DECIDED, txn->txn,
							commitment_is_committed(world, txn));
			if (!doubts_is_current(world, part) || !(would_report || has_stalled))
				continue;
			if (!oldest || part->voted.event < oldest->voted.event) {
				oldest = part;
				oldest_txn = txn->txn;
			}
		}
	}
	if (!oldest)
		return any;
	check_fact(world, &oldest->voted, "voted for transaction %" PRIu64, oldest_txn);
	check_fact_now(world, oldest->voted.process,
		       "had still reported no decision (txn_decided)");
	check_report(
		world, RULE_TRANSACTION_IN_DOUBT, NO_PROCESS,
		"a participant must learn the outcome within 30 protocol timeouts of the heal");
	return false;
}
