/* The calls that open, create, remove and rename files, and those of the working directory. */
#include "sim/supervisor/files/calls.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "sim/supervisor/files/faults.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/path.h"
#include "sim/supervisor/files/watch.h"
#include "sim/supervisor/net/net.h"

#if KERNEL_SUPPORTED

/* Checks that the entries of a directory may change. */
static int may_change(const struct inode *directory, bool needs_space)
{
	int error = inode_permits(directory, W_OK | X_OK);
	int fault = directory->volume == VOLUME_DISK ? directory->disk->error : 0;

	if (error)
		return error;
	if (directory->links == 0)
		return -ENOENT;
	if (fault && (fault != ENOSPC || needs_space))
		return disk_fail(directory->disk);
	return file_faults_metadata(directory);
}

static int may_create(const struct path *path, bool directory)
{
	if (path->inode || path->foreign)
		return -EEXIST;
	return path->slash && !directory ? -ENOENT : may_change(path->directory, true);
}

/* Creates the missing file of a path, and stores it there. */
static int create(struct process *process, struct path *path, mode_t mode)
{
	int error = may_create(path, S_ISDIR(mode));

	if (error)
		return error;
	if (!S_ISLNK(mode))
		mode &= ~node_process(process)->umask;
	path->inode = inode_new(path->directory->disk, path->directory->volume, mode);
	watch_perform(&(struct journal_step){path->directory, path->name, path->inode}, 1);
	inode_release(path->inode);
	return 0;
}

static long bind_socket(struct task *task, const char *text, uint64_t *inode)
{
	struct path path;
	int error = path_resolve(task->process, AT_FDCWD, text, PATH_ENTRY, &path);

	if (!error && !(error = create(task->process, &path, S_IFSOCK | ACCESSPERMS)))
		*inode = path.inode->number;
	return error;
}

static long find_socket(struct task *task, const char *text, uint64_t *inode)
{
	struct path path;
	int error = path_resolve(task->process, AT_FDCWD, text, PATH_FOLLOW, &path);

	if (error || !path.inode)
		return error ? error : -ENOENT;
	*inode = path.inode->number;
	return S_ISSOCK(path.inode->mode) ? 0 : -ECONNREFUSED;
}

static long open_unnamed(struct task *task, enum volume volume, mode_t permissions, int flags)
{
	struct inode *inode = inode_new(&node_files(task->machine)->disk, volume,
					S_IFREG | permissions);
	long result = open_file_install(task->process, inode, flags);

	inode_release(inode);
	return result;
}

static long open_temporary(struct task *task, const struct inode *directory, int flags, mode_t mode)
{
	if ((flags & O_ACCMODE) == O_RDONLY || flags & O_CREAT)
		return -EINVAL;
	int error = may_change(directory, true);
	return error ? error
		     : open_unnamed(task, directory->volume,
				    mode & ~node_process(task->process)->umask, flags);
}

static long open_existing(struct task *task, struct inode *inode, int flags)
{
	bool writes = (flags & O_ACCMODE) != O_RDONLY || flags & O_TRUNC;
	bool reads = (flags & O_ACCMODE) != O_WRONLY;

	if (S_ISLNK(inode->mode))
		return -ELOOP;
	if (S_ISDIR(inode->mode) && (writes || flags & O_CREAT))
		return -EISDIR;
	int error = inode_permits(inode, (reads ? R_OK : 0) | (writes ? W_OK : 0));
	if (error)
		return error;
	if (S_ISFIFO(inode->mode) && inode_writable(inode))
		return pipe_open_named(task, inode->number, flags | OPEN_FILE_LARGE);
	if (!S_ISREG(inode->mode) && !S_ISDIR(inode->mode) && major(inode->device) != 1 &&
	    major(inode->device) != DEVICE_ASSERTIONS_MAJOR)
		return -ENXIO;
	if (S_ISREG(inode->mode) && flags & O_TRUNC) {
		damage_note_syncs(inode);
		if ((error = content_resize(&inode->content, 0)))
			return error;
		damage_note_overwrite(inode, (struct range){0, INT64_MAX});
		inode_modified(inode);
		watch_report(inode, IN_MODIFY);
	}
	return open_file_install(task->process, inode, flags);
}

