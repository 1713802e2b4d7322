/* Compares runs with the limits and latencies that their costs imply. */
#include "sim/base/compare.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define US INT64_C(1000)
#define MS INT64_C(1000000)

/* Returns the time at which the nth operation of the last run succeeded, from 1, or -1. */
static nanoseconds success_time(int64_t nth)
{
	struct world *world = theatre_world(here);

	for (size_t i = 0; i < history_count(world); i++)
		if (history_at(world, i)->type == HISTORY_OK && !history_at(world, i)->final &&
		    !--nth)
			return history_at(world, i)->time;
	return -1;
}

enum { LINK, NIC, DISK, WRITE, RECEIVE, SERVICE, SEND_BYTES, SEND, COSTS };

/* `us` has the time of each cost for one value or message. The leader receives a value, sends it to
 * the rest of a majority, and responds. Each follower has a link and a disk of its own. */
static nanoseconds least_time_per_write(const int us[COSTS], int nodes)
{
	int copies = nodes / 2;
	int64_t cpu = us[SERVICE] + us[RECEIVE] + copies * us[SEND_BYTES] + us[SEND];
	int64_t network = copies ? greater(us[LINK], (int64_t)copies * us[NIC]) : us[NIC];

	return greater(greater(cpu, network), us[DISK] + us[WRITE]) * US;
}

static void run_saturated(struct pcg32 *pcg, const int us[COSTS], int nodes)
{
	int kb = 2 + (int)(pcg32_next(pcg) % 8), rate = kb * 1000000;
	uint32_t bits = pcg32_next(pcg);
	char cluster[200], text[900];

	snprintf(cluster, sizeof(cluster),
		 "protocol: %s, nodes: %d, app: kv, options: {batch: 16, snapshot: 0}",
		 bits & 1 ? "raft" : "multipaxos", nodes);
	snprintf(text, sizeof(text),
		 "network: {mode: %s, default: {latency: 50us, bandwidth: %dKB/s, buffer: 1GB}}\n"
		 "disk: {sync: 50us, write: %dus, bandwidth: %dKB/s}\n"
		 "process: {service: %dus, bandwidth: %dKB/s, send: %dus,\n"
		 "  send_bandwidth: %dKB/s, nic_bandwidth: %dKB/s}\n"
		 "workload: {clients: 20, %s, keys: 10000, mix: {put: 100%%}, value_size: %dKB,\n"
		 "  starts: 1s}\nrun: {duration: 1060ms, delay_after_heal: 1ms}\n",
		 bits & 2 ? "connections" : "datagram", rate / us[LINK], us[WRITE], rate / us[DISK],
		 us[SERVICE], rate / us[RECEIVE], us[SEND], rate / us[SEND_BYTES], rate / us[NIC],
		 bits & 4 ? "think: 0s" : "arrival: poisson, rate: 6000/s", kb);
	parse(cluster, text);
	run_seed(bits);
	EQUAL(result.verdict, HOLDS);
}

/* Each cost in turn is the bottleneck. Some run must come close to its limit, too. */
static void throughput_stays_within_every_limit(void)
{
	struct pcg32 pcg = {1, 1};

	open_theatres();
	for (int bottleneck = 0; bottleneck < COSTS; bottleneck++) {
		bool reached = false;

		for (int run = 0; run < (int)by_level(5, 15, 100); run++) {
			int us[COSTS], nodes = 1 + run % 5;

			for (int i = 0; i < COSTS; i++)
				us[i] = (i == bottleneck ? 250 : 1) + (int)(pcg32_next(&pcg) % 20);
			run_saturated(&pcg, us, nodes);
			nanoseconds least = least_time_per_write(us, nodes), time;

			for (int64_t n = 1; (time = success_time(n)) >= 0 && time < 1060 * MS;
			     n++) {
				CU_ASSERT(time - 1000 * MS >= n * least);
				reached |= least >= 250 * US &&
					   time - 1000 * MS < n * least * 5 / 4;
			}
		}
		CU_ASSERT(reached);
	}
	close_theatres();
}

