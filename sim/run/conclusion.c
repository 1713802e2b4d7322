/* Combines the checkers' verdicts into the verdict of the run, with the reason if it is unknown. */
#include "sim/base/cut.h"
#include "sim/check/invariants/monitors.h"
#include "sim/check/ledger.h"
#include "sim/external/commands.h"
#include "sim/external/external.h"
#include "sim/faults/commands.h"
#include "sim/run/context.h"
#include "sim/sampler/sampler.h"
#include "sim/workload/history.h"
#include "sim/world/guard/storm.h"

static void count_faults(struct theatre *theatre)
{
	struct run_result *result = theatre->result;

	for (unsigned i = 0; i < faults_count(theatre->world); i++) {
		const struct fault_state *state = faults_state(theatre->world, i);

		result->faults_fired += fault_has_fired(state);
		result->faults_drawn += faults_drawn_by(theatre->world, i) != 0;
		result->faults_never_fired += state->state == FAULT_NEVER_FIRED;
	}
}

_Static_assert(FAULT_KINDS + 2 * CUSTOM_CHECKERS_MAX + NEMESES_MAX + CONDITION_KINDS <=
		       CONDITIONS_MAX,
	       "the conditions of any runs fit in one list");

/* The clients wait for the preparation. If that outlasts the faults, only probes are checked. */
static void note_late_clients(struct theatre *theatre)
{
	struct world *world = theatre->world;
	const struct app_operation *operations = asked_group(theatre->scenario)->app->operations;
	bool is_early = false;

	for (size_t i = 0; !is_early && i < history_count(world); i++)
		is_early = history_at(world, i)->type == HISTORY_INVOKE &&
			   history_at(world, i)->time < theatre->result->healed;
	for (unsigned i = 0; operations[i].name; i++)
		if (theatre->scenario->workload.weight[i] &&
		    conditions_entry(&theatre->result->conditions, CONDITION_LATE_SUCCESS,
				     operations[i].name))
			conditions_note(&theatre->result->conditions, CONDITION_LATE_SUCCESS,
					operations[i].name, is_early);
}

/* A final check does not start if no node matches its target. */
static void note_required_commands(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	bool prepares = false;

	for (group_id group = 0; group < scenario->group_count; group++) {
		const struct command_table *table = external_commands(
			scenario->groups[group].protocol);

		for (unsigned i = 0; table && i < table->count; i++) {
			const struct named_command *command = &table->list[i];

			prepares |= command->when == COMMAND_READY;
			if (command->when == COMMAND_SETTLED &&
			    conditions_entry(&theatre->result->conditions, CONDITION_COMMAND_FAILS,
					     command->line.label))
				conditions_note(&theatre->result->conditions,
						CONDITION_COMMAND_FAILS, command->line.label, 0);
		}
	}
	if (prepares && scenario->workload.clients)
		note_late_clients(theatre);
}

/* A mistake in a trigger would otherwise pass as a run without faults. */
static void note_triggers(struct theatre *theatre)
{
	const struct scenario *scenario = theatre->scenario;
	struct run_result *result = theatre->result;

	if (theatre->sample && !sample_keeps_nemeses(theatre->sample))
		return;
	for (unsigned number = 1; number <= scenario->nemesis_count; number++) {
		char subject[CONDITION_SUBJECT_MAX];
		uint64_t faults = 0;

		if (scenario->nemeses[number - 1].after.kind == TRIGGER_NONE)
			continue;
		for (unsigned i = 0; i < faults_count(theatre->world); i++)
			faults += faults_drawn_by(theatre->world, i) == number &&
				  fault_has_fired(faults_state(theatre->world, i));
		snprintf(subject, sizeof(subject), "nemesis %u", number);
		if ((faults || !result->check.violated) &&
		    conditions_entry(&result->conditions, CONDITION_TRIGGER_UNUSED, subject))
			conditions_note(&result->conditions, CONDITION_TRIGGER_UNUSED, subject,
					faults);
	}
}

