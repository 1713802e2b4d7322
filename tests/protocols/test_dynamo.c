/* The Dynamo store: its versions, its quorums against theory, and each of its repair mechanisms. */
#include "tests/protocols/storage_runs.h"

#include "protocols/dynamo/dynamo.h"
#include "sim/check/rules.h"
#include "sim/world/world.h"

#include <math.h>

/* ---- Objects --------------------------------------------------------------------------------- */

static void write_version(struct object *object, uint64_t actor, nanoseconds timestamp)
{
	static request_id writes;

	object_supersede(object, &(struct object_version){{0}, timestamp, ++writes, 1, "x"}, actor);
}

static void only_concurrent_versions_become_siblings(void)
{
	struct object a = {0}, b = {0};

	write_version(&a, 1, 50);
	object_merge(&b, &a, OBJECT_SIBLINGS_MAX);
	write_version(&b, 2, 10); /* It has seen the first, although its clock is behind. */
	object_merge(&a, &b, OBJECT_SIBLINGS_MAX);
	EQUAL(a.version_count, 1);
	EQUAL(a.versions[0].timestamp, 10);
	write_version(&a, 1, 20);
	write_version(&b, 2, 30);
	object_merge(&a, &b, OBJECT_SIBLINGS_MAX);
	EQUAL(a.version_count, 2);
	EQUAL(a.versions[0].timestamp, 30);
	write_version(&a, 1, 25);
	object_merge(&b, &a, OBJECT_SIBLINGS_MAX);
	EQUAL(b.version_count, 1);
	EQUAL(object_digest(&a), object_digest(&b));
}

/* There are more writers than siblings, and timestamps often tie. */
static void replicas_converge_after_any_merges(void)
{
	enum { REPLICAS = 12 };
	static struct object replicas[REPLICAS];

	for (uint64_t seed = 0; seed < 200; seed++) {
		unsigned siblings = seed % 2 ? OBJECT_SIBLINGS_MAX : 1;

		memset(replicas, 0, sizeof(replicas));
		for (uint64_t step = 0; step < 60; step++) {
			uint64_t random = mix_after(seed, step), at = random % REPLICAS;
			struct object other = replicas[(random >> 8) % REPLICAS];

			if (random >> 16 & 1)
				write_version(&other,
					      siblings > 1 ? 1 + (random >> 8) % REPLICAS : 0,
					      (nanoseconds)(random >> 20 & 7));
			if (random >> 16 & 1)
				object_merge(&replicas[(random >> 8) % REPLICAS], &other, siblings);
			else
				object_merge(&replicas[at], &other, siblings);
		}
		for (unsigned i = 0; i < 3 * REPLICAS; i++)
			object_merge(&replicas[(i + 1) % REPLICAS], &replicas[i % REPLICAS],
				     siblings);
		for (unsigned i = 1; i < REPLICAS; i++)
			EQUAL(object_digest(&replicas[i]), object_digest(&replicas[0]));
		CU_ASSERT(replicas[0].version_count > 0);
	}
}

static void a_truncated_object_decodes_as_empty(void)
{
	struct object object = {0}, decoded;
	char bytes[200];

	write_version(&object, 7, 1);
	size_t size = object_encode(&object, bytes);

	object_decode(&decoded, bytes, size);
	EQUAL(object_digest(&decoded), object_digest(&object));
	EQUAL(*(const char *)decoded.versions[0].value, 'x');
	while (size--) {
		object_decode(&decoded, bytes, size);
		EQUAL(object_digest(&decoded), 0);
	}
}

/* ---- Quorums --------------------------------------------------------------------------------- */

static double choose(unsigned n, unsigned k)
{
	return k > n ? 0 : k ? choose(n - 1, k - 1) * n / k : 1;
}

