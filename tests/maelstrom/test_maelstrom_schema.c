/* Warnings about the messages that Maelstrom would reject. */
#include "sim/maelstrom/message.h"
#include "sim/maelstrom/schema.h"
#include "tests/cli/shell.h"
#include "tests/maelstrom/script.h"
#include "tests/maelstrom/store.h"
#include "tests/maelstrom/workloads.h"
#include "tests/tests.h"

/* Replaces each ' by ". The result is valid until the next call. */
static const char *requote(const char *text)
{
	static char copy[600];

	snprintf(copy, sizeof(copy), "%s", text);
	for (char *quote; (quote = strchr(copy, '\''));)
		*quote = '"';
	return copy;
}

/* `expected` is NULL if Maelstrom accepts the text. `workload` is NULL for a whole message. */
static void expect_objection(const char *workload, const char *text, const char *expected)
{
	json_t *value = maelstrom_json_parse(requote(text), strlen(text));
	json_t *objections = workload ? maelstrom_schema_check_response(
						catalog_workload_named(workload), value)
				      : maelstrom_schema_check_message(value);

	EQUAL(json_array_size(objections), expected ? 1 : 0);
	if (expected && json_array_size(objections))
		CONTAINS(json_string_value(json_array_get(objections, 0)), requote(expected));
	json_decref(objections);
	json_decref(value);
}

static void messages_follow_the_schemas(void)
{
	static const char *const rows[][3] = {
		{NULL, "{'src':'a','dest':'b','body':{'x':1.5},'id':18446744073709551615}", NULL},
		{NULL, "{'src':'a','dest':'b','body':{},'time':5}", "member 'time'"},
		{NULL, "{'src':'a','dest':'b','body':{},'id':null}", "'id' is not an integer"},
		{"echo", "{'type':'init_ok','node_id':'n1','msg_id':null}", NULL},
		{"echo", "{'type':'error','code':11,'cause':1.5}", NULL},
		{"echo", "{'type':'error','code':11.0}", "indefinite"},
		{"echo", "{'type':'echo_ok','echo':1.5,'msg_id':1,'in_reply_to':1}", NULL},
		{"echo", "{'type':'echo_ok','msg_id':null}", "'msg_id' that is not an integer"},
		{"echo", "{'type':'echo_ok','in_reply_to':1.0}", "float in 'in_reply_to'"},
		{"unique-ids", "{'type':'generate_ok','id':[0.5]}", NULL},
		{"broadcast", "{'type':'topology_ok','topology':{}}", "in_reply_to and msg_id"},
		{"broadcast", "{'type':'broadcast_ok','messages':[]}", "member 'messages'"},
		{"broadcast", "{'type':'read_ok','messages':null}", NULL},
		{"broadcast", "{'type':'read_ok','messages':[1,2.0]}", "float in 'messages'"},
		{"g-set", "{'type':'read_ok','value':[],'messages':[]}", "msg_id and value"},
		{"g-counter", "{'type':'read_ok','value':1e2}", "float in 'value'"},
		{"pn-counter", "{'type':'add_ok','value':1}", "member 'value'"},
		{"lin-kv", "{'type':'read_ok','key':1,'value':null}", "member 'key'"},
		{"lin-kv", "{'type':'cas_ok','value':1}", "member 'value'"},
		{"txn-list-append", "{'type':'txn_ok','txn':[['r',1,[2.0]]]}", "float in 'txn'"},
		{"txn-rw-register", "{'type':'txn_ok','txn':[['r',1,null]]}", NULL},
		{"kafka", "{'type':'send_ok','offset':1.0}", "float in 'offset'"},
		{"kafka", "{'type':'poll_ok','msgs':null}", "null in 'msgs'"},
		{"kafka", "{'type':'poll_ok','msgs':{'1':null}}", NULL},
		{"kafka", "{'type':'poll_ok','msgs':{'1':[[0.0,1]]}}", "float in 'msgs'"},
		{"kafka", "{'type':'commit_offsets_ok','offsets':{}}", "member 'offsets'"},
		{"kafka", "{'type':'list_committed_offsets_ok','offsets':null}", "send {}"}};

	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		expect_objection(rows[i][0], rows[i][1], rows[i][2]);
}

