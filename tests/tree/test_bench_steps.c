/* The list of the steps of `make bench`. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define STEPS "$HERE/tests/bench/steps.sh "

static void each_benchmark_needs_one_step(void)
{
	shell_begin();
	shell_file("list", "# a comment\na\nab\n");
	EQUAL(shell(STEPS "list a.x"), 0);
	EQUAL(shell(STEPS "list abc"), 1);
	EQUAL(shell(STEPS "list b"), 1);
	shell_end();
}

CU_TestInfo bench_steps_tests[] = {
	{"each benchmark needs exactly one step", each_benchmark_needs_one_step},
	CU_TEST_INFO_NULL,
};
