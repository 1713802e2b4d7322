/* Whole runs of a replicated store with two-phase commit, in correct and broken variants. */
#include "sim/check/history/serializability.h"
#include "sim/check/participants/txn_executions.h"
#include "sim/check/rules.h"
#include "sim/run/context.h"
#include "sim/workload/history.h"
#include "tests/run/stage.h"

#include <string.h>

/* The behaviour of n3, or of the coordinator n1 from REFUSES on. */
static enum variant {
	PROMPT,
	DEFERRED,
	LAZY,
	UNDOES,
	SILENT_ABORTS,
	SOMETIMES_LAZY,
	NEVER_APPLIES,
	SKIPS_SOME,
	STOPS_APPLYING,
	APPLIES_PREVIOUS,
	APPLIES_TWICE,
	KEEPS_ABORTED,
	MISSES_DECISION,
	REFUSES,
	REFUSES_ONE_KEY,
	RECOVERY_ABORTS,
	RECOVERY_COMMITS,
} variant;

/* Safe differences that combine with any variant. use_store() resets them. */
static struct store_options {
	bool hides_aborts, responds_late;
	bool previews; /* The response is the result of a query before the apply. */
	bool reorders; /* Reads are transactions too, and the latest waiting request runs next. */
} design;

enum { PREPARE, YES, DECISION, DONE };
enum { TXNS = 512, BACKUPS = 6, ODD_NODE = 2, ABORT_EVERY = 5, TIMEOUT = 100000000 };

struct body {
	uint64_t txn, commit;
};

struct mirror_node {
	struct {
		void *command;
		size_t size;
		request_id waiting;
		bool due;
	} txns[TXNS];
	uint64_t txn, missing, previous, begun;
	request_id request;
	void *undo, *response;
	size_t undo_size, response_size;
};

static unsigned reported[4];

static void report(struct env *env, enum observation what, uint64_t a, uint64_t b, uint64_t c)
{
	for (unsigned i = 0; reported[i] != OBSERVATION_COUNT; i++)
		if (reported[i] == what)
			env_observe(env, what, a, b, c, NULL, 0);
}

static bool does(const struct env *env, enum variant wanted)
{
	return variant == wanted && env_self(env) == ODD_NODE;
}

static void *send(struct env *env, process_id to, unsigned type, struct body body)
{
	return memcpy(env_send_after(env, 0, to, type, 0), &body, sizeof(body));
}

static void save(struct env *env, struct mirror_node *store, uint64_t txn, const void *bytes,
		 size_t size)
{
	ORDEAL_ASSERT(env, txn < TXNS);
	store->txns[txn].command = memcpy(env_alloc(env, size), bytes, size);
	store->txns[txn].size = size;
}

static void apply(struct env *env, struct mirror_node *store, uint64_t txn)
{
	size_t size;

	if (design.previews && store->request) {
		const void *preview = env_query(env, store->txns[txn].command,
						store->txns[txn].size, &size);

		env_reply(env, store->request, preview, size);
		store->request = 0;
	}
	const void *response = env_apply(env, 0, store->txns[txn].command, store->txns[txn].size,
					 &size);

	if (!store->request)
		return;
	if (design.responds_late) {
		store->response = memcpy(env_alloc(env, size + 1), response, size);
		store->response_size = size;
	} else {
		env_reply(env, store->request, response, size);
	}
}

static void flush(struct env *env, void *state, uint64_t last)
{
	struct mirror_node *store = state;

	for (uint64_t txn = 0; txn <= last; store->txns[txn++].due = false)
		if (store->txns[txn].due)
			apply(env, store, txn);
}

static bool refuses(struct env *env, const struct request *request)
{
	if (variant == REFUSES_ONE_KEY && request->keys[0] == 2)
		return true;
	return variant >= REFUSES && !env_allowed(env, request->command, request->size);
}

static void start_next(struct env *env, struct mirror_node *store)
{
	uint64_t txn = store->begun;

	while (txn && !store->txns[txn].waiting)
		txn--;
	if (!txn || store->missing)
		return;
	store->txn = txn;
	store->request = store->txns[txn].waiting;
	store->txns[txn].waiting = 0;
	store->missing = BACKUPS;
	report(env, SAW_TXN_VOTED, txn, VOTES_YES, 0);
	env_arm(env, 0, 0, 0, 0); /* A timer justifies an abort. */
	for (process_id to = 1; to < 3; to++)
		env_attach(env, send(env, to, PREPARE, (struct body){txn, 0}), 0, 0,
			   store->txns[txn].command, store->txns[txn].size);
}

