/*
 * See pending.h. The queue is a ring that doubles. A ring that has grown also has hash chains, from
 * newer to older requests. A link is 1 + a position, and a link before `first` ends its chain, so
 * taking a request costs nothing.
 */
#include "protocols/common/pending.h"

#include "protocols/common/mix.h"

enum { RING_FIRST = 16 };

static struct waiting *at(const struct pending *pending, uint32_t place)
{
	return &pending->ring[(pending->first + place) & (pending->capacity - 1)];
}

static uint32_t *bucket_of(const struct pending *pending, request_id request)
{
	return &pending->buckets[mix(request) & (pending->capacity - 1)];
}

static void add_to_bucket(const struct pending *pending, uint32_t place)
{
	uint32_t *bucket = bucket_of(pending, at(pending, place)->request);

	at(pending, place)->older = *bucket;
	*bucket = pending->first + place + 1;
}

static void grow(struct env *env, struct pending *pending)
{
	uint32_t capacity = pending->capacity ? 2 * pending->capacity : RING_FIRST;
	struct waiting *ring = env_alloc(env, capacity * sizeof(*ring));

	for (uint32_t i = 0; i < pending->count; i++)
		ring[i] = *at(pending, i);
	env_free(env, pending->ring);
	env_free(env, pending->buckets);
	pending->ring = ring;
	pending->first = 0;
	pending->capacity = capacity;
	if (capacity > RING_FIRST)
		pending->buckets = env_alloc(env, capacity * sizeof(*pending->buckets));
	for (uint32_t i = 0; i < pending->count; i++)
		add_to_bucket(pending, i);
}

void pending_add(struct env *env, struct pending *pending, uint64_t index, uint64_t term,
		 request_id request)
{
	if (pending->count == pending->capacity)
		grow(env, pending);
	if (pending->count > 0)
		ORDEAL_ASSERT(env, at(pending, pending->count - 1)->index < index);
	*at(pending, pending->count) = (struct waiting){
		.index = index, .term = term, .request = request};
	if (pending->buckets)
		add_to_bucket(pending, pending->count);
	pending->count++;
}

bool pending_has(const struct pending *pending, request_id request)
{
	if (!pending->buckets) {
		for (uint32_t place = 0; place < pending->count; place++)
			if (at(pending, place)->request == request)
				return true;
		return false;
	}
	for (uint32_t link = *bucket_of(pending, request); link > pending->first;) {
		const struct waiting *waiting = at(pending, link - 1 - pending->first);

		if (waiting->request == request)
			return true;
		link = waiting->older;
	}
	return false;
}

request_id pending_take(struct pending *pending, uint64_t index, uint64_t term)
{
	request_id request = 0;

	while (pending->count > 0 && at(pending, 0)->index <= index) {
		if (at(pending, 0)->index == index && at(pending, 0)->term == term)
			request = at(pending, 0)->request;
		pending->first++;
		pending->count--;
	}
	return request;
}

void pending_forget(struct pending *pending, uint64_t first_removed)
{
	while (pending->count > 0 && at(pending, pending->count - 1)->index >= first_removed) {
		const struct waiting *last = at(pending, --pending->count);

		if (pending->buckets)
			*bucket_of(pending, last->request) = last->older;
	}
}
