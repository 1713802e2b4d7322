/* `ordeal check`, as a person types it: verdicts, exit statuses, what is printed and written. */
#include "sim/results/html/viewer_page.h"
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define DATA "tests/data/histories/"

#define OP(process, f, asked, told)                                                                \
	process "\t:invoke\t" f "\t" asked "\n" process "\t:ok\t" f "\t" told "\n"

static const char good[] = OP("0", ":write", "1", "1") OP("1", ":read", "nil", "1");
static const char wrong[] = OP("0", ":write", "1", "1") OP("0", ":write", "2", "2")
	OP("1", ":read", "nil", "1");
static const char bad[] = OP("0", ":write", "1", "1") "0\t:ok\t:write\t1\n";

static void begin(void)
{
	shell_begin();
	shell_file("good.txt", good);
	shell_file("wrong.txt", wrong);
	shell_file("bad.txt", bad);
}

/* ---- Verdicts -------------------------------------------------------------------------------- */

/* The beginning of what is said of a file with this verdict: of objects, or of transactions. */
static bool says(const char *line, const char *path, const char *verdict)
{
	static const struct {
		const char *verdict, *words[2];
	} in_words[] = {{"ok", {"linearizable", "strictly serializable"}},
			{"illegal", {"not linearizable", "not serializable"}},
			{"silent", {"not exercised", "not exercised"}}};
	char expected[300];

	for (size_t i = 0; i < sizeof(in_words) / sizeof(in_words[0]); i++)
		for (unsigned way = 0; way < 2; way++) {
			snprintf(expected, sizeof(expected), "{\"file\":\"%s\",\"verdict\":\"%s\"",
				 path, in_words[i].words[way]);
			if (!strcmp(verdict, in_words[i].verdict) &&
			    !strncmp(line, expected, strlen(expected)))
				return true;
		}
	return false;
}

/* A line of JSON a file, in the order of the list. */
static void every_history_of_others_gets_its_verdict(void)
{
	FILE *list = fopen(DATA "verdicts.tsv", "r");
	char path[200], format[30], model[30], verdict[30];
	const char *line;
	unsigned files = 0;

	CU_ASSERT_PTR_NOT_NULL_FATAL(list);
	begin();
	EQUAL(shell("cd \"$HERE/" DATA "\" && $ORDEAL check --json "
		    "$(tail -n +2 verdicts.tsv | cut -f 1) >\"$T/all\""),
	      1);
	line = shell_text("all");
	CU_ASSERT(fscanf(list, "%*[^\n]") == 0);
	while (fscanf(list, " %199[^\t] %29s %29s %29s %*[^\n]", path, format, model, verdict) ==
	       4) {
		const char *end = strchr(line, '\n');

		if (!says(line, path, verdict))
			printf("\n  %s is %s, not: %.150s", path, verdict, line);
		CU_ASSERT(says(line, path, verdict));
		line = end ? end + 1 : "";
		files++;
	}
	EQUAL(files, 67);
	fclose(list);
	shell_end();
}

static void the_exit_status_is_the_verdict(void)
{
	begin();
	EQUAL(shell("$ORDEAL check good.txt"), 0);
	CONTAINS(shell_out(), "good.txt: linearizable\n"
			      "  jepsen-txt, register: 2 operations (2 ok, 0 failed, 0 unknown)");
	EQUAL(shell("$ORDEAL check wrong.txt"), 1);
	CONTAINS(shell_out(), "wrong.txt: not linearizable\n");
	CONTAINS(shell_out(), "read -> 1 on line 5 could have returned 2, not 1");
	EQUAL(shell("$ORDEAL check bad.txt"), 2);
	CONTAINS(shell_err(),
		 "bad.txt:3:1: error: process 0 completes an operation that was not invoked\n");
	CONTAINS(shell_out(), "");
	EQUAL(shell("$ORDEAL check good.txt wrong.txt"), 1);
	EQUAL(shell("$ORDEAL check bad.txt wrong.txt good.txt"), 2);
	CONTAINS(shell_out(), "wrong.txt: not linearizable\n");
	CONTAINS(shell_out(), "good.txt: linearizable\n");
	shell_end();
}

