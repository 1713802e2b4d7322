/* See sweep_data.h. */
#include "sim/results/sweep/sweep_data.h"

#include <assert.h>
#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/input.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/csv.h"
#include "sim/results/sweep/sweep_parameter.h"
#include "sim/results/sweep/sweep_pooled.h"
#include "sim/results/sweep/sweep_shape.h"
#include "sim/results/sweep/sweep_subset.h"
#include "sim/scenario/sweep.h"

/* One sample of each row. Columns are -1 if absent. */
struct source {
	uint32_t values[SPLITS];        /* Of the plot's splits. */
	struct sweep_filter filters[2]; /* For each metric. */
	struct metric_source {
		int column, censor; /* Without a column, the value comes from the series. */
		bool is_deadline;   /* The censoring column is a limit, not a flag. */
	} own[2], former[2];        /* A row of version 1 may have the value as a former metric. */
};

/* Positions of columns, or -1. */
struct layout {
	struct sweep_view *view;
	const struct sweep_data *shape; /* NULL while the shape is read. */
	unsigned count;
	int seed, verdict, finding, invoked, truncated, outage_share, outage_too_few,
		former_partial;
	int parts[PATH_PARTS], approximate; /* If the first metric has parts. */
	struct source *sources;
	unsigned samples; /* The number of sources. */
	int series;       /* SWEEP_SERIES_COLUMN */
	int series_parts; /* The first of the columns that continue it, up to the end of the row. */
	const struct sweep_metric *const *metrics;
	const struct sweep_splits *splits;
	struct sweep_shape_columns shape_columns;
};

static const char retried_key[] = "retried_without_fault";
static const char first_operations_key[] = "first_operations";
static const char repeat[] = "repeat `ordeal sweep` with this plot, and without --resume";

bool sweep_plot_error(char error[SWEEP_PLOT_ERROR_MAX], const char *format, ...)
{
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(error, SWEEP_PLOT_ERROR_MAX, format, arguments);
	va_end(arguments);
	return false;
}

/* Removes the apostrophe that csv_write_text() puts before a possible formula. */
static const char *cell_text(const char *field)
{
	return field + (field[0] == '\'' && field[1] && strchr("+-=@", field[1]));
}

static uint32_t value_index(struct sweep_plot_parameter *parameter, const char *text)
{
	size_t i = parameter->value_count;

	while (i && strcmp(parameter->values[i - 1], text) != 0)
		i--;
	if (i)
		return (uint32_t)i - 1;
	const char **values = array_reserve((void *)(uintptr_t)parameter->values,
					    parameter->value_count, 1, sizeof(*values));

	values[parameter->value_count] = memory_checked(strdup(text));
	parameter->values = values;
	return (uint32_t)parameter->value_count++;
}

static struct metric_source find_source(const struct csv_reader *csv, int seed, const char *column,
					const char *censor)
{
	return (struct metric_source){sweep_result_column(csv, seed, column),
				      sweep_result_column(csv, seed, censor),
				      censor && !strcmp(censor, "deadline_ns")};
}

/* Finds the columns of metric 0 or 1. A former metric is used if it agrees in every run. */
static bool find_sources(const struct csv_reader *csv, const struct layout *layout, unsigned i,
			 struct source *source, char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_metric *metric = layout->metrics[i];
	const struct stored_name *row = stored_name_find(sweep_metric_base(metric));
	char column[SWEEP_METRIC_COLUMN_MAX];

	if (metric->series_key || !sweep_metric_column_of(metric, source->filters[i], column))
		return true;
	source->own[i] = find_source(csv, layout->seed, column, metric->censored_by);
	if (row && !metric->only.is_former && !metric->column && row->agrees != AGREES_NEVER) {
		char *former = stored_column(column);
		const struct metric_source found = find_source(csv, layout->seed, former,
							       row->censored_by);

		free(former);
		if (!sweep_shape_may_differ(&layout->shape->protocol_metrics, row,
					    sweep_filter_count(source->filters[i]) > 0))
			source->former[i] = found;
		if (found.column >= 0 &&
		    (source->former[i].column >= 0 || sweep_filter_count(source->filters[i])))
			return true;
	}
	/* The first releases stored an outage without the flag of a lower bound. */
	if (source->own[i].column >= 0 &&
	    (!metric->censored_by || source->own[i].censor >= 0 || metric->only.is_former))
		return true;
	return sweep_plot_error(cause, "the table has no column %s",
				source->own[i].column < 0 ? column : metric->censored_by);
}

