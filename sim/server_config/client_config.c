/*
 * Turns the `client` mapping of a scenario into a client's configuration. The scenario's reader
 * validates each key and value against the schema. This module checks only that the values together
 * describe requests that a client can send.
 */
#include "sim/server_config/client_config.h"

#include <assert.h>
#include <stdarg.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/text_buffer.h"
#include "sim/server_config/defaults.h"
#include "sim/server_config/http_template.h"

enum { CONNECTIONS_MAX = 256 };

const char *const client_op_names[CLIENT_OPS] = {"read", "write", "cas", "append", "delete"};

bool config_reject(struct client_config_error *error, const char *parent, const char *key,
		   const char *format, ...)
{
	va_list arguments;

	snprintf(error->key, sizeof(error->key), "%s%s%s", parent ? parent : "", parent ? "." : "",
		 key);
	va_start(arguments, format);
	vsnprintf(error->text, sizeof(error->text), format, arguments);
	va_end(arguments);
	return false;
}

unsigned config_number(json_t *mapping, const char *key, const char *fallback)
{
	json_t *value = json_object_get(mapping, key);

	if (json_is_integer(value))
		return (unsigned)json_integer_value(value);
	return (unsigned)strtoul(json_get_text_or(mapping, key, fallback), NULL, 10);
}

static enum read_mode config_read_mode(json_t *mapping)
{
	const char *name = json_get_text_or(mapping, "reads", DEFAULT_READS);

	if (strcmp(name, "serializable") == 0)
		return READS_SERIALIZABLE;
	if (strcmp(name, "sync") == 0)
		return READS_SYNC;
	return strcmp(name, "local") == 0 ? READS_LOCAL : READS_LINEARIZABLE;
}

static bool complete_etcd(struct client_config *config, struct client_config_error *error)
{
	config->native[CLIENT_GET] = config->native[CLIENT_PUT] = true;
	config->native[CLIENT_CAS] = config->native[CLIENT_DELETE] = true;
	(void)error;
	config->port = (uint16_t)config_number(config->mapping, "port", DEFAULT_ETCD_PORT);
	config->reads = config_read_mode(config->mapping);
	return true;
}

static bool complete_redis(struct client_config *config, struct client_config_error *error)
{
	json_t *mapping = config->mapping;

	for (size_t op = 0; op < CLIENT_OPS; op++)
		config->native[op] = true;
	config->port = (uint16_t)config_number(mapping, "port", DEFAULT_REDIS_PORT);
	config->keeps_port = true;
	config->password = json_get_text_or(mapping, "password", NULL);
	config->master_name = json_get_text_or(mapping, "master_name", NULL);
	config->sentinel_port = (uint16_t)config_number(mapping, "sentinel_port",
							DEFAULT_SENTINEL_PORT);
	config->wait_replicas = config_number(mapping, "wait_replicas", DEFAULT_WAIT_REPLICAS);
	if (json_object_get(mapping, "sentinel_port") && !config->master_name)
		return config_reject(error, NULL, "sentinel_port",
				     "`sentinel_port` needs `master_name`");
	return true;
}

static bool complete_zookeeper(struct client_config *config, struct client_config_error *error)
{
	config->native[CLIENT_GET] = config->native[CLIENT_PUT] = config->native[CLIENT_CAS] = true;
	config->cas_needs_version = true;
	(void)error;
	config->port = (uint16_t)config_number(config->mapping, "port", DEFAULT_ZOOKEEPER_PORT);
	config->reads = config_read_mode(config->mapping);
	return true;
}

static bool complete_program(struct client_config *config, struct client_config_error *error)
{
	json_t *names = json_object_get(config->mapping, "operations");
	bool one_per_client = config->workload && config->workload->transactions;

	config->connections_max = config_number(config->mapping, "processes",
						one_per_client ? "0" : DEFAULT_PROCESSES);
	config->command = json_incref(json_object_get(config->mapping, "command"));
	if (config->workload)
		return !names || config_reject(error, NULL, "operations",
					       "server.workload determines the operations; remove "
					       "this key");
	if (!names) {
		config->native[CLIENT_GET] = config->native[CLIENT_PUT] = true;
		config->native[CLIENT_CAS] = true;
	}
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));

		for (size_t op = 0; name && op < CLIENT_OPS; op++)
			config->native[op] |= strcmp(name, client_op_names[op]) == 0;
	}
	return (config->native[CLIENT_GET] && config->native[CLIENT_PUT]) ||
	       config_reject(error, NULL, "operations", "`operations` must list read and write");
}

