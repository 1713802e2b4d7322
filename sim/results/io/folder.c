/*
 * Folders of results.
 *
 * Invariant: under its final name a folder or table is complete. It is filled beside its place,
 * every write and close is checked, and a rename puts it there.
 */
#include "sim/results/io/folder.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/gnu.h"
#include "sim/results/io/replacement.h"
#include "sim/results/io/temporary.h"

static bool refuse(struct folder *folder, const char *path)
{
	if (folder->error[0])
		return false;
	folder->full = errno == ENOSPC || errno == EDQUOT || errno == EFBIG;
	snprintf(folder->error, sizeof(folder->error), "cannot write %s: %s", path,
		 strerror(errno));
	return false;
}

static bool path_of(struct folder *folder, char *path, const char *format, ...) printf_like(3, 4);
static bool path_of(struct folder *folder, char *path, const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	int length = vsnprintf(path, FOLDER_PATH_MAX, format, arguments);
	va_end(arguments);
	if (length >= 0 && length < FOLDER_PATH_MAX)
		return true;
	errno = ENAMETOOLONG;
	return refuse(folder, path);
}

bool file_flush(FILE *file)
{
	if (fflush(file) != 0)
		return false;
	if (!ferror(file))
		return true;
	/* The errno of the failed write is lost, but another write is likely to fail in the same
	 * way. */
	if (fputc('\n', file) != EOF && fflush(file) == 0)
		errno = EIO;
	return false;
}

/* Closes a file. Returns false and sets errno if any write has failed. */
static bool close_checked(FILE *file)
{
	int error = file_flush(file) ? 0 : errno;

	if (fclose(file) != 0 && !error)
		return false;
	errno = error;
	return error == 0;
}

FILE *file_open_in_memory(void)
{
	int descriptor = memfd_create("ordeal", MFD_CLOEXEC);

	return descriptor < 0 ? NULL : memory_checked(fdopen(descriptor, "w+"));
}

FILE *file_open_unnamed(void)
{
	return tmpfile();
}

bool file_move(struct folder *folder, const char *from, const char *to)
{
	return rename(from, to) == 0 || refuse(folder, to);
}

bool folder_create_temporary(struct folder *folder, const char *parent, char path[FOLDER_PATH_MAX])
{
	temporary_delete_abandoned(parent, 0);
	return path_of(folder, path, "%s/%sXXXXXX", parent, temporary_prefix()) &&
	       (mkdtemp(path) || refuse(folder, parent == folder->now ? folder->path : parent));
}

bool folder_has_room(struct folder *folder, const char *temporary, const char *name)
{
	static const char block[BUFSIZ];
	char path[FOLDER_PATH_MAX], place[FOLDER_PATH_MAX];

	if (!path_of(folder, path, "%s/%s", temporary, name) ||
	    !path_of(folder, place, "%s/%s", folder->path, name))
		return false;
	FILE *file = fopen(path, "ae");

	if (file)
		fwrite(block, 1, sizeof(block), file);
	return (file && close_checked(file)) || refuse(folder, place);
}

bool folder_create_empty(struct folder *folder, const char *name)
{
	char path[FOLDER_PATH_MAX];

	if (folder->error[0] || !path_of(folder, path, "%s/%s", folder->now, name))
		return false;
	file_delete_tree(path);
	return mkdir(path, 0777) == 0 || refuse(folder, folder->path);
}

static bool refuse_other_kind(struct folder *folder, const char *path, const char *kind)
{
	snprintf(folder->error, sizeof(folder->error),
		 "cannot write %.2047s: it exists and is not %s; move it or choose another path",
		 path, kind);
	return false;
}

bool folder_may_replace(struct folder *folder, const char *path, enum file_kind kind)
{
	return file_kind_matches(path, kind) ||
	       refuse_other_kind(folder, path, file_kind_name(kind));
}

