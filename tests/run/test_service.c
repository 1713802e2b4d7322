/* The service check, on protocols with a changed handler and on a small server. */
#include "sim/check/rules.h"
#include "sim/run/after_heal/liveness.h"
#include "sim/world/world.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define MS INT64_C(1000000)

enum { ANY = 255, SEEDS = 3 };
enum denial { REFUSE, POSTPONE, CYCLE, FAIL, DROP, DENIALS };

/* ---- Denied service -------------------------------------------------------------------------- */

static struct flaw {
	enum denial denial;
	unsigned node, operation; /* Either may be ANY. */
	nanoseconds until;        /* It lasts from 900 ms until then, or for ever if that is 0. */
} flaw;

static bool is_denied(struct env *env, const struct request *request)
{
	const struct history_record *invocation = history_invocation(theatre_world(here),
								     request->id);

	return env_now(env) >= 900 * MS && (!flaw.until || env_now(env) < flaw.until) &&
	       (flaw.node == ANY || flaw.node == env_self(env)) &&
	       (flaw.operation == ANY || (invocation && invocation->operation == flaw.operation));
}

static void denies(struct env *env, void *state, const struct request *request)
{
	if (!is_denied(env, request))
		original->request(env, state, request);
	else if (flaw.denial == REFUSE)
		env_refuse(env, request->id);
	else if (flaw.denial == POSTPONE)
		env_redirect(env, request->id, env_self(env));
	else if (flaw.denial == CYCLE)
		env_redirect(env, request->id, env_self(env) == 0);
	else if (flaw.denial == FAIL)
		env_session_over(env, request->id);
}

static const char *const loops[] = {"clients: 1, think: 50ms",
				    "clients: 3, arrival: poisson, rate: 20/s"};

static void prepare(const char *cluster, const char *loop, const char *run, const char *rest)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "network: {default: {latency: 2ms}}\nworkload: {%s, timeout: 400ms}\n"
		 "run: {duration: 1s%s}\n%s",
		 loop, run, rest);
	parse(cluster, text);
	replace();
	changed.request = denies;
}

static void expect_rule(enum rule_id rule)
{
	EQUAL(result.verdict, VIOLATED);
	EQUAL(result.check.first.rule_id, rule);
}

static void one_operation_type_that_stops_working_is_violated(void)
{
	open_theatres();
	for (unsigned i = 0; i < DENIALS * 3 * 2; i++) {
		flaw = (struct flaw){.denial = (enum denial)(i % DENIALS),
				     .node = ANY,
				     .operation = i / DENIALS % 3};
		prepare(raft3, loops[i / DENIALS / 3], "", "");
		run_seed(i + 1);
		EQUAL(result.verdict, VIOLATED);
		EQUAL(judges[result.check.first.judge].part_of, PART_OF_LIVE);
		CU_ASSERT(result.check.verdict[JUDGE_USEFULNESS] != HOLDS);
		/* An error is a response. */
		if (flaw.denial == REFUSE || flaw.denial == FAIL)
			expect_rule(RULE_NEVER_SUCCEEDS);
	}
	close_theatres();
}

/* With one client and one key, a `cas` has a mismatch if it directly follows an append. */
static void fails_matches(struct env *env, void *state, const struct request *request)
{
	enum { APPEND = 3, CAS };
	struct world *world = theatre_world(here);
	const struct history_record *invocation = history_invocation(world, request->id);
	size_t count = history_count(world);

	if (invocation && invocation->operation == CAS &&
	    (count < 2 || history_at(world, count - 2)->operation != APPEND))
		env_session_over(env, request->id);
	else
		original->request(env, state, request);
}

