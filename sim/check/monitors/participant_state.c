/*
 * The participant-state checker: the settled value of each key has each committed write once, and
 * no aborted one. It compares values, so a node may undo, replay, batch and defer its commands.
 *
 * A run does not always show which nodes hold a key, or whether a node's app is its real state.
 * Invariant: a mismatch that a correct design could explain is only a condition.
 */
#include "sim/check/obligations.h"
#include "sim/check/participants/doubts.h"
#include "sim/check/participants/txn_executions.h"
#include "sim/check/write_index.h"
#include "sim/workload/history.h"
#include "sim/world/groups/placement.h"

#include <inttypes.h>

/* Fewer keys may be on one shard by chance, and fewer commits do not show a habit. */
enum { EVIDENCE_MIN = 3 };

struct txn_write {
	struct txn_write *earlier; /* Of the same key, in the order of completion. */
	uint32_t completion;       /* The index of its record in the history. */
	enum model_act act;
	uint64_t value;
	const struct commitment *txn; /* The committed attempt, or else the last one, or NULL. */
	uint64_t required, forbidden; /* The nodes that must have it, and that must not. */
};

struct written_key {
	struct written_key *next;
	uint64_t key;
	struct txn_write *writes;
	uint64_t in_all;       /* The nodes that have taken part in all its commits. */
	uint64_t coordinators; /* Of its writes. */
	uint64_t undecided;    /* The nodes that may still learn the outcome of one. */
};

struct state_mismatch {
	enum rule_id rule;
	const struct txn_write *write; /* NULL if no single write explains it. */
	bool is_final;                 /* No deferred apply can correct it. */
};

struct participant_state {
	struct ref_map by_key; /* struct written_key */
	struct written_key *keys;
	uint32_t indexed;    /* The number of history records that `keys` reflects. */
	uint64_t appliers;   /* The nodes that have applied any write. */
	bool shows_replicas; /* A write of several keys was applied as full replicas apply it. */
	bool serves_reads;   /* The app has executed a read, so it is more than a scratch copy. */
	bool omits_requests; /* A write has succeeded without a reported commit. */
	uint64_t matched_at,
		checks; /* The event and the size of the last comparison that passed. */
};

/* One comparison of all keys. */
struct state_review {
	struct world *world;
	struct participant_state *state;
	const struct monitor_run *run;
	const struct group *group;
	uint64_t nodes;  /* The members that can be compared. */
	bool may_block;  /* The heal has left out a node, so a participant may stay in doubt. */
	bool may_shard;  /* A node has called env_part(). */
	bool is_sharded; /* A node has split a command. */
	bool hides_decisions; /* The protocol does not report SAW_TXN_DECIDED. */
	bool differs, reported;
	bool has_idle_node; /* A mismatch is that of a participant which has applied nothing. */
	struct txn_commits commits[PROCESSES_MAX]; /* Valid if `differs` is set. */
};

/* ---- The expected writes --------------------------------------------------------------------- */

static void index_request(const struct state_review *review, uint32_t completion)
{
	struct world *world = review->world;
	struct participant_state *state = review->state;
	const struct app *app = review->group->app;
	const struct history_record *end = history_at(world, completion);
	const struct txn_execution execution = txn_execution_of(world, end->id);
	const struct told single = history_told(end);
	const bool has_parts = world->setup->parts;

	for (uint64_t i = 0, writes = 0; i < (has_parts ? end->value : 1); i++) {
		const struct told *part = has_parts ? history_part(world, end, i) : &single;

		if (app->operations[part->operation].reads) {
			state->serves_reads |= execution.queried || execution.applied;
			continue;
		}
		struct written_key *key = monitor_record(world, &state->by_key, part->key,
							 sizeof(*key));
		struct txn_write *write = arena_bump(&world->arena, sizeof(*write));

		if (!key->writes) {
			*key = (struct written_key){.next = state->keys, .key = part->key};
			state->keys = key;
		}
		*write = (struct txn_write){
			.earlier = key->writes,
			.completion = completion,
			.act = has_parts ? app->model->operations[part->operation].act : ACT_OTHER,
			.value = part->value};
		key->writes = write;
		state->shows_replicas |= writes++ &&
					 count_bits(execution.nodes) > review->may_shard;
	}
}

