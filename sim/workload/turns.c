/*
 * The order in which the clients take the arrivals of an open loop. Each client has one turn in
 * every round. With `workload.shuffle`, the order starts as a random permutation, so that clients
 * with consecutive names do not get their load at the same time.
 *
 * Neighbours then swap places at random, because a fixed order of a few clients would bias a whole
 * run. A new permutation for each round would be simpler, but could give a client two turns in a
 * row. With swaps, the turns of each of N clients are at least N - 1 arrivals apart.
 */
#include "sim/workload/internal.h"

struct turn {
	uint16_t initial, current; /* The client at this position, at the start and now. */
	uint16_t rank;             /* The initial position of the client with this index. */
};

/* The types of CHOICE_ARRIVAL's addresses. Type 0 is the time between arrivals. */
enum turn_choice { TURN_PERMUTE = 1, TURN_SWAP };

static uint32_t choose_turn(struct world *world, enum turn_choice type, uint32_t ordinal,
			    uint32_t bound)
{
	struct pcg32 pcg = choice_pcg(&world->choices,
				      choice_address(CHOICE_ARRIVAL, 0, 0, type, ordinal));

	return pcg32_below(&pcg, bound);
}

void turns_begin(struct world *world)
{
	struct workload *w = workload(world);

	if (!w->setup.shuffle)
		return;
	w->turns = world_take(world, w->setup.clients * sizeof(*w->turns));
	for (unsigned i = 0; i < w->setup.clients; i++) {
		const uint32_t other = choose_turn(world, TURN_PERMUTE, i, i + 1);

		w->turns[i].initial = w->turns[other].initial;
		w->turns[other].initial = (uint16_t)i;
	}
	for (unsigned i = 0; i < w->setup.clients; i++) {
		w->turns[i].current = w->turns[i].initial;
		w->turns[w->turns[i].initial].rank = (uint16_t)i;
	}
}

uint32_t turns_next(struct world *world)
{
	struct workload *w = workload(world);
	const uint32_t position = (uint32_t)(w->arrivals % w->setup.clients);

	if (!w->turns)
		return position;
	struct turn *turn = &w->turns[position];

	if (position + 1 < w->setup.clients &&
	    choose_turn(world, TURN_SWAP, (uint32_t)w->arrivals, 2)) {
		const uint16_t postponed = turn[0].current;

		turn[0].current = turn[1].current;
		turn[1].current = postponed;
	}
	return turn->current;
}

unsigned turns_client(const struct workload *w, unsigned rank)
{
	assert(rank < w->setup.clients);
	return w->turns ? w->turns[rank].initial : rank;
}

unsigned turns_rank(const struct workload *w, unsigned client)
{
	assert(!w->turns || client < w->setup.clients);
	return w->turns ? w->turns[client].rank : client;
}

bool turns_find_idle(const struct workload *w, process_id server, uint32_t *client)
{
	const unsigned first = turns_rank(w, *client);

	for (unsigned i = 0; i < w->setup.clients; i++) {
		const unsigned other = turns_client(w, (first + i) % w->setup.clients);

		if (!w->clients[other].open &&
		    (server == NO_PROCESS || server == w->server_first + other % w->server_count)) {
			*client = other;
			return true;
		}
	}
	return false;
}
