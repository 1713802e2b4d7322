/* The latency breakdown, compared with perturbed runs, queueing theory and the history. */
#include <math.h>

#include "sim/world/path/internal.h"
#include "tests/cli/shell.h"
#include "tests/maelstrom/store.h"
#include "tests/protocols/storage_runs.h"
#include "tests/samples.h"

static constexpr int US = 1000;
static constexpr int MS = 1000 * US;
static constexpr int OPERATIONS_MOST = 256;

static const char *const systems[] = {
	"{protocol: raft, nodes: 3, app: kv}",
	"{protocol: multipaxos, nodes: 5, app: kv}",
	"{protocol: zab, nodes: 3, app: kv}",
	"{protocol: epaxos, nodes: 5, app: kv}",
	"{protocol: abd, nodes: 3, app: register}",
	"{protocol: single, nodes: 1, app: kv}",
	"{protocol: twopc, nodes: 3, app: bank}",
	"{protocol: paxoscommit, nodes: 3, app: bank}",
	("[{group: log, protocol: raft, nodes: 3, app: none},"
	 " {group: top, protocol: counter, on: log, app: register}]"),
};
enum { SYSTEMS = sizeof(systems) / sizeof(systems[0]) };

static struct metrics means;

/* Returns a number from `least` to `most` that depends on the case and on `which`. */
static unsigned parameter(unsigned seed, unsigned which, unsigned least, unsigned most)
{
	return least + choose_below(&(struct choices){.seed = seed},
				    choice_address(CHOICE_RANDOM, 0, 0, 0, which),
				    most - least + 1);
}

static struct world *run_with_paths(unsigned seed)
{
	run_scenario(here, scenario,
		     &(struct run_options){.seed = seed, .series = true, .unjudged = true},
		     &result);
	metrics_of(here, theatre_scenario(here), &result, &means);
	metrics_free(&means);
	return theatre_world(here);
}

static nanoseconds latency_in_history(struct world *world, request_id id)
{
	return history_latest(world, id)->time - history_invocation(world, id)->time;
}

/* ---- Oracles --------------------------------------------------------------------------------- */

static struct world *run_delayed(unsigned number, unsigned link_delay, unsigned sync_delay)
{
	const unsigned seed = samples_seed(number);
	const unsigned link = parameter(seed, 1, MS, 3 * MS) + link_delay;
	const unsigned sync = parameter(seed, 2, 100 * US, 2 * MS) + sync_delay;
	const char *system = systems[number % SYSTEMS];

	/* In the layered system, a follower responds after a heartbeat, so each node gets a client.
	 */
	storage_parse("cluster: %s\nnetwork: {default: {latency: \"uniform(%uns, %uns)\"}}\n"
		      "disk: {sync: \"uniform(%uns, %uns)\"}\nrun: {duration: 4s}\n"
		      "workload: {clients: %s, rate: 13/s, arrival: constant, keys: 9}\n",
		      system, link, link + MS, sync, sync + MS,
		      system[0] == '[' ? "3, server: nearest" : "2");
	return run_with_paths(seed);
}

static void delays_add_up_by_count(void)
{
	enum { LINK_DELAY = 1, SYNC_DELAY = 16 }; /* The sum reveals both counts. */
	static struct operation_path direct[OPERATIONS_MOST];
	size_t total = 0;

	open_theatres();
	for (unsigned number = 0; number < SYSTEMS * samples_count(2, 10, 30); number++) {
		struct world *world = run_delayed(number, 0, 0);
		size_t count = 0;

		for (size_t i = 0; i < path_count(world) && count < OPERATIONS_MOST; i++) {
			const struct operation_path *path = path_at(world, i);

			if (path->parts[PATH_NETWORK] + path->parts[PATH_FSYNC] ==
				    latency_in_history(world, path->id) &&
			    path->invoked < result.healed)
				direct[count++] = *path;
		}
		CU_ASSERT(count >= 10);
		world = run_delayed(number, LINK_DELAY, SYNC_DELAY);
		for (size_t i = 0; i < count; i++)
			EQUAL(latency_in_history(world, direct[i].id) - path_latency(&direct[i]),
			      direct[i].messages * LINK_DELAY + direct[i].fsyncs * SYNC_DELAY);
		total += count;
	}
	printf("%zu operations ", total);
	close_theatres();
}

