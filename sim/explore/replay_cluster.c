/* Replays a path of all nodes with the real checkers and clients. See replay.h. */
#include "sim/base/array.h"
#include "sim/check/invariants/monitors.h"
#include "sim/check/shadow_digest.h"
#include "sim/explore/replayer.h"
#include "sim/workload/driven.h"

/* One replay in so many also compares the state before its last move. */
enum { AUDIT_INTERVAL = 16 };
/* A snapshot is kept of the state this many moves before the end of the path. Successive states of
 * a breadth-first search mostly share that prefix. */
enum { ANCHOR_DISTANCE = 4 };

static uint32_t number_checker_state(struct explorer *explorer, const struct checker_state *state)
{
	uint32_t id = table_find(&explorer->checker_state_ids, state->digest)->value;

	if (id)
		return id;
	id = (uint32_t)explorer->checker_state_count++;
	explorer->checker_states = array_reserve(explorer->checker_states, id, 1, sizeof(*state));
	explorer->checker_states[id] = *state;
	return table_put(&explorer->checker_state_ids, state->digest, id)->value;
}

static void repeat_path(struct explorer *explorer, size_t first, size_t end)
{
	for (size_t i = first; i < end; i++)
		player_repeat(&explorer->replayer->player,
			      &explorer->moves[explorer->path.moves[i]]);
}

static bool has_anchor(const struct explorer *explorer, size_t end)
{
	const struct replayer *replayer = explorer->replayer;

	return replayer->anchor && replayer->anchor_path.length <= end &&
	       !memcmp(replayer->anchor_path.moves, explorer->path.moves,
		       replayer->anchor_path.length * sizeof(uint32_t));
}

static void restore_for_path(struct explorer *explorer, size_t end)
{
	struct replayer *replayer = explorer->replayer;

	if (!has_anchor(explorer, end)) {
		snapshot_free(replayer->world, replayer->anchor);
		replayer->anchor = NULL;
		replayer->anchor_path.length = 0;
	}
	replayer_restore(replayer, replayer->anchor ? replayer->anchor : replayer->start, false);
}

/* Continues from restore_for_path() to the state after `end` moves. */
static void reach(struct explorer *explorer, size_t end)
{
	struct replayer *replayer = explorer->replayer;
	struct path *anchor = &replayer->anchor_path;

	if (end > anchor->length + (size_t)2 * ANCHOR_DISTANCE) {
		repeat_path(explorer, anchor->length, end - ANCHOR_DISTANCE);
		snapshot_free(replayer->world, replayer->anchor);
		replayer->anchor = world_snapshot(replayer->world);
		anchor->length = end - ANCHOR_DISTANCE;
		anchor->moves = array_reserve(anchor->moves, 0, anchor->length, sizeof(uint32_t));
		memcpy(anchor->moves, explorer->path.moves, anchor->length * sizeof(uint32_t));
	}
	repeat_path(explorer, anchor->length, end);
}

static struct checker_state describe_checkers(struct replayer *replayer)
{
	struct world *world = replayer->world;
	bool with_servers = replayer->player.explorer->model->follows_redirects;
	struct checker_state state = {.history = driven_digest(world, with_servers),
				      .invoked = (uint8_t)workload_counts(world)->invoked,
				      .counts_timers = check_of(world)->commitments != NULL};

	state.digest = DIGEST_OF(shadow_digest(world), state.history, state.counts_timers,
				 custom_monitors_digest(world, replayer->digester));
	for (unsigned i = 0; i < state.invoked; i++)
		state.retriable |= (uint8_t)(driven_can_retry(world, i + 1) << i);
	return state;
}

static void note_exercised(struct explorer *explorer, const struct world *world)
{
	for (unsigned i = 0; i < judge_count; i++)
		if (check_of(world)->checks[i])
			checker_set_add(&explorer->exercised, i);
	if (world->counters.promises)
		checker_set_add(&explorer->exercised, JUDGE_PERSIST_BEFORE_SEND);
	if (world->counters.statics_watched)
		checker_set_add(&explorer->exercised, JUDGE_NO_HIDDEN_STATE);
}

static void check_history(struct replayer *replayer)
{
	if (table_find(&replayer->legal_histories, replayer->checkers.history)->value)
		return;
	run_check_stepped_history(replayer->theatre);
	if (!replayer->violated)
		table_put(&replayer->legal_histories, replayer->checkers.history, 1);
}

/* The node was reached by another path than when its move was computed. Its memory may differ in
 * padding, but its messages must be the same. */
