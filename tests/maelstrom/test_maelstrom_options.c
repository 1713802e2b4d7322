/* Jepsen's options, the names of the nodes, and the folder `store`. */
#include "tests/cli/shell.h"
#include "tests/maelstrom/script.h"
#include "tests/maelstrom/store.h"
#include "tests/maelstrom/workloads.h"
#include "tests/tests.h"

#include <ctype.h>

#define NODE "$ORDEAL maelstrom test --bin store --time-limit 1 --jobs 1 --no-plots --store s "
#define IDS  "echo \"$me got $type\" >&2; members=\"\\\"id\\\":\\\"$me$((n += 1))\\\",\""

/* Returns results.edn in one line, with single spaces. */
static const char *results(void)
{
	EQUAL(shell("tr -s ' \n' '  ' < store/latest/results.edn"), 0);
	return shell_out();
}

static void every_option_of_maelstrom_is_accepted(void)
{
	store_begin();
	EQUAL(store_test("-wtxn-rw-register --max-writes-per-key 10000000 --username u --password "
			 "'' --ssh-private-key k --strict-host-key-checking --no-ssh "
			 "--leave-db-running --logging-json"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	EQUAL(store_test("-w txn-list-append --max-writes-per-key 9223372036854775807 "
			 "--max-txn-length 100 --key-count 1000000 --nemesis-interval 9999"),
	      0);
	CONTAINS(shell_err(), "--max-txn-length is reduced to its limit of 16");
	CONTAINS(shell_err(), "--key-count is reduced");
	CONTAINS(shell_err(), "--nemesis-interval is reduced");
	EQUAL(store_test("--nemesis partition --nemesis-interval 1/2 --availability 1/100 "
			 "--scenario ratio.yaml"),
	      0);
	EQUAL(store_test("--nemesis partition --nemesis-interval 0.5 --availability 0.01 "
			 "--scenario decimal.yaml"),
	      0);
	EQUAL(shell("sed -i '/^#/d; /^name:/d' ratio.yaml decimal.yaml; cmp ratio.yaml "
		    "decimal.yaml"),
	      0);
	for (const char *const *bad =
		     (const char *const[]){"1/0", "1/", "/2", "1/2/3", "3/2", NULL};
	     *bad; bad++)
		EQUAL(store_test("--availability %s", *bad), 2);
	EQUAL(store_test("--concurrency 3n"), 0);
	CONTAINS(shell_err(), "lin-kv only with --concurrency 2n");
	EQUAL(store_test("--concurrency 12"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

static void nodes_have_any_names(void)
{
	static const char *const good[][2] = {{"--node n1", "n1.log\n"},
					      {"-n n0 -nn1", "n0.log n1.log\n"},
					      {"--nodes a,b --node-count 1", "n0.log\n"},
					      {"--node z --nodes 'no, n7' --nodes-file f",
					       "db.1.log n7.log no.log x.log z.log\n"}};
	static const char *const bad[][2] = {{"--nodes a,b -n a", "\"a\" occurs twice"},
					     {"--node ../a", "letters, digits"},
					     {"--node c1", "a client"},
					     {"--node lin-kv", "a service"},
					     {"--nodes ,", "at least one name"},
					     {"--nodes-file g", "No such file"},
					     {"--nodes $(seq -s, 65)", "more than 64"}};
	char line[300];

	store_begin();
	shell_file("f", "x\r\ndb.1\n");
	for (size_t i = 0; i < sizeof(bad) / sizeof(bad[0]); i++) {
		snprintf(line, sizeof(line), NODE "%s", bad[i][0]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), bad[i][1]);
	}
	EQUAL(shell("test -e out -o -e s"), 1);
	for (size_t i = 0; i < sizeof(good) / sizeof(good[0]); i++) {
		snprintf(line, sizeof(line),
			 NODE "%s lin-kv > summary && LC_ALL=C ls s/latest/node-logs | xargs",
			 good[i][0]);
		EQUAL(shell(line), 0);
		CU_ASSERT_STRING_EQUAL(shell_out(), good[i][1]);
	}
	CONTAINS(shell_text("summary"), "n1 is the program's x");
	CU_ASSERT_STRING_EQUAL(shell_text("s/latest/node-logs/no.log"), "no is one of 5 nodes\n");
	EQUAL(shell("$ORDEAL run out/latest/scenario.yaml --no-plots --set cluster.nodes=6"), 2);
	CONTAINS(shell_err(), "5 of 6 nodes");
	shell_end();
}

static void the_store_has_results_and_logs(void)
{
	shell_begin();
	EQUAL(script_test(IDS, "-w unique-ids"), 0);
	EQUAL(shell("sort -u store/latest/node-logs/n0.log"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "n0 got generate\nn0 got init\n");
	EQUAL(shell("n=$(grep -c '\"ok\"' out/latest/history.jsonl); tr -s ' \n' '  ' < "
		    "store/current/results.edn | grep -F \":by-f {:generate {:valid? true, :count "
		    "$n, :ok-count $n, :fail-count 0, :info-count 0}}},\""),
	      0);
	CONTAINS(results(), ":availability {:valid? true, :ok-fraction 1.0}");
	CONTAINS(results(),
		 ":servers {:send-count 0, :recv-count 0, :msg-count 0, :msgs-per-op 0.0}");
	CONTAINS(results(), ":workload {:valid? true, :attempted-count ");
	CONTAINS(shell_text("store/unique-ids/latest/results.edn"), "\n :valid? true}\n");
	EQUAL(script_test("members='\"id\":\"a\\\"b\",'", "-w unique-ids"), 1);
	CONTAINS(results(), ":workload {:valid? false,");
	CONTAINS(results(), ":duplicated-count 1}");
	CONTAINS(results(), "}, :valid? false}");
	EQUAL(script_test(IDS, "-w unique-ids --rate 0"), 3);
	CONTAINS(results(), "}, :valid? :unknown}");
	EQUAL(script_test("exec no-such", "-w unique-ids"), 2);
	CONTAINS(results(), "}, :valid? :unknown}");
	EQUAL(shell("ls store/unique-ids | grep -cE '^[0-9]{8}T[0-9]{6}\\.[0-9]{3}[-+][0-9]{4}$'"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "4\n");
	shell_end();
}

/* The trace is an independent count of the messages. */
static void the_store_has_maelstrom_statistics(void)
{
	workloads_begin();
	EQUAL(workloads_test("broadcast", false, "--log-net-send"), 0);
	EQUAL(shell("n=$(grep -cE ' n[0-9]  -> n[0-9] ' out/latest/trace.txt); tr -s ' \n' '  ' < "
		    "store/latest/results.edn | grep -F \":servers {:send-count $n, \""),
	      0);
	EQUAL(shell("n=$(grep -cE ' [cn][0-9]  -> [cn][0-9] ' out/latest/trace.txt); tr -s ' \n' ' "
		    " ' < "
		    "store/latest/results.edn | grep -F \":all {:send-count $n, :recv-count $n, "
		    "\""),
	      0);
	CONTAINS(results(), ":attempt-count ");
	CONTAINS(results(), ":lost-count 0, :never-read-count 0, :stale-count ");
	CONTAINS(results(), ":stable-latencies {0 0, 0.5 ");
	EQUAL(workloads_test("kafka", false, ""), 0);
	EQUAL(shell("$ORDEAL check store/latest"), 0);
	shell_end();
	store_begin();
	EQUAL(store_test("--nemesis partition --availability total"), 1);
	CONTAINS(shell_text("results/latest/results.edn"), ":availability {:valid? false,");
	CONTAINS(shell_text("results/latest/results.edn"), ":workload\n {:valid? true}");
	EQUAL(shell("$ORDEAL check results/latest"), 0);
	EQUAL(store_test("-w txn-list-append local"), 1);
	CONTAINS(shell_text("results/latest/results.edn"), ":workload\n {:valid? false}");
	EQUAL(shell("$ORDEAL check results/latest"), 1);
	shell_end();
}

static void the_store_destroys_nothing(void)
{
	shell_begin();
	shell_file("store", "mine");
	EQUAL(script_test(IDS, "-w unique-ids"), 0);
	CONTAINS(shell_err(), "--store");
	CU_ASSERT_STRING_EQUAL(shell_text("store"), "mine");
	EQUAL(shell("rm store; mkdir -p store/latest store/unique-ids/1; "
		    "echo a > store/latest/results.edn; echo b > store/unique-ids/1/results.edn; "
		    "ln -s unique-ids/1 store/current"),
	      0);
	EQUAL(script_test(IDS, "-w unique-ids"), 0);
	CONTAINS(shell_err(), "cannot write store/latest: it exists");
	CU_ASSERT_STRING_EQUAL(shell_text("store/latest/results.edn"), "a\n");
	CU_ASSERT_STRING_EQUAL(shell_text("store/unique-ids/1/results.edn"), "b\n");
	CONTAINS(shell_text("store/current/results.edn"), ":valid? true}");
	EQUAL(script_test(IDS, "-w unique-ids --store out"), 0);
	EQUAL(shell("test -e out/latest/metrics.csv -a -e out/current/results.edn"), 0);
	shell_end();
}

static void serve_names_the_viewer(void)
{
	shell_begin();
	EQUAL(script_test(IDS, "-w unique-ids --log-net-send"), 0);
	EQUAL(shell("$ORDEAL maelstrom serve -p 8081 --host localhost"), 0);
	CONTAINS(shell_out(), "out/latest/run.html");
	EQUAL(shell("eval \"$($ORDEAL maelstrom serve | grep -e --viewer)\" && "
		    "test -s out/latest/run.html"),
	      0);
	EQUAL(shell("$ORDEAL maelstrom serve"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "--viewer"));
	shell_end();
}

/* A substring would also match the random name of the test's directory. */
static bool printed_word(const char *word)
{
	const char *text = shell_out();

	for (const char *at = text; (at = strstr(at, word)); at++)
		if ((at == text || !isalnum((unsigned char)at[-1])) &&
		    !isalnum((unsigned char)at[strlen(word)]))
			return true;
	return false;
}

static void reports_use_the_names_of_the_program(void)
{
	static const char exits[] = IDS
		"; [ $type$me != generaten1 ] || { echo n1 ends >&2; exit 1; }";

	shell_begin();
	EQUAL(script_test(exits, "-w unique-ids"), 1);
	CONTAINS(shell_out(), "last lines of n1 in node-log.txt");
	CONTAINS(shell_out(), "| n1 ends");
	CU_ASSERT_TRUE(printed_word("n1"));
	CU_ASSERT_FALSE(printed_word("n2"));
	CONTAINS(shell_text("out/latest/node-log.txt"), " n1 n1 ends\n");
	CONTAINS(shell_text("out/latest/verdict.json"), "\"first_node\": 0");
	EQUAL(shell("grep -w n2 out/latest/trace.txt"), 1);
	EQUAL(shell("$ORDEAL maelstrom fuzz -w unique-ids --bin node --node-count 2 --runs 1 "
		    "--seed 1 --jobs 1 --rate 2"),
	      1);
	CONTAINS(shell_out(), "  n1 ");
	shell_end();
	workloads_begin();
	EQUAL(workloads_test("broadcast", true,
			     "--nemesis partition --nemesis-interval 0.5 --verbose"),
	      1);
	CONTAINS(shell_out(), "fault: partition ");
	CONTAINS(shell_out(), "LOST");
	CONTAINS(shell_out(), " n0 ");
	CU_ASSERT_FALSE(printed_word("n3"));
	shell_end();
}

CU_TestInfo maelstrom_options_tests[] = {
	{"every option of Maelstrom is accepted", every_option_of_maelstrom_is_accepted},
	{"nodes have any names", nodes_have_any_names},
	{"the store has results.edn and the nodes' logs", the_store_has_results_and_logs},
	{"results.edn has Maelstrom's statistics", the_store_has_maelstrom_statistics},
	{"the store destroys no file of the user", the_store_destroys_nothing},
	{"serve names the viewer", serve_names_the_viewer},
	{"reports use the program's names for the nodes", reports_use_the_names_of_the_program},
	CU_TEST_INFO_NULL,
};
