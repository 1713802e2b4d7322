/*
 * An experiment is a legal execution, so its violation of safety is a violation of the run. The run
 * is deterministic, and so are its experiments: the run's scenario reproduces that violation.
 */
#ifndef SIM_RUN_EXPERIMENTS_SAFETY_H
#define SIM_RUN_EXPERIMENTS_SAFETY_H

#include "sim/run/experiments/repetition.h"
#include "sim/world/world.h"

/* An experiment's child process fills this in shared memory. `rule_id` is 0 in an unused member. */
struct safety_record {
	struct violation violation, broken_guard; /* The first of each. */
	struct whereabouts whereabouts;           /* The child's last position in a plug-in. */
	bool ignores_final_reads; /* The experiment writes during them, which no checker expects. */
};

/* In the child: `goes_on` of struct run_options, with the record as its context. */
bool safety_note_violation(void *context, const struct violation *violation);
/* In the child: completes the record after the experiment. */
void safety_note_guard(struct safety_record *record, const struct world *world);

/* Returns whether the experiment needs the checkers. A run that has failed would only fail again.
 */
bool safety_is_checked(const struct theatre *theatre, const struct repetition *repetition);
/* Keeps the violations of a finished experiment for the end of the run. */
void safety_keep(const struct theatre *theatre, const struct repetition *repetition,
		 const struct safety_record *record);
/* Reports the kept violation after the run's own checks. It precedes a violation of liveness,
 * unless the scenario is about the `wanted` checkers, and they include that one. */
void safety_conclude(struct theatre *theatre, struct checker_set wanted);

#endif