static void a_mismatch_does_not_show_that_cas_works(void)
{
	open_theatres();
	prepare("protocol: raft, nodes: 1, app: kv",
		"clients: 1, think: 20ms, keys: 1, mix: {put: 20%, append: 40%, cas: 40%}", "", "");
	changed.request = original->request;
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	changed.request = fails_matches;
	run_seed(1);
	expect_rule(RULE_NEVER_SUCCEEDS);
	CONTAINS(result.check.first.sentence, "except to report a mismatch");
	close_theatres();
}

static void an_operation_type_may_recover_within_the_bound(void)
{
	open_theatres();
	prepare(single, loops[1], "", "");
	flaw = (struct flaw){.denial = REFUSE, .node = ANY, .operation = 1};
	flaw.until = 1000 * MS + (LIVENESS_SETTLE_PATIENCES - 1) * scenario_patience(scenario);
	run_seed(1);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(result.ended >= flaw.until);
	close_theatres();
}

static void a_node_that_never_responds_is_violated_in_every_seed(void)
{
	static const char *const clusters[] = {"protocol: raft, nodes: 3, app: register",
					       "protocol: abd, nodes: 3, app: register"};

	open_theatres();
	for (unsigned i = 0; i < 3 * 2 * 2 * SEEDS; i++) {
		flaw = (struct flaw){.denial = DROP, .node = i % 3, .operation = ANY};
		prepare(clusters[i / 3 % 2], loops[i / 6 % 2], "", "");
		run_seed(i + 1);
		/* A leader that ignores its clients serves none. */
		if (world_leader(theatre_world(here), 0) == flaw.node)
			EQUAL(result.verdict, VIOLATED);
		else
			expect_rule(RULE_REQUEST_DROPPED);
	}
	close_theatres();
}

static void a_heal_of_a_quorum_checks_exactly_the_restored_nodes(void)
{
	unsigned restored = 0, lost = 0;

	open_theatres();
	for (unsigned seed = 1; seed <= 4 * SEEDS; seed++) {
		flaw = (struct flaw){.denial = DROP, .node = seed % 3, .operation = ANY};
		prepare(raft3, loops[1], ", heal_mode: core", "");
		run_seed(seed);
		bool available = liveness_available(theatre_world(here)) >> flaw.node & 1;

		EQUAL(result.verdict, available ? VIOLATED : HOLDS);
		++*(available ? &restored : &lost);
		flaw = (struct flaw){.denial = FAIL, .node = ANY, .operation = 1};
		run_seed(seed);
		expect_rule(RULE_NEVER_SUCCEEDS);
	}
	CU_ASSERT(restored && lost);
	close_theatres();
}

static void a_node_may_refuse_unless_every_node_must_serve(void)
{
	static const enum denial denials[] = {REFUSE, POSTPONE, FAIL};
	static const char cluster[] = "protocol: abd, nodes: 3, app: register";
	char name[8];

	open_theatres();
	for (unsigned i = 0; i < 3 * 3 * 2; i++) {
		flaw = (struct flaw){
			.denial = denials[i % 3], .node = i / 3 % 3, .operation = i / 9 ? 1 : ANY};
		endpoint_name((endpoint_t)flaw.node, name);
		prepare(cluster, loops[i % 2], "", "");
		run_seed(i + 1);
		EQUAL(result.verdict, UNKNOWN);
		EQUAL(obligations_entry(&result.obligations, OBLIGATION_NODE_SERVES, name)->missed,
		      1);
		prepare(cluster, loops[i % 2], ", every_node_serves: true", "");
		run_seed(i + 1);
		expect_rule(RULE_NODE_DOES_NOT_SERVE);
		CU_ASSERT(strstr(result.check.first.sentence, name) ==
			  strstr(result.check.first.sentence, "through ") + strlen("through "));
	}
	close_theatres();
}

static void stands_by(struct env *env, void *state, const struct request *request)
{
	if (env_self(env) == 0)
		original->request(env, state, request);
	else
		env_refuse(env, request->id);
}