#define NIC_1MB   "process: {nic_bandwidth: 1MB/s}\n"
#define SLOW_SEND "process: {send: 10ms}\n"

/* Two clients write at 100ms. A request has 1,064 bytes and a response 24; a link takes 1ms. */
static void two_writes_share_the_cpu_and_the_interface(void)
{
	static const struct {
		const char *settings;
		int64_t first_us, second_us;
	} cases[] = {
		{NIC_1MB, 1064 + 24, 2 * 1064 + 24},
		{"process: {send_bandwidth: 1MB/s}\n", 24, 48},
		{SLOW_SEND, 10000, 20000},
		{"process: {messages: {request: {service: 3ms}}}\n", 3000, 6000},
		{"process: {messages: {answer: {send_bandwidth: 1MB/s}}}\n", 24, 48},
		{"process: {send: 1ms, messages: {nodes: {send: 5ms}}}\n", 1000, 2000},
		{"process: {send: 1ms, messages: {clients: {send: 0s}}}\n", 0, 0},
		{"process: {messages: {answer: {send: 2ms}, clients: {send: 5ms}}}\n", 2000, 4000},
		{"process: {messages: {request: {service: 1ms}, clients: {bandwidth: 1MB/s}}}\n",
		 2064, 4128},
		{"process: {messages: {answer: {send: 2ms, send_bandwidth: 1MB/s}}}\n"
		 "per_node: {n1: {process: {send: 5ms}, disk: {bandwidth: none}}}\n",
		 5024, 10048},
		{"process: {messages: {request: {service: 3ms}}}\n"
		 "faults: [{at: 50ms, slow_cpu: n1, times: 2x, for: 99ms}]\n",
		 6000, 12000},
		{SLOW_SEND "faults: [{at: 50ms, slow_cpu: n1, times: 100x, for: 61ms}]\n", 29900,
		 29900},
		{NIC_1MB "per_node: {n1: {process: {send: 10ms}}}\n", 11088, 21088},
		{SLOW_SEND "faults: [{at: 50ms, slow_cpu: n1, times: 2x, for: 99ms}]\n", 20000,
		 40000},
		{SLOW_SEND "faults: [{at: 105ms, bandwidth: n1 -> c2, to: 1B/s, for: 1ms}]\n",
		 10000, 20000},
		{SLOW_SEND "faults: [{at: 50ms, bandwidth: n1 -> clients, to: 4KB/s, for: 52ms}]\n",
		 10000, 20000},
	};
	char text[700];

	open_theatres();
	for (size_t i = 0; i < 2 * sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "%snetwork: {mode: %s, default: {latency: 1ms}}\ndisk: {sync: 0s}\n"
			 "run: {duration: 1s}\nworkload:\n  value_size: 1000B\n  script:\n"
			 "  - {at: 100ms, client: c1, asks: n1, to: write k0}\n"
			 "  - {at: 100ms, client: c2, asks: n1, to: write k0}\n",
			 cases[i / 2].settings,
			 i % 2 ? "connections, retransmit: 1ms" : "datagram");
		parse("protocol: single, nodes: 1, app: register", text);
		run_seed(1);
		EQUAL(success_time(1), 102 * MS + cases[i / 2].first_us * US);
		EQUAL(success_time(2), 102 * MS + cases[i / 2].second_us * US);
	}
	close_theatres();
}

/* The write's own cost replaces that of `request`, and its other costs are inherited. */
static void only_writes_pay_for_a_write_request(void)
{
	open_theatres();
	parse("protocol: single, nodes: 1, app: register",
	      "network: {default: {latency: 1ms}}\ndisk: {sync: 0s}\nrun: {duration: 1s}\n"
	      "process: {messages: {write_request: {service: 7ms},\n"
	      "  request: {service: 3ms, bandwidth: 1MB/s}}}\nworkload:\n  script:\n"
	      "  - {at: 100ms, client: c1, asks: n1, to: write k0}\n"
	      "  - {at: 200ms, client: c1, asks: n1, to: read k0}\n");
	run_seed(1);
	EQUAL(success_time(1), 109 * MS + 72 * US);
	EQUAL(success_time(2), 205 * MS + 72 * US);
	close_theatres();
}

