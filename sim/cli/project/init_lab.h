/* Locates the solution for `ordeal init --mit-lab`. The project reads it at each build. */
#ifndef SIM_CLI_PROJECT_INIT_LAB_H
#define SIM_CLI_PROJECT_INIT_LAB_H

#include "sim/results/io/new_files.h"

/* The project's file with the path of the solution's Raft. */
#define INIT_LAB_FILE "solution.txt"

/*
 * Returns the absolute path of the lab's Raft package in or below `source`, which the caller frees.
 * Returns NULL after printing an error if there is none, or if several are equally near.
 */
char *init_lab_find(const char *source);

/* Writes INIT_LAB_FILE into an existing directory. Returns false after printing an error. */
bool init_lab_write(const char *raft_folder, const char *directory, struct new_files *created);

#endif
