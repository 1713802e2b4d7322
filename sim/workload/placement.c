/*
 * The server at which a client starts each operation.
 *
 * A route remembers a server. By default, each client has its own route, so each client has to
 * discover a failure itself. With `workload.shared_routing`, a class of clients that are alike has
 * one route for each server, and its operations use them in turn. The routes converge on a leader
 * that redirects name, and balancer.c skips failed servers. The number of clients has no effect.
 *
 * With `workload.server`, a client ranks the servers: its named one first, and then the others by
 * round-trip time. It uses the first one that it is not avoiding. It avoids a server for a while
 * after that server has not responded, so a failed server does not take its clients down with it.
 * Only the silence of its current server counts. Otherwise a client whose detour to an avoided
 * leader takes longer than its timeout would avoid that leader for ever.
 */
#include "sim/workload/internal.h"

#include "sim/base/compare.h"

struct route_placement {
	uint64_t avoided;          /* The set of servers that have not responded. */
	nanoseconds avoided_until; /* The set is emptied at this time. */
	process_id home;           /* NO_PROCESS if it has to be selected again. */
};

void placement_begin(struct world *world)
{
	struct workload *w = workload(world);

	for (unsigned i = 0; i < w->setup.clients; i++)
		w->route_count = (uint32_t)greater(w->route_count,
						   placement_route(w, i, w->server_count - 1U) + 1);
	w->routes = world_take(world, w->route_count * sizeof(*w->routes));
	for (uint32_t i = 0; i < w->route_count; i++) {
		const process_id server = (process_id)(w->server_first + i % w->server_count);
		const bool serves = world->groups[w->setup.group].servers >> server & 1;

		w->routes[i] = w->setup.client_classes && serves ? server : NO_PROCESS;
	}
	if (placement_is_set(&w->setup.placement))
		w->placements = world_take(world, w->route_count * sizeof(*w->placements));
	placement_forget(world);
}

/* Routes are spread evenly over servers that are equally near. */
process_id placement_nearest(struct world *world, unsigned client, uint32_t route,
			     uint64_t candidates)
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
	for (unsigned skipped = route % count_bits(nearest); skipped; skipped--)
		nearest &= nearest - 1;
	return (process_id)lowest_bit(nearest);
}

process_id placement_server(struct world *world, unsigned client, uint32_t route)
{
	struct workload *w = workload(world);
	struct route_placement *state = &w->placements[route];
	const struct placement *placement = &w->setup.placement;
	uint64_t servers = world->groups[w->setup.group].servers & ~w->avoided;
	unsigned named = placement->of_client ? placement->of_client[client] : placement->server;

	if (state->avoided && (world->now >= state->avoided_until || !(servers & ~state->avoided)))
		*state = (struct route_placement){.home = NO_PROCESS};
	if (state->home == NO_PROCESS)
		state->home = named && !((state->avoided | w->avoided) >> (named - 1) & 1)
				      ? (process_id)(named - 1)
				      : placement_nearest(world, client, route,
							  servers & ~state->avoided);
	return state->home;
}

void placement_forget(struct world *world)
{
	struct workload *w = workload(world);

	for (uint32_t i = 0; w->placements && i < w->route_count; i++)
		w->placements[i].home = NO_PROCESS;
}

void placement_note_silence(struct world *world, const struct slot *slot)
{
	struct workload *w = workload(world);
	const uint32_t route = placement_route(w, slot->client, request_number(slot->id));

	assert(route < w->route_count);
	if (w->routes[route] == slot->server)
		w->routes[route] = NO_PROCESS;
	if (!w->placements || w->placements[route].home != slot->server)
		return;
	w->placements[route] = (struct route_placement){
		.avoided = w->placements[route].avoided | (uint64_t)1 << slot->server,
		.avoided_until = world->now + w->setup.avoidance,
		.home = NO_PROCESS};
}

void placement_note_response(struct world *world, unsigned client, request_id id, process_id server)
{
	struct workload *w = workload(world);
	struct route_placement *state =
		&w->placements[placement_route(w, client, request_number(id))];

	if (!(state->avoided >> server & 1))
		return;
	state->avoided &= ~((uint64_t)1 << server);
	state->home = NO_PROCESS;
}
