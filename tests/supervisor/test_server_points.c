/* Faults at the file operations and log lines of servers, and the census of those points. */
#include "tests/tests.h"

#include "sim/external/external.h"
#include "sim/faults/points.h"
#include "sim/plugin/named_code.h"
#include "sim/run/written.h"
#include "sim/server_config/file_pattern.h"
#include "sim/supervisor/points/point_text.h"
#include "sim/world/core/pcg.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define MS INT64_C(1000000)
/* Every 100 ms, it replaces a file, syncs it and logs the round. */
#define ROUNDS                                                                                     \
	"exec 2>&1; for i in 1 2 3 4 5; do sleep 0.1; echo $i >new; mv new $i.snap; "              \
	"sync $i.snap; echo round $i done; done; exec sleep 100"
#define STORE                                                                                      \
	"store.yaml --jobs 1 --set run.duration=300ms --set server.vars.method=rename "            \
	"--set 'workload={clients: 1, keys: 1, timeout: 20ms, think: 1ms}' "                       \
	"--set 'server.vars.bug=[unlink-first]' "
#define RUN_STORE "$ORDEAL run " STORE "--no-plots "

static struct point_count points[POINTS_MAX];

static void begin(void)
{
	shell_begin();
	named_code_allow(NAMED_CODE_ALL);
	open_theatres();
}

static void end(void)
{
	close_theatres();
	external_worker_end();
	shell_end();
}

static struct scenario *parse_server(const char *line, const char *rest,
				     struct complaints *complaints)
{
	char text[1500];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n  command: [sh, -c, '%s']\n  timeout: 10ms\n"
		 "  env: {PATH: '%s:/usr/bin:/bin'}\ncluster: {nodes: 3}\nworkload: {clients: 0}\n"
		 "expect: [safe]\nrun: {duration: 700ms, heal: 650ms, safety_only: true}\n%s\n",
		 line, getenv("T"), rest);
	return scenario_parse("s.yaml", text, strlen(text), complaints);
}

/* Runs three nodes, and counts their points. */
static void run_server(const char *line, const char *rest, uint64_t seed)
{
	struct complaints complaints;

	scenario_free(scenario);
	scenario = parse_server(line, rest, &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	run_scenario(here, scenario, &(struct run_options){.seed = seed, .counts_points = true},
		     &result);
}

static const struct fault_state *state(unsigned number)
{
	return faults_state(theatre_world(here), number);
}

/* The scenario that the last run saves must give the same run, without a nemesis or a census. */
static void check_reproduction(uint64_t seed, const char *expected)
{
	struct complaints complaints;
	char *text = scenario_written(theatre_world(here), scenario, seed);
	struct scenario *saved = scenario_parse("saved", text, strlen(text), &complaints);
	struct run_result again;

	CONTAINS(text, expected);
	free(text);
	CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
	EQUAL(saved->nemesis_count, 0);
	run_scenario(elsewhere, saved, &(struct run_options){.seed = seed}, &again);
	EQUAL(again.fingerprint, result.fingerprint);
	EQUAL(again.events, result.events);
	scenario_free(saved);
}

/* Returns the census of the last run, as one "COUNT TEXT" per line. */
static const char *census(void)
{
	static struct text text;
	unsigned count = points_of_run(theatre_world(here), points);
	struct trigger trigger;

	text.size = 0;
	text_add(&text, "\n");
	for (unsigned i = 0; i < count; i++) {
		CU_ASSERT(trigger_parse(scenario, points[i].text, &trigger));
		text_add(&text, "%u %s\n", points[i].count, points[i].text);
	}
	return text.bytes;
}

/* ---- Patterns -------------------------------------------------------------------------------- */

static void numbers_and_headers_are_removed(void)
{
	static const char *const lines[][2] = {
		{"{\"level\":\"info\",\"ts\":\"2026-01-01T00:00:02.7Z\",\"caller\":\"server.go:"
		 "2413\","
		 "\"msg\":\"8e9e05c52164694d became leader at term 2\",\"took\":\"1ms\"}",
		 "became leader at term"},
		{"2026-01-01 00:00:03.513 I | mvcc: finished compaction at 9 (took 81.5\xc2\xb5s)",
		 "I | mvcc: finished compaction at * (took"},
		{"2026-01-01 00:00:00,229 [myid:1] - INFO  [Thread-3:FileTxnSnapLog@481] - "
		 "Snapshot "
		 "taken in 12 ms",
		 "Snapshot taken in * ms"},
		{"101:M 01 Jan 2026 00:00:00.019 * Replica 10.0.0.2:6379 asks for synchronization",
		 "M * Replica * asks for synchronization"},
		{"2026-01-01 00:00:04.114 UTC [815] LOG:  record at 0/ABCDEF: wanted -24, got 0",
		 "UTC [*] LOG:  record at *: wanted *, got"},
		{"2026-01-01  0:00:01 0 [Note] WSREP: n2 (5f1c2a9e-abcd-11f0-beef-0a1b2c3d4e5f) "
		 "synced",
		 "[Note] WSREP: n*) synced"}};
	static const char *const paths[][2] = {
		{"/node/wal/0000000000000000-00000000000000af.wal", "wal/*.wal"},
		{"/node/snap/db.tmp.123", "snap/db.tmp.*"},
		{"/node/snap/12.db", "snap/*.db"},
		{"/node/version-2/log.ff", "version-*/log.*"},
		{"/node/version-2/currentEpoch", "version-*/currentEpoch"},
		{"/node/sentinel.conf.KQtmnj", "sentinel.conf.*"},
		{"/node/sentinel.conf.jXIOa7", "sentinel.conf.*"},
		{"/tmp/a[1]/b", "/tmp/a*]/b"}};
	char pattern[POINT_PATTERN_BYTES];

	for (size_t i = 0; i < sizeof(lines) / sizeof(*lines); i++) {
		CU_ASSERT(point_pattern_of_line(lines[i][0], pattern));
		CONTAINS(lines[i][1], pattern);
		CONTAINS(pattern, lines[i][1]);
	}
	for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++) {
		point_pattern_of_path(paths[i][0], pattern);
		CONTAINS(paths[i][1], pattern);
		CONTAINS(pattern, paths[i][1]);
	}
	CU_ASSERT(!point_pattern_of_line("\tat org.apache.Main.run(Main.java:5)", pattern));
	CU_ASSERT(!point_matches_line("became * at term", "at term 2, became leader"));
	CU_ASSERT(file_pattern_matches("wal/*.wal", "/node/data/wal/1.wal"));
	CU_ASSERT(!file_pattern_matches("wal/*.wal", "/node/old-wal/1.wal"));
	CU_ASSERT(!file_pattern_matches("snap*", "/node/snap/db"));
}

