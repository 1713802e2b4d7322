/*
 * See maelstrom.h. A message between nodes is a simulator message whose data is the body's type, a
 * space and the JSON line. A request to a service and its response travel on the node's link to
 * itself, which has the network's latency and which no partition cuts.
 */
#include "sim/supervisor/maelstrom.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/cut.h"
#include "sim/maelstrom/message.h"
#include "sim/maelstrom/node_ids.h"
#include "sim/maelstrom/schema.h"
#include "sim/maelstrom/services.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/kernel/file.h"
#include "sim/supervisor/kernel/identity.h"
#include "sim/world/core/pcg.h"

#define SETUP_TIMEOUT INT64_C(10000000000) /* Maelstrom's limit for `init`. */
/* The sender of `init` and of a workload's set-up. The workload's clients start at c1. */
#define SETUP_CLIENT "c0"

enum {
	TYPE_LENGTH_MAX = 40,
	QUOTED_MAX = 4000,
	WARNINGS_MAX = 16,
	GATHER_REQUESTS_ONE_IN = 2,
	GATHER_MESSAGES_ONE_IN = 8,
	IDLE_POLLS = 3,             /* Empty polls in a row that show that a program is idle. */
	POLLS_PER_TURN = 2,         /* They include one whole iteration of its loop. */
	POLLING_SLEEP_MAX = 2000000 /* A program that sleeps for longer is not polling. */
};

static const char *type_of(const json_t *body)
{
	const char *type = json_get_text(body, "type");

	return type ? type : "";
}

/* A finding ID is a hash of the expectation, so a reworded one needs its released text here. */
static const char *released_text(const char *expectation)
{
	if (strcmp(expectation, "a \"value\" that a client has written (an integer from 0)") == 0)
		return "a \"value\" that a client has written (a positive integer)";
	return expectation;
}

void maelstrom_reject(struct supervised_node *node, const char *expectation, const char *line)
{
	char quoted[QUOTED_MAX];

	if (node->maelstrom->failed)
		return;
	node->maelstrom->failed = true;
	effect_with_text("log", NULL, "[stdout] %s",
			 cut_format(quoted, sizeof(quoted), "%s", line));
	effect_with_text("panic", released_text(expectation),
			 "sent a malformed message: expected %s", expectation);
	effect_bytes("data", line, strnlen(line, QUOTED_MAX));
}

void maelstrom_warn(struct supervised_node *node, json_t *sentences)
{
	json_t *warnings = node->host->maelstrom->warnings;

	for (size_t i = 0; i < json_array_size(sentences); i++) {
		const char *sentence = json_string_value(json_array_get(sentences, i));

		if (json_object_get(warnings, sentence) ||
		    json_object_size(warnings) > WARNINGS_MAX)
			continue;
		json_object_set_new(warnings, sentence, json_true());
		effect_with_text("warn", NULL, "%s",
				 json_object_size(warnings) > WARNINGS_MAX
					 ? "further warnings about messages are omitted"
					 : sentence);
	}
	json_decref(sentences);
}

const char *maelstrom_check_response(const json_t *body, const char *request_type)
{
	static char expectation[2 * TYPE_LENGTH_MAX];
	const char *type = type_of(body);
	size_t length = strlen(request_type);

	if (strcmp(type, "error") == 0)
		return NULL;
	if (strncmp(type, request_type, length) == 0 && strcmp(type + length, "_ok") == 0)
		return NULL;
	snprintf(expectation, sizeof(expectation), "the \"type\" %s_ok or error", request_type);
	return expectation;
}

/* ---- Input ----------------------------------------------------------------------------------- */

static void note_activity(struct maelstrom_node *state)
{
	state->polls = console_empty_polls(state->input);
	state->yielded_at = -1;
}

static void write_input(struct maelstrom_node *state, struct text *lines)
{
	if (lines->size)
		console_input(state->input, lines->bytes, lines->size);
	lines->size = 0;
	note_activity(state);
}

