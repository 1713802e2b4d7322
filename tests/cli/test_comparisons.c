/* `ordeal compare`, and the table and notes of a sweep. */
#include <math.h>

#include "protocols/registry.h"
#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_summary.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define BRIEF " --duration 3s --seeds 1..2 --no-plots"
/* Prints the table rows of a comparison's page as text. */
#define PAGE_ROWS "sed -n '/^<tr>/ { s/<[^>]*>/ /g; s/^ *//; p }' c/index.html"

/* Returns the availability, in percent, in the row of the last output that starts with `label`. */
static double availability_in_row(const char *label)
{
	const char *row = strstr(shell_out(), label);

	CU_ASSERT_PTR_NOT_NULL_FATAL(row);
	row += strlen(label);
	return strtod(row + strcspn(row, "0123456789"), NULL);
}

/* A transaction of two keys needs one given node of three with probability 5/9. That node is down
 * for a third of the time, and with a short timeout few operations outlast the crash. */
static void a_crash_costs_2pc_the_transactions_of_one_node(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft paxos 2pc --crash leader --seeds 1..6 --plot-formats svg "
		    "--dir c"),
	      0);
	CU_ASSERT(availability_in_row("\nraft ") > 99.5);
	CU_ASSERT(availability_in_row("\npaxos ") > 99.5);
	CU_ASSERT(fabs(availability_in_row("\n2pc ") - 100 * (1 - 5.0 / 27)) < 6);
	CONTAINS(shell_out(), "from 4s to 7s");
	CONTAINS(shell_out(), "within 1s");
	CONTAINS(shell_out(), "2pc does not replicate");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "different workloads"));
	CONTAINS(shell_text("c/availability.txt"), "2pc does not replicate");
	CONTAINS(shell_text("c/index.html"), "outage, ms");
	CONTAINS(shell_text("c/index.html"), "latency.svg");
	EQUAL(shell(PAGE_ROWS " | grep -E '^2pc .* (29|3[01])[0-9]{2} +for [0-9]{2}% .* "
			      "3[0-9]{3} +[(]' && "
			      "test -s c/in-doubt.svg"),
	      0);
	shell_end();
}

static void a_caption_describes_the_varied_setting(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft paxos --duration 2s --seeds 1 --loss 0%,1% --latency 7ms "
		    "--plot-formats svg --dir c"),
	      0);
	CONTAINS(shell_text("c/availability.txt"),
		 "Network: varied; with the last value: latency 7ms, loss 1%.");
	shell_end();
}

static void unused_plots_of_a_file_get_a_note(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL show raft --duration 2s > s.yaml && echo 'sweep: {vary: "
		    "{cluster.nodes: "
		    "[1, 3]}, plots: [p50 vs nodes]}' >> s.yaml && "
		    "$ORDEAL compare raft paxos s.yaml --seeds 1 --no-plots"),
	      0);
	CONTAINS(shell_err(), "`sweep.plots`");
	shell_end();
}

static bool summary_has(const char *word)
{
	struct text_stream stream;

	sweep_summary_print(text_stream_open(&stream), getenv("T"), true);
	char *text = text_stream_close(&stream);
	const bool found = strstr(text, word) != NULL;

	free(text);
	return found;
}

static void a_large_sweep_reads_no_runs_for_its_table(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft paxos --duration 2s --seeds 1 --no-plots --dir d && "
		    "cp d/sweep.csv ."),
	      0);
	CU_ASSERT(summary_has("availability"));
	EQUAL(shell("seq 4999 >> sweep.csv"), 0);
	CU_ASSERT(summary_has("more than 5000 runs"));
	shell_end();
}

static void the_order_of_protocols_changes_no_run(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft 2pc --crash none,n1 --loss 0,5%" BRIEF " --dir a && "
		    "$ORDEAL compare 2pc raft --crash none,n1 --loss 0,5%" BRIEF " --dir b"),
	      0);
	CONTAINS(shell_out(), "16 runs");
	/* The scenario's hash includes its name, which lists the protocols in their order. */
	EQUAL(shell("for d in a b; do awk -F, 'NR == 1 { while ($++c != \"scenario_hash\" && c < "
		    "NF); } "
		    "{ $c = \"\"; print }' $d/sweep.csv | sort > $d.rows; done; "
		    "grep -q fingerprint a.rows && cmp a.rows b.rows"),
	      0);
	shell_end();
}

