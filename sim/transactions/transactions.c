/*
 * The judge of transactions: from the plainest anomaly to the serial order.
 *
 * Every legal verdict carries an order that serial_order_holds accepts; every illegal one either
 * names an anomaly, or comes of a search that found no order. See transactions.h.
 */
#include "sim/transactions/isolation.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/memory.h"

const char *const transaction_models[TRANSACTION_MODELS] = {
	[TRANSACTION_MULTI_REGISTER] = "multi-register", [TRANSACTION_LIST_APPEND] = "list-append",
	[TRANSACTION_RW_REGISTER] = "rw-register",       [TRANSACTION_BANK] = "bank",
	[TRANSACTION_LONG_FORK] = "long-fork",
};

/*
 * From the weakest level to the strongest (Adya 1999, figure 4-1; Cerone et al., CONCUR 2015):
 *   read uncommitted < read committed < read atomic < snapshot isolation < serializable
 *   read committed < repeatable read < serializable
 */
#define ADYA          "Adya 1999, "
#define BOTH_BRANCHES "repeatable read and snapshot isolation"
const struct anomaly_kind anomalies[ANOMALIES] = {
	[ANOMALY_INTERNAL] = {"internal", "a transaction contradicts its own reads or writes",
			      "read atomic", "Cerone et al., CONCUR 2015, axiom INT",
			      ISOLATION_READ_ATOMIC},
	[ANOMALY_FUTURE_READ] = {"future-read", "a transaction read a value that it wrote later",
				 "read committed", ADYA "3.1.1: G1c, a cycle of one",
				 ISOLATION_READ_COMMITTED},
	[ANOMALY_UNWRITTEN] = {"unwritten-read",
			       "a transaction read a value that was never written",
			       "read uncommitted", "Kingsbury and Alvaro 2020, 4.2",
			       ISOLATION_READ_UNCOMMITTED},
	[ANOMALY_DUPLICATE] = {"duplicate-elements", "a value that was appended once appears twice",
			       "read uncommitted", "Kingsbury and Alvaro 2020, 6.1",
			       ISOLATION_READ_UNCOMMITTED},
	[ANOMALY_INCOMPATIBLE] = {"incompatible-order",
				  "neither of two reads of a list is a prefix of the other",
				  "read committed", "Kingsbury and Alvaro 2020, 4.2",
				  ISOLATION_READ_COMMITTED},
	[ANOMALY_OVERDRAWN] = {"negative-balance", "a read returned a negative balance",
			       BOTH_BRANCHES, "Jepsen's bank test", ISOLATION_SNAPSHOT},
	[ANOMALY_WRONG_TOTAL] = {"wrong-total", "a read of all accounts returned the wrong sum",
				 BOTH_BRANCHES, "Jepsen's bank test", ISOLATION_SNAPSHOT},
	[ANOMALY_UNEXPLAINED] = {"unexplained-balance",
				 "no set of transfers explains the difference between two reads",
				 BOTH_BRANCHES, "transfers preserve the sum of their accounts",
				 ISOLATION_SNAPSHOT},
	[ANOMALY_G1A] = {"G1a",
			 "aborted read: a transaction read a write of an aborted transaction",
			 "read committed", ADYA "3.1.1", ISOLATION_READ_COMMITTED},
	[ANOMALY_G1B] =
		{"G1b",
		 "intermediate read: a transaction read a value that its writer later overwrote",
		 "read committed", ADYA "3.1.1", ISOLATION_READ_COMMITTED},
	[ANOMALY_G0] = {"G0", "write cycle: write dependencies form a cycle", "read uncommitted",
			ADYA "3.1", ISOLATION_READ_UNCOMMITTED},
	[ANOMALY_G1C] = {"G1c",
			 "circular information flow: write and read dependencies form a cycle",
			 "read committed", ADYA "3.1.1", ISOLATION_READ_COMMITTED},
	[ANOMALY_LOST_UPDATE] = {"lost-update",
				 "two transactions read and overwrote the same version",
				 BOTH_BRANCHES, "Berenson et al., SIGMOD 1995, P4",
				 ISOLATION_SNAPSHOT},
	[ANOMALY_FRACTURED_READ] =
		{"fractured-read",
		 "a transaction saw one write of another transaction and missed a second one",
		 "read atomic", "Bailis et al., SIGMOD 2014", ISOLATION_READ_ATOMIC},
	[ANOMALY_G_SINGLE] = {"G-single", "read skew: a dependency cycle has one anti-dependency",
			      BOTH_BRANCHES, ADYA "4.2", ISOLATION_SNAPSHOT},
	[ANOMALY_LONG_FORK] = {"long-fork", "two readers saw two writes in opposite orders",
			       BOTH_BRANCHES, "Sovran et al., SOSP 2011", ISOLATION_SNAPSHOT},
	[ANOMALY_G_NONADJACENT] =
		{"G-nonadjacent",
		 "a G2-item cycle has several anti-dependencies, and no two are adjacent",
		 BOTH_BRANCHES, "Cerone and Gotsman, PODC 2016", ISOLATION_SNAPSHOT},
	[ANOMALY_G2] = {"G2-item", "write skew: a dependency cycle has several anti-dependencies",
			"repeatable read", ADYA "3.2.3", ISOLATION_SERIALIZABLE},
	[ANOMALY_READ_YOUR_WRITES] = {"read-your-writes", "a session did not see its own write",
				      "session guarantees", "Terry et al., PDIS 1994",
				      ISOLATION_SESSION_SNAPSHOT},
	[ANOMALY_MONOTONIC_READS] = {"monotonic-reads",
				     "a session read an older version after a newer one",
				     "session guarantees", "Terry et al., PDIS 1994",
				     ISOLATION_SESSION_SNAPSHOT},
	[ANOMALY_MONOTONIC_WRITES] = {"monotonic-writes",
				      "a session's writes took effect out of order",
				      "session guarantees", "Terry et al., PDIS 1994",
				      ISOLATION_SESSION_SNAPSHOT},
	[ANOMALY_WRITES_FOLLOW_READS] =
		{"writes-follow-reads",
		 "a session's write precedes a version that the session had read",
		 "session guarantees", "Terry et al., PDIS 1994", ISOLATION_SESSION_SNAPSHOT},
	[ANOMALY_NO_ORDER] = {"no-order",
			      "no serial order of the transactions explains their reads",
			      "serializability", "Papadimitriou, JACM 26(4) 1979",
			      ISOLATION_SERIALIZABLE},
};

