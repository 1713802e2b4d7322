/* tests/compare_builds.sh, on a tree with one scenario from each folder and two mock commands. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define COMPARE "\"$HERE\"/tests/compare_builds.sh "

static void runs_needs_no_server_and_detects_a_change(void)
{
	shell_begin();
	shell_file("before", "#!/bin/sh\necho \"$2\" >> calls\n"
			     "if grep -qE '^server:|exec:' \"$2\"; then exit 2; fi\n");
	shell_file("after", "#!/bin/sh\nexit 1\n");
	EQUAL(shell("chmod +x before after && (cd \"$HERE\" && for folder in scenarios/*/; do "
		    "set -- \"$folder\"*.yaml; cp --parents \"$1\" \"$T\" || exit; done)"),
	      0);
	EQUAL(shell(COMPARE "before before runs"), 0);
	CONTAINS(shell_out(), "runs: same");
	CONTAINS(shell_text("calls"), "scenarios/raft/");
	EQUAL(shell("rm calls && touch scenarios/README.md && " COMPARE "before after runs"), 1);
	CU_ASSERT_STRING_EQUAL(shell_text("calls"), "");
	EQUAL(shell(COMPARE "before before typo"), 2);
	shell_end();
}

CU_TestInfo compare_builds_tests[] = {
	{"runs needs no server and detects a change", runs_needs_no_server_and_detects_a_change},
	CU_TEST_INFO_NULL,
};
