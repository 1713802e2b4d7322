/* See sweep_files.h. */
#include "sim/search/sweep_files.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/base/path.h"
#include "sim/base/status.h"
#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "sim/results/html/html_report.h"
#include "sim/results/io/json.h"
#include "sim/results/io/manifest.h"
#include "sim/results/io/replacement.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/sweep/sweep_summary.h"
#include "sim/results/sweep_folder.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/sweep.h"
#include "sim/scenario/yaml/tree_edit.h"

#define TABLE_FILE "sweep.csv"

enum { OUTPUT_PATH_MAX = FOLDER_PATH_MAX + 16 };

char *sweep_files_encode_plots(const struct sweep_plot_request *plots, unsigned count, bool column,
			       bool off, const struct sweep_comments *comments)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < count; i++)
		json_array_append_new(
			list,
			json_pack("[o, o, b]", result_json_text(plots[i].spec),
				  result_json_text(plots[i].directory ? plots[i].directory : "."),
				  plots[i].is_stored));
	json_t *root = json_pack(
		"{s:o, s:b, s:b, s:o*, s:o*, s:o*}", "plots", list, "column", column, "off", off,
		"notes", comments->notes ? result_json_text(comments->notes) : NULL, "command",
		comments->command ? result_json_text(comments->command) : NULL, "setup",
		comments->setup ? result_json_text(comments->setup) : NULL);
	char *text = memory_checked(json_dumps(root, JSON_COMPACT));

	json_decref(root);
	return text;
}

/* The requests point into `stored`. Returns their number. */
/* A release before 2.0.0 did not write the third item. */
static unsigned decode_plots(json_t *stored, struct sweep_plot_request plots[SWEEP_PLOTS_MAX])
{
	json_t *list = json_object_get(stored, "plots");
	unsigned count = 0;

	for (; count < SWEEP_PLOTS_MAX &&
	       json_unpack(json_array_get(list, count), "[s, s]", &plots[count].spec,
			   &plots[count].directory) == 0;
	     count++)
		plots[count].is_stored = !json_is_false(
			json_array_get(json_array_get(list, count), 2));
	return count;
}

static const char *path_in(const struct folder *folder, const char *name,
			   char path[OUTPUT_PATH_MAX])
{
	snprintf(path, OUTPUT_PATH_MAX, "%s/%s", folder->path, name);
	return path;
}

static const char *scenario_name(const struct folder *folder, const char *input)
{
	char path[OUTPUT_PATH_MAX];
	const bool is_input = input &&
			      path_is_same_file(input, path_in(folder, SWEEP_SCENARIO_FILE, path));

	return is_input || result_folder_has(folder->path, SWEEP_AS_RUN_FILE) ? SWEEP_AS_RUN_FILE
									      : SWEEP_SCENARIO_FILE;
}

static bool open_directory(struct folder *folder, const char *directory, const char *input)
{
	char path[OUTPUT_PATH_MAX];

	return folder_open(folder, directory) &&
	       folder_may_replace(folder, path_in(folder, TABLE_FILE, path),
				  FILE_KIND_SWEEP_TABLE) &&
	       folder_may_replace(folder, path_in(folder, scenario_name(folder, input), path),
				  FILE_KIND_SWEEP_SCENARIO);
}

int sweep_files_prepare(const char *directory, const char *input)
{
	struct folder folder, probe;
	char path[OUTPUT_PATH_MAX];

	if (!open_directory(&folder, directory, input))
		return complain_of("%s", folder.error);
	FILE *file = file_begin(&probe, path_in(&folder, TABLE_FILE, path));

	if (!file)
		return complain_of("%s", probe.error);
	file_discard(&probe, file);
	return STATUS_GO_ON;
}

void sweep_files_print_scenario(FILE *out, const char *text, const char *from,
				const struct sweep_plot_request *plots, unsigned plot_count)
{
	scenario_text_save(out, text, from);
	fputs(plot_count ? "  plots:\n" : "", out);
	for (unsigned i = 0; i < plot_count; i++) {
		struct text spec = {0};

		tree_write_text(plots[i].spec, &spec);
		fprintf(out, "    - %s\n", spec.bytes);
		free(spec.bytes);
	}
}

/* `lines` may be NULL. */
static void write_comments(FILE *out, const char *prefix, const char *lines)
{
	for (size_t length; lines && *lines; lines += length + (lines[length] != '\0')) {
		length = strcspn(lines, "\r\n");
		fprintf(out, "%s%.*s\n", prefix, (int)length, lines);
	}
}

static bool write_scenario(struct folder *folder, const char *name, const struct database *database,
			   const json_t *stored, const struct sweep_plot_request *plots,
			   unsigned plot_count)
{
	const char *build = database_sweep_build(database);
	FILE *out = folder_file(folder, name);

	if (!out)
		return false;
	fprintf(out, FILE_SWEEP_SCENARIO_MARKER "\n" SWEEP_BUILD_COMMENT "%.*s\n",
		(int)strcspn(build, "\r\n"), build);
	write_comments(out, SWEEP_COMMAND_COMMENT, json_get_text(stored, "command"));
	write_comments(out, SWEEP_SETUP_COMMENT, json_get_text(stored, "setup"));
	write_comments(out, SWEEP_NOTE_COMMENT, json_get_text(stored, "notes"));
	sweep_files_print_scenario(out, database_sweep_text(database),
				   database_sweep_path(database), plots, plot_count);
	return folder_close(folder, out, name);
}

