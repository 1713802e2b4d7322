/*
 * Tests who is blamed for a fatal signal in the simulator's code. A preloaded memcpy() that crashes
 * on certain bytes plants a defect in Ordeal, which a legal call then reaches.
 */
#include "tests/tests.h"

#include "sim/world/guard/arguments.h"
#include "tests/plugin/outsiders.h"

/* The process survives the first $COPIES copies of the bytes. */
static const char defect_source[] =
	"#define _GNU_SOURCE\n#include <errno.h>\n#include <stdlib.h>\n#include <string.h>\n"
	"void *memcpy(void *to, const void *from, size_t size) {\n"
	"  static int copies;\n"
	"  if (size == 7 && !memcmp(from, \"planted\", 7) &&\n"
	"      !strcmp(program_invocation_short_name, \"ordeal\") &&\n"
	"      copies++ >= atoi(getenv(\"COPIES\")))\n"
	"    *(volatile int *)8 = 0;\n"
	"  return memmove(to, from, size);\n}\n";

#define PLANTED(copies) "COPIES=" #copies " LD_PRELOAD=./defect.so $ORDEAL "
#define MINE            " mine.yaml --plugin ./mine.so --jobs 1"

static void begin(void)
{
	REQUIRE_UNSANITIZED("the sanitizers report a fatal signal themselves");
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	shell_file("defect.c", defect_source);
	EQUAL(shell("cc -fno-builtin -shared -fPIC -o defect.so defect.c"), 0);
}

static void build(const char *request)
{
	plug_in_write("#include <string.h>", request, ".state_size = 64,");
	EQUAL(shell("cc -w -O2 -fno-builtin -shared -fPIC -I\"$HERE\" -o mine.so mine.c"), 0);
}

static void expect_defect(const char *command)
{
	EQUAL(shell(command), 70);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "violat"));
}

static void a_legal_call_of_a_plugin_is_not_blamed(void)
{
	begin();
	build("env_cell_put(env, 1, \"planted\", 7);");
	expect_defect(PLANTED(0) "run" MINE " --seed 3");
	CONTAINS(shell_err(), "out/mine/internal-error-3.yaml");
	expect_defect(PLANTED(0) "run out/mine/internal-error-3.yaml");
	expect_defect(PLANTED(0) "fuzz" MINE " --runs 2");
	CONTAINS(shell_out(), "internal error [mine/died/");
	CONTAINS(shell_out(), "INCONCLUSIVE: internal error in Ordeal; 1 inconclusive finding");
	expect_defect(PLANTED(0) "run found/*.yaml");
	/* Without clients, only the replay of the saved file reaches the defect. */
	expect_defect(PLANTED(0) "fuzz" MINE
				 " --runs 1 --set workload.clients=0 --set run.safety_only=true");
	CONTAINS(shell_out(), "still failing");
	expect_defect(PLANTED(0) "sweep" MINE " --vary cluster.nodes=1,2 --seeds 1..1");
	expect_defect(PLANTED(0) "explore --plugin ./mine.so");
	expect_defect(PLANTED(0) "shrink" MINE);
	shell_end();
}

/* The simulator copies a response again when the client receives it. */
static void a_crash_after_the_handler_is_not_blamed(void)
{
	begin();
	plug_in_write("", "", "");
	EQUAL(shell("sed -i 's/env_refuse(env, request->id)/env_reply(env, request->id, "
		    "\"planted\", 7)/' "
		    "mine.c && cc -w -shared -fPIC -I\"$HERE\" -o mine.so mine.c"),
	      0);
	expect_defect(PLANTED(1) "run" MINE " --seed 1");
	CONTAINS(shell_err(), "nothing points to a plug-in");
	shell_end();
}

static void an_external_node_is_never_blamed(void)
{
	begin();
	shell_file("node.py", "from ordeal import Node, Protocol, serve\n"
			      "class Writer(Node):\n"
			      "    def on_boot(self, boot):\n"
			      "        self.append(1, 1, b'planted')\n"
			      "serve(Protocol(name='writer', timeout=10**8), Writer)\n");
	shell_file("node.yaml",
		   "scenario: 1\nname: node\n"
		   "cluster: {exec: python3 -B node.py, nodes: 1, app: register}\n"
		   "workload: {clients: 0}\nrun: {duration: 100ms, safety_only: true}\n");
	expect_defect("PYTHONPATH=$HERE/protocols/external/python " PLANTED(0) "run node.yaml");
	CONTAINS(shell_err(), "out/node/internal-error-1.yaml");
	shell_end();
}

