/* The guesses of `ordeal check`: the stricter reading decides, and the report names the other. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define EVENT(process, type, f, value, more)                                                       \
	"{:process " #process " :type :" #type " :f :" #f " :value " value " " more "}\n"
#define CALL(process, f, in, out) EVENT(process, invoke, f, in, "") EVENT(process, ok, f, out, "")
#define DO(f, value)              CALL(0, f, value, value)
#define READ(value)               CALL(1, read, "nil", value)
#define FINAL(value)              EVENT(1, invoke, read, "nil", ":final? true") EVENT(1, ok, read, value, "")
#define RECORD(time, members)                                                                      \
	"{\"client\":0," members ",\"call\":" #time "0,\"return\":" #time "5}\n"

struct example {
	const char *flags, *text;
	int status;
	const char *output; /* Part of the standard output or of the error. */
};

static int check(const char *flags, const char *text)
{
	char command[200];

	shell_file("history", text);
	snprintf(command, sizeof(command), "$ORDEAL check history %s 2>&1", flags);
	return shell(command);
}

static void check_examples(const struct example *examples, size_t count)
{
	shell_begin();
	for (size_t i = 0; i < count; i++) {
		EQUAL(check(examples[i].flags, examples[i].text), examples[i].status);
		CONTAINS(shell_out(), examples[i].output);
	}
	shell_end();
}
#define CHECK_EXAMPLES(examples) check_examples(examples, sizeof(examples) / sizeof((examples)[0]))

#define STALE_COUNTER DO(add, "1") READ("0") FINAL("1")

static void the_stricter_model_decides(void)
{
	static const char *const rows[][3] = {
		{"counter", "--model g-counter", STALE_COUNTER},
		{"counter", "--model pn-counter", DO(add, "-1") READ("0") FINAL("-1")},
		{"set", "--model g-set", DO(add, "1") READ("[]") FINAL("[1]")},
		{"queue", "--model unordered-queue",
		 DO(enqueue, "1") DO(enqueue, "2") CALL(1, drain, "nil", "[2 1]")},
		{"owned-mutex", "--model reentrant-lock",
		 DO(acquire, "{:client 1 :uid 7}") DO(acquire, "{:client 1 :uid 7}")},
		{"owned-mutex", "--model mutex",
		 DO(acquire, "{:client 1}") DO(release, "{:client 2}")},
		{"fenced-lock", "--model owned-mutex",
		 CALL(0, acquire, "{:client 1}", "5") DO(release, "4")},
		{"register", "--model versioned-kv",
		 DO(write, "{:value 5 :version 0}") READ("{:value 5 :version 1}")},
		{"versioned-kv", "--model kv",
		 "client,op,key,value,version,start,end\n1,put,x,a,1,1,2\n1,put,x,b,3,3,4\n"},
		{"versioned-kv", "--model cas-register",
		 "client,op,value,version,start,end\n1,read,0,1,1,2\n1,write,4,2,3,4\n"},
		{"rw-register", "--model long-fork", CALL(0, read, "[[:r 1 nil]]", "[[:r 1 1]]")},
		{"rw-register", "--model multi-register",
		 DO(txn, "[[:write 1 0]]") DO(txn, "[[:read 1 nil]]")},
	};
	char note[100];

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(note, sizeof(note), "note: the model %s was guessed", rows[i][0]);
		EQUAL(check("", rows[i][2]), 1);
		CONTAINS(shell_out(), note);
		CONTAINS(shell_out(), rows[i][1]);
		EQUAL(check("--json", rows[i][2]), 1);
		CONTAINS(shell_out(), rows[i][1]);
		const int status = check(rows[i][1], rows[i][2]);

		CU_ASSERT(status == 0 ||
			  (status == 3 && strstr(shell_out(), "have been detected")));
	}
	shell_end();
}

static void a_named_workload_selects_its_model(void)
{
	shell_begin();
	EQUAL(check("", STALE_COUNTER), 1);
	EQUAL(shell("mkdir -p g-counter/20240101T000000 counter/20240101T000000 && "
		    "cp history g-counter/20240101T000000/history.edn && "
		    "cp history counter/20240101T000000/history.edn"),
	      0);
	EQUAL(shell("$ORDEAL check g-counter/20240101T000000"), 0);
	EQUAL(shell("$ORDEAL check counter/20240101T000000"), 1);
	shell_end();
}

