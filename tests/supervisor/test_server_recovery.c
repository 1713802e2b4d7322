/* Faults during the recovery of a server, torn records, and the report of a failed call. */
#include "tests/tests.h"

#include "sim/base/json_read.h"
#include "sim/base/text_buffer.h"
#include "sim/external/external.h"
#include "sim/plugin/named_code.h"
#include "sim/sampler/aim.h"
#include "sim/sampler/plan.h"
#include "sim/search/aiming/aiming.h"
#include "sim/search/frames.h"
#include "tests/cli/shell.h"
#include "tests/run/stage.h"

static void begin(void)
{
	shell_begin();
	named_code_allow(NAMED_CODE_ALL);
	EQUAL(shell("cp $BUILT/supervisor/servers/journal . && sed 's,[.]/journal,'$T/journal, "
		    "\"$HERE/tests/supervisor/servers/journal.yaml\" > s.yaml"),
	      0);
}

/* Each of the two settings may be NULL. */
static struct scenario *read_frame(const char *first, const char *second)
{
	struct setting_list settings = {0};
	char error[SETTING_ERROR_MAX], *path = text_printf("%s/s.yaml", getenv("T"));

	if (first)
		setting_list_add(&settings, first, error);
	if (second)
		setting_list_add(&settings, second, error);
	struct scenario *frame = frame_read(path, &settings, &(struct complaints){0});

	CU_ASSERT_PTR_NOT_NULL_FATAL(frame);
	setting_list_free(&settings);
	free(path);
	return frame;
}

/* The node restarts at 1 s. */
static int run_with(const char *bug, const char *fault, unsigned seed)
{
	char *line = text_printf(
		"$ORDEAL run s.yaml --jobs 1 --no-plots --trace --duration 2s --rate 50/s --seed "
		"%u "
		"--set workload.keys=64 --set 'server.vars.bug=%s' --set 'faults=["
		"{at: 990ms, crash: n1, for: 10ms}, {%s}, {at: 1500ms, power_cut: n1, for: 10ms}]'",
		seed, bug, fault);
	const int status = shell(line);

	free(line);
	return status;
}

static void check_failed_call(const char *bug, const char *fault, const char *call,
			      const char *error)
{
	int status = 0;

	/* In about half of the seeds, the unsynced data survives the power cut. */
	for (unsigned seed = 1; seed <= 20 && status == 0; seed++) {
		EQUAL(run_with("[]", fault, seed), 0);
		status = run_with(bug, fault, seed);
	}
	EQUAL(status, 1);
	CONTAINS(shell_out(), call);
	CONTAINS(shell_text("out/latest/trace.txt"), call);
	CONTAINS(shell_text("out/latest/node-log.txt"), call);
	CONTAINS(shell_text("out/latest/report/report.md"), call);
	json_t *verdict = json_loads(shell_text("out/latest/verdict.json"), 0, NULL);
	const json_t *calls = json_object_get(json_object_get(verdict, "violation"),
					      "failed_calls");
	const json_t *first = json_array_get(calls, 0);

	EQUAL(json_array_size(calls), 1); /* Repeated failures are omitted. */
	CONTAINS(json_get_text_or(first, "what", ""), call);
	CONTAINS(json_get_text_or(first, "what", ""), error);
	CONTAINS(json_get_text_or(first, "process", ""), "n1");
	EQUAL(json_get_integer(first, "time") / 100000000, 10); /* Not in the first boot. */
	json_decref(verdict);
}

static void a_report_names_the_failed_call(void)
{
	REQUIRE("x86-64");
	begin();
	check_failed_call("ignored-write", "before: recovery write, full_disk: n1, for: 10ms",
			  "write(/node/next)", "ENOSPC");
	check_failed_call("ignored-sync",
			  "before: recovery fsync next, write_error: n1, for: 1500us",
			  "fsync(/node/next)", "EIO");
	check_failed_call("ignored-rename", "before: recovery rename, metadata_error: n1, for: 1s",
			  "rename(/node/next, /node/snapshot)", "EIO");
	shell_end();
}

