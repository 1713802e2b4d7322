/*
 * Semaphores, by a greedy pass. An operation takes effect as late as possible: at its response. If
 * an acquire then finds no permit, or a release finds none held, a pending operation of the other
 * kind must come first. The one whose response is due first is the best choice. Every operation is
 * thus placed only when all orders need one of its kind, so a dead end proves a violation.
 *
 * A refused operation observes the count, which breaks that argument. The search decides those
 * histories.
 */
#include "sim/consistency/engines.h"

/* The invoked operations of one kind that have not taken effect. */
struct pending {
	uint32_t *known, known_count;     /* These have a response. */
	uint32_t *unknown, unknown_count; /* These have none. */
};

/* Removes and returns the operation whose response is due first, or NO_NUMBER. */
static uint32_t take_most_urgent(struct room *room, const struct call *calls,
				 struct pending *pending)
{
	uint32_t best = 0;

	if (!pending->known_count)
		return pending->unknown_count ? pending->unknown[--pending->unknown_count]
					      : NO_NUMBER;
	room_charge(room, STEPS_ELEMENT * (uint64_t)pending->known_count);
	for (uint32_t i = 1; i < pending->known_count; i++)
		if (calls[pending->known[i]].returned < calls[pending->known[best]].returned)
			best = i;
	uint32_t number = pending->known[best];

	pending->known[best] = pending->known[--pending->known_count];
	return number;
}

static bool has_refusals(const struct object *object)
{
	for (uint32_t i = 0; i < object->count; i++)
		if (call_returned(&object->calls[i]) && !object_told(object, i)->matched)
			return true;
	return false;
}

void engine_semaphore(struct room *room, const struct object *object, struct opinion *opinion)
{
	if (has_refusals(object))
		return;
	struct pending pending[2] = {{0}};
	bool *placed = room_zeroed(room, object->count, sizeof(bool));
	uint32_t *order = room_take(room, object->count, sizeof(uint32_t)), count = 0;
	uint64_t held = 0;

	for (unsigned kind = 0; kind < 2; kind++) {
		pending[kind].known = room_take(room, object->count, sizeof(uint32_t));
		pending[kind].unknown = room_take(room, object->count, sizeof(uint32_t));
	}
	opinion->engine = ENGINE_PERMITS;
	for (uint32_t time = 0; time < object->event_count; time++) {
		const uint32_t number = object->events[time] >> 1;
		const struct told *told = object_told(object, number);
		const bool acquires = told->operation == LOCK_ACQUIRE;
		struct pending *own = &pending[acquires];

		if (!call_returned(&object->calls[number]))
			own->unknown[own->unknown_count++] = number;
		else if (!(object->events[time] & 1))
			own->known[own->known_count++] = number;
		if (!(object->events[time] & 1) || placed[number])
			continue;
		if (held == (acquires ? told->expected : 0)) {
			uint32_t other = take_most_urgent(room, object->calls, &pending[!acquires]);

			if (other == NO_NUMBER) {
				opinion->legality = ILLEGAL;
				return;
			}
			placed[other] = true;
			order[count++] = other;
		} else {
			held = acquires ? held + 1 : held - 1;
		}
		order[count++] = take_most_urgent(room, object->calls, own); /* That is `number`. */
	}
	opinion->legality = LEGAL;
	opinion->calls = order;
	opinion->count = count;
}
