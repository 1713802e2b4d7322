/*
 * The client type `zookeeper`. The records are those of zookeeper.jute, and the numbers those of
 * ZooDefs.java and KeeperException.java. A key is a znode that is never deleted, because its
 * version would start again at 0 and could then match an old one.
 *
 * Only writes are linearizable. "Consistency Guarantees" in ZooKeeper Internals says that a read is
 * linearizable after a write of the same session, but not after `sync`.
 */
#include <arpa/inet.h>

#include "sim/supervisor/clients/internal.h"

enum { OP_CREATE = 1, OP_GET_DATA = 4, OP_SET_DATA = 5, OP_SYNC = 9 };
enum { NO_NODE = -101, NO_AUTH = -102, BAD_VERSION = -103, NODE_EXISTS = -110 };
enum {
	ANY_VERSION = -1,
	ALL_PERMISSIONS = 31,
	PERSISTENT = 0,
	SESSION_TIMEOUT_MS = 30000, /* The server lowers it to at most 20 ticks. */
	PASSWORD_SIZE = 16,
	STAT_VERSION_OFFSET = 32, /* After czxid, mzxid, ctime and mtime. */
	FRAME_MAX = 1 << 24
};

/* The phase of a step. A write creates the znode after it has found none. */
enum { SETTING, CREATING };

static bool configure(struct client_config *config, struct client_config_error *error)
{
	config->native[CLIENT_GET] = config->native[CLIENT_PUT] = config->native[CLIENT_CAS] = true;
	config->cas_needs_version = true;
	(void)error;
	config->port = (uint16_t)config_number(config->mapping, "port", DEFAULT_ZOOKEEPER_PORT);
	config->reads = config_read_mode(config->mapping);
	return true;
}

/* ---- Requests ---- */

static void put_int(struct text *out, int32_t value)
{
	uint32_t big_endian = htonl((uint32_t)value);

	text_append(out, &big_endian, sizeof(big_endian));
}

static void put_bytes(struct text *out, const char *bytes, size_t size)
{
	put_int(out, (int32_t)size);
	text_append(out, bytes, size);
}

static void put_string(struct text *out, const char *text)
{
	put_bytes(out, text, strlen(text));
}

/* Sends a record after its length, and frees it. */
static void send_frame(struct connection *connection, struct text *frame)
{
	put_bytes(&connection->output, frame->bytes, frame->size);
	free(frame->bytes);
}

/* Returns a request header, followed by the path with which every request here starts. */
static struct text start_request(struct connection *connection, int32_t op, const char *path)
{
	struct text frame = {0};

	put_int(&frame, (int32_t)++connection->sequence);
	put_int(&frame, op);
	put_string(&frame, path);
	return frame;
}

static enum step_result open_session(struct connection *connection)
{
	static const char zeros[PASSWORD_SIZE];
	enum step_result result = connection_open(connection);
	struct text frame = {0};

	if (result != STEP_READY)
		return result;
	put_int(&frame, 0);            /* protocolVersion */
	text_append(&frame, zeros, 8); /* lastZxidSeen */
	put_int(&frame, SESSION_TIMEOUT_MS);
	text_append(&frame, zeros, 8); /* sessionId */
	put_bytes(&frame, zeros, PASSWORD_SIZE);
	text_append(&frame, zeros, 1); /* readOnly */
	send_frame(connection, &frame);
	return STEP_PENDING;
}

static void send_set_data(struct connection *connection, const char *path, const char *data,
			  int32_t version)
{
	struct text frame = start_request(connection, OP_SET_DATA, path);

	put_string(&frame, data);
	put_int(&frame, version);
	send_frame(connection, &frame);
}

static void send_create(struct connection *connection, const char *path, const char *data)
{
	struct text frame = start_request(connection, OP_CREATE, path);

	put_string(&frame, data);
	put_int(&frame, 1); /* The length of the ACL. */
	put_int(&frame, ALL_PERMISSIONS);
	put_string(&frame, "world");
	put_string(&frame, "anyone");
	put_int(&frame, PERSISTENT);
	send_frame(connection, &frame);
}

/* A session's requests are executed in order, so the read need not wait for the barrier's reply. */
static void send_read(struct connection *connection, const char *path, enum read_mode mode)
{
	struct text frame;

	if (mode == READS_LINEARIZABLE) {
		send_set_data(connection, "/", "", ANY_VERSION);
	} else if (mode == READS_SYNC) {
		frame = start_request(connection, OP_SYNC, path);
		send_frame(connection, &frame);
	}
	frame = start_request(connection, OP_GET_DATA, path);
	text_append(&frame, "", 1); /* No watch. */
	send_frame(connection, &frame);
}

