/* Follows the requests of probes, and holds back the clients' retries. See tracking.h. */
#include "sim/workload/internal.h"

/* A cluster that keeps electing leaders gets no more than this many extra operations. */
enum { ELECTION_PROBES_MAX = 4 };

static unsigned capacity(const struct workload *w)
{
	return (w->setup.clients < PROBES_MAX ? w->setup.clients : PROBES_MAX) + 1;
}

uint64_t tracking_losses(const struct world *world)
{
	const struct counters *counters = &world->counters;

	return counters->lost + counters->dropped + counters->overflowed + counters->corrupted +
	       counters->altered + counters->inbox_dropped;
}

void tracking_begin(struct world *world, uint64_t available, bool quiet)
{
	struct workload *w = workload(world);
	struct tracking *tracking = &w->tracking;

	if (!tracking->operations)
		tracking->operations = world_take(world,
						  capacity(w) * sizeof(*tracking->operations));
	tracking_end_quiet(world);
	tracking->first = w->counts.invoked + 1;
	tracking->count = tracking->waiting = 0;
	tracking->available = available;
	tracking->quiet = quiet;
	tracking->losses = tracking_losses(world);
	tracking->elections = (uint32_t)world->elections;
}

void tracking_observe_responses(struct world *world, response_observer *observer)
{
	tracking_begin(world, 0, false);
	workload(world)->tracking.observer = observer;
}

void tracking_end_quiet(struct world *world)
{
	workload(world)->tracking.quiet = false;
	tracking_release_retries(world);
}

bool tracking_is_quiet(const struct world *world)
{
	return workload(world)->tracking.quiet;
}

const struct tracked_operation *tracking_operation(struct world *world, unsigned position)
{
	const struct tracking *tracking = &workload(world)->tracking;

	return position < tracking->count ? &tracking->operations[position] : NULL;
}

const struct tracked_operation *tracking_oldest_waiting(struct world *world)
{
	const struct tracking *tracking = &workload(world)->tracking;
	const struct tracked_operation *oldest = NULL;

	for (unsigned i = 0; i < tracking->count; i++) {
		const struct tracked_operation *tracked = &tracking->operations[i];

		if (tracked->waiting && (!oldest || tracked->sent < oldest->sent))
			oldest = tracked;
	}
	assert(!oldest == !tracking->waiting);
	return oldest;
}

bool tracking_lossless(const struct world *world)
{
	return tracking_losses(world) == workload(world)->tracking.losses;
}

bool tracking_same_leader(const struct world *world)
{
	return (uint32_t)world->elections == workload(world)->tracking.elections;
}

uint32_t tracking_elections_on_demand(const struct world *world)
{
	return workload(world)->tracking.elections_on_demand;
}

/* ---- Requests and responses ------------------------------------------------------------------ */

static struct tracked_operation *find(struct tracking *tracking, request_id id)
{
	uint64_t position = request_number(id) - tracking->first;

	return position < tracking->count ? &tracking->operations[position] : NULL;
}

static void set_waiting(struct tracking *tracking, struct tracked_operation *tracked, bool waiting)
{
	tracking->waiting -= tracked->waiting;
	tracking->waiting += waiting;
	tracked->waiting = waiting;
}

void tracking_note_invocation(struct world *world, const struct slot *slot)
{
	struct workload *w = workload(world);
	struct tracking *tracking = &w->tracking;

	if (tracking->count == capacity(w))
		return;
	assert(request_number(slot->id) == tracking->first + tracking->count);
	tracking->operations[tracking->count++] = (struct tracked_operation){
		.id = slot->id,
		.invoked = world->now,
		.key = slot->key,
		.operation = slot->operation,
		.server = slot->server,
		.entry = slot->server,
		.redirect = NO_PROCESS,
		.retriable = may_ask_again(w, slot)};
}

void tracking_note_request(struct world *world, const struct slot *slot, bool opens_session)
{
	struct tracking *tracking = &workload(world)->tracking;
	struct tracked_operation *tracked = find(tracking, slot->id);

	if (!tracked)
		return;
	if (slot->server != tracked->redirect)
		tracked->entry = slot->server;
	tracked->redirect = NO_PROCESS;
	tracked->sent = world->now;
	tracked->server = slot->server;
	tracked->servers |= (uint64_t)1 << slot->server;
	tracked->attempts++;
	tracked->opens_session = opens_session;
	set_waiting(tracking, tracked, tracking->available >> slot->server & 1);
}

static enum rejection rejection_of(const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;

	switch (message->kind) {
	case MESSAGE_BROKEN: return REJECTION_BROKEN;
	case MESSAGE_REFUSAL:
		return answer->whom == SESSION_OVER ? REJECTION_UNKNOWN : REJECTION_REFUSAL;
	case MESSAGE_REDIRECT:
		return answer->whom == message->from ? REJECTION_NOT_NOW : REJECTION_REDIRECT;
	default: return REJECTION_NONE;
	}
}

