/* `ordeal explore` as a user runs it, on built-in protocols and on plug-ins. */
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

#define EXPLORE "$ORDEAL explore "
#define BUILD(name, flags)                                                                         \
	"${CC:-cc} -std=c23 -shared -fPIC -I\"$HERE\" " flags                                      \
	" \"$HERE\"/tests/explore/programs/" name ".c -o " name ".so"
#define TWOPHASE EXPLORE "--plugin ./twophase.so --timeouts unlimited "
#define TRAPS    EXPLORE "--plugin ./traps.so --set cluster.nodes=2 "

static void expect(const char *command, int status, const char *text)
{
	int actual = shell(command);

	if (actual != status)
		fprintf(stderr, "%s\n%s%s", command, shell_out(), shell_err());
	EQUAL(actual, status);
	CONTAINS(status == 2 ? shell_err() : shell_out(), text);
}

/* ---- State counts ---------------------------------------------------------------------------- */

static void two_phase_has_the_state_counts_of_tlc(void)
{
	shell_begin();
	EQUAL(shell(BUILD("twophase", "")), 0);
	expect(TWOPHASE "--without all --set cluster.nodes=4", 0, ": 288 states, depth 10\n");
	expect(TWOPHASE "--without all --set cluster.nodes=5", 0, ": 1568 states");
	expect(TWOPHASE "--set cluster.nodes=4 --verbose", 0,
	       "checked protocol-crashed, no-hidden-state, consistent");
	expect(TWOPHASE "--bug twophase.commits-early", 1, "shortest path 5 moves");
	shell_end();
}

static void larger_two_phase_has_the_state_counts_of_tlc(void)
{
	shell_begin();
	EQUAL(shell(BUILD("twophase", "")), 0);
	expect(TWOPHASE "--without all --set cluster.nodes=6", 0, ": 8832 states");
	expect(TWOPHASE "--without all --set cluster.nodes=7", 0, ": 50816 states");
	shell_end();
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

static void a_pass_states_its_conditions(void)
{
	shell_begin();
	expect(EXPLORE "--protocol synod --requests 1 --crashes 1 --junit report.xml", 0,
	       "bounds at most requests 1, timeouts 0, crashes 1, delays 0: ");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "warning"));
	CONTAINS(shell_out(), "\n  not checked ");
	CONTAINS(shell_out(), "\n  assumptions ");
	CONTAINS(shell_out(), "\n  not reached ");
	CONTAINS(shell_out(), "\nPASS: no violation");
	expect(EXPLORE "--protocol synod --requests 1 --crashes 1 --verbose", 0,
	       "probability that a hash collision hid a state is about ");
	CONTAINS(shell_out(), "assumptions Messages between nodes may be lost, reordered and dup");
	CONTAINS(shell_out(), "shows-safe, agreement");
	CONTAINS(shell_out(), "not checked no-storm, progress");
	CONTAINS(shell_out(), "not reached a proposer adopted a previously accepted value\n");
	CONTAINS(shell_text("report.xml"), "name=\"explore\"");
	CU_ASSERT_PTR_NULL(strstr(shell_text("report.xml"), "<failure"));
	expect(EXPLORE "--protocol twopc --states 3000 --json", 0, "\"verdict\": \"holds\"");
	CONTAINS(shell_out(), "\"reason\": \"the state limit was reached\"");
	CONTAINS(shell_out(), "\"collision_probability\": ");
	EQUAL(shell("test ! -e found"), 0);
	shell_end();
}

static void a_limit_before_complete_bounds_is_inconclusive(void)
{
	shell_begin();
	expect(EXPLORE "--protocol raft --timeouts 9 --states 100 --junit report.xml", 3,
	       "inconclusive the state limit was reached");
	CONTAINS(shell_out(), "\nINCONCLUSIVE: ");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "no violation"));
	CONTAINS(shell_text("report.xml"), "<failure");
	expect(EXPLORE "--protocol raft --timeouts 9 --for 1ms", 3, "the time limit was reached");
	expect(EXPLORE "--protocol raft --timeouts 9 --memory 1MB --json", 3,
	       "the memory limit was reached");
	CONTAINS(shell_out(), "\"completed\": []");
	shell_end();
}

