/*
 * A naive twin of one node's disk. It follows sim/ordeal.h and keeps a whole copy of the disk after
 * every write, so a crash only selects among the copies.
 *
 * A test passes each write to both the simulator and the twin, tells the twin about syncs, failures
 * and crashes, and then calls twin_difference(). disk_twin_calls.h generates such writes.
 */
#ifndef TESTS_WORLD_DISK_TWIN_H
#define TESTS_WORLD_DISK_TWIN_H

#include "sim/world/disk/disk.h"

enum {
	TWIN_ENTRIES = 64,      /* The log must stay shorter than this. */
	TWIN_CELLS = 10,        /* Only the keys in `twin_keys` may be used. */
	TWIN_STAGED_MAX = 96,   /* Bytes of an image. */
	TWIN_VERSIONS = 512,    /* Fewer writes than this may be pending. */
	TWIN_SERIALS = 1 << 16, /* Fewer records than this may ever be written. */
};
extern const uint64_t twin_keys[TWIN_CELLS]; /* In ascending order. */

/* A log entry, a cell or the header of a snapshot. */
struct twin_record {
	uint32_t serial; /* Unique among the records of a twin. 0 if it is absent or torn. */
	uint32_t tag;    /* From env_tag(). */
	uint64_t number; /* The term of an entry, or the index of a snapshot. */
	uint64_t digest; /* Of its bytes. */
};

/* The disk after one write. */
struct twin_version {
	enum store store;                       /* The store that the write has changed. */
	bool appends;                           /* The write is a log append. */
	bool joined;                            /* It is atomic with the previous write. */
	bool lazy;                              /* No message waits for it. */
	uint64_t first, last;                   /* The indexes of the log. */
	struct twin_record entry[TWIN_ENTRIES]; /* By index modulo TWIN_ENTRIES. */
	struct twin_record cell[TWIN_CELLS];    /* By position in `twin_keys`. */
	struct twin_record snapshot;            /* The committed snapshot, without its image. */
	uint32_t image_size, staged_size;       /* The bytes in use of the next two arrays. */
	uint8_t image[TWIN_STAGED_MAX];         /* Of the committed snapshot. */
	uint8_t staged[TWIN_STAGED_MAX];        /* Of the next snapshot. */
};

struct twin {
	ticket_t base;             /* The ticket of version 0, which no crash can take. */
	uint32_t count;            /* The number of versions. The last one is the node's view. */
	uint32_t claimed;          /* The last version that a sync has reported, perhaps falsely. */
	uint32_t serial;           /* The last one that was used. */
	bool may_rot;              /* Any durable record may turn ROTTEN without notice. */
	bool rotten[TWIN_SERIALS]; /* By serial. */
	struct twin_version version[TWIN_VERSIONS]; /* Version i has the ticket base + i. */
};

/* Empties the twin. `ticket` is the node's latest ticket: 0, unless its disk was wiped. */
void twin_begin(struct twin *, ticket_t ticket);
struct twin_version *twin_view(struct twin *);
struct twin_record *twin_entry(struct twin_version *, uint64_t index);
ticket_t twin_ticket(const struct twin *);
/* Returns the last write that is not lazy, or an older ticket that is durable. */
ticket_t twin_awaited(const struct twin *);
/* Returns the highest index up to which the log is the same in all versions that are not known to
 * be superseded. */
uint64_t twin_log_durable(struct twin *);

/* ---- Writes, with the arguments of the env_ functions of the same names ---------------------- */

void twin_log_append(struct twin *, uint64_t term, const void *command, size_t size);
void twin_log_truncate(struct twin *, uint64_t first_removed);
void twin_log_discard(struct twin *, uint64_t last_discarded);
void twin_cell_put(struct twin *, uint64_t key, const void *value, size_t size);
void twin_cell_drop(struct twin *, uint64_t first, uint64_t last);
void twin_snapshot_stage(struct twin *, uint64_t offset, const void *bytes, size_t size);
void twin_snapshot_commit(struct twin *, uint64_t index, size_t image_size, const void *header,
			  size_t header_size);
void twin_write_as_one(struct twin *, ticket_t first);
void twin_write_lazily(struct twin *, ticket_t first);
/* Tags the entry with this serial in all versions. */
void twin_tag(struct twin *, uint32_t serial, uint32_t tag);

/* ---- Syncs and faults ------------------------------------------------------------------------ */

/* Syncs have reported the writes up to `claimed`, and have really stored those up to `stored`. */
void twin_synced(struct twin *, ticket_t claimed, ticket_t stored);
/* Undoes the write `failed` and all later ones. The earlier ones become durable. */
void twin_failed(struct twin *, const struct env *, ticket_t failed);
/* Lowers `kept`, the last surviving version of each store, until it splits no atomic write. */
void twin_keep_together(const struct twin *, uint32_t kept[STORES]);
/* Crashes with a known result. With `torn`, the first lost write of the log must be an append. Any
 * prefix of the staged bytes may survive, so their number is taken from `env`. */
void twin_crash(struct twin *, const struct env *, const uint32_t kept[STORES], bool torn);
/* Crashes with any result that `mode` permits and that equals the node's disk. Returns false, and
 * changes nothing, if there is none. */
bool twin_recover(struct twin *, const struct env *, enum crash_mode mode);

/* Reads the whole disk through `env`. Returns NULL if it equals the twin, or else the name of the
 * first function whose result differs. */
const char *twin_difference(struct twin *, const struct env *);

#endif
