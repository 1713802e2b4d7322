/* Whole runs of protocols without a single log, and of a replaced coordination service. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* Enters a folder with the inputs. Unless `plugin` is NULL, builds it as plugin.so. */
static void begin(const char *plugin, const char *flags)
{
	char line[200];

	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/data/leaderless/* ."), 0);
	if (!plugin)
		return;
	snprintf(line, sizeof(line), "cc -shared -fPIC -I\"$HERE\" %s -o plugin.so %s.c", flags,
		 plugin);
	EQUAL(shell(line), 0);
}

/* Runs seed 1, and returns the exit status. The output has single spaces instead of line breaks. */
static int run(const char *scenario, const char *options)
{
	char line[500];

	snprintf(
		line, sizeof(line),
		"\"$ORDEAL\" run %s.yaml $([ -f plugin.so ] && echo --plugin ./plugin.so) --seed 1 "
		"--jobs 1 --no-plots --verbose %s >log.txt 2>&1; status=$?; "
		"tr -s ' \\n' ' ' <log.txt; exit $status",
		scenario, options);
	return shell(line);
}

static void expect_no_search(void)
{
	EQUAL(shell("grep -Eq '\"by_witness\": ?true' out/latest/verdict.json"), 0);
}

/* ---- Execution without indexes --------------------------------------------------------------- */

static void transactions_are_checked_in_the_order_of_execution(void)
{
	begin("solo", "");
	EQUAL(run("no-log-order", "--check-budget 1"), 0);
	CONTAINS(shell_out(), "strict-serializability holds");
	CONTAINS(shell_out(), "exactly-once holds");
	shell_end();
}

static void replicas_that_lag_and_replay_need_no_search(void)
{
	begin("sequenced", "");
	EQUAL(run("sequenced", ""), 0);
	CONTAINS(shell_out(), "exactly-once holds");
	CONTAINS(shell_out(), "replica-agreement holds");
	expect_no_search();
	shell_end();
}

static void a_write_may_be_acknowledged_before_it_is_executed(void)
{
	begin("sequenced", "");
	EQUAL(shell("sed -i 's/app: kv/app: register/; s/keys: 3/keys: 12/; "
		    "s/mix: {[^}]*}/mix: {read: 10%, write: 90%}/' sequenced.yaml"),
	      0);
	EQUAL(run("sequenced", "--bug sequenced.acknowledges-early"), 0);
	expect_no_search();
	EQUAL(run("sequenced", "--bug sequenced.acknowledges-early --set workload.parts=2 "
			       "--set workload.clients=60 --check-budget 1"),
	      0);
	CONTAINS(shell_out(), "strict-serializability holds");
	shell_end();
}

static void a_write_that_is_executed_twice_is_detected(void)
{
	begin("sequenced", "");
	EQUAL(run("sequenced", "--bug sequenced.executes-twice"), 1);
	CONTAINS(shell_out(), "finding sequenced/exactly-once/executed-twice");
	/* Repeating a blind write at once changes nothing. */
	EQUAL(run("sequenced", "--bug sequenced.executes-twice "
			       "--set 'workload.mix={get: 50%, put: 50%}'"),
	      0);
	shell_end();
}

static void diverged_replicas_are_reported_with_the_key_and_the_writes(void)
{
	begin("unordered", "");
	EQUAL(run("diverged", ""), 1);
	CONTAINS(shell_out(), "FAIL: seed 1 violated replica-agreement");
	CONTAINS(shell_out(),
		 "n2 had executed operation 2 (append) before operation 1 (append) on k0");
	CONTAINS(shell_out(), "n1 had executed them in the opposite order");
	shell_end();
}

static void a_restart_does_not_hide_a_divergence(void)
{
	begin("sequenced", "");
	EQUAL(run("sequenced", "--bug sequenced.swaps-writes"), 1);
	CONTAINS(shell_out(), "finding sequenced/replica-agreement/execution-orders-differ");
	shell_end();
}

static void differing_lists_are_shown_by_their_elements(void)
{
	begin("unordered", "");
	EQUAL(shell("sed -i 's/.name = \"unordered\",/& .inapplicable_checkers = "
		    "(const char *const[]){\"state-machine-safety\", 0},/' "
		    "unordered.c && cc -shared -fPIC -I\"$HERE\" -o plugin.so unordered.c && "
		    "echo 'faults: [{at: 500ms, crash: n2, for: 100ms}]' >> diverged.yaml"),
	      0);
	EQUAL(run("diverged", ""), 1);
	CONTAINS(shell_out(), "n1 had the list [1, 2] in k0");
	CONTAINS(shell_out(), "n2 had the list [2, 1] in k0");
	shell_end();
}

static void an_eventually_consistent_replica_may_await_its_repair(void)
{
	begin("repaired", "");
	EQUAL(run("repaired", ""), 0);
	/* The heal leaves n2 cut off, after it has swapped the two writes. */
	EQUAL(run("repaired", "--set cluster.nodes=3 --set run.heal_mode=core "
			      "--set 'faults=[{at: 50ms, partition: [[n2], rest]}]'"),
	      0);
	/* Without the repair, they stay different, unless a later write hits the same key. */
	EQUAL(shell("sed -i '/send_to_peers(env, REPAIR/d' repaired.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o plugin.so repaired.c"),
	      0);
	EQUAL(run("repaired", "--set 'faults=[]' --set workload.keys=50"), 1);
	CONTAINS(shell_out(), "violated replica-agreement");
	shell_end();
}

/* The example's proposer gives up if it is overtaken in phase 2. This one retries instead. */
static void a_retry_in_a_rewritable_slot_is_detected(void)
{
	begin(NULL, "");
	EQUAL(shell("cp \"$HERE\"/tests/plugin/outside/caspaxos.* . && "
		    "cc -shared -fPIC -I\"$HERE\" -o plugin.so caspaxos.c"),
	      0);
	EQUAL(run("caspaxos", ""), 0);
	expect_no_search();
	EQUAL(shell("sed -i 's/else if (round->count && .*/else if (round->count)/' caspaxos.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o plugin.so caspaxos.c"),
	      0);
	EQUAL(run("caspaxos", ""), 1);
	CONTAINS(shell_out(), "finding caspaxos/exactly-once/executed-twice");
	shell_end();
}

/* ---- Declarations of ballots ----------------------------------------------------------------- */

static int run_fast(const char *members, const char *voters)
{
	char text[300];

	snprintf(text, sizeof(text), "\"observes\":[\"accepted\",\"chosen\",\"fast_accepted\"]%s",
		 members);
	shell_file("hello.txt", text);
	shell_file("votes.txt", voters);
	shell_file("fast.yaml", "scenario: 1\nname: fast\n"
				"cluster: {exec: sh fast.sh, nodes: 5, app: register}\n"
				"workload: {clients: 1, starts: 100ms}\nrun: {duration: 1s}\n");
	return run("fast", "--until 200ms");
}

static void an_external_node_declares_fast_quorums(void)
{
	static const char fast[] = ",\"ballots\":\"fast\",\"fast_quorums\":[1,2,3,3,4]";

	begin(NULL, "");
	run_fast(fast, "0 1 2 3");
	CONTAINS(shell_out(), "agreement holds");
	EQUAL(run_fast(fast, "0 1 2"), 1);
	CONTAINS(shell_out(), "with fast votes from n1, n2, n3 in ballot 0");
	run_fast(",\"ballots\":\"preaccept\",\"fast_quorums\":[1,2,2,3,3]", "0 1 2");
	CONTAINS(shell_out(), "agreement holds");
	EQUAL(run_fast("", ""), 2);
	CONTAINS(shell_out(), "other ballots allow neither");
	EQUAL(run_fast(",\"ballots\":\"quick\"", ""), 2);
	CONTAINS(shell_out(), "accepted: classic, fast, preaccept, rewritable");
	EQUAL(run_fast(",\"ballots\":\"fast\",\"fast_quorums\":[1,3]", ""), 2);
	CONTAINS(shell_out(), "fast_quorums[1]: invalid size of a quorum of 2 voters");
	EQUAL(run_fast(",\"ballots\":\"fast\",\"fast_quorums\":[1,2,3]", ""), 2);
	CONTAINS(shell_out(), "accepted: at most 3");
	shell_end();
}

static void invalid_declarations_of_a_plugin_are_rejected(void)
{
	static const struct {
		const char *members, *error;
	} cases[] = {
		{".ballots = 9", "`ballots` is 9"},
		{".ballots = BALLOTS_FAST", "require `fast_quorum`"},
		{".ballots = BALLOTS_FAST, .fast_quorum = too_many, "
		 ".observes = (const unsigned[]){SAW_FAST_ACCEPTED, OBSERVATION_COUNT}",
		 "the `fast_quorum` function of solo returned 2 for 1 voter; accepted: 1 to 1"},
	};
	char line[600];

	begin(NULL, "");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line),
			 "{ echo 'static unsigned too_many(const void *o, unsigned n) { return n + "
			 "1; }'; "
			 "sed 's/.members_max = 1/%s/' solo.c; } >bad.c && "
			 "cc -w -shared -fPIC -I\"$HERE\" -o plugin.so bad.c",
			 cases[i].members);
		EQUAL(shell(line), 0);
		EQUAL(run("no-log-order", ""), 2);
		CONTAINS(shell_out(), cases[i].error);
	}
	shell_end();
}