static void retire_plots(const struct folder *folder)
{
	char *plots = sweep_plots_members(folder->path), *members = text_printf("@(%s)", plots);

	replacement_retire_all(folder->path, members);
	free(members);
	free(plots);
}

/* The plots of an identical table are still valid, so they stay. */
static bool write_table(struct folder *folder, struct database *database)
{
	char path[OUTPUT_PATH_MAX];
	struct folder table;
	FILE *out = result_file_begin(&table, path_in(folder, TABLE_FILE, path));

	if (out && !database_sweep_write_table(database, out)) {
		file_discard(&table, out);
		return false;
	}
	if (out && fflush(out) == 0 && !files_are_equal(path, table.now))
		retire_plots(folder);
	if (out && file_commit(&table, out))
		return true;
	memcpy(folder->error, table.error, sizeof(folder->error));
	return false;
}

static bool write_index(struct folder *folder)
{
	struct folder index;

	if (html_report_write_index(&index, folder->path, NULL, 0))
		return true;
	memcpy(folder->error, index.error, sizeof(folder->error));
	return false;
}

/* The page links to all other files. It is worth naming only if it has plots or links to runs. */
static void print_paths(const struct folder *folder, FILE *log, bool complete, bool verbose)
{
	char path[OUTPUT_PATH_MAX];
	const bool has_page = access(path_in(folder, "runs", path), F_OK) == 0 ||
			      access(path_in(folder, "plots.json", path), F_OK) == 0;

	if (verbose || !has_page || !complete) {
		text_label(log, "results");
		fprintf(log, "%s%s\n", path_in(folder, TABLE_FILE, path),
			complete ? "" : " (incomplete, so without plots)");
	}
	if (has_page) {
		text_label(log, complete && access(path_in(folder, "plots.json", path), F_OK) == 0
					? "plots"
					: "index");
		fprintf(log, "%s\n", path_in(folder, HTML_INDEX_FILE, path));
	}
}

int sweep_files_write(struct database *database, const char *directory, const char *input,
		      FILE *log, enum sweep_detail detail)
{
	const bool verbose = detail == SWEEP_VERBOSE;
	const struct sweep_header *header = database_sweep_header(database);
	json_t *stored = json_loads(header->plots, 0, NULL);
	struct sweep_plot_request plots[SWEEP_PLOTS_MAX];
	unsigned plot_count = decode_plots(stored, plots);
	bool complete = database_sweep_run_count(database) == header->points * header->seeds;
	struct folder folder;
	bool written = open_directory(&folder, directory, input) &&
		       write_table(&folder, database) &&
		       write_scenario(&folder, scenario_name(&folder, input), database, stored,
				      plots, plot_count);

	const bool draws = written && complete && !json_is_true(json_object_get(stored, "off"));

	if (draws)
		sweep_plots_announce(folder.now, plots, plot_count);
	if (written && log && complete && detail != SWEEP_ONLY_PATHS)
		sweep_summary_print(log, directory, verbose);
	if (draws)
		written = sweep_plots_draw(&folder, plots, plot_count,
					   json_is_true(json_object_get(stored, "column")), log,
					   verbose) != PLOTS_UNWRITTEN;
	else if (written && log)
		sweep_plots_warn(folder.now, log);
	written = written && write_index(&folder);
	if (written && log)
		print_paths(&folder, log, complete, verbose);
	json_decref(stored);
	fflush(stdout);
	if (!written && folder.error[0])
		complain_of("%s", folder.error);
	return written ? STATUS_HELD : STATUS_UNUSABLE;
}

int sweep_files_merge(struct database *database, const char *directory, FILE *log, bool verbose)
{
	const struct sweep_header *header = database_sweep_header(database);
	const bool is_complete = database_sweep_run_count(database) ==
				 header->points * header->seeds;
	char *members = sweep_folder_members(directory, SWEEP_DATABASE_FILE);
	struct replacement replacement = {.folder = directory,
					  .members = members,
					  .table = TABLE_FILE,
					  .command = database_sweep_text(database),
					  .mode = is_complete || !replacement_is_finished(directory)
							  ? ADDS_TO_SAME_SOURCE
							  : REPLACES_ALL};
	int status = sweep_files_prepare(directory, NULL);

	if (status == STATUS_GO_ON)
		status = replacement_begin(&replacement);
	if (status == STATUS_GO_ON) {
		status = sweep_files_write(database, directory, NULL, log,
					   verbose ? SWEEP_VERBOSE : SWEEP_SUMMARY);
		replacement_end(&replacement, (struct seed_range){},
				is_complete && status == STATUS_HELD);
	}
	free(members);
	return status;
}
