/* A small project for each kind of program, in the folder `project` of the test. */
#ifndef TESTS_PROGRAMS_PROJECT_H
#define TESTS_PROGRAMS_PROJECT_H

#include <stddef.h>

#include "sim/gnu.h"

struct project {
	const char *kind;
	const char *create;  /* A shell command that fills the working directory. */
	const char *keys;    /* Of s.yaml. They name the program by relative paths. */
	const char *failing; /* Options with which a run is violated. */
	/* The files of the program, from the one that the scenario names to a module that only the
	 * program itself names. Folders and links count too. The list ends with NULL. */
	const char *files[6];
};

/* The last one has the kind NULL. */
extern const struct project projects[];

/* Calls shell_begin(), and creates project/ and project/s.yaml, which has the line `directory`. */
void project_begin(const struct project *project, const char *directory);

/* Runs a formatted shell command. If its exit status is not `status`, fails and prints its output.
 */
void project_expect(int status, const char *format, ...) printf_like(2, 3);

#endif
