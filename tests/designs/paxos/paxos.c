/*
 * Multi-Paxos with a switch for each design of `options`. Cell N holds the vote in slot N. A
 * node sends messages to itself, and never compacts.
 */
#include "tests/designs/common/outbox.h"
#include "tests/designs/declare.h"

#include <string.h>

struct design {
	uint8_t skips_first_prepare, early_accept, early_prepare, thrifty, implicit_promise;
	uint8_t stores_chosen, omits_chosen, keeps_repeated, successor, group_commit, late_apply;
	int64_t sends;
};

enum { ACKS_LAZY_VOTE, RESIGNS, FLUSHES_NEWER_WRITES, ACKS_REPEAT_EARLY };
enum kind { PREPARE, PROMISE, ACCEPT, ACCEPTED, HEARTBEAT, FETCH, CHOSEN, NACK };
enum { TIMER_ELECTION, TIMER_HEARTBEAT, TIMER_OUTBOX, TIMER_APPLY };
enum role { FOLLOWER, CANDIDATE, LEADER };
enum { ELECTION_MIN = 150000000, ELECTION_MAX = 300000000, HEARTBEAT_INTERVAL = 50000000 };
enum { SLOTS_PER_ROUND = 64, TAG_CHOSEN = 1, APPLY_DELAY = 20000000 };
#define CELL_PROMISE UINT64_C(0)
#define CELL_CHOSEN  (UINT64_C(1) << 62)

/* Values travel as records, whose index is the slot and whose term is the ballot. */
struct body {
	uint64_t ballot, slot;
	uint64_t chosen; /* The sender knows the values of all slots up to this one. */
};

struct value {
	uint64_t ballot;
	size_t size;
	uint8_t command[];
};

struct slot {
	struct value *vote, *chosen, *proposal;
	uint64_t acceptors; /* Of the proposal. */
	request_id request;
};

struct node {
	enum role role;
	process_id self, leader;
	unsigned members;
	uint64_t promised, ballot, highest, promisers;
	uint64_t applied, last, proposed, capacity;
	uint64_t executed; /* With `late_apply`, the state machine lags behind `applied`. */
	struct slot *slots;
	struct outbox outbox;
	ticket_t repeated_at; /* The durable write at the last repetition of the proposals. */
};

static const struct design *design_of(const struct env *env)
{
	return env_options(env);
}

static struct slot *slot_at(struct env *env, struct node *node, uint64_t number)
{
	if (number >= node->capacity) {
		uint64_t capacity = 2 * number + 64;

		node->slots = env_realloc(env, node->slots, capacity * sizeof(*node->slots));
		memset(node->slots + node->capacity, 0,
		       (capacity - node->capacity) * sizeof(*node->slots));
		node->capacity = capacity;
	}
	if (number > node->last)
		node->last = number;
	return &node->slots[number];
}

static void set_value(struct env *env, struct value **value, uint64_t ballot, const void *command,
		      size_t size)
{
	*value = env_realloc(env, *value, sizeof(**value) + size);
	**value = (struct value){ballot, size};
	if (size)
		memcpy((*value)->command, command, size);
}

static void observe(struct env *env, enum observation what, uint64_t slot,
		    const struct value *value)
{
	env_observe(env, what, slot, value->ballot, 0, value->command, value->size);
}

static void *send(struct env *env, struct node *node, process_id to, enum kind kind,
		  uint64_t ballot, uint64_t slot)
{
	bool early = kind == PREPARE  ? design_of(env)->early_prepare
		     : kind == ACCEPT ? design_of(env)->early_accept
				      : kind >= HEARTBEAT;
	struct body *body = outbox_send(env, &node->outbox, early ? 0 : UINT64_MAX, to, kind,
					sizeof(*body));

	*body = (struct body){ballot, slot, node->applied};
	return body;
}

static void attach(struct env *env, struct node *node, void *body, uint64_t slot,
		   const struct value *value, uint32_t tag)
{
	outbox_attach(env, &node->outbox, body,
		      (struct record_view){.index = slot,
					   .term = value->ballot,
					   .command = value->command,
					   .size = value->size,
					   .tag = tag});
}

static void on_outbox_timer(struct env *env, void *state, uint64_t key)
{
	outbox_on_timer(env, &((struct node *)state)->outbox, key);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	outbox_on_durable(env, &((struct node *)state)->outbox,
			  BUG(env, FLUSHES_NEWER_WRITES) ? env_log_ticket(env) : ticket);
}

