/* The example in protocols/examples/hotstuff. n1 and n5 are its twins. */
#include "tests/tests.h"

#include "tests/cli/shell.h"
#include "tests/samples.h"

#define EXAMPLE "$HERE/protocols/examples/hotstuff/"
#define PLUGIN  " --plugin $BUILT/hotstuff.so --jobs 1 "
#define RUN     "$ORDEAL run --no-plots --set run.strict=true" PLUGIN EXAMPLE

static void the_correct_protocol_passes(void)
{
	char fuzz[200];

	shell_begin();
	EQUAL(shell(RUN "twins.yaml --seeds 1..3"), 0);
	EQUAL(shell(RUN "equivocation.yaml --seeds 1..3 --verbose"), 0);
	CONTAINS(shell_out(), "3 runs did not check faulty members (n1, n5)");
	snprintf(fuzz, sizeof(fuzz), "$ORDEAL fuzz" PLUGIN "--runs %u --seed %u",
		 samples_count(30, 100, 5000), samples_seed(1));
	EQUAL(shell(fuzz), 0);
	CONTAINS(shell_out(), "no findings");
	shell_end();
}

static void bugs_are_reported_between_honest_members(void)
{
	shell_begin();
	EQUAL(shell(RUN "equivocation.yaml --seed 1 --bug hotstuff.votes-twice"), 1);
	CONTAINS(shell_out(), "hotstuff/agreement/two-values-chosen");
	CONTAINS(shell_out(), "value n3 in event ");
	CONTAINS(shell_out(), "value n4 in event ");
	EQUAL(shell(RUN "twins.yaml --fail-fast --bug hotstuff.small-quorum "
			"--set 'stop_on=[exactly-once]'"),
	      1);
	CONTAINS(shell_out(), "hotstuff/exactly-once/executed-twice");
	/* Without twins, no leader equivocates. */
	EQUAL(shell(RUN "twins.yaml --seeds 1..5 --bug hotstuff.votes-twice "
			"--set cluster.options.twins=0"),
	      0);
	shell_end();
}

static void exploration_ignores_cpu_time(void)
{
	shell_begin();
	EQUAL(shell("for time in 0s 1ms; do $ORDEAL explore --plugin $BUILT/hotstuff.so "
		    "--protocol hotstuff --set cluster.nodes=5 --set "
		    "cluster.options.signature=$time "
		    "--requests 0 --timeouts 1 --crashes 0 --delays 0 | grep -v CPU "
		    ">$time; done; cmp 0s 1ms && cat 0s"),
	      0);
	CONTAINS(shell_out(), "ignore faulty members: n1, n5.");
	shell_end();
}

CU_TestInfo hotstuff_tests[] = {
	{"the correct protocol passes its scenarios and fuzzing", the_correct_protocol_passes},
	{"planted bugs are reported between honest members",
	 bugs_are_reported_between_honest_members},
	{"exploration ignores CPU time, and names the twins", exploration_ignores_cpu_time},
	CU_TEST_INFO_NULL,
};
