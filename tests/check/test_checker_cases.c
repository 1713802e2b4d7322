/* Whole runs of the scenarios in tests/data/checkers, through the command line. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <jansson.h>

/* Enters a folder with the inputs and, unless `plugin` is NULL, builds that plug-in. */
static void begin(const char *plugin)
{
	char line[200];

	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/checkers/* ."), 0);
	if (!plugin)
		return;
	snprintf(line, sizeof(line), "cc -shared -fPIC -I\"$HERE\" -o %s.so %s.c", plugin, plugin);
	EQUAL(shell(line), 0);
}

static int run(const char *scenario, const char *options)
{
	char line[200];

	snprintf(line, sizeof(line), "\"$ORDEAL\" run %s.yaml --jobs 1 --no-plots %s", scenario,
		 options);
	return shell(line);
}

/* Asserts a checker's verdict in seed 1 of a scenario that was run. */
static void expect_verdict(const char *scenario, const char *checker, const char *expected)
{
	const char *verdict = "";
	char path[200];

	snprintf(path, sizeof(path), "out/%s/seed-1/verdict.json", scenario);
	json_t *root = json_loads(shell_text(path), 0, NULL);
	const json_t *rows = json_object_get(root, "judges");

	for (size_t i = 0; i < json_array_size(rows); i++) {
		const json_t *row = json_array_get(rows, i);

		if (strcmp(json_string_value(json_object_get(row, "judge")), checker) == 0)
			verdict = json_string_value(json_object_get(row, "verdict"));
	}
	CONTAINS(verdict, expected);
	json_decref(root);
}

static void a_torn_transaction_fails_unless_it_is_expected(void)
{
	begin(NULL);
	EQUAL(run("torn-transaction", ""), 1);
	expect_verdict("torn-transaction", "one-decision", "violated");
	EQUAL(shell("echo 'expect: [violation: {of: one-decision, within: 1}]' >> "
		    "torn-transaction.yaml"),
	      0);
	EQUAL(run("torn-transaction", ""), 0);
	shell_end();
}

static void a_protocol_that_declares_happens_once_is_checked(void)
{
	begin("flawed");
	EQUAL(run("applies-twice", "--seed 1 --plugin ./flawed.so"), 1);
	expect_verdict("applies-twice", "exactly-once", "violated");
	EQUAL(shell("sed -i 's/app: register/app: decree/; s/mix: {[^}]*}/mix: {propose: 100%}/' "
		    "applies-twice.yaml"),
	      0);
	EQUAL(run("applies-twice", "--seed 1 --plugin ./flawed.so"), 0);
	expect_verdict("applies-twice", "exactly-once", "not exercised");
	shell_end();
}

static void learners_must_converge(void)
{
	begin("flawed");
	EQUAL(run("learner-never-learns", "--seed 1 --plugin ./flawed.so"), 1);
	expect_verdict("learner-never-learns", "convergence", "violated");
	shell_end();
}

static void a_crash_inside_a_handler_is_no_locking_violation(void)
{
	begin(NULL);
	EQUAL(run("false-alarm-two-phase-locking", ""), 0);
	expect_verdict("false-alarm-two-phase-locking", "two-phase-locking", "holds");
	shell_end();
}

static void a_leader_may_hold_its_entries_in_a_snapshot(void)
{
	begin("snapshot-leader");
	EQUAL(run("snapshot-leader", "--until 500ms"), 0);
	expect_verdict("snapshot-leader+until-500ms", "leader-completeness", "holds");
	shell_end();
}

static void conservation_is_checked_behind_a_router(void)
{
	begin(NULL);
	EQUAL(run("routed-damage", ""), 1);
	expect_verdict("routed-damage", "conservation", "violated");
	shell_end();
}

/* Runs the flawed plug-in on one node, and returns the exit status. */
static int run_flawed(const char *flaw, const char *app, const char *workload)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: variant\n"
		 "cluster: {protocol: flawed, nodes: 1, app: %s, options: {flaw: %s}}\n"
		 "workload: {arrival: closed, %s}\nrun: {duration: 300ms, warmup: 0s, seeds: 1}\n",
		 app, flaw, workload);
	shell_file("variant.yaml", text);
	return run("variant", "--plugin ./flawed.so");
}

static void a_false_rejection_violates_serializability(void)
{
	static const char *const variants[][2] = {{"bank", "keys: 4"},
						  {"kv", "keys: 100, parts: 3"},
						  {"kv", "keys: 1000, parts: 2, mix: {put: 100%}"}};

	begin("flawed");
	EQUAL(run("false-refusals", "--seed 1 --plugin ./flawed.so"), 1);
	expect_verdict("false-refusals", "strict-serializability", "violated");
	for (size_t i = 0; i < sizeof(variants) / sizeof(variants[0]); i++) {
		EQUAL(run_flawed("none", variants[i][0], variants[i][1]), 0);
		EQUAL(run_flawed("false-refusals", variants[i][0], variants[i][1]), 1);
		expect_verdict("variant", "strict-serializability", "violated");
	}
	shell_end();
}

