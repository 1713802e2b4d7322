/*
 * See client.h. Any value of a client may contain placeholders, even its `type`, so the keys
 * are checked after the rest of the scenario, once for each node. The supervisor replaces the
 * placeholders again and uses the text as it is. Numbers and choices therefore have one spelling.
 */
#include "sim/scenario/client/client.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/scenario/json_schema.h"
#include "sim/scenario/server.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/placeholders.h"

/* In the order of the choices of `type`. */
static const enum section type_sections[] = {IN_HTTP,    IN_ETCD,     IN_REDIS, IN_ZOOKEEPER,
					     IN_PROGRAM, IN_POSTGRES, IN_MYSQL};

enum { CLIENT_TYPES = sizeof(type_sections) / sizeof(*type_sections) };

/* Returns the index of `text` among the key's choices, or -1. */
static int find_choice(const struct key *key, const char *text)
{
	for (int i = 0; key->choices[i]; i++)
		if (strcmp(key->choices[i], text) == 0)
			return i;
	return -1;
}

/* ---- The mapping ----------------------------------------------------------------------------- */

/* Converts an expanded value to a tree, whose nodes have the positions of the `written` value. */
static struct node *tree_of(json_t *value, const struct node *written)
{
	if (json_is_string(value))
		return tree_new(NODE_TEXT, json_string_value(value), written);
	struct node *tree = tree_new(json_is_array(value) ? NODE_LIST : NODE_MAP, NULL, written);
	const char *name;
	json_t *member;

	/* A variable may expand to very many items, and tree_append() takes linear time. */
	for (struct node **end = &tree->first; tree->count < json_array_size(value);
	     end = &(*end)->next)
		*end = tree_of(json_array_get(value, tree->count++), written);
	json_object_foreach (value, name, member) {
		const struct node *key = tree_key(written, name);
		struct node *entry = tree_new(NODE_TEXT, name, key ? key : written);

		/* The limits of a command apply to its words as they were written. */
		if (key && strcmp(name, "command") == 0)
			entry->value = tree_copy(key->value, NULL);
		else
			entry->value = tree_of(member, key ? key->value : written);
		tree_append(tree, entry);
	}
	return tree;
}

/* Removes `type` from `client`, and checks the other keys against the section of that type. */
static void check_keys(struct reading *reading, struct node *client)
{
	const struct key *key = key_named(IN_CLIENT, "type");

	if (!expect_section(reading, "client", client, IN_CLIENT))
		return;
	struct node *type = tree_key(client, key->name);

	if (!type) {
		refuse_missing(reading, key, client);
	} else if (read_key(reading, key, type->value, NULL)) {
		int index = find_choice(key, type->value->text);

		assert(index >= 0);
		assert(index < CLIENT_TYPES);
		tree_remove(client, type);
		json_decref(server_read_section(reading, type_sections[index], client));
	}
}

bool server_client_check(struct reading *reading, const struct node *written, unsigned node)
{
	json_t *settings = reading->scenario->server->settings;
	struct placeholder_scope scope = {settings, node, scenario_nodes(reading->scenario), true,
					  ""};
	json_t *mapping = placeholders_expand(&scope, json_object_get(settings, "client"));
	unsigned errors = reading->complaints->count;

	if (!mapping) {
		refuse(reading, written, "client: %s", scope.why);
		return false;
	}
	struct node *client = tree_of(mapping, written);

	check_keys(reading, client);
	tree_free(client);
	json_decref(mapping);
	return reading->complaints->count == errors;
}

/* ---- Values ---------------------------------------------------------------------------------- */

const char *read_client_number(const struct key *key, const char *text, void *base)
{
	long long number = strtoll(text, NULL, 10);

	(void)base;
	if (text[strspn(text, "0123456789")])
		return "is not written in digits alone";
	return number < key->min || number > key->max ? "is out of range" : NULL;
}

