/* `ordeal merge`: what several databases of `ordeal fuzz` or `ordeal sweep` come to together. */
#include <dirent.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/array.h"
#include "sim/base/path.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/own_code.h"
#include "sim/cli/args/values.h"
#include "sim/cli/commands/commands.h"
#include "sim/cli/print/found.h"
#include "sim/cli/print/sweep_output.h"
#include "sim/cli/print/verdict_line.h"
#include "sim/scenario/schema.h"
#include "sim/scenario/sharing/mask.h"
#include "sim/search/database/unmet.h"
#include "sim/search/sweep_files.h"

struct settings {
	const char *into, *known, *directory;
	const char *first_file;
	bool verbose, json, fail_on_saved;
	struct reports reports;
};

struct lacking {
	const struct fuzz_options *options;
	bool printed;
	unsigned shards;
};

static void take_lacking(void *context, unsigned shard, uint64_t runs, uint64_t of)
{
	struct lacking *lacking = context;

	if (lacking->shards++ == 0 && lacking->printed)
		puts("");
	if (!lacking->printed)
		return;
	printf("shard %u/%u has done %" PRIu64, shard, lacking->options->shards, runs);
	if (of)
		printf(" of %" PRIu64, of);
	puts(" runs");
}

/* Reports nondeterminism and unfinished shards. Returns the status that they imply, and sets
 * `lacks_runs` if a shard is unfinished. */
static int report_shards(struct settings *settings, const struct fuzz_options *options,
			 struct database *database, const struct merged *merged, bool *lacks_runs)
{
	struct lacking lacking = {options, !settings->json && !reports_printed(&settings->reports),
				  0};

	if (merged->others)
		reports_add(&settings->reports, &(struct one_case){.group = "merge",
								   .name = "deterministic",
								   .outcome = CASE_FAILED,
								   .message = merged->first,
								   .text = merged->first});
	if (lacking.printed && merged->again)
		printf("\nruns repeated in several files: %" PRIu64
		       ", with different results: %" PRIu64 "\n",
		       merged->again, merged->others);
	if (lacking.printed && merged->others)
		text_wrap(stdout, (unsigned)printf("NOT DETERMINISTIC: "), 2, merged->first);
	if (merged->shards)
		database_lacks(database, take_lacking, &lacking);
	known_report_unused(options->known);
	lacking.shards += merged->empty_files;
	*lacks_runs = lacking.shards > 0;
	if (lacking.shards)
		reports_add(&settings->reports,
			    &(struct one_case){.group = "merge",
					       .name = "complete",
					       .outcome = CASE_INCONCLUSIVE,
					       .text = "some shards have not finished"});
	if (merged->others)
		return STATUS_VIOLATED;
	return lacking.shards && !settings->reports.allow_unknown ? STATUS_INCONCLUSIVE
								  : STATUS_HELD;
}

static int report_search(struct settings *settings, const struct fuzz_options *options,
			 struct database *database, const struct merged *merged, struct fuzz *fuzz)
{
	struct situations *situations = situations_open();

	if (merged->shards && !database_read(database, fuzz, situations, false))
		return STATUS_UNUSABLE;
	fuzz_add_replay_findings(options, fuzz);
	int status = found_write_index(fuzz, settings->directory);
	bool lacks_runs;

	unmet_add_findings(options, fuzz, EXTENT_SEARCH);
	if (!settings->json && !reports_printed(&settings->reports))
		print_found(options, fuzz, merged->other_build, settings->verbose);
	status = gravest(status, report_shards(settings, options, database, merged, &lacks_runs));
	if (!fuzz->runs && !settings->reports.allow_unknown)
		status = gravest(status, STATUS_INCONCLUSIVE);
	lacks_runs |= !fuzz->runs;
	status = gravest(status, report_found(&settings->reports, options, fuzz));
	if (!settings->json && !reports_printed(&settings->reports))
		found_set_verdict(options, fuzz, status, lacks_runs);
	return status;
}

struct paths {
	char **list;
	size_t count;
};

/* Returns true if the folder's own database is among the merged ones. */
static bool merges_own_database(const struct paths *paths, const char *directory)
{
	char *own = path_join(directory, SWEEP_DATABASE_FILE);
	bool merges = false;

	for (size_t i = 0; i < paths->count; i++)
		merges |= path_is_same_file(own, paths->list[i]);
	free(own);
	return merges;
}

