/* The section `server`, from the scenario to the result. The servers are shell scripts. */
#include "tests/tests.h"

#include "sim/scenario/server.h"
#include "sim/server_config/placeholders.h"
#include "tests/cli/shell.h"

#define RUN "$ORDEAL run s.yaml --jobs 1 --no-plots "

/* Returns a scenario of three nodes without clients. `server` starts on line 4. */
static const char *scenario_text(const char *server, const char *rest)
{
	static char text[2000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n%s\ncluster: {nodes: 3}\nworkload: {clients: 0}\n"
		 "run: {duration: 3s, safety_only: true}\nexpect: [safe]\n%s\n",
		 server, rest);
	return text;
}

/* Writes a scenario of one node, which runs the script and then sleeps. */
static void write_script(const char *script, const char *keys, const char *rest)
{
	char server[1000];

	snprintf(server, sizeof(server),
		 "  command: ./start\n  files:\n    start: |\n      #!/bin/sh\n      %s\n"
		 "      exec sleep 1000\n%s",
		 script, keys);
	shell_file("s.yaml", scenario_text(server, rest));
	EQUAL(shell("sed -i 's/nodes: 3/nodes: 1/' s.yaml"), 0);
}

static const char *node_log(void)
{
	return shell_text("out/latest/node-log.txt");
}

/* ---- The reader ------------------------------------------------------------------------------ */

