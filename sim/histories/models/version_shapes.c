/*
 * See version_shapes.h. Versions come in three shapes:
 *   fields  beside the value, as in the KvInput and KvOutput of MIT 6.5840, or a column of a table;
 *   maps    in the value: {:value "a", :version 1};
 *   pairs   [version value] or [key [version value]], as in Jepsen's etcd test.
 */
#include "sim/histories/models/version_shapes.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/histories/record_fields.h"

static const struct datum nil = {.kind = DATUM_NIL};

enum pairs { PAIRS_NONE, PAIRS_PLAIN, PAIRS_KEYED };

int versioned_operation(const char *name)
{
	if (!strcmp(name, "read"))
		return VERSIONED_GET;
	return !strcmp(name, "write") ? VERSIONED_PUT : model_operation(&model_versioned_kv, name);
}

/* The parts of one call, before the file's conventions are known. */
struct parts {
	int operation;
	const struct datum *key; /* NULL unless it is in the value. */
	struct datum value;
	struct version_fields fields;
	bool in_value; /* The value is a map or a pair, which other models cannot read. */
};

static int operation_of(const struct recording *recording, const struct recorded_call *call)
{
	char name[RECORD_NAME_MAX] = "";

	if (call->name)
		datum_name(&recording->operations.data[call->name - 1], name, sizeof(name));
	return versioned_operation(name);
}

/* ---- Shapes ---------------------------------------------------------------------------------- */

static bool is_pair(const struct datum *datum)
{
	return datum->kind == DATUM_LIST && datum->size == 2;
}

/* Returns the [version value] in an event's value, or NULL. */
static const struct datum *pair_in(const struct datum *datum, enum pairs pairs)
{
	if (pairs == PAIRS_KEYED)
		datum = is_pair(datum) ? &datum->items[1] : &nil;
	return is_pair(datum) ? datum : NULL;
}

/* No invocation knows its version, and some response does. */
static bool has_pairs(const struct recording *recording, enum pairs pairs)
{
	bool shown = false;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct datum *asked = pair_in(&call->asked, pairs);
		const struct datum *told = pair_in(&call->told, pairs);

		if (!asked || asked->items[0].kind != DATUM_NIL)
			return false;
		shown |= told && told->items[0].kind == DATUM_NUMBER;
	}
	return shown;
}

static enum pairs find_pairs(const struct recording *recording)
{
	if (has_pairs(recording, PAIRS_KEYED))
		return PAIRS_KEYED;
	return has_pairs(recording, PAIRS_PLAIN) ? PAIRS_PLAIN : PAIRS_NONE;
}

/* Takes the versions and the key from a map, and returns its value. Any other datum is the value.
 */
static struct datum open_map(const struct datum *datum, enum version_role role, struct parts *parts)
{
	const struct datum *key = record_member(datum, "key"),
			   *value = record_member(datum, "value");

	if (!version_fields_take_all(&parts->fields, datum, role) && !key &&
	    !(value && datum->size == 2))
		return *datum;
	parts->in_value = true;
	if (key && role == ROLE_CONDITION)
		parts->key = key;
	return value ? *value : nil;
}

static struct parts parts_of(const struct recording *recording, const struct recorded_call *call,
			     enum pairs pairs)
{
	struct parts parts = {.operation = operation_of(recording, call),
			      .in_value = pairs != PAIRS_NONE};
	struct datum asked, told;

	if (call->versions)
		parts.fields = *call->versions;
	if (pairs) {
		const struct datum *pair = pair_in(&call->told, pairs);

		parts.key = pairs == PAIRS_KEYED ? &call->asked.items[0] : NULL;
		asked = pair_in(&call->asked, pairs)->items[1];
		told = pair ? pair->items[1] : nil;
		if (pair && pair->items[0].kind == DATUM_NUMBER)
			parts.fields.numbers[ROLE_RESULT][KIND_VERSION] =
				(uint64_t)pair->items[0].number + 1;
	} else {
		asked = open_map(&call->asked, ROLE_CONDITION, &parts);
		told = open_map(&call->told, ROLE_RESULT, &parts);
	}
	if (!datum_equal(&asked, &told) && version_reply_named(&told)) {
		parts.fields.reply = version_reply_named(&told);
		told = nil;
	}
	parts.value = parts.operation == VERSIONED_GET ? told : asked;
	return parts;
}

