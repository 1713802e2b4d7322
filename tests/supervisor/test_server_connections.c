/* Dead and reset connections between servers, the points of socket calls, and latent damage. */
#include <errno.h>

#include "sim/base/text_buffer.h"
#include "tests/cli/shell.h"
#include "tests/samples.h"
#include "tests/tests.h"

#define DETECTS      " --set server.survives.dead_connections=4s"
#define ROTS         " --set server.survives.rot=true"
#define ROTATES      " --set run.leader_rotations=4"
#define FAULTS(list) " --set 'faults=[" list "]'"
#define RUN          "run --no-plots --trace"
#define FUZZ         "fuzz --fail-fast --runs 150 --shrink-budget 1000"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/servers/mesh $BUILT/supervisor/network/silence "
		    "\"$HERE/tests/supervisor/servers/mesh.yaml\" ."),
	      0);
}

/* Runs a command of Ordeal on mesh.c, and returns the exit status. */
static int mesh(const char *command, const char *bug, const char *options)
{
	char line[600];

	snprintf(line, sizeof(line),
		 "rm -rf out found; $ORDEAL %s mesh.yaml --jobs 1 --set server.vars.bug=%s%s",
		 command, bug, options);
	return shell(line);
}

static bool trace_has(const char *pattern)
{
	char line[200];

	snprintf(line, sizeof(line), "grep -q '%s' out/latest/trace.txt", pattern);
	return shell(line) == 0;
}

/* ---- Timeouts -------------------------------------------------------------------------------- */

struct ending {
	long error, ms;
};

static struct ending ending_of(const char *log, unsigned number)
{
	char start[32], *rest;

	snprintf(start, sizeof(start), "case %u ", number);
	const char *line = strstr(log, start);

	CU_ASSERT_PTR_NOT_NULL_FATAL(line);
	const long error = strtol(line + strlen(start), &rest, 10);

	return (struct ending){error, strtol(rest, NULL, 10)};
}

/* Runs silence.c with `copies` of a fault, and returns the nodes' log. */
static const char *run_silence(unsigned cases, const char *fault, unsigned copies)
{
	struct text text = {0};

	text_add(&text,
		 "scenario: 1\nname: s\ncluster: {nodes: 2}\nworkload: {clients: 0}\nexpect: "
		 "[safe]\n"
		 "run: {duration: 14s}\nnetwork: {default: {latency: 50us}}\n"
		 "server: {command: \"./silence {{node}} %u %u\"}\nfaults:\n",
		 samples_seed(1), cases);
	while (copies--)
		text_add(&text, "  - {%s}\n", fault);
	shell_file("s.yaml", text.bytes);
	free(text.bytes);
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
	return shell_text("out/latest/node-log.txt");
}

/* Linux's timers and its scheduler can only be late, so each case gets several attempts. */
static void timeouts_are_those_of_linux(void)
{
	enum { CASES = 64, ATTEMPTS = 5, TOLERANCE_MS = 500 };
	struct ending simulated[CASES];
	uint64_t different = UINT64_MAX;
	char line[200];

	REQUIRE("x86-64 namespaces");
	begin();
	const char *log = run_silence(CASES, "at: 1s, dead_connection: n1 <-> n2", CASES);

	for (unsigned i = 0; i < CASES; i++)
		simulated[i] = ending_of(log, i);
	snprintf(line, sizeof(line), "\"$HERE/tests/supervisor/network/silence.sh\" %u %d",
		 samples_seed(1), CASES);
	for (unsigned attempt = 0; different && attempt < ATTEMPTS; attempt++) {
		EQUAL(shell(line), 0);
		for (unsigned i = 0; i < CASES; i++) {
			const struct ending real = ending_of(shell_out(), i);

			if (real.error == simulated[i].error &&
			    labs(real.ms - simulated[i].ms) < TOLERANCE_MS)
				different &= ~(UINT64_C(1) << i);
		}
	}
	EQUAL(different, 0);
	shell_end();
}

