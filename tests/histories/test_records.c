/* `ordeal check` with one record per operation, current Jepsen logs, and --level eventual. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

struct example {
	const char *flags, *text;
	int status;
	const char *output; /* Part of the standard output, or of the error if the status is 2. */
};

static void check_examples(const struct example *examples, size_t count)
{
	char command[256];

	shell_begin();
	for (size_t i = 0; i < count; i++) {
		shell_file("history", examples[i].text);
		snprintf(command, sizeof(command), "$ORDEAL check history %s", examples[i].flags);
		EQUAL(shell(command), examples[i].status);
		CONTAINS(examples[i].status == 2 ? shell_err() : shell_out(), examples[i].output);
	}
	shell_end();
}
#define CHECK_EXAMPLES(examples) check_examples(examples, sizeof(examples) / sizeof((examples)[0]))

#define HEADER "process,f,value,call,return\n"
#define STALE  "read -> 1 on line"

static void every_format_shows_the_same_stale_read(void)
{
	static const struct example examples[] = {
		{"", HEADER "1,read,1,50,60\n0,write,1,10,20\n0,write,2,30,40\n", 1, STALE " 2"},
		{"",
		 "Run 7\r\n\r\nClient;Op;Input;Output;Start (s);End "
		 "(s)\r\n\"c1\";WRITE;1;ok;0,1;0,2\r\n;;;;;\r\n"
		 "c1;Write;2;;0,3;0,4\r\nc2;READ;;1;0,5;0,6",
		 1, STALE " 7"},
		{"",
		 "{\"client\":\"a\",\"op\":\"set\",\"value\":1,\"start_ns\":1,\"end_ns\":2}\n"
		 "{\"client\":\"a\",\"op\":\"set\",\"value\":2,\"start_ns\":3,\"end_ns\":4}\n"
		 "{\"client\":\"b\",\"op\":\"get\",\"value\":1,\"start_ns\":5,\"end_ns\":6}\n",
		 1, STALE " 3"},
		{"",
		 "[{\"f\":\"w\",\"value\":1,\"call\":\"2024-05-01T12:00:00Z\",\"return\":\"2024-05-"
		 "01T12:00:00.1Z\"},\n"
		 "{\"f\":\"w\",\"value\":2,\"call\":\"2024-05-01T14:00:00.2+02:00\",\"return\":"
		 "\"2024-05-01 12:00:00.3\"},\n"
		 "{\"f\":\"r\",\"result\":1,\"call\":\"2024-05-01T12:00:00.4Z\",\"return\":\"2024-"
		 "05-01T12:00:01Z\"}]",
		 1, STALE " 3"},
		{"--map call=t.a,return=t.b,f=what --map value=x,write=7,read=8",
		 "{\"what\":7,\"x\":1,\"t\":{\"a\":1,\"b\":2}}\n{\"what\":7,\"x\":2,\"t\":{\"a\":3,"
		 "\"b\":4}}\n"
		 "{\"what\":8,\"x\":1,\"t\":{\"a\":5,\"b\":6}}\n",
		 1, STALE " 3"},
		{"--map process=who,type=phase,f=op,invoke=begin,ok=end",
		 "{\"who\":1,\"phase\":\"begin\",\"op\":\"read\",\"value\":null}\n"
		 "{\"who\":1,\"phase\":\"end\",\"op\":\"read\",\"value\":1}\n",
		 1, STALE " 1"},
	};

	CHECK_EXAMPLES(examples);
}

