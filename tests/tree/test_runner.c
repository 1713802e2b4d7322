/* The levels, timeouts, reruns and times of the tests themselves. */
#include "tests/tests.h"

#include <unistd.h>

#include "tests/cli/shell.h"
#include "tests/samples.h"

#define STEP "$HERE/tests/step.sh "

/* Runs a suite of this program as a step, with the table of levels in the test's folder. */
static int run_suite(const char *level, const char *suite)
{
	char line[200];

	snprintf(line, sizeof(line),
		 "unset ONLY_TEST EVERY_TEST; TEST_LEVEL=%s " STEP "./log /proc/%d/exe %s", level,
		 (int)getpid(), suite);
	return shell(line);
}

static void a_deferred_test_is_counted(void)
{
	shell_begin();
	EQUAL(shell("mkdir tests && : > tests/levels.tsv"), 0);
	EQUAL(run_suite("quick", "arena"), 0);
	EQUAL(shell("grep -c Test: log > all && sed -n 's/^  Test: \\(.*\\) [.][.][.].*/full arena "
		    "\\1/p' "
		    "log | head -n 2 > tests/levels.tsv"),
	      0);
	EQUAL(run_suite("quick", "arena"), 0);
	EQUAL(shell("test $(grep -c Test: log) = $(($(cat all) - 2)) && $HERE/tests/summary.sh . "
		    "0"),
	      0);
	CONTAINS(shell_out(), "2 tests are deferred");
	EQUAL(run_suite("full", "arena"), 0);
	EQUAL(shell("grep -c Test: log | cmp - all"), 0);
	EQUAL(run_suite("quick EVERY_TEST=1", "arena"), 0);
	EQUAL(shell("grep -c Test: log | cmp - all"), 0);
	shell_end();
}

static void a_wrong_level_or_row_is_refused(void)
{
	shell_begin();
	EQUAL(shell("mkdir tests && : > tests/levels.tsv"), 0);
	EQUAL(run_suite("ful", "arena"), 2);
	CONTAINS(shell_out(), "accepted: quick, full, all");
	shell_file("tests/levels.tsv", "# a comment\nfull\traft\ta renamed test\n");
	EQUAL(run_suite("full", "arena"), 2);
	CONTAINS(shell_out(), "tests/levels.tsv:2: the suite raft has no test \"a renamed test\"");
	shell_file("tests/levels.tsv", "never\traft\ta test\n");
	EQUAL(run_suite("full", "arena"), 2);
	CONTAINS(shell_out(), "tests/levels.tsv:1: expected full or all");
	shell_end();
}

static void a_step_times_out(void)
{
	shell_begin();
	/* cat ends only after the step's child has closed the pipe too. */
	EQUAL(shell(STEP "--timeout 0.1 ./log sh -c 'sleep 9999; true' 3>&1 | cat"), 0);
	CONTAINS(shell_out(), "timed out after 0.1 s");
	EQUAL(shell("$HERE/tests/summary.sh . 0"), 1);
	CONTAINS(shell_out(), "0 passed, 1 failed");
	shell_end();
}

static void only_failed_steps_are_rerun(void)
{
#define MAKE                                                                                       \
	"make -C $HERE/ -f Makefile -f $T/steps.mk BUILD=$T/b UNIT_SOURCES=tests/main.c "          \
	"MAKE=\"make -f Makefile -f $T/steps.mk\" "
	shell_begin();
	shell_file("steps.mk", "good bad:\n\t@$(STEP) sh -c 'echo $@ $$TEST_LEVEL >> $(T)/ran; "
			       "test -e $(T)/$@'\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch good && " MAKE "-k good bad LEVEL=full"), 2);
	CONTAINS(shell_out(), "(make bad LEVEL=full");
	EQUAL(shell("rm ran && " MAKE "retest"), 2);
	EQUAL(shell("touch bad && ONLY_TEST=part " MAKE "bad LEVEL=full"), 0);
	EQUAL(shell(MAKE "bad LEVEL=quick && " MAKE "retest"), 0);
	CONTAINS(shell_out(), "1 passed, 0 failed");
	CU_ASSERT_STRING_EQUAL(shell_text("ran"), "bad full\nbad full\nbad quick\nbad full\n");
	EQUAL(shell("test -e b/steps/bad.txt.failed"), 1);
	shell_end();
}

