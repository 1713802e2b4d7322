/* A node's machine across crashes, the causes of a server's end, and random instructions. */
#include "sim/base/text_buffer.h"
#include "sim/code/x86.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define RUN       "$ORDEAL run s.yaml --jobs 1 --no-plots"
#define FULL_DISK "faults: [{at: 500ms, full_disk: n1, for: 1s}]"

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cd $BUILT/supervisor/servers && cp machine without_cpuid_fault $T"), 0);
}

/* `rest` continues the section `server`. */
static void write_scenario(const char *command, const char *rest)
{
	struct text scenario = {0};

	text_add(&scenario,
		 "scenario: 1\nname: s\ncluster: {nodes: 1}\nworkload: {clients: 0}\n"
		 "expect: [safe]\nrun: {duration: 5s, safety_only: true}\n"
		 "server:\n  command: %s\n%s\n",
		 command, rest);
	shell_file("s.yaml", scenario.bytes);
	free(scenario.bytes);
}

static int run(const char *command, const char *rest)
{
	write_scenario(command, rest);
	return shell(RUN);
}

static const char *node_log(void)
{
	return shell_text("out/latest/node-log.txt");
}

/* ---- Boots ---- */

struct boot {
	char id[40], segment[4];
	long uptime_s, process;
};

static void read_boots(struct boot *boots, size_t count)
{
	const char *line = node_log();

	for (struct boot *boot = boots; boot < boots + count; boot++, line++) {
		int used = 0;
		char *end;

		line = strstr(line, " machine ");
		CU_ASSERT_PTR_NOT_NULL_FATAL(line);
		EQUAL(sscanf(line, " machine %39s %3s%n", boot->id, boot->segment, &used), 2);
		boot->uptime_s = strtol(line + used, &end, 10);
		boot->process = strtol(end, NULL, 10);
	}
}

static void only_a_power_cut_replaces_the_machine(void)
{
	struct boot boots[3];

	REQUIRE("x86-64");
	begin();
	EQUAL(run("./machine describe", "faults: [{at: 1s, crash: n1, for: 2s}, "
					"{at: 4s, power_cut: n1, for: 100ms}]"),
	      0);
	read_boots(boots, 3);
	CU_ASSERT_STRING_EQUAL(boots[1].id, boots[0].id);
	CU_ASSERT_STRING_EQUAL(boots[1].segment, "old");
	CU_ASSERT(labs(boots[1].uptime_s - boots[0].uptime_s - 3) <= 1);
	CU_ASSERT_STRING_NOT_EQUAL(boots[2].id, boots[1].id);
	CU_ASSERT_STRING_EQUAL(boots[2].segment, "new");
	CU_ASSERT(boots[2].uptime_s <= 120);
	CU_ASSERT(boots[0].process < boots[1].process);
	CU_ASSERT(boots[1].process < boots[2].process);
	shell_end();
}

static void nodes_have_their_own_clocks_and_ids(void)
{
	struct boot boots[2];

	REQUIRE("x86-64");
	begin();
	write_scenario("./machine describe", "");
	EQUAL(shell(RUN " --set cluster.nodes=2"), 0);
	read_boots(boots, 2);
	CU_ASSERT(labs(boots[0].uptime_s - boots[1].uptime_s) > 60);
	CU_ASSERT(boots[0].process != boots[1].process);
	shell_end();
}

/* Programs that seed their random numbers with the time would otherwise all choose alike. */
static void nodes_start_at_different_times(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_scenario("[sh, -c, 'date +started.%N; exec sleep 100']", "");
	EQUAL(shell(RUN " --set cluster.nodes=5"), 0);
	EQUAL(shell("grep -o 'started[.].*' out/latest/node-log.txt | sort -u | wc -l"), 0);
	EQUAL(strtol(shell_out(), NULL, 10), 5);
	shell_end();
}

