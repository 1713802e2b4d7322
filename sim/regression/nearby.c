/*
 * See nearby.h. An edit mostly moves the events of the recorded run in time. Half of the nearby
 * runs therefore keep its random choices, and move the faults and operations to meet those events
 * again. The others have new choices, for edits that change the order of events.
 *
 * A nearby run has no new kind of fault, and no slower network relative to the protocol's timeout.
 */
#include "sim/regression/nearby.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/scenario/cost.h"

enum { DURATION_MIN = 1000000 };                 /* Of a valid scenario. */
enum { ONE = 1 << 20 };                          /* The factor 1. */
#define TIME_MAX (INT64_C(3600000) * 1000000000) /* The limit of a scenario's times. */

/* A monotone map of time: multiplies by `factor`, and adds `delta` from `pivot` on. */
struct warp {
	int64_t factor;
	nanoseconds pivot, delta;
};

static nanoseconds scaled(nanoseconds time, int64_t factor)
{
	int128_t product = ((int128_t)time * factor + ONE - 1) / ONE;

	return product < TIME_MAX ? (nanoseconds)product : TIME_MAX;
}

static nanoseconds warped(nanoseconds time, struct warp warp)
{
	if (time >= warp.pivot)
		time += warp.delta;
	else if (time > warp.pivot + warp.delta)
		time = warp.pivot + warp.delta;
	return scaled(time > 0 ? time : 0, warp.factor);
}

static nanoseconds positive(nanoseconds time)
{
	return time > 0 ? time : 1;
}

/* Returns false if the scenario has times that apply_warp() does not move. */
static bool has_listed_times(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (fault_has_random_timing(&scenario->faults[i]))
			return false;
	return !scenario->nemesis_count && !failures_enabled(&scenario->failures) &&
	       !scenario->workload.rate_point_count && !scenario->step_count;
}

static void apply_warp(struct scenario *scenario, struct warp warp)
{
	if (!has_listed_times(scenario))
		return;
	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct fault *fault = &scenario->faults[i];
		const nanoseconds start = warped(fault->at, warp);

		if (fault->lasts)
			fault->lasts = positive(warped(fault->at + fault->lasts, warp) - start);
		fault->at = start;
		fault->cue.wait = scaled(fault->cue.wait, warp.factor);
	}
	const nanoseconds after_heal = scenario->duration - scenario->heal;

	scenario->heal = warped(scenario->heal, warp);
	if (scenario->heal < DURATION_MIN)
		scenario->heal = DURATION_MIN;
	for (unsigned i = 0; i < scenario->workload.script_count; i++) {
		nanoseconds *at = &scenario->workload.script[i].at;

		*at = warped(*at, warp);
		scenario->heal = *at < scenario->heal ? scenario->heal : *at + 1;
	}
	scenario->duration = scenario->heal + after_heal;
	const nanoseconds starts = warped(scenario->workload.starts, warp);

	if (scenario->workload.starts)
		scenario->workload.starts = starts < scenario->heal ? starts : scenario->heal - 1;
	if (scenario->warmup >= scenario->heal)
		scenario->warmup = 0;
}

unsigned nearby_instants(const struct scenario *scenario)
{
	return 2 * scenario->fault_count + scenario->workload.script_count + 1;
}

void nearby_shift(struct scenario *scenario, unsigned instant, nanoseconds delta)
{
	const unsigned step = instant - 2 * scenario->fault_count;
	nanoseconds pivot = scenario->heal;

	assert(instant < nearby_instants(scenario));
	if (instant < 2 * scenario->fault_count) {
		const struct fault *fault = &scenario->faults[instant / 2];

		pivot = fault->at + (instant % 2 ? fault->lasts : 0);
	} else if (step < scenario->workload.script_count) {
		pivot = scenario->workload.script[step].at;
	} else if (delta > 0 && has_listed_times(scenario)) { /* A fault at the heal stays. */
		scenario->heal += delta;
		scenario->duration += delta;
		return;
	}
	apply_warp(scenario, (struct warp){ONE, pivot, delta});
}

/* ---- Sampling -------------------------------------------------------------------------------- */

/* Returns a value from -limit to limit. Each of `octaves` orders of magnitude is about as likely.
 */
static int64_t sample_offset(struct pcg32 *pcg, int64_t limit, unsigned octaves)
{
	limit >>= pcg32_below(pcg, octaves);
	return uniform_draw(-limit, limit, pcg);
}

/* Returns a factor from 1/2 to 2. */
static int64_t sample_factor(struct pcg32 *pcg)
{
	const int64_t offset = sample_offset(pcg, ONE, 5);

	return offset >= 0 ? ONE + offset : (int64_t)ONE * ONE / (ONE - offset);
}

static void scale_distribution(struct distribution *distribution, int64_t factor)
{
	distribution->a = scaled(distribution->a, factor);
	distribution->b = scaled(distribution->b, factor);
}

/* Scales the delays that the faults and overrides add. */
static void scale_disturbances(struct scenario *scenario, int64_t factor)
{
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_DELAY)
			scenario->faults[i].amount = scaled(scenario->faults[i].amount, factor);
	for (unsigned i = 0; i < scenario->override_count; i++) {
		struct override *override = &scenario->overrides[i];
		const enum choice_kind kind = choice_kind_at(override->address);

		if (kind == CHOICE_LATENCY || kind == CHOICE_TIMER || kind == CHOICE_SYNC)
			override->value = (uint64_t)scaled((nanoseconds) override->value, factor);
	}
}

