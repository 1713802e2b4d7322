/* Printed lines, commands and results in the trace, and the details that excerpts omit. */
#include "tests/tests.h"

#include "tests/plugin/outsiders.h"

#define PYTHON_SDK "PYTHONUNBUFFERED= PYTHONPATH=$HERE/protocols/external/python "
#define RUN_PRINTER(ending)                                                                        \
	"cp $HERE/tests/external/printer.* . && " PYTHON_SDK                                       \
	"$ORDEAL run printer.yaml --exec 'exec python3 -B printer.py " ending "' "
#define RUN_PLUGIN "$ORDEAL run mine.yaml --plugin ./mine.so --until 10 "

/* Returns the lines of an event in trace.txt, without their times, numbers and alignment. */
static const char *event_lines(unsigned event)
{
	char line[160];

	snprintf(line, sizeof(line),
		 "awk '$2 == %u { $1 = $2 = \"\"; print substr($0, 3) }' out/latest/trace.txt",
		 event);
	EQUAL(shell(line), 0);
	return shell_out();
}

/* ---- External nodes -------------------------------------------------------------------------- */

static void a_failing_run_has_lines_and_commands(void)
{
	shell_begin();
	EQUAL(shell(RUN_PRINTER("no-op")), 1);
	CONTAINS(shell_out(), "violated linearizability");
	EQUAL(shell("grep 'blocking fsync' out/latest/verdict.json"), 1);
	CONTAINS(event_lines(0), "n1 BOOTED first\nn1 printed: I am 1 at ");
	CU_ASSERT_STRING_EQUAL(event_lines(6),
			       "c1 -> n1 request operation 2: propose k0 = 2 (ID 131072)\n"
			       "n1 printed: </script><b> \xc3\xa9\\xff\\x00\n"
			       "n1 printed: </script><b> \xc3\xa9\\xff\\x00\n"
			       "n1 printed: entry 2\n"
			       "n1 write 2: appended entry 2/1, operation 2: propose k0 = 2\n"
			       "n1 blocking fsync up to write 2\n"
			       "n1 applied entry 2, operation 2: propose k0 = 2: returned 1\n");
	CONTAINS(event_lines(10), "n1 applied entry 3, no command\n");
	CONTAINS(event_lines(12), "answer operation 3: returned null\n");
	CONTAINS(shell_text("out/latest/trace.jsonl"),
		 "\"kind\":\"print\",\"node\":\"n1\",\"text\":\"entry 1\"}");
	shell_end();
}

static void last_lines_survive_crashes_and_floods(void)
{
	shell_begin();
	EQUAL(shell(RUN_PRINTER("kill")), 1);
	CONTAINS(event_lines(10), "n1 printed: entry 3\n## protocol-crashed");
	EQUAL(shell(RUN_PRINTER("raise")), 1);
	CONTAINS(event_lines(10), "n1 printed: KeyError: 'planted'\n## protocol-crashed");
	EQUAL(shell(RUN_PRINTER("flood") "--trace"), 0);
	CONTAINS(event_lines(10), " bytes omitted]\n");
	EQUAL(shell("grep -A 1 ' lines omitted]$' out/latest/trace.txt"), 0);
	CONTAINS(shell_out(), "printed: entry 3\n");
	shell_end();
}

static void a_repetition_prints_nothing(void)
{
	shell_begin();
	EQUAL(shell(RUN_PRINTER("stall")), 1);
	EQUAL(shell("grep -c 'printed: I am' out/latest/trace.txt | grep -x 1"), 0);
	shell_end();
}

/* Perl buffers its stdout, unless that is a terminal. */
static void a_program_needs_no_sdk_and_no_flush(void)
{
	shell_begin();
	EQUAL(shell("sed '/^    my $old/a print \"$op k$key\\\\n\";' $HERE/tests/external/node.pl "
		    "> node.pl && cp $HERE/tests/external/printer.yaml . && "
		    "$ORDEAL run printer.yaml --exec 'perl node.pl' --set cluster.app=register "
		    "--set 'workload.mix={write: 100%}' --trace"),
	      0);
	CONTAINS(event_lines(2), "write k0 = 1 (ID 65536)\nn1 printed: write k0\n");
	shell_end();
}

/* ---- Plug-ins -------------------------------------------------------------------------------- */

static void build_plugin(const char *body, const char *flags)
{
	char line[160];

	shell_file("mine.yaml", "scenario: 1\nname: mine\nplots: []\nworkload: {clients: 1}\n"
				"cluster: {protocol: mine, nodes: 1, app: register}\n"
				"run: {duration: 1s, seeds: 1}\n");
	plug_in_write("#include <stdio.h>", body, "");
	snprintf(line, sizeof(line), "cc -w -g -shared -fPIC -I$HERE %s -o mine.so mine.c", flags);
	EQUAL(shell(line), 0);
}

