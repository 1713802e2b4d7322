/*
 * The defaults of the load, the clients and the run's times. They follow from the scenario's other
 * keys, and never from the way in which the user has named it.
 */
#ifndef SIM_SCENARIO_WORKLOAD_DEFAULT_LOAD_H
#define SIM_SCENARIO_WORKLOAD_DEFAULT_LOAD_H

#include "sim/scenario/types.h"

/* Returns whether the scenario gets the defaults of a measurement. Searches, servers, programs for
 * Maelstrom, scripts and listed steps get a few busy clients on a few keys instead. */
bool scenario_is_measurement(const struct scenario *scenario);
/* Returns whether the clients' app is the built-in `kv` or `register`. Other apps may limit their
 * keys, and need all of their operations. */
bool scenario_measures_store(const struct scenario *scenario);

/* Sets each such key that `root` omits. All keys must have been read without an error. */
void default_load_fill(struct scenario *scenario, const struct node *root);
/* Returns the default of `workload.clients`. The section `network` must have been read. */
unsigned default_load_clients(const struct scenario *scenario);
/* Returns the default of `workload.server`: whether it is `nearest`. */
bool default_load_is_nearest(const struct scenario *scenario);

/* Returns the start of the first scheduled fault or limited nemesis, or INT64_MAX. A fault that
 * lasts for the whole run is a part of the setup, and does not count. */
nanoseconds default_load_first_fault(const struct scenario *scenario);

/* The `is_default` of the keys that default_load_fill() computes. */
bool default_load_matches(const struct writing *to);
/* Returns whether `keeps_statements` omits this key, which the canonical text always has.
 * `scenario` may be NULL. */
bool default_load_stays_omitted(const struct key *key, const struct scenario *scenario);
/* Turns off such a key, or sets it to 0. Returns false, and changes nothing, for any other key. */
bool default_load_clear(const struct key *key, struct scenario *scenario);
/* Returns the value that such a key has by default, in the unit of its member. */
int64_t default_load_value(const struct key *key, const struct scenario *scenario);

/* Call it after faults were added. The duration is then stated if the default would be longer. */
void default_load_confirm_duration(struct scenario *scenario);

#endif
