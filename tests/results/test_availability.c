/* The classification of operations, compared with closed forms and with runs that heal later. */
#include <math.h>
#include <stdlib.h>

#include "sim/results/metrics/metrics.h"
#include "sim/run/written.h"
#include "tests/cli/shell.h"
#include "tests/results/fixture.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

#define MS           INT64_C(1000000)
#define LENGTH(list) (sizeof(list) / sizeof((list)[0]))

enum { RAFT, PAXOS, TWOPC, PROTOCOLS };
static const char *const clusters[PROTOCOLS] = {"protocol: raft, nodes: 3, app: kv",
						"protocol: multipaxos, nodes: 3, app: kv",
						"protocol: twopc, nodes: 3, app: kv"};
static struct metrics measured;

static void measure(uint64_t seed)
{
	run_scenario(here, scenario, &(struct run_options){.seed = seed, .series = true}, &result);
	metrics_of(here, scenario, &result, &measured);
	metrics_free(&measured);
	CU_ASSERT_FALSE(result.continuation_failed);
}

/* ---- Closed forms ---------------------------------------------------------------------------- */

static constexpr int RATE = 100;
static constexpr int WARMUP_S = 1;
static constexpr int FAULT_AT_S = 2;
static constexpr int FAULT_S = 3;
/* Upper bounds on an election with the client's next retry, and on 2PC's wait before an abort. */
#define RECOVERY_S 0.7
#define ABORT_S    0.3

/* 2PC serves a transaction if both of its keys are on reachable nodes. */
static const struct fault_case {
	const char *of_consensus, *of_twopc;
	bool keeps_quorum;
	double reachable;
} fault_cases[] = {
	{"crash: leader", "crash: n1", true, 2.0 / 3},
	{"partition: [leader, rest]", "partition: [[n1], [n2, n3, clients]]", true, 2.0 / 3},
	{"crash: [n1, n2]", "crash: [n1, n2]", false, 1.0 / 3},
	{"partition: [[n1], [n2], [n3]]", "partition: [[n1], [n2], [n3, clients]]", false, 1.0 / 3},
	{"crash: all", "crash: all", false, 0},
};

static void parse_fault(unsigned protocol, const char *fault, bool lasts, double timeout,
			unsigned heal)
{
	char text[700], end[20] = "";

	if (!lasts)
		snprintf(end, sizeof(end), ", for: %ds", FAULT_S);
	snprintf(text, sizeof(text),
		 "network: {default: {latency: 1ms}}\nrun: {duration: %us, warmup: %ds}\n"
		 "workload: {rate: %d/s, arrival: constant, keys: 9999, timeout: %gs,\n"
		 "  patience: 10ms, mix: {get: 100%%}%s}\nfaults: [{at: %ds, %s%s}]\n"
		 "expect: [availability: {min: 1%%, period: before},\n"
		 "  availability: {min: 1%%, period: during}]\n",
		 heal, WARMUP_S, RATE, timeout,
		 protocol == TWOPC ? ", parts: 2, exact_parts: true" : "", FAULT_AT_S, fault, end);
	/* Quick aborts keep the retries from filling a coordinator's table of transactions. An
	 * abort is final, whereas clients retry the refusals of the failure detector. */
	parse(protocol == TWOPC ? "protocol: twopc, nodes: 3, app: kv, "
				  "options: {timeout: 50ms, detector: false}"
				: clusters[protocol],
	      text);
}

/* An outage of D seconds fails the arrivals of D - W seconds, if an operation can wait for W. A
 * permanent one fails all arrivals. Both apply only to the affected fraction of the operations. */
