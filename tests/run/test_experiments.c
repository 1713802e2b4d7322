/* Violations that only an experiment shows, and the policy of a search. */
#include <pthread.h>
#include <unistd.h>

#include "sim/base/text_buffer.h"
#include "sim/check/rules.h"
#include "sim/run/verdict/policy.h"
#include "sim/scenario/setting.h"
#include "sim/search/frames.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* ---- Each experiment ------------------------------------------------------------------------- */

static pid_t test_process;
static unsigned children, buggy_child; /* The bug occurs only in that child, counted from 1. */
static enum rule_id planted_rule;
static bool drops_request;

static void count_child(void)
{
	children++;
}

static void buggy_request(struct env *env, void *state, const struct request *request)
{
	const bool is_buggy = getpid() != test_process && children == buggy_child;

	ORDEAL_ASSERT(env, !(is_buggy && planted_rule == RULE_ASSERTION_FAILED));
	if (is_buggy && request->kind == REQUEST_READ) {
		size_t size;
		uint64_t response[8];
		const void *right = env_query(env, request->command, request->size, &size);

		ORDEAL_ASSERT(env, size <= sizeof(response));
		memcpy(response, right, size);
		response[0] += 1000000;
		env_reply_after(env, 0, request->id, response, size);
	} else if (request->kind == REQUEST_VOTERS) {
		env_refuse(env, request->id);
	} else if (!drops_request || request_number(request->id) != 5) {
		original->request(env, state, request);
	}
}

#define LOAD "workload: {clients: 3, rate: 20/s, arrival: constant, keys: 1, timeout: 1s, "
#define SLOW LOAD "patience: 0s}\nrun: {duration: 2s, waive: [request-slow]}\n"

static const struct experiment_case {
	const char *cluster, *settings;
	const char *changes[4]; /* Those of its first experiments, in order. */
	bool drops_request, has_metrics;
} cases[] = {
	{"protocol: single, nodes: 1, app: register", SLOW "process: {service: 300ms}\n",
	 .changes = {"without load", "with continued load"}},
	{"protocol: single, nodes: 1, app: register",
	 LOAD "patience: 0s}\nrun: {duration: 3s}\n",
	 {"without load"},
	 .drops_request = true},
	{"protocol: raft, nodes: 4, voters: 3, app: register, options: {membership: single}",
	 "faults: [{at: 600ms, crash: n1, for: 1ms}]\nrun: {duration: 1s, probe_membership: "
	 "true}\n",
	 .changes = {"without faults"}},
	{"protocol: single, nodes: 1, app: register",
	 LOAD "mix: {read: 100%}}\nnetwork: {default: {latency: 80ms}}\n"
	      "faults: [{at: 600ms, slow_disk: n1}]\nrun: {duration: 1s}\n",
	 {"without the heal"},
	 .has_metrics = true},
};

static void run_with_bug(const struct experiment_case *test, unsigned child, enum rule_id rule)
{
	children = 0;
	buggy_child = child;
	planted_rule = rule;
	drops_request = test->drops_request;
	run_scenario(here, scenario, &(struct run_options){.seed = 1, .series = test->has_metrics},
		     &result);
	EQUAL(result.verdict, child ? VIOLATED : drops_request ? UNKNOWN : HOLDS);
	EQUAL(result.check.first.rule_id, rule);
	EQUAL(result.failed_experiment, child != 0);
	if (child)
		CONTAINS(result.check.first.sentence, test->changes[child - 1]);
}

static void each_experiment_checks_safety(void)
{
	test_process = getpid();
	pthread_atfork(count_child, NULL, NULL);
	open_theatres();
	for (const struct experiment_case *test = cases; test < cases + COUNT(cases); test++) {
		parse(test->cluster, test->settings);
		replace();
		changed.request = buggy_request;
		run_with_bug(test, 0, RULE_NONE);
		for (unsigned child = 1; test->changes[child - 1]; child++) {
			run_with_bug(test, child, RULE_ASSERTION_FAILED);
			run_with_bug(test, child, RULE_NOT_LINEARIZABLE);
		}
	}
	close_theatres();
}

