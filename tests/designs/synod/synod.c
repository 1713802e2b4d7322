/*
 * Paxos without an election timer. Each node proposes its own clients' commands, one slot at a
 * time, and takes part only in its first undecided slot. Cell N holds the value of slot N.
 *
 * With ON_DEMAND, a promise also covers later slots, so a proposer leads until it is rejected.
 * That is no option, because the protocol then declares more observations.
 */
#include "tests/designs/declare.h"

#include <string.h>

#ifndef ON_DEMAND
#define ON_DEMAND 0
#endif

struct design {
	uint8_t all_count, hides_ballot, repeats_ballot;
};

enum { IGNORES_VOTES, MIXES_BALLOTS, FORGETS_PROMISE, NEVER_POLLS, RESIGNS, ALWAYS_PREPARES };
enum kind { PREPARE, PROMISE, ACCEPT, ACCEPTED, CHOSEN, NACK, POLL };
enum role { FOLLOWER, CANDIDATE, LEADER };
enum { TIMER_RETRY, TIMER_POLL };
enum { TIMEOUT = 200000000, QUEUE_MAX = 16, SLOTS_PER_ROUND = 64, CELL_ACCEPTOR = 0 };

struct body {
	uint64_t kind, slot, ballot;
};

struct value {
	uint64_t ballot;
	size_t size;
	uint8_t command[COMMAND_MAX];
};

struct acceptor {
	uint64_t slot, promised;
	struct value vote;
};

struct node {
	struct acceptor acceptor;
	enum role role;
	unsigned members, head, tail;
	uint64_t ballot, highest, promisers, counted_ballot, acceptors;
	struct value proposal, queue[QUEUE_MAX];
};

static const struct design *design_of(const struct env *env)
{
	return env_options(env);
}

static void set_value(struct value *value, uint64_t ballot, const void *command, size_t size)
{
	value->ballot = ballot;
	value->size = size;
	memcpy(value->command, command, size);
}

static void observe(struct env *env, enum observation what, uint64_t slot,
		    const struct value *value)
{
	env_observe(env, what, slot, value->ballot, 0, value->command, value->size);
}

/* NO_PROCESS stands for all nodes. Returns the last message. */
static void *send(struct env *env, const struct node *node, process_id to, enum kind kind,
		  uint64_t ballot, const struct value *value)
{
	struct body *body = NULL;

	for (process_id id = 0; id < node->members; id++) {
		if (to != NO_PROCESS && to != id)
			continue;
		body = env_send(env, id, kind, 0);
		*body = (struct body){kind, node->acceptor.slot, ballot};
		if (value && value->size)
			env_attach(env, body, body->slot, value->ballot, value->command,
				   value->size);
	}
	return body;
}

static bool load(const struct env *env, uint64_t key, void *into)
{
	const void *bytes;
	size_t size;

	if (env_cell_get(env, key, &bytes, &size) != WHOLE)
		return false;
	memcpy(into, bytes, size);
	return true;
}

static void promise(struct env *env, struct acceptor *acceptor, uint64_t ballot)
{
	acceptor->promised = ballot;
	env_cell_put(env, CELL_ACCEPTOR, acceptor,
		     offsetof(struct acceptor, vote.command) + acceptor->vote.size);
	env_observe(env, SAW_PROMISED, acceptor->slot, ON_DEMAND ? UINT64_MAX : acceptor->slot,
		    ballot, NULL, 0);
}

static void set_role(struct env *env, struct node *node, enum role role)
{
	if ((role == LEADER) != (node->role == LEADER))
		env_observe(env, role == LEADER ? SAW_LEADER_ELECTED : SAW_LEADER_STEPPED_DOWN,
			    node->ballot, 0, 0, NULL, 0);
	node->role = role;
}

/* Begins or repeats the next phase for the oldest request. */
static void drive(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;
	const struct value *oldest = &node->queue[node->head % QUEUE_MAX];

	if (node->head == node->tail)
		return;
	env_arm(env, TIMER_RETRY, 0, TIMEOUT / 2, TIMEOUT);
	if (node->role == LEADER) {
		if (!node->proposal.size)
			set_value(&node->proposal, 0, oldest->command, oldest->size);
		node->proposal.ballot = node->ballot;
		observe(env, SAW_PROPOSED, node->acceptor.slot, &node->proposal);
		send(env, node, NO_PROCESS, ACCEPT, node->ballot, &node->proposal);
		return;
	}
	if (node->role == FOLLOWER || !design_of(env)->repeats_ballot)
		node->ballot = node->highest = (node->highest / 100 + 1) * 100 + env_self(env);
	node->role = CANDIDATE;
	node->promisers = node->proposal.ballot = node->proposal.size = 0;
	promise(env, &node->acceptor, node->ballot);
	send(env, node, NO_PROCESS, PREPARE, node->ballot, NULL);
}

