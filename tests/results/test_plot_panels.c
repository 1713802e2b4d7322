/* Plots of a sweep that have several panels. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

static void sweep(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: abd, nodes: 3, app: kv}\n"
			     "run: {duration: 200ms, seeds: 1}\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --vary cluster.nodes=1,3 --dir d --no-plots --jobs 1"),
	      0);
}

static void each_panel_has_its_data_and_caption(void)
{
	sweep();
	EQUAL(shell("$ORDEAL report d --plot 'availability vs nodes name=p ylabel=\"this and "
		    "that\" "
		    "and failover vs nodes and cdf latency_p50'"),
	      0);
	CONTAINS(shell_out(), "d/p.svg");
	CONTAINS(shell_text("d/p.dat"), "# panel-1-points-01\n");
	CONTAINS(shell_text("d/p.dat"), "# panel-2-line-02\n");
	CONTAINS(shell_text("d/p.txt"), "No run has a value for failover");
	CONTAINS(shell_text("d/p.svg"), "this and that");
	CONTAINS(shell_text("d/p.svg"), "p50 latency");
	EQUAL(shell("$ORDEAL report d --width column"), 0);
	CONTAINS(shell_text("d/p.svg"), "p50 latency");
	shell_end();
}

static void invalid_panels_are_refused(void)
{
	static const char *const cases[][2] = {
		{"ok vs nodes and", "expected METRIC"},
		{"ok vs nodes and okk vs nodes", "unknown metric"},
		{"ok vs nodes and ok vs nodes name=x", "only the first panel"},
		{"cdf ok and cdf ok and cdf ok and cdf ok and cdf ok and cdf ok and cdf ok and cdf "
		 "ok "
		 "and cdf ok",
		 "8 panels"}};

	sweep();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		char command[200];

		snprintf(
			command, sizeof(command),
			"$ORDEAL report d --plot '%s' 2>error; status=$?; tr -s ' \\n' ' ' <error; "
			"exit $status",
			cases[i][0]);
		EQUAL(shell(command), 2);
		CONTAINS(shell_out(), cases[i][1]);
	}
	shell_end();
}

static void plots_name_their_subjects(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft epaxos 2pc --duration 2s --seeds 1..2 --dir c "
		    "--set 'faults=[{at: 1200ms, stalled_sync: leader, for: 300ms}]' "
		    "--plot-formats svg"),
	      0);
	EQUAL(shell("gnuplot -e \"set print '-'; "
		    "stats 'c/in-doubt.dat' index 'panel-1-line-03' using 2 name 'A' nooutput; "
		    "stats 'c/in-doubt.dat' index 'panel-1-line of \\\"2pc\\\"' using 2 nooutput; "
		    "print STATS_sum > 0 && STATS_sum == A_sum\""),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "1\n");
	CONTAINS(shell_text("c/availability.svg"), ">stalled_sync");
	CONTAINS(shell_text("c/in-doubt.svg"), ">2pc<");
	EQUAL(shell("grep -e raft -e epaxos c/in-doubt.svg"), 1);
	EQUAL(shell("grep -v ^Scenario c/in-doubt.txt | grep 'raft (.*)'"), 0);
	EQUAL(shell("for n in 1 2; do $ORDEAL compare raft --duration 2s --seeds 1 --dir by$n "
		    "--set 'faults=[{at: 1s, delay: n1 <-> rest, by: 1ms, for: 100ms}, "
		    "{at: 1s, clock_jump: n1, by: 1ms}]' --vary faults.$n.by=1ms,2ms "
		    "--plot-formats svg || exit; done"),
	      0);
	CONTAINS(shell_text("by1/availability.svg"), "delay (ms)");
	CONTAINS(shell_text("by2/availability.svg"), "jump (ms)");
	shell_end();
}

CU_TestInfo plot_panels_tests[] = {
	{"each panel has its data and its caption", each_panel_has_its_data_and_caption},
	{"invalid panels are refused", invalid_panels_are_refused},
	{"plots name their curves, faults and axes, and omit absent curves",
	 plots_name_their_subjects},
	CU_TEST_INFO_NULL,
};
