/*
 * Clients, as in ZooKeeper (Hunt, Konar, Junqueira and Reed, USENIX ATC 2010). Any server that is
 * in the broadcast phase takes requests. A follower forwards a write to the leader, and responds
 * after it has delivered that write. Every server answers reads from its own state.
 *
 * A read waits until the server has delivered everything that its client has seen, which gives
 * sequential consistency. With the option `sync`, it also waits for the leader's commit index.
 * Unlike ZooKeeper's leader, this one confirms its epoch with a quorum before it reports that
 * index, so these reads are linearizable.
 */
#include "protocols/common/backlog.h"
#include "protocols/common/mix.h"
#include "protocols/zab/zab.h"

#include <string.h>

enum { WAITERS_MAX = 1024, READ_TIMEOUTS = 4 /* A read waits for this many init timeouts. */ };
/* The epoch under which the leader lists a forwarded write. No entry has it, so the leader does not
 * respond. */
enum { FORWARDED = 0 };
#define AWAITS_SYNC UINT64_MAX

/* ---- Queues ---------------------------------------------------------------------------------- */

static struct zab_waiter *enqueue(struct env *env, struct zab_queue *queue, request_id request,
				  uint64_t awaited, size_t size)
{
	struct zab_waiter *waiter = env_alloc(env, sizeof(*waiter) + size);

	waiter->request = request;
	waiter->awaited = awaited;
	waiter->since = env_now(env);
	waiter->size = size;
	*(queue->last ? &queue->last->next : &queue->first) = waiter;
	queue->last = waiter;
	queue->count++;
	return waiter;
}

/* Frees the waiter after `previous`, or the first one if that is NULL. Returns the next waiter. */
static struct zab_waiter *dequeue(struct env *env, struct zab_queue *queue,
				  struct zab_waiter *previous)
{
	struct zab_waiter **link = previous ? &previous->next : &queue->first;
	struct zab_waiter *waiter = *link;

	*link = waiter->next;
	if (queue->last == waiter)
		queue->last = previous;
	queue->count--;
	env_free(env, waiter);
	return *link;
}

/* ---- Reads ----------------------------------------------------------------------------------- */

static void serve(struct env *env, const struct zab *zab, request_id request, const void *command,
		  size_t command_size)
{
	size_t size;
	const void *answer = env_query(env, command, command_size, &size);

	env_observe(env, SAW_READ_SERVED, request, zab->log.applied, 0, NULL, 0);
	env_reply_after(env, 0, request, answer, size);
}

void zab_serve_reads(struct env *env, struct zab *zab)
{
	struct zab_waiter *previous = NULL, *read = zab->reads.first;

	while (read) {
		if (read->awaited <= zab->log.applied) {
			serve(env, zab, read->request, read->command, read->size);
		} else if (env_now(env) - read->since >
			   READ_TIMEOUTS * zab->options->init_timeout) {
			env_redirect(env, read->request, zab->leader);
			env_sometimes(env, ZAB_READ_ABANDONED);
		} else {
			previous = read;
			read = read->next;
			continue;
		}
		ORDEAL_ASSERT(env, read == (previous ? previous->next : zab->reads.first));
		read = dequeue(env, &zab->reads, previous);
	}
}

/* The index was determined after the client had invoked this read, so it is valid for any copy. */
static void set_sync_index(struct zab *zab, request_id request, uint64_t index)
{
	struct zab_waiter *read = zab->reads.first;

	while (read && (read->request != request || read->awaited != AWAITS_SYNC))
		read = read->next;
	if (read)
		read->awaited = index;
}

