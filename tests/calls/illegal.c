/* The calls that the reference manual describes as errors, and their expected messages. */
#include "tests/calls/calls.h"

enum { HEAD = sizeof(struct command_head) };

static alignas(16) char buffer[2 * CELL_MAX];
static uint64_t words[PARTS_MAX];
static size_t size;

static request_id known_request(const struct callback *call)
{
	return own_shared(call)->requests[0].id;
}

static process_id self(const struct callback *call)
{
	return env_self(call->env);
}

static request_id ask_read(struct env *env)
{
	return env_ask(env, 0,
		       &(struct request){.kind = REQUEST_READ, .command = buffer, .size = HEAD});
}

#define HAS_APP  (own_group(call)->app != NULL)
#define IS_LAYER (env_base(env) != env_group(env))
#define ASKS     (env_asks(env) != 0)
#define OUTSIDE  "which is allowed only in a handler"
#define NO_ROW   "which is not in the protocol's table"

/* X(function, a unique suffix, cause, precondition, arguments of the call, further members). */
/* clang-format off */
#define IN_HANDLERS(X) \
X(env_members, 1, "the number of groups is", true, (env, 200, &(const process_id *){NULL}), ) \
X(env_asked_again, 1, "the number of groups is", true, (env, GROUPS_MAX), ) \
X(env_is_quorum, 1, "accepted: PHASE_1", true, (env, PHASES, env_voters(env), 1), ) \
X(env_quorum_size, 1, "accepted: PHASE_1", true, (env, PHASES, env_voters(env)), ) \
X(env_alloc, 1, "the limit per node is", true, (env, SIZE_MAX), ) \
X(env_realloc, 1, "the limit per node is", true, (env, env_alloc(env, 1), MEMORY_MAX), ) \
X(env_realloc, 2, "does not own", true, (env, buffer, 1), ) \
X(env_free, 1, "does not own", true, (env, call->node), ) \
X(env_send, 1, NO_ROW, true, (env, self(call), MESSAGE_TYPES, 0), ) \
X(env_send, 2, "node ID 255, but the number of nodes is", true, (env, NO_PROCESS, PLAIN, 0), ) \
X(env_send, 3, "runs another protocol", ASKS, (env, 0, PLAIN, 0), .layout = ASKS_STORE) \
X(env_send, 4, "has no trailing array", true, (env, self(call), PLAIN, 1), ) \
X(env_send, 5, "exceed the limit of 64 MiB", true, (env, self(call), LONG, SIZE_MAX), ) \
X(env_send_after, 1, NO_ROW, true, (env, 0, self(call), UINT32_MAX, 0), ) \
X(env_attach_log, 1, "index 0, but the log", true, \
  (env, env_send(env, self(call), PLAIN, 0), 0, 1), ) \
X(env_attach_log, 2, "not a message that this handler", true, (env, buffer + 256, 1, 0), ) \
X(env_attach, 1, "not a message that this handler", call->received, \
  (env, (void *)(uintptr_t)call->received, 1, 1, NULL, 0), ) \
X(env_tag, 1, "has not appended or attached", !call->appended && !call->attached, (env, 1), ) \
X(env_weigh, 1, "last effect was not", (env_disarm(env, HEARTBEAT, 1), true), (env, 1), ) \
X(env_weigh, 2, "4 GiB", env_send(env, self(call), PLAIN, 0), (env, UINT64_C(1) << 32), ) \
X(env_charge_cpu, 1, "0 to one hour", true, (env, -1), ) \
X(env_charge_cpu, 2, "0 to one hour", true, (env, 3600000 * MILLISECONDS + 1), ) \
X(env_reply, 1, "65537 bytes", HAS_APP && known_request(call), \
  (env, known_request(call), buffer, ANSWER_MAX + 1), ) \
X(env_reply_after, 1, "65537 bytes", HAS_APP && known_request(call), \
  (env, 0, known_request(call), buffer, ANSWER_MAX + 1), ) \
X(env_notify, 1, "65537 bytes", !ASKS, \
  (env, request_name(1, asker_name(0, false)), buffer, ANSWER_MAX + 1), .layout = ASKS_STORE) \
X(env_refuse, 1, "no client or node has made", true, \
  (env, request_name(1, asker_name(PROCESSES_MAX - 1, false))), ) \
