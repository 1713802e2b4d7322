/* `report --compare` shows the values of `run` and of `compare`, and harms no file. */
#include "tests/tests.h"

#include <jansson.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_summary.h"
#include "tests/results/fixture.h"

#define REPORT  "PATH=/nowhere $ORDEAL report "
#define OPTIONS " --no-plots --jobs 1 "

/* The crash gives Raft an outage, and makes 2PC refuse operations. */
static void begin(void)
{
	static const char common[] =
		"workload: {rate: 100/s, timeout: 2s, keys: 60, mix: {transfer: 100%}}\n"
		"run: {warmup: 500ms, heal: 7s, duration: 14s, seeds: 1..6}\n"
		"faults: [{at: 1s, crash: leader, for: 1s}]\n";

	shell_begin();
	shell_file("common", common);
	EQUAL(shell("for p in raft twopc; do { echo \"scenario: 1\nname: $p\n"
		    "cluster: {protocol: $p, nodes: 3, app: bank}\"; cat common; } > $p.yaml; "
		    "done"),
	      0);
}

/* Returns the measurements in a row of the table of a sweep's folder. The caller releases them. */
static json_t *row_of(const char *folder, size_t row)
{
	char *path = text_printf("%s/%s", getenv("T"), folder);
	json_t *points = sweep_summary_points(path);
	json_t *measured = json_incref(
		json_object_get(json_array_get(points, row), "measurements"));

	json_decref(points);
	free(path);
	return measured;
}

/* `inner` may be NULL. Returns NAN if there is no such value. */
static double value_of(const json_t *measurements, const char *key, const char *inner)
{
	const json_t *member = json_object_get(measurements, key);
	const json_t *value = json_object_get(inner ? json_object_get(member, inner) : member,
					      "value");

	return json_is_number(value) ? json_number_value(value) : NAN;
}

/* Asserts that a row of out/compare has the values in a file of `run --json`. */
static void check_row_against_run(size_t row, const char *file)
{
	static const char *const keys[][2] = {
		{"availability"}, {"latency", "p50"}, {"latency", "p99"}, {"outage"}, {"refusals"}};
	json_t *document = json_loads(shell_text(file), 0, NULL),
	       *compared = row_of("out/compare", row);
	const json_t *run = json_object_get(json_array_get(json_object_get(document, "files"), 0),
					    "measurements");

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		CU_ASSERT(fabs(value_of(compared, keys[i][0], keys[i][1]) -
			       value_of(run, keys[i][0], keys[i][1])) < 1e-6);
	json_decref(document);
	json_decref(compared);
}

static void values_are_those_of_run(void)
{
	begin();
	EQUAL(shell("for p in raft twopc; do $ORDEAL run $p.yaml --json" OPTIONS
		    "> $p.json || exit; done"),
	      0);
	EQUAL(shell(REPORT "out/raft out/twopc --compare"), 0);
	check_row_against_run(0, "raft.json");
	check_row_against_run(1, "twopc.json");
	json_t *raft = row_of("out/compare", 0), *twopc = row_of("out/compare", 1);

	CU_ASSERT(value_of(raft, "outage", NULL) > 0);
	CU_ASSERT(value_of(twopc, "refusals", NULL) > 0);
	json_decref(raft);
	json_decref(twopc);
	/* The same runs, one at a time: with a table, without one, and a single folder. */
	EQUAL(shell("for s in 1 2 3 4 5 6; do $ORDEAL run twopc.yaml --seed $s --out each "
		    "--json" OPTIONS "> last.json || exit; done; cp -r each bare && rm "
		    "bare/twopc/runs.csv && " REPORT
		    "each/twopc bare/twopc each/twopc/seed-6 --compare"),
	      0);
	check_row_against_run(0, "twopc.json");
	check_row_against_run(1, "twopc.json");
	check_row_against_run(2, "last.json");
	shell_end();
}

static void rows_are_those_of_compare(void)
{
	begin();
	EQUAL(shell("$ORDEAL compare twopc twopc.yaml --dir swept" OPTIONS "> swept.txt && "
		    "$ORDEAL run twopc.yaml" OPTIONS "&& cp -r out/twopc out/copy && " REPORT
		    "out/twopc out/copy --compare > saved.txt"),
	      0);
	CU_ASSERT_STRING_EQUAL(fixture_field("out/compare/sweep.csv", 1, "result"), "twopc");
	json_t *swept = row_of("swept", 0), *saved = row_of("out/compare", 0);

	CU_ASSERT(json_equal(swept, saved)); /* This includes the intervals. */
	json_decref(swept);
	json_decref(saved);
	EQUAL(shell("for f in swept saved; do grep '^twopc ' $f.txt | tr -s ' ' > $f.row; done; "
		    "test -s saved.row && cmp swept.row saved.row"),
	      0);
	shell_end();
}