static void reply(struct env *env, const struct request *request)
{
	size_t size;
	const void *answer = env_query(env, request->command, request->size, &size);

	env_reply(env, request->id, answer, size);
}

static void serve_after_blocking(struct env *env, void *state, const struct request *request)
{
	(void)state;
	env_cell_put(env, 1, "", 0);
	env_sync(env, NULL);
	reply(env, request);
}

static void serve_after_work(struct env *env, void *state, const struct request *request)
{
	(void)state;
	env_charge_cpu(env, MS);
	reply(env, request);
}

static void serve_after_write(struct env *env, void *state, const struct request *request)
{
	(void)state;
	env_cell_put(env, 1, "", 0);
	reply(env, request);
}

/* One server with Poisson arrivals and links of 2 ms. `serve` replaces its handler, unless NULL. */
static void one_server(const char *settings, unsigned rate, unsigned count,
		       void (*serve)(struct env *, void *, const struct request *))
{
	storage_parse("cluster: {protocol: single, nodes: 1, app: kv}\n%s\n"
		      "network: {default: {latency: 2ms}}\nrun: {duration: %ums, warmup: 100ms}\n"
		      "workload: {rate: %u/s, arrival: poisson, patience: 0s, mix: {get: 100%%}}\n",
		      settings, 1000 * count / rate, rate);
	if (!serve)
		return;
	replace();
	changed.request = serve;
	changed.library = true;
}

/* Pollaczek-Khinchine: with service time S and utilization u, the mean wait is uS / (2 - 2u). */
static void waits_follow_md1(void)
{
	static const struct {
		const char *settings;
		void (*serve)(struct env *, void *, const struct request *);
		const nanoseconds *service, *wait;
	} servers[] = {
		{"process: {service: 1ms}", NULL, &means.path_cpu, &means.path_cpu_wait},
		{"process: {send: 1ms}", NULL, &means.path_cpu, &means.path_cpu_wait},
		{"", serve_after_work, &means.path_cpu, &means.path_cpu_wait},
		{"disk: {sync: 1ms}", serve_after_blocking, &means.path_fsync,
		 &means.path_disk_wait},
	};
	const unsigned kinds = sizeof(servers) / sizeof(servers[0]);
	double worst = 0;

	open_theatres();
	for (unsigned i = 0; i < kinds * samples_count(1, 3, 10); i++) {
		const unsigned seed = samples_seed(i), rate = parameter(seed, 1, 200, 600);
		const double load = rate / 1000.0, expected = load * MS / (2 - 2 * load);

		one_server(servers[i % kinds].settings, rate, by_level(60000, 150000, 150000),
			   servers[i % kinds].serve);
		run_with_paths(seed);
		EQUAL(*servers[i % kinds].service, MS);
		EQUAL(means.path_latency, 5 * (nanoseconds)MS + *servers[i % kinds].wait);
		worst = fmax(worst, fabs((double)*servers[i % kinds].wait / expected - 1));
	}
	printf("largest error %.1f%% ", 100 * worst);
	CU_ASSERT(worst < 0.05);
	close_theatres();
}

/* ---- Joins ----------------------------------------------------------------------------------- */

/* Each measured operation has two messages, this many fsyncs of 3 ms, and a wait of at most 3 ms.
 */
static void assert_one_wait(enum path_part wait, unsigned fsyncs)
{
	struct world *world = run_with_paths(1);

	for (size_t i = 0; i < path_count(world); i++) {
		const struct operation_path *path = path_at(world, i);

		if (path->invoked < scenario->warmup || path->invoked >= result.healed)
			continue;
		EQUAL(path->messages, 2);
		EQUAL(path->fsyncs, fsyncs);
		EQUAL(path->parts[PATH_FSYNC], fsyncs * 3 * MS);
		EQUAL(path_latency(path) - path->parts[wait], (4 + fsyncs * 3) * MS);
		CU_ASSERT(path->parts[wait] <= 3 * (nanoseconds)MS);
	}
	CU_ASSERT(figure_value(&means, &run_figures[FIGURE_PATH_NETWORK + wait]) > MS);
}

