/* The fault `stall`, on the programs in races/. */
#include "tests/tests.h"

#include <stdarg.h>

#include "sim/gnu.h"
#include "tests/cli/shell.h"

enum { HOLDS, VIOLATED, BAD_INPUT, INCONCLUSIVE };

#define RACES "\"$HERE\"/tests/supervisor/races/"
#define RUN   "$ORDEAL run --no-plots --jobs 1 "
#define CXX   "g++ -std=c++23 -pthread -o window " RACES "window.cc "
#define WINDOW                                                                                     \
	"scenario: 1\nname: window\nserver: {command: ./window, timeout: 100ms}\n"                 \
	"cluster: {nodes: 1}\nworkload: {clients: 0}\nrun: {duration: 1s}\nexpect: [safe]\n"
#define NEMESIS "nemesis: [{choose: {stall: 1}, every: 30ms, for: 90ms, weather: steady}]\n"

static int printf_like(1, 2) shellf(const char *format, ...)
{
	char line[2000];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	return shell(line);
}

static void begin(void)
{
	shell_begin();
	shell_file("window.yaml", WINDOW);
	shell_file("sampled.yaml", WINDOW NEMESIS);
	shell_file("node.yaml",
		   "scenario: 1\nname: node\ncluster: {nodes: 3}\nrun: {duration: 2s}\n"
		   "maelstrom: {command: ./program, workload: lin-kv, faults: []}\n"
		   "workload: {clients: 6, rate: 60/s, arrival: poisson}\n" NEMESIS);
	shell_file("server.yaml",
		   "scenario: 1\nname: server\ncluster: {nodes: 1}\nrun: {duration: 2s}\n"
		   "server:\n  command: ./program\n  ports: {client: 8080}\n  timeout: 200ms\n"
		   "  client: {type: http, read: {path: '/{{key}}'}, write: {path: '/{{key}}', "
		   "body: '{{value}}'}}\n"
		   "workload: {clients: 3, rate: 30/s, arrival: poisson}\n" NEMESIS);
}

static int stall(const char *keys)
{
	return shellf("rm -rf out; " RUN "window.yaml --set 'faults=[{stall: n1, for: 200ms, %s}]'",
		      keys);
}

/* Checks that ptrace and the listed faults repeat the first seed of a scenario. */
static void check_repeats(const char *file)
{
	EQUAL(shellf("rm -rf o[123]; " RUN "%s --out o1; ORDEAL_SUPERVISOR=ptrace " RUN
		     "%s --out o2; "
		     "grep 'site .*@.*stall:' o1/latest/scenario.yaml || exit; " RUN
		     "o1/latest/scenario.yaml --out o3; "
		     "grep -h '\"fingerprint' o[123]/latest/verdict.json | uniq -c | grep '^ *3 '",
		     file, file),
	      0);
}

/* A race can also lose requests, and a short run need not reach a site of stalls. */
#define LENIENT RUN "--set run.strict=false "

static void check_race(const char *file, const char *fix, const char *finding)
{
	EQUAL(shellf("rm -rf out; for s in $(seq 40); do " LENIENT "%s --seed $s || exit; done",
		     file),
	      VIOLATED);
	CONTAINS(shell_out(), finding);
	EQUAL(shellf(LENIENT "%s --seeds 1..%u --set '%s'", file, by_level(1, 2, 20), fix), HOLDS);
	if (by_level(false, true, true))
		check_repeats(file);
}

#define FIXED_NODE "maelstrom.command=./program --fixed"

static void test_races_in_c(void)
{
	static const char *const rows[][4] = {
		{"relock", "server.yaml", "server.env.FIXED=set", "sent a heartbeat"},
		{"overtaken", "server.yaml", "server.env.FIXED=set", "has no waiter"},
		{"lost_wakeup", "node.yaml", FIXED_NODE, "request-dropped"},
		{"unlocked_index", "node.yaml", FIXED_NODE, "not-linearizable"}};

	REQUIRE("x86-64");
	begin();
	for (unsigned i = 0; i < by_level(1, 4, 4); i++) {
		EQUAL(shellf("cc -O2 -s -pthread -o program " RACES "%s.c", rows[i][0]), 0);
		check_race(rows[i][1], rows[i][2], rows[i][3]);
	}
	shell_end();
}

