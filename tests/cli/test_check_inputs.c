/* `ordeal check` with misnamed fields, other encodings, limits, banks and failed conditions. */
#include "tests/cli/shell.h"
#include "tests/tests.h"

#define DATA                "\"$HERE\"/tests/data/check/"
#define EVENT(type, fields) "{:process 0 :type :" type " " fields "}\n"
#define CALL(f, in, out)    EVENT("invoke", ":f :" f " " in) EVENT("ok", out)
#define WRITE               CALL("write", ":value 1", ":value 1")
#define BALANCES(map)       CALL("read", "", ":value " map)
#define REFUSED(f, value, list)                                                                    \
	EVENT("invoke", ":f :" f " :value " value) EVENT("fail", ":conditions " list)
#define SET_X(outcome)                                                                             \
	EVENT("invoke", ":f :txn :value [[:w :x 1]]") EVENT(outcome, ":value [[:w :x 1]]")

static int check(const char *history)
{
	shell_file("history", history);
	return shell("$ORDEAL check --json history");
}

static void missing_values(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL check " DATA "value-misnamed.jsonl"), 2);
	CONTAINS(shell_err(), "\"Value\"");
	EQUAL(shell("$ORDEAL check " DATA "value-misnamed.edn"), 2);
	CONTAINS(shell_err(), ":val");
	EQUAL(check(CALL("write", "", "")), 2);
	EQUAL(check(CALL("write", "", ":value 1")), 2);
	EQUAL(check(CALL("read", "", ":val 7") WRITE), 2);
	CONTAINS(shell_err(), "history:2:");
	EQUAL(check(CALL("read", "", "") WRITE), 3);
	CONTAINS(shell_out(), "\"missing-value\",\"line\":2");
	EQUAL(check(CALL("read", "", ":value nil :result 7")), 3);
	CONTAINS(shell_out(), "unrecognized-field");
	EQUAL(check(CALL("acquire", ":node 1", "") CALL("release", "", "")), 0);
	CONTAINS(shell_out(), "\"warnings\":[]");
	shell_end();
}

static void missing_keys(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL check --quiet " DATA "key-misnamed.jsonl"), 0);
	CONTAINS(shell_err(), "\"Key\"");
	EQUAL(check(CALL("write", ":register 3 :value 1", "")), 3);
	CONTAINS(shell_err(), ":register");
	EQUAL(check(CALL("write", ":key 3 :value 1", "") WRITE), 3);
	CONTAINS(shell_out(), "\"missing-key\",\"line\":3");
	EQUAL(check(CALL("read", ":key 1 :value [2 nil]", ":value [2 nil]")), 3);
	CONTAINS(shell_out(), "ignored-key");
	EQUAL(check(CALL("read", ":value [2 nil]", ":value 7")), 2);
	EQUAL(check("0 :invoke :write k1 5\n0 :ok :write k1 5\n"), 3);
	CONTAINS(shell_out(), "extra-column");
	shell_end();
}

static void encodings_and_edn(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL check " DATA "history.jsonl.gz"), 1);
	EQUAL(shell("$ORDEAL check " DATA "history-utf16.jsonl"), 1);
	EQUAL(shell("gzip <" DATA "history-utf16.jsonl | $ORDEAL check -"), 1);
	EQUAL(shell("head -c 100 " DATA "history.jsonl.gz | $ORDEAL check -"), 2);
	EQUAL(shell("$ORDEAL check " DATA "namespaced-maps.edn"), 1);
	EQUAL(shell("cd " DATA " && $ORDEAL check exponent.edn infinity.edn character.edn"), 0);
	EQUAL(check("0 :invoke :read nil\r0 :ok :read 7\r"), 1);
	EQUAL(check("^:m #a.Op " WRITE), 3);
	/* Values in Windows-1252 are compared as bytes. */
	EQUAL(check(CALL("write", ":value \"\xFC\"", "") CALL("read", "", ":value \"\xFC\"")), 0);
	EQUAL(check(CALL("write", ":value \"\xFC\"", "") CALL("read", "", ":value \"\xE4\"")), 1);
	EQUAL(check(CALL("put", ":key 1 :value {1 2 3 4}", "")
			    CALL("get", ":key 1", ":value {3 4 1 2}")),
	      0);
	shell_end();
}

static void size_and_version(void)
{
	shell_begin();
	EQUAL(shell("truncate -s 1025M big && $ORDEAL check big"), 2);
	CONTAINS(shell_err(), "--max-size");
	EQUAL(shell("head -c 1000001 /dev/zero | gzip | $ORDEAL check --max-size 1MB -"), 2);
	CONTAINS(shell_err(), "--max-size");
	EQUAL(check(CALL("write", ":value 1 :ordeal_history 1", "")), 3);
	EQUAL(check(CALL("write", ":value 1 :ordeal_history 2", "")), 2);
	shell_end();
}

