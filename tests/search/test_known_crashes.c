/* A run continues after a known crash, for every kind of system. */
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define FUZZ    "$ORDEAL fuzz s.yaml --jobs 1 --shrink-budget 30 --known known "
#define REPLAY  "$ORDEAL run found/*.yaml --jobs 1 --no-plots --json "
#define FOLLOWS "continued after a known crash of n1"

/* In these systems, n1 has all data in memory, and crashes at its sixth request. */
#define DEFECT " none 2 5 1 0"
#define PLUGIN                                                                                     \
	"cluster: {nodes: 2, protocol: ./plugin.so, app: register, options: {scope: 2, mode: 5, "  \
	"node: 1, operation: 0, from_ms: 0}}\n"
#define EXTERNAL                                                                                   \
	"cluster: {nodes: 2, app: register, exec: './program external register" DEFECT             \
	" <&3 >&4'}\n"
#define MAELSTROM                                                                                  \
	"cluster: {nodes: 2}\nmaelstrom: {workload: lin-kv, first_node: 1, faults: [kill], "       \
	"command: ./program maelstrom lin-kv" DEFECT "}\n"
#define SERVER                                                                                     \
	"cluster: {nodes: 2}\nserver: {command: './program {{id}} register" DEFECT "', "           \
	"ready: ready, client: {type: program, command: ./program}, timeout: 100ms}\n"

static void begin(const char *system)
{
	char *text = text_printf(
		"scenario: 1\nname: s\n%snemesis: []\nnetwork: {default: {latency: 1ms}}\n"
		"workload: {clients: 1, keys: 2, arrival: constant, rate: 40/s, starts: 0s,\n"
		"  timeout: 100ms, mix: {read: 60%%, write: 40%%}}\nclocks: {offset: 0s}\n"
		"run: {duration: 1s}\n",
		system);

	shell_begin();
	shell_file("s.yaml", text);
	shell_file("known", "protocol-crashed\n");
	EQUAL(shell("cp $BUILT/selftest/defects/* ."), 0);
	free(text);
}

static void expect_lost_data(const char *system, const char *fix)
{
	begin(system);
	EQUAL(shell(FUZZ "--runs 2 | tr -s '\\n' ' '"), 0);
	CONTAINS(shell_out(), FOLLOWS);
	EQUAL(shell(REPLAY), 1);
	CONTAINS(shell_out(), "not-linearizable");
	EQUAL(shell(REPLAY
		    "--set faults=[] --set run.known_crashes=an/protocol-crashed/earlier/id"),
	      1);
	CONTAINS(shell_out(), FOLLOWS);
	EQUAL(shell(fix), 0);
	EQUAL(shell(REPLAY "> fixed; ! grep 'known crash' fixed && grep not-linearizable fixed"),
	      0);
	shell_end();
}

static void a_later_finding_outlives_the_crash(void)
{
	expect_lost_data(PLUGIN, "sed -i 's/mode: 5/mode: 0/' found/*.yaml");
	expect_lost_data(EXTERNAL, "sed -i 's/2 5 1/2 0 1/' s.yaml");
}

static void supervised_programs_continue(void)
{
	expect_lost_data(MAELSTROM, "sed -i 's/2 5 1/2 0 1/' s.yaml");
	expect_lost_data(SERVER, "sed -i 's/2 5 1/2 0 1/' s.yaml");
}

static void only_listed_crashes_continue(void)
{
	begin(PLUGIN);
	shell_file("known", "defective/protocol-crashed/assertion-failed/00000000\n");
	EQUAL(shell(FUZZ "--runs 1 --json > out.json"), 1);
	CONTAINS(shell_text("out.json"), "\"cut_short_runs\": 0");
	EQUAL(shell("grep 'known crash' out.json"), 1);
	EQUAL(shell("sed -n 's/^# Finding: //p' found/*.yaml > known; " FUZZ "--runs 2"), 1);
	CONTAINS(shell_out(), "not-linearizable");
	shell_end();
}

static void the_fault_model_can_end_the_run(void)
{
	begin(SERVER);
	EQUAL(shell(FUZZ "--runs 2 --set server.survives.restart=false --db a.db"), 0);
	CONTAINS(shell_out(), "cut short     2 of 2 runs");
	EQUAL(shell("$ORDEAL merge a.db --known known"), 0);
	CONTAINS(shell_out(), "cut short     2 of 2 runs");
	shell_end();
}

/* The process also hosts the other nodes and a monitor, whose states must survive. */
static void the_other_nodes_of_a_process_survive(void)
{
	begin("cluster: {nodes: 3, app: register, exec: python3 -S node.py}\n");
	EQUAL(shell("$ORDEAL init --language python p && cp p/*.py . && sed -i '/def on_boot/a\\"
		    "        if self.id == 2 and self.now < 15e7: __import__(\"os\")._exit(7)' "
		    "node.py"),
	      0);
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots --set 'expect=[linearizable]' "
		    "--set run.known_crashes=replicated-log"),
	      0);
	CONTAINS(shell_out(), "continued after a known crash");
	shell_end();
}

static void a_crash_at_each_boot_causes_no_finding(void)
{
	begin(SERVER);
	shell_file("start", "test $1 = 1 && exec $2 1 register none 0 0 0 0\n");
	EQUAL(shell(FUZZ "--runs 1 --set 'server.command=sh {{cwd}}/start {{id}} {{cwd}}/program' "
			 "--verbose"),
	      0);
	CONTAINS(shell_out(), "no new findings in 1 run; 1 known");
	CONTAINS(shell_out(), "cut short     0 of 1 run");
	CONTAINS(shell_out(), "heal checked in 0 of 1 run");
	shell_end();
}

CU_TestInfo known_crashes_tests[] = {
	{"a later finding outlives the crash", a_later_finding_outlives_the_crash},
	{"supervised programs continue", supervised_programs_continue},
	{"only listed crashes continue", only_listed_crashes_continue},
	{"the fault model can end the run", the_fault_model_can_end_the_run},
	{"the other nodes of a process survive", the_other_nodes_of_a_process_survive},
	{"a crash at each boot causes no finding", a_crash_at_each_boot_causes_no_finding},
	CU_TEST_INFO_NULL,
};
