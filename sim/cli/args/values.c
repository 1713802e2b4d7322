/* See values.h. */
#include "sim/cli/args/values.h"

#include <errno.h>
#include <inttypes.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/args/own_code.h"
#include "sim/external/external.h"
#include "sim/plugin/plugin.h"
#include "sim/results/plots/plots.h"
#include "sim/scenario/base/base.h"
#include "sim/scenario/setting.h"
#include "sim/search/campaign.h"
#include "sim/search/fuzz/fuzz.h"
#include "sim/search/workers/child.h"
#include "sim/search/workers/cpu_quota.h"
#include "sim/world/schedules.h"

bool parse_count(const char *text, unsigned long long most, unsigned long long *count)
{
	unsigned long long number;
	char *end;

	if (*text < '0' || *text > '9')
		return false;
	errno = 0;
	number = strtoull(text, &end, 10);
	if (*end != '\0' || errno != 0 || number > most)
		return false;
	*count = number;
	return true;
}

bool parse_seed(const char *value, uint64_t *seed, char complaint[COMPLAINT_MAX])
{
	unsigned long long number;

	if (parse_count(value, INT64_MAX, &number)) {
		*seed = number;
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX, "a seed is a number from 0 to 2^63-1");
	return false;
}

bool parse_range(const char *value, unsigned long long *first, unsigned long long *last)
{
	const char *dots = strstr(value, "..");
	char start[32];

	if (!dots)
		return false;
	snprintf(start, sizeof(start), "%.*s", (int)(dots - value), value);
	return parse_count(start, INT64_MAX, first) && parse_count(dots + 2, INT64_MAX, last) &&
	       *first <= *last;
}

bool parse_seeds(const char *value, uint64_t *first, uint64_t *last, char complaint[COMPLAINT_MAX])
{
	unsigned long long from, to;

	if (!strstr(value, "..")) {
		if (!parse_seed(value, first, complaint))
			return false;
		*last = *first;
		if (*first > 1)
			complain_of("warning: --seeds %s runs only seed %s; for %s seeds, use "
				    "--seeds 1..%s",
				    value, value, value, value);
		return true;
	}
	if (!parse_range(value, &from, &to) || to - from >= SEEDS_MAX) {
		snprintf(complaint, COMPLAINT_MAX,
			 "expected a range A..B of at most a billion seeds, such as 1..1000");
		return false;
	}
	*first = from;
	*last = to;
	return true;
}

bool flag_parse_shard(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct fuzz_options *options = target;
	unsigned long long number = 0, count = 0;
	char *copy = memory_checked(strdup(value)), *rest = copy;
	bool read = parse_count(strsep(&rest, "/"), SHARDS_MAX, &number) && rest &&
		    parse_count(rest, SHARDS_MAX, &count) && number > 0 && number <= count;

	free(copy);
	if (!read) {
		snprintf(complaint, COMPLAINT_MAX,
			 "invalid shard \"%s\"; accepted: I/N with I from 1 to N, such as 3/8",
			 value);
		return false;
	}
	options->shard = (unsigned)number - 1;
	options->shards = (unsigned)count;
	return true;
}

bool flag_parse_exit_status(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	int *status = target;
	unsigned long long number = 0;

	if (parse_count(value, 255, &number)) {
		*status = (int)number;
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX, "invalid exit status; accepted: 0 to 255");
	return false;
}

bool flag_parse_duration(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	int64_t *ms = target;
	nanoseconds budget = 0;

	if (parse_duration(value, &budget) && budget >= 1000000) {
		*ms = budget / 1000000;
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX,
		 "expected a duration of at least 1ms, such as 30s, 10m or 8h");
	return false;
}

bool flag_parse_jobs(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	unsigned *jobs = target;
	unsigned long long number;

	if (parse_count(value, JOBS_MAX, &number) && number > 0) {
		*jobs = (unsigned)number;
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX, "expected a number of jobs from 1 to %d", JOBS_MAX);
	return false;
}

bool flag_parse_width(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	bool *column = target;

	*column = !strcmp(value, "column");
	if (*column || !strcmp(value, "page"))
		return true;
	snprintf(complaint, COMPLAINT_MAX, "accepted: column (8.5 cm), page (17.5 cm)");
	return false;
}

bool flag_parse_plot_formats(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target;
	snprintf(complaint, COMPLAINT_MAX, "accepted: svg, png and pdf, separated by commas");
	return plot_formats_select(value);
}

