/* The latency breakdown behind a full batch or pipeline, compared with closed forms. */
#include <math.h>

#include "tests/cli/shell.h"
#include "tests/protocols/storage_runs.h"
#include "tests/samples.h"

static constexpr int MS = 1000000;
static constexpr int LINK_MS = 2;
static constexpr int FSYNC_MS = 1;
static constexpr int TIMER_MS = 3;
static constexpr int QUEUE_MAX = 1024;
enum { FIRST_POLL_MS = 20, POLL = 1 /* The type of its timer and of its messages. */ };

/*
 * A server whose first node queues requests. At most `depth` batches are on their route, which has
 * one action for each character:
 *   0 to 2  Go to that node.        f  Write, so that the next message waits for an fsync.
 *   t       Wait for a timer.       r  Respond to the batch's requests.
 *   c       Commit the batch, so that a poll of the last node can trigger its responses.
 * All messages of a route have the same type, and contain no request.
 */
static struct server {
	const char *route;
	unsigned batch, depth;
	unsigned arrived, started;           /* Numbers of requests. */
	unsigned open;                       /* The number of batches on their route. */
	unsigned durable, committed, polled; /* Numbers of requests. */
	/* Whether the first node writes each request, and whether a batch waits for that write. */
	enum { JOURNAL_NONE, JOURNAL_PARALLEL, JOURNAL_FIRST } journal;
	request_id queue[QUEUE_MAX];
	ticket_t writes[QUEUE_MAX];
} server;

union batch {
	struct {
		uint32_t first;
		uint16_t count, position;
	};
	uint64_t timer_key;
};

static struct metrics means;
static double largest_error;

/* Performs the actions of a batch until it must wait. */
static void advance(struct env *env, union batch batch)
{
	const uint64_t value = 0;
	ticket_t write = 0;

	for (char action; (action = server.route[batch.position++]);) {
		if (action == 'f') {
			write = env_cell_put(env, 1, "", 0);
		} else if (action == 'r') {
			for (unsigned i = batch.first; i < batch.first + batch.count; i++)
				env_reply_after(env, write, server.queue[i % QUEUE_MAX], &value,
						sizeof(value));
		} else if (action == 'c') {
			server.committed = batch.first + batch.count;
		} else if (action == 't') {
			env_arm(env, 0, batch.timer_key, (nanoseconds)TIMER_MS * MS,
				(nanoseconds)TIMER_MS * MS);
			return;
		} else {
			*(union batch *)env_send_after(env, write, (process_id)(action - '0'), 0,
						       0) = batch;
			return;
		}
	}
	server.open--;
}

static void start_batch(struct env *env)
{
	const unsigned ready = server.journal == JOURNAL_FIRST ? server.durable : server.arrived;
	const unsigned waiting = ready - server.started;
	const union batch batch = {
		.first = server.started,
		.count = (uint16_t)(waiting < server.batch ? waiting : server.batch)};

	if (!waiting || server.open == server.depth)
		return;
	server.started += batch.count;
	server.open++;
	advance(env, batch);
}

static void on_durable(struct env *env, void *state, ticket_t ticket)
{
	(void)state;
	if (env_self(env) != 0)
		return;
	while (server.durable < server.arrived &&
	       server.writes[server.durable % QUEUE_MAX] <= ticket)
		server.durable++;
	start_batch(env);
}

static void on_poll_timer(struct env *env, void *state, uint64_t key)
{
	(void)state;
	*(union batch *)env_send_after(env, 0, 2, POLL, 0) = (union batch){0};
	if (server.open)
		env_arm(env, POLL, key, MS, MS);
}

static void on_poll(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	const uint64_t value = 0;

	(void)state, (void)count;
	if (from == 0)
		*(union batch *)env_send_after(env, 0, 0, POLL,
					       0) = (union batch){.first = server.committed};
	while (server.polled < ((const union batch *)body)->first)
		env_reply_after(env, 0, server.queue[server.polled++ % QUEUE_MAX], &value,
				sizeof(value));
}

static void on_boot(struct env *env, void *state, enum boot boot)
{
	(void)state, (void)boot;
	if (env_self(env) == 0 && strchr(server.route, 'c'))
		env_arm(env, POLL, 0, (nanoseconds)FIRST_POLL_MS * MS,
			(nanoseconds)FIRST_POLL_MS * MS);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	(void)state;
	if (env_self(env) != 0) {
		env_redirect(env, request->id, 0);
		return;
	}
	if (server.journal != JOURNAL_NONE)
		server.writes[server.arrived % QUEUE_MAX] = env_cell_put(env, 1, "", 0);
	server.queue[server.arrived++ % QUEUE_MAX] = request->id;
	start_batch(env);
}

static void on_timer(struct env *env, void *state, uint64_t key)
{
	(void)state;
	advance(env, (union batch){.timer_key = key});
	start_batch(env);
}

static void on_message(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	(void)state, (void)from, (void)count;
	advance(env, *(const union batch *)body);
	start_batch(env);
}

static void measure(unsigned seed)
{
	run_scenario(here, scenario,
		     &(struct run_options){.seed = seed, .series = true, .unjudged = true},
		     &result);
	metrics_of(here, theatre_scenario(here), &result, &means);
	metrics_free(&means);
}

