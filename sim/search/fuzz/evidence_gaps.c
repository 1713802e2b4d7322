/* See evidence_gaps.h. The checkers that a search has exercised show what the protocol does. */
#include "sim/search/fuzz/evidence_gaps.h"

#include <assert.h>
#include <string.h>

#include "sim/external/external.h"
#include "sim/run/requests/unlogged_reads.h"
#include "sim/run/verdict/discards.h"
#include "sim/world/guard/contract.h"
#include "sim/world/trace/observations.h"

#define SAW(name) (UINT64_C(1) << SAW_##name)
#define BALLOTS   (SAW(PROMISED) | SAW(PROPOSED) | SAW(ACCEPTED) | SAW(CHOSEN))

/* ---- Behaviours that no checker shows -------------------------------------------------------- */

struct searched_protocol {
	const struct protocol *protocol;
	const struct fuzz *fuzz;
	bool is_alone; /* No other protocol has contributed to the totals. */
};

static bool has_leader(const struct searched_protocol *searched)
{
	return protocol_has_leader(searched->protocol);
}

/* The log of a layered protocol or a router belongs to another group. */
static bool owns_log(const struct searched_protocol *searched)
{
	return searched->is_alone || has_leader(searched);
}

static bool may_replace_leader(const struct searched_protocol *searched)
{
	return !protocol_has_fixed_leader(searched->protocol);
}

/* Otherwise another group may appoint its leader. */
static bool holds_elections(const struct searched_protocol *searched)
{
	return searched->is_alone && may_replace_leader(searched);
}

static bool had_failovers(const struct searched_protocol *searched)
{
	return holds_elections(searched) &&
	       obligations_total(&searched->fuzz->obligations, OBLIGATION_LEADER_CHANGES).met;
}

static bool may_need_leader(const struct searched_protocol *searched)
{
	const struct protocol *protocol = searched->protocol;

	return holds_elections(searched) && protocol->consistency == CONSISTENCY_LINEARIZABLE &&
	       protocol->messages && protocol->messages->name;
}

static bool may_hide_leader(const struct searched_protocol *searched)
{
	return may_need_leader(searched) && !has_leader(searched);
}

static bool commits_atomically(const struct searched_protocol *searched)
{
	return searched->protocol->needs_all_members && searched->protocol->own_logs;
}

static bool has_disk(const struct searched_protocol *searched)
{
	return !searched->protocol->survives.forgets_on_restart;
}

static bool discards_log(const struct searched_protocol *searched)
{
	return discards_noted(&searched->fuzz->obligations, searched->protocol);
}

/* ---- Rules ----------------------------------------------------------------------------------- */

/* The most useful rows come first. For Raft, that is the measured effect on the events that a
 * search needs for its planted bugs. The sets are of enum observation. */
