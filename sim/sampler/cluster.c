/*
 * Samples the size, quorums and options of each group, and derives the time scale and the fault
 * model that the later stages use. A candidate that the reader or the protocol rejects is replaced.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/external/external.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/world/groups/declarations.h"

enum { ATTEMPTS = 12, COUNT_UNLIMITED = 1024 };

/* ---- Sizes and quorums ----------------------------------------------------------------------- */

static unsigned sample_size(struct sample *sample, const struct protocol *protocol)
{
	enum { LARGE = 8, HUGE };
	unsigned groups = sample->scenario.group_count, most = PROCESSES_MAX / groups;
	unsigned size = groups == 1 ? SAMPLE_PICK(sample, 0, 15, 30, 190, 65, 140, 20,
						  25, [LARGE] = 14, [HUGE] = 1)
				    : SAMPLE_PICK(sample, 0, 12, 10, 60, 6, 10, 0, 1, [LARGE] = 1);

	if (sample->light && size > 5 && sample_chance(sample, 70))
		size = 3;
	if (size >= LARGE)
		size = (unsigned)(size == LARGE ? sample_log(sample, 8, 16)
						: sample_log(sample, 17, PROCESSES_MAX));
	if (protocol->members_max && protocol->members_max < most)
		most = protocol->members_max;
	if (size > slow_largest_group(protocol))
		size = 3;
	/* The roles of a scheduled fault may need all nodes of the frame. */
	if (sample->scenario.fault_count && size < root_group(sample->base)->nodes)
		size = root_group(sample->base)->nodes;
	if (size < protocol->members_min)
		size = protocol->members_min;
	return size < most ? size : most;
}

/* Every phase 1 quorum of the result intersects every phase 2 quorum. */
static struct quorums sample_quorums(struct sample *sample, unsigned voters)
{
	struct quorums quorums = {
		.kind = (uint8_t)SAMPLE_PICK(sample, [SIZES] = 6, [GRID] = 1, [WEIGHTS] = 2)};
	unsigned first = (unsigned)sample_uniform(sample, 1, voters);

	if (quorums.kind == WEIGHTS) {
		for (unsigned i = 0; i < voters; i++)
			quorums.weight[i] = (uint8_t)sample_log(sample, 1, 4);
		return quorums;
	}
	while (quorums.kind == GRID && voters % first)
		first--;
	quorums.size[PHASE_1] = (uint8_t)first;
	quorums.size[PHASE_2] = (uint8_t)(quorums.kind == GRID ? voters / first
							       : voters + 1 - first);
	if (quorums.kind == SIZES && quorums.size[PHASE_2] < voters && sample_chance(sample, 20))
		quorums.size[PHASE_2]++;
	return quorums;
}

static void sample_members(struct sample *sample, unsigned index)
{
	struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = &scenario->groups[index];
	const struct protocol *protocol = group->protocol;

	SAMPLE_SET(sample, groups[index].nodes,
		   group->on ? scenario->groups[group->on - 1].nodes
			     : sample_size(sample, protocol));
	int64_t voters_least = sample_clamp(group->nodes / 3 + 1 - (group->nodes == 3),
					    quorums_fewest_voters(protocol, group->nodes),
					    PROCESSES_MAX);

	if ((protocol->changes_voters || protocol->learners) && !scenario->traits.static_config &&
	    group->nodes > voters_least && sample_chance(sample, 45))
		SAMPLE_SET(sample, groups[index].voters,
			   (unsigned)sample_uniform(sample, voters_least, group->nodes - 1));
	/* A membership change could remove every node that clients contact, and the last nodes
	 * may all be learners. */
	if (scenario->group_count == 1 && !protocol->changes_voters && !protocol->learners &&
	    group->nodes > 1 && sample_chance(sample, 10))
		SAMPLE_SET(sample, groups[index].servers,
			   (unsigned)sample_uniform(sample, 1, group->nodes - 1));
	if (protocol->flexible_quorums && sample_chance(sample, 25))
		SAMPLE_SET(sample, groups[index].quorums,
			   sample_quorums(sample, group->voters ? group->voters : group->nodes));
}

