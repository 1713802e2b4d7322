/* See measures.h. */
#include "sim/scenario/workload/measures.h"

#include <assert.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>

#include "sim/scenario/scan.h"

const char *const period_names[NAMED_PERIODS] = {"before", "during", "after"};

bool period_parse(const char *text, struct period *period)
{
	char first[PERIOD_KEY_SIZE];

	*period = (struct period){.kind = PERIOD_WHOLE};
	if (!text || !*text)
		return true;
	for (period->kind = PERIOD_BEFORE; period->kind < PERIOD_TIMES; period->kind++)
		if (!strcmp(text, period_names[period->kind]))
			return true;
	const char *dots = strstr(text, "..");

	if (!dots || strlen(text) >= sizeof(first))
		return false;
	snprintf(first, sizeof(first), "%.*s", (int)(dots - text), text);
	return !read_duration(first, &period->from) && !read_duration(dots + 2, &period->to) &&
	       period->from < period->to;
}

const char *period_key(struct period period, char key[PERIOD_KEY_SIZE])
{
	assert(period.kind != PERIOD_WHOLE);
	if (period.kind < PERIOD_TIMES)
		return period_names[period.kind];
	snprintf(key, PERIOD_KEY_SIZE, "%" PRId64 "..%" PRId64, period.from, period.to);
	return key;
}

bool period_list_add(struct period_list *periods, struct period period)
{
	if (period.kind != PERIOD_TIMES)
		return true;
	for (unsigned i = 0; i < periods->count; i++)
		if (periods->list[i].from == period.from && periods->list[i].to == period.to)
			return true;
	if (periods->count == PERIODS_MAX)
		return false;
	periods->list[periods->count++] = period;
	return true;
}

/* Returns the millionths of a percentile's name, or 0. The point after 99 is optional. */
static unsigned percentile_named(const char *name)
{
	unsigned millionths = 0;

	if (!strcmp(name, "latency_max"))
		return PERCENTILE_MAX;
	if (fnmatch("latency_p@(?([1-9])[0-9]?(.+([0-9]))|99+([0-9]))", name, FNM_EXTMATCH) != 0)
		return 0;
	const char *digit = name + strlen("latency_p");
	unsigned weight = PERCENTILE_MAX / (strcspn(digit, ".") == 1 ? 100U : 10U);

	for (; *digit && weight; digit++)
		if (*digit != '.') {
			millionths += weight * (unsigned)(*digit - '0');
			weight /= 10;
		}
	return *digit ? 0 : millionths;
}

static const char *row_name(unsigned row)
{
	if (row >= BREAKDOWN_MESSAGES)
		return row == BREAKDOWN_MESSAGES ? "messages" : "fsyncs";
	return row ? path_part_names[row - 1] : "latency";
}

struct latency_metric latency_metric_named(const char *name)
{
	const size_t prefix = strlen("path_");
	const bool path = !strncmp(name, "path_", prefix), tail = !strncmp(name, "tail_", prefix);

	for (unsigned row = 0; (path || tail) && row < BREAKDOWN_ROWS; row++)
		if (!strcmp(name + prefix, row_name(row)))
			return (struct latency_metric){path ? LATENCY_PATH : LATENCY_TAIL,
						       .row = row};
	if (!strcmp(name, "latency_mean"))
		return (struct latency_metric){.kind = LATENCY_MEAN};
	const unsigned millionths = percentile_named(name);

	return (struct latency_metric){millionths ? LATENCY_PERCENTILE : LATENCY_NONE,
				       .millionths = millionths};
}
