/* Plots against time, compared with values that follow from their scenarios. */
#include "tests/tests.h"

#include <math.h>

#include "tests/cli/shell.h"
#include "tests/results/fixture.h"

#define SWEEP  "PATH= $ORDEAL sweep s.yaml --jobs 1 --dir . --vary disk.sync=1ms "
#define REPORT "PATH= $ORDEAL report . "
#define SINGLE "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"

/* Returns the mean of a line over a period, in the units of its axes; NAN if it has no value. */
static double mean_of(const char *plot, unsigned curve, double from, double to)
{
	char name[40], *at;
	double sum = 0, time = 0, before = INFINITY;

	snprintf(name, sizeof(name), "%s.dat", plot);
	const char *text = shell_text(name);

	snprintf(name, sizeof(name), "# line-%02u\n", curve);
	CONTAINS(text, name);
	for (at = (char *)strstr(text, name); at && *at != 'N'; at = strchr(at, '\n') + 1) {
		if (*at == '#' || *at == '\n') {
			before = INFINITY;
			continue;
		}
		double x = strtod(at, &at), length = fmax(fmin(x, to) - fmax(before, from), 0);

		sum += length * strtod(at, NULL);
		time += length;
		before = x;
	}
	return time > 0 ? sum / time : NAN;
}

/* Returns a column, from 1, of the first row of a block of p.dat. */
static double first_of(const char *block, unsigned column)
{
	char line[200];

	snprintf(line, sizeof(line), "grep -A2 -x '# %s' p.dat | tail -1 | cut -d' ' -f%u", block,
		 column);
	EQUAL(shell(line), 0);
	return strtod(shell_out(), NULL);
}

/* Returns the least ("head") or greatest ("tail") value in a column of the first line of p.dat. */
static double extreme_of(unsigned column, const char *end)
{
	char line[200];

	snprintf(line, sizeof(line),
		 "sed -n '/^# line-01/,/^NaN/p' p.dat | grep -v '^#' | "
		 "cut -d' ' -f%u | grep '^[0-9]' | sort -g | %s -1",
		 column, end);
	EQUAL(shell(line), 0);
	return strtod(shell_out(), NULL);
}

static void plot(const char *spec)
{
	char line[200];

	snprintf(line, sizeof(line), REPORT "--plot '%s name=p'", spec);
	EQUAL(shell(line), 0);
}

static void compare_with_truth(const char *script, const char *part)
{
	char line[200];

	shell_begin();
	snprintf(line, sizeof(line), "python3 -B $HERE/tests/results/%s $ORDEAL %s %d >log", script,
		 part, (int)by_level(0, 1, 2));
	EQUAL(shell(line), 0);
	shell_end();
}

static void queues_match(void)
{
	compare_with_truth("series_truth.py", "queue");
}

static void outages_match(void)
{
	compare_with_truth("series_truth.py", "outage");
}

static void spikes_match_the_histories(void)
{
	compare_with_truth("changes_truth.py", "faults");
}

static void rates_match_the_histories(void)
{
	compare_with_truth("changes_truth.py", "rates");
}

static void every_fault_is_identified(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE
		   "run: {duration: 4s}\nworkload: {arrival: poisson, rate: 20/s}\n"
		   "nemesis: [{target: n1, every: 'uniform(1s, 2s)', for: 5ms, choose: "
		   "{slow_disk: 1}}]\n"
		   "faults:\n- {at: 'uniform(3s, 3100ms)', pause: n1, for: 9ms, label: 40 ms}\n");
	EQUAL(shell("for i in 0 1 2 3 4; do echo \"- {at: 1.${i}s, pause: n1, for: 9ms, label: the "
		    "long name of fault $i}\"; done >>s.yaml; " SWEEP
		    "--seeds 1..2 --width column --plot 'throughput vs time name=p'"),
	      0);
	for (int i = 0; i < 5; i++) {
		char text[80];

		snprintf(text, sizeof(text), "\"%d: pause\"", i + 1);
		CONTAINS(shell_text("p.dat"), text);
		snprintf(text, sizeof(text), "  %d: the long name of fault %d, starting at %g s\n",
			 i + 1, i, 1 + i / 10.0);
		CONTAINS(shell_text("p.txt"), text);
	}
	CONTAINS(shell_text("p.dat"), "\"40 ms\"");
	CONTAINS(shell_text("p.txt"), "  6: 40 ms, starting at 3.0");
	CONTAINS(shell_text("p.txt"), "random faults without a line: slow_disk");
	shell_end();
}

