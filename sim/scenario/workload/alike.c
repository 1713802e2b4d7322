/* Decides whether a scenario treats all clients alike, by a digest of each client's settings. */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/scenario/ignored/needs.h"
#include "sim/scenario/workload/clients.h"

static uint64_t digest_of_link(const struct link_override *entry)
{
	const struct link_setup *link = &entry->link;
	const uint64_t values[] = {entry->from < CLIENT_FIRST ? entry->from : CLIENT_FIRST,
				   entry->to < CLIENT_FIRST ? entry->to : CLIENT_FIRST,
				   link->latency.kind,
				   (uint64_t)link->latency.a,
				   (uint64_t)link->latency.b,
				   (uint64_t)distribution_typical(&link->latency),
				   (uint64_t)distribution_typical(&link->held_back),
				   link->loss,
				   link->duplicate,
				   link->reorder,
				   link->corrupt,
				   link->bandwidth,
				   link->buffer};

	return XXH3_64bits(values, sizeof(values));
}

static void digest_targets(const struct fault *fault, unsigned number, uint64_t digests[ENDPOINTS])
{
	for (unsigned part = 0; part < fault->part_count; part++)
		for (unsigned i = 0; i < fault->part[part].count; i++) {
			const struct target_item *item = &fault->part[part].item[i];

			for (unsigned j = 0; item->kind == TARGET_ENDPOINT && j <= item->further;
			     j++)
				digests[item->endpoint + j] += XXH3_64bits_withSeed(
					&part, sizeof(part), number);
		}
}

static bool splits_clients(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		if (scenario->nemeses[i].split_clients && scenario->workload.clients > 1 &&
		    !key_needs[KEY_NEED_PARTS].is_unmet_for(scenario, i))
			return true;
	return false;
}

/* Adds to zeroed `digests`. They are sums, so that the order of entries does not matter. */
static void digest_clients(const struct scenario *scenario, uint64_t digests[ENDPOINTS])
{
	const uint8_t *servers = scenario->workload.placement.of_client;

	for (size_t i = 0; i < scenario->link_count; i++) {
		const struct link_override *link = &scenario->links[i];

		digests[link->from < CLIENT_FIRST ? link->to : link->from] += digest_of_link(link);
	}
	for (unsigned i = 0; i < scenario->fault_count; i++)
		digest_targets(&scenario->faults[i], i, digests);
	for (unsigned i = 0; i < scenario->workload.clients; i++)
		digests[CLIENT_FIRST + i] += (uint64_t)scenario->regions.of[CLIENT_FIRST + i] << 8 |
					     (servers ? servers[i] : 0U);
}

bool scenario_clients_are_alike(const struct scenario *scenario)
{
	uint64_t digests[ENDPOINTS] = {0};

	digest_clients(scenario, digests);
	for (unsigned i = 1; i < scenario->workload.clients; i++)
		if (digests[CLIENT_FIRST + i] != digests[CLIENT_FIRST])
			return false;
	return !splits_clients(scenario);
}

bool scenario_cannot_share_routes(const struct scenario *scenario)
{
	return scenario->workload.random_server || scenario->traits.bound_clients ||
	       splits_clients(scenario);
}

void scenario_client_classes(const struct scenario *scenario, uint16_t *classes)
{
	uint64_t digests[ENDPOINTS] = {0};
	uint16_t count = 0;

	digest_clients(scenario, digests);
	/* The distinct digests replace those that have been read. */
	for (unsigned i = 0; i < scenario->workload.clients; i++) {
		digests[count] = digests[CLIENT_FIRST + i];
		for (classes[i] = 0; digests[classes[i]] != digests[count];)
			classes[i]++;
		if (classes[i] == count)
			count++;
	}
}
