/*
 * Passive health checks, shared by a class of alike clients.
 *
 * A server is suspected if it has left several requests unanswered, and has been silent for the
 * retry timeout. Any response clears the suspicion. Operations skip a suspected server, except for
 * one probe in each interval. The interval is longer for an operation that cannot be retried, so
 * retryable operations do the probing if there are any.
 *
 * After a new leader has acknowledged a write, one read of such a write starts at the previous
 * leader, as that of a client with an old connection would. A deposed leader must not serve it.
 *
 * A wrong suspicion cannot cause a liveness violation: clients follow every redirect, and the
 * balancer is not consulted after the workload has stopped.
 */
#include "sim/workload/balancer.h"

#include "sim/base/compare.h"

enum {
	UNANSWERED_TO_SUSPECT = 3, /* One or two are common on a lossy network. */
	SHORT_INTERVAL = 5,        /* Between probes, in retry timeouts. */
	LONG_INTERVAL = 20,
	/* A read goes to the previous leader only if this many retry timeouts fit its deadline. */
	RETRIES_FOR_DEPOSED = 4,
	RETRIES_IN_AVOIDANCE = 80, /* The ratio of their defaults. */
};

struct server_health {
	uint64_t unanswered;        /* The number of requests since its last response. */
	nanoseconds first, last;    /* The times of the first and the last of those. */
	nanoseconds declines_until; /* It has rejected a request, and gets no turn before this. */
	bool has_served;
	uint32_t named; /* 1 + the target of its last redirect, or 0. */
};

struct balancer {
	struct server_health *health; /* By process, up to the end of the clients' group. */
	process_id last_serving;      /* The sender of the last result, or NO_PROCESS. */
	process_id last_writer;       /* Likewise for the last write. */
	process_id deposed;           /* The previous `last_writer`, until a read goes there. */
	bool has_leader;              /* A redirect has named another server. */
};

static unsigned group_end(const struct workload *w)
{
	return (unsigned)w->group_first + w->group_count;
}

void balancer_begin(struct world *world)
{
	struct workload *w = workload(world);

	if (!w->setup.client_classes || !w->route_count)
		return;
	const unsigned classes = w->route_count / w->server_count;

	w->balancers = world_take(world, classes * sizeof(*w->balancers));
	for (unsigned i = 0; i < classes; i++) {
		w->balancers[i].health = world_take(world,
						    group_end(w) * sizeof(struct server_health));
		w->balancers[i].last_serving = NO_PROCESS;
		w->balancers[i].last_writer = w->balancers[i].deposed = NO_PROCESS;
	}
}

static struct balancer *balancer_of(const struct workload *w, unsigned client)
{
	assert(w->balancers && client < w->setup.clients);
	return &w->balancers[w->setup.client_classes[client]];
}

/* Clients that never retry use the default value. */
static nanoseconds retry_timeout(const struct workload *w)
{
	return w->least_patience != NEVER ? w->least_patience
					  : w->setup.avoidance / RETRIES_IN_AVOIDANCE;
}

static bool contains(uint64_t servers, process_id server)
{
	return server != NO_PROCESS && servers >> server & 1;
}

/* Sets of servers. Each is a subset of the previous one. */
struct candidates {
	uint64_t all;
	uint64_t usable; /* Healthy, or due for a probe by this operation. */
	uint64_t healthy;
};

static struct candidates candidates_for(const struct world *world, const struct slot *slot)
{
	const struct workload *w = workload(world);
	const struct balancer *balancer = balancer_of(w, slot->client);
	const nanoseconds wait = retry_timeout(w);
	const int interval = may_ask_again(w, slot) ? SHORT_INTERVAL : LONG_INTERVAL;
	const uint64_t all = world->groups[w->setup.group].servers & ~w->avoided;
	struct candidates servers = {all, all, all};

	for (uint64_t left = all; left; left &= left - 1) {
		const struct server_health *health = &balancer->health[lowest_bit(left)];

		if (health->unanswered < UNANSWERED_TO_SUSPECT || world->now - health->first < wait)
			continue;
		servers.healthy &= ~(left & -left);
		if ((world->now - health->last) / interval < wait)
			servers.usable &= ~(left & -left);
	}
	return servers;
}

