/*
 * The flaws of the programs stalling_*.c. stalling_node.py has the same ones.
 * Each program takes the arguments FLAW NODE OPERATION FROM UNTIL. The flaw affects the requests
 * for OPERATION that reach NODE between the two times, in milliseconds of the run. NODE counts
 * from 1. NODE and OPERATION may be `all`.
 */
#ifndef TESTS_SELFTEST_PROGRAMS_FLAW_H
#define TESTS_SELFTEST_PROGRAMS_FLAW_H

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { FLAW_WORDS = 5, RUN_START_S = 1767225600 };

/* Returns the flaw's name if it affects this request, and otherwise "none". */
static inline const char *flaw_at(char **words, long node, const char *operation, long ms)
{
	bool at_node = strcmp(words[1], "all") == 0 || strtol(words[1], NULL, 10) == node;
	bool of_type = strcmp(words[2], "all") == 0 || strcmp(words[2], operation) == 0;
	bool in_time = ms >= strtol(words[3], NULL, 10) && ms < strtol(words[4], NULL, 10);

	return at_node && of_type && in_time ? words[0] : "none";
}

/* The same at the current time of a supervised program. */
static inline const char *flaw_of_request(char **words, long node, const char *operation)
{
	struct timespec now;

	clock_gettime(CLOCK_REALTIME, &now);
	return flaw_at(words, node, operation,
		       (now.tv_sec - RUN_START_S) * 1000 + now.tv_nsec / 1000000);
}

#endif
