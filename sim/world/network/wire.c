/*
 * What a wire does to a message beside delaying, losing, doubling and holding it back: it takes its
 * time (bandwidth) and has room for so much that waits, it is out for a while and back again, it
 * drops what a fault names, and it corrupts.
 *
 * A message of s bytes occupies a wire of b bytes a second for s / b; those that come later wait
 * behind it, in order, and what would have to wait in more than the buffer holds is dropped. Of a
 * connection nothing is lost but what the buffer or a named drop kept out of it: an outage and a
 * checksum that does not fit cost time, as a loss does.
 *
 * Every accident has the address of its message, of a kind of its own, so that none shifts another.
 */
#include "sim/base/compare.h"
#include "sim/world/network/cost.h"
#include "sim/world/network/internal.h"
#include "sim/world/trace/internal.h"

#define SECOND ((nanoseconds)1000000000)

static struct wire *wire_of(const struct world *world, const struct link *link)
{
	return link->wire ? arena_at(&world->arena, link->wire) : NULL;
}

struct wire *world_wire(struct world *world, struct link *link)
{
	if (!link->wire) {
		link->wire = arena_ref(&world->arena, world_take(world, sizeof(struct wire)));
		wire_of(world, link)->buffer = link_setup(world, link)->buffer;
	}
	return wire_of(world, link);
}

probability_t *world_wire_drops(struct world *world, struct wire *wire)
{
	if (!wire->drops)
		wire->drops = arena_ref(&world->arena,
					world_take(world, MESSAGE_SORTS * sizeof(probability_t)));
	return arena_at(&world->arena, wire->drops);
}

/* No accident is left; its bandwidth is none. */
void wire_heal(struct world *world, struct wire *wire)
{
	wire->corrupt = wire->alter = 0;
	wire->stretch = 0;
	wire->held.chance = wire->replayed.chance = 0;
	wire->held.sorts = wire->replayed.sorts = 0;
	if (!wire->drops)
		return;
	arena_give(&world->arena, arena_at(&world->arena, wire->drops),
		   MESSAGE_SORTS * sizeof(probability_t));
	wire->drops = 0;
}

/* ---- Outages --------------------------------------------------------------------------------- */

/* In each stretch of time a coin says whether the wire is out (Gilbert's channel, "Capacity of a
 * burst-noise channel", 1960, in steps). One coin for both directions. Returns how long it still
 * is; 0: it is not. */
static nanoseconds outage(struct world *world, struct wire *wire, const struct env_message *message)
{
	uint64_t stretch = (uint64_t)(world->now / wire->stretch) + 1;
	bool ahead = message->from < message->to;
	address_t address = link_address(CHOICE_FLAKY, ahead ? message->from : message->to,
					 ahead ? message->to : message->from, 0, (uint32_t)stretch);

	if (stretch != wire->stretches) {
		wire->stretches = stretch;
		wire->out = choose_chance(&world->choices, address, PROBABILITY_ONE / 2);
	}
	return wire->out ? (nanoseconds)stretch * wire->stretch - world->now : 0;
}

/* ---- Bandwidth ------------------------------------------------------------------------------- */

/* From now until its last byte is on the way; -1: there is no room where it could wait. */
static nanoseconds queue_for(struct world *world, struct wire *wire, struct env_message *message)
{
	uint64_t bytes = cost_message_size(world, message);
	nanoseconds begins = wire->free > world->now ? wire->free : world->now;
	uint128_t waiting = (uint128_t)(begins - world->now) * wire->bandwidth / SECOND;

	if (waiting && waiting + bytes > wire->buffer)
		return -1;
	wire->free = begins + cost_transfer_time(bytes, wire->bandwidth);
	wire->pace = wire->bandwidth;
	message->at = wire->free;
	return wire->free - world->now;
}

/* ---- When links change ----------------------------------------------------------------------- */