/* For each write, the leader receives a request, exchanges two messages with each follower, and
 * responds. */
static void costs_by_kind_give_the_peak_throughput(void)
{
	char cluster[200];

	open_theatres();
	for (int64_t nodes = 3; nodes <= 7; nodes += 2) {
		snprintf(cluster, sizeof(cluster),
			 "protocol: multipaxos, nodes: %d, app: kv, options: {snapshot: 0}",
			 (int)nodes);
		parse(cluster, "network: {default: {latency: 10us}}\ndisk: {sync: 0s}\n"
			       "process: {messages: {clients: {service: 100us, send: 50us},\n"
			       "  Accept: {send: 40us}, Accepted: {service: 20us}}}\n"
			       "workload: {clients: 10, think: 0s, keys: 10000, mix: {put: 100%},\n"
			       "  starts: 1s}\nrun: {duration: 1400ms}\n");
		run_seed(1);
		const double each = (double)((150 + 60 * (nodes - 1)) * US);

		CU_ASSERT_DOUBLE_EQUAL((double)(success_time(600) - success_time(100)) / 500, each,
				       each / 50);
	}
	close_theatres();
}

/* The CPU sends a response every 10ms, and the power fails after the first one. */
static void a_crash_loses_unsent_messages(void)
{
	char text[700];

	open_theatres();
	for (unsigned connections = 0; connections < 2; connections++) {
		snprintf(text, sizeof(text),
			 SLOW_SEND
			 "network: {mode: %s, default: {latency: 1ms}}\ndisk: {sync: 0s}\n"
			 "faults: [{at: 115ms, power_cut: n1}]\nrun: {duration: 1s}\n"
			 "workload: {clients: 20, think: 0s, keys: 100, starts: 100ms}\n",
			 connections ? "connections" : "datagram");
		parse("protocol: single, nodes: 1, app: kv", text);
		run_seed(1);
		EQUAL(success_time(1), 112 * MS);
		CU_ASSERT(success_time(2) < 0 || success_time(2) >= 1000 * MS);
	}
	close_theatres();
}

/* Zab relies on the order of connections. */
static void queues_survive_faults(void)
{
	open_theatres();
	parse("protocol: zab, nodes: 3, app: kv",
	      "network: {mode: connections}\nrun: {duration: 3s}\nworkload: {clients: 8, keys: "
	      "100}\n"
	      "process: {service: 300us, send: 'uniform(0s, 1ms)', nic_bandwidth: 200KB/s}\n"
	      "nemesis: [{every: 200ms, choose: {crash: 2, pause: 2, cut: 1, slow_cpu: 1, delay: "
	      "1}}]\n");
	for (uint64_t seed = 1; seed <= by_level(3, 20, 200); seed++) {
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
	}
	close_theatres();
}

static void utilization_includes_sending(void)
{
	shell_begin();
	shell_file("t.yaml",
		   "scenario: 1\nname: t\ncluster: {protocol: single, nodes: 1, app: kv}\n"
		   "process: {service: 500us, send: 1ms}\nrun: {duration: 1s, seeds: 1}\n"
		   "workload: {arrival: constant, rate: 400/s, starts: 0s}\nplots: [load]\n");
	EQUAL(shell("$ORDEAL run t.yaml --no-plots && awk -F, 'NR > 1 { sum += $4; n++ } "
		    "END { exit sum / n < 0.58 || sum / n > 0.61 }' out/latest/utilization.csv"),
	      0);
	shell_end();
}

CU_TestInfo capacity_tests[] = {
	{"throughput stays within every limit", throughput_stays_within_every_limit},
	{"two writes share the CPU and the interface", two_writes_share_the_cpu_and_the_interface},
	{"costs by kind give the peak throughput", costs_by_kind_give_the_peak_throughput},
	{"only writes pay for a write_request", only_writes_pay_for_a_write_request},
	{"a crash loses the messages that wait for the CPU", a_crash_loses_unsent_messages},
	{"queues survive faults", queues_survive_faults},
	{"utilization includes sending", utilization_includes_sending},
	CU_TEST_INFO_NULL,
};
