/*
 * See sweep_plots.h. plots.json stores each plot's name, its specification and the text of its
 * reference file, so that a sweep's folder is enough to render the plots again.
 */
#include "sim/results/sweep/sweep_plots.h"

#include <inttypes.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/encoding.h"
#include "sim/base/input.h"
#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/text.h"
#include "sim/results/io/json.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/plots/picture.h"
#include "sim/results/plots/scripts.h"
#include "sim/results/sweep/stored_plots.h"
#include "sim/results/sweep/sweep_figure.h"
#include "sim/results/sweep/sweep_summary.h"
#include "sim/results/sweep/sweep_views.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/tables/table.h"

enum { SAVED_VERSION = 1, SCENARIO_SIZE_MAX = 16 << 20 };

struct sweep_shape {
	const struct sweep_plot_parameter *parameters;
	size_t count;
	const struct metric_columns *metrics;
	struct series_request *series; /* If not NULL, add_request() adds to it. */
};

/* Returns the index of the entry with that name, or the size of the list. */
static size_t find_entry(const json_t *entries, const char *name)
{
	size_t i = 0;

	while (i < json_array_size(entries) &&
	       strcmp(json_get_text(json_array_get(entries, i), "name"), name) != 0)
		i++;
	return i;
}

/* ---- Requests -------------------------------------------------------------------------------- */

/* Validates the reference file, and stores its text in `entry`. */
static bool load_reference(const struct plot_spec *spec, const struct sweep_plot_request *request,
			   json_t *entry, char error[SWEEP_PLOT_ERROR_MAX])
{
	const char *directory = request->directory;
	bool relative = directory && *directory && spec->reference[0] != '/';
	char path[PATH_MAX];
	struct reference reference;
	struct input input;

	snprintf(path, sizeof(path), "%s%s%s", relative ? directory : "", relative ? "/" : "",
		 spec->reference);
	if (!input_read(path, REFERENCE_FILE_MAX, &input))
		return sweep_plot_error(error, "cannot read the reference file %s: %s", path,
					input.error);
	char *text = text_replace_invalid(input.text, input.size, TEXT_REPLACEMENT).bytes;
	const struct reference_source source = {.text = text, .file = path};
	bool valid = request->is_stored ? stored_plot_reference(text, spec, &reference, error)
					: reference_parse(&source, spec, &reference, error);

	json_object_set_new(entry, "reference", json_string(text));
	free(text);
	reference_free(&reference);
	free(input.text);
	return valid;
}

static bool add_period(const char *text, struct period_list *periods)
{
	struct period period;

	return period_parse(text, &period) && period_list_add(periods, period);
}

/* Returns false if the panel's periods do not fit. */
static bool add_periods(const struct plot_spec *panel, struct period_list *periods)
{
	const struct sweep_split *split = plot_spec_split(panel, SPLIT_PERIOD);
	bool fits = true;

	for (unsigned i = 0; split && i < split->value_count; i++)
		fits &= add_period(split->values[i], periods);
	for (unsigned i = 0; i < 2 && panel->metrics[i]; i++)
		fits &= add_period(panel->metrics[i]->only.of[SPLIT_PERIOD], periods);
	return fits;
}

/* `text` is a valid specification. */
static bool add_needs(const char *text, struct sweep_shape shape, char error[SWEEP_PLOT_ERROR_MAX])
{
	for (struct plot_spec panel; text && plot_spec_parse(text, shape.parameters, shape.count,
							     shape.metrics, &panel, error);
	     text = panel.next) {
		shape.series->over_time |= plot_spec_reads_series(&panel);
		for (nanoseconds next = panel.window, rest; next; next = rest) {
			rest = shape.series->window % next;
			shape.series->window = next;
		}
		if (!add_periods(&panel, &shape.series->periods))
			return sweep_plot_error(error, "the plots have more than %d periods",
						PERIODS_MAX);
	}
	return true;
}

