/*
 * Load shedding for the commit protocols. Each retry of a client starts another attempt, and each
 * timeout resends a message, so the backlog of a saturated node would grow many times faster than
 * its load.
 *
 * A node is overloaded if its message to itself has not arrived within a timeout. For a while, it
 * then rejects requests as busy and resends no Execute.
 */
#ifndef PROTOCOLS_COMMON_OVERLOAD_H
#define PROTOCOLS_COMMON_OVERLOAD_H

#include "protocols/common/work.h"

struct commit_node;

/* Returns whether the node is shedding load now. */
bool overload_sheds(const struct env *env, const struct commit_node *node);

/* The hook `skips_resend`. It also detects the overload. */
bool overload_skips_resend(struct env *env, struct work *work, const struct job *job);

#endif