/* ---- The learner ----------------------------------------------------------------------------- */

static void execute(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;

	while (node->executed < node->applied) {
		const struct slot *slot = &node->slots[++node->executed];
		const struct value *value = slot->chosen;
		size_t size;
		const void *answer = env_apply(env, node->executed,
					       value->size ? value->command : NULL, value->size,
					       &size);

		if (slot->request && value->size && !memcmp(value->command, &slot->request, 8))
			env_reply_after(env, 0, slot->request, answer, size);
	}
}

static void learn(struct env *env, struct node *node, uint64_t number, uint64_t ballot,
		  const void *command, size_t size)
{
	struct slot *slot = slot_at(env, node, number);

	if (slot->chosen)
		return;
	set_value(env, &slot->chosen, ballot, command, size);
	observe(env, SAW_CHOSEN, number, slot->chosen);
	if (design_of(env)->stores_chosen &&
	    env_cell_next(env, CELL_CHOSEN + number) != CELL_CHOSEN + number)
		env_write_lazily(env, env_cell_put(env, CELL_CHOSEN + number, slot->chosen,
						   sizeof(struct value) + size));
	if (design_of(env)->late_apply && node->executed == node->applied)
		env_arm(env, TIMER_APPLY, 0, 0, APPLY_DELAY);
	while (node->applied < node->last && node->slots[node->applied + 1].chosen)
		node->applied++;
	if (!design_of(env)->late_apply)
		execute(env, node, 0);
}

/* A vote in the leader's ballot is the chosen value. */
static void learn_from_leader(struct env *env, struct node *node, const struct body *body)
{
	while (node->applied < body->chosen && node->applied < node->last) {
		const struct value *vote = node->slots[node->applied + 1].vote;

		if (!vote || vote->ballot != body->ballot)
			break;
		learn(env, node, node->applied + 1, vote->ballot, vote->command, vote->size);
	}
}

static void await_leader(struct env *env, const struct node *node)
{
	bool is_successor = design_of(env)->successor && node->leader != NO_PROCESS &&
			    node->self == (node->leader + 1U) % node->members;

	env_arm(env, TIMER_ELECTION, 0, ELECTION_MIN, is_successor ? ELECTION_MIN : ELECTION_MAX);
}

static void on_fetch(struct env *env, void *state, process_id from, const void *message,
		     size_t count)
{
	struct node *node = state;
	uint64_t known = ((const struct body *)message)->chosen;
	void *body = send(env, node, from, CHOSEN, 0, 0);

	for (uint64_t i = known + 1; i <= node->applied && i <= known + SLOTS_PER_ROUND; i++)
		attach(env, node, body, i, node->slots[i].chosen, 0);
}

/* A leader must not announce another ballot's values as chosen in its own. */
static void on_chosen(struct env *env, void *state, process_id from, const void *message,
		      size_t count)
{
	struct node *node = state;
	uint64_t before = node->applied;

	for (struct record_view it = {0}; node->role != LEADER && env_next_record(message, &it);)
		learn(env, node, it.index, it.term, it.command, it.size);
	if (before < node->applied && node->applied < ((const struct body *)message)->chosen)
		send(env, node, from, FETCH, 0, 0);
}

/* ---- The acceptor ---------------------------------------------------------------------------- */

/* The outcome of a deposed leader's open requests is unknown. */
static void step_down(struct env *env, struct node *node)
{
	for (uint64_t i = node->applied + 1; node->role == LEADER && i <= node->proposed; i++) {
		if (node->slots[i].request)
			env_session_over(env, node->slots[i].request);
		node->slots[i].request = 0;
	}
	if (node->role == LEADER)
		env_observe(env, SAW_LEADER_STEPPED_DOWN, node->ballot, 0, 0, NULL, 0);
	node->role = FOLLOWER;
}

/* Returns false after it has rejected the ballot. */
static bool follow(struct env *env, struct node *node, process_id from, uint64_t ballot)
{
	if (ballot < node->promised) {
		send(env, node, from, NACK, node->promised, 0);
		return false;
	}
	if (ballot > node->highest)
		node->highest = ballot;
	if (ballot > node->ballot)
		step_down(env, node);
	if (from != node->self && node->role == FOLLOWER) {
		node->leader = from;
		await_leader(env, node);
	}
	return true;
}

