/* See message_loop.h. */
#include "sim/run/message_loop.h"

#include <assert.h>

#include "sim/run/context.h"
#include "sim/scenario/cost.h"
#include "sim/world/trace/decode.h"

enum { LOOP_PERIODS = 3, LOOP_MESSAGES_LEAST = 2000, LOOP_COPIES_LEAST = 100 };

static void count_message(void *context, const struct env_message *message)
{
	struct message_loop *loop = context;

	if (message->kind != MESSAGE_PROTOCOL)
		return;
	const uint64_t words[] = {command_digest(message->body, message->size),
				  message->records_digest, message->from, message->to,
				  message->type};
	const uint64_t digest = command_digest(words, sizeof(words));
	uint32_t *slot = &loop->digests[digest % MESSAGE_LOOP_SLOTS];

	loop->messages++;
	loop->distinct += *slot != digest >> 32;
	*slot = (uint32_t)(digest >> 32);
}

/* Returns true if the limit is reached within `periods`, of which each has `growth` more events
 * than the one before. The last period had `events`. */
static bool will_reach_limit(const struct world *world, uint64_t events, uint64_t growth,
			     int64_t periods)
{
	uint64_t total = world->events;

	assert(growth > 0);
	for (; periods > 0 && total < world->setup->max_events; periods--) {
		events += growth;
		total += events;
	}
	return total >= world->setup->max_events;
}

static bool has_only_copies(const struct message_loop *loop)
{
	return loop->messages >= LOOP_MESSAGES_LEAST &&
	       loop->messages >= LOOP_COPIES_LEAST * loop->distinct;
}

/* Returns true if a node has waited during the whole period for a sync, or for a timer that may
 * fire within `left`. Either may end the loop. */
static bool awaits_other_input(const struct world *world, const struct process *node,
			       const struct message_loop *loop, nanoseconds left)
{
	const struct timer_type *types = node->protocol->timers;
	const struct timer *timer;

	for (unsigned type = 0; node->timers && types && types[type].name; type++)
		for (ref_t at = node->timers[type]; at; at = timer->next) {
			timer = arena_at(&world->arena, at);
			if (timer->armed && timer->armed_in <= loop->first_event &&
			    decode_timer_due(node, timer) - world->now <= left)
				return true;
		}
	return node->disk.syncing && node->disk.syncing_by <= loop->first_event;
}

static bool may_end(const struct world *world, const struct message_loop *loop, nanoseconds left)
{
	for (unsigned id = 0; id < world->process_count; id++)
		if (process_lives(&world->processes[id]) &&
		    awaits_other_input(world, &world->processes[id], loop, left))
			return true;
	return false;
}

/* Returns false if the wait may end before its deadline, or is part of an experiment with limits of
 * its own. Before the heal, failover.c also needs world_deliveries_to(). */
static bool waits_until_deadline(const struct theatre *theatre)
{
	const struct run_options *options = theatre->options;

	if (options->repetition || options->events_max || options->duration_max)
		return false;
	return theatre->world->healed && !theatre->scenario->safety_only &&
	       !theatre->result->settled;
}

void message_loop_check(struct theatre *theatre, bool settled)
{
	struct message_loop *loop = &theatre->message_loop;
	struct world *world = theatre->world;

	/* A forecast can be wrong, so it applies only to a run with a budget of events, as in
	 * fuzzing. A saved finding has that key too, and must replay identically. */
	if (!theatre->scenario->heal_events)
		return;
	if (world->groups[0].protocol->event_cost < SLOW_EVENT_COST ||
	    !waits_until_deadline(theatre))
		return;
	const nanoseconds timeout = scenario_patience(theatre->scenario);
	const nanoseconds deadline = theatre->result->healed + LIVENESS_SETTLE_PATIENCES * timeout;
	const uint64_t events = loop->began ? world->events - loop->first_event : 0;
	uint64_t applied = 0;

	if (world->now < loop->began + timeout)
		return;
	for (unsigned id = 0; id < world->process_count; id++)
		applied += world->processes[id].applied + world->processes[id].applied_set;
	const bool grows = !settled && applied == loop->applied && events > loop->events_before;
	const unsigned growing = grows ? loop->growing + 1 : 0;

	if (growing >= LOOP_PERIODS && has_only_copies(loop) &&
	    !may_end(world, loop, deadline - world->now) &&
	    will_reach_limit(world, events, events - loop->events_before,
			     (deadline - world->now) / timeout))
		world_limit(world, "events");
	*loop = (struct message_loop){.began = world->now,
				      .first_event = world->events,
				      .applied = applied,
				      .events_before = events,
				      .growing = growing};
	world_deliveries_to(world, growing >= LOOP_PERIODS - 1 ? count_message : NULL, loop);
}
