/* `ordeal check` with each model: a correct and a broken history, and the note about a guess. */
#include <stdlib.h>

#include "tests/cli/shell.h"
#include "tests/tests.h"

#define EVENT(process, type, f, rest) "{:process " #process " :type :" type " :f :" f " " rest "}\n"
#define CALL(process, f, in, out)                                                                  \
	EVENT(process, "invoke", f, ":value " in) EVENT(process, "ok", f, ":value " out)

/* Returns the exit status of checking `history` with `flags`. */
static int check(const char *flags, const char *history)
{
	char command[256];

	shell_file("history", history);
	snprintf(command, sizeof(command), "$ORDEAL check %s history", flags);
	return shell(command);
}

static bool has_note(void)
{
	return strstr(shell_out(), "was guessed") != NULL;
}

#define OVERDRAW                                                                                   \
	CALL(0, "read", "nil", "{0 5, 1 5}")                                                       \
	CALL(0, "transfer", "{:from 0 :to 1 :amount 7}", "{:from 0 :to 1 :amount 7}")

static void overdrafts(void)
{
	static const char correct[] = OVERDRAW CALL(1, "read", "nil", "{0 -2, 1 12}");
	static const char broken[] = OVERDRAW CALL(1, "read", "nil", "{0 -2, 1 5}");

	shell_begin();
	EQUAL(check("", correct), 1);
	CONTAINS(shell_out(), "this history passes;\n  select that with --model overdraft-bank\n");
	EQUAL(check("--json", correct), 1);
	CONTAINS(shell_out(), "\"other_model\":{\"model\":\"overdraft-bank\",\"flags\":\"--model "
			      "overdraft-bank\",\"passes\":true}");
	EQUAL(check("--model bank", correct), 1);
	CU_ASSERT(!has_note());
	EQUAL(check("--model overdraft-bank", correct), 0);
	EQUAL(check("", broken), 1);
	CU_ASSERT(!has_note());
	EQUAL(check("--model overdraft-bank", broken), 1);
	CONTAINS(shell_out(), "wrong-total");
	shell_end();
}

/* Every tenth transfer times out, and only every other one of those takes effect. Each read also
 * overlaps a transfer that it does not see, which leads the search into a dead end. */
static void bank_with_many_timeouts(void)
{
	enum { ROUNDS = 600, ACCOUNTS = 4 };
	int balances[ACCOUNTS] = {0};
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	for (unsigned i = 0; i < ROUNDS; i++) {
		const unsigned from = i / 7 % ACCOUNTS, to = (from + 1 + i % 3) % ACCOUNTS;
		const int amount = 1 + (int)(i * i * i % 99991);

		fprintf(out, "%u :invoke :transfer {:from %u :to %u :amount %d}\n", 1 + i, from, to,
			amount);
		fprintf(out, "0 :invoke :read nil\n0 :ok :read {0 %d 1 %d 2 %d 3 %d}\n",
			balances[0], balances[1], balances[2], balances[3]);
		fprintf(out, "%u :%s :transfer {:from %u :to %u :amount %d}\n", 1 + i,
			i % 10 ? "ok" : "info", from, to, amount);
		if (i % 20 == 0)
			continue;
		balances[from] -= amount;
		balances[to] += amount;
	}
	fclose(out);
	shell_begin();
	EQUAL(check("--model overdraft-bank --check-budget 100", text), 0);
	shell_end();
	free(text);
}

/* ---- Keys with versions ---------------------------------------------------------------------- */

/* An operation of MIT 6.5840's KvModel, as json.Marshal writes it. */
#define LAB(time, op, value, version, output)                                                      \
	"{\"ClientId\":0,\"Input\":{\"Op\":" #op ",\"Key\":\"k\",\"Value\":\"" value               \
	"\",\"Version\":" #version "},\"Call\":" #time "0,\"Output\":" output ",\"Return\":" #time \
	"5}\n"