/* Returns the length of a run in which n2 and n3 refuse every request, or serve like n1. */
static nanoseconds length_with(bool standbys, const char *run)
{
	prepare("protocol: abd, nodes: 3, app: register", "clients: 1, think: 50ms, keys: 1", run,
		"");
	changed.request = standbys ? stands_by : original->request;
	run_seed(1);
	EQUAL(obligations_entry(&result.obligations, OBLIGATION_NODE_SERVES, "n2, n3")->missed,
	      standbys);
	return result.ended;
}

/* A refusal must last through one idle timeout. */
static void standbys_lengthen_only_a_run_that_they_fail(void)
{
	open_theatres();
	const nanoseconds usual = length_with(false, ", strict: false"),
			  timeout = scenario_patience(scenario);

	CU_ASSERT(length_with(true, ", strict: false") < usual + 2 * timeout);
	EQUAL(result.verdict, HOLDS);
	const nanoseconds strict = length_with(false, ", strict: true");

	CU_ASSERT(length_with(true, ", strict: true, waive: [not-served]") < strict + 2 * timeout);
	EQUAL(result.verdict, HOLDS);
	CU_ASSERT(length_with(true, ", strict: true") >
		  usual + LIVENESS_SETTLE_PATIENCES * timeout);
	EQUAL(result.verdict, UNKNOWN);
	close_theatres();
}

static void a_redirect_to_the_leader_counts_as_service(void)
{
	open_theatres();
	for (unsigned seed = 1; seed <= SEEDS; seed++) {
		parse(raft3, "run: {duration: 1s, every_node_serves: true, heal_mode: random}\n");
		run_seed(seed);
		EQUAL(result.verdict, HOLDS);
		EQUAL(result.check.verdict[JUDGE_USEFULNESS], HOLDS);
	}
	close_theatres();
}

/* Each probe uses another client, and all of them remember the leader that the heal has cut off. */
static void probes_avoid_a_leader_that_the_heal_left_out(void)
{
	open_theatres();
	parse("protocol: raft, nodes: 3, app: register, options: {check_quorum: false}",
	      "workload: {clients: 200, rate: 1000/s, arrival: poisson, operations: 400,\n"
	      "  starts: 500ms, timeout: 2s, patience: 0s}\n"
	      "run: {duration: 2s, heal_mode: random}\n");
	for (unsigned seed = 1; seed <= 12; seed++) {
		run_seed(seed);
		EQUAL(result.check.verdict[JUDGE_LIVENESS], HOLDS);
	}
	close_theatres();
}

/* ---- Programs -------------------------------------------------------------------------------- */

/* A client program with one file for each register. Each write takes 10 ms.
 * After a restart, writes fail with $CODE if it is set. The third boot never becomes ready. */
static const char store[] =
	"get() { v=${line#*\\\"$1\\\":}; v=${v%%[,\\}]*}; }\n"
	"say() { echo \"{\\\"in_reply_to\\\":$id,\\\"type\\\":\\\"$1\\\"$2}\"; }\n"
	"fail() { say error \",\\\"code\\\":$1,\\\"text\\\":\\\"$2\\\"\"; }\n"
	"while read -r line; do get msg_id; id=$v; get key; key=$v; case $line in\n"
	"*'\"init\"'*) say init_ok ;;\n"
	"*'\"read\"'*) v=null; [ -s k$key ] && read -r v < k$key; say read_ok "
	"\",\\\"value\\\":$v\" ;;\n"
	"*) if [ \"$CODE\" ] && [ $(wc -l < boots) -gt 1 ]; then fail $CODE 'disk is gone'\n"
	"   elif ! mkdir /run/lock.d 2>/dev/null; then fail 13 'database is locked'\n"
	"   else get value; echo $v > new; sleep 0.01; $SYNC; mv new k$key; $SYNC\n"
	"        rmdir /run/lock.d; say write_ok; fi ;;\n"
	"esac; done\n";

