/* See external_nodes.h. */
#include "sim/world/external_nodes.h"

#include "sim/world/disk/disk_writes.h"
#include "sim/world/guard/internal.h"
#include "sim/world/path/hooks.h"

struct process *world_handler_node(struct env *env)
{
	return process_of(env);
}

unsigned world_handled_message_type(struct env *env)
{
	return process_of(env)->world->outside->received->type;
}

unsigned world_handled_timer_type(struct env *env)
{
	const struct world *world = process_of(env)->world;
	const struct trace_record *record = &world->ring[world->events % TRACE_RING];

	assert(record->kind == TRACE_TIMER);
	return (unsigned)record->detail;
}

void world_keep_volatile(struct env *env, ticket_t forced, ticket_t first)
{
	struct process *process = process_of(env);
	struct disk *disk = &process->disk;

	for (ticket_t ticket = first; ticket <= disk->ticket; ticket++)
		waiting_at(disk, (uint32_t)(ticket - disk->really - 1))->lazy = true;
	disk->forced = forced;
}

void world_request_sync(struct env *env)
{
	struct disk *disk = &process_of(env)->disk;

	disk->forced = disk->ticket;
	PATH_NOTE(path_write_issued, process_of(env)->world, process_of(env), disk->ticket);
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