/* Many adds with unknown outcomes exhaust the search, but not the checker of g-counter. */
static void a_weaker_model_decides_an_unfinished_check(void)
{
	shell_begin();
	shell_file("adds.sh", "for i in $(seq 1 40); do echo \"$i :invoke :add $((2 * i))\"; done\n"
			      "printf '0 :invoke :add 2\\n0 :ok :add 2\\n'\n"
			      "printf '0 :invoke :read nil\\n0 :ok :read 801\\n'\n");
	EQUAL(shell("sh adds.sh | $ORDEAL check --check-budget 1 --model counter -"), 3);
	EQUAL(shell("sh adds.sh | $ORDEAL check --check-budget 1 -"), 1);
	CONTAINS(shell_out(), "wrong-final-count");
	shell_end();
}

static void a_read_of_nil_refutes_an_initial_value(void)
{
#define ZERO CALL(0, txn, "[[:r 0 nil]]", "[[:r 0 0]]") DO(txn, "[[:r 0 nil] [:w 0 0]]")
	static const struct example examples[] = {
		{"--level serializable", ZERO, 0, "serializable, but not in real time"},
		{"--level read-committed", ZERO, 0, "satisfies"},
		{"", ZERO, 1, "serializable, but not in real time"},
		{"--level serializable --initial 0", ZERO, 1, "unwritten-read"},
		/* No client writes 0, so the lost write is the likelier cause. */
		{"", READ("0") DO(write, "1") READ("nil"), 1, "initial value: 0"},
	};

	CHECK_EXAMPLES(examples);
}

static void a_pass_names_each_reinterpreted_result(void)
{
	static const struct example examples[] = {
		{"--json", CALL(0, dequeue, "nil", "-1"), 3, "\"assumed-meaning\",\"line\":2"},
		{"--json",
		 "client,op,key,value,revision,start,end\n1,put,a,x,5,1,2\n1,get,a,x,9,3,4\n", 0,
		 "\"assumed-meaning\",\"line\":3"},
	};

	CHECK_EXAMPLES(examples);
}

static void pairs_are_keys_only_with_evidence(void)
{
	static const struct example examples[] = {
		{"", DO(add, "[0 5]") DO(add, "[1 2]") CALL(0, read, "[0 nil]", "[0 5]"), 0,
		 "edn, counter"},
		{"", "0 :invoke :add-and-get [0 5]\n0 :ok :add-and-get [0 5]\n", 0, ", counter"},
		{"--level eventual",
		 DO(add, "[0 5]") DO(add, "[1 2]") CALL(0, read, "[0 nil]", "[0 #{5}]")
			 CALL(0, read, "[1 nil]", "[1 #{}]"),
		 1, "a final read lacks 2"},
		{"", DO(add, "[0 5]") DO(add, "[1 2]") READ("[[0 5]]"), 1, "edn, set"},
		{"",
		 DO(acquire, "[0 nil]") CALL(1, release, "[1 nil]", "nil")
			 CALL(1, acquire, "[0 nil]", "nil"),
		 1, "edn, mutex"},
		/* The first items may be owners. */
		{"", DO(acquire, "[0 nil]") CALL(1, acquire, "[1 nil]", "[1 7]"), 1, "edn, mutex"},
	};

	CHECK_EXAMPLES(examples);
}

static void a_read_may_lack_its_placeholder(void)
{
#define APPENDED DO(txn, "[[:append 3 10]]")
	static const struct example examples[] = {
		{"", APPENDED CALL(1, txn, "[[:r 3]]", "[[:r 3 [10]]]"), 0, "strictly serial"},
		{"", APPENDED CALL(1, txn, "[[:r 3]]", "[[:r 3 []]]"), 1, "not in real time"},
		{"", EVENT(1, invoke, txn, "[[:r 3] [:append 3 9]]", "") APPENDED, 3,
		 "list-append"},
		{"", APPENDED DO(txn, "[[:r 3]]"), 2, "a transaction must be"},
		{"", APPENDED DO(txn, "[[:append 3]]"), 2, "a transaction must be"},
		{"", RECORD(1, "\"input\":[[\"r\",3]],\"output\":[[\"r\",3,null]]"), 3,
		 "rw-register"},
	};

	CHECK_EXAMPLES(examples);
}

