/* The checker `responsiveness`, on built-in protocols whose handling of requests is changed. */
#include "sim/check/rules.h"
#include "sim/run/stall.h"
#include "sim/workload/requests.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

/* ---- Changed protocols ----------------------------------------------------------------------- */

/* A request that the only server has put aside. */
static struct {
	struct request request;
	uint8_t command[COMMAND_MAX];
	uint64_t keys[PARTS_MAX];
	nanoseconds last_arrival;
	bool has_dropped;
} aside;

static void put_aside(const struct request *request)
{
	aside.request = *request;
	aside.request.command = memcpy(aside.command, request->command, request->size);
	for (unsigned i = 0; i < request->key_count; i++)
		aside.keys[i] = request->keys[i];
	aside.request.keys = aside.keys;
}

static void release(struct env *env, void *state)
{
	if (aside.request.id)
		original->request(env, state, &aside.request);
	aside.request.id = 0;
}

static void answers_after_next(struct env *env, void *state, const struct request *request)
{
	release(env, state);
	put_aside(request);
}

/* A lost wakeup: of two requests that arrive together, the second waits for a third. */
static void holds_concurrent(struct env *env, void *state, const struct request *request)
{
	bool concurrent = env_now(env) == aside.last_arrival;

	aside.last_arrival = env_now(env);
	release(env, state);
	if (concurrent)
		put_aside(request);
	else
		original->request(env, state, request);
}

/* Drops the first request of each operation. */
static void needs_retry(struct env *env, void *state, const struct request *request)
{
	static request_id seen[1024];
	request_id *slot = &seen[request_number(request->id) % 1024];

	if (*slot == request->id)
		original->request(env, state, request);
	*slot = *slot == request->id ? 0 : request->id;
}

/* Only n1 handles reads. */
static void others_ignore_reads(struct env *env, void *state, const struct request *request)
{
	if (env_self(env) == 0 || request->kind != REQUEST_READ)
		original->request(env, state, request);
}

static process_id holding_node;

/* One node holds each write until its next request. */
static void one_holds_writes(struct env *env, void *state, const struct request *request)
{
	bool holds = env_self(env) == holding_node;

	if (holds)
		release(env, state);
	if (holds && request->kind != REQUEST_READ)
		put_aside(request);
	else
		original->request(env, state, request);
}

static void swallows_one(struct env *env, void *state, const struct request *request)
{
	process_id leader = world_leader(theatre_world(here), 0);
	bool leads = leader == env_self(env) || leader == NO_PROCESS;

	if (aside.request.id || env_now(env) < 3000000000 || !leads)
		original->request(env, state, request);
	else
		put_aside(request);
}

static void holds_one_for_long(struct env *env, void *state, const struct request *request)
{
	if (env_now(env) < 5000000000) {
		swallows_one(env, state, request);
		return;
	}
	release(env, state);
	original->request(env, state, request);
}

/* The leader puts a read aside after 3 s, and drops a write after 4 s. */
static void starves_read_then_drops_write(struct env *env, void *state,
					  const struct request *request)
{
	aside.last_arrival = env_now(env);
	if (request->kind == REQUEST_READ)
		swallows_one(env, state, request);
	else if (aside.has_dropped || env_now(env) < 4000000000)
		original->request(env, state, request);
	else
		aside.has_dropped = true;
}

/* Raft's heartbeat timer. It also serves that read, if the load has stopped early. */
static void releases_when_idle(struct env *env, void *state, uint64_t key)
{
	original->timers[1].fire(env, state, key);
	if (env_now(env) < 8000000000 && env_now(env) > aside.last_arrival + 1000000000)
		release(env, state);
}

/* An experiment repeats the run in a child process, which inherits `aside`. */
static void boot_afresh(struct env *env, void *state, enum boot kind)
{
	memset(&aside, 0, sizeof(aside));
	original->boot(env, state, kind);
}

