/*
 * Adds a step to the graph whenever a message, a timer, a sync or CPU work makes progress.
 *
 * A hook that may add steps ends with keep_room(). The frequent hooks are inlined into the
 * simulator, and leave unusual cases to other functions.
 */
#include "sim/base/compare.h"
#include "sim/world/path/hooks.h"
#include "sim/world/path/internal.h"

/* The progress of a message or a timer. A table by arena offset keeps it out of the arena. */
struct path_mark {
	alignas(32)
		path_step_id step; /* Its latest step. The alignment simplifies mark_offset(). */
	union {
		nanoseconds held_since;
		nanoseconds service; /* In a CPU queue: its own CPU time. */
	};
	uint8_t part; /* Of a message after it is sent: the part of the time since `step`. */
};
enum { BYTES_PER_MARK = 64 };
static_assert(sizeof(struct timer) >= BYTES_PER_MARK, "each timer has its own mark");
static_assert(sizeof(struct env_message) >= BYTES_PER_MARK, "each message has its own mark");

static always_inline size_t mark_offset(const struct world *world, const void *object)
{
	return arena_ref(&world->arena, object) / BYTES_PER_MARK * sizeof(struct path_mark);
}

/* Returns true if mark_of() need not grow its table, whose size is a multiple of a mark's. */
static always_inline bool has_mark(const struct world *world, const void *object)
{
	return mark_offset(world, object) < world->outside->paths->regions[PATH_MARKS].mapped;
}

static always_inline struct path_mark *mark_of(struct world *world, const void *object)
{
	struct region *marks = &world->outside->paths->regions[PATH_MARKS];

	if (unlikely(!has_mark(world, object)))
		region_grow(marks, mark_offset(world, object) + sizeof(struct path_mark));
	return (struct path_mark *)(marks->base + mark_offset(world, object));
}

static always_inline void keep_room(struct path_graph *graph)
{
	if (unlikely(graph->next >= graph->limit))
		path_make_room(graph);
}

/* Appends a step to the chain that ends in `*last`. The result is valid until keep_room(). */
static always_inline struct path_step *extend(struct path_graph *graph, path_step_id *last,
					      enum path_part part, endpoint_t endpoint,
					      nanoseconds end)
{
	const path_step_id id = graph->next, cause = *last;
	const uint32_t owner = likely(cause >= graph->base) ? path_stored_step(graph, cause)->owner
							    : 0;
	struct path_step *step = path_stored_step(graph, id);

	graph->next = id + 1;
	*last = id;
	step->end = end;
	step->cause = cause;
	step->owner = owner;
	step->endpoint = endpoint;
	step->part = (uint8_t)part;
	step->link = LINK_PLAIN;
	step->stage = STAGE_NONE;
	return step;
}

/* A discarded step precedes all open operations, so its time does not matter. */
static always_inline nanoseconds step_end(const struct path_graph *graph, path_step_id id)
{
	return id >= graph->base ? path_step_at(graph, id)->end : 0;
}

/* As extend(), but only if time passes. */
static always_inline void spend(struct path_graph *graph, path_step_id *last, enum path_part part,
				endpoint_t endpoint, nanoseconds end)
{
	if (end > step_end(graph, *last))
		extend(graph, last, part, endpoint, end);
}

static void spend_cpu(struct path_graph *graph, path_step_id *last, endpoint_t node,
		      nanoseconds duration, nanoseconds end)
{
	spend(graph, last, PATH_CPU_WAIT, node, end - duration);
	spend(graph, last, PATH_CPU, node, end);
}

static always_inline void set_stage(const struct path_graph *graph, struct path_step *step,
				    unsigned stage)
{
	step->stage = (uint8_t)stage;
	step->responses = graph->responses;
}

/* Marks a step as a whole fsync. */
static always_inline void count_fsync(const struct path_graph *graph, struct path_step *step)
{
	step->link = LINK_COUNTED;
	set_stage(graph, step, STAGE_FSYNC);
}

static always_inline void begin_event(struct world *world, path_step_id cause)
{
	world->outside->paths->current = cause;
	world->outside->paths->current_event = world->events;
	world->outside->paths->current_time = world->now;
}

static always_inline bool has_current_step(const struct world *world)
{
	const struct path_graph *graph = world->outside->paths;

	return graph->current_event == world->events && graph->current_time == world->now;
}

/* Returns the end of the current event's chain. A boot or a fault starts a new chain. */
static always_inline path_step_id *current_step(struct world *world, endpoint_t node)
{
	struct path_graph *graph = world->outside->paths;

	if (unlikely(!has_current_step(world))) {
		begin_event(world, 0);
		extend(graph, &graph->current, PATH_NODE_WAIT, node, world->now);
	}
	return &graph->current;
}

