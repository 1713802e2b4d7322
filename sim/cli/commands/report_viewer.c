/* See report_viewer.h. */
#include "sim/cli/commands/report_viewer.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/json_read.h"
#include "sim/base/memory.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/values.h"
#include "sim/plugin/plugin.h"
#include "sim/results/io/json.h"
#include "sim/results/io/temporary.h"
#include "sim/scenario/exec.h"
#include "sim/search/campaign.h"

enum { RUN_PATH_MAX = FOLDER_PATH_MAX + 64 };

bool report_viewer_parse_bound(void *target, const char *value, char complaint[COMPLAINT_MAX])
{
	struct viewer_bound *bound = target;
	unsigned long long event = 0;
	nanoseconds time = 0;

	if (parse_count(value, UINT32_MAX, &event)) {
		*bound = (struct viewer_bound){VIEWER_EVENT, event};
		return true;
	}
	if (parse_duration(value, &time) && time >= 0) {
		*bound = (struct viewer_bound){VIEWER_TIME, (uint64_t)time};
		return true;
	}
	snprintf(complaint, COMPLAINT_MAX,
		 "expected an event number (317), or a time with its unit (500ms, 10s)");
	return false;
}

static int write_page(const char *path, const struct viewer_options *options)
{
	struct folder folder;

	if (!folder_open(&folder, path) || !viewer_write(&folder, options))
		return complain_of("%s", folder.error);
	return STATUS_HELD;
}

/* Runs the scenario with a trace in `scratch`, and builds the page from that trace. The
 * verdict does not say whether an event or a time cut the run short, so both are tried. */
static int write_from_repeat(const char *path, const char *scratch, struct scenario *scenario,
			     const json_t *verdict, struct viewer_options options)
{
	uint64_t seed = (uint64_t)json_integer_value(json_object_get(verdict, "seed"));
	uint64_t events = (uint64_t)json_integer_value(json_object_get(verdict, "events"));
	json_int_t ended = json_integer_value(json_object_get(verdict, "ended"));
	bool cut_short = json_is_true(json_object_get(verdict, "cut_short"));
	const char *expected = json_string_value(json_object_get(verdict, "fingerprint"));
	struct campaign *campaign = memory_checked(calloc(1, sizeof(*campaign)));
	char trace[RUN_PATH_MAX], fingerprint[17];
	struct viewer_window wanted = viewer_requested_events(&options);
	bool whole = wanted.last >= UINT32_MAX || !wanted.last ||
		     wanted.last - wanted.first > VIEWER_WINDOW_MAX;

	scenario->plots = 0;
	for (int by_time = 0; by_time <= cut_short; by_time++) {
		campaign_run(scenario,
			     &(struct campaign_options){
				     .first = seed,
				     .last = seed,
				     .trace = whole,
				     .trace_first = whole ? 0 : wanted.first,
				     .trace_end = whole ? 0 : wanted.last + 1,
				     .until = cut_short && by_time ? (nanoseconds)ended : 0,
				     .until_event = cut_short && !by_time ? events : 0,
				     .out = scratch,
				     .place = "run",
				     .replay = "",
				     .program = "ordeal"},
			     campaign);
		snprintf(fingerprint, sizeof(fingerprint), "%016" PRIx64,
			 campaign->sample.result.fingerprint);
		if (campaign->status == STATUS_UNUSABLE || !expected ||
		    !strcmp(expected, fingerprint))
			break;
	}
	bool unwritten = campaign->status == STATUS_UNUSABLE;

	free(campaign);
	if (unwritten)
		return STATUS_UNUSABLE;
	if (!expected || strcmp(expected, fingerprint) != 0) {
		complain_of("%s has no complete trace, and this build does not repeat its run",
			    path);
		fputs("  to write a folder with this build's run, and its trace:\n    ", stderr);
		report_viewer_print_command(stderr, path);
		fputc('\n', stderr);
		return STATUS_UNUSABLE;
	}
	snprintf(trace, sizeof(trace), "%.2048s/latest/trace.jsonl", scratch);
	options.trace = trace;
	return write_page(path, &options);
}

