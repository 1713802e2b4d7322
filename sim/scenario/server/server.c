/* Connects the section `server` to the cluster, and checks it against the rest of the scenario. */
#include "sim/scenario/server.h"

#include <stdlib.h>
#include <string.h>

#include "protocols/registry.h"
#include "sim/base/memory.h"
#include "sim/external/external.h"
#include "sim/scenario/client/client.h"
#include "sim/scenario/maelstrom.h"
#include "sim/scenario/nodes/range.h"
#include "sim/scenario/server/commands.h"
#include "sim/scenario/yaml/tree_edit.h"
#include "sim/server_config/placeholders.h"
#include "sim/server_config/settings.h"

void server_free(struct server *server)
{
	if (!server)
		return;
	tree_free(server->tree);
	for (unsigned i = 0; i < SCENARIO_GROUPS_MAX; i++) {
		tree_free(server->groups[i].written);
		tree_free(server->groups[i].merged);
	}
	json_decref(server->settings);
	free(server);
}

json_t *server_setting(const struct scenario *scenario, unsigned group, const char *key)
{
	if (!scenario->server)
		return NULL;
	return json_object_get(settings_of_group(scenario->server->settings, group), key);
}

/* Returns the value of a key of the section, or else the section. */
static const struct node *place(const struct node *section, const char *key)
{
	const struct node *value = tree_find(section, key);

	return value ? value : section;
}

/* Returns the merged section of the group that has the clients. */
static struct node *asked_section(const struct scenario *scenario)
{
	return scenario->server->groups[scenario->workload.group].merged;
}

/* ---- The protocol ---------------------------------------------------------------------------- */

