/* The library's leader and followers: replication, commits, reads and membership changes. */
#include "tests/designs/raft/raft.h"

#include <string.h>

enum { ENTRIES_PER_MESSAGE = 64, HEARTBEATS_PER_QUORUM_CHECK = 24, HEARTBEATS_PER_TRANSFER = 6 };
enum { ENTRIES_PER_TERM = 100 };
enum { HEARTBEATS_PER_DELAY = 32 }; /* More than five election timeouts. */

static void replicate(struct raft *raft, process_id to)
{
	uint64_t before = raft->next[to] - 1;

	if (before < raft->compacted) {
		raft_send(raft, to, SNAPSHOT);
		raft->next[to] = raft->compacted + 1;
		return;
	}
	struct message *message = raft_send(raft, to, APPEND);

	message->last = raft->log[min(raft->last, before + ENTRIES_PER_MESSAGE)];
	message->body.index = before;
	message->body.log_term = raft->log[before]->term;
	message->body.commit = raft->commit;
	message->body.round = raft->round;
	raft->next[to] = message->last->index + 1;
}

static void broadcast(struct raft *raft)
{
	for (process_id to = 0; raft->members >> to; to++)
		if (to != raft->self)
			replicate(raft, to);
}

/* Returns the highest value that a quorum has reached. */
static uint64_t reached_by_quorum(const struct raft *raft, const uint64_t *values)
{
	uint64_t highest = 0;

	for (unsigned i = 0; raft->members >> i; i++) {
		uint64_t nodes = 0;

		for (unsigned k = 0; values[i] > highest && raft->members >> k; k++)
			nodes |= values[k] >= values[i] ? bit(k) : 0;
		if (nodes && raft_is_quorum(raft, nodes))
			highest = values[i];
	}
	return highest;
}

static void commit(struct raft *raft)
{
	bool eager = raft->design->eager_sole_voter && raft_is_quorum(raft, bit(raft->self));

	/* The adapter must not report an unsynced change as final. */
	if (raft->design->membership != WHEN_APPLIED &&
	    raft->log[raft->last]->configuration.index > raft->persisted)
		eager = false;
	raft->match[raft->self] = eager ? raft->last : raft->persisted;
	uint64_t index = reached_by_quorum(raft, raft->match);

	if (index <= raft->commit || raft->log[index]->term != raft->term)
		return;
	raft->commit = index;
	if (eager)
		raft->assumed = index;
}

static void propose(struct raft *raft, enum entry_kind kind, const void *command, size_t size,
		    request_id request)
{
	raft_append(raft, raft->term, kind, command, size)->request = request;
	broadcast(raft);
}

void raft_lead(struct raft *raft)
{
	raft->role = LEADER;
	raft->leader = raft->self;
	raft->first_own = raft->last + 1;
	raft->elected_by = raft_configuration(raft);
	raft->active = raft->wanted = raft->heartbeats = raft->transfer_deadline = 0;
	for (unsigned i = 0; raft->members >> i; i++) {
		raft->next[i] = raft->last + 1;
		raft->match[i] = raft->rounds[i] = 0;
	}
	env_arm(raft->env, TIMER_HEARTBEAT, 0, HEARTBEAT, HEARTBEAT);
	propose(raft, ENTRY_COMMAND, NULL, 0, 0);
}

static bool has_own_commit(const struct raft *raft)
{
	return raft->log[raft->commit]->term == raft->term;
}

static void confirm_reads(struct raft *raft)
{
	/* The manual allows no evidence that depends on voters which the adapter has not seen. */
	if (raft_configuration(raft).index >
	    (raft->design->membership <= WHEN_SYNCED ? raft->persisted : raft->applied))
		return;
	raft->rounds[raft->self] = raft->round;
	uint64_t round = raft->reads ? reached_by_quorum(raft, raft->rounds) : 0;

	for (struct read *read = raft->reads; read; read = read->next)
		if (read->round && read->round <= round) {
			read->round = 0;
			observe(raft->env, SAW_READ_CONFIRMED, read->request, raft->term, 0);
		}
}