static void porcupine_operations_and_events_are_read(void)
{
	static const struct example examples[] = {
		{"",
		 "[{\"ClientId\":0,\"Input\":{\"Op\":1,\"Key\":\"x\",\"Value\":\"a\"},\"Call\":0,"
		 "\"Output\":{\"Value\":\"\"},\"Return\":5},\n"
		 "{\"ClientId\":0,\"Input\":{\"Op\":2,\"Key\":\"x\",\"Value\":\"b\"},\"Call\":6,"
		 "\"Output\":{},\"Return\":7},\n"
		 "{\"ClientId\":1,\"Input\":{\"Op\":0,\"Key\":\"x\",\"Value\":\"\"},\"Call\":8,"
		 "\"Output\":{\"Value\":\"ab\"},\"Return\":9}]",
		 0, "porcupine, kv: 3 operations (3 ok"},
		{"--map read=true,write=false",
		 "[{\"ClientId\":0,\"Kind\":false,\"Value\":{\"Op\":false,\"Value\":100},\"Id\":0},"
		 "\n"
		 "{\"ClientId\":0,\"Kind\":true,\"Value\":0,\"Id\":0},\n"
		 "{\"ClientId\":1,\"Kind\":false,\"Value\":{\"Op\":true,\"Value\":0},\"Id\":1},\n"
		 "{\"ClientId\":1,\"Kind\":true,\"Value\":0,\"Id\":1}]",
		 1, "could have returned 100, not 0"},
		{"", "[{\"Kind\":true,\"Value\":0,\"Id\":4}]", 2, "no open call"},
	};

	CHECK_EXAMPLES(examples);
}

static void outcomes_and_equal_times_cause_no_false_alarm(void)
{
	static const struct example examples[] = {
		/* The read starts when the write returns, so it may come first. */
		{"", HEADER "0,write,1,10,20\n0,read,,20,30\n", 3, "linearizable"},
		{"", HEADER "0,write,1,10,\n1,read,,20,30\n1,read,1,40,50\n", 0, "1 unknown"},
		{"", HEADER "0,write,1,10,-1\n1,read,1,40,50\n", 0, "1 unknown"},
		{"",
		 "f,value,call,return,status\nwrite,1,1,2,timeout\nread,,3,4,ok\nread,1,5,6,ok\n",
		 0, "1 unknown"},
		{"", "f,value,call,return,error\nwrite,1,1,2,lost\nread,,3,4,\n", 3, "1 unknown"},
		{"--map fail=409,ok=200",
		 "f,value,call,return,status\nwrite,1,1,2,409\nread,1,3,4,200\n", 1, "1 failed"},
		{"", "f,key,value,call,return\nput,k,1,1,2\nappend,k,2,3,4\nget,k,12,5,6\n", 0,
		 "kv"},
		{"",
		 "f,expected,value,result,call,return\nwrite,,1,,1,2\ncas,5,6,false,3,4\ncas,1,2,"
		 "true,5,6\n"
		 "read,,,2,7,8\n",
		 0, "cas-register"},
		{"", "f,value,result,call,return\nwrite,1,,1,2\ncas,\"[1,2]\",false,3,4\n", 1,
		 "not linearizable"},
		{"",
		 "{\"value\":[[\"append\",1,5]],\"call\":1,\"return\":2}\n"
		 "{\"value\":[[\"r\",1,null]],\"result\":[[\"r\",1,[]]],\"call\":3,\"return\":4}\n",
		 1, "select that with --level serializable"},
	};

	CHECK_EXAMPLES(examples);
}

static void bad_records_are_refused_with_their_line(void)
{
	static const struct example examples[] = {
		{"", HEADER "0,write,1,10,20\n0,write,1,30,25\n", 2,
		 "history:3:1: error: the return time is earlier"},
		{"", HEADER "0,write,1,soon,20\n", 2, "the call time must be a number"},
		{"", HEADER "0,write,1,2,10,20\n", 2, "more cells than the header"},
		{"", HEADER "0,write,1,10", 2, "fewer cells than the header"},
		{"", HEADER "0,write,\"1,10,20\n", 2, "no closing quote"},
		{"", "f,value,t0,t1\nwrite,1,1,2\n", 2, "--map call=NAME"},
		{"", "f,result,call,return\nwrite,,1,2\nread,1,3,4\n", 2, "--map value=NAME"},
		{"", "f,value,call,t1\nwrite,1,1,2\n", 2, "--map return=NAME"},
		{"", "f,value,got,call,return\nwrite,1,,1,2\nread,,1,3,4\n", 2,
		 "--map result=NAME"},
		{"", "f,value,call,return,status\nwrite,1,1,2,maybe\n", 2,
		 "unknown status \"maybe\""},
		{"", "{\"op\":\"write\",\"t0\":1}\n", 2, "--map call=NAME,return=NAME"},
		{"--order file", HEADER "0,write,1,10,20\n", 2, "--order file does not apply"},
		{"--map start=t0", HEADER, 2, "the left side must be a field"},
		{"--map call", HEADER, 2, "expected OURS=THEIRS"},
	};

	CHECK_EXAMPLES(examples);
}

