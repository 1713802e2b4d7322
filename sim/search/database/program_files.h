/*
 * The files of the programs under test, and their digests. The programs are those that this process
 * has loaded: plug-ins, external nodes, and servers with their client programs.
 *
 * A file's name is its path, which is relative if the file is below the scenario's directory. So a
 * project keeps its names if it moves. A folder's name ends with a slash, and its digest covers
 * the names of its entries. "$PATH/NAME" is a program in PATH, and "plug-in NAME" a plug-in.
 */
#ifndef SIM_SEARCH_PROGRAM_FILES_H
#define SIM_SEARCH_PROGRAM_FILES_H

#include <jansson.h>

#define PROGRAM_FILES_PLUGIN "plug-in "

/* The JSON members are objects whose keys are names. */
struct program_files {
	char *directory; /* The real path from which names start. */
	char *database;
	bool sees_directory; /* A server gets paths below `directory`, so its runs depend on it. */
	json_t *digests;
	json_t *folders;  /* A server's settings name them, so their listings matter. */
	json_t *doubtful; /* An external node may write them. The values identify their versions. */
};

/* Finds the files that are known before a run. It ignores the file `database`. */
void program_files_find(struct program_files *files, const char *database);
void program_files_free(struct program_files *files);

/* Adds the file or folder that a run has reported as an input, if it is part of the program.
 * Returns its name, or NULL. The name is valid until `files` is freed. */
const char *program_files_add_input(struct program_files *files, const char *path);
/* Returns whether a file of `doubtful` has been written since it was found. */
bool program_files_is_output(const struct program_files *files, const char *name);
/* Returns whether the file of a name from an earlier command now has another digest, or none. */
bool program_files_has_changed(const struct program_files *files, const char *name,
			       const char *digest);

/* For program_search.c. */

/* Adds the regular file at the absolute `path` as `name`, or under its own name if that is NULL.
 * Returns the name, or NULL if the file is unreadable or cannot be part of a program. */
const char *program_files_add(struct program_files *files, const char *name, const char *path);
/* Marks a file that was added as doubtful. */
void program_files_doubt(struct program_files *files, const char *name);
/* Marks the folder at the absolute `path` as one that the settings name. */
void program_files_name_folder(struct program_files *files, const char *path);
/* Returns whether a folder's entry of this name is usually a tool's output. */
bool program_files_is_clutter(const char *entry);

#endif
