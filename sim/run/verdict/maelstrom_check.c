/* Checks a recorded workload, or the decisive reads of keys, with the code of `ordeal check`. See
 * maelstrom.h. */
#include "sim/external/external.h"
#include "sim/run/maelstrom.h"

#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/check/rules.h"
#include "sim/histories/workloads/final_state.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/run/context.h"
#include "sim/workload/final_reads.h"
#include "sim/workload/history.h"

static_assert((int)STABLE_LATENCIES == (int)WORKLOAD_QUANTILES, "one latency for each quantile");

enum { NS_PER_MS = 1000000 };

static const enum rule_id anomaly_rules[WORKLOAD_ANOMALIES] = {
#define ANOMALY(id, name, rule) RULE_##rule,
#include "sim/workload/catalog/table.h"
};

/* Line n of the history is record n - 1. */
static void state_fact(struct world *world, const struct app *app, const struct recorded_call *call)
{
	const unsigned line = call->returned_line ? call->returned_line : call->invoked_line;
	const struct history_record *record = history_at(world, line - 1);
	char client[8];

	endpoint_name((endpoint_t)(CLIENT_FIRST + request_client(record->id)), client);
	check_fact(world, &(struct fact){record->time, record->event, record->server, {0}},
		   "%s %s's %s on line %u of the history",
		   call->answer == ANSWER_OK     ? "completed"
		   : call->answer == ANSWER_FAIL ? "refused"
						 : "gave no result for",
		   client, history_operation(app, record->operation)->name, line);
}

static void report(struct theatre *theatre, const struct workload_finding *finding)
{
	const struct workload_violation *violation = &finding->violations[finding->first];
	const struct app *app = asked_group(theatre->scenario)->app;
	struct world *world = theatre->world;

	if (finding->first == WORKLOAD_READ_OVERDUE)
		return; /* missing_reads.c has reported it, with the state of the nodes. */
	if (violation->other)
		state_fact(world, app, violation->other);
	state_fact(world, app, violation->call);
	if (rule_table[anomaly_rules[finding->first]].checker == JUDGE_WORKLOAD_PROPERTY)
		check_subject(world, "%s", workload_anomaly_names[finding->first]);
	check_report(world, anomaly_rules[finding->first], NO_PROCESS, "%s (%s)", violation->text,
		     workload_anomaly_names[finding->first]);
}

/* Returns whether the only violation is a response that could have come after an early end. */
static bool is_premature(struct theatre *theatre, const struct workload_finding *finding)
{
	const char *id;

	if (finding->legality != ILLEGAL || finding->first != WORKLOAD_MISSING_ECHO ||
	    !(theatre->result->interrupted || theatre->result->cut_short ||
	      external_run_error(&id)))
		return false;
	const struct recorded_call *call = finding->violations[finding->first].call;

	return !call->returned_line ||
	       history_at(theatre->world, call->returned_line - 1)->time == theatre->world->now;
}

static bool may_lack_final_reads(const struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;

	return !scenario->traits.bound_clients &&
	       (liveness_exemption(theatre->world, scenario) ||
		!liveness_serves_all_keys(theatre->world, scenario));
}

static void conclude(struct theatre *theatre, const struct workload_checker *checker,
		     const struct workload_finding *finding)
{
	struct run_result *result = theatre->result;
	struct world *world = theatre->world;

	result->has_stable_latencies = finding->has_latencies;
	for (unsigned i = 0; i < STABLE_LATENCIES; i++)
		result->stable_latencies[i] = (nanoseconds)finding->stable_latencies_ms[i] *
					      NS_PER_MS;
	if (is_premature(theatre, finding)) {
		check_skipped(world, JUDGE_WORKLOAD_PROPERTY, "the run ended before this check");
		return;
	}
	const bool is_excused = finding->legality == UNDECIDED && finding->lacks_final_polls &&
				may_lack_final_reads(theatre);
	const enum legality legality = is_excused ? LEGAL : finding->legality;

	if (legality != UNDECIDED)
		check_count(world, JUDGE_WORKLOAD_PROPERTY,
			    finding->comparisons ? finding->comparisons : 1);
	if (legality == ILLEGAL)
		report(theatre, finding);
	else if (legality == UNDECIDED && (result->interrupted || result->cut_short))
		check_skipped(world, JUDGE_WORKLOAD_PROPERTY, "the run ended before this check");
	else if (legality == UNDECIDED && finding->lacks_evidence && checker->no_evidence)
		check_skipped(world, JUDGE_WORKLOAD_PROPERTY, checker->no_evidence);
	else if (legality == UNDECIDED && may_lack_final_reads(theatre))
		check_skipped(world, JUDGE_WORKLOAD_PROPERTY,
			      "the cluster did not have to serve the final reads");
	else if (legality == UNDECIDED && finding->lacks_evidence)
		check_skipped(world, JUDGE_WORKLOAD_PROPERTY,
			      "too few operations succeeded to show a violation");
	else if (legality == UNDECIDED)
		check_unknown(world, JUDGE_WORKLOAD_PROPERTY, finding->reason);
}

