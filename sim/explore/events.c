/* See events.h. */
#include "sim/explore/events.h"

#include "sim/world/reports.h"
#include "sim/world/state_digest.h"

static struct event_recorder *recorder_of(const struct world *world)
{
	return (struct event_recorder *)(uintptr_t)world->above;
}

/* Checkers also depend on which events share a handler. */
void events_add(struct world *world, process_id node, uint64_t digest)
{
	struct event_recorder *recorder = recorder_of(world);
	const struct process *process = world_process(world, node);
	const struct snapshot_block *snapshot = arena_at(&world->arena, process->disk.snapshot);

	recorder->digest = 1 | DIGEST_OF(recorder->digest, node, digest,
					 recorder->digest && recorder->step == world->events,
					 process->disk.log_first, process->taught,
					 process->disk.snapshot ? snapshot->index + 1 : 0);
	recorder->step = world->events;
}

/* Adds an event that the position of its callback in struct observer identifies. */
#define RECORD(callback, ...)                                                                      \
	events_add(world, node, DIGEST_OF(offsetof(struct observer, callback), __VA_ARGS__))

static uint64_t record_digest(const struct log_record *record)
{
	return record ? DIGEST_OF(record->index, record->term, record->digest) : 0;
}

static uint64_t app_digest(struct world *world, process_id node)
{
	return world->groups[0].app ? world_app_digest(world, node) : 0;
}

static void observed(struct world *world, process_id node, enum observation what, uint64_t a,
		     uint64_t b, uint64_t c, uint64_t digest)
{
	struct event_recorder *recorder = recorder_of(world);

	recorder->observed |= UINT64_C(1) << what;
	/* Exploration does not cover the built-in checkers of evidence. */
	if (observation_is_evidence(what) && !(recorder->monitored >> what & 1))
		return;
	recorder->saw_lease |= what == SAW_LEASE_HELD && b != 0;
	RECORD(observed, what, a, b, what == SAW_APPENDED ? 0 : c, digest);
}

static void kept(struct world *world, process_id node, const struct log_record *record)
{
	RECORD(kept, record_digest(record));
}

static void appended(struct world *world, process_id node, struct log_record *record)
{
	RECORD(appended, record_digest(record));
}

static void truncated(struct world *world, process_id node, uint64_t first_removed)
{
	RECORD(truncated, first_removed);
}

static void replaced(struct world *world, process_id node, uint64_t same)
{
	RECORD(replaced, same);
}

static void durable(struct world *world, process_id node, uint64_t last)
{
	RECORD(durable, last);
}

static void recovered(struct world *world, process_id node, uint64_t first_changed)
{
	const struct process *process = world_process(world, node);
	uint64_t log = 0;

	for (uint64_t index = process->disk.log_first; index <= process->disk.log_last; index++)
		if (index >= first_changed)
			log = digest_mix(log, record_digest(world_log(world, node, index)));
	RECORD(recovered, first_changed, log, process->disk.log_durable, process->was_writing,
	       process->status);
}

static void booted(struct world *world, process_id node, enum boot boot)
{
	RECORD(booted, boot);
}

static void applied(struct world *world, process_id node, uint64_t index, uint64_t digest,
		    request_id operation)
{
	RECORD(applied, index, digest, operation);
}

static void imaged(struct world *world, process_id node, uint64_t index)
{
	RECORD(imaged, index, app_digest(world, node));
}

static void restored(struct world *world, process_id node, uint64_t index)
{
	RECORD(restored, index, app_digest(world, node));
}

static void executed(struct world *world, process_id node, request_id operation,
		     const void *command, size_t size, bool is_query)
{
	RECORD(executed, operation, command_digest(command, size), is_query,
	       world_process(world, node)->app_overwritten);
}

static void reported(struct world *world, struct report *report)
{
	process_id node = report->event.node;

	RECORD(reported, report_digest(report));
	report_free(world, report);
}

/* Each of the next five is a violation, whatever the checkers have seen before. */

static void left_early(struct world *world, process_id node, const struct env_message *message,
		       ticket_t needed)
{
	(void)needed;
	RECORD(left_early, message->type);
}

static void term_ahead(struct world *world, process_id node, const struct env_message *message,
		       uint64_t term)
{
	RECORD(term_ahead, message->type, term);
}

static void hid(struct world *world, process_id node, const char *variable)
{
	(void)variable;
	RECORD(hid, 0);
}

static void failed(struct world *world, process_id node, const char *what,
		   const struct protocol_crash *crash)
{
	(void)what;
	node = node == NO_PROCESS ? 0 : node;
	RECORD(failed, crash->kind);
}

static void stormed(struct world *world, process_id node, const char *what)
{
	(void)what;
	node = node == NO_PROCESS ? 0 : node;
	RECORD(stormed, 0);
}

static void survived(struct world *world, process_id node, const struct held *promise)
{
	RECORD(survived, promise->what, promise->a, promise->b, promise->c, promise->digest);
}

/* A query only gives a hint to the history checker. */
static void ignore_query(struct world *world, process_id node, request_id operation)
{
	(void)world, (void)node, (void)operation;
}

/* These promises matter only after a failed write, and no write fails. */
static void ignore_promise(struct world *world, process_id node, enum observation what, uint64_t a,
			   uint64_t b)
{
	(void)world, (void)node, (void)what, (void)a, (void)b;
}

static_assert(sizeof(struct observer) == 34 * sizeof(void (*)(void)),
	      "record a new callback here if a checker of shadow_digest_covers() uses it");

static const struct observer recording_observer = {
	.observed = observed,
	.kept = kept,
	.appended = appended,
	.truncated = truncated,
	.replaced = replaced,
	.durable = durable,
	.recovered = recovered,
	.booted = booted,
	.applied = applied,
	.imaged = imaged,
	.restored = restored,
	.queried = ignore_query,
	.left_early = left_early,
	.withdrawn = ignore_promise,
	.survived = survived,
	.unwritten = ignore_promise,
	.term_ahead = term_ahead,
	.hid = hid,
	.failed = failed,
	.stormed = stormed,
	.reported = reported,
	.executed = executed,
};

void events_attach(struct event_recorder *recorder, struct world *world, uint64_t monitored)
{
	*recorder = (struct event_recorder){.above.observer = &recording_observer,
					    .monitored = monitored};
	world->above = &recorder->above;
	world->checks_between_events = world->reports_activity = false;
}
