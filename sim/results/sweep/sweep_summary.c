/* See sweep_summary.h. */
#include "sim/results/sweep/sweep_summary.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text.h"
#include "sim/results/metrics/judgement.h"
#include "sim/results/sweep/sweep_figure.h"
#include "sim/results/sweep/sweep_pooled.h"

enum { SUMMARY_ROWS_MAX = 40 };
/* The table needs about 15 kB for each run, whereas the sweep's own memory does not grow. */
enum { SUMMARY_RUNS_MAX = 5000 };

enum summary_metric {
	SUMMARY_AVAILABILITY,
	SUMMARY_P50,
	SUMMARY_P99,
	SUMMARY_OUTAGE,
	SUMMARY_REFUSALS,
	SUMMARY_DOUBT,
	SUMMARY_RECOVERED, /* It is part of the verdict. */
	SUMMARY_METRICS
};

static const struct {
	const char *metric, *heading;
} summary_columns[SUMMARY_METRICS] = {{"availability", "availability"},
				      {"unrefused_p50", "p50, ms"},
				      {"unrefused_p99", "p99, ms"},
				      {"service_gap", "outage, ms"},
				      {"refusals", "refused"},
				      {"in_doubt_longest", "in doubt, ms"},
				      {"recovered", NULL}};

struct summary_table {
	const struct sweep_metric *metrics[SUMMARY_METRICS];
	struct sweep_data data[SUMMARY_METRICS]; /* They have the same points and runs. */
	size_t rows, columns;
	/* The first row has the headings. */
	char *cells[SUMMARY_ROWS_MAX + 1][SWEEP_DATA_PARAMETERS_MAX + SUMMARY_METRICS];
	bool has_interval, is_unpooled, is_degraded;
};

/* ---- Cells ----------------------------------------------------------------------------------- */

/* Writes about three digits. A fraction is 0 or 100 only if it is exactly that. */
static void add_number(struct text *out, double value, bool is_fraction)
{
	const double shown = is_fraction ? 100 * value : value / 1e6;

	if (is_fraction && value > 1e-9 && value < 1)
		text_add(out, "%.*f", shown < 0.1 || shown > 99.9 ? 2 : 1,
			 fmin(fmax(shown, 0.01), 99.99));
	else
		text_add(out, shown >= 100 ? "%.0f" : "%.3g", value > 1e-9 ? shown : 0);
}

static char *statistic_cell(struct summary_table *table, enum summary_metric which, size_t point)
{
	const bool is_fraction = table->metrics[which]->kind == QUANTITY_FRACTION;
	const struct plot_spec spec = {.metrics = {table->metrics[which]},
				       .statistic = is_fraction ? STATISTIC_MEAN
								: STATISTIC_MEDIAN};
	struct sweep_figure figure = {.spec = &spec, .data = &table->data[which]};
	const struct statistic result = sweep_figure_statistic(&figure, &figure.data->points[point],
							       NULL, 0);
	struct text cell = {0};

	if (isnan(result.value))
		return copy_text(figure.too_few ? "too few" : "-");
	table->is_unpooled |= which == SUMMARY_P99 && !sweep_pooled_applies(&figure);
	text_add(&cell, "%s", result.censoring ? "over " : "");
	add_number(&cell, result.value, is_fraction);
	text_add(&cell, "%s", is_fraction ? "%" : "");
	if (isnan(result.low) || result.censoring || which > SUMMARY_OUTAGE)
		return cell.bytes;
	table->has_interval = true;
	text_add(&cell, " (");
	add_number(&cell, result.low, is_fraction);
	text_add(&cell, "-");
	if (isfinite(result.high))
		add_number(&cell, is_fraction && result.high > 0.9999 ? 1 : result.high,
			   is_fraction);
	text_add(&cell, "%s)", isfinite(result.high) ? "" : "?");
	return cell.bytes;
}

