/* See known_crashes.h. */
#include "sim/run/known_crashes.h"

#include "sim/base/cut.h"
#include "sim/check/ledger.h"
#include "sim/check/rules.h"
#include "sim/run/context.h"
#include "sim/run/experiments/repetition.h"
#include "sim/run/experiments/restart.h"

const struct known_crashes *known_crashes_of(const struct theatre *theatre)
{
	return theatre->crashes;
}

/* An edit can change the ID of a crash, so the test of another checker accepts every crash. */
static bool is_listed(const struct scenario *scenario, const char *id)
{
	const unsigned tested = regression_checker(&scenario->regression);
	size_t length;

	for (const char *word = scenario->known_crashes; *word; word += length + !!word[length]) {
		length = strcspn(word, " ");
		if (length && strncmp(word, id, length) == 0 && strchr("/.", id[length]))
			return true;
	}
	return tested < JUDGES && tested != JUDGE_PROTOCOL_CRASHED && !scenario->sampling;
}

bool known_crashes_survive(struct world *world, process_id node, const char *what,
			   const struct protocol_crash *crash)
{
	struct theatre *theatre = theatre_of(world);
	struct known_crash entry = {.time = world->now, .node = node};
	const enum rule_id rule = crash->kind == FAILURE_EXIT     ? RULE_PROGRAM_EXITED
				  : crash->kind == FAILURE_SIGNAL ? RULE_FATAL_SIGNAL
								  : RULE_ASSERTION_FAILED;
	/* Such final reads must see every write, which a restarted node needs time to fetch. */
	const bool needs_calm = run_history_checker(theatre) == JUDGE_WORKLOAD_PROPERTY ||
				run_history_checker(theatre) == JUDGE_CONVERGENCE;
	const struct repetition *repetition = theatre->options->repetition;
	const bool tests_restart = repetition && repetition->survives_crashes;

	if (tests_restart && world->now + 1 >= repetition->stop)
		return true;
	finding_key_set(&entry.key, world_process(world, node)->protocol->name,
			judges[JUDGE_PROTOCOL_CRASHED].name, rule_table[rule].id, crash->subject);
	if (theatre->stepped || (needs_calm && world->healed))
		return false;
	if (!(tests_restart || is_listed(theatre->given, entry.key.id)) ||
	    !faults_admit_crash(world, node))
		return false;
	if (!theatre->crashes) {
		theatre->crashes = arena_bump(&world->arena, sizeof(*theatre->crashes));
		obligations_note(&theatre->result->obligations, OBLIGATION_NO_KNOWN_CRASH, "", 0,
				 1);
	}
	cut_format(entry.sentence, SENTENCE_MAX, "n%u %s", node + 1U, what);
	if (theatre->crashes->count < KNOWN_CRASHES_LISTED)
		theatre->crashes->list[theatre->crashes->count++] = entry;
	return true;
}

/* Shortens the sentence if the clause does not fit. */
static void append(struct violation *violation, const char *clause)
{
	const size_t size = strlen(clause) + 1;

	if (strlen(violation->sentence) > SENTENCE_MAX - size)
		cut_mark(violation->sentence, SENTENCE_MAX - size);
	memcpy(violation->sentence + strlen(violation->sentence), clause, size);
}

const char *known_crashes_qualify(struct world *world, struct violation *violation)
{
	const struct known_crashes *crashes = theatre_of(world)->crashes;
	char time[TIME_TEXT_MAX], suffix[SENTENCE_MAX / 2];

	if (restart_test(theatre_of(world), violation, suffix))
		append(violation, suffix);
	if (!crashes)
		return NULL;
	if (rule_table[violation->rule_id].is_liveness ||
	    judges[violation->judge].part_of == PART_OF_LIVE)
		return KNOWN_CRASH_REASON;
	cut_format(suffix, sizeof(suffix),
		   "; the run continued after a known crash of n%u at %s (%s)",
		   crashes->list[0].node + 1U, time_text(crashes->list[0].time, time),
		   crashes->list[0].key.id);
	append(violation, suffix);
	return NULL;
}
