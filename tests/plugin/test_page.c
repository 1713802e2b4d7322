/* The manual's tutorials on writing a protocol, and its example CASPaxos. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

#define RUN_CASPAXOS "$ORDEAL run caspaxos.yaml --plugin ./caspaxos.so --no-plots "

static void follow_tutorial(const char *page, unsigned files, unsigned runs, unsigned looks)
{
	/* The page shows only the first seed, and nothing that needs a plot or minimization. */
	setenv("RUN_FLAGS", "--seed 1 --no-plots", 1);
	setenv("FUZZ_FLAGS", "--shrink-budget 1 --jobs 1", 1);
	follow_page(page, files, runs, looks);
	unsetenv("RUN_FLAGS");
	unsetenv("FUZZ_FLAGS");
}

static void python_tutorial_works(void)
{
	follow_tutorial("sim/docs/writing-a-protocol.md", 10, 8, 20);
	shell_end();
}

static void c_tutorial_works(void)
{
	follow_tutorial("sim/docs/writing-a-protocol-in-c.md", 8, 3, 6);
	EQUAL(shell("make -s -C kv CFLAGS='-Wall -Wextra -Werror' protocol.so"), 0);
	shell_end();
}

static void caspaxos_example_works(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/plugin/outside/caspaxos.* . && "
		    "cc -O2 -shared -fPIC -I\"$HERE\" -o caspaxos.so caspaxos.c"),
	      0);
	EQUAL(shell(RUN_CASPAXOS "--verbose >report"), 0);
	EQUAL(shell("for name in exactly-once shows-safe agreement linearizability "
		    "unique-versions; do grep \" $name  *holds\" report || exit; done"),
	      0);
	EQUAL(shell("$ORDEAL fuzz --plugin ./caspaxos.so --runs 30"), 0);
	EQUAL(shell(RUN_CASPAXOS "--bug caspaxos.takes-last-promise"), 1);
	CONTAINS(shell_out(), "violated shows-safe");
	CONTAINS(shell_out(), "on the older ballot");
	EQUAL(shell(RUN_CASPAXOS "--bug caspaxos.one-version-per-batch"), 1);
	CONTAINS(shell_out(), "violated unique-versions");
	CONTAINS(shell_out(), "two writes got version");
	shell_end();
}

CU_TestInfo page_tests[] = {
	{"the commands of writing-a-protocol.md print the output shown", python_tutorial_works},
	{"the commands of its variant in C print the output shown", c_tutorial_works},
	{"the CASPaxos example passes, and its bugs are detected", caspaxos_example_works},
	CU_TEST_INFO_NULL,
};