static void memory_runs_out(void)
{
	REQUIRE_UNSANITIZED("ASan cannot start under a limit on memory");
	shell_begin();
	/* The limit is the first multiple of 10 MB under which the command starts. */
	EQUAL(shell("for kb in $(seq 10000 10000 200000); do "
		    "(ulimit -v $kb; $ORDEAL list formats) >/dev/null 2>&1 && break; done; "
		    "yes '{:type :invoke}' | head -n 500000 >many; ulimit -v $kb; $ORDEAL check "
		    "many"),
	      3);
	CONTAINS(shell_err(), "memory");
	shell_end();
}

static void work_budget(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL check --check-budget 10 " DATA "bank-many-unknown.jsonl.gz"), 0);
	/* Subset sum: no choice among 40 even transfers gives an odd balance. */
	shell_file("odd", BALANCES("{0 199 1 1801}"));
	EQUAL(shell("seq 2 2 80 | sed 's/.*/{:type :invoke :f :transfer "
		    ":value {:from 0 :to 1 :amount &}}/' | cat - odd | "
		    "$ORDEAL check --initial 1000 --check-budget 10 -"),
	      3);
	CONTAINS(shell_out(), "--check-budget");
	EQUAL(shell("$ORDEAL check --check-budget 10 " DATA "many-unknown.jsonl.gz"), 3);
	CONTAINS(shell_out(), "--check-budget");
	EQUAL(shell("$ORDEAL check --check-budget 0 " DATA "exponent.edn"), 2);
	/* Transfers of unknown outcome are tried only if a read needs them. */
	EQUAL(shell("$ORDEAL check --check-budget 100 " DATA "bank-some-unknown.jsonl.gz"), 0);
	/* A hard key does not hide a plain violation on a later key. */
	shell_file("last", "{\"type\":\"invoke\",\"f\":\"get\",\"key\":\"z\"}\n"
			   "{\"type\":\"ok\",\"value\":7}\n");
	EQUAL(shell("gzip -dc " DATA "many-unknown.jsonl.gz | cat - last | "
		    "$ORDEAL check --check-budget 1 -"),
	      1);
	/* A long, easy history is decided with the smallest budget. */
	EQUAL(shell("seq 20000 | sed 's/.*/0 :invoke :write &\\n0 :ok :write &/' | "
		    "$ORDEAL check --check-budget 1 -"),
	      3);
	shell_end();
}

static void wrong_first_total(void)
{
	shell_begin();
	EQUAL(check(BALANCES("{0 4 1 5}") BALANCES("{0 5 1 5}") BALANCES("{0 5 1 5}")), 1);
	CONTAINS(shell_out(), "\"transactions\":[{\"line\":1,");
	EQUAL(check(BALANCES("{0 4 1 5} :initial_balance 5") BALANCES("{0 5 1 5}")), 1);
	CONTAINS(shell_out(), "wrong-total");
	CONTAINS(shell_out(), "\"transactions\":[{\"line\":1,");
	EQUAL(check(BALANCES("{0 4 1 6}")), 3); /* No total to compare it with. */
	EQUAL(shell("$ORDEAL check --initial 5 history"), 1);
	shell_end();
}

static void failed_conditions(void)
{
	shell_begin();
	EQUAL(check(SET_X("ok") REFUSED("txn", "[[:w :x 2]]", "[[:x 1]]")), 1);
	CONTAINS(shell_out(), "no-order");
	EQUAL(check(SET_X("ok") REFUSED("txn", "[[:w :x 2]]", "[[:x 1] [:y 3]]")), 0);
	EQUAL(check(SET_X("info") REFUSED("txn", "[[:w :x 2]]", "[[:x nil]]")), 0);
	EQUAL(check(SET_X("fail") REFUSED("txn", "[[:w :x 2]]", "[[:x nil]]")), 1);
	EQUAL(check(REFUSED("txn", "[[:w :x 2]]", "[]")), 1);
	EQUAL(check(REFUSED("txn", "[[:w :x 2]]", "[:x]")), 2);
	EQUAL(check(REFUSED("transfer", "{:from 0 :to 1 :amount 6} :initial_balance 5", "[[0 6]]")),
	      3);
	EQUAL(shell("$ORDEAL check --initial 6 history"), 1);
	shell_end();
}

CU_TestInfo check_inputs_tests[] = {
	{"a missing value gives an error or a warning", missing_values},
	{"a missing or misnamed key is reported", missing_keys},
	{"gzip, UTF-16 and Clojure's output are read", encodings_and_edn},
	{"an oversized history and a newer version are refused", size_and_version},
	{"running out of memory gives a message and exit status 3", memory_runs_out},
	{"the work budget ends hard checks only", work_budget},
	{"a wrong first read of a bank is the one reported", wrong_first_total},
	{"a failed condition must fit the serial order", failed_conditions},
	CU_TEST_INFO_NULL,
};