static void an_exit_after_a_disk_error_is_no_size_limit(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots --duration 3s --rate 20/s --set "
		    "run.strict=true "
		    "--set workload.value_size=1KB --set workload.starts=500ms "
		    "--set 'faults=[{at: 400ms, write_error: n1, for: 1s}]'"),
	      0);
	shell_end();
}

static void a_metadata_error_fails_one_call(void)
{
	REQUIRE("x86-64");
	shell_begin();
	for (const char *const *call = (const char *[]){"mv a b", "rm a", "ln a b", "mkdir b",
							"truncate -s 1 a", NULL};
	     *call; call++) {
		char *text = text_printf(
			"scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
			"run: {duration: 1s}\nexpect: [safe]\nfaults: [{at: 100ms, metadata_error: "
			"n1, for: "
			"500ms}]\n"
			"server: {command: [sh, -c, 'echo text >a; sleep 0.2; echo more >>a; "
			"%s || echo $(ls; cat a); %s && echo retried; exec sleep 99']}\n",
			*call, *call);

		shell_file("s.yaml", text);
		free(text);
		EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
		CONTAINS(shell_text("out/latest/node-log.txt"), " a text more\n");
		CONTAINS(shell_text("out/latest/node-log.txt"), " retried\n");
	}
	shell_end();
}

static void a_point_of_recovery_is_a_file_operation(void)
{
	struct trigger trigger;

	REQUIRE("x86-64");
	begin();
	struct scenario *frame = read_frame(NULL, NULL);

	CU_ASSERT(trigger_parse(frame, "recovery fsync *.wal", &trigger));
	CU_ASSERT(trigger_allows_before(&trigger));
	CU_ASSERT(!trigger_parse(frame, "recovery", &trigger));
	CU_ASSERT(!trigger_parse(frame, "recovery write a//b", &trigger));
	EQUAL(run_with("[]", "before: recovery connect, crash: n1", 1), 2);
	scenario_free(frame);
	shell_end();
}

/* Returns whether one of the runs has a violation. Without a point, they have no aim. */
static bool exposes(const char *bug, const char *point, uint64_t runs)
{
	struct scenario *frame = read_frame(bug, point ? NULL : "workload.value_size_max=16KB");
	bool violated = false;

	for (uint64_t seed = 1; seed <= runs && !violated; seed++) {
		struct aim aim = {.run_seed = seed,
				  .target_count = 1,
				  .targets = {{point, seed, 8, 0, UINT16_MAX}}};

		for (unsigned stage = 0; stage < SAMPLE_STAGES; stage++)
			aim.seeds[stage] = seed;
		frame->aim = point ? &aim : NULL;
		run_scenario(here, frame, &(struct run_options){.seed = seed}, &result);
		frame->aim = NULL;
		CU_ASSERT(result.verdict != UNKNOWN);
		violated = result.verdict == VIOLATED;
	}
	external_worker_end();
	scenario_free(frame);
	return violated;
}

static void sampled_runs_expose_bugs_of_recovery(void)
{
	static const char *const cases[][2] = {
		{"server.vars.bug=ignored-write", "recovery write next"},
		{"server.vars.bug=ignored-sync", "recovery fsync next"},
		{"server.vars.bug=ignored-rename", "recovery rename snapshot"},
		{"server.vars.bug=ignored-truncate", "recovery ftruncate log"},
		{"server.vars.bug=ignored-read", "recovery read snapshot"},
		{"server.vars.bug=early-truncate", "recovery rename snapshot"},
		{"server.vars.bug=only-length", NULL}};

	REQUIRE("x86-64");
	begin();
	open_theatres();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		assert_equal(exposes(cases[i][0], cases[i][1], 100), true, cases[i][0], __FILE__,
			     __LINE__);
		CU_ASSERT(!exposes(NULL, cases[i][1], 8));
	}
	close_theatres();
	shell_end();
}

