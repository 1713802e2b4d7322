/* See worst_report.h. */
#include "sim/cli/commands/comparing/worst_report.h"

#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/cli/print/comparison_notes.h"
#include "sim/cli/print/found.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/measurement_json.h"
#include "sim/results/sweep_folder.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/yaml/tree_edit.h"

enum { SYSTEMS_IN_A_TABLE = 3, TABLE_COLUMNS_MAX = 1 + 2 * SYSTEMS_IN_A_TABLE };

void worst_report_observe(void *context, uint64_t point, const struct run_record *record)
{
	struct worst_report *report = context;
	struct worst_measured *measured = &report->measured[point];
	const struct bounded value = objective_value(report->search->objective, &record->metrics);

	if (record->died || record->result.interrupted || !report->search->cells[point].has_faults)
		return;
	measured->runs++;
	measured->availability += record->metrics.availability;
	measured->values = array_reserve(measured->values, measured->count, 1, sizeof(value));
	if (!isnan(value.least))
		measured->values[measured->count++] = value;
}

void worst_report_free(struct worst_report *report)
{
	for (size_t i = 0; i < WORST_CELLS_MAX; i++)
		free(report->measured[i].values);
}

char *worst_cell_name(const struct worst_search *search, uint64_t point, bool with_budget)
{
	const struct sweep *sweep = search->sweep;
	const unsigned protocol = comparison_protocol_axis(sweep);
	struct text name = {};

	text_add(&name, "%s", sweep_value_at(sweep, point, protocol)->label);
	for (unsigned i = 0; i < sweep->parameter_count; i++) {
		const char *key = sweep->parameters[i].name, *dot = strrchr(key, '.');

		if (i != protocol && i != search->budget_axis && sweep_applies_at(sweep, point, i))
			text_add(&name, " %s=%s", dot ? dot + 1 : key,
				 sweep_value_at(sweep, point, i)->label);
	}
	if (with_budget)
		text_add(&name, ", %s", sweep_value_at(sweep, point, search->budget_axis)->label);
	return name.bytes;
}

static struct statistic median_of(const struct worst_report *report, uint64_t point)
{
	return statistic_of(report->measured[point].values, report->measured[point].count,
			    STATISTIC_MEDIAN);
}

static double failed_share(const struct worst_report *report, uint64_t point)
{
	const struct worst_measured *measured = &report->measured[point];

	return measured->runs ? 1 - measured->availability / (double)measured->runs : (double)NAN;
}

/* ---- The table ------------------------------------------------------------------------------- */

static struct unit unit_of(const struct worst_report *report)
{
	double largest = 0;

	for (uint64_t point = 0; point < report->search->sweep->point_count; point++)
		largest = fmax(largest, median_of(report, point).value);
	return quantity_unit(report->search->objective->kind, 10 * largest);
}

static void add_rounded(struct text *out, const char *prefix, double value)
{
	text_add(out,
		 isinf(value)          ? "%s?"
		 : fabs(value) >= 1000 ? "%s%.0f"
				       : "%s%.3g",
		 prefix, value);
}

/* Returns "0.31 (0.28-0.35)", which the caller frees. */
static char *median_text(struct statistic median, struct unit unit)
{
	struct text text = {};

	if (isnan(median.value))
		return copy_text("-");
	add_rounded(&text, median.censoring ? ">=" : "", median.value / unit.size);
	if (!isnan(median.low)) {
		add_rounded(&text, " (", median.low / unit.size);
		add_rounded(&text, "-", median.high / unit.size);
		text_add(&text, ")");
	}
	return text.bytes;
}

static char *share_text(double share)
{
	return isnan(share)                ? copy_text("-")
	       : share > 0 && share < 0.01 ? copy_text("<1%")
					   : text_printf("%.0f%%", 100 * share);
}

/* Prints the cells, and frees them. Only the last column can wrap. */
static void print_grid(FILE *out, char *cells[][TABLE_COLUMNS_MAX], unsigned rows, unsigned columns)
{
	int widths[TABLE_COLUMNS_MAX] = {};

	for (unsigned row = 0; row < rows; row++)
		for (unsigned i = 0; i < columns; i++)
			widths[i] = (int)greater(widths[i], (int)strlen(cells[row][i]));
	for (unsigned row = 0; row < rows; row++) {
		unsigned used = 0;

		for (unsigned i = 0; i + 1 < columns; i++)
			used += (unsigned)fprintf(out, "%-*s  ", widths[i], cells[row][i]);
		text_wrap(out, used, used, cells[row][columns - 1]);
		for (unsigned i = 0; i < columns; i++)
			free(cells[row][i]);
	}
}

