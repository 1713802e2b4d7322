/*
 * The checkers of revisions and watches: examples, and generated histories whose verdict follows
 * from the store that produced them.
 */
#include <stdlib.h>

#include "sim/base/text_buffer.h"
#include "sim/histories/workloads/checker.h"
#include "tests/cli/shell.h"
#include "tests/tests.h"

/* ---- Examples -------------------------------------------------------------------------------- */

#define EVENT(process, type, f, value, more)                                                       \
	"{:process " #process " :type :" #type " :f :" #f " :value " value " " more "}\n"
#define CALL(type, f, in, out) EVENT(0, invoke, f, in, "") EVENT(0, type, f, out, "")
#define CHANGE(f, changes, revision)                                                               \
	CALL(ok, f, changes, "{:revision " #revision " :changes " changes "}")
#define WRITE(value, revision)  CHANGE(write, "[[1 " #value "]]", revision)
#define UNKNOWN(process, f, in) EVENT(process, invoke, f, in, "") EVENT(process, info, f, in, "")
#define READ(revision, value, modified)                                                            \
	CALL(ok, read, "1", "{:revision " #revision " :value " #value " :modified " #modified "}")
#define POLLED(after, notifications)                                                               \
	"{:watch 1 :first 1 :last 2 :after " #after " :delivered " #after                          \
	" :notifications [" notifications "]}"
#define POLL(after, notifications) CALL(ok, poll, "nil", POLLED(after, notifications))
#define FINAL_POLL(seconds, after)                                                                 \
	EVENT(0, invoke, poll, "nil", ":final? true :time " #seconds "000000000")                  \
	EVENT(0, ok, poll, POLLED(after, "{:progress 0}"), ":time " #seconds "000000001")
#define EVENTS(events) "{:events [" events "]}"

struct example {
	const char *model, *text;
	int status;
	const char *output;
};

static void check_examples(const struct example *examples, size_t count)
{
	char command[200];

	shell_begin();
	for (size_t i = 0; i < count; i++) {
		shell_file("history", examples[i].text);
		snprintf(command, sizeof(command), "$ORDEAL check history --model %s 2>&1",
			 examples[i].model);
		EQUAL(shell(command), examples[i].status);
		CONTAINS(shell_out(), examples[i].output);
	}
	shell_end();
}
#define CHECK_EXAMPLES(examples) check_examples(examples, sizeof(examples) / sizeof((examples)[0]))

static void revisions_order_the_operations(void)
{
#define MAYBE_DELETE UNKNOWN(1, delete, "[[1 nil]]")
	static const struct example examples[] = {
		{"revisions", WRITE(7, 2) WRITE(8, 9) READ(12, 8, 9), 0, "history: valid"},
		{"revisions", WRITE(7, 5) WRITE(8, 4), 1, "revision-decreased"},
		{"revisions", READ(5, nil, 0) WRITE(8, 5), 1, "revision-decreased"},
		{"revisions", WRITE(7, 5) UNKNOWN(1, write, "[[1 8]]") READ(5, 8, 4), 1,
		 "revision-decreased"},
		{"revisions", WRITE(7, 5) UNKNOWN(1, write, "[[1 8]]") READ(5, 8, 4), 1,
		 "according to line 6"},
		{"revisions", WRITE(7, 2) READ(3, 7, 3), 1, "one write has two revisions"},
		{"revisions", UNKNOWN(1, write, "[[1 8]]") WRITE(7, 2) READ(2, 8, 2), 1,
		 "two writes have one revision"},
		{"revisions", WRITE(7, 2) READ(2, nil, 0), 1, "wrong-read"},
		{"revisions", WRITE(7, 2) MAYBE_DELETE READ(3, nil, 0), 0, "history: valid"},
		{"revisions", WRITE(7, 2) READ(3, nil, 0) MAYBE_DELETE, 1, "wrong-read"},
		{"revisions",
		 WRITE(7, 2) CALL(ok, delete, "[[1 nil]]", "{:revision 2 :changes []}"), 1,
		 "found no key"},
		{"revisions", CALL(fail, write, "[[1 7]]", "nil") READ(2, 7, 2), 1,
		 "no client had"},
		{"revisions", CHANGE(delete, "[[1 nil]]", 2), 1, "despite no earlier write"},
		{"revisions",
		 UNKNOWN(1, write, "[[1 8]]") CHANGE(delete, "[[1 nil]]", 3) READ(3, nil, 0), 0,
		 "history: valid"},
		{"revisions", READ(1, nil, 0) WRITE(7, 2) WRITE(8, 3), 3, "no client read a"},
		{"revisions",
		 UNKNOWN(1, write, "[[1 8]]") CHANGE(delete, "[[1 nil]]", 2) READ(3, 8, 3), 1,
		 "despite no earlier write"},
		{"revisions", CALL(ok, write, "[[1 7]]", "{:revision 2 :changes []}"), 2,
		 "the argument's pairs"},
		{"revisions", CALL(ok, write, "[[1 7]]", "{:revision 2 :changes [[1 8]]}"), 2,
		 "the argument's pairs"},
		{"revisions", CALL(ok, write, "[[1 7]]", "{:revision 2 :changes [[1 7] [2 nil]]}"),
		 2, "the argument's pairs"},
		{"revisions", EVENT(0, ok, read, "1", ""), 2, "needs an event of the type invoke"},
		{"revisions", WRITE(7, 2) WRITE(7, 3), 2, "the same value twice"},
		{"revisions", CALL(ok, write, "[[1 7]]", "3"), 2, "must have \"revision\""},
		{"revisions", CALL(ok, write, "7", "7"), 2, "a list of [key, integer or nil]"},
	};

	CHECK_EXAMPLES(examples);
}

static void watches_keep_their_promises(void)
{
#define BATCH      CHANGE(batch, "[[1 7] [2 7]]", 2)
#define COMPACT(n) CALL(ok, compact, "nil", #n)
#define DELIVERY   WRITE(9, 20) POLL(19, EVENTS("[20 1 9]"))
	static const struct example examples[] = {
		{"watches", BATCH POLL(1, EVENTS("[2 2 7] [2 1 7]")), 0, ": valid"},
		{"watches", BATCH POLL(1, EVENTS("[2 2 7] [2 1 7] [2 2 7]")), 1,
		 "watch-out-of-order"},
		{"watches", BATCH POLL(1, EVENTS("[2 1 7]")) POLL(2, EVENTS("[2 2 7]")), 1,
		 "a part of a revision"},
		{"watches", UNKNOWN(1, batch, "[[1 7] [2 7]]") POLL(1, EVENTS("[2 1 7]")), 1,
		 "partial-revision"},
		{"watches", WRITE(7, 1) MAYBE_DELETE POLL(1, EVENTS("[2 1 nil]")), 0, ": valid"},
		{"watches", MAYBE_DELETE POLL(1, EVENTS("[2 1 nil]")), 1, "no earlier write"},
		{"watches", MAYBE_DELETE POLL(1, EVENTS("[2 1 nil] [3 1 nil]")), 1,
		 "no client had"},
		/* A watch from a future revision. */
		{"watches", WRITE(7, 2) POLL(9, "{:progress 2}") DELIVERY, 0, "history: valid"},
		{"watches", WRITE(7, 2) POLL(9, EVENTS("[2 1 7]")), 1, "watch-out-of-order"},
		{"watches", COMPACT(5) POLL(3, "{:compacted 5}") DELIVERY, 0, "cancellations: 1"},
		{"watches", COMPACT(5) POLL(4, "{:compacted 5}"), 1, "keeps all later"},
		{"watches", COMPACT(5) POLL(1, "{:progress 5} {:compacted 5}") DELIVERY, 0,
		 ": valid"},
		{"watches", WRITE(7, 4) COMPACT(5) POLL(1, EVENTS("[4 1 7]") "{:compacted 5}"), 1,
		 "keeps all later"},
		{"watches", COMPACT(4) POLL(1, "{:compacted 5}") COMPACT(5), 1, "no client had"},
		{"watches", UNKNOWN(1, compact, "nil") POLL(1, "{:compacted 5}") DELIVERY, 0,
		 ": valid"},
		{"watches", POLL(1, "{:compacted 5}") DELIVERY, 0, "history: valid"},
		{"watches", WRITE(7, 2) FINAL_POLL(1, 1) FINAL_POLL(6, 1), 1, "watch-stalled"},
		{"watches", WRITE(7, 2) FINAL_POLL(1, 1) FINAL_POLL(5, 1) DELIVERY, 0,
		 "history: valid"},
		{"watches", POLL(1, "{:events [[2 1]]}"), 2, "each with \"events\""},
		{"watches", WRITE(7, 2) WRITE(8, 3), 3, "no watch delivered a change"},
		{"watches", POLL(1, "{:progress 1}" EVENTS("")) WRITE(7, 2), 3, "no watch"},
		{"watches", WRITE(7, 2) POLL(1, "{:compacted 5}"), 3, "no watch"},
		{"lossy-watches", POLL(1, EVENTS("[2 1 nil]")) WRITE(7, 3), 3, "no watch"},
		{"lossy-watches", WRITE(7, 2) WRITE(8, 3) POLL(1, EVENTS("[3 1 8]")), 0, ": valid"},
		{"lossy-watches", WRITE(7, 2) POLL(1, "{:progress 2}"), 1, "watch-gap"},
		{"lossy-watches", WRITE(7, 3) POLL(2, EVENTS("[2 1 nil] [3 1 7]")), 0, ": valid"},
		{"lossy-watches", WRITE(7, 3) POLL(2, EVENTS("[4 1 nil]")), 1, "found no key"},
	};

	CHECK_EXAMPLES(examples);
}

static void a_register_is_not_taken_for_revisions(void)
{
	shell_begin();
	shell_file("history", CALL(ok, write, "1", "1") CALL(ok, read, "nil", "1"));
	EQUAL(shell("$ORDEAL check history"), 0);
	CONTAINS(shell_out(), "linearizable");
	shell_end();
}

/* ---- Generated histories --------------------------------------------------------------------- */

enum { KEYS = 3, CLIENTS = 4, CALLS = 40, EVENTS_MAX = CALLS * KEYS + 1 };
enum kind { PUT, DELETE, BATCH_OF_ALL, GET, POLL_KEYS, KINDS };
static const char *const kind_names[KINDS] = {"write", "delete", "batch", "read", "poll"};

struct true_event {
	int revision, key, value; /* The value 0 is a deletion. */
	bool starts_notification;
};

struct call {
	enum { IDLE, INVOKED, EXECUTED } state;
	enum kind kind;
	int process, key, value;
	struct text asked, told;
};

struct store {
	struct true_event log[EVENTS_MAX];
	int count, revision;
	int values[KEYS], modified[KEYS];
	int spoil_in; /* The result of the read or poll with this number is changed at random. */
	bool is_wrong;
	struct text history;
};

static uint64_t random_state;

static int below(int limit)
{
	return (int)(mixed(++random_state) % (uint64_t)limit);
}

/* A batch deletes its own key, and writes the others. */
static int value_for(const struct call *call, int key)
{
	return call->kind != PUT && key == call->key ? 0 : call->value;
}

static void add_value(struct text *text, int value)
{
	if (value)
		text_add(text, " %d", value);
	else
		text_add(text, " nil");
}

static void add_change(struct text *text, int key, int value)
{
	text_add(text, "[%d", key);
	add_value(text, value);
	text_add(text, "]");
}

static void execute_write(struct store *store, struct call *call)
{
	const int revision = store->revision + 1;

	text_add(&call->told, "{:changes [");
	for (int key = 0; key < KEYS; key++) {
		if ((call->kind != BATCH_OF_ALL && key != call->key) ||
		    (!value_for(call, key) && !store->values[key]))
			continue;
		store->values[key] = value_for(call, key);
		store->log[store->count++] = (struct true_event){revision, key, store->values[key],
								 store->revision < revision};
		store->revision = store->modified[key] = revision;
		add_change(&call->told, key, store->values[key]);
	}
	text_add(&call->told, "] :revision %d}", store->revision);
}

/* A spoiled read returns the key's state after a random prefix of the log. */
static void execute_read(struct store *store, struct call *call, bool spoils)
{
	struct true_event found = {0};

	for (int i = 0, end = spoils ? below(store->count + 1) : store->count; i < end; i++)
		if (store->log[i].key == call->key)
			found = store->log[i];
	store->is_wrong |= found.value != store->values[call->key];
	text_add(&call->told, "{:revision %d :modified %d :value", store->revision, found.revision);
	add_value(&call->told, found.value);
	text_add(&call->told, "}");
}

/* Returns the new count. */
static int spoil_events(struct true_event *events, int count)
{
	const int i = below(count), j = below(count);
	const struct true_event moved = events[i];

	switch (below(7)) {
	case 0: memmove(&events[i], &events[i + 1], sizeof(moved) * (size_t)(--count - i)); break;
	case 1: events[count++] = moved; break;
	case 2:
		events[i] = events[j];
		events[j] = moved;
		break;
	case 3: events[i].value = events[j].value; break;
	case 4: events[i].revision = events[j].revision; break;
	case 5: events[i].key = below(KEYS); break;
	default: events[i].starts_notification = true; break;
	}
	return count;
}

static bool has_event(const struct true_event *events, int count, struct true_event event)
{
	for (int i = 0; i < count; i++)
		if (events[i].revision == event.revision && events[i].key == event.key &&
		    events[i].value == event.value)
			return true;
	return false;
}

/* A poll is right if it has a prefix of the true events, and each notification ends a revision. The
 * order within a revision is free. */
static bool is_right(const struct true_event *events, int count, const struct true_event *truth,
		     int true_count)
{
	for (int i = 0; i <= count; i++) {
		bool is_inside = i && i < true_count && truth[i].revision == truth[i - 1].revision;

		if (is_inside && (i == count || events[i].starts_notification))
			return false;
		if (i < count && (i >= true_count || events[i].revision != truth[i].revision ||
				  !has_event(events, count, truth[i])))
			return false;
	}
	return true;
}

static void execute_poll(struct store *store, struct call *call, bool spoils)
{
	const int after = below(store->revision + 2), reached = below(store->revision + 1);
	struct true_event truth[EVENTS_MAX], events[EVENTS_MAX];
	int true_count = 0;

	for (int i = 0; i < store->count; i++)
		if (store->log[i].revision > after && store->log[i].key <= call->key &&
		    (spoils || store->log[i].revision <= reached)) {
			truth[true_count] = events[true_count] = store->log[i];
			events[true_count].starts_notification &= below(2);
			true_count++;
		}
	const int count = spoils && true_count ? spoil_events(events, true_count) : true_count;

	store->is_wrong |= !is_right(events, count, truth, true_count);
	text_add(&call->told, "{:watch %d :first 0 :last %d :after %d :notifications [{:events [",
		 call->value, call->key, after);
	for (int i = 0; i < count; i++) {
		text_add(&call->told, "%s[%d %d",
			 events[i].starts_notification ? "]}{:events [" : "", events[i].revision,
			 events[i].key);
		add_value(&call->told, events[i].value);
		text_add(&call->told, "]");
	}
	text_add(&call->told, "]}{:progress %d}]}", spoils ? 0 : reached);
}

static void execute(struct store *store, struct call *call)
{
	if (call->kind == GET)
		execute_read(store, call, --store->spoil_in == 0);
	else if (call->kind == POLL_KEYS)
		execute_poll(store, call, --store->spoil_in == 0);
	else
		execute_write(store, call);
	call->state = EXECUTED;
}

static void record(struct store *store, const struct call *call, const char *type,
		   const struct text *value)
{
	text_add(&store->history, "{:process %d :type :%s :f :%s :value %s}\n", call->process, type,
		 kind_names[call->kind], value->bytes);
}

static void invoke(struct store *store, struct call *call, int number)
{
	call->state = INVOKED;
	call->kind = (enum kind)below(KINDS);
	call->key = below(KEYS);
	call->process = call->value = number;
	call->asked.size = call->told.size = 0;
	if (call->kind >= GET) {
		text_add(&call->asked, "%d", call->key);
	} else {
		text_add(&call->asked, "[");
		for (int key = 0; key < KEYS; key++)
			if (call->kind == BATCH_OF_ALL || key == call->key)
				add_change(&call->asked, key, value_for(call, key));
		text_add(&call->asked, "]");
	}
	record(store, call, "invoke", &call->asked);
}

/* With `loses`, a call may end with an unknown outcome, and take effect before, later or never. */
static void generate(struct store *store, bool loses)
{
	struct call calls[CLIENTS] = {0};
	bool abandoned[CLIENTS] = {0};

	for (int invoked = 0, open = 0; invoked < CALLS || open;) {
		const int client = below(CLIENTS);
		struct call *call = &calls[client];

		if (call->state == IDLE && invoked < CALLS) {
			invoke(store, call, ++invoked);
			abandoned[client] = false;
			open++;
		} else if (call->state != IDLE && loses && !abandoned[client] && !below(5)) {
			record(store, call, "info", &call->asked);
			abandoned[client] = true;
		} else if (call->state == INVOKED && (!abandoned[client] || below(2))) {
			execute(store, call);
		} else if (call->state != IDLE) {
			if (!abandoned[client])
				record(store, call, "ok", &call->told);
			call->state = IDLE;
			open--;
		}
	}
	for (int client = 0; client < CLIENTS; client++) {
		free(calls[client].asked.bytes);
		free(calls[client].told.bytes);
	}
}

/* Returns whether the history was wrong. */
static bool compare_with_store(unsigned seed, bool loses)
{
	struct store store = {0};
	struct recording recording;
	struct workload_finding finding;
	struct trouble trouble;

	random_state = (uint64_t)seed << 32;
	store.spoil_in = loses ? 0 : 1 + below(CALLS / 3);
	generate(&store, loses);
	CU_ASSERT_FATAL(
		recording_read(&recording, FORMAT_EDN, store.history.bytes, store.history.size));
	CU_ASSERT_FATAL(workload_check(&checker_of_watches, &recording, false, &finding, &trouble));
	if ((finding.legality == ILLEGAL) != store.is_wrong) {
		printf("\n  seed %u: %s", seed, finding.reason);
		CU_FAIL("the checker disagrees with the store");
	}
	recording_free(&recording);
	free(store.history.bytes);
	return store.is_wrong;
}

static void unknown_outcomes_cause_no_violation(void)
{
	for (unsigned seed = 0; seed < by_level(1500, 1500, 50000); seed++)
		CU_ASSERT_FALSE(compare_with_store(seed, true));
}

static void a_spoiled_result_is_violated_unless_it_is_right(void)
{
	const unsigned seeds = by_level(1500, 1500, 50000);
	unsigned wrong = 0;

	for (unsigned seed = 0; seed < seeds; seed++)
		wrong += compare_with_store(seed, false);
	CU_ASSERT(wrong > seeds / 5);
}

CU_TestInfo watch_checkers_tests[] = {
	{"revisions order the operations", revisions_order_the_operations},
	{"watches keep their promises", watches_keep_their_promises},
	{"a register is not taken for revisions", a_register_is_not_taken_for_revisions},
	{"unknown outcomes cause no violation", unknown_outcomes_cause_no_violation},
	{"a spoiled result is violated unless it is still right",
	 a_spoiled_result_is_violated_unless_it_is_right},
	CU_TEST_INFO_NULL,
};