/* Makes the step with this ID an anchor of its owner. */
static always_inline void add_anchor(struct path_graph *graph, struct path_step *step,
				     path_step_id id)
{
	struct path_operation *owner = path_operation_of(graph, step->owner);

	if (!owner)
		return;
	step->earlier_anchor = owner->anchor;
	owner->anchor = id;
}

/* ---- Messages -------------------------------------------------------------------------------- */

link_inline void path_message_held(struct world *world, const struct env_message *message)
{
	if (message->sent == (uint32_t)world->events)
		*mark_of(world, message) = (struct path_mark){
			.step = *current_step(world, message->from), .held_since = world->now};
	keep_room(world->outside->paths);
}

/* A message has waited for a sync that was already running. If that sync has a write of the same
 * operation, then the write was critical, and not the message's handler. Returns true if so. */
static never_inline bool follow_own_write(struct path_graph *graph, path_step_id sync,
					  struct path_mark *mark)
{
	if (sync < graph->base || mark->step < graph->base)
		return false;
	const struct path_operation *owner = path_operation_of(
		graph, path_step_at(graph, mark->step)->owner);
	path_step_id write = owner ? path_own_write(graph, owner, path_step_at(graph, sync)) : 0;

	if (write)
		mark->step = write;
	return write != 0;
}

link_inline void path_message_released(struct world *world, const struct process *node,
				       const struct env_message *message)
{
	struct path_graph *graph = world->outside->paths;
	const struct path_disk *disk = &graph->disks[node->id];
	struct path_mark *mark = mark_of(world, message);

	if (disk->end < step_end(graph, mark->step))
		return; /* The handler's CPU work takes longer. */
	if (disk->start < mark->held_since && !follow_own_write(graph, disk->sync, mark)) {
		spend(graph, &mark->step, PATH_DISK_WAIT, node->id, disk->end);
	} else {
		spend(graph, &mark->step, PATH_DISK_WAIT, node->id, disk->start);
		count_fsync(graph, extend(graph, &mark->step, PATH_FSYNC, node->id, disk->end));
	}
	keep_room(graph);
}

/* Each attempt of a client starts a new chain. A request for a session has no owner. */
static void begin_attempt(struct world *world, const struct env_message *message,
			  struct path_mark *mark)
{
	struct path_graph *graph = world->outside->paths;
	const struct request_body *request = (const struct request_body *)message->body;
	const uint64_t number = request_number(request->id);
	struct path_operation *operation = path_operation_of(graph, number);

	if (operation)
		operation->is_read = request->kind == REQUEST_READ;
	mark->step = 0;
	struct path_step *step = extend(graph, &mark->step, PATH_CLIENT, message->from, world->now);

	step->link = LINK_REQUEST;
	step->owner = operation ? (uint32_t)number : 0;
}

/* An operation does not wait in a node that has redirected it. */
static void drop_anchor(struct path_graph *graph, const struct env_message *redirect)
{
	struct path_operation *operation = path_operation_of(
		graph, request_number(((const struct answer_body *)redirect->body)->id));

	if (operation && operation->anchor == graph->current && graph->current >= graph->base)
		operation->anchor = path_step_at(graph, graph->current)->earlier_anchor;
}

static never_inline void note_any_send(struct world *world, const struct env_message *message)
{
	struct path_graph *graph = world->outside->paths;
	struct path_mark *mark = mark_of(world, message);
	const endpoint_t from = message->from;
	const bool is_local = from == message->to &&
			      !world_traits(world, (process_id)from)->loopback_on_link;

	if (from >= CLIENT_FIRST)
		begin_attempt(world, message, mark);
	else if (message->sent == (uint32_t)world->events)
		mark->step = *current_step(world, from);
	else /* A fault has prolonged a blocking fsync, or has paused the node. */
		spend(graph, &mark->step,
		      world->processes[from].blocked ? PATH_FSYNC : PATH_NODE_WAIT, from,
		      world->now);
	if (message->kind == MESSAGE_REDIRECT)
		drop_anchor(graph, message);
	if (message->kind == MESSAGE_ANSWER || message->kind == MESSAGE_APPLIED)
		graph->responses++;
	mark->part = is_local ? PATH_NODE_WAIT : PATH_NETWORK;
	keep_room(graph);
}

/* Most messages go to another node at once, or at the end of a sync. They need no new step. */
link_inline void path_message_sent(struct world *world, const struct env_message *message)
{
	const struct path_graph *graph = world->outside->paths;

	if (message->kind != MESSAGE_PROTOCOL || message->from == message->to ||
	    !has_mark(world, message)) {
		note_any_send(world, message);
		return;
	}
	struct path_mark *mark = mark_of(world, message);
	const bool is_new = message->sent == (uint32_t)world->events;

	if (unlikely(is_new ? !has_current_step(world)
			    : step_end(graph, mark->step) < world->now)) {
		note_any_send(world, message);
		return;
	}
	if (is_new)
		mark->step = graph->current;
	mark->part = PATH_NETWORK;
}