/* The second and the fourth connection have keepalive. */
static void only_the_selected_connection_breaks(void)
{
	static const struct {
		const char *fault;
		unsigned broken;
		int error;
	} cases[] = {{"at: 1s, dead_connection: n2 -> n1, connection: 2", 1, ETIMEDOUT},
		     {"at: 1s, dead_connection: n1 <-> n2, connection: 8", 3, ETIMEDOUT},
		     {"at: 1s, dead_connection: n1 <-> n2", 0, EAGAIN},
		     {"at: 1s, dead_connection: n1 <-> n2, for: 1s", 0, ECONNRESET},
		     {"at: 1s, reset_connection: n1 <-> n2, connection: 3", 2, ECONNRESET},
		     {"after: call accept 7000, nth: 2, reset_connection: n2 -> n1", 1, ECONNRESET},
		     {"after: call connect, nth: 4, dead_connection: n1 <-> n2", 3, ETIMEDOUT}};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		const char *log = run_silence(4, cases[i].fault, 1);

		for (unsigned each = 0; each < 4; each++)
			EQUAL(ending_of(log, each).error,
			      each == cases[i].broken ? cases[i].error : EAGAIN);
	}
	shell_end();
}

/* ---- Planted bugs ---------------------------------------------------------------------------- */

static void faults_without_a_connection_are_reported(void)
{
	begin();
	EQUAL(mesh(RUN, "none", FAULTS("{at: 1s, reset_connection: n1 -> n2}")), 3);
	EQUAL(mesh(RUN, "none", FAULTS("{after: call send 7001, reset_connection: n1 <-> n2}")), 3);
	EQUAL(mesh(RUN, "none", FAULTS("{at: 1s, dead_connection: c1 -> n2}")), 2);
	CONTAINS(shell_err(), "accepted: links between nodes");
	EQUAL(mesh(RUN, "none", FAULTS("{after: call send n2, crash: n1}")), 2);
	CONTAINS(shell_err(), "invalid port");
	shell_end();
}

static void the_heal_resets_unless_the_server_detects(void)
{
#define DEAD FAULTS("{at: 1s, dead_connection: n2 <-> n3}") " --set run.heal_mode=core"
	begin();
	EQUAL(mesh(RUN, "no-timeout", DEAD), 0);
	EQUAL(mesh(RUN, "none", DEAD DETECTS), 0);
	EQUAL(mesh(RUN, "no-timeout", DEAD DETECTS), 1);
	CONTAINS(shell_out(), "dead_connection n2 <-> n3 (n2:7000 from n3:");
	CONTAINS(shell_out(), "left dead by the heal");
	shell_end();
}

static void restarted_and_damaged_nodes_lead(void)
{
#define RESTART "{at: 2s, crash: n3, for: 100ms}"
#define DAMAGE  ROTS FAULTS("{at: 1s, rot: n3, file: log, offset: 18, bit: 0}, " RESTART)
	begin();
	EQUAL(mesh(RUN, "forgets", FAULTS(RESTART)), 0);
	EQUAL(mesh(RUN, "forgets", FAULTS(RESTART) ROTATES), 1);
	CONTAINS(shell_out(), "missing-element");
	EQUAL(mesh(RUN, "forgets", FAULTS(RESTART) ROTATES " --set server.roles=null"), 1);
	EQUAL(mesh(RUN, "unchecked", DAMAGE), 0);
	EQUAL(mesh(RUN, "unchecked", DAMAGE ROTATES), 1);
	CONTAINS(shell_out(), "unexpected-element");
	EQUAL(mesh(RUN, "none", DAMAGE ROTATES), 0);
	EQUAL(shell("$ORDEAL check out/latest"), 0);
	shell_end();
}

