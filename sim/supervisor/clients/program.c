/*
 * The client type `program`: the user's own client. A connection is one process, which reads
 * requests from its standard input and writes responses to its standard output. Each is one line
 * with a message body, which a workload of the catalog writes and interprets.
 */
#include <errno.h>
#include <sys/wait.h>

#include "sim/maelstrom/message.h"
#include "sim/server_config/defaults.h"
#include "sim/supervisor/clients/internal.h"
#include "sim/supervisor/clients/sql.h"
#include "sim/workload/catalog/catalog.h"

/* After a process has failed to initialize, no other starts for this long. */
#define RESTART_DELAY (500 * MILLISECOND)

static_assert((int)CLIENT_GET == REGISTER_READ && (int)CLIENT_PUT == REGISTER_WRITE &&
		      (int)CLIENT_CAS == REGISTER_CAS && (int)CLIENT_APPEND == CLIENT_KV_APPEND &&
		      (int)CLIENT_DELETE == CLIENT_KV_DELETE,
	      "a step is an operation of catalog_client_kv");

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

static json_t *init_body(const struct connection *connection)
{
	const struct clients_setup *setup = &connection->clients->setup;
	json_t *nodes = json_array();
	char name[NET_TEXT_MAX];

	for (unsigned node = setup->first_node; node < setup->first_node + setup->node_count;
	     node++)
		json_array_append_new(nodes, json_string(net_node_name(node, name)));
	json_t *body = json_pack("{s:s, s:s, s:o}", "type", "init", "node_id",
				 net_node_name(setup->node, name), "node_ids", nodes);

	if (setup->config->workload)
		json_object_set_new(body, "workload", json_string(setup->config->workload->name));
	if (connection->owner)
		json_object_set_new(body, "client", json_integer(connection->owner - 1));
	if (setup->value_size)
		json_object_set_new(body, "value_size",
				    json_integer((json_int_t)setup->value_size));
	if (setup->config->init)
		json_object_set_new(body, "lists", json_boolean(setup->lists));
	json_object_update(body, setup->config->init);
	return body;
}

static enum step_result program_open(struct connection *connection)
{
	struct clients *clients = connection->clients;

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
	send_body(connection, init_body(connection));
	return STEP_PENDING;
}

static bool has_crashed(int status, const char *last_output)
{
	if (WIFEXITED(status))
		return WEXITSTATUS(status) && strcasestr(last_output, "assertion");
	return WTERMSIG(status) == SIGSEGV || WTERMSIG(status) == SIGBUS ||
	       strcasestr(last_output, "assertion");
}

static enum step_result explain_exit(struct connection *connection)
{
	struct clients *clients = connection->clients;
	const int status = connection->status;
	struct text output = {0};

	client_set_text(&output, "", 0);
	clients->setup.quote_log(clients->machine, status, &output);
	enum step_result result = step_error(
		connection, connection->ready ? ERROR_CLIENT : ERROR_MISCONFIGURED,
		"the client program ended with %s %d%s%s", WIFEXITED(status) ? "status" : "signal",
		WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status),
		connection->ready ? "" : " before init_ok", output.bytes);

	if (connection->ready && has_crashed(status, output.bytes))
		clients->tag = TEXT_CLIENT_CRASHED;
	connection->single_use = true;
	free(output.bytes);
	return result;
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

/* Describes the operation's current step. The caller releases the result. */
static struct catalog_call call_new(const struct connection *connection,
				    const struct operation *operation)
{
	bool lists = connection->clients->setup.lists;

	return (struct catalog_call){
		.operation = operation->step,
		.key = operation->request.key,
		.stored_value = stored_to_json(&operation->value,
					       lists && operation->step != CLIENT_APPEND),
		.stored_expected = stored_to_json(&operation->expected, lists),
		.lists = lists};
}

static void program_send(struct connection *connection, struct operation *operation)
{
	struct catalog_call call = call_new(connection, operation);

	send_body(connection, catalog_client_kv.request(&call));
	catalog_call_release(&call);
}

static void program_send_body(struct connection *connection, struct operation *operation)
{
	json_t *body = json_copy(operation->body);

	json_object_set_new(body, "client", json_integer(operation->call.client));
	if (operation->call.pauses_us)
		json_object_set(body, "pauses_us", operation->call.pauses_us);
	send_body(connection, body);
}

static enum step_result reject_line(struct connection *connection, const char *expected,
				    const char *line)
{
	return step_explain(connection, STEP_BROKEN, "expected %s, got %s", expected, line);
}

/* Interprets the response to one of the five operations. `code` is NULL unless it is an error. */
static enum step_result complete_step(struct connection *connection, struct operation *operation,
				      json_t *body, const json_int_t *code, const char *line)
{
	struct catalog_call call = call_new(connection, operation);
	enum catalog_outcome outcome = code ? catalog_client_kv.error(&call, *code)
					    : catalog_client_kv.response(&call, body);
	enum step_result result = json_is_false(call.result) ? STEP_MISMATCH : STEP_DONE;

	if (outcome == CATALOG_OK)
		stored_from_json(&operation->found, call.result);
	else if (code)
		result = step_error(connection, error_class_of_code(*code), "%s", line);
	else
		result = reject_line(connection, call.expectation, line);
	catalog_call_release(&call);
	return result;
}

