/* Connects the section `server` to the cluster, and checks it against the rest of the scenario. */
#include "sim/scenario/server.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/memory.h"
#include "sim/external/external.h"
#include "sim/scenario/client/client.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/supervisor/placeholders.h"
#include "sim/supervisor/settings.h"

void server_free(struct server *server)
{
	if (!server)
		return;
	tree_free(server->tree);
	json_decref(server->settings);
	free(server);
}

/* Returns the value of a key of the section, or else the section. */
static const struct node *place(const struct server *server, const char *key)
{
	const struct node *value = tree_find(server->tree, key);

	return value ? value : server->tree;
}

/* ---- The protocol ---------------------------------------------------------------------------- */

static bool may_adopt(struct reading *reading, const struct node *map)
{
	const struct server *server = reading->scenario->server;
	const char *name = settings_text(server->settings, "name");
	unsigned errors = reading->complaints->count;

	if (reading->scenario->group_count > 1)
		refuse(reading, map, "cluster: found several groups; accepted with `server`: one");
	if (tree_key(map, "exec"))
		refuse(reading, tree_key(map, "exec"),
		       "exec: the section `server` describes the nodes already; remove one of "
		       "them");
	if (registry_protocol_name_is_taken(name))
		refuse(reading, place(server, "name"),
		       "name: \"%s\" is the name of another protocol; choose another one", name);
	if (settings_number(server->settings, "shortest_timeout") >
	    settings_number(server->settings, "timeout"))
		refuse(reading, place(server, "shortest_timeout"),
		       "shortest_timeout: it is longer than server.timeout; accepted: at most "
		       "that");
	return reading->complaints->count == errors;
}

bool server_could_serve(const struct scenario *scenario, const struct cluster_group *group,
			const struct app *app)
{
	return group->is_server && !scenario->server->maelstrom && !scenario_workload(scenario) &&
	       (app == app_named("register") || app == app_named("kv"));
}

/* Stores the client's default workload in the settings. Returns whether there is a workload. */
static bool adopt_workload(struct reading *reading, const struct node *map,
			   struct cluster_group *group)
{
	json_t *settings = reading->scenario->server->settings;
	const char *implied = tree_key(map, "app") ? NULL : settings_default_workload(settings);

	if (implied && !settings_workload(settings))
		json_object_set_new(settings, "workload", json_string(implied));
	if (!settings_workload(settings))
		return false;
	maelstrom_adopt_app(reading, map, group);
	return true;
}

void server_adopt(struct reading *reading, const struct node *map, struct cluster_group *group)
{
	const struct server *server = reading->scenario->server;
	const struct node *app = tree_find(map, "app");
	bool lists = app && app->kind == NODE_TEXT && !strcmp(app->text, "kv");
	char why[EXTERNAL_WHY_MAX];

	group->is_server = true;
	group->app = app_named("register");
	if (!server->settings || !may_adopt(reading, map))
		return;
	if (!server->maelstrom && adopt_workload(reading, map, group))
		lists = group->app == app_named("kv");
	json_object_set_new(server->settings, "app", json_string(lists ? "kv" : "register"));
	if (reading->scenario->directory)
		json_object_set_new(server->settings, "directory",
				    placeholders_literal(reading->scenario->directory));
	if (server->maelstrom)
		maelstrom_adopt(reading, map, group);
	char *settings = memory_checked(json_dumps(server->settings, JSON_COMPACT));
	char *declarations = settings_declarations(server->settings);

	group->protocol = external_server(settings, declarations, reading->scenario->directory,
					  why);
	if (!group->protocol)
		refuse(reading, server->tree, "server: %s", why);
	free(settings);
	free(declarations);
}

/* ---- Checks ---------------------------------------------------------------------------------- */

/* Reports the first error in each text below `node`. */
static void check_placeholders(struct reading *reading, struct placeholder_scope *scope,
			       const char *what, const struct node *node)
{
	const struct node *files = tree_find(reading->scenario->server->tree, "files");

	for (const struct node *item = node->first; item; item = item->next)
		if (node != files || item->value->kind != NODE_MAP) /* That is a literal file. */
			check_placeholders(reading, scope, item->value ? item->text : what,
					   item->value ? item->value : item);
	if (node->kind != NODE_TEXT || !strstr(node->text, "{{"))
		return;
	json_t *text = json_string_nocheck(node->text), *expanded = json_null();

	for (scope->node = 0; expanded && scope->node < scope->node_count; scope->node++)
		json_decref(expanded = placeholders_expand(scope, text));
	if (!expanded)
		refuse(reading, node, "%s: %s%s", what, scope->why,
		       files && tree_contains(files, node)
			       ? "; for a file without placeholders, write {literal: TEXT}"
			       : "");
	json_decref(text);
}

