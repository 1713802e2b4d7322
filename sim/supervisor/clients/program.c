/*
 * The client type `program`: the user's own client. A connection is one process, which reads
 * requests from its standard input and writes responses to its standard output. Each is one line
 * with a message body, which a workload of sim/maelstrom writes and interprets.
 */
#include <errno.h>
#include <sys/wait.h>

#include "sim/maelstrom/message.h"
#include "sim/maelstrom/workload.h"
#include "sim/supervisor/clients/internal.h"

/* After a process has failed to initialize, no other starts for this long. */
#define RESTART_DELAY (500 * MILLISECOND)

static const struct maelstrom_workload *const workload = &maelstrom_client_kv;
_Static_assert((int)CLIENT_GET == REGISTER_READ && (int)CLIENT_PUT == REGISTER_WRITE &&
		       (int)CLIENT_CAS == REGISTER_CAS && (int)CLIENT_APPEND == CLIENT_KV_APPEND &&
		       (int)CLIENT_DELETE == CLIENT_KV_DELETE,
	       "a step is an operation of the workload");

static bool configure(struct client_config *config, struct client_config_error *error)
{
	json_t *names = json_object_get(config->mapping, "operations");

	config->connections_max = config_number(config->mapping, "processes", DEFAULT_PROCESSES);
	if (!names) {
		config->native[CLIENT_GET] = config->native[CLIENT_PUT] = true;
		config->native[CLIENT_CAS] = true;
	}
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));

		for (size_t op = 0; name && op < CLIENT_OPS; op++)
			config->native[op] |= strcmp(name, client_op_names[op]) == 0;
	}
	return (config->native[CLIENT_GET] && config->native[CLIENT_PUT]) ||
	       config_reject(error, NULL, "operations", "`operations` must list read and write");
}

/* ---- The process ---- */

static void on_line(void *context, const char *line, size_t size)
{
	struct connection *connection = context;

	if (!connection->file)
		return;
	text_append(&connection->input, line, size);
	text_append(&connection->input, "\n", 1);
	clients_wake(connection->clients);
}

static void on_end(struct process *process, void *context)
{
	struct connection *connection = context;

	connection->status = process->status;
	connection->process = NULL;
	connection->ended = true;
	clients_wake(connection->clients);
}

/* Sends a request, and releases its body. The line starts with "type" and "msg_id". */
static void send_body(struct connection *connection, json_t *body)
{
	json_t *line = json_pack("{s:O, s:I}", "type", json_object_get(body, "type"), "msg_id",
				 (json_int_t)++connection->sequence);

	json_object_update_new(line, body);
	maelstrom_json_write(&connection->output, line, false);
	text_add(&connection->output, "\n");
	console_input(connection->file, connection->output.bytes, connection->output.size);
	connection->output.size = 0;
	json_decref(line);
}

static enum step_result start_process(struct connection *connection)
{
	struct clients *clients = connection->clients;
	char name[NET_TEXT_MAX];

	if (machine_now(clients->machine) < clients->next_start)
		return STEP_DECLINED;
	struct file *output = console_create(clients->machine, on_line, connection);

	connection->file = console_create(clients->machine, NULL, NULL);
	connection->process = clients->setup.spawn(
		clients->machine, &(struct process_config){.streams = {connection->file, output},
							   .ended = on_end,
							   .context = connection});
	int error = errno;

	file_release(output);
	if (!connection->process)
		return step_explain(connection, STEP_BROKEN, "cannot start the client program: %s",
				    strerror(error));
	json_t *nodes = json_array();

	for (unsigned node = 0; node < clients->setup.node_count; node++)
		json_array_append_new(nodes, json_string(net_node_name(node, name)));
	send_body(connection,
		  json_pack("{s:s, s:s, s:o}", "type", "init", "node_id",
			    net_node_name(clients->setup.node, name), "node_ids", nodes));
	return STEP_PENDING;
}

static enum step_result explain_exit(struct connection *connection)
{
	int status = connection->status;

	connection->single_use = true;
	return step_explain(connection, connection->ready ? STEP_UNKNOWN : STEP_BROKEN,
			    "the client program ended with %s %d%s",
			    WIFEXITED(status) ? "status" : "signal",
			    WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status),
			    connection->ready ? "" : " before init_ok; see node-log.txt");
}

/* ---- Requests and responses ---- */

/* Converts a stored value to a new array, or to its only integer. No value becomes null. */
static json_t *stored_to_json(const struct text *stored, bool as_array)
{
	struct text text = {0};

	if (!stored->size)
		return json_null();
	text_add(&text, "[%.*s]", (int)stored->size - (stored->bytes[stored->size - 1] == ','),
		 stored->bytes);
	json_t *list = maelstrom_json_parse(text.bytes, text.size);
	json_t *value = json_incref(as_array ? list : json_array_get(list, 0));

	assert(value);
	json_decref(list);
	free(text.bytes);
	return value;
}

