/* The key `slices` of a run's series. README.md defines its format. */
#include "sim/results/metrics/measured.h"

#include <stdlib.h>

#include "sim/base/compare.h"
#include "sim/results/metrics/estimate.h"
#include "sim/results/metrics/subset.h"
#include "sim/world/load.h"

static const struct period whole_interval = {.kind = PERIOD_WHOLE};

void operation_totals_count(struct theatre *theatre, const struct run_result *result,
			    struct operation_totals totals[TOTALS])
{
	struct measured run;

	measured_init(&run, theatre_world(theatre), theatre_scenario(theatre), result);
	for (const struct timed_call *call = run.calls + run.first; call < run.calls + run.end;
	     call++) {
		const bool is_during = fault_period(&run, call->invoked, call->ended) ==
				       PERIOD_DURING;
		const unsigned bin = slice_bin_of((double)(call->ended - call->invoked));

		for (struct operation_totals *of = totals; of <= totals + is_during; of++) {
			of->invoked++;
			of->refusals += call_is_refusal(call, run.scenario->workload.timeout);
			of->omitted += call->omitted;
			of->successes[bin] += call->success;
		}
	}
	free(run.calls);
	free(run.faulty);
}

/* The stored sums, and then the counts of the bins. The number -N skips N empty bins. */
static json_t *slice_json(const struct slices *slices, size_t index)
{
	const struct slice *slice = &slices->list[index];
	json_t *list = json_array();
	unsigned stored = SLICE_STORED;

	while (!slice->bin_count && stored && slice->sum[stored - 1] <= 0)
		stored--;
	for (unsigned i = 0; i < stored; i++)
		json_array_append_new(list, json_integer(llround(slice->sum[i])));
	if (!slice->bin_count)
		return list;
	double counts[SLICE_BINS] = {0}, left = slice->sum[SLICE_OK];
	int lowest = SLICE_BINS;

	for (size_t i = 0; i < slice->bin_count; i++)
		lowest = (int)lesser(lowest, slice->bins[i].index);
	slices_histogram(slices, index, index + 1, counts);
	for (int bin = lowest, next = 0; left > 0 && bin < SLICE_BINS; bin++) {
		if (counts[bin] <= 0)
			continue;
		if (bin > next)
			json_array_append_new(list, json_integer(next - bin));
		json_array_append_new(list, json_integer(llround(counts[bin])));
		left -= counts[bin];
		next = bin + 1;
	}
	return list;
}

static bool is_same_class(const struct measured *run, const struct timed_call *a,
			  const struct timed_call *b)
{
	const uint8_t *regions = run->scenario->regions.of + CLIENT_FIRST;

	return a->operation == b->operation && regions[a->client] == regions[b->client];
}

/* Returns the total breakdown in each slice, for the successes in the class of `call`. */
static json_t *paths_json(const struct subset *subset, const struct timed_call *call,
			  struct slices *slices)
{
	const struct measured *run = subset->run;
	json_t *list = json_array();

	for (size_t i = 0; i < measured_path_count(run); i++)
		if (is_same_class(run, call, &subset->path_calls[i]) &&
		    path_latency(measured_path(run, i)) <= run->scenario->workload.timeout)
			slices_add_path(slices, measured_path(run, i));
	for (size_t i = 0; i < slices->count; i++) {
		const double *sum = slices->list[i].sum;
		json_t *rows = json_array();

		for (unsigned row = 0; sum[SLICE_OK] > 0 && row < BREAKDOWN_ROWS; row++)
			json_array_append_new(rows, json_integer(llround(sum[SLICE_PATH + row])));
		json_array_append_new(list, rows);
	}
	return list;
}

/* A period other than the whole interval is a single slice, although it may have gaps. */
static void add_call(const struct measured *run, struct period period,
		     const struct timed_call *call, struct slices *slices)
{
	struct slice *slice = slices->list;

	if (period.kind == PERIOD_WHOLE) {
		slices_add_call(slices, call);
		return;
	}
	slice->sum[SLICE_COMPLETED] += call->success && period_has(run, period, call->ended);
	slice->sum[SLICE_OMITTED] += period_omitted(run, period, call);
	if (!period_has_call(run, period, call))
		return;
	slice->sum[SLICE_INVOKED]++;
	slice->sum[SLICE_ABORTED] += call->outcome == HISTORY_FAIL;
	if (call->success)
		slice_add_successes(slice, slice_bin_of((double)(call->ended - call->invoked)), 1);
}

/* Returns the slices of the refusals in the class of `first`, counted as if they were successes. */
static json_t *refusals_json(const struct measured *run, const struct slices *grid,
			     struct period period, const struct timed_call *first)
{
	struct slices slices = slices_new(grid->from, grid->until, grid->width, 0);
	json_t *list = json_array();

