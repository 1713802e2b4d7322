/* See multiplication.h. */
#include "sim/world/guard/multiplication.h"

#include <inttypes.h>

#include "sim/base/cut.h"
#include "sim/world/kernel.h"
#include "sim/world/trace/decode.h"

/* A handler that sends more messages than a broadcast can have releases a backlog. */
enum { FAN_OUT_MAX = PROCESSES_MAX };

/* The deliveries to one node that have caused no message so far. The node may still respond to them
 * in a timer of the same instant, or after its sync. */
struct batch {
	uint64_t size;
	/* After the node's last event: */
	nanoseconds time;
	ticket_t durable;
	bool is_syncing;
};

struct multiplication {
	uint64_t budget;
	uint64_t inputs;            /* Those that nodes have sent in the whole run. */
	uint64_t balance;           /* Multiplications minus absorptions, but never below 0. */
	uint64_t sends;             /* Since the previous event. */
	uint64_t events, delivered; /* The totals after the previous event. */
	nanoseconds instant;        /* The time of the previous event. */
	uint64_t
		queued_until; /* The events up to this one may have been queued before `instant`. */
	bool is_request;      /* A client has caused `sends`. */
	bool exceeded;
	struct batch batches[PROCESSES_MAX];
};

struct multiplication *multiplication_new(struct world *world, uint64_t budget)
{
	struct multiplication *state = arena_bump(&world->arena, sizeof(*state));

	assert(budget > 0);
	*state = (struct multiplication){.budget = budget};
	return state;
}

void multiplication_note_send(const struct world *world, struct multiplication *state,
			      const struct env_message *message)
{
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];

	state->is_request |= record->kind == TRACE_DELIVER && record->from >= CLIENT_FIRST;
	state->sends += message->to < CLIENT_FIRST;
}

static uint64_t difference(uint64_t a, uint64_t b)
{
	return a > b ? a - b : 0;
}

/* Ends a batch, of which `responses` have caused a message. */
static void absorb(struct multiplication *state, struct batch *batch, uint64_t responses)
{
	state->balance = difference(state->balance, difference(batch->size, responses));
	batch->size = 0;
}

/* Counts an event of a node. Returns how many of its sends earlier messages may have caused. */
static uint64_t count_event(struct multiplication *state, const struct process *node,
			    bool is_delivery)
{
	struct batch *batch = &state->batches[node->id];
	const bool is_same_instant = node->world->now - batch->time <= 1;
	const bool has_synced = node->disk.durable != batch->durable;
	uint64_t caused = 0;

	if (!is_same_instant && !batch->is_syncing)
		absorb(state, batch, 0);
	if (is_delivery) {
		state->balance += state->sends > 1;
		batch->size += state->sends == 0;
		caused = FAN_OUT_MAX;
	} else if (is_same_instant || has_synced) {
		caused = batch->size * node->world->process_count;
		absorb(state, batch, state->sends);
	}
	*batch = (struct batch){batch->size, node->world->now, node->disk.durable,
				node->disk.syncing != 0};
	return caused;
}

/* Returns an upper bound of the messages that await their delivery. */
static uint64_t in_flight(const struct world *world)
{
	uint64_t count = world->queue.count;

	for (unsigned id = 0; id < world->process_count; id++)
		count += world->processes[id].cpu.queued;
	return count;
}

void multiplication_check(struct world *world, struct multiplication *state)
{
	/* If a send is lost, its record replaces that of the event, and has the node as `from`. */
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];
	const endpoint_t node = record->kind == TRACE_DELIVER ? record->to : record->from;
	uint64_t caused = 0;

	if (world->events == state->events)
		return;
	if (!state->is_request && record->kind != TRACE_FLOOR && record->from < CLIENT_FIRST &&
	    node < CLIENT_FIRST)
		caused = count_event(state, &world->processes[node],
				     world->counters.delivered != state->delivered);
	state->inputs += difference(state->sends, caused);
	if (world->now != state->instant)
		state->queued_until = world->events + world->queue.count;
	state->instant = world->now;
	state->sends = 0;
	state->is_request = false;
	state->events = world->events;
	state->delivered = world->counters.delivered;
	const uint64_t allowed = state->budget +
				 (state->inputs + world->requests) * world->process_count;

	state->exceeded = state->balance > allowed && in_flight(world) > allowed;
	if (state->exceeded)
		world_limit(world, "events");
}

uint64_t multiplication_immediate_events(const struct multiplication *state)
{
	return difference(state->events, state->queued_until);
}

/* Stores the name that most messages in the event queue have, apart from `other`, or "". */
static void most_common_name(const struct world *world, const char *other,
			     char name[DECODED_NAME_MAX])
{
	enum { NAMES_MAX = 16 };
	char names[NAMES_MAX][DECODED_NAME_MAX] = {""};
	uint32_t counts[NAMES_MAX] = {0};
	unsigned most = 0;

	for (uint32_t i = 0; i < queue_positions(&world->queue); i++) {
		const struct env_message *message = decode_queued_message(
			world, queue_at(&world->queue, i));
		struct decoded_message decoded;
		unsigned at = 0;

		if (!message || message->kind != MESSAGE_PROTOCOL)
			continue;
		decode_message(world, message, &decoded);
		while (at < NAMES_MAX && counts[at] &&
		       strncmp(names[at], decoded.name, DECODED_NAME_MAX - 1) != 0)
			at++;
		if (at == NAMES_MAX || strncmp(decoded.name, other, DECODED_NAME_MAX - 1) == 0)
			continue;
		cut_format(names[at], DECODED_NAME_MAX, "%s", decoded.name);
		if (++counts[at] > counts[most])
			most = at;
	}
	memcpy(name, names[most], DECODED_NAME_MAX);
}

bool multiplication_describe(const struct world *world, const struct multiplication *state,
			     char *text, size_t size)
{
	char first[DECODED_NAME_MAX], second[DECODED_NAME_MAX];

	if (!state || !state->exceeded)
		return false;
	most_common_name(world, "", first);
	most_common_name(world, first, second);
	cut_format(text, size,
		   "a loop of %s%s%s messages multiplies, so the run ended after %" PRIu64
		   " events",
		   first, second[0] ? " and " : "", second, world->events);
	return true;
}
