/* The option `table`: a plot's metrics for each run and subset, as CSV. */
#include "sim/results/sweep/sweep_figure.h"

#include <inttypes.h>
#include <math.h>

#include "sim/results/io/csv.h"

static void write_number(double value, FILE *out)
{
	fputc(',', out);
	if (!isnan(value))
		fprintf(out, "%.15g", value);
}

static void write_row(const struct sweep_figure *figure, const struct sweep_sample *sample,
		      FILE *out)
{
	const struct sweep_data *data = figure->data;
	const uint32_t *values = data->points[sample->point].value;

	for (size_t p = 0; p < data->parameter_count; p++)
		if (figure->spec->fixed[p] >= 0 && figure->spec->fixed[p] != (int)values[p] &&
		    values[p] != SWEEP_ANY_VALUE)
			return;
	for (size_t p = 0; p < data->parameter_count; p++) {
		csv_write_text(out, sweep_data_value(data, &data->points[sample->point], p), false);
		fputc(',', out);
	}
	const struct bounded value = sample->metric[0];
	const unsigned parts = figure->spec->stacked ? PATH_PARTS : 0;

	fprintf(out, "%" PRIu64 ",%s", sample->seed,
		isnan(value.least)  ? ""
		: isinf(value.most) ? "lower_bound"
		: sample->binned    ? "within_1_percent"
				    : "exact");
	write_number(value.least, out);
	for (unsigned i = 0; i < parts; i++)
		write_number(isnan(value.least) ? NAN : sample->parts[i], out);
	if (parts)
		write_number(sample->availability, out);
	fputc('\n', out);
}

bool sweep_table_write(const struct sweep_figure *figure, struct folder *folder)
{
	const struct sweep_metric *metric = figure->spec->metrics[0];
	char name[PLOT_NAME_MAX + sizeof(".runs.csv")], column[SWEEP_METRIC_COLUMN_MAX];

	snprintf(name, sizeof(name), "%s.runs.csv", figure->spec->name);
	FILE *out = folder_file(folder, name);

	if (!out)
		return false;
	for (size_t p = 0; p < figure->data->parameter_count; p++) {
		csv_write_text(out, figure->data->parameters[p].key, false);
		fputc(',', out);
	}
	fprintf(out, "seed,accuracy,%s", sweep_metric_column(metric, column));
	for (unsigned i = 0; figure->spec->stacked && i < PATH_PARTS; i++)
		fprintf(out, ",%s", sweep_metric_column(&sweep_metric_parts(metric)[i], column));
	fputs(figure->spec->stacked ? ",availability\n" : "\n", out);
	for (size_t i = 0; i < figure->data->sample_count; i++)
		write_row(figure, &figure->data->samples[i], out);
	if (!folder_close(folder, out, name))
		return false;
	if (figure->log)
		fprintf(figure->log, "table: %s/%s\n", folder->path, name);
	return true;
}