/* Returns true if a put writes a map with a version but no :value, such as a whole document. */
static bool writes_documents(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (version_fields_take_all(&(struct version_fields){0}, &call->asked,
					    ROLE_CONDITION) &&
		    !record_member(&call->asked, "value") &&
		    operation_of(recording, call) == VERSIONED_PUT)
			return true;
	}
	return false;
}

/* Returns true if reads return maps exactly as they were written, so that a member such as :version
 * is only part of the data. */
static bool has_opaque_maps(const struct recording *recording)
{
	uint32_t *first_written = array_new((size_t)recording->count + 1, sizeof(uint32_t));
	struct names written = {0};
	uint32_t reads = 0, repeated = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct datum *asked = &recording->calls[i].asked;

		asked = is_pair(asked) ? &asked->items[1] : asked;
		if (asked->kind == DATUM_MAP && !names_find(&written, asked))
			first_written[names_of(&written, asked)] = recording->calls[i].invoked;
	}
	for (uint32_t i = 0; written.count && i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		if (call->answer != ANSWER_OK || call->told.kind != DATUM_MAP ||
		    operation_of(recording, call) != VERSIONED_GET)
			continue;
		const uint32_t number = names_find(&written, &call->told);

		reads++;
		repeated += number && first_written[number] < call->invoked;
	}
	free(first_written);
	names_free(&written);
	return 2 * repeated > reads;
}

/* ---- The file's conventions ------------------------------------------------------------------ */

struct conventions {
	enum pairs pairs;
	bool found;     /* Some call has a version. */
	bool varies;    /* The versions are not one constant, such as that of a file format. */
	bool changes;   /* There are two different versions. */
	bool revisions; /* The history is checked by its revisions. */
	bool certain; /* The errors or the shape of the values rule out a model without versions. */
	bool either_is_condition; /* The meaning of a write's plain version in a record. */
};

static uint64_t any_number(const struct version_fields *fields, enum version_role role,
			   bool revisions)
{
	const uint64_t *numbers = fields->numbers[role];

	if (!revisions)
		return numbers[KIND_VERSION];
	return numbers[KIND_MOD_REVISION] ? numbers[KIND_MOD_REVISION] : numbers[KIND_REVISION];
}

/* A write never produces the version 0, so that number marks a condition, as ErrVersion does. */
static struct conventions find_conventions(const struct recording *recording)
{
	struct conventions found = {.pairs = find_pairs(recording)};
	bool conditions[2] = {false}, writes[2] = {false}, any[2] = {false}, suggested = false;
	uint64_t first = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct parts parts = parts_of(recording, &recording->calls[i], found.pairs);
		const bool writing = parts.operation != VERSIONED_GET;
		bool has_version = false;

		for (unsigned at = 0; at < 2 * VERSION_ROLES; at++) {
			const enum version_role role = (enum version_role)(at / 2);
			const uint64_t number = any_number(&parts.fields, role, at % 2);

			if (!number)
				continue;
			first = first ? first : number;
			found.changes |= number != first;
			found.varies |= number != first || number == 1;
			any[at % 2] = has_version = true;
			writes[at % 2] |= writing;
			conditions[at % 2] |= writing && role == ROLE_CONDITION;
			suggested |= parts.operation == VERSIONED_PUT && role == ROLE_EITHER &&
				     number == 1 && recording->calls[i].answer == ANSWER_OK;
		}
		found.varies |= parts.fields.reply ||
				(!has_version && recording->calls[i].answer == ANSWER_OK);
		suggested |= parts.fields.reply == REPLY_MISMATCH ||
			     parts.fields.reply == REPLY_MAYBE;
		found.certain |= parts.in_value || parts.fields.beside_value ||
				 parts.fields.reply == REPLY_MISMATCH ||
				 parts.fields.reply == REPLY_MAYBE;
	}
	found.found = any[0] || any[1];
	found.revisions = conditions[0] != conditions[1] ? conditions[1]
							 : writes[1] || (any[1] && !any[0]);
	found.either_is_condition = suggested && !conditions[0] && !conditions[1];
	return found;
}