/* Four clients, forty writes of unknown outcome each, of few values: a search without a way out. */
static void a_spent_budget_is_unknown(void)
{
	begin();
	EQUAL(shell("{ i=0; while [ $i -lt 160 ]; do printf '%d\\t:invoke\\t:cas\\t[%d %d]\\n' "
		    "$i $((i % 37)) $(((i * 7 + 3) % 41)); i=$((i + 1)); done; i=0;"
		    "while [ $i -lt 60 ]; do printf '%d\\t:invoke\\t:write\\t%d\\n' $((200 + i)) "
		    "$((i % 31)); i=$((i + 1)); done;"
		    "printf '999\\t:invoke\\t:read\\tnil\\n999\\t:ok\\t:read\\t77\\n'; } "
		    ">open.txt"),
	      0);
	EQUAL(shell("$ORDEAL check --budget 1MB open.txt"), 3);
	CONTAINS(shell_out(), "open.txt: unknown\n");
	CONTAINS(shell_out(), "raise it with --memory");
	EQUAL(shell("$ORDEAL check --memory 1MB open.txt good.txt"), 3);
	EQUAL(shell("$ORDEAL check --budget 1MB open.txt wrong.txt"), 1);
	shell_end();
}

static void transactions_are_judged_at_two_levels(void)
{
	/* The second begins after the first has returned, and does not see it. */
	static const char stale[] = "{:process 1 :type :invoke :f :txn :value [[:w :x 1]]}\n"
				    "{:process 1 :type :ok :f :txn :value [[:w :x 1]]}\n"
				    "{:process 2 :type :invoke :f :txn :value [[:r :x nil]]}\n"
				    "{:process 2 :type :ok :f :txn :value [[:r :x nil]]}\n";

	begin();
	shell_file("stale.edn", stale);
	EQUAL(shell("$ORDEAL check stale.edn"), 1);
	CONTAINS(shell_out(), "stale.edn: serializable, but not in real time\n");
	EQUAL(shell("$ORDEAL check --level serializable stale.edn"), 0);
	shell_end();
}

static void headline_and_status_of_a_level_agree(void)
{
	static const char again[] = "{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}\n"
				    "{:process 0 :type :fail :f :txn :value [[:append 1 1]]}\n"
				    "{:process 0 :type :invoke :f :txn :value [[:append 1 1]]}\n"
				    "{:process 0 :type :ok :f :txn :value [[:append 1 1]]}\n"
				    "{:process 1 :type :invoke :f :txn :value [[:r 1 nil]]}\n"
				    "{:process 1 :type :ok :f :txn :value [[:r 1 [1]]]}\n";
	static const char never[] = "{:process 1 :type :invoke :f :txn :value [[:r 3 nil]]}\n"
				    "{:process 1 :type :ok :f :txn :value [[:r 3 [9]]]}\n";
	char both[1024];

	snprintf(both, sizeof(both), "%s%s", again, never);
	begin();
	shell_file("again.edn", again);
	shell_file("never.edn", both);
	for (unsigned level = 0; level < 2; level++) {
		const char *as = level ? "--level serializable" : "";
		char command[128];

		snprintf(command, sizeof(command), "$ORDEAL check --verbose %s again.edn", as);
		EQUAL(shell(command), 0);
		CONTAINS(shell_out(), "again.edn: strictly serializable\n");
		CONTAINS(shell_out(), "method: search\n  a serial order of 2 transactions");
		snprintf(command, sizeof(command), "$ORDEAL check --verbose %s never.edn", as);
		EQUAL(shell(command), 1);
		CONTAINS(shell_out(), "never.edn: not serializable\n");
		CONTAINS(shell_out(), "method: reads\n  1 anomaly\n  unwritten-read");
	}
	shell_end();
}

static void who_comes_back_from_an_unknown_outcome_is_mentioned(void)
{
	begin();
	shell_file("back.edn", "{:process 1 :type :invoke :f :write :value 1}\n"
			       "{:process 1 :type :info :f :write :value 1}\n"
			       "{:process 1 :type :invoke :f :read :value nil}\n"
			       "{:process 1 :type :ok :f :read :value 1}\n");
	EQUAL(shell("$ORDEAL check back.edn"), 0);
	CONTAINS(shell_out(), "after its own unknown outcome: 1 ");
	EQUAL(shell("$ORDEAL check --json back.edn"), 0);
	CONTAINS(shell_out(), "\"came_back_after_unknown\":1");
	EQUAL(shell("$ORDEAL check good.txt"), 0);
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "own unknown outcome"));
	shell_end();
}

