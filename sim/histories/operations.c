/*
 * From calls to operations.
 *
 * What an operation takes and tells is said by its name, in a table; how a value becomes a number,
 * by its model: most models only compare values, and get the number of first sight; a counter and a
 * lock calculate with theirs; kv extends strings, and gets their hash. A set that is read becomes a
 * list of elements.
 */
#include "sim/histories/operations.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/memory.h"
#include "sim/histories/models/history_model.h"
#include "sim/histories/models/version_shapes.h"

enum { SEARCHED_MAX = 1 << 28 }; /* bytes of answers, for what may have been seen */

/* ---- What an operation takes and tells ------------------------------------------------------- */

static const struct operation_meaning meanings[] = {
	{"read", TELLS},
	{"get", TELLS},
	{"write", TAKES | BLIND},
	{"put", TAKES | BLIND},
	{"cas", COMPARES},
	{"append", TAKES | APPENDS | BLIND},
	{"add", TAKES | BLIND},
	{"remove", TAKES | BLIND},
	{"insert", TAKES},
	{"delete", TAKES},
	{"contains", TAKES},
	{"add-and-get", TAKES | TELLS},
	{"enqueue", TAKES | BLIND},
	{"dequeue", TELLS},
	{"push", TAKES | BLIND},
	{"pop", TELLS},
	{"drain", TELLS | ALL_OF_IT | DEFERRED},
	{"put-if", TAKES},
	{"acquire", TELLS},
	{"release", TAKES},
	{"propose", TAKES | TELLS},
};

unsigned operation_parts(const struct model *model, const char *name)
{
	const struct history_model *row = history_model_of(model);

	if (row->yes_or_no)
		return YES_OR_NO;
	for (const struct operation_meaning *own = row->meanings; own && own->name; own++)
		if (!strcmp(own->name, name))
			return own->parts;
	for (size_t i = 0; i < sizeof(meanings) / sizeof(meanings[0]); i++)
		if (!strcmp(meanings[i].name, name))
			return meanings[i].parts;
	return model ? 0 : history_model_any_parts(name); /* The readers have no model yet. */
}

/* ---- Values become numbers ------------------------------------------------------------------- */

/* Returns the bytes of a kv value; the caller frees them. A string is its bytes, a number is eight
 * bytes, and a list is the concatenation of its items, so appends work on all three. Sets, maps and
 * tagged lists contribute their hash, which ignores the order of a set's or map's entries. */
static char *string_of(const struct datum *datum, size_t *size)
{
	char *bytes = NULL;
	FILE *out = memory_checked(open_memstream(&bytes, size));
	bool list = datum->kind == DATUM_LIST && !datum->tagged;

	if (datum->kind == DATUM_STRING)
		fwrite(datum->text, 1, datum->size, out);
	else if (datum->kind == DATUM_NUMBER)
		fwrite(&datum->number, sizeof(datum->number), 1, out);
	else if (datum->kind >= DATUM_LIST && !list)
		fwrite(&(uint64_t){datum_hash(datum)}, sizeof(uint64_t), 1, out);
	else if (datum->kind != DATUM_NIL && !list)
		datum_print(out, datum);
	for (uint32_t i = 0; list && i < datum->size; i++) {
		size_t part;
		char *item = string_of(&datum->items[i], &part);

		fwrite(item, 1, part, out);
		free(item);
	}
	if (fclose(out) != 0)
		out_of_memory();
	return memory_checked(bytes);
}

static uint64_t hash_of_string(const struct datum *datum, uint64_t *shift)
{
	bool plain = datum->kind == DATUM_STRING, number = datum->kind == DATUM_NUMBER;
	size_t size = plain ? datum->size : sizeof(datum->number);
	char *bytes = plain || number ? NULL : string_of(datum, &size);
	uint64_t hash = string_hash(plain    ? datum->text
				    : number ? (const void *)&datum->number
					     : bytes,
				    size);

	if (shift)
		*shift = string_shift(size);
	free(bytes);
	return hash;
}

static bool calculates(const struct history_model *row)
{
	return row->values == VALUES_NUMBERS || row->values == VALUES_TOKENS;
}

/* Where something stood at first, that is 0, and nothing is a value like others. */
static uint64_t since_start(const struct object_history *object, uint64_t number)
{
	enum { NOTHING = -1 };

	if (!object->start_number)
		return number;
	if (number == object->start_number)
		return 0;
	return number ? number : (uint64_t)NOTHING;
}