/* A number in `version_fields` is 1 + the version, so subtracting 1 from none gives NO_VERSION. */
static struct versioned_call interpret(const struct parts *parts,
				       const struct conventions *conventions)
{
	uint64_t condition = any_number(&parts->fields, ROLE_CONDITION, conventions->revisions);
	uint64_t result = any_number(&parts->fields, ROLE_RESULT, conventions->revisions);
	const uint64_t either = any_number(&parts->fields, ROLE_EITHER, conventions->revisions);
	int operation = parts->operation;

	if (operation == VERSIONED_GET) {
		result = result ? result : either;
		return (struct versioned_call){.operation = operation,
					       .value = parts->value,
					       .condition = NO_VERSION,
					       .version = result - 1};
	}
	const bool needs_condition = operation == VERSIONED_PUT_IF ||
				     (operation == VERSIONED_CAS && !is_pair(&parts->value));

	if (!condition && (result || needs_condition || conventions->either_is_condition))
		condition = either;
	else if (!result)
		result = either;
	/* A response may repeat the condition, or hold 0 in a member that it does not use. */
	if (result == condition || result == 1)
		result = 0;
	if (condition && (operation == VERSIONED_PUT || needs_condition))
		operation = VERSIONED_PUT_IF;
	return (struct versioned_call){.operation = operation,
				       .value = parts->value,
				       .condition = condition - 1,
				       .version = result - 1};
}

/*
 * A field named "version" may be a timestamp, a counter from 0, or the version of the server.
 * Returns true if the numbers can be those of the models: no value is read at the version 0, and,
 * unless they are revisions or conditions, most keys start at 1.
 */
static bool numbers_fit(const struct recording *recording, const struct conventions *conventions)
{
	struct key_start {
		uint64_t least;      /* The least positive version shown, or 0. */
		uint64_t unreported; /* The writes that show no version. */
	} *keys = array_new((size_t)recording->keys.count + 1, sizeof(*keys));
	bool fits = true, any_start = conventions->revisions;
	int64_t majority = 0;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];
		const struct parts parts = parts_of(recording, call, conventions->pairs);
		const struct versioned_call read = interpret(&parts, conventions);
		const uint64_t version = call->answer == ANSWER_OK ? read.version : NO_VERSION;
		struct key_start *key = &keys[call->key];

		fits &= !parts.fields.malformed;
		any_start |= read.operation == VERSIONED_PUT_IF;
		if (version == NO_VERSION)
			key->unreported += read.operation != VERSIONED_GET;
		else if (version && (!key->least || version < key->least))
			key->least = version;
		else if (!version && read.value.kind != DATUM_NIL)
			fits &= read.value.kind == DATUM_STRING && !read.value.size;
	}
	for (uint32_t key = 0; key <= recording->keys.count; key++)
		if (keys[key].least)
			majority += keys[key].least <= 1 + keys[key].unreported ? 1 : -1;
	free(keys);
	return fits && (any_start || majority > 0);
}

static bool has_only_versioned_operations(const struct recording *recording)
{
	for (uint32_t i = 0; i < recording->operations.count; i++)
		if (operation_of(recording, &(struct recorded_call){.name = (uint16_t)(i + 1)}) < 0)
			return false;
	return true;
}

const struct model *versions_detect(const struct recording *recording)
{
	bool possible = false;

	/* A key with versions always starts missing. */
	if (recording->start_given || !has_only_versioned_operations(recording))
		return NULL;
	for (uint32_t i = 0; i < recording->count && !possible; i++) {
		const struct recorded_call *call = &recording->calls[i];

		possible = call->versions || call->asked.kind == DATUM_MAP ||
			   call->told.kind == DATUM_MAP;
	}
	if (!possible && !find_pairs(recording))
		return NULL;
	const struct conventions conventions = find_conventions(recording);

	if (!conventions.found || !(conventions.varies || conventions.pairs) ||
	    writes_documents(recording) || has_opaque_maps(recording) ||
	    !(conventions.certain || numbers_fit(recording, &conventions)))
		return NULL;
	return conventions.revisions ? &model_revisioned_kv : &model_versioned_kv;
}

const char *versions_ignored_because(const struct recording *recording)
{
	if (recording->start_given || !has_only_versioned_operations(recording))
		return NULL;
	const struct conventions conventions = find_conventions(recording);

	if (!conventions.found || versions_detect(recording))
		return NULL;
	return conventions.changes ? "the versions follow no known convention"
				   : "the version never changes";
}

/* ---- One form -------------------------------------------------------------------------------- */

