/* The successors of one state: the inputs that the bounds allow, their moves, and the reductions.
 */
#include "sim/base/array.h"
#include "sim/explore/memo.h"
#include "sim/explore/replay.h"
#include "sim/explore/search.h"

/* A value of `checker_memo`: a custom invariant reads the nodes, so the key must include them. */
enum { NEEDS_NODES = INT32_MAX };

static unsigned left_of(uint64_t left, unsigned bound)
{
	return left >> 4 * bound & 15;
}

static uint64_t spend(uint64_t left, unsigned bound, unsigned count)
{
	assert(count <= left_of(left, bound));
	return left_of(left, bound) == BOUND_UNLIMITED ? left
						       : left - ((uint64_t)count << 4 * bound);
}

/* Returns true if the bound allows one more event. */
static bool allows(struct search *search, uint64_t left, unsigned bound)
{
	if (left_of(left, bound))
		return true;
	search->result->binding |= 1U << bound;
	return false;
}

/* ---- The checkers ---------------------------------------------------------------------------- */

/* With one step, a custom invariant sees only the nodes after the move. */
static uint64_t key_with_nodes(const struct search *search, const struct move *move, uint32_t id,
			       uint64_t key)
{
	for (unsigned node = 0; node < search->nodes; node++)
		key = digest_mix(key, node == move->node ? move->to : search->state->nodes[node]);
	return digest_mix(key, move->simple ? 0 : id);
}

static never_inline uint32_t compute_checkers(struct search *search, uint32_t id, uint64_t key)
{
	struct explorer *explorer = search->explorer;
	bool reads_nodes;

	search_set_path(search, search->state->link, id);
	uint32_t after = replay_checkers(explorer, search->state->checkers, &reads_nodes);

	if (!after)
		search_abort(explorer, SEARCH_VIOLATION);
	if (reads_nodes) {
		table_put(&explorer->checker_memo, key, NEEDS_NODES);
		key = key_with_nodes(search, &explorer->moves[id], id, key);
	}
	return table_put(&explorer->checker_memo, key, after)->value;
}

/* Returns the checker state after a move. A violation ends the search. */
static inline uint32_t checkers_after(struct search *search, uint32_t id)
{
	struct explorer *explorer = search->explorer;
	const struct move *move = &explorer->moves[id];
	uint32_t before = search->state->checkers;

	if (!move->events && (move->input >> 16 != INPUT_TIMER >> 16 ||
			      !explorer->checker_states[before].counts_timers))
		return before;
	uint64_t key = move->events + search->checkers_key;
	uint32_t after = table_find(&explorer->checker_memo, key)->value;

	if (unlikely(after == NEEDS_NODES))
		after = table_find(&explorer->checker_memo, key_with_nodes(search, move, id, key))
				->value;
	if (likely(after && explorer->reductions & REDUCE_MEMOIZE))
		return after;
	return compute_checkers(search, id, key);
}

/* ---- Successors ------------------------------------------------------------------------------ */

static bool consumes(const struct search *search, const struct move *move)
{
	return !search->duplicates && move->input < INPUT_TIMER &&
	       !search->explorer->messages[move->input].number;
}

/* Returns true if a message of the move joins the network. A node sends none to itself. */
static inline bool joins(struct search *search, uint32_t message)
{
	process_id to = search->explorer->messages[message].to;

	return !search->present[message] &&
	       !(search->drops &&
		 stale_drops(search->explorer, to, search->state->nodes[to], message));
}

/* Returns true if a message of the current state is stale after its receiver's move. */
static inline bool leaves(struct search *search, const struct move *move, uint32_t message)
{
	return search->explorer->messages[message].to == move->node &&
	       stale_drops(search->explorer, move->node, move->to, message);
}

static never_inline uint64_t sum_leaving(struct search *search, const struct move *move,
					 uint32_t consumed)
{
	const uint16_t *messages = messages_of(search, search->state);
	uint64_t digests = 0;

	for (unsigned i = 0; i < search->state->message_count; i++) {
		if (messages[i] == consumed)
			consumed = 0;
		else if (leaves(search, move, messages[i]))
			digests += search->explorer->messages[messages[i]].digest;
	}
	return digests;
}

