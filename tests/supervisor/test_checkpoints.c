/* A run that resumes from checkpoints has the fingerprint of a run from the start. */
#include "tests/tests.h"

#include <signal.h>
#include <unistd.h>

#include "sim/external/external.h"
#include "sim/external/memo.h"
#include "sim/run/run.h"
#include "sim/search/workers/child.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/supervisor/harness.h"

#define FAULTS                                                                                     \
	"run: {duration: 600ms, safety_only: true}\nfaults:\n"                                     \
	"  - {at: 150ms, crash: n1, for: 50ms}\n  - {at: 250ms, power_cut: n2, for: 50ms}\n"       \
	"  - {at: 400ms, wipe: n1, for: 50ms}\n"

static struct theatre *theatre;

/* A build with sanitizers has no in-process supervisor, and so no checkpoints. */
static bool has_checkpoints(void)
{
	const char *mode = getenv("ORDEAL_SUPERVISOR");

	return !SANITIZED && !(mode && !strcmp(mode, "ptrace"));
}

static void begin(void)
{
	shell_begin();
	external_allow_commands();
	theatre = theatre_open(ARENA_BASE);
	CU_ASSERT_PTR_NOT_NULL_FATAL(theatre);
}

static void end(void)
{
	theatre_close(theatre);
	external_worker_end();
	shell_end();
}

static struct scenario *parse(const char *text)
{
	struct complaints complaints;
	struct scenario *scenario = scenario_parse("s.yaml", text, strlen(text), &complaints);

	CU_ASSERT_PTR_NOT_NULL_FATAL(scenario);
	return scenario;
}

/* Two nodes run a command line, with the test's folder in PATH. */
static struct scenario *scenario_of(const char *line, const char *rest)
{
	char text[1500];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nserver:\n  command: [sh, -c, '%s']\n  timeout: 10ms\n"
		 "  env: {PATH: '%s:/usr/bin:/bin'}\n  seed: [[sh, -c, 'echo seeded >a']]\n"
		 "cluster: {nodes: 2}\nworkload: {clients: 0}\nexpect: [safe]\n%s",
		 line, getenv("T"), rest);
	return parse(text);
}

static struct run_result run(const struct scenario *scenario, uint64_t seed, uint64_t events_max)
{
	struct run_result result;

	run_scenario(theatre, scenario,
		     &(struct run_options){.seed = seed, .events_max = events_max}, &result);
	CU_ASSERT(!result.fell_back);
	return result;
}

/*
 * Runs ever longer beginnings of one run. Each resumes from a checkpoint, takes the next one, and
 * then changes the state again. The last run therefore depends on all checkpoints. Returns whether
 * any was used, and frees the scenario.
 */
static bool check_chain(struct scenario *scenario, uint64_t seed, unsigned cuts, size_t spacing)
{
	struct pcg32 random = pcg32_seeded(seed, 1);
	struct run_result expected = run(scenario, seed, 0);
	uint32_t step_max = (uint32_t)(2 * expected.events / cuts + 1);

	EQUAL(expected.verdict, HOLDS);
	memo_open(MEMO_BYTES, spacing);
	for (uint64_t cut = 0; (cut += 1 + pcg32_below(&random, step_max)) < expected.events;) {
		run(scenario, seed, cut);
		run(scenario, seed + 1, cut % 4 + 1); /* It reuses the memory of the machines. */
	}
	EQUAL(run(scenario, seed, 0).fingerprint, expected.fingerprint);
	struct memo_counts counts = memo_counts();

	/* The memo has not been distrusted, so every replayed event got the same reply again. */
	EQUAL(run(scenario, seed, 0).fingerprint, expected.fingerprint);
	CU_ASSERT(memo_counts().recalled > counts.recalled);
	memo_close();
	scenario_free(scenario);
	return counts.skipped > 0;
}

static void compile_stateful(void)
{
	EQUAL(shell("cc -O1 -D_GNU_SOURCE -pthread -o stateful "
		    "\"$HERE/tests/supervisor/servers/stateful.c\""),
	      0);
}

static void all_kinds_of_state_are_restored(void)
{
	REQUIRE("supervisor");
	begin();
	compile_stateful();
	for (uint64_t seed = 1; seed <= (getenv("TEST_ALL") ? 10 : 2); seed++)
		EQUAL(check_chain(scenario_of("exec stateful", FAULTS), seed, 12, 4096),
		      has_checkpoints());
	EQUAL(check_chain(scenario_of("exec stateful maps", FAULTS), 1, 8, 4096),
	      has_checkpoints());
	end();
}

/* A checkpoint may hold a thread that has halted before its call. */
static void halts_at_points_are_restored(void)
{
	REQUIRE("supervisor");
	begin();
	compile_stateful();
	EQUAL(check_chain(
		      scenario_of("exec stateful",
				  "run: {duration: 300ms, safety_only: true}\nnemesis:\n"
				  "- {every: 10ms, before: call write, for: 20ms, weather: steady, "
				  "choose: {pause: 1}}\n"),
		      1, 12, 4096),
	      has_checkpoints());
	end();
}