static void test_races_in_go(void)
{
	REQUIRE("x86-64 go");
	begin();
	EQUAL(shell("go build -ldflags=-s -o program " RACES "apply_order.go " RACES "node.go"), 0);
	EQUAL(shell("sed 's/every:/after: site main.store@unlock1, &/' node.yaml > log.yaml"), 0);
	check_race("log.yaml", FIXED_NODE, "not-linearizable");
	EQUAL(shell("go build -ldflags=-s -o program " RACES "stale_term.go " RACES "node.go && "
		    "sed '/nemesis/d; s/2s/4s/; s/faults: ../faults: [pause, partition]/' "
		    "node.yaml > raft.yaml && echo 'faults: ["
		    "{at: 1500ms, after: site main.propose@lock2, stall: all, for: 2s}]\n"
		    "nemesis: [{after: stalled propose, every: 1s, weather: steady, choose: "
		    "{pause: 1}, for: 1300ms}]' >> raft.yaml"),
	      0);
	check_race("raft.yaml", FIXED_NODE, "main.propose@lock2");
	shell_end();
}

/* The stall must be reported at the line that has the word "second". */
static void check_window(const char *build, const char *site, const char *source)
{
	char keys[100];

	EQUAL(shell(build), 0);
	snprintf(keys, sizeof(keys), "after: \"site %s\", nth: 3", site);
	EQUAL(stall(keys), VIOLATED);
	EQUAL(shellf("n=$(grep -nw -m1 second " RACES "%s | cut -d: -f1); cd out/latest && "
		     "for f in trace.jsonl verdict.json report/report.md; do grep -F \"%s (%s:$n); "
		     "meanwhile\" $f || exit; done",
		     source, site, source),
	      0);
	CONTAINS(shell_text("out/latest/verdict.json"),
		 "\"meanwhile clients invoked 0 operations and saw 0 succeed\"");
	CONTAINS(shell_text("out/latest/report/report.md"), "run.sh cannot stall a thread");
	CONTAINS(shell_text("out/latest/node-log.txt"),
		 strstr(source, ".cc") ? "stale term in round 3\n" : "stale term");
}

static void check_stripped(void)
{
	EQUAL(shell("strip window && for s in $(seq 40); do " RUN
		    "sampled.yaml --seed $s || exit; done"),
	      VIOLATED);
}

/* An empty file hides the installed library. */
static void check_without_libdw(void)
{
	EQUAL(shell(": >libdw.so.1 && LD_LIBRARY_PATH=$T " RUN
		    "out/latest/scenario.yaml --out bare"),
	      VIOLATED);
	CONTAINS(shell_text("bare/latest/verdict.json"), "raft::append@lock2; meanwhile");
}

static void test_builds_of_cxx(void)
{
	static const char *const builds[] = {
		CXX "-g -O0",
		CXX "-g -O0 -fPIC -shared && mv window window.so && " CXX "-DLOADER -Wl,-rpath,$T",
		CXX "-g -O2 -no-pie -fno-plt", CXX "-g -O2 -static",
		CXX "-g -O1 -fcf-protection -Wl,-z,ibtplt,-z,noseparate-code"};

	REQUIRE("x86-64 g++ libdw");
	begin();
	for (unsigned i = 0; i < by_level(1, 3, 5); i++) {
		check_window(builds[i], "raft::append@lock2", "window.cc");
		check_without_libdw();
		check_stripped();
	}
	EQUAL(shell(CXX "-DFIXED"), 0);
	EQUAL(stall("after: \"site raft::append@lock2\""), HOLDS);
	CONTAINS(shell_text("out/latest/verdict.json"), "at site raft::append@lock1");
	shell_end();
}

