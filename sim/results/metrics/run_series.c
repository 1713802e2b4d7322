/* The time series and the latency histogram of a run, for sweep.csv. The values of each
 * window are a released format. Plots use the counts of run_slices.c, which can be pooled. */
#include "sim/results/metrics/run_series.h"

#include <jansson.h>
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/base/compare.h"
#include "sim/base/memory.h"
#include "sim/faults/commands.h"
#include "sim/faults/probes.h"
#include "sim/results/io/json.h"
#include "sim/results/metrics/measured.h"
#include "sim/run/series.h"
#include "sim/scenario/metrics/stored_names.h"
#include "sim/scenario/reader.h"

static void add_window(json_t *root, const struct metrics *window)
{
	for (const struct run_figure *row = run_figures; row < run_figures + RUN_FIGURES; row++) {
		if (!row->over_time)
			continue;
		double value = figure_value(window, row);

		if (!json_object_get(root, row->name))
			json_object_set_new(root, row->name, json_array());
		json_array_append_new(json_object_get(root, row->name),
				      isnan(value) ? json_null() : json_real(value));
	}
}

/* Summarizes the calls that are open at `time`. Blocked clients in a closed loop invoke nothing, so
 * their outage would otherwise have no values. */
static void summarize_open_calls(const struct measured *run, nanoseconds time, nanoseconds *latency,
				 struct metrics *window)
{
	const size_t invoked = invoked_before(run, time);
	struct timed_call *open = array_new(invoked + 1, sizeof(*open));
	size_t count = 0;

	for (size_t i = 0; i < invoked; i++)
		if (run->calls[i].ended > time)
			open[count++] = run->calls[i];
	calls_summarize(open, 0, count, latency, window);
	free(open);
}

/* The last window may be shorter than `width`, and includes its end. */
static void add_windows(json_t *root, const struct measured *run, nanoseconds width,
			nanoseconds *latency)
{
	nanoseconds count = (run->until - run->from + width - 1) / width;
	struct metrics window = {.deadline = run->scenario->workload.timeout};
	uint64_t completed[BUCKETS_MAX] = {0};

	assert(count <= BUCKETS_MAX);
	for (const struct timed_call *call = run->calls; call < run->calls + run->end; call++)
		if (count && call->success && call->ended >= run->from && call->ended <= run->until)
			completed[lesser((call->ended - run->from) / width, count - 1)]++;
	for (nanoseconds i = 0; i < count; i++) {
		nanoseconds from = run->from + i * width, to = lesser(from + width, run->until);
		size_t first = invoked_before(run, from);
		size_t end = i + 1 < count ? invoked_before(run, to) : run->end;

		if (first < end)
			calls_summarize(run->calls, first, end, latency, &window);
		else
			summarize_open_calls(run, from, latency, &window);
		window.throughput = (double)second * ratio(completed[i], (uint64_t)(to - from));
		add_window(root, &window);
	}
}

/* Each bin is [largest latency, successes], and spans at most 1%. */
static json_t *histogram_of(const struct measured *run, nanoseconds *latency)
{
	size_t count = latencies(run->calls, run->first, run->end, latency);
	json_t *bins = json_array();

	for (size_t first = 0, end = 0; first < count; first = end) {
		while (end < count && latency[end] - latency[first] <= latency[first] / 100)
			end++;
		json_array_append_new(bins, json_pack("[I, I]", (json_int_t)latency[end - 1],
						      (json_int_t)(end - first)));
	}
	return bins;
}

static json_t *fired_faults(const struct measured *run)
{
	json_t *list = json_array();

	for (unsigned i = 0; i < faults_count_measured(run->world); i++) {
		const struct fault_state *state = faults_state(run->world, i);

		if (fault_has_fired(state))
			json_array_append_new(
				list,
				json_pack("[I, I, s]", (json_int_t)state->began,
					  (json_int_t)fault_end(run, state),
					  fault_kinds[faults_fault(run->world, i)->kind].name));
	}
	return list;
}

/* A role, as in "crash leader", is the same in all seeds. The node that has it is not. */
static json_t *fault_label(const struct measured *run, unsigned number)
{
	const struct fault *fault = faults_fault(run->world, number);
	struct text label = {0};
	char text[FAULT_TEXT_MAX];
	bool has_role = false;

	if (fault->label[0])
		return json_string(fault->label);
	text_add(&label, "%s", fault_kinds[fault->kind].name);
	for (unsigned part = 0; part < fault->part_count; part++) {
		for (unsigned i = 0; i < fault->part[part].count; i++)
			has_role |= fault->part[part].item[i].kind != TARGET_ENDPOINT &&
				    fault->part[part].item[i].kind < TARGET_ALL;
		if (part && fault_kinds[fault->kind].shape == FAULT_ON_LINKS)
			text_add(&label, fault->both_ways ? " <-> " : " -> ");
		else
			text_add(&label, part ? " | " : " ");
		write_target(run->scenario, &fault->part[part], &label);
	}
	json_t *result = result_json_text(
		has_role ? label.bytes : commands_describe_fault(run->world, number, text));

	free(label.bytes);
	return result;
}

static json_t *series_of(const struct measured *run, nanoseconds longest)
{
	nanoseconds width = series_bucket_width(2 * greater(run->until - run->from, longest));
	nanoseconds *latency = array_new(run->count + 1, sizeof(*latency));
	json_t *root = json_pack("{s:I, s:I, s:I, s:I, s:I, s:o, s:o}", "from",
				 (json_int_t)run->from, "until", (json_int_t)run->until, "width",
				 (json_int_t)width, "deadline",
				 (json_int_t)run->scenario->workload.timeout, "invoked",
				 (json_int_t)(run->end - run->first), "faults", fired_faults(run),
				 "latency", histogram_of(run, latency));
	json_t *labels = json_array(), *entries = json_array();

	add_windows(root, run, width, latency);
	for (unsigned i = 0; i < faults_count_measured(run->world); i++) {
		if (!fault_has_fired(faults_state(run->world, i)))
			continue;
		json_array_append_new(labels, fault_label(run, i));
		json_array_append_new(entries,
				      json_integer(i < run->scenario->fault_count ? i + 1 : 0));
	}
	json_object_set_new(root, "fault_labels", labels);
	json_object_set_new(root, "fault_entries", entries);
	json_object_set_new(root, "slices", run_slices_json(run));
	free(latency);
	return root;
}

char *metrics_series_json(struct theatre *theatre, const struct scenario *scenario,
			  const struct run_result *result, nanoseconds longest,
			  const struct series_request *request)
{
	struct measured run;

	measured_init(&run, theatre_world(theatre), scenario, result);
	json_t *root = request->over_time ? series_of(&run, longest) : run_totals_json(&run);
	double retried = metrics_retried_fraction(&run), first = metrics_first_operations(&run);

	run_subsets_add(&run, request->only_totals ? NULL : &request->periods,
			json_object_get(root, "slices"));
	json_object_set_new(root, "version", json_integer(METRICS_VERSION));
	if (retried > 0)
		json_object_set_new(root, "retried_without_fault", json_real(retried));
	if (first > 0)
		json_object_set_new(root, "first_operations", json_real(first));
	char *text = memory_checked(json_dumps(root, JSON_COMPACT | JSON_REAL_PRECISION(12)));

	json_decref(root);
	free(run.calls);
	free(run.faulty);
	return text;
}
