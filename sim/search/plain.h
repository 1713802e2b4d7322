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
enum { PLAIN_WARMUP_LEAST = 1000000000 /* ns */, PLAIN_RUN_IN_WARMUPS = 10 };

/* One scenario that suits several protocols. plain_free() releases the texts, which are YAML. */
struct plain {
	char *scenario;                      /* With the first protocol. */
	char *clusters[PLAIN_PROTOCOLS_MAX]; /* The value of `cluster` for each protocol. */
	unsigned parts;                      /* Its `workload.parts`. */
};

/* Fills `plain` for 1 to PLAIN_PROTOCOLS_MAX protocols. `name` and `fit` become those of the
 * scenario. Returns false after printing why no workload suits them all; there is then nothing to
 * release. */
bool plain_make(struct plain *plain, const char *name, const struct protocol *const *list,
		unsigned count, enum fit_level fit);
void plain_free(struct plain *plain);

/* Returns the options of a comparison, which has FIT_FULL, as a YAML mapping or NULL. */
const char *plain_compared_options(const struct protocol *protocol);

/* Returns the warm-up that covers two election timeouts, in whole seconds. */
nanoseconds plain_warmup(const struct scenario *scenario);

/* Returns a value of `workload.mix` with the app's first read and first blind write, or NULL if it
 * lacks either. `reads` is their percentage, in hundredths. The caller frees it. */
char *plain_mix(const struct app *app, unsigned reads);
enum { PLAIN_MIX_WHOLE = 10000, PLAIN_MIX_EQUAL = PLAIN_MIX_WHOLE / 2 };

#endif
