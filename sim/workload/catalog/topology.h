/* The neighbours that the workload `broadcast` suggests to each node. */
#ifndef SIM_WORKLOAD_CATALOG_TOPOLOGY_H
#define SIM_WORKLOAD_CATALOG_TOPOLOGY_H

#include <jansson.h>

/* Returns a new object that maps each of `node_ids` to an array of its neighbours. `name` is grid,
 * line, total, tree, or treeN for a tree with N children per node. */
json_t *catalog_topology(const char *name, json_t *node_ids);

#endif