static void a_label_stays_text(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE
		   "run: {duration: 1s, seeds: 1}\nplots: [latency]\nfaults:\n"
		   "- {at: 100ms, pause: n1, for: 9ms, label: '`touch x` <b>, \"a_b\" @c %s'}\n");
	EQUAL(shell("$ORDEAL run s.yaml && $ORDEAL sweep out/latest/scenario.yaml --jobs 1 --dir d "
		    "--vary disk.sync=1ms --plot 'throughput vs time name=p'"),
	      0);
	CONTAINS(shell_text("out/latest/latency.svg"), "`touch x` &lt;b>, \"a_b\" @c %s");
	CONTAINS(shell_text("d/p.svg"), "`touch x` &lt;b>, \"a_b\" @c %s");
	EQUAL(shell("$ORDEAL lint s.yaml --set faults.1.label=$(printf %080d 0)"), 2);
	CONTAINS(shell_err(), "too long");
	shell_end();
}

static void lost_operations_count_once(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE
		   "run: {duration: 4s, warmup: 0s}\nfaults: [{at: 1s, power_cut: n1, for: 1s}]\n"
		   "workload: {arrival: poisson, rate: 10/s, timeout: 2s, patience: 0s}\n");
	EQUAL(shell(SWEEP "--seeds 1..6 --plot 'availability vs time name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 1.1, 1.9), 0, 1e-6);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 2.1, 4), 100, 1e-6);
	plot("aborts vs sync");
	CU_ASSERT_DOUBLE_EQUAL(first_of("points-01", 2), 0, 1e-6);
	shell_end();
}

/* Each run is down for a quarter of the time, and its blocked clients invoke almost nothing. */
static void blocked_runs_keep_their_weight(void)
{
	shell_begin();
	shell_file("s.yaml",
		   SINGLE "run: {duration: 4s, warmup: 0s}\n"
			  "faults: [{at: 'uniform(200ms, 2500ms)', power_cut: n1, for: 900ms}]\n"
			  "workload: {clients: 2, think: 20ms, timeout: 1s, patience: 0s}\n");
	EQUAL(shell(SWEEP "--seeds 1..8 --plot 'availability vs time name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 0, 4), 75, 2);
	shell_end();
}

/* A slow message blocks the only client for several slices. */
static void a_long_tail_is_no_outage(void)
{
	shell_begin();
	shell_file(
		"s.yaml", SINGLE
		"run: {duration: 11s, warmup: 1s, seeds: 1}\n"
		"network: {default: {latency: 'lognormal(p50=1ms, p99=100ms)'}}\n"
		"workload: {clients: 1, think: 0s, mix: {get: 100%}, patience: 0s, timeout: 9s}\n");
	EQUAL(shell(SWEEP "--plot 'latency_mean vs time window=10s name=p'"), 0);
	double ms = strtod(fixture_field("sweep.csv", 1, "latency_mean_ns"), NULL) / 1e6;

	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 1, 11), ms, ms / 50);
	CU_ASSERT(isnan(first_of("outages-01", 1)));
	shell_end();
}

/* The pause is shorter than a slice, and delays about 2% of the later operations. */
static void a_burst_stays_short(void)
{
	shell_begin();
	shell_file(
		"s.yaml", SINGLE
		"run: {duration: 20s, warmup: 0s, seeds: 1}\nnetwork: {default: {latency: 1ms}}\n"
		"faults: [{at: 10010ms, pause: n1, for: 180ms}]\n"
		"workload: {arrival: constant, rate: 100/s, mix: {get: 100%}, patience: 0s}\n");
	EQUAL(shell(SWEEP "--plot 'latency_p99 vs time name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 0, 10), 2, 0.1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 10, 10.2), 180, 10);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 10.2, 20), 2, 0.1);
	CONTAINS(shell_text("p.dat"), "\"lower bound\"");
	CONTAINS(shell_text("p.txt"), "a slow window with fewer than 300 operations");
	shell_end();
}

static void period_labels_say_which_operations_count(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE
		   "run: {duration: 1s, warmup: 0s}\nfaults: [{at: 500ms, pause: n1, for: 200ms}]\n"
		   "workload: {arrival: poisson, rate: 100/s}\n");
	EQUAL(shell(SWEEP "--seeds 1..6 --plot 'bars latency_p50 vs period name=p' "
			  "--plot 'bars throughput vs period name=t' --plot "
			  "'period.before.latency_p50 vs sync name=m'"),
	      0);
	CONTAINS(shell_text("p.dat"), "\"before faults\"");
	CONTAINS(shell_text("m.txt"), "before faults");
	CONTAINS(shell_text("t.dat"), "\"before faults\"");
	CONTAINS(shell_text("p.txt"), "nearby ranks");
	CU_ASSERT_PTR_NULL(strstr(shell_text("t.txt"), "nearby ranks"));
	shell_end();
}

/* The fault triples the latency of 100 operations, and a p99 needs 300. */
static void a_sparse_fault_keeps_its_length(void)
{
	shell_begin();
	shell_file(
		"s.yaml", SINGLE
		"run: {duration: 10s, warmup: 0s, seeds: 1}\nnetwork: {default: {latency: 1us}}\n"
		"process: {service: 1ms}\nfaults: [{at: 2s, slow_cpu: n1, times: 3x, for: 1s}]\n"
		"workload: {arrival: constant, rate: 100/s, mix: {get: 100%}}\n");
	EQUAL(shell(SWEEP "--plot 'latency_p99 vs time name=p'"), 0);
	CU_ASSERT(isnan(mean_of("p", 1, 0, 1.9)));
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 2, 3), 3, 0.1);
	EQUAL(shell(SWEEP "--set faults.1.at=4s --plot 'latency_p99 vs time name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 0, 3.9), 1, 0.1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 4, 5), 3, 0.1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 5, 10), 1, 0.1);
	shell_end();
}

/* Reads do not use the slow disk. The queue has random bursts, and its p99 is 50 ms x ln(100). */
static void a_harmless_fault_keeps_the_tail(void)
{
	shell_begin();
	shell_file(
		"s.yaml", SINGLE
		"run: {duration: 22s, warmup: 2s, safety_only: true}\n"
		"network: {default: {latency: 1us}}\nprocess: {service: exponential(mean=25ms)}\n"
		"faults: [{at: 8s, slow_disk: n1, times: 2x, for: 4s}]\n"
		"workload: {arrival: poisson, rate: 20/s, mix: {get: 100%}, patience: 0s,\n"
		"  timeout: 2500ms}\n");
	EQUAL(shell(SWEEP "--seeds 1..6 --plot 'latency_p99 vs time name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 2, 22), 230, 35);
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.txt"), "too few"));
	shell_end();
}

/* The first step has 40 operations. A p95 needs 100, and a window of the throughput wants 50. */
static void a_light_load_has_its_own_window(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE "run: {duration: 4s, warmup: 0s, seeds: 1}\nplots: [ribbon]\n"
				    "network: {default: {latency: 1ms}}\n"
				    "workload: {arrival: constant, mix: {get: 100%},\n"
				    "  rate: [{at: 0s, rate: 20/s}, {at: 2s, rate: 200/s}]}\n");
	EQUAL(shell(SWEEP "--plot 'latency_p95 vs time name=p'"), 0);
	CU_ASSERT(isnan(mean_of("p", 1, 0, 1.9)));
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 2, 4), 2, 0.1);
	plot("throughput vs time");
	CONTAINS(shell_text("p.txt"), " to 2000 ms\n");
	EQUAL(shell("PATH= $ORDEAL run s.yaml >log && grep p95: out/latest/ribbon.txt"), 0);
	CONTAINS(shell_out(), "too few samples for 2000 ms");
	shell_end();
}

/* No read is faster than 20 ms. Each seed completes its backlog in a different window. */
static void scattered_pauses_stay_readable(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE
		   "run: {duration: 5s, warmup: 1s}\n"
		   "network: {default: {latency: 10ms}}\n"
		   "faults: [{at: 'uniform(3s, 4s)', pause: n1, for: 300ms}]\n"
		   "workload: {arrival: poisson, rate: 50/s, mix: {get: 100%}, patience: 0s}\n");
	EQUAL(shell(SWEEP "--seeds 1..6 --plot 'latency_mean vs time name=p'"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.txt"), "too few"));
	CU_ASSERT_DOUBLE_EQUAL(extreme_of(3, "head"), 20, 0.6);
	plot("throughput vs time window=50ms");
	EQUAL(shell("sed -n 's/^y_most = //p' p.gp"), 0);
	const double top = strtod(shell_out(), NULL), peak = extreme_of(2, "tail");

	CU_ASSERT(peak < top && top < 2.2 * peak);
	CU_ASSERT(extreme_of(4, "tail") > top);
	shell_end();
}

static void windows_can_be_set(void)
{
	shell_begin();
	shell_file("s.yaml", SINGLE "run: {duration: 3s, warmup: 0s, seeds: 1}\nworkload: "
				    "{arrival: constant, rate: 50/s}\n");
	EQUAL(shell(SWEEP "--plot 'throughput vs time window=30ms name=p'"), 0);
	CONTAINS(shell_text("p.txt"), "windows of 30 ms\n");
	plot("throughput vs time window=290ms");
	CONTAINS(shell_out(), "windows of 300 ms; the window was rounded");
	plot("latency_p99 vs time");
	CONTAINS(shell_out(), "warning: latency_p99 vs time: not plotted; too few samples");
	CONTAINS(shell_text("p.txt"), "a value needs 300");
	CONTAINS(shell_text("p.gp"), "sentence = 'too few samples");
	EQUAL(shell(REPORT "--plot 'throughput vs time window=5'"), 2);
	EQUAL(shell(REPORT "--plot 'cdf latency window=1s'"), 2);
	EQUAL(shell(REPORT "--window 1s"), 2);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots && PATH= $ORDEAL report out/latest --window "
		    "750ms"),
	      0);
	CONTAINS(shell_text("out/latest/ribbon.txt"), "p50: windows of 750 ms\n  p95: not plotted");
	EQUAL(shell("sed -i 's/counts\"\":\\[\\[/&9,0,0,0,0,0,-9999,/' sweep.csv; " REPORT), 2);
	CONTAINS(shell_err(), "sweep.csv:2: invalid series");
	shell_end();
}

