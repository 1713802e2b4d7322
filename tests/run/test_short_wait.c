/* Short waits after the heal: `run.end_on_recovery`, its use in fuzzing, and `run.safety_only`. */
#include <jansson.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN   "\"$ORDEAL\" run s.yaml --jobs 1 --no-plots --verbose "
#define FUZZ  "\"$ORDEAL\" fuzz s.yaml --jobs 1 --shrink-budget 1 "
#define SHORT "--set run.end_on_recovery=true "
/* The arguments of flaw.h. Each flaw starts at the heal, and lasts. */
#define FLAW(words) "--set 'server.vars.flaw=[" words ", 1000, 1000000000]' "

static const char scenario[] =
	"scenario: 1\nname: s\ncluster: {nodes: 3}\n"
	"server:\n  command: ./store {{flaw}} {{id}}\n  vars: {flaw: [none, all, all, 0, 0]}\n"
	"  ports: {client: 8000}\n  timeout: 100ms\n  client:\n    type: http\n"
	"    read: {path: '/read/{{key}}', refused: '^503'}\n"
	"    write: {path: '/write/{{key}}/{{value}}', refused: '^503'}\n"
	"workload: {clients: 3, rate: 20/s, arrival: poisson, keys: 2, timeout: 500ms,\n"
	"  mix: {read: 50%, write: 50%}}\n"
	"run: {duration: 1s, heal_mode: all}\n"
	"faults: [{at: 300ms, isolate: n2, for: 100ms}]\n";

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/programs/stalling_server store"), 0);
	shell_file("s.yaml", scenario);
}

/* Returns the simulated time in the summary of the last run, in seconds. */
static double simulated_seconds(void)
{
	const char *text = strstr(shell_out(), " events in ");
	char *unit;

	CU_ASSERT_PTR_NOT_NULL_FATAL(text);
	double value = strtod(text + strlen(" events in "), &unit);

	CU_ASSERT(*unit == 's');
	return value;
}

static void a_recovered_run_ends_early_and_does_not_pass_liveness(void)
{
	begin();
	EQUAL(shell(RUN), 0);
	CU_ASSERT(simulated_seconds() > 2.5);
	EQUAL(shell(RUN SHORT), 0);
	CU_ASSERT(simulated_seconds() < 1.5);
	CONTAINS(shell_out(), "1 run ended without the full wait");
	EQUAL(shell(RUN SHORT "--set 'expect=[live]'"), 3);
	EQUAL(shell(RUN SHORT "--set 'expect=[recovers: {within: 10s}]'"), 3);
	shell_end();
}

static void the_final_reads_still_find_a_lost_write(void)
{
	begin();
	EQUAL(shell(RUN SHORT "--set 'faults=[{at: 999ms, crash: n1, for: 1s}]'"), 1);
	CONTAINS(shell_out(), "violated linearizability");
	shell_end();
}

static void a_cluster_that_does_not_recover_gets_every_check(void)
{
	begin();
	EQUAL(shell(RUN SHORT FLAW("drops, all, all")), 1);
	CONTAINS(shell_out(), "violated liveness");
	EQUAL(shell(RUN SHORT FLAW("drops, 3, all")), 1);
	CONTAINS(shell_out(), "request-dropped");
	shell_end();
}

static void a_follower_that_refuses_counts_as_recovered(void)
{
	begin();
	EQUAL(shell(RUN SHORT FLAW("refuses, 3, all")), 0);
	CONTAINS(shell_out(), "1 run ended without the full wait");
	shell_end();
}

#define FULL_DISK(keys) "--set 'faults=[{full_disk: all, " keys "}]' "

static void a_server_that_stays_read_only_is_violated(void)
{
	begin();
	EQUAL(shell(RUN SHORT FULL_DISK("at: 900ms") FLAW("refuses, all, write")), 1);
	CONTAINS(shell_out(), "never-succeeds");
	EQUAL(shell(RUN SHORT FULL_DISK("at: 100ms, for: 10ms")), 0);
	CONTAINS(shell_out(), "1 run ended without the full wait");
	shell_end();
}

static json_int_t full_waits(const char *command)
{
	EQUAL(shell(command), 0);
	json_t *summary = json_loads(shell_out(), 0, NULL);
	json_int_t count = json_integer_value(json_object_get(summary, "full_waits"));

	json_decref(summary);
	return count;
}