/* When what was to be sent by then is, at the bandwidth of now. */
static nanoseconds rescaled(const struct world *world, const struct wire *wire, nanoseconds then)
{
	if (then <= world->now || wire->pace == wire->bandwidth)
		return then;
	if (!wire->bandwidth)
		return world->now;
	return world->now +
	       (nanoseconds)((uint128_t)(then - world->now) * wire->pace / wire->bandwidth);
}

/* When a message arrives that was due by then, on a link that has changed. Of a connection, asked
 * of those sent first before the others. */
static nanoseconds due_now(struct world *world, struct link *link, struct env_message *message,
			   nanoseconds due, bool mended)
{
	const struct wire *wire = wire_of(world, link);
	nanoseconds sent = wire ? rescaled(world, wire, message->at) : message->at;
	nanoseconds earliest = 0;

	if (wire && wire->charges_sender) { /* A faster link does not shorten the sender's queue. */
		const struct process *sender = &world->processes[message->from];
		nanoseconds left = sender->cpu.nic_sent;
		nanoseconds flight = link->slower + distribution_p99(&link_setup(world, link)->latency);

		if (wire->sender_sped_up && due > greater(left, message->at) + flight) {
			due = greater(left, message->at) + flight;
			/* A stopped node never sends the messages that waited for its CPU. */
			message->lost = sender->status == DOWN || sender->status == SILENT;
		}
		earliest = lesser(due, left + flight);
	}
	due = greater(due + sent - message->at, earliest);
	message->at = sent;
	if (!world->setup->connections)
		return due;
	/* Whatever it had to wait for is over: sent once more, it gets through. */
	nanoseconds soon = (sent > world->now ? sent : world->now) + link->slower +
			   distribution_p99(&world->setup->retransmit) +
			   distribution_p99(&link_setup(world, link)->latency);

	if (mended && due > soon)
		due = greater(soon, earliest);
	if (due < link->last)
		due = link->last;
	link->last = due;
	return due;
}

static bool has_changed(const struct world *world, const struct link *link)
{
	size_t index = (size_t)(link - world->links);

	return world->changed_links[index / 64] >> index % 64 & 1;
}

static bool is_on_changed_link(void *context, struct queue_item item)
{
	struct world *world = context;

	if (item.ref % ARENA_ALIGN != ITEM_MESSAGE)
		return false;
	const struct env_message *message = message_at(world, item.ref);

	if (message->kind == MESSAGE_BROKEN)
		return has_changed(world, world_link(world, message->from, message->to)) &&
		       world_link(world, message->to, message->from)->connecting;
	return !message->arrived && !message->lost &&
	       has_changed(world, &world->links[message->link]);
}

/* The report of a failed connection waits behind the peer's messages, and its recipient cannot send
 * until then. If those messages now arrive earlier, so does the report. */
static nanoseconds failure_due(struct world *world, const struct env_message *report,
			       nanoseconds due)
{
	nanoseconds last = world_link(world, report->from, report->to)->last;

	return last < world->now ? world->now : last < due ? last : due;
}

static void reschedule_messages(struct world *world, bool fault_ended)
{
	struct queue affected;

	world_count_scan(world, queue_size(&world->queue));
	queue_init(&world->arena, &affected);
	queue_extract(&world->arena, &world->queue, &affected,
		      (struct queue_filter){is_on_changed_link, world, 0, INT64_MAX});
	while (affected.count) { /* In their order, which a connection must keep. */
		struct queue_item item = queue_pop(&world->arena, &affected);
		struct env_message *message = message_at(world, item.ref);

		if (message->kind == MESSAGE_BROKEN)
			item.time = failure_due(world, message, item.time);
		else
			item.time = due_now(world, &world->links[message->link], message, item.time,
					    fault_ended);
		assert(item.time >= world->now);
		queue_insert(&world->arena, &world->queue, item);
	}
	queue_free(&world->arena, &affected);
}

