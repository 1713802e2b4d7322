/* See workloads.h. */
#include "tests/maelstrom/workloads.h"

#include "tests/cli/shell.h"
#include "tests/tests.h"

void workloads_begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/maelstrom/programs/workloads node"), 0);
}

int workloads_test_flaw(const char *workload, const char *flaw, const char *options)
{
	char line[700];

	snprintf(line, sizeof(line),
		 "rm -rf out; $ORDEAL maelstrom test -w %s --bin ./node --node-count 3 "
		 "--time-limit 2 "
		 "--rate 50 --jobs 1 --no-plots %s -- %s %s",
		 workload, options, workload, flaw);
	return shell(line);
}

int workloads_test(const char *workload, bool broken, const char *options)
{
	return workloads_test_flaw(workload, broken ? "broken" : "", options);
}
