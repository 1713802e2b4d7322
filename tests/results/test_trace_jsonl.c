/* trace.jsonl, as a program that follows sim/docs/reference/trace-format.md reads it. */
#include <jansson.h>

#include "sim/world/trace/decode.h"
#include "tests/plugin/outsiders.h"
#include "tests/tests.h"

static const char raft_yaml[] = "scenario: 1\nname: traced\n"
				"cluster: {protocol: raft, nodes: 3, app: kv}\n"
				"workload: {clients: 2, rate: 20/s, arrival: constant}\n"
				"faults: [{at: 1s, crash: n2, for: 200ms}]\n"
				"run: {duration: 3s, seeds: 1}\nplots: []\n";

/* Returns the records of the latest run as a new array. */
static json_t *read_trace(void)
{
	char path[4096], *line = NULL;
	size_t capacity = 0;
	json_t *records = json_array();

	snprintf(path, sizeof(path), "%s/out/latest/trace.jsonl", getenv("T"));
	FILE *file = fopen(path, "re");

	CU_ASSERT_PTR_NOT_NULL(file);
	if (!file)
		return records;
	while (getline(&line, &capacity, file) > 0)
		EQUAL(json_array_append_new(records,
					    json_loads(line, JSON_REJECT_DUPLICATES, NULL)),
		      0);
	free(line);
	fclose(file);
	return records;
}

static const char *text_of(const json_t *object, const char *key)
{
	const char *text = json_string_value(json_object_get(object, key));

	return text ? text : "";
}

static json_int_t number_of(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

/* Returns the first record that has all members of `pattern`, which is JSON with ' for ". */
static json_t *find(const json_t *records, const char *pattern)
{
	char text[512];
	json_t *found = NULL;

	snprintf(text, sizeof(text), "%s", pattern);
	for (char *quote; (quote = strchr(text, '\''));)
		*quote = '"';
	json_t *wanted = json_loads(text, 0, NULL);

	CU_ASSERT_PTR_NOT_NULL(wanted);
	for (size_t i = 0; !found && i < json_array_size(records); i++) {
		json_t *record = json_array_get(records, i), *merged = json_copy(record);

		json_object_update(merged, wanted);
		found = json_equal(merged, record) ? record : NULL;
		json_decref(merged);
	}
	json_decref(wanted);
	return found;
}

/* Merges the state records of a node up to an event into a new object. */
static json_t *state_after(const json_t *records, const char *node, json_int_t event)
{
	json_t *state = json_object();

	for (size_t i = 0; i < json_array_size(records); i++) {
		json_t *record = json_array_get(records, i);

		if (strcmp(text_of(record, "node"), node) != 0 ||
		    number_of(record, "event") > event)
			continue;
		json_object_update(state, json_object_get(record, "inspectors"));
		json_object_update(state, json_object_get(record, "indexes"));
	}
	return state;
}

static void a_failing_run_has_a_complete_trace(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run \"$HERE\"/scenarios/zoo/11-leader-grants-votes.yaml --no-plots "
		    "--jobs 1"),
	      0);
	json_t *records = read_trace();
	const json_t *end = json_array_get(records, json_array_size(records) - 1);

	CU_ASSERT(find(records, "{'kind':'header','format':'ordeal-trace','version':1}") ==
		  json_array_get(records, 0));
	CU_ASSERT(*text_of(find(records, "{'kind':'violation','checker':'vote-once'}"), "rule"));
	CU_ASSERT_STRING_EQUAL(text_of(end, "kind"), "end");
	EQUAL(strlen(text_of(end, "fingerprint")), 16);
	CONTAINS(shell_text("out/latest/verdict.json"), text_of(end, "fingerprint"));
	CONTAINS(shell_text("out/latest/messages.jsonl"),
		 "\"led\":true,\"kind\":\"deliver\",\"class\":\"protocol\"");
	EQUAL(shell("test -e out/latest/.trace-spool"), 1);
	json_decref(records);
	shell_end();
}

static void faults_and_causes_are_typed(void)
{
	char pattern[128];

	shell_begin();
	shell_file("raft.yaml", raft_yaml);
	EQUAL(shell("$ORDEAL run raft.yaml --trace"), 0);
	json_t *records = read_trace();
	const json_t *vote = find(records, "{'kind':'deliver','type':'RequestVote'}");
	const json_t *elected = find(records, "{'kind':'observation','type':'leader-elected'}");
	const json_t *heartbeat = find(records, "{'kind':'timer','type':'heartbeat'}");

	snprintf(pattern, sizeof(pattern), "{'kind':'timer','node':'%s','event':%lld}",
		 text_of(vote, "from"), number_of(vote, "sent"));
	CU_ASSERT_STRING_EQUAL(text_of(find(records, pattern), "type"), "election");
	CU_ASSERT(number_of(elected, "event") > 0);
	EQUAL(number_of(heartbeat, "cause"), number_of(elected, "event"));
	CU_ASSERT_PTR_NOT_NULL(
		find(records,
		     "{'kind':'fault-begin','type':'crash','nodes':['n2'],'time':'1000000000'}"));
	CU_ASSERT_PTR_NOT_NULL(find(records, "{'kind':'state','node':'n2','status':'down'}"));
	CU_ASSERT_PTR_NOT_NULL(find(records, "{'kind':'lost','to':'n2'}"));
	CU_ASSERT_PTR_NOT_NULL(find(records, "{'kind':'boot','node':'n2','type':'restart'}"));
	CU_ASSERT_PTR_NOT_NULL(find(records, "{'entries':[{'index':'1','term':'1','count':1}]}"));
	EQUAL(json_array_size(json_object_get(find(records, "{'class':'request','operation':'9'}"),
					      "command")),
	      1);
	json_decref(records);
	shell_end();
}

