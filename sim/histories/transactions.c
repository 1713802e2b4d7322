/*
 * From calls to transactions. A micro-operation is [name key value]; the answer repeats the whole
 * transaction with its reads filled in. A bank speaks otherwise: a transfer {:from :to :amount}
 * becomes two additions, and a read, which tells a map, a read of each account.
 */
#include "sim/histories/transactions.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"

#define NIL_WRITTEN UINT64_MAX

struct conversion {
	const struct recording *recording;
	struct transaction_history *history;
	struct trouble *trouble;
	enum transaction_model model;
};

static bool nonsense(const struct conversion *conversion, const struct recorded_call *call,
		     bool answer, const char *what)
{
	return call_trouble(conversion->recording, call, answer, what, conversion->trouble);
}

/* ---- Growing lists --------------------------------------------------------------------------- */

static struct micro *add_micro(struct conversion *conversion)
{
	struct transaction_history *history = conversion->history;
	struct transactions *transactions = &history->transactions;

	history->micros = array_reserve(history->micros, transactions->micro_count, 1,
					sizeof(*history->micros));
	struct micro *micro = &history->micros[transactions->micro_count++];

	*micro = (struct micro){0};
	return micro;
}

static void add_value(struct conversion *conversion, uint64_t value)
{
	struct transaction_history *history = conversion->history;
	struct transactions *transactions = &history->transactions;

	history->values = array_reserve(history->values, transactions->value_count, 1,
					sizeof(*history->values));
	history->values[transactions->value_count++] = value;
}

static uint64_t value_of(struct conversion *conversion, const struct datum *datum)
{
	const struct datum *start = &conversion->history->start;

	if (datum_equal(datum, start))
		return 0;
	/* Nil differs from the initial value, except from the default of a multi-register. */
	return datum->kind == DATUM_NIL && (conversion->model != TRANSACTION_MULTI_REGISTER ||
					    conversion->recording->start_given)
		       ? NIL_WRITTEN
		       : names_of(&conversion->history->value_names, datum);
}

/* Numbers keys from 1. Nil is a key like any other. */
static uint32_t key_of(struct conversion *conversion, const struct datum *key)
{
	const struct datum nil = datum_of_text(DATUM_WORD, "nil", 3);

	return names_of(&conversion->history->key_names, key->kind == DATUM_NIL ? &nil : key);
}

/* ---- Micro-operations ------------------------------------------------------------------------ */

/* What a read saw. */
static bool take_seen(struct conversion *conversion, const struct recorded_call *call,
		      const struct datum *seen, struct micro *micro)
{
	if (conversion->model != TRANSACTION_LIST_APPEND) {
		micro->value = value_of(conversion, seen);
		return true;
	}
	if (seen->kind != DATUM_LIST && seen->kind != DATUM_NIL)
		return nonsense(conversion, call, true, "a list-append read must return a list");
	micro->first = (uint32_t)conversion->history->transactions.value_count;
	micro->count = seen->kind == DATUM_NIL ? 0 : seen->size;
	for (uint32_t i = 0; i < micro->count; i++)
		add_value(conversion, value_of(conversion, &seen->items[i]));
	return true;
}

static bool take_micro(struct conversion *conversion, const struct recorded_call *call,
		       const struct datum *asked, const struct datum *told)
{
	static const struct {
		const char *name;
		enum micro_kind kind;
	} kinds[] = {{"r", MICRO_READ},
		     {"read", MICRO_READ},
		     {"w", MICRO_WRITE},
		     {"write", MICRO_WRITE},
		     {"append", MICRO_APPEND}};
	size_t kind = 0;

	while (kind < sizeof(kinds) / sizeof(kinds[0]) &&
	       !datum_says(&asked->items[0], kinds[kind].name))
		kind++;
	if (kind == sizeof(kinds) / sizeof(kinds[0]))
		return nonsense(conversion, call, false,
				"a micro-operation must be :r, :w, :append, :read or :write");
	struct micro *micro = add_micro(conversion);

	micro->kind = kinds[kind].kind;
	micro->key = key_of(conversion, &asked->items[1]);
	if ((micro->kind == MICRO_APPEND) != (conversion->model == TRANSACTION_LIST_APPEND) &&
	    micro->kind != MICRO_READ)
		return nonsense(conversion, call, false,
				"appends and writes cannot be mixed in one history");
	if (told && (!datum_equal(&asked->items[0], &told->items[0]) ||
		     !datum_equal(&asked->items[1], &told->items[1])))
		return nonsense(conversion, call, true,
				"the completion lists a different transaction than the invocation");
	if (micro->kind == MICRO_READ)
		return !told || take_seen(conversion, call, &told->items[2], micro);
	micro->value = value_of(conversion, &asked->items[2]);
	if (told && !datum_equal(&asked->items[2], &told->items[2]))
		return nonsense(conversion, call, true,
				"the completion has a different written value than the invocation");
	return true;
}