/* mkdir -p */
static bool make_path(struct folder *folder, const char *path)
{
	char part[FOLDER_PATH_MAX];
	size_t length = strlen(path);

	memcpy(part, path, length + 1);
	for (size_t i = 1; i <= length; i++) {
		if (part[i] != '/' && part[i] != '\0')
			continue;
		part[i] = '\0';
		if (mkdir(part, 0777) == 0)
			folder->made = folder->made ? folder->made : i;
		else if (errno != EEXIST)
			return refuse(folder, part);
		part[i] = path[i];
	}
	return true;
}

static bool surroundings(struct folder *folder, const char *out, const char *place)
{
	memset(folder, 0, sizeof(*folder));
	if (!place[0] || place[0] == '.' || strchr(place, '/') || !strcmp(place, "latest")) {
		snprintf(folder->error, sizeof(folder->error),
			 "\"%.200s\" cannot name a result folder; accepted: a name other than "
			 "\"latest\", without a slash or a leading dot",
			 place);
		return false;
	}
	return path_of(folder, folder->out, "%s", out) &&
	       path_of(folder, folder->place, "%s/%s", out, place) &&
	       make_path(folder, folder->place);
}

static void remove_surroundings(struct folder *folder)
{
	if (folder->place[0] && rmdir(folder->place) == 0)
		rmdir(folder->out);
}

/* mkdtemp and mkstemp make what only the owner can read; results are as open as any other file. */
static mode_t open_mode(mode_t mode)
{
	mode_t mask = umask(0);

	umask(mask);
	return mode & ~mask;
}

bool folder_begin(struct folder *folder, const char *out, const char *place, uint64_t seed)
{
	if (!surroundings(folder, out, place) ||
	    !path_of(folder, folder->path, "%s/seed-%" PRIu64, folder->place, seed) ||
	    !path_of(folder, folder->now, "%s/%sXXXXXX", folder->place, temporary_prefix()))
		return false;
	if (!mkdtemp(folder->now) || chmod(folder->now, open_mode(0777)) != 0)
		return refuse(folder, folder->place);
	return true;
}

bool folder_open(struct folder *folder, const char *path)
{
	memset(folder, 0, sizeof(*folder));
	temporary_delete_abandoned(path, 0);
	return path_of(folder, folder->path, "%s", path) &&
	       path_of(folder, folder->now, "%s", path) && make_path(folder, path);
}

/* The path of a file while it is written. In a folder that is already in place, it is temporary. */
static bool writing_path(struct folder *folder, char *path, const char *name)
{
	if (strcmp(folder->now, folder->path) != 0)
		return path_of(folder, path, "%s/%s", folder->now, name);
	return path_of(folder, path, "%s/%s%s", folder->now, temporary_prefix(), name);
}

FILE *folder_file(struct folder *folder, const char *name)
{
	char path[FOLDER_PATH_MAX], place[FOLDER_PATH_MAX];

	if (folder->error[0] || !writing_path(folder, path, name) ||
	    !path_of(folder, place, "%s/%s", folder->path, name))
		return NULL;
	FILE *file = fopen(path, "we");

	if (!file)
		refuse(folder, place);
	return file;
}

bool folder_close(struct folder *folder, FILE *file, const char *name)
{
	char path[FOLDER_PATH_MAX], place[FOLDER_PATH_MAX];
	bool in_place = !strcmp(folder->now, folder->path);

	if (!writing_path(folder, path, name) ||
	    !path_of(folder, place, "%s/%s", folder->path, name)) {
		fclose(file);
		return false;
	}
	if (close_checked(file) && (!in_place || replacement_put_file(path, place)))
		return true;
	refuse(folder, place);
	if (in_place)
		unlink(path);
	return false;
}

bool folder_commit(struct folder *folder)
{
	return replacement_put_run(folder->now, folder->path) || refuse(folder, folder->path);
}

void folder_discard(struct folder *folder)
{
	if (folder->now[0])
		file_delete_tree(folder->now);
	remove_surroundings(folder);
}

