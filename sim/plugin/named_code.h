/*
 * The rule for code that a file names: a plug-in, a base, an `exec` command, a server and its
 * clients, or a program for Maelstrom. Such code is skipped unless the command has allowed it.
 * Code on the command line does not pass through this module.
 */
#ifndef SIM_PLUGIN_NAMED_CODE_H
#define SIM_PLUGIN_NAMED_CODE_H

#include <stddef.h>

/* Each level includes the earlier ones. */
enum named_code { NAMED_CODE_NONE, NAMED_CODE_PLUGINS, NAMED_CODE_ALL };

struct skipped_code {
	const char *option;    /* The option that would load it, such as "--plugin". */
	const char *name;      /* A path or a shell command. */
	const char *directory; /* Of a command, or NULL for the working directory. */
};

void named_code_allow(enum named_code level);
bool named_code_allows(enum named_code level);
/* Like named_code_allows(), but records a copy of `code` if it returns false. */
bool named_code_admit(enum named_code level, struct skipped_code code);
/* Returns the distinct records by index, and then NULL. */
const struct skipped_code *named_code_skipped(size_t index);
void named_code_forget_skipped(void);

#endif
