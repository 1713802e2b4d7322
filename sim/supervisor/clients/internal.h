/*
 * The interface between clients.c, which owns operations and connections, and the protocols.
 *
 * A connection serves one operation at a time. An operation is a series of steps, each of which is
 * one of the five client operations. For example, an append to etcd is a GET and a CAS. With a
 * workload, each step is instead a message body, which the workload writes: see bodies.c.
 */
#ifndef SIM_SUPERVISOR_CLIENTS_INTERNAL_H
#define SIM_SUPERVISOR_CLIENTS_INTERNAL_H

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/supervisor/clients/clients.h"
#include "sim/supervisor/kernel/file.h"
#include "sim/supervisor/net/net.h"

enum { CLIENT_DETAIL_MAX = 300 }; /* The bytes that explain a result. */

/* Where a redirect has sent a step. A member that is zero leaves the request as configured. */
struct route {
	uint16_t port;
	char *path;        /* HTTP: the path and the query. */
	bool is_see_other; /* HTTP: the request is a GET without a body. */
	bool is_ask;       /* Redis: ASKING precedes the command. */
};

/* A stored value is text. A register holds "12", a list "12,13,", and "" means no value. The
 * members of type `struct text` always hold a string. */
struct operation {
	struct operation *next;
	struct client_request request; /* Without `expected`. */
	int64_t deadline;
	struct connection *connection; /* NULL while it waits for one. */
	bool was_assigned;             /* It has had a connection. */
	enum client_op step;
	struct text value, expected; /* The arguments of the step. */
	struct text found, version;  /* The results of the latest GET. */
	bool in_doubt;               /* The current step may have changed the store. */
	int phase;                   /* For the protocol. It is 0 at the start of each step. */
	struct route route;          /* Of the current step. The operation owns the path. */
	unsigned hops;     /* The redirects that the current step has followed within this node. */
	size_t size_class; /* 1 + the size of the latest request, in padded values. */
	struct catalog_call call; /* Of a workload. */
	json_t *body;             /* Likewise: the request of the current step. */
};

struct connection {
	struct connection *next;
	struct clients *clients;
	struct operation *operation; /* NULL while it is idle. */
	struct file *file;           /* A socket, or the standard input of a program. */
	struct process *process;     /* Of a program that has not ended. */
	struct waiter waiter;
	uint16_t port;
	struct text input, output;
	bool ended;      /* No more input will arrive. */
	bool drained;    /* The socket has had no event since it was last read. */
	bool ready;      /* The handshake is over. */
	bool single_use; /* It must be closed after the current step. */
	int64_t wake_at; /* If not 0, `receive` is called at this time even without input. */
	int64_t idle_ns; /* If not 0, it is closed after being idle for this long. */
	int64_t idle_since;
	bool late; /* Its program still works on an operation that timed out at `idle_since`. */
	/* Until its first operation ends: when to assume that it waits for a free slot. Else 0. */
	int64_t queued_at;
	unsigned failures; /* The operations since its last successful one. */
	int phase, status; /* For the protocol. */
	uint32_t sequence; /* For the protocol. */
	json_t *state;     /* For the protocol: an object, initially empty. */
	json_t *session;   /* For the workload: likewise. */
	unsigned owner;    /* 1 + the only client that uses it, or 0 if it is in the pool. */
};

enum step_result {
	STEP_PENDING,  /* More input is needed. */
	STEP_READY,    /* The handshake is over. */
	STEP_DONE,     /* A GET has set `found`, and `version` if the protocol has versions. */
	STEP_MISMATCH, /* The comparison of a CAS failed. */
	STEP_AGAIN,    /* Nothing has happened. Send the step again, keeping its `phase`. */
	STEP_DECLINED, /* Nothing has happened. The client should try the node `redirect_to`. */
	STEP_REFUSED,  /* Nothing has happened, and the operation has failed. */
	STEP_UNKNOWN,
	STEP_BROKEN,  /* The configuration or the server is wrong. */
	STEP_UNUSABLE /* The client cannot start on this host. */
};

