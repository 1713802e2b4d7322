/*
 * Turns the workload's operations into requests in a server's own protocol.
 *
 * Each node has one set of clients, which runs on that node's machine and ends with it. The
 * simulator decides whether an operation reaches the node, so partitions apply to clients as usual.
 */
#ifndef SIM_SUPERVISOR_CLIENTS_CLIENTS_H
#define SIM_SUPERVISOR_CLIENTS_CLIENTS_H

#include <jansson.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/supervisor/kernel/machine.h"
#include "sim/workload/catalog/catalog.h"

struct clients;
struct client_config;

/* A register holds a list of at most one value, and its `read` and `write` are GET and PUT. */
enum client_op { CLIENT_GET, CLIENT_PUT, CLIENT_CAS, CLIENT_APPEND, CLIENT_DELETE, CLIENT_OPS };

struct client_request {
	uint64_t id;
	enum client_op op;
	uint64_t key;
	uint64_t value;           /* Of PUT, CAS and APPEND. */
	const uint64_t *expected; /* Of CAS. A key without a value has the empty list. */
	size_t expected_count;
	/* Set if the configuration has a workload. `op` is then GET for a read, and else arbitrary.
	 */
	const struct catalog_call *call;
	unsigned client_count; /* Likewise: the number of the run's clients. */
};

enum client_outcome {
	CLIENT_DONE,
	CLIENT_REFUSED,    /* It has not taken effect and never will. */
	CLIENT_REDIRECTED, /* It has not taken effect. Try the node `to`, or later if that is this
			      one. */
	CLIENT_UNKNOWN,    /* An error, after which it may take effect at any time. */
	CLIENT_TIMED_OUT,  /* The same without a response from the server. */
	CLIENT_BROKEN,     /* The response cannot be understood. End the run with `detail`. */
	CLIENT_UNUSABLE,   /* The host lacks a library. End the command with `detail`. */
	CLIENT_CORRUPT /* A GET has returned bytes that no client writes. `detail` quotes them. */
};

struct client_response {
	uint64_t id;
	enum client_op op;
	enum client_outcome outcome;
	bool ok;                /* Of a done operation: false if the comparison of a CAS failed. */
	const uint64_t *values; /* Of a done GET. Empty if the key has no value. */
	size_t value_count;
	const struct catalog_call *call; /* Of a workload, or NULL. It has the result instead. */
	unsigned to;
	const char *detail; /* One line for the trace, or NULL. */
};

/* A client program that is part of Ordeal. The host must put it into the node's file system. */
struct client_executable {
	const char *path; /* NULL if the client has none. */
	const void *bytes;
	size_t size;
	/* A file whose folder the server expects at each boot, as Debian's package provides it. */
	const char *runtime_file;
};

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
/* Returns the words of the client program's command, or NULL for a built-in client. */
json_t *client_config_command(const struct client_config *config);
struct client_executable client_config_executable(const struct client_config *config);
/* Returns the name of the isolation level that the server promises to this client, or NULL. */
const char *client_config_isolation(const struct client_config *config);
/* Returns the name of the workload that a client type implies, or NULL. Accepts NULL. */
const char *client_default_workload(const char *type);
/* Whether these clients can perform the operation. */
bool client_config_supports(const struct client_config *config, enum client_op op);

/* The redirects between the nodes of one run that have not been followed yet. It starts zeroed. */
struct client_redirects {
	struct client_redirect *first;
};
/* Frees the redirects at the end of a run. */
void client_redirects_clear(struct client_redirects *redirects);

struct clients_setup {
	const struct client_config *config; /* Must outlive the clients. */
	struct client_redirects *redirects; /* Shared by all nodes. */
	unsigned node;
	unsigned first_node, node_count; /* The nodes of its group. */
	bool lists;           /* Whether keys hold lists (the app `kv`) and not registers. */
	int64_t timeout;      /* Nanoseconds after which an operation's outcome is unknown. */
	int64_t clock_origin; /* The machine's clock minus the simulated time. */
	/* Called once for each request, possibly within clients_request(), unless the clients are
	 * freed first. The response is valid during the call. */
	void (*respond)(struct machine *machine, const struct client_response *response);
	/* Starts the configuration's `command` with process_start(). `config` has descriptors 0 and
	 * 1, `ended` and `context`; the host adds the rest. Returns NULL and sets errno on failure.
	 */
	struct process *(*spawn)(struct machine *machine, const struct process_config *config);
};

/* Creates a node's clients, after net_boot(). `setup` is copied. */
struct clients *clients_new(struct machine *machine, const struct clients_setup *setup);
/* Starts an operation. `request` is copied. Run the machine afterwards. */
void clients_request(struct clients *clients, const struct client_request *request);
/* Frees the clients, between machine_kill() and net_shutdown(). Open operations get no response.
 * Accepts NULL. */
void clients_free(struct clients *clients);

#endif
