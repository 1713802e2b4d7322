/* The CPU time of `make test` in each project of `ordeal init`, after the project is built,
 * and that of a `make test` whose search finds a bug. */
#include "tests/bench/bench.h"

#include <stdlib.h>
#include <sys/resource.h>

#define PROJECT "build/bench-template"

static double children_cpu_seconds(void)
{
	struct rusage usage;

	getrusage(RUSAGE_CHILDREN, &usage);
	return (double)(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
	       (double)(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec) / 1e6;
}

/* Runs a line of sh without the settings of the calling make. Prints its output if it fails. */
static bool succeeds(const char *line)
{
	char whole[400];

	snprintf(whole, sizeof(whole),
		 "unset MAKEFLAGS ORDEAL; { %s; } >" PROJECT ".txt 2>&1 || ! cat " PROJECT ".txt",
		 line);
	fflush(stdout);
	return system(whole) == 0; /* NOLINT(cert-env33-c): the line is a constant. */
}

/* Only the search gets the bug, because it would also fail the scenario. */
static void measure_failure(const char *name, const char *bug, double passing_seconds)
{
	char ratio[60], line[200];
	const double before = children_cpu_seconds();

	snprintf(ratio, sizeof(ratio), "%s.failing", name);
	snprintf(line, sizeof(line),
		 "cd " PROJECT " && make run && ! make fuzz BUG=%s && ls found/*.yaml", bug);
	if (succeeds(line)) {
		bench_report_at_most(ratio, (children_cpu_seconds() - before) / passing_seconds,
				     "times the passing test", BENCH_FAILING_TEST_RATIO_MAX);
		return;
	}
	printf("%s: DID NOT FAIL\n", ratio);
	bench_failed = true;
}

/* `bug` may be NULL. */
static void measure_template(const char *language, const char *build, const char *bug)
{
	char name[40], line[200];

	snprintf(name, sizeof(name), "template.%s", language);
	if (!bench_wanted(name))
		return;
	snprintf(line, sizeof(line),
		 "rm -rf " PROJECT " && build/ordeal init " PROJECT " --language %s && %s",
		 language, build);
	bool passed = succeeds(line);
	double before = children_cpu_seconds();

	passed = passed && succeeds("make -C " PROJECT " test");
	double seconds = children_cpu_seconds() - before;

	if (passed)
		bench_report_time(name, seconds, "CPU s", BENCH_TEMPLATE_SECONDS_MAX);
	else
		printf("%s: DID NOT PASS\n", name);
	bench_failed |= !passed;
	if (passed && bug)
		measure_failure(name, bug, seconds);
}

void bench_templates(void)
{
	measure_template("c", "make -C " PROJECT " protocol.so", "primary-backup.sends-unsynced");
	measure_template("go", "make -C " PROJECT " library", NULL);
	measure_template("java", "make -C " PROJECT " node", NULL);
	measure_template("python", "true", "replicated-log.sends-unsynced");
	measure_template("rust", "make -C " PROJECT " node", NULL);
}
