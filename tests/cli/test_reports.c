/* What `ordeal run` tells a CI: files that hold every scenario and what was expected of it. */
#include "tests/tests.h"

#include <signal.h>
#include <sys/wait.h>

#include "tests/cli/shell.h"

/* The planted bug needs an isolated leader that keeps appending entries. */
#define SMALL(name, more)                                                                          \
	"scenario: 1\nname: " name "\n"                                                            \
	"cluster: {protocol: raft, nodes: 3, app: kv, options: {check_quorum_period: 4x}}\n"       \
	"workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 5, patience: 0s}\n"           \
	"run: {duration: 3s, seeds: 1..8}\nplots: []\n" more
#define CUT "faults:\n  - {at: 1s, partition: [[leader], [rest]], for: 1s}\n"

static void begin(void)
{
	shell_begin();
	shell_file("good.yaml", SMALL("good", "expect: [safe, availability: {min: 50%}]\n"));
	shell_file("bad.yaml",
		   SMALL("bad", CUT "bugs: [raft.commits-unverified]\nexpect: [safe, live]\n"));
	shell_file("unmet.yaml", SMALL("unmet", CUT "expect: [availability: {min: 100%}]\n"));
	/* The second finds nobody to hit, so that nobody knows what it would have shown. */
	shell_file("unknown.yaml",
		   SMALL("unknown", "faults: [{at: 1s, crash: n2}, {at: 2s, crash: n2}]\n"
				    "expect: [safe]\n"));
	shell_file("odd.yaml", SMALL("odd", "expectt: [safe]\n"));
}

#define ALL "good.yaml bad.yaml unmet.yaml unknown.yaml odd.yaml"

static void every_expectation_is_a_case(void)
{
	begin();
	EQUAL(shell("$ORDEAL run " ALL " --junit ci/junit.xml --tap ci/run.tap --jobs 1"), 2);
	CONTAINS(shell_out(), "passed safe and 1 more expectation in 8 runs");
	const char *text = shell_text("ci/junit.xml");

	CONTAINS(text, "<testsuites name=\"ordeal\" tests=\"11\" failures=\"3\" errors=\"1\" "
		       "time=");
	CONTAINS(text, "<testcase classname=\"good\" name=\"safe\" time=\"0.000\"/>\n");
	CONTAINS(text, "name=\"availability: {min: 50%}\" time=\"0.000\">\n      <system-out>");
	CONTAINS(text, "<failure message=\"state-machine-safety is violated (seed 1)\" "
		       "type=\"failed\">bad: raft, 3 nodes");
	CONTAINS(text, " out/bad/seed-1/");
	CONTAINS(text, " explain raft/state-machine-safety/conflicting-apply\n  verdict ");
	CONTAINS(text, "the same command at an index (Raft, Figure 3, State Machine Safety)\n");
	CONTAINS(text, " run bad.yaml --seed 1\n");
	CONTAINS(text, "<skipped message=\"the violation ended the run");
	CONTAINS(text, "type=\"failed\">unmet: raft, 3 nodes");
	CONTAINS(text, "  verdict 8 of 8 runs missed the expectation availability</failure>");
	CONTAINS(text, "type=\"inconclusive\">unknown: raft, 3 nodes");
	CONTAINS(text, "  verdict 8 of 8 runs could not be checked");
	CONTAINS(text, "<testcase classname=\"odd.yaml\" name=\"runs\" time=\"0.000\">\n"
		       "      <error message=\"odd.yaml:7:1: error: ");
	text = shell_text("ci/run.tap");
	CONTAINS(text, "TAP version 13\n1..11\nok 1 - good: safe\n");
	CONTAINS(text, "\nnot ok 4 - bad: safe\n  ---\n  outcome: failed\n");
	CONTAINS(text, "\nok 5 - bad: live # SKIP the violation ended the run");
	CONTAINS(text, "\nnot ok 11 - odd.yaml: runs\n  ---\n  outcome: error\n");
	EQUAL(shell("$ORDEAL run " ALL " --junit junit.xml --tap run.tap --jobs 3"), 2);
	EQUAL(shell("cmp junit.xml ci/junit.xml && cmp run.tap ci/run.tap"), 0);
	shell_end();
}

