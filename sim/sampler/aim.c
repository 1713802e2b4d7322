/* Turns each target of an aim into a nemesis that waits for the target's point. See aim.h. */
#include <string.h>

#include "sim/sampler/recovery.h"
#include "sim/server_config/names.h"

/* A fixed environment gets only aimed stalls. */
bool aim_applies(const struct scenario *frame)
{
	return frame->sampling && frame->strategy.mixed &&
	       (!frame->traits.fixed_environment || aim_adds_faults(frame));
}

bool aim_is_site(const char *point)
{
	return !strncmp(point, "site ", strlen("site "));
}

bool aim_is_recovery(const char *point)
{
	return !strncmp(point, "recovery ", strlen("recovery "));
}

static bool is_socket_point(const char *point)
{
	if (strncmp(point, "call ", strlen("call ")) != 0)
		return false;
	for (unsigned call = SOCKET_CONNECT; call < POINT_CALLS; call++)
		if (!strncmp(point + strlen("call "), point_call_names[call],
			     strlen(point_call_names[call])))
			return true;
	return false;
}

bool aim_is_storage_point(const char *point)
{
	size_t size = strcspn(point, " ") + 1;

	return !strncmp(point, "wrote ", size) ||
	       (!strncmp(point, "call ", size) && !is_socket_point(point));
}

/* The window around a point is mostly one in which the node must not stop, or must not be late.
 * At a point of storage, crashes and power cuts get a higher weight. */
static unsigned sample_kind(struct sample *sample, bool storage)
{
	const unsigned *usable = sample->fault_weights;
	unsigned weights[FAULT_KINDS];
	const unsigned total = weights_select(FOR_POINT, usable, weights);

	weights[FAULT_CRASH] *= storage ? 4 : 1;
	weights[FAULT_POWER_CUT] *= storage ? 4 : 1;
	return sample_weighted(sample, total && sample_chance(sample, 75) ? weights : usable,
			       FAULT_KINDS);
}

/* The fault comes at once, within a few syncs, within a round trip or within a failover. */
static struct distribution sample_delay(struct sample *sample, bool storage)
{
	const nanoseconds longest[] = {0, 3 * distribution_p99(&sample->scenario.disk.sync),
				       sample->round, sample->recovery};
	nanoseconds wait = sample_round(
		longest[SAMPLE_PICK(sample, 40, storage ? 80 : 25, 25, 10)]);

	return (struct distribution){wait ? UNIFORM : CONSTANT, 0, sample_clamp(wait, 0, HOUR), 0};
}

static struct distribution sample_length(struct sample *sample)
{
	nanoseconds length = sample_chance(sample, 40)
				     ? sample_log(sample, sample->timeout / 50, sample->timeout)
				     : sample_log(sample, sample->timeout, 4 * sample->recovery);

	length = sample_clamp(length, MILLISECOND, HOUR);
	return (struct distribution){UNIFORM, length / 2, length, 0};
}

/* The nemesis starts to wait before the point's first occurrence, or before a later one. A frequent
 * point gets several faults, because each costs less than another run. */
static void sample_attempts(struct sample *sample, const struct aim_target *target,
			    struct nemesis *nemesis)
{
	nanoseconds unit = sample->scenario.heal / UINT16_MAX;
	nanoseconds first = unit * target->first / 2, last = unit * target->last;
	int64_t most = sample->cost.slow ? 3 : 24;
	int64_t faults = sample_uniform(sample, 1, sample_clamp(target->count, 1, most));

	if (target->count > 1 && sample_chance(sample, 50))
		first = sample_uniform(sample, first, last * 3 / 4);
	nemesis->between[0] = sample_round(first);
	nemesis->every = (struct distribution){
		.kind = EXPONENTIAL,
		.a = sample_round(sample_clamp((last - first) / (4 * faults), MILLISECOND, HOUR))};
	/* An attempt is an event, and a point that comes early needs frequent ones. */
	nemesis->between[1] = sample_clamp(nemesis->between[0] + 200 * nemesis->every.a, 1,
					   sample->scenario.heal);
	nemesis->limit = (uint32_t)faults;
}

/* Returns the fault that makes the point's system call fail, or FAULT_KINDS. */
static unsigned error_at(const struct sample *sample, const struct trigger *trigger)
{
	static const unsigned errors[FILE_OPERATIONS] = {
		[FILE_OPEN] = FAULT_FULL_DISK,        [FILE_WRITE] = FAULT_FULL_DISK,
		[FILE_FALLOCATE] = FAULT_FULL_DISK,   [FILE_MKDIR] = FAULT_FULL_DISK,
		[FILE_FSYNC] = FAULT_WRITE_ERROR,     [FILE_FDATASYNC] = FAULT_WRITE_ERROR,
		[FILE_RENAME] = FAULT_METADATA_ERROR, [FILE_LINK] = FAULT_METADATA_ERROR,
		[FILE_UNLINK] = FAULT_METADATA_ERROR, [FILE_FTRUNCATE] = FAULT_METADATA_ERROR,
		[FILE_READ] = FAULT_READ_ERROR};

	for (unsigned call = 0; call < FILE_OPERATIONS; call++) {
		/* These errors may have no weight, because only aims inject them. */
		const bool is_only_aimed = errors[call] == FAULT_METADATA_ERROR ||
					   (call == FILE_READ && trigger->kind == TRIGGER_RECOVERY);
		const unsigned like = is_only_aimed ? FAULT_WRITE_ERROR : errors[call];

		if (trigger->name == point_call_names[call] && sample->fault_weights[like])
			return errors[call];
	}
	return FAULT_KINDS;
}

