/* Speed of the simulator: events, whole runs, snapshots and the bare event queue. */
#include "tests/bench/bench.h"

#include <stdlib.h>

#include "sim/world/core/queue.h"
#include "sim/world/world.h"

static const char *const idle =
	"clients: 1, operations: 1, rate: 1/s, arrival: constant, mix: {write: 100%}";

/* Reports the best speed of several seeds, and frees the scenario. */
static void pace(struct theatre *theatre, const char *name, struct scenario *scenario)
{
	double events = 0, simulated = 0, each = 0;
	uint64_t all_events = 0, all_ok = 0, all_sent = 0;
	struct run_result result;
	char full[64];

	for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
		struct run_options options = {.seed = 1 + round,
					      .duration_max = scenario->duration};
		double start = bench_cpu_seconds();

		run_scenario(theatre, scenario, &options, &result);
		double took = bench_cpu_seconds() - start;

		bench_must_hold(name, &result);
		all_events += result.events;
		all_ok += result.operations.ok;
		all_sent += theatre_world(theatre)->counters.sent;
		each += (double)result.ended / 1e9;
		if ((double)result.events / took / 1e6 < events)
			continue;
		events = (double)result.events / took / 1e6;
		simulated = (double)result.ended / 1e9 / took;
	}
	bench_report(name, events, "M events/s");
	snprintf(full, sizeof(full), "%s.simulated", name);
	bench_report(full, simulated, "simulated s/s");
	snprintf(full, sizeof(full), "%s.per_second", name);
	bench_report(full, (double)all_events / each, "events/simulated s");
	if (all_ok > 100 * BENCH_ROUNDS) {
		snprintf(full, sizeof(full), "%s.per_write", name);
		bench_report(full, (double)all_events / (double)all_ok, "events/committed write");
		snprintf(full, sizeof(full), "%s.messages", name);
		bench_report(full, (double)all_sent / (double)all_ok, "messages/committed write");
		snprintf(full, sizeof(full), "%s.committed", name);
		bench_report(full, simulated * (double)all_ok / each, "committed writes/s");
	}
	scenario_free(scenario);
}

static void paces(struct theatre *theatre)
{
	if (bench_wanted("raft_n3_100wps"))
		pace(theatre, "raft_n3_100wps",
		     bench_raft_scenario("nodes: 3", BENCH_WRITES_100, "run: {duration: 300s}"));
	if (bench_wanted("multipaxos_n3_100wps"))
		pace(theatre, "multipaxos_n3_100wps",
		     bench_scenario("protocol: multipaxos, nodes: 3, options: {election_timeout: "
				    "1s..2s, heartbeat: 100ms}",
				    BENCH_WRITES_100, "run: {duration: 300s}"));
	if (bench_wanted("zab_n3_100wps"))
		pace(theatre, "zab_n3_100wps",
		     bench_scenario(
			     "protocol: zab, nodes: 3, options: {tick: 100ms, sync_timeout: 1s, "
			     "init_timeout: 2s}",
			     BENCH_WRITES_100, "run: {duration: 300s}"));
	if (bench_wanted("primarybackup_n3_100wps"))
		pace(theatre, "primarybackup_n3_100wps",
		     bench_scenario(
			     "[{group: views, protocol: raft, nodes: 3, app: views}, "
			     "{group: store, protocol: primarybackup, nodes: 3, asks: [views], "
			     "app: register, options: {heartbeat: 100ms, failure_timeout: 1s}}]",
			     BENCH_WRITES_100, "run: {duration: 300s}"));
	if (bench_wanted("coordination_locks_100wps"))
		pace(theatre, "coordination_locks_100wps",
		     bench_scenario("[{group: log, protocol: raft, nodes: 3, app: none}, "
				    "{group: service, protocol: coordination, on: log, "
				    "app: coordination}, "
				    "{group: storage, protocol: resource, nodes: 1, app: none}, "
				    "{group: holders, protocol: lock, nodes: 3, "
				    "asks: [service, storage], app: coordination, "
				    "options: {hold: 1ms}}]",
				    BENCH_WRITES_100, "run: {duration: 100s}"));
	if (bench_wanted("dynamo_n5_100wps"))
		pace(theatre, "dynamo_n5_100wps",
		     bench_scenario("protocol: dynamo, nodes: 5", BENCH_WRITES_100,
				    "run: {duration: 300s}"));
	if (bench_wanted("dht_3x3_100wps"))
		pace(theatre, "dht_3x3_100wps",
		     bench_scenario(BENCH_DHT("register"), BENCH_WRITES_100,
				    "run: {duration: 300s}"));
	if (bench_wanted("blockstore_3_replicas_100wps"))
		pace(theatre, "blockstore_3_replicas_100wps",
		     bench_scenario(BENCH_BLOCKSTORE("register", "k: 1, m: 2"), BENCH_WRITES_100,
				    "run: {duration: 60s}"));
	if (bench_wanted("blockstore_rs_3_2_100wps"))
		pace(theatre, "blockstore_rs_3_2_100wps",
		     bench_scenario(BENCH_BLOCKSTORE("register", "k: 3, m: 2"), BENCH_WRITES_100,
				    "run: {duration: 60s}"));
	if (bench_wanted("raft_n5_100wps"))
		pace(theatre, "raft_n5_100wps",
		     bench_raft_scenario("nodes: 5", BENCH_WRITES_100, "run: {duration: 600s}"));
	if (bench_wanted("epaxos_n5_100wps"))
		pace(theatre, "epaxos_n5_100wps",
		     bench_scenario("protocol: epaxos, nodes: 5", BENCH_WRITES_100,
				    "run: {duration: 300s}"));
	if (bench_wanted("abd_n5_100wps"))
		pace(theatre, "abd_n5_100wps",
		     bench_scenario("protocol: abd, nodes: 5", BENCH_WRITES_100,
				    "run: {duration: 300s}"));
	if (bench_wanted("twopc_bank"))
		pace(theatre, "twopc_bank",
		     bench_scenario("protocol: twopc, nodes: 4, app: bank",
				    "clients: 6, keys: 12, think: exponential(mean=20ms), "
				    "timeout: 2s, mix: {transfer: 90%, read: 10%}",
				    "run: {duration: 100s}"));
	if (bench_wanted("raft_n3_idle"))
		pace(theatre, "raft_n3_idle",
		     bench_raft_scenario("nodes: 3", idle, "run: {duration: 10000s}"));
	if (bench_wanted("raft_n49"))
		pace(theatre, "raft_n49",
		     bench_raft_scenario("nodes: 49", BENCH_WRITES_100, "run: {duration: 60s}"));
}

