/* Race reports and assertions of servers and of Maelstrom programs. */
#include "sim/base/text_buffer.h"
#include "sim/results/report/report.h"
#include "sim/supervisor/findings/race_report.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN          "$ORDEAL run s.yaml --jobs 1 --no-plots"
#define FUZZ         "$ORDEAL fuzz s.yaml --jobs 1 --runs 2"
#define HEADING      "WARNING: ThreadSanitizer: data race (pid=1)\n"
#define ENABLED      "  assertions: true\n"
#define CRASH        "faults: [{at: 500ms, crash: n1}]"
#define COUNT(array) (sizeof(array) / sizeof(*(array)))

/* Runs a script, in which `a ID CONDITION` prints a record. `rest` continues the section. */
static int run_as(const char *section, const char *script, const char *rest)
{
	char *scenario = text_printf("scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: "
				     "{clients: 0}\nexpect: [safe]\n"
				     "run: {duration: 1s, safety_only: true}\n%s:\n  command: [sh, "
				     "'{{cwd}}/s.sh']\n%s\n",
				     section, rest);
	char *program = text_printf(
		"D=${0%%/*} F=$ANTITHESIS_SDK_LOCAL_OUTPUT\n"
		"a() { printf '{\"antithesis_assert\":{\"id\":\"%%s\",\"condition\":%%s}}\\n' "
		"\"$@\"; }\n"
		"%s\nexec sleep 9999\n",
		script);

	shell_file("s.yaml", scenario);
	shell_file("s.sh", program);
	free(scenario);
	free(program);
	return shell(RUN);
}

static int run(const char *script, const char *rest)
{
	return run_as("server", script, rest);
}

static unsigned long id_of(const char *script, const char *rest)
{
	EQUAL(run(script, rest), 1);
	const char *id = strstr(shell_text("out/latest/verdict.json"), "/protocol-crashed/");

	CU_ASSERT_PTR_NOT_NULL_FATAL(id);
	return strtoul(strchr(id + strlen("/protocol-crashed/"), '/') + 1, NULL, 16);
}

static void a_stack_is_named_by_its_own_function(void)
{
	static const char *const cases[][2] = {
		{"#0 f /my code/a.c:1:2 (p+0x1) (BuildId: 7d)", "f"},
		{"#0 f.part.0 <null> (p+0x1)", "f"},
		{"#0 n::f(int, std::string) [clone .cold] a.cc:1 (p+0x1)",
		 "n::f(int, std::string)"},
		{"#0 std::string n::f<int>() a.cc:1 (p+0x1)", "std::string n::f<int>()"},
		{"#0 raft::f::h0123456789abcdef src/a.rs:1 (p+0x1)", "raft::f"},
		{"#0 <null> <null> (p+0x1a) (BuildId: 7d)", "p+0x1a"},
		{"#0 <null> <null> (libtsan.so.2+0x1)", "g"},
		{"#0 memcpy <null> (p+0x1)", "g"},
		{"#0 void std::swap<int>(int&, int&) <null> (p+0x1)", "g"},
		{"#0 size /usr/include/c++/12/vector:9 (p+0x1)", "g"},
		{"runtime.mapassign()\n  /go/map.go:1 +0x0\n a/b.(*T).f()", "a/b.(*T).f"}};

	for (size_t i = 0; i < COUNT(cases); i++) {
		struct race_report report = {0};
		char *text = text_printf(HEADING " Read:\n %s\n #1 g a.c:1 (p+0x2)\n", cases[i][0]);

		for (char *rest = text, *line; (line = strsep(&rest, "\n"));)
			CU_ASSERT_FALSE(race_report_add(&report, line));
		race_report_end_stack(&report);
		CONTAINS(report.text.bytes, cases[i][1]);
		EQUAL(report.text.size, strlen("data race in ") + strlen(cases[i][1]));
		free(report.text.bytes);
		free(text);
	}
}

