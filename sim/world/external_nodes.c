/* See external_nodes.h. */
#include "sim/world/external_nodes.h"

#include "sim/world/disk/disk_writes.h"
#include "sim/world/guard/internal.h"
#include "sim/world/path/hooks.h"
#include "sim/world/versions/nodes.h"

struct process *world_handler_node(struct env *env)
{
	return process_of(env);
}

unsigned world_handled_message_type(struct env *env)
{
	const struct process *process = process_of(env);

	return versions_own_row(process, LIST_MESSAGES, process->world->outside->received->type);
}

unsigned world_handled_timer_type(struct env *env)
{
	const struct world *world = process_of(env)->world;
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];

	assert(record->kind == TRACE_TIMER);
	return versions_own_row(process_of(env), LIST_TIMERS, (unsigned)record->detail);
}

void world_keep_volatile(struct env *env, ticket_t forced, ticket_t first)
{
	struct process *process = process_of(env);
	struct disk *disk = &process->disk;
	const uint32_t count = first <= disk->ticket ? (uint32_t)(disk->ticket - first + 1) : 0;

	for (ticket_t ticket = first; ticket <= disk->ticket; ticket++)
		waiting_at(disk, (uint32_t)(ticket - disk->really - 1))->lazy = true;
	disk->forced = forced;
	if (disk->unforced_by != (uint32_t)process->world->events)
		disk->unforced_latest = 0;
	disk->unforced_by = (uint32_t)process->world->events;
	disk->unforced_latest += count;
	disk->unforced += count;
	process->world->counters.lazy += count;
}

/* The sync forces the writes of its own handler. If there is none, it is a group commit, which
 * forces all writes since the previous one. */
static void count_forced_writes(struct world *world, struct disk *disk)
{
	const bool has_own = disk->unforced_by == (uint32_t)world->events;

	world->counters.lazy -= has_own ? disk->unforced_latest : disk->unforced;
	disk->unforced = disk->unforced_latest = 0;
}

void world_request_sync(struct env *env)
{
	struct disk *disk = &process_of(env)->disk;

	count_forced_writes(process_of(env)->world, disk);
	disk->forced = disk->ticket;
	PATH_NOTE(path_write_issued, process_of(env)->world, process_of(env), disk->ticket);
}

void world_handler_follows_sync(struct env *env)
{
	process_of(env)->world->outside->follows_sync = true;
}

void world_handler_waits(struct env *env)
{
	process_of(env)->world->outside->calls++;
	process_of(env)->world->outside->callback_ticks = 0;
}

void world_handler_stops_node(struct env *env)
{
	struct process *process = process_of(env);

	process->powered = process->falls_silent = true;
	process->world->ask_when_handled = true;
}

void world_handler_failed(struct env *env, enum failure_kind kind, const char *detail,
			  const char *how)
{
	fail_run(process_of(env)->world, kind, detail, "%s", how);
}