static void a_range_starts_with_the_complete_state(void)
{
	static const char *const nodes[] = {"n1", "n2", "n3"};

	shell_begin();
	shell_file("raft.yaml", raft_yaml);
	EQUAL(shell("$ORDEAL run raft.yaml --trace"), 0);
	json_t *whole = read_trace();

	EQUAL(shell("$ORDEAL run raft.yaml --trace-events 500..520"), 0);
	json_t *part = read_trace();

	CU_ASSERT_PTR_NOT_NULL(find(part, "{'first_event':500,'last_event':520}"));
	for (size_t i = 1; i + 1 < json_array_size(part); i++) {
		json_int_t event = number_of(json_array_get(part, i), "event");

		CU_ASSERT(i <= 3 ? event == 499 : event >= 500 && event <= 520);
	}
	for (json_int_t event = 499; event <= 520; event++) {
		json_t *expected = state_after(whole, nodes[event % 3], event);
		json_t *actual = state_after(part, nodes[event % 3], event);

		CU_ASSERT(strtol(text_of(actual, "commit"), NULL, 10) > 0);
		CU_ASSERT(json_equal(actual, expected));
		json_decref(expected);
		json_decref(actual);
	}
	json_decref(whole);
	json_decref(part);
	shell_end();
}

#define RUN_MINE "$ORDEAL run mine.yaml --plugin ./mine.so --seed 1 "

static void faulty_inspectors_and_odd_notes_do_not_change_a_run(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	plug_in_write("#define GET(f) static uint64_t f(const struct env *e, const void *s)\n"
		      "GET(large) { static volatile int calls; calls++; return UINT64_MAX; }\n"
		      "GET(crash) { return *(volatile int *)0; }\n"
		      "GET(misuse) { return env_random((struct env *)e, 9); }\n",
		      "env_note(env, \"</script>\\\"\\\\\\n\\377\\303\\251\");",
		      ".inspectors = (const struct inspector[]){{\"crash\", crash}, "
		      "{\"misuse\", misuse}, {\"large\", large}, {0}},");
	EQUAL(shell("make -s mine.so CFLAGS=-w && " RUN_MINE
		    "--until 500ms && cp out/latest/verdict.json untraced.json && " RUN_MINE
		    "--until 500ms --trace && cmp out/latest/verdict.json untraced.json"),
	      0);
	json_t *records = read_trace();

	CU_ASSERT_PTR_NOT_NULL(find(records, "{'node':'n2','inspectors':{'crash':null,'misuse':"
					     "null,'large':'18446744073709551615'}}"));
	CU_ASSERT_STRING_EQUAL(text_of(find(records, "{'kind':'note'}"), "text"),
			       "</script>\"\\\n\357\277\275\303\251");
	EQUAL(shell("grep '<' out/latest/trace.jsonl"), 1);
	json_decref(records);
	shell_end();
}

static void an_invalid_free_names_its_callers(void)
{
	static const char *const bodies[] = {
		"env_free(env, block); env_free(env, block);",
		"env_free(env, block); env_realloc(env, block, 8);",
		"env_free(env, block + 32);",
		"env_free(env, &block);",
		"env_free(env, (void *)64);",
	};
	char function[256], command[128];

	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	for (size_t i = 0; i < sizeof(bodies) / sizeof(bodies[0]); i++) {
		snprintf(function, sizeof(function),
			 "static void discard(struct env *env, char *block) { %s }", bodies[i]);
		plug_in_write(function, "discard(env, env_alloc(env, 64));", "");
		EQUAL(shell("cc -g -shared -fPIC -I\"$HERE\" mine.c -o mine.so && " RUN_MINE), 1);
		CONTAINS(shell_out(), "discard");
		json_t *records = read_trace();
		const json_t *frame = find(records, "{'depth':0,'function':'discard'}");

		CU_ASSERT_PTR_NOT_NULL(find(records, "{'depth':1,'function':'on_request'}"));
		snprintf(command, sizeof(command), "addr2line -e mine.so %llx",
			 strtoull(text_of(frame, "address"), NULL, 10));
		EQUAL(shell(command), 0);
		CONTAINS(shell_out(), "mine.c:2");
		json_decref(records);
	}
	shell_end();
}