static request_id batch[OPERATIONS_MOST];
static unsigned batch_size;

static void serve_when_durable(struct env *env, void *state, const struct request *request)
{
	(void)state;
	batch[env_cell_put(env, 1, "", 0) % OPERATIONS_MOST] = request->id;
}

static void reply_to_durable(struct env *env, void *state, ticket_t durable)
{
	const uint64_t value = 0;

	(void)state;
	for (ticket_t ticket = durable; batch[ticket % OPERATIONS_MOST]; ticket--) {
		env_reply_after(env, 0, batch[ticket % OPERATIONS_MOST], &value, sizeof(value));
		batch[ticket % OPERATIONS_MOST] = 0;
	}
}

static void group_commit_waits_for_disk(void)
{
	open_theatres();
	memset(batch, 0, sizeof(batch));
	one_server("disk: {sync: 3ms}", 3000, 2000, serve_when_durable);
	changed.durable = reply_to_durable;
	assert_one_wait(PATH_DISK_WAIT, 1);
	one_server("disk: {sync: 3ms}", 3000, 2000, serve_after_write);
	assert_one_wait(PATH_DISK_WAIT, 1);
	close_theatres();
}

static void flush_batch(struct env *env, void *state, uint64_t key)
{
	(void)state;
	while (batch_size)
		env_reply(env, batch[--batch_size], &key, sizeof(key));
}

static void batch_by_timer(struct env *env, void *state, const struct request *request)
{
	(void)state;
	if (!batch_size)
		env_arm(env, 0, 0, 3 * (nanoseconds)MS, 3 * (nanoseconds)MS);
	batch[batch_size++] = request->id;
}

static void batch_in_pairs(struct env *env, void *state, const struct request *request)
{
	batch[batch_size++] = request->id;
	if (batch_size == 2)
		flush_batch(env, state, 0);
}

static void batches_wait_in_their_node(void)
{
	static const struct timer_type timers[] = {{.name = "batch", .fire = flush_batch}, {0}};

	open_theatres();
	batch_size = 0;
	one_server("", 3000, 2000, batch_by_timer);
	changed.timers = timers;
	assert_one_wait(PATH_TIMER, 0);
	batch_size = 0;
	one_server("", 400, 400, batch_in_pairs);
	scenario->workload.arrival = ARRIVAL_CONSTANT;
	scenario->workload.operations = 300;
	assert_one_wait(PATH_NODE_WAIT, 0);
	close_theatres();
}

/* The leader's own write outlasts the round trip to its followers. */
static void slow_own_write_is_critical(void)
{
	open_theatres();
	storage_parse("cluster: {protocol: raft, nodes: 3, app: kv, leader: n1}\n"
		      "per_node: {n1: {disk: {sync: 9ms}}}\ndisk: {sync: 1ms}\n"
		      "network: {default: {latency: 1ms}}\nrun: {duration: 2s, warmup: 1s}\n"
		      "workload: {clients: 1, think: 20ms, mix: {put: 100%%}}\n");
	run_with_paths(1);
	EQUAL(means.path_network + means.path_fsync, means.mean);
	CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, 1, 0);
	close_theatres();
}

/* Followers reject reordered entries, so another request's message often carries a write. */
static void reordered_writes_keep_their_round(void)
{
	open_theatres();
	storage_parse("cluster: {protocol: raft, nodes: 5, app: kv}\ndisk: {sync: 2ms}\n"
		      "network: {default: {latency: \"uniform(4ms, 6ms)\"}}\n"
		      "workload: {clients: 40, keys: 500, mix: {put: 100%%}}\n"
		      "run: {duration: 2s, warmup: 1s}\n");
	struct world *world = run_with_paths(1);
	size_t diskless = 0;

	/* The acknowledgement of a resent entry may wait for only the rest of its fsync, or
	 * may rarely overtake the one that waited. */
	for (size_t i = 0; i < path_count(world); i++)
		diskless += !path_at(world, i)->fsyncs && !path_at(world, i)->parts[PATH_DISK_WAIT];
	CU_ASSERT(diskless < path_count(world) / 50);
	CU_ASSERT(means.path_node_wait > 0);
	CU_ASSERT_DOUBLE_EQUAL(means.path_messages, 4, 0.4);
	close_theatres();
}

