/* Runs the examples in the manual's pages on scenarios and faults. */
#include "sim/faults/faults.h"
#include "tests/cli/shell.h"
#include "tests/plugin/page.h"
#include "tests/tests.h"

static void scenarios_page(void)
{
	follow_page("sim/docs/scenarios.md", 5, 2, 5);
	EQUAL(shell("$ORDEAL lint *.yaml"), 0);
	CU_ASSERT(!strstr(shell_out(), "warning"));
	EQUAL(shell("$ORDEAL run *.yaml --quiet --no-plots"), 0);
	shell_end();
}

static void faults_page(void)
{
	follow_page("sim/docs/faults.md", 9, 1, 2);
	/* These need a server, which the suites `servers`, `operator_commands` and `server_faults`
	 * run. */
	EQUAL(shell("cat *.yaml; "
		    "grep -oE 'at: .s, "
		    "(upgrade|run|freeze|read_error|metadata_error|stall|[a-z]*_connection): n.' "
		    "$HERE/sim/docs/faults.md $HERE/sim/docs/reference/server-scenarios.md"),
	      0);
	for (unsigned kind = 0; kind < FAULT_KINDS; kind++) {
		char entry[40];

		snprintf(entry, sizeof(entry), "s, %s: ", fault_name(kind));
		CONTAINS(shell_out(), entry);
	}
	EQUAL(shell("rm outside.yaml && $ORDEAL lint *.yaml"), 0);
	CU_ASSERT(!strstr(shell_out(), "warning"));
	/* A run passes only if all of its scheduled faults were injected. */
	EQUAL(shell("$ORDEAL run *.yaml --quiet --no-plots"), 0);
	shell_end();
}

CU_TestInfo scenario_pages_tests[] = {
	{"every example in scenarios.md is valid and passes", scenarios_page},
	{"faults.md has a working example of every fault", faults_page},
	CU_TEST_INFO_NULL,
};