static void a_counterexample_is_a_scenario_that_run_confirms(void)
{
	shell_begin();
	expect(EXPLORE "--protocol twopc --bug twopc.reverses-decision", 1, "finding twopc/");
	CONTAINS(shell_out(), "shortest path ");
	CONTAINS(shell_out(), "reproduce ");
	EQUAL(shell("grep '^  - .*crash' found/*.yaml && test -s "
		    "found/*/seed-1/trace.jsonl"),
	      0);
	EQUAL(shell("$ORDEAL lint found/*.yaml && $ORDEAL run found/*.yaml"), 0);
	EQUAL(shell("grep -q '\"violated\"' out/latest/verdict.json"), 0);
	expect("sed '/^  - invoke/,$d' found/*.yaml > boots.yaml && "
	       "$ORDEAL run boots.yaml",
	       0, "no violation in the steps that were taken");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "--until"));
	/* A step that the run cannot take must not end in a pass. */
	expect("sed -e 's/^  - boot n2$/  - sync n2/' -e '/^bugs/,$d' found/*.yaml > changed.yaml "
	       "&& "
	       "$ORDEAL run changed.yaml",
	       3, "step 2 is impossible");
	expect("sed 's/^  - boot n2$/& crashing before effect 99/' boots.yaml > changed.yaml && "
	       "$ORDEAL run changed.yaml",
	       3, "step 2 is impossible");
	shell_end();
}

static void invalid_steps_are_refused(void)
{
	static const char *const rows[][2] = {
		{"steps: [jump n1]", "\"jump n1\" is not a step"},
		{"steps: [boot n4]", "accepted: \"boot n1\""},
		{"steps: [boot]", "accepted: \"boot n1\""},
		{"steps: [fire alarm at n1]", "fire TIMER [key N] at n1"},
		{"steps: [deliver Prepare 0 from n1 to n2]", "deliver MESSAGE N from"},
		{"steps: [invoke jump k0 from c1 to n1]", "is not a valid operation"},
		{"steps: [crash n1 choosing x]", "is invalid"},
		{"steps: [boot n1 crashing before effect 0]", "crashing before effect N"},
		{"steps: [fire retry number 0 at n1]", "is invalid"},
		{"steps: [boot n1]\nfaults: [{at: 1ms, crash: n1}]",
		 "cannot be combined with faults"},
	};
	char text[400];

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(text, sizeof(text),
			 "scenario: 1\nname: s\ncluster: {protocol: synod, nodes: 3, app: decree}\n"
			 "run: {duration: 1s}\n%s\n",
			 rows[i][0]);
		shell_file("s.yaml", text);
		expect("$ORDEAL run s.yaml", 2, rows[i][1]);
	}
	shell_end();
}