/* With one key, all clients but one wait for its lock. Each still pays for only one commit. */
static void lock_queue_is_node_wait(void)
{
	static const struct {
		const char *protocol;
		unsigned fsyncs, most_messages;
	} commits[] = {{"twopc", 2, 6}, {"threepc", 1, 8}, {"paxoscommit", 2, 7}};

	open_theatres();
	for (size_t i = 0; i < sizeof(commits) / sizeof(commits[0]); i++) {
		storage_parse("cluster: {protocol: %s, nodes: 3, app: kv}\ndisk: {sync: 2ms}\n"
			      "network: {mode: connections, default: {latency: 1ms}}\n"
			      "workload: {clients: 6, keys: 1, patience: 0s, mix: {put: 100%%}}\n"
			      "run: {duration: 2s, warmup: 1s}\n",
			      commits[i].protocol);
		run_with_paths(1);
		CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, commits[i].fsyncs, 0.05);
		CU_ASSERT(means.path_messages <= commits[i].most_messages);
		CU_ASSERT(means.path_node_wait > means.path_latency / 2);
	}
	close_theatres();
}

static void external_nodes_have_paths(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init . --language python"), 0);
	shell_file("calm.yaml", "scenario: 1\nname: calm\n"
				"cluster: {exec: python3 node.py, nodes: 3, app: kv}\n"
				"network: {default: {latency: 5ms}}\ndisk: {sync: 2ms}\n"
				"workload: {clients: 1, think: 50ms, mix: {put: 100%}}\n"
				"run: {duration: 1s, warmup: 500ms}\n");
	EQUAL(shell("$ORDEAL run calm.yaml --seed 1 --no-plots --verbose --exec 'python3 node.py'"),
	      0);
	CONTAINS(shell_out(), "mean of successes 24ms = network 20ms + fsync 4ms; "
			      "4.0 message delays, 2.0 fsyncs\n");
	shell_end();
}

static void supervised_paths_are_approximate(void)
{
	store_begin();
	EQUAL(shell("$ORDEAL maelstrom test -w lin-kv --bin store --node-count 3 --latency 10 "
		    "--time-limit 3 --no-plots --verbose"),
	      0);
	CONTAINS(shell_out(), "ms = network ");
	CONTAINS(shell_out(), "(approximate)");
	shell_end();
}

/* ---- Faults and memory ----------------------------------------------------------------------- */

static void assert_means_add_up(unsigned total)
{
	double sum = 0;

	for (unsigned part = 1; part <= PATH_PARTS; part++)
		sum += figure_value(&means, &run_figures[total + part]);
	EQUAL(sum, figure_value(&means, &run_figures[total]));
}

static void assert_means_match_history(struct world *world)
{
	size_t count;
	struct timed_call *calls = calls_of(world, means.deadline, result.ended, &count);
	nanoseconds *sorted = calloc(count, sizeof(*sorted)), all = 0, slowest = 0;

	calls_undo_heal(world, calls, count);
	while (count && calls[count - 1].invoked > result.healed)
		count--;
	const size_t ok = latencies(calls, 0, count, sorted), tail = (size_t)ceil((double)ok / 100);

	for (size_t i = 0; i < ok; i++) {
		all += sorted[i];
		slowest += i + tail >= ok ? sorted[i] : 0;
	}
	EQUAL(means.path_latency, ok ? all / (nanoseconds)ok : -1);
	EQUAL(means.tail_latency, tail ? slowest / (nanoseconds)tail : -1);
	free(sorted);
	free(calls);
}