static void on_request(struct env *env, void *state, const struct request *request)
{
	struct mirror_node *store = state;
	size_t size;

	if (env_self(env) || (store->missing && !design.reorders)) {
		env_redirect(env, request->id, 0);
	} else if (request->kind == REQUEST_READ && !design.reorders) {
		const void *response = env_query(env, request->command, request->size, &size);

		env_reply(env, request->id, response, size);
	} else if (refuses(env, request)) {
		env_refuse(env, request->id);
	} else {
		report(env, SAW_TXN_BEGUN, ++store->begun, BACKUPS | 1, request->id);
		save(env, store, store->begun, request->command, request->size);
		store->txns[store->begun].waiting = request->id;
		start_next(env, store);
	}
}

static void on_prepare(struct env *env, void *state, process_id from, const void *message,
		       size_t count)
{
	const struct body *body = message;
	struct mirror_node *store = state;
	struct record_view view = {0};

	(void)count;
	env_next_record(message, &view);
	save(env, store, body->txn, view.command, view.size);
	report(env, SAW_TXN_VOTED, body->txn, VOTES_YES, 0);
	if (does(env, LAZY) || does(env, SOMETIMES_LAZY))
		flush(env, store, body->txn);
	if (does(env, UNDOES)) {
		const void *image = env_app_image(env, &store->undo_size);

		store->undo = env_realloc(env, store->undo, store->undo_size + 1);
		if (store->undo_size)
			memcpy(store->undo, image, store->undo_size);
		apply(env, store, body->txn);
	}
	send(env, from, YES, *body);
}

static void on_done(struct env *env, void *state, process_id from, const void *message,
		    size_t count)
{
	struct mirror_node *store = state;

	(void)message, (void)count;
	store->missing &= ~(UINT64_C(1) << from);
	if (store->missing)
		return;
	if (store->response)
		env_reply(env, store->request, store->response, store->response_size);
	env_free(env, store->response);
	store->response = NULL;
	start_next(env, store);
}

static void on_yes(struct env *env, void *state, process_id from, const void *message, size_t count)
{
	struct mirror_node *store = state;
	const bool commit = store->txn % ABORT_EVERY != 1;

	(void)message, (void)count;
	store->missing &= ~(UINT64_C(1) << from);
	if (store->missing)
		return;
	if (!commit && variant >= RECOVERY_ABORTS)
		env_cell_put(env, store->txn, "abort", 5);
	report(env, SAW_TXN_DECIDED, store->txn, commit, 0);
	if (commit)
		apply(env, store, store->txn);
	else
		env_refuse(env, store->request);
	store->missing = BACKUPS;
	for (process_id to = 1; to < 3; to++)
		send(env, to, DECISION, (struct body){store->txn, commit});
}

static void on_decision(struct env *env, void *state, process_id from, const void *message,
			size_t count)
{
	const struct body *body = message;
	struct mirror_node *store = state;
	const bool hides_aborts = design.hides_aborts || variant == SILENT_ABORTS ||
				  variant >= RECOVERY_ABORTS;

	(void)count;
	send(env, from, DONE, *body);
	if ((does(env, MISSES_DECISION) && body->txn == 1) || (hides_aborts && !body->commit))
		return;
	report(env, SAW_TXN_DECIDED, body->txn, body->commit, 0);
	if (!body->commit && does(env, UNDOES))
		env_app_restore(env, 0, store->undo, store->undo_size);
	if (!body->commit && !does(env, KEEPS_ABORTED))
		return;
	store->txns[body->txn].due = does(env, DEFERRED) || does(env, LAZY) ||
				     (does(env, SOMETIMES_LAZY) && body->txn % 3 == 0);
	if (does(env, DEFERRED))
		env_arm(env, 0, body->txn, INT64_C(10) * TIMEOUT, INT64_C(10) * TIMEOUT);
	if (store->txns[body->txn].due || does(env, UNDOES) || does(env, NEVER_APPLIES))
		return;
	if (does(env, STOPS_APPLYING) && body->txn > 8)
		return;
	if (does(env, APPLIES_TWICE))
		apply(env, store, body->txn);
	if (!does(env, SKIPS_SOME) || body->txn % 7)
		apply(env, store, does(env, APPLIES_PREVIOUS) ? store->previous : body->txn);
	store->previous = body->txn;
}

/* The only crash interrupts the first transaction. */
static void on_boot(struct env *env, void *state, enum boot boot)
{
	if (boot == BOOT_FIRST)
		return;
	((struct mirror_node *)state)->begun = 1;
	report(env, SAW_TXN_DECIDED, 1, variant == RECOVERY_COMMITS, 0);
}

