/*
 * The consequences of a broken guard: a step that the published specification does not allow. The
 * monitors here report one with check_report(), which passes it to this file.
 *
 * Invariant: until the run is over, a broken guard is not a violation. So the run and the verdicts
 * of all other checkers are the same as without these monitors.
 *
 * The guards that release 1.8.0 added are of version 2. Without `enforces_guards_v2` they are
 * advisory: they give the condition, but change no verdict, not even that of their own checker.
 */
#ifndef SIM_CHECK_STEPS_BROKEN_GUARDS_H
#define SIM_CHECK_STEPS_BROKEN_GUARDS_H

#include "sim/check/obligations.h"
#include "sim/check/rules.h"

/* Replace check_count() and check_report() for a guard of version 2. `requirement` must be a static
 * string. */
void guard_v2_count(struct world *world, enum judge checker, process_id node);
void guard_v2_report(struct world *world, enum rule_id rule, process_id node,
		     const char *requirement);

/* Copies the violation into the arena, unless an earlier one has the same rule. An advisory one
 * never hides one that is not advisory. */
void broken_guards_keep(struct world *world, const struct violation *violation);

/*
 * Turns each broken guard into a violation or a condition in `obligations`. Call it once, after all
 * other checks. `wanted` has the checkers whose violations the scenario is about, and may be empty.
 */
void broken_guards_conclude(struct world *world, struct checker_set wanted,
			    struct obligations *obligations);

/* Returns the run's first broken guard, or NULL. It is advisory only if all are. */
const struct violation *broken_guards_first(const struct world *world);

#endif
