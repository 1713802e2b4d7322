/*
 * Terms, votes and leaders: election safety, vote once, term monotone.
 *
 * Invariant: of each process the ledger keeps one vote a term and the highest term entered, of each
 * group one leader a term, for the whole run: no crash and no lost disk takes them back, for others
 * may have acted upon them. Facts stand in a list, the highest term first, so that the newest,
 * which is nearly always asked for, is found at once. Raft: Ongaro and Ousterhout, In Search of an
 * Understandable Consensus Algorithm, USENIX ATC 2014.
 */
#include "sim/base/text.h"
#include "sim/check/configurations.h"
#include "sim/check/promises/surviving_promises.h"

#include <inttypes.h>

/* Where the fact of that term stands in the list, or would. */
static ref_t *place_of(struct world *world, ref_t *newest, uint64_t term)
{
	ref_t *at = newest;

	while (*at && term_fact_at(world, *at)->term > term)
		at = &term_fact_at(world, *at)->older;
	return at;
}

static const struct term_fact *fact_of(struct world *world, ref_t newest, uint64_t term)
{
	ref_t at = *place_of(world, &newest, term);

	return at && term_fact_at(world, at)->term == term ? term_fact_at(world, at) : NULL;
}

/* The fact of that term in the list; `made` where there was none. */
static struct term_fact *term_fact(struct world *world, ref_t *newest, uint64_t term, bool *made)
{
	ref_t *at = place_of(world, newest, term);

	*made = !*at || term_fact_at(world, *at)->term != term;
	if (*made) {
		struct term_fact *fact = arena_bump(&world->arena, sizeof(*fact));

		fact->term = term;
		fact->older = *at;
		*at = arena_ref(&world->arena, fact);
	}
	return term_fact_at(world, *at);
}

/* ---- Terms ----------------------------------------------------------------------------------- */

void judged_acts_in(struct world *world, struct judged *judged, uint64_t term, const char *what)
{
	check_of(world)->checks[JUDGE_TERM_MONOTONE] += judged->ledger->tells_terms || judged->term;
	if (likely(term >= judged->term))
		return;
	check_fact(world, &judged->entered, "entered term %" PRIu64, judged->term);
	check_fact_now(world, judged->id, "%s term %" PRIu64, what, term);
	check_report(world, RULE_TERM_DECREASED, judged->id,
		     "a node's term must never decrease, even across restarts");
}

void judged_term_ahead(struct world *world, process_id id, const struct env_message *message,
		       uint64_t term)
{
	const struct process *process = world_process(world, id);
	char to[8];

	check_fact_now(world, id,
		       "sent term %" PRIu64 " in %s to %s while its own term was %" PRIu64, term,
		       process->protocol->messages[message->type].name,
		       endpoint_name(message->to, to), process->term);
	check_report(world, RULE_MESSAGE_TERM_AHEAD, id,
		     "a message's term must not exceed its sender's term");
}

/* Handles a durable report that the node was in `term`. One handler may report a batch of steps in
 * any order, so `term` is compared with the node's term before that handler. */
static void raise_term(struct world *world, struct judged *judged, uint64_t term, const char *what)
{
	uint32_t handler = world->observed_in ? world->observed_in : (uint32_t)world->events;

	if (handler != judged->entered_by) {
		judged->entered_by = handler;
		judged->entered_from = judged->term;
	}
	if (term >= judged->term || term < judged->entered_from)
		judged_acts_in(world, judged, term, what);
	if (term > judged->term) {
		judged->term = term;
		judged->entered = fact_now(world, judged->id);
	}
	if (term > judged->leads)
		judged_stepped_down(world, judged);
}

void judged_entered(struct world *world, struct judged *judged, uint64_t term)
{
	raise_term(world, judged, term, "entered");
}

/* ---- Votes ----------------------------------------------------------------------------------- */

static void report_no_quorum(struct world *world, process_id leader)
{
	check_report(world, RULE_ELECTED_WITHOUT_QUORUM, leader,
		     "a leader must have durable votes from a quorum");
}

/* A node that votes for itself is a candidate, so it cannot be the appointed leader of the term. */
static void check_late_self_vote(struct world *world, const struct judged *judged, uint64_t term)
{
	const struct term_fact *election = fact_of(
		world, group_ledger(world, judged->ledger)->elections, term);

	if (!election || !election->appointed || election->whom != judged->id)
		return;
	check_fact(world, &election->fact, "was elected leader of term %" PRIu64 " without votes",
		   term);
	check_fact_now(world, judged->id, "voted for itself in that term");
	report_no_quorum(world, judged->id);
}