static void a_lost_write_is_found_by_the_final_reads(void)
{
	begin("flawed");
	EQUAL(run("lost-writes", "--seed 1 --plugin ./flawed.so"), 1);
	expect_verdict("lost-writes", "linearizability", "violated");
	EQUAL(run_flawed("drops-writes", "kv", "keys: 1000, mix: {append: 100%}"), 1);
	expect_verdict("variant", "linearizability", "violated");
	/* A lost transfer preserves the sum. */
	EQUAL(run_flawed("drops-writes", "bank", "keys: 100, mix: {transfer: 100%}"), 1);
	expect_verdict("variant", "strict-serializability", "violated");
	shell_end();
}

static void a_response_with_a_missing_part_names_the_app(void)
{
	begin("flawed");
	EQUAL(run_flawed("drops-writes", "register",
			 "keys: 9, parts: 3, exact_parts: false, mix: {write: 100%}"),
	      1);
	expect_verdict("variant", "protocol-crashed", "violated");
	CONTAINS(shell_text("out/variant/seed-1/verdict.json"), "app register ");
	shell_end();
}

static void a_partial_history_is_checked(void)
{
	begin(NULL);
	EQUAL(run("event-limit", "--allow-unknown"), 1);
	expect_verdict("event-limit", "linearizability", "violated");
	expect_verdict("event-limit", "liveness", "unknown");
	shell_end();
}

static void clock_drift_does_not_excuse_an_unsafe_proposal(void)
{
	begin(NULL);
	EQUAL(run("stale-excuse", "--seed 1 --allow-unknown"), 1);
	expect_verdict("stale-excuse", "shows-safe", "violated");
	shell_end();
}

static void a_run_continues_until_its_expected_violation(void)
{
	begin(NULL);
	EQUAL(run("old-counter-counts-twice", ""), 0);
	expect_verdict("zoo-counter-counts-twice", "exactly-once", "violated");
	expect_verdict("zoo-counter-counts-twice", "linearizability", "violated");
	shell_end();
}

static void diverged_replicas_fail_under_safety_only(void)
{
	begin(NULL);
	EQUAL(run("safety-only-diverged", "--seed 1"), 1);
	expect_verdict("safety-only-diverged", "replica-agreement", "violated");
	EQUAL(run("safety-only-diverged", "--seed 1 --no-bugs"), 0);
	shell_end();
}

static void keys_that_never_converge_do_not_hold(void)
{
	begin(NULL);
	EQUAL(run("safety-only-key-convergence", "--seed 1"), 3); /* `consistent` is not met. */
	expect_verdict("safety-only-key-convergence", "key-convergence", "not exercised");
	shell_end();
}

static void a_final_read_must_return_the_converged_value(void)
{
	begin("blind");
	EQUAL(run("blind", "--seed 1 --plugin ./blind.so"), 1);
	expect_verdict("blind", "converged-reads", "violated");
	shell_end();
}

static void replicas_with_their_own_logs_must_converge(void)
{
	begin("islands");
	EQUAL(run("islands", "--seed 1 --plugin ./islands.so"), 1);
	expect_verdict("islands", "key-convergence", "violated");
	CONTAINS(shell_text("out/islands/seed-1/verdict.json"), " (write ");
	shell_end();
}

CU_TestInfo checker_cases_tests[] = {
	{"a torn transaction fails unless it is expected",
	 a_torn_transaction_fails_unless_it_is_expected},
	{"a protocol that declares happens once is checked",
	 a_protocol_that_declares_happens_once_is_checked},
	{"learners must converge", learners_must_converge},
	{"a crash inside a handler is no locking violation",
	 a_crash_inside_a_handler_is_no_locking_violation},
	{"a leader may hold its entries in a snapshot",
	 a_leader_may_hold_its_entries_in_a_snapshot},
	{"conservation is checked behind a router", conservation_is_checked_behind_a_router},
	{"a false rejection violates serializability", a_false_rejection_violates_serializability},
	{"a lost write is found by the final reads", a_lost_write_is_found_by_the_final_reads},
	{"a response with a missing part names the app",
	 a_response_with_a_missing_part_names_the_app},
	{"a partial history is checked", a_partial_history_is_checked},
	{"clock drift does not excuse an unsafe proposal",
	 clock_drift_does_not_excuse_an_unsafe_proposal},
	{"a run continues until its expected violation",
	 a_run_continues_until_its_expected_violation},
	{"diverged replicas fail under safety_only", diverged_replicas_fail_under_safety_only},
	{"keys that never converge do not hold", keys_that_never_converge_do_not_hold},
	{"a final read must return the converged value",
	 a_final_read_must_return_the_converged_value},
	{"replicas with their own logs must converge", replicas_with_their_own_logs_must_converge},
	CU_TEST_INFO_NULL,
};