/* Each read samples its quorum independently, so the number of stale reads is binomial. */
static void stale_reads_match_the_formula(void)
{
	static const unsigned quorums[][3] = {{3, 1, 1}, {3, 2, 1}, {3, 1, 2}, {3, 2, 2},
					      {5, 2, 2}, {5, 3, 2}, {5, 3, 3}};

	open_theatres();
	for (size_t i = 0; i < sizeof(quorums) / sizeof(quorums[0]); i++) {
		unsigned n = quorums[i][0], r = quorums[i][1], w = quorums[i][2];
		double expected = choose(n - w, r) / choose(n, r);

		storage_parse(
			"cluster: {protocol: dynamo, nodes: 6, app: register, options: {n: %u,\n"
			"  r: %u, w: %u, contact: quorum, read_repair: false,\n"
			"  hinted_handoff: false, anti_entropy: 0s}}\n"
			"workload: {clients: 1, think: 1ms, keys: 2, operations: 4000,\n"
			"  mix: {read: 50%%, write: 50%%}}\n"
			"run: {duration: 100s}\n",
			n, r, w);
		storage_run(i + 1, HOLDS);
		CU_ASSERT(result.operations.ok >= 4000);
		CU_ASSERT(fabs(storage_metrics.stale_reads - expected) <=
			  3 * sqrt(expected * (1 - expected) / 2000));
		EQUAL(storage_metrics.stale_age > 0, expected > 0);
		CU_ASSERT(storage_metrics.stale_age <= storage_metrics.stale_age_max);
		EQUAL(result.check.verdict[JUDGE_KEY_CONVERGENCE], NOT_EXERCISED);
	}
	close_theatres();
}

static void run_partition(const char *options)
{
	storage_parse(
		"cluster: {protocol: dynamo, nodes: 5, app: register, options: {%s}}\n"
		"workload: {clients: 4, rate: 100/s, arrival: poisson, keys: 20, timeout: 300ms,\n"
		"  mix: {read: 50%%, write: 50%%}}\n"
		"run: {duration: 9s, heal: 8s}\n"
		"faults: [{at: 100ms, partition: [[n1, n2, c1, c2], [n3, n4, n5, c3, c4]]}]\n",
		options);
	storage_run(1, HOLDS);
	EQUAL(result.check.verdict[JUDGE_KEY_CONVERGENCE], HOLDS);
	EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], HOLDS);
	EQUAL(result.check.verdict[JUDGE_WRITTEN_VALUES], HOLDS);
	EQUAL(storage_metrics.lost_keys, 0);
}

static void a_sloppy_quorum_trades_freshness_for_availability(void)
{
	open_theatres();
	run_partition("n: 5, r: 3, w: 3, sloppy_quorum: false");
	CU_ASSERT(storage_metrics.availability_minority == 0);
	CU_ASSERT(storage_metrics.availability_majority > 0.8);
	CU_ASSERT(storage_metrics.stale_reads == 0);
	run_partition("conflicts: version-vectors");
	CU_ASSERT(storage_metrics.availability_minority > 0.8);
	CU_ASSERT(storage_metrics.availability_majority > 0.8);
	CU_ASSERT(storage_metrics.stale_reads > 0.1);
	CU_ASSERT(storage_reached("dynamo", DYNAMO_STOOD_IN));
	CU_ASSERT(storage_reached("dynamo", DYNAMO_HINT_DELIVERED));
	close_theatres();
}

static void the_heal_leaves_out_as_many_nodes_as_it_tolerates(void)
{
	static const struct {
		const char *options;
		unsigned core;
	} cases[] = {{"r: 1, w: 1", 1},
		     {"w: 3", 3},
		     {"sloppy_quorum: false", 6},
		     {"sloppy_quorum: false, r: 3", 7}};

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		storage_parse("cluster: {protocol: dynamo, nodes: 7, app: kv, options: {%s}}\n"
			      "run: {duration: 1s, heal: 500ms, heal_mode: core}\n",
			      cases[i].options);
		storage_run(1, HOLDS);
		EQUAL(count_bits(faults_core(theatre_world(here))), cases[i].core);
	}
	close_theatres();
}