/* ---- A run and its history ------------------------------------------------------------------- */

static void what_a_run_left_is_judged_as_the_run_was(void)
{
	begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/raft/majority-partition.yaml\" --seed 1 "
		    "--no-plots >run && $ORDEAL check out/latest/history.jsonl"),
	      0);
	CONTAINS(shell_out(), "history.jsonl: linearizable\n  jsonl, kv: ");
	shell_end();
}

static void what_convicts_a_run_convicts_its_history(void)
{
	begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/raft/majority-partition.yaml\" --seed 1 "
		    "--no-plots --bug raft.serves-stale-reads"),
	      1);
	/* Both commands name the operation that cannot be ordered, its key and its result. */
	const char *get = strstr(shell_out(), " (get ");
	char key[32] = "", value[32] = "", of_key[64], answer[80];

	CU_ASSERT(get && sscanf(get, " (get %31[^)]) returned %31[^;]", key, value) == 2);
	CONTAINS(shell_out(), "FAIL: seed 1 violated linearizability\n");
	EQUAL(shell("$ORDEAL check out/latest/history.jsonl"), 1);
	CONTAINS(shell_out(), "history.jsonl: not linearizable\n  jsonl, kv: ");
	snprintf(of_key, sizeof(of_key), "operations on %s, regardless", key);
	snprintf(answer, sizeof(answer), "get %s -> %s ", key, value);
	CONTAINS(shell_out(), of_key);
	CONTAINS(shell_out(), answer);
	CONTAINS(shell_out(), "fault: partition n2 n4 c1 c2 | n1 n3 n5 c3..c8 begin, ");
	CONTAINS(shell_out(), "cannot be ordered");
	shell_end();
}

/* The steps include the write that the full sentence cites. A path with a space is quoted. */
static void the_sentence_is_made_of_its_evidence(void)
{
	unsigned long operation = 0, value = 0;
	char key[8], put[64];

	begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/raft/majority-partition.yaml\" --seed 1 "
		    "--no-plots --bug raft.serves-stale-reads --out 'o x' --verbose"),
	      1);
	const char *said = strstr(shell_out(), ", then n");

	CU_ASSERT_FATAL(said &&
			sscanf(said, ", then n%*u completed c%*u's operation %lu, put %7s = %lu",
			       &operation, key, &value) == 3);
	snprintf(put, sizeof(put), "operation %lu: put %s = %lu: ok", operation, key, value);
	CONTAINS(said, put);
	CONTAINS(said, "/ordeal check 'o "
		       "x/raft-majority-partition+raft.serves-stale-reads/seed-1/history.jsonl'\n");
	shell_end();
}

/* ---- Options --------------------------------------------------------------------------------- */

static void what_is_guessed_can_be_said(void)
{
	begin();
	EQUAL(shell("$ORDEAL check --format jepsen-txt --model cas-register good.txt"), 0);
	CONTAINS(shell_out(), "jepsen-txt (specified), cas-register (specified)");
	EQUAL(shell("$ORDEAL check --model queue good.txt"), 2);
	CONTAINS(shell_err(), "good.txt:1:1: error: write: queue has no such operation; accepted: "
			      "enqueue, dequeue, drain\n");
	EQUAL(shell("$ORDEAL check --format jepsen-edn good.txt"), 2);
	CONTAINS(shell_err(), "good.txt:1:1: error: an event must be a map");
	EQUAL(shell("$ORDEAL check - <wrong.txt"), 1);
	CONTAINS(shell_out(), "-: not linearizable");
	EQUAL(shell("cat wrong.txt | $ORDEAL check --format jepsen-txt -"), 1);
	EQUAL(shell("(printf '\\357\\273\\277'; cat wrong.txt) >marked.txt;"
		    "$ORDEAL check marked.txt"),
	      1); /* by an editor */
	shell_end();
}