static void real_races_keep_their_ids(void)
{
	static const char *const cases[][3] = {
		{"$D/a t r", "$D/b r t", "store and work on term"},
		{"$D/a v r", "TSAN_OPTIONS=color=always:log_path=r $D/b r v", "on vote"},
		{"$D/a m f", "$D/b f m 2>/dev/null", "heap-use-after-free in fill and work"},
		{"$D/a 0 1", "$D/b 1 0 2>&1 | sed 's/^/x: /'", "lock-order-inversion in lock_both"},
		{"$D/a u", "TSAN_OPTIONS=halt_on_error=1 exec $D/b u",
		 "unlocked mutex on locks in work"},
		{"$D/stripped t r", "$D/stripped r t", "stripped+0x"}};
	unsigned long ids[COUNT(cases)];

	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("cp $HERE/tests/supervisor/servers/racy.c a.c && (echo; cat a.c) >b.c && "
		    "cc -fsanitize=thread -o a a.c && strip -o stripped a && "
		    "cc -fsanitize=thread -O1 -fno-inline -fno-builtin -g -o b b.c"),
	      0);
	for (size_t i = 0; i < COUNT(cases); i++) {
		ids[i] = id_of(cases[i][0], "");
		EQUAL(id_of(cases[i][1], ""), ids[i]);
		CONTAINS(shell_text("out/latest/verdict.json"), cases[i][2]);
		CONTAINS(shell_text("out/latest/node-log.txt"), "#1 ");
		for (size_t k = 0; k < i; k++)
			CU_ASSERT(ids[k] != ids[i]);
	}
	EQUAL(run("$D/a r r", ""), 0);
	EQUAL(run("exec $D/a t r", "  allow_races: true"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"race-allowed\"");
	EQUAL(shell(RUN " --set server.env.TSAN_OPTIONS=halt_on_error=1"), 1);
	CONTAINS(shell_out(), "status 66");
	shell_end();
}

#define FIRST "printf 'WARNING: DATA RACE\\nRead by goroutine 1:\\n  main.' >&2; "
#define REST  "printf 'f()\\n\\nPrevious write by goroutine 2:\\n  main.g()\\n' >&2; "

static void cut_and_interleaved_reports_count(void)
{
	REQUIRE("x86-64");
	shell_begin();
	const unsigned long id = id_of(FIRST REST "echo " RACE_REPORT_BANNER, "");

	CONTAINS(shell_text("out/latest/" REPORT_PAGE), "reports a data race");
	EQUAL(id_of(FIRST "(echo '  main.other()'); sleep 0.1; " REST, ""), id);
	EQUAL(id_of(FIRST REST, CRASH), id);
	EQUAL(id_of(FIRST REST "kill -SEGV $$", ""), id);
	EQUAL(id_of("printf '" HEADING "Read:\n#0 f%0100000d /a/a.c:1 (p+0x1)\n'", ""),
	      id_of("printf '" HEADING "Read:\n#0 f%0100000d /a.c:12 (p+0x12)\n'", ""));
	EQUAL(run("echo no WARNING: DATA RACE; echo WARNING: ThreadSanitizer: bad layout", ""), 0);
	shell_end();
}

static void assertion_records_are_checked(void)
{
	static const struct {
		const char *script;
		int status;
		const char *output;
	} cases[] = {
		{"a x 'false,\"assert_type\":\"reachability\"'", 1, "assertion \"x\""},
		{"a x 'false,\"assert_type\":\"sometimes\"'", 3, "never reached (x)"},
		{"a x 0", 3, "malformed"},
		{"a x 'false,\"assert_type\":\"often\"'", 3, "malformed"},
		{"a x 'true,\"details\":[NaN, -Infinity,inf,-nan,1e999]'", 0, "PASS: "},
		{"a x:inf 'false,\"a\\\"\":Infinity'", 1, "assertion \"x:inf\""},
		{"a x NaN", 3, "malformed"},
		{"echo oops; a x false", 1, "assertion \"x\""},
		{"echo '{\"event\":1}'", 3, "never reached (any at all)"},
		{"a x false | head -c 30", 3, "1 assertion record cut off"},
		{"printf %s $(a x true) $(a y false)", 1, "assertion \"y\""},
		{"printf '{\"antithesis_assert\":'; (a x true); echo "
		 "'{\"id\":\"y\",\"condition\":false}}'",
		 1, "assertion \"y\""},
		{"printf '{\"a\":'; (echo '1}'); a x true", 0, "PASS: "},
		{"a x \"false,$(printf %200000s)\\\"n\\\":18446744073709551615\"", 1,
		 "assertion \"x\""},
		{"a $(printf %050d 1) true; a $(printf %050d 2) 'true,\"hit\":false'", 3,
		 "1 assertion never"},
		{"for i in $(seq 300); do a $i true; done; a x 'true,\"hit\":false'", 3,
		 "(others)"},
		/* The SDKs make these calls, and one needs the C library to flush each line. */
		{"truncate -s0 $F && chmod 644 $F && sync $F && (a x false; sleep 9) | cut -c1-", 1,
		 "assertion \"x\""}};

	REQUIRE("x86-64");
	shell_begin();
	for (size_t i = 0; i < by_level(3, COUNT(cases), COUNT(cases)); i++) {
		char *script = text_printf("exec >$F; %s", cases[i].script);

		EQUAL(run(script, ENABLED), cases[i].status);
		CONTAINS(shell_out(), cases[i].output);
		free(script);
	}
	shell_end();
}