static void expect_words(const char *server, unsigned node, const char *expected)
{
	const char *text = scenario_text(server, "");
	struct complaints complaints;
	struct scenario *scenario = scenario_parse("s.yaml", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	json_t *settings = scenario->server->settings;
	struct placeholder_scope scope = {settings, node, 3, false, ""};
	json_t *words = placeholders_expand(&scope, json_object_get(settings, "command"));
	char *shown = json_dumps(words, JSON_COMPACT);

	CONTAINS(shown, expected);
	free(shown);
	json_decref(words);
	scenario_free(scenario);
}

static void placeholders_are_replaced(void)
{
	expect_words("  command: s {{node}} {{id}}{{index}} {{n3.address}}:{{ports.a}} {{nodes}}\n"
		     "  ports: {a: 80}",
		     1, "[\"s\",\"n2\",\"21\",\"10.0.0.3:80\",\"3\"]");
	expect_words("  command: s {{all}} {{rest}}\n"
		     "  vars: {all: {each: '{{id}}', join: +}, rest: {others: [-j, '{{node}}']}}",
		     1, "[\"s\",\"1+2+3\",\"-j\",\"n1\",\"-j\",\"n3\"]");
	expect_words("  command: s {{v}} ''\n  vars: {v: {n1: '', default: x}}", 0, "[\"s\",\"\"]");
	expect_words("  command: s {{v}}\n  vars: {v: {n1: '', default: x}}", 2, "[\"s\",\"x\"]");
	expect_words("  command: s {a:{{id}}} {{127,0}} '{{ x }}'", 0,
		     "[\"s\",\"{a:1}\",\"{{127,0}}\",\"{{ x }}\"]");
}

static void a_value_stays_one_word(void)
{
	expect_words("  command: s {{v}} -{{v}}\n  vars: {v: \"a b; $(c) 'd\"}", 0,
		     "[\"s\",\"a b; $(c) 'd\",\"-a b; $(c) 'd\"]");
}

/* Fuzzing copies a scenario's tree, and a result writes it. Configuration files must not change. */
static void final_newlines_are_kept(void)
{
	const char *text = scenario_text(
		"  command: s\n  files:\n    block: |\n      a\n    one: \"b\\n\"\n"
		"    two: \"c\\n\\n\"\n    none: d\n  vars: {v: {each: e, join: \"\\n\"}, w: "
		"[\"f\\n\"]}",
		"");
	struct complaints complaints;
	struct scenario *read = scenario_parse("s.yaml", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(read);
	char *written = scenario_emit(read);
	struct scenario *again = scenario_parse("s.yaml", written, strlen(written), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(again);
	char *files = json_dumps(json_object_get(again->server->settings, "files"), JSON_COMPACT);

	CONTAINS(files, "{\"block\":\"a\\n\",\"one\":\"b\\n\",\"two\":\"c\\n\\n\",\"none\":\"d\"}");
	CU_ASSERT(json_equal(read->server->settings, again->server->settings));
	free(files);
	free(written);
	scenario_free(again);
	scenario_free(read);
}

static void errors_name_the_line_and_the_cause(void)
{
	static const struct {
		const char *server, *rest;
		unsigned line;
		const char *error;
	} cases[] = {
		{"  name: x", "", 4, "server is missing the required key \"command\""},
		{"  command: s\n  comand: s", "", 5, "did you mean \"command\"?"},
		{"  command: s 'a", "", 4, "a quote is not closed"},
		{"  command: s > log", "", 4, "\">\" needs a shell"},
		{"  command: []", "", 4, "the command has 0 words"},
		{"  command: s\n  env: {A: '{{nod}}'}", "", 5, "unknown placeholder {{nod}}"},
		{"  command: s {{key}}", "", 4, "unknown placeholder {{key}}"},
		{"  command: s {{n4.id}}", "", 4, "does not exist; accepted: n1 to n3"},
		{"  command: s\n  vars: {a: '{{a}}'}", "", 5, "{{a}} refers to itself"},
		{"  command: s {{a}}\n  vars: {a: {n1: x}}", "", 4, "{{a}} has no value for n2"},
		{"  command: s\n  vars: {a: {every: x}}", "", 5, "unexpected key \"every\""},
		{"  command: s\n  vars: {node: x}", "", 5, "invalid name \"node\""},
		{"  command: s\n  files: {../a: x}", "", 5, "invalid name \"../a\""},
		{"  command: s\n  ports: {a: 70000}", "", 5, "from 1 to 65535"},
		{"  command: s\n  ready: '('", "", 5, "accepted: a POSIX extended regular"},
		{"  command: s\n  roles: {leader: 'term (\\d+)'}", "", 5, "accepted: [0-9]"},
		{"  command: s\n  processes: [{name: a, command: b, nodes: [n4]}]", "", 5,
		 "the cluster has no node n4"},
		{"  command: s\n  client:\n    type: etcd\n    port: x", "", 7, "port: \"x\" is"},
		{"  command: s", "faults: [{at: 1s, upgrade: n1}]", 9, "have no second version"},
	};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const char *text = scenario_text(cases[i].server, cases[i].rest);
		struct complaints complaints;

		CU_ASSERT_PTR_NULL(scenario_parse("s.yaml", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		EQUAL(complaints.list[0].line, cases[i].line);
		CONTAINS(complaints.list[0].text, cases[i].error);
	}
}

/* ---- Runs ------------------------------------------------------------------------------------ */

static void only_a_run_starts_the_server(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("s.yaml", scenario_text("  command: no-such-program", ""));
	EQUAL(shell("$ORDEAL lint s.yaml"), 0);
	EQUAL(shell(RUN), 2);
	CONTAINS(shell_err(), "cannot start server: no-such-program: No such file");
	EQUAL(shell("$ORDEAL shrink s.yaml --jobs 1"), 2);
	CONTAINS(shell_err(), "cannot start server");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "no violation"));
	write_script("true", "  setup: [[sh, -c, 'echo no space; exit 4']]", "");
	EQUAL(shell(RUN), 2);
	CONTAINS(shell_err(), "command 1 of server.setup exited with status 4");
	CONTAINS(shell_err(), "setup: no space");
	shell_end();
}

static void an_exit_is_a_finding(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("sleep 1; echo 'panic: index 7 is lost' >&2; echo bye; exit 2", "", "");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(),
		 "n1 ran server, which exited with status 2; last error: panic: index");
	CONTAINS(shell_out(), "node-log.txt:\n  | panic: index 7 is lost\n  | bye\n");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "handler"));
	CONTAINS(shell_text("out/latest/verdict.json"), "a server must not crash or exit");
	CONTAINS(shell_out(), "finding server/protocol-crashed/program-exited/");
	CONTAINS(node_log(), " n1 panic: index 7 is lost\n");
	CONTAINS(shell_text("out/latest/verdict.json"), "/sleep\": \"");
	shell_end();
}

static void a_disk_error_explains_an_exit(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("sleep 1; dd if=/dev/zero of=data count=1 conv=fsync || exit 1", "",
		     "faults:\n  - {at: 500ms, full_disk: n1, for: 1s}\n"
		     "  - {at: 1600ms, write_error: n1, for: 1s}");
	EQUAL(shell(RUN), 0);
	CONTAINS(node_log(), "No space left on device");
	CONTAINS(node_log(), "Input/output error");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"exits\": 2,");
	shell_end();
}

static void a_disk_error_explains_no_memory_error(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("sleep 1; echo text >data || kill -SEGV $$", "",
		     "faults: [{at: 500ms, full_disk: n1, for: 1s}]");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(), "violated protocol-crashed");
	CONTAINS(shell_out(), "SIGSEGV");
	shell_end();
}

