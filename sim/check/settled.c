/*
 * Decides whether the cluster has settled after the heal, and checks for leaked memory.
 *
 * Only the simulator's state is used, so a run ends at the same event with and without checkers.
 */
#include "sim/base/text.h"
#include "sim/check/ledger.h"
#include "sim/check/placement.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

/* ---- Who counts ------------------------------------------------------------------------------ */

/* The node itself or, if its group is layered on another, the lowest layer on its machine. */
static const struct process *lowest_layer(const struct world *world, process_id id)
{
	const struct process *process = &world->processes[id];
	group_id base = world->groups[process->group].base;

	for (uint64_t left = process->machine; left && base != process->group; left &= left - 1)
		if (world->processes[lowest_bit(left)].group == base)
			return lowest_layer(world, (process_id)lowest_bit(left));
	return process;
}

static bool keeps_silent(const struct world *world, process_id id)
{
	return !process_votes(lowest_layer(world, id));
}

/* The members to which the group must replicate. If the leader has the inspector "learners", these
 * are its learners and the voters. Otherwise they are all members except removed voters. */
static uint64_t replication_targets(struct world *world, group_id id)
{
	const struct group *group = &world->groups[id];

	if (!find_inspector(group->protocol, "learners"))
		return group->voters.set | ~(group->first_voters.set | group->later_voters);
	process_id leader = world_leader(world, id);

	return group->voters.set |
	       (leader == NO_PROCESS ? 0 : world_inspect(world, leader, "learners", 0));
}

/* The healed members that must catch up, whether or not they vote. */
static uint64_t members_that_learn(struct world *world, group_id id, uint64_t core)
{
	const struct group *group = &world->groups[id];
	group_id lowest = lowest_layer(world, group->first)->group;
	uint64_t targets = replication_targets(world, id), members = 0;
	uint64_t base_targets = lowest == id ? targets : replication_targets(world, lowest);

	for (unsigned i = 0; i < group->count; i++) {
		const struct process *base = lowest_layer(world, group->members[i]);

		if (base->status != SILENT && base_targets >> base->id & 1)
			members |= (uint64_t)1 << group->members[i];
	}
	return world_replicas(world, members & targets & core);
}

/* As members_that_count(), but with witnesses and faulty members. */
static uint64_t voters_that_count(struct world *world, group_id id, uint64_t core)
{
	const struct group *group = &world->groups[id];
	uint64_t members = 0, speaking = 0;

	for (unsigned i = 0; i < group->count; i++) {
		process_id member = group->members[i];
		uint64_t bit = core & group->voters.set & (uint64_t)1 << member;

		members |= bit;
		if (!keeps_silent(world, member))
			speaking |= bit;
	}
	group_id lowest = lowest_layer(world, group->first)->group;

	if (lowest == id || !speaking)
		return world_can_decide(world, id, speaking) ? speaking : members;
	/* A layered group has no quorum of its own: the log below it decides. */
	for (uint64_t left = voters_that_count(world, lowest, core); left; left &= left - 1)
		if (keeps_silent(world, (process_id)lowest_bit(left)))
			return members;
	return speaking;
}

uint64_t members_that_count(struct world *world, group_id id, uint64_t core)
{
	return world_replicas(world, voters_that_count(world, id, core));
}

/* ---- Settled --------------------------------------------------------------------------------- */

/* Asked for only where it is said: clusters are looked at far more often than they say anything. */
#define NAME(id) endpoint_name(id, (char[8]){0})

static void unsettle(struct unsettled *unsettled, enum rule_id rule, const char *why, ...)
	printf_like(3, 4);
static void unsettle(struct unsettled *unsettled, enum rule_id rule, const char *why, ...)
{
	va_list arguments;

	va_start(arguments, why);
	vsnprintf(unsettled->why, SENTENCE_MAX, why, arguments);
	va_end(arguments);
	unsettled->rule_id = rule;
	unsettled->settled = false;
}

