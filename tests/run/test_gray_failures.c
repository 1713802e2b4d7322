/* Per-node settings, slow CPUs and the load series, compared with queueing theory. */
#include "tests/run/stage.h"

#include <math.h>

#include "sim/results/io/digest.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/plugin/outsiders.h"

#define US INT64_C(1000)
#define MS INT64_C(1000000)

#define ONE_SERVER                                                                                 \
	"scenario: 1\nname: t\ncluster: {protocol: single, nodes: 1, app: register}\n"             \
	"network: {default: {latency: 1ms}}\nplots: [load]\n"

/* Returns the latency of the last operation that was invoked before `time`. */
static nanoseconds latency_before(nanoseconds time)
{
	struct world *world = theatre_world(here);
	nanoseconds latency = -1;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type == HISTORY_OK &&
		    history_at(world, record->invocation)->time < time)
			latency = record->time - history_at(world, record->invocation)->time;
	}
	return latency;
}

/* Returns the number that an awk program prints for a table of the last run. */
static double awk(const char *program, const char *table)
{
	char command[500];

	snprintf(command, sizeof(command), "awk -F, 'NR == 1 { next } %s' out/latest/%s", program,
		 table);
	EQUAL(shell(command), 0);
	CU_ASSERT(*shell_out() != '\0');
	return strtod(shell_out(), NULL);
}

static double mean_of_column(unsigned column, const char *table)
{
	char program[100];

	snprintf(program, sizeof(program), "{ sum += $%u } END { print sum / (NR - 1) }", column);
	return awk(program, table);
}

/* ---- Per-node settings ----------------------------------------------------------------------- */

static void a_node_has_its_own_costs(void)
{
	static const char common[] =
		"network: {default: {latency: 1ms}}\nrun: {duration: 1s}\n"
		"workload: {clients: 1, mix: {write: 100%}, value_size: 1000B, think: 50ms}\n"
		"disk: {write: 10us, sync: 9ms, bandwidth: 9MB/s}\nprocess: {service: 9ms}\n";
	char text[600];

	open_theatres();
	snprintf(text, sizeof(text),
		 "%sper_node: {n1: {disk: {sync: 3ms, bandwidth: 1MB/s},\n"
		 "                process: {service: 200us, bandwidth: 2MB/s}}}\n",
		 common);
	parse(single, text);
	run_seed(1);
	/* The request and the log append have 1,064 bytes each. */
	EQUAL(latency_before(900 * MS), 2 * MS + (200 + 532) * US + (10 + 1064) * US + 3 * MS);
	close_theatres();
}

static void a_quorum_waits_for_its_slowest_disk(void)
{
	static const char *const slow[] = {"", ", n3: {disk: {sync: 20ms}}"};
	char text[600];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		snprintf(text, sizeof(text),
			 "network: {default: {latency: 1ms}}\nrun: {duration: 1s}\n"
			 "workload: {clients: 1, mix: {write: 100%%}, think: 70ms}\n"
			 "per_node: {n1: {options: {election_timeout: 100ms}},\n"
			 "           n2: {disk: {sync: 30ms}}%s}\n",
			 slow[i]);
		parse(raft3, text);
		for (uint64_t seed = 1; seed <= 5; seed++) {
			run_seed(seed);
			EQUAL(world_leader(theatre_world(here), 0), 0);
			EQUAL(latency_before(900 * MS), i ? 24 * MS : 5 * MS);
		}
	}
	close_theatres();
}

static void liveness_allows_the_longest_timeout(void)
{
	open_theatres();
	parse(raft3,
	      "run: {duration: 1s}\nper_node: {n2: {options: {election_timeout: 8s..9s}}}\n");
	CU_ASSERT(scenario_patience(scenario) >= 9000 * MS);
	close_theatres();
}

static void invalid_node_settings_are_rejected(void)
{
	static const char *const cases[][2] = {
		{"n4: {}", "\"n4\" is not a valid node; accepted: n1 to n3"},
		{"leader: {}", "\"leader\" is not a valid node"},
		{"n1: {disk: {crash: keep}}", "accepted: write, sync, bandwidth"},
		{"n1: {disk: {sync: 5}}", "sync: \"5\" has no unit"},
		{"n1: {options: {hartbeat: 1s}}", "did you mean \"heartbeat\""},
		{"n1: {options: {reads: lease}}", "change the fault model of raft"},
		{"n1: {options: 5}", "options: found one value"},
	};
	struct complaints complaints;
	char text[300];

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: t\ncluster: {%s}\nper_node: {%s}\nrun: {duration: "
			 "1s}\n",
			 raft3, cases[i][0]);
		CU_ASSERT_PTR_NULL_FATAL(contended_parse("t", text, strlen(text), &complaints));
		EQUAL(complaints.count, 1);
		CONTAINS(complaints.list[0].text, cases[i][1]);
	}
}

