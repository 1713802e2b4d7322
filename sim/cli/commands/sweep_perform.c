/* See sweep_perform.h. */
#include "sim/cli/commands/sweep_perform.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/cli/args/file.h"
#include "sim/cli/commands/sweep_viewer.h"
#include "sim/cli/print/found.h"
#include "sim/cli/print/sweep_output.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/cli/print/version_changes.h"
#include "sim/results/io/file_claim.h"
#include "sim/results/io/json.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/results/sweep/sweep_summary.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/search/sweep_files.h"
#include "sim/search/sweep_runs.h"
#include "sim/search/workers/child.h"

/* ---- Output paths ---------------------------------------------------------------------------- */

/* Each combination of settings and axes has its own directory. The caller frees the path. */
static char *directory_of(const struct sweep_task *task, const char *command,
			  const struct short_options *shorts)
{
	const struct sweep_arguments *arguments = &task->arguments;
	struct text path = {0}, options = {0};

	if (task->directory)
		return copy_text(task->directory);
	for (unsigned i = 0; i < arguments->varied_count; i++)
		text_add(&options, "--vary %s\n", arguments->varied[i]);
	for (unsigned i = 0; i < arguments->set.count; i++) {
		char *setting = setting_text(arguments->set.settings[i]);

		text_add(&options, "--set %s\n", setting);
		free(setting);
	}
	for (unsigned option = 0; option < SHORT_OPTIONS; option++)
		for (unsigned i = 0; i < shorts->of[option].count; i++)
			text_add(&options, "--%s %s\n", short_option_rows[option].name,
				 shorts->of[option].list[i]);
	text_add(&path, "%s/%s+%s", task->out ? task->out : "out", task->plan.name, command);
	if (options.size)
		text_add(&path, "-%08" PRIx32, finding_hash(options.bytes));
	free(options.bytes);
	return path.bytes;
}

/* The caller frees the path. */
static char *database_path_of(const struct sweep_task *task, const char *directory)
{
	const struct fuzz_options *search = &task->search;
	struct text path = {0};

	if (task->database)
		text_add(&path, "%s", task->database);
	else if (search->shards > 1)
		text_add(&path, "%s/shard-%u-of-%u.db", directory, search->shard + 1,
			 search->shards);
	else
		text_add(&path, "%s/sweep.db", directory);
	return path.bytes;
}

struct replacement {
	const char *path, *text;
	const struct fuzz_options *search;
	const struct sweep_header *header;
};

static bool may_replace_database(const void *context)
{
	const struct replacement *next = context;

	return database_sweep_may_replace(next->path) &&
	       !database_sweep_refuse_unfinished(next->path, next->search, next->text,
						 next->header);
}

/* Without --resume, the default database is replaced, unless another sweep is using it or that
 * would lose resumable work. */
static bool remove_earlier_database(const struct sweep_task *task, const char *path,
				    const char *text, const struct sweep_header *header)
{
	return task->database || task->resumes ||
	       file_remove_unclaimed(path, may_replace_database,
				     &(struct replacement){path, text, &task->search, header});
}

static struct database *open_database(const struct sweep_task *task, const char *path)
{
	const struct sweep_plan *plan = &task->plan;
	struct sweep_header header = {
		.name = plan->name,
		.columns = plan->columns,
		.plots = sweep_files_encode_plots(
			plan->plots, plan->plot_count, task->column, task->plots_off,
			&(struct sweep_comments){task->command, task->setup, plan->notes.bytes}),
		.points = plan->sweep.point_count,
		.seeds = task->search.runs / plan->sweep.point_count};
	char *text = sweep_emit(&plan->sweep);
	struct database *database = NULL;

	if (remove_earlier_database(task, path, text, &header))
		database = database_sweep_begin(path, &task->search, text, &header, task->resumes);
	free(text);
	free(header.plots);
	return database;
}

/* ---- The command ----------------------------------------------------------------------------- */

static void print_command(const void *context, FILE *out, uint64_t point, uint64_t seed)
{
	const struct sweep_task *task = context;
	size_t count;
	struct node **values = sweep_settings(&task->plan.sweep, point, &count);

	found_print_command(out, task->file, &task->search.limits);
	shell_settings(out, values, count);
	fprintf(out, " --seed %" PRIu64, seed);
	free(values);
}

static void print_merge_command(const struct sweep_task *task, const char *directory,
				const char *path)
{
	text_label(stdout, "database");
	printf("%s\nafter all shards have finished: ordeal merge", path);
	if (task->database) {
		puts(" FILE.db...");
		return;
	}
	shell_word(stdout, directory);
	printf("/shard-*-of-%u.db\n", task->search.shards);
}

FILE *sweep_task_text(const struct sweep_task *task)
{
	return task->json || reports_printed(&task->reports) ? NULL : stdout;
}

/* Returns a new array of the lines, and frees them. */
static json_t *take_lines(char *lines)
{
	json_t *list = json_array();

	for (char *rest = lines, *line; (line = strsep(&rest, "\n")) && line[0];)
		json_array_append_new(list, result_json_text(line));
	free(lines);
	return list;
}

