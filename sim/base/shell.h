/* Quoting for POSIX shells. */
#ifndef SIM_BASE_SHELL_H
#define SIM_BASE_SHELL_H

#include <stdio.h>

/* Writes a space and `word`, quoted if a shell would not take it as one literal argument. */
void shell_word(FILE *out, const char *word);
/* Reads a word as shell_word() writes it, and advances `*text`. The caller frees the word. */
char *shell_read_word(const char **text);
/* Returns a command that runs `command` in `directory`. The caller frees it. */
char *shell_command_in(const char *directory, const char *command);

#endif
