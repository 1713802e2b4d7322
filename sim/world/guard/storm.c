/*
 * Storms: messages and timers that beget more of themselves, until a run does nothing else.
 *
 * A protocol may be as busy as its clients and the time that passes make it. Each of its processes
 * earns a hundred thousand events a second, and some for every request; what it
 * does not need is kept for a burst, up to a bound. Who spends more than that lives on its own
 * echo, and so does who has more messages under way than could be of any use.
 *
 * The loop asks only when so many events have passed, or so much memory was taken: who is calm pays
 * for none of this.
 */
#include "sim/world/guard/storm.h"

#include <inttypes.h>

#include "sim/base/compare.h"
#include "sim/world/guard/internal.h"
#include "sim/world/guard/multiplication.h"

enum {
	LOOK_EVENTS = 1 << 18, /* from one look to the next ... */
	LOOK_BYTES = 64 << 20, /* ... or so much more memory */
	EVENTS_A_REQUEST = 16, /* that each process may make of it ... */
	LATE_MAX = 1 << 24,    /* ... and how many of these may still be to come */
	EVENT_NS = 10000,
	TYPES = MESSAGE_TYPES_MAX + MESSAGE_CALL + 1, /* of messages, and of timers */
};

/* The clock counts as stopped if it stands still from this event to the event limit. */
static uint64_t near_limit_events(const struct world *world)
{
	enum { MARGIN = 1000 };
	uint64_t most = world->setup->max_events;

	return most - (most / 2 < MARGIN ? most / 2 : MARGIN);
}

/* Slow nodes are checked after about one CPU second, but not after fewer than 20,000 events. */
static uint64_t look_interval(const struct world *world)
{
	enum { LOOK_COST = 1000000000, LEAST = 20000 };
	uint64_t interval = LOOK_EVENTS;

	for (unsigned i = 0; i < world->setup->group_count; i++) {
		nanoseconds cost = world->setup->groups[i].protocol->event_cost;

		if (cost && (uint64_t)(LOOK_COST / cost) < interval)
			interval = (uint64_t)(LOOK_COST / cost);
	}
	return interval > LEAST ? interval : LEAST;
}

/* The event loop has one counter for storms, the event limit and the interrupt. */
static void schedule_look(struct world *world)
{
	uint64_t next = world->calm.storm_events, work = world_work(world);

	if (world->calm.near_limit < 0 && near_limit_events(world) < next)
		next = near_limit_events(world);
	if (world->interrupt_work) {
		uint64_t left = world->interrupt_work > work ? world->interrupt_work - work : 0;

		if (world->events + left < next)
			next = world->events + left;
	}
	world->calm.limits_events = next;
	world->calm.look_events = world->calm.multiplication ? world->events + 1 : next;
}

static void look_again(struct world *world)
{
	struct calm *calm = &world->calm;
	uint64_t next = world->events + look_interval(world), most = world->setup->max_events;

	calm->storm_events = next < most ? next : most;
	calm->look_used = world->arena.used + LOOK_BYTES;
	schedule_look(world);
}

void storm_begin(struct world *world)
{
	/* A multiplication takes several events. Only a limit above the default raises the budget.
	 */
	enum { EVENTS_EACH = 4, LIMIT_PER_BUDGET = 10000 };
	const int64_t budget = greater((int64_t)look_interval(world) / EVENTS_EACH,
				       (int64_t)world->setup->max_events / LIMIT_PER_BUDGET);

	world->calm = (struct calm){.saved = BURST_MAX, .near_limit = -1};
	if (look_interval(world) < LOOK_EVENTS && !world->setup->awaits_storm)
		world->calm.multiplication = multiplication_new(world, (uint64_t)budget);
	look_again(world);
}

/* ---- Of what it consists --------------------------------------------------------------------- */

struct tally {
	uint32_t messages[PROCESSES_MAX][TYPES], timers[PROCESSES_MAX][TYPES];
};

/* Takes the most frequent thing out of the tally, and says it: "96 Gossip of n3". Returns whose it
 * is; NO_PROCESS: nothing is left. */
static process_id take_most(const struct world *world, struct tally *tally, char *text, size_t size)
{
	uint32_t *most = NULL;
	process_id who = NO_PROCESS;
	const char *what = NULL;
	char name[8];

	for (unsigned id = 0; id < world->process_count; id++) {
		const struct protocol *protocol = world->processes[id].protocol;

		for (unsigned type = 0; type < TYPES; type++) {
			if (tally->messages[id][type] > (most ? *most : 0)) {
				most = &tally->messages[id][type];
				who = (process_id)id;
				what = message_sort_name(protocol, type);
			}
			if (tally->timers[id][type] > (most ? *most : 0)) {
				most = &tally->timers[id][type];
				who = (process_id)id;
				what = protocol->timers[type].name;
			}
		}
	}
	if (!most)
		return NO_PROCESS;
	snprintf(text, size, "%" PRIu32 " %.40s from %s", *most, what, endpoint_name(who, name));
	*most = 0;
	return who;
}

