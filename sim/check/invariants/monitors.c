/*
 * See monitors.h. Events are queued while handlers run, and the monitors receive them between two
 * events of the simulator. A callback therefore never sees a node in the middle of a handler.
 */
#include "sim/check/invariants/monitors.h"

#include <inttypes.h>

#include "sim/check/invariants/internal.h"
#include "sim/world/reports.h"
#include "sim/world/state_digest.h"
#include "sim/world/trace/trace.h"
#include "sim/world/versions/versions.h"

static constexpr unsigned APPENDED_EVENT = INVARIANT_SAW + (unsigned)SAW_APPENDED;
static constexpr unsigned TRUNCATED_EVENT = INVARIANT_SAW + (unsigned)SAW_TRUNCATED;

struct custom_monitors {
	struct custom_monitor *first, **end;
	struct report *queue, **queue_end;
	uint64_t listeners[INVARIANT_TYPE_LIMIT]; /* The nodes whose events of a type are wanted. */
	uint64_t running;     /* The nodes that have booted and not crashed since. */
	uint64_t checked_at;  /* The event after which `check` was last called. */
	process_id restarted; /* The node that booted or crashed last since then, or NO_PROCESS. */
	bool polls;           /* Some monitor is checked after every event. */
	bool subscribed[MONITOR_EVENT_KINDS];
};

static struct custom_monitors *monitors_of(const struct world *world)
{
	return check_of(world)->custom;
}

/* ---- The queue ------------------------------------------------------------------------------- */

static void enqueue(struct world *world, struct report *report)
{
	struct custom_monitors *all = monitors_of(world);

	if (all->first->timeless) {
		enum { NODE_END = offsetof(struct invariant_event, node) + sizeof(process_id) };

		/* This also clears the padding, which a monitor may copy. */
		memset((char *)&report->event + NODE_END, 0,
		       offsetof(struct invariant_event, fields) - NODE_END);
	}
	report->next = NULL;
	*all->queue_end = report;
	all->queue_end = &report->next;
}

static struct invariant_event translate(const struct monitor_event *from)
{
	switch (from->kind) {
	case ON_BOOTED:
		return (struct invariant_event){.type = INVARIANT_NODE_BOOTED,
						.fields = {from->boot}};
	case ON_RECOVERED: return (struct invariant_event){.type = INVARIANT_NODE_CRASHED};
	case ON_APPLIED:
		return (struct invariant_event){.type = INVARIANT_NODE_APPLIED,
						.fields = {from->index, from->operation},
						.digest = from->digest};
	case ON_LOG_APPENDED:
		return (struct invariant_event){.type = APPENDED_EVENT,
						.fields = {from->record->index, from->record->term},
						.digest = from->record->digest};
	case ON_LOG_TRUNCATED:
		return (struct invariant_event){.type = TRUNCATED_EVENT, .fields = {from->index}};
	default: /* The third argument of SAW_APPENDED is an arena offset. */
		return (struct invariant_event){
			.type = INVARIANT_SAW + from->kind,
			.fields = {from->a, from->b, from->kind == SAW_APPENDED ? 0 : from->c},
			.digest = from->digest};
	}
}

static void on_simulator_event(struct world *world, void *unused, const struct monitor_event *from)
{
	struct custom_monitors *all = monitors_of(world);
	uint64_t node = UINT64_C(1) << from->node;

	(void)unused;
	if (from->kind == ON_BOOTED)
		all->running |= node;
	if (from->kind == ON_RECOVERED) {
		/* A failed write and a wipe are published in the same way. */
		if (!(all->running & node) || process_lives(world_process(world, from->node)))
			return;
		all->running &= ~node;
	}
	if (from->kind == ON_BOOTED || from->kind == ON_RECOVERED)
		all->restarted = from->node;
	struct invariant_event event = translate(from);

	event.node = from->node;
	event.number = world->events;
	event.time = world->now;
	if (all->listeners[event.type] & node)
		enqueue(world, report_new(world, &event));
}

/* ---- Callbacks ------------------------------------------------------------------------------- */

