/* A protocol's option as an axis of a sweep over several protocols. See sweep.h. */
#include "sim/scenario/sweep.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/sweep/sweep_tables.h"
#include "sim/scenario/yaml/tree_edit.h"

static_assert(SWEEP_PARAMETERS_MAX <= 32, "a set of parameters has 32 bits");

const char *sweep_option_of(const struct sweep_parameter *parameter)
{
	static const char prefix[] = "cluster.options.";

	return strncmp(parameter->name, prefix, strlen(prefix)) ? NULL
								: parameter->name + strlen(prefix);
}

bool sweep_varies_option(const struct sweep *sweep, const char *name)
{
	for (const struct sweep_parameter *at = sweep->parameters;
	     at < sweep->parameters + sweep->parameter_count; at++)
		if (sweep_option_of(at) && !strcmp(sweep_option_of(at), name))
			return true;
	return false;
}

/* Returns the set of parameters whose value is not their first one. */
static uint32_t advanced_at(const struct sweep *sweep, uint32_t combination)
{
	uint32_t advanced = 0;

	for (unsigned i = 0; i < sweep->parameter_count; i++)
		if (sweep_value_at(sweep, combination, i) != sweep->parameters[i].values)
			advanced |= 1u << i;
	return advanced;
}

/* Returns those of the parameters `options` that the protocol of the clients' group lacks. */
static uint32_t lacked_at(const struct sweep *sweep, uint32_t combination, uint32_t options)
{
	struct complaints complaints = {0};
	size_t count, kept = 0;
	struct node **settings = sweep_settings(sweep, combination, &count);
	struct node *root = tree_copy(sweep->base, NULL);

	for (size_t i = 0; i < count; i++)
		if (!setting_is_within(settings[i]->text, "cluster.options"))
			settings[kept++] = settings[i];
	settings_apply(root, settings, kept, &complaints);
	sweep_tables_embed(sweep, root);
	struct scenario *scenario = complaints.count
					    ? NULL
					    : scenario_of(sweep->path, root, false, &complaints);
	uint32_t lacked = scenario ? options : 0;

	for (const struct option *option = scenario ? asked_group(scenario)->protocol->options
						    : NULL;
	     option && option->name; option++)
		for (unsigned i = 0; i < sweep->parameter_count; i++)
			if (options >> i & 1 &&
			    !strcmp(sweep_option_of(&sweep->parameters[i]), option->name))
				lacked &= ~(1u << i);
	scenario_free(scenario);
	tree_free(root);
	free(settings);
	return lacked;
}

void sweep_merge_points(struct sweep *sweep)
{
	uint32_t options = 0, lacked_somewhere = 0, lacked_everywhere = UINT32_MAX;
	size_t base_count = 0, offset_count = 0, count = 0;

	for (unsigned i = 0; i < sweep->parameter_count; i++)
		options |= sweep_option_of(&sweep->parameters[i]) ? 1u << i : 0;
	if (!options)
		return;
	/* A combination is the sum of a base, whose options have their first values, and an offset,
	 * whose other parameters have. */
	struct sweep_point *bases = array_new(sweep->combination_count, sizeof(*bases));
	struct sweep_point *points = array_new(sweep->combination_count, sizeof(*points));
	uint32_t *offsets = array_new(sweep->combination_count, sizeof(*offsets));

	for (uint32_t i = 0; i < sweep->combination_count; i++) {
		const uint32_t advanced = advanced_at(sweep, i);

		if (!(advanced & ~options))
			offsets[offset_count++] = i;
		if (advanced & options)
			continue;
		bases[base_count] = (struct sweep_point){i, lacked_at(sweep, i, options)};
		lacked_somewhere |= bases[base_count].lacks;
		lacked_everywhere &= bases[base_count++].lacks;
	}
	/* An option that no protocol has stays, so that the reader reports it. */
	for (const struct sweep_point *base = bases; base < bases + base_count; base++)
		for (size_t i = 0; i < offset_count; i++) {
			const uint32_t lacks = base->lacks & ~lacked_everywhere;

			if (!(advanced_at(sweep, offsets[i]) & lacks))
				points[count++] = (struct sweep_point){
					base->combination + offsets[i], lacks};
		}
	if (lacked_somewhere != lacked_everywhere) {
		sweep->points = points;
		sweep->point_count = count;
	} else {
		free(points);
	}
	free(offsets);
	free(bases);
}