static void faults_of_files_and_processes_are_restored(void)
{
	REQUIRE("supervisor");
	begin();
	EQUAL(check_chain(scenario_of("while sleep 0.02; do echo x >>a; sync a; cat a; done; "
				      "exec sleep 9",
				      "run: {duration: 500ms, safety_only: true}\nfaults:\n"
				      "  - {at: 50ms, stalled_sync: n1, for: 150ms}\n"
				      "  - {at: 100ms, freeze: n2, for: 150ms}\n"
				      "  - {at: 280ms, rot: all}\n"
				      "  - {at: 300ms, read_error: all, share: 50%, for: 150ms}\n"),
			  1, 10, 1),
	      has_checkpoints());
	end();
}

static void memory_that_fork_changes_gets_no_checkpoint(void)
{
	REQUIRE("supervisor");
	begin();
	compile_stateful();
	check_chain(scenario_of("exec stateful wipe", FAULTS), 1, 8, 4096);
	end();
}

static void conformance_programs_resume(void)
{
	static const char *const names[] = {
		"processes",   "signals",    "futexes",     "file_data",    "file_system_files",
		"descriptors", "clocks",     "identity",    "polling",      "event_files",
		"file_async",  "file_locks", "file_names",  "file_watches", "pipes",
		"tcp",         "udp",        "unix_sockets"};

	REQUIRE("supervisor");
	begin();
	for (size_t i = 0; i < (getenv("TEST_ALL") ? sizeof(names) / sizeof(*names) : 3); i++) {
		conformance_compile(names[i]);
		EQUAL(check_chain(scenario_of("sleep 0.01; sleep 0.01; program && exec sleep 1000",
					      "run: {duration: 100s, safety_only: true}\n"),
				  i + 1, 12, 1),
		      has_checkpoints());
	}
	end();
}

static void etcd_resumes(void)
{
	REQUIRE("supervisor");
	REQUIRE("etcd-server");
	begin();
	EQUAL(shell("sed 's/^run:.*/run: {duration: 4s, end_on_recovery: true}/' "
		    "\"$HERE/scenarios/servers/etcd.yaml\" && echo 'workload: {rate: 20/s, "
		    "arrival: poisson}' && "
		    "echo 'faults: [{at: 2500ms, power_cut: n1, for: 200ms}]'"),
	      0);
	char *text = copy_text(shell_out());

	for (uint64_t seed = 1; seed <= (getenv("TEST_ALL") ? 3 : 1); seed++)
		EQUAL(check_chain(parse(text), seed, 8, 1 << 17), has_checkpoints());
	free(text);
	end();
}

/* Takes many checkpoints, and then waits to be killed. */
static void take_checkpoints(int to, void *context)
{
	memo_open(MEMO_BYTES, 1);
	for (uint64_t seed = 1; seed <= 8; seed++) {
		run(context, seed, 160);
		run(context, seed, 170);
	}
	child_tell(to, "", 1);
	for (;;)
		pause();
}

static void checkpoints_are_bounded_and_end_with_ordeal(void)
{
	static const char count[] = "ls -l /proc/[0-9]*/exe 2>/dev/null | grep -c \"$T/stateful\"";
	struct child child;
	char byte;

	REQUIRE("supervisor");
	begin();
	compile_stateful();
	struct scenario *scenario = scenario_of("exec stateful", "run: {duration: 2s}\n");

	child_start_or_exit(&child, take_checkpoints, scenario);
	EQUAL(child_read(&child, &byte, 1), HEARD);
	shell(count);
	EQUAL(strtol(shell_out(), NULL, 10), has_checkpoints() ? 16 * 4 : 0);
	kill(child.pid, SIGKILL);
	child_end(&child);
	CU_ASSERT(shell_until("! ls -l /proc/[0-9]*/exe 2>/dev/null | grep -q \"$T/stateful\""));
	scenario_free(scenario);
	end();
}

CU_TestInfo checkpoints_tests[] = {
	{"faults of files and processes are restored", faults_of_files_and_processes_are_restored},
	{"threads, forks, files, mappings and shared memory are restored",
	 all_kinds_of_state_are_restored},
	{"halts at points are restored", halts_at_points_are_restored},
	{"a run is unchanged if fork() would wipe some of its memory",
	 memory_that_fork_changes_gets_no_checkpoint},
	{"the conformance programs resume anywhere", conformance_programs_resume},
	{"etcd resumes anywhere", etcd_resumes},
	{"a worker keeps 16 checkpoints, which end if it is killed",
	 checkpoints_are_bounded_and_end_with_ordeal},
	CU_TEST_INFO_NULL,
};
