/* Reports on unmodified servers: finding IDs, quoted logs, faults, and unfinished runs. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN "$ORDEAL run s.yaml --jobs 1 --no-plots "
/* Ends a command, and prints its report without the line breaks. */
#define JOINED      "> report; status=$?; tr -s ' \\n' '  ' < report; exit $status"
#define RUN_JOINED  RUN JOINED
#define RUN_VERBOSE RUN "--verbose " JOINED

/* In each trace, a frame of the runtime is nearer to the error than that of the program. */
#define GO_PANIC(frame)                                                                            \
	"printf 'panic: nil\\n\\ngoroutine 7 [running]:\\npanic({0x1, 0x2})\\n"                    \
	"\\t/go/src/runtime/panic.go:8 +0x1\\n" frame "\\n\\t/a/main.go:6\\n'; exit 2"
#define PYTHON_ERROR(folder, function, source)                                                     \
	"printf 'Traceback (most recent call last):\\n  File \"" folder                            \
	"/a.py\", line 3, in " function "\\n    " source                                           \
	"\\n  File \"/usr/lib/python3/os.py\", line 9, in get\\n"                                  \
	"    raise KeyError(key)\\nKeyError: 3\\n'; exit 1"
#define JAVA_ERROR(method)                                                                         \
	"printf 'java.lang.IllegalStateException\\n\\tat "                                         \
	"java.base/java.util.List.get(List.java:1)"                                                \
	"\\n\\tat " method "(Log.java:2)\\n'; exit 1"

#define JAVA_CHAIN(cause, method)                                                                  \
	"printf 'ERROR a.Main - Startup failed\\njava.lang.RuntimeException: cannot serve\\n"      \
	"\\tat a.Main.main(Main.java:9)\\nCaused by: java.io.IOException: " cause                  \
	"\\n\\tat " method "(A.java:4)\\nERROR a.Main - Exiting JVM with code 1\\n'; exit 1"
#define RUST_CHAIN(cause)                                                                          \
	"printf 'Error: no store\\n\\nCaused by:\\n    0: in open\\n    1: " cause "\\n'; exit 1"
#define NO_ENGINE "echo 'ERROR no storage engine'; exit 1"

enum { ID_MAX = 100 };

/* Writes a scenario of one node without clients, which runs a script of sh. The script starts
 * late, because a server that exits at once has never started. */
static void write_server(const char *script, const char *rest)
{
	char text[2000];

	snprintf(text, sizeof(text), "#!/bin/sh\nsleep 0.001\n%s\n", script);
	shell_file("start", text);
	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver: {command: sh ./start, file_system: ordered}\n"
		 "cluster: {nodes: 1}\nworkload: {clients: 0}\nexpect: [safe]\n%s\n",
		 rest ? rest : "run: {duration: 20s, safety_only: true}");
	shell_file("s.yaml", text);
	EQUAL(shell("sed -i \"s|\\./start|$PWD/start|\" s.yaml"), 0);
}

static void id_of(const char *script, char id[ID_MAX])
{
	write_server(script, NULL);
	EQUAL(shell(RUN_JOINED), 1);
	const char *line = strstr(shell_out(), "finding ");

	CU_ASSERT_PTR_NOT_NULL_FATAL(line);
	EQUAL(sscanf(line, "finding %99s", id), 1);
}