/* Appends a request to `entries`. A default name that is taken gets a number. */
static bool add_entry(const struct sweep_plot_request *request, struct sweep_shape shape,
		      json_t *entries, char error[SWEEP_PLOT_ERROR_MAX])
{
	struct plot_spec spec;
	char name[PLOT_NAME_MAX + 1];

	if (!plot_spec_parse(request->spec, shape.parameters, shape.count, shape.metrics, &spec,
			     error))
		return false;
	if (shape.series && !add_needs(request->spec, shape, error))
		return false;
	memcpy(name, spec.name, sizeof(name));
	for (unsigned number = 2; find_entry(entries, name) < json_array_size(entries); number++) {
		if (spec.named)
			return sweep_plot_error(error, "two plots have the name %s", name);
		snprintf(name, sizeof(name), "%.*s-%u", PLOT_NAME_MAX - 12, spec.name, number);
	}
	json_t *entry = json_pack("{s:s, s:s}", "name", name, "spec", request->spec);

	if (!entry)
		return sweep_plot_error(error, "the plot %s is not valid UTF-8", name);
	if (!request->is_stored)
		json_object_set_new(entry, "format", json_integer(PLOT_FORMAT));
	json_array_append_new(entries, entry);
	return !spec.reference || load_reference(&spec, request, entry, error);
}

static bool add_request(const struct sweep_plot_request *request, struct sweep_shape shape,
			json_t *entries, char error[SWEEP_PLOT_ERROR_MAX])
{
	struct sweep_plot_request current = *request;
	char *migrated = request->is_stored ? stored_plot_spec(request->spec, 0, shape.metrics)
					    : NULL;

	current.spec = migrated ? migrated : request->spec;
	const bool added = add_entry(&current, shape, entries, error);

	free(migrated);
	return added;
}

char *sweep_plots_move_reference(const char *spec, const char *directory)
{
	return plot_spec_with_directory(spec, directory);
}

size_t sweep_plots_check(const struct sweep_plot_request *requests, size_t count,
			 const struct sweep_plot_parameter *parameters, size_t parameter_count,
			 const struct metric_columns *metrics, struct series_request *series,
			 char error[SWEEP_PLOT_ERROR_MAX])
{
	json_t *entries = memory_checked(json_array());
	struct sweep_shape shape = {parameters, parameter_count, metrics, series};
	size_t valid = 0;

	while (valid < count && add_request(&requests[valid], shape, entries, error))
		valid++;
	json_decref(entries);
	return valid;
}

/* ---- Default plots --------------------------------------------------------------------------- */

/* Prefers an ordered parameter, and then the one with more values. */
static size_t default_x(struct sweep_shape shape)
{
	size_t best = shape.count, best_score = 0;

	for (size_t i = 0; i < shape.count; i++) {
		const struct sweep_plot_parameter *parameter = &shape.parameters[i];
		bool ordered = sweep_parameter_kind(parameter) != QUANTITY_TEXT;
		size_t score = parameter->value_count + (ordered ? UINT32_MAX : 0);

		if (parameter->value_count > 1 && score >= best_score) {
			best = i;
			best_score = score;
		}
	}
	return best;
}

static void write_word(FILE *out, const char *word)
{
	const char *quote = strchr(word, '"') ? "'" : strpbrk(word, " '") || !*word ? "\"" : "";

	fprintf(out, "%s%s%s", quote, word, quote);
}

/* Parameters that would add too many curves are fixed at their first value. */
static void add_default(const char *name, const char *metric, struct sweep_shape shape,
			json_t *entries)
{
	char text[PLOT_SPEC_MAX] = "", error[SWEEP_PLOT_ERROR_MAX];
	FILE *out = memory_checked(fmemopen(text, sizeof(text) - 1, "w"));
	size_t x = default_x(shape), curves = 1;

	fprintf(out, x < shape.count ? "%s vs " : "cdf %s", metric);
	if (x < shape.count)
		write_word(out, shape.parameters[x].key);
	for (size_t i = 0; i < shape.count; i++) {
		size_t more = i == x ? curves : curves * shape.parameters[i].value_count;

		if (more <= PLOT_CURVES_MAX) {
			curves = more;
			continue;
		}
		fputs(" where ", out);
		write_word(out, shape.parameters[i].key);
		fputc('=', out);
		write_word(out, shape.parameters[i].values[0]);
	}
	fprintf(out, " name=%s", name);
	fclose(out);
	add_request(&(struct sweep_plot_request){.spec = text}, shape, entries, error);
}

