/*
 * Samples a protocol's options from its option table alone.
 *
 * Counts favour small values, because a short run reaches only a small limit. Durations mostly stay
 * near their defaults, because a protocol's timeouts are meant to work together.
 */
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/nodes/per_node.h"
#include "sim/world/guard/guard.h"

enum { SMALL_COUNT = 8, LARGE_DEFAULT = 256 };

static int64_t sample_count(struct sample *sample, const struct option *option, int64_t usual)
{
	enum { USUAL, SMALL, NEAR, ANY, LEAST, MOST };
	int64_t least = option->min, most = option->max;
	int64_t near = usual > 0 && usual < INT64_MAX / 4 ? 4 * usual : 200;
	unsigned choice = SAMPLE_PICK(sample, [USUAL] = 32, [SMALL] = 30, [NEAR] = 28, [LEAST] = 4,
				      [ANY] = 8 * sample->harsh, [MOST] = 4 * sample->harsh);

	sample->overloaded |= choice == ANY || choice == MOST;
	/* A huge table or window can cost seconds without causing any events. */
	if (!sample_chance(sample, 3) && near < most / 4)
		most = 4 * near;
	switch (choice) {
	case SMALL: return sample_log(sample, least, SMALL_COUNT);
	case NEAR: return sample_log(sample, least > 2 ? least : 2, near < most ? near : most);
	case ANY: return sample_log(sample, least, most);
	case LEAST: return least;
	case MOST: return most;
	default: return usual;
	}
}

/* Any count may be the distance between snapshots, and a change takes only a few entries. This uses
 * a stream of its own, so that the options that enable changes keep their values. */
static int64_t reduce_count(const struct sample *sample, const struct option *option, int64_t value)
{
	struct pcg32 pcg = sample->pcg;

	pcg = choice_pcg(&(struct choices){.seed = pcg32_next64(&pcg)}, 0);
	const int64_t small = uniform_draw(SMALL_COUNT / 2, SMALL_COUNT * 3 / 2, &pcg);

	return option->min <= small && small < value && pcg32_below(&pcg, 100) < 70 ? small : value;
}

/* `usual` is 0 for a feature that is off by default. */
static nanoseconds sample_duration(struct sample *sample, const struct option *option,
				   nanoseconds usual, nanoseconds patience)
{
	enum { USUAL, NEAR, FAR, LEAST };
	unsigned choice = SAMPLE_PICK(sample, [USUAL] = 50, [NEAR] = 42, [FAR] = 18 * sample->harsh,
				      [LEAST] = 2 * sample->harsh);
	nanoseconds centre = sample_clamp(usual ? usual : patience, 1, HOUR);
	const nanoseconds near[] = {usual ? centre * 2 / 3 : centre / 2, centre * (usual ? 2 : 6)};

	if (choice == USUAL || (choice == LEAST && !option->min))
		return choice == USUAL ? usual : 0;
	if (choice == NEAR)
		return sample_log(sample, near[0], near[1]);
	nanoseconds value = choice == FAR ? sample_log(sample, centre / 20, centre * 20)
					  : option->min;

	sample->mistuned |= value < near[0] || value > near[1];
	return value;
}

/* Moves a range as a whole. Some ranges also get another width, such as a very narrow one. */
static void sample_range(struct sample *sample, const struct option *option, int64_t range[2],
			 nanoseconds patience)
{
	int64_t width = range[0] ? (int64_t)((uint128_t)(range[1] - range[0]) * 1000 /
					     (uint64_t)range[0])
				 : 1000; /* In thousandths of the lower bound. */
	int64_t least = sample_duration(sample, option, range[0], patience / 2);
	int64_t usual_width = width;

	/* With a narrow range, a fixed delay could split every vote. */
	if (sample_chance(sample, sample->harsh ? 50 : 18) &&
	    !(sample->is_retry && sample->fixed.delay))
		width = sample_log(sample, 30, 2000);
	else if (least == range[0])
		return;
	range[0] = least;
	range[1] = least + sample_round(least / 1000 * sample_clamp(width, 0, 100000));
	if (width < usual_width && (!sample->jitter || range[1] - least < sample->jitter))
		sample->jitter = range[1] - least + 1;
}

void sample_note_smallest(struct option_counts *counts, int64_t value)
{
	if (value < counts->smallest[0]) {
		counts->smallest[1] = counts->smallest[0];
		counts->smallest[0] = value;
	} else if (value < counts->smallest[1]) {
		counts->smallest[1] = value;
	}
}

static void note_count(struct option_counts *counts, int64_t value, int64_t usual)
{
	if (value <= 0)
		return;
	if (usual > 0 && value / usual >= counts->growth)
		counts->growth = value / usual + (value % usual != 0);
	if (usual >= LARGE_DEFAULT && (!counts->capacity || value < counts->capacity))
		counts->capacity = value;
	sample_note_smallest(counts, value);
}

void sample_fit_range(const struct option *option, int64_t range[2])
{
	assert(option->kind == OPT_RANGE);
	if (range[1] <= option->max)
		return;
	range[0] = (int64_t)((uint128_t)range[0] * (uint64_t)option->max / (uint64_t)range[1]);
	range[1] = option->max;
}