void zab_complete_syncs(struct env *env, struct zab *zab)
{
	struct zab_waiter *sync = zab->syncs.first;

	for (; sync && sync->awaited <= zab->confirmed_round;
	     sync = dequeue(env, &zab->syncs, NULL)) {
		env_observe(env, SAW_READ_CONFIRMED, sync->request, zab->epochs.accepted, 0, NULL,
			    0);
		if (sync->origin == zab->self)
			set_sync_index(zab, sync->request, zab->commit);
		else
			*(struct zab_sync *)env_send_after(env, 0, sync->origin, ZAB_SYNC_REPLY,
							   0) = (struct zab_sync){
				zab->epochs.accepted, sync->request, zab->commit};
	}
	zab_serve_reads(env, zab);
	/* The requests that arrive during one round share the next one. */
	if (sync && zab->confirmed_round == zab->ping_round)
		zab_ping(env, zab);
}

static void begin_sync(struct env *env, struct zab *zab, process_id origin, request_id request)
{
	uint64_t round = BUG(env, ZAB_SYNC_SKIPS_QUORUM) ? 0 : zab->ping_round + 1;

	if (zab->syncs.count == WAITERS_MAX)
		return; /* The read times out. */
	enqueue(env, &zab->syncs, request, round, 0)->origin = origin;
	if (!round || zab->confirmed_round == zab->ping_round)
		zab_complete_syncs(env, zab);
}

/* A leader queues the sync of its own read, and a round of pings is in progress for it. */
static void zab_assert_syncing(struct env *env, const struct zab *zab, request_id request)
{
	const struct zab_waiter *read = zab->reads.last;

	if (zab->role != ZAB_LEADER || !read || read->request != request ||
	    read->awaited != AWAITS_SYNC)
		return;
	ORDEAL_ASSERT(env, zab->syncs.count > 0);
	ORDEAL_ASSERT(env, zab->ping_round > zab->confirmed_round);
}

static void accept_read(struct env *env, struct zab *zab, const struct request *request)
{
	uint64_t seen = BUG(env, ZAB_IGNORES_SEEN_ZXID) ? 0 : request->seen_index;
	uint64_t awaited = zab->options->sync ? AWAITS_SYNC : seen;

	if (awaited <= zab->log.applied) {
		serve(env, zab, request->id, request->command, request->size);
		return;
	}
	if (zab->reads.count == WAITERS_MAX) {
		env_redirect(env, request->id, zab->self);
		return;
	}
	memcpy(enqueue(env, &zab->reads, request->id, awaited, request->size)->command,
	       request->command, request->size);
	if (!zab->options->sync)
		env_sometimes(env, ZAB_READ_WAITED);
	else if (zab->role == ZAB_LEADER)
		begin_sync(env, zab, zab->self, request->id);
	else
		*(struct zab_sync *)env_send_after(env, 0, zab->leader, ZAB_SYNC, 0) =
			(struct zab_sync){.epoch = zab->epochs.accepted, .request = request->id};
	zab_assert_syncing(env, zab, request->id);
}

/* ---- Writes ---------------------------------------------------------------------------------- */

static struct command_head head_of(const void *command, size_t size)
{
	struct command_head head = {0};

	if (size >= sizeof(head))
		memcpy(&head, command, sizeof(head));
	return head;
}

static struct zab_forwarded *forwarded_slot(struct zab *zab, request_id command)
{
	return &zab->forwarded[mix(command) % ZAB_FORWARDED_SLOTS];
}

/* Makes this server respond when it delivers the request. Returns false if the slot is taken. Only
 * a new role frees the slot of an undelivered request, because its write may just be slow. */
static bool await_forwarded(struct zab *zab, const struct request *request)
{
	struct command_head head = head_of(request->command, request->size);
	struct zab_forwarded *slot = forwarded_slot(zab, head.id);

	if (slot->request && slot->request != request->id && !slot->is_stale)
		return false;
	*slot = (struct zab_forwarded){
		.command = head.id, .request = request->id, .session = head.session};
	return true;
}

