/*
 * The client type `zookeeper`. A key is a znode that is never deleted, because its version would
 * start again at 0 and could then match an old one.
 */
#include "sim/supervisor/clients/zookeeper.h"

enum {
	SESSION_TIMEOUT_MS = 30000, /* The server lowers it to at most 20 ticks. */
	STAT_VERSION_OFFSET = 32    /* After czxid, mzxid, ctime and mtime. */
};

/* The phase of a step. A write creates the znode after it has found none. */
enum { SETTING, CREATING };

/* ---- Requests ---- */

static enum step_result open_session(struct connection *connection)
{
	enum step_result result = connection_open(connection);

	if (result != STEP_READY)
		return result;
	zk_send_connect(connection, &(struct zk_session){.timeout_ms = SESSION_TIMEOUT_MS});
	return STEP_PENDING;
}

static void send_request(struct connection *connection, struct operation *operation)
{
	bool is_cas = operation->step == CLIENT_CAS;
	char path[24];

	snprintf(path, sizeof(path), "/k%" PRIu64, operation->request.key);
	if (operation->step == CLIENT_GET) {
		zk_send_barrier(connection, path, operation_read_mode(operation));
		zk_send_get_data(connection, path, false);
	} else if (is_cas ? !operation->version.size : operation->phase == CREATING) {
		zk_send_create(connection, path, operation->value.bytes, ZK_PERSISTENT);
	} else {
		zk_send_set_data(connection, path, operation->value.bytes,
				 is_cas ? (int32_t)strtol(operation->version.bytes, NULL, 10)
					: ZK_ANY_VERSION);
	}
}

/* ---- Responses ---- */

static enum step_result read_session(struct connection *connection, struct zk_reader *reader)
{
	int32_t timeout_ms = zk_take_session(reader).timeout_ms;

	if (timeout_ms <= 0)
		return step_explain(connection, STEP_DECLINED, "the server granted no session");
	/* The client sends no pings, so it abandons an idle session well before it expires. */
	connection->idle_ns = timeout_ms * MILLISECOND / 3;
	return STEP_READY;
}

static void read_data(struct operation *operation, struct zk_reader *reader, bool exists)
{
	client_set_text(&operation->found, "", 0);
	client_set_text(&operation->version, "", 0);
	if (!exists)
		return;
	zk_take_text(reader, &operation->found);
	zk_take(reader, STAT_VERSION_OFFSET);
	text_add(&operation->version, "%" PRId32, zk_take_int(reader));
}

static enum step_result read_reply(struct connection *connection, struct zk_reader *reader)
{
	struct operation *operation = connection->operation;
	const struct zk_reply reply = zk_take_reply(reader);
	const int32_t error = reply.error;
	bool is_last = (uint32_t)reply.id == connection->sequence;

	if (!is_last && !error) /* The reply to a barrier. */
		return STEP_PENDING;
	if (is_last && operation->step == CLIENT_GET && (!error || error == ZK_NO_NODE)) {
		read_data(operation, reader, !error);
		return STEP_DONE;
	}
	if (!error)
		return STEP_DONE;
	if (is_last &&
	    (error == ZK_NO_NODE || error == ZK_NODE_EXISTS || error == ZK_BAD_VERSION)) {
		operation->phase = error == ZK_NO_NODE ? CREATING : SETTING;
		return operation->step == CLIENT_CAS ? STEP_MISMATCH : STEP_AGAIN;
	}
	return zk_explain_error(connection, error);
}

static enum step_result receive(struct connection *connection, struct operation *operation)
{
	assert(operation == connection->operation);
	return zk_receive(connection, connection->ready ? read_reply : read_session);
}

static enum step_result receive_body(struct connection *connection, struct operation *operation)
{
	return connection->ready ? zk_watch_receive(connection, operation)
				 : zk_receive(connection, read_session);
}

const struct client_protocol zookeeper_protocol = {
	.open = open_session,
	.send = send_request,
	.receive = receive,
	.send_body = zk_watch_send,
	.receive_body = receive_body,
	.for_locks = &zookeeper_locks_protocol,
};