static void test_goroutines_and_rust(void)
{
	REQUIRE("x86-64 go runtimes libdw");
	begin();
	check_window("go build -ldflags=-s " RACES "window.go", "main.main@lock2", "window.go");
	if (test_level() == LEVEL_ALL)
		check_window("go build -buildmode=pie -ldflags='-s -linkmode=external' " RACES
			     "window.go",
			     "main.main@lock2", "window.go");
	check_window("rustc -g " RACES "window.rs", "window::append@lock2", "window.rs");
	EQUAL(shell("rustc -O " RACES "window.rs"), 0);
	check_stripped();
	shell_end();
}

static void test_spin_lock(void)
{
	REQUIRE("x86-64 g++");
	begin();
	EQUAL(shell(CXX "-O2 -DSPIN -DFIXED"), 0);
	EQUAL(stall("after: \"site raft::elect@store1\""), HOLDS);
	EQUAL(shell("cp out/latest/scenario.yaml spin.yaml"), 0);
	check_repeats("spin.yaml");
	EQUAL(shell(RUN "spin.yaml --set faults.1.for=600ms"), HOLDS);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "spin loop"));
	EQUAL(shell("cc -pthread -o window " RACES
		    "unusual.c && sed -i 's|./window|& spin|' window.yaml"),
	      0);
	EQUAL(stall("after: site take_turns@store1, nth: 5"), HOLDS);
	shell_end();
}

/* The recorded site exists, but it is outside the window in this build. */
static void test_renumbered_site(void)
{
	REQUIRE("x86-64");
	begin();
	shell_file("saved.yaml", WINDOW
		   "faults: [{at: 100ms, after: site send_heartbeats@lock1, stall: n1, for: 1ms}]\n"
		   "regression: {finding: server/protocol-crashed/fatal-signal/d05129bf, "
		   "nearby_runs: 400}\n");
	EQUAL(shell("cc -pthread -o window " RACES "relock.c && " RUN "saved.yaml"), VIOLATED);
	EQUAL(shell(RUN "saved.yaml --set server.env.FIXED=set --set regression.nearby_runs=30"),
	      HOLDS);
	shell_end();
}

static void test_unusual_programs(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o window " RACES "unusual.c"), 0);
	EQUAL(shellf("for habit in data protect %s; do " RUN
		     "sampled.yaml --set \"server.command=./window $habit\" --set 'faults=[{after: "
		     "site count@lock1, nth: 40, stall: n1, for: 10ms}]' --set nemesis.1.for=5ms "
		     "|| exit; done",
		     by_level(false, true, true) ? "trap block unload spawn vfork" : ""),
	      HOLDS);
	shell_end();
}

static void test_successive_stalls(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o program " RACES "slow_request.c && " RUN
		    "server.yaml --set run.duration=14s --set workload.timeout=13s --set "
		    "'workload.mix={write: 100%}' --set 'nemesis.1.after=site work' --set "
		    "nemesis.1.for=45ms"),
	      HOLDS);
	CONTAINS(shell_text("out/latest/history.jsonl"), "\"type\":\"info\",\"f\":\"write\"");
	shell_end();
}

static void test_fuzzing_without_stalls(void)
{
	static const struct {
		const char *options;
		bool has_faults;
	} cases[] = {{"--bin ./threaded -- --fixed", true},
		     {"--bin ./threaded --no-stalls -- --fixed", false},
		     {"--bin ./single -- primary", false}};

	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o threaded " RACES
		    "lost_wakeup.c && cc -o single \"$HERE\"/tests/maelstrom/programs/store.c "
		    "-ljansson"),
	      0);
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		EQUAL(shellf("$ORDEAL maelstrom fuzz --jobs 1 --runs 8 --time-limit 3 --rate 20 %s",
			     cases[i].options),
		      HOLDS);
		EQUAL(!strstr(shell_out(), " runs, 0 faults"), cases[i].has_faults);
	}
	shell_end();
}

static void test_minimization(void)
{
	REQUIRE("x86-64 libdw");
	begin();
	EQUAL(shell("cp " RACES "overtaken.c " RACES
		    "http.h . && cc -g -pthread -o program overtaken.c && "
		    "for s in $(seq 40); do $ORDEAL shrink server.yaml --seed $s --jobs 1 > "
		    "small.yaml; "
		    "test -s small.yaml && break; done; test $(grep -c stall: small.yaml) -le 2"),
	      0);
	CONTAINS(shell_text("small.yaml"), "(overtaken.c:");
	EQUAL(shell("echo 'void added(void) { pthread_mutex_lock(&lock); }' >> http.h && "
		    "cc -pthread -o program overtaken.c && " RUN "small.yaml"),
	      VIOLATED);
	shell_end();
}

