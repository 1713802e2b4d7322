/* The library's log, its configurations and its queue of messages. */
#include "tests/designs/raft/raft.h"

#include <string.h>

static struct entry *put_entry(struct raft *raft, uint64_t index, uint64_t term, size_t size)
{
	struct entry *entry = env_alloc(raft->env, sizeof(*entry) + size);

	*entry = (struct entry){.allocated = raft->allocated, .index = index, .term = term};
	raft->allocated = entry;
	if (index >= raft->capacity) {
		raft->capacity = 2 * index + 64;
		raft->log = env_realloc(raft->env, raft->log, raft->capacity * sizeof(*raft->log));
	}
	raft->last = index;
	return raft->log[index] = entry;
}

struct entry *raft_append(struct raft *raft, uint64_t term, enum entry_kind kind,
			  const void *command, size_t size)
{
	struct entry *previous = raft->log[raft->last];
	struct entry *entry = put_entry(raft, raft->last + 1, term, size);

	entry->previous = previous;
	entry->configuration = previous->configuration;
	entry->kind = kind;
	entry->size = (uint32_t)size;
	if (size)
		memcpy(entry->command, command, size);
	if (kind == ENTRY_CHANGE && entry->index > raft->bootstrapped) {
		memcpy(&entry->configuration, entry->command, CHANGE_SIZE);
		entry->configuration.index = entry->index;
	}
	raft->unwritten = min(raft->unwritten, entry->index);
	raft->persisted = min(raft->persisted, previous->index);
	return entry;
}

void raft_reset_log(struct raft *raft, const struct body *snapshot)
{
	put_entry(raft, snapshot->index, snapshot->log_term, 0)->configuration =
		snapshot->configuration;
	raft->persisted = min(raft->persisted, raft->commit);
	raft->base = raft->compacted = raft->commit = snapshot->index;
	raft->unwritten = raft->base + 1;
}

bool raft_has(const struct raft *raft, uint64_t index, uint64_t term)
{
	return index >= raft->base && index <= raft->last && raft->log[index]->term == term;
}

struct configuration raft_configuration(const struct raft *raft)
{
	uint64_t index = raft->last;

	if (raft->design->membership == WHEN_COMMITTED)
		index = raft->commit;
	if (raft->design->membership == WHEN_APPLIED)
		index = max(raft->applied, raft->base);
	return raft->log[index]->configuration;
}

bool raft_is_quorum(const struct raft *raft, uint64_t nodes)
{
	struct configuration now = raft_configuration(raft);

	if (BUG(raft->env, KEEPS_FIRST_VOTERS) && raft->role == LEADER)
		now = (struct configuration){.voters = env_voters(raft->env)};
	if (BUG(raft->env, COUNTS_LEARNERS) && raft->role != LEADER)
		return 2 * __builtin_popcountll(nodes) > __builtin_popcountll(now.voters);
	return env_is_quorum(raft->env, PHASE_2, now.voters, nodes) &&
	       (!now.old || env_is_quorum(raft->env, PHASE_2, now.old, nodes));
}

struct message *raft_send(struct raft *raft, process_id to, enum message_kind kind)
{
	struct message *message = env_alloc(raft->env, sizeof(*message));

	*message = (struct message){.to = to, .kind = kind, .body.term = raft->term};
	*raft->outbox_end = message;
	raft->outbox_end = &message->next;
	return message;
}
