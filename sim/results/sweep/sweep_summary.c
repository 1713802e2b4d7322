/* See sweep_summary.h. */
#include "sim/results/sweep/sweep_summary.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text.h"
#include "sim/results/io/json.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/metrics/measurement_json.h"
#include "sim/results/sweep/sweep_figure.h"
#include "sim/results/sweep/sweep_pooled.h"
#include "sim/results/sweep/sweep_shape.h"
#include "sim/results/sweep/sweep_views.h"

enum { SUMMARY_ROWS_MAX = 40 };
/* The table needs about 3 kB for each run, whereas the sweep's own memory does not grow. */
enum { SUMMARY_RUNS_MAX = 5000 };

enum summary_metric {
	SUMMARY_AVAILABILITY,
	SUMMARY_P50,
	SUMMARY_P99,
	SUMMARY_DURING_P50,
	SUMMARY_DURING_P99,
	SUMMARY_OUTAGE,
	SUMMARY_REFUSALS,
	SUMMARY_DOUBT,
	SUMMARY_RECOVERED, /* It is part of the verdict. */
	SUMMARY_FORMER, /* From here on, for the runs of version 1 that lack the current metric. */
	SUMMARY_METRICS = SUMMARY_FORMER + 9
};

static const struct {
	const char *metric, *heading;
} summary_columns[SUMMARY_METRICS] = {{"availability", "availability"},
				      {"latency_p50", "p50, ms"},
				      {"latency_p99", "p99, ms"},
				      {"period.during.latency_p50", "p50 in fault, ms"},
				      {"period.during.latency_p99", "p99 in fault, ms"},
				      {"outage", "outage, ms"},
				      {"refusals", "refused"},
				      {"in_doubt_longest", "in doubt, ms"},
				      {"recovered", NULL},
				      {FORMER_PREFIX "availability", "v1 availability"},
				      {FORMER_PREFIX "latency_p50", "v1 p50, ms"},
				      {FORMER_PREFIX "latency_p99", "v1 p99, ms"},
				      {FORMER_PREFIX "p50", "v1 p50 of successes, ms"},
				      {FORMER_PREFIX "p99", "v1 p99 of successes, ms"},
				      {FORMER_PREFIX "total_outage", "v1 outage, ms"},
				      {FORMER_PREFIX "service_gap", "v1 longest gap, ms"},
				      {FORMER_PREFIX "outage", "v1 gap at onset, ms"},
				      {FORMER_PREFIX "in_doubt_longest", "v1 in doubt, ms"}};

struct summary_table {
	char *path;
	const struct sweep_data *shape;
	struct sweep_protocol_metric storage[SUMMARY_METRICS];
	const struct sweep_metric *metrics[SUMMARY_METRICS][2]; /* NULL if it is not wanted. */
	const struct sweep_data *data[SUMMARY_METRICS]; /* With the shape's points; or NULL. */
	bool is_shown[SUMMARY_METRICS];
	bool has_interval, is_unpooled, is_degraded, has_split, has_partial, has_former,
		has_left_out;
};

/* ---- Cells ----------------------------------------------------------------------------------- */

/* Returns the decimals for about three digits of a percentage, or of a time in milliseconds. */
static int decimals_of(double shown, bool is_fraction)
{
	if (is_fraction)
		return shown < 0.1 || shown > 99.9 ? 2 : 1;
	return (int)fmax(2 - floor(log10(shown)), 0);
}

/* `rounding` is round, floor or ceil. With round, a fraction is 0 or 100 only if it is exactly
 * that.
 */
static void add_number(struct text *out, double value, bool is_fraction, double (*rounding)(double))
{
	const double exact = is_fraction ? 100 * value : value / 1e6;

	if (value <= 1e-9 || (is_fraction && value >= 1)) {
		text_add(out, "%d", value <= 1e-9 ? 0 : 100);
		return;
	}
	const int decimals = decimals_of(exact, is_fraction);
	const double scale = pow(10, decimals);
	double shown = rounding(round(exact * scale * 1e6) / 1e6) / scale;

	if (is_fraction && rounding == round)
		shown = fmin(fmax(shown, 0.01), 99.99);
	if (is_fraction && shown > 0 && shown < 100)
		text_add(out, "%.*f", decimals, shown);
	else
		text_add(out, "%.10g", shown);
}