[[noreturn]] static void report_storm(struct world *world, process_id node, const char *what)
{
	if (world->above->observer)
		world->above->observer->stormed(world, node, what);
	longjmp(world->outside->escape, RAN_FAILED);
}

[[noreturn]] static void convict(struct world *world, struct tally *tally, const char *how)
{
	char what[STORM_TEXT_MAX], first[64] = "nothing", second[64];
	process_id who = take_most(world, tally, first, sizeof(first));
	bool more = take_most(world, tally, second, sizeof(second)) != NO_PROCESS;

	snprintf(what, sizeof(what), "caused an event storm: %s %s%s%s", how, first,
		 more ? " and " : "", more ? second : "");
	report_storm(world, who, what);
}

/* ---- A clock that stops ---------------------------------------------------------------------- */

static bool is_repetition(const struct trace_record *a, const struct trace_record *b)
{
	return a->kind == b->kind && a->from == b->from && a->to == b->to && a->type == b->type &&
	       (a->kind != TRACE_TIMER || a->detail == b->detail);
}

/* Writes "timer tick at n1" or "Ping n1 -> n2", and returns the length as snprintf() does. */
static int describe_record(const struct world *world, const struct trace_record *record, char *text,
			   size_t size)
{
	endpoint_t node = record->from < CLIENT_FIRST ? record->from : record->to;
	char from[8], to[8];

	if (record->kind != TRACE_TIMER && record->kind != TRACE_DELIVER &&
	    record->kind != TRACE_LOST && record->kind != TRACE_SYNC)
		return snprintf(text, size, "a step of a client or a fault");
	const struct protocol *protocol = world->processes[node].protocol;

	endpoint_name(record->from, from);
	if (record->kind == TRACE_TIMER)
		return snprintf(text, size, "timer %.40s at %s",
				protocol->timers[record->detail].name, from);
	if (record->kind == TRACE_SYNC)
		return snprintf(text, size, "sync at %s", from);
	return snprintf(text, size, "%.40s %s -> %s", message_sort_name(protocol, record->type),
			from, endpoint_name(record->to, to));
}

/* Counts the ring's events since a time. Each count is stored at the first of its repetitions.
 * Returns their sum. */
static unsigned count_repetitions(const struct world *world, nanoseconds since,
				  unsigned count[TRACE_RING])
{
	unsigned first = world->events < TRACE_RING ? 1 : 0;
	unsigned end = world->events < TRACE_RING ? (unsigned)world->events + 1 : TRACE_RING;
	unsigned sum = 0;

	for (unsigned i = first; i < end; i++) {
		unsigned like = first;

		while (!is_repetition(&world->ring[like], &world->ring[i]))
			like++;
		count[like] += world->ring[i].time >= since;
		sum += world->ring[i].time >= since;
	}
	return sum;
}

static unsigned most_frequent(const unsigned *count, unsigned size)
{
	unsigned most = 0;

	for (unsigned i = 1; i < size; i++)
		most = count[i] > count[most] ? i : most;
	return most;
}

/* Writes the time and as many of the most frequent recent events as fit. Returns the node of the
 * most frequent one, or NO_PROCESS. */
static process_id describe_loop(const struct world *world, char *text, size_t size)
{
	enum { SHOWN_MAX = 6 };
	unsigned count[TRACE_RING] = {0};
	process_id node = NO_PROCESS;
	char event[80];

	count_repetitions(world, world->now, count);
	size_t used = (size_t)snprintf(text, size,
				       "the clock stopped at %" PRId64 ".%03" PRId64
				       " s, and these events repeat",
				       world->now / 1000000000, world->now / 1000000 % 1000);

	for (unsigned shown = 0; shown < SHOWN_MAX; shown++) {
		const unsigned most = most_frequent(count, TRACE_RING);

		if (count[most] < (shown ? 2 : 1))
			break;
		const struct trace_record *record = &world->ring[most];

		if (used + 2 + (size_t)describe_record(world, record, event, sizeof(event)) >= size)
			break;
		used += (size_t)snprintf(text + used, size - used, "%s %s", shown ? "," : ":",
					 event);
		if (node == NO_PROCESS && record->kind != TRACE_FLOOR &&
		    record->from < CLIENT_FIRST)
			node = (process_id)record->from;
		count[most] = 0;
	}
	return node;
}

