/*
 * Samples the sources of faults: nemeses, independent failures and membership requests.
 *
 * Most nemeses use only a few fault kinds, so that faults of those kinds are frequent enough to
 * coincide. Failovers, quick restarts and the patterns of sim/faults/patterns.c have
 * nemeses of their own.
 */
#include "sim/external/external.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/ignored/ignored.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

bool sample_has_leader(const struct scenario *scenario)
{
	return scenario->traits.peer_groups ? sample_has_elections(scenario)
					    : protocol_has_leader(root_group(scenario)->protocol);
}

static bool is_survived(const struct scenario *scenario, const struct fault *fault)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if ((&scenario->groups[i] == group_for_fault(scenario, fault) ||
		     fault_between(fault->kind) || fault->lasts) &&
		    group_excludes(scenario, &scenario->groups[i], fault))
			return false;
	return true;
}

/* Returns whether the heal would not restart a crashed node that its group cannot do without. */
static bool is_crash_fatal(const struct scenario *scenario)
{
	const struct cluster_group *group = root_group(scenario);
	const struct fault_model model =
		declarations_resolve(group->protocol, group_options(group)).survives;

	return (model.needs_everyone_back || group->protocol->needs_first_member) &&
	       !model.survives_restart;
}

/* Fills in the weight of each kind that a nemesis may choose, and returns their number. */
static unsigned list_kinds(const struct scenario *scenario, unsigned weights[FAULT_KINDS])
{
	uint64_t ignored = ignored_faults(scenario);
	unsigned count = 0;

	if (is_crash_fatal(scenario))
		ignored |= UINT64_C(1) << FAULT_CRASH;
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		bool is_impossible = fault_kinds[kind].datagrams && scenario->connections;
		bool usable = !is_impossible && !(ignored >> kind & 1) &&
			      is_survived(scenario, &(struct fault){.kind = kind});

		weights[kind] = usable ? weight_rows[kind].weight[FOR_NEMESIS] : 0;
	}
	server_adjust_kinds(scenario, weights);
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		count += weights[kind] != 0;
	return count;
}

static struct target sample_target(struct sample *sample)
{
	enum { ANY, LEADER, FOLLOWER, RANDOM, ONE_NODE, ALL };
	static const uint16_t roles[] = {[LEADER] = TARGET_LEADER,
					 [FOLLOWER] = TARGET_FOLLOWER,
					 [RANDOM] = TARGET_RANDOM,
					 [ONE_NODE] = TARGET_ENDPOINT,
					 [ALL] = TARGET_ALL};
	const struct scenario *scenario = &sample->scenario;
	unsigned led = sample_has_leader(scenario);
	/* Roles refer to the group that clients use, so only named nodes reach the others. */
	unsigned choice = SAMPLE_PICK(
		sample, [ANY] = 45, [LEADER] = 25 * led, [FOLLOWER] = 4 * led, [RANDOM] = 10,
		[ONE_NODE] = asked_group(scenario)->asks ? 50 : 8, [ALL] = 5);
	struct target target = {.count = choice != ANY, .item = {{roles[choice], 0, 0}}};

	if (choice == ONE_NODE)
		target.item[0].endpoint = (endpoint_t)sample_uniform(sample, 0,
								     scenario_nodes(scenario) - 1);
	return target;
}

/* Returns a probability of 0%, 50% or 100%. */
static probability_t sample_switch(struct sample *sample)
{
	return SAMPLE_PICK(sample, 1, 1, 1) * (PROBABILITY_ONE / 2);
}

/* Chooses `least` or more kinds, or all kinds as a swarm. */
static void sample_kinds(struct sample *sample, struct nemesis *nemesis, const unsigned *weights,
			 unsigned least)
{
	nemesis->swarm = sample_chance(sample, 15);
	if (nemesis->swarm) {
		for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
			nemesis->weight[kind] = weights[kind];
		return;
	}
	for (unsigned count = least + SAMPLE_PICK(sample, 45, 30, 18, 7); count; count--)
		nemesis->weight[sample_weighted(sample, weights, FAULT_KINDS)]++;
}

