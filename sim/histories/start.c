/*
 * What stood there at first. Most objects begin with nothing, nil; some with 0, "", false or [],
 * and no file says so. But whoever reads such a value before anybody began to write it, was told:
 * if those of all keys agree, it is what stood there. Any other value might be garbage, and must be
 * said.
 */
#include "sim/histories/operations.h"

#include <stdlib.h>

#include "sim/base/memory.h"
#include "sim/histories/models/history_model.h"

enum { PLAIN = 5 }; /* values that a start may have */
static const struct datum plain[PLAIN] = {
	{.kind = DATUM_NIL},   {.kind = DATUM_NUMBER}, {.kind = DATUM_STRING, .text = ""},
	{.kind = DATUM_FALSE}, {.kind = DATUM_LIST},
};

/* Of a key and each of the values: when was the first read over, and when did the first write
 * begin? */
struct first {
	uint32_t read[PLAIN], written[PLAIN];
	const struct datum *value; /* Of the read that ended first, or NULL. */
	const struct recorded_call *reader;
	const struct recorded_call *writer; /* The first write that did not fail, or NULL. */
};

struct firsts {
	struct names keys;
	struct first *list; /* by number of the key */
	uint32_t room;
};

static struct first *first_of(struct firsts *firsts, const struct datum *key)
{
	uint32_t number = names_of(&firsts->keys, key);

	while (number >= firsts->room) {
		uint32_t room = firsts->room ? 2 * firsts->room : 64;

		firsts->list = memory_checked(realloc(firsts->list, room * sizeof(*firsts->list)));
		for (uint32_t i = firsts->room; i < room; i++) {
			firsts->list[i] = (struct first){.value = NULL};
			for (unsigned value = 0; value < PLAIN; value++)
				firsts->list[i].read[value] = firsts->list[i].written[value] =
					NEVER_RETURNED;
		}
		firsts->room = room;
	}
	return &firsts->list[number];
}

static void note(struct firsts *firsts, const struct datum *key, const struct datum *value,
		 const struct recorded_call *call, bool writes)
{
	struct first *first = first_of(firsts, key);

	if (writes && !first->writer && call->answer != ANSWER_FAIL)
		first->writer = call;
	if (!writes && (!first->reader || call->returned < first->reader->returned)) {
		first->reader = call;
		first->value = value;
	}
	for (unsigned i = 0; i < PLAIN; i++) {
		if (!datum_equal(value, &plain[i]))
			continue;
		uint32_t *at = writes ? &first->written[i] : &first->read[i];
		uint32_t position = writes ? call->invoked : call->returned;

		*at = position < *at ? position : *at;
	}
}

/* ---- Who reads, who writes ------------------------------------------------------------------- */

/* A cas that matched has seen what it expected, and whatever failed may have been done. */
static void note_call(struct firsts *firsts, const struct recording *recording,
		      const struct model *model, const struct recorded_call *call, bool tuples)
{
	const struct datum *key = call->key ? &recording->keys.data[call->key - 1] : &plain[0];
	const struct datum *asked = &call->asked, *told = &call->told;
	char name[64] = "";

	if (call->name)
		datum_name(&recording->operations.data[call->name - 1], name, sizeof(name));
	if (tuples) {
		key = &call->asked.items[0];
		asked = &call->asked.items[1];
		told = told->kind == DATUM_LIST && told->size == 2 ? &told->items[1] : &plain[0];
	}
	unsigned parts = operation_parts(model, name);
	bool compares = parts & COMPARES && asked->kind == DATUM_LIST && asked->size == 2;

	if (parts & TELLS && call->answer == ANSWER_OK)
		note(firsts, key, told, call, false);
	if (compares && call->answer == ANSWER_OK && !call->untrue)
		note(firsts, key, &asked->items[0], call, false);
	if (compares)
		note(firsts, key, &asked->items[1], call, true);
	else if (parts & TAKES)
		note(firsts, key, asked, call, true);
}

static void note_transaction(struct firsts *firsts, const struct recorded_call *call)
{
	bool ok = call->answer == ANSWER_OK && is_transaction(&call->told);
	const struct datum *micros = ok ? &call->told : &call->asked;

	for (uint32_t i = 0; is_transaction(micros) && i < micros->size; i++) {
		const struct datum *micro = micros->items[i].items;
		bool reads = datum_says(&micro[0], "r") || datum_says(&micro[0], "read");

		if (ok || !reads)
			note(firsts, &micro[1], &micro[2], call, !reads);
	}
}

/* ---- What they agree on ---------------------------------------------------------------------- */

/* The value that was read first of those that nobody had begun to write; PLAIN: none. */
static unsigned start_of_key(const struct first *first)
{
	unsigned start = PLAIN;

	for (unsigned i = 0; i < PLAIN; i++)
		if (first->read[i] < first->written[i] &&
		    (start == PLAIN || first->read[i] < first->read[start]))
			start = i;
	return start;
}

