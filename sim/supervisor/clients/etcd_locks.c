/*
 * The workload `locks` on etcd. A lock is a key that holds its owner, and is attached to a lease of
 * its own. The fencing token is the revision that created the key. A release revokes the lease.
 */
#include "sim/supervisor/clients/etcd.h"

#define PREFIX     "lock/"
#define PREFIX_END "lock0" /* The first key after those with the prefix. */

enum { MS_PER_SECOND = 1000 };
/* The phases of an acquire. An acquire that finds the lock taken lets its lease expire. */
enum { GRANTING, CREATING };

static json_t *numbered(const char *prefix, const json_t *number)
{
	char text[40];

	snprintf(text, sizeof(text), "%s%" JSON_INTEGER_FORMAT, prefix, json_integer_value(number));
	return etcd_bytes(text);
}

/* ---- Requests ---- */

static void send_create(struct connection *connection, const json_t *request, json_t *lease)
{
	json_t *key = numbered(PREFIX, json_object_get(request, "lock"));

	etcd_post(connection, "/v3/kv/txn",
		  json_pack("{s:[{s:O, s:s, s:s}], s:[{s:{s:O, s:o, s:O}}], s:[{s:{s:O}}]}",
			    "compare", "key", key, "target", "CREATE", "create_revision", "0",
			    "success", "request_put", "key", key, "value",
			    numbered("", json_object_get(request, "owner")), "lease", lease,
			    "failure", "request_range", "key", key));
	json_decref(key);
}

static void send_body(struct connection *connection, struct operation *operation)
{
	json_t *request = operation->body, *lease = json_object_get(request, "lease");
	json_int_t ttl_ms = json_integer_value(json_object_get(request, "ttl"));

	if (body_is(request, "read"))
		etcd_post(connection, "/v3/kv/range",
			  json_pack("{s:o, s:o, s:b}", "key", etcd_bytes(PREFIX), "range_end",
				    etcd_bytes(PREFIX_END), "serializable",
				    connection_config(connection)->reads == READS_SERIALIZABLE));
	else if (body_is(request, "renew"))
		etcd_post(connection, "/v3/lease/keepalive", json_pack("{s:O}", "ID", lease));
	else if (body_is(request, "release"))
		etcd_post(connection, "/v3/lease/revoke", json_pack("{s:O}", "ID", lease));
	else if (operation->phase == GRANTING)
		etcd_post(connection, "/v3/lease/grant",
			  json_pack("{s:I}", "TTL", ttl_ms / MS_PER_SECOND));
	else
		send_create(connection, request, lease);
}

/* ---- Responses ---- */

/* Returns the number after `prefix` in a field of a key-value pair, or -1. */
static json_int_t number_in(const json_t *pair, const char *field, const char *prefix)
{
	char *text = etcd_text(pair, field), *end = NULL;
	const size_t skip = strlen(prefix);
	json_int_t number = -1;

	if (text && strlen(text) > skip)
		number = strtoll(text + skip, &end, 10);
	if (end && *end)
		number = -1;
	free(text);
	return number;
}

static enum step_result on_read(struct connection *connection, const json_t *body)
{
	const json_t *request = connection->operation->body, *pairs = json_object_get(body, "kvs");
	json_t *holders = json_array();

	for (json_int_t i = 0; i < json_integer_value(json_object_get(request, "locks")); i++)
		json_array_append_new(holders, json_null());
	for (size_t i = 0; i < json_array_size(pairs); i++) {
		const json_t *pair = json_array_get(pairs, i);

		json_array_set_new(holders, (size_t)number_in(pair, "key", PREFIX),
				   json_integer(number_in(pair, "value", "")));
	}
	return step_respond(connection,
			    json_pack("{s:o, s:I}", "holders", holders, "term",
				      etcd_integer(json_object_get(body, "header"), "raft_term")));
}

/* The request keeps the lease and its TTL for the next phase. */
static enum step_result on_granted(struct operation *operation, const json_t *body)
{
	json_object_set_new(operation->body, "lease",
			    json_sprintf("%" JSON_INTEGER_FORMAT, etcd_integer(body, "ID")));
	json_object_set_new(operation->body, "ttl",
			    json_integer(etcd_integer(body, "TTL") * MS_PER_SECOND));
	operation->phase = CREATING;
	return STEP_AGAIN;
}

static enum step_result on_created(struct connection *connection, const json_t *body)
{
	const json_t *request = connection->operation->body;

	if (json_is_true(json_object_get(body, "succeeded")))
		return step_respond(connection, json_pack("{s:O, s:I, s:O, s:O}", "holder",
							  json_object_get(request, "owner"),
							  "token", etcd_revision(body), "ttl",
							  json_object_get(request, "ttl"), "lease",
							  json_object_get(request, "lease")));
	const json_t *range = json_object_get(json_array_get(json_object_get(body, "responses"), 0),
					      "response_range");
	const json_t *pair = json_array_get(json_object_get(range, "kvs"), 0);

	return step_respond(connection, json_pack("{s:I}", "holder", number_in(pair, "value", "")));
}

static enum step_result interpret(struct connection *connection, enum step_result result,
				  const json_t *body)
{
	struct operation *operation = connection->operation;
	const bool acquires = body_is(operation->body, "acquire");

	if (result == STEP_UNKNOWN && etcd_error_says(body, "requested lease not found")) {
		connection->clients->detail.size = 0;
		return acquires
			       ? step_fail(connection, MAELSTROM_ABORT, "the new lease has expired")
			       : step_respond(connection, json_pack("{s:b}", "held", false));
	}
	if (result == STEP_UNKNOWN && acquires && operation->phase == GRANTING)
		return STEP_DECLINED; /* A lease alone holds no lock. */
	if (result != STEP_DONE)
		return result;
	if (acquires)
		return operation->phase == GRANTING ? on_granted(operation, body)
						    : on_created(connection, body);
	if (body_is(operation->body, "read"))
		return on_read(connection, body);
	/* A keep-alive for an unknown lease gets the TTL 0. */
	return step_respond(connection, json_pack("{s:b}", "held",
						  body_is(operation->body, "release") ||
							  etcd_integer(body, "TTL") > 0));
}

static enum step_result receive_body(struct connection *connection, struct operation *operation)
{
	json_t *body;
	enum step_result result = etcd_receive(connection, &body);

	assert(operation == connection->operation);
	result = interpret(connection, result, body);
	json_decref(body);
	return result;
}

const struct client_protocol etcd_locks_protocol = {
	.open = connection_open, .send_body = send_body, .receive_body = receive_body};
