/* The self-tests for revisions, watches and lossy-watches, with programs/watch_server.c. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN "run --jobs 1 --no-plots --set run.duration=800ms"
#define FAULTS                                                                                     \
	" --set 'faults=[{at: 150ms, for: 120ms, pause: n1}, {at: 400ms, for: 20ms, power_cut: "   \
	"n1}, {at: 600ms, for: 50ms, crash: n1}]'"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/selftest/programs/watch_server ."), 0);
}

/* Runs a command of Ordeal on the server, and returns the exit status. */
static int ordeal(const char *command, const char *workload, const char *flaw)
{
	char line[900];

	snprintf(line, sizeof(line),
		 "rm -rf out found; sed 's/workload: watches/workload: %s/; s/client none/client "
		 "%s/' \"$HERE/tests/selftest/programs/watch_server.yaml\" > s.yaml && "
		 "PATH= $ORDEAL %s s.yaml",
		 workload, flaw, command);
	return shell(line);
}

static void the_correct_server_holds_under_faults(void)
{
	static const char *const cases[][2] = {{"revisions", "none"},
					       {"watches", "none"},
					       {"lossy-watches", "none"},
					       {"lossy-watches", "skips"}};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(ordeal(RUN FAULTS " --verbose", cases[i][0], cases[i][1]), 0);
		shell_file("summary.txt", shell_out());
		EQUAL(shell("grep -E 'workload-property +holds' summary.txt"), 0);
		EQUAL(shell("grep '\"type\":\"info\".*\"client\"' out/latest/history.jsonl"), 0);
		EQUAL(shell("$ORDEAL check out/latest"), 0);
		CONTAINS(shell_out(), cases[i][0]);
		CU_ASSERT_STRING_EQUAL(shell_err(), "");
	}
	shell_end();
}

static void each_flaw_has_its_anomaly(void)
{
	static const struct {
		const char *workload, *flaw, *anomaly;
	} cases[] = {
		{"revisions", "unsynced", "revision-decreased"},
		{"revisions", "reuses", "revision-conflict"},
		{"revisions", "stale", "wrong-read"},
		{"revisions", "redeletes", "wrong-read"},
		{"revisions", "forgets", "wrong-read"},
		{"watches", "forgets", "wrong-read"},
		{"watches", "repeats", "watch-out-of-order"},
		{"watches", "leaks", "watch-wrong-event"},
		{"watches", "skips", "watch-gap"},
		{"watches", "splits", "partial-revision"},
		{"watches", "cancels", "wrong-cancellation"},
		{"watches", "stalls", "watch-stalled"},
		{"lossy-watches", "repeats", "watch-out-of-order"},
		{"lossy-watches", "silent", "watch-gap"},
		{"lossy-watches", "stalls", "watch-stalled"},
	};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(ordeal(strcmp(cases[i].flaw, "unsynced") == 0 ? RUN FAULTS : RUN,
			     cases[i].workload, cases[i].flaw),
		      1);
		CONTAINS(shell_out(), "violated workload-property");
		EQUAL(shell("$ORDEAL check out/latest"), 1);
		CONTAINS(shell_out(), cases[i].anomaly);
	}
	shell_end();
}

