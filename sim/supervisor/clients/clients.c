/*
 * The operations and connections of one node's clients.
 *
 * An operation is reported as not having happened only while `in_doubt` is false: no step that
 * changes the store was sent, or the server has said that the step did nothing.
 */
#include <errno.h>
#include <stdarg.h>

#include "sim/base/cut.h"
#include "sim/base/encoding.h"
#include "sim/supervisor/clients/internal.h"

enum { READ_SIZE = 4096, INPUT_MAX_MIB = 16, PADDED_INPUT_MAX_MIB = 512 };

/* The longest wait for a connection's first response before older connections make room. */
#define QUEUED_AFTER (1000 * MILLISECOND)

/* ---- Values ---- */

void client_set_text(struct text *text, const void *bytes, size_t size)
{
	text->size = 0;
	text_append(text, bytes, size);
}

static void add_value(const struct clients *clients, struct text *text, uint64_t value)
{
	text_add(text, clients->setup.lists ? "%" PRIu64 "," : "%" PRIu64, value);
}

/* Returns false if the text is not a stored value. The caller frees `*values` in any case. */
static bool parse_values(const struct clients *clients, const char *text, uint64_t **values,
			 size_t *count)
{
	*values = NULL;
	*count = 0;
	while (*text) {
		char *end;

		errno = 0;
		*values = array_reserve(*values, *count, 1, sizeof(**values));
		(*values)[(*count)++] = strtoull(text, &end, 10);
		if (*text < '0' || *text > '9' || errno || (*end && *end != ',') ||
		    (clients->setup.value_size && *text == '0' && end > text + 1))
			return false;
		text = end + (*end == ',');
	}
	return true;
}

/* ---- Connections ---- */

void clients_wake(struct clients *clients)
{
	clients->woken = true;
	alarm_set(&clients->alarm, clients->machine, machine_now(clients->machine));
}

static void on_socket_event(struct waiter *waiter, unsigned events)
{
	struct connection *connection = waiter->context;

	(void)events;
	connection->drained = false;
	clients_wake(connection->clients);
}

static void hang_up(struct connection *connection)
{
	wait_queue_remove(&connection->waiter);
	if (connection->file)
		file_release(connection->file);
	connection->file = NULL;
}

bool connection_dial(struct connection *connection, unsigned node, uint16_t port)
{
	hang_up(connection);
	client_set_text(&connection->input, "", 0);
	connection->output.size = 0;
	connection->ended = connection->drained = false;
	connection->port = port;
	connection->file = net_connect(connection->clients->machine, node, port);
	if (!connection->file)
		return false;
	connection->waiter = (struct waiter){.wake = on_socket_event, .context = connection};
	wait_queue_add(&connection->file->waiters, &connection->waiter);
	connection->clients->woken = true;
	return true;
}

enum step_result connection_open(struct connection *connection)
{
	uint16_t port = connection->port;

	if (connection_dial(connection, connection->clients->setup.node, port))
		return STEP_READY;
	return step_explain(connection, STEP_DECLINED, "port %u refuses connections", port);
}

void connection_consume(struct connection *connection, size_t size)
{
	struct text *input = &connection->input;

	assert(size <= input->size);
	input->size -= size;
	memmove(input->bytes, input->bytes + size, input->size + 1);
}

static bool is_program(const struct clients *clients)
{
	return clients->protocol->runs_program;
}

/* Writes the output and reads the input of a socket, as far as that is possible now. */
static void exchange(struct connection *connection)
{
	struct file *file = connection->file;
	struct text *output = &connection->output;
	char buffer[READ_SIZE];
	struct io io;
	long count = 0;

	if (is_program(connection->clients) || connection->ended ||
	    (connection->drained && !output->size))
		return;
	if (output->size) {
		io_from_local(&io, NULL, output->bytes, output->size);
		count = file->operations->write(file, &io);
		output->size -= io.done;
		memmove(output->bytes, output->bytes + io.done, output->size);
	}
	connection->ended = count < 0 && count != -EAGAIN;
	do {
		io_from_local(&io, NULL, buffer, sizeof(buffer));
		count = file->operations->read(file, &io);
		text_append(&connection->input, buffer, io.done);
	} while (count > 0);
	connection->ended |= count != -EAGAIN;
	connection->drained = true;
}