static void check_closed_form(unsigned protocol, const struct fault_case *of, bool lasts,
			      double timeout, uint64_t seed)
{
	const unsigned heal = FAULT_AT_S + FAULT_S + (lasts ? 0 : 3);
	const char *fault = protocol == TWOPC ? of->of_twopc : of->of_consensus;
	const bool survives = protocol != TWOPC && of->keeps_quorum;
	const double affected = protocol == TWOPC ? 1 - of->reachable * of->reachable : 1;
	const double noise = 3.5 * sqrt(affected * (1 - affected) * FAULT_S / RATE) + 1.5 / RATE;
	double least = FAULT_S, most = FAULT_S;

	if (survives) {
		least = 0;
		most = fdim(RECOVERY_S, timeout);
	} else if (!lasts && affected < 1) {
		least = FAULT_S - ABORT_S;
	} else if (!lasts) {
		least = fdim(FAULT_S, timeout);
		most = fdim(FAULT_S + RECOVERY_S, timeout);
	}
	parse_fault(protocol, fault, lasts, timeout, heal);
	measure(seed);
	const double lost = (1 - measured.availability) * (heal - WARMUP_S);
	const bool agrees = lost >= affected * least - noise && lost <= affected * most + noise;

	if (!agrees)
		printf("\n%s, %s%s, timeout %g s: lost %.2f s, not %.2f to %.2f",
		       clusters[protocol], fault, lasts ? " for good" : "", timeout, lost,
		       affected * least, affected * most);
	CU_ASSERT(agrees);
	CU_ASSERT(measured.selected[0].availability >= 1);
	EQUAL(measured.recovered, survives || !lasts);
	EQUAL(result.verdict, HOLDS);
}

static void availability_has_closed_forms(void)
{
	static const double timeouts[] = {0.5, 2, 6};

	open_theatres();
	for (unsigned n = 0; n < PROTOCOLS * samples_count(1, 1, 10); n++)
		for (size_t f = 0; f < LENGTH(fault_cases); f++)
			for (size_t t = 0; t / 2 < samples_count(1, 3, 3); t++)
				check_closed_form(n % PROTOCOLS, &fault_cases[f], t % 2,
						  timeouts[(t / 2 + f + n) % LENGTH(timeouts)],
						  samples_seed(n));
	close_theatres();
}

static void lost_quorum_ignores_run_length(void)
{
	open_theatres();
	for (unsigned protocol = 0; protocol < PROTOCOLS; protocol++)
		for (unsigned heal = 3; heal <= samples_count(6, 12, 48); heal *= 2) {
			parse_fault(protocol, protocol == TWOPC ? "crash: all" : "crash: [n1, n2]",
				    true, 5, heal);
			measure(heal);
			CU_ASSERT(measured.selected[1].availability <= 0);
			CU_ASSERT(measured.availability_outside >= 1);
			EQUAL(measured.outage_censored, 1);
			EQUAL(measured.p99, 5000 * MS);
		}
	close_theatres();
}

/* ---- Recovery -------------------------------------------------------------------------------- */

static void long_final_outage_is_no_recovery(void)
{
	static const struct {
		const char *faults;
		int64_t recovered;
	} cases[] = {
		{"{at: 2s, crash: [n1, n2]}, {at: 4800ms, crash: n3, for: 10ms}", 0},
		{"{at: 1100ms, crash: [n1, n2]}", 0},
		{"{at: 1100ms, crash: [n1, n2], for: 2s}", -1},
		{"{at: 4900ms, crash: [n1, n2]}", -1},
	};
	char text[300];

	open_theatres();
	for (size_t i = 0; i < LENGTH(cases); i++) {
		snprintf(text, sizeof(text),
			 "workload: {arrival: poisson, rate: 50/s}\n"
			 "run: {duration: 5s, warmup: 1s}\nfaults: [%s]\n",
			 cases[i].faults);
		parse(clusters[RAFT], text);
		measure(1);
		EQUAL(measured.recovered, cases[i].recovered);
	}
	close_theatres();
}

static void blocked_clients_are_no_recovery(void)
{
	open_theatres();
	parse(clusters[RAFT],
	      "workload: {clients: 4, timeout: 30s}\nrun: {duration: 4s, warmup: 1s}\n"
	      "faults: [{at: 2s, partition: [[c1, c2], [n1, n2, n3, c3, c4]]}]\n");
	measure(1);
	/* Half of the clients wait for two of the three seconds. */
	CU_ASSERT_DOUBLE_EQUAL(measured.availability, 2.0 / 3, 0.03);
	EQUAL(measured.recovered, 0);
	close_theatres();
}