static const char *const etcd_workloads[] = {"txn-list-append", "txn-rw-register", "revisions",
					     "watches",         "locks",           NULL};
static const char *const zookeeper_workloads[] = {"lossy-watches", "locks", NULL};
static const char *const sql_workloads[] = {"txn-list-append", "txn-rw-register", "lin-kv", NULL};

static const struct {
	const char *name;
	bool (*complete)(struct client_config *config, struct client_config_error *error);
	const char *const *workloads; /* Those that it serves, ended by NULL. It may be NULL. */
	const char *default_workload; /* Applies without `server.workload` and `cluster.app`. */
} types[CLIENT_TYPES] = {
	[CLIENT_TYPE_HTTP] = {"http", config_complete_http, NULL, NULL},
	[CLIENT_TYPE_ETCD] = {"etcd", complete_etcd, etcd_workloads, NULL},
	[CLIENT_TYPE_REDIS] = {"redis", complete_redis, NULL, NULL},
	[CLIENT_TYPE_ZOOKEEPER] = {"zookeeper", complete_zookeeper, zookeeper_workloads, NULL},
	[CLIENT_TYPE_POSTGRES] = {"postgres", config_complete_sql, sql_workloads,
				  "txn-list-append"},
	[CLIENT_TYPE_MYSQL] = {"mysql", config_complete_sql, sql_workloads, "txn-list-append"},
	[CLIENT_TYPE_PROGRAM] = {"program", complete_program, catalog_workload_names, NULL}};

static enum client_type type_named(const char *name)
{
	for (enum client_type type = 0; name && type < CLIENT_TYPES; type++)
		if (strcmp(name, types[type].name) == 0)
			return type;
	return CLIENT_TYPES;
}

const char *client_default_workload(const char *type)
{
	return type_named(type) < CLIENT_TYPES ? types[type_named(type)].default_workload : NULL;
}

static bool check_workload(const struct client_config *config, struct client_config_error *error)
{
	const char *const *names = types[config->type].workloads;
	struct text accepted = {0};

	if (!config->workload)
		return true;
	for (size_t i = 0; names && names[i]; i++)
		if (strcmp(names[i], config->workload->name) == 0)
			return true;
	text_add(&accepted, "the type program, or no server.workload");
	for (size_t i = 0; names && names[i]; i++)
		text_add(&accepted, "%s%s", i ? ", " : ", or one of ", names[i]);
	config_reject(error, NULL, "type", "%s cannot run the workload %s; accepted: %s",
		      types[config->type].name, config->workload->name, accepted.bytes);
	free(accepted.bytes);
	return false;
}

struct client_config *client_config_new(json_t *mapping, const struct catalog_workload *workload,
					struct client_config_error *error)
{
	struct client_config *config = array_new(1, sizeof(*config));

	config->mapping = json_incref(mapping);
	config->workload = workload;
	config->connections_max = CONNECTIONS_MAX;
	config->type = type_named(json_get_text_or(mapping, "type", NULL));
	if (config->type == CLIENT_TYPES)
		config_reject(error, NULL, "type", "there is no such client");
	else if (check_workload(config, error) && types[config->type].complete(config, error))
		return config;
	client_config_free(config);
	return NULL;
}

void client_config_free(struct client_config *config)
{
	if (!config)
		return;
	for (size_t op = 0; op < CLIENT_OPS; op++)
		http_template_free(config->templates[op]);
	json_decref(config->mapping);
	json_decref(config->command);
	json_decref(config->init);
	free(config);
}

bool client_config_supports(const struct client_config *config, enum client_op op)
{
	assert(op < CLIENT_OPS);
	return config->native[op] || (op == CLIENT_APPEND && config->native[CLIENT_CAS]) ||
	       (op == CLIENT_DELETE && config->native[CLIENT_PUT]);
}
