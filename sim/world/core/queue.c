/* The slow paths of the event queue: the heap and the timing wheel. See queue.h. */
#include "sim/world/core/queue.h"

#include <assert.h>

enum {
	FIRST_CAPACITY = 64,
	/* Both are well below QUEUE_SORTED, so that the queue does not keep changing its form. */
	HEAP_MIN = QUEUE_SORTED / 2,
	WHEEL_MIN = QUEUE_SORTED / 2,
	TICK_BITS = 20, /* A tick of the wheel is 2^20 ns. */
	DIGIT_BITS = 6,
	DIGITS = 1 << DIGIT_BITS,
	LEVELS = (63 - TICK_BITS + DIGIT_BITS - 1) / DIGIT_BITS,
};

/*
 * A hierarchical timing wheel (Varghese and Lauck, SOSP 1987). Ticks are written in base 64. An
 * item's level is the highest digit in which its tick differs from the horizon's, and its bucket is
 * the value of that digit. So the lowest bucket of the lowest level has the earliest item.
 */
struct queue_wheel {
	uint64_t occupied[LEVELS]; /* One bit per bucket. */
	uint32_t first[LEVELS][DIGITS];
	uint32_t first_free;
};

void queue_init(struct arena *arena, struct queue *queue)
{
	*queue = (struct queue){.capacity = FIRST_CAPACITY, .horizon = INT64_MAX};
	queue->item = arena_take(arena, FIRST_CAPACITY * sizeof(struct queue_item));
}

void queue_free(struct arena *arena, struct queue *queue)
{
	arena_give(arena, queue->item, queue->capacity * sizeof(*queue->item));
	if (!queue->wheel)
		return;
	arena_give(arena, queue->wheel, sizeof(*queue->wheel));
	arena_give(arena, queue->nodes, queue->nodes_capacity * sizeof(*queue->nodes));
}

/* Returns a copy of the array with twice the capacity, and frees the array. */
static never_inline void *doubled(struct arena *arena, void *array, uint32_t *capacity,
				  size_t element)
{
	size_t bytes = *capacity * element;
	void *larger = arena_take(arena, 2 * bytes);

	memcpy(larger, array, bytes);
	arena_give(arena, array, bytes);
	*capacity *= 2;
	return larger;
}

/* ---- The front ------------------------------------------------------------------------------- */

static void sift_up(struct queue *queue, uint32_t at, struct queue_item item)
{
	while (at > 0) {
		uint32_t parent = (at - 1) / 2;

		if (!queue_before(item, queue->item[parent]))
			break;
		queue->item[at] = queue->item[parent];
		at = parent;
	}
	queue->item[at] = item;
}

static void sift_down(struct queue *queue, uint32_t at, struct queue_item item)
{
	for (uint32_t child; (child = 2 * at + 1) < queue->count; at = child) {
		if (child + 1 < queue->count) /* A branch here would be unpredictable. */
			child += queue_before(queue->item[child + 1], queue->item[child]);
		if (!queue_before(queue->item[child], item))
			break;
		queue->item[at] = queue->item[child];
	}
	queue->item[at] = item;
}

static void reverse(struct queue *queue)
{
	for (uint32_t i = 0, j = queue->count; i + 1 < j; i++) {
		struct queue_item item = queue->item[i];

		queue->item[i] = queue->item[--j];
		queue->item[j] = item;
	}
}

/* Turns items in any order into a sorted array, by heapsort. */
static void front_sort(struct queue *queue)
{
	uint32_t count = queue->count;

	for (uint32_t i = count / 2; i-- > 0;)
		sift_down(queue, i, queue->item[i]);
	while (queue->count > 1) {
		struct queue_item first = queue->item[0];

		queue->count--;
		sift_down(queue, 0, queue->item[queue->count]);
		queue->item[queue->count] = first;
	}
	queue->count = count;
	queue->heap = false;
}

static never_inline void front_insert_in_heap(struct arena *arena, struct queue *queue,
					      struct queue_item item)
{
	if (!queue->heap)
		reverse(queue);
	queue->heap = true;
	if (queue->count == queue->capacity)
		queue->item = doubled(arena, queue->item, &queue->capacity, sizeof(item));
	sift_up(queue, queue->count++, item);
}