static void printf_writes_only_to_the_trace(void)
{
	static const char *const flags[] = {"-O0", "-O2 -D_FORTIFY_SOURCE=2 -fno-plt -Wl,-z,now"};

	shell_begin();
	build_plugin("", "");
	EQUAL(shell(RUN_PLUGIN "--trace; tail -n 1 out/latest/trace.jsonl > silent"), 0);
	CONTAINS(shell_text("silent"), "\"fingerprint\"");
	for (unsigned i = 0; i < 2; i++) {
		build_plugin("printf(\"at %p\\n\", on_boot); fprintf(stderr, \"zebra %.1f\", 1.5);"
			     "putchar(' '); puts(\"b\"); fflush(stdout); fputs(\"rest\", stderr);",
			     flags[i]);
		EQUAL(shell(RUN_PLUGIN "--trace 2>&1 | grep -e zebra -e VIOLATED"), 1);
		CONTAINS(event_lines(2), "\nn1 printed: zebra 1.5 b\nn1 printed: rest\n");
		EQUAL(shell("tail -n 1 out/latest/trace.jsonl | cmp - silent"), 0);
	}
	shell_end();
}

static void a_plugin_prints_until_it_fails(void)
{
	shell_begin();
	build_plugin("printf(\"%-70000s|\", \"long\"); for (int i = 1; i <= 5000; i++)"
		     "printf(\"%d\\n\", i); printf(\"last\"); printf(\"%s!\", (char *)8);",
		     "");
	EQUAL(shell(RUN_PLUGIN), 1);
	CONTAINS(shell_out(), "n1 crashed with SIGSEGV");
	CONTAINS(event_lines(2), "n1 printed: long ...\nn1 printed: 1\n");
	EQUAL(shell("grep printed: out/latest/trace.txt | tail -n 3 | cut -d : -f 2"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), " 999\n [4001 lines omitted]\n last\n");
	build_plugin("for (;;) puts(\"again\");", "");
	EQUAL(shell(SHORT_CPU_LIMITS RUN_PLUGIN), 1);
	CONTAINS(shell_out(), "n1 did not return");
	shell_end();
}

/* ---- Results and excerpts -------------------------------------------------------------------- */

#define COMPARE_RESULTS(settings)                                                                  \
	"$ORDEAL run s.yaml --trace --no-plots " settings " > log && "                             \
	"python3 $HERE/tests/results/results_agree.py out/latest"

static void results_agree_with_the_history(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {clients: 4, keys: 3}\nrun: {duration: 1s, seeds: 1}\n");
	EQUAL(shell(COMPARE_RESULTS("--set 'workload.mix={get: 40%, put: 20%, cas: 40%}'")), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "failed null ok value\n");
	EQUAL(shell(COMPARE_RESULTS("--set 'workload.mix={get: 50%, append: 50%}' "
				    "--set workload.parts=3")),
	      0);
	CONTAINS(shell_out(), "list long-list");
	shell_end();
}

static void excerpts_omit_encoded_bytes_and_callbacks(void)
{
	shell_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write(
		"struct ping { char text[48]; uint8_t raw[16]; };\n"
		"static void fail(struct env *env, void *state, void *p) { __builtin_trap(); }\n"
		"static void on_ping(struct env *env, void *state, process_id from,\n"
		"const void *body, size_t count) { env_later(env, fail, 0); }",
		"*(struct ping *)env_send(env, !env_self(env), 0, 0) = "
		"(struct ping){\"[7, 00112233445566778899aabbccddeeff]\", {255}};",
		".library = true, .messages = (const struct message_type[]){{.name = \"Ping\", "
		".size = 64, .handle = on_ping, .fields = (const struct field[]){"
		"{.name = \"text\", .kind = FIELD_BYTES, .width = 48}, "
		"{.name = \"raw\", .kind = FIELD_BYTES, .offset = 48, .width = 16}, {0}}}, {0}}");
	EQUAL(shell("cc -w -shared -fPIC -I$HERE -o mine.so mine.c"), 0);
	EQUAL(shell("$ORDEAL run mine.yaml --plugin ./mine.so"), 1);
	CONTAINS(shell_text("out/latest/verdict.json"), "text='[7, ...]' raw=(16 bytes)\"");
	CONTAINS(shell_text("out/latest/trace.txt"), "eeff]' raw=(16 bytes, #");
	EQUAL(shell("cd out/latest && grep -l -e '-> n.  callback' verdict.json trace.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "trace.txt\n");
	shell_end();
}

CU_TestInfo trace_contents_tests[] = {
	{"a failing run has printed lines and commands", a_failing_run_has_lines_and_commands},
	{"the last lines survive crashes and floods", last_lines_survive_crashes_and_floods},
	{"a repetition prints nothing", a_repetition_prints_nothing},
	{"a program needs no SDK and no flush", a_program_needs_no_sdk_and_no_flush},
	{"a plug-in's printf writes only to the trace", printf_writes_only_to_the_trace},
	{"a plug-in prints until it fails", a_plugin_prints_until_it_fails},
	{"results agree with the history", results_agree_with_the_history},
	{"excerpts omit encoded bytes and callbacks", excerpts_omit_encoded_bytes_and_callbacks},
	CU_TEST_INFO_NULL,
};