/* Adds the sample for one combination of the splits' values, unless the plot excludes it. */
static bool add_source(const struct csv_reader *csv, unsigned combination, struct layout *layout,
		       char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_metric *const *metrics = layout->metrics;
	struct source *source = &layout->sources[layout->samples];

	for (unsigned i = 0; i < 2 && metrics[i]; i++)
		source->filters[i] = metrics[i]->only;
	for (unsigned s = layout->splits->count; s--;) {
		const struct sweep_split *split = &layout->splits->list[s];
		const unsigned value = combination % split->value_count;

		if (split->fixed >= 0 && split->fixed != (int)value)
			return true;
		source->values[s] = value;
		source->filters[0].of[split->kind] = split->values[value];
		source->filters[1].of[split->kind] = split->values[value];
		combination /= split->value_count;
	}
	layout->samples++;
	for (unsigned i = 0; i < 2; i++) {
		source->own[i] = source->former[i] = (struct metric_source){-1, -1, false};
		if (metrics[i] && !find_sources(csv, layout, i, source, cause))
			return false;
	}
	return true;
}

static void find_breakdown(const struct csv_reader *csv, struct layout *layout)
{
	const struct sweep_metric *parts = sweep_metric_parts(layout->metrics[0]);
	char name[SWEEP_METRIC_COLUMN_MAX];

	layout->approximate = sweep_result_column(csv, layout->seed, "path_approximate");
	layout->shape_columns = sweep_shape_find_columns(csv, layout->seed);
	for (unsigned i = 0; parts && i < PATH_PARTS; i++)
		layout->parts[i] = sweep_result_column(csv, layout->seed,
						       sweep_metric_column(&parts[i], name));
}

static bool read_header(const struct csv_reader *csv, struct layout *layout,
			char cause[SWEEP_PLOT_ERROR_MAX])
{
	struct sweep_data *data = &layout->view->data;
	unsigned combinations = 1;
	int seed = csv_find_field(csv, "seed");

	if (seed < 0 || seed > SWEEP_DATA_COLUMNS_MAX)
		return sweep_plot_error(cause,
					"invalid header; accepted: up to %d parameters, then "
					"`seed` and the other columns of runs.csv",
					SWEEP_DATA_COLUMNS_MAX);
	*layout = (struct layout){
		.view = layout->view,
		.shape = layout->shape,
		.count = csv->count,
		.seed = seed,
		.verdict = sweep_result_column(csv, seed, "verdict"),
		.finding = sweep_result_column(csv, seed, "finding"),
		.truncated = sweep_result_column(csv, seed, "truncated"),
		.outage_share = sweep_result_column(csv, seed, "outage_share"),
		.outage_too_few = sweep_result_column(csv, seed, "outage_too_few"),
		.former_partial = sweep_result_column(csv, seed, FORMER_PREFIX "partial_outage"),
		.invoked = sweep_result_column(csv, seed, "invoked"),
		.series = sweep_result_column(csv, seed, SWEEP_SERIES_COLUMN),
		.series_parts = sweep_result_column(csv, seed, SWEEP_SERIES_COLUMN "_part_1"),
		.metrics = layout->view->metrics,
		.splits = &layout->view->splits};
	find_breakdown(csv, layout);

	for (int i = 0; i < seed; i++)
		data->parameters[data->parameter_count++].key = memory_checked(
			strdup(cell_text(csv->field[i])));
	for (unsigned s = 0; s < layout->splits->count; s++) {
		const struct sweep_split *split = &layout->splits->list[s];
		struct sweep_plot_parameter *parameter = &data->parameters[data->parameter_count++];

		parameter->key = memory_checked(strdup(split_names[split->kind]));
		for (unsigned i = 0; i < split->value_count; i++)
			value_index(parameter, split->values[i]);
		assert(parameter->value_count == split->value_count);
		combinations *= split->value_count;
	}
	layout->sources = array_new(combinations, sizeof(*layout->sources));
	for (unsigned i = 0; i < combinations; i++)
		if (!add_source(csv, i, layout, cause))
			return false;
	return true;
}