static void the_models_reject_the_defects_of_the_mock_store(void)
{
#define MOCK(workload, bug)                                                                        \
	"$ORDEAL run --jobs 1 --no-plots mock.yaml --set server.workload=" workload                \
	" --set server.vars.bug=" bug
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/tests/selftest/mock/* ."), 0);
	EQUAL(shell(MOCK("revisions",
			 "torn-batch") " --set 'workload.mix={batch: 15%, read: 85%}' --set "
				       "'nemesis=[{every: 100ms, choose: {crash: 1}, for: 20ms, "
				       "after: logged saved half*}]'"),
	      1);
	CONTAINS(shell_out(), "wrong-read");
	EQUAL(shell(MOCK("watches", "future-start")), 1);
	CONTAINS(shell_out(), "revision-decreased");
	EQUAL(shell(MOCK("locks", "refuse-release")), 1);
	CONTAINS(shell_out(), "release-refused");
	shell_end();
}

static void a_run_without_a_change_is_inconclusive(void)
{
	static const char *const workloads[] = {"revisions", "watches", "lossy-watches"};

	begin();
	for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++) {
		EQUAL(ordeal(RUN " --set 'workload.mix={read: 100%}'", workloads[i], "none"), 3);
		CONTAINS(shell_out(), i ? "no watch delivered" : "no client read");
	}
	EQUAL(ordeal("fuzz --jobs 1 --runs 2 --set 'workload.mix={read: 100%}'", "watches", "none"),
	      0);
	CONTAINS(shell_out(), "1 scenario");
	shell_end();
}

static void safety_only_accepts_a_stall_but_no_gap(void)
{
	begin();
	EQUAL(ordeal(RUN " --set run.safety_only=true", "watches", "stalls"), 0);
	EQUAL(ordeal(RUN " --set run.safety_only=true", "watches", "skips"), 1);
	CONTAINS(shell_out(), "watch-gap");
	shell_end();
}

static void a_stall_does_not_affect_the_next_run(void)
{
	begin();
	EQUAL(shell("sed 's/^name: .*/name: correct/' "
		    "\"$HERE/tests/selftest/programs/watch_server.yaml\" > correct.yaml"),
	      0);
	EQUAL(ordeal("fuzz --jobs 1 --runs 8 --set run.duration=800ms --shrink-budget 1 "
		     "correct.yaml",
		     "watches", "stalls"),
	      1);
	CONTAINS(shell_out(), "watch-stalled");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "final-states-differ"));
	shell_end();
}

static void damage_does_not_excuse_a_lost_value(void)
{
#define DAMAGE                                                                                     \
	" --set server.survives.rot=true --set server.files.data=a --set 'faults=[{at: 10ms, "     \
	"rot: n1, file: data}]'"
	static const char *const workloads[] = {"revisions", "watches"};

	begin();
	for (size_t i = 0; i < sizeof(workloads) / sizeof(workloads[0]); i++) {
		EQUAL(ordeal(RUN DAMAGE, workloads[i], "none"), 0);
		EQUAL(ordeal(RUN DAMAGE, workloads[i], "forgets"), 1);
		CONTAINS(shell_out(), "wrong-read");
	}
	shell_end();
}

static void fuzzing_passes_the_correct_server_and_minimizes_a_flaw(void)
{
	begin();
	EQUAL(ordeal(test_level() == LEVEL_ALL ? "fuzz --jobs 1 --runs 60"
					       : "fuzz --jobs 1 --runs 3",
		     "watches", "none"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "1 scenario"));
	if (test_level() == LEVEL_ALL) {
		EQUAL(ordeal("fuzz --jobs 1 --runs 20 --fail-fast --verbose", "watches", "repeats"),
		      1);
		CONTAINS(shell_out(), "minimized");
	}
	shell_end();
}

CU_TestInfo watch_workloads_tests[] = {
	{"the correct server holds under faults", the_correct_server_holds_under_faults},
	{"each flaw is violated with its anomaly", each_flaw_has_its_anomaly},
	{"the models reject the defects of the mock store",
	 the_models_reject_the_defects_of_the_mock_store},
	{"a run without a change is inconclusive", a_run_without_a_change_is_inconclusive},
	{"safety_only accepts a stall, but no gap", safety_only_accepts_a_stall_but_no_gap},
	{"a stall does not affect the next run", a_stall_does_not_affect_the_next_run},
	{"damage does not excuse a lost value", damage_does_not_excuse_a_lost_value},
	{"fuzzing passes the correct server, and minimizes a flaw",
	 fuzzing_passes_the_correct_server_and_minimizes_a_flaw},
	CU_TEST_INFO_NULL,
};