/* ---- Backlogs of charged work ---------------------------------------------------------------- */

enum { APPEND_ENTRIES = 2 }; /* Its position among the messages of Raft. */
static const nanoseconds charge = 20000000;
static nanoseconds delay_at_50th;

static void charges_each_request(struct env *env, void *state, const struct request *request)
{
	if (request_number(request->id) == 50)
		delay_at_50th = world_longest_delay(theatre_world(here));
	env_charge_cpu(env, charge);
	original->request(env, state, request);
}

/* A drain waits for this delay, even if no response shows any progress. */
static void the_longest_delay_includes_future_charges(void)
{
	open_theatres();
	parse("protocol: single, nodes: 1, app: register",
	      "network: {default: {latency: 1ms}}\nrun: {duration: 5s}\n"
	      "workload: {clients: 2, rate: 1000/s, arrival: constant, operations: 200,\n"
	      "  timeout: 10s, patience: 0s, mix: {read: 100%}}\n");
	replace();
	changed.request = charges_each_request;
	run_seed(1);
	CU_ASSERT(delay_at_50th > 140 * charge && delay_at_50th < 160 * charge);
	close_theatres();
}

/* The bug: n2 never follows a leader. Its log is then too short to lead. */
static void n2_ignores_entries(struct env *env, void *state, process_id from, const void *body,
			       size_t count)
{
	if (env_self(env) != 1)
		original->messages[APPEND_ENTRIES].handle(env, state, from, body, count);
}

/* The leader's backlog ends well before the bound after the heal, close to it, or long after it. */
static void run_backlogs(bool has_bug)
{
	static const char *const mixes[] = {"read: 100%", "write: 100%"};
	struct message_type messages[MESSAGE_TYPES_MAX + 1] = {0};
	uint64_t slow = 0;
	char text[400];

	for (unsigned operations = 300; operations < 1500; operations += 13) {
		snprintf(text, sizeof(text),
			 "network: {default: {latency: 10ms}}\n"
			 "workload: {clients: 2, rate: 3000/s, arrival: poisson, starts: 800ms,\n"
			 "  operations: %u, timeout: 500ms, mix: {%s}}\n"
			 "run: {duration: 1200ms, waive: [request-slow]}\n",
			 operations, mixes[operations % 2]);
		parse("protocol: raft, nodes: 3, app: register, leader: n1, "
		      "options: {reads: read-index}",
		      text);
		replace();
		changed.request = charges_each_request;
		for (unsigned i = 0; original->messages[i].name; i++)
			messages[i] = original->messages[i];
		if (has_bug)
			messages[APPEND_ENTRIES].handle = n2_ignores_entries;
		changed.messages = messages;
		run_seed(1);
		EQUAL(result.verdict == VIOLATED, has_bug);
		slow += obligations_entry(&result.obligations, OBLIGATION_REQUEST_PROMPT, "")
				->missed;
	}
	CU_ASSERT(has_bug || slow > 0);
}

static void charged_work_is_slow_but_not_stuck(void)
{
	open_theatres();
	run_backlogs(false);
	run_backlogs(true);
	close_theatres();
}

/* ---- Spot checks ----------------------------------------------------------------------------- */

