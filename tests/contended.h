/*
 * Tests of protocols and checkers need contention, and load from time 0. They therefore read their
 * scenarios with the defaults of a search: a closed loop with all operations on five keys, one
 * seed, no warm-up, and no scaled timeouts.
 */
#ifndef TESTS_CONTENDED_H
#define TESTS_CONTENDED_H

#include "sim/scenario/scenario.h"

/* Like scenario_parse(). The result's text states those defaults. */
static inline struct scenario *contended_parse(const char *path, const char *text, size_t size,
					       struct complaints *complaints)
{
	struct scenario *read = scenario_parse_for_search(path, text, size, complaints);

	if (read) {
		read->is_for_search = false;
		read->hash = 0;
		read->hash = scenario_hash(read);
	}
	return read;
}

#endif
