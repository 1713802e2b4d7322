/*
 * The history as text, in the words of Jepsen: a line of JSON an event, so that other checkers can
 * read it too. Nothing in it depends on an operation's name: what it means is said by the app's
 * table (does it read, does it compare) and by what the app told of it.
 *
 * Also the long values: a record of their own, whose numbers stand first and whose description
 * last, so that the newest is found first and nothing but the records themselves is kept.
 */
#include "sim/base/json_text.h"
#include "sim/workload/internal.h"
#include "sim/world/network/cost.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/decimal.h"
#include "sim/base/memory.h"
#include "sim/base/text_buffer.h"

const struct app_operation history_transactions[2] = {{.name = "txn"},
						      {.name = "txn", .reads = true}};

/* ---- Finding --------------------------------------------------------------------------------- */

/* Adds the records that were appended since the last call to the index. */
static void index_invocations(struct world *world)
{
	struct invocation_index *index = &world->invocations;

	if (!index->scanned)
		pages_init(&index->records, sizeof(uint32_t));
	for (size_t count = history_count(world); index->scanned < count; index->scanned++) {
		const struct history_record *record = history_at(world, index->scanned);

		if (record->type != HISTORY_INVOKE)
			continue;
		uint32_t *entry = pages_make(&world->arena, &index->records,
					     request_number(record->id));

		*entry = (uint32_t)index->scanned + 1;
	}
}

const struct history_record *history_invocation(struct world *world, request_id id)
{
	index_invocations(world);
	const uint32_t *entry = pages_find(&world->arena, &world->invocations.records,
					   request_number(id));
	const struct history_record *record = entry && *entry ? history_at(world, *entry - 1)
							      : NULL;

	return record && record->id == id ? record : NULL;
}

const struct history_record *history_latest(struct world *world, request_id id)
{
	size_t count = history_count(world);

	while (count > 1 && history_at(world, count - 1)->id != id)
		count--;
	assert(history_at(world, count - 1)->id == id);
	return history_at(world, count - 1);
}

bool history_may_be_stale(struct world *world, const struct history_scope *scope,
			  const struct history_record *completion)
{
	return scope->stale_until && completion->time >= scope->stale_from &&
	       history_at(world, completion->invocation)->time <= scope->stale_until &&
	       history_operation(workload(world)->app, completion->operation)->reads;
}

uint32_t history_operation_set(struct world *world, const struct history_record *record)
{
	uint32_t set = 0;

	if (record->operation < OPERATION_TRANSACTION)
		return 1u << record->operation;
	for (uint64_t i = 0; i < record->value; i++)
		set |= 1u << history_part(world, record, i)->operation;
	return set;
}

/* ---- Results in JSON ------------------------------------------------------------------------- */

void history_keep_result(struct world *world, request_id id, const char *text, size_t size)
{
	size_t offset = records_size(world, RECORDS_RESULTS);

	if (!offset)
		pages_init(&world->results, sizeof(uint32_t));
	if (history_result(world, id))
		return;
	memcpy(records_append(world, RECORDS_RESULTS, size + 1), text, size);
	uint32_t *entry = pages_make(&world->arena, &world->results, request_number(id));

	*entry = (uint32_t)offset + 1;
}

const char *history_result(struct world *world, request_id id)
{
	if (!records_size(world, RECORDS_RESULTS))
		return NULL;
	const uint32_t *entry = pages_find(&world->arena, &world->results, request_number(id));

	return entry && *entry ? records_at(world, RECORDS_RESULTS, *entry - 1) : NULL;
}

/* ---- Long values ----------------------------------------------------------------------------- */

enum { KEPT_LATELY = 16 };

struct kept {
	uint64_t digest, size; /* of the numbers before it, in bytes */
};

/* The value that ends at `end` of the records; the one before it ends where its bytes begin. */
static const struct kept *kept_at(struct world *world, size_t end, const void **bytes)
{
	const struct kept *kept = records_at(world, RECORDS_VALUES, end - sizeof(*kept));

	*bytes = (const char *)kept - kept->size;
	return kept;
}

static size_t kept_size(const struct kept *kept)
{
	return kept->size + sizeof(*kept);
}

void history_keep_value(struct world *world, uint64_t digest, const void *bytes, size_t size)
{
	size_t end = records_size(world, RECORDS_VALUES);

	assert(size % sizeof(uint64_t) == 0);
	/* Mostly it is asked for again before it changes. */
	for (int i = 0; i < KEPT_LATELY && end > 0; i++) {
		const void *other;
		const struct kept *kept = kept_at(world, end, &other);

		if (kept->digest == digest)
			return;
		end -= kept_size(kept);
	}
	char *record = records_append(world, RECORDS_VALUES, size + sizeof(struct kept));
	struct kept kept = {.digest = digest, .size = size};

	memcpy(record, bytes, size);
	memcpy(record + size, &kept, sizeof(kept));
}

