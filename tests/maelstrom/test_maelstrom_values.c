/* The values of Maelstrom's workloads in scripts and reports, and the blame for refused writes. */
#include "tests/cli/shell.h"
#include "tests/maelstrom/store.h"
#include "tests/tests.h"

#define ONE_NODE "--node-count 1 --concurrency 2n "

/* Runs ./store on one node. One client invokes the operations, of which the last is NULL. */
static int run_script(const char *workload, const char *design, const char *const *operations)
{
	char text[2000];
	int size = snprintf(text, sizeof(text),
			    "scenario: 1\nname: s\nmaelstrom: {command: ./store %s, workload: %s}\n"
			    "cluster: {nodes: 1}\nrun: {duration: 2s}\n"
			    "workload:\n  clients: 1\n  script:\n",
			    design, workload);

	for (int i = 0; operations[i]; i++)
		size += snprintf(text + size, sizeof(text) - (size_t)size,
				 "    - {at: %d00ms, client: c1, asks: n1, to: %s}\n", i + 1,
				 operations[i]);
	shell_file("s.yaml", text);
	return shell("$ORDEAL run s.yaml --jobs 1 --no-plots --trace");
}

#define SCRIPT(workload, design, ...)                                                              \
	run_script(workload, design, (const char *const[]){__VA_ARGS__, NULL})

static void zero_differs_from_no_value(void)
{
	store_begin();
	EQUAL(SCRIPT("lin-kv", "primary", "read k0", "write k0 = 0", "read k0", "cas k0 = 2 if 0"),
	      0);
	EQUAL(shell("grep -o '\"ok\",\"f\":.*,\"operation\":[1-4],' out/latest/history.jsonl | "
		    "sed 's/.*\"value\"://; s/,\"operation.*//' | xargs"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "null 0 0 [0,2]\n");
	CONTAINS(shell_text("out/latest/trace.txt"), "write k0 = 0\n");
	CONTAINS(shell_text("out/latest/trace.txt"), "cas k0: 0 -> 2\n");
	CONTAINS(shell_text("out/latest/trace.txt"), "\"from\":0,\"to\":2");
	EQUAL(shell("grep -rlE '1a5ec79d3b6f41|7422560[0-9]{9}' --exclude='node-*' out/latest/"),
	      1);
	EQUAL(SCRIPT("lin-kv", "falsy", "write k0 = 0"), 1);
	CONTAINS(shell_out(), "write k0 = 0");
	EQUAL(SCRIPT("lin-kv", "defaults", "cas k0 = 1 if 0"), 1);
	shell_end();
}

static void a_script_without_values_has_unique_ones(void)
{
	store_begin();
	EQUAL(SCRIPT("lin-kv", "primary", "cas k0", "write k0", "cas k0"), 0);
	CONTAINS(shell_text("out/latest/trace.txt"), "cas k0: 1 -> 1\n");
	CONTAINS(shell_text("out/latest/trace.txt"), "cas k0: 2 -> 3\n");
	EQUAL(SCRIPT("txn-list-append", "narrow", "get k0", "get k0", "append k0"), 1);
	CONTAINS(shell_text("out/latest/history.jsonl"), "[\"append\",\"k0\",300]");
	EQUAL(SCRIPT("txn-list-append", "primary", "append k0", "append k0 = 100"), 0);
	CONTAINS(shell_text("out/latest/history.jsonl"), "[\"r\",\"k0\",[200,100]]");
	shell_end();
}

static void bad_values_are_refused(void)
{
	static const char *const cases[][3] = {
		{"lin-kv", "read k0 = 1", "accepted: \"read k0\""},
		{"lin-kv", "write k0 = -1", "from 0 to 999999999"},
		{"lin-kv", "write k0 = 4294967296", "from 0 to 999999999"},
		{"lin-kv", "write k0 = 1 if 2", "\"write k0 = N\""},
		{"lin-kv", "cas k0 = 1 if", "\"cas k0 = N if N\""},
		{"txn-rw-register", "write k0 = 0", "from 1 to"},
		{"kafka", "poll k0 = 1", "accepted: \"poll k0\""},
		{"g-counter", "add k0 = 1", "accepted: \"add k0\""}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(SCRIPT(cases[i][0], "", cases[i][1]), 2);
		CONTAINS(shell_err(), cases[i][2]);
	}
	shell_end();
}

static void minimization_keeps_the_values(void)
{
	store_begin();
	EQUAL(store_test(ONE_NODE "--key-count 1 falsy"), 1);
	EQUAL(shell("$ORDEAL shrink out/lin-kv.yaml --jobs 1 > small.yaml"), 0);
	EQUAL(shell("grep -c '^ *- {at:' small.yaml | grep -x '[12]'"), 0);
	CONTAINS(shell_text("small.yaml"), "to: write k0 = 0}");
	EQUAL(shell("$ORDEAL run small.yaml --no-plots"), 1);
	shell_end();
}

/* The partitions delay or lose the requests that other nodes forward to the first. */
static void unknown_outcomes_replace_a_key(void)
{
	store_begin();
	EQUAL(store_test("--key-count 1 --concurrency 10n --time-limit 8 --nemesis partition "
			 "--nemesis-interval 2 primary"),
	      0);
	CONTAINS(shell_text("out/latest/history.jsonl"), "\"key\":\"k1\"");
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 0);
	EQUAL(store_test("--key-count 1 primary"), 0);
	EQUAL(shell("grep '\"key\":\"k1\"' out/latest/history.jsonl"), 1);
	shell_end();
}

static void a_refused_write_is_blamed_only_if_it_was_read(void)
{
	store_begin();
	for (int seed = 1; seed <= 3; seed++) {
		EQUAL(store_test(ONE_NODE "--seed %d fussy", seed), 1);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "anyway"));
		CONTAINS(shell_out(), "comparison");
		EQUAL(store_test(ONE_NODE "--seed %d --key-count 1 eager", seed), 1);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "anyway"));
	}
	EQUAL(SCRIPT("lin-kv", "obeys", "write k0 = 3"), 1);
	CONTAINS(shell_out(), "anyway");
	shell_end();
}

CU_TestInfo maelstrom_values_tests[] = {
	{"the value 0 differs from no value, in every output", zero_differs_from_no_value},
	{"a script without values has unique ones", a_script_without_values_has_unique_ones},
	{"bad values in a script are refused", bad_values_are_refused},
	{"minimization keeps the values", minimization_keeps_the_values},
	{"unknown outcomes replace a key whose values repeat", unknown_outcomes_replace_a_key},
	{"a refused write is blamed only if a read shows its value",
	 a_refused_write_is_blamed_only_if_it_was_read},
	CU_TEST_INFO_NULL,
};