static void late_collapse_is_no_recovery(void)
{
	open_theatres();
	parse(clusters[RAFT],
	      "workload: {arrival: poisson, rate: [{at: 0s, rate: 50/s}, {at: 5s, rate: 500/s}]}\n"
	      "run: {duration: 6s, warmup: 1s}\n"
	      "faults: [{at: 2s, bandwidth: all -> all, to: 10KB/s}]\n");
	measure(1);
	EQUAL(measured.recovered, 0);
	close_theatres();
}

/* A few of these runs end in real congestion, in which operations time out for seconds. */
static void lock_waits_are_no_collapse(void)
{
	unsigned congested = 0;

	open_theatres();
	parse(clusters[TWOPC],
	      "workload: {arrival: poisson, rate: 100/s}\nnetwork: {default: {loss: 1%}}\n"
	      "run: {duration: 10s, warmup: 1s}\nfaults: [{at: 3s, pause: n1, for: 1ms}]\n");
	for (uint64_t seed = 1; seed <= samples_count(10, 30, 30); seed++) {
		measure(seed);
		if (measured.availability < 0.95)
			congested++;
		else
			EQUAL(measured.recovered, 1);
	}
	CU_ASSERT(congested <= 5);
	close_theatres();
}

/* ---- The continuation ------------------------------------------------------------------------ */

static const struct heal_case {
	const char *link, *run, *faults;
} heal_cases[] = {
	{"loss: 20%", "", ""},
	{"", "heal_mode: core", ""},
	{"", "delay_after_heal: 1ms", ""},
	{"", "", "{at: 1s, crash: n1}"},
	{"", "", "{at: 1900ms, pause: [n1, n2]}"},
	{"", "", "{at: 1900ms, crash: [n1, n2], for: 300ms}"},
};

/* All operations arrive before 2 s, and time out before 4 s. */
static void parse_heal(unsigned protocol, const struct heal_case *of, unsigned heal)
{
	char text[500];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 20ms, %s}}\nrun: {duration: %us, %s}\nfaults: [%s]\n"
		 "workload: {rate: 50/s, arrival: constant, operations: 99, keys: 99, timeout: "
		 "2s}\n",
		 of->link, heal, of->run, of->faults);
	parse(clusters[protocol], text);
}

static void metrics_equal_those_of_later_heal(void)
{
	open_theatres();
	for (size_t i = 0; i < LENGTH(heal_cases); i++) {
		size_t corrected = 0;

		for (unsigned n = 0; n < PROTOCOLS * samples_count(2, 6, 100); n++) {
			parse_heal(n % PROTOCOLS, &heal_cases[i], 4);
			measure(samples_seed(n));
			const struct metrics later = measured;

			parse_heal(n % PROTOCOLS, &heal_cases[i], 2);
			run_seed(samples_seed(n));
			const struct run_result plain = result;

			measure(samples_seed(n));
			corrected += measured.heal_corrected;
			EQUAL(later.heal_corrected, 0);
			EQUAL(result.fingerprint, plain.fingerprint);
			EQUAL(result.verdict, plain.verdict);
			CU_ASSERT_DOUBLE_EQUAL(measured.availability, later.availability, 0);
			CU_ASSERT_DOUBLE_EQUAL(measured.refusals, later.refusals, 0);
			EQUAL(measured.mean, later.mean);
			EQUAL(measured.path_network, later.path_network);
		}
		CU_ASSERT(corrected > 0);
	}
	close_theatres();
}

/* The quorum is down from 1 s. All operations arrive before 2 s. */
static void parse_outage(const char *run, const char *fault_end)
{
	char text[300];

	snprintf(text, sizeof(text),
		 "run: {%s}\nfaults: [{at: 1s, crash: [n1, n2]%s}]\n"
		 "workload: {rate: 50/s, arrival: constant, operations: 99, timeout: 5s}\n",
		 run, fault_end);
	parse(clusters[RAFT], text);
}