static bool has_former(struct sweep_shape shape, const char *name)
{
	return shape.metrics->former.present >> (stored_name_find(name) - stored_names) & 1;
}

/* A table of version 1 has the plots of the metrics that its release preferred. */
static void add_defaults(const struct sweep_data *data, struct sweep_shape shape, json_t *entries)
{
	if (data->most[FIGURE_AVAILABILITY] > 0 || has_former(shape, "availability"))
		add_default("availability", "availability", shape, entries);
	if (data->most[FIGURE_P99] > 0 || has_former(shape, "latency_p99"))
		add_default("latency_p99", "latency_p99", shape, entries);
	if (data->most[FIGURE_P50] > 0 && data->has_faults && !shape.metrics->former.present)
		add_default("latency_during", "period.during.latency_p50", shape, entries);
	if (data->most[FIGURE_THROUGHPUT] > 0)
		add_default("throughput", "throughput", shape, entries);
	if (data->most[FIGURE_FAILOVER] > 0)
		add_default("failover", "failover", shape, entries);
	if (data->most[FIGURE_OUTAGE] > 0 || data->most[FIGURE_OUTAGE_TOO_FEW] > 0)
		add_default("outage", "outage", shape, entries);
	else if (data->has_faults && has_former(shape, "total_outage"))
		add_default("total_outage", "total_outage", shape, entries);
	else if (data->has_faults && has_former(shape, "service_gap"))
		add_default("service_gap", "service_gap", shape, entries);
}

/* ---- plots.json ------------------------------------------------------------------------------ */

json_t *sweep_plots_saved(const char *folder, char error[SWEEP_PLOT_ERROR_MAX])
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/plots.json", folder);
	if (access(path, F_OK) != 0)
		return memory_checked(json_array());
	json_t *root = result_json_read(path, SAVED_VERSION, error, SWEEP_PLOT_ERROR_MAX);
	json_t *entries = json_incref(json_object_get(root, "sweep_plots"));
	bool valid = json_is_array(entries);

	for (size_t i = 0; valid && i < json_array_size(entries); i++) {
		const json_t *entry = json_array_get(entries, i);
		const char *name = json_get_text(entry, "name");

		valid = name && plot_spec_valid_name(name) && json_get_text(entry, "spec");
	}
	if (root && !valid)
		sweep_plot_error(error,
				 "%s is not a list of plots that Ordeal wrote; move or delete it",
				 path);
	json_decref(root);
	if (valid)
		return entries;
	json_decref(entries);
	return NULL;
}

char *sweep_plots_members(const char *folder)
{
	char error[SWEEP_PLOT_ERROR_MAX];
	json_t *entries = sweep_plots_saved(folder, error);
	struct text pattern = {};

	text_add(&pattern, "plots.json");
	for (size_t i = 0; i < json_array_size(entries); i++)
		text_add(&pattern, "|%s.@(svg|png|pdf|txt|gp|dat|runs.csv)",
			 json_get_text(json_array_get(entries, i), "name"));
	json_decref(entries);
	return pattern.bytes;
}

static void migrate_specs(json_t *entries, struct sweep_shape shape)
{
	for (size_t i = 0; i < json_array_size(entries); i++) {
		json_t *entry = json_array_get(entries, i);

		char *spec = stored_plot_spec(json_get_text(entry, "spec"),
					      json_get_integer(entry, "format"), shape.metrics);

		json_object_set_new(entry, "spec", json_string(spec));
		free(spec);
	}
}

/* A folder may be reused for a sweep with other parameters. */
static void drop_outdated(json_t *entries, struct sweep_shape shape, FILE *log)
{
	char error[SWEEP_PLOT_ERROR_MAX];
	struct plot_spec spec;

	for (size_t i = json_array_size(entries); i--;) {
		if (plot_spec_parse(json_get_text(json_array_get(entries, i), "spec"),
				    shape.parameters, shape.count, shape.metrics, &spec, error))
			continue;
		if (log)
			fprintf(log, "removed from plots.json: %s\n", error);
		json_array_remove(entries, i);
	}
}