/* ---- Repair ---------------------------------------------------------------------------------- */

/* Node n3 misses the second write. Returns the value that it has in the end. */
static uint64_t value_after_repair(const char *options)
{
	struct told told;

	storage_parse("cluster: {protocol: dynamo, nodes: 3, app: register, options: {%s}}\n"
		      "workload:\n  clients: 1\n  keys: 2\n  script:\n"
		      "    - {at: 10ms, client: c1, asks: n1, to: write k1}\n"
		      "    - {at: 200ms, client: c1, asks: n1, to: write k1}\n"
		      "    - {at: 1500ms, client: c1, asks: n1, to: read k1}\n"
		      "run: {duration: 4s, heal: 3s}\n"
		      "faults: [{at: 100ms, crash: n3, for: 1s}]\n",
		      options);
	run_scenario(here, scenario, &(struct run_options){.seed = 1, .duration_max = 2900000000},
		     &result);
	CU_ASSERT(world_app_read(theatre_world(here), 2, 1, &told));
	return told.result;
}

static void each_repair_mechanism_works_alone(void)
{
	open_theatres();
	uint64_t old = value_after_repair(
		"hinted_handoff: false, read_repair: false, anti_entropy: 0s");
	uint64_t repaired = value_after_repair("read_repair: false, anti_entropy: 0s");

	CU_ASSERT(old != 0 && repaired != 0 && repaired != old);
	CU_ASSERT(storage_metric("hints") == 1);
	EQUAL(value_after_repair("hinted_handoff: false, anti_entropy: 0s"), repaired);
	CU_ASSERT(storage_metric("read_repairs") == 1);
	EQUAL(value_after_repair("hinted_handoff: false, read_repair: false"), repaired);
	close_theatres();
}

/* Node n3 is down during all writes, so each write that was sent to it must leave a hint. */
static void a_contacted_replica_that_misses_a_write_gets_a_hint(void)
{
	open_theatres();
	storage_parse("cluster: {protocol: dynamo, nodes: 3, app: kv, options: {contact: quorum,\n"
		      "  sloppy_quorum: false, anti_entropy: 0s, read_repair: false}}\n"
		      "workload: {clients: 1, think: 5ms, operations: 40, mix: {put: 100%%}}\n"
		      "run: {duration: 3s, heal: 2s}\nfaults: [{at: 1ms, crash: n3}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_metric("hints") >= 30);
	CU_ASSERT(storage_reached("dynamo", DYNAMO_HINT_DELIVERED));
	close_theatres();
}

/* The read needs only one of three replicas, and the first attempt gets no response. */
static void a_timeout_suspects_only_contacted_replicas(void)
{
	unsigned timeouts = 0;

	open_theatres();
	storage_parse(
		"cluster: {protocol: dynamo, nodes: 3, app: kv, options: {contact: quorum,\n"
		"  r: 1, anti_entropy: 0s}}\n"
		"workload: {clients: 1, script: [{at: 10ms, client: c1, asks: n1, to: get k0}]}\n"
		"run: {duration: 2s, heal: 1s}\n"
		"faults: [{at: 1ms, crash: n2}, {at: 1ms, crash: n3}]\n");
	for (uint64_t seed = 1; seed <= 10; seed++) {
		run_scenario(here, scenario,
			     &(struct run_options){.seed = seed, .duration_max = 80000000},
			     &result);
		unsigned suspected = count_bits(
			world_inspect(theatre_world(here), 0, "suspected", 0));

		CU_ASSERT(suspected <= 1);
		timeouts += suspected;
	}
	CU_ASSERT(timeouts > 0);
	close_theatres();
}

/* The first write makes n1 suspect all others. Then one of them restarts, and sends nothing. */
static void any_two_nodes_form_a_sloppy_quorum(void)
{
	open_theatres();
	for (unsigned node = 2; node <= 8; node++) {
		char faults[300] = "";

		for (unsigned i = 2; i <= 8; i++)
			snprintf(faults + strlen(faults), sizeof(faults) - strlen(faults),
				 "  - {at: 1ms, crash: n%u%s}\n", i, i == node ? ", for: 6s" : "");
		storage_parse("cluster: {protocol: dynamo, nodes: 8, app: kv,\n"
			      "  options: {anti_entropy: 0s, handoff_interval: 1h}}\n"
			      "workload:\n  clients: 2\n  timeout: 5s\n  script:\n"
			      "    - {at: 10ms, client: c1, asks: n1, to: put k0}\n"
			      "    - {at: 7s, client: c2, asks: n1, to: put k0}\n"
			      "run: {duration: 20s, heal: 19s}\nfaults:\n%s",
			      faults);
		run_scenario(here, scenario,
			     &(struct run_options){.seed = 1, .duration_max = 13000000000},
			     &result);
		EQUAL(result.operations.ok, 1);
	}
	close_theatres();
}

static void damaged_disks_are_refilled(void)
{
	static const char *const faults[] = {
		"{at: 1s, wipe: n1, for: 100ms}",
		"{at: 1s, rot: n1}, {at: 1100ms, crash: n1, for: 1ms}"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		storage_parse("cluster: {protocol: dynamo, nodes: 4, app: kv,\n"
			      "  options: {conflicts: version-vectors, read_repair: false}}\n"
			      "workload: {clients: 4, think: 1ms, keys: 500, operations: 400}\n"
			      "run: {duration: 2s}\nfaults: [%s]\n",
			      faults[i]);
		storage_run(1, HOLDS);
		CU_ASSERT(result.check.checks[JUDGE_KEY_CONVERGENCE] > 100);
		EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], HOLDS);
		EQUAL(storage_reached("dynamo", DYNAMO_RECORD_CORRUPT), i);
	}
	close_theatres();
}