/* A violation ends a run early, so such a run does not show that a fault or invariant is idle. */
static void note_conditions(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	struct world *world = theatre->world;
	struct conditions *conditions = &result->conditions;
	struct checker_set invariants = custom_monitors_checkers(world);
	bool violated = result->check.violated;

	conditions_note(conditions, CONDITION_EXIT_EXCUSED, "", world->counters.exits);
	conditions_note(conditions, CONDITION_DELAY_SHORTENED, "", world->counters.shortened);
	conditions_note(conditions, CONDITION_ENDED_ON_RECOVERY, "", result->ended_on_recovery);
	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++)
		if (checker_set_has(invariants, i) && !judges[i].sometimes &&
		    (!violated || result->check.checks[i]))
			conditions_note(conditions, CONDITION_NEVER_ASSERTED, judges[i].name,
					result->check.checks[i]);
	for (unsigned i = JUDGES_BUILTIN; i < judge_count; i++)
		if (judges[i].part_of == PART_OF_LIVE && result->check.verdict[i] == HOLDS)
			conditions_note(conditions, CONDITION_NEEDS_FASTER_NETWORK, judges[i].name,
					!theatre->sample ||
						!sample_speeds_up_network(theatre->sample));
	for (unsigned i = 0; !violated && i < faults_count(world); i++)
		if (fault_has_fired(faults_state(world, i)) && !faults_had_effect(world, i))
			conditions_note(conditions, CONDITION_FAULT_WITHOUT_EFFECT,
					fault_name(faults_fault(world, i)->kind), 1);
	conditions_note(conditions, CONDITION_MEMBERSHIP_UNKNOWN, "", membership_abandoned(world));
	note_triggers(theatre);
	if (!violated && !theatre->scenario->safety_only)
		note_required_commands(theatre);
	for (const struct command_run *run = commands_latest(world); run; run = run->earlier)
		if ((!violated || run->state == RUN_SUCCEEDED) &&
		    conditions_entry(conditions, CONDITION_COMMAND_FAILS, run->line.label))
			conditions_note(conditions, CONDITION_COMMAND_FAILS, run->line.label,
					run->state == RUN_SUCCEEDED);
}

/* Faults, steps and the fuzzer's sampled timeouts are meant to change the election. */
void run_note_election(struct theatre *theatre, process_id leader)
{
	group_id group = world_process(theatre->world, leader)->group;
	unsigned preferred = theatre->setup.groups[group].leader;
	bool first = !(theatre->elected_groups >> group & 1);

	theatre->elected_groups |= (uint64_t)1 << group;
	if (!first || !preferred || preferred == leader + 1u || theatre->sample || theatre->stepped)
		return;
	for (unsigned i = 0; i < faults_count(theatre->world); i++)
		if (fault_has_fired(faults_state(theatre->world, i)))
			return;
	theatre->unpreferred = leader;
}

/* Sets the reason ID to "first-second", in kebab case. */
static void set_reason_id(struct run_result *result, const char *first, const char *second)
{
	snprintf(result->reason_id, sizeof(result->reason_id), "%s-%s", first, second);
	for (char *at = result->reason_id; *at; at++)
		if (*at == ' ' || *at == '_')
			*at = '-';
}

/* Each explain_ function sets the reason and returns true if its cause applies. */

static bool explain_limit(const struct world *world, struct run_result *result, const char *limit)
{
	const char *id, *error = external_run_error(&id);

	if (!limit)
		return false;
	if (error) {
		cut_format(result->reason, sizeof(result->reason), "%s", error);
		set_reason_id(result, "external-program", id);
		return true;
	}
	if (strcmp(limit, "events") != 0 ||
	    !storm_describe_stopped_clock(world, result->reason, sizeof(result->reason)))
		snprintf(result->reason, sizeof(result->reason), "the limit '%s' was reached",
			 limit);
	set_reason_id(result, "limit", limit);
	return true;
}

static bool explain_checker(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	unsigned checker = 0;

	while (checker < judge_count && result->check.verdict[checker] != UNKNOWN)
		checker++;
	if (checker == judge_count)
		return false;
	const char *cause = result->check.excused ? "outside-fault-model" : "undecided";

	if (checker == run_history_checker(theatre) && theatre->history_reason_id)
		cause = theatre->history_reason_id;
	else if (checker >= JUDGES_BUILTIN && !result->check.excused)
		cause = "delays-shortened"; /* See run_await_invariants(). */
	cut_format(result->reason, sizeof(result->reason), "%s: %s", judges[checker].name,
		   result->check.unknown[checker]);
	set_reason_id(result, judges[checker].name, cause);
	result->out_of_check_budget = strcmp(cause, "check-budget") == 0;
	return true;
}

