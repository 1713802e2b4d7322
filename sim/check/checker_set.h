/* The numbers of the checkers, and sets of them. Both grow with table.h, and are never stored. */
#ifndef SIM_CHECK_CHECKER_SET_H
#define SIM_CHECK_CHECKER_SET_H

#include <assert.h>
#include <stdint.h>

enum { CUSTOM_CHECKERS_MAX = 32 };

enum judge {
#define CHECKER(id, ...) JUDGE_##id,
#include "sim/check/table.h"
	JUDGES_BUILTIN,
	/* Custom invariants take the following numbers, up to `judge_count` (check.h). */
	JUDGES = JUDGES_BUILTIN + CUSTOM_CHECKERS_MAX
};

enum { CHECKER_SET_WORDS = (JUDGES + 63) / 64 };

/* A zeroed set is empty. Checker i is bit i % 64 of word i / 64. */
struct checker_set {
	uint64_t words[CHECKER_SET_WORDS];
};

static inline bool checker_set_has(struct checker_set set, unsigned checker)
{
	assert(checker < JUDGES);
	return set.words[checker / 64] >> checker % 64 & 1;
}

static inline void checker_set_add(struct checker_set *set, unsigned checker)
{
	assert(checker < JUDGES);
	set->words[checker / 64] |= UINT64_C(1) << checker % 64;
}

static inline void checker_set_remove(struct checker_set *set, unsigned checker)
{
	assert(checker < JUDGES);
	set->words[checker / 64] &= ~(UINT64_C(1) << checker % 64);
}

static inline void checker_set_add_all(struct checker_set *set, struct checker_set others)
{
	for (unsigned i = 0; i < CHECKER_SET_WORDS; i++)
		set->words[i] |= others.words[i];
}

static inline bool checker_set_equal(struct checker_set a, struct checker_set b)
{
	for (unsigned i = 0; i < CHECKER_SET_WORDS; i++)
		if (a.words[i] != b.words[i])
			return false;
	return true;
}

static inline struct checker_set checker_set_empty(void)
{
	return (struct checker_set){{0}};
}

static inline bool checker_set_is_empty(struct checker_set set)
{
	return checker_set_equal(set, checker_set_empty());
}

/* Returns the set that contains only `checker`. */
static inline struct checker_set checker_set_of(unsigned checker)
{
	struct checker_set set = checker_set_empty();

	checker_set_add(&set, checker);
	return set;
}

static inline struct checker_set checker_set_all(void)
{
	struct checker_set set;

	for (unsigned i = 0; i < CHECKER_SET_WORDS; i++)
		set.words[i] = UINT64_MAX;
	set.words[CHECKER_SET_WORDS - 1] >>= 64 * CHECKER_SET_WORDS - JUDGES;
	return set;
}

#endif