static void a_failure_shows_in_its_row_and_reproduces(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft --partition leader --keys 2 --set "
		    "workload.shared_routing=false "
		    "--vary 'bugs=good=[],bad=[raft.serves-stale-reads]' --seeds 1..3 --no-plots > "
		    "said"),
	      1);
	EQUAL(shell("grep -E '^good +raft +pass' said && grep -E '^bad +raft +[1-3] violated' "
		    "said"),
	      0);
	EQUAL(shell("eval \"$(sed -n 's/ *reproduce  *//p' said | head -n 1) --no-plots\""), 1);
	shell_end();
}

static void the_users_protocols_take_part(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init . --language python && $ORDEAL compare raft --exec 'python3 "
		    "node.py' --rate 20" BRIEF),
	      0);
	CU_ASSERT(availability_in_row("\nraft ") == 100);
	CU_ASSERT(availability_in_row("\nreplicated-log ") == 100);
	EQUAL(shell("$ORDEAL compare abd 2pc"), 2);
	CONTAINS(shell_err(), "no workload");
	shell_end();
}

/* The path from the client over the head and the tail back to it has three links. */
static void clients_learn_the_head_of_a_chain(void)
{
	shell_begin();
	EQUAL(shell("cc -shared -fPIC -I$HERE $HERE/tests/data/protocols/chain_reads.c -o chain.so "
		    "&& "
		    "$ORDEAL run --plugin ./chain.so --latency 10ms --set 'workload.mix={get: "
		    "100%}' "
		    "--until 3s --seed 1 --no-plots"),
	      0);
	CONTAINS(shell_out(), "p50 30ms, p99 30ms");
	shell_end();
}

static void only_a_sweep_has_different_workloads(void)
{
	shell_begin();
	shell_file("s.yaml", "scenario: 1\ncluster: {protocol: raft, options: {pipeline: 4}}\n");
	EQUAL(shell("$ORDEAL sweep s.yaml --set cluster.options=null --vary "
		    "cluster.protocol=raft,2pc" BRIEF),
	      0);
	CONTAINS(shell_out(), "different workloads");
	CU_ASSERT(availability_in_row("\nraft ") > 99);
	EQUAL(shell("$ORDEAL compare s.yaml raft 2pc --rate 20,40 --verbose" BRIEF), 0);
	CONTAINS(shell_out(), "transactions");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "different workloads"));
	shell_end();
}

/* Returns the least or the greatest y value between two times, in a curve of a plot's data. */
static double extreme_of_curve(const char *file, const char *block, double from, double to,
			       bool is_greatest)
{
	EQUAL(shell_taking(text_printf(
		      "awk '/^# .*-0/ { on = index($0, \"%s\") } on && $1 + 0 > %g && $1 + 0 < %g "
		      "{ print $2 }' %s | sort -g%s",
		      block, from, to, file, is_greatest ? "r" : "")),
	      0);
	CU_ASSERT_FATAL(shell_out()[0] != '\0');
	return strtod(shell_out(), NULL);
}

/* The fault lasts from 4 s to 7 s. In 2PC, the transactions of its start wait until its end. */
static void the_default_plots_show_blocking_and_failover(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare paxoscommit 2pc raft --crash leader --seeds 1..6 "
		    "--plot-formats svg --dir c"),
	      0);
	CU_ASSERT(extreme_of_curve("c/in-doubt.dat", "panel-1-line-01", 5, 6.9, true) < 0.9);
	CU_ASSERT(extreme_of_curve("c/in-doubt.dat", "panel-1-line-02", 5, 6.9, false) >= 1);
	CU_ASSERT(extreme_of_curve("c/in-doubt.dat", "panel-2-line-02", 6.5, 7, true) > 2.5);
	CU_ASSERT(extreme_of_curve("c/availability.dat", "panel-1-line-03", 1, 10, false) > 90);
	CU_ASSERT(extreme_of_curve("c/availability.dat", "panel-2-line-03", 3.9, 4.3, false) < 20);
	CONTAINS(shell_text("c/availability.gp"), "hues = ' 4 3 1'");
	shell_end();
}