static void send_request(struct connection *connection, struct operation *operation)
{
	bool is_cas = operation->step == CLIENT_CAS;
	char path[24];

	snprintf(path, sizeof(path), "/k%" PRIu64, operation->request.key);
	if (operation->step == CLIENT_GET)
		send_read(connection, path, operation_read_mode(operation));
	else if (is_cas ? !operation->version.size : operation->phase == CREATING)
		send_create(connection, path, operation->value.bytes);
	else
		send_set_data(connection, path, operation->value.bytes,
			      is_cas ? (int32_t)strtol(operation->version.bytes, NULL, 10)
				     : ANY_VERSION);
}

/* ---- Responses ---- */

struct reader {
	const char *at;
	size_t left;
	bool overrun;
};

/* Returns the next `size` bytes, or NULL if the record is shorter. */
static const char *take(struct reader *reader, size_t size)
{
	reader->overrun |= size > reader->left;
	if (reader->overrun)
		return NULL;
	reader->left -= size;
	reader->at += size;
	return reader->at - size;
}

static int32_t take_int(struct reader *reader)
{
	const char *bytes = take(reader, sizeof(uint32_t));
	uint32_t big_endian = 0;

	if (bytes)
		memcpy(&big_endian, bytes, sizeof(big_endian));
	return (int32_t)ntohl(big_endian);
}

static enum step_result read_session(struct connection *connection, struct reader *reader)
{
	take_int(reader); /* protocolVersion */
	int32_t timeout_ms = take_int(reader);

	if (timeout_ms <= 0)
		return step_explain(connection, STEP_DECLINED, "the server granted no session");
	/* The client sends no pings, so it abandons an idle session well before it expires. */
	connection->idle_ns = timeout_ms * MILLISECOND / 3;
	return STEP_READY;
}

static void read_data(struct operation *operation, struct reader *reader, bool exists)
{
	client_set_text(&operation->found, "", 0);
	client_set_text(&operation->version, "", 0);
	if (!exists)
		return;
	int32_t size = take_int(reader); /* -1 stands for null. */
	const char *data = size > 0 ? take(reader, (size_t)size) : NULL;

	if (data)
		client_set_text(&operation->found, data, (size_t)size);
	take(reader, STAT_VERSION_OFFSET);
	text_add(&operation->version, "%" PRId32, take_int(reader));
}

static enum step_result read_reply(struct connection *connection, struct operation *operation,
				   struct reader *reader)
{
	int32_t id = take_int(reader);

	take(reader, sizeof(int64_t)); /* zxid */
	int32_t error = take_int(reader);
	bool is_last = (uint32_t)id == connection->sequence;

	if (!is_last && !error) /* The reply to a barrier. */
		return STEP_PENDING;
	if (is_last && operation->step == CLIENT_GET && (!error || error == NO_NODE)) {
		read_data(operation, reader, !error);
		return STEP_DONE;
	}
	if (!error)
		return STEP_DONE;
	if (is_last && (error == NO_NODE || error == NODE_EXISTS || error == BAD_VERSION)) {
		operation->phase = error == NO_NODE ? CREATING : SETTING;
		return operation->step == CLIENT_CAS ? STEP_MISMATCH : STEP_AGAIN;
	}
	return step_explain(connection, error == NO_AUTH ? STEP_BROKEN : STEP_UNKNOWN,
			    "ZooKeeper error %" PRId32, error);
}

static enum step_result receive(struct connection *connection, struct operation *operation)
{
	struct reader reader = {connection->input.bytes, connection->input.size, false};
	size_t size = (uint32_t)take_int(&reader);

	if (size > FRAME_MAX)
		return step_explain(connection, STEP_BROKEN,
				    "the response is not in ZooKeeper's protocol: %s",
				    connection->input.bytes);
	if (reader.overrun || reader.left < size)
		return STEP_PENDING;
	reader.left = size;
	enum step_result result = connection->ready ? read_reply(connection, operation, &reader)
						    : read_session(connection, &reader);

	connection_consume(connection, sizeof(uint32_t) + size);
	return reader.overrun ? step_explain(connection, STEP_BROKEN, "a response is too short")
			      : result;
}

const struct client_protocol zookeeper_protocol = {.name = "zookeeper",
						   .configure = configure,
						   .open = open_session,
						   .send = send_request,
						   .receive = receive};