void study_found(struct study *study, enum anomaly kind, bool realtime, const struct step *steps,
		 uint32_t count)
{
	struct transactions_finding *finding = study->finding;

	for (unsigned i = 0; i < finding->found_count; i++)
		if (finding->found[i].kind == kind && finding->found[i].realtime == realtime)
			return;
	finding->steps = memory_checked(
		realloc(finding->steps, (finding->step_count + count) * sizeof(struct step)));
	memcpy(finding->steps + finding->step_count, steps, count * sizeof(struct step));
	finding->found[finding->found_count++] = (struct anomaly_found){
		.kind = kind,
		.realtime = realtime,
		.what = anomalies[kind].what,
		.refutes = realtime ? "strict serializability" : anomalies[kind].refutes,
		.first_step = finding->step_count,
		.step_count = count,
	};
	finding->step_count += count;
}

void study_copy_anomaly(struct study *study, const struct transactions_finding *from,
			const struct anomaly_found *found)
{
	struct transactions_finding *finding = study->finding;
	unsigned count = finding->found_count;

	study_found(study, found->kind, found->realtime, from->steps + found->first_step,
		    found->step_count);
	if (finding->found_count == count)
		return;
	finding->found[count] = *found;
	finding->found[count].first_step = finding->step_count - found->step_count;
}

static bool refuted(const struct transactions_finding *finding, bool strict)
{
	for (unsigned i = 0; i < finding->found_count; i++)
		if (strict || !finding->found[i].realtime)
			return true;
	return false;
}

static int by_kind(const void *a, const void *b)
{
	const struct anomaly_found *x = a, *y = b;

	if (x->realtime != y->realtime)
		return x->realtime ? 1 : -1;
	return (int)x->kind - (int)y->kind;
}

/* Without real time, verifying an order may try each refusal at every position. Returns false, and
 * spends nothing, if the budget does not cover that. */
static bool pay_for_refusals(struct study *study)
{
	enum { STEPS_TRY = 4 };
	uint64_t steps = 0;

	for (uint32_t i = 0; i < study->transactions->count; i++)
		if (study->transactions->list[i].condition_failed)
			steps += STEPS_TRY * (uint64_t)study->finding->order_count;
	return !steps || (steps < study->budget->steps && check_budget_spend(study->budget, steps));
}

/* What the dependencies alone say. */
static enum legality judge_graph(struct study *study, const struct graph *graph, bool strict)
{
	struct transactions_finding *finding = study->finding;

	finding->engine = "dependencies";
	if (!graph_order(graph, finding->order, &finding->order_count))
		cycles_study(graph);
	if (refuted(finding, strict))
		return ILLEGAL;
	if ((strict || pay_for_refusals(study)) &&
	    serial_order_holds(study->transactions, finding->order, finding->order_count, strict))
		return LEGAL;
	return UNDECIDED;
}