/* A row for each budget. A single system also gets the faults in words. */
static void print_systems(const struct worst_report *report, size_t first, FILE *out)
{
	const struct worst_search *search = report->search;
	const struct sweep_parameter *budgets = &search->sweep->parameters[search->budget_axis];
	const unsigned systems = (unsigned)lesser((int64_t)(search->systems - first),
						  SYSTEMS_IN_A_TABLE);
	const bool has_words = search->systems == 1;
	char *cells[1 + WORST_CELLS_MAX][TABLE_COLUMNS_MAX] = {{copy_text("budget")}};

	for (unsigned i = 0; i < budgets->value_count; i++)
		cells[1 + i][0] = copy_text(budgets->values[i].label);
	for (uint64_t point = 0; point < search->sweep->point_count; point++) {
		const struct worst_cell *cell = &search->cells[point];
		const size_t column = 1 + 2 * (cell->system - first);

		if (cell->system < first || cell->system >= first + systems)
			continue;
		if (!cell->budget) {
			char *name = worst_cell_name(search, point, false);
			const char *unit = unit_of(report).name;

			cells[0][column] = text_printf("%s%s%s", name, *unit ? ", " : "", unit);
			free(name);
			cells[0][column + 1] = copy_text("failed");
		}
		cells[1 + cell->budget][column] = median_text(median_of(report, point),
							      unit_of(report));
		cells[1 + cell->budget][column + 1] = share_text(failed_share(report, point));
		if (has_words)
			cells[1 + cell->budget][column + 2] = copy_text(cell->description);
	}
	if (has_words)
		cells[0][3] = copy_text("worst faults found");
	print_grid(out, cells, 1 + budgets->value_count, 1 + 2 * systems + has_words);
}

static void print_worst_table(const struct worst_report *report, FILE *out)
{
	const struct worst_search *search = report->search;
	const uint64_t seeds = search->sweep->seeds[1] - search->sweep->seeds[0] + 1;
	char *legend = text_printf(
		"A cell has the %s, as the median of %" PRIu64
		" new seed%s%s, and the share of failed "
		"operations. Worse faults may exist: the search made %" PRIu64 " run%s.",
		search->objective->title, seeds, plural(seeds),
		seeds >= statistic_values_needed(STATISTIC_MEDIAN) ? " with its 95% interval" : "",
		search->runs, plural(search->runs));

	for (size_t first = 0; first < search->systems; first += SYSTEMS_IN_A_TABLE)
		print_systems(report, first, out);
	text_wrap(out, 0, 0, legend);
	free(legend);
}

/* Prints a row for each reason why some searches are incomplete. */
static void print_gaps(const struct worst_search *search, FILE *out)
{
	bool is_printed[WORST_CELLS_MAX] = {};

	for (uint64_t first = 0; first < search->sweep->point_count; first++) {
		const char *gap = search->cells[first].gap;
		struct text row = {};

		for (uint64_t point = first; gap && point < search->sweep->point_count; point++) {
			if (is_printed[point] || search->cells[point].gap != gap)
				continue;
			char *name = worst_cell_name(search, point, true);

			text_add(&row, "%s%s %s", row.size ? "" : gap, row.size ? ";" : ":", name);
			is_printed[point] = true;
			free(name);
		}
		if (row.size)
			text_row(out, "incomplete", row.bytes);
		free(row.bytes);
	}
}

/* ---- Files ----------------------------------------------------------------------------------- */

/* Writes the file STEM.yaml, and returns its path, which the caller frees. `contents` may have only
 * a text. */
static char *save_file(const char *directory, const char *stem, const struct shrunk *contents,
		       struct sweep_result *result)
{
	char *parent = path_join(directory, SWEEP_WORST_FOLDER),
	     *path = text_printf("%s/%s.yaml", parent, stem);
	struct folder folder;
	FILE *file = folder_open(&folder, parent) ? result_file_begin(&folder, path) : NULL;

	if (file && contents->story)
		shrunk_write(file, contents);
	else if (file)
		scenario_text_save(file, contents->text, NULL);
	if ((!file || !file_commit(&folder, file)) && result->status != STATUS_UNUSABLE)
		result->status = complain_of("%s", folder.error);
	free(parent);
	return path;
}

