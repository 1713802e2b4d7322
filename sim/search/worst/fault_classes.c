/*
 * Lists one set of faults for each class under the exchange of interchangeable nodes. A subset of a
 * set that fits a budget fits it too, so each class extends a smaller one.
 */
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "sim/search/worst/fault_set.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"

/* The others start this many steps after an early fault. */
enum { USUAL_DELAY_STEPS = 4 };

struct class_list_builder {
	const struct fault_space *space;
	const struct fault_budget *budget;
	size_t count, most;
	struct fault_set *sets;
	uint64_t *signatures;
};

static uint64_t hash_pair(uint64_t a, uint64_t b)
{
	return XXH3_64bits((uint64_t[]){a, b}, 2 * sizeof(a));
}

/* Colour refinement (Weisfeiler and Leman, 1968) gives the sets of a class the same value. It can
 * merge classes of regular graphs, such as a cycle of six links and two triangles. */
static uint64_t class_signature(const struct fault_set *set, const struct fault_space *space)
{
	enum { ROUNDS = 4 };
	uint64_t colors[PROCESSES_MAX], next[PROCESSES_MAX], signature = 0;

	for (unsigned node = 0; node < space->nodes; node++)
		colors[node] = space->symmetry[node];
	for (unsigned round = 0; round < ROUNDS; round++) {
		for (unsigned node = 0; node < space->nodes; node++)
			next[node] = hash_pair(colors[node], 0);
		for (const struct set_fault *at = set->list; at < set->list + set->count; at++) {
			const uint64_t kind = XXH3_64bits(
				(uint8_t[]){at->delay, at->item, at->variant, at->level}, 4);

			next[at->node] += hash_pair(colors[at->peer], kind);
			next[at->peer] += hash_pair(colors[at->node],
						    kind + (at->item == BUDGET_ONE_WAY));
		}
		memcpy(colors, next, space->nodes * sizeof(*colors));
	}
	for (unsigned node = 0; node < space->nodes; node++)
		signature += hash_pair(colors[node], 1);
	return signature;
}

/* `uses_symmetry` is false for a set that only an identical one replaces. */
static void add_class(struct class_list_builder *list, const struct fault_set *set,
		      bool uses_symmetry)
{
	if (list->count == list->most || !fault_set_fits(set, list->space, list->budget))
		return;
	const uint64_t signature = class_signature(set, list->space);

	for (size_t i = 0; i < list->count; i++)
		if (list->signatures[i] == signature &&
		    (uses_symmetry ||
		     !memcmp(list->sets[i].list, set->list, set->count * sizeof(*set->list))))
			return;
	list->signatures[list->count] = signature;
	list->sets[list->count++] = *set;
}

static void add_with(struct class_list_builder *list, const struct fault_set *set,
		     struct set_fault fault, bool uses_symmetry)
{
	if (list->count == list->most || !list->budget->most[fault.item])
		return;
	const struct fault_set larger = fault_set_with(set, fault);

	add_class(list, &larger, uses_symmetry);
}

static void add_extensions(struct class_list_builder *list, const struct fault_set *set,
			   bool uses_symmetry)
{
	for (uint8_t node = 0; node < list->space->nodes; node++) {
		add_with(list, set, (struct set_fault){0, BUDGET_CRASH, .node = node, .peer = node},
			 uses_symmetry);
		for (uint8_t peer = 0; peer < list->space->nodes; peer++) {
			add_with(list, set,
				 (struct set_fault){0, BUDGET_LINK, .node = node, .peer = peer},
				 uses_symmetry);
			add_with(list, set,
				 (struct set_fault){0, BUDGET_ONE_WAY, .node = node, .peer = peer},
				 true);
		}
		for (uint8_t level = 0; level < SLOW_LEVELS; level += 2)
			for (unsigned part = 0; part < SLOW_PARTS; part++)
				add_with(list, set,
					 (struct set_fault){0, BUDGET_SLOW, node, node,
							    (uint8_t)part, level},
					 true);
	}
}