static long call_openat(struct task *task, const uint64_t *a)
{
	int flags = (int)a[2];
	mode_t mode = a[3] & ALLPERMS;
	struct path path;

	if (flags & O_PATH)
		flags &= O_PATH | O_CLOEXEC | O_DIRECTORY | O_NOFOLLOW;
	bool exclusive = flags & O_CREAT && flags & O_EXCL;
	unsigned how = (exclusive || flags & O_NOFOLLOW ? 0u : PATH_FOLLOW) |
		       (flags & O_CREAT ? PATH_NO_SLASH : 0u);
	int error = path_argument(task, a[0], a[1], how, &path);
	if (error)
		return error;
	if (path.foreign)
		return descriptor_install(task->process, file_hold(path.foreign),
					  flags & O_CLOEXEC);
	if (!path.inode && !(flags & O_CREAT))
		return -ENOENT;
	if (!path.inode) {
		error = path.slash ? -EISDIR : create(task->process, &path, S_IFREG | mode);
		return error ? error : open_file_install(task->process, path.inode, flags);
	}
	if (exclusive)
		return -EEXIST;
	if (flags & O_DIRECTORY && !S_ISDIR(path.inode->mode))
		return -ENOTDIR;
	if (flags & O_PATH)
		return open_file_install(task->process, path.inode, flags);
	if ((flags & O_TMPFILE) == O_TMPFILE)
		return open_temporary(task, path.inode, flags, mode);
	return open_existing(task, path.inode, flags);
}

static long call_openat2(struct task *task, const uint64_t *a)
{
	struct {
		uint64_t flags, mode, resolve;
	} how;

	if (a[3] < sizeof(how))
		return -EINVAL;
	if (task_read(task, a[2], &how, sizeof(how)) != 0)
		return -EFAULT;
	if (how.resolve == 0)
		return call_openat(task, (const uint64_t[]){a[0], a[1], how.flags, how.mode});
	machine_note_unsupported(task->machine, "openat2 with RESOLVE flags");
	return -ENOSYS;
}

static long call_memfd_create(struct task *task, const uint64_t *a)
{
	if (a[1] & MFD_HUGETLB)
		return -EINVAL;
	return open_unnamed(task, VOLUME_MEMORY, ACCESSPERMS,
			    O_RDWR | (a[1] & MFD_CLOEXEC ? O_CLOEXEC : 0));
}

static long call_mkdirat(struct task *task, const uint64_t *a)
{
	struct path path;
	int error = path_argument(task, a[0], a[1], PATH_ENTRY, &path);

	return error ? error
		     : create(task->process, &path, S_IFDIR | (a[2] & (ACCESSPERMS | S_ISVTX)));
}

static long call_mknodat(struct task *task, const uint64_t *a)
{
	mode_t type = a[2] & S_IFMT ? a[2] & S_IFMT : S_IFREG;
	struct path path;

	if (type == S_IFCHR || type == S_IFBLK || type == S_IFDIR)
		return -EPERM;
	if (type != S_IFREG && type != S_IFIFO && type != S_IFSOCK)
		return -EINVAL;
	int error = path_argument(task, a[0], a[1], PATH_ENTRY, &path);
	return error ? error : create(task->process, &path, type | (a[2] & ALLPERMS));
}

static long call_symlinkat(struct task *task, const uint64_t *a)
{
	char target[KERNEL_PATH_MAX];
	long size = task_read_string(task, a[0], target, sizeof(target));
	struct path path;

	if (size <= 0)
		return size ? size : -ENOENT;
	int error = path_argument(task, a[1], a[2], PATH_ENTRY, &path);
	if (!error && !(error = create(task->process, &path, S_IFLNK | ACCESSPERMS)))
		text_append(&path.inode->text, target, (size_t)size);
	return error;
}

static long call_readlinkat(struct task *task, const uint64_t *a)
{
	struct text target = {0};
	struct path path;

	if ((int)a[3] <= 0)
		return -EINVAL;
	long result = path_existing(task, a[0], a[1], (int)a[0] == AT_FDCWD ? 0 : PATH_EMPTY,
				    &path);
	if (result)
		return result;
	if (!path.inode || !S_ISLNK(path.inode->mode))
		return -EINVAL;
	inode_text(path.inode, task->process, &target);
	long size = lesser((int)a[3], (int64_t)target.size);
	result = task_write(task, a[2], target.bytes, (size_t)size);
	free(target.bytes);
	return result ? result : size;
}

static long call_linkat(struct task *task, const uint64_t *a)
{
	struct path from, to;

	if ((unsigned)a[4] & ~(unsigned)(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH))
		return -EINVAL;
	unsigned flags = path_flags_of(a[4] | (a[4] & AT_SYMLINK_FOLLOW ? 0 : AT_SYMLINK_NOFOLLOW));
	int error = path_existing(task, a[0], a[1], flags, &from);
	if (error || (error = path_argument(task, a[2], a[3], PATH_ENTRY, &to)) ||
	    (error = may_create(&to, false)))
		return error;
	if (!from.inode || from.inode->volume != to.directory->volume)
		return -EXDEV;
	if (S_ISDIR(from.inode->mode))
		return -EPERM;
	/* A file of O_TMPFILE has never had a name. */
	if (from.inode->links == 0 && from.inode->name)
		return -ENOENT;
	watch_perform(&(struct journal_step){to.directory, to.name, from.inode}, 1);
	return 0;
}

