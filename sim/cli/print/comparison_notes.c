/* See comparison_notes.h. */
#include "sim/cli/print/comparison_notes.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/cli/args/contenders.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/promises.h"
#include "sim/scenario/reader.h"
#include "sim/search/plain.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

/* ---- What a scenario exercises --------------------------------------------------------------- */

static bool has_faults(const struct scenario *scenario)
{
	return scenario->fault_count || scenario->nemesis_count ||
	       failures_enabled(&scenario->failures);
}

static bool loses_messages(const struct scenario *scenario)
{
	return scenario->link.loss || has_faults(scenario);
}

static bool cuts_links(const struct scenario *scenario)
{
	bool cuts = false;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		cuts |= fault_kinds[scenario->faults[i].kind].needs == NEEDS_CUT;
	return cuts;
}

static bool has_free_cpu(const struct scenario *scenario)
{
	return distribution_is_zero(&scenario->service) && !scenario->service_bandwidth &&
	       distribution_is_zero(&scenario->transport.send) && !scenario->transport.cost_count &&
	       !scenario->per_node_count;
}

static bool commits_atomically(const struct scenario *scenario)
{
	return protocol_observes(asked_group(scenario)->protocol, SAW_TXN_BEGUN);
}

static bool stores_one_copy(const struct scenario *scenario)
{
	return scenario->group_count == 1 && commits_atomically(scenario) &&
	       asked_group(scenario)->protocol->own_logs;
}

/* ---- Differences in design ------------------------------------------------------------------- */

static bool loses_keys(const struct scenario *scenario)
{
	return stores_one_copy(scenario) && has_faults(scenario);
}

static bool misses_a_node(const struct scenario *scenario)
{
	return root_group(scenario)->protocol->needs_all_members && !stores_one_copy(scenario) &&
	       has_faults(scenario);
}

static bool targets_absent_leader(const struct scenario *scenario)
{
	bool named = false;

	for (const struct fault *fault = scenario->faults;
	     fault && fault < scenario->faults + scenario->fault_count; fault++)
		for (unsigned i = 0; i < fault->part[0].count; i++)
			named |= fault->part[0].item[i].kind == TARGET_LEADER;
	return named && commits_atomically(scenario) &&
	       !protocol_has_leader(root_group(scenario)->protocol);
}

static bool rejoins_without_pre_vote(const struct scenario *scenario)
{
	const struct cluster_group *group = root_group(scenario);
	/* Up to 10% loss, a follower rarely misses all heartbeats of an election timeout. */
	const bool is_cut_off = cuts_links(scenario) || scenario->link.loss > PROBABILITY_ONE / 8;

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++)
		if (option->kind == OPT_FLAG && !strcmp(option->name, "pre_vote"))
			return is_cut_off && !((const char *)group->options)[option->offset];
	return false;
}

static bool is_weakly_consistent(const struct scenario *scenario)
{
	return promises_consistency(scenario) != CONSISTENCY_LINEARIZABLE;
}

static bool retransmits(const struct scenario *scenario)
{
	return scenario->connections && loses_messages(scenario);
}

static bool cannot_retry_writes(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);

	return loses_messages(scenario) &&
	       declarations_resolve(group->protocol, group->options).asked_again == HAPPENS_TWICE;
}

static bool saves_fsyncs(const struct scenario *scenario)
{
	return !root_group(scenario)->protocol->survives.survives_restart &&
	       !distribution_is_zero(&scenario->disk.sync);
}

static bool stays_down(const struct scenario *scenario)
{
	bool lasts = false;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		lasts |= scenario->faults[i].kind == FAULT_CRASH && !scenario->faults[i].lasts;
	return lasts && !root_group(scenario)->protocol->survives.survives_restart;
}

static bool mistakes_silence(const struct scenario *scenario)
{
	bool pauses = false;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		pauses |= scenario->faults[i].kind == FAULT_PAUSE;
	return root_group(scenario)->protocol->survives.succumbs_to_delays &&
	       (pauses || cuts_links(scenario) || scenario->link.loss);
}

/* `cluster.leader` works through the range of an election timer. */
static bool may_ignore_leader(const struct scenario *scenario)
{
	const struct cluster_group *group = root_group(scenario);

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++)
		if (option->kind == OPT_RANGE)
			return false;
	return group->has_fitted_leader && registry_brought(group->protocol);
}