static void a_wrong_value_is_told_what_is_accepted(void)
{
	static const struct {
		const char *line, *says;
	} refused[] = {
		{"$ORDEAL check", "check needs a history"},
		{"$ORDEAL check none.edn", "none.edn: No such file"},
		{"$ORDEAL check --model registre good.txt", "did you mean register?"},
		{"$ORDEAL check --model registre good.txt", "list-append"},
		{"$ORDEAL check --format edn good.txt", "jepsen-edn"},
		{"$ORDEAL check --level strict good.txt", "strict-serializable"},
		{"$ORDEAL check --budget 5 good.txt", "followed by MB, GB, MiB or GiB"},
		{"$ORDEAL check --budget 0MB good.txt", "followed by MB, GB, MiB or GiB"},
		{"$ORDEAL check --budget 5mb good.txt", "followed by MB, GB, MiB or GiB"},
		{"$ORDEAL check --out '' good.txt", "the path must not be empty"},
		{"$ORDEAL check --out o good.txt ./good.txt", "would both be written"},
		{"$ORDEAL check --out good.txt/o good.txt", "good.txt/o: Not a directory"},
		{"echo hello >f; $ORDEAL check f", "f:1:1: error: unrecognized history format"},
		{"echo hello >f; $ORDEAL check f", "jepsen-edn"},
		{"$ORDEAL check \"$HERE/README.md\"",
		 "README.md:1:1: error: unrecognized history format"},
		{"echo '{:process :nemesis :type :invoke :f :read}' >f; $ORDEAL check f",
		 "f:1:1: error: the events of the nemesis must have the type info"},
		{"echo '[a](b)' >f; $ORDEAL check f", "f:1:1: error: unrecognized history format"},
		{"echo '{\"name\": 1}' >f; $ORDEAL check f", "f: no event was found"},
		{"$ORDEAL check .", ". is a directory; name a history file"},
		{"$ORDEAL check --format jepsen-edn good.txt",
		 "good.txt: the command line specifies jepsen-edn, but the file looks like "
		 "jepsen-txt"},
		{"$ORDEAL check --model set good.txt", "accepted: add, remove, insert, delete"},
		{"$ORDEAL check --model set good.txt",
		 "specifies set, but the file looks like register"},
		{"$ORDEAL check --model bank good.txt",
		 "good.txt: the command line specifies bank, but the file looks like register"},
		{"$ORDEAL check --level serializable good.txt",
		 "good.txt: --level applies only to transactions, but the model is register"},
		{"$ORDEAL check --budget 9999999MB good.txt", "from 1 to 1048576"},
		{"echo '{:type :invoke :f :raed}' >f; $ORDEAL check f", "see: ordeal list models"},
	};

	begin();
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
		EQUAL(shell(refused[i].line), 2);
		CONTAINS(shell_err(), refused[i].says);
	}
	shell_end();
}

/* Green would be false. */
static void without_an_answer_nothing_was_judged(void)
{
	static const char *const silent[] = {
		"",
		"; nothing happened\n",
		"{:process :nemesis :type :info :f :kill}\n",
		"{:process 0 :type :invoke :f :write :value 1}\n"
		"{:process 0 :type :fail :f :write :value 1 :error :refused}\n"
		"{:process 1 :type :invoke :f :read :value nil}\n"
		"{:process 1 :type :fail :f :read :value nil :error :refused}\n",
		"{:process 0 :type :invoke :f :write :value 1}\n"
		"{:process 0 :type :info :f :write :value 1}\n"
		"{:process 1 :type :invoke :f :read :value nil}\n",
		"{:process 0 :type :invoke :f :txn :value [[:w 1 2]]}\n"
		"{:process 0 :type :fail :f :txn :value [[:w 1 2]]}\n",
		"{:process 0 :type :invoke :f :txn :value []}\n"
		"{:process 0 :type :ok :f :txn :value []}\n",
		"{:process 0 :type :invoke :f :transfer :value {:from 1 :to 2 :amount 3}}\n"
		"{:process 0 :type :fail :f :transfer :value {:from 1 :to 2 :amount 3}}\n",
	};

	begin();
	for (size_t i = 0; i < sizeof(silent) / sizeof(silent[0]); i++) {
		shell_file("silent", silent[i]);
		EQUAL(shell("$ORDEAL check silent"), 3);
		CONTAINS(shell_out(), "silent: not exercised\n");
		CONTAINS(shell_out(), "nothing was checked, because no operation has a result\n");
		EQUAL(shell("$ORDEAL check --json silent"), 3);
		CONTAINS(shell_out(), "\"verdict\":\"not exercised\"");
		EQUAL(shell("$ORDEAL check --quiet good.txt silent good.txt"), 3);
		CONTAINS(shell_out(), "silent: not exercised\n");
		EQUAL(shell("$ORDEAL check silent wrong.txt"), 1);
	}
	shell_end();
}