const char *read_client_choice(const struct key *key, const char *text, void *base)
{
	(void)base;
	return find_choice(key, text) < 0 ? "is unknown" : NULL;
}

bool read_client_choices(struct reading *reading, const struct key *key, const struct node *node,
			 void *base)
{
	const struct key part = key_of_part(key, key->name, 0);
	bool valid = expect_kind(reading, key->name, node, NODE_LIST);

	for (const struct node *item = node->first; valid && item; item = item->next)
		valid = read_key(reading, &part, item, base);
	return valid;
}

static bool expect_text(struct reading *reading, const char *name, const struct node *node)
{
	return expect_like(reading, name, node, NODE_TEXT,
			   "text; put it in quotes if it starts with { or [");
}

bool read_client_text(struct reading *reading, const struct key *key, const struct node *node,
		      void *base)
{
	(void)base;
	return expect_text(reading, key->name, node);
}

bool read_client_texts(struct reading *reading, const struct key *key, const struct node *node,
		       void *base)
{
	bool valid = true;

	if (node->kind != NODE_LIST)
		return read_client_text(reading, key, node, base);
	for (const struct node *item = node->first; valid && item; item = item->next)
		valid = expect_text(reading, key->name, item);
	return valid;
}

bool read_client_headers(struct reading *reading, const struct key *key, const struct node *node,
			 void *base)
{
	bool valid = expect_kind(reading, key->name, node, NODE_MAP);

	(void)base;
	for (const struct node *entry = node->first; valid && entry; entry = entry->next)
		valid = expect_text(reading, entry->text, entry->value);
	return valid;
}

/* ---- JSON Schema ----------------------------------------------------------------------------- */

/* Takes `rules`. */
static json_t *or_placeholder(json_t *rules)
{
	return json_any_of(rules, json_matching(".*[{][{].*"));
}

json_t *schema_of_client(const struct key *key)
{
	const struct key *type = key_named(IN_CLIENT, "type");
	json_t *mapping = schema_of_section(key), *cases = json_array();

	for (unsigned i = 0; i < CLIENT_TYPES; i++) {
		json_t *keys = schema_of_section(&(struct key){.inner = type_sections[i]});

		put(json_object_get(keys, "properties"), type->name, json_object());
		json_array_append_new(cases,
				      json_pack("{s:{s:[s], s:{s:{s:s}}}, s:o}", "if", "required",
						type->name, "properties", type->name, "const",
						type->choices[i], "then", keys));
	}
	put(mapping, "additionalProperties", json_true());
	put(mapping, "allOf", cases);
	return json_any_of(json_of_value(type), mapping);
}

json_t *schema_of_client_number(const struct key *key)
{
	json_t *number = json_pack("{s:s, s:I, s:I}", "type", "integer", "minimum",
				   (json_int_t)key->min, "maximum", (json_int_t)key->max);

	return or_placeholder(json_any_of(number, json_matching("[0-9]+")));
}

json_t *schema_of_client_choice(const struct key *key)
{
	return or_placeholder(schema_of_choice(key));
}

json_t *schema_of_client_choices(const struct key *key)
{
	return json_pack("{s:s, s:o}", "type", "array", "items", schema_of_client_choice(key));
}

/* Other YAML readers take some plain scalars for numbers, booleans or null. */
json_t *schema_of_client_text(const struct key *key)
{
	(void)key;
	return json_pack("{s:[s s s s]}", "type", "string", "number", "boolean", "null");
}

json_t *schema_of_client_texts(const struct key *key)
{
	return json_any_of(
		schema_of_client_text(key),
		json_pack("{s:s, s:o}", "type", "array", "items", schema_of_client_text(key)));
}

json_t *schema_of_client_headers(const struct key *key)
{
	return json_pack("{s:s, s:{}, s:{s:o}}", "type", "object", "properties",
			 "patternProperties", ".", schema_of_client_text(key));
}