/* Each row is one cause: two scripts that must share an ID, and a part of the first headline. */
static void each_cause_has_one_id(void)
{
	static const char *const causes[][3] = {
		{"echo '  12:00:01 [ERROR] n1: lease 7f3a of 10.0.0.1:80 is lost'; "
		 "echo '  [INFO] leaving after an error'; exit 1",
		 "echo '[ERROR] n3 is slow'; sleep 0.1; echo '  3:15:59 [ERROR] n2: lease beef of "
		 "10.0.0.2:81 "
		 "is "
		 "lost'; sleep 3; echo '  [INFO] leaving'; exit 1",
		 "last error: `12:00:01 [ERROR]"},
		{"echo '[ERROR] the index is empty'; echo '[ERROR] Aborting'; exit 1",
		 "echo 'fatal-warnings: off'; sleep 11; echo '[ERROR] the index is empty'; exit 1",
		 "last error: [ERROR] the index is empty"},
		{"echo '=== ASSERTION FAILED ==='; echo \"==> a.c:1 'slot' is not true\"; seq 300; "
		 "exit 1",
		 "echo '=== ASSERTION FAILED ==='; echo \"==> a.c:9 'slot' is not true\"; exit 1",
		 "'slot' is not true"},
		{"echo '=== ASSERTION FAILED ==='; echo \"==> a.c:1 'link' is not true\"; exit 1",
		 NULL, "'link' is not true"},
		{"echo \"thread 'main' panicked at a.rs:2:5:\"; echo 'no quorum'; exit 1", NULL,
		 "a.rs:2:5: no quorum"},
		{"echo \"thread 'main' panicked at a.rs:2:5:\"; echo 'no log'; exit 1", NULL,
		 "a.rs:2:5: no log"},
		{"echo '9:M 01 Jan 2026 # Bad file format'; exit 1",
		 "echo '7:S 31 Dec 2025 # Bad file format'; exit 1", "Bad file format"},
		{"echo 'no such table'; exit 1",
		 "echo 'retry failed'; sleep 2; echo 'no such table'; exit 1",
		 "last output: no such table"},
		{"echo 'no such row'; echo 'Server is shutting down'; sleep 2; exit 1",
		 "echo 'ERROR n2 is down'; sleep 2; echo 'no such row'; echo '[ERROR] Aborting'; "
		 "exit 1",
		 "last output: no such row"},
		{"echo 'ERROR no peer'; sleep 0.2; echo 'two rows'; exit 1", NULL, "| two rows"},
		{"echo 'ERROR no peer'; sleep 0.2; echo 'no index'; exit 1", NULL, "| no index"},
		{"echo 'no such row'; kill -ABRT $$", NULL, "last output: no such row"},
		{"echo 'ERROR n2 is down'; echo 'F0101 00:00:02.1 wal.cc:10] torn page'; exit 1",
		 "echo 'F0101 00:00:09.1 wal.cc:10] torn page'; exit 1", "torn page"},
		{"echo 'ERROR no snap.qXbTrw'; exit 1", "echo 'ERROR no snap.a8Kd0e'; exit 1",
		 "snap.qXbTrw"},
		{GO_PANIC("main.(*T).compact(0xc0)"), GO_PANIC("main.(*T).compact(0xd8)"), "nil"},
		{GO_PANIC("main.applyV1(...)"), NULL, "nil"},
		{GO_PANIC("main.applyV2(...)"), NULL, "nil"},
		{PYTHON_ERROR("/a", "apply", "f(x)"), PYTHON_ERROR("/b", "apply", "f(x)"),
		 "KeyError"},
		{PYTHON_ERROR("/a", "vote", "f(x)"), NULL, "KeyError"},
		{PYTHON_ERROR("/a", "vote", "fatal(x)"), NULL, "KeyError"},
		{JAVA_ERROR("Log.apply"), NULL, "IllegalStateException"},
		{JAVA_ERROR("Log.trim"), NULL, "IllegalStateException"},
		{"exit 1", "echo 'tick'; sleep 1; exit 1", "status 1. "},
		{"echo 'panic: 日志已损坏'; exit 2", NULL, "panic: 日志已损坏"},
		{"echo 'panic: 快照不存在'; exit 2", NULL, "快照不存在"},
		{"echo 'panic: 索引5越界'; exit 2", "echo 'panic: 索引16越界'; exit 2",
		 "索引5越界"},
		{"echo 'panic: 任期5过期'; exit 2", NULL, "任期5过期"},
		{"printf 'error: é\\033\\302\\233\\377é\\n'; exit 1", NULL, "é????é"},
		{"printf '€%.0s' $(seq 300); exit 1", NULL, "€..."},
		{JAVA_CHAIN("epoch 1", "A.load"), JAVA_CHAIN("epoch 2", "A.load"),
		 "cause: java.io.IOException: epoch 1"},
		{JAVA_CHAIN("epoch 1", "A.vote"), NULL, "cause: java.io.IOException: epoch 1"},
		{JAVA_CHAIN("no snapshot", "A.load"), NULL, "cause: java.io.IOException: no snap"},
		{RUST_CHAIN("short read"), NULL, "cause: 1: short read"},
		{RUST_CHAIN("wrong magic"), NULL, "cause: 1: wrong magic"},
		{"(" PYTHON_ERROR("/a", "load", "f(x)") "); " NO_ENGINE, NULL, "cause: KeyError"},
		{"echo 'ERROR torn page'; " NO_ENGINE,
		 "for i in 1 2; do sleep 1; echo 'ERROR no peer'; done; echo 'ERROR torn "
		 "page'; " NO_ENGINE,
		 "cause: ERROR torn page"},
		{"echo 'ERROR no file'; echo 'Starting shutdown'; sleep 1; " NO_ENGINE, NULL,
		 "cause: ERROR no file"},
		{"echo 'ERROR no table'; " NO_ENGINE, NULL, "cause: ERROR no table"},
		{"echo 'cannot read log'; sleep 2; echo 'FATAL startup failed'; exit 1", NULL,
		 "cause: cannot read log"},
		{"echo 'cannot read vote'; echo 'FATAL startup failed'; exit 1", NULL,
		 "cause: cannot read vote"},
		{"exit 3", NULL, "status 3. "},
		{"kill -SEGV $$", "echo 'error: a peer is down'; kill -SEGV $$", "SIGSEGV. "},
	};
	enum { CAUSES = sizeof(causes) / sizeof(causes[0]) };
	char ids[CAUSES][ID_MAX], other[ID_MAX];

	REQUIRE("x86-64");
	shell_begin();
	for (unsigned i = 0; i < CAUSES; i++) {
		id_of(causes[i][0], ids[i]);
		CONTAINS(shell_out(), causes[i][2]);
		for (unsigned earlier = 0; earlier < i; earlier++)
			CU_ASSERT_STRING_NOT_EQUAL(ids[i], ids[earlier]);
		if (!causes[i][1])
			continue;
		id_of(causes[i][1], other);
		CU_ASSERT_STRING_EQUAL(other + strcspn(other, "."), strchr(ids[i], '.'));
	}
	shell_end();
}

