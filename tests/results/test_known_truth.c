/*
 * Plots that are not against time, and their intervals, against closed forms.
 *
 * One server has exponential service times with the mean S. With Poisson arrivals at the rate
 * 0.5/S, it is an M/M/1 queue, whose latency is exponential with the mean 2S. With four closed-loop
 * clients that think for 4S, a request finds k others with the weight 3!/(3-k)!/4^k, and takes k +
 * 1 services.
 */
#include <math.h>
#include <stdlib.h>

#include "sim/results/sweep/sweep_figure.h"
#include "sim/results/sweep/sweep_views.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define SWEEP       "$ORDEAL sweep q.yaml --no-plots --jobs 1 --dir s "
#define CLOSED_MEAN (4 / 2.21875)

/* The probability that a latency exceeds `x` service times. */
static double queue_tail(bool closed, double x)
{
	static const double weights[] = {1, 0.75, 0.375, 0.09375};
	double tail = 0, erlang = 0;

	for (int k = 0; k < 4; k++) {
		erlang += exp(-x) * pow(x, k) / tgamma(k + 1);
		tail += weights[k] / 2.21875 * erlang;
	}
	return closed ? tail : exp(-x / 2);
}

static double queue_quantile(bool closed, double quantile)
{
	double x = 0;

	for (int bit = 5; bit > -20; bit--)
		if (queue_tail(closed, x + ldexp(1, bit)) > 1 - quantile)
			x += ldexp(1, bit);
	return x;
}

/* A plotted mean needs 50 operations. If fewer are `expected`, only the M/M/1 trials with a high
 * load are plotted. Returns the service times that this adds to their mean in the steady state. A
 * trial starts from the usual load, so its mean lies between the usual and the higher one. */
static double selection_bias(double expected)
{
	double weight = 1, weights = 0, operations = 0;

	if (expected < 30 || expected > 200) /* No trial is plotted, or all are. */
		return 0;
	for (int count = 50; count < 400; count++) { /* The tail of the Poisson distribution. */
		weights += weight;
		operations += weight * count;
		weight *= expected / (count + 1);
	}
	return 1 / (1 - 0.5 * operations / weights / expected) - 2;
}

/* Writes a scenario that measures for 2 s. Returns S in nanoseconds. */
static double write_queue(bool closed, int rate)
{
	const int service_us = 500000 / rate;
	char text[600], arrival[80];

	snprintf(arrival, sizeof(arrival),
		 closed ? "think: exponential(mean=%dus)" : "arrival: poisson, rate: %d/s",
		 closed ? 4 * service_us : rate);
	snprintf(text, sizeof(text),
		 "scenario: 1\nname: q\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		 "network: {default: {latency: 1ns}}\nprocess: {service: exponential(mean=%dus)}\n"
		 "workload: {clients: 4, keys: 100, mix: {get: 100%%}, patience: 0s, "
		 "starts: 0s, timeout: %dus, %s}\n"
		 "run: {warmup: %dus, duration: %dus, seeds: 1, safety_only: true}\n"
		 "expect: [safe]\n",
		 service_us, 100 * service_us, arrival, 40 * service_us, 40 * service_us + 2000000);
	shell_file("q.yaml", text);
	return 1e3 * service_us;
}

/* ---- Repeated trials ---- */

/* Writes trials.csv, whose first parameter numbers up to 200 groups of `seeds` seeds. With two
 * `sides`, independent runs of the same system alternate as the second parameter. */
static void split_into_trials(int seeds, int sides)
{
	char command[400];

	snprintf(command, sizeof(command),
		 "awk -F, -v OFS=, -v n=%d -v k=%d 'NR == 1 { $1 = \"trial,side\"; print; next }"
		 "{ $2 = int((NR - 2) / k); $1 = int($2 / n) OFS NR %% k } $2 < 200 * n' "
		 "s/sweep.csv >trials.csv",
		 seeds, sides);
	EQUAL(shell(command), 0);
}

struct trials {
	double values, sum, squares, intervals, covered;
};

static void add_trial(struct trials *trials, struct statistic estimate, double truth)
{
	if (isnan(estimate.value))
		return;
	trials->values++;
	trials->sum += estimate.value - truth;
	trials->squares += pow(estimate.value - truth, 2);
	trials->intervals += !isnan(estimate.low);
	trials->covered += estimate.low <= truth && truth <= estimate.high;
}

