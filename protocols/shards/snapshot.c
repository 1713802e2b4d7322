/*
 * A shard's replicated state in a snapshot of its base group: recent outcomes and results,
 * prepared branches, and the decisions that other shards have yet to hear.
 *
 * A running member that installs a snapshot skips log records. It keeps the locks of branches that
 * are still prepared, releases the others, and settles its own jobs whose decision it has skipped.
 */
#include "protocols/shards/shards.h"

#include "protocols/common/backlog.h"
#include "protocols/common/invariants.h"

#include <string.h>

/* An image is this header, the outcomes, the decisions, the completion records if the option
 * `completions` is not 0, and each branch with its command. */
struct image_header {
	uint64_t forgotten[PROCESSES_MAX];
	uint64_t next_outcome, decisions, branches;
};
struct saved_outcome {
	uint64_t txn, fate;
};
struct saved_decision {
	uint64_t txn, left, commit;
};
struct saved_branch {
	uint64_t txn;
	uint32_t who, is_recorded;
	uint64_t size;
};

/* ---- Taking ---------------------------------------------------------------------------------- */

static size_t put(void *image, size_t offset, const void *value, size_t size)
{
	if (image)
		memcpy((char *)image + offset, value, size);
	return offset + size;
}

size_t shards_image(const struct env *env, const void *state, void *bytes)
{
	const struct shards_options *options = env_options(env);
	const struct shards *shards = state;
	const struct manager *manager = &shards->manager;
	struct image_header header = {.next_outcome = manager->next_outcome};
	size_t size = sizeof(header);

	for (unsigned i = 0; i < OUTCOMES; i++) {
		struct saved_outcome saved = {manager->outcomes[i].txn,
					      manager->outcomes[i].outcome};

		size = put(bytes, size, &saved, sizeof(saved));
	}
	for (const struct txn_entry *it = shards->decisions.first; it; it = it->next) {
		const struct decision *decision = (const struct decision *)it;
		struct saved_decision saved = {it->txn, decision->left, decision->commit};

		size = put(bytes, size, &saved, sizeof(saved));
		header.decisions++;
	}
	if (options->completions)
		size += completions_image(&shards->completions,
					  bytes ? (char *)bytes + size : NULL);
	for (unsigned i = 0; i < BRANCHES; i++) {
		const struct branch *branch = manager->branches[i];

		if (!branch)
			continue;
		struct saved_branch saved = {branch->txn, (uint32_t)branch->who,
					     branch->is_recorded, branch->size};

		size = put(bytes, size, &saved, sizeof(saved));
		size = put(bytes, size, branch->command, branch->size);
		header.branches++;
	}
	memcpy(header.forgotten, manager->forgotten, sizeof(header.forgotten));
	put(bytes, 0, &header, sizeof(header));
	return size;
}

/* ---- Restoring ------------------------------------------------------------------------------- */

static const char *get(const char *at, void *value, size_t size)
{
	memcpy(value, at, size);
	return at + size;
}

static void restore_outcomes(struct manager *manager, const struct image_header *header,
			     const char *at)
{
	memset(manager->outcome_counts, 0, sizeof(manager->outcome_counts));
	for (unsigned i = 0; i < OUTCOMES; i++) {
		struct saved_outcome saved;

		at = get(at, &saved, sizeof(saved));
		manager->outcomes[i].txn = saved.txn;
		if (saved.txn)
			manager->outcome_counts[manager_outcome_hash(saved.txn)]++;
		manager->outcomes[i].outcome = (enum fate)saved.fate;
	}
	manager->next_outcome = (unsigned)header->next_outcome;
	memcpy(manager->forgotten, header->forgotten, sizeof(manager->forgotten));
}

static void arm_restored_decisions(struct env *env, void *state, void *argument)
{
	struct shards *shards = state;
	unsigned armed = 0, batch = env_buggify(env, SHORT_BATCH) ? 1 : BACKLOG_BATCH;

	(void)argument;
	for (struct txn_entry *it = shards->decisions.first; it; it = it->next) {
		struct decision *decision = (struct decision *)it;

		if (!decision->needs_timer)
			continue;
		if (armed++ == batch) {
			env_later(env, arm_restored_decisions, NULL);
			return;
		}
		decision->needs_timer = false;
		shards_wait(env, TELL, it->txn, 2);
	}
}

