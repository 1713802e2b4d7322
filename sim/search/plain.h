/*
 * The plain scenario, for which a protocol's name stands. It states a cluster, and transactions if
 * one of several protocols needs them. All other keys have the defaults of a file.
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
	unsigned parts;                      /* The `workload.parts` that suits them all. */
};

/* Fills `plain` for 1 to PLAIN_PROTOCOLS_MAX protocols. `name` becomes that of the scenario.
 * Returns false after printing why no workload suits them all; there is then nothing to release. */
bool plain_make(struct plain *plain, const char *name, const struct protocol *const *list,
		unsigned count);
void plain_free(struct plain *plain);

/* Returns a value of `workload.mix` with the app's first read and first blind write, or NULL if it
 * lacks either. `reads` is their percentage, in hundredths. The caller frees it. */
char *plain_mix(const struct app *app, unsigned reads);
enum { PLAIN_MIX_WHOLE = 10000, PLAIN_MIX_EQUAL = PLAIN_MIX_WHOLE / 2 };

/* Returns true if the protocol's plain cluster has several groups. */
bool plain_is_stacked(const struct protocol *protocol);

#endif
