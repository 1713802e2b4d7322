/* See disclosure.h. */
#include "sim/world/disk/disclosure.h"

#include "sim/world/disk/internal.h"
#include "sim/world/trace/decode.h"

const struct reported_txn *disclosure_find_txn(const struct world *world, uint64_t txn)
{
	const ref_t ref = ref_map_get(&world->reported_txns, txn);

	return ref ? arena_at(&world->arena, ref) : NULL;
}

void disclosure_note_txn(struct world *world, const struct process *process,
			 const struct effect *saw)
{
	if (saw->what == SAW_TXN_DECIDED && !saw->b)
		return;
	const ref_t ref = ref_map_get(&world->reported_txns, saw->a);
	struct reported_txn *txn = ref ? arena_at(&world->arena, ref)
				       : arena_take(&world->arena, sizeof(*txn));

	if (!ref) {
		txn->coordinator = NO_PROCESS;
		ref_map_put(&world->arena, &world->reported_txns, saw->a,
			    arena_ref(&world->arena, txn));
	}
	if (saw->what == SAW_TXN_DECIDED) {
		txn->is_committed = true;
		return;
	}
	txn->request = saw->c;
	txn->coordinator = process->id;
}

struct mentions {
	bool subject;
	bool any_number;
	bool any_txn;
};

static void add_mentions(const struct world *world, const struct field *field, const uint8_t *body,
			 uint64_t subject, struct mentions *mentions)
{
	for (; field && field->name; field++) {
		if (field->kind == FIELD_BYTES || field->kind == FIELD_FLAG ||
		    field->kind == FIELD_PROCESS || !decode_field_is_used(field))
			continue;
		const uint64_t number = decode_field(field, body);

		mentions->subject |= number == subject;
		mentions->any_number = true;
		mentions->any_txn |= disclosure_find_txn(world, number) != NULL;
	}
}

static struct mentions mentions_of(const struct world *world, const struct process *sender,
				   const struct env_message *message, uint64_t subject)
{
	const struct message_type *type = &sender->protocol->messages[message->type];
	const uint32_t count = decode_payload(type) ? 0 : decode_element_count(type, message);
	struct mentions mentions = {0};

	add_mentions(world, type->fields, message->body, subject, &mentions);
	for (size_t i = 0; i < count && !mentions.subject; i++)
		add_mentions(world, type->element_fields,
			     message->body + type->size + i * type->element, subject, &mentions);
	return mentions;
}

/* A message may carry a transaction's ID in its payload, so only another ID rules it out. */
static bool concerns_txn(const struct world *world, const struct process *sender,
			 const struct env_message *message, uint64_t txn)
{
	if (message->kind == MESSAGE_PROTOCOL) {
		const struct mentions mentions = mentions_of(world, sender, message, txn);

		return mentions.subject || !mentions.any_txn;
	}
	const struct reported_txn *reported = disclosure_find_txn(world, txn);

	return !reported || !reported->request || message->kind == MESSAGE_CALL ||
	       decode_request_id(message) == reported->request;
}

/* `promise` needs only `what`, its arguments and `requester`. `is_reply` says that the message
 * replies to another one than the promise does, as a rejection with the highest ballot would. */
static bool discloses(const struct world *world, const struct process *sender,
		      const struct env_message *message, const struct held *promise, bool is_reply)
{
	if (promise->what == SAW_TXN_DECIDED)
		return concerns_txn(world, sender, message, promise->a);
	if (message->kind != MESSAGE_PROTOCOL || message->to == message->from ||
	    sender->tells[message->type].promises)
		return false;
	if (promise->what == SAW_TERM_ENTERED)
		return true;
	if (message->to != promise->requester || is_reply)
		return false;
	if (promise->what != SAW_PROMISED && promise->what != SAW_ACCEPTED)
		return promise->what == SAW_VOTED;
	const struct mentions mentions = mentions_of(
		world, sender, message, promise->what == SAW_PROMISED ? promise->c : promise->b);

	if (!mentions.any_number)
		return true;
	return mentions.subject && (promise->what == SAW_PROMISED ||
				    mentions_of(world, sender, message, promise->a).subject);
}

endpoint_t disclosure_requester(const struct world *world)
{
	return world->outside->received ? world->outside->received->from : ENDPOINTS;
}

/* Returns whether the message may leave before the lazy write `write` is durable. */
static bool overtakes(const struct env_message *message, ticket_t write)
{
	return message->after == AFTER_ALL || message->after < write;
}

void disclosure_mark_effects(struct world *world, const struct process *process)
{
	struct outside *outside = world->outside;
	const struct effect *end = outside->effects + outside->effect_count;
	const ticket_t write = first_write(outside);

	for (struct effect *saw = outside->effects; saw < end && write > process->disk.forced;
	     saw++) {
		if (saw->kind != EFFECT_OBSERVE)
			continue;
		const struct held promise = {.what = saw->what,
					     .a = saw->a,
					     .b = saw->b,
					     .c = saw->c,
					     .requester = disclosure_requester(world)};

		for (const struct effect *at = outside->effects; at < end && !saw->is_disclosed;
		     at++)
			saw->is_disclosed = at->kind == EFFECT_MESSAGE &&
					    overtakes(message_at(world, at->message), write) &&
					    discloses(world, process,
						      message_at(world, at->message), &promise,
						      false);
	}
}

static void bind_now(struct world *world, struct process *process, struct held *held)
{
	if (promise_needs_no_write(world, process, held->what, held->a, held->b, held->c))
		held->first = 0;
	else /* A repetition needs only the write of the original. */
		held->first =
			held_like(world, process, held->what, held->a, held->b, held->c)->first;
	held->is_bound = true;
	process_saw(world, process, held->what, held->a, held->b, held->c, held->digest);
}

/* The checkers must see a node's promises in order. Only transactions are independent. */
static void bind_predecessors(struct world *world, struct process *process, const struct held *last)
{
	for (struct held *held = arena_at(&world->arena, process->held_first); held != last;
	     held = arena_at(&world->arena, held->next))
		if (!held->message && !held->is_bound && promise_counts_in_quorums(held->what) &&
		    held->what != SAW_TXN_VOTED)
			bind_now(world, process, held);
}

void disclosure_bind_held(struct world *world, struct process *process,
			  const struct env_message *message)
{
	struct held *held;

	process->has_undisclosed = false;
	for (ref_t at = process->held_first; at; at = held->next) {
		held = arena_at(&world->arena, at);
		if (!held->binds_if_disclosed || held->is_bound)
			continue;
		const bool is_disclosed =
			message ? message->after < (held->first ? held->first : held->after) &&
					  discloses(world, process, message, held,
						    world->outside->received != NULL)
				: held->what == SAW_TERM_ENTERED;

		process->has_undisclosed |= !is_disclosed;
		if (is_disclosed && (held->what == SAW_PROMISED || held->what == SAW_ACCEPTED ||
				     held->what == SAW_VOTED))
			bind_predecessors(world, process, held);
		if (is_disclosed)
			bind_now(world, process, held);
	}
}