/* A program would handle each line before the next one arrives, because it computes in no time. So
 * it sometimes gets the CPU a nanosecond late, and then finds all lines of this instant together.
 * The choice depends only on the time, so that minimization keeps it. */
static void gather_input(struct supervised_node *node, uint32_t one_in)
{
	struct pcg32 random = pcg32_seeded(node->boot.seed, (uint64_t)node->now);

	if (node->ready && !pcg32_below(&random, one_in))
		node->maelstrom->gathers_at = node->now;
}

/* Appends a line of input. `message` is a JSON object that has members, but no "id". */
static void add_line(struct supervised_node *node, struct text *lines, const char *message,
		     size_t size)
{
	assert(message[0] == '{');
	text_add(lines, "{\"id\":%" JSON_INTEGER_FORMAT ",", node->host->maelstrom->delivered++);
	text_append(lines, message + 1, size - 1);
	text_append(lines, "\n", 1);
}

static void add_request(struct supervised_node *node, struct text *lines, const char *client,
			json_t *body)
{
	json_t *message = json_pack("{s:s, s:s, s:O}", "src", client, "dest", node->maelstrom->id,
				    "body", body);
	struct text text = {0};

	maelstrom_json_write(&text, message, false);
	effect_with_text("note", NULL, "%.400s", text.bytes);
	effect_tag(strcmp(client, SETUP_CLIENT) == 0 ? TEXT_SETUP_MESSAGE : TEXT_MESSAGE);
	add_line(node, lines, text.bytes, text.size);
	free(text.bytes);
	json_decref(message);
}

void maelstrom_send_request(struct supervised_node *node, const char *client, json_t *body)
{
	add_request(node, &node->maelstrom->held_requests, client, body);
	json_decref(body);
	gather_input(node, GATHER_REQUESTS_ONE_IN);
	if (node->ready)
		write_input(node->maelstrom, &node->maelstrom->held_requests);
}

/* ---- Initialization -------------------------------------------------------------------------- */

/* Takes `body`. */
static void send_setup(struct supervised_node *node, json_t *body, json_int_t id)
{
	struct maelstrom_node *state = node->maelstrom;
	struct text line = {0};

	json_object_set_new(body, "msg_id", json_integer(id));
	json_decref(state->setup);
	state->setup = body;
	state->setup_deadline = machine_now(node->machine) + SETUP_TIMEOUT;
	add_request(node, &line, SETUP_CLIENT, body);
	write_input(state, &line);
	free(line.bytes);
}

static void on_setup_response(struct supervised_node *node, json_t *body, const char *line)
{
	const struct maelstrom_run *run = node->host->maelstrom;
	struct maelstrom_node *state = node->maelstrom;
	json_int_t id = json_get_integer(state->setup, "msg_id"), replied;
	char expectation[2 * TYPE_LENGTH_MAX];
	bool is_reply = json_read_integer(json_object_get(body, "in_reply_to"), &replied);

	if (!state->setup || (is_reply && replied > 0 && replied < id)) {
		/* Maelstrom sends the set-up from another client, which stays open. */
		if (!run->workload->setup || (is_reply && replied == 1))
			maelstrom_warn(node,
				       json_pack("[s]", "Maelstrom rejects a second message to the "
							"client that sent `init`"));
		return;
	}
	snprintf(expectation, sizeof(expectation),
		 "the \"type\" %s_ok and \"in_reply_to\":%" JSON_INTEGER_FORMAT,
		 type_of(state->setup), id);
	if (!is_reply || replied != id || strcmp(type_of(body), "error") == 0 ||
	    maelstrom_check_response(body, type_of(state->setup))) {
		maelstrom_reject(node, expectation, line);
		return;
	}
	maelstrom_warn(node, maelstrom_schema_check_response(run->workload, body));
	json_t *next = id == 1 && run->workload->setup
			       ? run->workload->setup(run->settings, run->node_ids)
			       : NULL;

	if (next) {
		send_setup(node, next, id + 1);
		return;
	}
	json_decref(state->setup);
	state->setup = NULL;
	log_set_ready(node);
	write_input(state, &state->held_requests);
}

