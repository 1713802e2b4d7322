/* Prints the blocked goroutines or coroutines of a stuck node. */
#ifndef SIM_CLI_BLOCKED_TASKS_H
#define SIM_CLI_BLOCKED_TASKS_H

#include <stdio.h>

/* Prints the start of one node's stacks from the result folder of a run. It selects the story's
 * suspect, or else the first node. Without stacks, it prints nothing. */
void blocked_tasks_print(FILE *out, const char *indent, const char *folder);

#endif
