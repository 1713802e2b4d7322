/* Plots against time, latency distributions, outages, and the legibility of plots. */
#include "tests/tests.h"

#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"
#include "sim/cli/commands/commands.h"
#include "sim/results/sweep/sweep_views.h"
#include "tests/cli/shell.h"
#include "tests/results/fixture.h"

#define SWEEP  "PATH=/nowhere $ORDEAL sweep s.yaml --jobs 1 --vary cluster.nodes=3,5 --seeds 1..2 "
#define REPORT "PATH=/nowhere $ORDEAL report --width column "
#define TIME   "--plot 'ok vs nodes name=p and throughput vs time' "

static const char *block(const char *name)
{
	char line[200];

	snprintf(line, sizeof(line), "sed -n '/^# %s$/,/^NaN NaN NaN/p' p.dat | sed '1,2d; $d'",
		 name);
	EQUAL(shell(line), 0);
	return shell_out();
}

static void metrics_match_a_naive_program(void)
{
	char line[200];

	shell_begin();
	snprintf(line, sizeof(line), "python3 $HERE/tests/results/naive_metrics.py $ORDEAL %d",
		 (int)by_level(1, 4, 40));
	EQUAL(shell(line), 0);
	shell_end();
}

static void subsets_match_a_naive_program(void)
{
	shell_begin();
	EQUAL(shell("python3 -B $HERE/tests/results/naive_subsets.py $ORDEAL"), 0);
	shell_end();
}

/* The table has the totals that release 1.7.0 stored: 30 successes of 10.01 ms. */
static void subsets_of_older_sweeps_are_estimated_or_refused(void)
{
	static const char *const refusals[][2] = {
		{"latency_p90 vs period", "repeat `ordeal sweep`"},
		{"latency_p90 vs case where period=0s..1s", "repeat `ordeal sweep`"},
		{"stack path_latency vs operation", "repeat `ordeal sweep`"},
		{"latency_p90 vs case and tail_fsync vs operation", "repeat `ordeal sweep`"},
		{"latency_p90 vs case where period=2s..1s", "invalid period"},
		{"latency_p90 vs period periods=after,after", "given twice"},
		{"latency_p90 vs case periods=after", "needs `vs period`"},
		{"latency_p100 vs case", "unknown metric"},
		{"operation.put.latency_p90 vs case", "an operation of this sweep"},
		{"operation.get.latency_p90 vs operation", "already selects"},
		{"period.during.elections vs case", "not measured by period"},
		{"latency_p90 vs time by period", "use xrange"},
		{"stack tail_latency vs time", "use `vs period`"},
		{"stack path_latency vs time by case", "where case=x"}};
	char line[200];

	shell_begin();
	shell_file(
		"row",
		"case,seed,operation.get.invoked,series\nx,1,30,\"{'from':0,'until':2000000000,"
		"'deadline':1000000000,'slices':{'width':2000000000,'classes':[{'operation':'get',"
		"'counts':[[30,0,30,0,0,0,-814,30]]}]}}\"\n");
	EQUAL(shell("sed \"s/'/\\\"\\\"/g\" row >sweep.csv && " REPORT
		    ". --plot 'latency_p90 vs operation name=p table=true'"),
	      0);
	CONTAINS(shell_text("p.runs.csv"), "x,get,1,within_1_percent,1001");
	CONTAINS(shell_text("p.txt"), "accurate to 1%");
	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		snprintf(line, sizeof(line), REPORT ". --plot '%s'", refusals[i][0]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), refusals[i][1]);
	}
	shell_end();
}

static double seconds_in(const char *column)
{
	return strtod(fixture_field("out/s/runs.csv", 1, column), NULL) / 1e9;
}

