/*
 * The workloads revisions and watches on etcd.
 *
 * A watch is one request to /v3/watch on its client's own connection. The response never ends, and
 * has one line for each WatchResponse. These lines stay in the input until the client polls.
 */
#include "sim/supervisor/clients/etcd.h"

/* Keys have a fixed width, so that etcd's order of bytes is the order of the numbers. */
#define KEY_FORMAT "w%019" JSON_INTEGER_FORMAT
enum { KEY_TEXT_MAX = 24 };

enum { NO_STREAM, AWAITS_HEAD, STREAMS }; /* The phases of a connection. */

/* ---- Requests -------------------------------------------------------------------------------- */

static json_t *key_bytes(json_int_t key)
{
	char text[KEY_TEXT_MAX];

	snprintf(text, sizeof(text), KEY_FORMAT, key);
	return etcd_bytes(text);
}

/* Returns the fields of a PutRequest; or those of a request for one key if there is no value. */
static json_t *key_request(const struct connection *connection, const json_t *key,
			   const json_t *value)
{
	char text[KEY_TEXT_MAX];

	snprintf(text, sizeof(text), "%" JSON_INTEGER_FORMAT, json_integer_value(value));
	return json_pack("{s:o, s:o*}", "key", key_bytes(json_integer_value(key)), "value",
			 json_is_integer(value) ? etcd_value(connection, text) : NULL);
}

static json_t *batch_request(const struct connection *connection, const json_t *changes)
{
	json_t *requests = json_array();

	for (size_t i = 0; i < json_array_size(changes); i++) {
		const json_t *change = json_array_get(changes, i);
		const json_t *value = json_array_get(change, 1);

		json_array_append_new(
			requests,
			json_pack("{s:o}",
				  json_is_null(value) ? "request_delete_range" : "request_put",
				  key_request(connection, json_array_get(change, 0), value)));
	}
	return json_pack("{s:o}", "success", requests);
}

/* Closing the connection cancels its previous watch. */
static void send_watch(struct connection *connection, const json_t *body)
{
	const json_int_t first = etcd_integer(body, "first"), last = etcd_integer(body, "last");
	const bool starts_now = json_is_null(json_object_get(body, "after"));

	if (connection->phase != NO_STREAM && connection_open(connection) != STEP_READY) {
		connection->ended = true;
		return;
	}
	connection->phase = AWAITS_HEAD;
	etcd_post(connection, "/v3/watch",
		  json_pack("{s:{s:o, s:o*, s:I, s:b}}", "create_request", "key", key_bytes(first),
			    "range_end", first == last ? NULL : key_bytes(last + 1),
			    "start_revision", starts_now ? 0 : etcd_integer(body, "after") + 1,
			    "progress_notify", true));
}

void etcd_watch_send(struct connection *connection, struct operation *operation)
{
	const json_t *body = operation->body;
	json_t *single = key_request(connection, json_object_get(body, "key"),
				     json_object_get(body, "value"));

	if (body_is(operation->body, "read") &&
	    connection_config(connection)->reads == READS_SERIALIZABLE)
		json_object_set_new(single, "serializable", json_true());
	if (body_is(operation->body, "read"))
		etcd_post(connection, "/v3/kv/range", json_incref(single));
	else if (body_is(operation->body, "write"))
		etcd_post(connection, "/v3/kv/put", json_incref(single));
	else if (body_is(operation->body, "delete"))
		etcd_post(connection, "/v3/kv/deleterange", json_incref(single));
	else if (body_is(operation->body, "batch"))
		etcd_post(connection, "/v3/kv/txn",
			  batch_request(connection, json_object_get(body, "changes")));
	else if (body_is(operation->body, "compact"))
		etcd_post(connection, "/v3/kv/compaction",
			  json_pack("{s:I}", "revision", etcd_integer(body, "revision")));
	else if (body_is(operation->body, "watch"))
		send_watch(connection, body);
	json_decref(single);
}

/* ---- Responses of the KV service ------------------------------------------------------------- */

/* Returns the value of a KeyValue. No client writes a string, so the checker reports one. */
static json_t *value_of(const struct connection *connection, const json_t *pair)
{
	char *text = etcd_text(pair, "value");

	if (text)
		padding_remove(connection->clients, text, strlen(text));
	json_t *value = client_number_or_text(text ? text : "");

	free(text);
	return value;
}

static bool has_deleted(const json_t *body)
{
	const json_t *responses = json_object_get(body, "responses");
	bool deleted = etcd_integer(body, "deleted") > 0;

	for (size_t i = 0; i < json_array_size(responses); i++)
		deleted |= etcd_integer(json_object_get(json_array_get(responses, i),
							"response_delete_range"),
					"deleted") > 0;
	return deleted;
}

