/* The commands and examples of the manual pages on the built-in protocols. */
#include "tests/tests.h"

#include "protocols/registry.h"
#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void the_examples_run(void)
{
	follow_page("protocols/counter/README.md", 1, 1, 2);
	shell_end();
}

/* The page's table comes from this list, which also has the declarations of plug-ins. */
static void fault_models_are_listed(void)
{
	shell_begin();
	EQUAL(shell("sed 's/[.]clock_drift_ppm = -1/.succumbs_to_loss = true, .clock_drift_ppm = "
		    "50/'"
		    " \"$HERE/sim/cli/template/protocol.c\" >lossless.c &&"
		    " cc -shared -fPIC -I\"$HERE\" -I\"$HERE/sim\" lossless.c -o lossless.so &&"
		    " $ORDEAL list fault-models --markdown --plugin ./lossless.so"),
	      0);
	for (size_t i = 0; protocols[i] && !registry_brought(protocols[i]); i++) {
		char name[64];

		CU_ASSERT(snprintf(name, sizeof(name), "| `%s` |", protocols[i]->name) > 0);
		CONTAINS(shell_out(), name);
	}
	CONTAINS(shell_out(), "| `multipaxos` | crash and restart | yes | node only learns | "
			      "node stops | no | any |");
	CONTAINS(shell_out(), "| `threepc` | permanent crashes only | no | no | no | no | 10% |");
	CONTAINS(shell_out(), "| `primary-backup` | crash and restart, if unsynced writes are lost "
			      "in order | only delay, pause | no | no | no | 50 ppm |");
	shell_end();
}

static void the_introduction_counts_and_links_every_protocol(void)
{
	char expected[64];
	size_t count = 0;

	shell_begin();
	EQUAL(shell("sed '/^## /q' \"$HERE/sim/docs/protocols.md\""), 0);
	for (; protocols[count] && !registry_brought(protocols[count]); count++) {
		CU_ASSERT(snprintf(expected, sizeof(expected), "[`%s`](", protocols[count]->name) >
			  0);
		CONTAINS(shell_out(), expected);
	}
	CU_ASSERT(snprintf(expected, sizeof(expected), "includes %zu protocols", count) > 0);
	CONTAINS(shell_out(), expected);
	shell_end();
}

static void the_limit_on_sessions_names_every_protocol_with_the_option(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL list protocols --markdown | awk '/^Options of/ { name = $3 }\n"
		    "  /^. `sessions` / { sub(/:/, \"\", name); print \"`\" name \"`\" }' >names\n"
		    "test -s names"),
	      0);
	EQUAL(shell("grep -F '| client sessions |' \"$HERE/protocols/common/README.md\" |\n"
		    "  cut -d '|' -f 2 | grep -o '`[a-z0-9]*`' | grep -vxFf - names"),
	      1);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

CU_TestInfo protocols_page_tests[] = {
	{"the examples run", the_examples_run},
	{"the declared fault models are listed", fault_models_are_listed},
	{"the introduction counts and links every protocol",
	 the_introduction_counts_and_links_every_protocol},
	{"the limit on sessions names every protocol with the option",
	 the_limit_on_sessions_names_every_protocol_with_the_option},
	CU_TEST_INFO_NULL,
};
