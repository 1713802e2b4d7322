/* The policy for repeating a run, and its effect in every command. */
#include "sim/search/confirm/confirm.h"

#include "sim/base/text_buffer.h"
#include "sim/check/rules.h"
#include "sim/search/shrink/trial.h"
#include "tests/cli/shell.h"
#include "tests/contended.h"
#include "tests/tests.h"

enum ending { PASSES, FAILS, HANGS, GIVES_UP, DIVERGES, MAY_DIVERGE, FALLS_BACK };

static const struct run_result *result_of(enum ending ending)
{
	static const enum verdict verdicts[] = {HOLDS,    VIOLATED, VIOLATED, UNKNOWN,
						VIOLATED, UNKNOWN,  HOLDS};
	static struct run_result result;

	result = (struct run_result){.verdict = verdicts[ending],
				     .fell_back = ending == FALLS_BACK};
	if (ending == HANGS)
		result.check.first.rule_id = RULE_HANDLER_HANGS;
	if (ending == DIVERGES || ending == MAY_DIVERGE)
		result.check.verdict[JUDGE_NOT_DETERMINISTIC] = result.verdict;
	return &result;
}

#define AFTER(why, what)                                                                           \
	.purpose = CONFIRM_##why, .system = &system_kinds[SYSTEM_##what], .started = true

static const struct {
	struct confirm_state state;
	enum ending last;
	enum confirm_step next;
} steps[] = {
	{{.prior = PRIOR_NONE}, FAILS, CONFIRM_EXECUTE},
	{{.prior = PRIOR_DIED}, PASSES, CONFIRM_CHECK},
	{{AFTER(SEED, BUILT_IN), .reported = true}, FAILS, CONFIRM_DONE},
	{{AFTER(SEED, PLUGIN)}, PASSES, CONFIRM_DONE},
	{{AFTER(SEED, PLUGIN), .reported = true}, PASSES, CONFIRM_CHECK},
	{{AFTER(SEED, PLUGIN), .reported = true, .checks = 1}, FAILS, CONFIRM_DONE},
	{{AFTER(SEED, SERVER)}, FALLS_BACK, CONFIRM_DONE},
	{{AFTER(SEED, SERVER), .checks = 1, .in_process = true}, DIVERGES, CONFIRM_USE_PTRACE},
	{{AFTER(SEED, SERVER), .checks = 1, .in_process = true}, MAY_DIVERGE, CONFIRM_USE_PTRACE},
	{{AFTER(SEED, SERVER), .checks = 1, .in_process = true}, FAILS, CONFIRM_DONE},
	{{AFTER(SEED, SERVER), .diverged = true, .checks = 4}, PASSES, CONFIRM_CHECK},
	{{AFTER(SEED, SERVER), .diverged = true, .checks = 5}, PASSES, CONFIRM_DONE},
	{{AFTER(SEED, SERVER), .diverged = true, .checks = 1}, DIVERGES, CONFIRM_DONE},
	{{AFTER(EXAMINE, BUILT_IN)}, PASSES, CONFIRM_DONE},
	{{AFTER(EXAMINE, BUILT_IN), .reported = true}, PASSES, CONFIRM_CHECK},
	{{AFTER(EXAMINE, EXTERNAL)}, PASSES, CONFIRM_CHECK},
	{{AFTER(EXAMINE, SERVER), .prior = PRIOR_PASSED, .checks = 1}, PASSES, CONFIRM_DONE},
	{{AFTER(EXAMINE, SERVER), .prior = PRIOR_PASSED, .checks = 1}, GIVES_UP, CONFIRM_EXECUTE},
	{{AFTER(EXAMINE, PLUGIN), .prior = PRIOR_FAILED, .checks = 1}, FAILS, CONFIRM_DONE},
	{{AFTER(EXAMINE, PLUGIN), .prior = PRIOR_FAILED, .checks = 1}, DIVERGES, CONFIRM_EXECUTE},
	{{AFTER(EXAMINE, EXTERNAL), .prior = PRIOR_AT_LIMIT, .checks = 1}, GIVES_UP, CONFIRM_DONE},
	{{AFTER(EXAMINE, EXTERNAL), .prior = PRIOR_AT_LIMIT, .checks = 1}, FAILS, CONFIRM_EXECUTE},
	{{AFTER(FUZZ, BUILT_IN)}, FAILS, CONFIRM_DONE},
	{{AFTER(FUZZ, PLUGIN)}, HANGS, CONFIRM_DONE},
	{{AFTER(FUZZ, EXTERNAL)}, FAILS, CONFIRM_CHECK},
	{{AFTER(FUZZ, EXTERNAL), .known = true}, FAILS, CONFIRM_DONE},
	{{AFTER(FUZZ, EXTERNAL)}, GIVES_UP, CONFIRM_DONE},
	{{AFTER(FUZZ, SERVER)}, GIVES_UP, CONFIRM_CHECK},
	{{AFTER(FUZZ, SERVER), .larger_budget = 1}, GIVES_UP, CONFIRM_RAISE_BUDGET},
	{{AFTER(FUZZ, SERVER)}, FALLS_BACK, CONFIRM_EXECUTE},
	{{AFTER(SHRINK, PLUGIN), .known = true}, FAILS, CONFIRM_CHECK},
	{{AFTER(SHRINK, SERVER), .known = true}, FAILS, CONFIRM_DONE},
	{{AFTER(SHRINK, SERVER)}, GIVES_UP, CONFIRM_DONE},
	{{AFTER(SHRINK, SERVER), .diverged = true}, PASSES, CONFIRM_DONE},
};