/* One form serves all requests, because the workload ignores the members that it does not need. */
static json_t *response_of(const struct connection *connection, const json_t *body)
{
	const json_t *pair = json_array_get(json_object_get(body, "kvs"), 0);

	return json_pack("{s:I, s:b, s:o?, s:I}", "revision", etcd_revision(body), "deleted",
			 has_deleted(body), "value", pair ? value_of(connection, pair) : NULL,
			 "modified", etcd_integer(pair, "mod_revision"));
}

static enum step_result receive_whole(struct connection *connection,
				      const struct operation *operation)
{
	json_t *body;
	enum step_result result = etcd_receive(connection, &body);

	if (result == STEP_DONE && body_is(operation->body, "watch"))
		result = step_explain(connection, STEP_BROKEN, "a watch's response is no stream");
	else if (result == STEP_DONE)
		result = step_respond(connection, response_of(connection, body));
	else if (body_is(operation->body, "compact") && etcd_error_says(body, "has been compacted"))
		result = step_respond(connection, json_object());
	else if (body_is(operation->body, "compact") &&
		 etcd_error_says(body, "is a future revision"))
		result = step_fail(connection, MAELSTROM_ABORT, "the revision is in the future");
	json_decref(body);
	return result;
}

/* ---- Responses of a watch -------------------------------------------------------------------- */

/* Returns a new [revision, key, value]. A key that no client writes becomes -1. */
static json_t *event_of(const struct connection *connection, const json_t *event)
{
	const json_t *pair = json_object_get(event, "kv");
	const char *type = json_string_value(json_object_get(event, "type"));
	char *name = etcd_text(pair, "key"), expected[KEY_TEXT_MAX];
	json_int_t key = name && *name ? strtoll(name + 1, NULL, 10) : -1;

	snprintf(expected, sizeof(expected), KEY_FORMAT, key);
	if (!name || strcmp(name, expected) != 0)
		key = -1;
	free(name);
	return json_pack("[I I o?]", etcd_integer(pair, "mod_revision"), key,
			 type && strcmp(type, "DELETE") == 0 ? NULL : value_of(connection, pair));
}

/* A WatchResponse without events is a progress notification. */
static json_t *notification_of(const struct connection *connection, const json_t *message)
{
	const json_t *events = json_object_get(message, "events");

	if (etcd_integer(message, "compact_revision"))
		return json_pack("{s:I}", "compacted", etcd_integer(message, "compact_revision"));
	if (!json_array_size(events))
		return json_pack("{s:I}", "progress", etcd_revision(message));
	json_t *list = json_array();

	for (size_t i = 0; i < json_array_size(events); i++)
		json_array_append_new(list, event_of(connection, json_array_get(events, i)));
	return json_pack("{s:o}", "events", list);
}

/* Consumes a WatchResponse, which the caller releases. Any other message ends the watch. */
static enum step_result receive_message(struct connection *connection, json_t **message)
{
	struct text line = {0};
	enum step_result result = http_receive_line(connection, &line);

	*message = result == STEP_DONE ? etcd_parse(&line) : NULL;
	if (result == STEP_DONE && (!json_object_get(*message, "header") ||
				    (json_is_true(json_object_get(*message, "canceled")) &&
				     !etcd_integer(*message, "compact_revision")))) {
		connection->single_use = true;
		result = step_fail(connection, MAELSTROM_ABORT, "the watch has ended: %s",
				   line.bytes);
	}
	free(line.bytes);
	return result;
}

static enum step_result receive_creation(struct connection *connection,
					 const struct operation *operation)
{
	json_t *message;

	if (connection->phase == AWAITS_HEAD && !http_receive_stream_head(connection))
		return receive_whole(connection, operation);
	connection->phase = STREAMS;
	enum step_result result = receive_message(connection, &message);

	if (result == STEP_DONE && !json_is_true(json_object_get(message, "created")))
		result = step_explain(connection, STEP_BROKEN,
				      "a watch starts without \"created\"");
	else if (result == STEP_DONE)
		result = step_respond(connection,
				      json_pack("{s:I}", "revision", etcd_revision(message)));
	json_decref(message);
	return result;
}

static enum step_result poll_stream(struct connection *connection)
{
	json_t *notifications = json_array(), *message;
	enum step_result result;

	assert(connection->phase == STREAMS);
	while ((result = receive_message(connection, &message)) == STEP_DONE) {
		json_array_append_new(notifications, notification_of(connection, message));
		json_decref(message);
	}
	if (result == STEP_PENDING)
		result = step_respond(connection,
				      json_pack("{s:O}", "notifications", notifications));
	json_decref(message);
	json_decref(notifications);
	return result;
}

enum step_result etcd_watch_receive(struct connection *connection, struct operation *operation)
{
	if (body_is(operation->body, "poll"))
		return poll_stream(connection);
	return body_is(operation->body, "watch") ? receive_creation(connection, operation)
						 : receive_whole(connection, operation);
}
