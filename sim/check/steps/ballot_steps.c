/*
 * The ballot-guards checker: Phase1b of Lamport's Paxos.tla, and Phase2a and Decide of Gray and
 * Lamport's PaxosCommit.tla. The checkers shows-safe and agreement cover the last two only if the
 * group's voters are the acceptors. In a commit protocol, each transaction has its own acceptors.
 */
#include "sim/check/ballots.h"
#include "sim/check/promises/surviving_promises.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

static bool reports_accepts(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_ACCEPTED);
}

static bool applies(const struct world *world)
{
	return monitor_checks_guards(world, reports_accepts);
}

static struct slot *slot_of_event(struct world *world, const struct monitor_event *event)
{
	struct ledger *ledger = group_ledger(world, judged_of(world, event->node)->ledger);

	return ballots_slot(world, ledger, event->a);
}

static void on_last_vote_sent(struct world *world, void *state, const struct monitor_event *event)
{
	ref_t at = slot_of_event(world, event)->ballots;

	(void)state;
	while (at && !(ballot_at(world, at)->acceptors >> event->node & 1))
		at = ballot_at(world, at)->lower;
	if (!at)
		return;
	check_count(world, JUDGE_BALLOT_GUARDS, 1);
	if (event->b >= ballot_at(world, at)->number)
		return;
	check_fact_now(world, event->node,
		       "reported ballot %" PRIu64 " as its last vote in slot %" PRIu64
		       ", although it had accepted ballot %" PRIu64,
		       event->b, event->a, ballot_at(world, at)->number);
	check_report(world, RULE_PROMISED_WITHOUT_LAST_VOTE, event->node,
		     "a response in phase 1 must carry the acceptor's highest vote");
}

static uint64_t nodes_that_accepted(const struct world *world, const struct slot *slot,
				    const struct monitor_event *event)
{
	for (ref_t at = slot->ballots; at; at = ballot_at(world, at)->lower) {
		const struct ballot *ballot = ballot_at(world, at);

		if (ballot->number == event->b && ballot->digest == event->digest)
			return ballot->acceptors;
	}
	return 0;
}

static bool is_majority(uint64_t nodes, uint64_t acceptors)
{
	return 2 * count_bits(nodes & acceptors) > count_bits(acceptors);
}

static void on_majority_counted(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *leader = judged_of(world, event->node);
	struct slot *slot = slot_of_event(world, event);
	uint64_t acceptors = event->c & world_members(world, leader->ledger->group);
	bool decides = event->digest != 0;
	uint64_t nodes = decides ? nodes_that_accepted(world, slot, event) | world->faulty
				 : ballots_promised_by(world, leader, slot, event->b);
	char some[SET_TEXT_MAX], all[SET_TEXT_MAX];

	(void)state;
	check_count(world, JUDGE_BALLOT_GUARDS, 1);
	if (decides && !is_majority(nodes, acceptors))
		nodes |= surviving_nodes(world, SAW_ACCEPTED, event->a, event->b, event->digest);
	if (is_majority(nodes, acceptors))
		return;
	check_fact_now(world, leader->id,
		       "%s in ballot %" PRIu64 " of slot %" PRIu64
		       " after %s%s of the acceptors {%s} had %s",
		       decides ? "decided" : "ended phase 1", event->b, event->a,
		       nodes & acceptors ? "only " : "", set_text(nodes & acceptors, some),
		       set_text(acceptors, all), decides ? "accepted the value" : "promised");
	if (decides)
		check_report(world, RULE_DECIDED_WITHOUT_MAJORITY, leader->id,
			     "a leader may decide only after a majority has accepted the value");
	else
		check_report(world, RULE_PROPOSED_WITHOUT_MAJORITY, leader->id,
			     "a leader may propose only after a majority has promised its ballot");
}

static const struct monitor_handler handlers[] = {
	{SAW_LAST_VOTE_SENT, on_last_vote_sent},
	{SAW_MAJORITY_COUNTED, on_majority_counted},
	{0},
};

const struct monitor ballot_steps_monitor = {.handlers = handlers, .applies = applies};