/* Returns the sum of the digests of the messages that a move makes stale. Neighbouring states
 * differ in few nodes, so the result is usually cached. */
static inline uint64_t leaving_digests(struct search *search, const struct move *move,
				       uint32_t consumed)
{
	const struct explorer *explorer = search->explorer;

	if (!search->drops || move->to == move->from)
		return 0;
	uint64_t key = explorer->node_states[move->to].digest + search->inboxes[move->node] -
		       (consumed ? explorer->messages[consumed].digest : 0);
	struct leaving *cached = &search->leaving[key % LEAVING_CACHED];

	if (cached->key != key || !(explorer->reductions & REDUCE_MEMOIZE))
		*cached = (struct leaving){key, sum_leaving(search, move, consumed)};
	return cached->digests;
}

/* Returns the change of the hash by the messages that join and leave the network. The move is a
 * copy, because stale_drops() may compute further moves. */
static uint64_t network_change(struct search *search, const struct move *move)
{
	struct explorer *explorer = search->explorer;
	uint32_t consumed = consumes(search, move) ? move->input : 0;
	uint64_t change = consumed ? -explorer->messages[consumed].digest : 0;

	for (uint32_t i = move->sent; i < move->sent + move->sent_count; i++)
		if (joins(search, explorer->sent[i]))
			change += explorer->messages[explorer->sent[i]].digest;
	return change - leaving_digests(search, move, consumed);
}

/* Adds the successor by one move. Returns true if the move only adds messages. */
static bool add_move(struct search *search, uint32_t id, uint64_t left)
{
	struct explorer *explorer = search->explorer;
	const struct state *state = search->state;
	const struct move move = explorer->moves[id];
	uint32_t checkers = checkers_after(search, id);
	uint64_t change = network_change(search, &move);
	bool same = move.to == move.from && checkers == state->checkers;

	explorer->sometimes |= move.sometimes;
	if (unlikely(!move.used))
		stale_note_move(explorer, id);
	if (same && !change)
		return false;
	if (move.crashes | move.delays)
		left = spend(spend(left, BOUND_CRASHES, move.crashes), BOUND_DELAYS, move.delays);
	uint64_t hash = state->hash + change + explorer->node_states[move.to].digest -
			explorer->node_states[move.from].digest;

	if (checkers != state->checkers)
		hash += explorer->checker_states[checkers].digest -
			explorer->checker_states[state->checkers].digest;
	if (left != state->left)
		hash += digest_mix(0, left) - digest_mix(0, state->left);
	__builtin_prefetch(&search->visited[hash & (search->visited_capacity - 1)]);
	if (unlikely(search->successor_count == search->successor_capacity))
		search->successors = array_reserve(search->successors, search->successor_capacity++,
						   1, sizeof(struct successor));
	search->successors[search->successor_count++] = (struct successor){hash, left, id,
									   checkers};
	return same && left == state->left;
}

static void add_moves(struct search *search, uint32_t first, uint64_t left)
{
	do
		add_move(search, first, left);
	while (!search->explorer->moves[first++].last);
}

/* Each input that changes a node during its postponed fsync counts as a delay. Otherwise duplicates
 * could add waiting writes and messages without end. */
static bool overtakes_sync(const struct explorer *explorer, const struct move *first)
{
	return first->input < INPUT_CRASH && (first->to != first->from || !first->last) &&
	       explorer->node_states[first->from].syncing;
}

