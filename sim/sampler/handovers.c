/*
 * Samples runs in which leaders transfer their role without hearing of the result.
 *
 * A leader that steps down without a quorum does so before any follower's timeout, so only such a
 * transfer gives the cluster two leaders. A stale read then needs a write at the new leader, and a
 * read of its key at the old one, within one timeout. These runs are therefore short and busy.
 *
 * Some of them replay messages to the old leader. If it identifies a round of confirmations by a
 * follower's request, copies of that request and of the replies confirm the reads that wait. Others
 * get their second leader from a jump of the followers' wall clocks.
 */
#include "sim/sampler/internal.h"
#include "sim/world/guard/contract.h"

enum { OPERATIONS_PER_TIMEOUT = 20, TIMEOUTS_PER_RUN = 10 };

/* Few protocols read the wall clock. A separate stream leaves their other runs as they are. */
static bool has_clock_failovers(const struct sample *sample)
{
	struct pcg32 outline = sample->pcg;
	struct pcg32 own = pcg32_seeded(pcg32_next64(&outline), SAMPLE_STAGES + 1);

	return pcg32_below(&own, 100) < 3;
}

void handovers_sample_plan(struct sample *sample)
{
	const struct cluster_group *group = root_group(&sample->scenario);
	/* With this evidence, a checker detects an unconfirmed read even under a single leader. */
	const bool confirms = protocol_observes(group->protocol, SAW_READ_CONFIRMED);

	if (sample->harsh)
		return;
	if (sample_allows(sample, PLAN_HANDOVER) && sample_chance(sample, confirms ? 6 : 30))
		sample->plan = &plans[PLAN_HANDOVER];
	else if (sample_allows(sample, PLAN_REPLAY) && sample_chance(sample, 6))
		sample->plan = &plans[PLAN_REPLAY];
	else if (sample_allows(sample, PLAN_CLOCK_FAILOVER) && has_clock_failovers(sample))
		sample->plan = &plans[PLAN_CLOCK_FAILOVER];
}

nanoseconds handovers_length(struct sample *sample)
{
	return 2 * sample->recovery + TIMEOUTS_PER_RUN * sample->timeout;
}

/* A leader may refuse a transfer until the heir has its whole log, so writes must leave gaps. */
nanoseconds handovers_interval(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	/* A run of a fixed length has no budget of events. */
	if (!scenario->heal_events && sample_is_free(sample, &scenario->workload.interval))
		SAMPLE_SET(sample, workload.operations,
			   2 * TIMEOUTS_PER_RUN * OPERATIONS_PER_TIMEOUT);
	/* Retries before the first election would use up the events. */
	if (!scenario->workload.rate_point_count && !scenario->workload.script_count)
		SAMPLE_SET(sample, workload.starts,
			   sample_clamp(sample->recovery, 0, scenario->heal / 2));
	return sample->timeout / OPERATIONS_PER_TIMEOUT + sample->round / 2;
}

bool handovers_sample_faults(struct sample *sample)
{
	if (!sample->fault_weights[FAULT_CUT])
		return false;
	const bool replays = sample_follows(sample, PLAN_REPLAY);
	const nanoseconds pause = sample_clamp(
		sample_log(sample, sample->timeout / 2, sample->timeout), 2 * MILLISECOND, HOUR);
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->pattern = replays ? PATTERN_REPLAYED_ROUND : PATTERN_HANDOVER;
	nemesis->target.count = 0;
	nemesis->every = (struct distribution){.kind = EXPONENTIAL,
					       .a = sample_clamp(pause / 8, 2 * MILLISECOND, HOUR)};
	nemesis->lasts = (struct distribution){UNIFORM, pause / 2, pause, 0};
	nemesis->wait = (struct distribution){
		UNIFORM, 0, sample_clamp(sample_round(sample->round / 8), 1, pause), 0};
	nemesis->weight[replays ? FAULT_CUT : FAULT_TRANSFER] = 1;
	/* After a request, the leader may be confirming a read. */
	nemesis->after = (struct trigger){
		.kind = TRIGGER_RECEIVED,
		.name = "request",
		.types = {UINT64_C(1) << (MESSAGE_TYPES_MAX + MESSAGE_REQUEST)}};
	return true;
}

bool handovers_sample_jumps(struct sample *sample)
{
	if (!sample->fault_weights[FAULT_CUT] || !sample->fault_weights[FAULT_CLOCK_JUMP])
		return false;
	const nanoseconds timeout = sample_round(
		sample_clamp(sample->timeout, 2 * MILLISECOND, HOUR / 4));
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->pattern = PATTERN_CLOCK_FAILOVER;
	nemesis->target.count = 0;
	nemesis->every = (struct distribution){.kind = EXPONENTIAL, .a = timeout};
	nemesis->lasts = (struct distribution){UNIFORM, timeout, 3 * timeout, 0};
	/* The last heartbeat must arrive before the jump. */
	nemesis->wait = (struct distribution){
		UNIFORM, 0, sample_clamp(sample_round(2 * sample->round), 1, timeout), 0};
	nemesis->weight[FAULT_CLOCK_JUMP] = 1;
	return true;
}
