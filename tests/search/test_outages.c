/* Outages in `ordeal fuzz` and `ordeal run`: early findings, progress lines, and the end of --for.
 * The node of outage.sh blocks a run until a test removes a file, so no result depends on speed. */
#include "tests/tests.h"

#include "sim/base/clock.h"
#include "sim/search/fuzz/fuzz_outages.h"
#include "tests/cli/shell.h"

#define FUZZ    "$ORDEAL fuzz good.yaml bad.yaml --shrink-budget 1 "
#define OUTAGE  "outage/liveness/no-response-after-heal"
#define FINDING "found/outage-liveness-*.yaml"
/* Costs of an event. With the first, the drain of any run is expected to take long. */
#define COSTLY "100000000"
#define CHEAP  "0"

/* Values of --for. A slow machine needs a longer one to reach a run. */
static const char *const times[] = {"300ms", "2s", "16s", "128s"};

/* The even runs of FUZZ have the planted bug. */
static void begin(const char *event_cost, const char *bug)
{
	char text[400];

	shell_begin();
	EQUAL(shell("ln -s \"$HERE\"/tests/search/outage.sh ."), 0);
	const int length = snprintf(
		text, sizeof(text),
		"scenario: 1\nname: s\ncluster: {exec: ./outage.sh %s, nodes: 1, app: register}\n"
		"workload: {clients: 1, arrival: constant, rate: 250/s, timeout: 100ms,\n"
		"  patience: 1s, keys: 1, mix: {read: 100%%}}\n"
		"network: {default: {latency: 1ms}}\nnemesis: []\nrun: {duration: 500ms}\n",
		event_cost);

	shell_file("good.yaml", text);
	snprintf(text + length, sizeof(text) - (size_t)length, "bugs: [outage.%s]\n", bug);
	shell_file("bad.yaml", text);
}

/* Starts a command that will block at the file `hold`, and waits until its output matches
 * `pattern`. Returns false if the command has ended instead. */
static bool start(const char *hold, const char *command, const char *pattern)
{
	char line[400];

	snprintf(line, sizeof(line),
		 "rm -rf status executions held found *.db; : >%s; : >log; "
		 "(ORDEAL_EXEC_TIMEOUT=900 %s & "
		 "echo $! >pid; wait $!; echo $? >status) >>log 2>&1 &",
		 hold, command);
	EQUAL(shell(line), 0);
	snprintf(line, sizeof(line), "test -s status || { test -e held && grep -q '%s' log; }",
		 pattern);
	CU_ASSERT(shell_until(line));
	return shell("test -s status") != 0;
}

/* Lets that command continue, and returns its exit status. */
static int finish(void)
{
	CU_ASSERT(shell_until("rm -f hold-*; test -s status"));
	return shell("exit $(cat status)");
}

/* Like start(), until the command says that its second run outlasts --for. */
static void start_until_expired(const char *hold, const char *command)
{
	char line[300];

	for (size_t i = 0; i < sizeof(times) / sizeof(times[0]); i++) {
		snprintf(line, sizeof(line), "%s --for %s", command, times[i]);
		if (start(hold, line, "finishing .*seed 2\\|run 2 (.*finishing"))
			return;
	}
	CU_FAIL("the command did not wait for its run");
}

static void an_outage_is_saved_before_its_repetitions(void)
{
	/* The second execution is the drain, and the third one has memory checks. */
	static const char *const cases[][2] = {{COSTLY, "hold-2"}, {CHEAP, "hold-3"}};

	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		begin(cases[i][0], "hangs");
		CU_ASSERT(start(cases[i][1], FUZZ "--runs 2 --jobs 1", "^found in run"));
		CONTAINS(shell_text("log"), "found in run 2: found/outage-liveness-");
		EQUAL(shell("test -s " FINDING), 0);
		EQUAL(finish(), 1);
		CONTAINS(shell_text("log"), "violated [" OUTAGE "]");
		CONTAINS(shell_text("log"), "seen in 1 of 2 runs, first in run 2");
		EQUAL(shell("test $(grep -c '^found in run' log) = 1 && test -s " FINDING), 0);
		shell_end();
	}
}