static void a_long_boot_is_not_throttled(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run("[sh, -c, 'dd if=/dev/zero of=/dev/null bs=1 count=30000; exec sleep 99']", ""),
	      0);
	CONTAINS(node_log(), " copied, 0.06");
	shell_end();
}

static void endless_work_is_throttled_with_a_warning(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(run("dd if=/dev/zero of=/dev/null bs=1", ""), 0);
	CONTAINS(shell_err(), "server was throttled");
	shell_end();
}

/* ---- The end of a server ---- */

static void expect_excused(const char *command, const char *rest)
{
	EQUAL(run(command, rest), 0);
	CONTAINS(shell_text("out/latest/verdict.json"), "\"exits\": 1,");
}

static void expect_violation(const char *command, const char *message)
{
	EQUAL(run(command, FULL_DISK), 1);
	CONTAINS(shell_out(), "violated protocol-crashed");
	CONTAINS(shell_text("out/latest/verdict.json"), message);
}

static void a_handled_fault_is_not_excused(void)
{
	REQUIRE("x86-64");
	begin();
	expect_violation("./machine disk-error fault-abort", "ended by SIGABRT after a SIGSEGV");
	expect_violation("./machine disk-error fault-panic", "status 2 after a SIGSEGV");
	expect_violation("./machine in-child disk-error fault", "status 139 after a SIGSEGV");
	expect_violation("./machine disk-error fault-jump write exit", "status 2 after a SIGSEGV");
	expect_violation("./machine disk-error trap", "ended by SIGILL");
	expect_violation("./machine hole", "ended by SIGBUS");
	shell_end();
}

static void a_reported_memory_error_is_not_excused(void)
{
	REQUIRE("x86-64");
	begin();
	expect_violation("./machine disk-error double-free", "after a corruption of the heap");
	expect_excused("[sh, -c, 'exec {{cwd}}/machine disk-error double-free 2>log']", FULL_DISK);
	CONTAINS(shell_err(), "may hide a memory fault: it aborted without a message");
	shell_end();
}

static void only_its_own_disk_error_excuses_a_program(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(run("./machine 1100 exit",
		  "  processes: [{name: other, command: ./machine disk-error}]\n" FULL_DISK),
	      1);
	CONTAINS(shell_out(), "> 1.1");
	expect_excused("./machine in-child disk-error exit", FULL_DISK);
	/* The server ends because the other program has closed the pipe. */
	expect_excused("[sh, -c, 'mkfifo pipe; read line <pipe']",
		       "  processes: [{name: other, command: [sh, -c, 'sleep 0.1; "
		       "exec {{cwd}}/machine disk-error exit 3>pipe']}]\n" FULL_DISK);
	shell_end();
}

/* The second panic prints its stacks to the full disk. */
static void a_panic_of_go_is_not_excused(void)
{
	REQUIRE("x86-64 go");
	shell_begin();
	EQUAL(shell("go build -o panic \"$HERE/tests/supervisor/servers/panic.go\""), 0);
	expect_violation("./panic nil", "status 2 after a SIGSEGV");
	expect_violation("[sh, -c, 'exec {{cwd}}/panic nil 2>log']", "status 2 after a SIGSEGV");
	expect_violation("./panic cleanup", "status 2 after a memory fault");
	expect_excused("./panic error", FULL_DISK);
	expect_excused("./panic routine", FULL_DISK);
	shell_end();
}

static void a_survived_fault_is_no_cause(void)
{
	REQUIRE("x86-64");
	begin();
	expect_excused("./machine disk-error fault-repair exit", FULL_DISK);
	expect_excused("./machine fault-jump disk-error exit", FULL_DISK);
	CONTAINS(shell_err(), "may hide a memory fault: a signal handler");
	expect_excused("./machine hole-handled", FULL_DISK);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "memory fault"));
	expect_excused("./machine disk-error fault-generated", FULL_DISK);
	shell_end();
}