/* Adds the successors by one input, given its first move without a fault. */
static void add_input(struct search *search, uint32_t first, uint64_t left)
{
	struct explorer *explorer = search->explorer;
	const struct move move = explorer->moves[first];

	if (overtakes_sync(explorer, &move)) {
		if (!allows(search, left, BOUND_DELAYS))
			return;
		left = spend(left, BOUND_DELAYS, 1);
	}
	bool crashes = move.may_crash && allows(search, left, BOUND_CRASHES);
	bool delays = move.may_delay && allows(search, left, BOUND_DELAYS);

	add_moves(search, first, left);
	if (!crashes && !delays)
		return;
	const struct table_entry *faults = memo_find(explorer, move.node,
						     memo_key(move.from, move.input,
							      left_of(left, BOUND_CRASHES),
							      left_of(left, BOUND_DELAYS)));

	if (!(faults->flags & MEMO_NO_MOVES))
		add_moves(search, faults->value, left);
}

static inline uint32_t first_move(struct search *search, process_id node, uint32_t input)
{
	return memo_find(search->explorer, node, memo_key(search->state->nodes[node], input, 0, 0))
		->value;
}

uint16_t successors_messages(struct search *search, const struct move *move, uint16_t *out)
{
	const uint16_t *old = messages_of(search, search->state);
	const uint16_t *old_end = old + search->state->message_count;
	uint32_t consumed = consumes(search, move) ? move->input : 0;
	uint32_t sent = move->sent, sent_end = sent + move->sent_count;
	bool drops = leaving_digests(search, move, consumed) != 0;
	uint16_t count = 0;

	while (old < old_end || sent < sent_end) {
		if (sent < sent_end && (old == old_end || search->explorer->sent[sent] < *old)) {
			uint16_t message = search->explorer->sent[sent++];

			if (joins(search, message))
				out[count++] = message;
			continue;
		}
		if (*old == consumed)
			consumed = 0;
		else if (!drops || !leaves(search, move, *old))
			out[count++] = *old;
		old++;
	}
	return count;
}

/* A node becomes distinct if it moves, or if another node hears from it. A random choice may pick
 * any node. */
uint16_t successors_distinct(const struct search *search, const struct move *move)
{
	uint32_t message = move->input < INPUT_TIMER ? move->input : 0;

	if (move->random)
		return ALL_NODES;
	return (uint16_t)(search->state->distinct | 1U << move->node |
			  (message ? 1U << search->explorer->messages[message].from : 0));
}

/* ---- The inputs of a state ------------------------------------------------------------------- */

/* Looks up the deliveries. Returns true if one of them subsumes all other moves: it changes nothing
 * but adds messages, so every other move remains possible after it. */
static bool find_deliveries(struct search *search, unsigned movers, unsigned *count)
{
	struct explorer *explorer = search->explorer;
	const uint16_t *messages = messages_of(search, search->state);

	for (unsigned i = 0; i < search->state->message_count; i++) {
		process_id node = explorer->messages[messages[i]].to;

		if (!(movers >> node & 1) || (i && messages[i] == messages[i - 1]))
			continue;
		const struct table_entry *entry = memo_find(
			explorer, node, memo_key(search->state->nodes[node], messages[i], 0, 0));
		uint32_t id = entry->value;

		if (entry->flags & MEMO_IGNORED)
			continue;
		const struct move *move = &explorer->moves[id];

		if (search->subsumes && move->to == move->from && move->last) {
			bool is_plain = !move->may_crash && !move->may_delay;

			if (add_move(search, id, search->state->left))
				return true;
			if (!search->successor_count && is_plain)
				continue;
			search->successor_count = 0;
		}
		table_prefetch(&explorer->checker_memo,
			       explorer->moves[id].events + search->checkers_key);
		search->deliveries[(*count)++] = id;
	}
	return false;
}

static uint32_t request_of(struct search *search, unsigned number, unsigned operation,
			   process_id node)
{
	struct explorer *explorer = search->explorer;
	uint64_t key = digest_mix(explorer->checker_states[search->state->checkers].history,
				  number << 16 | operation << 8 | node);
	uint32_t message = table_find(&explorer->request_memo, key)->value;

	if (message)
		return message;
	search_set_path(search, search->state->link, 0);
	message = replay_request(explorer, number, operation, node);
	return table_put(&explorer->request_memo, key, message)->value;
}

/* A request that the node ignores or redirects matters only to later requests: it takes an ID, and
 * it can be retried. Otherwise it adds an open operation, which only allows more histories. */
