/* `server.commands`, the fault `run` and membership changes. Most servers are shell scripts. */
#include "tests/tests.h"

#include "sim/scenario/scenario.h"
#include "tests/cli/shell.h"

#define RUN  "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define LOG  "out/latest/node-log.txt"
#define FUZZ "$ORDEAL fuzz owner.yaml --jobs 1 "

/* A server that logs its arguments. */
#define SERVER "  command: [sh, -c, 'echo boot \"$@\".; exec sleep 1000', sh]\n  timeout: 100ms\n"
/* The commands of a cluster with a spare. `add` is the script that admits a node. */
#define MEMBERS(add)                                                                               \
	"  vars: {list: {members: '{{node}}', join: +}}\n  join_boot: join {{list}}\n"             \
	"  commands:\n    add: {command: [sh, -c, '" add "'], performs: admit}\n"                  \
	"    remove: {command: 'echo {{member.node}} from {{list}}', performs: dismiss}\n"
#define SPARE "--set cluster.nodes=4 --set cluster.voters=3 "

/* Returns a scenario of three nodes without clients. `server` starts on line 4. */
static const char *scenario_text(const char *server, const char *rest)
{
	static char text[2000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n%scluster: {nodes: 3}\nworkload: {clients: 0}\n"
		 "run: {duration: 3s}\nexpect: [safe, live]\n%s\n",
		 server, rest);
	return text;
}

static void write_scenario(const char *server, const char *rest)
{
	shell_file("s.yaml", scenario_text(server, rest));
}

/* Returns the lines of the log that match, without times and event numbers. */
static const char *logged(const char *pattern)
{
	char line[200];

	snprintf(line, sizeof(line), "sed 's/^[^#]*#[0-9]* //' " LOG " | grep -E '%s'", pattern);
	shell(line);
	return shell_out();
}