/* Counts the assertions of a call that is not a poll, and reports a false one. */
static void conclude(struct world *world, const struct custom_call *call, process_id node)
{
	struct custom_monitor *monitor = call->monitor;

	if (monitor->invariant->kind == INVARIANT_SOMETIMES) {
		check_count(world, monitor->checker, call->passed != 0);
		monitor->finished = call->passed != 0;
		return;
	}
	/* An INVARIANT_EVENTUALLY holds only by its `check`. */
	if (monitor->invariant->kind == INVARIANT_ALWAYS || call->passed < call->assertions)
		check_count(world, monitor->checker, call->assertions);
	if (call->passed == call->assertions)
		return;
	monitor->finished = true;
	custom_call_report(call, RULE_CUSTOM_ALWAYS, node, "");
}

static void deliver_queue(struct world *world)
{
	struct custom_monitors *all = monitors_of(world);
	struct custom_call call;

	while (all->queue) {
		struct report *report = all->queue;
		const struct invariant_event *event = &report->event;

		for (struct custom_monitor *each = all->first; each; each = each->next) {
			if (each->finished || !each->receives[event->type] ||
			    !(each->members >> event->node & 1))
				continue;
			custom_call_run(&call, world, each, event, all->running);
			conclude(world, &call, event->node);
		}
		all->queue = report->next;
		report_free(world, report);
	}
	all->queue_end = &all->queue;
}

/* Returns the monitored node that handled the last event, or NO_PROCESS. */
static process_id last_actor(const struct world *world, uint64_t members)
{
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];
	endpoint_t node = record->kind == TRACE_DELIVER ? record->to : record->from;

	if (record->event != (uint32_t)world->events || record->kind == TRACE_FLOOR)
		node = monitors_of(world)->restarted;
	return node < PROCESSES_MAX && members >> node & 1 ? (process_id)node : NO_PROCESS;
}

static never_inline void poll_monitors(struct world *world)
{
	struct custom_monitors *all = monitors_of(world);
	struct custom_call call;

	for (struct custom_monitor *each = all->first; each; each = each->next) {
		if (each->finished || !each->invariant->check ||
		    each->invariant->kind == INVARIANT_EVENTUALLY)
			continue;
		custom_call_run(&call, world, each, NULL, all->running);
		conclude(world, &call, last_actor(world, each->members));
	}
}

static void between_events(struct world *world)
{
	struct custom_monitors *all = monitors_of(world);

	if (all->queue)
		deliver_queue(world);
	uint64_t moment = world->events + world->counters.boots + world->counters.crashes;

	if (moment == all->checked_at)
		return;
	all->checked_at = moment;
	if (all->polls)
		poll_monitors(world);
	all->restarted = NO_PROCESS;
}

static bool is_pending(const struct custom_monitor *monitor)
{
	return monitor->invariant->kind == INVARIANT_EVENTUALLY && !monitor->finished &&
	       !monitor->passed;
}

struct checker_set custom_monitors_pending(const struct world *world)
{
	struct checker_set set = checker_set_empty();

	for (const struct custom_monitor *each = monitors_of(world)->first; each; each = each->next)
		if (is_pending(each))
			checker_set_add(&set, each->checker);
	return set;
}

bool custom_monitors_poll(struct world *world, uint64_t healed, nanoseconds waited)
{
	struct custom_monitors *all = monitors_of(world);
	char suffix[REASON_MAX];
	struct custom_call call;
	bool done = true;

	deliver_queue(world);
	for (struct custom_monitor *each = all->first; each; each = each->next) {
		if (!is_pending(each))
			continue;
		custom_call_run(&call, world, each, NULL, all->running & healed);
		each->passed = call.passed == call.assertions;
		if (each->passed || waited)
			check_count(world, each->checker, call.assertions);
		if (!each->passed && waited) {
			each->finished = true;
			snprintf(suffix, sizeof(suffix),
				 " (unresolved %" PRId64 " ms after the heal)", waited / 1000000);
			custom_call_report(&call, RULE_CUSTOM_EVENTUALLY, NO_PROCESS, suffix);
		}
		done &= each->passed || each->finished;
	}
	return done;
}

