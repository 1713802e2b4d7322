/*
 * Summarizes the circumstances of a violation: the kinds of fault before it, the enabled options
 * and the broken guard. The circumstances of a minimized run are the needs of its example.
 */
#ifndef SIM_SEARCH_FUZZ_CIRCUMSTANCES_H
#define SIM_SEARCH_FUZZ_CIRCUMSTANCES_H

#include "sim/base/text_buffer.h"
#include "sim/run/run.h"
#include "sim/search/database/totals.h"

/* Returns the circumstances of a violation in the theatre's current or last run. Appends their
 * names to `names`, unless that is NULL. */
struct circumstances circumstances_of(struct theatre *theatre, const struct violation *violation,
				      struct text *names);

/* Sets the needs and the description of `example` from one run in a child process. The scenario is
 * `text`, or the example's file if that is NULL. Returns false, and changes nothing, unless the run
 * has the example's finding. */
bool circumstances_measure(struct finding_example *example, const char *text,
			   const struct search_limits *limits);

#endif
