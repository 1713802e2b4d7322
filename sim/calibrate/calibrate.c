/* Builds the scenarios of the trials, and records their outcomes. */
#include "sim/calibrate/calibrate.h"

#include <stdlib.h>

#include "sim/calibrate/internal.h"
#include "sim/external/external.h"
#include "sim/run/progress.h"
#include "sim/scenario/directory.h"
#include "sim/scenario/regression/source.h"
#include "sim/search/campaign.h"
#include "sim/search/frames.h"
#include "sim/search/workers/child.h"

enum { DOCUMENT_VERSION = 1, BOUND_SECONDS = 180, BOUND_TIMEOUTS = 10 };

void calibrate_set(struct node *root, const char *format, ...)
{
	struct complaints complaints = {0};
	struct text_stream stream;
	va_list arguments;

	fputc('{', text_stream_open(&stream));
	va_start(arguments, format);
	vfprintf(stream.out, format, arguments);
	va_end(arguments);
	fputc('}', stream.out);
	char *text = text_stream_close(&stream);
	struct node *settings = tree_read(text, stream.size, &complaints);

	assert(settings);
	for (struct node *setting = settings->first; setting; setting = setting->next)
		settings_apply(root, &setting, 1, &complaints);
	assert(!complaints.count);
	tree_free(settings);
	free(text);
}

struct node *calibrate_prepare(struct calibration *state)
{
	tree_free(state->last);
	return state->last = tree_copy(state->base, NULL);
}

struct scenario *calibrate_read_last(struct calibration *state)
{
	struct complaints complaints = {0};
	/* Like a search, a trial needs load from time 0, and the system's own timeouts. */
	struct scenario *scenario = scenario_for_search(state->scenario->path, state->last,
							&complaints);

	if (scenario) {
		scenario->is_for_search = false; /* `ordeal run` must read a saved trial alike. */
		scenario->hash = 0;
		scenario->hash = scenario_hash(scenario);
	} else {
		state->seen = (struct trial_result){.outcome = RUN_UNKNOWN};
		snprintf(state->seen.reason, SENTENCE_MAX, "%.*s", SENTENCE_MAX - 1,
			 complaints.list[0].text);
	}
	return scenario;
}

bool calibrate_run(struct calibration *state)
{
	struct scenario *scenario = calibrate_read_last(state);

	if (scenario)
		calibrate_observe(state, scenario);
	scenario_free(scenario);
	return state->seen.outcome == RUN_PASSED;
}

void calibrate_report(struct calibration *state, enum trial_outcome outcome, const char *format,
		      ...)
{
	static const char *const names[] = {"passed", "skipped",       "warning",
					    "failed", "misconfigured", "inconclusive"};
	static const int statuses[] = {
		[FAILED] = STATUS_VIOLATED, STATUS_UNUSABLE, STATUS_INCONCLUSIVE};
	char text[2 * SENTENCE_MAX];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(text, sizeof(text), format, arguments);
	va_end(arguments);
	put_text(state->row, "outcome", names[outcome]);
	put_text(state->row, "observed", text);
	state->status = gravest(state->status, statuses[outcome]);
}

/* Returns the latest run as a scenario that fails without an observer, or NULL. */
static struct scenario *make_replay(struct calibration *state)
{
	const struct trial_result *seen = &state->seen;
	struct scenario *scenario = calibrate_read_last(state);

	if (!scenario)
		return NULL;
	const nanoseconds end = greater(seen->ended, scenario->workload.starts) +
				2 * progress_window(scenario);

	calibrate_set(state->last, "run.duration: " NS, seen->healed ? seen->healed : end);
	if (seen->outcome == RUN_STUCK)
		calibrate_set(state->last, "run.delay_after_heal: null");
	if (seen->outcome == RUN_DEGRADED)
		calibrate_set(state->last, "run.duration: " NS ", expect.availability.min: %u%%",
			      seen->ended,
			      state->baseline.ok
				      ? 90 * state->baseline.ok / state->baseline.completed
				      : 90);
	scenario_free(scenario);
	return calibrate_read_last(state);
}

static void save(struct calibration *state, const struct scenario *scenario)
{
	char *text = scenario_emit(scenario);
	char *folder = text_printf("%s/%s+calibrate", state->out, scenario->name);
	/* Another failure gets another name, so it replaces no earlier one. */
	char *path = text_printf("%s/%s-%08" PRIx32 ".yaml", folder,
				 json_get_text(state->row, "name"), (uint32_t)scenario->hash);
	struct folder place;
	FILE *file = folder_open(&place, folder) ? file_begin(&place, path) : NULL;

	if (file)
		scenario_text_save(file, text, NULL);
	if (file && file_commit(&place, file))
		put_text(state->row, "scenario", path);
	else
		state->status = gravest(state->status, complain_of("%s", place.error));
	free(path);
	free(folder);
	free(text);
}