/* Names the worst verdict. `point` has the metric `recovered`. */
static char *verdict_cell(struct summary_table *table, const struct sweep_data_point *point)
{
	static const char *const names[SAMPLE_VERDICTS] = {"holds", "inconclusive", "unmet",
							   "violated"};
	size_t runs[SAMPLE_VERDICTS] = {0}, degraded = 0;
	unsigned worst = SAMPLE_VERDICTS - 1;

	assert(point->sample_count);
	for (size_t i = 0; i < point->sample_count; i++) {
		runs[point->samples[i].verdict]++;
		degraded += point->samples[i].metric[0].least == 0;
	}
	while (!runs[worst])
		worst--;
	const char *mark = 2 * degraded >= point->sample_count ? "*" : "";

	table->is_degraded |= mark[0] != '\0';
	return worst == SAMPLE_HOLDS ? text_printf("%s%s", names[worst], mark)
				     : text_printf("%zu %s%s", runs[worst], names[worst], mark);
}

/* Returns the last component of a parameter's key, unless another key ends with it too. */
static const char *parameter_heading(const struct sweep_data *data, size_t index)
{
	const char *key = data->parameters[index].key, *dot = strrchr(key, '.');

	for (size_t i = 0; dot && i < data->parameter_count; i++)
		if (i != index && strstr(data->parameters[i].key, dot))
			return key;
	return dot ? dot + 1 : key;
}

static bool has_operations(const struct summary_table *table)
{
	const struct sweep_data *data = &table->data[SUMMARY_AVAILABILITY];

	for (size_t i = 0; i < data->sample_count; i++)
		if (!isnan(data->samples[i].metric[0].least))
			return true;
	return false;
}

/* Refusals are shown if any occur, and the time in doubt if every run has one. A sweep without
 * operations has only its verdicts. */
static bool has_column(const struct summary_table *table, enum summary_metric which)
{
	const struct sweep_data *data = &table->data[which];

	for (size_t i = 0; which == SUMMARY_DOUBT && i < data->sample_count; i++)
		if (!(data->samples[i].metric[0].least > 0))
			return false;
	return which == SUMMARY_REFUSALS ? data->most_refusals > 0 : has_operations(table);
}

static void fill_cells(struct summary_table *table)
{
	const struct sweep_data *data = &table->data[SUMMARY_RECOVERED];
	const size_t first = data->parameter_count + 1;

	table->rows = 1 +
		      (data->point_count < SUMMARY_ROWS_MAX ? data->point_count : SUMMARY_ROWS_MAX);
	for (size_t row = 0; row < table->rows; row++) {
		const struct sweep_data_point *point = row ? &data->points[row - 1] : NULL;
		char **cells = table->cells[row];

		for (size_t i = 0; i < data->parameter_count; i++)
			cells[i] = copy_text(point ? data->parameters[i].values[point->value[i]]
						   : parameter_heading(data, i));
		cells[first - 1] = point ? verdict_cell(table, point) : copy_text("verdict");
		table->columns = first;
		for (unsigned i = 0; i < SUMMARY_RECOVERED; i++)
			if (has_column(table, i))
				cells[table->columns++] =
					point ? statistic_cell(table, i, row - 1)
					      : copy_text(summary_columns[i].heading);
	}
}

/* ---- Printing -------------------------------------------------------------------------------- */

static unsigned cell_width(const char *cell)
{
	return text_width(cell, strlen(cell));
}

static void print_cells(FILE *out, const struct summary_table *table)
{
	for (size_t row = 0; row < table->rows; row++)
		for (size_t column = 0; column < table->columns; column++) {
			const char *cell = table->cells[row][column];
			unsigned width = 0;

			for (size_t other = 0; other < table->rows; other++)
				if (cell_width(table->cells[other][column]) > width)
					width = cell_width(table->cells[other][column]);
			if (column + 1 < table->columns)
				fprintf(out, "%s%*s", cell, (int)(width + 2 - cell_width(cell)),
					"");
			else
				fprintf(out, "%s\n", cell);
		}
}

/* Returns the client timeout of all runs, or 0 if it varies or is unknown. */
static nanoseconds common_deadline(const struct sweep_data *data)
{
	nanoseconds common = 0;

	for (size_t i = 0; i < data->sample_count; i++) {
		const struct slices *totals = data->samples[i].totals;

		if (totals->count && common && totals->deadline != common)
			return 0;
		common = totals->count ? totals->deadline : common;
	}
	return common;
}