static const struct evidence_rule {
	const char *behaviour;
	enum judge shown_by; /* The behaviour exercises this checker. JUDGE_NO_STORM: any run. */
	enum judge checker;  /* It needs `observations`. */
	uint64_t observations;
	uint64_t given;  /* The protocol must declare all of these, */
	uint64_t unless; /* and none of these, which belong to another design. */
	bool (*only_if)(const struct searched_protocol *); /* It may be NULL. */
	bool is_last_resort; /* It applies only without observations and other suggestions. */
	const char *guess, *warning_id, *warning; /* See struct evidence_gap. */
} evidence_rules[] = {
	{"replicates a log", JUDGE_LOG_MATCHING, JUDGE_COMMIT_DURABLE, SAW(COMMIT_ADVANCED),
	 .unless = BALLOTS, .only_if = owns_log},
	{"has a leader", JUDGE_NO_STORM, JUDGE_ELECTION_SAFETY, SAW(LEADER_ELECTED),
	 .unless = SAW(VOTED) | SAW(TERM_ENTERED), .only_if = has_leader},
	{"commits a log", JUDGE_NO_STORM, JUDGE_ELECTION_SAFETY, SAW(LEADER_ELECTED),
	 .given = SAW(COMMIT_ADVANCED), .unless = SAW(VOTED) | SAW(TERM_ENTERED) | BALLOTS,
	 .only_if = may_hide_leader, .guess = "if it elects leaders, "},
	{"replaces the leaders of a log", JUDGE_ELECTION_SAFETY, JUDGE_TERM_MONOTONE,
	 SAW(TERM_ENTERED), .given = SAW(LEADER_ELECTED) | SAW(COMMIT_ADVANCED), .unless = BALLOTS,
	 .only_if = had_failovers},
	{"commits atomically", JUDGE_NO_STORM, JUDGE_ONE_DECISION, SAW(TXN_DECIDED),
	 .only_if = commits_atomically, .is_last_resort = true},
	{"reports nothing", JUDGE_NO_STORM, JUDGE_ELECTION_SAFETY, SAW(LEADER_ELECTED),
	 .only_if = may_need_leader, .is_last_resort = true, .guess = "if it elects leaders, "},
	{"grants votes", JUDGE_VOTE_ONCE, JUDGE_ELECTION_SAFETY, SAW(LEADER_ELECTED),
	 .given = SAW(VOTED)},
	{"enters terms", JUDGE_TERM_MONOTONE, JUDGE_ELECTION_SAFETY, SAW(LEADER_ELECTED),
	 .given = SAW(TERM_ENTERED), .unless = SAW(VOTED) | BALLOTS},
	{"chooses values", JUDGE_AGREEMENT, JUDGE_SHOWS_SAFE,
	 SAW(PROMISED) | SAW(PROPOSED) | SAW(ACCEPTED), .given = SAW(CHOSEN)},
	{"begins transactions", JUDGE_NO_STORM, JUDGE_ONE_DECISION, SAW(TXN_DECIDED),
	 .given = SAW(TXN_BEGUN)},
	{"votes on transactions", JUDGE_NO_STORM, JUDGE_ONE_DECISION, SAW(TXN_DECIDED),
	 .given = SAW(TXN_VOTED), .unless = SAW(TXN_BEGUN)},
	{"decides transactions", JUDGE_ONE_DECISION, JUDGE_UNANIMITY,
	 SAW(TXN_BEGUN) | SAW(TXN_VOTED), .given = SAW(TXN_DECIDED)},
	{"grants votes", JUDGE_VOTE_ONCE, JUDGE_ELECTION_GUARDS, SAW(VOTE_STORED),
	 .given = SAW(VOTED), .only_if = has_disk},
	{"holds leases", JUDGE_LEADER_LEASE, JUDGE_LEASE_PROMISE, SAW(LEASE_PROMISED),
	 .given = SAW(LEASE_HELD)},
	{"elects leaders for a log", JUDGE_LEADER_COMPLETENESS, JUDGE_ELECTION_RESTRICTION,
	 SAW(VOTES_REQUESTED) | SAW(CANDIDATE_ENDORSED), .given = SAW(VOTED), .unless = BALLOTS},
	{"runs ballots", JUDGE_SHOWS_SAFE, JUDGE_BALLOT_GUARDS, SAW(LAST_VOTE_SENT),
	 .given = BALLOTS, .unless = SAW(FAST_ACCEPTED)},
	{"takes snapshots", JUDGE_SNAPSHOT_CONTENTS, JUDGE_LOG_GUARDS, SAW(COMPACTED),
	 .given = BALLOTS, .unless = SAW(FAST_ACCEPTED)},
	{"serves unlogged reads", JUDGE_FRESH_READ, JUDGE_READ_CONFIRMATION,
	 SAW(LEADER_ACKNOWLEDGED) | SAW(READ_CONFIRMED), .given = SAW(LEADER_ELECTED),
	 .unless = SAW(LEASE_HELD) | SAW(LEASE_USED), .only_if = may_replace_leader,
	 .warning_id = "reads-without-evidence",
	 .warning = "reads bypass the log, and nothing shows that their node still leads: report "
		    "leader_acknowledged and read_confirmed, or lease_held"},
	{"discards its log", JUDGE_NO_STORM, JUDGE_LOG_GUARDS, SAW(COMPACTED),
	 .only_if = discards_log, .warning_id = "discard-without-compacted",
	 .warning =
		 "the log is discarded without the observation compacted: if a snapshot replaces "
		 "the entries, report it, and declare the feature enforces_guards"},
	{"elects leaders", JUDGE_ELECTION_SAFETY, JUDGE_VOTE_ONCE, SAW(VOTED),
	 .given = SAW(LEADER_ELECTED) | SAW(TERM_ENTERED), .unless = BALLOTS,
	 .only_if = holds_elections},
	{"serves unlogged reads", JUDGE_FRESH_READ, JUDGE_FRESH_READ, SAW(READ_SERVED),
	 .given = SAW(LEADER_ELECTED)},
	{"commits replicated entries", JUDGE_COMMIT_DURABLE, JUDGE_FOLLOWER_MATCH,
	 SAW(FOLLOWER_MATCHED), .given = SAW(COMMIT_ADVANCED) | SAW(VOTED),
	 .unless = SAW(FOLLOWER_CAUGHT_UP)},
};
enum { EVIDENCE_RULES = sizeof(evidence_rules) / sizeof(evidence_rules[0]) };
static_assert((int)EVIDENCE_RULES <= (int)EVIDENCE_GAPS_MAX, "each rule may yield a gap");

/* The state of a protocol after its author has followed `rows`. */
struct evidence_plan {
	const struct evidence_rule *rows[EVIDENCE_RULES]; /* In the order of the table. */
	unsigned count;
	uint64_t declared;
	struct checker_set exercised;
};

/* Returns the only protocol to which the user can add observations, or NULL. The totals do not tell
 * several apart. */
