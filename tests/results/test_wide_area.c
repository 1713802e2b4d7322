/* Placement of clients and leaders, published and measured latencies, and metrics by class. */
#include <math.h>

#include "sim/results/metrics/metrics.h"
#include "sim/scenario/network/rtt_tables.h"
#include "tests/results/fixture.h"
#include "tests/tests.h"

#define HEAD "scenario: 1\nname: s\n"
#define TRIANGLE                                                                                   \
	"network:\n"                                                                               \
	"  regions: {a: [n1, c2], b: [n2, c3], c: [n3, c1]}\n"                                     \
	"  rtt: {a: {a: 1ms, b: 100ms, c: 100ms}, b: {b: 1ms, c: 100ms}, c: {c: 1ms}}\n"

/* A write takes two round trips to a quorum, two fsyncs, and a round trip to the client's server.
 */
static const char leaderless[] = HEAD
	"cluster: {protocol: abd, nodes: 3, app: register, options: {retry: 400ms..500ms}}\n" //
	TRIANGLE "workload: {clients: 3, mix: {write: 100%}, timeout: 5s}\nrun: {duration: 5s}\n";

/* Runs s.yaml, whose table is then runs.csv. Returns the exit status. */
static int run(const char *arguments)
{
	char line[600];

	snprintf(line, sizeof(line),
		 "rm -rf out; $ORDEAL run s.yaml --no-plots --jobs 1 %s; status=$?; "
		 "cp out/latest/../runs.csv . 2>/dev/null; exit $status",
		 arguments);
	return shell(line);
}

static double number(const char *column)
{
	const char *field = fixture_field("runs.csv", 1, column);

	CU_ASSERT(field[0] >= '0' && field[0] <= '9');
	return strtod(field, NULL);
}

static void begin_with(const char *scenario)
{
	shell_begin();
	shell_file("s.yaml", scenario);
}

/* ---- Placement ------------------------------------------------------------------------------- */