/* Repeats a failure with the checks of `ordeal run`, which locate a plug-in's memory errors. */
static void examine(struct calibration *state, const struct scenario *scenario)
{
	const struct campaign *campaign = campaign_examine(scenario, scenario->first_seed,
							   (struct campaign_options){0});
	const struct run_result *result = &campaign->sample.result;

	state->status = gravest(state->status, campaign->status);
	if (!result->check.violated)
		return;
	state->seen.outcome = RUN_VIOLATED;
	memcpy(state->seen.reason, result->check.first.sentence, SENTENCE_MAX);
	finding_of_run(scenario, result, &state->seen.finding);
}

void calibrate_fail(struct calibration *state)
{
	const struct trial_result *seen = &state->seen;
	struct scenario *replay = child_work_cancelled() ? NULL : make_replay(state);

	assert(seen->outcome != RUN_PASSED);
	if (replay &&
	    (seen->outcome == RUN_DIED || (seen->outcome == RUN_VIOLATED && !replay->server)))
		examine(state, replay);
	if (seen->outcome == RUN_STUCK)
		calibrate_report(state, FAILED, "%s within %s",
				 seen->ready < 0 ? "some node was not ready"
				 : seen->led < 0 ? "no leader was elected"
						 : "writes did not succeed",
				 SHOWN(state->bound));
	else if (seen->outcome == RUN_DEGRADED)
		calibrate_report(state, FAILED, "%u of %u operations succeeded", seen->ok,
				 seen->completed);
	else
		calibrate_report(state, seen->outcome == RUN_VIOLATED ? FAILED : INCONCLUSIVE, "%s",
				 seen->reason);
	if (seen->outcome == RUN_VIOLATED)
		put_text(state->row, "finding", seen->finding.id);
	else
		put_text(state->row, "client_error", seen->client_error);
	if (seen->log_error[0])
		put_text(state->row, "log_error", seen->log_error);
	if (replay && seen->outcome == RUN_STUCK)
		put_text(state->row, "hint",
			 "the trial stopped before the liveness checks; reproduce it for a finding "
			 "ID and the full log");
	if (replay)
		save(state, replay);
	scenario_free(replay);
}

static json_t *perform_trials(struct calibration *state)
{
	const struct scenario *scenario = state->scenario;

	state->rows = json_array();
	state->bound = greater(BOUND_SECONDS * SECOND,
			       BOUND_TIMEOUTS * scenario_patience(scenario));
	state->settings = json_object();
	state->base = tree_copy(state->file, NULL);
	if (scenario->traits.fixed_environment)
		calibrate_set(state->base, "cluster.nodes: %u", scenario_nodes(scenario));
	/* With `delay_after_heal`, the declared timeout sets no deadline before the heal. */
	calibrate_set(state->base,
		      "draw: null, faults: null, nemesis: null, failures: null, buggify: null, "
		      "steps: null, overrides: null, expect: null, stop_on: null, sweep: null, "
		      "regression: null, workload.script: null, workload.operations: null, "
		      "workload.starts: null, workload.rate: null, workload.server: null, "
		      "workload.voters_change: null, workload.voters_change_on_election: null, "
		      "workload.voters_replace: null, run: {duration: 900h, delay_after_heal: 1h, "
		      "end_on_recovery: true, probe_keys: 2, strict: false, seeds: %" PRIu64
		      ", safety_only: %s}",
		      scenario->first_seed, scenario->safety_only ? "true" : "false");
	tree_put(tree_find(state->base, "run"), "waive", tree_path_find(state->file, "run.waive"));
	calibrate_trials(state);
	if (child_work_cancelled())
		state->status = gravest(gravest(state->status, external_error_status()),
					was_interrupted() ? STATUS_INTERRUPTED
							  : STATUS_INCONCLUSIVE);
	return json_pack("{s:i, s:i, s:s, s:o, s:o}", "version", DOCUMENT_VERSION, "status",
			 state->status, "name", scenario->name, "trials", state->rows, "settings",
			 state->settings);
}

json_t *calibrate_file(const char *path, const struct setting_list *settings, const char *out,
		       bool (*accepts)(const struct scenario *), struct complaints *complaints)
{
	struct calibration state = {.file = scenario_read_tree(path, complaints), .out = out};

	source_follow(state.file, path, settings, complaints);
	if (state.file)
		settings_apply(state.file, settings->settings, settings->count, complaints);
	if (state.file && !complaints->count)
		state.scenario = frame_from_tree(path, state.file, complaints);
	setting_name_origins(settings, complaints);
	json_t *document = state.scenario && accepts(state.scenario) ? perform_trials(&state)
								     : NULL;

	scenario_free(state.scenario);
	tree_free(state.file);
	tree_free(state.base);
	tree_free(state.last);
	free(state.log.bytes);
	return document;
}