X(env_propose, 1, "not another group on this machine", true, (env, env_group(env), "x", 1), ) \
X(env_propose, 2, "not another group on this machine", ASKS, (env, 0, "x", 1), \
  .layout = ASKS_STORE) \
X(env_propose, 3, "with 0 bytes", IS_LAYER, (env, 0, "", 0), .layout = TWO_LAYERS) \
X(env_propose, 4, "accepted: 1 to 4072", IS_LAYER, (env, 0, buffer, COMMAND_MAX - HEAD + 1), \
  .layout = TWO_LAYERS) \
X(env_ask, 1, "not in a group that it `asks`", true, \
  (env, NO_PROCESS, &(struct request){.command = buffer, .size = HEAD}), ) \
X(env_ask, 2, "not in a group that it `asks`", true, \
  (env, self(call), &(struct request){.command = buffer, .size = HEAD}), ) \
X(env_ask, 3, "did not return to this node", ASKS, \
  (env, 0, &(struct request){.id = 1 << 16, .command = buffer, .size = HEAD}), \
  .layout = ASKS_STORE) \
X(env_ask, 4, "for this kind of request", ASKS, \
  (env, 0, &(struct request){.id = ask_read(env), .command = buffer, .size = HEAD}), \
  .layout = ASKS_STORE) \
X(env_ask, 5, "accepted: 24 to 4096", ASKS, \
  (env, 0, &(struct request){.command = buffer, .size = HEAD - 1}), .layout = ASKS_STORE) \
X(env_arm, 1, NO_ROW, true, (env, TIMER_TYPES, 0, 0, 0), ) \
X(env_arm, 2, "0 <= min <= max", true, (env, HEARTBEAT, 0, -1, 0), ) \
X(env_arm, 3, "0 <= min <= max", true, (env, HEARTBEAT, 0, 2, 1), ) \
X(env_disarm, 1, NO_ROW, true, (env, 1 << 30, 0), ) \
X(env_later, 1, "NULL", true, (env, NULL, NULL), ) \
X(env_log_truncate, 1, "index 0, but the log starts at", true, (env, 0), ) \
X(env_log_discard, 1, "leaves no index", true, (env, UINT64_MAX), ) \
X(env_cell_put, 1, "65537 bytes", true, (env, 0, buffer, CELL_MAX + 1), ) \
X(env_snapshot_stage, 1, "bytes are staged", true, (env, env_snapshot_staged(env) + 1, "", 0), ) \
X(env_snapshot_stage, 2, "2 GiB", env_snapshot_stage(env, 0, "x", 1), (env, 1, "", SIZE_MAX), ) \
X(env_snapshot_commit, 1, "bytes are staged", true, \
  (env, 1, env_snapshot_staged(env) + 1, NULL, 0), ) \
X(env_snapshot_commit, 2, "header of 65537 bytes", true, (env, 1, 0, buffer, CELL_MAX + 1), ) \
X(env_write_as_one, 1, "not a write of this handler", true, (env, call->disk.issued), ) \
X(env_write_as_one, 2, "not a write of this handler", true, (env, env_log_ticket(env) + 1), ) \
X(env_write_lazily, 1, "not a write of this handler", true, (env, 0), ) \
X(env_sync, 1, "requires `.library = true`", true, (env, NULL), .protocol = NO_LIBRARY) \
X(env_exit, 1, "requires `.library = true`", true, (env, "why"), .protocol = NO_LIBRARY) \
X(env_erasure_code, 1, "1 <= k <= count <= 16", true, (env, buffer, 1, 0, 1, 0), ) \
X(env_erasure_code, 2, "1 <= k <= count <= 16", true, (env, buffer, 1, 1, FRAGMENTS_MAX + 1, 0), ) \
X(env_apply, 1, "accepted: 24 to 4096", true, (env, 1, buffer, HEAD - 1, &size), ) \
X(env_query, 1, "accepted: 24 to 4096", HAS_APP, (env, buffer, COMMAND_MAX + 1, &size), ) \
X(env_query, 2, "has no app", !HAS_APP, (env, buffer, HEAD, &size), .layout = TWO_LAYERS) \
X(env_app_restore, 1, "env_app_image did not return", !HAS_APP, (env, 1, buffer, 64), \
  .layout = TWO_LAYERS) \
