/* The short account of a run that heads a minimized scenario. */
#ifndef SIM_RESULTS_TIMELINE_H
#define SIM_RESULTS_TIMELINE_H

#include <jansson.h>

#include "sim/run/run.h"

/* The lines of a story are already comments. */
#define STORY_COMMENT "# "

/* Runs the scenario and returns its story. Unless story_replaces_excerpt(), it returns
 * selected lines of its trace instead: client operations, faults, elections,
 * decisions, random message loss, notes, violations and the events that led to the first violation.
 * The middle of a long timeline is omitted, except for the violation's facts and their requests.
 * The caller frees the text. If no temporary file can be written, the text is one line that says
 * so. The call sites of a memory error or crash are appended to `sentence`, the description of the
 * violation. If the scenario was run, `*causes` gets the result of causes_of_run(). */
char *timeline_of_run(const struct scenario *scenario, const struct run_options *options,
		      char sentence[SENTENCE_MAX], json_t **causes);

#endif
