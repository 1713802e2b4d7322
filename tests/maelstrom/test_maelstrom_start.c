/* The start of a Maelstrom test, and the nodes that answer no final read. */
#include "tests/cli/shell.h"
#include "tests/maelstrom/script.h"
#include "tests/tests.h"

static void a_missing_interpreter_is_no_violation(void)
{
	static const char *const cases[][2] = {
		{"#!/usr/bin/env no-such\n", "\"no-such\" is not in PATH"},
		{"#!/usr/bin/env -S no-such run\n", "\"no-such\" is not in PATH"},
		{"#! /usr/bin/env -Sno-such\n", "\"no-such\" is not in PATH"},
		{"#!/usr/bin/env -S A=1 no-such\n", "is missing"},
		{"#!/usr/bin/env -S -u A 'no-such'\n", "is missing"},
		{"#!/usr/bin/env --split-string=/no/such\n", "is missing"},
		{"#!/usr/bin/env sh -e\n", "is missing"},
		{"#!/usr/bin/env sh\r\n", "is missing"},
		{"#!/no/such\n", "cannot start"},
		{"#!/bin/sh\nexec no-such -jar node.jar\n", "no-such: not found"},
		{"#!/bin/sh\nexec /etc/passwd\n", "is not executable"}};

	shell_begin();
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		shell_file("node", cases[i][0]);
		EQUAL(shell("chmod +x node; $ORDEAL maelstrom test --bin node --jobs 1"), 2);
		CONTAINS(shell_err(), cases[i][1]);
	}
	EQUAL(script_test("[ $type = init ] || exit 127", "-w echo"), 1);
	shell_file("node", "#!/usr/bin/env -S sh -e\nexit 5\n");
	EQUAL(shell("chmod +x node; $ORDEAL maelstrom test --bin node --jobs 1 --no-plots"), 1);
	shell_end();
}

static void nodes_differ_in_process_id_and_starting_time(void)
{
	shell_begin();
	EQUAL(script_test("members=\"\\\"id\\\":[$$,$((n += 1))],\"", "-w unique-ids"), 0);
	EQUAL(script_test("members=\"\\\"id\\\":[$started,$((n += 1))],\"", "-w unique-ids"), 0);
	EQUAL(script_test("members=\"\\\"id\\\":[\\\"$RUST_LOG\\\",$((n += 1))],\"",
			  "-w unique-ids"),
	      1);
	CONTAINS(shell_out(), "debug");
	shell_end();
}

/* The second node needs longer for `init` than a client waits for a response. */
static void clients_wait_for_every_node(void)
{
	static const char slow[] = "[ $type$me = initn1 ] && sleep 6; "
				   "members=\"\\\"id\\\":\\\"$me$((n += 1))\\\",\"";
	static const char early[] = "grep -E '\"time\":([0-5][0-9]{9}|[0-9]{1,9})[,}]' "
				    "out/latest/history.jsonl";

	shell_begin();
	EQUAL(script_test(slow, "-w unique-ids --availability total --time-limit 7"), 0);
	EQUAL(shell(early), 1);
	shell_file("s.yaml", "scenario: 1\nname: s\ncluster: {nodes: 2}\nrun: {duration: 7s}\n"
			     "maelstrom: {command: ./node, workload: unique-ids}\n"
			     "workload:\n  clients: 2\n  script:\n"
			     "    - {at: 0s, client: c1, asks: n1, to: generate k0}\n"
			     "    - {at: 1s, client: c2, asks: n2, to: generate k0}\n");
	EQUAL(shell("$ORDEAL run s.yaml --jobs 1 --no-plots"), 0);
	EQUAL(shell(early), 1);
	EQUAL(shell("grep -c '\"type\":\"ok\"' out/latest/history.jsonl"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "4\n"); /* The service check adds one for each node. */
	shell_end();
}

/* The first node sends a message while the second one still handles `init`. */
static void held_messages_follow_the_topology(void)
{
	shell_begin();
	script_test("echo $me got $type >&2; case $type$me in initn1) sleep 1;; hello*) return 1;; "
		    "topologyn0) echo "
		    "'{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"type\":\"hello\"}}';; "
		    "esac",
		    "-w broadcast --rate 0");
	EQUAL(shell("sed -n 's/.*n1 got //p' out/latest/node-log.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "init\ntopology\nhello\n");
	shell_end();
}

/* For each request, the first node sends two messages. The log has the event that handles each. */
static void messages_sometimes_arrive_together(void)
{
	shell_begin();
	EQUAL(script_test("m='{\"src\":\"n0\",\"dest\":\"n1\",\"body\":{\"type\":\"hi\"}}'; "
			  "case $type$me in hi*) echo hi >&2; return 1;; "
			  "generaten0) printf '%s\\n' $m $m;; esac; "
			  "members=\"\\\"id\\\":\\\"$me$((n += 1))\\\",\"",
			  "-w unique-ids --rate 30 --concurrency 1"),
	      0);
	EQUAL(shell("grep -o '#[0-9]*' out/latest/node-log.txt | uniq -c | sed 's/#.*//' | "
		    "sort -u | xargs"),
	      0);
	CONTAINS(shell_out(), "1 2");
	shell_end();
}

/* Only the first node accepts adds, and the second one refuses reads too. */
static void a_node_without_a_final_read_does_not_pass(void)
{
	shell_begin();
	EQUAL(script_test(
		      "[ $me = n1 -a $type != init ] && { echo '{\"src\":\"n1\",\"dest\":\"'$src"
		      "'\",\"body\":{\"type\":\"error\",\"code\":11,\"in_reply_to\":'$id'}}'; "
		      "return 1; }; [ $type = add ] && { rest=${line#*'\"delta\":'}; "
		      "sum=$((sum + ${rest%%,*})); }; members=\"\\\"value\\\":${sum:-0},\"",
		      "-w g-counter"),
	      3);
	CONTAINS(shell_out(), "workload-property: the final read on line");
	shell_end();
}

CU_TestInfo maelstrom_start_tests[] = {
	{"a missing interpreter is no violation", a_missing_interpreter_is_no_violation},
	{"nodes differ in their process IDs and starting times",
	 nodes_differ_in_process_id_and_starting_time},
	{"clients wait until every node is initialized", clients_wait_for_every_node},
	{"messages that waited for init follow the topology", held_messages_follow_the_topology},
	{"messages of one instant sometimes arrive together", messages_sometimes_arrive_together},
	{"a node that answers no final read does not pass",
	 a_node_without_a_final_read_does_not_pass},
	CU_TEST_INFO_NULL,
};