static void promise(struct env *env, struct node *node, uint64_t ballot)
{
	if (ballot > node->promised)
		outbox_defer_sync(env, &node->outbox,
				  env_cell_put(env, CELL_PROMISE, &ballot, sizeof(ballot)) - 1);
	node->promised = ballot;
	env_observe(env, SAW_PROMISED, 1, UINT64_MAX, ballot, NULL, 0);
}

static void on_prepare(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *request = message;
	struct node *node = state;

	if (!follow(env, node, from, request->ballot))
		return;
	promise(env, node, request->ballot);
	void *body = send(env, node, from, PROMISE, request->ballot, request->chosen);

	for (uint64_t i = request->chosen + 1; i <= node->last; i++) {
		const struct slot *slot = &node->slots[i];

		if (slot->chosen && design_of(env)->omits_chosen) {
			attach(env, node, body, i, slot->chosen, TAG_CHOSEN);
		} else if (slot->vote) {
			attach(env, node, body, i, slot->vote, 0);
			env_observe(env, SAW_LAST_VOTE_SENT, i, slot->vote->ballot, 0, NULL, 0);
		}
	}
}

static void on_accept(struct env *env, void *state, process_id from, const void *message,
		      size_t count)
{
	const struct body *body = message;
	struct node *node = state;
	struct record_view record = {0};

	if (!follow(env, node, from, body->ballot) || !env_next_record(message, &record))
		return;
	if (body->ballot > node->promised && !design_of(env)->implicit_promise)
		promise(env, node, body->ballot);
	node->promised = body->ballot;
	struct value **vote = &slot_at(env, node, body->slot)->vote;

	if (*vote && (*vote)->ballot == body->ballot && BUG(env, ACKS_REPEAT_EARLY)) {
		*(struct body *)env_send_after(env, 0, from, ACCEPTED, 0) = *body;
		return;
	}
	if (!*vote || (*vote)->ballot != body->ballot || !design_of(env)->keeps_repeated) {
		set_value(env, vote, body->ballot, record.command, record.size);
		ticket_t ticket = env_cell_put(env, body->slot, *vote,
					       sizeof(**vote) + record.size);

		outbox_defer_sync(env, &node->outbox, ticket - 1);
		if (BUG(env, ACKS_LAZY_VOTE))
			env_write_lazily(env, ticket);
	}
	observe(env, SAW_ACCEPTED, body->slot, *vote);
	send(env, node, from, ACCEPTED, body->ballot, body->slot);
	learn_from_leader(env, node, body);
}

static void on_heartbeat(struct env *env, void *state, process_id from, const void *message,
			 size_t count)
{
	const struct body *body = message;
	struct node *node = state;

	if (!follow(env, node, from, body->ballot))
		return;
	learn_from_leader(env, node, body);
	if (node->applied < body->chosen)
		send(env, node, from, FETCH, 0, 0);
}

/* ---- The proposer ---------------------------------------------------------------------------- */

static void request_votes(struct env *env, struct node *node, uint64_t number, bool is_first)
{
	const struct slot *slot = &node->slots[number];
	unsigned count = is_first && design_of(env)->thrifty
				 ? env_quorum_size(env, PHASE_2, env_voters(env))
				 : node->members;

	/* The leader is the last, so a thrifty round usually does without its copy. */
	for (unsigned i = 1; i <= count; i++) {
		process_id to = (process_id)((node->self + i) % node->members);

		if (!(slot->acceptors >> to & 1))
			attach(env, node, send(env, node, to, ACCEPT, node->ballot, number), number,
			       slot->proposal, 0);
	}
}

static void propose(struct env *env, struct node *node, uint64_t number)
{
	struct slot *slot = slot_at(env, node, number);

	if (!slot->proposal)
		set_value(env, &slot->proposal, 0, NULL, 0);
	slot->proposal->ballot = node->ballot;
	slot->acceptors = 0;
	node->proposed = number;
	if (slot->chosen)
		return;
	observe(env, SAW_PROPOSED, number, slot->proposal);
	request_votes(env, node, number, true);
}

static void on_heartbeat_timer(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;

	if (node->role != LEADER)
		return;
	env_arm(env, TIMER_HEARTBEAT, 0, HEARTBEAT_INTERVAL, HEARTBEAT_INTERVAL);
	for (process_id to = 0; to < node->members; to++)
		if (to != node->self)
			send(env, node, to, HEARTBEAT, node->ballot, 0);
	if (node->outbox.parcels && node->outbox.durable == node->repeated_at)
		return; /* Behind a stalled disk, the repetitions would fill the memory. */
	node->repeated_at = node->outbox.durable;
	for (uint64_t i = node->applied + 1, left = SLOTS_PER_ROUND; i <= node->proposed && left;
	     i++)
		if (!node->slots[i].chosen) {
			request_votes(env, node, i, false);
			left--;
		}
}

