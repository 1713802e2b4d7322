/* The source code that reports an observation, in each language, for `ordeal explain --calls`. */
#ifndef SIM_CLI_PRINT_OBSERVATION_CALLS_H
#define SIM_CLI_PRINT_OBSERVATION_CALLS_H

#include <stdio.h>

#include "sim/ordeal.h"

/* Prints the call of each named observation under a comment that says when to make it, or of all
 * that a search can suggest if `count` is 0. Returns an exit status, and reports an unknown name.
 */
int observation_calls_print(FILE *out, const char *language, char *const *names, unsigned count);

/* Returns the source code that marks a message's field as a term, in the protocol's language. */
const char *observation_calls_term_field(const struct protocol *protocol);
/* Prints the command that shows calls in the protocol's language, without names or a newline. */
void observation_calls_print_command(FILE *out, const struct protocol *protocol);
/* Prints a set of enum observation as arguments of that command. Each must have a call. */
void observation_calls_print_names(FILE *out, uint64_t observations);

#endif
