/*
 * Tests which circumstances of the minimized run its violation needs.
 *
 * A setting may remain because the budget ran out, or because a constant is easier to read than its
 * default. Each fault and setting therefore gets an experiment: the same run without it must pass.
 * Any change of timing can make one run pass, so a setting is also tried with other seeds.
 */
#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/base/json_read.h"
#include "sim/base/text_buffer.h"
#include "sim/check/invariants/catalog.h"
#include "sim/results/trace/causes.h"
#include "sim/scenario/reader.h"
#include "sim/scenario/setting.h"
#include "sim/search/shrink/shrinking.h"

static bool add_setting(struct setting_list *list, const char *key, const char *value)
{
	char error[SETTING_ERROR_MAX], *argument = text_printf("%s=%s", key, value);
	const bool added = setting_list_add(list, argument, error);

	free(argument);
	return added;
}

/* Adds the settings that remove an entry of causes_of_run(). Returns false if one is invalid. */
static bool add_removal(struct setting_list *list, const json_t *cause)
{
	const char *key = json_get_text_or(cause, "key", "");

	if (strcmp(key, "workload.clients") == 0)
		return add_setting(list, "workload", "{clients: 0}");
	/* This key would only excuse the violation. */
	if (strcmp(key, "server.survives.client_crashes") == 0)
		return add_setting(list, "workload.kill_on_timeout", "false");
	return add_setting(list, key, json_get_text_or(cause, "exclude", "null"));
}

/* Returns the scenario `text` without the cause, or NULL if that is invalid. The caller frees it.
 */
static char *text_without(const char *text, const json_t *cause)
{
	struct complaints complaints = {0};
	struct setting_list list = {0};
	struct node *root = tree_read(text, strlen(text), &complaints);
	struct scenario *scenario = NULL;

	assert(root);
	if (add_removal(&list, cause)) {
		settings_apply(root, list.settings, list.count, &complaints);
		if (!complaints.count)
			scenario = scenario_from_tree("shrunk", root, &complaints);
	}
	char *result = scenario ? scenario_emit(scenario) : NULL;

	scenario_free(scenario);
	setting_list_free(&list);
	tree_free(root);
	return result;
}

/* Returns true if the scenario's own seed passes, and the budget allows that run. */
static bool own_seed_passes(struct shrinking *at, char *text, bool is_tentative)
{
	struct candidate candidate = {
		.seeds = 1, .limits = at->options->limits, .is_tentative = is_tentative};

	candidate.text = text;
	/* Only a run that passes has the empty finding ID. */
	return trials(&candidate, 1, &at->limits, &(struct finding_key){0},
		      &(struct convicted){0}) == 0;
}

/* Returns true if the scenario's seed passes. Any change of timing can do that by chance, so if
 * runs are cheap, the next seeds must not have the finding either. */
static bool passes(struct shrinking *at, char *text)
{
	enum { SEEDS = 32, RUNS_PER_BUDGET = 1000 };
	const uint64_t affordable = at->budget / RUNS_PER_BUDGET / (at->shrunk->is.work + 1);
	struct candidate candidate = {text, .limits = at->options->limits,
				      .is_tentative = at->is_tentative};
	struct convicted unused;

	if (!own_seed_passes(at, text, at->is_tentative))
		return false;
	candidate.seeds = affordable < SEEDS ? (unsigned)affordable : SEEDS;
	candidate.events_max = 4 * at->shrunk->is.events + LONG;
	candidate.events_total = at->slow ? 2 * LONG : COARSE_EVENTS;
	return candidate.seeds < 2 ||
	       trials(&candidate, 1, &at->limits, &at->shrunk->finding, &unused) != 0;
}

/* Returns true if the key only changes when events happen. */
static bool is_speed(const char *key)
{
	return setting_is_within(key, "process") ||
	       invariants_list_has("network.schedule network.retransmit network.jitter network.rtt "
				   "network.fast_retransmit network.adaptive_retransmit "
				   "network.bandwidth network.default.latency "
				   "network.default.held_back network.default.bandwidth "
				   "disk.write disk.sync disk.bandwidth workload.rate "
				   "workload.arrival workload.think workload.backoff "
				   "workload.patience workload.patience_max workload.starts "
				   "workload.timeout disk.concurrent_syncs",
				   key);
}

