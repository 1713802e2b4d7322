/* See baseline_release.h. A release that moves a metric of unchanged code adds a row to `changes`,
 * unless the cause is a changed default. */
#include "sim/results/metrics/baseline_release.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/yaml/tree_edit.h"

/* ---- Changed definitions --------------------------------------------------------------------- */

static bool has_faults(const struct scenario *scenario)
{
	return scenario->fault_count || scenario->nemesis_count ||
	       failures_enabled(&scenario->failures);
}

static bool is_lossy(const struct link_setup *link)
{
	return link->loss || link->corrupt || link->reorder;
}

/* `draw` may sample a disturbance. */
static bool is_disturbed(const struct scenario *scenario)
{
	bool disturbed = has_faults(scenario) || is_lossy(&scenario->link) || scenario->draw;

	for (size_t i = 0; i < scenario->link_count; i++)
		disturbed |= is_lossy(&scenario->links[i].link);
	return disturbed;
}

static bool has_overlapping_syncs(const struct scenario *scenario)
{
	struct node_setups setups = {0};
	const struct node_setup *nodes = per_node_resolve(scenario, &setups);
	bool found = false;

	for (unsigned i = 0; i < scenario_nodes(scenario); i++) {
		const struct disk_setup *disk = nodes ? &nodes[i].disk : &scenario->disk;

		found |= disk->concurrent_syncs > 1 && disk->sync.kind != CONSTANT;
	}
	node_setups_free(&setups);
	return found;
}

static bool has_heal_or_origin(const struct scenario *scenario)
{
	return (has_faults(scenario) && scenario_states_heal(scenario)) ||
	       scenario_clock_origin(scenario);
}

static bool has_disturbed_connections(const struct scenario *scenario)
{
	return is_disturbed(scenario) &&
	       (scenario->connections || scenario->traits.peer_sockets || scenario->traits.killed);
}

enum { EVERY_METRIC = RUN_FIGURES };

/* A metric gets the reason of its first row, so the rows for every metric come first. */
static const struct change {
	unsigned release; /* The first with the change. */
	unsigned figure;
	bool (*affects)(const struct scenario *scenario); /* NULL means every scenario. */
	const char *reason;
} changes[] = {
	{RELEASE(1, 9), EVERY_METRIC, is_disturbed, "its release measured faults differently"},
	{RELEASE(1, 9), EVERY_METRIC, has_overlapping_syncs,
	 "its release modelled overlapping fsyncs differently"},
	{RELEASE(1, 10), EVERY_METRIC, has_heal_or_origin,
	 "its release modelled the heal and wall clocks differently"},
	{RELEASE(1, 10), EVERY_METRIC, has_disturbed_connections,
	 "its release modelled connections differently"},
	{RELEASE(1, 8), FIGURE_PATH_MESSAGES, NULL, "its paths may include queued requests"},
	{RELEASE(1, 8), FIGURE_PATH_FSYNCS, NULL, "its paths may include queued requests"},
};

static void exclude(struct baseline *baseline, unsigned figure, const char *reason)
{
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		if ((figure == EVERY_METRIC || figure == i) && !baseline->excluded[i])
			baseline->excluded[i] = copy_text(reason);
}

static void exclude_changed_definitions(struct baseline *baseline, const struct scenario *scenario,
					unsigned release)
{
	if (release > release_current())
		exclude(baseline, EVERY_METRIC, "a newer release has saved it");
	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++)
		if (release < changes[i].release &&
		    (!changes[i].affects || changes[i].affects(scenario)))
			exclude(baseline, changes[i].figure, changes[i].reason);
}

/* ---- Changed experiments --------------------------------------------------------------------- */

/* Returns the scenario that the same file was in an earlier release, or NULL if it is the same. */
static struct scenario *read_as_release(const struct scenario *scenario, unsigned release)
{
	if ((scenario->release && scenario->release <= release) || !old_defaults_differ(release))
		return NULL;
	assert(scenario->tree);
	struct node *root = tree_copy(scenario->tree, NULL);
	char text[RELEASE_TEXT_MAX];

	tree_put(root, "release", NULL);
	tree_path_default(root, "release", release_text(release, text));
	struct scenario *earlier = scenario_from_tree(scenario->path, root,
						      &(struct complaints){0});

	tree_free(root);
	return earlier;
}

/* `rows` is the set of old defaults that only the baseline's runs had. */
static void exclude_changed_experiment(struct baseline *baseline, const struct scenario *scenario,
				       uint64_t rows)
{
	struct text reason = {0};

	for (; rows; rows &= rows - 1) {
		const char *path = old_defaults[lowest_bit(rows)].path;

		if (!old_defaults[lowest_bit(rows)].spares_metrics &&
		    !tree_key(scenario->draw_tree, path))
			text_add(&reason, "%s%s",
				 reason.size ? ", " : "it may rest on an old default of ", path);
	}
	if (reason.size)
		exclude(baseline, EVERY_METRIC, reason.bytes);
	free(reason.bytes);
}

static bool has_hash(const json_t *stored, const char *key, uint64_t hash)
{
	json_t *expected = json_sprintf("%016" PRIx64, hash);
	const bool same = json_equal(json_object_get(stored, key), expected);

	json_decref(expected);
	return same;
}

static bool matches(struct baseline *baseline, const struct scenario *scenario, unsigned release)
{
	struct scenario *earlier = read_as_release(scenario, release);
	struct scenario hashed = earlier ? *earlier : *scenario;

	hashed.emitted_release = release;
	/* Up to release 1.9.0, a baseline has only "world". */
	const bool same = has_hash(baseline->stored, "environment",
				   scenario_environment_hash(&hashed)) ||
			  has_hash(baseline->stored, "world", scenario_world_hash(&hashed));

	if (same) {
		exclude_changed_experiment(baseline, scenario,
					   hashed.old_defaults & ~scenario->old_defaults);
		exclude_changed_definitions(baseline, scenario, release);
	}
	scenario_free(earlier);
	return same;
}

bool baseline_release_match(struct baseline *baseline, const struct scenario *scenario,
			    unsigned release)
{
	/* A baseline names its release from 1.9.0 on. Before, only 1.8.0 changed a default. If the
	 * hash fits both sides of that change, the earlier one excludes more. */
	return release ? matches(baseline, scenario, release)
		       : matches(baseline, scenario, RELEASE(1, 7)) ||
				 matches(baseline, scenario, RELEASE(1, 8));
}