static bool take_micros(struct conversion *conversion, const struct recorded_call *call)
{
	const struct datum *asked = &call->asked, *told = &call->told;
	bool ok = call->answer == ANSWER_OK;

	if (asked->kind == DATUM_LIST && !asked->size)
		return true;
	if (!is_transaction(asked))
		return nonsense(conversion, call, false,
				"a transaction must be a list of [name key value]");
	if (ok && (!is_transaction(told) || told->size != asked->size))
		return nonsense(conversion, call, true,
				"the completion lists a different transaction than the invocation");
	for (uint32_t i = 0; i < asked->size; i++)
		if (!take_micro(conversion, call, &asked->items[i], ok ? &told->items[i] : NULL))
			return false;
	return true;
}

/* ---- A bank ---------------------------------------------------------------------------------- */

/* Looks up a map's key by its name, ignoring a namespace: :from and :bank/from both match. */
static const struct datum *member(const struct datum *map, const char *name)
{
	for (uint32_t i = 0; map->kind == DATUM_MAP && i + 1 < map->size; i += 2) {
		char key[128];

		datum_name(&map->items[i], key, sizeof(key));
		const char *slash = strchr(key, '/');

		if (!strcmp(slash ? slash + 1 : key, name))
			return &map->items[i + 1];
	}
	return NULL;
}

/* JSON has no numbers for keys: "7" is the account 7. */
static uint32_t account_of(struct conversion *conversion, const struct datum *account)
{
	struct datum number = {.kind = DATUM_NUMBER};
	char name[20], *end;

	datum_name(account, name, sizeof(name));
	number.number = strtoll(name, &end, 10);
	return key_of(conversion,
		      account->kind == DATUM_STRING && name[0] && !*end ? &number : account);
}

static void add_balance(struct conversion *conversion, enum micro_kind kind,
			const struct datum *account, int64_t amount)
{
	struct micro *micro = add_micro(conversion);

	micro->kind = kind;
	micro->key = account_of(conversion, account);
	micro->value = (uint64_t)amount;
}

static bool take_transfer(struct conversion *conversion, const struct recorded_call *call)
{
	const struct datum *from = member(&call->asked, "from"), *to = member(&call->asked, "to");
	const struct datum *amount = member(&call->asked, "amount");

	if (!from || !to || !amount || amount->kind != DATUM_NUMBER || amount->number == INT64_MIN)
		return nonsense(conversion, call, false,
				"a transfer takes {:from ACCOUNT, :to ACCOUNT, :amount NUMBER}");
	add_balance(conversion, MICRO_ADD, from, -amount->number);
	add_balance(conversion, MICRO_ADD, to, amount->number);
	return true;
}

static bool take_balances(struct conversion *conversion, const struct recorded_call *call)
{
	const struct datum *told = &call->told;

	if (call->answer != ANSWER_OK)
		return true;
	if (told->kind != DATUM_MAP)
		return nonsense(conversion, call, true,
				"a bank read must return {ACCOUNT BALANCE ...}");
	for (uint32_t i = 0; i + 1 < told->size; i += 2) {
		if (told->items[i + 1].kind != DATUM_NUMBER)
			return nonsense(conversion, call, true, "a balance must be an integer");
		add_balance(conversion, MICRO_READ, &told->items[i], told->items[i + 1].number);
	}
	return true;
}

static bool take_bank(struct conversion *conversion, const struct recorded_call *call)
{
	const struct datum *name = call->name
					   ? &conversion->recording->operations.data[call->name - 1]
					   : NULL;

	if (name && datum_says(name, "transfer"))
		return take_transfer(conversion, call);
	if (name && datum_says(name, "read"))
		return take_balances(conversion, call);
	return nonsense(conversion, call, false,
			"the bank model has only the operations transfer and read");
}