bool settled_all_up(struct world *world, uint64_t members, struct unsettled *unsettled)
{
	for (uint64_t left = members; left; left &= left - 1) {
		const struct process *process = world_process(world, (process_id)lowest_bit(left));

		if (keeps_silent(world, process->id))
			unsettle(unsettled, RULE_NO_QUORUM,
				 "%s has stopped voting after data loss, and the other nodes are "
				 "not a quorum",
				 NAME(process->id));
		else if (process->status != UP)
			unsettle(unsettled, RULE_MEMBER_DOWN, "%s is %s", NAME(process->id),
				 status_names[process->status]);
		else if (world_inspect(world, process->id, "awaits_readiness", 0))
			unsettle(unsettled, RULE_MEMBER_DOWN, "%s runs, but has not become ready",
				 NAME(process->id));
		else
			continue;
		unsettled->stragglers |= left & -left;
	}
	return unsettled->settled;
}

static bool keep_a_log(struct world *world, uint64_t members)
{
	for (uint64_t left = members; left; left &= left - 1)
		if (world_process(world, (process_id)lowest_bit(left))->applied)
			return true;
	return false;
}

/* With a log, all members must agree. Without one, only learners of chosen values must: a replica
 * of a quorum register or of a rewritable slot may never receive the latest value. */
uint64_t settled_replicas(struct world *world, group_id id, uint64_t members, uint64_t core)
{
	const struct group *group = &world->groups[id];
	uint64_t learners = 0;

	if (group->protocol->own_logs)
		return 0;
	members = world_replicas(world, members) | members_that_learn(world, id, core);
	if (keep_a_log(world, members))
		return members;
	if (!protocol_observes(group->protocol, SAW_CHOSEN) ||
	    group->protocol->ballots == BALLOTS_REWRITABLE)
		return 0;
	for (unsigned i = 0; i < group->count; i++) {
		const struct process *process = world_process(world, group->members[i]);

		if (process->taught && process->status == UP)
			learners |= core & (uint64_t)1 << process->id;
	}
	return world_replicas(world, learners);
}

void settled_compare(struct world *world, group_id group, uint64_t members,
		     struct unsettled *unsettled)
{
	if (!members)
		return;
	process_id first = (process_id)lowest_bit(members);
	uint64_t applied = world_process(world, first)->applied;

	for (uint64_t left = members & (members - 1); left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);

		if (world_process(world, id)->applied != applied)
			unsettle(unsettled, RULE_REPLICA_LAGS,
				 "%s has applied %" PRIu64
				 " command%s, but %s has applied %" PRIu64,
				 NAME(first), applied, plural(applied), NAME(id),
				 world_process(world, id)->applied);
		else if (!world->groups[group].app ||
			 world_app_digest_cached(world, id) == world_app_digest_cached(world, first))
			continue;
		else if (applied)
			unsettle(unsettled, RULE_REPLICA_STATE_DIFFERS,
				 "the states of %s and %s differ after %" PRIu64 " command%s",
				 NAME(first), NAME(id), applied, plural(applied));
		else
			unsettle(unsettled, RULE_REPLICA_STATE_DIFFERS,
				 "%s and %s have learned different values", NAME(first), NAME(id));
	}
}

/* Without unique terms, a deposed leader that is cut off may have a higher term than the real one.
 */
static bool has_unique_terms(const struct group *group)
{
	for (const char *const *name = group->declared->inapplicable_checkers; name && *name;
	     name++)
		if (judge_named(*name, strlen(*name)) == JUDGE_ELECTION_SAFETY)
			return false;
	return true;
}

/* Returns the members whose inspector "role" has this value. */
static uint64_t with_role(struct world *world, group_id group, uint64_t members, const char *name)
{
	const struct inspector *role = find_inspector(world->groups[group].protocol, "role");
	uint64_t found = 0;

	for (uint64_t value = 0; role && role->values && role->values[value]; value++) {
		if (strcmp(role->values[value], name) != 0)
			continue;
		for (uint64_t left = members; left; left &= left - 1)
			if (world_inspect_by(world, (process_id)lowest_bit(left), role,
					     UINT64_MAX) == value)
				found |= left & -left;
	}
	return found;
}

