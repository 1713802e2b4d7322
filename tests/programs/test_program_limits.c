/* A missing file, a limit of the host and a limit of the supervisor are not a program's fault. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/programs/project.h"

#define RUN    "$ORDEAL run --jobs 1 --no-plots s.yaml "
#define PYTHON "/usr/bin/python3 -I -S"

static void write_server(const char *keys, const char *rest)
{
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n%s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		 "run: {duration: 3s, safety_only: true}\nexpect: [safe]\n%s\n",
		 keys, rest);
	shell_file("s.yaml", text);
}

/* The server runs the Python statements, and then sleeps. */
static void write_python(const char *statements)
{
	char keys[600];

	snprintf(keys, sizeof(keys),
		 "  command: " PYTHON " s.py\n  files:\n    s.py: |\n      import os, time\n"
		 "      %s\n      time.sleep(100)",
		 statements);
	write_server(keys, "");
}

/* ---- Missing files --------------------------------------------------------------------------- */

static void a_missing_program_is_an_error(void)
{
	for (const struct project *project = projects; project->kind; project++) {
		project_begin(project, "directory: .");
		project_expect(2, "cd project && rm %s && " RUN, project->files[0]);
		CONTAINS(shell_err(), project->files[0]);
		shell_end();
	}
}

static void a_missing_file_of_a_command_is_an_error(void)
{
	static const char *const servers[] = {
		"  command: " PYTHON " absent.file",
		"  command: [sh, -c, 'exec " PYTHON " {{cwd}}/absent.file']",
		"  command: [sh, -c, './absent.file']",
		"  command: cat /etc/absent.file",
		"  command: sleep 9\n  processes: [{name: p, command: 'sh {{cwd}}/absent.file'}]",
		"  command: sh start\n  files: {start: 'cat {{cwd}}/absent.file'}"};

	shell_begin();
	for (size_t i = 0; i < sizeof(servers) / sizeof(servers[0]); i++) {
		write_server(servers[i], "");
		project_expect(2, RUN);
		CONTAINS(shell_err(), "absent.file");
	}
	write_server("  command: sleep 9\n  upgrade: sh {{cwd}}/absent.file",
		     "faults: [{at: 1s, upgrade: n1}]");
	project_expect(2, RUN);
	shell_end();
}

static void other_exits_are_violations(void)
{
	shell_begin();
	write_server("  command: [sh, -c, 'cat optional.conf; sleep 2; exit 1']", "");
	project_expect(1, RUN);
	write_server("  command: [sh, -c, 'echo reading absent.file; sleep 1; exit 1']", "");
	project_expect(1, RUN);
	write_server("  command: [sh, -c, 'cat state.db && rm state.db && exec sleep 9']\n"
		     "  files: {state.db: a}",
		     "faults: [{at: 1s, crash: n1, for: 100ms}]");
	project_expect(1, RUN);
	shell_end();
}

/* ---- Limits of the host ---------------------------------------------------------------------- */

static void expect_limit(const char *option)
{
	char named[40];

	project_expect(3, "ulimit %s && " RUN "--json", option);
	snprintf(named, sizeof(named), "(ulimit %s)", option);
	CONTAINS(shell_out(), named);
}

/* AddressSanitizer reserves terabytes, so it cannot run under a limit on memory. */
static bool can_limit(const char *option)
{
	return !SANITIZED || !strchr("vd", option[1]);
}

static const struct {
	const char *option, *statements;
	bool supervised_only;
} excesses[] = {{"-v 1000000", "x = bytes(1 << 30)", false},
		{"-d 1000000", "x = bytes(1 << 30)", false},
		{"-f 100000", "open('f', 'w').truncate(1 << 27)", false},
		{"-n 200",
		 "x = [open(f'f{i}', 'wb', 0) for i in range(300)]; [f.write(b'x') for f in x]",
		 false},
		{"-s 8192",
		 "import resource; resource.setrlimit(3, (1 << 28, -1)); "
		 "x = [0]; [x := map(int, x) for _ in range(300000)]; next(x)",
		 true}};

static void a_server_meets_a_limit(void)
{
	REQUIRE("personality"); /* For servers under `ulimit -v`. */
	shell_begin();
	for (size_t i = 0; i < sizeof(excesses) / sizeof(excesses[0]); i++) {
		write_python(excesses[i].statements);
		if (can_limit(excesses[i].option))
			expect_limit(excesses[i].option);
	}
	shell_end();
}