static inline void front_insert(struct arena *arena, struct queue *queue, struct queue_item item)
{
	if (unlikely(queue->heap || queue->count >= QUEUE_SORTED)) {
		front_insert_in_heap(arena, queue, item);
		return;
	}
	struct queue_item *at = queue->item + queue->count++;

	for (; at > queue->item && queue_before(at[-1], item); at--)
		*at = at[-1];
	*at = item;
}

static struct queue_item front_remove(struct queue *queue, uint32_t at)
{
	struct queue_item item = queue->item[at];

	queue->count--;
	memmove(&queue->item[at], &queue->item[at + 1], (queue->count - at) * sizeof(item));
	return item;
}

/* ---- The wheel ------------------------------------------------------------------------------- */

static nanoseconds end_of_tick(nanoseconds time)
{
	return time | ((1 << TICK_BITS) - 1);
}

/* Links a node whose item is after the horizon into its bucket. */
static inline void wheel_link(struct queue *queue, uint32_t node)
{
	uint64_t time = (uint64_t)queue->nodes[node].item.time;
	unsigned level = (log2_of(time ^ (uint64_t)queue->horizon) - TICK_BITS) / DIGIT_BITS;
	unsigned digit = (time >> (TICK_BITS + level * DIGIT_BITS)) % DIGITS;

	queue->nodes[node].next = queue->wheel->first[level][digit];
	queue->wheel->first[level][digit] = node;
	queue->wheel->occupied[level] |= (uint64_t)1 << digit;
}

static inline void wheel_insert(struct arena *arena, struct queue *queue, struct queue_item item)
{
	uint32_t node = queue->wheel->first_free;

	if (likely(node)) {
		queue->wheel->first_free = queue->nodes[node].next;
	} else {
		if (queue->nodes_used == queue->nodes_capacity)
			queue->nodes = doubled(arena, queue->nodes, &queue->nodes_capacity,
					       sizeof(*queue->nodes));
		node = queue->nodes_used++;
	}
	queue->nodes[node].item = item;
	queue->wheel_count++;
	wheel_link(queue, node);
}

/* Frees a node that is in no bucket. */
static inline void wheel_release(struct queue *queue, uint32_t node)
{
	queue->nodes[node].item.ref = QUEUE_NO_ITEM;
	queue->nodes[node].next = queue->wheel->first_free;
	queue->wheel->first_free = node;
	queue->wheel_count--;
}

/* Moves all items but those of the earliest tick from the sorted front to the wheel. */
static never_inline void wheel_start(struct arena *arena, struct queue *queue)
{
	uint32_t moved = 0;

	if (!queue->wheel) {
		queue->wheel = arena_take(arena, sizeof(*queue->wheel));
		queue->nodes = arena_take(arena, FIRST_CAPACITY * sizeof(*queue->nodes));
		queue->nodes_capacity = FIRST_CAPACITY;
		queue->nodes[0].item.ref = QUEUE_NO_ITEM;
	}
	queue->nodes_used = 1;
	queue->horizon = end_of_tick(queue_next_time(queue));
	while (queue->item[moved].time > queue->horizon)
		wheel_insert(arena, queue, queue->item[moved++]);
	queue->count -= moved;
	memmove(queue->item, queue->item + moved, queue->count * sizeof(*queue->item));
}

/* Moves all items to the front, and leaves it sorted. */
static never_inline void wheel_stop(struct arena *arena, struct queue *queue)
{
	for (uint32_t node = 1; node < queue->nodes_used; node++)
		if (queue->nodes[node].item.ref != QUEUE_NO_ITEM)
			front_insert(arena, queue, queue->nodes[node].item);
	if (queue->heap)
		front_sort(queue);
	if (queue->nodes_used)
		memset(queue->wheel, 0, sizeof(*queue->wheel));
	queue->wheel_count = queue->nodes_used = 0;
	queue->horizon = INT64_MAX;
}

/* Advances the horizon to the first tick of the earliest bucket, and empties that bucket. */
static inline void wheel_advance(struct arena *arena, struct queue *queue)
{
	struct queue_wheel *wheel = queue->wheel;
	unsigned level = 0;

	while (!wheel->occupied[level])
		level++;
	unsigned digit = lowest_bit(wheel->occupied[level]), shift = TICK_BITS + level * DIGIT_BITS;
	uint32_t node = wheel->first[level][digit];

	wheel->first[level][digit] = 0;
	wheel->occupied[level] &= wheel->occupied[level] - 1;
	queue->horizon = end_of_tick(queue->nodes[node].item.time >> shift << shift);
	for (uint32_t next; node; node = next) {
		struct queue_node *at = &queue->nodes[node];

		next = at->next;
		if (at->item.time > queue->horizon) {
			wheel_link(queue, node);
			continue;
		}
		front_insert(arena, queue, at->item);
		wheel_release(queue, node);
	}
}

