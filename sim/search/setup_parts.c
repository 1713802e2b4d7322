/* See setup_parts.h. */
#include "sim/search/setup_parts.h"

#include <string.h>

#include "sim/scenario/types.h"

static bool same_name(const char *a, const char *b)
{
	return a && b ? strcmp(a, b) == 0 : a == b;
}

static bool same_distribution(const struct distribution *a, const struct distribution *b)
{
	if (a->kind == EMPIRICAL && b->kind == EMPIRICAL)
		return quantiles_equal(distribution_quantiles(a), distribution_quantiles(b));
	return a->kind == b->kind && a->a == b->a && a->b == b->b && a->share == b->share;
}

/* ---- The load -------------------------------------------------------------------------------- */

static bool generates_operations(const struct scenario *scenario)
{
	return !scenario->step_count && !scenario->workload.script_count &&
	       scenario->workload.clients;
}

static bool same_rate(const struct workload_setup *a, const struct workload_setup *b)
{
	return a->interval == b->interval && !a->rate_point_count == !b->rate_point_count;
}

static bool same_arrivals(const struct scenario *a, const struct scenario *b)
{
	const struct workload_setup *x = &a->workload, *y = &b->workload;

	if (a->step_count || b->step_count)
		return a->step_count == b->step_count;
	if (!generates_operations(a) || !generates_operations(b))
		return generates_operations(a) == generates_operations(b) &&
		       x->script_count == y->script_count;
	if (x->arrival == ARRIVAL_CLOSED || y->arrival == ARRIVAL_CLOSED)
		return x->arrival == y->arrival && x->clients == y->clients;
	return same_rate(x, y) && !x->parts == !y->parts;
}

/* Returns the first operation from `index` on that is in the mix, or OPERATIONS_MAX. */
static unsigned next_in_mix(const struct scenario *scenario, unsigned index)
{
	for (; index < operation_count(asked_group(scenario)->app); index++)
		if (scenario->workload.weight[index])
			return index;
	return OPERATIONS_MAX;
}

static uint64_t total_weight(const struct scenario *scenario)
{
	uint64_t total = 0;

	for (unsigned i = 0; i < operation_count(asked_group(scenario)->app); i++)
		total += scenario->workload.weight[i];
	return total;
}

/* Two apps may number the same operations differently. */
static bool same_mix(const struct scenario *a, const struct scenario *b)
{
	unsigned i = next_in_mix(a, 0), k = next_in_mix(b, 0);

	for (; i < OPERATIONS_MAX && k < OPERATIONS_MAX;
	     i = next_in_mix(a, i + 1), k = next_in_mix(b, k + 1))
		if (!same_name(asked_group(a)->app->operations[i].name,
			       asked_group(b)->app->operations[k].name) ||
		    a->workload.weight[i] * total_weight(b) !=
			    b->workload.weight[k] * total_weight(a))
			return false;
	return i == k;
}

static bool same_keys(const struct workload_setup *a, const struct workload_setup *b)
{
	return a->keys == b->keys && a->zipf_thousandths == b->zipf_thousandths &&
	       a->conflicts == b->conflicts && a->locality == b->locality &&
	       a->inserts == b->inserts && a->read_modify_write == b->read_modify_write &&
	       a->read_after_write == b->read_after_write;
}

static bool same_transactions(const struct workload_setup *a, const struct workload_setup *b)
{
	return a->parts == b->parts && (a->parts < 2 || a->exact_parts == b->exact_parts) &&
	       a->local_transactions == b->local_transactions;
}

static bool same_load(const struct scenario *a, const struct scenario *b)
{
	const struct workload_setup *x = &a->workload, *y = &b->workload;

	if (!same_arrivals(a, b))
		return false;
	return !generates_operations(a) ||
	       (x->clients == y->clients && x->arrival == y->arrival && x->timeout == y->timeout &&
		x->operations == y->operations && a->value_size == b->value_size &&
		same_keys(x, y) && same_transactions(x, y) && same_mix(a, b));
}

/* ---- The network ----------------------------------------------------------------------------- */

static bool same_delay(const struct scenario *a, const struct scenario *b)
{
	return a->regions.count == b->regions.count &&
	       (a->regions.count || same_distribution(&a->link.latency, &b->link.latency));
}

