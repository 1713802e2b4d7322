/*
 * Chooses the values of a workload whose `value_policy` is not VALUES_UNIQUE.
 *
 * The policy does not apply to a script. A step has the values that it names, so that minimization
 * keeps them. Otherwise it has a unique value, raised by the highest one that the script names.
 * So have the probes after the heal, which a script cannot express.
 */
#include "sim/workload/internal.h"

enum { UNIQUE_ONE_IN = 8 }; /* The frequency of unique values among repeated ones. */
enum decision { DECIDE_UNIQUE, DECIDE_VALUE, DECIDE_EXPECTED, DECISIONS };

void values_begin(struct workload *w)
{
	pages_init(&w->values.counts, sizeof(uint32_t));
	for (unsigned i = 0; w->setup.values.kind && i < w->setup.script_count; i++) {
		const struct script_step *step = &w->setup.script[i];

		for (const struct script_part *part = step->part; part < step->part + step->count;
		     part++) {
			uint32_t highest = part->value > part->expected ? part->value
									: part->expected;

			if (highest > w->values.script_highest + 1)
				w->values.script_highest = highest - 1;
		}
	}
}

/* Access patterns select keys by their own rules, and so cannot have them replaced. */
bool values_repeat(const struct workload *w, uint32_t key)
{
	return w->setup.values.kind == VALUES_REPEATED && !w->setup.script_count && !w->pattern &&
	       (key % 2 == 0 || key >= w->setup.keys);
}

bool workload_writes_value(const struct value_policy *policy, bool transactions,
			   const struct app_operation *operation)
{
	return policy->kind != VALUES_UNIQUE && !operation->reads &&
	       (transactions || operation->blind || policy->kind == VALUES_REPEATED);
}

static uint32_t decide(struct world *world, const struct slot *slot, unsigned part,
		       enum decision decision, uint32_t bound)
{
	return choose_below(
		&world->choices,
		address(CHOICE_VALUE, slot->client, part * DECISIONS + decision, slot->ordinal),
		bound);
}

/* A comparison expects the last value that a client has seen, or else a random one. */
static void choose_repeated(struct world *world, const struct slot *slot, struct drawn *drawn)
{
	uint32_t small = workload(world)->setup.values.small;
	uint32_t expected = decide(world, slot, drawn->part, DECIDE_EXPECTED, 2 * small);

	assert(small > 0);
	if (decide(world, slot, drawn->part, DECIDE_UNIQUE, UNIQUE_ONE_IN))
		drawn->fresh = value_from_number(
			decide(world, slot, drawn->part, DECIDE_VALUE, small));
	if (expected < small || !drawn->seen)
		drawn->seen = value_from_number(expected % small);
}

static void choose_scripted(const struct script_step *step, struct drawn *drawn)
{
	const struct script_part *part = step ? &step->part[drawn->part] : NULL;

	if (part && part->value)
		drawn->fresh = value_from_number(part->value - 1);
	if (part && part->expected)
		drawn->seen = value_from_number(part->expected - 1);
}

/* Returns the number of earlier calls for this key. */
static uint32_t count_write(struct world *world, uint64_t key)
{
	uint32_t *count = pages_make(&world->arena, &workload(world)->values.counts, key);

	return (*count)++;
}

void values_choose(struct world *world, const struct slot *slot, const struct script_step *step,
		   struct drawn *drawn)
{
	const struct workload *w = workload(world);
	const struct value_policy *policy = &w->setup.values;
	const uint64_t unique = drawn->fresh += w->values.script_highest;

	if (!workload_writes_value(policy, w->setup.parts, &w->app->operations[drawn->operation]))
		return;
	if (w->setup.script_count) {
		choose_scripted(step, drawn);
	} else if (w->stopped) {
		drawn->fresh = unique;
	} else if (values_repeat(w, (uint32_t)drawn->key)) {
		choose_repeated(world, slot, drawn);
	} else if (policy->kind == VALUES_PER_KEY && drawn->key % 2 == 0) {
		drawn->fresh = count_write(world, drawn->key) + 1;
	} else if (policy->kind == VALUES_FROM_ZERO) {
		uint32_t count = count_write(world, 0);

		assert(count < unique);
		drawn->fresh = count < policy->small ? value_from_number(count) : unique;
	}
	/* A request cannot expect the absence of a value, so it expects one that is new. */
	if (!drawn->seen)
		drawn->seen = unique;
}

/* A comparison with a unique value follows the last one seen, even if a write is removed. */
struct script_part workload_script_part(const struct world *world, const struct told *told)
{
	const struct workload *w = workload(world);
	const struct app_operation *operation = &w->app->operations[told->operation];
	struct script_part part = {.key = (uint32_t)told->key, .operation = told->operation};

	if (!workload_writes_value(&w->setup.values, w->setup.parts, operation))
		return part;
	part.value = (uint32_t)value_to_number(told->value) + 1;
	if (operation->compares && (w->setup.script_count || values_repeat(w, part.key)))
		part.expected = (uint32_t)value_to_number(told->expected) + 1;
	return part;
}
