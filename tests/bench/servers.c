/* Speed of unmodified servers: single runs, their growth with time, fuzzing and minimization. */
#include "tests/bench/bench.h"

#include <jansson.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"

#define SCENARIO    "scenarios/servers/etcd-chaos.yaml"
#define SHRINK_NAME "servers.minimize.etcd"

enum { SHORT_SECONDS = 30, LONG_SECONDS = 300 };
enum { SHRINK_STEPS_MOST = 10, MYSQL_TO_CEPH_MOST = 15 };

static struct {
	unsigned seconds;
	bool restarts;
} variant;

/* Returns the simulated microseconds. With restarts, one node crashes every five seconds. */
static uint64_t run_etcd(void)
{
	struct complaints complaints = {0};
	struct run_result result;

	named_code_allow(NAMED_CODE_ALL);
	struct scenario *scenario = scenario_read(SCENARIO, &complaints);

	if (!scenario) {
		bench_failed = true;
		return 0;
	}
	scenario->duration = scenario->heal = variant.seconds * INT64_C(1000000000);
	scenario->nemesis_count = variant.restarts;
	scenario->nemeses[0] = (struct nemesis){.every = {.a = INT64_C(5000000000)},
						.between = {0, scenario->heal},
						.lasts = {.a = INT64_C(1000000000)},
						.weight = {[FAULT_POWER_CUT] = 1},
						.target = {1, {{TARGET_RANDOM, 0, 0}}},
						.weather = WEATHER_STEADY};
	external_worker_begin();
	run_scenario(theatre_open(ARENA_BASE), scenario, &(struct run_options){.seed = 1}, &result);
	bench_must_hold(SCENARIO, &result);
	external_worker_end();
	return (uint64_t)result.ended / 1000;
}

/* Returns simulated seconds per CPU second. */
static double speed(unsigned seconds, bool restarts)
{
	variant.seconds = seconds;
	variant.restarts = restarts;
	return bench_rate_with_children(run_etcd) / 1e6;
}

/* The speed of a shared machine varies within seconds, so the growth compares a long run with the
 * mean of the short runs before and after it. */
static void report(const char *name, bool restarts)
{
	constexpr int SHORT_RUNS = 4;
	double short_cost = 0, longer = 0;
	char growth_name[64];

	if (!bench_wanted(name))
		return;
	for (unsigned i = 0; i < SHORT_RUNS; i++) {
		if (i == SHORT_RUNS / 2)
			longer = speed(LONG_SECONDS, restarts);
		short_cost += 1 / speed(SHORT_SECONDS, restarts) / SHORT_RUNS;
	}
	const double growth = 10 / longer / short_cost;

	snprintf(growth_name, sizeof(growth_name), "%s.growth", name);
	bench_report_rate(name, longer, "simulated s/s", restarts ? 0 : BENCH_ETCD_SPEED_MIN);
	bench_report_at_most(growth_name, growth, "x CPU for 10x", BENCH_CPU_GROWTH_MAX);
}

/* ---- Whole commands -------------------------------------------------------------------------- */

struct search {
	const char *name, *arguments;
	double runs_least;   /* Per CPU minute, including the repetitions that check determinism. */
	double seconds_most; /* Simulated time per run, which does not depend on the load. */
};

/* Runs of etcd take about 25 s with the short wait, and 33 s without it. */
static const struct search searches[] = {
	{"servers.fuzz.etcd", "scenarios/servers/etcd.yaml --runs 12", BENCH_ETCD_RUNS_MIN, 29},
	{"servers.fuzz.zookeeper", "scenarios/servers/zookeeper.yaml --seed 2 --runs 3",
	 BENCH_ZOOKEEPER_RUNS_MIN, 25},
};

static const struct search *search;

/* The caller passes the stream to finish_ordeal(). Exits after an error. */
static FILE *start_ordeal(const char *command, const char *arguments)
{
	char line[256];

	snprintf(line, sizeof(line), "exec build/ordeal %s --jobs 1 %s", command, arguments);
	if (prctl(PR_SET_CHILD_SUBREAPER, 1) != 0)
		exit(70);
	FILE *output = popen(line, "r"); /* NOLINT(cert-env33-c): the texts are constants. */

	if (!output)
		exit(70);
	return output;
}

