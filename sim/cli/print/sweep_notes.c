/* See sweep_notes.h. */
#include "sim/cli/print/sweep_notes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/cli/print/scenario_text.h"
#include "sim/scenario/scenario.h"

static char *describe_difference(const struct sweep *sweep, const json_t *first, uint64_t point,
				 const char *load)
{
	char *one = sweep_point_text(sweep, (uint64_t)json_integer_value(json_array_get(first, 0)));
	char *other = sweep_point_text(sweep, point);
	char *text = text_printf("The points have different workloads. At %s: %s. At %s: %s.", one,
				 json_string_value(json_array_get(first, 1)), other, load);

	free(other);
	free(one);
	return text;
}

/* `run.fit` derives the deadline from the network and the disk. The last two are short options. */
static bool may_change_load(const char *parameter)
{
	static const char *const names[] = {"workload", "network", "disk", "reads", "regions"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (setting_is_within(parameter, names[i]))
			return true;
	return false;
}

void sweep_loads_add(struct sweep_loads *loads, const struct sweep *sweep, uint64_t point,
		     const struct scenario *scenario)
{
	char *load = scenario_text_load(scenario);
	struct text key = {0};

	text_append(&key, "", 0);
	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const struct sweep_parameter *parameter = &sweep->parameters[i];

		if (may_change_load(parameter->name))
			text_add(&key, "%s\n", sweep_value_at(sweep, point, i)->label);
		loads->varies_idle_clients |= !strcmp(parameter->name, "workload.clients") &&
					      parameter->value_count > 1 &&
					      scenario->workload.arrival != ARRIVAL_CLOSED;
	}
	if (!loads->first)
		loads->first = json_object();
	const json_t *first = json_object_get(loads->first, key.bytes);

	if (!first)
		json_object_set_new_nocheck(
			loads->first, key.bytes,
			json_pack("[I, o]", (json_int_t)point, json_string_nocheck(load)));
	else if (!loads->difference &&
		 strcmp(json_string_value(json_array_get(first, 1)), load) != 0)
		loads->difference = describe_difference(sweep, first, point, load);
	free(key.bytes);
	free(load);
}

void sweep_loads_end(struct sweep_loads *loads, struct text *notes)
{
	if (loads->difference)
		text_add(notes, "%s\n", loads->difference);
	if (loads->varies_idle_clients)
		text_add(notes, "In an open loop, more clients add no load. To vary the load, vary "
				"the rate, or omit it for a closed loop.\n");
	json_decref(loads->first);
	free(loads->difference);
	*loads = (struct sweep_loads){0};
}
