/* The tutorials sim/docs/writing-a-protocol.md and plugin-api.md. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void protocol_tutorial_works(void)
{
	follow_page("sim/docs/writing-a-protocol.md", 9, 6, 18);
	shell_end();
}

static void leaderless_tutorial_works(void)
{
	follow_page("sim/docs/plugin-api.md", 1, 2, 12);
	shell_end();
}

CU_TestInfo page_tests[] = {
	{"the commands of writing-a-protocol.md print the output shown", protocol_tutorial_works},
	{"the commands of plugin-api.md print the output shown", leaderless_tutorial_works},
	CU_TEST_INFO_NULL,
};
