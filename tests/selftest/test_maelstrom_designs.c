/*
 * The self-tests for those of Maelstrom's workloads that use an app. The cases come from the table
 * of workloads, so a new one fails until the example program serves it.
 */
#include "sim/workload/catalog/catalog.h"
#include "tests/cli/shell.h"
#include "tests/maelstrom/store.h"
#include "tests/selftest/outcomes.h"
#include "tests/tests.h"

#define PARTITIONS "--concurrency 4n --nemesis partition --nemesis-interval 1 "

static void for_each_workload(void (*test)(const struct catalog_workload *workload))
{
	store_begin();
	for (size_t i = 0; catalog_workloads[i]; i++)
		if (catalog_workloads[i]->app)
			test(catalog_workloads[i]);
	shell_end();
}

static void try_broken(const struct catalog_workload *workload)
{
	static const char *const designs[] = {"cached", "local"};

	for (size_t i = 0; i < sizeof(designs) / sizeof(designs[0]); i++) {
		EQUAL(store_test("-w %s --latency 100 --key-count 2 --test-count 5 %s",
				 workload->name, designs[i]),
		      1);
		CONTAINS(shell_out(), workload->transactions ? "violated strict-serializability"
							     : "violated linearizability");
	}
}

static void a_broken_design_is_violated(void)
{
	for_each_workload(try_broken);
}

static void try_values(const struct catalog_workload *workload)
{
	static const char *const designs[][5] = {
		[VALUES_REPEATED] = {"falsy", "once", "narrow", "defaults"},
		[VALUES_PER_KEY] = {"global", "narrow"}};

	CU_ASSERT_PTR_NOT_NULL(designs[workload->values.kind][0]);
	for (const char *const *design = designs[workload->values.kind]; *design; design++) {
		EQUAL(store_test("-w %s --node-count 1 --rate 200 --test-count 20 %s",
				 workload->name, *design),
		      1);
		CONTAINS(shell_out(), workload->transactions ? "violated strict-serializability"
							     : "violated linearizability");
		EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 1);
	}
}

/* Runs `design` on one node of lin-kv with these keys of `workload`. */
static int run_workload(const char *design, const char *keys)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nmaelstrom: {command: ./store %s, workload: lin-kv}\n"
		 "cluster: {nodes: 1}\nrun: {duration: 1s}\nworkload: {clients: 1, %s}\n",
		 design, keys);
	shell_file("s.yaml", text);
	return shell("$ORDEAL run s.yaml --jobs 1 --no-plots");
}

static void a_mismatch_is_neither_a_success_nor_a_flaw(void)
{
	store_begin();
	/* With one key, the unknown outcomes replace it before the heal. */
	for (unsigned keys = 1; keys <= 4; keys += 3) {
		EQUAL(store_test("--key-count %u --rate 200 --concurrency 2n throws", keys), 1);
		CONTAINS(shell_out(), "usefulness/never-succeeds/cas");
		CONTAINS(shell_text("results/latest/results.edn"), ":cas\n   {:valid? false");
	}
	EQUAL(store_test("--concurrency 2n hesitates"), 3);
	CONTAINS(shell_out(), "no cas succeeded during the test");
	/* No key ever has a value, or none has the expected one during the test. */
	EQUAL(run_workload("primary", "think: 50ms, mix: {read: 50%, cas: 50%}"), 0);
	EQUAL(run_workload("primary", "think: 50ms, keys: 60000"), 0);
	EQUAL(run_workload("throws", "think: 50ms, keys: 60000"), 1);
	shell_end();
}

/* Only the initial value 0 would explain this history. */
static void check_does_not_infer_the_initial_value(void)
{
	store_begin();
	EQUAL(run_workload(
		      "defaults",
		      "keys: 1, script: [{at: 1ms, client: c1, asks: n1, to: cas k0 = 1 if 0}]"),
	      1);
	EQUAL(shell("$ORDEAL check out/latest"), 1);
	EQUAL(shell("$ORDEAL check out/latest --initial 0"), 0);
	shell_end();
}

static void a_flaw_for_some_values_is_violated(void)
{
	for_each_workload(try_values);
}

static void try_neutral_changes(const struct catalog_workload *workload)
{
	static const char *const changes[] = {
		PARTITIONS, "--latency 100 --latency-dist exponential --key-count 1",
		"--node-count 1 --availability total", "--nemesis pause,loss,clock --node-count 5"};

	for (size_t i = 0; i < sizeof(changes) / sizeof(changes[0]); i++) {
		EQUAL(store_test("-w %s %s primary", workload->name, changes[i]), 0);
		CONTAINS(shell_out(), "\nPASS: ");
	}
}

static void the_correct_design_holds(void)
{
	for_each_workload(try_neutral_changes);
}

static void try_outputs(const struct catalog_workload *workload)
{
	EQUAL(store_test("-w %s " PARTITIONS "--scenario s.yaml primary", workload->name), 0);
	EQUAL(shell("rm -rf out; sed -i 's/^name:.*/name: runs/; s/^plots: ./&cdf, /' s.yaml && "
		    "PATH= $ORDEAL run s.yaml --trace --verbose > summary.txt && "
		    "$ORDEAL report out/latest --viewer --from 0 --to 600"),
	      0);
	CU_ASSERT_STRING_EQUAL(outcomes_disagreement(), "");
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 0);
}

static void all_outputs_agree(void)
{
	for_each_workload(try_outputs);
}

CU_TestInfo maelstrom_designs_tests[] = {
	{"a broken design is violated in each workload", a_broken_design_is_violated},
	{"a flaw for 0, repeated or large values is violated", a_flaw_for_some_values_is_violated},
	{"a mismatch of `cas` is neither a success nor a flaw",
	 a_mismatch_is_neither_a_success_nor_a_flaw},
	{"`check` does not infer the initial value", check_does_not_infer_the_initial_value},
	{"the correct design holds under neutral changes", the_correct_design_holds},
	{"all outputs agree on each operation, and `check` on the verdict", all_outputs_agree},
	CU_TEST_INFO_NULL,
};
