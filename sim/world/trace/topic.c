/* See topic.h. */
#include "sim/world/trace/topic.h"

#include "sim/world/kernel.h"
#include "sim/world/trace/decode.h"
#include "sim/world/versions/nodes.h"

enum { DIGESTED_BYTES_MAX = 128 << 10 };

static void add_slot(struct topic *topic, uint64_t slot)
{
	if (!topic->has_slots || slot < topic->first_slot)
		topic->first_slot = slot;
	if (!topic->has_slots || slot > topic->last_slot)
		topic->last_slot = slot;
	topic->has_slots = true;
}

static struct topic topic_of_observation(const struct trace_entry *entry)
{
	const uint64_t *arguments = entry->arguments;
	struct topic topic = {.transaction = arguments[0]};

	switch (entry->head.subtype) {
	case SAW_PROPOSED:
	case SAW_ACCEPTED:
	case SAW_FAST_ACCEPTED:
	case SAW_CHOSEN:
	case SAW_APPENDED:
	case SAW_TRUNCATED:
	case SAW_COMMIT_ADVANCED: add_slot(&topic, arguments[0]); break;
	case SAW_TXN_BEGUN:
	case SAW_TXN_VOTED:
	case SAW_TXN_DECIDED:
		topic.has_transaction = true;
		topic.prepares = entry->head.subtype == SAW_TXN_VOTED && arguments[1] == VOTES_YES;
		break;
	case SAW_LOCKED:
	case SAW_UNLOCKED:
		topic.has_transaction = true;
		topic.transaction = arguments[1];
		break;
	default: break;
	}
	return topic;
}

static bool name_contains(const struct field *field, const char *const *words)
{
	while (*words && !strcasestr(field->name, *words))
		words++;
	return *words != NULL;
}

/* Only the first slot field of a struct counts: a later one is usually a commit index or a hint. */
static void add_fields(struct topic *topic, const struct field *field, const uint8_t *body)
{
	static const char *const transactions[] = {"txn", "tx_", "xid", "transaction", NULL};
	static const char *const slots[] = {"slot", "index", "instance", "position",
					    "seq",  "zxid",  NULL};
	bool has_slot = false;

	for (; field && field->name; field++) {
		bool is_number = field->kind == FIELD_NUMBER || field->kind == FIELD_DURABLE_CELL;

		if (field->kind == FIELD_DURABLE_INDEX ||
		    (is_number && name_contains(field, slots))) {
			if (!has_slot)
				add_slot(topic, decode_field(field, body));
			has_slot = true;
		} else if (!topic->has_transaction &&
			   (field->kind == FIELD_REQUEST ||
			    (is_number && name_contains(field, transactions)))) {
			topic->has_transaction = true;
			topic->transaction = decode_field(field, body);
		}
	}
}

static struct topic topic_of_message(struct world *world, const struct env_message *message)
{
	struct topic topic = {.transaction = decode_request_id(message)};

	topic.has_transaction = topic.transaction != 0;
	if (message->kind != MESSAGE_PROTOCOL)
		return topic;
	const struct message_type *type = versions_message_type(world, message);
	uint32_t count = decode_payload(type) ? 0 : decode_element_count(type, message);

	add_fields(&topic, type->fields, message->body);
	for (uint32_t i = 0; i < count; i++)
		add_fields(&topic, type->element_fields,
			   message->body + type->size + i * type->element);
	if (message->record_count)
		topic.has_slots = false; /* A field then names the entry before them. */
	for (uint32_t i = 0; i < message->record_count; i++)
		add_slot(&topic, decode_log_entry(world, message, i)->index);
	return topic;
}

struct topic topic_of_entry(struct world *world, const struct trace_entry *entry)
{
	if (entry->head.kind == TRACE_OBSERVATION)
		return topic_of_observation(entry);
	if (entry->head.kind == TRACE_DELIVER)
		return topic_of_message(world, entry->message);
	return (struct topic){0};
}

bool topic_overlaps(const struct topic *a, const struct topic *b)
{
	if (a->has_transaction && b->has_transaction && a->transaction == b->transaction)
		return true;
	return a->has_slots && b->has_slots && a->first_slot <= b->last_slot &&
	       b->first_slot <= a->last_slot;
}

uint64_t topic_node_digest(struct world *world, process_id node)
{
	const struct process *process = world_process(world, node);
	size_t size = process->protocol->state_size;

	if (process->protocol->library || size + process->memory > DIGESTED_BYTES_MAX)
		return 0;
	uint64_t digest = XXH3_64bits_withSeed(process->state, size,
					       process->disk.ticket + process->applied);

	for (const void *block = NULL; (block = memory_next(process, block, &size));)
		digest = XXH3_64bits_withSeed(block, size, digest);
	return digest | 1;
}

bool topic_handler_reacted(const struct world *world)
{
	const struct outside *outside = world->outside;

	for (uint32_t i = 0; i < outside->effect_count; i++) {
		const struct effect *effect = &outside->effects[i];

		if (effect->kind == EFFECT_OBSERVE && observation_is_evidence(effect->what))
			continue;
		if (effect->kind != EFFECT_ARM && effect->kind != EFFECT_DISARM &&
		    effect->kind != EFFECT_REPORT && effect->kind != EFFECT_CHARGE)
			return true;
	}
	return false;
}