/* ---- Writes that are lost by design ---------------------------------------------------------- */

static void run_with_skew(const char *conflicts)
{
	storage_parse("cluster: {protocol: dynamo, nodes: 3, app: register,\n"
		      "  options: {sloppy_quorum: false, conflicts: %s}}\n"
		      "workload: {clients: 4, rate: 200/s, arrival: poisson, keys: 40,\n"
		      "  random_server: true}\n"
		      "run: {duration: 2s}\nfaults: [{at: 1ms, clock_jump: n1, by: 10s}]\n",
		      conflicts);
	storage_run(1, HOLDS);
}

static void only_last_write_wins_loses_writes_to_clock_skew(void)
{
	open_theatres();
	run_with_skew("last-write-wins");
	CU_ASSERT(storage_metrics.lost_keys > 5);
	run_with_skew("version-vectors");
	EQUAL(storage_metrics.lost_keys, 0);
	EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], HOLDS);
	close_theatres();
}

static void a_purged_tombstone_lets_a_value_return(void)
{
	static const char *const graces[] = {"0s", "200ms", "1h"};

	open_theatres();
	for (unsigned i = 0; i < 3; i++) {
		storage_parse("cluster: {protocol: dynamo, nodes: 3, app: kv,\n"
			      "  options: {tombstone_grace: %s}}\n"
			      "workload: {clients: 2, rate: 100/s, arrival: poisson, keys: 50,\n"
			      "  timeout: 50ms, operations: 120, mix: {put: 50%%, delete: 50%%}}\n"
			      "run: {duration: 4s, heal: 3s}\nfaults: [{at: 600ms, crash: n3}]\n",
			      graces[i]);
		storage_run(1, HOLDS);
		EQUAL(storage_metrics.lost_keys > 0, i == 1);
		EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], i ? NOT_EXERCISED : HOLDS);
	}
	close_theatres();
}

/* Node n4 coordinates the writes, also of keys that it does not replicate. After the tombstones are
 * purged, it stands in for n1 in reads or in writes. */