/* Rows are normally ordered by point, so the search starts at the latest one. */
static uint32_t point_index(struct sweep_data *data, const struct csv_reader *csv,
			    const struct layout *layout, unsigned nth)
{
	struct sweep_data_point point = {.samples = NULL};
	size_t i = data->point_count;

	for (int p = 0; p < layout->seed; p++)
		point.value[p] = strcmp(csv->field[p], SWEEP_NO_VALUE) != 0 ||
						 !setting_is_within(data->parameters[p].key,
								    "cluster.options")
					 ? value_index(&data->parameters[p],
						       cell_text(csv->field[p]))
					 : SWEEP_ANY_VALUE;
	memcpy(point.value + layout->seed, layout->sources[nth].values,
	       sizeof(layout->sources->values));
	while (i && memcmp(data->points[i - 1].value, point.value, sizeof(point.value)) != 0)
		i--;
	if (i)
		return (uint32_t)i - 1;
	data->points = array_reserve(data->points, data->point_count, 1, sizeof(point));
	data->points[data->point_count] = point;
	return (uint32_t)data->point_count++;
}

/* An absent column or an empty field gives NAN. */
static bool read_number(const struct csv_reader *csv, int column, double *value)
{
	char *end;

	*value = NAN;
	if (column < 0 || !csv->field[column][0])
		return true;
	*value = strtod(csv->field[column], &end);
	return !*end && *value >= 0 && *value <= (double)INT64_MAX;
}

static enum sample_verdict verdict_named(const char *name)
{
	return !strcmp(name, "holds")      ? SAMPLE_HOLDS
	       : !strcmp(name, "violated") ? SAMPLE_VIOLATED
	       : !strcmp(name, "unmet")    ? SAMPLE_UNMET
					   : SAMPLE_INCONCLUSIVE;
}

static bool check_cell(enum sweep_cell_result result, char cause[SWEEP_PLOT_ERROR_MAX])
{
	if (result == SWEEP_CELL_TOO_OLD)
		return sweep_plot_error(cause, "series of release 1.5.0 lack this plot's data; %s",
					repeat);
	if (result == SWEEP_CELL_INVALID)
		return sweep_plot_error(cause, "invalid series; accepted: the JSON object that "
					       "`ordeal sweep` wrote, or an empty field");
	return result == SWEEP_CELL_VALID ||
	       sweep_plot_error(cause,
				"the run did not record this metric for the selected operations or "
				"period; %s",
				repeat);
}

/* Reads a metric that has no column. A run that died has an empty series, and no value. */
static bool read_subset(const struct csv_reader *csv, const struct layout *layout,
			const json_t *series, const char *name, struct sweep_filter filter,
			struct subset_value *result, char cause[SWEEP_PLOT_ERROR_MAX])
{
	*result = (struct subset_value){.value = {NAN, NAN}};
	if (layout->series < 0)
		return check_cell(SWEEP_CELL_UNRECORDED, cause);
	return !csv->field[layout->series][0] ||
	       check_cell(sweep_subset_read(series, name, filter, result), cause);
}

/* Sets metric `index` of a sample from the parsed cell, which is NULL if it is not JSON. */
static bool read_series(const json_t *root, const struct layout *layout, unsigned nth,
			unsigned index, struct sweep_sample *sample,
			char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_metric *metric = layout->metrics[index];
	struct sweep_cell *cell;
	enum sweep_cell_result result = sweep_cell_read(root, metric->series_key,
							layout->sources[nth].filters[index], &cell);
	double value = cell ? 0 : NAN;

	if (!check_cell(result, cause))
		return false;
	if (metric->whole_series) {
		sample->series = cell;
		if (cell)
			slices_park(&cell->slices);
	} else if (cell) {
		value = slices_estimate(&cell->slices, 1, cell->estimator, 0, cell->slices.count)
				.value;
		sweep_cell_free(cell);
	}
	sample->metric[index] = (struct bounded){value, value};
	return true;
}

