/* The recording of events and their causes. Only sim/world includes this header. */
#ifndef SIM_WORLD_TRACE_INTERNAL_H
#define SIM_WORLD_TRACE_INTERNAL_H

#include "sim/world/kernel.h"

/* ---- trace.c --------------------------------------------------------------------------------- */

/* The slow paths of the inline functions below. */
seldom_called void trace_emit_message(struct world *, enum trace_kind, const struct env_message *);
seldom_called void trace_emit_timer(struct world *, const struct timer *);
seldom_called void trace_emit_process(const struct process *, enum trace_kind, uint64_t number,
				      unsigned subtype);
seldom_called void trace_emit_write(const struct process *, enum trace_write_kind, uint64_t key,
				    const void *bytes, size_t size);
/* Fills in the command's `digest` and `request`. Call it only if the run is traced. */
seldom_called void trace_emit_command(const struct process *, enum trace_kind,
				      struct trace_command command);
/* Lets the sinks sample the state of the nodes. */
void trace_between_events(struct world *);
seldom_called void trace_saw(struct world *, const struct process *, uint32_t what, uint64_t a,
			     uint64_t b, uint64_t c, uint64_t digest);

static inline void trace_ring(struct world *world, enum trace_kind kind, unsigned from, unsigned to,
			      unsigned type, uint64_t detail)
{
	struct trace_record *record = &world->ring[world->events % TRACE_RING];

	record->time = world->now;
	record->detail = detail;
	record->event = (uint32_t)world->events;
	record->from = (uint16_t)from;
	record->to = (uint16_t)to;
	record->kind = (uint8_t)kind;
	record->type = (uint8_t)type;
}

static inline void trace_message(struct world *world, enum trace_kind kind,
				 const struct env_message *message)
{
	trace_ring(world, kind, message->from, message->to, message_sort(message),
		   message->records_digest);
	if (unlikely(world->outside->trace != NULL))
		trace_emit_message(world, kind, message);
}

static inline void trace_timer(struct world *world, const struct timer *timer)
{
	trace_ring(world, TRACE_TIMER, timer->process, 0, 0, timer->type);
	report_activity(world, timer->process, ACTIVITY_TIMER, timer->type);
	if (unlikely(world->outside->trace != NULL))
		trace_emit_timer(world, timer);
}

/* See enum trace_kind for the meaning of `number` and `subtype`. */
static inline void trace_process(struct world *world, enum trace_kind kind,
				 const struct process *process, uint64_t number, unsigned subtype)
{
	trace_ring(world, kind, process->id, 0, subtype, number);
	if (kind == TRACE_BOOT && subtype != BOOT_FIRST)
		report_activity(world, process->id, ACTIVITY_RESTART, 0);
	if (unlikely(world->outside->trace != NULL))
		trace_emit_process(process, kind, number, subtype);
}

/* Traces the process's latest write. `key` is a log index, cell key or snapshot offset. */
static inline void trace_write(const struct process *process, enum trace_write_kind kind,
			       uint64_t key, const void *bytes, size_t size)
{
	report_activity(process->world, process->id, ACTIVITY_WROTE, kind);
	if (unlikely(process->world->outside->trace != NULL))
		trace_emit_write(process, kind, key, bytes, size);
}

/* ---- cause.c --------------------------------------------------------------------------------- */

seldom_called void cause_note(struct world *, uint32_t by);
/* This event would not be without that one. */
static inline void caused_by(struct world *world, uint32_t event)
{
	if (unlikely(world->outside->trace != NULL))
		cause_note(world, event);
}

#endif
