/*
 * Records are in the order in which they happened, so their numbers are positions in real time. A
 * compare-and-set that was done is a read of what it expected and a write.
 */
#include "sim/check/history/serializability.h"

#include "sim/check/participants/txn_executions.h"
#include "sim/workload/conditions.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"

/* ---- Models ---------------------------------------------------------------------------------- */

enum transaction_model transactions_of(const struct app *app, const uint32_t *weight,
				       uint32_t scripted)
{
	const struct model_operation *operations = app->model ? app->model->operations : NULL;
	bool done[ACT_ADD + 1] = {false}, has_accounts = false;

	for (unsigned i = 0; app->operations[i].name; i++) {
		has_accounts |= operations && operations[i].act == ACT_ADD;
		if (!weight[i] && !(scripted >> i & 1))
			continue;
		if (!operations || (app->model == &model_kv && i == KV_DELETE))
			return TRANSACTION_MODELS; /* what is deleted twice looks alike */
		done[operations[i].act] = true;
	}
	if (done[ACT_OTHER] ||
	    done[ACT_APPEND] + done[ACT_ADD] + (done[ACT_WRITE] | done[ACT_CAS]) > 1)
		return TRANSACTION_MODELS;
	if (done[ACT_APPEND])
		return TRANSACTION_LIST_APPEND;
	/* Accounts have initial balances even if the clients only read them. */
	return has_accounts && !done[ACT_WRITE] && !done[ACT_CAS] ? TRANSACTION_BANK
								  : TRANSACTION_RW_REGISTER;
}

/* ---- From the history ------------------------------------------------------------------------ */

struct gathered {
	struct transactions all;
	struct transaction *list;
	struct micro *micros;
	uint64_t *values;
	uint64_t *witness; /* by transaction: its place in the order that ledgers know; 0: none */
	struct kept_values *kept;
	uint32_t unchecked; /* See struct serializability. */
};

/* The elements of a list that was read. */
static void take_list(struct gathered *to, uint64_t list, struct micro *micro)
{
	size_t count = 0;
	const uint64_t *elements = kept_value(to->kept, list, &count);

	if (!elements) { /* it has one, or none */
		elements = &list;
		count = list != 0;
	}
	to->values = array_reserve(to->values, to->all.value_count, count, sizeof(*to->values));
	for (size_t i = 0; i < count; i++)
		to->values[to->all.value_count + i] = elements[i];
	micro->first = (uint32_t)to->all.value_count;
	micro->count = (uint32_t)count;
	to->all.value_count += count;
}

static void take_part(struct gathered *to, const struct app *app, const struct told *part,
		      bool condition)
{
	static const enum micro_kind kinds[] = {[ACT_READ] = MICRO_READ,
						[ACT_WRITE] = MICRO_WRITE,
						[ACT_CAS] = MICRO_WRITE,
						[ACT_APPEND] = MICRO_APPEND,
						[ACT_ADD] = MICRO_ADD};
	enum model_act act = app->model->operations[part->operation].act;
	uint32_t key = (uint32_t)part->key + 1;

	if (act == ACT_CAS)
		to->micros[to->all.micro_count++] = (struct micro){.kind = MICRO_READ,
								   .key = key,
								   .value = part->expected,
								   .condition = condition};
	struct micro *micro = &to->micros[to->all.micro_count++];

	*micro = (struct micro){.kind = kinds[act],
				.key = key,
				.condition = condition && act == ACT_ADD,
				.value = act == ACT_READ ? part->result : part->value};
	if (act == ACT_READ && to->all.model == TRANSACTION_LIST_APPEND && part->answered)
		take_list(to, part->result, micro);
	if (key > to->all.keys)
		to->all.keys = key;
}

