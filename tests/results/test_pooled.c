/* The tail and blocked plots use all seeds, although most seeds keep no folder. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

/* Three coordinator crashes per seed: a point of the blocked plot needs two seeds. */
static void begin(void)
{
	shell_begin();
	shell_file(
		"p.yaml",
		"scenario: 1\nname: p\n"
		"cluster: {protocol: twopc, nodes: 3, servers: 1, app: bank}\n"
		"workload: {clients: 6, keys: 60, think: 20ms, timeout: 150ms, mix: {transfer: "
		"100%}}\n"
		"run: {duration: 6s, warmup: 100ms, heal: 1s}\n"
		"faults: [{at: 200ms, crash: n3, for: 100ms}, {at: 450ms, crash: n3, for: 100ms},\n"
		"  {at: 700ms, crash: n3, for: 100ms}]\nplots: [cdf]\n");
	EQUAL(shell("PATH=/nowhere $ORDEAL run p.yaml --seeds 1..3 --out all && test ! -e "
		    "all/p/seed-2"),
	      0);
}

static void totals_equal_those_of_folders(void)
{
	begin();
	CONTAINS(shell_text("all/p/tail.txt"), " operations of 3 seeds, ");
	EQUAL(shell("for seed in 1 2 3; do $ORDEAL run p.yaml --seed $seed --no-plots --out each; "
		    "done; PATH=/nowhere $ORDEAL report all/p each/p --compare"),
	      0);
	CONTAINS(shell_text("out/compare/blocked.txt"),
		 "all: 3 of 3 seeds, 9 crashes\neach: 3 of 3 seeds, 9 crashes\n");
	EQUAL(shell("for r in A B; do for b in tail timeout blocked; do "
		    "sed -n \"/^# $b-$r/,/^NaN/{/^[0-9]/p}\" out/compare/*.dat; done > $r; done; "
		    "cmp A B && grep -c '^150.000000 ' A"),
	      0);
	shell_end();
}

static void outdated_totals_are_ignored(void)
{
	begin();
	EQUAL(shell("$ORDEAL run p.yaml --seed 4 --no-plots --out all && "
		    "PATH=/nowhere $ORDEAL report all/p --plots cdf"),
	      0);
	CONTAINS(shell_text("all/p/tail.txt"), " operations of 4 seeds, ");
	EQUAL(shell("sed -i '/^2,/d' all/p/runs.csv && "
		    "PATH=/nowhere $ORDEAL report all/p all/p --compare"),
	      0);
	CONTAINS(shell_text("out/compare/tail.txt"), " operations of 2 seeds, ");
	CONTAINS(shell_text("out/compare/tail.txt"), " 3 seeds");
	shell_file("all/p/pooled.json", "{\"mine\": 1}\n");
	EQUAL(shell("$ORDEAL report all/p --plots cdf"), 2);
	CONTAINS(shell_err(), "pooled.json is not a file that");
	EQUAL(shell("$ORDEAL run p.yaml --seeds 1..2 --no-plots --out all"), 0);
	EQUAL(shell("cat all/p-before*/pooled.json | grep mine"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "{\"mine\": 1}\n");
	shell_end();
}

CU_TestInfo pooled_tests[] = {
	{"pooled totals equal those of the seeds' folders", totals_equal_those_of_folders},
	{"totals of other runs are ignored, and a user's file is kept",
	 outdated_totals_are_ignored},
	CU_TEST_INFO_NULL,
};
