/*
 * The self-tests for `server.workload`, with programs/workload_server.c. The cases come from the
 * table of workloads, so a new one fails until that server has a correct and a broken design for
 * it.
 */
#include "sim/workload/catalog/catalog.h"
#include "tests/cli/shell.h"
#include "tests/selftest/outcomes.h"
#include "tests/tests.h"

#define EVERY_NODE   " --set server.final_reads=every_node"
#define SHORT_LAG    " --set server.replica_lag=1s"
#define SERIALIZABLE " --set 'workload.isolation=[serializable]'"
#define SAFETY_ONLY  " --set run.safety_only=true"
#define POWER_CUT    " --set 'faults=[{at: 500ms, for: 20ms, power_cut: n1}]'"
/* A request that has reached n1 at the start of a pause times out, and takes effect later. */
#define PAUSES                                                                                     \
	"{at: 100ms, for: 100ms, pause: n1}, {at: 250ms, for: 100ms, pause: n1}, "                 \
	"{at: 400ms, for: 100ms, pause: n1}"
#define BUSY " --set workload.clients=6 --set workload.think=2ms"
#define FAULTS                                                                                     \
	BUSY " --set 'faults=[" PAUSES ", {at: 520ms, for: 150ms, isolate: n2}, "                  \
	     "{at: 600ms, for: 20ms, power_cut: n1}, {at: 700ms, for: 50ms, crash: n3}]'"
#define TIMEOUTS BUSY " --set 'faults=[" PAUSES "]'"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/programs/workload_server . && "
		    "cp \"$HERE/tests/selftest/programs/workload_server.yaml\" runs.yaml"),
	      0);
}

static bool is(const struct catalog_workload *workload, const char *name)
{
	return strcmp(workload->name, name) == 0;
}

/* Below LEVEL_ALL, there is one workload for each kind of final reads. */
static bool is_selected(const struct catalog_workload *workload)
{
	return test_level() == LEVEL_ALL || is(workload, "txn-list-append") ||
	       is(workload, "g-set") || is(workload, "kafka");
}

/* The workloads with `servers_only` have their own suites. */
static void for_each_workload(void (*test)(const struct catalog_workload *workload))
{
	begin();
	for (size_t i = 0; catalog_workloads[i]; i++)
		if (!catalog_workloads[i]->servers_only && is_selected(catalog_workloads[i]))
			test(catalog_workloads[i]);
	shell_end();
}

/* Runs a command of Ordeal on the server, and returns the exit status. */
static int ordeal(const char *command, const char *workload, const char *flaw, const char *options)
{
	char line[900];

	snprintf(
		line, sizeof(line),
		"rm -rf out found; sed 's/workload: g-set/workload: %s/; s/flaw: none/flaw: %s/%s' "
		"runs.yaml > s.yaml && PATH= $ORDEAL %s s.yaml%s",
		workload, flaw, strstr(command, "fuzz") ? "; /^run:/d" : "", command, options);
	return shell(line);
}

static int run(const char *workload, const char *flaw, const char *options)
{
	return ordeal("run --jobs 1 --no-plots", workload, flaw, options);
}

/* Requires this status and text of the last run, and the same status of `ordeal check`. */
static void agree(int status, int expected, const char *text)
{
	EQUAL(status, expected);
	CONTAINS(shell_out(), text);
	EQUAL(shell("$ORDEAL check out/latest"), expected);
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), expected);
}

/* ---- Each workload --------------------------------------------------------------------------- */

static void try_correct(const struct catalog_workload *workload)
{
	EQUAL(run(workload->name, "none", FAULTS EVERY_NODE), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "final read"));
	EQUAL(shell("grep -q '\"info\".*\"client\"' out/latest/history.jsonl"), 0);
	EQUAL(shell("$ORDEAL check out/latest"), 0);
}

static void the_correct_server_holds_under_faults(void)
{
	for_each_workload(try_correct);
}

static void try_lost_write(const struct catalog_workload *workload)
{
	EQUAL(run(workload->name, is(workload, "echo") ? "cuts" : "unsynced", POWER_CUT SHORT_LAG),
	      1);
	CONTAINS(shell_out(), !workload->app                    ? "violated workload-property"
			      : is(workload, "txn-list-append") ? "violated no-lost-write"
			      : workload->transactions          ? "violated strict-serializability"
								: "violated linearizability");
	EQUAL(shell("$ORDEAL check out/latest"), 1);
}

static void a_lost_write_is_violated(void)
{
	for_each_workload(try_lost_write);
}

