/* The clients of Maelstrom's workloads from echo to kafka. */
#include "sim/workload/catalog/catalog.h"
#include "sim/workload/catalog/topology.h"
#include "tests/cli/shell.h"
#include "tests/maelstrom/workloads.h"
#include "tests/tests.h"

/* Parses JSON in which ' stands for ". */
static json_t *parse(const char *text)
{
	char copy[400];

	snprintf(copy, sizeof(copy), "%s", text);
	for (char *quote; (quote = strchr(copy, '\''));)
		*quote = '"';
	return json_loads(copy, 0, NULL);
}

/* Takes `actual`. */
static void expect_json(json_t *actual, const char *text)
{
	json_t *expected = parse(text);

	CU_ASSERT(json_equal(actual, expected));
	json_decref(expected);
	json_decref(actual);
}

static void topologies_are_those_of_maelstrom(void)
{
	static const char *const rows[][2] = {
		{"grid", "{'a':['d','b'],'b':['e','c','a'],'c':['b'],'d':['a','e'],'e':['b','d']}"},
		{"line", "{'a':['b'],'b':['a','c'],'c':['b','d'],'d':['c','e'],'e':['d']}"},
		{"tree", "{'a':['b','c'],'b':['a','d','e'],'c':['a'],'d':['b'],'e':['b']}"},
		{"tree3", "{'a':['b','c','d'],'b':['a','e'],'c':['a'],'d':['a'],'e':['b']}"},
		{"total", "{'a':['b','c','d','e'],'b':['a','c','d','e'],'c':['a','b','d','e'],"
			  "'d':['a','b','c','e'],'e':['a','b','c','d']}"},
	};
	json_t *nodes = parse("['a','b','c','d','e']");

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		expect_json(catalog_topology(rows[i][0], nodes), rows[i][1]);
	json_decref(nodes);
	nodes = parse("['a']");
	expect_json(catalog_topology("line", nodes), "{}");
	expect_json(catalog_topology("grid", nodes), "{'a':[]}");
	json_decref(nodes);
}

static enum catalog_outcome respond(const char *workload, struct catalog_call *call,
				    const char *text)
{
	json_t *body = parse(text);
	enum catalog_outcome outcome = catalog_workload_named(workload)->response(call, body);

	json_decref(body);
	return outcome;
}

static void a_malformed_response_names_its_field(void)
{
	static const struct {
		const char *workload;
		unsigned operation;
		const char *body, *field; /* `field` is NULL if the body is valid. */
	} rows[] = {
		{"echo", 0, "{}", "\"echo\""},
		{"unique-ids", 0, "{'uid':1}", "\"id\""},
		{"broadcast", 1, "{'value':[]}", "\"messages\""},
		{"broadcast", 1, "{'messages':null}", NULL},
		{"g-set", 1, "{'value':3}", "\"value\""},
		{"g-counter", 1, "{'value':1.5}", "\"value\""},
		{"pn-counter", 1, "{'value':-2.0}", NULL},
		{"kafka", 0, "{'offset':'1'}", "\"offset\""},
		{"kafka", 1, "{'msgs':{'0':[1,2]}}", "\"msgs\""},
		{"kafka", 1, "{'msgs':{'0':null}}", NULL},
		{"kafka", 2, "{'offsets':{'0':null}}", "\"offsets\""},
	};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct catalog_call call = {.operation = rows[i].operation,
					    .memory = json_object(),
					    .shared = json_object()};

		EQUAL(respond(rows[i].workload, &call, rows[i].body),
		      rows[i].field ? CATALOG_MALFORMED : CATALOG_OK);
		if (rows[i].field)
			CONTAINS(call.expectation, rows[i].field);
		json_decref(call.result);
		json_decref(call.memory);
		json_decref(call.shared);
	}
}

static void both_dialects_of_lin_kv_read_whole_numbers(void)
{
	const struct catalog_workload *dialects[] = {catalog_workload_named("lin-kv"),
						     &catalog_client_kv};
	json_t *whole = parse("{'value':7.0}"), *fraction = parse("{'value':7.5}");

	for (size_t i = 0; i < sizeof(dialects) / sizeof(dialects[0]); i++) {
		struct catalog_call call = {.operation = REGISTER_READ};

		EQUAL(dialects[i]->response(&call, fraction), CATALOG_MALFORMED);
		EQUAL(dialects[i]->response(&call, whole), CATALOG_OK);
		EQUAL(json_integer_value(call.result), 7);
		json_decref(call.result);
	}
	json_decref(whole);
	json_decref(fraction);
}