static void stated_heal_ends_faults(void)
{
	static const char *const runs[] = {"duration: 2s", "duration: 2s, heal: 2s",
					   "duration: 4s, heal: 2s",
					   "duration: 4s, heal: 2s, heal_mode: core"};

	open_theatres();
	for (unsigned n = 0; n < LENGTH(runs) * samples_count(2, 4, 20); n++) {
		const char *run = runs[n % LENGTH(runs)];

		parse_outage("duration: 8s", strstr(run, "heal") ? ", for: 1s" : "");
		measure(samples_seed(n));
		const struct metrics expected = measured;

		parse_outage(run, "");
		measure(samples_seed(n));
		CU_ASSERT_DOUBLE_EQUAL(measured.availability, expected.availability, 0);
		const nanoseconds mean = measured.mean;
		char *text = scenario_written(theatre_world(here), scenario, samples_seed(n));

		scenario_free(scenario);
		scenario = scenario_parse("written", text, strlen(text), &(struct complaints){0});
		free(text);
		measure(samples_seed(n));
		EQUAL(measured.mean, mean);
	}
	close_theatres();
}

static void partial_stated_heal_fails_no_operation(void)
{
	open_theatres();
	parse(clusters[RAFT],
	      "network: {default: {latency: 10ms}}\n"
	      "run: {duration: 3s, warmup: 1900ms, heal: 2s, heal_mode: core}\n"
	      "workload: {rate: 100/s, arrival: constant, timeout: 150ms, patience: 0s}\n");
	for (unsigned n = 0; n < samples_count(12, 20, 40); n++) {
		measure(samples_seed(n));
		CU_ASSERT_DOUBLE_EQUAL(measured.availability, 1, 0);
	}
	close_theatres();
}

static void request_fails_without_heal(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) > 3000 * MS && env_workload_active(env))
		request_asserts(env, state, request);
	else
		original->request(env, state, request);
}

static void crash_in_continuation_is_violation(void)
{
	open_theatres();
	parse_fault(RAFT, "crash: [n1, n2]", true, 5, 3);
	replace();
	changed.request = request_fails_without_heal;
	measure(1);
	EQUAL(result.check.verdict[JUDGE_PROTOCOL_CRASHED], VIOLATED);
	CU_ASSERT_DOUBLE_EQUAL(measured.availability, 0.5, 0.01);
	close_theatres();
}

static void delayed_operations_belong_to_fault(void)
{
	open_theatres();
	parse(single, "network: {default: {latency: 50ms}}\nrun: {duration: 4s, warmup: 1s}\n"
		      "workload: {rate: 100/s, arrival: constant, timeout: 5s, patience: 0s}\n"
		      "disk: {sync: 1ms}\nfaults: [{at: 2005ms, pause: n1, for: 1s}]\n"
		      "expect: [latency: {max: 1s, period: before},\n"
		      "  latency: {max: 1s, period: during}]\n");
	measure(1);
	CU_ASSERT_DOUBLE_EQUAL(measured.selected[0].latency[3], 101e6, 1e6);
	/* The fault's second, and the round trip before it. */
	EQUAL(measured.selected[1].invoked, 110);
	close_theatres();
}

/* ---- Reports --------------------------------------------------------------------------------- */

/* A stated heal rescues operations, so it is another experiment. Release 1.9.0 hashed and measured
 * it like an omitted one. The scenario states that release's defaults, so that they exclude no
 * metric. The last baseline has that release's hash. */
