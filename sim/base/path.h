/* Paths of the host's files. The caller frees every string that these functions return. */
#ifndef SIM_BASE_PATH_H
#define SIM_BASE_PATH_H

/* Returns `path` below `folder`, without a leading "./". An absolute `path` stays as it is, and so
 * does any path if `folder` is NULL. */
char *path_join(const char *folder, const char *path);
/* Returns the real path of the folder that holds `file`, or that will hold it. Returns that of the
 * working directory if `file` is a pipe or a device, and NULL if the folder does not exist. */
char *path_folder_of(const char *file);
/* Returns the path that leads from the folder `from` to `to`, such as "../src" or ".". Both must be
 * real paths. */
char *path_relative(const char *from, const char *to);
/* Returns the rest of `path` after `folder` and a slash, or NULL if it is not below `folder`. The
 * result points into `path`. */
const char *path_below(const char *folder, const char *path);
/* Returns whether both paths exist and name one file. */
bool path_is_same_file(const char *a, const char *b);

/* Returns the next word of a command or a message that could be a path, and advances `*text`. Words
 * end at spaces, quotes and punctuation such as = : and ;. Returns NULL at the end. */
char *path_next_word(const char **text);

#endif