static void clients_use_the_nearest_or_a_named_server(void)
{
	begin_with(leaderless);
	EQUAL(run("--set workload.server=any"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	CU_ASSERT(number("latency_max_ns") > 203000000);
	EQUAL(run(""), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	EQUAL(number("latency_max_ns"), 203000000);
	EQUAL(run("--set workload.server=nearest"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	CONTAINS(shell_out(), "by region a: p50 203ms, p99 203ms, availability 100.00%\n");
	EQUAL(number("latency_max_ns"), 203000000);
	EQUAL(run("--set workload.server=n2"), 0);
	EQUAL(number("region.a.latency_p50_ns"), 302000000);
	EQUAL(number("region.b.latency_p50_ns"), 203000000);
	EQUAL(run("--set 'workload.server={n1: [b], n2: [c1]}'"), 0);
	EQUAL(number("region.a.latency_p50_ns"), 203000000);
	EQUAL(number("region.b.latency_p50_ns"), 302000000);
	EQUAL(number("region.c.latency_p50_ns"), 302000000);
	CONTAINS(shell_text("out/latest/scenario.yaml"), "  server:\n    n1: [c3]\n    n2: [c1]\n");
	/* A slow link makes another region's server the nearest. */
	EQUAL(run("--set workload.server=nearest "
		  "--set 'network.links=[{from: n1, to: c2, latency: 1s}]'"),
	      0);
	EQUAL(number("region.a.latency_p50_ns"), 302000000);
	shell_end();
}

static void a_client_leaves_a_failed_server_and_returns(void)
{
	begin_with(leaderless);
	EQUAL(run("--set workload.server=nearest --set workload.timeout=1s --set run.duration=20s "
		  "--set 'faults=[{at: 1s, crash: n1, for: 8s}]' --set run.warmup=2500ms"),
	      0);
	/* The client spends at most three timeouts of the 17.5 s on the failed server. */
	CU_ASSERT(number("region.a.availability") > 1 - 3.5 / 17.5);
	CU_ASSERT(number("region.a.latency_p95_ns") >= 302e6);
	EQUAL(number("region.a.latency_p50_ns"), 203000000);
	shell_end();
}

/* From d, a request takes 100 ms through n1. A redirect by n2 makes it exceed the timeout. */
static void a_client_returns_from_a_detour_that_times_out(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv, leader: n1}\n"
			"network:\n  regions: {a: [n1], b: [n2, n3], d: [c1]}\n"
			"  rtt: {a: {b: 10ms, d: 100ms}, b: {b: 1ms, d: 150ms}}\n"
			"workload: {clients: 1, server: nearest, think: 0s, timeout: 220ms, "
			"mix: {get: 100%}}\n"
			"faults: [{at: 1s, drop: n1 -> c1, type: answer, for: 300ms}]\n"
			"run: {duration: 6s, warmup: 3s}\n");
	EQUAL(run(""), 0);
	CU_ASSERT(number("region.d.availability") == 1);
	shell_end();
}

static void the_preferred_leader_wins_the_first_election(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv, leader: c,\n"
			"  options: {election_timeout: 300ms..600ms}}\n" TRIANGLE
			"workload: {clients: 3, server: any, starts: 600ms}\n"
			"run: {duration: 2s, warmup: 1s, seeds: 1}\n"
			"expect: [safe, elections: {max: 1}, latency: {p50: 150ms, region: c}]\n");
	EQUAL(run("--seeds 1..8"), 0);
	EQUAL(run("--seeds 1..8 --set cluster.options.pre_vote=true"), 0);
	EQUAL(run("--seeds 1..8 --set cluster.protocol=multipaxos"), 0);
	EQUAL(run("--seeds 1..8 --set cluster.leader=null"), 1);
	EQUAL(run("--set cluster.leader=n1"), 1);
	CONTAINS(shell_out(), "in c: latency_p50 is 201ms");
	shell_end();
}

/* The node with the highest number wins its first election. */
#define UNSTAGGERED_ZAB "--set cluster.protocol=zab --set cluster.options.staggered=false"

static void a_missed_preference_is_reported(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv, leader: n1}\n"
			"workload: {clients: 1}\nrun: {duration: 1s, seeds: 1}\n");
	EQUAL(run("--set cluster.protocol=zab"), 0);
	EQUAL(run(UNSTAGGERED_ZAB), 3);
	CONTAINS(shell_out(), "cluster.leader is n1, but n3 won");
	CONTAINS(shell_text("out/latest/verdict.json"), "leader-not-elected");
	EQUAL(run(UNSTAGGERED_ZAB " --set cluster.leader=n3"), 0);
	EQUAL(run("--set 'network.links=[{from: n1, to: n2, latency: 200ms}, "
		  "{from: n1, to: n3, latency: 200ms}]'"),
	      3);
	EQUAL(shell("$ORDEAL sweep s.yaml --set cluster.protocol=zab --no-plots --jobs 1 "
		    "--vary cluster.options.staggered=true,false"),
	      3);
	/* Faults may change the first election, and they cause later ones. */
	EQUAL(run("--set 'faults=[{at: 10ms, crash: n1, for: 800ms}]'"), 0);
	EQUAL(run("--set 'faults=[{at: 300ms, crash: leader, for: 600ms}]'"), 0);
	EQUAL(run("--set cluster.protocol=abd --set cluster.app=register"), 0);
	CONTAINS(shell_err(), "leader: this key may have no effect");
	shell_end();
}

static void ineffective_placements_are_reported(void)
{
	begin_with(leaderless);
	EQUAL(run("--set workload.server=nearest --set workload.clients=5"), 0);
	CONTAINS(shell_err(), "2 of 5 clients, starting with c4");
	shell_file("s.yaml",
		   HEAD "cluster: {nodes: 3}\nworkload: {server: n2}\nrun: {duration: 1s}\n"
			"maelstrom: {command: /bin/cat, workload: echo}\n");
	EQUAL(shell("$ORDEAL lint s.yaml"), 2);
	CONTAINS(shell_err(), "Maelstrom's clients are assigned");
	shell_end();
}