/* The fault never fires, which would make each run inconclusive outside a search. */
static void a_spot_check_has_the_verdict_of_its_run(void)
{
	static const char *const protocols[] = {"raft", "multipaxos", "twopc"};
	static struct run_result repeated;
	struct complaints complaints = {0};

	shell_begin();
	open_theatres();
	for (unsigned seed = 1; seed <= 9; seed++) {
		char *path = text_printf("%s/s.yaml", getenv("T"));
		char *text = text_printf(
			"scenario: 1\nname: s\ncluster: {protocol: %s, nodes: 3, app: kv}\n"
			"run: {duration: 1s, strict: true}\n"
			"faults: [{at: 0.4s, crash: all}, {at: 0.5s, crash: random}]\n",
			protocols[seed % COUNT(protocols)]);

		shell_file("s.yaml", text);
		free(text);
		struct scenario *frame = frame_read(path, &(struct setting_list){0}, &complaints);

		CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
		const struct run_policy policy = policy_of(frame);

		text = world_text(frame, seed);
		scenario_free(scenario);
		scenario = scenario_parse("s", text, strlen(text), &complaints);
		run_scenario(here, frame, &(struct run_options){.seed = seed}, &result);
		run_scenario(here, scenario, &(struct run_options){.seed = seed, .policy = &policy},
			     &repeated);
		EQUAL(repeated.fingerprint, result.fingerprint);
		EQUAL(repeated.verdict, result.verdict);
		EQUAL(result.verdict, HOLDS);
		run_seed(seed);
		CU_ASSERT(result.verdict != HOLDS);
		scenario_free(frame);
		free(text);
		free(path);
	}
	close_theatres();
	shell_end();
}

/* ---- Commands -------------------------------------------------------------------------------- */

#define OPTIONS " --plugin ./backlog.so --jobs 1 "
#define FUZZ    "$ORDEAL fuzz s.yaml --shrink-budget 10" OPTIONS

static void begin(const char *flaw)
{
	char line[200];

	shell_begin();
	snprintf(line, sizeof(line),
		 "cc -shared -fPIC -I\"$HERE\" -DFLAW=%s \"$HERE\"/tests/data/conditions/backlog.c "
		 "-o backlog.so",
		 flaw);
	EQUAL(shell(line), 0);
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: backlog, nodes: 1, app: register}\n"
		   "network: {default: {latency: 1ms}}\ndisk: {sync: 1ms}\n"
		   "workload: {clients: 1, think: 100ms, keys: 1, timeout: 500ms, patience: 0s,\n"
		   "  mix: {read: 50%, write: 50%}}\n"
		   "run: {duration: 2s, heal: 2s, safety_only: false, warmup: 0s, seeds: 1}\n"
		   "faults: []\nplots: []\n");
}

/* The run misses its bound before 8 s, so only the drain reaches the bug. */
static void a_saved_finding_repeats_its_experiment(void)
{
	static const char *const findings[][2] = {{"ASSERTS", "/assertion-failed"},
						  {"CRASHES", "/fatal-signal"},
						  {"EXITS", "/fatal-signal"},
						  {"REJECTS_WRITES", "/not-linearizable"}};

	begin("CORRECT");
	EQUAL(shell(FUZZ "--runs 2 --set run.waive=restarts-undeclared"), 0);
	for (size_t i = 0; i < COUNT(findings); i++) {
		begin(findings[i][0]);
		EQUAL(shell(FUZZ "--runs 1"), 1);
		CONTAINS(shell_out(), findings[i][1]);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "/liveness/"));
		EQUAL(shell("$ORDEAL run found/*.yaml --seed 1" OPTIONS), 1);
		CONTAINS(shell_out(), findings[i][1]);
		CONTAINS(shell_out(), "in a repetition");
		CONTAINS(shell_text("found/latest/verdict.json"), "\"in_repetition\": true");
		EQUAL(shell("grep -e '^#.* request ' -e '^#.* BOOTED' found/*.yaml"), 1);
	}
	shell_end();
}

static void a_slow_run_reports_its_broken_guard(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\n"
		   "cluster: {protocol: multipaxos, nodes: 2, app: register,\n"
		   "  options: {window: 2048, batch: 1, pipeline: 1, snapshot: 5}}\n"
		   "network: {default: {latency: 10ms}}\nworkload: {clients: 1, operations: 1}\n"
		   "run: {duration: 2s, waive: [request-slow], warmup: 0s, seeds: 1}\nplots: []\n"
		   "faults: [{at: 2s, dismiss: leader}]\n");
	EQUAL(shell("$ORDEAL run s.yaml --bug multipaxos.drops-before-durable"), 1);
	CONTAINS(shell_out(), "finding multipaxos/log-guards/");
	CONTAINS(shell_text("out/latest/verdict.json"), "too slow for this check");
	shell_end();
}