static void free_connection(struct connection *connection)
{
	hang_up(connection);
	free(connection->input.bytes);
	free(connection->output.bytes);
	json_decref(connection->state);
	json_decref(connection->session);
	free(connection);
}

static void close_connection(struct connection *connection)
{
	struct clients *clients = connection->clients;
	struct connection **link = &clients->connections;

	assert(!connection->operation);
	while (*link != connection)
		link = &(*link)->next;
	*link = connection->next;
	if (!connection->file || !is_program(clients)) {
		free_connection(connection);
		return;
	}
	console_input(connection->file, "", 0);
	if (connection->process)
		process_signal(connection->process, SIGKILL);
	hang_up(connection);
	connection->next = clients->retired;
	clients->retired = connection;
}

/* ---- Results ---- */

enum step_result step_explain(struct connection *connection, enum step_result result,
			      const char *format, ...)
{
	char line[CLIENT_DETAIL_MAX];
	va_list arguments;

	va_start(arguments, format);
	cut_vformat(line, sizeof(line), format, arguments);
	va_end(arguments);
	for (char *at = line; *at; at++)
		if (*at == '\n' || *at == '\r')
			*at = ' ';
	text_make_printable(line);
	client_set_text(&connection->clients->detail, line, strlen(line));
	return result;
}

static void free_operation(struct operation *operation)
{
	route_clear(&operation->route);
	catalog_call_release(&operation->call);
	json_decref(operation->body);
	free(operation->value.bytes);
	free(operation->expected.bytes);
	free(operation->found.bytes);
	free(operation->version.bytes);
	free(operation);
}

/* Reports the outcome and frees the operation. A pooled socket stays open only if it is done. */
static void finish(struct clients *clients, struct operation *operation,
		   struct client_response response)
{
	struct connection *connection = operation->connection;
	struct operation **link = &clients->operations;

	assert(!operation->in_doubt || response.outcome == CLIENT_UNKNOWN ||
	       response.outcome == CLIENT_TIMED_OUT || response.outcome == CLIENT_BROKEN);
	response.id = operation->request.id;
	response.op = operation->request.op;
	response.call = operation->request.call;
	response.to = clients->redirect_to;
	errors_describe(clients, &response);
	clients->setup.respond(clients->machine, &response);
	clients->redirect_to = clients->setup.node;
	clients->detail.size = 0;
	clients->tag = TEXT_UNTAGGED;
	clients->warning = NULL;
	while (*link != operation)
		link = &(*link)->next;
	*link = operation->next;
	if (!*link)
		clients->operations_end = link;
	free_operation(operation);
	clients->woken = true; /* Another operation may wait for the connection. */
	if (!connection)
		return;
	connection->operation = NULL;
	connection->idle_since = machine_now(clients->machine);
	connection->queued_at = 0;
	connection->failures = response.outcome == CLIENT_DONE ? 0 : connection->failures + 1;
	/* A program that has responded is idle. A server may have changed its role. */
	if (!connection->ready || connection->single_use ||
	    (response.outcome != CLIENT_DONE && !is_program(clients) && !connection->owner))
		close_connection(connection);
}

static void finish_as(struct clients *clients, struct operation *operation,
		      enum client_outcome outcome)
{
	finish(clients, operation, (struct client_response){.outcome = outcome});
}

/* ---- Steps ---- */

enum read_mode operation_read_mode(const struct operation *operation)
{
	return operation->request.op == CLIENT_GET ? connection_config(operation->connection)->reads
						   : READS_LINEARIZABLE;
}

enum client_op operation_first_step(const struct clients *clients,
				    const struct operation *operation)
{
	const struct client_config *config = clients->setup.config;
	enum client_op op = operation->request.op;

	if (config->workload)
		return op;
	if (op == CLIENT_DELETE && !config->native[op])
		return CLIENT_PUT; /* Of the empty value. */
	if (!config->native[op] || (op == CLIENT_CAS && config->cas_needs_version))
		return CLIENT_GET;
	return op;
}

/* Returns whether the connection leads to a port that may get the operation's current step. */
static bool has_right_port(const struct connection *connection, const struct operation *operation)
{
	const struct client_config *config = connection_config(connection);

	return operation->route.port ? connection->port == operation->route.port
				     : config->keeps_port || connection->port == config->port;
}

