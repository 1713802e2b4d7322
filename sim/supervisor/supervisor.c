/* The event loop of the supervisor. Events come from Ordeal itself, so they are not validated. */
#include "sim/supervisor/supervisor.h"

#include <assert.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/base/encoding.h"
#include "sim/base/memory.h"
#include "sim/base/status.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/files/listing.h"
#include "sim/supervisor/maelstrom.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/node.h"

enum { EVENTS_DESCRIPTOR = 3, REPLIES_DESCRIPTOR = 4, LISTINGS_DESCRIPTOR = 5, NODES_MAX = 64 };
enum { CALL_LOG_MAX = 4 << 20, REPLY_BUFFER_BYTES = 1 << 16 };

struct supervisor {
	struct host host;
	struct supervised_node nodes[NODES_MAX];
	const char *refusal; /* Why programs cannot be traced, or NULL. */
	int64_t latest;      /* The latest time of the run. */
	char *call_log;
	size_t call_log_size;
};

/* ---- Members of events ----------------------------------------------------------------------- */

static uint64_t integer_of(const json_t *value)
{
	return json_is_string(value) ? strtoull(json_string_value(value), NULL, 10)
				     : (uint64_t)json_integer_value(value);
}

static uint64_t integer(const json_t *event, const char *name)
{
	return integer_of(json_object_get(event, name));
}

static bool flag(const json_t *event, const char *name)
{
	return json_is_true(json_object_get(event, name));
}

static bool has_text(const json_t *event, const char *name, const char *text)
{
	return settings_text(event, name) && strcmp(settings_text(event, name), text) == 0;
}

/* Decodes a base64 member. The result ends with a zero byte, and the caller frees it. */
static char *bytes(const json_t *event, const char *name, size_t *size)
{
	char *text = copy_text(settings_text(event, name));

	*size = strlen(text);
	bool valid = base64_decode(text, size);

	assert(valid);
	text[*size] = '\0';
	return text;
}

/* ---- Events of one node ---------------------------------------------------------------------- */

static void on_boot(struct supervised_node *node, const json_t *event)
{
	node_boot(node,
		  &(struct node_boot){.node_count = (unsigned)json_array_size(
					      json_object_get(event, "members")),
				      .seed = integer(event, "seed"),
				      .wiped = has_text(event, "reason", "wiped"),
				      .upgraded = flag(event, "upgraded"),
				      .client_timeout = (int64_t)integer(event, "client_timeout")});
}

static void on_request(struct supervised_node *node, const json_t *event)
{
	const json_t *list = json_object_get(event, "expected_list");
	uint64_t *expected = array_new(json_array_size(list) + 1, sizeof(*expected));
	struct client_request request = {.id = integer(event, "id"),
					 .op = flag(event, "read")               ? CLIENT_GET
					       : has_text(event, "op", "cas")    ? CLIENT_CAS
					       : has_text(event, "op", "append") ? CLIENT_APPEND
					       : has_text(event, "op", "delete") ? CLIENT_DELETE
										 : CLIENT_PUT,
					 .key = integer(event, "key"),
					 .value = integer(event, "value"),
					 .expected = expected};

	expected[0] = integer(event, "expected");
	request.expected_count = list ? json_array_size(list) : expected[0] != 0;
	for (size_t i = 0; i < json_array_size(list); i++)
		expected[i] = integer_of(json_array_get(list, i));
	if (node->maelstrom)
		maelstrom_clients_invoke(node, event, &request);
	else
		node_request(node, &request);
	free(expected);
}

/* The fields of a packet repeat parts of its header. If the network has altered one, the packet is
 * lost like any other with an altered header. */
static bool has_intact_fields(const json_t *event, const void *packet, size_t size)
{
	const json_t *fields = json_object_get(event, "fields");

	return !json_array_size(fields) ||
	       net_header_matches(packet, size, integer_of(json_array_get(fields, 0)),
				  integer_of(json_array_get(fields, 1)),
				  integer_of(json_array_get(fields, 2)));
}

