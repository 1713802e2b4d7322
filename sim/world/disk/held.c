/*
 * What waits for the disk: messages that may not leave, and promises that do not bind, before a
 * write is durable.
 *
 * Main invariant: a process's list is in order of ticket.
 *
 * A slow disk makes the list long, so it has two indexes. Each pending write points to its last
 * item. The promises about one subject (a term, slot or transaction) form a ring.
 */
#include "sim/world/disk/disk_writes.h"
#include "sim/world/disk/internal.h"
#include "sim/world/network/internal.h"
#include "sim/world/path/hooks.h"
#include "sim/world/reports.h"
#include "sim/world/trace/internal.h"

static struct held *held_at(const struct world *world, ref_t ref)
{
	return arena_at(&world->arena, ref);
}

static void index_promise(struct world *world, struct process *process, ref_t ref)
{
	struct held *held = held_at(world, ref);
	ref_t newest = ref_map_get(&process->held_by_subject, held->a);

	ref_map_put(&world->arena, &process->held_by_subject, held->a, ref);
	held->related = newest ? held_at(world, newest)->related : ref;
	if (newest)
		held_at(world, newest)->related = ref;
}

/* Takes constant time for the oldest promise of a subject. */
static void unindex_promise(struct world *world, struct process *process, const struct held *held)
{
	const ref_t ref = arena_ref(&world->arena, held);

	if (held->related == ref) {
		ref_map_remove(&process->held_by_subject, held->a);
		return;
	}
	ref_t newest = ref_map_get(&process->held_by_subject, held->a), previous = newest;

	while (held_at(world, previous)->related != ref)
		previous = held_at(world, previous)->related;
	held_at(world, previous)->related = held->related;
	if (ref == newest)
		ref_map_put(&world->arena, &process->held_by_subject, held->a, previous);
}

const struct held *held_next_about(const struct world *world, const struct process *process,
				   uint64_t subject, const struct held *previous)
{
	ref_t newest = process->held_first ? ref_map_get(&process->held_by_subject, subject) : 0;

	if (!newest || previous == held_at(world, newest))
		return NULL;
	return held_at(world, (previous ? previous : held_at(world, newest))->related);
}

static ref_t *last_held_of(struct disk *disk, ticket_t ticket)
{
	return &waiting_at(disk, (uint32_t)(ticket - disk->really - 1))->last_held;
}

/* Returns the link to the first item that waits for a later write than `after`. One must exist. */
static ref_t *link_after(const struct world *world, struct process *process, ticket_t after)
{
	struct disk *disk = &process->disk;
	ticket_t ticket = after < disk->ticket ? after : disk->ticket;
	ref_t start = 0;

	for (; !start && ticket > disk->durable; ticket--)
		start = *last_held_of(disk, ticket);
	ref_t *link = start ? &held_at(world, start)->next : &process->held_first;

	while (held_at(world, *link)->after <= after) /* Items that were held before their write. */
		link = &held_at(world, *link)->next;
	return link;
}

link_inline void held_add(struct world *world, struct process *process, const struct held *what)
{
	struct held *held = arena_take_part(&world->arena, sizeof(*held), 0);
	struct held *last = held_at(world, process->held_last);
	ref_t ref = arena_ref(&world->arena, held);

	assert(what->after > process->disk.durable);
	*held = *what;
	held->next = 0;
	if (held->message)
		PATH_NOTE(path_message_held, world, message_at(world, held->message));
	else if (held->what != SAW_APPENDED && held->what != HELD_REPORT)
		index_promise(world, process, ref);
	if (!process->held_first) {
		process->held_first = process->held_last = ref;
	} else if (last->after <= held->after) {
		last->next = ref;
		process->held_last = ref;
	} else {
		ref_t *link = link_after(world, process, held->after);

		held->next = *link;
		*link = ref;
	}
	if (held->after <= process->disk.ticket)
		*last_held_of(&process->disk, held->after) = ref;
}

/* The node may sync again before the message leaves, which would hide a premature promise. */
static void check_promise_now(struct world *world, struct process *process,
			      struct env_message *message)
{
	const struct observer *observer = world->above->observer;

	if (observer && message->needed > process->disk.durable && message->to != message->from)
		observer->left_early(world, process->id, message, message->needed);
	message->needed = 0;
}

link_inline void held_send(struct world *world, struct process *process,
			   struct env_message *message)
{
	if (process->status != PAUSED && process->blocked != BLOCKED_IN_SYNC) {
		network_send(world, message);
		return;
	}
	if (process->blocked == BLOCKED_IN_SYNC)
		check_promise_now(world, process, message);
	PATH_NOTE(path_message_held, world, message);
	ref_t ref = arena_ref(&world->arena, message);

	message->next = 0;
	if (process->released_first)
		message_at(world, process->released_last)->next = ref;
	else
		process->released_first = ref;
	process->released_last = ref;
}

static void release_observation(struct world *world, struct process *process,
				const struct held *held)
{
	caused_by(world, held->event);
	world->observed_in = held->event;
	if (unlikely(held->what == HELD_REPORT))
		report_deliver(world, (ref_t)held->c);
	else
		process_saw(world, process, held->what, held->a, held->b, held->c, held->digest);
	world->observed_in = 0;
}

link_inline void held_release(struct world *world, struct process *process, ticket_t durable)
{
	while (process->held_first) {
		struct held *held = arena_at(&world->arena, process->held_first);

		if (held->after > durable)
			break;
		process->held_first = held->next;
		if (held->message) {
			struct env_message *message = message_at(world, held->message);

			PATH_NOTE(path_message_released, world, process, message);
			held_send(world, process, message);
		} else {
			if (held->related)
				unindex_promise(world, process, held);
			if (!held->is_bound)
				release_observation(world, process, held);
		}
		arena_give(&world->arena, held, sizeof(*held));
	}
}

/* `from` is the write that failed and is undone. It is 0 for a crash, after which the pending
 * writes may or may not be on the disk. */
void held_drop(struct world *world, struct process *process, ticket_t from)
{
	const struct observer *observer = world->above->observer;
	ref_t *at = &process->held_first;

	process->held_last = 0;
	while (*at) {
		ref_t ref = *at;
		struct held *held = arena_at(&world->arena, ref);

		if (held->after < from) {
			process->held_last = ref;
			at = &held->next;
			continue;
		}
		*at = held->next;
		if (held->related)
			unindex_promise(world, process, held);
		if (held->message)
			message_free(world, message_at(world, held->message));
		else if (held->what == HELD_REPORT)
			report_free(world, arena_at(&world->arena, (ref_t)held->c));
		else if (observer && !held->is_bound && held->first >= from) /* Its writes are lost. */
			observer->withdrawn(world, process->id, held->what, held->a, held->b);
		if (!held->message && held->what == SAW_APPENDED)
			record_release(world, world_record(world, (ref_t)held->c));
		arena_give(&world->arena, held, sizeof(*held));
	}
}