#define PUT(time, input, output)                                                                   \
	RECORD(time, "\"op\":\"put\",\"input\":" input ",\"output\":" output)
#define GET(time, output) RECORD(time, "\"op\":\"get\",\"output\":" output)

static void nested_members_are_read_or_reported(void)
{
	static const struct example examples[] = {
		{"", PUT(1, "{\"value\":1}", "{}") GET(2, "{\"value\":1}"), 0, "linearizable"},
		{"", PUT(1, "{\"value\":1,\"ttl\":2}", "{}"), 3, "fields: \"ttl\""},
		{"", PUT(1, "1", "{\"value\":\"\",\"uncertain\":true}"), 3,
		 "fields: \"uncertain\""},
		{"", PUT(1, "1", "{\"uncertain\":true}"), 3, "fields: \"uncertain\""},
		{"--json",
		 PUT(1, "1", "{\"unknown\":false}") GET(2, "{\"value\":1,\"found\":true}"), 0,
		 "\"warnings\":[]"},
		{"--json --map result=output.got", PUT(1, "1", "{}") GET(2, "{\"got\":1}"), 0,
		 "\"warnings\":[]"},
		{"", GET(1, "null") PUT(2, "{\"value\":1,\"ttl\":2}", "{\"cached\":1}"), 3,
		 "linearizable"},
		/* The whole input is the value if a read returns it. */
		{"",
		 PUT(1, "{\"value\":1,\"id\":2}", "{}")
			 GET(2, "{\"value\":{\"value\":1,\"id\":2}}"),
		 0, "linearizable"},
		{"",
		 PUT(1, "{\"value\":1,\"version\":0}", "{}") GET(2, "{\"value\":1,\"version\":1}"),
		 0, "versioned-kv"},
		{"",
		 PUT(1, "{\"value\":1,\"version\":0}", "{}") GET(2, "{\"value\":1,\"version\":0}"),
		 1, "versioned-kv"},
	};

	CHECK_EXAMPLES(examples);
}

static void an_enclosing_object_is_opened(void)
{
#define STALE_LIST "[\n" PUT(1, "1", "null") "," GET(2, "null") "]"
	static const struct example examples[] = {
		{"", "{\"operations\":" STALE_LIST "}", 1, "on line 3 could have returned 1"},
		{"", "{\"operations\":" STALE_LIST ",\"model\":1}", 1,
		 "history:4:1: warning: only"},
		{"", "{\"a\":" STALE_LIST ",\"b\":" STALE_LIST "}", 2,
		 "several lists of operations: \"a\", \"b\""},
		{"", "{\"operations\":" STALE_LIST, 2, "error"},
		{"", PUT(1, "[{\"type\":\"a\",\"value\":1}]", "null"), 3, "1 operation "},
	};

	CHECK_EXAMPLES(examples);
}

static void event_types_may_have_capitals(void)
{
	static const struct example examples[] = {
		{"", EVENT(0, Invoke, read, "nil", "") EVENT(0, OK, read, "1", ""), 1, "1 ok"},
		{"", EVENT(0, invoked, read, "nil", ""), 2, "the event type must be"},
	};

	CHECK_EXAMPLES(examples);
}

CU_TestInfo guesses_tests[] = {
	{"the stricter of two plausible models decides, and a note names the other's flag",
	 the_stricter_model_decides},
	{"a folder that names the workload selects its model", a_named_workload_selects_its_model},
	{"the violation of a weaker model decides an unfinished check",
	 a_weaker_model_decides_an_unfinished_check},
	{"a read of nil refutes an inferred initial value", a_read_of_nil_refutes_an_initial_value},
	{"a pass names a result that was reinterpreted", a_pass_names_each_reinterpreted_result},
	{"pairs hold keys only if an operation shows it", pairs_are_keys_only_with_evidence},
	{"the invocation of a read may lack its placeholder", a_read_may_lack_its_placeholder},
	{"the members of inputs and outputs are read or reported",
	 nested_members_are_read_or_reported},
	{"operations may be a list in an enclosing object", an_enclosing_object_is_opened},
	{"the type of an event may have capitals", event_types_may_have_capitals},
	CU_TEST_INFO_NULL,
};
