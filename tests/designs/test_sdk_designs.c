/* Self-test: the checkers accept the designs in python/designs.py, and detect their bugs. */
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define SET(option) " --set cluster.options." option
#define PLAIN       SET("group_commit=false") SET("late_sends=false")
#define SENT_EARLY  "persist-before-send/sent-before-durable"
/* A bug may do damage before it breaks its own rule. The search then continues. */
#define OTHER_CHECKERS "follower-match commit-durable usefulness liveness progress"

/* Fuzzes with default settings, and expects the finding, or a pass if it is NULL. */
static void expect(const char *protocol, const char *flags, unsigned runs, const char *finding)
{
	char line[700];

	snprintf(line, sizeof(line),
		 "rm -rf found out; printf '%%s\\n' %s > known; PYTHONDONTWRITEBYTECODE=1 "
		 "PYTHONPATH=$HERE/sim/cli/template/from/python:$HERE/protocols/external/python "
		 "$ORDEAL fuzz --exec \"python3 $HERE/tests/designs/python/designs.py %s\" "
		 "--jobs 1 --known known --fail-fast --shrink-budget 1 --runs %u --seed %u %s",
		 finding ? OTHER_CHECKERS : "", protocol, runs, samples_seed(1), flags);
	const int status = shell(line), expected = finding ? 1 : 0;

	if (status != expected)
		printf("\n%s\n%s%s", line, shell_out(), shell_err());
	EQUAL(status, expected);
	if (finding)
		CONTAINS(shell_out(), finding);
}

static void designs_pass(void)
{
	shell_begin();
	expect("raft", "", samples_count(5, 20, 1000), NULL);
	expect("multipaxos", "", samples_count(5, 20, 1000), NULL);
	expect("twopc", "", samples_count(5, 20, 1000), NULL);
	shell_end();
}

static void single_designs_pass(void)
{
	const unsigned runs = samples_count(25, 25, 300);

	shell_begin();
	expect("multipaxos", SET("group_commit=true") SET("late_sends=false"), runs, NULL);
	expect("twopc", SET("group_commit=true") SET("late_sends=false"), runs, NULL);
	expect("twopc", PLAIN SET("late_phase_2=true"), runs, NULL);
	expect("raft", PLAIN SET("resigns=true"), runs, NULL);
	shell_end();
}

static void broken_neighbours_fail(void)
{
	static const struct {
		const char *protocol, *flags, *finding;
	} neighbours[] = {
		{"raft", "--bug designs.syncs-before-write" PLAIN, SENT_EARLY},
		{"raft", "--bug designs.flushes-newer-writes", SENT_EARLY},
		{"multipaxos", "--bug designs.flushes-newer-writes", SENT_EARLY},
		{"multipaxos", "--bug designs.acks-repeat-early", SENT_EARLY},
		{"twopc", "--bug designs.flushes-newer-writes", SENT_EARLY},
		{"twopc", "--bug designs.acks-repeat-early", SENT_EARLY},
		{"twopc", "--bug designs.acks-decision-early", SENT_EARLY},
		{"twopc", "--bug designs.keeps-read-locks", "lock-leaked"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(neighbours) / sizeof(neighbours[0]); i++)
		expect(neighbours[i].protocol, neighbours[i].flags, 500, neighbours[i].finding);
	shell_end();
}

CU_TestInfo sdk_designs_tests[] = {
	{"group commit, late sends and background phases pass", designs_pass},
	{"group commit, a late phase 2 and a term limit pass", single_designs_pass},
	{"fuzzing detects each broken neighbour", broken_neighbours_fail},
	CU_TEST_INFO_NULL,
};