static void continue_change(struct raft *raft)
{
	struct configuration next = raft->log[raft->last]->configuration;
	uint64_t added = raft->wanted & ~next.voters, removed = next.voters & ~raft->wanted;

	if ((next.index > raft->applied && !BUG(raft->env, OVERLAPS_CHANGES)) ||
	    !has_own_commit(raft))
		return;
	if (next.old) {
		next.old = 0;
	} else if (!(next.voters & bit(raft->self))) {
		broadcast(raft);
		raft_follow(raft, raft->term, NO_PROCESS);
		return;
	} else if (!raft->wanted || raft->wanted == next.voters) {
		return;
	} else if (raft->design->joint) {
		next = (struct configuration){.voters = raft->wanted, .old = next.voters};
	} else {
		uint64_t others = added ? added : removed & ~bit(raft->self);

		next.voters ^= others ? others & -others : bit(raft->self);
	}
	raft->commit_at_change = raft->commit;
	propose(raft, ENTRY_CHANGE, &next, CHANGE_SIZE, 0);
}

static bool has_served_term(const struct raft *raft)
{
	return raft->commit == raft->last && raft->last >= raft->first_own + ENTRIES_PER_TERM;
}

void raft_advance(struct raft *raft)
{
	if (raft->role != LEADER)
		return;
	commit(raft);
	confirm_reads(raft);
	continue_change(raft);
	if (raft->design->resigns && has_served_term(raft))
		raft_follow(raft, raft->term, NO_PROCESS);
}

void raft_heartbeat(struct raft *raft)
{
	if (raft->role != LEADER)
		return;
	if (++raft->heartbeats % HEARTBEATS_PER_QUORUM_CHECK == 0 && raft->design->check_quorum) {
		if (!raft_is_quorum(raft, raft->active | bit(raft->self))) {
			raft_follow(raft, raft->term, NO_PROCESS);
			return;
		}
		raft->active = 0;
	}
	env_arm(raft->env, TIMER_HEARTBEAT, 0, HEARTBEAT, HEARTBEAT);
	broadcast(raft);
}

static void begin_read(struct raft *raft, const struct request *request)
{
	struct read *read = env_alloc(raft->env, sizeof(*read) + request->size);

	*read = (struct read){raft->reads, request->id, raft->commit, ++raft->round, request->size};
	memcpy(read->command, request->command, request->size);
	raft->reads = read;
	broadcast(raft);
}

static void begin_transfer(struct raft *raft, const struct request *request)
{
	if ((raft->transfer_deadline || raft->term > 1) && BUG(raft->env, TRANSFERS_ONCE))
		return;
	memcpy(&raft->successor, request->command, sizeof(raft->successor));
	raft->transfer_deadline = raft->heartbeats + HEARTBEATS_PER_TRANSFER;
	if (BUG(raft->env, DELAYS_TRANSFER))
		raft->transfer_deadline += HEARTBEATS_PER_DELAY;
	replicate(raft, raft->successor);
}

static bool is_transferring(const struct raft *raft)
{
	return raft->heartbeats < raft->transfer_deadline &&
	       raft->transfer_deadline <= raft->heartbeats + HEARTBEATS_PER_TRANSFER;
}

void raft_request(struct raft *raft, const struct request *request)
{
	if (raft->role != LEADER) {
		env_redirect(raft->env, request->id, raft->leader);
	} else if (request->kind == REQUEST_VOTERS) {
		memcpy(&raft->wanted, request->command, sizeof(raft->wanted));
	} else if (request->kind == REQUEST_TRANSFER && BUG(raft->env, RESIGNS_FOR_TRANSFER)) {
		raft_follow(raft, raft->term, NO_PROCESS);
	} else if (request->kind == REQUEST_TRANSFER) {
		begin_transfer(raft, request);
	} else if (is_transferring(raft)) {
		env_redirect(raft->env, request->id, raft->self);
	} else if (request->kind == REQUEST_READ && raft->design->read_index &&
		   has_own_commit(raft)) {
		begin_read(raft, request);
	} else {
		propose(raft, ENTRY_COMMAND, request->command, request->size, request->id);
	}
}