static void invalid_placements_are_refused(void)
{
	static const char *const cases[][2] = {
		{"workload.server=n4", "\"n4\"; accepted: any, nearest, or n1 to n3"},
		{"workload.server=[n1]", "server: found a list"},
		{"workload.server={n1: [c4]}", "\"c4\" names no client"},
		{"workload.server={n1: [a], n2: [c2]}", "\"c2\" names a client again"},
		{"workload={server: n1, clients: 3, random_server: true}", "contradicts"},
		{"cluster.leader=d", "\"d\" names no voter of this group"},
		{"expect=[latency: {p50: 1s, region: d}]", "accepted: a, b, c"},
		{"expect=[availability: {min: 1%, operation: read}]", "accepted: write"},
		{"network.rtt=aws", "aws-2020 or gcp-2019"},
		{"network.rtt=gcp-2019", "gcp-2019 has no region \"a\""},
		{"network={rtt: aws-2020}", "no effect without network.regions"},
	};
	char arguments[200];

	begin_with(leaderless);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(arguments, sizeof(arguments), "--set '%s' 2>error", cases[i][0]);
		EQUAL(run(arguments), 2);
		EQUAL(shell("tr -s '\\n ' ' ' <error"), 0);
		CONTAINS(shell_out(), cases[i][1]);
	}
	shell_end();
}

/* ---- Measured samples ------------------------------------------------------------------------ */

static const char measured[] = HEAD
	"cluster: {protocol: single, nodes: 1, app: register}\n"
	"network: {default: {latency: samples(data/l.csv)}}\n"
	"disk: {sync: 0s}\nworkload: {think: 0s}\nrun: {duration: 9s}\n";

static void samples_give_a_self_contained_scenario(void)
{
	begin_with(measured);
	/* 80% of the samples are near 1 ms and 20% near 50 ms, so 64% of the round trips are fast.
	 */
	EQUAL(shell("mkdir data && awk 'BEGIN { print \"n,delay_us\"; for (i = 0; i < 1000; i++) "
		    "print i \",\" (i % 5 ? 1000 : 50000) + i / 10 }' >data/l.csv"),
	      0);
	EQUAL(run(""), 0);
	CU_ASSERT(number("latency_p50_ns") > 2e6 && number("latency_p50_ns") < 2.2e6);
	CU_ASSERT(number("latency_p99_ns") > 100e6 && number("latency_p99_ns") < 100.2e6);
	CU_ASSERT(fabs(number("throughput") - 4 / 0.0217) < 15);
	EQUAL(shell("cd data && $ORDEAL sweep ../s.yaml --vary workload.clients=1 --dir ../sweep "
		    "--no-plots && cd .. && rm -r data && cp out/latest/scenario.yaml saved.yaml "
		    "&& "
		    "$ORDEAL lint sweep/scenario.yaml && "
		    "$ORDEAL run saved.yaml --no-plots --out again && "
		    "cmp out/latest/history.jsonl again/latest/history.jsonl"),
	      0);
	shell_end();
}

/* The steps between eight modes would use up all the points that the area selects. */
static void samples_keep_their_tail(void)
{
	begin_with(measured);
	EQUAL(shell("mkdir data && awk 'BEGIN { print \"delay_ms\"; for (i = 0; i <= 10000; i++) "
		    "print (i > 9990 ? 100 + i - 9990 : 10 + 10 * int(i / 1250)) }' >data/l.csv"),
	      0);
	EQUAL(run("--set run.duration=100ms"), 0);
	CONTAINS(shell_text("out/latest/scenario.yaml"),
		 "p99=80ms, p99.9=80ms, p99.99=109ms, p100=110ms)");
	shell_end();
}

static void sample_files_are_validated(void)
{
	static const char *const cases[][2] = {
		{"", "has no samples"},
		{"rtt_ms\n", "has no samples"},
		{"rtt\n1\n", "l.csv:2: \"1\" in column \"rtt\" has no known unit"},
		{"1ms\n-2ms\n", "l.csv:2: \"-2ms\" in column 1 is out of range"},
		{"rtt_ms\ninf\n", "l.csv:2: \"inf\" in column \"rtt_ms\" is not a duration"},
		{"rtt_s\n1e9\n", "l.csv:2: \"1e9\" in column \"rtt_s\" is out of range"},
		{"rtt_ms\n1\n2,5\n", "l.csv:3: the row has 2 fields"},
		{"a_ms,b_ms\n1,2\n", "column=NAME; accepted: a_ms, b_ms"},
	};

	begin_with(measured);
	EQUAL(shell("mkdir data; $ORDEAL lint s.yaml"), 2);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shell_file("data/l.csv", cases[i][0]);
		EQUAL(shell("$ORDEAL lint s.yaml 2>error"), 2);
		EQUAL(shell("tr -s '\\n ' ' ' <error"), 0);
		CONTAINS(shell_out(), cases[i][1]);
	}
	shell_file("data/l.csv", "# ping\r\nhost;RTT (ms)\r\nx; 2,5\r\ny;2500 us\r\nz;\r\n");
	EQUAL(run("--set run.duration=100ms"), 0);
	EQUAL(number("latency_max_ns"), 5000000);
	shell_end();
}

