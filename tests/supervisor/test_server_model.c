/* No fault outside a server's model is injected: clock skew, killed clients and partial heals. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN    "$ORDEAL run s.yaml --jobs 1 --no-plots "
#define SEARCH "rm -rf found; $ORDEAL fuzz s.yaml --jobs 1 --set 'nemesis=[]' "
#define FUZZ   SEARCH "--shrink-budget 1 "
#define IDLE   "--set 'workload={clients: 0}' --set 'expect=[safe, live]' "
#define VITAL  "--set server.survives.client_crashes=false "
#define SKEW   "--set server.survives.clock_skew="
#define CLIENT "--set 'server.client.command=./fragile "
#define SERVER "--set 'server.command=./fragile "

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/servers/fragile ."), 0);
	shell_file(
		"s.yaml",
		"scenario: 1\nname: s\nserver:\n  command: ./fragile serve 0\n  ready: ready\n"
		"  timeout: 200ms\n  sample_stalls: false\n  client:\n"
		"    {type: program, command: ./fragile client 500, operations: [read, write]}\n"
		"cluster: {nodes: 1}\nnetwork: {default: {latency: 1ms}}\nrun: {duration: 3s}\n"
		"workload: {clients: 2, keys: 1, arrival: constant, rate: 20/s, timeout: 100ms,\n"
		"           starts: 0s, mix: {read: 50%, write: 50%}}\n");
}

static void a_search_keeps_the_skew_bound(void)
{
	begin();
	EQUAL(shell(FUZZ IDLE "--runs 12 --fail-fast"), 1);
	EQUAL(shell(FUZZ IDLE "--runs 12 " SKEW "1s --worlds"), 0);
	CONTAINS(shell_out(), "uniform(-500ms, 500ms)");
	EQUAL(shell(FUZZ IDLE "--runs 12 --worlds "
			      "--set 'server.survives={clock_jumps: false, clock_drift: false}'"),
	      0);
	CU_ASSERT(!strstr(shell_out(), "offset:"));
	shell_end();
}

static void only_a_stated_bound_excuses_skew(void)
{
	begin();
	EQUAL(shell(RUN "--set clocks.offset=9s " SKEW "0s"), 3);
	CONTAINS(shell_out(), "skew");
	EQUAL(shell(RUN "--set clocks.offset=9s " SKEW "9s"), 1);
	EQUAL(shell(RUN "--set clocks.offset=9s "
			"--set 'server.survives={clock_jumps: false, clock_drift: false}'"),
	      1);
	EQUAL(shell(RUN "--set 'faults=[{at: 1s, clock_jump: n1, by: 2s}]' " SKEW "1s"), 0);
	CONTAINS(shell_err(), "excludes clock skew");
	EQUAL(shell(RUN SKEW "-1s"), 2);
	shell_end();
}

static void a_late_program_finishes(void)
{
	begin();
	EQUAL(shell(RUN), 0);
	CU_ASSERT(!strstr(shell_out(), "killed"));
	EQUAL(shell(RUN "--set workload.kill_on_timeout=true"), 1);
	CONTAINS(shell_text("out/latest/report/report.md"), "server.survives.client_crashes=false");
	EQUAL(shell(RUN VITAL "--set workload.kill_on_timeout=true"), 3);
	EQUAL(shell(SEARCH SKEW "0s --runs 6 --fail-fast"), 1);
	CONTAINS(shell_out(), "workload.kill_on_timeout=true");
	CONTAINS(shell_out(), "server.survives.client_crashes=false");
	EQUAL(shell(FUZZ VITAL SKEW "0s --runs 6"), 0);
	shell_end();
}

static void an_earlier_finding_keeps_its_kill(void)
{
	begin();
	EQUAL(shell("echo 'regression: {finding: server/usefulness/never-succeeds/read, "
		    "timeout: 1200ms}' >> s.yaml; " RUN),
	      1);
	EQUAL(shell(RUN VITAL), 0);
	EQUAL(shell(RUN "--set workload.kill_on_timeout=false"), 0);
	/* Its saved scenario has today's defaults. */
	EQUAL(shell("$ORDEAL run out/latest/scenario.yaml --no-plots"), 0);
	shell_end();
}

