/*
 * Folders of results: complete, or not there.
 *
 *     out/<scenario>/seed-<n>/          one run
 *     out/<scenario>/seed-<n>-before/   another run of that seed, which did not hold; the next of
 *                                       them is seed-<n>-before-2
 *     out/<scenario>/runs.csv           many runs, a line each
 *     out/latest                        a link to the run folder worth opening first
 *
 * A folder is filled under another name beside its place and renamed when all of it is written.
 * What is not quite the scenario's own run (with a bug, up to a time) has a `place` of its own:
 * out/<scenario>+<how>/.
 */
#ifndef SIM_RESULTS_FOLDER_H
#define SIM_RESULTS_FOLDER_H

#include <stdint.h>
#include <stdio.h>

#include "sim/results/io/file_kind.h"

enum { FOLDER_PATH_MAX = 2048, FOLDER_ERROR_MAX = 2304 };

struct folder {
	char path[FOLDER_PATH_MAX];                        /* where it will stand */
	char now[FOLDER_PATH_MAX];                         /* where it is filled until then */
	char place[FOLDER_PATH_MAX], out[FOLDER_PATH_MAX]; /* the folders around it */
	char error[FOLDER_ERROR_MAX];                      /* empty: all is well so far */
	bool full;                                         /* that is, there is no room for more */
	size_t made; /* length of the first folder in `place` that was not there; 0: all were */
	bool is_result; /* The file is part of a result, so replacement.h applies to it. */
};

/* All return false, with `error` filled in, where the machine refuses. */
bool folder_begin(struct folder *, const char *out, const char *place, uint64_t seed);
/* Opens or creates a folder in place. Each file replaces its predecessor at folder_close(). */
bool folder_open(struct folder *, const char *path);
/* A file of the folder; NULL: refused. folder_close tells whether all bytes were taken. */
FILE *folder_file(struct folder *, const char *name);
bool folder_close(struct folder *, FILE *, const char *name);
/* Creates a directory in a folder that is not in place yet, and deletes any earlier one. */
bool folder_create_empty(struct folder *folder, const char *name);
/* Returns false and sets `error` if `path` is a file that output of this kind must not replace. */
bool folder_may_replace(struct folder *, const char *path, enum file_kind);
/* Moves the folder to its final name. See replacement_put_run(). */
bool folder_commit(struct folder *);
/* Removes what was written, and the folders around it where that leaves them empty. */
void folder_discard(struct folder *);
/* Points out/latest at a run's folder. */
bool folder_point_latest(struct folder *, const char *out, const char *place, uint64_t seed);

/* The same for one file: `now` and `path` name files. A stream is written directly. A symbolic link
 * stays, and its target is replaced. */
FILE *table_begin(struct folder *, const char *out, const char *place);
FILE *file_begin(struct folder *, const char *path);
/* Like file_begin(), for a file of a result. An edited predecessor is kept. */
FILE *result_file_begin(struct folder *, const char *path);
bool file_commit(struct folder *, FILE *);
void file_discard(struct folder *, FILE *);

/* Renames a file or directory to a name that the caller has found to be free. */
bool file_move(struct folder *, const char *from, const char *to);
/* Creates the symbolic link `parent`/`name`, or replaces one. It replaces no other kind of file. */
bool file_link(struct folder *, const char *parent, const char *name, const char *target);
/* Flushes a stream. Returns false and sets errno if this or any earlier write has failed. */
bool file_flush(FILE *);
/* Returns an empty file in memory, for writing and reading, or NULL. */
FILE *file_open_in_memory(void);
/* Likewise on the disk. The file has no name, so it disappears with the process. */
FILE *file_open_unnamed(void);

/* Creates a hidden directory in `parent`, and stores its path in `path`. The caller deletes it with
 * file_delete_tree(). */
bool folder_create_temporary(struct folder *, const char *parent, char path[FOLDER_PATH_MAX]);
/* Finds out why another program could not write the file `name` in a temporary directory, by
 * appending to it. If that fails too, returns false with an error about the folder's file. */
bool folder_has_room(struct folder *, const char *temporary, const char *name);

#endif
