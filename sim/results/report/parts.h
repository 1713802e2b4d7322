/* The parts of a bug report. sim/supervisor/recorder.h defines the members of the record. */
#ifndef SIM_RESULTS_REPORT_PARTS_H
#define SIM_RESULTS_REPORT_PARTS_H

#include <stdlib.h>
#include <string.h>

#include "sim/base/json_read.h"
#include "sim/faults/faults.h"
#include "sim/results/formats/writers.h"
#include "sim/results/trace/causes.h"
#include "sim/supervisor/recorder.h"

enum { MILLISECOND = 1000000, SECOND = 1000000000 }; /* In nanoseconds. */

struct report {
	const struct finished *run;
	const struct violation *violation;
	const char *folder; /* Of the run, with verdict.json and the log. */
	json_t *record;
	json_t *causes; /* The result of causes_of_run(). */
	char *project;  /* The result of mask_project(). */
	json_t *inputs; /* The result of script_inputs(). */
	bool is_crash;
	bool is_outage;  /* A crash, or a violation of liveness. */
	const char *set; /* The disks that show the failure best: RECORDER_BOOT or _FAILURE. */
	unsigned node;   /* The node that shows it. */
};

/* Returns the borrowed object `disks` of a set. */
static inline json_t *report_disks(const struct report *report, const char *set)
{
	return json_object_get(json_object_get(report->record, set), "disks");
}

static inline bool step_is(const json_t *step, const char *type)
{
	return strcmp(json_get_text(step, "type"), type) == 0;
}

static inline uint64_t step_node_set(const json_t *step)
{
	return UINT64_C(1) << (strtoul(json_get_text(step, "node") + 1, NULL, 10) - 1);
}

static inline bool report_has_fault(const struct report *report, const struct fault_state *state)
{
	return fault_has_fired(state) && state->began <= report->violation->time;
}

/* The lines of cluster.sh, ended by NULL. The build generates them. */
extern const char *const script_cluster[];

/* report.c: writes the result of mask_text(). */
void report_write_masked(FILE *out, const char *text);
/* needs.c: the behaviour of the disks, compared with ext4 and XFS; and report_disk_caveats(). */
void needs_write(FILE *out, const struct report *report);
json_t *needs_caveats(const struct report *report);
/* page.c: report.md. */
void page_write(FILE *out, const struct report *report);
/* script.c: run.sh. */
void script_write(FILE *out, const struct report *report);
/* Returns a new object that maps each NAME=VALUE from the scenario's `env` to {variable, meaning}:
 * the variable from which run.sh takes the value, and its description. */
json_t *script_inputs(const struct report *report);
/* Whether run.sh repeats this fault as failing syncs. */
bool script_fails_syncs(const struct report *report, unsigned fault);
/* steps.c: the faults and their effects in order, one per line. `brief` omits the single lost
 * writes, and the middle of a long list. */
void steps_write(FILE *out, const struct report *report, bool brief);
/* Whether the heal precedes the violation, and has left nodes down or cut off. */
bool steps_have_partial_heal(const struct report *report);
/* versions.c: a line for each package or other program that the servers consist of. */
void versions_write(FILE *out, const struct report *report);

#endif
