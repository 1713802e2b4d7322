/* See own_code.h. */
#include "sim/cli/args/own_code.h"

#include "sim/base/status.h"
#include "sim/cli/args/namesakes.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/exec.h"

/* The sources of code. The plug-ins come first, by index. */
enum { SOURCE_EXEC = PLUGINS_MAX, SOURCE_ANY, SOURCES };

bool own_code_is_required;

static struct code_use {
	uint32_t given, used; /* Sets of sources. */
	const char *protocol;
	bool has_base, has_ambiguous_name;
} current_use;

static void add_groups(const struct scenario *scenario)
{
	struct code_use *use = &current_use;

	assert(scenario->group_count > 0);
	use->has_ambiguous_name = use->has_ambiguous_name || !namesakes_settle(scenario);
	use->has_base |= scenario->base.name != NULL;
	/* An earlier release saved every loaded plug-in with a finding, even an unused one. */
	if (!regression_is_finding(&scenario->regression))
		use->given |= scenario->listed_plugins;
	use->given |= external_selected() ? 1U << SOURCE_EXEC : 0;
	for (const struct cluster_group *group = scenario->groups;
	     group < scenario->groups + scenario->group_count; group++) {
		use->protocol = group->protocol->name;
		for (unsigned i = 0; plugin_path(i); i++) {
			use->given |= (uint32_t)!plugin_is_named(i) << i;
			use->used |= (uint32_t)plugin_supplies(i, group->protocol, group->app) << i;
		}
	}
	use->used |= (uint32_t)exec_runs_selection(scenario) << SOURCE_EXEC;
	if (use->used || scenario->traits.out_of_process)
		use->used |= 1U << SOURCE_ANY;
}

/* `draw` may replace a protocol or an app, so some seed must use the code. */
void own_code_add(const struct scenario *scenario)
{
	enum { SEEDS = 100 };

	for (uint64_t i = 0; i < SEEDS; i++) {
		struct scenario *drawn = scenario_drawn(
			scenario, &(struct choices){.seed = scenario->first_seed + i});
		const bool varies = drawn != NULL;

		add_groups(varies ? drawn : scenario);
		scenario_free(drawn);
		if (!varies || !(current_use.given & ~current_use.used))
			return;
	}
}

bool own_code_end(const char *name)
{
	const struct code_use use = current_use;
	const uint32_t least = own_code_is_required && use.protocol ? 1U << SOURCE_ANY : 0;
	const uint32_t unused = (use.given ? use.given : least) & ~use.used;

	current_use = (struct code_use){0};
	if (use.has_ambiguous_name)
		return false;
	for (unsigned i = 0; i < SOURCES; i++)
		if (unused >> i & 1)
			complain_of("%s tests the protocol %s, and uses nothing from %s; check the "
				    "protocol's name or `cluster.protocol`",
				    name, use.protocol,
				    i == SOURCE_ANY    ? "your code, as --require-own-code demands"
				    : i == SOURCE_EXEC ? "--exec"
						       : plugin_path(i));
	if (base_selected() && use.protocol && !use.has_base) {
		complain_of("--base: %s tests %s, which is no plug-in or external program", name,
			    use.protocol);
		return false;
	}
	return !unused;
}

bool own_code_check(const struct scenario *scenario)
{
	own_code_add(scenario);
	return own_code_end(scenario->path);
}
