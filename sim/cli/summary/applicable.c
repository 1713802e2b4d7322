/* See applicable.h. */
#include "sim/cli/summary/applicable.h"

#include <string.h>

#include "protocols/registry.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/reader.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

#define OBSERVED(what) (UINT64_C(1) << SAW_##what)
/* A protocol need not declare the appends to the simulator's own log. */
#define REPLICATES_LOG (OBSERVED(APPENDED) | OBSERVED(COMMIT_ADVANCED))

/* A checker needs one of these observations. Without an entry, any that it hears is enough. */
static const uint64_t defining_observations[JUDGES_BUILTIN] = {
	[JUDGE_TERM_MONOTONE] = OBSERVED(TERM_ENTERED),
	[JUDGE_LEADER_APPEND_ONLY] = REPLICATES_LOG,
	[JUDGE_LOG_TERMS] = REPLICATES_LOG,
	[JUDGE_LOG_MATCHING] = REPLICATES_LOG,
	[JUDGE_STATE_MACHINE_SAFETY] = REPLICATES_LOG | OBSERVED(CHOSEN),
	[JUDGE_COMMIT_DURABLE] = REPLICATES_LOG,
	[JUDGE_COMMIT_RULE] = OBSERVED(VOTED),
	[JUDGE_LEADER_COMPLETENESS] = REPLICATES_LOG,
	[JUDGE_AGREEMENT] = OBSERVED(ACCEPTED) | OBSERVED(CHOSEN),
	[JUDGE_CONFIGURATION_OVERLAP] = OBSERVED(CONFIG_ACTIVATED),
	[JUDGE_ACTIVE_CONFIGURATION] = OBSERVED(CONFIG_ACTIVATED),
	[JUDGE_JOINT_ELECTION] = OBSERVED(CONFIG_ACTIVATED),
	[JUDGE_RECONFIGURATION_GUARDS] = OBSERVED(CONFIG_ACTIVATED),
	[JUDGE_LEADER_LEASE] = OBSERVED(LEASE_HELD),
	[JUDGE_LOOKUP_CONTENTS] = OBSERVED(LOOKUP_SERVED),
	[JUDGE_ELECTION_GUARDS] = OBSERVED(VOTE_STORED),
	[JUDGE_LOG_GUARDS] = OBSERVED(VOTED) | OBSERVED(COMPACTED) | OBSERVED(TXN_DECIDED),
	[JUDGE_BALLOT_GUARDS] = OBSERVED(LAST_VOTE_SENT) | OBSERVED(MAJORITY_COUNTED),
};

static bool observes_any(const struct protocol *protocol, uint64_t observations)
{
	for (; observations; observations &= observations - 1)
		if (protocol_observes(protocol, (enum observation)lowest_bit(observations)))
			return true;
	return false;
}

static bool has_invariant(const struct protocol *protocol, const char *name)
{
	for (const struct invariant *own = protocol->invariants; own && own->name; own++)
		if (!strcmp(own->name, name))
			return true;
	return false;
}

/* An invariant that belongs to no protocol is one that a plug-in attaches. */
static bool applies_invariant(const struct protocol *protocol, const char *name)
{
	for (unsigned i = 0; protocols[i]; i++)
		if (has_invariant(protocols[i], name))
			return has_invariant(protocol, name);
	return true;
}

static bool applies_to_group(const struct cluster_group *group, unsigned checker)
{
	const struct protocol *protocol = group->protocol;
	const struct declarations declared = declarations_resolve(protocol, group_options(group));

	if (declared.inapplicable_checkers &&
	    text_is_among(judges[checker].name, declared.inapplicable_checkers))
		return false;
	if (checker >= JUDGES_BUILTIN)
		return applies_invariant(protocol, judges[checker].name);
	switch (checker) {
	case JUDGE_PERSIST_BEFORE_SEND: return protocol_tells_promises(protocol);
	case JUDGE_KEY_CONVERGENCE: return protocol->replicas_of != NULL;
	case JUDGE_NO_LOST_WRITE:
		return protocol->replicas_of || declared.consistency != CONSISTENCY_LINEARIZABLE;
	case JUDGE_CONVERGENCE:
	case JUDGE_REPLICA_AGREEMENT: return !protocol->own_logs && !protocol->shards;
	case JUDGE_ACK_DURABLE: return declared.ack_copies != 0;
	case JUDGE_REGULAR_READS: return declared.regular_reads;
	case JUDGE_BLOCK_REPAIR: return declared.repair_delay != 0;
	case JUDGE_NON_BLOCKING: return declared.nonblocking_crashes != 0;
	default:
		return !judges[checker].hears ||
		       observes_any(protocol, defining_observations[checker]
						      ? defining_observations[checker]
						      : judges[checker].hears);
	}
}

static bool workload_changes_voters(const struct scenario *scenario)
{
	return protocol_observes(asked_group(scenario)->protocol, SAW_VOTERS_CHANGED) &&
	       (!distribution_is_zero(&scenario->voters_change) ||
		!distribution_is_zero(&scenario->voters_replace));
}

bool applicable_checker(const struct scenario *scenario, unsigned checker)
{
	const enum consistency promised = promises_consistency(scenario);
	const bool has_transactions = scenario_parts(scenario) != 0;
	const bool is_strict = promises_demand_linearizability(scenario) ||
			       (promised == CONSISTENCY_LINEARIZABLE &&
				!promises_isolation(scenario));

	switch (checker) {
	case JUDGE_LIVENESS: return true;
	case JUDGE_LINEARIZABILITY: return is_strict && !has_transactions;
	case JUDGE_SERIALIZABILITY: return is_strict && has_transactions;
	case JUDGE_ISOLATION: return !is_strict && has_transactions;
	case JUDGE_SEQUENTIAL: return promised == CONSISTENCY_SEQUENTIAL;
	case JUDGE_WRITTEN_VALUES: return promised == CONSISTENCY_EVENTUAL;
	case JUDGE_CONVERGED_READS: return promised != CONSISTENCY_LINEARIZABLE;
	case JUDGE_CONSERVATION: return asked_group(scenario)->app->operations[0].parts != 0;
	case JUDGE_WORKLOAD_PROPERTY:
		return scenario_workload(scenario) && !scenario_workload(scenario)->app;
	case JUDGE_AGREEMENT: /* It also compares the voters that the nodes report. */
		if (workload_changes_voters(scenario))
			return true;
		break;
	case JUDGE_NO_HIDDEN_STATE:
	case JUDGE_NOT_DETERMINISTIC: return false; /* These run whenever they apply. */
	case JUDGE_EXACTLY_ONCE:
	case JUDGE_CONVERGENCE:
	case JUDGE_REPLICA_AGREEMENT:
		if (scenario->traits.black_box)
			return false;
		break;
	default: break;
	}
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (applies_to_group(&scenario->groups[i], checker))
			return true;
	return false;
}