static bool save(struct folder *folder, json_t *saved, json_t *added)
{
	for (size_t i = 0; i < json_array_size(added); i++) {
		json_t *entry = json_array_get(added, i);
		size_t at = find_entry(saved, json_get_text(entry, "name"));

		if (at < json_array_size(saved))
			json_array_set(saved, at, entry);
		else
			json_array_append(saved, entry);
	}
	FILE *out = folder_file(folder, "plots.json");

	if (!out)
		return false;
	json_t *root = json_pack("{s:i, s:O}", "version", SAVED_VERSION, "sweep_plots", saved);

	json_dumpf(root, out, JSON_INDENT(2));
	fputc('\n', out);
	json_decref(root);
	return folder_close(folder, out, "plots.json");
}

/* ---- Rendering ------------------------------------------------------------------------------- */

/* The file is read as plain YAML, because reading it as a scenario would load its plug-ins. */
static struct node *read_scenario(const struct folder *folder)
{
	struct complaints complaints = {0};
	char *path = result_sweep_scenario(folder->now);
	struct input input;
	const bool is_read = input_read(path, SCENARIO_SIZE_MAX, &input);

	free(path);
	if (!is_read)
		return NULL;
	struct node *root = tree_read(input.text, input.size, &complaints);

	free(input.text);
	return root;
}

/* Returns the number of runs that the saved scenario describes, or 0 if it is unknown. */
static uint64_t planned_runs(const struct node *root, const struct sweep_data *data)
{
	const struct node *sweep = root ? tree_find(root, "sweep") : NULL;
	const struct node *seeds = sweep ? tree_find(sweep, "seeds") : NULL;
	const struct node *vary = sweep ? tree_find(sweep, "vary") : NULL;
	const char *dots = seeds && seeds->kind == NODE_TEXT ? strstr(seeds->text, "..") : NULL;

	if (!dots || !vary || vary->kind != NODE_MAP)
		return 0;
	uint64_t runs = strtoull(dots + 2, NULL, 10) - strtoull(seeds->text, NULL, 10) + 1;

	for (const struct node *key = vary->first; key; key = key->next)
		runs *= key->value->count;
	return runs > data->saved_runs ? runs - data->saved_runs : 0;
}

static void warn_if_incomplete(const struct folder *folder, const struct sweep_data *data,
			       FILE *log)
{
	struct node *root = read_scenario(folder);
	uint64_t planned = planned_runs(root, data);
	const size_t runs = data->run_count;

	if (runs < planned)
		fprintf(log,
			"warning: the sweep is incomplete, so the plots show only %zu of its "
			"%" PRIu64 " run%s\n",
			runs, planned, plural(planned));
	tree_free(root);
}

/* Ends the caption with the build that a comment of the saved scenario names, if any. */
static void write_build(const struct folder *folder, FILE *out)
{
	static const char key[] = "\n" SWEEP_BUILD_COMMENT;
	char *path = result_sweep_scenario(folder->now);
	struct input input;
	char *found = input_read(path, SCENARIO_SIZE_MAX, &input) ? strstr(input.text, key) : NULL;

	if (found) {
		found += strlen(key);
		found[strcspn(found, "\r\n")] = '\0';
	}
	plot_caption_end(out, found ? found : "");
	free(input.text);
	free(path);
}

static void write_source(const struct folder *folder, const struct sweep_data *data, FILE *out)
{
	struct node *root = read_scenario(folder);
	uint64_t planned = planned_runs(root, data);
	const size_t runs = data->run_count;
	const struct node *name = root ? tree_find(root, "name") : NULL;
	char *notes = sweep_summary_comments(folder->now, SWEEP_NOTE_COMMENT);
	const struct node *shows = tree_find(root, "shows");

	if (shows && shows->text && shows->text[0])
		fprintf(out, "%s\n", shows->text);
	fputs(notes, out);
	free(notes);
	if (runs < planned)
		fprintf(out,
			"The sweep is incomplete: sweep.csv has %zu of its %" PRIu64
			" run%s, so points or seeds are missing.\n",
			runs, planned, plural(planned));
	if (name && name->kind == NODE_TEXT)
		fprintf(out, "Scenario %s; ", name->text);
	else
		fputs("Data from sweep.csv; ", out);
	fputs("all times are simulated; ", out);
	write_build(folder, out);
	tree_free(root);
}