/* The executions are the run, its drain, its check, and two for its results. */
static void a_finding_is_drained_once(void)
{
	begin(COSTLY, "hangs");
	EQUAL(shell(FUZZ "--runs 2 --jobs 1"), 1);
	EQUAL(shell("exit $(wc -l <executions)"), 5);
	shell_end();
}

static void a_slow_system_is_withdrawn_once_and_passes(void)
{
	begin(COSTLY, "slow");
	EQUAL(shell(FUZZ "--runs 4 --jobs 1 --db a.db >one"), 0);
	CONTAINS(shell_text("one"), "withdrawn in run 2: " OUTAGE);
	EQUAL(shell("test $(grep -c 'in run [0-9]*:' one) = 2 && ! ls found/*"), 0);
	EQUAL(shell("$ORDEAL merge a.db"), 0);
	EQUAL(shell(FUZZ "--runs 4 --jobs 3 | cmp - one"), 0);
	EQUAL(shell(FUZZ "--runs 2 --jobs 1 --json"), 0);
	CU_ASSERT(shell_out()[0] == '{');
	CONTAINS(shell_out(), "\"findings\": [],");
	shell_end();
}

static void an_interrupt_keeps_a_file_that_only_an_outage_fails(void)
{
	static const char *const bugs[] = {"slow", "hangs"};

	for (int hangs = 0; hangs <= 1; hangs++) {
		begin(COSTLY, bugs[hangs]);
		CU_ASSERT(start("hold-2", FUZZ "--runs 2 --jobs 1", "^found in run"));
		CU_ASSERT(shell("kill $(cat pid)") == 0 && shell_until("test -s status"));
		EQUAL(finish(), 130);
		CONTAINS(shell_text("log"), "kept found/");
		EQUAL(shell("$ORDEAL run --no-plots " FINDING " | grep 'finding  *" OUTAGE "'"),
		      !hangs);
		shell_end();
	}
}

static void a_repetition_can_replace_the_finding(void)
{
	begin(CHEAP, "hangs-twice");
	EQUAL(shell(FUZZ "--runs 2 --jobs 1"), 1);
	CONTAINS(shell_out(), "withdrawn in run 2: " OUTAGE);
	CONTAINS(shell_out(), "found in run 2: found/outage-not-deterministic-");
	CONTAINS(shell_out(), "\nFAIL: 1 finding in ");
	EQUAL(shell("! ls " FINDING), 0);
	shell_end();
}

static void the_time_limit_does_not_hide_an_outage(void)
{
	begin(CHEAP, "hangs");
	start_until_expired("hold-late", FUZZ "--runs 2 --jobs 1");
	EQUAL(finish(), 1);
	CONTAINS(shell_text("log"), "[" OUTAGE "]");
	start_until_expired("hold-1", FUZZ "--runs 2 --jobs 2"); /* It is not overdue yet. */
	EQUAL(finish(), 1);
	start_until_expired("hold-1", FUZZ "--runs 2 --jobs 1 --shard 2/2 --db a.db");
	EQUAL(finish(), 1);
	EQUAL(shell("$ORDEAL merge a.db"), 1);
	CONTAINS(shell_out(), "seen in 1 of 1 run, first in run 2");
	shell_end();

	begin(CHEAP, "hangs-later");
	start_until_expired("hold-late", "$ORDEAL run bad.yaml --no-plots --jobs 1");
	EQUAL(finish(), 1);
	CONTAINS(shell_text("log"), "violated liveness (seed 2)");
	shell_end();
}

/* While run 1 blocks the search, the other worker passes run 2 and reaches the outage in run 4. */
static void an_outage_in_a_later_run_is_finished_too(void)
{
	char line[300];
	int status = 0;

	begin(CHEAP, "hangs");
	EQUAL(shell("sed s/hangs/waits/ bad.yaml >waits.yaml"), 0);
	for (size_t i = 0; !status && i < sizeof(times) / sizeof(times[0]); i++) {
		snprintf(line, sizeof(line),
			 "$ORDEAL fuzz waits.yaml good.yaml good.yaml bad.yaml --runs 4 --jobs 2 "
			 "--db a.db --for %s",
			 times[i]);
		start("hold-1 >hold-late", line, "finishing");
		status = finish();
	}
	EQUAL(status, 1);
	EQUAL(shell("test -s " FINDING " && $ORDEAL merge a.db"), 1);
	CONTAINS(shell_out(), "[" OUTAGE "]");
	CONTAINS(shell_out(), " in run 4");
	shell_end();
}

