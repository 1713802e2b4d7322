/*
 * The server at which a client starts each operation, if the scenario sets `workload.server`.
 *
 * A client ranks the servers: its named one first, and then the others by round-trip time. It uses
 * the first one that it is not avoiding. It avoids a server for a while after that server has not
 * responded, so a failed server does not take its clients down with it. Only the silence of its
 * current server counts. Otherwise a client whose detour to an avoided leader takes longer than its
 * timeout would avoid that leader for ever.
 */
#include "sim/workload/internal.h"

enum { TIMEOUTS_AVOIDED = 4 };

struct client_placement {
	uint64_t avoided;          /* The set of servers that have not responded. */
	nanoseconds avoided_until; /* The set is emptied at this time. */
	process_id home;           /* NO_PROCESS if it has to be selected again. */
};

void placement_begin(struct world *world)
{
	struct workload *w = workload(world);

	if (!placement_is_set(&w->setup.placement))
		return;
	w->placements = world_take(world, w->setup.clients * sizeof(*w->placements));
	for (unsigned i = 0; i < w->setup.clients; i++)
		w->placements[i].home = NO_PROCESS;
}

/* Clients are spread evenly over servers that are equally near. */
static process_id nearest_server(struct world *world, unsigned client, uint64_t candidates)
{
	nanoseconds least = INT64_MAX;
	uint64_t nearest = 0;

	assert(candidates);
	for (uint64_t left = candidates; left; left &= left - 1) {
		nanoseconds time = world_round_trip(world, (endpoint_t)(CLIENT_FIRST + client),
						    (endpoint_t)lowest_bit(left));

		if (time < least)
			nearest = 0;
		if (time <= least) {
			least = time;
			nearest |= left & -left;
		}
	}
	for (unsigned skipped = client % count_bits(nearest); skipped; skipped--)
		nearest &= nearest - 1;
	return (process_id)lowest_bit(nearest);
}

process_id placement_server(struct world *world, unsigned client)
{
	struct workload *w = workload(world);
	struct client_placement *state = &w->placements[client];
	const struct placement *placement = &w->setup.placement;
	uint64_t servers = world->groups[w->setup.group].servers & ~w->avoided;
	unsigned named = placement->of_client ? placement->of_client[client] : placement->server;

	if (state->avoided && (world->now >= state->avoided_until || !(servers & ~state->avoided)))
		*state = (struct client_placement){.home = NO_PROCESS};
	if (state->home == NO_PROCESS)
		state->home = named && !((state->avoided | w->avoided) >> (named - 1) & 1)
				      ? (process_id)(named - 1)
				      : nearest_server(world, client, servers & ~state->avoided);
	return state->home;
}

void placement_forget(struct world *world, unsigned client)
{
	workload(world)->placements[client].home = NO_PROCESS;
}

void placement_note_silence(struct world *world, unsigned client, process_id server)
{
	struct workload *w = workload(world);

	if (!w->placements || w->placements[client].home != server)
		return;
	w->placements[client] = (struct client_placement){
		.avoided = w->placements[client].avoided | (uint64_t)1 << server,
		.avoided_until = world->now + TIMEOUTS_AVOIDED * w->setup.timeout,
		.home = NO_PROCESS};
}

void placement_note_response(struct world *world, unsigned client, process_id server)
{
	struct client_placement *state = &workload(world)->placements[client];

	if (!(state->avoided >> server & 1))
		return;
	state->avoided &= ~((uint64_t)1 << server);
	state->home = NO_PROCESS;
}