static void classes_have_their_own_curves(void)
{
	shell_begin();
	shell_file("s.yaml",
		   SINGLE "run: {duration: 5s, warmup: 1s, seeds: 1}\nprocess: {service: 100us}\n"
			  "network:\n  regions: {near: [n1, c1], far: [c2, c3, c4]}\n"
			  "  rtt: {near: {near: 10ms, far: 40ms}, far: {far: 1ms}}\n"
			  "workload: {clients: 4, arrival: constant, rate: 200/s, mix: "
			  "{get: 80%, put: 20%}}\n");
	EQUAL(shell(SWEEP "--plot 'throughput vs time by region name=p'"), 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 1, 5), 50, 1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 2, 1, 5), 150, 1);
	shell_file("r.csv", "series,time_s,throughput\noffered,1,200\noffered,5,200\n");
	plot("throughput vs time by region reference=r.csv");
	CONTAINS(shell_text("p.dat"), "\"offered\"");
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.dat"), "\"reference\""));
	plot("cdf latency by region");
	CU_ASSERT_DOUBLE_EQUAL(first_of("line-01", 1), 10.1, 0.2);
	CU_ASSERT_DOUBLE_EQUAL(first_of("line-02", 1), 40.1, 0.5);
	plot("region.near.latency_p50 vs time");
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 1, 5), 10.1, 0.2);
	plot("throughput vs time where operation=put");
	double writes = strtod(fixture_field("sweep.csv", 1, "operation.put.throughput"), NULL);

	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 1, 5), writes, 0.01);
	plot("utilization vs throughput");
	CU_ASSERT_DOUBLE_EQUAL(first_of("points-01", 2), 2, 0.01);
	plot("disk_utilization vs sync");
	CU_ASSERT_DOUBLE_EQUAL(first_of("points-01", 2), writes / 10, 0.3);
	shell_end();
}

