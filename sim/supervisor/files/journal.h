/* Directory operations, which are atomic, and volatile until a sync covers them. */
#ifndef SIM_SUPERVISOR_FILES_JOURNAL_H
#define SIM_SUPERVISOR_FILES_JOURNAL_H

#include "sim/supervisor/files/inode.h"

/* Sets one entry. `inode` is NULL to remove it. */
struct journal_step {
	struct inode *directory;
	const char *name;
	struct inode *inode;
};

/* Performs an operation of one or two steps. A rename removes the old name in its first step. */
void journal_perform(const struct journal_step *steps, size_t count);

/* A sync that a program requests. The zero value is fsync(). */
struct sync_request {
	struct range bytes; /* Unless it is empty, only the writes to its pages. */
	bool data_only;     /* Like fdatasync(), it ignores the file's names and time stamps. */
};

/* The changes that a sync covers. They are fixed when the sync starts. */
struct journal_sync {
	uint64_t sequence;  /* The inode's own changes up to this number. */
	uint64_t commit;    /* All directory operations up to this number. */
	struct range bytes; /* Of the request. */
};
struct journal_sync journal_sync_start(struct inode *inode, struct sync_request request);
void journal_sync_finish(struct inode *inode, struct journal_sync sync);

/* Undoes the operations that `seed` selects, and then the writes. See files_power_cut(). */
void journal_power_cut(struct disk *disk, uint64_t seed, struct text *losses);
/* Makes all operations durable. */
void journal_commit_all(struct disk *disk);
/* Notifies the disk's observer, if it has one. `name` is an entry of the inode, or NULL. */
void journal_observe(enum files_effect effect, const struct inode *inode, const char *name);

#endif