/* Returns the row's series, or NULL if it is not JSON. Any parts replace its closing brace. */
static json_t *parse_series(const struct csv_reader *csv, const struct layout *layout)
{
	const char *first = csv->field[layout->series];
	struct text whole = {0};

	if (!first[0] || layout->series_parts < 0 || !csv->field[layout->series_parts][0])
		return json_loads(first, 0, NULL);
	text_append(&whole, first, strlen(first) - 1);
	for (unsigned i = (unsigned)layout->series_parts; i < csv->count; i++)
		text_append(&whole, csv->field[i], strlen(csv->field[i]));
	json_t *series = json_loadb(whole.bytes, whole.size, JSON_DISABLE_EOF_CHECK, NULL);

	free(whole.bytes);
	return series;
}

/* Reads the parts of the first metric, if it has any. */
static bool read_breakdown(const struct csv_reader *csv, const struct layout *layout,
			   const json_t *series, struct sweep_filter filter,
			   struct sweep_sample *sample, char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_metric *parts = sweep_metric_parts(layout->metrics[0]);
	char name[SWEEP_METRIC_COLUMN_MAX];

	if (!parts)
		return true;
	assert(layout->metrics[0]);
	read_number(csv, layout->approximate, &sample->approximate);
	if (layout->metrics[0]->whole_series)
		return true;
	struct slices totals = sweep_pooled_read(series, sweep_metric_find("availability"), filter);

	if (totals.count) /* The column `invoked` also counts operations that are not measured. */
		sample->operations = totals.list->sum[SLICE_OK];
	slices_free(&totals);
	if (sweep_filter_count(filter)) {
		struct subset_value read;

		for (unsigned i = 0; i < PATH_PARTS; i++) {
			if (!read_subset(csv, layout, series, parts[i].name, filter, &read, cause))
				return false;
			sample->parts[i] = read.value.least;
		}
		if (!read_subset(csv, layout, series, "availability", filter, &read, cause))
			return false;
		sample->availability = read.value.least;
		return true;
	}
	sample->availability = sweep_shape_availability(csv, &layout->shape_columns);
	for (unsigned i = 0; i < PATH_PARTS && !isnan(sample->metric[0].least); i++) {
		if (!read_number(csv, layout->parts[i], &sample->parts[i]) ||
		    isnan(sample->parts[i]))
			return sweep_plot_error(
				cause,
				"%s is missing or invalid; accepted: a number that is not negative",
				sweep_metric_column(&parts[i], name));
	}
	return true;
}

/* Sets metric 0 or 1 of a sample from its column, or else from the series. */
static bool read_metric(const struct csv_reader *csv, const struct layout *layout, unsigned nth,
			unsigned i, const json_t *series, bool has_series,
			struct sweep_sample *sample, char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct source *source = &layout->sources[nth];
	const bool has_own = source->own[i].column >= 0 && csv->field[source->own[i].column][0];
	const struct metric_source from = has_own || source->former[i].column < 0
						  ? source->own[i]
						  : source->former[i];
	struct subset_value read;
	double value, censor;

	if (layout->metrics[i]->series_key)
		return !has_series || read_series(series, layout, nth, i, sample, cause);
	if (from.column < 0) {
		const bool valid = read_subset(csv, layout, series,
					       sweep_metric_base(layout->metrics[i]),
					       source->filters[i], &read, cause);

		sample->metric[i] = read.value;
		sample->binned |= read.binned;
		return valid;
	}
	if (!read_number(csv, from.column, &value) || !read_number(csv, from.censor, &censor))
		return sweep_plot_error(cause, "invalid metric; accepted: a number that is not "
					       "negative, or an empty field");
	const bool censored = from.is_deadline ? value >= censor : censor > 0;

	sample->metric[i] = (struct bounded){value, censored ? INFINITY : value};
	return true;
}

