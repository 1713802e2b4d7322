/*
 * The files and directories of a node. Directory entries, open files, working directories and
 * unsynced directory operations each hold a reference to an inode.
 */
#ifndef SIM_SUPERVISOR_FILES_INODE_H
#define SIM_SUPERVISOR_FILES_INODE_H

#include <sys/stat.h>

#include "sim/supervisor/files/content.h"
#include "sim/supervisor/kernel/machine.h"

/* Each volume has its own device number. Programs can change only the first two. */
enum volume {
	VOLUME_DISK,
	VOLUME_MEMORY, /* Like tmpfs: a power cut empties it. */
	VOLUME_HOST,   /* The host's files, and those that hide them. */
	VOLUME_PROC,
	VOLUME_SYS,
	VOLUME_DEV
};

/* The time stamp of files that no program has changed: 2000-01-01. */
#define INODE_FIXED_TIME INT64_C(946684800000000000)

struct entry {
	char *name;
	struct inode *inode;
};

/* Appends the text of a generated file or symbolic link for `reader`, which may be NULL. */
typedef void inode_generator(const struct inode *inode, struct process *reader, struct text *out);

struct inode {
	struct disk *disk;
	struct inode *newer, *older;
	unsigned references;
	unsigned links; /* The entries that name it. */
	enum volume volume;
	mode_t mode;
	uint64_t number;
	int64_t access_time, modify_time, change_time;
	uint64_t last_change; /* Of its names or its time stamp, in the disk's sequence. */
	uint64_t replaced_at; /* Likewise, its latest rename over another file, or 0. */
	/* Its latest name. `parent` holds no reference, and is NULL after that entry is gone. */
	struct inode *parent;
	char *name;

	/* Of a directory. */
	struct entry *entries; /* Sorted by name. */
	size_t entry_count, subdirectories;
	uint64_t synced;  /* Its operations up to this number are durable. */
	uint64_t barrier; /* Its latest operation that depends on all earlier ones. */
	/* Brings generated entries up to date. May be NULL. */
	void (*populate)(struct inode *directory, struct process *reader);

	struct content content; /* Of a regular file on a writable volume. */
	struct text text;       /* Of a symbolic link, or of another file without `generate`. */
	inode_generator *generate;
	int process, descriptor; /* The subject of a file in /proc/PID. */
	char *host_path;         /* The host's file or directory that it shows, or NULL. */
	int64_t host_size;
	dev_t device; /* Of a character device. */

	struct watch *watches;
	struct lock *locks;
	size_t lock_count;
	struct wait_queue lock_waiters;
	unsigned sync_errors; /* The number of failed syncs. */
	/* Whether a program has synced the file, and whether such a sync had writes to cover. */
	enum { NEVER_SYNCED, SYNCED_UNCHANGED, SYNCED_WRITES } sync_history;
	bool was_written,
		was_read;       /* By a running server; and opened for reading by any program. */
	bool was_mapped;        /* Since the node's processes have last started. */
	uint64_t initial_bytes; /* Its nonzero bytes at files_begin_growth(), or 0. */
	struct range damage;    /* It spans all bytes that `rot` has changed, and no write since. */
	struct range durable_damage; /* The same without the changes that may be unsynced. */
};

static inline bool inode_writable(const struct inode *inode)
{
	return inode->volume <= VOLUME_MEMORY;
}

/* Returns an inode with one reference and no name. */
struct inode *inode_new(struct disk *disk, enum volume volume, mode_t mode);
struct inode *inode_hold(struct inode *inode);
/* Accepts NULL. */
void inode_release(struct inode *inode);

/* Returns the inode of an entry, without a new reference, or NULL. */
struct inode *inode_entry(const struct inode *directory, const char *name);
/* Makes `name` refer to `inode`, which gains a reference, or removes the entry if that is NULL. */
void inode_set_entry(struct inode *directory, const char *name, struct inode *inode);
/* Creates an inode and its entry, which owns it. Nothing is logged. */
struct inode *inode_add(struct inode *directory, const char *name, enum volume volume, mode_t mode);

/* Records a change of the contents or entries in the time stamps, and in `last_change` unless Linux
 * would leave a file's coarser time stamp as it is. */
void inode_modified(struct inode *inode);
/* Appends the absolute path. Returns false if a part of it has been removed. */
bool inode_path(const struct inode *inode, struct text *out);
/* Appends the target of a symbolic link, or the contents of a file that has `text`. */
void inode_text(const struct inode *inode, struct process *reader, struct text *out);
void inode_stat(const struct inode *inode, struct stat *status);
/* Checks R_OK, W_OK and X_OK for the programs' user. Returns 0, -EACCES or -EROFS. */
int inode_permits(const struct inode *inode, int access);

#endif
