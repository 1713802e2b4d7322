#include "sim/supervisor/files/path.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/supervisor/files/host_files.h"
#include "sim/supervisor/files/node.h"
#include "sim/supervisor/files/open_file.h"
#include "sim/supervisor/files/proc.h"

enum { LINKS_MAX = 40 };

struct walk {
	struct inode *root;
	struct process *process;
	unsigned links;  /* Followed so far. */
	bool known_only; /* See PATH_KNOWN. */
};

static struct inode *lookup(struct inode *directory, struct process *process, const char *name)
{
	if (directory->populate)
		directory->populate(directory, process);
	struct inode *inode = inode_entry(directory, name);
	return inode || !directory->host_path ? inode : host_files_lookup(directory, name);
}

static int step(struct walk *walk, struct inode *directory, const char *name, size_t size,
		struct path *path)
{
	if (!S_ISDIR(directory->mode))
		return -ENOTDIR;
	if (inode_permits(directory, X_OK) != 0)
		return -EACCES;
	if (size > NAME_MAX)
		return -ENAMETOOLONG;
	memcpy(path->name, name, size);
	path->name[size] = '\0';
	path->directory = NULL;
	if (strcmp(path->name, ".") == 0) {
		path->inode = directory;
	} else if (strcmp(path->name, "..") == 0) {
		path->inode = directory->parent;
		return path->inode ? 0 : -ENOENT;
	} else {
		path->directory = directory;
		path->inode = walk->known_only ? inode_entry(directory, path->name)
					       : lookup(directory, walk->process, path->name);
	}
	return 0;
}

static void describe_file(struct file *file, struct path *path)
{
	path->directory = NULL;
	path->inode = open_file_inode(file);
	path->foreign = path->inode ? NULL : file;
}

static int walk_text(struct walk *walk, struct inode *start, const char *text, unsigned flags,
		     struct path *path);

/* Replaces the symbolic link in `path` with its target. */
static int follow(struct walk *walk, struct path *path)
{
	struct text target = {0};

	if (++walk->links > LINKS_MAX)
		return -ELOOP;
	if (path->inode->descriptor >= 0) {
		struct file *file = proc_linked_file(path->inode, walk->process);
		if (file)
			describe_file(file, path);
		return file ? 0 : -ENOENT;
	}
	inode_text(path->inode, walk->process, &target);
	int error = walk_text(walk, path->directory, target.bytes, PATH_FOLLOW, path);
	free(target.bytes);
	return error;
}

static int walk_text(struct walk *walk, struct inode *start, const char *text, unsigned flags,
		     struct path *path)
{
	if (!*text)
		return -ENOENT;
	path->directory = NULL;
	path->inode = *text == '/' ? walk->root : start;
	path->foreign = NULL;
	path->name[0] = '\0';
	path->slash = false;
	for (text += strspn(text, "/"); *text;) {
		size_t size = strcspn(text, "/"), slashes = strspn(text + size, "/");
		if (!path->inode)
			return path->foreign ? -ENOTDIR : -ENOENT;
		int error = step(walk, path->inode, text, size, path);
		text += size + slashes;
		if (!error && !*text && slashes && path->directory && flags & PATH_NO_SLASH)
			return -EISDIR;
		path->slash = false;
		bool follows = *text || flags & PATH_FOLLOW || (slashes && !(flags & PATH_ENTRY));
		if (!error && follows && path->inode && S_ISLNK(path->inode->mode))
			error = follow(walk, path);
		if (error)
			return error;
		path->slash |= slashes > 0;
	}
	if (path->slash && !(flags & PATH_ENTRY) && path->inode && !S_ISDIR(path->inode->mode))
		return -ENOTDIR;
	return 0;
}

int path_walk(struct inode *start, struct process *process, const char *text, unsigned flags,
	      struct path *path)
{
	struct walk walk = {start->disk->root, process, 0, flags & PATH_KNOWN};

	return walk_text(&walk, start, text, flags, path);
}

int path_of_descriptor(struct process *process, int descriptor, struct path *path)
{
	struct file *file = descriptor_file(process, descriptor);

	if (!file)
		return -EBADF;
	node_files(process->machine);
	*path = (struct path){0};
	describe_file(file, path);
	return 0;
}

int path_resolve(struct process *process, int directory, const char *text, unsigned flags,
		 struct path *path)
{
	node_files(process->machine);
	if (!*text && !(flags & PATH_EMPTY))
		return -ENOENT;
	*path = (struct path){.inode = node_process(process)->directory};
	if (*text != '/' && directory != AT_FDCWD && path_of_descriptor(process, directory, path))
		return -EBADF;
	if (!*text)
		return 0;
	return path->inode ? path_walk(path->inode, process, text, flags, path) : -ENOTDIR;
}

int path_argument(struct task *task, uint64_t directory, uint64_t address, unsigned flags,
		  struct path *path)
{
	char text[KERNEL_PATH_MAX] = "";
	long size = address || !(flags & PATH_EMPTY)
			    ? task_read_string(task, address, text, sizeof(text))
			    : 0;

	return size < 0 ? (int)size
			: path_resolve(task->process, (int)directory, text, flags, path);
}

int path_existing(struct task *task, uint64_t directory, uint64_t address, unsigned flags,
		  struct path *path)
{
	int error = path_argument(task, directory, address, flags, path);

	return error || path->inode || path->foreign ? error : -ENOENT;
}

unsigned path_flags_of(uint64_t at_flags)
{
	return (at_flags & AT_SYMLINK_NOFOLLOW ? 0u : PATH_FOLLOW) |
	       (at_flags & AT_EMPTY_PATH ? PATH_EMPTY : 0u);
}