/* ---- A replaced coordination service --------------------------------------------------------- */

static void the_clients_run_on_a_replaced_service(void)
{
	static const struct {
		const char *scenario, *bug, *checker;
	} cases[] = {{"keeper-lock", "ignores-comparisons", "mutual-exclusion"},
		     {"keeper-registry", "keeps-ended-keys", "lookup-contents"},
		     {"keeper-config", "drops-changes", "watch-order"}};
	char text[100];

	begin("keeper", "");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(run(cases[i].scenario, ""), 0);
		snprintf(text, sizeof(text), "%s holds", cases[i].checker);
		CONTAINS(shell_out(), text);
		snprintf(text, sizeof(text), "--bug keeper.%s", cases[i].bug);
		EQUAL(run(cases[i].scenario, text), 1);
		snprintf(text, sizeof(text), "violated %s", cases[i].checker);
		CONTAINS(shell_out(), text);
	}
	shell_end();
}

static void a_replacement_must_be_declared(void)
{
	begin("keeper", "-DUNDECLARED");
	EQUAL(run("keeper-lock", ""), 2);
	CONTAINS(shell_out(), "asks: lock cannot use these groups");
	shell_end();
}

/* ---- Memory checks --------------------------------------------------------------------------- */

/* The overflow comes after the budget of the cheap checks is spent. */
static void an_overflow_among_many_blocks_is_blamed_on_its_handler(void)
{
	begin("solo", "");
	EQUAL(run("many-blocks", ""), 0);
	EQUAL(shell("sed -i 's/^\\t\\tsolo->blocks = block;/& if (solo->index == 2500) { "
		    "while (*block) block = *block; ((char *)block)[60] = 0; }/; "
		    "s/env, 64/env, 60/' solo.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o plugin.so solo.c"),
	      0);
	EQUAL(run("many-blocks", "--set 'workload.mix={write: 100%}'"), 1);
	CONTAINS(shell_out(), "wrote just past the end of its block");
	CONTAINS(shell_out(), "at 2.50");
	shell_end();
}