static void a_split_decision_is_named_and_marked(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare 3pc e3pc --latency 1ms,50ms --set "
		    "cluster.options.timeout=100ms..150ms --seeds 1..3 --plot-formats svg --dir c"),
	      1);
	EQUAL(shell(PAGE_ROWS " | grep -E '^3pc +50ms +split in [1-3]/3' && "
			      "grep -q violated c/latency.svg"),
	      0);
	shell_end();
}

static void run_and_compare_print_the_same_statistics(void)
{
	double table[5], summary[5];

	shell_begin();
	EQUAL(shell("$ORDEAL compare paxos --crash n1+n2 --seeds 1..5 --no-plots --timeout 2s "
		    "--set 'workload.mix={put: 100%}' --loss 3% --duration 5s | grep '^paxos  '"),
	      0);
	const char *at = shell_out();

	for (unsigned i = 0; i < 5; i++) {
		char *end;

		table[i] = strtod(at + strcspn(at, "0123456789"), &end);
		at = end;
	}
	EQUAL(shell("$ORDEAL run paxos --crash n1+n2 --seeds 1..5 --no-plots --timeout 2s "
		    "--set 'workload.mix={put: 100%}' --loss 3% --duration 5s"),
	      0);
	static const char *const labels[] = {"availability ", "p50 ", "p99 ", "ms (",
					     "median outage "};

	for (unsigned i = 0; i < 5; i++) {
		char *unit;

		at = strstr(shell_out(), labels[i]);
		CU_ASSERT_PTR_NOT_NULL_FATAL(at);
		summary[i] = strtod(at + strlen(labels[i]), &unit);
		summary[i] *= *unit == 's' ? 1000 : 1;
		CU_ASSERT_DOUBLE_EQUAL(summary[i], table[i], table[i] / 200);
	}
	shell_end();
}

static void an_option_goes_to_the_protocols_that_have_it(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft 2pc --set cluster.options.heartbeat=7ms --set "
		    "cluster.options.restarts=3" BRIEF " --dir a && $ORDEAL compare raft 2pc --set "
		    "'cluster.options={heartbeat: 7ms, restarts: 3}'" BRIEF " --dir b"),
	      0);
	EQUAL(shell("for d in a b; do grep ' raft: .*heartbeat: 7ms' $d/scenario.yaml && "
		    "grep ' 2pc: .*restarts: 3' $d/scenario.yaml || exit; done"),
	      0);
	EQUAL(shell("$ORDEAL compare raft 2pc --set cluster.options.lease=1s"), 2);
	CONTAINS(shell_err(), "--set cluster.options.lease=1s");
	shell_end();
}

/* Each case has its number of notes, and a word of one of them. */
static void a_note_needs_a_difference_that_matters(void)
{
	static const struct {
		const char *arguments, *word;
		unsigned count;
	} cases[] = {{"raft paxos zab epaxos 2pc", "", 0},
		     {"raft paxos --latency 5ms,60ms --reads 0%,50%", "warm-up", 1},
		     {"raft paxos --latency 5ms,60ms --set run.warmup=1s", "", 0},
		     {"raft paxos --rate 20,40", "process.service", 1},
		     {"raft paxos --rate 20,40 --set process.service=1us", "", 0},
		     {"raft epaxos --crash leader", "random node", 2},
		     {"raft epaxos --set process.service=1us", "batch", 1},
		     {"3pc e3pc", "fsyncs", 1},
		     {"raft paxos wan.yaml", "first leader n1", 0}};

	shell_begin();
	shell_file("wan.yaml", "scenario: 1\ncluster: {protocol: raft}\n"
			       "network: {rtt: aws-2020, regions: [us-east-1, us-east-2]}\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		unsigned count = 0;

		EQUAL(shell_taking(text_printf("$ORDEAL compare %s" BRIEF, cases[i].arguments)), 0);
		for (const char *at = shell_out(); (at = strstr(at, "\nnote:")); at++)
			count++;
		EQUAL(count, cases[i].count);
		CONTAINS(shell_out(), cases[i].word);
	}
	shell_end();
}

/* Wilson's lower bound for n successes of n is n / (n + 1.96^2). */
static void bounds_are_rounded_outwards(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL compare raft --set workload.arrival=constant --seeds 1..6 "
		    "--duration 2500ms --no-plots"),
	      0);
	CONTAINS(shell_out(), "(99.5-100)"); /* With about 900 operations, it is 99.57%. */
	shell_end();
}

