/* See slowness.h. */
#include "sim/run/experiments/slowness.h"

#include <stdarg.h>

#include "sim/base/compare.h"
#include "sim/run/context.h"
#include "sim/run/experiments/drain.h"
#include "sim/run/experiments/livelock.h"
#include "sim/run/experiments/slow_disks.h"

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
	*drain = (struct drain){.id = miss->request, .stop = miss->stop};
	if (violation->request)
		drain->id = violation->request;
	else if (violation->judge == JUDGE_USEFULNESS ||
		 violation->rule_id == RULE_NO_RESPONSE_AFTER_HEAL)
		drain->id = last_failure(world);
	const struct history_record *invocation = history_invocation(world, drain->id);

	drain->goal = is_recovery ? DRAIN_RECOVERY : DRAIN_RESULT;
	drain->least = world->now;
	drain->sent = invocation ? invocation->time : world->now;
	if (!drain->stop)
		drain->stop =
			lesser(world->now, drain->sent + theatre->scenario->workload.timeout) - 1;
	return is_recovery || invocation;
}

/* Adds the result of an experiment that the system has passed to the violation's message. */
static void describe_slowness(const struct drain *drain, const char *change,
			      struct violation *violation)
{
	const size_t length = strlen(violation->sentence);
	char stop[TIME_TEXT_MAX], completed[TIME_TEXT_MAX], nodes[SET_TEXT_MAX];

	snprintf(violation->sentence + length, SENTENCE_MAX - length,
		 "; the system is slow, not stuck: %s after %s, it finished by %s%s%s", change,
		 time_text(drain->stop, stop), time_text(drain->completed, completed),
		 drain->syncing ? ", after a long fsync of " : "",
		 drain->syncing ? set_text(drain->syncing, nodes) : "");
}

/* Performs the experiments for a planned drain, and adds their result to the message. */
static bool is_slow(const struct theatre *theatre, struct drain *drain, struct violation *violation)
{
	const size_t length = strlen(violation->sentence);
	const struct missed_bound *miss = reported_miss(theatre);
	const char *change = "without requests";

	if (!drain_completes(theatre, drain)) {
		if (!slow_disks_explain(theatre, miss, drain))
			return false;
		change = miss->slow_leader ? "without its slow leader's faults" : "with fast disks";
	}
	drain->before_heal = miss->slow_leader;
	if (violation->judge == JUDGE_RESPONSIVENESS || !livelock_confirmed(theatre, drain)) {
		describe_slowness(drain, change, violation);
		return true;
	}
	snprintf(violation->sentence + length, SENTENCE_MAX - length,
		 "; this is a livelock: it ends with the load, but until then no node commits, "
		 "applies or serves anything");
	return false;
}

bool slowness_excuses(struct world *world, struct violation *violation)
{
	struct theatre *theatre = theatre_of(world);
	struct drain drain = {0};
	const bool is_bound = violation->judge != JUDGE_RESPONSIVENESS;
	const bool stands = is_bound && !theatre->sample &&
			    !(theatre->scenario->waived >> OBLIGATION_REQUEST_PROMPT & 1);

	if (theatre->slow || (stands && theatre->options->verdict_only) ||
	    !plan_drain(theatre, violation, &drain) || !is_slow(theatre, &drain, violation))
		return theatre->slow || (drain.failed && !is_bound);
	obligations_note(&theatre->result->obligations, OBLIGATION_REQUEST_PROMPT, "", 0, 1);
	/* A later finding would not reproduce, because its saved scenario would fail here. */
	if (is_bound && !stands)
		theatre->slow = world->stop = true;
	return !stands;
}

bool slowness_excuses_operation(struct world *world, request_id id)
{
	const struct theatre *theatre = theatre_of(world);
	const struct violation miss = {.judge = JUDGE_USEFULNESS, .request = id};
	struct drain drain = {0};

	return theatre->sample && !theatre->options->unjudged && !theatre->options->repetition &&
	       plan_drain(theatre, &miss, &drain) && drain_completes(theatre, &drain);
}