/* ---- Setup ----------------------------------------------------------------------------------- */

static void subscribe(struct world *world, unsigned kind)
{
	if (monitors_of(world)->subscribed[kind])
		return;
	struct monitor_handler *handlers = arena_bump(&world->arena, 2 * sizeof(*handlers));

	monitors_of(world)->subscribed[kind] = true;
	handlers[0] = (struct monitor_handler){kind, on_simulator_event};
	monitor_add(world, &(struct monitor){.handlers = handlers});
}

static void add_listeners(struct world *world, unsigned type, uint64_t nodes)
{
	monitors_of(world)->listeners[type] |= nodes;
	if (type >= INVARIANT_DELIVERED) {
		for (; nodes; nodes &= nodes - 1)
			world_process(world, (process_id)lowest_bit(nodes))->monitored_messages |=
				UINT64_C(1) << (type - INVARIANT_DELIVERED);
		return;
	}
	if (type >= INVARIANT_SAW)
		subscribe(world, type - INVARIANT_SAW);
	if (type == INVARIANT_NODE_APPLIED)
		subscribe(world, ON_APPLIED);
	if (type == APPENDED_EVENT)
		subscribe(world, ON_LOG_APPENDED);
	if (type == TRUNCATED_EVENT)
		subscribe(world, ON_LOG_TRUNCATED);
}

static void begin(struct world *world)
{
	struct check *check = check_of(world);
	struct custom_monitors *all = arena_bump(&world->arena, sizeof(*all));

	all->end = &all->first;
	all->queue_end = &all->queue;
	check->custom = all;
	check->custom_reported = enqueue;
	check->custom_between_events = between_events;
	subscribe(world, ON_BOOTED);
	subscribe(world, ON_RECOVERED);
}

/* Returns the group's monitor for an invariant: a new one, or the one of an earlier group. */
static struct custom_monitor *find_monitor(struct world *world, group_id group,
					   const struct invariant *invariant)
{
	struct custom_monitors *all = monitors_of(world);
	struct custom_monitor *monitor;

	for (monitor = all->first; monitor && invariant->across_groups; monitor = monitor->next)
		if (monitor->invariant == invariant &&
		    world->groups[monitor->group].protocol == world->groups[group].protocol)
			return monitor;
	monitor = arena_bump(&world->arena, sizeof(*monitor));
	monitor->invariant = invariant;
	monitor->checker = (enum judge)judge_named(invariant->name, strlen(invariant->name));
	assert(monitor->checker < JUDGES);
	monitor->group = group;
	monitor->state = invariant_guard_allocate(world, invariant->state_size);
	monitor->memory = invariant->state_size;
	*all->end = monitor;
	all->end = &monitor->next;
	return monitor;
}

static bool applies_to_base(const struct invariant *invariant, const struct group_setup *setup)
{
	for (uint64_t left = setup->versions->changed_events; left; left &= left - 1)
		if (invariants_receives(invariant, setup->protocol, lowest_bit(left)))
			return false;
	/* It would wait for the nodes that run the base: see custom_call_run(). */
	return invariant->kind != INVARIANT_EVENTUALLY || setup->traits.out_of_process;
}

void custom_monitors_add(struct world *world, group_id group, const struct invariant *invariants)
{
	const struct group_setup *setup = &world->setup->groups[group];

	for (const struct invariant *each = invariants; each && each->name; each++) {
		if (setup->versions && !applies_to_base(each, setup))
			continue;
		if (!monitors_of(world))
			begin(world);
		struct custom_monitor *monitor = find_monitor(world, group, each);

		/* An invariant that is only polled after the heal must not slow every event. */
		if (each->kind != INVARIANT_EVENTUALLY || each->on_event ||
		    world->groups[group].protocol->events)
			world->checks_between_events = true;
		monitors_of(world)->polls |= each->check && each->kind != INVARIANT_EVENTUALLY;
		monitor->members |= world_members(world, group) & ~world->faulty;
		for (unsigned type = 0; type < INVARIANT_TYPE_LIMIT; type++) {
			monitor->receives[type] = invariants_receives(
				each, world->groups[group].protocol, type);
			if (monitor->receives[type])
				add_listeners(world, type, monitor->members);
		}
	}
}

