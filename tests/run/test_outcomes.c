/* Errors of unknown outcome. Most cases of servers are in supervisor/clients/situations.txt. */
#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"
#include "tests/samples.h"

#define CRASH  "faults: [{at: 1s, crash: n1, for: 100ms}]\n"
#define STRICT "run: {duration: 5s, strict: true}\n"

static struct defect {
	const char *settings;
	void (*respond)(struct env *env, request_id id);
	unsigned from_ms, count; /* So many writes fail, from this time. */
	bool is_reported;
} defect;

static void request_fails(struct env *env, void *state, const struct request *request)
{
	if (request->kind == REQUEST_WRITE && defect.count &&
	    env_now(env) / 1000000 >= defect.from_ms) {
		defect.count--;
		defect.respond(env, request->id);
	} else {
		original->request(env, state, request);
	}
}

static void check(const char *cluster, struct defect planted)
{
	open_theatres();
	defect = planted;
	parse(cluster, defect.settings);
	replace();
	changed.request = request_fails;
	run_seed(1);
	EQUAL(defect.count, 0);
	EQUAL(result.verdict, defect.is_reported ? UNKNOWN : HOLDS);
	if (defect.is_reported)
		CONTAINS(result.reason_id, "outcome-unknown");
	close_theatres();
}

static void unexplained_errors_count(void)
{
	check(single, (struct defect){STRICT, env_session_over, 3000, 1, true});
	check(single, (struct defect){STRICT CRASH, env_session_over, 500, 1, true});
	check("protocol: abd, nodes: 1, app: register",
	      (struct defect){STRICT, env_session_over, 3000, 1, true});
}

static void explained_errors_pass(void)
{
	check(single, (struct defect){STRICT, env_refuse, 3000, 9, false});
	check(single, (struct defect){STRICT, env_session_over, 0, 9, false});
	check(single, (struct defect){STRICT CRASH, env_session_over, 1100, 20, false});
	check(raft3, (struct defect){STRICT, env_session_over, 3000, 1, false});
	check(single, (struct defect){"run: {duration: 5s, strict: false}\n", env_session_over,
				      3000, 9, false});
}

static void each_client_may_find_one_broken_connection(void)
{
	check(single, (struct defect){STRICT CRASH, env_session_over, 3000, 3, false});
	check(single, (struct defect){STRICT CRASH, env_session_over, 3000, 4, true});
}

static void a_router_may_not_know_the_outcome_of_a_retry(void)
{
	static const char text[] =
		"scenario: 1\ncluster: [{group: store, protocol: threepc, nodes: 5},\n"
		"  {group: front, protocol: router, nodes: 2, asks: [store], app: kv}]\n"
		"workload: {rate: 120/s, keys: 2, parts: 2, timeout: 3s}\nrun: {duration: 3s}\n";

	for (unsigned is_broken = 0; is_broken < 2; is_broken++) {
		open_theatres();
		scenario = scenario_parse("s", text, strlen(text), &(struct complaints){0});
		CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
		/* This router gives up at once, before any retry. */
		defect = (struct defect){NULL, env_session_over, 2000, is_broken, is_broken};
		original = scenario->groups[1].protocol;
		changed = *original;
		changed.request = request_fails;
		scenario->groups[1].protocol = &changed;
		run_seed(samples_seed(1));
		EQUAL(result.verdict, is_broken ? UNKNOWN : HOLDS);
		close_theatres();
	}
}

static void a_preempted_proposer_passes(void)
{
	shell_begin();
	shell_file("s.yaml",
		   "scenario: 1\nname: s\ncluster: {protocol: caspaxos, nodes: 3, app: register}\n"
		   "network: {default: {latency: exponential(mean=2ms)}}\n"
		   "workload: {clients: 6, keys: 1, random_server: true,\n"
		   "  mix: {read: 34%, write: 33%, cas: 33%}}\nrun: {duration: 2s, seeds: 1}\n");
	EQUAL(shell("cc -shared -fPIC -I\"$HERE\" \"$HERE\"/tests/plugin/outside/caspaxos.c -o "
		    "p.so && "
		    "$ORDEAL run s.yaml --plugin ./p.so --no-plots --trace && "
		    "[ $(grep -c 'outcome unknown' out/latest/trace.txt) -gt 9 ] && "
		    "! grep outcome-unknown out/latest/verdict.json"),
	      0);
	shell_end();
}