/* Bytes that precede a request are not its response. But a program's lines have IDs, and a client's
 * own connection may carry notifications. */
static bool has_stray_input(const struct connection *connection)
{
	return connection->input.size && !is_program(connection->clients) && !connection->owner;
}

static void send_step(struct operation *operation)
{
	struct connection *connection = operation->connection;
	struct clients *clients = connection->clients;

	clients->woken = true;
	if (connection->single_use || connection->ended || has_stray_input(connection) ||
	    !has_right_port(connection, operation)) {
		/* The operation continues on a new connection. */
		connection->operation = NULL;
		operation->connection = NULL;
		close_connection(connection);
		return;
	}
	operation->in_doubt = operation->step != CLIENT_GET;
	if (!is_program(clients)) {
		padding_add(clients, &operation->value);
		padding_add(clients, &operation->expected);
	}
	if (operation->request.call)
		body_send(connection, operation);
	else
		clients->protocol->send(connection, operation);
	operation->size_class = 1;
	if (clients->setup.value_size)
		operation->size_class += connection->output.size / clients->setup.value_size;
}

static void start_step(struct operation *operation, enum client_op step)
{
	operation->step = step;
	operation->phase = 0;
	operation->hops = 0;
	route_clear(&operation->route);
	send_step(operation);
}

static void finish_get(struct clients *clients, struct operation *operation)
{
	struct client_response response = {.outcome = CLIENT_DONE, .ok = true};
	uint64_t *values;

	if (!parse_values(clients, operation->found.bytes, &values, &response.value_count) ||
	    (!clients->setup.lists && response.value_count > 1)) {
		char value[100];

		step_explain(operation->connection, STEP_BROKEN,
			     "a read returned \"%s\", which no client has written",
			     cut_format(value, sizeof(value), "%s", operation->found.bytes));
		response = (struct client_response){.outcome = CLIENT_CORRUPT};
	}
	response.values = values;
	finish(clients, operation, response);
	free(values);
}

/* Continues an operation whose step is done, or whose comparison has failed. */
static void after_step(struct clients *clients, struct operation *operation, bool matched)
{
	enum client_op op = operation->request.op;
	struct text *found = &operation->found, *expected = &operation->expected;
	struct client_memory *memory = clients->setup.memory;

	if (operation->size_class > memory->accepted[operation->step])
		memory->accepted[operation->step] = operation->size_class;
	memory->served[operation->step] |= UINT64_C(1) << clients->setup.node;
	memory->connected |= memory->served[operation->step];
	found->size = padding_remove(clients, found->bytes, found->size);
	expected->size = padding_remove(clients, expected->bytes, expected->size);
	if (operation->request.call) {
		finish_as(clients, operation, CLIENT_DONE);
	} else if (op == CLIENT_GET) {
		finish_get(clients, operation);
	} else if (operation->step == CLIENT_GET && op == CLIENT_APPEND) {
		client_set_text(expected, found->bytes, found->size);
		client_set_text(&operation->value, found->bytes, found->size);
		add_value(clients, &operation->value, operation->request.value);
		start_step(operation, CLIENT_CAS);
	} else if (operation->step == CLIENT_GET) {
		if (strcmp(found->bytes, expected->bytes) == 0)
			start_step(operation, CLIENT_CAS);
		else
			finish_as(clients, operation, CLIENT_DONE);
	} else if (!matched && (op == CLIENT_APPEND || clients->setup.config->cas_needs_version)) {
		start_step(operation, CLIENT_GET);
	} else {
		finish(clients, operation,
		       (struct client_response){.outcome = CLIENT_DONE, .ok = matched});
	}
}