/* Returns the probability that at most this many intervals cover, if each does in 90% of trials. */
static double coverage_p_value(struct trials trials)
{
	const double n = trials.intervals;
	double sum = 0;

	for (int k = 0; k <= (int)trials.covered; k++)
		sum += exp(lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1) + k * log(0.9) +
			   (n - k) * log(0.1));
	return sum;
}

/* A sample of fewer than 200 trials may miss 90% by its own sampling error. A test has about a
 * hundred such samples, so the level of significance is low. */
static void check_trials(const char *name, struct trials trials, double tolerance)
{
	const double error = sqrt(trials.squares -
				  (trials.values < 6 ? 0 : pow(trials.sum, 2) / trials.values));

	printf("\n  %s: mean error %.2f of the tolerance in %g values; %g of %g intervals cover",
	       name, trials.sum / fmax(trials.values, 1) / fmax(tolerance, 1e-9), trials.values,
	       trials.covered, trials.intervals);
	CU_ASSERT(fabs(trials.sum) <= tolerance * trials.values + 3 * error);
	if (trials.intervals >= 200)
		CU_ASSERT(trials.covered >= 0.9 * trials.intervals);
	CU_ASSERT(coverage_p_value(trials) >= 0.001);
}

/* Checks the points of a plot of trials.csv. Returns the number that have a value. */
static double check_plot(const char *text, double truth, double tolerance)
{
	static struct plot_spec spec;
	struct trials trials = {0};
	char error[SWEEP_PLOT_ERROR_MAX], path[2000];

	snprintf(path, sizeof(path), "%s/trials.csv", getenv("T"));
	const struct sweep_data *shape = sweep_views_shape(path, error);

	CU_ASSERT_FATAL(shape && plot_spec_parse(text, shape->parameters, shape->parameter_count,
						 &shape->protocol_metrics, &spec, error));
	const struct sweep_data *data = sweep_views_get(path, spec.metrics, &spec.splits, error);
	struct sweep_figure figure = {.spec = &spec, .data = data};

	CU_ASSERT_PTR_NOT_NULL_FATAL(data);
	const size_t paired = spec.form == PLOT_FORM_DIFFERENCE;

	for (size_t i = 0; i + paired < data->point_count; i += 1 + paired)
		add_trial(&trials,
			  sweep_figure_statistic(&figure, &data->points[i],
						 paired ? &data->points[i + 1] : NULL, 0),
			  truth);
	check_trials(text, trials, tolerance);
	return trials.values;
}

static void run_seeds(int count, const char *settings)
{
	char command[400];

	snprintf(command, sizeof(command), SWEEP "--vary cluster.nodes=1 --seeds %u..%u %s",
		 samples_seed(1), samples_seed((unsigned)count), settings);
	EQUAL(shell(command), 0);
}

static const int seed_counts[] = {1, 6, 20, 50};

static void check_queue(bool closed, int rate, int runs)
{
	const double service = write_queue(closed, rate),
		     mean = service * (closed ? CLOSED_MEAN : 2);
	const double throughput = closed ? 4e9 / (4 * service + mean) : rate;
	const double p50 = service * queue_quantile(closed, 0.5),
		     p99 = service * queue_quantile(closed, 0.99);

	run_seeds(runs, "");
	for (size_t i = 0; i < 4 && seed_counts[i] <= runs / 2; i++) {
		const double operations = 2 * throughput * seed_counts[i];
		const double bias = closed ? 0 : service * selection_bias(operations);

		printf("\n  %s loop, %d/s, %d seeds", closed ? "closed" : "open", rate,
		       seed_counts[i]);
		split_into_trials(seed_counts[i], 1);
		CU_ASSERT(check_plot("throughput vs trial", throughput, 0.05 * throughput) > 0);
		check_plot("latency_mean vs trial", mean + bias / 2, 0.05 * mean + bias / 2);
		check_plot("latency_p50 vs trial", p50, 0.05 * p50);
		CU_ASSERT(check_plot("latency_p99 vs trial", p99, 0.15 * p99) > 0
				  ? operations > 150
				  : operations < 700);
		split_into_trials(seed_counts[i], 2);
		check_plot("diff latency_p99 vs trial by side", 0, 0.05 * p99);
		check_plot("diff throughput vs trial by side", 0, 0.01 * throughput);
	}
}

static void estimates_match_a_queue(void)
{
	shell_begin();
	for (int rate = (int)by_level(20, 2, 2); rate <= (int)by_level(20, 200, 2000); rate *= 10)
		for (int closed = 0; closed < 2; closed++)
			check_queue(
				closed, rate,
				rate < 200 ? (int)samples_count(120, 300, 10000)
					   : (int)samples_count(12, 12, rate < 2000 ? 4000 : 1200));
	shell_end();
}