static void lead(struct env *env, struct node *node)
{
	env_observe(env, SAW_LEADER_ELECTED, node->ballot, 0, 0, NULL, 0);
	node->role = LEADER;
	node->leader = node->self;
	node->proposed = node->applied;
	while (node->proposed < node->last)
		propose(env, node, node->proposed + 1);
	env_arm(env, TIMER_HEARTBEAT, 0, 0, 0);
}

static void on_election_timer(struct env *env, void *state, uint64_t key)
{
	struct node *node = state;

	env_arm(env, TIMER_ELECTION, 0, ELECTION_MIN, ELECTION_MAX);
	if (node->role == LEADER)
		return;
	node->role = CANDIDATE;
	node->leader = NO_PROCESS;
	node->promisers = 0;
	node->ballot = node->highest = (node->highest / 100 + 1) * 100 + node->self;
	for (uint64_t i = node->applied + 1; i <= node->last; i++) {
		env_free(env, node->slots[i].proposal);
		node->slots[i].proposal = NULL;
	}
	promise(env, node, node->ballot);
	for (process_id to = 0; to < node->members; to++)
		send(env, node, to, PREPARE, node->ballot, 0);
}

static void on_promise(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *body = message;
	struct node *node = state;

	/* After a crash, a ballot may be prepared again for more slots. */
	if (node->role != CANDIDATE || body->ballot != node->ballot || body->slot > node->applied)
		return;
	for (struct record_view it = {0}; env_next_record(message, &it);) {
		struct value **proposal = &slot_at(env, node, it.index)->proposal;

		if (it.tag == TAG_CHOSEN)
			learn(env, node, it.index, it.term, it.command, it.size);
		else if (!*proposal || (*proposal)->ballot < it.term)
			set_value(env, proposal, it.term, it.command, it.size);
	}
	node->promisers |= UINT64_C(1) << from;
	/* Its own promise is durable, so it will never propose in this ballot after a crash. */
	if (node->promisers >> node->self & 1 &&
	    env_is_quorum(env, PHASE_1, env_voters(env), node->promisers))
		lead(env, node);
}

static void on_accepted(struct env *env, void *state, process_id from, const void *message,
			size_t count)
{
	const struct body *body = message;
	struct node *node = state;

	if (node->role != LEADER || body->ballot != node->ballot)
		return;
	struct slot *slot = slot_at(env, node, body->slot);

	slot->acceptors |= UINT64_C(1) << from;
	if (!slot->chosen && env_is_quorum(env, PHASE_2, env_voters(env), slot->acceptors))
		learn(env, node, body->slot, node->ballot, slot->proposal->command,
		      slot->proposal->size);
	if (BUG(env, RESIGNS) && node->applied == node->proposed)
		step_down(env, node);
}

static void on_nack(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	struct node *node = state;
	uint64_t ballot = ((const struct body *)message)->ballot;

	if (ballot <= node->highest)
		return;
	node->highest = ballot;
	step_down(env, node);
	node->leader = NO_PROCESS;
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct node *node = state;

	if (node->role != LEADER) {
		env_redirect(env, request->id, node->leader);
		return;
	}
	struct slot *slot = slot_at(env, node, node->proposed + 1);

	slot->request = request->id;
	set_value(env, &slot->proposal, node->ballot, request->command, request->size);
	propose(env, node, node->proposed + 1);
}

/* ---- Recovery and the table ------------------------------------------------------------------ */

static void load_cell(struct env *env, struct node *node, uint64_t key)
{
	struct value value = {0};
	const void *bytes;
	size_t size;

	env_cell_get(env, key, &bytes, &size);
	memcpy(&value, bytes, size < sizeof(value) ? size : sizeof(value));
	if (key > CELL_CHOSEN) {
		learn(env, node, key - CELL_CHOSEN, value.ballot,
		      (const char *)bytes + sizeof(value), value.size);
		return;
	}
	if (key != CELL_PROMISE)
		set_value(env, &slot_at(env, node, key)->vote, value.ballot,
			  (const char *)bytes + sizeof(value), value.size);
	if (value.ballot > node->promised)
		node->promised = node->highest = value.ballot;
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	struct node *node = state;
	const process_id *members;

	node->self = env_self(env);
	node->members = env_members(env, env_group(env), &members);
	node->leader = NO_PROCESS;
	node->outbox = (struct outbox){TIMER_OUTBOX, (enum sends)design_of(env)->sends,
				       design_of(env)->group_commit};
	for (uint64_t key = 0; (key = env_cell_next(env, key)) < OUTBOX_CELL; key++)
		load_cell(env, node, key);
	await_leader(env, node);
	if (boot == BOOT_FIRST && node->self == 0 && design_of(env)->skips_first_prepare)
		lead(env, node);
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
	return ELECTION_MAX;
}