static void run_server(const char *load, unsigned warmup_ms, unsigned measured_ms)
{
	static const struct field fields[] = {{0}};
	static const struct message_type messages[] = {
		{.name = "Batch",
		 .size = sizeof(union batch),
		 .fields = fields,
		 .handle = on_message},
		{.name = "Poll", .size = sizeof(union batch), .fields = fields, .handle = on_poll},
		{0}};
	static const struct timer_type timers[] = {
		{.name = "work", .fire = on_timer}, {.name = "poll", .fire = on_poll_timer}, {0}};

	storage_parse("cluster: {protocol: abd, nodes: 3, app: register}\ndisk: {sync: %dms}\n"
		      "network: {default: {latency: %dms}}\nrun: {warmup: %ums, duration: %ums}\n"
		      "workload: {%s, server: n1, patience: 0s, mix: {read: 100%%}}\n",
		      FSYNC_MS, LINK_MS, warmup_ms, warmup_ms + measured_ms, load);
	replace();
	changed.boot = on_boot;
	changed.request = on_request;
	changed.durable = server.journal == JOURNAL_NONE ? NULL : on_durable;
	changed.messages = messages;
	changed.timers = timers;
	measure(samples_seed(1));
}

static double mean_wait_ms(void)
{
	return (double)(means.path_node_wait + means.path_disk_wait) / MS;
}

static void assert_wait(double expected_ms)
{
	const double error = fabs(mean_wait_ms() / expected_ms - 1);

	if (error >= 0.05)
		printf("%s, batch %u, depth %u: the wait is %.2f ms, expected %.2f ms\n",
		       server.route, server.batch, server.depth, mean_wait_ms(), expected_ms);
	CU_ASSERT(error < 0.05);
	largest_error = fmax(largest_error, error);
}

static const struct design {
	const char *route;
	unsigned round_ms;
	unsigned delays, fsyncs, timers; /* Of one operation. */
} designs[] = {
	{"1f0r", 5, 4, 1, 0},     /* A primary and a backup. */
	{"1f0f0r", 6, 4, 2, 0},   /* The same with a commit record. */
	{"1f02f0r", 10, 6, 2, 0}, /* Two phases. */
	{"1f2fr10", 10, 4, 2, 0}, /* A chain whose tail responds. */
	{"1f2f10r", 10, 6, 2, 0}, /* A chain whose head responds. */
	{"tr", 3, 2, 0, 1},       /* A timer as the service time. */
};
enum { DESIGNS = sizeof(designs) / sizeof(designs[0]) };

static void assert_own_work(const struct design *design)
{
	CU_ASSERT_DOUBLE_EQUAL(means.path_messages, design->delays, 0);
	CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, design->fsyncs, 0);
	EQUAL(means.path_network, design->delays * LINK_MS * MS);
	EQUAL(means.path_timer, design->timers * TIMER_MS * MS);
	EQUAL(means.path_latency, means.mean);
}

/* A saturated server completes batch x depth operations per round. By Little's law, `backlog` times
 * that many clients have a latency of `backlog` rounds. */
static void check_saturated(const struct design *design, unsigned batch, unsigned depth,
			    unsigned backlog)
{
	const unsigned latency_ms = backlog * design->round_ms;
	char load[40];

	server = (struct server){.route = design->route, .batch = batch, .depth = depth};
	(void)snprintf(load, sizeof(load), "clients: %u, think: 0s", backlog * batch * depth);
	run_server(load, 4 * latency_ms, 4 * latency_ms);
	assert_own_work(design);
	assert_wait(latency_ms - design->delays * LINK_MS - design->fsyncs * FSYNC_MS -
		    design->timers * TIMER_MS);
}

static void saturated_server_follows_little(void)
{
	open_theatres();
	largest_error = 0;
	for (unsigned i = 0; i < DESIGNS; i++)
		for (unsigned batch = 1; batch <= 4; batch *= 4)
			for (unsigned depth = 1; depth <= 3; depth++)
				for (unsigned backlog = 4; backlog <= 16; backlog *= 4)
					check_saturated(&designs[i], batch, depth, backlog);
	printf("largest error %.1f%% ", 100 * largest_error);
	close_theatres();
}

/* With rounds of R and u arrivals per round, batches of one wait uR / (2 - 2u), as in M/D/1.
 * Unlimited batches wait R / 2 if the server is busy, which has the probability u / (u + e^-u). */
static void poisson_arrivals_follow_closed_forms(void)
{
	open_theatres();
	largest_error = 0;
	for (unsigned i = 0; i < 2 * DESIGNS; i++) {
		const struct design *design = &designs[i / 2];
		const bool is_limited = i % 2;
		const unsigned rate = (is_limited ? 500 : 1500) / design->round_ms;
		const double u = rate * design->round_ms / 1000.0;
		char load[60];

		server = (struct server){
			.route = design->route, .batch = is_limited ? 1 : QUEUE_MAX, .depth = 1};
		(void)snprintf(load, sizeof(load), "rate: %u/s, arrival: poisson", rate);
		run_server(load, 1000, (is_limited ? 100000 : 10000) / rate * 1000);
		assert_own_work(design);
		assert_wait(design->round_ms / 2.0 * u / (is_limited ? 1 - u : u + exp(-u)));
	}
	printf("largest error %.1f%% ", 100 * largest_error);
	close_theatres();
}