/* Adds the sets that cut ever more links of one node, so that a truncated list still has them. */
static void add_stars(struct class_list_builder *list, uint8_t center, uint8_t item,
		      bool is_inbound)
{
	struct fault_set star = {};

	for (uint8_t other = 0; other < list->space->nodes; other++) {
		if (other == center)
			continue;
		star = fault_set_with(
			&star, (struct set_fault){0, item, .node = is_inbound ? other : center,
						  .peer = is_inbound ? center : other});
		add_class(list, &star, true);
	}
}

static void add_aimed_crashes(struct class_list_builder *list)
{
	for (uint8_t node = 0; node < list->space->nodes; node++)
		for (unsigned event = 1; event <= list->space->events; event++)
			add_with(list, &(struct fault_set){},
				 (struct set_fault){0, BUDGET_CRASH, node, node, (uint8_t)event, 0},
				 true);
}

/* An early crash, or an early cut of the first node, leaves the nodes in different states. */
static void add_staggered(struct class_list_builder *list, const struct fault_set *set)
{
	for (unsigned early = 0; early < set->count && set->count > 1; early++) {
		const struct set_fault *fault = &set->list[early];
		struct fault_set staggered = *set;

		for (unsigned i = 0; i < set->count; i++)
			staggered.list[i].delay = i == early ? 0 : USUAL_DELAY_STEPS;
		fault_set_sort(&staggered);
		if (fault->item == BUDGET_CRASH || !fault->node)
			add_class(list, &staggered, true);
	}
}

/* Returns true for a set without delays and triggers. */
static bool is_plain_set(const struct fault_set *set)
{
	return fault_set_complexity(set) == FAULT_COMPLEXITY * set->count;
}

static void add_all_classes(struct class_list_builder *list)
{
	for (size_t i = 0; i < list->count; i++)
		list->signatures[i] = class_signature(&list->sets[i], list->space);
	add_extensions(list, &(struct fault_set){}, true);
	add_aimed_crashes(list);
	for (uint8_t node = 0; node < list->space->nodes; node++) {
		add_stars(list, node, BUDGET_LINK, false);
		add_stars(list, node, BUDGET_ONE_WAY, true);
		add_stars(list, node, BUDGET_ONE_WAY, false);
	}
	for (unsigned size = 1; size < BUDGET_ANY; size++)
		for (size_t i = 0; i < list->count && list->count < list->most; i++)
			if (list->sets[i].count == size && is_plain_set(&list->sets[i]))
				add_extensions(list, &list->sets[i], true);

	for (size_t i = 0; i < list->count; i++)
		if (is_plain_set(&list->sets[i]))
			add_staggered(list, &list->sets[i]);
}

struct fault_set *fault_classes_list(const struct fault_space *space,
				     const struct fault_budget *budget, size_t most, size_t *count,
				     size_t *classes)
{
	struct fault_space without_regions = *space;
	struct class_list_builder list = {&without_regions,
					  budget,
					  0,
					  most,
					  array_new(most, sizeof(*list.sets)),
					  array_new(most, sizeof(*list.signatures))};

	/* Regions multiply the classes, so the first pass ignores them. */
	for (unsigned node = 0; node < space->nodes; node++)
		without_regions.symmetry[node] %= SYMMETRY_REGION;
	add_all_classes(&list);
	list.space = space;
	add_all_classes(&list);
	*classes = list.count;
	/* A protocol may give each node a task or a rank of its own, so the spare room goes to sets
	 * that differ only in their nodes. */
	add_extensions(&list, &(struct fault_set){}, false);
	for (unsigned size = 1; size < (space->is_built_in ? 2 : BUDGET_ANY); size++)
		for (size_t i = 0; i < list.count && list.count < most; i++)
			if (list.sets[i].count == size && is_plain_set(&list.sets[i]))
				add_extensions(&list, &list.sets[i], false);
	free(list.signatures);
	*count = list.count;
	return list.sets;
}