/* A seed that is repeated with another setup must not keep its earlier totals. */
static void totals_of_other_runs_are_ignored(void)
{
	begin();
	EQUAL(shell("$ORDEAL run raft.yaml --seeds 1..2" OPTIONS
		    "&& cp out/raft/totals.csv earlier && "
		    "sed -i 's|100/s|200/s|' raft.yaml && $ORDEAL run raft.yaml --seed 2 "
		    "--json" OPTIONS "> raft.json && " REPORT "out/raft out/raft --compare"),
	      0);
	check_row_against_run(0, "raft.json");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "note: "));
	EQUAL(shell("$ORDEAL run raft.yaml --seeds 1..2" OPTIONS
		    "&& cp earlier out/raft/totals.csv && " REPORT "out/raft out/raft --compare"),
	      0);
	CU_ASSERT_STRING_EQUAL(fixture_field("out/compare/sweep.csv", 2, "series"), "");
	CONTAINS(shell_out(), "note: ");
	shell_end();
}

static void columns_are_merged_by_name(void)
{
	fixture_begin();
	EQUAL(shell("cp -r old-result a && cp -r old-result '=b,\"c'"), 0);
	shell_file("a/runs.csv", "seed,verdict,because,failed,availability,latency_p99_ns\n"
				 "2,holds,\"x, y\",0,0.5,3000000\n1,holds,,4,0.7,1000000\n");
	shell_file("=b,\"c/runs.csv", "mine,availability,seed,verdict\n7,0.25,9,violated\n");
	EQUAL(shell(REPORT "a =b* --compare && cp -r out/compare first && " REPORT
			   "a =b* --compare && diff -r first out/compare"),
	      0);
	static const struct {
		unsigned row;
		const char *column, *cell;
	} cells[] = {{1, "seed", "1"},
		     {1, "mine", ""},
		     {2, "because", "x, y"},
		     {3, "result", "'=b,\"c"},
		     {3, "mine", "7"},
		     /* Both tables have version 1. */
		     {3, "v1_availability", "0.25"},
		     {3, "availability", ""},
		     {2, "v1_latency_p99_ns", "3000000"},
		     {2, "latency_p99_ns", ""}};

	for (size_t i = 0; i < sizeof(cells) / sizeof(cells[0]); i++)
		CU_ASSERT_STRING_EQUAL(
			fixture_field("out/compare/sweep.csv", cells[i].row, cells[i].column),
			cells[i].cell);
	json_t *first = row_of("out/compare", 0);

	CONTAINS(shell_out(), " 60.0% ");
	CU_ASSERT(first && isnan(value_of(first, "availability", NULL)));
	json_decref(first);
	EQUAL(shell(REPORT "a =b* --compare --plot 'diff availability by result name=d' && "
			   "cd out/compare && test -s d.dat -a ! -e compare.dat -a ! -e tail.dat"),
	      0);
	shell_end();
}

static void inputs_and_other_files_stay(void)
{
	static const char *const refused[] = {"out/raft", "out/latest", "out",  "swept",
					      "table",    "scenario",   "list", "tail"};

	begin();
	EQUAL(shell("$ORDEAL run raft.yaml --seeds 1..2" OPTIONS "&& "
		    "$ORDEAL compare raft --seeds 1..1 --dir swept" OPTIONS "&& "
		    "for f in table/sweep.csv scenario/scenario.yaml list/plots.json "
		    "tail/tail.txt; do "
		    "mkdir ${f%/*} && echo mine > $f; done"),
	      0);
	shell_file("sums.sh",
		   "find out swept table scenario list tail -type f | sort | xargs cksum\n");
	EQUAL(shell("sh sums.sh > before && " REPORT "out/raft out/raft/seed-1 --compare --out c"),
	      0);
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
		EQUAL(shell_taking(text_printf(REPORT "out/raft out/raft --compare --out %s",
					       refused[i])),
		      2);
	EQUAL(shell("sh sums.sh | cmp before"), 0);
	EQUAL(shell("echo mine > out/raft/totals.csv; $ORDEAL run raft.yaml --seeds 1..2" OPTIONS),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_text("out/raft-before/totals.csv"), "mine\n");
	shell_end();
}

CU_TestInfo report_compare_tests[] = {
	{"availability, p50, p99 and outage are those that run printed", values_are_those_of_run},
	{"a row is that of compare for the same runs", rows_are_those_of_compare},
	{"the totals of other runs are ignored", totals_of_other_runs_are_ignored},
	{"tables are merged by the names of their columns", columns_are_merged_by_name},
	{"a comparison changes no result, and replaces no other file", inputs_and_other_files_stay},
	CU_TEST_INFO_NULL,
};