static void a_baseline_knows_a_stated_heal(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\ncluster: {protocol: raft, nodes: 3, app: kv,\n"
		   "  options: {check_quorum_period: 4x}}\n"
		   "workload: {rate: 50/s, arrival: constant, timeout: 5s, keys: 5, mix: {put: "
		   "100%},\n"
		   "  read_after_write: 0%, shared_routing: false, starts: 0s, connect: false,\n"
		   "  shuffle: false, patience: \"uniform(250ms, 500ms)\"}\nplots: []\n"
		   "run: {duration: 3s, warmup: 1s, seeds: 1..3, fit: none}\n"
		   "faults: [{at: 2s, crash: [n1, n2]}]\nexpect: [baseline: {within: 1%}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --save-baseline"), 0);
	EQUAL(shell("sed -i 's/duration: 3s/&, heal: 3s/' s.yaml && $ORDEAL run s.yaml"), 2);
	EQUAL(shell("sed -i '/release/s/[0-9][0-9.]*/1.9.0/; /environment/s/: .*/: \"\"/; "
		    "/world/s/: .*/: \"1fe396832f681d9c\",/' s.baseline.json && $ORDEAL run "
		    "s.yaml"),
	      3);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "old default"));
	shell_end();
}

static void external_nodes_are_not_rescued(void)
{
	shell_begin();
	shell_file("down.yaml",
		   "scenario: 1\nname: down\ncluster: {exec: python3 node.py, nodes: 3, app: kv}\n"
		   "workload: {rate: 20/s, arrival: constant, timeout: 5s}\n"
		   "run: {duration: 2990ms, warmup: 1s, seeds: 1}\n"
		   "faults: [{at: 1990ms, crash: all}]\nplots: []\n");
	EQUAL(shell("$ORDEAL init node --language python && cp -r node/* . && "
		    "$ORDEAL run down.yaml --exec 'python3 node.py'"),
	      0);
	CONTAINS(shell_out(), "50% within 5s");
	CONTAINS(shell_out(), "outage over 1s");
	CONTAINS(shell_out(), "no recovery ");
	EQUAL(shell("$ORDEAL report out/latest --plots cdf && cat out/latest/cdf.txt"), 0);
	CONTAINS(shell_out(), "all: 20 of 40 operations succeeded");
	shell_end();
}

/* Returns the value of the nth point of a plot. */
static double plotted(const char *name, unsigned nth)
{
	char line[200];

	snprintf(line, sizeof(line), "awk '/^[-0-9]/ && n++ == %u {print $2}' out/*sweep*/%s.dat",
		 nth, name);
	EQUAL(shell(line), 0);
	return strtod(shell_out(), NULL);
}

static void refusals_are_no_long_waits(void)
{
	static const char cluster[] = "protocol: twopc, nodes: 3, app: kv, "
				      "options: {restarts: 0, deadlocks: wound-wait}";
	static const char load[] = "workload: {clients: 8, keys: 12, parts: 3, timeout: 10s}\n"
				   "run: {duration: 3s, seeds: 1}\n";

	open_theatres();
	parse(cluster, load);
	measure(1);
	shell_begin();
	char *text = scenario_emit(scenario);

	shell_file("a.yaml", text);
	free(text);
	close_theatres();
	CU_ASSERT_DOUBLE_EQUAL(measured.refusals, 1 - measured.availability, 1e-9);
	CU_ASSERT(measured.p99 > 0 && measured.p99 < 1000 * MS);
	const double p99 = (double)measured.p99 / 1e6;

	EQUAL(shell("$ORDEAL run a.yaml --verbose --set 'plots=[cdf]' && cat out/latest/cdf.txt"),
	      0);
	CONTAINS(shell_out(), "% refused");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "over 10"));
	EQUAL(shell("$ORDEAL sweep a.yaml --vary cluster.nodes=3,4"), 0);
	CU_ASSERT_DOUBLE_EQUAL(plotted("latency_p99", 0), p99, 0.01 * p99);
	EQUAL(shell("rm -r out && $ORDEAL sweep a.yaml --vary cluster.nodes=3 "
		    "--plot 'bars invoked vs outcome name=n' --plot 'bars latency_p99 vs nodes "
		    "name=l' "
		    "--plot 'bars p99 vs period periods=0s..3s name=u' "
		    "--plot 'p99 vs time and bars p99 vs operation' && cat out/*sweep*/l.txt"),
	      0);
	CONTAINS(shell_out(), "refused or aborted");
	CU_ASSERT_DOUBLE_EQUAL(plotted("u", 0), p99, 0.011 * p99);
	CU_ASSERT_DOUBLE_EQUAL(plotted("n", 1) / plotted("n", 0),
			       measured.refusals / measured.availability, 1e-9);
	EQUAL(plotted("n", 2), 0);
	EQUAL(shell("$ORDEAL report out/*sweep* --plot 'bars availability vs outcome'"), 2);
	shell_end();
}

