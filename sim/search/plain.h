/*
 * The plain scenario, for which a protocol's name stands. It has a warm-up, an open loop with
 * little contention, no faults, and no limits on performance. It depends only on the declarations
 * of the protocols, so it serves the user's code like the built-in code.
 */
#ifndef SIM_SEARCH_PLAIN_H
#define SIM_SEARCH_PLAIN_H

#include "sim/base/text_buffer.h"
#include "sim/scenario/scenario.h"

enum { PLAIN_PROTOCOLS_MAX = 14 };

/* One scenario that suits several protocols. plain_free() releases the texts, which are YAML. */
struct plain {
	char *scenario;                      /* With the first protocol. */
	char *clusters[PLAIN_PROTOCOLS_MAX]; /* The value of `cluster` for each protocol. */
	unsigned parts;                      /* Its `workload.parts`. */
};

/* Fills `plain` for 1 to PLAIN_PROTOCOLS_MAX protocols. `name` becomes the scenario's name. Returns
 * false after printing why no workload suits them all; there is then nothing to release. */
bool plain_make(struct plain *plain, const char *name, const struct protocol *const *list,
		unsigned count);
void plain_free(struct plain *plain);

/* Returns a value of `workload.mix` with the app's first read and first blind write in equal parts,
 * or NULL if it lacks either. The caller frees it. */
char *plain_mix(const struct app *app);

#endif