static void an_ambiguous_comma_in_a_time_is_reported(void)
{
	static const struct example examples[] = {
		{"--json", HEADER "0,write,1,1,2\n1,read,1,\"3,000\",\"4,000\"\n", 0,
		 "\"ambiguous-comma\",\"line\":3"},
		{"--json", HEADER "0,write,1,10,20\n1,read,1,\"1,000\",\"1,200\"\n", 1,
		 "\"ambiguous-comma\",\"line\":3"},
		{"", HEADER "0,write,1,990,\"1,000\"\n", 2, "write 1000 in place of 1,000"},
		{"", HEADER "0,write,1,1,\"1,00,0\"\n", 2, "the return time must be"},
		{"--json", HEADER "0,write,1,990,\"1,000\"\n0,read,1,\"2,000\",\"1,000,000\"\n", 0,
		 "\"warnings\":[]"},
		{"--json", "f;value;call;return\nwrite;1;10;20\nread;1;1.000;1.200\n", 1,
		 "\"ambiguous-comma\",\"line\":3"},
		{"--json", "f;value;call;return\nwrite;1;0,500;1,000\nread;1;1,125;1,250\n", 0,
		 "\"warnings\":[]"},
		{"--json", "f;value;call;return\nwrite;1;1,000;1,25\nread;1;2,125;2,250\n", 0,
		 "\"warnings\":[]"},
	};

	CHECK_EXAMPLES(examples);
}

#define KEYED  "client,op,key,value,start,end\n1,put,x,1,10,20\n1,put,y,2,30,40\n2,get,x,1,50,60\n"
#define NESTED "{\"req\":{\"m\":\"set\",\"k\":\"x\",\"v\":1},\"start\":1,\"end\":2}\n"
#define EVENTS "{:process 0 :type :invoke :f :write :key 1 :value 1}\n"

static void a_mapped_field_must_exist(void)
{
	static const struct example examples[] = {
		{"--map key=kee", KEYED, 2,
		 "no record has the field \"kee\"; the file has \"client\", \"op\", \"key\""},
		{"--map status=code", KEYED, 2, "no record has the field \"code\""},
		{"--map call=t0", KEYED, 2, "no record has the field \"t0\""},
		{"--map time=start", KEYED, 2, "the format csv has no field \"time\""},
		{"--map f=req.m,value=req.x", NESTED, 2, "no record has the field \"req.x\""},
		{"--map key=kee", EVENTS, 2, "no event has the field \"kee\""},
		{"--map key=k", "0 :invoke :write 1\n", 2, "jepsen-txt has no field \"key\""},
		{"--map error=why",
		 "{\"f\":\"w\",\"value\":1,\"call\":1,\"return\":2}\n"
		 "{\"f\":\"w\",\"value\":2,\"call\":3,\"return\":4,\"why\":\"timeout\"}\n",
		 3, "1 unknown"},
		{"", HEADER "0,write,1,10,20\n1,read,2,30,40\n", 1, "line 3  "},
	};

	CHECK_EXAMPLES(examples);
	shell_begin();
	shell_file("history", NESTED);
	EQUAL(shell("$ORDEAL check history --map f=req.m,value=req.v 2>&1"), 3);
	CONTAINS(shell_out(), "\"req.k\"");
	EQUAL(shell("$ORDEAL check history --map f=req.m,value=req.v,key=req.k 2>&1"), 3);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "ignoring"));
	shell_end();
}

