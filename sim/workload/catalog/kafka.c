/*
 * The workload kafka. Each client is a producer and a consumer, as in maelstrom.workload.kafka.
 *
 * A client's memory has these members:
 *
 *     positions  for each assigned key, the offset to poll next
 *     sent       for each key, the client's highest offset that it has not polled yet
 *     latest     the number of its latest poll or assignment
 *
 * The shared memory has these:
 *
 *     highest    for each key, the highest known offset, up to which the final polls read
 *     unpolled   for each key, the highest sent offset if no client has polled that far
 *
 * The simulator does not report timeouts here, so a response may arrive after the client has moved
 * on. Only the latest poll or assignment may change the positions; an earlier one fails.
 */
#include "sim/base/json_read.h"
#include "sim/workload/catalog/catalog.h"

enum { SEND, POLL, ASSIGN, CATCH_UP };
enum { KEY_TEXT_MAX = 24 };

static const char *key_text(const struct catalog_call *call, char text[KEY_TEXT_MAX])
{
	snprintf(text, KEY_TEXT_MAX, "%" JSON_INTEGER_FORMAT, (json_int_t)call->key);
	return text;
}

/* Returns the object `name` in `memory`, and creates it if necessary. */
static json_t *member(json_t *memory, const char *name)
{
	if (!json_object_get(memory, name))
		json_object_set_new(memory, name, json_object());
	return json_object_get(memory, name);
}

static json_t *remembered(const struct catalog_call *call, const char *name)
{
	return member(call->memory, name);
}

static void raise_offset(json_t *offsets, const char *key, json_int_t offset)
{
	if (!json_object_get(offsets, key) || json_get_integer(offsets, key) < offset)
		json_object_set_new(offsets, key, json_integer(offset));
}

static bool is_latest(const struct catalog_call *call)
{
	return json_get_integer(call->memory, "latest") == (json_int_t)call->value;
}

static enum catalog_outcome reject(struct catalog_call *call, const char *expectation)
{
	call->expectation = expectation;
	return CATALOG_MALFORMED;
}

/* An offset must have a successor. */
static bool read_offset(const json_t *value, json_int_t *offset)
{
	return json_read_integer(value, offset) && *offset < INT64_MAX;
}

static json_t *invocation(const struct catalog_call *call)
{
	char key[KEY_TEXT_MAX];

	if (call->operation == SEND)
		return json_pack("{s:[[s s I]]}", "value", "send", key_text(call, key),
				 catalog_number(call->value));
	if (call->operation == POLL)
		return json_pack("{s:[[s]]}", "value", "poll");
	return json_pack("{s:s, s:[s]}", "f", "assign", "value", key_text(call, key));
}

/* ---- Requests -------------------------------------------------------------------------------- */

/* The completion's value is [["poll", messages]]. */
static json_t *polled_messages(const struct catalog_call *call)
{
	return json_array_get(json_array_get(json_object_get(call->result, "value"), 0), 1);
}

/* Returns a new object with the highest polled offset of each key. */
static json_t *highest_offsets(json_t *messages)
{
	json_t *offsets = json_object(), *pairs;
	const char *key;

	json_object_foreach (messages, key, pairs)
		for (size_t i = 0; i < json_array_size(pairs); i++)
			raise_offset(
				offsets, key,
				json_integer_value(json_array_get(json_array_get(pairs, i), 0)));
	return offsets;
}

static json_t *keys_of(json_t *object)
{
	json_t *keys = json_array(), *value;
	const char *key;

	json_object_foreach (object, key, value)
		json_array_append_new(keys, json_string(key));
	return keys;
}

/* A client assigns itself the operation's key, and those with unpolled sends: its own, or any for
 * CATCH_UP. It starts at offset 0, as Maelstrom's client does whatever the committed offset is. */
static json_t *next_positions(const struct catalog_call *call)
{
	const json_t *old = call->final ? NULL : remembered(call, "positions");
	json_t *others = call->final                   ? member(call->shared, "highest")
			 : call->operation == CATCH_UP ? member(call->shared, "unpolled")
						       : remembered(call, "sent");
	json_t *positions = json_object(), *value;
	char text[KEY_TEXT_MAX];
	const char *key = key_text(call, text);

	json_object_set_new(positions, key, json_integer(json_get_integer(old, key)));
	json_object_foreach (others, key, value)
		json_object_set_new(positions, key, json_integer(json_get_integer(old, key)));
	return positions;
}

static json_t *request(struct catalog_call *call)
{
	char key[KEY_TEXT_MAX];

	if (call->operation == SEND)
		return json_pack("{s:s, s:s, s:I}", "type", "send", "key", key_text(call, key),
				 "msg", catalog_number(call->value));
	if (call->step)
		return json_pack("{s:s, s:o}", "type", "commit_offsets", "offsets",
				 highest_offsets(polled_messages(call)));
	json_object_set_new(call->memory, "latest", json_integer((json_int_t)call->value));
	if (call->operation == POLL)
		return json_pack("{s:s, s:o}", "type", "poll", "offsets",
				 json_copy(remembered(call, "positions")));
	/* Maelstrom's final assignment sends nothing, so this one asks for a single key. */
	json_t *positions = next_positions(call);
	json_t *keys = call->final ? json_pack("[s]", key_text(call, key)) : keys_of(positions);

	json_decref(positions);
	return json_pack("{s:s, s:o}", "type", "list_committed_offsets", "keys", keys);
}

/* ---- Responses ------------------------------------------------------------------------------- */

static enum catalog_outcome on_sent(struct catalog_call *call, json_t *body)
{
	char key[KEY_TEXT_MAX];
	json_int_t offset;

