/* Combines the checkers' verdicts and the obligations into the verdict of the run. */
#include "sim/base/cut.h"
#include "sim/check/ledger.h"
#include "sim/external/external.h"
#include "sim/faults/probes.h"
#include "sim/run/context.h"
#include "sim/world/guard/storm.h"

static void count_faults(struct theatre *theatre)
{
	struct run_result *result = theatre->result;

	for (unsigned i = 0; i < faults_count_measured(theatre->world); i++) {
		const struct fault_state *state = faults_state(theatre->world, i);

		result->faults_fired += fault_has_fired(state);
		result->faults_drawn += faults_drawn_by(theatre->world, i) != 0;
		result->faults_never_fired += state->state == FAULT_NEVER_FIRED;
	}
}

/* Replaces the spaces and underscores of a reason ID with hyphens. */
static void to_kebab_case(char *id)
{
	for (char *at = id; *at; at++)
		if (*at == ' ' || *at == '_')
			*at = '-';
}

/* Sets the reason ID to "first-second", in kebab case. */
static void set_reason_id(struct run_result *result, const char *first, const char *second)
{
	snprintf(result->reason_id, sizeof(result->reason_id), "%s-%s", first, second);
	to_kebab_case(result->reason_id);
}

/* Each explain_ function sets the reason and returns true if its cause applies. */

static bool explain_limit(const struct world *world, struct run_result *result, const char *limit)
{
	const char *id, *error = external_run_error(&id);

	if (!limit)
		return false;
	if (error) {
		cut_format(result->reason, sizeof(result->reason), "%s", error);
		set_reason_id(result, "external-program", id);
		return true;
	}
	if (strcmp(limit, "events") == 0)
		storm_describe_limit(world, result->reason, sizeof(result->reason));
	else
		snprintf(result->reason, sizeof(result->reason), "the limit '%s' was reached",
			 limit);
	set_reason_id(result, "limit", limit);
	return true;
}

static bool explain_checker(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	unsigned checker = 0;

	while (checker < judge_count && result->check.verdict[checker] != UNKNOWN)
		checker++;
	if (checker == judge_count)
		return false;
	const char *cause = result->check.excused ? "outside-fault-model" : "undecided";

	if (checker == run_history_checker(theatre) && theatre->history_reason_id)
		cause = theatre->history_reason_id;
	else if (checker >= JUDGES_BUILTIN && !result->check.excused)
		cause = "delays-shortened"; /* See run_await_invariants(). */
	cut_format(result->reason, sizeof(result->reason), "%s: %s", judges[checker].name,
		   result->check.unknown[checker]);
	set_reason_id(result, judges[checker].name, cause);
	result->out_of_check_budget = strcmp(cause, "check-budget") == 0;
	return true;
}

static bool explain_obligation(struct run_result *result)
{
	const struct obligations *obligations = &result->obligations;
	const struct obligation *failed = obligations_failed(obligations, EXTENT_RUN, NULL);

	if (!failed)
		return false;
	if (obligations->explanation[0]) {
		failed = &obligations->explained;
		cut_format(result->reason, sizeof(result->reason), "%s: %s",
			   obligation_names[failed->kind], obligations->explanation);
	} else {
		obligation_reason(failed, result->reason, sizeof(result->reason));
	}
	obligation_reason_id(failed, result->reason_id, sizeof(result->reason_id));
	to_kebab_case(result->reason_id);
	return true;
}

/* If the violation counts only because of `beyond_model: true`, names the fault behind it. */
static void note_fault_outside_model(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	const struct violation *first = &result->check.first;

	if (!result->check.violated || theatre->inexcusable ||
	    !scenario_counts(theatre->scenario, first->judge))
		return;
	struct excuse excuse = model_excuse(theatre->world, theatre->scenario, first->judge,
					    first->process, first->time);

	if (excuse.why && excuse.since <= first->time)
		snprintf(result->beyond, sizeof(result->beyond), "%s", excuse.why);
}

/* Explains why a checker of this folder counted nothing, unless it has given a reason itself. */
static void explain_skipped(struct theatre *theatre)
{
	struct world *world = theatre->world;

	if (theatre->setup.parts)
		check_skipped(world, JUDGE_LINEARIZABILITY, "the operations are transactions");
	else
		check_skipped(world, JUDGE_SERIALIZABILITY, "the workload has no transactions");
	if (!theatre->setup.parts)
		check_skipped(world, JUDGE_ISOLATION, "the workload has no transactions");
	check_skipped(world, JUDGE_NOT_DETERMINISTIC, "the run was not compared with a second run");
	if (theatre->result->interrupted || theatre->result->cut_short)
		for (unsigned i = 0; i < judge_count; i++)
			if (judges[i].needs_whole_run)
				check_skipped(world, (enum judge)i,
					      "the run ended before this check");
	if (theatre->result->consistency == CONSISTENCY_SEQUENTIAL)
		check_skipped(world, JUDGE_SEQUENTIAL, "the run ended before this check");
}

void run_conclude(struct theatre *theatre, const char *limit)
{
	struct run_result *result = theatre->result;
	struct world *world = theatre->world;
	bool limited = explain_limit(world, result, limit);

	if (limited)
		check_unknown(world, JUDGE_LIVENESS, result->reason);
	explain_skipped(theatre);
	check_result(world, &result->check);
	count_faults(theatre);
	run_note_evidence(theatre);
	note_fault_outside_model(theatre);
	if (limited || explain_checker(theatre) || explain_obligation(result))
		result->verdict = UNKNOWN;
	if (result->check.violated) {
		result->verdict = VIOLATED;
		result->reason_id[0] = '\0';
	}
}