static void sample_option(struct sample *sample, const struct option *option, char *place,
			  nanoseconds patience)
{
	size_t size = (option->kind == OPT_RANGE ? 2 : 1) * sizeof(int64_t);
	int64_t value[2] = {0}, choices = 0;

	if (option->kind == OPT_FLAG) {
		*place = (char)sample_chance(sample, 50);
		return;
	}
	memcpy(value, place, size);
	int64_t usual = value[0];

	if (option->kind == OPT_CHOICE) {
		while (option->choices[choices])
			choices++;
		value[0] = sample_uniform(sample, 0, choices - 1);
	} else if (option->kind == OPT_COUNT) {
		value[0] = sample_count(sample, option, usual);
		if (sample->plan->small_counts)
			value[0] = reduce_count(sample, option, value[0]);
		note_count(&sample->counts, value[0], usual);
	} else if (option->kind == OPT_DURATION) {
		value[0] = sample_duration(sample, option, usual, patience);
	} else {
		sample_range(sample, option, value, patience);
		sample_fit_range(option, value);
	}
	for (unsigned i = 0; i < 2 && option->kind != OPT_CHOICE; i++)
		value[i] = sample_clamp(value[i], option->min, option->max);
	memcpy(place, value, size);
}

int64_t sample_option_default(const struct option *option)
{
	struct key key = key_of_option(option);
	int64_t usual[2] = {0};

	key.offset = 0;
	value_read(&key, option->fallback, usual);
	return usual[0];
}

/* A count that the user has fixed affects the estimates of the later stages too. */
static void note_fixed_count(struct sample *sample, const struct option *option, const char *place)
{
	int64_t value;

	memcpy(&value, place, sizeof(value));
	note_count(&sample->counts, value, sample_option_default(option));
}

/* Likewise for the counts and the ranges that single nodes have. */
static void note_node_options(struct sample *sample, const struct node_settings *settings)
{
	const struct option *options = sample->scenario.groups[settings->group].protocol->options;

	for (unsigned i = 0; options[i].name; i++) {
		const char *place = (const char *)settings->options + options[i].offset;
		int64_t range[2];

		if (settings->option_given[i] && options[i].kind == OPT_COUNT)
			note_fixed_count(sample, &options[i], place);
		if (!settings->option_given[i] || options[i].kind != OPT_RANGE)
			continue;
		memcpy(range, place, sizeof(range));
		if (range[1] > range[0] &&
		    (!sample->jitter || range[1] - range[0] < sample->jitter))
			sample->jitter = range[1] - range[0];
	}
}

void sample_options(struct sample *sample, unsigned group)
{
	const struct cluster_group *of = &sample->scenario.groups[group];
	const struct option *options = of->protocol->options;

	for (unsigned i = 0; options && options[i].name; i++) {
		char *place = (char *)of->options + options[i].offset;

		if (sample_option_is_free(sample, group, i))
			sample_option(sample, &options[i], place, of->patience);
		else if (options[i].kind == OPT_COUNT)
			note_fixed_count(sample, &options[i], place);
	}
	for (unsigned i = 0; i < sample->scenario.per_node_count; i++) {
		const struct node_settings *settings = &sample->scenario.per_node[i];

		if (settings->group == group && settings->options)
			note_node_options(sample, settings);
	}
}

struct drift_query {
	const struct protocol *protocol; /* It has the function `unsound`. */
	void *options;                   /* A copy of the group's options. */
	int64_t drift_ppm;               /* The largest drift of a clock, in either direction. */
	bool unsound;                    /* The result. */
};

/* Stretches each period in turn, as a slow clock does for a node with a fast one. */
static void ask_with_drift(void *context)
{
	enum { MILLION = 1000000 };
	struct drift_query *query = context;

	for (const struct option *option = query->protocol->options; option->name; option++) {
		if (option->kind != OPT_DURATION)
			continue;
		nanoseconds *period = (void *)((char *)query->options + option->offset);
		const nanoseconds nominal = *period;

		*period += (nanoseconds)((uint128_t)nominal * 2 * (uint64_t)query->drift_ppm /
					 (uint64_t)(MILLION - query->drift_ppm));
		*period = sample_clamp(*period, nominal, option->max);
		query->unsound |= query->protocol->unsound(query->options) != NULL;
		*period = nominal;
	}
}

bool sample_drift_is_unsound(const struct sample *sample, unsigned group)
{
	const struct cluster_group *of = &sample->scenario.groups[group];
	const struct protocol *protocol = of->protocol;
	char how[GUARD_HOW_MAX];

	if (!sample->scenario.drift_ppm || !protocol->unsound || !protocol->options ||
	    of->unsound[0] || of->nodes < 2)
		return false;
	struct drift_query query = {.protocol = protocol,
				    .options = array_new(1, protocol->options_size),
				    .drift_ppm = sample->scenario.drift_ppm};

	memcpy(query.options, of->options, protocol->options_size);
	const bool returned = guard_call(ask_with_drift, &query, how);

	free(query.options);
	return returned && query.unsound;
}
