/* The files of the trace viewer, as the commands write them. test.js opens them in a browser. */
#include "sim/results/io/json_scan.h"
#include "tests/cli/shell.h"
#include "tests/plugin/page.h"
#include "tests/tests.h"

#define EXAMPLES "$HERE/reports/viewer/examples"
#define FAILING  "$ORDEAL run " EXAMPLES "/figure-8.yaml --quiet"

static struct json_span span_of(const char *text)
{
	return (struct json_span){text, strlen(text)};
}

static bool scans(const char *text)
{
	struct json_scan scan = scan_begin(span_of(text));
	struct json_span key, value;

	while (scan_next(&scan, &key, &value))
		;
	return !scan.invalid;
}

static void scanner_finds_members(void)
{
	static const char *const invalid[] = {"",         "3",           "{",          "{\"a\"}",
					      "{\"a\":}", "{\"a\":\"\\", "{\"a\":[1}", "{} x"};
	struct json_span object = span_of("{\"a\":{\"b\":[1,\"}\\\"\"]}, \"b\" : \"n12\" }");

	CU_ASSERT(scan_is(scan_member(object, "a"), "{\"b\":[1,\"}\\\"\"]}"));
	CU_ASSERT(scan_is(scan_member(object, "b"), "\"n12\""));
	EQUAL(scan_number(scan_member(object, "b")), 12);
	EQUAL(scan_member(object, "c").size, 0);
	CU_ASSERT(scans("[]") && scans("{}") && scans(object.text));
	for (size_t i = 0; i < sizeof(invalid) / sizeof(invalid[0]); i++)
		CU_ASSERT_FALSE(scans(invalid[i]));
}

static void only_failing_runs_get_a_page(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell(FAILING " && cp out/latest/run.html first.html"), 0);
	EQUAL(shell("head -c 2000 first.html | grep -A 2 '<noscript>'"), 0);
	CONTAINS(shell_out(), "figure-8, seed 1: leader-completeness violated</h1>");
	CONTAINS(shell_out(), "figure-8.yaml --seed 1</pre>");
	EQUAL(shell("grep -q 'Copyright.*Mike Bostock' first.html"), 0);
	EQUAL(shell(FAILING " && cmp first.html out/latest/run.html && ls out/figure-8"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "before"));
	EQUAL(shell("rm out/latest/run.html && $ORDEAL report out/latest --plots leaders && "
		    "cmp first.html out/latest/run.html"),
	      0);
	EQUAL(shell("$ORDEAL run " EXAMPLES
		    "/election.yaml --trace && test ! -e out/latest/run.html"),
	      0);
	shell_end();
}

static void a_run_without_a_trace_is_repeated(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell(FAILING
		    " && mv out/latest/run.html first.html && rm out/latest/trace.jsonl && "
		    "$ORDEAL report out/latest --viewer && cmp first.html out/latest/run.html"),
	      0);
	EQUAL(shell("sed -i 's/is: 10ms/is: 11ms/' out/latest/scenario.yaml && "
		    "$ORDEAL report out/latest --viewer"),
	      2);
	CONTAINS(shell_err(), "this build does not repeat its run");
	shell_end();
}

static void invalid_input_keeps_the_page(void)
{
	REQUIRE("viewer");
	static const char *const cases[][2] = {
		{"$R --from soon", "expected an event number"},
		{"$R --from 50 --to 40", "select no event; accepted: events 0 to "},
		{"$R --from 9999", "select no event"},
		{"$R --from 999s", "after the end of the run; accepted: times up to "},
		{"$R --from 2ns --to 1ns", "select no event"},
		{"$R --viewer --compare", "cannot be combined"},
		{"$R --notes none.json", "none.json: "},
		{"echo '[{' > n.json; $R --notes n.json", "n.json:2: "},
		{"echo '[{\"at\": 1}]' > n.json; $R --notes n.json", "note 1 is invalid"},
		{"head -n 20 good > $F; $R --viewer", "trace.jsonl:20: the trace is incomplete"},
		{"sed '5s/}$//' good > $F; $R --viewer", "trace.jsonl:5: invalid record"},
		{"sed 1d good > $F; $R --viewer", "trace.jsonl:1: no trace header"},
		{"sed '1s/\"version\":1/\"version\":2/' good > $F; $R --viewer", "newer version"},
		{"sed '$s/\"fingerprint\":\"/&0/' good > $F; $R --viewer", "of another run"},
	};
	char line[400];

	shell_begin();
	EQUAL(shell(FAILING
		    " && cp out/latest/run.html first.html && cp out/latest/trace.jsonl good"),
	      0);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line),
			 "R=\"$ORDEAL report out/latest\" F=out/latest/trace.jsonl; %s",
			 cases[i][0]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	EQUAL(shell("cmp first.html out/latest/run.html"), 0);
	EQUAL(shell("echo mine > out/latest/run.html; $ORDEAL report out/latest --viewer"), 2);
	CU_ASSERT_STRING_EQUAL(shell_text("out/latest/run.html"), "mine\n");
	shell_end();
}

