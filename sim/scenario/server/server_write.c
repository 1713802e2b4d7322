/* The canonical text and the JSON Schema of the section `server` and of `host_files`. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/path.h"
#include "sim/scenario/json_schema.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/server.h"
#include "sim/scenario/stored/old_defaults.h"
#include "sim/scenario/yaml/tree_edit.h"

/* The text has only the keys that the file states, even if they have their defaults. */
static void write_section(const struct writing *to, const struct node *tree, struct text *out)
{
	for (const struct key *key = NULL; (key = key_next(to->key->inner, key));)
		if (tree_key(tree, key->name) &&
		    !old_default_was_added(&(struct writing){to->scenario, key, NULL, to->lead}))
			tree_write_entry(tree_key(tree, key->name), (int)strlen(to->lead) - 1, out);
}

void emit_server(const struct writing *to, struct text *out)
{
	const struct server *server = to->scenario->server;
	const struct cluster_group *group = to->key->section == IN_CLUSTER ? to->base : NULL;

	if (server && !server->maelstrom)
		write_section(to,
			      group ? server->groups[group - to->scenario->groups].written
				    : server->tree,
			      out);
}

void emit_maelstrom(const struct writing *to, struct text *out)
{
	if (to->scenario->server && to->scenario->server->maelstrom)
		write_section(to, to->scenario->server->tree, out);
}

/* Paths below the scenario's directory are relative, so that they stay valid if it moves. */
void emit_host_files(const struct writing *to, struct text *out)
{
	const char *named = to->scenario->directory;
	char *directory = to->scenario->host_files ? realpath(named ? named : ".", NULL) : NULL;
	struct text item = {0};
	const char *path;
	json_t *digest;

	json_object_foreach (to->scenario->host_files, path, digest) {
		const char *below = directory && directory[1] ? path_below(directory, path) : NULL;

		item.size = 0;
		text_add(&item, "%s %s%s", json_string_value(digest), below ? "./" : "",
			 below ? below : path);
		text_add(out, "%s- ", to->lead);
		tree_write_text(item.bytes, out);
	}
	free(item.bytes);
	free(directory);
}

/* ---- JSON Schema ----------------------------------------------------------------------------- */

/* Other YAML readers take some plain scalars for numbers or booleans. */
static json_t *scalar(void)
{
	return json_pack("{s:[s s s]}", "type", "string", "number", "boolean");
}

static json_t *array_of(json_t *item)
{
	return json_pack("{s:s, s:o}", "type", "array", "items", item);
}

static json_t *values_of(json_t *value)
{
	return json_pack("{s:s, s:{}, s:{s:o}, s:b}", "type", "object", "properties",
			 "patternProperties", ".", value, "additionalProperties", 0);
}

json_t *schema_of_server_command(const struct key *key)
{
	(void)key;
	return json_any_of(scalar(), array_of(scalar()));
}

json_t *schema_of_server_commands(const struct key *key)
{
	return json_any_of(scalar(), array_of(schema_of_server_command(key)));
}

json_t *schema_of_server_texts(const struct key *key)
{
	(void)key;
	return values_of(scalar());
}

json_t *schema_of_server_files(const struct key *key)
{
	(void)key;
	return values_of(
		json_any_of(scalar(), json_pack("{s:s, s:{s:o}, s:[s], s:b}", "type", "object",
						"properties", "literal", scalar(), "required",
						"literal", "additionalProperties", 0)));
}

json_t *schema_of_server_ports(const struct key *key)
{
	(void)key;
	return values_of(
		json_pack("{s:s, s:i, s:i}", "type", "integer", "minimum", 1, "maximum", 65535));
}

json_t *schema_of_server_nodes(const struct key *key)
{
	if (key->type == TYPE_MAELSTROM_NODE_IDS)
		return array_of(scalar());
	return array_of(key->type == TYPE_HOST_FILES ? json_typed("string")
						     : json_matching(A_NODE_RANGE));
}

json_t *schema_of_server_mapping(const struct key *key)
{
	(void)key;
	return json_typed("object");
}