static bool is_set(const struct csv_reader *csv, int column)
{
	double value;

	return read_number(csv, column, &value) && value > 0;
}

/* The totals of a run, such as its events, also describe one that a violation has ended. */
static bool describes_service(const struct sweep_metric *metric)
{
	const struct sweep_metric *known = metric ? sweep_metric_find(metric->name) : NULL;

	return metric && (!known || known < &sweep_metrics[FIGURE_TRUNCATED]);
}

static bool read_metrics(const struct csv_reader *csv, const struct layout *layout, unsigned nth,
			 const json_t *series, struct sweep_sample *sample,
			 char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct source *source = &layout->sources[nth];
	struct sweep_data *data = &layout->view->data;
	const bool only_totals = json_object_get(series, "slices") &&
				 !json_object_get(json_object_get(series, "slices"), "gauges");
	const bool has_series = layout->series >= 0 && csv->field[layout->series][0] &&
				!only_totals;

	data->has_series |= has_series;
	read_number(csv, layout->invoked, &sample->operations);
	for (unsigned i = 0; i < 2 && layout->metrics[i]; i++) {
		if (!read_metric(csv, layout, nth, i, series, has_series, sample, cause))
			return false;
		sample->totals[i] = sweep_pooled_read(series, layout->metrics[i],
						      source->filters[i]);
		data->lacks_totals |= !sample->totals[i].count && !isnan(sample->metric[i].least);
		if (!i && sample->totals->count)
			sample->operations = sample->totals->list->sum[SLICE_INVOKED];
		if (sample->totals[i].count)
			slices_park(&sample->totals[i]);
	}
	read_number(csv, layout->outage_share, &sample->outage_share);
	sample->outage_too_few = is_set(csv, layout->outage_too_few);
	sample->has_former_partial = is_set(csv, layout->former_partial);
	return read_breakdown(csv, layout, series, source->filters[0], sample, cause);
}

/* Adds the nth sample of a row. */
static bool read_sample(const struct csv_reader *csv, const struct layout *layout, unsigned nth,
			const json_t *series, char cause[SWEEP_PLOT_ERROR_MAX])
{
	struct sweep_data *data = &layout->view->data;
	const char *finding = layout->finding < 0 ? "" : csv->field[layout->finding];
	char *end;

	data->samples = array_reserve(data->samples, data->sample_count, 1, sizeof(*data->samples));
	struct sweep_sample *sample = &data->samples[data->sample_count++];

	*sample = (struct sweep_sample){
		.seed = strtoull(csv->field[layout->seed], &end, 10),
		.metric = {{NAN, NAN}, {NAN, NAN}},
		.retried = json_number_value(json_object_get(series, retried_key)),
		.point = point_index(data, csv, layout, nth),
		.verdict = layout->verdict < 0 ? SAMPLE_HOLDS
					       : verdict_named(csv->field[layout->verdict]),
		.is_excused = strstr(finding, "-outside-fault-model") != NULL,
		.splits_decision = strstr(finding, "/one-decision") != NULL,
		.is_truncated = is_set(csv, layout->truncated),
		.is_left_out = describes_service(layout->metrics[0]) &&
			       layout->shape->has_whole_run && is_set(csv, layout->truncated)};
	data->most_first_operations = fmax(
		data->most_first_operations,
		json_number_value(json_object_get(series, first_operations_key)));
	if (*end || end == csv->field[layout->seed])
		return sweep_plot_error(cause, "the seed is not a whole number");
	return sample->is_left_out || read_metrics(csv, layout, nth, series, sample, cause);
}

/* Parsing the series is most of a row's cost. Without metrics, only their warnings matter. */
static bool needs_series(const struct csv_reader *csv, const struct layout *layout)
{
	if (layout->series < 0)
		return false;
	const char *text = csv->field[layout->series];

	return layout->shape || strstr(text, retried_key) || strstr(text, first_operations_key) ||
	       (layout->series_parts >= 0 && csv->field[layout->series_parts][0]);
}