static void on_message(struct supervised_node *node, const json_t *event)
{
	size_t size;
	char *packet = bytes(event, "data", &size);

	if (node->maelstrom && maelstrom_receive(node, settings_text(event, "type"), packet, size))
		node_run(node);
	else if (has_intact_fields(event, packet, size))
		node_receive(node, (unsigned)integer(event, "from"), packet, size);
	free(packet);
}

static void on_timer(struct supervised_node *node, const json_t *event)
{
	(void)event;
	node_wake(node);
}

static void on_durable(struct supervised_node *node, const json_t *event)
{
	node_sync_done(node, has_text(event, "outcome", "failed") ? FILES_SYNC_IO_ERROR
			     : has_text(event, "outcome", "lied") ? FILES_SYNC_LIED
								  : FILES_SYNCED);
}

static void on_crash(struct supervised_node *node, const json_t *event)
{
	if (has_text(event, "kind", "process"))
		node_process_crash(node);
	else
		node_power_cut(node, flag(event, "keeps_unsynced"), integer(event, "seed"));
}

static void handle_node_event(struct supervisor *supervisor, const json_t *event)
{
	static const struct {
		const char *name;
		void (*handle)(struct supervised_node *node, const json_t *event);
	} handlers[] = {{"timer", on_timer},     {"message", on_message}, {"request", on_request},
			{"durable", on_durable}, {"boot", on_boot},       {"crash", on_crash}};
	uint64_t number = integer(event, "node");
	int64_t now = (int64_t)integer(event, "now");

	assert(number < NODES_MAX);
	if (supervisor->refusal) {
		effect_with_text("error", NULL, "%s", supervisor->refusal);
		return;
	}
	supervisor->latest = now;
	node_begin_event(&supervisor->nodes[number], now, (int64_t)integer(event, "wall"),
			 flag(event, "disk_full"));
	for (size_t i = 0; i < sizeof(handlers) / sizeof(handlers[0]); i++)
		if (has_text(event, "event", handlers[i].name))
			handlers[i].handle(&supervisor->nodes[number], event);
}

/* ---- The end of a run ------------------------------------------------------------------------ */

static void dump_nodes(struct supervisor *supervisor, const json_t *event)
{
	const json_t *inspected = json_object_get(event, "inspect");
	const json_t *cores = json_object_get(event, "cores");
	size_t size;
	char *folder = cores ? bytes(event, "folder", &size) : NULL;

	for (size_t i = 0; i < json_array_size(inspected); i++)
		dump_stacks(&supervisor->nodes[integer_of(json_array_get(inspected, i))]);
	for (size_t i = 0; i < json_array_size(cores); i++)
		dump_cores(&supervisor->nodes[integer_of(json_array_get(cores, i))], folder);
	free(folder);
}

static void report_run(struct supervisor *supervisor)
{
	enum { READY_WITHIN_TIMEOUTS = 20 };
	struct host *host = &supervisor->host;
	const char *name = settings_text(host->settings, "name"), *call;
	size_t count;
	const struct files_input *inputs = files_take_inputs(&count);
	json_t *program;

	for (size_t i = 0; i < count; i++)
		effect_with_text("input", inputs[i].path, "%016" PRIx64, inputs[i].digest);
	json_object_foreach (host->unsupported, call, program) {
		effect_with_text("result", "unsupported_calls", "%s", call);
		effect_with_text("warn", NULL,
				 "%s used a system call that is not supported: %s: %s", name,
				 json_string_value(program), call);
	}
	if (host->throttled)
		effect_with_text(
			"warn", NULL,
			"%s was throttled: a node transferred data in over a million calls "
			"without waiting, so further calls took up to 128 us each",
			name);
	if (host->closed_port)
		effect_with_text(
			"warn", NULL,
			"%s bound port %u again while a closed connection still used it. On "
			"Linux, this fails with EADDRINUSE for up to 60 s: set SO_REUSEADDR "
			"before each bind(). The key server.time_wait selects whether it fails "
			"here",
			name, host->closed_port);
	if (!kernel_traps_cpuid())
		effect_with_text("result", "host_limits",
				 "this host's CPU lacks cpuid_fault, so it cannot always hide "
				 "rdrand and rdseed");
	host->ever_ready |= host->any_ready;
	if (!host->ever_ready && !host->maelstrom &&
	    supervisor->latest > READY_WITHIN_TIMEOUTS * settings_number(host->settings, "timeout"))
		effect_with_text("warn", NULL, "no node of %s became ready in a run: %s", name,
				 host->has_ready ? "no log line matched server.ready"
						 : "nothing listened on server.ports.client");
}

