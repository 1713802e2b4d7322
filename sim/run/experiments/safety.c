/* See safety.h. */
#include "sim/run/experiments/safety.h"

#include "sim/base/cut.h"
#include "sim/check/ledger.h"
#include "sim/check/steps/broken_guards.h"
#include "sim/run/context.h"

bool safety_note_violation(void *context, const struct violation *violation)
{
	struct safety_record *record = context;
	const enum judge checker = violation->judge;
	/* An experiment's own load or short delays may cause a storm. */
	const bool is_safety = judges[checker].part_of != PART_OF_LIVE && checker != JUDGE_NO_STORM;
	const bool is_void = record->ignores_final_reads && (checker == JUDGE_WORKLOAD_PROPERTY ||
							     checker == JUDGE_CONVERGED_READS);

	if (is_safety && !is_void && !record->violation.rule_id)
		record->violation = *violation;
	return true;
}

void safety_note_guard(struct safety_record *record, const struct world *world)
{
	if (world->check && broken_guards_first(world))
		record->broken_guard = *broken_guards_first(world);
}

bool safety_is_checked(const struct theatre *theatre, const struct repetition *repetition)
{
	return repetition->change && theatre->world->check && !check_convicted(theatre->world) &&
	       !theatre->in_experiment.rule_id;
}

/* Returns a violation with the same finding ID, but without references to the experiment's events.
 */
static struct violation restate(const struct world *world, const struct repetition *repetition,
				const struct violation *found)
{
	struct violation violation = *found;
	char time[TIME_TEXT_MAX];

	if (found->fact_count && found->fact[0].fact.process < world->process_count)
		violation.process = found->fact[0].fact.process;
	violation.time = world->now;
	violation.event = violation.request = violation.fact_count = 0;
	cut_format(violation.sentence, SENTENCE_MAX,
		   "in a repetition of the run %s%s%s, which the trace does not show: %s",
		   repetition->change, repetition->control ? "" : " from ",
		   repetition->control ? "" : time_text(repetition->stop, time), found->sentence);
	return violation;
}

void safety_keep(const struct theatre *theatre, const struct repetition *repetition,
		 const struct safety_record *record)
{
	struct world *world = theatre->world;

	if (!safety_is_checked(theatre, repetition))
		return;
	if (record->violation.rule_id)
		theatre_of(world)->in_experiment = restate(world, repetition, &record->violation);
	if (record->broken_guard.rule_id) {
		const struct violation guard = restate(world, repetition, &record->broken_guard);

		broken_guards_keep(world, &guard);
	}
}

void safety_conclude(struct theatre *theatre, struct checker_set wanted)
{
	const struct violation *found = &theatre->in_experiment;
	struct world *world = theatre->world;

	if (!found->rule_id)
		return;
	const enum judge own = check_texts(world)->first.judge;
	const bool outranks = judges[own].part_of == PART_OF_LIVE &&
			      !checker_set_has(wanted, own) &&
			      checker_set_has(theatre->scenario->stop_on, found->judge);

	theatre->result->failed_experiment = !check_convicted(world) || outranks;
	check_record(world, found, theatre->result->failed_experiment);
}