void report_viewer_print_command(FILE *out, const char *folder)
{
	char *file = text_printf("%s/scenario.yaml", folder);

	shell_as_called(out, "ordeal view");
	shell_word(out, file);
	shell_own_code(out);
	free(file);
}

/* Returns true if the run had a plug-in that exists here, and is not loaded. Prints the options
 * for them to `out`, unless that is NULL. An old scenario does not list them. */
static bool lacks_plugins(const json_t *verdict, FILE *out)
{
	const json_t *plugins = json_object_get(verdict, "plugins");
	bool lacks = false;

	for (size_t i = 0; i < json_array_size(plugins); i++) {
		const char *file = json_get_text_or(json_array_get(plugins, i), "file", "");

		if (access(file, F_OK) != 0 || plugin_path(plugin_find(file)))
			continue;
		lacks = true;
		if (out) {
			fputs(" --plugin", out);
			shell_word(out, file);
		}
	}
	return lacks;
}

static int refuse_code(const char *path, const json_t *verdict,
		       const struct viewer_options *options)
{
	const bool has_options = options->from.kind || options->to.kind || options->notes;

	complain_of("%s has no complete trace, and a repeat of its run would execute the code "
		    "that its scenario.yaml names",
		    path);
	if (has_options && lacks_plugins(verdict, NULL)) {
		fputs("  if you trust that code, add:", stderr);
	} else {
		fprintf(stderr, "  to write %s, if you trust that code:\n    ",
			has_options ? "a folder with the trace" : "a page");
		report_viewer_print_command(stderr, path);
		if (json_is_true(json_object_get(verdict, "cut_short")))
			fprintf(stderr, " --until %" JSON_INTEGER_FORMAT,
				json_integer_value(json_object_get(verdict, "events")));
	}
	lacks_plugins(verdict, stderr);
	fputc('\n', stderr);
	return STATUS_UNUSABLE;
}

/* Returns true if the run needs code that this command may not run. */
static bool needs_code(const char *file, const json_t *verdict)
{
	named_code_forget_skipped();
	struct scenario *scenario = scenario_read(file, &(struct complaints){0});
	const bool needs = scenario ? scenario->traits.out_of_process &&
					      !exec_runs_selection(scenario) &&
					      !named_code_allows(NAMED_CODE_ALL)
				    : lacks_plugins(verdict, NULL);

	scenario_free(scenario);
	return needs || named_code_skipped(0);
}

static int repeat_run(const char *path, const struct viewer_options *options)
{
	char file[RUN_PATH_MAX], scratch[FOLDER_PATH_MAX], error[FOLDER_ERROR_MAX];
	const char *variable = getenv("TMPDIR");
	const char *temporary = variable && *variable ? variable : "/tmp";
	struct folder folder = {0};
	int status = STATUS_UNUSABLE;

	snprintf(file, sizeof(file), "%s/verdict.json", path);
	json_t *verdict = result_json_read(file, RESULT_VERSION, error, sizeof(error));

	if (!verdict)
		return complain_of("%s", error);
	snprintf(file, sizeof(file), "%s/scenario.yaml", path);
	const bool is_refused = needs_code(file, verdict);
	struct scenario *scenario = is_refused ? NULL : scenario_of_file(file, NULL, NULL);

	if (is_refused) {
		status = refuse_code(path, verdict, options);
	} else if (scenario && !folder_create_temporary(&folder, temporary, scratch)) {
		complain_of("%s", folder.error);
	} else if (scenario) {
		fflush(stdout);
		status = write_from_repeat(path, scratch, scenario, verdict, *options);
		file_delete_tree(scratch);
	}
	scenario_free(scenario);
	json_decref(verdict);
	return status;
}

int report_viewer_write(const char *path, const struct viewer_options *options, bool may_repeat,
			FILE *log)
{
	char trace[RUN_PATH_MAX];

	snprintf(trace, sizeof(trace), "%s/trace.jsonl", path);
	const bool has_events = access(trace, F_OK) == 0 && !viewer_trace_lacks(trace, options);

	if (!has_events && !may_repeat)
		return STATUS_HELD;
	const int status = has_events ? write_page(path, options) : repeat_run(path, options);

	if (status == STATUS_HELD && log)
		fprintf(log, "viewer: %s/" VIEWER_FILE "\n", path);
	return status;
}