bool number_of_value(struct object_history *object, const struct model *model,
		     const struct datum *datum, uint64_t *number)
{
	const struct history_model *row = history_model_of(model);

	if (row->values == VALUES_STRINGS) {
		*number = since_start(object, hash_of_string(datum, NULL));
		return true;
	}
	if (!calculates(row)) {
		*number = since_start(object, names_of(&object->values, datum));
		return true;
	}
	*number = datum->kind == DATUM_NUMBER ? (uint64_t)datum->number : 0;
	return datum->kind == DATUM_NUMBER || datum->kind == DATUM_NIL;
}

bool number_of_answer(struct object_history *object, const struct model *model,
		      const struct datum *datum, uint64_t *number)
{
	bool good = number_of_value(object, model, datum, number);

	if (history_model_of(model)->initial == INITIAL_OFFSET && object->start.kind == DATUM_NUMBER)
		*number -= (uint64_t)object->start.number;
	return good;
}

/* ---- One call -------------------------------------------------------------------------------- */

struct conversion {
	const struct recording *recording;
	const struct model *model;
	const struct model_family *family;
	struct object_history *object;
	struct trouble *trouble;
	bool tuples; /* keys stand in the values */
	size_t element_count;
	uint32_t *met, met_count; /* by element: the latest read that told it, from 1 */
	struct {
		int index; /* among the model's operations; -1: it has none of this name */
		unsigned parts;
	} * operations; /* by the number of their name */
};

static bool nonsense(const struct conversion *conversion, const struct recorded_call *call,
		     bool answer, const char *what)
{
	return call_trouble(conversion->recording, call, answer, what, conversion->trouble);
}

static bool no_such_operation(const struct conversion *conversion, const struct recorded_call *call)
{
	const struct model *model = conversion->model;
	char text[TROUBLE_MAX];
	size_t at = (size_t)snprintf(text, sizeof(text),
				     "%s has no such operation; accepted:", model->name);

	for (unsigned i = 0; model->operations[i].name && at < sizeof(text); i++)
		at += (size_t)snprintf(text + at, sizeof(text) - at, "%s %s", i ? "," : "",
				       model->operations[i].name);
	return nonsense(conversion, call, false, text);
}

static const struct datum nil;

/* The value of an event, without the key where that stands in it. */
static const struct datum *value_in(const struct conversion *conversion, const struct datum *datum)
{
	if (!conversion->tuples || datum->kind == DATUM_NIL)
		return datum;
	return datum->kind == DATUM_LIST && datum->size == 2 ? &datum->items[1] : &nil;
}

/* Some write a set as a list, and an element twice. */
static bool met_before(struct conversion *conversion, uint32_t element,
		       const struct recorded_call *call)
{
	uint32_t mark = (uint32_t)(call - conversion->recording->calls) + 1;

	if (element >= conversion->met_count) {
		uint32_t more = element + 1 - conversion->met_count;

		conversion->met = array_reserve(conversion->met, conversion->met_count, more,
						sizeof(*conversion->met));
		memset(conversion->met + conversion->met_count, 0, more * sizeof(*conversion->met));
		conversion->met_count += more;
	}
	bool before = conversion->met[element] == mark;

	conversion->met[element] = mark;
	return before;
}

static bool take_elements(struct conversion *conversion, const struct recorded_call *call,
			  struct told *told)
{
	struct object_history *object = conversion->object;
	const struct datum *all = value_in(conversion, &call->told);
	size_t first = conversion->element_count;

	if (all->kind != DATUM_LIST && all->kind != DATUM_SET && all->kind != DATUM_NIL)
		return nonsense(conversion, call, true, "the result must be a set");
	uint32_t size = all->kind == DATUM_NIL ? 0 : all->size;

	object->elements = array_reserve(object->elements, first, size, sizeof(*object->elements));
	told->result = first;
	told->value = 0;
	for (uint32_t i = 0; i < size; i++) {
		uint32_t element = names_of(&object->values, &all->items[i]);

		if (!met_before(conversion, element, call))
			object->elements[first + told->value++] = element;
	}
	conversion->element_count += told->value;
	return true;
}

/* An answer repeats the value that it was asked with, or says nothing, or gives a reason. */
static bool repeats(const struct datum *asked, const struct datum *told)
{
	return told->kind == DATUM_NIL || told->kind == DATUM_WORD || asked->kind == DATUM_NIL ||
	       datum_equal(asked, told);
}

