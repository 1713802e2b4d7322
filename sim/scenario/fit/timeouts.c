/* See timeouts.h. */
#include "sim/scenario/fit/timeouts.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/compare.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/workload/clients.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/world/groups/declarations.h"

/* A participant waits for two rounds after its vote, and the third is a margin. */
enum { ROUNDS_PER_TIMEOUT = 3, ROUNDS_PER_DEADLINE = 20 };

/* Returns the number of durations in the option's value, from 0 to 2, and stores them. */
static unsigned option_durations(const struct cluster_group *group, const struct option *option,
				 nanoseconds values[2])
{
	const unsigned count = option->kind == OPT_RANGE ? 2 : option->kind == OPT_DURATION;

	values[0] = values[1] = 0;
	if (count)
		memcpy(values, (const char *)group->options + option->offset,
		       count * sizeof(*values));
	return count;
}

static void write_durations(const nanoseconds *values, unsigned count, struct text *out)
{
	for (unsigned i = 0; i < count; i++) {
		text_add(out, "%s", i ? ".." : "");
		write_duration(values[i], out);
	}
}

/* A timeout that detects failures is usually randomized, so it is the lower end of a range. */
nanoseconds timeouts_shortest(const struct cluster_group *group)
{
	const nanoseconds declared =
		declarations_resolve(group->protocol, group_options(group)).shortest_timeout;
	nanoseconds shortest = group->patience / 2, values[2];

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++)
		if (option_durations(group, option, values) == 2 && values[0] > 0)
			shortest = lesser(shortest, values[0]);
	return declared > 0 ? declared : shortest;
}

/* A write may wait for the fsync in progress, and then for its own. */
static nanoseconds slowest_round(const struct scenario *scenario)
{
	return greater(scenario_node_round_trip(scenario),
		       2 * distribution_p99(&scenario->disk.sync));
}

/* Rounds down to three significant digits. */
static nanoseconds readable(nanoseconds duration)
{
	nanoseconds unit = 1;

	while (duration / unit >= 1000)
		unit *= 10;
	return duration - duration % unit;
}

nanoseconds timeouts_adequate(const struct scenario *scenario)
{
	return readable(ROUNDS_PER_TIMEOUT * slowest_round(scenario));
}

nanoseconds timeouts_adequate_deadline(const struct scenario *scenario)
{
	const nanoseconds round = greater(slowest_round(scenario),
					  scenario_client_round_trip(scenario));

	return lesser(readable(ROUNDS_PER_DEADLINE * round),
		      key_named(IN_WORKLOAD, "timeout")->max);
}

void timeouts_scale(const struct cluster_group *group, nanoseconds shortest, struct node *options)
{
	const nanoseconds before = timeouts_shortest(group);

	assert(before > 0 && shortest > 0 && options->kind == NODE_MAP);
	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		nanoseconds values[2];
		const unsigned count = option_durations(group, option, values);
		struct text text = {0};

		if (!count || tree_find(options, option->name))
			continue;
		for (unsigned i = 0; i < count; i++) {
			const uint128_t scaled = (uint128_t)values[i] * (uint128_t)shortest /
						 (uint128_t)before;

			values[i] = scaled >= (uint128_t)option->max
					    ? option->max
					    : greater(readable((nanoseconds)scaled), values[i]);
		}
		write_durations(values, count, &text);
		tree_put(options, option->name, &(struct node){NODE_TEXT, .text = text.bytes});
		free(text.bytes);
	}
}

void timeouts_describe(const struct cluster_group *group, struct text *out)
{
	const char *separator = "";

	for (const struct option *option = group->protocol->options; option && option->name;
	     option++) {
		nanoseconds values[2];
		const unsigned count = option_durations(group, option, values);

		if (!values[0] && !values[1])
			continue;
		text_add(out, "%s%s ", separator, option->name);
		write_durations(values, count, out);
		separator = ", ";
	}
}