struct checker_set custom_monitors_checkers(const struct world *world)
{
	const struct custom_monitors *all = world->check ? monitors_of(world) : NULL;
	struct checker_set set = checker_set_empty();

	for (const struct custom_monitor *each = all ? all->first : NULL; each; each = each->next)
		checker_set_add(&set, each->checker);
	return set;
}

/* ---- Exploration ----------------------------------------------------------------------------- */

static struct custom_monitor *first_monitor(const struct world *world)
{
	return monitors_of(world) ? monitors_of(world)->first : NULL;
}

void custom_monitors_hide_time(struct world *world)
{
	for (struct custom_monitor *each = first_monitor(world); each; each = each->next)
		each->timeless = true;
}

bool custom_monitors_check_every_event(const struct world *world)
{
	for (const struct custom_monitor *each = first_monitor(world); each; each = each->next)
		if (each->invariant->check && each->invariant->kind != INVARIANT_EVENTUALLY)
			return true;
	return false;
}

uint64_t custom_monitors_observations(const struct world *world)
{
	uint64_t set = 0;

	for (unsigned what = 0; monitors_of(world) && what < OBSERVATION_COUNT; what++)
		set |= (uint64_t)(monitors_of(world)->listeners[INVARIANT_SAW + what] != 0) << what;
	return set;
}

bool custom_monitors_take_node_reads(struct world *world)
{
	bool read = false;

	for (struct custom_monitor *each = first_monitor(world); each; each = each->next) {
		read |= each->read_nodes;
		each->read_nodes = false;
	}
	return read;
}

/* Returns the entry with the lowest key above that of `previous`, which may be NULL. */
static const struct ref_map_entry *next_by_key(const struct ref_map *map,
					       const struct ref_map_entry *previous)
{
	const struct ref_map_entry *next = NULL;

	for (uint32_t i = 0; i < map->capacity; i++) {
		const struct ref_map_entry *entry = &map->entries[i];

		if (entry->value && (!previous || entry->key > previous->key) &&
		    (!next || entry->key < next->key))
			next = entry;
	}
	return next;
}

/* Stored events and records are blocks, because the monitor's state may point to them. */
static uint64_t monitor_digest(const struct world *world, const struct custom_monitor *monitor,
			       struct digester *digester)
{
	const struct ref_map_entry *at = NULL;
	uint64_t keys = monitor->firsts.count;

	digester_begin(digester);
	while ((at = next_by_key(&monitor->firsts, at))) {
		const struct report *report = arena_at(&world->arena, at->value);

		digester_declare_block(digester, report, sizeof(*report) + report->event.size);
	}
	while ((at = next_by_key(&monitor->records, at))) {
		const struct custom_record *record = arena_at(&world->arena, at->value);

		digester_declare_block(digester, record->memory, record->size);
	}
	while ((at = next_by_key(&monitor->firsts, at))) {
		keys = digest_mix(keys, at->key);
		digester_add(digester, (uintptr_t)arena_at(&world->arena, at->value));
	}
	while ((at = next_by_key(&monitor->records, at))) {
		const struct custom_record *record = arena_at(&world->arena, at->value);

		keys = digest_mix(keys, at->key);
		digester_add(digester, (uintptr_t)record->memory);
	}
	digester_add_memory(digester, monitor->state, monitor->invariant->state_size);
	return digest_mix(keys, digester_end(digester));
}

uint64_t custom_monitors_digest(const struct world *world, struct digester *digester)
{
	uint64_t digest = 0;

	assert(!monitors_of(world) || !monitors_of(world)->queue);
	for (const struct custom_monitor *each = first_monitor(world); each; each = each->next)
		digest = digest_mix(digest,
				    each->finished ? 0 : monitor_digest(world, each, digester));
	return digest;
}