static void respond(struct raft *raft, process_id to, enum message_kind kind, uint64_t index,
		    const struct body *request)
{
	struct body *body = &raft_send(raft, to, kind)->body;

	body->index = index;
	body->round = request->round;
}

/* The outcome of a replaced entry is unknown. */
static void abandon_requests(const struct raft *raft, uint64_t first)
{
	for (uint64_t index = first; index <= raft->last; index++)
		if (raft->log[index]->request)
			env_session_over(raft->env, raft->log[index]->request);
}

static void on_append(struct raft *raft, process_id from, const struct body *body)
{
	uint64_t index = body->index;

	if (index > raft->commit && !raft_has(raft, index, body->log_term)) {
		respond(raft, from, REJECT, index > raft->last ? raft->last : raft->commit, body);
		return;
	}
	for (struct record_view entry = {0}; env_next_record(body, &entry);) {
		index = entry.index;
		if (index <= raft->commit || raft_has(raft, index, entry.term))
			continue;
		abandon_requests(raft, index);
		raft->last = index - 1;
		raft_append(raft, entry.term, entry.tag, entry.command, entry.size);
	}
	raft->commit = max(raft->commit, min(body->commit, index));
	respond(raft, from, ACK, max(index, raft->commit), body);
}

static void on_snapshot(struct raft *raft, process_id from, const struct body *body, size_t size)
{
	const uint64_t outgoing = body->configuration.old & ~body->configuration.voters;

	if (outgoing & bit(raft->self) && BUG(raft->env, OUTGOING_REFUSES_SNAPSHOT))
		return;
	if (body->index > raft->commit && !raft_has(raft, body->index, body->log_term)) {
		abandon_requests(raft, max(raft->applied, raft->base) + 1);
		raft_reset_log(raft, body);
		raft->image = env_realloc(raft->env, raft->image, size + 1);
		raft->image_size = size;
		memcpy(raft->image, body + 1, size);
	}
	raft->commit = max(raft->commit, body->index);
	respond(raft, from, ACK, raft->commit, body);
}

static void on_response(struct raft *raft, process_id from, bool accepted, const struct body *body)
{
	raft->active |= bit(from);
	if (!accepted) {
		raft->next[from] = min(raft->next[from], max(raft->match[from], body->index) + 1);
		return;
	}
	bool is_news = body->index > raft->match[from];

	raft->match[from] = max(raft->match[from], body->index);
	raft->next[from] = max(raft->next[from], body->index + 1);
	raft->rounds[from] = max(raft->rounds[from], body->round);
	if (raft->match[from] < raft->unwritten)
		observe(raft->env, SAW_FOLLOWER_MATCHED, from, raft->match[from], raft->term);
	if (is_news && raft->next[from] <= raft->last)
		replicate(raft, from);
	if (from == raft->successor && is_transferring(raft) && body->index == raft->last)
		raft_send(raft, from, TIMEOUT_NOW);
}

static void on_old_leader(struct raft *raft, process_id from, const struct body *body)
{
	if (BUG(raft->env, ACKS_OLD_LEADER))
		raft_send(raft, from, ACK)->body = (struct body){.term = body->term,
								 .round = body->round};
	else
		raft_send(raft, from, REJECT);
}

void raft_step(struct raft *raft, process_id from, enum message_kind kind, const struct body *body,
	       size_t size)
{
	if (body->term > raft->term && kind != PRE_VOTE && kind != PRE_GRANT)
		raft_follow(raft, body->term, NO_PROCESS);
	if (kind <= DENY) {
		raft_step_election(raft, from, kind, body);
	} else if (body->term < raft->term) {
		if (kind == APPEND)
			on_old_leader(raft, from, body);
	} else if (kind == APPEND) {
		raft_follow(raft, body->term, from);
		on_append(raft, from, body);
	} else if (kind == SNAPSHOT) {
		raft_follow(raft, body->term, from);
		on_snapshot(raft, from, body, size);
	} else if (kind == TIMEOUT_NOW) {
		raft_campaign(raft,
			      raft->design->pre_vote && BUG(raft->env, TRANSFERS_BY_PRE_VOTE));
	} else if (raft->role == LEADER) {
		on_response(raft, from, kind == ACK, body);
	}
}