/* Returns the nodes that take part in the outcome. Adds those that still await it to the key. */
static uint64_t deciders_of(const struct state_review *review, const struct commitment *txn,
			    struct written_key *key)
{
	uint64_t nodes = txn->who, decided = 0;
	const struct part_in *part;

	for (ref_t at = txn->parts; at; at = part->next) {
		part = arena_at(&review->world->arena, at);
		const uint64_t node = UINT64_C(1) << part->process;

		decided |= part->decided ? node : 0;
		nodes &= part->vote == 1 + ONLY_HAS_READ ? ~node : UINT64_MAX;
		if (doubts_is_current(review->world, part) &&
		    doubts_affects_app(review->world, txn, part))
			key->undecided |= node;
	}
	key->undecided |= review->may_block ? nodes & ~decided : 0;
	key->coordinators |= UINT64_C(1) << txn->begun_by;
	return nodes;
}

/* A committed transaction has no effect if the app rejects it. */
static void derive_outcome(const struct state_review *review, struct written_key *key,
			   struct txn_write *write)
{
	struct world *world = review->world;
	const struct history_record *end = history_at(world, write->completion);
	const uint64_t appliers = txn_execution_of(world, end->id).nodes;
	const bool succeeded = end->type == HISTORY_OK && !end->refused;
	bool committed = false, aborted = !succeeded;
	uint64_t nodes = 0;

	write->txn = commitment_next(world, end->id, NULL);
	for (const struct commitment *txn = write->txn; txn;
	     txn = commitment_next(world, end->id, txn)) {
		const uint64_t deciders = deciders_of(review, txn, key);

		/* A sole participant may have served a retry in one phase, without a report. */
		aborted &= (txn->first_decision && count_bits(txn->who) != 1) ||
			   end->type != HISTORY_INFO;
		if (committed)
			continue;
		/* A successful response shows the commit of a request's only attempt. */
		committed = review->hides_decisions
				    ? succeeded && txn == write->txn && !txn->next_asked
				    : commitment_is_committed(world, txn);
		nodes = committed ? deciders : nodes | deciders;
		write->txn = committed ? txn : write->txn;
	}
	const bool took_effect = succeeded || (committed && appliers && !end->refused);

	write->required = committed && took_effect ? nodes : 0;
	write->forbidden = aborted && !committed ? nodes : 0;
	if (took_effect)
		key->in_all &= committed ? nodes : appliers;
	review->state->appliers |= appliers;
	review->state->omits_requests |= succeeded && !committed;
}

/* ---- The value of a key on one node ---------------------------------------------------------- */

static bool is_only_source(const struct written_key *key, const struct txn_write *write)
{
	for (const struct txn_write *other = key->writes; other; other = other->earlier)
		if (other != write && other->value == write->value)
			return false;
	return true;
}

/* Checks the elements of a list, or the one value of a register. */
static struct state_mismatch match_elements(struct world *world, const struct written_key *key,
					    process_id node, const uint64_t *elements, size_t count)
{
	struct state_mismatch missing = {.rule = RULE_NONE};
	uint32_t latest = 0; /* The invocation of a write that the value has. */

	for (const struct txn_write *write = key->writes; write; write = write->earlier) {
		const struct history_record *end = history_at(world, write->completion);
		const bool must_show = write->value && (write->act == ACT_APPEND || !count);
		size_t copies = 0;

		for (size_t i = 0; i < count; i++)
			copies += elements[i] == write->value;
		if (copies && write->forbidden >> node & 1 && is_only_source(key, write))
			return (struct state_mismatch){RULE_ABORTED_WRITE_APPLIED, write, true};
		if (copies > 1 && write->required >> node & 1 && is_only_source(key, write))
			return (struct state_mismatch){RULE_WRITE_APPLIED_TWICE, write, true};
		if (copies && end->invocation > latest && is_only_source(key, write))
			latest = end->invocation;
		if (!copies && must_show && write->required >> node & 1)
			missing = (struct state_mismatch){RULE_COMMITTED_WRITE_MISSING, write,
							  end->type == HISTORY_OK &&
								  latest > write->completion};
	}
	return missing;
}

