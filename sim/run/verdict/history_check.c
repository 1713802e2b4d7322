/*
 * Checks the history of a run against the consistency that its protocol declares, and for
 * linearizability or strict serializability if the scenario demands it.
 *
 * If the history is illegal and a fault outside the fault model has occurred, the operations that
 * the fault cannot have affected are checked again. A violation among them is not excused.
 */
#include "sim/check/history/sequential.h"
#include "sim/check/monitor.h"
#include "sim/run/context.h"
#include "sim/run/maelstrom.h"
#include "sim/run/verdict/conviction.h"
#include "sim/scenario/reader.h"

#include <inttypes.h>

/* In units of --check-budget. If the checkers know no order to use as a witness, a legal history
 * needs a search too, so it gets the default budget. */
static uint64_t budget_of(const struct theatre *theatre)
{
	const struct run_options *options = theatre->options;
	struct world *world = theatre->world;

	if (options->limits.check_budget)
		return options->limits.check_budget;
	if (options->on_suspicion && !check_convicted(world) && !check_knows_an_order(world))
		return CHECK_BUDGET_RUN;
	return options->reduced_budget ? options->reduced_budget : CHECK_BUDGET_RUN;
}

static bool lacks_transaction_order(const struct theatre *theatre)
{
	return theatre->world->setup->parts && asked_group(theatre->scenario)->protocol->own_logs &&
	       !check_knows_an_order(theatre->world);
}

/* Finds the part of the history that no excusing fault affects. False if there is no such fault. */
static bool find_unaffected(const struct theatre *theatre, struct history_scope *scope)
{
	struct world *world = theatre->world;
	struct excuse excuse = model_excuse(world, theatre->scenario, run_history_checker(theatre),
					    NO_PROCESS, world->now);

	if (!excuse.why)
		return false;
	*scope = history_whole(world);
	if (excuse.until != INT64_MAX) {
		scope->stale_from = excuse.since;
		scope->stale_until = excuse.until;
		return true;
	}
	while (scope->records && history_at(world, scope->records - 1)->time >= excuse.since)
		scope->records--;
	return true;
}

/* Counts the checked operations, or records why there is no verdict. */
static void record_verdict(struct theatre *theatre, enum verdict verdict, uint64_t operations,
			   bool out_of_space)
{
	enum judge checker = run_history_checker(theatre);
	char reason[REASON_MAX] = "the search for an order reached its memory limit";

	if (verdict == NOT_EXERCISED) {
		check_skipped(theatre->world, checker, "no operation completed successfully");
		return;
	}
	if (verdict != UNKNOWN) {
		check_count(theatre->world, checker, operations);
		return;
	}
	if (!out_of_space)
		snprintf(reason, sizeof(reason),
			 "the work budget of %" PRIu64 " ran out; raise it with --check-budget%s",
			 budget_of(theatre),
			 lacks_transaction_order(theatre) ? ", or report txn_begun and txn_decided"
							  : "");
	check_unknown(theatre->world, checker, reason);
	if (!theatre->history_reason_id)
		theatre->history_reason_id = out_of_space ? "memory-limit" : "check-budget";
}

/* Any order explains a history in which only blind writes have succeeded. */
static bool has_observation(struct world *world, const struct app *app)
{
	for (size_t i = 0; i < history_count(world); i++)
		if (history_at(world, i)->type == HISTORY_OK &&
		    !history_operation(app, history_at(world, i)->operation)->blind)
			return true;
	return false;
}

static void check_operations(struct theatre *theatre, const struct app *app)
{
	struct world *world = theatre->world;
	const struct model *model = world_app_model(world, theatre->scenario->workload.group);
	struct linearizability *found = &theatre->result->linearizability, unaffected;
	struct operation *operations;
	size_t count = operations_of(world, theatre->room, &operations);
	struct history_scope scope;

	linearizable(theatre->room, model, operations, count, budget_of(theatre), found);
	if (found->verdict == HOLDS && !has_observation(world, app))
		check_skipped(world, JUDGE_LINEARIZABILITY, "only blind writes succeeded");
	else
		record_verdict(theatre, found->verdict, found->operations, found->out_of_space);
	if (found->verdict != VIOLATED)
		return;
	if (find_unaffected(theatre, &scope)) {
		count = operations_within(world, theatre->room, scope, &operations);
		linearizable(theatre->room, model, operations, count, budget_of(theatre),
			     &unaffected);
		theatre->inexcusable = unaffected.verdict == VIOLATED;
		if (theatre->inexcusable)
			*found = unaffected;
	}
	found->refused = refused_and_done(world, theatre->room, model, found);
	convict_history(world, app, found);
}

