/* Syncs, which take simulated time. The host gives them their results in the order in which they
 * started. They finish in that order too, except that syncs of other files pass a stalled one. */
#ifndef SIM_SUPERVISOR_FILES_SYNC_H
#define SIM_SUPERVISOR_FILES_SYNC_H

#include "sim/supervisor/files/journal.h"
#include "sim/supervisor/kernel/task.h"

/* Syncs have tickets, from 1. It starts zeroed. */
struct sync_queue {
	struct pending_sync *pending; /* Oldest first. */
	size_t pending_count;
	uint64_t started;             /* The latest ticket. */
	struct failed_sync *failures; /* Those that no thread has collected yet. */
	size_t failure_count;
	struct wait_queue waiters;
};

/* Whether the task's current call has started a sync. The ticket is in `progress[1]`. */
static inline bool sync_started(const struct task *task)
{
	return task->call.progress[1] != 0;
}
/* Starts a sync of an inode, or of the whole disk if `inode` is NULL. Stores through mappings are
 * covered only after sync_capture(). */
void sync_start(struct task *task, struct inode *inode, struct sync_request request);
/* Returns the result of the call's sync, 0 or -errno, or blocks. */
long sync_wait(struct task *task);
/* The same two steps without a waiting thread. sync_enqueue() returns the ticket. sync_collect()
 * returns false until the sync has finished, and then stores its result. */
uint64_t sync_enqueue(struct machine *machine, struct inode *inode, struct sync_request request);
bool sync_collect(struct sync_queue *queue, uint64_t ticket, long *result);
/* Logs the stores through mappings of [from, to). */
void sync_capture(struct inode *inode, int64_t from, int64_t to);
/* Lets a new fault stall a sync that is in progress. */
void sync_queue_stall(struct files *files);
/* Ends the stall of the fault with this ID, if it has one. */
void sync_queue_release(struct files *files, unsigned fault);
/* Forgets all unfinished syncs, and frees the queue's memory. */
void sync_queue_clear(struct sync_queue *queue);

#endif
