/*
 * The breadth-first search for one set of bounds.
 *
 * A state consists of each node's state, the checker state, the messages in the network, and the
 * remaining bounds. Its hash is the sum of the digests of these parts, so a move updates it in
 * constant time. Only the hashes of visited states are kept, with a link to reconstruct the path.
 */
#include "sim/explore/search.h"

#include "sim/base/array.h"
#include "sim/base/clock.h"
#include "sim/explore/memo.h"
#include "sim/explore/replay.h"
#include "sim/search/workers/child.h"

enum { REPLAY_WORK = 16 }; /* A replay takes about as long as this many states. */
enum { POLL_STATES = 4096, POLL_REPLAYS = 128 }; /* The intervals at which limits are checked. */
enum { FIRST_VISITED = 1 << 12, FIRST_VERIFIED = 1 << 15 };

static size_t state_size(const struct search *search, size_t messages)
{
	return (offsetof(struct state, nodes) + search->nodes * sizeof(uint32_t) +
		messages * sizeof(uint16_t) + 7) /
	       8 * 8;
}

/* ---- Limits ---------------------------------------------------------------------------------- */

static size_t memory_used(const struct search *search)
{
	const struct explorer *explorer = search->explorer;
	size_t entries = explorer->node_memo.capacity + explorer->checker_memo.capacity +
			 explorer->node_state_ids.capacity + explorer->checker_state_ids.capacity;

	return search->visited_capacity * sizeof(uint64_t) +
	       search->link_count * sizeof(struct parent_link) + search->level_peak +
	       search->next_level_peak + entries * sizeof(struct table_entry) +
	       explorer->move_count * sizeof(struct move) +
	       explorer->node_state_count * sizeof(struct node_state) +
	       explorer->checker_state_count * sizeof(struct checker_state) +
	       explorer->sent_count * sizeof(uint16_t) + explorer->choice_count * sizeof(uint32_t) +
	       explorer->dropped_count * sizeof(uint64_t) + explorer->message_bytes.size;
}

/* `more` bytes are about to be allocated. */
static void check_memory_limit(struct search *search, size_t more)
{
	struct explorer *explorer = search->explorer;

	if (search->next_level.size > search->next_level_peak)
		search->next_level_peak = search->next_level.size;
	size_t used = memory_used(search) + more;

	if ((explorer->options->memory_max && used > explorer->options->memory_max) ||
	    search->link_count > INT32_MAX || explorer->sent_count > INT32_MAX)
		search_abort(explorer, SEARCH_OUT_OF_MEMORY);
	if (used > explorer->memory_peak)
		explorer->memory_peak = used;
}

static uint64_t work_done(const struct search *search)
{
	return search->explorer->states - search->states_before +
	       REPLAY_WORK * (search->explorer->replays - search->replays_before);
}

static void poll_limits(void *context)
{
	struct search *search = context;
	struct explorer *explorer = search->explorer;
	const struct explore_options *options = explorer->options;

	if (likely(explorer->states < search->next_poll && explorer->replays < search->next_replay))
		return;
	search->next_poll = explorer->states + POLL_STATES;
	search->next_replay = explorer->replays + POLL_REPLAYS;
	if (was_interrupted())
		search_abort(explorer, SEARCH_INTERRUPTED);
	if ((options->ends && wall_ms() >= options->ends) ||
	    (options->states_max && explorer->states >= options->states_max))
		search_abort(explorer, SEARCH_OUT_OF_TIME);
	if (search->work_max && work_done(search) > search->work_max)
		search_abort(explorer, SEARCH_OUT_OF_WORK);
	check_memory_limit(search, 0);
	if (options->progress)
		options->progress(options->progress_context, &search->result->completed.bounds,
				  explorer->states);
}

/* ---- Visited states -------------------------------------------------------------------------- */

static inline uint64_t *visited_slot(const struct search *search, uint64_t hash)
{
	size_t mask = search->visited_capacity - 1, at = hash & mask;

	while (search->visited[at] != hash && search->visited[at])
		at = (at + 1) & mask;
	return &search->visited[at];
}

static void grow_visited(struct search *search)
{
	uint64_t *old = search->visited;
	size_t capacity = search->visited_capacity;

	check_memory_limit(search, 2 * capacity * sizeof(*old));
	search->visited_capacity = capacity ? 2 * capacity : FIRST_VISITED;
	search->visited = table_memory_new(search->visited_capacity * sizeof(*old));
	for (size_t i = 0; i < capacity; i++)
		if (old[i])
			*visited_slot(search, old[i]) = old[i];
	table_memory_free(old, capacity * sizeof(*old));
}

/* Returns true if the state is new. */
static inline bool visit(struct search *search, uint64_t hash)
{
	hash += !hash;
	if (unlikely(search->visited_count >= search->visited_capacity / 8 * 5))
		grow_visited(search);
	uint64_t *slot = visited_slot(search, hash);

	if (*slot)
		return false;
	*slot = hash;
	search->visited_count++;
	search->explorer->states++;
	return true;
}

