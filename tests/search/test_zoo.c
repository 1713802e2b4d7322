/* How soon bugs are convicted: the estimate by hand, and the command. */
#include "sim/results/plots/survival.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#include <math.h>

static void near(double actual, double expected)
{
	CU_ASSERT(fabs(actual - expected) < 1e-12);
}

/*
 * Ten searches, by hand. At 2 ten search, and one finds; at 3 nine, and two find; one is given up
 * there, and another at 5. At 7 five are left, and one finds; then one is given up at 8, two of
 * three find at 9, and the last is given up.
 */
static void survival_is_what_a_hand_comes_to(void)
{
	struct search list[] = {{9, true},  {3, false}, {2, true}, {12, false}, {3, true},
				{5, false}, {7, true},  {3, true}, {8, false},  {9, true}};
	struct survivors steps[10];

	EQUAL(survival_of(list, 10, steps), 4);
	EQUAL(steps[0].length, 2);
	near(steps[0].share, 9.0 / 10);
	EQUAL(steps[1].length, 3);
	near(steps[1].share, 9.0 / 10 * 7 / 9);
	EQUAL(steps[2].length, 7);
	near(steps[2].share, 9.0 / 10 * 7 / 9 * 4 / 5);
	EQUAL(steps[3].length, 9);
	near(steps[3].share, 9.0 / 10 * 7 / 9 * 4 / 5 * 1 / 3);
	/* Without those that were given up it would be 3. */
	EQUAL(search_percentile(list, 10, 50).length, 9);
	EQUAL(search_percentile(list, 10, 25).length, 3);
	CU_ASSERT(!search_percentile(list, 10, 50).over);
}

static void a_median_takes_half_of_them(void)
{
	struct search list[] = {{4, true}, {6, true}, {50, false}, {50, false}, {50, false}};

	CU_ASSERT(search_percentile(list, 5, 50).over);
	EQUAL(search_percentile(list, 5, 50).length, 50);
	CU_ASSERT(!search_percentile(list, 5, 25).over);
	EQUAL(search_percentile(list, 5, 25).length, 6);
	/* Of four, two are half: exactly so many, whatever a product is rounded to. */
	CU_ASSERT(!search_percentile(list, 4, 50).over);
	EQUAL(search_percentile(list, 4, 50).length, 6);
	CU_ASSERT(search_percentile(list, 0, 50).over);
}

static void results_depend_on_no_number_of_jobs(void)
{
	static const char measures[] =
		"for j in 1 3; do $ORDEAL zoo \"$HERE\"/scenarios/zoo/0[3-5]*.yaml --streams 7 "
		"--jobs $j --csv $j.csv --markdown $j.md --out $j > $j.txt || exit 1; done; ";

	shell_begin();
	EQUAL(shell(measures), 0);
	EQUAL(shell("cmp 1.csv 3.csv && cmp 1.md 3.md && cmp 1.txt 3.txt"), 0);
	CONTAINS(shell_text("1.md"),
		 "\n| 03-counts-votes-not-voters | election-safety | 7 of 7 | ");
	CONTAINS(shell_text("1.txt"), "\n03-counts-votes-not-voters  election-safety    7 of 7  ");
	EQUAL(shell("diff -r 1 3 && ls 1"), 0);
	CONTAINS(shell_out(), "survival.svg");
	CONTAINS(shell_text("1.csv"), "03-counts-votes-not-voters,raft,election-safety,7,7,0,");
	shell_end();
}

/* Its protocol is expected to do wrong, and does not. */
#define INNOCENT                                                                                   \
	"scenario: 1\n"                                                                            \
	"name: innocent\n"                                                                         \
	"cluster: {protocol: raft, nodes: 3, app: register}\n"                                     \
	"workload: {clients: 2, rate: 50/s, arrival: poisson, keys: 2}\n"                          \
	"run: {duration: 2s}\n"

