/*
 * Samples the network, the disks, the clocks and the processing costs.
 *
 * All times are relative to the protocol's shortest timeout. Each anomaly, such as duplication, is
 * absent from most runs and strong in a few (Groce and others, Swarm Testing, ISSTA 2012).
 */
#include <string.h>

#include "sim/base/compare.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/world/network/cost.h"

enum { PERCENT_PPM = 10000 };

/* Candidates keep splitting the vote unless their timeouts differ by about a round trip. */
nanoseconds sample_longest_round(const struct sample *sample)
{
	nanoseconds jitter = sample->jitter ? sample->jitter : sample->timeout;

	return sample_clamp(jitter * 5 / root_group(&sample->scenario)->nodes, 1, sample->timeout);
}

/* Returns the 99th percentile of a delay. Long delays make operations overlap at a low event rate,
 * so they have the relative frequency `long_weight`. */
static nanoseconds sample_delay(struct sample *sample, unsigned long_weight)
{
	enum { NEGLIGIBLE, SHORT, LONG, EXCESSIVE };
	nanoseconds timeout = sample->harsh ? sample->timeout : sample_longest_round(sample);

	if (sample->is_retry) { /* Use only the room that the fixed keys leave. */
		timeout = lesser(timeout, agreement_longest_round(sample));
		timeout = greater(timeout - sample->fixed.round, timeout / 32);
	}
	if (sample->contended) /* Otherwise the clients would mostly wait outside transactions. */
		return sample_log(sample, timeout / 10000, timeout / 300);
	/* An election and several operations or changes must fit into one timeout. */
	if (sample->plan->fast_network)
		return sample_log(sample, timeout / 1000, timeout / 100);
	if (sample->synchronous || sample->healthy)
		return sample_log(sample, timeout / 500, timeout / 16);
	if (sample_follows(sample, PLAN_DENSE)) /* Many operations must overlap. */
		return sample_log(sample, timeout / 20, timeout / 5);
	switch (SAMPLE_PICK(sample, [NEGLIGIBLE] = 5, [SHORT] = 40, [LONG] = long_weight,
			    [EXCESSIVE] = sample->harsh && !sample->clean_start ? 50 : 0)) {
	case NEGLIGIBLE: return sample_log(sample, timeout / 100000, timeout / 300);
	case SHORT: return sample_log(sample, timeout / 300, timeout / 15);
	case LONG: return sample_log(sample, timeout / 15, timeout / 4);
	default: return sample_log(sample, timeout / 4, timeout * 2);
	}
}

static bool needs_datagrams(const struct scenario *scenario)
{
	bool needed = scenario->link.duplicate || scenario->link.reorder;

	for (size_t i = 0; i < scenario->link_count; i++)
		needed |= scenario->links[i].link.duplicate || scenario->links[i].link.reorder;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		needed |= fault_kinds[scenario->faults[i].kind].datagrams;
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
			needed |= scenario->nemeses[i].weight[kind] && fault_kinds[kind].datagrams;
	return needed;
}

static void sample_anomalies(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	bool lossy = !sample->model.succumbs_to_loss;
	int64_t most_loss = sample->clean_start ? 8 * PERCENT_PPM : 30 * PERCENT_PPM;

	if (lossy && sample_chance(sample, 35))
		SAMPLE_SET(sample, link.loss, sample_probability(sample, 1000, most_loss));
	if (lossy && sample_chance(sample, 8))
		SAMPLE_SET(sample, link.corrupt, sample_probability(sample, 500, 10 * PERCENT_PPM));
	if (sample->model.survives_corruption && sample_chance(sample, 25))
		SAMPLE_SET(sample, link.alter, sample_probability(sample, 100, 10 * PERCENT_PPM));
	if (scenario->connections) {
		if (sample_chance(sample, 50) && sample_is_free(sample, &scenario->retransmit)) {
			const nanoseconds stall = sample_log(sample, sample->timeout / 30,
							     sample->timeout * 4);

			sample->scenario.retransmit = sample_distribution(sample, stall, false);
			SAMPLE_SET(sample, fast_retransmit, false);
			SAMPLE_SET(sample, adaptive_retransmit, false);
		}
		return;
	}
	if (!sample->no_duplicates && sample_chance(sample, 40)) {
		int64_t least = sample_chance(sample, 50) ? PERCENT_PPM / 2 : 25 * PERCENT_PPM;

		SAMPLE_SET(sample, link.duplicate,
			   sample_probability(sample, least, 100 * PERCENT_PPM));
	}
	if (!sample->synchronous && sample_chance(sample, 35)) {
		nanoseconds late = sample_log(sample, sample->timeout / 30, sample->recovery * 20);
		/* A packet that is this late blocks a connection like a lost one. */
		bool blocks = sample->clean_start && late > sample->timeout / 4;

		SAMPLE_SET(sample, link.reorder,
			   sample_probability(sample, 2000, blocks ? most_loss : 50 * PERCENT_PPM));
		SAMPLE_SET(sample, link.held_back, sample_distribution(sample, late, false));
	}
}