/* The server is down for a quarter of the measured time. Poisson arrivals see that average. The
 * timeout is negligible, because the last lost operation extends the outage to its deadline. */
static void an_outage_has_its_known_length(void)
{
	shell_begin();
	for (int rate = (int)by_level(20, 2, 2); rate <= (int)by_level(20, 20, 200); rate *= 10) {
		write_queue(false, rate);
		run_seeds(
			(int)samples_count(120, 300, 4000),
			"--set disk.sync=0s "
			"--set process=null --set workload.timeout=1us --set 'run={warmup: 1s, "
			"duration: 3s}' --set 'faults=[{at: 1500ms, power_cut: n1, for: 500ms}]'");
		for (size_t i = 0; i < 4; i++) {
			split_into_trials(seed_counts[i], 1);
			CU_ASSERT(check_plot("availability vs trial", 0.75, 0.0375) > 0);
			check_plot("throughput vs trial", 0.75 * rate, 0.0375 * rate);
			if (rate == 2) /* Many seeds have no arrival in it. */
				continue;
			check_plot("outage vs trial stat=mean", 5e8, 2.5e7);
		}
	}
	shell_end();
}

/* Failover and blocked times are skewed like these exponential values. */
static void intervals_cover_skewed_values(void)
{
	struct pcg32 random = pcg32_seeded(1, 1);

	for (size_t i = 1; i < 4; i++) {
		const size_t count = (size_t)seed_counts[i];
		struct trials means = {0}, medians = {0};
		double previous = log(2), agreed = 0;

		for (int trial = 0; trial < 4000; trial++) {
			struct bounded values[50];

			for (size_t n = 0; n < count; n++)
				values[n].least = values[n].most = -log(
					(pcg32_below(&random, 1000000) + 0.5) / 1e6);
			const struct statistic median = statistic_of(values, count,
								     STATISTIC_MEDIAN);

			add_trial(&means, statistic_of(values, count, STATISTIC_MEAN), 1);
			add_trial(&medians, median, log(2));
			agreed += statistic_agrees(&median, previous); /* As a baseline does. */
			previous = median.value;
		}
		check_trials("mean", means, 0.01);
		check_trials("median", medians, 0.15);
		CU_ASSERT(agreed >= 3600);
	}
}

/* ---- Each kind of plot ---- */

/* Returns a column, from 1, of a block's first row that meets an awk condition. */
static double plotted(const char *file, const char *block, const char *condition, int column)
{
	char command[300];

	snprintf(command, sizeof(command),
		 "awk '$0 == \"# %s\" { on = 1 } on && !/^#/ && %s { print $%d; exit }' %s", block,
		 condition, column, file);
	EQUAL(shell(command), 0);
	CU_ASSERT(*shell_out());
	return strtod(shell_out(), NULL);
}

/* A seed has 40 operations, so the median of its p99 would be too low. */
static void each_plot_shows_the_tail_of_all_seeds(void)
{
	shell_begin();
	const double p99 = write_queue(false, 20) / 1e6 * queue_quantile(false, 0.99);

	EQUAL(shell("PATH= $ORDEAL sweep q.yaml --jobs 1 --dir s --seeds 1..100 --vary "
		    "disk.sync=1ms,2ms --vary cluster.nodes=1 "
		    "--plot 'p99 vs sync name=l' --plot 'bars latency_p99 vs operation by sync "
		    "name=b' "
		    "--plot 'latency_p99 vs throughput name=t' --plot 'cdf latency name=c' "
		    "--plot 'heatmap latency_p99 vs sync by nodes name=h' --plot 'diff latency_p99 "
		    "by sync name=d' "
		    "--plot 'latency_p99 vs sync stat=median name=m'"),
	      0);
	EQUAL(shell("$ORDEAL run q.yaml --seeds 1..100 --no-plots --jobs 1 && cp -r out/q out/old "
		    "&& mv out/q out/new && "
		    "PATH= $ORDEAL report out/old out/new --compare"),
	      0);
	const double values[] = {plotted("s/l.dat", "points-01", "1", 2),
				 plotted("s/b.dat", "points-01", "1", 2),
				 plotted("s/t.dat", "points-01", "1", 2),
				 plotted("s/h.dat", "cells", "1", 3),
				 plotted("s/c.dat", "line-01", "$2 >= 99", 1),
				 plotted("out/compare/tail.dat", "tail-A", "$2 <= 0.01", 1)};

	for (size_t i = 0; i < sizeof(values) / sizeof(values[0]); i++)
		CU_ASSERT_DOUBLE_EQUAL(values[i], p99, 0.15 * p99);
	CU_ASSERT_DOUBLE_EQUAL(plotted("s/d.dat", "points-01", "1", 2), 0, 0);
	CONTAINS(shell_text("s/m.txt"), "biased");
	EQUAL(shell(SWEEP "--vary disk.sync=1ms,2ms && PATH= $ORDEAL report s --plot 'latency_p99 "
			  "vs sync name=l'"),
	      0);
	CONTAINS(shell_text("s/l.gp"), "too few samples");
	CONTAINS(shell_text("s/l.txt"), "add seeds");
	shell_end();
}

