/*
 * A member of a shard: what the log below says, done to the locks and the data; and what is said
 * to other shards.
 *
 * What is asked is answered from what the log has said already; else it is proposed, and all who
 * then apply it answer: whoever is first is near the leader, and is asked the next time. While a
 * member catches up after a boot it tells nobody anything.
 */
#include "protocols/shards/shards.h"

#include <string.h>

/* ---- Who is where ---------------------------------------------------------------------------- */

unsigned shard_of(const struct env *env, const struct shards *shards, process_id id)
{
	const process_id *members;

	for (unsigned i = 0; i < shards->count; i++) {
		unsigned count = env_members(env, shards->group[i], &members);

		if (id >= members[0] && id <= members[count - 1])
			return i;
	}
	return shards->count;
}

void shards_ask_another(const struct env *env, struct shards *shards, unsigned shard)
{
	const process_id *members;
	unsigned count = env_members(env, shards->group[shard], &members);

	if (shard != shards->own) /* there it is itself at the log */
		shards->contact[shard] =
			members[(shards->contact[shard] - members[0] + 1u) % count];
}

/* ---- What is said ---------------------------------------------------------------------------- */

void shards_wait(struct env *env, unsigned timer, uint64_t txn, unsigned tries)
{
	const struct shards_options *options = env_options(env);
	unsigned doublings = tries < DOUBLINGS ? tries : DOUBLINGS;

	env_arm(env, timer, txn, options->timeout[0] << doublings,
		options->timeout[1] << doublings);
}

static bool may_be_lost(const struct env *env, const struct shards *shards,
			const struct proposal *proposal)
{
	const struct shards_options *options = env_options(env);
	nanoseconds least = options->timeout[0], most = options->timeout[1] << DOUBLINGS_AT_MOST;
	nanoseconds wait = (2 * shards->lag > least ? 2 * shards->lag : least) << proposal->tries;

	return env_now(env) - proposal->last >= (wait < most ? wait : most);
}

void shards_propose(struct env *env, struct shards *shards, const struct shards_record *record,
		    const void *part, size_t size)
{
	struct proposal *proposal = txn_list_find(&shards->proposals, record->txn, record->type);
	uint8_t bytes[COMMAND_MAX];

	if (proposal && !may_be_lost(env, shards, proposal))
		return;
	if (!proposal) {
		proposal = env_alloc(env, sizeof(*proposal));
		proposal->entry = (struct txn_entry){.txn = record->txn, .type = record->type};
		txn_list_insert(env, &shards->proposals, NULL, &proposal->entry);
	} else if (proposal->tries < DOUBLINGS) {
		proposal->tries++;
	}
	proposal->last = env_now(env);
	memcpy(bytes, record, sizeof(*record));
	if (part)
		memcpy(bytes + sizeof(*record), part, size);
	env_propose(env, env_base(env), bytes, sizeof(*record) + size);
}

/* The log has said it, whoever has proposed it. */
static void proposal_applied(struct env *env, struct shards *shards,
			     const struct shards_record *record)
{
	struct proposal *applied = txn_list_find(&shards->proposals, record->txn, record->type);

	if (!applied)
		return;
	nanoseconds lag = env_now(env) - applied->last;

	shards->lag -= shards->lag / 8;
	if (shards->lag < lag)
		shards->lag = lag;
	txn_list_delete(env, &shards->proposals, &applied->entry);
}

void shards_send_outcome(struct env *env, process_id to, uint64_t txn, bool commit)
{
	struct txn_outcome *outcome = env_send(env, to, OUTCOME, 0);

	*outcome = (struct txn_outcome){.txn = txn, .commit = commit};
}

/* YES carries the result of the part, and COMPLETED its recorded result. */
static void send_vote(struct env *env, const struct shards *shards, uint64_t txn, const void *part,
		      unsigned how)
{
	struct vote *vote = env_send(env, txn_coordinator(txn), VOTE, 0);
	size_t size;

	*vote = (struct vote){.txn = txn, .how = how};
	if (how == YES) {
		const struct branch *branch = manager_branch(&shards->manager, txn);
		const void *answer = env_query(env, branch->command, branch->size, &size);

		env_attach(env, vote, 0, 0, answer, size);
	} else if (how == COMPLETED) {
		const struct completion *record = completions_find(&shards->completions,
								   completions_request_of(part));

		env_attach(env, vote, 0, 0, record->result, record->size);
	}
}

