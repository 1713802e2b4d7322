/* See confirm.h. */
#include "sim/search/confirm/confirm.h"

#include <string.h>

#include "sim/check/rules.h"
#include "sim/external/transport/hosting.h"

bool confirm_diverged(const struct run_result *result)
{
	enum verdict verdict = result->check.verdict[JUDGE_NOT_DETERMINISTIC];

	return verdict == VIOLATED || verdict == UNKNOWN;
}

bool confirm_repeats_once(const struct system_traits *system, const struct run_result *result)
{
	return system->out_of_process && result->verdict == UNKNOWN &&
	       result->events >= CONFIRM_LONG_RUN_EVENTS &&
	       strcmp(result->reason_id, "limit-events") == 0;
}

static bool needs_check(const struct confirm_state *state, const struct run_result *last)
{
	if (state->purpose == CONFIRM_EXAMINE)
		return state->reported || state->system->user_code;
	if (confirm_repeats_once(state->system, last))
		return false; /* CONFIRM_EXAMINE is its repetition. */
	/* Outside a plug-in, a check can reveal only nondeterminism. */
	if (!state->system->user_code || (state->known && !state->system->shares_memory))
		return false;
	if (state->reported)
		return true;
	/* The in-process supervisor can make a run inconclusive. */
	if (last->verdict == UNKNOWN)
		return state->purpose == CONFIRM_FUZZ && state->system->mode_sensitive;
	/* Each execution of a handler that hangs takes seconds. */
	return last->verdict == VIOLATED && last->check.first.rule_id != RULE_HANDLER_HANGS;
}

enum confirm_step confirm_next(const struct confirm_state *state, const struct run_result *last)
{
	if (!state->started)
		return state->prior == PRIOR_NONE ? CONFIRM_EXECUTE : CONFIRM_CHECK;
	/* Only two executions in one process can locate a difference. */
	if ((state->prior == PRIOR_PASSED && last->verdict != HOLDS) ||
	    (state->prior == PRIOR_FAILED && confirm_diverged(last)))
		return CONFIRM_EXECUTE;
	if (state->prior == PRIOR_AT_LIMIT &&
	    (last->verdict != UNKNOWN || last->fingerprint != state->prior_fingerprint))
		return CONFIRM_EXECUTE;
	if (state->checks && confirm_diverged(last))
		return state->in_process ? CONFIRM_USE_PTRACE : CONFIRM_DONE;
	/* The fuzzer's callbacks have also collected the violations of the void execution. */
	if (last->fell_back && state->purpose == CONFIRM_FUZZ)
		return CONFIRM_EXECUTE;
	if (state->larger_budget)
		return CONFIRM_RAISE_BUDGET;
	if (state->diverged && state->purpose != CONFIRM_SHRINK)
		return state->checks < CONFIRM_CHECKS_AFTER_DIVERGENCE ? CONFIRM_CHECK
								       : CONFIRM_DONE;
	return !state->checks && needs_check(state, last) ? CONFIRM_CHECK : CONFIRM_DONE;
}

/* Performs the first execution. If a program's library does not pass it, processes usually repeat
 * it. */
static void execute_first(struct confirm_state *state, const struct run_result *result,
			  void (*execute)(void *context), void *context)
{
	hosting_request();
	execute(context);
	if (!hosting_is_alone())
		return;
	if (result->verdict == HOLDS) {
		hosting_note_pass();
		return;
	}
	if (result->verdict == VIOLATED && state->accepts_library && state->known &&
	    !hosting_saw_crash())
		return;
	const uint64_t fingerprint = result->fingerprint;
	const bool crashed = hosting_saw_crash(), failed = crashed || result->verdict == VIOLATED;

	execute(context);
	assert(!hosting_is_alone());
	if (crashed ? hosting_saw_crash() : result->fingerprint == fingerprint)
		return;
	/* If the library passes too, its form did not cause the failure. */
	if (failed && result->verdict == HOLDS) {
		hosting_request();
		execute(context);
		if (hosting_is_alone() && result->verdict == HOLDS)
			hosting_note_flaky_run();
		execute(context); /* The checks compare with an execution by processes. */
	}
	hosting_note_difference();
	state->diverged = true;
}

bool confirm_run(struct confirm_state *state, struct run_options *options,
		 const struct run_result *result, void (*execute)(void *context), void *context)
{
	assert(state->system);
	assert(!state->started);
	for (enum confirm_step step; (step = confirm_next(state, result)) != CONFIRM_DONE;) {
		struct course previous = {0};

		options->closely = step == CONFIRM_CHECK;
		if (!options->closely) {
			state->prior = PRIOR_NONE;
			state->in_process = false;
		} else if (state->started) {
			previous.events = result->events;
			previous.fingerprint = result->fingerprint;
		}
		if (step == CONFIRM_RAISE_BUDGET)
			options->limits.check_budget = state->larger_budget;
		if (step == CONFIRM_USE_PTRACE) {
			assert(!state->voided);
			state->voided = true;
			mode_note_divergence(true);
		}
		options->held_to = options->closely ? &previous : NULL;
		if (state->started)
			execute(context);
		else
			execute_first(state, result, execute, context);
		options->held_to = NULL;
		state->started = true;
		state->checks = options->closely ? state->checks + 1 : 0;
		state->diverged |= confirm_diverged(result);
		state->in_process |= result->supervisor == SUPERVISOR_IN_PROCESS;
	}
	if (confirm_diverged(result) && result->supervisor != SUPERVISOR_NONE)
		mode_note_divergence(false);
	return state->checks && result->verdict == VIOLATED && !confirm_diverged(result);
}

/* Runs with a restart get more spot checks, because no other run exposes the recovery code, or a
 * variable that survives a crash. Examining a program starts processes, so it gets fewer than a
 * plug-in. */
static bool is_spot_checked(const struct system_traits *system, const struct confirm_report *report)
{
	/* Workers take runs in turn, so a prime spreads the checks over all of them. */
	enum { FIRST = 10, EVERY = 101 };

	if (report->of_scenario && report->of_scenario % EVERY == 0)
		return true;
	if (system->shares_memory)
		return report->of_search < FIRST ||
		       report->of_scenario < (report->restarted ? FIRST : 1);
	/* For a server, the check of a run with a restart includes all that of the first run. */
	return (system->fresh_boots ? !report->of_scenario && report->planned < FIRST
				    : !report->of_search) ||
	       (!report->restart_checked && (report->restarted || report->of_search == FIRST - 1));
}

bool confirm_examines(enum confirm_purpose purpose, const struct system_traits *system,
		      const struct confirm_report *report)
{
	/* Only a plug-in can have damaged a worker that has confirmed its violation. */
	if (!system->user_code || (report->confirmed && !system->shares_memory))
		return false;
	if (report->died)
		return true;
	if (purpose != CONFIRM_FUZZ)
		return !report->of_scenario;
	return report->failed ? report->is_new : is_spot_checked(system, report);
}