#define EDN(process, type, f, value, more)                                                         \
	"{:process " process ", :type :" type ", :f :" f ", :value " value more "}\n"
#define DONE(process, f, asked, told)                                                              \
	EDN(process, "invoke", f, asked, "") EDN(process, "ok", f, told, "")

/* Written down when it was over, question and answer together. */
static void times_that_are_whole_beat_the_file(void)
{
	static const char logged_late[] = EDN("1", "invoke", "read", "nil", ", :time 10")
		EDN("1", "ok", "read", "1", ", :time 20")
			EDN("0", "invoke", "write", "1", ", :time 0")
				EDN("0", "ok", "write", "1", ", :time 100");
	/* Nobody knows which of two events at one time came first. */
	static const char same_time[] = EDN("0", "invoke", "write", "1", ", :time 5")
		EDN("0", "ok", "write", "1", ", :time 7")
			EDN("1", "invoke", "read", "nil", ", :time 7")
				EDN("1", "ok", "read", "nil", ", :time 8")
					EDN("2", "invoke", "read", "nil", ", :time 1")
						EDN("2", "ok", "read", "nil", ", :time 2");
	static const char one_missing[] = EDN("1", "invoke", "read", "nil", ", :time 10")
		EDN("1", "ok", "read", "1", ", :time 20")
			EDN("0", "invoke", "write", "1", ", :time 0")
				EDN("0", "ok", "write", "1", "");

	begin();
	shell_file("late.edn", logged_late);
	shell_file("same.edn", same_time);
	shell_file("missing.edn", one_missing);
	EQUAL(shell("$ORDEAL check late.edn"), 0);
	CONTAINS(shell_out(), "timestamps out of order: 1; events are ordered by timestamp\n");
	EQUAL(shell("$ORDEAL check --json late.edn"), 0);
	CONTAINS(shell_out(), "\"order\":\"time\"");
	EQUAL(shell("$ORDEAL check --order file late.edn"), 1);
	CONTAINS(shell_out(), "events are ordered by position in the file\n");
	EQUAL(shell("$ORDEAL check same.edn"), 3);
	EQUAL(shell("$ORDEAL check missing.edn"), 1);
	CONTAINS(shell_out(), "events are ordered by position in the file\n");
	EQUAL(shell("$ORDEAL check --order time missing.edn"), 2);
	CONTAINS(shell_err(), "missing.edn:4:1: error: this event has no time");
	EQUAL(shell("$ORDEAL check --order tmie late.edn"), 2);
	CONTAINS(shell_err(), "did you mean time?");
	shell_end();
}

/* 1, 1.5 and 1.7E0 are seconds: by them the write was there when it was read. */
static void times_may_have_a_fraction(void)
{
	static const char seconds[] = EDN("1", "invoke", "read", "nil", ", :time 1")
		EDN("1", "ok", "read", "1", ", :time 1.7E0")
			EDN("0", "invoke", "write", "1", ", :time 0.0015e2")
				EDN("0", "ok", "write", "1", ", :time 1.5M");
	static const char too_large[] = EDN("1", "invoke", "write", "1", ", :time 10000000000")
		EDN("1", "ok", "write", "1", ", :time 1.5");

	begin();
	shell_file("seconds.edn", seconds);
	shell_file("large.edn", too_large);
	shell_file("words.edn", EDN("0", "invoke", "write", "1", ", :time \"noon\""));
	EQUAL(shell("$ORDEAL check --order file seconds.edn"), 1);
	EQUAL(shell("$ORDEAL check seconds.edn"), 0);
	CONTAINS(shell_out(), "events are ordered by timestamp\n");
	EQUAL(shell("tac seconds.edn | $ORDEAL check --order time -"), 0);
	EQUAL(shell("$ORDEAL check large.edn"), 2);
	CONTAINS(shell_err(),
		 "large.edn:2:1: error: a time with a fraction means that all times are seconds");
	EQUAL(shell("$ORDEAL check --order time large.edn"), 2);
	CONTAINS(shell_err(),
		 "large.edn:2:1: error: a time with a fraction means that all times are seconds");
	EQUAL(shell("$ORDEAL check words.edn"), 2);
	CONTAINS(shell_err(), "a time must be an integer, seconds with a fraction such as 12.345");
	shell_end();
}