static void lease_read_hides_no_outage(void)
{
	shell_begin();
	shell_file(
		"s.yaml",
		"scenario: 1\nname: s\nrun: {duration: 12s, warmup: 1s}\n"
		"cluster: {protocol: raft, nodes: 3, app: kv, leader: n1, options: {reads: "
		"lease}}\n"
		"workload: {clients: 4, arrival: poisson, rate: 100/s, mix: {get: 90%, put: 10%}}\n"
		"faults: [{at: 2s, power_cut: [n2, n3], for: 8s}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 0);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("read_outage_ns"), 8.1, 0.3);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("outage_ns"), 8.1, 0.3);
	/* No client waits from 4s, when the last operation times out, to 9s. */
	EQUAL(shell("sed -i 's|100/s|[{at: 0s, rate: &}, {at: 3s, rate: 0/s}, {at: 9s, rate: &}]|' "
		    "s.yaml && $ORDEAL run s.yaml --no-plots"),
	      0);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("outage_ns"), 8.1 - 5, 0.3);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("read_outage_ns"), 8.1 - 5, 0.3);
	/* With two faults, the service works in between. The first outage is the longer one. */
	EQUAL(shell("sed -i 's|for: 8s}|for: 3s}, {at: 8500ms, power_cut: [n2, n3], for: 1500ms}|' "
		    "s.yaml && $ORDEAL run s.yaml --no-plots"),
	      0);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("outage_ns"), 2, 0.2);
	shell_end();
}

static void a_pause_after_the_last_failure_is_no_outage(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: register}\n"
		   "run: {duration: 9s}\nfaults: [{at: 990ms, power_cut: n1, for: 2s}]\n"
		   "workload:\n  timeout: 100ms\n  script:\n  - {at: 1s, client: c1, asks: n1, to: "
		   "write k0}\n"
		   "  - {at: 1500ms, client: c1, asks: n1, to: write k0}\n"
		   "  - {at: 2s, client: c1, asks: n1, to: write k0}\n  - {at: 8s, client: c1, "
		   "asks: n1, to: write k0}\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 0);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("outage_ns"), 2, 0.05); /* It ends with the fault. */
	shell_end();
}

static void blocked_clients_show_an_outage(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "workload: {clients: 1, think: 10ms, timeout: 1s}\n"
		   "run: {duration: 2s, warmup: 0s, seeds: 1}\n"
		   "faults: [{at: 500ms, pause: n1, for: 1400ms}]\n");
	EQUAL(shell("PATH=/nowhere $ORDEAL sweep s.yaml --jobs 1 --vary run.duration=2s,8s --dir . "
		    "--plot 'availability vs time name=p'"),
	      0);
	CONTAINS(block("line-01"), "\n0.5 0 NaN NaN\n1.5 0 NaN NaN\n");
	CONTAINS(block("outages-01"), " 1.9 ");
	CONTAINS(block("outages-02"), " 1.9 ");
	CONTAINS(shell_text("p.txt"), "client timeout (up to 1000 ms)");
	EQUAL(shell(REPORT ". --plot 'outage vs duration name=p table=true'"), 0);
	for (unsigned row = 1; row <= 2; row++)
		CU_ASSERT_DOUBLE_EQUAL(strtod(fixture_field("p.runs.csv", row, "outage_ns"), NULL),
				       1.4e9, 2e7);
	shell_end();
}

static void star_has_a_quorum(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nrun: {duration: 10s, warmup: 1s}\n"
		   "cluster: {protocol: raft, nodes: 5, app: kv, leader: n3}\n"
		   "workload: {clients: 4, arrival: poisson, rate: 100/s, mix: {put: 100%}}\n"
		   "faults: [{at: 1900ms, cut: n1 <-> n3}, {at: 2s, partition: [[n2], [n3], [n4], "
		   "[n5]]}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 0);
	CU_ASSERT_DOUBLE_EQUAL(seconds_in("avoidable_unavailability_ns"), 8, 0.2);
	shell_end();
}