static bool hits_random_node(const struct scenario *scenario)
{
	return scenario->has_random_leader;
}

static bool pays_for_each_message(const struct scenario *scenario)
{
	return !has_free_cpu(scenario) &&
	       !contender_has_option(root_group(scenario)->protocol, "batch");
}

/* The rounding of scaled options may leave a timeout a little too short. */
static bool times_out_early(const struct scenario *scenario)
{
	const nanoseconds shortest = timeouts_shortest(root_group(scenario));

	return shortest > 0 && shortest < timeouts_adequate(scenario) / 10 * 9;
}

/* Paxos Commit tolerates F crashes with 2F + 1 acceptors. */
static bool has_fixed_acceptors(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);
	const unsigned crashes =
		declarations_resolve(group->protocol, group->options).nonblocking_crashes;

	return cuts_links(scenario) && crashes && group->nodes > 2 * crashes + 1 &&
	       !group->protocol->survives.succumbs_to_delays && commits_atomically(scenario);
}

static bool has_several_groups(const struct scenario *scenario)
{
	return scenario->group_count > 1;
}

static const struct {
	bool (*applies)(const struct scenario *scenario);
	const char *phrase; /* It follows "does not" or "do not". */
	bool matters_if_shared;
} design_traits[] = {
	{loses_keys, .phrase = "replicate: each key is on one node, and fails with that node."},
	{targets_absent_leader,
	 .phrase = "elect a leader, so `leader` means a coordinator in the middle of a commit."},
	{hits_random_node, .phrase = "elect a leader, so `leader` means a random node.",
	 .matters_if_shared = true},
	{times_out_early,
	 .phrase = "wait three round trips before a timeout, and may give up too early.",
	 .matters_if_shared = true},
	{pays_for_each_message,
	 .phrase = "have the option `batch`, which saves CPU time under load."},
	{misses_a_node, .phrase = "continue with a mere quorum of the nodes."},
	{cannot_retry_writes,
	 .phrase = "detect duplicates, so a write whose request or response is lost times out."},
	{rejoins_without_pre_vote,
	 .phrase = "use pre_vote here, so a node that was cut off can force an election."},
	{saves_fsyncs, .phrase = "log enough for a restart, which saves fsyncs."},
	{stays_down, .phrase = "support restarts, so by default a crash lasts in all rows."},
	{mistakes_silence,
	 .phrase =
		 "tolerate partitions or delays: a silent peer is presumed dead, even if it runs."},
	{may_ignore_leader,
	 .phrase = "declare a range of election timeouts, so another node may lead."},
	{has_fixed_acceptors,
	 .phrase = "use all nodes as acceptors: a coordinator needs a majority of itself and the "
		   "next few nodes, even for a local transaction."},
	{is_weakly_consistent, .phrase = "promise linearizability."},
	{retransmits, .phrase = "use datagrams, but connections, which retransmit lost messages."},
	{has_several_groups, .phrase = "run alone, but in a cluster of several groups."},
};
enum { DESIGN_TRAITS = sizeof(design_traits) / sizeof(design_traits[0]) };

/* ---- All points ------------------------------------------------------------------------------ */

/* What any point shows about one contender. */
struct contender_facts {
	bool has_trait[DESIGN_TRAITS];
	unsigned nodes;      /* At the last point. */
	nanoseconds timeout; /* The shortest, at the first point with a fault; or 0. */
};

struct comparison_facts {
	const struct sweep_parameter *axis;
	struct contender_facts of[PLAIN_PROTOCOLS_MAX];
	bool charges_cpu, varies_load;
	nanoseconds interval; /* The load of the first point. */
	unsigned clients;
};

static void add_point_facts(struct comparison_facts *facts, struct contender_facts *own,
			    const struct scenario *scenario)
{
	const struct workload_setup *workload = &scenario->workload;

	for (unsigned i = 0; i < DESIGN_TRAITS; i++)
		own->has_trait[i] |= design_traits[i].applies(scenario);
	own->nodes = scenario_nodes(scenario);
	if (!own->timeout && has_faults(scenario))
		own->timeout = timeouts_shortest(root_group(scenario));
	facts->charges_cpu |= !has_free_cpu(scenario);
	facts->varies_load |= workload->interval != facts->interval ||
			      (workload->arrival == ARRIVAL_CLOSED &&
			       workload->clients != facts->clients);
}

