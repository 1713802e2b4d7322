/*
 * Samples the thread stalls of servers and of programs for Maelstrom.
 *
 * A stall only keeps a window open. A race also needs an event inside it, such as another request
 * or a change of leader. Each enum race_plan provides one kind of event.
 */
#include "sim/sampler/internal.h"
#include "sim/scenario/server.h"

enum { STALLS_MAX = 150 }; /* Minimization can list only FAULTS_MAX faults. */

/* Returns whether the fault model of every group has stalls of this length. */
static bool survives_stall(const struct scenario *scenario, nanoseconds length)
{
	const struct fault stall = {.kind = FAULT_STALL, .lasts = length, .cue.nth = 1};

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (group_excludes(scenario, &scenario->groups[i], &stall))
			return false;
	return true;
}

void races_sample_plan(struct sample *sample, const struct scenario *frame)
{
	const struct scenario *scenario = &sample->scenario;

	if (!scenario->traits.threads || !aim_adds_faults(frame) ||
	    !survives_stall(scenario, MILLISECOND))
		return;
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (json_is_false(server_setting(scenario, i, "sample_stalls")))
			return;
	/* A separate stream leaves the runs without stalls as they are for a program that allows
	 * none. */
	const struct pcg32 outline = sample->pcg;
	const unsigned returns = sample_has_elections(scenario) && scenario_nodes(scenario) > 2 ? 10
												: 0;

	sample->pcg = pcg32_seeded(pcg32_next64(&sample->pcg), SAMPLE_STAGES);
	sample->race = SAMPLE_PICK(sample, [RACE_NONE] = 70 - returns, [RACE_RETURNS] = returns,
				   [RACE_REQUESTS] = 10, [RACE_FAILOVERS] = 12, [RACE_FAULTS] = 8);
	sample->pcg = outline;
	if (sample->race && sample->contended)
		sample->race = RACE_FAULTS;
	if (races_replace_faults(sample)) {
		sample->harsh = false;
		sample->healthy = sample->clean_start = true;
	}
}

static struct distribution uniform(nanoseconds least, nanoseconds most)
{
	least = sample_round(sample_clamp(least, MICROSECOND, HOUR / 2));
	return (struct distribution){UNIFORM, least,
				     sample_round(sample_clamp(most, least * 9 / 8, HOUR)), 0};
}

static struct nemesis *add_nemesis(struct sample *sample, const char *trigger, nanoseconds start)
{
	struct nemesis *nemesis = sample_add_nemesis(sample);
	bool parsed = trigger_parse(&sample->scenario, trigger, &nemesis->after);

	assert(parsed);
	nemesis->target.count = 0;
	nemesis->amounts = AMOUNTS_USUAL;
	nemesis->single_link = nemesis->split_clients = 0;
	nemesis->between[0] = sample_round(start);
	return nemesis;
}

/* Spreads the attempts over the time until the heal, about `interval` apart or more. */
static void set_pace(const struct sample *sample, struct nemesis *stalls, nanoseconds interval)
{
	nanoseconds least = (sample->scenario.heal - stalls->between[0]) / stalls->limit;

	interval = sample_clamp(interval, least + 2 * MILLISECOND, HOUR);
	stalls->every = uniform(interval * 3 / 4, interval * 5 / 4);
}

/* A stall lets a request or a heartbeat overtake the thread, but does not cause an election. */
static void sample_short_stalls(struct sample *sample, struct nemesis *stalls)
{
	nanoseconds most = sample->timeout / 2;

	if (!survives_stall(&sample->scenario, most))
		most = BRIEF_STALL_MAX;
	if (sample_chance(sample, 40))
		most = sample_log(sample, most / 10, most);
	stalls->lasts = uniform(most / 4, most);
	set_pace(sample, stalls, sample_log(sample, most / 2, most * 3 / 2));
}

/* For stalls that are shorter than a failover. The nodes are partitioned in turn, because the
 * leader is unknown. Each rejoins when a thread stalls, and so learns of a new leader during the
 * stall. */
