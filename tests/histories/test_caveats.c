/* `ordeal check` with passes that prove little, with damaged gzip, and with Jepsen's other forms.
 */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define EVENT(process, type, f, value, more)                                                       \
	"{:process " process " :type :" type " :f :" f " :value " value " " more "}\n"
#define OP(f, in, out)    EVENT("0", "invoke", f, in, "") EVENT("0", "ok", f, out, "")
#define LOST(f, in, more) EVENT("9", "invoke", f, in, more) EVENT("9", "info", f, in, more)
#define WRITE(value)      OP("write", value, value)
#define READ(value)       OP("read", "nil", value)
#define TXN(in, out)      OP("txn", in, out)
#define FINAL(type, value)                                                                         \
	EVENT("1", "invoke", "read", "nil", ":final? true") EVENT("1", type, "read", value, "")
#define TABLE             "client,op,key,value,start,end\n"
#define LINES             "0\t:invoke\t:write\t1\n0\t:ok\t:write\t1\n1\t:invoke\t:read\tnil\n"
#define ERROR             "2\t:invoke\t:write\t3\n2\t:fail\t:write\t3\tERROR: conflict\n"
#define LOG(logger, text) "{\"message\":\"" text "\",\"logger_name\":\"jepsen." logger "\"}\n"
#define EVENTUAL          "--level eventual"

struct example {
	const char *flags, *text;
	int status;
	const char *output; /* Part of the standard output or of the error. */
};

static int check(const char *flags, const char *more)
{
	char command[200];

	snprintf(command, sizeof(command), "$ORDEAL check history %s %s", flags, more);
	return shell(command);
}

static void check_examples(const struct example *examples, size_t count)
{
	shell_begin();
	for (size_t i = 0; i < count; i++) {
		shell_file("history", examples[i].text);
		EQUAL(check(examples[i].flags, "2>&1"), examples[i].status);
		CONTAINS(shell_out(), examples[i].output);
	}
	shell_end();
}
#define CHECK_EXAMPLES(examples) check_examples(examples, sizeof(examples) / sizeof((examples)[0]))