static void series_survive_shards_and_resuming(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
		   "run: {duration: 600ms}\nfaults: [{at: 400ms, crash: n1, for: 50ms}]\n");
	EQUAL(shell(SWEEP TIME "--dir a && for i in 1 2; do " SWEEP TIME
			       "--shard $i/2 --db $i.db; done && PATH=/nowhere $ORDEAL merge 1.db "
			       "2.db --dir b && cmp a/p.dat b/p.dat"),
	      0);
	EQUAL(shell("python3 -c \"import sqlite3; "
		    "sqlite3.connect('a/sweep.db').executescript('DELETE FROM runs WHERE run > "
		    "2')\" && " SWEEP TIME "--dir a --resume && cmp a/sweep.csv b/sweep.csv"),
	      0);
	EQUAL(shell("rm b/p.dat && PATH=/nowhere $ORDEAL report b && cmp a/p.dat b/p.dat"), 0);
	EQUAL(shell(SWEEP "--shard 2/2 --db plain.db && PATH=/nowhere $ORDEAL merge 1.db plain.db "
			  "--dir c && " REPORT "c " TIME),
	      0);
	CONTAINS(shell_text("c/p.txt"), "2 of 4 runs have no value");
	EQUAL(shell(SWEEP "--dir d && test -f d/availability.gp && " REPORT "d " TIME), 2);
	CONTAINS(shell_err(), "recorded no series");
	EQUAL(shell(REPORT "a --plot 'elections vs time'"), 2);
	CONTAINS(shell_err(), "not measured over time");
	EQUAL(shell(REPORT "a --plot 'utilization vs time by operation'"), 2);
	shell_end();
}

