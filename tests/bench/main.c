/*
 * Runs the benchmarks whose name starts with a prefix, and appends their results to a file. With
 * --list, it prints their names instead.
 */
#include "tests/bench/bench.h"

#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/supervisor/supervisor.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "tests/consistency/figures.h"
#include "tests/contended.h"

bool bench_failed;
static const char *prefix;  /* NULL for --list. */
static double slowness = 1; /* See reference.sh. */
static FILE *table;

static bool has_selected; /* The prefix has matched a benchmark. */

bool bench_wanted(const char *name)
{
	if (!prefix)
		puts(name);
	const bool is_wanted = prefix && !strncmp(name, prefix, strlen(prefix));

	has_selected |= is_wanted;
	return is_wanted;
}

void bench_report(const char *name, double value, const char *unit)
{
	printf("%-32s %16.2f  %s\n", name, value, unit);
	fprintf(table, "%s\t%.2f\t%s\n", name, value, unit);
	fflush(stdout);
}

void bench_report_at_most(const char *name, double value, const char *unit, double limit)
{
	bench_report(name, value, unit);
	if (value <= limit)
		return;
	printf("%s: EXCEEDS THE LIMIT OF %g\n", name, limit);
	bench_failed = true;
}

void bench_report_time(const char *name, double value, const char *unit, double limit)
{
	bench_report_at_most(name, value, unit, limit * slowness);
}

void bench_report_rate(const char *name, double value, const char *unit, double limit)
{
	bench_report(name, value, unit);
	if (value >= limit / slowness)
		return;
	printf("%s: BELOW THE LIMIT OF %g\n", name, limit / slowness);
	bench_failed = true;
}

double bench_cpu_seconds(void)
{
	struct timespec now;

	clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
	return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

void bench_keep_max(double *max, double value)
{
	if (value > *max)
		*max = value;
}

static int compare_values(const void *a, const void *b)
{
	const double *left = a, *right = b;

	return (*left > *right) - (*left < *right);
}

void bench_sort(double *values, size_t count)
{
	qsort(values, count, sizeof(*values), compare_values);
}

void bench_must_hold(const char *name, const struct run_result *result)
{
	if (result->verdict == HOLDS)
		return;
	printf("%s: seed %llu DID NOT PASS: %s %s\n", name, (unsigned long long)result->seed,
	       result->check.first.sentence, result->reason);
	bench_failed = true;
}

struct scenario *bench_scenario(const char *cluster, const char *workload, const char *rest)
{
	char text[2048];
	struct complaints complaints = {0};
	bool is_list = cluster[0] == '['; /* A list of groups, not the keys of one. */

	snprintf(text, sizeof(text),
		 "scenario: 1\n"
		 "name: bench\n"
		 "shows: How fast a run is.\n"
		 "cluster: %s%s%s%s\n"
		 "network: {default: {latency: \"uniform(1ms, 5ms)\"}}\n"
		 "disk: {sync: 1ms}\n"
		 "workload: {%s}\n"
		 "%s\n",
		 is_list ? "" : "{", cluster, strstr(cluster, "app:") ? "" : ", app: register",
		 is_list ? "" : "}", workload, rest);
	struct scenario *scenario = contended_parse("bench", text, strlen(text), &complaints);

	if (!scenario) {
		complaints_print(stderr, "bench", text, &complaints);
		exit(70);
	}
	return scenario;
}

struct scenario *bench_raft_scenario(const char *nodes, const char *workload, const char *rest)
{
	char cluster[256];

	snprintf(cluster, sizeof(cluster),
		 "protocol: raft, %s, options: {election_timeout: 1s..2s, heartbeat: 100ms}",
		 nodes);
	return bench_scenario(cluster, workload, rest);
}

/* Returns false if the arguments or the environment are invalid. */
static bool read_arguments(int argc, char **argv)
{
	const char *factor = getenv("BENCH_SLOWNESS");

	if (argc == 2 && !strcmp(argv[1], "--list"))
		return true;
	if (argc != 3)
		return false;
	slowness = factor ? strtod(factor, NULL) : 1;
	prefix = argv[2];
	table = fopen(argv[1], "a");
	return table && slowness >= 1;
}

int main(int argc, char **argv)
{
	if (argc == 2 && !strcmp(argv[1], EXTERNAL_SUPERVISE_COMMAND))
		return supervisor_main();
	named_code_allow(NAMED_CODE_PLUGINS);
	if (!read_arguments(argc, argv)) {
		fputs("usage: [BENCH_SLOWNESS=FACTOR] main FILE.tsv PREFIX, or main --list\n",
		      stderr);
		return 2;
	}
	/* These come first, because a child's peak memory includes that of this process. */
	bench_scaling();
	bench_histories();
	bench_workload_checkers();
	bench_models();
	bench_external();
	bench_templates();
	bench_servers();
	bench_maelstrom();
	bench_exploration();
	bench_fuzzing();
	bench_command();
	struct theatre *theatre = theatre_open(ARENA_BASE);

	if (!theatre)
		return 2;
	bench_simulation(theatre);
	bench_availability(theatre);
	bench_plugins();
	bench_shrinking();
	bench_witness(theatre);
	theatre_close(theatre);
	bench_isolation();
	bench_failed |= !history_figures(bench_wanted, bench_cpu_seconds, bench_report);
	if (prefix && !has_selected) {
		fprintf(stderr, "no benchmark starts with '%s'\n", prefix);
		return 2;
	}
	return (table && fclose(table) != 0) || bench_failed;
}