static void a_restarted_node_must_become_ready(void)
{
	static const char faults[] = "faults: [{at: 1s, crash: n1, for: 100ms}]";
	static const char run[] = RUN "--set run.safety_only=false --set 'expect=[live]'";

	REQUIRE("x86-64");
	shell_begin();
	write_script("echo serving", "  ready: serving", faults);
	EQUAL(shell(run), 0);
	write_script("test -e lock || echo serving; : >lock", "  ready: serving", faults);
	EQUAL(shell(run), 1);
	CONTAINS(shell_out(), "n1 runs, but has not become ready");
	shell_end();
}

static void omitted_log_lines_are_marked(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("seq 5000", "", "");
	EQUAL(shell(RUN), 0);
	CONTAINS(node_log(), "[further lines of this event are omitted]");
	CONTAINS(shell_text("out/latest/verdict.json"), "ld-linux-x86-64.so");
	shell_end();
}

static void an_unnoticed_disk_fault_explains_no_exit(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("sleep 1; exit 1", "", "faults: [{at: 500ms, full_disk: n1, for: 1s}]");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(), "violated protocol-crashed");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"exits\": 0,");
	shell_end();
}

static void only_a_power_cut_loses_writes(void)
{
	static const char script[] = "echo $(cat made) found $(ls new | wc -l); "
				     "for i in 1 2 3 4 5 6 7 8 9; do : >>new/$i; done";

	REQUIRE("x86-64");
	shell_begin();
	write_script(
		script, "  file_system: posix\n  setup: [mkdir new, \"sh -c 'echo set >>made'\"]",
		"faults: [{at: 1s, crash: n1, for: 100ms}, {at: 2s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN "&& grep -o 'set found.*' out/latest/node-log.txt | tr '\\n' , >found"), 0);
	EQUAL(shell("grep -x 'set found 0,set found 9,set found [0-8],' found"), 0);
	CONTAINS(node_log(), "[power cut] ");
	shell_end();
}

static void a_mentioned_loss_is_shown(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("if test -e node-id; then echo error: bad node ID; exit 1; fi; "
		     "set z node-id b c d e f g h; touch $*; sync; seq 9999 | tee $* >/dev/null",
		     "", "faults: [{at: 1s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(), "further losses");
	CONTAINS(shell_out(), "/node/node-id");
	shell_end();
}

/* A server may refuse to start if the ID in its old PID file belongs to a running process. */
static void a_restart_gets_new_process_ids(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script(
		"[ -f pid ] && { kill -0 $(cat pid) && echo alive || echo stale; }; echo $$ >pid",
		"", "faults: [{at: 1s, crash: n1, for: 100ms}]");
	EQUAL(shell(RUN), 0);
	CONTAINS(node_log(), "n1 stale");
	shell_end();
}

static void an_upgrade_changes_the_command(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script(
		"echo version ${1:-1} at $(date +%Y-%j)",
		"  upgrade: ./start 2\n  processes: [{name: other, command: ./start 3}]",
		"faults:\n  - {at: 1s, upgrade: n1}\n  - {at: 1500ms, clock_jump: n1, by: -1h}\n"
		"  - {at: 2s, upgrade: n1, to: old}");
	EQUAL(shell(RUN ">/dev/null && grep -o 'n1 version.*' out/latest/node-log.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "n1 version 1 at 2026-001\nn1 version 2 at 2026-001\n"
					    "n1 version 1 at 2025-365\n");
	CONTAINS(node_log(), "n1 other: version 3 at 2025-365\n");
	shell_end();
}

static void two_leaders_of_a_term_are_detected(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("echo leads term $TERM",
		     "  env: {TERM: '{{id}}'}\n  roles: {leader: 'leads term ([0-9]+)'}", "");
	EQUAL(shell(RUN "--set cluster.nodes=2"), 0);
	EQUAL(shell(RUN "--set cluster.nodes=2 --set server.env.TERM=1"), 1);
	CONTAINS(shell_out(), "violated election-safety");
	shell_end();
}

/* n2 becomes a leader after n1, with an older term, and never steps down. */
static void only_healed_leaders_count(void)
{
	static const char *const roles[] = {"leader: leads", "leader: 'leads ([0-9])'"};
	char text[1000];

	REQUIRE("x86-64");
	shell_begin();
	for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\nserver:\n"
			 "  command: [sh, -c, '{{start}}; while sleep {{period}}; do :; done']\n"
			 "  vars:\n"
			 "    start: {n1: echo leads 2, n2: 'sleep 1; echo leads 1', n3: 'true'}\n"
			 "    period: {n1: '1000', default: '0.5'}\n"
			 "  roles: {%s, follower: follows}\n  timeout: 100ms\n"
			 "cluster: {nodes: 3}\nworkload: {clients: 0}\n"
			 "run: {duration: 2s, heal_mode: core}\nexpect: [live]\n",
			 roles[i]);
		shell_file("s.yaml", text);
		EQUAL(shell(RUN "--seed 3 --trace"), 0);
		CONTAINS(shell_text("out/latest/trace.txt"), "heal: core n1 n3, n2 cut off");
		EQUAL(shell(RUN "--seed 3 --set run.heal_mode=all"), 1);
		CONTAINS(shell_out(), "server/liveness/terms-differ");
	}
	shell_end();
}

static void a_finding_can_be_known(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("exit 1", "", "");
	shell_file("known", "server protocol-crashed\nother protocol-crashed\n");
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --known known"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "known:1: "));
	CONTAINS(shell_err(), "known:2: warning: this line can match nothing");
	shell_end();
}

static void an_unsupported_call_is_reported(void)
{
	REQUIRE("x86-64");
	shell_begin();
	/* 444 is the probe for Landlock, which is optional in Linux. */
	write_script("perl -e 'syscall 444; syscall 9999'", "", "");
	EQUAL(shell(RUN), 0);
	CONTAINS(shell_err(), "a system call that is not supported: perl: system call 9999");
	CONTAINS(shell_text("out/latest/verdict.json"),
		 "\"unsupported_calls\": [ \"system call 9999\" ]");
	shell_end();
}

/* Runs three nodes, each of which runs its script, and checks liveness. */
static int run_roles(const char *roles, const char *first, const char *second, const char *third)
{
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {nodes: 3}\nworkload: {clients: 0}\n"
		 "expect: [safe, live]\n"
		 "run: {duration: 3s}\nserver:\n  timeout: 100ms\n  roles: {%s}\n"
		 "  command: [sh, -c, '{{script}}; sleep 2; exec sleep 1000']\n"
		 "  vars: {script: {n1: '%s', n2: '%s', n3: '%s'}}\n",
		 roles, first, second, third);
	shell_file("s.yaml", text);
	return shell(RUN);
}