struct datum versions_datum(const struct recording *recording, struct pool *pool,
			    const struct datum *value, uint64_t version)
{
	const char *name = recording->has_revisions ? ":revision" : ":version";
	struct datum *items = pool_take(pool, 4 * sizeof(*items));
	uint32_t size = 0;

	if (value) {
		items[size++] = datum_of_text(DATUM_WORD, ":value", strlen(":value"));
		items[size++] = *value;
	}
	if (version != NO_VERSION) {
		items[size++] = datum_of_text(DATUM_WORD, name, strlen(name));
		items[size++] = (struct datum){.kind = DATUM_NUMBER, .number = (int64_t)version};
	}
	return size ? (struct datum){.kind = DATUM_MAP, .size = size, .items = items} : nil;
}

/* ErrVersion and ErrNoKey are results: they show the key's version, as a read does. */
static void apply_reply(struct recording *recording, struct recorded_call *call,
			struct versioned_call *versioned, enum version_reply reply)
{
	const bool reads = versioned->operation == VERSIONED_GET;

	if (!reply || call->answer == ANSWER_UNKNOWN)
		return;
	if (reply == REPLY_MAYBE && versioned->operation == VERSIONED_PUT_IF) {
		recording_set_answer(recording, call, ANSWER_OK);
		call->untrue = false;
		versioned->version = NO_VERSION;
		versioned->maybe = true;
	} else if (reply == REPLY_MAYBE) {
		recording_set_answer(recording, call, ANSWER_UNKNOWN);
	} else if (reply == REPLY_NO_KEY && (reads || versioned->operation == VERSIONED_PUT_IF)) {
		recording_set_answer(recording, call, ANSWER_OK);
		call->untrue = !reads;
		versioned->version = 0;
		versioned->value = reads ? nil : versioned->value;
	} else if (versioned->operation == VERSIONED_PUT_IF) {
		recording_set_answer(recording, call, ANSWER_OK);
		call->untrue = true;
		versioned->version = NO_VERSION;
	} else {
		recording_set_answer(recording, call, ANSWER_FAIL);
	}
}

static void rewrite_call(struct recording *recording, struct recorded_call *call,
			 struct versioned_call *versioned)
{
	const bool reads = versioned->operation == VERSIONED_GET;

	if (reads && versioned->value.kind == DATUM_NIL && versioned->version == NO_VERSION)
		versioned->version = 0; /* The key is missing. */
	call->asked = reads ? nil : versioned->value;
	if (versioned->operation == VERSIONED_PUT_IF)
		call->asked = versions_datum(recording, &recording->pool, &versioned->value,
					     versioned->condition);
	call->told = nil;
	if (call->answer == ANSWER_OK && !call->untrue)
		call->told = versions_datum(recording, &recording->pool,
					    reads ? &versioned->value : NULL, versioned->version);
	if (versioned->maybe)
		call->told = datum_of_text(DATUM_WORD, "ErrMaybe", strlen("ErrMaybe"));
	call->completion_has_value |= versioned->version != NO_VERSION;
}

/* Returns a number for a key with a value or a revision. */
static struct datum on_key(uint32_t key, uint64_t hash)
{
	return (struct datum){.kind = DATUM_NUMBER, .number = (int64_t)(mixed(hash) ^ key)};
}

/*
 * etcd's responses also carry the revision of the whole store. A plain "revision" of a read is
 * taken as that, and ignored, if some read shows one that no write of its key can have produced.
 * Returns the first such read, or NULL.
 */
static const struct recorded_call *find_store_revision(const struct recording *recording)
{
	struct names revisions = {0}, unreported = {0}; /* The latter holds values. */
	const struct recorded_call *found = NULL;

	for (uint32_t i = 0; i < recording->count; i++) {
		const struct versioned_call *write = &recording->versioned[i];
		const uint32_t key = recording->calls[i].key;
		const struct datum *value = write->operation == VERSIONED_CAS &&
							    is_pair(&write->value)
						    ? &write->value.items[1]
						    : &write->value;
		const bool reported = write->version != NO_VERSION;
		const struct datum name = on_key(key,
						 reported ? write->version : datum_hash(value));

		if (write->operation != VERSIONED_GET)
			names_of(reported ? &revisions : &unreported, &name);
	}
	for (uint32_t i = 0; i < recording->count && !found; i++) {
		const struct versioned_call *read = &recording->versioned[i];
		const struct datum revision = on_key(recording->calls[i].key, read->version);
		const struct datum value = on_key(recording->calls[i].key,
						  datum_hash(&read->value));

		if (read->operation == VERSIONED_GET && read->version &&
		    read->version != NO_VERSION &&
		    (read->value.kind == DATUM_NIL ||
		     (!names_find(&revisions, &revision) && !names_find(&unreported, &value))))
			found = &recording->calls[i];
	}
	names_free(&revisions);
	names_free(&unreported);
	return found;
}

