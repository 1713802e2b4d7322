/* The manual's pages on checkers. */
#include "sim/check/rules.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

static void the_reference_has_every_checker_and_rule(void)
{
	char command[256];

	shell_begin();
	for (unsigned i = RULE_NONE + 1; i < RULE_COUNT; i++) {
		snprintf(command, sizeof(command),
			 "sed -n '/^## %s$/,/^## /p' \"$HERE\"/sim/docs/reference/checkers.md",
			 judges[rule_table[i].checker].name);
		EQUAL(shell(command), 0);
		CONTAINS(shell_out(), rule_table[i].id);
	}
	shell_end();
}

CU_TestInfo checkers_page_tests[] = {
	{"the reference has every checker and rule", the_reference_has_every_checker_and_rule},
	CU_TEST_INFO_NULL,
};