static void add_statistic(struct summary_table *table, struct text *cell, struct statistic result,
			  bool is_fraction)
{
	text_add(cell, "%s", result.censoring ? "over " : "");
	add_number(cell, result.value, is_fraction, round);
	text_add(cell, "%s", is_fraction ? "%" : "");
	if (isnan(result.low) || result.censoring)
		return;
	table->has_interval = true;
	text_add(cell, " (");
	add_number(cell, result.low, is_fraction, floor);
	text_add(cell, "-");
	if (isfinite(result.high))
		add_number(cell, result.high, is_fraction, ceil);
	text_add(cell, "%s)", isfinite(result.high) ? "" : "?");
}

static char *outage_cell(struct summary_table *table, const struct sweep_data_point *point)
{
	struct outage_summary outages = sweep_data_outages(point);
	const bool has_former_partial = sweep_data_has_former_partial(point) && outages.runs;
	struct text cell = {0};

	table->has_partial |= outages.is_partial;
	if (!outages.affected)
		return copy_text(outages.too_few      ? "too few"
				 : has_former_partial ? "partial"
				 : outages.runs       ? "0"
						      : "-");
	if (outages.is_partial) /* The share takes the place of the interval. */
		outages.length.low = NAN;
	add_statistic(table, &cell, outages.length, false);
	if (outages.affected < outages.runs)
		text_add(&cell, " in %zu/%zu", outages.affected, outages.runs);
	if (outages.is_partial)
		text_add(&cell, " for %.0f%%", fmax(100 * outages.share, 1));
	text_add(&cell, "%s", has_former_partial ? " + partial" : "");
	return cell.bytes;
}

/* A median would hide that a protocol blocks in a few seeds. */
static void add_outlier(struct text *cell, const struct sweep_data_point *point,
			struct statistic median)
{
	double most = 0;

	for (size_t i = 0; i < point->sample_count; i++)
		most = fmax(most, point->samples[i].metric[0].least);
	if (most <= 3 * fmax(median.value, median.high))
		return;
	text_add(cell, ", max ");
	add_number(cell, most, false, round);
}

static bool is_fraction_metric(const struct summary_table *table, enum summary_metric which)
{
	return table->metrics[which][0]->kind == QUANTITY_FRACTION;
}

/* Sets `*too_few` if the value is NAN because it needs more operations. */
static struct statistic statistic_at(struct summary_table *table, enum summary_metric which,
				     size_t point, bool *too_few)
{
	*too_few = false;
	if (!table->data[which])
		return (struct statistic){.value = NAN, .low = NAN, .high = NAN};
	const struct plot_spec spec = {
		.metrics = {table->metrics[which][0]},
		.statistic = is_fraction_metric(table, which) ? STATISTIC_MEAN : STATISTIC_MEDIAN};
	struct sweep_figure figure = {.spec = &spec, .data = table->data[which]};
	const struct statistic result = sweep_figure_statistic(&figure, &figure.data->points[point],
							       NULL, 0);

	*too_few = figure.too_few;
	table->is_unpooled |= which == SUMMARY_P99 && !isnan(result.value) &&
			      !sweep_pooled_applies(&figure);
	return result;
}

static char *statistic_cell(struct summary_table *table, enum summary_metric which, size_t point)
{
	if (sweep_metric_is_outage(table->metrics[which][0]))
		return outage_cell(table, &table->data[which]->points[point]);
	bool too_few;
	struct statistic result = statistic_at(table, which, point, &too_few);
	struct text cell = {0};

	if (isnan(result.value))
		return copy_text(too_few ? "too few" : "-");
	if (which == SUMMARY_REFUSALS || which == SUMMARY_DURING_P50 || which == SUMMARY_DURING_P99)
		result.low = NAN; /* It keeps the table narrow. The JSON has the interval. */
	add_statistic(table, &cell, result, is_fraction_metric(table, which));
	if (which == SUMMARY_DOUBT)
		add_outlier(&cell, &table->data[which]->points[point], result);
	return cell.bytes;
}

/* Returns a point whose samples have the metric `recovered`, if the table has that column. */
static const struct sweep_data_point *point_at(const struct summary_table *table, size_t index)
{
	const struct sweep_data *data = table->data[SUMMARY_RECOVERED];

	return &(data ? data : table->shape)->points[index];
}

