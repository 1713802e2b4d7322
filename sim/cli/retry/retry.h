/* Suggests a corrected command after an error in the arguments. */
#ifndef SIM_CLI_RETRY_H
#define SIM_CLI_RETRY_H

#include <stdio.h>

/* Prints "try: COMMAND" with every mistake in `words` corrected, and "or: COMMAND" if they have a
 * second reading. It prints no command if there is no mistake, or if one has no correction. `words`
 * are the program's arguments without its name, and end with NULL. Nothing is loaded or run. */
void retry_print(FILE *out, const char *program, const char *const *words);

#endif
