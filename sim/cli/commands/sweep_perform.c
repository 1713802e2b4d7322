/* See sweep_perform.h. */
#include "sim/cli/commands/sweep_perform.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/path.h"
#include "sim/cli/args/file.h"
#include "sim/cli/commands/sweep_viewer.h"
#include "sim/cli/print/found.h"
#include "sim/cli/print/sweep_output.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/cli/print/version_changes.h"
#include "sim/results/io/file_claim.h"
#include "sim/results/io/json.h"
#include "sim/results/io/manifest.h"
#include "sim/results/io/replacement.h"
#include "sim/results/io/result_folders.h"
#include "sim/results/io/temporary.h"
#include "sim/results/sweep/sweep_plots.h"
#include "sim/results/sweep/sweep_summary.h"
#include "sim/results/sweep_folder.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/search/sweep_files.h"
#include "sim/search/sweep_runs.h"
#include "sim/search/workers/child.h"

/* ---- Output paths ---------------------------------------------------------------------------- */

/* Returns the settings and axes of the command line. The caller frees them. */
static char *options_text(const struct sweep_task *task, const struct short_options *shorts)
{
	const struct sweep_arguments *arguments = &task->arguments;
	struct text options = {0};

	text_add(&options, "%s", task->extension ? task->extension->options : "");
	for (unsigned i = 0; i < arguments->varied_count; i++)
		text_add(&options, "--vary %s\n", arguments->varied[i]);
	for (unsigned i = 0; i < arguments->set.count; i++) {
		char *setting = setting_text(arguments->set.settings[i]);

		text_add(&options, "--set %s\n", setting);
		free(setting);
	}
	for (unsigned i = 0; i < shorts->count; i++)
		text_add(&options, "--%s %s\n", shorts->list[i].name, shorts->list[i].value);
	return options.bytes;
}

/* Each combination of settings and axes has its own directory. The caller frees the path. */
static char *directory_of(const struct sweep_task *task, const char *command, const char *options)
{
	struct text path = {0};

	if (task->directory)
		return copy_text(task->directory);
	text_add(&path, "%s/%s+%s", task->out ? task->out : "out", task->plan.name, command);
	if (*options)
		text_add(&path, "-%08" PRIx32, finding_hash(options));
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
		text_add(&path, "%s/" SWEEP_DATABASE_FILE, directory);
	return path.bytes;
}

/* A sweep that is about to start. */
struct study {
	struct sweep_task *task;
	const char *directory;
	const char *input; /* The operand that names its scenario, or NULL. */
	const char *options;
	char *database, *text; /* The path of its database, and the whole sweep as a scenario. */
	struct sweep_header header;
};

static bool may_replace_database(const void *context)
{
	const struct study *next = context;

	return database_sweep_may_replace(next->database) &&
	       (next->task->extension ||
		!database_sweep_refuse_unfinished(next->database, &next->task->search, next->text,
						  &next->header));
}

static struct sweep_header header_of(const struct sweep_task *task)
{
	const struct sweep_plan *plan = &task->plan;

