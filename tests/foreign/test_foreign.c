/* Third-party libraries: the tutorial, and the libc replacement that foreign.mk links in. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/plugin/page.h"

static void library_tutorial_works(void)
{
	REQUIRE("g++");
	setenv("CFLAGS", "-O0", 1); /* Compilation takes most of the time. */
	follow_page("sim/docs/testing-a-library.md", 2, 1, 3);
	unsetenv("CFLAGS");
	/* The adapter exposes a library that takes one node of three for a majority. */
	EQUAL(shell("sed 's|members_ / 2|& - 1|' tests/foreign/logbook/logbook.cc >broken.cc && "
		    "echo 'broken.so: adapter.cc broken.cc' >>Makefile && "
		    "PATH=\"$T/build:$PATH\" make -s CFLAGS=-O0 broken.so && "
		    "sed s/logbook/broken/ logbook.yaml >broken.yaml && "
		    "$ORDEAL run broken.yaml --seed 1"),
	      1);
	CONTAINS(shell_out(), "FAIL: seed 1 violated commit-durable");
	EQUAL(shell("sed -i -e '/} catch/i env_sync(env, nullptr);' "
		    "-e '/} catch/i member(state)->book.saved(env_log_last(env));' adapter.cc && "
		    "sed 's/nodes: 3/nodes: 1/; /partition/d' logbook.yaml >single.yaml && "
		    "PATH=\"$T/build:$PATH\" make -s CFLAGS=-O0 && $ORDEAL run single.yaml"),
	      0);
	/* The single-node run passes only because of env_sync. */
	EQUAL(shell("sed -i '/env_sync/d' adapter.cc && "
		    "PATH=\"$T/build:$PATH\" make -s CFLAGS=-O0 && $ORDEAL run single.yaml --seed "
		    "1"),
	      1);
	CONTAINS(shell_out(), "FAIL: seed 1 violated commit-durable");
	shell_end();
}

/* What `guest` does beyond what libc has in its place, and what is said of it. */
static void guest_does(const char *deed, int status, const char *told)
{
	char text[400];

	snprintf(text, sizeof(text),
		 "scenario: 1\nname: guest\nrun: {duration: 1s}\nplots: []\nexpect: [safe]\n"
		 "workload: {clients: 0}\n"
		 "cluster: {protocol: ./guest.so, nodes: 1, app: register, options: {does: %s}}\n",
		 deed);
	shell_file("guest.yaml", text);
	EQUAL(shell("$ORDEAL run guest.yaml"), status);
	CONTAINS(shell_out(), told);
}

/* Builds the guest from a copy that has only the files that `make install` provides. */
static void build_guest(const char *variables)
{
	char command[600];

	shell_begin();
	shell_file("Makefile", "guest.so: $(wildcard $(HERE)/tests/foreign/outside/*)\n"
			       "include $(T)/share/protocols/foreign/foreign.mk\n");
	EQUAL(shell("mkdir -p share/sim share/protocols && cp $HERE/sim/ordeal.h share/sim && "
		    "cp -r $HERE/protocols/foreign share/protocols"),
	      0);
	snprintf(command, sizeof(command), "make -s %s", variables);
	EQUAL(shell(command), 0);
	guest_does("nothing", 0, "PASS: safe");
}

static void unavailable_calls_are_reported(void)
{
	REQUIRE("g++");
	build_guest("");
	guest_does("sleeps", 1,
		   "n1 called nanosleep, which is not available in a handler: use env_arm");
	guest_does("opens", 1, "fopen, which is not available in a handler: use env_log_append");
	guest_does("reads", 1, "called read, which is not available in a handler");
	guest_does("connects", 1, "socket, which is not available in a handler: use env_send");
	guest_does("spawns", 1,
		   "pthread_create, which is not available in a handler: use env_arm or");
	guest_does("formats", 1, "called strftime with the unsupported conversion %U");
	guest_does("aborts", 1,
		   "n1 called abort after printing \"the log has a hole at 7, said the library\"");
	guest_does("aborts-silently", 1, "n1 called abort, in");
	guest_does("throws", 1, "two leaders in one term\"");
	guest_does("exits", 3, "exit-without-fault");
	shell_end();
}

/* The flags of Ubuntu's dpkg-buildflags, and the stack protector of 64-bit Arm. */
#define HARDENING                                                                                  \
	"-D_FORTIFY_SOURCE=3 -D_GLIBCXX_ASSERTIONS -D_FILE_OFFSET_BITS=64 -flto "                  \
	"-fstack-protector-strong -mstack-protector-guard=global -fstack-clash-protection "        \
	"-Wformat -Werror=format-security"
#define RELRO "-Wl,-Bsymbolic-functions,-z,relro,-z,now"

static void clang_and_lld_build_a_hardened_library(void)
{
	REQUIRE("g++ clang lld");
	build_guest("CC=clang-22 CFLAGS='-O2 " HARDENING "' LDFLAGS='-fuse-ld=lld -s " RELRO "'");
	guest_does("throws", 1, "two leaders in one term");
	shell_end();
}

static void gcc_builds_a_hardened_library_when_gold_is_requested(void)
{
	REQUIRE("g++ gold");
	build_guest("CC=gcc CFLAGS='-O1 " HARDENING "' LDFLAGS='-fuse-ld=gold " RELRO "'");
	shell_end();
}

CU_TestInfo foreign_tests[] = {
	{"the commands of testing-a-library.md print the output shown", library_tutorial_works},
	{"the libc replacement works, and reports calls that are not available",
	 unavailable_calls_are_reported},
	{"clang and lld build a hardened, stripped library",
	 clang_and_lld_build_a_hardened_library},
	{"gcc builds a hardened library when gold is requested",
	 gcc_builds_a_hardened_library_when_gold_is_requested},
	CU_TEST_INFO_NULL,
};