/* Applies the value of the current slot, and moves to the next one. */
static void advance(struct env *env, struct node *node, const struct value *value)
{
	struct acceptor *acceptor = &node->acceptor;
	request_id id;
	size_t size;

	observe(env, SAW_CHOSEN, acceptor->slot, value);
	const void *response = env_apply(env, acceptor->slot++, value->command, value->size, &size);

	memcpy(&id, value->command, sizeof(id));
	if (node->head != node->tail &&
	    !memcmp(&id, node->queue[node->head % QUEUE_MAX].command, sizeof(id))) {
		env_reply(env, id, response, size);
		node->head++;
	}
	acceptor->vote.ballot = acceptor->vote.size = node->proposal.size = 0;
	node->counted_ballot = node->acceptors = 0;
	if (!ON_DEMAND)
		acceptor->promised = node->highest = 0;
	if (!ON_DEMAND || node->role == CANDIDATE || BUG(env, RESIGNS))
		set_role(env, node, FOLLOWER);
}

static void learn(struct env *env, struct node *node, const void *message)
{
	struct value value;

	for (struct record_view it = {0}; env_next_record(message, &it);) {
		if (it.index != node->acceptor.slot)
			continue;
		set_value(&value, design_of(env)->hides_ballot ? 0 : it.term, it.command, it.size);
		env_write_lazily(env, env_cell_put(env, it.index, &value,
						   offsetof(struct value, command) + it.size));
		advance(env, node, &value);
		if (node->head != node->tail)
			env_arm(env, TIMER_RETRY, 0, 0, 0);
	}
}

static void send_chosen(struct env *env, const struct node *node, process_id to, uint64_t first)
{
	void *body = send(env, node, to, CHOSEN, 0, NULL);
	struct value value;

	for (uint64_t i = first; i < first + SLOTS_PER_ROUND && load(env, i, &value); i++)
		env_attach(env, body, i, value.ballot, value.command, value.size);
}

static void count_vote(struct env *env, struct node *node, process_id from, const struct body *body)
{
	if (body->ballot < node->counted_ballot)
		return;
	if (body->ballot > node->counted_ballot && !BUG(env, MIXES_BALLOTS))
		node->acceptors = 0;
	node->counted_ballot = body->ballot;
	node->acceptors |= BIT(from);
	if (!env_is_quorum(env, PHASE_2, env_voters(env), node->acceptors))
		return;
	learn(env, node, body);
	for (process_id to = 0; !design_of(env)->all_count && to < node->members; to++)
		send_chosen(env, node, to, body->slot);
}

static void step_in_slot(struct env *env, struct node *node, process_id from,
			 const struct body *body)
{
	struct acceptor *acceptor = &node->acceptor;
	struct record_view value = {0};

	env_next_record(body, &value);
	if (body->ballot > node->highest) {
		node->highest = body->ballot;
		set_role(env, node, FOLLOWER);
	}
	if ((body->kind == PREPARE || body->kind == ACCEPT) && body->ballot < acceptor->promised) {
		send(env, node, from, NACK, acceptor->promised, NULL);
	} else if (body->kind == PREPARE) {
		promise(env, acceptor, body->ballot);
		env_observe(env, SAW_LAST_VOTE_SENT, body->slot, acceptor->vote.ballot, 0, NULL, 0);
		send(env, node, from, PROMISE, body->ballot, &acceptor->vote);
	} else if (body->kind == ACCEPT) {
		set_value(&acceptor->vote, body->ballot, value.command, value.size);
		promise(env, acceptor, body->ballot);
		observe(env, SAW_ACCEPTED, body->slot, &acceptor->vote);
		send(env, node, design_of(env)->all_count ? NO_PROCESS : from, ACCEPTED,
		     body->ballot, &acceptor->vote);
	} else if (body->kind == ACCEPTED) {
		count_vote(env, node, from, body);
	} else if (body->kind == PROMISE && node->role == CANDIDATE &&
		   body->ballot == node->ballot) {
		if (value.term > node->proposal.ballot && !BUG(env, IGNORES_VOTES))
			set_value(&node->proposal, value.term, value.command, value.size);
		node->promisers |= BIT(from);
		if (env_is_quorum(env, PHASE_1, env_voters(env), node->promisers)) {
			set_role(env, node, LEADER);
			drive(env, node, 0);
		}
	}
}

static void on_message(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *body = message;
	struct node *node = state;
	const bool is_request = body->kind == PREPARE || body->kind == ACCEPT || body->kind == POLL;

	if (body->kind == CHOSEN)
		learn(env, node, message);
	if (body->slot == node->acceptor.slot)
		step_in_slot(env, node, from, body);
	else if (body->slot > node->acceptor.slot && !BUG(env, NEVER_POLLS))
		send(env, node, from, POLL, 0, NULL);
	else if (body->slot < node->acceptor.slot && is_request)
		send_chosen(env, node, from, body->slot);
}