struct clients {
	struct machine *machine;
	struct clients_setup setup;
	const struct client_protocol *protocol;
	struct operation *operations;      /* Oldest first. */
	struct operation **operations_end; /* The link after the newest one. */
	struct connection *connections;    /* Open ones, newest first. */
	struct connection *retired; /* Closed, but the callbacks of a program refer to them. */
	struct alarm alarm;
	bool woken;
	int64_t calm_since;   /* When the last fault ended, or TIME_NEVER during a fault. */
	bool has_had_fault;   /* A fault has been active since the server started. */
	const char *warning;  /* Static text for the next response, or NULL. */
	int64_t next_start;   /* No program starts before this time. */
	unsigned redirect_to; /* This node, unless a protocol has set it for STEP_DECLINED. */
	struct text detail;   /* Of the latest result. */
	enum text_tag tag;    /* Of `detail`. Set it only with a result that ends the operation. */
};

struct client_protocol {
	/* Opens a connection. Returns STEP_PENDING after starting a handshake, or STEP_READY. */
	enum step_result (*open)(struct connection *connection);
	/* Appends the request for the operation's step to `output`. */
	void (*send)(struct connection *connection, struct operation *operation);
	/* Consumes a response from `input`. The connection has an operation. If it has ended,
	 * STEP_PENDING means that the response is lost. */
	enum step_result (*receive)(struct connection *connection, struct operation *operation);
	bool runs_program; /* A connection is a process, and not a socket. */

	/* With a workload, these replace `send` and `receive`. The request is `operation->body`. A
	 * response is reported with step_respond() or step_fail(), and never with STEP_DONE. */
	void (*send_body)(struct connection *connection, struct operation *operation);
	enum step_result (*receive_body)(struct connection *connection,
					 struct operation *operation);
	/* Serves a client's own connection between operations, if it has input or `wake_at` has
	 * come. It must then advance `wake_at`. If it is NULL, the input is kept. */
	void (*idle)(struct connection *connection);
	const struct client_protocol *for_locks; /* If set, it serves the workload `locks`. */
};

extern const struct client_protocol http_protocol, etcd_protocol, redis_protocol,
	zookeeper_protocol, sql_protocol, program_protocol;

/* ---- clients.c ---- */

static inline const struct client_config *connection_config(const struct connection *connection)
{
	return connection->clients->setup.config;
}
/* Replaces the connection's socket. Returns false if the port is local and closed. */
bool connection_dial(struct connection *connection, unsigned node, uint16_t port);
/* An `open` function that dials the connection's `port` and needs no handshake. */
enum step_result connection_open(struct connection *connection);
/* Removes the first `size` bytes of the input. */
void connection_consume(struct connection *connection, size_t size);
/* Makes the clients look at their connections in the next machine_run(). */
void clients_wake(struct clients *clients);
/* Records why a step has this result, and returns it. Any text may be formatted. */
enum step_result step_explain(struct connection *connection, enum step_result result,
			      const char *format, ...) printf_like(3, 4);
/* Returns the step with which the operation starts on a node. */
enum client_op operation_first_step(const struct clients *clients,
				    const struct operation *operation);
/* Returns the mode of the current GET. The GET of a CAS or an append is always linearizable. */
enum read_mode operation_read_mode(const struct operation *operation);
/* Replaces the contents of a text. */
void client_set_text(struct text *text, const void *bytes, size_t size);

/* ---- late.c ---- */

/* Call it when the connection's operation times out. It sets `late` or `single_use`. */
void late_begin(struct connection *connection);
/* Discards the response of a late connection, or sets `single_use` if its program is stuck. */
void late_serve(struct connection *connection);
/* Returns the time at which the connection counts as stuck, or TIME_NEVER. */
int64_t late_deadline(const struct connection *connection);
/* Returns whether no program may start, because too many are late. */
bool late_is_full(const struct clients *clients);

/* ---- errors.c ---- */

enum error_class {
	ERROR_NOT_EXECUTED, /* The client tries again, possibly on another node. */
	ERROR_ABORTED,      /* The operation has failed without an effect. */
	ERROR_UNKNOWN,      /* A write may take effect at any time. A read is tried again. */
	/* Likewise, but the client has exceeded a limit or has died. The run continues, but no
	 * outage counts as a violation. */
	ERROR_CLIENT,
	/* ERROR_CLIENT until a step of this type and size has succeeded, and then ERROR_UNKNOWN. */
	ERROR_AMBIGUOUS,
	/* ERROR_MISCONFIGURED until this node has served such a step, and then ERROR_UNKNOWN. */
	ERROR_DENIED,
	ERROR_MISCONFIGURED /* The run ends, and is inconclusive. */
};