static void test_other_points(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o program " RACES "overtaken.c && sed -i /nemesis/d server.yaml"),
	      0);
	EQUAL(shell(RUN "server.yaml"), HOLDS);
	EQUAL(shell(RUN
		    "server.yaml --set 'faults=[{after: logged submitted, stall: n1, for: 20ms}]'"),
	      VIOLATED);
	EQUAL(shell(RUN
		    "server.yaml --set 'faults=[{after: logged submitted, stall: n1, for: 200ms}, "
		    "{after: stalled, power_cut: n1, for: 10ms}, {at: 1s, after: site commit, "
		    "freeze: n1, for: 10ms}]'"),
	      HOLDS);
	shell_end();
}

/* A halt without a stall would keep the nemesis in the saved scenario. */
static void test_leader_steps_down(void)
{
	REQUIRE("x86-64");
	begin();
	shell_file("deposed.yaml",
		   "scenario: 1\nname: deposed\ncluster: {nodes: 1}\nrun: {duration: 1s}\nserver:\n"
		   "  command: [sh, -c, 'echo leader; sleep 0.2; echo follower; sleep 0.1; "
		   "echo leader; sleep 99']\n"
		   "  roles: {leader: leader, follower: follower}\n"
		   "workload: {clients: 0}\nexpect: [safe]\n");
	EQUAL(shell(RUN "deposed.yaml --set 'faults=[{after: logged follower, stall: leader, "
			"for: 10ms}]'"),
	      HOLDS);
	EQUAL(shell(RUN "deposed.yaml --set 'nemesis=[{after: logged follower, choose: {stall: 1}, "
			"target: leader, every: 30ms, for: 10ms, weather: steady}]' && "
			"grep 'n1, stall:' out/latest/scenario.yaml"),
	      0);
	shell_end();
}

/* The applier stalls before its first wait, and so loses a wake-up. */
static void test_brief_stalls(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o program " RACES
		    "lost_wakeup.c && sed -i 's/90ms/1s/' node.yaml && " RUN
		    "node.yaml --set '" FIXED_NODE
		    "' && grep stall: out/latest/scenario.yaml | grep -o 'for:.*' | uniq"),
	      0);
	CONTAINS(shell_out(), "for: 250ms}\n");
	CU_ASSERT(!strstr(shell_out(), "for: 1.0"));
	for (unsigned ms = 250; ms <= 251; ms++)
		EQUAL(shellf(RUN "node.yaml --set nemesis=[] --set 'faults=[{after: site "
				 "applier@lock2, stall: n1, for: %ums}]'",
			     ms),
		      ms == 250 ? VIOLATED : INCONCLUSIVE);
	shell_end();
}

static void test_keys_and_fault_model(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o window " RACES "relock.c"), 0);
	EQUAL(shell(RUN "sampled.yaml --set 'nemesis.1.after=site send_heartbeats@lock3'"),
	      VIOLATED);
	EQUAL(shell(RUN "out/latest/scenario.yaml --out other --set server.survives.pauses=false"),
	      INCONCLUSIVE);
	EQUAL(stall("after: site removed@lock1"), INCONCLUSIVE);
	CONTAINS(shell_out(), "never fired");
	EQUAL(stall("at: 100ms, after: site @store"), HOLDS);
	CONTAINS(shell_text("out/latest/scenario.yaml"), "change_terms@store1");
	EQUAL(stall("after: site f@lok1"), BAD_INPUT);
	CONTAINS(shell_err(), "invalid site");
	EQUAL(stall("after: site f, wait: 1ms"), BAD_INPUT);
	CONTAINS(shell_err(), "exactly at its point");
	shell_end();
}

#define FUZZ "$ORDEAL fuzz frame.yaml --jobs 1 --fail-fast --shrink-budget 1 "

