/* The names that programs have for the nodes. A list of them is an array of strings. */
#ifndef SIM_MAELSTROM_NODE_IDS_H
#define SIM_MAELSTROM_NODE_IDS_H

#include <jansson.h>

/* Returns a new list of `count` consecutive names. With a `first` of 0, they are n0, n1, ... */
json_t *maelstrom_node_ids_from(unsigned first, unsigned count);
/* Appends a user's name and returns NULL, or returns a static phrase such as "occurs twice". A
 * valid name can be a file's name. */
const char *maelstrom_node_ids_add(json_t *ids, const char *name);
/* Returns the index of a name, or -1. */
int maelstrom_node_ids_find(const json_t *ids, const char *name);

#endif
