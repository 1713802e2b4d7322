/*
 * The policy for repeating a run, which all commands share.
 *
 * User code may corrupt memory or be nondeterministic, and a server may notice the in-process
 * supervisor. A failure therefore counts only after a second, checked execution.
 */
#ifndef SIM_SEARCH_CONFIRM_H
#define SIM_SEARCH_CONFIRM_H

#include "sim/run/run.h"

enum confirm_purpose {
	CONFIRM_SEED,    /* One of many seeds of `run`, `sweep` or `zoo`. */
	CONFIRM_EXAMINE, /* A run in a process of its own, which may write a result folder. */
	CONFIRM_FUZZ,
	CONFIRM_SHRINK,
};

enum confirm_step {
	CONFIRM_EXECUTE, /* Execute the run without checks. */
	/* Execute it with run_options.closely, and compare it with the previous execution. */
	CONFIRM_CHECK,
	CONFIRM_USE_PTRACE,   /* The results so far are void. Start again under ptrace. */
	CONFIRM_RAISE_BUDGET, /* Execute it with a larger budget for the history check. */
	CONFIRM_DONE,
};

/* The caller sets the first two groups of members. confirm_run() maintains the others. */
struct confirm_state {
	enum confirm_purpose purpose;
	const struct system_traits *system; /* The result of scenario_process_traits(). */
	/* The run's result in another process. It replaces the first execution. */
	enum { PRIOR_NONE, PRIOR_PASSED, PRIOR_FAILED, PRIOR_DIED, PRIOR_AT_LIMIT } prior;
	uint64_t prior_fingerprint; /* For PRIOR_AT_LIMIT: a run that reached its event limit. */

	/* About the last execution: */
	bool reported; /* It will be reported or traced, whatever its verdict is. */
	bool known;    /* Its failure is already known to be deterministic. */
	/* Its violation counts without a repetition by processes, even if a library has run. */
	bool accepts_library;
	uint64_t larger_budget; /* If not 0, this check budget may decide its history. */

	bool started;
	unsigned checks; /* Checked executions since the last unchecked one. */
	bool in_process; /* One of all these had the in-process supervisor. */
	bool voided;     /* CONFIRM_USE_PTRACE was taken. */
	bool diverged;   /* A check has differed from the execution before it. */
};

/* A divergence from another process or supervisor mode is not reported, but the user's code may
 * have caused it, and it may be rare. The run then gets this many checks. */
enum { CONFIRM_CHECKS_AFTER_DIVERGENCE = 5 };

/* Returns the step that follows the execution with the result `last`. The function is pure. */
enum confirm_step confirm_next(const struct confirm_state *state, const struct run_result *last);

/* Takes steps until the run is done. Each one adjusts `options` and calls `execute`, which must
 * fill `result` and may update `state`. Returns true if a check has reproduced a violation. */
bool confirm_run(struct confirm_state *state, struct run_options *options,
		 const struct run_result *result, void (*execute)(void *context), void *context);

/* Returns whether a checked execution differed from the previous one. Its verdict is then VIOLATED,
 * or UNKNOWN if a limit of the host could be the cause. */
bool confirm_diverged(const struct run_result *result);

/* No loop of messages ends a run earlier: see sim/world/guard/multiplication.h. */
enum { CONFIRM_LONG_RUN_EVENTS = 5000 };
/* Returns whether a program's run was long, and has ended at the event limit or in a loop of
 * messages. Each command repeats such a run at most once. */
bool confirm_repeats_once(const struct system_traits *system, const struct run_result *result);

/* A worker's finished run. */
struct confirm_report {
	/* The number of earlier runs of its scenario, and of all scenarios. */
	uint64_t of_scenario, of_search;
	bool died;      /* It ended the worker's process. */
	bool confirmed; /* The result of confirm_run(). */
	/* Only for CONFIRM_FUZZ: */
	bool failed, is_new;  /* It has a finding; no earlier run had that finding. */
	bool restarted;       /* A node booted more than once. */
	uint64_t planned;     /* The search's runs; 0 if unknown, or if it has several scenarios. */
	bool restart_checked; /* A passing run with a restart has been examined. */
};

/* Returns whether the run is performed again as CONFIRM_EXAMINE. The function is pure. */
bool confirm_examines(enum confirm_purpose purpose, const struct system_traits *system,
		      const struct confirm_report *report);

#endif