/* Returns how many of the first 100 runs aim at a point of recovery. Every run reaches two. */
static unsigned count_aims(const char *setting, uint64_t allowed)
{
	const struct aiming_result reached = {
		.heal = 1000000000, .timeout = 100000000, .point_count = 2};
	const struct point_count points[] = {{.text = "recovery rename a", .count = 9},
					     {.text = "recovery write b", .count = 9}};
	struct scenario *frame = read_frame(setting, NULL);
	struct aiming *aiming = aiming_new(&frame, 1, 1);
	unsigned count = 0;

	for (uint64_t run = 0; run < 100; run++) {
		EQUAL(aiming_prepare(aiming, run), run);
		const struct scenario *chosen = aiming_frame(aiming, run);

		if (chosen->aim) {
			char *text = world_text(chosen, 1 + run);
			struct scenario *saved = scenario_parse("saved", text, strlen(text),
								&(struct complaints){0});

			CU_ASSERT_PTR_NOT_NULL_FATAL(saved);
			count += strstr(text, "recovery ") != NULL;
			for (unsigned i = 0; i < saved->nemesis_count * FAULT_KINDS; i++)
				if (saved->nemeses[i / FAULT_KINDS].weight[i % FAULT_KINDS])
					CU_ASSERT(allowed >> i % FAULT_KINDS & 1);
			scenario_free(saved);
			free(text);
		}
		aiming_add_result(aiming, run, &reached, points);
	}
	aiming_free(aiming);
	scenario_free(frame);
	return count;
}

static void aims_at_recovery_stay_within_the_fault_model(void)
{
	const uint64_t stops = UINT64_C(1) << FAULT_CRASH | UINT64_C(1) << FAULT_POWER_CUT;
	const uint64_t errors = UINT64_C(1) << FAULT_FULL_DISK | UINT64_C(1)
									 << FAULT_METADATA_ERROR;

	REQUIRE("x86-64");
	begin();
	const unsigned usual = count_aims(NULL, stops | errors);

	CU_ASSERT(usual >= 6 && usual < 25);
	CU_ASSERT(count_aims("cluster.nodes=5", stops | errors) >= 6);
	CU_ASSERT(count_aims("run.duration=2ms", stops | errors) >= 6);
	CU_ASSERT(count_aims("server.survives.disk_errors=false", stops) >= 6);
	EQUAL(count_aims("server.survives.restart=false", UINT64_MAX), 0);
	EQUAL(count_aims("nemesis=[]", 0), 0);
	shell_end();
}

/* Returns the key that rules out large values, or "". */
static const char *obstacle_to_large_values(const char *setting)
{
	static struct obligations search;
	struct scenario *frame = read_frame(setting, NULL);
	struct sample *sample = sample_new(frame, frame, 1);

	search.count = 0;
	plan_note_omissions(sample, false, &search);
	sample_free(sample);
	scenario_free(frame);
	const char *cause = plan_omission(&search, PLAN_LARGE_VALUES).cause;

	return cause ? cause : "";
}

static void small_values_are_reported(void)
{
	static const char *const cases[][2] = {
		{NULL, "workload.value_size_max"},
		{"workload.value_size_max=100B", "workload.value_size_max"},
		{"workload.value_size=100B", "workload.value_size"},
		{"workload.value_size_max=16KB", ""},
		{"workload.value_size=2KB", ""},
		{"workload.clients=0", ""}};

	REQUIRE("x86-64");
	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++)
		CU_ASSERT_STRING_EQUAL(obstacle_to_large_values(cases[i][0]), cases[i][1]);
	shell_end();
}

CU_TestInfo server_recovery_tests[] = {
	{"a report names the failed call", a_report_names_the_failed_call},
	{"an exit after a disk error is no size limit",
	 an_exit_after_a_disk_error_is_no_size_limit},
	{"a metadata error fails one call", a_metadata_error_fails_one_call},
	{"a point of recovery is a file operation", a_point_of_recovery_is_a_file_operation},
	{"sampled runs expose bugs of recovery", sampled_runs_expose_bugs_of_recovery},
	{"aims at recovery stay within the fault model",
	 aims_at_recovery_stay_within_the_fault_model},
	{"small values are reported", small_values_are_reported},
	CU_TEST_INFO_NULL,
};
