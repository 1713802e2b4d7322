/*
 * Decides whether slow disks explain a missed bound. A repetition of the run makes
 * them normal only at the time of the miss, so a bug that they have triggered remains.
 */
#ifndef SIM_RUN_EXPERIMENTS_SLOW_DISKS_H
#define SIM_RUN_EXPERIMENTS_SLOW_DISKS_H

#include "sim/run/experiments/drain.h"
#include "sim/run/experiments/slowness.h"

/* Returns whether the system recovers with normal disks. `drain` has failed, and gets the new
 * results. It applies to a slow leader, and to slow syncs that block a node. */
bool slow_disks_explain(const struct theatre *theatre, const struct missed_bound *miss,
			struct drain *drain);

/* Shortens the syncs that block a node for a significant part of a timeout. A disk that a fault has
 * slowed stays slow. */
void slow_disks_speed_up(struct theatre *theatre);

#endif