static void errors_name_the_line_and_the_cause(void)
{
	static const struct {
		const char *commands, *rest;
		unsigned line;
		const char *error;
	} cases[] = {
		{"[a]", "", 5, "accepted: a mapping of names to commands"},
		{"{a b: c}", "", 5, "invalid name \"a b\""},
		{"{a: {when: any}}", "", 5, "missing the required key \"command\""},
		{"{a: {command: b, when: never}}", "", 5, "any, scheduled, ready"},
		{"{a: {command: b, target: rest}}", "", 5, "\"rest\" is invalid"},
		{"{a: {command: b, target: [n2..n4]}}", "", 5, "n4 does not run this server"},
		{"{a: {command: b, target: n4}}", "", 5, "n4 does not run this server"},
		{"{a: {command: b, target: leader}}", "", 5, "add server.roles.leader"},
		{"{a: {command: b, target: member}}", "", 5, "needs the key \"performs\""},
		{"{a: 'b {{member.node}}'}", "", 5, "only in a command with the key performs"},
		{"{a: {command: 'b {{member.x}}', performs: admit}}", "", 5, "unknown placeholder"},
		{"{a: {command: b, performs: admit, when: ready}}", "", 5, "any, scheduled"},
		{"{a: {command: b, performs: admit}, c: {command: d, performs: admit}}", "", 5,
		 "\"a\" performs admit already"},
		{"{compact: b}", "faults: [{at: 1s, run: n1}]", 10, "requires the key \"command\""},
		{"{compact: b}", "faults: [{at: 1s, run: n1, command: compct}]", 10,
		 "did you mean \"compact\"?"},
		{"{a: b}", "faults: [{at: 1s, run: n1, command: 'b {{c}}'}]", 10, "{{c}}"},
		{"{a: b}", "faults: [{at: 1s, run: n1, command: b > c}]", 10, "needs a shell"},
		{"{a: {command: b, performs: admit}}", "faults: [{at: 1s, run: n1, command: a}]",
		 10, "use the fault admit"},
		{"{a: {command: b, performs: admit}}", "faults: [{at: 1s, dismiss: n1}]", 10,
		 "`performs: dismiss`"},
		{"{a: {command: b, when: scheduled}}", "nemesis: [{every: 1s, choose: {run: 1}}]",
		 10, "`run` has no command"},
		{"{a: b}", "nemesis: [{every: 1s, command: a}]", 10, "never runs a command"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints;
		char server[200];

		snprintf(server, sizeof(server), "  command: s\n  commands: %s\n",
			 cases[i].commands);
		const char *text = scenario_text(server, cases[i].rest);

		CU_ASSERT_PTR_NULL(scenario_parse("s.yaml", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		EQUAL(complaints.list[0].line, cases[i].line);
		CONTAINS(complaints.list[0].text, cases[i].error);
	}
}

static void boot_arguments_follow_the_disk(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(
		"  command: [sh, -c, 'echo boot \"$@\".; sleep 0.2; echo up; sleep 99', sh]\n"
		"  ready: ^up\n  first_boot: '{{new}}'\n  join_boot: join\n"
		"  vars: {new: {n1: new, default: ''}}\n  survives: {wipe: true}\n",
		"faults:\n- {at: 100ms, crash: n1, for: 1ms}\n- {at: 1s, crash: n1, for: 1ms}\n"
		"- {at: 2s, wipe: n1, for: 1ms}\n- {at: 2500ms, crash: n1, for: 1ms}");
	EQUAL(shell(RUN), 0);
	CU_ASSERT_STRING_EQUAL(logged("n[12] boot"), "n1 boot new.\nn2 boot .\nn1 boot new.\n"
						     "n1 boot .\nn1 boot join.\nn1 boot .\n");
	shell_end();
}

/* The server performs `refusal` if it has data and at least this many arguments. */
#define REFUSES(arguments, refusal)                                                                \
	"  command: [sh, -c, 'echo boot \"$@\".; [ -e data -a $# -ge " arguments " ] && " refusal  \
	"; :>data; sleep 0.2; echo up; sleep 999', sh]\n"                                          \
	"  ready: ^up\n  first_boot: '{{new}}'\n  vars: {new: {n1: new, default: ''}}\n"
#define INTERRUPTS(node) "faults: [{at: 100ms, crash: " node ", for: 1ms}]"

static void a_server_may_refuse_a_second_bootstrap(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(REFUSES("1", "exit 1"), INTERRUPTS("n1"));
	EQUAL(shell(RUN " --set run.strict=true"), 0);
	CU_ASSERT_STRING_EQUAL(logged("n1 boot"), "n1 boot new.\nn1 boot new.\nn1 boot .\n");
	write_scenario(REFUSES("0", "exit 1"), INTERRUPTS("n1"));
	EQUAL(shell(RUN), 1);
	write_scenario(REFUSES("1", "kill -ABRT $$"), INTERRUPTS("n1"));
	EQUAL(shell(RUN), 1);
	write_scenario(REFUSES("0", "rm data && exit 1"), INTERRUPTS("n2"));
	EQUAL(shell(RUN), 1);
	write_scenario(REFUSES("1", "exit 1") "  setup: touch data\n", "");
	EQUAL(shell(RUN), 1);
	shell_end();
}

static void a_failing_command_is_no_violation(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(
		SERVER "  commands:\n    greet: echo from {{node}}\n"
		       "    fail: [sh, -c, exit 3]\n    slow: sleep 0.3\n"
		       "    hang: {command: [sh, -c, '(sleep 1; echo late) & wait'], "
		       "timeout: 200ms}\n",
		"faults:\n- {at: 100ms, run: [n1, n3], command: greet}\n"
		"- {at: 200ms, run: n1, command: fail}\n- {at: 300ms, run: n1, command: hang}\n"
		"- {at: 1s, run: n2, command: slow}\n- {at: 1100ms, crash: n2, for: 100ms}\n"
		"- {at: 1150ms, run: n2, command: echo restarted}\n"
		"- {at: 2900ms, run: n2, command: slow}");
	EQUAL(shell(RUN), 3);
	CONTAINS(shell_out(), "2 commands never succeeded (fail, hang)");
	CU_ASSERT_STRING_EQUAL(logged("greet: |late$|d: restarted$|exited|timed|stopped|slow succ"),
			       "n1 greet: from n1\nn3 greet: from n3\n"
			       "n1 [command] fail exited with status 3\n"
			       "n1 [command] hang timed out after 200 ms\n"
			       "n2 [command] slow stopped with its node\n"
			       "n2 echo restarted: restarted\nn2 [command] slow succeeded\n");
	shell_end();
}

static void a_missing_program_is_an_error(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(SERVER "  install: get it here\n",
		       "faults: [{at: 1s, run: n1, command: no-such-tool x}]");
	EQUAL(shell(RUN "2>&1 | tr -s ' \\n' ' '"), 0);
	CONTAINS(shell_out(),
		 "no-such-tool: No such file or directory; to install it: get it here");
	EQUAL(shell(RUN), 2);
	EQUAL(shell(RUN "--set 'faults.1.command=[sh, -c, no-such-tool]'"), 2);
	CONTAINS(shell_err(), "status 127");
	EQUAL(shell(RUN "--set server.seed=no-such-tool 2>&1 | tr -s ' \\n' ' '"), 0);
	CONTAINS(shell_out(), "to install it: get it here");
	shell_end();
}

static void a_command_line_stays_text(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(SERVER,
		       "faults: [{at: 1s, run: n1, command: [echo, \"`touch x` \\\\\\\"</script>"
		       "\\n%s\"]}]");
	EQUAL(shell("$ORDEAL run s.yaml --trace && cp out/latest/scenario.yaml saved.yaml && "
		    "$ORDEAL report out/latest >/dev/null && ! find . -name x | grep ."),
	      0);
	CONTAINS(shell_text("out/latest/history.jsonl"), "`touch x` \\\\\\\"</script> %s");
	CONTAINS(shell_text("out/latest/leaders.svg"), "`touch x` \\\"&lt;/script> %s");
	EQUAL(shell("! grep -r --include='*.html' '\"</script> %s' out"), 0);
	EQUAL(shell("cp " LOG " first && $ORDEAL run saved.yaml --no-plots && cmp first " LOG), 0);
	shell_end();
}

static void a_nemesis_respects_when_and_target(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("  command: [sh, -c, 'echo I am {{node}}; exec sleep 1000']\n"
		       "  roles: {leader: I am n2}\n  commands:\n"
		       "    a: {command: echo x, target: leader}\n"
		       "    b: {command: echo x, target: follower}\n"
		       "    c: {command: echo x, target: n3}\n"
		       "    d: {command: echo x, when: scheduled}\n",
		       "nemesis: [{every: 50ms, choose: {run: 1}, weather: steady}]");
	EQUAL(shell(RUN ">/dev/null && grep -o 'n. .: x' " LOG " | sort -u"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "n1 b: x\nn2 a: x\nn3 b: x\nn3 c: x\n");
	EQUAL(shell(RUN "--set nemesis.command=d --set 'nemesis.after=observed LEADER_ELECTED' "
			"--set 'faults=[{at: 1s, crash: n2, for: 1ms}]' >/dev/null"),
	      0);
	CU_ASSERT_STRING_EQUAL(logged(": x"), "n2 d: x\n");
	shell_end();
}

static void build_owner(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/servers/owner . && "
		    "cp $HERE/tests/supervisor/servers/owner.yaml ."),
	      0);
}

static void clients_wait_for_the_preparation(void)
{
	REQUIRE("x86-64");
	build_owner();
	EQUAL(shell("$ORDEAL run owner.yaml --no-plots --set 'server.commands={"
		    "b: {command: [sh, -c, \"sleep 0.4; ls f || ! touch f\"], when: ready}, "
		    "a: {command: echo x, when: ready, target: all}}' --set cluster.voters=null "
		    "--set 'nemesis=[{every: 100ms, choose: {crash: 1}, weather: steady}]'"),
	      0);
	CU_ASSERT_STRING_EQUAL(logged("exited|succeeded"),
			       "n1 [command] b exited with status 1\nn1 [command] b succeeded\n"
			       "n1 [command] a succeeded\nn2 [command] a succeeded\n"
			       "n3 [command] a succeeded\nn4 [command] a succeeded\n");
	EQUAL(shell("done=$(awk '/n4 .command. a succ/ {print $1}' " LOG ") && "
		    "head -1 out/latest/history.jsonl | sed 's/.*\"time\"://; s/[^0-9].*//' | "
		    "awk -v done=$done '{exit !($1 >= done * 1e9)}'"),
	      0);
	write_scenario(SERVER "  commands: {a: {command: [sh, -c, 'echo no table; false'], "
			      "when: ready}}\n",
		       "");
	EQUAL(shell(RUN), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "of a exited with status 1: no table");
	shell_end();
}

static void probes_wait_for_a_late_preparation(void)
{
	REQUIRE("x86-64");
	build_owner();
	EQUAL(shell("$ORDEAL run owner.yaml --no-plots --set run.duration=300ms "
		    "--set 'server.commands={a: {command: sleep 2, when: ready, timeout: 3s}}' "
		    "--set cluster.voters=null"),
	      3);
	CONTAINS(shell_out(), "succeeded only after the heal");
	EQUAL(shell("head -1 out/latest/history.jsonl | sed 's/.*\"time\"://; s/[^0-9].*//' | "
		    "awk '{exit !($1 >= 2e9)}'"),
	      0);
	shell_end();
}

static void a_preparation_outlasts_a_slow_network(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(
		SERVER
		"  commands: {a: {command: [sh, -c, 'test $(date +%S) -ge 3'], when: ready}}\n",
		"");
	EQUAL(shell(RUN), 3);
	EQUAL(shell(RUN "--set disk.sync=50ms"), 3);
	EQUAL(shell(RUN "--set disk.sync=50ms --set 'run.waive=[preparation-postponed]'"), 0);
	EQUAL(shell(RUN "--set disk.sync=50ms --set server.commands.a.command=/bin/false"), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "the last attempt of a");
	shell_end();
}

static void a_voter_must_stop_campaigning(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(
		"  command: [sh, -c, 'echo up; sleep 0.{{id}}; echo {{node}}; exec sleep 999']\n"
		"  roles: {leader: n1, candidate: n3}\n",
		"");
	EQUAL(shell(RUN "--verbose"), 0);
	CONTAINS(shell_out(), "not-settled");
	/* A learner logs the candidate's line once. */
	EQUAL(shell(RUN "--set server.roles.follower=n2"), 3);
	CONTAINS(shell_out(), "server.roles.follower");
	CONTAINS(shell_text("out/latest/verdict.json"), "not-settled");
	EQUAL(shell(RUN "--set server.roles.follower=n2 --set run.strict=true"), 3);
	/* A voter has followed before, or repeats the line. */
	EQUAL(shell(RUN "--set server.roles.follower=up"), 1);
	CONTAINS(shell_out(), "n3 still has the role candidate");
	EQUAL(shell(RUN "--set server.roles.follower=n2 --set \"server.command=[sh, -c, 'while "
			"echo {{node}}; do sleep 5; done']\""),
	      1);
	CONTAINS(shell_out(), "n3 still has the role candidate");
	EQUAL(shell("sed -i 's/exec sleep/echo OBSERVING; &/' *.yaml && " RUN
		    "--set server.roles.follower=n2 --set run.strict=true"),
	      0);
	shell_end();
}

static void a_late_claim_hides_no_leader(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("  command: [sh, -c, 'sleep 0.{{id}}; echo leads {{id}}; sleep 999']\n"
		       "  roles: {leader: leads}\n",
		       "");
	EQUAL(shell(RUN "--seed 5 --set run.heal_mode=core"), 0);
	/* With terms, n3 has deposed the others. */
	EQUAL(shell(RUN "--seed 5 --set run.heal_mode=core --set 'server.roles.leader=s (.)'"), 1);
	shell_end();
}

static void an_idle_node_follows_a_new_leader(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("  command: [sh, -c, 'sleep 0.{{id}}; echo leads {{id}}; sleep 999']\n"
		       "  roles: {leader: leads}\n",
		       "");
	EQUAL(shell(RUN), 0);
	EQUAL(shell(RUN "--set 'server.roles.leader=s (.)'"), 0);
	EQUAL(shell(RUN "--set 'server.roles={leader: s (3), follower: leads}'"), 0);
	/* With a pattern for followers, the log shows that no leader has stepped down. */
	EQUAL(shell(RUN "--set server.roles.follower=follows"), 1);
	EQUAL(shell("grep -q 'are both leaders' out/latest/verdict.json"), 0);
	shell_end();
}

static void a_command_without_a_target_is_reported(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(SERVER "  roles: {leader: boot}\n"
			      "  commands: {a: {command: echo, when: ready, target: follower}}\n",
		       "");
	EQUAL(shell(RUN "--set cluster.nodes=1"), 3);
	CONTAINS(shell_out(), "never prepared");
	EQUAL(shell(RUN "--set cluster.nodes=1 --set server.commands.a.when=settled"), 3);
	CONTAINS(shell_out(), "1 command never succeeded (a)");
	EQUAL(shell(RUN "--set cluster.nodes=1 --set server.commands.a.when=settled --set "
			"run.strict=false"),
	      0);
	CONTAINS(shell_out(), "command-never-succeeded: ");
	shell_end();
}

static void members_join_leave_and_rejoin(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(SERVER "  setup: [[sh, -c, '! ls used 2>&- && touch used']]\n" MEMBERS(
			       "echo {{member.node}} to {{list}}"),
		       "faults: [{at: 500ms, replace: n1}, {at: 1s, reconfigure: [n1, n4]}]");
	EQUAL(shell(RUN SPARE), 0);
	/* The first members start in a random order. */
	EQUAL(shell("grep -o 'n. boot [.]$' " LOG " | sort"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "n1 boot .\nn2 boot .\nn3 boot .\n");
	CU_ASSERT_STRING_EQUAL(logged("boot join| (add|remove): "),
			       "n2 remove: n1 from n1+n2+n3\n"
			       "n2 add: n4 to n2+n3\nn4 boot join n2+n3+n4.\n"
			       "n3 remove: n2 from n2+n3+n4\nn3 add: n1 to n3+n4\n"
			       "n1 boot join n1+n3+n4.\nn1 remove: n3 from n1+n3+n4\n");
	shell_end();
}

static void a_change_is_repeated_until_it_succeeds(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario(SERVER MEMBERS("[ {{node}} = n3 ]"), "faults: [{at: 2900ms, admit: n4}]");
	EQUAL(shell(RUN SPARE), 0);
	CU_ASSERT(!strstr(shell_out(), "  condition "));
	CU_ASSERT_STRING_EQUAL(logged("exited|succeeded|join"),
			       "n1 [command] add exited with status 1\n"
			       "n2 [command] add exited with status 1\n"
			       "n3 [command] add succeeded\nn4 boot join n1+n2+n3+n4.\n");
	write_scenario(SERVER MEMBERS("false"), "faults: [{at: 1s, admit: n4}]");
	EQUAL(shell(RUN SPARE), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"membership-unknown\"");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"command-never-succeeded\"");
	shell_end();
}

/* `end` is what the server does after `remove` has signalled it. */
static int run_leaving(const char *end, const char *fault)
{
	char server[600], rest[100];

	snprintf(server, sizeof(server),
		 "  command: [sh, -c, 'echo $$ >pid; trap \"%s\" USR1; sleep 99 & wait']\n"
		 "  timeout: 100ms\n  commands:\n"
		 "    signal: [sh, -c, 'kill -USR1 $(cat pid); sleep 0.1']\n"
		 "    remove: {command: [sh, -c, 'kill -USR1 $(cat pid); sleep 0.1'],\n"
		 "      performs: dismiss, target: member}\n",
		 end);
	snprintf(rest, sizeof(rest), "faults: [{at: 1s, %s}]", fault);
	write_scenario(server, rest);
	return shell(RUN);
}

static void only_a_leaving_member_may_exit(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run_leaving("exit 1", "dismiss: n2"), 0);
	CONTAINS(shell_text(LOG), "n2 [command] remove succeeded");
	EQUAL(run_leaving("kill -SEGV $$", "dismiss: n2"), 1);
	CONTAINS(shell_out(), "protocol-crashed");
	EQUAL(run_leaving("exit 1", "run: n2, command: signal"), 1);
	CONTAINS(shell_out(), "protocol-crashed");
	shell_end();
}

static void liveness_follows_the_members(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("  command: [sh, -c, '[ {{node}} = n4 ] || echo up; exec sleep 1000']\n"
		       "  ready: up\n  timeout: 100ms\n" MEMBERS("true"),
		       "");
	EQUAL(shell(RUN SPARE), 0);
	EQUAL(shell(RUN SPARE "--set 'faults=[{at: 1s, admit: n4}]'"), 1);
	CONTAINS(shell_out(), "n4 runs, but has not become ready");
	shell_end();
	build_owner();
	EQUAL(shell("$ORDEAL run owner.yaml --no-plots --trace --set workload.random_server=true "
		    "--set 'faults=[{at: 1s, replace: n1}]'"),
	      0);
	CU_ASSERT(!strstr(shell_out(), "never"));
	/* Clients ask n1 only before the change, and n4 only after it. */
	EQUAL(shell("awk '/request/ && / c[0-9]+ +-> +n[14] / "
		    "{print ($1 < 1.02 ? \"before\" : $1 > 1.2 ? \"after\" : \"\"), $5}' "
		    "out/latest/trace.txt | grep '^[ab]' | sort -u"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "after n4\nbefore n1\n");
	shell_end();
}

static void a_correct_server_holds(void)
{
	REQUIRE("x86-64");
	build_owner();
	EQUAL(shell(test_level() == LEVEL_ALL ? FUZZ "--runs 300" : FUZZ "--runs 12"), 0);
	CU_ASSERT(!strstr(shell_out(), "never"));
	shell_end();
}

/* The minimized scenario must have one fault, which matches the pattern `fault`. */
static void find_and_minimize(const char *bug, const char *fault)
{
	char line[200];

	build_owner();
	snprintf(line, sizeof(line), FUZZ "--runs 100 --fail-fast --set server.vars.bug=%s", bug);
	EQUAL(shell(line), 1);
	CONTAINS(shell_out(), "not-linearizable");
	EQUAL(shell("sed -n '/^faults:/,/^[a-z]/p' found/*.yaml | grep '{at'"), 0);
	CU_ASSERT_PTR_EQUAL(strchr(shell_out(), '\n'), strrchr(shell_out(), '\n'));
	snprintf(line, sizeof(line), "grep -E '{at: .*, %s' found/*.yaml", fault);
	EQUAL(shell(line), 0);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
	shell_end();
}

static void fuzzing_finds_a_bug_of_a_command(void)
{
	REQUIRE("x86-64");
	find_and_minimize("compact", "run: n1, command: compact");
}

static void fuzzing_finds_a_bug_of_a_membership_change(void)
{
	REQUIRE("x86-64");
	find_and_minimize("leave", "(dismiss|replace|reconfigure): ");
}

CU_TestInfo operator_commands_tests[] = {
	{"errors name the line and the cause", errors_name_the_line_and_the_cause},
	{"first_boot and join_boot apply until the node is ready", boot_arguments_follow_the_disk},
	{"a server may refuse a second bootstrap", a_server_may_refuse_a_second_bootstrap},
	{"a command may fail, hang or stop with its node", a_failing_command_is_no_violation},
	{"a missing program is an error", a_missing_program_is_an_error},
	{"a command line stays text in all results", a_command_line_stays_text},
	{"a nemesis respects `when` and `target`", a_nemesis_respects_when_and_target},
	{"clients and nemeses wait for the preparation", clients_wait_for_the_preparation},
	{"probes wait for a preparation that ends after the heal",
	 probes_wait_for_a_late_preparation},
	{"a command whose target matches no node is reported",
	 a_command_without_a_target_is_reported},
	{"members join, leave and rejoin with an empty disk", members_join_leave_and_rejoin},
	{"a change is repeated until it succeeds", a_change_is_repeated_until_it_succeeds},
	{"only a leaving member may exit", only_a_leaving_member_may_exit},
	{"liveness and clients follow the members", liveness_follows_the_members},
	{"a correct server holds under fuzzing", a_correct_server_holds},
	{"fuzzing finds and minimizes a bug of a command", fuzzing_finds_a_bug_of_a_command},
	{"fuzzing finds and minimizes a bug of a membership change",
	 fuzzing_finds_a_bug_of_a_membership_change},
	{"a preparation outlasts a slow network", a_preparation_outlasts_a_slow_network},
	{"a voter must stop campaigning", a_voter_must_stop_campaigning},
	{"a late claim hides no leader", a_late_claim_hides_no_leader},
	{"an idle node follows a new leader", an_idle_node_follows_a_new_leader},
	CU_TEST_INFO_NULL,
};
