/* The rows of the tables in ignored.c and disabled.c. */
#ifndef SIM_SCENARIO_IGNORED_EXEMPTION_H
#define SIM_SCENARIO_IGNORED_EXEMPTION_H

#include "sim/scenario/reader.h"

struct ignored_key {
	enum section section;
	const char *name;
	const char *member; /* If not NULL, a key of the mapping that is this key's value. */
	const char *only;   /* If not NULL, the other values apply. */
	const char *unless; /* A value that is accurate, like the default. May be NULL. */
};

#define KEYS(...) .keys = ((const struct ignored_key[]){__VA_ARGS__, {0}})
#define KEY(in, named)                                                                             \
	{                                                                                          \
		.section = IN_##in, .name = (named)                                                \
	}

/* Keys and faults that do not apply under some condition. A row has one of the two predicates. */
struct exemption {
	bool (*applies)(const struct scenario *scenario);
	/* For the keys of a list's items: whether it applies to this nemesis or expectation. */
	bool (*applies_to_item)(const struct scenario *scenario, unsigned item);
	const char *reason; /* NULL ends a table. */
	const struct ignored_key *keys;
	uint64_t faults; /* A set of enum fault_number. */
	bool resettable; /* The sampler may cause the condition, and then sets the defaults. */
};

/* The keys that the value of another key disables. */
extern const struct exemption disabled_keys[];

#endif
