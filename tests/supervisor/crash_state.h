/* The files that a power cut leaves of programs/file_changes.c, on a real disk and in the model. */
#ifndef TESTS_SUPERVISOR_CRASH_STATE_H
#define TESTS_SUPERVISOR_CRASH_STATE_H

#include <stdint.h>

#include "tests/supervisor/programs/file_changes.h"

struct crash_state {
	struct crash_file {
		/* 0 if it is missing. Otherwise 1 + the first path to the same inode. */
		int64_t identity;
		int64_t size;
		char bytes[CHANGES_FILE_MAX]; /* Zero beyond the size. */
	} files[CHANGES_PATHS];
};

/* Reads the state of a real folder. */
void crash_state_read(const char *folder, struct crash_state *state);
/* Prints it to the standard error stream. */
void crash_state_print(const struct crash_state *state);

/*
 * Runs the program under the supervisor, and samples power cuts of the default model after its end.
 * Returns whether they can leave `state`. It gives up after `samples` cuts of one file. Asserts
 * that the program prints `output`.
 */
bool crash_state_is_reachable(const char *const *arguments, const char *output,
			      const struct crash_state *state, unsigned samples);

#endif