/* A client without a session is redirected, because the network may duplicate a REQUEST. */
static void forward(struct env *env, struct zab *zab, const struct request *request)
{
	if (!head_of(request->command, request->size).session ||
	    env_buggify(env, ZAB_REDIRECT_WRITE) || !await_forwarded(zab, request)) {
		env_redirect(env, request->id, zab->leader);
		return;
	}
	struct zab_sync *message = env_send_after(env, 0, zab->leader, ZAB_REQUEST, 0);

	*message = (struct zab_sync){.epoch = zab->epochs.accepted, .request = request->id};
	env_attach(env, message, 0, 0, request->command, request->size);
	env_sometimes(env, ZAB_WRITE_FORWARDED);
}

/* A retry is not proposed while an earlier attempt is pending, so retries add no load. */
static void accept_write(struct env *env, struct zab *zab, const struct request *request)
{
	if (pending_has(&zab->pending, request->id))
		await_forwarded(zab, request); /* A follower may have sent that attempt. */
	else
		pending_add(env, &zab->pending,
			    zab_propose(env, zab, request->command, request->size),
			    zab->epochs.accepted, request->id);
}

/* Returns the request that waits at this server for the entry, or 0. */
static request_id take_waiting(struct zab *zab, const struct record_view *entry)
{
	request_id request = pending_take(&zab->pending, entry->index, entry->term);
	request_id command = head_of(entry->command, entry->size).id;
	struct zab_forwarded *slot = forwarded_slot(zab, command);

	if (command && slot->command == command && slot->request) {
		request = slot->request;
		slot->request = 0;
	}
	return request;
}

static void respond(struct env *env, request_id request, const void *answer, size_t size)
{
	if (answer) {
		env_reply_after(env, 0, request, answer, size);
	} else {
		env_session_over(env, request);
		env_sometimes(env, ZAB_SESSION_EXPIRED);
	}
}

static void deliver_next(struct env *env, struct zab *zab)
{
	struct record_view entry;
	size_t size;
	const void *answer = epoch_log_apply_next(env, &zab->log, (uint64_t)zab->options->sessions,
						  &entry, &size);
	request_id request = take_waiting(zab, &entry);

	env_observe(env, SAW_DELIVERED, entry.term, entry.tag, false, NULL, 0);
	if (zab->log.sessions.repeated)
		env_sometimes(env, ZAB_WRITE_REPEATED);
	if (request)
		respond(env, request, answer, size);
}

void zab_respond_from_snapshot(struct env *env, struct zab *zab)
{
	for (unsigned i = 0; i < ZAB_FORWARDED_SLOTS; i++) {
		struct zab_forwarded *slot = &zab->forwarded[i];
		const void *answer;
		size_t size;

		if (!slot->request)
			continue;
		if (slot->session == OPENS_SESSION) /* Opening a second session does no harm. */
			env_redirect(env, slot->request, zab->self);
		else if (sessions_lookup(&zab->log.sessions, zab->log.applied, slot->session,
					 slot->command, &answer, &size))
			respond(env, slot->request, answer, size);
		else
			continue;
		slot->request = 0;
	}
}

static void continue_delivery(struct env *env, void *state, void *argument)
{
	struct zab *zab = state;
	uint64_t last = env_log_last(env);

	(void)argument;
	zab->delivery_scheduled = false;
	if (zab->phase == ZAB_BROADCAST)
		zab_deliver(env, zab, zab->commit < last ? zab->commit : last);
}

/* Primary integrity: a leader proposes only after it has delivered its initial history. */
static bool delivers_history(const struct zab *zab)
{
	return zab->role == ZAB_LEADER && zab->log.applied < zab->history_end;
}

