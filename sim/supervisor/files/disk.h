/* The state that all files of a node share. */
#ifndef SIM_SUPERVISOR_FILES_DISK_H
#define SIM_SUPERVISOR_FILES_DISK_H

#include "sim/supervisor/files/files.h"

enum {
	DISK_SECTOR = 512, /* The unit of an atomic write. */
	DISK_PAGE = 4096,  /* The unit of allocation. */
	DISK_PAGES = 1 << 20
};
/* The largest file, as on ext4. */
#define DISK_FILE_MAX (((int64_t)1 << 44) - DISK_PAGE)
/* Linux writes a change back after 30 s, and looks for such changes every 5 s. */
#define DISK_WRITEBACK_NS INT64_C(35000000000)

struct disk {
	enum files_model model;
	int64_t now;    /* Simulated time, in nanoseconds. */
	int64_t wall;   /* The node's wall clock, for time stamps. */
	int64_t uptime; /* The machine's monotonic clock. */
	int error;      /* See files_set_error(). */
	/* Those of the running process, or NULL. */
	struct files_errors *errors;
	int met_error;   /* The injected errno that the current call has met, or 0. */
	bool exhausted;  /* A call has met the current error, so a full disk has no page left. */
	bool has_failed; /* See files_take_failure(). */
	/* Counts the changes of `error`, and those of the holes in mapped files on a full disk. */
	uint64_t hole_changes;
	bool limit_reached;
	int64_t pages; /* Allocated to files. */

	/* Writes and directory operations are numbered in one sequence, from 1. */
	uint64_t sequence;
	/* Directory operations up to this number are durable. */
	uint64_t committed;
	/* The starts of the latest syncs that would have flushed a real device, and committed a
	 * real journal. They affect only the observer. */
	uint64_t last_flush, last_commit;
	struct operation *operations; /* Oldest first. Some may be durable already. */
	size_t operation_count, operations_after_pruning;

	struct inode *root;
	struct inode *inodes; /* All of them, newest first. */
	uint64_t inodes_created;
	struct text *lookups;     /* See struct files_setup. */
	struct text *lost_writes; /* See files_observe(). It may be NULL. */
	files_observer *observer; /* Likewise. */
	uint64_t parents_created; /* Folders that only lead to an exposed file of the host. */
};

/* Records that the running process has met an injected error. */
static inline void disk_note_error(struct disk *disk, int error)
{
	disk->met_error = error;
	if (!disk->errors)
		return;
	disk->errors->latest = disk->uptime;
	if (!disk->errors->first)
		disk->errors->first = disk->uptime;
}

/* Returns the injected error, negated, for a call that fails with it. */
static inline int disk_fail(struct disk *disk)
{
	disk_note_error(disk, disk->error);
	disk->exhausted = disk->has_failed = true;
	return -disk->error;
}

/* Whether Linux would have written back a change that was made at `time`. */
static inline bool disk_written_back(const struct disk *disk, int64_t time)
{
	return disk->model != FILES_POSIX && disk->now - time >= DISK_WRITEBACK_NS;
}

#endif
