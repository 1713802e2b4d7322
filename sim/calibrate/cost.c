/* The trial `cost`: predicts the speed of a search, and proposes settings for a costly server. */
#include "sim/calibrate/cpu.h"
#include "sim/calibrate/internal.h"
#include "sim/search/frames.h"

static constexpr int TOLERANCE = 2;        /* A setting may be wrong by this factor. */
static constexpr int TIMEOUTS_PER_RUN = 8; /* The length of a short run, including its checks. */
static constexpr int SHORTENING = 5;       /* The factor for which a hint states the gain. */

/* A `value_size` of 0 keeps that of the file. */
static bool measure_costs(struct calibration *state, int64_t value_size, struct cpu_costs *costs)
{
	const nanoseconds booted = state->boot + SECOND;
	const nanoseconds starts = booted + greater(state->outage, 5 * SECOND);

	calibrate_set(calibrate_prepare(state), "workload.starts: " NS ", run.duration: " NS,
		      starts, starts + LIGHT_OPERATIONS * state->interval);
	if (value_size)
		calibrate_set(state->last, "workload.value_size: %" PRId64 "B", value_size);
	struct scenario *scenario = calibrate_read_last(state);
	const bool measured = scenario && cpu_measure_costs(scenario, booted, costs);

	scenario_free(scenario);
	return measured;
}

/* Keeps two digits, because a measurement has no more. */
static nanoseconds rounded(nanoseconds cost)
{
	nanoseconds unit = MILLISECOND / 1000;

	while (cost / unit >= 100)
		unit *= 10;
	return greater(cost / unit, 1) * unit;
}

/* The sampler uses the ratios of the three costs, so they are proposed together. */
static void advise_costs(struct calibration *state, const json_t *server,
			 const struct cpu_costs *costs)
{
	const json_t *stated = json_object_get(server, "cost");

	if (costs->event <= TOLERANCE * json_get_integer(stated, "event") &&
	    costs->boot <= TOLERANCE * json_get_integer(stated, "boot") &&
	    costs->idle <= TOLERANCE * greater(json_get_integer(stated, "idle"), MILLISECOND))
		return;
	calibrate_advise_server(state, "cost.event",
				json_string(SHOWN(rounded(lesser(costs->event, SECOND)))));
	calibrate_advise_server(state, "cost.boot", json_string(SHOWN(rounded(costs->boot))));
	calibrate_advise_server(state, "cost.idle", json_string(SHOWN(rounded(costs->idle))));
}

/* A generous `timeout` is harmless, unless the waits that scale with it are expensive. */
static void advise_shorter_timeout(struct calibration *state, const json_t *server,
				   const struct cpu_costs *costs)
{
	const int64_t stated = json_get_integer(server, "timeout") / SECOND;
	const nanoseconds needed = greater(state->outage * 3 / 2,
					   json_get_integer(server, "shortest_timeout"));
	const int64_t seconds = needed / SECOND + 1;
	const nanoseconds waits = TIMEOUTS_PER_RUN * stated * costs->idle *
				  scenario_nodes(state->scenario);

	if (!state->failover || stated < TOLERANCE * seconds || waits < SECOND)
		return;
	calibrate_advise_server(state, "timeout", json_sprintf("%" PRId64 "s", seconds));
}

static void add_hint(struct calibration *state, json_t *hint)
{
	const char *earlier = json_get_text(state->row, "hint");

	put(state->row, "hint",
	    json_sprintf("%s%s%s", earlier ? earlier : "", earlier ? "; " : "",
			 json_string_value(hint)));
	json_decref(hint);
}

/* Over a third of the runs have large values. If one costs several seconds, they take most of a
 * search's time. The proposed size costs at most one second. */
static void advise_smaller_values(struct calibration *state, const struct cpu_costs *small)
{
	enum {
		KB = 1000,
		TRIED_KB = 100,
		RUN_KB = 32000,
		RUN_OPERATIONS = 300,
		COSTLY_SECONDS = 4
	};
	const int64_t limit_kb = state->value_limit / KB, tried_kb = lesser(limit_kb, TRIED_KB);
	struct cpu_costs large;
	int64_t size_kb = 1;

	if (limit_kb <= size_kb || tree_path_find(state->file, "workload.value_size") ||
	    !measure_costs(state, tried_kb * KB, &large))
		return;
	const nanoseconds per_kb = (large.load - small->load) / LIGHT_OPERATIONS / tried_kb;
	const nanoseconds per_run = per_kb * lesser(RUN_KB, RUN_OPERATIONS * limit_kb);

	if (per_run < COSTLY_SECONDS * SECOND)
		return;
	while (10 * size_kb * RUN_OPERATIONS * per_kb <= SECOND)
		size_kb *= 10;
	put(state->settings, "workload.value_size_max", json_sprintf("%" PRId64 "KB", size_kb));
	add_hint(state,
		 json_sprintf("values of %" PRId64 "KB add about %s of CPU time to a run, so "
			      "test them in a separate search",
			      limit_kb, SHOWN(rounded(per_run))));
}