	for (const struct timed_call *call = first; call < run->calls + run->end; call++) {
		struct timed_call counted = *call;

		counted.success = true;
		if (call_is_refusal(call, run->scenario->workload.timeout) &&
		    is_same_class(run, first, call))
			add_call(run, period, &counted, &slices);
	}
	for (size_t i = 0; i < slices.count; i++)
		json_array_append_new(list, slice_json(&slices, i));
	slices_free(&slices);
	return list;
}

static json_t *omitted_json(const struct slices *slices)
{
	json_t *list = json_array();
	double owed = 0; /* The remainder of the rounding. */

	for (size_t i = 0; i < slices->count; i++) {
		owed += slices->list[i].sum[SLICE_OMITTED];
		const double whole = fmax(round(owed), 0);

		json_array_append_new(list, json_integer(llround(whole)));
		owed -= whole;
	}
	return list;
}

/* Returns one entry for each combination of region and operation type that occurred. Unless `paths`
 * is NULL, the entries include the breakdown. */
static json_t *classes_json(const struct measured *run, const struct slices *grid,
			    struct period period, const struct subset *paths)
{
	bool seen[UINT8_MAX + 1][OPERATION_READS + 1] = {{false}};
	const struct timed_call *end = run->calls + run->end;
	const uint8_t *regions = run->scenario->regions.of + CLIENT_FIRST;
	json_t *classes = json_array();

	for (const struct timed_call *call = run->calls; call < end; call++) {
		assert(call->operation <= OPERATION_READS);
		if (seen[regions[call->client]][call->operation])
			continue;
		seen[regions[call->client]][call->operation] = true;
		struct slices slices = slices_new(grid->from, grid->until, grid->width, 0);
		json_t *entry = json_object(), *list = json_array();
		struct class_list names;

		class_list_of_call(&names, run->scenario, call);
		for (unsigned i = 0; i < names.count; i++)
			json_object_set_new(entry, dimension_names[names.list[i].dimension],
					    json_string(names.list[i].name));
		for (const struct timed_call *other = call; other < end; other++)
			if (is_same_class(run, call, other))
				add_call(run, period, other, &slices);
		for (size_t i = 0; i < slices.count; i++)
			json_array_append_new(list, slice_json(&slices, i));
		json_object_set_new(entry, "counts", list);
		json_object_set_new(entry, "refusals", refusals_json(run, grid, period, call));
		if (slices_total(&slices, SLICE_OMITTED, 0, slices.count) > 0)
			json_object_set_new(entry, "omitted", omitted_json(&slices));
		if (paths)
			json_object_set_new(entry, "paths", paths_json(paths, call, &slices));
		json_array_append_new(classes, entry);
		slices_free(&slices);
	}
	return classes;
}

/* Appends a slice of a gauge. */
static void add_value(json_t *values, double value, double weight)
{
	json_array_append_new(values, weight > 0 && !isnan(value)
					      ? json_pack("[f, f]", value, weight)
					      : json_array());
}

/* The busiest node is chosen once for each period with or without faults. Choosing it in each slice
 * would overstate the utilization of nodes that share a light load. */
static json_t *utilization_json(const struct measured *run, const struct slices *grid,
				const struct resource_load *nodes)
{
	json_t *values = json_array();

	for (size_t first = 0, end = 0; first < grid->count;) {
		bool faulty = under_fault(run, slices_time(grid, first));
		uint64_t busy[PROCESSES_MAX] = {0};
		unsigned busiest = 0;

		for (; end < grid->count && under_fault(run, slices_time(grid, end)) == faulty;
		     end++)
			for (unsigned id = 0; id < run->world->process_count; id++) {
				busy[id] += nodes[id].busy[end];
				busiest = busy[id] > busy[busiest] ? id : busiest;
			}
		for (; first < end; first++)
			add_value(values, (double)nodes[busiest].busy[first] / 1e9,
				  nodes[busiest].busy[first] > 0);
	}
	return json_pack("{s:s, s:o}", "statistic", "busy", "values", values);
}