static void try_stuck_replica(const struct catalog_workload *workload)
{
	if (!workload->final && !workload->transactions)
		return;
	EQUAL(run(workload->name, "stuck",
		  workload->transactions ? EVERY_NODE SHORT_LAG SERIALIZABLE
					 : SHORT_LAG " --set workload.clients=2"),
	      1);
	CONTAINS(shell_out(), " n3 ");
	CONTAINS(shell_out(), workload->transactions || workload->before_final
				      ? "violated convergence"
				      : "violated workload-property");
	EQUAL(shell("$ORDEAL check out/latest"), 1);
	agree(run(workload->name, "stuck",
		  workload->transactions ? EVERY_NODE SHORT_LAG SERIALIZABLE SAFETY_ONLY
					 : SHORT_LAG SAFETY_ONLY),
	      0, "did not read back all data");
}

static void a_replica_that_never_catches_up_is_violated(void)
{
	for_each_workload(try_stuck_replica);
}

static void try_fuzzing(const struct catalog_workload *workload)
{
	if (test_level() < LEVEL_ALL && !is(workload, "kafka"))
		return;
	EQUAL(ordeal(test_level() == LEVEL_ALL ? "fuzz --jobs 1 --runs 30"
					       : "fuzz --jobs 1 --runs 3",
		     workload->name, "none", EVERY_NODE),
	      0);
	if (test_level() < LEVEL_ALL)
		return;
	EQUAL(ordeal("fuzz --jobs 1 --runs 100 --fail-fast", workload->name,
		     is(workload, "echo") ? "cuts" : "unsynced", SHORT_LAG),
	      1);
	EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
}

static void fuzzing_tells_the_designs_apart(void)
{
	for_each_workload(try_fuzzing);
}

/* ---- Single cases ---------------------------------------------------------------------------- */

static void a_repeated_write_is_violated(void)
{
	begin();
	EQUAL(run("g-counter", "retries", TIMEOUTS SHORT_LAG), 1);
	CONTAINS(shell_out(), "wrong-final-count");
	EQUAL(run("kafka", "retries", TIMEOUTS), 1);
	CONTAINS(shell_out(), "(duplicate)");
	shell_end();
}

/* Each message is polled, so only the final polls from offset 0 show the loss. */
static void a_log_that_loses_its_start_is_violated(void)
{
	begin();
	EQUAL(run("kafka", "trims", ""), 1);
	CONTAINS(shell_out(), "from offset 0 and got offset 1 first");
	EQUAL(shell("$ORDEAL check out/latest"), 1);
	shell_end();
}

static void a_lagging_or_refusing_replica_is_no_violation(void)
{
	begin();
	EQUAL(run("txn-list-append", "local", EVERY_NODE SERIALIZABLE), 0);
	EQUAL(run("txn-list-append", "local", SERIALIZABLE), 0);
	EQUAL(run("txn-list-append", "local", ""), 1);
	EQUAL(run("kafka", "local", FAULTS), 0);
	EQUAL(run("g-set", "caches", " --set cluster.nodes=1"), 0);
	EQUAL(run("pn-counter", "caches", " --set cluster.nodes=1"), 0);
	EQUAL(run("txn-rw-register", "shy", EVERY_NODE SERIALIZABLE), 3);
	CONTAINS(shell_out(), "final read (n3)");
	agree(run("g-set", "shy", " --set run.strict=false"), 0, "final read (n3)");
	EQUAL(run("txn-rw-register", "shy",
		  EVERY_NODE SERIALIZABLE " --set run.strict=true --set 'run.waive=[not-served]'"),
	      3);
	EQUAL(shell("grep -q 'reason_id.*no-final-read' out/latest/verdict.json"), 0);
	shell_end();
}

/* The only transaction precedes the power cut, so a serial order can put the final reads first. */
static void a_serializable_loss_is_violated(void)
{
#define ONE_APPEND                                                                                 \
	POWER_CUT SERIALIZABLE " --set cluster.nodes=1 --set 'workload.script=[{at: 100ms, "       \
			       "client: c1, asks: n1, to: append k20}]' --set workload.keys=21"
	begin();
	EQUAL(run("txn-list-append", "none", ONE_APPEND), 0);
	EQUAL(run("txn-list-append", "unsynced", ONE_APPEND SHORT_LAG), 1);
	CONTAINS(shell_out(), "violated no-lost-write");
	shell_end();
}

