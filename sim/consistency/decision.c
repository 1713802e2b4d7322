/*
 * Consensus: the first value that is proposed stands, and all are told it (Herlihy 1991).
 *
 * So all were told the same, and somebody proposed it before the first of them was answered. He
 * goes first, and the others follow as they came: what they proposed changes nothing.
 */
#include "sim/consistency/engines.h"

/* Whoever proposed that value, the earliest of them; object->count: nobody. */
static uint32_t proposer_of(const struct object *object, uint64_t value)
{
	uint32_t call = 0; /* by invocation */

	while (call < object->count && object_told(object, call)->value != value)
		call++;
	return call;
}

/* The call that was answered first; object->count: none was. */
static uint32_t first_answered(const struct object *object)
{
	uint32_t first = object->count;

	for (uint32_t i = 0; i < object->count; i++)
		if (call_returned(&object->calls[i]) &&
		    (first == object->count ||
		     object->calls[i].returned < object->calls[first].returned))
			first = i;
	return first;
}

static bool all_were_told(const struct object *object, uint64_t value)
{
	bool agreed = true;

	for (uint32_t i = 0; i < object->count; i++)
		agreed &= !call_returned(&object->calls[i]) ||
			  object_told(object, i)->result == value;
	return agreed;
}

void engine_decision(struct room *room, const struct object *object, struct opinion *opinion)
{
	uint32_t first = first_answered(object);

	opinion->engine = ENGINE_DECISION;
	opinion->legality = LEGAL;
	if (first == object->count)
		return; /* nobody was told anything */
	uint64_t value = object_told(object, first)->result;
	uint32_t winner = proposer_of(object, value);

	if (winner == object->count || !all_were_told(object, value) ||
	    object->calls[winner].invoked > object->calls[first].returned) {
		opinion->legality = ILLEGAL;
		return;
	}
	opinion->calls = room_take(room, object->count, sizeof(uint32_t));
	opinion->calls[opinion->count++] = winner;
	for (uint32_t i = 0; i < object->count; i++)
		if (i != winner && call_returned(&object->calls[i]))
			opinion->calls[opinion->count++] = i;
}