static void a_plugin_is_blamed_for_its_arguments(void)
{
	static const char *const requests[] = {
		"env_cell_put(env, 1, (void *)16, 7);",
		"env_log_append(env, 1, (void *)0xA5A5A5A5A5A5A5A5, 8); env_self(env);",
		"*(int *)state = env_now(*(struct env **)((char *)state + 8));",
		"env_log_append(state, 1, \"x\", 1);",
		"env_observe(env, SAW_APPENDED, 1, 1, 0, (void *)16, 64);",
		"env_log_append(env, 1, \"x\", 1); env_log_read(env, 1, (void *)16);",
		"env_members(env, 0, NULL);",
		"env_apply(env, 1, request->command, request->size, NULL);",
		("uint64_t c[40], k[PARTS_MAX], w; memset(c, 77, sizeof(c)); "
		 "env_keys(env, c, request->size, k, &w);"),
		"env_self(env); memcpy(state, (void *)16, 8);", /* A tail call leaves no frame. */
		"memset((char *)state + 64, 255, 40000); env_log_append(env, 1, \"x\", 1);",
	};

	begin();
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++) {
		build(requests[i]);
		EQUAL(100 * i + (size_t)shell("$ORDEAL run" MINE " --seed 1"), 100 * i + 1);
		CONTAINS(shell_out(), "violated protocol-crashed");
	}
	shell_end();
}

/* A canary detects the first overflow. After the second, the simulator crashes later. */
static void an_app_is_blamed_for_overflowing_a_buffer(void)
{
	static const char *const edits[] = {
		"s/told->key = 0;/memset(told + 1, 65, 300);/",
		"s/return sizeof(command);/memset((char *)bytes + 16, 65, 70000); &/",
	};
	char command[400];

	begin();
	shell_file("tally.yaml", "scenario: 1\nname: tally\n"
				 "cluster: {protocol: ./tally.so, nodes: 1, app: tally}\n"
				 "workload: {clients: 2, think: 20ms}\nrun: {duration: 300ms}\n");
	for (size_t i = 0; i < sizeof(edits) / sizeof(edits[0]); i++) {
		snprintf(command, sizeof(command),
			 "sed '%s' \"$HERE/tests/plugin/outside/tally.c\" > tally.c && "
			 "cc -w -shared -fPIC -I\"$HERE\" -o tally.so tally.c && "
			 "$ORDEAL run tally.yaml --seed 1 --no-plots --trace",
			 edits[i]);
		EQUAL(shell(command), 1);
		CONTAINS(shell_out(), "violated protocol-crashed");
	}
	shell_end();
}

/* Otherwise an invalid pointer for a new function would count as a defect of Ordeal. */
static void every_pointer_parameter_is_described(void)
{
	unsigned functions = 0;

	shell_begin();
	EQUAL(shell("cc -E -P -I\"$HERE\" \"$HERE\"/sim/ordeal.h | tr '\\n;' ' \\n' | grep -v "
		    "'[{}]' | "
		    "sed -n 's/.*[ *]\\(env_[a-z_]*\\)(\\([^;]*\\)).*/\\1 \\2/p'"),
	      0);
	char *text = strdup(shell_out());

	for (char *rest = text, *line; (line = strsep(&rest, "\n")) && *line; functions++) {
		const char *name = strsep(&line, " "), *kinds = arguments_of(name);
		size_t i = 0;

		for (const char *parameter; !strchr(kinds, '?') && (parameter = strsep(&line, ","));
		     i++)
			if (strchr(parameter, '*') && (i >= strlen(kinds) || kinds[i] == '-'))
				CONTAINS(name, "a function with all its pointers");
	}
	CU_ASSERT(functions > 70);
	free(text);
	shell_end();
}

CU_TestInfo own_crashes_tests[] = {
	{"a legal call of a plug-in is not blamed", a_legal_call_of_a_plugin_is_not_blamed},
	{"a crash after the handler is not blamed", a_crash_after_the_handler_is_not_blamed},
	{"an external node is never blamed", an_external_node_is_never_blamed},
	{"a plug-in is blamed for its arguments", a_plugin_is_blamed_for_its_arguments},
	{"an app is blamed for overflowing a buffer", an_app_is_blamed_for_overflowing_a_buffer},
	{"every pointer parameter is described", every_pointer_parameter_is_described},
	CU_TEST_INFO_NULL,
};
