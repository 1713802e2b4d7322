/* The baselines of every release open, and only their unchanged metrics are compared. */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

enum { PASS = 0, FAIL = 1, REFUSED = 2, INCONCLUSIVE = 3 };

/* Runs a copy of a sample after the sed scripts for its scenario and for its baseline. As the
 * changelog advises, the scenario names the last release with its defaults. */
static int run_edited(const char *sample, const char *scenario, const char *baseline)
{
	return shell_taking(
		text_printf("S=$HERE/tests/compat/samples/%s; "
			    "sed '/^scenario:/a release: 1.10.0' $S.yaml | sed '%s' > s.yaml && "
			    "sed '%s' $S.baseline.json > s.baseline.json && "
			    "$ORDEAL run s.yaml --jobs 1",
			    sample, scenario, baseline));
}

/* Makes the stored value of a metric so small that today's is a regression. */
#define LOWER(metric) "s/\\(\"" metric "\": \\)[0-9.]*/\\10.5/"

static void the_calm_baseline_of_each_release_is_compared(void)
{
	static const char *const releases[] = {"022f676d", "49a3fbaa", "417869f",  "b0888bfd",
					       "7c0186e5", "72b5c77c", "737a3950", "90c6f51d",
					       "11997ba5", "96aba79"};
	enum { WITH_EVERY_METRIC = 2, ALL = sizeof(releases) / sizeof(releases[0]) };

	shell_begin();
	for (unsigned i = 0; i < by_level(4, ALL, ALL); i++) {
		char *sample = text_printf("%s/held", releases[i]);

		EQUAL(run_edited(sample, "", LOWER("elections")), FAIL);
		EQUAL(run_edited(sample, "s/nodes: 3/nodes: 5/", ""), REFUSED);
		/* With today's defaults, it is another experiment. */
		EQUAL(run_edited(sample, "/^release/d", LOWER("elections")), INCONCLUSIVE);
		CONTAINS(shell_out(), "workload.shared_routing");
		EQUAL(run_edited(sample, "", ""), i < WITH_EVERY_METRIC ? PASS : INCONCLUSIVE);
		if (i >= WITH_EVERY_METRIC) {
			CONTAINS(shell_out(), "path_fsyncs");
			CONTAINS(shell_out(), "--save-baseline");
		}
		EQUAL(shell("$ORDEAL run s.yaml --save-baseline && $ORDEAL run s.yaml"), PASS);
		free(sample);
	}
	shell_end();
}

static void a_changed_metric_neither_passes_nor_fails(void)
{
	static const char *const cases[][2] = {
		{"7c0186e5/baselines/queues", LOWER("path_fsyncs")},
		{"7c0186e5/baselines/regions", LOWER("latency_p50_ns")},
		{"b0888bfd/baselines/fsyncs", LOWER("latency_p99_ns")},
		{"b0888bfd/baselines/heal", LOWER("latency_p99_ns")},
		{"b0888bfd/baselines/restarts", LOWER("latency_p99_ns")}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(run_edited(cases[i][0], "", ""), INCONCLUSIVE);
		EQUAL(run_edited(cases[i][0], "", cases[i][1]), INCONCLUSIVE);
	}
	shell_end();
}

static void an_unchanged_metric_still_fails(void)
{
	shell_begin();
	EQUAL(run_edited("7c0186e5/baselines/queues", "", LOWER("latency_p50_ns")), FAIL);
	EQUAL(run_edited("b0888bfd/baselines/commits", "", LOWER("latency_p99_ns")), FAIL);
	EQUAL(run_edited("49a3fbaa/baselines/restarts", "", LOWER("latency_p99_ns")), FAIL);
	EQUAL(run_edited("022f676d/baselines/restarts", "", LOWER("latency_p99_ns")), FAIL);
	/* With the old default, the experiment is the same again. */
	EQUAL(run_edited("7c0186e5/baselines/regions", "s/clients:/shuffle: false, &/",
			 LOWER("latency_p50_ns")),
	      FAIL);
	EQUAL(run_edited("7c0186e5/baselines/regions", "s/release: 1.10.0/release: 1.7.0/",
			 LOWER("latency_p50_ns")),
	      FAIL);
	/* Only the later release omitted this value from its hash. */
	EQUAL(run_edited("b0888bfd/baselines/regions", "s/clients:/shuffle: true, &/",
			 LOWER("latency_p50_ns")),
	      FAIL);
	shell_end();
}

static void a_missing_metric_or_a_newer_release_is_inconclusive(void)
{
	shell_begin();
	EQUAL(run_edited("022f676d/held", "", "/\"elections\"/d"), INCONCLUSIVE);
	CONTAINS(shell_out(), "elections");
	EQUAL(run_edited("022f676d/held", "", "/operation.read.latency_p95/d"), INCONCLUSIVE);
	EQUAL(shell("$ORDEAL run s.yaml --save-baseline && sed -i "
		    "'/release/s/[0-9][0-9.]*/99.0.0/; " LOWER(
			    "elections") "' s.baseline.json && $ORDEAL run s.yaml"),
	      INCONCLUSIVE);
	EQUAL(run_edited("022f676d/held", "", "s/\"1\\.10\\.0\"/9/"), REFUSED);
	shell_end();
}

CU_TestInfo stored_baselines_tests[] = {
	{"the calm baseline of each release is compared",
	 the_calm_baseline_of_each_release_is_compared},
	{"a changed metric neither passes nor fails", a_changed_metric_neither_passes_nor_fails},
	{"an unchanged metric still fails", an_unchanged_metric_still_fails},
	{"a missing metric or a newer release is inconclusive",
	 a_missing_metric_or_a_newer_release_is_inconclusive},
	CU_TEST_INFO_NULL,
};
