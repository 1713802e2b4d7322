/*
 * The workload lossy-watches on ZooKeeper. A revision is a zxid, and a watch is a one-time trigger
 * on one znode.
 *
 * A poll first reads the znode. The notification of a change must precede that reply ("What
 * ZooKeeper Guarantees about Watches"), so without one, the poll reports progress up to the reply's
 * zxid. After one, it reads the znode again, sets the next trigger, and reports that state.
 *
 * A watch starts with SetWatches, as a client library resumes its watches after a reconnection.
 */
#include "sim/supervisor/clients/zookeeper.h"

enum { NOTIFICATION_ID = -1, PATH_MAX_BYTES = 24 };

/* The phases of a step. They name the request that awaits its reply. */
enum { FIRST, CREATING, RESUMING, REREADING, AWAITING_CREATION };

/* A poll names no key, so the connection remembers the "key" of its watch. */
static json_t *key_of(const struct connection *connection)
{
	json_t *key = json_object_get(connection->operation->body, "key");

	return key ? key : json_object_get(connection->state, "key");
}

static const char *path_of(const struct connection *connection, char path[PATH_MAX_BYTES])
{
	snprintf(path, PATH_MAX_BYTES, "/w%" JSON_INTEGER_FORMAT,
		 json_integer_value(key_of(connection)));
	return path;
}

static void set_fired(struct connection *connection, bool fired)
{
	json_object_set_new(connection->state, "fired", json_boolean(fired));
}

/* ---- Requests -------------------------------------------------------------------------------- */

static void send_write(struct connection *connection, const struct operation *operation)
{
	char path[PATH_MAX_BYTES];
	struct text data = {0};

	text_add(&data, "%" JSON_INTEGER_FORMAT,
		 json_integer_value(json_object_get(operation->body, "value")));
	padding_add(connection->clients, &data);
	if (operation->phase == CREATING)
		zk_send_create(connection, path_of(connection, path), data.bytes, ZK_PERSISTENT);
	else
		zk_send_set_data(connection, path_of(connection, path), data.bytes, ZK_ANY_VERSION);
	free(data.bytes);
}

void zk_watch_send(struct connection *connection, struct operation *operation)
{
	char path[PATH_MAX_BYTES];

	if (body_is(operation->body, "watch"))
		json_object_set(connection->state, "key",
				json_object_get(operation->body, "first"));
	path_of(connection, path);
	if (body_is(operation->body, "write")) {
		send_write(connection, operation);
	} else if (body_is(operation->body, "delete")) {
		struct text frame = zk_start_request(connection, ZK_DELETE, path);

		zk_put_int(&frame, ZK_ANY_VERSION);
		zk_send_frame(connection, &frame);
	} else {
		if (body_is(operation->body, "read"))
			zk_send_barrier(connection, path, connection_config(connection)->reads);
		zk_send_get_data(connection, path, false);
	}
}

/* The trigger fires at once if the znode is missing, or has changed after the zxid. */
static void send_set_watches(struct connection *connection, int64_t zxid)
{
	struct text frame = zk_start_request(connection, ZK_SET_WATCHES, NULL);
	char path[PATH_MAX_BYTES];

	zk_put_long(&frame, zxid);
	zk_put_int(&frame, 1); /* dataWatches */
	zk_put_string(&frame, path_of(connection, path));
	zk_put_int(&frame, 0); /* existWatches */
	zk_put_int(&frame, 0); /* childWatches */
	zk_send_frame(connection, &frame);
}

/* getData sets no trigger on a missing znode, but exists does. */
static enum step_result send_trigger(struct connection *connection, int phase)
{
	char path[PATH_MAX_BYTES];
	struct text frame = zk_start_request(connection,
					     phase == REREADING ? ZK_GET_DATA : ZK_EXISTS,
					     path_of(connection, path));

	text_append(&frame, "\1", 1);
	zk_send_frame(connection, &frame);
	connection->operation->phase = phase;
	return STEP_PENDING;
}

/* ---- Responses ------------------------------------------------------------------------------- */

/* Returns a new [mzxid, key, value] for a GetDataResponse; or [zxid, key, null] for an error. */
static json_t *take_state(const struct connection *connection, struct zk_reader *reader,
			  struct zk_reply reply)
{
	struct text data = {0};