/* Returns whether the command succeeded. Ordeal may kill a worker that has finished its runs. The
 * CPU time of that worker's servers counts only if this process adopts them and waits for them. */
static bool finish_ordeal(FILE *output)
{
	int status = pclose(output);

	while (wait(NULL) > 0)
		;
	return status == 0;
}

/* Returns the number of runs. */
static uint64_t run_search(void)
{
	FILE *output = start_ordeal("fuzz --json --found build/bench-found", search->arguments);
	json_t *summary = json_loadf(output, 0, NULL);
	double runs = json_number_value(json_object_get(summary, "runs"));
	double seconds = json_number_value(json_object_get(summary, "simulated")) / 1e9;

	json_decref(summary);
	if (!finish_ordeal(output) || runs < 1) {
		printf("%s: DID NOT PASS\n", search->name);
		bench_failed = true;
	} else if (seconds > runs * search->seconds_most) {
		printf("%s: TOO LONG: %.1f simulated s per run; accepted: at most %.0f\n",
		       search->name, seconds / runs, search->seconds_most);
		bench_failed = true;
	}
	return (uint64_t)runs;
}

static void report_search(void)
{
	if (!bench_wanted(search->name))
		return;
	double rate = 60 * bench_rate_with_children(run_search);

	bench_report_rate(search->name, rate, "runs per CPU minute", search->runs_least);
}

/* Minimizes a stale read, and returns 1. The result must list its operations, and few of them. */
static uint64_t run_minimization(void)
{
	FILE *output = start_ordeal("shrink", "tests/bench/etcd_stale_read.yaml");
	unsigned steps = 0;
	char line[256];

	while (fgets(line, sizeof(line), output))
		steps += strstr(line, "- at: ") || strstr(line, "- {at: ");
	if (!finish_ordeal(output) || steps == 0 || steps > SHRINK_STEPS_MOST) {
		printf(SHRINK_NAME ": DID NOT PASS: %u faults and operations; accepted: 1 to %d\n",
		       steps, SHRINK_STEPS_MOST);
		bench_failed = true;
	}
	return 1;
}

static void report_minimization(void)
{
	double rate = bench_wanted(SHRINK_NAME) ? bench_rate_with_children(run_minimization) : 0;

	if (rate > 0)
		bench_report_time(SHRINK_NAME, 1 / rate, "CPU seconds", BENCH_SHRINK_SECONDS_MAX);
}

static const char *calm_scenario;

/* Returns 1 if the run has passed. The cost includes the preparation of the data. */
static uint64_t run_calm(void)
{
	FILE *output = start_ordeal("run --quiet --no-plots --out build/bench-calm", calm_scenario);

	while (fgetc(output) != EOF)
		;
	return finish_ordeal(output);
}

/* Compares the two scenarios as they are shipped, if both servers are installed. */
static void report_mysql_cost(void)
{
	const char *name = "servers.mysql_to_ceph";

	if (!bench_wanted(name))
		return;
	/* NOLINTNEXTLINE(cert-env33-c): the text is a constant. */
	if (system("{ command -v ceph-mon && mysqld --version | grep -v MariaDB; } >/dev/null "
		   "2>&1")) {
		puts("SKIPPED: needs ceph-mon and MySQL's mysqld in PATH");
		return;
	}
	calm_scenario = "servers/ceph";
	const double ceph_rate = bench_rate_with_children(run_calm);

	calm_scenario = "servers/mysql-group";
	const double mysql_rate = bench_rate_with_children(run_calm);

	if (ceph_rate > 0 && mysql_rate > 0) {
		bench_report_at_most(name, ceph_rate / mysql_rate, "x CPU", MYSQL_TO_CEPH_MOST);
	} else {
		printf("%s: DID NOT PASS\n", name);
		bench_failed = true;
	}
}

void bench_servers(void)
{
	report("servers.etcd", false);
	report("servers.etcd.restarts", true);
	for (size_t i = 0; i < sizeof(searches) / sizeof(searches[0]); i++) {
		search = &searches[i];
		report_search();
	}
	report_minimization();
	report_mysql_cost();
}