static void on_poll_timer(struct env *env, void *state, uint64_t peer)
{
	const struct node *node = state;

	env_arm(env, TIMER_POLL, (peer + 1) % node->members, TIMEOUT / 4, TIMEOUT / 2);
	if (!BUG(env, NEVER_POLLS))
		send(env, node, (process_id)peer, POLL, 0, NULL);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;

	if (node->tail - node->head == QUEUE_MAX) {
		env_redirect(env, request->id, env_self(env));
		return;
	}
	set_value(&node->queue[node->tail++ % QUEUE_MAX], 0, request->command, request->size);
	if (BUG(env, ALWAYS_PREPARES) && request->kind != REQUEST_READ)
		set_role(env, node, FOLLOWER);
	if (node->tail - node->head == 1)
		drive(env, node, 0);
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct node *node = state;
	struct acceptor stored = {0};
	const process_id *members;
	struct value value;

	node->members = env_members(env, env_group(env), &members);
	node->acceptor.slot = 1;
	while (load(env, node->acceptor.slot, &value))
		advance(env, node, &value);
	if (load(env, CELL_ACCEPTOR, &stored) && stored.slot == node->acceptor.slot)
		node->acceptor = stored;
	else if (ON_DEMAND && !BUG(env, FORGETS_PROMISE))
		node->acceptor.promised = stored.promised;
	node->highest = node->acceptor.promised;
	on_poll_timer(env, node, env_self(env));
}

static uint64_t inspect_role(const struct env *env, const void *state)
{
	return ((const struct node *)state)->role;
}

static uint64_t inspect_ballot(const struct env *env, const void *state)
{
	return ((const struct node *)state)->highest;
}

static nanoseconds longest_timeout(const void *options)
{
	return TIMEOUT;
}

static void declare(const void *options, struct declarations *declared)
{
	declared->stalls_in_partial_partitions = true;
}

static const struct field fields[] = {
	NUMBER(kind), NUMBER(slot), FIELD(struct body, ballot, FIELD_BALLOT), {0}};

static const struct message_type messages[] = {
	[PREPARE] = {DESIGN_MESSAGE("Prepare", on_message)},
	[PROMISE] = {DESIGN_MESSAGE("Promise", on_message), .promises = true},
	[ACCEPT] = {DESIGN_MESSAGE("Accept", on_message)},
	[ACCEPTED] = {DESIGN_MESSAGE("Accepted", on_message), .promises = true},
	[CHOSEN] = {DESIGN_MESSAGE("Chosen", on_message)},
	[NACK] = {DESIGN_MESSAGE("Nack", on_message)},
	[POLL] = {DESIGN_MESSAGE("Poll", on_message)},
	{0},
};

static const struct option options[] = {
	{DESIGN_FLAG(all_count, "acceptors send their votes to all nodes")},
	{DESIGN_FLAG(hides_ballot, "a learner reports a chosen value with ballot 0")},
	{DESIGN_FLAG(repeats_ballot, "after a timeout, a proposer prepares the same ballot")},
	{0},
};

static const struct bug bugs[] = {
	[IGNORES_VOTES] = {"ignores-votes", "a proposer adopts the highest vote", "2.2"},
	[MIXES_BALLOTS] = {"mixes-ballots", "a learner counts the votes of one ballot", "2.3"},
	[FORGETS_PROMISE] = {"forgets-promise", "a promise for later slots survives", "2.5"},
	[NEVER_POLLS] = {"never-polls", "a node fetches the values that it has missed", "2.3"},
	[RESIGNS] = {"resigns", "a leader remains after a request", "3"},
	[ALWAYS_PREPARES] = {"always-prepares", "a leader needs no election for a write", "3"},
	{0},
};

static const struct inspector inspectors[] = {
	{INSPECTOR(0, "role"), inspect_role,
	 (const char *const[]){"follower", "candidate", "leader", NULL}},
	{INSPECTOR(1, "term"), inspect_ballot},
	{0},
};

#define REPORTS (BALLOT_REPORTS | ON_DEMAND * LEADER_REPORTS)
DESIGN_OBSERVATIONS;

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = ON_DEMAND ? "ondemand-designs" : "synod-designs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct design),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.enforces_guards = true,
	.boot = on_boot,
	.request = on_request,
	.patience = longest_timeout,
	.declare = declare,
	.messages = messages,
	.options = options,
	.bugs = bugs,
	.timers = (const struct timer_type[]){{"retry", drive}, {"poll", on_poll_timer}, {0}},
	.inspectors = ON_DEMAND ? inspectors : NULL,
	.observes = observations,
};
