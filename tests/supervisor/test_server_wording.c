/* A program that uses the words of Ordeal's own messages gets the same results as any other. */
#include "tests/cli/shell.h"
#include "tests/maelstrom/script.h"
#include "tests/tests.h"

#define RUN        "$ORDEAL run s.yaml --seed 1 --jobs 1 --no-plots "
#define ONE_NODE   "scenario: 1\nname: s\ncluster: {nodes: 1}\nrun: {duration: 1s}\n"
#define ONE_CLIENT "workload: {clients: 1, rate: 10/s, arrival: poisson}\n"

static const char *const phrases[] = {
	"303 with Location /east; client: no response; ## fault begins: a; it notes: lost b",
	"the connection was closed", "ready for requests", "sh, which exited with status 1",
	"linearizability-check-budget"};

/* Every write fails with the error in $TEXT. */
static const char failing_client[] =
	"while read -r line; do\n"
	"  id=${line#*'\"msg_id\":'}; body='\"error\",\"code\":13,\"text\":\"'$TEXT'\"'\n"
	"  case $line in *'\"init\"'*) body='\"init_ok\"' ;;\n"
	"  *'\"read\"'*) body='\"read_ok\",\"value\":null' ;; esac\n"
	"  echo \"{\\\"in_reply_to\\\":${id%%[!0-9]*},\\\"type\\\":$body}\"\n"
	"done\n";

/* Leaves the finding ID, and the times and numbers of the cited events, in shell_out(). */
static void fail_writes_with(const char *text)
{
	shell_file("text", text);
	EQUAL(shell(RUN "--set \"server.env.TEXT='$(cat text)'\""), 1);
	CONTAINS(shell_text("out/latest/node-log.txt"), text);
	CONTAINS(shell_text("out/latest/verdict.json"), text);
	EQUAL(shell("grep -oE '\"(finding|lost_write)\".*|^ *\" +[0-9.]+ +[0-9]+' "
		    "out/latest/verdict.json"),
	      0);
}

static void errors_change_no_verdict(void)
{
	char expected[2000];

	REQUIRE("x86-64");
	shell_begin();
	shell_file("client.sh", failing_client);
	shell_file("s.yaml", ONE_NODE ONE_CLIENT
		   "faults: [{at: 100ms, pause: n1, for: 10ms}]\n"
		   "server:\n  command: [sh, -c, 'echo \"up $TEXT\"; exec sleep 100000']\n"
		   "  ready: up\n  timeout: 100ms\n  client:\n"
		   "    {type: program, command: 'sh {{cwd}}/client.sh', operations: [read, "
		   "write]}\n");
	fail_writes_with("no volume");
	snprintf(expected, sizeof(expected), "%s", shell_out());
	CONTAINS(expected, "usefulness");
	CONTAINS(expected, "\"lost_write\": false");
	const size_t count = by_level(false, true, true) ? sizeof(phrases) / sizeof(phrases[0]) : 1;

	for (size_t i = 0; i < count; i++) {
		fail_writes_with(phrases[i]);
		CONTAINS(shell_out(), expected);
		CONTAINS(expected, shell_out());
	}
	shell_end();
}

static void only_a_real_redirect_is_inconclusive(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("server.py",
		   "import _socket, posix\n"
		   "listener = _socket.socket()\n"
		   "listener.bind(('', 80))\n"
		   "listener.listen()\n"
		   "while peer := listener._accept()[0]:\n"
		   "    reads = posix.read(peer, 999).startswith(b'GET')\n"
		   "    status = b'404' if reads else posix.environ[b'STATUS']\n"
		   "    posix.write(peer, b'HTTP/1.0 %s -\\r\\nLocation: /a\\r\\n\\r\\n'\n"
		   "                      b'303 with Location /a' % status)\n"
		   "    posix.close(peer)\n");
	shell_file("s.yaml",
		   ONE_NODE ONE_CLIENT "server:\n  command: /usr/bin/python3 -S {{cwd}}/server.py\n"
				       "  ports: {client: 80}\n  timeout: 100ms\n"
				       "  client: {type: http, read: {path: '/{{key}}'},\n"
				       "    write: {path: '/{{key}}/{{value}}'}}\n");
	EQUAL(shell(RUN "--set server.env.STATUS=303"), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "/a may follow the execution of a write");
	EQUAL(shell(RUN "--set server.env.STATUS=500"), 1);
	CONTAINS(shell_out(), "write never succeeded");
	shell_end();
}

