/* A run whose first events are withheld by the memo, and then replayed, keeps its fingerprint. */
#include "tests/tests.h"

#include "sim/external/external.h"
#include "sim/external/transport/memo.h"
#include "sim/external/transport/process_pool.h"
#include "sim/plugin/named_code.h"
#include "sim/run/run.h"
#include "sim/world/core/pcg.h"
#include "tests/cli/shell.h"
#include "tests/supervisor/harness.h"

#define FAULTS                                                                                     \
	"run: {duration: 600ms, safety_only: true}\nfaults:\n"                                     \
	"  - {at: 150ms, crash: n1, for: 50ms}\n  - {at: 250ms, power_cut: n2, for: 50ms}\n"       \
	"  - {at: 400ms, wipe: n1, for: 50ms}\n"

static struct theatre *theatre;

static void begin(void)
{
	shell_begin();
	named_code_allow(NAMED_CODE_ALL);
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
		 "  allow_child_crashes: true\n" /* Conformance programs crash theirs on purpose. */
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

/* Runs ever longer beginnings of one run, each of which replays the previous one. Frees the
 * scenario. */
static void check_chain(struct scenario *scenario, uint64_t seed)
{
	struct pcg32 random = pcg32_seeded(seed, 1);
	struct run_result expected = run(scenario, seed, 0);
	uint32_t step_max = 1 + (uint32_t)((expected.events - 2) / by_level(1, 1, 6));

	CU_ASSERT_FATAL(expected.events >= 2);
	EQUAL(expected.verdict, HOLDS);
	memo_open(MEMO_BYTES);
	for (uint64_t cut = 0; (cut += 1 + pcg32_below(&random, step_max)) < expected.events;) {
		run(scenario, seed, cut);
		run(scenario, seed + 1, cut % 4 + 1); /* It reuses the memory of the machines. */
	}
	EQUAL(run(scenario, seed, 0).fingerprint, expected.fingerprint);
	struct memo_counts counts = memo_counts();

	CU_ASSERT(counts.replayed > 0);
	/* The memo has not been distrusted, so every replayed event got the same reply again. */
	EQUAL(run(scenario, seed, 0).fingerprint, expected.fingerprint);
	CU_ASSERT(memo_counts().recalled > counts.recalled);
	memo_close();
	scenario_free(scenario);
}

static void compile_stateful(void)
{
	EQUAL(shell("cc -O1 -D_GNU_SOURCE -pthread -o stateful "
		    "\"$HERE/tests/supervisor/servers/stateful.c\""),
	      0);
}

static void all_kinds_of_state_are_replayed(void)
{
	REQUIRE("x86-64");
	begin();
	compile_stateful();
	for (uint64_t seed = 1; seed <= by_level(1, 1, 10); seed++)
		check_chain(scenario_of("exec stateful", FAULTS), seed);
	check_chain(scenario_of("exec stateful maps", FAULTS), 1);
	end();
}

static void halts_at_points_are_replayed(void)
{
	REQUIRE("x86-64");
	begin();
	compile_stateful();
	check_chain(scenario_of("exec stateful",
				"run: {duration: 300ms, safety_only: true}\nnemesis:\n"
				"- {every: 10ms, before: call write, for: 20ms, weather: steady, "
				"choose: {pause: 1}}\n"),
		    1);
	end();
}

static void faults_of_files_and_processes_are_replayed(void)
{
	REQUIRE("x86-64");
	begin();
	check_chain(scenario_of("while sleep 0.08; do echo x >>a; sync a; cat a; done; "
				"exec sleep 9",
				"run: {duration: 500ms, safety_only: true}\nfaults:\n"
				"  - {at: 50ms, stalled_sync: n1, for: 150ms}\n"
				"  - {at: 100ms, freeze: n2, for: 150ms}\n"
				"  - {at: 280ms, rot: all}\n"
				"  - {at: 300ms, read_error: all, share: 50%, for: 150ms}\n"),
		    1);
	end();
}

static void conformance_programs_are_replayed(void)
{
	static const char *const names[] = {
		"processes",   "signals",    "futexes",     "file_data",    "file_system_files",
		"descriptors", "clocks",     "identity",    "polling",      "event_files",
		"file_async",  "file_locks", "file_names",  "file_watches", "pipes",
		"tcp",         "udp",        "unix_sockets"};

	REQUIRE("x86-64");
	begin();
	for (size_t i = 0; i < by_level(1, 3, sizeof(names) / sizeof(*names)); i++) {
		conformance_compile(names[i]);
		check_chain(scenario_of("sleep 0.01; sleep 0.01; program && exec sleep 1000",
					"run: {duration: 100s, safety_only: true}\n"),
			    i + 1);
	}
	end();
}

static void etcd_is_replayed(void)
{
	REQUIRE("x86-64");
	REQUIRE("etcd-server");
	begin();
	EQUAL(shell("sed 's/^run:.*/run: {duration: 4s, end_on_recovery: true}/' "
		    "\"$HERE/scenarios/servers/etcd.yaml\" && echo 'workload: {rate: 20/s, "
		    "arrival: poisson}' && "
		    "echo 'faults: [{at: 2500ms, power_cut: n1, for: 200ms}]'"),
	      0);
	char *text = copy_text(shell_out());

	for (uint64_t seed = 1; seed <= by_level(1, 1, 3); seed++)
		check_chain(parse(text), seed);
	free(text);
	end();
}

static void a_costly_program_is_replayed(void)
{
	begin();
	shell_file("node.py", "from ordeal import Node, Protocol, serve\n"
			      "class Counter(Node):\n"
			      "    def on_boot(self, boot):\n"
			      "        self.count = 0\n"
			      "        self.on_timer('tick', 0)\n"
			      "    def on_timer(self, name, key):\n"
			      "        self.count += 1\n"
			      "        self.set_timer('tick', self.count * 10**7)\n"
			      "serve(Protocol(name='ticker', timeout=10**8, timers=['tick'],\n"
			      "               features=['costly_start']), Counter)\n");
	check_chain(parse("scenario: 1\nname: s\ncluster: {nodes: 2, app: register, exec: '"
			  "PYTHONPATH=$HERE/protocols/external/python python3 -B $T/node.py'}\n"
			  "workload: {clients: 0}\nexpect: [safe]\nrun: {duration: 1s}\n"),
		    1);
	process_pool_finish();
	end();
}

CU_TestInfo memo_replay_tests[] = {
	{"a costly program is replayed", a_costly_program_is_replayed},
	{"faults of files and processes are replayed", faults_of_files_and_processes_are_replayed},
	{"threads, forks, files, mappings and shared memory are replayed",
	 all_kinds_of_state_are_replayed},
	{"halts at points are replayed", halts_at_points_are_replayed},
	{"the conformance programs are replayed", conformance_programs_are_replayed},
	{"etcd is replayed", etcd_is_replayed},
	CU_TEST_INFO_NULL,
};
