/*
 * Quorums of a protocol that may use uncommitted voters, but does not report SAW_CONFIG_ACTIVATED.
 *
 * The checkers learn of a configuration only after it commits. So they assume a quorum that a
 * change in the node's log could explain, and verify it at the end of the run. Invariant: each
 * assumption ends as a proof, a violation, or a condition if that log never commits.
 */
#include "sim/check/configurations.h"
#include "sim/check/obligations.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

struct assumed_quorum {
	const struct assumed_quorum *earlier;
	struct fact fact;
	enum rule_id rule;
	enum quorum_phase phase;
	uint64_t nodes;
	ref_t tip;     /* Of the node's log. */
	uint64_t from; /* The first index of the last voters in it that were known to be committed.
			*/
};

static bool may_hide_voters(const struct group *group, const struct ledger *ledger)
{
	return group->voters_requested && !ledger->configurations && !ledger->own_logs &&
	       !ledger->tells_accepts && !protocol_observes(group->protocol, SAW_CONFIG_ACTIVATED);
}

uint64_t quorum_hidden_changes(struct world *world, struct ledger *ledger)
{
	const struct group *group = &world->groups[ledger->group];

	for (unsigned i = 0; i < group->count && may_hide_voters(group, ledger); i++) {
		const uint64_t last = judged_of(world, group->members[i])->last;

		if (last && !position_at(world, ledger, last)->is_applied)
			return group->changing_voters;
	}
	return 0;
}

bool quorum_is_plausible(struct world *world, const struct judged *node, enum quorum_phase phase,
			 uint64_t nodes)
{
	const struct ledger *ledger = node->ledger;
	const struct group *group = &world->groups[ledger->group];

	if (!may_hide_voters(group, ledger))
		return false;
	const struct voters known = voters_of_log(world, ledger, log_last_held(world, node));

	/* A change ends a joint configuration, or adds or removes one voter. */
	if (known.also)
		return voters_hold(group, &(struct voters){.set = known.set}, phase, nodes) ||
		       voters_hold(group, &(struct voters){.set = known.also}, phase, nodes);
	for (uint64_t left = world_members(world, ledger->group); left; left &= left - 1) {
		const struct voters next = {.set = known.set ^ (left & -left)};

		if (next.set && voters_hold(group, &next, phase, nodes))
			return true;
	}
	return voters_hold(group, &known, phase, nodes);
}

bool quorum_assume(struct world *world, const struct judged *node, enum quorum_phase phase,
		   uint64_t nodes, enum rule_id rule)
{
	struct check *check = check_of(world);

	assert(rule != RULE_NONE);
	if (!quorum_is_plausible(world, node, phase, nodes))
		return false;
	struct assumed_quorum *added = arena_bump(&world->arena, sizeof(*added));
	const ref_t tip = log_last_held(world, node);

	*added = (struct assumed_quorum){check->assumed_quorums,
					 fact_now(world, node->id),
					 rule,
					 phase,
					 nodes,
					 tip,
					 voters_of_log(world, node->ledger, tip).from};
	check->assumed_quorums = added;
	return true;
}

/* Are its nodes a quorum of the voters of any index from `from` to `last`? */
static bool is_confirmed(const struct world *world, const struct ledger *ledger,
			 const struct assumed_quorum *quorum, uint64_t last)
{
	while (!ledger_is_quorum(world, ledger, last, quorum->phase, quorum->nodes)) {
		last = ledger_voters(world, ledger, last).from;
		if (last-- <= quorum->from)
			return false;
	}
	return true;
}

static void verify_quorums(struct world *world, void *state, const struct monitor_event *event)
{
	const struct assumed_quorum *refuted = NULL;
	char names[SET_TEXT_MAX];
	bool unverified = false;

	(void)state;
	for (const struct assumed_quorum *it = check_of(world)->assumed_quorums; it;
	     it = it->earlier) {
		struct ledger *ledger = judged_of(world, it->fact.process)->ledger;
		const uint64_t last = entry_at(world, it->tip)->index;
		const struct position *end = position_at(world, ledger, last);

		if (end->committed != it->tip || !end->is_applied)
			unverified = true;
		else if (!is_confirmed(world, ledger, it, last + 1))
			refuted = it;
	}
	if (unverified)
		obligations_note(event->run->obligations, OBLIGATION_QUORUMS_VERIFIED, "", 0, 1);
	if (!refuted)
		return;
	check_fact(world, &refuted->fact, "counted %s as a quorum, with a log up to index %" PRIu64,
		   set_text(refuted->nodes, names), entry_at(world, refuted->tip)->index);
	check_fact_now(world, refuted->fact.process,
		       "turned out to have no configuration with that quorum");
	check_report(
		world, refuted->rule, refuted->fact.process,
		"a node needs a quorum of the committed voters, or of the last ones in its log");
}

static const struct monitor_handler quorum_handlers[] = {{ON_FINAL_STATE, verify_quorums}, {0}};

const struct monitor assumed_quorums_monitor = {.handlers = quorum_handlers};
