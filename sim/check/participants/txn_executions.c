/* See txn_executions.h. This state is not in the digest of an exploration. */
#include "sim/check/participants/txn_executions.h"

#include <inttypes.h>

#include "sim/check/commitment.h"
#include "sim/check/monitor.h"
#include "sim/check/shadow_digest.h"
#include "sim/workload/history.h"

struct txn_executions {
	struct pages requests; /* struct txn_execution, by the request's number. */
	struct pages events;   /* A bit for each event, in words of 64. */
	uint32_t count;
	struct ref_map parts; /* struct applied_part, by the command's digest and the node. */
};

/* A node's latest execution of its part of a request. */
struct applied_part {
	struct fact fact;
	uint32_t epoch; /* The node's `app_epoch` at that time. */
};

void txn_executions_note(struct world *world, process_id node, request_id request, bool is_query)
{
	struct txn_executions *all = check_of(world)->txn_executions;

	assert(judged_of(world, node)->ledger->executes_transactions);
	if (!history_invocation(world, request))
		return;
	if (!all) {
		all = check_of(world)->txn_executions = arena_bump(&world->arena, sizeof(*all));
		pages_init(&all->requests, sizeof(struct txn_execution));
		pages_init(&all->events, sizeof(uint64_t));
	}
	struct txn_execution *execution = pages_make(&world->arena, &all->requests,
						     request_number(request));

	if (!execution->applied)
		*(is_query ? &execution->queried : &execution->applied) = world->events << 32 |
									  ++all->count;
	if (is_query)
		return;
	uint64_t *events = pages_make(&world->arena, &all->events, world->events / 64);

	*events |= UINT64_C(1) << world->events % 64;
	execution->nodes |= UINT64_C(1) << node;
	execution->crashes = world_process(world, node)->crashes;
}

static unsigned count_commits(const struct world *world, request_id request)
{
	unsigned commits = 0;

	for (const struct commitment *txn = NULL; (txn = commitment_next(world, request, txn));)
		commits += commitment_is_committed(world, txn);
	return commits;
}

/* Recovery may redo one transaction, and a retry may commit without any effect. So a violation
 * needs both two executions and two commits. */
void txn_executions_check_once(struct world *world, process_id node, request_id request,
			       const void *command, size_t size)
{
	const struct process *process = world_process(world, node);
	const struct group *group = &world->groups[process->group];
	struct txn_executions *all = check_of(world)->txn_executions;

	if (group->declared->asked_again == HAPPENS_TWICE || !all ||
	    !commitment_next(world, request, NULL) ||
	    !applied_must_execute_once(world, group, request))
		return;
	struct applied_part *part = monitor_record(
		world, &all->parts, digest_mix(command_digest(command, size), node), sizeof(*part));

	check_count(world, JUDGE_EXACTLY_ONCE, 1);
	if (part->epoch == process->app_epoch && count_commits(world, request) > 1) {
		check_fact(world, &part->fact, "executed its part of operation %" PRIu64,
			   request_number(request));
		check_fact_now(world, node, "executed it again, for another committed transaction");
		check_report(world, RULE_EXECUTED_TWICE, node,
			     "a retried write must be executed only once");
	}
	*part = (struct applied_part){fact_now(world, node), process->app_epoch};
}

struct txn_execution txn_execution_of(struct world *world, request_id request)
{
	const struct txn_executions *all = check_of(world)->txn_executions;
	const struct txn_execution *execution = all ? pages_find(&world->arena, &all->requests,
								 request_number(request))
						    : NULL;

	return execution ? *execution : (struct txn_execution){0};
}

static bool applied_in(const struct world *world, uint32_t event)
{
	const struct txn_executions *all = check_of(world)->txn_executions;
	const uint64_t *events = all ? pages_find(&world->arena, &all->events, event / 64) : NULL;

	return events && *events >> event % 64 & 1;
}

static void count_learned(struct world *world, const struct commitment *txn,
			  const struct part_in *part, struct txn_commits *node)
{
	const uint32_t event = part->decided_in;
	const uint64_t appliers = txn_execution_of(world, txn->request).nodes;
	const bool seems_rejected = txn->request && !appliers;

	node->learned++;
	if (applied_in(world, event) || applied_in(world, part->when_decided.event)) {
		node->prompt++;
		node->last_prompt = event > node->last_prompt ? event : node->last_prompt;
	} else if (!seems_rejected) {
		if (!node->first_omitted || event < node->first_omitted)
			node->first_omitted = event;
		node->last_omitted = event > node->last_omitted ? event : node->last_omitted;
		node->defers |= appliers >> part->process & 1;
	}
}

void txn_executions_summarize(struct world *world, struct txn_commits nodes[PROCESSES_MAX])
{
	const struct ref_map *by_txn = &commitments_of(world)->by_txn;
	const struct part_in *part;

	for (uint32_t i = 0; i < by_txn->capacity; i++) {
		const struct commitment *txn = arena_at(&world->arena, by_txn->entries[i].value);

		if (!by_txn->entries[i].value || commitment_only_reads(world, txn))
			continue;
		for (ref_t at = txn->parts; at; at = part->next) {
			part = arena_at(&world->arena, at);
			struct txn_commits *node = &nodes[part->process];

			node->digest += part->commit ? digest_mix(txn->txn, 1) : 0;
			if (!part->commit || commitment_is_coordinator(world, txn, part->process))
				continue;
			count_learned(world, txn, part, node);
		}
	}
}

/* Has a crash undone an unacknowledged request that only one node has applied? */
static bool seems_lost(struct world *world, request_id request, struct txn_execution execution)
{
	return count_bits(execution.nodes) == 1 &&
	       world->processes[lowest_bit(execution.nodes)].crashes != execution.crashes &&
	       history_latest(world, request)->type != HISTORY_OK;
}

uint64_t txn_order_hint(struct world *world, enum txn_order order, request_id request)
{
	if (!world->check)
		return 0;
	const struct txn_execution execution = txn_execution_of(world, request);

	if (order == TXN_BY_LAST_QUERY && execution.applied && execution.queried)
		return execution.queried;
	if (order != TXN_BY_LAST_VOTE)
		return execution.applied;
	for (const struct commitment *txn = NULL; (txn = commitment_next(world, request, txn));)
		if (commitment_is_committed(world, txn))
			return (uint64_t)txn->prepared << 32;
	/* A request for one node may need no transaction. */
	if (commitment_next(world, request, NULL) || seems_lost(world, request, execution))
		return 0;
	return execution.applied;
}