#define LEADS   "leader: 'leads ([0-9]+)'"
#define FOLLOWS "follower: 'follows ([0-9]+)'"

static void an_incomplete_log_is_no_violation(void)
{
	REQUIRE("x86-64");
	shell_begin();
	/* No pattern shows that n1 steps down, or that n3 gives up its candidacy. */
	EQUAL(run_roles(LEADS ", candidate: 'stands ([0-9]+)'", "echo leads 1",
			"sleep 1; echo leads 3", "echo stands 2"),
	      0);
	/* n3 does not log the second term, because its role stays the same. */
	EQUAL(run_roles(LEADS ", " FOLLOWS, "echo leads 1; sleep 1; echo follows 2",
			"sleep 1; echo leads 2", "echo follows 1"),
	      0);
	EQUAL(run_roles("leader: leads, " FOLLOWS, "sleep 1; echo leads", "echo follows 7", ":"),
	      0);
	EQUAL(run_roles(LEADS, "while sleep 1; do echo leads 1; done", ":", ":"), 0);
	shell_end();
}

static void a_spin_loop_is_inconclusive(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("while :; do :; done", "", "");
	EQUAL(shell("ORDEAL_EXEC_TIMEOUT=0.2 " RUN), 3);
	CONTAINS(shell_out(), "n1 cannot continue: ");
	CONTAINS(shell_out(), "0x");
	shell_end();
}

static void a_warning_of_all_nodes_is_quoted_once(void)
{
	shell_begin();
	shell_file("noise.yaml",
		   "scenario: 1\nname: noise\ncluster: {nodes: 3}\nserver:\n"
		   "  command: sh -c \"echo error_if_exists; echo '[WRN] skew'; sleep 999\"\n"
		   "  ready: serving\nworkload: {clients: 0}\nrun: {duration: 1s}\n");
	EQUAL(shell("$ORDEAL run noise.yaml --no-plots | grep -e error_if -e skew | cut -d : -f 2"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), " [WRN] skew (also on other nodes)\n");
	shell_end();
}