static void late_programs_are_bounded(void)
{
	begin();
	EQUAL(shell(RUN CLIENT "client 2000'"), 1);
	EQUAL(shell("grep -r 'stuck without a fault' out/latest/"), 0);
	EQUAL(shell(RUN CLIENT "client 2000' " VITAL), 0);
	EQUAL(shell(RUN CLIENT "client 2000' --set 'faults=[{at: 0s, delay: c1 -> n1, by: 1ms}]'"),
	      0);
	EQUAL(shell(RUN CLIENT "hang 2000' --set server.timeout=1s"), 0);
	CONTAINS(shell_out(), "programs killed during an operation");
	EQUAL(shell(RUN CLIENT "hang 2000' " VITAL), 0);
	CU_ASSERT(!strstr(shell_out(), "killed"));
	shell_end();
}

static void a_nemesis_spares_vital_clients(void)
{
#define CRASHES "--set 'nemesis=[{every: 300ms, for: 1ms, choose: {crash: 1}, weather: steady}]' "
	begin();
	EQUAL(shell(RUN CRASHES), 1);
	EQUAL(shell(RUN CRASHES VITAL "&& grep -c 'ready$' out/latest/node-log.txt | grep -vx 1"),
	      0);
	EQUAL(shell(RUN VITAL "--set 'faults=[{at: 400ms, crash: n1, for: 1ms}]'"), 3);
	shell_end();
}

static void a_partial_heal_needs_ready_nodes(void)
{
#define CORE RUN IDLE "--set cluster.nodes=3 --set run.heal_mode=core "
	begin();
	EQUAL(shell(CORE SERVER "serve 4000'"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"what\": \"all\"");
	EQUAL(shell(CORE SERVER "serve 2000' --set 'faults=[{at: 2500ms, crash: all}]'"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"what\": \"core ");
	shell_end();
}

static void a_log_line_asks_for_a_restart(void)
{
#define RESTART RUN IDLE "--set server.restart_on=^left "
	begin();
	EQUAL(shell(RUN IDLE SERVER "leave exit'"), 1);
	EQUAL(shell(RESTART SERVER "leave exit'"), 3);
	EQUAL(shell(RESTART SERVER "leave wait'"), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"exits\": 1,");
	CONTAINS(shell_out(), "1 exit excused");
	EQUAL(shell(RESTART SERVER "leave abort'"), 1);
	if (by_level(false, false, true)) /* Endless restarts violate liveness. */
		EQUAL(shell(RUN IDLE "--set server.restart_on=ready --set server.timeout=1ms"), 1);
	EQUAL(shell(RESTART "--set server.survives.restart=false"), 2);
	EQUAL(shell(RUN "--set 'server.restart_on=('"), 2);
	shell_end();
}

static void short_runs_cause_a_warning_without_roles(void)
{
	begin();
	EQUAL(shell(FUZZ SKEW "0s --runs 1 --set cluster.nodes=2 --set server.timeout=4s "
			      "--set 'workload.mix={read: 100%}' --verbose"),
	      0);
	CONTAINS(shell_out(), "condition runs-too-short: ");
	CONTAINS(shell_out(), "not counted without server.roles.leader");
	CONTAINS(shell_out(), "runs-too-short");
	shell_end();
}

CU_TestInfo server_model_tests[] = {
	{"a search keeps the skew bound", a_search_keeps_the_skew_bound},
	{"only a stated bound excuses skew", only_a_stated_bound_excuses_skew},
	{"a late program finishes", a_late_program_finishes},
	{"late programs are bounded", late_programs_are_bounded},
	{"a nemesis spares vital clients", a_nemesis_spares_vital_clients},
	{"a partial heal needs ready nodes", a_partial_heal_needs_ready_nodes},
	{"a log line asks for a restart", a_log_line_asks_for_a_restart},
	{"short runs cause a warning without roles", short_runs_cause_a_warning_without_roles},
	{"an earlier finding keeps its kill", an_earlier_finding_keeps_its_kill},
	CU_TEST_INFO_NULL,
};
