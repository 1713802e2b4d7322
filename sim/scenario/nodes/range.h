/* The reader of a node, a client or a range of either: n2, c7, n1..n3 or c1..c100. */
#ifndef SIM_SCENARIO_NODES_RANGE_H
#define SIM_SCENARIO_NODES_RANGE_H

#include "sim/scenario/reader.h"

/* Patterns for the JSON Schema. Each also matches a single name. */
#define A_NODE_RANGE      "n[1-9][0-9]?( *[.][.] *n[1-9][0-9]?)?"
#define AN_ENDPOINT_RANGE A_NODE_RANGE "|c[1-9][0-9]{0,3}( *[.][.] *c[1-9][0-9]{0,3})?"

/* Both ends are included. They are both nodes or both clients, but need not exist in a cluster. */
struct endpoint_range {
	endpoint_t first, last;
};

/* Returns NULL, or the error as the rest of a sentence whose subject is the text. */
const char *range_parse(const char *text, struct endpoint_range *range);

/* Returns true after reporting at `place` that `text` has two dots, but is no valid range. Any
 * other invalid name is left to the caller, which knows the alternatives. */
bool range_refuse_malformed(struct reading *reading, const struct node *place, const char *text);

#endif