static void expect_in_row(size_t row, long long actual, long long expected)
{
	char name[32];

	snprintf(name, sizeof(name), "row %zu", row + 1);
	assert_equal(actual, expected, name, __FILE__, __LINE__);
}

static void each_state_has_its_next_step(void)
{
	for (size_t i = 0; i < sizeof(steps) / sizeof(*steps); i++)
		expect_in_row(i, confirm_next(&steps[i].state, result_of(steps[i].last)),
			      steps[i].next);
}

#define RUN(number) .of_scenario = (number), .of_search = (number)

static void first_new_and_fatal_runs_are_examined(void)
{
	static const struct {
		enum confirm_purpose purpose;
		enum system_kind system;
		struct confirm_report report;
		bool examined;
	} rows[] = {
		{CONFIRM_SEED, SYSTEM_BUILT_IN, {RUN(0), .died = true}, false},
		{CONFIRM_SEED, SYSTEM_PLUGIN, {RUN(0), .confirmed = true}, true},
		{CONFIRM_SEED, SYSTEM_SERVER, {RUN(0), .confirmed = true}, false},
		{CONFIRM_SEED, SYSTEM_PLUGIN, {RUN(1)}, false},
		{CONFIRM_SEED, SYSTEM_PLUGIN, {RUN(1), .died = true}, true},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {RUN(9)}, true},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {RUN(10)}, false},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {.of_scenario = 2, .of_search = 10}, false},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {.of_scenario = 0, .of_search = 10}, true},
		{CONFIRM_FUZZ,
		 SYSTEM_PLUGIN,
		 {.of_scenario = 9, .of_search = 39, .restarted = true},
		 true},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {RUN(10), .restarted = true}, false},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {RUN(1), .failed = true}, false},
		{CONFIRM_FUZZ, SYSTEM_PLUGIN, {RUN(50), .failed = true, .is_new = true}, true},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(0)}, true},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(1)}, false},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(1), .restarted = true}, true},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(9)}, true},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(9), .restart_checked = true}, false},
		{CONFIRM_FUZZ, SYSTEM_EXTERNAL, {RUN(0), .planned = 10}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(0)}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {.of_scenario = 0, .of_search = 1}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(0), .planned = 9}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(0), .planned = 10}, false},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(0), .planned = 10, .restarted = true}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(9), .planned = 10}, true},
		{CONFIRM_FUZZ, SYSTEM_SERVER, {RUN(202), .restart_checked = true}, true},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(*rows); i++)
		expect_in_row(i,
			      confirm_examines(rows[i].purpose, &system_kinds[rows[i].system],
					       &rows[i].report),
			      rows[i].examined);
}