/* Keeps a quarter of the remaining budget for later phases. Returns the steps withheld. */
static uint64_t begin_phase(struct study *study)
{
	return check_budget_limit(study->budget, study->budget->steps / 4 * 3);
}

/* Decides one level from the dependencies, or else by a search that respects them. With
 * `tries_staleness`, an order in which only the reads ignore real time is sought first. */
static enum legality judge_order(struct study *study, bool strict, bool tries_staleness)
{
	struct transactions_finding *finding = study->finding;
	enum legality legality = UNDECIDED;
	struct graph graph = {0};

	if (study->unique) {
		uint64_t withheld = begin_phase(study);

		graph_build(&graph, study, strict);
		check_budget_restore(study->budget, withheld);
		legality = judge_graph(study, &graph, strict);
	} else if (refuted(finding, strict)) {
		finding->engine = study->transactions->model == TRANSACTION_BANK ? "balances"
										 : "reads";
		legality = ILLEGAL;
	}
	bool wanted = strict || !study->strict_only || finding->strict != ILLEGAL;

	if (legality == UNDECIDED && wanted && tries_staleness && staleness_find_order(study)) {
		finding->engine = "search";
		legality = LEGAL;
	}
	if (legality == UNDECIDED && wanted) {
		uint64_t withheld = begin_phase(study);

		finding->engine = "search";
		legality = serial_search(study, study->unique ? &graph : NULL, strict);
		check_budget_restore(study->budget, withheld);
		if (legality == LEGAL)
			assert(serial_order_holds(study->transactions, finding->order,
						  finding->order_count, strict));
	}
	graph_free(&graph);
	return legality;
}

/* The analysis is quadratic in the length of a transaction. Short transactions are free. */
bool study_reads(struct study *study)
{
	enum { SHORT_MAX = 64, STEPS_PAIR = 2 };
	const struct transactions *t = study->transactions;

	if (t->model == TRANSACTION_BANK) {
		balances_study(study);
		return true;
	}
	for (uint32_t i = 0; i < t->count; i++) {
		uint64_t length = t->list[i].count;

		if (length > SHORT_MAX &&
		    !check_budget_spend(study->budget, STEPS_PAIR * length * length))
			return false;
	}
	versions_study(study);
	return true;
}

enum legality judge_level_with_order(const struct study *whole,
				     const struct transactions *transactions, bool strict,
				     struct serial_order *order)
{
	struct transactions_finding finding = {
		.order = study_room(transactions->count, sizeof(uint32_t))};
	struct study study = {.transactions = transactions,
			      .finding = &finding,
			      .budget = whole->budget,
			      .memory = whole->memory};
	enum legality legality = study_reads(&study) ? judge_order(&study, strict, false)
						     : UNDECIDED;

	if (legality == LEGAL && order) {
		order->count = finding.order_count;
		memcpy(order->entries, finding.order, order->count * sizeof(*order->entries));
	}
	if (legality == UNDECIDED && !whole->finding->limit)
		whole->finding->limit = finding.limit;
	versions_free(&study);
	transactions_finding_free(&finding);
	return legality;
}

enum legality judge_level(const struct study *whole, const struct transactions *transactions,
			  bool strict)
{
	return judge_level_with_order(whole, transactions, strict, NULL);
}

/* ---- Long forks ------------------------------------------------------------------------------ */

/* Orders by key and value, with writes before reads. */
static int by_version(const void *a, const void *b)
{
	const struct micro *x = a, *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	if (x->value != y->value)
		return x->value < y->value ? -1 : 1;
	return (x->kind == MICRO_READ) - (y->kind == MICRO_READ);
}

/*
 * Of a long fork, a history may show the reads alone: a value that nobody wrote in it was written
 * by somebody of whom nothing else is known. Those stand behind the others.
 */
static struct transactions with_unseen_writers(const struct transactions *t)
{
	struct transactions all = *t;
	uint32_t reads = 0, micros = (uint32_t)t->micro_count;

	for (uint32_t i = 0; i < t->count; i++)
		reads += t->list[i].count;
	struct transaction *list = study_room(t->count + reads, sizeof(*list));
	struct micro *micro = study_room(t->micro_count + reads, sizeof(*micro));
	struct micro *sorted = study_room(micros, sizeof(*sorted));

