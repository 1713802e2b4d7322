/*
 * The census of a run's points: the named events at which a fault can be aimed.
 *
 * A run counts them if `counts_points` of struct faults_setup is set, until the heal. Counting does
 * not change the run.
 */
#ifndef SIM_FAULTS_POINTS_H
#define SIM_FAULTS_POINTS_H

#include "sim/faults/faults.h"

enum { POINTS_MAX = 1024 };

struct point_count {
	/* Identifies the point in all runs, and is a valid value of a nemesis's `after`. */
	char text[POINT_TEXT_MAX];
	uint32_t count;          /* Occurrences on all nodes; at least 1. */
	nanoseconds first, last; /* The times of the first and the last one. */
};

/* Stores the points that have occurred, in a deterministic order, and returns their number. That is
 * 0 if the run does not count points. */
unsigned points_of_run(const struct world *, struct point_count points[POINTS_MAX]);

/* For the host of the supervisor, which counts the points of servers itself and reports them after
 * the run. The first function returns whether points count at this time. */
bool points_are_counted(const struct world *);
void points_add_of_server(struct world *, const struct point_count *);

#endif
