/* The commands and examples of the manual page on replicated storage, and its studies. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void the_examples_run(void)
{
	follow_page("scenarios/storage/README.md", 2, 2, 6);
	shell_end();
}

/* Prints, for each system: does it serve the minority side, return stale reads, and lose writes? */
static void the_cap_study_shows_the_trade_off(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL sweep storage/cap --seeds 1 --dir d --no-plots --jobs 1 >log &&\n"
		    "awk -F, 'NR == 1 { for (i = 1; i <= NF; i++) c[$i] = i; next }\n"
		    "  { print $1, ($c[\"availability_minority\"] > 0.9),\n"
		    "      ($c[\"stale_reads\"] > 0), ($c[\"lost_keys\"] > 0) }' d/sweep.csv"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "Raft 0 0 0\nPB sync 0 0 0\nPB async 1 1 1\n"
					    "Dynamo strict 0 0 0\nDynamo sloppy 1 1 0\n");
	shell_end();
}

static void a_join_needs_a_sharded_store(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "run: {duration: 1s, seeds: 1}\nfaults: [{at: 500ms, join: n1}]\n");
	shell("$ORDEAL lint s.yaml 2>&1");
	CONTAINS(shell_out(), "join needs a protocol");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 3);
	shell_end();
}

CU_TestInfo storage_page_tests[] = {
	{"the examples run", the_examples_run},
	{"the CAP study shows the trade-off", the_cap_study_shows_the_trade_off},
	{"a join needs a sharded store", a_join_needs_a_sharded_store},
	CU_TEST_INFO_NULL,
};