/* Two records at each of 5/3 participants, and the coordinator's commit record. */
static void an_unsynced_write_is_not_forced(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL init . --language python --from 2pc >log && $ORDEAL run --exec "
		    "'python3 node.py' --reads 0% --seed 1 --duration 4s --no-plots >log && sed -n "
		    "'s/.*\"forced_writes_per_operation\"://p' out/latest/verdict.json"),
	      0);
	CU_ASSERT_DOUBLE_EQUAL(strtod(shell_out(), NULL), 2 * 5.0 / 3 + 1, 0.25);
	shell_end();
}

#define PRE_VOTE "$ORDEAL compare raft paxos --vary cluster.options.pre_vote=false,true"

static void an_option_varies_the_protocols_that_have_it(void)
{
	shell_begin();
	EQUAL(shell(PRE_VOTE BRIEF " --dir c >log && cut -d, -f1-3 c/sweep.csv | sed 1d"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "false,raft,1\nfalse,raft,2\ntrue,raft,1\ntrue,raft,2\n"
					    "n/a,paxos,1\nn/a,paxos,2\n");
	EQUAL(shell("cp c/sweep.csv first && " PRE_VOTE BRIEF " --dir c --resume && "
		    "cmp first c/sweep.csv && $ORDEAL sweep c/scenario.yaml --no-plots --dir d && "
		    "cmp first d/sweep.csv"),
	      0);
	EQUAL(shell(PRE_VOTE BRIEF " --loss 0%,1% --vary cluster.options.batch=1,8 --json | "
				   "grep -c '\"parameters\"'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "12\n");
	EQUAL(shell("$ORDEAL compare zab 2pc --vary cluster.options.pre_vote=false,true"), 2);
	shell_end();
}

static void a_protocol_without_the_option_has_one_curve(void)
{
	shell_begin();
	EQUAL(shell(PRE_VOTE " --loss 0%,1% --duration 3s --seeds 1..2 --plot-formats svg --dir c "
			     "--plot 'latency_p50 vs loss name=p' >log 2>&1 && "
			     "! grep incomplete log c/p.txt && grep -c '>paxos<' c/p.svg"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "1\n");
	/* Against a number, the curve is level. */
	EQUAL(shell("$ORDEAL compare raft 2pc --vary cluster.options.batch=1,8,64 --duration 3s "
		    "--seeds 1..2 --plot-formats svg --dir d --plot 'latency_p50 vs batch name=p' "
		    ">log && grep -q '>2pc<' d/p.svg && ! grep -e n/a -e 'no data' d/p.svg"),
	      0);
	shell_end();
}

CU_TestInfo comparisons_tests[] = {
	{"an option varies the protocols that have it",
	 an_option_varies_the_protocols_that_have_it},
	{"a protocol without the option has one curve",
	 a_protocol_without_the_option_has_one_curve},
	{"the default plots show blocking and failover",
	 the_default_plots_show_blocking_and_failover},
	{"a split decision is named and marked", a_split_decision_is_named_and_marked},
	{"run and compare print the same statistics", run_and_compare_print_the_same_statistics},
	{"an option goes to the protocols that have it",
	 an_option_goes_to_the_protocols_that_have_it},
	{"a note needs a difference that matters", a_note_needs_a_difference_that_matters},
	{"bounds are rounded outwards", bounds_are_rounded_outwards},
	{"an unsynced write is not forced", an_unsynced_write_is_not_forced},
	{"a crash costs 2PC the transactions of one node",
	 a_crash_costs_2pc_the_transactions_of_one_node},
	{"the order of protocols changes no run", the_order_of_protocols_changes_no_run},
	{"a failure shows in its row, and reproduces", a_failure_shows_in_its_row_and_reproduces},
	{"the user's protocols take part", the_users_protocols_take_part},
	{"clients learn the head of a chain", clients_learn_the_head_of_a_chain},
	{"only a sweep has different workloads", only_a_sweep_has_different_workloads},
	{"unused plots of a file get a note", unused_plots_of_a_file_get_a_note},
	{"a large sweep reads no runs for its table", a_large_sweep_reads_no_runs_for_its_table},
	{"a caption describes the varied setting", a_caption_describes_the_varied_setting},
	CU_TEST_INFO_NULL};