static void end_run(struct supervisor *supervisor, const json_t *event)
{
	struct host *host = &supervisor->host;

	dump_nodes(supervisor, event);
	for (unsigned i = 0; i < NODES_MAX; i++)
		node_end(&supervisor->nodes[i]);
	report_run(supervisor);
	maelstrom_end_run(host);
	client_redirects_clear(&host->redirects);
	json_object_clear(host->unsupported);
	host->leader_term = 0;
	host->first_write = 0;
	host->closed_port = 0;
	host->any_ready = host->any_leader = host->any_value = host->throttled = false;
}

/* ---- The loop -------------------------------------------------------------------------------- */

/* Half of the time that Ordeal waits for an external program (see sim/external/catalog.c). */
static unsigned spin_limit_ms(void)
{
	const char *seconds = getenv("ORDEAL_EXEC_TIMEOUT");

	return seconds ? (unsigned)(strtod(seconds, NULL) * 500) : 5000;
}

static void start(struct supervisor *supervisor, const json_t *hello, FILE *replies)
{
	struct host *host = &supervisor->host;

	host->settings = json_incref(json_object_get(hello, "settings"));
	host->calls = memory_checked(
		open_memstream(&supervisor->call_log, &supervisor->call_log_size));
	host->unsupported = json_object();
	host->spin_limit_ms = spin_limit_ms();
	log_prepare(host);
	for (unsigned i = 0; i < NODES_MAX; i++)
		supervisor->nodes[i] = (struct supervised_node){.host = host, .number = i};
	supervisor->refusal = kernel_start();
	if (!supervisor->refusal) {
		files_register();
		net_register();
	}
	char *declarations = settings_declarations(host->settings);

	fprintf(replies, "%s\n", declarations);
	fflush(replies);
	free(declarations);
}

static void add_calls(struct supervisor *supervisor)
{
	fflush(supervisor->host.calls);
	if (supervisor->call_log_size) {
		effect_begin("calls");
		effect_text("text", supervisor->call_log,
			    supervisor->call_log_size < CALL_LOG_MAX ? supervisor->call_log_size
								     : CALL_LOG_MAX);
	}
	rewind(supervisor->host.calls);
}

static FILE *open_stream(int descriptor, const char *mode)
{
	return fcntl(descriptor, F_SETFD, FD_CLOEXEC) == 0 ? fdopen(descriptor, mode) : NULL;
}

int supervisor_main(void)
{
	static struct supervisor supervisor;
	static char reply_buffer[REPLY_BUFFER_BYTES];
	FILE *events = open_stream(EVENTS_DESCRIPTOR, "r");
	FILE *replies = open_stream(REPLIES_DESCRIPTOR, "w");
	char *line = NULL;
	size_t capacity = 0;
	bool connected = true;

	if (!events || !replies)
		return complain_of(
			"this command is internal; use `ordeal run` with a scenario that "
			"has the section `server`");
	listing_share(LISTINGS_DESCRIPTOR);
	setvbuf(replies, reply_buffer, _IOFBF, sizeof(reply_buffer));
	for (ssize_t size; connected && (size = getline(&line, &capacity, events)) > 0;) {
		json_t *event = json_loadb(line, (size_t)size, 0, NULL);

		assert(event);
		if (!supervisor.host.settings) {
			start(&supervisor, event, replies);
		} else {
			if (has_text(event, "event", "end"))
				end_run(&supervisor, event);
			else
				handle_node_event(&supervisor, event);
			add_calls(&supervisor);
			connected = effects_send(replies);
		}
		json_decref(event);
	}
	free(line);
	for (unsigned i = 0; i < NODES_MAX; i++)
		node_end(&supervisor.nodes[i]);
	client_redirects_clear(&supervisor.host.redirects);
	return STATUS_HELD;
}