static void a_derived_pattern_matches_its_input(void)
{
	static const char *const pieces[] = {
		"/",   ".",  "-",    " ",     ":",   "*",   "[",          "?",        "\\",
		"\"",  "\t", "\xff", "0",     "ff",  "db",  "n2",         "snapshot", "Jan",
		"aBc", "{",  " - ",  "INFO ", "5ms", "0x1", "{\"msg\":\""};
	struct pcg32 random = pcg32_seeded(1, 1);
	char pattern[POINT_PATTERN_BYTES];
	struct text text = {0};
	unsigned mismatches = 0;

	for (unsigned i = 0; i < 5000; i++) {
		text.size = 0;
		text_add(&text, "/node/");
		for (unsigned left = 1 + pcg32_below(&random, 80); left; left--)
			text_add(&text, "%s",
				 pieces[pcg32_below(&random, sizeof(pieces) / sizeof(*pieces))]);
		const char *line = text.bytes + strlen("/node/");

		point_pattern_of_path(text.bytes, pattern);
		mismatches += !file_pattern_matches(pattern, text.bytes) || *pattern == ' ';
		mismatches += point_pattern_of_line(line, pattern) &&
			      !point_matches_line(pattern, line);
	}
	EQUAL(mismatches, 0);
	free(text.bytes);
}

