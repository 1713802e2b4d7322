/* The rounds of `make soak`, with a small Makefile in place of the real steps. */
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define SOAK "MAKE=make $HERE/tests/soak.sh "

/* Each step logs its name and seed. It fails if NAME.fails exists, and hangs if NAME.hangs does. */
static void begin(void)
{
	shell_begin();
	shell_file("Makefile", "soak-steps:\n\t@printf '%s\\n' a b 'c KEY=value'\n"
			       "a b c soak-last:\n"
			       "\t@echo $@ $(TEST_SEED) | tee -a ran && test ! -e $@.fails\n"
			       "\t@test ! -e $@.hangs || { touch $@.began && sleep 9999; }\n");
}

/* Ends a soak after the last step of its round has begun, and returns the soak's exit status. */
static int interrupt_at_last_step(void)
{
	return shell("touch soak-last.hangs; rm -f soak-last.began; " SOAK "1h state >output & "
		     "until test -e soak-last.began; do sleep 0.01; done; kill $!; wait $!");
}

static void a_wrong_time_is_refused(void)
{
	begin();
	EQUAL(shell("for time in '' 0s 20 1.5h 20min -1m 9999999h; do " SOAK "\"$time\" state; "
		    "test $? = 2 || exit; done; test ! -e state -a ! -e ran"),
	      0);
	CONTAINS(shell_err(), "20m");
	shell_end();
}

static void a_soak_continues_its_round(void)
{
	begin();
	EQUAL(shell("mkdir state && echo 7 >state/seed && echo b >state/done"), 0);
	EQUAL(interrupt_at_last_step(), 130);
	EQUAL(interrupt_at_last_step(), 130);
	EQUAL(shell("sort ran"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "a 7\nc 7\nsoak-last 7\nsoak-last 7\n");
	shell_end();
}

static void a_failure_is_printed_with_its_command(void)
{
	begin();
	EQUAL(shell("touch c.fails; mkdir state && echo 7 >state/seed && : >state/done"), 0);
	EQUAL(interrupt_at_last_step(), 130);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	CONTAINS(shell_text("output"), "c 7\n");
	EQUAL(shell("sed -n 's/^  make /make /p' output | tee repeat"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "make c KEY=value TEST_SEED=7\n");
	EQUAL(shell("sh repeat"), 2);
	shell_end();
}

/* The first round has only its last step left, and the next one has a step that hangs. */
static void a_new_round_has_a_new_seed(void)
{
	begin();
	EQUAL(shell("mkdir state && echo 1 >state/seed && make soak-steps >state/done"), 0);
	EQUAL(shell("touch a.hangs; " SOAK
		    "1h state & until test -e a.began; do sleep 0.01; done; " SOAK
		    "1h state; status=$?; kill $!; wait $!; exit $status"),
	      2);
	EQUAL(shell("grep -x 'soak-last 1' ran && grep -x \"a $(cat state/seed)\" ran"), 0);
	EQUAL(shell("test $(cat state/seed) -gt 1 && ! grep -x a state/done"), 0);
	shell_end();
}

static void the_time_ends_a_step_without_a_failure(void)
{
	begin();
	EQUAL(shell("mkdir state && echo 7 >state/seed && make soak-steps | grep -vx a "
		    ">state/done"),
	      0);
	EQUAL(shell("touch a.hangs soak-last.hangs; " SOAK "1s state"), 0);
	EQUAL(shell("test ! -e state/failed && test $(cat state/seed) = 7"), 0);
	shell_end();
}

static void a_stopped_step_keeps_its_failure(void)
{
	shell_begin();
	shell_file("Makefile", "soak-steps:\n\t@echo a\n"
			       "a:\n\t@$(HERE)/tests/step.sh --rerun a ./log sh -c "
			       "'echo $(LINE); touch began; exec sleep 9999'\n");
	for (int failed = 0; failed <= 1; failed++) {
		setenv("LINE", failed ? "Test: one ...FAILED" : "Test: one ...passed", 1);
		EQUAL(shell("rm -f began; " SOAK "1h state >output & "
			    "until test -e began; do sleep 0.01; done; kill $!; wait $!"),
		      130);
		EQUAL(shell("grep '^  make a ' output"), !failed);
		EQUAL(shell("test -e log.failed"), !failed);
	}
	unsetenv("LINE");
	shell_end();
}

static void a_failure_outlasts_a_killed_soak(void)
{
	begin();
	EQUAL(shell("mkdir state && echo 'make b TEST_SEED=7' >state/failed"), 0);
	EQUAL(shell("touch soak-last.hangs; " SOAK "1s state"), 1);
	CONTAINS(shell_out(), "make b TEST_SEED=7\n");
	EQUAL(shell("test -e state/failed"), 1);
	shell_end();
}

static void each_point_must_be_reached_in_some_scenario(void)
{
#define COVERAGE "$HERE/tests/soak_coverage.sh "
	shell_begin();
	shell_file("one", "raft sometimes: x\nraft NEVER: y\n9 runs; 0 steps failed\n");
	shell_file("other", "raft NEVER: x\nraft sometimes: y\n9 runs; 0 steps failed\n");
	shell_file("unfinished", "raft NEVER: z\n");
	EQUAL(shell(COVERAGE "one other"), 0);
	EQUAL(shell(COVERAGE "one"), 1);
	CONTAINS(shell_out(), "raft: y");
	EQUAL(shell(COVERAGE "one unfinished | grep ^SKIPPED:"), 0);
	shell_end();
}

CU_TestInfo soak_tests[] = {
	{"a wrong time is refused", a_wrong_time_is_refused},
	{"a soak continues with the unfinished steps of its round", a_soak_continues_its_round},
	{"a failure is printed with its command", a_failure_is_printed_with_its_command},
	{"a new round has a new seed, and a second soak is refused", a_new_round_has_a_new_seed},
	{"the time ends a step without a failure", the_time_ends_a_step_without_a_failure},
	{"a stopped step keeps a failure that it has printed", a_stopped_step_keeps_its_failure},
	{"a failure outlasts a soak that was killed", a_failure_outlasts_a_killed_soak},
	{"each coverage point must be reached in some scenario",
	 each_point_must_be_reached_in_some_scenario},
	CU_TEST_INFO_NULL,
};
