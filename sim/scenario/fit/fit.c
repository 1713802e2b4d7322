/* See fit.h. */
#include "sim/scenario/fit/fit.h"

#include <stdlib.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/stored/old_defaults.h"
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

enum fit_level fit_default(const struct scenario *scenario)
{
	return scenario->is_for_search || scenario->traits.black_box ? FIT_NONE : FIT_MINIMAL;
}

/* The built-in timeouts suit the default network and disk, whose three rounds take under 30 ms. */
bool fit_would_scale(const struct scenario *scenario, const struct cluster_group *group)
{
	constexpr nanoseconds usual_rounds = 30000000;
	const bool is_built_in = !registry_brought(group->protocol);

	if (scenario->fit == FIT_NONE || (scenario->fit == FIT_MINIMAL && !is_built_in))
		return false;
	const nanoseconds shortest = timeouts_shortest(group),
			  adequate = timeouts_adequate(scenario);

	return shortest > 0 && shortest < adequate && !(is_built_in && adequate <= usual_rounds);
}

bool fit_keeps_deadline(const struct scenario *scenario)
{
	return scenario->fit == FIT_NONE || !scenario->workload.clients ||
	       timeouts_adequate_deadline(scenario) <= scenario->workload.timeout;
}

/* If a stated option sets the shortest timeout, a longer heartbeat would only do harm. */
static bool is_improved(const struct scenario *stated, const struct node *root, unsigned index)
{
	struct scenario *trial = scenario_of(stated->path, root, stated->is_for_search,
					     &(struct complaints){0});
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

	if (!group || !fit_would_scale(stated, &stated->groups[index]) ||
	    old_defaults_keep_timeouts(stated, &stated->groups[index]))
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

/* Otherwise the leader's region, and with it every latency, would differ by chance. */
static bool prefer_first_node(const struct scenario *stated, struct node *root, unsigned index)
{
	const struct cluster_group *group = &stated->groups[index];

	if (stated->regions.count < 2 || stated->traits.black_box || group->leader ||
	    !protocol_observes(group->protocol, SAW_LEADER_ELECTED))
		return false;
	char *name = text_printf("n%u", first_node(stated, index) + 1);

	tree_path_default(group_node(root, index), "leader", name);
	free(name);
	return true;
}

struct node *fit_tree(const struct scenario *stated, const struct node *root)
{
	struct node *fitted = tree_copy(root, NULL);
	bool is_scaled = false, is_changed = false;

	assert(stated->fit != FIT_NONE);
	for (unsigned i = 0; i < stated->group_count; i++) {
		is_scaled |= scale_group(stated, fitted, i);
		is_changed |= prefer_first_node(stated, fitted, i);
	}
	if (!fit_keeps_deadline(stated) && (is_scaled || !old_defaults_keep_deadline(stated))) {
		default_duration(fitted, "workload.timeout", timeouts_adequate_deadline(stated));
		is_changed = true;
	}
	if (is_scaled || is_changed)
		return fitted;
	tree_free(fitted);
	return NULL;
}

void fit_finish(struct scenario *fitted, const struct scenario *stated)
{
	assert(fitted->group_count == stated->group_count);
	fitted->has_fitted_deadline = fitted->workload.timeout != stated->workload.timeout;
	for (unsigned i = 0; i < fitted->group_count; i++) {
		struct cluster_group *group = &fitted->groups[i];

		group->has_fitted_leader = group->leader != stated->groups[i].leader;
		group->has_scaled_timeouts = timeouts_shortest(group) !=
					     timeouts_shortest(&stated->groups[i]);
	}
}