static void curves_summarize_seeds(void)
{
	shell_begin();
	EQUAL(shell("echo system,seed,series > sweep.csv; G=000000000; for s in 1 2 3; do "
		    "echo "
		    "\"A,$s,\\\"{'from':0,'until':30$G,'width':10$G,'deadline':8000000,'invoked':4,"
		    "'throughput':[$s,null,1$s],'latency':[[${s}000000,3]],"
		    "'faults':[[3$G,6$G,'crash'],[2$s$G,30$G,'pause']]}\\\"\"; "
		    "done | sed \"s/'/\\\"\\\"/g\" >> sweep.csv"),
	      0);
	EQUAL(shell("$ORDEAL report . --plot 'throughput vs time name=p' && grep -q crash p.svg && "
		    "! grep pause p.svg"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("line-01"),
			       "0 2 NaN NaN\n10 2 NaN NaN\n\n20 12 NaN NaN\n30 12 NaN NaN\n");
	CU_ASSERT_STRING_EQUAL(block("onsets-01"), "3\n");
	CONTAINS(block("shade-01"), " 0.667\n22.98 30 1\n");
	EQUAL(shell(REPORT ". --plot 'cdf latency name=p'"), 0);
	CU_ASSERT_STRING_EQUAL(block("line-01"), "1 0\n1 25\n2 25\n2 50\n3 50\n3 75\n8 75\n");
	EQUAL(shell("sed -n 's/^A/B/; s/crash/wipe/p' sweep.csv > more && cat more >> sweep.csv "
		    "&& " REPORT ". --plot 'throughput vs time name=p' && sed -i /^B/d sweep.csv"),
	      0);
	CONTAINS(block("text-left"), "\"crash / wipe\"");
	EQUAL(shell(REPORT ". --plot 'gap vs system'"), 2);
	CONTAINS(shell_err(), "write_outage");
	EQUAL(shell("echo A,4,x >> sweep.csv; " REPORT "."), 2);
	CONTAINS(shell_err(), "sweep.csv:5: invalid series");
	shell_end();
}

static void plots_are_legible(void)
{
	shell_begin();
	shell_file("sweep.csv", "case,nodes,seed,throughput\nquorum loss,3,1,900\nconstrained "
				"election,3,1,500\nchained,3,1,27000\nchained,5,1,26000\n");
	shell_file("r.csv", "series,nodes,throughput\nTestbed,3,21000\nTestbed,9,12000\n");
	EQUAL(shell(REPORT ". --plot 'bars throughput vs case name=p'"), 0);
	CONTAINS(block("text-center"), "\"constrained\" 0");
	CONTAINS(block("text-center"), "\"election\" 0");
	EQUAL(shell(REPORT
		    ". --plot 'throughput vs nodes where case=chained reference=r.csv name=p'"),
	      0);
	CONTAINS(block("text-left"), "\"simulated\"");
	CONTAINS(block("text-left"), "\"Testbed\"");
	CONTAINS(shell_text("p.gp"), "x_ticks = '4, 6, 8'");
	CONTAINS(shell_text("p.gp"), "left = 1.95");
	EQUAL(shell(REPORT
		    ". --plot 'throughput vs nodes where case=\"quorum loss\" name=p and "
		    "throughput vs nodes where case=chained' && grep ^y_most p.gp | uniq -c"),
	      0);
	CONTAINS(shell_out(), " 2 y_most = 28");
	CONTAINS(block("panel-2-text-center"), "\"(b) case = chained\"");
	CONTAINS(shell_text("p.txt"), "\n(b) Throughput");
	shell_end();
}

static void references_find_their_curves(void)
{
	static const char *const tables[] = {
		"clients,multi_paxos,Zab,RAFT\n2,55,1,60\n8,210,2,230\n",
		"Multi-Paxos,Zab,Raft,clients\n55,1,60,2\n210,2,230,8\n",
		"threads,Raft,Multi-Paxos,Zab\n2,60,55,1\n8,230,210,2\n",
		"series,x,y\nZab,2,1\nraft,2,60\nraft,8,230\nMultiPaxos,2,55\nMultiPaxos,8,210\n"};

	shell_begin();
	shell_file("sweep.csv", "system,clients,seed,throughput\nRaft,2,1,9\nMulti-Paxos,8,1,9\n");
	for (size_t i = 0; i < sizeof(tables) / sizeof(tables[0]); i++) {
		shell_file("r.csv", tables[i]);
		EQUAL(shell(REPORT ". --plot 'throughput vs clients reference=r.csv name=p'"), 0);
		CONTAINS(shell_out(),
			 "warning: r.csv: omitting series that match no curve: \"Zab\"\n");
		CU_ASSERT_STRING_EQUAL(block("reference-01"), "2 60\n8 230\n");
		CU_ASSERT_STRING_EQUAL(block("reference-02"), "2 55\n8 210\n");
	}
	/* Release 1.6.0 saved ambiguous files. */
	EQUAL(shell("sed -i 's/series,x/clients,x/; /\"format\"/d' plots.json && " REPORT "."), 0);
	CU_ASSERT_STRING_EQUAL(block("reference-01"), "2 60\n8 230\n");
	EQUAL(shell("sed -i s/,230/,x/ plots.json && " REPORT "."), 0);
	CONTAINS(shell_out(), "warning: omitting the reference curves: r.csv:");
	shell_end();
}

/* A write takes two messages of 2 ms and one fsync. */
static void stacked_bars_have_the_known_costs(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "network: {default: {latency: 2ms}}\nrun: {duration: 1s, warmup: 200ms}\n"
		   "workload: {clients: 1, mix: {put: 100%}}\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --jobs 1 --dir . --vary disk.sync=3ms,7ms --seeds 1..2 "
		    "--plot 'stack path_latency vs sync name=p' && grep -q '>network<' p.svg"),
	      0);
	CU_ASSERT_STRING_EQUAL(block("part-01"), "0 4 -0.36 0.36 0 4 1\n1 4 0.64 1.36 0 4 1\n");
	CU_ASSERT_STRING_EQUAL(block("part-02"), "0 3 -0.36 0.36 4 7 1\n1 7 0.64 1.36 4 11 1\n");
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.svg"), "timer"));
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.txt"), "approximate"));
	EQUAL(shell(REPORT ". --plot 'stack latency_p99 vs sync'"), 2);
	CONTAINS(shell_err(), "tail_latency for the slowest 1%");
	EQUAL(shell(REPORT ". --plot 'stack path_latency vs sync stat=median'"), 2);
	shell_end();
}