static void an_external_node_meets_a_limit(void)
{
	project_begin(&projects[3], "directory: project");
	shell_file("project/start.sh", "exec /usr/bin/python3 -S -c \"import ordeal, runpy\n"
				       "def fail(*arguments): exec(open('../excess').read())\n"
				       "ordeal.Node.send = fail\n"
				       "runpy.run_path('node.py', run_name='__main__')\"");
	project_expect(0, "mv project/s.yaml .");
	for (size_t i = 0; i < sizeof(excesses) / sizeof(excesses[0]); i++) {
		shell_file("excess", excesses[i].statements);
		if (can_limit(excesses[i].option) && !excesses[i].supervised_only)
			expect_limit(excesses[i].option);
	}
	shell_file("excess", "import os; os.kill(os.getpid(), 24)"); /* SIGXCPU */
	expect_limit("-t 1000");
	shell_file("excess", "raise ValueError");
	project_expect(1, "ulimit -t 1000 && " RUN);
	shell_end();
}

static void a_limit_that_is_not_met_changes_nothing(void)
{
	REQUIRE("personality"); /* For servers under `ulimit -v`. */
	shell_begin();
	write_python("x = bytearray(1 << 20); x += bytes(x); os.abort()");
	/* `ulimit -v` selects this layout of addresses. */
	project_expect(1, "%s" RUN, SANITIZED ? "" : "ORDEAL_ADDRESSES=linux ");
	project_expect(0, "grep -m 1 '\"fingerprint\"' out/latest/verdict.json >free && rm -r out");
	project_expect(1, "ulimit %s && " RUN, SANITIZED ? "-t 1000" : "-v 2000000");
	project_expect(0, "grep -qFf free out/latest/verdict.json");
	shell_end();
}

/* ---- Limits of the supervisor ---------------------------------------------------------------- */

static void large_output_is_inconclusive(void)
{
	static const struct {
		unsigned count, size;
		int status;
	} cases[] = {{100, 0, 0}, {17000, 0, 3}, {1, 13000000, 0}, {1, 20000000, 3}};

	shell_begin();
	shell_file("node.py",
		   "import json, sys\n"
		   "def line(src, dest, **body):\n"
		   "    return json.dumps(dict(src=src, dest=dest, body=body)) + '\\n'\n"
		   "count, size = map(int, sys.argv[1:])\n"
		   "for text in sys.stdin:\n"
		   "    m = json.loads(text)\n"
		   "    body = m['body']\n"
		   "    if body['type'] == 'echo':\n"
		   "        print(line(m['dest'], m['dest'], type='x', x='x' * size) * count)\n"
		   "        count = 0\n"
		   "    if body['type'] != 'x':\n"
		   "        body.update(type=body['type'] + '_ok', in_reply_to=body['msg_id'])\n"
		   "        print(line(m['dest'], m['src'], **body), flush=True)\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		project_expect(
			cases[i].status,
			"$ORDEAL maelstrom test -w echo --bin /usr/bin/python3 --node-count 1 "
			"--time-limit 1 --no-plots -- -S $T/node.py %u %u",
			cases[i].count, cases[i].size);
		if (cases[i].status)
			CONTAINS(shell_out(), "limit");
	}
	shell_end();
}

static void a_cut_log_is_marked(void)
{
	shell_begin();
	write_python("os.write(1, b'x' * 3000 + b' END\\n' + b'y' * 70000 + b'\\n' * 4000)");
	project_expect(0, RUN "&& tr -s xy <out/latest/node-log.txt | uniq");
	CONTAINS(shell_out(), " n1 x END\n");
	CONTAINS(shell_out(), " n1 y [66000 more bytes omitted]\n");
	CONTAINS(shell_out(), " n1 [further lines of this event are omitted]\n");
	write_python("print('first', flush=True)\n"
		     "      for _ in range(60): os.write(1, (b'x' * 3999 + b'\\n') * 256); "
		     "time.sleep(0.01)\n      print('last', flush=True)");
	project_expect(0, RUN ">summary && grep -v xxx out/latest/node-log.txt | sed 's/.* n1 //'");
	CU_ASSERT_STRING_EQUAL(shell_out(), "first\n[lines are omitted here, because the log "
					    "exceeded 32768 KiB]\nlast\n");
	shell_end();
}

CU_TestInfo program_limits_tests[] = {
	{"a missing program of each kind is an error", a_missing_program_is_an_error},
	{"a missing file that a command names is an error",
	 a_missing_file_of_a_command_is_an_error},
	{"other exits that mention a file are violations", other_exits_are_violations},
	{"a server that meets an inherited limit is inconclusive", a_server_meets_a_limit},
	{"so is an external node", an_external_node_meets_a_limit},
	{"a crash below a limit is the same violation", a_limit_that_is_not_met_changes_nothing},
	{"too many or too large messages are inconclusive", large_output_is_inconclusive},
	{"each cut in a log is marked", a_cut_log_is_marked},
	CU_TEST_INFO_NULL,
};