static void aborts_are_failed_operations(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nrun: {duration: 2s, safety_only: true, seeds: 1}\n"
		   "cluster: {protocol: twopc, nodes: 3, app: bank, options: {restarts: "
		   "0, timeout: 20ms}}\n"
		   "network: {default: {latency: 'uniform(1ms, 5ms)'}}\n"
		   "workload: {clients: 16, keys: 3, think: 10ms, patience: 0s}\n");
	EQUAL(shell(SWEEP "--plot 'aborts vs sync name=p'"), 0);
	double availability = strtod(fixture_field("sweep.csv", 1, "availability"), NULL);

	CU_ASSERT(availability < 0.9);
	CU_ASSERT_DOUBLE_EQUAL(first_of("points-01", 2), 100 * (1 - availability), 0.01);
	shell_end();
}

static void protocol_metrics_follow_a_fault(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nrun: {duration: 4s, warmup: 510ms, seeds: 1}\n"
			     "cluster: {protocol: dynamo, nodes: 5, app: kv}\n"
			     "workload: {arrival: poisson, rate: 50/s, keys: 20}\n"
			     "faults: [{at: 1s, crash: [n4, n5], for: 1s}, {at: 3s, pause: random, "
			     "for: 1ms}]\n");
	EQUAL(shell(SWEEP "--plot 'hints vs time name=p'"), 0);
	double hints = strtod(fixture_field("sweep.csv", 1, "protocol.hints"), NULL);

	CU_ASSERT(hints > 0);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 0, 4) * 3.49, hints, 0.01);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("p", 1, 0, 0.95), 0, 1e-6);
	CONTAINS(shell_text("p.dat"), "\"hints per second\"");
	CONTAINS(shell_text("p.dat"), "\"crash n4 n5\"");
	CONTAINS(shell_text("p.dat"), "\"pause random\"");
	shell_end();
}