/* ---- Output ---------------------------------------------------------------------------------- */

static void send_message(unsigned to, const char *kind, json_t *message)
{
	const char *type = type_of(json_object_get(message, "body"));
	struct text data = {0};

	text_add(&data, "%.*s ", TYPE_LENGTH_MAX, type[0] ? type : "message");
	for (size_t i = 0; i + 1 < data.size; i++)
		if (data.bytes[i] <= ' ' || data.bytes[i] > '~')
			data.bytes[i] = '_';
	json_object_del(message, "id");
	maelstrom_json_write(&data, message, false);
	effect_begin("send");
	effect_integer("to", to);
	effect_text("type", kind, strlen(kind));
	effect_bytes("data", data.bytes, data.size);
	free(data.bytes);
}

static bool find_node(const struct maelstrom_run *run, const char *name, unsigned *number)
{
	int index = maelstrom_node_ids_find(run->node_ids, name);

	*number = (unsigned)index;
	return index >= 0;
}

/* Maelstrom's services log a message that they do not understand, and send no response. */
static void send_to_service(struct supervised_node *node, const char *service, json_t *message,
			    const char *line)
{
	const json_t *body = json_object_get(message, "body");
	const char *expectation = maelstrom_service_expectation(service, body);
	const char *caveat = maelstrom_service_caveat(service, body);

	if (caveat)
		maelstrom_warn(node, json_pack("[s]", caveat));
	if (!expectation) {
		send_message(node->number, maelstrom_message_types[MAELSTROM_TO_SERVICE], message);
		return;
	}
	effect_with_text("note", NULL, "%s ignores %.400s", service, line);
	effect_tag(TEXT_MESSAGE);
	maelstrom_warn(node,
		       json_pack("[o]", json_sprintf("%s ignored a message of the type \"%s\", "
						     "as in Maelstrom; it accepts %s",
						     service, type_of(body), expectation)));
}

/* A node may forward a message of a client or a service with its `src` unchanged. */
static void route(struct supervised_node *node, json_t *message, const char *line)
{
	const struct maelstrom_run *run = node->host->maelstrom;
	const char *source = json_get_text(message, "src"), *dest = json_get_text(message, "dest");
	json_t *body = json_object_get(message, "body");
	unsigned number;

	maelstrom_warn(node, maelstrom_schema_check_message(message));
	if (maelstrom_name_scan(source, 'c', &number) && number)
		maelstrom_clients_check_name(node, number - 1);
	if (!find_node(run, source, &number) && !maelstrom_name_scan(source, 'c', &number) &&
	    !maelstrom_is_service(source)) {
		maelstrom_reject(node, "the \"node_id\" of `init` in \"src\"", line);
	} else if (find_node(run, dest, &number)) {
		send_message(number, maelstrom_message_types[MAELSTROM_TO_NODE], message);
	} else if (maelstrom_name_scan(dest, 'c', &number)) {
		effect_with_text("note", NULL, "%.400s", line);
		effect_tag(number ? TEXT_MESSAGE : TEXT_SETUP_MESSAGE);
		if (number)
			maelstrom_clients_receive(node, number - 1, body, line);
		else
			on_setup_response(node, body, line);
	} else if (!maelstrom_is_service(dest)) {
		maelstrom_reject(node, "a node, a client or a service in \"dest\"", line);
	} else {
		send_to_service(node, dest, message, line);
	}
}

static void on_output(void *context, const char *line, size_t size)
{
	struct supervised_node *node = context;
	struct maelstrom_node *state = node->maelstrom;
	const char *expectation;

	if (!state || state->failed)
		return;
	if (strspn(line, " \t\r") == size) {
		maelstrom_warn(node, json_pack("[s]", "Maelstrom rejects a blank line on stdout"));
		return;
	}
	if (size >= CONSOLE_LINE_MAX) {
		state->failed = true;
		effect_with_text("inconclusive", "event-size",
				 "wrote a line that exceeds the supervisor's limit of %d MiB",
				 CONSOLE_LINE_MAX >> 20);
		return;
	}
	json_t *message = maelstrom_message_parse(line, size, &expectation);

	state->has_sent = true;
	if (message)
		route(node, message, line);
	else
		maelstrom_reject(node, expectation, line);
	/* These follow the workload's set-up, which a response to `init` has just caused. */
	write_input(state, &state->held_messages);
	json_decref(message);
}