#define IDS "members=\"\\\"id\\\":\\\"$me$((n += 1))\\\",\"; "

/* The first node also writes `line` for each request of the workload. */
static int test_with_line(const char *line)
{
	char handler[700];

	snprintf(handler, sizeof(handler),
		 IDS "[ $type$me = generaten0 ] && echo '%s'; [ ${src#c} != $src ]", requote(line));
	return script_test(handler, "-w unique-ids");
}

static void a_rejected_message_warns_and_the_test_goes_on(void)
{
	static const char *const rows[][2] = {
		{"", "blank line"},
		{"{'src':'n0','dest':'n1','body':{},'time':5}", "\"time\""},
		{"{'src':'n0','dest':'c0','body':{}}", "client that sent `init`"},
		{"{'src':'n0','dest':'c77','body':{}}", "has sent no request"},
		{"{'src':'c77','dest':'lin-tso','body':{'type':'ts'}}", "has sent no request"},
		{"{'src':'n0','dest':'seq-kv','body':{'type':'error','code':10}}",
		 "seq-kv ignored a message of the type \"error\""},
		{"{'src':'n0','dest':'lin-tso','body':{'type':'read'}}", "lin-tso ignored"},
		{"{'src':'n0','dest':'lww-kv','body':{'type':'cas','create_if_not_exists':1}}",
		 "lww-kv ignores"}};

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		EQUAL(test_with_line(rows[i][0]), 0);
		CONTAINS(shell_err(), rows[i][1]);
	}
	EQUAL(test_with_line("{'src':'lin-kv','dest':'n1'}"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	EQUAL(script_test(IDS "members=\"$members\\\"x$n\\\":0,\"", "-w unique-ids --rate 40"), 0);
	CONTAINS(shell_err(), "`generate_ok` with the member \"x2\"");
	CONTAINS(shell_err(), "further warnings");
	CONTAINS(shell_text("out/latest/verdict.json"), "Maelstrom rejects `generate_ok`");
	shell_end();
}

static void a_late_response_warns_if_maelstrom_has_closed_its_client(void)
{
	static const char handler[] =
		"[ $type = init ] || [ $slept ] || { slept=1; sleep 6; }; "
		"rest=${line#*'\"echo\":'}; " IDS
		"[ $type = echo ] && members=\"\\\"echo\\\":${rest%%,*},\"; :";

	shell_begin();
	script_test(handler, "-w echo --time-limit 8");
	CONTAINS(shell_err(), "a response to `echo` after the timeout");
	EQUAL(script_test(handler, "-w unique-ids --time-limit 8"), 0);
	CU_ASSERT_STRING_EQUAL(shell_err(), "");
	shell_end();
}

static void correct_programs_get_no_warning(void)
{
	workloads_begin();
	for (const struct catalog_workload *const *row = catalog_workloads; *row; row++)
		if (!(*row)->app && !(*row)->servers_only) {
			EQUAL(workloads_test((*row)->name, false, ""), 0);
			CU_ASSERT_STRING_EQUAL(shell_err(), "");
		}
	shell_end();
	store_begin();
	for (const struct catalog_workload *const *row = catalog_workloads; *row; row++)
		if ((*row)->app) {
			EQUAL(store_test("-w %s --concurrency 2n", (*row)->name), 0);
			CU_ASSERT_PTR_NULL(strstr(shell_err(), "Maelstrom rejects"));
		}
	shell_end();
}

CU_TestInfo maelstrom_schema_tests[] = {
	{"messages are compared with Maelstrom's schemas", messages_follow_the_schemas},
	{"a message that Maelstrom rejects causes a warning, and the test goes on",
	 a_rejected_message_warns_and_the_test_goes_on},
	{"a late response causes a warning if Maelstrom has closed its client",
	 a_late_response_warns_if_maelstrom_has_closed_its_client},
	{"correct programs get no warning", correct_programs_get_no_warning},
	CU_TEST_INFO_NULL,
};