static void take_transaction(struct gathered *to, struct world *world, const struct app *app,
			     uint32_t invocation, uint32_t outcome)
{
	const struct history_record *asked = history_at(world, invocation);
	const struct history_record *record = history_at(world, outcome);
	struct transaction *transaction = &to->list[to->all.count];
	bool committed = record->type == HISTORY_OK && !record->refused;
	bool unknown = record->type == HISTORY_INFO || outcome == invocation;

	*transaction = (struct transaction){.first = (uint32_t)to->all.micro_count,
					    .invoked = invocation,
					    .returned = unknown ? NEVER_RETURNED : outcome,
					    .process = asked->process,
					    .source = invocation,
					    .aborted = !unknown && !committed,
					    .condition_failed = conditions_failed(world, record)};
	to->unchecked += record->refused && !transaction->condition_failed;
	for (uint64_t i = 0; i < record->value; i++) {
		const struct told *part = history_part(world, record, i);

		take_part(to, app, part,
			  transaction->condition_failed && conditions_include(world, part));
	}
	transaction->count = (uint32_t)to->all.micro_count - transaction->first;
	to->witness[to->all.count++] = transaction->aborted ? 0
							    : check_order_hint(world, asked->id);
}

/* A transaction that completes outside the scope has an unknown outcome. */
static void gather(struct gathered *to, struct world *world, const struct app *app,
		   struct history_scope scope)
{
	uint32_t records = scope.records;
	uint32_t *outcome = array_new(records + 1, sizeof(*outcome));
	bool *asked = array_new(records + 1, sizeof(*asked));
	size_t parts = 0;

	for (uint32_t i = 0; i < records; i++) {
		const struct history_record *record = history_at(world, i);

		if (record->type > HISTORY_INFO)
			continue;
		if (record->type == HISTORY_INVOKE)
			asked[i] = true;
		else if (!history_may_be_stale(world, &scope, record))
			outcome[record->invocation] = i;
		parts += record->value;
	}
	to->list = array_new(records + 1, sizeof(*to->list));
	to->witness = array_new(records + 1, sizeof(*to->witness));
	to->micros = array_new(2 * parts + 1, sizeof(*to->micros));
	to->kept = kept_values_open(world);
	for (uint32_t i = 0; i < records; i++)
		if (asked[i])
			take_transaction(to, world, app, i, outcome[i] ? outcome[i] : i);
	to->all.list = to->list;
	to->all.micros = to->micros;
	to->all.values = to->values;
	free(outcome);
	free(asked);
}

/* In an open loop, clients share process numbers, but a session belongs to one client. */
static void assign_sessions(struct gathered *gathered, struct world *world)
{
	for (uint32_t i = 0; i < gathered->all.count; i++)
		gathered->list[i].process =
			request_client(history_at(world, gathered->list[i].source)->id) %
			CLIENTS_MAX;
	sessions_of_clients(gathered->list, gathered->all.count);
}

static void gathered_free(struct gathered *gathered)
{
	kept_values_close(gathered->kept);
	free(gathered->list);
	free(gathered->micros);
	free(gathered->values);
	free(gathered->witness);
}

/* ---- The verdict ----------------------------------------------------------------------------- */

struct place {
	uint64_t witness;
	uint32_t transaction;
};

static int by_witness(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	return (x->witness > y->witness) - (x->witness < y->witness);
}

/* Sorts `places`, and returns whether their order explains the history. A read that ran twice may
 * have the wrong place in it, so a second attempt uses only the writers. */
static bool places_hold(const struct transactions *all, struct place *places, uint32_t count)
{
	uint32_t *order = array_new(count + 1, sizeof(*order));

	qsort(places, count, sizeof(*places), by_witness);
	for (uint32_t i = 0; i < count; i++)
		order[i] = places[i].transaction;
	bool holds = serial_order_holds(all, order, count, true);
	uint32_t writers = 0;

	for (uint32_t i = 0; i < count && !holds; i++)
		if (!transaction_only_reads(all, &all->list[order[i]]))
			order[writers++] = order[i];
	holds = holds || serial_order_of_writers_holds(all, order, writers);
	free(order);
	return holds;
}

/*
 * Replicas without a log agree only on the order of conflicting transactions. This keeps that
 * order, and moves each transaction to the earliest time that its invocation and its conflicts
 * allow. If any order with the same conflicts respects real time, the result does.
 */
