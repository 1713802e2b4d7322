/* `ordeal sweep`: its table, validation, failures, resuming and merging. */
#include "tests/tests.h"

#include <sqlite3.h>

#include "tests/plugin/outsiders.h"
#include "tests/plugin/page.h"

#define SWEEP "$ORDEAL sweep a.yaml --no-plots "
#define GRID  SWEEP "--vary cluster.nodes=3,4 --vary 'disk.sync=1ms,uniform(1ms, 9ms)' --seeds 4..6 "

static void begin(void)
{
	shell_begin();
	shell_file("a.yaml", "scenario: 1\nname: a\n"
			     "cluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {clients: 1, keys: 1}\n"
			     "run: {duration: 500ms, seeds: 1}\n"
			     "plots: []\n");
}

static void execute(const char *name, const char *statement)
{
	char path[1000];
	sqlite3 *database = NULL;

	snprintf(path, sizeof(path), "%s/%s", getenv("T"), name);
	EQUAL(sqlite3_open(path, &database), SQLITE_OK);
	EQUAL(sqlite3_exec(database, statement, NULL, NULL, NULL), SQLITE_OK);
	sqlite3_close(database);
}

/* Removes the two columns that sweep.csv has between those of runs.csv. */
#define DROP_SERIES "sed 's/,series,conditions//; s/,\"{.*}\",[^,]*//'"

static void rows_equal_those_of_run(void)
{
	begin();
	EQUAL(shell(GRID "--dir one --jobs 1 && " GRID "--dir many --jobs 5"), 0);
	CONTAINS(shell_out(), "PASS: 12 runs (4 points, 3 seeds): 12 passed\n");
	EQUAL(shell("cmp one/sweep.csv many/sweep.csv"), 0);
	EQUAL(shell("$ORDEAL run a.yaml --set cluster.nodes=4 --set 'disk.sync=uniform(1ms, 9ms)' "
		    "--seeds 4..6 --quiet && sed -n '1s/^cluster.nodes,disk.sync,//p;"
		    "11,$s/^4,\"uniform(1ms, 9ms)\",//p' one/sweep.csv | " DROP_SERIES
		    " | cmp - out/a+*/runs.csv"),
	      0);
	EQUAL(shell("$ORDEAL sweep one/scenario.yaml --no-plots --dir saved && "
		    "cmp one/sweep.csv saved/sweep.csv"),
	      0);
	shell_end();
}

static void values_have_labels_and_brackets(void)
{
	begin();
	EQUAL(shell(SWEEP "--dir d --set disk.write=1us --vary 'system=\"R, b=1\"="
			  "{cluster.options.batch: 1},MP={cluster.protocol: multipaxos}' "
			  "--vary 'workload.mix={get: 100%},mixed={get: 50%, put: 50%}'"),
	      0);
	const char *table = shell_text("d/sweep.csv");

	CONTAINS(table, "system,workload.mix,seed,verdict,");
	CONTAINS(table, "\n\"R, b=1\",{get: 100%},1,holds,");
	CONTAINS(table, "\nMP,mixed,1,holds,");
	EQUAL(shell("$ORDEAL sweep d/scenario.yaml --no-plots --dir e --vary system=MP && "
		    "grep -v '^\"R' d/sweep.csv | cmp - e/sweep.csv"),
	      0);
	EQUAL(shell("$ORDEAL sweep d/scenario.yaml --vary system=Zab"), 2);
	CONTAINS(shell_err(), "\"Zab\" is not a known label; accepted: R, b=1, MP");
	EQUAL(shell("$ORDEAL sweep d/scenario.yaml --set workload.mix=null"), 2);
	CONTAINS(shell_err(), "workload.mix is also varied");
	EQUAL(shell("$ORDEAL run d/scenario.yaml"), 0);
	CONTAINS(shell_err(), "`run` ignores the `sweep` section");
	shell_end();
}