static void retries_without_a_fault_give_a_warning(void)
{
	shell_begin();
	write_queue(true, 20);
	EQUAL(shell("PATH= $ORDEAL run q.yaml --set workload.patience=50ms --set 'plots=[cdf]'"),
	      0);
	CONTAINS(shell_out(), "clients retried");
	CONTAINS(shell_text("out/latest/cdf.txt"), "workload.patience");
	EQUAL(shell("PATH= $ORDEAL sweep q.yaml --vary workload.patience=0s,50ms --dir s --plot "
		    "'throughput vs patience name=p'"),
	      0);
	CONTAINS(shell_out(), "clients retried");
	CONTAINS(shell_text("s/p.txt"), "clients retried");
	EQUAL(shell("$ORDEAL run q.yaml --no-plots --set workload.patience=50ms --set process=null "
		    "--set 'faults=[{at: 2s, pause: n1, for: 900ms}]'"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "clients retried"));
	shell_end();
}

/* Each seed has one constant latency: 2 ms with the probability 0.6, or else 4 ms. */
static void intervals_cover_tied_latencies(void)
{
	shell_begin();
	shell_file("q.yaml",
		   "scenario: 1\nname: q\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "workload: {clients: 1, mix: {get: 100%}, arrival: constant, rate: 100/s}\n"
		   "run: {duration: 1s}\n");
	shell_file("mix.py", "import random\nrandom.seed(1)\nhead, *rows = open('s/sweep.csv')\n"
			     "open('s/sweep.csv', 'w').writelines(\n"
			     "    [head] + random.choices(rows, [6, 4], k=1200))\n");
	EQUAL(shell(SWEEP "--vary network.default.latency=1ms,2ms --seeds 1 && python3 mix.py"), 0);
	split_into_trials(6, 1);
	CU_ASSERT(check_plot("latency_p50 vs trial", 2e6, 1e6) == 200);
	shell_end();
}

static void python_reads_a_long_series(void)
{
	shell_begin();
	shell_file("read.py", "import csv, json\n"
			      "short, long = csv.DictReader(open('s/sweep.csv'))\n"
			      "assert json.loads(short['series']) and not short['series_part_1']\n"
			      "assert json.loads(long['series']) and long['series_part_2']\n");
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "cluster: {protocol: single, nodes: 1, app: kv}\n"
			     "network: {default: {latency: 'uniform(0ms, 5ms)'}}\n"
			     "workload: {clients: 20, rate: 1/s, arrival: poisson, keys: 100}\n"
			     "run: {duration: 10s, seeds: 1}\n");
	EQUAL(shell("PATH= $ORDEAL sweep s.yaml --vary workload.rate=10/s,3000/s --dir s "
		    "--plot 'throughput vs time by operation window=10ms' && python3 read.py"),
	      0);
	EQUAL(shell("PATH= $ORDEAL report s --plot 'utilization vs rate'"), 0);
	EQUAL(shell("sed -i s/series_part_1/other/ s/sweep.csv && "
		    "PATH= $ORDEAL report s --plot 'utilization vs rate'"),
	      2);
	shell_end();
}

CU_TestInfo known_truth_tests[] = {
	{"Python and Ordeal read a long series", python_reads_a_long_series},
	{"estimates and intervals match a queue", estimates_match_a_queue},
	{"an outage has its known length", an_outage_has_its_known_length},
	{"intervals cover skewed values", intervals_cover_skewed_values},
	{"intervals cover tied latencies", intervals_cover_tied_latencies},
	{"each plot shows the tail of all seeds", each_plot_shows_the_tail_of_all_seeds},
	{"retries without a fault give a warning", retries_without_a_fault_give_a_warning},
	CU_TEST_INFO_NULL,
};
