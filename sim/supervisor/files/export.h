/* Copies a node's private files to the host, for a bug report. */
#ifndef SIM_SUPERVISOR_FILES_EXPORT_H
#define SIM_SUPERVISOR_FILES_EXPORT_H

#include <jansson.h>

struct files;

/* The limits of one copy. Holes and pages of zeros do not count. */
enum { EXPORT_DATA_MAX_MIB = 128, EXPORT_ENTRIES_MAX = 20000 };

/*
 * Fills the empty host directory `directory` with the tree that the node's programs see, without
 * the host's own files: /node becomes `directory`/node. Unsynced changes are included. It follows
 * no symbolic link, and does not change the simulation. Returns a new object with these arrays:
 *
 *     differences   sentences about the files that were left out or got another mode
 *     host_paths    the host's files and directories that appear in private folders
 *     allocated     [path, offset, length] of allocated ranges that are holes in the copy
 */
json_t *files_export(const struct files *files, int directory);

/* Deletes a copy, or any other tree below the host directory `parent`. It may be absent. */
void files_delete_export(int parent, const char *name);

#endif