static void handle(struct clients *clients, struct operation *operation, enum step_result result)
{
	if (result != STEP_PENDING && result != STEP_UNKNOWN && result != STEP_BROKEN)
		operation->in_doubt = false;
	/* Another node would repeat the earlier steps of a workload's operation. */
	if (operation->call.step && operation->step != CLIENT_GET &&
	    (result == STEP_DECLINED || result == STEP_UNKNOWN ||
	     (result == STEP_REFUSED && !operation->connection->ready))) {
		operation->in_doubt = true;
		result = STEP_UNKNOWN;
	}
	switch (result) {
	case STEP_PENDING: break;
	case STEP_READY:
		if (!operation->connection->ready)
			operation->connection->wake_at = 0;
		operation->connection->ready = true;
		send_step(operation);
		break;
	case STEP_AGAIN: send_step(operation); break;
	case STEP_DONE:
	case STEP_MISMATCH: after_step(clients, operation, result == STEP_DONE); break;
	case STEP_DECLINED: finish_as(clients, operation, CLIENT_REDIRECTED); break;
	case STEP_REFUSED: finish_as(clients, operation, CLIENT_REFUSED); break;
	case STEP_UNKNOWN:
		if (!clients->tag && !operation->in_doubt)
			clients->tag = TEXT_READ_FAILED;
		finish_as(clients, operation,
			  operation->in_doubt ? CLIENT_UNKNOWN : CLIENT_REDIRECTED);
		break;
	case STEP_BROKEN: finish_as(clients, operation, CLIENT_BROKEN); break;
	case STEP_UNUSABLE: finish_as(clients, operation, CLIENT_UNUSABLE); break;
	}
}

/* ---- The event loop ---- */

static bool has_idle_function(const struct connection *connection)
{
	return connection->owner && connection->clients->protocol->idle;
}

static void serve_idle(struct connection *connection)
{
	int64_t now = machine_now(connection->clients->machine);

	if (connection->late)
		late_serve(connection);
	if (has_idle_function(connection) &&
	    (connection->input.size || (connection->wake_at && connection->wake_at <= now))) {
		size_t unread = connection->input.size, unsent = connection->output.size;

		connection->clients->protocol->idle(connection);
		assert(!connection->wake_at || connection->wake_at > now || connection->single_use);
		if (connection->input.size != unread || connection->output.size != unsent) {
			connection->clients->woken = true;
			return;
		}
	}
	if (connection->ended || connection->single_use || has_stray_input(connection) ||
	    (connection->idle_ns && now - connection->idle_since >= connection->idle_ns))
		close_connection(connection);
}

static void serve(struct clients *clients, struct connection *connection)
{
	const struct client_protocol *protocol = clients->protocol;
	struct operation *operation = connection->operation;

	exchange(connection);
	if (!operation) {
		serve_idle(connection);
		return;
	}
	const size_t limit_mib = clients->setup.value_size ? PADDED_INPUT_MAX_MIB : INPUT_MAX_MIB;
	size_t unread = connection->input.size;
	enum step_result result = operation->request.call
					  ? protocol->receive_body(connection, operation)
					  : protocol->receive(connection, operation);

	if (connection->input.size != unread) { /* Another response may follow. */
		clients->woken = true;
	} else if (result == STEP_PENDING && connection->ended) {
		/* Some servers, such as ZooKeeper, reject a large request in this way. A fault is
		 * the likelier cause, and the server may take a while to exit after it. */
		bool is_large = operation->in_doubt && operation->size_class > 1 &&
				!clients->has_had_fault;

		clients->tag = TEXT_CONNECTION_CLOSED;
		result = step_error(connection, is_large ? ERROR_AMBIGUOUS : ERROR_UNKNOWN,
				    "the connection was closed%s",
				    is_large ? "; workload.value_size may exceed a limit" : "");
	}
	if (result == STEP_PENDING && unread > limit_mib << 20)
		result = step_explain(connection, STEP_BROKEN, "a response is longer than %zu MiB",
				      limit_mib);
	handle(clients, operation, result);
}

static int64_t deadline_from_now(const struct clients *clients, const struct operation *operation)
{
	int64_t now = machine_now(clients->machine), timeout = clients->setup.timeout;

	if (clients->setup.patient_from && operation->request.id >= clients->setup.patient_from)
		return TIME_NEVER;
	return timeout < TIME_NEVER - now ? now + timeout : TIME_NEVER;
}

/* Returns the `owner` of the connection that the operation needs. */
static unsigned owner_of(const struct clients *clients, const struct operation *operation)
{
	const struct catalog_workload *workload = clients->setup.config->workload;

	return workload && workload->own_connection >> operation->call.operation & 1
		       ? operation->call.client + 1
		       : 0;
}

static struct connection *add_connection(struct clients *clients, const struct operation *operation)
{
	struct connection *connection = array_new(1, sizeof(*connection));
	const int64_t wait = clients->setup.timeout / 2;

