/* The last line of each testing command, the length of its output, and the labels that it uses. */
#include "tests/tests.h"

#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"

#define SHORT "--seeds 1..2 --duration 3s --no-plots"
#define STALE "raft/majority-partition --bug raft.serves-stale-reads --seed 1 --until 9s --no-plots"

enum { PASS_LINES_MAX = 7, VIOLATION_LINES_MAX = 20 };

static void expect_verdict(const char *word, int status, const char *arguments)
{
	EQUAL(shell_taking(text_printf("$ORDEAL %s >text 2>&1", arguments)), status);
	EQUAL(shell_taking(text_printf("tail -n 1 text | grep '^%s: .' && "
				       "test $(grep -cE '^(PASS|FAIL|INCONCLUSIVE)' text) = 1",
				       word)),
	      0);
}

static void expect_short_pass(const char *arguments)
{
	expect_verdict("PASS", 0, arguments);
	CU_ASSERT(text_line_count(shell_text("text")) <= PASS_LINES_MAX);
}

static void a_plain_pass_is_short(void)
{
	shell_begin();
	expect_short_pass("run raft --crash leader " SHORT);
	expect_short_pass("check out/latest/history.jsonl");
	expect_short_pass("run 2pc --crash coordinator --seeds 1..2 --no-plots");
	expect_short_pass("run epaxos " SHORT);
	expect_short_pass("fuzz raft --runs 5");
	expect_short_pass("compare raft paxos " SHORT);
	expect_short_pass("sweep raft --nodes 3,5 " SHORT);
	expect_short_pass("explore synod --requests 1");
	shell_end();
}

static void a_failure_ends_with_its_verdict(void)
{
	shell_begin();
	expect_verdict("FAIL", 1, "run " STALE);
	CU_ASSERT(text_line_count(shell_text("text")) <= VIOLATION_LINES_MAX);
	expect_verdict("FAIL", 1, "check out/latest/history.jsonl");
	expect_verdict("FAIL", 2, "check out/latest/history.jsonl missing.jsonl");
	expect_verdict("FAIL", 1, "run raft --crash all --set expect.latency.p99=100ms " SHORT);
	expect_verdict("FAIL", 1,
		       "sweep zoo/06-ignores-log --nodes 3,5 --set expect=[safe] --no-plots");
	expect_verdict("FAIL", 1,
		       "compare raft paxos --crash all --set expect.latency.p99=100ms " SHORT);
	expect_verdict("FAIL", 1, "explore raft --bug raft.quorum-too-small");
	expect_verdict("FAIL", 0,
		       "fuzz raft --bug raft.quorum-too-small --fail-fast --shrink-budget 1 "
		       "--findings-exit 0");
	shell_end();
}

