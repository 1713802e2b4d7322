/* See sweep_hues.h. */
#include "sim/results/sweep/sweep_hues.h"

#include <assert.h>

#include "protocols/registry.h"
#include "sim/scenario/spelling.h"

unsigned sweep_hue_of(const struct sweep_plot_parameter *parameter, size_t value)
{
	unsigned hues[CHART_HUES] = {0}, taken = 0;

	assert(value < parameter->value_count);
	if (parameter->value_count > CHART_HUES)
		return 0;
	for (size_t i = 0; i < parameter->value_count; i++) {
		hues[i] = registry_plot_number(spelling_find_protocol(parameter->values[i]));
		assert(hues[i] <= CHART_HUES);
		if (hues[i] && taken >> hues[i] & 1)
			return 0;
		taken |= hues[i] ? 1u << hues[i] : 0;
	}
	for (size_t i = 0; taken && i <= value; i++) {
		for (unsigned hue = CHART_HUES; !hues[i]; hue--)
			hues[i] = taken >> hue & 1 ? 0 : hue;
		taken |= 1u << hues[i];
	}
	return hues[value];
}