static void sample_disk(struct sample *sample)
{
	const struct fault_model *model = &sample->model;
	const unsigned modes[] = {
		[CRASH_LOSE_UNSYNCED] = model->survives_lost_unsynced ? 4 : 0,
		[CRASH_REORDER] =
			model->survives_lost_unsynced && model->survives_reordered_unsynced ? 5 : 0,
		[CRASH_KEEP] = 1};
	nanoseconds sync = sample_chance(sample, 8) ? 0 : sample_delay(sample, 25);

	SAMPLE_SET(sample, disk.sync, sample_distribution(sample, sync, sample->synchronous));
	SAMPLE_SET(sample, disk.crash, sample_weighted(sample, modes, CRASH_KEEP + 1));
	SAMPLE_SET(sample, disk.torn, SAMPLE_PICK(sample, 1, 4, 1) * (PROBABILITY_ONE / 2));
}

/* Offsets have either sign. The scenario's own clock faults may need the whole bound. */
static nanoseconds largest_offset(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (!sample->clock_skew)
		return HOUR;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_CLOCK_JUMP ||
		    scenario->faults[i].kind == FAULT_CLOCK_DRIFT)
			return 0;
	return scenario->drift_ppm ? 0 : sample->clock_skew / 2;
}

static void sample_clocks(struct sample *sample)
{
	enum { DRIFT_MAX = 100000 };
	int64_t drift = sample_clamp(sample->model.clock_drift_ppm, 0, DRIFT_MAX);
	const struct scenario *scenario = &sample->scenario;

	if (sample_chance(sample, 50)) {
		nanoseconds offset = sample_clamp(sample_log(sample, sample->timeout / 100, HOUR),
						  0, largest_offset(sample));

		if (offset)
			SAMPLE_SET(sample, clock_offset,
				   ((struct distribution){.kind = UNIFORM, .b = offset}));
	}
	if (sample->clock_skew) /* A permanent drift exceeds any bound. Drift faults remain. */
		return;
	/* The scenario's own drift faults may need the whole declared bound. */
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_CLOCK_DRIFT)
			return;
	if (drift && sample_chance(sample, 40))
		SAMPLE_SET(sample, drift_ppm,
			   (int32_t)(sample_chance(sample, 30)
					     ? drift
					     : sample_log(sample, drift / 1000, drift)));
}

/* Returns whether two clocks can drift apart, in one timeout, by a quarter of a range that was
 * narrowed. The faster node then nearly always times out first. If it can send but not receive, it
 * takes the votes of every election, although the protocol is live with its default range. */
static bool drift_outweighs_jitter(const struct sample *sample)
{
	enum { MILLION = 1000000 };
	const nanoseconds lead = 2 * lesser(sample->timeout, HOUR) * sample->scenario.drift_ppm /
				 MILLION;

	return sample->jitter && lead > sample->jitter / 4;
}

nanoseconds sample_slowest_sync(const struct scenario *scenario)
{
	nanoseconds slowest = distribution_p99(&scenario->disk.sync);

	for (unsigned i = 0; i < scenario->per_node_count; i++)
		if (distribution_p99(&scenario->per_node[i].values.disk.sync) > slowest)
			slowest = distribution_p99(&scenario->per_node[i].values.disk.sync);
	return slowest;
}

void sample_latencies(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	nanoseconds latency = sample_delay(sample, 55);

	if (!needs_datagrams(scenario) && !scenario->traits.own_transport &&
	    sample_chance(sample, 20) && !sample->plan->needs_datagrams)
		SAMPLE_SET(sample, connections, true);
	SAMPLE_SET(sample, link.latency, sample_distribution(sample, latency, sample->synchronous));
	if (!sample->contended && !sample->healthy && !sample->plan->fast_network)
		sample_anomalies(sample);
	sample_disk(sample);
	sample_clocks(sample);
	sample->stalls |= drift_outweighs_jitter(sample);
	for (unsigned group = 0; group < scenario->group_count; group++)
		sample->mistuned |= sample_drift_is_unsound(sample, group);
	sample->round = 2 * distribution_p99(&scenario->link.latency) +
			2 * sample_slowest_sync(scenario) + 1;
	sample->overloaded |= sample->round >
			      greater(sample_longest_round(sample), sample->fixed.round / 8 * 9);
}

