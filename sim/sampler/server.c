/*
 * The faults and limits for programs that model their own machine, such as unmodified servers. For
 * them, a crash and a power cut differ, and all traffic goes through TCP.
 */
#include "sim/external/external.h"
#include "sim/sampler/internal.h"
#include "sim/scenario/server/commands.h"

void server_adjust_kinds(const struct scenario *scenario, unsigned weights[FAULT_KINDS])
{
	const struct system_traits *root = external_traits(root_group(scenario)->protocol);

	if (root->stopping) { /* Only a power cut loses data. */
		weights[FAULT_POWER_CUT] = weights[FAULT_POWER_CUT] ? 10 : 0;
		weights[FAULT_CRASH] = weights[FAULT_CRASH] ? 10 : 0;
	}
	if (root->own_files) {
		weights[FAULT_FULL_DISK] *= 3;
		weights[FAULT_WRITE_ERROR] *= 3;
	}
	if (root->own_transport) { /* TCP hides these from the program. */
		weights[FAULT_DUPLICATE] = weights[FAULT_REPLAY] = weights[FAULT_CORRUPT] = 0;
		weights[FAULT_DROP] = weights[FAULT_DROP] != 0;
	}
	if (!root->threads) /* `pause` and `slow_disk` have much the same effect there. */
		weights[FAULT_FREEZE] = weights[FAULT_STALLED_SYNC] = 0;
	if (!weights[FAULT_ROT]) /* Few servers claim to cope with a disk that cannot be read. */
		weights[FAULT_READ_ERROR] = 0;
	weights[FAULT_RUN] = commands_are_sampled(scenario) ? 8 : 0;
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		if (root->avoided_faults >> kind & 1)
			weights[kind] = 0;
}

unsigned server_vary_failover(struct sample *sample, const unsigned weights[FAULT_KINDS],
			      unsigned kind)
{
	if (kind == FAULT_PAUSE && weights[FAULT_FREEZE] && sample_chance(sample, 60))
		return FAULT_FREEZE;
	if (kind == FAULT_DELAY && weights[FAULT_STALLED_SYNC] && sample_chance(sample, 50))
		return FAULT_STALLED_SYNC;
	return kind;
}

/* A lost or late packet blocks a whole TCP connection, and a server needs many round trips to
 * start. With background anomalies and early faults, it thus completes few operations before the
 * heal, or none. */
void server_sample_health(struct sample *sample)
{
	if (!sample->scenario.traits.own_transport || sample->contended)
		return;
	sample->healthy = !sample->harsh && sample_chance(sample, 75);
	sample->clean_start = sample->healthy || sample_chance(sample, 90);
}

void server_delay_faults(struct sample *sample)
{
	enum { STARTUP_ROUNDS = 6 };
	struct scenario *scenario = &sample->scenario;
	nanoseconds start = sample_round(
		sample_clamp(sample->recovery + STARTUP_ROUNDS * sample->round, 0,
			     scenario->heal / (sample->healthy ? 4 : 2)));

	assert(sample->clean_start);
	for (unsigned i = 0; i < scenario->nemesis_count; i++) {
		nanoseconds *between = scenario->nemeses[i].between;

		if (between[0] < start && (!between[1] || between[1] > 2 * start))
			between[0] = start;
	}
}

/* Only the clients' history reveals a bug, so operations should cost as much as the idle cluster.
 */
int64_t server_raise_budget(const struct sample *sample, int64_t budget)
{
	enum { FAILOVERS = 4, LEAST_WITH_STALLS = 3000, LEAST_MOST = 4000 };
	const struct cluster_cost *cost = &sample->cost;

	if (!sample->scenario.traits.slow_start)
		return budget;
	nanoseconds fixed = cost->startup + cluster_cost_idle(cost, FAILOVERS * sample->recovery);
	int64_t least = sample_clamp(fixed / cost->event, 0, LEAST_MOST);

	if (races_replace_faults(sample)) /* Each stall should meet a request. */
		least = sample_clamp(least, LEAST_WITH_STALLS, LEAST_MOST);
	return budget > least ? budget : least;
}

/* The first seconds go into the boot and the first election. */
static struct nemesis *add_after_startup(struct sample *sample, int64_t faults)
{
	const struct scenario *scenario = &sample->scenario;
	struct nemesis *nemesis = sample_add_nemesis(sample);
	nanoseconds start = sample_clamp(sample->busy[0], sample->recovery, HOUR);