static void only_a_prompt_exit_is_excused(void)
{
	REQUIRE("x86-64");
	begin();
	expect_excused("./machine disk-error 50 respond 1500 exit", FULL_DISK);
	expect_violation("./machine disk-error 2500 exit", " ms after a disk error");
	expect_violation("./machine disk-error 150 respond exit", "server.exit_within");
	expect_excused("./machine disk-error 150 respond exit", "  exit_within: 1s\n" FULL_DISK);
	shell_end();
}

static void expect_late_exit(const char *command, const char *rest)
{
	EQUAL(run(command, rest), 1);
	CONTAINS(shell_text("out/latest/verdict.json"), "too late for server.exit_within");
}

static void a_delay_does_not_count_against_an_exit(void)
{
	const char *slow_disk = FULL_DISK "\ndisk: {sync: 990ms}";

	REQUIRE("x86-64");
	begin();
	expect_excused("./machine disk-error sync respond sync sync exit", slow_disk);
	expect_late_exit("./machine disk-error sync 2500 exit", slow_disk);
	expect_late_exit("./machine disk-error sync 150 respond exit", slow_disk);
	expect_late_exit("./machine disk-error many-syncs exit", FULL_DISK "\ndisk: {sync: 95ms}");
	expect_excused("./machine disk-error 50 exit",
		       "faults: [{at: 500ms, full_disk: n1, for: 1s}, "
		       "{at: 1020ms, pause: n1, for: 3s}]");
	shell_end();
}

static void an_unsupported_call_is_named_and_not_blamed(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(run("./machine unsupported exit", ""), 3);
	CONTAINS(shell_err(), "machine: prctl(PR_SET_SECCOMP)");
	CONTAINS(shell_err(), "machine: socket(AF_INET, SOCK_STREAM, IPPROTO_SCTP)");
	CONTAINS(shell_text("out/latest/verdict.json"),
		 "right after machine used the unsupported call socket option SO_MARK of level");
	EQUAL(run("./machine unsupported 3000 exit", ""), 1);
	EQUAL(run("./machine unsupported fault", ""), 1);
	shell_end();
}

static void the_crash_of_a_child_counts(void)
{
	static const struct {
		const char *script, *rest;
		int status;
	} cases[] = {
		{"$0 fault", "", 1},
		{"($0 100 in-child fault &)", "", 1},
		{"$0 disk-error double-free 2>log", FULL_DISK, 1},
		{"$0 disk-error fault-abort", FULL_DISK, 1},
		{"(echo Assertion failed >&2; exit 1)", "", 1},
		{"(echo assertions are on, connect failed >&2; exit 1)", "", 0},
		{"(echo AssertionError >&2; exit 1)", "", 1},
		{"bash -c 'echo panic: nil >&2; exit 2' 2>/dev/null", "", 1},
		{"env 'thread main panicked at a.rs' 2>&1 | cat >log", "", 1},
		/* Only another program may fail an assertion, and only before the node is ready. */
		{"bash -c 'echo AssertionError >&2; exit 1'; echo up", "  ready: up", 0},
		{"echo up; bash -c 'echo AssertionError >&2; exit 1'", "  ready: up", 1},
		{"(echo AssertionError >&2; exit 1); echo up", "  ready: up", 1},
		{"$0 fault; echo up", "  ready: up", 1},
		{"$0 fault", "  allow_child_crashes: true", 0},
		{"sleep 1; sh -c 'date >f || kill -ABRT $$'", FULL_DISK, 0},
		{"$0 fault-jump 500 exit; (echo FATAL: no client; exit 1)", "", 0},
		{"(echo panic: nil; sleep 2; exit 1); echo panic: nil; (exit 1)", "", 0},
		{"for s in SEGV ABRT KILL; do $0 & sleep 0.1; kill -$s $!; done", "", 0},
		{"true", "faults: [{at: 1s, run: n1, command: ./machine in-child fault}]", 3},
	};
	char command[200];

	REQUIRE("x86-64");
	begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(command, sizeof(command),
			 "[sh, -c, \"sleep 0.001; %s; sleep 99\", '{{cwd}}/machine']",
			 cases[i].script);
		EQUAL(run(command, cases[i].rest), cases[i].status);
		EQUAL(strstr(shell_out(), "a child process") != NULL, cases[i].status == 1);
		EQUAL(strstr(shell_err(), "server.allow_child_crashes") != NULL,
		      cases[i].status == 1);
		if (strstr(cases[i].rest, "allow_child_crashes"))
			CONTAINS(shell_text("out/latest/verdict.json"), "\"exit-excused\"");
		if (by_level(false, true, true))
			EQUAL(shell("ORDEAL_SUPERVISOR=ptrace " RUN), cases[i].status);
	}
	shell_end();
}