/* Returns a name such as "raft-1-crash" that `used` does not have, and adds it. */
static const char *unique_stem(const char *name, uint64_t point, json_t *used)
{
	struct text stem = {};

	for (; *name && stem.size < SCENARIO_NAME_MAX - 8; name++)
		if (isalnum((unsigned char)*name))
			text_add(&stem, "%c", tolower((unsigned char)*name));
		else if (stem.size && stem.bytes[stem.size - 1] != '-' && name[1])
			text_add(&stem, "-");
	while (!stem.size || json_object_get(used, stem.bytes))
		text_add(&stem, "p%" PRIu64, point + 1);
	json_t *kept = json_string(stem.bytes);

	json_object_set_new(used, stem.bytes, kept);
	free(stem.bytes);
	return json_string_value(kept);
}

/* Returns the cell's scenario, with the limit as its last expectation if a scenario can state it.
 */
static struct scenario *scenario_with_limit(const struct worst_report *report, uint64_t point)
{
	const struct objective *objective = report->search->objective;
	struct scenario *plain = memory_checked(
		sweep_scenario(report->search->sweep, point, &(struct complaints){0}));

	if (!report->limit_text)
		return plain;
	struct text text = {};

	text_add(&text, "{expect.%u: {", plain->expectation_count + 1);
	if (!strcmp(objective->name, "availability"))
		text_add(&text, "availability: {min: ");
	else if (!fnmatch("latency_p@(50|95|99)", objective->name, FNM_EXTMATCH))
		text_add(&text, "latency: {%s: ", objective->name + strlen("latency_"));
	else
		text_add(&text, "limit: {metric: %s, %s: ", objective->name,
			 objective->less_is_worse ? "min" : "max");
	tree_write_text(report->limit_text, &text);
	text_add(&text, "}}}");
	struct node *settings = tree_read(text.bytes, text.size, &(struct complaints){0});
	struct scenario *limited = sweep_scenario_with(report->search->sweep, point, settings,
						       &(struct complaints){0});

	tree_free(settings);
	free(text.bytes);
	if (limited)
		scenario_free(plain);
	return limited ? limited : plain;
}

/* Returns the text of that scenario, with its seeds. The caller frees it. */
static char *cell_file(const struct worst_report *report, uint64_t point, const char *stem)
{
	const struct worst_search *search = report->search;
	struct scenario *scenario = scenario_with_limit(report, point);
	struct scenario copy = *scenario;

	copy.name = copy_text(stem);
	copy.shows = text_printf("The worst faults found: %.300s.",
				 search->cells[point].description);
	copy.first_seed = search->sweep->seeds[0];
	copy.last_seed = search->sweep->seeds[1];
	char *text = scenario_emit(&copy);

	free(copy.shows);
	free(copy.name);
	scenario_free(scenario);
	return text;
}

/* ---- The verdict ----------------------------------------------------------------------------- */

/* Makes `reason` that of the verdict line if it is the gravest, and frees it otherwise. */
static void add_outcome(struct sweep_result *result, int status, char *reason)
{
	if (gravest(result->status, status) != result->status) {
		free(result->reason);
		result->status = status;
		result->reason = reason;
	} else {
		free(reason);
	}
}

/* Returns the number of runs that miss the limit. `*unclear` counts the others with a lower bound.
 */
static size_t count_misses(const struct worst_report *report, uint64_t point, size_t *unclear)
{
	const struct worst_measured *measured = &report->measured[point];
	size_t misses = 0;

	for (const struct bounded *at = measured->values; at < measured->values + measured->count;
	     at++) {
		const bool is_missed = report->search->objective->less_is_worse
					       ? at->least < report->limit
					       : at->least > report->limit ||
							 (at->least == report->limit &&
							  isinf(at->most));

		misses += is_missed;
		*unclear += !is_missed && isinf(at->most);
	}
	return misses;
}