static void models_outside_its_scope_are_refused(void)
{
	static const char *const rows[][2] = {
		{EXPLORE "--protocol raft --set cluster.options.reads=lease", "depends on clocks"},
		{EXPLORE "--protocol raft --set cluster.options.reads=lease --any-drift",
		 "holds a lease"},
		{EXPLORE "--protocol multipaxos --set cluster.options.lease=200ms",
		 "depends on clocks"},
		{EXPLORE "--protocol threepc", "depends on clocks"},
		{EXPLORE "--protocol shards", "several groups"},
		{EXPLORE "--protocol synod --set cluster.nodes=11", "more than 9 nodes"},
		{EXPLORE "--protocol raft --timeouts elektion=1", "did you mean election"},
		{EXPLORE "--protocol raft --requests 9", "accepted: 0 to 8"},
		{EXPLORE "--protocol raft --without magic", "unknown reduction"},
		{EXPLORE "--protocol rafd", "did you mean raft"},
		{EXPLORE, "takes a scenario, --protocol or --plugin"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		expect(rows[i][0], 2, rows[i][1]);
	shell_end();
}

/* ---- Reductions ------------------------------------------------------------------------------ */

static void check_reductions(const char *const (*rows)[2], size_t count)
{
	static const char *const without[] = {"",
					      "--without memoize",
					      "--without subsume",
					      "--without stale",
					      "--without symmetry",
					      "--without all"};
	char command[400];

	shell_begin();
	for (size_t i = 0; i < count; i++)
		for (size_t w = 0; w < sizeof(without) / sizeof(without[0]); w++) {
			snprintf(command, sizeof(command), EXPLORE "%s %s", rows[i][0], without[w]);
			expect(command, strstr(rows[i][0], "--bug") ? 1 : 0, rows[i][1]);
		}
	shell_end();
}

/* The count is that of a search that verifies its drops only at the end, and visits each state
 * twice. */
static void a_wrong_drop_ends_a_search_early(void)
{
	shell_begin();
	expect(EXPLORE "--protocol raft --requests 1 --timeouts 2 "
		       "--set cluster.options.check_quorum=false",
	       0, ": 261754 states");
	const char *visited = strstr(shell_out(), "visited ");

	CU_ASSERT_FATAL(visited != NULL);
	long count = strtol(visited + strlen("visited "), NULL, 10);

	CU_ASSERT(count > 261754 && count < 400000);
	shell_end();
}

static void each_reduction_keeps_the_verdict(void)
{
	static const char *const rows[][2] = {
		{"--protocol raft --timeouts 1", "no violation"},
		{"--protocol twopc --requests 1", "no violation"},
		{"--protocol multipaxos --timeouts 1", "no violation"},
		{"--protocol raft --timeouts election=2 --bug raft.leader-grants-votes",
		 "shortest path 5 moves"},
	};

	check_reductions(rows, sizeof(rows) / sizeof(rows[0]));
}

static void each_reduction_keeps_the_verdict_of_larger_models(void)
{
	static const char *const rows[][2] = {
		{"--protocol synod --requests 1 --delays 1", "no violation"},
		{"--protocol twopc --requests 1 --crashes 1 --bug twopc.reverses-decision",
		 "shortest path 9 moves"},
		{"--protocol twopc --requests 1 --timeouts 1 --bug twopc.aborts-prepared",
		 "shortest path 9 moves"},
	};

	check_reductions(rows, sizeof(rows) / sizeof(rows[0]));
}

/* ---- Plug-ins -------------------------------------------------------------------------------- */

static void every_kind_of_state_counts(void)
{
	static const char *const rows[][2] = {
		{"--timeouts 4 --bug traps.monitor-state", "the wanted order"},
		{"--timeouts 4 --bug traps.monitor-record", "the wanted order"},
		{"--timeouts 4 --bug traps.static-data", "static_order"},
		{"--timeouts 4 --bug traps.heap", "heap"},
		{"--timeouts 1 --crashes 1 --bug traps.lazy-write", "env_cell_count"},
		{"--timeouts 4 --bug traps.clock", "env_now"},
		{"--timeouts 1 --bug traps.random", "env_random"},
		{"--timeouts 3 --bug traps.ticket", "value != 3"},
		{"--timeouts 1 --bug traps.duplicate", "pings"},
		{"--timeouts 1 --bug traps.narrow-ticket", "ticket != node->narrow_ticket"},
		{"--timeouts 3 --bug traps.ticket-ring", "ticket != 3"},
		{"--timeouts 2 --bug traps.ticket-key", "!key"},
		{"--timeouts 1 --crashes 1 --bug traps.many-writes", "!= 7"},
		{"--timeouts 1 --crashes 1 --bug traps.sends-unsynced", "env_cell_count(env) != 0"},
	};
	char command[200];

	shell_begin();
	EQUAL(shell(BUILD("traps", "")), 0);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(command, sizeof(command), TRAPS "%s", rows[i][0]);
		expect(command, 1, rows[i][1]);
	}
	expect(TRAPS "--timeouts 3 --bug traps.monitor-state --verbose", 0,
	       "a point that is never reached");
	expect(TRAPS "--timeouts 2 --bug traps.sends-unsynced", 0, "no violation");
	expect(TRAPS "--timeouts 1 --bug traps.endless --states 1000", 3, "inconclusive");
	shell_end();
}

static void an_unconfirmed_candidate_is_inconclusive(void)
{
	shell_begin();
	EQUAL(shell(BUILD("traps", "")), 0);
	expect(TRAPS "--bug traps.event-time", 3, "an ordinary run does not");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "no violation"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "\n  finding "));
	CONTAINS(shell_out(), "\nINCONCLUSIVE: ");
	shell_end();
}