static void schedule_early(const struct transactions *all, struct place *places, uint32_t count)
{
	struct {
		uint32_t written, accessed;
	} *times = array_new(all->keys + 1, sizeof(*times));

	for (uint32_t i = 0; i < count; i++) {
		const struct transaction *transaction = &all->list[places[i].transaction];
		const struct micro *first = &all->micros[transaction->first];
		const struct micro *end = first + transaction->count;
		uint32_t time = transaction->invoked;

		for (const struct micro *micro = first; micro < end; micro++) {
			uint32_t conflict = micro->kind == MICRO_READ ? times[micro->key].written
								      : times[micro->key].accessed;

			time = conflict > time ? conflict : time;
		}
		for (const struct micro *micro = first; micro < end; micro++) {
			if (micro->kind != MICRO_READ)
				times[micro->key].written = time;
			if (times[micro->key].accessed < time)
				times[micro->key].accessed = time;
		}
		places[i].witness = (uint64_t)time << 32 | i;
	}
	free(times);
}

/* Does the order of the log, or of the replicas' executions, explain the history? */
static bool witnessed(const struct gathered *gathered)
{
	struct place *places = array_new(gathered->all.count + 1, sizeof(*places));
	uint32_t count = 0;

	for (uint32_t i = 0; i < gathered->all.count; i++)
		if (gathered->witness[i])
			places[count++] = (struct place){gathered->witness[i], i};
	bool holds = places_hold(&gathered->all, places, count);

	if (!holds) {
		schedule_early(&gathered->all, places, count);
		holds = places_hold(&gathered->all, places, count);
	}
	free(places);
	return holds;
}

/* A crash can lose the report of a decision and keep its write. If that happens on every node, no
 * report places the transaction, although a retry may have returned its result. Adds the candidates
 * that have returned, or else those of unknown outcome. Returns whether there are any. */
static bool place_undecided(struct gathered *gathered, struct world *world, bool returned)
{
	bool any = false;

	for (uint32_t i = 0; i < gathered->all.count; i++) {
		const struct transaction *transaction = &gathered->list[i];

		if (gathered->witness[i] || transaction->aborted ||
		    (transaction->returned != NEVER_RETURNED) != returned)
			continue;
		gathered->witness[i] =
			check_undecided_hint(world, history_at(world, transaction->source)->id);
		any |= gathered->witness[i] != 0;
	}
	return any;
}

/* Replaces all places with those of another order. Returns whether any transaction has one. */
static bool place_by(struct gathered *gathered, struct world *world, enum txn_order order)
{
	bool any = false;

	for (uint32_t i = 0; i < gathered->all.count; i++) {
		const struct transaction *transaction = &gathered->list[i];
		const request_id request = history_at(world, transaction->source)->id;

		gathered->witness[i] = transaction->aborted ? 0
							    : txn_order_hint(world, order, request);
		any |= gathered->witness[i] != 0;
	}
	return any;
}

/* Cites a transaction in the violation, if it is new. In a full list, it may replace the last. */
static void add_involved(const struct gathered *gathered, uint32_t transaction, bool replaces,
			 struct serializability *result)
{
	assert(transaction < gathered->all.count);
	const uint32_t source = gathered->list[transaction].source;

	for (unsigned i = 0; i < result->involved_count; i++)
		if (result->involved[i] == source)
			return;
	if (result->involved_count < INVOLVED_MAX)
		result->involved[result->involved_count++] = source;
	else if (replaces)
		result->involved[INVOLVED_MAX - 1] = source;
}

