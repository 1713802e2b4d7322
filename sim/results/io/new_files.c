/* See new_files.h. */
#include "sim/results/io/new_files.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/base/text_buffer.h"

static void remember(struct new_files *files, const char *path)
{
	files->paths = array_reserve(files->paths, files->count, 1, sizeof(*files->paths));
	files->paths[files->count++] = memory_checked(strdup(path));
}

static bool cannot_write(const char *path)
{
	complain_of("cannot write %s: %s", path, strerror(errno));
	return false;
}

static bool create_parents(struct new_files *files, const char *file)
{
	char *path = memory_checked(strdup(file));
	bool usable = true;

	for (char *slash = path; usable && (slash = strchr(slash + 1, '/'));) {
		*slash = '\0';
		if (mkdir(path, 0777) == 0)
			remember(files, path);
		else if (errno != EEXIST)
			usable = cannot_write(path);
		*slash = '/';
	}
	free(path);
	return usable;
}

bool new_files_taken(const char *directory, const char *name)
{
	char *path = text_printf("%s/%s", directory, name);
	struct stat status;
	bool taken = lstat(path, &status) == 0;

	free(path);
	return taken;
}

bool new_files_write(struct new_files *files, const char *path, const char *bytes, size_t size)
{
	if (!create_parents(files, path))
		return false;
	FILE *file = fopen(path, "wxe");

	if (!file)
		return cannot_write(path);
	remember(files, path);
	bool complete = fwrite(bytes, 1, size, file) == size;

	return (fclose(file) == 0 && complete) || cannot_write(path);
}

bool new_files_link(struct new_files *files, const char *path, const char *target)
{
	if (symlink(target, path) != 0)
		return false;
	remember(files, path);
	return true;
}

bool new_files_replace(const char *kept, const char *path)
{
	return rename(kept, path) == 0;
}

void new_files_end(struct new_files *files, bool keep)
{
	while (files->count) {
		char *path = files->paths[--files->count];

		if (!keep)
			remove(path);
		free(path);
	}
	free(files->paths);
	files->paths = NULL;
}
