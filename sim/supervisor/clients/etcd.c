/*
 * The client type `etcd`: the KV service of API version 3, through etcd's JSON gateway. The
 * messages are those of etcdserver/etcdserverpb/rpc.proto, in which bytes are base64 and defaults
 * are omitted.
 */
#include "sim/base/encoding.h"
#include "sim/supervisor/clients/internal.h"

enum { FAILED_PRECONDITION = 9 }; /* A status code of gRPC. */

static bool configure(struct client_config *config, struct client_config_error *error)
{
	config->native[CLIENT_GET] = config->native[CLIENT_PUT] = true;
	config->native[CLIENT_CAS] = config->native[CLIENT_DELETE] = true;
	(void)error;
	config->port = (uint16_t)config_number(config->mapping, "port", DEFAULT_ETCD_PORT);
	config->reads = config_read_mode(config->mapping);
	return true;
}

static void add_key(struct text *body, const struct operation *operation)
{
	char key[24];
	int size = snprintf(key, sizeof(key), "k%" PRIu64, operation->request.key);

	text_add(body, "\"key\":\"");
	base64_append(body, key, (size_t)size);
	text_add(body, "\"");
}

static void add_value(struct text *body, const struct text *value)
{
	text_add(body, ",\"value\":\"");
	base64_append(body, value->bytes, value->size);
	text_add(body, "\"");
}

/* A comparison of values fails for a missing key, whose version is 0. */
static void add_transaction(struct text *body, const struct operation *operation)
{
	text_add(body, "\"compare\":[{");
	add_key(body, operation);
	if (operation->expected.size) {
		text_add(body, ",\"target\":\"VALUE\"");
		add_value(body, &operation->expected);
	} else {
		text_add(body, ",\"target\":\"VERSION\",\"version\":\"0\"");
	}
	text_add(body, "}],\"success\":[{\"request_put\":{");
	add_key(body, operation);
	add_value(body, &operation->value);
	text_add(body, "}}]");
}

static void send_request(struct connection *connection, struct operation *operation)
{
	static const char *const paths[CLIENT_OPS] = {[CLIENT_GET] = "/v3/kv/range",
						      [CLIENT_PUT] = "/v3/kv/put",
						      [CLIENT_CAS] = "/v3/kv/txn",
						      [CLIENT_DELETE] = "/v3/kv/deleterange"};
	struct text body = {0};

	text_add(&body, "{");
	if (operation->step == CLIENT_CAS)
		add_transaction(&body, operation);
	else
		add_key(&body, operation);
	if (operation->step == CLIENT_PUT)
		add_value(&body, &operation->value);
	if (operation->step == CLIENT_GET && operation_read_mode(operation) == READS_SERIALIZABLE)
		text_add(&body, ",\"serializable\":true");
	text_add(&body, "}");
	http_send(connection, "POST", paths[operation->step], NULL, &body);
	free(body.bytes);
}

static enum step_result take_value(struct connection *connection, struct operation *operation,
				   const json_t *body)
{
	const json_t *pair = json_array_get(json_object_get(body, "kvs"), 0);
	const char *value = json_string_value(json_object_get(pair, "value"));
	struct text *found = &operation->found;

	client_set_text(found, value ? value : "", value ? strlen(value) : 0);
	if (!base64_decode(found->bytes, &found->size))
		return step_explain(connection, STEP_BROKEN, "a value is not base64: %s", value);
	found->bytes[found->size] = '\0';
	return STEP_DONE;
}

static enum step_result interpret(struct connection *connection, struct operation *operation,
				  const struct http_response *response, const json_t *body)
{
	const char *message = json_string_value(json_object_get(body, "message"));

	if (response->status == 200 && json_object_get(body, "header")) {
		if (operation->step == CLIENT_GET)
			return take_value(connection, operation, body);
		bool succeeded = json_is_true(json_object_get(body, "succeeded"));

		return operation->step != CLIENT_CAS || succeeded ? STEP_DONE : STEP_MISMATCH;
	}
	/* The gateway also reports FailedPrecondition as 400, as for "not capable" during a start.
	 */
	bool is_temporary = json_integer_value(json_object_get(body, "code")) ==
			    FAILED_PRECONDITION;

	if (response->status == 404 || (response->status == 400 && !is_temporary))
		return step_explain(connection, STEP_BROKEN,
				    "no JSON gateway without TLS or authentication: %d %s",
				    response->status, response->body.bytes);
	/* processInternalRaftRequestOnce() returns this error before it proposes anything. Other
	 * errors, even "no leader", can follow a proposal that commits later. */
	if (message && strcmp(message, "etcdserver: too many requests") == 0)
		return step_explain(connection, STEP_DECLINED, "%s", message);
	return step_explain(connection, STEP_UNKNOWN, "%d %s", response->status,
			    message ? message : response->body.bytes);
}

static enum step_result receive(struct connection *connection, struct operation *operation)
{
	struct http_response response;
	enum step_result result = http_receive(connection, &response);

	if (result == STEP_DONE) {
		json_t *body = json_loadb(response.body.bytes, response.body.size, 0, NULL);

		result = interpret(connection, operation, &response, body);
		json_decref(body);
	}
	free(response.body.bytes);
	return result;
}

const struct client_protocol etcd_protocol = {.name = "etcd",
					      .configure = configure,
					      .open = connection_open,
					      .send = send_request,
					      .receive = receive};