void judged_voted(struct world *world, struct judged *judged, uint64_t term, process_id whom)
{
	struct ledger *ledger = group_ledger(world, judged->ledger);
	char name[8];
	bool made;

	raise_term(world, judged, term, "voted in");
	if (whom == NO_PROCESS)
		return; /* The node reset its vote for a new term. */
	check_of(world)->checks[JUDGE_VOTE_ONCE]++;
	if (term < ledger->first_voted_term)
		ledger->first_voted_term = term;
	ledger->tells_own_votes |= whom == judged->id;
	struct term_fact *vote = term_fact(world, &judged->votes, term, &made);

	if (made) {
		vote->whom = whom;
		vote->fact = fact_now(world, judged->id);
	}
	if (made && unlikely(judged->repeats_withdrawn)) {
		check_fact_now(world, judged->id, "voted for %s in term %" PRIu64 FAILED_WRITE,
			       endpoint_name(whom, name), term);
		failed_writes_report(world, judged->id);
	}
	if (made && whom == judged->id)
		check_late_self_vote(world, judged, term);
	if (whom < PROCESSES_MAX)
		vote->candidates |= (uint64_t)1 << whom;
	if (vote->whom == whom)
		return;
	check_fact(world, &vote->fact, "voted for %s in term %" PRIu64,
		   endpoint_name(vote->whom, name), term);
	check_fact_now(world, judged->id, "voted for %s in term %" PRIu64,
		       endpoint_name(whom, name), term);
	check_report(world, RULE_DOUBLE_VOTE, judged->id,
		     "a node must vote for at most one candidate per term, even across restarts");
}

/* ---- Leaders --------------------------------------------------------------------------------- */

/* Returns the first election of the term. */
static struct term_fact *one_leader(struct world *world, struct judged *judged, uint64_t term)
{
	bool made;
	struct term_fact *election = term_fact(
		world, &group_ledger(world, judged->ledger)->elections, term, &made);

	check_of(world)->checks[JUDGE_ELECTION_SAFETY]++;
	if (made) {
		election->whom = judged->id;
		election->entry = log_last_held(world, judged);
		election->fact = fact_now(world, judged->id);
	}
	if (election->whom == judged->id)
		return election;
	check_fact(world, &election->fact, "was elected leader of term %" PRIu64, term);
	check_fact_now(world, judged->id, "was elected leader of term %" PRIu64, term);
	check_report(world, RULE_TWO_LEADERS, judged->id, "a term must have at most one leader");
	return election;
}

/* Returns the nodes that have reported a durable vote for the leader in that term. */
static uint64_t voters_of(struct world *world, const struct judged *leader, uint64_t term)
{
	uint64_t voters = 0;

	for (unsigned id = 0; id < world->process_count; id++) {
		const struct judged *judged = judged_of(world, (process_id)id);
		const struct term_fact *vote = judged->ledger->group == leader->ledger->group
						       ? fact_of(world, judged->votes, term)
						       : NULL;

		if (vote && vote->candidates >> leader->id & 1)
			voters |= (uint64_t)1 << id;
	}
	return voters;
}

/* Could the candidate have won `term` with these votes, by voters that it may not have reported? */
static bool could_win(struct world *world, const struct judged *candidate, ref_t tip, uint64_t term,
		      uint64_t votes)
{
	const struct ledger *ledger = group_ledger(world, candidate->ledger);
	struct voters voters = ledger->configurations
				       ? configuration_of_log(world, ledger, tip, term)
				       : voters_of_node(world, candidate);

	return voters_hold(&world->groups[ledger->group], &voters, PHASE_1, votes) ||
	       quorum_is_plausible(world, candidate, PHASE_1, votes);
}

bool election_is_unreported(struct world *world, const struct ledger *ledger, uint64_t term)
{
	const struct group *group = &world->groups[ledger->group];

	if (fact_of(world, group_ledger(world, ledger)->elections, term))
		return false;
	for (unsigned i = 0; i < group->count; i++) {
		const struct judged *candidate = judged_of(world, group->members[i]);
		uint64_t voters = voters_of(world, candidate, term) | (uint64_t)1 << candidate->id |
				  surviving_nodes(world, SAW_VOTED, term, candidate->id, 0);

		if (voters_ever_held(world, candidate, UINT64_MAX, PHASE_1, voters) ||
		    could_win(world, candidate, candidate->tip, term, voters))
			return true;
	}
	return false;
}