	nemesis->between[0] = sample_round(sample_clamp(start, 0, scenario->heal / 2));
	nemesis->every = (struct distribution){
		.kind = EXPONENTIAL,
		.a = sample_round(sample_clamp((scenario->heal - nemesis->between[0]) / faults,
					       2 * MILLISECOND, HOUR))};
	nemesis->lasts = sample_distribution(sample, sample->timeout / 2, true);
	nemesis->limit = (uint32_t)faults;
	return nemesis;
}

/* The other nodes fail over and keep serving, and the node returns with an outdated state. Faults
 * that overlap mostly prevent that. A node that keeps its memory has the most state to outdate. */
bool server_sample_absences(struct sample *sample, const unsigned weights[FAULT_KINDS])
{
	enum { ABSENCES_MAX = 4 };
	const struct scenario *scenario = &sample->scenario;
	const nanoseconds failover = sample_clamp(sample->recovery, 2 * MILLISECOND, HOUR / 4);
	unsigned kinds[FAULT_KINDS];
	const unsigned total = weights_select(FOR_ABSENCE, weights, kinds);

	if (!sample->healthy || !total || scenario_nodes(scenario) < 2 ||
	    !sample_chance(sample, 40))
		return false;
	nanoseconds start = sample_round(sample_clamp(sample->busy[0], failover, HOUR));

	assert(scenario->nemesis_count == 0);
	while (scenario->nemesis_count < ABSENCES_MAX && start + failover < scenario->heal) {
		struct nemesis *nemesis = sample_add_nemesis(sample);
		bool leader = sample_has_elections(scenario) && sample_chance(sample, 75);

		nemesis->target = (struct target){1,
						  {{leader ? TARGET_LEADER : TARGET_RANDOM, 0, 0}}};
		nemesis->between[0] = start;
		nemesis->every.a = sample_log(sample, failover / 3, failover * 2 / 3);
		nemesis->lasts.a = sample_log(sample, failover, 2 * failover);
		nemesis->limit = 1;
		nemesis->single_link = 0;
		nemesis->weight[sample_weighted(sample, kinds, FAULT_KINDS)] = 1;
		start += nemesis->every.a + nemesis->lasts.a;
	}
	if (scenario->nemesis_count && sample_chance(sample, 30))
		server_sample_faults(sample, weights);
	return scenario->nemesis_count > 0;
}

/* A write that was acknowledged too early is lost only if the power fails before its sync ends. */
static void sample_cuts_after_responses(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	struct nemesis *nemesis = add_after_startup(sample, sample_log(sample, 2, 8));
	const unsigned answer = MESSAGE_TYPES_MAX + MESSAGE_ANSWER;

	nemesis->after = (struct trigger){
		.kind = TRIGGER_SENT,
		.name = message_sort_name(root_group(scenario)->protocol, answer)};
	for (unsigned i = 0; i < scenario->group_count; i++)
		nemesis->after.types[i] = UINT64_C(1) << answer;
	nemesis->target = (struct target){sample_chance(sample, 60), {{TARGET_ALL, 0, 0}}};
	nemesis->weight[sample_chance(sample, 80) ? FAULT_POWER_CUT : FAULT_CRASH] = 1;
}

/* A crash closes the node's connections, but a power cut leaves its peers waiting. */
static void sample_silent_crashes(struct sample *sample)
{
	struct nemesis *nemesis = add_after_startup(sample, sample_log(sample, 1, 6));

	nemesis->target = (struct target){
		1, {{sample_chance(sample, 50) ? TARGET_LEADER : TARGET_RANDOM, 0, 0}}};
	nemesis->weight[FAULT_POWER_CUT] = 1;
}

/* Random nodes are upgraded, so that most runs spend a long time with both versions. */
static void sample_rolling_upgrade(struct sample *sample)
{
	int64_t nodes = scenario_nodes(&sample->scenario);
	struct nemesis *nemesis = add_after_startup(sample,
						    sample_uniform(sample, 2, 2 * nodes + 1));

	nemesis->target = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	nemesis->weight[FAULT_UPGRADE] = 1;
}

/* In some runs, another fault hits the node while its command is running, or just before. */
static void sample_commands(struct sample *sample, const unsigned weights[FAULT_KINDS])
{
	struct nemesis *nemesis = add_after_startup(sample, sample_log(sample, 2, 12));
	unsigned others[FAULT_KINDS];

	nemesis->target.count = 0;
	nemesis->weight[FAULT_RUN] = 3;
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		others[kind] = fault_kinds[kind].shape == FAULT_ON_PROCESSES ? weights[kind] : 0;
	if (!sample_chance(sample, 50))
		return;
	nanoseconds wait = sample_log(sample, MILLISECOND, sample->timeout / 2 + MILLISECOND);

	nemesis->weight[sample_weighted(sample, others, FAULT_KINDS)] += 1;
	nemesis->burst = 2;
	nemesis->limit *= 2;
	nemesis->wait = (struct distribution){UNIFORM, 0, sample_round(wait), 0};
}