static void only_the_rule_identifies_a_divergence(void)
{
	CU_ASSERT(is_divergence("raft/not-deterministic/runs-diverge"));
	CU_ASSERT_FALSE(is_divergence("runs-diverge/protocol-crashed/fatal-signal"));
	CU_ASSERT_FALSE(is_divergence(""));
}

struct flaky_run {
	struct run_result result;
	unsigned executions;
	unsigned diverging; /* Bit N is set if execution N, from 0, diverges. */
};

static void execute_flaky(void *context)
{
	struct flaky_run *run = context;

	CU_ASSERT_FATAL(run->executions < 2 + CONFIRM_CHECKS_AFTER_DIVERGENCE);
	run->result = *result_of(run->diverging >> run->executions++ & 1 ? DIVERGES : PASSES);
}

/* Execution 0 differs from the worker's, execution 1 starts again, and the checks follow. */
static void a_divergence_from_a_worker_gets_more_checks(void)
{
	static struct flaky_run run;

	for (unsigned prior = PRIOR_PASSED; prior <= PRIOR_FAILED; prior++)
		for (unsigned check = 1; check <= CONFIRM_CHECKS_AFTER_DIVERGENCE + 1; check++) {
			struct confirm_state state = {.purpose = CONFIRM_EXAMINE,
						      .system = &system_kinds[SYSTEM_PLUGIN],
						      .prior = prior};

			run = (struct flaky_run){.diverging = 1u | 2u << check};
			confirm_run(&state, &(struct run_options){0}, &run.result, execute_flaky,
				    &run);
			EQUAL(confirm_diverged(&run.result),
			      check <= CONFIRM_CHECKS_AFTER_DIVERGENCE);
		}
}

struct budget_run {
	struct theatre *theatre;
	struct scenario *scenario;
	struct run_options options;
	struct run_result result;
	struct confirm_state state;
	unsigned executions;
};

static void execute(void *context)
{
	struct budget_run *run = context;

	CU_ASSERT_FATAL(++run->executions <= 2);
	run_scenario(run->theatre, run->scenario, &run->options, &run->result);
	run->state.larger_budget = run->result.out_of_check_budget ? CHECK_BUDGET_RUN : 0;
}

static void a_larger_budget_decides_a_history(void)
{
	static const char text[] =
		"scenario: 1\nname: s\ncluster: {protocol: abd, nodes: 3, app: kv}\n"
		"network: {default: {latency: 'uniform(1ms, 20ms)'}}\nrun: {duration: 4s}\n"
		"workload: {clients: 60, think: 0s, keys: 1,\n"
		"  mix: {get: 40%, put: 40%, delete: 20%}}\n";
	static struct budget_run run = {.options = {.seed = 1, .reduced_budget = 1},
					.state.purpose = CONFIRM_FUZZ};
	struct complaints complaints;

	run.scenario = contended_parse("s", text, strlen(text), &complaints);
	CU_ASSERT_PTR_NOT_NULL_FATAL(run.scenario);
	run.state.system = scenario_process_traits(run.scenario);
	run.theatre = theatre_open(ARENA_BASE);
	confirm_run(&run.state, &run.options, &run.result, execute, &run);
	EQUAL(run.executions, 2);
	EQUAL(run.result.verdict, HOLDS);
	theatre_close(run.theatre);
	scenario_free(run.scenario);
}

/* ---- Commands -------------------------------------------------------------------------------- */

enum { ZOO, SHARD, SHRINK };
static const char *const commands[] = {
	[ZOO] = "zoo s.yaml --canary",
	[SHARD] = "fuzz s.yaml --runs 12 --shard 12/16 --shrink-budget 1",
	[SHRINK] = "shrink s.yaml --shrink-budget 1",
	"run s.yaml --no-plots",
	"fuzz s.yaml --runs 2 --shrink-budget 1",
	"sweep s.yaml --vary network.default.latency=1ms --seeds 1..2 --no-plots"};

/* `program` has the arguments of prepare.sh. Every command must blame `checker`, or pass if that is
 * NULL. Only a flaw that a single execution shows can be minimized. */