/* Reports whole runs per second: boot, one leader crash, ten operations and all checks. */
static void leader_kill(struct theatre *theatre)
{
	constexpr int RUNS = 5000;

	if (!bench_wanted("raft_leader_kill"))
		return;
	struct scenario *scenario = bench_raft_scenario(
		"nodes: 3",
		"clients: 2, rate: 1/s, arrival: constant, operations: 10, keys: 2, "
		"timeout: 5s, mix: {write: 50%, read: 50%}",
		"run: {duration: 10s}\n"
		"faults: [{at: 4s, crash: leader, for: 3s}]");
	double runs = 0, events = 0, ok = 0;

	for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
		double start = bench_cpu_seconds();

		for (unsigned i = 0; i < RUNS; i++) {
			struct run_options options = {.seed = round * RUNS + i + 1};
			struct run_result result;

			run_scenario(theatre, scenario, &options, &result);
			bench_must_hold("raft_leader_kill", &result);
			events += (double)result.events;
			ok += (double)result.operations.ok;
		}
		bench_keep_max(&runs, RUNS / (bench_cpu_seconds() - start));
	}
	bench_report("raft_leader_kill", runs, "runs/s");
	bench_report("raft_leader_kill.events", events / (RUNS * BENCH_ROUNDS), "events/run");
	bench_report("raft_leader_kill.ok", ok / (RUNS * BENCH_ROUNDS), "operations/run");
	scenario_free(scenario);
}

struct marks {
	uint64_t next;
	double at[11];
	unsigned count;
};

static void mark(void *context, uint64_t event, uint64_t digest)
{
	struct marks *marks = context;

	(void)digest;
	if (event < marks->next || marks->count > 10)
		return;
	marks->at[marks->count++] = bench_cpu_seconds();
	marks->next += 1000000;
}