static void note_trait(const struct comparison_facts *facts, unsigned trait, struct text *notes)
{
	struct text names = {0};
	unsigned count = 0, listed = 0;

	for (unsigned i = 0; i < facts->axis->value_count; i++)
		count += facts->of[i].has_trait[trait];
	if (!count ||
	    (count == facts->axis->value_count && !design_traits[trait].matters_if_shared))
		return;
	for (unsigned i = 0; i < facts->axis->value_count; i++) {
		if (!facts->of[i].has_trait[trait])
			continue;
		listed++;
		text_add(&names, "%s%s", facts->axis->values[i].label,
			 listed + 1 < count ? ", "
			 : listed < count   ? " and "
					    : "");
	}
	text_add(notes, "%s %s not %s\n", names.bytes, count > 1 ? "do" : "does",
		 design_traits[trait].phrase);
	free(names.bytes);
}

static void note_sizes(const struct comparison_facts *facts, struct text *notes)
{
	bool differ = false;

	for (unsigned i = 0; i < facts->axis->value_count; i++)
		differ |= facts->of[i].nodes != facts->of[0].nodes;
	for (unsigned i = 0; differ && i < facts->axis->value_count; i++)
		text_add(notes, "%s %s %u",
			 i ? "," : "The numbers of nodes differ:", facts->axis->values[i].label,
			 facts->of[i].nodes);
	text_add(notes, "%s", differ ? ".\n" : "");
}

/* Scaled timeouts differ by their rounding, so a difference of a tenth is ignored. */
static void note_timeouts(const struct comparison_facts *facts, struct text *notes)
{
	nanoseconds least = INT64_MAX, most = 0;

	for (unsigned i = 0; i < facts->axis->value_count; i++) {
		least = lesser(least, facts->of[i].timeout);
		most = greater(most, facts->of[i].timeout);
	}
	if (most - least <= most / 10)
		return;
	for (unsigned i = 0; i < facts->axis->value_count; i++) {
		text_add(notes, "%s %s ",
			 i ? "," : "The shortest timeouts differ, as declared or estimated:",
			 facts->axis->values[i].label);
		write_duration(facts->of[i].timeout, notes);
	}
	text_add(notes, ".\n");
}

static void note_settings(const struct comparison_facts *facts, struct text *notes)
{
	note_sizes(facts, notes);
	note_timeouts(facts, notes);
	if (facts->varies_load && !facts->charges_cpu)
		text_add(notes,
			 "Messages cost no CPU time, so no load saturates a node; add a cost "
			 "such as --set process.service=50us.\n");
}

unsigned comparison_protocol_axis(const struct sweep *sweep)
{
	unsigned index = 0;

	while (strcmp(sweep->parameters[index].name, "protocol") != 0)
		index++;
	assert(index < sweep->parameter_count);
	return index;
}

void comparison_notes_add(const struct sweep *sweep, struct text *notes)
{
	const unsigned axis = comparison_protocol_axis(sweep);
	struct comparison_facts facts = {.axis = &sweep->parameters[axis]};
	struct complaints ignored;

	assert(facts.axis->value_count <= PLAIN_PROTOCOLS_MAX);
	for (uint64_t point = 0; point < sweep->point_count; point++) {
		struct scenario *scenario = sweep_scenario(sweep, point, &ignored);

		assert(scenario);
		if (!point) {
			facts.interval = scenario->workload.interval;
			facts.clients = scenario->workload.clients;
		}
		add_point_facts(&facts,
				&facts.of[sweep_value_at(sweep, point, axis) - facts.axis->values],
				scenario);
		scenario_free(scenario);
	}
	for (unsigned i = 0; i < DESIGN_TRAITS; i++)
		if (design_traits[i].applies != rejoins_without_pre_vote ||
		    !sweep_varies_option(sweep, "pre_vote"))
			note_trait(&facts, i, notes);
	note_settings(&facts, notes);
}