static json_t *warnings_json(const char *directory)
{
	struct text_stream stream;

	sweep_plots_warn(directory, text_stream_open(&stream));
	char *lines = text_stream_close(&stream);

	for (char *wrap; (wrap = strstr(lines, "\n  "));) /* Joins a warning's lines. */
		memmove(wrap, wrap + 2, strlen(wrap + 2) + 1);
	return take_lines(lines);
}

/* `directory` is NULL unless it has the table of all runs. */
static void print_document(json_t *members, const char *directory, int status)
{
	json_t *document = json_pack("{s:i, s:i}", "version", METRICS_VERSION, "status", status);

	json_object_update(document, members);
	put(document, "notes",
	    directory ? take_lines(sweep_summary_comments(directory, SWEEP_NOTE_COMMENT))
		      : json_array());
	put(document, "warnings", directory ? warnings_json(directory) : json_array());
	put_text(document, "folder", directory);
	put(document, "points", directory ? sweep_summary_points(directory) : json_array());
	json_dumpf(document, stdout, JSON_INDENT(2) | JSON_REAL_PRECISION(9));
	putchar('\n');
	json_decref(document);
}

/* Does the runs, and writes and reports their results. */
static int perform(struct sweep_task *task, const char *directory, const char *path)
{
	const struct fuzz_options *search = &task->search;
	struct reports *reports = &task->reports;
	FILE *out = sweep_task_text(task);
	uint64_t planned = fuzz_shard_runs(search);
	const struct sweep_job job = {&task->plan.sweep,   search,
				      print_command,       task,
				      &task->plan.metrics, &task->plan.series,
				      task->plan.longest};
	int status = sweep_run(&job);

	if (status == STATUS_UNUSABLE)
		return status;
	struct sweep_result result = sweep_output_report(search->database, planned, search->known,
							 reports, out, task->verbose);
	const int found = result.status;
	const bool unfinished = database_sweep_run_count(search->database) < planned;

	if (search->shards == 1 && status == STATUS_HELD)
		status = sweep_viewer_write(&job, directory, task->viewer);
	if (search->shards == 1)
		status = gravest(
			status, sweep_files_write(search->database, directory, out, task->verbose));
	else if (out)
		print_merge_command(task, directory, path);
	if (out && (unfinished || result.killed))
		puts("to continue, repeat the command with --resume");
	const bool has_table = search->shards == 1 && !unfinished && status != STATUS_UNUSABLE;
	char *changes = task->arguments.compares_versions && has_table
				? version_changes_report(&task->plan.sweep, directory,
							 &search->limits, out, result.document)
				: NULL;

	known_report_unused(search->known);
	if ((unfinished || result.killed) && !reports->allow_unknown)
		status = gravest(status, STATUS_INCONCLUSIVE);
	if (out) {
		rule_advice_print_command(out, result.topic.name, NULL);
		const bool leads_with_changes = changes && found != STATUS_VIOLATED;

		verdict_line_set(found == STATUS_VIOLATED ? found : gravest(status, found),
				 "%s%s%s", leads_with_changes ? changes : result.reason,
				 changes ? "; " : "",
				 leads_with_changes ? result.reason
				 : changes          ? changes
						    : "");
	}
	free(changes);

	if (task->findings_exit < 0 || (found != STATUS_VIOLATED && found != STATUS_INCONCLUSIVE))
		status = gravest(status, found);
	else if (status == STATUS_HELD)
		status = task->findings_exit;
	if (task->json)
		print_document(result.document, has_table ? directory : NULL, status);
	sweep_result_free(&result);
	return status;
}

static int sweep_into(struct sweep_task *task, const char *directory)
{
	const struct sweep *sweep = &task->plan.sweep;
	struct fuzz_options *search = &task->search;
	char *path = database_path_of(task, directory);
	bool uses_directory = search->shards == 1 || !task->database;
	int status = uses_directory ? sweep_files_prepare(directory, false) : STATUS_GO_ON;

	search->seed = sweep->seeds[0];
	search->runs = sweep->point_count * (sweep->seeds[1] - sweep->seeds[0] + 1);
	if (status == STATUS_GO_ON)
		search->database = open_database(task, path);
	if (!search->database)
		status = was_interrupted() ? STATUS_INTERRUPTED : STATUS_UNUSABLE;
	else if (search->shards == 1 && !task->resumes)
		status = sweep_files_prepare(directory, true);
	if (status == STATUS_GO_ON)
		status = perform(task, directory, path);
	database_end(search->database);
	free(path);
	return status;
}

int sweep_task_perform(struct sweep_task *task, const char *command,
		       const struct short_options *shorts)
{
	if (task->out && task->directory)
		return complain_of("--out cannot be combined with --dir");
	char *directory = directory_of(task, command, shorts);
	char *saved = text_printf("%s/scenario.yaml", directory);
	const char *named = task->file;
	int status = watch_interrupts();

	task->file = named ? named : saved;
	if (status == STATUS_GO_ON)
		status = sweep_into(task, directory);
	task->file = named;
	free(saved);
	free(directory);
	return status;
}

int sweep_task_end_reports(struct sweep_task *task, const char *name, int status)
{
	if (!task->reports.cases.count)
		reports_add_trouble(&task->reports, name, status, 0);
	return gravest(status, reports_end(&task->reports));
}