static void a_plug_in_gets_the_options_of_its_node(void)
{
	static const char *const rejected[][2] = {{"n=8", "change the guarantees of mine"},
						  {"n=9", "change the quorum sizes of mine"}};
	char command[200];

	outsiders_begin();
	plug_in_write(
		"#define N(options) (*(const int64_t *)(options))\n"
		"static void declare(const void *o, struct declarations *d)\n"
		"{ if (N(o) != 8) d->isolation = \"serializable\"; }\n"
		"static unsigned tolerates(const void *o, unsigned n) { return 0; }\n"
		"static unsigned fewest(const void *o, unsigned n) { return 1 + (N(o) == 9); }",
		"if (N(env_options(env)) != (env_self(env) ? 7 : 3)) __builtin_trap();",
		".options_size = 8, .declare = declare, .isolation = \"read-committed\",\n"
		".tolerates = tolerates, .fewest_serving = fewest,\n"
		".options = (const struct option[]){{.name = \"n\", .help = \"n\",\n"
		".fallback = \"3\", .kind = OPT_COUNT, .max = 9}, {0}}");
	shell_file("t.yaml", mine_yaml);
	EQUAL(shell("echo 'expect: [safe]' >> t.yaml && make -s mine.so 2> log"), 0);
	shell("$ORDEAL run t.yaml --plugin ./mine.so --set per_node.n2.options.n=7 --verbose");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "SIG"));
	CONTAINS(shell_out(), "simulated time");
	shell("$ORDEAL run t.yaml --plugin ./mine.so --set per_node.n1.options.n=7");
	CONTAINS(shell_out(), "SIG");
	for (size_t i = 0; i < sizeof(rejected) / sizeof(rejected[0]); i++) {
		snprintf(command, sizeof(command),
			 "$ORDEAL run t.yaml --plugin ./mine.so --set per_node.n2.options.%s",
			 rejected[i][0]);
		EQUAL(shell(command), 2);
		CONTAINS(shell_err(), rejected[i][1]);
	}
	shell_end();
}

/* ---- Slow CPUs ------------------------------------------------------------------------------- */

static void slowdowns_multiply(void)
{
	static const char *const services[] = {"0s", "200us"};
	char text[600];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		nanoseconds normal = i ? 200 * US : 0, base = i ? normal : 100 * US;

		snprintf(text, sizeof(text),
			 "network: {default: {latency: 1ms}}\nprocess: {service: %s}\n"
			 "workload: {clients: 1, mix: {read: 100%%}}\nrun: {duration: 4s}\n"
			 "faults: [{at: 1s, slow_cpu: n1, times: 10x, for: 2s},\n"
			 "         {at: 2s, slow_cpu: n1, times: 2.5x, for: 1s}]\n",
			 services[i]);
		parse(single, text);
		run_seed(1);
		EQUAL(result.verdict, HOLDS);
		EQUAL(latency_before(900 * MS), 2 * MS + normal);
		EQUAL(latency_before(1900 * MS), 2 * MS + 10 * base);
		EQUAL(latency_before(2900 * MS), 2 * MS + 25 * base);
		EQUAL(latency_before(3900 * MS), 2 * MS + normal);
	}
	close_theatres();
}

static void a_queue_keeps_its_order_at_a_new_speed(void)
{
	static const char *const services[] = {"0s", "100us"};
	char text[600];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		uint64_t last = 0, overtaken = 0;

		snprintf(text, sizeof(text),
			 "network: {mode: connections, default: {latency: 1ms}}\n"
			 "process: {service: %s}\nrun: {duration: 1s}\n"
			 "workload: {clients: 1, mix: {read: 100%%}, arrival: constant,\n"
			 "           rate: 1000/s, patience: 0s}\n"
			 "faults: [{at: 100ms, slow_cpu: n1, times: 10000x, for: 500ms}]\n",
			 services[i]);
		parse(single, text);
		run_seed(1);
		for (size_t at = 0; at < history_count(theatre_world(here)); at++) {
			const struct history_record *record = history_at(theatre_world(here), at);

			if (record->type == HISTORY_OK)
				overtaken += request_number(record->id) != ++last;
		}
		EQUAL(overtaken, 0);
		EQUAL(result.operations.unknown, 0);
		/* It arrives at 599ms, behind 499 others, of which half of one has been served. */
		CU_ASSERT(llabs(latency_before(599 * MS) - (3 * MS + (i ? 49950 * US : 0))) <=
			  200 * US);
	}
	close_theatres();
}