static void check_transactions(struct theatre *theatre, const struct app *app)
{
	struct world *world = theatre->world;
	const struct workload_setup *workload = &theatre->scenario->workload;
	enum transaction_model model = transactions_of(app, workload->weight,
						       script_operations(workload));
	struct serializability *found = &theatre->result->serializability, unaffected;
	uint32_t levels = run_history_checker(theatre) == JUDGE_ISOLATION
				  ? theatre->result->isolation
				  : 0;
	/* A search repeats the one run whose message it shows. */
	const struct serializability_effort effort = {
		budget_of(theatre),
		.skips_weaker = theatre->options->on_suspicion || theatre->options->presumes_stuck};
	struct history_scope scope;

	serializable(world, app, model, levels, history_whole(world), effort, found);
	if (found->undecidable)
		check_unknown(world, JUDGE_ISOLATION,
			      "the values that were read do not identify their writers");
	else
		record_verdict(theatre, found->verdict, found->transactions - found->unchecked,
			       found->out_of_space);
	if (found->verdict != VIOLATED)
		return;
	if (find_unaffected(theatre, &scope)) {
		serializable(world, app, model, levels, scope, effort, &unaffected);
		theatre->inexcusable = unaffected.verdict == VIOLATED;
		if (theatre->inexcusable)
			*found = unaffected;
	}
	convict_transactions(world, app, found);
}

/* Without log indexes, only the stronger property can show that a history is sequential. */
static void try_linearizability(struct theatre *theatre, struct sequential_result *result)
{
	struct world *world = theatre->world;
	group_id group = theatre->scenario->workload.group;
	struct linearizability found;
	struct operation *operations;

	if (world->setup->parts)
		return;
	size_t count = operations_of(world, theatre->room, &operations);

	linearizable(theatre->room, world_app_model(world, group), operations, count,
		     budget_of(theatre), &found);
	if (found.verdict != HOLDS)
		return;
	result->verdict = HOLDS;
	result->operations = has_observation(world, world->groups[group].app) ? found.operations
									      : 0;
}

static void check_sequential(struct theatre *theatre)
{
	struct world *world = theatre->world;
	group_id group = theatre->scenario->workload.group;
	struct sequential_result found, unaffected;
	struct history_scope scope;

	sequential_check(world, group, history_whole(world), &found);
	if (found.verdict == UNKNOWN)
		try_linearizability(theatre, &found);
	check_count(world, JUDGE_SEQUENTIAL, found.operations);
	if (found.verdict == NOT_EXERCISED)
		check_skipped(world, JUDGE_SEQUENTIAL, "no operation completed successfully");
	if (found.verdict == UNKNOWN)
		check_unknown(world, JUDGE_SEQUENTIAL,
			      "a write succeeded, but no node applied it at a log index");
	if (found.verdict != VIOLATED)
		return;
	if (find_unaffected(theatre, &scope)) {
		sequential_check(world, group, scope, &unaffected);
		theatre->inexcusable = unaffected.verdict == VIOLATED;
		if (theatre->inexcusable)
			found = unaffected;
	}
	sequential_report(world, group, &found);
}

void run_check_history(struct world *world, void *context)
{
	struct theatre *theatre = context;
	const struct app *app = theatre->scenario->groups[theatre->scenario->workload.group].app;
	enum judge checker = run_history_checker(theatre);

	/* A lost write ends the checks, because it explains the other anomalies. */
	if (theatre->scenario->traits.black_box && checker != JUDGE_WORKLOAD_PROPERTY &&
	    recorded_check_keys(theatre) && world->stop && !check_only_liveness_violated(world) &&
	    !checker_set_has(theatre->awaited, checker)) {
		check_skipped(world, checker, "the run ended before this check");
		return;
	}
	if (checker == JUDGE_WORKLOAD_PROPERTY)
		maelstrom_check_history(theatre);
	else if (checker == JUDGE_SERIALIZABILITY || checker == JUDGE_ISOLATION)
		check_transactions(theatre, app);
	else if (checker == JUDGE_LINEARIZABILITY)
		check_operations(theatre, app);
	if (checker != JUDGE_SERIALIZABILITY && checker != JUDGE_LINEARIZABILITY &&
	    checker != JUDGE_WORKLOAD_PROPERTY)
		check_skipped(world,
			      world->setup->parts ? JUDGE_SERIALIZABILITY : JUDGE_LINEARIZABILITY,
			      "the protocol declares a weaker consistency; `expect: linearizable` "
			      "enables this check");
	if (theatre->result->consistency == CONSISTENCY_SEQUENTIAL)
		check_sequential(theatre);
	if (theatre->failed) /* The remaining checks need intact nodes. */
		return;
	run_check_blocking(theatre);
	monitor_publish_run(world, ON_ENDED,
			    &(struct monitor_run){.group = theatre->scenario->workload.group,
						  .keys = theatre->scenario->workload.keys,
						  .consistency = theatre->result->consistency});
}
