/* `ordeal check --level`: one example for each anomaly, at every level. */
#include "sim/base/text_buffer.h"
#include "sim/transactions/levels.h"
#include "tests/tests.h"

#include "tests/cli/shell.h"

#define EVENT(process, type, f, value)                                                             \
	"{:process " #process " :type :" type " :f :" f " :value " value "}\n"
#define INVOKE(process, ops) EVENT(process, "invoke", "txn", "[" ops "]")
#define OK(process, ops)     EVENT(process, "ok", "txn", "[" ops "]")
#define TXN(process, ops)    INVOKE(process, ops) OK(process, ops)
#define ABORT(process, ops)  INVOKE(process, ops) EVENT(process, "fail", "txn", "[" ops "]")
#define BOTH(first, second)  INVOKE(0, first) INVOKE(1, second) OK(0, first) OK(1, second)
#define BALANCES(map)        EVENT(0, "invoke", "read", "nil") EVENT(0, "ok", "read", map)
#define TRANSFER                                                                                   \
	EVENT(0, "invoke", "transfer", "{:from 0 :to 1 :amount 3}")                                \
	EVENT(0, "ok", "transfer", "{:from 0 :to 1 :amount 3}")

static const struct example {
	const char *levels;             /* The strongest that hold, or NULL for none. */
	const char *violated, *anomaly; /* A weakest violated level, and its anomaly. */
	const char *history;
} examples[] = {
	{NULL, "read-uncommitted", "G0",
	 BOTH("[:append :x 1] [:append :y 1]", "[:append :x 2] [:append :y 2]")
		 TXN(2, "[:r :x [1 2]] [:r :y [2 1]]")},
	{NULL, "read-uncommitted", "G0",
	 BOTH("[:r :x 2] [:w :x 1] [:w :y 1]", "[:r :y 1] [:w :y 2] [:w :x 2]")},
	{NULL, "read-uncommitted", "unwritten-read",
	 TXN(0, "[:w :x 1]") TXN(0, "[:r :x 1] [:r :x 7] [:w :x 2]")},
	{"strong-read-uncommitted", "read-committed", "G1a",
	 ABORT(0, "[:w :x 1]") TXN(1, "[:r :x 1] [:w :x 2]")},
	{"strong-read-uncommitted", "read-committed", "G1b",
	 BOTH("[:w :x 1] [:w :x 2]", "[:r :x nil] [:r :x 1]")},
	{"strong-read-uncommitted", "read-committed", "G1c",
	 BOTH("[:w :x 1] [:r :y 2]", "[:w :y 2] [:r :x 1]")},
	{"strong-read-committed", "monotonic-atomic-view", "fractured-read",
	 BOTH("[:append :x 1] [:append :y 1]", "[:r :x [1]] [:r :y []]")},
	{"strong-read-committed,monotonic-atomic-view", "read-atomic", "fractured-read",
	 BOTH("[:w :x 1] [:w :y 1]", "[:r :x nil] [:r :y 1]")},
	{"strong-read-committed,monotonic-atomic-view", "read-atomic", "internal",
	 BOTH("[:w :x 1]", "[:r :x nil] [:r :x 1]")},
	{"strong-read-committed,read-atomic", "snapshot-isolation", "lost-update",
	 BOTH("[:r :x nil] [:w :x 1]", "[:r :x nil] [:w :x 2]")},
	{"strong-read-committed,read-atomic", "snapshot-isolation", "G-single",
	 BOTH("[:r :y []] [:append :x 2]", "[:append :x 1] [:append :y 1]")
		 TXN(2, "[:r :x [1 2]]")},
	{"strong-read-committed,read-atomic", "snapshot-isolation", "long-fork",
	 BOTH("[:w :x 1]", "[:w :y 1]") BOTH("[:r :x 1] [:r :y nil]", "[:r :x nil] [:r :y 1]")},
	{"strong-session-read-committed,read-atomic", "snapshot-isolation", "G-nonadjacent",
	 BOTH("[:r :x []] [:append :u 2]", "[:append :x 1] [:append :v 1]")
		 BOTH("[:r :y []] [:append :v 2]", "[:append :y 1] [:append :u 1]")
			 TXN(2, "[:r :v [1 2]]") TXN(2, "[:r :u [1 2]]")},
	/* Write skew, but both transactions also append to one key, in an order that no read shows.
	 */
	{"strong-read-committed,read-atomic", "snapshot-isolation", "no-order",
	 BOTH("[:r :x []] [:append :y 1] [:append :z 1]",
	      "[:r :y []] [:append :x 1] [:append :z 2]")},
	{"strong-snapshot-isolation", "repeatable-read", "G2-item",
	 BOTH("[:r :x nil] [:w :y 1]", "[:r :y nil] [:w :x 1]")},
	{"serializable,strong-read-committed", "strong-session-snapshot-isolation",
	 "G-single in session order", TXN(0, "[:append :x 1]") TXN(0, "[:r :x []]")},
	{"strong-session-serializable,strong-read-committed", "strong-snapshot-isolation",
	 "G-single in real time", TXN(0, "[:w :x 1]") TXN(0, "[:w :x 2]") TXN(1, "[:r :x 1]")},
	{"serializable", "strong-session-read-uncommitted", "G0 in session order",
	 TXN(0, "[:append :x 1]") TXN(0, "[:append :x 2]") TXN(1, "[:r :x [2 1]]")},
};

