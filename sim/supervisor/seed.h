/*
 * The files that the commands of `server.seed` produce. The commands run on a machine of their own,
 * whose randomness and clocks are fixed. A successful preparation adds nothing to the reply, so a
 * run does not depend on whether the files were cached.
 */
#ifndef SIM_SUPERVISOR_SEED_H
#define SIM_SUPERVISOR_SEED_H

#include "sim/supervisor/node.h"

/* Returns the files for the group of `node`, in a cluster of `node_count` nodes. The commands run
 * unless the cache has their result for the same texts and the same host files. Those host files
 * count as inputs of the current run. Returns NULL after adding an effect that ends the run. */
struct seed *seed_acquire(const struct host *host, unsigned node, unsigned node_count);
/* Call it after freeing the file systems that have a copy. Accepts NULL. */
void seed_release(struct seed *seed);

/* Copies the files to a node, after programs_install(). Returns false after adding the effect
 * `error`. */
bool seed_install(const struct seed *seed, struct supervised_node *node);

#endif