static void a_consumer_commits_and_ignores_late_polls(void)
{
	const struct catalog_workload *kafka = catalog_workload_named("kafka");
	struct catalog_call assign = {.operation = 2,
				      .key = 7,
				      .value = 1,
				      .memory = json_object(),
				      .shared = json_object()};
	struct catalog_call late = assign, poll = assign, next = assign;

	late.operation = poll.operation = next.operation = 1;
	late.value = 2;
	poll.value = 3;
	next.value = 4;
	expect_json(kafka->request(&assign), "{'type':'list_committed_offsets','keys':['7']}");
	EQUAL(respond("kafka", &assign, "{'offsets':{}}"), CATALOG_OK);
	expect_json(kafka->request(&late), "{'type':'poll','offsets':{'7':0}}");
	expect_json(kafka->request(&poll), "{'type':'poll','offsets':{'7':0}}");
	EQUAL(respond("kafka", &poll, "{'msgs':{'7':[[3,1],[5,2]]}}"), CATALOG_CONTINUE);
	poll.step++;
	expect_json(kafka->request(&poll), "{'type':'commit_offsets','offsets':{'7':5}}");
	EQUAL(respond("kafka", &poll, "{}"), CATALOG_OK);
	EQUAL(respond("kafka", &late, "{'msgs':{'7':[[3,1],[5,2],[8,3]]}}"), CATALOG_FAILED);
	expect_json(kafka->request(&next), "{'type':'poll','offsets':{'7':6}}");
	expect_json(poll.result, "{'value':[['poll',{'7':[[3,1],[5,2]]}]]}");
	json_decref(assign.result);
	json_decref(assign.memory);
	json_decref(assign.shared);
}

static void a_consumer_catches_up_with_other_producers(void)
{
	const struct catalog_workload *kafka = catalog_workload_named("kafka");
	struct catalog_call send = {
		.key = 7, .value = 1, .memory = json_object(), .shared = json_object()};
	struct catalog_call assign = {
		.operation = 2, .key = 1, .memory = json_object(), .shared = send.shared};
	struct catalog_call catch_up = assign, poll = assign;

	catch_up.operation = 3;
	poll.operation = 1;
	EQUAL(respond("kafka", &send, "{'offset':0}"), CATALOG_OK);
	expect_json(kafka->request(&assign), "{'type':'list_committed_offsets','keys':['1']}");
	expect_json(kafka->request(&catch_up),
		    "{'type':'list_committed_offsets','keys':['1','7']}");
	EQUAL(respond("kafka", &catch_up, "{'offsets':{}}"), CATALOG_OK);
	expect_json(kafka->request(&poll), "{'type':'poll','offsets':{'1':0,'7':0}}");
	EQUAL(respond("kafka", &poll, "{'msgs':{'7':[[0,1]]}}"), CATALOG_CONTINUE);
	poll.step++;
	EQUAL(respond("kafka", &poll, "{}"), CATALOG_OK);
	expect_json(kafka->request(&catch_up), "{'type':'list_committed_offsets','keys':['1']}");
	json_decref(send.result);
	json_decref(catch_up.result);
	json_decref(poll.result);
	json_decref(send.memory);
	json_decref(assign.memory);
	json_decref(send.shared);
}

/* The counts are within three standard deviations of 500. */
static void bursts_keep_the_rate(void)
{
	workloads_begin();
	for (int clients = 1; clients <= 6; clients += 5) {
		char options[80];

		snprintf(options, sizeof(options), "--concurrency %d --time-limit 10", clients);
		EQUAL(workloads_test("echo", false, options), 0);
		EQUAL(shell("n=$(grep -c invoke out/latest/history.jsonl); "
			    "test $n -gt 433 && test $n -lt 567"),
		      0);
	}
	shell_end();
}

static void requests_reach_a_node_together(void)
{
	static const char options[] = "--node-count 1 --concurrency 4n --rate 200 --time-limit 10";

	workloads_begin();
	for (int seed = 1; seed <= 3; seed++) {
		char line[100];

		snprintf(line, sizeof(line), "%s --seed %d", options, seed);
		EQUAL(workloads_test_flaw("unique-ids", "racy", line), 1);
		CONTAINS(shell_out(), "duplicate-id");
	}
	EQUAL(workloads_test_flaw("unique-ids", "racy", "--node-count 1 --concurrency 1"), 0);
	shell_end();
}