	if (!read_offset(json_object_get(body, "offset"), &offset))
		return reject(call, "an integer \"offset\"");
	raise_offset(remembered(call, "sent"), key_text(call, key), offset);
	raise_offset(member(call->shared, "highest"), key, offset);
	raise_offset(member(call->shared, "unpolled"), key, offset);
	call->result = json_pack("{s:[[s s [I I]]]}", "value", "send", key, offset,
				 catalog_number(call->value));
	return CATALOG_OK;
}

/* Maelstrom's schema accepts null in place of an array. Ordeal also reads it as an empty object. */
static bool are_valid_messages(json_t *messages)
{
	json_t *pairs;
	const char *key;

	json_object_foreach (messages, key, pairs) {
		if (!json_is_array(pairs) && !json_is_null(pairs))
			return false;
		for (size_t i = 0; i < json_array_size(pairs); i++) {
			json_t *pair = json_array_get(pairs, i);
			json_int_t offset;

			if (json_array_size(pair) != 2 ||
			    !read_offset(json_array_get(pair, 0), &offset))
				return false;
			json_array_set_new(pair, 0, json_integer(offset));
		}
	}
	return json_is_object(messages) || json_is_null(messages);
}

/* Returns the number of keys that have messages beyond the client's position. */
static json_int_t count_unseen(const struct catalog_call *call)
{
	json_t *highest;
	json_int_t count = 0;
	const char *key;

	json_object_foreach (member(call->shared, "highest"), key, highest)
		count += json_get_integer(remembered(call, "positions"), key) <=
			 json_integer_value(highest);
	return count;
}

static enum catalog_outcome advance(struct catalog_call *call)
{
	json_t *offsets = highest_offsets(polled_messages(call)), *offset;
	json_t *sent = remembered(call, "sent"), *unpolled = member(call->shared, "unpolled");
	const char *key;

	json_object_foreach (offsets, key, offset) {
		raise_offset(remembered(call, "positions"), key, json_integer_value(offset) + 1);
		raise_offset(member(call->shared, "highest"), key, json_integer_value(offset));
		if (json_get_integer(sent, key) <= json_integer_value(offset))
			json_object_del(sent, key);
		if (json_get_integer(unpolled, key) <= json_integer_value(offset))
			json_object_del(unpolled, key);
	}
	json_decref(offsets);
	if (call->final && count_unseen(call))
		json_object_set_new(call->result, CATALOG_UNSEEN, json_integer(count_unseen(call)));
	return CATALOG_OK;
}

static enum catalog_outcome on_polled(struct catalog_call *call, json_t *body)
{
	json_t *messages = json_object_get(body, "msgs");

	if (!are_valid_messages(messages))
		return reject(call, "an object \"msgs\" that maps keys to arrays of [offset, "
				    "message], with integer offsets");
	call->result = json_pack("{s:[[s O]]}", "value", "poll", messages);
	json_t *offsets = highest_offsets(messages);
	const bool must_commit = json_object_size(offsets) > 0;

	json_decref(offsets);
	return must_commit ? CATALOG_CONTINUE : advance(call);
}

static enum catalog_outcome on_listed(struct catalog_call *call, json_t *body)
{
	json_t *offsets = json_object_get(body, "offsets"), *value;
	bool valid = json_is_object(offsets) || json_is_null(offsets);
	json_int_t offset;
	const char *key;

	json_object_foreach (offsets, key, value)
		valid &= json_read_integer(value, &offset);
	if (!valid)
		return reject(call, "an object \"offsets\" that maps keys to integers");
	json_t *positions = next_positions(call);

	/* A server must keep its logs, so the history states where the final polls start. */
	call->result = json_pack("{s:o}", "value",
				 call->final && call->session ? json_copy(positions)
							      : keys_of(positions));
	json_object_set_new(call->memory, "positions", positions);
	return CATALOG_OK;
}

static enum catalog_outcome response(struct catalog_call *call, json_t *body)
{
	if (call->operation == SEND)
		return on_sent(call, body);
	if (!is_latest(call))
		return CATALOG_FAILED;
	if (call->operation != POLL)
		return on_listed(call, body);
	return call->step ? advance(call) : on_polled(call, body);
}

/* Polls and assignments change the client's positions, so they are not declared as reads: after a
 * timeout, their outcome is unknown. Assignments are twice as frequent as in Maelstrom, so that the
 * clients of a short test poll the keys that are being written. */
const struct catalog_workload catalog_kafka = {
	.name = "kafka",
	.operations = (const struct app_operation[]){[SEND] = {.name = "send", .blind = true},
						     [POLL] = {.name = "poll"},
						     [ASSIGN] = {.name = "assign"},
						     [CATCH_UP] = {.name = "catch-up"},
						     {0}},
	.sends_key = 1U << SEND | 1U << ASSIGN | 1U << CATCH_UP,
	.sends_value = 1U << SEND,
	.mix = "{send: 48.5%, poll: 48.5%, assign: 2%, catch-up: 1%}",
	.keys = 4,
	.rotates_keys = true,
	.values = {.kind = VALUES_PER_KEY},
	.before_final = "assign",
	.final = "poll",
	.results = CATALOG_RESULTS({"send_ok", "offset", CATALOG_INTEGERS},
				   {"poll_ok", "msgs", CATALOG_OBJECT},
				   {"list_committed_offsets_ok", "offsets", CATALOG_OBJECT}),
	.keeps_client = "list_committed_offsets",
	.request = request,
	.response = response,
	.invocation = invocation,
};