/* ---- Regions and unusual links --------------------------------------------------------------- */

static void sample_regions(struct sample *sample)
{
	static char names[][8] = {"east", "west", "north"};
	struct scenario *scenario = &sample->scenario;
	struct regions *regions = &scenario->regions;
	unsigned nodes = scenario_nodes(scenario);
	nanoseconds longest = distribution_p99(&scenario->link.latency);

	regions->count = nodes > 2 && sample_chance(sample, 50) ? 3 : 2;
	for (unsigned i = 0; i < nodes; i++)
		regions->of[i] = (uint8_t)(1 + i % regions->count);
	for (unsigned i = 0; i < scenario->workload.clients; i++)
		regions->of[CLIENT_FIRST + i] = (uint8_t)(1 + i % regions->count);
	for (unsigned a = 0; a < regions->count; a++) {
		regions->name[a] = names[a];
		for (unsigned b = 0; b <= a; b++) {
			regions->rtt[a][b] = regions->rtt[b][a] =
				a == b ? sample_round(longest / 50)
				       : sample_log(sample, longest / 4, longest * 3 / 2);
			regions->bandwidth[a][b] = regions->bandwidth[b][a] = -1;
		}
	}
	regions->jitter = sample_distribution(sample, longest / 4, sample->synchronous);
	if (scenario->workload.placement.rule == PLACEMENT_DEFAULT) /* Avoids the warning. */
		scenario->workload.placement.rule = PLACEMENT_ANY;
}

/* Makes a few one-way links between nodes much slower than the rest. */
static void sample_links(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	unsigned nodes = scenario_nodes(scenario);
	unsigned first = (unsigned)sample_uniform(sample, 0, nodes - 1);
	unsigned count = (unsigned)sample_uniform(sample, 1,
						  sample->clean_start ? 1 : SAMPLED_LINKS_MAX);

	scenario->links = sample->links;
	for (unsigned i = 0; i < count && i < nodes; i++) {
		unsigned from = (first + i) % nodes;
		unsigned to = (from + (unsigned)sample_uniform(sample, 1, nodes - 1)) % nodes;
		nanoseconds latency = sample_log(sample, sample->timeout / 10,
						 sample->recovery * 6);
		struct link_override *link = &sample->links[scenario->link_count++];

		*link = (struct link_override){(endpoint_t)from, (endpoint_t)to,
					       .link = scenario->link};
		link->link.latency = sample_distribution(sample, latency, false);
		sample->overloaded |= sample->round + latency > sample->timeout;
	}
}

bool sample_has_asking_group(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (scenario->groups[i].asks)
			return true;
	return false;
}

void sample_topology(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (scenario_nodes(scenario) < 2 || scenario->link_count || scenario->regions.count ||
	    !sample_is_free(sample, &scenario->link.latency) ||
	    !sample_is_free(sample, &scenario->links) ||
	    !sample_is_free(sample, &scenario->regions))
		return;
	if (sample_chance(sample, 5))
		sample_regions(sample);
	/* A listed link may duplicate requests even if the asked group cannot deduplicate them. */
	else if (sample->harsh && !sample->synchronous && !sample_has_asking_group(scenario) &&
		 sample_chance(sample, 30))
		sample_links(sample);
}

/* ---- Costs ----------------------------------------------------------------------------------- */

nanoseconds sample_saturating_cost(const struct sample *sample)
{
	nanoseconds period = sample->interval < sample->timeout / 4 ? sample->interval
								    : sample->timeout / 4;

	return period / (2 * scenario_nodes(&sample->scenario) + 2);
}

/* Returns a time per message or write. It takes a small part of a node's capacity, or too much. */
static nanoseconds sample_cost(struct sample *sample)
{
	nanoseconds capacity = sample_saturating_cost(sample);

	if (!sample->harsh || sample_chance(sample, 60))
		return sample_log(sample, capacity / 100, capacity / 5);
	sample->overloaded = true;
	return sample_log(sample, capacity / 5, capacity * 3);
}

/* Returns the bandwidth at which one value with its headers takes a sampled time. */
static uint64_t sample_bandwidth(struct sample *sample)
{
	int64_t bytes = (int64_t)sample->scenario.value_size + HEADER_BYTES;

	/* Catching up after a fault may move the whole state at once. */
	sample->overloaded = true;
	return (uint64_t)sample_round(
		sample_clamp(bytes * SECOND / sample_cost(sample), 1000, BANDWIDTH_MAX));
}

