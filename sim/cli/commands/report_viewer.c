/* See report_viewer.h. */
#include "sim/cli/commands/report_viewer.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/cli/args/file.h"
#include "sim/cli/args/values.h"
#include "sim/results/io/json.h"
#include "sim/results/io/temporary.h"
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
	const char *command = json_string_value(json_object_get(verdict, "replay"));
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
	if (!expected || strcmp(expected, fingerprint) != 0)
		return complain_of(
			"%s has no complete trace, and this build does not repeat its run; to get "
			"a trace: %s --trace",
			path, command ? command : "ordeal run FILE");
	snprintf(trace, sizeof(trace), "%.2048s/latest/trace.jsonl", scratch);
	options.trace = trace;
	return write_page(path, &options);
}

static int refuse_external(const char *path, const json_t *verdict)
{
	const char *command = json_string_value(json_object_get(verdict, "replay"));

	complain_of("%s has no complete trace, and only its external program can write one", path);
	fprintf(stderr,
		"  to write the page, if you trust the scenario's command:\n    %s --viewer\n",
		command ? command : "ordeal run FILE");
	return STATUS_UNUSABLE;
}

static int repeat_run(const char *path, const struct viewer_options *options, bool starts_programs)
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
	struct scenario *scenario = scenario_of_file(file, NULL, NULL);

	if (scenario && scenario->traits.out_of_process && !starts_programs) {
		status = refuse_external(path, verdict);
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

int report_viewer_write(const char *path, const struct viewer_options *options,
			enum viewer_repeats repeats, FILE *log)
{
	char trace[RUN_PATH_MAX];

	snprintf(trace, sizeof(trace), "%s/trace.jsonl", path);
	const bool has_events = access(trace, F_OK) == 0 && !viewer_trace_lacks(trace, options);

	if (!has_events && repeats == VIEWER_REPEATS_NONE)
		return STATUS_HELD;
	const int status = has_events ? write_page(path, options)
				      : repeat_run(path, options, repeats == VIEWER_REPEATS_ANY);

	if (status == STATUS_HELD && log)
		fprintf(log, "viewer: %s/" VIEWER_FILE "\n", path);
	return status;
}
