/* The models of keys with versions. versions_normalize() has rewritten their calls. */
#include <assert.h>

#include "sim/base/array.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/models/version_shapes.h"

/* As in kv, an empty string is the value of a missing key. */
static uint64_t value_number(struct object_history *object, const struct datum *value)
{
	return value->kind == DATUM_STRING && !value->size ? 0 : names_of(&object->values, value);
}

static const char *convert(const struct recording *recording, uint32_t call,
			   struct object_history *object, struct told *told)
{
	assert(recording->versioned);
	const struct versioned_call *versioned = &recording->versioned[call];
	const struct datum *value = &versioned->value;

	assert(versioned->operation >= 0);
	if (versioned->malformed)
		return "a version must be an integer without separators, such as 1000";
	told->operation = (unsigned)versioned->operation;
	told->result = told->answered ? versioned->version : NO_VERSION;
	if (told->operation == VERSIONED_CAS) {
		if (value->kind != DATUM_LIST || value->size != 2)
			return "the argument must be [old new], or a value with an expected "
			       "version";
		told->expected = value_number(object, &value->items[0]);
		value = &value->items[1];
	} else if (told->operation == VERSIONED_PUT_IF) {
		if (versioned->condition == NO_VERSION)
			return "the expected version is missing";
		told->expected = versioned->condition;
	} else if (told->operation == VERSIONED_DELETE && versioned->condition != NO_VERSION &&
		   versioned->condition != 0) {
		return "a delete with an expected version is not supported";
	}
	told->value = value_number(object, value);
	if (versioned->maybe) { /* See complete(). */
		told->matched = false;
		told->refused = true;
	}
	if (told->refused && told->result == 0) /* ErrNoKey */
		*told = (struct told){
			.operation = VERSIONED_GET, .answered = true, .key = told->key};
	return NULL;
}

/* The store's revision is one more object, with the key 0. That key must be free. */
static bool has_store_revision(const struct recording *recording, const struct model *model,
			       const struct history *history)
{
	for (size_t i = 0; i < history->count; i++)
		if (!history->operations[i].told.key)
			return false;
	return model == &model_revisioned_kv && recording->keys.count >= 2;
}

/*
 * Adds the operations that the calls imply:
 * - A put-if that returned ErrMaybe is a write with an unknown outcome, and also a refusal: by its
 *   response, the key has another version than it expected.
 * - Revisions increase across keys too, so each completed write is copied to one further object.
 */
static bool complete(const struct recording *recording, const struct model *model,
		     struct object_history *object, struct trouble *trouble)
{
	const struct history *history = &object->history;
	const bool compares_keys = has_store_revision(recording, model, history);
	struct operation *list = array_new(2 * history->count + 1, sizeof(*list));
	size_t count = 0;

	(void)trouble;
	for (size_t i = 0; i < history->count; i++) {
		const struct told *told = &history->operations[i].told;
		struct operation copy = history->operations[i];

		if (recording->versioned[copy.source].maybe) {
			copy.told.answered = copy.told.refused = false;
			copy.returned = NEVER_RETURNED;
			list[count++] = copy;
		}
		list[count++] = history->operations[i];
		if (!compares_keys || !told->matched || told->result == NO_VERSION ||
		    told->operation == VERSIONED_GET || told->operation == VERSIONED_DELETE)
			continue;
		copy.told = (struct told){.operation = VERSIONED_PUT,
					  .answered = true,
					  .matched = true,
					  .result = told->result};
		list[count++] = copy;
	}
	object_history_replace(object, recording, list, count);
	return true;
}

/* ---- Other results --------------------------------------------------------------------------- */

struct candidates {
	const struct recording *recording;
	struct object_history *object;
	const struct told *told;
	struct possible_result *results;
	unsigned count, most;
};

/* Adds the result that the operation has if the key holds `value` at `version`. */
static void add_state(struct candidates *candidates, uint64_t value, uint64_t version)
{
	static const struct datum nil = {.kind = DATUM_NIL};
	struct object_history *object = candidates->object;
	const bool reads = candidates->told->operation == VERSIONED_GET;
	struct told told = *candidates->told;

	if (told.result != NO_VERSION && version == NO_VERSION)
		return;
	if (told.result != NO_VERSION)
		told.result = reads ? version : version + 1;
	if (reads)
		told.value = value;
	for (unsigned i = 0; i < candidates->count; i++) {
		const struct told *other = &candidates->results[i].told;

		if (other->result == told.result && other->value == told.value)
			return;
	}
	const struct datum *shown = value ? &object->values.data[value - 1] : &nil;

	if (candidates->count < candidates->most)
		candidates->results[candidates->count++] = (struct possible_result){
			versions_datum(candidates->recording, &object->pool, reads ? shown : NULL,
				       told.result),
			told};
}