/* `gain` is the balance minus the initial one. */
static struct state_mismatch match_balance(struct world *world, const struct written_key *key,
					   process_id node, uint64_t gain)
{
	struct state_mismatch mismatch = {.rule = RULE_BALANCE_DIFFERS};

	for (const struct txn_write *write = key->writes; write; write = write->earlier) {
		const request_id request = history_at(world, write->completion)->id;
		const bool applied = txn_execution_of(world, request).nodes >> node & 1;

		if (write->required >> node & 1) {
			gain -= write->value;
			if (!applied)
				mismatch = (struct state_mismatch){RULE_COMMITTED_WRITE_MISSING,
								   write, false};
		} else if (applied && !(write->forbidden >> node & 1)) {
			return (struct state_mismatch){
				.rule = RULE_NONE}; /* Its outcome is unknown. */
		}
	}
	return gain ? mismatch : (struct state_mismatch){.rule = RULE_NONE};
}

static struct state_mismatch match_value(struct world *world, const struct written_key *key,
					 process_id node, uint64_t value, uint64_t initial)
{
	uint64_t list[ANSWER_MAX / sizeof(uint64_t)];
	const enum model_act act = key->writes->act;
	size_t size = 0;

	if (act == ACT_ADD)
		return match_balance(world, key, node, value - initial);
	if (act == ACT_APPEND && value > UINT32_MAX) /* It is the digest of a list. */
		world_app_read_into(world, node, key->key, &(struct told){0}, list, &size);
	if (act == ACT_OTHER || size % sizeof(*list))
		return (struct state_mismatch){.rule = RULE_NONE};
	return size > sizeof(*list) ? match_elements(world, key, node, list, size / sizeof(*list))
				    : match_elements(world, key, node, &value, value != initial);
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

static bool applies_nothing(const struct state_review *review, process_id node)
{
	const struct process *process = world_process(review->world, node);

	return !process->taught && !process->applied && !process->app_overwritten &&
	       !(review->state->appliers >> node & 1);
}

static bool took_part(const struct state_review *review, process_id node)
{
	return review->commits[node].learned &&
	       check_of(review->world)->commitments->yes_voters >> node & 1;
}

/* Returns whether the node's app must be up to date, so that no correct design has the mismatch. */
static bool is_conclusive(const struct state_review *review, const struct written_key *key,
			  process_id node, struct state_mismatch mismatch)
{
	const struct process *process = world_process(review->world, node);
	const struct txn_commits *commits = &review->commits[node];
	const struct participant_state *state = review->state;
	/* A node may apply a command only to compute its response, and never undo or replay it. */
	const bool may_only_coordinate = key->coordinators >> node & 1 &&
					 (review->is_sharded || !commits->learned);
	const bool may_be_scratch = !state->serves_reads || may_only_coordinate;
	const bool is_plain_omission = mismatch.rule == RULE_COMMITTED_WRITE_MISSING &&
				       !process->crashes && !review->is_sharded;

	if (process->app_overwritten || (may_be_scratch && !is_plain_omission))
		return false;
	if (process->crashes && review->group->declared->survives.forgets_on_restart)
		return false;
	/* An unreported batch may have committed the request after all. */
	if (state->omits_requests && mismatch.rule == RULE_ABORTED_WRITE_APPLIED)
		return false;
	if (applies_nothing(review, node))
		return process->protocol->holds_data && (mismatch.write || took_part(review, node));
	if (commits->defers && commits->last_omitted > commits->last_prompt)
		return mismatch.is_final; /* It has caught up before, and may do so again. */
	/* A node is not lazy if it applies most commits at once, or did so with all until it
	 * stopped. */
	const bool is_prompt = commits->prompt > commits->learned / 2 ||
			       commits->last_prompt < commits->first_omitted;

	return mismatch.is_final || (commits->prompt >= EVIDENCE_MIN && is_prompt);
}

static void add_value(const struct state_review *review, process_id node, uint64_t key)
{
	char text[VALUE_TEXT_MAX];
	struct told value;

	world_app_read(review->world, node, key, &value);
	check_fact_now(
		review->world, node, "had %s in k%" PRIu64,
		write_index_describe(review->world, review->group->app, key, value.result, text),
		key);
}

static void report_mismatch(struct state_review *review, const struct written_key *key,
			    process_id node, struct state_mismatch mismatch)
{
	struct world *world = review->world;
	const struct txn_write *write = mismatch.write;

	if (write && write->txn->first_decision) {
		const struct part_in *first = arena_at(&world->arena, write->txn->first_decision);

		check_fact(world, &first->when_decided, "%s transaction %" PRIu64,
			   first->commit ? "committed" : "aborted", write->txn->txn);
	}
	if (write)
		check_fact_now(
			world, node,
			"%s the write of %" PRId64 " to k%" PRIu64 " by operation %" PRIu64 "%s",
			mismatch.rule == RULE_COMMITTED_WRITE_MISSING ? "still lacked" : "had",
			(int64_t)write->value, key->key,
			request_number(history_at(world, write->completion)->id),
			mismatch.rule == RULE_WRITE_APPLIED_TWICE ? " twice" : "");
	else
		add_value(review, node, key->key);
	check_report(
		world, mismatch.rule, node, "%s",
		mismatch.rule == RULE_PARTICIPANTS_DIFFER
			? "replicas that took part in the same commits must have the same state"
			: "a participant must apply each committed write once, and no aborted one");
	review->reported = true;
}

/* Notes a mismatch. Returns whether it is time to report it. */
static bool objects_to(struct state_review *review, const struct written_key *key, process_id node,
		       struct state_mismatch mismatch)
{
	if (mismatch.rule == RULE_NONE)
		return false;
	if (!review->differs)
		txn_executions_summarize(review->world, review->commits);
	review->differs = true;
	review->has_idle_node |= applies_nothing(review, node) &&
				 (mismatch.write || took_part(review, node));
	return !review->run->unfinished && is_conclusive(review, key, node, mismatch);
}

static void compare_holders(struct state_review *review, const struct written_key *key,
			    process_id a, process_id b)
{
	const struct state_mismatch mismatch = {.rule = RULE_PARTICIPANTS_DIFFER};
	const bool share_commits = key->in_all >> a & key->in_all >> b & 1;

	if (!objects_to(review, key, a, mismatch) || !objects_to(review, key, b, mismatch))
		return;
	if (!share_commits && review->commits[a].digest != review->commits[b].digest)
		return;
	add_value(review, a, key->key);
	report_mismatch(review, key, b, mismatch);
}

/* Without a declaration, a node holds a key if it has a value for it. If commands are never split,
 * so does each participant, except a coordinator without data. */
static uint64_t holders_of(const struct state_review *review, const struct written_key *key,
			   uint64_t with_value)
{
	const struct participant_state *state = review->state;
	const struct commitments *all = check_of(review->world)->commitments;
	const uint64_t declared = review->group->protocol->holds_data ? all->yes_voters : 0;

	if (review->group->protocol->replicas_of)
		return world_replicas_of(review->world, (process_id)lowest_bit(review->nodes),
					 key->key);
	if (review->is_sharded || !state->shows_replicas || state->by_key.count < EVIDENCE_MIN)
		return with_value;
	if (!all->begun) /* Only its votes show a participant that applies nothing. */
		with_value |= all->yes_voters & ~state->appliers;
	return with_value | (key->in_all & (state->appliers | ~key->coordinators | declared));
}

static void review_key(struct state_review *review, const struct written_key *key, uint64_t initial)
{
	uint64_t values[PROCESSES_MAX] = {0}, with_value = 0;
	struct told read;

	assert(key->writes);
	for (uint64_t left = review->nodes; left; left &= left - 1) {
		world_app_read(review->world, (process_id)lowest_bit(left), key->key, &read);
		values[lowest_bit(left)] = read.result;
		with_value |= read.result != initial ? left & -left : 0;
	}
	const uint64_t holders = holders_of(review, key, with_value) & review->nodes &
				 ~key->undecided;

	for (uint64_t left = holders & key->in_all; left && !review->reported; left &= left - 1) {
		const process_id node = (process_id)lowest_bit(left);
		const struct state_mismatch mismatch = match_value(review->world, key, node,
								   values[node], initial);

		review->state->checks += key->writes->txn != NULL;
		if (objects_to(review, key, node, mismatch))
			report_mismatch(review, key, node, mismatch);
	}
	for (uint64_t a = holders; a; a &= a - 1)
		for (uint64_t b = a & (a - 1); b && !review->reported; b &= b - 1) {
			review->state->checks++;
			if (values[lowest_bit(a)] != values[lowest_bit(b)])
				compare_holders(review, key, (process_id)lowest_bit(a),
						(process_id)lowest_bit(b));
		}
}

static void review_keys(struct state_review *review)
{
	struct world *world = review->world;
	struct participant_state *state = review->state;
	struct audit fresh;
	struct told initial;

	for (; state->indexed < history_count(world); state->indexed++) {
		const unsigned type = history_at(world, state->indexed)->type;

		if (type != HISTORY_INVOKE && type <= HISTORY_INFO)
			index_request(review, state->indexed);
	}
	state->checks = 0;
	state->omits_requests = false;
	for (struct written_key *key = state->keys; key; key = key->next) {
		key->in_all = UINT64_MAX;
		key->undecided = 0;
		for (struct txn_write *write = key->writes; write; write = write->earlier)
			derive_outcome(review, key, write);
	}
	world_audit_begin(world, &fresh, review->run->group);
	for (const struct written_key *key = state->keys; key && state->appliers; key = key->next)
		if (world_audit_read(&fresh, key->key, &initial) && initial.key == key->key)
			review_key(review, key, initial.result);
	world_audit_end(&fresh);
	state->matched_at = review->differs ? 0 : world->events;
}

static void review_participants(struct world *world, void *state, const struct monitor_event *event)
{
	const struct monitor_run *run = event->run;
	const struct commitments *all = check_of(world)->commitments;
	struct state_review review = {
		.world = world, .state = state, .run = run, .group = &world->groups[run->group]};

	if (!all || all->damage_reported || !run->quiescent || world->stop)
		return;
	if (!review.group->app || review.group->protocol->shards ||
	    run->consistency == CONSISTENCY_EVENTUAL)
		return;
	if (!run->unfinished && !monitor_has_evidence(world, JUDGE_PARTICIPANT_STATE,
						      judges[JUDGE_PARTICIPANT_STATE].hears))
		return;
	review.hides_decisions = !commitment_reports(world, review.group->first, SAW_TXN_DECIDED);
	review.may_block = first_bits(world->process_count) & ~run->core;
	if (review.may_block && !all->begun) /* The keys of the blocked transactions are unknown. */
		return;
	review.nodes = members_that_count(world, run->group, run->core) & ~run->damaged;
	for (unsigned i = 0; i < review.group->count; i++) {
		const struct process *member = world_process(world, review.group->members[i]);

		review.may_shard |= member->selects_parts;
		review.is_sharded |= member->splits_commands;
		review.nodes &= ~((uint64_t)(member->status != UP) << member->id);
	}
	if (review.nodes && review.state->matched_at != world->events)
		review_keys(&review);
	if (run->unfinished)
		*run->unfinished |= review.differs;
	else if (!review.differs || review.reported)
		check_count(world, JUDGE_PARTICIPANT_STATE, review.state->checks);
	else if (review.has_idle_node)
		obligations_note(run->obligations, OBLIGATION_PARTICIPANTS_APPLY, "", 0, 1);
	else
		obligations_note(
			run->obligations, OBLIGATION_PARTICIPANTS_MATCH,
			review.hides_decisions ? "it needs the observation txn_decided" : "", 0, 1);
}

static const struct monitor_handler handlers[] = {
	{ON_AWAITING, review_participants},
	{ON_FINAL_STATE, review_participants},
	{0},
};

const struct monitor participant_state_monitor = {.state_size = sizeof(struct participant_state),
						  .handlers = handlers};