static void test_all_continues(void)
{
#define TEST_ALL MAKE "test-all DEPENDENCIES=true CI_RUN=true RELEASE_STEPS='good bad' "
	shell_begin();
	shell_file("steps.mk",
		   "good bad:\n\t@$(STEP) sh -c 'echo $@ >> $(T)/ran; test -e $(T)/$@'\n"
		   "bad: good\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch good && " TEST_ALL "RESUME=a"), 2);
	EQUAL(shell(TEST_ALL "RESUME=b"), 2);
	EQUAL(shell("touch bad && " TEST_ALL "RESUME=b"), 0);
	CONTAINS(shell_out(), "2 passed, 0 failed");
	CU_ASSERT_STRING_EQUAL(shell_text("ran"), "good\nbad\ngood\nbad\nbad\n");
	EQUAL(shell("test -e b/steps/good.txt.passed"), 1);
	EQUAL(shell("rm bad ran && " TEST_ALL "RESUME=b TEST_SEED=2"), 2);
	EQUAL(shell(TEST_ALL "RESUME=b TEST_SEED=3"), 2);
	EQUAL(shell(TEST_ALL "RESUME=b ONLY_CASE=1"), 2);
	CONTAINS(shell_out(), "takes no selection");
	CU_ASSERT_STRING_EQUAL(shell_text("ran"), "good\nbad\ngood\nbad\n");
	shell_end();
}

static void test_all_includes_ci(void)
{
#define AFTER_CI MAKE "test-all DEPENDENCIES=true RELEASE_STEPS=good RESUME=a CI_RUN="
	shell_begin();
	shell_file("steps.mk",
		   "good:\n\t@$(STEP) sh -c 'echo $$TEST_LEVEL $$TEST_SEED >$(T)/ran'\n");
	EQUAL(shell("unset ONLY_TEST TEST_SEED; " AFTER_CI "false >output"), 2);
	EQUAL(shell("read level seed <ran && test $level = all -a $seed -gt 1"), 0);
	EQUAL(shell("commit=$(git -C $HERE/ rev-parse --short=8 HEAD || echo unknown) && "
		    "grep -v ^make output | tail -n 1 | grep \"^1 passed, 1 failed.* $commit\""),
	      0);
	shell_end();
}

/* Each step waits for the other one. */
static void steps_run_in_parallel(void)
{
	shell_begin();
	shell_file("steps.mk", "one other:\n\t@$(STEP) sh -c 'cd $(T) && touch $@ && "
			       "until test -e one -a -e other; do sleep 0.01; done'\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell(MAKE "-j2 test DEPENDENCIES=true STEPS='one other' STEP_TIMEOUT=60"), 0);
	EQUAL(shell("rm one other && " MAKE "-j2 test-all DEPENDENCIES=true CI_RUN=true RESUME=a "
		    "RELEASE_STEPS='one other' STEP_TIMEOUT=60"),
	      0);
	shell_end();
}

/* The names of the inputs exceed the 128 KiB that Linux allows for one argument. */
static void an_edit_of_a_shared_input_changes_the_key(void)
{
#define PRINT_KEY                                                                                  \
	MAKE "test-all DEPENDENCIES=true CI_RUN=true RELEASE_STEPS=FORCE | grep 'RESUME=[0-9]' "
	shell_begin();
	shell_file("steps.mk", "SHARED_INPUTS += $(T)/source\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch source && " PRINT_KEY ">first"), 0);
	EQUAL(shell(PRINT_KEY "| cmp - first"), 0);
	EQUAL(shell("echo edit >source && " PRINT_KEY ">edited && ! cmp first edited"), 0);
	EQUAL(shell("test $(wc -c <b/inputs.txt) -gt 131072"), 0);
	shell_end();
}