bool election_has_voted(struct world *world, const struct judged *node, uint64_t term,
			process_id candidate)
{
	const struct term_fact *vote = fact_of(world, node->votes, term);

	return vote && vote->candidates >> candidate & 1;
}

bool election_vote_is_settled(struct world *world, const struct judged *node, uint64_t term)
{
	return fact_of(world, node->votes, term) ||
	       fact_of(world, group_ledger(world, node->ledger)->elections, term);
}

/* Who is elected by voters that his log has, and nobody has committed, says which; and they change
 * one at a time (Ongaro's thesis, 4.1), so that any majority of these meets any of those before. */
static bool one_change_away(const struct group *group, uint64_t by)
{
	return by && (count_bits(by ^ group->voters.set) <= 1 ||
		      (group->next_voters.set && count_bits(by ^ group->next_voters.set) <= 1));
}

/* An uncommitted joint configuration keeps the committed voters as one of its two sets. */
static bool joins_known_voters(const struct group *group, const struct voters *by)
{
	uint64_t current = group->voters.set, next = group->next_voters.set;

	return by->set && by->also &&
	       (by->set == current || by->also == current || by->set == next || by->also == next);
}

/* The configuration whose quorum the leader needs. `by` is the leader's own claim. */
static struct voters electorate(const struct world *world, const struct ledger *ledger,
				const struct term_fact *election, ref_t tip, struct voters by)
{
	const struct group *group = &world->groups[ledger->group];

	if (ledger->configurations)
		return configuration_of_log(world, ledger, tip, election->term);
	if (joins_known_voters(group, &by))
		return by;
	return one_change_away(group, by.set) ? (struct voters){.set = by.set} : group->voters;
}

/* Without SAW_CONFIG_ACTIVATED, a candidate may also use the last committed voters in its log, or
 * the previous ones. A candidate that names other voters needs their quorum. */
static bool has_lagging_quorum(struct world *world, const struct judged *leader, struct voters by,
			       uint64_t votes)
{
	const struct ledger *ledger = group_ledger(world, leader->ledger);
	const struct group *group = &world->groups[ledger->group];

	if (ledger->configurations || !ledger->changes)
		return false;
	struct voters latest = voters_of_log(world, ledger, log_last_held(world, leader));
	struct voters previous = voters_lagging(world, ledger, latest.from, leader->adopted);

	if (by.set && !voters_equal(&by, &latest) && !voters_equal(&by, &previous))
		return false;
	return voters_hold(group, &latest, PHASE_1, votes) ||
	       voters_hold(group, &previous, PHASE_1, votes);
}

/* Returns true if it has reported a quorum of only one of the two sets. */
static bool check_joint_election(struct world *world, const struct judged *judged, uint64_t term,
				 const struct voters *joint, uint64_t votes)
{
	const struct group *group = &world->groups[judged->ledger->group];
	bool in_first = voters_hold(group, &(struct voters){.set = joint->set}, PHASE_1, votes);
	bool in_second = voters_hold(group, &(struct voters){.set = joint->also}, PHASE_1, votes);
	char voted[SET_TEXT_MAX], lacking[SET_TEXT_MAX];

	check_of(world)->checks[JUDGE_JOINT_ELECTION]++;
	if (in_first == in_second)
		return false;
	check_fact_now(world, judged->id,
		       "was elected leader of term %" PRIu64
		       " with votes from %s, which are not a quorum of {%s}",
		       term, set_text(votes, voted),
		       set_text(in_first ? joint->also : joint->set, lacking));
	check_report(
		world, RULE_ELECTED_WITHOUT_JOINT_QUORUM, judged->id,
		"in a joint configuration, a leader needs quorums of the old and the new voters");
	return true;
}

/* In terms before the group's first vote a leader may be appointed, as in a first view. */
static void by_quorum(struct world *world, const struct judged *judged, struct term_fact *election,
		      struct voters by)
{
	const struct ledger *ledger = group_ledger(world, judged->ledger);
	uint64_t term = election->term;
	const struct group *group = &world->groups[ledger->group];
	struct voters counted = electorate(world, ledger, election, log_last_held(world, judged),
					   by);
	uint64_t voters = voters_of(world, judged, term), self = (uint64_t)1 << judged->id;
	char set[SET_TEXT_MAX];

