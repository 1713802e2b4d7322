/* Evidence for the statements of scenarios/foreign/README.md. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

/* Applies the sed script `edit` to a shipped scenario, and runs it with a trace in out/. */
static int run_edited(const char *name, const char *edit, const char *flags)
{
	char command[400];

	shell_begin();
	snprintf(command, sizeof(command),
		 "ln -s $HERE/build . && sed '%s' $HERE/scenarios/foreign/libraft-%s.yaml > "
		 "it.yaml && "
		 "$ORDEAL run it.yaml --trace %s",
		 edit, name, flags);
	return shell(command);
}

static void acknowledgement_to_id_zero_comes_from_a_follower(void)
{
	REQUIRE("libraft");
	EQUAL(run_edited("answers-a-pointer", "", "--inspect n2"), 0);
	CONTAINS(shell_out(), "role         follower");
	EQUAL(shell("grep -q 'n2.* sends a message to server ID 0$' out/*/seed-34/trace.txt"), 0);
	shell_end();
}

static void double_vote_elects_two_leaders(void)
{
	REQUIRE("libraft");
	EQUAL(run_edited("votes-twice", "", ""), 0);
	CONTAINS(shell_out(), "finding libraft/election-safety/two-leaders");
	CONTAINS(shell_out(), "n1 was elected leader of term 3");
	CONTAINS(shell_out(), "n3 was elected leader of term 3");
	/* If n2's vote for n1 is delayed too, only n3 wins, and only the double vote is reported.
	 */
	EQUAL(run_edited("votes-twice", "s/, for: 55ms//; s/^stop_on.*/stop_on: [linearizability]/",
			 ""),
	      1);
	CONTAINS(shell_out(), "finding libraft/vote-once/double-vote");
	shell_end();
}

static void failed_snapshot_is_leaked_and_acknowledged(void)
{
	REQUIRE("libraft");
	EQUAL(run_edited("forgets-what-it-installs", "", ""), 0);
	CONTAINS(shell_out(), "n1 leaked");
	EQUAL(run_edited("acknowledges-a-failed-snapshot", "", ""), 0);
	CONTAINS(shell_out(), "PASS: seed 5 violated persist-before-send");
	CONTAINS(shell_out(), "n1 sent AppendEntriesResult to n3, on InstallSnapshot");
	shell_end();
}

static void stall_after_a_snapshot_needs_a_small_trailing_amount(void)
{
	REQUIRE("libraft");
	const char *name = "refuses-what-its-snapshot-holds";

	EQUAL(run_edited(name, "", ""), 0);
	CONTAINS(shell_out(), "PASS: seed 6 violated liveness");
	EQUAL(run_edited(name, "s/, snapshot_trailing: 5//; /^expect:/,/^stop_on/d", ""), 0);
	CONTAINS(shell_out(), "PASS: safe, linearizable and live");
	shell_end();
}

/* The pipe keeps the probe's file size limit away from its output. */
static const char *probe(const char *directory, const char *mode)
{
	char command[200];

	snprintf(command, sizeof(command),
		 "mkdir -p %s && { ./probe %s %s; echo \"status $?\"; } 2>&1 | cat", directory,
		 directory, mode);
	EQUAL(shell(command), 0);
	return shell_out();
}

static void own_io_backend_behaves_as_documented(void)
{
	REQUIRE("libraft libuv");
	shell_begin();
	EQUAL(shell("cc -o probe $HERE/tests/foreign/native/probe.c -lraft -luv"), 0);
	CONTAINS(probe("a", "append"), "append A: ok\nappend B: failed\nappend C: ok\nstatus 0");
	CONTAINS(probe("a", "load"), "log: A B C.");
	CONTAINS(probe("b", "id-zero"), "status 139"); /* 128 + SIGSEGV */
	CONTAINS(probe("c", "two-writes"), "status 139");
	CONTAINS(shell_out(), "ok\nfailed\nfailed\n");
	CONTAINS(probe("d", "trailing"), "threshold 1024, trailing 2048");
	shell_end();
}

static void manual_page_works_and_lists_every_scenario(void)
{
	REQUIRE("libraft");
	follow_page("scenarios/foreign/README.md", 0, 1, 2);
	EQUAL(shell("for file in scenarios/foreign/libraft-*.yaml; do name=${file#*libraft-}; "
		    "grep -q \"[\\`-]${name%.yaml}\\`\" $HERE/scenarios/foreign/README.md || exit "
		    "1; done"),
	      0);
	shell_end();
}

CU_TestInfo libraft_tests[] = {
	{"the acknowledgement to ID 0 comes from a follower",
	 acknowledgement_to_id_zero_comes_from_a_follower},
	{"the double vote elects two leaders", double_vote_elects_two_leaders},
	{"a failed snapshot is leaked and acknowledged",
	 failed_snapshot_is_leaked_and_acknowledged},
	{"the stall after a snapshot needs a small snapshot_trailing",
	 stall_after_a_snapshot_needs_a_small_trailing_amount},
	{"the library's own I/O backend behaves as documented",
	 own_io_backend_behaves_as_documented},
	{"the README shows real output and lists every scenario",
	 manual_page_works_and_lists_every_scenario},
	CU_TEST_INFO_NULL,
};