struct nemesis *sample_add_nemesis(struct sample *sample)
{
	struct nemesis *nemesis = &sample->scenario.nemeses[sample->scenario.nemesis_count++];

	*nemesis = (struct nemesis){.target = sample_target(sample),
				    .weather = WEATHER_STEADY,
				    .nth = 1,
				    .until_count = 1,
				    .burst = 1,
				    .same_target = PROBABILITY_ONE};
	nemesis->amounts = sample_chance(sample, 60) ? AMOUNTS_WIDE : AMOUNTS_USUAL;
	nemesis->single_link = sample_switch(sample);
	nemesis->split_clients = sample_switch(sample);
	return nemesis;
}

/* A wait of no time, of less than a round trip, or of up to one failover. */
static struct distribution sample_wait(struct sample *sample)
{
	const nanoseconds longest[] = {0, sample->round, 2 * sample->recovery};
	nanoseconds wait = sample_round(longest[SAMPLE_PICK(sample, 45, 35, 20)]);

	return (struct distribution){wait ? UNIFORM : CONSTANT, 0, sample_clamp(wait, 0, HOUR), 0};
}

static struct trigger leader_elected(const struct scenario *scenario)
{
	struct trigger trigger = {.kind = TRIGGER_OBSERVED, .name = "LEADER_ELECTED"};

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (protocol_has_leader(scenario->groups[i].protocol))
			trigger.types[i] = (uint64_t)1 << SAW_LEADER_ELECTED;
	return trigger;
}

/* Ties the start and the end of the faults to events, and groups them into bursts. */
static void sample_timing(struct sample *sample, struct nemesis *nemesis)
{
	bool led = sample_has_leader(&sample->scenario);

	nemesis->after.kind = SAMPLE_PICK(
		sample, [TRIGGER_NONE] = 50, [TRIGGER_RARE] = 12, [TRIGGER_ANY] = 7,
		[TRIGGER_SENT] = 11, [TRIGGER_RECEIVED] = 5, [TRIGGER_TIMER] = 1,
		[TRIGGER_OBSERVED] = 5, [TRIGGER_REACHED] = 5, [TRIGGER_WROTE] = 4);
	if (nemesis->after.kind && sample_chance(sample, 70))
		nemesis->target.count = 0; /* The faults affect the node that had the event. */
	if (led && sample_chance(sample, 15)) {
		nemesis->until = leader_elected(&sample->scenario);
		nemesis->until_count = (uint32_t)sample_log(sample, 1, 3);
		nemesis->lasts = (struct distribution){
			.kind = CONSTANT, .a = sample_clamp(8 * sample->recovery, 1, HOUR)};
	}
	if (sample_chance(sample, 30)) {
		nemesis->burst = (uint32_t)sample_log(sample, 2, 4);
		nemesis->same_target = sample_switch(sample);
	} else if (sample_chance(sample, 12)) {
		nemesis->repeat = (uint32_t)sample_log(sample, 1, 6);
	}
	if (nemesis->after.kind || nemesis->burst > 1 || nemesis->repeat)
		nemesis->wait = sample_wait(sample);
}

/* Faults range from a blink to several failovers, and mostly end before many more have begun. */
static struct distribution sample_fault_length(struct sample *sample, nanoseconds interval)
{
	enum { BLINK, FAILOVER, LONG };
	nanoseconds timeout = sample->timeout, recovery = sample->recovery, length;

	switch (SAMPLE_PICK(sample, [BLINK] = 25, [FAILOVER] = 60, [LONG] = 15)) {
	case BLINK: length = sample_log(sample, timeout / 100, timeout); break;
	case FAILOVER:
		length = sample_log(sample, timeout, recovery * 5);
		length = sample_clamp(length, 1, interval * 6 > recovery ? interval * 6 : recovery);
		break;
	default: length = sample_log(sample, recovery * 3, sample->scenario.heal);
	}
	length = sample_round(sample_clamp(length, MILLISECOND, HOUR));
	return (struct distribution){UNIFORM, length / 5, length, 0};
}

