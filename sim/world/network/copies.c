/* See copies.h. */
#include "sim/world/network/copies.h"

#include "sim/world/network/internal.h"

struct forwarded_write {
	const struct forwarded_write *next;
	request_id id;
};

struct copied_write {
	uint32_t open; /* The copies that a server has received, and not refused. */
	bool is_duplicated, is_answered;
	const struct forwarded_write *forwarded;
};

static struct copied_write *find(const struct world *world, request_id id)
{
	const ref_t ref = ref_map_get(&world->copied_requests, id);

	return ref ? arena_at(&world->arena, ref) : NULL;
}

static struct copied_write *find_or_add(struct world *world, request_id id)
{
	struct copied_write *write = find(world, id);

	if (!write) {
		write = arena_bump(&world->arena, sizeof(*write));
		ref_map_put(&world->arena, &world->copied_requests, id,
			    arena_ref(&world->arena, write));
	}
	return write;
}

/* Returns the ID in a response or in the request of a write, and otherwise 0. */
static request_id write_of(const struct env_message *message)
{
	const struct request_body *request = (const struct request_body *)message->body;
	request_id id = 0;

	if (message->kind == MESSAGE_ANSWER || message->kind == MESSAGE_REDIRECT ||
	    message->kind == MESSAGE_REFUSAL)
		return ((const struct answer_body *)message->body)->id;
	if (message->kind == MESSAGE_REQUEST && request->kind == REQUEST_WRITE &&
	    request->size >= sizeof(id))
		memcpy(&id, request + 1, sizeof(id)); /* The command's header starts with it. */
	return id;
}

void copies_note_duplicate(struct world *world, const struct env_message *message)
{
	assert(message->kind == MESSAGE_REQUEST || message->kind == MESSAGE_REDIRECT);
	if (write_of(message))
		find_or_add(world, write_of(message))->is_duplicated = true;
}

void copies_note_received(struct world *world, const struct env_message *message)
{
	struct copied_write *write = message->kind == MESSAGE_REQUEST
					     ? find(world, write_of(message))
					     : NULL;

	if (write && write->is_duplicated)
		write->open++;
}

void copies_note_sent(struct world *world, const struct env_message *message)
{
	struct copied_write *write = message->kind != MESSAGE_REQUEST
					     ? find(world, write_of(message))
					     : NULL;

	if (!write)
		return;
	if (message->kind == MESSAGE_ANSWER ||
	    (message->kind == MESSAGE_REFUSAL &&
	     ((const struct answer_body *)message->body)->whom == SESSION_OVER))
		write->is_answered = true;
	else if (message->kind == MESSAGE_REFUSAL && write->open)
		write->open--;
}

void copies_note_forwarded(struct world *world, request_id forwarded, request_id origin)
{
	struct copied_write *write = find_or_add(world, origin);

	for (const struct forwarded_write *at = write->forwarded; at; at = at->next)
		if (at->id == forwarded)
			return;
	struct forwarded_write *added = arena_bump(&world->arena, sizeof(*added));

	*added = (struct forwarded_write){write->forwarded, forwarded};
	write->forwarded = added;
}

bool copies_exist(const struct world *world, request_id write)
{
	return find(world, write) != NULL;
}

bool copies_may_take_effect(const struct world *world, request_id id)
{
	const struct copied_write *write = find(world, id);

	assert(write);
	for (const struct forwarded_write *at = write->forwarded; at; at = at->next)
		if (copies_may_take_effect(world, at->id))
			return true;
	return write->open || write->is_answered;
}