/* ---- Failed conditions ----------------------------------------------------------------------- */

/* Takes [key expected], or [account amount] for the transfer whose withdrawal is micros[first]. */
static bool take_condition(struct conversion *conversion, const struct datum *pair, size_t first)
{
	struct transaction_history *history = conversion->history;

	if (pair->kind != DATUM_LIST || pair->size != 2 ||
	    conversion->model == TRANSACTION_LIST_APPEND)
		return false;
	if (conversion->model != TRANSACTION_BANK) {
		*add_micro(conversion) = (struct micro){
			.kind = MICRO_READ,
			.key = key_of(conversion, &pair->items[0]),
			.value = value_of(conversion, &pair->items[1]),
			.condition = true};
		return true;
	}
	if (first == history->transactions.micro_count || pair->items[1].kind != DATUM_NUMBER)
		return false;
	struct micro *withdrawal = &history->micros[first];

	withdrawal->condition = true;
	return withdrawal->key == account_of(conversion, &pair->items[0]) &&
	       (int64_t)withdrawal->value == -pair->items[1].number;
}

static bool take_conditions(struct conversion *conversion, const struct recorded_call *call,
			    size_t first)
{
	bool good = call->conditions->kind == DATUM_LIST;

	for (uint32_t i = 0; good && i < call->conditions->size; i++)
		good = take_condition(conversion, &call->conditions->items[i], first);
	return good || nonsense(conversion, call, true,
				"\"conditions\" must list [key expected] pairs of registers, or "
				"the [from amount] of a transfer");
}

/* ---- All of them ----------------------------------------------------------------------------- */

/* In a simulated open loop, clients share process numbers, but a session belongs to one client. */
static void assign_sessions(const struct recording *recording, struct transaction *list)
{
	for (uint32_t i = 0; i < recording->count; i++)
		if (!recording->calls[i].client)
			return;
	for (uint32_t i = 0; i < recording->count; i++)
		list[i].process = recording->calls[i].client;
	sessions_of_clients(list, recording->count);
}

bool transactions_of_calls(const struct recording *recording, enum transaction_model model,
			   struct transaction_history *history, struct trouble *trouble)
{
	struct conversion conversion = {
		.recording = recording, .history = history, .trouble = trouble, .model = model};
	struct transactions *transactions = &history->transactions;
	bool good = true;

	*history = (struct transaction_history){.transactions = {.model = model},
						.start = recording->start};
	if (model == TRANSACTION_MULTI_REGISTER && recording->start.kind == DATUM_NIL &&
	    !recording->start_given)
		history->start.kind = DATUM_NUMBER;
	if (model == TRANSACTION_BANK && recording->start.kind == DATUM_NUMBER) {
		transactions->has_initial_balance = true;
		transactions->initial_balance = recording->start.number;
	}
	history->list = memory_checked(malloc((recording->count + 1) * sizeof(*history->list)));
	for (uint32_t i = 0; good && i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		size_t first = transactions->micro_count;
		bool refused = call->answer == ANSWER_FAIL && call->conditions;

		good = model == TRANSACTION_BANK ? take_bank(&conversion, call)
						 : take_micros(&conversion, call);
		if (good && refused)
			good = take_conditions(&conversion, call, first);
		if (transactions->micro_count > UINT32_MAX ||
		    transactions->value_count > UINT32_MAX)
			good = nonsense(&conversion, call, false, "more than 2^32 values");
		history->list[transactions->count++] = (struct transaction){
			.first = (uint32_t)first,
			.count = (uint32_t)(transactions->micro_count - first),
			.invoked = call->invoked,
			.returned = call->returned,
			/* Who says no name has no session. */
			.process = call->process < 0 ? UINT32_MAX - i : (uint32_t)call->process,
			.source = i,
			.aborted = call->answer == ANSWER_FAIL,
			.condition_failed = refused,
		};
	}
	if (good && recording->fields.is_simulated)
		assign_sessions(recording, history->list);
	transactions->list = history->list;
	transactions->micros = history->micros;
	transactions->values = history->values;
	transactions->keys = history->key_names.count;
	return good;
}

void transaction_history_free(struct transaction_history *history)
{
	free(history->list);
	free(history->micros);
	free(history->values);
	names_free(&history->key_names);
	names_free(&history->value_names);
	*history = (struct transaction_history){0};
}