static bool may_adopt(struct reading *reading, const struct node *map, unsigned group)
{
	const struct server *server = reading->scenario->server;
	const struct node *section = server->groups[group].merged;
	const json_t *settings = settings_of_group(server->settings, group);
	const char *name = json_get_text(settings, "name");
	unsigned errors = reading->complaints->count;

	if (tree_key(map, "exec"))
		refuse(reading, tree_key(map, "exec"),
		       "exec: the section `server` describes the nodes already; remove one of "
		       "them");
	if (registry_protocol_name_is_taken(name))
		refuse(reading, place(section, "name"),
		       "name: \"%s\" is the name of another protocol; choose another one", name);
	if (json_get_integer(settings, "shortest_timeout") > json_get_integer(settings, "timeout"))
		refuse(reading, place(section, "shortest_timeout"),
		       "shortest_timeout: it is longer than server.timeout; accepted: at most "
		       "that");
	if (json_object_get(settings, "restart_on") &&
	    json_is_false(json_object_get(json_object_get(settings, "survives"), "restart")))
		refuse(reading, place(section, "restart_on"),
		       "restart_on: server.survives.restart is false; remove one of them");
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

/* Adds the members that the cluster determines to the settings of one group. */
static void complete_settings(struct reading *reading, const struct node *map, unsigned index)
{
	struct scenario *scenario = reading->scenario;
	json_t *settings = settings_of_group(scenario->server->settings, index);
	const struct node *app = tree_find(map, "app");
	bool lists = app && app->kind == NODE_TEXT && !strcmp(app->text, "kv");

	if (index == scenario->workload.group && !scenario->server->maelstrom &&
	    adopt_workload(reading, map, asked_group(scenario)))
		lists = asked_group(scenario)->app == app_named("kv");
	json_object_set_new(settings, "app", json_string(lists ? "kv" : "register"));
	if (scenario->directory)
		json_object_set_new(settings, "directory",
				    placeholders_literal(scenario->directory));
	if (scenario->server->maelstrom)
		maelstrom_adopt(reading, map, &scenario->groups[index]);
}

/* One supervisor runs all groups, so each protocol has the settings of all. */
static void create_protocols(struct reading *reading)
{
	struct scenario *scenario = reading->scenario;
	const struct server *server = scenario->server;
	char *settings = memory_checked(json_dumps(server->settings, JSON_COMPACT));
	char why[EXTERNAL_WHY_MAX];

	for (unsigned i = 0; i < scenario->group_count; i++) {
		char *declarations = settings_declarations(settings_of_group(server->settings, i));

		scenario->groups[i].protocol = external_server(settings, declarations,
							       scenario->directory, why);
		if (!scenario->groups[i].protocol)
			refuse(reading, server->groups[i].merged, "server: %s", why);
		free(declarations);
	}
	free(settings);
}

void server_adopt(struct reading *reading, const struct node *first)
{
	struct scenario *scenario = reading->scenario;
	const struct node *map = first;
	bool valid = scenario->server->settings != NULL;

	for (unsigned i = 0; i < scenario->group_count; i++, map = map->next) {
		scenario->groups[i].is_server = true;
		scenario->groups[i].app = app_named("register");
		valid = valid && may_adopt(reading, map, i);
		if (valid)
			complete_settings(reading, map, i);
	}
	if (valid)
		create_protocols(reading);
}

/* ---- Checks ---------------------------------------------------------------------------------- */

/* Reports the first error in each text below `node`, on the nodes of one group. */
static void check_placeholders(struct reading *reading, unsigned group,
			       struct placeholder_scope *scope, const char *what,
			       const struct node *node)
{
	const struct scenario *scenario = reading->scenario;
	const struct node *files = tree_find(scenario->server->groups[group].merged, "files");

	for (const struct node *item = node->first; item; item = item->next)
		if (node != files || item->value->kind != NODE_MAP) /* That is a literal file. */
			check_placeholders(reading, group, scope, item->value ? item->text : what,
					   item->value ? item->value : item);
	if (node->kind != NODE_TEXT || !strstr(node->text, "{{"))
		return;
	json_t *text = json_string_nocheck(node->text), *expanded = json_null();

	for (scope->node = first_node(scenario, group);
	     expanded && scope->node < first_node(scenario, group + 1); scope->node++)
		json_decref(expanded = placeholders_expand(scope, text));
	if (!expanded)
		refuse(reading, node, "%s: %s%s", what, scope->why,
		       files && tree_contains(files, node)
			       ? "; for a file without placeholders, write {literal: TEXT}"
			       : "");
	json_decref(text);
}

static void check_node_name(struct reading *reading, unsigned group, const char *what,
			    const struct node *name)
{
	const struct scenario *scenario = reading->scenario;
	unsigned first = first_node(scenario, group), end = first_node(scenario, group + 1);
	struct endpoint_range range;
	bool several = scenario->group_count > 1;

	if (!range_parse(name->text, &range) && (range.first < first || range.last >= end))
		refuse(reading, name, "%s: the %s%s has no node n%u; accepted: n%u to n%u", what,
		       several ? "group " : "cluster", several ? scenario->groups[group].name : "",
		       1u + (range.first < first ? range.first : range.last), first + 1, end);
}

/* A process of the shared section may name the nodes of any group. */
static void check_node_names(struct reading *reading, unsigned group)
{
	const struct server_group *sections = &reading->scenario->server->groups[group];
	const struct node *processes = tree_find(sections->merged, "processes");
	bool is_own = tree_find(sections->written, "processes") != NULL;

	for (const struct node *item = processes ? processes->first : NULL; item;
	     item = item->next) {
		const struct node *nodes = tree_find(item, "nodes");
		struct endpoint_range range;

		for (const struct node *name = nodes ? nodes->first : NULL; name; name = name->next)
			if (is_own || (!range_parse(name->text, &range) &&
				       range.last >= scenario_nodes(reading->scenario)))
				check_node_name(reading, group, "nodes", name);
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
	struct node *client = tree_find(asked_section(scenario), "client");
	const unsigned first = first_node(scenario, scenario->workload.group);
	struct client_config_error error;

	if (!client && scenario->workload.clients)
		refuse_missing(reading, key_named(IN_SERVER, "client"), asked_section(scenario));
	for (unsigned node = first; client && node < scenario_nodes(scenario); node++) {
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
		if (node == first && !scenario_workload(scenario))
			check_operations(reading, root, config);
		client_config_free(config);
	}
}

static void check_upgrades(struct reading *reading, const struct node *root)
{
	static const char problem[] =
		"upgrade: the nodes have no second version; accepted: a "
		"plug-in, an external program, or a server with the key server.upgrade";
	const struct scenario *scenario = reading->scenario;

	if (scenario->traits.upgrades || scenario->base.name || scenario->base.is_same_build)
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

/* Returns false after an error. */
static bool check_texts(struct reading *reading, unsigned group)
{
	static const char *const expanded[] = {"command",    "upgrade",  "env",   "files",
					       "processes",  "seed",     "setup", "client",
					       "first_boot", "join_boot"};
	const struct scenario *scenario = reading->scenario;
	const struct server_group *sections = &scenario->server->groups[group];
	const unsigned errors = reading->complaints->count;
	struct placeholder_scope scope = {.settings = scenario->server->settings,
					  .node_count = scenario_nodes(scenario),
					  .in_client = true};
	/* A shared variable need not be valid in a group that does not use it. */
	const struct node *vars = tree_find(
		scenario->group_count > 1 ? sections->written : sections->merged, "vars");

	if (vars)
		check_placeholders(reading, group, &scope, "vars", vars);
	if (reading->complaints->count != errors) /* It would be reported again at each use. */
		return false;
	for (size_t i = 0; i < sizeof(expanded) / sizeof(expanded[0]); i++) {
		const struct node *node = tree_find(sections->merged, expanded[i]);

		scope.in_client = !strcmp(expanded[i], "client");
		if (node)
			check_placeholders(reading, group, &scope, expanded[i], node);
	}
	check_node_names(reading, group);
	commands_check_section(reading, group);
	return reading->complaints->count == errors;
}

void server_check(struct reading *reading, const struct node *root)
{
	const struct server *server = reading->scenario->server;
	unsigned errors = reading->complaints->count;

	check_upgrades(reading, root);
	commands_check_faults(reading, root);
	if (!server)
		return;
	for (unsigned i = 0; i < reading->scenario->group_count && check_texts(reading, i); i++)
		continue;
	if (scenario_workload(reading->scenario))
		maelstrom_check(reading, root);
	if (!server->maelstrom && reading->complaints->count == errors)
		check_client(reading, root);
}