static nanoseconds timeout(const void *options)
{
	(void)options;
	return TIMEOUT;
}

static uint64_t all_nodes(const struct env *env, const void *state, uint64_t key)
{
	(void)env, (void)state, (void)key;
	return BACKUPS | 1;
}

static const struct field fields[] = {
	FIELD(struct body, txn, FIELD_NUMBER), FIELD(struct body, commit, FIELD_NUMBER), {0}};
static const struct message_type messages[] = {
	{"Prepare", sizeof(struct body), false, fields, .handle = on_prepare},
	{"Yes", sizeof(struct body), false, fields, .handle = on_yes},
	{"Decision", sizeof(struct body), true, fields, .handle = on_decision},
	{"Done", sizeof(struct body), false, fields, .handle = on_done},
	{0}};
static const struct timer_type timers[] = {{"flush", flush}, {0}};

/* ---- The tests ------------------------------------------------------------------------------- */

#define LISTS "protocol: twopc, nodes: 3, app: kv"
#define BANK  "protocol: twopc, nodes: 3, app: bank"
#define LOAD                                                                                       \
	"workload: {clients: 1, rate: 40/s, arrival: constant, keys: 4, timeout: 1s}\n"            \
	"run: {duration: 3s, heal: 2s}\n"
enum { ALL_REPORTS = 7, NO_BEGUN = 6, NO_DECIDED = 3 };

/* Bit i of `reports` stands for SAW_TXN_BEGUN + i. */
static void use_store(const char *cluster, const char *more, unsigned reports)
{
	unsigned count = 0;

	for (; reports; reports &= reports - 1)
		reported[count++] = SAW_TXN_BEGUN + lowest_bit(reports);
	reported[count] = OBSERVATION_COUNT;
	design = (struct store_options){0};
	parse(cluster, more);
	replace();
	changed = (struct protocol){.version = ORDEAL_VERSION,
				    .size = sizeof(changed),
				    .name = "store",
				    .state_size = sizeof(struct mirror_node),
				    .survives = original->survives,
				    .needs_all_members = true,
				    .own_logs = true,
				    .boot = on_boot,
				    .request = on_request,
				    .patience = timeout,
				    .messages = messages,
				    .timers = timers,
				    .observes = reported};
}

static enum rule_id violation_of(enum variant which, uint64_t seed)
{
	variant = which;
	run_seed(seed);
	EQUAL(result.verdict, result.check.violated    ? VIOLATED
			      : which == NEVER_APPLIES ? UNKNOWN
						       : HOLDS);
	return result.check.violated ? result.check.first.rule_id : RULE_NONE;
}

static uint64_t conditions(enum obligation_kind kind)
{
	return obligations_total(&result.obligations, kind).missed;
}

static void correct_stores_pass_with_any_reports(void)
{
	static const char *const clusters[] = {LISTS, BANK,
					       "protocol: twopc, nodes: 3, app: register"};

	open_theatres();
	for (unsigned i = 0; i < 3 * 8 * 2; i++) {
		use_store(clusters[i % 3], LOAD, i / 3 % 8);
		changed.own_logs = i < 3 * 8;
		for (enum variant which = PROMPT; which <= SILENT_ABORTS; which++) {
			EQUAL(violation_of(which, i), RULE_NONE);
			if (which != LAZY)
				EQUAL(conditions(OBLIGATION_PARTICIPANTS_MATCH), 0);
		}
	}
	close_theatres();
}

static void a_replica_that_no_client_reads_is_checked(void)
{
	open_theatres();
	for (uint64_t seed = 1; seed <= 4; seed++) {
		use_store(LISTS, LOAD, ALL_REPORTS);
		EQUAL(violation_of(DEFERRED, seed), RULE_NONE);
		EQUAL(result.check.verdict[JUDGE_PARTICIPANT_STATE], HOLDS);
		EQUAL(violation_of(SKIPS_SOME, seed), RULE_COMMITTED_WRITE_MISSING);
		EQUAL(violation_of(STOPS_APPLYING, seed), RULE_COMMITTED_WRITE_MISSING);
		EQUAL(violation_of(APPLIES_PREVIOUS, seed), RULE_COMMITTED_WRITE_MISSING);
		EQUAL(violation_of(APPLIES_TWICE, seed), RULE_WRITE_APPLIED_TWICE);
		EQUAL(violation_of(KEEPS_ABORTED, seed), RULE_ABORTED_WRITE_APPLIED);
		EQUAL(result.check.first.process, ODD_NODE);
		use_store(LISTS, LOAD, NO_BEGUN);
		EQUAL(violation_of(SKIPS_SOME, seed), RULE_PARTICIPANTS_DIFFER);
		use_store(BANK, LOAD, ALL_REPORTS);
		EQUAL(rule_table[violation_of(APPLIES_TWICE, seed)].checker,
		      JUDGE_PARTICIPANT_STATE);
		/* In a short run, the replica rejects no later transfer. */
		use_store(BANK,
			  "workload: {clients: 1, keys: 16, think: 50ms}\nrun: {duration: 500ms}\n",
			  ALL_REPORTS);
		EQUAL(violation_of(APPLIES_TWICE, seed), RULE_BALANCE_DIFFERS);
	}
	close_theatres();
}

