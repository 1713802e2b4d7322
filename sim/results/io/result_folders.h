/* Finds the folders of saved results: those of runs (verdict.json) and of sweeps (sweep.csv). */
#ifndef SIM_RESULTS_RESULT_FOLDERS_H
#define SIM_RESULTS_RESULT_FOLDERS_H

#include <stddef.h>

struct result_folders {
	char **path; /* Sorted by name and seed. The list owns them. */
	size_t count;
};

/*
 * Finds the results at `path` and up to two levels below it. Hidden folders, symbolic links and
 * `*-before` folders below `path` are skipped. If `also` is not NULL, any other folder for which it
 * returns true is listed too. Returns false and sets errno if `path` cannot be read. In either
 * case, the caller passes `found` to result_folders_free().
 */
bool result_folders_find(const char *path, bool (*also)(const char *folder),
			 struct result_folders *found);
void result_folders_free(struct result_folders *found);

/* Returns true if `folder` contains a regular file `name`, or a link to one. */
bool result_folder_has(const char *folder, const char *name);

/* A sweep saves its scenario under the second name if the first one is its input. */
#define SWEEP_SCENARIO_FILE "scenario.yaml"
#define SWEEP_AS_RUN_FILE   "scenario-as-run.yaml"

/* Returns the path of the scenario that a sweep has saved in `folder`. The caller frees it. */
char *result_sweep_scenario(const char *folder);

#endif