	if (reply.error)
		return json_pack("[I O n]", (json_int_t)reply.zxid, key_of(connection));
	zk_take_text(reader, &data);
	padding_remove(connection->clients, data.bytes, data.size);
	zk_take_long(reader); /* czxid */
	json_int_t modified = zk_take_long(reader);
	json_t *state = json_pack("[I O o]", modified, key_of(connection),
				  client_number_or_text(data.bytes));

	free(data.bytes);
	return state;
}

static enum step_result on_read(struct connection *connection, struct zk_reader *reader,
				struct zk_reply reply)
{
	json_t *state = take_state(connection, reader, reply);
	json_t *body = json_pack("{s:I, s:O, s:O}", "revision", (json_int_t)reply.zxid, "modified",
				 json_array_get(state, 0), "value", json_array_get(state, 2));

	json_decref(state);
	return step_respond(connection, body);
}

/* A server refuses the connection of a client that has seen a later zxid, and so does this. */
static enum step_result on_watch_reply(struct connection *connection, struct zk_reply reply)
{
	struct operation *operation = connection->operation;
	const json_t *after = json_object_get(operation->body, "after");
	const json_int_t start = json_is_null(after) ? reply.zxid : json_integer_value(after);

	if (operation->phase == RESUMING)
		return step_respond(connection,
				    json_pack("{s:O}", "revision",
					      json_object_get(connection->state, "start")));
	if (start > reply.zxid)
		return step_explain(connection, STEP_DECLINED, "the server is behind the watch");
	json_object_set_new(connection->state, "start", json_integer(start));
	set_fired(connection, false);
	send_set_watches(connection, start);
	operation->phase = RESUMING;
	return STEP_PENDING;
}

static enum step_result on_poll_reply(struct connection *connection, struct zk_reader *reader,
				      struct zk_reply reply)
{
	const int phase = connection->operation->phase;

	if (!json_is_true(json_object_get(connection->state, "fired")))
		return step_respond(connection, json_pack("{s:[{s:I}]}", "notifications",
							  "progress", (json_int_t)reply.zxid));
	if (phase == FIRST || (phase == AWAITING_CREATION && !reply.error))
		return send_trigger(connection, REREADING);
	if (phase == REREADING && reply.error)
		return send_trigger(connection, AWAITING_CREATION);
	set_fired(connection, false); /* This reply includes every change notified before it. */
	return step_respond(connection, json_pack("{s:[{s:[o]}]}", "notifications", "events",
						  take_state(connection, reader, reply)));
}

/* An earlier watch of the session may still fire for another znode. */
static void on_notification(struct connection *connection, struct zk_reader *reader)
{
	char watched[PATH_MAX_BYTES];
	struct text path = {0};

	zk_take_int(reader); /* type */
	zk_take_int(reader); /* state */
	zk_take_text(reader, &path);
	if (strcmp(path.bytes, path_of(connection, watched)) == 0)
		set_fired(connection, true);
	free(path.bytes);
}

static enum step_result read_record(struct connection *connection, struct zk_reader *reader)
{
	struct operation *operation = connection->operation;
	const struct zk_reply reply = zk_take_reply(reader);
	const bool is_last = (uint32_t)reply.id == connection->sequence;

	if (reply.id == NOTIFICATION_ID)
		on_notification(connection, reader);
	if (reader->overrun || (!is_last && !reply.error))
		return STEP_PENDING;
	if (is_last && body_is(operation->body, "write") &&
	    (reply.error == ZK_NO_NODE || reply.error == ZK_NODE_EXISTS)) {
		operation->phase = reply.error == ZK_NO_NODE ? CREATING : FIRST;
		return STEP_AGAIN;
	}
	if (!is_last || (reply.error && reply.error != ZK_NO_NODE)) {
		connection->single_use = true;
		return zk_explain_error(connection, reply.error);
	}
	if (body_is(operation->body, "read"))
		return on_read(connection, reader, reply);
	if (body_is(operation->body, "watch"))
		return on_watch_reply(connection, reply);
	if (body_is(operation->body, "poll"))
		return on_poll_reply(connection, reader, reply);
	return step_respond(connection, json_pack("{s:I, s:b}", "revision", (json_int_t)reply.zxid,
						  "deleted", !reply.error));
}

enum step_result zk_watch_receive(struct connection *connection, struct operation *operation)
{
	assert(operation == connection->operation);
	return zk_receive(connection, read_record);
}