/* Restores the invariant that the front is empty only if the queue is. */
static inline void refill(struct arena *arena, struct queue *queue)
{
	if (queue->count || !queue->nodes_used)
		return;
	if (queue->wheel_count <= WHEEL_MIN)
		wheel_stop(arena, queue);
	while (!queue->count && queue->wheel_count)
		wheel_advance(arena, queue);
}

/* ---- The whole queue ------------------------------------------------------------------------- */

static never_inline void insert_anywhere(struct arena *arena, struct queue *queue,
					 struct queue_item item)
{
	if (unlikely(!queue->nodes_used && queue->count >= QUEUE_SORTED))
		wheel_start(arena, queue);
	if (item.time > queue->horizon)
		wheel_insert(arena, queue, item);
	else
		front_insert(arena, queue, item);
}

void queue_insert(struct arena *arena, struct queue *queue, struct queue_item item)
{
	if (likely(item.time > queue->horizon && queue->wheel->first_free))
		wheel_insert(arena, queue, item);
	else
		insert_anywhere(arena, queue, item);
}

struct queue_item queue_pop_slowly(struct arena *arena, struct queue *queue)
{
	struct queue_item first = queue->item[0];

	queue->count--;
	if (unlikely(queue->heap)) {
		sift_down(queue, 0, queue->item[queue->count]);
		if (queue->count <= HEAP_MIN)
			front_sort(queue);
	}
	refill(arena, queue);
	return first;
}

void queue_forget(struct arena *arena, struct queue *queue, struct queue_item item)
{
	if (queue->heap || item.time > queue->horizon)
		return;
	for (uint32_t at = 0; at < queue->count; at++) {
		if (queue_key(queue->item[at]) == queue_key(item)) {
			front_remove(queue, at);
			refill(arena, queue);
			return;
		}
	}
}

static bool is_wanted(const struct queue_filter *filter, struct queue_item item)
{
	return item.time >= filter->earliest && item.time <= filter->latest &&
	       filter->wanted(filter->context, item);
}

static void bucket_extract(struct arena *arena, struct queue *queue, struct queue *to,
			   uint32_t *link, const struct queue_filter *filter)
{
	for (uint32_t node; (node = *link);) {
		struct queue_node *at = &queue->nodes[node];

		if (is_wanted(filter, at->item)) {
			queue_insert(arena, to, at->item);
			*link = at->next;
			wheel_release(queue, node);
		} else {
			link = &at->next;
		}
	}
}

static void wheel_extract(struct arena *arena, struct queue *queue, struct queue *to,
			  const struct queue_filter *filter)
{
	struct queue_wheel *wheel = queue->wheel;

	for (unsigned level = 0; level < LEVELS; level++) {
		const unsigned shift = TICK_BITS + level * DIGIT_BITS;
		const nanoseconds higher_digits = queue->horizon >> shift & -DIGITS;

		for (uint64_t left = wheel->occupied[level]; left; left &= left - 1) {
			const unsigned digit = lowest_bit(left);
			const nanoseconds bucket = higher_digits | digit;

			if (bucket < filter->earliest >> shift || bucket > filter->latest >> shift)
				continue;
			bucket_extract(arena, queue, to, &wheel->first[level][digit], filter);
			if (!wheel->first[level][digit])
				wheel->occupied[level] &= ~((uint64_t)1 << digit);
		}
	}
}

void queue_extract(struct arena *arena, struct queue *queue, struct queue *to,
		   struct queue_filter filter)
{
	uint32_t kept = 0;

	assert(filter.earliest >= 0);
	for (uint32_t i = 0; i < queue->count; i++) {
		if (is_wanted(&filter, queue->item[i]))
			queue_insert(arena, to, queue->item[i]);
		else
			queue->item[kept++] = queue->item[i];
	}
	if (kept < queue->count) {
		queue->count = kept;
		if (queue->heap)
			front_sort(queue);
	}
	if (queue->nodes_used)
		wheel_extract(arena, queue, to, &filter);
	refill(arena, queue);
}

struct queue_item queue_take(struct arena *arena, struct queue *queue, uint32_t k)
{
	wheel_stop(arena, queue);
	return front_remove(queue, queue->count - 1 - k);
}
