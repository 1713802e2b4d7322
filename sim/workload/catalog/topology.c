/* See topology.h. The neighbours have the same order as in maelstrom.workload.broadcast. */
#include "sim/workload/catalog/topology.h"

#include <assert.h>
#include <string.h>

/* An index past the last node adds nothing. */
static void add_neighbour(json_t *neighbours, json_t *node_ids, size_t index)
{
	if (index < json_array_size(node_ids))
		json_array_append(neighbours, json_array_get(node_ids, index));
}

/* The nodes fill the rows of the smallest square that holds them all. */
static void add_grid(json_t *neighbours, json_t *node_ids, size_t node)
{
	size_t side = 1;

	while (side * side < json_array_size(node_ids))
		side++;
	add_neighbour(neighbours, node_ids, node + side);
	if (node >= side)
		add_neighbour(neighbours, node_ids, node - side);
	if ((node + 1) % side)
		add_neighbour(neighbours, node_ids, node + 1);
	if (node % side)
		add_neighbour(neighbours, node_ids, node - 1);
}

/* The nodes are in breadth-first order. A line is a tree with one child per node. */
static void add_tree(json_t *neighbours, json_t *node_ids, size_t node, size_t children)
{
	if (node)
		add_neighbour(neighbours, node_ids, (node - 1) / children);
	for (size_t child = 1; child <= children; child++)
		add_neighbour(neighbours, node_ids, node * children + child);
}

static json_t *neighbours_of(const char *name, json_t *node_ids, size_t node)
{
	json_t *neighbours = json_array();

	if (!strcmp(name, "grid")) {
		add_grid(neighbours, node_ids, node);
	} else if (!strcmp(name, "line")) {
		add_tree(neighbours, node_ids, node, 1);
	} else if (!strcmp(name, "total")) {
		json_array_extend(neighbours, node_ids);
		json_array_remove(neighbours, node);
	} else {
		assert(!strncmp(name, "tree", strlen("tree")));
		const char digit = name[strlen("tree")];

		add_tree(neighbours, node_ids, node, digit ? (size_t)(digit - '0') : 2);
	}
	return neighbours;
}

json_t *catalog_topology(const char *name, json_t *node_ids)
{
	json_t *topology = json_object();

	/* Maelstrom's line of one node omits that node. */
	if (json_array_size(node_ids) == 1 && !strcmp(name, "line"))
		return topology;
	for (size_t node = 0; node < json_array_size(node_ids); node++)
		json_object_set_new(topology, json_string_value(json_array_get(node_ids, node)),
				    neighbours_of(name, node_ids, node));
	return topology;
}