static void check_node_name(struct reading *reading, const char *what, const struct node *name)
{
	unsigned count = scenario_nodes(reading->scenario), node;

	if (placeholders_scan_node(name->text, &node) && node >= count)
		refuse(reading, name, "%s: the cluster has no node %s; accepted: n1 to n%u", what,
		       name->text, count);
}

static void check_node_names(struct reading *reading, const struct node *tree)
{
	const struct node *processes = tree_find(tree, "processes");

	for (const struct node *item = processes ? processes->first : NULL; item;
	     item = item->next) {
		const struct node *nodes = tree_find(item, "nodes");

		for (const struct node *name = nodes ? nodes->first : NULL; name; name = name->next)
			check_node_name(reading, "nodes", name);
	}
}

static void check_operations(struct reading *reading, const struct node *root,
			     const struct client_config *config)
{
	static const char *const names[][CLIENT_OPS] = {{"read", "write", "cas", "", ""},
							{"get", "put", "cas", "append", "delete"}};
	const struct scenario *scenario = reading->scenario;
	const struct app *app = asked_group(scenario)->app;

	for (unsigned i = 0; i < operation_count(app); i++)
		for (unsigned op = 0; op < CLIENT_OPS; op++)
			if (scenario->workload.weight[i] &&
			    !strcmp(app->operations[i].name, names[app->model == &model_kv][op]) &&
			    !client_config_supports(config, (enum client_op)op))
				refuse(reading, place_in(root, "workload", "mix"),
				       "mix: the server's client cannot perform \"%s\"; accepted: "
				       "a "
				       "workload.mix without it",
				       app->operations[i].name);
}

static void check_client(struct reading *reading, const struct node *root)
{
	const struct scenario *scenario = reading->scenario;
	struct server *server = scenario->server;
	struct node *client = tree_find(server->tree, "client");
	struct client_config_error error;

	if (!client && scenario->workload.clients)
		refuse_missing(reading, key_named(IN_SERVER, "client"), server->tree);
	for (unsigned node = 0; client && node < scenario_nodes(scenario); node++) {
		if (!server_client_check(reading, client, node))
			return;
		struct client_config *config = settings_client(server->settings, node,
							       scenario_nodes(scenario), &error);

		if (!config) {
			const struct node *at = error.key[0] ? tree_path_find(client, error.key)
							     : NULL;

			refuse(reading, at ? at : client, "client%s%s: %s", error.key[0] ? "." : "",
			       error.key, error.text);
			return;
		}
		if (node == 0 && !scenario_workload(scenario))
			check_operations(reading, root, config);
		client_config_free(config);
	}
}

static void check_upgrades(struct reading *reading, const struct node *root)
{
	static const char problem[] = "upgrade: the nodes have no second version; accepted: a "
				      "scenario with the key server.upgrade";
	const struct scenario *scenario = reading->scenario;

	for (unsigned i = 0; i < scenario->group_count; i++)
		if (external_machine_model(scenario->groups[i].protocol).upgrades)
			return;
	for (unsigned i = 0; i < scenario->fault_count; i++)
		if (scenario->faults[i].kind == FAULT_UPGRADE) {
			refuse(reading, place_in(root, "faults", NULL), problem);
			break;
		}
	for (unsigned i = 0; i < scenario->nemesis_count; i++)
		if (scenario->nemeses[i].weight[FAULT_UPGRADE]) {
			refuse(reading, place_in(root, "nemesis", NULL), problem);
			break;
		}
}

void server_check(struct reading *reading, const struct node *root)
{
	static const char *const expanded[] = {"vars",      "command", "upgrade", "env",   "files",
					       "processes", "seed",    "setup",   "client"};
	const struct server *server = reading->scenario->server;
	unsigned errors = reading->complaints->count;

	check_upgrades(reading, root);
	if (!server)
		return;
	struct placeholder_scope scope = {.settings = server->settings,
					  .node_count = scenario_nodes(reading->scenario)};

	/* An error in a variable would be reported again at each use. */
	for (size_t i = 0; i < sizeof(expanded) / sizeof(expanded[0]); i++) {
		const struct node *node = tree_find(server->tree, expanded[i]);

		scope.in_client = i == 0 || !strcmp(expanded[i], "client");
		if (node)
			check_placeholders(reading, &scope, expanded[i], node);
		if (i == 0 && reading->complaints->count != errors)
			return;
	}
	check_node_names(reading, server->tree);
	if (scenario_workload(reading->scenario))
		maelstrom_check(reading, root);
	if (!server->maelstrom && reading->complaints->count == errors)
		check_client(reading, root);
}
