/* `ordeal maelstrom` tests a program at least as hard as Maelstrom does. See programs/ids.c. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define TEST "$ORDEAL maelstrom test -w unique-ids --bin ids --jobs 1 --no-plots "
#define FUZZ "$ORDEAL maelstrom fuzz -w unique-ids --bin ids --jobs 1 --seed 1 "

static void begin(void)
{
	shell_begin();
	EQUAL(shell("cp $BUILT/maelstrom/programs/ids ."), 0);
}

#define FOUR_NODES "--node-count 4 --time-limit 10 --rate 10 "
#define PARTITIONS "--nemesis partition --nemesis-interval 0.5 --test-count 3 "

static void an_even_split_finds_a_quorum_of_half(void)
{
	begin();
	EQUAL(shell(TEST FOUR_NODES "half"), 0);
	EQUAL(shell(TEST FOUR_NODES PARTITIONS "half"), 1);
	CONTAINS(shell_out(), "violated workload-property");
	EQUAL(shell(TEST FOUR_NODES PARTITIONS "majority"), 0);
	EQUAL(shell(FUZZ "--node-count 4 --latency 1 --rate 10 --nemesis partition --runs 30 half"),
	      1);
	shell_end();
}

static void the_first_partition_may_start_with_the_first_request(void)
{
	char line[400];
	unsigned early = 0, late = 0;

	begin();
	for (unsigned seed = 1; seed <= 8; seed++) {
		snprintf(line, sizeof(line),
			 TEST
			 "--node-count 4 --time-limit 4 --rate 10 --nemesis partition --seed %u "
			 "clock > summary; grep -n -m1 nemesis out/latest/history.jsonl",
			 seed);
		EQUAL(shell(line), 0);
		long position = strtol(shell_out(), NULL, 10);

		CU_ASSERT(position > 1);
		early += position <= 3;
		late += position > 10;
	}
	CU_ASSERT(early > 0);
	CU_ASSERT(late > 0);
	shell_end();
}

/* The second of the two generated nemeses is due after the end of the test. */
static void one_partition_is_enough_evidence(void)
{
	begin();
	EQUAL(shell(TEST "--node-count 3 --time-limit 16 --rate 2 --nemesis partition --seed 1 "
			 "majority"),
	      0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "  condition "));
	CONTAINS(shell_text("out/latest/verdict.json"), "\"nemesis: partition\"");
	shell_end();
}

static void a_success_after_the_test_is_no_pass(void)
{
	begin();
	EQUAL(shell(TEST "--node-count 1 --time-limit 1.5 late"), 3);
	CONTAINS(shell_out(), "no generate succeeded during the test");
	EQUAL(shell("$ORDEAL run out/unique-ids.yaml --no-plots "
		    "--set maelstrom.require_success=false"),
	      0);
	CONTAINS(shell_out(), "1 operation type succeeded only after the heal (generate)");
	EQUAL(shell(TEST "--node-count 1 --time-limit 5 late"), 0);
	/* Maelstrom does not require an operation that was never tried. */
	EQUAL(shell(TEST "--node-count 1 --time-limit 0.01 --rate 0.01 late"), 0);
	shell_end();
}

/* Of these runs, only some have a request after the first 3 s. */
static void fuzzing_needs_a_success_in_one_run(void)
{
	begin();
	EQUAL(shell(FUZZ "--node-count 1 --rate 2 --time-limit 3.2 --runs 10 late"), 0);
	EQUAL(shell(FUZZ "--node-count 1 --rate 2 --runs 3 absent"), 3);
	CONTAINS(shell_err(), "late-success");
	shell_end();
}

static void each_restart_is_followed_by_a_request(void)
{
	char line[300];

	begin();
	for (unsigned seed = 1; seed <= 4; seed++) {
		snprintf(line, sizeof(line),
			 TEST
			 "--node-count 1 --time-limit 5 --rate 20 --nemesis kill --seed %u counter",
			 seed);
		EQUAL(shell(line), 1);
		CONTAINS(shell_out(), "violated workload-property");
	}
	/* Restarts are more frequent than requests, and much more frequent than timeouts. */
	EQUAL(shell(TEST "--node-count 1 --time-limit 20 --rate 1 --nemesis kill,power-cut "
			 "--nemesis-interval 0.2 clock"),
	      0);
	EQUAL(shell("sed -n '/request/,$p' out/latest/node-log.txt | grep -oE 'boot|request' > "
		    "log; "
		    "test $(grep -c boot log) -gt 20 && test $(tail -1 log) = request"),
	      0);
	EQUAL(shell("uniq -d log | grep boot"), 1);
	shell_end();
}

static void fuzzing_samples_nodes_and_multiplies_clients(void)
{
	begin();
	EQUAL(shell(FUZZ "--concurrency 3n --rate 2 --runs 1"), 0);
	EQUAL(shell("$ORDEAL fuzz out/unique-ids-fuzz.yaml --worlds --runs 8 --seed 1 --jobs 1 | "
		    "sed -nE 's/^ *(nodes|clients): //p' | xargs -n 2"),
	      0);
	CONTAINS(shell_out(), "3 9\n");
	CONTAINS(shell_out(), "5 15\n");
	shell_end();
}

CU_TestInfo maelstrom_nemesis_tests[] = {
	{"an even split exposes a quorum of half the nodes", an_even_split_finds_a_quorum_of_half},
	{"the first partition may start with the first request",
	 the_first_partition_may_start_with_the_first_request},
	{"an operation that succeeds only after the test makes it inconclusive",
	 a_success_after_the_test_is_no_pass},
	{"fuzzing needs a success before the heal in one run", fuzzing_needs_a_success_in_one_run},
	{"each restart is followed by a request", each_restart_is_followed_by_a_request},
	{"fuzzing with --concurrency 3n samples the node count",
	 fuzzing_samples_nodes_and_multiplies_clients},
	{"one partition is enough evidence", one_partition_is_enough_evidence},
	CU_TEST_INFO_NULL,
};