static int check_at(const char *level, const char *flags)
{
	char command[200];

	snprintf(command, sizeof(command), "$ORDEAL check %s --level %s h.edn", flags, level);
	return shell(command);
}

static void each_example_holds_exactly_at_its_levels(void)
{
	shell_begin();
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		const struct example *example = &examples[i];
		uint32_t levels = example->levels ? isolation_parse(example->levels) : 0;
		char name[80];

		shell_file("h.edn", example->history);
		for (unsigned level = 0; level < ISOLATION_LEVELS; level++) {
			int expected = !levels || !isolation_covers(levels, ISOLATION_BIT(level));
			int status = check_at(isolation_names[level], "");

			if (status != expected)
				printf("example %zu at %s: %s", i, isolation_names[level],
				       shell_out());
			EQUAL(status, expected);
		}
		EQUAL(check_at(example->violated, ""), 1);
		snprintf(name, sizeof(name), "\n  %s: ", example->anomaly);
		CONTAINS(shell_out(), name);
	}
	shell_end();
}

/* The read may show the whole first transaction, and miss the reader's own append. */
static void a_repeated_element_need_not_be_the_readers_own(void)
{
	shell_begin();
	shell_file("h.edn",
		   TXN(0, "[:append :x 1] [:append :x 2]") TXN(1, "[:append :x 2] [:r :x [1 2]]"));
	EQUAL(check_at("read-committed", ""), 3);
	EQUAL(check_at("serializable", ""), 1);
	shell_file("h.edn", TXN(0, "[:append :x 1] [:append :x 2]")
				    TXN(1, "[:append :x 3] [:r :x [1 3]] [:append :x 2]"));
	EQUAL(check_at("read-committed", ""), 1);
	CONTAINS(shell_out(), "G1b: ");
	shell_end();
}

/* Only the last transaction can have written the value that the first one read. */
static void session_order_applies_to_an_unknown_outcome(void)
{
	shell_begin();
	shell_file("h.edn", TXN(0, "[:r :x 1] [:w :x 1]") INVOKE(0, "[:w :x 1]"));
	EQUAL(check_at("serializable", ""), 0);
	EQUAL(check_at("strong-session-serializable", ""), 1);
	EQUAL(check_at("strong-session-snapshot-isolation", ""), 1);
	shell_file("h.edn", TXN(0, "[:r :x 1] [:w :x 1]") INVOKE(1, "[:w :x 1]"));
	EQUAL(check_at("strong-session-serializable", ""), 0);
	shell_end();
}

static void a_violation_lists_the_weaker_levels_that_hold(void)
{
	shell_begin();
	shell_file("h.edn", BOTH("[:r :x nil] [:w :x 1]", "[:r :x nil] [:w :x 2]"));
	EQUAL(shell("$ORDEAL check h.edn"), 1);
	CONTAINS(shell_out(),
		 "weaker levels that hold: read-atomic, read-committed, read-uncommitted\n");
	EQUAL(check_at("snapshot-isolation", "--json"), 1);
	CONTAINS(shell_out(), "\"verdict\":\"violates snapshot isolation\"");
	CONTAINS(shell_out(), "\"snapshot-isolation\":\"violated\",\"read-atomic\":\"holds\"");
	CONTAINS(shell_out(), "\"passes_at_level\":\"read-atomic\"");
	EQUAL(check_at("PL-2,read-atomic", ""), 0);
	CONTAINS(shell_out(), "h.edn: satisfies read atomic\n");
	EQUAL(check_at("PL-2,PL-SI", ""), 1);
	EQUAL(check_at("read-comitted", ""), 2);
	CONTAINS(shell_err(), "did you mean read-committed?");
	EQUAL(check_at("read-committed,", ""), 2);
	EQUAL(check_at("cursor-stability", ""), 2);
	shell_end();
}

