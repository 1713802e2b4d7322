/* See shorthand.h. */
#include "sim/histories/shorthand.h"

#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/histories/subject.h"

/* ---- Reads without a value ------------------------------------------------------------------- */

static bool is_short_read(const struct datum *micro)
{
	return datum_is_list(micro, 2) &&
	       (datum_says(&micro->items[0], "r") || datum_says(&micro->items[0], "read"));
}

bool shorthand_is_transaction(const struct datum *value)
{
	if (value->kind != DATUM_LIST || !value->size)
		return false;
	for (uint32_t i = 0; i < value->size; i++)
		if (!is_short_read(&value->items[i]) &&
		    !is_transaction(&(struct datum){
			    .kind = DATUM_LIST, .size = 1, .items = &value->items[i]}))
			return false;
	return true;
}

static void complete_reads(struct pool *pool, struct recorded_call *call)
{
	const struct datum *asked = &call->asked;

	if (is_transaction(asked) || !shorthand_is_transaction(asked))
		return;
	struct datum *micros = pool_take(pool, asked->size * sizeof(*micros));

	for (uint32_t i = 0; i < asked->size; i++) {
		micros[i] = asked->items[i];
		if (!is_short_read(&micros[i]))
			continue;
		struct datum *items = pool_take(pool, 3 * sizeof(*items));

		items[0] = micros[i].items[0];
		items[1] = micros[i].items[1];
		items[2] = (struct datum){.kind = DATUM_NIL};
		micros[i] = (struct datum){.kind = DATUM_LIST, .size = 3, .items = items};
	}
	call->asked = (struct datum){.kind = DATUM_LIST, .size = asked->size, .items = micros};
}

/* ---- Keys in pairs --------------------------------------------------------------------------- */

static bool is_one_of(const struct recording *recording, const struct recorded_call *call,
		      const char *const *names)
{
	while (*names && !recorded_call_is(recording, call, *names))
		names++;
	return *names != NULL;
}

static bool repeats_key(const struct recorded_call *call)
{
	return datum_is_list(&call->told, 2) &&
	       datum_equal(&call->told.items[0], &call->asked.items[0]);
}

/* Returns true if two processes use the same first item. A process that continues after another's
 * unknown outcome does not count, because it may be the same client. */
static bool share_first_items(const struct recording *recording)
{
	const struct recorded_call **last = array_new((size_t)recording->count + 1,
						      sizeof(const struct recorded_call *));
	struct names items = {0};
	bool shared = false;

	for (uint32_t i = 0; i < recording->count && !shared; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct recorded_call **slot = &last[names_of(&items, &call->asked.items[0])];

		shared = *slot && (*slot)->process != call->process &&
			 (*slot)->answer != ANSWER_UNKNOWN;
		*slot = call;
	}
	names_free(&items);
	free(last);
	return shared;
}

/* An element may itself be a pair, so only an operation that takes no such argument shows that the
 * first item is a key. In a lock's pairs, that item may instead be the owner. */
static bool has_keys_in_pairs(const struct recording *recording)
{
	static const char *const of_registers[] = {"read", "write", "cas", NULL};
	static const char *const without_argument[] = {"read",  "get",     "dequeue", "pop",
						       "drain", "acquire", "release", NULL};
	bool shown = false, only_registers = true, locks = false;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const bool needs_nil = is_one_of(recording, call, without_argument);

		if (call->key || !datum_is_list(&call->asked, 2) ||
		    call->asked.items[0].kind == DATUM_NIL ||
		    (needs_nil && call->asked.items[1].kind != DATUM_NIL) ||
		    (call->answer == ANSWER_OK && call->told.kind >= DATUM_LIST &&
		     !repeats_key(call)))
			return false;
		shown |= needs_nil || recorded_call_is(recording, call, "add-and-get");
		only_registers &= is_one_of(recording, call, of_registers);
		locks |= recorded_call_is(recording, call, "acquire");
	}
	return shown && !only_registers && (!locks || share_first_items(recording));
}

void shorthand_expand(struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++)
		if (recording->calls[i].answer != ANSWER_OK ||
		    is_transaction(&recording->calls[i].told))
			complete_reads(&recording->pool, &recording->calls[i]);
	recording->keys_from_pairs = has_keys_in_pairs(recording);
	for (uint32_t i = 0; recording->keys_from_pairs && i < recording->count; i++) {
		struct recorded_call *call = &recording->calls[i];

		if (repeats_key(call))
			call->told = call->told.items[1];
		call->key = names_of(&recording->keys, &call->asked.items[0]);
		call->asked = call->asked.items[1];
	}
}