static void merge(struct node *tree, json_t *settings)
{
	const char *path;
	json_t *value;

	json_object_foreach (settings, path, value) {
		const char *flag = json_is_true(value) ? "true" : "false";

		calibrate_set(tree, "%s: %s", path,
			      json_is_string(value) ? json_string_value(value) : flag);
	}
}

/* Searches the user's file with all proposed settings and exclusions. */
static bool measure_search(struct calibration *state, struct cpu_search *search)
{
	struct complaints complaints = {0};
	struct node *tree = tree_copy(state->file, NULL);

	merge(tree, state->settings);
	for (size_t i = 0; i < json_array_size(state->rows); i++)
		merge(tree, json_object_get(json_array_get(state->rows, i), "exclusion"));
	struct scenario *frame = frame_from_tree(state->scenario->path, tree, &complaints);
	const bool measured = frame && cpu_measure_search(frame, search);

	scenario_free(frame);
	tree_free(tree);
	return measured;
}

static void report(struct calibration *state, const struct cpu_costs *costs,
		   const struct cpu_search *search)
{
	assert(search->runs > 0);
	const nanoseconds boots = costs->boot * search->boots;
	/* The idle cost was measured soon after a boot, when a server may still be busy. */
	const nanoseconds idle_cost = lesser(costs->idle, search->idle_most);
	const nanoseconds idle = idle_cost / 1000 * (search->node_time / MILLISECOND);
	const double total = (double)greater(search->cpu, boots + idle);
	const double booting = (double)boots / total, waiting = (double)idle / total;
	const double rest = (total - (double)(boots + idle)) / total;
	const double rate = (double)(60 * SECOND * search->runs) / (double)search->cpu;
	const bool waits_dominate = search->cpu > search->runs * SECOND && waiting > booting &&
				    waiting > rest;

	put(state->row, "runs_per_cpu_minute", json_real(rate));
	put(state->row, "cpu_fractions",
	    json_pack("{s:f, s:f, s:f}", "boot", booting, "idle", waiting, "load", rest));
	put(state->row, "cost",
	    json_pack("{s:I, s:I, s:I}", "event", (json_int_t)costs->event, "boot",
		      (json_int_t)costs->boot, "idle", (json_int_t)costs->idle));
	calibrate_report(state, waits_dominate ? WARNING : PASSED,
			 "%s %.*f runs per CPU minute: %.0f%% boots, %.0f%% idle nodes, %.0f%% "
			 "requests and faults; a run simulates %s, of which %s follow the heal",
			 search->unfinished ? "at most" : "about", rate < 10, rate, 100 * booting,
			 100 * waiting, 100 * rest,
			 SHOWN(rounded(search->simulated / search->runs)),
			 SHOWN(search->after_heal / search->runs));
	if (waits_dominate)
		add_hint(
			state,
			json_sprintf(
				"timeouts and polling dominate: a recovery takes %s, and each idle "
				"second costs %s per node. In the system's own configuration, "
				"divide the timeouts by %d, or poll %d times less often, for up to "
				"%.1f times as many runs. Then calibrate again",
				SHOWN(state->outage), SHOWN(rounded(idle_cost)), SHORTENING,
				SHORTENING, 1 / (1 - waiting + waiting / SHORTENING)));
}

void calibrate_try_cost(struct calibration *state)
{
	const json_t *server = calibrate_server(state, state->scenario->workload.group);
	struct cpu_costs costs;
	struct cpu_search search;

	if (!state->scenario->traits.out_of_process) {
		calibrate_report(state, SKIPPED, "the system runs inside Ordeal");
		return;
	}
	const bool measured = measure_costs(state, 0, &costs);

	if (measured && server) {
		advise_smaller_values(state, &costs);
		advise_costs(state, server, &costs);
		advise_shorter_timeout(state, server, &costs);
	}
	if (measured && measure_search(state, &search))
		report(state, &costs, &search);
	else
		calibrate_report(state, SKIPPED, "a run could not finish");
}
