/* See stepping.h. The event queue is empty between two steps. */
#include "sim/world/crash_points.h"
#include "sim/world/disk/internal.h"
#include "sim/world/network/internal.h"

#include "sim/world/stepping.h"

/* ---- Around a step --------------------------------------------------------------------------- */

static uint64_t ask(struct choice_source *source, address_t address, uint64_t bound)
{
	struct stepper *stepper = (struct stepper *)source;
	enum choice_kind kind = choice_kind_at(address);
	enum step_choice choice = STEP_CHOICE_RANDOM;

	if (bound == 0)
		return CHOICE_LEFT_TO_SEED; /* A duration, which no step waits for. */
	if (bound == 1)
		return 0;
	if (kind == CHOICE_CRASH && !blocking_is_crash_choice(address)) {
		assert(stepper->effects_kept < bound);
		return stepper->effects_kept;
	}
	if (kind == CHOICE_SURVIVORS || kind == CHOICE_TORN)
		choice = STEP_CHOICE_DISK;
	else if (kind == CHOICE_CRASH)
		choice = STEP_CHOICE_CRASH;
	else if (kind != CHOICE_RANDOM)
		return 0;
	uint32_t value = stepper->choose(stepper->context, choice, (uint32_t)bound);

	assert(value < bound);
	return value;
}

static struct stepper *stepper_of(const struct world *world)
{
	assert(world->outside->stepped);
	return (struct stepper *)world->choices.source;
}

void stepper_end_handler(struct world *world, struct process *process, uint32_t effects)
{
	struct stepper *stepper = stepper_of(world);
	uint32_t first = stepper->points.last + 1;

	stepper->points = (struct crash_points){first, first + effects,
						world->outside->way_out == KILLED};
	uint32_t point = stepper->interrupt(stepper->context, &stepper->points);

	assert(!point || point - first <= effects);
	stepper->effects_kept = point ? point - first : effects;
	process->crash_armed = point != 0;
}

uint32_t stepper_next_distinct_crash(const struct stepper *stepper, uint32_t point)
{
	uint32_t first = stepper->points.first;

	assert(point >= first);
	return first + effects_next_distinct_crash(stepper->world, point - first);
}

bool stepper_has_pending_output(const struct world *world, process_id node)
{
	return stepper_of(world)->first_local[node] || world->processes[node].held_first;
}

static void keep_message(struct stepper *stepper, ref_t ref)
{
	struct world *world = stepper->world;
	struct env_message *message = message_at(world, ref);
	ref_t *end = &stepper->first_sent;

	message->next = 0;
	if (message->from == message->to) {
		for (end = &stepper->first_local[message->to]; *end;)
			end = &message_at(world, *end)->next;
		*end = ref;
		return;
	}
	if (stepper->last_sent)
		end = &message_at(world, stepper->last_sent)->next;
	*end = stepper->last_sent = ref;
}

/* Empties the queue. Messages are kept in the order of sending, and a blocking fsync ends at once.
 * Timers and other fsyncs need no item, because the node's state shows them. */
static void collect(struct stepper *stepper)
{
	struct world *world = stepper->world;

	while (world->queue.count) {
		struct queue_item unblock = {0};

		while (world->queue.count) {
			struct queue_item item = queue_pop(&world->arena, &world->queue);

			if (item.ref % ARENA_ALIGN == ITEM_MESSAGE)
				keep_message(stepper, item.ref);
			if (item.ref % ARENA_ALIGN == ITEM_UNBLOCK &&
			    item.sequence > unblock.sequence)
				unblock = item;
		}
		if (!unblock.sequence)
			return;
		unblock.time = world->now;
		queue_insert(&world->arena, &world->queue, unblock);
		world_step(world);
	}
}

static void begin_step(struct stepper *stepper)
{
	struct world *world = stepper->world;

	assert(!world->queue.count);
	stepper->points.last = 0;
	world->now += STEP_TIME;
	for (unsigned id = 0; id < world->process_count; id++)
		world->processes[id].clock.true_at = world->now;
	if (stepper->fresh_memory)
		memset(world->arena.free, 0, sizeof(world->arena.free));
}

/* Makes the simulator handle one queue item. */
static void handle_item(struct stepper *stepper, uint32_t item)
{
	world_push(stepper->world, stepper->world->now, item);
	world_step(stepper->world);
	collect(stepper);
}

