/* See sweep_data.h. */
#include "sim/results/sweep/sweep_data.h"

#include <assert.h>
#include <errno.h>
#include <math.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/io/csv.h"
#include "sim/results/sweep/sweep_parameter.h"
#include "sim/results/sweep/sweep_pooled.h"
#include "sim/results/sweep/sweep_subset.h"

/* One sample of each row. */
struct source {
	uint32_t values[SPLITS];        /* Of the plot's splits. */
	struct sweep_filter filters[2]; /* For each metric. */
	int columns[2];                 /* Or -1 if the value comes from the series. */
};

/* Positions of columns, or -1. */
struct layout {
	unsigned count;
	int seed, verdict, finding, invoked, refusals, partial_outage, censor[2];
	int parts[PATH_PARTS], approximate, availability; /* If the first metric has parts. */
	const struct sweep_splits *splits;
	struct source *sources;
	unsigned samples; /* The number of sources. */
	bool deadline[2]; /* The censoring column is a limit, not a flag. */
	int series;       /* SWEEP_SERIES_COLUMN */
	int series_parts; /* The first of the columns that continue it, up to the end of the row. */
	const struct sweep_metric *metrics[2];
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

/* A parameter may have the name of a result column, so the search starts at `seed`. */
static int find_result(const struct csv_reader *csv, int seed, const char *name)
{
	for (int i = seed; name && i < (int)csv->count; i++)
		if (!strcmp(csv->field[i], name))
			return i;
	return -1;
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

/* Adds the sample for one combination of the splits' values, unless the plot excludes it. */
static bool add_source(const struct csv_reader *csv, unsigned combination, struct layout *layout,
		       char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct sweep_metric *const *metrics = layout->metrics;
	struct source *source = &layout->sources[layout->samples];
	int *columns = source->columns;
	char column[SWEEP_METRIC_COLUMN_MAX];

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
	columns[0] = columns[1] = -1;
	for (unsigned i = 0; i < 2 && metrics[i]; i++) {
		const char *censor = metrics[i]->censored_by;

		if (metrics[i]->series_key ||
		    !sweep_metric_column_of(metrics[i], source->filters[i], column))
			continue;
		columns[i] = find_result(csv, layout->seed, column);
		layout->censor[i] = find_result(csv, layout->seed, censor);
		layout->deadline[i] = censor && !strcmp(censor, "deadline_ns");
		if (columns[i] < 0 || (censor && layout->censor[i] < 0))
			return sweep_plot_error(cause, "the table has no column %s",
						columns[i] < 0 ? column : censor);
	}
	return true;
}

static void find_breakdown(const struct csv_reader *csv, struct layout *layout)
{
	const struct sweep_metric *parts = sweep_metric_parts(layout->metrics[0]);
	char name[SWEEP_METRIC_COLUMN_MAX];

	layout->approximate = find_result(csv, layout->seed, "path_approximate");
	layout->availability = find_result(csv, layout->seed, "availability");
	for (unsigned i = 0; parts && i < PATH_PARTS; i++)
		layout->parts[i] = find_result(csv, layout->seed,
					       sweep_metric_column(&parts[i], name));
}

static bool read_header(const struct csv_reader *csv, struct sweep_data *data,
			struct layout *layout, char cause[SWEEP_PLOT_ERROR_MAX])
{
	unsigned combinations = 1;
	int seed = csv_find_field(csv, "seed");

	if (seed < 0 || seed > SWEEP_DATA_COLUMNS_MAX)
		return sweep_plot_error(cause,
					"invalid header; accepted: up to %d parameters, then "
					"`seed` and the other columns of runs.csv",
					SWEEP_DATA_COLUMNS_MAX);
	*layout = (struct layout){
		.count = csv->count,
		.seed = seed,
		.verdict = find_result(csv, seed, "verdict"),
		.finding = find_result(csv, seed, "finding"),
		.partial_outage = find_result(csv, seed, "partial_outage"),
		.censor = {-1, -1},
		.invoked = find_result(csv, seed, "invoked"),
		.refusals = find_result(csv, seed, "refusals"),
		.series = find_result(csv, seed, SWEEP_SERIES_COLUMN),
		.series_parts = find_result(csv, seed, SWEEP_SERIES_COLUMN "_part_1"),
		.metrics = {layout->metrics[0], layout->metrics[1]},
		.splits = layout->splits};
	find_breakdown(csv, layout);
	data->has_total_outage = layout->partial_outage >= 0;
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
		point.value[p] = value_index(&data->parameters[p], cell_text(csv->field[p]));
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
	read_number(csv, layout->availability, &sample->availability);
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

/* Reads the nth sample of a row. */
static bool read_sample(const struct csv_reader *csv, const struct layout *layout, unsigned nth,
			const json_t *series, struct sweep_data *data,
			char cause[SWEEP_PLOT_ERROR_MAX])
{
	const struct source *source = &layout->sources[nth];
	const bool only_totals = json_object_get(series, "slices") &&
				 !json_object_get(json_object_get(series, "slices"), "gauges");
	const bool has_series = layout->series >= 0 && csv->field[layout->series][0] &&
				!only_totals;
	struct sweep_sample sample = {
		.retried = json_number_value(json_object_get(series, retried_key))};
	char *end;

	data->most_first_operations = fmax(
		data->most_first_operations,
		json_number_value(json_object_get(series, first_operations_key)));
	sample.seed = strtoull(csv->field[layout->seed], &end, 10);
	if (*end || end == csv->field[layout->seed])
		return sweep_plot_error(cause, "the seed is not a whole number");
	for (unsigned i = 0; i < 2; i++) {
		double value, censor;

		if (!read_number(csv, source->columns[i], &value) ||
		    !read_number(csv, layout->censor[i], &censor))
			return sweep_plot_error(cause, "invalid metric; accepted: a number that is "
						       "not negative, or an empty field");
		bool censored = layout->deadline[i] ? value >= censor : censor > 0;

		sample.metric[i] = (struct bounded){value, censored ? INFINITY : value};
		if (layout->metrics[i] && layout->metrics[i]->series_key && has_series &&
		    !read_series(series, layout, nth, i, &sample, cause))
			return false;
		if (!layout->metrics[i] || layout->metrics[i]->series_key ||
		    source->columns[i] >= 0)
			continue;
		struct subset_value read;

		if (!read_subset(csv, layout, series, sweep_metric_base(layout->metrics[i]),
				 source->filters[i], &read, cause))
			return false;
		sample.metric[i] = read.value;
		sample.binned |= read.binned;
	}
	data->has_series |= has_series;
	read_number(csv, layout->invoked, &sample.operations);
	for (unsigned i = 0; i < 2 && layout->metrics[i]; i++) {
		sample.totals[i] = sweep_pooled_read(series, layout->metrics[i],
						     source->filters[i]);
		data->lacks_totals |= !sample.totals[i].count && !isnan(sample.metric[i].least);
	}
	if (sample.totals->count)
		sample.operations = sample.totals->list->sum[SLICE_INVOKED];
	if (!read_breakdown(csv, layout, series, source->filters[0], &sample, cause))
		return false;
	sample.verdict = layout->verdict < 0 ? SAMPLE_HOLDS
					     : verdict_named(csv->field[layout->verdict]);
	const char *finding = layout->finding < 0 ? "" : csv->field[layout->finding];

	sample.is_excused = strstr(finding, "-outside-fault-model") != NULL;
	sample.splits_decision = strstr(finding, "/one-decision") != NULL;
	read_number(csv, layout->partial_outage, &sample.partial_outage);
	sample.point = point_index(data, csv, layout, nth);
	data->samples = array_reserve(data->samples, data->sample_count, 1, sizeof(sample));
	data->samples[data->sample_count++] = sample;
	return true;
}

/* Parsing the series is most of a row's cost. Without metrics, only their warnings matter. */
static bool needs_series(const struct csv_reader *csv, const struct layout *layout)
{
	if (layout->series < 0)
		return false;
	const char *text = csv->field[layout->series];

	return layout->metrics[0] || layout->series_parts >= 0 || strstr(text, retried_key) ||
	       strstr(text, first_operations_key);
}

/* Adds a row to `count` tables, each with its own layout. */
static bool read_row(const struct csv_reader *csv, const struct layout *layout, size_t count,
		     struct sweep_data *data, char cause[SWEEP_PLOT_ERROR_MAX])
{
	if (csv->count != layout->count)
		return sweep_plot_error(cause, "the row has %u field%s, but the header has %u",
					csv->count, plural(csv->count), layout->count);
	json_t *series = needs_series(csv, layout) ? parse_series(csv, layout) : NULL;
	bool valid = true;
	double refusals;

	for (; count; count--, layout++, data++) {
		if (read_number(csv, layout->refusals, &refusals))
			data->most_refusals = fmax(data->most_refusals, refusals);
		for (unsigned nth = 0; valid && nth < layout->samples; nth++)
			valid = read_sample(csv, layout, nth, series, data, cause);
		data->run_count++;
	}
	json_decref(series);
	return valid;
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

static const struct sweep_splits no_splits;

static bool read_lines(const char *path, struct layout *layouts, size_t count,
		       struct sweep_data *data, char error[SWEEP_PLOT_ERROR_MAX])
{
	static const char byte_order_mark[] = "\xEF\xBB\xBF";
	struct csv_reader csv = {.next = NULL};
	char cause[SWEEP_PLOT_ERROR_MAX], *line = NULL;
	size_t capacity = 0, number = 0;
	bool valid = true;
	FILE *file = fopen(path, "re");

	if (!file)
		return sweep_plot_error(error, "cannot read %s: %s", path, strerror(errno));
	while (valid && getline(&line, &capacity, file) > 0) {
		const bool is_header = !layouts->count;

		csv.next = line + (!number++ && !strncmp(line, byte_order_mark, 3) ? 3 : 0);
		for (size_t i = 0; is_header && i < count; i++)
			metric_columns_add_header(&data[i].protocol_metrics, csv.next);
		if (!csv_next_row(&csv))
			continue;
		for (size_t i = 0; valid && is_header && i < count; i++)
			valid = read_header(&csv, &data[i], &layouts[i], cause);
		if (!is_header)
			valid = read_row(&csv, layouts, count, data, cause);
	}
	if (valid && ferror(file))
		valid = sweep_plot_error(cause, "%s", strerror(errno));
	for (size_t i = 0; i < count; i++)
		free(layouts[i].sources);
	free(line);
	fclose(file);
	return valid || sweep_plot_error(error, "%s:%zu: %s", path, number, cause);
}

/* Each layout has only its metrics and splits so far. */
static bool read_tables(const char *path, struct layout *layouts, size_t count,
			struct sweep_data *data, char error[SWEEP_PLOT_ERROR_MAX])
{
	memset(data, 0, count * sizeof(*data));
	if (!read_lines(path, layouts, count, data, error))
		return false;
	for (; count; count--, layouts++, data++) {
		if (!data->sample_count)
			return sweep_plot_error(error, "%s has no rows to plot", path);
		for (unsigned i = 0; i < 2 && layouts->metrics[i]; i++)
			if (layouts->metrics[i]->series_key && !data->has_series)
				return sweep_plot_error(error,
							"%s:1: the runs recorded no series; %s",
							path, repeat);
		group_samples(data);
	}
	return true;
}

bool sweep_data_read(const char *path, const struct sweep_metric *const metrics[2],
		     const struct sweep_splits *splits, struct sweep_data *data,
		     char error[SWEEP_PLOT_ERROR_MAX])
{
	struct layout layout = {.splits = splits ? splits : &no_splits,
				.metrics = {metrics[0], metrics[1]}};

	if (!read_tables(path, &layout, 1, data, error))
		return false;
	for (size_t i = 0; i < data->parameter_count; i++)
		data->parameters[i].title = sweep_parameter_fault_title(path,
									data->parameters[i].key);
	return true;
}

bool sweep_data_read_each(const char *path, const struct sweep_metric *const *metrics, size_t count,
			  struct sweep_data *data, char error[SWEEP_PLOT_ERROR_MAX])
{
	struct layout *layouts = array_new(count, sizeof(*layouts));

	for (size_t i = 0; i < count; i++)
		layouts[i] = (struct layout){.splits = &no_splits, .metrics = {metrics[i]}};
	const bool valid = read_tables(path, layouts, count, data, error);

	free(layouts);
	return valid;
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

struct outage_summary sweep_data_outages(const struct sweep_data_point *point)
{
	struct run_outage *runs = array_new(point->sample_count + 1, sizeof(*runs));

	for (size_t i = 0; i < point->sample_count; i++)
		runs[i] = (struct run_outage){point->samples[i].metric[0],
					      point->samples[i].partial_outage};
	const struct outage_summary summary = outage_summary_of(runs, point->sample_count);

	free(runs);
	return summary;
}