static uint32_t add_link(struct search *search, uint32_t parent, uint32_t move)
{
	search->links = array_reserve(search->links, search->link_count, 1,
				      sizeof(struct parent_link));
	search->links[search->link_count] = (struct parent_link){parent, move};
	return (uint32_t)search->link_count++;
}

void search_set_path(struct search *search, uint32_t link, uint32_t move)
{
	struct path *path = &search->explorer->path;

	path->length = move != 0;
	for (uint32_t at = link; at; at = search->links[at].parent)
		path->length++;
	path->moves = array_reserve(path->moves, 0, path->length, sizeof(move));
	uint32_t *end = path->moves + path->length;

	if (move)
		*--end = move;
	for (uint32_t at = link; at; at = search->links[at].parent)
		*--end = search->links[at].move;
}

/* ---- The frontier ---------------------------------------------------------------------------- */

static struct state *reserve_state(struct search *search, size_t messages)
{
	if (messages > UINT16_MAX) {
		snprintf(search->explorer->failure, EXPLORE_TEXT_MAX,
			 "the limit 'messages in the network' was reached");
		search_abort(search->explorer, SEARCH_FAILED);
	}
	return (struct state *)(void *)text_reserve(&search->next_level,
						    state_size(search, messages));
}

static void push(struct search *search, const struct successor *successor)
{
	const struct move move = search->explorer->moves[successor->move];
	const struct state *parent = search->state;
	struct state *state = reserve_state(search,
					    (size_t)parent->message_count + move.sent_count);

	state->hash = successor->hash;
	state->left = successor->left;
	state->link = add_link(search, parent->link, successor->move);
	state->checkers = successor->checkers;
	state->distinct = successors_distinct(search, &move);
	for (unsigned node = 0; node < search->nodes; node++)
		state->nodes[node] = parent->nodes[node];
	state->nodes[move.node] = move.to;
	state->message_count = successors_messages(search, &move,
						   (uint16_t *)&state->nodes[search->nodes]);
	search->next_level.size += state_size(search, state->message_count);
}

static void mark_present(struct search *search, bool present)
{
	const uint16_t *messages = messages_of(search, search->state);

	for (unsigned i = 0; search->duplicates && i < search->state->message_count; i++)
		search->present[messages[i]] = present;
}

static void expand(struct search *search, const struct state *state)
{
	search->state = state;
	mark_present(search, true);
	successors_list(search);
	search->result->completed.transitions += search->successor_count;
	for (size_t i = 0; i < search->successor_count; i++)
		if (visit(search, search->successors[i].hash))
			push(search, &search->successors[i]);
	mark_present(search, false);
}

/* ---- Initial states -------------------------------------------------------------------------- */

static int by_number(const void *a, const void *b)
{
	return *(const uint16_t *)a - *(const uint16_t *)b;
}

/* Adds the state after these boots. No two of them send the same message. */
static void push_initial(struct search *search, const uint32_t *boots)
{
	struct explorer *explorer = search->explorer;
	struct state *state = reserve_state(search, UINT16_MAX);
	uint16_t *messages = (uint16_t *)&state->nodes[search->nodes];
	bool reads_nodes;

	*state = (struct state){.distinct = explorer->reductions & REDUCE_SYMMETRY ? 0 : ALL_NODES};
	for (unsigned bound = 0; bound < BOUND_COUNT; bound++)
		state->left |= (uint64_t)search->result->completed.bounds.of[bound] << 4 * bound;
	for (unsigned node = 0; node < search->nodes; node++) {
		const struct move *move = &explorer->moves[boots[node]];

		explorer->sometimes |= move->sometimes;
		state->link = add_link(search, state->link, boots[node]);
		state->nodes[node] = move->to;
		state->hash += explorer->node_states[move->to].digest;
		state->distinct |= move->random || explorer->model->reads_cluster_id ? ALL_NODES
										     : 0;
		for (uint32_t i = move->sent; i < move->sent + move->sent_count; i++) {
			messages[state->message_count++] = explorer->sent[i];
			state->hash += explorer->messages[explorer->sent[i]].digest;
		}
	}
	qsort(messages, state->message_count, sizeof(*messages), by_number);
	search_set_path(search, state->link, 0);
	state->checkers = replay_checkers(explorer, 0, &reads_nodes);
	if (!state->checkers)
		search_abort(explorer, SEARCH_VIOLATION);
	state->hash += explorer->checker_states[state->checkers].digest +
		       digest_mix(0, state->left);
	if (visit(search, state->hash))
		search->next_level.size += state_size(search, state->message_count);
}

