/* Today's output has the JSON keys, CSV columns and files of each release. See README.md. */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/compat/frozen.h"
#include "tests/compat/shapes.h"
#include "tests/tests.h"

/* Every release since 1.2.0 has this sample, and the others that these tests need. */
#define SINCE_1_2 "study.yaml"

/* Calls check_json_keys() for the sample of each release that has one. */
static void check_json_of_releases(const char *sample, const char *current)
{
	expect_exit(0, "cd " SAMPLES " && ls */%s | cut -d/ -f1", sample);
	char *releases = copy_text(shell_out()), *rest = NULL;

	for (char *release = strtok_r(releases, "\n", &rest); release;
	     release = strtok_r(NULL, "\n", &rest)) {
		char *path = text_printf(SAMPLES "/%s/%s", release, sample);

		check_json_keys(path, current);
		free(path);
	}
	free(releases);
}

static void json_keys_remain(void)
{
	frozen_begin("");
	expect_exit(0, "$ORDEAL run small.yaml --json > run.json");
	check_json_of_releases("run.json", "run.json");
	check_json_of_releases("results/small/seed-1/verdict.json",
			       "out/small/seed-1/verdict.json");
	check_json_of_releases("results/small/pooled.json", "out/small/pooled.json");
	shell_end();
}

static void check_further_json(void)
{
	expect_exit(0, "$ORDEAL run small.yaml");
	check_record_keys("$R/results/small/seed-1/history.jsonl", "out/latest/history.jsonl");
	expect_exit(0, "$ORDEAL run $R/finding.yaml --no-plots");
	check_json_keys("$R/results/finding/seed-*/verdict.json", "out/latest/verdict.json");
	check_record_keys("$R/results/finding/seed-*/trace.jsonl", "out/latest/trace.jsonl");
	check_record_keys("$R/results/finding/seed-*/messages.jsonl", "out/latest/messages.jsonl");
	expect_exit(0, "sed '$a release: 1.10.0' $R/held.yaml > held.yaml && $ORDEAL run held.yaml "
		       "--save-baseline");
	check_json_keys("$R/held.baseline.json", "held.baseline.json");
}

static void further_json_keys_remain(void)
{
	frozen_for_each(SINCE_1_2, check_further_json);
}

static void exploration_keys_remain(void)
{
	frozen_begin("");
	expect_exit(
		0,
		"$ORDEAL explore --protocol synod --requests 1 --timeouts 0 --crashes 0 --delays 0 "
		"--json > now.json");
	check_json_of_releases("explore.json", "now.json");
	expect_exit(1, "$ORDEAL explore --protocol twopc --bug twopc.forgets-locks --requests 2 "
		       "--timeouts 0 --crashes 1 --delays 0 --json > now.json");
	check_json_of_releases("explore-violated.json", "now.json");
	shell_end();
}

/* More runs than in the sample, so that other configurations exercise its checkers too. The budget
 * suffices for tested needs and for further examples. */