static void a_replica_may_defer_some_commits(void)
{
	uint64_t unclear = 0;

	open_theatres();
	use_store(LISTS, LOAD, ALL_REPORTS);
	for (uint64_t seed = 1; seed <= 12; seed++) {
		EQUAL(violation_of(SOMETIMES_LAZY, seed), RULE_NONE);
		unclear += conditions(OBLIGATION_PARTICIPANTS_MATCH);
	}
	CU_ASSERT(unclear > 0);
	close_theatres();
}

static void an_empty_participant_needs_a_declaration(void)
{
	open_theatres();
	for (unsigned i = 0; i < 6; i++) {
		const unsigned reports = (unsigned[]){ALL_REPORTS, NO_BEGUN, NO_DECIDED}[i / 2];

		use_store(LISTS, LOAD, reports);
		changed.own_logs = i % 2;
		EQUAL(violation_of(NEVER_APPLIES, 1), RULE_NONE);
		EQUAL(conditions(OBLIGATION_PARTICIPANTS_APPLY), 1);
		EQUAL(result.check.verdict[JUDGE_PARTICIPANT_STATE], NOT_EXERCISED);
		EQUAL(rule_table[violation_of(SKIPS_SOME, 1)].checker, JUDGE_PARTICIPANT_STATE);
		changed.holds_data = true;
		EQUAL(violation_of(NEVER_APPLIES, 1), reports == NO_BEGUN
							      ? RULE_PARTICIPANTS_DIFFER
							      : RULE_COMMITTED_WRITE_MISSING);
		EQUAL(violation_of(DEFERRED, 1), RULE_NONE);
	}
	use_store(LISTS, LOAD, ALL_REPORTS);
	changed.replicas_of = all_nodes;
	EQUAL(violation_of(NEVER_APPLIES, 1), RULE_KEY_REPLICAS_DIFFER);
	EQUAL(violation_of(UNDOES, 1), RULE_NONE);
	close_theatres();
}

static void doubt_follows_from_votes_and_decisions(void)
{
	open_theatres();
	use_store(BANK, LOAD, ALL_REPORTS);
	EQUAL(violation_of(MISSES_DECISION, 1), RULE_TRANSACTION_IN_DOUBT);
	EQUAL(violation_of(SILENT_ABORTS, 1), RULE_NONE);
	EQUAL(conditions(OBLIGATION_DECISIONS_REPORTED), 1);
	close_theatres();
}

static void only_the_state_justifies_a_refusal(void)
{
	open_theatres();
	use_store(BANK, LOAD, ALL_REPORTS);
	for (uint64_t seed = 1; seed <= 60; seed++)
		EQUAL(violation_of(REFUSES, seed), RULE_NONE);
	EQUAL(violation_of(REFUSES_ONE_KEY, 1), RULE_KEY_NOT_SERVED);
	close_theatres();
}

static void recovery_must_repeat_an_unsynced_abort(void)
{
	open_theatres();
	use_store(BANK, LOAD "faults: [{after: wrote unsynced_abort, crash: n1, for: 50ms}]\n",
		  ALL_REPORTS);
	EQUAL(violation_of(RECOVERY_ABORTS, 1), RULE_NONE);
	EQUAL(result.counters.crashes, 1);
	EQUAL(violation_of(RECOVERY_COMMITS, 1), RULE_CONFLICTING_DECISIONS);
	close_theatres();
}

static void unreported_aborts_disable_no_checker(void)
{
	open_theatres();
	use_store(BANK, LOAD, ALL_REPORTS);
	design.hides_aborts = true;
	EQUAL(violation_of(PROMPT, 1), RULE_NONE);
	EQUAL(result.check.verdict[JUDGE_CONSERVATION], HOLDS);
	EQUAL(violation_of(SKIPS_SOME, 1), RULE_COMMITTED_WRITE_MISSING);
	close_theatres();
}

