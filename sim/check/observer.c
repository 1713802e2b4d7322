/* Routes the simulator's events to the shadow state and the monitors, and reports the violations
 * that the simulator detects itself. */
#include "sim/check/commitment.h"
#include "sim/check/configurations.h"
#include "sim/check/executions.h"
#include "sim/check/promises/revealed_promises.h"
#include "sim/check/promises/settled_promises.h"
#include "sim/check/promises/surviving_promises.h"
#include "sim/world/disk/write_name.h"
#include "sim/world/reports.h"

#include <inttypes.h>

static void update_ledger(struct world *world, process_id id, enum observation what, uint64_t a,
			  uint64_t b, uint64_t c, uint64_t digest)
{
	struct judged *judged = judged_of(world, id);

	switch (what) {
	case SAW_TERM_ENTERED: judged_entered(world, judged, a); break;
	case SAW_VOTED: judged_voted(world, judged, a, (process_id)b); break;
	case SAW_LEADER_ELECTED: judged_elected(world, judged, a, (struct voters){0, b, c}); break;
	case SAW_LEADER_STEPPED_DOWN: judged_stepped_down(world, judged); break;
	case SAW_COMMIT_ADVANCED: judged_advanced(world, judged, a, b, c != 0); break;
	case SAW_PROMISED: judged_promised(world, judged, a, b, c); break;
	case SAW_PROPOSED: judged_proposed(world, judged, a, b, c, digest); break;
	case SAW_FAST_ACCEPTED: judged_fast_accepted(world, judged, a, b, digest); break;
	case SAW_ACCEPTED: judged_accepted(world, judged, a, b, digest); break;
	case SAW_VOTERS_CHANGED: judged_voters(world, judged, (struct voters){a, b, c}); break;
	case SAW_CHOSEN:
		judged_chose(world, judged, a, b, digest);
		lease_note_decision(world, judged, b);
		break;
	case SAW_LEASE_HELD: lease_held(world, judged, a, b, c != 0); break;
	case SAW_READ_SERVED:
		if (c && c <= world->group_count && world_protocol(world, id)->changes_groups)
			applied_note_forwarded_read(world, (group_id)(c - 1), a, b);
		else
			judged_read(world, judged, a, b);
		break;
	case SAW_APPENDED: judged_told(world, judged, world_record(world, (ref_t)c)); break;
	case SAW_TRUNCATED: judged_truncated(world, id, a); break;
	case SAW_TXN_BEGUN: judged_begun(world, id, a, b, c); break;
	case SAW_TXN_VOTED: judged_txn_voted(world, id, a, (enum txn_vote)b); break;
	case SAW_TXN_DECIDED: judged_decided(world, id, a, b != 0, c != 0); break;
	case SAW_LOCKED: judged_locked(world, id, a, b, c != 0); break;
	case SAW_UNLOCKED: judged_unlocked(world, id, a, b); break;
	case SAW_CONFIG_ACTIVATED:
		configuration_activated(world, judged, (struct voters){a, b, c});
		break;
	case SAW_SNAPSHOT_TAKEN:
	case SAW_SNAPSHOT_RESTORED:
		snapshots_check(world, judged, what == SAW_SNAPSHOT_RESTORED,
				(struct voters){a, b, c}, digest);
		break;
	case SAW_TOKEN_USED: applied_note_access(world, digest, b, c != 0); break;
	default: break; /* Only monitors use the other observations. */
	}
	judged->repeats_withdrawn = false;
}

/* Defines the callback `name`, which calls `update` and then publishes an event with the given
 * members. The publishing is a separate function, so that the usual path is only a tail call. */
#define FORWARD(name, update, parameters, arguments, event_kind, ...)                              \
	static never_inline void publish_##name parameters                                         \
	{                                                                                          \
		update arguments;                                                                  \
		monitor_publish(world, &(struct monitor_event){                                    \
					       .kind = (event_kind), .node = id, __VA_ARGS__});    \
	}                                                                                          \
	static void name parameters                                                                \
	{                                                                                          \
		if (unlikely(check_of(world)->subscriptions[event_kind] != NULL))                  \
			publish_##name arguments;                                                  \
		else                                                                               \
			update arguments;                                                          \
	}

/* clang-format off */
FORWARD(observed, update_ledger,
	(struct world *world, process_id id, enum observation what, uint64_t a, uint64_t b,
	 uint64_t c, uint64_t digest),
	(world, id, what, a, b, c, digest),
	what, .a = a, .b = b, .c = c, .digest = digest)

FORWARD(booted, judged_booted,
	(struct world *world, process_id id, enum boot boot),
	(world, id, boot),
	ON_BOOTED, .boot = boot)

FORWARD(recovered, judged_recovered,
	(struct world *world, process_id id, uint64_t index),
	(world, id, index),
	ON_RECOVERED, .index = index)

FORWARD(appended, judged_appended,
	(struct world *world, process_id id, struct log_record *record),
	(world, id, record),
	ON_LOG_APPENDED, .record = record)

FORWARD(truncated, judged_truncated,
	(struct world *world, process_id id, uint64_t index),
	(world, id, index),
	ON_LOG_TRUNCATED, .index = index)

FORWARD(durable, judged_durable,
	(struct world *world, process_id id, uint64_t index),
	(world, id, index),
	ON_LOG_DURABLE, .index = index)

FORWARD(applied, judged_applied,
	(struct world *world, process_id id, uint64_t index, uint64_t digest, request_id
	 operation),
	(world, id, index, digest, operation),
	ON_APPLIED, .index = index, .digest = digest, .operation = operation)

FORWARD(imaged, judged_imaged,
	(struct world *world, process_id id, uint64_t index),
	(world, id, index),
	ON_IMAGED, .index = index)