/* No periodic visit to all blocks lies between the overflow and the loss of the block. */
static void an_overflow_among_many_blocks_is_found_at_a_crash_and_at_the_end(void)
{
	begin(NULL, "");
	EQUAL(shell("sed -i 's/^\\t\\tsolo->blocks = block;/& if (solo->index == 3995) { "
		    "while (*block) block = *block; ((char *)block)[60] = 0; }/; "
		    "s/env, 64/env, 60/' solo.c && "
		    "cc -shared -fPIC -I\"$HERE\" -o plugin.so solo.c"),
	      0);
	EQUAL(run("many-blocks", "--set 'workload.mix={write: 100%}'"), 1);
	CONTAINS(shell_out(), "wrote just past the end of its block");
	CONTAINS(shell_out(), "at 3.99");
	EQUAL(run("many-blocks", "--set 'workload.mix={write: 100%}' "
				 "--set 'faults=[{at: 3999ms, crash: n1}]' --until 3999500us"),
	      1);
	CONTAINS(shell_out(), "wrote just past the end of its block");
	shell_end();
}

CU_TestInfo leaderless_tests[] = {
	{"transactions are checked in the order of execution",
	 transactions_are_checked_in_the_order_of_execution},
	{"replicas that lag and replay need no search",
	 replicas_that_lag_and_replay_need_no_search},
	{"a write may be acknowledged before it is executed",
	 a_write_may_be_acknowledged_before_it_is_executed},
	{"a write that is executed twice is detected", a_write_that_is_executed_twice_is_detected},
	{"diverged replicas are reported with the key and the writes",
	 diverged_replicas_are_reported_with_the_key_and_the_writes},
	{"a restart does not hide a divergence", a_restart_does_not_hide_a_divergence},
	{"differing lists are shown by their elements",
	 differing_lists_are_shown_by_their_elements},
	{"an eventually consistent replica may await its repair",
	 an_eventually_consistent_replica_may_await_its_repair},
	{"a retry in a rewritable slot is detected", a_retry_in_a_rewritable_slot_is_detected},
	{"an external node declares fast quorums", an_external_node_declares_fast_quorums},
	{"invalid declarations of a plug-in are rejected",
	 invalid_declarations_of_a_plugin_are_rejected},
	{"lock, registry and config run on a replaced service",
	 the_clients_run_on_a_replaced_service},
	{"a replacement must be declared", a_replacement_must_be_declared},
	{"an overflow among many blocks is blamed on its handler",
	 an_overflow_among_many_blocks_is_blamed_on_its_handler},
	{"an overflow among many blocks is found at a crash and at the end",
	 an_overflow_among_many_blocks_is_found_at_a_crash_and_at_the_end},
	CU_TEST_INFO_NULL,
};
