/* See settings.h. */
#include "sim/server_config/settings.h"

#include <assert.h>
#include <string.h>

#include "sim/base/memory.h"
#include "sim/server_config/names.h"
#include "sim/server_config/placeholders.h"

enum { RETRANSMISSION_MAX = 1000000000 }; /* Nanoseconds. */

const char *const server_role_names[SERVER_ROLES] = {"follower", "candidate", "leader", "starting"};

const char *const maelstrom_message_types[MAELSTROM_MESSAGE_TYPES] = {"message", "service_request",
								      "service_response"};

bool settings_compile_pattern(const char *pattern, regex_t *compiled, char *why, size_t room)
{
	int error = regcomp(compiled, pattern, REG_EXTENDED);

	if (error)
		regerror(error, compiled, why, room);
	return !error;
}

const struct catalog_workload *settings_workload(const json_t *settings)
{
	return catalog_workload_named(json_get_text(settings, "workload"));
}

const char *settings_default_workload(json_t *settings)
{
	struct placeholder_scope scope = {settings,
					  (unsigned)json_get_integer(settings, "first_node"),
					  NET_NODES_MAX, true, ""};
	json_t *written = json_object_get(json_object_get(settings, "client"), "type");
	json_t *type = written ? placeholders_expand(&scope, written) : NULL;
	const char *name = client_default_workload(json_string_value(type));

	json_decref(type);
	return name;
}

unsigned settings_group_count(const json_t *settings)
{
	return (unsigned)json_array_size(json_object_get(settings, "groups")) + 1;
}

json_t *settings_of_group(json_t *settings, unsigned group)
{
	json_t *earlier = json_array_get(json_object_get(settings, "groups"), group);

	assert(group < settings_group_count(settings));
	return earlier ? earlier : settings;
}

unsigned settings_group_of_node(const json_t *settings, unsigned node)
{
	const json_t *earlier = json_object_get(settings, "groups");
	unsigned group = 0;

	for (int64_t end = 0; group < json_array_size(earlier); group++) {
		end += json_get_integer(json_array_get(earlier, group), "group_size");
		if (node < end)
			break;
	}
	return group;
}

json_t *settings_of_node(json_t *settings, unsigned node)
{
	return settings_of_group(settings, settings_group_of_node(settings, node));
}

struct node_range settings_peers(json_t *settings, unsigned node, unsigned node_count)
{
	const json_t *group = settings_of_node(settings, node);
	const unsigned size = (unsigned)json_get_integer(group, "group_size");

	return (struct node_range){(unsigned)json_get_integer(group, "first_node"),
				   size ? size : node_count};
}

struct client_config *settings_client(json_t *settings, unsigned node, unsigned node_count,
				      struct client_config_error *error)
{
	struct placeholder_scope scope = {settings, node, node_count, true, ""};
	json_t *mapping = placeholders_expand(&scope, json_object_get(settings, "client"));
	json_t *port = json_object_get(json_object_get(settings, "ports"), "client");

	if (!mapping) {
		error->key[0] = '\0';
		snprintf(error->text, sizeof(error->text), "%s", scope.why);
		return NULL;
	}
	if (port && !json_object_get(mapping, "port") && !json_object_get(mapping, "command"))
		json_object_set(mapping, "port", port);
	struct client_config *config = client_config_new(mapping, settings_workload(settings),
							 error);

	json_decref(mapping);
	return config;
}

/* ---- The hello reply ------------------------------------------------------------------------- */

static bool supports_cas(json_t *settings)
{
	struct client_config_error error;
	const unsigned first = (unsigned)json_get_integer(settings, "first_node");
	struct client_config *config = json_object_get(settings, "client")
					       ? settings_client(settings, first, NET_NODES_MAX,
								 &error)
					       : NULL;
	bool supported = !config || settings_workload(settings) ||
			 client_config_supports(config, CLIENT_CAS);

	if (config)
		client_config_free(config);
	return supported;
}

static bool has_upgrade(json_t *settings)
{
	json_t *processes = json_object_get(settings, "processes");
	bool found = json_object_get(settings, "upgrade") != NULL;

	for (size_t i = 0; i < json_array_size(processes); i++)
		found |= json_object_get(json_array_get(processes, i), "upgrade") != NULL;
	return found;
}

static bool performs(json_t *settings, const char *task)
{
	const char *name;
	json_t *command;

	json_object_foreach (json_object_get(settings, "commands"), name, command)
		if (strcmp(json_get_text(command, "performs"), task) == 0)
			return true;
	return false;
}

/* The simulator needs no words of a named command. */
static json_t *commands(json_t *settings)
{
	json_t *list = json_array(), *command;
	const char *name;

	json_object_foreach (json_object_get(settings, "commands"), name, command) {
		json_t *item = json_copy(command);

		json_object_del(item, "command");
		json_object_set_new(item, "name", json_string(name));
		if (!json_object_get(item, "target"))
			json_object_set_new(item, "target", json_string("random"));
		json_array_append_new(list, item);
	}
	return list;
}

static json_t *features(json_t *settings)
{
	json_t *list = json_pack("[s s s s]", "crash", "reachable_after_crash", "end", "files");

	if (has_upgrade(settings))
		json_array_append_new(list, json_string("upgrade"));
	if (performs(settings, "admit") || performs(settings, "dismiss"))
		json_array_append_new(list, json_string("voters"));
	if (performs(settings, "transfer"))
		json_array_append_new(list, json_string("transfer"));
	if (!supports_cas(settings))
		json_array_append_new(list, json_string("blind_writes_only"));
	if (json_is_true(json_object_get(settings, "replaces_slow_leader")))
		json_array_append_new(list, json_string("replaces_slow_leader"));
	return list;
}

