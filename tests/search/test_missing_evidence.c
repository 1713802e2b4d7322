/* The summary of a search names the observations that would add most. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define LOG "leader_elected commit_advanced "

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/protocols/external/python/ordeal.py "
		    "\"$HERE\"/tests/data/search/reader.py ."),
	      0);
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: reader, nodes: 1, app: register}\n"
		   "nemesis: []\nnetwork: {default: {latency: 1ms, duplicate: 0%}}\n"
		   "workload: {clients: 1, arrival: constant, rate: 40/s, starts: 0s,\n"
		   "  mix: {read: 50%, write: 50%}}\nrun: {duration: 500ms, safety_only: true}\n");
}

/* Fuzzes reader.py with these arguments, and returns the output without its line breaks. */
static const char *fuzz(const char *arguments, const char *flags)
{
	char command[400];

	snprintf(command, sizeof(command),
		 "$ORDEAL fuzz s.yaml --exec 'python3 reader.py %s' --runs 2 %s >output && "
		 "tr -s '\\n ' ' ' <output",
		 arguments, flags);
	EQUAL(shell(command), 0);
	return shell_out();
}

static void unlogged_reads_need_their_confirmation(void)
{
	begin();
	CONTAINS(fuzz(LOG "read_served", "--jobs 1"),
		 "evidence reader serves unlogged reads, but reports no leader_acknowledged or "
		 "read_confirmed for read-confirmation; see: ordeal explain read_confirmed");
	CU_ASSERT(!strstr(shell_out(), "no read_served"));
	shell_end();
}

static void the_suggestions_follow_the_behaviour(void)
{
	begin();
	CONTAINS(fuzz("leader_elected", "--jobs 2"), "or read_confirmed");
	CONTAINS(shell_out(), "but reports no read_served");
	CU_ASSERT(!strstr(shell_out(), "commit_advanced")); /* It would be the third. */
	CONTAINS(
		fuzz("leader_elected logs-reads", "--jobs 1 --json"),
		"\"missing_evidence\": [ { \"protocol\": \"reader\", \"behaviour\": \"replicates a "
		"log\", \"observations\": [ \"commit_advanced\" ], \"checker\": "
		"\"commit-durable\" } ]");
	CU_ASSERT(!strstr(fuzz(LOG "read_served read_confirmed leader_acknowledged", "--jobs 1"),
			  "reports no"));
	CONTAINS(fuzz("promised proposed accepted chosen logs-reads", "--jobs 1"),
		 "no last_vote_sent for ballot-guards; see: ordeal explain last_vote_sent");
	shell_end();
}

static void a_built_in_protocol_gets_no_suggestion(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz --protocol multipaxos --runs 5 --jobs 1 --json"), 0);
	CONTAINS(shell_out(), "\"missing_evidence\": []");
	shell_end();
}

CU_TestInfo missing_evidence_tests[] = {
	{"unlogged reads need their confirmation", unlogged_reads_need_their_confirmation},
	{"the suggestions follow the behaviour", the_suggestions_follow_the_behaviour},
	{"a built-in protocol gets no suggestion", a_built_in_protocol_gets_no_suggestion},
	CU_TEST_INFO_NULL,
};