/* The reader saw both writers, so either version order makes its read fractured. */
static void an_inferred_cycle_does_not_refute_a_level_that_holds(void)
{
	shell_begin();
	shell_file("h.edn", BOTH("[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]")
				    TXN(2, "[:r :x 1] [:r :y 2]"));
	EQUAL(check_at("read-atomic", ""), 1);
	CONTAINS(shell_out(), "fractured-read: ");
	EQUAL(check_at("repeatable-read", ""), 1);
	CONTAINS(shell_out(), "weaker levels that hold: read-committed, read-uncommitted\n");
	CU_ASSERT_PTR_NULL(strstr(shell_out(), "violates read uncommitted"));
	shell_end();
}

static void a_cycle_cites_the_read_that_orders_its_writes(void)
{
	shell_begin();
	shell_file("h.edn", BOTH("[:w :x 1]", "[:r :x 1] [:w :x 2]") TXN(2, "[:r :x 1] [:w :y 1]"));
	EQUAL(check_at("strict-serializable", ""), 1);
	CONTAINS(shell_out(), "writes 1, as the later read in line 5-6 shows\n");
	EQUAL(check_at("strong-snapshot-isolation", ""), 1);
	CONTAINS(shell_out(), "writes 1, as the later read in line 5-6 shows\n");
	shell_file("h.edn", BOTH("[:w :x 1] [:w :y 1]", "[:w :x 2] [:w :y 2]")
				    TXN(2, "[:r :x 1] [:r :y 2]"));
	EQUAL(check_at("serializable", ""), 1);
	CONTAINS(shell_out(), ", as the later read in line 5-6 shows\n");
	shell_end();
}

static void a_bank_is_decided_only_as_far_as_its_balances_allow(void)
{
	shell_begin();
	shell_file("h.edn", BALANCES("{0 5 1 5}") TRANSFER BALANCES("{0 2 1 8}"));
	for (unsigned level = 0; level < ISOLATION_LEVELS; level++)
		EQUAL(check_at(isolation_names[level], ""), 0);
	shell_file("h.edn", BALANCES("{0 5 1 5}") TRANSFER BALANCES("{0 2 1 5}"));
	EQUAL(check_at("snapshot-isolation", ""), 1);
	CONTAINS(shell_out(), "wrong-total: ");
	EQUAL(check_at("read-committed", ""), 3);
	CONTAINS(shell_out(), "do not identify their writers");
	shell_file("h.edn", BALANCES("{0 5 1 5}") TRANSFER BALANCES("{0 1 1 9}"));
	EQUAL(check_at("read-uncommitted", ""), 1);
	CONTAINS(shell_out(), "unexplained-balance: ");
	shell_end();
}

/* In an open loop, one process number serves several clients, which have separate sessions. */
static void a_simulated_history_keeps_its_level_and_its_sessions(void)
{
	shell_begin();
	EQUAL(shell("$ORDEAL run \"$HERE/scenarios/isolation/local-reads.yaml\" --no-plots"), 0);
	EQUAL(shell("$ORDEAL check out/latest"), 0);
	CONTAINS(shell_out(), "satisfies strong session serializability");
	EQUAL(shell("cp out/latest/history.jsonl h && $ORDEAL check h"), 1);
	EQUAL(shell("$ORDEAL check --level strong-session-serializable h"), 0);
	EQUAL(shell("sed 's/\"c[0-9]*\"/\"c1\"/' h > one && "
		    "$ORDEAL check --level strong-session-serializable one"),
	      1);
	CONTAINS(shell_out(), "began, in the same session\n");
	shell_end();
}

static void a_maelstrom_log_selects_the_level(void)
{
	shell_begin();
	shell_file("h.edn", BOTH("[:r :x nil] [:w :x 1]", "[:r :x nil] [:w :x 2]"));
	shell_file("jepsen.log", "#object[maelstrom.\n :consistency-models (:read-committed)\n");
	EQUAL(shell("$ORDEAL check h.edn"), 0);
	shell_file("jepsen.log", "#object[maelstrom.\n :consistency-models (:prefix)\n");
	EQUAL(shell("$ORDEAL check h.edn"), 1);
	CONTAINS(shell_out(), "a consistency model that is not supported");
	EQUAL(check_at("read-atomic", ""), 0);
	shell_end();
}

