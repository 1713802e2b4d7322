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
				      {"total_outage", "outage, ms"},
				      {"refusals", "refused"},
				      {"in_doubt_longest", "in doubt, ms"},
				      {"recovered", NULL}};

struct summary_table {
	const struct sweep_metric *metrics[SUMMARY_METRICS];
	struct sweep_data data[SUMMARY_METRICS]; /* They have the same points and runs. */
	size_t rows, columns;
	/* The first row has the headings. */
	char *cells[SUMMARY_ROWS_MAX + 1][SWEEP_DATA_PARAMETERS_MAX + SUMMARY_METRICS];
	bool has_interval, is_unpooled, is_degraded, has_split;
	bool has_only_gaps; /* Releases before 1.10.0 did not measure `total_outage`. */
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
	const size_t count = outages.length.count;
	struct text cell = {0};

	if (!count)
		return copy_text(outages.is_partial ? "partial" : "-");
	if (count < outages.runs)
		outages.length.low = NAN;
	add_statistic(table, &cell, outages.length, false);
	if (count < outages.runs)
		text_add(&cell, " in %zu/%zu", count, outages.runs);
	text_add(&cell, "%s", outages.is_partial ? " + partial" : "");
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

static char *statistic_cell(struct summary_table *table, enum summary_metric which, size_t point)
{
	if (which == SUMMARY_OUTAGE && !table->has_only_gaps)
		return outage_cell(table, &table->data[which].points[point]);
	const bool is_fraction = table->metrics[which]->kind == QUANTITY_FRACTION;
	const struct plot_spec spec = {.metrics = {table->metrics[which]},
				       .statistic = is_fraction ? STATISTIC_MEAN
								: STATISTIC_MEDIAN};
	struct sweep_figure figure = {.spec = &spec, .data = &table->data[which]};
	struct statistic result = sweep_figure_statistic(&figure, &figure.data->points[point], NULL,
							 0);
	struct text cell = {0};

	if (isnan(result.value))
		return copy_text(figure.too_few ? "too few" : "-");
	table->is_unpooled |= which == SUMMARY_P99 && !sweep_pooled_applies(&figure);
	if (which == SUMMARY_REFUSALS)
		result.low = NAN;
	add_statistic(table, &cell, result, is_fraction);
	if (which == SUMMARY_DOUBT)
		add_outlier(&cell, &figure.data->points[point], result);
	return cell.bytes;
}

/* Names the worst verdict. `point` has the metric `recovered`. */
static char *verdict_cell(struct summary_table *table, const struct sweep_data_point *point)
{
	static const char *const names[SAMPLE_VERDICTS] = {"holds", "inconclusive", "unmet",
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

/* Refusals and the time in doubt are shown if any run has them. A sweep without operations has only
 * its verdicts. */
static bool has_column(const struct summary_table *table, enum summary_metric which)
{
	const struct sweep_data *data = &table->data[which];

	for (size_t i = 0; which == SUMMARY_DOUBT && i < data->sample_count; i++)
		if (data->samples[i].metric[0].least > 0)
			return has_operations(table);
	return which == SUMMARY_REFUSALS ? data->most_refusals > 0
					 : which != SUMMARY_DOUBT && has_operations(table);
}

static const char *heading_of(const struct summary_table *table, enum summary_metric which)
{
	return which == SUMMARY_OUTAGE && table->has_only_gaps ? "longest gap, ms"
							       : summary_columns[which].heading;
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
				cells[table->columns++] = point ? statistic_cell(table, i, row - 1)
								: copy_text(heading_of(table, i));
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
	if (!table->has_only_gaps)
		text_add(&text, "In an outage, all reads or all writes fail or take far longer "
				"than usual; `partial` means that only some fail. ");
	text_add(&text, "%s of a seed, as a median. ",
		 has_column(table, SUMMARY_DOUBT) ? "Outages and times in doubt are the longest"
						  : "Outages are the longest");
	text_add(&text, "%s",
		 table->has_interval
			 ? "Parentheses give 95% confidence intervals from the spread between the "
			   "seeds, so they can miss a rare bad seed."
			 : "Confidence intervals need six seeds.");
	if (table->has_split)
		text_add(&text, "\nsplit: one node committed a transaction that another aborted.");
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

static void choose_metrics(struct summary_table *table, const char *path)
{
	static const struct sweep_metric *const no_metrics[2] = {NULL, NULL};
	char error[SWEEP_PLOT_ERROR_MAX];
	struct sweep_data data;

	for (unsigned i = 0; i < SUMMARY_METRICS; i++) {
		table->metrics[i] = sweep_metric_find(summary_columns[i].metric);
		assert(table->metrics[i]);
	}
	sweep_data_read(path, no_metrics, NULL, &data, error);
	if (!(data.most_refusals > 0)) { /* These are then equal, and every sweep can pool them. */
		table->metrics[SUMMARY_P50] = sweep_metric_find("latency_p50");
		table->metrics[SUMMARY_P99] = sweep_metric_find("latency_p99");
	}
	table->has_only_gaps = !data.has_total_outage;
	if (table->has_only_gaps)
		table->metrics[SUMMARY_OUTAGE] = sweep_metric_find("service_gap");
	sweep_data_free(&data);
}

static void print_summary_table(FILE *out, const char *folder)
{
	struct summary_table *table = array_new(1, sizeof(*table));
	char *path = text_printf("%s/sweep.csv", folder);
	char error[SWEEP_PLOT_ERROR_MAX];

	choose_metrics(table, path);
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