static void record_response(struct tracking *tracking, struct tracked_operation *tracked,
			    const struct env_message *message)
{
	const struct answer_body *answer = (const struct answer_body *)message->body;
	enum rejection rejection = rejection_of(message);
	process_id from = (process_id)message->from;

	/* A server may forward the request to a node that responds for it. */
	tracked->responders |= (uint64_t)1
			       << (tracked->servers >> from & 1 ? from : tracked->server);
	if (rejection && tracked->rejection <= REJECTION_REDIRECT) {
		tracked->rejection = rejection;
		tracked->rejected_by = from;
	}
	if (rejection == REJECTION_REDIRECT && answer->whom < PROCESSES_MAX)
		tracked->redirect = (process_id)answer->whom;
	else if (!rejection && tracked->opens_session)
		tracked->redirect =
			from; /* The operation goes to the node that opened the session. */
	set_waiting(tracking, tracked, false);
}

void tracking_note_response(struct world *world, unsigned client, const struct env_message *message)
{
	struct tracking *tracking = &workload(world)->tracking;
	const struct answer_body *answer = (const struct answer_body *)message->body;
	bool broken = message->kind == MESSAGE_BROKEN;

	if (tracking->observer)
		tracking->observer(world,
				   broken ? request_name(SESSION_NUMBER, client) : answer->id,
				   rejection_of(message));
	if (broken || request_number(answer->id) == SESSION_NUMBER) {
		for (unsigned i = 0; i < tracking->count; i++) {
			struct tracked_operation *tracked = &tracking->operations[i];

			if (request_client(tracked->id) == client &&
			    (broken ? tracked->server == message->from : tracked->opens_session))
				record_response(tracking, tracked, message);
		}
		return;
	}
	struct tracked_operation *tracked = find(tracking, answer->id);

	if (!tracked)
		return;
	tracked->succeeded |= message->kind == MESSAGE_ANSWER;
	record_response(tracking, tracked, message);
}

/* ---- Retries --------------------------------------------------------------------------------- */

bool tracking_holds_retry(struct world *world, const struct slot *slot)
{
	struct tracking *tracking = &workload(world)->tracking;

	if (!tracking->quiet || !tracking->waiting || (slot->not_now && find(tracking, slot->id)))
		return false;
	tracking->retries_held = true;
	requests_note_held_retry(world, slot->id);
	requests_note_held_retry(world, request_name(SESSION_NUMBER, slot->client));
	return true;
}

void tracking_release_retries(struct world *world)
{
	struct workload *w = workload(world);

	if (!w->tracking.retries_held || (w->tracking.quiet && w->tracking.waiting))
		return;
	w->tracking.retries_held = false;
	for (uint32_t at = w->oldest; at != NOBODY; at = slot_at(world, at)->newer) {
		const struct slot *slot = slot_at(world, at);

		if (!slot->asked_now && slot->asks_at <= world->now)
			ask_at(world, at, world->now);
	}
}

/* ---- Probes ---------------------------------------------------------------------------------- */

/* Prefers a key that the workload has not written, so that a probe cannot overwrite the evidence of
 * a lost write. */
static uint32_t probe_key(struct world *world)
{
	struct workload *w = workload(world);
	uint32_t key = 0, written = 0;

	if (w->tracking.key_chosen)
		return w->tracking.key;
	while (key + 1 < w->setup.keys && final_reads_next_written(world, &written) &&
	       written == key)
		written = ++key;
	w->tracking.key_chosen = true;
	return w->tracking.key = key;
}

struct invocation tracking_invocation(struct world *world, unsigned operation, process_id server)
{
	return (struct invocation){.kind = INVOKE_SINGLE,
				   .operation = operation,
				   .key = probe_key(world),
				   .server = server};
}

bool tracking_invoke(struct world *world, unsigned client, unsigned operation, process_id server)
{
	struct invocation invocation = tracking_invocation(world, operation, server);

	invocation.client = client;
	return workload_invoke(world, invocation);
}

void tracking_follow_elections(struct world *world, uint64_t available)
{
	workload(world)->tracking.electable = available;
}

void tracking_elected(struct world *world, process_id leader)
{
	if (!world->workload)
		return;
	struct tracking *tracking = &workload(world)->tracking;
	uint64_t holders = 0;

	for (unsigned i = 0; i < tracking->count; i++)
		if (tracking->operations[i].waiting)
			holders |= tracking->operations[i].servers;
	tracking->elections_on_demand += holders >> leader & 1;
	if (tracking->electable >> leader & 1)
		schedule(world, world->now + 1, DUE_ELECTION_PROBE, leader);
}

bool tracking_election_probe_due(struct world *world, process_id leader)
{
	struct workload *w = workload(world);
	uint64_t available = w->tracking.electable;
	uint64_t servers = available & world->groups[w->setup.group].servers;

	if (!servers)
		return false;
	tracking_begin(world, available, true);
	if (w->tracking.election_probes == ELECTION_PROBES_MAX)
		return false;
	unsigned client = w->tracking.election_probes++ % w->setup.clients;

	return tracking_invoke(world, client,
			       draw_operation(world, client, w->clients[client].begun + 1),
			       servers >> leader & 1 ? leader : (process_id)lowest_bit(servers));
}
