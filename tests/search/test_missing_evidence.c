/* The summary of a search counts the missing observations, and gives the command that prints the
 * calls of the most useful ones. With --verbose, that command names all of them. */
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
	CONTAINS(fuzz(LOG "read_served", "--jobs 1"), "observations 2 missing");
	EQUAL(shell("sed -n 's/.* start with //p' output | sh | grep '^self'"), 0);
	EQUAL(strcmp(shell_out(), "self.observe(\"leader_acknowledged\", leader, term)\n"
				  "self.observe(\"read_confirmed\", request, term)\n"),
	      0);
	shell_end();
}

static void the_suggestions_follow_the_behaviour(void)
{
	begin();
	CONTAINS(fuzz("leader_elected", "--jobs 2 --verbose"),
		 "python commit_advanced leader_acknowledged read_confirmed read_served");
	CONTAINS(
		fuzz("leader_elected logs-reads", "--jobs 1 --json"),
		"\"missing_evidence\": [ { \"protocol\": \"reader\", \"behaviour\": \"replicates a "
		"log\", \"observations\": [ \"commit_advanced\" ], \"checker\": "
		"\"commit-durable\" } ]");
	CU_ASSERT(!strstr(fuzz(LOG "read_served read_confirmed leader_acknowledged", "--jobs 1"),
			  "--calls"));
	CONTAINS(fuzz("promised proposed accepted chosen logs-reads", "--jobs 1"),
		 "explain --calls python last_vote_sent");
	shell_end();
}

#define RAFT "commit_advanced vote_stored votes_requested candidate_endorsed voted follower_matched"

static void one_search_names_the_later_suggestions_too(void)
{
	begin();
	CONTAINS(fuzz("logs-reads term_entered leader_elected", "--jobs 1 --verbose"),
		 "--calls python " RAFT);
	CONTAINS(fuzz("logs-reads term_entered", "--jobs 1 --verbose"),
		 "commit_advanced leader_elected vote_stored");
	CU_ASSERT(!strstr(fuzz("logs-reads term_entered leader_elected " RAFT, "--jobs 1"),
			  "--calls"));
	shell_end();
}

#define CALLS "python3 \"$HERE\"/tests/external/calls.py $ORDEAL "

/* tests/external/sdk.sh does the same for Go, Rust and Java. */
static void the_printed_calls_work(void)
{
	begin();
	EQUAL(shell(CALLS "write c >calls.c && cc -Werror -shared -fPIC -I\"$HERE\" calls.c -o "
			  "calls.so && " CALLS "check --plugin ./calls.so"),
	      0);
	EQUAL(shell("for language in python wire; do rm -r out && " CALLS
		    "write $language >node.py && " CALLS
		    "check --exec 'python3 node.py' || exit; done"),
	      0);
	shell_end();
}

static void calls_need_a_known_language_and_known_names(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL explain --calls c SAW_VOTED"), 0);
	CONTAINS(shell_out(),
		 "no pre-vote.\nenv_observe(env, SAW_VOTED, term, candidate, 0, NULL, 0);");
	EQUAL(shell("$ORDEAL explain --calls go term_entered"), 0);
	CONTAINS(shell_out(), "env.Observe(\"term_entered\", term)");
	EQUAL(shell("$ORDEAL explain --calls go "
		    "$(sed '1,/^## Raft/d' \"$HERE\"/sim/docs/observations.md | "
		    "grep -o '`[a-z_]*(' | tr -d '`(')"),
	      0);
	EQUAL(shell("$ORDEAL explain --calls pyton voted"), 2);
	CONTAINS(shell_err(), "python");
	EQUAL(shell("$ORDEAL explain --calls go voted vote_stord"), 2);
	CONTAINS(shell_err(), "vote_stored");
	EQUAL(strlen(shell_out()), 0);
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
	{"one search names the later suggestions too", one_search_names_the_later_suggestions_too},
	{"the printed calls work", the_printed_calls_work},
	{"calls need a known language and known names",
	 calls_need_a_known_language_and_known_names},
	CU_TEST_INFO_NULL,
};
