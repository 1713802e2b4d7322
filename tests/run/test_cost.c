/* Compares the cost of values with latencies that follow from the message and record sizes. */
#include "sim/world/network/cost.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/plugin/page.h"
#include "tests/run/stage.h"

#define US INT64_C(1000)
#define MS INT64_C(1000000)

struct latencies {
	nanoseconds fastest, slowest;
};

/* The latencies of the last run's successful operations of one kind, without its final reads. */
static struct latencies latencies_of(unsigned operation)
{
	struct world *world = theatre_world(here);
	struct latencies found = {INT64_MAX, 0};

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type != HISTORY_OK || record->operation != operation || record->final)
			continue;
		nanoseconds invoked = history_at(world, record->invocation)->time;
		nanoseconds latency = record->time - invoked;

		if (invoked >= scenario->warmup && invoked < scenario->heal) {
			found.fastest = latency < found.fastest ? latency : found.fastest;
			found.slowest = latency > found.slowest ? latency : found.slowest;
		}
	}
	CU_ASSERT(found.slowest > 0);
	return found;
}

/* Runs one operation of each kind on a single server. At 1MB/s, a byte takes 1us. */
static void run_script(const char *app, const char *operations[], unsigned count)
{
	char cluster[80], text[1000];
	int size = snprintf(text, sizeof(text),
			    "network: {default: {latency: 1ms, bandwidth: 1MB/s}}\n"
			    "disk: {sync: 1ms, bandwidth: 1MB/s}\nprocess: {bandwidth: 2MB/s}\n"
			    "run: {duration: 1s}\nworkload:\n  value_size: 1000B\n  script:\n");

	for (unsigned i = 0; i < count; i++)
		size += snprintf(text + size, sizeof(text) - (size_t)size,
				 "  - {at: %u00ms, client: c1, asks: n1, to: %s k0}\n", i + 1,
				 operations[i]);
	snprintf(cluster, sizeof(cluster), "protocol: single, nodes: 1, app: %s", app);
	parse(cluster, text);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
}

/* A request has 72 bytes, a log record 72 and a response 24. Each value adds 1000 - 8. */
static nanoseconds write_latency(nanoseconds values)
{
	nanoseconds bytes = 72 + values * 992;

	return bytes * US + MS + bytes * US / 2 + bytes * US + MS + 24 * US + MS;
}

static void a_single_server_pays_for_every_byte(void)
{
	open_theatres();
	run_script("register", (const char *[]){"write", "read", "cas"}, 3);
	EQUAL(latencies_of(REGISTER_WRITE).fastest, 5684 * US);
	EQUAL(write_latency(1), 5684 * US);
	EQUAL(latencies_of(REGISTER_READ).fastest, (72 + 1000 + 36 + 1016 + 1000) * US);
	EQUAL(latencies_of(REGISTER_CAS).fastest, write_latency(2));
	run_script("kv", (const char *[]){"put", "append", "get", "delete"}, 4);
	EQUAL(latencies_of(KV_APPEND).fastest, write_latency(1));
	EQUAL(latencies_of(KV_GET).fastest, (72 + 1000 + 36 + 2016 + 1000) * US);
	EQUAL(latencies_of(KV_DELETE).fastest, write_latency(0));
	close_theatres();
}

enum resource { LINKS, DISKS, CPUS, RESOURCES };

static struct latencies write_latencies(const char *cluster, enum resource limited,
					const char *value_size, unsigned keys)
{
	static const char limit[] = ", bandwidth: 10MB/s";
	char text[600];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 1ms%s}}\ndisk: {sync: 1ms%s}\n"
		 "process: {service: 0s%s}\nrun: {duration: 4s, warmup: 3s}\n"
		 "workload: {clients: 1, keys: %u, think: 37ms, starts: 2s, mix: {write: 100%%}, "
		 "value_size: %s}\n",
		 limited == LINKS ? limit : "", limited == DISKS ? limit : "",
		 limited == CPUS ? limit : "", keys, value_size);
	parse(cluster, text);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	return latencies_of(REGISTER_WRITE);
}

/* 10KB more take 1ms more each time that the value passes the resource before the response. */
static void check_critical_path(const char *cluster, const int passes[RESOURCES])
{
	open_theatres();
	for (enum resource limited = LINKS; limited < RESOURCES; limited++) {
		nanoseconds small = write_latencies(cluster, limited, "10KB", 1).fastest;
		nanoseconds large = write_latencies(cluster, limited, "20KB", 1).fastest;

		EQUAL(large - small, passes[limited] * MS);
	}
	close_theatres();
}

/* Client to leader, and leader to followers. The disks write in parallel. */
static const int through_a_leader[RESOURCES] = {2, 1, 2};

static void every_protocol_pays_for_its_critical_path(void)
{
	/* The coordinator writes its disk before it sends to the others. */
	static const int through_a_coordinator[RESOURCES] = {2, 2, 2};

	check_critical_path("protocol: raft, nodes: 3, app: register", through_a_leader);
	check_critical_path("protocol: multipaxos, nodes: 3, app: register", through_a_leader);
	check_critical_path("protocol: multipaxos, nodes: 3, app: register, options: {batch: 8}",
			    through_a_leader);
	check_critical_path("protocol: abd, nodes: 3, app: register", through_a_coordinator);
}

static void libraft_pays_for_its_critical_path(void)
{
	REQUIRE("libraft");
	check_critical_path("protocol: build/foreign/libraft.so, nodes: 3, app: register",
			    through_a_leader);
}