static struct distribution every(nanoseconds mean)
{
	return (struct distribution){.kind = EXPONENTIAL,
				     .a = sample_round(sample_clamp(mean, 2 * MILLISECOND, HOUR))};
}

static void sample_nemesis(struct sample *sample, const unsigned *weights)
{
	struct scenario *scenario = &sample->scenario;
	struct nemesis *nemesis = sample_add_nemesis(sample);
	nanoseconds span = scenario->heal;

	if (sample->shape == LOAD_BURST && sample_chance(sample, 85)) {
		nemesis->between[0] = sample->busy[0];
		nemesis->between[1] = sample_clamp(sample->busy[1] / MILLISECOND * MILLISECOND +
							   5 * MILLISECOND,
						   sample->busy[0], scenario->heal);
		span = nemesis->between[1] - nemesis->between[0];
	}
	int64_t most = sample_clamp(span / sample->recovery * 6, 12, 80);

	nemesis->every = every(span / sample_log(sample, 3, most));
	nemesis->lasts = sample_fault_length(sample, nemesis->every.a);
	nemesis->weather = sample_chance(sample, 60) ? WEATHER_STEADY : WEATHER_CHANGING;
	sample_timing(sample, nemesis);
	sample_kinds(sample, nemesis, weights, nemesis->burst > 1 ? 2 : 1);
}

/* Repeatedly deposes the leader without stopping it, often together with other faults. */
static void sample_failovers(struct sample *sample, const unsigned *weights)
{
	unsigned kind = weights_sample(sample, FOR_FAILOVER);
	nanoseconds length = sample_log(sample, sample->recovery, sample->recovery * 4);

	if (!weights[kind])
		return;
	kind = server_vary_failover(sample, weights, kind);
	struct nemesis *nemesis = sample_add_nemesis(sample);

	length = sample_clamp(length, MILLISECOND, HOUR);
	nemesis->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	nemesis->every = every(sample_log(sample, length / 2, length * 2));
	nemesis->lasts = (struct distribution){UNIFORM, length / 2, length, 0};
	nemesis->single_link = 0;
	if (kind == FAULT_DELAY) /* Overlapping delays slow the leader down in both directions. */
		nemesis->every = every(nemesis->every.a / 4);
	nemesis->split_clients = PROBABILITY_ONE;
	nemesis->weight[kind] = 1;
	if (weights[FAULT_CUT] && sample_chance(sample, 40)) { /* Followers lose the leader. */
		struct nemesis *other = sample_add_nemesis(sample);

		*other = *nemesis;
		other->weight[kind] = 0;
		other->weight[FAULT_CUT] = 1;
		other->single_link = kind == FAULT_DELAY ? 0 : PROBABILITY_ONE;
		other->lasts.b = sample_clamp(2 * length, 1, HOUR);
	}
	nemesis->burst += SAMPLE_PICK(sample, 5, 4, 1);
	if (nemesis->burst > 1 && sample_chance(sample, 50))
		nemesis->same_target = 0;
	if (nemesis->burst > 1 && sample_chance(sample, 50))
		nemesis->lasts.a = length / 100;
	for (unsigned i = 1; i < nemesis->burst; i++) {
		unsigned other = weights_sample(sample, FOR_BURST);

		if (!weights[other] || sample_chance(sample, 50))
			other = sample_weighted(sample, weights, FAULT_KINDS);
		nemesis->weight[other] = 1;
	}
}

/* Cuts the power of one node or of all, within a few syncs after a rare kind of write. */
static void interrupt_writes(struct sample *sample, struct nemesis *nemesis)
{
	nanoseconds syncs = distribution_p99(&sample->scenario.disk.sync) *
			    sample_log(sample, 1, 4);

	nemesis->after.kind = TRIGGER_WROTE;
	nemesis->wait = (struct distribution){UNIFORM, 0,
					      sample_clamp(sample_round(syncs), 1, HOUR), 0};
	nemesis->weight[FAULT_POWER_CUT] = 2;
}

