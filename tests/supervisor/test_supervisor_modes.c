/* The in-process supervisor and ptrace give the same runs, or Ordeal falls back to ptrace. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <signal.h>
#include <stdarg.h>
#include <sys/wait.h>

#include "sim/base/text_buffer.h"
#include "tests/samples.h"
#include "tests/supervisor/harness.h"

#define RUN       "$ORDEAL run --jobs 1 --no-plots "
#define FELL_BACK "servers ran under ptrace"
/* A build with sanitizers has no in-process supervisor, and ignores the default. */
#define FAST (SANITIZED ? "" : "in-process")

static int shell_with(const char *format, ...) printf_like(1, 2);
static int shell_with(const char *format, ...)
{
	char line[1000];
	va_list arguments;

	va_start(arguments, format);
	vsnprintf(line, sizeof(line), format, arguments);
	va_end(arguments);
	return shell(line);
}

/* Writes s.yaml, for one node that runs `command` in the test's folder. */
static void write_server(const char *command, const char *duration)
{
	struct text text = {0};

	text_add(&text,
		 "scenario: 1\nname: s\nserver: {command: '%s', allow_child_crashes: "
		 "true}\ncluster: {nodes: 1}\n"
		 "workload: {clients: 0}\nrun: {duration: %s, safety_only: true}\nexpect: [safe]\n",
		 command, duration);
	shell_file("s.yaml", text.bytes);
	free(text.bytes);
}

/* Runs a scenario in both modes, and asserts that it holds with equal results for each seed. Leaves
 * the warnings of the in-process mode in shell_out(), on one line. */
static void compare_modes(const char *arguments)
{
	const char *const modes[] = {"ptrace", FAST};

	for (unsigned i = 0; i < 2; i++) {
		int status = shell_with("rm -rf out; ORDEAL_SUPERVISOR=%s " RUN "%s 2> warnings && "
					"cat out/*/runs.csv > %u.txt",
					modes[i], arguments, i);

		if (status)
			printf("\n%s: %s%s", arguments, shell_out(), shell_text("warnings"));
		EQUAL(status, 0);
	}
	CONTAINS(shell_text("0.txt"), "fingerprint");
	if (shell("cmp 0.txt 1.txt")) {
		printf("\n%s: %s", arguments, shell_text("s.yaml"));
		CU_FAIL(the fingerprints differ);
	}
	EQUAL(shell("tr -s ' \\n' '  ' < warnings"), 0);
}

static void check_without_fallback(const char *arguments)
{
	compare_modes(arguments);
	if (strstr(shell_out(), FELL_BACK)) {
		printf("\n%s: %s\n", arguments, shell_out());
		CU_FAIL(the run fell back to ptrace);
	}
}

/* The command must succeed within `duration`. */
static void check_command(const char *command, const char *duration)
{
	struct text script = {0};

	text_add(&script, "%s/%s && echo succeeded && exec sleep 100000\n", getenv("T"), command);
	shell_file("start", script.bytes);
	script.size = 0;
	text_add(&script, "sh %s/start %s", getenv("T"), getenv("T"));
	write_server(script.bytes, duration);
	check_without_fallback("s.yaml --seed 1");
	EQUAL(shell("grep -q succeeded out/s/seed-1/node-log.txt"), 0);
	free(script.bytes);
}

static void conformance_programs_agree(void)
{
	static const char *const names[] = {"signals",
					    "processes",
					    "futexes",
					    "file_data",
					    "file_system_files",
					    "descriptors",
					    "clocks",
					    "identity",
					    "polling",
					    "event_files",
					    "file_async",
					    "file_locks",
					    "file_names",
					    "file_attributes",
					    "file_watches",
					    "interfaces",
					    "pipes",
					    "tcp",
					    "udp",
					    "socket_options",
					    "unix_sockets"};
	const size_t count = test_level() == LEVEL_ALL ? sizeof(names) / sizeof(*names) : 6;

	REQUIRE("x86-64");
	shell_begin();
	for (size_t i = 0; i < count; i++) {
		conformance_compile(names[i]);
		check_command("program", "100s");
	}
	shell_end();
}