static void play(const char *cluster, const char *workload,
		 void (*handler)(struct env *, void *, const struct request *))
{
	char text[300];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 1ms}}\nworkload: {%s}\nrun: {duration: 1s}\n",
		 workload);
	parse(cluster, text);
	if (handler) {
		replace();
		changed.boot = boot_afresh;
		changed.request = handler;
	}
	run_seed(1);
}

static void expect_rule(enum rule_id rule)
{
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.rule_id, rule);
	CU_ASSERT(result.check.first.request != 0);
	EQUAL(theatre_stall(here)->unanswered.id, result.check.first.request);
}

/* ---- Tests ----------------------------------------------------------------------------------- */

static void a_response_after_the_next_request_is_violated_with_any_number_of_clients(void)
{
	static const unsigned clients[] = {1, 2, 7, 300};
	static const char *const mixes[] = {"read: 100%", "write: 100%"};
	char workload[200];

	open_theatres();
	for (unsigned i = 0; i < 8; i++) {
		snprintf(workload, sizeof(workload),
			 "clients: %u, arrival: poisson, rate: 50/s, mix: {%s}", clients[i / 2],
			 mixes[i % 2]);
		play(single, workload, answers_after_next);
		EQUAL(result.verdict, VIOLATED);
		EQUAL(judges[result.check.first.judge].part_of, PART_OF_LIVE);
	}
	play(single, "clients: 1, mix: {read: 100%}", answers_after_next);
	expect_rule(RULE_REQUEST_HELD);
	close_theatres();
}

static void a_retry_does_not_hide_a_lost_wakeup(void)
{
	open_theatres();
	play(single, "clients: 2, arrival: poisson, rate: 20/s, mix: {read: 100%}",
	     holds_concurrent);
	expect_rule(RULE_REQUEST_HELD);
	CONTAINS(result.check.first.sentence, "sent to n1) waited for");
	close_theatres();
}

static void a_request_that_only_one_node_holds_is_found_on_any_node(void)
{
	open_theatres();
	for (holding_node = 0; holding_node < 5; holding_node++) {
		play("protocol: abd, nodes: 5, app: register",
		     "clients: 1, operations: 4, mix: {read: 50%, write: 50%}", one_holds_writes);
		EQUAL(result.verdict, VIOLATED);
		EQUAL(judges[result.check.first.judge].part_of, PART_OF_LIVE);
	}
	close_theatres();
}

static void the_only_server_must_not_rely_on_retries(void)
{
	open_theatres();
	play(single, "clients: 2, arrival: poisson, rate: 20/s, mix: {read: 100%}", needs_retry);
	EQUAL(result.verdict, VIOLATED);
	expect_rule(RULE_REQUEST_DROPPED);
	close_theatres();
}

static void another_server_may_leave_a_request_to_the_retry(void)
{
	open_theatres();
	play("protocol: abd, nodes: 2, app: register",
	     "clients: 2, arrival: poisson, rate: 20/s, mix: {read: 50%, write: 50%}",
	     others_ignore_reads);
	EQUAL(result.verdict, UNKNOWN);
	uint32_t slow = requests_finish(theatre_world(here));

	CU_ASSERT(slow > 0);
	while (slow--) /* Some were retried, and the checks after the heal held back the others. */
		CU_ASSERT(requests_slow(theatre_world(here), slow)->recoverable);
	/* It must respond to some request. */
	play("protocol: abd, nodes: 2, app: register",
	     "clients: 2, arrival: poisson, rate: 20/s, mix: {read: 100%}", others_ignore_reads);
	expect_rule(RULE_REQUEST_DROPPED);
	CONTAINS(result.check.first.sentence, "n2 responded to no request");
	close_theatres();
}

static void each_operation_type_is_checked_at_each_server(void)
{
	open_theatres();
	play(raft3, "clients: 2, arrival: poisson, rate: 20/s, mix: {read: 50%, write: 50%}", NULL);
	EQUAL(result.check.verdict[JUDGE_RESPONSIVENESS], HOLDS);
	EQUAL(result.check.checks[JUDGE_RESPONSIVENESS], 6);
	close_theatres();
}

