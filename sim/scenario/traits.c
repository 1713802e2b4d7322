/*
 * The traits of a scenario's system. They depend only on the groups' protocols and on the sections
 * `server` and `maelstrom`, which neither sampling nor minimization changes.
 */
#include <string.h>

#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/scenario/exec.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/server.h"
#include "sim/world/guard/contract.h"

/* After an error in the cluster, only the kind is known. Later keys still need its traits. */
static const struct system_traits *program_traits(const struct scenario *scenario)
{
	const struct cluster_group *group = exec_group(scenario);
	const struct system_traits *declared = external_traits(group ? group->protocol : NULL);

	if (scenario->server && !declared->inject)
		return &system_kinds[scenario->server->maelstrom ? SYSTEM_MAELSTROM
								 : SYSTEM_SERVER];
	return group && !group->protocol ? &system_kinds[SYSTEM_EXTERNAL] : declared;
}

static void add_protocol(struct system_traits *traits, const struct protocol *protocol)
{
	const struct system_traits *own = external_traits(protocol);
	const bool is_unknown = external_is_placeholder(protocol);

	traits->upgrades |= own->upgrades;
	traits->own_files &= own->own_files;
	traits->drops_torn_entries &= own->drops_torn_entries;
	traits->buggify_points |= is_unknown || buggify_point_count(protocol);
	traits->reports_elections |= is_unknown || protocol_observes(protocol, SAW_LEADER_ELECTED);
	traits->reports_leader |= traits->reports_elections;
	for (const struct inspector *each = protocol->inspectors; each && each->name; each++)
		traits->reports_leader |= strcmp(each->name, "role") == 0;
}

static void add_workload(struct system_traits *traits, const struct catalog_workload *workload)
{
	traits->recorded = !workload->app;
	traits->no_final_reads = traits->recorded && !workload->final;
	traits->keyless = !workload->keys;
	traits->topology = workload->setup != NULL;
	traits->statements = workload->transactions && traits->native_clients;
	traits->short_values |= workload == catalog_workload_named("locks");
}

void scenario_derive_traits(const struct scenario *scenario, struct system_traits *traits)
{
	const struct catalog_workload *workload = scenario_workload(scenario);

	memcpy(traits, program_traits(scenario), sizeof(*traits));
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].protocol)
			add_protocol(traits, scenario->groups[i].protocol);
	if (workload)
		add_workload(traits, workload);
}

const struct system_traits *scenario_process_traits(const struct scenario *scenario)
{
	return plugin_path(0) ? &system_kinds[SYSTEM_PLUGIN] : &scenario->traits;
}