static void errors_name_the_cause(void)
{
	static const char *const cases[][2] = {
		{"{after: call renam, crash: n1}", "did you mean \"rename\"?"},
		{"{after: call, crash: n1}", "is not a known system call; accepted: open, read"},
		{"{after: logged, crash: n1}", "the pattern is missing or invalid"},
		{"{after: \"logged a\\nb\", crash: n1}", "without control characters"},
		{"{after: call write ./x, crash: n1}", "the pattern \"./x\" matches no path"},
		{"{before: call fsync x/, crash: n1}", "the pattern \"x/\" matches no path"},
		{"{after: call write /node//x, crash: n1}", "matches no path"},
		{"{at: 0s, rot: n1, file: a/../x}", "file: the pattern \"a/../x\" matches no path"},
		{"{before: logged a, crash: n1}", "a fault cannot precede \"logged a\""},
		{"{before: call accept, crash: n1}", "accepted: this call in \"after\""},
		{"{before: call connect 80, crash: n1}", "a fault cannot precede"},
		{"{after: call send 65536, crash: n1}", "invalid port"},
		{"{after: call send 9*9999, crash: n1}", "invalid port"},
		{"{after: call recv 080, crash: n1}", "invalid port"},
		{"{after: rare, crash: n1}", "a listed fault cannot wait for \"rare\""},
		{"{after: call link, before: call link, crash: n1}", "cannot be combined"},
		{"{at: 0s, nth: 2, crash: n1}", "\"nth\" requires the key \"after\" or \"before\""},
		{"{after: none, crash: n1}", "missing the required key \"at\""},
		{"{after: call link, nth: 0, crash: n1}", "from 1 to"},
		{"{after: call link, where: random, crash: n1}", "accepted: all, or node names"},
		{"{after: call link, where: n4, crash: n1}", "n4"}};
	struct complaints complaints;
	char rest[200];

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		snprintf(rest, sizeof(rest), "faults: [%s]", cases[i][0]);
		CU_ASSERT_PTR_NULL(parse_server("true", rest, &complaints));
		EQUAL(complaints.count, 1);
		EQUAL(complaints.list[0].line, 11);
		CONTAINS(complaints.list[0].text, cases[i][1]);
	}
	scenario_free(parse_server("true", "faults: [{after: call write 65535, crash: n1}]",
				   &complaints));
	EQUAL(complaints.count, 0);
	CU_ASSERT_FATAL(complaints.odd_count > 0);
	CONTAINS(complaints.odd[complaints.odd_count - 1].text, "use \"call send 65535\"");
	shell_end();
}

/* ---- The census ------------------------------------------------------------------------------ */

static void every_call_of_a_family_is_counted(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -D_GNU_SOURCE -o file_points "
		    "\"$HERE/tests/supervisor/servers/file_points.c\""),
	      0);
	run_server("exec file_points", "", 1);
	CONTAINS(census(), "\n3 call mkdir wal\n9 call open wal/*.log\n3 call open copy\n"
			   "3 call mkdir wal/old\n15 call write wal/*.log\n15 call read wal/*.log\n"
			   "6 call write copy\n6 call ftruncate wal/*.log\n"
			   "3 call fallocate wal/*.log\n3 call fdatasync wal/*.log\n");
	CONTAINS(census(), "\n3 call fsync wal\n9 call rename wal/*.log\n6 call rename *.snap\n"
			   "6 call link *.snap\n6 call unlink *.snap\n3 call unlink wal/old\n");
	CONTAINS(census(), "\n6 logged synced * files\n");
	EQUAL(points_of_run(theatre_world(here), points), 17);
	check_reproduction(1, "");
	/* Each call that is counted before it starts also matches after it has ended. */
	run_server("exec file_points",
		   "faults: [{after: call open *.log, nth: 3, clock_jump: n1, by: 1s},\n"
		   "{after: call unlink, nth: 3, clock_jump: n1, by: 1s},\n"
		   "{after: call open *.log, nth: 4, clock_jump: n1, by: 1s}]",
		   1);
	EQUAL(result.faults_fired, 2);
	CONTAINS(result.reason_id, "fault-never-fired");
	CONTAINS(result.reason, "never fired: clock_jump, after call open *.log");
	end();
}

static void a_talkative_boot_hides_no_later_point(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("L='g h i j k l m n o p q r s t u v w'; for a in $L; do for b in $L; do "
		    "for c in $L; do echo option $a$b$c; done; done; done >chatter"),
	      0);
	run_server("cat ${PATH%%:*}/chatter; sleep 0.6; echo compacted; sleep 0.07; echo too late; "
		   "exec sleep 100",
		   "", 1);
	CONTAINS(census(), "\n3 logged compacted\n");
	CONTAINS(census(), "logged option ggg\n");
	CU_ASSERT_PTR_NULL(strstr(census(), "too late"));
	end();
}

static void the_last_lines_before_an_exit_are_no_points(void)
{
	REQUIRE("x86-64");
	begin();
	run_server(
		"echo starting; sleep 0.1; sync . || { echo cannot sync; exit 1; }; exec sleep 9",
		"nemesis: [{every: 1ms, before: call fsync, for: 50ms, limit: 3, weather: steady, "
		"choose: {write_error: 1}}]",
		1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.faults_fired > 0);
	EQUAL(theatre_world(here)->counters.exits, result.faults_fired); /* Each call has failed. */
	CONTAINS(census(), " logged starting\n");
	CU_ASSERT_PTR_NULL(strstr(census(), "cannot sync"));
	end();
}

/* ---- Triggers -------------------------------------------------------------------------------- */