/* A boot has several results if it calls env_random(). */
static void push_initial_states(struct search *search, unsigned seed)
{
	struct explorer *explorer = search->explorer;
	uint32_t first[EXPLORE_NODES_MAX] = {0}, boots[EXPLORE_NODES_MAX] = {0};
	unsigned node;

	for (node = 0; node < search->nodes; node++)
		boots[node] = first[node] = memo_find(explorer, (process_id)node,
						      memo_key(0, boot_input(node, seed), 0, 0))
						    ->value;
	do {
		poll_limits(search);
		push_initial(search, boots);
		for (node = 0; node < search->nodes && explorer->moves[boots[node]++].last; node++)
			boots[node] = first[node];
	} while (node < search->nodes);
}

/* ---- The search ------------------------------------------------------------------------------ */

/* A wrong drop spoils the rest of a search, so drops are verified each time the states have
 * doubled, and at the end. Returns false if the search must be repeated. */
static bool verify_drops(struct search *search)
{
	bool is_due = search->visited_count >= 2 * search->verified_count + FIRST_VERIFIED;

	if (!search->drops || (search->next_level.size && !is_due))
		return true;
	search->verified_count = search->visited_count;
	return stale_verify(search->explorer, poll_limits, search);
}

/* Returns false if the search must be repeated. */
static bool search_once(struct search *search)
{
	struct explore_completed *completed = &search->result->completed;
	unsigned seeds = search->explorer->model->reads_cluster_id ? MODEL_CLUSTER_IDS : 1;

	if (search->visited)
		memset(search->visited, 0, search->visited_capacity * sizeof(*search->visited));
	search->visited_count = search->verified_count = search->link_count = 0;
	search->next_level.size = 0;
	completed->transitions = completed->depth = 0;
	stale_forget_drops(search->explorer);
	memset(search->leaving, 0, sizeof(search->leaving));
	add_link(search, 0, 0);
	for (unsigned seed = 1; seed <= seeds; seed++)
		push_initial_states(search, seed);
	for (;; completed->depth++) {
		struct text level = search->next_level;
		size_t peak = search->next_level_peak;

		search->next_level = search->level;
		search->next_level.size = 0;
		search->next_level_peak = search->level_peak;
		search->level = level;
		search->may_boot = completed->depth < search->nodes;
		search->level_peak = level.size > peak ? level.size : peak;
		for (size_t at = 0; at < level.size;) {
			const struct state *state = (const struct state *)(void *)(level.bytes +
										   at);

			poll_limits(search);
			expand(search, state);
			at += state_size(search, state->message_count);
		}
		if (!verify_drops(search))
			return false;
		if (!search->next_level.size)
			return true;
	}
}

/* Any two states, or two of the parts and memo keys that they are made of, may share 63 bits. */
static double collision_probability(const struct search *search)
{
	const struct explorer *explorer = search->explorer;
	const size_t counts[] = {search->visited_count,         explorer->node_state_count,
				 explorer->checker_state_count, explorer->checker_memo.count,
				 explorer->message_count,       explorer->move_count};
	double pairs = 0;

	for (size_t i = 0; i < sizeof(counts) / sizeof(counts[0]); i++)
		pairs += (double)counts[i] * (double)counts[i] / 2;
	return pairs / 0x1p63;
}

static enum search_end search_until_verified(struct search *search)
{
	switch (setjmp(search->explorer->abort)) {
	case 0: break;
	case SEARCH_VIOLATION: return SEARCH_VIOLATION;
	case SEARCH_OUT_OF_WORK: return SEARCH_OUT_OF_WORK;
	case SEARCH_OUT_OF_MEMORY: return SEARCH_OUT_OF_MEMORY;
	case SEARCH_OUT_OF_TIME: return SEARCH_OUT_OF_TIME;
	case SEARCH_INTERRUPTED: return SEARCH_INTERRUPTED;
	case SEARCH_MODEL_CHANGED: return SEARCH_MODEL_CHANGED;
	default: return SEARCH_FAILED;
	}
	while (!search_once(search))
		;
	check_memory_limit(search, 0);
	return SEARCH_COMPLETE;
}

enum search_end search_run(struct explorer *explorer, const struct explore_bounds *bounds,
			   uint64_t work_max, struct search_result *result)
{
	struct search *search = array_new(1, sizeof(*search));

	*result = (struct search_result){.completed.bounds = *bounds};
	search->explorer = explorer;
	search->result = result;
	search->nodes = explorer->model->nodes;
	search->duplicates = explorer->model->duplicates;
	search->subsumes = search->duplicates && explorer->reductions & REDUCE_SUBSUME;
	search->drops = explorer->reductions & REDUCE_STALE;
	search->work_max = work_max;
	search->states_before = explorer->states;
	search->replays_before = explorer->replays;
	enum search_end end = search_until_verified(search);

	result->completed.states = search->visited_count;
	result->completed.collision = collision_probability(search);
	result->work = work_done(search);
	table_memory_free(search->visited, search->visited_capacity * sizeof(*search->visited));
	free(search->links);
	free(search->level.bytes);
	free(search->next_level.bytes);
	free(search->successors);
	free(search);
	return end;
}