#define LAB_OUTPUT(value, version, err)                                                            \
	"{\"Value\":\"" value "\",\"Version\":" #version ",\"Err\":\"" err "\"}"
#define LAB_PUT(time, value, version, err) LAB(time, 1, value, version, LAB_OUTPUT("", 0, err))
#define LAB_GET(time, value, version, err) LAB(time, 0, "", 0, LAB_OUTPUT(value, version, err))
#define LAB_START                                                                                  \
	LAB_GET(1, "", 0, "ErrNoKey") LAB_PUT(2, "x", 3, "ErrNoKey") LAB_PUT(3, "a", 0, "OK")

static void lab_histories(void)
{
	shell_begin();
	EQUAL(check("", LAB_START LAB_PUT(4, "b", 0, "ErrVersion") LAB_PUT(5, "c", 1, "ErrMaybe")
				LAB_GET(6, "c", 2, "OK")),
	      0);
	CONTAINS(shell_out(), "porcupine, versioned-kv: 6 operations (6 ok, 0 failed, 0 unknown)");
	CU_ASSERT(!strstr(shell_err(), "unrecognized"));
	/* A retry is refused, although the first attempt took effect. */
	EQUAL(check("", LAB_START LAB_PUT(4, "b", 1, "ErrVersion") LAB_GET(5, "b", 2, "OK")), 1);
	CONTAINS(shell_out(), "could have returned true, not false");
	EQUAL(check("", LAB_START LAB_PUT(4, "b", 0, "OK")), 1);
	CONTAINS(shell_out(), "could have returned false, not true");
	EQUAL(check("", LAB_START LAB_PUT(4, "a", 1, "OK") LAB_GET(5, "a", 1, "OK")), 1);
	CONTAINS(shell_out(), "could have returned {:value \"a\", :version 2}, not");
	EQUAL(check("", LAB_START LAB_GET(4, "", 0, "ErrNoKey")), 1);
	EQUAL(check("", LAB_START LAB_PUT(4, "b", 5, "ErrNoKey")), 1);
	shell_end();
}

#define LAB_MAYBE LAB_START LAB_PUT(4, "b", 1, "ErrMaybe")

static void uncertain_puts(void)
{
	shell_begin();
	EQUAL(check("", LAB_MAYBE LAB_GET(5, "a", 1, "OK")), 1);
	CONTAINS(shell_out(), "the put on line 4 returned ErrMaybe");
	CONTAINS(shell_out(), "select that with --model kv");
	EQUAL(check("", LAB_MAYBE LAB_PUT(5, "c", 1, "OK")), 1);
	EQUAL(check("", LAB_MAYBE LAB_PUT(4, "c", 1, "OK") LAB_GET(5, "c", 2, "OK")), 0);
	EQUAL(check("--model kv", LAB_MAYBE LAB_GET(5, "a", 1, "OK") LAB_GET(6, "b", 2, "OK")), 0);
	EQUAL(check("", LAB_START LAB_PUT(4, "b", 1, "timeout") LAB_GET(5, "a", 1, "OK")), 0);
	shell_end();
}

#define ETCD_START                                                                                 \
	CALL(0, "read", "[7 [nil nil]]", "[7 [nil nil]]")                                          \
	CALL(0, "write", "[7 [nil 3]]", "[7 [1 3]]")                                               \
	CALL(0, "write", "[8 [nil 3]]", "[8 [1 3]]")                                               \
	EVENT(1, "invoke", "cas", ":value [7 [nil [3 4]]]")

static void jepsen_etcd_registers(void)
{
	shell_begin();
	EQUAL(check("", ETCD_START CALL(0, "read", "[7 [nil nil]]", "[7 [2 4]]")), 0);
	CONTAINS(shell_out(), "versioned-kv");
	EQUAL(check("", ETCD_START CALL(0, "write", "[7 [nil 0]]", "[7 [4 0]]")), 1);
	CONTAINS(shell_out(), "{:version 2}");
	EQUAL(check("", "0 :invoke :write [nil 3]\n0 :ok :write [1 3]\n"
			"0 :invoke :write [nil 3]\n0 :ok :write [5 3]\n"),
	      1);
	CONTAINS(shell_out(), "select that with --model revisioned-kv");
	shell_end();
}

