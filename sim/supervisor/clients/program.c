/*
 * The client type `program`: the user's own client. A connection is one process, which reads
 * requests from its standard input and writes responses to its standard output. Each is one line
 * with a message body of Maelstrom's lin-kv workload.
 */
#include <errno.h>
#include <sys/wait.h>

#include "sim/supervisor/clients/internal.h"

/* After a process has failed to initialize, no other starts for this long. */
#define RESTART_DELAY (500 * MILLISECOND)

/* Maelstrom's definite errors. Every other code leaves the outcome unknown. */
enum {
	NODE_NOT_FOUND = 1,
	NOT_SUPPORTED = 10,
	TEMPORARILY_UNAVAILABLE = 11,
	MALFORMED_REQUEST = 12,
	ABORT = 14,
	KEY_DOES_NOT_EXIST = 20,
	KEY_ALREADY_EXISTS = 21,
	PRECONDITION_FAILED = 22,
	TXN_CONFLICT = 30
};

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

/* Starts a request. The caller adds its other members. */
static void start_line(struct connection *connection, const char *type)
{
	text_add(&connection->output, "{\"type\":\"%s\",\"msg_id\":%" PRIu32, type,
		 ++connection->sequence);
}

static void end_line(struct connection *connection)
{
	text_add(&connection->output, "}\n");
	console_input(connection->file, connection->output.bytes, connection->output.size);
	connection->output.size = 0;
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
	start_line(connection, "init");
	text_add(&connection->output, ",\"node_id\":\"%s\",\"node_ids\":[",
		 net_node_name(clients->setup.node, name));
	for (unsigned node = 0; node < clients->setup.node_count; node++)
		text_add(&connection->output, "%s\"%s\"", node ? "," : "",
			 net_node_name(node, name));
	text_add(&connection->output, "]");
	end_line(connection);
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

/* Adds a stored value: an array for a list, a number for a register, or null. */
static void add_value(struct connection *connection, const char *name, const struct text *value)
{
	if (!value->size)
		text_add(&connection->output, ",\"%s\":null", name);
	else if (connection->clients->setup.lists) /* Without the last comma. */
		text_add(&connection->output, ",\"%s\":[%.*s]", name, (int)value->size - 1,
			 value->bytes);
	else
		text_add(&connection->output, ",\"%s\":%s", name, value->bytes);
}

static void send_request(struct connection *connection, struct operation *operation)
{
	start_line(connection, client_op_names[operation->step]);
	text_add(&connection->output, ",\"key\":%" PRIu64, operation->request.key);
	if (operation->step == CLIENT_PUT)
		add_value(connection, "value", &operation->value);
	if (operation->step == CLIENT_APPEND)
		text_add(&connection->output, ",\"value\":%" PRIu64, operation->request.value);
	if (operation->step == CLIENT_CAS) {
		add_value(connection, "from", &operation->expected);
		add_value(connection, "to", &operation->value);
	}
	end_line(connection);
}

static bool take_value(const struct connection *connection, const json_t *value, struct text *found)
{
	bool lists = connection->clients->setup.lists;
	size_t count = lists ? json_array_size(value) : 1;

	if (!value || json_is_null(value))
		return value != NULL;
	for (size_t i = 0; i < count; i++) {
		const json_t *item = lists ? json_array_get(value, i) : value;

		if (!json_is_integer(item))
			return false;
		text_add(found, "%" JSON_INTEGER_FORMAT "%s", json_integer_value(item),
			 lists ? "," : "");
	}
	return !lists || json_is_array(value);
}

static enum step_result interpret_error(struct connection *connection,
					const struct operation *operation, json_int_t code,
					const char *line)
{
	enum step_result result = STEP_UNKNOWN;
	bool is_cas = connection->ready && operation->step == CLIENT_CAS;

	if (connection->ready && code == KEY_DOES_NOT_EXIST &&
	    (operation->step == CLIENT_GET || operation->step == CLIENT_DELETE))
		return STEP_DONE;
	if (is_cas &&
	    (code == PRECONDITION_FAILED ||
	     code == (operation->expected.size ? KEY_DOES_NOT_EXIST : KEY_ALREADY_EXISTS)))
		return STEP_MISMATCH;
	if (code == NOT_SUPPORTED || code == MALFORMED_REQUEST)
		result = STEP_BROKEN;
	else if (code == NODE_NOT_FOUND || code == TEMPORARILY_UNAVAILABLE)
		result = STEP_DECLINED;
	else if (code == ABORT || code == TXN_CONFLICT ||
		 (code >= KEY_DOES_NOT_EXIST && code <= PRECONDITION_FAILED))
		result = STEP_REFUSED;
	return step_explain(connection, result, "%s", line);
}

static enum step_result reject_line(struct connection *connection, const char *expected,
				    const char *line)
{
	return step_explain(connection, STEP_BROKEN, "expected %s, got %s", expected, line);
}

static enum step_result interpret(struct connection *connection, struct operation *operation,
				  const json_t *body, const char *line)
{
	const char *type = json_string_value(json_object_get(body, "type"));
	const json_t *code = json_object_get(body, "code");
	char success[16], expected[64];

	snprintf(success, sizeof(success), "%s_ok",
		 connection->ready ? client_op_names[operation->step] : "init");
	if (!type)
		return reject_line(connection, "a JSON object with \"type\"", line);
	snprintf(expected, sizeof(expected), "\"in_reply_to\":%" PRIu32, connection->sequence);
	if (json_integer_value(json_object_get(body, "in_reply_to")) != connection->sequence)
		return reject_line(connection, expected, line);
	client_set_text(&operation->found, "", 0);
	if (strcmp(type, "error") == 0)
		return json_is_integer(code) ? interpret_error(connection, operation,
							       json_integer_value(code), line)
					     : reject_line(connection, "an integer \"code\"", line);
	snprintf(expected, sizeof(expected), "the type \"%s\" or \"error\"", success);
	if (strcmp(type, success) != 0)
		return reject_line(connection, expected, line);
	if (!connection->ready)
		return STEP_READY;
	if (operation->step == CLIENT_GET &&
	    !take_value(connection, json_object_get(body, "value"), &operation->found))
		return reject_line(connection,
				   connection->clients->setup.lists
					   ? "a \"value\" that is null or an array of integers"
					   : "a \"value\" that is null or an integer",
				   line);
	return STEP_DONE;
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
