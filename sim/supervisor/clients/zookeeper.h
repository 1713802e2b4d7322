/*
 * ZooKeeper's wire protocol, for the files of the client type `zookeeper`. The records are those of
 * zookeeper.jute, and the numbers those of ZooDefs.java, CreateMode.java and KeeperException.java.
 */
#ifndef SIM_SUPERVISOR_CLIENTS_ZOOKEEPER_H
#define SIM_SUPERVISOR_CLIENTS_ZOOKEEPER_H

#include "sim/supervisor/clients/internal.h"

enum { ZK_CREATE = 1, ZK_GET_DATA = 4, ZK_SET_DATA = 5, ZK_SYNC = 9, ZK_CLOSE_SESSION = -11 };
enum { ZK_DELETE = 2, ZK_EXISTS = 3, ZK_SET_WATCHES = 101 };
enum { ZK_NO_NODE = -101, ZK_BAD_VERSION = -103, ZK_NODE_EXISTS = -110 };
enum zk_create_mode { ZK_PERSISTENT = 0, ZK_EPHEMERAL = 1, ZK_EPHEMERAL_SEQUENTIAL = 3 };
enum { ZK_ANY_VERSION = -1, ZK_PASSWORD_SIZE = 16 };

struct zk_session {
	int64_t id; /* 0 requests a new session. */
	/* A server that has not reached this transaction closes the connection. */
	int64_t last_zxid;
	int32_t timeout_ms; /* In a response, 0 means that the session has expired. */
	char password[ZK_PASSWORD_SIZE];
};

/* ---- Requests. Each has the next `connection->sequence` as its ID. ---- */

void zk_put_int(struct text *out, int32_t value);
void zk_put_long(struct text *out, int64_t value);
void zk_put_string(struct text *out, const char *text);
/* Returns a request header, followed by `path` unless that is NULL. */
struct text zk_start_request(struct connection *connection, int32_t op, const char *path);
/* Sends a record after its length, and frees it. */
void zk_send_frame(struct connection *connection, struct text *frame);

/* Sends the first record of a connection, which creates or resumes a session. */
void zk_send_connect(struct connection *connection, const struct zk_session *session);
void zk_send_create(struct connection *connection, const char *path, const char *data,
		    enum zk_create_mode mode);
void zk_send_set_data(struct connection *connection, const char *path, const char *data,
		      int32_t version);
void zk_send_get_data(struct connection *connection, const char *path, bool watch);
void zk_send_close(struct connection *connection);
/* Sends the request, if any, after which the session's reads have this mode. A session's requests
 * are executed in order, so those reads need not wait for the reply. */
void zk_send_barrier(struct connection *connection, const char *path, enum read_mode mode);

/* ---- Responses ---- */

struct zk_reader {
	const char *at;
	size_t left;
	bool overrun; /* The record was too short. Numbers are then 0. */
};

struct zk_reply {
	int32_t id, error;
	int64_t zxid;
};

/* Returns the next `size` bytes, or NULL if the record is shorter. */
const char *zk_take(struct zk_reader *reader, size_t size);
int32_t zk_take_int(struct zk_reader *reader);
int64_t zk_take_long(struct zk_reader *reader);
/* Replaces `text` with a string or a buffer. Null becomes "". */
void zk_take_text(struct zk_reader *reader, struct text *text);
/* Reads the response to zk_send_connect(). `last_zxid` is 0. */
struct zk_session zk_take_session(struct zk_reader *reader);
/* Reads the header of any other response. */
struct zk_reply zk_take_reply(struct zk_reader *reader);

/* Passes the first record of the input to `read`, consumes it and returns the result. Returns
 * STEP_PENDING if there is no whole record, and STEP_BROKEN if it is malformed. */
enum step_result zk_receive(struct connection *connection,
			    enum step_result (*read)(struct connection *connection,
						     struct zk_reader *reader));
/* Returns the result of a step that got an unexpected error. */
enum step_result zk_explain_error(struct connection *connection, int32_t error);

/* ---- zookeeper_watch.c: `send_body` and `receive_body` for lossy-watches, in a session ---- */

void zk_watch_send(struct connection *connection, struct operation *operation);
enum step_result zk_watch_receive(struct connection *connection, struct operation *operation);

/* ---- zookeeper_locks.c ---- */

/* The protocol that replaces `zookeeper_protocol` in the workload `locks`. */
extern const struct client_protocol zookeeper_locks_protocol;

#endif