static void stacked_bars_state_their_limits(void)
{
	shell_begin();
	shell_file("sweep.csv",
		   "system,case,seed,invoked,availability,path_approximate,tail_latency_ns,"
		   "tail_network_ns,tail_fsync_ns,tail_disk_wait_ns,tail_cpu_ns,tail_cpu_wait_ns,"
		   "tail_timer_ns,tail_client_ns,tail_node_wait_ns\n"
		   "A,x,1,90,1,0,3e6,1e6,0,0,0,0,0,0,2e6\nA,x,2,90,1,0,7e6,3e6,0,0,0,0,0,0,4e6\n"
		   "B,x,1,90,1,1,9e6,0,0,0,0,0,0,0,9e6\nB,x,2,90,0,1,,,,,,,,,\n");
	EQUAL(shell(REPORT ". --plot 'stack tail_latency vs case name=p'"), 0);
	CU_ASSERT_STRING_EQUAL(block("part-08"),
			       "-0.2 3 -0.38 -0.02 2 5 1\n0.2 9 0.02 0.38 0 9 2\n");
	CONTAINS(block("text-center"), "\"B\"");
	CONTAINS(block("text-left"), "\"approximate:\"");
	CONTAINS(shell_text("p.txt"), "left out: 50% (B, x).");
	CONTAINS(block("text-center"), "\"50%\"");
	CU_ASSERT_STRING_EQUAL(block("bounds-01"), "");
	CONTAINS(block("bounds-02"), "0.2 9 ");
	CONTAINS(shell_text("p.txt"), "only about 90 operations");
	CU_ASSERT_PTR_NULL(strstr(shell_text("p.dat"), "\"no value\""));
	EQUAL(shell("echo C,x,1,1,0,0,,,,,,,,, >>sweep.csv && " REPORT "."), 0);
	CONTAINS(block("text-left"), "\"all timed out or failed\"");
	EQUAL(shell("echo D,x,1,0,,0,,,,,,,,, >>sweep.csv && " REPORT "."), 0);
	CONTAINS(block("text-left"), "\"no value\"");
	CONTAINS(shell_text("p.txt"), "only about 90 operations");
	EQUAL(shell("sed -i s/2e6/x/ sweep.csv && " REPORT "."), 2);
	CONTAINS(shell_err(), "sweep.csv:2: tail_node_wait_ns is missing or invalid");
	shell_end();
}

static void subsets_need_no_request(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "workload: {rate: 100/s, arrival: poisson}\nrun: {duration: 1s}\n"
		   "faults: [{at: 300ms, pause: n1, for: 100ms}]\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --vary cluster.nodes=1 --dir d --no-plots"), 0);
	EQUAL(shell("PATH= $ORDEAL report d --plot 'availability vs period'"), 0);
	EQUAL(shell("PATH= $ORDEAL report d --plot 'stack tail_latency vs operation'"), 0);
	EQUAL(shell("PATH= $ORDEAL report d --plot 'invoked vs outcome by operation'"), 0);
	EQUAL(shell("$ORDEAL sweep s.yaml --vary cluster.nodes=1 --dir t --no-plots --plot 'cdf "
		    "latency'"),
	      0);
	EQUAL(shell("PATH= $ORDEAL report t --plot 'stack path_latency vs time'"), 0);
	shell_end();
}

/* The database has only the reference's path, so a merge reads the file again. */
static void a_stored_sweep_may_have_an_ambiguous_reference(void)
{
	shell_begin();
	shell_file("r.csv", "nodes,x,y\nraft,3,\"12,000\"\n");
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft}\nrun: {duration: 500ms}\n"
			     "sweep: {plots: ['throughput vs nodes reference=r.csv name=p']}\n");
	EQUAL(shell(SWEEP "--dir new"), 2);
	EQUAL(shell("echo 'release: 1.10.0' >> s.yaml && " SWEEP "--dir old --db old.db"), 0);
	EQUAL(shell(SWEEP "--dir new --plot 'throughput vs nodes reference=r.csv'"), 2);
	EQUAL(shell("PATH=/nowhere $ORDEAL merge old.db --dir merged && rm merged/p.dat && " REPORT
		    "merged && grep -x '3 12000' old/p.dat && grep -x '3 12000' merged/p.dat"),
	      0);
	shell_end();
}

