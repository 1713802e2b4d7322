/* See clients.h. */
#include "sim/scenario/workload/clients.h"

#include <string.h>

#include "sim/scenario/maelstrom.h"
#include "sim/scenario/reader.h"

bool scenario_can_connect(const struct scenario *scenario)
{
	return scenario->warmup > scenario->workload.starts && !scenario->workload.script_count;
}

unsigned scenario_clients_with_session(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);
	unsigned count = scenario->workload.clients;

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		int64_t limit;

		if (option->kind != OPT_COUNT || !strstr(option->name, "sessions"))
			continue;
		memcpy(&limit, (const char *)group->options + option->offset, sizeof(limit));
		if (limit > 0 && limit < count)
			count = (unsigned)limit;
	}
	return count;
}

/* A session beyond a protocol's limit would evict that of a client which has yet to use it. */
unsigned scenario_warmup_clients(const struct scenario *scenario)
{
	return scenario->workload.connect && scenario_can_connect(scenario)
		       ? scenario_clients_with_session(scenario)
		       : 0;
}

unsigned scenario_partitions(const struct scenario *scenario)
{
	const struct cluster_group *group = asked_group(scenario);
	unsigned shards = 0;

	if (scenario->workload.partitions || group->protocol->moves_keys)
		return scenario->workload.partitions;
	if (!group->protocol->shards)
		return group->protocol->own_logs ? group->nodes : 0;
	for (unsigned i = 0; i < scenario->group_count; i++)
		shards += scenario->groups[i].protocol == group->protocol;
	return shards;
}

bool scenario_has_set(const struct scenario *scenario)
{
	const struct catalog_workload *workload = scenario_workload(scenario);

	return workload && workload->values.kind == VALUES_FROM_ZERO;
}

static bool has_default_think(const struct scenario *scenario)
{
	const struct key *key = key_named(IN_WORKLOAD, "think");
	struct scenario usual = *scenario;

	value_read(key, key->fallback, &usual);
	return usual.workload.think.kind == scenario->workload.think.kind &&
	       usual.workload.think.a == scenario->workload.think.a;
}

/* Each read returns all elements so far, so the work grows with the square of the operations. */
void scenario_warn_of_load(struct scenario *scenario, struct complaints *complaints)
{
	enum { OPERATIONS_MOST = 1000 };
	const struct workload_setup *workload = &scenario->workload;

	if (!scenario->traits.real_values || !scenario_has_set(scenario) ||
	    workload->arrival != ARRIVAL_CLOSED || workload->operations || workload->script_count ||
	    !has_default_think(scenario))
		return;
	const nanoseconds cycle = distribution_typical(&workload->think) +
				  2 * distribution_typical(&scenario->link.latency);
	const long long operations = scenario->duration / cycle * workload->clients;

	if (operations > OPERATIONS_MOST)
		warn_of(&(struct reading){.scenario = scenario, .complaints = complaints},
			&(struct node){0},
			"the default load has up to %lld operations, and each read returns the "
			"whole set, so the run may be slow; set workload.rate, such as 10/s",
			operations);
}
