/*
 * The read-confirmation checker: before a leader serves a read, a quorum acknowledges its term
 * after the read was invoked (Ongaro's thesis, 6.4, step 3).
 *
 * The thesis starts a new round of heartbeats. The checker needs no round numbers, because it knows
 * when each acknowledgement was sent. A read that joins a running round, or counts an old response,
 * therefore fails even if no other leader exists.
 *
 * Without those observations, any message counts as an acknowledgement. A read that still lacks a
 * quorum is only a condition, because the leader may have a lease that it does not report.
 */
#include "sim/check/ledger.h"
#include "sim/workload/history.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

struct acknowledgement {
	uint64_t term;
	uint32_t event;
};

struct read_confirmation {
	/* By leader, and then by node: the latest one. NULL until the leader is acknowledged. */
	struct acknowledgement *latest[PROCESSES_MAX];
	uint32_t reconfigured[PROCESSES_MAX]; /* By node: the event of its latest configuration. */
};

static bool applies(const struct world *world)
{
	return monitor_has_evidence(world, JUDGE_READ_CONFIRMATION,
				    UINT64_C(1) << SAW_READ_CONFIRMED);
}

static void on_acknowledged(struct world *world, void *state, const struct monitor_event *event)
{
	struct acknowledgement **latest = &((struct read_confirmation *)state)->latest[event->a];
	const struct judged *node = judged_of(world, event->node);
	/* A response may wait for a sync, during which the node enters a later term. It then
	 * vouches for this leader only until that time. */
	uint32_t until = node->term > event->b ? node->entered.event : (uint32_t)world->events;

	if (!*latest)
		*latest = arena_bump(&world->arena, world->process_count * sizeof(**latest));
	struct acknowledgement *known = &(*latest)[event->node];

	if (node->term <= event->b || (event->b >= known->term && until >= known->event))
		*known = (struct acknowledgement){event->b, until};
}

static void on_reconfigured(struct world *world, void *state, const struct monitor_event *event)
{
	((struct read_confirmation *)state)->reconfigured[event->node] = (uint32_t)world->events;
}

/* Returns the nodes that have acknowledged the term since the event. A node that has acknowledged a
 * later term of the same leader may have done so too. */
static uint64_t acknowledged_since(const struct world *world, const struct acknowledgement *latest,
				   uint64_t term, uint64_t since)
{
	uint64_t nodes = 0;

	for (unsigned id = 0; latest && id < world->process_count; id++)
		if (latest[id].term >= term && latest[id].event > since)
			nodes |= (uint64_t)1 << id;
	return nodes;
}

/* Are these nodes and the leader a quorum of any voters that the leader may use? */
static bool confirms(const struct world *world, const struct judged *leader, uint64_t others)
{
	/* A leader may adopt new voters when it commits them, before it applies them. */
	uint64_t known = leader->commit > leader->applied ? leader->commit + 1 : leader->applied;

	return voters_ever_held(world, leader, leader->ledger->configurations ? 0 : known, PHASE_2,
				others | (uint64_t)1 << leader->id);
}

static void on_confirmed(struct world *world, void *state, const struct monitor_event *event)
{
	const struct read_confirmation *confirmation = state;
	const struct history_record *invocation = history_invocation(world, event->a);
	const struct judged *leader = judged_of(world, event->node);
	char time[TIME_TEXT_MAX], set[SET_TEXT_MAX];

	if (!protocol_observes(world_protocol(world, event->node), SAW_LEADER_ACKNOWLEDGED)) {
		check_skipped(world, JUDGE_READ_CONFIRMATION,
			      "the protocol does not report SAW_LEADER_ACKNOWLEDGED");
		return;
	}
	if (!invocation || confirmation->reconfigured[leader->id] >= invocation->event)
		return;
	uint64_t others = acknowledged_since(world, confirmation->latest[leader->id], event->b,
					     invocation->event);

	check_count(world, JUDGE_READ_CONFIRMATION, 1);
	if (confirms(world, leader, others) ||
	    quorum_assume(world, leader, PHASE_2, others | (uint64_t)1 << leader->id,
			  RULE_READ_UNCONFIRMED))
		return;
	check_fact_now(world, leader->id,
		       "confirmed a read, invoked at %s, although %s%s had acknowledged its term "
		       "%" PRIu64 " since then",
		       time_text(invocation->time, time), others ? "only " : "",
		       set_text(others, set), event->b);
	check_report(world, RULE_READ_UNCONFIRMED, leader->id,
		     "a quorum must acknowledge the leader after the read was invoked");
}

static const struct monitor_handler handlers[] = {
	{SAW_LEADER_ACKNOWLEDGED, on_acknowledged},
	{SAW_CONFIG_ACTIVATED, on_reconfigured},
	{SAW_READ_CONFIRMED, on_confirmed},
	{0},
};

const struct monitor read_confirmation_monitor = {
	.state_size = sizeof(struct read_confirmation), .handlers = handlers, .applies = applies};

/* ---- Reads without evidence ------------------------------------------------------------------ */

static bool lacks_evidence(const struct world *world, const struct judged *node)
{
	const struct protocol *declared = world_declared(world, node->id);

	if (checker_set_has(node->ledger->inapplicable, JUDGE_FRESH_READ) ||
	    checker_set_has(node->ledger->inapplicable, JUDGE_READ_CONFIRMATION))
		return false;
	if (!protocol_observes(declared, SAW_READ_SERVED) || protocol_has_fixed_leader(declared))
		return false;
	if (protocol_observes(declared, SAW_LEASE_HELD) ||
	    protocol_observes(declared, SAW_LEASE_USED))
		return false;
	return !protocol_observes(declared, SAW_READ_CONFIRMED) ||
	       !protocol_observes(declared, SAW_LEADER_ACKNOWLEDGED);
}

static bool any_lacks_evidence(const struct world *world)
{
	const struct check_setup *setup = &check_of(world)->setup;

	if (setup->skips_guards || checker_set_has(setup->turned_off, JUDGE_READ_CONFIRMATION))
		return false;
	for (unsigned id = 0; id < world->process_count; id++)
		if (lacks_evidence(world, judged_of(world, (process_id)id)))
			return true;
	return false;
}

static void on_served(struct world *world, void *state, const struct monitor_event *event)
{
	const struct read_confirmation *confirmation = state;
	const struct history_record *invocation = history_invocation(world, event->a);
	const struct judged *leader = judged_of(world, event->node);
	uint64_t others = 0;

	if (!leader->is_leader || !lacks_evidence(world, leader))
		return;
	if (!invocation || confirmation->reconfigured[leader->id] >= invocation->event)
		return;
	for (endpoint_t id = 0; id < world->process_count; id++)
		if (world_link(world, id, leader->id)->newest_departure >= invocation->event)
			others |= (uint64_t)1 << id;
	if (!confirms(world, leader, others) &&
	    !quorum_is_plausible(world, leader, PHASE_2, others | (uint64_t)1 << leader->id))
		check_of(world)->reads_without_quorum++;
}

static const struct monitor_handler traffic_handlers[] = {
	{SAW_CONFIG_ACTIVATED, on_reconfigured},
	{SAW_READ_SERVED, on_served},
	{0},
};

const struct monitor read_traffic_monitor = {.state_size = sizeof(struct read_confirmation),
					     .handlers = traffic_handlers,
					     .applies = any_lacks_evidence};