static void a_former_coordinator_does_not_revive_a_deleted_value(void)
{
	enum { KEYS = 8 };
	static const char *const later[] = {"get", "put"};

	open_theatres();
	for (unsigned i = 0; i < 2; i++) {
		const struct {
			unsigned start_ms, node;
			const char *operation;
		} rounds[] = {{100, 4, "put"},
			      {1000, 2, "delete"},
			      {5100, 2, "get"},
			      {5500, 2, later[i]},
			      {7000, 3, "get"}};
		char script[3000] = "";

		for (unsigned step = 0; step < 5 * KEYS; step++)
			snprintf(script + strlen(script), sizeof(script) - strlen(script),
				 "    - {at: %ums, client: c1, asks: n%u, to: %s k%u}\n",
				 rounds[step / KEYS].start_ms + step % KEYS * 30,
				 rounds[step / KEYS].node, rounds[step / KEYS].operation,
				 step % KEYS);
		storage_parse(
			"cluster: {protocol: dynamo, nodes: 4, app: kv,\n"
			"  options: {conflicts: version-vectors, tombstone_grace: 2s}}\n"
			"workload:\n  clients: 1\n  keys: %d\n  script:\n%s"
			"run: {duration: 9s, heal: 8s}\nfaults: [{at: 5s, crash: n1, for: 1s}]\n",
			KEYS, script);
		storage_run(1, HOLDS);
		EQUAL(storage_metrics.lost_keys, 0);
		CU_ASSERT(storage_metrics.stale_reads == 0);
		CU_ASSERT(!storage_reached("dynamo", DYNAMO_SIBLINGS_READ));
	}
	close_theatres();
}

static void a_single_copy_is_not_promised_to_survive_its_disk(void)
{
	open_theatres();
	storage_parse("cluster: {protocol: dynamo, nodes: 3, app: register,\n"
		      "  options: {n: 1, r: 1, w: 1}}\n"
		      "workload: {clients: 2, think: 1ms, keys: 50, operations: 100}\n"
		      "run: {duration: 2s}\nfaults: [{at: 1s, wipe: n1, for: 10ms}]\n");
	storage_run(1, HOLDS);
	CU_ASSERT(storage_metrics.lost_keys > 0);
	EQUAL(result.check.verdict[JUDGE_NO_LOST_WRITE], NOT_EXERCISED);
	close_theatres();
}

static void a_router_may_spread_keys_over_several_stores(void)
{
	open_theatres();
	storage_parse("cluster:\n  - {group: a, protocol: dynamo, nodes: 3, app: kv}\n"
		      "  - {group: b, protocol: dynamo, nodes: 3, app: kv}\n"
		      "  - {group: r, protocol: router, nodes: 1, asks: [a, b], app: kv}\n"
		      "run: {duration: 1s}\n");
	storage_run(1, HOLDS);
	EQUAL(result.check.verdict[JUDGE_WRITTEN_VALUES], HOLDS);
	close_theatres();
}

static void unsupported_workloads_are_refused(void)
{
	CONTAINS(storage_error("cluster: {protocol: dynamo, nodes: 3, app: bank}\n"),
		 "does not support \"bank\"");
	CONTAINS(storage_error("cluster: {protocol: dynamo, nodes: 3, app: kv}\n"
			       "workload: {mix: {cas: 100%}}\nrun: {duration: 1s}\n"),
		 "cas");
}

/* A read of an odd key always returns "no value". */
static void misses_odd_keys(struct env *env, void *state, const struct request *request)
{
	uint8_t saved[COMMAND_MAX];
	size_t size, saved_size;

	if (request->kind != REQUEST_READ || request->keys[0] % 2 == 0) {
		original->request(env, state, request);
		return;
	}
	const void *bytes = env_key_export(env, request->keys[0], &saved_size);

	if (saved_size)
		memcpy(saved, bytes, saved_size);
	env_key_drop(env, request->keys[0]);
	bytes = env_query(env, request->command, request->size, &size);
	env_reply(env, request->id, bytes, size);
	if (saved_size)
		env_key_import(env, request->keys[0], saved, saved_size);
}