/* The readers list these fields as unrecognized, because other models ignore them. */
static void recognize_fields(struct field_summary *fields)
{
	unsigned kept = 0;

	for (unsigned i = 0; i < fields->unrecognized_count; i++) {
		const struct datum name = fields->unrecognized[i];

		if (!version_field_named(&name) && !datum_says(&name, "err") &&
		    !datum_says(&name, "succeeded"))
			fields->unrecognized[kept++] = name;
	}
	fields->unrecognized_count = kept;
}

void versions_normalize(struct recording *recording)
{
	const struct conventions conventions = find_conventions(recording);
	bool has_mod_revisions = false;

	assert(!recording->versioned);
	recording->has_revisions = conventions.revisions;
	recording->plain_calls = pool_take(&recording->pool, ((size_t)recording->count + 1) *
								     sizeof(*recording->calls));
	recording->versioned = pool_take(&recording->pool, ((size_t)recording->count + 1) *
								   sizeof(*recording->versioned));
	for (uint32_t i = 0; i < recording->count; i++) {
		struct recorded_call *call = &recording->calls[i];
		const struct parts parts = parts_of(recording, call, conventions.pairs);

		recording->plain_calls[i] = *call;
		if (parts.key && !call->key)
			call->key = names_of(&recording->keys, parts.key);
		recording->versioned[i] = interpret(&parts, &conventions);
		recording->versioned[i].malformed = parts.fields.malformed;
		if (call->untrue)
			recording->versioned[i].version = NO_VERSION;
		apply_reply(recording, call, &recording->versioned[i], parts.fields.reply);
		has_mod_revisions |= parts.fields.numbers[ROLE_RESULT][KIND_MOD_REVISION] ||
				     parts.fields.numbers[ROLE_EITHER][KIND_MOD_REVISION];
	}
	const struct recorded_call *store_revision = conventions.revisions && !has_mod_revisions
							     ? find_store_revision(recording)
							     : NULL;

	if (store_revision)
		call_trouble(
			recording, store_revision, true,
			"no write of this key has this revision, so it is assumed to be that of "
			"the store, and the revisions of reads are not checked; record "
			"mod_revision to check them",
			&recording->assumption);
	for (uint32_t i = 0; i < recording->count; i++) {
		if (store_revision && recording->versioned[i].operation == VERSIONED_GET)
			recording->versioned[i].version = NO_VERSION;
		rewrite_call(recording, &recording->calls[i], &recording->versioned[i]);
	}
	recognize_fields(&recording->fields);
}

bool versions_may_be_data(const struct recording *recording)
{
	struct recording plain = *recording;
	bool reads_map = false;

	assert(recording->plain_calls);
	plain.calls = recording->plain_calls;
	for (uint32_t i = 0; i < plain.count; i++) {
		const struct parts parts = parts_of(&plain, &plain.calls[i], PAIRS_NONE);

		if (parts.key || parts.fields.reply)
			return false;
		reads_map |= parts.operation == VERSIONED_GET &&
			     plain.calls[i].told.kind == DATUM_MAP;
	}
	return reads_map;
}

void versions_restore(struct recording *recording)
{
	assert(versions_may_be_data(recording)); /* No key or outcome was changed. */
	memcpy(recording->calls, recording->plain_calls,
	       recording->count * sizeof(*recording->calls));
	recording->plain_calls = NULL;
	recording->versioned = NULL;
}

void versions_ignore(struct recording *recording)
{
	for (uint32_t i = 0; i < recording->count; i++) {
		struct recorded_call *call = &recording->calls[i];

		if (call->versions && call->versions->reply == REPLY_MAYBE)
			recording_set_answer(recording, call, ANSWER_UNKNOWN);
	}
}
