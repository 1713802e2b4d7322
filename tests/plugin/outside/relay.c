/* A replicated log with a fixed leader, as a plug-in with a planted bug. */
#include <string.h>

#include "sim/ordeal.h"

enum { APPEND, ACK };            /* message types */
enum { RETRY_TIMER };            /* timers */
enum { TERM_CELL };              /* cells */
enum { COMMITS_WITHOUT_QUORUM }; /* planted bugs */

enum { RETRY_INTERVAL = 20000000, BATCH_MAX = 50 }; /* 20 ms; entries per message */

struct relay {
	uint64_t term;
	ticket_t term_write;   /* The write that stores the term. */
	uint64_t term_start;   /* The leader's first index in this term; 0 on a follower. */
	uint64_t commit_index; /* All entries up to this index are also applied. */
	uint64_t match_index[PROCESSES_MAX]; /* The last durable index of each follower. */
};

struct append { /* Sent by the leader, with log entries attached. */
	uint64_t term, commit_index;
};
struct ack { /* The follower's log is durable up to last_index. */
	uint64_t last_index;
};

static void enter_term(struct env *env, struct relay *relay, uint64_t term)
{
	relay->term = term;
	relay->term_write = env_cell_put(env, TERM_CELL, &term, sizeof(term));
	env_observe(env, SAW_TERM_ENTERED, term, 0, 0, NULL, 0);
}

static void commit_up_to(struct env *env, struct relay *relay, uint64_t last)
{
	bool is_leader = relay->term_start != 0;

	if (last <= relay->commit_index)
		return;
	env_observe(env, SAW_COMMIT_ADVANCED, last, relay->term, is_leader, NULL, 0);
	while (relay->commit_index < last) {
		struct record_view entry;
		request_id id;
		size_t size;

		env_log_read(env, ++relay->commit_index, &entry);
		const void *result = env_apply(env, entry.index, entry.command, entry.size, &size);

		if (!is_leader || entry.index <= relay->term_start)
			continue; /* This node has not received that request since it booted. */
		/* Every command starts with its request ID. */
		memcpy(&id, entry.command, sizeof(id));
		env_reply(env, id, result, size);
	}
}

/* Returns the highest index that is durable on a majority that includes the leader. */
static uint64_t majority_index(struct env *env, const struct relay *relay)
{
	uint64_t index = env_log_durable(env);
	const process_id *members;
	unsigned count = env_members(env, env_group(env), &members);

	for (; index > 0; index--) {
		unsigned replicas = 1;

		for (unsigned i = 1; i < count; i++)
			replicas += relay->match_index[members[i]] >= index;
		if (replicas > count / 2)
			break;
	}
	return index;
}

/* Entries of earlier terms are committed only together with one of this term (Raft, 5.4.2). */
static void try_commit(struct env *env, struct relay *relay)
{
	uint64_t index = majority_index(env, relay);

	if (relay->term_start && index >= relay->term_start)
		commit_up_to(env, relay, index);
}

static void replicate_to(struct env *env, struct relay *relay, process_id follower)
{
	uint64_t first = relay->match_index[follower] + 1, last = env_log_last(env);
	struct append *append = env_send(env, follower, APPEND, 0);

	append->term = relay->term;
	append->commit_index = relay->commit_index;
	if (last >= first + BATCH_MAX)
		last = first + BATCH_MAX - 1;
	if (first <= last)
		env_attach_log(env, append, first, last);
}

static void replicate(struct env *env, struct relay *relay)
{
	const process_id *members;
	unsigned count = env_members(env, env_group(env), &members);

	for (unsigned i = 1; i < count; i++)
		replicate_to(env, relay, members[i]);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct relay *relay = state;
	const process_id *members;

	env_members(env, env_group(env), &members);
	if (!relay->term_start) {
		/* If the first node redirects to itself, the client retries later. */
		env_redirect(env, request->id, members[0]);
		return;
	}
	env_log_append(env, relay->term, request->command, request->size);
	replicate(env, relay);
}

static void on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct ack *ack = body;
	struct relay *relay = state;

	(void)count;
	if (ack->last_index > relay->match_index[from])
		relay->match_index[from] = ack->last_index;
	try_commit(env, relay);
}

