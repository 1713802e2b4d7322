/* A run in a default Docker or Podman container equals the run outside it. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include "sim/base/text_buffer.h"

#define CONTAINER "\"$BUILT\"/tools/container "
#define PTRACE    "ORDEAL_SUPERVISOR=ptrace "
#define RUN       "$ORDEAL run --jobs 1 --no-plots --seed 1 "
#define COMPILE   "cc -D_GNU_SOURCE \"$HERE\"/tests/supervisor/programs/container_probe.c "
#define LOG       "out/s/seed-1/node-log.txt"

/* Writes s.yaml, for one node that runs a script. In it, $1 is the test's folder. */
static void write_server(const char *script)
{
	shell_file("start", script);
	EQUAL(shell("printf '\\necho finished; exec sleep 1000\\n' >> start && printf '%s\\n' "
		    "'scenario: 1' 'name: s' \"server: {command: [sh, -e, '$T/start', '$T']}\" "
		    "'cluster: {nodes: 1}' 'workload: {clients: 0}' 'expect: [safe]' "
		    "'run: {duration: 100ms, safety_only: true}' > s.yaml"),
	      0);
}

/* Asserts that the command passes with equal fingerprints and warnings on each kind of host. */
static void compare_hosts(const char *command)
{
	static const char *const hosts[] = {"", CONTAINER, PTRACE CONTAINER,
					    PTRACE CONTAINER "--podman", CONTAINER "--podman"};

	for (unsigned i = 0; i < by_level(4, 4, 5); i++) {
		struct text line = {0};

		text_add(&line,
			 "rm -rf out; %s %s 2> %u.txt && cat out/*/runs.csv >> %u.txt && diff "
			 "0.txt %u.txt",
			 hosts[i], command, i, i, i);
		if (shell(line.bytes)) {
			printf("\n%s\n%s", line.bytes, shell_out());
			CU_FAIL(the run fails or differs);
		}
		free(line.bytes);
	}
	CONTAINS(shell_text("0.txt"), "fingerprint");
	CU_ASSERT_PTR_NULL(strstr(shell_text("0.txt"), "ran under ptrace"));
}

static void addresses_are_equal(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell(COMPILE "-fPIE -c -o p.o && for kind in pie no-pie static static-pie; do cc "
			    "p.o -$kind -o $kind || exit; done"),
	      0);
	write_server("cd \"$1\"; ./pie; ./no-pie; ./static; env -i ./static-pie; "
		     "/lib64/ld-linux-x86-64.so.2 ./pie");
	compare_hosts(RUN "s.yaml");
	EQUAL(shell("grep -c 'platform x86_64' " LOG), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "5\n");
	shell_end();
}

static void a_stack_grows_to_its_limit(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell(COMPILE "-o probe"), 0);
	write_server("for limit in 300001 unlimited; do ulimit -Ss $limit; \"$1\"/probe 200; done");
	if (shell("ulimit -s 300001") == 0) {
		compare_hosts(RUN "s.yaml");
		CONTAINS(shell_text(LOG), "depth 200");
		CONTAINS(shell_text(LOG), "finished");
	}
	EQUAL(shell("ulimit -s 8192; " CONTAINER RUN "s.yaml --json"), 3);
	CONTAINS(shell_out(), "ulimit -s");
	shell_end();
}

static void every_call_has_the_same_result(void)
{
	REQUIRE("x86-64");
	shell_begin();
	EQUAL(shell(COMPILE "-o probe"), 0);
	write_server("\"$1\"/probe calls");
	compare_hosts(RUN "s.yaml");
	CONTAINS(shell_text(LOG), "call 425: -38"); /* Docker's answer to io_uring_setup is -1. */
	CONTAINS(shell_text(LOG), "finished");
	CONTAINS(shell_text("2.txt"), "socket(AF_ALG");
	shell_end();
}

static void maelstrom_runs_are_equal(void)
{
	REQUIRE("x86-64");
	shell_begin();
	compare_hosts(
		"$ORDEAL maelstrom test -w unique-ids --bin \"$BUILT\"/maelstrom/programs/ids "
		"--time-limit 2 --node-count 2 --seed 1 --jobs 1 --no-plots");
	shell_end();
}

static void refusals_give_the_reason(void)
{
	REQUIRE("x86-64");
	shell_begin();
	write_server("");
	/* LeakSanitizer needs ptrace. */
	EQUAL(shell("ASAN_OPTIONS=detect_leaks=0 " CONTAINER "--no-ptrace " RUN "s.yaml"), 2);
	CONTAINS(shell_err(), "seccomp filter");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "yama"));
	EQUAL(shell("ORDEAL_ADDRESSES=linux " CONTAINER RUN "s.yaml"), 2);
	CONTAINS(shell_err(), "ORDEAL_ADDRESSES");
	EQUAL(shell("ORDEAL_ADDRESSES=random " RUN "s.yaml"), 2);
	CONTAINS(shell_err(), "portable");
	if (!SANITIZED) {
		const bool can_fall_back = shell("setarch -R true") == 0;

		EQUAL(shell("ulimit -v 4000000; " PTRACE CONTAINER RUN "s.yaml"), 2);
		CONTAINS(shell_err(), "`ulimit");
		EQUAL(shell("ulimit -v 4000000; " PTRACE RUN "s.yaml"), can_fall_back ? 0 : 2);
		CONTAINS(shell_err(), "`ulimit");
	}
	shell_end();
}

CU_TestInfo server_containers_tests[] = {
	{"each kind of executable has the same addresses", addresses_are_equal},
	{"a stack grows to its limit", a_stack_grows_to_its_limit},
	{"every system call has the same result", every_call_has_the_same_result},
	{"a Maelstrom program has the same fingerprint", maelstrom_runs_are_equal},
	{"a refusal or a fallback gives its reason", refusals_give_the_reason},
	CU_TEST_INFO_NULL};
