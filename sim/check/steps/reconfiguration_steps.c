/*
 * The reconfiguration-guards checker: the guards of AppendAddServerCommandToLog and
 * AppendRemoveServerCommandToLog in Vanlightly's RaftWithReconfigAddRemove.tla. The previous
 * configuration is committed, and so is an entry of the leader's term. Joint consensus needs only
 * the former (Ongaro's thesis, 4.3).
 */
#include "sim/check/configurations.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

static bool reports_configurations(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_CONFIG_ACTIVATED) &&
	       protocol_observes(protocol, SAW_COMMIT_ADVANCED);
}

static bool applies(const struct world *world)
{
	return monitor_checks_guards(world, reports_configurations);
}

/* Returns the entry of the node's configuration if the current handler has created it, or NULL. */
static const struct entry *created_entry(const struct world *world, const struct judged *node)
{
	ref_t ref = judged_entry(world, node, node->configuration.from);
	const struct entry *entry = entry_at(world, ref);

	if (!ref || entry->appended.process != node->id || entry->appended.event != world->events)
		return NULL;
	return entry;
}

/* The handler may report its commit after the configuration. */
static void on_activated(struct world *world, void *state, const struct monitor_event *event)
{
	struct judged *node = judged_of(world, event->node);

	(void)state;
	if (node->ledger->tells_commits && created_entry(world, node))
		doubt(world, node, DOUBT_STEP);
}

static void on_handled(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *leader = judged_of(world, event->node);
	const struct entry *entry = created_entry(world, leader);
	struct ledger *ledger = leader->ledger;
	char text[VOTERS_TEXT_MAX];

	(void)state;
	if (!entry || !leader->is_leader || !ledger->tells_commits)
		return;
	const struct voters *next = &leader->configuration;
	struct voters previous = configuration_of_log(world, ledger, entry->parent, UINT64_MAX);
	bool awaits_sync = leader->commit_awaits_sync && leader->commit > ledger->committed;
	ref_t committed = awaits_sync ? judged_entry(world, leader, leader->commit)
				      : position_at(world, ledger, leader->commit)->committed;
	bool has_own_commit = committed && entry_at(world, committed)->term == entry->term;

	if (voters_equal(&previous, next))
		return; /* Only the learners change. */
	check_count(world, JUDGE_RECONFIGURATION_GUARDS, 1);
	if (previous.from > (awaits_sync ? leader->commit : ledger->committed)) {
		check_fact_now(world, leader->id,
			       "appended the configuration %s at index %" PRIu64
			       " before the one at index %" PRIu64 " was committed",
			       voters_text(next, text), entry->index, previous.from);
		check_report(
			world, RULE_RECONFIGURED_DURING_CHANGE, leader->id,
			"a leader may change the voters only after the previous change commits");
	} else if (!previous.also && !next->also && !has_own_commit) {
		check_fact_now(world, leader->id,
			       "appended the configuration %s at index %" PRIu64
			       " before it had committed an entry of its term %" PRIu64,
			       voters_text(next, text), entry->index, entry->term);
		check_report(world, RULE_RECONFIGURED_BEFORE_OWN_COMMIT, leader->id,
			     "a leader may add or remove a voter only after a commit in its term");
	}
}

static const struct monitor_handler handlers[] = {
	{SAW_CONFIG_ACTIVATED, on_activated},
	{ON_HANDLED, on_handled},
	{0},
};

const struct monitor reconfiguration_steps_monitor = {.handlers = handlers, .applies = applies};
