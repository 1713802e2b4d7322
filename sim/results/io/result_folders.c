/* See result_folders.h. */
#include "sim/results/io/result_folders.h"

#include <dirent.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/results/io/folder.h"

enum { DEPTH_MAX = 2 };

void result_folders_free(struct result_folders *found)
{
	while (found->count)
		free(found->path[--found->count]);
	free(found->path);
}

static void found_add(struct result_folders *found, const char *path)
{
	found->path = array_reserve(found->path, found->count, 1, sizeof(*found->path));
	found->path[found->count++] = memory_checked(strdup(path));
}

bool result_folder_has(const char *folder, const char *name)
{
	char path[FOLDER_PATH_MAX];
	struct stat there;

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	return stat(path, &there) == 0 && S_ISREG(there.st_mode);
}

char *result_sweep_scenario(const char *folder)
{
	const bool has_input = result_folder_has(folder, SWEEP_AS_RUN_FILE);

	return path_join(folder, has_input ? SWEEP_AS_RUN_FILE : SWEEP_SCENARIO_FILE);
}

/* Of folders, none hidden, none of earlier runs, and no link: out/latest is there once more. */
static int is_inner(const struct dirent *entry)
{
	return fnmatch("*-before?(-+([0-9]))", entry->d_name, FNM_EXTMATCH) != 0 &&
	       entry->d_name[0] != '.' && entry->d_type != DT_LNK && entry->d_type != DT_REG;
}

static void find_runs(const char *path, unsigned depth, bool (*also)(const char *folder),
		      struct result_folders *found)
{
	char inner[FOLDER_PATH_MAX];
	struct dirent **entries;

	bool is_result = result_folder_has(path, "verdict.json") ||
			 result_folder_has(path, "sweep.csv");

	if (is_result || (also && also(path)))
		found_add(found, path);
	if (is_result)
		return;
	int count = depth < DEPTH_MAX ? scandir(path, &entries, is_inner, versionsort) : -1;

	for (int i = 0; i < count; i++) {
		snprintf(inner, sizeof(inner), "%s/%s", path, entries[i]->d_name);
		find_runs(inner, depth + 1, also, found);
		free(entries[i]);
	}
	if (count >= 0)
		free(entries);
}

bool result_folders_find(const char *path, bool (*also)(const char *folder),
			 struct result_folders *found)
{
	struct stat there;

	*found = (struct result_folders){0};
	if (stat(path, &there) != 0)
		return false;
	find_runs(path, 0, also, found);
	return true;
}