static void on_retry(struct env *env, void *state, uint64_t key)
{
	replicate(env, state);
	env_arm(env, RETRY_TIMER, key, RETRY_INTERVAL, RETRY_INTERVAL);
}

static void on_append(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const struct append *append = body;
	struct relay *relay = state;
	struct record_view entry = {0};

	(void)count;
	if (append->term < relay->term)
		return; /* The leader sent this before its last restart. */
	if (append->term > relay->term)
		enter_term(env, relay, append->term);
	while (env_next_record(append, &entry))
		if (entry.index == env_log_last(env) + 1)
			env_log_append(env, entry.term, entry.command, entry.size);
	uint64_t last = env_log_last(env);
	struct ack *ack = env_send(env, from, ACK, 0);

	ack->last_index = last;
	commit_up_to(env, relay, append->commit_index < last ? append->commit_index : last);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct relay *relay = state;
	const process_id *members;
	struct record_view entry;
	const void *term;
	size_t size;

	(void)boot;
	if (env_cell_get(env, TERM_CELL, &term, &size) == WHOLE)
		memcpy(&relay->term, term, sizeof(relay->term));
	/* No other node has seen a torn record. */
	if (env_log_read(env, env_log_last(env), &entry) == TORN)
		env_log_truncate(env, env_log_last(env));
	env_members(env, env_group(env), &members);
	if (env_self(env) == members[0])
		enter_term(env, relay, relay->term + 1);
}

/* Ordeal calls this when all writes up to `ticket` are durable. */
static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	struct relay *relay = state;
	const process_id *members;

	env_members(env, env_group(env), &members);
	if (env_self(env) == members[0] && !relay->term_start && ticket >= relay->term_write) {
		env_observe(env, SAW_LEADER_ELECTED, relay->term, 0, 0, NULL, 0);
		relay->term_start = env_log_append(env, relay->term, NULL, 0).index;
		env_arm(env, RETRY_TIMER, 0, RETRY_INTERVAL, RETRY_INTERVAL);
	}
	try_commit(env, relay);
}

static uint64_t get_role(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct relay *)state)->term_start != 0;
}

static uint64_t get_term(const struct env *env, const void *state)
{
	(void)env;
	return ((const struct relay *)state)->term;
}

/* Ordeal derives the deadline of its liveness check from this value. */
static nanoseconds longest_timeout(const void *options)
{
	(void)options;
	return 100000000; /* 100 ms */
}

static const char *const roles[] = {"follower", "leader", NULL};
static const struct field append_fields[] = {FIELD(struct append, term, FIELD_TERM),
					     FIELD(struct append, commit_index, FIELD_NUMBER),
					     {0}};
static const struct field ack_fields[] = {FIELD(struct ack, last_index, FIELD_DURABLE_INDEX), {0}};

static const struct message_type messages[] = {
	[APPEND] = {.name = "Append",
		    .size = sizeof(struct append),
		    .fields = append_fields,
		    .handle = on_append},
	[ACK] = {.name = "Ack",
		 .size = sizeof(struct ack),
		 .promises = true,
		 .fields = ack_fields,
		 .handle = on_ack},
	{0},
};

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "relay",
	.summary = "a replicated log with a fixed leader",
	.state_size = sizeof(struct relay),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .needs_everyone_back = true, /* No other node can replace the leader. */
		     .clock_drift_ppm = -1},
	.boot = on_boot,
	.request = on_request,
	.durable = on_durable,
	.patience = longest_timeout,
	.messages = messages,
	.timers = (const struct timer_type[]){[RETRY_TIMER] = {"retry", on_retry}, {0}},
	.inspectors = (const struct inspector[]){{"role", get_role, roles},
						 {"term", get_term, NULL},
						 {0}},
	.observes = (const unsigned[]){SAW_TERM_ENTERED, SAW_LEADER_ELECTED, SAW_COMMIT_ADVANCED,
				       OBSERVATION_COUNT},
	/* Each bug has a name, the rule that it breaks, and a citation. */
	.bugs = (const struct bug[]){[COMMITS_WITHOUT_QUORUM] = {"commits-without-quorum",
								 "commit-durable", "Raft, 5.3"},
				     {0}},
};
