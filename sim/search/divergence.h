/* Finds the first step at which the new version's run differs from that of its base. */
#ifndef SIM_SEARCH_DIVERGENCE_H
#define SIM_SEARCH_DIVERGENCE_H

#include "sim/run/run.h"

enum { DIVERGENCE_TEXT_MAX = 400 };

enum divergence_kind {
	DIVERGENCE_NONE,      /* Every step is equal, including the bytes sent and written. */
	DIVERGENCE_STEP,      /* The steps in `lines` differ. */
	DIVERGENCE_SCHEDULE,  /* The runs differ, unless their tasks run in a fixed order. */
	DIVERGENCE_UNFINISHED /* A run has ended its process. */
};

struct divergence {
	enum divergence_kind kind;
	/* Both versions' lines of the trace. A line is empty if that run had ended. They are equal
	 * if the steps differ only in bytes that a trace omits. */
	char lines[VERSIONS][DIVERGENCE_TEXT_MAX];
	bool has_fixed_schedule; /* These are steps of runs whose tasks have a fixed order. */
};

/* Performs one seed with each version alone, in a child process. Notes, printed lines, and the
 * observations that only one version declares are no steps. `scenario` has a loaded base. */
struct divergence divergence_find(const struct scenario *scenario, uint64_t seed,
				  const struct search_limits *limits);

#endif