/* Restarts nodes so quickly that their peers do not notice. */
static void sample_restarts(struct sample *sample, const unsigned *weights)
{
	enum { AS_SAMPLED, FOLLOWER, FOLLOWERS, AT_EVENT };
	enum { RESTARTS_MAX = 100 };
	nanoseconds interval = sample_log(sample, sample->timeout / 2, sample->recovery * 2);
	nanoseconds least = sample->scenario.heal / RESTARTS_MAX;

	if (!weights[FAULT_POWER_CUT]) /* The protocol does not survive restarts. */
		return;
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->every = every(interval > least ? interval : least);
	nemesis->lasts = sample_distribution(sample, sample->timeout / 10, true);
	nemesis->weight[FAULT_CRASH] = 1;
	unsigned led = sample_has_leader(&sample->scenario);

	switch (SAMPLE_PICK(sample, [AS_SAMPLED] = led ? 2 : 6, [FOLLOWER] = 2 * led,
			    [FOLLOWERS] = 3 * led * (root_group(&sample->scenario)->nodes > 2),
			    [AT_EVENT] = sample->scenario.traits.visible_files ? 4 : 8)) {
	case FOLLOWER: nemesis->target = (struct target){1, {{TARGET_FOLLOWER, 0, 0}}}; break;
	case FOLLOWERS:
		nemesis->target = (struct target){
			2, {{TARGET_FOLLOWER, 0, 0}, {TARGET_FOLLOWER, 0, 0}}};
		nemesis->weight[FAULT_CRASH] = 0;
		nemesis->weight[FAULT_POWER_CUT] = 1; /* It is not limited to a minority. */
		break;
	case AT_EVENT:
		nemesis->target.count = 0;
		nemesis->after.kind = sample_chance(sample, 50) ? TRIGGER_ANY : TRIGGER_WROTE;
		nemesis->wait = sample_wait(sample);
		if (!sample->scenario.traits.visible_files && sample_chance(sample, 50))
			interrupt_writes(sample, nemesis);
		break;
	default: break;
	}
}

/* The other kinds that a pattern injects are mostly those that change a node's state or role. */
static void sample_pattern_kinds(struct sample *sample, struct nemesis *nemesis,
				 const unsigned *weights)
{
	const struct cluster_group *group = root_group(&sample->scenario);
	struct declarations declared = declarations_resolve(group->protocol, group_options(group));
	bool majorities = group->quorums.kind == MAJORITIES;
	bool layered = asked_group(&sample->scenario)->on; /* A layer has a fault model too. */
	unsigned changes[FAULT_KINDS];

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		changes[kind] = weights[kind] *
				(fault_kinds[kind].shape == FAULT_ON_PROCESSES ? 3 : 1);
	changes[FAULT_TRANSFER] = declared.transfers_leadership && !layered ? 40 : 0;
	/* Like the requests of sample_membership(), these must not overload a run unnoticed. */
	if (declared.changes_voters && majorities && !layered &&
	    sample_is_free(sample, &sample->scenario.voters_change) &&
	    (sample->overloaded || !changes_are_slow(sample))) {
		changes[FAULT_ADMIT] = changes[FAULT_REPLACE] = 10;
		changes[FAULT_DISMISS] = changes[FAULT_RECONFIGURE] = 30;
	}
	for (unsigned count = 1 + SAMPLE_PICK(sample, 45, 35, 20); count; count--)
		nemesis->weight[sample_weighted(sample, changes, FAULT_KINDS)]++;
}

