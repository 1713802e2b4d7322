/*
 * The event queue: a priority queue ordered by (time, sequence).
 *
 * An item is 16 bytes, compared as one 128-bit number. Its reference is an arena offset whose low
 * four bits give its kind, so that timers, syncs and arrivals need no memory of their own.
 *
 * Up to QUEUE_SORTED items are in a sorted array. A longer queue keeps only the items of the
 * current millisecond there, and the rest in a timing wheel. If the array is still too long, it
 * becomes a binary heap. The order of events is the same in all three forms.
 */
#ifndef SIM_WORLD_QUEUE_H
#define SIM_WORLD_QUEUE_H

#include "sim/gnu.h"
#include "sim/ordeal.h"
#include "sim/world/core/arena.h"

enum { QUEUE_SORTED = 32 };

/* The reference of an unused position: see queue_at(). Its kind is not that of any item. */
#define QUEUE_NO_ITEM UINT32_MAX

struct queue_item {
	uint32_t ref, sequence;
	nanoseconds time; /* Not negative. */
};

/* An item in the wheel. */
struct queue_node {
	struct queue_item item;
	uint32_t next; /* In its bucket or the free list. Node 0 is unused and ends a list. */
};

struct queue {
	struct queue_item *item;  /* The front: all items up to `horizon`. */
	uint32_t count, capacity; /* Of the front, which is empty only if the whole queue is. */
	bool heap;                /* If false, the front is sorted with the earliest item last. */
	nanoseconds horizon;      /* INT64_MAX while the wheel is not in use. */
	struct queue_wheel *wheel;
	struct queue_node *nodes;
	uint32_t wheel_count, nodes_used, nodes_capacity;
};

/* Selects the items of an inclusive time range for which `wanted` returns true. */
struct queue_filter {
	bool (*wanted)(void *context, struct queue_item);
	void *context;
	nanoseconds earliest, latest;
};

void queue_init(struct arena *, struct queue *);
/* Returns the queue's memory to the arena. */
void queue_free(struct arena *, struct queue *);
/* Adds an item with any sequence number. queue_push() is faster for a new one. */
void queue_insert(struct arena *, struct queue *, struct queue_item);
/* The slow path of queue_pop(). */
struct queue_item queue_pop_slowly(struct arena *, struct queue *);
/* Removes a superseded item if that is cheap. The caller must ignore the item if it pops later. */
void queue_forget(struct arena *, struct queue *, struct queue_item);
/* Moves the items that the filter selects to the queue `to`. A narrow time range is faster. */
void queue_extract(struct arena *, struct queue *, struct queue *to, struct queue_filter);
/* Removes the item that would pop k-th, from 0, and leaves all others in the front. O(n log n). */
struct queue_item queue_take(struct arena *, struct queue *, uint32_t k);

static inline uint128_t queue_key(struct queue_item item)
{
	return (uint128_t)(uint64_t)item.time << 64 | (uint64_t)item.sequence << 32 | item.ref;
}

static inline bool queue_before(struct queue_item a, struct queue_item b)
{
	return queue_key(a) < queue_key(b);
}

static inline uint32_t queue_size(const struct queue *queue)
{
	return queue->count + queue->wheel_count;
}

/* To visit all items in no particular order, call queue_at() for each position below this number.
 */
static inline uint32_t queue_positions(const struct queue *queue)
{
	return queue->count + queue->nodes_used;
}

/* Returns the item at a position, or one whose reference is QUEUE_NO_ITEM. */
static inline struct queue_item queue_at(const struct queue *queue, uint32_t position)
{
	return position < queue->count ? queue->item[position]
				       : queue->nodes[position - queue->count].item;
}

/* Adds an item whose sequence number is higher than all earlier ones. */
static inline void queue_push(struct arena *arena, struct queue *queue, struct queue_item item)
{
	if (unlikely(queue->heap || queue->count >= QUEUE_SORTED || item.time > queue->horizon)) {
		queue_insert(arena, queue, item);
		return;
	}
	struct queue_item *at = queue->item + queue->count++;

	/* Among equal times the new item is the last to pop, so the times alone decide. */
	for (; at > queue->item && at[-1].time <= item.time; at--)
		*at = at[-1];
	*at = item;
}

/* Removes the earliest item. The queue must not be empty. */
static inline struct queue_item queue_pop(struct arena *arena, struct queue *queue)
{
	if (unlikely(queue->heap || queue->count == 1))
		return queue_pop_slowly(arena, queue);
	return queue->item[--queue->count];
}

/* Returns true if queue_pop() is fast, and its item is due by `until`. */
static inline bool queue_is_ready(const struct queue *queue, nanoseconds until)
{
	return !queue->heap && queue->count > 1 && queue->item[queue->count - 1].time <= until;
}

static inline nanoseconds queue_next_time(const struct queue *queue)
{
	return queue->heap ? queue->item[0].time : queue->item[queue->count - 1].time;
}

#endif