/* On a line of three nodes, a message needs 200 ms from one end to the other. */
static void stable_latencies_follow_the_topology(void)
{
	workloads_begin();
	EQUAL(workloads_test("broadcast", false, "--latency 100 --rate 200 --topology line"), 0);
	CONTAINS(shell_out(), "stable after p50 ");
	CONTAINS(shell_out(), "max 19");
	CONTAINS(shell_out(), "\nPASS: safe, consistent and usefulness in ");
	EQUAL(workloads_test("broadcast", false, "--latency 100 --rate 200 --topology total"), 0);
	CONTAINS(shell_out(), "max 9");
	EQUAL(shell("$ORDEAL check out/latest"), 0);
	CONTAINS(shell_out(), "max 9");
	shell_end();
}

static void kafka_replaces_keys_and_polls_them_all(void)
{
	workloads_begin();
	EQUAL(workloads_test("kafka", false, "--key-count 1 --max-writes-per-key 7"), 0);
	CONTAINS(shell_text("out/latest/history.jsonl"), "[[\"send\",\"3\",[6,");
	CU_ASSERT_PTR_NULL(strstr(shell_text("out/latest/history.jsonl"), "[[\"send\",\"3\",[7,"));
	EQUAL(shell("$ORDEAL check out/latest"), 0);
	CONTAINS(shell_out(), "never polled: 0");
	shell_end();
}

static void a_run_without_final_reads_does_not_hold(void)
{
	workloads_begin();
	EQUAL(workloads_test("g-set", false, "--scenario s.yaml"), 0);
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --set run.max_events=150"), 3);
	EQUAL(shell("$ORDEAL check out/latest"), 3);
	CONTAINS(shell_out(), "no final read has a result");
	EQUAL(workloads_test("g-counter", false, "--rate 0"), 3);
	shell_end();
}

static void reports_show_real_arguments_and_results(void)
{
	workloads_begin();
	EQUAL(workloads_test("broadcast", true,
			     "--scenario s.yaml --nemesis partition --nemesis-interval 0.5"),
	      1);
	shell_file("report", shell_out());
	EQUAL(shell("grep -E '^> +[0-9.]+s +[1-9][0-9]* +n[0-9] .* of the history$' report"), 0);
	EQUAL(shell("cd out/latest && grep -E 'k0|\"key\"|: null' trace.txt messages.jsonl"), 1);
	EQUAL(shell("grep -E 'operation [0-9]+: [0-9]+ elements' out/latest/messages.jsonl"), 0);
	/* A client's request takes no time, even if it is a final read. */
	EQUAL(shell("grep '\"class\":\"request\"' out/latest/trace.jsonl > requests"), 0);
	EQUAL(shell("grep -Ev '\"time\":(\"[0-9]+\").*\"departure_time\":\\1' requests"), 1);
	EQUAL(shell("grep '\"key\"' requests"), 1);
	shell("$ORDEAL shrink s.yaml --seed 1 --jobs 1 --shrink-budget 30 > small.yaml");
	/* The timeline is long, but has the request of the element that was lost. */
	CONTAINS(shell_text("small.yaml"), " lines omitted ...");
	EQUAL(shell("lost=$(tr -d '#\\n' < small.yaml | sed -E 's/.* lacks ([0-9]+),.*/\\1/'); "
		    "grep \": broadcast $lost$\" small.yaml"),
	      0);
	CONTAINS(shell_text("small.yaml"), "notes: {\"type\":\"broadcast\",\"message\":");
	EQUAL(shell("grep -E 'init|topology_ok|ready for' small.yaml"), 1);
	EQUAL(workloads_test("g-counter", false, "--scenario counter.yaml"), 0);
	EQUAL(shell("$ORDEAL run counter.yaml --trace --no-plots"), 0);
	EQUAL(shell("grep -E ' request .*: add$' out/latest/trace.txt"), 0);
	shell_end();
}

CU_TestInfo maelstrom_workloads_tests[] = {
	{"the topologies are those of Maelstrom", topologies_are_those_of_maelstrom},
	{"a malformed response names its field", a_malformed_response_names_its_field},
	{"both dialects of lin-kv read 7.0 as 7", both_dialects_of_lin_kv_read_whole_numbers},
	{"a consumer commits its polls, and ignores late ones",
	 a_consumer_commits_and_ignores_late_polls},
	{"a consumer catches up with other producers", a_consumer_catches_up_with_other_producers},
	{"bursts keep the rate", bursts_keep_the_rate},
	{"requests reach a node together, and expose a race", requests_reach_a_node_together},
	{"stable latencies follow the topology", stable_latencies_follow_the_topology},
	{"kafka replaces its keys, and finally polls them all",
	 kafka_replaces_keys_and_polls_them_all},
	{"a run without final reads does not hold", a_run_without_final_reads_does_not_hold},
	{"reports show the real arguments, results and times",
	 reports_show_real_arguments_and_results},
	CU_TEST_INFO_NULL,
};