static int report_sweep(struct settings *settings, const struct paths *paths,
			const struct fuzz_options *options, struct database *database,
			const struct merged *merged)
{
	/* The reports hide the values that this scenario gives to its variables. */
	free(mask_scenario(database_sweep_text(database), settings->first_file));
	const struct sweep_header *header = database_sweep_header(database);
	FILE *out = reports_printed(&settings->reports) ? NULL : stdout;
	char *first_file = copy_text(settings->first_file);
	const char *directory = settings->directory ? settings->directory : dirname(first_file);
	struct sweep_result result = sweep_output_report(database, header->points * header->seeds,
							 options->known, &settings->reports, out,
							 settings->verbose);
	int status = gravest(
		result.status,
		merges_own_database(paths, directory)
			? sweep_files_write(database, directory, NULL, out,
					    settings->verbose ? SWEEP_VERBOSE : SWEEP_SUMMARY)
			: sweep_files_merge(database, directory, out, settings->verbose));
	bool lacks_runs; /* The reason already counts the runs. */

	if (out)
		rule_advice_print_command(out, result.topic.name, NULL);
	status = gravest(status, report_shards(settings, options, database, merged, &lacks_runs));
	if (out)
		verdict_line_set(status, "%s", result.reason);
	sweep_result_free(&result);
	free(first_file);
	return status;
}

/* Takes over `path`. */
static void paths_add(struct paths *paths, char *path)
{
	paths->list = array_reserve(paths->list, paths->count, 1, sizeof(*paths->list));
	paths->list[paths->count++] = path;
}

static void paths_free(struct paths *paths)
{
	while (paths->count)
		free(paths->list[--paths->count]);
	free(paths->list);
}

static int is_database(const struct dirent *entry)
{
	return !fnmatch("*.db", entry->d_name, FNM_PERIOD);
}

/* Adds a file, or the databases in a directory. Returns STATUS_GO_ON or STATUS_UNUSABLE. */
static int add_databases(struct paths *paths, const char *argument)
{
	struct dirent **entries;
	int count = scandir(argument, &entries, is_database, versionsort);

	if (count < 0) {
		paths_add(paths, copy_text(argument));
		return STATUS_GO_ON;
	}
	for (int i = 0; i < count; i++) {
		struct text path = {0};

		text_add(&path, "%s%s%s", argument,
			 argument[strlen(argument) - 1] == '/' ? "" : "/", entries[i]->d_name);
		paths_add(paths, path.bytes);
		free(entries[i]);
	}
	free(entries);
	return count ? STATUS_GO_ON
		     : complain_of("%s contains no *.db file; accepted: databases written by "
				   "ordeal fuzz --db or ordeal sweep, or their directory",
				   argument);
}

/* Prints a path that is also valid in another working directory, if `is_absolute`. */
static void print_path(const char *path, bool is_absolute)
{
	char *real = is_absolute ? realpath(path, NULL) : NULL;

	shell_word(stderr, real ? real : path);
	free(real);
}

/* A database has every result, so only the names and the advice need a protocol. */
static void note_skipped(const struct paths *paths, const struct settings *settings)
{
	struct text_stream stream;
	FILE *options = text_stream_open(&stream);
	const struct skipped_code *code;
	const char *directory = NULL; /* A program runs in the folder of its scenario. */

	for (size_t i = 0; (code = named_code_skipped(i)); i++) {
		if (!strcmp(code->option, "--base"))
			continue;
		if (code->directory && !path_is_same_file(code->directory, "."))
			directory = code->directory;
		fprintf(options, " %s", code->option);
		shell_word(options, code->name);
	}
	char *text = text_stream_close(&stream);

	if (*text) {
		fflush(stdout);
		fputs("note: the report lacks the protocol's coverage points and missing evidence, "
		      "because\n  its code was skipped. To add them, if you trust that code:\n    ",
		      stderr);
		if (directory) {
			fputs("env -C", stderr);
			shell_word(stderr, directory);
			fputc(' ', stderr);
		}
		char *program = shell_program(), *own = realpath("/proc/self/exe", NULL);

		if (directory && own && strchr(program, '/'))
			shell_word(stderr, own);
		else
			fputs(program, stderr);
		free(own);
		free(program);
		fputs(" merge", stderr);
		for (size_t i = 0; i < paths->count; i++)
			print_path(paths->list[i], directory);
		if (settings->known) {
			fputs(" --known", stderr);
			print_path(settings->known, directory);
		}
		shell_own_code(stderr);
		fprintf(stderr, "%s\n", text);
	}
	free(text);
}