static void summary_explains_hidden_outages(void)
{
	shell_begin();
	shell_file("a.yaml", "scenario: 1\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "workload: {clients: 4, timeout: 10s}\n"
			     "run: {duration: 4s, warmup: 1s, seeds: 1}\n"
			     "faults: [{at: 2s, crash: [n1, n2]}]\nplots: []\n"
			     "expect: [recovers: {within: 3s, after: fault}]\n");
	EQUAL(shell("$ORDEAL run a.yaml"), 0);
	CONTAINS(shell_out(), "only the heal ends fault 1");
	/* The clients of the closed loop have no service for two of the three seconds. */
	CU_ASSERT_DOUBLE_EQUAL(strtod(fixture_field("out/a/runs.csv", 1, "availability"), NULL),
			       1.0 / 3, 0.01);
	EQUAL(shell("$ORDEAL run a.yaml --rate 100 --set faults.1.for=1s"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "only the heal"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "an outage covers"));
	EQUAL(shell("$ORDEAL run a.yaml --set 'faults=[{at: 2s, pause: all, for: 50ms}]'"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "an outage covers"));
	EQUAL(shell("$ORDEAL run 2pc --crash coordinator --seeds 1..2 --no-plots | "
		    "grep 'in doubt .*median'"),
	      0);
	shell_end();
}

static void captions_explain_refusals(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft 2pc --nodes 5 --partition n1+n2/n3+n4/n5 --seeds 1 "
		    "--dir c && cat c/availability.txt c/latency.txt"),
	      0);
	CONTAINS(shell_out(), "can be longer than its bar");
	CONTAINS(shell_out(), "up to one timeout before an outage ends");
	CONTAINS(shell_out(), "succeed late instead of being refused");
	CONTAINS(shell_out(), "Latencies omit refused operations.");
	EQUAL(shell("grep -E '2pc: .*; [5-9][0-9][.%].* worst window' c/latency.txt"), 0);
	EQUAL(shell("grep 'outcome = ' c/latency.*"), 1);
	shell_end();
}

CU_TestInfo availability_tests[] = {
	{"Raft, Multi-Paxos and 2PC agree with closed forms", availability_has_closed_forms},
	{"a lost quorum is unavailable in a run of any length", lost_quorum_ignores_run_length},
	{"the metrics equal those of a run that heals later", metrics_equal_those_of_later_heal},
	{"a stated heal ends the faults, also in a written scenario", stated_heal_ends_faults},
	{"a baseline is not compared after a heal is stated", a_baseline_knows_a_stated_heal},
	{"a partial stated heal fails no operation", partial_stated_heal_fails_no_operation},
	{"a crash in the continuation is a violation", crash_in_continuation_is_violation},
	{"an operation that a fault delays belongs to it", delayed_operations_belong_to_fault},
	{"the heal does not rescue external nodes", external_nodes_are_not_rescued},
	{"a refusal is not shown as a long wait", refusals_are_no_long_waits},
	{"a long final outage is no recovery", long_final_outage_is_no_recovery},
	{"clients that stay blocked are no recovery", blocked_clients_are_no_recovery},
	{"a late collapse is no recovery", late_collapse_is_no_recovery},
	{"correlated lock waits are no collapse", lock_waits_are_no_collapse},
	{"the summary explains hidden outages", summary_explains_hidden_outages},
	{"captions explain refusals and outage bars", captions_explain_refusals},
	CU_TEST_INFO_NULL,
};