static bool same_network(const struct scenario *a, const struct scenario *b)
{
	const struct link_setup *x = &a->link, *y = &b->link;

	if (!same_delay(a, b))
		return false;
	for (unsigned i = 0; i < a->regions.count; i++)
		if (!same_name(a->regions.name[i], b->regions.name[i]))
			return false;
	return x->loss == y->loss && x->duplicate == y->duplicate && x->reorder == y->reorder &&
	       x->corrupt == y->corrupt && x->bandwidth == y->bandwidth &&
	       a->connections == b->connections && a->link_count == b->link_count;
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static bool same_target(const struct target *a, const struct target *b)
{
	for (unsigned i = 0; i < a->count && a->count == b->count; i++)
		if (a->item[i].kind != b->item[i].kind ||
		    a->item[i].endpoint != b->item[i].endpoint ||
		    a->item[i].further != b->item[i].further)
			return false;
	return a->count == b->count;
}

static bool same_cue(const struct cue *a, const struct cue *b)
{
	return a->nth == b->nth && a->wait == b->wait && same_target(&a->where, &b->where) &&
	       a->trigger.kind == b->trigger.kind && a->trigger.before == b->trigger.before &&
	       same_name(a->trigger.name, b->trigger.name) &&
	       same_name(a->trigger.pattern, b->trigger.pattern);
}

/* Returns the fault's duration, which the heal limits, or 0 if it has no fixed one. */
static nanoseconds effective_duration(const struct scenario *scenario, const struct fault *fault)
{
	if (!fault_kinds[fault->kind].lasts || fault->lasts_distribution.kind != CONSTANT)
		return 0;
	return fault->lasts && fault->at + fault->lasts <= scenario->heal
		       ? fault->lasts
		       : scenario->heal - fault->at;
}

/* A distribution that is CONSTANT is unused. */
static bool same_random_time(const struct distribution *a, const struct distribution *b)
{
	return (a->kind == CONSTANT && b->kind == CONSTANT) || same_distribution(a, b);
}

static bool same_fault(const struct scenario *a, const struct scenario *b, unsigned index)
{
	const struct fault *x = &a->faults[index], *y = &b->faults[index];

	if (x->kind != y->kind || x->part_count != y->part_count)
		return false;
	for (unsigned i = 0; i < x->part_count; i++)
		if (!same_target(&x->part[i], &y->part[i]))
			return false;
	return x->both_ways == y->both_ways && x->amount == y->amount &&
	       same_name(x->type, y->type) &&
	       same_name(x->command ? x->command->label : NULL,
			 y->command ? y->command->label : NULL) &&
	       x->at == y->at && effective_duration(a, x) == effective_duration(b, y) &&
	       same_random_time(&x->at_distribution, &y->at_distribution) &&
	       same_random_time(&x->lasts_distribution, &y->lasts_distribution) &&
	       same_cue(&x->cue, &y->cue);
}

static bool same_nemesis(const struct nemesis *a, const struct nemesis *b)
{
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (!a->weight[kind] != !b->weight[kind])
			return false;
	return same_target(&a->target, &b->target) && same_distribution(&a->every, &b->every) &&
	       same_distribution(&a->lasts, &b->lasts);
}

static bool same_failures(const struct failures *a, const struct failures *b)
{
	if (!failures_enabled(a) || !failures_enabled(b))
		return failures_enabled(a) == failures_enabled(b);
	return a->kind == b->kind && same_distribution(&a->up, &b->up) &&
	       same_distribution(&a->down, &b->down);
}

static bool same_faults(const struct scenario *a, const struct scenario *b)
{
	if (a->step_count || b->step_count)
		return a->step_count && b->step_count;
	if (a->fault_count != b->fault_count || a->nemesis_count != b->nemesis_count)
		return false;
	for (unsigned i = 0; i < a->fault_count; i++)
		if (!same_fault(a, b, i))
			return false;
	for (unsigned i = 0; i < a->nemesis_count; i++)
		if (!same_nemesis(&a->nemeses[i], &b->nemeses[i]))
			return false;
	return same_failures(&a->failures, &b->failures);
}

bool setup_has_faults(const struct scenario *scenario)
{
	return scenario->step_count || scenario->fault_count || scenario->nemesis_count ||
	       failures_enabled(&scenario->failures);
}

unsigned setup_differences(const struct scenario *a, const struct scenario *b)
{
	return (scenario_nodes(a) == scenario_nodes(b) ? 0u : SETUP_NODES) |
	       (same_arrivals(a, b) ? 0u : SETUP_ARRIVALS) | (same_load(a, b) ? 0u : SETUP_LOAD) |
	       (same_delay(a, b) ? 0u : SETUP_DELAY) |
	       (a->link.loss == b->link.loss ? 0u : SETUP_LOSS) |
	       (same_network(a, b) ? 0u : SETUP_NETWORK) | (same_faults(a, b) ? 0u : SETUP_FAULTS) |
	       (a->warmup == b->warmup && a->heal == b->heal ? 0u : SETUP_INTERVAL);
}
