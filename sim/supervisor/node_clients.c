/* Starts the clients of a node, passes requests to them, and translates their responses into
 * effects. */
#include "sim/supervisor/node.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/maelstrom/message.h"
#include "sim/supervisor/effects.h"
#include "sim/supervisor/missing.h"
#include "sim/world/core/value.h"

/* A late client program is stuck after this many of the client's and the server's timeouts. */
enum { STUCK_TIMEOUTS = 3 };

static bool holds_lists(const struct supervised_node *node)
{
	return strcmp(json_get_text(node->settings, "app"), "kv") == 0;
}

/* Responds without a result. The detail lets a report quote the server. */
static void reject(const char *action, const struct client_response *response)
{
	effect_begin(action);
	effect_integer("id", response->id);
	if (response->outcome == CLIENT_REDIRECTED)
		effect_integer("to", response->to);
	if (response->detail)
		effect_text("text", response->detail, strlen(response->detail));
	effect_tag(response->tag);
}

void node_reply(uint64_t id, const json_t *result)
{
	size_t count = json_array_size(result);
	uint64_t *numbers = array_new(count + 1, sizeof(*numbers));
	struct text text = {0};

	effect_begin("reply");
	effect_integer("id", id);
	if (json_is_array(result)) {
		for (size_t i = 0; i < count; i++)
			numbers[i] = (uint64_t)json_integer_value(json_array_get(result, i));
		effect_integers("list", numbers, count);
	} else if (json_is_integer(result)) {
		effect_integer("value", (uint64_t)json_integer_value(result));
	} else if (json_is_boolean(result)) {
		effect_flag("ok", json_is_true(result));
	} else if (result) {
		maelstrom_json_write(&text, result, false);
		effect_bytes("data", text.bytes, text.size);
	}
	free(text.bytes);
	free(numbers);
}

static json_t *result_of(const struct supervised_node *node, const struct client_response *response)
{
	if (response->call)
		return json_incref(response->call->result);
	if (response->op != CLIENT_GET)
		return json_boolean(response->ok);
	if (!holds_lists(node))
		return json_integer(response->value_count ? (json_int_t)response->values[0] : 0);
	json_t *list = json_array();

	for (size_t i = 0; i < response->value_count; i++)
		json_array_append_new(list, json_integer((json_int_t)response->values[i]));
	return list;
}

static void reply(const struct supervised_node *node, const struct client_response *response)
{
	json_t *result = result_of(node, response);

	if (response->op != CLIENT_GET && !node->host->first_write)
		node->host->first_write = node->now;
	node->host->any_value |= response->op == CLIENT_GET && response->value_count;
	node_reply(response->id, result);
	json_decref(result);
}

static void give_up(const struct client_response *response)
{
	effect_with_text("inconclusive", "client", "has a client error: %s",
			 response->detail ? response->detail : "");
}

/* Until a read has returned a proper value, the client's configuration is the likelier cause.
 * Afterwards the history gets a value that no client writes, which the checkers reject. */
static void reply_corrupt(const struct supervised_node *node, struct client_response response)
{
	static const uint64_t corrupt = VALUE_CORRUPT;

	response.values = &corrupt;
	response.value_count = 1;
	if (node->host->any_value)
		reply(node, &response);
	else
		give_up(&response);
}

static void on_response(struct machine *machine, const struct client_response *response)
{
	struct supervised_node *node = machine->config.host;

	if (response->detail) {
		effect_with_text("note", NULL, "client: %s", response->detail);
		effect_tag(response->tag);
	}
	if (response->is_first_failure)
		effect_with_text("warn", NULL, "client error: %s", response->detail);
	if (response->warning)
		effect_with_text("warn", NULL, "%s", response->warning);
	switch (response->outcome) {
	case CLIENT_DONE: reply(node, response); break;
	case CLIENT_CORRUPT: reply_corrupt(node, *response); break;
	case CLIENT_REFUSED: reject("refuse", response); break;
	case CLIENT_REDIRECTED: reject("redirect", response); break;
	case CLIENT_UNKNOWN: reject("abandon", response); break;
	case CLIENT_TIMED_OUT: break;
	case CLIENT_UNUSABLE:
		effect_with_text("error", NULL, "cannot start the client: %s", response->detail);
		break;
	case CLIENT_BROKEN:
		if (!missing_report(&node->client_program))
			give_up(response);
		break;
	}
}

static struct process *on_spawn(struct machine *machine, const struct process_config *config)
{
	struct supervised_node *node = machine->config.host;

	return programs_start(&node->client_program, node->client_config->command, NULL, config);
}

void node_clients_note_kill(const char *why)
{
	effect_with_text("note", NULL, "client: a program was killed during an operation, %s", why);
	effect_tag(TEXT_CLIENT_KILLED);
}

static void quote_client_log(struct machine *machine, int status, struct text *out)
{
	const struct supervised_node *node = machine->config.host;
	struct text finding = {0};

	crash_log_describe(&node->client_program.log, status, node->now, out, &finding);
	free(finding.bytes);
}

static enum late_policy late_policy_of(const struct supervised_node *node)
{
	if (node->boot.kill_on_timeout)
		return LATE_KILL;
	return settings_has_vital_clients(node->settings) ? LATE_SPARE : LATE_BOUNDED;
}

void node_clients_start(struct supervised_node *node)
{
	const struct node_range peers = settings_peers(node->host->settings, node->number,
						       node->boot.node_count);
	const int64_t timeouts = node->boot.client_timeout +
				 json_get_integer(node->settings, "timeout");

	assert(node->client_config);
	node->clients = clients_new(
		node->machine, &(struct clients_setup){.config = node->client_config,
						       .redirects = &node->host->redirects,
						       .memory = &node->host->clients,
						       .quote_log = quote_client_log,
						       .value_size = node->boot.value_size,
						       .node = node->number,
						       .first_node = peers.first,
						       .node_count = peers.count,
						       .lists = holds_lists(node),
						       .timeout = node->boot.client_timeout,
						       .patient_from = node->boot.patient_from,
						       .clock_origin = node->clock_origin,
						       .late_policy = late_policy_of(node),
						       .stuck_after = STUCK_TIMEOUTS * timeouts,
						       .killed = node_clients_note_kill,
						       .respond = on_response,
						       .spawn = on_spawn});
}

void node_request(struct supervised_node *node, const struct client_request *request)
{
	if (!node->ready || !node->clients) {
		reject("redirect", &(struct client_response){.id = request->id,
							     .outcome = CLIENT_REDIRECTED,
							     .to = node->number,
							     .detail = "the server is not ready"});
		return;
	}
	clients_request(node->clients, request);
	node_run(node);
}