/* Names the worst verdict. `point` is from point_at(). */
static char *verdict_cell(struct summary_table *table, const struct sweep_data_point *point)
{
	static const char *const names[SAMPLE_VERDICTS] = {"pass", "inconclusive", "unmet",
							   "violated"};
	size_t runs[SAMPLE_VERDICTS] = {0}, degraded = 0, split = 0;
	unsigned worst = SAMPLE_VERDICTS - 1;
	struct text cell = {0};

	assert(point->sample_count);
	for (size_t i = 0; i < point->sample_count; i++) {
		runs[point->samples[i].splits_decision ? SAMPLE_HOLDS
						       : point->samples[i].verdict]++;
		split += point->samples[i].splits_decision;
		degraded += point->samples[i].metric[0].least == 0;
		table->has_left_out |= point->samples[i].is_left_out;
	}
	while (!runs[worst])
		worst--;
	const char *mark = 2 * degraded >= point->sample_count ? "*" : "";

	table->is_degraded |= mark[0] != '\0';
	table->has_split |= split > 0;
	if (worst != SAMPLE_HOLDS)
		text_add(&cell, "%zu %s%s", runs[worst], names[worst], split ? ", " : "");
	if (split)
		text_add(&cell, "split in %zu/%zu", split, point->sample_count);
	text_add(&cell, "%s%s", cell.size ? "" : names[SAMPLE_HOLDS], mark);
	return cell.bytes;
}

/* Returns the last component of a parameter's key, unless another key ends with it too. */
static const char *parameter_heading(const struct sweep_data *data, size_t index)
{
	const char *key = data->parameters[index].key, *dot = strrchr(key, '.');

	if (data->parameters[index].title)
		return data->parameters[index].title;
	for (size_t i = 0; dot && i < data->parameter_count; i++)
		if (i != index && strstr(data->parameters[i].key, dot))
			return key;
	return dot ? dot + 1 : key;
}

static bool has_value(const struct sweep_data *data, double above)
{
	for (size_t i = 0; data && i < data->sample_count; i++)
		if (data->samples[i].metric[0].least > above)
			return true;
	return false;
}

static bool has_operations(const struct summary_table *table)
{
	return has_value(table->data[SUMMARY_AVAILABILITY], -1) ||
	       has_value(table->data[SUMMARY_FORMER], -1);
}

static bool differs_in_fault(struct summary_table *table, enum summary_metric during,
			     enum summary_metric whole)
{
	bool too_few;

	for (size_t i = 0; i < table->shape->point_count; i++)
		if (fault_changes_latency(statistic_at(table, during, i, &too_few).value,
					  statistic_at(table, whole, i, &too_few).value))
			return true;
	return false;
}

/* A sweep without operations has only its verdicts. */
static bool has_column(struct summary_table *table, enum summary_metric which)
{
	if (!table->data[which] || which == SUMMARY_RECOVERED || !has_operations(table))
		return false;
	if (which == SUMMARY_DURING_P50)
		return differs_in_fault(table, which, SUMMARY_P50);
	if (which == SUMMARY_DURING_P99)
		return differs_in_fault(table, which, SUMMARY_P99);
	return (which != SUMMARY_REFUSALS && which != SUMMARY_DOUBT) ||
	       has_value(table->data[which], 0);
}

/* Appends a string, and frees it. */
static void take_string(json_t *list, char *text)
{
	json_array_append_new(list, result_json_text(text));
	free(text);
}

static void fill_rows(struct summary_table *table, json_t *rows)
{
	const struct sweep_data *data = table->shape;

	for (unsigned i = 0; i < SUMMARY_METRICS; i++) {
		table->is_shown[i] = has_column(table, i);
		table->has_former |= table->is_shown[i] && i >= SUMMARY_FORMER;
	}
	for (size_t row = 0; row <= data->point_count && row <= SUMMARY_ROWS_MAX; row++) {
		const struct sweep_data_point *point = row ? point_at(table, row - 1) : NULL;
		json_t *cells = json_array();

		for (size_t i = 0; i < data->parameter_count; i++)
			take_string(cells, copy_text(point ? sweep_data_value(data, point, i)
							   : parameter_heading(data, i)));
		take_string(cells, point ? verdict_cell(table, point) : copy_text("verdict"));
		for (unsigned i = 0; i < SUMMARY_METRICS; i++)
			if (table->is_shown[i])
				take_string(cells, point ? statistic_cell(table, i, row - 1)
							 : copy_text(summary_columns[i].heading));
		json_array_append_new(rows, cells);
	}
}