/* A row of a protocol's table of errors. A NULL prefix ends the table. */
struct error_code {
	const char *prefix;
	enum error_class class;
};

/* Returns the class of the first row whose prefix starts `text`, or `otherwise`. */
enum error_class error_classify(const struct error_code *codes, const char *text,
				enum error_class otherwise);
/* Returns the class of one of Maelstrom's codes, which programs and the SQL clients report. */
enum error_class error_class_of_code(json_int_t code);
/* Returns whether a request like the connection's current one has succeeded in this run. */
bool error_request_has_worked(const struct connection *connection);
/* Records an error that ends the connection's operation, and returns the step's result. */
enum step_result step_error(struct connection *connection, enum error_class class,
			    const char *format, ...) printf_like(3, 4);
/* Sets the detail, the tag and the warning of a response, whose outcome is set. */
void errors_describe(struct clients *clients, struct client_response *response);

/* ---- padding.c ---- */

/* Pads each number of a stored text to the value size, unless it is padded already. */
void padding_add(const struct clients *clients, struct text *text);
/* Reverses that in place, and returns the new size. A zero byte must follow the text. A zero byte
 * within it becomes '?', so that a damaged value cannot pass for its prefix. */
size_t padding_remove(const struct clients *clients, char *text, size_t size);

/* ---- bodies.c ---- */

static inline bool body_is(const json_t *body, const char *type)
{
	return strcmp(json_string_value(json_object_get(body, "type")), type) == 0;
}
/* Sends the request for the current step of a workload's operation. */
void body_send(struct connection *connection, struct operation *operation);
/* Passes a successful response to the workload, and returns the step's result. Takes `body`, to
 * which it adds the `type` if necessary. */
enum step_result step_respond(struct connection *connection, json_t *body);
/* The same for an error with one of Maelstrom's codes. The text is for the trace. */
enum step_result step_fail(struct connection *connection, json_int_t code, const char *format, ...)
	printf_like(3, 4);
/* Returns a new JSON integer for a stored number, and a string for any other stored text. */
json_t *client_number_or_text(const char *text);

/* ---- redirects.c ---- */

/* The most redirects that one step follows within a node. */
enum { REDIRECT_HOPS_MAX = 5 };

/* Frees the path, and zeroes the route. */
void route_clear(struct route *route);
/* Returns the node with this name or address, or -1. */
int redirect_find_node(const struct connection *connection, const char *host);
/* Sends the connection's step, which was not executed, to a node, and returns its result. `node` is
 * -1 outside the cluster. `route` is copied, and is NULL if the response only names a node.
 * `response` describes the redirect, and ends with its target. */
enum step_result redirect_follow(struct connection *connection, int node, const struct route *route,
				 const char *response);
/* Gives a new operation the route with which another node has sent it here, if any. */
void redirect_arrive(struct clients *clients, struct operation *operation);

/* ---- http.c ---- */

struct http_response {
	int status;
	struct text body; /* Always a string. The caller frees it. */
	char *location;   /* After STEP_DONE: the field `Location`, or "". The caller frees it. */
};

/* Appends a request to the output. `headers` is a JSON object of strings, or NULL. */
void http_send(struct connection *connection, const char *method, const char *path, json_t *headers,
	       const struct text *body);
/* Returns STEP_DONE after it has consumed a whole response, STEP_PENDING or STEP_BROKEN. */
enum step_result http_receive(struct connection *connection, struct http_response *response);
/* Returns the class of a status that is no success. None proves that nothing was executed. */
enum error_class http_error_class(int status);
/* Consumes the head of a successful response with chunks. Returns false, and consumes nothing, if
 * the input does not start with such a head. */
bool http_receive_stream_head(struct connection *connection);
/* After that head: consumes the chunks up to the next one that ends a line, and appends them to
 * `line`, which the caller frees. The end of the stream gives an empty line. Returns STEP_DONE,
 * STEP_BROKEN, or STEP_PENDING without consuming anything. */
enum step_result http_receive_line(struct connection *connection, struct text *line);

#endif
