/* See runs_table.h. A value that does not exist is an empty field. */
#include "sim/results/formats/runs_table.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "sim/base/input.h"
#include "sim/base/path.h"
#include "sim/base/text_buffer.h"
#include "sim/results/formats/recorded.h"
#include "sim/results/formats/writers.h"
#include "sim/results/io/csv.h"
#include "sim/results/io/manifest.h"
#include "sim/results/io/replacement.h"
#include "sim/scenario/draw.h"
#include "sim/scenario/metrics/stored_names.h"

/* A run that died has none of these. */
static const char result_columns[] =
	",judge,because,finding,events,ended_ns,invoked,ok,failed,unknown,deadline_ns,faults_fired,"
	"faults_never_fired,fingerprint";

/* Writes the names or the values of the keys in `draw`. */
static void write_drawn(FILE *out, const struct scenario *scenario, uint64_t seed, bool names)
{
	json_t *values = scenario_drawn_values(scenario, seed);

	for (void *at = json_object_iter(values); at; at = json_object_iter_next(values, at)) {
		const char *text = names ? json_object_iter_key(at)
					 : json_string_value(json_object_iter_value(at));

		fputc(',', out);
		csv_write_text(out, text ? text : "", false);
	}
	json_decref(values);
}

static void write_class_names(FILE *out, const struct class_list *classes)
{
	char column[CLASS_COLUMN_SIZE];

	for (unsigned i = 0; i < classes->count; i++)
		for (unsigned metric = 0; metric < CLASS_METRICS; metric++)
			fprintf(out, ",%s", class_column(&classes->list[i], metric, column));
}

void runs_table_write_header_with(FILE *out, const struct scenario *scenario,
				  const struct metric_columns *columns)
{
	char column[FIGURE_COLUMN_MAX], text[METRIC_COLUMN_SIZE];

	fprintf(out, "seed,verdict%s,scenario_hash," METRICS_VERSION_COLUMN, result_columns);
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		fprintf(out, ",%s", figure_column(&run_figures[i], column));
	for (unsigned i = 0; i < columns->count; i++)
		fprintf(out, ",%s", metric_column_text(&columns->list[i], text));
	write_drawn(out, scenario, scenario->first_seed, true);
	write_class_names(out, &columns->classes);
	fputc('\n', out);
}

void runs_table_write_header(FILE *out, const struct scenario *scenario)
{
	struct metric_columns columns = {0};

	metric_columns_add_scenario(&columns, scenario);
	runs_table_write_header_with(out, scenario, &columns);
}

static void write_number(FILE *out, double value, int decimals)
{
	fputc(',', out);
	if (isfinite(value) && value >= 0)
		fprintf(out, "%.*f", decimals, value);
}

static void write_metrics(FILE *out, const struct run_record *record)
{
	for (unsigned i = 0; i < RUN_FIGURES; i++)
		write_number(out,
			     record->died ? NAN : figure_value(&record->metrics, &run_figures[i]),
			     run_figures[i].type == FIGURE_RATIO ? 6 : 0);
}

static void write_class_values(FILE *out, const struct class_list *classes,
			       const struct breakdown *breakdown)
{
	for (unsigned i = 0; i < classes->count; i++)
		for (unsigned metric = 0; metric < CLASS_METRICS; metric++)
			write_number(out, breakdown_get(breakdown, &classes->list[i], metric),
				     metric == CLASS_INVOKED || class_metric_is_time(metric) ? 0
											     : 6);
}

static void write_results(FILE *out, const struct scenario *scenario,
			  const struct run_record *record)
{
	const struct run_result *result = &record->result;
	const struct workload_counts *operations = &result->operations;
	const struct metrics *metrics = &record->metrics;
	struct finding_key finding;

	fprintf(out, ",%s,", result->check.violated ? judges[result->check.first.judge].name : "");
	csv_write_text(out, record_reason(scenario, record), true);
	fputc(',', out);
	verdict_finding(scenario, result, &finding);
	csv_write_text(out, finding.id, false);
	fprintf(out,
		",%" PRIu64 ",%" PRId64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRIu64 ",%" PRId64,
		result->events, result->ended, operations->invoked, operations->ok,
		operations->failed, operations->unknown, metrics->deadline);
	fprintf(out, ",%u,%u,%016" PRIx64, result->faults_fired, result->faults_never_fired,
		result->fingerprint);
}

