/*
 * The workloads txn-list-append and txn-rw-register on etcd. Each transaction commits as one Txn
 * request, which reads all its keys and then stores the new values.
 *
 * etcd cannot append, so an earlier Txn reads the keys to append to. The commit then requires that
 * their revisions are unchanged. Keys that are only read have no such guard: their isolation is up
 * to etcd. A stored value has the same text as for the apps `register` and `kv`.
 */
#include "sim/base/json_read.h"
#include "sim/supervisor/clients/etcd.h"

enum { PART_FUNCTION, PART_KEY, PART_VALUE };
enum { PREPARING, COMMITTING }; /* The phases of the step. */
enum { KEY_TEXT_MAX = 24 };

static const json_t *parts_of(const struct operation *operation)
{
	return json_object_get(operation->body, "txn");
}

static bool part_is(const json_t *part, const char *function)
{
	return strcmp(json_string_value(json_array_get(part, PART_FUNCTION)), function) == 0;
}

static const char *key_of(const json_t *part, char text[KEY_TEXT_MAX])
{
	snprintf(text, KEY_TEXT_MAX, "k%" JSON_INTEGER_FORMAT,
		 json_integer_value(json_array_get(part, PART_KEY)));
	return text;
}

/* `texts` maps keys to their stored texts, and may lack those without a value. */
static void apply(json_t *texts, const json_t *part)
{
	const json_int_t value = json_integer_value(json_array_get(part, PART_VALUE));
	char key[KEY_TEXT_MAX];

	key_of(part, key);
	if (part_is(part, "append"))
		json_object_set_new(texts, key,
				    json_sprintf("%s%" JSON_INTEGER_FORMAT ",",
						 json_get_text_or(texts, key, ""), value));
	else if (part_is(part, "w"))
		json_object_set_new(texts, key, json_sprintf("%" JSON_INTEGER_FORMAT, value));
}

/* ---- Requests -------------------------------------------------------------------------------- */

/* Returns a new array of requests that read the key of each part, or of each append. etcd
 * ignores "serializable" in a Txn that writes. */
static json_t *ranges_of(const struct connection *connection, const json_t *parts,
			 bool only_appends)
{
	const bool is_local = !only_appends &&
			      connection_config(connection)->reads == READS_SERIALIZABLE;
	json_t *ranges = json_array();
	char key[KEY_TEXT_MAX];

	for (size_t i = 0; i < json_array_size(parts); i++)
		if (!only_appends || part_is(json_array_get(parts, i), "append"))
			json_array_append_new(
				ranges, json_pack("{s:{s:o, s:o*}}", "request_range", "key",
						  etcd_bytes(key_of(json_array_get(parts, i), key)),
						  "serializable", is_local ? json_true() : NULL));
	return ranges;
}

/* etcd refuses a Txn that puts a key twice, so only the last value is sent. */
static void send_commit(struct connection *connection, const json_t *parts)
{
	json_t *texts = json_object_get(connection->state, "texts"), *text;
	const json_t *revisions = json_object_get(connection->state, "revisions");
	json_t *guards = json_array(), *requests = ranges_of(connection, parts, false);
	char name[KEY_TEXT_MAX];
	const char *key;

	for (size_t i = 0; i < json_array_size(parts); i++) {
		const json_t *part = json_array_get(parts, i);

		apply(texts, part);
		if (part_is(part, "append"))
			json_array_append_new(
				guards,
				json_pack("{s:o, s:s, s:I}", "key", etcd_bytes(key_of(part, name)),
					  "target", "MOD", "mod_revision",
					  etcd_integer(revisions, key_of(part, name))));
	}
	json_object_foreach (texts, key, text)
		json_array_append_new(requests,
				      json_pack("{s:{s:o, s:o}}", "request_put", "key",
						etcd_bytes(key), "value",
						etcd_value(connection, json_string_value(text))));
	etcd_post(connection, "/v3/kv/txn",
		  json_pack("{s:o, s:o}", "compare", guards, "success", requests));
}