never_inline void path_message_charged(struct world *world, const struct env_message *message,
				       nanoseconds duration)
{
	const struct cpu *cpu = &world->processes[message->from].cpu;

	if (cpu->sending_until > world->now)
		spend_cpu(world->outside->paths, &mark_of(world, message)->step, message->from,
			  duration, cpu->sending_until);
	keep_room(world->outside->paths);
}

never_inline void path_message_copied(struct world *world, const struct env_message *message,
				      const struct env_message *copy)
{
	*mark_of(world, copy) = *mark_of(world, message);
}

/* Ends the message's flight or its time in a queue, always with a new step at its receiver. */
static always_inline struct path_mark *reach_receiver(struct world *world,
						      const struct env_message *message)
{
	struct path_graph *graph = world->outside->paths;
	struct path_mark *mark = mark_of(world, message);

	if (mark->part == PATH_CPU)
		spend(graph, &mark->step, PATH_CPU_WAIT, message->to, world->now - mark->service);
	extend(graph, &mark->step, (enum path_part)mark->part, message->to, world->now)->link =
		mark->part == PATH_NETWORK ? LINK_COUNTED : LINK_PLAIN;
	return mark;
}

never_inline void path_message_queued(struct world *world, const struct env_message *message)
{
	struct path_mark *mark = reach_receiver(world, message);

	if (message->cpu == CPU_QUEUED)
		mark->part = PATH_CPU;
	else
		mark->part = world->processes[message->to].status == PAUSED ? PATH_NODE_WAIT
									    : PATH_DISK_WAIT;
	mark->service = 0;
	keep_room(world->outside->paths);
}

never_inline void path_message_scheduled(struct world *world, const struct env_message *message,
					 nanoseconds duration)
{
	mark_of(world, message)->service = duration;
}

/* A message between the layers of a machine names its receiver as its sender. */
static always_inline bool changes_node(const struct env_message *message)
{
	return message->from != message->to || message->kind == MESSAGE_PROPOSAL ||
	       message->kind == MESSAGE_APPLIED;
}

static never_inline void reach_client(struct world *world, const struct env_message *message)
{
	struct path_graph *graph = world->outside->paths;
	const struct answer_body *answer = (const struct answer_body *)message->body;

	if (message->kind == MESSAGE_ANSWER &&
	    path_operation_of(graph, request_number(answer->id))) {
		path_follow(graph, answer->id, message->from, world_tracing(world));
		graph->detail_event = world->events;
	}
	keep_room(graph);
}

/* Starts the event of a message whose last step is `step`, with this ID. */
static always_inline void begin_delivery(struct world *world, const struct env_message *message,
					 struct path_step *step, path_step_id id)
{
	struct path_graph *graph = world->outside->paths;

	begin_event(world, id);
	if (message->to >= CLIENT_FIRST) {
		reach_client(world, message);
		return;
	}
	if (changes_node(message))
		add_anchor(graph, step, id);
	set_stage(graph, step, STAGE_MESSAGE + message_sort(message));
	keep_room(graph);
}

static never_inline void note_any_delivery(struct world *world, const struct env_message *message)
{
	const path_step_id id = reach_receiver(world, message)->step;

	begin_delivery(world, message, path_step_at(world->outside->paths, id), id);
}

/* Most messages come straight from a link. */
link_inline void path_message_delivered(struct world *world, const struct env_message *message)
{
	if (unlikely(!has_mark(world, message) || mark_of(world, message)->part != PATH_NETWORK)) {
		note_any_delivery(world, message);
		return;
	}
	path_step_id id = mark_of(world, message)->step;
	struct path_step *step = extend(world->outside->paths, &id, PATH_NETWORK, message->to,
					world->now);

	step->link = LINK_COUNTED;
	begin_delivery(world, message, step, id);
}

/* ---- Timers and the CPU ---------------------------------------------------------------------- */

link_inline void path_timer_armed(struct world *world, const struct timer *timer)
{
	mark_of(world, timer)->step = *current_step(world, timer->process);
	keep_room(world->outside->paths);
}

never_inline void path_timer_fired(struct world *world, const struct timer *timer)
{
	struct path_graph *graph = world->outside->paths;
	const struct process *node = &world->processes[timer->process];
	nanoseconds due = clock_true(&node->clock, timer->deadline);

	begin_event(world, mark_of(world, timer)->step);
	due = lesser(greater(due, step_end(graph, graph->current)), world->now);
	struct path_step *step = extend(graph, &graph->current, PATH_TIMER, node->id, due);

	set_stage(graph, step, STAGE_TIMER);
	/* A request that rearms a periodic timer does not own all later heartbeats. */
	step->owner = 0;
	spend(graph, &graph->current,
	      node->blocked_until == world->now ? PATH_DISK_WAIT : PATH_NODE_WAIT, node->id,
	      world->now);
	keep_room(graph);
}