static int run_store(const char *env, const char *rest)
{
	char text[1000];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: store\ncluster: {nodes: 1}\nserver:\n"
		 "  command: [sh, -c, 'echo >> boots; sync; [ $(wc -l < boots) -lt 3 ] && echo "
		 "ready; "
		 "exec sleep infinity']\n"
		 "  ready: ready\n  file_system: ordered\n  env: {%s}\n"
		 "  client: {type: program, command: 'sh {{cwd}}/store.sh', operations: [read, "
		 "write]}\n%s",
		 env, rest);
	shell_file("store.sh", store);
	shell_file("store.yaml", text);
	return shell("\"$ORDEAL\" run store.yaml --jobs 1 --no-plots > report; status=$?; "
		     "tr -s ' \\n' ' ' < report; exit $status");
}

static void an_error_with_an_unknown_outcome_is_a_response(void)
{
	shell_begin();
	EQUAL(run_store("SYNC: sync", "workload: {clients: 8, rate: 5/s, arrival: poisson}\n"
				      "run: {duration: 1s}\n"),
	      3);
	CONTAINS(shell_out(), "unknown/outcome-unknown");
	shell_end();
}

static void the_report_quotes_a_persistent_error(void)
{
	static const char *const codes[] = {"CODE: '11'", "CODE: '13'", "CODE: '14'"};
	char env[40];

	shell_begin();
	for (unsigned i = 0; i < sizeof(codes) / sizeof(codes[0]) && i < by_level(1, 1, 3); i++) {
		snprintf(env, sizeof(env), "SYNC: sync, %s", codes[i]);
		EQUAL(run_store(
			      env,
			      "workload: {clients: 1, rate: 10/s, arrival: constant}\n"
			      "run: {duration: 1s}\nfaults: [{at: 700ms, crash: n1, for: 10ms}]\n"),
		      1);
		CONTAINS(shell_out(), "n1 responded with");
		CONTAINS(shell_out(), "disk is gone");
	}
	shell_end();
}

static void a_lost_write_is_reported_before_a_liveness_violation(void)
{
	shell_begin();
	EQUAL(run_store("SYNC: 'true'",
			"workload: {clients: 1, keys: 3, rate: 20/s, arrival: constant}\n"
			"run: {duration: 2s}\n"
			"faults: [{at: 1s, power_cut: n1, for: 10ms}, {at: 1900ms, crash: n1, for: "
			"10ms}]\n"),
	      1);
	CONTAINS(shell_out(), "finding server/linearizability/not-linearizable");
	CONTAINS(shell_out(), "FAIL: seed 1 violated linearizability and liveness");
	shell_end();
}

CU_TestInfo service_tests[] = {
	{"one operation type that stops working is violated",
	 one_operation_type_that_stops_working_is_violated},
	{"a mismatch does not show that `cas` works", a_mismatch_does_not_show_that_cas_works},
	{"an operation type may recover within the bound",
	 an_operation_type_may_recover_within_the_bound},
	{"a node that never responds is violated in every seed",
	 a_node_that_never_responds_is_violated_in_every_seed},
	{"a heal of a quorum checks exactly the restored nodes",
	 a_heal_of_a_quorum_checks_exactly_the_restored_nodes},
	{"a node may refuse unless every node must serve",
	 a_node_may_refuse_unless_every_node_must_serve},
	{"standbys lengthen only a run that they fail",
	 standbys_lengthen_only_a_run_that_they_fail},
	{"a redirect to the leader counts as service", a_redirect_to_the_leader_counts_as_service},
	{"an error with an unknown outcome is a response",
	 an_error_with_an_unknown_outcome_is_a_response},
	{"probes avoid a leader that the heal left out",
	 probes_avoid_a_leader_that_the_heal_left_out},
	{"the report quotes a persistent error", the_report_quotes_a_persistent_error},
	{"a lost write is reported before a liveness violation",
	 a_lost_write_is_reported_before_a_liveness_violation},
	CU_TEST_INFO_NULL,
};
