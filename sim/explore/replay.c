/* See replay.h. This file sets up the simulator, and numbers the messages. */
#include "sim/base/array.h"
#include "sim/check/invariants/monitors.h"
#include "sim/explore/replayer.h"
#include "sim/plugin/plugin.h"

/* ---- The simulator --------------------------------------------------------------------------- */

static bool note_violation(void *context, const struct violation *violation)
{
	struct explorer *explorer = context;

	if (!explorer->replayer->violated &&
	    checker_set_has(explorer->applicable, violation->judge)) {
		explorer->replayer->violated = true;
		explorer->violation = *violation;
	}
	return true;
}

bool replay_open(struct explorer *explorer)
{
	struct replayer *replayer = explorer->replayer = array_new(1, sizeof(*replayer));

	table_open(&replayer->legal_histories);
	replayer->theatre = theatre_open(ARENA_BASE);
	replayer->world = theatre_world(replayer->theatre);
	/* As in ordinary runs, the memory checks are for plug-ins. */
	replayer->options = (struct run_options){.seed = 1,
						 .closely = plugin_path(0) != NULL,
						 .goes_on = note_violation,
						 .goes_on_context = explorer};
	struct stepper *stepper = run_begin_stepped(replayer->theatre, explorer->model->scenario,
						    &replayer->options, &replayer->result);
	struct world *world = replayer->world;

	replayer->digester = digester_open(world);
	if (!stepper)
		return false;
	replayer->player = (struct player){.explorer = explorer, .stepper = stepper};
	replayer->above = (struct above){.observer = world->above->observer,
					 .answered = world->above->answered};
	world->above = &replayer->above;
	stepper->choose = player_choose;
	stepper->interrupt = player_interrupt;
	stepper->context = &replayer->player;
	stepper->fresh_memory = true;
	stepper_take_reads(stepper);
	custom_monitors_hide_time(world);
	explorer->custom = custom_monitors_checkers(world);
	explorer->applicable = model_checkers(explorer->model, explorer->custom);
	explorer->checks_every_event = custom_monitors_check_every_event(world);
	explorer->monitored = custom_monitors_observations(world);
	if (!explorer->model->counts_writes) {
		replayer->unmarked_start = world_snapshot(world);
		stepper_mark_tickets(stepper);
	}
	replayer->start = world_snapshot(world);
	return true;
}

void replay_close(struct explorer *explorer)
{
	struct replayer *replayer = explorer->replayer;

	digester_close(replayer->digester);
	theatre_close(replayer->theatre);
	table_close(&replayer->legal_histories);
	free(replayer->anchor_path.moves);
	free(replayer->chain);
	free(replayer->player.packed.bytes);
	free(replayer);
}

void replayer_restore(struct replayer *replayer, struct snapshot *snapshot, bool alone)
{
	struct player *player = &replayer->player;

	world_restore(replayer->world, snapshot);
	replayer->violated = replayer->diverged = false;
	player->explorer->replays++;
	player->alone = alone;
	player->last_sent = player->stepper->last_sent
				    ? arena_at(&replayer->world->arena, player->stepper->last_sent)
				    : NULL;
	if (alone)
		events_attach(&replayer->recorder, replayer->world, player->explorer->monitored);
}

[[noreturn]] void replayer_fail(struct explorer *explorer, const char *limit)
{
	if (strcmp(limit, "nondeterminism") != 0)
		snprintf(explorer->failure, EXPLORE_TEXT_MAX, "the limit '%s' was reached", limit);
	else
		snprintf(explorer->failure, EXPLORE_TEXT_MAX,
			 "the same inputs led to two different states; the protocol may depend on "
			 "addresses or uninitialized memory, which `ordeal fuzz` can locate");
	search_abort(explorer, SEARCH_FAILED);
}

static void note_reads(struct explorer *explorer, unsigned reads)
{
	struct explore_model *model = explorer->model;
	bool changes = (reads & STEPPER_READ_CLOCK && !model->reads_clock) ||
		       (reads & STEPPER_READ_CLUSTER_ID && !model->reads_cluster_id);

	model->reads_clock |= (reads & STEPPER_READ_CLOCK) != 0;
	model->reads_cluster_id |= (reads & STEPPER_READ_CLUSTER_ID) != 0;
	model->reads_heal |= (reads & STEPPER_READ_HEAL) != 0;
	if (changes)
		search_abort(explorer, SEARCH_MODEL_CHANGED);
}

bool replayer_enter(struct explorer *explorer, void (*body)(struct world *, void *))
{
	struct replayer *replayer = explorer->replayer;
	const char *limit;
	enum outcome outcome = world_enter(replayer->world, body, explorer, &limit);

	note_reads(explorer, stepper_take_reads(replayer->player.stepper));
	if (!replayer->violated && (outcome == RAN_LIMIT || replayer->diverged))
		replayer_fail(explorer, limit ? limit : "nondeterminism");
	return outcome != RAN_FAILED;
}

/* ---- Messages -------------------------------------------------------------------------------- */

static bool has_marked_ticket(const struct text *bytes)
{
	const uint32_t mark = MARKED_TICKETS >> 32;

	return memmem(bytes->bytes, bytes->size, &mark, sizeof(mark)) != NULL;
}

uint32_t replayer_number_message(struct explorer *explorer, const struct env_message *sent,
				 struct message message)
{
	struct player *player = &explorer->replayer->player;

	message.digest = player_pack(player, sent);
	uint32_t id = table_find(&explorer->message_ids, message.digest)->value;

	if (id && message.operation < explorer->messages[id].operation)
		explorer->messages[id].operation = message.operation;
	if (id)
		return id;
	if (!explorer->model->counts_writes && has_marked_ticket(&player->packed)) {
		explorer->model->counts_writes = true;
		search_abort(explorer, SEARCH_MODEL_CHANGED);
	}
	if (explorer->message_count > INPUT_ARGUMENT)
		replayer_fail(explorer, "distinct messages");
	message.request = message.number ? command_digest(sent->body, sent->size) : 0;
	message.packed = explorer->message_bytes.size;
	message.to = (process_id)sent->to;
	message.from = (process_id)(sent->from < CLIENT_FIRST ? sent->from : sent->to);
	text_append(&explorer->message_bytes, player->packed.bytes, player->packed.size);
	id = (uint32_t)explorer->message_count++;
	explorer->messages = array_reserve(explorer->messages, id, 1, sizeof(message));
	explorer->messages[id] = message;
	return table_put(&explorer->message_ids, message.digest, id)->value;
}
