/* Creates a set of files that must not exist yet. After a failure, all of them are removed. */
#ifndef SIM_RESULTS_NEW_FILES_H
#define SIM_RESULTS_NEW_FILES_H

#include <stddef.h>

/* The files and directories created so far, oldest first. It starts zeroed. */
struct new_files {
	char **paths;
	size_t count;
};

/* Returns true if DIRECTORY/NAME exists, even as a dangling symbolic link. */
bool new_files_taken(const char *directory, const char *name);
/* Creates the file and its missing directories. Returns false after printing an error. */
bool new_files_write(struct new_files *files, const char *path, const char *bytes, size_t size);
/* Creates a symbolic link to `target`. Returns false and sets errno if that fails. */
bool new_files_link(struct new_files *files, const char *path, const char *target);
/* Renames a file that a set has kept to `path`, and so replaces any file there in one step. Returns
 * false and sets errno if that fails. */
bool new_files_replace(const char *kept, const char *path);
/* Frees the set. Removes its files and directories unless `keep` is true. */
void new_files_end(struct new_files *files, bool keep);

#endif
