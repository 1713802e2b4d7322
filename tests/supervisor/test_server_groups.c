/* Clusters in which each group runs another program. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN  "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define FUZZ "$ORDEAL fuzz s.yaml --jobs 1 "

/* The groups `a` (n1 and n2) and `b` (n3 to n5) run `script`. Each argument is a list of keys. */
static void write_scenario(const char *script, const char *a, const char *b, const char *rest)
{
	char text[2000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n"
		 "  command: [sh, -c, \"%s; exec sleep 1000\"]\n"
		 "  vars: {all: {each: '{{node}}', join: +}, x: shared, y: shared}\n"
		 "  timeout: 100ms\ncluster:\n"
		 "  - {group: a, nodes: 2, server: {%s}}\n  - {group: b, nodes: 3, server: {%s}}\n"
		 "workload: {clients: 0}\nrun: {duration: 1s}\nexpect: [safe, live]\n%s\n",
		 script, a, b, rest);
	shell_file("s.yaml", text);
}

static const char *node_log(void)
{
	return shell_text("out/latest/node-log.txt");
}

static void begin_with_routers(void)
{
	shell_begin();
	EQUAL(shell("cp $HERE/tests/supervisor/servers/router.yaml s.yaml && "
		    "cp $BUILT/supervisor/servers/store $BUILT/supervisor/servers/router ."),
	      0);
}

static void placeholders_count_within_the_group(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("echo {{group}} {{id}} {{index}} {{nodes}} {{all}} {{first.node}} {{x}} "
		       "{{y}} {{a.all}} {{b.address}} {{n2.x}}",
		       "vars: {x: {first: head, default: tail}}",
		       "vars: {y: {others: '{{id}}', join: +}}", "");
	EQUAL(shell(RUN), 0);
	CONTAINS(node_log(), "n1 a 1 0 2 n1+n2 n1 head shared n1+n2 10.0.0.3 tail\n");
	CONTAINS(node_log(), "n2 a 2 1 2 n1+n2 n1 tail shared n1+n2 10.0.0.3 tail\n");
	CONTAINS(node_log(), "n4 b 2 1 3 n3+n4+n5 n3 shared 1+3 n1+n2 10.0.0.3 tail\n");
	EQUAL(shell("cp out/latest/node-log.txt first && cp out/latest/scenario.yaml s.yaml && " RUN
		    "&& cmp first out/latest/node-log.txt"),
	      0);
	shell_end();
}

static void each_group_has_its_own_files(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("echo has $(cat f g) $E", "seed: [[sh, -c, 'echo one $(uname -n) >f']]",
		       "seed: [[sh, -c, 'echo two $(uname -n) {{node}} >f']], files: {g: own}, "
		       "env: {E: e}",
		       "");
	EQUAL(shell(RUN "--set server.files.g=shared"), 0);
	CONTAINS(node_log(), "n2 has one n1 shared\n");
	CONTAINS(node_log(), "n5 has two n3 n3 own e\n");
	shell_end();
}

#define ROLES "roles: {leader: 'leader ([0-9]+)', follower: follower}"
#define LED   ROLES ", vars: {x: {first: leader 7, default: follower}}"

static void each_group_has_its_own_leader(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("echo {{x}}", LED, LED, "");
	EQUAL(shell(RUN), 0);
	EQUAL(shell(RUN "--set 'cluster.b.server.vars.x.first=leader 9'"), 0);
	EQUAL(shell(RUN "--set 'cluster.a.server.vars.x.default=leader 7'"), 1);
	CONTAINS(shell_out(), "election-safety");
	EQUAL(shell(RUN "--set cluster.a.server.vars.x.first=follower"), 1);
	CONTAINS(shell_out(), "there is no leader");
	write_scenario("echo {{x}}", "ready: never", "", "");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(), "n2 runs, but has not become ready");
	shell_end();
}

/* Runs one crash, and returns the nodes that have booted twice. */
static const char *restarted_by(const char *target)
{
	char line[400];

	snprintf(line, sizeof(line),
		 RUN "--set 'faults=[{at: 200ms, crash: %s, for: 10ms}]' >/dev/null && "
		     "$ORDEAL run out/latest/scenario.yaml --jobs 1 --no-plots >/dev/null && "
		     "grep -oE 'n[0-9] boot' out/latest/node-log.txt | sort | uniq -d | "
		     "cut -c1-2 | tr -d '\\n'",
		 target);
	EQUAL(shell(line), 0);
	return shell_out();
}

static void a_target_can_name_a_group(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("echo boot; echo {{x}}", LED, LED, "");
	CU_ASSERT_STRING_EQUAL(restarted_by("a.follower"), "n2");
	CU_ASSERT_STRING_EQUAL(restarted_by("b.all"), "n3n4n5");
	CU_ASSERT_STRING_EQUAL(restarted_by("[a.leader, b.leader]"), "n1n3");
	write_scenario("echo boot; echo {{x}}", LED, "", "");
	CU_ASSERT_STRING_EQUAL(restarted_by("leader"), "n1");
	shell_end();
}

static void a_nemesis_follows_each_fault_model(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("test -f old && echo old || echo new; touch old; sync",
		       "survives: {wipe: true}", "",
		       "nemesis: [{every: 30ms, for: 1ms, weather: steady, choose: {wipe: 1}}]");
	EQUAL(shell(RUN "--set cluster.a.nodes=3"), 0);
	EQUAL(shell("test $(grep -c 'n[1-3] new' out/latest/node-log.txt) -gt 3 && "
		    "test $(grep -c 'n[4-6] new' out/latest/node-log.txt) = 3"),
	      0);
	shell_end();
}

