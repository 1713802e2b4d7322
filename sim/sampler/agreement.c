/*
 * Makes the sampled keys agree with the fixed ones, and decides whether a sample has succeeded.
 *
 * Without fixed keys, the sampler derives the delays, the load and the clients' timeouts from the
 * protocol's timeouts. A fixed key reverses one of these steps. No function here uses the random
 * stream, or changes a sample in which the user has fixed no time or speed.
 */
#include <string.h>

#include "sim/base/compare.h"
#include "sim/sampler/internal.h"
#include "sim/world/network/cost.h"

enum {
	UNSCALED = 1 << 20, /* A scale is a factor in these units. */
	/* The sampler's own durations are within this factor of their defaults. */
	SPREAD_MOST = 20,
	ROUNDS_PER_OPERATION = 4,
	RETRIES_LEAST = 8, /* A client's timeout must allow this many backoffs. */
};

/* ---- The fixed delays and costs -------------------------------------------------------------- */

static nanoseconds transfer_time(const struct scenario *scenario, uint64_t bandwidth)
{
	return bandwidth ? cost_transfer_time(scenario->value_size + HEADER_BYTES, bandwidth) : 0;
}

static void note_link(struct sample *sample, const struct link_setup *link, bool has_latency)
{
	struct fixed_times *fixed = &sample->fixed;

	if (has_latency)
		fixed->delay = greater(fixed->delay,
				       link->distance + distribution_p99(&link->latency));
	fixed->link_cost = greater(fixed->link_cost,
				   transfer_time(&sample->scenario, link->bandwidth));
}

void agreement_measure(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct regions *regions = &scenario->regions;
	struct fixed_times *fixed = &sample->fixed;

	if (!sample_has_user_keys(sample))
		return;
	note_link(sample, &scenario->link, sample_user_fixes(sample, &scenario->link.latency));
	for (size_t i = 0; i < scenario->link_count; i++)
		note_link(sample, &scenario->links[i].link, true);
	for (unsigned i = 0; i < regions->count * regions->count; i++) {
		const unsigned from = i / regions->count, to = i % regions->count;
		const struct link_setup link = {
			.latency = regions->jitter,
			.distance = regions->rtt[from][to] / 2,
			.bandwidth = (uint64_t)greater(regions->bandwidth[from][to], 0)};

		note_link(sample, &link, true);
	}
	const bool has_sync = sample_user_fixes(sample, &scenario->disk.sync) ||
			      scenario->per_node_count;
	const nanoseconds sync = has_sync ? sample_slowest_sync(scenario) : 0;

	fixed->round = 2 * (fixed->delay + sync);
	fixed->delay = greater(fixed->delay, sync);
	fixed->cost = greater(fixed->link_cost, sample_slowest_node(scenario));
}

/* Returns the time for which one operation occupies the slowest node or link. */
static nanoseconds operation_cost(const struct sample *sample)
{
	return lesser(sample->fixed.cost, HOUR) * (2 * scenario_nodes(&sample->scenario) + 2);
}

nanoseconds agreement_interval(const struct sample *sample, nanoseconds interval)
{
	enum { OPERATIONS_LEAST = 8, IDLE_FACTOR = 8 };
	const nanoseconds suitable = lesser(IDLE_FACTOR * operation_cost(sample),
					    sample->scenario.heal / OPERATIONS_LEAST);

	return sample->harsh ? interval : greater(interval, suitable);
}

nanoseconds agreement_timeout(const struct sample *sample, nanoseconds timeout)
{
	const struct workload_setup *workload = &sample->scenario.workload;

	if (sample_user_fixes(sample, &workload->backoff))
		timeout = greater(timeout,
				  2 * RETRIES_LEAST * distribution_p99(&workload->backoff));
	return greater(timeout, ROUNDS_PER_OPERATION * operation_cost(sample));
}

nanoseconds agreement_longest_round(const struct sample *sample)
{
	const nanoseconds *timeout = &sample->scenario.workload.timeout;

	return sample_user_fixes(sample, timeout) ? *timeout / ROUNDS_PER_OPERATION : HOUR;
}

/* ---- The scale of the protocol's timeouts ---------------------------------------------------- */

static int64_t scaled(int64_t value, int64_t numerator, int64_t denominator)
{
	assert(value >= 0);
	assert(denominator > 0);
	const uint128_t result = (uint128_t)value * (uint64_t)numerator / (uint64_t)denominator;

	return result < DURATION_MAX ? (int64_t)result : DURATION_MAX;
}

/* The least and the greatest ratio of a duration to its default. Both are 0 if there is none. */
struct ratios {
	int64_t least, most;
	unsigned count;
};

/* Covers the options that the user has fixed. A value or a default of 0 disables a feature, and so
 * has no ratio. */
static struct ratios duration_ratios(const struct sample *sample, bool with_free)
{
	struct ratios ratios = {0};