static void current_jepsen_logs_are_read(void)
{
	static const struct example examples[] = {
		{"",
		 "2025-04-26 03:37:10,001{GMT}\tINFO\t[jepsen test runner] jepsen.core: Running "
		 "test\n"
		 "2025-04-26 03:37:10,002{GMT}\tINFO\t[jepsen worker 0] jepsen.util: "
		 "0\t:invoke\t:read\tnil\n"
		 "2025-04-26 03:37:10,003{GMT}\tINFO\t[jepsen worker nemesis] jepsen.util: "
		 ":nemesis\t:info\t:start\tnil\n"
		 "\tat jepsen.util$with_retry.invoke(util.clj:12)\n"
		 "2025-04-26 03:37:10,004{GMT}\tINFO\t[jepsen worker 0] jepsen.print: "
		 "0\t:ok\t:read\t1\n",
		 1, STALE " 2"},
		{"",
		 "INFO [2026-03-01 00:02:11,247] jepsen worker 2 - jepsen.print "
		 "2\t:invoke\t:write\t[0 4]\n"
		 "INFO [2026-03-01 00:02:11,248] jepsen worker 2 - jepsen.util 2 retries left\n"
		 "INFO [2026-03-01 00:02:11,249] jepsen worker 2 - jepsen.util 2\t:ok\t:write\t[0 "
		 "4]\n",
		 3, "skipped 1 line without"},
	};

	CHECK_EXAMPLES(examples);
}

#define ADDS     HEADER "0,add,1,1,2\n0,add,2,3,4\n0,add,10,5,\n"
#define EVENTUAL "--level eventual"

static void stale_reads_pass_at_the_eventual_level(void)
{
	static const struct example examples[] = {
		{"", ADDS "1,read,[],6,7\n1,read,[1 2],8,9\n", 1,
		 "select that with --level eventual"},
		{"--json", ADDS "1,read,1,6,7\n1,read,3,8,9\n", 1,
		 "\"passes_at_level\":\"eventual\""},
		{EVENTUAL, ADDS "1,read,[],6,7\n1,read,[1 2],8,9\n", 0,
		 "history: eventually consistent"},
		{EVENTUAL, ADDS "1,read,0,6,7\n1,read,13,8,9\n", 0,
		 "history: eventually consistent"},
		{EVENTUAL, ADDS "0,add,-4,5,\n0,add,1,5,\n1,read,9,8,9\n", 0,
		 "history: eventually consistent"},
		{EVENTUAL, ADDS "1,read,[1],8,9\n", 1, "line 5: a final read lacks 2"},
		{EVENTUAL, ADDS "1,read,[10],6,7\n1,read,[1 2],8,9\n", 1, "a final read lacks 10"},
		{EVENTUAL, ADDS "1,read,[7],6,7\n1,read,[1 2],8,9\n", 1,
		 "returned 7, which no client had added"},
		{EVENTUAL, ADDS "1,read,8,8,9\n", 1, "differs by +5"},
		{EVENTUAL, ADDS "1,read,99,6,7\n1,read,3,8,9\n", 1, "outside the range"},
		{EVENTUAL, ADDS "1,read,0,0,1\n", 3,
		 "no read starts after the last acknowledged add"},
		{EVENTUAL, HEADER "0,write,1,1,2\n", 2, "applies only to a set or counter"},
		{EVENTUAL " --map add=broadcast",
		 "{:process 0 :type :invoke :f :broadcast :value 1}\n{:process 0 :type :ok :f "
		 ":broadcast :value 1}\n"
		 "{:process 0 :type :invoke :f :read :value nil :final? true}\n{:process 0 :type "
		 ":ok :f :read :value []}\n"
		 "{:process 1 :type :invoke :f :read :value nil :final? true}\n{:process 1 :type "
		 ":ok :f :read :value [1]}\n",
		 1, "line 4: a final read lacks 1"},
	};

	CHECK_EXAMPLES(examples);
	shell_begin();
	shell_file("lost.csv", ADDS "1,read,[1],8,9\n");
	EQUAL(shell("$ORDEAL check lost.csv"), 1);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "--level"));
	shell_end();
}

CU_TestInfo records_tests[] = {
	{"every format shows the same stale read", every_format_shows_the_same_stale_read},
	{"Porcupine's operations and events are read", porcupine_operations_and_events_are_read},
	{"outcomes and equal times cause no false alarm",
	 outcomes_and_equal_times_cause_no_false_alarm},
	{"bad records are refused with their line", bad_records_are_refused_with_their_line},
	{"a field that --map names must exist", a_mapped_field_must_exist},
	{"current Jepsen logs are read", current_jepsen_logs_are_read},
	{"stale reads pass at the eventual level", stale_reads_pass_at_the_eventual_level},
	{"an ambiguous comma in a time is reported", an_ambiguous_comma_in_a_time_is_reported},
	CU_TEST_INFO_NULL,
};