static void a_new_leader_may_drop_a_request_unless_it_declares_otherwise(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 3, app: register, options: {reads: read-index}",
	      "disk: {sync: 20ms}\n"
	      "workload: {clients: 4, arrival: poisson, rate: 20/s, mix: {read: 100%}}\n"
	      "run: {duration: 1s, probe_leaders: true}\n"
	      "faults: [{at: 950ms, crash: leader}]\n"
	      "bugs: [raft.drops-early-reads]\n");
	run_seed(1);
	expect_rule(RULE_REQUEST_DROPPED);
	replace();
	changed.declare = NULL;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	close_theatres();
}

static void one_unanswered_request_is_reported_unless_a_fault_explains_it(void)
{
	const char *abd = "protocol: abd, nodes: 3, app: register";
	const char *only_drops = "strict: true, waive: [request-slow]";
	const struct {
		const char *cluster, *patience, *run, *faults;
		void (*handler)(struct env *, void *, const struct request *);
		unsigned missed;
		enum verdict verdict;
	} cases[] = {
		{single, "100ms", "strict: true", "", swallows_one, 0, HOLDS},
		{abd, "0s", "strict: true", "", swallows_one, 1, UNKNOWN},
		{raft3, "0s", "", "", swallows_one, 1, VIOLATED},
		{raft3, "0s", "safety_only: true", "", swallows_one, 1, UNKNOWN},
		{raft3, "0s", "", "", holds_one_for_long, 0, HOLDS},
		{raft3, "0s", "strict: true", "", holds_one_for_long, 1, UNKNOWN},
		{raft3, "0s", only_drops, "", holds_one_for_long, 0, HOLDS},
		{abd, "0s", only_drops, "", swallows_one, 1, UNKNOWN},
		{raft3, "0s", "", "{at: 500ms, crash: leader, for: 100ms}", swallows_one, 1,
		 UNKNOWN},
		{raft3, "0s", "", "{at: 5s, crash: leader, for: 1s}", swallows_one, 1, UNKNOWN},
		{raft3, "0s", "", "{at: 3s, isolate: leader, for: 1s}", NULL, 0, HOLDS},
		{abd, "0s", "strict: true", "{at: 2800ms, pause: n1, for: 1ms}", swallows_one, 0,
		 HOLDS},
		{abd, "0s", "", "{at: 3s, loss: clients -> all, share: 50%}", NULL, 0, HOLDS},
	};
	char text[400];

	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(text, sizeof(text),
			 "workload: {clients: 2, arrival: poisson, rate: 20/s, mix: {read: 100%%}, "
			 "patience: %s}\nrun: {duration: 8s, %s}\nfaults: [%s]\n",
			 cases[i].patience, cases[i].run, cases[i].faults);
		parse(cases[i].cluster, text);
		memset(&aside, 0, sizeof(aside));
		replace();
		changed.request = cases[i].handler ? cases[i].handler : original->request;
		run_seed(1);
		EQUAL(result.verdict, cases[i].verdict);
		EQUAL(obligations_entry(&result.obligations, OBLIGATION_REQUEST_ANSWERED, "")
			      ->missed,
		      cases[i].missed);
		EQUAL(obligations_total(&result.obligations, OBLIGATION_REQUEST_PROMPT).missed,
		      cases[i].handler && !cases[i].missed);
	}
	close_theatres();
}

/* No election can end if sending its messages takes longer than its timeout. */
static void only_a_cpu_that_prevents_elections_excuses_a_wait(void)
{
	char text[300];

	open_theatres();
	for (unsigned is_slow = 0; is_slow < 2; is_slow++) {
		snprintf(text, sizeof(text),
			 "workload: {clients: 2, arrival: poisson, rate: 20/s, mix: {read: 100%%}, "
			 "patience: 0s}\n"
			 "process: {messages: {nodes: {send: %s}}}\nrun: {duration: 8s, "
			 "safety_only: true}\n",
			 is_slow ? "400ms" : "1ms");
		parse(raft3, text);
		memset(&aside, 0, sizeof(aside));
		replace();
		changed.request = is_slow ? original->request : swallows_one;
		run_seed(1);
		EQUAL(obligations_total(&result.obligations, OBLIGATION_REQUEST_ANSWERED).missed,
		      !is_slow);
	}
	close_theatres();
}

