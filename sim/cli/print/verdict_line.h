/* The last line of a command's text: PASS, FAIL or INCONCLUSIVE, and the reason. */
#ifndef SIM_CLI_PRINT_VERDICT_LINE_H
#define SIM_CLI_PRINT_VERDICT_LINE_H

#include <stdio.h>

#include "sim/gnu.h"

/* Ends the reason of an inconclusive result that counts as a pass. */
#define VERDICT_LINE_ALLOWED ", which --allow-unknown accepts"

/* Records the line, and replaces an earlier one. `status` is the enum exit_status of the results,
 * before --findings-exit. A command that prints a document records nothing. */
void verdict_line_set(int status, const char *format, ...) printf_like(2, 3);

/* Prints the recorded line, if any, in colour on a terminal. It never says PASS unless the exit
 * status is 0. */
void verdict_line_print(FILE *out, int exit_status);

#endif