static void test_default_fuzzing(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o program " RACES
		    "lost_response.c && sed '/^nemesis/d; s/^server:/&\\n  survives: {restart: "
		    "false}/' server.yaml > frame.yaml"),
	      0);
	EQUAL(shell(FUZZ "--runs 100 --set server.env.FIXED=set --worlds > log && grep 'after: "
			 ".site [a-z]' log"),
	      0);
	EQUAL(shell(FUZZ "--runs 100"), VIOLATED);
	CONTAINS(shell_out(), "request-dropped");
	shell_end();
}

static void test_quiet_after_stall(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o program " RACES
		    "late_wait.c && sed 's/duration: 2s/duration: 8s/; "
		    "s/every:/after: site @lock, between: 0s..2s, &/; s/clients: 3/&, timeout: "
		    "9s/' server.yaml > busy.yaml && "
		    "sed 's/clients: 3/&, quiet_after_stall: true/' busy.yaml > quiet.yaml && " RUN
		    "busy.yaml"),
	      HOLDS);
	check_race("quiet.yaml", "server.env.FIXED=set", "only after the next request");
	if (by_level(false, true, true)) {
		EQUAL(shell("sed '/^nemesis/d; s/^server:/&\\n  survives: {restart: false}/' "
			    "server.yaml > frame.yaml && " FUZZ "--runs 400 --seed 1000"),
		      VIOLATED);
		CONTAINS(shell_out(), "request-held");
	}
	shell_end();
}

static void test_rare_sites(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o window " RACES
		    "phases.c && sed 's/: 1s/: 4s, safety_only: true/; s/90ms/1ms/; "
		    "s/every:/after: site @rare @lock @unlock, between: 200ms..4s, &/; "
		    "s/100ms/&, roles: {leader: leader, follower: follower}/' sampled.yaml > "
		    "rare.yaml && " RUN "rare.yaml"),
	      HOLDS);
	EQUAL(shell("count() { grep -c \"site $1@\" out/latest/scenario.yaml; }; "
		    "test $(count tick) = 0 && test $(count change_role) -gt $((2 * $(count "
		    "clean_up)))"),
	      0);
	check_repeats("rare.yaml");
	shell_end();
}

static void test_startup_sites(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("cc -pthread -o window " RACES
		    "phases.c && sed 's/90ms/1ms/' sampled.yaml > frame.yaml && " FUZZ
		    "--runs 2 --db search.db > log && grep -ao 'site [a-z_]*@' search.db"),
	      0);
	CONTAINS(shell_out(), "site clean_up@");
	CU_ASSERT(!strstr(shell_out(), "site start_up@"));
	shell_end();
}

CU_TestInfo thread_stalls_tests[] = {
	{"only silence after a stall exposes a lost wake-up", test_quiet_after_stall},
	{"rare sites match mostly before a change of role", test_rare_sites},
	{"a search learns no sites of start-up code", test_startup_sites},
	{"default fuzzing aims stalls, and finds a lost response", test_default_fuzzing},
	{"sampled stalls find races in stripped C, and none after the fix", test_races_in_c},
	{"stalls find races in stripped Go", test_races_in_go},
	{"a site keeps its name in other builds of C++", test_builds_of_cxx},
	{"sites are in the callers in Go and Rust", test_goroutines_and_rust},
	{"a thread may spin on the lock of a stalled one", test_spin_lock},
	{"minimization leaves at most two stalls, which survive a rebuild", test_minimization},
	{"a stall obeys its keys and the fault model", test_keys_and_fault_model},
	{"stalls combine with other points and faults", test_other_points},
	{"a leader stalls even if it has just stepped down", test_leader_steps_down},
	{"a program for Maelstrom must survive brief stalls", test_brief_stalls},
	{"breakpoints do not disturb unusual programs", test_unusual_programs},
	{"fuzzing stalls no lone thread, and none if told so", test_fuzzing_without_stalls},
	{"successive stalls may delay one request past its timeout", test_successive_stalls},
	{"nearby runs find a renumbered site", test_renumbered_site},
	CU_TEST_INFO_NULL,
};