static void the_declared_fault_model_limits_the_search(void)
{
	shell_begin();
	EQUAL(shell(BUILD("traps", "-DDRIFT=0 -DNO_DUPLICATES=true")), 0);
	expect(TRAPS "--bug traps.clock", 2, "a handler reads the time");
	expect(TRAPS "--bug traps.clock --any-drift", 1, "env_now");
	expect(TRAPS "--timeouts 2 --bug traps.duplicate --verbose", 0,
	       "may be lost and reordered");
	expect(TRAPS "--timeouts 3 --bug traps.duplicate", 1, "path 6 moves");
	EQUAL(shell(BUILD("traps", "-DRESTARTS=false")), 0);
	expect(TRAPS "--bug traps.many-writes --states 1000 --verbose", 0, "never restarts");
	expect(TRAPS "--bug traps.many-writes --timeouts 1 --crashes 1", 0, "crashes 1");
	expect(TRAPS "--timeouts 1 --verbose", 0, "No node stops");
	shell_end();
}

#define REDIRECTS EXPLORE "--plugin ./redirects.so --set 'workload.mix={write: 100%}' --timeouts 2 "

static void a_client_follows_a_redirect(void)
{
	shell_begin();
	EQUAL(shell(BUILD("redirects", "")), 0);
	expect(REDIRECTS "--requests 3", 0, "no violation");
	expect(REDIRECTS "--requests 2 --without all", 0, "no violation");
	expect(REDIRECTS "--requests 2 --bug redirects.after-executing", 1, "last_write");
	EQUAL(shell("grep -q 'deliver redirect 1 from n1 to c1' found/*.yaml"), 0);
	shell_end();
}

static void the_template_explores_with_make(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init project && make -C project CFLAGS=-O0"), 0);
	expect("make -sC project explore EXPLORE='--requests 1 --delays 1 --verbose'", 0,
	       "primary-syncs-first");
	expect("cd project && ./ordeal explore scenario.yaml --bug "
	       "primary-backup.reads-from-backup",
	       1, "finding primary-backup/linearizability");
	expect("cd project && ./ordeal explore scenario.yaml --bug primary-backup.sends-unsynced",
	       1, "finding primary-backup/");
	shell_end();
}

static void errors_in_a_plug_in_are_violations(void)
{
	outsiders_begin();
	EQUAL(shell("make -s counting.so asserting.so tally.so"), 0);
	expect(EXPLORE "--plugin ./counting.so", 1, "finding counting/no-hidden-state");
	expect(EXPLORE "--plugin ./asserting.so", 1, "/protocol-crashed");
	expect(EXPLORE "--plugin ./tally.so --requests 2 --set cluster.nodes=1 --verbose", 0,
	       "linearizability");
	expect(EXPLORE "--plugin ./tally.so --plugin ./counting.so", 2,
	       "select one with --protocol");
	shell_end();
}

CU_TestInfo explore_tests[] = {
	{"TwoPhase has the state counts of TLC", two_phase_has_the_state_counts_of_tlc},
	{"TwoPhase with 5 and 6 managers has them too",
	 larger_two_phase_has_the_state_counts_of_tlc},
	{"a pass states its conditions", a_pass_states_its_conditions},
	{"a limit before complete bounds is inconclusive",
	 a_limit_before_complete_bounds_is_inconclusive},
	{"a counterexample is a scenario that run confirms",
	 a_counterexample_is_a_scenario_that_run_confirms},
	{"invalid steps are refused", invalid_steps_are_refused},
	{"models outside its scope are refused", models_outside_its_scope_are_refused},
	{"each reduction keeps the verdict", each_reduction_keeps_the_verdict},
	{"each reduction keeps the verdict of larger models",
	 each_reduction_keeps_the_verdict_of_larger_models},
	{"a wrong drop ends a search early", a_wrong_drop_ends_a_search_early},
	{"every kind of state counts", every_kind_of_state_counts},
	{"an unconfirmed candidate is inconclusive", an_unconfirmed_candidate_is_inconclusive},
	{"the declared fault model limits the search", the_declared_fault_model_limits_the_search},
	{"a client follows a redirect", a_client_follows_a_redirect},
	{"the template explores with make", the_template_explores_with_make},
	{"errors in a plug-in are violations", errors_in_a_plug_in_are_violations},
	CU_TEST_INFO_NULL};
