/* See limit.h. */
#include "sim/scenario/metrics/limit.h"

#include <math.h>
#include <string.h>

#include "sim/scenario/metrics/stored_names.h"
#include "sim/scenario/scan.h"
#include "sim/scenario/workload/measures.h"

static const struct limit metrics[] = {
#define METRIC(id, name, member, type, quantity, title, censored_by, ...)                          \
	{name, censored_by, LIMIT_##quantity, -INFINITY, INFINITY},
#include "sim/scenario/metrics/table.h"
};

enum { METRICS = sizeof(metrics) / sizeof(metrics[0]), DECIMALS = 9 };

static const struct {
	const char *suffix, *example;
	double size;
} units[] = {[LIMIT_NUMBER] = {"", "2.5", 1},
	     [LIMIT_DURATION] = {NULL, "500ms", 1},
	     [LIMIT_RATE] = {"/s", "90/s", 1},
	     [LIMIT_FRACTION] = {"%", "1%", 0.01}};

static const struct limit *find_metric(const char *name)
{
	for (const struct limit *metric = metrics; metric < metrics + METRICS; metric++)
		if (!strcmp(metric->metric, current_metric_name(name)))
			return metric;
	return NULL;
}

/* Leaves `*bound` unchanged if the text is empty. Returns false if it is invalid. */
static bool read_bound(const char *text, enum limit_unit unit, double *bound)
{
	nanoseconds time = 0;
	uint128_t scaled = 0;

	if (!*text)
		return true;
	if (unit == LIMIT_DURATION) {
		const bool valid = !read_duration(text, &time);

		*bound = (double)time;
		return valid && time >= 0;
	}
	const char *rest = scan_decimal(text, DECIMALS, &scaled);

	*bound = (double)scaled / (pow(10, DECIMALS) / units[unit].size);
	return rest && !strcmp(rest, units[unit].suffix) && (unit != LIMIT_FRACTION || *bound <= 1);
}

/* Returns the expectation that limits this metric instead, or NULL. */
static const char *own_expectation(const char *metric)
{
	const struct latency_metric latency = latency_metric_named(metric);

	if (latency.kind != LATENCY_NONE && latency.row < BREAKDOWN_MESSAGES)
		return "latency: {metric: latency_p99, max: 100ms}";
	return !strcmp(metric, "availability") ? "availability: {min: 99%}" : NULL;
}

void limit_check(struct reading *reading, const struct node *place,
		 const struct expectation *expect)
{
	const struct limit *known = find_metric(expect->metric);
	const char *own = own_expectation(current_metric_name(expect->metric)), *names[METRICS];
	struct limit limit = known ? *known : metrics[0];
	char shown[QUOTE_MAX], mean[MEAN_MAX];

	for (unsigned i = 0; i < METRICS; i++)
		names[i] = metrics[i].metric;
	if (own)
		refuse(reading, place, "limit: %s has its own expectation; accepted: `%s`",
		       expect->metric, own);
	else if (!known)
		refuse(reading, place,
		       "limit: \"%s\" is not a known metric; accepted: a built-in one, such as "
		       "outage, refusals, in_doubt_longest or throughput%s",
		       quote(expect->metric, shown), meant(expect->metric, names, METRICS, mean));
	else if ((!*expect->least_text && !*expect->most_text) ||
		 !read_bound(expect->least_text, limit.unit, &limit.least) ||
		 !read_bound(expect->most_text, limit.unit, &limit.most) ||
		 limit.least > limit.most)
		refuse(reading, place,
		       "limit: invalid bounds of %s; accepted: max, a lower min, or both, each "
		       "with a value such as %s",
		       limit.metric, units[limit.unit].example);
}

struct limit limit_of(const struct expectation *expect)
{
	const struct limit *known = find_metric(expect->metric);

	assert(known);
	struct limit limit = *known;

	read_bound(expect->least_text, limit.unit, &limit.least);
	read_bound(expect->most_text, limit.unit, &limit.most);
	return limit;
}