/* In Paxos, the proposer need not be an acceptor. */
static bool is_healed_proposer(const struct process *node, uint64_t core)
{
	return core >> node->id & 1 && node->status == UP &&
	       (protocol_observes(node->protocol, SAW_PROMISED) ||
		protocol_observes(node->protocol, SAW_ACCEPTED) ||
		protocol_observes(node->protocol, SAW_CHOSEN));
}

/* A Paxos acceptor follows any leader at or above its promise. It may have missed the leader's
 * ballot, or show a higher one that it has only heard of. */
static bool follows_ballot(const struct process *member, const struct process *leader, bool is_lower)
{
	return protocol_observes(member->protocol, SAW_PROMISED) &&
	       !protocol_observes(member->protocol, SAW_TERM_ENTERED) &&
	       (is_lower || member->ballot <= leader->elected_term);
}

/* Requires one leader of the members. If terms are unique, all members must follow it. */
static void one_leader(struct world *world, group_id group, uint64_t members, uint64_t core,
		       struct unsettled *unsettled)
{
	uint64_t leaders = has_unique_terms(&world->groups[group])
				   ? 0
				   : with_role(world, group, members, "leader");
	uint64_t others = leaders & (leaders - 1);

	if (others)
		unsettle(unsettled, RULE_TERMS_DIFFER, "%s and %s are both leaders",
			 NAME((process_id)lowest_bit(leaders)),
			 NAME((process_id)lowest_bit(others)));
	if (leaders)
		return;
	/* Without terms and followers in the log, the latest claim replaces all others. A late one by
	 * a node outside the healed quorum then hides the real leader. */
	if (!has_unique_terms(&world->groups[group]) &&
	    find_inspector(world->groups[group].protocol, "hides_followers") &&
	    (unsigned)__builtin_popcountll(members) < world->groups[group].count)
		return;
	process_id leader = world_leader(world, group);

	if (leader != NO_PROCESS && world->faulty >> leader & 1)
		return; /* Its claim proves nothing. The clients must still be served. */
	if (leader == NO_PROCESS ||
	    !(members >> leader & 1 || is_healed_proposer(&world->processes[leader], core))) {
		unsettle(unsettled, leader == NO_PROCESS ? RULE_NO_LEADER : RULE_LEADER_NOT_VOTER,
			 leader == NO_PROCESS ? "there is no leader"
					      : "the leader %s is not a healthy voter",
			 NAME(leader));
		return;
	}
	uint64_t term = world_inspect(world, leader, "term", 0);

	for (uint64_t left = members; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		uint64_t own = world_inspect(world, id, "term", term);

		if (own == term ||
		    follows_ballot(&world->processes[id], &world->processes[leader], own < term))
			continue;
		unsettled->stragglers |= left & -left;
		unsettle(unsettled, RULE_TERMS_DIFFER,
			 "%s is the leader of term %" PRIu64 ", but %s is in term %" PRIu64,
			 NAME(leader), term, NAME(id), own);
	}
}

/* A candidate may be in the leader's term: it may use pre-votes, or not report its term. */
static void no_candidate(struct world *world, group_id group, uint64_t members,
			 struct unsettled *unsettled)
{
	static const char *const roles[] = {"candidate", "pre-candidate", "precandidate", "pre_candidate", "looking"};

	if (find_inspector(world->groups[group].protocol, "hides_followers"))
		return;
	for (size_t i = 0; unsettled->settled && i < sizeof(roles) / sizeof(roles[0]); i++) {
		uint64_t candidates = with_role(world, group, members, roles[i]);

		unsettled->stragglers |= candidates;
		if (candidates)
			unsettle(unsettled, RULE_VOTER_CAMPAIGNS,
				 "%s still has the role %s, and does not follow the leader",
				 NAME((process_id)lowest_bit(candidates)), roles[i]);
	}
}