static bool explain_unfired_fault(struct world *world, struct run_result *result)
{
	const struct fault *first = NULL;
	char time[TIME_TEXT_MAX], text[FAULT_TEXT_MAX];

	for (unsigned i = 0; i < faults_count(world); i++)
		if (faults_state(world, i)->state == FAULT_NEVER_FIRED &&
		    (!first || faults_fault(world, i)->at < first->at)) {
			first = faults_fault(world, i);
			faults_describe(world, i, text);
		}
	if (!first)
		return false;
	cut_format(result->reason, sizeof(result->reason),
		   first->cue.nth
			   ? "%u scheduled fault(s) never fired: %s, counted from %s%s"
			   : "%u scheduled fault(s) never fired: %s at %s matched no target%s",
		   result->faults_never_fired, text, time_text(first->at, time),
		   first->kind == FAULT_ROT && world->setup->external
			   ? ", or no file has the selected byte"
			   : "");
	set_reason_id(result, "fault-never-fired", fault_name((unsigned)first->kind));
	return true;
}

static bool explain_unused_override(const struct scenario *scenario, struct run_result *result)
{
	for (unsigned i = 0; i < scenario->override_count && !result->cut_short; i++) {
		if (scenario->overrides[i].spoke)
			continue;
		snprintf(result->reason, sizeof(result->reason),
			 "override %u matched no event in the run", i + 1);
		set_reason_id(result, "override", "unused");
		return true;
	}
	return false;
}

static bool explain_failed_step(const struct theatre *theatre, struct run_result *result)
{
	if (!theatre->failed_step)
		return false;
	snprintf(result->reason, sizeof(result->reason), "step %u is impossible in this run",
		 theatre->failed_step);
	set_reason_id(result, "step", "impossible");
	return true;
}

static bool explain_unpreferred_leader(const struct theatre *theatre, struct run_result *result)
{
	if (theatre->unpreferred == NO_PROCESS)
		return false;
	group_id group = world_process(theatre->world, theatre->unpreferred)->group;

	snprintf(result->reason, sizeof(result->reason),
		 "cluster.leader is n%u, but n%u won the first election; widen the range of the "
		 "election timeout, or remove the key",
		 theatre->setup.groups[group].leader, theatre->unpreferred + 1u);
	set_reason_id(result, "leader", "not-elected");
	return true;
}

/* If the violation counts only because of `beyond_model: true`, names the fault behind it. */
static void note_fault_outside_model(struct theatre *theatre)
{
	struct run_result *result = theatre->result;
	const struct violation *first = &result->check.first;

	if (!result->check.violated || theatre->inexcusable ||
	    !scenario_counts(theatre->scenario, first->judge))
		return;
	struct excuse excuse = model_excuse(theatre->world, theatre->scenario, first->judge,
					    first->process, first->time);

	if (excuse.why && excuse.since <= first->time)
		snprintf(result->beyond, sizeof(result->beyond), "%s", excuse.why);
}

/* Explains why a checker of this folder counted nothing, unless it has given a reason itself. */
static void explain_skipped(struct theatre *theatre)
{
	struct world *world = theatre->world;

	if (theatre->setup.parts)
		check_skipped(world, JUDGE_LINEARIZABILITY, "the operations are transactions");
	else
		check_skipped(world, JUDGE_SERIALIZABILITY, "the workload has no transactions");
	if (!theatre->setup.parts)
		check_skipped(world, JUDGE_ISOLATION, "the workload has no transactions");
	check_skipped(world, JUDGE_NOT_DETERMINISTIC, "the run was not compared with a second run");
	if (theatre->result->interrupted || theatre->result->cut_short)
		for (unsigned i = 0; i < judge_count; i++)
			if (judges[i].needs_whole_run)
				check_skipped(world, (enum judge)i,
					      "the run ended before this check");
	if (theatre->result->consistency == CONSISTENCY_SEQUENTIAL)
		check_skipped(world, JUDGE_SEQUENTIAL, "the run ended before this check");
}

void run_conclude(struct theatre *theatre, const char *limit)
{
	struct run_result *result = theatre->result;
	struct world *world = theatre->world;
	bool limited = explain_limit(world, result, limit);

	if (limited)
		check_unknown(world, JUDGE_LIVENESS, result->reason);
	explain_skipped(theatre);
	check_result(world, &result->check);
	count_faults(theatre);
	note_conditions(theatre);
	note_fault_outside_model(theatre);
	if (limited || explain_checker(theatre) || explain_unfired_fault(world, result) ||
	    explain_unused_override(theatre->scenario, result) ||
	    explain_failed_step(theatre, result) || explain_unpreferred_leader(theatre, result))
		result->verdict = UNKNOWN;
	if (result->check.violated) {
		result->verdict = VIOLATED;
		result->reason_id[0] = '\0';
	}
}