static void a_replay_warns_of_a_changed_file(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("input", "one\n");
	write_script("cat {{cwd}}/input", "", "");
	EQUAL(shell(RUN "&& cp out/latest/scenario.yaml saved.yaml && " RUN), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_file("input", "two\n");
	EQUAL(shell(RUN), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), ""); /* A test after an edit is no replay. */
	EQUAL(shell("$ORDEAL run saved.yaml --no-plots --out elsewhere"), 0);
	CONTAINS(shell_err(), "/input has changed since this run was recorded");
	shell_end();
}

static void a_listing_is_an_input(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("echo lists $(ls {{cwd}}).", "", "");
	shell_file("saved.yaml", "");
	EQUAL(shell(RUN "--out first && cp first/latest/scenario.yaml saved.yaml"), 0);
	EQUAL(shell("mkdir found && $ORDEAL run saved.yaml --no-plots"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	CONTAINS(node_log(), " s.yaml saved.yaml.\n");
	EQUAL(shell("! grep -E 'lists.* (first|found|out) ' out/latest/node-log.txt"), 0);
	EQUAL(shell("touch z && $ORDEAL run saved.yaml --no-plots"), 0);
	CONTAINS(shell_err(), "the list of files in ");
	CONTAINS(shell_err(), "give it a folder of its own");
	CONTAINS(node_log(), " saved.yaml z.\n");
	shell_end();
}

/* Ordeal changes the listed directory itself, because it creates a folder there for each failure.
 */
static void a_listing_is_fixed_during_a_command(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("echo lists $(ls -A {{cwd}}/out/s); sleep 0.001; exit 1", "", "");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --seeds 1..3 --jobs 2"), 1);
	EQUAL(shell("grep -ho 'lists.*' out/s/*/node-log.txt | uniq -c"), 0);
	CONTAINS(shell_out(), " 3 lists");
	shell_end();
}

static void a_replay_can_dump_core(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("true", "", "");
	EQUAL(shell(RUN "--until 1s --core n1"), 0);
	CONTAINS(shell_out(), "core file in the result folder: gdb ");
	EQUAL(shell("head -c 4 out/latest/n1-*.core | grep -q ELF"), 0);
	EQUAL(shell("$ORDEAL run raft/calm --core n1"), 2);
	shell_end();
}

static void an_inspection_explains_a_crash(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_script("sleep 1; sleep 1; echo lost; echo '#1 in on_fatal'; echo end; kill -ABRT $$",
		     "", "");
	EQUAL(shell(RUN "--inspect n1 --core n1"), 1);
	CONTAINS(shell_out(), "finding server/protocol-crashed/fatal-signal/");
	CONTAINS(shell_out(), "SIGABRT; last output: end");
	CONTAINS(shell_out(), "The process of n1 ended in event ");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "applied up to"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "the next entry is"));
	EQUAL(shell(RUN "--core n1 $(grep -o -e '--until [0-9]*' out/latest/inspect.txt)"), 0);
	CONTAINS(shell_out(), "core file in the result folder: gdb ");
	shell_end();
}

static void the_template_works(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("$ORDEAL init . --server && $ORDEAL run scenario.yaml --no-plots"), 0);
	CONTAINS(shell_out(), "PASS: safe, linearizable and live");
	EQUAL(shell("$ORDEAL calibrate scenario.yaml --set server.vars.flags=--no-fsync "
		    "--set workload.value_size_max=10B --set "
		    "server.survives.needs_everyone_back=true"),
	      1);
	CONTAINS(shell_out(), "duration     passed        sampled");
	CONTAINS(shell_out(), "my-server/linearizability/");
	shell_end();
}

/* ---- The same events and effects for any program --------------------------------------------- */

/* The program replies to the hello event with these features, and to `boot` with these effects. It
 * copies all events to the file `events`. */
static void write_program(const char *features, const char *effects, const char *rest)
{
	char text[1000];

	snprintf(text, sizeof(text),
		 "read -r hello\n"
		 "echo '{\"version\":1,\"name\":\"p\",\"timeout\":1000000,\"features\":[%s]}'\n"
		 "while read -r line; do\n  echo \"$line\" >>events\n  case $line in\n"
		 "  *'\"boot\"'*) printf '%%s\\n' '[%s]' ;;\n"
		 "  *'\"end\"'*) echo '[{\"do\":\"result\",\"name\":\"a\",\"text\":\"b\"}]' ;;\n"
		 "  *) echo [] ;;\n  esac\ndone\n",
		 features, effects);
	shell_file("program", text);
	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\ncluster: {exec: 'sh program <&3 >&4', nodes: 1, app: kv}\n"
		 "workload: {clients: 0}\nrun: {duration: 1s, safety_only: true}\nexpect: "
		 "[safe]\n%s\n",
		 rest);
	shell_file("s.yaml", text);
}