static void a_stuck_replica_hides_no_lost_write(void)
{
#define BLACKOUT                                                                                   \
	EVERY_NODE SHORT_LAG SAFETY_ONLY " --set 'faults=[{at: 500ms, for: 20ms, power_cut: "      \
					 "all}]'"
	begin();
	agree(run("g-set", "stuck+unsynced", BLACKOUT), 1, "missing-element");
	agree(run("g-counter", "unsynced", BLACKOUT), 1, "wrong-final-count");
	agree(run("txn-list-append", "stuck+unsynced", BLACKOUT SERIALIZABLE), 1,
	      "violated no-lost-write");
	shell_end();
}

static void a_run_and_the_check_of_its_history_agree(void)
{
#define WEAK " --set 'workload.isolation=[read-committed]'"
	static const struct {
		const char *workload, *defect, *options;
		int status;
		const char *text;
	} cases[] = {
		{"txn-rw-register", "no-commit", WEAK SAFETY_ONLY, 1, "violated no-lost-write"},
		{"revisions", "unreadable-key", "", 3,
		 "written keys could not be read after the heal, including k1"},
		{"txn-rw-register", "no-commit", WEAK, 1, "violated no-lost-write"},
		{"txn-list-append", "no-commit", WEAK SAFETY_ONLY, 1, "violated no-lost-write"},
		{"txn-list-append", "none", WEAK SAFETY_ONLY, 0, "PASS: "},
		{"lin-kv", "unreadable-key", " --set workload.keys=3", 3, "could not be read"},
		{"revisions", "bad-key", "", 1, "no-response-when-settled"},
		{"lin-kv", "bad-key", " --set workload.keys=3", 1, "no-response-when-settled"},
		{"watches", "unreadable-key", "", 3, "could not be read"},
		{"revisions", "unreadable-key", SAFETY_ONLY, 0, "did not read back all data"},
		{"revisions", "unreadable-key",
		 " --set 'run.waive=[key-unread,no-final-read]' --verbose", 0,
		 "1 final read never succeeded"},
		{"revisions", "forget-values", SAFETY_ONLY, 1, "wrong-read"}};
	const unsigned count = sizeof(cases) / sizeof(cases[0]);
	char line[500];

	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/selftest/mock/*.* ."), 0);
	for (size_t i = 0; i < by_level(2, count, count); i++) {
		snprintf(line, sizeof(line),
			 "$ORDEAL run mock.yaml --jobs 1 --no-plots --set run.duration=2s "
			 "--set 'faults=[{at: 1500ms, crash: n1, for: 100ms}]' "
			 "--set server.workload=%s --set server.vars.bug=%s%s",
			 cases[i].workload, cases[i].defect, cases[i].options);
		agree(shell(line), cases[i].status, cases[i].text);
	}
	shell_end();
}

/* The workload only writes, so only the reads after the heal can show the state of n3. */
static int run_with_damage(const char *workload, const char *flaw, const char *more)
{
	const bool appends = strcmp(workload, "txn-list-append") == 0;
	const char *operation = appends                           ? "append"
				: strcmp(workload, "kafka") == 0  ? "send"
				: strcmp(workload, "lin-kv") == 0 ? "write"
								  : "add";
	char options[500];

	snprintf(options, sizeof(options),
		 " --set 'server.survives={rot: true}' --set 'server.files={data: a}' "
		 "--set 'faults=[{at: 10ms, rot: n3, file: data}]' --set run.heal_mode=all "
		 "--set 'workload.mix={%s: 100%%}' --set workload.think=50ms" SHORT_LAG "%s %s",
		 operation, appends ? SERIALIZABLE : "", more);
	return run(workload, flaw, options);
}

static void a_damaged_replica_may_lag_but_not_return_wrong_data(void)
{
	static const char *const workloads[] = {"g-set", "pn-counter", "kafka", "txn-list-append"};

	begin();
	for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++) {
		EQUAL(run_with_damage(workloads[i], "garbles", ""), 1);
		CONTAINS(shell_out(), "n3");
		EQUAL(run_with_damage(workloads[i], "stuck", "--set server.final_reads=any_node"),
		      0);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "final read"));
		EQUAL(run_with_damage(workloads[i], "shy", ""), 0);
		CONTAINS(shell_out(), "final read (n3)");
	}
	shell_end();
}

static void a_damaged_node_is_read_even_if_the_cluster_needs_it(void)
{
#define NEEDED "--set server.survives.needs_everyone_back=true"
	begin();
	EQUAL(run_with_damage("lin-kv", "garbles", NEEDED " --set workload.keys=1"), 1);
	CONTAINS(shell_out(), "n3 completed");
	EQUAL(run_with_damage("lin-kv", "local", NEEDED " --set workload.keys=1"), 0);
	EQUAL(run_with_damage("g-set", "shy", NEEDED), 0);
	CONTAINS(shell_out(), "final read (n3)");
	shell_end();
}