/* ---- Events ---------------------------------------------------------------------------------- */

/* The response goes to the request's `src`, which is a client if a node has forwarded it. */
static void call_service(struct supervised_node *node, const char *line, size_t size)
{
	const struct maelstrom_run *run = node->host->maelstrom;
	const char *expectation;
	json_t *request = maelstrom_message_parse(line, size, &expectation);

	assert(request);
	const char *service = json_get_text(request, "dest"),
		   *sender = json_get_text(request, "src");
	json_t *body = json_object_get(request, "body");
	json_t *result = maelstrom_service_execute(run->services, service, sender, body);
	json_t *response = json_pack("{s:s, s:s, s:o}", "src", service, "dest", sender, "body",
				     result);
	json_t *id = json_object_get(body, "msg_id");
	unsigned number;

	json_object_set(result, "in_reply_to", id ? id : json_null());
	if (find_node(run, sender, &number))
		send_message(number, maelstrom_message_types[MAELSTROM_FROM_SERVICE], response);
	else if (maelstrom_name_scan(sender, 'c', &number) && number)
		maelstrom_clients_receive(node, number - 1, result, line);
	json_decref(response);
	json_decref(request);
}

bool maelstrom_receive(struct supervised_node *node, const char *type, const char *data,
		       size_t size)
{
	struct maelstrom_node *state = node->maelstrom;
	unsigned kind = 0;

	while (kind < MAELSTROM_MESSAGE_TYPES && strcmp(type, maelstrom_message_types[kind]) != 0)
		kind++;
	if (kind == MAELSTROM_MESSAGE_TYPES)
		return false;
	const char *line = strchr(data, ' ') + 1;

	size -= (size_t)(line - data);
	if (kind == MAELSTROM_TO_SERVICE) {
		call_service(node, line, size);
		return true;
	}
	add_line(node, &state->held_messages, line, size);
	gather_input(node, GATHER_MESSAGES_ONE_IN);
	if (state->has_sent)
		write_input(state, &state->held_messages);
	return true;
}

/* A pause does not count against the time for `init`. */
static int64_t await_setup(struct supervised_node *node, int64_t deadline)
{
	struct maelstrom_node *state = node->maelstrom;
	int64_t now = machine_now(node->machine);

	if (now > state->setup_deadline + POLLING_SLEEP_MAX)
		state->setup_deadline = now + SETUP_TIMEOUT;
	if (now < state->setup_deadline)
		return deadline < state->setup_deadline ? deadline : state->setup_deadline;
	if (!state->failed) {
		effect_with_text(
			"panic", "no response at the start",
			"did not send %s_ok within 10 s (is stdout flushed after each line?)",
			type_of(state->setup));
		effect_bytes("data", "", 0);
	}
	state->failed = true;
	return TIME_NEVER;
}

/*
 * A program that polls its input in a loop would cost one system call for each simulated
 * microsecond. Once it is idle, it therefore loses the CPU for `poll_interval`, or until its next
 * input, as it could on a loaded computer.
 */