static void invalid_sweeps_run_nothing(void)
{
	static const char *const cases[][2] = {
		{"", "nothing is varied"},
		{"", "give one value"},
		{"--vary cluster.nodes", "the values are missing"},
		{"--vary cluster.nodes=3,,5", "--vary cluster.nodes=3,,5: the value is missing"},
		{"--vary cluster.nodes=3,3", "\"3\" is listed twice"},
		{"--vary disk.sync=1ms,1000us", "\"1ms\" and \"1000us\" are the same value"},
		{"--vary disk.sync=1ms, 2ms", "unexpected word \"2ms\": a space ends the value"},
		{"b.yaml", "unexpected word \"b.yaml\": sweep takes one scenario file"},
		{"--vary network.loss=1%", "\"network.default.loss\"?"},
		{"--vary cluster.election_timeout=1s", "\"cluster.options.election_timeout\"?"},
		{"--vary disk.sync=1ms --vary disk.sync=2ms", "disk.sync is varied twice"},
		{"--vary protocol=raft", "did you mean \"cluster.protocol\"?"},
		{"--vary run.seeds=1,2", "every point uses the same seeds"},
		{"--vary 'run={duration: 1s},{duration: 1s, seeds: 2}'", "the seeds differ"},
		{"--vary 'draw={},{disk.sync: [1ms]}'", "keys under `draw` differ"},
		{"--vary 'verdict=a={}'", "has the name of a column of runs.csv"},
		{"--vary 'x=a={disk.sync: 1ms}' --vary disk.sync=2ms", "would replace the value"},
		{"--vary cluster.nodes=0,3 --vary disk.sync=1ms,2,3ms",
		 "  at the 3 points with cluster.nodes=0\n"},
		{"--vary cluster.nodes=0,3 --vary disk.sync=1ms,2,3ms",
		 "4 of 6 points are invalid"},
		{"--vary cluster.protocol=raft,multipaxos --set cluster.options.lease=1s",
		 "  at cluster.protocol=raft\n"},
		{"--vary workload.keys=$(seq -s, 99) --vary workload.clients=$(seq -s, 99) "
		 "--vary workload.operations=$(seq -s, 99)",
		 "the sweep has 99 x 99 x 99 points; accepted: at most 100000"},
		{"--vary cluster.nodes=3,5 --seeds 1..999999999", "at most 1000000000 runs"},
		{"--set 'sweep={vray: {}}'", "did you mean \"vary\"?"},
		{"--set sweep.vary.disk.sync=[]", "disk.sync has 0 values"},
	};
	char command[400];

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(command, sizeof(command), SWEEP "%s", cases[i][0]);
		EQUAL(shell(command), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	EQUAL(shell("test -e out"), 1);
	EQUAL(shell("echo 'sweep: {vary: {disk.sync: [1ms, 2]}}' >> a.yaml; $ORDEAL lint a.yaml"),
	      2);
	CONTAINS(shell_err(), "a.yaml:7:33: error: sync: \"2\" has no unit");
	shell_end();
}

#define BUGGY SWEEP "--vary 'bugs=[],[raft.stamps-old-term]' --seeds 1..2 --dir d "

static void violations_can_be_reproduced(void)
{
	begin();
	EQUAL(shell(BUGGY "--junit report.xml > report.txt"), 1);
	CONTAINS(shell_text("report.txt"),
		 "/ordeal run a.yaml --set 'bugs=[raft.stamps-old-term]' --seed 1\n"
		 "  seen in 2 of 4 runs and at 1 of 2 points, first at "
		 "bugs=[raft.stamps-old-term]\n");
	CONTAINS(shell_text("report.xml"), "<failure");
	EQUAL(shell("eval \"$(sed -n 's/^ *reproduce  *//p' report.txt)\""), 1);
	EQUAL(shell(DROP_SERIES
		    " d/sweep.csv | "
		    "grep -xF \"[raft.stamps-old-term],$(tail -n 1 out/a+*/runs.csv)\""),
	      0);
	EQUAL(shell("sed -i '/^violated/,$!d' report.txt"), 0); /* `merge` has no heading. */
	EQUAL(shell("$ORDEAL merge d/sweep.db --dir d | diff report.txt -"), 0);
	EQUAL(shell(BUGGY "--resume --findings-exit 0"), 0);
	EQUAL(shell("head -n 1 report.txt > known.txt; " BUGGY "--resume --known known.txt"), 0);
	CONTAINS(shell_out(), "] (known)\n");
	EQUAL(shell(SWEEP "--vary run.max_events=10,1M"), 3);
	CONTAINS(shell_out(), "1 passed, 1 inconclusive\n");
	EQUAL(shell(BUGGY
		    "--set run.seeds=null --set 'expect=[violation: {of: log-terms, within: 2}]'"),
	      0);
	CONTAINS(shell_out(), "2 passed, 2 violated as expected\n");
	EQUAL(shell(SWEEP "--vary expect.latency.p50=1s,1ms"), 1);
	CONTAINS(shell_out(), "missed an expectation [latency]\n");
	CONTAINS(shell_out(), "1 passed, 1 missed an expectation\n");
	shell_end();
}

static void resuming_does_only_the_missing_runs(void)
{
	begin();
	EQUAL(shell(GRID "--dir d && cp d/sweep.csv whole.csv"), 0);
	/* Run 1 is marked to show that it is not repeated. The worker of run 5 was killed. */
	execute("d/sweep.db",
		"DELETE FROM runs WHERE run IN (2, 3, 11, 12);"
		"UPDATE runs SET verdict = 'unknown', fingerprint = 0 WHERE run = 5;"
		"UPDATE sweep_rows SET csv = 'kept' || csv, outcome = 4 * (run = 5) WHERE run <= 5 "
		"AND run != 4");
	EQUAL(shell(GRID "--dir d"), 2);
	CONTAINS(shell_err(), "holds a part of this sweep; add --resume");
	EQUAL(shell(SWEEP "--vary cluster.nodes=3,4 --dir d"), 2);
	CONTAINS(shell_err(), "holds 8 of the 12 runs of another sweep");
	EQUAL(shell(GRID
		    "--dir d --resume --jobs 2 && sed 2s/^/kept/ whole.csv | cmp - d/sweep.csv"),
	      0);
	EQUAL(shell(GRID "--dir d --resume --set disk.write=1us"), 2);
	CONTAINS(shell_err(), "was created with another scenario, or other --vary or --set");
	EQUAL(shell(SWEEP "--vary cluster.nodes=3,4 --dir d --resume"), 2);
	CONTAINS(shell_err(), "was created with --seeds 4..6");
	EQUAL(shell(GRID "--dir d && cmp whole.csv d/sweep.csv"), 0);
	shell_end();
}

static void a_killed_sweep_resumes(void)
{
	begin();
	EQUAL(shell(GRID "--dir whole"), 0);
	EQUAL(shell("for state in '-d .' '-d d' '-e d/sweep.db' '-s d/sweep.db'; do " GRID
		    "--dir d --resume & until test $state || ! kill -0 $!; do sleep 0.001; done; "
		    "kill -9 $!; wait $!; done; " GRID "--dir d --resume && "
		    "cmp whole/sweep.csv d/sweep.csv"),
	      0);
	EQUAL(shell(SWEEP
		    "--vary cluster.nodes=3,4 --seeds 1..99999999 --for 1ms --findings-exit 0"),
	      3);
	CONTAINS(shell_out(), " of 199999998 runs (2 points, 99999999 seeds)");
	CONTAINS(shell_out(), "repeat the command with --resume");
	shell_end();
}

static void shards_merge_into_the_same_table(void)
{
	begin();
	EQUAL(shell(GRID "--dir whole && for i in 1 3; do " GRID "--dir d --shard $i/3; done"), 0);
	CONTAINS(shell_out(), "ordeal merge d/shard-*-of-3.db\n");
	EQUAL(shell(SWEEP "--vary cluster.nodes=3,4 --dir d --shard 1/3"), 2);
	CONTAINS(shell_err(), "holds 4 of the 12 runs of another sweep");
	EQUAL(shell("$ORDEAL merge ."), 2);
	CONTAINS(shell_err(), ". contains no *.db file");
	EQUAL(shell("$ORDEAL merge d"), 3);
	CONTAINS(shell_out(), "INCONCLUSIVE: 8 of 12 runs");
	CONTAINS(shell_out(), "shard 2/3 has done 0 of 4 runs\n");
	EQUAL(shell("PATH= $ORDEAL report d --plot 'cdf throughput name=p'"), 0);
	CONTAINS(shell_out(),
		 "warning: the sweep is incomplete, so the plots show only 8 of its 12");
	CONTAINS(shell_text("d/p.txt"), "The sweep is incomplete: sweep.csv has 8 of its 12 runs");
	EQUAL(shell(GRID "--shard 2/3 --db 2.db && $ORDEAL merge d/*.db 2.db --into all.db && "
			 "$ORDEAL merge all.db --dir e && cmp whole/sweep.csv d/sweep.csv && "
			 "cmp whole/sweep.csv e/sweep.csv"),
	      0);
	EQUAL(shell("test -e d/p.txt"), 1);
	EQUAL(shell("PATH= $ORDEAL report d --plot 'cdf throughput name=p' > log && ! grep "
		    "incomplete log d/p.txt"),
	      0);
	execute("2.db", "UPDATE runs SET fingerprint = 1 WHERE run = 8");
	EQUAL(shell("$ORDEAL merge all.db 2.db --dir e"), 1);
	CONTAINS(shell_out(), "NOT DETERMINISTIC: point 3, seed 5");
	execute("2.db", "UPDATE sweep_rows SET outcome = 99");
	EQUAL(shell("$ORDEAL merge 2.db"), 2);
	CONTAINS(shell_err(), "2.db is damaged");
	EQUAL(shell("$ORDEAL fuzz a.yaml --runs 1 --db fuzz.db; $ORDEAL merge all.db fuzz.db"), 2);
	CONTAINS(shell_err(), "fuzz.db was written by ordeal fuzz, not by ordeal sweep");
	shell_end();
}

static void plots_follow_the_command(void)
{
	begin();
	EQUAL(shell(SWEEP "--vary cluster.nodes=3,4 --plot 'latency_p50 vs sync'"), 2);
	CONTAINS(shell_err(), "--plot latency_p50 vs sync: ");
	EQUAL(shell("echo 'sweep: {vary: {disk.sync: [1ms, 2ms]}, plots: [p51 vs sync]}' >> a.yaml;"
		    "$ORDEAL lint a.yaml"),
	      2);
	CONTAINS(shell_err(), "a.yaml:7:48: error: ");
	EQUAL(shell("test -e out"), 1);
	/* Without gnuplot on the path, only the data and scripts are written. */
	EQUAL(shell("for i in 1 2; do $ORDEAL sweep a.yaml --shard $i/2 --dir d "
		    "--plot 'latency_p50 vs sync name=merged'; done; "
		    "PATH= $ORDEAL merge d/*.db && test -s d/merged.dat"),
	      0);
	EQUAL(shell("PATH= $ORDEAL sweep a.yaml --set sweep.plots=null --dir e && ls e/*.dat"), 0);
	shell_end();
}

static void plots_go_with_their_table(void)
{
	begin();
	EQUAL(shell(SWEEP "--vary cluster.nodes=3 --dir d > log && PATH= $ORDEAL report d --plot "
			  "'cdf ok name=old' --plot 'cdf ok name=edited' > log && touch d/old.png"),
	      0);
	shell_file("d/edited.txt", "my notes\n");
	EQUAL(shell(SWEEP "--vary cluster.nodes=3 --dir d --resume && ls d/old.dat d/plots.json"),
	      0);
	EQUAL(shell(SWEEP "--vary cluster.nodes=4 --dir d > log && ls d"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "index.html\nscenario.yaml\nsweep.csv\nsweep.db\n");
	EQUAL(shell("cd d-before && ls old.dat old.png sweep.csv && grep -x 'my notes' edited.txt"),
	      0);
	shell_end();
}

static void other_files_are_not_replaced(void)
{
	static const char *const names[] = {"scenario.yaml", "sweep.csv", "sweep.db"};
	char command[200];

	begin();
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(command, sizeof(command),
			 "cp a.yaml %s; " SWEEP "--vary cluster.nodes=3 --dir .", names[i]);
		EQUAL(shell(command), 2);
		CONTAINS(shell_err(), "it exists and is not ");
		snprintf(command, sizeof(command), "cmp a.yaml %s && rm %s", names[i], names[i]);
		EQUAL(shell(command), 0);
	}
	EQUAL(shell("for n in 3 4; do " SWEEP
		    "--vary cluster.nodes=$n; done > log; ls out | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	shell_end();
}

static void a_crash_is_blamed_on_the_plug_in(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("",
		      "const process_id *all; if (env_members(env, 0, &all) == 3) "
		      "*(volatile int *)8 = 1;",
		      "");
	EQUAL(shell("make -s mine.so CFLAGS=-w && $ORDEAL sweep mine.yaml --plugin ./mine.so "
		    "--vary cluster.nodes=3,2 --seeds 1..2 --no-plots --dir d --jobs 1"),
	      1);
	CONTAINS(shell_out(), "violated [mine/protocol-crashed/");
	CONTAINS(shell_out(), "mine.yaml --plugin ./mine.so --set cluster.nodes=3 --seed 1\n"
			      "  seen in 2 of 4 runs and at 1 of 2 points");
	CONTAINS(shell_text("d/sweep.csv"), "\n2,2,");
	shell_end();
}

static void manual_page(void)
{
	follow_page("sim/docs/studies.md", 2, 5, 12);
	shell_end();
}

/* Runs a shard in each of the folders a and b, and returns the status of their merge. */
static int merge_folders(const char *options)
{
	setenv("OPTIONS", options, 1);
	EQUAL(shell("n=0; for d in a b; do n=$((n + 1)); (cd $d && $ORDEAL sweep s.yaml $OPTIONS "
		    "--shard $n/2 --dir out --jobs 1 --no-plots) || exit; done"),
	      0);
	unsetenv("OPTIONS");
	return shell(
		"$ORDEAL merge a/out/*.db b/out/*.db --dir m; s=$?; rm -r a/out b/out; exit $s");
}

static void shards_are_compared_by_the_contents_of_tables(void)
{
	static const char *const options[] = {
		"--vary disk.sync=1ms",
		"--vary network.rtt=rtt.csv",
		"--vary network.rtt.file=rtt.csv",
		"--vary network.rtt.one_way=true,false",
		"--vary disk.sync=1ms --set network.rtt=rtt.csv",
		"--vary network=null --set disk.sync=samples(sync.csv)",
		"--vary disk.sync=samples(sync.csv) --set network=null",
		"--vary workload.rate=rate.csv --set network=null"};

	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "network: {regions: {east: [n1], west: [c1]}, rtt: rtt.csv}\n"
		   "workload: {clients: 1, rate: 20/s, arrival: poisson}\n"
		   "run: {duration: 1s, seeds: 1..2}\n");
	shell_file("rtt.csv",
		   "\xEF\xBB\xBF# "
		   "Z\xFCrich\r\nrtt_ms\t\"east\"\twest\r\neast\t1\t20\r\nwest\t20\t1\r\n");
	shell_file("sync.csv", "sync_us\n10\n20\n");
	shell_file("rate.csv", "time_s,rate\n0,20\n0.5,30\n");
	for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
		EQUAL(shell("mkdir -p a b && cp s.yaml *.csv a && cp s.yaml *.csv b"), 0);
		EQUAL(merge_folders(options[i]), 0);
		EQUAL(shell("sed -i s/20/80/ b/*.csv"), 0);
		EQUAL(merge_folders(options[i]), 2);
		EQUAL(shell("rm -r a b && cd m && $ORDEAL sweep scenario.yaml --dir again "
			    "--no-plots && "
			    "cmp sweep.csv again/sweep.csv"),
		      0);
	}
	/* A table that is too large for a scenario file is compared by its digest. */
	EQUAL(shell("seq -f '# %090g' 12000 >> rtt.csv && "
		    "$ORDEAL sweep s.yaml --vary disk.sync=1ms --dir big --no-plots && "
		    "$ORDEAL lint big/scenario.yaml && sed -i 3,4s/20/80/ rtt.csv"),
	      0);
	EQUAL(shell("$ORDEAL sweep s.yaml --vary disk.sync=1ms --dir big --no-plots --resume"), 2);
	shell_end();
}

CU_TestInfo sweep_tests[] = {
	{"shards are compared by the contents of tables",
	 shards_are_compared_by_the_contents_of_tables},
	{"a row equals that of ordeal run, for any number of jobs", rows_equal_those_of_run},
	{"values may have labels, commas and brackets", values_have_labels_and_brackets},
	{"an invalid sweep is refused before any run", invalid_sweeps_run_nothing},
	{"a violation is reported with a command that reproduces it", violations_can_be_reproduced},
	{"resuming does only the missing runs", resuming_does_only_the_missing_runs},
	{"a killed sweep resumes to the same table", a_killed_sweep_resumes},
	{"shards merge into the table of an unsharded sweep", shards_merge_into_the_same_table},
	{"plots are validated first, and created by sweep or merge", plots_follow_the_command},
	{"plots are deleted if their table changes", plots_go_with_their_table},
	{"a sweep replaces neither a user's file nor another sweep", other_files_are_not_replaced},
	{"a crash is blamed on the plug-in, and the sweep continues",
	 a_crash_is_blamed_on_the_plug_in},
	{"studies.md shows what the commands print", manual_page},
	CU_TEST_INFO_NULL,
};
