/* Scenarios and saved files find each kind of program from any working directory. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/programs/project.h"

#define RUN "$ORDEAL run --jobs 1 --no-plots "

static void directory_is_relative_to_the_file(void)
{
	for (const struct project *project = projects; project->kind; project++) {
		project_begin(project, "directory: .");
		project_expect(0, RUN "project/s.yaml");
		project_expect(0, "mkdir deep && cd deep && " RUN "../out/latest/scenario.yaml");
		CU_ASSERT_STRING_EQUAL(shell_err(), "");
		shell_end();
	}
}

/* The scenario has no `directory`, as in earlier releases. */
static void saved_files_survive_a_move(void)
{
	for (const struct project *project = projects; project->kind; project++) {
		project_begin(project, "");
		project_expect(2, RUN "project/s.yaml");
		project_expect(1,
			       "cd project && $ORDEAL fuzz s.yaml %s --runs 5 --jobs 1 --fail-fast "
			       "--shrink-budget 1",
			       project->failing);
		project_expect(
			0, "cd project && $ORDEAL shrink found/*.yaml --jobs 1 --shrink-budget 1 "
			   ">min.yaml && $ORDEAL sweep s.yaml --vary run.warmup=0s --dir sweep "
			   "--jobs 1 --no-plots && cp found/*.yaml copy.yaml");
		project_expect(0, "mkdir a && mv project a/moved");
		project_expect(0, "for f in a/moved/min.yaml a/moved/found/*.yaml "
				  "a/moved/found/*/seed-*/scenario.yaml; do " RUN
				  "$f | grep -q ' violated ' || exit 1; done");
		project_expect(0, "cd a/moved && " RUN "copy.yaml | grep -q ' violated '");
		project_expect(0, "$ORDEAL sweep a/moved/sweep/scenario.yaml --jobs 1 --no-plots");
		shell_end();
	}
}

static void a_finding_names_its_plugin(void)
{
	shell_begin();
	project_expect(0, "$ORDEAL init c && make -C c protocol.so CFLAGS=-O0");
	project_expect(1, "cd c && $ORDEAL fuzz --plugin ./protocol.so --protocol primary-backup "
			  "--bug primary-backup.reads-from-backup --runs 20 --jobs 1 --fail-fast "
			  "--shrink-budget 1");
	project_expect(0, RUN "c/found/*.yaml | grep -q ' violated '");
	project_expect(0, "$ORDEAL lint c/found/*.yaml | grep -q skipped.*protocol.so");
	project_expect(0, "mv c/protocol.so other.so && " RUN "c/found/*.yaml --plugin ./other.so");
	project_expect(2, RUN "c/found/*.yaml");
	CONTAINS(shell_err(), "/c/protocol.so");
	shell_end();
}

static void templates_run_from_any_directory(void)
{
	shell_begin();
	project_expect(0, "$ORDEAL init 'a {{b}}' --server && " RUN "a*/scenario.yaml --seed 1");
	project_expect(0, "$ORDEAL init p --language python && " RUN "p/scenario.yaml --seed 1");
	project_expect(0, "cd $HERE/sim/cli/template && ! grep -L '^directory: \\. ' scenario.yaml "
			  "*/scenario.yaml | grep .");
	shell_end();
}

static void maelstrom_after_an_edit_and_a_move(void)
{
	static const char test[] = "cd project && $ORDEAL maelstrom test -w echo --bin node "
				   "--node-count 1 --time-limit 1 --no-plots";

	project_begin(&projects[2], "");
	project_expect(0, "cd project && sed '1i #!/usr/bin/python3 -S' responder.py >node && "
			  "chmod +x node");
	project_expect(0, "%s", test);
	project_expect(0, "echo >>project/node && %s", test);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "has changed"));
	project_expect(0, "mv project moved && " RUN "moved/out/echo.yaml");
	shell_end();
}

static void a_missing_directory_is_an_error(void)
{
	shell_begin();
	project_expect(2, "$ORDEAL lint raft/calm --set directory=absent");
	CONTAINS(shell_err(), "directory: there is no such folder");
	project_expect(2, "$ORDEAL lint raft/calm --set 'directory={a: b}'");
	project_expect(0, "$ORDEAL lint raft/calm --set 'directory=[absent, .]'");
	shell_end();
}

static void a_literal_file_keeps_its_braces(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\nserver:\n"
			     "  command: [sh, -c, 'cat page; exec sleep 9']\n"
			     "  files: {page: \"{{end}} {{node}}\\n\"}\ncluster: {nodes: 1}\n"
			     "workload: {clients: 0}\nrun: {duration: 1s, safety_only: true}\n"
			     "expect: [safe]\n");
	project_expect(2, "$ORDEAL lint s.yaml");
	CONTAINS(shell_err(), "{literal: TEXT}");
	project_expect(0,
		       "sed -i 's/page: \\(.*\\)/page: {literal: \\1}/' s.yaml && " RUN "s.yaml");
	project_expect(0, RUN "out/latest/scenario.yaml");
	CONTAINS(shell_text("out/latest/node-log.txt"), " n1 {{end}} {{node}}\n");
	shell_end();
}

CU_TestInfo program_paths_tests[] = {
	{"`directory` is relative to the scenario file", directory_is_relative_to_the_file},
	{"findings, minimized scenarios and results run after a move", saved_files_survive_a_move},
	{"a finding names the plug-in of --plugin", a_finding_names_its_plugin},
	{"the templates run from any directory", templates_run_from_any_directory},
	{"`ordeal maelstrom` works after an edit, and its scenario after a move",
	 maelstrom_after_an_edit_and_a_move},
	{"a `directory` that does not exist is an error", a_missing_directory_is_an_error},
	{"a literal file keeps its braces", a_literal_file_keeps_its_braces},
	CU_TEST_INFO_NULL,
};