static const char *request_type(const struct connection *connection,
				const struct operation *operation)
{
	if (!connection->ready)
		return "init";
	return operation->body ? json_string_value(json_object_get(operation->body, "type"))
			       : client_op_names[operation->step];
}

/* Tags an error of the SQL client, and returns its code. A failed login may be temporary, and is
 * the server's error if the login has worked before. */
static json_int_t blame_sql_error(struct clients *clients, const json_t *body, json_int_t code)
{
	const uint64_t connected = clients->setup.memory->connected;
	const bool is_offline = json_is_true(json_object_get(body, "offline"));

	if (json_is_true(json_object_get(body, "client_error")))
		clients->tag = TEXT_CLIENT_FAILED;
	else if (json_is_true(json_object_get(body, "hung_up")))
		clients->tag = TEXT_CONNECTION_CLOSED;
	else if (is_offline && connected >> clients->setup.node & 1)
		return code == MAELSTROM_MALFORMED_REQUEST ? MAELSTROM_TEMPORARILY_UNAVAILABLE
							   : code;
	else if (is_offline && !connected &&
		 net_is_listening(clients->machine, clients->setup.config->port))
		clients->tag = TEXT_NEVER_CONNECTED;
	return code;
}

static enum step_result interpret(struct connection *connection, struct operation *operation,
				  json_t *body, const char *line)
{
	const char *type = json_string_value(json_object_get(body, "type"));
	json_int_t code, id;
	bool has_workload = connection_config(connection)->workload != NULL;
	char success[48], expected[96];

	snprintf(success, sizeof(success), "%s_ok", request_type(connection, operation));
	if (!type)
		return reject_line(connection, "a JSON object with \"type\"", line);
	snprintf(expected, sizeof(expected), "\"in_reply_to\":%" PRIu32, connection->sequence);
	if (!json_read_integer(json_object_get(body, "in_reply_to"), &id) ||
	    id != connection->sequence)
		return reject_line(connection, expected, line);
	client_set_text(&operation->found, "", 0);
	if (strcmp(type, "error") == 0) {
		if (!json_read_integer(json_object_get(body, "code"), &code))
			return reject_line(connection, "an integer \"code\"", line);
		if (connection->clients->protocol == &sql_protocol) {
			line = json_get_text_or(body, "text", line);
			code = blame_sql_error(connection->clients, body, code);
		} else if (json_is_true(json_object_get(body, "client_error")) &&
			   !error_request_has_worked(connection)) {
			connection->clients->tag = TEXT_CLIENT_FAILED;
		}
		return connection->ready && !has_workload
			       ? complete_step(connection, operation, body, &code, line)
			       : step_fail(connection, code, "%s", line);
	}
	snprintf(expected, sizeof(expected), "the type \"%s\" or \"error\"", success);
	if (strcmp(type, success) != 0)
		return reject_line(connection, expected, line);
	if (!connection->ready) {
		if (connection->clients->setup.value_size && !json_object_get(body, "value_size"))
			connection->clients->warning = CLIENT_UNPADDED_WARNING;
		return STEP_READY;
	}
	return has_workload ? step_respond(connection, json_incref(body))
			    : complete_step(connection, operation, body, NULL, line);
}

static enum step_result program_receive(struct connection *connection, struct operation *operation)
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

const struct client_protocol program_protocol = {.open = program_open,
						 .send = program_send,
						 .receive = program_receive,
						 .runs_program = true,
						 .send_body = program_send_body,
						 .receive_body = program_receive};

/* The program of sim/sql fails `init` only if it cannot load its library. */
static enum step_result sql_receive(struct connection *connection, struct operation *operation)
{
	enum step_result result = program_receive(connection, operation);

	return result == STEP_BROKEN && !connection->ready ? STEP_UNUSABLE : result;
}

/* A query of PostgreSQL starts with 'Q' and its length. One of MySQL starts with its length, the
 * sequence number 0 and COM_QUERY. */
json_t *sql_statement_of(const struct process *process, const struct text *sent)
{
	enum { HEADER = 5, COM_QUERY = 3 };

	if (sent->size <= HEADER || strcmp(process->executable, CLIENT_SQL_PROGRAM) != 0)
		return NULL;
	const struct connection *connection = process->owner;
	const struct operation *operation = connection->operation;
	const bool is_query = connection_config(connection)->type == CLIENT_TYPE_POSTGRES
				      ? sent->bytes[0] == 'Q'
				      : sent->bytes[3] == 0 && sent->bytes[4] == COM_QUERY;

	if (!is_query || !operation)
		return NULL;
	return json_pack("{s:s%, s:I, s:O*}", "text", sent->bytes + HEADER,
			 strnlen(sent->bytes + HEADER, sent->size - HEADER), "request",
			 (json_int_t)operation->request.id, "pauses_us", operation->call.pauses_us);
}

const struct client_protocol sql_protocol = {.open = program_open,
					     .send = program_send,
					     .receive = sql_receive,
					     .runs_program = true,
					     .send_body = program_send_body,
					     .receive_body = sql_receive};