static void who_is_never_convicted_is_given_up(void)
{
	shell_begin();
	shell_file("innocent.yaml", INNOCENT "expect: [{violation: {of: vote-once, within: 2}}]\n");
	EQUAL(shell("$ORDEAL zoo innocent.yaml --streams 3 --budget 4"), 0);
	CONTAINS(shell_out(), "  0 of 3     > 4  ");
	EQUAL(shell("$ORDEAL zoo innocent.yaml --streams 3 --budget 1000,100 --csv few.csv"), 0);
	CONTAINS(shell_out(), "  > 0       > 100  ");
	CONTAINS(shell_text("few.csv"), "innocent,raft,vote-once,3,0,0,0,,,,,,\n");
	EQUAL(shell("cp innocent.yaml =a,b.yaml && $ORDEAL zoo =a,b.yaml --streams 1 --budget 1 "
		    "--csv a.csv"),
	      0);
	CONTAINS(shell_text("a.csv"), "\n\"'=a,b\",raft,vote-once,1,");
	EQUAL(shell("$ORDEAL zoo innocent.yaml --compare --streams 11 --budget 1,10"), 0);
	CONTAINS(shell_out(), "nothing to compare");
	EQUAL(shell("$ORDEAL zoo innocent.yaml --canary"), 1);
	CONTAINS(shell_out(), "vote-once detected the bug in 0 of 1 stream within 2 runs");
	CONTAINS(shell_out(), "0 of 1 scenario passed");
	shell_end();
}

static void tables_replace_only_tables_of_their_kind(void)
{
	shell_begin();
	shell_file("innocent.yaml", INNOCENT "expect: [safe]\n");
	shell_file("mine.txt", "my notes\n");
#define ZOO "$ORDEAL zoo innocent.yaml --streams 1 --budget 1 --jobs 1 "
	EQUAL(shell(ZOO "--csv mine.txt"), 2);
	CONTAINS(shell_err(), "mine.txt: it exists and is not a CSV table of the zoo");
	CU_ASSERT_STRING_EQUAL(shell_out(), ""); /* Nothing was measured. */
	EQUAL(shell(ZOO "--csv new.csv --markdown mine.txt"), 2);
	CONTAINS(shell_err(), "mine.txt: it exists and is not a Markdown table of the zoo");
	CU_ASSERT_STRING_EQUAL(shell_text("mine.txt"), "my notes\n");
	EQUAL(shell("test -e new.csv"), 1);

	for (unsigned i = 0; i < 2; i++) /* The second command replaces the first one's tables. */
		EQUAL(shell(ZOO "--csv a/b/zoo.csv --markdown a/b/zoo.md"), 0);
	EQUAL(shell("ls -A a/b"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "zoo.csv\nzoo.md\n");
	EQUAL(shell(ZOO "--csv both --markdown both"), 2);
	CONTAINS(shell_text("both"), "bug,protocol,");

	/* Release 417869f padded the columns. */
	shell_file("old.md", "| bug      | judge | convicted | runs   | events   | others |\n");
	EQUAL(shell(ZOO "--markdown old.md --csv /dev/stdout | cat"), 0);
	CONTAINS(shell_out(), "\ninnocent,raft,");
	CONTAINS(shell_text("old.md"), "| innocent | (control) |");
#undef ZOO
	shell_end();
}

static void a_control_convicts_whoever_objects(void)
{
	shell_begin();
	shell_file("clean.yaml", INNOCENT "expect: [safe]\n");
	EQUAL(shell("$ORDEAL zoo clean.yaml --streams 2"), 0);
	CONTAINS(shell_out(), "  (control)    0 of 2  ");
	shell_file("control.yaml", INNOCENT "bugs: [raft.quorum-too-small]\nexpect: [safe]\n");
	EQUAL(shell("$ORDEAL zoo . --streams 2"), 1);
	EQUAL(shell("$ORDEAL zoo . --canary"), 1);
	CONTAINS(shell_out(), "control.yaml: this control must pass, but ");
	shell_end();
}

static void clients_notice_less_than_judges(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL zoo \"$HERE\"/scenarios/zoo/22*.yaml \"$HERE\"/scenarios/zoo/29*.yaml "
		    "--streams 3 --budget 3 --clients"),
	      0);
	CONTAINS(shell_out(), "22-acks-before-durable  linearizability    0 of 3 ");
	CONTAINS(shell_out(), "29-serves-stale-reads   linearizability    3 of 3 ");
	shell_end();
}

