/* Compares the digests of their state that the nodes of a server log: see `server.applied`. */
#ifndef SIM_CHECK_MONITORS_LOGGED_DIGESTS_H
#define SIM_CHECK_MONITORS_LOGGED_DIGESTS_H

#include "sim/check/check.h"

/* Reports a violation if the node's group has logged another digest for this index. Both are
 * compared as text. */
void logged_digests_note(struct world *world, process_id node, const char *index,
			 const char *digest);

#endif