static void print_legend(FILE *out, const struct summary_table *table)
{
	const struct sweep_data *data = &table->data[SUMMARY_AVAILABILITY];
	const nanoseconds deadline = common_deadline(data);
	char time[DURATION_TEXT_MAX];
	struct text text = {0};

	if (data->point_count > SUMMARY_ROWS_MAX)
		fprintf(out, "and %zu more in sweep.csv\n", data->point_count - SUMMARY_ROWS_MAX);
	if (!has_operations(table))
		return;
	text_add(&text, "\nAvailability counts the successes within %s. ",
		 deadline ? duration_text(deadline, time) : "the client timeout");
	if (has_column(table, SUMMARY_REFUSALS))
		text_add(&text, "Latencies omit refused operations%s. ",
			 table->is_unpooled ? ", and are medians over the seeds" : "");
	text_add(&text, "The outage is the longest time in which reads or writes got no success, "
			"as a median over the seeds. ");
	text_add(&text, "%s",
		 table->has_interval ? "Parentheses give 95% confidence intervals."
				     : "Confidence intervals need six seeds.");
	if (table->is_degraded)
		text_add(&text, "\n* In at least half of the runs, the service did not return to "
				"its level before the faults.");
	text_wrap(out, 0, 0, text.bytes);
	free(text.bytes);
}

char *sweep_summary_notes(const char *folder)
{
	char *path = text_printf("%s/scenario.yaml", folder), *line = NULL;
	FILE *file = file_is_stream(path) ? NULL : fopen(path, "re");
	const size_t prefix = strlen(SWEEP_NOTE_COMMENT);
	struct text notes = {0};
	size_t capacity = 0;

	text_append(&notes, "", 0);
	while (file && getline(&line, &capacity, file) > 0 && line[0] == '#')
		if (!strncmp(line, SWEEP_NOTE_COMMENT, prefix))
			text_add(&notes, "%s", line + prefix);
	if (file)
		fclose(file);
	free(line);
	free(path);
	return notes.bytes;
}

static bool has_refusals(const char *path)
{
	static const struct sweep_metric *const no_metrics[2] = {NULL, NULL};
	char error[SWEEP_PLOT_ERROR_MAX];
	struct sweep_data data;
	const bool found = sweep_data_read(path, no_metrics, NULL, &data, error) &&
			   data.most_refusals > 0;

	sweep_data_free(&data);
	return found;
}

static void print_summary_table(FILE *out, const char *folder)
{
	struct summary_table *table = array_new(1, sizeof(*table));
	char *path = text_printf("%s/sweep.csv", folder);
	char error[SWEEP_PLOT_ERROR_MAX];

	for (unsigned i = 0; i < SUMMARY_METRICS; i++) {
		table->metrics[i] = sweep_metric_find(summary_columns[i].metric);
		assert(table->metrics[i]);
	}
	if (!has_refusals(path)) { /* These are then equal, and every sweep can pool them. */
		table->metrics[SUMMARY_P50] = sweep_metric_find("latency_p50");
		table->metrics[SUMMARY_P99] = sweep_metric_find("latency_p99");
	}
	if (sweep_data_read_each(path, table->metrics, SUMMARY_METRICS, table->data, error)) {
		fill_cells(table);
		print_cells(out, table);
		print_legend(out, table);
	}
	for (size_t row = 0; row < table->rows; row++)
		for (size_t column = 0; column < table->columns; column++)
			free(table->cells[row][column]);
	for (unsigned i = 0; i < SUMMARY_METRICS; i++)
		sweep_data_free(&table->data[i]);
	free(table);
	free(path);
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

void sweep_summary_print(FILE *out, const char *folder)
{
	char *notes = sweep_summary_notes(folder);

	if (!has_too_many_runs(folder))
		print_summary_table(out, folder);
	else
		fprintf(out, "note: a sweep of more than %d runs prints no table of its results\n",
			SUMMARY_RUNS_MAX);
	for (char *rest = notes, *note; (note = strsep(&rest, "\n")) && note[0];)
		text_wrap(out, (unsigned)fprintf(out, "note: "), 2, note);
	free(notes);
}