/* Returns false if a program's value is nested too deeply for the reader. In either case, the
 * caller frees the recording, and then `*text`. */
static bool read_history(struct theatre *theatre, struct recording *recording, char **text)
{
	size_t size = 0;
	FILE *out = memory_checked(open_memstream(text, &size));

	run_history_write(theatre->world, theatre->scenario, out);
	if (fclose(out) != 0)
		out_of_memory();
	return recording_read(recording, FORMAT_JSONL, *text, size);
}

static const struct workload_checker *checker_of(const struct theatre *theatre)
{
	const char *name = scenario_workload(theatre->scenario)->name;
	const struct workload_checker *checker = workload_checker_named(name);

	assert(checker);
	return checker;
}

void maelstrom_check_history(struct theatre *theatre)
{
	const struct workload_checker *checker = checker_of(theatre);
	struct recording recording;
	struct workload_finding finding;
	struct trouble trouble;
	char *text = NULL;
	const bool is_read = read_history(theatre, &recording, &text);
	struct check_budget budget = check_budget_for(theatre->options->limits.check_budget,
						      recording.count);

	if (!is_read) {
		check_unknown(theatre->world, JUDGE_WORKLOAD_PROPERTY, recording.trouble.text);
	} else if (!workload_check_within(checker, &recording, true, &budget, &finding, &trouble)) {
		check_unknown(theatre->world, JUDGE_WORKLOAD_PROPERTY, trouble.text);
	} else if (!budget.steps && finding.legality == UNDECIDED) {
		check_unknown(theatre->world, JUDGE_WORKLOAD_PROPERTY, finding.reason);
		theatre->history_reason_id = "check-budget";
	} else {
		conclude(theatre, checker, &finding);
	}
	recording_free(&recording);
	free(text);
}

bool recorded_accepts_as_final(struct theatre *theatre, size_t first)
{
	struct recording recording;
	struct workload_finding finding;
	struct trouble trouble;
	char *text = NULL;
	bool rejects = false;

	if (read_history(theatre, &recording, &text)) {
		recording.fields.safety_only = false;
		for (uint32_t i = 0; i < recording.count; i++)
			recording.calls[i].final = recording.calls[i].invoked_line > first;
		rejects = workload_check(checker_of(theatre), &recording, true, &finding,
					 &trouble) &&
			  finding.legality == ILLEGAL;
	}
	recording_free(&recording);
	free(text);
	return !rejects;
}

bool recorded_check_keys(struct theatre *theatre)
{
	struct world *world = theatre->world;
	struct recording recording;
	struct workload_finding finding = {.legality = LEGAL};
	struct final_state state = {0};
	size_t end = history_count(world);
	char *text = NULL;

	while (end && !history_at(world, end - 1)->decisive)
		end--;
	if (!end)
		return false;
	if (read_history(theatre, &recording, &text))
		final_state_check(&recording, &state, &finding);
	else
		check_unknown(world, JUDGE_NO_LOST_WRITE, recording.trouble.text);
	check_count(world, JUDGE_CONVERGENCE, state.agreeing);
	check_count(world, JUDGE_NO_LOST_WRITE, state.compared);
	if (finding.legality == ILLEGAL)
		report(theatre, &finding);
	recording_free(&recording);
	free(text);
	return finding.violations[WORKLOAD_WRITE_LOST].count != 0;
}

static void select_key(void *world, const struct recorded_call *read)
{
	final_reads_select(world,
			   final_reads_key(world, history_at(world, read->returned_line - 1)));
}

bool recorded_select_stale_keys(struct theatre *theatre)
{
	struct recording recording;
	struct workload_finding finding = {.legality = LEGAL};
	char *text = NULL;

	if (read_history(theatre, &recording, &text)) {
		recording.fields.safety_only = false;
		final_state_check(
			&recording,
			&(struct final_state){.on_stale = select_key, .context = theatre->world},
			&finding);
	}
	recording_free(&recording);
	free(text);
	return finding.legality == ILLEGAL;
}
