/*
 * The `value_for` and `unless` functions of the rows in old_defaults.c for the load, the clients
 * and the run's times. Before 2.0.0, a scenario file had the defaults that a search still has.
 */
#ifndef SIM_SCENARIO_STORED_OLD_LOAD_H
#define SIM_SCENARIO_STORED_OLD_LOAD_H

#include "sim/scenario/types.h"

typedef const char *old_value(const struct scenario *scenario);

old_value old_load_arrival, old_load_keys, old_load_mix, old_load_read_after_write, old_load_server,
	old_load_shared_routing, old_load_duration, old_load_warmup, old_load_seeds,
	old_load_exact_parts, old_load_starts, old_load_patience, old_load_connect,
	old_load_shuffle;
/* Before 1.8.0, even clients that differ took their turns in the order of their names. */
old_value old_load_no_shuffle;

bool old_load_lists_no_regions(const struct node *root);
bool old_load_has_server(const struct node *root);
bool old_load_is_ycsb(const struct node *root);

#endif