/* The IDs in this test are those that release 1.3.0 prints. */
static void released_ids_keep_matching(void)
{
	static const char fuzz[] =
		"rm -rf found; "
		"$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --shrink-budget 1 --known known --verbose";
	char first[ID_MAX], second[ID_MAX];

	REQUIRE("x86-64");
	shell_begin();
	id_of("echo 'panic: index 7 is lost'; exit 2", first);
	CU_ASSERT_STRING_EQUAL(first, "server/protocol-crashed/program-exited/466741fd");
	id_of("echo '[ERROR] one'; exit 1", first);
	id_of("echo '[ERROR] two'; exit 1", second);
	shell_file("known", "server/protocol-crashed/program-exited/79e60aad\n");
	EQUAL(shell(fuzz), 0);
	CONTAINS(shell_out(), second);
	EQUAL(shell("$ORDEAL sweep s.yaml --vary cluster.nodes=1,2 --jobs 1 --no-plots --known "
		    "known"),
	      0);
	shell_file("known", second);
	EQUAL(shell(fuzz), 0);
	shell_file("known", first);
	EQUAL(shell(fuzz), 1);
	id_of("echo 'panic: 日志已损坏'; exit 2", first);
	shell_file("known", "server/protocol-crashed/program-exited/f439ea1f\n");
	EQUAL(shell(fuzz), 0);
	CONTAINS(shell_out(), "日志已损坏");
	id_of(JAVA_CHAIN("stale epoch", "A.load"), first);
	shell_file("known", first);
	EQUAL(shell(fuzz), 0);
	id_of(JAVA_CHAIN("no snapshot", "A.load"), second);
	EQUAL(shell(fuzz), 1);
	shell_file("known",
		   "server/protocol-crashed/program-exited/79e60aad.ea3177c5\n"); /* Of 1.4.0. */
	EQUAL(shell(fuzz), 0);
	shell_end();
}

static void seeds_with_different_causes_are_listed_apart(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server(
		"n=$(od -An -N1 -tu1 /dev/urandom); [ $n -lt 128 ] && echo \"error: low $n\" || "
		"echo \"error: high $n\"; exit 1",
		"run: {duration: 1s, seeds: 1..8}");
	EQUAL(shell(RUN "| grep -c '^  finding '"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	shell_end();
}

static void errors_precede_a_long_dump(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server("printf 'error: %0700d\\n' 0; seq 30; exit 1", NULL);
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), "000... rule ");
	shell_end();
}