static void parts_add_up_under_faults(void)
{
	nanoseconds seen[PATH_PARTS] = {0};

	open_theatres();
	for (unsigned number = 0; number < SYSTEMS * samples_count(2, 10, 100); number++) {
		storage_parse(
			"cluster: %s\nprocess: {service: 50us, send: 20us}\ndisk: {sync: 1ms, "
			"write: 10us}\n"
			"network: {mode: %s, default: {latency: \"uniform(1ms, 4ms)\", loss: "
			"1%%%s}}\n"
			"workload: {clients: 4, keys: 12, %s}\nrun: {duration: 4s}\n"
			"nemesis: [{every: 400ms, for: 200ms}]\n",
			systems[number % SYSTEMS], number % 2 ? "connections" : "datagram",
			number % 2 ? "" : ", duplicate: 5%",
			number / 2 % 2 ? "rate: 100/s, arrival: poisson" : "think: 10ms");
		run_scenario(here, scenario,
			     &(struct run_options){.seed = samples_seed(number), .unjudged = true},
			     &result);
		EQUAL(path_count(theatre_world(here)), 0);
		const uint64_t fingerprint = result.fingerprint;
		struct world *world = run_with_paths(samples_seed(number));

		EQUAL(result.fingerprint, fingerprint);
		CU_ASSERT_FALSE(result.continuation_failed);
		for (size_t i = 0; i < path_count(world); i++) {
			const struct operation_path *path = path_at(world, i);

			EQUAL(path_latency(path), latency_in_history(world, path->id));
			CU_ASSERT(path->messages >= 2);
			for (unsigned part = 0; part < PATH_PARTS; part++) {
				CU_ASSERT(path->parts[part] >= 0);
				seen[part] += path->parts[part];
			}
		}
		assert_means_add_up(FIGURE_PATH_LATENCY);
		assert_means_add_up(FIGURE_TAIL_LATENCY);
		assert_means_match_history(world);
	}
	for (unsigned part = 0; part < PATH_PARTS; part++)
		CU_ASSERT(seen[part] > 0);
	close_theatres();
}

static void tick(struct env *env, void *state, uint64_t key)
{
	if (env_now(env) < 600000 * (nanoseconds)MS)
		env_arm(env, 0, key, MS, MS);
	else
		flush_batch(env, state, 0);
}

static void serve_after_ticks(struct env *env, void *state, const struct request *request)
{
	batch[batch_size++] = request->id;
	tick(env, state, 0);
}

static void memory_is_bounded(void)
{
	static const struct timer_type timers[] = {{.name = "tick", .fire = tick}, {0}};

	open_theatres();
	storage_parse("cluster: %s\nworkload: {operations: 5}\nrun: {duration: 600s}\n",
		      systems[0]);
	const struct path_graph *graph = run_with_paths(1)->outside->paths;

	CU_ASSERT(graph->next > 50000);
	CU_ASSERT(graph->limit - graph->base < 2000);
	EQUAL(means.path_approximate, 0);
	storage_parse(
		"cluster: {protocol: single, nodes: 1, app: kv}\nrun: {duration: 601s}\n"
		"workload: {operations: 1, timeout: 1000s, patience: 0s, mix: {get: 100%%}}\n");
	replace();
	changed.request = serve_after_ticks;
	changed.timers = timers;
	batch_size = 0;
	graph = run_with_paths(1)->outside->paths;
	CU_ASSERT(graph->limit - graph->base < graph->next / 2);
	EQUAL(means.path_approximate, 1);
	EQUAL(means.path_latency, means.mean);
	close_theatres();
}

CU_TestInfo critical_path_tests[] = {
	{"a delay of all links and fsyncs raises each latency by its counts",
	 delays_add_up_by_count},
	{"the wait for a CPU or a blocking disk is that of M/D/1", waits_follow_md1},
	{"a group commit costs the rest of one fsync and a whole one", group_commit_waits_for_disk},
	{"a batch waits for its timer, or in its node for another request",
	 batches_wait_in_their_node},
	{"a write that another request carries still waits for a disk",
	 reordered_writes_keep_their_round},
	{"the commits of a lock's earlier holders are node wait", lock_queue_is_node_wait},
	{"the summary has the breakdown of external nodes", external_nodes_have_paths},
	{"an operation's own running fsync is no wait", slow_own_write_is_critical},
	{"a supervised program's breakdown is approximate", supervised_paths_are_approximate},
	{"under faults the parts add up, and the run does not change", parts_add_up_under_faults},
	{"heartbeats use bounded memory, also while an operation is open", memory_is_bounded},
	CU_TEST_INFO_NULL};
