/* The adapter's disk. A snapshot's header is the body of the message that would carry it. */
#include "tests/designs/raft/raft.h"

#include <string.h>

enum cell { CELL_VOTE, CELL_COMMIT, CELL_SYNC };

struct stored_vote {
	uint64_t term, vote;
};

static void read_cell(struct env *env, enum cell cell, void *value)
{
	const void *stored;
	size_t size;

	if (env_cell_get(env, cell, &stored, &size) == WHOLE)
		memcpy(value, stored, size);
}

static void drop_log(struct env *env, uint64_t snapshot)
{
	env_log_truncate(env, env_log_first(env));
	env_log_discard(env, snapshot);
}

static void load_snapshot(struct node *node)
{
	struct env *env = node->raft.env;
	struct body header = {.configuration.voters = env_voters(env)};
	struct snapshot_view snapshot;
	struct record_view entry;

	if (env_snapshot_get(env, &snapshot) == WHOLE)
		memcpy(&header, snapshot.header, sizeof(header));
	raft_reset_log(&node->raft, &header);
	/* A crash may have interrupted the snapshot's installation. */
	if (env_log_first(env) <= header.index &&
	    (env_log_read(env, header.index, &entry) != WHOLE || entry.term != header.log_term))
		drop_log(env, header.index);
	storage_restore(node);
}

/* Every node creates the same entries of term 1, without a leader. */
static void bootstrap(struct raft *raft)
{
	struct configuration first = {0};
	uint64_t left = env_voters(raft->env);

	for (uint64_t index = 1; index <= raft->bootstrapped; index++) {
		first.voters |= index == raft->bootstrapped ? left : left & -left;
		left &= left - 1;
		if (index > raft->last)
			raft_append(raft, 1, ENTRY_CHANGE, &first, CHANGE_SIZE);
	}
	raft->term = max(raft->term, raft->bootstrapped != 0);
	if (raft->design->bootstrap == BOOTSTRAP_EACH_VOTER)
		raft->commit = max(raft->commit, raft->bootstrapped);
}

void storage_load(struct node *node)
{
	struct raft *raft = &node->raft;
	struct env *env = raft->env;
	struct stored_vote stored = {0, NO_PROCESS};
	struct record_view entry;

	raft->bootstrapped = raft->design->bootstrap != BOOTSTRAP_NONE;
	if (raft->design->bootstrap == BOOTSTRAP_EACH_VOTER &&
	    raft->design->membership >= WHEN_COMMITTED)
		raft->bootstrapped = (uint64_t)__builtin_popcountll(env_voters(env));
	load_snapshot(node);
	while (env_log_read(env, raft->last + 1, &entry) == WHOLE)
		raft_append(raft, entry.term, entry.tag, entry.command, entry.size);
	env_log_truncate(env, raft->last + 1);
	raft->persisted = raft->last;
	raft->unwritten = raft->last + 1;
	read_cell(env, CELL_VOTE, &stored);
	read_cell(env, CELL_COMMIT, &node->commit);
	raft->term = node->term = node->durable_term = stored.term;
	raft->vote = node->vote = (process_id)stored.vote;
	raft->commit = max(raft->commit, node->commit);
	/* A change is proposed only after the previous one is committed. */
	uint64_t change = raft->log[raft->last]->configuration.index;

	if (change > raft->base)
		raft->commit = max(raft->commit, raft->log[change - 1]->configuration.index);
	bootstrap(raft);
	if (stored.term)
		observe(env, SAW_TERM_ENTERED, stored.term, 0, 0);
	observe(env, SAW_VOTE_STORED, stored.term, stored.vote, 0);
}

static void save_snapshot(struct node *node, uint64_t index, const void *image, size_t size)
{
	const struct entry *last = node->raft.log[index];
	struct body header = {
		.index = index, .log_term = last->term, .configuration = last->configuration};

	env_snapshot_stage(node->raft.env, 0, image, size);
	env_snapshot_commit(node->raft.env, index, size, &header, sizeof(header));
}

void storage_write(struct node *node)
{
	struct raft *raft = &node->raft;
	struct env *env = raft->env;
	ticket_t before = env_log_ticket(env), first = 0;

	if (raft->term != node->term || raft->vote != node->vote) {
		first = env_cell_put(env, CELL_VOTE, &(struct stored_vote){raft->term, raft->vote},
				     sizeof(struct stored_vote));
		observe(env, SAW_VOTE_STORED, raft->term, raft->vote, 0);
	}
	if (raft->image) {
		save_snapshot(node, raft->base, raft->image, raft->image_size);
		drop_log(env, raft->base);
		env_free(env, raft->image);
		raft->image = NULL;
	}
	env_log_truncate(env, raft->unwritten);
	for (; raft->unwritten <= raft->last; raft->unwritten++) {
		const struct entry *entry = raft->log[raft->unwritten];

		env_log_append(env, entry->term, entry->command, entry->size);
		env_tag(env, entry->kind);
	}
	bool must_sync = env_log_ticket(env) != before;

	if (raft->commit != node->commit && raft->design->stores_commit) {
		ticket_t ticket = env_cell_put(env, CELL_COMMIT, &raft->commit, sizeof(uint64_t));

		if (!must_sync)
			env_write_lazily(env, ticket);
	}
	if (must_sync)
		node->forced = env_log_ticket(env);
	if (must_sync && raft->design->atomic && (first || before))
		env_write_as_one(env, first ? first : before + 1);
	if (!must_sync || !raft->design->group_commit || raft->design->storage == STORAGE_BLOCKING)
		return;
	env_write_lazily(env, before + 1);
	if (!node->sync_due)
		env_arm(env, TIMER_SYNC, 0, 0, DISK_DELAY);
	node->sync_due = true;
}

void storage_sync(struct node *node)
{
	node->sync_due = false;
	env_cell_put(node->raft.env, CELL_SYNC, &node->forced, sizeof(node->forced));
}

void storage_restore(struct node *node)
{
	struct snapshot_view snapshot;
	struct body header;

	if (env_snapshot_get(node->raft.env, &snapshot) != WHOLE ||
	    snapshot.index <= node->raft.applied)
		return;
	memcpy(&header, snapshot.header, sizeof(header));
	env_app_restore(node->raft.env, snapshot.index, snapshot.image, snapshot.image_size);
	node->raft.applied = snapshot.index;
	report_voters(node, SAW_SNAPSHOT_RESTORED, snapshot.index, &header.configuration);
	if (header.configuration.index)
		report_voters(node, SAW_VOTERS_CHANGED, snapshot.index + 1, &header.configuration);
}

void storage_compact(struct node *node)
{
	struct raft *raft = &node->raft;
	uint64_t trailing = (uint64_t)raft->design->trailing;
	size_t size;

	if (!raft->design->snapshot || raft->applied < raft->bootstrapped ||
	    raft->applied < raft->compacted + trailing + (uint64_t)raft->design->snapshot)
		return;
	const void *image = env_app_image(raft->env, &size);

	report_voters(node, SAW_SNAPSHOT_TAKEN, raft->applied,
		      &raft->log[raft->applied]->configuration);
	save_snapshot(node, raft->applied, image, size);
	raft->compacted = raft->applied - trailing;
	env_log_discard(raft->env, raft->compacted);
	observe(raft->env, SAW_COMPACTED, raft->compacted, 0, 0);
	node->forced = env_log_ticket(raft->env);
}
