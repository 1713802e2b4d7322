/* See backlog.h. */
#include "sim/run/requests/backlog.h"

#include <limits.h>

#include "sim/base/compare.h"
#include "sim/run/context.h"
#include "sim/scenario/workload/clients.h"

enum {
	ARRIVAL_TIMES = 5,    /* The estimates for one request, whose delay is unknown. */
	COMPARISONS_MAX = 16, /* The drops of a run that are compared with accepted requests. */
	NEIGHBOURS = 256,     /* The records on each side of a drop that are examined. */
};

struct sent_request {
	const struct history_record *invocation; /* NULL for the request of a session. */
	request_id id;
	process_id server;
	nanoseconds sent;
	nanoseconds answered; /* Later responses do not show an earlier place in the queue. */
};

static nanoseconds round_trip(struct world *world, const struct sent_request *arrival)
{
	const nanoseconds usual = world_round_trip(
		world, (endpoint_t)(CLIENT_FIRST + request_client(arrival->id)), arrival->server);

	return world->delay_max && arrival->sent >= world->bounded_since
		       ? lesser(usual, 2 * world->delay_max)
		       : usual;
}

/* Counts the earlier requests that got a response later, up to `most`. A response that was already
 * on its way does not count. The history lacks the responses that came after a timeout. */
static unsigned count_pending(const struct backlog *backlog, const struct sent_request *arrival,
			      unsigned most)
{
	struct world *world = backlog->theatre->world;
	const nanoseconds returned = arrival->sent + round_trip(world, arrival);
	unsigned served = 0, slow = 0; /* The two sets overlap. */

	for (size_t i = arrival->invocation ? arrival->invocation->invocation
					    : history_count(world);
	     served < most && i < history_count(world) &&
	     history_at(world, i)->time <=
		     lesser(arrival->answered, arrival->sent + backlog->horizon);
	     i++) {
		const struct history_record *end = history_at(world, i);

		if (end->type != HISTORY_OK || end->time <= returned || end->id == arrival->id)
			continue;
		const struct history_record *start = history_at(world, end->invocation);

		/* Another node may respond for the server, as in chain replication. */
		served += start->time <= arrival->sent &&
			  (start->server == arrival->server || end->server == arrival->server);
	}
	for (uint32_t i = 0; served < most && slow < most && i < backlog->slow_count; i++) {
		const struct slow_request *other = requests_slow(world, i);

		slow += other->answered && other->server == arrival->server &&
			other->id != arrival->id && other->sent <= arrival->sent &&
			other->heard > returned && other->heard <= arrival->answered;
	}
	return served > slow ? served : slow;
}

/* Returns the largest backlog that the request may have met, up to `most`. */
static unsigned largest_backlog(const struct backlog *backlog, const struct slow_request *request,
				unsigned most)
{
	const struct scenario *scenario = backlog->theatre->scenario;
	const nanoseconds latest = scenario_client_round_trip(scenario) / 2 +
				   distribution_p99(&scenario->link.held_back);
	struct sent_request arrival = {
		.invocation = history_invocation(backlog->theatre->world, request->id),
		.id = request->id,
		.server = request->server,
		.answered = INT64_MAX};
	unsigned largest = 0;

	for (unsigned i = 0; i < ARRIVAL_TIMES && largest < most; i++) {
		arrival.sent = request->sent + latest * i / (ARRIVAL_TIMES - 1);
		largest = (unsigned)greater(largest, count_pending(backlog, &arrival, most));
	}
	return largest;
}

bool backlog_met(const struct backlog *backlog, const struct slow_request *request)
{
	return largest_backlog(backlog, request, BACKLOG_LEAST) >= BACKLOG_LEAST;
}

/* Returns whether the server accepted a request at a backlog of `size`, shortly before or after
 * `dropped`, and without a disturbance that could have delayed the others elsewhere. */
static bool has_accepted_at(const struct backlog *backlog, const struct history_record *dropped,
			    process_id server, unsigned size)
{
	struct world *world = backlog->theatre->world;

	for (size_t i = dropped->invocation > NEIGHBOURS ? dropped->invocation - NEIGHBOURS : 0;
	     i < history_count(world) && i < dropped->invocation + NEIGHBOURS; i++) {
		const struct history_record *end = history_at(world, i);

		if (end->type != HISTORY_OK)
			continue;
		const struct history_record *start = history_at(world, end->invocation);
		/* The requests of one burst may arrive in any order, so they do not count. */
		const struct sent_request arrival = {start, start->id, server, start->time - 1,
						     end->time};

		if (start->server == server && end->server == server && !start->retried &&
		    health_last_disturbance(backlog->theatre, end->time, false).until <=
			    greater(0, start->time - backlog->horizon) &&
		    count_pending(backlog, &arrival, size) >= size)
			return true;
	}
	return false;
}

bool backlog_explains_drop(struct backlog *backlog, const struct slow_request *request)
{
	const struct history_record *invocation = history_invocation(backlog->theatre->world,
								     request->id);

	if (!backlog_met(backlog, request))
		return false;
	if (!invocation || backlog->comparisons++ >= COMPARISONS_MAX)
		return true;
	return !has_accepted_at(backlog, invocation, request->server,
				largest_backlog(backlog, request, UINT_MAX) * 3 / 2);
}
