/* Key rotation in long list-append workloads. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

/* About 90 appends per simulated second, on keys k0 to k199. */
static void run_appends(const char *duration)
{
	char scenario[400];

	snprintf(scenario, sizeof(scenario),
		 "scenario: 1\nname: long\ncluster: {protocol: twopc, nodes: 3, app: kv}\n"
		 "workload: {clients: 8, rate: 50/s, arrival: poisson, keys: 200, parts: 3,\n"
		 "  exact_parts: false, mix: {get: 10%%, append: 90%%}}\n"
		 "run: {duration: %s, seeds: 1}\nexpect: [safe, linearizable, live]\nplots: []\n",
		 duration);
	shell_file("long.yaml", scenario);
	EQUAL(shell("$ORDEAL run long.yaml"), 0);
}

/* Returns the greatest length of a list that the last 2,000 events before the final reads saw. */
static long longest_recent_list(void)
{
	EQUAL(shell("grep -Ev 'final|probe' out/latest/history.jsonl | tail -n 2000 | "
		    "grep -o '\\[[0-9,]*\\]' | awk -F, 'NF > n { n = NF } END { print n }'"),
	      0);
	return strtol(shell_out(), NULL, 10);
}

static void only_long_runs_rotate_keys(void)
{
	shell_begin();
	run_appends("190s");
	CU_ASSERT(longest_recent_list() > 64);
	EQUAL(shell("grep -q '\"k200\"' out/latest/history.jsonl"), 1);
	run_appends("300s");
	long longest = longest_recent_list();

	CU_ASSERT(longest > 1 && longest <= 64);
	EQUAL(shell("grep '\"final\"' out/latest/history.jsonl | grep -c -e '\"k0\"' -e "
		    "'\"k399\"'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "4\n"); /* Two reads, each invoked and completed. */
	CONTAINS(shell_text("out/latest/verdict.json"), "\"unread\": 0");
	shell_end();
}

CU_TestInfo key_rotation_tests[] = {
	{"a long list-append run bounds its lists, and still reads the retired keys at the end",
	 only_long_runs_rotate_keys},
	CU_TEST_INFO_NULL,
};