static void only_declared_events_are_sent(void)
{
	static const char faults[] = "faults: [{at: 100ms, crash: n1, for: 10ms}, {at: 200ms, "
				     "power_cut: n1, for: 10ms}]";

	shell_begin();
	write_program("", "", faults);
	EQUAL(shell(RUN "&& ! grep -v boot events"), 0);
	write_program("\"crash\",\"end\"", "", faults);
	EQUAL(shell(RUN), 0);
	CONTAINS(shell_text("events"), "\"kind\":\"process\",\"seed\":");
	CONTAINS(shell_text("events"), "\"kind\":\"power\",\"seed\":");
	CONTAINS(shell_text("events"), "{\"event\":\"end\"}\n");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"results\": { \"a\": [ \"b\" ] }");
	write_program("\"files\"", "{\"do\":\"sync\"}", "faults: [{at: 0s, lying_sync: n1}]");
	EQUAL(shell(RUN), 0);
	CONTAINS(shell_text("events"), "\"outcome\":\"lied\"");
	shell_end();
}

static void the_first_differing_call_is_named(void)
{
	shell_begin();
	write_program("", "{\"do\":\"calls\",\"text\":\"open = 3\\ngetpid = '$$'\\nexit\"}", "");
	EQUAL(shell(RUN), 1);
	CONTAINS(shell_out(), "violated not-deterministic");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "ptrace"));
	CONTAINS(shell_out(), "the first differing call is [getpid = ");
	shell_end();
}

CU_TestInfo servers_tests[] = {
	{"placeholders are replaced for each node", placeholders_are_replaced},
	{"the value of a placeholder stays one word", a_value_stays_one_word},
	{"a copied and written scenario keeps final newlines", final_newlines_are_kept},
	{"an error names the line and the cause", errors_name_the_line_and_the_cause},
	{"lint starts nothing, and a command that cannot start is an error",
	 only_a_run_starts_the_server},
	{"the exit of a server is a finding with its last output", an_exit_is_a_finding},
	{"an exit after a disk error is no finding", a_disk_error_explains_an_exit},
	{"a segmentation fault after a disk error is a finding",
	 a_disk_error_explains_no_memory_error},
	{"a restarted node must become ready, also without roles",
	 a_restarted_node_must_become_ready},
	{"the log marks omitted lines, and the dynamic linker is an input",
	 omitted_log_lines_are_marked},
	{"a full disk that no call has met excuses no exit",
	 an_unnoticed_disk_fault_explains_no_exit},
	{"a power cut loses unsynced files, and a crash does not", only_a_power_cut_loses_writes},
	{"a report prefers the lost file that the error mentions", a_mentioned_loss_is_shown},
	{"a server gets new process IDs after a crash", a_restart_gets_new_process_ids},
	{"an upgrade changes the command", an_upgrade_changes_the_command},
	{"two leaders of one term are detected from the log", two_leaders_of_a_term_are_detected},
	{"a leader that stays cut off is ignored, but two healed leaders are not",
	 only_healed_leaders_count},
	{"--known accepts the finding of a server", a_finding_can_be_known},
	{"an unsupported system call causes a warning", an_unsupported_call_is_reported},
	{"a log that omits some changes of role causes no violation",
	 an_incomplete_log_is_no_violation},
	{"a warning of all nodes is quoted once", a_warning_of_all_nodes_is_quoted_once},
	{"a spin loop is inconclusive", a_spin_loop_is_inconclusive},
	{"a replay warns of a changed host file", a_replay_warns_of_a_changed_file},
	{"a listing omits Ordeal's output, and a replay warns of a changed listing",
	 a_listing_is_an_input},
	{"a listing is the same in all runs of a command", a_listing_is_fixed_during_a_command},
	{"a replay can leave a core file", a_replay_can_dump_core},
	{"--inspect and --core name the --until before a crash", an_inspection_explains_a_crash},
	{"the project of init --server passes, and its planted bug is found", the_template_works},
	{"a program gets only the events that it declares", only_declared_events_are_sent},
	{"nondeterminism is reported with the first differing call",
	 the_first_differing_call_is_named},
	CU_TEST_INFO_NULL,
};
