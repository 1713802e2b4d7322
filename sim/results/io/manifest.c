/* See manifest.h. */
#define XXH_INLINE_ALL
#include <xxhash.h> /* It must precede sim/gnu.h, whose names it also uses. */

#include "sim/results/io/manifest.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/temporary.h"

enum { BLOCK_SIZE = 1 << 16 };

/* Returns a descriptor, or -1 unless `path` is a regular file. A pipe does not block the call. */
static int open_regular(const char *path, int flags)
{
	const int file = open(path, flags | O_NONBLOCK | O_CLOEXEC, 0666);
	struct stat status;

	if (file < 0 || (fstat(file, &status) == 0 && S_ISREG(status.st_mode)))
		return file;
	close(file);
	return -1;
}

/* Hashes at most `left` bytes. Returns 0 if the file cannot be read. */
static uint64_t hash_start(const char *path, size_t left)
{
	static char block[BLOCK_SIZE];
	const int file = open_regular(path, O_RDONLY);
	XXH3_state_t state;
	ssize_t size = -1;

	XXH3_64bits_reset(&state);
	for (; file >= 0 && (size = read(file, block, left < BLOCK_SIZE ? left : BLOCK_SIZE)) > 0;
	     left -= (size_t)size)
		XXH3_64bits_update(&state, block, (size_t)size);
	if (file >= 0)
		close(file);
	return size < 0 ? 0 : XXH3_64bits_digest(&state) | 1;
}

static uint64_t hash_file(const char *path)
{
	return hash_start(path, SIZE_MAX);
}

bool file_starts_with(const char *path, const char *start)
{
	const uint64_t hash = hash_file(start);
	struct stat status;

	return hash && stat(start, &status) == 0 &&
	       hash == hash_start(path, (size_t)status.st_size);
}

bool files_are_equal(const char *a, const char *b)
{
	const uint64_t hash = hash_file(a);

	return hash && hash == hash_file(b);
}

/* ---- Lines ----------------------------------------------------------------------------------- */

char *manifest_read(const char *folder)
{
	char *path = path_join(folder, MANIFEST_FILE), block[BUFSIZ];
	const int file = open_regular(path, O_RDONLY);
	struct text lines = {};

	text_add(&lines, "\n");
	for (ssize_t size; file >= 0 && (size = read(file, block, sizeof(block))) > 0;)
		text_append(&lines, block, (size_t)size);
	if (file >= 0)
		close(file);
	free(path);
	return lines.bytes;
}

static bool contains_line(const char *lines, const char *line)
{
	char *whole = text_printf("\n%s\n", line);
	const bool contains = strstr(lines, whole);

	free(whole);
	return contains;
}

bool manifest_has_line(const char *folder, const char *line)
{
	char *lines = manifest_read(folder);
	const bool has = contains_line(lines, line);

	free(lines);
	return has;
}

/* A copied folder may have a symbolic link in place of its manifest, which is not followed. */
static void append_lines(const char *folder, const struct text *lines)
{
	char *path = path_join(folder, MANIFEST_FILE);
	const int file = open_regular(path, O_WRONLY | O_CREAT | O_APPEND | O_NOFOLLOW);

	if (file >= 0) {
		[[maybe_unused]] const ssize_t written = write(file, lines->bytes, lines->size);

		close(file);
	}
	free(path);
}

void manifest_add_line(const char *folder, const char *line)
{
	struct text text = {};

	text_add(&text, "%s\n", line);
	if (!manifest_has_line(folder, line))
		append_lines(folder, &text);
	free(text.bytes);
}

void manifest_delete(const char *folder)
{
	char *path = path_join(folder, MANIFEST_FILE);

	unlink(path);
	free(path);
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Returns the line that lists the contents of `path` under `name`. The caller frees it. */
static char *file_line(const char *path, const char *name)
{
	return text_printf("%016" PRIx64 " %s", hash_file(path), name);
}

/* Returns the folder of `path`, which the caller frees, and sets `name` to the rest. */
static char *split_path(const char *path, const char **name)
{
	const char *slash = strrchr(path, '/');

	*name = slash ? slash + 1 : path;
	return text_printf("%.*s.", (int)(*name - path), path);
}

void manifest_add_file(const char *from, const char *path)
{
	const char *name;
	char *folder = split_path(path, &name), *line = file_line(from, name);

	manifest_add_line(folder, line);
	free(line);
	free(folder);
}

bool manifest_has_name(const char *path)
{
	const char *name;
	char *folder = split_path(path, &name), *lines = manifest_read(folder);
	char *end = text_printf(" %s\n", name);
	const bool has = strstr(lines, end);

	free(end);
	free(lines);
	free(folder);
	return has;
}

static int is_content(const struct dirent *entry)
{
	const char *name = entry->d_name;

	return strcmp(name, ".") != 0 && strcmp(name, "..") != 0 &&
	       strcmp(name, MANIFEST_FILE) != 0 && !temporary_has_name(name);
}

/* A manifest, and the length of its folder's path with the slash. */
struct listing {
	struct text lines;
	size_t prefix;
};

/* Calls `visit` for each entry of a directory, in order. Returns true if all calls do. */
static bool visit_entries(const char *path, bool (*visit)(const char *, struct listing *),
			  struct listing *listing)
{
	struct dirent **entries;
	const int count = scandir(path, &entries, is_content, alphasort);
	bool all = count >= 0;

	for (int i = 0; i < count; i++) {
		char *inner = text_printf("%s/%s", path, entries[i]->d_name);

		all = all && visit(inner, listing);
		free(inner);
		free(entries[i]);
	}
	if (count >= 0)
		free((void *)entries);
	return all;
}

static bool list_entry(const char *path, struct listing *listing)
{
	struct stat status = {};

	if (lstat(path, &status) == 0 && S_ISDIR(status.st_mode))
		return visit_entries(path, list_entry, listing);
	if (S_ISREG(status.st_mode)) {
		char *line = file_line(path, path + listing->prefix);

		text_add(&listing->lines, "%s\n", line);
		free(line);
	}
	return true;
}

void manifest_add_all(const char *folder)
{
	struct listing listing = {.prefix = strlen(folder) + 1};

	visit_entries(folder, list_entry, &listing);
	append_lines(folder, &listing.lines);
	free(listing.lines.bytes);
}

/* A directory's own manifest replaces the one above it. A symbolic link holds no data. */
static bool is_listed(const char *path, struct listing *listing)
{
	struct stat status;

	if (lstat(path, &status) != 0)
		return false;
	if (S_ISLNK(status.st_mode))
		return true;
	if (S_ISDIR(status.st_mode)) {
		struct listing own = {{.bytes = manifest_read(path)}, strlen(path) + 1};
		const bool all = visit_entries(path, is_listed,
					       own.lines.bytes[1] ? &own : listing);

		free(own.lines.bytes);
		return all;
	}
	char *line = file_line(path, path + listing->prefix);
	const bool listed = contains_line(listing->lines.bytes, line);

	free(line);
	return listed;
}

bool manifest_is_unedited(const char *path)
{
	const char *name;
	char *folder = split_path(path, &name);
	struct listing listing = {{.bytes = manifest_read(folder)}, (size_t)(name - path)};
	const bool unedited = is_listed(path, &listing);

	free(listing.lines.bytes);
	free(folder);
	return unedited;
}
