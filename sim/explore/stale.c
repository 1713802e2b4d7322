/*
 * Drops stale messages, so that states that differ only in such messages are one state.
 *
 * A message is stale in a node state if its delivery has no effect there, nor in any state that the
 * node can reach from there. A search assumes this of each message that has no effect now. During
 * and after the search, the assumption is verified on the graph of the node's moves. The search
 * starts over if a dropped message turns out to be live.
 */
#include <stdlib.h>

#include "sim/base/array.h"
#include "sim/explore/memo.h"

void stale_note_drop(struct explorer *explorer, struct table_entry *entry)
{
	entry->flags |= MEMO_DROPPED;
	explorer->dropped = array_reserve(explorer->dropped, explorer->dropped_count, 1,
					  sizeof(*explorer->dropped));
	explorer->dropped[explorer->dropped_count++] = entry->key;
}

void stale_note_move(struct explorer *explorer, uint32_t id)
{
	struct move *move = &explorer->moves[id];
	struct node_state *from = &explorer->node_states[move->from];
	struct node_state *to = &explorer->node_states[move->to];

	move->used = true;
	if (from == to)
		return;
	move->next_out = from->first_out;
	move->next_in = to->first_in;
	from->first_out = to->first_in = id;
}

static int by_message(const void *a, const void *b)
{
	uint64_t one = *(const uint64_t *)a, other = *(const uint64_t *)b;

	one = one << 32 | one >> 32;
	other = other << 32 | other >> 32;
	return (one > other) - (one < other);
}

static void push(struct path *list, uint32_t state)
{
	list->moves = array_reserve(list->moves, list->length, 1, sizeof(state));
	list->moves[list->length++] = state;
}

static void visit(struct explorer *explorer, uint32_t state)
{
	if (explorer->node_states[state].visited == explorer->visit)
		return;
	explorer->node_states[state].visited = explorer->visit;
	push(&explorer->stale_pending, state);
}

/* Follows the moves from the pending states, and lists the states in which the message is live. */
static void find_live(struct explorer *explorer, uint32_t message, void (*poll)(void *),
		      void *context)
{
	process_id node = explorer->messages[message].to;

	while (explorer->stale_pending.length) {
		uint32_t state = explorer->stale_pending.moves[--explorer->stale_pending.length];
		uint32_t flags = memo_find(explorer, node, memo_key(state, message, 0, 0))->flags;

		poll(context);
		if ((flags & (MEMO_IGNORED | MEMO_LIVE)) != MEMO_IGNORED) {
			push(&explorer->stale_live, state);
			continue;
		}
		for (uint32_t at = explorer->node_states[state].first_out; at;
		     at = explorer->moves[at].next_out)
			visit(explorer, explorer->moves[at].to);
	}
}

/* Marks the message as live in the visited states that lead to the listed ones. Returns false if it
 * was dropped in one of them. */
static bool mark_live(struct explorer *explorer, uint32_t message)
{
	bool valid = true;

	while (explorer->stale_live.length) {
		uint32_t state = explorer->stale_live.moves[--explorer->stale_live.length];

		for (uint32_t at = explorer->node_states[state].first_in; at;
		     at = explorer->moves[at].next_in) {
			uint32_t from = explorer->moves[at].from;
			struct table_entry *entry = table_find(&explorer->node_memo,
							       memo_key(from, message, 0, 0));

			if (!entry->value ||
			    (entry->flags & (MEMO_IGNORED | MEMO_LIVE)) != MEMO_IGNORED)
				continue;
			valid &= !(entry->flags & MEMO_DROPPED);
			entry->flags |= MEMO_LIVE;
			push(&explorer->stale_live, from);
		}
	}
	return valid;
}

bool stale_verify(struct explorer *explorer, void (*poll)(void *), void *context)
{
	bool valid = true;

	if (explorer->dropped_count)
		qsort(explorer->dropped, explorer->dropped_count, sizeof(uint64_t), by_message);
	explorer->stale_pending.length = explorer->stale_live.length = 0;
	for (size_t i = 0; i < explorer->dropped_count;) {
		uint32_t message = (uint32_t)explorer->dropped[i];

		explorer->visit++;
		for (; i < explorer->dropped_count && (uint32_t)explorer->dropped[i] == message;
		     i++)
			visit(explorer, (uint32_t)(explorer->dropped[i] >> 32));
		find_live(explorer, message, poll, context);
		valid &= mark_live(explorer, message);
	}
	return valid;
}

void stale_forget_drops(struct explorer *explorer)
{
	for (size_t i = 0; i < explorer->dropped_count; i++)
		table_find(&explorer->node_memo, explorer->dropped[i])->flags &= ~(
			uint32_t)MEMO_DROPPED;
	explorer->dropped_count = 0;
}
