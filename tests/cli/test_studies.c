/* The shipped studies and the reproduced results. */
#include "tests/tests.h"

#include <stdio.h>

#include "tests/cli/shell.h"

/* Runs one scenario of `make figures` with further sweep options. Returns the exit status. */
static int compare_with_paper(const char *arguments)
{
	char line[400];

	snprintf(line, sizeof(line), "$HERE/reports/figures.sh $ORDEAL out %s --no-plots >table",
		 arguments);
	return shell(line);
}

static void election_medians_are_predicted(void)
{
	shell_begin();
	EQUAL(compare_with_paper("raft-election-scale --vary timeout=100-200 --seeds 1..150 "
				 "--set run.duration=700ms"),
	      0);
	EQUAL(shell("grep '^| 100-200 *| median (ms) *| *120 |' table"), 0);
	EQUAL(compare_with_paper("raft-election-randomness --vary timeout=150-200 --seeds 1..150 "
				 "--set run.duration=700ms"),
	      0);
	EQUAL(shell("grep '^| 150-200 *| median (ms) *| *146 |' table"), 0);
	shell_end();
}

static void wrong_model_fails_the_comparison(void)
{
	shell_begin();
	EQUAL(compare_with_paper("raft-election-scale --vary timeout=100-200 --seeds 1..20 "
				 "--set disk.sync=20ms"),
	      1);
	CONTAINS(shell_text("table"), "**no**");
	CONTAINS(shell_err(), "the required comparison at 100-200 failed");
	/* A slow disk delays vote requests, so it splits more votes than the formula predicts. */
	EQUAL(compare_with_paper("raft-split-votes --vary 'available=3 of 5' --seeds 1..20 "
				 "--vary network.default.latency=1ms --set disk.sync=20ms"),
	      1);
	CONTAINS(shell_err(), "the required comparison at 3 of 5 / 1ms failed");
	shell_end();
}

static void election_model_has_unequal_logs(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run papers/raft-election-scale --seed 1 --until 249ms --inspect all | "
		    "awk '$1 == \"last_index\" { printf \"%s \", $2 }'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "5 5 4 3 2 ");
	/* Both scenarios use the calibrated model. */
	EQUAL(shell("for name in scale randomness; do sed -n '/^cluster:/,/^sweep:/p' "
		    "$HERE/scenarios/papers/raft-election-$name.yaml >$name; done; "
		    "test -s scale && cmp scale randomness"),
	      0);
	shell_end();
}

static void split_votes_follow_the_formula(void)
{
	shell_begin();
	EQUAL(compare_with_paper("raft-split-votes --vary 'available=4 of 5,3 of 5' "
				 "--vary network.default.latency=20ms --seeds 1..200 "
				 "--set run.duration=800ms"),
	      0);
	/* The thesis gives 18.1% and about one half. */
	EQUAL(shell("grep '^| 4 of 5 / 20ms *| split votes (%) | *18.1 | .* in interval' table"),
	      0);
	EQUAL(shell("grep '^| 3 of 5 / 20ms *| split votes (%) | *48.8 | .* in interval' table"),
	      0);
	shell_end();
}

static void candidate_timeout_resolves_split_votes_sooner(void)
{
	shell_begin();
	EQUAL(compare_with_paper("raft-refloated --vary cluster.options.election_timeout=150-155 "
				 "--seeds 1..10"),
	      0);
	/* With ten seeds, p95 is the maximum. */
	EQUAL(shell("awk -F'|' '/same/ { same = $5 + 0 } /23-46/ { short = $5 + 0 } "
		    "END { exit !(short > 75 && short < 400 && same > 2 * short) }' table"),
	      0);
	shell_end();
}

static void logcabin_needs_the_cost_of_sending(void)
{
#define FIVE_SERVERS                                                                               \
	"logcabin-throughput --vary cluster.nodes=5 --vary workload.clients=100 --seeds 1"
	shell_begin();
	EQUAL(compare_with_paper(FIVE_SERVERS), 0);
	EQUAL(compare_with_paper(FIVE_SERVERS " --set process.send_bandwidth=none"), 1);
	shell_end();
}

static void zookeeper_needs_costs_by_kind(void)
{
#define SEVEN_SERVERS                                                                              \
	"zookeeper-throughput --vary cluster.nodes=7 --vary requests=writes --seeds 1 "            \
	"--set run.duration=600ms"
	shell_begin();
	EQUAL(compare_with_paper(SEVEN_SERVERS), 0);
	EQUAL(compare_with_paper(SEVEN_SERVERS " --set 'process={service: 15us, send: 15us}'"), 1);
	shell_end();
}

static void shipped_sweeps_are_valid(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL lint $HERE/scenarios/papers/*.yaml $HERE/scenarios/studies/*.yaml"),
	      0);
	CONTAINS(shell_out(), "latency-throughput.yaml: valid, a sweep of 27 points");
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "value_size"));
	shell_end();
}

CU_TestInfo studies_tests[] = {
	{"two of Ongaro's election medians are predicted within 10%",
	 election_medians_are_predicted},
	{"a wrong model fails the comparison with the paper", wrong_model_fails_the_comparison},
	{"the election model gives each follower another log length",
	 election_model_has_unequal_logs},
	{"split vote rates follow Ongaro's formula", split_votes_follow_the_formula},
	{"a short candidate_timeout resolves split votes sooner",
	 candidate_timeout_resolves_split_votes_sooner},
	{"the shipped sweeps and their plots are valid", shipped_sweeps_are_valid},
	{"LogCabin needs the cost of sending", logcabin_needs_the_cost_of_sending},
	{"ZooKeeper's writes need costs by kind of message", zookeeper_needs_costs_by_kind},
	CU_TEST_INFO_NULL,
};
