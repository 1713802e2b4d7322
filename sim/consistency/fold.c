/*
 * Before the search: a register with fewer and shorter calls, which has an order just if the whole
 * has one. It is the thought of zones.c for histories where only some values are made once, as
 * where keys are deleted. When a partition heals, hundreds of writes and their readers are open
 * together, and the search would try every subset of them.
 *
 * Between the only maker of a value and its readers nothing but looks can stand, in any order that
 * real time allows. So:
 *
 * - Readers that were invoked before the maker or any such look returned may as well follow the
 *   maker at once. They are folded into it: one call, from their last invocation to their first
 *   return. Mostly nobody is left to read it, and such writes cost the search nothing.
 * - A reader that was invoked after the maker or another reader returned finds the value there at
 *   that moment, or never. It returns at once.
 */
#include "sim/consistency/search.h"

struct origin {
	uint32_t makers, maker; /* how many; one of them */
	uint32_t there_by;      /* the first return of a maker or reader */
	uint32_t next_miss;     /* the first return of a miss after the maker's invocation */
};

/* When a call is open after all, in positions of the whole. */
struct span {
	uint32_t invoked, returned;
	uint32_t host;   /* the call that it is folded into, or itself */
	uint32_t number; /* of a host, in the folded object */
};

static uint32_t earlier(uint32_t one, uint32_t other)
{
	return one < other ? one : other;
}

/* By the numbers that it gives to values. */
static struct origin *find_origins(struct room *room, const struct object *whole,
				   struct numbering *values)
{
	struct origin *origins = room_take(room, whole->count, sizeof(*origins));
	uint32_t next_miss = NEVER_RETURNED;

	for (uint32_t i = 0; i < whole->count; i++)
		origins[i] = (struct origin){.there_by = NEVER_RETURNED};
	for (uint32_t time = whole->event_count; time-- > 0;) {
		uint32_t number = whole->events[time] >> 1;
		const struct call *call = &whole->calls[number];

		if (call->kind == CALL_MISS && time == call->returned)
			next_miss = time;
		if (call->kind == CALL_MISS || time == call->returned)
			continue;
		struct origin *origin = &origins[number_of(values, call->value)];

		origin->there_by = earlier(origin->there_by, call->returned);
		if (call->kind == CALL_READ)
			continue;
		origin->makers++;
		origin->maker = number;
		origin->next_miss = next_miss;
	}
	return origins;
}

/* False: all is as it was. */
static bool fold_readers(struct room *room, const struct object *whole, struct span *spans,
			 uint32_t *follower)
{
	struct room_mark mark = room_marked(room);
	struct numbering values;
	bool any = false;

	numbering_begin(&values, room);
	const struct origin *origins = find_origins(room, whole, &values);

	for (uint32_t i = whole->count; i-- > 0;) {
		const struct call *read = &whole->calls[i];

		if (read->kind != CALL_READ || !read->value) /* 0 was there before any maker */
			continue;
		const struct origin *origin = &origins[number_known(&values, read->value)];
		struct span *host = &spans[origin->maker];

		if (origin->makers != 1 || origin->there_by < host->invoked)
			continue;
		any = true;
		if (read->invoked > origin->there_by) {
			spans[i].returned = read->invoked;
		} else if (read->invoked < origin->next_miss) {
			if (host->invoked < read->invoked)
				host->invoked = read->invoked;
			host->returned = earlier(host->returned, read->returned);
			spans[i].host = origin->maker;
			follower[i] = follower[origin->maker];
			follower[origin->maker] = i;
		}
	}
	room_release(room, mark);
	return any;
}

static void list_events(const struct object *whole, struct span *spans, struct folded *folded)
{
	struct object *object = &folded->object;

	object->count = object->event_count = object->returns = 0;
	for (uint32_t time = 0, returns = 0; time < whole->event_count; time++) {
		uint32_t host = spans[whole->events[time] >> 1].host;
		struct span *span = &spans[host];

		if (time == span->invoked) {
			span->number = object->count++;
			folded->whole[span->number] = host;
			object->calls[span->number] = whole->calls[host];
			object->calls[span->number].invoked = object->event_count;
			object->events[object->event_count++] = span->number << 1;
		}
		if (time == span->returned) {
			folded->reached[object->returns++] = returns;
			object->calls[span->number].returned = object->event_count;
			object->events[object->event_count++] = span->number << 1 | 1;
		}
		returns += whole->events[time] & 1;
	}
}

void fold(struct room *room, const struct object *whole, struct folded *folded)
{
	*folded = (struct folded){.object = *whole};
	if (!whole->is_register)
		return;
	struct room_mark mark = room_marked(room);
	struct span *spans = room_take(room, whole->count, sizeof(*spans));
	uint32_t *follower = room_take(room, whole->count, sizeof(uint32_t));

	for (uint32_t i = 0; i < whole->count; i++) {
		spans[i] = (struct span){whole->calls[i].invoked, whole->calls[i].returned, i, 0};
		follower[i] = NO_NUMBER;
	}
	if (!fold_readers(room, whole, spans, follower)) {
		room_release(room, mark);
		return;
	}
	folded->follower = follower;
	folded->object.calls = room_take(room, whole->count, sizeof(struct call));
	folded->object.events = room_take(room, whole->event_count, sizeof(uint32_t));
	folded->whole = room_take(room, whole->count, sizeof(uint32_t));
	folded->reached = room_take(room, whole->returns, sizeof(uint32_t));
	list_events(whole, spans, folded);
}

void unfold(struct room *room, const struct object *whole, const struct folded *folded,
	    struct opinion *opinion)
{
	if (!folded->whole)
		return;
	uint32_t *order = room_take(room, whole->count, sizeof(uint32_t));
	size_t count = 0;

	for (size_t i = 0; i < opinion->count; i++)
		for (uint32_t call = folded->whole[opinion->calls[i]]; call != NO_NUMBER;
		     call = folded->follower[call])
			order[count++] = call;
	opinion->calls = order;
	opinion->count = count;
}