/* Writes the panel that `text` begins with. Returns false if it has no value to plot. */
static bool write_panel(const struct sweep_figure *whole, const char **text, unsigned number)
{
	const struct reference none = {NULL, 0};
	char error[SWEEP_PLOT_ERROR_MAX];
	const struct sweep_data *shape = sweep_views_shape(whole->table, error);
	struct plot_spec spec;
	struct sweep_figure panel = {.spec = &spec,
				     .reference = *text == whole->text ? whole->reference : &none,
				     .column = true,
				     .panel = number,
				     .scales = whole->scales,
				     .log = whole->log,
				     .values = whole->values,
				     .script = whole->script,
				     .caption = whole->caption};
	bool parsed = shape && plot_spec_parse(*text, shape->parameters, shape->parameter_count,
					       &shape->protocol_metrics, &spec, error);

	panel.data = parsed ? sweep_views_get(whole->table, spec.metrics, &spec.splits, error)
			    : NULL;
	bool has_values = panel.data && sweep_curves_write(&panel);

	if (parsed && !has_values && !panel.too_few)
		fprintf(whole->caption, "No run has a value for %s, so it has no panel.\n",
			spec.metrics[0]->name);
	*text = parsed ? spec.next : NULL;
	return has_values;
}

/* Each panel is as wide as a column. Returns NULL if none has a value to plot. */
static const char *const *write_panels(struct sweep_figure *figure)
{
	struct chart_scale scales[2 * PLOT_PANELS_MAX] = {0};
	struct sweep_figure draft = *figure;
	struct text_stream discarded;
	unsigned count = 0;

	/* A first pass finds the extents of the axes that panels share. */
	draft.scales = figure->scales = scales;
	draft.values = draft.script = draft.caption = draft.log = text_stream_open(&discarded);
	for (const char *text = figure->text; text;)
		write_panel(&draft, &text, 1);
	free(text_stream_close(&discarded));
	fputs("panel_variables = 'curves measured bottom has_lines has_boxes has_zero_line x_grid "
	      "hues forms is_percentage "
	      "left has_bands parts x_least x_most x_log x_ticks y_least y_most y_log y_ticks'\n",
	      figure->script);
	for (const char *text = figure->text; text;)
		count += write_panel(figure, &text, count + 1);
	fprintf(figure->script, "panels = %u\npanel_width = %g\n", count, COLUMN_CM);
	figure->scales = NULL;
	figure->most_count = count;
	return count ? script_curves : NULL;
}

static void write_figure(const struct folder *folder, struct sweep_figure *figure)
{
	const struct plot_spec *spec = figure->spec;

	script_begin(figure->script, spec->name, figure->column);
	fputs("x_max = 1\nlanes = 0\n", figure->script);
	const char *const *script = spec->next                        ? write_panels(figure)
				    : spec->form == PLOT_FORM_HEATMAP ? sweep_heatmap_write(figure)
								      : sweep_curves_write(figure);

	if (!script) {
		begin_block(figure->values, "points", "none");
		end_block(figure->values);
		fprintf(figure->script, "sentence = '%s'\n",
			figure->too_few ? "too few samples to plot; see the caption"
					: "no run has a value to plot");
	}
	if (!script && !figure->too_few) {
		fprintf(figure->caption, "No run has a value for %s%s%s.\n", spec->metrics[0]->name,
			spec->metrics[1] ? " and " : "",
			spec->metrics[1] ? spec->metrics[1]->name : "");
	}
	script_end(figure->script, script ? script : script_nothing);
	metrics_warn_of_retries("part of this sweep", figure->data->most_retried, figure->caption);
	metrics_warn_of_first_operations("part of this sweep", figure->data->most_first_operations,
					 figure->caption);
	write_source(folder, figure->data, figure->caption);
}

