/*
 * Gives each group of a cluster its settings: the shared section `server`, with the keys of the
 * group's own `server` in their place. The two are merged as YAML trees, so each key of the section
 * can differ between groups, and an error names the line that the user wrote.
 */
#include <assert.h>
#include <fnmatch.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text.h"
#include "sim/scenario/server.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/placeholders.h"

/* A group adds entries to these mappings. It replaces every other key as a whole. */
static const char *const merged_keys[] = {"env",      "files", "vars",     "ports",
					  "survives", "cost",  "commands", NULL};
/* Only the last group has clients. */
static const char *const client_keys[] = {"client", "workload", NULL};

/* Copies the entries of the mapping `own` into `merged`. */
static void override(struct node *merged, const struct node *own, bool is_section)
{
	for (const struct node *entry = own->first; entry; entry = entry->next) {
		struct node *shared = tree_key(merged, entry->text);

		if (shared && is_section && text_is_among(entry->text, merged_keys) &&
		    shared->value->kind == NODE_MAP && entry->value->kind == NODE_MAP) {
			override(shared->value, entry->value, false);
			continue;
		}
		if (shared)
			tree_remove(merged, shared);
		tree_append(merged, tree_copy(entry, NULL));
	}
}

static void remove_client_keys(struct reading *reading, struct node *merged, const struct node *own)
{
	for (const char *const *name = client_keys; *name; name++) {
		if (tree_key(own, *name))
			refuse(reading, tree_key(own, *name),
			       "%s: only the last group has clients; move this key there, or make "
			       "this group the last one",
			       *name);
		if (tree_key(merged, *name))
			tree_remove(merged, tree_key(merged, *name));
	}
}

/* Reports the keys of a group that only a simulated protocol can have. */
static void check_keys(struct reading *reading, const struct node *map, bool is_last)
{
	static const char *const simulated[] = {"protocol", "exec", NULL};
	static const char *const relations[] = {"on", "asks", NULL};

	for (const struct node *entry = map->first; entry; entry = entry->next)
		if (text_is_among(entry->text, simulated))
			refuse(reading, entry,
			       "%s: a cluster cannot mix servers with simulated protocols; "
			       "accepted: a server in each group",
			       entry->text);
		else if (text_is_among(entry->text, relations))
			refuse(reading, entry,
			       "%s: groups of servers have their own machines, and can all connect "
			       "to each other; remove this key",
			       entry->text);
		else if (!is_last && strcmp(entry->text, "app") == 0)
			refuse(reading, entry,
			       "app: only the last group has clients; remove this key");
}

/* A group may be named coordinator, because servers never have that role. */
static bool is_reserved_target(const char *name)
{
	return names_target(name) && strcasecmp(name, target_names[TARGET_COORDINATOR]) != 0 &&
	       fnmatch("@(incumbent|followers|follower+([0-9]))", name, FNM_EXTMATCH) != 0;
}

/* Stores the group's name and nodes in its settings. read_section() reports an invalid size. */
static void locate(struct reading *reading, const struct node *map, json_t *settings,
		   unsigned *first)
{
	const struct node *name = tree_find(map, "group"), *nodes = tree_find(map, "nodes");
	struct cluster_group parsed = {.nodes = 1};
	char shown[QUOTE_MAX];

	if (!name || name->kind != NODE_TEXT)
		refuse(reading, name ? name : map,
		       "group: each group of servers needs a name, such as group: store");
	else if (!placeholders_group_name_is_free(name->text) || is_reserved_target(name->text))
		refuse(reading, name,
		       "group: \"%s\" cannot be used in placeholders and fault targets; accepted: "
		       "a letter and then letters, digits and _, other than the name of a node, a "
		       "role or a placeholder",
		       quote(name->text, shown));
	else
		json_object_set_new(settings, "group", json_string(name->text));
	if (nodes && nodes->kind == NODE_TEXT)
		value_read(key_named(IN_CLUSTER, "nodes"), nodes->text, &parsed);
	json_object_set_new(settings, "first_node", json_integer(*first));
	json_object_set_new(settings, "group_size", json_integer(parsed.nodes));
	*first += parsed.nodes;
}

/* Returns the group's merged section, or NULL after an error. */
static struct node *merge(struct reading *reading, const struct node *map, unsigned index)
{
	struct server *server = reading->scenario->server;
	const struct node *own = tree_find(map, "server");
	const unsigned count = reading->scenario->group_count, errors = reading->complaints->count;

	if (count > 1)
		check_keys(reading, map, index + 1 == count);
	if (own)
		expect_section(reading, "server", own, IN_SERVER);
	if (reading->complaints->count != errors)
		return NULL;
	struct node *merged = tree_copy(server->tree, NULL);

	if (own) {
		server->groups[index].written = tree_copy(own, NULL);
		override(merged, own, true);
	}
	if (own || count > 1) { /* A missing key is reported at the group. */
		merged->line = (own ? own : map)->line;
		merged->column = (own ? own : map)->column;
	}
	if (index + 1 < count)
		remove_client_keys(reading, merged, own);
	return merged;
}

/* Sets `settings` of the server unless there is an error. It stops at the first invalid group,
 * because an error in the shared section would be reported for each. */
static void read_settings(struct reading *reading, const struct node *map)
{
	struct server *server = reading->scenario->server;
	const unsigned count = reading->scenario->group_count, errors = reading->complaints->count;
	json_t *earlier = json_array();
	unsigned first = 0;

	for (unsigned i = 0; i < count && reading->complaints->count == errors;
	     i++, map = map->next) {
		server->groups[i].merged = merge(reading, map, i);
		if (!server->groups[i].merged)
			break;
		json_t *settings = server_read_section(reading, IN_SERVER,
						       server->groups[i].merged);

		if (count > 1)
			locate(reading, map, settings, &first);
		if (i + 1 < count)
			json_array_append(earlier, settings);
		else if (reading->complaints->count == errors)
			server->settings = json_incref(settings);
		json_decref(settings);
	}
	if (server->settings && count > 1)
		json_object_set(server->settings, "groups", earlier);
	json_decref(earlier);
}

void server_read_groups(struct reading *reading, const struct node *first)
{
	struct scenario *scenario = reading->scenario;
	const struct node *own = NULL, *map = first;
	bool all_maps = true;

	assert(scenario->group_count > 0);
	for (unsigned i = 0; i < scenario->group_count; i++, map = map->next) {
		all_maps &= map->kind == NODE_MAP;
		if (!own && map->kind == NODE_MAP)
			own = tree_key(map, "server");
	}
	if (own && !scenario->server) {
		scenario->server = array_new(1, sizeof(*scenario->server));
		scenario->server->tree = tree_new(NODE_MAP, NULL, own);
	}
	struct server *server = scenario->server;

	if (!server || !server->tree)
		return;
	if (!server->maelstrom) {
		if (all_maps)
			read_settings(reading, first);
	} else if (own || scenario->group_count > 1) {
		refuse(reading, own ? own : first,
		       "cluster: the section `maelstrom` describes all nodes; accepted: one group, "
		       "without `server`");
		json_decref(server->settings);
		server->settings = NULL;
	} else {
		server->groups[0].merged = tree_copy(server->tree, NULL);
	}
}