static void fail_view(struct sweep_view *view, const char *path, size_t line, const char *cause)
{
	sweep_plot_error(view->error, "%s:%zu: %s", path, line, cause);
}

/* Adds a row to each view that is still valid. */
static void read_row(const struct csv_reader *csv, const struct layout *layouts, size_t count,
		     const char *path, size_t line)
{
	const bool is_whole = csv->count == layouts->count;
	json_t *series = is_whole && needs_series(csv, layouts) ? parse_series(csv, layouts) : NULL;
	char cause[SWEEP_PLOT_ERROR_MAX];

	for (const struct layout *layout = layouts; layout < layouts + count; layout++) {
		struct sweep_view *view = layout->view;
		bool valid = is_whole ||
			     sweep_plot_error(cause,
					      "the row has %u field%s, but the header has %u",
					      csv->count, plural(csv->count), layout->count);

		if (view->error[0])
			continue;
		if (valid && !layout->shape)
			sweep_shape_add_row(csv, &layout->shape_columns, &view->data);
		for (unsigned nth = 0; valid && nth < layout->samples; nth++)
			valid = read_sample(csv, layout, nth, series, cause);
		view->data.run_count++;
		if (!valid)
			fail_view(view, path, line, cause);
	}
	json_decref(series);
}

static int by_point_and_seed(const void *a, const void *b)
{
	const struct sweep_sample *x = a, *y = b;

	if (x->point != y->point)
		return x->point < y->point ? -1 : 1;
	return (x->seed > y->seed) - (x->seed < y->seed);
}

static void group_samples(struct sweep_data *data)
{
	qsort(data->samples, data->sample_count, sizeof(*data->samples), by_point_and_seed);
	for (size_t i = 0; i < data->sample_count; i++) {
		struct sweep_data_point *point = &data->points[data->samples[i].point];

		if (!point->sample_count++)
			point->samples = &data->samples[i];
	}
	data->fewest_operations = INFINITY;
	for (size_t p = 0; p < data->point_count; p++) {
		const struct sweep_data_point *point = &data->points[p];
		double operations = 0, runs_with_value = 0, retried = 0;

		for (size_t i = 0; i < point->sample_count; i++) {
			if (!isnan(point->samples[i].metric[0].least)) {
				operations += point->samples[i].operations;
				runs_with_value++;
			}
			retried += point->samples[i].retried / (double)point->sample_count;
		}
		if (operations > 0)
			data->fewest_operations = fmin(data->fewest_operations,
						       operations / runs_with_value);
		data->most_retried = fmax(data->most_retried, retried);
	}
}

static void count_saved_runs(struct sweep_data *data)
{
	size_t saved = 0;

	for (const struct sweep_data_point *point = data->points;
	     point < data->points + data->point_count; point++) {
		size_t samples = point->sample_count;

		for (size_t i = 0; i < data->parameter_count; i++)
			if (point->value[i] == SWEEP_ANY_VALUE)
				samples *= data->parameters[i].value_count;
		saved += samples - point->sample_count;
	}
	data->saved_runs = saved * data->run_count / data->sample_count;
}

static void read_headers(struct csv_reader *csv, struct layout *layouts, size_t count,
			 const char *path, size_t line)
{
	json_t *names = sweep_shape_rename(csv);
	char cause[SWEEP_PLOT_ERROR_MAX];

	for (size_t i = 0; i < count; i++)
		if (!read_header(csv, &layouts[i], cause))
			fail_view(layouts[i].view, path, line, cause);
	json_decref(names);
}

/* Returns false with `errno` if the file cannot be read. Only one line is in memory at a time. */
static bool read_lines(const char *path, struct layout *layouts, size_t count)
{
	struct csv_reader csv = {.next = NULL};
	char *line = NULL;
	size_t capacity = 0;
	FILE *file = fopen(path, "re");

	if (!file)
		return false;
	for (size_t number = 1;
	     (layouts->count || !layouts->view->error[0]) && getline(&line, &capacity, file) > 0;
	     number++) {
		const bool is_header = !layouts->count;

		csv.next = line + input_mark_size(line);
		if (is_header && !layouts->shape)
			metric_columns_add_header(&layouts->view->data.protocol_metrics, csv.next);
		if (!csv_next_row(&csv))
			continue;
		if (is_header)
			read_headers(&csv, layouts, count, path, number);
		else
			read_row(&csv, layouts, count, path, number);
	}
	const int error = ferror(file) ? errno : 0;

	free(line);
	fclose(file);
	errno = error;
	return !error;
}

