/*
 * Turns the workload's operations into requests in a server's own protocol.
 *
 * Each node has one set of clients, which runs on that node's machine and ends with it. The
 * simulator decides whether an operation reaches the node, so partitions apply to clients as usual.
 */
#ifndef SIM_SUPERVISOR_CLIENTS_CLIENTS_H
#define SIM_SUPERVISOR_CLIENTS_CLIENTS_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

#include "sim/base/text_buffer.h"
#include "sim/base/text_tag.h"
#include "sim/server_config/client_config.h"
#include "sim/supervisor/kernel/machine.h"

struct clients;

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
	const char *detail;    /* One line for the trace, or NULL. */
	enum text_tag tag;     /* Of `detail`. */
	bool is_first_failure; /* `detail` is the run's first error that a client has caused. */
	const char *warning;   /* For the user, or NULL. */
};

/* The redirects between the nodes of one run that have not been followed yet. It starts zeroed. */
struct client_redirects {
	struct client_redirect *first;
};
/* Frees the redirects at the end of a run. */
void client_redirects_clear(struct client_redirects *redirects);

/* The evidence of one run that the clients are configured correctly. It starts zeroed. */
struct client_memory {
	size_t accepted[CLIENT_OPS]; /* The largest `size_class` of a successful step, by its type.
				      */
	uint64_t served[CLIENT_OPS]; /* The set of nodes with a successful step, by its type. */
	uint64_t connected;          /* The union of those sets. */
	bool has_reached_server; /* The configured port was open, or an operation has succeeded. */
	bool has_warned;         /* Of a failure of the client. */
};

/* The fate of a client program whose operation has timed out. */
enum late_policy {
	LATE_KILL,    /* It is killed at once. */
	LATE_BOUNDED, /* It may finish, unless it seems stuck or too many are late. */
	LATE_SPARE    /* It is never killed. If too many are late, new operations wait. */
};

struct clients_setup {
	const struct client_config *config; /* Must outlive the clients. */
	struct client_redirects *redirects; /* Shared by all nodes. */
	struct client_memory *memory;       /* Likewise. */
	size_t value_size; /* The bytes of each stored number, or 0 for no padding. */
	unsigned node;
	unsigned first_node, node_count; /* The nodes of its group. */
	bool lists;            /* Whether keys hold lists (the app `kv`) and not registers. */
	int64_t timeout;       /* Nanoseconds after which an operation's outcome is unknown. */
	uint64_t patient_from; /* If not 0, requests with this or a higher ID have no timeout. */
	int64_t clock_origin;  /* The machine's clock minus the simulated time. */
	enum late_policy late_policy;
	int64_t stuck_after; /* Nanoseconds without a fault after which a late program is stuck. */
	/* Reports that a program is killed during an operation. `why` continues that sentence. */
	void (*killed)(const char *why);
	/* Called once for each request, possibly within clients_request(), unless the clients are
	 * freed first. The response is valid during the call. */
	void (*respond)(struct machine *machine, const struct client_response *response);
	/* Starts the configuration's `command` with process_start(). `config` has descriptors 0 and
	 * 1, `ended` and `context`; the host adds the rest. Returns NULL and sets errno on failure.
	 */
	struct process *(*spawn)(struct machine *machine, const struct process_config *config);
	/* Appends the log line, if any, that explains why a program has ended with this status. */
	void (*quote_log)(struct machine *machine, int status, struct text *out);
};

/* Creates a node's clients, after net_boot(). `setup` is copied. */
struct clients *clients_new(struct machine *machine, const struct clients_setup *setup);
/* Starts an operation. `request` is copied. Run the machine afterwards. */
void clients_request(struct clients *clients, const struct client_request *request);
/* Reports whether any fault is active in the cluster. Call it at each event. Accepts NULL. */
void clients_note_faults(struct clients *clients, bool any_active);
/* Returns whether a program with LATE_SPARE has an operation, even a late one. Accepts NULL. */
bool clients_are_busy(const struct clients *clients);
/* Frees the clients, between machine_kill() and net_shutdown(). Open operations get no response.
 * Accepts NULL. */
void clients_free(struct clients *clients);

#endif
