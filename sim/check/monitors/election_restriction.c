/*
 * The election-restriction checker: a node grants a vote (Raft, 5.4.1) or a pre-vote (Ongaro's
 * thesis, 9.6) only to a candidate whose log is at least as up to date as its own.
 *
 * Both logs are read from the shadow state, not from the request. The candidate's log may change
 * while its request is in flight, so the checker remembers it from the time of the request.
 */
#include "sim/check/ledger.h"

#include <inttypes.h>

struct candidacy {
	ref_t last; /* The most up-to-date last entry with which it requested votes. */
	struct fact fact;
};

struct election_restriction {
	struct ref_map candidacies[PROCESSES_MAX]; /* By candidate, and then by term. */
};

static bool applies(const struct world *world)
{
	return monitor_has_evidence(world, JUDGE_ELECTION_RESTRICTION,
				    UINT64_C(1) << SAW_CANDIDATE_ENDORSED);
}

/* Compares two logs by their last entries: by term, and then by index. */
static bool is_behind(const struct world *world, ref_t log, ref_t other)
{
	const struct entry *last = entry_at(world, log), *other_last = entry_at(world, other);

	return last->term != other_last->term ? last->term < other_last->term
					      : last->index < other_last->index;
}

/* A node whose snapshot is ahead of its log may use the end of either. */
static void on_requested(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *candidate = judged_of(world, event->node);
	struct candidacy *candidacy = monitor_record(
		world, &((struct election_restriction *)state)->candidacies[event->node], event->a,
		sizeof(*candidacy));
	ref_t last = log_last_held(world, candidate);

	if (is_behind(world, last, candidate->tip))
		last = candidate->tip;
	if (!candidacy->last || !is_behind(world, last, candidacy->last))
		*candidacy = (struct candidacy){last, fact_now(world, event->node)};
}

/* Returns the least up-to-date last entry that the voter may rightly use, or 0 if it has none. */
static ref_t voter_last_entry(struct world *world, const struct judged *voter)
{
	ref_t held = log_last_held(world, voter);
	ref_t durable = voter->durable == voter->last ? voter->tip
						      : judged_entry(world, voter, voter->durable);

	return durable && is_behind(world, held, durable) ? held : durable;
}

static void on_endorsed(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *voter = judged_of(world, event->node);
	ref_t ref = ref_map_get(&((struct election_restriction *)state)->candidacies[event->a],
				event->b);

	/* A candidate may endorse itself before it reports this round's request. */
	if (!ref || event->a == voter->id)
		return;
	/* A node may repeat its vote after the winner has extended its log. */
	if (voter->ledger->own_logs || voter->ledger->last_elected.term >= event->b)
		return;
	const struct candidacy *candidacy = arena_at(&world->arena, ref);
	ref_t own = voter_last_entry(world, voter);

	if (!own || !entry_at(world, own)->index)
		return;
	check_count(world, JUDGE_ELECTION_RESTRICTION, 1);
	if (!is_behind(world, candidacy->last, own))
		return;
	const struct entry *offered = entry_at(world, candidacy->last);

	check_fact(world, &candidacy->fact,
		   "requested votes for term %" PRIu64 " with a log that ended at entry %" PRIu64
		   " of term %" PRIu64,
		   event->b, offered->index, offered->term);
	check_fact_now(world, voter->id,
		       "granted that request although it had entry %" PRIu64 " of term %" PRIu64,
		       entry_at(world, own)->index, entry_at(world, own)->term);
	check_report(
		world, RULE_STALE_CANDIDATE_ENDORSED, voter->id,
		"a vote or pre-vote needs a log that is at least as up to date as the voter's");
}

static const struct monitor_handler handlers[] = {
	{SAW_VOTES_REQUESTED, on_requested},
	{SAW_CANDIDATE_ENDORSED, on_endorsed},
	{0},
};

const struct monitor election_restriction_monitor = {
	.state_size = sizeof(struct election_restriction),
	.handlers = handlers,
	.applies = applies};