static void sample_free_costs(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (sample_is_free(sample, &scenario->service) && sample_chance(sample, 20))
		sample->scenario.service = sample_distribution(sample, sample_cost(sample), false);
	if (sample_is_free(sample, &scenario->disk.write) && sample_chance(sample, 25))
		sample->scenario.disk.write = sample_distribution(sample, sample_cost(sample),
								  false);
	if (!sample->harsh || !sample_chance(sample, 15))
		return;
	if (!asked_group(scenario)->app->operations[0].parts && sample_chance(sample, 50))
		SAMPLE_SET(sample, value_size, (uint64_t)sample_log(sample, 8, 100000000));
	switch (SAMPLE_PICK(sample, sample->model.succumbs_to_loss ? 0 : 2, 1, 1)) {
	case 0:
		SAMPLE_SET(sample, link.bandwidth, sample_bandwidth(sample));
		SAMPLE_SET(sample, link.buffer,
			   (scenario->value_size + 200) * (uint64_t)sample_log(sample, 4, 5000));
		break;
	case 1: SAMPLE_SET(sample, disk.bandwidth, sample_bandwidth(sample)); break;
	default: SAMPLE_SET(sample, service_bandwidth, sample_bandwidth(sample));
	}
}

/* Returns a high percentile of the time that a CPU or a disk takes for one value. */
static nanoseconds cost_of(const struct scenario *scenario, const struct distribution *time,
			   uint64_t bandwidth)
{
	return distribution_p99(time) +
	       (bandwidth ? cost_transfer_time(scenario->value_size + HEADER_BYTES, bandwidth) : 0);
}

static nanoseconds transport_cost(const struct scenario *scenario, const struct transport_setup *of)
{
	return cost_of(scenario, &of->send, of->send_bandwidth) +
	       cost_of(scenario, &(struct distribution){0}, of->nic_bandwidth);
}

/* Returns the longest time that a node takes to receive or to send a message. */
static nanoseconds slowest_cpu(const struct scenario *scenario)
{
	nanoseconds slowest = greater(
		cost_of(scenario, &scenario->service, scenario->service_bandwidth),
		transport_cost(scenario, &scenario->transport));

	for (unsigned i = 0; i < scenario->per_node_count; i++) {
		const struct node_setup *node = &scenario->per_node[i].values;

		slowest = greater(slowest,
				  cost_of(scenario, &node->cpu.service, node->cpu.bandwidth));
		slowest = greater(slowest, transport_cost(scenario, &node->transport));
	}
	for (unsigned i = 0; i < scenario->transport.cost_count; i++) {
		const struct cpu_setup *in = &scenario->transport.costs[i].receive;
		const struct cpu_setup *out = &scenario->transport.costs[i].send;

		slowest = greater(slowest, cost_of(scenario, &in->service, in->bandwidth));
		slowest = greater(slowest, cost_of(scenario, &out->service, out->bandwidth));
	}
	return slowest;
}

nanoseconds sample_slowest_node(const struct scenario *scenario)
{
	nanoseconds slowest = cost_of(scenario, &scenario->disk.write, scenario->disk.bandwidth);

	for (unsigned i = 0; i < scenario->per_node_count; i++) {
		const struct disk_setup *disk = &scenario->per_node[i].values.disk;

		slowest = greater(slowest, cost_of(scenario, &disk->write, disk->bandwidth));
	}
	return greater(slowest, slowest_cpu(scenario));
}

/* Returns the largest factor of the scenario's `slow_cpu` faults in thousandths, or 0. */
static int64_t largest_cpu_slowdown(const struct scenario *scenario)
{
	int64_t largest = 0;

	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		if (scenario->nemeses[i].weight[FAULT_SLOW_CPU])
			largest = fault_kinds[FAULT_SLOW_CPU].drawn_most;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_SLOW_CPU &&
		    scenario->faults[i].amount > largest)
			largest = scenario->faults[i].amount;
	return largest;
}

void sample_costs(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	nanoseconds capacity = sample_saturating_cost(sample);
	int64_t slowdown = largest_cpu_slowdown(scenario);

	/* These costs are from `fuzz_scenarios`. agreement.c handles those of the user. */
	sample->overloaded |= !sample->fixed.cost && sample_slowest_node(scenario) > capacity / 5;
	if (!sample->synchronous) /* Any queue is an unbounded delay. */
		sample_free_costs(sample);
	/* A CPU with costs needs time for the backlog that remains after the fault. */
	sample->overloaded |= slowdown && slowest_cpu(scenario) > capacity * 1000 / slowdown;
}
