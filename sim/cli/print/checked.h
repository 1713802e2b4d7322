/* The output of `ordeal check` for one file. */
#ifndef SIM_CLI_CHECKED_H
#define SIM_CLI_CHECKED_H

#include "sim/histories/file_check.h"

/* Of the verdict; inconclusive, too, where nothing was judged. */
int checked_status(const struct file_check *);

/* Prints the verdict, the file's format and counts, and any explanation. `times` adds wall-clock
 * times, and `verbose` adds the concurrency and the algorithm that decided. */
void checked_print(FILE *, const struct file_check *, bool times, bool verbose);
/* The same as one line of JSON. */
void checked_print_json(FILE *, const struct file_check *, bool times);

#endif