	memcpy(list, t->list, t->count * sizeof(*list));
	for (uint32_t i = 0; i < micros; i++)
		sorted[i] = micro[i] = t->micros[i];
	qsort(sorted, micros, sizeof(*sorted), by_version);
	for (uint32_t i = 0; i < micros; i++) {
		const struct micro *read = &sorted[i];

		if (read->kind != MICRO_READ || !read->value ||
		    (i && read[-1].key == read->key && read[-1].value == read->value))
			continue;
		list[all.count++] = (struct transaction){
			.first = (uint32_t)all.micro_count, .count = 1, .returned = NEVER_RETURNED};
		micro[all.micro_count++] = (struct micro){
			.kind = MICRO_WRITE, .key = read->key, .value = read->value};
	}
	free(sorted);
	all.list = list;
	all.micros = micro;
	return all;
}

/* ---- All together ---------------------------------------------------------------------------- */

static void judge_both(struct study *study)
{
	struct transactions_finding *finding = study->finding;
	bool has_registers = !of_lists(study->transactions) &&
			     study->transactions->model != TRANSACTION_BANK;

	finding->strict = judge_order(study, true, false);
	finding->serializable = finding->strict;
	if (finding->strict != LEGAL) {
		if (study->unique)
			sessions_study(study);
		if (finding->strict == UNDECIDED && refuted(finding, true)) {
			finding->strict = ILLEGAL;
			finding->engine = "dependencies";
		}
		finding->serializable = refuted(finding, false)
						? ILLEGAL
						: judge_order(study, false, has_registers);
	}
	if (finding->serializable == ILLEGAL)
		finding->strict = ILLEGAL;
	if (finding->serializable != LEGAL)
		finding->order_count = 0;
}

/* Decides the levels in LEVELS_SERIAL. */
static void judge_serial_levels(struct study *study, const struct transactions_finding *reads,
				uint32_t levels)
{
	struct transactions_finding *finding = study->finding;
	bool shows_real_time = levels & ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE) ||
			       levels == ISOLATION_BIT(ISOLATION_SERIALIZABLE);
	unsigned kept = 0;

	for (unsigned i = 0; i < reads->found_count; i++)
		study_copy_anomaly(study, reads, &reads->found[i]);
	judge_both(study);
	/* Without the strict level, real time only qualifies a history that passes. */
	if (!(levels & ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE)) &&
	    finding->serializable == ILLEGAL)
		shows_real_time = false;
	for (unsigned i = 0; i < finding->found_count; i++)
		if (shows_real_time || !finding->found[i].realtime)
			finding->found[kept++] = finding->found[i];
	finding->found_count = kept;
	if (!kept && finding->serializable == ILLEGAL)
		core_study(study, ISOLATION_SERIALIZABLE);
	else if (!kept && finding->strict == ILLEGAL && shows_real_time)
		core_study(study, ISOLATION_STRICT_SERIALIZABLE);
}

void judge_isolation(const struct transactions *transactions, uint32_t levels,
		     const struct judge_limits *limits, struct transactions_finding *finding)
{
	struct transactions_finding reads = {0};
	bool unseen = transactions->model == TRANSACTION_LONG_FORK;
	struct transactions all = unseen ? with_unseen_writers(transactions) : *transactions;
	struct check_budget fresh = check_budget_for(CHECK_BUDGET_FILE, all.count);
	struct study study = {.transactions = &all,
			      .finding = &reads,
			      .budget = limits->budget ? limits->budget : &fresh,
			      .memory = limits->memory,
			      .skips_weaker = limits->skips_weaker};

	memset(finding, 0, sizeof(*finding));
	finding->order = study_room(all.count, sizeof(uint32_t));
	finding->assumed_writes = all.count - transactions->count;
	finding->requested = finding->strict = finding->serializable = UNDECIDED;
	for (unsigned i = 0; i < ISOLATION_LEVELS; i++)
		finding->levels[i] = UNDECIDED;
	if (!levels)
		levels = ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE);
	study.strict_only = limits->strict_only &&
			    levels & ISOLATION_BIT(ISOLATION_STRICT_SERIALIZABLE);
	if (study_reads(&study)) {
		study.finding = finding;
		if (levels & LEVELS_SERIAL)
			judge_serial_levels(&study, &reads, levels);
		isolation_study(&study, &reads, levels);
	} else {
		finding->engine = "reads";
		finding->limit = check_limit_work;
	}
	transactions_finding_free(&reads);
	versions_free(&study);
	qsort(finding->found, finding->found_count, sizeof(finding->found[0]), by_kind);
	if (unseen) {
		free((void *)(uintptr_t)all.list);
		free((void *)(uintptr_t)all.micros);
	}
}

void judge_transactions(const struct transactions *transactions, const struct judge_limits *limits,
			struct transactions_finding *finding)
{
	judge_isolation(transactions, 0, limits, finding);
}

void transactions_finding_free(struct transactions_finding *finding)
{
	free(finding->steps);
	free(finding->order);
}