static void take_anomaly(const struct gathered *gathered,
			 const struct transactions_finding *finding, struct serializability *result)
{
	result->anomaly = ANOMALIES;
	if (!finding->found_count)
		return;
	const struct anomaly_found *found = transactions_shown(finding, &(unsigned){0});
	const struct step *steps = &finding->steps[found->first_step];

	result->anomaly = finding->found[0].kind;
	result->realtime = finding->found[0].realtime;
	result->is_stale_read = found == &finding->stale_read;
	result->in_session = found->in_session;
	result->refutes = found->refutes;
	for (uint32_t i = 0; i < found->step_count; i++)
		add_involved(gathered, steps[i].transaction, false, result);
	/* A read is cited if only it orders two writes. The latest one gets the last place. */
	for (uint32_t i = 0, latest = 0; i < found->step_count; i++) {
		if (!steps[i].by_read)
			continue;
		const uint32_t next = steps[(i + 1) % found->step_count].transaction;

		if (found->realtime &&
		    gathered->list[steps[i].transaction].returned < gathered->list[next].invoked)
			continue;
		add_involved(gathered, steps[i].reader, steps[i].reader >= latest, result);
		latest = steps[i].reader > latest ? steps[i].reader : latest;
	}
}

static void search(const struct gathered *gathered, struct serializability_effort effort, struct serializability *result)
{
	static const enum verdict verdicts[] = {
		[LEGAL] = HOLDS, [ILLEGAL] = VIOLATED, [UNDECIDED] = UNKNOWN};
	struct check_budget work = check_budget_for(effort.budget, gathered->all.count);
	struct judge_limits limits = {.budget = &work, .strict_only = true, .skips_weaker = effort.skips_weaker};
	struct transactions_finding finding;

	judge_isolation(&gathered->all, result->levels, &limits, &finding);
	result->verdict = verdicts[finding.requested];
	result->undecidable = finding.requested == UNDECIDED &&
			      finding.limit == check_limit_inference;
	result->weaker = isolation_strongest(&finding);
	result->out_of_space = finding.limit == check_limit_memory;
	result->engine = finding.engine;
	if (finding.requested == ILLEGAL)
		take_anomaly(gathered, &finding, result);
	transactions_finding_free(&finding);
}

static void check_rejected_appends(struct world *world, uint32_t records,
				   struct serializability *result)
{
	const struct history_record *rejection = conditions_find_false_full(world, records);

	if (!rejection)
		return;
	result->verdict = VIOLATED;
	result->by_witness = false;
	result->engine = "replay";
	result->anomaly = ANOMALY_NO_ORDER;
	result->involved[result->involved_count++] = rejection->invocation;
}

void serializable(struct world *world, const struct app *app, enum transaction_model model,
		  uint32_t levels, struct history_scope scope, struct serializability_effort effort,
		  struct serializability *result)
{
	const struct bank_rules *bank = conditions_bank_rules(world);
	struct gathered gathered = {.all = {.model = model,
					    .has_initial_balance = bank->has_initial_balance,
					    .initial_balance = bank->initial_balance}};
	bool answered = false;

	*result = (struct serializability){.verdict = NOT_EXERCISED, .levels = levels};
	gather(&gathered, world, app, scope);
	if (levels)
		assign_sessions(&gathered, world);
	for (uint32_t i = 0; i < gathered.all.count && !answered; i++)
		answered = gathered.list[i].returned != NEVER_RETURNED &&
			   (!gathered.list[i].aborted || gathered.list[i].condition_failed);
	result->unchecked = gathered.unchecked;
	result->transactions = gathered.all.count;
	result->by_witness = answered && witnessed(&gathered);
	if (answered && !result->by_witness && place_undecided(&gathered, world, true))
		result->by_witness = witnessed(&gathered);
	if (answered && !result->by_witness && place_undecided(&gathered, world, false))
		result->by_witness = witnessed(&gathered);
	for (enum txn_order order = 0; answered && !result->by_witness && order < TXN_ORDERS;
	     order++)
		result->by_witness = place_by(&gathered, world, order) && witnessed(&gathered);
	if (result->by_witness)
		result->verdict = HOLDS;
	else if (answered)
		search(&gathered, effort, result);
	gathered_free(&gathered);
	if (model == TRANSACTION_LIST_APPEND && !levels && result->verdict != VIOLATED)
		check_rejected_appends(world, scope.records, result);
}