	for (unsigned g = 0; g < sample->scenario.group_count; g++) {
		const struct cluster_group *group = &sample->scenario.groups[g];
		const struct option *options = group->protocol->options;

		for (unsigned i = 0; options && options[i].name; i++) {
			if ((options[i].kind != OPT_DURATION && options[i].kind != OPT_RANGE) ||
			    !(sample_user_fixes_option(sample, g, i) ||
			      (with_free && sample_option_is_free(sample, g, i))))
				continue;
			const nanoseconds usual = sample_option_default(&options[i]);
			nanoseconds value;

			memcpy(&value, (char *)group->options + options[i].offset, sizeof(value));
			if (!value || !usual)
				continue;
			const int64_t ratio = greater(scaled(value, UNSCALED, usual), 1);

			ratios.least = ratios.least ? lesser(ratios.least, ratio) : ratio;
			ratios.count++;
			ratios.most = greater(ratios.most, ratio);
		}
	}
	return ratios;
}

static void scale_free_durations(struct sample *sample, unsigned index, int64_t scale)
{
	struct cluster_group *group = &sample->scenario.groups[index];
	const struct option *options = group->protocol->options;

	for (unsigned i = 0; options && options[i].name; i++) {
		const struct option *option = &options[i];
		const size_t count = option->kind == OPT_RANGE ? 2 : option->kind == OPT_DURATION;
		nanoseconds *value = (void *)((char *)group->options + option->offset);
		nanoseconds wanted[2] = {0};

		if (!sample_option_is_free(sample, index, i))
			continue;
		for (size_t end = 0; end < count; end++)
			wanted[end] = sample_round(scaled(value[end], scale, UNSCALED));
		if (option->kind == OPT_RANGE)
			sample_fit_range(option, wanted);
		for (size_t end = 0; end < count; end++)
			if (value[end])
				value[end] = sample_clamp(wanted[end], greater(option->min, 1),
							  option->max);
	}
	group_recheck(&sample->scenario, group);
}

/* Returns the shortest timeout that suits the fixed delays and costs. */
static nanoseconds timeout_for_delays(const struct sample *sample)
{
	return (sample->synchronous ? 16 : 4) * (sample->fixed.delay + operation_cost(sample));
}

bool agreement_lacks_time(const struct sample *sample)
{
	enum { TIMEOUTS_LEAST = 8 };

	return sample->fixed.replaces_defaults && !sample_length_is_free(sample) &&
	       sample->scenario.heal / TIMEOUTS_LEAST < timeout_for_delays(sample);
}

/* Returns the scale that suits the fixed delays and the clients' timeout. A harsh run keeps
 * timeouts that are too short, unless safety depends on them. So does the first attempt for a run
 * of a fixed length. */
static int64_t scale_for_environment(const struct sample *sample)
{
	const nanoseconds client = agreement_longest_round(sample) * ROUNDS_PER_OPERATION;
	const bool has_time = sample_length_is_free(sample) || sample->is_retry;
	const bool may_grow = sample->synchronous ||
			      (timeout_for_delays(sample) <= TIMEOUT_LONGEST && !sample->harsh &&
			       has_time);
	nanoseconds wanted = sample->harsh ? sample->timeout : lesser(sample->timeout, 2 * client);

	wanted = greater(wanted, may_grow ? timeout_for_delays(sample)
					  : lesser(sample->timeout, timeout_for_delays(sample)));
	return greater(scaled(wanted, UNSCALED, sample->timeout), 1);
}

bool agreement_has_fixed_times(const struct sample *sample)
{
	return sample->fixed.delay || sample->fixed.cost || duration_ratios(sample, false).most ||
	       sample_user_fixes(sample, &sample->scenario.workload.timeout);
}

static bool has_unsound_options(const struct sample *sample)
{
	for (unsigned g = 0; g < sample->scenario.group_count; g++) {
		const struct cluster_group *group = &sample->scenario.groups[g];

		for (unsigned i = 0; group->unsound[0] && group->protocol->options &&
				     group->protocol->options[i].name;
		     i++)
			if (sample_user_fixes_option(sample, g, i))
				return true;
	}
	return false;
}

static void scale_options(struct sample *sample, int64_t scale)
{
	for (unsigned i = 0; scale != UNSCALED && i < sample->scenario.group_count; i++)
		if (sample->options[i])
			scale_free_durations(sample, i, scale);
	sample_summarize_cluster(sample);
}

