/*
 * Group commit and late sends. A message waits in the outbox until a write is durable. A timer
 * starts the sync by a write to OUTBOX_CELL.
 */
#ifndef TESTS_DESIGNS_COMMON_OUTBOX_H
#define TESTS_DESIGNS_COMMON_OUTBOX_H

#include "sim/ordeal.h"

#define OUTBOX_CELL (UINT64_MAX - 1)
#define OUTBOX_OPTIONS                                                                             \
	{DESIGN_FLAG(group_commit, "writes are lazy, and a timer starts one sync for many")},      \
	{                                                                                          \
		DESIGN_CHOICE(sends, "the handler that sends a message after its sync", "same",    \
			      "durable", "timer")                                                  \
	}

enum sends { SENDS_FROM_SAME, SENDS_FROM_DURABLE, SENDS_FROM_TIMER };
enum { OUTBOX_SYNC, OUTBOX_SEND }; /* The keys of the timer. */

/* The plug-in sets the first three members at boot. */
struct outbox {
	unsigned timer;
	enum sends sends;
	bool is_lazy, is_armed[2];
	ticket_t wanted, syncing, durable;
	struct parcel *parcels; /* Oldest first. */
	struct parcel *last;
};

/* With group commit, makes the handler's writes after `before` lazy, and schedules their sync. */
void outbox_defer_sync(struct env *env, struct outbox *outbox, ticket_t before);
/* Like env_send_after(), for a body of at most 24 bytes. A ticket above the node's latest one
 * stands for all writes, except lazy ones if neither option is set. */
void *outbox_send(struct env *env, struct outbox *outbox, ticket_t after, process_id to,
		  unsigned type, size_t size);
/* Like env_attach() and env_tag(), for the body that outbox_send() has just returned. */
void outbox_attach(struct env *env, struct outbox *outbox, void *body, struct record_view record);
void outbox_on_durable(struct env *env, struct outbox *outbox, ticket_t ticket);
void outbox_on_timer(struct env *env, struct outbox *outbox, uint64_t key);

#endif