bool start_can_be_said(const struct recording *recording, const struct subject *subject)
{
	if (subject->workload)
		return subject->workload == &checker_of_g_counter ||
		       subject->workload == &checker_of_pn_counter;
	if (!subject->model)
		return subject->transactions != TRANSACTION_LIST_APPEND;
	const struct history_model *row = history_model_of(subject->model);

	if (row->initial == INITIAL_EMPTY || row->values != VALUES_STRINGS)
		return row->initial != INITIAL_EMPTY;
	for (uint32_t i = 0; i < recording->operations.count; i++)
		if (datum_says(&recording->operations.data[i], "append") ||
		    datum_says(&recording->operations.data[i], "delete"))
			return false; /* these know nothing but an empty beginning */
	return true;
}

static struct firsts find_firsts(const struct recording *recording, const struct subject *subject)
{
	struct firsts firsts = {.room = 0};
	bool tuples = subject->model && keys_in_values(recording, subject->model);

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (subject->model)
			note_call(&firsts, recording, subject->model, call, tuples);
		else
			note_transaction(&firsts, call);
	}
	return firsts;
}

unsigned start_first_shown(const struct recording *recording, const struct subject *subject,
			   const struct datum *value)
{
	struct firsts firsts = find_firsts(recording, subject);
	uint32_t position = NEVER_RETURNED;

	for (uint32_t key = 0; key < firsts.room; key++) {
		const struct first *first = &firsts.list[key];

		for (unsigned i = 0; i < PLAIN; i++)
			if (first->read[i] < first->written[i] && first->read[i] < position &&
			    datum_equal(value, &plain[i]))
				position = first->read[i];
	}
	free(firsts.list);
	names_free(&firsts.keys);
	for (uint32_t i = 0; position != NEVER_RETURNED && i < recording->count; i++)
		if (recording->calls[i].returned == position)
			return recording->calls[i].returned_line;
	return 0;
}

struct datum start_candidate(const struct recording *recording, const struct subject *subject)
{
	struct firsts firsts = find_firsts(recording, subject);
	struct datum candidate = plain[0];

	for (uint32_t key = 0; key < firsts.room; key++) {
		const struct recorded_call *reader = firsts.list[key].reader,
					   *writer = firsts.list[key].writer;

		if (!reader)
			continue;
		const bool precedes = !writer || reader->returned < writer->invoked;

		if (precedes || writer->answer != ANSWER_OK || reader->invoked < writer->returned)
			candidate = *firsts.list[key].value;
		if (precedes)
			break;
	}
	free(firsts.list);
	names_free(&firsts.keys);
	return candidate;
}

/* A read of nil from a key to which no client writes nil shows that keys start as nil. The other
 * candidate stays if it is read from a key to which no client writes it: nil fails then too. */
static bool nil_refutes(const struct firsts *firsts, unsigned candidate)
{
	bool refuted = false;

	for (uint32_t key = 0; key < firsts->room; key++) {
		const struct first *first = &firsts->list[key];

		if (first->read[candidate] != NEVER_RETURNED &&
		    first->written[candidate] == NEVER_RETURNED)
			return false;
		refuted |= first->read[0] != NEVER_RETURNED && first->written[0] == NEVER_RETURNED;
	}
	return refuted;
}

/* Returns true if the model does not distinguish nil from the value. */
static bool equals_nil(const struct subject *subject, const struct datum *value)
{
	if (subject->model)
		return history_model_of(subject->model)->values == VALUES_STRINGS &&
		       value->kind >= DATUM_STRING;
	return subject->transactions == TRANSACTION_MULTI_REGISTER && value->kind == DATUM_NUMBER;
}

struct datum start_of_reads(const struct recording *recording, const struct subject *subject)
{
	unsigned agreed = PLAIN;

	if (!subject->model && subject->transactions == TRANSACTION_BANK)
		return recording->fields.initial_balance;
	if (!start_can_be_said(recording, subject) ||
	    history_model_of(subject->model)->initial == INITIAL_OFFSET)
		return plain[0]; /* who counts from elsewhere must say so */
	struct firsts firsts = find_firsts(recording, subject);

	for (uint32_t key = 0; key < firsts.room; key++) {
		unsigned start = start_of_key(&firsts.list[key]);

		if (start != PLAIN)
			agreed = agreed == PLAIN || agreed == start ? start : 0;
	}
	if (agreed != PLAIN && !equals_nil(subject, &plain[agreed]) && nil_refutes(&firsts, agreed))
		agreed = 0;
	free(firsts.list);
	names_free(&firsts.keys);
	return plain[agreed == PLAIN ? 0 : agreed];
}