static void sample_pattern(struct sample *sample, const unsigned *weights)
{
	unsigned led = sample_has_elections(&sample->scenario);
	unsigned restarts = weights[FAULT_POWER_CUT] != 0;
	struct nemesis *nemesis = sample_add_nemesis(sample);
	nanoseconds pause = sample_log(sample, sample->recovery / 2, sample->recovery * 3 / 2);
	nanoseconds gap = sample_log(sample, sample->round / 2, 2 * sample->round);

	pause = sample_clamp(pause, MILLISECOND, HOUR);
	nemesis->pattern = SAMPLE_PICK(
		sample, [PATTERN_REELECTION] = 6 * led, [PATTERN_LATE_MESSAGE] = 2 + 6 * led,
		[PATTERN_UNACKNOWLEDGED] = 6 + 3 * led,
		[PATTERN_QUICK_RESTART] = (1 + led) * restarts,
		[PATTERN_RESTART_IN_FLIGHT] = (5 - 3 * led) * restarts);
	nemesis->target.count = 0;
	nemesis->every = every(sample_log(sample, pause / 4, pause));
	nemesis->lasts = (struct distribution){UNIFORM, pause / 2, pause, 0};
	nemesis->wait = (struct distribution){UNIFORM, 0, sample_clamp(gap, 1, pause), 0};
	nemesis->split_clients = sample_chance(sample, 80) ? PROBABILITY_ONE : 0;
	if ((nemesis->pattern == PATTERN_UNACKNOWLEDGED ||
	     nemesis->pattern == PATTERN_RESTART_IN_FLIGHT) &&
	    sample_chance(sample, led ? 25 : 60))
		nemesis->after.kind = sample_chance(sample, 70) ? TRIGGER_SENT : TRIGGER_RARE;
	sample_pattern_kinds(sample, nemesis, weights);
}

/* Without restarts, a run can afford only a few crashes. They should come late, when the protocol
 * is at work, and between the messages of one step. */
static void sample_final_crashes(struct sample *sample)
{
	struct nemesis *nemesis = sample_add_nemesis(sample);
	nanoseconds span = sample->busy[1] - sample->busy[0];

	/* Rounding the times themselves would leave no room for a short burst that starts late. */
	nemesis->between[0] = sample->busy[0] + sample_round(span / 8);
	nemesis->between[1] = sample_clamp(sample->busy[0] + sample_round(span),
					   nemesis->between[0] + 1, sample->scenario.heal);
	nemesis->every = every(span / sample_log(sample, 4, 16));
	nemesis->lasts.a = MILLISECOND; /* It has no effect on a permanent crash. */
	nemesis->target.count = 0;
	nemesis->after.kind = sample_chance(sample, 75) ? TRIGGER_RECEIVED : TRIGGER_ANY;
	nemesis->weight[FAULT_CRASH] = 1;
}

/* Independent failures ignore the fault budget, so every node may be down at once. */
static void sample_failures(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	struct failures failures = {
		.kind = SAMPLE_PICK(
			sample, [FAILURE_CRASH] = 4, [FAILURE_PAUSE] = 1, [FAILURE_ISOLATE] = 2)};
	struct fault fault = failure_fault(&failures);
	nanoseconds up = scenario->heal * scenario_nodes(scenario) / sample_log(sample, 4, 100);

	fault.lasts = 1;
	for (unsigned i = 0; i < scenario->group_count; i++) {
		const struct cluster_group *group = &scenario->groups[i];

		if (declarations_resolve(group->protocol, group_options(group))
			    .survives.forgets_on_restart)
			return;
	}
	if (!is_survived(scenario, &fault) || !sample_is_free(sample, &scenario->failures.up))
		return;
	failures.up = every(up);
	failures.down = every(sample_log(sample, sample->timeout / 8, sample->recovery * 3));
	scenario->failures = failures;
}

static void sample_membership(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = root_group(scenario);
	struct declarations declared = declarations_resolve(group->protocol, group_options(group));
	int64_t most = sample_clamp(scenario->heal / sample->recovery * 4, 4, 60);

	if (asked_group(scenario)->protocol->changes_groups) {
		SAMPLE_SET(sample, voters_change,
			   every(scenario->heal / sample_log(sample, 2, 200)));
		return;
	}
	if (group->quorums.kind != MAJORITIES || sample->plan->checks_progress)
		return;
	if ((declared.changes_voters || declared.transfers_leadership) &&
	    sample_chance(sample, 55)) {
		SAMPLE_SET(sample, voters_change,
			   every(scenario->heal / sample_log(sample, 1, most)));
		if (!distribution_is_zero(&scenario->voters_change))
			SAMPLE_SET(sample, voters_change_on_election, sample_switch(sample));
	}
	if (declared.changes_voters && sample_chance(sample, 40))
		SAMPLE_SET(sample, voters_replace,
			   every(scenario->heal / sample_log(sample, 1, most)));
	if (declared.changes_voters && (scenario->voters_change.a || scenario->voters_replace.a))
		sample->overloaded |= changes_are_slow(sample);
}