static void fuzzing_waits_in_some_runs_and_says_so(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 8 --verbose"), 0);
	CONTAINS(shell_out(), "heal checked in 2 of 8 runs");
	EQUAL(shell(FUZZ "--runs 8"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "  condition "));
	EQUAL(shell(FUZZ "--runs 3 --shard 2/2"), 0);
	CONTAINS(shell_out(), "1 scenario");
	EQUAL(shell(FUZZ "--runs 8 --shard 2/2 --verbose"), 0);
	CONTAINS(shell_out(), "heal checked in 0 of 4 runs");
	EQUAL(shell(FUZZ "s.yaml --runs 4 --seed 2"), 0);
	EQUAL(shell(FUZZ "--runs 3 --shard 2/2 --set run.strict=true"), 3);
	CONTAINS(shell_out(), "ended-on-recovery: ");
	EQUAL(shell(FUZZ "--runs 4 --set run.end_on_recovery=true"), 0);
	EQUAL(full_waits(FUZZ "--runs 8 --json"), 2);
	EQUAL(full_waits(FUZZ "--runs 4 --json --set run.end_on_recovery=false"), 4);
	EQUAL(full_waits(FUZZ "--runs 4 --json --set run.safety_only=false"), 4);
	EQUAL(full_waits(FUZZ "--runs 4 --json --set run.every_node_serves=true"), 4);
	shell_end();
}

/* Only the full wait sends a write after the heal. */
static void any_four_runs_find_a_flaw_that_needs_the_full_wait(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 4 --seed 2 " FLAW("refuses, all, write")), 1);
	CONTAINS(shell_out(), "never-succeeds");
	EQUAL(shell("\"$ORDEAL\" run found/*.yaml --no-plots"), 1);
	shell_end();
}

static void a_finding_of_a_short_run_replays_and_holds_after_the_fix(void)
{
	begin();
	EQUAL(shell(FUZZ "--runs 1 --seed 2 " FLAW("drops, all, all")), 1);
	EQUAL(shell("grep -q '^  end_on_recovery: true' found/*.yaml"), 0);
	EQUAL(shell("\"$ORDEAL\" run found/*.yaml --no-plots"), 1);
	EQUAL(shell("\"$ORDEAL\" run found/*.yaml --no-plots " FLAW("none, all, all")), 0);
	shell_end();
}

/* The bound is 4 * 1.1 s + 0.5 s after the heal at 1 s. A write may be lost after a later recovery,
 * so a server that has served a request gets the whole 33.5 s. */
static void safety_only_does_not_wait_for_a_server_that_never_served(void)
{
	begin();
	EQUAL(shell(RUN "--set run.safety_only=true --set run.probe_keys=0 --set 'expect=[safe]' "
			"--set 'server.vars.flaw=[drops, all, all, 0, 1000000000]'"),
	      3);
	CU_ASSERT(simulated_seconds() < 6.5);
	EQUAL(shell(RUN "--set run.safety_only=true "
			"--set 'server.vars.flaw=[drops, all, all, 900, 20000]'"),
	      3);
	CU_ASSERT(simulated_seconds() > 20);
	shell_end();
}

CU_TestInfo short_wait_tests[] = {
	{"a server that stays read-only is violated", a_server_that_stays_read_only_is_violated},
	{"a recovered run ends early and does not pass liveness",
	 a_recovered_run_ends_early_and_does_not_pass_liveness},
	{"the final reads still find a lost write", the_final_reads_still_find_a_lost_write},
	{"a cluster that does not recover gets every check",
	 a_cluster_that_does_not_recover_gets_every_check},
	{"a follower that refuses counts as recovered",
	 a_follower_that_refuses_counts_as_recovered},
	{"fuzzing waits in some runs and says so", fuzzing_waits_in_some_runs_and_says_so},
	{"any four runs find a flaw that needs the full wait",
	 any_four_runs_find_a_flaw_that_needs_the_full_wait},
	{"a finding of a short run replays and holds after the fix",
	 a_finding_of_a_short_run_replays_and_holds_after_the_fix},
	{"safety_only does not wait for a server that never served",
	 safety_only_does_not_wait_for_a_server_that_never_served},
	CU_TEST_INFO_NULL,
};
