/* The values that clients write: their representation in a run, and the ways to choose them. */
#ifndef SIM_WORLD_CORE_VALUE_H
#define SIM_WORLD_CORE_VALUE_H

#include <stdint.h>

/* In commands, histories and models, 0 means that a key has no value. This arbitrary constant
 * stands for the number 0. It is above all other written values, and exact as a JSON number. */
#define VALUE_ZERO UINT64_C(0x1a5ec79d3b6f41)

/* The result of a read whose bytes no client could have written. */
#define VALUE_CORRUPT UINT64_C(999999999999999)

static inline uint64_t value_from_number(uint64_t number)
{
	return number ? number : VALUE_ZERO;
}

/* Returns the number that programs and users see. */
static inline uint64_t value_to_number(uint64_t value)
{
	return value == VALUE_ZERO ? 0 : value;
}

/* A *unique* value is the operation's number, or in a transaction 100 times that plus the part's
 * index. All kinds produce such values too, because they grow large. */
enum value_kind {
	VALUES_UNIQUE,
	VALUES_FROM_ZERO, /* The first `small` values are 0, 1, 2, ... No value repeats. */
	VALUES_PER_KEY,   /* The values of each even key are 1, 2, 3, ... */
	VALUES_REPEATED   /* Most values of an even key are random and less than `small`. */
};

struct value_policy {
	enum value_kind kind;
	uint16_t small;
	/* If not 0, a key with repeated values is replaced after this many writes with an unknown
	 * outcome. Each could explain any later read of its value, and makes the check slower. */
	uint16_t unknown_limit;
};

#endif