/* Checks that an existing entry may be removed or replaced. */
static int may_remove(const struct path *path)
{
	int error = may_change(path->directory, false);

	return error || path->inode->volume == path->directory->volume ? error : -EBUSY;
}

static long call_unlinkat(struct task *task, const uint64_t *a)
{
	bool directory = a[2] & AT_REMOVEDIR;
	struct path path;

	if ((int)a[2] & ~AT_REMOVEDIR)
		return -EINVAL;
	int error = path_existing(task, a[0], a[1], PATH_ENTRY, &path);
	if (error)
		return error;
	if (!path.directory && !directory)
		return -EISDIR;
	if (!path.directory)
		return !path.name[0] ? -EBUSY : path.name[1] ? -ENOTEMPTY : -EINVAL;
	if (!directory && path.slash && inode_writable(path.directory))
		return S_ISDIR(path.inode->mode) ? -EISDIR : -ENOTDIR;
	if ((error = may_remove(&path)))
		return error;
	if (!S_ISDIR(path.inode->mode) && directory)
		return -ENOTDIR;
	if (S_ISDIR(path.inode->mode) && !directory)
		return -EISDIR;
	if (path.inode->entry_count > 0)
		return -ENOTEMPTY;
	watch_perform(&(struct journal_step){path.directory, path.name, NULL}, 1);
	return 0;
}

static bool is_within(const struct inode *inode, const struct inode *ancestor)
{
	while (inode && inode != ancestor && inode->parent != inode)
		inode = inode->parent;
	return inode && inode == ancestor;
}

/* A directory that gets another parent must be writable, because its entry ".." changes. */
static bool may_move(const struct inode *inode, const struct inode *parent)
{
	return !S_ISDIR(inode->mode) || inode->parent == parent || inode_permits(inode, W_OK) == 0;
}

static int may_rename(const struct path *from, const struct path *to, unsigned flags)
{
	bool exchange = flags & RENAME_EXCHANGE;

	if (!from->directory || !to->directory)
		return from->directory && flags & RENAME_NOREPLACE ? -EEXIST : -EBUSY;
	if (from->directory->volume != to->directory->volume)
		return -EXDEV;
	if (!from->inode || (exchange && !to->inode))
		return -ENOENT;
	if (to->inode && flags & RENAME_NOREPLACE)
		return -EEXIST;
	if (exchange && to->slash && !S_ISDIR(to->inode->mode))
		return -ENOTDIR;
	if (!S_ISDIR(from->inode->mode) && (from->slash || (to->slash && !exchange)))
		return -ENOTDIR;
	if (is_within(to->directory, from->inode))
		return -EINVAL;
	if (is_within(from->directory, to->inode))
		return exchange ? -EINVAL : -ENOTEMPTY;
	if (to->inode == from->inode && inode_writable(from->directory))
		return 0;
	int error = may_remove(from);
	if (error || (error = to->inode ? may_remove(to) : may_change(to->directory, false)))
		return error;
	bool replaces = to->inode && !exchange;
	if (replaces && S_ISDIR(from->inode->mode) != S_ISDIR(to->inode->mode))
		return S_ISDIR(to->inode->mode) ? -EISDIR : -ENOTDIR;
	if (!may_move(from->inode, to->directory) ||
	    (exchange && !may_move(to->inode, from->directory)))
		return -EACCES;
	return replaces && to->inode->entry_count > 0 ? -ENOTEMPTY : 0;
}

static long call_renameat2(struct task *task, const uint64_t *a)
{
	unsigned flags = (unsigned)a[4];
	struct path from, to;

	if (flags != 0 && flags != RENAME_NOREPLACE && flags != RENAME_EXCHANGE)
		return -EINVAL;
	int error = path_argument(task, a[0], a[1], PATH_ENTRY, &from);
	if (error || (error = path_argument(task, a[2], a[3], PATH_ENTRY, &to)) ||
	    (error = may_rename(&from, &to, flags)) || from.inode == to.inode)
		return error;
	struct journal_step steps[] = {
		{from.directory, from.name, flags & RENAME_EXCHANGE ? to.inode : NULL},
		{to.directory, to.name, from.inode}};
	watch_perform(steps, 2);
	return 0;
}

