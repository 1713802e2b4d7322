/*
 * Samples runs in which leaders transfer their role without hearing of the result.
 *
 * A leader that steps down without a quorum does so before any follower's timeout, so only such a
 * transfer gives the cluster two leaders. A stale read then needs a write at the new leader, and a
 * read of its key at the old one, within one timeout. These runs are therefore short and busy.
 *
 * Some of them replay messages to the old leader. If it identifies a round of confirmations by a
 * follower's request, copies of that request and of the replies confirm the reads that wait.
 */
#include "sim/sampler/internal.h"
#include "sim/world/groups/declarations.h"
#include "sim/world/guard/contract.h"

enum { OPERATIONS_PER_TIMEOUT = 20, TIMEOUTS_PER_RUN = 10 };

static bool has_reads(const struct scenario *scenario)
{
	const struct app *app = asked_group(scenario)->app;

	for (unsigned i = 0; i < operation_count(app); i++)
		if (app->operations[i].reads && scenario->workload.weight[i])
			return true;
	return false;
}

static bool suits_handovers(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct cluster_group *group = root_group(scenario);

	if (!sample_has_elections(scenario) || scenario->group_count > 1 || group->nodes < 3)
		return false;
	if (scenario->traits.black_box) /* No trigger sees the requests to a server. */
		return false;
	if (sample->harsh || !has_reads(scenario))
		return false;
	return !scenario->fault_count && sample_is_free(sample, scenario->nemeses) &&
	       sample_is_free(sample, &scenario->voters_change);
}

static bool allows_replays(const struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;
	const struct fault replay = {.kind = FAULT_REPLAY, .amount = PROBABILITY_ONE};

	return !scenario->connections && !sample->no_duplicates &&
	       !group_excludes(scenario, root_group(scenario), &replay);
}

void handovers_sample_plan(struct sample *sample)
{
	const struct cluster_group *group = root_group(&sample->scenario);
	/* With this evidence, a checker detects an unconfirmed read even under a single leader. */
	const bool confirms = protocol_observes(group->protocol, SAW_READ_CONFIRMED);

	if (!suits_handovers(sample))
		return;
	const bool transfers =
		declarations_resolve(group->protocol, group_options(group)).transfers_leadership &&
		sample_chance(sample, confirms ? 6 : 30);

	if (transfers)
		sample->plan = &plans[PLAN_HANDOVER];
	else if (allows_replays(sample) && sample_chance(sample, 6))
		sample->plan = &plans[PLAN_REPLAY];
}

nanoseconds handovers_length(struct sample *sample)
{
	return 2 * sample->recovery + TIMEOUTS_PER_RUN * sample->timeout;
}

/* A leader may refuse a transfer until the heir has its whole log, so writes must leave gaps. */
nanoseconds handovers_interval(struct sample *sample)
{
	const struct scenario *scenario = &sample->scenario;

	if (!scenario->heal_events) /* That limits the cost. */
		return 0;
	/* Retries before the first election would use up the events. */
	if (sample_length_is_free(sample))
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