static void call_sequences_agree(void)
{
	char command[80];

	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell("cc -D_GNU_SOURCE -o sequences \"$HERE\"/tests/supervisor/sequences/*.c"), 0);
	snprintf(command, sizeof(command), "sequences supervisor ordinary %u %u", samples_seed(1),
		 samples_seed(samples_count(80, 80, 10000)));
	check_command(command, test_level() == LEVEL_ALL ? "5000s" : "100s");
	shell_end();
}

static void check_shipped(const char *name)
{
	char arguments[200];

	snprintf(arguments, sizeof(arguments),
		 "\"$HERE\"/scenarios/servers/%s.yaml --seeds %u..%u %s", name, samples_seed(1),
		 samples_seed(samples_count(1, 1, 20)),
		 test_level() == LEVEL_ALL ? "" : "--until 2s");
	shell_begin();
	check_without_fallback(arguments);
	shell_end();
}

static void etcd_agrees(void)
{
	REQUIRE("x86-64 etcd-server");
	check_shipped("etcd-chaos");
}

static void redis_agrees(void)
{
	REQUIRE("x86-64 redis");
	check_shipped("redis-sentinel");
}

static void zookeeper_agrees(void)
{
	REQUIRE("x86-64 zookeeper");
	check_shipped(test_level() == LEVEL_ALL ? "zookeeper-chaos" : "zookeeper");
}

/* ---- Programs that come close to the supervisor ---- */

static void begin_intrusive(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/supervisor/servers/intrusive ."), 0);
}

static void write_intrusive(const char *action, const char *duration)
{
	char command[500];

	snprintf(command, sizeof(command), "%s/intrusive %s", getenv("T"), action);
	write_server(command, duration);
}

static void unusual_programs_need_no_fallback(void)
{
	static const char *const actions[] = {"jump",  "rewrite",  "threads", "maps",
					      "files", "pointers", "reserve"};

	REQUIRE("x86-64");
	begin_intrusive();
	for (size_t i = 0; i < sizeof(actions) / sizeof(*actions); i++) {
		write_intrusive(actions[i], "200ms");
		check_without_fallback("s.yaml --seed 1 --until 200ms");
		EQUAL(shell("grep -q finished out/*/seed-1/node-log.txt"), 0);
	}
	shell_end();
}

static void conflicts_fall_back(void)
{
	static const char *const cases[][2] = {
		{"take low", "uses the addresses of the supervisor"},
		{"take high", "uses the addresses of the supervisor"},
		{"disarm", "SS_AUTODISARM"},
		{"checksum", "could not be repeated exactly"}};

	REQUIRE("x86-64");
	begin_intrusive();
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		write_intrusive(cases[i][0], "10ms");
		compare_modes("s.yaml --seeds 1..3 --until 10ms");
		if (!SANITIZED)
			CONTAINS(shell_out(), cases[i][1]);
	}
	if (!SANITIZED && shell("setarch -R true") == 0) { /* A container forbids this layout. */
		write_intrusive("reserve", "10ms");
		setenv("ORDEAL_ADDRESSES", "linux", 1);
		compare_modes("s.yaml --seed 1 --until 10ms");
		unsetenv("ORDEAL_ADDRESSES");
		CONTAINS(shell_out(), "uses the addresses of the supervisor");
	}
	shell_end();
}

/* The parts are the code, the data, the slots, the mailbox, the stack and the heap. */
static void stray_writes_give_no_finding(void)
{
	static const char *const parts[] = {"4 1400",   "1700 9000",  "65536 64",
					    "66560 64", "122000 880", "131072 4000"};
	char action[100];

	REQUIRE("x86-64");
	begin_intrusive();
	for (size_t i = 0; i < 2 * sizeof(parts) / sizeof(*parts); i++) {
		snprintf(action, sizeof(action), "scribble %s %s", parts[i / 2],
			 i % 2 ? "a5" : "0");
		write_intrusive(action, "10ms");
		int status = shell("ORDEAL_EXEC_TIMEOUT=1 " RUN "s.yaml --seeds 1..2 --until 10ms");

		if (status)
			printf("\n%s: %s%s", action, shell_out(), shell_err());
		EQUAL(status, 0);
		if (!SANITIZED && i % 2)
			CONTAINS(shell_err(), FELL_BACK);
	}
	shell_end();
}