static void a_slow_read_does_not_excuse_a_dropped_write(void)
{
	open_theatres();
	parse(raft3, "workload: {clients: 2, arrival: poisson, rate: 40/s, patience: 0s,\n"
		     "  mix: {read: 50%, write: 50%}}\nrun: {duration: 8s}\n");
	replace();
	changed.boot = boot_afresh;
	changed.request = starves_read_then_drops_write;
	const struct timer_type timers[] = {
		original->timers[0], {original->timers[1].name, releases_when_idle}, {0}};

	changed.timers = timers;
	run_seed(1);
	expect_rule(RULE_REQUEST_DROPPED);
	CU_ASSERT(result.check.first.request != aside.request.id);
	close_theatres();
}

static void the_report_names_the_operation_and_shows_its_messages(void)
{
	shell_begin();
	EQUAL(shell("\"$ORDEAL\" run \"$HERE\"/tests/data/verdicts/unanswered-probe.yaml --jobs 1 "
		    "--no-plots --verbose > report"),
	      0);
	EQUAL(shell("grep -E 'k0 \\(operation [0-9]+ of c[0-9], sent to n[0-9]+' report"), 0);
	EQUAL(shell("grep -E 'c[0-9] +unanswered since' report"), 0);
	EQUAL(shell("grep -E 'n[0-9]+ +received operation [0-9]+: .* from c[0-9]' report"), 0);
	EQUAL(shell("grep -E 'n[0-9] sent redirect operation' report"), 0);
	EQUAL(shell("grep '\"unanswered\"' out/unanswered-probe/seed-*/verdict.json"), 0);
	shell_end();
}

/* Each has an exit status of 0 only if all its seeds are safe and live. */
static void correct_clusters_recover_within_the_bounds(void)
{
	static const char *const names[] = {"dynamo-usefulness", "dynamo-core-heal",
					    "slow-view-service", "small-layer-core-heal"};
	char line[200];

	shell_begin();
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
		snprintf(
			line, sizeof(line),
			"\"$ORDEAL\" run \"$HERE\"/tests/data/verdicts/%s.yaml --jobs 1 --no-plots "
			"> report",
			names[i]);
		EQUAL(shell(line), 0);
		CONTAINS(shell_text("report"), "PASS: safe, ");
	}
	shell_end();
}

CU_TestInfo responses_tests[] = {
	{"a response after the next request is violated with any number of clients",
	 a_response_after_the_next_request_is_violated_with_any_number_of_clients},
	{"a retry does not hide a lost wakeup", a_retry_does_not_hide_a_lost_wakeup},
	{"a request that only one node holds is found on any node",
	 a_request_that_only_one_node_holds_is_found_on_any_node},
	{"the only server must not rely on retries", the_only_server_must_not_rely_on_retries},
	{"another server may leave a request to the retry",
	 another_server_may_leave_a_request_to_the_retry},
	{"each operation type is checked at each server",
	 each_operation_type_is_checked_at_each_server},
	{"a new leader may drop a request unless it declares otherwise",
	 a_new_leader_may_drop_a_request_unless_it_declares_otherwise},
	{"one unanswered request is reported unless a fault explains it",
	 one_unanswered_request_is_reported_unless_a_fault_explains_it},
	{"a slow read does not excuse a dropped write",
	 a_slow_read_does_not_excuse_a_dropped_write},
	{"the report names the operation and shows its messages",
	 the_report_names_the_operation_and_shows_its_messages},
	{"correct clusters recover within the bounds", correct_clusters_recover_within_the_bounds},
	{"only a CPU that prevents elections excuses a wait",
	 only_a_cpu_that_prevents_elections_excuses_a_wait},
	CU_TEST_INFO_NULL,
};
