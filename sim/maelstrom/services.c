/*
 * See services.h. The three stores share one function for a request on a value, and differ in
 * which version of the value they pass to it. Their keys are the JSON text of the programs' keys.
 */
#include "sim/maelstrom/services.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "sim/base/array.h"
#include "sim/maelstrom/message.h"
#include "sim/workload/catalog/catalog.h"
#include "sim/world/core/pcg.h"

/* Both numbers are those of Maelstrom's service.clj. */
enum { SEQUENTIAL_STATES = 32, REPLICAS = 2 };

/* A version is the array [stamp, value]. */
enum { VERSION_STAMP, VERSION_VALUE };

struct maelstrom_services {
	struct pcg32 random;
	json_t *linearizable;       /* The value of each key. */
	json_t *sequential;         /* The recent versions of each key, oldest first. */
	json_t *positions;          /* The latest state of seq-kv that each sender has seen. */
	json_int_t last_position;   /* The number of changes of seq-kv. */
	json_t *replicas[REPLICAS]; /* Of lww-kv: the version of each key. */
	json_int_t last_write;      /* The number of changes of lww-kv. */
	json_int_t next_timestamp;
};

struct maelstrom_services *maelstrom_services_new(uint64_t seed)
{
	enum { STREAM = 3 };
	struct maelstrom_services *services = array_new(1, sizeof(*services));

	services->random = pcg32_seeded(seed, STREAM);
	services->linearizable = json_object();
	services->sequential = json_object();
	services->positions = json_object();
	for (unsigned i = 0; i < REPLICAS; i++)
		services->replicas[i] = json_object();
	return services;
}

void maelstrom_services_free(struct maelstrom_services *services)
{
	if (!services)
		return;
	json_decref(services->linearizable);
	json_decref(services->sequential);
	json_decref(services->positions);
	for (unsigned i = 0; i < REPLICAS; i++)
		json_decref(services->replicas[i]);
	free(services);
}

/* ---- Requests -------------------------------------------------------------------------------- */

static bool has_type(const json_t *body, const char *type)
{
	const char *actual = json_string_value(json_object_get(body, "type"));

	return actual && strcmp(actual, type) == 0;
}

/* An absent member is null, as in Maelstrom. */
static json_t *member(const json_t *body, const char *name)
{
	json_t *value = json_object_get(body, name);

	return value ? value : json_null();
}

/* Any value but null and false counts as true, as in Clojure. */
static bool creates_key(const json_t *body)
{
	const json_t *flag = member(body, "create_if_not_exists");

	return has_type(body, "cas") && !json_is_null(flag) && !json_is_false(flag);
}

static json_t *error_body(int code, json_t *text)
{
	return json_pack("{s:s, s:i, s:o}", "type", "error", "code", code, "text", text);
}

static json_t *mismatch(const json_t *current, const json_t *expected)
{
	struct text text = {0};

	text_add(&text, "current value ");
	maelstrom_json_write(&text, current, false);
	text_add(&text, " is not ");
	maelstrom_json_write(&text, expected, false);
	json_t *body = error_body(MAELSTROM_PRECONDITION_FAILED, json_string(text.bytes));

	free(text.bytes);
	return body;
}

/* Returns the response for a key whose value is `current`, or NULL. `*written` becomes the value to
 * store, which is a part of `body`, or NULL. */