static void logs_change_no_kind_of_end(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("s.yaml", ONE_NODE
		   "workload: {clients: 0}\nserver:\n"
		   "  command: [sh, -c, 'echo fatal: a, which exited with status 1; eval $END']\n");
	EQUAL(shell(RUN "--set 'server.env.END=sleep 0.1; exit 1'"), 1);
	CONTAINS(shell_out(), "protocol-crashed/program-exited");
	EQUAL(shell(RUN "--set 'server.env.END=kill -ABRT $$'"), 1);
	CONTAINS(shell_out(), "protocol-crashed/fatal-signal");
	shell_end();
}

static void messages_change_no_timeline(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(script_test("[ $type = init ] || members='\"echo\":\"c0\",'", "-w echo"), 1);
	EQUAL(shell("$ORDEAL shrink out/latest/scenario.yaml --shrink-budget 1"), 0);
	CONTAINS(shell_out(), "notes: {\"type\":\"echo_ok\",\"echo\":\"c0\"");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "init_ok"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "ready for requests"));
	shell_end();
}

/* After a write, all reads but the first return $WRONG. */
static void wrong_values_are_described(void)
{
	REQUIRE("x86-64");
	shell_begin();
	shell_file("server.py", "import _socket, posix\n"
				"listener = _socket.socket()\n"
				"listener.bind(('', 80))\n"
				"listener.listen()\n"
				"values = [b'']\n"
				"while peer := listener._accept()[0]:\n"
				"    method, path = posix.read(peer, 9999).split()[:2]\n"
				"    if method != b'GET':\n"
				"        values = [path.split(b'/')[2], posix.environ[b'WRONG']]\n"
				"    body = values[0] if method == b'GET' else b''\n"
				"    values = values[-1:] if method == b'GET' else values\n"
				"    posix.write(peer, b'HTTP/1.0 200 -\\r\\n\\r\\n' + body)\n"
				"    posix.close(peer)\n");
	shell_file("s.yaml", ONE_NODE "server:\n  command: /usr/bin/python3 -S {{cwd}}/server.py\n"
				      "  ports: {client: 80}\n  timeout: 100ms\n"
				      "  client: {type: http, read: {path: '/{{key}}'},\n"
				      "    write: {path: '/{{key}}/{{value}}'}}\n"
				      "workload:\n  value_size: 32B\n  script:\n"
				      "    - {at: 500ms, client: c1, asks: n1, to: write k0}\n"
				      "    - {at: 600ms, client: c1, asks: n1, to: read k0}\n"
				      "    - {at: 700ms, client: c1, asks: n1, to: read k0}\n");
	EQUAL(shell(RUN "--set server.env.WRONG=garbage"), 1);
	CONTAINS(shell_text("out/latest/verdict.json"), "no client wrote");
	CONTAINS(shell_text("out/latest/verdict.json"), " 7000000000000001");
	EQUAL(shell("grep -E '#[0-9a-f]{16}' out/latest/verdict.json"), 1);
	EQUAL(shell(RUN "--set server.env.WRONG=4242 --set workload.value_size=8B"), 1);
	EQUAL(shell("grep '4242.*no client wrote' out/latest/verdict.json"), 0);
	shell_end();
}

CU_TestInfo server_wording_tests[] = {
	{"the text of an error changes no verdict and no cited event", errors_change_no_verdict},
	{"only a real HTTP redirect makes failed writes inconclusive",
	 only_a_real_redirect_is_inconclusive},
	{"a program's log does not change the kind of its end", logs_change_no_kind_of_end},
	{"the values in a message do not hide it from the timeline", messages_change_no_timeline},
	{"a report names a value that no client wrote, and prints no digest",
	 wrong_values_are_described},
	CU_TEST_INFO_NULL,
};