static void a_late_response_keeps_its_place(void)
{
	uint64_t last = 0;

	open_theatres();
	use_store(LISTS, LOAD, ALL_REPORTS);
	design.responds_late = true;
	EQUAL(violation_of(PROMPT, 1), RULE_NONE);
	for (size_t i = 0; i < history_count(here->world); i++) {
		const struct history_record *end = history_at(here->world, i);

		if (end->type != HISTORY_OK || !txn_execution_of(here->world, end->id).nodes)
			continue;
		CU_ASSERT(check_witness(here->world, end->id) > last);
		last = check_witness(here->world, end->id);
	}
	CU_ASSERT(last > 0);
	close_theatres();
}

static void other_orders_replace_that_of_txn_begun(void)
{
	uint64_t last[TXN_ORDERS] = {0}, begun = 0;
	unsigned overtaken = 0;
	struct serializability found;

	open_theatres();
	use_store(BANK,
		  "workload: {clients: 8, rate: 100/s, arrival: poisson, keys: 4, timeout: 1s}\n"
		  "network: {default: {latency: 2ms}}\nrun: {duration: 2s, heal: 1s}\n",
		  ALL_REPORTS);
	design.reorders = true;
	EQUAL(violation_of(PROMPT, 1), RULE_NONE);
	struct world *world = here->world;
	const struct app *app = world->groups[0].app;

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *end = history_at(world, i);

		if (end->type != HISTORY_OK || end->refused)
			continue;
		overtaken += check_witness(world, end->id) < begun;
		begun = check_witness(world, end->id);
		for (enum txn_order order = 0; order < TXN_ORDERS; order++) {
			CU_ASSERT(txn_order_hint(world, order, end->id) > last[order]);
			last[order] = txn_order_hint(world, order, end->id);
		}
	}
	CU_ASSERT(overtaken > 5);
	serializable(world, app, transactions_of(app, scenario->workload.weight, 0), 0,
		     history_whole(world), (struct serializability_effort){.budget = 1}, &found);
	CU_ASSERT(found.by_witness);
	close_theatres();
}

static void a_response_shows_an_unreported_commit(void)
{
	open_theatres();
	use_store(LISTS, LOAD, NO_DECIDED);
	EQUAL(violation_of(PROMPT, 1), RULE_NONE);
	EQUAL(result.check.verdict[JUDGE_PARTICIPANT_STATE], HOLDS);
	EQUAL(violation_of(APPLIES_TWICE, 1), RULE_WRITE_APPLIED_TWICE);
	EQUAL(violation_of(KEEPS_ABORTED, 1), RULE_ABORTED_WRITE_APPLIED);
	EQUAL(violation_of(STOPS_APPLYING, 1), RULE_NONE); /* It may be lazy. */
	EQUAL(conditions(OBLIGATION_PARTICIPANTS_MATCH), 1);
	close_theatres();
}

static void a_query_previews_a_single_write(void)
{
	open_theatres();
	use_store("protocol: raft, nodes: 3, app: kv", LOAD, NO_BEGUN);
	design.previews = true;
	EQUAL(violation_of(PROMPT, 1), RULE_NONE);
	EQUAL(result.check.verdict[JUDGE_LINEARIZABILITY], HOLDS);
	close_theatres();
}

CU_TestInfo participants_tests[] = {
	{"correct stores pass with any reports", correct_stores_pass_with_any_reports},
	{"a replica that no client reads is checked", a_replica_that_no_client_reads_is_checked},
	{"a replica may defer some commits", a_replica_may_defer_some_commits},
	{"an empty participant needs a declaration", an_empty_participant_needs_a_declaration},
	{"doubt follows from votes and decisions", doubt_follows_from_votes_and_decisions},
	{"only the state justifies a refusal", only_the_state_justifies_a_refusal},
	{"recovery must repeat an unsynced abort", recovery_must_repeat_an_unsynced_abort},
	{"unreported aborts disable no checker", unreported_aborts_disable_no_checker},
	{"a late response keeps its place", a_late_response_keeps_its_place},
	{"other orders replace that of txn_begun", other_orders_replace_that_of_txn_begun},
	{"a response shows an unreported commit", a_response_shows_an_unreported_commit},
	{"a query previews a single write", a_query_previews_a_single_write},
	CU_TEST_INFO_NULL,
};
