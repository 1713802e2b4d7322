/*
 * Finds a read of a string that was certainly overwritten: a write has returned before the read's
 * invocation, and each call that can make the string had returned before that write's invocation.
 *
 * Strings are hashes, so any append may make any string. The exception is a written string that is
 * as long as every appended one, or is a single digit. Only an append of that very string makes it.
 */
#include "sim/consistency/engines.h"

struct string_makers {
	uint32_t last_return; /* Of the calls so far that write or append the string. */
	uint64_t shift;       /* The string_shift() of its length, if a put has stated that. */
	bool is_digit;
};

void engine_overwritten(struct room *room, const struct object *object, struct opinion *opinion)
{
	if (object->is_register) /* Without appends, the search is fast. */
		return;
	struct string_makers *makers = room_zeroed(room, object->count, sizeof(*makers));
	uint32_t *preceding = room_take(room, object->count, sizeof(*preceding));
	/* The last-invoked write that has returned, and the last return of an invoked append. */
	uint32_t write = NO_NUMBER, appends_end = 0;
	uint64_t shift = 0; /* That of all appends so far, or 0. */
	struct numbering strings;

	numbering_begin(&strings, room);
	for (uint32_t time = 0; time < object->event_count; time++) {
		const uint32_t number = object->events[time] >> 1;
		const struct call *call = &object->calls[number];
		struct string_makers *of = &makers[number_of(&strings, call->value)];
		const bool writes = call_makes(call, call->value);

		if (time == call->invoked) {
			preceding[number] = write;
			if (!call_looks(call) && call->returned > of->last_return)
				of->last_return = call->returned;
			of->is_digit |= call->value <= (writes ? UINT32_MAX : 0);
			if (call->kind == CALL_WRITE)
				of->shift = call->expected;
			if (call->kind != CALL_OTHER)
				continue;
			shift = !appends_end || shift == call->expected ? call->expected : 0;
			appends_end = call->returned > appends_end ? call->returned : appends_end;
		} else if (writes && (write == NO_NUMBER || number > write)) {
			write = number;
		} else if (call->kind == CALL_READ && preceding[number] != NO_NUMBER) {
			const uint32_t since = object->calls[preceding[number]].invoked;
			const bool is_whole = shift > UINT32_MAX &&
					      (of->is_digit || of->shift == shift);

			if (of->last_return > since || (appends_end > since && !is_whole))
				continue;
			opinion->engine = ENGINE_SEARCH; /* It is a shortcut of that method. */
			opinion_refute(room, opinion, (uint32_t[]){preceding[number], number}, 2);
			return;
		}
	}
}
