/*
 * The self-tests for Maelstrom's workloads from echo to kafka. The cases come from the table of
 * workloads, so a new one fails until it has a checker, and a correct and a broken design.
 */
#include "sim/workload/catalog/catalog.h"
#include "tests/cli/shell.h"
#include "tests/maelstrom/workloads.h"
#include "tests/selftest/outcomes.h"
#include "tests/tests.h"

#define PARTITIONS "--concurrency 2n --nemesis partition --nemesis-interval 1"
#define CHECK      "$ORDEAL check out/latest/history.jsonl"

static void for_each_workload(void (*test)(const char *workload))
{
	workloads_begin();
	for (size_t i = 0; catalog_workloads[i]; i++)
		if (!catalog_workloads[i]->app && !catalog_workloads[i]->servers_only)
			test(catalog_workloads[i]->name);
	shell_end();
}

static void try_broken(const char *workload)
{
	EQUAL(workloads_test(workload, true, PARTITIONS), 1);
	CONTAINS(shell_out(), "violated workload-property");
	EQUAL(shell(CHECK), 1);
	CONTAINS(shell_out(), workload);
}

static void a_broken_design_is_violated(void)
{
	for_each_workload(try_broken);
}

/* Each kind of values has small ones and large ones. */
static void try_values(const char *workload)
{
	static const char *const flaws[][3] = {[VALUES_FROM_ZERO] = {"falsy", "narrow"},
					       [VALUES_PER_KEY] = {"once", "narrow"},
					       [VALUES_REPEATED] = {"once"}};

	for (const char *const *flaw = flaws[catalog_workload_named(workload)->values.kind]; *flaw;
	     flaw++) {
		EQUAL(workloads_test_flaw(workload, *flaw, "--node-count 1"), 1);
		CONTAINS(shell_out(), "violated workload-property");
		EQUAL(shell(CHECK), 1);
	}
}

static void a_flaw_for_some_values_is_violated(void)
{
	for_each_workload(try_values);
}

static void try_stopping(const char *workload)
{
	EQUAL(workloads_test_flaw(workload, "stops", "--node-count 1"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "protocol-crashed"));
}

static void a_node_that_stops_serving_is_violated(void)
{
	for_each_workload(try_stopping);
}

static void try_neutral_changes(const char *workload)
{
	static const char *const changes[] = {
		"--node-count 1 --availability total",
		"--latency 100 --latency-dist exponential --key-count 1 --topology line",
		"--time-limit 30 --rate 5 --nemesis pause,loss,clock --nemesis-interval 6"};
	const size_t count = test_level() == LEVEL_ALL ? sizeof(changes) / sizeof(changes[0]) : 1;

	for (size_t i = 0; i < count; i++) {
		EQUAL(workloads_test(workload, false, changes[i]), 0);
		CONTAINS(shell_out(), "\nPASS: ");
	}
}

static void the_correct_design_holds(void)
{
	for_each_workload(try_neutral_changes);
}

static void try_outputs(const char *workload)
{
	EQUAL(workloads_test(workload, false, PARTITIONS " --scenario s.yaml"), 0);
	EQUAL(shell("rm -rf out; sed -i 's/^name:.*/name: runs/; s/^plots: ./&cdf, /' s.yaml && "
		    "PATH= $ORDEAL run s.yaml --trace --verbose > summary.txt && "
		    "$ORDEAL report out/latest --viewer --from 0 --to 600"),
	      0);
	CU_ASSERT_STRING_EQUAL(outcomes_disagreement(), "");
	EQUAL(shell("grep -E 'workload-property +holds' summary.txt"), 0);
	EQUAL(shell(CHECK), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
}

static void all_outputs_agree(void)
{
	for_each_workload(try_outputs);
}

CU_TestInfo recorded_workloads_tests[] = {
	{"a broken design is violated in each workload", a_broken_design_is_violated},
	{"a flaw for 0, repeated or large values is violated", a_flaw_for_some_values_is_violated},
	{"a node that stops serving is violated", a_node_that_stops_serving_is_violated},
	{"the correct design holds under neutral changes", the_correct_design_holds},
	{"all outputs agree on each operation, and `check` on the verdict", all_outputs_agree},
	CU_TEST_INFO_NULL,
};