X(env_key_export, 1, "has no `export_key`", !HAS_APP, (env, 0, &size), .layout = TWO_LAYERS) \
X(env_key_import, 1, "has no `export_key`", !HAS_APP, (env, 0, "", 0), .layout = TWO_LAYERS) \
X(env_key_drop, 1, "has no `export_key`", !HAS_APP, (env, 0), .layout = TWO_LAYERS) \
X(env_keys, 1, "accepted: 24 to 4096", HAS_APP, (env, buffer, 0, words, words), ) \
X(env_keys, 2, "has no app", !HAS_APP, (env, buffer, HEAD, words, words), .layout = TWO_LAYERS) \
X(env_part, 1, "accepted: 24 to 4096", true, (env, buffer, 1, 1, buffer + HEAD), ) \
X(env_allowed, 1, "accepted: 24 to 4096", HAS_APP, (env, buffer, SIZE_MAX), ) \
X(env_allowed, 2, "has no app", !HAS_APP, (env, buffer, HEAD), .layout = TWO_LAYERS) \
X(env_observe, 1, "unknown observation", true, (env, OBSERVATION_COUNT, 0, 0, 0, NULL, 0), ) \
X(env_observe, 2, "0 fragments", true, (env, SAW_BLOCK_WRITTEN, 1, 0, 0, NULL, 0), ) \
X(env_observe, 3, "fragment 16", true, (env, SAW_FRAGMENT_ENCODED, 1, 16, 0, NULL, 0), ) \
X(env_observe, 4, "a size of 2", true, (env, SAW_FRAGMENT_ENCODED, 1, 0, 2, "x", 1), ) \
X(env_observe, 5, "`observes` does not list", true, (env, SAW_LEASE_USED, 0, 0, 0, NULL, 0), ) \
X(env_observe, 6, "index 0", true, (env, SAW_APPENDED, 0, 1, 0, NULL, 0), ) \
X(env_observe, 7, "index 0", true, (env, SAW_TRUNCATED, 0, 0, 0, NULL, 0), ) \
X(env_observe, 8, "does not exist", true, (env, SAW_VOTERS_CHANGED, 1, 1, 1 << 20, NULL, 0), ) \
X(env_observe, 9, "SAW_TOKEN_REQUESTED", true, (env, SAW_TOKEN_HELD, 0, 0, 0, NULL, 0), ) \
X(env_sometimes, 1, NO_ROW, true, (env, POINTS), ) \
X(env_buggify, 1, NO_ROW, true, (env, POINTS), ) \
X(env_measure, 1, NO_ROW, true, (env, METRICS, 0), ) \
X(env_measure_ratio, 1, NO_ROW, true, (env, UINT32_MAX, 1, 1), ) \
X(env_measure_ratio, 2, "`whole` of 0", true, (env, MEAN, 1, 0), ) \
X(env_measure_ratio, 3, "METRIC_MEAN or METRIC_LAST", true, (env, SUM, 1, 1), ) \
X(env_stopwatch_measure, 1, NO_ROW, true, (env, 0, METRICS), ) \
X(env_stopwatch_count, 1, NO_ROW, true, (env, METRICS), ) \
X(env_report, 1, NO_ROW, true, (env, EVENT_TYPES, NULL, 0, NULL, 0), ) \
X(env_report, 2, "the type declares 0", true, (env, BARE, words, 1, NULL, 0), ) \
X(env_report, 3, "the limit is 65536", true, (env, BARE, NULL, 0, buffer, sizeof(buffer)), ) \
X(env_failed, 1, "gave up", true, (env, "called env_failed and gave up", NULL, 0), )