/* Fails the call itself. If the error is brief, later calls succeed and do not stop the server. The
 * loss from an ignored error shows only after a restart, so a second nemesis may cut the power. */
static void fail_call(struct sample *sample, struct nemesis *nemesis, unsigned error)
{
	const nanoseconds sync = distribution_typical(&sample->scenario.disk.sync) * 3 / 2 +
				 MICROSECOND;

	assert(trigger_allows_before(&nemesis->after));
	const struct trigger returned = nemesis->after;

	nemesis->after.before = true;
	nemesis->target.count = 0;
	nemesis->every.kind = CONSTANT; /* Both nemeses wait for the same calls. */
	nemesis->weight[error] = 1;
	const bool brief = sample_chance(sample, 60);

	if (brief && error == FAULT_WRITE_ERROR) /* A sync fails at its end, however late. */
		nemesis->until = returned;
	else if (brief)
		nemesis->lasts = (struct distribution){.a = sample_clamp(sync, 1, HOUR)};
	if (!sample->fault_weights[FAULT_POWER_CUT] || sample->tests_recovery ||
	    sample->scenario.nemesis_count == NEMESES_MAX || !sample_chance(sample, 70))
		return;
	struct nemesis *cut = sample_add_nemesis(sample);
	nanoseconds wait = sample_log(sample, 4 * sync, sample->timeout);

	*cut = *nemesis;
	cut->after = returned;
	cut->until = (struct trigger){0};
	cut->lasts = (struct distribution){
		.a = sample_log(sample, sample->timeout / 100, sample->timeout)};
	cut->weight[error] = 0;
	cut->weight[FAULT_POWER_CUT] = 1;
	cut->wait = (struct distribution){.a = sample_clamp(wait, MILLISECOND, HOUR)};
}

/* Stops the node during one of its next few syncs, and restarts it at once. Few of the resulting
 * states are harmful, so a node that boots cheaply is stopped at most occurrences of the point. */
static void interrupt_syncs(struct sample *sample, struct nemesis *nemesis)
{
	enum { ATTEMPTS = 64 };
	const struct scenario *scenario = &sample->scenario;
	nanoseconds syncs = sample_uniform(sample, 1, 3) *
			    distribution_typical(&scenario->disk.sync);

	nemesis->target.count = 0;
	nemesis->wait = (struct distribution){UNIFORM, 0,
					      sample_clamp(sample_round(syncs), 1, HOUR), 0};
	nemesis->lasts = (struct distribution){
		.a = sample_log(sample, sample->timeout / 100, sample->timeout / 10)};
	nemesis->weight[FAULT_POWER_CUT] = 1;
	/* The crash of a server keeps its unsynced writes, which gives other states. */
	nemesis->weight[FAULT_CRASH] = scenario->traits.visible_files &&
				       sample->fault_weights[FAULT_CRASH];
	if (sample->cost.slow)
		return;
	nemesis->between[0] = 0;
	nemesis->between[1] = scenario->heal;
	nemesis->every.a = sample_round(sample_clamp(scenario->heal / ATTEMPTS, MILLISECOND, HOUR));
	nemesis->limit = ATTEMPTS;
}

/* Cuts the power before an abort record is durable. Recovery can commit only if all participants
 * are still prepared, so a second nemesis isolates a voter until the coordinator gives up. */
static void interrupt_abort(struct sample *sample, struct nemesis *nemesis)
{
	struct trigger vote;

	interrupt_syncs(sample, nemesis);
	nemesis->wait = (struct distribution){0};
	if (!sample->fault_weights[FAULT_ISOLATE] ||
	    sample->scenario.nemesis_count == NEMESES_MAX ||
	    !trigger_parse(&sample->scenario, "observed TXN_VOTED", &vote))
		return;
	struct nemesis *isolation = sample_add_nemesis(sample);

	*isolation = *nemesis;
	isolation->after = vote;
	isolation->until = nemesis->after;
	isolation->lasts.a = sample_clamp(8 * sample->timeout, MILLISECOND, HOUR);
	memset(isolation->weight, 0, sizeof(isolation->weight));
	isolation->weight[FAULT_ISOLATE] = 1;
}

