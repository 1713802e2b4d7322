/* See breakdown.h. */
#include "sim/results/metrics/breakdown.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/results/metrics/metrics.h"
#include "sim/scenario/network/placement.h"

const char *const dimension_names[DIMENSIONS] = {"region", "operation"};
const char *const class_metric_names[CLASS_METRICS] = {"invoked",     "availability", "latency_p50",
						       "latency_p95", "latency_p99",  "latency_max",
						       "throughput"};

static const char name_characters[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789-_";

/* ---- Lists of classes ------------------------------------------------------------------------ */

unsigned class_list_find(const struct class_list *list, const struct operation_class *which)
{
	unsigned i = 0;

	while (i < list->count && (list->list[i].dimension != which->dimension ||
				   strcmp(list->list[i].name, which->name) != 0))
		i++;
	return i;
}

unsigned class_list_count(const struct class_list *list, enum dimension dimension)
{
	unsigned count = 0;

	for (unsigned i = 0; i < list->count; i++)
		count += list->list[i].dimension == dimension;
	return count;
}

/* Returns the index of the class, or CLASSES_MAX if it is new and the list is full. An app may name
 * its operations freely, so other characters than those of a column become underscores. */
static unsigned add_class(struct class_list *list, enum dimension dimension, const char *name,
			  size_t length)
{
	struct operation_class which = {.dimension = (uint8_t)dimension};

	for (size_t i = 0; i < length && i < CLASS_NAME_MAX; i++)
		which.name[i] = strchr(name_characters, name[i]) ? name[i] : (char)'_';
	unsigned i = class_list_find(list, &which);

	if (i == list->count && i < CLASSES_MAX)
		list->list[list->count++] = which;
	return i;
}

/* Stores the selection of each class in `selections`, unless it is NULL. */
static bool add_scenario(struct class_list *list, const struct scenario *scenario,
			 struct selection *selections)
{
	const uint32_t sets[DIMENSIONS] = {scenario_client_regions(scenario),
					   scenario_operation_types(scenario)};

	for (unsigned dimension = 0; dimension < DIMENSIONS; dimension++)
		for (uint32_t left = sets[dimension]; left; left &= left - 1) {
			bool region = dimension == DIMENSION_REGION;
			unsigned index = lowest_bit(left);
			const char *name = region ? scenario->regions.name[index]
						  : scenario_operation_name(scenario, index);
			unsigned at = add_class(list, (enum dimension)dimension, name,
						strlen(name));

			if (at == CLASSES_MAX)
				return false;
			if (selections)
				selections[at] = (struct selection){region ? (int)index : -1,
								    region ? -1 : (int)index};
		}
	return true;
}

bool class_list_add_scenario(struct class_list *list, const struct scenario *scenario)
{
	return add_scenario(list, scenario, NULL);
}

void class_list_of_scenario(struct class_list *list, const struct scenario *scenario,
			    struct selection selections[CLASSES_MAX])
{
	list->count = 0;
	bool fits = add_scenario(list, scenario, selections);

	assert(fits);
	(void)fits;
}

static bool selection_has(const struct scenario *scenario, struct selection selection,
			  const struct timed_call *call)
{
	return (selection.operation < 0 || call->operation == selection.operation) &&
	       (selection.region < 0 ||
		scenario->regions.of[CLIENT_FIRST + call->client] == selection.region + 1);
}

void class_list_of_call(struct class_list *list, const struct scenario *scenario,
			const struct timed_call *call)
{
	struct selection selections[CLASSES_MAX];
	unsigned kept = 0;

	class_list_of_scenario(list, scenario, selections);
	for (unsigned i = 0; i < list->count; i++)
		if (selection_has(scenario, selections[i], call))
			list->list[kept++] = list->list[i];
	list->count = kept;
}

void class_list_add_header(struct class_list *list, const char *header)
{
	static const char first_metric[] = ".invoked,";

	for (const char *field = header; (field = strchr(field, ','));) {
		field++;
		for (unsigned dimension = 0; dimension < DIMENSIONS; dimension++) {
			size_t prefix = strlen(dimension_names[dimension]);

			if (strncmp(field, dimension_names[dimension], prefix) != 0 ||
			    field[prefix] != '.')
				continue;
			const char *name = field + prefix + 1;
			size_t length = strspn(name, name_characters);

			if (length <= CLASS_NAME_MAX &&
			    !strncmp(name + length, first_metric, strlen(first_metric)))
				add_class(list, (enum dimension)dimension, name, length);
		}
	}
}

const char *class_column(const struct operation_class *which, unsigned metric,
			 char text[CLASS_COLUMN_SIZE])
{
	snprintf(text, CLASS_COLUMN_SIZE, "%s.%s.%s%s", dimension_names[which->dimension],
		 which->name, class_metric_names[metric],
		 class_metric_is_time(metric) ? "_ns" : "");
	return text;
}

/* ---- Values ---------------------------------------------------------------------------------- */

double breakdown_get(const struct breakdown *breakdown, const struct operation_class *which,
		     unsigned metric)
{
	unsigned i = class_list_find(&breakdown->classes, which);

	return i < breakdown->classes.count ? breakdown->values[i].of[metric] : NAN;
}

struct selection selection_of(const struct scenario *scenario, const struct expectation *expect)
{
	return (struct selection){
		expect->region ? scenario_region_named(scenario, expect->region) : -1,
		expect->operation ? scenario_operation_named(scenario, expect->operation) : -1};
}

static double percentile_or_nan(const nanoseconds *sorted, size_t ok, size_t count,
				nanoseconds deadline, size_t percent)
{
	return count ? (double)percentile(sorted, ok, count, deadline, percent) : NAN;
}

static struct class_values selection_values(const struct breakdown_input *input,
					    struct selection selection)
{
	static const unsigned percents[] = {50, 95, 99, 100};
	nanoseconds *latency = array_new(input->end - input->first + 1, sizeof(*latency));
	const nanoseconds deadline = input->scenario->workload.timeout;
	size_t invoked = 0, omitted = 0, unrefused = 0, ok = 0, completed = 0;
	struct class_values values;

	for (size_t i = 0; i < input->end; i++) {
		const struct timed_call *call = &input->calls[i];

		if (!selection_has(input->scenario, selection, call))
			continue;
		completed += call->success && call->ended >= input->from &&
			     call->ended <= input->until;
		invoked += i >= input->first;
		omitted += i >= input->first ? call->omitted : 0;
		unrefused += i >= input->first && !call_is_refusal(call, deadline);
		if (call->success && i >= input->first)
			latency[ok++] = call->ended - call->invoked;
	}
	latencies_sort(latency, ok);
	values.of[CLASS_INVOKED] = (double)invoked;
	values.of[CLASS_AVAILABILITY] = invoked ? (double)ok / (double)(invoked + omitted) : NAN;
	for (unsigned i = 0; i < sizeof(percents) / sizeof(percents[0]); i++)
		values.of[CLASS_P50 + i] = percentile_or_nan(latency, ok, unrefused, deadline,
							     percents[i]);
	values.of[CLASS_THROUGHPUT] = input->until > input->from
					      ? 1e9 * (double)completed /
							(double)(input->until - input->from)
					      : NAN;
	free(latency);
	return values;
}

void breakdown_compute(const struct breakdown_input *input, struct breakdown *breakdown)
{
	struct selection selections[CLASSES_MAX];

	class_list_of_scenario(&breakdown->classes, input->scenario, selections);
	for (unsigned i = 0; i < breakdown->classes.count; i++)
		breakdown->values[i] = selection_values(input, selections[i]);
}
