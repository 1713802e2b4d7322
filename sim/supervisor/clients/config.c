/*
 * Turns the `client` mapping of a scenario into a client's configuration. The scenario's reader
 * validates each key and value against the schema. The clients check only that the values together
 * describe requests that they can send.
 */
#include <stdarg.h>

#include "sim/supervisor/clients/internal.h"

enum { CONNECTIONS_MAX = 256 };

const char *const client_op_names[CLIENT_OPS] = {"read", "write", "cas", "append", "delete"};

static const struct client_protocol *const protocols[] = {
	&http_protocol,     &etcd_protocol,  &redis_protocol,  &zookeeper_protocol,
	&postgres_protocol, &mysql_protocol, &program_protocol};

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

const char *config_text(json_t *mapping, const char *key, const char *fallback)
{
	const char *text = json_string_value(json_object_get(mapping, key));

	return text ? text : fallback;
}

unsigned config_number(json_t *mapping, const char *key, const char *fallback)
{
	json_t *value = json_object_get(mapping, key);

	if (json_is_integer(value))
		return (unsigned)json_integer_value(value);
	return (unsigned)strtoul(config_text(mapping, key, fallback), NULL, 10);
}

enum read_mode config_read_mode(json_t *mapping)
{
	const char *name = config_text(mapping, "reads", DEFAULT_READS);

	if (strcmp(name, "serializable") == 0)
		return READS_SERIALIZABLE;
	if (strcmp(name, "sync") == 0)
		return READS_SYNC;
	return strcmp(name, "local") == 0 ? READS_LOCAL : READS_LINEARIZABLE;
}

static const struct client_protocol *protocol_named(const char *type)
{
	for (size_t i = 0; type && i < sizeof(protocols) / sizeof(*protocols); i++)
		if (strcmp(type, protocols[i]->name) == 0)
			return protocols[i];
	return NULL;
}

const char *client_default_workload(const char *type)
{
	const struct client_protocol *protocol = protocol_named(type);

	return protocol ? protocol->default_workload : NULL;
}

static bool check_workload(const struct client_config *config, struct client_config_error *error)
{
	const char *const *names = config->protocol->workloads;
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
		      config->protocol->name, config->workload->name, accepted.bytes);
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
	config->protocol = protocol_named(config_text(mapping, "type", NULL));
	if (!config->protocol)
		config_reject(error, NULL, "type", "there is no such client");
	else if (check_workload(config, error) && config->protocol->configure(config, error))
		return config;
	client_config_free(config);
	return NULL;
}

json_t *client_config_command(const struct client_config *config)
{
	return config->command;
}

struct client_executable client_config_executable(const struct client_config *config)
{
	return config->executable;
}

const char *client_config_isolation(const struct client_config *config)
{
	return config->isolation;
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