static void add_request(struct search *search, unsigned number, unsigned operation, process_id node)
{
	uint32_t first = first_move(search, node, request_of(search, number, operation, node));
	const struct move *move = &search->explorer->moves[first];
	uint64_t left = spend(search->state->left, BOUND_REQUESTS, 1);

	search->explorer->sometimes |= move->sometimes;
	if (!(search->explorer->reductions & REDUCE_SUBSUME && move->last && move->idle &&
	      !move->may_crash && !search->explorer->checks_every_event) ||
	    allows(search, left, BOUND_REQUESTS))
		add_input(search, first, left);
}

static void add_requests(struct search *search, process_id node)
{
	const struct explore_model *model = search->explorer->model;
	const struct checker_state clients =
		search->explorer->checker_states[search->state->checkers];

	if (!model->operation_count || !allows(search, search->state->left, BOUND_REQUESTS))
		return;
	for (unsigned i = 0; i < model->operation_count; i++)
		add_request(search, clients.invoked + 1U, i, node);
	for (unsigned i = 0; i < clients.invoked; i++)
		if (clients.retriable >> i & 1)
			add_request(search, i + 1, MODEL_OPERATIONS_MAX, node);
}

static void add_timeouts(struct search *search, process_id node, const struct node_state *state)
{
	if (!state->timer_count || !allows(search, search->state->left, BOUND_TIMEOUTS))
		return;
	for (uint32_t i = 0; i < state->timer_count; i++) {
		unsigned bound = BOUND_TIMER + search->explorer->timer_types[state->timers + i];
		uint64_t left = spend(search->state->left, BOUND_TIMEOUTS, 1);

		if (bound >= BOUND_COUNT || allows(search, left, bound))
			add_input(search, first_move(search, node, INPUT_TIMER + i),
				  bound < BOUND_COUNT ? spend(left, bound, 1) : left);
	}
}

static void add_own_inputs(struct search *search, process_id node)
{
	const struct node_state state = search->explorer->node_states[search->state->nodes[node]];
	uint64_t left = search->state->left;

	add_requests(search, node);
	add_timeouts(search, node, &state);
	if (state.syncing || state.may_restart)
		add_input(search, first_move(search, node, INPUT_RESUME), left);
	if (!state.down && allows(search, left, BOUND_CRASHES))
		add_input(search, first_move(search, node, INPUT_CRASH),
			  spend(left, BOUND_CRASHES, 1));
}

/* Returns true if a node has work left from its first boot. That precedes all other inputs. */
static bool add_boot_work(struct search *search)
{
	bool booting = false;

	for (unsigned node = 0; search->may_boot && node < search->nodes; node++) {
		if (!search->explorer->node_states[search->state->nodes[node]].booting)
			continue;
		add_input(search, first_move(search, (process_id)node, INPUT_RESUME),
			  search->state->left);
		booting = true;
	}
	return booting;
}

static void sum_inboxes(struct search *search)
{
	const uint16_t *messages = messages_of(search, search->state);

	memset(search->inboxes, 0, sizeof(search->inboxes));
	for (unsigned i = 0; i < search->state->message_count; i++) {
		const struct message *message = &search->explorer->messages[messages[i]];

		search->inboxes[message->to] += message->digest;
	}
}

/* Swapping two nodes that are not `distinct` leaves the state as it is, so one of them suffices. */
void successors_list(struct search *search)
{
	const struct state *state = search->state;
	unsigned movers = state->distinct | (state->distinct + 1U), deliveries = 0;

	search->checkers_key = digest_mix(0, state->checkers);
	search->successor_count = 0;
	sum_inboxes(search);
	if (add_boot_work(search) || find_deliveries(search, movers, &deliveries))
		return;
	for (unsigned i = 0; i < deliveries; i++)
		add_input(search, search->deliveries[i], state->left);
	for (unsigned node = 0; node < search->nodes; node++)
		if (movers >> node & 1)
			add_own_inputs(search, (process_id)node);
}
