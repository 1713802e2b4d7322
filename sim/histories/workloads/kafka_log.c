/* Reads the operations of jepsen.tests.kafka, without transactions. See kafka.h. */
#include "sim/histories/workloads/kafka.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/base/array.h"

/* Maelstrom writes the same key as 9 in some operations and as "9" in others. */
static uint32_t key_number(struct kafka_log *log, const struct datum *key)
{
	enum { DIGITS_MAX = 24 };
	struct datum name = *key;

	if (key->kind == DATUM_NUMBER) {
		char *text = pool_take(&log->pool, DIGITS_MAX);

		name = datum_of_text(DATUM_STRING, text,
				     (size_t)snprintf(text, DIGITS_MAX, "%" PRId64, key->number));
	} else if (key->kind == DATUM_WORD && key->size && key->text[0] == ':') {
		name = datum_of_text(DATUM_STRING, key->text + 1, key->size - 1);
	} else if (key->kind == DATUM_NIL) {
		name = datum_of_text(DATUM_WORD, "nil", 3);
	}
	return names_of(&log->keys, &name);
}

static uint32_t message_number(struct kafka_log *log, uint32_t key, const struct datum *value)
{
	const uint32_t count = log->message_numbers.count;
	const uint32_t number = kafka_pair_number(&log->message_numbers, key,
						  names_of(&log->values, value));

	if (number > count) {
		log->messages = array_reserve(log->messages, number, 1, sizeof(*log->messages));
		log->messages[number] = (struct kafka_message){.value = value, .key = key};
	}
	return number;
}

static uint32_t slot_number(struct kafka_log *log, uint32_t key, const struct datum *offset)
{
	const uint32_t count = log->slot_numbers.count;
	const uint32_t number = kafka_pair_number(&log->slot_numbers, key,
						  names_of(&log->offsets, offset));

	if (number > count) {
		log->slots = array_reserve(log->slots, number, 1, sizeof(*log->slots));
		log->slots[number] = (struct kafka_slot){.offset = offset->number, .key = key};
	}
	return number;
}

static void append(struct kafka_log *log, struct kafka_entry entry)
{
	log->entries = array_reserve(log->entries, log->entry_count, 1, sizeof(*log->entries));
	log->entries[log->entry_count++] = entry;
}

/* Returns the micro-operation [name ...] if it is the only one in `value`, or else NULL. */
static const struct datum *only_part(const struct datum *value, const char *name)
{
	const struct datum *part = datum_is_list(value, 1) ? &value->items[0] : NULL;

	return part && part->kind == DATUM_LIST && part->size && datum_says(&part->items[0], name)
		       ? part
		       : NULL;
}

static bool is_offset_and_message(const struct datum *pair)
{
	return datum_is_list(pair, 2) && pair->items[0].kind == DATUM_NUMBER;
}

static bool read_send(struct workload_check *check, struct kafka_log *log,
		      const struct recorded_call *call)
{
	const struct datum *request = only_part(&call->asked, "send");

	if (!request || request->size != 3)
		return workload_malformed(check, call, false,
					  "expected [[:send key message]]; transactions of several "
					  "operations are not supported");
	const uint32_t key = key_number(log, &request->items[1]);
	const uint32_t number = message_number(log, key, &request->items[2]);
	struct kafka_message *message = &log->messages[number];

	if (!message->sends)
		message->send = call;
	message->sends += call->answer != ANSWER_FAIL;
	if (call->answer != ANSWER_OK)
		return true;
	const struct datum *response = only_part(&call->told, "send");

	if (!response || response->size != 3 || !is_offset_and_message(&response->items[2]) ||
	    key_number(log, &response->items[1]) != key ||
	    !datum_equal(&response->items[2].items[1], message->value))
		return workload_malformed(
			check, call, true,
			"expected [[:send key [offset message]]], with the key and "
			"message of the invocation and an integer offset");
	if (!message->acknowledged)
		message->acknowledged = call;
	append(log, (struct kafka_entry){key, number,
					 slot_number(log, key, &response->items[2].items[0])});
	return true;
}

static bool read_polled_messages(struct kafka_log *log, const struct datum *messages)
{
	if (messages->kind != DATUM_MAP)
		return messages->kind == DATUM_NIL;
	for (uint32_t i = 0; i < messages->size; i += 2) {
		const struct datum *pairs = &messages->items[i + 1];

		if (pairs->kind == DATUM_NIL)
			continue;
		if (pairs->kind != DATUM_LIST)
			return false;
		const uint32_t key = key_number(log, &messages->items[i]);

		for (uint32_t k = 0; k < pairs->size; k++) {
			const struct datum *pair = &pairs->items[k];

			if (!is_offset_and_message(pair))
				return false;
			const uint32_t number = message_number(log, key, &pair->items[1]);

			log->messages[number].polled = true;
			append(log, (struct kafka_entry){key, number,
							 slot_number(log, key, &pair->items[0])});
		}
	}
	return true;
}

