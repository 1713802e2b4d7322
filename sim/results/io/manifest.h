/*
 * The hidden file in which a result folder lists what Ordeal has written there. Lines are only
 * appended, so that several processes need no lock.
 *
 *     0123456789abcdef NAME    Ordeal has written a file NAME with this hash.
 *     source 0123456789abcdef  The result is that of this scenario file or command.
 *     seeds FIRST LAST         The result has rows for these seeds.
 *     finished                 A command has completed the result.
 *
 * Invariant: a missing line can only make Ordeal keep a file. A failed write is therefore no error.
 */
#ifndef SIM_RESULTS_IO_MANIFEST_H
#define SIM_RESULTS_IO_MANIFEST_H

#define MANIFEST_FILE ".ordeal-manifest"

/* Returns the lines, each between two newlines. The caller frees them. */
char *manifest_read(const char *folder);
bool manifest_has_line(const char *folder, const char *line);
/* Appends a line, unless the manifest has it. */
void manifest_add_line(const char *folder, const char *line);
void manifest_delete(const char *folder);

/* Lists the contents of the file `from` under the name of the file `path`, in that one's folder. */
void manifest_add_file(const char *from, const char *path);
/* Lists all files in and below a folder that only Ordeal has written to. */
void manifest_add_all(const char *folder);

/* Returns true if Ordeal has written a file with this path, whatever its contents are now. */
bool manifest_has_name(const char *path);
/* Returns true if the file, or every file below the directory, is as Ordeal has written it. */
bool manifest_is_unedited(const char *path);
/* Returns true if both regular files exist, and have the same contents. */
bool files_are_equal(const char *a, const char *b);
/* Returns true if the file `path` begins with the contents of the file `start`. */
bool file_starts_with(const char *path, const char *start);

#endif