void zab_deliver(struct env *env, struct zab *zab, uint64_t index)
{
	struct epoch_log *log = &zab->log;
	uint64_t interval = (uint64_t)zab->options->snapshot;
	ticket_t snapshot_ticket = log->snapshot_ticket;

	if (index <= log->applied)
		return;
	uint64_t batch = index > log->applied + 1 && env_buggify(env, ZAB_SHORT_DELIVERY)
				 ? 1
				 : BACKLOG_BATCH;

	if (index > log->applied + batch) {
		index = log->applied + batch;
		if (!zab->delivery_scheduled)
			env_later(env, continue_delivery, NULL);
		zab->delivery_scheduled = true;
	}
	env_observe(env, SAW_COMMIT_ADVANCED, index, zab->epochs.accepted, zab->role == ZAB_LEADER,
		    NULL, 0);
	while (log->applied < index)
		deliver_next(env, zab);
	if (zab->reads.first)
		zab_serve_reads(env, zab);
	if (interval &&
	    (index - log->snapshot_index >= interval || env_buggify(env, ZAB_SNAPSHOT_NOW)) &&
	    env_now(env) >= zab->snapshot_held_until && epoch_log_stage_snapshot(env, log))
		epoch_log_commit_snapshot(env, log, index);
	zab_assert_compacted(env, zab, snapshot_ticket);
}

void zab_release_clients(struct env *env, struct zab *zab)
{
	for (; zab->reads.first; dequeue(env, &zab->reads, NULL))
		env_redirect(env, zab->reads.first->request, zab->self);
	while (zab->syncs.first)
		dequeue(env, &zab->syncs, NULL);
	pending_forget(&zab->pending, 0);
	for (unsigned i = 0; i < ZAB_FORWARDED_SLOTS; i++)
		zab->forwarded[i].is_stale = zab->forwarded[i].request != 0;
}

/* ---- Message handlers ------------------------------------------------------------------------ */

void zab_on_client_request(struct env *env, void *state, const struct request *request)
{
	struct zab *zab = state;
	bool too_early = BUG(env, ZAB_BROADCASTS_BEFORE_SYNC) && zab->role == ZAB_PROSPECTIVE &&
			 zab->phase == ZAB_SYNCHRONIZING && request->kind != REQUEST_READ;

	if (request->kind > REQUEST_SESSION)
		env_refuse(env, request->id);
	else if ((zab->phase != ZAB_BROADCAST && !too_early) || delivers_history(zab) ||
		 (zab->role == ZAB_FOLLOWING && zab->options->redirects))
		env_redirect(env, request->id, zab->leader == NO_PROCESS ? zab->self : zab->leader);
	else if (request->kind == REQUEST_READ && (zab->options->sync || !zab->options->logs_reads))
		accept_read(env, zab, request);
	else if (zab->role == ZAB_FOLLOWING)
		forward(env, zab, request);
	else
		accept_write(env, zab, request);
}

void zab_on_request(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_sync *message = body;
	struct record_view command = {0};

	(void)count;
	if (zab->role == ZAB_LEADER && zab_from_follower(env, zab, from, message->epoch) &&
	    !delivers_history(zab) && !pending_has(&zab->pending, message->request) &&
	    env_next_record(body, &command))
		pending_add(env, &zab->pending,
			    zab_propose(env, zab, command.command, command.size), FORWARDED,
			    message->request);
	if (!delivers_history(zab))
		zab_assert_forwarded_accepted(env, zab, ZAB_REQUEST, message);
}

void zab_on_sync(struct env *env, void *state, process_id from, const void *body, size_t count)
{
	struct zab *zab = state;
	const struct zab_sync *message = body;

	(void)count;
	if (zab->role == ZAB_LEADER && zab_from_follower(env, zab, from, message->epoch))
		begin_sync(env, zab, from, message->request);
	if (zab->syncs.count < WAITERS_MAX)
		zab_assert_forwarded_accepted(env, zab, ZAB_SYNC, message);
}

void zab_on_sync_reply(struct env *env, void *state, process_id from, const void *body,
		       size_t count)
{
	struct zab *zab = state;
	const struct zab_sync *message = body;

	(void)count;
	if (!zab_from_leader(env, zab, from, message->epoch))
		return;
	set_sync_index(zab, message->request, message->index);
	zab_serve_reads(env, zab);
	env_sometimes(env, ZAB_FOLLOWER_SYNCED_READ);
}