static bool take_asked(struct conversion *conversion, const struct recorded_call *call,
		       unsigned parts, struct told *told)
{
	struct object_history *object = conversion->object;
	const struct model *model = conversion->model;
	const struct datum *asked = value_in(conversion, &call->asked);

	if (parts & COMPARES) {
		if (asked->kind != DATUM_LIST || asked->size != 2)
			return nonsense(conversion, call, false,
					"the argument must be two values, [old new]");
		return number_of_value(object, model, &asked->items[0], &told->expected) &&
		       number_of_value(object, model, &asked->items[1], &told->value);
	}
	if (parts & APPENDS)
		told->value = hash_of_string(asked, &told->expected);
	else if (!number_of_value(object, model, asked, &told->value))
		return nonsense(conversion, call, false, "the argument must be a number");
	else if (model == &model_kv) /* Its length limits the appends that can make the value. */
		hash_of_string(asked, &told->expected);
	return true;
}

static bool take_call(struct conversion *conversion, const struct recorded_call *call,
		      struct operation *operation)
{
	unsigned parts = conversion->operations[call->name].parts;
	struct told *told = &operation->told;
	bool ok = call->answer == ANSWER_OK;

	told->answered = ok;
	told->matched = ok && !call->untrue;
	told->refused = ok && call->untrue;
	if (conversion->operations[call->name].index < 0)
		return no_such_operation(conversion, call);
	told->operation = (unsigned)conversion->operations[call->name].index;
	if (conversion->family->convert) {
		const char *problem = conversion->family->convert(
			conversion->recording, operation->source, conversion->object, told);

		return !problem || nonsense(conversion, call, false, problem);
	}
	if (parts & DEFERRED)
		return true;
	if (parts & (TAKES | COMPARES)) {
		if (!take_asked(conversion, call, parts, told))
			return false;
		if (ok && !(parts & TELLS) && !repeats(&call->asked, &call->told))
			return nonsense(
				conversion, call, true,
				"the invocation and the completion have different arguments");
	}
	if (!ok)
		return true;
	if (conversion->tuples && parts & TELLS && call->told.kind != DATUM_NIL &&
	    (call->told.kind != DATUM_LIST || call->told.size != 2 ||
	     !datum_equal(&call->asked.items[0], &call->told.items[0])))
		return nonsense(conversion, call, true,
				"expected [key value] with the key of the invocation");
	if (parts & ALL_OF_IT)
		return take_elements(conversion, call, told);
	if (parts & TELLS && !number_of_answer(conversion->object, conversion->model,
					       value_in(conversion, &call->told), &told->result))
		return nonsense(conversion, call, true, "the result must be a number");
	return true;
}

/* ---- All of them ----------------------------------------------------------------------------- */

static bool is_cas(const struct recording *recording, const struct recorded_call *call)
{
	return call->name && datum_says(&recording->operations.data[call->name - 1], "cas");
}

static void nest_cas(struct pool *pool, struct datum *value)
{
	if (!datum_is_list(value, 3))
		return;
	struct datum *pair = pool_take(pool, 2 * sizeof(*pair));

	pair[0] = value->items[0];
	pair[1] = (struct datum){.kind = DATUM_LIST, .size = 2, .items = value->items + 1};
	*value = (struct datum){.kind = DATUM_LIST, .size = 2, .items = pair};
}

void operations_nest_cas(struct recording *recording)
{
	struct recorded_call *calls = recording->calls;

	for (uint32_t i = 0; i < recording->count; i++)
		if (!datum_is_list(&calls[i].asked, is_cas(recording, &calls[i]) ? 3 : 2))
			return;
	for (uint32_t i = 0; i < recording->count; i++) {
		if (!is_cas(recording, &calls[i]))
			continue;
		nest_cas(&recording->pool, &calls[i].asked);
		nest_cas(&recording->pool, &calls[i].told);
	}
}

/* Writes alone cannot tell a key from a value that is a pair. A read or a cas can. */
bool keys_in_values(const struct recording *recording, const struct model *model)
{
	bool reads = false, keyed_cas = false, plain_cas = false;

	if (!history_model_of(model)->keys_in_values)
		return false;
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct datum *asked = &call->asked;

		if (asked->kind != DATUM_LIST || asked->size != 2 || !call->name)
			return false;
		if (is_cas(recording, call)) {
			bool keyed = asked->items[0].kind != DATUM_NIL &&
				     asked->items[0].kind < DATUM_LIST &&
				     datum_is_list(&asked->items[1], 2);

			keyed_cas |= keyed;
			plain_cas |= !keyed;
		}
		if (!datum_says(&recording->operations.data[call->name - 1], "read"))
			continue;
		if (asked->items[1].kind != DATUM_NIL)
			return false;
		reads = true;
	}
	return reads || (keyed_cas && !plain_cas);
}