static void write_empty_fields(FILE *out, const char *columns)
{
	for (; *columns; columns++)
		if (*columns == ',')
			fputc(',', out);
}

void runs_table_write_row_with(FILE *out, const struct scenario *scenario,
			       const struct metric_columns *columns,
			       const struct run_record *record, uint64_t seed)
{
	fprintf(out, "%" PRIu64 ",%s", seed, record_verdict(scenario, record));
	if (record->died)
		write_empty_fields(out, result_columns);
	else
		write_results(out, scenario, record);
	fprintf(out, ",%016" PRIx64 ",%d", scenario->hash, METRICS_VERSION);
	write_metrics(out, record);
	for (unsigned i = 0; i < columns->count; i++) {
		const struct metric_column *column = &columns->list[i];
		double value = protocol_metrics_get(&record->metrics.protocol, column);

		write_number(out, value,
			     column->unit == METRIC_DURATION || value == floor(value) ? 0 : 6);
	}
	write_drawn(out, scenario, seed, false);
	write_class_values(out, &columns->classes, &record->metrics.breakdown);
	fputc('\n', out);
}

void runs_table_write_row(FILE *out, const struct scenario *scenario,
			  const struct run_record *record, uint64_t seed)
{
	struct metric_columns columns = {0};

	metric_columns_add_scenario(&columns, scenario);
	runs_table_write_row_with(out, scenario, &columns, record, seed);
}

static const char *next_line(const char *text)
{
	text += strcspn(text, "\n");
	return text + (*text != '\0');
}

/* Returns true if `table` is complete, and has this build's columns and this scenario's hash. */
static bool is_same_table(const struct input *table, const struct scenario *scenario)
{
	char hash[20];
	struct text_stream stream;

	runs_table_write_header(text_stream_open(&stream), scenario);
	char *header = text_stream_close(&stream);

	snprintf(hash, sizeof(hash), ",%016" PRIx64, scenario->hash);
	bool same = !strncmp(table->text, header, stream.size) && strstr(table->text, hash) &&
		    table->text[table->size - 1] == '\n';

	free(header);
	return same;
}

static bool merge_row(struct folder *folder, FILE *out, const struct scenario *scenario,
		      const struct run_record *record, uint64_t seed)
{
	struct input table;
	bool readable = input_read(folder->path, RECORDED_FILE_MAX, &table);
	bool same = readable && is_same_table(&table, scenario);
	const char *rows = readable ? next_line(table.text) : "", *at = rows;

	while (*at && strtoull(at, NULL, 10) < seed)
		at = next_line(at);
	const char *later = strtoull(at, NULL, 10) == seed ? next_line(at) : at;
	bool loses_rows = readable ? !same && (at > rows || *later) : table.error_number != ENOENT;

	runs_table_write_header(out, scenario);
	if (same)
		fwrite(rows, 1, (size_t)(at - rows), out);
	runs_table_write_row(out, scenario, record, seed);
	if (same)
		fputs(later, out);
	free(table.text);
	if (!loses_rows || replacement_keep(folder->path))
		return file_commit(folder, out);
	snprintf(folder->error, sizeof(folder->error), "cannot rename %s: %s", folder->path,
		 strerror(errno));
	file_discard(folder, out);
	return false;
}

bool runs_table_update(struct folder *folder, FILE *out, const struct scenario *scenario,
		       const struct run_record *record, uint64_t seed)
{
	char *manifest = path_join(folder->place, MANIFEST_FILE);
	int lock = open(manifest, O_RDONLY | O_NONBLOCK | O_CLOEXEC);

	free(manifest);
	/* On a file system without locks the table is still whole, but may miss a concurrent row.
	 */
	if (lock >= 0)
		flock(lock, LOCK_EX);
	bool written = merge_row(folder, out, scenario, record, seed);

	if (lock >= 0)
		close(lock);
	return written;
}
