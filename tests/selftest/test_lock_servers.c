/* The workload `locks` on programs/lock_server.c: a correct design, and a flaw for each anomaly. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN   "rm -rf out; $ORDEAL run lock_server.yaml --no-plots --jobs 1 "
#define CHECK "$ORDEAL check out/latest/history.jsonl"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/selftest/programs/lock_server.* . && "
		    "cp $BUILT/selftest/programs/lock_server . && "
		    "echo 'faults: [{at: 8s, crash: n1, for: 100ms}]' > restart && "
		    "cat lock_server.yaml restart > restart.yaml"),
	      0);
}

static void each_flaw_is_violated(void)
{
	static const char *const flaws[][2] = {
		{"hasty", "session-expired-early"}, {"deaf", "session-expired-early"},
		{"steals", "lock-leases-overlap"},  {"careless", "session-expired-early"},
		{"revives", "session-resurrected"}, {"caches", "key-outlives-session"},
		{"phantom", "unexpected-holder"},   {"coarse", "token-reused"},
		{"rewinds", "token-decreased"},     {"immortal", "session-never-ends"},
		{"sluggish", "session-never-ends"}, {"denies", "renewal-refused"}};
	char line[200];

	begin();
	for (size_t i = 0; i < sizeof(flaws) / sizeof(flaws[0]); i++) {
		snprintf(
			line, sizeof(line),
			"rm -rf out; $ORDEAL run restart.yaml --no-plots --set server.vars.flaw=%s",
			flaws[i][0]);
		EQUAL(shell(line), 1);
		CONTAINS(shell_out(), "workload-property");
		EQUAL(shell(CHECK), 1);
		CONTAINS(shell_out(), flaws[i][1]);
	}
	shell_end();
}

static void a_run_without_a_grant_does_not_pass(void)
{
	begin();
	EQUAL(shell(RUN "--set server.vars.flaw=refuses --set run.duration=1s"), 1);
	EQUAL(shell(RUN "--set 'workload.mix={read: 50%, renew: 50%}' --set run.duration=1s"), 3);
	CONTAINS(shell_out(), "no lock was granted");
	shell_end();
}

static void the_correct_design_holds(void)
{
	begin();
	EQUAL(shell("$ORDEAL run restart.yaml --no-plots"), 0);
	EQUAL(shell(CHECK), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
#define FUZZ "$ORDEAL fuzz lock_server.yaml --jobs 1 --set cluster.nodes=2 "
	EQUAL(shell(test_level() == LEVEL_ALL ? FUZZ "--runs 200" : FUZZ "--runs 8"), 0);
	shell_end();
}

static void damage_does_not_excuse_an_endless_session(void)
{
#define DAMAGE                                                                                     \
	"--set server.survives.rot=true --set server.files.data=a "                                \
	"--set 'faults=[{at: 10ms, rot: n1, file: data}, {at: 8s, crash: n1, for: 100ms}]'"
	begin();
	EQUAL(shell(RUN DAMAGE), 0);
	EQUAL(shell(RUN DAMAGE " --set server.vars.flaw=immortal"), 1);
	CONTAINS(shell_out(), "session-never-ends");
	shell_end();
}

static void clock_faults_cause_no_violation(void)
{
	begin();
	shell_file("faults", "clocks: {drift: 100000ppm}\n"
			     "faults:\n"
			     "  - {at: 1s, clock_drift: n1, ppm: 500000ppm, for: 4s}\n"
			     "  - {at: 6s, clock_jump: n1, by: 1m}\n"
			     "  - {at: 9s, clock_jump: n1, by: -1h}\n");
	EQUAL(shell("cat faults >> lock_server.yaml; " RUN "--set server.vars.flaw=wall"), 0);
	EQUAL(shell("grep final out/latest/history.jsonl | tail -1 | grep unseen"), 0);
	shell_end();
}

CU_TestInfo lock_servers_tests[] = {
	{"each flaw is violated, with its anomaly", each_flaw_is_violated},
	{"a run without a grant does not pass", a_run_without_a_grant_does_not_pass},
	{"the correct design holds under faults", the_correct_design_holds},
	{"clock faults cause no violation on a correct server", clock_faults_cause_no_violation},
	{"damage does not excuse an endless session", damage_does_not_excuse_an_endless_session},
	CU_TEST_INFO_NULL,
};
