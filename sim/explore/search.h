/* The state of one search, which search.c and successors.c share. */
#ifndef SIM_EXPLORE_SEARCH_H
#define SIM_EXPLORE_SEARCH_H

#include "sim/explore/explorer.h"

#define ALL_NODES UINT16_MAX

/* A state in the frontier. The sorted messages, of 16 bits each, follow the nodes. */
struct state {
	uint64_t hash;
	uint64_t left; /* Four bits for each enum explore_bound. */
	uint32_t link, checkers;
	uint16_t message_count;
	uint16_t distinct; /* The nodes that may differ from the others. It is not hashed. */
	uint32_t nodes[];
};

struct parent_link {
	uint32_t parent, move;
};

struct successor {
	uint64_t hash, left;
	uint32_t move, checkers;
};

/* The sum of the digests of the messages that become stale if a node enters a state. */
struct leaving {
	uint64_t
		key; /* The sum of the digests of the node state and of the messages to the node. */
	uint64_t digests;
};
enum { LEAVING_CACHED = 1 << 13 };

struct search {
	struct explorer *explorer;
	struct search_result *result;
	unsigned nodes;
	bool duplicates, subsumes, drops;
	bool may_boot; /* A state of this level may have a node that is booting. */
	uint64_t work_max, next_poll, next_replay, states_before, replays_before;

	uint64_t *visited;
	size_t visited_capacity, visited_count;
	size_t verified_count; /* The number of states at the last verification of the drops. */
	struct parent_link *links;
	size_t link_count;
	struct text level, next_level;
	size_t level_peak, next_level_peak; /* The bytes of each that have ever been used. */

	const struct state *state;           /* The one that is being expanded. */
	uint64_t checkers_key;               /* Its part of the keys of `checker_memo`. */
	uint64_t inboxes[EXPLORE_NODES_MAX]; /* The sum of the digests of its messages, by receiver.
					      */
	struct successor *successors;
	size_t successor_count, successor_capacity;
	uint32_t deliveries[INPUT_ARGUMENT + 1]; /* The first move of each of its messages. */
	bool present[INPUT_ARGUMENT + 1];        /* By message. */
	struct leaving leaving[LEAVING_CACHED];  /* A cache, by the low bits of the key. */
};

static inline const uint16_t *messages_of(const struct search *search, const struct state *state)
{
	return (const uint16_t *)&state->nodes[search->nodes];
}

/* Sets the explorer's path to that of a link, followed by `move` unless that is 0. */
void search_set_path(struct search *search, uint32_t link, uint32_t move);

/* Fills in `successors` for `state`, whose messages must be marked in `present`. */
void successors_list(struct search *search);
/* Stores the sorted messages of the state after a move, and returns their number. */
uint16_t successors_messages(struct search *search, const struct move *move, uint16_t *out);
/* Returns `distinct` of the state after a move. */
uint16_t successors_distinct(const struct search *search, const struct move *move);

#endif
