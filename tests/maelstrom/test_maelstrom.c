/* `ordeal maelstrom` and the section `maelstrom`, from the command line to the result. */
#include "tests/cli/shell.h"
#include "tests/maelstrom/store.h"
#include "tests/tests.h"

#define INIT_OK                                                                                    \
	"read -r line; echo "                                                                      \
	"'{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\",\"in_reply_to\":1}}'\n"
/* A line of sh that responds to the first client's first request. */
#define RESPOND(members)                                                                           \
	"read -r line; echo '{\"src\":\"n0\",\"dest\":\"c1\",\"body\":{" members "}}'\n"

/* Runs a shell script as the only node. One client invokes `operation` at the start. */
static int run_script(const char *script, const char *workload, const char *operation)
{
	char text[1000];

	snprintf(text, sizeof(text), "#!/bin/sh\n%s\nwhile read -r line; do :; done\n", script);
	shell_file("node", text);
	snprintf(text, sizeof(text),
		 "scenario: 1\nname: s\nmaelstrom: {command: ./node, workload: %s}\n"
		 "cluster: {nodes: 1}\nrun: {duration: 12s, safety_only: true}\nexpect: [safe]\n"
		 "workload: {clients: 1, script: [{at: 1ms, client: c1, asks: n1, to: %s}]}\n",
		 workload, operation);
	shell_file("s.yaml", text);
	return shell("chmod +x node; $ORDEAL run s.yaml --jobs 1 --no-plots > summary; status=$?; "
		     "tr -s ' \n' '  ' < summary; exit $status");
}

/* ---- The command ----------------------------------------------------------------------------- */

static void options_become_a_scenario(void)
{
	static const char *const expected[] = {"nodes: 3",
					       "clients: 6",
					       "rate: 1/80ms",
					       "latency: uniform(0s, 400ms)",
					       "timeout: 2s",
					       "duration: 2s",
					       "seeds: 7..8",
					       "faults: [partition]",
					       "topology: tree4",
					       "for: uniform(0s, 1s)",
					       "availability: {min: 10%}"};

	store_begin();
	EQUAL(store_test(
		      "-w lin-kv --concurrency 2n --rate 12.5 --latency 200 --latency-dist uniform "
		      "--seed 7 --test-count 2 --nemesis partition --nemesis-interval 0.5 "
		      "--topology tree4 --availability 0.1 --log-stderr"),
	      0);
	CONTAINS(shell_err(), "n2 n2 is one of 3 nodes");
	for (size_t i = 0; i < sizeof(expected) / sizeof(expected[0]); i++)
		CONTAINS(shell_text("out/lin-kv.yaml"), expected[i]);
	EQUAL(shell("cp out/lin-kv/runs.csv first.csv; $ORDEAL run out/lin-kv.yaml --no-plots && "
		    "cmp first.csv out/lin-kv/runs.csv"),
	      0);
	EQUAL(shell("$ORDEAL maelstrom test --bin store --time-limit 1 --no-plots --log-stderr"),
	      0);
	CONTAINS(shell_err(), "n5 n5 is one of 5 nodes");
	EQUAL(shell("$ORDEAL maelstrom test --bin store --time-limit 1 --no-plots --log-stderr "
		    "--nodes n1,n2"),
	      0);
	CONTAINS(shell_err(), "n2 n2 is one of 2 nodes");
	EQUAL(store_test("--nemesis partition --availability total"), 1);
	CONTAINS(shell_out(), "availability");
	shell_end();
}