static long change_directory(struct process *process, struct inode *inode)
{
	struct process_files *state = node_process(process);

	if (!inode || !S_ISDIR(inode->mode))
		return -ENOTDIR;
	if (inode_permits(inode, X_OK) != 0)
		return -EACCES;
	inode_hold(inode);
	inode_release(state->directory);
	state->directory = inode;
	return 0;
}

static long call_chdir(struct task *task, const uint64_t *a)
{
	struct path path;
	int error = path_existing(task, CALL_CWD, a[0], PATH_FOLLOW, &path);

	return error ? error : change_directory(task->process, path.inode);
}

static long call_fchdir(struct task *task, const uint64_t *a)
{
	struct path path;
	int error = path_of_descriptor(task->process, (int)a[0], &path);

	return error ? error : change_directory(task->process, path.inode);
}

static long call_getcwd(struct task *task, const uint64_t *a)
{
	struct text text = {0};
	long result = -ENOENT;

	if (inode_path(node_process(task->process)->directory, &text))
		result = text.size >= a[1] ? -ERANGE
					   : task_write(task, a[0], text.bytes, text.size + 1);
	free(text.bytes);
	return result ? result : (long)text.size + 1;
}

static long call_umask(struct task *task, const uint64_t *a)
{
	struct process_files *state = node_process(task->process);
	mode_t old = state->umask;

	state->umask = a[0] & ACCESSPERMS;
	return old;
}

static long call_privileged(struct task *task, const uint64_t *a)
{
	(void)task;
	(void)a;
	return -EPERM;
}

CALL_ALIAS(call_open, call_openat, CALL_CWD, a[0], a[1], a[2])
CALL_ALIAS(call_creat, call_openat, CALL_CWD, a[0], O_CREAT | O_WRONLY | O_TRUNC, a[1])
CALL_ALIAS(call_mkdir, call_mkdirat, CALL_CWD, a[0], a[1])
CALL_ALIAS(call_mknod, call_mknodat, CALL_CWD, a[0], a[1])
CALL_ALIAS(call_symlink, call_symlinkat, a[0], CALL_CWD, a[1])
CALL_ALIAS(call_readlink, call_readlinkat, CALL_CWD, a[0], a[1], a[2])
CALL_ALIAS(call_link, call_linkat, CALL_CWD, a[0], CALL_CWD, a[1], 0)
CALL_ALIAS(call_unlink, call_unlinkat, CALL_CWD, a[0], 0)
CALL_ALIAS(call_rmdir, call_unlinkat, CALL_CWD, a[0], AT_REMOVEDIR)
CALL_ALIAS(call_rename, call_renameat2, CALL_CWD, a[0], CALL_CWD, a[1], 0)
CALL_ALIAS(call_renameat, call_renameat2, a[0], a[1], a[2], a[3], 0)

void name_calls_register(void)
{
	static const int privileged[] = {
		SYS_chroot, SYS_pivot_root, SYS_mount,   SYS_umount2,
		SYS_acct,   SYS_swapon,     SYS_swapoff, SYS_open_by_handle_at};

	net_use_paths(&(struct net_paths){bind_socket, find_socket});
	call_register(SYS_open, call_open);
	call_register(SYS_openat, call_openat);
	call_register(SYS_openat2, call_openat2);
	call_register(SYS_creat, call_creat);
	call_register(SYS_memfd_create, call_memfd_create);
	call_register(SYS_mkdir, call_mkdir);
	call_register(SYS_mkdirat, call_mkdirat);
	call_register(SYS_mknod, call_mknod);
	call_register(SYS_mknodat, call_mknodat);
	call_register(SYS_symlink, call_symlink);
	call_register(SYS_symlinkat, call_symlinkat);
	call_register(SYS_readlink, call_readlink);
	call_register(SYS_readlinkat, call_readlinkat);
	call_register(SYS_link, call_link);
	call_register(SYS_linkat, call_linkat);
	call_register(SYS_unlink, call_unlink);
	call_register(SYS_unlinkat, call_unlinkat);
	call_register(SYS_rmdir, call_rmdir);
	call_register(SYS_rename, call_rename);
	call_register(SYS_renameat, call_renameat);
	call_register(SYS_renameat2, call_renameat2);
	call_register(SYS_chdir, call_chdir);
	call_register(SYS_fchdir, call_fchdir);
	call_register(SYS_getcwd, call_getcwd);
	call_register(SYS_umask, call_umask);
	for (size_t i = 0; i < sizeof(privileged) / sizeof(*privileged); i++)
		call_register(privileged[i], call_privileged);
}

#endif