static void sample_rejoins(struct sample *sample, struct nemesis *first)
{
	struct scenario *scenario = &sample->scenario;
	const nanoseconds timeout = sample->timeout;
	const nanoseconds absence = sample_log(sample, timeout * 5 / 2,
					       (sample_chance(sample, 75) ? 4 : 10) * timeout);
	const nanoseconds turn = absence + 2 * timeout;
	nanoseconds start = first->between[0];

	/* An early stall on any node makes all nodes collect their sites. */
	first->between[0] = start / 2;
	first->between[1] = start;
	first->every.a = sample_round(timeout / 4);
	first->lasts.a = BRIEF_STALL_MAX;
	first->limit = 1;
	for (; start + turn <= scenario->heal && scenario->nemesis_count + 2 <= NEMESES_MAX;
	     start += turn) {
		endpoint_t node = (endpoint_t)(scenario->nemesis_count / 2 %
					       scenario_nodes(scenario));
		struct nemesis *stall = sample_add_nemesis(sample),
			       *cut = sample_add_nemesis(sample);

		*stall = *first;
		stall->target = (struct target){1, {{TARGET_ENDPOINT, node, 0}}};
		stall->between[0] = start;
		stall->between[1] = start + turn;
		*cut = *stall;
		stall->between[0] += absence;
		cut->weight[FAULT_STALL] = 0;
		cut->weight[FAULT_PARTITION] = 1;
		cut->after = (struct trigger){0};
		cut->until.kind = TRIGGER_STALLED;
		cut->lasts.a = turn - cut->every.a;
	}
}

/* A stall outlasts an election. The node loses its peers before or after it learns the new term. */
static void sample_failovers(struct sample *sample, struct nemesis *stalls)
{
	const nanoseconds timeout = sample->timeout;
	struct nemesis *cuts = add_nemesis(sample, "stalled", stalls->between[0]);

	cuts->aimed = stalls->aimed;
	cuts->limit = stalls->limit / 3;
	cuts->weight[FAULT_PARTITION] = 2;
	stalls->lasts = uniform(2 * timeout, 6 * timeout);
	set_pace(sample, stalls, sample_log(sample, timeout, 4 * timeout));
	cuts->weight[FAULT_CUT] = sample->fault_weights[FAULT_CUT] != 0;
	cuts->wait = uniform(0, 3 * timeout);
	cuts->lasts = uniform(2 * timeout, 4 * timeout);
	cuts->every = uniform(4 * timeout, 8 * timeout);
	if (!sample_has_elections(&sample->scenario))
		return;
	struct nemesis *losses = add_nemesis(sample, "observed LEADER_ELECTED", cuts->between[0]);

	losses->limit = cuts->limit;
	losses->weight[FAULT_PARTITION] = 1;
	losses->lasts = uniform(4 * timeout, 6 * timeout);
	losses->every = cuts->every;
	if (sample_chance(sample, 40)) { /* A damaged replica may show it only as the leader. */
		losses->wait = uniform(timeout, 6 * timeout);
		losses->every = uniform(8 * timeout, 16 * timeout);
		return;
	}
	/* Otherwise a node has learned the new term, but gets no entry of that term. */
	losses->target = (struct target){1, {{TARGET_FOLLOWER, 0, 0}}};
	stalls->lasts = uniform(4 * timeout, 8 * timeout);
	/* The new leader needs time to commit before it stalls too. */
	set_pace(sample, stalls, sample_log(sample, 3 * timeout, 8 * timeout));
	*cuts = *losses;
	sample->scenario.nemesis_count--;
}

/* Stops the load around each absence. Otherwise the old leader returns with stale entries, whose
 * removal also repairs any damage that follows them. */
static void pause_load(struct sample *sample, const struct nemesis *absences)
{
	struct workload_setup *workload = &sample->scenario.workload;
	struct rate_point *point = workload->rate_points = sample->rate_points;
	const int64_t per_second = sample_clamp(8 * SECOND / sample->timeout, 1, 1000);

	workload->interval = (SECOND + per_second / 2) / per_second;
	SAMPLE_SET(sample, workload.operations, 0);
	SAMPLE_SET(sample, workload.random_server, true);
	*point++ = (struct rate_point){.interval = workload->interval};
	for (nanoseconds at = absences->every.a;
	     at < sample->scenario.heal &&
	     point + 2 <= sample->rate_points + SAMPLED_RATE_POINTS_MAX;
	     at += absences->every.a) {
		*point++ = (struct rate_point){.at = at - absences->lasts.a / 16};
		*point++ = (struct rate_point){.at = at + absences->lasts.a + MILLISECOND,
					       .interval = workload->interval};
	}
	workload->rate_point_count = (unsigned)(point - sample->rate_points);
}

/* Each leader in turn is absent for a failover. A thread stalls as it returns, or in the election.
 * The absences have fixed times, so that an aimed run can keep the load of its parent. */