static void forget_keys(struct connection *connection)
{
	json_object_set_new(connection->state, "texts", json_object());
	json_object_set_new(connection->state, "revisions", json_object());
}

void etcd_txn_send(struct connection *connection, struct operation *operation)
{
	json_t *ranges = ranges_of(connection, parts_of(operation), true);

	forget_keys(connection);
	operation->phase = json_array_size(ranges) ? PREPARING : COMMITTING;
	if (operation->phase == PREPARING)
		etcd_post(connection, "/v3/kv/txn", json_pack("{s:O}", "success", ranges));
	else
		send_commit(connection, parts_of(operation));
	json_decref(ranges);
}

/* ---- Responses ------------------------------------------------------------------------------- */

/* Remembers the keys that a Txn has read. Returns false if one is not text. */
static bool take_keys(struct connection *connection, const json_t *body)
{
	const json_t *responses = json_object_get(body, "responses");
	bool valid = true;

	forget_keys(connection);
	for (size_t i = 0; valid && i < json_array_size(responses); i++) {
		const json_t *range = json_object_get(json_array_get(responses, i),
						      "response_range");
		const json_t *pair = json_array_get(json_object_get(range, "kvs"), 0);

		if (!pair)
			continue;
		char *key = etcd_text(pair, "key"), *value = etcd_text(pair, "value");

		if (value)
			padding_remove(connection->clients, value, strlen(value));
		valid = key && value &&
			json_object_set_new(json_object_get(connection->state, "texts"), key,
					    json_string(value)) == 0;
		if (valid)
			json_object_set_new(json_object_get(connection->state, "revisions"), key,
					    json_integer(etcd_integer(pair, "mod_revision")));
		free(key);
		free(value);
	}
	return valid;
}

/* Returns the JSON of a stored text. Other text stays a string, which the workload rejects. */
static json_t *value_of(const char *text)
{
	const size_t size = strlen(text);
	struct text list = {0};

	if (!size || text[size - 1] != ',')
		return size ? client_number_or_text(text) : json_null();
	text_add(&list, "[%.*s]", (int)size - 1, text);
	json_t *value = json_loads(list.bytes, 0, NULL);

	free(list.bytes);
	return value ? value : json_string(text);
}

static json_t *completed_parts(struct connection *connection, const json_t *parts)
{
	json_t *texts = json_object_get(connection->state, "texts");
	json_t *completed = json_deep_copy(parts);
	char key[KEY_TEXT_MAX];

	for (size_t i = 0; i < json_array_size(completed); i++) {
		json_t *part = json_array_get(completed, i);

		apply(texts, part);
		if (part_is(part, "r"))
			json_array_set_new(
				part, PART_VALUE,
				value_of(json_get_text_or(texts, key_of(part, key), "")));
	}
	return json_pack("{s:o}", "txn", completed);
}

static enum step_result on_response(struct connection *connection, struct operation *operation,
				    const json_t *body)
{
	if (!json_is_true(json_object_get(body, "succeeded")))
		return step_fail(connection, MAELSTROM_TXN_CONFLICT,
				 "another transaction has changed a key");
	if (!take_keys(connection, body))
		return step_explain(connection, STEP_BROKEN, "a key or value is not text");
	if (operation->phase == COMMITTING)
		return step_respond(connection, completed_parts(connection, parts_of(operation)));
	operation->phase = COMMITTING;
	send_commit(connection, parts_of(operation));
	return STEP_PENDING;
}

enum step_result etcd_txn_receive(struct connection *connection, struct operation *operation)
{
	json_t *body;
	enum step_result result = etcd_receive(connection, &body);

	if (result == STEP_DONE)
		result = on_response(connection, operation, body);
	else if (result == STEP_UNKNOWN && operation->phase == PREPARING)
		result = STEP_DECLINED;
	json_decref(body);
	return result;
}