static void fuzzing_reports_no_difference(void)
{
	REQUIRE("x86-64");
	begin_intrusive();
	write_intrusive("checksum", "10ms");
	EQUAL(shell("sed -i 's/^run:.*/run: {duration: 10ms, max_events: 300}/' s.yaml && "
		    "$ORDEAL fuzz s.yaml --runs 3 --seed 1 --jobs 1 > report; cat report"),
	      0);
	CONTAINS(shell_out(), "3 runs");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "not-deterministic"));
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "protocol-crashed"));
	if (!SANITIZED)
		CONTAINS(shell_err(), FELL_BACK);
	shell_end();
}

static void a_replay_does_not_change_the_mode_of_a_search(void)
{
	REQUIRE("x86-64");
	begin_intrusive();
	write_intrusive("checksum", "10ms");
	EQUAL(shell("mkdir found && mv s.yaml found/server-protocol-crashed-00000000.yaml"), 0);
	write_server("sleep 1000", "10ms");
	EQUAL(shell("$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --set 'faults=[]'"), 0);
	CONTAINS(shell_out(), "no longer reproduced");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), FELL_BACK));
	shell_end();
}

/* The server spins only if it finds its code patched. */
static void fuzzing_confirms_an_inconclusive_run(void)
{
	REQUIRE("x86-64");
	begin_intrusive();
	write_server("sh -c \"{{cwd}}/intrusive checksum || {{cwd}}/intrusive spin\"", "10ms");
	EQUAL(shell("ORDEAL_EXEC_TIMEOUT=0.4 $ORDEAL fuzz s.yaml --runs 2 --jobs 1 "
		    "--set 'faults=[]' --shrink-budget 1"),
	      0);
	if (!SANITIZED)
		CONTAINS(shell_err(), FELL_BACK);
	EQUAL(shell("sed -i 's/checksum/spin/' s.yaml && ORDEAL_EXEC_TIMEOUT=0.2 "
		    "$ORDEAL fuzz s.yaml --runs 2 --jobs 1 --set 'faults=[]' --shrink-budget 1"),
	      3);
	CONTAINS(shell_out(), "seen in 2 of 2 runs");
	shell_end();
}

/* Five repetitions miss a coin with probability 1/32, so chance fails this once in 10^6 runs. */
static void a_fallback_does_not_hide_nondeterminism(void)
{
	static const char *const commands[] = {
		RUN "s.yaml --seed 1",
		"$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --set 'faults=[]' --shrink-budget 1"};
	const unsigned count = by_level(4, 4, 24);
	const unsigned misses_most = by_level(3, 3, 8);
	unsigned misses = 0;

	REQUIRE("x86-64");
	REQUIRE_UNSANITIZED("there is no in-process supervisor");
	begin_intrusive();
	write_intrusive("coin", "10ms");
	for (unsigned i = 0; i < count; i++)
		misses += shell(commands[i % 2]) == 0;
	CU_ASSERT(misses <= misses_most);
	shell_end();
}

static void a_spin_is_reported(void)
{
	REQUIRE("x86-64");
	begin_intrusive();
	write_intrusive("spin", "10ms");
	EQUAL(shell("ORDEAL_EXEC_TIMEOUT=0.2 " RUN "s.yaml --seed 1"), 3);
	CONTAINS(shell_out(), "spin loop in spin (intrusive+0x");
	shell_end();
}

/* ---- The host ---- */

/* Lists the processes that run this test's program. */
#define SERVERS "find /proc/[0-9]*/exe -lname \"$T/intrusive\" 2> /dev/null | cut -d / -f 3"