/* X(function, arguments): every function that a query must not call. */
#define IN_QUERIES(X) \
X(env_random, (env, 2)) \
X(env_alloc, (env, 1)) \
X(env_realloc, (env, NULL, 1)) \
X(env_free, (env, NULL)) \
X(env_send, (env, self(call), PLAIN, 0)) \
X(env_send_after, (env, 0, self(call), PLAIN, 0)) \
X(env_attach_log, (env, buffer + 256, 1, 0)) \
X(env_attach, (env, buffer + 256, 1, 1, NULL, 0)) \
X(env_tag, (env, 1)) \
X(env_weigh, (env, 1)) \
X(env_charge_cpu, (env, 0)) \
X(env_reply, (env, 1 << 16, NULL, 0)) \
X(env_reply_after, (env, 0, 1 << 16, NULL, 0)) \
X(env_redirect, (env, 1 << 16, 0)) \
X(env_refuse, (env, 1 << 16)) \
X(env_session_over, (env, 1 << 16)) \
X(env_notify, (env, 1 << 16, NULL, 0)) \
X(env_propose, (env, 0, "x", 1)) \
X(env_ask, (env, 0, &(struct request){.command = buffer, .size = HEAD})) \
X(env_arm, (env, HEARTBEAT, 0, 0, 0)) \
X(env_disarm, (env, HEARTBEAT, 0)) \
X(env_later, (env, on_later, NULL)) \
X(env_log_append, (env, 1, NULL, 0)) \
X(env_log_truncate, (env, env_log_first(env))) \
X(env_log_discard, (env, env_log_first(env))) \
X(env_cell_put, (env, 0, NULL, 0)) \
X(env_cell_drop, (env, 0, UINT64_MAX)) \
X(env_snapshot_stage, (env, 0, NULL, 0)) \
X(env_snapshot_commit, (env, 1, 0, NULL, 0)) \
X(env_write_as_one, (env, 1)) \
X(env_write_lazily, (env, 1)) \
X(env_sync, (env, NULL)) \
X(env_apply, (env, 1, NULL, 0, &size)) \
X(env_query, (env, buffer, HEAD, &size)) \
X(env_app_image, (env, &size)) \
X(env_app_restore, (env, 1, NULL, 0)) \
X(env_key_export, (env, 0, &size)) \
X(env_key_import, (env, 0, NULL, 0)) \
X(env_key_drop, (env, 0)) \
X(env_observe, (env, SAW_TERM_ENTERED, 1, 0, 0, NULL, 0)) \
X(env_sometimes, (env, 0)) \
X(env_buggify, (env, 0)) \
X(env_measure, (env, SUM, 1)) \
X(env_measure_ratio, (env, MEAN, 1, 1)) \
X(env_stopwatch_start, (env, 0)) \
X(env_stopwatch_start_at_crash, (env, 0)) \
X(env_stopwatch_start_at_reply, (env, 1 << 16)) \
X(env_stopwatch_clear, (env, 0)) \
X(env_stopwatch_measure, (env, 0, SUM)) \
X(env_stopwatch_count, (env, SUM)) \
X(env_exit, (env, "why")) \
X(env_report, (env, BARE, NULL, 0, NULL, 0))

/* The same columns as in IN_HANDLERS. */
#define IN_MONITORS(X) \
X(invariant_link, 1, "never received", true, \
  (call->context, &(struct invariant_event){.node = NO_PROCESS}), ) \
X(invariant_first, 1, "only in on_event", !call->event, (call->context, 0), ) \
X(invariant_record, 1, "for a record of 8", invariant_record(call->context, 9, 8), \
  (call->context, 9, 16), ) \
X(invariant_record, 2, "64 MiB", true, (call->context, 10, SIZE_MAX), ) \
X(invariant_inspect, 1, "does not have", true, (call->context, 0, "missing"), )
/* clang-format on */

#define DEFINE(function, suffix, cause, precondition, arguments, ...)                              \
	static bool function##_##suffix(struct callback *call)                                     \
	{                                                                                          \
		struct env *env = call->env;                                                       \
                                                                                                   \
		(void)env;                                                                         \
		return (precondition) && (function arguments, true);                               \
	}
#define DEFINE_QUERY(function, arguments) DEFINE(function, 0, OUTSIDE, true, arguments, )
IN_HANDLERS(DEFINE)
IN_QUERIES(DEFINE_QUERY)
IN_MONITORS(DEFINE)

#define ROW(where, name, suffix, text, ...)                                                        \
	{.function = #name, .cause = text, .run = name##_##suffix, .place = where, __VA_ARGS__},
#define HANDLER_ROW(name, suffix, text, precondition, arguments, ...)                              \
	ROW(IN_HANDLER, name, suffix, text, __VA_ARGS__)
#define QUERY_ROW(name, arguments) ROW(IN_QUERY, name, 0, OUTSIDE, )
#define MONITOR_ROW(name, suffix, text, precondition, arguments, ...)                              \
	ROW(IN_MONITOR, name, suffix, text, __VA_ARGS__)

const struct illegal_call illegal_calls[] = {
	IN_HANDLERS(HANDLER_ROW) IN_QUERIES(QUERY_ROW) IN_MONITORS(MONITOR_ROW){0},
};