/*
 * When a run is over, they are found by their digest in a table with open addressing: it holds
 * where they end in the records, 0 where it is free.
 */
struct kept_values {
	struct world *world;
	size_t *ends, mask;
};

static size_t *find_value(const struct kept_values *values, uint64_t digest)
{
	for (size_t at = digest & values->mask;; at = (at + 1) & values->mask) {
		size_t *end = &values->ends[at];
		const void *bytes;

		if (!*end || kept_at(values->world, *end, &bytes)->digest == digest)
			return end;
	}
}

struct kept_values *kept_values_open(struct world *world)
{
	struct kept_values *values = calloc(1, sizeof(*values));
	size_t all = records_size(world, RECORDS_VALUES), count = 0, room = 16;
	const void *bytes;

	for (size_t end = all; end > 0; end -= kept_size(kept_at(world, end, &bytes)))
		count++;
	while (room < 2 * count)
		room *= 2;
	if (!values || !(values->ends = calloc(room, sizeof(size_t))))
		out_of_memory();
	values->world = world;
	values->mask = room - 1;
	for (size_t end = all; end > 0;) {
		const struct kept *kept = kept_at(world, end, &bytes);

		*find_value(values, kept->digest) = end;
		end -= kept_size(kept);
	}
	return values;
}

const uint64_t *kept_value(const struct kept_values *values, uint64_t digest, size_t *count)
{
	const void *bytes = NULL;
	size_t end = *find_value(values, digest);

	if (end)
		*count = kept_at(values->world, end, &bytes)->size / sizeof(uint64_t);
	return bytes;
}

void kept_values_close(struct kept_values *values)
{
	free(values->ends);
	free(values);
}

/* ---- Writing --------------------------------------------------------------------------------- */

struct writer {
	struct world *world;
	const struct app *app;
	struct text *out;
	const struct fault_words *fault;
	struct kept_values *kept;
};

/* The usual lines are written without printf(), which would take as long as the simulation. */
static inline char *room_for(struct text *text, size_t size)
{
	return likely(text->size + size < text->capacity) ? text->bytes + text->size
							  : text_reserve(text, size);
}

static always_inline void put(const struct writer *writer, const char *string)
{
	size_t size = strlen(string);

	memcpy(room_for(writer->out, size), string, size);
	writer->out->size += size;
}

/* Starts a piece of at most four numbers and their labels, plus `more` bytes. Returns its cursor.
 */
static always_inline char *begin_piece(const struct writer *writer, size_t more)
{
	enum { LABEL_MAX = 32 };

	return room_for(writer->out, (size_t)4 * (LABEL_MAX + DECIMAL_ROOM) + more);
}

static always_inline void end_piece(const struct writer *writer, const char *end)
{
	writer->out->size = (size_t)(end - writer->out->bytes);
}

static always_inline char *add_label(char *at, const char *label)
{
	const size_t size = strlen(label);

	return (char *)memcpy(at, label, size) + size;
}

static always_inline char *add_number(char *at, const char *label, uint64_t number)
{
	return decimal_write(add_label(at, label), number);
}

static always_inline void put_number(const struct writer *writer, const char *label,
				     uint64_t number)
{
	end_piece(writer, add_number(begin_piece(writer, 0), label, number));
}

static void put_signed(const struct writer *writer, uint64_t number)
{
	if (number > INT64_MAX)
		put_number(writer, "-", 0 - number);
	else
		put_number(writer, "", number);
}

static void flush_text(struct text *text, FILE *out)
{
	if (text->size)
		fwrite(text->bytes, 1, text->size, out);
	text->size = 0;
}

static never_inline void write_long_value(const struct writer *writer, uint64_t value)
{
	size_t count = 0;
	const uint64_t *numbers = kept_value(writer->kept, value, &count);

	for (size_t i = 0; i < count; i++)
		put_number(writer, i ? "," : "[", numbers[i]);
	put(writer, "]");
}

/* 0 is nothing; a long value is its list of numbers; one that nobody ever read, its digest. */
static inline void write_value(const struct writer *writer, uint64_t value)
{
	if (*find_value(writer->kept, value))
		write_long_value(writer, value);
	else if (!value)
		put(writer, "null");
	else if (value_to_number(value) <= UINT32_MAX)
		put_number(writer, "", value_to_number(value));
	else
		text_add(writer->out, "\"#%016" PRIx64 "\"", value);
}

