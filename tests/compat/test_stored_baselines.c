/* The baselines of every release open, and only their unchanged metrics are compared. */
#include "sim/base/memory.h"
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

static const char *const releases[] = {"022f676d", "49a3fbaa", "417869f",  "b0888bfd", "7c0186e5",
				       "72b5c77c", "737a3950", "90c6f51d", "11997ba5", "96aba79"};
enum { WITH_PATHS = 2, ALL = sizeof(releases) / sizeof(releases[0]) };

static void the_calm_baseline_of_each_release_is_compared(void)
{
	shell_begin();
	for (unsigned i = 0; i < by_level(4, ALL, ALL); i++) {
		char *sample = text_printf("%s/held", releases[i]);

		EQUAL(run_edited(sample, "", LOWER("elections")), FAIL);
		EQUAL(run_edited(sample, "s/nodes: 3/nodes: 5/", ""), REFUSED);
		/* With today's defaults, it is another experiment. */
		EQUAL(run_edited(sample, "/^release/d", LOWER("elections")), INCONCLUSIVE);
		CONTAINS(shell_out(), "workload.shared_routing");
		/* The costs of version 1 included the warm-up. */
		EQUAL(run_edited(sample, "", ""), INCONCLUSIVE);
		CONTAINS(shell_out(), "messages_per_operation");
		CONTAINS(shell_out(), "--save-baseline");
		EQUAL(strstr(shell_out(), "path_fsyncs") != NULL, i >= WITH_PATHS);
		EQUAL(shell("$ORDEAL run s.yaml --save-baseline && $ORDEAL run s.yaml"), PASS);
		free(sample);
	}
	shell_end();
}

static bool is_redefined(const char *key)
{
	return !strcmp(key, "outage_ns") || !strcmp(key, "in_doubt_longest_ns") ||
	       (strstr(key, "_per_operation") && strcmp(key, "events_per_operation") != 0);
}

/* The runs have no refusals, so the latencies of both versions are the same. */
static void check_stored_value(const char *sample, const char *key, bool has_paths)
{
	const bool is_compared = !is_redefined(key) && (has_paths || !strstr(key, "path_"));
	char *edit = text_printf("s/\\(\"%s\": \\)[0-9a-z.]*/\\10.001/", key);
	char *name = copy_text(key), *unit = strstr(name, "_ns");
	const int status = run_edited(sample, "", edit);

	if (unit)
		*unit = '\0';
	if (status != (is_compared ? FAIL : INCONCLUSIVE))
		printf("\n  %s: %s", sample, key);
	EQUAL(status, is_compared ? FAIL : INCONCLUSIVE);
	CONTAINS(shell_out(), name);
	free(name);
	free(edit);
}

static void each_stored_value_is_compared_or_excluded(void)
{
	shell_begin();
	for (unsigned i = 0; i < by_level(1, ALL, ALL); i++) {
		char *sample = text_printf("%s/held", releases[i]), *rest = NULL;

		EQUAL(shell_taking(text_printf(
			      "grep -E '\": [0-9n]' $HERE/tests/compat/samples/%s.baseline.json | "
			      "cut -d'\"' -f2 | grep -vx version",
			      sample)),
		      0);
		char *keys = copy_text(shell_out());

		for (char *key = strtok_r(keys, "\n", &rest); key;
		     key = strtok_r(NULL, "\n", &rest))
			check_stored_value(sample, key, i < WITH_PATHS);
		free(keys);
		free(sample);
	}
	shell_end();
}

/* Version 1 counted a refusal as a timeout. */
static void old_latencies_are_not_compared_with_refusals(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: twopc, nodes: 3, app: kv,\n"
			     "  options: {restarts: 0, deadlocks: wound-wait}}\n"
			     "workload: {clients: 8, keys: 12, parts: 3, timeout: 10s}\nplots: []\n"
			     "run: {duration: 2s, seeds: 1}\nexpect: [baseline: {within: 1%}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --save-baseline && sed -i '" LOWER(
		      "latency_p50_ns") "' s.baseline.json && $ORDEAL run s.yaml"),
	      FAIL);
	EQUAL(shell("sed -i '/\"version\"/s/[0-9]/1/' s.baseline.json && $ORDEAL run s.yaml"),
	      INCONCLUSIVE);
	CONTAINS(shell_out(), "latency_p50");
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
	EQUAL(shell("$ORDEAL run s.yaml --save-baseline && $ORDEAL run s.yaml"), PASS);
	EQUAL(shell("sed -i /operation.read.latency_p95/d s.baseline.json && $ORDEAL run s.yaml"),
	      INCONCLUSIVE);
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
	{"each stored value is compared, or named as excluded",
	 each_stored_value_is_compared_or_excluded},
	{"latencies of version 1 are not compared with runs that have refusals",
	 old_latencies_are_not_compared_with_refusals},
	{"a changed metric neither passes nor fails", a_changed_metric_neither_passes_nor_fails},
	{"an unchanged metric still fails", an_unchanged_metric_still_fails},
	{"a missing metric or a newer release is inconclusive",
	 a_missing_metric_or_a_newer_release_is_inconclusive},
	CU_TEST_INFO_NULL,
};