/* ---- HTTP status 503 ------------------------------------------------------------------------- */

struct policy {
	enum test_level level;
	const char *arguments; /* Of shedding_server.c. */
	const char *flags;     /* Of `ordeal run`. */
};

static void check_policies(const struct policy *policies, int status, const char *output)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\n"
			     "server:\n"
			     "  command: ./server {{policy}}\n"
			     "  vars: {policy: []}\n"
			     "  ports: {client: 7000}\n"
			     "  client:\n"
			     "    type: http\n"
			     "    read: {path: '/r/{{key}}/0/0'}\n"
			     "    write: {path: '/w/{{key}}/{{value}}/0'}\n"
			     "    cas: {path: '/c/{{key}}/{{value}}/{{expected}}'}\n"
			     "  timeout: 200ms\n"
			     "cluster: {nodes: 1}\n"
			     "workload: {clients: 3, keys: 4, rate: 30/s, arrival: poisson}\n"
			     "run: {duration: 4s, strict: true}\n");
	EQUAL(shell("cc -o server \"$HERE\"/tests/selftest/programs/shedding_server.c"), 0);
	for (const struct policy *policy = policies; policy->arguments; policy++) {
		if (policy->level > test_level())
			continue;
		char *command = text_printf(
			"$ORDEAL run s.yaml --no-plots --set 'server.vars.policy=[%s]' %s",
			policy->arguments, policy->flags);

		assert_equal(shell(command), status, command, __FILE__, __LINE__);
		EQUAL(shell("grep -q '\"503 ' out/latest/verdict.json && cat "
			    "out/latest/verdict.json"),
		      0);
		CONTAINS(shell_out(), output);
		free(command);
	}
	shell_end();
}

static void a_503_without_load_is_an_error(void)
{
	static const struct policy policies[] = {{LEVEL_QUICK, "every, 4", ""},
						 {LEVEL_FULL, "every, 2", ""},
						 {LEVEL_FULL, "every, 40", ""},
						 {LEVEL_FULL, "random, 5", ""},
						 {LEVEL_FULL, "random, 80", ""},
						 {LEVEL_FULL, "key, 3", ""},
						 {0}};

	check_policies(policies, 3, "without load: 503");
}

static void rate_limits_and_standbys_pass(void)
{
	static const struct policy policies[] = {
		{LEVEL_QUICK, "bucket, 50", ""},
		{LEVEL_FULL, "bucket, 4000", ""},
		{LEVEL_FULL, "key-bucket, 3000", ""},
		{LEVEL_FULL, "window, 1000", ""},
		{LEVEL_FULL, "window, 10000", ""},
		{LEVEL_FULL, "busy, 20", ""},
		{LEVEL_FULL, "outage, 800", ""},
		{LEVEL_FULL, "shards, 2", "--set cluster.nodes=2"},
		{LEVEL_FULL, "shards, 4", "--set cluster.nodes=2 --set 'run.waive=[not-served]'"},
		{0}};

	check_policies(policies, 0, "\"verdict\": \"holds\"");
}

CU_TestInfo outcomes_tests[] = {
	{"one error in an undisturbed cluster fails a strict run", unexplained_errors_count},
	{"refusals, start-up, recovery and expired sessions do not", explained_errors_pass},
	{"each client may find one broken connection", each_client_may_find_one_broken_connection},
	{"a router may not know the outcome of a retry",
	 a_router_may_not_know_the_outcome_of_a_retry},
	{"a preempted proposer of CASPaxos passes", a_preempted_proposer_passes},
	{"a status 503 that does not depend on load is an error", a_503_without_load_is_an_error},
	{"rate limits, standbys and a brief outage pass", rate_limits_and_standbys_pass},
	CU_TEST_INFO_NULL};