/* ---- Metrics --------------------------------------------------------------------------------- */

static void latencies_are_sorted(void)
{
	nanoseconds values[300];

	for (unsigned bits = 1; bits < 64; bits++) {
		size_t count = 1 + bits * 37 % 300;
		uint64_t state = bits, sum = 0;

		for (size_t i = 0; i < count; i++) {
			state = state * UINT64_C(6364136223846793005) + 1;
			values[i] = (nanoseconds)(state >> (64 - bits));
			sum += (uint64_t)values[i];
		}
		latencies_sort(values, count);
		for (size_t i = 0; i < count; i++) {
			CU_ASSERT(!i || values[i - 1] <= values[i]);
			sum -= (uint64_t)values[i];
		}
		EQUAL(sum, 0);
	}
}

static void drawn_keys_precede_the_classes(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv}\nrun: {duration: 1s}\n"
			"draw: {cluster.nodes: [3, 5]}\n");
	EQUAL(run(""), 0);
	CONTAINS(shell_text("out/s/runs.csv"), ",cluster.nodes,operation.");
	CU_ASSERT(number("cluster.nodes") == 3 || number("cluster.nodes") == 5);
	CU_ASSERT(number("link_bytes_per_operation") > 5);
	shell_end();
}

static void operation_types_have_their_own_metrics(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv, options: {reads: lease}}\n"
			"network: {default: {latency: 1ms}}\ndisk: {sync: 5ms}\n"
			"workload: {clients: 1, mix: {get: 50%, put: 50%}}\n"
			"run: {duration: 3s, warmup: 1s}\n"
			"expect: [safe, baseline, latency: {max: 2ms, operation: get}]\n");
	EQUAL(run("--save-baseline --verbose"), 0);
	CONTAINS(shell_out(), "by operation get: p50 2ms, p99 2ms, availability 100.00%\n");
	EQUAL(number("operation.put.latency_p50_ns"), 9000000);
	CU_ASSERT(fabs(number("operation.get.throughput") + number("operation.put.throughput") -
		       number("throughput")) < 1e-5);
	CU_ASSERT_STRING_EQUAL(fixture_field("runs.csv", 1, "operation.cas.invoked"), "missing");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"by_operation\": {\n      \"get\": {");
	EQUAL(run("--set expect.3.latency.operation=put"), 1);
	CONTAINS(shell_out(), "put: latency_max");
	EQUAL(shell("sed -i 's/\\(operation.get.latency_p50_ns\": \\)2/\\11/' s.baseline.json"), 0);
	EQUAL(run(""), 1);
	CONTAINS(shell_out(), "operation.get.latency_p50 was 1ms and is 2ms");
	EQUAL(shell("sed -i '/\"operation[.]/d' s.baseline.json"), 0);
	EQUAL(run(""), 3);
	CONTAINS(shell_out(), "by region or operation");
	shell_end();
}

static void availability_is_expected_by_region(void)
{
	begin_with(leaderless);
	EQUAL(shell("echo 'faults: [{at: 0s, partition: [[n1, c2], [n2, n3, c1, c3]]}]\n"
		    "expect: [availability: {min: 100%, region: b}]' >>s.yaml"),
	      0);
	EQUAL(run("--set workload.server=nearest --set workload.timeout=1s"), 0);
	EQUAL(run("--set workload.server=nearest --set workload.timeout=1s "
		  "--set expect.1.availability.region=a"),
	      1);
	CONTAINS(shell_out(), "operations in a: ");
	CU_ASSERT(number("region.a.availability") < 0.5);
	shell_end();
}

