/* Metrics that a plug-in defines, from env_measure() to the summary, the tables and the plots. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define BUILD  "cc -shared -fPIC -I$HERE $HERE/tests/plugin/outside/measuring.c -o m.so "
#define PLUGIN " --plugin ./m.so "

/* The node ticks 5 times, is down until 850 ms, and ticks 3 times more. */
static void begin(void)
{
	shell_begin();
	shell_file("m.yaml", "scenario: 1\nname: m\n"
			     "cluster: {protocol: measuring, nodes: 1, app: register}\n"
			     "workload: {clients: 0}\nrun: {duration: 1100ms, seeds: 1..3}\n"
			     "faults: [{at: 550ms, crash: n1, for: 300ms}]\nexpect: [safe]\n");
	EQUAL(shell(BUILD), 0);
}

static void statistics_reach_every_output(void)
{
	begin();
	EQUAL(shell("$ORDEAL run m.yaml --no-plots" PLUGIN), 0);
	CONTAINS(shell_out(), "ticks 8, mean 2.62, most 5B, least 1, last 3, downtime ");
	EQUAL(shell("grep -o ',protocol.*no_sum' out/m/runs.csv"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       ",protocol.ticks,protocol.mean,protocol.most_bytes,protocol.least,"
			       "protocol.last,protocol.downtime_ns,protocol.restarted_fraction,"
			       "protocol.gap_ns,protocol.never_ns,protocol.no_sum\n");
	/* A crash may wait up to 10 ms for a handler. */
	EQUAL(shell("grep -Ec ',8,2.625000,5,1,3,(29|30)0000000,0.500000,100000000,,0(,|$)' "
		    "out/m/runs.csv"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "3\n");
	CONTAINS(shell_text("out/m/seed-1/verdict.json"), "\"protocol\": {\n      \"ticks\": 8,");
	CONTAINS(shell_text("out/m/seed-1/verdict.json"), "\"never\": null");
	EQUAL(shell("$ORDEAL run m.yaml --no-plots --seed 1 --set run.warmup=350ms" PLUGIN), 0);
	CONTAINS(shell_out(), "ticks 5, ");
	shell_end();
}

static void sweep_has_the_metrics_of_all_points(void)
{
	begin();
	EQUAL(shell("$ORDEAL sweep m.yaml --vary cluster.protocol=single,measuring --dir s "
		    "--no-plots --plot 'tick vs protocol'" PLUGIN),
	      2);
	CONTAINS(shell_err(), "did you mean ticks?");
	EQUAL(shell("$ORDEAL sweep m.yaml --vary cluster.protocol=single,measuring --dir s "
		    "--no-plots --plot 'ticks vs protocol'" PLUGIN),
	      0);
	EQUAL(shell("python3 -c \"import csv\nfor row in csv.DictReader(open('s/sweep.csv')): "
		    "print(row['cluster.protocol'], *[row[key] for key in row "
		    "if key.startswith('protocol.')], sep=',')\" > cells; "
		    "grep -Ec '^single,{10}$' cells; grep -c '^measuring,.*,100000000,,0$' cells"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "3\n3\n");
	/* The table alone gives the name and the unit. */
	EQUAL(shell("$ORDEAL report s --plot 'gap vs protocol' && cat s/gap-vs-protocol.dat"), 0);
	CONTAINS(shell_out(), "gap (ms)");
	shell_end();
}

static void invalid_names_are_refused(void)
{
	static const char *const cases[][2] = {{"a,b", "invalid metric name \"a,b\""},
					       {"wait_ns", "ends with a unit"},
					       {"mean", "two metrics are named mean"}};
	char command[256];

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(command, sizeof(command), BUILD "-DFIRST_METRIC='\"%s\"'", cases[i][0]);
		EQUAL(shell(command), 0);
		EQUAL(shell("$ORDEAL lint m.yaml" PLUGIN), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	shell_end();
}

CU_TestInfo protocol_metrics_tests[] = {
	{"every statistic reaches the summary, runs.csv and verdict.json",
	 statistics_reach_every_output},
	{"a sweep has the metrics of all its points, and plots them",
	 sweep_has_the_metrics_of_all_points},
	{"invalid metric names are refused", invalid_names_are_refused},
	CU_TEST_INFO_NULL,
};