static void errors_name_the_cause(void)
{
	static const char *const cases[][2] = {
		{"cluster.a.protocol=raft", "cannot mix servers with simulated protocols"},
		{"cluster.b.asks=a", "can all connect to each other"},
		{"cluster.a.app=kv", "app: only the last group has clients"},
		{"cluster.a.server.client=etcd", "client: only the last group has clients"},
		{"cluster.a.group=null", "each group of servers needs a name"},
		{"cluster.a.group=my-group", "cannot be used in placeholders"},
		{"cluster.a.server=text", "server: found one value"},
		{"server.command=null", "s.yaml:8:34: error: server is missing the required key"},
		{"cluster.a.server.env.E='{{z}}'", "unknown placeholder {{z}} in the group a"},
		{"cluster.a.server.processes=[{name: p, command: p, nodes: [n3]}]",
		 "the group a has no node n3; accepted: n1 to n2"},
		{"faults=[{at: 1ms, crash: a.leader}]", "the group a has no role \"leader\""},
		{"faults=[{at: 1ms, run: a.all, command: own}]", "group has no command \"own\""},
		{"faults=[{at: 1ms, crash: c.all}]", "a.ROLE, b.ROLE"}};
	char line[200];

	shell_begin();
	write_scenario("true", "", "vars: {z: 1}, commands: {own: 'true'}", "");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line), RUN "--set \"%s\"", cases[i][0]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	shell_end();
}

/* The servers of the group `a` remove their file `dirty` after `seconds`. */
static int run_final_check(unsigned seconds, const char *check, const char *options)
{
	char script[100], keys[200], line[300];

	snprintf(script, sizeof(script), "touch dirty; sleep %u; rm dirty", seconds);
	snprintf(keys, sizeof(keys), "commands: {clean: {when: settled, %s}}", check);
	write_scenario(script, keys, "", "");
	snprintf(line, sizeof(line), RUN "%s", options);
	return shell(line);
}

static void a_final_check_must_succeed_in_time(void)
{
	static const char listing[] = "command: ls, fails_on: dirty";

	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run_final_check(20, listing, ""), 0);
	CONTAINS(node_log(), "n1 [command] clean printed a line that matches fails_on");
	CONTAINS(node_log(), "n1 [command] clean succeeded");
	CONTAINS(node_log(), "n2 [command] clean succeeded");
	CU_ASSERT_PTR_NULL(strstr(node_log(), "n3 [command]"));
	EQUAL(run_final_check(50, listing, ""), 1);
	CONTAINS(shell_text("out/latest/verdict.json"), "final-check-failed");
	CONTAINS(shell_text("out/latest/verdict.json"), "matches fails_on: dirty");
	EQUAL(run_final_check(50, "command: test ! -e dirty, target: [n2]", ""), 1);
	CONTAINS(shell_text("out/latest/verdict.json"), "n2 failed the check clean");
	CONTAINS(shell_text("out/latest/verdict.json"), "exited with status 1");
	EQUAL(run_final_check(50, listing, "--set run.safety_only=true --set 'expect=[safe]'"), 0);
	shell_end();
}

static void a_short_wait_keeps_the_final_checks(void)
{
	REQUIRE("x86-64");
	begin_with_routers();
	EQUAL(shell(RUN
		    "--set run.duration=200ms --set run.end_on_recovery=true --set "
		    "'cluster.stores.server.commands={c: {command: /bin/false, when: settled}}'"),
	      1);
	CONTAINS(shell_text("out/latest/verdict.json"), "store/liveness/final-check-failed");
	shell_end();
}

static void routers_serve_through_shards(void)
{
	REQUIRE("x86-64");
	begin_with_routers();
	EQUAL(shell(RUN "--set run.duration=200ms"), 0);
	EQUAL(shell(test_level() == LEVEL_ALL ? FUZZ "--runs 30" : FUZZ "--runs 2"), 0);
	shell_end();
}

/* The bug needs both routers, and the names of the routers depend on the number of stores. */
static void a_bug_of_the_routers_is_found_and_minimized(void)
{
	REQUIRE("x86-64");
	begin_with_routers();
	EQUAL(shell(FUZZ
		    "--runs 20 --fail-fast --found found --set run.duration=200ms "
		    "--set cluster.routers.nodes=3 --set cluster.routers.server.vars.bug=--cache"),
	      1);
	CONTAINS(shell_out(), "violated [front/linearizability/");
	EQUAL(shell("grep -h '^ *nodes: ' found/*.yaml"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "    nodes: 2\n    nodes: 2\n");
	shell_end();
}

CU_TestInfo server_groups_tests[] = {
	{"placeholders count within the node's group", placeholders_count_within_the_group},
	{"each group has its own seed, files and environment", each_group_has_its_own_files},
	{"each group has its own leader and readiness", each_group_has_its_own_leader},
	{"a fault's target can name a group", a_target_can_name_a_group},
	{"a nemesis follows the fault model of each group", a_nemesis_follows_each_fault_model},
	{"an invalid cluster is an error that names the cause", errors_name_the_cause},
	{"a final check must succeed on each node in time", a_final_check_must_succeed_in_time},
	{"run.end_on_recovery keeps the final checks", a_short_wait_keeps_the_final_checks},
	{"routers in front of shards pass fuzzing", routers_serve_through_shards},
	{"a bug of the routers is found and minimized",
	 a_bug_of_the_routers_is_found_and_minimized},
	CU_TEST_INFO_NULL,
};
