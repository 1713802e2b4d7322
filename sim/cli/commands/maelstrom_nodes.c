/* See maelstrom_nodes.h. It follows `parse-nodes` in jepsen.cli. */
#include "sim/cli/commands/maelstrom_nodes.h"

#include <stdlib.h>
#include <string.h>

#include "sim/base/input.h"
#include "sim/base/status.h"
#include "sim/maelstrom/node_ids.h"

enum { DEFAULT_NODES = 5, FILE_BYTES_MAX = 1 << 16 };

/* `names` is NULL if the option is absent. */
static int add_names(json_t *ids, const char *option, const char *names)
{
	static const char separators[] = ", \t\r\n";
	size_t before = json_array_size(ids);
	int status = STATUS_GO_ON;

	if (!names)
		return status;
	char *copy = copy_text(names), *rest = NULL;

	for (char *name = strtok_r(copy, separators, &rest); name && status == STATUS_GO_ON;
	     name = strtok_r(NULL, separators, &rest)) {
		const char *problem = maelstrom_node_ids_add(ids, name);

		if (problem)
			status = complain_of("--%s: the name \"%s\" %s", option, name, problem);
		else if (json_array_size(ids) > PROCESSES_MAX)
			status = complain_of("--%s: there are more than %d nodes", option,
					     PROCESSES_MAX);
	}
	free(copy);
	if (status == STATUS_GO_ON && json_array_size(ids) == before)
		return complain_of("--%s: expected at least one name, such as n1", option);
	return status;
}

static int add_file(json_t *ids, const char *path)
{
	struct input input;

	if (!path)
		return STATUS_GO_ON;
	if (!input_read(path, FILE_BYTES_MAX, &input))
		return complain_of("--nodes-file %s: %s", path, input.error);
	int status = add_names(ids, "nodes-file", input.text);

	free(input.text);
	return status;
}

static bool counts_from(const json_t *ids, unsigned first)
{
	json_t *consecutive = maelstrom_node_ids_from(first, (unsigned)json_array_size(ids));
	bool equal = json_equal(ids, consecutive);

	json_decref(consecutive);
	return equal;
}

int maelstrom_nodes_resolve(struct maelstrom_nodes *nodes, struct maelstrom_options *options)
{
	if (options->nodes || !(nodes->file || nodes->list || nodes->singles.size)) {
		options->first_node = !options->nodes && !options->fuzzing;
		nodes->ids = maelstrom_node_ids_from(
			options->first_node, options->nodes ? options->nodes : DEFAULT_NODES);
		return STATUS_GO_ON;
	}
	nodes->ids = json_array();
	int status = add_file(nodes->ids, nodes->file);

	if (status == STATUS_GO_ON)
		status = add_names(nodes->ids, "nodes", nodes->list);
	if (status == STATUS_GO_ON)
		status = add_names(nodes->ids, "node", nodes->singles.bytes);
	options->nodes = (unsigned)json_array_size(nodes->ids);
	options->first_node = !counts_from(nodes->ids, 0);
	options->node_ids = counts_from(nodes->ids, options->first_node) ? NULL : nodes->ids;
	return status;
}

void maelstrom_nodes_free(struct maelstrom_nodes *nodes)
{
	free(nodes->singles.bytes);
	json_decref(nodes->ids);
}
