/* The adapter's loop: it takes a batch, writes it, and after the sync sends and applies it. */
#include "tests/designs/raft/raft.h"

#include <string.h>

static void attach_entries(struct env *env, void *body, const struct entry *last, uint64_t after)
{
	if (last->index == after)
		return;
	attach_entries(env, body, last->previous, after);
	env_attach(env, body, last->index, last->term, last->command, last->size);
	env_tag(env, last->kind);
}

/* Sends the message at once, and frees it. */
static void transmit(struct env *env, struct message *message)
{
	struct snapshot_view snapshot = {0};

	if (message->kind == SNAPSHOT)
		env_snapshot_get(env, &snapshot);
	struct body *body = env_send_after(env, 0, message->to, message->kind, snapshot.image_size);

	*body = message->body;
	if (message->kind == APPEND)
		attach_entries(env, body, message->last, body->index);
	if (message->kind == ACK)
		observe(env, SAW_LEADER_ACKNOWLEDGED, message->to, body->term, 0);
	if (message->kind == SNAPSHOT) {
		memcpy(body, snapshot.header, sizeof(*body));
		memcpy(body + 1, snapshot.image, snapshot.image_size);
		body->term = message->body.term;
	}
	body->kind = message->kind;
	env_free(env, message);
}

/* Is every commit of the library safe without the pending writes? */
static bool commits_are_durable(const struct raft *raft)
{
	return raft->assumed <= raft->persisted;
}

static bool may_leave_early(const struct node *node, const struct message *message)
{
	const struct raft *raft = &node->raft;

	if (!commits_are_durable(raft))
		return false;
	if (message->kind == APPEND)
		return raft->design->early_append && raft->design->membership != WHEN_SYNCED &&
		       message->body.term <= node->durable_term;
	return message->kind == REQUEST_VOTE && raft->design->early_campaign &&
	       message->body.index <= raft->persisted;
}

static void send_early(struct node *node, struct batch *batch, bool acknowledges)
{
	for (struct message **link = &batch->messages, *message; (message = *link);) {
		if (may_leave_early(node, message) || (acknowledges && message->kind == ACK)) {
			*link = message->next;
			transmit(node->raft.env, message);
		} else {
			link = &message->next;
		}
	}
}

static void serve_reads(struct raft *raft)
{
	for (struct read **link = &raft->reads, *read; (read = *link);) {
		size_t size;

		if (read->round || read->index > raft->applied) {
			link = &read->next;
			continue;
		}
		const void *answer = env_query(raft->env, read->command, read->size, &size);

		observe(raft->env, SAW_READ_SERVED, read->request, raft->applied, 0);
		env_reply_after(raft->env, 0, read->request, answer, size);
		*link = read->next;
		env_free(raft->env, read);
	}
}

void adapter_apply(struct node *node)
{
	struct raft *raft = &node->raft;

	node->apply_due = false;
	if (raft->applied < raft->base && raft->applied < node->appliable)
		storage_restore(node);
	while (raft->applied >= raft->base && raft->applied < node->appliable) {
		const struct entry *entry = raft->log[++raft->applied];
		size_t length = entry->kind == ENTRY_COMMAND ? entry->size : 0, size;
		const void *answer = env_apply(raft->env, entry->index,
					       length ? entry->command : NULL, length, &size);

		if (entry->request)
			env_reply_after(raft->env, 0, entry->request, answer, size);
		if (raft->design->membership == WHEN_APPLIED)
			report_change(node, entry);
	}
	serve_reads(raft);
	storage_compact(node);
}

static void allow_apply(struct node *node, uint64_t commit)
{
	nanoseconds delay = node->raft.design->apply_ms * MILLISECOND;

	node->appliable = max(node->appliable, commit);
	if (!delay) {
		adapter_apply(node);
	} else if (!node->apply_due && node->appliable > node->raft.applied) {
		node->apply_due = true;
		env_arm(node->raft.env, TIMER_APPLY, 0, 0, delay);
	}
}

static void finish_batch(struct node *node)
{
	struct raft *raft = &node->raft;
	struct batch *batch = node->batches;
	uint64_t last = batch->last->index;

	node->batches = batch->next;
	node->durable_term = batch->term;
	if (reports_are_late(raft->design))
		report_progress(node, batch);
	for (struct message *message; (message = batch->messages);) {
		batch->messages = message->next;
		transmit(raft->env, message);
	}
	if (last >= raft->base && last <= raft->last && raft->log[last] == batch->last)
		raft->persisted = max(raft->persisted, last);
	if (raft->role == CANDIDATE && raft->term == batch->term)
		raft_count_vote(raft, raft->self);
	allow_apply(node, batch->commit);
	env_free(raft->env, batch);
}

static bool has_batch(const struct node *node)
{
	const struct raft *raft = &node->raft;

	if (node->batches && raft->design->storage != STORAGE_PIPELINED)
		return false;
	return raft->outbox || raft->unwritten <= raft->last || raft->term != node->term ||
	       raft->commit != node->commit || node->leads != (raft->role == LEADER);
}

static void schedule_batch(struct node *node)
{
	raft_advance(&node->raft);
	serve_reads(&node->raft);
	if (node->batch_due || !has_batch(node))
		return;
	node->batch_due = true;
	env_arm(node->raft.env, TIMER_BATCH, 0, 0, node->raft.design->batch_ms * MILLISECOND);
}

void adapter_durable(struct node *node, ticket_t ticket)
{
	node->durable = max(node->durable, ticket);
	while (node->batches && node->batches->ticket <= node->durable)
		finish_batch(node);
	schedule_batch(node);
}

static bool acknowledges_too_early(const struct raft *raft)
{
	if (raft->image)
		return BUG(raft->env, ACKS_SNAPSHOT_EARLY);
	return raft->unwritten <= env_log_last(raft->env) && BUG(raft->env, ACKS_REPLACEMENT_EARLY);
}

void adapter_begin_batch(struct node *node)
{
	struct raft *raft = &node->raft;
	struct batch **end = &node->batches;

	if (!has_batch(node))
		return;
	bool acknowledges = acknowledges_too_early(raft), new_term = raft->term > node->term;
	struct batch *batch = env_alloc(raft->env, sizeof(*batch));

	storage_write(node);
	*batch = (struct batch){.ticket = node->forced,
				.term = raft->term,
				.commit = raft->commit,
				.commit_at_change = raft->commit_at_change,
				.last = raft->log[raft->last],
				.messages = raft->outbox};
	raft->outbox = NULL;
	raft->outbox_end = &raft->outbox;
	report_votes(node, batch->messages);
	node->commit = raft->commit;
	node->leads = raft->role == LEADER;
	for (; *end; end = &(*end)->next)
		if (new_term && BUG(raft->env, ACKS_AT_NEW_TERM))
			send_early(node, *end, true);
	*end = batch;
	if (!reports_are_late(raft->design))
		report_progress(node, batch);
	send_early(node, batch, acknowledges);
	if (!reports_are_late(raft->design) && raft->design->early_apply &&
	    (commits_are_durable(raft) || BUG(raft->env, APPLIES_UNSYNCED_ALONE)))
		allow_apply(node, batch->commit);
	if (raft->design->storage == STORAGE_BLOCKING && node->forced > node->durable) {
		env_sync(raft->env, NULL);
		node->durable = node->forced;
	}
	adapter_durable(node, 0);
}

void adapter_poll(struct node *node)
{
	raft_advance(&node->raft);
	if (!node->raft.design->batch_ms)
		adapter_begin_batch(node);
	schedule_batch(node);
}
