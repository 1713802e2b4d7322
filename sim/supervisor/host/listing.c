/*
 * See listing.h. Python lists the folder of its script, so an unrelated new file there would change
 * a run. The first supervisor that lists a directory therefore stores the result for all others.
 */
#include "sim/supervisor/host/listing.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/supervisor/host/memory_file.h"

static int shared = -1;
static struct text pairs; /* A copy of the start of the shared file. */

void listing_share(int descriptor)
{
	if (memory_file_inherit(descriptor))
		shared = descriptor;
}

/* Returns the value of the next pair with this key from offset `*at`, or NULL. */
static const char *next_value(const char *key, size_t *at)
{
	while (*at < pairs.size) {
		const char *found = pairs.bytes + *at, *value = found + strlen(found) + 1;

		*at = (size_t)(value - pairs.bytes) + strlen(value) + 1;
		if (strcmp(found, key) == 0)
			return value;
	}
	return NULL;
}

/* ---- Reading a directory --------------------------------------------------------------------- */

static bool is_at(const struct stat *file, const char *path)
{
	struct stat other;

	return lstat(path, &other) == 0 && other.st_dev == file->st_dev &&
	       other.st_ino == file->st_ino;
}

/* The result folder of an earlier command has a link such as latest -> NAME/seed-1. */
static bool holds_results(const char *path)
{
	char target[PATH_MAX] = "";
	struct text link = {0};

	text_add(&link, "%s/latest", path);
	bool found = readlink(link.bytes, target, sizeof(target) - 1) > 0 &&
		     strstr(target, "/seed-");

	free(link.bytes);
	return found;
}

static bool is_output(const char *path, const struct stat *status)
{
	size_t at = 0;

	if ((!S_ISDIR(status->st_mode) && !S_ISLNK(status->st_mode)) || is_at(status, "."))
		return false;
	for (const char *folder; (folder = next_value("", &at));)
		if (is_at(status, folder))
			return true;
	return is_at(status, "out") || is_at(status, "found") || holds_results(path);
}

static int compare_names(const struct dirent **a, const struct dirent **b)
{
	return strcmp((*a)->d_name, (*b)->d_name);
}

static void read_directory(const char *directory, struct text *out)
{
	struct dirent **entries = NULL;
	struct text path = {0};
	int count = scandir(directory, &entries, NULL, compare_names);

	for (int i = 0; i < count; i++) {
		const char *name = entries[i]->d_name;
		struct stat status;

		path.size = 0;
		text_add(&path, "%s/%s", directory, name);
		if (strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
		    lstat(path.bytes, &status) == 0 && !is_output(path.bytes, &status))
			text_add(out, "%c%s/", 'a' + (int)IFTODT(status.st_mode), name);
		free(entries[i]);
	}
	free((void *)entries);
	free(path.bytes);
}

/* ---- The shared file ------------------------------------------------------------------------- */

/* Copies the new pairs. An incomplete last one, from a writer that was killed, is removed. */
static bool read_pairs(void)
{
	char chunk[4096];
	size_t complete = pairs.size, strings = 0;

	for (ssize_t size; (size = pread(shared, chunk, sizeof(chunk), (off_t)pairs.size)) > 0;)
		text_append(&pairs, chunk, (size_t)size);
	for (size_t i = complete; i < pairs.size; i++)
		if (!pairs.bytes[i] && ++strings % 2 == 0)
			complete = i + 1;
	pairs.size = complete;
	return ftruncate(shared, (off_t)complete) == 0;
}

static void store_listing(const char *path)
{
	struct text pair = {0};

	memory_file_lock(shared, F_WRLCK);
	if (read_pairs() && !next_value(path, &(size_t){0})) {
		text_append(&pair, path, strlen(path) + 1);
		read_directory(path, &pair);
		text_append(&pair, "", 1);
		if (pwrite(shared, pair.bytes, pair.size, (off_t)pairs.size) > 0)
			read_pairs();
	}
	memory_file_lock(shared, F_UNLCK);
	free(pair.bytes);
}

void listing_get(const char *path, struct text *out)
{
	if (shared >= 0 && !next_value(path, &(size_t){0}))
		store_listing(path);
	const char *stored = next_value(path, &(size_t){0});

	if (stored)
		text_add(out, "%s", stored);
	else
		read_directory(path, out);
}