static void indexes_link_to_pages(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL sweep " EXAMPLES "/figure-8.yaml --vary workload.timeout=20s,30s "
		    "--no-plots --dir failing"),
	      0);
	CONTAINS(shell_out(), "failing/index.html");
	CONTAINS(shell_text("failing/index.html"), "href=\"runs/point-1/seed-1/run.html\"");
	EQUAL(shell("grep -c -e '--set workload.timeout=20s --seed 1</pre>' "
		    "failing/runs/point-1/*/run.html "
		    "&& test ! -e failing/runs/point-2"),
	      0);
	EQUAL(shell("$ORDEAL sweep " EXAMPLES "/election.yaml --vary cluster.nodes=3,5 --no-plots "
		    "--viewer --dir passing && test -s passing/runs/point-2/seed-1/run.html"),
	      0);
	CONTAINS(shell_text("passing/index.html"), "href=\"runs/point-2/seed-1/run.html\"");
	EQUAL(shell("$ORDEAL fuzz " EXAMPLES "/figure-8.yaml --runs 1 --jobs 1 "
		    "--found found >/dev/null; cd found && "
		    "test -s \"$(grep -o -m 1 '[^\"]*/run.html' index.html)\""),
	      0);
	shell_end();
}

static void an_inconclusive_finding_gets_a_page(void)
{
	REQUIRE("viewer");
	shell_begin();
	EQUAL(shell("$ORDEAL fuzz " EXAMPLES "/election.yaml --runs 1 --jobs 1 "
		    "--set run.max_events=20 --verbose"),
	      3);
	CONTAINS(shell_out(), "found/index.html");
	EQUAL(shell("cd found && grep -q 'unknown</h1>' $(grep -o -m 1 '[^\"]*/run.html' "
		    "index.html)"),
	      0);
	shell_end();
}

static void the_trace_lists_messages_in_flight(void)
{
	shell_begin();
	/* A timeout and an fsync, after which the candidate's two vote requests leave. */
	EQUAL(shell("$ORDEAL run " EXAMPLES "/election.yaml --until 2 --trace --no-plots --quiet; "
		    "tail -n 1 out/latest/trace.jsonl"),
	      0);
	CONTAINS(shell_out(), "\"in_flight_count\":2,\"in_flight\":[{\"due\":");
	CONTAINS(shell_out(), "\"sent\":1,\"class\":\"protocol\",\"type\":\"RequestVote\"");
	shell_end();
}

static void messages_depart_no_earlier_than_the_heal(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: zab, app: kv, nodes: 3}\n"
			     "run: {duration: 2s, heal: 1s}\nfaults: [{at: 500ms, crash: n3}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --seed 1 --trace --no-plots --quiet"), 0);
	EQUAL(shell("sed -n '/\"kind\":\"heal\"/,$p' out/latest/trace.jsonl | "
		    "grep -m 1 '\"from\":\"n3\"'"),
	      0);
	CONTAINS(shell_out(), "\"departure_time\":\"1000000000\"");
	shell_end();
}

static void a_build_without_d3_has_no_viewer(void)
{
	shell_begin();
	EQUAL(shell("$HERE/reports/viewer/embed.sh nowhere > v.c && cc -I$HERE -fsyntax-only v.c"),
	      0);
	CONTAINS(shell_err(), "the trace viewer is left out");
	CONTAINS(shell_text("v.c"), "= {\n\tNULL,\n};");
	shell_end();
}

static void manual_commands_work(void)
{
	REQUIRE("viewer");
	follow_page("sim/docs/failures.md", 0, 3, 10);
	follow_page("sim/docs/reference/findings.md", 1, 1, 1);
	shell_end();
}

CU_TestInfo viewer_tests[] = {
	{"the JSON scanner finds members and rejects broken text", scanner_finds_members},
	{"only failing runs get a page, and always the same one", only_failing_runs_get_a_page},
	{"a run without a trace is repeated and verified", a_run_without_a_trace_is_repeated},
	{"invalid input is refused and keeps the page", invalid_input_keeps_the_page},
	{"sweeps and fuzzing link to their pages", indexes_link_to_pages},
	{"an inconclusive finding gets a page", an_inconclusive_finding_gets_a_page},
	{"the trace lists the messages in flight at the end", the_trace_lists_messages_in_flight},
	{"a node that the heal restarts sends at that time",
	 messages_depart_no_earlier_than_the_heal},
	{"a build without d3 leaves the viewer out", a_build_without_d3_has_no_viewer},
	{"the commands of the manual print what it shows", manual_commands_work},
	CU_TEST_INFO_NULL,
};