	if (voters_hold(group, &counted, PHASE_1, self) ||
	    has_lagging_quorum(world, judged, by, self)) {
		election->alone = true;
		return; /* A sole voter needs no votes. */
	}
	if (!voters && term < ledger->first_voted_term) {
		election->appointed = true;
		return;
	}
	voters |= surviving_nodes(world, SAW_VOTED, term, judged->id, 0) &
		  world_members(world, ledger->group);
	if (!ledger->tells_own_votes)
		voters |= self;
	voters |= world->faulty & world_members(world, ledger->group); /* See members/filter.c. */
	election->alone = !(voters & ~self) &&
			  quorum_assume(world, judged, PHASE_1, self, RULE_ELECTED_WITHOUT_QUORUM);
	if (!voters_hold(group, &counted, PHASE_1, voters) &&
	    (election->alone || has_lagging_quorum(world, judged, by, voters) ||
	     ((!by.set || voters_hold(group, &by, PHASE_1, voters)) &&
	      quorum_assume(world, judged, PHASE_1, voters,
			    counted.also ? RULE_ELECTED_WITHOUT_JOINT_QUORUM
					 : RULE_ELECTED_WITHOUT_QUORUM))))
		return;
	if (counted.also && check_joint_election(world, judged, term, &counted, voters))
		return;
	if (voters_hold(group, &counted, PHASE_1, voters))
		return;
	check_fact_now(world, judged->id,
		       "was elected leader of term %" PRIu64 " with votes from %s (of %u voter%s)",
		       term, set_text(voters, set), count_bits(counted.set),
		       plural(count_bits(counted.set)));
	voters_explain_shortfall(world, ledger, counted, PHASE_1, voters);
	report_no_quorum(world, judged->id);
}

void judged_elected(struct world *world, struct judged *judged, uint64_t term, struct voters by)
{
	struct takeover *elected = &group_ledger(world, judged->ledger)->last_elected;

	judged_acts_in(world, judged, term, "was elected in");
	/* The handler's commands are applied before its observations arrive. */
	judged->adopted = judged->ledger->tells_commits && judged->commit < judged->applied
				  ? judged->commit
				  : judged->applied;
	by_quorum(world, judged, one_leader(world, judged, term), by);
	log_within(world, judged, term);
	completeness_of(world, judged, term);
	if (term > elected->term)
		lease_taken_over(world, judged, elected, term);
	judged->is_leader = true;
	judged->leads = term;
	if (!judged->ledger->tells_step_downs)
		check_skipped(world, JUDGE_LEADER_APPEND_ONLY,
			      "the protocol does not report SAW_LEADER_STEPPED_DOWN");
}

/* Has the crash taken the node's term, and has no log an entry of that term? A term counts as lost
 * unless the node has reported it, or a vote in it, as durable. */
static bool is_term_lost(const struct world *world, const struct judged *crashed, uint64_t term)
{
	const struct group *group = &world->groups[crashed->ledger->group];

	if (term <= crashed->term)
		return false;
	for (unsigned i = 0; i < group->count; i++)
		if (entry_at(world, judged_of(world, group->members[i])->tip)->term == term)
			return false;
	return true;
}

void election_forget_unsynced(struct world *world, const struct judged *crashed, ref_t old_tip)
{
	struct ledger *ledger = crashed->ledger;
	const struct entry *last = entry_at(world, old_tip);

	/* The node may have crashed before it reported its election. Bootstrap entries count as
	 * committed and will be written again, so they keep their identity. */
	if (last->appended.process == crashed->id && last->index > ledger->committed &&
	    is_term_lost(world, crashed, last->term) &&
	    could_win(world, crashed, old_tip, last->term, (uint64_t)1 << crashed->id))
		entries_forget_term(world, &ledger->entries, last->term);
	for (ref_t *at = &ledger->elections;
	     *at && term_fact_at(world, *at)->term > crashed->term;) {
		struct term_fact *election = term_fact_at(world, *at);

		if (election->whom != crashed->id || !election->alone ||
		    !is_term_lost(world, crashed, election->term)) {
			at = &election->older;
			continue;
		}
		entries_forget_term(world, &ledger->entries, election->term);
		*at = election->older;
	}
}

void judged_stepped_down(struct world *world, struct judged *judged)
{
	judged->is_leader = false;
	judged->lease.until = 0;
	explained(world, judged, DOUBT_TRUNCATED);
}