static void bad_options_are_refused(void)
{
	static const char *const cases[][2] = {{"-w lin-kw", "lin-kv"},
					       {"--nemesis partition,meteor", "power-cut"},
					       {"--concurrency 2x", "such as 2n"},
					       {"--concurrency 8000n", "clients"},
					       {"--rate nan", "expected a number"},
					       {"--time-limit 20s", "without a unit"},
					       {"--availability 2", "expected total"},
					       {"--max-writes-per-key -1", "whole number"},
					       {"--consistency-models strong", "read-committed"},
					       {"--for 1m", "--test-count"},
					       {"--bin missing", "No such file"},
					       {"--bin mine.yaml", "not executable"},
					       {"--scenario mine.yaml", "mine.yaml"}};

	store_begin();
	shell_file("mine.yaml", "mine\n");
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(store_test("%s", cases[i][0]), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	EQUAL(shell("$ORDEAL maelstrom analyze"), 2);
	CONTAINS(shell_err(), "ordeal check store/latest");
	CU_ASSERT_STRING_EQUAL(shell_text("mine.yaml"), "mine\n");
	EQUAL(shell("test -e out"), 1);
	shell_end();
}

static void only_simulating_commands_start_the_program(void)
{
	store_begin();
	EQUAL(store_test("--time-limit 1"), 0);
	EQUAL(shell("$ORDEAL sweep out/lin-kv.yaml --vary cluster.nodes=1,2 --no-plots --jobs 1"),
	      0);
	EQUAL(shell("rm store; $ORDEAL lint out/lin-kv.yaml && PATH= $ORDEAL report out/lin-kv"),
	      0);
	EQUAL(shell("$ORDEAL run out/lin-kv.yaml"), 2);
	CONTAINS(shell_err(), "cannot start");
	shell_end();
}

static void the_section_is_validated(void)
{
	static const char *const cases[][2] = {{"maelstrom.faults=[meteor]", "partition"},
					       {"maelstrom.workload=txn", "txn-list-append"},
					       {"maelstrom.command=null", "command"},
					       {"cluster.app=kv", "determines the app"},
					       {"workload.parts=0", "only transactions"},
					       {"workload.mix={put: 100%}", "no operation \"put\""},
					       {"maelstrom.node_ids=[a, a]", "occurs twice"},
					       {"maelstrom.node_ids=[a/b]", "letters, digits"},
					       {"server.command=x", "remove one of them"}};
	char line[200];

	shell_begin();
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 1}\nrun: {duration: 1s}\n"
			     "maelstrom: {command: x, workload: txn-list-append}\n");
	EQUAL(shell("$ORDEAL lint s.yaml"), 0);
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(line, sizeof(line), "$ORDEAL run s.yaml --set '%s'", cases[i][0]);
		EQUAL(shell(line), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	shell_end();
}

/* ---- The protocol ---------------------------------------------------------------------------- */

static void malformed_messages_are_quoted(void)
{
	static const struct {
		const char *script, *expected, *quoted;
	} cases[] = {
		{"echo an error >&2; echo starting up", "one JSON object per line",
		 "got starting up"},
		{"echo '{\"src\":\"n0\",\"body\":{}}'", "a string \"dest\"", "\"body\":{}"},
		{"echo '{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{}}'", "in \"dest\"", "\"n1\""},
		{"echo '{\"src\":\"\",\"dest\":\"n0\",\"body\":{}}'", "in \"src\"", "\"src\":\"\""},
		{"echo '{\"src\":\"n0\",\"dest\":\"c0\",\"body\":{\"type\":\"init_ok\"}}'",
		 "\"in_reply_to\":1", "\"init_ok\""},
		{"", "did not send init_ok within 10 s", "flushed"},
		{INIT_OK RESPOND("\"type\":\"read_ok\",\"value\":1"), "\"in_reply_to\"", "read_ok"},
		{INIT_OK RESPOND("\"type\":\"read_ok\",\"in_reply_to\":1,\"val\":1"), "a \"value\"",
		 "\"val\":1"},
		{INIT_OK RESPOND("\"type\":\"ok\",\"in_reply_to\":1"), "read_ok or error",
		 "\"ok\""}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		EQUAL(run_script(cases[i].script, "lin-kv", "read k0"), 1);
		CONTAINS(shell_out(), cases[i].expected);
		CONTAINS(shell_out(), cases[i].quoted);
	}
	EQUAL(run_script(INIT_OK RESPOND(
				 "\"type\":\"txn_ok\",\"in_reply_to\":1,\"txn\":[[\"r\",0,5]]"),
			 "txn-list-append", "get k0"),
	      1);
	CONTAINS(shell_out(), "null or arrays");
	/* Release 1.3.0 printed this ID with another text. */
	EQUAL(run_script(INIT_OK RESPOND("\"type\":\"read_ok\",\"in_reply_to\":1,\"value\":\"x\""),
			 "lin-kv", "read k0"),
	      1);
	CONTAINS(shell_text("out/latest/verdict.json"), "api-misuse/02ba9ebf");
	shell_end();
}

static void only_definite_errors_fail(void)
{
	static const char *const cases[][2] = {{"11", "fail"},  {"14", "fail"}, {"30", "fail"},
					       {"0", "info"},   {"13", "info"}, {"1000", "info"},
					       {"null", "info"}};
	char script[400], expected[80];

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		snprintf(script, sizeof(script),
			 INIT_OK RESPOND("\"type\":\"error\",\"in_reply_to\":1,\"code\":%s"),
			 cases[i][0]);
		snprintf(expected, sizeof(expected), "\"type\":\"%s\",\"f\":\"write\"",
			 cases[i][1]);
		run_script(script, "lin-kv", "write k0");
		/* The outcome comes from the response, before the timeout of one second. */
		EQUAL(shell("grep -E '\"time\":[0-9]{1,8}[,}]' out/latest/history.jsonl"), 0);
		CONTAINS(shell_out(), expected);
	}
	shell_end();
}

