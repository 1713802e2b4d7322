/* The settings that the suite `fixed_keys` tries. They come from the schema and the option tables.
 */
#ifndef TESTS_SAMPLER_FIXED_VALUES_H
#define TESTS_SAMPLER_FIXED_VALUES_H

#include "sim/scenario/schema.h"

enum { FIXED_TEXT_MAX = 200, FIXED_VALUES_MAX = 12, FIXED_KEYS_MAX = 400 };

struct fixed_key {
	char path[FIXED_TEXT_MAX];
	/* A setting of the other keys that an item of a list requires, or NULL. */
	const char *context;
	unsigned value_count; /* 0 if the key's type has no values yet. */
	char values[FIXED_VALUES_MAX][FIXED_TEXT_MAX];
};

/* Lists the keys that configure a run of `frame`, with the options of each of its groups. Each gets
 * ordinary values and the extremes of its range. Returns the number of keys. */
unsigned fixed_keys_list(const struct scenario *frame, struct fixed_key keys[FIXED_KEYS_MAX]);

#endif
