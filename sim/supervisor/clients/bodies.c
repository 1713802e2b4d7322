/*
 * The steps of a workload's operations. The workload writes each request as a message body, and
 * interprets the response. A protocol only carries bodies to the server and back, so a workload is
 * the same for client programs and for built-in clients.
 */
#include <stdarg.h>

#include "sim/base/cut.h"
#include "sim/maelstrom/message.h"
#include "sim/supervisor/clients/internal.h"

/* Returns the call of the connection's operation, with the members that depend on the moment. */
static struct catalog_call *current_call(const struct connection *connection)
{
	const struct clients *clients = connection->clients;
	struct catalog_call *call = &connection->operation->call;

	assert(clients->setup.config->workload);
	call->session = connection->session;
	call->settings = clients->setup.config->mapping;
	call->node = clients->setup.node;
	call->now = machine_now(clients->machine) - clients->setup.clock_origin;
	return call;
}

void body_send(struct connection *connection, struct operation *operation)
{
	const struct client_config *config = connection_config(connection);

	if (!operation->body || !operation->phase) {
		json_decref(operation->body);
		operation->body = config->workload->request(current_call(connection));
	}
	assert(json_is_string(json_object_get(operation->body, "type")));
	connection->clients->protocol->send_body(connection, operation);
}

static enum step_result result_of(struct operation *operation, enum catalog_outcome outcome)
{
	switch (outcome) {
	case CATALOG_OK: return STEP_DONE;
	case CATALOG_FAILED: return STEP_REFUSED;
	case CATALOG_UNKNOWN: return STEP_UNKNOWN;
	case CATALOG_MALFORMED: return STEP_BROKEN;
	case CATALOG_CONTINUE: break;
	}
	operation->call.step++;
	operation->phase = 0;
	return STEP_AGAIN;
}

enum step_result step_respond(struct connection *connection, json_t *body)
{
	const struct catalog_workload *workload = connection_config(connection)->workload;
	struct operation *operation = connection->operation;
	const char *type = json_string_value(json_object_get(operation->body, "type"));

	assert(json_is_object(body));
	if (!json_object_get(body, "type"))
		json_object_set_new(body, "type", json_sprintf("%s_ok", type));
	enum step_result result = result_of(operation,
					    workload->response(current_call(connection), body));

	if (result == STEP_BROKEN) {
		struct text line = {0};

		maelstrom_json_write(&line, body, false);
		step_explain(connection, result, "expected %s, got %s", operation->call.expectation,
			     line.bytes);
		free(line.bytes);
	}
	json_decref(body);
	return result;
}

enum step_result step_fail(struct connection *connection, json_int_t code, const char *format, ...)
{
	const struct catalog_workload *workload = connection_config(connection)->workload;
	struct operation *operation = connection->operation;
	enum error_class class = error_class_of_code(code);
	char text[CLIENT_DETAIL_MAX];
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(text, sizeof(text), format, arguments);
	va_end(arguments);
	/* After the first step, the workload decides: another node would start again. */
	if (!connection->ready || class == ERROR_MISCONFIGURED ||
	    (class == ERROR_NOT_EXECUTED && !operation->call.step))
		return step_error(connection, class, "%s", text);
	enum step_result result = result_of(
		operation, catalog_interpret_error(workload, current_call(connection), code));

	if (result == STEP_DONE || result == STEP_AGAIN)
		return result;
	return step_explain(connection, result, "%s", text);
}

json_t *client_number_or_text(const char *text)
{
	json_t *value = json_loads(text, JSON_DECODE_ANY, NULL);

	if (json_is_integer(value))
		return value;
	json_decref(value);
	value = json_string(text);
	return value ? value : json_string("bytes that are not UTF-8");
}