static void only_status_0_is_a_pass(void)
{
	shell_begin();
	shell_file("broken.yaml", "scenario: 1\ncluster: {protocol: none}\n");
	expect_verdict("INCONCLUSIVE", 3, "run beyond/lying-sync --seed 1 --no-plots");
	expect_verdict("PASS", 0, "run beyond/lying-sync --seed 1 --no-plots --allow-unknown");
	CONTAINS(shell_out(), "--allow-unknown");
	expect_verdict("INCONCLUSIVE", 3, "run raft beyond/lying-sync --seed 1 --no-plots");
	expect_verdict("INCONCLUSIVE", 2, "run raft broken.yaml " SHORT);
	expect_verdict("INCONCLUSIVE", 2, "check out/latest/history.jsonl missing.jsonl");
	expect_verdict("INCONCLUSIVE", 3, "explore raft --requests 2 --timeouts 5 --states 10");
	EQUAL(shell("$ORDEAL run broken.yaml"), 2);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void a_pass_names_what_it_tolerates(void)
{
	shell_begin();
	shell_file("known", "raft/leader-completeness/leader-missing-entry\n");
	expect_verdict("PASS", 0,
		       "sweep zoo/06-ignores-log --nodes 3,5 --seeds 1..1 --set expect=[safe] "
		       "--known known --no-plots");
	CONTAINS(shell_out(), "known");
	expect_verdict("PASS", 0,
		       "sweep beyond/lying-sync --vary run.strict=false,true --seeds 1..1 "
		       "--allow-unknown --no-plots");
	CONTAINS(shell_out(), "--allow-unknown");
	EQUAL(shell("$ORDEAL fuzz raft --runs 2 --shard 1/2 --db 1.db"), 0);
	expect_verdict("PASS", 0, "merge 1.db --allow-unknown");
	CONTAINS(shell_out(), "incomplete");
	EQUAL(shell("$ORDEAL fuzz raft --bug raft.quorum-too-small --fail-fast --shrink-budget 1"),
	      1);
	expect_verdict("FAIL", 1,
		       "fuzz raft --bug raft.quorum-too-small --runs 1 --set cluster.nodes=1");
	CONTAINS(shell_out(), "saved finding");
	expect_verdict("PASS", 0, "fuzz abd --runs 5 --found other");
	CONTAINS(shell_text("text"), "not checked progress");
	shell_end();
}

static void documents_have_no_verdict_line(void)
{
	static const char *const commands[] = {
		"run raft " SHORT, "fuzz raft --runs 2", "compare raft paxos " SHORT,
		"sweep raft --nodes 3,5 " SHORT, "explore synod --requests 1"};

	shell_begin();
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		EQUAL(shell_taking(text_printf(
			      "$ORDEAL %s --json | python3 -m json.tool >/dev/null && "
			      "$ORDEAL %s --junit - | tail -n 1 | grep -x '</testsuites>' && "
			      "! $ORDEAL %s --tap - | grep ^PASS",
			      commands[i], commands[i], commands[i])),
		      0);
	}
	EQUAL(shell("$ORDEAL run raft --quiet " SHORT), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	expect_verdict("FAIL", 1, "run --quiet " STALE);
	EQUAL(shell("$ORDEAL run --junit - " STALE " | grep -E '^(PASS|FAIL)'"), 1);
	shell_end();
}

static void only_a_terminal_gets_colour(void)
{
	shell_begin();
	shell_file("terminal.py", "import pty, sys\npty.spawn(sys.argv[1:])\n");
	EQUAL(shell("TERM=xterm NO_COLOR= python3 terminal.py $ORDEAL run raft " SHORT
		    " </dev/null"),
	      0);
	CONTAINS(shell_out(), "\033[1;32mPASS\033[0m");
	EQUAL(shell("TERM=xterm NO_COLOR=1 python3 terminal.py $ORDEAL run raft " SHORT
		    " </dev/null"),
	      0);
	CU_ASSERT(strstr(shell_out(), "PASS: ") && !strstr(shell_out(), "\033[1;"));
	EQUAL(shell("TERM=xterm NO_COLOR= $ORDEAL run raft " SHORT), 0);
	CU_ASSERT_PTR_NULL(strchr(shell_out(), '\033'));
	shell_end();
}

static void a_dumb_terminal_gets_no_escape_sequence(void)
{
	shell_begin();
	shell_file("terminal.py", "import pty, sys\npty.spawn(sys.argv[1:])\n");
	EQUAL(shell("TERM=dumb python3 terminal.py $ORDEAL fuzz raft --jobs 1 --for 3s </dev/null"),
	      0);
	CU_ASSERT(*shell_out() && !strchr(shell_out(), '\033'));
	shell_end();
}

static void a_search_tells_each_finding_once(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz raft --bug raft.ignores-log --runs 60 >text"), 1);
	EQUAL(shell("test $(grep -c ' event  node ' text) = $(grep -c '^violated \\[' text) && "
		    "test $(ls found/*.yaml | wc -l) -gt $(grep -c '^violated \\[' text) && "
		    "for file in found/*.yaml; do grep -qF $file text || exit 1; done"),
	      0);
	EQUAL(shell("$ORDEAL fuzz raft --bug raft.ignores-log --runs 60 --found again --verbose "
		    ">text"),
	      1);
	EQUAL(shell("test $(grep -c ' event  node ' text) = $(ls again/*.yaml | wc -l)"), 0);
	shell_end();
}

/* The labels are those of the rows, the headings of the tables, and the verdicts. */
static void explain_knows_every_label(void)
{
	shell_begin();
	EQUAL(shell("{ $ORDEAL run raft --regions 3 --crash leader --seeds 1..2; "
		    "$ORDEAL run 2pc --crash coordinator " SHORT "; $ORDEAL run " STALE "; "
		    "$ORDEAL run raft --crash all --set expect.latency.p99=100ms " SHORT "; "
		    "$ORDEAL run beyond/lying-sync zoo/69-skips-holes zoo/64-takes-any-value "
		    "zoo/01-vote-not-persisted --no-plots; "
		    "$ORDEAL fuzz raft --runs 3; $ORDEAL fuzz raft --bug raft.ignores-log --runs "
		    "30; "
		    "$ORDEAL fuzz raft --runs 1; $ORDEAL compare raft 2pc --crash leader " SHORT
		    "; "
		    "$ORDEAL explore synod --requests 1; "
		    "$ORDEAL explore raft --bug raft.quorum-too-small; } >text; "
		    "{ sed -nE 's/^(  [a-z][a-z -]{12}) [^ ].*/\\1/p' text | grep -v ' event '; "
		    "grep -E '^protocol  | event  node ' text | sed 's/ (.*//; s/;.*//; s/, ms//g; "
		    "s/  */&\\n/g; s/in \\n/in /'; "
		    "grep -oE '^(PASS|FAIL|INCONCLUSIVE|note)' text; } | "
		    "sed 's/^ *//; s/ *$//' | grep . | sort -u >labels"),
	      0);
	CU_ASSERT(text_line_count(shell_text("labels")) > 35);
	EQUAL(shell("while read -r label; do $ORDEAL explain \"$label\" 2>&1 | head -n 1 | "
		    "grep -qE '\\((label of a summary|term|reason|verdict)\\)$' || echo "
		    "\"$label\"; "
		    "done <labels"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void json_has_the_printed_measurements(void)
{
	shell_begin();
	EQUAL(shell("python3 $HERE/tests/cli/measurements.py $ORDEAL"), 0);
	shell_end();
}

CU_TestInfo verdict_line_tests[] = {
	{"a plain pass takes at most seven lines", a_plain_pass_is_short},
	{"a failure ends with its verdict", a_failure_ends_with_its_verdict},
	{"an error or a doubt is no pass", only_status_0_is_a_pass},
	{"a pass names what it tolerates", a_pass_names_what_it_tolerates},
	{"a document has no verdict line", documents_have_no_verdict_line},
	{"only a terminal gets colour", only_a_terminal_gets_colour},
	{"a dumb terminal gets no escape sequence", a_dumb_terminal_gets_no_escape_sequence},
	{"a search tells each finding once", a_search_tells_each_finding_once},
	{"explain knows every label of the summaries", explain_knows_every_label},
	{"JSON has the printed measurements", json_has_the_printed_measurements},
	CU_TEST_INFO_NULL,
};