/* The log is one of 21 synced files, and the smallest. */
static void rot_prefers_growing_files(void)
{
#define NEMESIS ROTS " --set 'nemesis=[{every: 400ms, choose: {rot: 1}, target: n2, weather: steady"
	begin();
	EQUAL(mesh(RUN, "none", NEMESIS ", between: 2s..3s, limit: 1, growing_files: 100%}]'"), 0);
	CU_ASSERT(trace_has("rot n2 .* /node/log"));
	EQUAL(mesh(RUN, "none", NEMESIS "}]'"), 0);
	CU_ASSERT(trace_has("rot n2 .*table"));
	EQUAL(mesh(RUN, "none", ROTS FAULTS("{at: 1s, rot: n2}, {at: 2s, rot: n2}")), 0);
	CU_ASSERT(trace_has("rot n2 .*table"));
	shell_end();
}

static void fuzzing_finds_each_bug(void)
{
	static const struct {
		const char *bug, *options, *step;
	} cases[] = {{"no-timeout", DETECTS, "dead_connection: "},
		     {"peer-name", "", "reset_connection: "},
		     {"forgets", "", "leader_rotations: "},
		     {"unchecked", ROTS, "/node/log"}};

	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		EQUAL(mesh(FUZZ, cases[i].bug, cases[i].options), 1);
		EQUAL(shell("grep -v original: found/*.yaml"), 0);
		CONTAINS(shell_out(), cases[i].step);
		EQUAL(shell("$ORDEAL run found/*.yaml --no-plots"), 1);
	}
	EQUAL(mesh("fuzz --runs 60", "none", DETECTS ROTS), 0);
	shell_end();
}

/* These programs have no leader, so each node is lost in turn. */
static void maelstrom_workloads_rotate(void)
{
	static const char *const workloads[] = {"echo", "unique-ids", "broadcast", "pn-counter"};
	char text[300];

	begin();
	EQUAL(shell("cp $BUILT/maelstrom/programs/workloads ."), 0);
	for (size_t i = 0; i < sizeof(workloads) / sizeof(*workloads); i++) {
		snprintf(
			text, sizeof(text),
			"scenario: 1\nname: m\ncluster: {nodes: 3}\nrun: {duration: 2s, "
			"leader_rotations: 2}\n"
			"maelstrom: {command: ./workloads %s, workload: %s, faults: [partition]}\n",
			workloads[i], workloads[i]);
		shell_file("m.yaml", text);
		EQUAL(shell("$ORDEAL run m.yaml --no-plots && $ORDEAL check out/latest"), 0);
		EQUAL(shell("grep -c 'partition.*begin' out/latest/history.jsonl"), 0);
		CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	}
	shell_end();
}

/* The messages appear after the final polls, but before a rotation would repeat them. */
static void a_rotation_hides_no_unseen_message(void)
{
	begin();
	EQUAL(shell("cp $BUILT/maelstrom/programs/workloads ."), 0);
	shell_file("m.yaml", "scenario: 1\nname: m\ncluster: {nodes: 3}\n"
			     "run: {duration: 2s, leader_rotations: 2}\n"
			     "maelstrom: {command: ./workloads kafka hides, workload: kafka, "
			     "faults: [partition]}\n");
	EQUAL(shell("$ORDEAL run m.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "log-anomaly/unseen");
	shell_end();
}

CU_TestInfo server_connections_tests[] = {
	{"timeouts are those of Linux", timeouts_are_those_of_linux},
	{"only the selected connection breaks", only_the_selected_connection_breaks},
	{"faults without a connection are reported", faults_without_a_connection_are_reported},
	{"the heal resets unless the server detects", the_heal_resets_unless_the_server_detects},
	{"restarted and damaged nodes lead", restarted_and_damaged_nodes_lead},
	{"rot prefers growing files", rot_prefers_growing_files},
	{"fuzzing finds each bug, and none in the correct server", fuzzing_finds_each_bug},
	{"the workloads of Maelstrom rotate", maelstrom_workloads_rotate},
	{"a rotation hides no unseen message", a_rotation_hides_no_unseen_message},
	CU_TEST_INFO_NULL};
