/* See outbox.h. */
#include "tests/designs/common/outbox.h"

#include <string.h>

enum { DELAY_MAX = 3000000 };
enum { FLUSH_MAX = 1000 }; /* A backlog must not exceed the limit on one handler's effects. */

struct parcel {
	struct parcel *next;
	ticket_t after;
	process_id to;
	unsigned type;
	size_t size, count;
	struct record_view *records;
	uint64_t body[3];
};

static void arm(struct env *env, struct outbox *outbox, unsigned key)
{
	if (!outbox->is_armed[key])
		env_arm(env, outbox->timer, key, 0, DELAY_MAX);
	outbox->is_armed[key] = true;
}

static void request_sync(struct env *env, struct outbox *outbox)
{
	outbox->wanted = env_log_ticket(env);
	arm(env, outbox, OUTBOX_SYNC);
}

void outbox_defer_sync(struct env *env, struct outbox *outbox, ticket_t before)
{
	if (!outbox->is_lazy || env_log_ticket(env) == before)
		return;
	env_write_lazily(env, before + 1);
	request_sync(env, outbox);
}

void *outbox_send(struct env *env, struct outbox *outbox, ticket_t after, process_id to,
		  unsigned type, size_t size)
{
	const ticket_t latest = env_log_ticket(env);

	if (!outbox->is_lazy && outbox->sends == SENDS_FROM_SAME)
		return after > latest ? env_send(env, to, type, 0)
				      : env_send_after(env, after, to, type, 0);
	after = after > latest ? latest : after;
	if (after <= outbox->durable)
		return env_send_after(env, 0, to, type, 0);
	struct parcel *parcel = env_alloc(env, sizeof(*parcel));

	*parcel = (struct parcel){.after = after, .to = to, .type = type, .size = size};
	*(outbox->parcels ? &outbox->last->next : &outbox->parcels) = parcel;
	outbox->last = parcel;
	request_sync(env, outbox);
	return parcel->body;
}

static void attach(struct env *env, void *body, const struct record_view *record)
{
	env_attach(env, body, record->index, record->term, record->command, record->size);
	env_tag(env, record->tag);
}

void outbox_attach(struct env *env, struct outbox *outbox, void *body, struct record_view record)
{
	struct parcel *parcel = outbox->last;

	if (!outbox->parcels || body != parcel->body) {
		attach(env, body, &record);
		return;
	}
	record.command = memcpy(env_alloc(env, record.size + 1), record.command, record.size);
	parcel->records = env_realloc(env, parcel->records, (parcel->count + 1) * sizeof(record));
	parcel->records[parcel->count++] = record;
}

/* Sends the messages that depend only on writes up to `ticket`, after the write `after`. */
static void flush(struct env *env, struct outbox *outbox, ticket_t ticket, ticket_t after)
{
	unsigned left = FLUSH_MAX;

	for (struct parcel *parcel; (parcel = outbox->parcels) && parcel->after <= ticket; left--) {
		if (!left) {
			arm(env, outbox, OUTBOX_SEND);
			return;
		}
		void *body = env_send_after(env, after, parcel->to, parcel->type, 0);

		memcpy(body, parcel->body, parcel->size);
		for (size_t i = 0; i < parcel->count; i++) {
			attach(env, body, &parcel->records[i]);
			env_free(env, (void *)parcel->records[i].command);
		}
		outbox->parcels = parcel->next;
		env_free(env, parcel->records);
		env_free(env, parcel);
	}
}

void outbox_on_durable(struct env *env, struct outbox *outbox, ticket_t ticket)
{
	outbox->durable = ticket;
	if (outbox->sends == SENDS_FROM_TIMER && outbox->parcels)
		arm(env, outbox, OUTBOX_SEND);
	else
		flush(env, outbox, ticket, 0);
}

void outbox_on_timer(struct env *env, struct outbox *outbox, uint64_t key)
{
	outbox->is_armed[key] = false;
	if (key == OUTBOX_SEND) {
		flush(env, outbox, outbox->durable, 0);
		return;
	}
	if (outbox->wanted > outbox->syncing && outbox->wanted > outbox->durable)
		outbox->syncing = env_cell_put(env, OUTBOX_CELL, &key, sizeof(key));
	if (outbox->sends == SENDS_FROM_SAME)
		flush(env, outbox, outbox->syncing, outbox->syncing);
}
