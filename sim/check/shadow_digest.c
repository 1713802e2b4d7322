/* See shadow_digest.h. The digests of a set's elements are added, so their order does not count. */
#include "sim/check/shadow_digest.h"

#include "sim/check/promises/surviving_promises.h"

bool shadow_digest_covers(const struct protocol *protocol, unsigned checker)
{
	switch (checker) {
	case JUDGE_EXACTLY_ONCE: return protocol->ballots != BALLOTS_REWRITABLE;
	case JUDGE_ELECTION_SAFETY:
	case JUDGE_VOTE_ONCE:
	case JUDGE_PERSIST_BEFORE_SEND:
	case JUDGE_TERM_MONOTONE:
	case JUDGE_LEADER_APPEND_ONLY:
	case JUDGE_LOG_TERMS:
	case JUDGE_LOG_MATCHING:
	case JUDGE_STATE_MACHINE_SAFETY:
	case JUDGE_COMMIT_DURABLE:
	case JUDGE_COMMIT_RULE:
	case JUDGE_LEADER_COMPLETENESS:
	case JUDGE_COMMIT_MONOTONE:
	case JUDGE_BALLOT_PROMISE:
	case JUDGE_ONE_VALUE_PER_BALLOT:
	case JUDGE_SHOWS_SAFE:
	case JUDGE_AGREEMENT:
	case JUDGE_FRESH_READ:
	case JUDGE_ONE_DECISION:
	case JUDGE_UNANIMITY:
	case JUDGE_LOCKS:
	case JUDGE_PROTOCOL_CRASHED:
	case JUDGE_NO_HIDDEN_STATE:
	case JUDGE_LINEARIZABILITY:
	case JUDGE_ISOLATION:
	case JUDGE_SERIALIZABILITY: return true;
	default: return false;
	}
}

uint64_t shadow_entry_digest(const struct world *world, ref_t ref)
{
	uint64_t digest = ref != 0;

	for (; ref && entry_at(world, ref)->parent; ref = entry_at(world, ref)->parent) {
		const struct entry *entry = entry_at(world, ref);

		digest = DIGEST_OF(digest, entry->index, entry->term, entry_digest(world, entry));
	}
	return digest;
}

static uint64_t voters_digest(const struct voters *voters)
{
	return DIGEST_OF(voters->from, voters->set, voters->also);
}

uint64_t shadow_used_length(const struct world *world, const struct pages *pages)
{
	static const char zeros[PAGE_BYTES];
	uint32_t page = pages->capacity;

	while (page && !pages->page[page - 1])
		page--;
	if (!page)
		return 0;
	const char *bytes = arena_at(&world->arena, pages->page[page - 1]);
	size_t used = PAGE_BYTES;

	while (used >> pages->width > 1 && !memcmp(bytes + used / 2, zeros, used / 2))
		used /= 2;
	return ((uint64_t)(page - 1) << pages->shift) + (used >> pages->width);
}

bool shadow_previous_index(const struct pages *pages, uint64_t *index)
{
	assert(*index <= (uint64_t)pages->capacity << pages->shift);
	while (*index > 0) {
		const uint64_t page = --*index >> pages->shift;

		if (pages->page[page])
			return true;
		*index = page << pages->shift;
	}
	return false;
}

static uint64_t entries_digest(const struct world *world, const struct ledger *ledger)
{
	uint64_t digest = 0;

	for (uint64_t index = shadow_used_length(world, &ledger->entries.first);
	     shadow_previous_index(&ledger->entries.first, &index);) {
		const ref_t *first = pages_find(&world->arena, &ledger->entries.first, index);

		for (ref_t at = first ? *first : 0; at; at = entry_at(world, at)->next)
			digest += digest_mix(shadow_entry_digest(world, at),
					     entry_at(world, at)->holders);
	}
	return digest;
}

static uint64_t term_facts_digest(const struct world *world, ref_t at)
{
	uint64_t digest = 0;

	for (; at; at = term_fact_at(world, at)->older) {
		const struct term_fact *fact = term_fact_at(world, at);

		digest = DIGEST_OF(digest, fact->term, fact->whom, fact->appointed, fact->alone,
				   fact->candidates, shadow_entry_digest(world, fact->entry));
	}
	return digest;
}

/* Of consecutive commits in one term, only the last can affect a verdict. */
static uint64_t commits_digest(const struct world *world, const struct ledger *ledger)
{
	const struct commit *later = NULL;
	uint64_t digest = 0;

	for (uint32_t i = ledger->commit_count; i-- > 0;) {
		const struct commit *commit = pages_at(&world->arena, &ledger->commits, i);

		if (!later || later->term != commit->term)
			digest = DIGEST_OF(digest, commit->last, commit->term);
		later = commit;
	}
	return digest;
}

static uint64_t ledger_digest(struct world *world, const struct ledger *ledger)
{
	return DIGEST_OF(entries_digest(world, ledger), commits_digest(world, ledger),
			 ledger->committed, ledger->first_voted_term,
			 term_facts_digest(world, ledger->elections), ledger->tells_own_votes,
			 ledger->before, ledger->behind, applied_shadow_digest(world, ledger),
			 voters_shadow_digest(world, ledger),
			 configurations_shadow_digest(world, ledger),
			 executions_shadow_digest(world, ledger));
}

/* The checkers still read the entries that the node has lost, up to `forgot`. */
static uint64_t log_digest(const struct world *world, const struct judged *judged)
{
	uint64_t last = judged->last > judged->forgot ? judged->last : judged->forgot;
	uint64_t digest = DIGEST_OF(judged->first, judged->last, judged->durable, judged->forgot,
				    judged->tells_log, shadow_entry_digest(world, judged->tip),
				    shadow_entry_digest(world, judged->orphan));

	for (uint64_t index = judged->forgot ? 1 : judged->first; index <= last; index++) {
		const ref_t *entry = pages_find(&world->arena, &judged->log, index);

		digest = digest_mix(digest, shadow_entry_digest(world, entry ? *entry : 0));
	}
	return digest;
}

/* It includes the parts of the node itself that checkers read during the events of other nodes. */
static uint64_t node_digest(const struct world *world, const struct judged *judged)
{
	const struct process *process = &world->processes[judged->id];
	bool lags = judged->is_leader && judged->ledger->changes && !judged->ledger->configurations;

	assert(!judged->withdrawn.count);
	return DIGEST_OF(log_digest(world, judged), judged->doubts, judged->term,
			 term_facts_digest(world, judged->votes), judged->highest_ballot,
			 judged->is_leader, judged->is_leader ? judged->leads : 0, judged->restored,
			 judged->commit, judged->applied, judged->kept,
			 log_stored_snapshot(world, judged), process->disk.log_first,
			 process->taught, process->status, judged->commit_awaits_sync,
			 judged->configuration_due != 0, lags ? judged->adopted : 0);
}

uint64_t shadow_digest(struct world *world)
{
	const struct ledger *ledger = &check_of(world)->ledgers[0];
	const struct group *group = &world->groups[0];

	assert(world->group_count == 1);
	uint64_t digest = DIGEST_OF(
		ledger_digest(world, ledger), ballots_shadow_digest(world, ledger),
		commitment_shadow_digest(world), voters_digest(&group->voters),
		voters_digest(&group->next_voters), surviving_shadow_digest(world));

	for (unsigned id = 0; id < world->process_count; id++) {
		const struct judged *judged = judged_of(world, (process_id)id);

		digest = digest_mix(digest, node_digest(world, judged));
		if (judged->ledger != ledger)
			digest = digest_mix(digest, ledger_digest(world, judged->ledger));
	}
	return digest;
}