static void a_listed_fault_waits_for_its_point(void)
{
	REQUIRE("x86-64");
	begin();
	run_server(ROUNDS,
		   "faults:\n- {after: logged round * done, nth: 2, isolate: n1}\n"
		   "- {at: 250ms, before: call rename *.snap, wait: 30ms, isolate: n2}\n"
		   "- {after: call fsync 4.snap, where: n1, isolate: n3}\n"
		   "- {after: call rename new, nth: 4, isolate: all}\n"
		   "- {before: call fsync 5.snap, stalled_sync: n1, for: 1h}",
		   1);
	static const nanoseconds starts[] = {200, 330, 400, 200, 500};

	for (unsigned i = 0; i < sizeof(starts) / sizeof(*starts); i++)
		CU_ASSERT(state(i)->began >= starts[i] * MS &&
			  state(i)->began < (starts[i] + 29) * MS);
	CONTAINS(census(), "\n14 logged round * done\n"); /* The last sync of n1 has stalled. */
	end();
}

static void a_saved_scenario_repeats_the_halts_of_a_nemesis(void)
{
	REQUIRE("x86-64");
	begin();
	/* The fault budget refuses most of these crashes. */
	for (uint64_t seed = 1; seed <= 2; seed++) {
		run_server(
			ROUNDS,
			"nemesis:\n- {every: 1ms, before: call rename, nth: 2, for: 150ms, "
			"weather: steady, choose: {crash: 1}}\n"
			"- {every: 90ms, after: logged done, for: 10ms, target: random, burst: 2, "
			"weather: steady, choose: {pause: 1, power_cut: 1}}",
			seed);
		CU_ASSERT(result.faults_drawn >= 4);
		check_reproduction(seed, "before: call rename, ");
	}
	run_server(ROUNDS,
		   "nemesis: [{every: 1ms, after: call write new, wait: 5ms, for: 1h, limit: 1, "
		   "until: logged round 3, weather: steady, choose: {isolate: 1}}]",
		   1);
	CU_ASSERT(state(0)->began > 105 * MS && state(0)->began < 120 * MS);
	CU_ASSERT(state(0)->ended > 300 * MS && state(0)->ended < 330 * MS);
	check_reproduction(1, "wait: 5ms");
	end();
}

/* The store's bug `unlink-first` removes a key's file right before it renames the new one. */
static void a_crash_falls_between_adjacent_calls(void)
{
	static const struct {
		const char *point;
		int status;
	} cases[] = {{"before: call unlink key-*", 0},
		     {"after: call unlink key-*", 1},
		     {"before: call rename key-*", 1},
		     {"after: call rename new", 0}};
	char line[600];

	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("cp \"$HERE/tests/supervisor/servers/store.yaml\" . && "
		    "cp $BUILT/supervisor/servers/store ."),
	      0);
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(*cases); i++) {
		snprintf(line, sizeof(line),
			 "%s" RUN_STORE "--set 'workload.mix={read: 90%%, write: 10%%}' "
			 "--set 'faults=[{%s, nth: 2, crash: n1, for: 1ms}]'",
			 i % 2 ? "ORDEAL_SUPERVISOR=ptrace " : "", cases[i / 2].point);
		EQUAL(shell(line), cases[i / 2].status);
	}
	EQUAL(shell(RUN_STORE "--seeds 1..3 --set 'nemesis=[{every: 20ms, for: 1ms, "
			      "weather: steady, choose: {crash: 1}}]'"),
	      0);
	EQUAL(shell(RUN_STORE "--set 'nemesis=[{every: 50ms, after: call unlink key-*, for: 1ms, "
			      "weather: steady, choose: {crash: 1}}]' >/dev/null; "
			      "$ORDEAL shrink out/latest/scenario.yaml --jobs 1 >small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "after: \"call unlink key-*\"");
	CONTAINS(shell_text("small.yaml"), "crash n1, after call unlink key-*");
	EQUAL(shell("$ORDEAL run small.yaml --no-plots"), 1);
	shell_end();
}

CU_TestInfo server_points_tests[] = {
	{"an error before a call fails it, and the lines at the exit are no points",
	 the_last_lines_before_an_exit_are_no_points},
	{"the census removes numbers, IDs and headers", numbers_and_headers_are_removed},
	{"a derived pattern matches its input", a_derived_pattern_matches_its_input},
	{"errors name the line and the cause", errors_name_the_cause},
	{"every call of a family is counted, and counting changes no run",
	 every_call_of_a_family_is_counted},
	{"a talkative boot hides no later point", a_talkative_boot_hides_no_later_point},
	{"a listed fault waits for its point", a_listed_fault_waits_for_its_point},
	{"a saved scenario repeats the halts of a nemesis",
	 a_saved_scenario_repeats_the_halts_of_a_nemesis},
	{"a crash falls between adjacent calls, and survives minimization",
	 a_crash_falls_between_adjacent_calls},
	CU_TEST_INFO_NULL,
};