/* If the protocol's timeout has changed, the same run can recur at another speed. */
static void follow_timeout(struct scenario *scenario, bool with_environment)
{
	const nanoseconds was = scenario->regression.timeout, is = scenario_patience(scenario);

	if (!was || is / 1024 > was || was / 1024 > is)
		return;
	const int64_t factor = (int64_t)((int128_t)is * ONE / was);

	apply_warp(scenario, (struct warp){.factor = factor});
	scale_disturbances(scenario, factor);
	if (!with_environment && factor > ONE)
		return;
	scale_distribution(&scenario->link.latency, factor);
	scale_distribution(&scenario->link.held_back, factor);
	scale_distribution(&scenario->disk.sync, factor);
	scale_distribution(&scenario->service, factor);
	scale_distribution(&scenario->transport.send, factor);
	scenario->workload.interval = scaled(scenario->workload.interval, factor);
}

static void vary_times(struct scenario *scenario, struct pcg32 *pcg)
{
	const nanoseconds timeout = scenario_patience(scenario);

	if (pcg32_below(pcg, 2))
		apply_warp(scenario, (struct warp){.factor = sample_factor(pcg)});
	for (unsigned shifts = pcg32_below(pcg, 4); shifts > 0; shifts--) {
		const unsigned instant = pcg32_below(pcg, nearby_instants(scenario));

		nearby_shift(scenario, instant, sample_offset(pcg, 2 * timeout, 9));
	}
	/* An extra write or message changes the ordinal of the event that an override means. */
	const int shift = pcg32_below(pcg, 2) ? 0 : (int)pcg32_below(pcg, 5) - 2;

	for (unsigned i = 0; i < scenario->override_count; i++) {
		address_t *address = &scenario->overrides[i].address;

		if ((int64_t)(uint32_t)*address + shift > 0 && pcg32_below(pcg, 2))
			*address += (address_t)shift;
	}
	/* A rebuild can renumber the sites of a function, so try its other sites and later hits. */
	for (unsigned i = 0; i < scenario->fault_count; i++) {
		struct cue *cue = &scenario->faults[i].cue;

		if (cue->trigger.kind != TRIGGER_SITE || pcg32_below(pcg, 2))
			continue;
		cue->trigger.pattern[strcspn(cue->trigger.pattern, "@")] = '\0';
		cue->nth += pcg32_below(pcg, 16);
		nearby_shift(scenario, nearby_instants(scenario) - 1, timeout);
	}
}

/* A listed operation may have to meet a short window, such as the first moments of a leader. Busy
 * clients meet it wherever it is. */
static void use_random_load(struct scenario *scenario)
{
	enum { OPERATIONS = 200 };
	struct workload_setup *workload = &scenario->workload;

	nearby_shift(scenario, nearby_instants(scenario) - 1, scenario_patience(scenario));
	free(workload->script);
	workload->script = NULL;
	workload->script_count = 0;
	workload->think = (struct distribution){
		.kind = EXPONENTIAL,
		.a = positive(scenario->heal / OPERATIONS * workload->clients)};
}

static void *copy_of(const void *items, size_t count, size_t size)
{
	return count ? memcpy(array_new(count, size), items, count * size) : NULL;
}

struct scenario *nearby_new(const struct scenario *recorded, uint64_t seed)
{
	const uint64_t nth = (seed - recorded->first_seed) & INT64_MAX;

	if (!recorded->regression.nearby_runs || !nth || recorded->sampling)
		return NULL;
	struct scenario *nearby = copy_of(recorded, 1, sizeof(*recorded));
	struct workload_setup *workload = &nearby->workload;
	struct pcg32 pcg = choice_pcg(&(struct choices){.seed = seed},
				      choice_address(CHOICE_WORLD, 3, 0, 0, 0));
	/* A server takes its random numbers from one stream, so few edits leave them as they were.
	 */
	const unsigned period = NEARBY_FRESH_STEP * (recorded->server ? 4 : 1);

	nearby->faults = copy_of(nearby->faults, nearby->fault_count, sizeof(struct fault));
	nearby->overrides = copy_of(nearby->overrides, nearby->override_count,
				    sizeof(struct override));
	workload->script = copy_of(workload->script, workload->script_count,
				   sizeof(struct script_step));
	if (nth % period != 1 || !has_listed_times(recorded))
		nearby->first_seed = nearby->last_seed = seed;
	follow_timeout(nearby, pcg32_below(&pcg, 2));
	vary_times(nearby, &pcg);
	if (nearby->first_seed == seed && workload->script_count && !pcg32_below(&pcg, 4))
		use_random_load(nearby);
	return nearby;
}

void nearby_free(struct scenario *nearby)
{
	if (!nearby)
		return;
	free(nearby->faults);
	free(nearby->overrides);
	free(nearby->workload.script);
	free(nearby);
}

/* In in-process mode, a program takes about a quarter of its declared time. */
uint64_t nearby_budget(const struct scenario *scenario)
{
	enum { PLUGIN_MS = 5000, PROGRAM_MS = 4 * PLUGIN_MS, SERVER_MS = 120000 };
	const struct cluster_cost cost = cluster_cost_of(scenario);

	return cost.boot || cost.idle ? SERVER_MS : cost.slow ? PROGRAM_MS : PLUGIN_MS;
}
