/* See shared_times.h. */
#include "sim/cli/args/shared_times.h"

#include "sim/base/compare.h"
#include "sim/scenario/workload/default_load.h"

struct time_survey {
	nanoseconds least_warmup, most_warmup, least_duration, most_duration;
	nanoseconds least_heal; /* Of the points that state their heal or their duration. */
	nanoseconds warmup_limit;
	bool states_warmup, states_duration;
};

static void survey_point(struct time_survey *survey, const struct scenario *scenario)
{
	survey->least_warmup = lesser(survey->least_warmup, scenario->warmup);
	survey->most_warmup = greater(survey->most_warmup, scenario->warmup);
	survey->least_duration = lesser(survey->least_duration, scenario->duration);
	survey->most_duration = greater(survey->most_duration, scenario->duration);
	survey->states_warmup |= !scenario->has_default_warmup || !scenario->workload.clients;
	survey->states_duration |= !scenario->has_default_duration;
	if (scenario_states_heal(scenario) || !scenario->has_default_duration)
		survey->least_heal = lesser(survey->least_heal, scenario->heal);
	survey->warmup_limit = lesser(survey->warmup_limit, default_load_first_fault(scenario));
}

static struct time_survey survey_points(const struct experiment *experiment,
					const struct contenders *contenders)
{
	struct time_survey survey = {.least_warmup = INT64_MAX,
				     .least_duration = INT64_MAX,
				     .least_heal = INT64_MAX,
				     .warmup_limit = INT64_MAX};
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
			survey_point(&survey, scenario);
		scenario_free(scenario);
	}
	sweep_free(&sweep);
	setting_list_free(&set);
	return survey;
}

struct shared_times shared_times_find(const struct experiment *experiment,
				      const struct contenders *contenders)
{
	const struct time_survey survey = survey_points(experiment, contenders);
	struct shared_times times = {.warmup = survey.most_warmup,
				     .duration = survey.most_duration,
				     .heal = lesser(survey.least_heal, survey.most_duration)};

	if (!times.duration)
		return times;
	times.needs_duration = !survey.states_duration && survey.least_duration < times.duration;
	times.needs_warmup = !survey.states_warmup && survey.least_warmup < times.warmup;
	if (times.needs_warmup)
		times.warmup = lesser(times.warmup, lesser(survey.warmup_limit, times.heal / 2));
	return times;
}