void world_links_changed(struct world *world, bool mended)
{
	size_t nodes = world->process_count;
	size_t words = (nodes * (nodes + 2 * (size_t)world->client_count) + 63) / 64;
	/* Without connections, only a new speed affects the messages in flight. */
	bool affects_messages = world->setup->connections;

	for (size_t word = 0; word < words; word++) {
		for (uint64_t left = world->changed_links[word]; left; left &= left - 1) {
			struct link *link = &world->links[64 * word + lowest_bit(left)];
			const struct wire *wire = wire_of(world, link);

			link->last = 0;
			link->recovers = false;
			affects_messages |= wire && (wire->pace != wire->bandwidth || wire->sender_sped_up);
		}
	}
	if (affects_messages)
		reschedule_messages(world, mended);
	for (size_t word = 0; word < words; word++) {
		for (uint64_t *left = &world->changed_links[word]; *left; *left &= *left - 1) {
			struct link *link = &world->links[64 * word + lowest_bit(*left)];
			struct wire *wire = wire_of(world, link);

			if (!wire)
				continue;
			wire->free = rescaled(world, wire, wire->free);
			wire->pace = wire->bandwidth;
			wire->sender_sped_up = false;
			late_release(world, link, wire);
		}
	}
}

/* ---- A message ------------------------------------------------------------------------------- */

static bool dropped(const struct world *world, const struct wire *wire,
		    const struct env_message *message, address_t address)
{
	const probability_t *drops = arena_at(&world->arena, wire->drops);

	return accident(world, address, CHOICE_DROP, drops[message_sort(message)]);
}

/* The counter of what keeps a message out, for good; NULL: nothing does, but it waits so long. */
static uint64_t *kept_out(struct world *world, struct wire *wire, struct env_message *message,
			  address_t address, nanoseconds *waits)
{
	nanoseconds out = wire->stretch ? outage(world, wire, message) : 0;
	nanoseconds in_sender = wire->charges_sender ? cpu_send(world, message) : 0;

	if (wire->drops && dropped(world, wire, message, address))
		return &world->counters.dropped;
	if (out && !world->setup->connections)
		return &world->counters.lost;
	if (wire->bandwidth)
		*waits = queue_for(world, wire, message);
	if (*waits < 0)
		return &world->counters.overflowed;
	*waits = greater(*waits, in_sender) + out;
	return NULL;
}

bool wire_take(struct world *world, struct link *link, struct env_message *message,
	       address_t address, nanoseconds *waits)
{
	struct wire *wire = wire_of(world, link);
	uint64_t *counter;

	*waits = 0;
	counter = wire ? kept_out(world, wire, message, address, waits) : NULL;
	if (counter) {
		network_lose(world, link, message, TRACE_LOST, counter);
		return false;
	}
	if (!world->setup->connections &&
	    accident(world, address, CHOICE_CORRUPT, wire ? wire->corrupt : 0)) {
		network_lose(world, link, message, TRACE_CORRUPT, &world->counters.corrupted);
		return false;
	}
	if (message->kind == MESSAGE_PROTOCOL &&
	    accident(world, address, CHOICE_ALTER, wire ? wire->alter : 0) &&
	    message_alter(world, message, of_kind(address, CHOICE_FALSEHOOD))) {
		world->counters.altered++;
		harm_note(world, &world->groups[message->group].altered);
		trace_message(world, TRACE_ALTERED, message);
	}
	return true;
}

nanoseconds wire_corruption_timeout(struct world *world, const struct link *link, address_t address)
{
	const struct wire *wire = wire_of(world, link);

	if (!accident(world, address, CHOICE_CORRUPT, wire ? wire->corrupt : 0))
		return 0;
	world->counters.corrupted++;
	return choose_duration(&world->choices, of_kind(address, CHOICE_CORRUPT) | SECOND_DURATION,
			       &world->setup->retransmit);
}
