/*
 * See export.h. A program chooses the names, so each entry is created exclusively, relative to the
 * descriptor of a directory that this file has just created. A name has no slash.
 */
#include "sim/supervisor/files/export.h"

#include <assert.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/host/memory_file.h"

/* Other tools must be able to copy and delete the result. */
enum { PATH_BYTES_MAX = 1024, DEPTH_MAX = 64, SIZE_MAX_GIB = 64, DIFFERENCES_MAX = 100 };
enum { ALLOCATED_MAX = 1000 };

struct copy {
	int root;
	struct text path; /* Of the current entry on the node. */
	int64_t room;     /* For data, in bytes. */
	unsigned entries, depth;
	struct first_name { /* Of the copied files that have several names. */
		const struct inode *inode;
		char *path;
	} * first_names;
	size_t first_name_count;
	json_t *differences, *host_paths, *allocated;
};

static void note_difference(struct copy *copy, const char *what, const char *why)
{
	struct text text = {0};
	size_t count = json_array_size(copy->differences);

	if (count > DIFFERENCES_MAX)
		return;
	if (count == DIFFERENCES_MAX)
		text_add(&text, "further differences are not listed");
	else
		text_add(&text, "%s %s: %s", copy->path.bytes, what, why);
	text_make_printable(text.bytes);
	json_array_append_new(copy->differences, json_string(text.bytes));
	free(text.bytes);
}

/* ---- Selection ------------------------------------------------------------------------------- */

/* The loader's files in /etc describe the simulated machine, and would mislead a real one. */
static bool is_private(const struct entry *entry)
{
	const struct inode *inode = entry->inode;

	if (inode_writable(inode) && inode_writable(inode->parent ? inode->parent : inode))
		return true;
	if (!S_ISDIR(inode->mode))
		return inode_writable(inode) ||
		       (inode->volume == VOLUME_HOST && S_ISREG(inode->mode) && !inode->host_path &&
			strncmp(entry->name, "ld.so.", strlen("ld.so.")) != 0);
	if (inode_writable(inode))
		return inode->entry_count > 0 || strcmp(entry->name, &FILES_HOME[1]) == 0;
	if (inode->volume == VOLUME_PROC || inode->volume == VOLUME_SYS)
		return false;
	for (size_t i = 0; i < inode->entry_count; i++)
		if (is_private(&inode->entries[i]))
			return true;
	return false;
}

/* ---- Regular files --------------------------------------------------------------------------- */

static int write_all(int fd, const void *bytes, size_t size, int64_t offset)
{
	for (size_t done = 0; done < size;) {
		ssize_t count = pwrite(fd, (const char *)bytes + done, size - done,
				       offset + (int64_t)done);

		if (count <= 0)
			return count < 0 ? errno : EIO;
		done += (size_t)count;
	}
	return 0;
}

/* Returns 0 or an errno, which is EDQUOT at the limit. Adds the written pages to `written`. */
static int copy_pages(struct copy *copy, const struct content *content, int fd,
		      struct ranges *written)
{
	static const char zeros[DISK_PAGE];
	const bool borrowed = content->borrowed.fd >= 0;
	const int source = borrowed ? content->borrowed.fd : content->fd;
	const int64_t start = borrowed ? content->borrowed.offset : 0, end = start + content->size;
	char page[DISK_PAGE];

	for (int64_t at = start; source >= 0 && (at = memory_file_skip_hole(source, at, end)) < end;
	     at += DISK_PAGE) {
		size_t size = (size_t)lesser(DISK_PAGE, end - at);

		memory_file_read(source, page, size, at);
		if (memcmp(page, zeros, size) == 0)
			continue;
		if ((written->total + 1) * DISK_PAGE > copy->room)
			return EDQUOT;
		int error = write_all(fd, page, size, at - start);

		if (error)
			return error;
		ranges_add(written, (at - start) / DISK_PAGE, (at - start) / DISK_PAGE + 1);
	}
	return ftruncate(fd, content->size) == 0 ? 0 : errno;
}

/* A write to such a range succeeds on a full disk. */
static void note_allocated(struct copy *copy, const struct ranges *pages,
			   const struct ranges *written)
{
	for (size_t i = 0; i < pages->count; i++) {
		const struct range range = pages->list[i];

		if (ranges_count(written, range.from, range.to) < range.to - range.from &&
		    json_array_size(copy->allocated) < ALLOCATED_MAX)
			json_array_append_new(
				copy->allocated,
				json_pack("[s, I, I]", copy->path.bytes,
					  (json_int_t)range.from * DISK_PAGE,
					  ((json_int_t)range.to - range.from) * DISK_PAGE));
	}
}

/* A file is copied completely or not at all. */
static int copy_file(struct copy *copy, const struct entry *entry, int directory)
{
	const struct inode *inode = entry->inode;
	struct ranges written = {0};

	if (inode->content.size > (int64_t)SIZE_MAX_GIB << 30)
		return EFBIG;
	int fd = openat(directory, entry->name, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);

	if (fd < 0)
		return errno;
	int error = inode_writable(inode) ? copy_pages(copy, &inode->content, fd, &written)
					  : write_all(fd, inode->text.bytes, inode->text.size, 0);

	if (close(fd) != 0 && !error)
		error = errno;
	if (error) {
		unlinkat(directory, entry->name, 0);
	} else {
		copy->room -= written.total * DISK_PAGE;
		note_allocated(copy, &inode->content.pages, &written);
	}
	free(written.list);
	return error;
}

