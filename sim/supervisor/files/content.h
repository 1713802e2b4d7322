/*
 * The bytes of a regular file. A memory file holds the current contents, as the page cache does,
 * and an undo log holds the changes that are not durable yet. Holes and preallocated ranges cost
 * neither time nor memory.
 */
#ifndef SIM_SUPERVISOR_FILES_CONTENT_H
#define SIM_SUPERVISOR_FILES_CONTENT_H

#include "sim/supervisor/files/disk.h"
#include "sim/supervisor/files/undo.h"
#include "sim/supervisor/host/ranges.h"

struct content {
	struct disk *disk;
	bool logged;          /* False for a file that no power cut leaves behind. */
	bool counted;         /* Whether its pages count against the disk's capacity. */
	bool direct;          /* The current write has O_DIRECT. */
	int fd;               /* The memory file, or -1 while none is needed. */
	uint64_t real_number; /* The inode number of `fd` on the host. */
	struct {
		int fd; /* The memory file that holds the bytes instead of `fd`, or -1. */
		int64_t offset;
	} borrowed;
	int64_t size;
	struct ranges pages; /* The allocated ones. */
	struct undo_log log;
	/* Writes that a failed sync has marked clean, split at pages. No sync covers them. */
	struct undo_log abandoned;
	/* The effect on the size is durable for the changes up to this one. */
	uint64_t size_synced;
	/* The latest change of the size or the allocated pages that was not a write: at first, the
	 * file's creation. A write allocates its pages only when they go to the disk. */
	uint64_t last_layout_change;
	/* While a writable mapping may exist: a copy without the stores that the log lacks. */
	int shadow;
};

void content_init(struct content *content, struct disk *disk, bool logged);
void content_free(struct content *content);
void content_set_counted(struct content *content, bool counted);
/* Gives a new content the durable bytes at `offset` in a memory file, which must outlive it and no
 * longer change there. They are copied only when the file is first changed, mapped or executed. */
void content_borrow(struct content *content, int fd, int64_t offset, int64_t size,
		    const struct ranges *pages);

/* Returns the descriptor of the memory file, which the content owns, or -errno. */
int content_descriptor(struct content *content);
/* Returns the number of bytes read, which is less than `size` only at the end of the file. */
size_t content_read(const struct content *content, void *bytes, size_t size, int64_t offset);

/* Returns the number of bytes written, or -errno. On a full disk or at the largest offset, it
 * writes the part that fits. */
long content_write(struct content *content, const void *bytes, size_t size, int64_t offset);

/* These return 0 or -errno, and change nothing if they fail. */
int content_resize(struct content *content, int64_t size);
/* Reserves space for [from, to). The size is unchanged. */
int content_allocate(struct content *content, int64_t from, int64_t to);
/* Lets a power cut leave this size, if an unsynced write has extended the file beyond it. ext4
 * stores the end of an allocated range as the size. */
void content_record_size(struct content *content, int64_t size);
/* Zeroes [from, to), and frees the pages within it if `punch` is set. The size is unchanged. */
int content_zero(struct content *content, int64_t from, int64_t to, bool punch);

/* Returns the first offset in [from, to) whose page is clean and not all zeros, or `to`. */
int64_t content_next_on_disk(struct content *content, int64_t from, int64_t to);
/* Returns the offset of the nonzero byte with this index, or -1. Stores the number of nonzero bytes
 * before it, or in the whole file, in `count`. */
int64_t content_find_nonzero(const struct content *content, uint64_t index, uint64_t *count);
/* Makes all changes durable, and then overwrites existing bytes durably. If `bytes` is NULL, it
 * truncates the file at `offset` instead. content_descriptor() must have succeeded. */
void content_corrupt(struct content *content, const void *bytes, size_t size, int64_t offset);

/* Prepares for stores through a shared mapping. Returns 0 or -errno. */
int content_watch(struct content *content);
/* Logs the stores through mappings in [from, to). Returns whether it found one. */
bool content_capture(struct content *content, int64_t from, int64_t to);
/* Allocates the pages that mappings have read or written. A store of zeros leaves no other trace.
 */
void content_allocate_touched(struct content *content);

/* Returns the latest change of the size or the allocated pages that a sync of `bytes` depends on.
 * An empty range stands for the whole file. */
uint64_t content_last_layout_change(const struct content *content, struct range bytes);
/* The changes up to this sequence number have become durable. */
void content_synced(struct content *content, uint64_t sequence);
/* The same for the writes to the pages of a range of bytes, and for the size up to its end. */
void content_range_synced(struct content *content, uint64_t sequence, struct range range);
/* Writing them has failed. They stay visible, but no sync covers a page until it is rewritten. */
void content_sync_failed(struct content *content, uint64_t sequence);
/* All processes have ended. Syncs cover the abandoned writes again. */
void content_process_crash(struct content *content);
/* Undoes the changes that `seed` selects, or all that may be lost if it is 0. The rest is durable
 * afterwards. Call content_process_crash() first. */
struct undo_loss content_power_cut(struct content *content, uint64_t seed);

#endif
