/* The conditions that keys and faults need in order to have an effect: see need_table.h. */
#ifndef SIM_SCENARIO_IGNORED_NEEDS_H
#define SIM_SCENARIO_IGNORED_NEEDS_H

#include "sim/scenario/reader.h"

enum {
#define KEY_NEED(name, ...) KEY_NEED_##name,
#include "sim/scenario/ignored/need_table.h"
#undef KEY_NEED
	KEY_NEEDS
};
static_assert(KEY_NEEDS <= 64, "a key's set of needs has 64 bits");
/* The member of that set. */
#define NEED(name) (UINT64_C(1) << KEY_NEED_##name)

/* A key, or a part of a key that has no row of its own. */
struct key_part {
	enum section section; /* The section of the key. */
	const char *name;     /* The name of the key. */
	const char *member;   /* If not NULL, only this key within its value is meant. */
	const char *only;     /* If not NULL, only this value is meant. */
};

struct key_need {
	/* If both functions are NULL, the condition is a trait. */
	size_t trait; /* The offset of a bool in struct system_traits. */
	bool wanted;  /* The value that the trait must have. */
	bool (*is_unmet)(const struct scenario *scenario);
	/* For the keys of a list's items: `item` is the index of a nemesis or an expectation. */
	bool (*is_unmet_for)(const struct scenario *scenario, unsigned item);
	const char *reason;   /* Explains the warning if the need is unmet. */
	const char *accurate; /* Like a default, this value causes no warning. May be NULL. */
	struct key_part part; /* It has this need too, unless its `name` is NULL. */
	uint64_t faults;      /* The set of enum fault_number that have this need. */
	bool resettable;      /* The sampler may leave it unmet, and then sets the defaults. */
};
extern const struct key_need key_needs[KEY_NEEDS];

#endif
