/*
 * The election-guards checker. In Ongaro's raft.tla, a vote stays until Timeout or UpdateTerm
 * raises the term. His thesis (4.2.3) adds a guard to HandleRequestVoteRequest: a node grants no
 * vote within the minimum election timeout of hearing from the current leader.
 */
#include "sim/check/ledger.h"
#include "sim/world/guard/contract.h"

#include <inttypes.h>

enum { CLOCK_ROUNDING = 1000 /* nanoseconds */ };

/* A node's latest SAW_LEASE_PROMISED. */
struct leader_contact {
	uint64_t term;
	nanoseconds since; /* On the node's clock, like `duration`. */
	uint64_t duration;
	process_id leader;
	struct fact fact;
};

struct election_steps {
	struct leader_contact contacts[PROCESSES_MAX];
	uint64_t released[PROCESSES_MAX]; /* The last term in which the node gave up a lease. */
};

static bool reports_votes(const struct protocol *protocol)
{
	return protocol_observes(protocol, SAW_VOTED);
}

static bool applies(const struct world *world)
{
	return monitor_checks_guards(world, reports_votes);
}

static void on_vote_stored(struct world *world, void *state, const struct monitor_event *event)
{
	const struct judged *node = judged_of(world, event->node);
	char name[8];

	(void)state;
	if (!node->votes || !process_votes(world_process(world, node->id)))
		return;
	const struct term_fact *vote = term_fact_at(world, node->votes);

	check_count(world, JUDGE_ELECTION_GUARDS, 1);
	if (event->a > vote->term || (event->a == vote->term && event->b == vote->whom))
		return;
	check_fact(world, &vote->fact, "voted for %s in term %" PRIu64,
		   endpoint_name(vote->whom, name), vote->term);
	check_fact_now(world, node->id, "stored or loaded term %" PRIu64 " without that vote",
		       event->a);
	check_report(world, RULE_VOTE_CLEARED, node->id,
		     "a node may clear or change its vote only when it enters a higher term");
}

static void on_lease_promised(struct world *world, void *state, const struct monitor_event *event)
{
	struct election_steps *steps = state;

	if (event->a == NO_PROCESS || event->a == event->node)
		return;
	steps->contacts[event->node] = (struct leader_contact){
		.term = event->b,
		.since = env_now(&world->processes[event->node].env),
		.duration = event->c,
		.leader = (process_id)event->a,
		.fact = fact_now(world, event->node)};
}

static void on_lease_held(struct world *world, void *state, const struct monitor_event *event)
{
	struct election_steps *steps = state;

	(void)world;
	if (!event->b)
		steps->released[event->node] = event->a;
}

/* A leadership transfer overrides the guard. The leader first gives up its lease. */
static bool may_be_transfer(const struct world *world, const struct election_steps *steps,
			    const struct leader_contact *contact)
{
	const struct protocol *declared = world_declared(world, contact->leader);

	if (protocol_observes(declared, SAW_LEASE_HELD))
		return steps->released[contact->leader] >= contact->term;
	return declared->transfers_leadership;
}

/* Unlike lease-promise, this does not ask whether the leader still runs: the voter cannot know. */
static void on_voted(struct world *world, void *state, const struct monitor_event *event)
{
	const struct election_steps *steps = state;
	const struct leader_contact *contact = &steps->contacts[event->node];
	const struct ledger *ledger = group_ledger(world, judged_of(world, event->node)->ledger);
	char name[8];

	if (!contact->duration || event->a <= contact->term)
		return;
	if (event->b == contact->leader || event->b >= world->process_count)
		return;
	if (ledger->last_elected.term > contact->term || may_be_transfer(world, steps, contact))
		return;
	uint64_t waited = (uint64_t)(env_now(&world->processes[event->node].env) - contact->since);

	check_count(world, JUDGE_ELECTION_GUARDS, 1);
	if (waited + CLOCK_ROUNDING >= contact->duration)
		return;
	check_fact(world, &contact->fact,
		   "promised %s, the leader of term %" PRIu64 ", not to vote for %" PRIu64 " us",
		   endpoint_name(contact->leader, name), contact->term, contact->duration / 1000);
	check_fact_now(world, event->node, "voted for %s in term %" PRIu64 " after %" PRIu64 " us",
		       endpoint_name((endpoint_t)event->b, name), event->a, waited / 1000);
	check_report(world, RULE_VOTED_DESPITE_LEADER, event->node,
		     "a node may grant a vote only after its promise to the leader has ended");
}

static const struct monitor_handler handlers[] = {
	{SAW_VOTE_STORED, on_vote_stored},
	{SAW_LEASE_PROMISED, on_lease_promised},
	{SAW_LEASE_HELD, on_lease_held},
	{SAW_VOTED, on_voted},
	{0},
};

const struct monitor election_steps_monitor = {
	.state_size = sizeof(struct election_steps), .handlers = handlers, .applies = applies};