process_id balancer_first_server(struct world *world, const struct slot *slot, process_id routed)
{
	const struct workload *w = workload(world);
	struct balancer *balancer = balancer_of(w, slot->client);
	const struct candidates servers = candidates_for(world, slot);
	const process_id deposed = balancer->deposed;
	const uint32_t route = placement_route(w, slot->client, request_number(slot->id));
	const process_id turn = (process_id)(w->server_first + route % w->server_count);

	/* A deposed leader is usually suspected, because it has ignored writes. */
	if (slot->reads_back && slot->reads && contains(servers.all, deposed) &&
	    w->least_patience <= w->setup.timeout / RETRIES_FOR_DEPOSED) {
		balancer->deposed = NO_PROCESS;
		return deposed;
	}
	/* Live coordinators are silent too while they wait for a failed participant. */
	if (!servers.usable)
		return contains(servers.all, balancer->last_serving) ? balancer->last_serving
								     : routed;
	if (w->placements)
		return contains(servers.all & ~servers.usable, routed)
			       ? placement_nearest(world, slot->client, route, servers.usable)
			       : routed;
	/* Without a leader, the servers take turns, so load returns to one that has recovered. */
	if (!balancer->has_leader && world->now >= balancer->health[turn].declines_until)
		return contains(servers.usable, turn)
			       ? turn
			       : random_server_of(world, slot, servers.usable);
	if (routed != NO_PROCESS && !contains(servers.all & ~servers.healthy, routed))
		return routed;
	return contains(servers.healthy, balancer->last_serving)
		       ? balancer->last_serving
		       : random_server_of(world, slot, servers.usable);
}

process_id balancer_retry_server(struct world *world, const struct slot *slot)
{
	const process_id serving = balancer_of(workload(world), slot->client)->last_serving;
	const struct candidates servers = candidates_for(world, slot);
	const uint64_t others = servers.usable & ~((uint64_t)1 << slot->server);

	if (contains(others & servers.healthy, serving))
		return serving;
	return others ? random_server_of(world, slot, others)
		      : any_server(world, slot, slot->server);
}

void balancer_note_request(struct world *world, const struct slot *slot)
{
	const struct workload *w = workload(world);

	if (slot->server >= group_end(w))
		return;
	struct server_health *health = &balancer_of(w, slot->client)->health[slot->server];

	if (!health->unanswered++)
		health->first = world->now;
	health->last = world->now;
}

void balancer_note_response(struct world *world, unsigned client, const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;
	const struct workload *w = workload(world);

	if (message->kind == MESSAGE_BROKEN || message->from >= group_end(w))
		return;
	struct balancer *balancer = balancer_of(w, client);
	struct server_health *health = &balancer->health[message->from];

	health->unanswered = 0;
	if (message->kind == MESSAGE_ANSWER) {
		balancer->last_serving = (process_id)message->from;
		health->has_served = true;
		health->declines_until = 0;
	} else if (message->kind == MESSAGE_REDIRECT) {
		health->named = answer->whom + 1;
		balancer->has_leader |= answer->whom != message->from &&
					answer->whom < group_end(w);
		if (balancer->last_serving == message->from)
			balancer->last_serving = NO_PROCESS;
		/* A server that has never served may be a follower that does not name its leader.
		 */
		health->declines_until =
			health->has_served
				? world->now + LONG_INTERVAL * lesser(retry_timeout(w),
								      DURATION_MAX / LONG_INTERVAL)
				: NEVER;
	}
}

process_id balancer_note_result(struct world *world, const struct slot *slot, process_id sender)
{
	const struct workload *w = workload(world);
	struct balancer *balancer = balancer_of(w, slot->client);

	if (!slot->reads && balancer->has_leader && sender != balancer->last_writer) {
		balancer->deposed = balancer->last_writer;
		balancer->last_writer = sender;
	}
	/* After a silence, the result may belong to an earlier attempt. */
	if (sender == slot->server || slot->silences || sender >= group_end(w) ||
	    slot->server >= group_end(w))
		return sender;
	balancer->health[slot->server].unanswered = 0;
	if (balancer->health[sender].named == slot->server + 1U)
		balancer->last_serving = slot->server;
	return balancer->last_serving;
}
