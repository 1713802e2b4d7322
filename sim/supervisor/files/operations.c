/* See operations.h. */
#include "sim/supervisor/files/operations.h"

#include <assert.h>

#include "sim/supervisor/files/calls.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/path.h"

/* The positions of the arguments that name a file, from 1. 0 means that there is none. */
struct operand {
	uint8_t descriptor, path;
};

static const struct description {
	enum file_operation operation;
	struct operand files[2]; /* Other calls have none. */
} calls[] = {
#if KERNEL_SUPPORTED
	[SYS_open] = {FILE_OPEN, {{0, 1}}},
	[SYS_creat] = {FILE_OPEN, {{0, 1}}},
	[SYS_openat] = {FILE_OPEN, {{1, 2}}},
	[SYS_openat2] = {FILE_OPEN, {{1, 2}}},
	[SYS_read] = {FILE_READ, {{1, 0}}},
	[SYS_readv] = {FILE_READ, {{1, 0}}},
	[SYS_pread64] = {FILE_READ, {{1, 0}}},
	[SYS_preadv] = {FILE_READ, {{1, 0}}},
	[SYS_preadv2] = {FILE_READ, {{1, 0}}},
	[SYS_write] = {FILE_WRITE, {{1, 0}}},
	[SYS_writev] = {FILE_WRITE, {{1, 0}}},
	[SYS_pwrite64] = {FILE_WRITE, {{1, 0}}},
	[SYS_pwritev] = {FILE_WRITE, {{1, 0}}},
	[SYS_pwritev2] = {FILE_WRITE, {{1, 0}}},
	[SYS_sendfile] = {FILE_WRITE, {{1, 0}}},
	[SYS_copy_file_range] = {FILE_WRITE, {{3, 0}}},
	[SYS_fsync] = {FILE_FSYNC, {{1, 0}}},
	[SYS_fdatasync] = {FILE_FDATASYNC, {{1, 0}}},
	[SYS_truncate] = {FILE_FTRUNCATE, {{0, 1}}},
	[SYS_ftruncate] = {FILE_FTRUNCATE, {{1, 0}}},
	[SYS_fallocate] = {FILE_FALLOCATE, {{1, 0}}},
	[SYS_rename] = {FILE_RENAME, {{0, 1}, {0, 2}}},
	[SYS_renameat] = {FILE_RENAME, {{1, 2}, {3, 4}}},
	[SYS_renameat2] = {FILE_RENAME, {{1, 2}, {3, 4}}},
	[SYS_link] = {FILE_LINK, {{0, 1}, {0, 2}}},
	[SYS_linkat] = {FILE_LINK, {{1, 2}, {3, 4}}},
	[SYS_unlink] = {FILE_UNLINK, {{0, 1}}},
	[SYS_unlinkat] = {FILE_UNLINK, {{1, 2}}},
	[SYS_rmdir] = {FILE_UNLINK, {{0, 1}}},
	[SYS_mkdir] = {FILE_MKDIR, {{0, 1}}},
	[SYS_mkdirat] = {FILE_MKDIR, {{1, 2}}},
#else
	{FILE_OPERATIONS, {{0, 0}}},
#endif
};

enum file_operation file_operation_of(const struct task *task)
{
	size_t number = (size_t)task->call.number;

	if (number >= sizeof(calls) / sizeof(*calls) ||
	    !(calls[number].files[0].descriptor | calls[number].files[0].path))
		return FILE_OPERATIONS;
	return calls[number].operation;
}

static bool has_creation_flag(struct task *task)
{
	uint64_t flags = O_CREAT;

#if KERNEL_SUPPORTED
	const uint64_t *arguments = task->call.arguments;

	if (task->call.number == SYS_open || task->call.number == SYS_openat)
		flags = arguments[task->call.number == SYS_open ? 1 : 2];
	if (task->call.number == SYS_openat2 &&
	    task_read(task, arguments[2], &flags, sizeof(flags)) != 0)
		return false;
#else
	(void)task;
#endif
	return flags & O_CREAT;
}

static struct inode *inode_of_descriptor(const struct task *task, int descriptor)
{
	const struct file *file = descriptor_file(task->process, descriptor);

	return file ? open_file_inode(file) : NULL;
}

static bool resolve(struct task *task, struct operand operand, struct path *path)
{
	const uint64_t *arguments = task->call.arguments;
	int descriptor = operand.descriptor ? (int)arguments[operand.descriptor - 1] : AT_FDCWD;
	struct inode *current = node_process(task->process)->directory;
	char text[KERNEL_PATH_MAX];

	if (!operand.path) {
		path->directory = NULL;
		path->inode = inode_of_descriptor(task, descriptor);
		return path->inode != NULL;
	}
	if (task_read_string(task, arguments[operand.path - 1], text, sizeof(text)) < 0)
		return false;
	struct inode *start = descriptor == AT_FDCWD || *text == '/'
				      ? current
				      : inode_of_descriptor(task, descriptor);

	return start && path_walk(start, task->process, text, PATH_ENTRY | PATH_KNOWN, path) == 0;
}

static bool write_path(const struct path *path, struct text *out)
{
	const struct inode *inode = path->directory ? path->directory : path->inode;

	if (!inode || inode->volume != VOLUME_DISK)
		return false;
	out->size = 0;
	inode_path(inode, out);
	if (path->directory)
		text_add(out, "/%s", path->name);
	return true;
}

unsigned file_operation_paths(struct task *task, bool finished, struct text paths[2])
{
	enum file_operation operation = file_operation_of(task);
	struct path path;
	unsigned count = 0;

	assert(operation != FILE_OPERATIONS);
	if (operation == FILE_OPEN && !(finished ? task->call.creates : has_creation_flag(task)))
		return 0;
	for (const struct operand *first = calls[task->call.number].files, *operand = first;
	     operand < first + 2 && (operand->descriptor | operand->path); operand++)
		if (resolve(task, *operand, &path) &&
		    (operation != FILE_OPEN || finished || !path.inode))
			count += write_path(&path, &paths[count]);
	task->call.creates = operation == FILE_OPEN && count;
	return count;
}
