/*
 * The writes of which the network has duplicated a request or a redirect.
 *
 * A server may refuse one copy and execute another, so a refusal of such a write leaves its outcome
 * unknown. That excuse ends if every copy that has reached a server was refused.
 */
#ifndef SIM_WORLD_NETWORK_COPIES_H
#define SIM_WORLD_NETWORK_COPIES_H

#include "sim/world/world.h"

struct env_message;

/* Starts to follow the write of a request or a redirect that has just been duplicated. */
void copies_note_duplicate(struct world *world, const struct env_message *message);
/* Call these for each message that a node receives or sends, once any write has a copy. */
void copies_note_received(struct world *world, const struct env_message *message);
void copies_note_sent(struct world *world, const struct env_message *message);
/* A refusal of `forwarded` counts as one of `origin`, the write that a node has forwarded. */
void copies_note_forwarded(struct world *world, request_id forwarded, request_id origin);

bool copies_exist(const struct world *world, request_id write);
/* Returns whether a copy of the write, or of one that stands for it, may have taken effect. */
bool copies_may_take_effect(const struct world *world, request_id id);

#endif
