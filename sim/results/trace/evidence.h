/* What a conviction rests on: a part of verdict.json, and a block of text. */
#ifndef SIM_RESULTS_EVIDENCE_H
#define SIM_RESULTS_EVIDENCE_H

#include <jansson.h>
#include <stdio.h>

#include "sim/check/check.h"
#include "sim/results/trace/trace_spool.h"

/* The facts that clash: event, time, process, what. */
json_t *facts_json(const struct violation *);

enum { EVIDENCE_EVENTS_MAX = 16 };

/* Stores the events of the violation's causal chains, and returns their number. It is 0 for a
 * violation that the last messages between the nodes explain. The run must have been traced. */
unsigned evidence_causes(struct world *world, const struct violation *violation,
			 uint32_t events[EVIDENCE_EVENTS_MAX]);

/* The trace lines that led to a violation, in trace order. The caller frees `lines`. */
struct evidence {
	struct trace_line *lines;
	size_t count;
};

/* Selects the evidence from the spool of the run that `world` has just finished. */
struct evidence evidence_collect(struct world *world, const struct violation *violation,
				 FILE *spool);
void evidence_append(struct evidence *evidence, const struct trace_line *line);
/* Returns true if `line`, read from the same spool, is part of the evidence. */
bool evidence_contains(const struct evidence *evidence, const struct trace_line *line);
/* Adds the evidence to `object` as `led_to`, an array of text lines, which is empty if there is no
 * spool at `path`. It includes the lines of circumstances.h. `stack_start` is the index of the
 * first stack frame, or null. For an external program, `faults` lists the faults and lost writes
 * among the lines, and `further_losses` marks an incomplete list. */
void evidence_add_to_json(struct world *world, const struct violation *violation, const char *path,
			  json_t *object);

#endif