static void expect_of_commands(const char *program, const char *checker, bool minimized)
{
	struct text line = {0};

	shell_begin();
	text_add(&line, "\"$HERE\"/tests/search/programs/prepare.sh %s", program);
	EQUAL(shell(line.bytes), 0);
	/* On some CPUs, a server's use of rdrand is inconclusive. */
	bool undecided = strcmp(program, "intrusive random") == 0 &&
			 shell("\"$ORDEAL\" run s.yaml --seed 1 --no-plots") == 3;

	for (size_t i = 0; i < sizeof(commands) / sizeof(*commands); i++) {
		int status = undecided && i != ZOO ? 3 : checker != NULL;

		if (i == SHRINK)
			status = minimized ? 0 : 2;
		line.size = 0;
		text_add(&line, "(: %s; \"$ORDEAL\" %s --jobs 1 2>&1)", program, commands[i]);
		assert_equal(shell(line.bytes), status, line.bytes, __FILE__, __LINE__);
		if (!checker || (undecided && status != 3))
			continue;
		line.size = 0;
		text_add(&line, "%s%s", i == ZOO ? "violated: " : "", checker);
		CONTAINS(shell_out(), line.bytes);
	}
	free(line.bytes);
	shell_end();
}

static void every_command_blames_a_broken_plugin(void)
{
	expect_of_commands("plugin correct", NULL, false);
	/* A build with sanitizers fills freed memory alike in every execution. It detects such a
	 * read only in an instrumented plug-in. */
	expect_of_commands(SANITIZED ? "plugin stack" : "plugin freed", "not-deterministic", false);
}

static void every_command_blames_other_flaws_of_a_plugin(void)
{
	expect_of_commands("plugin stack", "not-deterministic", false);
	expect_of_commands("plugin address", "not-deterministic", false);
	/* A build with sanitizers has red zones in every execution. */
	expect_of_commands("plugin overflow", "protocol-crashed", SANITIZED);
	expect_of_commands("plugin crashes", "protocol-crashed", true);
}

static void every_command_blames_a_broken_node(void)
{
	expect_of_commands("node random", "not-deterministic", false);
	expect_of_commands("node correct", NULL, false);
	expect_of_commands("node exit", "protocol-crashed", true);
}

static void every_command_blames_only_a_broken_server(void)
{
	REQUIRE("x86-64");
	expect_of_commands("intrusive checksum", NULL, false);
	expect_of_commands("intrusive disarm", NULL, false);
	expect_of_commands("intrusive random", "not-deterministic", false);
	expect_of_commands("server exits", "protocol-crashed", true);
}

/* Only a spot check detects this node's flaw. The parent checks run 10, and examiners 1 and 102. */
static void spot_checks_do_not_depend_on_the_jobs(void)
{
	shell_begin();
	EQUAL(shell("\"$HERE\"/tests/search/programs/prepare.sh node random"), 0);
	EQUAL(shell("\"$ORDEAL\" fuzz s.yaml --runs 102 --shrink-budget 1 --jobs 1 --found a"), 1);
	CONTAINS(shell_out(), "seen in 3 of 102 runs, first in run 1\n");
	EQUAL(shell("\"$ORDEAL\" fuzz s.yaml --runs 102 --shrink-budget 1 --jobs 4 --found b"), 1);
	CONTAINS(shell_out(), "seen in 3 of 102 runs, first in run 1\n");
	shell_end();
}

CU_TestInfo confirm_tests[] = {
	{"each state has its next step", each_state_has_its_next_step},
	{"first, new and fatal runs are examined", first_new_and_fatal_runs_are_examined},
	{"only the rule identifies a divergence", only_the_rule_identifies_a_divergence},
	{"a divergence from a worker gets more checks",
	 a_divergence_from_a_worker_gets_more_checks},
	{"a larger budget decides a history", a_larger_budget_decides_a_history},
	{"every command blames a broken plug-in", every_command_blames_a_broken_plugin},
	{"every command blames other flaws of a plug-in",
	 every_command_blames_other_flaws_of_a_plugin},
	{"every command blames a broken node", every_command_blames_a_broken_node},
	{"every command blames only a broken server", every_command_blames_only_a_broken_server},
	{"spot checks do not depend on the jobs", spot_checks_do_not_depend_on_the_jobs},
	CU_TEST_INFO_NULL,
};
