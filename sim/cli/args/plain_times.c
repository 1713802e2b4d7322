/* See plain_times.h. */
#include "sim/cli/args/plain_times.h"

#include "sim/base/compare.h"

static void include_scenario(struct plain_times *times, const struct scenario *scenario)
{
	times->warmup = greater(times->warmup, plain_warmup(scenario));
	times->heal = lesser(times->heal, scenario->heal);
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].at > 0)
			times->first_fault = lesser(times->first_fault, scenario->faults[i].at);
}

struct plain_times plain_times_find(const struct experiment *experiment,
				    const struct contenders *contenders)
{
	struct plain_times times = {.heal = INT64_MAX, .first_fault = INT64_MAX};
	struct setting_list set = {0};
	struct sweep sweep = {0};
	struct complaints ignored = {0};

	setting_list_copy(&set, &experiment->set);
	const bool valid = sweep_read(&sweep, experiment->path, &set,
				      (const char *const *)experiment->varied,
				      experiment->varied_count, &ignored);

	if (valid && contenders)
		contenders_distribute_options(contenders, &sweep, NULL);
	for (uint64_t point = 0; valid && point < sweep.point_count; point++) {
		struct scenario *scenario = sweep_scenario(&sweep, point, &ignored);

		if (scenario)
			include_scenario(&times, scenario);
		scenario_free(scenario);
	}
	sweep_free(&sweep);
	setting_list_free(&set);
	return times;
}
