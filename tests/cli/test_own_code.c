/* A command refuses a plug-in or program that its scenarios do not use. */
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

static void begin(void)
{
	outsiders_begin();
	EQUAL(shell("make -s tally.so votes.so && $ORDEAL fuzz raft --set cluster.app=kv --runs 1 "
		    "--db f.db"),
	      0);
	shell_file("tally.yaml", tally_yaml);
	shell_file("drawn.yaml",
		   "scenario: 1\ncluster: {protocol: raft, nodes: 3, app: tally}\n"
		   "run: {duration: 1s, seeds: 1}\ndraw: {cluster.app: [kv, register]}\n");
	shell_file("raft.yaml", "scenario: 1\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
				"run: {duration: 1s, seeds: 1}\nplots: []\n");
}

static void every_command_refuses_unused_plugin(void)
{
	static const char *const commands[] = {
		"run raft.yaml --quiet",
		"run tally.yaml raft.yaml --seed 1 --junit junit.xml",
		"run raft --seed 1 --no-plots",
		"fuzz raft.yaml --runs 1",
		"fuzz --protocol raft --set cluster.app=kv --runs 1 --db g.db",
		"merge f.db --into merged.db",
		"sweep raft.yaml --vary cluster.nodes=1,3 --no-plots",
		"explore synod --for 10ms",
		"shrink raft.yaml",
		"calibrate single",
		"zoo raft.yaml --canary",
		"lint raft.yaml",
		"show raft.yaml"};
	char line[200];

	begin();
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
		snprintf(line, sizeof(line),
			 "rm -rf out; files=$(ls); $ORDEAL %s --plugin ./tally.so; "
			 "test $? = 2 && test \"$files\" = \"$(ls)\"",
			 commands[i]);
		EQUAL(shell(line), 0);
		CONTAINS(shell_err(), "./tally.so");
	}
	shell_end();
}

static void any_part_of_each_plugin_counts(void)
{
	static const struct {
		const char *arguments;
		int status;
	} cases[] = {
		{"tally.yaml --plugin ./tally.so", 0},
		{"raft.yaml --plugin ./votes.so", 0},
		{"raft.yaml --plugin ./tally.so --set cluster.app=tally", 0},
		{"raft.yaml --plugin ./tally.so --set 'sweep.vary={cluster.app: [kv, tally]}'", 0},
		{"raft.yaml --plugin ./votes.so --plugin ./tally.so", 2},
		{"tally.yaml --plugin ./votes.so --plugin ./tally.so", 2},
		{"raft.yaml --set 'plugins=[./votes.so]'", 0},
		{"raft.yaml --set 'plugins=[./votes.so, ./tally.so]'", 2},
		{"raft.yaml --plugin ./tally.so --set 'draw={cluster.app: [kv, tally]}'", 0},
		{"drawn.yaml --plugin ./tally.so", 2},
		{"raft.yaml", 0}};
	char line[200];

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line), "$ORDEAL show %s", cases[i].arguments);
		EQUAL(shell(line), cases[i].status);
	}
	EQUAL(shell("$ORDEAL lint raft.yaml --require-own-code"), 2);
	EQUAL(shell("$ORDEAL lint tally.yaml --plugin ./tally.so --require-own-code"), 0);
	shell_end();
}

static void projects_require_their_code(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init c && mkdir -p c/tests && $ORDEAL show raft > c/tests/raft.yaml"),
	      0);
	EQUAL(shell("make -s -C c run CFLAGS="), 2);
	CONTAINS(shell_err(), "tests/raft.yaml");
	EQUAL(shell("$ORDEAL init p --language python && make -s -C p fuzz FUZZ_RUNS=1 "
		    "FUZZ_FLAGS='--protocol raft'"),
	      2);
	CONTAINS(shell_err(), "--exec");
	shell_end();
}

CU_TestInfo own_code_tests[] = {
	{"every command refuses an unused plug-in", every_command_refuses_unused_plugin},
	{"a protocol, an app or an invariant of each plug-in counts",
	 any_part_of_each_plugin_counts},
	{"new projects require their own code", projects_require_their_code},
	CU_TEST_INFO_NULL,
};