/* Each write is attached to four messages as a record of 72 bytes. */
static void link_bytes_include_log_records(void)
{
	static const char *const protocols[] = {"", "--set cluster.protocol=multipaxos"};

	begin_with(HEAD "cluster: {protocol: raft, nodes: 5, app: register, "
			"options: {heartbeat: 100ms}}\n"
			"network: {mode: connections, default: {latency: 100us}}\n"
			"disk: {sync: 100us}\nrun: {duration: 1s}\n"
			"workload: {clients: 1, think: 0s, mix: {write: 100%}, starts: 500ms}\n");
	for (size_t i = 0; i < 2; i++) {
		EQUAL(run(protocols[i]), 0);
		EQUAL(lround(number("link_bytes_per_operation") - number("bytes_per_operation")),
		      4 * 72);
	}
	shell_end();
}

static void normal_wan_latency_is_no_outage(void)
{
	begin_with(HEAD "cluster: {protocol: raft, nodes: 3, app: kv, "
			"options: {election_timeout: 1s..1500ms}}\n"
			"network: {default: {latency: 50ms}}\nrun: {duration: 10s, warmup: 4s}\n"
			"workload: {clients: 1, arrival: constant, rate: 2/s, starts: 3s, "
			"timeout: 2s}\n");
	EQUAL(run(""), 0);
	EQUAL(number("avoidable_unavailability_ns"), 0);
	EQUAL(run("--set run.duration=100s"), 0);
	EQUAL(number("avoidable_unavailability_ns"), 0);
	shell_end();
}

/* ---- Sweeps ---------------------------------------------------------------------------------- */

static void sweeps_plot_regions_as_a_parameter(void)
{
	begin_with(leaderless);
	EQUAL(shell("$ORDEAL sweep s.yaml --vary workload.server=nearest,n2 --dir d --jobs 1 "
		    "--seeds 1..10 "
		    "--set run.duration=1s --plot 'bars latency_p50 vs region name=bars' "
		    "--plot 'region.c.latency_p50 vs server name=one and "
		    "latency_p50 vs server where region=c and cdf invoked by operation'"),
	      0);
	EQUAL(shell("awk '/^#/ && NF == 2 { block = $2 } block ~ /points-0[12]/ && $1 ~ /^-?[0-9]/ "
		    "{ printf \"%s \", $2 }' d/bars.dat d/one.dat"),
	      0);
	CONTAINS(shell_out(), "203 203 203 302 203 302 203 302 203 302 ");
	CONTAINS(shell_text("d/bars.txt"), "pooled over n = 10 seeds");
	EQUAL(shell("$ORDEAL report d --plot 'elections vs region'"), 2);
	CONTAINS(shell_err(), "elections is not measured by region");
	EQUAL(shell("$ORDEAL report d --plot 'invoked vs region by operation'"), 0);
	EQUAL(shell("$ORDEAL report d --plot 'bars invoked vs region log=y'"), 2);
	shell_end();
}

static void each_of_sixteen_regions_has_a_label(void)
{
	begin_with(HEAD "cluster: {protocol: single, nodes: 1, app: register}\n"
			"workload: {clients: 16, timeout: 2s}\nrun: {duration: 1s}\n"
			"network:\n  rtt: aws-2020\n  regions:\n");
	for (unsigned i = 0; i < 16; i++) {
		char line[100];

		snprintf(line, sizeof(line), "echo '    %s: [c%u]' >>s.yaml",
			 rtt_tables[0].regions[i], i + 1);
		EQUAL(shell(line), 0);
	}
	EQUAL(shell("$ORDEAL sweep s.yaml --vary workload.keys=1 --dir d --jobs 1 --width column "
		    "--plot 'bars latency_p50 vs region name=bars'"),
	      0);
	for (unsigned i = 0; i < 16; i++)
		CONTAINS(shell_text("d/bars.dat"), rtt_tables[0].regions[i]);
	shell_end();
}

static const char *const study_regions[] = {"us-east-1", "us-west-1", "eu-west-1", "sa-east-1",
					    "ap-northeast-1"};
enum { STUDY_REGIONS = 5 };

static double round_trip(unsigned a, unsigned b)
{
	unsigned rows[2] = {0, 0};

	for (unsigned i = 0; i < 2; i++)
		while (strcmp(rtt_tables[0].regions[rows[i]], study_regions[i ? b : a]) != 0)
			rows[i]++;
	return (double)rtt_table_get(&rtt_tables[0], rows[0], rows[1]);
}