never_inline void path_cpu_charged(struct world *world, const struct process *node,
				   nanoseconds duration)
{
	spend_cpu(world->outside->paths, current_step(world, node->id), node->id, duration,
		  node->cpu.sending_until);
	keep_room(world->outside->paths);
}

/* ---- Locks ----------------------------------------------------------------------------------- */

never_inline void path_txn_observed(struct world *world, const struct process *node,
				    const struct effect *saw)
{
	struct path_graph *graph = world->outside->paths;

	if (saw->what == SAW_TXN_BEGUN) {
		struct path_operation *operation = path_operation_of(graph, request_number(saw->c));

		if (operation)
			operation->txn = saw->a;
	} else if (saw->what == SAW_UNLOCKED) {
		graph->unlock_event = world->events;
	} else if (saw->what == SAW_LOCKED && graph->unlock_event == world->events) {
		path_step_id *current = current_step(world, node->id);
		struct path_step *step = extend(graph, current, PATH_NODE_WAIT, node->id,
						greater(world->now, step_end(graph, *current)));

		step->link = LINK_HANDOVER;
		step->other = saw->b;
	}
	keep_room(graph);
}

/* ---- The disk -------------------------------------------------------------------------------- */

link_inline void path_write_issued(struct world *world, const struct process *node, ticket_t ticket)
{
	struct path_graph *graph = world->outside->paths;
	struct path_disk *disk = &graph->disks[node->id];
	path_step_id id = *current_step(world, node->id);
	const bool is_covered = ticket <= node->disk.durable ||
				ticket <= disk_last_syncing(&node->disk);
	const bool is_recorded = disk->last_write > id;

	if (ticket > node->disk.forced || is_covered || is_recorded) {
		keep_room(graph);
		return;
	}
	struct path_step *step = extend(graph, &id, PATH_DISK_WAIT, node->id,
					greater(world->now, step_end(graph, id)));

	step->link = LINK_WRITE;
	step->other = disk->last_write;
	step->searched = 0;
	add_anchor(graph, step, id);
	disk->last_write = id;
	if (!disk->first_write)
		disk->first_write = id;
	keep_room(graph);
}

/* Returns the record of the node's nth newest concurrent sync, counted from 1. */
static struct path_disk *concurrent_sync(struct world *world, const struct process *node,
					 uint32_t nth)
{
	size_t slot = (node->disk.syncs - nth) % node->disk_setup->concurrent_syncs;

	return path_element(world->outside->paths, PATH_SYNCS, slot * PROCESSES_MAX + node->id,
			    sizeof(struct path_disk));
}

link_inline void path_sync_started(struct world *world, const struct process *node)
{
	struct path_graph *graph = world->outside->paths;
	struct path_disk *disk = &graph->disks[node->id];
	path_step_id id = disk->last_write;
	struct path_step *step = extend(graph, &id, PATH_DISK_WAIT, node->id,
					greater(world->now, step_end(graph, id)));

	step->link = LINK_SYNC;
	step->other = disk->first_write;
	*disk = (struct path_disk){.sync = id, .start = world->now, .end = world->now};
	if (unlikely(node->disk_setup->concurrent_syncs > 1))
		*concurrent_sync(world, node, 1) = *disk;
	keep_room(graph);
}

never_inline void path_sync_blocks(struct world *world, const struct process *node)
{
	struct path_graph *graph = world->outside->paths;
	struct path_disk *disk = &graph->disks[node->id];

	disk->end = node->blocked_until;
	count_fsync(graph,
		    extend(graph, current_step(world, node->id), PATH_FSYNC, node->id, disk->end));
	disk->sync = graph->current;
	keep_room(graph);
	for (ref_t ref = node->released_first; ref; ref = message_at(world, ref)->next)
		path_message_released(world, node, message_at(world, ref));
}

link_inline void path_sync_ended(struct world *world, const struct process *node)
{
	struct path_graph *graph = world->outside->paths;
	struct path_disk *disk = &graph->disks[node->id];

	if (unlikely(node->disk.running_count)) {
		const struct path_disk *oldest = concurrent_sync(world, node,
								 node->disk.running_count);

		disk->sync = oldest->sync;
		disk->start = oldest->start;
	}
	disk->end = world->now;
	begin_event(world, disk->sync);
	struct path_step *step = extend(graph, &graph->current, PATH_FSYNC, node->id, world->now);

	if (node->disk.syncing) /* A blocking fsync was counted when it started. */
		count_fsync(graph, step);
	keep_room(graph);
}
