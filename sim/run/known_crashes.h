/*
 * Continues a run after a crash that `run.known_crashes` lists. The node restarts as after a crash
 * fault. The crash can recur after the heal, so the rest of the run checks only safety.
 */
#ifndef SIM_RUN_KNOWN_CRASHES_H
#define SIM_RUN_KNOWN_CRASHES_H

#include "sim/run/verdict/finding.h"

#define KNOWN_CRASH_REASON "a known crash has occurred"

enum { KNOWN_CRASHES_LISTED = 8 };

struct known_crashes {
	unsigned count; /* Of `list`, which has the first crashes of the run. */
	struct known_crash {
		struct finding_key key;
		char sentence[SENTENCE_MAX];
		nanoseconds time;
		process_id node;
	} list[KNOWN_CRASHES_LISTED];
};

/* Returns those of the last run, or NULL if it had none. They are valid until the next run. */
const struct known_crashes *known_crashes_of(const struct theatre *theatre);

/* The callbacks `survives` of struct above, and `qualify` of struct check_setup. */
bool known_crashes_survive(struct world *world, process_id node, const char *what,
			   const struct protocol_crash *crash);
const char *known_crashes_qualify(struct world *world, struct violation *violation);

#endif