enum { REPLICATED_COUNT = 1500, REPLICATED_KEYS = 12, REPLICATED_LAG = 15, BATCH = 6 };

/* The transactions are concurrent, and are invoked in the reverse of their commit order. */
static void add_batch(struct text *history, char batch[BATCH][80])
{
	for (unsigned ok = 0; ok < 2; ok++)
		for (unsigned i = BATCH; i-- > 0;)
			text_add(history, "{:process %u :type :%s :f :txn :value %s}\n", i,
				 ok ? "ok" : "invoke", batch[i]);
}

/* Writes h.edn. Writers see the latest state, and readers see a recent one. */
static void write_replicated_history(void)
{
	static unsigned states[REPLICATED_COUNT + 1][REPLICATED_KEYS]; /* 0 is the initial value. */
	struct text history = {0};
	char batch[BATCH][80];
	unsigned short seed[3] = {1, 2, 3};

	for (unsigned i = 1; i <= REPLICATED_COUNT; i++) {
		unsigned a = (unsigned)nrand48(seed) % REPLICATED_KEYS;
		unsigned b = (unsigned)nrand48(seed) % REPLICATED_KEYS;
		unsigned age = (unsigned)nrand48(seed) % REPLICATED_LAG;
		bool writes = nrand48(seed) % 3;
		const unsigned *seen = states[writes || age >= i ? i - 1 : i - 1 - age];

		memcpy(states[i], states[i - 1], sizeof(states[i]));
		if (writes)
			states[i][b] = i;
		snprintf(batch[(i - 1) % BATCH], sizeof(batch[0]), "[[:r %u %u] [:%s %u %u]]", a,
			 seen[a], writes ? "w" : "r", b, writes ? i : seen[b]);
		if (i % BATCH == 0)
			add_batch(&history, batch);
	}
	shell_file("h.edn", history.bytes);
	free(history.bytes);
}

/* The budget is too small for a search that ignores real time altogether. */
static void stale_reads_of_registers_are_serializable(void)
{
	shell_begin();
	write_replicated_history();
	EQUAL(check_at("repeatable-read", "--initial 0 --check-budget 60"), 0);
	EQUAL(check_at("snapshot-isolation", "--initial 0 --check-budget 60"), 0);
	EQUAL(check_at("strict-serializable", "--initial 0"), 1);
	CONTAINS(shell_out(), "serializable, but not in real time");
	shell_end();
}

/* Reduced from a history of MariaDB 10.11 at "repeatable read". */
static void the_manual_gives_a_level_that_mysql_meets(void)
{
	shell_begin();
	shell_file("h.edn", BOTH("[:r 7 []] [:append 8 2] [:r 8 [1 2]] [:r 7 []]",
				 "[:append 7 1] [:append 8 1]"));
	EQUAL(shell("$ORDEAL check --level monotonic-atomic-view h.edn"), 1);
	EQUAL(shell("level=$(grep '^| \"repeatable read\" in MySQL' "
		    "\"$HERE/sim/docs/reference/history-formats.md\" | cut -d'|' -f3 | tr -d '` "
		    "') "
		    "&& $ORDEAL check --level \"$level\" h.edn"),
	      0);
	shell_end();
}

CU_TestInfo check_levels_tests[] = {
	{"the manual gives a level that MySQL meets", the_manual_gives_a_level_that_mysql_meets},
	{"each example holds exactly at its levels", each_example_holds_exactly_at_its_levels},
	{"a repeated element need not be the reader's own",
	 a_repeated_element_need_not_be_the_readers_own},
	{"session order applies to an unknown outcome",
	 session_order_applies_to_an_unknown_outcome},
	{"a violation lists the weaker levels that hold",
	 a_violation_lists_the_weaker_levels_that_hold},
	{"an inferred cycle does not refute a level that holds",
	 an_inferred_cycle_does_not_refute_a_level_that_holds},
	{"a cycle cites the read that orders its writes",
	 a_cycle_cites_the_read_that_orders_its_writes},
	{"a bank is decided only as far as its balances allow",
	 a_bank_is_decided_only_as_far_as_its_balances_allow},
	{"a simulated history keeps its level and its sessions",
	 a_simulated_history_keeps_its_level_and_its_sessions},
	{"a Maelstrom log selects the level", a_maelstrom_log_selects_the_level},
	{"stale reads of registers are serializable", stale_reads_of_registers_are_serializable},
	CU_TEST_INFO_NULL,
};