/* Some models accept the names of their relatives too. */
static int operation_index(const struct model *model, const char *name)
{
	const struct model_family *family = history_model_of(model)->family;

	return family->operation ? family->operation(name) : model_operation(model, name);
}

/* What each name of the recording is in the model. */
static void find_operations(struct conversion *conversion)
{
	const struct names *names = &conversion->recording->operations;
	char name[64];

	conversion->operations = array_new(names->count + 1, sizeof(*conversion->operations));
	conversion->operations[0].index = -1;
	for (uint32_t i = 0; i < names->count; i++) {
		const struct datum *datum = &names->data[i];

		datum_name(datum, name, sizeof(name));
		conversion->operations[i + 1].index = operation_index(conversion->model, name);
		conversion->operations[i + 1].parts = operation_parts(conversion->model, name);
	}
}

static uint64_t key_of(struct conversion *conversion, const struct recorded_call *call)
{
	return conversion->tuples ? names_of(&conversion->object->keys, &call->asked.items[0])
				  : call->key;
}

const struct datum *key_of_object(const struct recording *recording,
				  const struct object_history *object, uint64_t key)
{
	const struct names *keys = object->keys.count ? &object->keys : &recording->keys;

	return key && key <= keys->count ? &keys->data[key - 1] : NULL;
}

void operations_prepare(struct recording *recording, const struct model *model)
{
	const struct model_family *family = history_model_of(model)->family;

	if (!family->has_versions)
		versions_ignore(recording);
	if (family->normalize)
		family->normalize(recording);
}

bool operations_of_calls(const struct recording *recording, const struct model *model,
			 struct object_history *object, struct trouble *trouble)
{
	const struct history_model *row = history_model_of(model);
	struct conversion conversion = {.recording = recording,
					.model = model,
					.family = row->family,
					.object = object,
					.trouble = trouble,
					.tuples = keys_in_values(recording, model)};
	/* A failed cas also observes the string. */
	bool strings = row->values == VALUES_STRINGS && !recording_has_operation(recording, "cas");
	bool good = true;
	size_t count = 0, effort = SEARCHED_MAX;

	*object = (struct object_history){.start = recording->start};
	object->operations = memory_checked(
		malloc((recording->count + 1) * sizeof(*object->operations)));
	if (!calculates(row))
		number_of_value(object, model, &object->start, &object->start_number);
	find_operations(&conversion);
	for (uint32_t i = 0; good && i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (call->answer == ANSWER_FAIL || (call->answer == ANSWER_UNKNOWN && strings &&
						    !call_may_be_seen(recording, call, &effort)))
			continue;
		object->operations[count] = (struct operation){
			.told.key = key_of(&conversion, call),
			.invoked = call->invoked,
			.returned = call->returned,
			.process = (uint32_t)call->process,
			.source = i,
		};
		good = take_call(&conversion, call, &object->operations[count++]);
	}
	object->history = (struct history){object->operations, count, object->elements};
	free(conversion.operations);
	free(conversion.met);
	if (good && conversion.family->complete)
		good = conversion.family->complete(recording, model, object, trouble);
	return good;
}

void object_history_replace(struct object_history *object, const struct recording *recording,
			    struct operation *list, size_t count)
{
	uint32_t *next = array_new((size_t)recording->events + 2, sizeof(*next));

	for (size_t i = 0; i < count; i++) {
		next[list[i].invoked + 1]++;
		if (list[i].returned != NEVER_RETURNED)
			next[list[i].returned + 1]++;
	}
	for (size_t position = 0; position <= recording->events; position++)
		next[position + 1] += next[position];
	for (size_t i = 0; i < count; i++) {
		list[i].invoked = next[list[i].invoked]++;
		if (list[i].returned != NEVER_RETURNED)
			list[i].returned = next[list[i].returned]++;
	}
	free(next);
	free(object->operations);
	object->history.operations = object->operations = list;
	object->history.count = count;
}

void object_history_free(struct object_history *object)
{
	free(object->operations);
	free(object->elements);
	names_free(&object->keys);
	names_free(&object->values);
	pool_free(&object->pool);
	*object = (struct object_history){0};
}
