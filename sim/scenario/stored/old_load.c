/* See old_load.h. */
#include "sim/scenario/stored/old_load.h"

#include <stdlib.h>

#include "sim/scenario/fit/timeouts.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/workload/clients.h"
#include "sim/scenario/workload/default_load.h"

static bool is_now_on(const struct scenario *scenario, enum section section, const char *name)
{
	return default_load_value(key_named(section, name), scenario) != 0;
}

/* Returns an empty text, which replaces the previous one. */
static struct text *next_text(void)
{
	static struct text text;

	text.size = 0;
	return &text;
}

static const char *text_of_key(const struct scenario *scenario, const char *name)
{
	struct text *text = next_text();

	value_write(key_named(IN_WORKLOAD, name), scenario, text);
	return text->bytes;
}

/* ---- The operations -------------------------------------------------------------------------- */

const char *old_load_arrival(const struct scenario *scenario)
{
	return is_now_on(scenario, IN_WORKLOAD, "arrival") ? "closed" : NULL;
}

bool old_load_is_ycsb(const struct node *root)
{
	return patterns_names_ycsb(tree_find(root, "workload"));
}

const char *old_load_keys(const struct scenario *scenario)
{
	return scenario_measures_store(scenario) ? "5" : NULL;
}

const char *old_load_mix(const struct scenario *scenario)
{
	if (!scenario_measures_store(scenario))
		return NULL;
	struct scenario old = *scenario;
	struct text *text = next_text();

	equal_shares(&old);
	write_mix(&old, text);
	return text->bytes;
}

const char *old_load_read_after_write(const struct scenario *scenario)
{
	return is_now_on(scenario, IN_WORKLOAD, "read_after_write") ? "0%" : NULL;
}

const char *old_load_exact_parts(const struct scenario *scenario)
{
	return is_now_on(scenario, IN_WORKLOAD, "exact_parts") ? "false" : NULL;
}

/* ---- The clients ----------------------------------------------------------------------------- */

bool old_load_lists_no_regions(const struct node *root)
{
	const struct node *regions = tree_find(tree_find(root, "network"), "regions");

	return !regions || regions->kind != NODE_LIST;
}

const char *old_load_server(const struct scenario *scenario)
{
	return default_load_is_nearest(scenario) ? "any" : NULL;
}

const char *old_load_shared_routing(const struct scenario *scenario)
{
	return is_now_on(scenario, IN_WORKLOAD, "shared_routing") ? "false" : NULL;
}

const char *old_load_patience(const struct scenario *scenario)
{
	if (derived_patience(scenario).a != DISTRIBUTION_AUTO)
		return NULL;
	struct scenario old = *scenario;

	old.workload.patience = scenario_deadline_patience(scenario);
	return text_of_key(&old, "patience");
}

static bool tests_one_run(const struct scenario *scenario)
{
	return regression_is_finding(&scenario->regression) || scenario->override_count ||
	       expects(scenario, EXPECT_VIOLATION);
}

/* Any limit on a metric kept the clients from connecting. */
static bool connected(const struct scenario *scenario)
{
	for (enum expectation_kind kind = EXPECT_AVAILABILITY; kind <= EXPECT_BASELINE; kind++)
		if (expects(scenario, kind))
			return false;
	return scenario->workload.clients && scenario_can_connect(scenario) &&
	       !tests_one_run(scenario);
}

static bool shuffled(const struct scenario *scenario)
{
	return !scenario->workload.script_count && !tests_one_run(scenario) &&
	       !scenario_clients_are_alike(scenario);
}

static const char *old_flag(const struct scenario *scenario, const char *name, bool was_on)
{
	if (scenario->is_for_search)
		return NULL;
	return was_on ? "true" : is_now_on(scenario, IN_WORKLOAD, name) ? "false" : NULL;
}

const char *old_load_connect(const struct scenario *scenario)
{
	return old_flag(scenario, "connect", connected(scenario));
}

const char *old_load_shuffle(const struct scenario *scenario)
{
	return old_flag(scenario, "shuffle", shuffled(scenario));
}

const char *old_load_no_shuffle(const struct scenario *scenario)
{
	return shuffled(scenario) ? "false" : NULL;
}

void old_defaults_ignore_expectations(struct scenario *copy, const struct scenario *scenario)
{
	if (!copy->emitted_release || copy->emitted_release >= RELEASE(2, 0))
		return;
	copy->workload.shuffle ^= shuffled(scenario) != shuffled(copy);
	copy->workload.connect ^= connected(scenario) != connected(copy);
}

/* ---- The times ------------------------------------------------------------------------------- */

const char *old_load_duration(const struct scenario *scenario)
{
	nanoseconds old = 0;

	parse_duration("10s", &old);
	return scenario->duration != old ? "10s" : NULL;
}

const char *old_load_warmup(const struct scenario *scenario)
{
	return is_now_on(scenario, IN_RUN, "warmup") ? "0s" : NULL;
}

const char *old_load_seeds(const struct scenario *scenario)
{
	return scenario_is_measurement(scenario) && !expects(scenario, EXPECT_VIOLATION) ? "1..1"
											 : NULL;
}

bool old_load_has_server(const struct node *root)
{
	return tree_find(root, "server") || tree_find(root, "maelstrom");
}

/* Only `run.fit` delayed the load, and never beyond the middle of the warm-up. */
const char *old_load_starts(const struct scenario *scenario)
{
	if (!is_now_on(scenario, IN_WORKLOAD, "starts"))
		return NULL;
	struct scenario old = *scenario;

	old.workload.starts = scenario->fit == FIT_NONE || scenario->has_default_warmup
				      ? 0
				      : scenario->warmup / 2;
	return text_of_key(&old, "starts");
}

bool old_defaults_keep_deadline(const struct scenario *scenario)
{
	return scenario->release && scenario->release < RELEASE(2, 0) &&
	       scenario->fit == FIT_MINIMAL;
}

bool old_defaults_keep_timeouts(const struct scenario *scenario, const struct cluster_group *group)
{
	return old_defaults_keep_deadline(scenario) &&
	       timeouts_shortest(group) > scenario_node_round_trip(scenario);
}