/* The first run tests a program that was built before the edit of its source. */
static void an_edit_during_a_run_leaves_no_stale_pass(void)
{
	shell_begin();
	shell_file("steps.mk",
		   "good: private INPUTS := $(T)/source\n"
		   "good:\n\t@cd $(T) && cp source program && sleep 0.05 && echo false >source\n"
		   "\t@$(STEP) sh $(T)/program\n"
		   "bad:\n\t@$(STEP) test -e $(T)/bad\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell("echo true >source && " TEST_ALL "RESUME=a"), 2);
	EQUAL(shell("touch bad && " TEST_ALL "RESUME=a"), 2);
	CONTAINS(shell_out(), "(make good ");
	shell_end();
}

static void an_edited_file_is_linted_again(void)
{
#define LINT "STEP_RESUME=key " MAKE "$T/b/lint/file.ok"
	shell_begin();
	shell_file("steps.mk", "$(STAMPS)/file.ok: FORCE\n\t@$(call linter,test -e $(T)/good)\n");
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch good && " LINT), 0);
	EQUAL(shell("rm good && " LINT), 2);
	shell_end();
}

static void a_unit_is_linted_with_its_headers(void)
{
#define MISTAKE(name) "static inline int " #name "(int x) { return x == x; }\n"
#define LINT_UNIT     "$HERE/tests/lint_unit.sh exempt %s stamp.ok -I."
	char command[200];

	REQUIRE("lint");
	shell_begin();
	EQUAL(shell("mkdir sim && cp $HERE/.clang-tidy ."), 0);
	shell_file("a.unit.c", "#include \"sim/new.c\"\n#include \"sim/old.c\"\n");
	shell_file("sim/new.c", "int twice(void);\n" MISTAKE(in_source));
	shell_file("sim/old.c", "#include \"sim/new.h\"\nint twice(void);\n" MISTAKE(in_exempt));
	shell_file("sim/new.h", MISTAKE(in_header));
	shell_file("exempt", "sim/old.c\n");
	for (int alone = 1; alone >= 0; alone--) {
		snprintf(command, sizeof(command), LINT_UNIT, alone ? "sim/old.c" : "a.unit.c");
		EQUAL(shell(command), 1);
		CONTAINS(shell_out(), "sim/new.h:1:");
		EQUAL(strstr(shell_out(), "sim/new.c:2:") != NULL, !alone);
		CU_ASSERT_PTR_NULL(strstr(shell_out(), "in_exempt"));
	}
	CONTAINS(shell_text("stamp.d"), "sim/new.h");

	/* Only the unit has a redundant declaration. */
	shell_file("sim/new.c", "int twice(void);\n");
	shell_file("sim/new.h", "int twice(void);\n");
	EQUAL(shell(command), 0);
	shell_file(".clang-tidy", "Checks: [\n");
	EQUAL(shell(command), 1);
	shell_end();
}

static void a_test_for_another_build_is_not_a_pass(void)
{
	shell_begin();
	shell_file("suite", "Suite: a\nNOT FOR THIS BUILD: reason\nRun Summary\ntests 3 3 3 0 0\n");
	EQUAL(shell(STEP "./log cat suite && $HERE/tests/summary.sh --no-skips . 0"), 0);
	CONTAINS(shell_out(), "1 tests are not for the build with sanitizers\n2 passed, 0 failed");
	shell_end();
}

static void an_edit_repeats_only_the_steps_that_read_the_file(void)
{
#define READER(file)                                                                               \
	"STEP_RESUME=key " STEP "--inputs " file " ./" file ".log sh -c 'echo " file " >>ran'"
#define READERS READER("a") " && " READER("b")
	shell_begin();
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch a b && " READERS " && " READERS " && echo edit >b && " READERS), 0);
	CU_ASSERT_STRING_EQUAL(shell_text("ran"), "a\nb\nb\n");
	shell_end();
}

static void the_most_expensive_steps_are_listed(void)
{
	shell_begin();
	EQUAL(shell("mkdir -p san/suites steps && echo 1 0 0 99 0 0 >steps/old.txt.count"), 0);
	shell_file("steps.sh", "sleep 0.02; echo 2 0 0 42.1 0 0 >san/suites/raft.txt.count\n"
			       "for i in $(seq 12); do echo 1 0 0 $i >steps/s$i.txt.count; done\n"
			       "exit 7\n");
	EQUAL(shell("$HERE/tests/times.sh target . sh steps.sh >times"), 7);
	EQUAL(shell("awk '/^ / { printf \"%s \", $2 }' times"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "san/raft s12 s11 s10 s9 s8 s7 s6 s5 s4 ");
	EQUAL(shell("tail -n 1 times | grep '^target .* 120 '"), 0);
	shell_end();
}

/* The suite `declared_members` has tests with and without more cases at the level `all`. */
static void a_release_repeats_only_tests_with_new_cases(void)
{
#define TESTS_IN(log) "sed -n 's/^  Test: \\(.*\\) [.][.][.].*/\\1/p' " log
	shell_begin();
	EQUAL(shell("mkdir tests && : > tests/levels.tsv"), 0);
	EQUAL(run_suite("full", "declared_members"), 0);
	EQUAL(shell("mv log full && sed -n 's/^VARIES: //p' full >new && test -s new"), 0);
	EQUAL(shell(TESTS_IN("full") " | grep -vxFf new >same && test $(wc -l <same) -gt 1"), 0);
	EQUAL(shell("head -n 1 same | tee -a new | sed 's/^/DEFERRED: /' >>full"), 0);
	EQUAL(run_suite("quick FULL_LOG=full", "declared_members"), 0);
	EQUAL(shell("sort -o new new && " TESTS_IN("log") " | sort | cmp - new"), 0);
	EQUAL(run_suite("quick FULL_LOG=missing", "declared_members"), 2);
	shell_end();
}

static void an_unfinished_suite_fails(void)
{
	shell_begin();
	EQUAL(shell(STEP "./log echo 'Suite: raft'"), 1);
	CONTAINS(shell_out(), "exited before its end");
	shell_end();
}

static void a_skipped_or_replaced_result_is_not_kept(void)
{
#define RESUMED "STEP_RESUME=key " STEP "./log cat a"
	shell_begin();
	unsetenv("ONLY_TEST");
	EQUAL(shell("echo SKIPPED: reason >a && " RESUMED " && rm a && " RESUMED), 1);
	EQUAL(shell("touch a && " RESUMED " && rm a && " RESUMED), 0);
	EQUAL(shell(STEP "./log true && " RESUMED), 1);
	shell_end();
}

static void another_selection_is_not_kept(void)
{
#define SELECTED "FULL_LOG=full " RESUMED
	shell_begin();
	unsetenv("ONLY_TEST");
	EQUAL(shell("touch a full && " SELECTED " && rm a && echo 5 ms >full && " SELECTED), 0);
	EQUAL(shell("echo VARIES: a test >full && " SELECTED), 1);
	shell_end();
}

static void samples_scale_and_take_a_seed(void)
{
	const bool scales = test_level() == LEVEL_ALL;

	setenv("TEST_SCALE", "20", 1);
	EQUAL(samples_count(5, 5, 100), scales ? 20 : 5);
	EQUAL(samples_count(50, 50, 100), 50);
	EQUAL(samples_one_in(32, 32), scales ? 5 : 32);
	EQUAL(samples_one_in(4, 4), 4);
	setenv("TEST_SEED", "2", 1);
	CU_ASSERT(samples_seed(0) > 1000000);
	unsetenv("TEST_SEED");
	unsetenv("TEST_SCALE");
	EQUAL(samples_seed(7), 7);
	EQUAL(samples_one_in(32, 32), scales ? 1 : 32);
}

CU_TestInfo runner_tests[] = {
	{"a deferred test is counted, and runs at its level", a_deferred_test_is_counted},
	{"a wrong level or row is refused", a_wrong_level_or_row_is_refused},
	{"a step that exceeds its timeout fails, and its children end", a_step_times_out},
	{"make retest reruns only failed steps, at their level", only_failed_steps_are_rerun},
	{"make test-all continues with the steps that have not passed", test_all_continues},
	{"an edit of a shared input changes the key", an_edit_of_a_shared_input_changes_the_key},
	{"a resumed check lints an edited file again", an_edited_file_is_linted_again},
	{"a unit is linted with its headers, but without exempt files",
	 a_unit_is_linted_with_its_headers},
	{"a test for another build is not a pass", a_test_for_another_build_is_not_a_pass},
	{"an edit repeats only the steps that read the file",
	 an_edit_repeats_only_the_steps_that_read_the_file},
	{"a target prints its ten most expensive steps", the_most_expensive_steps_are_listed},
	{"a release repeats only the tests that have new cases",
	 a_release_repeats_only_tests_with_new_cases},
	{"make test-all fails with .ci/run, and ends with the commit", test_all_includes_ci},
	{"make test and make test-all run steps in parallel", steps_run_in_parallel},
	{"a suite that exits before its end fails", an_unfinished_suite_fails},
	{"a skipped or replaced result is not kept", a_skipped_or_replaced_result_is_not_kept},
	{"a pass with fewer selected tests is not kept", another_selection_is_not_kept},
	{"generated samples scale and take a seed", samples_scale_and_take_a_seed},
	{"an edit during a run leaves no stale pass", an_edit_during_a_run_leaves_no_stale_pass},
	CU_TEST_INFO_NULL,
};
