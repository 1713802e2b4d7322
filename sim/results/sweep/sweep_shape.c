/* See sweep_shape.h. */
#include "sim/results/sweep/sweep_shape.h"

#include <assert.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

int sweep_result_column(const struct csv_reader *header, int seed, const char *name)
{
	for (int i = seed; name && i < (int)header->count; i++)
		if (!strcmp(header->field[i], name))
			return i;
	return -1;
}

json_t *sweep_shape_rename(struct csv_reader *header)
{
	const int seed = csv_find_field(header, "seed");
	json_t *names = json_array();

	if (seed < 0 || sweep_result_column(header, seed, METRICS_VERSION_COLUMN) >= 0)
		return names;
	for (unsigned i = (unsigned)seed; i < header->count; i++) {
		char *name = stored_column(header->field[i]);
		json_t *kept = memory_checked(json_string_nocheck(name));

		json_array_append_new(names, kept);
		header->field[i] = (char *)(uintptr_t)json_string_value(kept);
		free(name);
	}
	return names;
}

struct sweep_shape_columns sweep_shape_find_columns(const struct csv_reader *header, int seed)
{
	struct sweep_shape_columns columns = {
		.faults = sweep_result_column(header, seed, "faults_fired"),
		.deadline = sweep_result_column(header, seed, "deadline_ns"),
		.series = sweep_result_column(header, seed, SWEEP_SERIES_COLUMN),
		.former_availability = sweep_result_column(header, seed,
							   FORMER_PREFIX "availability")};
	char column[SWEEP_METRIC_COLUMN_MAX];

	assert(stored_name_count <= STORED_NAMES_MAX);
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		columns.metrics[i] = sweep_result_column(header, seed,
							 figure_column(&run_figures[i], column));
	for (size_t i = 0; i < stored_name_count; i++) {
		const struct run_figure *successor = figure_named(stored_names[i].successor);

		assert(successor);
		snprintf(column, sizeof(column), FORMER_PREFIX "%s%s", stored_names[i].name,
			 successor->type == FIGURE_TIME ? "_ns" : "");
		columns.former[i] = sweep_result_column(header, seed, column);
		columns.successors[i] = columns.metrics[successor - run_figures];
	}
	return columns;
}

static double number_at(const struct csv_reader *row, int column)
{
	return column >= 0 && row->field[column][0] ? strtod(row->field[column], NULL) : NAN;
}

double sweep_shape_availability(const struct csv_reader *row,
				const struct sweep_shape_columns *columns)
{
	return fmax(number_at(row, columns->metrics[FIGURE_AVAILABILITY]),
		    number_at(row, columns->former_availability));
}

/* Releases before 1.9.0 did not count refusals. A series says whether the clients could block. */
static bool agrees(const struct csv_reader *row, const struct sweep_shape_columns *columns,
		   enum stored_agreement condition)
{
	const double unsuccessful = 1 - sweep_shape_availability(row, columns);
	const double refusals = number_at(row, columns->metrics[FIGURE_REFUSALS]);
	const double rounding = 1.5e-6;

	if (condition == AGREES_WITHOUT_REFUSALS)
		return unsuccessful == 0 || refusals == 0;
	return condition == AGREES_WITHOUT_OMISSIONS &&
	       (unsuccessful == 0 || unsuccessful == 1 || unsuccessful < refusals + rounding ||
		(columns->series >= 0 &&
		 strstr(row->field[columns->series], "\"may_block\":false")));
}

void sweep_shape_add_row(const struct csv_reader *row, const struct sweep_shape_columns *columns,
			 struct sweep_data *shape)
{
	/* A run that has only refusals has no latency to be missed. */
	const bool is_refused = number_at(row, columns->metrics[FIGURE_REFUSALS]) == 1;

	const bool is_truncated = number_at(row, columns->metrics[FIGURE_TRUNCATED]) == 1;

	for (unsigned i = 0; i < RUN_FIGURES; i++)
		if (!is_truncated || i != FIGURE_REFUSALS)
			shape->most[i] = fmax(shape->most[i], number_at(row, columns->metrics[i]));
	shape->has_faults |= number_at(row, columns->faults) > 0;
	shape->has_whole_run |= !is_truncated && !isnan(number_at(row, columns->deadline));
	shape->has_only_successes |=
		!isnan(number_at(row, columns->former[stored_name_find("p50") - stored_names])) &&
		isnan(number_at(row,
				columns->former[stored_name_find("latency_p50") - stored_names]));
	for (size_t i = 0; i < stored_name_count; i++) {
		const bool has_former = !isnan(number_at(row, columns->former[i]));
		const bool has_successor = !isnan(number_at(row, columns->successors[i])) ||
					   (is_refused && columns->successors[i] >= 0 &&
					    stored_names[i].agrees == AGREES_WITHOUT_REFUSALS);
		/* Even without a value, this column is the only one that the name can mean. */
		const bool is_only_column = columns->former[i] >= 0 && columns->successors[i] < 0 &&
					    stored_names[i].agrees == AGREES_NEVER;
		const bool differs = is_only_column ||
				     (has_former && !has_successor &&
				      !agrees(row, columns, stored_names[i].agrees));

		shape->protocol_metrics.former.present |= (uint64_t)has_former << i;
		shape->protocol_metrics.former.unmatched |= (uint64_t)differs << i;
		shape->protocol_metrics.former.superseded |= (uint64_t)has_successor << i;
	}
}

/* A subset's latency has no successor in version 1, and neither has the maximum of the whole run.
 */
bool sweep_shape_may_differ(const struct metric_columns *columns, const struct stored_name *name,
			    bool is_of_subset)
{
	if (is_of_subset && name->agrees == AGREES_WITHOUT_REFUSALS)
		name = stored_name_find("latency_max");
	return columns->former.unmatched >> (name - stored_names) & 1;
}