static void a_nemesis_slows_cpus_only_on_request(void)
{
	static const char *const choices[] = {"", ", choose: {slow_cpu: 1, crash: 1, pause: 1}"};
	char text[300];

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		unsigned slowed = 0;

		snprintf(text, sizeof(text),
			 "run: {duration: 5s}\nnemesis: [{every: 50ms, for: 150ms, swarm: "
			 "false%s}]\n",
			 choices[i]);
		parse(raft3, text);
		for (uint64_t seed = 1; seed <= 4; seed++) {
			run_seed(seed);
			EQUAL(result.verdict, HOLDS);
			for (unsigned n = 0; n < faults_count(theatre_world(here)); n++)
				slowed += faults_fault(theatre_world(here), n)->kind ==
					  FAULT_SLOW_CPU;
		}
		EQUAL(slowed > 0, i);
	}
	close_theatres();
}

static void minimization_drops_needless_settings(void)
{
	shell_begin();
	shell_file("t.yaml",
		   "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: register}\n"
		   "per_node: {n3: {disk: {sync: 2ms}}, n2: {options: {batch: 9}}}\n"
		   "workload: {arrival: poisson, mix: ycsb-d, keys: 2, inserts: 10%,\n"
		   "  rate: [{at: 0s, rate: 50/s}, {at: 1s, rate: 200/s, ramp: true}]}\n"
		   "run: {duration: 3s}\nbugs: [raft.serves-stale-reads]\n"
		   "faults: [{at: 500ms, slow_cpu: all, times: 2x, for: 100ms},\n"
		   "  {at: 1s, isolate: leader, clients: stay}]\n"
		   "expect: [violation: {of: linearizability, within: 20}]\n");
	EQUAL(shell("$ORDEAL shrink t.yaml --jobs 1 --shrink-budget 2000 > small.yaml && $ORDEAL "
		    "run small.yaml "
		    "--no-plots && grep -v '^#' small.yaml"),
	      0);
	CONTAINS(shell_out(), "script:");
	EQUAL(shell("grep -v '^#' small.yaml | grep -e per_node -e slow_cpu -e ramp -e inserts"),
	      1);
	shell_end();
}

static void fuzzing_keeps_the_new_keys_valid(void)
{
	shell_begin();
	shell_file("t.yaml", "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "per_node: {n3: {process: {service: 50us}, options: {batch: 9}}}\n"
			     "workload: {conflicts: 30%, read_modify_write: 50%}\n");
	EQUAL(shell("$ORDEAL fuzz t.yaml --runs 20 --jobs 1"), 0);
	shell_end();
}

/* If the sampler considers only the common settings, each frame violates liveness. */
static void fuzzing_allows_for_slow_and_hasty_nodes(void)
{
	static const char *const frames[] = {
		"name: f1\nper_node: {n1: {disk: {sync: 400ms}}, n2: {disk: {sync: 400ms}}}",
		"name: f2\nper_node: {n1: {process: {service: 20ms}}}",
		"name: f3\nper_node: {n1: {options: {election_timeout: 10ms..20ms, heartbeat: "
		"3ms}},\n"
		"           n2: {options: {election_timeout: 10ms..20ms, heartbeat: 3ms}}}"};
	char text[400];

	shell_begin();
	for (size_t i = 0; i < sizeof(frames) / sizeof(frames[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\ncluster: {protocol: raft, nodes: 3, app: kv}\n%s\n",
			 frames[i]);
		shell_file("t.yaml", text);
		EQUAL(shell("$ORDEAL fuzz t.yaml --runs 60 --jobs 1 --shrink-budget 1 --verbose"),
		      0);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "heal checked in 0 of"));
	}
	shell_end();
}

/* ---- The load series ------------------------------------------------------------------------- */