/* ---- The legend ------------------------------------------------------------------------------ */

/* Returns the client timeout of all runs, or 0 if it varies or is unknown. */
static nanoseconds common_deadline(const struct sweep_data *data)
{
	nanoseconds common = 0;

	for (size_t i = 0; data && i < data->sample_count; i++) {
		const struct slices *totals = data->samples[i].totals;

		if (totals->count && common && totals->deadline != common)
			return 0;
		common = totals->count ? totals->deadline : common;
	}
	return common;
}

static void add_sentence(json_t *list, bool applies, const char *sentence)
{
	if (applies)
		json_array_append_new(list, json_string(sentence));
}

static void fill_legend(const struct summary_table *table, struct sweep_summary *summary)
{
	const struct sweep_data *data = table->shape;
	const nanoseconds deadline = common_deadline(table->data[SUMMARY_AVAILABILITY]);
	json_t *legend = summary->legend, *details = summary->details;
	char time[DURATION_TEXT_MAX];

	if (data->point_count > SUMMARY_ROWS_MAX)
		take_string(legend, text_printf("sweep.csv has %zu more points.",
						data->point_count - SUMMARY_ROWS_MAX));
	if (!has_operations(table))
		return;
	take_string(legend,
		    text_printf("Available means a success within %s.",
				deadline ? duration_text(deadline, time) : "the client timeout"));
	add_sentence(legend, true,
		     table->has_interval
			     ? "Parentheses give 95% confidence intervals over the seeds."
			     : "Confidence intervals need six seeds.");
	add_sentence(legend, table->is_shown[SUMMARY_REFUSALS],
		     table->is_unpooled
			     ? "Latencies omit refused operations, and are medians over the seeds."
			     : "Latencies omit refused operations.");
	add_sentence(legend, table->has_partial,
		     "An outage for 20% means that 20% of the operations got no service.");
	add_sentence(legend, table->has_left_out,
		     "Runs that a violation ended early are not measured.");
	add_sentence(legend, table->has_former,
		     "A v1 column has a definition of release 1; see the changelog.");
	add_sentence(legend, table->is_shown[SUMMARY_DOUBT],
		     "In doubt is the longest wait for a commit decision.");
	add_sentence(legend, table->has_split,
		     "Split means that one node committed a transaction that another aborted.");
	add_sentence(legend, table->is_degraded,
		     "* In at least half of the runs, the service did not return to its level "
		     "before the faults.");
	add_sentence(details, true,
		     "An outage is a time without service. Slow service is no outage.");
	add_sentence(details,
		     table->is_shown[SUMMARY_DURING_P50] || table->is_shown[SUMMARY_DURING_P99],
		     "A latency in fault is that of the operations that overlap a fault.");
	add_sentence(
		details, true,
		"The outage is the longest of a seed, as a median over the seeds that had one.");
	add_sentence(details, table->is_shown[SUMMARY_DOUBT],
		     "The time in doubt is a median over the seeds.");
	add_sentence(details, table->has_interval,
		     "An interval rests on the spread between the seeds, so it can miss a rare bad "
		     "seed.");
}

/* ---- Reading --------------------------------------------------------------------------------- */

char *sweep_summary_comments(const char *folder, const char *prefix)
{
	char *path = result_sweep_scenario(folder), *line = NULL;
	FILE *file = file_is_stream(path) ? NULL : fopen(path, "re");
	struct text comments = {0};
	size_t capacity = 0;

	text_append(&comments, "", 0);
	while (file && getline(&line, &capacity, file) > 0 && line[0] == '#')
		if (!strncmp(line, prefix, strlen(prefix)))
			text_add(&comments, "%s", line + strlen(prefix));
	if (file)
		fclose(file);
	free(line);
	free(path);
	return comments.bytes;
}

/* A former metric is wanted if some run lacks its successor, but only the first of each successor.
 */