/* ---- Validation ------------------------------------------------------------------------------ */

/* The number of the scenario's own faults and fault kinds that the group's fault model excludes. */
static unsigned count_excluded(const struct scenario *scenario, const struct cluster_group *group)
{
	unsigned count = 0;

	for (unsigned i = 0; i < scenario->fault_count; i++)
		count += group_excludes(scenario, group, &scenario->faults[i]) != NULL;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
			count += scenario->nemeses[i].weight[kind] &&
				 group_excludes(scenario, group, &(struct fault){.kind = kind});
	return count;
}

static void sample_sizes(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	struct cluster_group before[GROUPS_MAX];
	size_t size = scenario->group_count * sizeof(before[0]);

	memcpy(before, scenario->groups, size);
	for (unsigned attempt = 0; attempt < ATTEMPTS; attempt++) {
		bool valid = true;

		for (unsigned i = 0; i < scenario->group_count; i++)
			sample_members(sample, i);
		for (unsigned i = 0; i < scenario->group_count; i++)
			valid &= group_recheck(scenario, &scenario->groups[i]);
		if (valid && scenario_nodes(scenario) <= PROCESSES_MAX)
			return;
		memcpy(scenario->groups, before, size);
	}
}

/* Samples options until the protocol calls them sound. If no attempt is, the frame's own remain. */
static void sample_sound_options(struct sample *sample, unsigned index)
{
	struct scenario *scenario = &sample->scenario;
	struct cluster_group *group = &scenario->groups[index];
	const struct cluster_group before = *group;
	const bool overloaded = sample->overloaded, mistuned = sample->mistuned;
	const struct option_counts counts = sample->counts;
	unsigned excluded = count_excluded(scenario, group);
	size_t size = group->protocol->options_size;

	if (!sample->options[index])
		return;
	void *options = memcpy(array_new(1, size), group->options, size);

	for (unsigned attempt = 0; attempt < ATTEMPTS; attempt++) {
		sample_options(sample, index);
		if (group_recheck(scenario, group) &&
		    (!group->unsound[0] || strcmp(group->unsound, before.unsound) == 0) &&
		    count_excluded(scenario, group) <= excluded)
			break;
		*group = before;
		memcpy(group->options, options, size);
		sample->overloaded = overloaded;
		sample->mistuned = mistuned;
		sample->counts = counts;
	}
	free(options);
}

/* Samples a group's options, and derives the throughput of a log from its own counts alone. */
static void sample_group_options(struct sample *sample, unsigned index)
{
	int64_t *smallest = sample->counts.smallest;
	const int64_t earlier[] = {smallest[0], smallest[1]};

	smallest[0] = smallest[1] = COUNT_UNLIMITED;
	sample_sound_options(sample, index);
	int64_t entries = smallest[0] * smallest[1];

	if (sampler_is_log(sample->scenario.groups[index].protocol) &&
	    (!sample->log_entries || entries < sample->log_entries))
		sample->log_entries = entries;
	sample_note_smallest(&sample->counts, earlier[0]);
	sample_note_smallest(&sample->counts, earlier[1]);
}

/* ---- What the later stages need -------------------------------------------------------------- */

/* A timeout that detects failures is usually randomized, so it is the lower end of a range. */
static nanoseconds shortest_timeout(const struct cluster_group *group)
{
	nanoseconds shortest = group->patience / 2;

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		nanoseconds least = 0;

		if (option->kind == OPT_RANGE)
			memcpy(&least, (const char *)group->options + option->offset,
			       sizeof(least));
		if (least > 0 && least < shortest)
			shortest = least;
	}
	return sample_clamp(shortest, 100 * MICROSECOND, TIMEOUT_LONGEST);
}