static json_t *messages(json_t *settings)
{
	json_t *list = json_array();

	for (unsigned i = 0; json_object_get(settings, "maelstrom") && i < MAELSTROM_MESSAGE_TYPES;
	     i++)
		json_array_append_new(list, json_string(maelstrom_message_types[i]));
	for (unsigned kind = 0; kind < NET_PACKET_KINDS; kind++)
		json_array_append_new(list,
				      json_pack("{s:s, s:[s s s]}", "name", net_packet_names[kind],
						"fields", "source", "port", "payload"));
	return list;
}

/* Without a term in the leader's pattern, the supervisor numbers the elections itself. */
static void declare_roles(json_t *settings, json_t *hello)
{
	const char *leader = json_get_text(json_object_get(settings, "roles"), "leader");
	json_t *names = json_array();
	regex_t compiled;
	char why[1];

	if (!leader || !settings_compile_pattern(leader, &compiled, why, sizeof(why))) {
		json_decref(names);
		return;
	}
	for (unsigned role = 0; role < SERVER_ROLES; role++)
		json_array_append_new(names, json_string(server_role_names[role]));
	json_object_set_new(hello, "inspectors",
			    json_pack("[{s:s, s:o}, s]", "name", "role", "values", names, "term"));
	json_object_set_new(hello, "observes", json_pack("[s]", "leader_elected"));
	if (!compiled.re_nsub)
		json_object_set_new(hello, "inapplicable_checkers",
				    json_pack("[s]", "election-safety"));
	regfree(&compiled);
}

/* A recorded workload has its own checker, in place of those of consistency. */
static void declare_workload(json_t *settings, json_t *hello)
{
	const struct catalog_workload *workload = settings_workload(settings);

	if (!workload)
		return;
	json_object_set_new(hello, "workload", json_string(workload->name));
	if (!workload->app)
		json_object_set_new(hello, "consistency", json_string("eventual"));
}

static void declare_isolation(json_t *settings, json_t *hello)
{
	const struct catalog_workload *workload = settings_workload(settings);
	struct client_config_error error;

	if (!workload || !workload->transactions || !json_object_get(settings, "client"))
		return;
	const unsigned first = (unsigned)json_get_integer(settings, "first_node");
	struct client_config *config = settings_client(settings, first, NET_NODES_MAX, &error);
	const char *level = config ? config->isolation : NULL;

	if (level)
		json_object_set_new(hello, "isolation", json_string(level));
	client_config_free(config);
}

bool settings_has_vital_clients(const json_t *settings)
{
	return json_object_get(json_object_get(settings, "client"), "command") &&
	       json_is_false(
		       json_object_get(json_object_get(settings, "survives"), "client_crashes"));
}

static json_t *fault_model(json_t *settings)
{
	json_t *model = json_copy(json_object_get(settings, "survives"));
	bool wipe = json_is_true(json_object_get(model, "wipe"));
	bool rot = json_is_true(json_object_get(model, "rot"));
	bool drift = json_is_true(json_object_get(model, "clock_drift"));

	json_object_set_new(model, "wipe", json_string(wipe ? "recovers" : "no"));
	json_object_set_new(model, "rot", json_string(rot ? "falls_silent" : "no"));
	json_object_set_new(model, "clock_drift_ppm", json_integer(drift ? -1 : 0));
	json_object_del(model, "clock_drift");
	if (!json_object_get(json_object_get(settings, "client"), "command"))
		json_object_del(model, "client_crashes");
	json_object_set(model, "reordered_unsynced", json_object_get(model, "lost_unsynced"));
	return model;
}

char *settings_declarations(json_t *settings)
{
	json_t *cost = json_object_get(settings, "cost");
	json_t *hello = json_pack(
		"{s:i, s:O, s:s, s:O, s:o, s:[s], s:o, s:o, s:O, s:O, s:O}", "version", 1, "name",
		json_object_get(settings, "name"), "summary", "an unmodified server",
		"state_machine", json_object_get(settings, "app"), "messages", messages(settings),
		"timers", "wake", "features", features(settings), "survives", fault_model(settings),
		"event_cost", json_object_get(cost, "event"), "boot_cost",
		json_object_get(cost, "boot"), "idle_cost", json_object_get(cost, "idle"));
	int64_t shortest = json_get_integer(settings, "shortest_timeout");

	/* After a heal, TCP may wait for its longest retransmission interval. */
	json_object_set_new(
		hello, "timeout",
		json_integer(json_get_integer(settings, "timeout") + RETRANSMISSION_MAX));
	json_object_set_new(
		hello, "shortest_timeout",
		json_integer(shortest ? shortest : json_get_integer(settings, "timeout") / 2));
	if (!json_object_get(settings, "maelstrom"))
		json_object_set_new(hello, "commands", commands(settings));
	declare_roles(settings, hello);
	if (!json_object_get(hello, "inspectors"))
		json_object_set_new(hello, "inspectors", json_array());
	json_array_append_new(json_object_get(hello, "inspectors"),
			      json_string("awaits_readiness"));
	json_t *roles = json_object_get(settings, "roles");

	if (json_get_text(roles, "leader") && !json_get_text(roles, "follower"))
		json_array_append_new(json_object_get(hello, "inspectors"),
				      json_string("hides_followers"));
	if (settings_has_vital_clients(settings))
		json_array_append_new(json_object_get(hello, "inspectors"),
				      json_string("clients_busy"));
	declare_workload(settings, hello);
	declare_isolation(settings, hello);
	json_object_update(hello, json_object_get(settings, "declarations"));
	json_object_set(json_object_get(hello, "maelstrom"), "first_node",
			json_object_get(json_object_get(settings, "maelstrom"), "first_node"));
	char *line = memory_checked(json_dumps(hello, JSON_COMPACT));

	json_decref(hello);
	return line;
}
