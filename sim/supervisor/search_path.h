/*
 * Finds programs on the host. A command's first word is searched in Ordeal's PATH. Its processes
 * get a fixed PATH, so that a run does not depend on the user's shell. A warning reports each
 * program for which that makes a difference.
 */
#ifndef SIM_SUPERVISOR_SEARCH_PATH_H
#define SIM_SUPERVISOR_SEARCH_PATH_H

#include "sim/supervisor/node.h"

#define SEARCH_PATH_DEFAULT "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

/* Returns the absolute path of the first file `name` in `folders`, or NULL. The caller frees it.
 * `folders` is NULL or has the syntax of PATH. An empty one is the scenario's directory. */
char *search_path_find(const struct host *host, const char *folders, const char *name);

/* Warns if a process has found the bare `name` at `used`, or nowhere if that is NULL, and
 * Ordeal's PATH has another program. */
void search_path_check(const struct supervised_node *node, const char *name, const char *used);
/* Warns if a shell's line of output misses a program that Ordeal's PATH has. */
void search_path_check_line(const struct supervised_node *node, const char *line);

#endif
