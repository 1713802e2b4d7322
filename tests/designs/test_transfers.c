/* Leadership transfers: the counts in summaries, and the obligations of broken transfers. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define PLUGIN     " --plugin $BUILT/designs/raft.so --jobs 1"
#define RUN        "$ORDEAL run t.yaml --no-plots" PLUGIN
#define BY_PREVOTE " --bug raft-designs.transfers-by-pre-vote"
#define SEARCH                                                                                     \
	"rm -rf found; $ORDEAL fuzz --set run.strict=true --fail-fast --shrink-budget 1" PLUGIN
#define TRANSFER "{at: 1s, transfer: all}" /* To the first voter that does not lead. */

static void write_scenario(const char *faults)
{
	char line[600];

	snprintf(line, sizeof(line),
		 "echo '{scenario: 1, name: t, run: {duration: 4s, seeds: 1, strict: true}, "
		 "cluster: {protocol: raft-designs, nodes: 4, voters: 3, app: register, "
		 "options: {pre_vote: true}}, workload: {clients: 1, arrival: poisson, rate: 5/s}, "
		 "faults: [%s]}' > t.yaml",
		 faults);
	EQUAL(shell(line), 0);
}

static void a_summary_counts_the_requests(void)
{
	shell_begin();
	write_scenario(TRANSFER ", {at: 2s, admit: n4}");
	EQUAL(shell(RUN), 0);
	CONTAINS(shell_out(), "1 of 1 transfer and 1 of 1 change completed");
	shell(RUN BY_PREVOTE " --json | tr -d ' \\n'");
	CONTAINS(shell_out(), "\"transfers\":{\"requested\":1,\"completed\":0},"
			      "\"membership_changes\":{\"requested\":1,\"completed\":1}");
	shell_end();
}

/* n1 leads, and the transfer to n2 is lost. n2 wins an ordinary election two seconds later. */
#define LATE_ELECTION                                                                              \
	"{at: 0s, drop: n2 -> all, type: PreVote, for: 900ms}, "                                   \
	"{at: 0s, drop: n3 -> all, type: PreVote}, {at: 0s, drop: n1 -> n2, type: TimeoutNow}, "   \
	"{at: 1s, transfer: n2}, {at: 3s, crash: n1, for: 800ms}"
#define WAIVE(more) " --set 'run.waive=[fault-never-took-effect" more "]'"

static void a_late_election_does_not_hide_broken_transfers(void)
{
	shell_begin();
	write_scenario(LATE_ELECTION);
	EQUAL(shell(RUN WAIVE("")), 0);
	CONTAINS(shell_out(), "0 of 1 transfer completed");
	EQUAL(shell(RUN BY_PREVOTE WAIVE("")), 3);
	CONTAINS(shell_out(), "transfers-fail: ");
	EQUAL(shell(RUN BY_PREVOTE WAIVE(", transfers-fail")), 3);
	CONTAINS(shell_out(), "membership-unchanged: ");
	EQUAL(shell(RUN BY_PREVOTE WAIVE(", membership-unchanged")), 0);
	EQUAL(shell(RUN BY_PREVOTE " --set run.strict=false"), 0);
	CONTAINS(shell_out(), "failed every transfer");
	shell_end();
}

static void a_slow_network_excuses_failed_transfers(void)
{
	shell_begin();
	write_scenario(LATE_ELECTION);
	shell(RUN BY_PREVOTE " --set network.default.latency=20ms --json > json");
	EQUAL(shell("grep -q transfer-incomplete json && ! grep -q transfers-fail json"), 0);
	shell_end();
}

/* This waiver gives the verdicts of a system without `enforces_guards`. */
#define RELEASED WAIVE(", transfers-fail")

static void a_slow_transfer_has_happened(void)
{
	shell_begin();
	write_scenario(TRANSFER);
	EQUAL(shell(RUN RELEASED " --bug raft-designs.delays-transfer"), 0);
	CONTAINS(shell_out(), "0 of 1 transfer completed");
	write_scenario(TRANSFER ", {at: 2s, crash: n4, for: 100ms}");
	EQUAL(shell(RUN RELEASED " --bug raft-designs.delays-transfer"), 0);
	shell_end();
}

/* Only n2 gets TimeoutNow, and the seed decides whether it is the target. The crash disturbs it. */
static void a_transfer_in_one_seed_is_enough(void)
{
	shell_begin();
	write_scenario("{at: 900ms, drop: all -> n1 + n3, type: TimeoutNow}, "
		       "{at: 900ms, crash: n4, for: 200ms}, " TRANSFER);
	EQUAL(shell(RUN RELEASED " --bug raft-designs.transfers-once --seeds 1..8"), 0);
	EQUAL(strstr(shell_out(), "8 of 8 transfers") != NULL, false);
	shell_end();
}

static void a_search_needs_many_runs_to_show_that_transfers_never_work(void)
{
#define NEVER   SEARCH RELEASED BY_PREVOTE " --set cluster.options.pre_vote=true --seed 1 --json"
#define SUBJECT "\"undisturbedtransferinasearch\",\"status\":"
	shell_begin();
	shell(NEVER " --runs 20 | tr -d ' \\n' | grep -o '" SUBJECT "[^,]*'");
	CONTAINS(shell_out(), "unmet");
	shell(NEVER " --runs 200 | tr -d ' \\n' | grep -o '" SUBJECT "[^,]*'");
	CONTAINS(shell_out(), "inconclusive");
	shell_end();
}

static void a_search_detects_transfers_that_work_only_sometimes(void)
{
	shell_begin();
	EQUAL(shell(SEARCH " --runs 2000" BY_PREVOTE), 3);
	CONTAINS(shell_out(), "unknown/transfers-fail");
	EQUAL(shell(SEARCH " --runs 2000 --bug raft-designs.resigns-for-transfer"), 3);
	CONTAINS(shell_out(), "unknown/transfers-fail");
	shell_end();
}

static void shards_and_jobs_give_the_same_counts(void)
{
	shell_begin();
	EQUAL(shell("f=\"$ORDEAL fuzz --plugin $BUILT/designs/raft.so --runs 20\"; "
		    "$f --jobs 2 --verbose | grep 'transfers and .* completed' > whole && "
		    "$f --jobs 1 --shard 1/2 --db 1.db && $f --jobs 1 --shard 2/2 --db 2.db && "
		    "$ORDEAL merge 1.db 2.db --verbose | grep -Fxf whole"),
	      0);
	shell_end();
}

CU_TestInfo transfers_tests[] = {
	{"a summary counts the requests", a_summary_counts_the_requests},
	{"a late election does not hide broken transfers",
	 a_late_election_does_not_hide_broken_transfers},
	{"a slow network excuses failed transfers", a_slow_network_excuses_failed_transfers},
	{"a slow transfer has happened", a_slow_transfer_has_happened},
	{"a transfer in one seed is enough", a_transfer_in_one_seed_is_enough},
	{"a search needs many runs to show that transfers never work",
	 a_search_needs_many_runs_to_show_that_transfers_never_work},
	{"a search detects transfers that work only sometimes",
	 a_search_detects_transfers_that_work_only_sometimes},
	{"shards and jobs give the same counts", shards_and_jobs_give_the_same_counts},
	CU_TEST_INFO_NULL,
};