/* A slow node would need minutes to exceed the allowance for a burst. */
static void look_at_clock(struct world *world)
{
	uint64_t events = world->events - world->calm.events;
	char what[STORM_TEXT_MAX] = "caused an event storm: ";
	size_t used = strlen(what);

	if (world->now != world->calm.now || events < look_interval(world) ||
	    look_interval(world) == LOOK_EVENTS ||
	    events <= world->requests * world->process_count * EVENTS_A_REQUEST)
		return;
	if (world->calm.multiplication &&
	    multiplication_immediate_events(world->calm.multiplication) < look_interval(world))
		return;
	report_storm(world, describe_loop(world, what + used, sizeof(what) - used), what);
}

/* ---- Messages that repeat -------------------------------------------------------------------- */

static bool is_between_nodes(const struct trace_record *record)
{
	return record->kind == TRACE_DELIVER && record->type < MESSAGE_TYPES_MAX &&
	       record->from != record->to;
}

/* Returns the number of messages of a protocol's type that were sent on a link between nodes. */
static uint32_t sent_on_link(const struct world *world, unsigned from, unsigned to, unsigned type)
{
	assert(type < world->type_count);
	return world->ordinals[(from * world->process_count + to) * world->type_count + type];
}

static void describe_repetitions(const struct world *world, char *text, size_t size)
{
	enum { SHOWN_MAX = 4 };
	unsigned count[TRACE_RING] = {0};
	const unsigned recent = count_repetitions(world, 0, count);
	char event[80], total[32];

	for (unsigned shown = 0; shown < SHOWN_MAX; shown++) {
		const unsigned most = most_frequent(count, TRACE_RING);
		const struct trace_record *record = &world->ring[most];
		const size_t used = strlen(text);

		if (count[most] < 3)
			break;
		describe_record(world, record, event, sizeof(event));
		total[0] = '\0';
		if (is_between_nodes(record))
			snprintf(total, sizeof(total), ", %" PRIu32 " in the run",
				 sent_on_link(world, record->from, record->to, record->type));
		snprintf(text + used, size - used, "%s %s (%u%%%s%s)",
			 shown ? "," : "; these repeat:", event, count[most] * 100 / recent,
			 shown ? "" : " of the last events", total);
		count[most] = 0;
	}
}

void storm_describe_limit(const struct world *world, char *text, size_t size)
{
	enum { EVIDENCE_LEAST = 100 /* events at one instant */ };

	if (multiplication_describe(world, world->calm.multiplication, text, size)) {
		describe_repetitions(world, text, size);
		return;
	}
	if (world->calm.near_limit == world->now &&
	    world->events >= near_limit_events(world) + EVIDENCE_LEAST) {
		describe_loop(world, text, size);
		return;
	}
	if (world->events < world->setup->max_events)
		snprintf(text, size,
			 "a growing loop of identical messages would reach the limit 'events', so "
			 "the run ended after %" PRIu64 " events",
			 world->events);
	else
		snprintf(text, size, "the limit 'events' was reached");
	describe_repetitions(world, text, size);
}

/* Slow nodes need minutes to reach the limit. Meanwhile, the progress line names two types of
 * messages, if they account for 80% of all events. */
static void publish_repetitions(struct world *world)
{
	const struct group *group = &world->groups[0];
	struct whereabouts *here = world->outside->here;
	unsigned sent[MESSAGE_TYPES_MAX] = {0};
	const struct message_type *types = group->protocol->messages;

	for (unsigned type = 0; types && types[type].name; type++)
		for (unsigned link = 0; link < (unsigned)group->count * group->count; link++)
			sent[type] += sent_on_link(world, link / group->count, link % group->count,
						   type);
	const unsigned first = most_frequent(sent, MESSAGE_TYPES_MAX), most = sent[first];

	sent[first] = 0;
	const unsigned second = most_frequent(sent, MESSAGE_TYPES_MAX);

	here->repeating[0] = '\0';
	if (!types || !most || most + sent[second] < world->events / 5 * 4)
		return;
	const size_t used = (size_t)snprintf(here->repeating, sizeof(here->repeating), "%u %.19s",
					     most, types[first].name);

	if (sent[second])
		snprintf(here->repeating + used, sizeof(here->repeating) - used, ", %u %.19s",
			 sent[second], types[second].name);
}

/* ---- Events ---------------------------------------------------------------------------------- */

/* What was asked for may come late, and all at once: after a delay, or a pause of all. */
static int64_t most_saved(const struct world *world)
{
	uint64_t asked = world->requests * world->process_count * EVENTS_A_REQUEST;

	return BURST_MAX + (int64_t)(asked < LATE_MAX ? asked : LATE_MAX);
}