static void weak_passes_warn_with_quiet_and_json(void)
{
	static const char *const rows[][3] = {
		{"missing-value", "", OP("write", "nil", "1") READ("nil")},
		{"no-evidence", "", WRITE("1") WRITE("2")},
		{"no-evidence", "", READ("nil") WRITE("1")},
		{"no-evidence", "", LOST("write", "1", "") READ("nil") READ("nil")},
		{"no-evidence", "", WRITE("[1 5]") OP("read", "[2 nil]", "[2 nil]")},
		{"no-evidence", "", OP("enqueue", "1", "1") LOST("dequeue", "nil", "")},
		{"no-evidence", "", OP("add", "0", "0") READ("0")},
		{"no-evidence", "", OP("acquire", "nil", "nil")},
		{"no-evidence", EVENTUAL, LOST("add", "1", "") READ("[]")},
		{"no-evidence", "", TXN("[[:append 1 2]]", "[[:append 1 2]]")},
		{"no-evidence", "--level serializable",
		 TXN("[[:w 1 2]]", "[[:w 1 2]]") TXN("[[:r 1 nil]]", "[[:r 1 nil]]")},
		{"inferred-initial", "", READ("0") WRITE("3") READ("3")},
		{"inferred-initial", "", TABLE "1,get,x,0,1,2\n1,put,x,3,3,4\n"},
		{"inferred-initial", "", TXN("[[:r 1 nil]]", "[[:r 1 0]]")},
		{"inferred-initial", "", TXN("[[:read 1 nil]]", "[[:read 1 0]]")},
		{"inferred-initial", "", READ("{0 4 1 6}") READ("{0 4 1 6}")},
		{"coarse-clock", "", TABLE "1,put,x,1,5,6\n1,put,x,2,6,7\n1,get,x,1,7,8\n"},
		{"coarse-clock", "",
		 TABLE "1,put,x,1,1.76671E+18,1.76671E+18\n2,get,x,,1.76671E+18,1.76671E+18\n"},
		{"conflicting-order", "",
		 EVENT("0", "invoke", "write", "1", ":time 5")
			 EVENT("0", "ok", "write", "1", ":time 6")
				 EVENT("1", "invoke", "read", "nil", ":time 1")
					 EVENT("1", "ok", "read", "nil", ":time 2")},
		{"ambiguous-response", "",
		 EVENT("nil", "invoke", "read", "nil", "") EVENT("nil", "invoke", "read", "nil", "")
			 EVENT("nil", "ok", "read", "nil", "")},
		{"skipped-line", "", LINES ERROR "1 ko :read 7\n"},
		{"skipped-line", "",
		 "jepsen.util: 0 :invoke :write 1\njepsen.util: 0 :ok :write 1\nother: 1 :invoke "
		 ":read nil\nother: 1 :ok :read 7\n"},
		{"skipped-line", "", "2,get,x,7,5,6\n" TABLE "1,put,x,1,1,2\n"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		shell_file("history", rows[i][2]);
		const int status = check(rows[i][1], "--json");

		CU_ASSERT(status == 0 || (status == 3 && strstr(shell_out(), "no-evidence")));
		CONTAINS(shell_out(), rows[i][0]);
		EQUAL(check(rows[i][1], "--quiet"), status);
		CONTAINS(shell_err(), ": warning: ");
	}
	shell_end();
}

static void sound_passes_have_no_warning(void)
{
	static const char *const rows[][2] = {
		{"", WRITE("1") READ("1")},
		{"", "f,value,call,return,\nwrite,1,1,2,\nread,1,3,4,\n"},
		{"", LOST("write", "1", "") READ("1") READ("1")},
		{"--initial 0", READ("0") WRITE("3") READ("3")},
		{"", OP("acquire", "nil", "nil") OP("release", "nil", "nil")},
		{"", OP("enqueue", "1", "1") OP("dequeue", "nil", "1")},
		{EVENTUAL, OP("add", "1", "1") READ("[]") FINAL("ok", "[1]")},
		{"", TXN("[[:append 1 2]]", "[[:append 1 2]]") TXN("[[:r 1 nil]]", "[[:r 1 [2]]]")},
		{"", "A title\n" TABLE "1,put,x,1,1,2\n2,get,x,1,2,3\n1,get,x,1,3,4\n"},
		{"", LINES ERROR "  Hint: retry\n\n{:code 13}\n:type :ok\n1\t:ok\t:read\t1\n"},
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		shell_file("history", rows[i][1]);
		EQUAL(check(rows[i][0], "--json"), 0);
		CONTAINS(shell_out(), "\"warnings\":[]");
	}
	shell_end();
}

static void initial_and_missing_values(void)
{
	static const struct example examples[] = {
		{"", OP("read", "[7 nil]", "[7 0]"), 1, "pass --initial '0'"},
		{"", OP("read", "nil", "42") OP("write", "1", "1"), 1, "pass --initial '42'"},
		{"", OP("txn", "[[:r 1 nil] [:w 1 2]]", "[[:r 1 9] [:w 1 2]]"), 1,
		 "pass --initial '9'"},
		{"",
		 "{:process 0, :type :invoke, :f :cas, :value [2 0]}\n"
		 "{:process 0, :type :fail, :f :cas, :value [2 0]}\n" OP("read", "nil", "0"),
		 1, "pass --initial '0'"},
		{"--initial 0", OP("read", "[7 nil]", "[7 0]"), 3, "register: 1 operation ("},
		{"--quiet", READ("0"), 3, "--initial nil"},
		{"--initial nil", TXN("[[:read 1 nil]]", "[[:read 1 0]]"), 1, "not serializable"},
		{"--initial 5", TXN("[[:read 1 nil]]", "[[:read 1 nil]]"), 1, "not serializable"},
		{"", TABLE "1,put,x,,1,2\n2,get,x,,5,6\n", 2, "every value is empty"},
		{"", WRITE("nil") READ("nil"), 2, "every value is empty"},
		{"", "{\"op\":\"add\",\"value\":null,\"start\":1,\"end\":2}\n", 2,
		 "every value is empty"},
	};

	CHECK_EXAMPLES(examples);
}

static void only_marked_reads_are_final(void)
{
	static const struct example examples[] = {
		{EVENTUAL, OP("add", "5", "5") READ("0") FINAL("info", "nil"), 3,
		 "no final read has a result"},
		{EVENTUAL, OP("add", "5", "5") READ("[]") FINAL("fail", "nil"), 3,
		 "no final read has a result"},
		{EVENTUAL, FINAL("ok", "[]") OP("add", "5", "5") READ("[]"), 3,
		 "no final read starts after"},
		{EVENTUAL,
		 "f,value,call,return,final\nadd,1,1,2,\nread,[],3,4,true\nread,[1],5,6,true\n", 1,
		 "a final read lacks 1"},
	};

	CHECK_EXAMPLES(examples);
}

#define NAMED(process, f, in, out)                                                                 \
	EVENT(process, "invoke", f, in, "") EVENT(process, "ok", f, out, "")
#define DATED(process, f, value, start, end)                                                       \
	EVENT(process, "invoke", f, value, ":time \"2026-03-04T" start "\"")                       \
	EVENT(process, "ok", f, value, ":time #inst \"2026-03-04T" end "\"")
#define BY_DATE                                                                                    \
	DATED("1", "read", "nil", "10:00:01.5Z", "10:00:02Z")                                      \
	DATED("0", "write", "1", "12:00:01+02:00", "10:00:01.25Z")

static void events_accept_the_forms_of_records(void)
{
	static const struct example examples[] = {
		{"", NAMED("\"c1\"", "write", "1", "1") NAMED("\"c7\"", "read", "nil", "nil"), 1,
		 "process    7"},
		{"--json",
		 NAMED("1", "write", "1", "1") EVENT(":c1", "invoke", "write", "2", "") EVENT(
			 ":c1", "info", "write", "2", "") EVENT(":chaos", "info", "kill", "nil", "")
			 NAMED(":bob", "read", "nil", "2"),
		 0, "\"unknown\":1,\"processes\":3"},
		{"", "ann\t:invoke\t:read\tnil\nann\t:ok\t:read\t5\n", 1, "not linearizable"},
		{"", EVENT("\"c1\"", "ok", "read", "1", ""), 2, "process \"c1\" completes"},
		{"", BY_DATE, 1, "ordered by timestamp"},
		{"--order time", BY_DATE, 1, "not linearizable"},
		{"",
		 WRITE("[:a 1]") OP("cas", "[:a 1 2]", "[:a 1 2]") OP("read", "[:a nil]", "[:a 2]"),
		 0, ": linearizable"},
		{"", WRITE("[:a 1]") OP("cas", "[:a 1 2]", "[:a 1 2]"), 0, ": linearizable"},
		{"", WRITE("[:a 1]") OP("cas", "[:b 1 2]", "[:b 1 2]"), 1, "not linearizable"},
		{"", WRITE("1") OP("cas", "[:a 1 2]", "[:a 1 2]"), 2, "must be two values"},
	};

	CHECK_EXAMPLES(examples);
	shell_begin();
	shell_file("history", "{:time \"noon\" :type :invoke}\n");
	EQUAL(check("", ""), 2);
	CU_ASSERT_PTR_NULL(strstr(shell_err(), "no event was found"));
	shell_end();
}

static void jepsen_errors_and_json_logs(void)
{
	static const struct example examples[] = {
		{"", LINES ERROR "  Detail: Reason code: Canceled\n1\t:ok\t:read\t3\n", 1,
		 "skipped 1 line "},
		{"", LINES ERROR "1\t:ko\t:read\t3\n", 2, "the event type must be"},
		{"", LINES "Detail: Reason code\n", 2, "history:4:"},
		{"",
		 LOG("core", "Running test") LOG("print", "0\\t:invoke\\t:write\\t\\\"a\\\"")
			 LOG("print", "0\\t:fail\\t:write\\t\\\"a\\\"\\tone\\ntwo")
				 LOG("util", "1\\t:invoke\\t:read\\tnil")
					 LOG("util", "1\\t:ok\\t:read\\t\\\"a\\\""),
		 1, "jepsen-log, register: 2 operations"},
		{"", LOG("core", "a\"b"), 2, "history:1:"},
		{"", OP("broadcast", "1", "1") READ("[1]"), 0, "jepsen-edn, broadcast: "},
	};

	CHECK_EXAMPLES(examples);
}

static void only_zeros_may_follow_gzip_data(void)
{
	static const struct {
		const char *after_first; /* Prints the bytes after the first member. */
		int status;
	} rows[] = {
		{"cat b.gz", 1},
		{"gzip </dev/null; cat b.gz; head -c 70000 /dev/zero", 1},
		{"printf '\\0'", 3},
		{"cat b", 2},
		{"printf '\\0'; tail -c +2 b.gz", 2},
		{"printf '\\0\\0'; cat b.gz", 2},
		{"head -c 1 b.gz", 2},
		{"head -c 5 b.gz", 2},
		{"head -c -1 b.gz", 2},
		{"head -c -8 b.gz; printf sums; tail -c 4 b.gz", 2},
		{"head -c -4 b.gz; printf size", 2},
	};
	char command[200];

	shell_begin();
	shell_file("a", WRITE("1"));
	shell_file("b", READ("2"));
	EQUAL(shell("gzip -k a b"), 0);
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		snprintf(command, sizeof(command), "{ cat a.gz; %s; } | $ORDEAL check -",
			 rows[i].after_first);
		EQUAL(shell(command), rows[i].status);
		CU_ASSERT((rows[i].status == 2) ==
			  (strstr(shell_err(), "the gzip data is") != NULL));
	}
	shell_end();
}

CU_TestInfo caveats_tests[] = {
	{"weak passes warn with --quiet and --json", weak_passes_warn_with_quiet_and_json},
	{"sound passes have no warning", sound_passes_have_no_warning},
	{"initial and missing values are not guessed silently", initial_and_missing_values},
	{"only marked reads are final", only_marked_reads_are_final},
	{"events accept the forms of records", events_accept_the_forms_of_records},
	{"Jepsen's multi-line errors and JSON logs are read", jepsen_errors_and_json_logs},
	{"only zeros may follow gzip data", only_zeros_may_follow_gzip_data},
	CU_TEST_INFO_NULL,
};
