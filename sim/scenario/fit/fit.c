/* See fit.h. */
#include "sim/scenario/fit/fit.h"

#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/workload/clients.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/world/guard/contract.h"

const char *const fit_level_names[] = {"none", "minimal", "full", NULL};

static void default_duration(struct node *root, const char *path, nanoseconds duration)
{
	struct text text = {0};

	write_duration(duration, &text);
	tree_path_default(root, path, text.bytes);
	free(text.bytes);
}

static struct node *group_node(struct node *root, unsigned index)
{
	struct node *node = tree_find(root, "cluster");

	if (node && node->kind == NODE_LIST)
		for (node = node->first; index; index--)
			node = node->next;
	return node;
}

static bool needs_scaling(const struct scenario *scenario, const struct cluster_group *group)
{
	const nanoseconds shortest = timeouts_shortest(group);

	if (scenario->fit == FIT_MINIMAL)
		return shortest > 0 && shortest <= scenario_node_round_trip(scenario) &&
		       !registry_brought(group->protocol);
	return shortest > 0 && shortest < timeouts_adequate(scenario);
}

/* If a stated option sets the shortest timeout, a longer heartbeat would only do harm. */
static bool is_improved(const struct scenario *stated, const struct node *root, unsigned index)
{
	struct scenario *trial = scenario_of(stated->path, root, &(struct complaints){0});
	const bool improved = trial && !trial->groups[index].unsound[0] &&
			      timeouts_shortest(&trial->groups[index]) >
				      timeouts_shortest(&stated->groups[index]);

	scenario_free(trial);
	return improved;
}

/* Returns whether it has changed the group's options. */
static bool scale_group(const struct scenario *stated, struct node *root, unsigned index)
{
	struct node *group = group_node(root, index), *options = tree_find(group, "options");

	if (!group || !needs_scaling(stated, &stated->groups[index]))
		return false;
	struct node *before = options ? tree_copy(options, NULL) : tree_new(NODE_MAP, NULL, group);

	tree_put(group, "options", before);
	timeouts_scale(&stated->groups[index], timeouts_adequate(stated),
		       tree_find(group, "options"));
	const bool improved = is_improved(stated, root, index);

	if (!improved)
		tree_put(group, "options", before);
	tree_free(before);
	return improved;
}

static void prefer_first_node(const struct scenario *stated, struct node *root, unsigned index)
{
	char *name = text_printf("n%u", first_node(stated, index) + 1);

	if (protocol_observes(stated->groups[index].protocol, SAW_LEADER_ELECTED) &&
	    !stated->traits.black_box)
		tree_path_default(group_node(root, index), "leader", name);
	free(name);
}

/* A script, a varying rate or a fault within the warm-up may rely on load at its own times. */
static bool needs_early_load(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].lasts &&
		    scenario->faults[i].at + scenario->faults[i].lasts <= scenario->warmup)
			return true;
	return scenario->workload.script_count || scenario->workload.rate_point_count;
}

struct node *fit_tree(const struct scenario *stated, const struct node *root)
{
	struct node *fitted = tree_copy(root, NULL);
	bool follows_delays = stated->fit == FIT_FULL;

	assert(stated->fit != FIT_NONE);
	for (unsigned i = 0; i < stated->group_count; i++) {
		follows_delays |= scale_group(stated, fitted, i);
		if (stated->regions.count > 1)
			prefer_first_node(stated, fitted, i);
	}
	if (!stated->workload.clients)
		return fitted;
	if (follows_delays && timeouts_adequate_deadline(stated) > stated->workload.timeout)
		default_duration(fitted, "workload.timeout", timeouts_adequate_deadline(stated));
	if (stated->warmup && stated->warmup < stated->heal && !needs_early_load(stated))
		default_duration(fitted, "workload.starts", stated->warmup / 2);
	return fitted;
}

void fit_finish(struct scenario *fitted, const struct scenario *stated)
{
	assert(fitted->group_count == stated->group_count);
	fitted->fit = FIT_NONE;
	for (unsigned i = 0; i < fitted->group_count; i++) {
		struct cluster_group *group = &fitted->groups[i];

		group->has_fitted_leader = group->leader != stated->groups[i].leader;
		group->has_scaled_timeouts = timeouts_shortest(group) !=
					     timeouts_shortest(&stated->groups[i]);
	}
}