static pid_t start_endless_run(const char *action)
{
	begin_intrusive();
	write_intrusive(action, "100000s");
	EQUAL(shell("sed -i 's/safety_only/max_events: 1000000000, &/' s.yaml"), 0);
	pid_t ordeal = shell_start((char *[]){"ordeal", "run", "s.yaml", "--seed", "1", "--jobs",
					      "1", "--no-plots", NULL});

	CU_ASSERT(shell_until("test -n \"$(" SERVERS ")\""));
	return ordeal;
}

static void no_server_outlives_ordeal(void)
{
	REQUIRE("x86-64");
	pid_t ordeal = start_endless_run("idle");

	kill(ordeal, SIGKILL);
	waitpid(ordeal, NULL, 0);
	CU_ASSERT(shell_until("test -z \"$(" SERVERS ")\""));
	shell_end();
}

/* The server of each execution is killed in its loop, after 5 ticks of CPU time. */
static void a_killed_server_is_inconclusive(void)
{
	int status = 0;

	REQUIRE("x86-64");
	setenv("ORDEAL_EXEC_TIMEOUT", "10000", 1);
	pid_t ordeal = start_endless_run("spin");

	unsetenv("ORDEAL_EXEC_TIMEOUT");
	while (!waitpid(ordeal, &status, WNOHANG))
		shell("sleep 0.1; for id in $(" SERVERS "); do "
		      "test $(cut -d ' ' -f 14 /proc/$id/stat) -ge 5 && kill -KILL $id; done");
	EQUAL(WEXITSTATUS(status), 3);
	CONTAINS(shell_text("out/s/seed-1/verdict.json"), "(intrusive) was killed from outside");
	shell_end();
}

static void limits_and_bad_settings_are_reported(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server("sleep 1000", "10ms");
	EQUAL(shell("ulimit -f 1000000; ORDEAL_SUPERVISOR=in-process " RUN "s.yaml --seed 1"), 0);
	CONTAINS(shell_err(), FELL_BACK);
	EQUAL(shell("ulimit -f 1000000; ORDEAL_SUPERVISOR=ptrace " RUN "s.yaml --seed 1"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), FELL_BACK));
	EQUAL(shell("ORDEAL_SUPERVISOR=fast " RUN "s.yaml --seed 1"), 2);
	CONTAINS(shell_err(), "in-process, ptrace");
	write_server("dd if=/dev/zero of=data bs=8M count=1", "1s");
	EQUAL(shell("ulimit -f 2001; " RUN "s.yaml --seed 1 --json"), 3);
	CONTAINS(shell_out(), "ulimit -f");
	EQUAL(shell("ulimit -f 6001; " RUN "s.yaml --seed 1 --json"), 3);
	CONTAINS(shell_out(), "ulimit -f");
	shell_end();
}

CU_TestInfo supervisor_modes_tests[] = {
	{"conformance programs have equal fingerprints", conformance_programs_agree},
	{"generated call sequences have equal fingerprints", call_sequences_agree},
	{"etcd has equal fingerprints", etcd_agrees},
	{"Redis has equal fingerprints", redis_agrees},
	{"ZooKeeper has equal fingerprints", zookeeper_agrees},
	{"jumps into patches, generated code, threads and files need no fallback",
	 unusual_programs_need_no_fallback},
	{"a program that conflicts with the supervisor runs under ptrace", conflicts_fall_back},
	{"stray writes into the supervisor give no finding", stray_writes_give_no_finding},
	{"fuzzing does not blame a server for a difference", fuzzing_reports_no_difference},
	{"a replay does not change the mode of a search",
	 a_replay_does_not_change_the_mode_of_a_search},
	{"fuzzing confirms an inconclusive run", fuzzing_confirms_an_inconclusive_run},
	{"a fallback does not hide nondeterminism", a_fallback_does_not_hide_nondeterminism},
	{"a spin loop is reported", a_spin_is_reported},
	{"no server outlives a killed Ordeal", no_server_outlives_ordeal},
	{"a server that is killed from outside is inconclusive", a_killed_server_is_inconclusive},
	{"limits and bad settings are reported", limits_and_bad_settings_are_reported},
	CU_TEST_INFO_NULL};