static bool all_have_booted(const struct world *world)
{
	for (unsigned id = 0; id < world->process_count; id++)
		if (!world->processes[id].boots)
			return false;
	return true;
}

struct stepper *stepper_begin(struct world *world)
{
	struct stepper *stepper = arena_bump(&world->arena, sizeof(*stepper));

	stepper->source.ask = ask;
	stepper->world = world;
	world->choices.source = &stepper->source;
	/* All code is guarded like a plug-in's. The guard clears the stack before each handler, so
	 * the padding of a node's structs does not depend on earlier steps. */
	world->outside->foreign = true;
	world->outside->effects_max = 0;
	world->outside->stepped = true;
	for (unsigned id = 0; id < world->process_count; id++) {
		assert(!world->processes[id].boots);
		world->processes[id].clock = (struct clock){0};
	}
	collect(stepper);
	return stepper;
}

void stepper_mark_tickets(struct stepper *stepper)
{
	for (unsigned id = 0; id < stepper->world->process_count; id++) {
		struct disk *disk = &stepper->world->processes[id].disk;

		assert(!disk->ticket);
		disk->ticket = disk->forced = disk->issued = TICKET_ORIGIN;
		disk->durable = disk->really = TICKET_ORIGIN;
	}
}

unsigned stepper_take_reads(struct stepper *stepper)
{
	struct outside *outside = stepper->world->outside;
	unsigned reads = (outside->clock_read ? STEPPER_READ_CLOCK : 0U) |
			 (outside->cluster_id_read ? STEPPER_READ_CLUSTER_ID : 0U) |
			 (outside->heal_read ? STEPPER_READ_HEAL : 0U);

	outside->clock_read = outside->cluster_id_read = outside->heal_read = false;
	return reads;
}

/* ---- Steps ----------------------------------------------------------------------------------- */

void stepper_act(struct stepper *stepper, void (*action)(struct world *, const void *),
		 const void *argument)
{
	struct world *world = stepper->world;

	begin_step(stepper);
	world->events++;
	action(world, argument);
	/* As in other runs, custom invariants first see the cluster after all nodes have booted. */
	if (world->checks_between_events && all_have_booted(world))
		world->above->observer->between_events(world);
	trace_between_events(world);
	collect(stepper);
}

static void boot(struct world *world, const void *node)
{
	world_restart(world, *(const process_id *)node);
}

bool stepper_boot(struct stepper *stepper, process_id node)
{
	if (world_process(stepper->world, node)->status != DOWN)
		return false;
	stepper->first_local[node] = 0;
	stepper_act(stepper, boot, &node);
	return true;
}

static void crash(struct world *world, const void *node)
{
	world_crash_now(world, *(const process_id *)node);
}

bool stepper_crash(struct stepper *stepper, process_id node)
{
	if (world_process(stepper->world, node)->status == DOWN)
		return false;
	stepper->first_local[node] = 0;
	stepper_act(stepper, crash, &node);
	return true;
}

bool stepper_sync(struct stepper *stepper, process_id node)
{
	const struct disk *disk = &world_process(stepper->world, node)->disk;

	if (!disk->syncing)
		return false;
	begin_step(stepper);
	handle_item(stepper, (disk->generation << 6 | node) << ITEM_BITS | ITEM_SYNC);
	return true;
}

static void deliver(struct stepper *stepper, struct env_message *message)
{
	message->cpu = CPU_SERVED;
	handle_item(stepper, arena_ref(&stepper->world->arena, message));
}

bool stepper_deliver_local(struct stepper *stepper, process_id node)
{
	if (!stepper->first_local[node])
		return false;
	struct env_message *message = message_at(stepper->world, stepper->first_local[node]);

	stepper->first_local[node] = message->next;
	begin_step(stepper);
	deliver(stepper, message);
	return true;
}

void stepper_deliver(struct stepper *stepper, const struct env_message *message)
{
	begin_step(stepper);
	deliver(stepper, message_copy(stepper->world, message));
}

struct env_message *stepper_next_sent(const struct stepper *stepper,
				      const struct env_message *message)
{
	ref_t next = message ? message->next : stepper->first_sent;

	return next ? message_at(stepper->world, next) : NULL;
}

/* ---- Timers ---------------------------------------------------------------------------------- */

/* A timer of the longest duration stands for "never". */
static bool can_fire(const struct timer *timer)
{
	return timer->armed && timer->least < DURATION_MAX;
}