static void finish_view(struct sweep_view *view, const char *path)
{
	if (!view->data.sample_count) {
		sweep_plot_error(view->error, "%s has no rows to plot", path);
		return;
	}
	for (unsigned i = 0; i < 2 && view->metrics[i]; i++)
		if (view->metrics[i]->series_key && !view->data.has_series)
			sweep_plot_error(view->error, "%s:1: the runs recorded no series; %s", path,
					 repeat);
	for (size_t i = 0; i < view->data.parameter_count; i++) {
		struct sweep_plot_parameter *parameter = &view->data.parameters[i];

		parameter->title = sweep_parameter_fault_title(path, parameter->key);
		if (!parameter->value_count) /* The table is incomplete. */
			value_index(parameter, SWEEP_NO_VALUE);
	}
	group_samples(&view->data);
	count_saved_runs(&view->data);
}

void sweep_data_read(const char *path, const struct sweep_data *shape,
		     struct sweep_view *const *views, size_t count)
{
	struct layout *layouts = array_new(count, sizeof(*layouts));

	assert(shape || count == 1);
	for (size_t i = 0; i < count; i++) {
		layouts[i] = (struct layout){.view = views[i], .shape = shape};
		views[i]->data = (struct sweep_data){.points = NULL};
		views[i]->error[0] = '\0';
		if (shape)
			memcpy(views[i]->data.most, shape->most, sizeof(shape->most));
	}
	const int error = read_lines(path, layouts, count) ? 0 : errno;

	for (size_t i = 0; i < count; i++) {
		free(layouts[i].sources);
		if (error)
			sweep_plot_error(views[i]->error, "cannot read %s: %s", path,
					 strerror(error));
		if (!views[i]->error[0])
			finish_view(views[i], path);
	}
	free(layouts);
}

void sweep_data_free(struct sweep_data *data)
{
	for (size_t p = 0; p < data->parameter_count; p++) {
		const struct sweep_plot_parameter *parameter = &data->parameters[p];

		for (size_t i = 0; i < parameter->value_count; i++)
			free((void *)(uintptr_t)parameter->values[i]);
		free((void *)(uintptr_t)parameter->values);
		free((void *)(uintptr_t)parameter->key);
	}
	for (size_t i = 0; i < data->sample_count; i++) {
		sweep_cell_free(data->samples[i].series);
		slices_free(&data->samples[i].totals[0]);
		slices_free(&data->samples[i].totals[1]);
	}
	free(data->points);
	free(data->samples);
	*data = (struct sweep_data){.points = NULL};
}

const char *sweep_data_value(const struct sweep_data *data, const struct sweep_data_point *point,
			     size_t parameter)
{
	const uint32_t value = point->value[parameter];

	return value == SWEEP_ANY_VALUE ? SWEEP_NO_VALUE
					: data->parameters[parameter].values[value];
}

struct outage_summary sweep_data_outages(const struct sweep_data_point *point)
{
	struct run_outage *runs = array_new(point->sample_count + 1, sizeof(*runs));

	for (size_t i = 0; i < point->sample_count; i++)
		runs[i] = (struct run_outage){point->samples[i].metric[0],
					      point->samples[i].outage_share,
					      point->samples[i].outage_too_few};
	const struct outage_summary summary = outage_summary_of(runs, point->sample_count);

	free(runs);
	return summary;
}

bool sweep_data_has_former_partial(const struct sweep_data_point *point)
{
	size_t partial = 0;

	for (size_t i = 0; i < point->sample_count; i++)
		partial += point->samples[i].has_former_partial;
	return 2 * partial >= point->sample_count;
}
