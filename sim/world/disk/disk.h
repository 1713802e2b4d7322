/*
 * One process's disk: a log, cells and a snapshot, and the writes that are on their way to it.
 *
 * The process sees its own writes at once. Each takes a ticket; a sync makes durable all that was
 * queued before it began. Until then a write can be undone: at a crash a prefix of the waiting
 * writes survives, the rest is undone, last first, and the first that was lost may stand torn at
 * the end of the log.
 */
#ifndef SIM_WORLD_DISK_H
#define SIM_WORLD_DISK_H

#include "sim/world/core/arena.h"
#include "sim/world/core/distribution.h"

/* An entry of a log. Immutable, and shared by every log, message and ledger that holds it. */
struct log_record {
	uint32_t holders, size;
	uint64_t index, term;
	uint64_t digest; /* of the command alone */
	ref_t node;      /* the judges' own note on it */
	uint32_t tag;    /* of its protocol's own */
	uint8_t command[];
};

struct log_slot {
	ref_t record;
	uint8_t state;     /* enum record */
	bool was_unsynced; /* A truncation has removed it before it was durable. */
	uint16_t source;   /* 1 + the sender of the message whose handler appended it, or 0. */
};

struct cell {
	uint64_t key;
	uint32_t size;
	uint8_t state, unused[3]; /* enum record */
	uint8_t value[];
};

struct snapshot_block {
	uint64_t index;
	uint32_t header_size, image_size;
	uint8_t state, unused[7]; /* enum record */
	uint8_t bytes[];        /* header, then image */
};

enum store { STORE_LOG, STORE_CELLS, STORE_SNAPSHOT, STORES };

enum write_kind {
	WRITE_APPEND,
	WRITE_TRUNCATE,
	WRITE_DISCARD,
	WRITE_CELL,
	WRITE_STAGE,
	WRITE_SNAPSHOT
};
/* A write not yet durable, with what undoes it. The i-th waiting one's ticket is really + 1 + i. */
struct disk_write {
	uint16_t kind; /* enum write_kind */
	bool joined;   /* A crash loses both this write and the previous one, or neither. */
	bool lazy;
	uint32_t count;  /* log slots removed */
	uint64_t key;    /* log index or cell key; of a stage: where it begins to write over */
	ref_t before;    /* the log slots removed, or the cell or snapshot that stood there */
	ref_t last_held; /* The last struct held that waits for it, or 0. Invalid after its sync. */
	uint64_t first;  /* of a discard: the log's first index before */
};

enum crash_mode { CRASH_LOSE_UNSYNCED, CRASH_REORDER, CRASH_KEEP };

enum { CONCURRENT_SYNCS_MAX = 1024 };

/* The behaviour of a disk. All nodes have the same `crash` and `torn`. */
struct disk_setup {
	struct distribution write, sync;
	enum crash_mode crash;
	probability_t torn;        /* of the first lost append */
	uint64_t bandwidth;        /* Bytes written per second. 0: no limit. */
	uint32_t concurrent_syncs; /* The most syncs in progress. 0 means 1. */
};

/* A sync in progress on a disk that allows several. */
struct running_sync {
	ticket_t covers; /* The last write that it makes durable. */
	nanoseconds due;
	uint32_t issued_by; /* The event of that write. */
};

struct disk {
	struct pages log; /* of struct log_slot, by index */
	uint64_t highest_truncated; /* The highest index that a truncation has removed. */
	uint64_t log_first, log_last, log_durable;
	ref_t *cells; /* struct cell, sorted by key */
	uint32_t cell_count, cell_capacity;
	uint32_t cell_slack; /* The unused elements of the allocation before `cells`. */
	ref_t snapshot;      /* struct snapshot_block */
	ref_t staged;        /* bytes of the next one */
	uint32_t staged_size, staged_capacity;

	struct disk_write *waiting; /* a ring, in order of ticket */
	uint32_t waiting_first, waiting_count, waiting_capacity;
	uint32_t truncations;   /* among them */
	uint32_t unsynced_torn; /* how many crashes tore a record: the ordinal of that choice */
	ticket_t ticket;        /* of the last write */
	ticket_t forced;        /* of the last that messages wait for: those after it are lazy */
	ticket_t issued;        /* all up to it were handed to the platter */
	ticket_t durable;       /* all up to it are, or were said to be */
	ticket_t really;        /* all up to it are: lags behind durable while syncs lie */
	ticket_t syncing;       /* The last write of the oldest sync in progress, or 0. */
	nanoseconds busy_until; /* the platter has taken all writes queued so far */
	nanoseconds sync_due;   /* The end of the newest sync. */
	uint32_t writes, syncs; /* ordinals of choices */
	/* For the costs of an external node: its writes since it last requested a sync, and those
	 * of them that the event `unforced_by` issued. */
	uint32_t unforced, unforced_latest, unforced_by;
	uint32_t generation;    /* of its syncs: a crash ends the one under way */
	uint32_t issued_by, syncing_by; /* the events of the last writes issued, and in the sync */
	/* The syncs in progress, oldest first. Empty unless `concurrent_syncs` is above 1. */
	uint32_t running_count;
	struct running_sync *running;

	/* Faults. */
	uint32_t slower;       /* times as slow, in thousandths; 0: as ever */
	probability_t failing; /* of a sync */
	bool full, lying;
	bool stalled;       /* No sync finishes. */
	bool damaged_files; /* `rot` has changed a file of a server since its last wipe. */
};

/* Returns the last write that any sync in progress covers, or 0. */
static inline ticket_t disk_last_syncing(const struct disk *disk)
{
	return disk->running_count ? disk->running[disk->running_count - 1].covers : disk->syncing;
}

#endif