static void too_many_threads_are_inconclusive(void)
{
	REQUIRE("x86-64");
	begin();
	EQUAL(run("./machine threads", ""), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "at most 4096 threads");
	shell_end();
}

/* ---- Random instructions ---- */

static void random_instructions_repeat(void)
{
	REQUIRE("x86-64");
	begin();
	write_scenario("./machine random", "");
	EQUAL(shell("./without_cpuid_fault " RUN), 0);
	CONTAINS(node_log(), "carry 1, upper bits 0 and ffffffffffff, CPU 0, constant f0c70f");
	EQUAL(shell("for seed in 1 1 2; do " RUN " --seed $seed >/dev/null && "
		    "grep -o 'random .*' out/latest/node-log.txt; done | uniq | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "2\n");
	shell_end();
}

static void the_random_device_repeats(void)
{
	REQUIRE("x86-64 g++");
	begin();
	shell_file("device.cc",
		   "#include <random>\n#include <unistd.h>\n"
		   "int main() { usleep(std::random_device()() % 999999); pause(); }\n");
	EQUAL(shell("g++ -c device.cc && g++ -o shared device.o && g++ -static -o static device.o"),
	      0);
	write_scenario("./shared", "  processes: [{name: static, command: ./static}]");
	EQUAL(shell("./without_cpuid_fault " RUN), 0);
	shell_end();
}

static void a_limit_of_the_host_is_inconclusive(void)
{
	REQUIRE("x86-64");
	begin();
	write_scenario("./machine random-generated", "");
	EQUAL(shell("./without_cpuid_fault " RUN), 3);
	CONTAINS(shell_text("out/latest/verdict.json"), "but this host's CPU lacks cpuid_fault, so "
							"it cannot always hide rdrand and rdseed");
	shell_end();
}

/* One repetition reveals the difference, and two more locate it. */
static void fuzzing_names_the_first_differing_call(void)
{
	REQUIRE("x86-64");
	begin();
	write_scenario("./machine random-generated", "");
	int status = shell(RUN);

	CU_ASSERT(status == 1 || status == 3); /* It is 3 on a host without cpuid_fault. */
	if (status == 1) {
		EQUAL(shell("$ORDEAL fuzz s.yaml --runs 1 --jobs 1 --shrink-budget 1"), 1);
		CONTAINS(shell_out(), "not-deterministic");
		CONTAINS(shell_out(), "the first differing call is");
		/* Without a restart, this search repeats only its last run. */
		EQUAL(shell("$ORDEAL fuzz s.yaml --runs 10 --jobs 1 --shrink-budget 1 --found ten "
			    "--set 'nemesis=[]'"),
		      1);
		CONTAINS(shell_out(), "not-deterministic");
		/* Here, the last run belongs to another scenario. */
		EQUAL(shell("$ORDEAL fuzz s.yaml --protocol single --runs 10 --jobs 1 --fail-fast "
			    "--shrink-budget 1 --found two --set 'nemesis=[]'"),
		      1);
		CONTAINS(shell_out(), "run 1: two/server-not-deterministic");
		CONTAINS(shell_out(), "server/not-deterministic");
	}
	shell_end();
}

/* Compares the length of each instruction in the files with that which objdump finds. */
static void compare_lengths(const char *files)
{
	struct text command = {0};
	unsigned compared = 0, wrong = 0;

	shell_begin();
	/* objdump joins `fwait` (9b) to the next instruction. */
	text_add(&command,
		 "for name in %s; do objdump -d --insn-width=16 \"$(cc -print-file-name=$name)\"; "
		 "done | grep -v -F '(bad)' | cut -s -f 2 | grep -v '^9b' | sort -u >lengths && "
		 "printf %%s \"$T/lengths\"",
		 files);
	EQUAL(shell(command.bytes), 0);
	FILE *list = fopen(shell_out(), "r");

	for (char line[256]; list && fgets(line, sizeof(line), list); compared++) {
		uint8_t code[X86_LENGTH_MAX + 1] = {0};
		size_t size = 0, prefixes;

		for (char *at = line, *end; size < X86_LENGTH_MAX; at = end, size++) {
			code[size] = (uint8_t)strtoul(at, &end, 16);
			if (end == at)
				break;
		}
		if (x86_length(code, sizeof(code), &prefixes) != size && wrong++ < 10)
			fprintf(stderr, "wrong length: %s", line);
	}
	if (list)
		fclose(list);
	CU_ASSERT(compared > 10000);
	EQUAL(wrong, 0);
	free(command.bytes);
	shell_end();
}

static void lengths_match_objdump(void)
{
	REQUIRE("x86-64");
	compare_lengths("ld-linux-x86-64.so.2");
}

static void lengths_of_vector_code_match_objdump(void)
{
	REQUIRE("x86-64 g++");
	compare_lengths("libc.so.6 libm.so.6 libmvec.so.1 libstdc++.so.6");
}

CU_TestInfo server_machine_tests[] = {
	{"a crash keeps boot_id, shared memory and the clock, and no process ID repeats",
	 only_a_power_cut_replaces_the_machine},
	{"each node has its own uptime and process IDs", nodes_have_their_own_clocks_and_ids},
	{"nodes that boot together start at different times", nodes_start_at_different_times},
	{"a boot that makes progress is not throttled", a_long_boot_is_not_throttled},
	{"endless work is throttled, with a warning", endless_work_is_throttled_with_a_warning},
	{"a disk error excuses no memory fault that a handler or a parent hides",
	 a_handled_fault_is_not_excused},
	{"a disk error excuses no memory error that the C library reports",
	 a_reported_memory_error_is_not_excused},
	{"a disk error excuses only the program that has met it",
	 only_its_own_disk_error_excuses_a_program},
	{"a disk error excuses a panic of Go, but not a nil dereference",
	 a_panic_of_go_is_not_excused},
	{"a fault that the server survives does not change an excused exit",
	 a_survived_fault_is_no_cause},
	{"an exit is excused only if it closely follows the disk error",
	 only_a_prompt_exit_is_excused},
	{"slow syncs and a pause do not make an exit late", a_delay_does_not_count_against_an_exit},
	{"an exit right after an unsupported call is inconclusive, and names the call",
	 an_unsupported_call_is_named_and_not_blamed},
	{"the limit on threads is not the server's fault", too_many_threads_are_inconclusive},
	{"rdrand, rdseed and rdpid follow the seed", random_instructions_repeat},
	{"std::random_device repeats without cpuid_fault", the_random_device_repeats},
	{"a divergence without cpuid_fault is inconclusive", a_limit_of_the_host_is_inconclusive},
	{"fuzzing names the first differing call", fuzzing_names_the_first_differing_call},
	{"instruction lengths match objdump", lengths_match_objdump},
	{"instruction lengths in four libraries match objdump",
	 lengths_of_vector_code_match_objdump},
	{"the crash of a child counts", the_crash_of_a_child_counts},
	CU_TEST_INFO_NULL};