static void a_damaged_leader_is_read(void)
{
#define LEADS "--set 'server.roles={leader: n3 listens}' --set workload.keys=1"
	begin();
	EQUAL(run_with_damage("lin-kv", "garbles", LEADS), 1);
	CONTAINS(shell_out(), "n3 completed");
	EQUAL(run_with_damage("lin-kv", "local", LEADS), 0);
	shell_end();
}

static void data_that_no_client_could_read_is_not_consistent(void)
{
#define LONE                                                                                       \
	" --set cluster.nodes=1 --set 'server.survives={rot: true}' --set 'server.files={data: "   \
	"a}' --set 'workload.mix={add: 100%}' --set workload.think=50ms" SHORT_LAG
	begin();
	EQUAL(run("g-set", "verifies", LONE), 0);
	CONTAINS(shell_out(), "PASS: safe, consistent and live");
	EQUAL(run("g-set", "verifies", LONE " --set 'faults=[{at: 200ms, rot: n1, file: data}]'"),
	      3);
	CONTAINS(shell_out(), "consistent: the expectation has no exercised checker");
	shell_end();
}

static void a_set_without_an_update_is_not_consistent(void)
{
	begin();
	EQUAL(run("g-set", "none", " --set 'workload.mix={read: 100%}'"), 3);
	CONTAINS(shell_out(), "too few operations succeeded");
	shell_end();
}

static void try_outputs(const char *workload)
{
	EQUAL(ordeal("lint", workload, "none",
		     " && "
		     "PATH= $ORDEAL run s.yaml --trace --verbose > summary.txt && "
		     "$ORDEAL report out/latest --viewer"),
	      0);
	CU_ASSERT_STRING_EQUAL(outcomes_disagreement(), "");
}

static void all_outputs_agree(void)
{
	begin();
	try_outputs("kafka");
	try_outputs("txn-list-append");
	shell_end();
}

static void a_mismatch_with_the_workload_is_an_error(void)
{
	static const char *const cases[][2] = {
		{" --set server.client=redis", "redis cannot run the workload g-set"},
		{" --set cluster.app=kv", "server.workload determines the app"},
		{" --set workload.parts=2", "the workload g-set has no transactions"},
		{" --set 'server.client.operations=[read, write]'", "determines the operations"},
		{" --set server.workload=set", "g-set"}};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(run("g-set", "none", cases[i][0]), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	shell_end();
}

static void maelstrom_offers_only_its_own_workloads(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL maelstrom test -w none --bin /bin/true"), 2);
	for (size_t i = 0; catalog_workloads[i]; i++)
		EQUAL(strstr(shell_err(), catalog_workloads[i]->name) == NULL,
		      catalog_workloads[i]->servers_only);
	shell_end();
}

CU_TestInfo server_workloads_tests[] = {
	{"the correct server holds under faults", the_correct_server_holds_under_faults},
	{"a log that loses its start is violated", a_log_that_loses_its_start_is_violated},
	{"a lost write is violated in each workload", a_lost_write_is_violated},
	{"a replica that never catches up is violated",
	 a_replica_that_never_catches_up_is_violated},
	{"fuzzing tells the designs apart", fuzzing_tells_the_designs_apart},
	{"a repeated write is violated", a_repeated_write_is_violated},
	{"a lagging or refusing replica is no violation",
	 a_lagging_or_refusing_replica_is_no_violation},
	{"a serializable loss is violated", a_serializable_loss_is_violated},
	{"a stuck replica hides no lost write", a_stuck_replica_hides_no_lost_write},
	{"a run and the check of its history agree", a_run_and_the_check_of_its_history_agree},
	{"a damaged replica may lag, but not return wrong data",
	 a_damaged_replica_may_lag_but_not_return_wrong_data},
	{"a damaged node is read even if the cluster needs it",
	 a_damaged_node_is_read_even_if_the_cluster_needs_it},
	{"a damaged leader is read", a_damaged_leader_is_read},
	{"data that no client could read is not consistent",
	 data_that_no_client_could_read_is_not_consistent},
	{"a set without an update is not consistent", a_set_without_an_update_is_not_consistent},
	{"all outputs agree on each operation", all_outputs_agree},
	{"a mismatch with the workload is an error", a_mismatch_with_the_workload_is_an_error},
	{"Maelstrom offers only its own workloads", maelstrom_offers_only_its_own_workloads},
	CU_TEST_INFO_NULL,
};