/* Like a scenario's expectation, the limit applies to each run. */
static void check_limit(const struct worst_report *report, uint64_t point, const char *name,
			const char *path, struct sweep_result *result)
{
	const struct worst_cell *cell = &report->search->cells[point];
	const struct worst_measured *measured = &report->measured[point];
	size_t unclear = 0;
	const size_t misses = count_misses(report, point, &unclear);
	const char *doubt = cell->gap          ? cell->gap
			    : !measured->runs  ? "no run has finished"
			    : !measured->count ? "no run has the metric"
			    : unclear          ? "a value is only a lower bound"
					       : NULL;
	char *reason = misses ? text_printf("%s: the %s misses the limit of %s in %zu of %zu seeds",
					    name, report->search->objective->title,
					    report->limit_text, misses, measured->runs)
			      : text_printf("%s: %s", name, doubt ? doubt : "within the limit");
	char *details = text_printf("%s\nfaults: %s\nscenario: %s", reason, cell->description,
				    path ? path : "none");
	const bool is_doubtful = doubt && !report->task->reports.allow_unknown;

	reports_add(&report->task->reports, &(struct one_case){report->task->plan.name, name,
							       misses  ? CASE_FAILED
							       : doubt ? CASE_INCONCLUSIVE
								       : CASE_HELD,
							       reason, details, 0});
	add_outcome(result,
		    misses        ? STATUS_VIOLATED
		    : is_doubtful ? STATUS_INCONCLUSIVE
				  : STATUS_HELD,
		    reason);
	free(details);
}

static json_t *report_cells(const struct worst_report *report, const char *directory,
			    struct sweep_result *result)
{
	const struct worst_search *search = report->search;
	const bool is_time = search->objective->kind == QUANTITY_DURATION;
	json_t *cells = json_array(), *stems = json_object();

	for (uint64_t point = 0; point < search->sweep->point_count; point++) {
		char *name = worst_cell_name(search, point, true),
		     *system = worst_cell_name(search, point, false);
		const char *stem = unique_stem(name, point, stems);
		char *text = cell_file(report, point, stem),
		     *path = search->cells[point].has_faults
				     ? save_file(directory, stem, &(struct shrunk){.text = text},
						 result)
				     : NULL;
		json_t *cell = json_object();

		put_text(cell, "system", system);
		put_text(cell, "budget",
			 sweep_value_at(search->sweep, point, search->budget_axis)->label);
		put(cell, "median", measurement_json(median_of(report, point), is_time));
		put(cell, "failed", measurement_number(failed_share(report, point), false));
		put_text(cell, "faults", search->cells[point].description);
		put_text(cell, "scenario", path);
		put_text(cell, "incomplete", search->cells[point].gap);
		json_array_append_new(cells, cell);
		if (report->limit_text)
			check_limit(report, point, name, path, result);
		free(path);
		free(text);
		free(system);
		free(name);
	}
	json_decref(stems);
	return cells;
}

static json_t *report_finding(const struct worst_report *report, unsigned index,
			      const char *directory, FILE *out, struct sweep_result *result)
{
	const struct worst_finding *finding = &report->search->findings[index];
	char *stem = text_printf("finding_%u", index + 1),
	     *path = save_file(directory, stem, &finding->shrunk, result);
	char *heading = text_printf("%s [%s]", finding->sentence, finding->key.id);
	json_t *json = json_object();
	struct text_stream stream;

	found_print_command(text_stream_open(&stream), path, &report->search->limits);
	char *command = text_stream_close(&stream),
	     *details = text_printf("%s\n%s", heading, command);

	if (out) {
		text_row(out, "violated", heading);
		text_label(out, "reproduce");
		fprintf(out, "%s\n", command);
	}
	reports_add(&report->task->reports,
		    &(struct one_case){report->task->plan.name, finding->key.id, CASE_FAILED,
				       finding->sentence, details, 0});
	put_text(json, "finding", finding->key.id);
	put_text(json, "message", finding->sentence);
	put_text(json, "scenario", path);
	add_outcome(result, STATUS_VIOLATED, text_printf("the search found %s", finding->key.id));
	free(details);
	free(command);
	free(heading);
	free(path);
	free(stem);
	return json;
}

void worst_report_write(void *context, const char *directory, FILE *out,
			struct sweep_result *result)
{
	const struct worst_report *report = context;
	const struct worst_search *search = report->search;
	json_t *findings = json_array();

	for (unsigned i = 0; i < search->finding_count; i++)
		json_array_append_new(findings, report_finding(report, i, directory, out, result));
	put(result->document, "findings", findings);
	put_text(result->document, "metric", search->objective->name);
	put(result->document, "search_runs", json_integer((json_int_t)search->runs));
	put(result->document, "cells", report_cells(report, directory, result));
	if (!out)
		return;
	print_worst_table(report, out);
	print_gaps(search, out);
	text_label(out, "scenarios");
	fprintf(out, "%s/" SWEEP_WORST_FOLDER "/\n", directory);
}