static void flat(struct theatre *theatre)
{
	enum { TIMES = 3 };
	double ratio[TIMES + 1]; /* The first run only warms up the memory. */

	if (!bench_wanted("raft_flat"))
		return;
	struct scenario *scenario = bench_raft_scenario("nodes: 3", BENCH_WRITES_100,
							"run: {duration: 20000s, max_events: 20M}");

	for (unsigned round = 0; round <= TIMES; round++) {
		struct marks marks = {0};
		struct run_options options = {.seed = 1,
					      .duration_max = 9600 * (nanoseconds)1000000000,
					      .digests = mark,
					      .digests_context = &marks};
		struct run_result result;

		run_scenario(theatre, scenario, &options, &result);
		bench_must_hold("raft_flat", &result);
		ratio[round] = (marks.at[10] - marks.at[9]) / (marks.at[1] - marks.at[0]);
	}
	double low = ratio[1] < ratio[2] ? ratio[1] : ratio[2];
	double high = ratio[1] < ratio[2] ? ratio[2] : ratio[1];

	bench_report("raft_flat",
		     ratio[3] < low    ? low
		     : ratio[3] > high ? high
				       : ratio[3],
		     "last million / first million, median of 3");
	scenario_free(scenario);
}

static void snapshots(struct theatre *theatre)
{
	constexpr int TIMES = 2000;

	if (!bench_wanted("snapshot"))
		return;
	struct scenario *scenario = bench_raft_scenario("nodes: 5", BENCH_WRITES_100,
							"run: {duration: 100s}");
	struct run_options options = {.seed = 1, .duration_max = 10 * (nanoseconds)1000000000};
	struct run_result result;
	struct world *world = theatre_world(theatre);
	double take = 1e9, restore = 1e9, copy = 1e9;

	run_scenario(theatre, scenario, &options, &result);
	struct snapshot *snapshot = world_snapshot(world);
	size_t bytes = snapshot_bytes(snapshot);
	char *plain = malloc(bytes);
	volatile char seen = 0;

	(void)seen;

	for (unsigned round = 0; plain && round < BENCH_ROUNDS; round++) {
		double start = bench_cpu_seconds();

		for (unsigned i = 0; i < TIMES; i++)
			snapshot_free(world, world_snapshot(world));
		double taken = bench_cpu_seconds();

		for (unsigned i = 0; i < TIMES; i++)
			world_restore(world, snapshot);
		double restored = bench_cpu_seconds();

		for (unsigned i = 0; i < TIMES; i++) {
			memcpy(plain, world, bytes);
			seen = plain[i % bytes]; /* so that the copy is made */
		}
		double copied = bench_cpu_seconds();

		if (taken - start < take)
			take = taken - start;
		if (restored - taken < restore)
			restore = restored - taken;
		if (copied - restored < copy)
			copy = copied - restored;
	}
	free(plain);
	bench_report("snapshot.bytes", (double)bytes, "bytes");
	bench_report("snapshot.take", take / TIMES * 1e6, "us");
	bench_report("snapshot.restore", restore / TIMES * 1e6, "us");
	bench_report("snapshot.memcpy", copy / TIMES * 1e6, "us");
	bench_report("snapshot.take_ratio", take / copy, "times a plain memcpy");
	bench_report("snapshot.restore_ratio", restore / copy, "times a plain memcpy");
	snapshot_free(world, snapshot);
	scenario_free(scenario);
}

[[noreturn]] static void full(struct arena *arena)
{
	(void)arena;
	abort();
}

static void queue_ceiling(void)
{
	constexpr int PENDING = 20;
	constexpr int TIMES = 20000000;

	if (!bench_wanted("queue_ceiling"))
		return;
	struct arena *arena = arena_open(0, 1 << 20);
	struct queue queue;
	struct pcg32 pcg = pcg32_seeded(1, PCG32_DEFAULT_STREAM);
	uint32_t sequence = 0;
	double pairs = 0;

	arena->full = full;
	queue_init(arena, &queue);
	while (sequence < PENDING)
		queue_push(arena, &queue,
			   (struct queue_item){.time = pcg32_below(&pcg, 4000000),
					       .sequence = ++sequence});
	for (unsigned round = 0; round < BENCH_ROUNDS; round++) {
		double start = bench_cpu_seconds();

		for (unsigned i = 0; i < TIMES / BENCH_ROUNDS; i++) {
			struct queue_item item = queue_pop(arena, &queue);

			item.time += 1000000 + pcg32_below(&pcg, 4000000);
			item.sequence = ++sequence;
			queue_push(arena, &queue, item);
		}
		bench_keep_max(&pairs, TIMES / 1e6 / BENCH_ROUNDS / (bench_cpu_seconds() - start));
	}
	arena_close(arena);
	bench_report("queue_ceiling", pairs, "M push+pop/s, 20 pending");
}

void bench_simulation(struct theatre *theatre)
{
	queue_ceiling();
	paces(theatre);
	leader_kill(theatre);
	flat(theatre);
	snapshots(theatre);
}