static void declare(const void *options, struct declarations *declared)
{
	declared->stalls_in_partial_partitions = true;
}

static const struct field fields[] = {
	FIELD(struct body, ballot, FIELD_BALLOT), NUMBER(slot), NUMBER(chosen), {0}};

static const struct message_type messages[] = {
	[PREPARE] = {DESIGN_MESSAGE("Prepare", on_prepare)},
	[PROMISE] = {DESIGN_MESSAGE("Promise", on_promise), .promises = true},
	[ACCEPT] = {DESIGN_MESSAGE("Accept", on_accept)},
	[ACCEPTED] = {DESIGN_MESSAGE("Accepted", on_accepted), .promises = true},
	[HEARTBEAT] = {DESIGN_MESSAGE("Heartbeat", on_heartbeat)},
	[FETCH] = {DESIGN_MESSAGE("Fetch", on_fetch)},
	[CHOSEN] = {DESIGN_MESSAGE("Chosen", on_chosen)},
	[NACK] = {DESIGN_MESSAGE("Nack", on_nack)},
	{0},
};

static const struct option options[] = {
	{DESIGN_FLAG(skips_first_prepare, "n1 leads ballot 0 without phase 1")},
	{DESIGN_FLAG(early_accept, "a leader proposes while its own writes are pending")},
	{DESIGN_FLAG(early_prepare, "a candidate prepares before its own promise is durable")},
	{DESIGN_FLAG(thrifty, "a leader first asks only a quorum, without itself")},
	{DESIGN_FLAG(implicit_promise, "a vote raises the promise without another write")},
	{DESIGN_FLAG(stores_chosen, "chosen values are stored, without a sync of their own")},
	{DESIGN_FLAG(omits_chosen, "a promise carries a chosen value in place of a vote")},
	{DESIGN_FLAG(keeps_repeated, "a repeated vote is not written again")},
	{DESIGN_FLAG(successor, "the node after the leader has the shortest timeout")},
	{DESIGN_FLAG(late_apply, "a timer applies the chosen commands")},
	OUTBOX_OPTIONS,
	{0},
};

#define REPORTS (BALLOT_REPORTS | LEADER_REPORTS)
DESIGN_OBSERVATIONS;

const struct protocol ordeal_protocol = {
	.version = ORDEAL_VERSION,
	.size = sizeof(struct protocol),
	.name = "paxos-designs",
	.state_size = sizeof(struct node),
	.options_size = sizeof(struct design),
	.survives = {.survives_restart = true,
		     .survives_lost_unsynced = true,
		     .clock_drift_ppm = -1},
	.flexible_quorums = true,
	.enforces_guards = true,
	.boot = on_boot,
	.request = on_request,
	.durable = on_durable,
	.patience = longest_timeout,
	.declare = declare,
	.messages = messages,
	.options = options,
	.bugs = (const struct bug[]){{"acks-lazy-vote", "a new vote is synced first", "2.5"},
				     {"resigns", "a leader remains after a request", "3"},
				     {"flushes-newer-writes", "a sync covers only earlier writes",
				      "2.5"},
				     {"acks-repeat-early", "a repeated vote waits for the sync",
				      "2.5"},
				     {0}},
	.timers = (const struct timer_type[]){[TIMER_ELECTION] = {"election", on_election_timer},
					      [TIMER_HEARTBEAT] = {"heartbeat", on_heartbeat_timer},
					      [TIMER_OUTBOX] = {"outbox", on_outbox_timer},
					      [TIMER_APPLY] = {"apply", execute},
					      {0}},
	.inspectors = (const struct inspector[]){{INSPECTOR(0, "role"), inspect_role,
						  (const char *const[]){"follower", "candidate",
									"leader", NULL}},
						 {INSPECTOR(1, "term"), inspect_ballot},
						 {0}},
	.observes = observations,
};
