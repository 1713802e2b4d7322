/*
 * Reads the tree of a frame, in which the keys that the user has not fixed hold placeholders or
 * defaults. If those contradict the fixed keys, it searches for values that the reader accepts. For
 * example, `workload.rate` needs an open loop, and `cluster.voters: 7` needs seven nodes.
 */
#ifndef SIM_SEARCH_COMPLETION_H
#define SIM_SEARCH_COMPLETION_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* Like scenario_for_search(). `fixed` is the tree of the keys that must not change, and gains the
 * new values that the sampler must keep. The keys that the frame `inherited` fixes do not change
 * either, unless it is NULL. `complaints` must have no errors yet. */
struct scenario *completion_read(const char *path, const struct node *root, struct node *fixed,
				 const struct scenario *inherited, struct complaints *complaints);

#endif