FORWARD(restored, judged_restored,
	(struct world *world, process_id id, uint64_t index),
	(world, id, index),
	ON_RESTORED, .index = index)

FORWARD(queried, judged_queried,
	(struct world *world, process_id id, request_id operation),
	(world, id, operation),
	ON_QUERIED, .operation = operation)

FORWARD(answered, judged_answered,
	(struct world *world, process_id id, request_id operation, uint32_t index, uint32_t sent),
	(world, id, operation, index, sent),
	ON_ANSWERED, .index = index, .operation = operation)
/* clang-format on */

static void block_changed(struct world *world, process_id id, const struct stored_block *block)
{
	monitor_publish(world, &(struct monitor_event){
				       .kind = ON_BLOCK_CHANGED, .node = id, .block = block});
}

static void replied(struct world *world, process_id id, request_id request)
{
	monitor_publish(world, &(struct monitor_event){
				       .kind = ON_REPLIED, .node = id, .operation = request});
}

static void discarded(struct world *world, process_id id, ticket_t write)
{
	monitor_publish(world, &(struct monitor_event){
				       .kind = ON_LOG_DISCARDED, .node = id, .write = write});
}

static void stopping(struct world *world, process_id id)
{
	monitor_publish(world, &(struct monitor_event){.kind = ON_STOPPING, .node = id});
}

static void left_early(struct world *world, process_id id, const struct env_message *message,
		       ticket_t needed)
{
	const char *type = world_protocol(world, id)->messages[message->type].name;
	struct disk *disk = &world_process(world, id)->disk;
	char to[8], write[WRITE_NAME_MAX];

	endpoint_name(message->to, to);
	if (needed == UINT64_MAX)
		check_fact_now(world, id,
			       "sent %s to %s, which promises data that is not on its disk", type,
			       to);
	else
		check_fact_now(world, id,
			       "sent %s to %s before its write %" PRIu64
			       " (%s) was durable (last durable write: %" PRIu64 ")",
			       type, to, needed, disk_write_name(disk, needed, write),
			       disk->durable);
	check_report(
		world, RULE_SENT_BEFORE_DURABLE, id,
		"the state that a message promises must be durable before the message is sent");
}

/* Reports a violation in the current event. `id` may be NO_PROCESS. */
static void report_now(struct world *world, enum rule_id rule, process_id id, const char *what,
		       const char *invariant)
{
	if (id == NO_PROCESS) {
		check_report(world, rule, id, "%s (event %" PRIu64 "): %s", what, world->events,
			     invariant);
		return;
	}
	check_fact_now(world, id, "%s", what);
	check_report(world, rule, id, "%s", invariant);
}

static void failed(struct world *world, process_id id, const char *what,
		   const struct protocol_crash *crash)
{
	static const enum rule_id rules[] = {
		[FAILURE_ASSERTION] = RULE_ASSERTION_FAILED,
		[FAILURE_SIGNAL] = RULE_FATAL_SIGNAL,
		[FAILURE_HANG] = RULE_HANDLER_HANGS,
		[FAILURE_INVALID_WRITE] = RULE_INVALID_WRITE,
		[FAILURE_INVALID_FREE] = RULE_INVALID_FREE,
		[FAILURE_MEMORY_LIMIT] = RULE_MEMORY_LIMIT,
		[FAILURE_API_MISUSE] = RULE_API_MISUSE,
		[FAILURE_EXIT] = RULE_PROGRAM_EXITED,
	};
	bool is_server = id != NO_PROCESS && world_traits(world, id)->own_files &&
			 (crash->kind == FAILURE_EXIT || crash->kind == FAILURE_SIGNAL);
	const char *rule = world->setup->traits.protocol_rule;

	if (crash->strayed)
		check_forget(world, world->events);
	check_subject(world, "%s", crash->subject);
	report_now(world, rules[crash->kind], id, what,
		   is_server ? "a server must not crash or exit"
		   : rule    ? rule
			     : "protocol code must not crash, hang or misuse the API");
}

static void hid(struct world *world, process_id id, const char *variable)
{
	check_fact_now(world, id, "modified %s in its plug-in's static data",
		       variable ? variable : "a variable");
	check_report(world, RULE_STATIC_DATA_CHANGED, id,
		     "static data survives crashes and is shared by all nodes, so a node must keep "
		     "its data in its state struct or on its disk");
}

static void stormed(struct world *world, process_id id, const char *what)
{
	report_now(world, RULE_EVENT_STORM, id, what,
		   "messages and timers must not multiply without bound");
}

static void reported(struct world *world, struct report *report)
{
	if (check_of(world)->custom)
		check_of(world)->custom_reported(world, report);
	else
		report_free(world, report);
}

static void between_events(struct world *world)
{
	check_of(world)->custom_between_events(world);
}

const struct observer check_observer = {
	.observed = observed,
	.withdrawn = judged_withdrawn,
	.write_failed = locks_write_failed,
	.survived = surviving_note,
	.unwritten = judged_unwritten,
	.kept = judged_kept,
	.appended = appended,
	.truncated = truncated,
	.replaced = judged_replaced,
	.durable = durable,
	.recovered = recovered,
	.booted = booted,
	.applied = applied,
	.imaged = imaged,
	.restored = restored,
	.queried = queried,
	.answered = answered,
	.handed_on = judged_handed_on,
	.heard = judged_heard,
	.handled = judged_handled,
	.left_early = left_early,
	.revealed_write = revealed_promise_write,
	.term_ahead = judged_term_ahead,
	.hid = hid,
	.failed = failed,
	.stormed = stormed,
	.block_changed = block_changed,
	.replied = replied,
	.reported = reported,
	.between_events = between_events,
	.executed = executions_note,
	.stopping = stopping,
	.is_settled = promise_is_settled,
	.discarded = discarded,
};