static void an_md1_queue_has_its_known_length(void)
{
	shell_begin();
	shell_file("t.yaml", ONE_SERVER
		   "process: {service: 1ms}\nrun: {duration: 20s, seeds: 1}\n"
		   "workload: {arrival: poisson, rate: 600/s, mix: {read: 100%}, patience: 0s}\n");
	EQUAL(shell("$ORDEAL run t.yaml --no-plots"), 0);
	double rate = mean_of_column(3, "load.csv") * 10, load = rate / 1000;
	double queue = mean_of_column(5, "utilization.csv");

	CU_ASSERT_DOUBLE_EQUAL(rate, 600, 4 * sqrt(600.0 / 20));
	CU_ASSERT_DOUBLE_EQUAL(mean_of_column(5, "load.csv") * 10, rate, 1);
	CU_ASSERT_DOUBLE_EQUAL(mean_of_column(4, "utilization.csv"), load, 0.001);
	/* Pollaczek-Khinchine, and Little's law for the 2ms on the links. */
	CU_ASSERT_DOUBLE_EQUAL(queue, load + load * load / (2 * (1 - load)), 0.06);
	CU_ASSERT_DOUBLE_EQUAL(mean_of_column(7, "load.csv"), queue + rate * 0.002, 0.002);
	shell_end();
}

static void a_disk_is_busy_during_its_syncs(void)
{
	shell_begin();
	shell_file("t.yaml",
		   ONE_SERVER "disk: {sync: 3ms}\nrun: {duration: 2050ms, seeds: 1}\n"
			      "workload: {arrival: constant, rate: 100/s, mix: {write: 100%}}\n");
	EQUAL(shell("$ORDEAL run t.yaml --no-plots"), 0);
	EQUAL(shell("tail -n 1 out/latest/utilization.csv"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       "2040000000,2050000000,n1,0.000000,0.0000,0.300000,0.3000\n");
	shell_end();
}

static void a_crash_empties_the_queue(void)
{
	shell_begin();
	shell_file("t.yaml", "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "per_node: {n2: {process: {service: 1s}}}\n"
			     "run: {duration: 2s, seeds: 1}\nplots: [load]\n"
			     "faults: [{at: 1s, power_cut: n2}]\nexpect: [safe]\n"
			     "stop_on: [election-safety]\n");
	shell("$ORDEAL run t.yaml --no-plots --until 1900ms");
	CU_ASSERT(awk("$3 == \"n2\" && $2 == 1e9 { print $5 }", "utilization.csv") > 10);
	EQUAL(awk("$1 >= 1e9 { sum += $4 + $5 } END { print (sum > 0) }", "utilization.csv"), 0);
	EQUAL(awk("END { print $2 }", "load.csv"), 1900 * MS);
	shell_end();
}

static void back_off_limits_the_retries(void)
{
	/* The timeout is 1s. With 4x, the retries are at 70, 210, 490 and 770ms. */
	static const struct {
		const char *limit;
		int retries;
	} cases[] = {{"1x", 14}, {"1.5x", 9}, {"4x", 4}, {"16x", 3}};
	char command[200];

	shell_begin();
	shell_file("t.yaml",
		   ONE_SERVER "run: {duration: 3s}\nfaults: [{at: 100ms, pause: n1, for: 2s}]\n"
			      "workload: {patience: 70ms, script: [{at: 1s, client: c1, asks: n1, "
			      "to: read k0}]}\n"
			      "expect: [safe]\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(command, sizeof(command),
			 "$ORDEAL run t.yaml --no-plots --set workload.patience_max=%s",
			 cases[i].limit);
		shell(command);
		EQUAL(awk("{ sum += $4 } END { print sum }", "load.csv"), cases[i].retries);
		EQUAL(awk("$6 { print $1 }", "load.csv"), 2000 * MS);
	}
	shell_end();
}

static void only_back_off_ends_the_retry_storm(void)
{
	static const char rate[] = "$1 >= 1e10 { sum += $%u } END { print sum / 5 }";
	char goodput[100], retries[100];

	snprintf(goodput, sizeof(goodput), rate, 5);
	snprintf(retries, sizeof(retries), rate, 4);
	shell_begin();
	EQUAL(shell("$ORDEAL run studies/retry-storm --no-plots"), 0);
	EQUAL(awk(goodput, "load.csv"), 0);
	CU_ASSERT_DOUBLE_EQUAL(awk(retries, "load.csv"), 150 * 9.5, 220);
	EQUAL(shell("$ORDEAL run studies/retry-storm-backoff --no-plots"), 0);
	CU_ASSERT_DOUBLE_EQUAL(awk(goodput, "load.csv"), 150, 22);
	EQUAL(awk(retries, "load.csv"), 0);
	shell_end();
}