static void a_power_cut_is_named_with_its_losses(void)
{
	static const char script[] = "if [ -e a ]; then for i in $(seq 20); do sleep 0.1; done; "
				     "echo 'error: torn'; exit 1; "
				     "fi; touch a b c d e f g h; sync; for f in a b c d e f g h; "
				     "do seq 3000 > $f; done; "
				     "exec sleep 100";

	REQUIRE("x86-64");
	shell_begin();
	write_server(script, "run: {duration: 9s}\nfaults: [{at: 1s, power_cut: n1, for: 100ms}]");
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), "fault: power_cut n1");
	CONTAINS(shell_out(), "unsynced sector writes in /node/");
	CONTAINS(shell_out(), "further losses are in node-log.txt");
	CONTAINS(shell_text("out/latest/trace.txt"), "CRASHED            power cut\n");
	EQUAL(shell("sed -i s/power_cut/crash/ s.yaml; " RUN_JOINED), 1);
	CONTAINS(shell_out(), "fault: crash n1");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "lost"));
	CONTAINS(shell_text("out/latest/trace.txt"), "CRASHED            process killed\n");
	shell_end();
}

/* A node for lin-kv. It refuses the writes that its argument numbers, but executes them. It ignores
 * the value 9, and responds to it only after the next request. */
static const char faulty_node[] =
	"import json, sys\n"
	"open('data', 'w').write('x' * 40000)\n"
	"store, writes, held = {}, 0, []\n"
	"for line in sys.stdin:\n"
	"    request = json.loads(line)\n"
	"    body = request['body']\n"
	"    reply = {'type': body['type'] + '_ok', 'in_reply_to': body['msg_id']}\n"
	"    if body['type'] == 'read':\n"
	"        reply['value'] = store.get(body['key'])\n"
	"    if body['type'] == 'write':\n"
	"        writes += 1\n"
	"        print('warning: slow write', writes, file=sys.stderr)\n"
	"        if body['value'] != 9:\n"
	"            store[body['key']] = body['value']\n"
	"        if str(writes) in sys.argv:\n"
	"            print('error: no leader', file=sys.stderr)\n"
	"            reply.update(type='error', code=11, text='try later')\n"
	"    held.append({'src': request['dest'], 'dest': request['src'], 'body': reply})\n"
	"    while held and body.get('value') != 9:\n"
	"        print(json.dumps(held.pop(0)), flush=True)\n";

/* Writes a scenario for that node. Each operation has a client of its own. The last is NULL. */
static void write_faulty_node(const char *refused, const char *faults,
			      const char *const *operations)
{
	char text[2000];
	int size = snprintf(
		text, sizeof(text),
		"scenario: 1\nname: s\nmaelstrom: {command: /usr/bin/python3 -S "
		"./node.py %s, workload: lin-kv, faults: [kill, power-cut]}\n"
		"cluster: {nodes: 1}\n"
		"run: {duration: 3s}\nfaults: [%s]\nworkload:\n  clients: 6\n  script:\n",
		refused, faults);

	for (int i = 0; operations[i]; i++)
		size += snprintf(text + size, sizeof(text) - (size_t)size,
				 "    - {at: 2%d00ms, client: c%d, asks: n1, to: %s}\n", i, i + 1,
				 operations[i]);
	shell_file("node.py", faulty_node);
	shell_file("s.yaml", text);
	EQUAL(shell("sed -i \"s|\\./node|$PWD/node|\" s.yaml"), 0);
}

#define FAULTY_NODE(refused, faults, ...)                                                          \
	write_faulty_node(refused, faults, (const char *const[]){__VA_ARGS__, NULL})

static void every_violation_quotes_the_errors(void)
{
	REQUIRE("x86-64");
	shell_begin();
	FAULTY_NODE("1", "", "write k0 = 2", "write k1 = 3", "read k0", "write k1 = 4");
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), "write k0 = 2 (error 11: try later), which took effect anyway");
	CONTAINS(shell_out(), " s: error: no leader log of n0 at 2.1");
	CONTAINS(shell_out(), " s: warning: slow write 2 ");
	CONTAINS(shell_out(), "client error: error 11: try later (1 time)");
	EQUAL(shell(RUN_VERBOSE), 1);
	CONTAINS(shell_out(), "refusal operation 1: error 11: try later");
	write_server("echo 'error: one'; for w in north south east west up; do echo \"WARN $w\"; "
		     "done; seq 20; exit 1",
		     NULL);
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), " s: error: one log of n1 at ");
	CONTAINS(shell_out(), " s: WARN up last lines of n1");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "south"));
	shell_end();
}