static void unknown_may_be_allowed(void)
{
	begin();
	EQUAL(shell("$ORDEAL run unknown.yaml good.yaml --tap a"), 3);
	CONTAINS(shell_text("a"), "\nnot ok 2 - unknown: runs\n  ---\n  outcome: inconclusive\n");
	EQUAL(shell("$ORDEAL run unknown.yaml good.yaml --tap a --allow-unknown"), 0);
	CONTAINS(shell_out(), "\nPASS: 1 of 2 scenarios inconclusive");
	CONTAINS(shell_text("a"), "\nok 2 - unknown: runs\n  ---\n  outcome: held\n");
	EQUAL(shell("$ORDEAL run unknown.yaml unmet.yaml --allow-unknown"), 1);
	shell_end();
}

static void one_may_be_printed(void)
{
	begin();
	EQUAL(shell("$ORDEAL run good.yaml --tap - --junit junit.xml"), 0);
	CU_ASSERT(!strncmp(shell_out(), "TAP version 13\n1..3\nok 1 ", 25));
	CU_ASSERT(!strstr(shell_out(), "good: raft") && !strstr(shell_out(), "PASS"));
	CONTAINS(shell_text("junit.xml"), "</testsuites>\n");
	EQUAL(shell("$ORDEAL run good.yaml --junit /dev/stdout"), 0);
	CU_ASSERT(!strncmp(shell_out(), "<?xml ", 6));
	EQUAL(shell("$ORDEAL run good.yaml --json --junit junit.xml"), 0);
	CU_ASSERT(shell_out()[0] == '{');
	EQUAL(shell("$ORDEAL run good.yaml --json --junit -"), 2);
	CONTAINS(shell_err(), "only one of these can write to standard output: --json, ");
	EQUAL(shell("$ORDEAL run good.yaml --tap - --junit -"), 2);
	EQUAL(shell("$ORDEAL run good.yaml --tap - >/dev/full"), 2);
	shell_end();
}

static void a_report_is_whole_or_not_there(void)
{
	begin();
	/* What cannot be written is known before the first run. */
	EQUAL(shell("$ORDEAL run good.yaml --tap run.tap --junit good.yaml/junit.xml"), 2);
	CONTAINS(shell_err(), "ordeal: cannot write good.yaml");
	EQUAL(shell("$ORDEAL run good.yaml --junit ."), 2);
	EQUAL(shell("$ORDEAL run good.yaml --junit ''"), 2);
	EQUAL(shell("test -e out || ls -A | grep tap"), 1);
	EQUAL(shell("$ORDEAL run good.yaml --junit /dev/full"), 2);
	CONTAINS(shell_err(), "ordeal: cannot write /dev/full: ");
	/* A link stays one. */
	EQUAL(shell("ln -s there link && $ORDEAL run good.yaml --tap link && test -L link"), 0);
	CONTAINS(shell_text("there"), "ok 3 - good: runs\n");
	/* Of runs whose results have no place, too. */
	EQUAL(shell("$ORDEAL run good.yaml --out good.yaml/out --tap run.tap"), 2);
	CONTAINS(shell_text("run.tap"), "not ok 1 - good: runs\n  ---\n  outcome: error\n"
					"  message: \"ordeal: cannot write good.yaml");
	shell_end();
}

static void an_interrupt_is_told(void)
{
	static char *const many[] = {"ordeal",       "run",   "good.yaml", "odd.yaml", "--seeds",
				     "1..100000000", "--tap", "run.tap",   NULL};
	int status = 0;

	begin();
	pid_t pid = shell_start(many);

	CU_ASSERT(shell_until("test -e out/good/seed-1"));
	EQUAL(shell("test -e run.tap"), 1);
	kill(pid, SIGTERM);
	CU_ASSERT(waitpid(pid, &status, 0) == pid);
	EQUAL(WEXITSTATUS(status), 130);
	CONTAINS(shell_text("run.tap"), "ok 1 - good: safe\n");
	CONTAINS(shell_text("run.tap"), "not ok 3 - good: runs\n  ---\n  outcome: error\n"
					"  message: \"interrupted\"\n");
	CONTAINS(shell_text("run.tap"), "not ok 4 - odd.yaml: runs\n");
	shell_end();
}

CU_TestInfo reports_tests[] = {
	{"every expectation is a case", every_expectation_is_a_case},
	{"what is unknown may be allowed", unknown_may_be_allowed},
	{"one of them may be printed, and nothing else", one_may_be_printed},
	{"a report is whole, or not there", a_report_is_whole_or_not_there},
	{"an interrupt is told", an_interrupt_is_told},
	CU_TEST_INFO_NULL,
};