static void a_snapshot_writes_every_value(void)
{
	static const char cluster[] =
		"protocol: multipaxos, nodes: 1, app: register, options: {snapshot: 5}";

	open_theatres();
	/* A value takes 20ms, so the snapshot of 3 keys is still being written at the next write.
	 */
	nanoseconds small = write_latencies(cluster, DISKS, "200KB", 3).slowest;
	nanoseconds large = write_latencies(cluster, DISKS, "210KB", 3).slowest;

	EQUAL(large - small, (3 + 1) * MS);
	close_theatres();
}

/* Counts the values that are sent in a run in which n3 needs a snapshot. */
static uint64_t values_sent(unsigned keys)
{
	uint64_t bytes[2];

	for (unsigned i = 0; i < 2; i++) {
		char text[400];

		snprintf(text, sizeof(text),
			 "workload: {clients: 1, keys: %u, operations: 30, mix: {write: 100%%}, "
			 "starts: 1s, "
			 "value_size: %uB}\nnetwork: {default: {latency: 1ms}}\nrun: {duration: "
			 "3s}\n"
			 "faults: [{at: 0s, crash: n3, for: 2500ms}]\n",
			 keys, 8 + i);
		parse("protocol: multipaxos, nodes: 3, app: register, options: {snapshot: 1}",
		      text);
		run_seed(1);
		bytes[i] = result.counters.bytes;
	}
	return bytes[1] - bytes[0];
}

static void a_snapshot_transfer_sends_every_value(void)
{
	open_theatres();
	uint64_t with_one_key = values_sent(1);

	/* Each of the 30 values is in a request and two Accepts. */
	CU_ASSERT(with_one_key > (uint64_t)30 * 3);
	EQUAL(values_sent(3) - with_one_key, 2);
	close_theatres();
}

static void values_are_found_at_any_offset(void)
{
	const struct setup setup = {.value_size = 108};
	static struct world world;
	const uint64_t numbers[] = {SIZED_VALUE_FIRST, SIZED_VALUE_FIRST - 1,
				    SIZED_VALUE_FIRST + SIZED_VALUE_COUNT - 1,
				    SIZED_VALUE_FIRST + SIZED_VALUE_COUNT};

	world.setup = &setup;
	for (size_t offset = 0; offset < 8; offset++) {
		uint8_t bytes[sizeof(numbers) + 8] = {0};

		memcpy(bytes + offset, numbers, sizeof(numbers));
		EQUAL(cost_size(&world, bytes, sizeof(bytes)), sizeof(bytes) + 200);
	}
	EQUAL(cost_size(&world, NULL, 0), 0);
	world.setup = NULL;
}

static void a_value_size_without_effect_is_reported(void)
{
	static const char *const cases[][3] = {
		{"kv", "no bandwidth is limited", ""},
		{"kv", "no bandwidth is limited", ", mix: {get: 99%, put: 1%}"},
		{"kv", "reads return empty values", ", mix: {get: 100%}"},
		{"bank", "carry no values", ""}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct complaints complaints = {0};
		char text[200];

		snprintf(text, sizeof(text),
			 "scenario: 1\nname: t\ncluster: {protocol: raft, nodes: 3, app: %s}\n"
			 "run: {duration: 1s}\nworkload: {value_size: 1KB%s}\n",
			 cases[i][0], cases[i][2]);
		scenario_free(contended_parse("t", text, strlen(text), &complaints));
		EQUAL(complaints.odd_count, 1);
		CONTAINS(complaints.odd[0].text, cases[i][1]);
	}
}

static void manual_page(void)
{
	follow_page("sim/docs/cost-model.md", 2, 2, 8);
	EQUAL(shell("$ORDEAL run costs.yaml --no-plots"), 0);
	shell_file("ping.csv", "seq,rtt_ms\n1,20.4\n2,21.0\n3,\n4,20.8\n5,35.2\n");
	EQUAL(shell("$ORDEAL run wan.yaml --no-plots --out o --set expect=[safe] --set 'network."
		    "links=[{from: n1, to: n3, latency: \"samples(ping.csv, scale=50%)\"}]'"),
	      0);
	CONTAINS(shell_text("o/latest/scenario.yaml"),
		 "empirical(p0=10200us, p33.33=10400us, p66.67=10500us, p100=17600us)");
	follow_page("sim/docs/reference/scenario-keys.md", 1, 0, 0);
	shell_file("day.yaml",
		   "scenario: 1\nname: day\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
		   "workload: {arrival: poisson, rate: day.csv}\nrun: {duration: 4s, seeds: 1}\n");
	EQUAL(shell("$ORDEAL run day.yaml --quiet --no-plots"), 0);
	shell_end();
}

CU_TestInfo cost_tests[] = {
	{"a single server pays for every byte", a_single_server_pays_for_every_byte},
	{"every protocol pays for its critical path", every_protocol_pays_for_its_critical_path},
	{"libraft pays for its critical path", libraft_pays_for_its_critical_path},
	{"a snapshot writes every value", a_snapshot_writes_every_value},
	{"a snapshot transfer sends every value", a_snapshot_transfer_sends_every_value},
	{"values are found at any offset", values_are_found_at_any_offset},
	{"a value size without effect is reported", a_value_size_without_effect_is_reported},
	{"the examples in cost-model.md and scenario-keys.md work", manual_page},
	CU_TEST_INFO_NULL,
};