static void only_a_stand_in_excuses_a_wrong_final_read(void)
{
	static const struct inspector no_inspectors[] = {{0}};

	open_theatres();
	storage_parse("cluster: {protocol: dynamo, nodes: 5, app: register}\n"
		      "workload: {clients: 3, rate: 100/s, arrival: poisson, keys: 6}\n"
		      "run: {duration: 1s}\n");
	run_seed(1);
	EQUAL(result.check.verdict[JUDGE_CONVERGED_READS], HOLDS);
	replace();
	changed.request = misses_odd_keys;
	run_seed(1);
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.rule_id, RULE_FINAL_READ_DIFFERS);
	changed.inspectors = no_inspectors; /* A stand-in can no longer be ruled out. */
	run_seed(1);
	CU_ASSERT(result.check.verdict[JUDGE_CONVERGED_READS] != VIOLATED);
	CU_ASSERT(result.check.verdict[JUDGE_CONVERGED_READS] != HOLDS);
	close_theatres();
}

/* Nothing reads n2's record of k3 before the final reads, so anti-entropy cannot repair it. */
static void a_final_read_may_discover_a_corrupt_record(void)
{
	open_theatres();
	storage_parse("cluster: {protocol: dynamo, nodes: 2, app: register,\n"
		      "  options: {n: 2, r: 1, w: 1}}\n"
		      "network: {default: {latency: 3ms}}\n"
		      "workload: {clients: 2, keys: 4,\n"
		      "  script: [{at: 0s, client: c2, asks: n2, to: write k3}]}\n"
		      "run: {duration: 5ms}\nfaults: [{at: 5ms, rot: n2}]\n");
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	struct world *world = theatre_world(here);
	unsigned misses = 0;

	for (size_t i = 0; i < history_count(world); i++)
		misses += history_at(world, i)->bypassed_replicas;
	EQUAL(misses, 1);
	close_theatres();
}

CU_TestInfo dynamo_tests[] = {
	{"only concurrent versions become siblings", only_concurrent_versions_become_siblings},
	{"replicas converge after any sequence of merges", replicas_converge_after_any_merges},
	{"a truncated object decodes as empty", a_truncated_object_decodes_as_empty},
	{"a read is stale with probability C(N-W,R)/C(N,R)", stale_reads_match_the_formula},
	{"a sloppy quorum trades freshness for availability",
	 a_sloppy_quorum_trades_freshness_for_availability},
	{"the heal leaves out as many nodes as the protocol tolerates",
	 the_heal_leaves_out_as_many_nodes_as_it_tolerates},
	{"each repair mechanism works alone", each_repair_mechanism_works_alone},
	{"a contacted replica that misses a write gets a hint",
	 a_contacted_replica_that_misses_a_write_gets_a_hint},
	{"a timeout suspects only contacted replicas", a_timeout_suspects_only_contacted_replicas},
	{"any two nodes form a sloppy quorum", any_two_nodes_form_a_sloppy_quorum},
	{"damaged disks are refilled", damaged_disks_are_refilled},
	{"only last-write-wins loses writes to clock skew",
	 only_last_write_wins_loses_writes_to_clock_skew},
	{"a purged tombstone lets a value return", a_purged_tombstone_lets_a_value_return},
	{"a former coordinator does not revive a deleted value",
	 a_former_coordinator_does_not_revive_a_deleted_value},
	{"a single copy is not promised to survive its disk",
	 a_single_copy_is_not_promised_to_survive_its_disk},
	{"a router may spread keys over several stores",
	 a_router_may_spread_keys_over_several_stores},
	{"only a stand-in excuses a wrong final read", only_a_stand_in_excuses_a_wrong_final_read},
	{"unsupported workloads are refused", unsupported_workloads_are_refused},
	{"a final read may discover a corrupt record", a_final_read_may_discover_a_corrupt_record},
	CU_TEST_INFO_NULL,
};