	connection->clients = clients;
	connection->queued_at = machine_now(clients->machine) +
				(wait < QUEUED_AFTER ? wait : QUEUED_AFTER);
	connection->port = operation->route.port ? operation->route.port
						 : clients->setup.config->port;
	connection->owner = owner_of(clients, operation);
	connection->state = json_object();
	connection->session = json_object();
	connection->next = clients->connections;
	client_set_text(&connection->input, "", 0);
	clients->connections = connection;
	return connection;
}

/* Gives a waiting operation an idle or a new connection. Returns false if all connections that it
 * could use are busy and there may be no more. It prefers the fewest failures, because at the
 * server's connection limit, only some processes of a program are connected. */
static bool assign(struct clients *clients, struct operation *operation)
{
	const struct client_config *config = clients->setup.config;
	struct connection *connection = NULL, *other_port = NULL;
	unsigned owner = owner_of(clients, operation), count = 0;
	unsigned most = owner                     ? 1
			: config->connections_max ? config->connections_max
						  : operation->request.client_count;

	assert(most > 0);
	for (struct connection *each = clients->connections; each; each = each->next) {
		count += each->owner == owner && !each->late;
		if (each->operation || each->late || each->owner != owner)
			continue;
		if (!has_right_port(each, operation))
			other_port = each;
		else if (!connection || each->failures < connection->failures)
			connection = each;
	}
	bool is_new = !connection;

	if (is_new && (count >= most || late_is_full(clients)) && !other_port)
		return false;
	if (is_new && count >= most)
		close_connection(other_port);
	if (is_new)
		connection = add_connection(clients, operation);
	connection->operation = operation;
	operation->connection = connection;
	operation->was_assigned = true;
	/* A program gets the whole timeout, so that the time in the queue does not make it late. */
	if (is_program(clients))
		operation->deadline = deadline_from_now(clients, operation);
	clients->woken = true;
	handle(clients, operation, is_new ? clients->protocol->open(connection) : STEP_READY);
	return true;
}

static void time_out(struct clients *clients, struct operation *operation)
{
	if (operation->connection)
		late_begin(operation->connection);
	text_add(&clients->detail, "no response within the timeout");
	clients->tag = TEXT_TIMEOUT;
	finish_as(clients, operation, CLIENT_TIMED_OUT);
}

/* Returns whether all later operations wait behind this one, and time out no sooner. Under overload
 * they are too many to visit at each event. */
static bool heads_queue(const struct clients *clients, const struct operation *operation)
{
	const struct catalog_workload *workload = clients->setup.config->workload;

	return !operation->was_assigned && operation->deadline != TIME_NEVER &&
	       !(workload && workload->own_connection);
}

static int64_t next_deadline(const struct clients *clients)
{
	int64_t next = TIME_NEVER;

	for (const struct operation *operation = clients->operations; operation;
	     operation = operation->next) {
		int64_t wake_at = operation->connection ? operation->connection->wake_at : 0;

		if (operation->deadline < next)
			next = operation->deadline;
		if (wake_at && wake_at < next)
			next = wake_at;
		if (heads_queue(clients, operation))
			break;
	}
	for (const struct connection *connection = clients->connections; connection;
	     connection = connection->next) {
		if (connection->queued_at > machine_now(clients->machine) &&
		    connection->queued_at < next && connection->next)
			next = connection->queued_at;
		if (late_deadline(connection) < next)
			next = late_deadline(connection);
		if (has_idle_function(connection) && connection->wake_at &&
		    connection->wake_at < next)
			next = connection->wake_at;
	}
	return next;
}

/* A server or proxy at its limit may queue a new connection until another one closes. Older idle
 * connections then close, so that the pool does not block its own request. */
static void serve_all(struct clients *clients)
{
	const int64_t now = machine_now(clients->machine);
	bool is_newer_queued = false;

	for (struct connection *connection = clients->connections, *next; connection;
	     connection = next) {
		next = connection->next;
		connection->single_use |= is_newer_queued && !connection->owner &&
					  !connection->operation && !connection->late;
		is_newer_queued |= connection->queued_at && connection->queued_at <= now;
		serve(clients, connection);
	}
}

