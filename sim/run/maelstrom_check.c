/* Checks the history of a recorded workload with the code of `ordeal check`. See maelstrom.h. */
#include "sim/external/external.h"
#include "sim/run/maelstrom.h"

#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/check/rules.h"
#include "sim/histories/workloads/checker.h"
#include "sim/run/context.h"
#include "sim/run/liveness.h"
#include "sim/workload/history.h"

_Static_assert((int)STABLE_LATENCIES == (int)WORKLOAD_QUANTILES, "one latency for each quantile");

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
		   client, app->operations[record->operation].name, line);
}

static void report(struct theatre *theatre, const struct workload_finding *finding)
{
	const struct workload_violation *violation = &finding->violations[finding->first];
	const struct app *app = asked_group(theatre->scenario)->app;
	struct world *world = theatre->world;

	if (violation->other)
		state_fact(world, app, violation->other);
	state_fact(world, app, violation->call);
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

	return !maelstrom_workload_of(scenario) &&
	       (liveness_exemption(theatre->world, scenario) ||
		!liveness_serves_all_keys(theatre->world, scenario));
}

/* Another node has returned the missing updates, or else the history would be illegal. */
static void report_lag(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct history_record *read = history_at(world, theatre->lagging_read - 1);

	check_count(world, JUDGE_CONVERGENCE, 1);
	check_fact(world, &(struct fact){read->time, read->event, read->server, {0}},
		   "still lacked updates in the final read on line %zu of the history",
		   theatre->lagging_read);
	check_report(world, RULE_FINAL_STATES_DIFFER, NO_PROCESS,
		     "the nodes of a healed, idle cluster must agree within server.replica_lag");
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
	const enum legality legality = finding->legality;

	if (legality != UNDECIDED)
		check_count(world, JUDGE_WORKLOAD_PROPERTY,
			    finding->comparisons ? finding->comparisons : 1);
	if (legality == ILLEGAL)
		report(theatre, finding);
	else if (theatre->lagging_read && !theatre->scenario->safety_only)
		report_lag(theatre);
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

	if (checker->limits_wait)
		theatre->lagging_read = 0;
	if (!read_history(theatre, &recording, &text))
		check_unknown(theatre->world, JUDGE_WORKLOAD_PROPERTY, recording.trouble.text);
	else if (!workload_check(checker, &recording, true, &finding, &trouble))
		check_unknown(theatre->world, JUDGE_WORKLOAD_PROPERTY, trouble.text);
	else
		conclude(theatre, checker, &finding);
	recording_free(&recording);
	free(text);
}

bool maelstrom_accepts_as_final(struct theatre *theatre, size_t first)
{
	struct recording recording;
	struct workload_finding finding;
	struct trouble trouble;
	char *text = NULL;
	bool rejects = false;

	if (read_history(theatre, &recording, &text)) {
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