static int run_merge(int argc, char **argv)
{
	static struct fuzz fuzz;
	struct settings settings = {0};
	struct fuzz_options options = {0};
	struct merged merged = {0};
	struct database *database = NULL;
	struct paths paths = {NULL, 0};
	int at = 0, status = command_read_options(&merge_command, argc, argv, &settings, &at);

	if (status == STATUS_GO_ON && at == argc)
		status = complain_of("no database was given; accepted: files written by ordeal "
				     "fuzz --db or ordeal sweep");
	for (; status == STATUS_GO_ON && at < argc; at++)
		status = add_databases(&paths, argv[at]);
	if (status == STATUS_GO_ON)
		status = read_known(settings.known, &options);
	if (status == STATUS_GO_ON)
		status = reports_begin(&settings.reports, settings.json);
	if (status != STATUS_GO_ON || !paths.count) {
		paths_free(&paths);
		known_free(options.known);
		return status;
	}
	settings.first_file = paths.list[0];
	database = database_merge_begin(settings.into, &options);
	bool usable = database != NULL;

	for (size_t i = 0; i < paths.count && usable; i++)
		usable = database_merge(database, paths.list[i], &merged);
	for (unsigned i = 0; usable && i < merged.frame_count; i++)
		own_code_add(merged.frames[i]);
	usable &= own_code_end(settings.first_file);
	options.frames = merged.frames;
	options.frame_count = merged.frame_count;
	options.shards = merged.shards;
	options.limits = merged.limits;
	if (!usable)
		status = STATUS_UNUSABLE;
	else if (database_sweep_header(database) && settings.json)
		status = complain_of("--json applies only to the databases of ordeal fuzz");
	else if (database_sweep_header(database))
		status = report_sweep(&settings, &paths, &options, database, &merged);
	else
		status = report_search(&settings, &options, database, &merged, &fuzz);
	if (status == STATUS_UNUSABLE)
		reports_add_trouble(&settings.reports, "merge", status, 0);
	if (merged.others && !settings.json && !reports_printed(&settings.reports))
		verdict_line_set(STATUS_VIOLATED,
				 "%" PRIu64 " repeated run%s had different results", merged.others,
				 plural(merged.others));
	if (usable)
		note_skipped(&paths, &settings);
	if (!usable && database && settings.into)
		unlink(settings.into);
	database_end(database);
	paths_free(&paths);
	status = gravest(status, reports_end(&settings.reports));
	if (settings.json && status != STATUS_UNUSABLE)
		found_print_json(&options, &fuzz, status);
	database_merged_free(&merged);
	known_free(options.known);
	return status;
}

static const char *const examples[] = {
	"ordeal merge shards/*.db",
	"Report the findings of all shards, and the progress of unfinished ones.",
	"ordeal merge here.db there.db",
	"Check that two machines got identical results from the same search.", NULL};

static const struct flag flags[] = {
	{"into", "FILE", "also write the combined database to this new file",
	 .at = offsetof(struct settings, into)},
	{"dir", "DIR",
	 "write a sweep's results into DIR (default: the directory of the first database), or a "
	 "search's index page (default: the folder that contains all findings)",
	 .at = offsetof(struct settings, directory)},
	PLOT_FORMATS_FLAG,
	{"json", NULL, "print the document of `ordeal fuzz --json` instead of the report",
	 .at = offsetof(struct settings, json)},
	FAIL_ON_SAVED_FLAG,
	KNOWN_FLAG,
	FOUND_VERBOSE_FLAG,
	PLUGIN_FLAG,
	OWN_CODE_FLAG,
	NO_PLUGINS_FLAG,
	EXEC_FLAG,
	BASE_FLAG,
	REPORT_FLAGS,
	{.name = NULL}};

static const struct command_status statuses[] = {
	{STATUS_HELD, "all shards finished with no findings, or only known findings"},
	{STATUS_VIOLATED, "a database records a violation, or two databases disagree about a run"},
	{STATUS_UNUSABLE, "invalid arguments, a damaged database, databases of different searches "
			  "or builds, or a file could not be written"},
	{STATUS_INCONCLUSIVE, "a shard has not finished, or a run was inconclusive or was killed"},
	{STATUS_DEFECT, "a database records an internal error in Ordeal"},
	{0, NULL}};

const struct command merge_command = {
	.name = "merge",
	.usage = "merge FILE.db... [OPTION...]",
	.summary = "combine the databases of fuzz or sweep shards",
	.what = "Combines databases written by `ordeal fuzz --db` into one fuzz report. A run "
		"recorded in several databases must be identical in each; a mismatch means "
		"nondeterminism. Any build of Ordeal may have written the databases, but it must "
		"be the same build for all. For a directory, all its `*.db` files are used.\n\n"
		"A shard reports secondary violations only while most of its own runs have failed, "
		"so these can differ from those of an unsharded search.\n\n"
		"For the databases of `ordeal sweep`, it also writes `sweep.csv`. If all shards "
		"have finished, it creates the plots that are specified in the first database.\n\n"
		"`merge` runs only the code of --plugin, --exec and --base. Without the code that "
		"a database names, the findings and the exit status are the same, but the report "
		"lacks the protocol's coverage points and missing evidence.\n",
	.examples = examples,
	.flags = flags,
	.statuses = statuses,
	.run = run_merge,
};