#define LAB_TABLE                                                                                  \
	"client,op,key,value,version,err,start,end\n1,put,k,a,0,OK,1,2\n"                          \
	"1,put,k,b,0,ErrVersion,3,4\n1,put,k,c,1,ErrMaybe,5,6\n"
#define REVISIONS                                                                                  \
	"client,op,key,value,expected_revision,revision,start,end\n1,put,a,x,,5,1,2\n"             \
	"1,put,b,y,,6,3,4\n1,put,a,z,5,9,5,6\n"
#define MAP_PUT CALL(0, "put", "{:key 1 :value 5 :version 0}", "nil")
#define FIELD_PUT(version, type, rest)                                                             \
	EVENT(0, "invoke", "put", ":key 1 :value 5 :version " #version)                            \
	EVENT(0, type, "put", ":key 1 :value 5 :version " #version " " rest)

static void versions_in_other_shapes(void)
{
	shell_begin();
	EQUAL(check("", LAB_TABLE "2,get,k,c,2,OK,7,8\n"), 0);
	EQUAL(check("", LAB_TABLE "2,get,k,c,1,OK,7,8\n"), 1);
	EQUAL(check("", LAB_TABLE "2,get,k,c,1.0,OK,7,8\n"), 1);
	EQUAL(check("", LAB_TABLE "2,get,k,c,\"1,000\",OK,7,8\n"), 2);
	CONTAINS(shell_err(), "a version must be an integer");
	EQUAL(check("--model kv", LAB_TABLE "2,get,k,c,1,OK,7,8\n"), 0);
	EQUAL(check("", REVISIONS "2,get,b,y,,6,7,8\n"), 0);
	CONTAINS(shell_out(), "csv, revisioned-kv");
	EQUAL(check("", REVISIONS "2,get,b,y,,9,7,8\n"), 0); /* The revision of the store. */
	EQUAL(check("", REVISIONS "2,get,a,x,,5,7,8\n"), 1);
	EQUAL(check("", REVISIONS "2,put,a,w,5,10,7,8\n"), 1);
	EQUAL(check("", REVISIONS "2,put,b,w,,8,7,8\n"), 1);
	CONTAINS(shell_out(), "greater revision, on any key");
	EQUAL(check("", MAP_PUT CALL(1, "get", "{:key 1}", "{:value 5 :version 1}")), 0);
	EQUAL(check("", MAP_PUT CALL(1, "get", "{:key 1}", "{:value 5 :version 2}")), 1);
	EQUAL(check("", FIELD_PUT(0, "ok", "") FIELD_PUT(1, "ok", "")), 0);
	EQUAL(check("", FIELD_PUT(0, "ok", "") FIELD_PUT(0, "ok", "")), 1);
	EQUAL(check("", FIELD_PUT(0, "ok", "") FIELD_PUT(0, "fail", ":error :ErrVersion")), 0);
	EQUAL(check("", FIELD_PUT(0, "ok", "") FIELD_PUT(1, "fail", ":error :ErrVersion")), 1);
	shell_end();
}

static void other_meanings_of_version(void)
{
	shell_begin();
	EQUAL(check("", FIELD_PUT(2, "ok", "") FIELD_PUT(2, "ok", "")), 3);
	CONTAINS(shell_out(), "edn, kv");
	CONTAINS(shell_err(), "unrecognized fields: :version");
	EQUAL(check("", CALL(0, "write", "{:version 7}", "{:version 7}")
				CALL(0, "read", "nil", "{:version 7}")),
	      0);
	CONTAINS(shell_out(), "edn, register");
	shell_end();
}

#define VERSION_TABLE "client,op,key,value,version,start,end\n"

static void versions_of_other_conventions(void)
{
	static const char *const unversioned[] = {
		VERSION_TABLE "1,put,k,a,0,1,2\n2,get,k,a,0,3,4\n1,put,k,b,1,5,6\n",
		VERSION_TABLE "1,put,k,a,1,1,2\n1,put,j,b,2,3,4\n2,get,k,a,1,5,6\n",
		VERSION_TABLE "1,put,k,a,1700000009,1,2\n2,put,k,b,1700000005,3,4\n",
		LAB_PUT(1, "a", 0, "OK") LAB_PUT(2, "b", 0, "OK") LAB_GET(3, "b", 0, "OK"),
	};

	shell_begin();
	for (size_t i = 0; i < sizeof(unversioned) / sizeof(unversioned[0]); i++) {
		EQUAL(check("", unversioned[i]), i == 2 ? 3 : 0); /* That one has no read. */
		CONTAINS(shell_out(), ", kv: ");
		CONTAINS(shell_err(), "unrecognized fields");
	}
	EQUAL(check("", VERSION_TABLE "1,put,k,a,1,1,2\n1,put,k,b,3,3,4\n"), 1);
	EQUAL(check("", VERSION_TABLE "1,put,k,a,1,1,2\n1,put,k,b,2,3,4\n1,put,k,c,2,5,6\n"), 1);
	CONTAINS(shell_out(), "select that with --model kv");
	EQUAL(check("--initial 9", VERSION_TABLE "2,get,k,9,1,1,2\n1,put,k,4,2,3,4\n"), 3);
	EQUAL(check("", CALL(0, "write", "{:id 1 :version 1}", "{:id 1 :version 1}")
				CALL(0, "write", "{:id 1 :version 5}", "{:id 1 :version 5}")),
	      3);
	/* The store's revision may come from a write that the history lacks. */
	EQUAL(check("", REVISIONS "2,get,b,y,,12,7,8\n"), 0);
	EQUAL(check("", REVISIONS "2,get,a,x,,12,7,8\n"), 1);
	shell_end();
}

/* ---- Containers ------------------------------------------------------------------------------ */

#define ENQUEUE(element) CALL(0, "enqueue", #element, #element)
#define DEQUEUE(element) CALL(1, "dequeue", "nil", #element)
#define DRAIN(elements)  CALL(2, "drain", "nil", elements)
#define PUSH(element)    CALL(0, "push", #element, #element)
#define POP(element)     CALL(1, "pop", "nil", #element)
#define ENQUEUE_THREE    ENQUEUE(0) ENQUEUE(1) ENQUEUE(2)

#define UNORDERED "--model unordered-queue"

static void unordered_queues(void)
{
	shell_begin();
	EQUAL(check("", ENQUEUE_THREE DEQUEUE(1) DEQUEUE(0)), 1);
	CONTAINS(shell_out(), "select that with --model unordered-queue");
	EQUAL(check(UNORDERED, ENQUEUE_THREE DEQUEUE(1) DRAIN("[2 0]")), 0);
	EQUAL(check("--model queue", ENQUEUE_THREE DRAIN("[0 1 2]")), 0);
	EQUAL(check("--model queue", ENQUEUE_THREE DRAIN("[0 2 1]")), 1);
	EQUAL(check(UNORDERED, ENQUEUE_THREE DEQUEUE(2) DRAIN("#{0}")), 1);
	CONTAINS(shell_out(), "the element 1, added on line 3, was never returned");
	EQUAL(check(UNORDERED, ENQUEUE_THREE DRAIN("[0 1 2 9]")), 1);
	CONTAINS(shell_out(), "had added the element 9");
	EQUAL(check(UNORDERED, ENQUEUE_THREE DRAIN("7")), 2);
	EQUAL(check(UNORDERED, ENQUEUE(nil) DRAIN("[]")), 2);
	EQUAL(check(UNORDERED,
		    "client,op,value,result,start,end\n1,enqueue,4,,1,2\n1,enqueue,5,,3,4\n"
		    "2,drain,,\"[5,4]\",5,6\n"),
	      0);
	shell_end();
}

static void total_queues(void)
{
	static const char repeated[] = ENQUEUE_THREE DEQUEUE(1) DEQUEUE(nil) DRAIN("[1 0]")
		DRAIN("[2]");
	static const char timed_out[] = ENQUEUE_THREE EVENT(1, "invoke", "dequeue", ":value nil")
		DRAIN("[0 2]");

	shell_begin();
	EQUAL(check("", repeated), 1);
	CONTAINS(shell_out(), "select that with --model total-queue");
	EQUAL(check("--model total-queue", repeated), 0);
	EQUAL(check(UNORDERED, ENQUEUE_THREE DEQUEUE(1) DRAIN("[0 1 2]")), 1);
	CONTAINS(shell_out(), "the element 1 was already returned on line 7");
	EQUAL(check("--json", timed_out), 0);
	CONTAINS(shell_out(), "\"id\":\"undelivered\",\"line\":3");
	EQUAL(check("--model total-queue", timed_out), 1);
	EQUAL(check("--model total-queue", ENQUEUE_THREE DRAIN("[0 1 2 9]")), 1);
	EQUAL(check("", ENQUEUE_THREE EVENT(1, "invoke", "drain", ":value nil") DRAIN("[]")), 0);
	shell_end();
}

#define DRAIN_BEGINS EVENT(1, "invoke", "drain", ":value nil")
#define DRAIN_ENDS   EVENT(1, "ok", "drain", ":value :exhausted")

static void nested_drains(void)
{
	shell_begin();
	EQUAL(check(UNORDERED,
		    ENQUEUE_THREE DEQUEUE(1) DRAIN_BEGINS DEQUEUE(2) DEQUEUE(0) DRAIN_ENDS),
	      0);
	EQUAL(check(UNORDERED, ENQUEUE_THREE DEQUEUE(1) DRAIN_BEGINS DEQUEUE(2) DRAIN_ENDS), 1);
	CONTAINS(shell_out(), "the element 0, added on line 1, was never returned");
	EQUAL(check(UNORDERED,
		    ENQUEUE_THREE DRAIN_BEGINS EVENT(1, "invoke", "dequeue", ":value nil")
			    EVENT(1, "info", "drain", ":value \"reset\"") DRAIN("[2]")),
	      0);
	EQUAL(check(UNORDERED, DRAIN_BEGINS CALL(1, "enqueue", "1", "1") DRAIN_ENDS), 2);
	EQUAL(check(UNORDERED, ENQUEUE_THREE DEQUEUE(1) DEQUEUE(1) DRAIN("[0]")), 1);
	CONTAINS(shell_out(), "; also, 1 element was never returned");
	shell_end();
}

#define RESULT_TABLE "client,op,value,result,start,end\n"

static void results_that_are_not_elements(void)
{
	shell_begin();
	EQUAL(check("", RESULT_TABLE "1,pop,,empty,1,2\n1,pop,,-1,3,4\n1,pop,,false,5,6\n"), 3);
	EQUAL(check("", RESULT_TABLE "1,push,4,,1,2\n1,pop,,-1,3,4\n"), 1);
	EQUAL(check("", RESULT_TABLE "1,push,4,,1,2\n1,push,-1,,3,4\n1,pop,,-1,5,6\n"), 0);
	EQUAL(check("", RESULT_TABLE "1,push,4,,1,2\n1,pop,,timeout,3,4\n1,pop,,,5,6\n"), 0);
	EQUAL(check("", RESULT_TABLE "1,push,4,,1,2\n1,pop,,fail,3,4\n1,pop,,,5,6\n"), 1);
	EQUAL(check("", RESULT_TABLE "1,enqueue,a,,1,2\n1,drain,,[a],3,4\n"), 0);
	EQUAL(check("", RESULT_TABLE "1,lock,,ok,1,2\n2,lock,,fail,3,4\n3,lock,,timeout,5,6\n"), 3);
	EQUAL(check("", RESULT_TABLE "1,lock,,ok,1,2\n2,lock,,ok,3,4\n"), 1);
	shell_end();
}

static void stacks(void)
{
	shell_begin();
	EQUAL(check("", PUSH(1) PUSH(2) POP(2) PUSH(3) POP(3) POP(1) POP(nil)), 0);
	CONTAINS(shell_out(), "edn, stack");
	EQUAL(check("", PUSH(1) PUSH(2) POP(1) POP(2)), 1);
	CONTAINS(shell_out(), "pop -> 1 on line 5 could have returned 2, not 1");
	CONTAINS(shell_out(), "select that with --model queue");
	EQUAL(check("", PUSH(1) PUSH(2) POP(2) POP(2)), 1);
	CU_ASSERT(!has_note());
	shell_end();
}

/* ---- Locks ----------------------------------------------------------------------------------- */

#define ACQUIRE(process) CALL(process, "acquire", "nil", "nil")
#define RELEASE(process) CALL(process, "release", "nil", "nil")
#define HAZELCAST(process, f, client, fence)                                                       \
	CALL(process, f, "\"" f client "\"",                                                       \
	     "{:client \"" client "\", :fence " #fence ", :uid \"" f client "\"}")
#define HOLD_TWICE HAZELCAST(0, "acquire", "n1", 4) HAZELCAST(0, "acquire", "n1", 4)
#define LET_GO     HAZELCAST(0, "release", "n1", 0)

static void semaphores(void)
{
	static const char three[] = ACQUIRE(0) ACQUIRE(1) RELEASE(0) ACQUIRE(2) ACQUIRE(3);

	shell_begin();
	EQUAL(check("--json", three), 1);
	CONTAINS(shell_out(), "\"flags\":\"--model semaphore --permits 3\"");
	EQUAL(check("--permits 3", three), 0);
	EQUAL(check("--model semaphore --permits 2", three), 1);
	CONTAINS(shell_out(), "not yet released: the acquires on lines 3, 7");
	EQUAL(check("--permits 2", ACQUIRE(0) CALL(1, "acquire", "nil", "false")), 1);
	EQUAL(check("", ACQUIRE(0) CALL(1, "acquire", "nil", "false")), 0);
	EQUAL(check("--model semaphore", three), 2);
	CONTAINS(shell_err(), "--permits N");
	EQUAL(check("--permits 0", three), 2);
	EQUAL(check("--permits 2", PUSH(1)), 2);
	shell_end();
}

static void reentrant_locks(void)
{
	static const char nested[] = ACQUIRE(0) ACQUIRE(0) RELEASE(0) RELEASE(0) ACQUIRE(1);

	shell_begin();
	EQUAL(check("", nested), 1);
	CONTAINS(shell_out(), "select that with --model reentrant-lock");
	EQUAL(check("--model reentrant-lock", nested), 0);
	EQUAL(check("--model reentrant-lock --permits 1", nested), 1);
	EQUAL(check("--model reentrant-lock", ACQUIRE(0) ACQUIRE(0) RELEASE(0) ACQUIRE(1)), 1);
	CONTAINS(shell_out(), "not yet released: the acquire on line 1");
	EQUAL(check("--model reentrant-lock", ACQUIRE(0) RELEASE(1)), 1);
	shell_end();
}

static void hazelcast_locks(void)
{
	const char *flags = "--model reentrant-lock";

	shell_begin();
	EQUAL(check(flags, HOLD_TWICE LET_GO LET_GO HAZELCAST(1, "acquire", "n2", 5)), 0);
	EQUAL(check("--permits 2", HOLD_TWICE), 0);
	CONTAINS(shell_out(), "edn, reentrant-lock");
	EQUAL(check(flags, HOLD_TWICE LET_GO LET_GO HAZELCAST(1, "acquire", "n2", 4)), 1);
	EQUAL(check(flags, HOLD_TWICE LET_GO HAZELCAST(1, "acquire", "n2", 5)), 1);
	/* After a timeout, the same client continues as another process. */
	EQUAL(check(flags, HOLD_TWICE LET_GO EVENT(5, "invoke", "release", ":value \"releasen1\"")
				   HAZELCAST(1, "acquire", "n2", 5)),
	      0);
	EQUAL(check(flags,
		    HOLD_TWICE LET_GO EVENT(6, "invoke", "release", ":value \"releasen2\"")
			    HAZELCAST(1, "acquire", "n2", 5) HAZELCAST(1, "release", "n2", 0)),
	      1);
	EQUAL(check("", HAZELCAST(0, "acquire", "n1", 0) HAZELCAST(1, "acquire", "n2", 0)), 1);
	CONTAINS(shell_out(), "edn, owned-mutex");
	CONTAINS(shell_out(), "--model semaphore --permits 2");
	shell_end();
}

static void reports_explain_without_misleading(void)
{
	shell_begin();
	EQUAL(check("", "client,op,key,value,version,start,end\n1,put,k,a,1,1,2\n1,put,k,b,1,3,4\n"
			"2,get,k,b,1,5,6\n"),
	      0);
	CONTAINS(shell_err(), "the version never changes");
	CONTAINS(shell_err(), "--model versioned-kv");
	EQUAL(shell("$ORDEAL check --model versioned-kv history"), 1);
	EQUAL(check("", "client,op,key,value,expected_version,new_version,start,end\n"
			"1,put,k,a,0,1,1,2\n1,put,k,b,1,2,3,6\n2,put,k,c,1,2,4,7\n"),
	      1);
	CONTAINS(shell_out(), "-> {:version 2}  |");
	EQUAL(check("--model register",
		    CALL(0, "read", "nil",
			 "[1000000 2000000 3000000 4000000 5000000 6000000 7000000 8000000]")),
	      1);
	CONTAINS(shell_out(), "000000 ...  |");
	EQUAL(check("--level serializable",
		    EVENT(0, "invoke", "txn", ":value [[:r 1 nil] [:w 2 1]]")
			    CALL(1, "txn", "[[:r 2 nil] [:w 1 1]]", "[[:r 2 nil] [:w 1 1]]")
				    EVENT(0, "ok", "txn", ":value [[:r 1 nil] [:w 2 1]]")),
	      1);
	CONTAINS(shell_out(), "1 anomaly\n  G2-item: write skew");
	EQUAL(shell("$ORDEAL help check | grep monotonic-atomic-view"), 0);
	shell_end();
}

CU_TestInfo check_models_tests[] = {
	{"histories of MIT 6.5840 are checked with their versions", lab_histories},
	{"the registers of Jepsen's etcd test have versions", jepsen_etcd_registers},
	{"versions and revisions are found in columns, maps and fields", versions_in_other_shapes},
	{"a constant or a stored version is not the key's version", other_meanings_of_version},
	{"an unordered queue loses and invents no element", unordered_queues},
	{"a total queue delivers each element at least once", total_queues},
	{"a stack returns its newest element", stacks},
	{"a semaphore has the given number of permits", semaphores},
	{"only its holder may acquire a reentrant lock again", reentrant_locks},
	{"the locks of Jepsen's Hazelcast tests have owners and tokens", hazelcast_locks},
	{"a bank may overdraw on request, and a note says so", overdrafts},
	{"a bank with many timeouts is decided", bank_with_many_timeouts},
	{"ErrMaybe takes effect before its response if the version matches", uncertain_puts},
	{"versions that follow another convention are ignored", versions_of_other_conventions},
	{"a drain may contain its dequeues, and a duplicate hides no loss", nested_drains},
	{"a result may mean empty, failed or timed out", results_that_are_not_elements},
	{"reports name a constant version, cut no number and repeat no cycle",
	 reports_explain_without_misleading},
	CU_TEST_INFO_NULL,
};
