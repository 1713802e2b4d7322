/* Jepsen's options that name the nodes: --nodes-file, --nodes and --node. */
#ifndef SIM_CLI_MAELSTROM_NODES_H
#define SIM_CLI_MAELSTROM_NODES_H

#include "sim/base/text_buffer.h"
#include "sim/cli/commands/maelstrom_scenario.h"

/* It starts zeroed. */
struct maelstrom_nodes {
	const char *file, *list; /* Of --nodes-file and --nodes. */
	struct text singles;     /* Of each --node, each followed by a comma. */
	json_t *ids;             /* The names of a test's nodes, after maelstrom_nodes_resolve(). */
};

/* Joins the three options in Jepsen's order, unless `options->nodes` overrides them. Sets the
 * members of `options` that describe the nodes, which then point into `nodes`. Returns
 * STATUS_GO_ON, or prints an error. */
int maelstrom_nodes_resolve(struct maelstrom_nodes *nodes, struct maelstrom_options *options);
void maelstrom_nodes_free(struct maelstrom_nodes *nodes);

#endif
