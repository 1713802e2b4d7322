/* The adapter's observations of a batch. It sees only the library's state and its messages. */
#include "tests/designs/raft/raft.h"

#include <string.h>

/* The manual asks for a commit before the configuration that depends on it. */
bool reports_are_late(const struct design *design)
{
	return design->membership == WHEN_SYNCED ||
	       (design->late_reports && design->membership != WHEN_APPENDED);
}

static void report_vote(struct node *node, uint64_t term, process_id vote)
{
	if (term > node->term)
		observe(node->raft.env, SAW_TERM_ENTERED, term, 0, 0);
	if (vote != NO_PROCESS)
		observe(node->raft.env, SAW_VOTED, term, vote, 0);
	if (term >= node->term) {
		node->term = term;
		node->vote = vote;
	}
}

static void report_hard_state(struct node *node)
{
	if (node->raft.term != node->term || node->raft.vote != node->vote)
		report_vote(node, node->raft.term, node->raft.vote);
}

void report_votes(struct node *node, const struct message *messages)
{
	struct env *env = node->raft.env;

	if (node->raft.design->hard_state_first)
		report_hard_state(node);
	for (const struct message *it = messages; it; it = it->next) {
		if (it->kind == GRANT)
			report_vote(node, it->body.term, it->to);
		if (it->kind == GRANT || it->kind == PRE_GRANT)
			observe(env, SAW_CANDIDATE_ENDORSED, it->to, it->body.term, 0);
		if (it->kind == REQUEST_VOTE || it->kind == PRE_VOTE)
			observe(env, SAW_VOTES_REQUESTED, it->body.term, 0, 0);
	}
	report_hard_state(node);
}

void report_voters(struct node *node, enum observation what, uint64_t index,
		   const struct configuration *configuration)
{
	if (configuration->old && node->raft.design->old_voters_first)
		observe(node->raft.env, what, index, configuration->old, configuration->voters);
	else
		observe(node->raft.env, what, index, configuration->voters, configuration->old);
}

void report_change(struct node *node, const struct entry *entry)
{
	struct configuration change;

	if (entry->kind != ENTRY_CHANGE)
		return;
	memcpy(&change, entry->command, CHANGE_SIZE);
	report_voters(node, SAW_VOTERS_CHANGED, entry->index + 1, &change);
}

static void report_role(struct node *node)
{
	struct configuration voters = {0};

	if (node->reported_leader && (!node->leads || node->reported_leader != node->term)) {
		observe(node->raft.env, SAW_LEADER_STEPPED_DOWN, node->reported_leader, 0, 0);
		node->reported_leader = 0;
	}
	if (!node->leads || node->reported_leader)
		return;
	if (node->raft.design->names_voters)
		voters = node->raft.elected_by;
	node->reported_leader = node->term;
	report_voters(node, SAW_LEADER_ELECTED, node->term, &voters);
}

static void report_commit(struct node *node, uint64_t commit)
{
	const struct raft *raft = &node->raft;
	uint64_t index = max(node->reported_commit, raft->base);

	if (commit <= node->reported_commit)
		return;
	node->reported_commit = commit;
	observe(raft->env, SAW_COMMIT_ADVANCED, commit, node->term, node->leads);
	while (raft->design->membership != WHEN_APPLIED && index < commit)
		report_change(node, raft->log[++index]);
}

void report_progress(struct node *node, const struct batch *batch)
{
	const struct configuration *latest = &batch->last->configuration;
	struct configuration *reported = &node->reported_configuration;

	report_role(node);
	if (node->raft.design->membership <= WHEN_SYNCED &&
	    memcmp(latest, reported, sizeof(*latest)) != 0 &&
	    !(BUG(node->raft.env, KEEPS_TRUNCATED_VOTERS) && latest->index < reported->index)) {
		report_commit(node, batch->commit_at_change);
		report_voters(node, SAW_CONFIG_ACTIVATED, latest->index, latest);
		*reported = *latest;
	}
	report_commit(node, batch->commit);
}