/* Decisions accumulate while another shard is down. Only one batch of the old timers is disarmed,
 * and the others expire without effect. */
static void restore_decisions(struct env *env, struct shards *shards, const char *at,
			      uint64_t count)
{
	struct txn_list *decisions = &shards->decisions;

	for (unsigned dropped = 0; decisions->first; dropped++) {
		if (dropped < BACKLOG_BATCH)
			env_disarm(env, TELL, decisions->first->txn);
		txn_list_delete(env, decisions, decisions->first);
	}
	while (count--) {
		struct decision *decision = env_alloc(env, sizeof(*decision));
		struct saved_decision saved;

		at = get(at, &saved, sizeof(saved));
		*decision = (struct decision){.entry = {.txn = saved.txn, .type = DECIDED},
					      .left = saved.left,
					      .commit = saved.commit != 0,
					      .needs_timer = true};
		txn_list_insert(env, decisions, decisions->last, &decision->entry);
	}
	arm_restored_decisions(env, shards, NULL);
}

/* Returns the end of the table's image. */
static const char *restore_completions(struct env *env, struct completions *table, const char *at)
{
	const struct shards_options *options = env_options(env);

	if (!options->completions)
		return at;
	completions_clear(env, table);
	return at + completions_merge(env, table, (uint64_t)options->completions, at);
}

static bool holds_branch(const char *at, uint64_t count, uint64_t txn)
{
	for (struct saved_branch saved; count--; at += saved.size) {
		at = get(at, &saved, sizeof(saved));
		if (saved.txn == txn)
			return true;
	}
	return false;
}

/* This records wrong outcomes, which restore_outcomes() then replaces. */
static void drop_decided_branches(struct env *env, struct manager *manager, const char *at,
				  uint64_t count)
{
	for (unsigned i = 0; i < BRANCHES; i++) {
		struct branch *branch = manager->branches[i];

		if (!branch || holds_branch(at, count, branch->txn))
			continue;
		env_disarm(env, IN_DOUBT, branch->txn);
		manager_drop(env, manager, branch);
	}
}

static void add_branches(struct env *env, struct manager *manager, const char *at, uint64_t count)
{
	for (struct saved_branch saved; count--; at += saved.size) {
		at = get(at, &saved, sizeof(saved));
		if (manager_branch(manager, saved.txn))
			continue;
		struct branch *branch = manager_begin(
			env, manager,
			&(struct branch){.txn = saved.txn,
					 .who = saved.who,
					 .is_recorded = saved.is_recorded},
			at, saved.size);
		bool locked = branch && manager_lock(env, manager, branch);

		ORDEAL_ASSERT(env, locked); /* They were all prepared together. */
		shards_hold_prepared(env, manager, branch);
	}
}

/* Their records may have been skipped, so nothing else would free them. */
static void forget_proposals(struct env *env, struct shards *shards)
{
	while (shards->proposals.first)
		txn_list_delete(env, &shards->proposals, shards->proposals.first);
}

void shards_restore(struct env *env, void *state, uint64_t index, const void *bytes, size_t size)
{
	struct shards *shards = state;
	struct image_header header;
	const char *outcomes = get(bytes, &header, sizeof(header));
	const char *decisions = outcomes + OUTCOMES * sizeof(struct saved_outcome);
	const char *completions = decisions + header.decisions * sizeof(struct saved_decision);
	const char *branches = restore_completions(env, &shards->completions, completions);

	(void)index;
	drop_decided_branches(env, &shards->manager, branches, header.branches);
	add_branches(env, &shards->manager, branches, header.branches);
	restore_outcomes(&shards->manager, &header, outcomes);
	manager_assert_invariants(env, &shards->manager);
	restore_decisions(env, shards, decisions, header.decisions);
	forget_proposals(env, shards);
	/* The branches may have other places on this member. */
	image_assert_restored(env, shards, shards_image, bytes, size,
			      (size_t)(branches - (const char *)bytes));
	gateway_restored(env, shards);
	env_sometimes(env, SNAPSHOT_RESTORED);
}
