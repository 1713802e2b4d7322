/* The steps of `make bench` fit its budget. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define COSTS "$HERE/tests/bench/costs.sh "

static void the_steps_fit_the_budget(void)
{
	shell_begin();
	EQUAL(shell(COSTS "check $HERE/tests/bench/costs.tsv"), 0);
	CONTAINS(shell_out(), "within the budget");
	shell_file("table", "a\t2000\tmeasured\nb\t401\testimated\n");
	EQUAL(shell(COSTS "check table"), 1);
	shell_end();
}

static void each_benchmark_needs_one_step(void)
{
	shell_begin();
	shell_file("table", "a\t1\tmeasured\nab\t1\tmeasured\n");
	EQUAL(shell(COSTS "check table a.x"), 0);
	EQUAL(shell(COSTS "check table abc"), 1);
	EQUAL(shell(COSTS "check table b"), 1);
	shell_end();
}

static void only_passed_steps_are_recorded(void)
{
	shell_begin();
	shell_file("table", "# x\na\t1\testimated\nb\t2\testimated\nc\t3\testimated\n");
	shell_file("a.txt.count", "1 0 0 9.7 0\n");
	shell_file("b.txt.count", "0 1 0 50.0 0\n");
	EQUAL(shell(COSTS "update table . 1.25"), 0);
	CU_ASSERT_STRING_EQUAL(shell_text("table"),
			       "# x\na\t20\tmeasured\nb\t2\testimated\nc\t3\testimated\n");
	shell_end();
}

CU_TestInfo bench_costs_tests[] = {
	{"the steps of make bench fit its budget", the_steps_fit_the_budget},
	{"each benchmark needs exactly one step", each_benchmark_needs_one_step},
	{"only steps that have passed are recorded", only_passed_steps_are_recorded},
	CU_TEST_INFO_NULL,
};
