/* The numbers and IDs that `run` and `report` write, in edge cases. */
#include "tests/tests.h"

#include "tests/results/fixture.h"

static void zero_blocked_time(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run compare-*.yaml --seed 1"), 0);
	EQUAL(shell("ulimit -t 20; PATH=none $ORDEAL report out/twopc out/paxoscommit "
		    "--compare"),
	      0);
	CONTAINS(shell_out(), "No crash blocked");
	EQUAL(shell("test -s out/compare/compare.dat && test ! -e out/compare/blocked.gp"), 0);
	shell_end();
}

static void zero_availability(void)
{
	fixture_begin();
	EQUAL(shell("printf 'seed,availability,latency_p99_ns\\n1,0,0\\n' > "
		    "old-result/runs.csv"),
	      0);
	EQUAL(shell("$ORDEAL report old-result old-result --compare && test -s "
		    "out/compare/compare.png"),
	      0);
	shell_end();
}

static void idle_cluster(void)
{
	fixture_begin();
	EQUAL(shell("PATH=none $ORDEAL run idle-leader-crash.yaml --seed 1"), 0);
	const char *table = "out/idle-leader-crash/runs.csv";
	CU_ASSERT_STRING_EQUAL(fixture_field(table, 1, "outage_ns"), "");
	EQUAL(shell("grep '^3000000000,n.,down' out/latest/series.csv"), 0);
	EQUAL(shell("grep ,up,leader, out/latest/series.csv | tail -n 1"), 0);
	EQUAL(atoll(fixture_field(table, 1, "leaderless_ns")), atoll(shell_out()) - 3000000000);
	EQUAL(shell("grep -w nan out/latest/availability.txt"), 1);
	shell_end();
}

static void finished_workload(void)
{
	fixture_begin();
	EQUAL(shell("sed -i 's/clients: 0/clients: 1, operations: 3, starts: 0s/' "
		    "idle-leader-crash.yaml"),
	      0);
	EQUAL(shell("$ORDEAL run idle-leader-crash.yaml --seed 1 --no-plots"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"outage\": null");
	EQUAL(shell("$ORDEAL run idle-leader-crash.yaml --seed 1 --no-plots --until 1s"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"leaderless\": null");
	shell_end();
}

static void censored_operations(void)
{
	fixture_begin();
	EQUAL(shell("cc -shared -fPIC -I$HERE bad-free.c -o bad-free.so"), 0);
	EQUAL(shell("$ORDEAL run bad-free.yaml --json"), 1);
	CONTAINS(shell_out(), "\"finding\": \"badfree/protocol-crashed/");
	CONTAINS(fixture_field("out/bad-free/runs.csv", 1, "finding"), "badfree/protocol-crashed/");
	CU_ASSERT_STRING_EQUAL(fixture_field("out/bad-free/runs.csv", 1, "latency_p50_ns"), "");
	CU_ASSERT_STRING_EQUAL(fixture_field("out/bad-free/runs.csv", 1, "availability"), "");
	EQUAL(shell("PATH=none $ORDEAL report out/latest && grep 'n = 0 ' "
		    "out/latest/latency.txt"),
	      0);
	EQUAL(shell("sed -i 's/seeds: 1..2/max_events: 20/' small.yaml; $ORDEAL run "
		    "small.yaml --no-plots"),
	      3);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"latency_max\": null");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"reason_id\": \"limit-events\"");
	shell_end();
}

/* Returns the number of lines of a file in out/latest that match `pattern`, and whose time `key` is
 * from 1 to 2 seconds. */
static double count_measured(const char *file, const char *pattern, const char *key)
{
	char command[300];

	snprintf(command, sizeof(command),
		 "grep -E '%s' out/latest/%s | grep -Ec '\"%s\":\"?1[0-9]{9}[^0-9]'", pattern, file,
		 key);
	EQUAL(shell(command), 0);
	return strtod(shell_out(), NULL);
}

static void measured_costs_match_the_trace(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {clients: 20, rate: 50/s, arrival: poisson}\n"
			     "run: {duration: 2s, warmup: 1s}\n");
	EQUAL(shell("$ORDEAL run s.yaml --trace --no-plots"), 0);
	const double ok = count_measured("history.jsonl", "\"ok\"", "time");
	const double messages = count_measured("trace.jsonl", "\"deliver\"", "departure_time");
	const double fsyncs = count_measured("trace.jsonl", "\"sync\"", "time");

	CU_ASSERT_DOUBLE_EQUAL(atof(fixture_field("out/s/runs.csv", 1, "messages_per_operation")),
			       messages / ok, 1e-5);
	CU_ASSERT_DOUBLE_EQUAL(atof(fixture_field("out/s/runs.csv", 1, "fsyncs_per_operation")),
			       fsyncs / ok, 1e-5);
	shell_end();
}

