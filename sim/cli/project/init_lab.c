/* See init_lab.h. */
#include "sim/cli/project/init_lab.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"

enum { LAB_DEPTH_MAX = 4, LAB_FILE_BYTES_MAX = 1 << 20 };

/* The first two Raft packages that a search has found. */
struct lab_matches {
	char *first, *second;
};

static bool defines_raft(const char *path)
{
	struct input source;

	if (fnmatch("*.go", path, 0) != 0 || !input_read(path, LAB_FILE_BYTES_MAX, &source))
		return false;
	bool defines = strstr(source.text, "func Make(") && strstr(source.text, "labrpc\"") &&
		       strstr(source.text, "ApplyMsg");

	free(source.text);
	return defines;
}

/* Adds the packages that are exactly `depth` levels below `folder`. */
static void find_raft_packages(const char *folder, unsigned depth, struct lab_matches *matches)
{
	struct dirent **entries = NULL;
	int count = scandir(folder, &entries, NULL, alphasort);
	bool found = false;

	for (int i = 0; i < count; i++) {
		char *path = text_printf("%s/%s", folder, entries[i]->d_name);
		bool visible = entries[i]->d_name[0] != '.';

		if (visible && depth == 0)
			found = found || defines_raft(path);
		else if (visible && entries[i]->d_type != DT_LNK)
			find_raft_packages(path, depth - 1, matches);
		free(path);
		free(entries[i]);
	}
	free(entries);
	if (found && !matches->second)
		*(matches->first ? &matches->second : &matches->first) = copy_text(folder);
}

char *init_lab_find(const char *source)
{
	struct lab_matches matches = {NULL, NULL}, deeper = {NULL, NULL};
	unsigned depth = 0;
	char *folder = realpath(source, NULL);
	DIR *readable = folder ? opendir(folder) : NULL;

	if (!readable) {
		complain_of("--mit-lab: cannot read the folder '%s': %s", source, strerror(errno));
		free(folder);
		return NULL;
	}
	closedir(readable);
	for (; depth <= LAB_DEPTH_MAX && !matches.first; depth++)
		find_raft_packages(folder, depth, &matches);
	for (; depth <= LAB_DEPTH_MAX && !deeper.first; depth++)
		find_raft_packages(folder, depth, &deeper);
	if (deeper.first && !matches.second)
		fprintf(stderr, "note: testing the Raft in %s; to test %s, pass that folder\n",
			matches.first, deeper.first);
	free(deeper.first);
	free(deeper.second);
	free(folder);
	if (!matches.first)
		complain_of("--mit-lab: %s has no solution of the Raft lab; expected src/raft or "
			    "src/raft1, with a function Make that uses labrpc",
			    source);
	if (!matches.second)
		return matches.first;
	complain_of("--mit-lab: both %s and %s have a Raft; pass one of these folders",
		    matches.first, matches.second);
	free(matches.first);
	free(matches.second);
	return NULL;
}

/* Returns a line with the path from the folder `from` to `to`, which the caller frees. It stays
 * valid in a clone of a repository that holds both. Both paths start and end with a slash. */
static char *relative_path_line(const char *from, const char *to)
{
	size_t common = 0;

	assert(from[0] == '/');
	assert(to[0] == '/');
	for (size_t i = 0; from[i] && from[i] == to[i]; i++)
		if (from[i] == '/')
			common = i + 1;
	char *line = text_printf("%s\n", to + common);

	for (const char *at = strchr(from + common, '/'); at; at = strchr(at + 1, '/')) {
		char *longer = text_printf("../%s", line);

		free(line);
		line = longer;
	}
	return line;
}

bool init_lab_write(const char *raft_folder, const char *directory, struct new_files *created)
{
	char *project = realpath(directory, NULL);

	if (!project) {
		complain_of("cannot resolve %s: %s", directory, strerror(errno));
		return false;
	}
	char *from = text_printf("%s/", project), *to = text_printf("%s/", raft_folder);
	char *line = relative_path_line(from, to), *path = text_printf("%s" INIT_LAB_FILE, from);
	bool written = new_files_write(created, path, line, strlen(line));

	free(path);
	free(line);
	free(to);
	free(from);
	free(project);
	return written;
}
