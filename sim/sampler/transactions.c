/*
 * Samples the transactions of a server: their length, their keys and the pauses between statements.
 *
 * An anomaly of isolation needs several transactions that overlap on a few keys, often on new rows.
 * A *contended* run therefore has a closed loop whose clients spend their time within transactions.
 * Its delays are short and its faults come late, because a client that waits for a timeout is idle.
 */
#include <string.h>

#include "sim/sampler/internal.h"
#include "sim/scenario/maelstrom.h"

enum { MIX_PERCENT = 100 }; /* One percent in the units of workload_setup.weight. */

static bool is_generated(const struct scenario *scenario)
{
	return scenario->traits.statements && scenario->workload.clients &&
	       !scenario->workload.script_count;
}

/* In a cluster, more bugs need faults. */
bool transactions_sample_contention(struct sample *sample)
{
	const struct workload_setup *workload = &sample->scenario.workload;

	return is_generated(&sample->scenario) && workload->arrival == ARRIVAL_CLOSED &&
	       sample_is_free(sample, &workload->think) &&
	       sample_chance(sample, scenario_nodes(&sample->scenario) == 1 ? 50 : 25);
}

/* A contended run costs from one to six CPU seconds, because anomalies are rare events. */
int64_t transactions_sample_budget(struct sample *sample)
{
	assert(sample->contended);
	if (!sample_names_endpoints(sample))
		SAMPLE_SET(sample, workload.clients, (unsigned)sample_log(sample, 3, 12));
	return sample_log(sample, SECOND, 6 * SECOND) / sample->cost.event + 1;
}

static void sample_read_share(struct sample *sample)
{
	uint32_t *weight = sample->scenario.workload.weight;
	const struct app *app = asked_group(&sample->scenario)->app;
	const char *mix = scenario_workload(&sample->scenario)->mix;
	uint32_t reads = (uint32_t)(sample_chance(sample, 80) ? sample_uniform(sample, 35, 65)
							      : sample_uniform(sample, 10, 90));

	if (!sample_is_free(sample, weight))
		return;
	/* The workload's own mix has one read and one write. */
	for (unsigned i = 0; i < operation_count(app); i++)
		weight[i] = !strstr(mix, app->operations[i].name) ? 0
			    : app->operations[i].reads            ? reads * MIX_PERCENT
								  : (100 - reads) * MIX_PERCENT;
}

static void sample_generator(struct sample *sample)
{
	bool is_short = sample_chance(sample, 85), has_few_keys = sample_chance(sample, 80);
	bool has_new_rows = sample_chance(sample, 60);

	SAMPLE_SET(sample, workload.parts,
		   (unsigned)(is_short ? sample_uniform(sample, 2, 4)
				       : sample_log(sample, 5, PARTS_MAX)));
	SAMPLE_SET(sample, workload.keys,
		   (unsigned)(has_few_keys ? sample_log(sample, 2, 5) : sample_log(sample, 6, 30)));
	SAMPLE_SET(sample, workload.writes_per_key,
		   (uint32_t)(has_new_rows ? sample_uniform(sample, 2, 4)
					   : sample_log(sample, 5, 64)));
	SAMPLE_SET(sample, workload.repeats_keys, sample_chance(sample, 50));
	sample_read_share(sample);
}

/* The pauses of a transaction add up to `total` on average, and are far below the timeout. */
static void sample_pauses(struct sample *sample, nanoseconds total)
{
	static const int64_t percents[] = {15, 30, 50, 100};
	const struct workload_setup *workload = &sample->scenario.workload;
	int64_t percent = percents[SAMPLE_PICK(sample, 3, 4, 2, 1)];
	int64_t statements = (workload->parts + 3) / 2; /* The mean, with the commit. */
	nanoseconds longest = sample_clamp(2 * total * 100 / percent / statements, MICROSECOND,
					   workload->timeout / 8 / (workload->parts + 1));

	SAMPLE_SET(sample, workload.pause,
		   ((struct distribution){.kind = UNIFORM, .b = sample_round(longest)}));
	SAMPLE_SET(sample, workload.pause_probability,
		   (PROBABILITY_ONE * (probability_t)percent + 50) / 100);
}

static void sample_closed_loop(struct sample *sample, int64_t budget)
{
	const struct scenario *scenario = &sample->scenario;
	const struct workload_setup *workload = &scenario->workload;
	int64_t count = budget / (3 * (int64_t)scenario_nodes(scenario) + 2) + 1;
	nanoseconds span = sample_clamp(scenario->heal - workload->starts, 1, HOUR);
	nanoseconds cycle = sample_clamp(span * workload->clients / count, MICROSECOND, HOUR);

	sample_pauses(sample, cycle);
	SAMPLE_SET(sample, workload.think,
		   ((struct distribution){.kind = UNIFORM, .b = sample_round(cycle / 4)}));
	/* Aborts are faster than commits, and the pauses may be fixed. */
	SAMPLE_SET(sample, workload.operations, (uint64_t)sample_round(2 * count));
	sample->interval = (cycle + sample->round / 2) / workload->clients + 1;
}

void transactions_sample(struct sample *sample, int64_t budget)
{
	if (!is_generated(&sample->scenario))
		return;
	sample_generator(sample);
	if (sample->contended)
		sample_closed_loop(sample, budget);
	else if (sample_chance(sample, 75))
		sample_pauses(sample,
			      sample_log(sample, sample->interval / 8, 4 * sample->interval));
}

void transactions_delay_faults(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	nanoseconds start = sample_round(scenario->heal - scenario->heal / 4);

	assert(sample->contended);
	for (unsigned i = 0; i < scenario->nemesis_count; i++) {
		struct nemesis *nemesis = &scenario->nemeses[i];

		nemesis->between[0] = start;
		nemesis->between[1] = scenario->heal;
		nemesis->every.a = sample_round(sample_clamp((scenario->heal - start) / 2,
							     2 * MILLISECOND, nemesis->every.a));
	}
}
