/* Access to the frozen samples, for the suites in this folder. See README.md. */
#ifndef TESTS_COMPAT_FROZEN_H
#define TESTS_COMPAT_FROZEN_H

#include "sim/gnu.h"

/* The samples in the source tree, for commands that only read them. */
#define SAMPLES "\"$HERE\"/tests/compat/samples"
/* The folder of the latest release. */
#define LATEST "022f676d"

/* Runs a shell command. Fails, and prints its output, unless it has this exit status. */
void expect_exit(int status, const char *format, ...) printf_like(2, 3);

/* Begins a test with copies of small.yaml and of the samples that `paths` names. */
void frozen_begin(const char *paths);

/* Calls `check` for each release that has `sample`, in a fresh folder with a copy of the release's
 * folder, whose name is in the variable $R. The quick level takes only the latest such release. */
void frozen_for_each(const char *sample, void (*check)(void));

#endif