static bool has_sent_as_known(struct explorer *explorer, const struct move *move)
{
	struct player *player = &explorer->replayer->player;
	const uint16_t *known = explorer->sent + move->sent;

	for (unsigned i = 0; i < player->sent_count; i++) {
		uint64_t digest = player_pack(player, player->sent[i]);
		unsigned at = 0;

		while (at < move->sent_count && explorer->messages[known[at]].digest != digest)
			at++;
		if (at == move->sent_count)
			return false;
	}
	return player->sent_count >= move->sent_count;
}

static void play_with_checkers(struct world *world, void *context)
{
	struct explorer *explorer = context;
	struct replayer *replayer = explorer->replayer;
	size_t last = explorer->path.length - 1;
	const struct move *move = &explorer->moves[explorer->path.moves[last]];
	bool audits = explorer->replays % AUDIT_INTERVAL == 0 ||
		      !(explorer->reductions & REDUCE_MEMOIZE);

	reach(explorer, last);
	if (audits && replayer->before)
		replayer->diverged = describe_checkers(replayer).digest !=
				     explorer->checker_states[replayer->before].digest;
	custom_monitors_take_node_reads(world);
	player_repeat(&replayer->player, move);
	replayer->reads_nodes = custom_monitors_take_node_reads(world);
	if (!replayer->before || explorer->node_states[move->to].leaks)
		check_memory(world);
	if (replayer->violated)
		return;
	if (move->failed || !has_sent_as_known(explorer, move))
		replayer->diverged = true;
	replayer->checkers = describe_checkers(replayer);
	if (replayer->player.responded)
		check_history(replayer);
	note_exercised(explorer, world);
}

/* A checker that has given up, or whose violation was excused, must not count as passed. */
static void require_verdicts(struct explorer *explorer)
{
	const struct check *check = check_of(explorer->replayer->world);

	if (checker_set_is_empty(check->unknown))
		return;
	for (unsigned i = 0; i < judge_count; i++) {
		if (!checker_set_has(check->unknown, i) ||
		    !checker_set_has(explorer->applicable, i))
			continue;
		snprintf(explorer->failure, EXPLORE_TEXT_MAX, "%s has no verdict: %s",
			 judges[i].name, check->texts->reason[i]);
		search_abort(explorer, SEARCH_FAILED);
	}
}

uint32_t replay_checkers(struct explorer *explorer, uint32_t before, bool *reads_nodes)
{
	struct replayer *replayer = explorer->replayer;

	restore_for_path(explorer, explorer->path.length - 1);
	replayer->before = before;
	if (!replayer_enter(explorer, play_with_checkers) && !replayer->violated)
		replayer_fail(explorer, "a crash that no checker reports");
	if (!replayer->violated)
		require_verdicts(explorer);
	*reads_nodes = replayer->reads_nodes;
	return replayer->violated ? 0 : number_checker_state(explorer, &replayer->checkers);
}

static void play_request(struct world *world, void *context)
{
	struct explorer *explorer = context;
	struct replayer *replayer = explorer->replayer;

	(void)world;
	reach(explorer, explorer->path.length);
	replayer->player.step_count = 0;
	player_request(&replayer->player, replayer->request.number, replayer->request.operation,
		       replayer->request.to);
}

uint32_t replay_request(struct explorer *explorer, unsigned number, unsigned operation,
			process_id node)
{
	struct replayer *replayer = explorer->replayer;

	restore_for_path(explorer, explorer->path.length);
	replayer->request = (struct message){
		.to = node, .number = (uint8_t)number, .operation = (uint8_t)operation};
	if (!replayer_enter(explorer, play_request)) {
		snprintf(explorer->failure, EXPLORE_TEXT_MAX, "the app failed in a client: %.300s",
			 explorer->violation.sentence);
		search_abort(explorer, SEARCH_FAILED);
	}
	return replayer_number_message(explorer, replayer->player.last_sent, replayer->request);
}

static void play_path(struct world *world, void *explorer)
{
	(void)world;
	repeat_path(explorer, 0, ((struct explorer *)explorer)->path.length);
}

struct scenario_step *replay_steps(struct explorer *explorer, unsigned *count)
{
	struct replayer *replayer = explorer->replayer;
	struct player *player = &replayer->player;
	const char *limit;

	replayer_restore(replayer, replayer->start, false);
	player->log = NULL;
	player->log_count = 0;
	player->logs = true;
	world_enter(replayer->world, play_path, explorer, &limit);
	player->logs = false;
	*count = player->log_count;
	return player->log;
}