/* The time in which a node hears from a quorum of `size` nodes, itself included. */
static double quorum_round_trip(unsigned from, unsigned size)
{
	for (unsigned to = 0; to < STUDY_REGIONS; to++) {
		unsigned within = 0;

		for (unsigned other = 0; other < STUDY_REGIONS; other++)
			within += round_trip(from, other) <= round_trip(from, to);
		if (within == size)
			return round_trip(from, to);
	}
	return NAN;
}

/* The closed form has neither jitter nor disk time. The leader is in the first region. */
static void the_study_matches_its_closed_form(void)
{
	static const char *const protocols[] = {"Raft", "Flexible Paxos", "EPaxos"};
	char column[64];

	EQUAL(round_trip(0, 0), 264000); /* The source has 0.264 ms. */
	shell_begin();
	EQUAL(shell("$ORDEAL sweep studies/latency-by-region --seeds 1 --dir d --no-plots --jobs "
		    "1"),
	      0);
	for (unsigned row = 1; row <= 3; row++) {
		CU_ASSERT_STRING_EQUAL(fixture_field("d/sweep.csv", row, "protocol"),
				       protocols[row - 1]);
		for (unsigned r = 0; r < STUDY_REGIONS; r++) {
			double expected = row == 3 ? round_trip(r, r) + quorum_round_trip(r, 3)
						   : round_trip(r, 0) +
							     quorum_round_trip(0, row == 1 ? 3 : 2);

			snprintf(column, sizeof(column), "region.%s.latency_p50_ns",
				 study_regions[r]);
			double median = strtod(fixture_field("d/sweep.csv", row, column), NULL);

			CU_ASSERT(median >= expected && median <= 1.02 * expected);
		}
	}
	shell_end();
}

static void raft_predicts_the_latency_of_etcd(void)
{
	REQUIRE("etcd-server");
	shell_begin();
	EQUAL(shell("$ORDEAL sweep papers/etcd-validation --seeds 1 --dir d --no-plots --jobs 1"),
	      0);
	for (unsigned r = 0; r < 3; r++) {
		char column[64];

		snprintf(column, sizeof(column), "region.%s.latency_p50_ns", study_regions[r]);
		double model = strtod(fixture_field("d/sweep.csv", 1, column), NULL);
		double real = strtod(fixture_field("d/sweep.csv", 2, column), NULL);

		CU_ASSERT(real > 0 && fabs(model - real) < 0.1 * real);
	}
	shell_end();
}

CU_TestInfo wide_area_tests[] = {
	{"clients use the nearest or a named server", clients_use_the_nearest_or_a_named_server},
	{"a client leaves a failed server and returns to it",
	 a_client_leaves_a_failed_server_and_returns},
	{"a client returns from a detour that times out",
	 a_client_returns_from_a_detour_that_times_out},
	{"the preferred leader wins the first election",
	 the_preferred_leader_wins_the_first_election},
	{"a run whose preferred leader loses is inconclusive", a_missed_preference_is_reported},
	{"placements that cannot work are reported", ineffective_placements_are_reported},
	{"invalid placements, selections and tables are refused", invalid_placements_are_refused},
	{"a scenario with samples is saved without its file",
	 samples_give_a_self_contained_scenario},
	{"samples keep p99.9 and p99.99", samples_keep_their_tail},
	{"latencies are sorted", latencies_are_sorted},
	{"files of samples are validated", sample_files_are_validated},
	{"operation types have their own metrics, expectations and baselines",
	 operation_types_have_their_own_metrics},
	{"availability can be expected by region", availability_is_expected_by_region},
	{"link bytes include attached log records", link_bytes_include_log_records},
	{"normal wide-area latency is no outage", normal_wan_latency_is_no_outage},
	{"sweeps plot regions as a parameter", sweeps_plot_regions_as_a_parameter},
	{"each of sixteen regions has a label", each_of_sixteen_regions_has_a_label},
	{"each region's median is within 2% of the closed form", the_study_matches_its_closed_form},
	{"the built-in Raft predicts etcd's latency within 10%", raft_predicts_the_latency_of_etcd},
	{"the drawn keys of runs.csv precede the classes", drawn_keys_precede_the_classes},
	CU_TEST_INFO_NULL,
};
