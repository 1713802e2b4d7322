/* `ordeal fuzz` and `ordeal shrink` with crashes, and at their limits of time, work and memory. */
#include "tests/tests.h"

#include "sim/world/world.h"
#include "tests/cli/shell.h"

#define FUZZ "$ORDEAL fuzz crashes.yaml --plugin ./crashes.so --jobs 1 --runs 1 "

static void build_plugin(void)
{
	char command[300];

	shell_begin();
	snprintf(command, sizeof(command),
		 "cp \"$HERE\"/tests/data/search/crashes* . && "
		 "cc -shared -fPIC -I\"$HERE\" -DCOUNTERS_OFFSET=%zu crashes.c -o crashes.so",
		 offsetof(struct world, events));
	EQUAL(shell(command), 0);
	/* It has no `run` section, which fuzz does not need. */
	shell_file("crashes.yaml", "scenario: 1\nname: crashes\nnemesis: []\n"
				   "cluster: {protocol: crashes, nodes: 1, app: register}\n");
}

static void crashes_have_distinct_ids_that_match_legacy_lines(void)
{
	static const char *const rows[][2] = {{"first", "assertion-failed/ffe5ae74"},
					      {"second", "assertion-failed/19577616"},
					      {"parenthesis", "assertion-failed/252e88d4"},
					      {"long", "assertion-failed/4c526dc3"},
					      {"text", "assertion-failed/d0199f32"},
					      {"null-read", "fatal-signal/dccad9a0"},
					      {"timer", "fatal-signal/f0a6cac2"},
					      {"overflow", "invalid-write/311e191f"},
					      {"double-free", "invalid-free/82c68f31"},
					      {"bad-timer", "api-misuse/265e7a9a"}};
	char command[300];

	build_plugin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(command, sizeof(command),
			 "sed -n %zup *.known > line; " FUZZ "--bug crashes.%s --known line", i + 2,
			 rows[i][0]);
		EQUAL(shell(command), 0);
		CONTAINS(shell_out(), rows[i][1]);
	}
	EQUAL(shell("grep -v 'timer tick' *.known > others; " FUZZ
		    "--bug crashes.timer --known others"),
	      1);
	shell_end();
}

#define EVENT_COUNT "--verbose | grep '^  simulated .* event' "

/* Both bugs strike in the same event. */
static void a_double_free_leaves_the_event_count_right(void)
{
	build_plugin();
	EQUAL(shell(FUZZ "--known *.known --bug crashes.first " EVENT_COUNT "> expected"), 0);
	EQUAL(shell(FUZZ "--known *.known --bug crashes.double-free " EVENT_COUNT
			 "| cmp - expected"),
	      0);
	shell_end();
}

/* The run would take hours. A loaded machine gets more time to reach the violation. */
static void an_abandoned_run_keeps_its_violation(void)
{
	build_plugin();
	EQUAL(shell("for time in 1ms 10s; do " FUZZ "--bug crashes.slow --db a.db --resume "
		    "--for $time; status=$?; test $status = 3 || exit $status; done"),
	      1);
	EQUAL(shell("test -s found/crashes-no-hidden-state-805724f4.yaml"), 0);
	EQUAL(shell("$ORDEAL merge a.db"), 1);
	CONTAINS(shell_out(), "[crashes/no-hidden-state/static-data-changed]");
	/* A search that finished no run is not a pass. */
	shell_file("known", "no-hidden-state\n");
	EQUAL(shell(FUZZ "--bug crashes.slow --for 1ms --known known --findings-exit 0"), 3);
	shell_end();
}

static void shrink_takes_a_bug_and_both_take_a_check_budget(void)
{
	build_plugin();
	EQUAL(shell(FUZZ "--bug crashes.first --check-budget 77 --db a.db"), 1);
	CONTAINS(shell_out(), "--check-budget 77");
	EQUAL(shell(FUZZ "--bug crashes.first --check-budget 78 --db a.db --resume"), 2);
	EQUAL(shell(FUZZ "--check-budget 0"), 2);
	EQUAL(shell("echo 'run: {duration: 1s}' >> crashes.yaml; $ORDEAL shrink crashes.yaml "
		    "--plugin ./crashes.so --jobs 1 --bug crashes.second --check-budget 77"),
	      0);
	CONTAINS(shell_out(), "\nbugs: [crashes.second]");
	CONTAINS(shell_out(), "assertion-failed/19577616");
	EQUAL(shell("$ORDEAL shrink crashes.yaml --plugin ./crashes.so --bug crashes.secnod"), 2);
	CONTAINS(shell_err(), "crashes.second");
	shell_end();
}

static void a_worker_out_of_memory_is_inconclusive(void)
{
	REQUIRE_UNSANITIZED("ASan cannot start under a limit on memory");
	build_plugin();
	EQUAL(shell("sed -i 's/nodes: 1/nodes: 16/' crashes.yaml; ulimit -v 200000; " FUZZ
		    "--bug crashes.hungry --findings-exit 0 --db a.db"),
	      3);
	CONTAINS(shell_err(), "memory");
	EQUAL(shell("test -s a.db && ! test -e found"), 0);
	shell_end();
}

CU_TestInfo findings_tests[] = {
	{"crashes have distinct ids that match legacy lines",
	 crashes_have_distinct_ids_that_match_legacy_lines},
	{"a double free leaves the event count right", a_double_free_leaves_the_event_count_right},
	{"an abandoned run keeps its violation", an_abandoned_run_keeps_its_violation},
	{"shrink takes a bug and both take a check budget",
	 shrink_takes_a_bug_and_both_take_a_check_budget},
	{"a worker out of memory is inconclusive", a_worker_out_of_memory_is_inconclusive},
	CU_TEST_INFO_NULL,
};
