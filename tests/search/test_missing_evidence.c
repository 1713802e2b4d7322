/* The summary of a search counts the missing observations, and gives the command that prints the
 * calls of the most useful ones. With --verbose, that command names all of them. It also warns of
 * behaviour that escapes a checker. None of this changes the exit status. */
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
	CONTAINS(shell_out(), "\nenv_observe(env, SAW_VOTED, term, candidate, 0, NULL, 0);");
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

static void a_protocol_without_observations_gets_a_suggestion(void)
{
	begin();
	CONTAINS(fuzz("logs-reads", "--jobs 1"), "--calls python commit_advanced");
	CONTAINS(fuzz("in-memory sends", "--jobs 1"), "--calls python leader_elected");
	CONTAINS(fuzz("in-memory sends own_logs needs_all_members", "--jobs 1"),
		 "--calls python txn_decided");
	CU_ASSERT(!strstr(fuzz("in-memory", "--jobs 1"), "--calls"));
	CONTAINS(fuzz("sends commit_advanced", "--jobs 1"), "--calls python leader_elected");
	shell_end();
}

#define DISCARD_WARNING "\"discard-without-compacted\""

static void an_unchecked_discard_gets_a_warning(void)
{
	static const struct {
		const char *arguments;
		bool warns;
	} cases[] = {
		{LOG "snapshots discards", true},
		{LOG "discards enforces_guards", true},
		{LOG "snapshots discards enforces_guards", false}, /* It is checked anyway. */
		{LOG "snapshots discards compacted", false},
		{LOG "snapshots", false},
		{"discards own_logs", false},
	};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++)
		EQUAL(strstr(fuzz(cases[i].arguments, "--jobs 1 --json"), DISCARD_WARNING) != NULL,
		      cases[i].warns);
	shell_end();
}

/* Runs `command` on partial_raft.py with these arguments, and returns whether its JSON has `word`.
 * Every read overlaps a round of heartbeats, and the leader fails once. */
static bool raft_reports(const char *command, const char *arguments, const char *word)
{
	char line[600];

	EQUAL(shell("cp \"$HERE\"/tests/data/search/partial_raft.py "
		    "\"$HERE\"/sim/cli/template/from/python/raft.py ."),
	      0);
	shell_file("r.yaml",
		   "scenario: 1\nname: r\ncluster: {protocol: my-raft, nodes: 3, app: register}\n"
		   "nemesis: []\nnetwork: {default: {latency: 'uniform(1ms, 9ms)'}}\n"
		   "workload: {clients: 8, arrival: poisson, rate: 200/s,\n"
		   "  mix: {read: 90%, write: 10%}}\n"
		   "faults: [{at: 1s, crash: leader, for: 300ms}]\n"
		   "run: {duration: 2s, heal: 1800ms, strict: true}\n");
	snprintf(line, sizeof(line),
		 "$ORDEAL %s r.yaml --exec 'python3 partial_raft.py %s' --jobs 1 --json", command,
		 arguments);
	const int status = shell(line);

	EQUAL(status, strstr(shell_out(), "\"read-without-quorum\"") ? 3 : 0);
	return strstr(shell_out(), word) != NULL;
}

#define RUN         "run --no-plots --seeds 1..1"
#define FUZZ        "fuzz --runs 2"
#define NO_EVIDENCE "-leader_acknowledged -read_confirmed "
#define NO_QUORUM   "\"read-without-quorum\""
#define NO_VOTES    "plain-fields -voted -vote_stored "

static void a_read_without_a_quorum_is_inconclusive(void)
{
	begin();
	CU_ASSERT(raft_reports(RUN, NO_EVIDENCE "early-round", NO_QUORUM));
	CU_ASSERT(!raft_reports(RUN, NO_EVIDENCE, NO_QUORUM));
	CU_ASSERT(!raft_reports(RUN, NO_EVIDENCE "early-round +lease_held", NO_QUORUM));
	CU_ASSERT(!raft_reports(RUN, NO_EVIDENCE "early-round fixed-leader", NO_QUORUM));
	shell_end();
}

static void reads_without_evidence_or_a_lease_get_a_warning(void)
{
	static const char warning[] = "\"reads-without-evidence\"";

	begin();
	CONTAINS(fuzz(LOG "read_served", "--jobs 1 --json"), warning);
	CONTAINS(fuzz(LOG, "--jobs 1 --json"), warning);
	CU_ASSERT(!strstr(fuzz(LOG "read_served lease_held", "--jobs 1 --json"), warning));
	CU_ASSERT(!strstr(fuzz(LOG "logs-reads", "--jobs 1 --json"), warning));
	shell_end();
}

static void a_promise_with_nothing_to_check_gets_a_warning(void)
{
	begin();
	CU_ASSERT(raft_reports(FUZZ, NO_VOTES "-term_entered", "\"promise-unchecked\""));
	CONTAINS(shell_out(), "\"term_entered\"");
	CU_ASSERT(raft_reports(FUZZ, NO_VOTES, "\"promise-unchecked\""));
	CU_ASSERT(raft_reports(FUZZ, "-voted -vote_stored", "\"weak_checks\": []"));
	CU_ASSERT(raft_reports(FUZZ, "plain-fields", "\"weak_checks\": []"));
	shell_end();
}

/* These have a fixed leader, one node, another group's log, or an appointed leader. */
static void the_templates_get_no_false_hint(void)
{
	shell_begin();
	EQUAL(shell("for from in '' single counter primarybackup; do "
		    "$ORDEAL init p$from ${from:+--from $from} >/dev/null && "
		    "make -sC p$from fuzz CFLAGS= FUZZ_RUNS=20 FUZZ_FLAGS='--jobs 1 --json' >json; "
		    "grep -q '\"missing_evidence\": \\[\\]' json && "
		    "grep -q '\"weak_checks\": \\[\\]' json && ! grep read-without json || exit; "
		    "done"),
	      0);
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
	{"a protocol without observations gets a suggestion",
	 a_protocol_without_observations_gets_a_suggestion},
	{"an unchecked discard gets a warning", an_unchecked_discard_gets_a_warning},
	{"a read without a quorum is inconclusive", a_read_without_a_quorum_is_inconclusive},
	{"reads without evidence or a lease get a warning",
	 reads_without_evidence_or_a_lease_get_a_warning},
	{"a promise with nothing to check gets a warning",
	 a_promise_with_nothing_to_check_gets_a_warning},
	{"the templates get no false hint", the_templates_get_no_false_hint},
	CU_TEST_INFO_NULL,
};