static json_t *execute_on(const json_t *body, json_t *current, json_t **written)
{
	*written = NULL;
	if (has_type(body, "write")) {
		*written = member(body, "value");
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (!current && !creates_key(body))
		return error_body(MAELSTROM_KEY_DOES_NOT_EXIST, json_string("key does not exist"));
	if (has_type(body, "read"))
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", current);
	if (current && !json_equal(current, member(body, "from")))
		return mismatch(current, member(body, "from"));
	*written = member(body, "to");
	return json_pack("{s:s}", "type", "cas_ok");
}

/* ---- The stores ------------------------------------------------------------------------------ */

static json_t *execute_linearizable(struct maelstrom_services *services, const char *key,
				    const json_t *body)
{
	json_t *written;
	json_t *response = execute_on(body, json_object_get(services->linearizable, key), &written);

	if (written)
		json_object_set(services->linearizable, key, written);
	return response;
}

/* Returns -1 for NULL. */
static json_int_t stamp_of(const json_t *version)
{
	return version ? json_integer_value(json_array_get(version, VERSION_STAMP)) : -1;
}

static json_t *value_at(const json_t *versions, json_int_t position)
{
	for (size_t i = json_array_size(versions); i-- > 0;)
		if (stamp_of(json_array_get(versions, i)) <= position)
			return json_array_get(json_array_get(versions, i), VERSION_VALUE);
	return NULL;
}

static void add_version(struct maelstrom_services *services, const char *key, json_t *value)
{
	if (!json_object_get(services->sequential, key))
		json_object_set_new(services->sequential, key, json_array());
	json_t *versions = json_object_get(services->sequential, key);

	json_array_append_new(versions, json_pack("[I O]", ++services->last_position, value));
	if (json_array_size(versions) > SEQUENTIAL_STATES)
		json_array_remove(versions, 0);
}

/* A request that changes nothing runs on a random recent state, which is no older than the last one
 * that its sender has seen. Any other request runs on the latest state. */
static json_t *execute_sequential(struct maelstrom_services *services, const char *key,
				  const json_t *body, const char *sender)
{
	const json_t *versions = json_object_get(services->sequential, key);
	json_int_t last = services->last_position;
	json_int_t behind = last - json_integer_value(json_object_get(services->positions, sender));
	uint32_t choices = behind < SEQUENTIAL_STATES ? (uint32_t)behind + 1 : SEQUENTIAL_STATES;
	json_int_t position = last - pcg32_below(&services->random, choices);
	json_t *past = value_at(versions, position), *written;
	json_t *response = execute_on(body, past, &written);

	assert(position >= 0);
	if (written && !json_equal(written, past)) {
		json_decref(response);
		response = execute_on(body, value_at(versions, last), &written);
		if (written)
			add_version(services, key, written);
		position = services->last_position;
	}
	json_object_set_new(services->positions, sender, json_integer(position));
	return response;
}

/* Before each request, a random replica sends its version of the key to a random replica. */
static json_t *execute_last_write_wins(struct maelstrom_services *services, const char *key,
				       const json_t *body)
{
	json_t *source = services->replicas[pcg32_below(&services->random, REPLICAS)];
	json_t *target = services->replicas[pcg32_below(&services->random, REPLICAS)];
	json_t *replica = services->replicas[pcg32_below(&services->random, REPLICAS)], *written;

	if (stamp_of(json_object_get(source, key)) > stamp_of(json_object_get(target, key)))
		json_object_set(target, key, json_object_get(source, key));
	json_t *current = json_array_get(json_object_get(replica, key), VERSION_VALUE);
	json_t *response = execute_on(body, current, &written);

	if (written)
		json_object_set_new(replica, key,
				    json_pack("[I O]", ++services->last_write, written));
	return response;
}

/* ---- All services ---------------------------------------------------------------------------- */

bool maelstrom_is_service(const char *name)
{
	return !strcmp(name, "lin-kv") || !strcmp(name, "seq-kv") || !strcmp(name, "lww-kv") ||
	       !strcmp(name, "lin-tso");
}

const char *maelstrom_service_expectation(const char *service, const json_t *body)
{
	if (!strcmp(service, "lin-tso"))
		return has_type(body, "ts") ? NULL : "the \"type\" ts";
	if (has_type(body, "read") || has_type(body, "write") || has_type(body, "cas"))
		return NULL;
	return "the \"type\" read, write or cas";
}

const char *maelstrom_service_caveat(const char *service, const json_t *body)
{
	return !strcmp(service, "lww-kv") && creates_key(body)
		       ? "Maelstrom's lww-kv ignores \"create_if_not_exists\", and responds with "
			 "error 20"
		       : NULL;
}

json_t *maelstrom_service_execute(struct maelstrom_services *services, const char *service,
				  const char *sender, json_t *body)
{
	struct text key = {0};
	json_t *response;

	assert(maelstrom_is_service(service));
	assert(!maelstrom_service_expectation(service, body));
	if (!strcmp(service, "lin-tso"))
		return json_pack("{s:s, s:I}", "type", "ts_ok", "ts", services->next_timestamp++);
	maelstrom_json_write(&key, member(body, "key"), true);
	if (!strcmp(service, "lin-kv"))
		response = execute_linearizable(services, key.bytes, body);
	else if (!strcmp(service, "seq-kv"))
		response = execute_sequential(services, key.bytes, body, sender);
	else
		response = execute_last_write_wins(services, key.bytes, body);
	free(key.bytes);
	return response;
}