/*
 * Returns true if the need `key` only sets the timing: `text`, which lacks it, has the finding in
 * another seed. With the need, the seeds should have FAILURES findings. If that many seeds are too
 * costly, a speed counts as timing, and another need gets the affordable seeds.
 */
static bool is_timing(struct shrinking *at, const char *key, char *text)
{
	enum { FAILURES = 4, SEEDS_MAX = 64, BUDGET_PARTS = 16, SPEED_BUDGET_PARTS = 64 };
	const struct convicted *run = &at->shrunk->is;
	const uint64_t work = at->budget / (is_speed(key) ? SPEED_BUDGET_PARTS : BUDGET_PARTS);
	const int64_t affordable = lesser((int64_t)(work / (run->work + 1)), SEEDS_MAX);
	const int64_t wanted = run->nearby.failures
				       ? (int64_t)FAILURES * run->nearby.runs / run->nearby.failures
				       : INT64_MAX;
	struct candidate candidate = {.seeds = (unsigned)lesser(wanted, affordable),
				      .events_max = 4 * run->events + LONG,
				      .limits = at->options->limits,
				      .is_tentative = at->is_tentative,
				      .other_seeds = true};

	/* Each round of minimization has tried a run with less load. */
	if (strcmp(key, "workload.clients") == 0)
		return false;
	if (is_speed(key) && (wanted > affordable || !trial_can_start(&at->limits)))
		return true;
	candidate.text = text;
	return trials(&candidate, 1, &at->limits, &at->shrunk->finding, &(struct convicted){0}) ==
	       0;
}

/* Appends a word to the list of needs, if it fits. */
static void add_need(struct shrinking *at, const char *mark, const char *key)
{
	char *needs = at->shrunk->needs;
	const size_t used = strlen(needs);

	if (used + strlen(mark) + strlen(key) + strlen(" ") < SHRINK_NEEDS_MAX)
		snprintf(needs + used, SHRINK_NEEDS_MAX - used, "%s%s ", mark, key);
}

static void find_needed_faults(struct shrinking *at)
{
	for (unsigned i = count_of(at, faults_left); i-- > 0 && trial_can_start(&at->limits);) {
		struct scenario *scenario = parse(at->shrunk->text);
		const char *kind = fault_name(scenario->faults[i].kind);

		drop_faults(scenario, i, 0);
		char *text = scenario_emit(scenario);

		if (own_seed_passes(at, text, false))
			add_need(at, CAUSES_FAULT_MARK, kind);
		free(text);
		scenario_free(scenario);
	}
}

/* These keys inject faults too, so only the scenario's own seed matters, as for `faults`. */
static bool is_fault_key(const char *key)
{
	return invariants_list_has("overrides run.heal_mode", key);
}

/* Tests either the causes that are faults, or the settings. */
static void find_needed_keys(struct shrinking *at, const json_t *causes, bool are_faults)
{
	for (size_t i = 0; i < json_array_size(causes) && trial_can_start(&at->limits); i++) {
		const json_t *cause = json_array_get(causes, i);
		const char *key = json_get_text_or(cause, "key", "");

		if (strcmp(key, "faults") == 0 || is_fault_key(key) != are_faults)
			continue;
		char *text = text_without(at->shrunk->text, cause);

		if (text && are_faults && own_seed_passes(at, text, false))
			add_need(at, "", key);
		else if (text && !are_faults && passes(at, text))
			add_need(at, is_timing(at, key, text) ? CAUSES_TIMING_MARK : "", key);
		free(text);
	}
}

void find_needs(struct shrinking *at, const json_t *causes)
{
	at->limits.ends = at->deadline;
	budget_enter(at, BUDGET_NEEDED_FAULTS);
	find_needed_faults(at);
	find_needed_keys(at, causes, true);
	budget_enter(at, BUDGET_NEEDED_SETTINGS);
	find_needed_keys(at, causes, false);
}
