/* Path resolution, as path_resolution(7) describes it. */
#ifndef SIM_SUPERVISOR_FILES_PATH_H
#define SIM_SUPERVISOR_FILES_PATH_H

#include <limits.h>

#include "sim/supervisor/files/inode.h"
#include "sim/supervisor/kernel/task.h"

enum path_flags {
	PATH_FOLLOW = 1,   /* Follow a symbolic link in the last component. */
	PATH_EMPTY = 2,    /* The empty path names the descriptor itself. */
	PATH_ENTRY = 4,    /* The entry itself is meant, even if a slash follows its name. */
	PATH_NO_SLASH = 8, /* A slash after the last name is -EISDIR, as for O_CREAT. */
	PATH_KNOWN = 16    /* Change nothing: look up no host file, and generate no entry. */
};

/* The result of a resolution. It holds no references, and is valid until the next change. */
struct path {
	struct inode *directory; /* That of the last component. NULL for "/", "." and "..". */
	char name[NAME_MAX + 1];
	struct inode *inode; /* NULL if the last component does not exist. */
	/* A pipe or socket, if the path names one through its descriptor. `inode` is then NULL. */
	struct file *foreign;
	bool slash; /* Whether a slash follows the last component. */
};

/* Resolves `text` from `start`, for `process`, which may be NULL. Only the last component may be
 * missing. Returns 0 or -errno. */
int path_walk(struct inode *start, struct process *process, const char *text, unsigned flags,
	      struct path *path);
/* The same from a descriptor of the process, or from AT_FDCWD. */
int path_resolve(struct process *process, int directory, const char *text, unsigned flags,
		 struct path *path);
/* The same for the arguments of a call. */
int path_argument(struct task *task, uint64_t directory, uint64_t address, unsigned flags,
		  struct path *path);
/* Like path_argument(), but a missing file is -ENOENT. */
int path_existing(struct task *task, uint64_t directory, uint64_t address, unsigned flags,
		  struct path *path);
/* Describes the file of a descriptor. Returns 0 or -EBADF. */
int path_of_descriptor(struct process *process, int descriptor, struct path *path);

/* Returns the flags that AT_SYMLINK_NOFOLLOW and AT_EMPTY_PATH select. */
unsigned path_flags_of(uint64_t at_flags);

#endif
