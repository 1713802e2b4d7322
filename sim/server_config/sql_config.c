/*
 * The client types `postgres` and `mysql`. Both run the client program of sim/sql, which gets the
 * scenario's keys, with their defaults, in the member `sql` of `init`.
 */
#include <string.h>

#include "sim/server_config/client_config.h"
#include "sim/server_config/defaults.h"

/* The keys whose values are statements. */
enum { SESSION, CREATE, READ, APPEND, WRITE, CAS, TEMPLATES };

static const char *const placeholders[] = {"{{key}}", "{{value}}", "{{expected}}"};

static const struct {
	const char *key;
	size_t placeholder_count; /* It needs the first ones, and may use no others. */
} templates[TEMPLATES] = {
	[SESSION] = {"session", 0}, [CREATE] = {"create", 0}, [READ] = {"read", 1},
	[APPEND] = {"append", 2},   [WRITE] = {"write", 2},   [CAS] = {"cas", 3}};

#define DEFAULTS(conflict, type)                                                                   \
	{                                                                                          \
		[CREATE] = DEFAULT_SQL_CREATE(type), [READ] = DEFAULT_SQL_READ,                    \
		[APPEND] = DEFAULT_SQL_APPEND(conflict), [WRITE] = DEFAULT_SQL_WRITE(conflict),    \
		[CAS] = DEFAULT_SQL_CAS(conflict)                                                  \
	}
static const char *const postgres_defaults[TEMPLATES] = DEFAULTS(POSTGRES_CONFLICT, POSTGRES_TEXT);
static const char *const mysql_defaults[TEMPLATES] = DEFAULTS(MYSQL_CONFLICT, MYSQL_TEXT);

/* Section 13.2 of PostgreSQL's manual describes how its levels exceed those of the standard. */
static const struct level {
	const char *name, *in_sql, *in_postgres;
} levels[] = {{"serializable", "SERIALIZABLE", "serializable"},
	      {"repeatable-read", "REPEATABLE READ", "snapshot-isolation"},
	      {"read-committed", "READ COMMITTED", "read-committed"},
	      {"read-uncommitted", "READ UNCOMMITTED", "read-committed"}};

static const struct level *level_named(const char *name)
{
	for (size_t i = 0; i < sizeof(levels) / sizeof(levels[0]); i++)
		if (strcmp(levels[i].name, name) == 0)
			return &levels[i];
	return &levels[0]; /* The scenario reader refuses the name. */
}

/* Returns a new array of the statements. */
static json_t *statements_of(json_t *value, const char *fallback)
{
	if (json_is_array(value))
		return json_incref(value);
	if (value)
		return json_pack("[O]", value);
	return fallback ? json_pack("[s]", fallback) : json_array();
}

static bool contains(const json_t *statements, const char *word)
{
	for (size_t i = 0; i < json_array_size(statements); i++) {
		const char *text = json_string_value(json_array_get(statements, i));

		if (text && strstr(text, word))
			return true;
	}
	return false;
}

static bool check_template(unsigned index, const json_t *statements,
			   struct client_config_error *error)
{
	/* The client `http` has these too. */
	static const char *const others[] = {"{{version", "{{key.", "{{value.", "{{expected."};
	const char *key = templates[index].key;

	for (size_t i = 0; i < sizeof(placeholders) / sizeof(placeholders[0]); i++) {
		bool needed = i < templates[index].placeholder_count;

		if (contains(statements, placeholders[i]) != needed)
			return config_reject(error, NULL, key, "`%s` %s %s", key,
					     needed ? "must contain" : "cannot use",
					     placeholders[i]);
	}
	for (size_t i = 0; i < sizeof(others) / sizeof(others[0]); i++)
		if (contains(statements, others[i]))
			return config_reject(error, NULL, key,
					     "a statement has an unknown placeholder; accepted: "
					     "{{key}}, {{value}} and {{expected}}");
	return true;
}

bool config_complete_sql(struct client_config *config, struct client_config_error *error)
{
	json_t *mapping = config->mapping;
	bool is_postgres = config->type == CLIENT_TYPE_POSTGRES;
	const char *const *defaults = is_postgres ? postgres_defaults : mysql_defaults;
	const struct level *level = level_named(
		json_get_text_or(mapping, "isolation", DEFAULT_ISOLATION));
	unsigned port = config_number(mapping, "port",
				      is_postgres ? DEFAULT_POSTGRES_PORT : DEFAULT_MYSQL_PORT);
	json_t *sql = json_pack("{s:s, s:o, s:s, s:O?}", "type", is_postgres ? "postgres" : "mysql",
				"port", json_sprintf("%u", port), "isolation", level->in_sql,
				"connect", json_object_get(mapping, "connect"));

	config->init = json_pack("{s:o}", "sql", sql);
	if (!strstr(json_get_text_or(mapping, "connect", ""), "host") &&
	    !strstr(json_get_text_or(mapping, "connect", ""), "port"))
		config->port = (uint16_t)port;
	config->command = json_pack("[s]", CLIENT_SQL_PROGRAM);
	config->runtime_file = is_postgres ? "/run/postgresql/.keep" : "/run/mysqld/.keep";
	config->isolation = is_postgres ? level->in_postgres : level->name;
	config->connections_max = config_number(mapping, "processes",
						config->workload ? "0" : DEFAULT_SQL_PROCESSES);
	config->native[CLIENT_GET] = config->native[CLIENT_PUT] = true;
	config->native[CLIENT_CAS] = config->native[CLIENT_APPEND] = true;
	for (unsigned i = 0; i < TEMPLATES; i++) {
		json_t *statements = statements_of(json_object_get(mapping, templates[i].key),
						   defaults[i]);

		json_object_set_new(sql, templates[i].key, statements);
		if (!check_template(i, statements, error))
			return false;
	}
	return true;
}