static void final_reads(void)
{
	fixture_begin();
	EQUAL(shell("PATH=none $ORDEAL run small.yaml --seed 1 && grep -q '\"final\":true' "
		    "out/latest/history.jsonl"),
	      0);
	EQUAL(shell("n=$(grep '\"invoke\"' out/latest/history.jsonl | grep -Evc "
		    "'\"(final|probe)\"'); "
		    "grep -q \"n = $n \" out/latest/latency.txt"),
	      0);
	EQUAL(shell("python3 -c \"import json; v = json.load(open('out/latest/verdict.json')); "
		    "assert v['final_reads']['events']; "
		    "print(v['events'] - v['final_reads']['events'])\""),
	      0);
	double successes = atof(fixture_field("out/block/runs.csv", 1, "ok"));
	CU_ASSERT_DOUBLE_EQUAL(atof(fixture_field("out/block/runs.csv", 1, "events_per_operation")),
			       atof(shell_out()) / successes, 1e-5);
	shell_end();
}

static void changed_scenario(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run idle-leader-crash.yaml --no-plots && cp "
		    "out/idle*/runs.csv first.csv"),
	      0);
	EQUAL(shell("$ORDEAL run idle-leader-crash-later.yaml --seed 1 --no-plots"), 0);
	const char *fingerprint = fixture_field("out/idle-leader-crash/runs.csv", 1, "fingerprint");
	EQUAL(strlen(fingerprint), 16);
	CONTAINS(shell_text("out/latest/verdict.json"), fingerprint);
	EQUAL(shell("cmp first.csv out/idle*-before/runs.csv && test $(cat "
		    "out/idle-leader-crash/runs.csv | wc -l) = 2"),
	      0);
	shell_end();
}

static void drawn_values(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run drawn-values.yaml --out all --json | grep -c "
		    "'\"cluster.nodes\"' | grep -x 6"),
	      0);
	EQUAL(shell("for seed in 4 2 6 1 5 3; do $ORDEAL run drawn-values.yaml --seed "
		    "$seed & done; wait"),
	      0);
	EQUAL(shell("cmp all/drawn-values/runs.csv out/drawn-values/runs.csv"), 0);
	EQUAL(shell("sed -n 's/^ *nodes: //p' out/drawn-values/seed-?/scenario.yaml | tr "
		    "-d '\\n'"),
	      0);
	for (unsigned seed = 1; seed <= 6; seed++)
		EQUAL(fixture_field("all/drawn-values/runs.csv", seed, "cluster.nodes")[0],
		      shell_out()[seed - 1]);
	shell_end();
}

static void skip_reasons(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run small.yaml --no-plots --json > all.json"), 0);
	EQUAL(shell("for f in all.json out/latest/verdict.json; do n=$(grep -c '\"not "
		    "exercised\"' $f) && test $n = $(grep -A2 '\"not exercised\"' $f | grep "
		    "-c '\"because\": \"') || exit 1; done"),
	      0);
	shell_end();
}

static void check_budget(void)
{
	fixture_begin();
	EQUAL(shell("$ORDEAL run small.yaml --check-budget 0"), 2);
	EQUAL(shell("$ORDEAL run small.yaml --no-plots --check-budget 77"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "small.yaml --check-budget 77 --seed 1");
	shell_end();
}

/* A stopped worker never reports its run, so only the deadline can end the command. If it has
 * stopped in a system call, it may have sent half of a report, so it continues for another try. */
static void time_limit(void)
{
	fixture_begin();
	EQUAL(shell("($ORDEAL run small.yaml --no-plots --for 1s --jobs 1 & echo $! > pid; "
		    "wait $!; echo $? > status) > log &"),
	      0);
	CU_ASSERT(shell_until(
		"test -s status || { test -e out/block/seed-1 && p=$(cat pid) && "
		"w=$(echo $(cat /proc/$p/task/$p/children)) && kill -STOP $w && sleep 0.05 && "
		"! { grep -qs '^[0-9]' /proc/$w/syscall && kill -CONT $w; }; }"));
	CU_ASSERT(shell_until("test -s status"));
	CU_ASSERT_STRING_EQUAL(shell_text("status"), "0\n");
	shell_end();
}

CU_TestInfo result_values_tests[] = {
	{"a comparison ends if no crash blocked a participant", zero_blocked_time},
	{"a comparison of results without a success is plotted", zero_availability},
	{"an idle cluster is leaderless from the crash, and has no outage", idle_cluster},
	{"a fault after the last operation causes no outage", finished_workload},
	{"operations that a violation or a limit cut short have no latency", censored_operations},
	{"final reads are outside the metrics and the plots", final_reads},
	{"runs.csv agrees with the folder after one seed of a changed scenario", changed_scenario},
	{"concurrent single seeds build the same table, with the sampled values", drawn_values},
	{"every checker that was not exercised has a reason", skip_reasons},
	{"the check budget is validated, and is part of the reproduce command", check_budget},
	{"--for does not wait for a long run", time_limit},
	{"costs of the measured interval match the trace", measured_costs_match_the_trace},
	CU_TEST_INFO_NULL,
};