static bool wants_former(const struct summary_table *table, unsigned which)
{
	const struct stored_name *row = stored_name_find(summary_columns[which].metric +
							 strlen(FORMER_PREFIX));

	/* Only the first release lacks the former latencies that include timeouts. */
	if (row->agrees == AGREES_NEVER &&
	    stored_name_find(row->successor)->agrees == AGREES_WITHOUT_REFUSALS)
		return table->shape->has_only_successes;
	for (unsigned i = SUMMARY_FORMER; i < which; i++)
		if (table->metrics[i][0] &&
		    !strcmp(current_metric_name(sweep_metric_base(table->metrics[i][0])),
			    row->successor))
			return false;
	return sweep_shape_may_differ(&table->shape->protocol_metrics, row, false);
}

/* Chooses the metrics, and announces their views. `shape` is NULL if sweep.csv cannot be read. */
static struct summary_table *open_table(const char *folder)
{
	struct summary_table *table = array_new(1, sizeof(*table));
	char error[SWEEP_PLOT_ERROR_MAX];

	table->path = text_printf("%s/sweep.csv", folder);
	table->shape = sweep_views_shape(table->path, error);
	for (unsigned i = 0; table->shape && i < SUMMARY_METRICS; i++) {
		const struct sweep_metric *metric = sweep_metric_find_in(
			&table->shape->protocol_metrics, summary_columns[i].metric,
			&table->storage[i]);

		if (!metric ||
		    (i < SUMMARY_FORMER ? metric->only.is_former : !wants_former(table, i)) ||
		    (metric->only.of[SPLIT_PERIOD] && !table->shape->has_faults))
			continue;
		table->metrics[i][0] = metric;
		sweep_views_want(table->path, table->metrics[i], NULL);
	}
	return table;
}

static void free_table(struct summary_table *table)
{
	if (table)
		free(table->path);
	free(table);
}

/* Returns NULL if sweep.csv cannot be read. */
static struct summary_table *read_table(const char *folder)
{
	struct summary_table *table = open_table(folder);
	char error[SWEEP_PLOT_ERROR_MAX];

	if (!table->shape) {
		free_table(table);
		return NULL;
	}
	for (unsigned i = 0; i < SUMMARY_METRICS; i++)
		if (table->metrics[i][0])
			table->data[i] = sweep_views_get(table->path, table->metrics[i], NULL,
							 error);
	return table;
}

static bool has_too_many_runs(const char *folder)
{
	char *path = text_printf("%s/sweep.csv", folder), *line = NULL;
	FILE *file = file_is_stream(path) ? NULL : fopen(path, "re");
	size_t capacity = 0, lines = 0;

	while (file && lines <= SUMMARY_RUNS_MAX + 1 && getline(&line, &capacity, file) > 0)
		lines++;
	if (file)
		fclose(file);
	free(line);
	free(path);
	return lines > SUMMARY_RUNS_MAX + 1; /* The first line has the headings. */
}

void sweep_summary_announce(const char *folder)
{
	if (!has_too_many_runs(folder))
		free_table(open_table(folder));
}

struct sweep_summary sweep_summary_read(const char *folder)
{
	struct sweep_summary summary = {json_array(), 0, json_array(), json_array()};

	if (has_too_many_runs(folder)) {
		take_string(summary.legend,
			    text_printf("A sweep of more than %d runs has no table of its results.",
					SUMMARY_RUNS_MAX));
		return summary;
	}
	struct summary_table *table = read_table(folder);

	if (table) {
		summary.parameters = table->shape->parameter_count;
		fill_rows(table, summary.rows);
		fill_legend(table, &summary);
	}
	free_table(table);
	return summary;
}

void sweep_summary_free(struct sweep_summary *summary)
{
	json_decref(summary->rows);
	json_decref(summary->legend);
	json_decref(summary->details);
}

/* ---- Text ------------------------------------------------------------------------------------ */

static const char *cell_at(const json_t *rows, size_t row, size_t column)
{
	return json_string_value(json_array_get(json_array_get(rows, row), column));
}

static unsigned cell_width(const char *cell)
{
	return text_width(cell, strlen(cell));
}

static void print_cells(FILE *out, const json_t *rows)
{
	const size_t columns = json_array_size(json_array_get(rows, 0));

	for (size_t row = 0; row < json_array_size(rows); row++)
		for (size_t column = 0; column < columns; column++) {
			const char *cell = cell_at(rows, row, column);
			unsigned width = 0;

			for (size_t other = 0; other < json_array_size(rows); other++)
				if (cell_width(cell_at(rows, other, column)) > width)
					width = cell_width(cell_at(rows, other, column));
			if (column + 1 < columns)
				fprintf(out, "%s%*s", cell, (int)(width + 2 - cell_width(cell)),
					"");
			else
				fprintf(out, "%s\n", cell);
		}
}

