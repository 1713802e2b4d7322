/*
 * What is written about runs: verdict.json and the tables of a run.
 *
 * None of it knows the wall clock, where results go, or how many jobs there were: two runs of one
 * seed leave the same bytes. A FILE that took less than it was given says so when it is closed.
 */
#ifndef SIM_RESULTS_WRITERS_H
#define SIM_RESULTS_WRITERS_H

#include "sim/results/metrics/judgement.h"
#include "sim/results/trace/trace_plan.h"
#include "sim/run/stall.h"
#include "sim/run/verdict/finding.h"

#include <jansson.h>

/* A run that has ended, and its world as it left it. */
struct finished {
	const struct scenario *scenario;
	struct world *world;
	const struct run_record *record;
	const struct metrics *metrics; /* with its lists */
	const struct stall *stall;
	json_t *missed;     /* who waited for whom when an expectation was missed worst; or NULL */
	const char *replay; /* the command that gives it again */
	const char *trace;  /* the path of its trace, where it has one */
	const struct trace_plan *trace_plan; /* The events of that trace; may be NULL. */
	uint64_t inspect;   /* processes whose state is written */
	bool column;        /* pictures are as wide as one column of a paper */
	json_t *recorded;   /* The result of report_verdict_members(), or NULL. */
};
void verdict_write(FILE *, const struct finished *);
/* Writes the scenario that repeats the run, with its seed and its faults listed. */
void replay_write(FILE *file, const struct finished *run);
/* A line a bucket. */
void metrics_write(FILE *, const struct finished *);
/* A line for each change in what a process is. */
void series_write(FILE *, const struct finished *);
/* A line for each bucket, and for each bucket and node. The run must have recorded its load. */
void load_write(FILE *, const struct finished *);
void utilization_write(FILE *, const struct finished *);
/* A line for each vote with which a process began to wait for a decision. */
void transactions_write(FILE *, const struct finished *);
/* A line for each message and accident before the first violation, from the trace: all of them, or
 * those that matter. */
void messages_write(FILE *, const struct finished *);
/* Like finding_of_run(), but samples the scenario's `draw` first, which may change the groups. */
void verdict_finding(const struct scenario *, const struct run_result *, struct finding_key *);
/* Adds the stable IDs "finding", "rule_id" and "reason_id" to `object`; null if one does not apply.
 */
void verdict_put_ids(json_t *object, const struct scenario *, const struct run_result *);
/* Returns a new list with an object for each condition that applies. */
json_t *conditions_json(const struct obligations *);
/* Returns a new list with the status and the evidence of each obligation. */
json_t *obligations_json(const struct obligations *, enum obligation_extent);
/* Returns a new object with `requested` and `completed`, for OBLIGATION_EACH_TRANSFER or _CHANGE. */
json_t *completions_json(const struct obligations *obligations, enum obligation_kind kind);

/* "holds", "violated", "unmet", "unknown" or "died": of one run, its expectations included. */
const char *record_verdict(const struct scenario *, const struct run_record *);
/* Why it does not simply hold, in the words of whoever found it; else "". */
const char *record_reason(const struct scenario *, const struct run_record *);

#endif