/* Not where its file brings it about, but where `ordeal fuzz` would meet it. */
static void a_strategy_is_compared_in_the_same_worlds(void)
{
	shell_begin();
	EQUAL(shell("cp \"$HERE\"/scenarios/zoo/06*.yaml \"$HERE\"/scenarios/zoo/91*.yaml . && "
		    "for j in 1 3; do $ORDEAL zoo . --worlds --strategy guided --streams 7 "
		    "--jobs $j --csv $j.csv || exit 1; done"),
	      0);
	EQUAL(shell("cmp 1.csv 3.csv"), 0);
	CONTAINS(shell_text("1.csv"), "06-ignores-log,raft,(any),7,7,");
	CU_ASSERT(!strstr(shell_text("1.csv"), "91-")); /* it has no bug */
	EQUAL(shell("$ORDEAL zoo . --worlds --strategy guided --compare --streams 20"), 0);
	CONTAINS(shell_out(), "over the harder half of the bugs (1), 10 streams each");
	EQUAL(shell("$ORDEAL zoo . --worlds --strategy random --compare --streams 16"), 0);
	CONTAINS(shell_out(),
		 "needs 1.00 times as many events as this strategy (95% interval: 1.00 to 1.00)");
	EQUAL(shell("$ORDEAL zoo . --compare --streams 10"), 2);
	CONTAINS(shell_err(), "--compare needs more than 10 streams");
	EQUAL(shell("$ORDEAL zoo . --strategy luck"), 2);
	CONTAINS(shell_err(), "there is no strategy \"luck\"");
	EQUAL(shell("$ORDEAL zoo . --worlds --canary"), 2);
	CONTAINS(shell_err(), "--worlds cannot be combined with --canary");
	shell_end();
}

/* Sampled faults never reach this bug, and a few of the runs have no history to check. */
static void a_sampled_run_that_holds_is_no_other_failure(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL zoo \"$HERE\"/scenarios/zoo/threepc-forgets-locks.yaml --worlds "
		    "--streams 1 --budget 200 --jobs 1 | grep ' 0 of 1 .* 0$'"),
	      0);
	shell_end();
}

static void without_a_zoo_it_says_so(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL zoo --streams 1 --budget 1,1 --csv all.csv > table"), 0);
	CONTAINS(shell_text("all.csv"), "\n06-ignores-log,raft,");
	EQUAL(shell("grep '.\\{101\\}' table"), 1);
	EQUAL(shell("cp $ORDEAL moved && ./moved zoo"), 2);
	CONTAINS(shell_err(), "cannot find scenarios/zoo");
	EQUAL(shell("mkdir empty && $ORDEAL zoo empty"), 2);
	CONTAINS(shell_err(), "empty contains no scenario (*.yaml)");
	EQUAL(shell("$ORDEAL zoo --budget none"), 2);
	CONTAINS(shell_err(), "invalid budget; accepted: RUNS or RUNS,EVENTS");
	EQUAL(shell("$ORDEAL zoo --canary --budget 3"), 2);
	shell_end();
}

CU_TestInfo zoo_tests[] = {
	{"survival is what a hand comes to", survival_is_what_a_hand_comes_to},
	{"a median takes half of them", a_median_takes_half_of_them},
	{"results depend on no number of jobs", results_depend_on_no_number_of_jobs},
	{"who is never convicted is given up", who_is_never_convicted_is_given_up},
	{"tables replace only tables of their kind", tables_replace_only_tables_of_their_kind},
	{"a control convicts whoever objects", a_control_convicts_whoever_objects},
	{"clients notice less than judges", clients_notice_less_than_judges},
	{"a strategy is compared in the same worlds", a_strategy_is_compared_in_the_same_worlds},
	{"a sampled run that holds is no other failure",
	 a_sampled_run_that_holds_is_no_other_failure},
	{"without a zoo it says so", without_a_zoo_it_says_so},
	CU_TEST_INFO_NULL,
};