static void intersect_model(struct sample *sample, const struct fault_model *model)
{
	struct fault_model *all = &sample->model;

	all->survives_restart &= model->survives_restart;
	all->survives_lost_unsynced &= model->survives_lost_unsynced;
	all->survives_reordered_unsynced &= model->survives_reordered_unsynced;
	all->survives_corruption &= model->survives_corruption;
	all->needs_everyone_back |= model->needs_everyone_back;
	if (model->clock_drift_ppm >= 0 && model->clock_drift_ppm < all->clock_drift_ppm)
		all->clock_drift_ppm = model->clock_drift_ppm;
	all->succumbs_to_loss |= model->succumbs_to_loss || model->succumbs_to_delays;
	sample->synchronous |= model->succumbs_to_delays;
}

/* Adds the declarations and the timeouts that result from the options of `group`. */
static void summarize_options(struct sample *sample, const struct cluster_group *group)
{
	struct declarations declared = declarations_resolve(group->protocol, group_options(group));
	nanoseconds timeout = shortest_timeout(group);
	nanoseconds recovery = sample_clamp(group->patience, 2 * timeout, 6 * timeout);

	intersect_model(sample, &declared.survives);
	/* Clocks that neither jump nor drift are synchronized, unless the model states a bound. */
	if (!declared.clock_skew && !declared.survives.clock_drift_ppm &&
	    external_traits(group->protocol)->avoided_faults >> FAULT_CLOCK_JUMP & 1)
		declared.clock_skew = 1;
	if (declared.clock_skew > 0 &&
	    (!sample->clock_skew || declared.clock_skew < sample->clock_skew))
		sample->clock_skew = declared.clock_skew;
	sample->stalls |= declared.stalls_in_partial_partitions;
	if (declared.shortest_timeout) {
		timeout = sample_clamp(declared.shortest_timeout, 100 * MICROSECOND,
				       TIMEOUT_LONGEST);
		recovery = sample_clamp(recovery, 2 * timeout, HOUR);
	}
	if (timeout < sample->timeout)
		sample->timeout = timeout;
	if (recovery > sample->recovery)
		sample->recovery = sample_round(recovery);
}

/* The `patience` of a group with per-node options is the longest of any node. This uses the one
 * that belongs to `options`. */
static void summarize_variant(struct sample *sample, unsigned index, void *options)
{
	struct cluster_group variant = sample->scenario.groups[index];

	variant.options = options;
	variant.node_patience = 0;
	if (group_recheck(&sample->scenario, &variant))
		summarize_options(sample, &variant);
}

static void summarize_nodes(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	for (unsigned i = 0; i < scenario->per_node_count; i++) {
		const struct node_settings *settings = &scenario->per_node[i];

		if (!settings->options)
			continue;
		void *options = per_node_options(scenario, settings);

		summarize_variant(sample, settings->group, options);
		free(options);
	}
}

void sample_summarize_cluster(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	sample->model = (struct fault_model){.survives_restart = true,
					     .survives_lost_unsynced = true,
					     .survives_reordered_unsynced = true,
					     .survives_corruption = true,
					     .clock_drift_ppm = INT32_MAX};
	sample->timeout = HOUR;
	sample->recovery = sample->clock_skew = 0;
	sample->synchronous = sample->stalls = false;
	sample->cost = cluster_cost_of(scenario);
	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];

		if (group->node_patience)
			summarize_variant(sample, i, group->options);
		else
			summarize_options(sample, group);
		sample->no_duplicates |= group->protocol->succumbs_to_duplicates;
	}
	summarize_nodes(sample);
}

void sample_cluster(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	sample->counts = (struct option_counts){.smallest = {COUNT_UNLIMITED, COUNT_UNLIMITED},
						.growth = 1};
	if (!sample_names_endpoints(sample))
		sample_sizes(sample);
	if (agreement_has_fixed_times(sample)) {
		sample_summarize_cluster(sample);
		agreement_scale_options(sample);
		sample->usual_patience = scenario_patience(scenario);
	}
	for (unsigned i = 0; i < scenario->group_count; i++)
		sample_group_options(sample, i);
	sample_summarize_cluster(sample);
	/* The liveness bounds ignore the groups that clients do not depend on. */
	for (unsigned i = 0; i < scenario->group_count; i++)
		sample->mistuned |= scenario->groups[i].patience > 4 * scenario_patience(scenario);
}
