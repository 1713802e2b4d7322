/* See fault_set.h. */
#include "sim/search/worst/fault_set.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/compare.h"
#include "sim/scenario/reader.h"
#include "sim/world/guard/contract.h"

/* The faults take two thirds of the measured interval, and leave time for the recovery. */
static void choose_times(const struct scenario *scenario, struct fault_space *space)
{
	nanoseconds ninth = greater((scenario->heal - scenario->warmup) / 9, 1), unit = 1;

	while (ninth / unit >= 100) /* Two digits are enough. */
		unit *= 10;
	ninth -= ninth % unit;
	space->start = scenario->warmup + ninth;
	space->end = space->start + 6 * ninth;
	space->step = ninth / 20;
	space->deadline = scenario->workload.timeout;
}

struct fault_space fault_space_of(const struct scenario *scenario)
{
	const struct protocol *protocol = asked_group(scenario)->protocol;
	struct fault_space space = {
		.nodes = scenario_nodes(scenario),
		.has_leader = scenario->group_count == 1 && protocol_has_leader(protocol),
		.messages = scenario->traits.black_box ? NULL : protocol->messages,
		.restarts = true,
		.is_built_in = !scenario->traits.black_box && !registry_brought(protocol)};

	for (unsigned group = 0, node = 0; group < scenario->group_count; group++) {
		space.restarts &= scenario->groups[group].protocol->survives.survives_restart;
		for (unsigned i = 0; i < scenario->groups[group].nodes; i++, node++) {
			space.group[node] = (uint8_t)group;
			space.symmetry[node] = (unsigned)scenario->regions.of[node] *
						       SYMMETRY_REGION +
					       group * 2 + (i == 0);
		}
	}
	while (space.messages && space.messages[space.events / 2].name)
		space.events += 2;
	choose_times(scenario, &space);
	return space;
}

/* ---- Sets ------------------------------------------------------------------------------------ */

static int compare_set_faults(const void *a, const void *b)
{
	return memcmp(a, b, sizeof(struct set_fault));
}

void fault_set_sort(struct fault_set *set)
{
	uint8_t earliest = UINT8_MAX;

	for (unsigned i = 0; i < set->count; i++)
		earliest = (uint8_t)lesser(earliest, set->list[i].delay);
	for (struct set_fault *at = set->list; at < set->list + set->count; at++) {
		at->delay -= earliest;
		if (at->item == BUDGET_LINK && at->peer < at->node)
			*at = (struct set_fault){at->delay, at->item, .node = at->peer,
						 .peer = at->node};
	}
	qsort(set->list, set->count, sizeof(*set->list), compare_set_faults);
}

struct fault_set fault_set_with(const struct fault_set *set, struct set_fault fault)
{
	struct fault_set larger = *set;

	if (larger.count < BUDGET_ANY)
		larger.list[larger.count++] = fault;
	fault_set_sort(&larger);
	return larger;
}

struct fault_set fault_set_without(const struct fault_set *set, unsigned index)
{
	struct fault_set smaller = *set;

	assert(index < set->count);
	smaller.list[index] = smaller.list[--smaller.count];
	fault_set_sort(&smaller);
	return smaller;
}

/* Returns true if each group has a running node with two-way links to a majority of the group. */
static bool keeps_majority(const struct fault_space *space, uint64_t down, const uint64_t *cut)
{
	uint64_t members[PROCESSES_MAX] = {}, groups = 0, served = 0;

	for (unsigned node = 0; node < space->nodes; node++) {
		members[space->group[node]] |= UINT64_C(1) << node;
		groups |= UINT64_C(1) << space->group[node];
	}
	for (unsigned node = 0; node < space->nodes; node++) {
		const uint64_t own = members[space->group[node]];

		if (!(down >> node & 1) &&
		    2 * count_bits(own & ~down & ~cut[node]) > count_bits(own))
			served |= UINT64_C(1) << space->group[node];
	}
	return served == groups;
}