static nanoseconds advance_of(const struct process *process, const struct timer *timer)
{
	nanoseconds patience = process->world->setup->groups[process->group].patience;

	return timer->least > patience ? timer->least : patience;
}

static bool is_listed_after(const struct stepper_timer *listed, const struct timer *timer)
{
	return listed->serial != timer->serial ? listed->serial > timer->serial
					       : listed->key > timer->key;
}

unsigned stepper_timers(const struct stepper *stepper, process_id node,
			struct stepper_timer timers[STEPPER_TIMERS_MAX])
{
	struct world *world = stepper->world;
	const struct process *process = world_process(world, node);
	const struct timer_type *types = process->protocol->timers;
	const struct timer *timer;
	unsigned count = 0;

	for (unsigned type = 0; types && types[type].name; type++) {
		unsigned first = count;

		for (ref_t ref = process->timers[type]; ref; ref = timer->next) {
			timer = arena_at(&world->arena, ref);
			if (!can_fire(timer))
				continue;
			if (count == STEPPER_TIMERS_MAX)
				world_limit(world, "armed timers of a node");
			unsigned at = count++;

			for (; at > first && is_listed_after(&timers[at - 1], timer); at--)
				timers[at] = timers[at - 1];
			timers[at] = (struct stepper_timer){timer->key, advance_of(process, timer),
							    type, timer->serial};
		}
	}
	return count;
}

bool stepper_fire(struct stepper *stepper, process_id node, unsigned type, uint64_t key)
{
	struct world *world = stepper->world;
	struct process *process = world_process(world, node);
	struct timer *timer;

	for (ref_t ref = process->timers[type]; ref; ref = timer->next) {
		timer = arena_at(&world->arena, ref);
		if (timer->key != key || !can_fire(timer) || process->status != UP)
			continue;
		if (process->clock.local_at > INT64_MAX / 2)
			world_limit(world, "clock");
		begin_step(stepper);
		process->clock.local_at += advance_of(process, timer);
		timer->deadline = process->clock.local_at;
		timer->drawn = true;
		timer->queued_sequence = world->sequence + 1;
		handle_item(stepper, ref | ITEM_TIMER);
		return true;
	}
	return false;
}

/* ---- Messages as bytes ----------------------------------------------------------------------- */

struct packed_message {
	uint32_t size, record_count;
	uint16_t from, to, count;
	uint8_t kind, type;
};

struct packed_record {
	uint64_t index, term, digest;
	uint32_t tag, size;
};

static size_t padded(size_t size)
{
	return (size + 7) / 8 * 8;
}

static void append_padded(struct text *out, const void *bytes, size_t size)
{
	text_append(out, bytes, size);
	text_append(out, &(uint64_t){0}, padded(size) - size);
}

void stepper_pack(struct world *world, const struct env_message *message, struct text *out)
{
	const ref_t *records = message->records ? arena_at(&world->arena, message->records)
						: message->record;
	const struct packed_message head = {message->size, message->record_count, message->from,
					    message->to,   message->count,        message->kind,
					    message->type};

	text_append(out, &head, sizeof(head));
	append_padded(out, message->body, message->size);
	for (uint32_t i = 0; i < message->record_count; i++) {
		const struct log_record *record = world_record(world, records[i]);
		const struct packed_record packed = {record->index, record->term, record->digest,
						     record->tag, record->size};

		text_append(out, &packed, sizeof(packed));
		append_padded(out, record->command, record->size);
	}
}

void stepper_deliver_packed(struct stepper *stepper, const char *bytes)
{
	struct world *world = stepper->world;
	struct packed_message head;
	struct packed_record packed;

	begin_step(stepper);
	memcpy(&head, bytes, sizeof(head));
	struct env_message *message = message_new(world, (enum message_kind)head.kind, head.from,
						  head.to, head.size);

	message->type = head.type;
	message->count = head.count;
	message->link = (uint32_t)(world_link(world, head.from, head.to) - world->links);
	memcpy(message->body, bytes + sizeof(head), head.size);
	bytes += sizeof(head) + padded(head.size);
	for (uint32_t i = 0; i < head.record_count; i++) {
		memcpy(&packed, bytes, sizeof(packed));
		struct log_record *record = record_new(world, packed.index, packed.term,
						       bytes + sizeof(packed), packed.size,
						       packed.digest);

		record->tag = packed.tag;
		message_attach(world, message, record);
		bytes += sizeof(packed) + padded(packed.size);
	}
	deliver(stepper, message);
}