static void a_refused_write_of_a_repeated_value_is_a_suspect(void)
{
	REQUIRE("x86-64");
	shell_begin();
	FAULTY_NODE("3", "", "write k0 = 2", "write k0 = 3", "write k0 = 2", "read k0");
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), "n0 refused c3's operation 3, write k0 = 2 (error 11: try later)");
	CONTAINS(shell_out(), "unless the refused operation 3 took effect");
	CONTAINS(shell_out(), "linearizability/not-linearizable");
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 1);
	CONTAINS(shell_out(), "line 5, which failed (line 6), wrote the returned value too");
	FAULTY_NODE("1", "", "write k0 = 2", "write k0 = 2", "write k0 = 9", "write k1 = 1",
		    "read k0");
	EQUAL(shell(RUN_JOINED), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "refused"));
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "which failed"));
	shell_end();
}

static void an_earlier_loss_and_the_cited_requests_are_shown(void)
{
	REQUIRE("x86-64");
	shell_begin();
	FAULTY_NODE("", "{at: 500ms, power_cut: n1, for: 10ms}, {at: 1s, crash: n1, for: 10ms}",
		    "write k0 = 9", "write k1 = 1", "read k0");
	EQUAL(shell(RUN_JOINED), 1);
	CONTAINS(shell_out(), "fault: power_cut n0");
	CONTAINS(shell_out(), "power cut on n1 at 0.500 s: lost ");
	EQUAL(shell(RUN_VERBOSE), 1);
	CONTAINS(shell_out(), "n0 notes: lost ");
	CONTAINS(shell_out(), "request operation 1: write k0 = 9");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "operation 2"));
	EQUAL(shell("grep -A 2 '\"lost_write\": true' out/latest/verdict.json"), 0);
	CONTAINS(shell_out(), "\"what\": \"lost ");
	shell_end();
}

static void fuzz_prints_the_circumstances(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server("[ -e a ] && { echo 'warning: a is short'; echo 'fatal: torn'; exit 1; }; "
		     "touch a; sync; seq 9000 > a; exec sleep 100",
		     "run: {duration: 9s, heal: 2s}\nfaults: [{at: 1s, power_cut: n1, for: 5s}]");
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --shrink-budget 1"), 1);
	CONTAINS(shell_out(), " fault: power_cut n1");
	CONTAINS(shell_out(), "\n  | warning: a is short\n  | fatal: torn\n");
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "would last"));
	FAULTY_NODE("1 2 3 4 5 6 7 8 9", "", "write k0 = 2", "read k0");
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 3 --fail-fast --jobs 1 --shrink-budget 1"), 1);
	CONTAINS(shell_out(), "\n  client error: error 11: try later (");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "liveness"));
	EQUAL(shell("grep -E 'minimized from [0-9]+ to ' found/maelstrom-*.yaml"), 0);
	shell_end();
}

/* The server accepts connections, and exits without a response. */
static void the_events_show_timeouts_and_missing_values(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("mute.py", "import socket, sys, time\n"
			      "listener = socket.create_server(('', 8080))\n"
			      "time.sleep(5)\n"
			      "sys.exit(1)\n");
	shell_file(
		"s.yaml",
		"scenario: 1\nname: s\nserver:\n"
		"  command: /usr/bin/python3 -S ./mute.py\n"
		"  ports: {client: 8080}\n  timeout: 1s\n"
		"  client: {type: http, read: {path: '/{{key}}'},\n"
		"    write: {path: '/{{key}}', body: '{{value}}'},\n"
		"    cas: {path: '/{{key}}?{{expected}}', body: '{{value}}'}}\n"
		"cluster: {nodes: 1, app: register}\nrun: {duration: 9s}\n"
		"workload: {clients: 1, script: [{at: 1s, client: c1, asks: n1, to: cas k0}]}\n");
	EQUAL(shell("sed -i \"s|\\./mute|$PWD/mute|\" s.yaml; " RUN_VERBOSE), 1);
	CONTAINS(shell_out(), "n1 notes: client: no response within the timeout");
	CONTAINS(shell_text("out/latest/trace.txt"), "cas k0: null -> 1\n");
	shell_end();
}

/* Interrupts a run once the terminal shows that it has passed one second. */
static const char interrupter[] =
	"import os, pty, re, signal, subprocess, sys\n"
	"master, terminal = pty.openpty()\n"
	"signal.signal(signal.SIGINT, signal.default_int_handler)\n"
	"run = subprocess.Popen(sys.argv[1:], stderr=terminal)\n"
	"os.close(terminal)\n"
	"shown = b''\n"
	"while not re.search(rb'seed 1 is at [1-9][0-9.]* s of simulated time', shown):\n"
	"    shown += os.read(master, 4096)\n"
	"run.send_signal(signal.SIGINT)\n"
	"status = run.wait()\n"
	"print(os.read(master, 4096).decode())\n"
	"sys.exit(status)\n";

