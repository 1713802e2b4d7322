/*
 * Locks with owners: a linear pass for the violations that no order can avoid. A client certainly
 * holds the lock while more of its acquires have returned than releases have begun. The search
 * decides every history that passes this test.
 */
#include "sim/consistency/engines.h"

struct client_holds {
	int64_t least, most; /* Bounds on the client's holds at this time. */
	uint32_t acquire;    /* Its latest completed acquire. */
};

struct owners {
	struct room *room;
	const struct object *object;
	struct opinion *opinion;
	struct numbering clients;
	struct client_holds *holds;
	uint32_t holder;   /* A client that held the lock for certain, or NO_NUMBER. */
	uint32_t greatest; /* The completed acquire with the greatest token, or NO_NUMBER. */
};

/* An acquire cannot return a smaller token than an earlier one, nor another client's token. */
static bool token_is_stale(const struct owners *owners, uint32_t call)
{
	const struct told *told = object_told(owners->object, call);

	if (!call_returned(&owners->object->calls[call]) || !told->result ||
	    owners->greatest == NO_NUMBER)
		return false;
	const struct told *earlier = object_told(owners->object, owners->greatest);

	return told->result < earlier->result ||
	       (told->result == earlier->result && told->value != earlier->value);
}

static void take_event(struct owners *owners, uint32_t call, bool returns)
{
	const struct told *told = object_told(owners->object, call);
	const uint32_t client = number_of(&owners->clients, told->value);
	struct client_holds *own = &owners->holds[client];
	uint32_t suspects[] = {call, NO_NUMBER};
	bool violated = false;

	if (told->operation == LOCK_RELEASE) {
		own->least -= !returns;
		own->most -= returns;
		violated = own->most < 0;
	} else if (!returns) {
		own->most++;
		suspects[1] = owners->greatest;
		violated = token_is_stale(owners, call);
	} else {
		own->least++;
		own->acquire = call;
		if (owners->holder != NO_NUMBER && owners->holder != client &&
		    owners->holds[owners->holder].least > 0)
			suspects[1] = owners->holds[owners->holder].acquire;
		violated = own->least > 0 &&
			   (suspects[1] != NO_NUMBER ||
			    (told->expected && (uint64_t)own->least > told->expected));
		owners->holder = own->least > 0 ? client : owners->holder;
		if (owners->greatest == NO_NUMBER ||
		    told->result > object_told(owners->object, owners->greatest)->result)
			owners->greatest = call;
	}
	if (violated)
		opinion_refute(owners->room, owners->opinion, suspects, 2);
}

void engine_owners(struct room *room, const struct object *object, struct opinion *opinion)
{
	for (uint32_t i = 0; i < object->count; i++)
		if (!object_told(object, i)->value)
			return; /* Any client may have invoked it. */
	struct owners owners = {.room = room,
				.object = object,
				.opinion = opinion,
				.holds = room_zeroed(room, object->count, sizeof(*owners.holds)),
				.holder = NO_NUMBER,
				.greatest = NO_NUMBER};

	opinion->engine = ENGINE_OWNERS;
	numbering_begin(&owners.clients, room);
	for (uint32_t time = 0; time < object->event_count && opinion->legality != ILLEGAL;
	     time++) {
		const uint32_t call = object->events[time] >> 1;

		if (!call_returned(&object->calls[call]) || object_told(object, call)->matched)
			take_event(&owners, call, object->events[time] & 1);
	}
}