bool fault_set_fits(const struct fault_set *set, const struct fault_space *space,
		    const struct fault_budget *budget)
{
	uint64_t cut[PROCESSES_MAX] = {}, blocked[PROCESSES_MAX] = {}, hit[BUDGET_ITEMS] = {};
	unsigned used[BUDGET_ITEMS] = {};

	for (const struct set_fault *at = set->list; at < set->list + set->count; at++) {
		const uint64_t node = UINT64_C(1) << at->node, peer = UINT64_C(1) << at->peer;
		const bool is_link = at->item == BUDGET_LINK || at->item == BUDGET_ONE_WAY;

		if (++used[at->item] > budget->most[at->item] || is_link != (node != peer) ||
		    (is_link ? blocked[at->node] & peer : hit[at->item] & node) ||
		    (at->item == BUDGET_LINK && blocked[at->peer] & node))
			return false;
		hit[at->item] |= node;
		if (!is_link)
			continue;
		blocked[at->node] |= peer;
		blocked[at->peer] |= at->item == BUDGET_LINK ? node : 0;
		cut[at->node] |= peer;
		cut[at->peer] |= node;
	}
	return set->count &&
	       (budget->may_lose_majority || keeps_majority(space, hit[BUDGET_CRASH], cut));
}

unsigned fault_set_complexity(const struct fault_set *set)
{
	unsigned complexity = 0;

	for (unsigned i = 0; i < set->count; i++)
		complexity += (unsigned)FAULT_COMPLEXITY +
			      (set->list[i].item == BUDGET_CRASH && set->list[i].variant) +
			      (i && set->list[i].delay != set->list[i - 1].delay);
	return complexity;
}

/* ---- Mutations ------------------------------------------------------------------------------- */

static uint8_t pick(struct pcg32 *random, unsigned count)
{
	return (uint8_t)pcg32_below(random, count);
}

static void choose_variant(struct set_fault *fault, const struct fault_space *space,
			   struct pcg32 *random)
{
	if (fault->item == BUDGET_SLOW) {
		fault->variant = pick(random, 2) ? fault->variant : pick(random, SLOW_PARTS);
		fault->level = pick(random, SLOW_LEVELS);
	} else if (fault->item == BUDGET_CRASH) {
		fault->variant = pick(random, space->events + 1);
		fault->level = fault->variant ? pick(random, AIMED_NTH_MAX) : 0;
	}
}

static struct set_fault random_fault(uint8_t item, uint8_t delay, const struct fault_space *space,
				     struct pcg32 *random)
{
	struct set_fault fault = {delay, item, .node = pick(random, space->nodes)};

	fault.peer = item == BUDGET_LINK || item == BUDGET_ONE_WAY ? pick(random, space->nodes)
								   : fault.node;
	if (item == BUDGET_SLOW)
		choose_variant(&fault, space, random);
	return fault;
}

static void swap_nodes(struct fault_set *set, uint8_t a, uint8_t b)
{
	for (struct set_fault *at = set->list; at < set->list + set->count; at++) {
		at->node = at->node == a ? b : at->node == b ? a : at->node;
		at->peer = at->peer == a ? b : at->peer == b ? a : at->peer;
	}
}

/* Enumeration reaches no dense sets in a large cluster, so one step can cut all links that do not
 * touch a node. */
static void cut_around(struct fault_set *set, uint8_t hub, uint8_t delay,
		       const struct fault_space *space)
{
	const struct fault_budget any = {{BUDGET_ANY, BUDGET_ANY, BUDGET_ANY, BUDGET_ANY}, true};

	for (uint8_t node = 0; node < space->nodes; node++)
		for (uint8_t peer = 0; peer < node; peer++) {
			const struct fault_set larger = fault_set_with(
				set,
				(struct set_fault){delay, BUDGET_LINK, .node = node, .peer = peer});

			if (node != hub && peer != hub && fault_set_fits(&larger, space, &any))
				*set = larger;
		}
}

struct fault_set fault_set_mutate(const struct fault_set *set, const struct fault_space *space,
				  const struct fault_budget *budget, struct pcg32 *random)
{
	enum { REPLACE, RETIME, VARY, ADD, REMOVE, SWAP, CUT_AROUND, MOVES };
	struct fault_set next = *set;
	const unsigned index = pick(random, set->count);
	struct set_fault *fault = &next.list[index];
	const uint8_t node = pick(random, space->nodes), delay = pick(random, DELAY_STEPS_MAX + 1);

	switch (pick(random, MOVES)) {
	case REPLACE: *fault = random_fault(fault->item, fault->delay, space, random); break;
	case RETIME: fault->delay = delay; break;
	case VARY: choose_variant(fault, space, random); break;
	case ADD:
		return fault_set_with(
			set, random_fault(pick(random, BUDGET_ITEMS), fault->delay, space, random));
	case REMOVE: return fault_set_without(set, index);
	case SWAP: swap_nodes(&next, fault->node, node); break;
	default:
		if (budget->most[BUDGET_LINK] >= (space->nodes - 1) * (space->nodes - 2) / 2)
			cut_around(&next, node, delay, space);
	}
	fault_set_sort(&next);
	return next;
}