static void send_ack(struct env *env, process_id to, uint64_t txn)
{
	struct about *about = env_send(env, to, ACK, 0);

	about->txn = txn;
}

/* ---- Decisions of this shard's log ----------------------------------------------------------- */

static struct decision *decision_of(const struct shards *shards, uint64_t txn)
{
	return txn_list_find(&shards->decisions, txn, DECIDED);
}

enum fate shards_decision(struct shards *shards, uint64_t txn)
{
	const struct decision *decision = decision_of(shards, txn);

	if (decision)
		return decision->commit ? COMMITTED : ABORTED;
	return manager_branch(&shards->manager, txn) ? NEVER_VOTED
						     : manager_fate(&shards->manager, txn);
}

/* Of what is too old to be remembered, the log says that it was aborted: all have heard of it, or
 * it was never decided. */
static bool is_open(struct shards *shards, uint64_t txn, bool *commit)
{
	enum fate fate = shards_decision(shards, txn);

	*commit = fate == COMMITTED;
	return fate == NEVER_VOTED;
}

/* To all who have not heard of it; when all have, to the log. */
static void tell(struct env *env, struct shards *shards, struct decision *decision)
{
	uint64_t txn = decision->entry.txn;

	for (unsigned i = 0; i < shards->count; i++)
		if (decision->left >> i & 1)
			shards_send_outcome(env, shards->contact[i], txn, decision->commit);
	if (!decision->left)
		shards_propose(env, shards, &(struct shards_record){.type = ENDED, .txn = txn},
			       NULL, 0);
	shards_wait(env, TELL, txn, decision->tries++);
}

/* ---- What the log says ----------------------------------------------------------------------- */

static void apply_booted(struct env *env, struct shards *shards, const struct shards_record *record,
			 uint64_t index)
{
	if (record->who != env_self(env) || record->txn != shards->boot || shards->manager.boots)
		return;
	shards->manager.boots = index; /* no other boot has this number, and the next a higher */
	env_disarm(env, BOOTING, 0);
}

void shards_hold_prepared(struct env *env, struct manager *manager, struct branch *branch)
{
	manager_prepare(env, manager, branch);
	if (BUG(env, LETS_GO_EARLY))
		manager_let_go(env, branch);
	shards_wait(env, IN_DOUBT, branch->txn, 1);
}

static unsigned prepare(struct env *env, struct shards *shards, const struct shards_record *record,
			size_t size)
{
	struct manager *manager = &shards->manager;
	const unsigned recalled = record->is_recorded ? shards_recall(env, shards, record + 1)
						      : YES;

	if (recalled != YES)
		return recalled;
	struct branch *branch = manager_begin(env, manager,
					      &(struct branch){.txn = record->txn,
							       .who = record->who,
							       .is_recorded = record->is_recorded},
					      record + 1, size - sizeof(*record));

	if (!branch || !manager_lock(env, manager, branch))
		return IN_THE_WAY;
	if (!env_allowed(env, branch->command, branch->size)) {
		shards_record_result(env, shards, branch, NULL, 0);
		return NOT_ALLOWED;
	}
	shards_hold_prepared(env, manager, branch);
	return YES;
}

static void apply_prepared(struct env *env, struct shards *shards,
			   const struct shards_record *record, size_t size)
{
	struct manager *manager = &shards->manager;
	uint64_t txn = record->txn;

	if (manager_branch(manager, txn) || manager_fate(manager, txn) != NEVER_VOTED) {
		env_sometimes(env, APPLIED_TWICE);
		return;
	}
	unsigned how = prepare(env, shards, record, size);

	if (how != YES)
		manager_refuse(env, manager, txn);
	if (manager->boots)
		send_vote(env, shards, txn, record + 1, how);
}

