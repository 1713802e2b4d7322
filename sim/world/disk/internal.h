/* Disks, and messages that wait for a write. Only sim/world includes this header. */
#ifndef SIM_WORLD_DISK_INTERNAL_H
#define SIM_WORLD_DISK_INTERNAL_H

#include "sim/world/disk/held.h"
#include "sim/world/kernel.h"

/* ---- disk.c, disk_stores.c ------------------------------------------------------------------- */

void disk_init(struct world *, struct disk *);
void disk_issue(struct world *, struct process *, ticket_t);
/* Occupies the disk for the time that `bytes` take at its bandwidth. */
void disk_transfer(struct world *, struct process *, uint64_t bytes);
/* Ends the running fsyncs by the time that world_bounded() allows. */
void disk_bound_delays(struct world *, struct process *);
void disk_begin_sync(struct world *, struct process *);
/* Starts a sync beside those in progress, if a write needs one and the disk has a free slot. */
void disk_overlap_sync(struct world *, struct process *);
/* Starts a sync if one is due. */
static inline void disk_sync(struct world *world, struct process *process)
{
	const struct disk *disk = &process->disk;

	if (!disk->syncing && disk->issued > disk->durable && disk->forced > disk->durable)
		disk_begin_sync(world, process);
	else if (disk->syncing && unlikely(disk->running_count))
		disk_overlap_sync(world, process);
}
void disk_synced(struct world *, struct process *);
/* Syncs all issued writes from within a handler, and blocks the node for the sync's latency.
 * Returns 0, or the first failed write and its cause. Sets `dead_disk` if the node must crash. */
ticket_t disk_sync_blocking(struct world *, struct process *, enum disk_error *);
void disk_tell_failed(struct world *, struct process *); /* that failed_write failed */
/* Undoes what a crash takes. Returns the first log index that changed, or UINT64_MAX. */
uint64_t disk_crash(struct world *, struct process *);
void disk_wipe(struct world *, struct process *);
static inline bool disk_empty(const struct disk *disk)
{
	return !disk->log_durable && !disk->cell_count && !disk->snapshot;
}
struct log_slot *disk_slot(struct world *, struct disk *, uint64_t index); /* NULL: none */
/* The same, or else the slot in the last pending write that has removed the index, or NULL. */
struct log_slot *disk_latest_slot(struct world *, struct disk *, uint64_t index);
/* A handler has read what is not whole. Returns how, or does not return. */
enum record disk_damaged(const struct env *, uint32_t how);
void record_release(struct world *, struct log_record *);
struct log_record *record_new(struct world *, uint64_t index, uint64_t term, const void *command,
			      size_t size, uint64_t digest);

/* As a handler tells it. */
static inline uint64_t told_digest(struct world *world, const void *command, size_t size)
{
	const struct log_record *viewed = world->outside->viewed;
	struct shown *shown = &world->outside->shown;

	if (viewed && command == viewed->command && size == viewed->size)
		return viewed->digest;
	if (size && command == shown->command && size == shown->size)
		return shown->digest;
	uint64_t digest = command_digest(command, size);

	if ((uintptr_t)command - shown->from < shown->bytes) {
		shown->command = command;
		shown->size = size;
		shown->digest = digest;
	}
	return digest;
}

static inline void show(struct world *world, const void *from, size_t bytes)
{
	world->outside->shown.from = (uintptr_t)from;
	world->outside->shown.bytes = bytes;
}

/* ---- promise.c ------------------------------------------------------------------------------- */

/* Returns true if the checkers count the nodes that have reported this enum observation. */
static inline bool promise_counts_in_quorums(uint32_t what)
{
	return what == SAW_TERM_ENTERED || what == SAW_VOTED || what == SAW_PROMISED ||
	       what == SAW_ACCEPTED || what == SAW_FAST_ACCEPTED || what == SAW_TXN_VOTED;
}
/* The first write of the handler that has just returned; 0: there was none. */
ticket_t first_write(struct outside *);
/* The write that what it promises rests on, as far as the disk does not have it: 0: none. */
ticket_t promised_write(struct world *, struct process *, const struct env_message *);
/* Returns the oldest held promise with these arguments, or NULL. */
const struct held *held_like(const struct world *, const struct process *, uint32_t what,
			     uint64_t a, uint64_t b, uint64_t c);
/* Returns whether the node may announce this promise whatever becomes of its pending writes. */
bool promise_needs_no_write(struct world *, const struct process *, uint32_t what, uint64_t a,
			    uint64_t b, uint64_t c);
/* Of a type that has a FIELD_TERM. */
static inline uint64_t message_term(const struct process *sender, const struct env_message *message)
{
	uint64_t term;

	memcpy(&term, message->body + sender->tells[message->type].term_at - 1, sizeof(term));
	return term;
}

/* ---- lazy_promise.c -------------------------------------------------------------------------- */

struct lazy_promise {
	ticket_t after;          /* The write that must be durable before it binds, or 0. */
	bool binds_if_disclosed; /* It may bind earlier: see disclosure.h. */
	bool may_be_durable;     /* Its own write may be one that the handler has synced. */
};

/* Decides when the promise `saw` binds. Call it if a pending write of the node has no sync yet. */
struct lazy_promise lazy_promise_classify(struct world *, struct process *,
					  const struct effect *saw);
/* Call it before such a promise binds at once, so that a message can still leave too early. */
void lazy_promise_note_bound(struct world *, struct process *, const struct effect *saw);

/* ---- held.c ---------------------------------------------------------------------------------- */

void held_add(struct world *, struct process *, const struct held *);
/* What waits for no more than `durable` leaves. */
void held_release(struct world *, struct process *, ticket_t durable);
/* Sends the message, or keeps it while its sender is paused or in a blocking fsync. */
void held_send(struct world *, struct process *, struct env_message *);
void held_drop(struct world *, struct process *, ticket_t from);

/* ---- blocking.c ------------------------------------------------------------------------------ */

/* Schedules the end of the node's blocking fsync, replacing any earlier schedule. */
void blocking_schedule(struct world *, struct process *, nanoseconds due);
/* Handles an ITEM_UNBLOCK. Returns whether it was an event. */
bool blocking_due(struct world *, struct process *, uint32_t sequence);
/* Returns true if a choice of kind CHOICE_CRASH decides whether env_sync() returns. */
bool blocking_is_crash_choice(address_t address);

#endif