static void fuzzing_keys_remain(void)
{
	frozen_begin("");
	expect_exit(1,
		    "PATH= $ORDEAL fuzz --protocol raft --bug raft.ignores-log --runs 24 --jobs 1 "
		    "--shrink-budget 300 --db now.db --json > now.json");
	check_json_of_releases("fuzz.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	expect_exit(1, "$ORDEAL merge now.db --json > now.json");
	check_json_of_releases("merge.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	shell_end();
}

static void calibration_keys_remain(void)
{
	frozen_begin("");
	expect_exit(0, "$ORDEAL calibrate small.yaml --json > now.json");
	check_json_of_releases("calibrate.json", "now.json");
	CONTAINS(shell_text("now.json"), "\"version\": 1,");
	shell_end();
}

static void check_further_columns(void)
{
	expect_exit(0, "$ORDEAL run small.yaml");
	check_metric_columns("$R/results/small/runs.csv", "out/small/runs.csv");
	check_csv_columns("$R/results/small/seed-1/metrics.csv", "out/latest/metrics.csv");
	check_csv_columns("$R/results/small/seed-1/series.csv", "out/latest/series.csv");
	expect_exit(0, "$ORDEAL run $R/study.yaml --set sweep=null --seed 1");
	check_csv_columns("$R/transactions.csv", "out/latest/transactions.csv");
	expect_exit(0, "$ORDEAL sweep $R/study.yaml --dir sweep --no-plots --jobs 1");
	check_metric_columns("$R/results/sweep/sweep.csv", "sweep/sweep.csv");
	expect_exit(0, "$ORDEAL zoo zoo/01-vote-not-persisted --streams 1 --jobs 1 --csv zoo.csv");
	check_csv_columns("$R/zoo.csv", "zoo.csv");
}

static void further_csv_columns_remain(void)
{
	frozen_for_each(SINCE_1_2, check_further_columns);
}

static void csv_columns_remain(void)
{
	static const char *const tables[] = {"seed-1/metrics.csv", "seed-1/series.csv"};

	frozen_begin("08a0b99 417869f");
	expect_exit(0, "$ORDEAL run small.yaml");
	check_metric_columns("08a0b99/results/small/runs.csv", "out/small/runs.csv");
	check_metric_columns("417869f/results/small/runs.csv", "out/small/runs.csv");
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
		/* The columns of 417869f keep their positions. Those of 08a0b99 keep their names.
		 */
		expect_exit(0, "head -n 1 out/small/%s | tr , '\\n' > now", tables[i]);
		expect_exit(0, "head -n 1 417869f/results/small/%s | tr , '\\n' > old", tables[i]);
		expect_exit(0, "head -n $(wc -l < old) now | diff old -");
		expect_exit(1, "head -n 1 08a0b99/results/small/%s | tr , '\\n' | grep -vxFf now",
			    tables[i]);
	}
	shell_end();
}

static void series_keep_their_keys(void)
{
	static const char *const releases[] = {"7c0186e5", "b0888bfd", "49a3fbaa", LATEST};

	for (size_t i = 0; i < sizeof(releases) / sizeof(releases[0]); i++) {
		frozen_begin(releases[i]);
		expect_exit(0,
			    "mv %s/results/sweep old && $ORDEAL sweep old/scenario.yaml --dir now "
			    "--no-plots --jobs 1",
			    releases[i]);
		expect_exit(
			0,
			"for d in old now; do grep -o '[a-z_0-9]*\"\":' $d/sweep.csv | sort -u > "
			"$d.keys; done && test -s old.keys && ! grep -vxFf now.keys old.keys");
		shell_end();
	}
}

static void stored_formats_have_versions(void)
{
	static const char *const files[] = {
		"417869f/held.baseline.json", "out/held/seed-1/verdict.json",
		"out/held/seed-1/history.jsonl", "out/held/seed-1/trace.jsonl"};

	frozen_begin("417869f");
	expect_exit(0, "$ORDEAL run 417869f/held.yaml --save-baseline");
	expect_exit(0, "$ORDEAL run 417869f/held.yaml --seed 1 --trace");
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++)
		expect_exit(0, "grep -qE '\"(version|ordeal_history)\": ?[1-9]' %s", files[i]);
	expect_exit(0, "grep -q '^scenario: [1-9]' out/held/seed-1/scenario.yaml");
	expect_exit(0, "$ORDEAL fuzz --protocol single --runs 1 --jobs 1 --db new.db");
	/* SQLite stores PRAGMA user_version in bytes 60 to 63, most significant first. */
	expect_exit(0, "test $(od -An -tu1 -j63 -N1 new.db) -ge 1");
	shell_end();
}

CU_TestInfo compat_formats_tests[] = {
	{"JSON keys remain", json_keys_remain},
	{"the JSON keys of findings, traces and baselines remain", further_json_keys_remain},
	{"the JSON keys of exploration remain", exploration_keys_remain},
	{"the JSON keys of fuzzing remain", fuzzing_keys_remain},
	{"the JSON keys of calibration remain", calibration_keys_remain},
	{"CSV columns remain", csv_columns_remain},
	{"the CSV columns of numbered releases remain", further_csv_columns_remain},
	{"the column series keeps its keys", series_keep_their_keys},
	{"every stored format has a version", stored_formats_have_versions},
	CU_TEST_INFO_NULL,
};