static void a_correct_run_that_outlasts_the_time_limit_passes(void)
{
	begin(CHEAP, "waits");
	start_until_expired("hold-1", FUZZ "--runs 2 --jobs 1");
	EQUAL(finish(), 0);
	CONTAINS(shell_text("log"), "no findings in 2 runs\n");
	shell_end();
}

static void progress_lines_name_a_long_run_and_its_phase(void)
{
	begin(CHEAP, "hangs");
	CU_ASSERT(start("hold-late", FUZZ "--runs 2 --jobs 1",
			"^fuzz: 1 of 2 runs.*; run 2 at 1.[0-9] s (recovery, overdue)$"));
	EQUAL(finish(), 1);
	EQUAL(shell("mv found earlier"), 0);
	CU_ASSERT(start(
		"hold-1", FUZZ "--runs 1 --jobs 1 --found earlier",
		"^replaying earlier/.*: seed [0-9]* is at 0.000 s of simulated time (faults)$"));
	EQUAL(finish(), 1);
	shell_end();
}

static void only_a_suspect_run_outlasts_the_time_limit(void)
{
	enum { HOUR = 3600000 };
	static const struct {
		int began_hour; /* The search began at hour 0, expired at 9, and this is hour 10. */
		bool is_overdue;     /* See struct whereabouts. */
		const char *checker; /* That of its violation, or NULL. */
		bool must_finish;    /* The expected result. */
	} cases[] = {{8, false, NULL, false}, {8, true, NULL, true},
		     {4, false, NULL, true},  {8, false, "liveness", true},
		     {10, true, NULL, false}, {4, true, "linearizability", false}};
	static struct fuzzing at;
	const int64_t began = wall_ms() - 10 * (int64_t)HOUR;
	struct fuzz_options options = {.ends = began + 9 * (int64_t)HOUR};

	at.options = &options;
	at.progress.began = began;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct fuzz_pending pending = {.current = i + 1,
					       .began_ms = began +
							   cases[i].began_hour * (int64_t)HOUR,
					       .whereabouts.is_overdue = cases[i].is_overdue,
					       .run = cases[i].checker ? i + 1 : 0};

		if (cases[i].checker)
			finding_key_set(&pending.failure.key, "p", cases[i].checker, "rule", "");
		at.pending = &pending;
		EQUAL(fuzz_outages_must_finish(&at, 0), cases[i].must_finish);
		pending.whereabouts.is_overdue = false; /* The next execution starts. */
		EQUAL(fuzz_outages_must_finish(&at, 0), cases[i].must_finish);
	}
}

CU_TestInfo outages_tests[] = {
	{"a finding is drained once", a_finding_is_drained_once},
	{"an outage is saved before its repetitions", an_outage_is_saved_before_its_repetitions},
	{"a slow system is withdrawn once and passes", a_slow_system_is_withdrawn_once_and_passes},
	{"an interrupt keeps a file that only an outage fails",
	 an_interrupt_keeps_a_file_that_only_an_outage_fails},
	{"a repetition can replace the finding", a_repetition_can_replace_the_finding},
	{"the time limit does not hide an outage", the_time_limit_does_not_hide_an_outage},
	{"an outage in a later run is finished too", an_outage_in_a_later_run_is_finished_too},
	{"a correct run that outlasts the time limit passes",
	 a_correct_run_that_outlasts_the_time_limit_passes},
	{"progress lines name a long run and its phase",
	 progress_lines_name_a_long_run_and_its_phase},
	{"only a suspect run outlasts the time limit", only_a_suspect_run_outlasts_the_time_limit},
	CU_TEST_INFO_NULL,
};
