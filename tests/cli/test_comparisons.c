/* `ordeal compare`, and the table and notes of a sweep. */
#include <math.h>

#include "sim/base/text_buffer.h"
#include "sim/results/sweep/sweep_summary.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define BRIEF " --duration 3s --seeds 1..2 --no-plots"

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

	sweep_summary_print(text_stream_open(&stream), getenv("T"));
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
	EQUAL(shell("for d in a b; do cut -d, -f1-34 $d/sweep.csv | sort > $d.rows; done; "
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
	EQUAL(shell("grep -E '^good +raft +holds' said && grep -E '^bad +raft +[1-3] violated' "
		    "said"),
	      0);
	EQUAL(shell("eval \"$(sed -n 's/ *reproduce: //p' said | head -n 1) --no-plots\""), 1);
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
	EQUAL(shell("$ORDEAL compare s.yaml raft 2pc --rate 20,40" BRIEF), 0);
	CONTAINS(shell_out(), "transactions");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "different workloads"));
	shell_end();
}

CU_TestInfo comparisons_tests[] = {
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