/* Who writes 1.50 may read 1.5, who writes 2 may read 2.0, and a map has no order. */
static void values_are_compared_not_their_letters(void)
{
	static const char history[] = DONE("0", "write", "1.50", "1.50")
		DONE("1", "read", "nil", "1.5") DONE("0", "write", "2", "2")
			DONE("1", "read", "nil", "2.0") DONE("0", "write", "98765432109876543210",
							     "98765432109876543210")
				DONE("1", "read", "nil", "98765432109876543210N")
					DONE("0", "write", "{:a 1 :b #{2 3}}", "nil")
						DONE("1", "read", "nil", "{:b #{3 2} :a 1}");

	begin();
	shell_file("values.edn", history);
	EQUAL(shell("$ORDEAL check values.edn"), 0);
	EQUAL(shell("sed 's/2.0/2.5/' values.edn | $ORDEAL check -"), 1);
	EQUAL(shell("sed 's/{:b/{:c/' values.edn | $ORDEAL check -"), 1);
	EQUAL(shell("sed 's/{3 2}/{3 4}/' values.edn | $ORDEAL check -"), 1);
	shell_end();
}

static void a_log_may_begin_with_the_newest(void)
{
	static const char newest_first[] = EDN("1", "ok", "read", "1", ", :index 3, :time 9")
		EDN("1", "invoke", "read", "nil", ", :index 2, :time 7")
			EDN("0", "ok", "write", "1", ", :index 1, :time 7")
				EDN("0", "invoke", "write", "1", ", :index 0, :time 7");

	begin();
	shell_file("newest.edn", newest_first);
	EQUAL(shell("$ORDEAL check newest.edn"), 2);
	CONTAINS(shell_err(),
		 "newest.edn:1:1: error: process 1 completes an operation that was not invoked");
	EQUAL(shell("$ORDEAL check --order time newest.edn"), 0);
	CONTAINS(shell_out(), "events are ordered by timestamp\n");
	EQUAL(shell("sed 's/read, :value 1/read, :value 2/' newest.edn >stale.edn;"
		    "$ORDEAL check --order time stale.edn"),
	      1);
	shell_end();
}

