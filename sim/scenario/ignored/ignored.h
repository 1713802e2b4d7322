/*
 * The keys and faults that do not apply to some kinds of system under test or to exploration, and
 * the keys that another key disables.
 * The suite `settings` compares these tables with the behaviour of real runs.
 */
#ifndef SIM_SCENARIO_IGNORED_H
#define SIM_SCENARIO_IGNORED_H

#include "sim/scenario/reader.h"

/* Warns that `key` does not apply, unless its `value` already has that warning. */
void ignored_warn_of(const struct reading *reading, const struct node *value, const char *key,
		     const char *reason);
/* Warns of each key and fault of a valid scenario that does not apply. */
void ignored_warn(const struct reading *reading, const struct node *root);

/* Returns the set of enum fault_number that cannot affect the scenario's system. */
uint64_t ignored_faults(const struct scenario *scenario);

/* Undoes the sampling of each key that does not apply to `sampled`, which is a sample of `base`.
 * Call derive() afterwards. */
void ignored_restore(struct scenario *sampled, const struct scenario *base);

/* Gives each key of the default link and the disk that does not apply its default. Call derive()
 * afterwards. */
void ignored_reset_hardware(struct scenario *scenario);

/* Appends the keys that the scenario sets and exploration ignores to a list that is separated by
 * commas. It omits `run.duration`, which every scenario has, and `sweep`, which none keeps.
 * `complaints` has the scenario's warnings. */
void ignored_by_exploration(const struct scenario *scenario, const struct complaints *complaints,
			    struct text *keys);

#endif