static void the_load_plot_comes_from_the_saved_tables(void)
{
	REQUIRE("plots");
	shell_begin();
	shell_file("t.yaml", ONE_SERVER "process: {service: 1ms}\nrun: {duration: 1s, seeds: 1}\n"
					"workload: {arrival: constant, rate: 400/s}\n");
	EQUAL(shell("$ORDEAL run t.yaml --no-plots && $ORDEAL report out/latest --plots load"), 0);
	CONTAINS(shell_text("out/latest/load.svg"), ">goodput<");
	CONTAINS(shell_text("out/latest/load.dat"), "\n0.500000 400.0000 0.0000 400.0000 0.4000 ");
	CONTAINS(shell_text("out/latest/load.txt"), "The busiest CPU is that of n1");
	EQUAL(shell("echo 0,5,n1,7,0,0,0 >> out/latest/utilization.csv; $ORDEAL report out/latest"),
	      2);
	CONTAINS(shell_err(), "utilization.csv:202: invalid row");
	EQUAL(shell("$ORDEAL run t.yaml --set plots=[] && $ORDEAL report out/latest --plots load"),
	      0);
	CONTAINS(shell_out(), "the run did not record its load");
	shell_end();
}

static void captions_name_the_build_that_simulated(void)
{
	REQUIRE("plots");
	shell_begin();
	shell_file("t.yaml", ONE_SERVER "run: {duration: 1s, seeds: 1}\n");
	EQUAL(shell("$ORDEAL run t.yaml && $ORDEAL sweep t.yaml --vary disk.sync=1ms,2ms --dir s "
		    "--plot 'latency_p50 vs sync name=p'"),
	      0);
	CONTAINS(shell_text("out/latest/load.txt"), build_digest);
	CONTAINS(shell_text("s/p.txt"), build_digest);
	EQUAL(shell("sed -i \"s/$($ORDEAL --version | sed 's/.* //')/0123/\" s/scenario.yaml "
		    "out/latest/verdict.json && $ORDEAL report s && "
		    "$ORDEAL report out/latest --plots load"),
	      0);
	CONTAINS(shell_text("out/latest/load.txt"), "; build 0123; ordeal ");
	CONTAINS(shell_text("s/p.txt"), "; build 0123; ordeal ");
	shell_end();
}

CU_TestInfo gray_failures_tests[] = {
	{"a node's own costs replace the common ones, key by key", a_node_has_its_own_costs},
	{"a node's options apply, and a quorum waits for its slowest disk",
	 a_quorum_waits_for_its_slowest_disk},
	{"liveness allows for the longest timeout of any node",
	 liveness_allows_the_longest_timeout},
	{"invalid per-node settings are rejected", invalid_node_settings_are_rejected},
	{"a plug-in gets its node's options, unless they change its guarantees",
	 a_plug_in_gets_the_options_of_its_node},
	{"slow_cpu multiplies the service time, or a nominal one", slowdowns_multiply},
	{"queued messages continue in order at the new speed",
	 a_queue_keeps_its_order_at_a_new_speed},
	{"a nemesis injects slow_cpu only on request", a_nemesis_slows_cpus_only_on_request},
	{"minimization drops needless node settings, slowdowns and patterns",
	 minimization_drops_needless_settings},
	{"fuzzing keeps patterns and node settings valid", fuzzing_keeps_the_new_keys_valid},
	{"fuzzing allows for the costs and timeouts of single nodes",
	 fuzzing_allows_for_slow_and_hasty_nodes},
	{"an M/D/1 queue has its calculated utilization and length",
	 an_md1_queue_has_its_known_length},
	{"a disk is busy during its syncs", a_disk_is_busy_during_its_syncs},
	{"a crash empties the CPU queue", a_crash_empties_the_queue},
	{"patience_max determines the number of retries", back_off_limits_the_retries},
	{"only back-off ends the retry storm", only_back_off_ends_the_retry_storm},
	{"the load plot is made from the saved tables", the_load_plot_comes_from_the_saved_tables},
	{"a caption names the build that simulated its data",
	 captions_name_the_build_that_simulated},
	CU_TEST_INFO_NULL,
};
