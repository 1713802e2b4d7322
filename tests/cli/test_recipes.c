/* Runs the commands of the workflow from `ordeal init`, and the manual's GNU parallel recipe. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <stdlib.h>

/* Runs the workflow's step `make TARGET` with fewer runs. */
#define STEP(target)                                                                               \
	"sed -n 's/=1000000/='$RUNS'/; /^ *make -sC [^ ]* " target                                 \
	" BASE=..FROM/,/tee /{s/ -sC / -C /; p}' "                                                 \
	".github/workflows/ci.yml | env -u ORDEAL -u MAKEFLAGS PROJECT=. RUNNER_TEMP=. "           \
	"SEED=7000000 FUZZ_TIME=30m bash -eo pipefail"

static void run_workflow(const char *kind, const char *runs)
{
	shell_begin();
	setenv("KIND", kind, 1);
	setenv("RUNS", runs, 1);
	EQUAL(shell("$ORDEAL init . $KIND && mkdir tests && "
		    "sed -i 's/seeds: 1..[0-9]*/seeds: 1..2/; $a plots: []' scenario.yaml && "
		    "sed 's/^name: .*/name: regression/; s/^directory: ./directory: ../' "
		    "scenario.yaml > tests/one.yaml"),
	      0);
	EQUAL(shell(STEP("run")), 0);
	CONTAINS(shell_text("run.xml"), "name=\"regression\"");
	EQUAL(shell(STEP("fuzz")), 0);
	CONTAINS(shell_out(), "--for 30m --seed 7000000");
	CONTAINS(shell_text("fuzz.xml"), "failures=\"0\"");
}

static void a_finding_becomes_a_regression_test(void)
{
	run_workflow("", "10");
	EQUAL(shell("sed -i.fixed 's/env_is_quorum(.*)/holders != 0/' protocol.c && " STEP("fuzz")),
	      2);
	EQUAL(shell("cp found/*.yaml tests && " STEP("run")), 2);
	CONTAINS(shell_text("run.xml"), "run tests/primary-backup-");
	EQUAL(shell("cp protocol.c.fixed protocol.c && " STEP("run")), 0);
	EQUAL(shell(STEP("fuzz")), 0);
	CONTAINS(shell_text("fuzz.xml"), "no longer reproduced");
	shell_end();
}

static void python_workflow(void)
{
	run_workflow("--language python", "10");
	shell_end();
}

static void compiled_workflows(void)
{
	REQUIRE("lint");
	run_workflow("--language go", "20");
	shell_end();
	run_workflow("--language rust", "20");
	shell_end();
}

static void server_workflow(void)
{
	run_workflow("--server", "5");
	/* A saved server that cannot start must not end the search. */
	EQUAL(shell("mkdir found && sed 's|/usr/bin/python3|/no/python|' tests/one.yaml > "
		    "found/my-server-liveness-00000000.yaml && "
		    "sed 's/flags: ../flags: [--no-fsync]/' tests/one.yaml > "
		    "found/my-server-linearizability-00000000.yaml && "
		    "echo 'faults: [{at: 2s, power_cut: all, for: 200ms}, {at: 4s, power_cut: all, "
		    "for: 200ms}, {at: 6s, power_cut: all, for: 200ms}]' >> "
		    "found/my-server-linearizability-00000000.yaml && " STEP("fuzz")),
	      2);
	CONTAINS(shell_out(), "not replayed: found/my-server-liveness-");
	CONTAINS(shell_out(), "ordeal run found/my-server-linearizability-00000000.yaml\n");
	CONTAINS(shell_out(), "state still failing\n");
	shell_end();
}

static void gnu_parallel_retries_a_shard(void)
{
	REQUIRE("parallel");
	shell_begin();
	shell_file("ordeal", "#!/bin/sh\nmkdir killed && kill -9 $$\nexec \"$ORDEAL\" \"$@\"\n");
	EQUAL(shell("chmod +x ordeal && awk '/^```/ {on = 0} on; /^```bash fuzz-parallel/ {on = "
		    "1}' "
		    "\"$HERE/sim/docs/fuzzing.md\" | sed s/1000000/8/ > job && "
		    "HOME=$T PATH=$T:$PATH sh job && test -d killed"),
	      0);
	EQUAL(shell("$ORDEAL merge . > merged && $ORDEAL fuzz --protocol raft --runs 8 | diff "
		    "merged -"),
	      0);
	shell_end();
}

static void shards_start_together(void)
{
	shell_begin();
	EQUAL(shell("for round in 1 2 3; do for i in $(seq 8); do $ORDEAL fuzz --protocol single "
		    "--runs 1 --jobs 1 --found $round/$i || touch failed & done; wait; done; "
		    "test ! -e failed"),
	      0);
	shell_end();
}

CU_TestInfo recipes_tests[] = {
	{"a finding becomes a regression test", a_finding_becomes_a_regression_test},
	{"the Python workflow passes", python_workflow},
	{"the Go and Rust workflows pass", compiled_workflows},
	{"the server workflow passes", server_workflow},
	{"GNU parallel retries a shard", gnu_parallel_retries_a_shard},
	{"shards can create their common folder at the same time", shards_start_together},
	CU_TEST_INFO_NULL,
};