void history_write_value(struct world *world, uint64_t value, FILE *out)
{
	struct text text = {0};
	struct writer writer = {.world = world, .out = &text, .kept = kept_values_open(world)};

	if (value == VALUE_CORRUPT)
		put(&writer, "bytes that no client wrote");
	else if (cost_is_sized_value(value))
		put_number(&writer, "", value);
	else
		write_value(&writer, value);
	flush_text(&text, out);
	free(text.bytes);
	kept_values_close(writer.kept);
}

/* Where values are appended to, reads tell lists, however short. */
static void write_list(const struct writer *writer, uint64_t value)
{
	bool number = value && value <= UINT32_MAX;

	put(writer, number ? "[" : "");
	write_value(writer, value);
	put(writer, number ? "]" : "");
}

static bool of_lists(const struct writer *writer)
{
	const uint32_t *weight = workload(writer->world)->setup.weight;
	bool appends = false;

	for (unsigned i = 0; writer->app->operations[i].name; i++)
		appends |= weight[i] && writer->app->model->operations[i].act == ACT_APPEND;
	return appends;
}

/* Of a transaction that has parts of any kind: ["r","k1",7],["w","k2",12], as Elle has them. A
 * compare-and-set that was done is two of them. */
static void write_part(const struct writer *writer, const struct told *part, bool answered)
{
	const struct app_operation *operation = &writer->app->operations[part->operation];
	enum model_act act = writer->app->model->operations[part->operation].act;

	if (operation->reads || operation->compares) {
		text_add(writer->out, "[\"r\",\"k%" PRIu64 "\",", part->key);
		if (!answered)
			put(writer, "null");
		else if (of_lists(writer))
			write_list(writer, part->result);
		else
			write_value(writer, operation->reads ? part->result : part->expected);
		put(writer, operation->reads ? "]" : "],");
	}
	if (operation->reads)
		return;
	text_add(writer->out, "[\"%s\",\"k%" PRIu64 "\",", act == ACT_APPEND ? "append" : "w",
		 part->key);
	write_value(writer, part->value);
	put(writer, "]");
}

/* Of a bank: {"from":1,"to":4,"amount":7}, and balances {"0":100,"1":93}. */
static void write_accounts(const struct writer *writer, const struct history_record *record,
			   bool reads)
{
	const struct told *first = history_part(writer->world, record, 0);

	if (!reads) {
		const struct told *second = history_part(writer->world, record, 1);

		put_number(writer, "{\"from\":", first->key);
		put_number(writer, ",\"to\":", second->key);
		put(writer, ",\"amount\":");
		put_signed(writer, second->value);
		put(writer, "}");
		return;
	}
	for (uint64_t i = 0; i < record->value; i++) {
		put_number(writer, i ? ",\"" : "{\"", first[i].key);
		put(writer, "\":");
		put_signed(writer, first[i].result);
	}
	put(writer, "}");
}

/* The conditions of a rejected transaction: [key, expected value] or [account, amount]. */
static void write_conditions(const struct writer *writer, const struct history_record *record)
{
	const char *separator = "";

	put(writer, ",\"conditions\":[");
	for (uint64_t i = 0; i < record->value; i++) {
		const struct told *part = history_part(writer->world, record, i);

		if (!conditions_include(writer->world, part))
			continue;
		if (writer->app->model->operations[part->operation].act == ACT_ADD) {
			text_add(writer->out, "%s[%" PRIu64 ",%" PRIu64, separator, part->key,
				 0 - part->value);
		} else {
			text_add(writer->out, "%s[\"k%" PRIu64 "\",", separator, part->key);
			write_value(writer, part->expected);
		}
		put(writer, "]");
		separator = ",";
	}
	put(writer, "]");
}

static void write_transaction(const struct writer *writer, const struct history_record *record)
{
	const struct app_operation *operation = history_operation(writer->app, record->operation);
	bool answered = record->type == HISTORY_OK && !record->refused;

	if (operation->parts && operation->reads && !answered)
		put(writer, "null");
	else if (operation->parts)
		write_accounts(writer, record, operation->reads);
	for (uint64_t i = 0; !operation->parts && i < record->value; i++) {
		put(writer, i ? "," : "[");
		write_part(writer, history_part(writer->world, record, i), answered);
	}
	if (!operation->parts)
		put(writer, "]");
	if (record->refused)
		put(writer, ",\"result\":false");
}

static always_inline char *add_type(char *at, unsigned type)
{
	if (type == HISTORY_INVOKE)
		return add_label(at, ",\"type\":\"invoke\",\"f\":\"");
	if (type == HISTORY_OK)
		return add_label(at, ",\"type\":\"ok\",\"f\":\"");
	if (type == HISTORY_FAIL)
		return add_label(at, ",\"type\":\"fail\",\"f\":\"");
	return add_label(at, ",\"type\":\"info\",\"f\":\"");
}