/* This shard does its part, or drops it. */
static void finish(struct env *env, struct shards *shards, uint64_t txn, bool commit)
{
	struct manager *manager = &shards->manager;
	struct branch *branch = manager_branch(manager, txn);

	if (branch) {
		env_disarm(env, IN_DOUBT, txn);
		manager_decide(env, manager, branch, commit, false);
	} else if (manager_fate(manager, txn) == NEVER_VOTED) {
		manager_remember(manager, txn, commit ? COMMITTED : ABORTED);
	}
}

/* The first decision counts, whoever wrote it there. */
static void apply_decided(struct env *env, struct shards *shards,
			  const struct shards_record *record)
{
	bool commit, open = is_open(shards, record->txn, &commit);
	uint64_t others = record->who & ~((uint64_t)1 << shards->own);

	if (open || BUG(env, LAST_DECISION_COUNTS)) {
		commit = record->commit;
		if (!manager_branch(&shards->manager, record->txn)) /* it has no part in it */
			env_observe(env, SAW_TXN_DECIDED, record->txn, commit, 0, NULL, 0);
		finish(env, shards, record->txn, commit);
	} else {
		env_sometimes(env, APPLIED_TWICE);
	}
	gateway_decided(env, shards, record->txn, commit);
	if (!open || !others)
		return;
	struct decision *decision = env_alloc(env, sizeof(*decision));

	*decision = (struct decision){
		.entry = {.txn = record->txn, .type = DECIDED}, .left = others, .commit = commit};
	txn_list_insert(env, &shards->decisions, NULL, &decision->entry);
	if (record->by == env_self(env) && shards->manager.boots)
		tell(env, shards, decision);
	else
		shards_wait(env, TELL, record->txn, 2);
}

static void apply_ended(struct env *env, struct shards *shards, uint64_t txn)
{
	struct decision *ended = decision_of(shards, txn);

	if (!ended)
		return;
	env_disarm(env, TELL, txn);
	txn_list_delete(env, &shards->decisions, &ended->entry);
}

