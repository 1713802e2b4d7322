/* See schema.h. */
#include "sim/maelstrom/schema.h"

#include <assert.h>
#include <string.h>

#include "sim/maelstrom/message.h"

/* Maelstrom's integers have any size. It reads 1.0 and 1e2 as floats, which equal no integer. */
static bool is_integer(const json_t *value)
{
	return json_is_integer(value) || maelstrom_is_large_integer(value);
}

static bool has_float(json_t *value)
{
	const char *key;
	json_t *member;

	for (size_t i = 0; i < json_array_size(value); i++)
		if (has_float(json_array_get(value, i)))
			return true;
	json_object_foreach (value, key, member)
		if (has_float(member))
			return true;
	return json_is_real(value);
}

/* Takes `subject`. */
static void reject(json_t *objections, const char *type, json_t *subject)
{
	json_array_append_new(objections, json_sprintf("Maelstrom rejects `%s` with %s", type,
						       json_string_value(subject)));
	json_decref(subject);
}

json_t *maelstrom_schema_check_message(json_t *message)
{
	json_t *objections = json_array(), *value;
	const char *key;

	json_object_foreach (message, key, value) {
		if (!strcmp(key, "src") || !strcmp(key, "dest") || !strcmp(key, "body"))
			continue;
		if (strcmp(key, "id") != 0)
			json_array_append_new(objections,
					      json_sprintf("Maelstrom rejects a message with the "
							   "member \"%s\"; it accepts only src, "
							   "dest, body and id",
							   key));
		else if (!is_integer(value))
			json_array_append_new(objections,
					      json_string("Maelstrom rejects a message whose "
							  "\"id\" is not an integer"));
	}
	return objections;
}

/* Returns NULL if a response of this type has no result. */
static const struct catalog_result *result_of(const struct catalog_workload *workload,
					      const char *type)
{
	for (const struct catalog_result *row = workload->results; row && row->type; row++)
		if (!strcmp(row->type, type))
			return row;
	return NULL;
}

static void check_member(json_t *objections, const char *type, const struct catalog_result *result,
			 const char *key, json_t *value)
{
	if (!strcmp(key, "type") || !strcmp(key, "in_reply_to"))
		return;
	if (!strcmp(key, "msg_id")) {
		if (!is_integer(value))
			reject(objections, type,
			       json_string("a \"msg_id\" that is not an integer; omit it"));
	} else if (!result || strcmp(key, result->member) != 0) {
		reject(objections, type,
		       json_sprintf("the member \"%s\"; it accepts only type, in_reply_to%s and %s",
				    key, result ? ", msg_id" : "",
				    result ? result->member : "msg_id"));
	} else if (result->shape == CATALOG_OBJECT && json_is_null(value)) {
		reject(objections, type, json_sprintf("null in \"%s\"; send {}", key));
	} else if (result->shape != CATALOG_ANY && has_float(value)) {
		reject(objections, type,
		       json_sprintf("a float in \"%s\"; write 2, and not 2.0", key));
	}
}

json_t *maelstrom_schema_check_response(const struct catalog_workload *workload, json_t *body)
{
	const char *type = json_string_value(json_object_get(body, "type")), *key;
	json_t *objections = json_array(), *value;

	assert(type);
	if (json_is_real(json_object_get(body, "in_reply_to")))
		reject(objections, type,
		       json_string("a float in \"in_reply_to\"; write 2, and not 2.0"));
	/* Maelstrom has no schema for these two. */
	if (!strcmp(type, "init_ok"))
		return objections;
	if (strcmp(type, "error") != 0) {
		json_object_foreach (body, key, value)
			check_member(objections, type, result_of(workload, type), key, value);
	} else if (json_is_real(json_object_get(body, "code"))) {
		json_array_append_new(
			objections, json_string("Maelstrom treats an error with a float in "
						"\"code\" as indefinite; write 11, and not 11.0"));
	}
	return objections;
}