static void on_alarm(struct alarm *alarm)
{
	struct clients *clients = alarm->context;

	do {
		bool all_busy = false; /* Avoids a search of the connections for each operation. */

		clients->woken = false;
		serve_all(clients);
		for (struct operation *operation = clients->operations, *next; operation;
		     operation = next) {
			next = operation->next;
			if (machine_now(clients->machine) >= operation->deadline) {
				all_busy &= !operation->connection;
				time_out(clients, operation);
			} else if (!operation->connection && owner_of(clients, operation)) {
				assign(clients, operation);
			} else if (!operation->connection && !all_busy) {
				all_busy = !assign(clients, operation);
			} else if (heads_queue(clients, operation)) {
				break;
			}
		}
	} while (clients->woken);
	alarm_set(alarm, clients->machine, next_deadline(clients));
}

/* ---- The interface ---- */

static const struct client_protocol *protocol_of(const struct client_config *config)
{
	static const struct client_protocol *const protocols[CLIENT_TYPES] = {
		[CLIENT_TYPE_HTTP] = &http_protocol,
		[CLIENT_TYPE_ETCD] = &etcd_protocol,
		[CLIENT_TYPE_REDIS] = &redis_protocol,
		[CLIENT_TYPE_ZOOKEEPER] = &zookeeper_protocol,
		[CLIENT_TYPE_POSTGRES] = &sql_protocol,
		[CLIENT_TYPE_MYSQL] = &sql_protocol,
		[CLIENT_TYPE_PROGRAM] = &program_protocol};
	const struct client_protocol *protocol = protocols[config->type];
	bool has_locks = config->workload == catalog_workload_named("locks");

	return has_locks && protocol->for_locks ? protocol->for_locks : protocol;
}

struct clients *clients_new(struct machine *machine, const struct clients_setup *setup)
{
	struct clients *clients = array_new(1, sizeof(*clients));

	assert(setup->timeout > 0);
	clients->machine = machine;
	clients->setup = *setup;
	clients->operations_end = &clients->operations;
	clients->protocol = protocol_of(setup->config);
	clients->redirect_to = setup->node;
	clients->alarm = (struct alarm){.ring = on_alarm, .context = clients};
	return clients;
}

void clients_request(struct clients *clients, const struct client_request *request)
{
	struct operation *operation = array_new(1, sizeof(*operation));

	operation->request = *request;
	operation->request.expected = NULL;
	assert(!request->call == !clients->setup.config->workload);
	if (request->call) {
		operation->call = *request->call;
		operation->request.call = &operation->call;
		json_incref(operation->call.parts);
		json_incref(operation->call.pauses_us);
		json_incref(operation->call.memory);
	}
	operation->deadline = deadline_from_now(clients, operation);
	operation->step = operation_first_step(clients, operation);
	redirect_arrive(clients, operation);
	client_set_text(&operation->value, "", 0);
	client_set_text(&operation->expected, "", 0);
	client_set_text(&operation->found, "", 0);
	client_set_text(&operation->version, "", 0);
	if (request->op != CLIENT_GET && request->op != CLIENT_DELETE)
		add_value(clients, &operation->value, request->value);
	for (size_t i = 0; request->op == CLIENT_CAS && i < request->expected_count; i++)
		if (request->expected[i]) /* A register that holds 0 has no value. */
			add_value(clients, &operation->expected, request->expected[i]);
	*clients->operations_end = operation;
	clients->operations_end = &operation->next;
	if (request->call || client_config_supports(clients->setup.config, request->op)) {
		clients_wake(clients);
		return;
	}
	text_add(&clients->detail, "the workload uses `%s`, which `client` does not describe",
		 client_op_names[request->op]);
	finish_as(clients, operation, CLIENT_BROKEN);
}

void clients_free(struct clients *clients)
{
	if (!clients)
		return;
	for (struct operation *operation; (operation = clients->operations);) {
		clients->operations = operation->next;
		free_operation(operation);
	}
	for (struct connection *connection; (connection = clients->connections);) {
		clients->connections = connection->next;
		free_connection(connection);
	}
	for (struct connection *connection; (connection = clients->retired);) {
		clients->retired = connection->next;
		free_connection(connection);
	}
	alarm_cancel(&clients->alarm);
	free(clients->detail.bytes);
	free(clients);
}