/* Release 1.5.0 wrote this sweep: 20 reads per second that take 2 ms, and an outage at 2..2.5 s. */
static void old_sweeps_plot(void)
{
	shell_begin();
	EQUAL(shell("tar xf $HERE/tests/data/series/sweep-1.5.0.tar.gz && " REPORT), 0);
	CONTAINS(shell_out(), "release 1.5.0 stored no counts");
	CU_ASSERT_DOUBLE_EQUAL(mean_of("throughput", 1, 1, 2), 20, 1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("throughput", 1, 2, 2.5), 0, 1e-6);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("availability", 1, 1, 2), 100, 1e-6);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("availability", 1, 2, 2.5), 0, 1e-6);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("median", 1, 1, 2), 2, 0.1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of("cdf", 1, 3, 99), 75, 2);
	EQUAL(shell(REPORT "--plot 'cdf latency and aborts vs time'"), 2);
	CONTAINS(shell_err(), "repeat `ordeal sweep`");
	shell_end();
}

CU_TestInfo time_series_tests[] = {
	{"lines and bands match a queue's closed form", queues_match},
	{"an outage has its known length", outages_match},
	{"spikes of latency are where the histories have them", spikes_match_the_histories},
	{"steps of the load have the rates of the histories", rates_match_the_histories},
	{"every fault is identified in the plot or its caption", every_fault_is_identified},
	{"a fault's label stays text in runs and sweeps", a_label_stays_text},
	{"lost operations count once", lost_operations_count_once},
	{"runs with blocked clients keep their weight", blocked_runs_keep_their_weight},
	{"a long tail of a healthy run is no outage", a_long_tail_is_no_outage},
	{"a burst of slow operations stays short", a_burst_stays_short},
	{"the labels of periods say which operations count",
	 period_labels_say_which_operations_count},
	{"a fault with few operations keeps its length", a_sparse_fault_keeps_its_length},
	{"a harmless fault does not split a queue's tail", a_harmless_fault_keeps_the_tail},
	{"a light load has its own window in sweeps and runs", a_light_load_has_its_own_window},
	{"scattered pauses leave a whole line and a readable band", scattered_pauses_stay_readable},
	{"the user can set windows, and sparse ones have no value", windows_can_be_set},
	{"regions and operations have their own curves", classes_have_their_own_curves},
	{"aborts are the failed operations", aborts_are_failed_operations},
	{"a protocol's metric follows a labelled fault", protocol_metrics_follow_a_fault},
	{"a sweep of release 1.5.0 plots", old_sweeps_plot},
	CU_TEST_INFO_NULL,
};
