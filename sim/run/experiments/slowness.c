/* See slowness.h. */
#include "sim/run/experiments/slowness.h"

#include <stdarg.h>

#include "sim/base/compare.h"
#include "sim/base/cut.h"
#include "sim/run/context.h"
#include "sim/run/experiments/delays.h"
#include "sim/run/experiments/drain.h"
#include "sim/run/experiments/livelock.h"

/* The argument of slowness_report(), during that call. */
static const struct missed_bound *reported_miss(const struct theatre *theatre)
{
	static const struct missed_bound none;

	return theatre->miss ? theatre->miss : &none;
}

void slowness_report(struct world *world, struct missed_bound miss, enum rule_id rule,
		     const char *format, ...)
{
	char sentence[2 * SENTENCE_MAX]; /* check_report() marks the end of a longer one. */
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(sentence, sizeof(sentence), format, arguments);
	va_end(arguments);
	theatre_of(world)->miss = &miss;
	check_report(world, rule, NO_PROCESS, "%s", sentence);
	theatre_of(world)->miss = NULL;
}

/* Returns the last operation that ended without a result, or 0 if a later one succeeded. */
static request_id last_failure(struct world *world)
{
	for (size_t i = history_count(world); i-- > 0 && history_at(world, i)->type != HISTORY_OK;)
		if (history_at(world, i)->type == HISTORY_INFO ||
		    history_at(world, i)->type == HISTORY_FAIL)
			return history_at(world, i)->id;
	return 0;
}

/* Describes the drain for a violation. Returns false if none applies. */
static bool plan_drain(const struct theatre *theatre, const struct violation *violation,
		       struct drain *drain)
{
	struct world *world = theatre->world;
	const struct missed_bound *miss = reported_miss(theatre);
	const bool is_recovery = violation->judge == JUDGE_LIVENESS ||
				 violation->judge == JUDGE_PROGRESS;

	if (miss->is_stuck || violation->rule_id == RULE_FINAL_CHECK_FAILED ||
	    violation->rule_id == RULE_MEMBERSHIP_STUCK || theatre->stepped)
		return false;
	*drain = (struct drain){.id = miss->request,
				.stop = miss->stop,
				.quorum = miss->quorum,
				.needs_proof = violation->judge != JUDGE_RESPONSIVENESS};
	if (violation->request)
		drain->id = violation->request;
	else if ((violation->judge == JUDGE_USEFULNESS && !miss->request) ||
		 violation->rule_id == RULE_NO_RESPONSE_AFTER_HEAL ||
		 (violation->rule_id == RULE_OPERATIONS_PENDING && workload_open(world)))
		drain->id = last_failure(world);
	const struct history_record *invocation = history_invocation(world, drain->id);

	drain->goal = is_recovery ? DRAIN_RECOVERY : DRAIN_RESULT;
	drain->least = world->now;
	drain->sent = invocation ? invocation->time : world->now;
	/* A backlog may have ended just before the bound, and left no time to settle. */
	if (!invocation && miss->observed)
		drain->stop = greater(theatre->result->healed + 1,
				      miss->observed - 2 * scenario_patience(theatre->scenario));
	if (!drain->stop)
		drain->stop =
			lesser(world->now, drain->sent + theatre->scenario->workload.timeout) - 1;
	return is_recovery || invocation;
}

/* Describes the drain with fast disks that follows a failed one. Returns false if none applies. A
 * recovery says nothing about a single request that was held or dropped. */
static bool plan_fast_disks(const struct theatre *theatre, struct drain *drain)
{
	const struct missed_bound *miss = reported_miss(theatre);
	const bool lacks_progress = drain->goal == DRAIN_RECOVERY && !theatre->world->healed;

	if (!miss->slow_leader &&
	    !((miss->unsettled || lacks_progress) && delays_have_slow_syncs(theatre)))
		return false;
	drain->goal = DRAIN_FAST_DISKS;
	drain->before_heal = miss->slow_leader;
	drain->completed = 0;
	drain->proof = (struct proof){0};
	if (miss->unsettled)
		drain->stop = theatre->world->now - 1;
	return true;
}

/* Writes a clause on the experiment that the system has passed. */
static void describe_slowness(const struct drain *drain, char *text, size_t size)
{
	const char *change = "without requests";
	char stop[TIME_TEXT_MAX], completed[TIME_TEXT_MAX], nodes[SET_TEXT_MAX];

	if (drain->goal == DRAIN_FAST_DISKS)
		change = drain->before_heal ? "without its slow leader's faults"
					    : "with fast disks";
	snprintf(text, size, "; the system is slow, not stuck: %s after %s, it finished by %s%s%s",
		 change, time_text(drain->stop, stop), time_text(drain->completed, completed),
		 drain->syncing ? ", after a long fsync of " : "",
		 drain->syncing ? set_text(drain->syncing, nodes) : "");
}

/* Performs the experiments for a planned drain, and adds their result to the message. */
static bool is_slow(struct theatre *theatre, struct drain *drain, struct violation *violation)
{
	char *end = violation->sentence + strlen(violation->sentence);
	const size_t room = SENTENCE_MAX - strlen(violation->sentence);

	while (!drain_completes(theatre, drain)) {
		if (drain->proof.refutation[0])
			cut_format(end, room,
				   "; slowness does not explain this: in a repetition without load "
				   "or delays, %s",
				   drain->proof.refutation);
		if (drain->goal == DRAIN_FAST_DISKS || !plan_fast_disks(theatre, drain))
			return false;
	}
	/* A slow leader must not count as a livelock either. */
	const bool heals = reported_miss(theatre)->slow_leader;
	const char *starved = drain->needs_proof ? livelock_explains(theatre, drain, heals) : NULL;

	violation->is_livelock = starved != NULL;
	if (starved)
		snprintf(end, room, LIVELOCK_CLAUSE, starved);
	else
		describe_slowness(drain, end, room);
	return !starved;
}

bool slowness_excuses(struct world *world, struct violation *violation)
{
	struct theatre *theatre = theatre_of(world);
	struct drain drain = {0};
	const bool is_bound = violation->judge != JUDGE_RESPONSIVENESS;
	const bool stands = is_bound && !theatre->policy.excuses_slowness;
	const bool skips_experiments = (stands && theatre->options->verdict_only) ||
				       (is_bound && theatre->options->presumes_stuck);

	if (theatre->slow || skips_experiments || !plan_drain(theatre, violation, &drain) ||
	    !is_slow(theatre, &drain, violation))
		return theatre->slow || (drain.failed && !is_bound);
	obligations_note_as(&theatre->result->obligations, DEMAND_WAIVED, OBLIGATION_REQUEST_PROMPT,
			    "", 0, 1);
	/* A later finding would not reproduce, because its saved scenario would fail here. */
	if (is_bound && !stands)
		theatre->slow = world->stop = true;
	return !stands;
}

bool slowness_excuses_operation(struct world *world, request_id id, bool skips_checks)
{
	const struct theatre *theatre = theatre_of(world);
	const struct violation miss = {.judge = JUDGE_USEFULNESS, .request = id};
	struct drain drain = {0};

	if (!theatre->policy.excuses_slowness || theatre->options->unjudged ||
	    theatre->options->repetition || !plan_drain(theatre, &miss, &drain))
		return false;
	drain.needs_proof = skips_checks;
	/* The proof repeats the operation, which a full queue may have refused. */
	if (skips_checks)
		drain.goal = DRAIN_RECOVERY;
	return drain_completes(theatre, &drain);
}