int64_t maelstrom_compute(struct supervised_node *node, int64_t limit)
{
	struct maelstrom_node *state = node->maelstrom;
	struct machine *machine = node->machine;
	int64_t interval = json_get_integer(node->host->maelstrom->settings, "poll_interval");
	uint64_t before = console_empty_polls(state->input);
	int64_t deadline = machine_now(machine);
	bool idle = state->yielded_at == node->now;

	if (state->gathers_at == node->now)
		return deadline + 1;
	while (state->yielded_at != node->now) {
		size_t effects = effect_count();
		int64_t now = machine_now(machine);

		deadline = machine_run(machine, interval && now < limit ? now : limit);
		if (effects != effect_count())
			note_activity(state);
		uint64_t polls = console_empty_polls(state->input);

		idle = interval && polls - state->polls >= IDLE_POLLS;
		if (deadline > machine_now(machine) || deadline > limit || machine->halted)
			break;
		if (idle && polls - before >= POLLS_PER_TURN)
			state->yielded_at = node->now;
	}
	if (idle && deadline < limit + POLLING_SLEEP_MAX && deadline < limit + interval)
		deadline = limit + interval;
	return state->setup ? await_setup(node, deadline) : deadline;
}

/* ---- Starting and stopping ------------------------------------------------------------------- */

static struct maelstrom_run *begin_run(const struct supervised_node *node)
{
	struct maelstrom_run *run = array_new(1, sizeof(*run));

	run->settings = json_object_get(node->host->settings, "maelstrom");
	run->workload = catalog_workload_named(json_get_text(run->settings, "workload"));
	run->services = maelstrom_services_new(node->boot.seed);
	run->node_ids = maelstrom_node_ids_from(
		(unsigned)json_get_integer(run->settings, "first_node"), node->boot.node_count);
	run->warnings = json_object();
	assert(run->workload);
	json_t *named = json_object_get(run->settings, "node_ids");

	for (size_t i = 0; i < json_array_size(named) && i < node->boot.node_count; i++)
		json_array_set(run->node_ids, i, json_array_get(named, i));
	return run;
}

/*
 * Maelstrom's nodes are processes on one computer, so programs rely on having different process IDs
 * and starting times, for unique IDs and as random seeds. Each node has its own range of both.
 */
static void distinguish_node(const struct supervised_node *node)
{
	enum { IDS_PER_NODE = 1009, DELAY_PER_NODE_NS = 4000 };
	uint64_t seed = node->boot.seed;
	int64_t delay = (int64_t)node->number * DELAY_PER_NODE_NS +
			(int64_t)(seed % (DELAY_PER_NODE_NS / 2));

	machine_skip_ids(node->machine,
			 (int)((node->number + 1) * IDS_PER_NODE + seed % (IDS_PER_NODE / 2)));
	machine_advance(node->machine, machine_now(node->machine) + delay);
}

bool maelstrom_start(struct node_program *program, json_t *command)
{
	struct supervised_node *node = program->node;
	struct maelstrom_node *state = array_new(1, sizeof(*state));
	struct file *output = console_create(node->machine, on_output, node);

	assert(!node->maelstrom);
	if (!node->host->maelstrom)
		node->host->maelstrom = begin_run(node);
	json_t *ids = node->host->maelstrom->node_ids;

	distinguish_node(node);
	program->name = "the program";
	node->maelstrom = state;
	state->gathers_at = -1;
	state->id = json_string_value(json_array_get(ids, node->number));
	state->input = console_create(node->machine, NULL, NULL);
	send_setup(
		node,
		json_pack("{s:s, s:s, s:O}", "type", "init", "node_id", state->id, "node_ids", ids),
		1);
	const struct process *process = programs_start(
		program, command, NULL,
		&(struct process_config){.streams = {state->input, output}});

	file_release(output);
	return process != NULL;
}

void maelstrom_stop(struct supervised_node *node)
{
	struct maelstrom_node *state = node->maelstrom;

	if (!state)
		return;
	node->maelstrom = NULL;
	file_release(state->input);
	json_decref(state->setup);
	free(state->held_messages.bytes);
	free(state->held_requests.bytes);
	free(state);
}

void maelstrom_end_run(struct host *host)
{
	struct maelstrom_run *run = host->maelstrom;

	if (!run)
		return;
	host->maelstrom = NULL;
	maelstrom_clients_free(run);
	maelstrom_services_free(run->services);
	json_decref(run->node_ids);
	json_decref(run->warnings);
	free(run);
}