	return (struct sweep_header){
		.name = plan->name,
		.columns = plan->columns,
		.plots = sweep_files_encode_plots(
			plan->plots, plan->plot_count, task->column, task->plots_off,
			&(struct sweep_comments){task->command, task->setup, plan->notes.bytes}),
		.points = plan->sweep.point_count,
		.seeds = task->search.runs / plan->sweep.point_count};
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

/* Does the runs, and writes and reports their results. Sets `*is_complete` if it has stored all. */
static int perform(const struct study *study, bool *is_complete)
{
	struct sweep_task *task = study->task;
	const char *directory = study->directory;
	const struct fuzz_options *search = &task->search;
	struct reports *reports = &task->reports;
	FILE *out = sweep_task_text(task);
	uint64_t planned = fuzz_shard_runs(search);
	const struct sweep_extension *extension = task->extension;
	const struct sweep_job job = {
		&task->plan.sweep,
		search,
		print_command,
		task,
		&task->plan.metrics,
		&task->plan.series,
		task->plan.longest,
		extension ? extension->observe : NULL,
		extension ? extension->context : NULL,
		task->arguments.compares_versions ? version_changes_stride(&task->plan.sweep) : 0};
	int status = sweep_run(&job);

	if (status == STATUS_UNUSABLE)
		return status;
	struct sweep_result result = sweep_output_report(search->database, planned, search->known,
							 reports, out, task->verbose);

	if (extension)
		extension->report(extension->context, directory, out, &result);
	const int found = result.status;
	const enum sweep_detail detail = task->verbose ? SWEEP_VERBOSE
					 : extension   ? SWEEP_ONLY_PATHS
						       : SWEEP_SUMMARY;
	const bool unfinished = database_sweep_run_count(search->database) < planned;

	if (search->shards == 1 && status == STATUS_HELD)
		status = sweep_viewer_write(&job, directory, task->viewer);
	if (search->shards == 1)
		status = gravest(status, sweep_files_write(search->database, directory,
							   study->input, out, detail));
	else if (out)
		print_merge_command(task, directory, study->database);
	*is_complete = !unfinished && !result.killed && status == STATUS_HELD;
	if (out && !extension && (unfinished || result.killed))
		puts("to continue, repeat the command with --resume");
	const bool has_table = search->shards == 1 && !unfinished && status != STATUS_UNUSABLE;
	char *changes = task->arguments.compares_versions && has_table
				? version_changes_report(&task->plan.sweep, task->plan.name,
							 directory, &search->limits, out,
							 result.document)
				: NULL;

	if (!task->arguments.compares_versions) /* The file belongs to the search. */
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

static int open_and_perform(const struct study *study, bool *is_complete)
{
	struct fuzz_options *search = &study->task->search;

	search->database = database_sweep_begin(study->database, search, study->text,
						&study->header, study->task->resumes);
	if (!search->database)
		return was_interrupted() ? STATUS_INTERRUPTED : STATUS_UNUSABLE;
	const int status = perform(study, is_complete);

	database_end(search->database);
	return status;
}

/* Returns the name of the database that belongs to the previous result, or NULL. The one that this
 * sweep continues, or that the user has chosen, stays. */
static const char *previous_database(const struct study *study)
{
	const struct sweep_task *task = study->task;

	if (!task->database)
		return task->resumes ? NULL : strrchr(study->database, '/') + 1;
	char *own = path_join(study->directory, SWEEP_DATABASE_FILE);
	const bool is_chosen = path_is_same_file(own, task->database);

	free(own);
	return is_chosen ? NULL : SWEEP_DATABASE_FILE;
}

/* A shard's result is its database. Its source is the whole sweep, which `merge` also knows. */
static int replace_result(const struct study *study)
{
	const struct sweep_task *task = study->task;
	const bool is_shard = task->search.shards > 1;
	const char *input = is_shard ? NULL : study->input, *database = previous_database(study);
	const bool is_file = input && access(input, F_OK) == 0 && !file_is_stream(input);
	char *members = is_shard ? copy_text(database ? database : "")
				 : sweep_folder_members(study->directory, database);
	struct replacement replacement = {.folder = study->directory,
					  .members = members,
					  .table = is_shard ? NULL : "sweep.csv",
					  .input = input,
					  .command = is_file ? study->options : study->text,
					  .mode = is_shard        ? REPLACES_SHARD
						  : task->resumes ? ADDS_TO_SAME_SOURCE
								  : REPLACES_ALL};
	const uint64_t *seeds = task->plan.sweep.seeds;
	bool is_complete = false;
	int status = replacement_begin(&replacement);

	if (status == STATUS_GO_ON) {
		status = open_and_perform(study, &is_complete);
		if (!task->database && access(study->database, F_OK) == 0)
			manifest_add_file(study->database, study->database);
		replacement_end(&replacement,
				is_shard ? (struct seed_range){}
					 : (struct seed_range){seeds[0], seeds[1]},
				is_complete);
	}
	free(members);
	return status;
}

/* Without --resume, the default database is replaced, unless another sweep is using it or that
 * would abandon resumable work. */
static int start_study(const struct study *study)
{
	const struct sweep_task *task = study->task;

	if (task->search.shards > 1 && task->database)
		return open_and_perform(study, &(bool){false});
	const int status = sweep_files_prepare(study->directory, study->input);

	if (status != STATUS_GO_ON)
		return status;
	if (!task->database && !task->resumes &&
	    !file_check_unclaimed(study->database, may_replace_database, study))
		return STATUS_UNUSABLE;
	return replace_result(study);
}

int sweep_task_perform(struct sweep_task *task, const char *command,
		       const struct short_options *shorts)
{
	if (task->out && task->directory)
		return complain_of("--out cannot be combined with --dir");
	const struct sweep *sweep = &task->plan.sweep;
	char *options = options_text(task, shorts),
	     *directory = directory_of(task, command, options);
	char *saved = text_printf("%s/" SWEEP_SCENARIO_FILE, directory);

	task->search.seed = sweep->seeds[0];
	task->search.runs = sweep->point_count * (sweep->seeds[1] - sweep->seeds[0] + 1);
	struct study study = {task,
			      directory,
			      task->file,
			      options,
			      database_path_of(task, directory),
			      sweep_emit(sweep),
			      header_of(task)};
	int status = watch_interrupts();

	task->file = study.input ? study.input : saved;
	if (!task->directory)
		temporary_delete_abandoned(task->out ? task->out : "out", 1);
	if (status == STATUS_GO_ON)
		status = start_study(&study);
	task->file = study.input;
	free(study.header.plots);
	free(study.text);
	free(study.database);
	free(saved);
	free(directory);
	free(options);
	return status;
}

int sweep_task_end_reports(struct sweep_task *task, const char *name, int status)
{
	if (!task->reports.cases.count)
		reports_add_trouble(&task->reports, name, status, 0);
	return gravest(status, reports_end(&task->reports));
}
