/* The configuration of a server's client: the scenario's `client` mapping, with its defaults. */
#ifndef SIM_SERVER_CONFIG_CLIENT_CONFIG_H
#define SIM_SERVER_CONFIG_CLIENT_CONFIG_H

#include "sim/base/json_read.h"
#include "sim/gnu.h"
#include "sim/workload/catalog/catalog.h"

/* The command of the SQL types. The supervisor puts the program of sim/sql there. */
#define CLIENT_SQL_PROGRAM "/ordeal/sql-client"

enum client_type {
	CLIENT_TYPE_HTTP,
	CLIENT_TYPE_ETCD,
	CLIENT_TYPE_REDIS,
	CLIENT_TYPE_ZOOKEEPER,
	CLIENT_TYPE_POSTGRES,
	CLIENT_TYPE_MYSQL,
	CLIENT_TYPE_PROGRAM,
	CLIENT_TYPES
};

/* A register holds a list of at most one value, and its `read` and `write` are GET and PUT. */
enum client_op { CLIENT_GET, CLIENT_PUT, CLIENT_CAS, CLIENT_APPEND, CLIENT_DELETE, CLIENT_OPS };

enum read_mode { READS_LINEARIZABLE, READS_SERIALIZABLE, READS_SYNC, READS_LOCAL };

struct client_config {
	json_t *mapping;
	enum client_type type;
	const struct catalog_workload *workload; /* NULL for the five client operations. */
	/* Of a program, and owned: its command, and further members of `init` or NULL. */
	json_t *command, *init;
	/* Of the SQL types, or else NULL: a file whose folder the server expects at each boot, as
	 * Debian's package provides it. */
	const char *runtime_file;
	const char *isolation; /* Ordeal's name of the level that the server promises, or NULL. */
	uint16_t port;
	bool keeps_port; /* After a redirect, later operations may use the other port too. */
	/* For each node, without the clients' own connections. 0 means the number of clients. */
	unsigned connections_max;
	bool native[CLIENT_OPS]; /* The protocol has this step. */
	bool cas_needs_version;  /* Its CAS compares the version from a GET, and not the value. */
	enum read_mode reads;
	const char *password, *master_name; /* NULL if absent. */
	uint16_t sentinel_port;
	unsigned wait_replicas;
	struct http_template *templates[CLIENT_OPS];
};

/* The names of the operations in scenarios: "read", "write", "cas", "append" and "delete". */
extern const char *const client_op_names[CLIENT_OPS];

/* Why a configuration is invalid. */
struct client_config_error {
	char key[64]; /* The dotted path below `client`, or "" for the mapping itself. */
	char text[400];
};

/* Reads the scenario's `client` mapping, in which any scalar may be a string. Returns NULL and
 * fills `error` if its values do not fit together, or do not fit `workload`, which may be NULL. It
 * accepts a mapping that violates the schema, but the result must then start no clients. The result
 * keeps a reference to `mapping`. */
struct client_config *client_config_new(json_t *mapping, const struct catalog_workload *workload,
					struct client_config_error *error);
void client_config_free(struct client_config *config);
/* Returns the name of the workload that a client type implies, or NULL. Accepts NULL. */
const char *client_default_workload(const char *type);
/* Whether these clients can perform the operation. */
bool client_config_supports(const struct client_config *config, enum client_op op);

/* ---- For the client types ---- */

/* Fills in the error for the key `parent`.`key`, and returns false. `parent` may be NULL. */
bool config_reject(struct client_config_error *error, const char *parent, const char *key,
		   const char *format, ...) printf_like(4, 5);
/* Returns the value of a key, or `fallback` if the key is absent or of another type. */
unsigned config_number(json_t *mapping, const char *key, const char *fallback);
/* Each completes the configuration of its type, or returns false. */
bool config_complete_http(struct client_config *config, struct client_config_error *error);
bool config_complete_sql(struct client_config *config, struct client_config_error *error);

#endif