bool file_link(struct folder *folder, const char *parent, const char *name, const char *target)
{
	char link[FOLDER_PATH_MAX], fresh[FOLDER_PATH_MAX];
	struct stat there;

	if (!path_of(folder, link, "%s/%s", parent, name) ||
	    !path_of(folder, fresh, "%s/%s%s", parent, temporary_prefix(), name))
		return false;
	if (lstat(link, &there) == 0 && !S_ISLNK(there.st_mode))
		return refuse_other_kind(folder, link, "a symbolic link");
	unlink(fresh);
	if (symlink(target, fresh) != 0)
		return refuse(folder, link);
	if (rename(fresh, link) == 0)
		return true;
	refuse(folder, link);
	unlink(fresh);
	return false;
}

bool folder_point_latest(struct folder *folder, const char *out, const char *place, uint64_t seed)
{
	return surroundings(folder, out, place) &&
	       path_of(folder, folder->path, "%s/seed-%" PRIu64, place, seed) &&
	       file_link(folder, out, "latest", folder->path);
}

/* Beside its place, the file at `path`. */
static FILE *begin_file(struct folder *folder)
{
	const char *slash = strrchr(folder->path, '/'), *name = slash ? slash + 1 : folder->path;

	temporary_delete_abandoned(folder->place[0] ? folder->place : ".", 0);
	if (!path_of(folder, folder->now, "%.*s%sXXXXXX", (int)(name - folder->path), folder->path,
		     temporary_prefix()))
		return NULL;
	int descriptor = mkostemp(folder->now, O_CLOEXEC);

	if (descriptor < 0) {
		folder->now[0] = '\0';
		refuse(folder, folder->path);
		return NULL;
	}
	fchmod(descriptor, open_mode(0666));
	return memory_checked(fdopen(descriptor, "w"));
}

FILE *table_begin(struct folder *folder, const char *out, const char *place)
{
	if (!surroundings(folder, out, place) ||
	    !path_of(folder, folder->path, "%s/runs.csv", folder->place) ||
	    !folder_may_replace(folder, folder->path, FILE_KIND_RUNS_TABLE))
		return NULL;
	folder->is_result = true;
	return begin_file(folder);
}

FILE *file_begin(struct folder *folder, const char *path)
{
	const char *slash = strrchr(path, '/');
	struct stat there;

	memset(folder, 0, sizeof(*folder));
	if (!path_of(folder, folder->path, "%s", path) ||
	    !path_of(folder, folder->place, "%.*s", slash ? (int)(slash - path) : 0, path) ||
	    !make_path(folder, folder->place))
		return NULL;
	if (lstat(path, &there) != 0 || S_ISREG(there.st_mode))
		return begin_file(folder);
	char target[PATH_MAX];

	if (!file_is_stream(path) && realpath(path, target) && stat(target, &there) == 0 &&
	    S_ISREG(there.st_mode))
		return path_of(folder, folder->path, "%s", target) ? begin_file(folder) : NULL;
	FILE *file = fopen(path, "we");

	if (!file)
		refuse(folder, path);
	return file;
}

FILE *result_file_begin(struct folder *folder, const char *path)
{
	FILE *file = file_begin(folder, path);

	folder->is_result = true;
	return file;
}

bool file_commit(struct folder *folder, FILE *file)
{
	bool taken = close_checked(file) || refuse(folder, folder->path);

	if (taken && folder->now[0] &&
	    !(folder->is_result ? replacement_put_file(folder->now, folder->path)
				: rename(folder->now, folder->path) == 0))
		taken = refuse(folder, folder->path);
	if (!taken)
		unlink(folder->now);
	return taken;
}

void file_discard(struct folder *folder, FILE *file)
{
	char *place = folder->place;

	fclose(file);
	unlink(folder->now);
	while (folder->made && strlen(place) >= folder->made && rmdir(place) == 0)
		*(strrchr(place, '/') ? strrchr(place, '/') : place) = '\0';
}