static void fsync_before_queue_counts_if_needed(void)
{
	open_theatres();
	for (unsigned is_needed = 0; is_needed <= 1; is_needed++) {
		server = (struct server){.route = "1f0r",
					 .batch = 2,
					 .depth = 1,
					 .journal = is_needed ? JOURNAL_FIRST : JOURNAL_PARALLEL};
		run_server("rate: 350/s, arrival: poisson", 0, 3000);
		CU_ASSERT_DOUBLE_EQUAL(means.path_messages, 4, 0.02);
		CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, 1 + is_needed, 0.02);
		CU_ASSERT(mean_wait_ms() > 5);
	}
	close_theatres();
}

/* A poll's reply skips the middle node, so an operation has 5 delays. The poll itself has only 2.
 */
static void shared_sync_keeps_its_route(void)
{
	open_theatres();
	server = (struct server){.route = "12c10r",
				 .batch = QUEUE_MAX,
				 .depth = QUEUE_MAX,
				 .journal = JOURNAL_FIRST};
	run_server("clients: 100, rate: 3000/s, arrival: poisson", 0, 1000);
	CU_ASSERT_DOUBLE_EQUAL(means.path_messages, 5, 0.03);
	CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, 1, 0);
	close_theatres();
}

static void run_protocol(const char *cluster, unsigned clients)
{
	storage_parse(
		"cluster: {app: kv, protocol: %s}\ndisk: {sync: 1ms}\n"
		"network: {mode: connections, default: {latency: \"uniform(4ms, 6ms)\"}}\n"
		"workload: {clients: %u, think: 0s, keys: 1000, timeout: 5s, patience: 0s,"
		" server: n3, starts: 1s, mix: {put: 100%%}}\nrun: {warmup: 3s, duration: 4s}\n",
		cluster, clients);
	measure(1);
}

static void protocols_keep_their_counts(void)
{
	static const char *const clusters[] = {
		"raft, nodes: 3, options: {batch: 1, pipeline: 4}",
		"raft, nodes: 5, options: {batch: 4, pipeline: 1}",
		"multipaxos, nodes: 3, options: {batch: 4, pipeline: 1}",
		"multipaxos, nodes: 5, options: {batch: 2, pipeline: 2}",
		"zab, nodes: 3, leader: n3, options: {batch: 1, window: 16}",
	};

	open_theatres();
	for (size_t i = 0; i < sizeof(clusters) / sizeof(clusters[0]); i++) {
		for (unsigned clients = 1; clients <= 100; clients *= 10) {
			run_protocol(clusters[i], clients);
			CU_ASSERT_DOUBLE_EQUAL(means.path_messages, 4, 0.1);
			CU_ASSERT_DOUBLE_EQUAL(means.path_fsyncs, 1, 0.1);
		}
		CU_ASSERT(means.path_node_wait > means.path_latency / 2);
	}
	close_theatres();
}

static void external_chain_keeps_its_counts(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init . --language python && "
		    "cp $HERE/tests/data/protocols/batching_chain.py node.py"),
	      0);
	shell_file("queue.yaml",
		   "scenario: 1\nname: queue\n"
		   "cluster: {exec: python3 node.py, nodes: 3, app: kv}\n"
		   "network: {default: {latency: 2ms}}\ndisk: {sync: 4ms}\n"
		   "workload: {clients: 40, think: exponential(mean=10ms), keys: 50,\n"
		   "  server: n1, patience: 0s, mix: {put: 100%}}\n"
		   "run: {duration: 3s, warmup: 1s}\n");
	EQUAL(shell("$ORDEAL run queue.yaml --seed 1 --no-plots --verbose --exec 'python3 "
		    "node.py'"),
	      0);
	CONTAINS(shell_out(), "= network 8ms + fsync 12ms + node wait ");
	EQUAL(shell("sed -i 's/node.py/& --journal/' queue.yaml && $ORDEAL run queue.yaml "
		    "--seed 1 --no-plots --verbose --exec 'python3 node.py --journal'"),
	      0);
	CONTAINS(shell_out(), "= network 8ms + fsync 12ms + disk wait ");
	shell_end();
}

CU_TestInfo path_queues_tests[] = {
	{"a saturated server's wait follows Little's law", saturated_server_follows_little},
	{"the wait of Poisson arrivals follows its closed form",
	 poisson_arrivals_follow_closed_forms},
	{"an fsync before a queue counts only if the batch needs it",
	 fsync_before_queue_counts_if_needed},
	{"all writes of a shared sync keep its route", shared_sync_keeps_its_route},
	{"the counts of built-in protocols do not grow with the backlog",
	 protocols_keep_their_counts},
	{"an external chain with one open batch keeps its counts", external_chain_keeps_its_counts},
	CU_TEST_INFO_NULL};