static void look_at_events(struct world *world)
{
	struct calm *calm = &world->calm;
	uint64_t requests = world->requests - calm->requests;
	int64_t each = (world->now - calm->now) / EVENT_NS + (int64_t)requests * EVENTS_A_REQUEST;
	struct tally tally = {0};
	char how[STORM_TEXT_MAX];

	calm->saved += each * world->process_count - (int64_t)(world->events - calm->events);
	if (calm->saved > most_saved(world))
		calm->saved = most_saved(world);
	calm->events = world->events;
	calm->requests = world->requests;
	calm->now = world->now;
	if (calm->saved >= 0)
		return;
	for (unsigned i = 0; i < TRACE_RING; i++) {
		const struct trace_record *record = &world->ring[i];

		if (record->kind == TRACE_TIMER)
			tally.timers[record->from][record->detail]++;
		else if (record->kind == TRACE_DELIVER && record->from < CLIENT_FIRST &&
			 record->to < CLIENT_FIRST)
			tally.messages[record->from][record->type]++;
	}
	snprintf(how, sizeof(how),
		 "%d more events than the elapsed time and the client requests allow; the last "
		 "%d events include",
		 BURST_MAX, TRACE_RING);
	convict(world, &tally, how);
}

/* ---- Messages under way ---------------------------------------------------------------------- */

static void look_at_messages(struct world *world)
{
	struct tally tally = {0};
	uint64_t count = 0, bytes = 0;
	char how[STORM_TEXT_MAX];

	for (uint32_t i = 0; i < queue_positions(&world->queue); i++) {
		uint32_t ref = queue_at(&world->queue, i).ref;
		const struct env_message *message = message_at(world, ref);

		if (ref % ARENA_ALIGN != ITEM_MESSAGE || message->kind != MESSAGE_PROTOCOL)
			continue;
		count++;
		bytes += message->allocated;
		tally.messages[message->from][message->type]++;
	}
	if (count <= FLIGHT_MAX && bytes <= FLIGHT_BYTES_MAX)
		return;
	snprintf(how, sizeof(how),
		 "%" PRIu64 " messages (%" PRIu64 " MB) are in flight at once, including", count,
		 bytes / 1000000);
	convict(world, &tally, how);
}

void storm_look(struct world *world)
{
	bool by_events = world->events >= world->calm.storm_events;
	bool by_memory = world->arena.used >= world->calm.look_used;

	if (world->calm.multiplication) {
		multiplication_check(world, world->calm.multiplication);
		world->calm.look_events = world->events + 1;
		if (world->events < world->calm.limits_events && !by_memory)
			return;
	}
	if (world->events >= world->setup->max_events)
		world_limit(world, "events");
	if (world->calm.near_limit < 0 && world->events >= near_limit_events(world)) {
		world->calm.near_limit = world->now;
		schedule_look(world);
	}
	if (by_events) {
		if (look_interval(world) < LOOK_EVENTS && !world_traits(world, 0)->own_transport)
			publish_repetitions(world);
		look_at_clock(world);
		look_at_events(world);
	}
	if (by_memory)
		look_at_messages(world);
	if (by_events || by_memory)
		look_again(world);
	if (world->interrupt_work && world_work(world) >= world->interrupt_work && !world->stop)
		world->stop = world->interrupted = true;
}

/* ---- Interrupts ------------------------------------------------------------------------------ */

void world_interrupt_at(struct world *world, uint64_t work)
{
	assert(!world->interrupted);
	world->interrupt_work = work;
	schedule_look(world);
}

bool world_take_interrupt(struct world *world)
{
	bool interrupted = world->interrupted;

	if (interrupted)
		world->stop = world->interrupted = false;
	world_interrupt_at(world, 0);
	return interrupted;
}

uint64_t world_cost(const struct world *world)
{
	enum { SCANNED_PER_EVENT = 32 };
	uint64_t cost = world_work(world) + world->scanned / SCANNED_PER_EVENT +
			world->counters.record_bytes / SNAPSHOT_BYTES_PER_EVENT;

	/* Evidence does not count, so that adding it to a protocol changes no run. */
	for (unsigned i = 0; i < OBSERVATION_COUNT; i++)
		cost += world->observed[i];
	for (unsigned i = SAW_FOLLOWER_MATCHED; observation_is_evidence(i); i++)
		cost -= world->observed[i];
	return cost;
}

void world_count_snapshot(struct world *world, size_t bytes)
{
	world->snapshot_bytes += bytes;
	schedule_look(world);
}