static bool read_poll(struct workload_check *check, struct kafka_log *log,
		      const struct recorded_call *call)
{
	const struct datum *response = only_part(&call->told, "poll");

	if (call->answer != ANSWER_OK)
		return true;
	if (response && response->size == 1) {
		log->blind_poll = log->blind_poll ? log->blind_poll : call;
		return true;
	}
	return (response && response->size == 2 &&
		read_polled_messages(log, &response->items[1])) ||
	       workload_malformed(check, call, true,
				  "expected [[:poll {key [[offset message] ...]}]], with integer "
				  "offsets");
}

bool kafka_assign_rewinds(const struct recorded_call *assign)
{
	const struct datum *offsets = &assign->told;

	if (assign->answer != ANSWER_OK || offsets->kind != DATUM_MAP)
		return false;
	for (uint32_t i = 1; i < offsets->size; i += 2)
		if (offsets->items[i].kind != DATUM_NUMBER || offsets->items[i].number != 0)
			return false;
	return offsets->size > 0;
}

static bool read_assign(struct workload_check *check, struct kafka_log *log,
			const struct recorded_call *call)
{
	if (kafka_assign_rewinds(call)) {
		for (uint32_t i = 0; i < call->told.size; i += 2)
			append(log,
			       (struct kafka_entry){.key = key_number(log, &call->told.items[i])});
		return true;
	}
	/* Ordeal's client chooses some of the keys only when it has the response. */
	const struct datum *keys = call->told.kind == DATUM_LIST ? &call->told : &call->asked;

	if (keys->kind != DATUM_LIST && keys->kind != DATUM_SET && keys->kind != DATUM_NIL)
		return workload_malformed(check, call, false, "expected a list of keys");
	for (uint32_t i = 0; keys->kind != DATUM_NIL && i < keys->size; i++)
		append(log, (struct kafka_entry){.key = key_number(log, &keys->items[i])});
	return true;
}

static int by_key_and_offset(const void *a, const void *b)
{
	const struct kafka_slot *x = a, *y = b;

	if (x->key != y->key)
		return x->key < y->key ? -1 : 1;
	return (x->offset > y->offset) - (x->offset < y->offset);
}

static void rank_slots(struct kafka_log *log)
{
	const uint32_t count = log->slot_numbers.count;
	struct kafka_slot *sorted = array_new(count, sizeof(*sorted));

	/* In the copy, `rank` holds the number of the slot. */
	for (uint32_t i = 0; i < count; i++) {
		sorted[i] = log->slots[i + 1];
		sorted[i].rank = i + 1;
	}
	qsort(sorted, count, sizeof(*sorted), by_key_and_offset);
	log->slots_by_rank = array_new(count, sizeof(*log->slots_by_rank));
	for (uint32_t rank = 0; rank < count; rank++) {
		log->slots_by_rank[rank] = sorted[rank].rank;
		log->slots[sorted[rank].rank].rank = rank;
	}
	free(sorted);
}

bool kafka_log_read(struct workload_check *check, struct kafka_log *log)
{
	const struct recording *recording = check->recording;
	bool valid = true;

	*log = (struct kafka_log){
		.messages = array_reserve(NULL, 0, 1, sizeof(*log->messages)),
		.slots = array_reserve(NULL, 0, 1, sizeof(*log->slots)),
		.entries = array_reserve(NULL, 0, 1, sizeof(*log->entries)),
		.first_entry = array_new((size_t)recording->count + 1, sizeof(*log->first_entry))};
	for (uint32_t i = 0; valid && i < recording->count; i++) {
		const struct recorded_call *call = &recording->calls[i];

		switch (workload_operation(check, call)) {
		case KAFKA_SEND: valid = read_send(check, log, call); break;
		case KAFKA_POLL: valid = read_poll(check, log, call); break;
		case KAFKA_ASSIGN: valid = read_assign(check, log, call); break;
		default: break; /* A crash only ends its process. */
		}
		log->first_entry[i + 1] = log->entry_count;
	}
	rank_slots(log);
	return valid;
}

void kafka_log_free(struct kafka_log *log)
{
	names_free(&log->keys);
	names_free(&log->values);
	names_free(&log->offsets);
	names_free(&log->message_numbers);
	names_free(&log->slot_numbers);
	pool_free(&log->pool);
	free(log->messages);
	free(log->slots);
	free(log->slots_by_rank);
	free(log->entries);
	free(log->first_entry);
}