static const struct protocol *own_protocol(const struct fuzz_options *options)
{
	const struct protocol *own = NULL;

	for (unsigned f = 0; f < options->frame_count; f++) {
		const struct scenario *frame = options->frames[f];

		for (unsigned g = 0; g < frame->group_count && !frame->traits.black_box; g++) {
			const struct protocol *protocol = frame->groups[g].protocol;

			if (!external_is_user_protocol(protocol))
				continue;
			if (external_is_placeholder(protocol) || (own && own != protocol))
				return NULL;
			own = protocol;
		}
	}
	return own;
}

static bool runs_alone(const struct fuzz_options *options, const struct protocol *protocol)
{
	for (unsigned f = 0; f < options->frame_count; f++)
		for (unsigned g = 0; g < options->frames[f]->group_count; g++)
			if (options->frames[f]->groups[g].protocol != protocol)
				return false;
	return true;
}

static uint64_t declared_observations(const struct protocol *protocol)
{
	uint64_t set = 0;

	for (unsigned what = 0; what < OBSERVATION_COUNT; what++)
		if (protocol_observes(protocol, what))
			set |= UINT64_C(1) << what;
	return set;
}

static bool is_inapplicable(const struct protocol *protocol, enum judge checker)
{
	for (const char *const *name = protocol->inapplicable_checkers; name && *name; name++)
		if (strcmp(*name, judges[checker].name) == 0)
			return true;
	return false;
}

static bool applies(const struct evidence_rule *row, const struct searched_protocol *searched,
		    const struct evidence_plan *plan)
{
	const struct protocol *protocol = searched->protocol;
	const uint64_t declared = plan->declared;

	if (row->given & ~declared || row->unless & declared || !(row->observations & ~declared))
		return false;
	if (row->only_if && !row->only_if(searched))
		return false;
	if (is_inapplicable(protocol, row->checker) || is_inapplicable(protocol, row->shown_by))
		return false;
	return checker_set_has(plan->exercised, row->shown_by);
}

/* Follows the suggestions in rounds, as repeated searches would, until none is left. */
static struct evidence_plan plan_evidence(const struct fuzz_options *options,
					  const struct protocol *protocol, const struct fuzz *fuzz)
{
	const struct searched_protocol searched = {protocol, fuzz, runs_alone(options, protocol)};
	struct evidence_plan plan = {.declared = declared_observations(protocol)}, before;

	for (unsigned checker = 0; checker < JUDGES_BUILTIN; checker++)
		if (fuzz->checks[checker])
			checker_set_add(&plan.exercised, checker);
	if (unlogged_reads_noted(&fuzz->obligations))
		checker_set_add(&plan.exercised, JUDGE_FRESH_READ);
	do {
		before = plan;
		for (const struct evidence_rule *row = evidence_rules;
		     row < evidence_rules + EVIDENCE_RULES; row++) {
			if (!applies(row, &searched, &before) ||
			    (row->is_last_resort && plan.declared))
				continue;
			unsigned place = plan.count++;

			for (; place && plan.rows[place - 1] > row; place--)
				plan.rows[place] = plan.rows[place - 1];
			plan.rows[place] = row;
			plan.declared |= row->observations;
			checker_set_add(&plan.exercised, row->checker);
		}
		if (checker_set_has(plan.exercised, JUDGE_ELECTION_SAFETY) &&
		    checker_set_has(plan.exercised, JUDGE_COMMIT_DURABLE))
			checker_set_add(&plan.exercised, JUDGE_LEADER_COMPLETENESS);
	} while (plan.count > before.count);
	return plan;
}

static void find_unchecked_promises(struct evidence_gaps *gaps)
{
	const struct protocol *protocol = gaps->protocol;

	if (is_inapplicable(protocol, JUDGE_PERSIST_BEFORE_SEND))
		return;
	for (const struct message_type *type = protocol->messages; type && type->name; type++)
		if (type->promises && !protocol_checks_promise(protocol, type) &&
		    !gaps->unchecked_promises++)
			gaps->first_unchecked_promise = type;
}

struct evidence_gaps evidence_gaps_find(const struct fuzz_options *options, const struct fuzz *fuzz)
{
	struct evidence_gaps gaps = {.protocol = own_protocol(options)};

	if (!gaps.protocol)
		return gaps;
	const struct evidence_plan plan = plan_evidence(options, gaps.protocol, fuzz);

	gaps.missing = plan.declared & ~declared_observations(gaps.protocol);
	for (; gaps.count < plan.count; gaps.count++) {
		const struct evidence_rule *row = plan.rows[gaps.count];

		assert(row->observations & gaps.missing);
		gaps.list[gaps.count] = (struct evidence_gap){.behaviour = row->behaviour,
							      .checker = row->checker,
							      .observations = row->observations &
									      gaps.missing,
							      .guess = row->guess,
							      .warning_id = row->warning_id,
							      .warning = row->warning};
	}
	find_unchecked_promises(&gaps);
	return gaps;
}