static bool write_files(struct folder *folder, struct sweep_figure *figure)
{
	struct plot_files files;

	plot_files_begin(&files);
	figure->values = files.data;
	figure->script = files.script;
	figure->caption = files.caption;
	write_figure(folder, figure);
	return plot_files_commit(&files, folder, figure->spec->name) &&
	       (!figure->spec->table || sweep_table_write(figure, folder));
}

static bool may_read_series(const struct plot_spec *panel)
{
	for (unsigned i = 0; i < 2 && panel->metrics[i]; i++)
		if (!panel->metrics[i]->column && !sweep_metric_find(panel->metrics[i]->name) &&
		    !stored_name_find(sweep_metric_base(panel->metrics[i])))
			return true;
	return panel->splits.count || plot_spec_reads_series(panel);
}

/* A later panel's missing or invalid series are an error, like those of the first. */
static bool check_series(const char *table, const char *text, struct sweep_shape shape,
			 char error[SWEEP_PLOT_ERROR_MAX])
{
	bool valid = true;

	for (struct plot_spec panel; valid && text; text = panel.next) {
		if (!plot_spec_parse(text, shape.parameters, shape.count, shape.metrics, &panel,
				     error))
			return false;
		valid = !may_read_series(&panel) ||
			sweep_views_get(table, panel.metrics, &panel.splits, error);
	}
	return valid;
}

/* The plot omits a saved reference that cannot be read. */
static void read_saved_reference(const json_t *entry, const struct plot_spec *spec,
				 struct reference *reference, FILE *log)
{
	const struct reference_source source = {.text = json_get_text_or(entry, "reference", ""),
						.file = spec->reference};
	char error[SWEEP_PLOT_ERROR_MAX];

	if (json_object_get(entry, "format")
		    ? reference_parse(&source, spec, reference, error)
		    : stored_plot_reference(source.text, spec, reference, error))
		return;
	if (log)
		fprintf(log, "warning: omitting the reference curves: %s\n", error);
	reference_free(reference);
}

static enum plots_outcome draw_entry(struct folder *folder, const char *table,
				     struct sweep_shape shape, const json_t *entry, bool column,
				     FILE *log, bool lists_files)
{
	struct plot_spec spec;
	struct reference reference = {NULL, 0};
	struct sweep_figure figure = {.spec = &spec,
				      .reference = &reference,
				      .column = column,
				      .text = json_get_text(entry, "spec"),
				      .log = log,
				      .table = table};
	bool valid = plot_spec_parse(json_get_text(entry, "spec"), shape.parameters, shape.count,
				     shape.metrics, &spec, folder->error);

	figure.data = valid ? sweep_views_get(table, spec.metrics, &spec.splits, folder->error)
			    : NULL;
	valid = figure.data && check_series(table, spec.next, shape, folder->error);

	if (valid && spec.reference)
		read_saved_reference(entry, &spec, &reference, log);
	snprintf(spec.name, sizeof(spec.name), "%s", json_get_text(entry, "name"));
	valid = valid && write_files(folder, &figure);
	reference_free(&reference);
	enum plots_outcome outcome = valid ? picture_draw(folder, spec.name, NULL)
					   : PLOTS_UNWRITTEN;

	if (log && outcome == PLOTS_DRAWN && (lists_files || !figure.most_count))
		fprintf(log, "plots: %s/%s.%s%s\n", folder->path, spec.name, plot_extension(0),
			figure.most_count ? "" : " (empty: no run has this metric)");
	if (log && outcome == PLOTS_FAILED)
		fprintf(log, "plots failed: gnuplot could not render %s/%s.gp\n", folder->path,
			spec.name);
	return outcome;
}

static enum plots_outcome draw_entries(struct folder *folder, const char *table,
				       struct sweep_shape shape, const json_t *entries, bool column,
				       FILE *log, bool lists_files)
{
	enum plots_outcome worst = PLOTS_DRAWN;

	for (size_t i = 0; i < json_array_size(entries) && worst != PLOTS_UNWRITTEN; i++) {
		enum plots_outcome outcome = draw_entry(
			folder, table, shape, json_array_get(entries, i), column, log, lists_files);

		worst = outcome > worst ? outcome : worst;
	}
	if (log && worst == PLOTS_SKIPPED)
		fputs("plots skipped: gnuplot not found\n", log);
	return worst;
}

