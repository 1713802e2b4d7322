/* The simulator of an explorer, which the three files of replay.h share. */
#ifndef SIM_EXPLORE_REPLAYER_H
#define SIM_EXPLORE_REPLAYER_H

#include "sim/explore/events.h"
#include "sim/explore/player.h"
#include "sim/explore/replay.h"

struct replayer {
	struct theatre *theatre;
	struct world *world;
	struct run_options options;
	struct run_result result;
	struct above above;
	struct event_recorder recorder;
	struct digester *digester;
	struct player player;
	struct snapshot *start, *anchor;
	struct snapshot *unmarked_start; /* With ordinary tickets; NULL if `start` has them. */
	struct path anchor_path;
	struct table legal_histories;
	bool violated;

	/* The arguments and results of the function that runs inside world_enter(). */
	struct move move;
	struct choice_tape tape;
	uint32_t *chain; /* The moves of one node. */
	uint32_t before;
	bool arrived, reads_nodes, diverged, audits_tickets;
	struct checker_state checkers;
	struct message request;
};

/* Goes back to a snapshot. See struct player for `alone`. */
void replayer_restore(struct replayer *replayer, struct snapshot *snapshot, bool alone);
/* Calls world_enter() with the explorer as the context. Returns false if protocol code crashed. */
bool replayer_enter(struct explorer *explorer, void (*body)(struct world *, void *));
/* Ends the search because of a limit, or of "nondeterminism". */
[[noreturn]] void replayer_fail(struct explorer *explorer, const char *limit);
/* Returns the number of a message. `message` has the members of a request, or is zeroed. */
uint32_t replayer_number_message(struct explorer *explorer, const struct env_message *sent,
				 struct message message);

#endif