void agreement_scale_options(struct sample *sample)
{
	enum { DELAY_MARGIN = 2 }; /* The stages add sampled delays to the fixed ones. */
	const struct ratios fixed = duration_ratios(sample, false);
	const int64_t scale = scale_for_environment(sample);
	const bool is_far = fixed.most &&
			    (fixed.most / 2 > UNSCALED || fixed.least * 3 / 2 < UNSCALED - 1);

	sample->fixed.replaces_defaults = (is_far ||
					   timeout_for_delays(sample) > sample->timeout) &&
					  duration_ratios(sample, true).count > fixed.count;
	if (fixed.most && !sample->harsh) {
		const bool suits_defaults = !has_unsound_options(sample);
		const nanoseconds least = lesser(
			scaled(sample->timeout, lesser(scale, UNSCALED), UNSCALED),
			DELAY_MARGIN * timeout_for_delays(sample));

		/* A fixed duration should be from 2/3 to twice its scaled default. */
		scale_options(sample,
			      sample_clamp(scale, lesser(fixed.most / 2, fixed.least * 3 / 2),
					   greater(fixed.most / 2, fixed.least * 3 / 2)));
		/* But a short heartbeat must not make the timeouts too short for a fixed delay. */
		if (suits_defaults && sample->timeout < least)
			scale_options(sample, scaled(least, UNSCALED, sample->timeout));
	} else {
		scale_options(sample, scale);
	}
	const struct ratios all = duration_ratios(sample, true);

	sample->fixed.misfits = fixed.most &&
				all.most / all.least >= (sample->harsh ? 3 : SPREAD_MOST);
}

/* ---- The result ------------------------------------------------------------------------------ */

/* Returns whether each node that clients contact may be a learner, or be removed. */
static bool may_lose_servers(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = asked_group(scenario);
	bool changes = scenario->voters_change.a || scenario->voters_replace.a || group->voters;

	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
			changes |= scenario->nemeses[i].weight[kind] &&
				   fault_kinds[kind].needs == NEEDS_VOTERS;
	return changes && group->servers && group->servers < group->nodes &&
	       sample_user_fixes(sample, &group->servers);
}

/* Returns whether clients give up too early, even if all delays are short. */
static bool has_hasty_clients(const struct sample *sample)
{
	const struct workload_setup *workload = &sample->scenario.workload;
	/* A client may have to try each node before it is redirected to the leader. */
	const unsigned tries = asked_group(&sample->scenario)->nodes + 1;

	if (sample_user_fixes(sample, &workload->backoff) &&
	    tries * distribution_typical(&workload->backoff) > workload->timeout)
		return true;
	return sample_user_fixes(sample, &workload->timeout) &&
	       workload->timeout < sample->timeout / SPREAD_MOST;
}

static bool lacks_room(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (sample_user_fixes(sample, &scenario->heal_mode) && scenario->heal_mode != HEAL_ALL &&
	    sample->model.needs_everyone_back)
		return true;
	if (sample->synchronous && timeout_for_delays(sample) > 4 * sample->timeout)
		return true;
	return sample->fixed.misfits || has_unsound_options(sample) || may_lose_servers(sample) ||
	       has_hasty_clients(sample);
}

/* Catching up after a fault may move many values at once, so a link needs much spare capacity. */
bool agreement_is_overloaded(const struct sample *sample)
{
	enum { SPARE_CAPACITY = 50 };
	const struct distribution *retransmit = &sample->scenario.retransmit;
	const nanoseconds round = greater(sample->round, 2 * sample->fixed.delay);

	/* A message that was lost before the heal blocks its connection for this long. */
	if (sample_user_fixes(sample, retransmit) &&
	    distribution_p99(retransmit) > 4 * sample->timeout)
		return true;
	return round > agreement_longest_round(sample) ||
	       sample->fixed.round > sample_longest_round(sample) ||
	       sample->fixed.cost > sample_saturating_cost(sample) / 5 ||
	       sample->fixed.link_cost > sample_saturating_cost(sample) / SPARE_CAPACITY;
}

nanoseconds agreement_delay_bound(const struct sample *sample)
{
	enum { DELAYS_PER_ROUND = 16 };
	/* These waivers have always accepted a pass that needs shorter delays. */
	const uint128_t waivers = OBLIGATION_BIT(OBLIGATION_STATED_NETWORK) |
				  OBLIGATION_BIT(OBLIGATION_ROOM_FOR_PROGRESS);
	const struct scenario *scenario = &sample->scenario;
	const nanoseconds wanted = sample_recovery_delay(sample);

	if (!sample_is_free(sample, &scenario->delay_after_heal))
		return scenario->delay_after_heal > SPREAD_MOST * wanted
			       ? 0
			       : scenario->delay_after_heal;
	if (scenario->waived & waivers)
		return wanted;
	/* Any bound would also lift a stated bandwidth, and shorten the queue of a stated cost. */
	if (sample->fixed.cost ||
	    DELAYS_PER_ROUND * sample->fixed.delay >
		    lesser(sample_longest_round(sample), scenario->workload.timeout))
		return 0;
	return greater(wanted, sample->fixed.delay);
}

enum misfit agreement_misfit(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const bool overloaded = agreement_is_overloaded(sample);

	if (sample_user_fixes(sample, &scenario->safety_only))
		return !scenario->safety_only && (overloaded || sample_may_stall(sample) ||
						  lacks_room(sample))
			       ? MISFIT_NO_ROOM
			       : MISFIT_NONE;
	if (lacks_room(sample))
		return MISFIT_NO_ROOM;
	if (sample->overloaded && !agreement_delay_bound(sample))
		return MISFIT_OVERLOAD;
	return overloaded ? MISFIT_OVERLOAD : MISFIT_NONE;
}
