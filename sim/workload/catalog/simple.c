/* The workloads whose operations are one request each: echo, unique-ids, sets and counters. */
#include "sim/workload/catalog/catalog.h"
#include "sim/workload/catalog/topology.h"

enum { UPDATE, READ };

static enum catalog_outcome complete_with(struct catalog_call *call, json_t *value,
					  const char *expectation)
{
	call->expectation = expectation;
	if (!value)
		return CATALOG_MALFORMED;
	call->result = json_pack("{s:O}", "value", value);
	return CATALOG_OK;
}

static json_t *without_argument(const struct catalog_call *call)
{
	(void)call;
	return json_pack("{s:n}", "value");
}

/* ---- echo and unique-ids --------------------------------------------------------------------- */

static json_t *echo_payload(const struct catalog_call *call)
{
	return json_sprintf("Please echo %" JSON_INTEGER_FORMAT, catalog_number(call->value));
}

static json_t *echo_invocation(const struct catalog_call *call)
{
	return json_pack("{s:o}", "value", echo_payload(call));
}

static json_t *echo_request(struct catalog_call *call)
{
	return json_pack("{s:s, s:o}", "type", "echo", "echo", echo_payload(call));
}

/* Like Maelstrom, the history has the whole body. */
static enum catalog_outcome echo_response(struct catalog_call *call, json_t *body)
{
	return complete_with(call, json_object_get(body, "echo") ? body : NULL,
			     "the request's payload in \"echo\"");
}

const struct catalog_workload catalog_echo = {
	.name = "echo",
	.operations = (const struct app_operation[]){{.name = "echo"}, {0}},
	.values = {.kind = VALUES_REPEATED, .small = 128},
	.results = CATALOG_RESULTS({"echo_ok", "echo", CATALOG_ANY}),
	.request = echo_request,
	.response = echo_response,
	.invocation = echo_invocation,
};

static json_t *generate_request(struct catalog_call *call)
{
	(void)call;
	return json_pack("{s:s}", "type", "generate");
}

static enum catalog_outcome generate_response(struct catalog_call *call, json_t *body)
{
	return complete_with(call, json_object_get(body, "id"), "an \"id\"");
}

const struct catalog_workload catalog_unique_ids = {
	.name = "unique-ids",
	.operations = (const struct app_operation[]){{.name = "generate"}, {0}},
	.results = CATALOG_RESULTS({"generate_ok", "id", CATALOG_ANY}),
	.keeps_client = CATALOG_EVERY_TYPE,
	.request = generate_request,
	.response = generate_response,
	.invocation = without_argument,
};

/* ---- Sets ------------------------------------------------------------------------------------ */

/* Maelstrom counts all elements from 0. */
enum { COUNTED_ELEMENTS = 16 };

static const struct app_operation add_and_read[] = {
	[UPDATE] = {.name = "add", .blind = true}, [READ] = {.name = "read", .reads = true}, {0}};

static json_t *update_invocation(const struct catalog_call *call, json_int_t argument)
{
	return call->operation == READ ? without_argument(call)
				       : json_pack("{s:I}", "value", argument);
}

static json_t *update_request(const struct catalog_call *call, const char *type, const char *member,
			      json_int_t argument)
{
	return call->operation == READ ? json_pack("{s:s}", "type", "read")
				       : json_pack("{s:s, s:I}", "type", type, member, argument);
}

/* Maelstrom's schemas accept null in place of an array. Go encodes an empty slice like that. */
static enum catalog_outcome set_response(struct catalog_call *call, json_t *elements,
					 const char *expectation)
{
	if (call->operation == UPDATE)
		return CATALOG_OK;
	return complete_with(call,
			     json_is_array(elements) || json_is_null(elements) ? elements : NULL,
			     expectation);
}

static json_t *set_invocation(const struct catalog_call *call)
{
	return update_invocation(call, catalog_number(call->value));
}

static json_t *broadcast_setup(const json_t *settings, json_t *node_ids)
{
	const char *name = json_string_value(json_object_get(settings, "topology"));

	return json_pack("{s:s, s:o}", "type", "topology", "topology",
			 catalog_topology(name, node_ids));
}