static void assertions_have_ids_and_trigger_faults(void)
{
	REQUIRE("x86-64");
	shell_begin();
	const unsigned long id = id_of("a x1 false >$F", ENABLED);

	CU_ASSERT(id_of("a x2 false >$F", ENABLED) != id);
	EQUAL(id_of("sleep 0.5; a x1 false >$F", ENABLED "faults: [{at: 100ms, full_disk: n1}]"),
	      id);
	EQUAL(run("mkdir once && a voted true >$F && a x false >$F", ENABLED
		  "faults: [{after: logged reached assertion voted, crash: n1, for: 300ms}]"),
	      0);
	shell_end();
}

static void the_example_of_the_manual_works(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("sed -n '/^import/,/^check/p' $HERE/sim/docs/reference/server-scenarios.md "
		    ">m.py"),
	      0);
	EQUAL(run("/usr/bin/python3 $D/m.py", ENABLED), 3);
	EQUAL(shell(FUZZ), 0);
	CONTAINS(shell_out(), "never reached (snapshot installed)");
	EQUAL(shell(RUN " --set run.strict=true"), 3);
	EQUAL(shell("echo 'check(\"terms grow\", 1 > 2)' >>m.py; " RUN), 1);
	CONTAINS(shell_out(), "terms grow");
	shell_end();
}

static void maelstrom_programs_report_too(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run_as("maelstrom", "(" FIRST REST "); a x false >$F", ENABLED), 1);
	CONTAINS(shell_out(), "data race in main.f and main.g");
	EQUAL(shell(RUN " --set maelstrom.allow_races=true"), 1);
	CONTAINS(shell_out(), "assertion \"x\"");
	shell_end();
}

static void the_environment_is_in_proc(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run("(read x </proc/self/environ; echo $x); echo $(env -i A=1 B=$(printf %05000d 2) "
		  "cat /proc/self/environ | tr '\\0' , | tr -d 0)",
		  ""),
	      0);
	CONTAINS(shell_text("out/latest/node-log.txt"), "TZ=UTC");
	CONTAINS(shell_text("out/latest/node-log.txt"), " A=1,B=2,\n");
	shell_end();
}

static void a_search_path_may_follow_its_descendant(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run("", ""), 0);
	EQUAL(shell("d=$(mktemp -d -p /tmp); mkdir -p $d/go/bin; " RUN
		    " --set server.env.PATH=$d/go/bin:$d:/bin; s=$?; rm -r $d; exit $s"),
	      0);
	shell_end();
}

CU_TestInfo server_findings_tests[] = {
	{"a stack is named by its own function", a_stack_is_named_by_its_own_function},
	{"real races keep their ids", real_races_keep_their_ids},
	{"cut and interleaved reports count", cut_and_interleaved_reports_count},
	{"assertion records are checked", assertion_records_are_checked},
	{"assertions have ids and trigger faults", assertions_have_ids_and_trigger_faults},
	{"the example of the manual works", the_example_of_the_manual_works},
	{"maelstrom programs report too", maelstrom_programs_report_too},
	{"the environment is in proc", the_environment_is_in_proc},
	{"a search path may follow its descendant", a_search_path_may_follow_its_descendant},
	CU_TEST_INFO_NULL,
};