void sweep_summary_print(FILE *out, const char *folder, bool verbose)
{
	struct sweep_summary summary = sweep_summary_read(folder);
	char *notes = sweep_summary_comments(folder, SWEEP_NOTE_COMMENT);
	struct text legend = {0};

	print_cells(out, summary.rows);
	if (verbose)
		json_array_extend(summary.legend, summary.details);
	for (size_t i = 0; i < json_array_size(summary.legend); i++)
		text_add(&legend, "%s%s", i ? " " : "",
			 json_string_value(json_array_get(summary.legend, i)));
	if (legend.size)
		text_wrap(out, 0, 0, legend.bytes);
	for (char *rest = notes, *note; (note = strsep(&rest, "\n")) && note[0];)
		text_wrap(out, (unsigned)fprintf(out, "note: "), 2, note);
	free(legend.bytes);
	free(notes);
	sweep_summary_free(&summary);
}

/* ---- JSON ------------------------------------------------------------------------------------ */

static json_t *measurement_at(struct summary_table *table, enum summary_metric which, size_t point)
{
	bool too_few;

	return table->data[which] ? measurement_json(statistic_at(table, which, point, &too_few),
						     !is_fraction_metric(table, which))
				  : json_null();
}

static json_t *latencies_at(struct summary_table *table, enum summary_metric p50, size_t point)
{
	return json_pack("{s:o, s:o}", "p50", measurement_at(table, p50, point), "p99",
			 measurement_at(table, p50 + 1, point));
}

static json_t *measurements_json(struct summary_table *table, size_t point)
{
	const struct sweep_data *data = table->data[SUMMARY_OUTAGE];
	const struct outage_summary outages = data ? sweep_data_outages(&data->points[point])
						   : (struct outage_summary){0};

	return json_pack("{s:o, s:o, s:{s:o}, s:o, s:o, s:o}", "availability",
			 measurement_at(table, SUMMARY_AVAILABILITY, point), "latency",
			 latencies_at(table, SUMMARY_P50, point), "during", "latency",
			 latencies_at(table, SUMMARY_DURING_P50, point), "outage",
			 measurement_outage_json(&outages), "refusals",
			 measurement_at(table, SUMMARY_REFUSALS, point), "in_doubt_longest",
			 measurement_at(table, SUMMARY_DOUBT, point));
}

static json_t *verdicts_json(const struct sweep_data_point *point)
{
	static const char *const names[SAMPLE_VERDICTS] = {"holds", "unknown", "unmet", "violated"};
	uint64_t runs[SAMPLE_VERDICTS] = {0};
	json_t *object = json_object();

	for (size_t i = 0; i < point->sample_count; i++)
		runs[point->samples[i].verdict]++;
	for (unsigned i = 0; i < SAMPLE_VERDICTS; i++)
		put_count(object, names[i], runs[i]);
	return object;
}

static json_t *point_json(struct summary_table *table, size_t index)
{
	const struct sweep_data *data = table->shape;
	const struct sweep_data_point *point = point_at(table, index);
	json_t *object = json_object(), *parameters = json_object();
	uint64_t split = 0, degraded = 0, truncated = 0;

	for (size_t i = 0; i < data->parameter_count; i++)
		json_object_set_new_nocheck(parameters, data->parameters[i].key,
					    result_json_text(sweep_data_value(data, point, i)));
	for (size_t i = 0; i < point->sample_count; i++) {
		split += point->samples[i].splits_decision;
		degraded += point->samples[i].metric[0].least == 0;
		truncated += point->samples[i].is_truncated;
	}
	put(object, "parameters", parameters);
	put_count(object, "runs", point->sample_count);
	put(object, "verdicts", verdicts_json(point));
	put_count(object, "split_runs", split);
	put_count(object, "unrecovered_runs", degraded);
	put_count(object, "truncated_runs", truncated);
	put(object, "measurements", measurements_json(table, index));
	return object;
}

json_t *sweep_summary_points(const char *folder)
{
	struct summary_table *table = read_table(folder);
	json_t *points = json_array();

	for (size_t i = 0; table && i < table->shape->point_count; i++)
		json_array_append_new(points, point_json(table, i));
	free_table(table);
	return points;
}