static void a_frame_in_a_header_names_the_header(void)
{
	outsiders_begin();
	shell_file("mine.yaml", mine_yaml);
	shell_file("discard.h", "static void discard(struct env *env, char *block)\n"
				"{ env_free(env, block + 32); }\n");
	plug_in_write("#include \"discard.h\"", "discard(env, env_alloc(env, 64));", "");
	EQUAL(shell("cc -g -shared -fPIC -I\"$HERE\" mine.c -o mine.so && " RUN_MINE), 1);
	CONTAINS(shell_text("out/latest/trace.txt"), "discard.h:2");
	CONTAINS(shell_text("out/latest/trace.txt"), "mine.c:7");
	shell_end();
}

static void only_text_is_shown_as_text(void)
{
	EQUAL(decode_text("{\"term\":3}", 10, 200), 10);
	EQUAL(decode_text("a\xC3\xA9", 3, 2), 1); /* A character is never split. */
	EQUAL(decode_text("name\0\0\0", 8, 200), 4);
	EQUAL(decode_text("A\0\0\0\0\0\0", 8, 200), 0);
	EQUAL(decode_text("text\0text", 9, 2), 0);
	EQUAL(decode_text("text\x1B[2J", 8, 2), 0);
	EQUAL(decode_text("text\xFF", 5, 2), 0);
}

static void a_text_payload_is_in_both_traces(void)
{
	shell_begin();
	shell_file("node.py",
		   "import base64, json\n"
		   "payloads = [b'{\"term\":3}\\n', b'\\xff\\x01', b'y' * 2000]\n"
		   "hello = {'version': 1, 'name': 'text', 'timeout': 1, 'messages': ['Hi']}\n"
		   "sends = [{'do': 'send', 'to': 1, 'type': 'Hi',\n"
		   "          'data': base64.b64encode(one).decode()} for one in payloads]\n"
		   "replies = open(4, 'w')\n"
		   "for event in map(json.loads, open(3)):\n"
		   "    reply = {'hello': hello, 'boot': sends}.get(event['event'], [])\n"
		   "    print(json.dumps(reply), file=replies, flush=True)\n");
	shell_file("s.yaml", "scenario: 1\nname: s\nworkload: {clients: 0}\nexpect: [safe]\n"
			     "cluster: {exec: python3 node.py, nodes: 2, app: kv}\n"
			     "run: {duration: 100ms, seeds: 1}\n");
	EQUAL(shell("$ORDEAL run s.yaml --no-plots --trace"), 0);
	CONTAINS(shell_text("out/latest/trace.txt"), " data='{\"term\":3}\\n'\n");
	CONTAINS(shell_text("out/latest/trace.txt"), " data=(2 bytes, #");
	CONTAINS(shell_text("out/latest/trace.txt"), "yyy'...(2000 bytes, #");
	json_t *records = read_trace();

	CU_ASSERT_STRING_EQUAL(text_of(find(records, "{'payload_size':'11'}"), "payload_utf8"),
			       "{\"term\":3}\n");
	CU_ASSERT_STRING_EQUAL(text_of(find(records, "{'payload_size':'2'}"), "payload_utf8"), "");
	EQUAL(strlen(text_of(find(records, "{'payload_shortened':true}"), "payload_utf8")), 1024);
	json_decref(records);
	shell_end();
}

static void a_violation_shows_the_values_that_conflict(void)
{
	static const char *const scenarios[] = {"64-takes-any-value", "69-forgets-found",
						"16-commits-unverified",
						"multipaxos-trusts-old-vote"};
	char line[300];

	shell_begin();
	for (size_t i = 0; i < sizeof(scenarios) / sizeof(scenarios[0]); i++) {
		snprintf(line, sizeof(line),
			 "$ORDEAL run zoo/%s --set 'expect=[safe]' --no-plots | sed -n "
			 "'s/^ *value  *n[0-9] in event [0-9]*: //p' | sort -u >values",
			 scenarios[i]);
		EQUAL(shell(line), 0);
		EQUAL(shell("test $(grep -cE '^(no-op|operation [0-9]+: .* #.{8})$' values) = 2"),
		      0);
	}
	shell_end();
}

CU_TestInfo trace_jsonl_tests[] = {
	{"only text is shown as text", only_text_is_shown_as_text},
	{"a text payload is in both traces", a_text_payload_is_in_both_traces},
	{"a violation shows the values that conflict", a_violation_shows_the_values_that_conflict},
	{"a failing run has a complete trace", a_failing_run_has_a_complete_trace},
	{"faults and causes are typed", faults_and_causes_are_typed},
	{"a range starts with the complete state", a_range_starts_with_the_complete_state},
	{"faulty inspectors and odd notes do not change a run",
	 faulty_inspectors_and_odd_notes_do_not_change_a_run},
	{"an invalid free names its callers", an_invalid_free_names_its_callers},
	{"a frame in a header names the header", a_frame_in_a_header_names_the_header},
	CU_TEST_INFO_NULL,
};
