/* The CPU time of `make test` in each project of `ordeal init`, after the project is built. */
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

static void measure_template(const char *language, const char *build)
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
}

void bench_templates(void)
{
	measure_template("c", "make -C " PROJECT " protocol.so");
	measure_template("go", "make -C " PROJECT " library");
	measure_template("java", "make -C " PROJECT " node");
	measure_template("python", "true");
	measure_template("rust", "make -C " PROJECT " node");
}