void limits_print_flags(FILE *out, const struct search_limits *limits)
{
	if (limits->check_budget)
		fprintf(out, " --check-budget %" PRIu64, limits->check_budget);
}

bool flag_parse_size(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	size_t *bytes = target;
	static const struct {
		const char *name;
		unsigned long long bytes;
	} units[] = {{"MB", 1000000}, {"GB", 1000000000}, {"MiB", 1 << 20}, {"GiB", 1 << 30}};
	size_t digits = strspn(value, "0123456789");
	unsigned long long count = 0;
	char number[16] = "";

	if (digits < sizeof(number))
		memcpy(number, value, digits);
	if (parse_count(number, 1 << 20, &count) && count > 0)
		for (size_t i = 0; i < sizeof(units) / sizeof(units[0]); i++)
			if (!strcmp(value + digits, units[i].name)) {
				*bytes = (size_t)(count * units[i].bytes);
				return true;
			}
	snprintf(complaint, COMPLAINT_MAX,
		 "a size must be a number from 1 to 1048576 followed by MB, GB, MiB or GiB, such "
		 "as 500MB");
	return false;
}

bool flag_parse_work_budget(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return check_budget_parse(value, target, complaint, COMPLAINT_MAX);
}

bool flag_parse_text(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)complaint;
	*(const char **)target = value;
	return true;
}

static_assert(sizeof(char[SETTING_ERROR_MAX]) == sizeof(char[COMPLAINT_MAX]),
	       "an option's handler can pass its buffer to setting_list_add()");

bool flag_parse_setting(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	return setting_list_add(target, value, complaint);
}

static_assert(sizeof(char[PLUGIN_WHY_MAX]) <= sizeof(char[COMPLAINT_MAX]),
	       "what is wrong with a plug-in can be told");

bool flag_parse_plugin(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target;
	return plugin_load(value, complaint);
}

bool flag_parse_own_code(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target, (void)value, (void)complaint;
	return own_code_is_required = true;
}

bool flag_parse_no_plugins(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target, (void)value, (void)complaint;
	named_code_allow(NAMED_CODE_NONE);
	return true;
}

static_assert((int)EXTERNAL_WHY_MAX <= (int)COMPLAINT_MAX, "an option's handler has room for it");

bool flag_parse_exec(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target;
	return external_select(value, complaint);
}

bool flag_parse_base(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	(void)target;
	return base_select(value, complaint);
}

unsigned jobs_here(void)
{
	cpu_set_t cores;
	int count = sched_getaffinity(0, sizeof(cores), &cores) == 0 ? CPU_COUNT(&cores) : JOBS_MAX;
	unsigned jobs = count > JOBS_MAX ? JOBS_MAX : (unsigned)count;
	unsigned quota = cpu_quota("/proc/self");

	return quota < jobs ? quota : jobs;
}

bool flag_parse_strategy(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct strategy *strategy = target;
	int length = snprintf(complaint, COMPLAINT_MAX,
			      "there is no strategy \"%.40s\"; accepted: mixed, guided", value);

	for (uint32_t i = 0; i < SCHEDULES; i++) {
		length += snprintf(complaint + length, COMPLAINT_MAX - (size_t)length, ", %s",
				   schedule_names[i]);
		if (strcmp(value, schedule_names[i]) != 0)
			continue;
		*strategy = (struct strategy){.schedule = i};
		return true;
	}
	*strategy = (struct strategy){.guided = !strcmp(value, "guided"),
				      .mixed = !strcmp(value, "mixed")};
	return strategy->guided || strategy->mixed;
}

void follow_strategy(struct scenario *scenario, const struct strategy *strategy)
{
	if (strategy->schedule || strategy->guided)
		scenario->strategy = *strategy;
	scenario->strategy.mixed &= strategy->mixed;
}

int watch_interrupts(void)
{
	if (interrupts_watch())
		return STATUS_GO_ON;
	complain_of("cannot install the interrupt handler: %s", strerror(errno));
	return STATUS_DEFECT;
}

bool flag_append(const char **list, unsigned *count, unsigned most, const char *value,
		 char complaint[COMPLAINT_MAX])
{
	if (*count == most) {
		snprintf(complaint, COMPLAINT_MAX,
			 "the option is repeated too often; accepted: at most %u times", most);
		return false;
	}
	list[(*count)++] = value;
	return true;
}
