/* The probes after the final reads, on protocols with a changed handler and on the mock store. */
#include "sim/check/rules.h"
#include "sim/results/metrics/metrics.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

#define REGISTER "protocol: single, nodes: 1, app: register"
#define TWOPC    "protocol: twopc, nodes: 3, app: kv"
#define SAFETY   "safety_only: true"
#define SHORT    "end_on_recovery: true"

enum scope {
	NOTHING,
	KEY_5,
	READS_OF_5,
	REMAINDER,
	RANGE,
	FIRST_KEY,
	WRITES,
	ACROSS,
	MOST,
	NODE,
	FULL
};
enum effect { REFUSES, DROPS, FAILS, LOSES };

static const struct probe_case {
	const char *cluster, *workload, *run;
	enum scope scope;
	enum effect effect;
	enum rule_id rule;
	const char *unmet; /* The first unmet obligation. */
} cases[] =
	{
		{REGISTER, "keys: 60", "", KEY_5, REFUSES, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60", SHORT, KEY_5, DROPS, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60", "", KEY_5, LOSES, RULE_NOT_LINEARIZABLE, NULL},
		{REGISTER, "keys: 60", "", READS_OF_5, FAILS, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60", "probe_keys: 0", KEY_5, REFUSES, RULE_NONE, NULL},
		{REGISTER, "keys: 60", SAFETY, KEY_5, FAILS, RULE_NONE, "probe-failed"},
		{REGISTER, "keys: 60000", "", REMAINDER, FAILS, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60000", "", RANGE, REFUSES, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60000, mix: {write: 100%}", "", FIRST_KEY, FAILS,
		 RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 60", SHORT, MOST, REFUSES, RULE_NONE, NULL},
		{REGISTER, "keys: 60", "", FULL, REFUSES, RULE_NONE, "probe-failed"},
		{REGISTER, "keys: 60", "", FULL, DROPS, RULE_NONE, "probe-failed"},
		{REGISTER, "keys: 60", "strict: true", FULL, REFUSES, RULE_KEY_NOT_SERVED, NULL},
		{REGISTER, "keys: 3", SHORT, WRITES, REFUSES, RULE_NEVER_SUCCEEDS, NULL},
		{REGISTER, "keys: 3", SAFETY, WRITES, REFUSES, RULE_NONE,
		 "operation-never-succeeded"},
		{REGISTER, "mix: {write: 100%}", SAFETY, WRITES, DROPS, RULE_NONE,
		 "operation-never-succeeded"},
		{REGISTER, "mix: {read: 100%}", SAFETY, WRITES, REFUSES, RULE_NONE, NULL},
		{REGISTER, "keys: 60", SAFETY ", max_events: 200", NOTHING, REFUSES, RULE_NONE,
		 NULL},
		{"protocol: abd, nodes: 3, app: register", "keys: 3", SAFETY, NODE, DROPS,
		 RULE_NONE, "not-served"},
		{TWOPC, "keys: 9, parts: 2", "", ACROSS, REFUSES, RULE_TRANSACTION_NEVER_COMMITS,
		 NULL},
		{TWOPC, "keys: 3, parts: 2", SAFETY, ACROSS, REFUSES, RULE_NONE,
		 "transaction-never-committed"},
		{TWOPC, "keys: 3, parts: 2", "waive: [transaction-never-committed]", ACROSS,
		 REFUSES, RULE_NONE, NULL},
		{TWOPC, "keys: 3, parts: 1", "", ACROSS, REFUSES, RULE_NONE, NULL},
		{"protocol: twopc, nodes: 3, app: bank", "keys: 8", "", KEY_5, REFUSES,
		 RULE_KEY_NOT_SERVED, NULL},
		{"protocol: single, nodes: 1, app: decree", "keys: 60", "", KEY_5, REFUSES,
		 RULE_NONE, "probe-failed"},
},
  *current;

static bool is_hit(struct env *env, const struct request *request)
{
	const bool writes = request->kind == REQUEST_WRITE;
	const uint64_t key = request->keys[0], last = request->keys[request->key_count - 1];

	switch (current->scope) {
	case KEY_5: return writes && (key == 5 || last == 5);
	case READS_OF_5: return !writes && key == 5;
	case REMAINDER: return writes && key % 25 == 7;
	case RANGE: return writes && key / 2400 == 7;
	case FIRST_KEY: return writes && key == history_at(theatre_world(here), 0)->key;
	case WRITES: return writes;
	case ACROSS: return key % 3 != last % 3;
	case MOST: return writes && request_number(request->id) % 10;
	case FULL: return writes && request_number(request->id) > 40; /* A bounded log. */
	case NODE: return env_self(env) == 1;
	default: return false;
	}
}

static void misbehaves(struct env *env, void *state, const struct request *request)
{
	if (!request->key_count || !is_hit(env, request))
		original->request(env, state, request);
	else if (current->effect == REFUSES)
		env_refuse(env, request->id);
	else if (current->effect == FAILS)
		env_session_over(env, request->id);
	else if (current->effect == LOSES)
		env_reply(env, request->id, &(uint64_t){1}, sizeof(uint64_t));
}

static const char *first_unmet(void)
{
	for (unsigned i = 0; i < result.obligations.count; i++)
		if (result.obligations.list[i].kind != OBLIGATION_FULL_WAIT &&
		    result.obligations.list[i].kind != OBLIGATION_READS_FINISH &&
		    obligation_is_condition(&result.obligations.list[i]))
			return obligation_names[result.obligations.list[i].kind];
	return "none";
}

/* The workload has one operation, so only the probes can find these defects. */
static void each_defect_gets_its_verdict_in_a_sparse_scenario(void)
{
	char text[200];

	open_theatres();
	for (current = cases; current < cases + sizeof(cases) / sizeof(*cases); current++) {
		snprintf(text, sizeof(text),
			 "workload: {clients: 1, operations: 1, %s}\nrun: {duration: 1s, %s}\n",
			 current->workload, current->run);
		parse(current->cluster, text);
		replace();
		changed.request = misbehaves;
		run_seed(1);
		if (result.check.first.rule_id != current->rule)
			printf("\n%s, scope %d:\n%s", current->cluster, current->scope, text);
		EQUAL(result.verdict == VIOLATED, current->rule != RULE_NONE);
		CU_ASSERT(current->rule || current->unmet || result.verdict == HOLDS);
		EQUAL(result.check.first.rule_id, current->rule);
		if (current->rule && current->effect != LOSES)
			CONTAINS(result.check.first.sentence,
				 current->scope == ACROSS
					 ? "run.waive: [transaction-never-committed]"
					 : "run.probe_keys");
		CONTAINS(first_unmet(), current->unmet ? current->unmet : "none");
	}
	close_theatres();
}

static void probes_do_not_enter_the_metrics(void)
{
	struct metrics metrics[2];

	open_theatres();
	parse(raft3, "workload: {clients: 1, think: 50ms, keys: 20}\nrun: {duration: 1s}\n");
	for (unsigned i = 0; i < 2; i++) {
		scenario->probe_keys = i * 20;
		run_seed(1);
		EQUAL(result.probes.operations > 20, i);
		metrics_of(here, scenario, &result, &metrics[i]);
		metrics_free(&metrics[i]);
	}
	CU_ASSERT(metrics[0].events_per_operation == metrics[1].events_per_operation);
	CU_ASSERT(metrics[0].messages_per_operation == metrics[1].messages_per_operation);
	close_theatres();
}

#define MOCK(command, workload, bug)                                                               \
	"$ORDEAL " command " mock.yaml --jobs 1 --set run.duration=200ms --set 'faults=[{at: "     \
	"50ms, crash: n1, for: 10ms}]' --set server.workload=" workload                            \
	" --set server.vars.bug=" bug

static void a_server_must_grant_each_lock_and_commit_on_two_keys(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/selftest/mock/*.* ."), 0);
	EQUAL(shell(MOCK("run --no-plots", "locks", "[]")), 0);
	EQUAL(shell(MOCK("run --no-plots", "locks", "stuck-lock")), 1);
	CONTAINS(shell_out(), "usefulness/key-not-served/acquire");
	EQUAL(shell(MOCK("fuzz --runs 1 --seed 2 --shrink-budget 1", "txn-list-append",
			 "abort-multi")),
	      1);
	CONTAINS(shell_out(), "usefulness/transaction-never-commits");
	EQUAL(shell(MOCK("run --no-plots --set run.safety_only=true", "txn-list-append",
			 "abort-multi")),
	      3);
	shell_end();
}

static void a_slow_cluster_owes_only_what_is_expected(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {protocol: raft, nodes: 3, app: kv}\n"
			     "network: {default: {latency: 400ms}}\nworkload: {keys: 4, parts: 2}\n"
			     "run: {duration: 2s, safety_only: true, fit: none, seeds: 1}\n"
			     "expect: [safe]\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots"), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "operation-never-succeeded");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set run.strict=true"), 3);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set 'expect=[safe, linearizable]'"), 3);
	shell_end();
}

CU_TestInfo probes_tests[] = {
	{"a slow cluster owes only what is expected", a_slow_cluster_owes_only_what_is_expected},
	{"each defect gets its verdict in a sparse scenario",
	 each_defect_gets_its_verdict_in_a_sparse_scenario},
	{"probes do not enter the metrics", probes_do_not_enter_the_metrics},
	{"a server must grant each lock and commit on two keys",
	 a_server_must_grant_each_lock_and_commit_on_two_keys},
	CU_TEST_INFO_NULL,
};