/* Who reads what nobody had begun to write was told what stood there at first. */
static void a_history_may_begin_with_something(void)
{
	static const struct {
		const char *history, *options;
		int status;
		const char *says;
	} starts[] = {
		{DONE("0", "read", "nil", "0") DONE("1", "write", "5", "5")
			 EDN("1", "invoke", "write", "0", "") EDN("1", "fail", "write", "0", ""),
		 "", 3, "initial value: 0, inferred from the first reads\n"},
		{DONE("0", "read", "nil", "\"\"") DONE("0", "write", "1", "1"), "", 3,
		 "value: \"\", inferred"},
		{DONE("0", "read", "nil", "false") DONE("0", "write", "true", "true"), "", 3,
		 "value: false"},
		{DONE("0", "read", "nil", "[]") DONE("0", "write", "[1]", "[1]"), "", 3,
		 "value: [], inferred"},
		{DONE("0", "cas", "[0 1]", "[0 1]") DONE("0", "read", "nil", "1"), "", 0,
		 "value: 0, inferred"},
		{DONE("0", "get", "nil", "0") DONE("0", "put", "1", "1"), "", 3,
		 "value: 0, inferred"},
		{DONE("0", "txn", "[[:r :x nil] [:w :x 1]]", "[[:r :x 0] [:w :x 1]]"), "", 0,
		 "value: 0"},
		/* Any other value may be garbage. */
		{DONE("0", "read", "nil", "3") DONE("0", "write", "5", "5"), "", 1,
		 "returned nil, not 3"},
		{DONE("0", "read", "nil", "3") DONE("0", "write", "5", "5"), "--initial 3", 3,
		 "initial value: 3, from --initial\n"},
		{DONE("0", "read", "nil", "0"), "--initial nil", 1, "returned nil, not 0"},
		/* The failed write had begun, and may explain it. */
		{EDN("1", "invoke", "write", "0", "") EDN("1", "fail", "write", "0", "")
			 DONE("0", "read", "nil", "0"),
		 "", 1, "written only by the operation on line 1, which failed"},
		{DONE("0", "read", "nil", "nil") DONE("0", "read", "nil", "0"), "", 1, "not 0"},
		{DONE("0", "read", "nil", "0") DONE("0", "write", "5", "5")
			 DONE("0", "read", "nil", "0"),
		 "", 1, "could have returned 5, not 0"},
		{DONE("0", "add", "5", "5") DONE("0", "read", "nil", "105"), "--initial 100", 0,
		 "value: 100"},
		{DONE("0", "add", "5", "5") DONE("0", "read", "nil", "100"), "--initial 100", 1,
		 "could have returned 105, not 100"},
		{DONE("0", "acquire", "nil", "nil"), "--initial 1", 2,
		 "the model mutex, which always starts empty"},
		{DONE("0", "add", "5", "5") DONE("0", "read", "nil", "5"), "--initial x", 2,
		 "a number"},
		{DONE("0", "read", "nil", "0"), "--initial '[1'", 2,
		 "expected one EDN or JSON value"},
	};
	char command[80];

	begin();
	for (size_t i = 0; i < sizeof(starts) / sizeof(starts[0]); i++) {
		shell_file("start.edn", starts[i].history);
		snprintf(command, sizeof(command), "$ORDEAL check %s start.edn 2>&1",
			 starts[i].options);
		EQUAL(shell(command), starts[i].status);
		CONTAINS(shell_out(), starts[i].says);
	}
	shell_end();
}

static void help_teaches_and_lists(void)
{
	begin();
	EQUAL(shell("$ORDEAL help check"), 0);
	CONTAINS(shell_out(), "Usage: ordeal check HISTORY...");
	CONTAINS(shell_out(), "--budget SIZE");
	EQUAL(shell("$ORDEAL help"), 0);
	CONTAINS(shell_out(), "ordeal check HISTORY...");
	EQUAL(shell("$ORDEAL list formats models"), 0);
	CONTAINS(shell_out(), "jepsen-edn ");
	CONTAINS(shell_out(), "cas-register              read write cas\n");
	CONTAINS(shell_out(), "list-append               transactions\n");
	shell_end();
}

/* ---- What is printed and written ------------------------------------------------------------- */