static void a_silent_program_does_not_pass(void)
{
	shell_begin();
	shell_file("node", "#!/bin/sh\n" INIT_OK "exec cat > /dev/null\n");
	EQUAL(shell("chmod +x node; $ORDEAL maelstrom test --bin node --node-count 1 --time-limit "
		    "2 "
		    "--no-plots"),
	      1);
	CONTAINS(shell_out(), "read never succeeded");
	shell_end();
}

static void only_the_linearizable_service_is_correct(void)
{
	store_begin();
	EQUAL(store_test("--latency 10 --nemesis partition --availability total lin-kv"), 0);
	CONTAINS(shell_out(), "p50 20ms");
	CONTAINS(shell_out(), "2.00 between servers, 4.00 in all");
	EQUAL(store_test("seq-kv"), 1);
	CONTAINS(shell_out(), "violated linearizability");
	EQUAL(store_test("lww-kv"), 1);
	CONTAINS(shell_out(), "violated linearizability");
	shell_end();
}

static void traces_show_types_and_bodies(void)
{
	store_begin();
	EQUAL(store_test("--time-limit 0.3 --log-net-send"), 0);
	EQUAL(shell("grep -F '\"type\":\"replicate\"' out/latest/trace.jsonl"), 0);
	CONTAINS(shell_out(), "\"payload_utf8\":\"{\\\"src\\\":\\\"n0\\\"");
	CONTAINS(shell_text("out/latest/trace.txt"), "n0  -> n1  replicate ");
	CONTAINS(shell_text("out/latest/trace.txt"), "\"type\":\"write_ok\"");
	shell_end();
}

static void transactions_repeat_and_replace_keys(void)
{
	store_begin();
	EQUAL(store_test(
		      "-w txn-list-append --key-count 1 --max-txn-length 3 --max-writes-per-key 2"),
	      0);
	EQUAL(shell("grep -cE '(\\[\"(r|append)\",\"k.*){3}' out/latest/history.jsonl"), 0);
	EQUAL(shell("grep -E '(\\[\"(r|append)\",\"k.*){4}' out/latest/history.jsonl"), 1);
	EQUAL(shell("grep invoke out/latest/history.jsonl | grep -o '\"append\",\"k[0-9]*' | sort "
		    "| "
		    "uniq -c | sort -n | tail -1"),
	      0);
	CONTAINS(shell_out(), " 2 ");
	shell_end();
}

/* The design `cached` reads from a prefix of the primary's history. */
static void consistency_models_select_the_level(void)
{
	static const char options[] =
		"-w txn-list-append --latency 100 --key-count 2 --concurrency 2n";

	store_begin();
	EQUAL(store_test("%s cached", options), 1);
	EQUAL(store_test("%s --consistency-models serializable,PL-SI cached", options), 0);
	EQUAL(store_test("%s --consistency-models read-committed local", options), 1);
	EQUAL(shell("grep -E '\"time\":(1[0-9]{9}|[0-9]{1,9})[,}]' out/latest/history.jsonl | "
		    "sed -n 's/.*\"process\":\\([0-9]*\\),.*\"client\":/\\1/p' | "
		    "cut -d, -f1 | sort -u | wc -l"),
	      0);
	CU_ASSERT_STRING_EQUAL(shell_out(),
			       "6\n"); /* Until the heal, each client is one process. */
	shell_end();
}

/* Without the suspension, each simulated second would take thousands of events. */
static void a_polling_program_is_suspended(void)
{
	shell_begin();
	shell_file("node", "#!/bin/bash\n" INIT_OK "while :; do read -t 0; done\n");
	shell_file("s.yaml",
		   "scenario: 1\nname: s\nmaelstrom: {command: ./node}\ncluster: {nodes: 1}\n"
		   "workload: {clients: 0}\nrun: {duration: 1s, max_events: 200}\n"
		   "expect: [safe]\n");
	EQUAL(shell("chmod +x node; $ORDEAL run s.yaml --no-plots"), 0);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set maelstrom.poll_interval=0s "
		    "--set run.max_events=20"),
	      3);
	shell_end();
}

