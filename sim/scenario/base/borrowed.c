/* See borrowed.h. The trees are the programs' folders without the names in which both end. */
#include "sim/scenario/base/borrowed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "sim/base/cut.h"
#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/external/transport/loaded_files.h"

/* Returns -1 if `path` is not a regular file. */
static off_t size_of(const char *path)
{
	struct stat status;

	return stat(path, &status) == 0 && S_ISREG(status.st_mode) ? status.st_size : -1;
}

static bool have_same_bytes(const char *path, const char *other_path)
{
	if (size_of(path) != size_of(other_path))
		return false;
	FILE *file = fopen(path, "re"), *other = fopen(other_path, "re");
	bool same = file && other;

	for (int byte = 0; same && byte != EOF;) {
		byte = getc(file);
		same = byte == getc(other);
	}
	if (file)
		fclose(file);
	if (other)
		fclose(other);
	return same;
}

/* Tests whether the loaded file is `name` of the new tree. */
static bool replaces_own(const char *path, const char *name, const char *new_tree,
			 const struct loaded_files *base, char *why)
{
	char *new = path_join(new_tree, name), *written = path_join(base->home, name);
	char *own = realpath(written, NULL);
	const bool replaces = own && size_of(own) >= 0 && !loaded_files_contain(base, own) &&
			      have_same_bytes(path, new) && !have_same_bytes(path, own);

	if (replaces)
		cut_format(
			why, EXTERNAL_WHY_MAX,
			"it loads the new version's %s instead of its own %s; put its own folder "
			"first in its search path, such as PYTHONPATH",
			path, own);
	free(own);
	free(written);
	free(new);
	return replaces;
}

/* An installed copy keeps only the end of its path, and omits a folder src. */
static bool is_borrowed(const char *path, const char *new_tree, const struct loaded_files *base,
			char *why)
{
	const bool is_own = path_below(base->home, path) &&
			    !(path_below(base->home, new_tree) && path_below(new_tree, path));
	bool borrowed = false;

	if (is_own || size_of(path) <= 0)
		return false;
	for (const char *slash = path; slash && !borrowed; slash = strchr(slash + 1, '/')) {
		char *in_source = text_printf("src%s", slash);

		borrowed = replaces_own(path, slash + 1, new_tree, base, why) ||
			   replaces_own(path, in_source, new_tree, base, why);
		free(in_source);
	}
	return borrowed;
}

/* Replaces both folders with their parents, if they are different folders of the same name. */
static bool go_up(char *folder, char *other)
{
	char *name = strrchr(folder, '/'), *other_name = strrchr(other, '/');

	if (name == folder || other_name == other || strcmp(name, other_name) != 0)
		return false;
	*name = *other_name = '\0';
	return true;
}

bool borrowed_find(const char *new_command, const char *base_command, const char *directory,
		   char *why)
{
	struct loaded_files new = {}, base = {};
	bool is_left = strcmp(new_command, base_command) != 0 &&
		       loaded_files_list(new_command, directory, &new) &&
		       loaded_files_list(base_command, directory, &base) &&
		       strcmp(new.home, base.home) != 0;
	bool found = false;

	for (; is_left && !found; is_left = go_up(new.home, base.home))
		for (size_t i = 0; i < base.count && !found; i++)
			found = is_borrowed(base.paths[i], new.home, &base, why);
	loaded_files_free(&new);
	loaded_files_free(&base);
	return found;
}
