/*
 * What waits for the disk: messages that may not leave, and promises that do not bind, before a
 * write is durable.
 *
 * Main invariant: a process's list is in order of ticket.
 */
#include "sim/world/disk/internal.h"
#include "sim/world/network/internal.h"
#include "sim/world/path/hooks.h"
#include "sim/world/reports.h"
#include "sim/world/trace/internal.h"

link_inline void held_add(struct world *world, struct process *process, const struct held *what)
{
	struct held *held = arena_take_part(&world->arena, sizeof(*held), 0);
	ref_t ref = arena_ref(&world->arena, held);

	*held = *what;
	held->next = 0;
	if (held->message)
		PATH_NOTE(path_message_held, world, message_at(world, held->message));
	/* In order of ticket; nearly always the last. */
	struct held *last = arena_at(&world->arena, process->held_last);

	if (!process->held_first) {
		process->held_first = process->held_last = ref;
	} else if (last->after <= held->after) {
		last->next = ref;
		process->held_last = ref;
	} else {
		ref_t *at = &process->held_first;
		struct held *next;

		while (next = arena_at(&world->arena, *at), next->after <= held->after)
			at = &next->next;
		held->next = *at;
		*at = ref;
	}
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
		if (held->message)
			message_free(world, message_at(world, held->message));
		else if (held->what == HELD_REPORT)
			report_free(world, arena_at(&world->arena, (ref_t)held->c));
		else if (observer && held->first >= from) /* Its own handler's writes are lost. */
			observer->withdrawn(world, process->id, held->what, held->a, held->b);
		if (!held->message && held->what == SAW_APPENDED)
			record_release(world, world_record(world, (ref_t)held->c));
		arena_give(&world->arena, held, sizeof(*held));
	}
}