static void write_operation(const struct writer *writer, const struct history_record *record)
{
	const struct app_operation *operation = history_operation(writer->app, record->operation);
	bool transaction = writer->world->setup->parts;
	const bool answered = record->type == HISTORY_OK;
	const size_t name_size = strlen(operation->name);
	char *at = add_number(begin_piece(writer, name_size), ",\"process\":", record->process);

	/* A transaction that is rejected as a whole did not happen. */
	at = add_type(at, transaction && record->refused ? HISTORY_FAIL : record->type);
	at = mempcpy(at, operation->name, name_size);
	if (!transaction)
		at = add_number(at, "\",\"key\":\"k", record->key);
	end_piece(writer, add_label(at, "\",\"value\":"));
	if (transaction) {
		write_transaction(writer, record);
		return;
	}
	if (operation->reads || (operation->tells && answered)) {
		write_value(writer, record->result); /* 0 while there is no answer */
		return;
	}
	if (operation->compares) {
		put(writer, "[");
		write_value(writer, record->expected);
		put(writer, ",");
	}
	write_value(writer, record->value);
	if (operation->compares)
		put(writer, "]");
	if (answered && (record->refused || (!operation->blind && !record->matched)))
		put(writer, ",\"result\":false");
}

/* The names are those of endpoint_name(), so that they can be found in a trace. */
static void write_names(const struct writer *writer, const struct history_record *record)
{
	char *at = add_number(begin_piece(writer, 0),
			      ",\"operation\":", request_number(record->id));

	at = add_number(at, ",\"client\":\"c", request_client(record->id) + 1);
	if (record->type == HISTORY_OK || record->type == HISTORY_FAIL) {
		assert(record->server < CLIENT_FIRST);
		at = add_number(at, "\",\"server\":\"n", record->server + 1U);
	}
	end_piece(writer, add_label(at, "\""));
}

static void write_fault(const struct writer *writer, const struct history_record *record)
{
	char name[8], text[FAULT_TEXT_MAX];

	text_add(
		writer->out,
		"\"process\":\"nemesis\",\"type\":\"info\",\"f\":\"%s\",\"phase\":\"%s\",\"value\":"
		"[",
		writer->fault->name(record->operation),
		record->type == HISTORY_FAULT_BEGINS ? "begin" : "end");
	for (uint64_t hit = record->key; hit; hit &= hit - 1)
		text_add(writer->out, "%s\"%s\"", hit == record->key ? "" : ",",
			 endpoint_name((endpoint_t)lowest_bit(hit), name));
	const char *what = writer->fault->describe(writer->world, record->process, text);

	json_add_string(writer->out, "],\"what\":", what, strlen(what));
}

void history_write_fault(struct world *world, const struct fault_words *fault,
			 const struct history_record *record, FILE *out)
{
	struct text text = {0};

	write_fault(&(struct writer){.world = world, .out = &text, .fault = fault}, record);
	flush_text(&text, out);
	free(text.bytes);
}

/* The first event also carries the format version and the initial state. */
static void write_optional_fields(const struct writer *writer, const struct history_record *record,
				  size_t index)
{
	const struct bank_rules *bank = conditions_bank_rules(writer->world);

	if (record->probe)
		put(writer, ",\"probe\":true");
	if (record->final)
		put(writer, ",\"final\":true");
	if (record->overdue)
		put(writer, ",\"overdue\":true");
	if (record->decisive)
		put(writer, ",\"decisive\":true");
	if (writer->world->setup->parts && conditions_failed(writer->world, record))
		write_conditions(writer, record);
	if (index == 0)
		put(writer, ",\"ordeal_history\":1");
	if (index == 0 && bank->has_initial_balance)
		text_add(writer->out, ",\"initial_balance\":%" PRId64, bank->initial_balance);
}

void history_write(struct world *world, const struct app *app, const struct fault_words *fault,
		   bool safety_only, FILE *out)
{
	enum { FLUSH_BYTES = 1 << 16 };
	struct text text = {0};
	struct writer writer = {.world = world,
				.app = app,
				.out = &text,
				.fault = fault,
				.kept = kept_values_open(world)};

	for (size_t i = 0; i < history_count(world); i++) {
		const struct history_record *record = history_at(world, i);

		put_number(&writer, "{\"index\":", i);
		if (record->type <= HISTORY_INFO) {
			write_operation(&writer, record);
			write_names(&writer, record);
		} else {
			put(&writer, ",");
			write_fault(&writer, record);
		}
		put_number(&writer, ",\"time\":", (uint64_t)record->time);
		write_optional_fields(&writer, record, i);
		if (i == 0 && safety_only)
			put(&writer, ",\"safety_only\":true");
		put(&writer, "}\n");
		if (text.size >= FLUSH_BYTES)
			flush_text(&text, out);
	}
	flush_text(&text, out);
	free(text.bytes);
	kept_values_close(writer.kept);
}