/* A server reads most of its files only at a boot, so the same node also restarts. */
static void sample_bad_disk(struct sample *sample, const unsigned weights[FAULT_KINDS])
{
	struct nemesis *nemesis = add_after_startup(sample, sample_log(sample, 1, 4));
	bool fails_reads = weights[FAULT_READ_ERROR] && sample_chance(sample, 20);

	nemesis->target = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	nemesis->weight[fails_reads ? FAULT_READ_ERROR : FAULT_ROT] = 8;
	nemesis->weight[FAULT_CRASH] = 1;
	nemesis->burst = 2;
	nemesis->limit *= 2;
	if (fails_reads) /* The error must outlast the crash. */
		nemesis->lasts = (struct distribution){UNIFORM, MILLISECOND,
						       sample_round(sample->recovery), 0};
}

void server_sample_faults(struct sample *sample, const unsigned weights[FAULT_KINDS])
{
	const struct system_traits *root = external_traits(root_group(&sample->scenario)->protocol);

	if (root->stopping && weights[FAULT_POWER_CUT] && sample_chance(sample, 35))
		sample_cuts_after_responses(sample);
	if (root->killed && weights[FAULT_POWER_CUT] && sample_chance(sample, 30))
		sample_silent_crashes(sample);
	if (sample->scenario.traits.upgrades && sample_chance(sample, 75))
		sample_rolling_upgrade(sample);
	if (weights[FAULT_RUN] && sample_chance(sample, 75))
		sample_commands(sample, weights);
	if (root->visible_files && weights[FAULT_ROT] && weights[FAULT_POWER_CUT] &&
	    sample_chance(sample, 60))
		sample_bad_disk(sample, weights);
}

static bool detects_dead_connections(const struct scenario *scenario)
{
	for (unsigned i = 0; i < scenario->group_count; i++)
		if (external_traits(scenario->groups[i].protocol)->dead_connection_timeout)
			return true;
	return false;
}

/* If nodes never restart, a server may take a closed connection for the end of its peer. */
bool server_may_break_connections(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (!scenario->traits.peer_sockets || scenario_nodes(scenario) < 2 ||
	    !sample->fault_weights[FAULT_PARTITION])
		return false;
	return sample->model.survives_restart || detects_dead_connections(scenario);
}

/* Resets a few of the connections with which servers replace broken ones, right after this call. */
static void reset_new_connections(struct sample *sample, const char *call)
{
	enum { ATTEMPTS = 16 };

	if (sample->scenario.nemesis_count == NEMESES_MAX)
		return;
	struct nemesis *nemesis = add_after_startup(sample, ATTEMPTS);
	const bool parsed = trigger_parse(&sample->scenario, call, &nemesis->after);

	assert(parsed);
	nemesis->target.count = 0;
	nemesis->limit = (uint32_t)sample_uniform(sample, 1, 3);
	nemesis->weight[FAULT_RESET_CONNECTION] = 1;
}

/* A restart replaces a node's connections, so a test of their detection mostly gets no other fault.
 */
void server_sample_connections(struct sample *sample)
{
	struct scenario *scenario = &sample->scenario;

	if (!server_may_break_connections(sample) || sample->race || sample->large_value)
		return;
	const bool tests_detection = detects_dead_connections(scenario) &&
				     sample_chance(sample, 35);

	if (tests_detection && sample_chance(sample, 70))
		scenario->nemesis_count = 0;
	if (scenario->nemesis_count == NEMESES_MAX ||
	    !(tests_detection || sample_chance(sample, 20)))
		return;
	struct nemesis *nemesis = add_after_startup(sample, sample_log(sample, 2, 8));

	nemesis->target = (struct target){1, {{TARGET_RANDOM, 0, 0}}};
	nemesis->weight[FAULT_DEAD_CONNECTION] = 1;
	nemesis->weight[FAULT_RESET_CONNECTION] = !tests_detection;
	nemesis->lasts = (struct distribution){
		.a = sample_clamp(tests_detection ? scenario->heal : 2 * sample->recovery, 1,
				  HOUR)};
	if (tests_detection)
		return;
	reset_new_connections(sample, "call accept");
	/* getsockopt() reports the end of a non-blocking connect(). */
	reset_new_connections(sample,
			      sample_chance(sample, 60) ? "call getsockopt" : "call connect");
}
