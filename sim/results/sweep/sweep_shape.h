/* Which metrics a sweep.csv has values for, and the migration of a table of version 1. */
#ifndef SIM_RESULTS_SWEEP_SHAPE_H
#define SIM_RESULTS_SWEEP_SHAPE_H

#include "sim/results/io/csv.h"
#include "sim/results/sweep/sweep_data.h"
#include "sim/scenario/metrics/stored_names.h"

enum { STORED_NAMES_MAX = 64 };

/* Positions, or -1. */
struct sweep_shape_columns {
	int metrics[RUN_FIGURES], faults, deadline, series, former_availability;
	int former[STORED_NAMES_MAX], successors[STORED_NAMES_MAX]; /* By row of stored_names. */
};

/* Returns the position of a result column, or -1. A parameter may have the same name, so the search
 * starts at the column `seed`. `name` may be NULL. */
int sweep_result_column(const struct csv_reader *header, int seed, const char *name);

/* Gives a header of version 1 the current names. They last until the result is released. */
json_t *sweep_shape_rename(struct csv_reader *header);

struct sweep_shape_columns sweep_shape_find_columns(const struct csv_reader *header, int seed);

/* Adds a row to `most`, `has_faults`, `has_whole_run` and the sets of former metrics. */
void sweep_shape_add_row(const struct csv_reader *row, const struct sweep_shape_columns *columns,
			 struct sweep_data *shape);

/* Returns the row's availability in either definition, or NAN. */
double sweep_shape_availability(const struct csv_reader *row,
				const struct sweep_shape_columns *columns);

/* Returns true if a former value may differ from its successor in some run that lacks the latter.
 */
bool sweep_shape_may_differ(const struct metric_columns *columns, const struct stored_name *name,
			    bool is_of_subset);

#endif