static void a_long_run_shows_progress_and_keeps_its_log(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server("echo starting; while sleep 0.1; do echo replaying; done",
		     "run: {duration: 100h}");
	shell_file("interrupt.py", interrupter);
	EQUAL(shell("python3 interrupt.py " RUN), 130);
	CONTAINS(shell_out(), "out/s/interrupted/node-log.txt");
	const char *log = shell_text("out/s/interrupted/node-log.txt");

	CONTAINS(log, " n1 starting\n");
	CONTAINS(log, " n1 replaying\n[seed 1 was stopped at ");
	EQUAL(shell("ls -A out/s"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "interrupted\n");
	write_server("while sleep 0.1; do :; done", "run: {duration: 100h}");
	EQUAL(shell("rm -r out && python3 interrupt.py " RUN), 130);
	CONTAINS(shell_text("out/s/interrupted/node-log.txt"), "[seed 1 was stopped at ");
	shell_end();
}

static void logged_digests_are_compared(void)
{
	static const struct {
		const char *script, *says;
		int status;
	} cases[] = {
		{"echo a 3 sum 7; sleep {{id}}; echo sum f{{id}} a 4",
		 "n2 logged digest f2 at index a/4", 1},
		{"echo a 3 sum 7; echo a 3 sum 8", "digest-mismatch", 1},
		{"echo a 3 sum 7; echo b 3 sum 8; echo a 3 sum 7; echo sum {{id}}", "PASS: ", 0},
		{"echo a {{id}} sum {{id}}", "server.applied", 3},
	};
	char text[600];

	REQUIRE("x86-64");
	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\nserver:\n  command: [sh, -c, '%s; sleep 99']\n"
			 "  applied: {index: '([ab]) ([0-9]+)', digest: 'sum ([0-9a-f]+)'}\n"
			 "cluster: {nodes: 2}\nworkload: {clients: 0}\nexpect: [safe]\n"
			 "run: {duration: 3s, safety_only: true, strict: true}\n",
			 cases[i].script);
		shell_file("s.yaml", text);
		EQUAL(shell(RUN_JOINED), cases[i].status);
		CONTAINS(shell_out(), cases[i].says);
	}
	EQUAL(shell("sed -i 's/, digest:.*/}/' s.yaml; $ORDEAL lint s.yaml"), 2);
	shell_end();
}

static void blocked_goroutines_are_inspected(void)
{
	REQUIRE("x86-64 go gdb");
	shell_begin();
	shell_file("main.go", "package main\nimport \"time\"\n"
			      "func notify(c chan int) { c <- 1 }\n"
			      "func main() { c := make(chan int)\n"
			      "for i := 0; i < 3; i++ { go notify(c) }; time.Sleep(time.Hour) }\n");
	write_server("", NULL);
	EQUAL(shell("go build -o stuck main.go && $ORDEAL run s.yaml --no-plots --set "
		    "server.command=./stuck --until 1s --inspect n1"),
	      0);
	CONTAINS(shell_out(), "3 goroutine(s) blocked in chan send:");
	CONTAINS(shell_out(), "main.notify at ");
	CONTAINS(shell_out(), "main.go:3");
	shell_end();
}

CU_TestInfo server_reports_tests[] = {
	{"each cause of an exit has one finding ID", each_cause_has_one_id},
	{"the finding IDs of release 1.3.0 keep matching", released_ids_keep_matching},
	{"seeds with different causes are listed apart",
	 seeds_with_different_causes_are_listed_apart},
	{"error lines precede a long dump, and each cut is marked", errors_precede_a_long_dump},
	{"a power cut is named with its losses", a_power_cut_is_named_with_its_losses},
	{"every violation quotes the errors of nodes and clients",
	 every_violation_quotes_the_errors},
	{"a refused write of a repeated value is a suspect",
	 a_refused_write_of_a_repeated_value_is_a_suspect},
	{"an earlier loss and the cited requests are shown",
	 an_earlier_loss_and_the_cited_requests_are_shown},
	{"fuzz prints the circumstances of a finding", fuzz_prints_the_circumstances},
	{"the events show timeouts, and a missing value as null",
	 the_events_show_timeouts_and_missing_values},
	{"a long run shows progress, and keeps its log after an interrupt",
	 a_long_run_shows_progress_and_keeps_its_log},
	{"logged digests are compared", logged_digests_are_compared},
	{"blocked goroutines are inspected", blocked_goroutines_are_inspected},
	CU_TEST_INFO_NULL,
};
