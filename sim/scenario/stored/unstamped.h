/* Up to release 1.10.0, Ordeal wrote scenarios without the key `release`. */
#ifndef SIM_SCENARIO_STORED_UNSTAMPED_H
#define SIM_SCENARIO_STORED_UNSTAMPED_H

#include "sim/scenario/yaml/tree.h"

/* Adds the key to `root` if Ordeal wrote this file, whose contents are `text`. A file that a user
 * wrote stays unchanged. `root` may be NULL. */
void unstamped_file(struct node *root, const char *path, const char *text);
/* Returns a database's scenario or sweep with the key. The caller frees it. */
char *unstamped_text(const char *text);

#endif