static void sample_usual_faults(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;
	unsigned *weights = sample->fault_weights;

	if (!sample_may_add_to_faults(sample) || failures_enabled(&scenario->failures))
		return;
	SAMPLE_SET(sample, heal_mode, sample->model.needs_everyone_back ? HEAL_ALL : HEAL_RANDOM);
	/* Many sources of faults together can keep the cluster from doing anything. */
	bool focused = sample_chance(sample, 45);

	if (!sample->plan->fast_network &&
	    (!focused || sample_chance(sample, sample->light ? 60 : 30)))
		sample_membership(sample);
	if (!sample->plan->checks_progress && sample_chance(sample, focused ? 30 : 60))
		SAMPLE_SET(sample, buggify, sample_probability(sample, 150000, 750000));
	/* Tasks stall at a buggify point, and most of their races need that. */
	else if (external_traits(root_group(scenario)->protocol)->tasks &&
		 !sample->plan->checks_progress && sample_chance(sample, 50))
		SAMPLE_SET(sample, buggify, sample_probability(sample, 750000, 1000000));
	if (!sample_is_free(sample, scenario->nemeses) || !list_kinds(scenario, weights))
		return;
	if (!scenario->traits
		     .visible_files) /* One corruption rarely hits a record that is read again. */
		weights[FAULT_ROT] *= 3;
	/* The last attempt for a seed gets all checks, even if it is overloaded. */
	if (sample->stalls && (sample->is_retry || sample_checks_progress(sample)))
		weights[FAULT_CUT] = weights[FAULT_BRIDGE] = weights[FAULT_RING] =
			weights[FAULT_CHAIN] = 0;
	if (sample->plan->faults && sample->plan->faults(sample))
		return;
	if (weights[FAULT_CRASH] && !weights[FAULT_POWER_CUT] && sample_chance(sample, 70)) {
		sample_final_crashes(sample);
		return;
	}
	if (server_sample_absences(sample, weights))
		return;
	if (!focused && !sample->cost.boot && sample_chance(sample, 8))
		sample_failures(sample);
	/* A pattern needs cuts, and time for several failovers. */
	if (sample->light && weights[FAULT_CUT] && sample_chance(sample, focused ? 65 : 25)) {
		sample_pattern(sample, weights);
		if (focused && sample_chance(sample, 70))
			return;
	} else if (sample_has_leader(scenario) && sample_chance(sample, focused ? 65 : 30)) {
		sample_failovers(sample, weights);
	}
	if (sample_chance(sample, 30))
		sample_restarts(sample, weights);
	unsigned count = focused ? !scenario->nemesis_count : SAMPLE_PICK(sample, 3, 30, 38, 22, 7);

	count += sample->cost.slow && !count && !scenario->nemesis_count;
	while (count--)
		sample_nemesis(sample, weights);
	if (sample->cost.slow)
		slow_limit_faults(sample);
	server_sample_faults(sample, weights);
	if (sample->contended)
		transactions_delay_faults(sample);
	if (sample->clean_start)
		server_delay_faults(sample);
}

void sample_faults(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const bool may_pause = sample_allows(sample, PLAN_QUIET) &&
			       sample_follows(sample, PLAN_RANDOM) &&
			       sample->shape == LOAD_STEADY && !sample_may_stall(sample);

	sample_usual_faults(sample);
	latent_sample_lag(sample);
	losses_sample_faults(sample);
	races_sample_faults(sample);
	server_sample_connections(sample);
	const bool has_others = failures_enabled(&scenario->failures) ||
				scenario->voters_change.a || scenario->voters_replace.a;

	/* The survivor of a pair gets no message that could release a request, so pairs matter
	 * most. */
	if (may_pause && !has_others && sample->fault_weights[FAULT_POWER_CUT] &&
	    sample_chance(sample, root_group(scenario)->nodes == 2 ? 40 : 3))
		outage_sample_quiet(sample);
}