static int copy_or_link(struct copy *copy, const struct entry *entry, int directory)
{
	for (size_t i = 0; entry->inode->links > 1 && i < copy->first_name_count; i++)
		if (copy->first_names[i].inode == entry->inode)
			return linkat(copy->root, copy->first_names[i].path, directory, entry->name,
				      0) == 0
				       ? 0
				       : errno;
	int error = copy_file(copy, entry, directory);

	if (!error && entry->inode->links > 1) {
		copy->first_names = array_reserve(copy->first_names, copy->first_name_count, 1,
						  sizeof(*copy->first_names));
		copy->first_names[copy->first_name_count++] = (struct first_name){
			entry->inode, copy_text(copy->path.bytes + 1)};
	}
	return error;
}

/* ---- Trees ----------------------------------------------------------------------------------- */

static void copy_entries(struct copy *copy, const struct inode *source, int directory);

static int copy_directory(struct copy *copy, const struct entry *entry, int parent)
{
	if (mkdirat(parent, entry->name, 0700) != 0)
		return errno;
	int fd = openat(parent, entry->name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);

	if (fd < 0)
		return errno;
	copy->depth++;
	copy_entries(copy, entry->inode, fd);
	copy->depth--;
	close(fd);
	return 0;
}

/* The owner can always read and delete the copy, and no program in it gains privileges. */
static void copy_attributes(struct copy *copy, const struct entry *entry, int directory)
{
	const struct inode *inode = entry->inode;
	const mode_t wanted = inode->mode & ALLPERMS;
	const mode_t mode = S_ISDIR(inode->mode) ? wanted | S_IRWXU
						 : (wanted & ACCESSPERMS) | S_IRUSR;
	const struct timespec time = {inode->modify_time / SECOND, inode->modify_time % SECOND};
	char modes[40];

	utimensat(directory, entry->name, (struct timespec[]){time, time}, AT_SYMLINK_NOFOLLOW);
	if (S_ISLNK(inode->mode))
		return;
	snprintf(modes, sizeof(modes), "%04o in place of %04o", mode, wanted);
	if (fchmodat(directory, entry->name, mode, 0) != 0)
		note_difference(copy, "has another mode", strerror(errno));
	else if (mode != wanted && inode_writable(inode))
		note_difference(copy, "has another mode", modes);
}

static int create(struct copy *copy, const struct entry *entry, int directory)
{
	const struct inode *inode = entry->inode;

	if (copy->path.size > PATH_BYTES_MAX || copy->depth > DEPTH_MAX)
		return ENAMETOOLONG;
	if (copy->entries++ >= EXPORT_ENTRIES_MAX)
		return EDQUOT;
	if (S_ISDIR(inode->mode))
		return copy_directory(copy, entry, directory);
	if (S_ISREG(inode->mode))
		return copy_or_link(copy, entry, directory);
	if (S_ISLNK(inode->mode))
		return symlinkat(inode->text.bytes, directory, entry->name) == 0 ? 0 : errno;
	if (!S_ISFIFO(inode->mode) && !S_ISSOCK(inode->mode))
		return ENOTSUP;
	return mknodat(directory, entry->name, (inode->mode & S_IFMT) | 0600, 0) == 0 ? 0 : errno;
}

static void copy_entry(struct copy *copy, const struct entry *entry, int directory)
{
	char limit[80];

	assert(!strchr(entry->name, '/'));
	int error = create(copy, entry, directory);

	if (!error) {
		copy_attributes(copy, entry, directory);
		return;
	}
	snprintf(limit, sizeof(limit), "a copy holds at most %d MiB of data and %d files",
		 EXPORT_DATA_MAX_MIB, EXPORT_ENTRIES_MAX);
	note_difference(copy, "is left out", error == EDQUOT ? limit : strerror(error));
}

static void copy_entries(struct copy *copy, const struct inode *source, int directory)
{
	const size_t parent_size = copy->path.size;

	for (size_t i = 0; i < source->entry_count; i++) {
		const struct entry *entry = &source->entries[i];

		copy->path.size = parent_size;
		text_add(&copy->path, "/%s", entry->name);
		if (entry->inode->host_path && inode_writable(source))
			json_array_append_new(copy->host_paths, json_string(copy->path.bytes));
		else if (is_private(entry))
			copy_entry(copy, entry, directory);
	}
	copy->path.size = parent_size;
	text_append(&copy->path, "", 0);
}

json_t *files_export(const struct files *files, int directory)
{
	struct copy copy = {.root = directory,
			    .room = (int64_t)EXPORT_DATA_MAX_MIB << 20,
			    .differences = json_array(),
			    .host_paths = json_array(),
			    .allocated = json_array()};

	copy_entries(&copy, files->disk.root, directory);
	for (size_t i = 0; i < copy.first_name_count; i++)
		free(copy.first_names[i].path);
	free(copy.first_names);
	free(copy.path.bytes);
	return json_pack("{s:o, s:o, s:o}", "differences", copy.differences, "host_paths",
			 copy.host_paths, "allocated", copy.allocated);
}

void files_delete_export(int parent, const char *name)
{
	int fd = openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	DIR *directory = fd >= 0 ? fdopendir(fd) : NULL;

	for (const struct dirent *entry; directory && (entry = readdir(directory));)
		if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
			files_delete_export(fd, entry->d_name);
	if (directory)
		closedir(directory);
	unlinkat(parent, name, fd >= 0 ? AT_REMOVEDIR : 0);
}