static void many_seeds_are_pooled_exactly(void)
{
	shell_begin();
	EQUAL(shell("python3 -B $HERE/tests/results/naive_pooled.py $ORDEAL"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

/* Runs a command in a child process, and returns its passes over the series, or -1 if it fails.
 * Commas separate its arguments. */
static int passes_of(const char *line)
{
	enum { WORDS_MAX = 20, FAILED = 255 };
	int status = 0;

	fflush(nullptr);
	const pid_t child = fork();

	if (child == 0) {
		char *words[WORDS_MAX + 1] = {}, *rest = copy_text(line);
		const unsigned before = sweep_views_passes();
		int count = 0;

		while (rest && count < WORDS_MAX)
			words[count++] = strsep(&rest, ",");
		setenv("PATH", "/nowhere", 1);
		if (chdir(getenv("T")) != 0 || !freopen("printed", "w", stdout) ||
		    command_named(words[0])->run(count, words) != STATUS_HELD)
			_exit(FAILED);
		_exit((int)(sweep_views_passes() - before));
	}
	CU_ASSERT_FATAL(child > 0 && waitpid(child, &status, 0) == child);
	return WIFEXITED(status) && WEXITSTATUS(status) != FAILED ? WEXITSTATUS(status) : -1;
}

static void a_command_reads_the_series_once(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
		   "workload: {rate: 50/s}\nrun: {duration: 2s, warmup: 500ms, seeds: 1..2}\n"
		   "faults: [{at: 1s, crash: leader, for: 500ms}]\n");
	EQUAL(passes_of("compare,raft,paxos,2pc,--crash=leader,--seeds=1..2,--duration=2s,--jobs=1,"
			"--dir=c"),
	      1);
	EQUAL(passes_of("report,c"), 1);
	EQUAL(passes_of("report,c,--plot=throughput vs time and cdf latency,--plot=bars outage vs "
			"protocol"),
	      1);
	EQUAL(passes_of("sweep,s.yaml,--vary=disk.sync=1ms,--jobs=1,--dir=s"), 1);
	EQUAL(passes_of("merge,c/sweep.db,--dir=m"), 1);
	EQUAL(shell("for out in a b; do $ORDEAL run s.yaml --no-plots --out $out || exit; done"),
	      0);
	EQUAL(passes_of("report,a/s,b/s,--compare,--out=d"), 1);
	shell_end();
}

static void a_quoted_cell_moves_no_column(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\ncluster: {protocol: raft, app: kv}\nrun: {duration: 1s}\n"
		   "draw: {disk.sync: ['uniform(1ms, 2ms)', 'uniform(1ms, 3ms)']}\n");
	EQUAL(shell(SWEEP "--dir d --no-plots && python3 -c \"import csv, json\n"
			  "for row in csv.DictReader(open('d/sweep.csv')): "
			  "json.loads(row['series'])['slices'], int(row['path_latency_ns'])\""),
	      0);
	shell_end();
}

CU_TestInfo sweep_series_tests[] = {
	{"a quoted cell moves no column of sweep.csv", a_quoted_cell_moves_no_column},
	{"a command makes one pass over the series", a_command_reads_the_series_once},
	{"more than 32 seeds are pooled exactly against time", many_seeds_are_pooled_exactly},
	{"a stored sweep may have an ambiguous reference",
	 a_stored_sweep_may_have_an_ambiguous_reference},
	{"subsets are recorded without a request", subsets_need_no_request},
	{"a naive program recomputes the clients' metrics", metrics_match_a_naive_program},
	{"a naive program recomputes the metrics of subsets", subsets_match_a_naive_program},
	{"subsets of older sweeps are estimated or refused",
	 subsets_of_older_sweeps_are_estimated_or_refused},
	{"an outage outlasts a lease read, and excludes idle time", lease_read_hides_no_outage},
	{"a pause after the last failure is no outage",
	 a_pause_after_the_last_failure_is_no_outage},
	{"blocked clients show an outage", blocked_clients_show_an_outage},
	{"unavailability in a star is avoidable", star_has_a_quorum},
	{"series survive shards, resuming and replotting", series_survive_shards_and_resuming},
	{"curves have gaps, faults and censored tails", curves_summarize_seeds},
	{"labels wrap, series have names, and panels share scales", plots_are_legible},
	{"reference series of either layout find their curves", references_find_their_curves},
	{"stacked bars have the known costs of a write", stacked_bars_have_the_known_costs},
	{"stacked bars average seeds, and state their limits", stacked_bars_state_their_limits},
	CU_TEST_INFO_NULL,
};