void shards_applied(struct env *env, void *state, group_id group, uint64_t index,
		    const void *command, size_t size)
{
	struct shards *shards = state;
	const struct shards_record *record = command;
	const struct branch *branch = size ? manager_branch(&shards->manager, record->txn) : NULL;
	bool does = branch && record->commit; /* its part, at this index */
	size_t result_size;
	const void *result = env_apply(env, index, does ? branch->command : NULL,
				       does ? branch->size : 0, &result_size);

	(void)group;
	if (!size)
		return;
	if (does) {
		if (branch->is_recorded)
			ORDEAL_ASSERT(env, result_size > 0);
		shards_record_result(env, shards, branch, result, result_size);
	}
	proposal_applied(env, shards, record);
	switch ((enum record_type)record->type) {
	case BOOTED: apply_booted(env, shards, record, index); break;
	case PREPARED: apply_prepared(env, shards, record, size); break;
	case DECIDED: apply_decided(env, shards, record); break;
	case ENDED: apply_ended(env, shards, record->txn); break;
	case HEARD:
		finish(env, shards, record->txn, record->commit);
		if (shards->manager.boots)
			send_ack(env, (process_id)record->by, record->txn);
	}
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void shards_on_prepare(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct shards *shards = state;
	const struct prepare *asked = body;
	const struct branch *branch = manager_branch(&shards->manager, asked->txn);
	struct record_view view = {0};

	(void)from, (void)count;
	if (branch)
		send_vote(env, shards, asked->txn, NULL, YES);
	else if (manager_fate(&shards->manager, asked->txn) != NEVER_VOTED)
		send_vote(env, shards, asked->txn, NULL, IN_THE_WAY);
	else if (env_next_record(body, &view))
		shards_propose(env, shards,
			       &(struct shards_record){.type = PREPARED,
						       .txn = asked->txn,
						       .who = asked->who,
						       .is_recorded = asked->is_recorded},
			       view.command, view.size);
}

void shards_on_outcome(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct shards *shards = state;
	const struct txn_outcome *outcome = body;

	(void)count;
	if (!manager_branch(&shards->manager, outcome->txn) &&
	    manager_fate(&shards->manager, outcome->txn) != NEVER_VOTED)
		send_ack(env, from, outcome->txn);
	else
		shards_propose(env, shards,
			       &(struct shards_record){.type = HEARD,
						       .txn = outcome->txn,
						       .commit = outcome->commit,
						       .by = from},
			       NULL, 0);
}

void shards_on_ack(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct shards *shards = state;
	const struct about *about = body;
	struct decision *decision = decision_of(shards, about->txn);
	unsigned shard = shard_of(env, shards, from);

	(void)count;
	if (!decision || !(decision->left >> shard & 1))
		return;
	decision->left &= ~((uint64_t)1 << shard);
	if (!decision->left)
		tell(env, shards, decision);
}

/* It may be that nobody has decided yet, or that this member has not heard of it: the log knows. */
void shards_on_inquiry(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct shards *shards = state;
	const struct inquiry *asked = body;
	bool commit, open = is_open(shards, asked->txn, &commit);

	(void)count;
	if (!open || BUG(env, PRESUMES_ABORT)) {
		shards_send_outcome(env, from, asked->txn, commit);
		return;
	}
	env_sometimes(env, DECIDED_FOR_IT);
	shards_propose(env, shards,
		       &(struct shards_record){.type = DECIDED,
					       .txn = asked->txn,
					       .who = (uint32_t)asked->who,
					       .by = env_self(env)},
		       NULL, 0);
}

/* ---- Timer handlers -------------------------------------------------------------------------- */

void shards_in_doubt(struct env *env, void *state, uint64_t txn)
{
	struct shards *shards = state;
	struct branch *branch = manager_branch(&shards->manager, txn);
	unsigned shard = shard_of(env, shards, txn_coordinator(txn));

	env_sometimes(env, WAS_IN_DOUBT);
	if (branch->asked++)
		shards_ask_another(env, shards, shard);
	struct inquiry *inquiry = env_send(env, shards->contact[shard], INQUIRY, 0);

	*inquiry = (struct inquiry){.txn = txn, .who = branch->who};
	shards_wait(env, IN_DOUBT, txn, branch->asked);
}

void shards_tell(struct env *env, void *state, uint64_t txn)
{
	struct shards *shards = state;
	struct decision *decision = decision_of(shards, txn);

	if (!decision)
		return; /* A snapshot has ended it: see restore_decisions(). */
	if (BUG(env, TELLS_ONCE) && decision->left)
		return;
	if (txn_coordinator(txn) != env_self(env))
		env_sometimes(env, TOLD_FOR_IT);
	for (unsigned i = 0; i < shards->count; i++)
		if (decision->left >> i & 1)
			shards_ask_another(env, shards, i);
	tell(env, shards, decision);
}

/* ---- Boot ------------------------------------------------------------------------------------ */

void shards_booting(struct env *env, void *state, uint64_t key)
{
	struct shards *shards = state;

	shards_propose(
		env, shards,
		&(struct shards_record){.type = BOOTED, .txn = shards->boot, .who = env_self(env)},
		NULL, 0);
	shards_wait(env, BOOTING, key, 0);
}

void shards_boot(struct env *env, void *state, enum boot boot)
{
	const struct shards_options *options = env_options(env);
	struct shards *shards = state;
	uint64_t siblings = env_siblings(env);

	(void)boot; /* all comes again from below */
	shards->manager.is_replica = true;
	shards->manager.outcome_capacity = (unsigned)options->outcomes;
	for (group_id group = 0; siblings >> group; group++) {
		const process_id *members;

		if (!(siblings >> group & 1))
			continue;
		if (group == env_group(env))
			shards->own = shards->count;
		env_members(env, group, &members);
		shards->contact[shards->count] = group == env_group(env) ? env_self(env)
									 : members[0];
		shards->group[shards->count++] = group;
	}
	shards->boot = env_random(env, UINT32_MAX);
	shards->boot = shards->boot << 32 | env_random(env, UINT32_MAX);
	shards_booting(env, state, 0);
}