static void no_wall_clock_time_stands_where_it_was_not_asked_for(void)
{
	begin();
	EQUAL(shell("$ORDEAL check wrong.txt good.txt >1; $ORDEAL check wrong.txt good.txt >2;cmp "
		    "1 2 && ! grep -q 'checked in' 1"),
	      0);
	EQUAL(shell("$ORDEAL check --times good.txt | grep -q 'read in .* s, checked in .* s'"), 0);
	EQUAL(shell("$ORDEAL check --quiet good.txt && $ORDEAL check --quiet --json good.txt"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "");
	shell_end();
}

static void files_are_left_and_are_the_same_each_time(void)
{
	begin();
	EQUAL(shell("$ORDEAL check --out 1 wrong.txt good.txt; $ORDEAL check --out 2 wrong.txt "
		    "good.txt; diff -r 1 2 && ls 1"),
	      0);
	CONTAINS(shell_out(), "good.txt.json\n");
	CONTAINS(shell_out(), "wrong.txt.json\n");
	CONTAINS(shell_text("1/wrong.txt.json"), "\"verdict\":\"not linearizable\"");
	CONTAINS(shell_text("1/wrong.txt.json"), "\"model\":\"register\"");
	CONTAINS(shell_text("1/wrong.txt.json"),
		 "\"could_have_returned\":[{\"line\":5,\"possible\":[\"2\"]}]");
	CONTAINS(shell_text("1/wrong.txt.svg"), ">read -&gt; 1</text>");
	shell_end();
}

static void out_replaces_only_its_own_files(void)
{
	begin();
	EQUAL(shell("mkdir out"), 0);
	shell_file("out/good.txt.json", "{\"verdict\": \"mine\"}\n");
	EQUAL(shell("$ORDEAL check good.txt --out out"), 2);
	CONTAINS(shell_err(), "out/good.txt.json: it exists and is not a report of ordeal check");
	CU_ASSERT_STRING_EQUAL(shell_text("out/good.txt.json"), "{\"verdict\": \"mine\"}\n");

	shell_file("out/wrong.txt.svg", "<svg id=\"mine\"/>\n");
	EQUAL(shell("$ORDEAL check wrong.txt --out out"), 2);
	CU_ASSERT_STRING_EQUAL(shell_text("out/wrong.txt.svg"), "<svg id=\"mine\"/>\n");
	EQUAL(shell("test -e out/wrong.txt.json"), 1);

	EQUAL(shell("mv out/wrong.txt.svg out/wrong.txt.html"), 0);
	EQUAL(shell("$ORDEAL check wrong.txt --out out"), viewer_is_included() ? 2 : 1);
	CU_ASSERT_STRING_EQUAL(shell_text("out/wrong.txt.html"), "<svg id=\"mine\"/>\n");
	shell_end();
}

static void out_creates_its_folders_and_can_be_repeated(void)
{
	begin();
	for (unsigned i = 0; i < 2; i++) {
		EQUAL(shell("$ORDEAL check good.txt wrong.txt --out a/b"), 1);
		CU_ASSERT_STRING_EQUAL(shell_err(), "");
	}
	EQUAL(shell("LC_ALL=C ls -A a/b | grep -vx wrong.txt.html"), 0);
	CU_ASSERT_STRING_EQUAL(shell_out(), "good.txt.json\nwrong.txt.json\nwrong.txt.svg\n");
	shell_end();
}

CU_TestInfo check_tests[] = {
	{"every history of others gets its verdict", every_history_of_others_gets_its_verdict},
	{"the exit status is the verdict; over several files the gravest",
	 the_exit_status_is_the_verdict},
	{"a spent budget is unknown", a_spent_budget_is_unknown},
	{"transactions are judged with and without real time",
	 transactions_are_judged_at_two_levels},
	{"headline and status of a level agree", headline_and_status_of_a_level_agree},
	{"who comes back from an unknown outcome is mentioned",
	 who_comes_back_from_an_unknown_outcome_is_mentioned},
	{"what a run left is judged as the run was", what_a_run_left_is_judged_as_the_run_was},
	{"what convicts a run convicts its history", what_convicts_a_run_convicts_its_history},
	{"a conviction's sentence is made of the evidence below it",
	 the_sentence_is_made_of_its_evidence},
	{"what is guessed can be said", what_is_guessed_can_be_said},
	{"a wrong value is told what is accepted", a_wrong_value_is_told_what_is_accepted},
	{"without an answer nothing was judged, and that is no success",
	 without_an_answer_nothing_was_judged},
	{"times that are whole, and contradict the file, are believed",
	 times_that_are_whole_beat_the_file},
	{"times may have a fraction", times_may_have_a_fraction},
	{"a log may begin with the newest", a_log_may_begin_with_the_newest},
	{"values are compared, not their letters", values_are_compared_not_their_letters},
	{"a history may begin with something: the first reads say so, or its user",
	 a_history_may_begin_with_something},
	{"help teaches, and lists formats and models", help_teaches_and_lists},
	{"no wall-clock time is printed unless asked for",
	 no_wall_clock_time_stands_where_it_was_not_asked_for},
	{"files are left, and are the same each time", files_are_left_and_are_the_same_each_time},
	{"--out replaces only its own files", out_replaces_only_its_own_files},
	{"--out creates its folders, and can be repeated",
	 out_creates_its_folders_and_can_be_repeated},
	CU_TEST_INFO_NULL,
};
