/*
 * The quorum-responses checker: a coordinator ends a phase only after enough distinct nodes have
 * responded to it.
 *
 * Each node reports its own response, and the checker keeps the set of these nodes. So the
 * coordinator cannot count a node twice, a response to another round, or one that was never sent.
 */
#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"
#include "sim/world/state_digest.h"

#include <inttypes.h>

struct quorum_responses {
	struct ref_map responders; /* By phase_key(): a set of nodes. */
};

static bool applies(const struct world *world)
{
	return monitor_has_evidence(world, JUDGE_QUORUM_RESPONSES,
				    UINT64_C(1) << SAW_QUORUM_COUNTED);
}

/* A collision merges two sets, which can hide a violation but not cause one. */
static uint64_t phase_key(uint64_t coordinator, uint64_t round, uint64_t phase)
{
	return digest_mix(digest_mix(coordinator, round), phase);
}

static void on_answered(struct world *world, void *state, const struct monitor_event *event)
{
	uint64_t *responders = monitor_record(
		world, &((struct quorum_responses *)state)->responders,
		phase_key(event->a, event->b, event->c), sizeof(*responders));

	*responders |= (uint64_t)1 << event->node;
}

static void on_counted(struct world *world, void *state, const struct monitor_event *event)
{
	ref_t ref = ref_map_get(&((struct quorum_responses *)state)->responders,
				phase_key(event->node, event->a, event->b));
	uint64_t responders = ref ? *(const uint64_t *)arena_at(&world->arena, ref) : 0;
	uint64_t needed = event->c;
	char set[SET_TEXT_MAX], counted[80];

	if (!protocol_observes(world_protocol(world, event->node), SAW_ROUND_ANSWERED)) {
		check_skipped(world, JUDGE_QUORUM_RESPONSES,
			      "the protocol does not report SAW_ROUND_ANSWERED");
		return;
	}
	responders |= world->faulty & world_members(world, world->processes[event->node].group);
	check_count(world, JUDGE_QUORUM_RESPONSES, 1);
	if (needed ? count_bits(responders) >= needed
		   : voters_ever_held(world, judged_of(world, event->node), UINT64_MAX,
				      (enum quorum_phase)event->b, responders))
		return;
	if (!needed &&
	    quorum_assume(world, judged_of(world, event->node), (enum quorum_phase)event->b,
			  responders, RULE_QUORUM_NOT_REACHED))
		return;
	if (needed)
		snprintf(counted, sizeof(counted), "%" PRIu64 " responses in phase %" PRIu64,
			 needed, event->b);
	else
		snprintf(counted, sizeof(counted), "a quorum in %s",
			 event->b == PHASE_1 ? "PHASE_1" : "PHASE_2");
	check_fact_now(world, event->node,
		       "counted %s of round %" PRIu64 ", although %s%s had responded to it",
		       counted, event->a, responders ? "only " : "", set_text(responders, set));
	check_report(world, RULE_QUORUM_NOT_REACHED, event->node,
		     "a quorum must consist of distinct nodes that responded to the same request");
}

static const struct monitor_handler handlers[] = {
	{SAW_ROUND_ANSWERED, on_answered},
	{SAW_QUORUM_COUNTED, on_counted},
	{0},
};

const struct monitor quorum_responses_monitor = {
	.state_size = sizeof(struct quorum_responses), .handlers = handlers, .applies = applies};
