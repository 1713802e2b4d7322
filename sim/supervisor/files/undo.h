/* The unsynced changes of one memory file, and their partial reversal by a power cut. */
#ifndef SIM_SUPERVISOR_FILES_UNDO_H
#define SIM_SUPERVISOR_FILES_UNDO_H

#include "sim/supervisor/files/disk.h"

/* Earlier contents within one page. */
struct undo_piece {
	int64_t offset;
	size_t size;
	unsigned char *bytes;
};

enum undo_kind {
	UNDO_WRITE, /* Stored bytes in [from, to), and may have extended the file. */
	UNDO_ZERO,  /* Zeroed [from, to). */
	UNDO_RESIZE /* Set the size to `from`. */
};

struct undo {
	enum undo_kind kind;
	bool direct; /* An overwrite with O_DIRECT. */
	uint64_t sequence;
	int64_t time, from, to, old_size;
	/* Of a write: the end of the last page that it allocated or extended, or 0. */
	int64_t layout_end;
	int64_t recorded_size;     /* Of a write: see content_record_size(), or 0. */
	struct undo_piece *pieces; /* In order. The bytes outside them were zero. */
	size_t piece_count;
};

/* It starts zeroed. The live changes are [first, count), oldest first. */
struct undo_log {
	struct undo *changes;
	size_t first, count;
};

/* The effect of a power cut on a file. */
struct undo_loss {
	uint64_t sectors, lost_sectors; /* A sector counts once for each write to it. */
	int64_t old_size, size;
	/* With `lost_writes` of the disk: a line for each affected change. The caller frees it. */
	struct text changes;
	unsigned effects; /* Likewise: a set of enum files_effect. */
	uint64_t oldest;  /* Likewise: the sequence number of the oldest lost write, or 0. */
};

/* Returns the offset from which a truncation to `size` removes bytes atomically. */
int64_t undo_truncated_from(const struct disk *disk, int64_t size);

/* Saves the nonzero contents of `fd` in the range of `change`, below its `old_size`. */
void undo_save(struct undo *change, int fd);
/* Appends a change, and takes over its pieces. */
void undo_append(struct undo_log *log, const struct undo *change);
/* Forgets the oldest change. */
void undo_drop_oldest(struct undo_log *log);
void undo_clear(struct undo_log *log);

/* Appends a write or a zeroing to `log` as one write for each page, and takes its pieces away. */
void undo_split(struct undo_log *log, struct undo *change);
/* Removes the parts from offset `size` on from a log of such writes. */
void undo_clip(struct undo_log *log, int64_t size);
/* Moves the changes of `source` that touch the pages of [from, to) to the start of `target`. */
void undo_move(struct undo_log *target, struct undo_log *source, int64_t from, int64_t to);

/* Reverts a subset of the changes in `fd`, whose size is `size`. See content_power_cut(). */
struct undo_loss undo_power_cut(const struct undo_log *log, const struct disk *disk, int fd,
				int64_t size, uint64_t seed);

#endif
