/*
 * Blocking fsync (env_sync).
 *
 * A handler cannot be suspended, so the writes become durable during the call and the node spends
 * the latency afterwards. Until then it sends nothing, and its input and timers wait. The node then
 * drains its inbox one message per event; new messages join the inbox to keep connections in order.
 */
#include "sim/world/disk/internal.h"
#include "sim/world/guard/internal.h"
#include "sim/world/path/hooks.h"
#include "sim/world/trace/internal.h"

/* Distinguishes this choice from the others of kind CHOICE_CRASH. */
enum { CRASH_DURING_SYNC = 2 };

void blocking_schedule(struct world *world, struct process *process, nanoseconds due)
{
	process->blocked_until = due;
	process->unblock_sequence = world_push(world, due,
					       (uint32_t)process->id << ITEM_BITS | ITEM_UNBLOCK);
}

/* The wait in the inbox is a part of a message's delay. One message is timed at a time. */
static void note_inbox_delay(struct world *world, struct process *process)
{
	struct long_delays *delays = &world->long_delays;

	if (!process->inbox_timed) {
		process->inbox_timed = process->inbox_count;
		process->inbox_timed_since = world->now;
	}
	process->inbox_timed--;
	if (world->now - process->inbox_timed_since > delays->above && world->now > delays->until)
		delays->until = world->now;
}

static bool drain_inbox(struct world *world, struct process *process)
{
	if (!process->inbox_first) {
		process->blocked = NOT_BLOCKED;
		return false;
	}
	note_inbox_delay(world, process);
	blocking_schedule(world, process, world->now);
	return process_take_inbox(world, process);
}

static void end_sync(struct world *world, struct process *process)
{
	fingerprint_words(world, (uint64_t)ITEM_UNBLOCK << 32 | process->id, process->disk.durable);
	process->blocked = BLOCKED_DRAINING; /* After the event has counted the disk as busy. */
	trace_process(world, TRACE_SYNC, process, process->disk.durable, 0);
	caused_by(world, process->disk.syncing_by);
	PATH_NOTE(path_sync_ended, world, process);
	/* Messages and timers take turns, so that neither starves if every handler blocks. */
	if (!process->blocked_in_message)
		blocking_schedule(world, process, world->now);
	process_queue_timers(world, process);
	if (process->blocked_in_message)
		blocking_schedule(world, process, world->now);
	process_catch_up(world, process);
}

bool blocking_due(struct world *world, struct process *process, uint32_t sequence)
{
	if (!process->blocked || sequence != process->unblock_sequence)
		return false;
	if (process->blocked == BLOCKED_IN_SYNC && process->disk.stalled)
		return false;
	if (process->status == PAUSED) {
		process->blocked = NOT_BLOCKED; /* world_resume() catches up. */
		return false;
	}
	if (process->blocked == BLOCKED_DRAINING)
		return drain_inbox(world, process);
	end_sync(world, process);
	return true;
}

/* Leaves the handler. handler_end() then crashes the node. */
[[noreturn]] static void kill_handler(struct outside *outside)
{
	outside->way_out = KILLED;
	longjmp(outside->silence, 1);
}

static bool crashes_during_sync(struct world *world, const struct process *process)
{
	address_t address = choice_address(CHOICE_CRASH, process->id, CRASH_DURING_SYNC, 0,
					   process->disk.syncs);

	return (process->crash_armed || world->outside->stepped) &&
	       choose_below(&world->choices, address, 2);
}

bool blocking_is_crash_choice(address_t address)
{
	return (address & choice_address(0, 0, 1023, 0, 0)) ==
	       choice_address(0, 0, CRASH_DURING_SYNC, 0, 0);
}

/* The sync frees replaced records, so forget every pointer to one. */
static void forget_records(struct world *world)
{
	struct outside *outside = world->outside;

	outside->made = NULL;
	outside->shown = (struct shown){0};
	if (outside->zone)
		zones_before_handler(world);
}

ticket_t env_sync(struct env *env, enum disk_error *error)
{
	struct process *process = process_of(env);
	struct world *world = process->world;
	enum disk_error cause;

	must_be_handler(env, "called env_sync");
	if (!process->protocol->library)
		fail_run(world, FAILURE_API_MISUSE, "sync",
			 "called env_sync, which requires `.library = true`");
	if (process->disk.ticket == process->disk.durable)
		return 0;
	if (crashes_during_sync(world, process))
		kill_handler(world->outside);
	if (world->outside->zone)
		zones_look(world, process);
	effects_flush(world, process);
	forget_records(world);
	ticket_t failed = disk_sync_blocking(world, process, &cause);

	if (process->dead_disk)
		kill_handler(world->outside);
	if (!failed) {
		world->outside->follows_sync = true;
		process->blocked_in_message = world->outside->received != NULL;
		process->durable_waits = process->protocol->durable != NULL;
	} else if (error) {
		*error = cause;
	}
	return failed;
}