/* The backlog ends just before the deadline. The open operation was dropped, and is not yet due. */
static void a_late_response_excuses_only_a_working_system(void)
{
	static const char *const flaws[] = {"CORRECT", "HANGS", "IGNORES_WRITES"};

	for (size_t i = 0; i < COUNT(flaws); i++) {
		begin(flaws[i]);
		EQUAL(shell("$ORDEAL run s.yaml" OPTIONS "--set run.duration=4530ms "
			    "--set run.heal=4530ms | tr -s '\\n ' ' '"),
		      0);
		CONTAINS(shell_out(), "/operations-pending");
		EQUAL(strstr(shell_out(), "slow, not stuck") != NULL, i == 0);
	}
	shell_end();
}

static void a_strict_search_needs_service_under_load(void)
{
	begin("REFUSES_LOAD");
	EQUAL(shell(FUZZ "--runs 4"), 0);
	EQUAL(shell(FUZZ "--runs 4 --set run.strict=true"), 3);
	CONTAINS(shell_out(), "never-served-under-load");
	EQUAL(shell(FUZZ "--runs 4 --set run.strict=true --set run.duration=3s --set run.heal=3s"),
	      0);
	/* A fault explains the stall. */
	EQUAL(shell(FUZZ "--runs 4 --set run.strict=true --set 'faults=[{at: 0s, pause: n1}]'"), 0);
	shell_end();
}

#define BATCH "$ORDEAL fuzz batch.yaml --runs 5 --jobs 1"

/* It does serve after the sampler has ended the load. */
static void a_server_that_starves_its_batch_does_not_pass(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/conditions/batch.* . && " BATCH), 3);
	CONTAINS(shell_out(), "never-served-under-load");
	EQUAL(shell(BATCH " --set server.vars.variant=correct"), 0);
	shell_end();
}

#define SEARCH   "$ORDEAL fuzz s.yaml --jobs 1 --runs 12 "
#define EVIDENCE " --verbose | grep 'fault-never-fired-in-search, fault 2'"

static void a_fault_must_fire_in_some_run(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "run: {duration: 1s, heal: 1s, seeds: 1}\n"
			     "faults: [{at: 0s, crash: random}, {at: 0.5s, crash: n1}]\n");
	EQUAL(shell(SEARCH "--set run.strict=true"), 0);
	EQUAL(shell(SEARCH EVIDENCE " >whole && ! grep '12 of 12' whole"), 0);
	EQUAL(shell("for i in 1 2; do " SEARCH "--shard $i/2 --db $i.db || exit; done; "
		    "$ORDEAL merge 1.db 2.db" EVIDENCE " | cmp - whole"),
	      0);
	EQUAL(shell("sed -i s/random/n1/ s.yaml; " SEARCH), 3);
	CONTAINS(shell_out(), "fault-never-fired-in-search");
	EQUAL(shell("for i in 1 2; do " SEARCH "--shard $i/2 --db n$i.db; done; "
		    "$ORDEAL merge n1.db n2.db"),
	      3);
	EQUAL(shell(SEARCH "--set run.waive=fault-never-fired"), 0);
	shell_end();
}

CU_TestInfo experiments_tests[] = {
	{"each experiment checks safety", each_experiment_checks_safety},
	{"the longest delay includes future charges", the_longest_delay_includes_future_charges},
	{"charged work is slow, but not stuck", charged_work_is_slow_but_not_stuck},
	{"a spot check has the verdict of its run", a_spot_check_has_the_verdict_of_its_run},
	{"a saved finding repeats its experiment", a_saved_finding_repeats_its_experiment},
	{"a slow run reports its broken guard", a_slow_run_reports_its_broken_guard},
	{"a late response excuses only a working system",
	 a_late_response_excuses_only_a_working_system},
	{"a strict search needs service under load", a_strict_search_needs_service_under_load},
	{"a server that starves its batch does not pass",
	 a_server_that_starves_its_batch_does_not_pass},
	{"a fault must fire in some run of a search", a_fault_must_fire_in_some_run},
	CU_TEST_INFO_NULL,
};