static json_t *broadcast_request(struct catalog_call *call)
{
	return update_request(call, "broadcast", "message", catalog_number(call->value));
}

static enum catalog_outcome broadcast_response(struct catalog_call *call, json_t *body)
{
	return set_response(call, json_object_get(body, "messages"), "an array \"messages\"");
}

const struct catalog_workload catalog_broadcast = {
	.name = "broadcast",
	.operations = (const struct app_operation[]){[UPDATE] = {.name = "broadcast",
								 .blind = true},
						     [READ] = {.name = "read", .reads = true},
						     {0}},
	.sends_value = 1U << UPDATE,
	.final = "read",
	.values = {.kind = VALUES_FROM_ZERO, .small = COUNTED_ELEMENTS},
	.results = CATALOG_RESULTS({"read_ok", "messages", CATALOG_INTEGERS}),
	.keeps_client = "read",
	.setup = broadcast_setup,
	.request = broadcast_request,
	.response = broadcast_response,
	.invocation = set_invocation,
};

static json_t *g_set_request(struct catalog_call *call)
{
	return update_request(call, "add", "element", catalog_number(call->value));
}

static enum catalog_outcome g_set_response(struct catalog_call *call, json_t *body)
{
	return set_response(call, json_object_get(body, "value"), "an array \"value\"");
}

const struct catalog_workload catalog_g_set = {
	.name = "g-set",
	.operations = add_and_read,
	.sends_value = 1U << UPDATE,
	.final = "read",
	.values = {.kind = VALUES_FROM_ZERO, .small = COUNTED_ELEMENTS},
	.results = CATALOG_RESULTS({"read_ok", "value", CATALOG_INTEGERS}),
	.request = g_set_request,
	.response = g_set_response,
	.invocation = set_invocation,
};

/* ---- Counters -------------------------------------------------------------------------------- */

/* The key selects the delta, because minimization keeps an operation's key but not its number.
 * These are Maelstrom's deltas, ordered so that a run with few keys is still a test. */
enum { G_DELTAS = 5, PN_DELTAS = 10 };

static json_int_t g_delta(const struct catalog_call *call)
{
	return (json_int_t)((call->key + 1) % G_DELTAS);
}

static json_int_t pn_delta(const struct catalog_call *call)
{
	static const int deltas[PN_DELTAS] = {1, -2, 3, -4, 2, -1, 4, -3, -5, 0};

	return deltas[call->key % PN_DELTAS];
}

static json_t *g_counter_invocation(const struct catalog_call *call)
{
	return update_invocation(call, g_delta(call));
}

static json_t *g_counter_request(struct catalog_call *call)
{
	return update_request(call, "add", "delta", g_delta(call));
}

static json_t *pn_counter_invocation(const struct catalog_call *call)
{
	return update_invocation(call, pn_delta(call));
}

static json_t *pn_counter_request(struct catalog_call *call)
{
	return update_request(call, "add", "delta", pn_delta(call));
}

static enum catalog_outcome counter_response(struct catalog_call *call, json_t *body)
{
	json_int_t count;

	if (call->operation == UPDATE)
		return CATALOG_OK;
	if (!json_read_integer(json_object_get(body, "value"), &count))
		return complete_with(call, NULL, "an integer \"value\"");
	call->result = json_pack("{s:I}", "value", count);
	return CATALOG_OK;
}

const struct catalog_workload catalog_g_counter = {
	.name = "g-counter",
	.operations = add_and_read,
	.keys = G_DELTAS,
	.final = "read",
	.results = CATALOG_RESULTS({"read_ok", "value", CATALOG_INTEGERS}),
	.request = g_counter_request,
	.response = counter_response,
	.invocation = g_counter_invocation,
};

const struct catalog_workload catalog_pn_counter = {
	.name = "pn-counter",
	.operations = add_and_read,
	.keys = PN_DELTAS,
	.final = "read",
	.results = CATALOG_RESULTS({"read_ok", "value", CATALOG_INTEGERS}),
	.request = pn_counter_request,
	.response = counter_response,
	.invocation = pn_counter_invocation,
};
