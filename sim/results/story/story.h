/*
 * The story of a violation: its subject, what each node did with that subject, and the steps that
 * led to the violation. It is built from the trace spool after the run, so it costs an untraced run
 * nothing.
 */
#ifndef SIM_RESULTS_STORY_H
#define SIM_RESULTS_STORY_H

#include <jansson.h>

#include "sim/run/stall.h"

/* The brief form starts with one sentence, and has only the decisive steps, in fewer words. */
enum story_length { STORY_BRIEF, STORY_FULL };

/* Returns a new object for the member `story` of verdict.json, or NULL if the run has neither a
 * violation nor reached its event limit. `world` has just finished the run that wrote `spool`. */
json_t *story_of_run(struct world *world, const struct scenario *scenario,
		     const struct run_result *result, FILE *spool);

/* Returns true if the story, which may be NULL, makes an excerpt of the trace redundant.
 * The steps of a black box are unknown, and a crash of C code is better explained by its stack. */
bool story_replaces_excerpt(const json_t *story, unsigned checker, bool is_program);

/* Returns false for NULL, for a run that only reached a limit, and for a story that a release
 * before 1.10.0 saved. story_print() then prints the full form, which does not state the violation.
 */
bool story_has_brief_form(const json_t *story);

/* Prints the story, which may be NULL, in lines of at most TEXT_COLUMNS. Each starts with `margin`.
 * For `from_zero`, see sim/base/node_names.h. */
void story_print(FILE *out, const json_t *story, enum story_length length, const char *margin,
		 bool from_zero);

#endif