static void inject_any_fault(struct sample *sample, struct nemesis *nemesis, bool storage)
{
	nemesis->after.before = trigger_allows_before(&nemesis->after) && sample_chance(sample, 40);
	if (sample_chance(sample, 75))
		nemesis->target.count = 0; /* The faults affect the node that reaches the point. */
	if (!nemesis->after.before)
		nemesis->wait = sample_delay(sample, storage);
	nemesis->burst = sample_chance(sample, 25) ? 2 : 1;
	nemesis->limit *= nemesis->burst;
	nemesis->same_target = sample_chance(sample, 60) ? PROBABILITY_ONE : 0;
	for (unsigned i = 0; i < nemesis->burst; i++)
		nemesis->weight[sample_kind(sample, storage)]++;
}

/* Breaks the connection between this call and the next one. */
static void break_after_call(struct sample *sample, struct nemesis *nemesis)
{
	nemesis->target.count = 0;
	nemesis->weight[sample_chance(sample, 85) ? FAULT_RESET_CONNECTION
						  : FAULT_DEAD_CONNECTION] = 1;
}

/* Mostly fails the call. Otherwise the node stops again, in the middle of its recovery. */
static void disturb_recovery(struct sample *sample, const struct aim *aim, unsigned target,
			     struct nemesis *nemesis, unsigned error)
{
	recovery_sample_attempts(sample, aim, target, nemesis);
	nemesis->lasts.a = sample_log(sample, sample->timeout / 100, sample->timeout / 10);
	if (error != FAULT_KINDS && sample_chance(sample, 75)) {
		fail_call(sample, nemesis, error);
		return;
	}
	nemesis->after.before = sample_chance(sample, 50);
	nemesis->weight[FAULT_POWER_CUT] = 1;
	nemesis->weight[FAULT_CRASH] = sample->fault_weights[FAULT_CRASH] != 0;
}

static void add_nemesis(struct sample *sample, const struct aim *aim, unsigned index)
{
	const struct aim_target *target = &aim->targets[index];
	const bool storage = aim_is_storage_point(target->point);
	struct trigger trigger;

	assert(target->count > 0 && target->first <= target->last);
	/* A resampled option can remove the point. */
	if (!trigger_parse(&sample->scenario, target->point, &trigger))
		return;
	sample->pcg = choice_pcg(&(struct choices){.seed = target->seed},
				 choice_address(CHOICE_WORLD, 1, 0, SAMPLE_STAGES, 0));
	if (trigger.kind == TRIGGER_SITE) {
		races_add_stalls(sample, target);
		return;
	}
	if (trigger.kind == TRIGGER_RECOVERY && !sample->fault_weights[FAULT_POWER_CUT])
		return;
	const unsigned error = error_at(sample, &trigger);
	struct nemesis *nemesis = sample_add_nemesis(sample);

	nemesis->after = trigger;
	nemesis->aimed = true;
	if (trigger.kind == TRIGGER_RECOVERY) {
		disturb_recovery(sample, aim, index, nemesis, error);
		return;
	}
	sample_attempts(sample, target, nemesis);
	nemesis->lasts = sample_length(sample);
	if (is_socket_point(target->point) && server_may_break_connections(sample))
		break_after_call(sample, nemesis);
	else if (!strcmp(target->point, "wrote unsynced_abort") &&
		 sample->fault_weights[FAULT_POWER_CUT])
		interrupt_abort(sample, nemesis);
	else if (error != FAULT_KINDS && sample_chance(sample, 50))
		fail_call(sample, nemesis, error);
	else if ((storage || sample->scenario.traits.visible_files) &&
		 sample->fault_weights[FAULT_POWER_CUT] && sample_chance(sample, 50))
		interrupt_syncs(sample, nemesis);
	else
		inject_any_fault(sample, nemesis, storage);
}

void aim_sample_faults(struct sample *sample, const struct aim *aim)
{
	struct scenario *scenario = &sample->scenario;
	const bool at_site = aim->target_count && aim_is_site(aim->targets[0].point);
	unsigned total = sample->race != RACE_NONE;

	for (unsigned kind = 0; kind < FAULT_KINDS; kind++)
		total += sample->fault_weights[kind];
	if (total && !sample->tests_recovery &&
	    (aim->calm || (races_change_leaders(sample) && at_site)) && aim->target_count)
		scenario->nemesis_count = at_site ? sample->usual_nemeses : 0;
	for (unsigned i = 0; total && i < aim->target_count; i++) {
		unsigned before = scenario->nemesis_count;

		if (before < NEMESES_MAX)
			add_nemesis(sample, aim, i);
		sample->aimed_nemeses[i] = scenario->nemesis_count > before ? before + 1 : 0;
	}
}

unsigned sample_aimed_nemesis(const struct sample *sample, unsigned target)
{
	assert(target < AIM_TARGETS_MAX);
	return sample->aimed_nemeses[target];
}