/* ---- Faults ---------------------------------------------------------------------------------- */

static void a_power_cut_loses_unsynced_writes(void)
{
	static const char options[] = "--node-count 1 --nemesis-interval 0.2 --test-count 3";

	store_begin();
	EQUAL(store_test("%s --nemesis power-cut,kill synced", options), 0);
	EQUAL(store_test("%s --nemesis kill unsynced", options), 0);
	CONTAINS(shell_text("out/latest/history.jsonl"), "\"f\":\"crash\"");
	EQUAL(store_test("%s --nemesis power-cut unsynced", options), 1);
	CONTAINS(shell_out(), "violated linearizability");
	shell_end();
}

/* A crash or a duplicated request would break the design `primary`. */
static void fuzzing_stays_within_the_named_faults(void)
{
	store_begin();
	EQUAL(shell("$ORDEAL maelstrom fuzz --bin store --nemesis partition --seed 1 --runs 8 "
		    "--jobs 1 primary"),
	      0);
	CONTAINS(shell_out(), "\nPASS: no findings");
	EQUAL(shell("$ORDEAL maelstrom fuzz --bin store --nemesis kill --seed 1 --runs 20 --jobs 1 "
		    "--node-count 1 --rate 2 primary"),
	      1);
	CONTAINS(shell_out(), "\nFAIL: 1 finding");
	shell_end();
}

static void fuzzing_has_the_options_of_ordeal_fuzz(void)
{
#define FUZZ                                                                                       \
	"$ORDEAL maelstrom fuzz --bin store --nemesis kill --runs 20 --jobs 1 --node-count 1 "     \
	"--rate 2 "
	store_begin();
	EQUAL(shell(FUZZ "--found saved --junit found.xml --json primary > found.json"), 1);
	EQUAL(shell("ls saved/*.yaml && grep -c '<failure' found.xml"), 0);
	EQUAL(shell("python3 -c 'import json; print(json.load(open(\"found.json\"))"
		    "[\"findings\"][0][\"finding\"])' > known"),
	      0);
	EQUAL(shell(FUZZ "--known known --junit - primary"), 0);
	CU_ASSERT(strncmp(shell_out(), "<?xml", strlen("<?xml")) == 0);
	EQUAL(store_test("--known known primary"), 2);
	shell_end();
#undef FUZZ
}

static void a_failure_is_minimized(void)
{
	store_begin();
	EQUAL(store_test("--latency 100 --rate 20 --key-count 1 --test-count 5 cached"), 1);
	EQUAL(shell("$ORDEAL shrink out/lin-kv.yaml --jobs 1 > small.yaml"), 0);
	EQUAL(shell("grep -E 'minimized from [0-9]{3,} to [123]?[0-9] events' small.yaml"), 0);
	EQUAL(shell("test $(grep -c '^ *- {at:' small.yaml) -le 2"), 0);
	CONTAINS(shell_text("small.yaml"), "nodes: 2");
	EQUAL(shell("$ORDEAL run small.yaml --no-plots"), 1);
	CONTAINS(shell_out(), "violated linearizability");
	shell_end();
}

CU_TestInfo maelstrom_tests[] = {
	{"fuzzing has the options of ordeal fuzz", fuzzing_has_the_options_of_ordeal_fuzz},
	{"the options become a scenario, which gives the same runs", options_become_a_scenario},
	{"bad options are refused, and nothing is written", bad_options_are_refused},
	{"sweep starts the program, and lint and report do not",
	 only_simulating_commands_start_the_program},
	{"errors in the section name their cause", the_section_is_validated},
	{"a malformed message is quoted, with the expected field", malformed_messages_are_quoted},
	{"only a definite error makes a write fail", only_definite_errors_fail},
	{"a program that never responds does not pass", a_silent_program_does_not_pass},
	{"of the proxies to services, only that to lin-kv is linearizable",
	 only_the_linearizable_service_is_correct},
	{"traces show the type and the body of each message", traces_show_types_and_bodies},
	{"transactions repeat keys, and replace them", transactions_repeat_and_replace_keys},
	{"--consistency-models selects the isolation level", consistency_models_select_the_level},
	{"an idle program that polls is suspended", a_polling_program_is_suspended},
	{"a power cut loses unsynced writes, and a kill does not",
	 a_power_cut_loses_unsynced_writes},
	{"fuzzing stays within the faults that the command names",
	 fuzzing_stays_within_the_named_faults},
	{"a failure is minimized to a few operations", a_failure_is_minimized},
	CU_TEST_INFO_NULL,
};