static void warn_of_measurements(const struct sweep_data *data, FILE *log)
{
	metrics_warn_of_retries("part of this sweep", data->most_retried, log);
	metrics_warn_of_first_operations("part of this sweep", data->most_first_operations, log);
}

void sweep_plots_warn(const char *folder, FILE *log)
{
	char table[PATH_MAX], error[SWEEP_PLOT_ERROR_MAX];

	snprintf(table, sizeof(table), "%s/sweep.csv", folder);
	const struct sweep_data *data = sweep_views_shape(table, error);

	if (data)
		warn_of_measurements(data, log);
}

/* The plots of one command. */
struct drawing {
	char table[PATH_MAX];
	const struct sweep_data *data; /* The table's shape. */
	struct sweep_shape shape;
	json_t *saved, *added;
	const json_t *drawn; /* One of these two lists. */
};

static void want_panels(const struct drawing *drawing, const char *text)
{
	const struct sweep_shape shape = drawing->shape;
	char error[SWEEP_PLOT_ERROR_MAX];

	for (struct plot_spec panel; text && plot_spec_parse(text, shape.parameters, shape.count,
							     shape.metrics, &panel, error);
	     text = panel.next)
		sweep_views_want(drawing->table, panel.metrics, &panel.splits);
}

/* Chooses the plots, and announces their views. The caller releases both lists in any case. */
static bool plan_drawing(struct drawing *drawing, const char *folder,
			 const struct sweep_plot_request *requests, size_t count, FILE *log,
			 char error[SWEEP_PLOT_ERROR_MAX])
{
	snprintf(drawing->table, sizeof(drawing->table), "%s/sweep.csv", folder);
	const struct sweep_data *data = drawing->data = sweep_views_shape(drawing->table, error);

	drawing->saved = data ? sweep_plots_saved(folder, error) : NULL;
	if (!drawing->saved)
		return false;
	drawing->shape = (struct sweep_shape){data->parameters, data->parameter_count,
					      &data->protocol_metrics, NULL};
	drawing->added = memory_checked(json_array());
	drawing->drawn = count ? drawing->added : drawing->saved;
	for (size_t i = 0; i < count; i++)
		if (!add_request(&requests[i], drawing->shape, drawing->added, error))
			return false;
	migrate_specs(drawing->saved, drawing->shape);
	drop_outdated(drawing->saved, drawing->shape, log);
	if (!count && !json_array_size(drawing->saved))
		add_defaults(data, drawing->shape, drawing->saved);
	for (size_t i = 0; i < json_array_size(drawing->drawn); i++)
		want_panels(drawing, json_get_text(json_array_get(drawing->drawn, i), "spec"));
	return true;
}

void sweep_plots_announce(const char *folder, const struct sweep_plot_request *requests,
			  size_t count)
{
	struct drawing drawing = {};
	char error[SWEEP_PLOT_ERROR_MAX];

	plan_drawing(&drawing, folder, requests, count, NULL, error);
	json_decref(drawing.added);
	json_decref(drawing.saved);
}

enum plots_outcome sweep_plots_draw(struct folder *folder,
				    const struct sweep_plot_request *requests, size_t count,
				    bool column, FILE *log, bool lists_files)
{
	enum plots_outcome outcome = PLOTS_UNWRITTEN;
	struct drawing drawing = {};

	if (plan_drawing(&drawing, folder->now, requests, count, log, folder->error)) {
		if (log) {
			warn_if_incomplete(folder, drawing.data, log);
			warn_of_measurements(drawing.data, log);
		}
		sweep_summary_announce(folder->now); /* The folder's page has the table. */
		outcome = draw_entries(folder, drawing.table, drawing.shape, drawing.drawn, column,
				       log, lists_files);
	}
	if (outcome != PLOTS_UNWRITTEN && !save(folder, drawing.saved, drawing.added))
		outcome = PLOTS_UNWRITTEN;
	json_decref(drawing.added);
	json_decref(drawing.saved);
	return outcome;
}