/* They say so themselves: a run ends at the same time where nobody keeps ledgers. */
static void no_transaction_left(struct world *world, uint64_t members, struct unsettled *unsettled)
{
	static const struct {
		const char *inspector, *does;
		enum rule_id rule;
	} of[] = {{"coordinates", "has not finished coordinating", RULE_TRANSACTION_UNFINISHED},
		  {"in_doubt", "is in doubt about", RULE_TRANSACTION_IN_DOUBT}};

	for (uint64_t left = members; left; left &= left - 1)
		for (size_t i = 0; i < sizeof(of) / sizeof(of[0]); i++) {
			process_id id = (process_id)lowest_bit(left);
			uint64_t count = world_inspect(world, id, of[i].inspector, 0);

			if (count)
				unsettle(unsettled, of[i].rule, "%s %s %" PRIu64 " transaction(s)",
					 NAME(id), of[i].does, count);
		}
}

/* Clients close their sessions after the workload, and those of dead clients must expire. */
static void no_session_left(struct world *world, uint64_t members, struct unsettled *unsettled)
{
	for (uint64_t left = members; left; left &= left - 1) {
		process_id id = (process_id)lowest_bit(left);
		uint64_t count = world_inspect(world, id, "open_sessions", 0);

		if (count)
			unsettle(unsettled, RULE_SESSION_NEVER_ENDS,
				 "%s still has %" PRIu64 " open session(s)", NAME(id), count);
	}
}

/* False: not all of its members are there, and nothing else is to be said. */
static bool group_settled(struct world *world, group_id group, uint64_t core,
			  struct unsettled *unsettled)
{
	uint64_t members = voters_that_count(world, group, core) & ~world->faulty;
	group_id base = world->groups[group].base;

	unsettled->voters |= members;
	if (!members)
		unsettle(unsettled, RULE_NO_QUORUM, "the heal restored no voter");
	if (!settled_all_up(world, members, unsettled))
		return false;
	no_transaction_left(world, members, unsettled);
	if (protocol_observes(world->groups[group].protocol, SAW_SESSION_ENDED))
		no_session_left(world, settled_replicas(world, group, members, core), unsettled);
	settled_compare(world, group, settled_replicas(world, group, members, core), unsettled);
	if (protocol_observes(world->groups[group].protocol, SAW_LEADER_ELECTED)) {
		one_leader(world, group, members, core, unsettled);
		no_candidate(world, group, members, unsettled);
	}
	return base == group || group_settled(world, base, core, unsettled);
}

void check_settled(struct world *world, group_id group, uint64_t core, unsigned open_operations,
		   struct unsettled *unsettled)
{
	bool complete = true;

	unsettled->settled = true;
	unsettled->rule_id = RULE_NONE;
	unsettled->why[0] = '\0';
	unsettled->voters = unsettled->stragglers = 0;
	for (uint64_t left = world_whole(world, group); left; left &= left - 1)
		complete &= group_settled(world, (group_id)lowest_bit(left), core, unsettled);
	if (unsettled->settled && !open_operations)
		placement_settled(world, group, core, unsettled);
	if (complete && open_operations)
		unsettle(unsettled, RULE_OPERATIONS_PENDING, "%u operation(s) are still pending",
			 open_operations);
}

/* ---- Memory ---------------------------------------------------------------------------------- */

void check_memory(struct world *world)
{
	for (unsigned id = 0; id < world->process_count; id++) {
		uint64_t lost = world_lost_memory(world, (process_id)id);

		if (!lost)
			continue;
		check_fact_now(world, (process_id)id, "leaked %" PRIu64 " block(s) of memory",
			       lost);
		check_report(world, RULE_MEMORY_LEAK, (process_id)id,
			     "a node must free a block before it drops the last pointer to it");
	}
}