static void sample_returns(struct sample *sample, const struct aim_target *target)
{
	const nanoseconds timeout = sample_round(
		sample_clamp(sample->timeout, MILLISECOND, HOUR / 16));
	const char *sites = sample_chance(sample, 80) ? "site @rare @lock" : "site @rare";
	const bool freezes = sample->fault_weights[FAULT_FREEZE] && sample_chance(sample, 85);
	struct nemesis *stalls = add_nemesis(sample, target ? target->point : sites, 0);
	struct nemesis *absences = sample_add_nemesis(sample);

	stalls->aimed = target != NULL;
	stalls->every.a = 8 * timeout;
	stalls->limit = STALLS_MAX / 3;
	*absences = *stalls;
	absences->after = (struct trigger){0};
	absences->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	absences->weight[freezes ? FAULT_FREEZE : FAULT_PARTITION] = 1;
	absences->lasts.a = 4 * timeout;
	stalls->weight[FAULT_STALL] = 1;
	stalls->lasts = uniform(timeout / 2, 2 * timeout);
	if (!target) { /* An early attempt makes the nodes learn which sites are rare. */
		struct nemesis *first = sample_add_nemesis(sample);

		*first = *stalls;
		first->every.a = timeout;
		first->between[1] = stalls->every.a;
		first->limit = 1;
	}
	stalls->between[0] = sample_chance(sample, 80) ? absences->lasts.a - MICROSECOND : 0;
	if (!target && freezes && sample->shape == LOAD_STEADY &&
	    !sample->scenario.workload.script_count &&
	    sample_is_free(sample, &sample->scenario.workload.arrival) && sample_chance(sample, 85))
		pause_load(sample, absences);
}

void races_add_stalls(struct sample *sample, const struct aim_target *target)
{
	const struct scenario *scenario = &sample->scenario;
	const bool separable = sample->fault_weights[FAULT_PARTITION] &&
			       scenario_nodes(scenario) > 1;
	const bool is_long = sample->race == RACE_FAULTS ? sample_chance(sample, 40)
							 : sample->race == RACE_FAILOVERS;
	const bool at_locks = sample_chance(sample, is_long && separable ? 90 : 55);
	const bool at_boot = sample->race == RACE_FAULTS && (target || sample_chance(sample, 30));

	if (!sample->race || scenario->nemesis_count + 3 > NEMESES_MAX)
		return;
	if (sample->race == RACE_RETURNS && separable &&
	    survives_stall(scenario, 4 * sample->timeout)) {
		sample_returns(sample, target);
		return;
	}
	struct nemesis *stalls = add_nemesis(
		sample,
		target     ? target->point
		: at_locks ? "site @lock @unlock"
			   : "site",
		at_boot ? 0 : sample_clamp(4 * sample->timeout, 0, scenario->heal / 4));

	stalls->aimed = target != NULL;
	stalls->weight[FAULT_STALL] = 1;
	stalls->limit = scenario->nemesis_count > 1 ? STALLS_MAX / 3 : STALLS_MAX;
	if (!target && sample_has_elections(scenario) &&
	    sample_chance(sample, races_replace_faults(sample) ? 75 : 25))
		stalls->target = (struct target){1, {{TARGET_LEADER, 0, 0}}};
	if (is_long && separable && sample->race == RACE_FAILOVERS) {
		if (survives_stall(scenario, 6 * sample->timeout))
			sample_failovers(sample, stalls);
		else
			sample_rejoins(sample, stalls);
	} else if (is_long && survives_stall(scenario, 4 * sample->timeout)) {
		stalls->lasts = uniform(sample->timeout / 4, 4 * sample->timeout);
		set_pace(sample, stalls, sample_log(sample, sample->timeout, 4 * sample->timeout));
	} else {
		sample_short_stalls(sample, stalls);
	}
}

void races_sample_faults(struct sample *sample)
{
	enum { EVENTS_FACTOR = 4, CLIENT_PATIENCES = 11 };
	struct scenario *scenario = &sample->scenario;

	if (races_replace_faults(sample))
		scenario->nemesis_count = 0;
	sample->usual_nemeses = scenario->nemesis_count;
	if (!sample->race)
		return;
	races_add_stalls(sample, NULL);
	if (sample->race == RACE_REQUESTS && scenario->workload.clients &&
	    !scenario->workload.script_count)
		SAMPLE_SET(sample, workload.quiet_after_stall, sample_chance(sample, 50));
	if (scenario->traits.fixed_environment)
		return;
	/* Other threads poll or spin during a stall. */
	SAMPLE_SET(sample, heal_events, scenario->heal_events * EVENTS_FACTOR);
	SAMPLE_SET(sample, max_events, scenario->max_events + scenario->heal_events);
	if (sample->race != RACE_REQUESTS)
		return;
	/* Only a client that waits this long, in a stable cluster, can show that a response is
	 * lost. */
	SAMPLE_SET(sample, workload.timeout,
		   sample_clamp(CLIENT_PATIENCES * scenario_patience(scenario),
				scenario->workload.timeout, HOUR));
	SAMPLE_SET(sample, voters_change, (struct distribution){0});
	SAMPLE_SET(sample, voters_change_on_election, 0);
	SAMPLE_SET(sample, voters_replace, (struct distribution){0});
	SAMPLE_SET(sample, heal_mode, HEAL_ALL);
}