static void stored_from_json(struct text *stored, const json_t *value)
{
	if (json_is_integer(value))
		text_add(stored, "%" JSON_INTEGER_FORMAT, json_integer_value(value));
	for (size_t i = 0; i < json_array_size(value); i++)
		text_add(stored, "%" JSON_INTEGER_FORMAT ",",
			 json_integer_value(json_array_get(value, i)));
}

/* Describes the operation's current step. The caller passes the result to call_free(). */
static struct maelstrom_call call_new(const struct connection *connection,
				      const struct operation *operation)
{
	bool lists = connection->clients->setup.lists;

	return (struct maelstrom_call){
		.operation = operation->step,
		.key = operation->request.key,
		.stored_value = stored_to_json(&operation->value,
					       lists && operation->step != CLIENT_APPEND),
		.stored_expected = stored_to_json(&operation->expected, lists),
		.lists = lists};
}

static void call_free(struct maelstrom_call *call)
{
	json_decref(call->stored_value);
	json_decref(call->stored_expected);
	json_decref(call->result);
}

static void send_request(struct connection *connection, struct operation *operation)
{
	struct maelstrom_call call = call_new(connection, operation);

	send_body(connection, workload->request(&call));
	call_free(&call);
}

/* Handles an error that says nothing about the key. */
static enum step_result explain_error(struct connection *connection, json_int_t code,
				      const char *line)
{
	enum step_result result = maelstrom_code_is_definite(code) ? STEP_REFUSED : STEP_UNKNOWN;

	if (code == MAELSTROM_NOT_SUPPORTED || code == MAELSTROM_MALFORMED_REQUEST)
		result = STEP_BROKEN;
	else if (code == MAELSTROM_NODE_NOT_FOUND || code == MAELSTROM_TEMPORARILY_UNAVAILABLE)
		result = STEP_DECLINED;
	return step_explain(connection, result, "%s", line);
}

static enum step_result reject_line(struct connection *connection, const char *expected,
				    const char *line)
{
	return step_explain(connection, STEP_BROKEN, "expected %s, got %s", expected, line);
}

/* Lets the workload interpret a response. `code` is NULL unless the response is an error. */
static enum step_result complete_step(struct connection *connection, struct operation *operation,
				      json_t *body, const json_int_t *code, const char *line)
{
	struct maelstrom_call call = call_new(connection, operation);
	enum maelstrom_outcome outcome = code ? workload->error(&call, *code)
					      : workload->response(&call, body);
	enum step_result result = json_is_false(call.result) ? STEP_MISMATCH : STEP_DONE;

	if (outcome == MAELSTROM_OK)
		stored_from_json(&operation->found, call.result);
	else if (code)
		result = explain_error(connection, *code, line);
	else
		result = reject_line(connection, call.expectation, line);
	call_free(&call);
	return result;
}

static enum step_result interpret(struct connection *connection, struct operation *operation,
				  json_t *body, const char *line)
{
	const char *type = json_string_value(json_object_get(body, "type"));
	json_int_t code, id;
	char success[16], expected[64];

	snprintf(success, sizeof(success), "%s_ok",
		 connection->ready ? client_op_names[operation->step] : "init");
	if (!type)
		return reject_line(connection, "a JSON object with \"type\"", line);
	snprintf(expected, sizeof(expected), "\"in_reply_to\":%" PRIu32, connection->sequence);
	if (!maelstrom_integer(json_object_get(body, "in_reply_to"), &id) ||
	    id != connection->sequence)
		return reject_line(connection, expected, line);
	client_set_text(&operation->found, "", 0);
	if (strcmp(type, "error") == 0) {
		if (!maelstrom_integer(json_object_get(body, "code"), &code))
			return reject_line(connection, "an integer \"code\"", line);
		return connection->ready ? complete_step(connection, operation, body, &code, line)
					 : explain_error(connection, code, line);
	}
	snprintf(expected, sizeof(expected), "the type \"%s\" or \"error\"", success);
	if (strcmp(type, success) != 0)
		return reject_line(connection, expected, line);
	return connection->ready ? complete_step(connection, operation, body, NULL, line)
				 : STEP_READY;
}

static enum step_result receive(struct connection *connection, struct operation *operation)
{
	struct clients *clients = connection->clients;
	char *line = connection->input.bytes, *end = memchr(line, '\n', connection->input.size);
	enum step_result result = STEP_PENDING;

	if (end) {
		json_t *body = json_loadb(line, (size_t)(end - line), 0, NULL);

		*end = '\0';
		if (end > line)
			result = interpret(connection, operation, body, line);
		json_decref(body);
		connection_consume(connection, (size_t)(end - line) + 1);
	} else if (connection->ended) {
		result = explain_exit(connection);
	}
	if (!connection->ready && result != STEP_PENDING && result != STEP_READY)
		clients->next_start = machine_now(clients->machine) + RESTART_DELAY;
	return result;
}

const struct client_protocol program_protocol = {.name = "program",
						 .configure = configure,
						 .open = start_process,
						 .send = send_request,
						 .receive = receive};