/* Appends one slice to the gauge of each protocol metric. A last value stays until the next. */
static void add_protocol_slice(const struct world *world, size_t slice, json_t *gauges)
{
	struct protocol_metrics samples;
	char column[METRIC_COLUMN_SIZE];

	protocol_metrics_collect_in(world, (int)slice, &samples);
	for (unsigned i = 0; i < samples.columns.count; i++) {
		enum metric_statistic statistic = samples.statistics[i];
		double count = samples.counts[i], value = samples.values[i];

		metric_column_text(&samples.columns.list[i], column);
		if (!slice)
			json_object_set_new(gauges, column,
					    json_pack("{s:s, s:[]}", "statistic",
						      estimator_of_statistic(statistic)->name,
						      "values"));
		json_t *values = json_object_get(json_object_get(gauges, column), "values");

		if (statistic == METRIC_LAST && slice && count <= 0)
			json_array_append(values, json_array_get(values, slice - 1));
		else
			add_value(values, statistic == METRIC_MEAN ? value * count : value,
				  statistic <= METRIC_MEAN ? count : 1);
	}
}

json_t *run_slices_json(const struct measured *run)
{
	const struct load_series *load = run->world->setup->load;
	const struct workload_setup *workload = &run->scenario->workload;
	struct slices grid = slices_new(run->from, run->until, load->width, 0);
	struct subset *paths = subset_new(run);

	assert(grid.count <= LOAD_BUCKETS);
	json_t *gauges = json_pack("{s:o, s:o}", "utilization",
				   utilization_json(run, &grid, load->cpu), "disk_utilization",
				   utilization_json(run, &grid, load->disk));

	for (size_t i = 0; i < grid.count; i++)
		add_protocol_slice(run->world, i, gauges);
	doubt_series_add(run, &grid, gauges);
	json_t *root = json_pack("{s:I, s:b, s:o, s:o}", "width", (json_int_t)grid.width,
				 "may_block", clients_may_block(workload), "classes",
				 classes_json(run, &grid, whole_interval, paths), "gauges", gauges);

	subset_free(paths);
	slices_free(&grid);
	return root;
}

json_t *run_totals_json(const struct measured *run)
{
	const struct slices whole = {.from = run->from,
				     .until = run->until,
				     .width = greater(run->until - run->from, 1)};

	return json_pack("{s:I, s:I, s:I, s:{s:I, s:o}}", "from", (json_int_t)run->from, "until",
			 (json_int_t)run->until, "deadline",
			 (json_int_t)run->scenario->workload.timeout, "slices", "width",
			 (json_int_t)whole.width, "classes",
			 classes_json(run, &whole, whole_interval, NULL));
}

/* Returns the exact values of a period by region, and then by type. The key "*" means any. */
static json_t *subsets_json(struct subset *subset, struct period period)
{
	struct selection selections[CLASSES_MAX];
	struct class_list classes;
	json_t *regions = json_object();

	subset_set_period(subset, period);
	class_list_of_scenario(&classes, subset->run->scenario, selections);
	assert(classes.count < CLASSES_MAX);
	selections[classes.count] = (struct selection){-1, -1};
	classes.list[classes.count++] = (struct operation_class){.name = "*"};
	for (unsigned r = 0; r < classes.count; r++) {
		if (selections[r].operation >= 0)
			continue;
		json_t *types = json_object();

		for (unsigned t = 0; t < classes.count; t++) {
			if (selections[t].region >= 0)
				continue;
			subset_select(subset, (struct selection){selections[r].region,
								 selections[t].operation});
			json_object_set_new(types, classes.list[t].name, subset_json(subset));
		}
		json_object_set_new(regions, classes.list[r].name, types);
	}
	return regions;
}

/* `subset` is NULL if the period has no exact values. */
static void add_period(const struct measured *run, struct subset *subset, struct period period,
		       json_t *periods)
{
	const nanoseconds duration = period_duration(run, period);
	const struct slices grid = {.until = duration, .width = duration};
	char key[PERIOD_KEY_SIZE];

	json_object_set_new(
		periods, period_key(period, key),
		json_pack("{s:I, s:o, s:o*}", "width", (json_int_t)duration, "classes",
			  duration ? classes_json(run, &grid, period, NULL) : json_array(),
			  "subsets",
			  !subset    ? NULL
			  : duration ? subsets_json(subset, period)
				     : json_object()));
}

void run_subsets_add(const struct measured *run, const struct period_list *periods, json_t *slices)
{
	json_t *stored = json_object();

	json_object_set_new(slices, "periods", stored);
	if (!periods) {
		add_period(run, NULL, (struct period){.kind = PERIOD_DURING}, stored);
		return;
	}
	struct subset *subset = subset_new(run);

	for (enum period_kind kind = PERIOD_BEFORE; kind < PERIOD_TIMES; kind++)
		add_period(run, subset, (struct period){.kind = kind}, stored);
	for (unsigned i = 0; i < periods->count; i++)
		add_period(run, subset, periods->list[i], stored);
	json_object_set_new(slices, "subsets", subsets_json(subset, whole_interval));
	subset_free(subset);
}