/* The candidates come from the versions that other operations show. */
static unsigned list_results(const struct recording *recording, struct object_history *object,
			     const struct history *past, size_t at, struct possible_result *results,
			     unsigned most)
{
	const struct told *told = &past->operations[at].told;
	struct candidates candidates = {recording, object, told, results, 0, most};

	if (told->operation == VERSIONED_PUT_IF || told->operation == VERSIONED_CAS) {
		results[0] = (struct possible_result){
			{.kind = told->matched ? DATUM_FALSE : DATUM_TRUE}, *told};
		results[0].told.matched = !told->matched;
		results[0].told.result = NO_VERSION;
		candidates.count++;
	}
	/* The store's revision has no value, and any greater one would do. */
	if (told->operation != VERSIONED_GET &&
	    (told->result == NO_VERSION || recording->has_revisions))
		return candidates.count;
	add_state(&candidates, 0, 0);
	for (size_t i = past->count; i-- > 0 && candidates.count < most;) {
		const struct told *other = &past->operations[i].told;
		const bool implied = other->operation == VERSIONED_PUT_IF &&
				     other->result == NO_VERSION && !recording->has_revisions;

		if (i != at && !other->refused && other->operation != VERSIONED_DELETE)
			add_state(&candidates, other->value,
				  implied ? other->expected + 1 : other->result);
	}
	return candidates.count;
}

/* ---- Causes ---------------------------------------------------------------------------------- */

/* Names a put-if whose ErrMaybe rules out the version that a later operation found. */
static void describe_uncertain_write(const struct cause *cause)
{
	const struct history *history = &cause->object->history;
	const struct told *stuck = &cause->stuck->told;
	const uint64_t found = stuck->operation == VERSIONED_GET ? stuck->result : stuck->expected;

	if (stuck->operation != VERSIONED_GET &&
	    (stuck->operation != VERSIONED_PUT_IF || !stuck->matched))
		return;
	for (size_t i = 0; i < history->count; i++) {
		const struct operation *other = &history->operations[i];

		if (cause->recording->versioned[other->source].maybe &&
		    other->told.key == stuck->key && other->told.expected == found &&
		    other->returned < cause->stuck->invoked)
			snprintf(cause->text, cause->size,
				 "the put on line %u returned ErrMaybe, so the key had left that "
				 "version; record a timeout as an unknown outcome instead",
				 cause_line(cause, other));
	}
}

static void describe(const struct cause *cause)
{
	if (cause->model == &model_revisioned_kv &&
	    cause->recording->calls[cause->stuck->source].key && !cause->stuck->told.key)
		snprintf(cause->text, cause->size,
			 "each write must get a new, greater revision, on any key");
	else
		describe_uncertain_write(cause);
}

/* ---- Rows ------------------------------------------------------------------------------------ */

static bool shows_change(const struct told *told)
{
	return !told->refused && told->value;
}

static const char *find_rival(const struct recording *recording, struct subject *rival)
{
	if (!versions_may_be_data(recording) || !subject_guess_plain(recording, rival))
		return NULL;
	return "each map holds a value and the version of its key";
}

static const struct alternative alternatives[] = {
	{"versioned-kv", "revisioned-kv", "versions may skip numbers", false},
	{"versioned-kv", "kv", "the versions do not matter", false},
	{"versioned-kv", "cas-register", "the versions do not matter", false},
	{"revisioned-kv", "versioned-kv", "each key counts its own versions", false},
	{"revisioned-kv", "kv", "the revisions do not matter", false},
	{"revisioned-kv", "cas-register", "the revisions do not matter", false},
	{0},
};

static const struct model_family versions = {
	.has_versions = true,
	.shows_results = true,
	.alternatives = alternatives,
	.normalize = versions_normalize,
	.operation = versioned_operation,
	.convert = convert,
	.complete = complete,
	.shows_change = shows_change,
	.describe = describe,
	.results = list_results,
};
static const struct operation_meaning meanings[] = {{"delete", BLIND}, {0}};

const struct history_model versioned_models[] = {
	{&model_versioned_kv, &versions, .meanings = meanings, .rival = find_rival},
	{&model_revisioned_kv, &versions, .meanings = meanings, .rival = find_rival},
	{0},
};
