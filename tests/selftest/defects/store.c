/* See store.h. */
#include "tests/selftest/defects/store.h"

#define NAME(...)     json_string_value(json_sprintf(__VA_ARGS__))
#define KEY_NAME(key) NAME("%lld", json_integer_value(key))
#define AT(array, i)  json_array_get(array, (size_t)(i))

enum { WRONG = 987654, LOCKS = 8, NS_PER_MS = 1000000 };

static json_t *data;
static bool lying;

/* Returns the copy of a value that a client gets. */
static json_t *shown(const json_t *value)
{
	json_t *copy = value ? json_deep_copy(value) : json_null();

	if (lying) { /* Each call affects only its own type. */
		json_integer_set(copy, WRONG);
		json_string_set(copy, "wrong");
		json_array_append(copy, json_integer(WRONG));
	}
	return copy;
}

/* Returns the index of the new item. */
static json_int_t append(const char *key, json_t *item)
{
	if (!GET(data, key))
		json_object_set(data, key, json_array());
	json_array_append(GET(data, key), item);
	return (json_int_t)json_array_size(GET(data, key)) - 1;
}

static json_t *access_key(const json_t *request)
{
	const char *key = KEY_NAME(GET(request, "key"));
	json_t *old = GET(data, key), *value = GET(request, IS(request, "cas") ? "to" : "value");

	if (IS(request, "read"))
		return old ? json_pack("{s:o}", "value", shown(old)) : ERROR(NO_KEY);
	if (IS(request, "cas") && !json_equal(old ? old : json_null(), GET(request, "from")))
		return ERROR(old ? MISMATCH : NO_KEY);
	if (IS(request, "delete"))
		json_object_del(data, key);
	else if (IS(request, "append"))
		append(key, value);
	else
		json_object_set(data, key, json_deep_copy(value));
	return json_object();
}

static json_t *transact(json_t *parts)
{
	for (size_t i = 0; i < json_array_size(parts); i++) {
		json_t *part = AT(parts, i);
		const char *key = KEY_NAME(AT(part, 1));

		switch (json_string_value(AT(part, 0))[0]) {
		case 'a': append(key, AT(part, 2)); break;
		case 'w': json_object_set(data, key, AT(part, 2)); break;
		default: json_array_set(part, 2, shown(GET(data, key)));
		}
	}
	return json_pack("{s:o}", "txn", parts);
}

static json_t *access_log(const json_t *request)
{
	json_t *messages = json_object(), *offset;
	const char *key = TEXT(request, "key");

	if (key)
		return json_pack("{s:I}", "offset", append(key, GET(request, "msg")));
	if (!IS(request, "poll"))
		return IS(request, "commit_offsets") ? messages : json_pack("{s:{}}", "offsets");
	json_object_foreach (GET(request, "offsets"), key, offset) {
		json_object_set(messages, key, json_array());
		for (json_int_t i = json_integer_value(offset); AT(GET(data, key), i); i++)
			json_array_append(GET(messages, key),
					  json_pack("[I o]", i, shown(AT(GET(data, key), i))));
	}
	return json_pack("{s:o}", "msgs", messages);
}

/* A held lock is stored as its latest `acquire` or `renew`. */
static json_t *access_lock(json_t *request)
{
	const char *key = KEY_NAME(GET(request, "lock"));
	json_t *holders = json_array();

	for (int i = 0; i < LOCKS; i++) {
		const char *name = NAME("%d", i);
		const json_t *lock = GET(data, name);

		if (NUMBER(lock, "now") + NUMBER(lock, "ttl") * NS_PER_MS < NUMBER(request, "now"))
			json_object_del(data, name);
		json_array_append(holders, shown(GET(GET(data, name), "owner")));
	}
	const bool held = json_equal(GET(GET(data, key), "owner"), GET(request, "owner"));

	if (IS(request, "read"))
		return json_pack("{s:o}", "holders", holders);
	if (IS(request, "acquire") ? !GET(data, key) : held)
		json_object_set(data, key, request);
	if (IS(request, "release") && held)
		json_object_del(data, key);
	if (!IS(request, "acquire"))
		return json_pack("{s:b}", "held", held != lying);
	return json_pack("{s:O, s:O, s:O}", "holder", GET(GET(data, key), "owner"), "token",
			 GET(request, "now"), "ttl", GET(request, "ttl"));
}

/* A key is stored as its latest event. Item n - 1 of `log` has the events of revision n. */
static json_t *change_keys(const json_t *changes, json_int_t revision)
{
	json_t *events = json_array();
	bool deleted = false;

	for (size_t i = 0; i < json_array_size(changes); i++) {
		json_t *key = AT(AT(changes, i), 0), *value = AT(AT(changes, i), 1);
		json_t *event = json_pack("[I O O]", revision + 1, key, value);

		if (!json_is_null(value))
			json_object_set(data, KEY_NAME(key), event);
		else if (json_object_del(data, KEY_NAME(key)) != 0)
			continue;
		deleted |= json_is_null(value);
		json_array_append(events, event);
	}
	if (json_array_size(events))
		revision = append("log", events) + 1;
	return json_pack("{s:I, s:b}", "revision", revision, "deleted", deleted);
}

static json_t *poll_watch(json_t *watch)
{
	json_t *notifications = json_array(), *all;

	while ((all = AT(GET(data, "log"), NUMBER(watch, "after")))) {
		json_t *events = json_array();

		for (size_t i = 0; i < json_array_size(all); i++) {
			json_t *event = json_copy(AT(all, i));
			const json_int_t key = json_integer_value(AT(event, 1));

			json_array_set(event, 2, shown(AT(event, 2)));
			if (key >= NUMBER(watch, "first") && key <= NUMBER(watch, "last"))
				json_array_append(events, event);
		}
		if (json_array_size(events))
			json_array_append(notifications, json_pack("{s:o}", "events", events));
		json_object_set(watch, "after", json_integer(NUMBER(watch, "after") + 1));
	}
	return json_pack("{s:o}", "notifications", notifications);
}

static json_t *access_revision(json_t *request)
{
	const char *watcher = NAME("%lld@%lld", NUMBER(request, "client"), NUMBER(request, "node"));
	const json_int_t revision = (json_int_t)json_array_size(GET(data, "log"));
	json_t *key = GET(request, "key"), *event = GET(data, KEY_NAME(key));

	if (IS(request, "read"))
		return json_pack("{s:I, s:o, s:I}", "revision", revision, "value",
				 shown(AT(event, 2)), "modified", json_integer_value(AT(event, 0)));
	if (IS(request, "poll"))
		return poll_watch(GET(data, watcher));
	if (key)
		return change_keys(json_pack("[[O O?]]", key, GET(request, "value")), revision);
	if (!IS(request, "watch"))
		return change_keys(GET(request, "changes"), revision);
	json_object_set(data, watcher, json_copy(request));
	if (!json_is_null(GET(request, "after")))
		return json_object();
	json_object_set(GET(data, watcher), "after", shown(json_integer(revision)));
	return json_pack("{s:O}", "revision", GET(GET(data, watcher), "after"));
}

json_t *store_execute(json_t *state, json_t *request, bool lies)
{
	const char *workload = TEXT(request, "workload");
	json_t *total = json_integer(NUMBER(state, "total") + NUMBER(request, "delta"));
	const bool is_set = strcmp(workload, "g-set") == 0;

	data = state;
	lying = lies;
	json_object_set(data, "total", total);
	if (strstr(workload, "revisions") || strstr(workload, "watches"))
		return access_revision(request);
	if (strstr(workload, "locks"))
		return access_lock(request);
	if (strstr(workload, "kafka"))
		return access_log(request);
	if (strstr(workload, "counter"))
		return IS(request, "add") ? json_object()
					  : json_pack("{s:o}", "value", shown(total));
	if (GET(request, "key"))
		return access_key(request);
	if (IS(request, "txn"))
		return transact(json_deep_copy(GET(request, "txn")));
	if (IS(request, "echo"))
		return json_pack("{s:o}", "echo", shown(GET(request, "echo")));
	if (IS(request, "generate"))
		return json_pack("{s:I}", "id", append("ids", json_null()) * !lies);
	if (IS(request, "read"))
		return json_pack("{s:o}", is_set ? "value" : "messages",
				 shown(GET(data, "set") ? GET(data, "set") : json_array()));
	append("set", GET(request, is_set ? "element" : "message"));
	return json_object();
}
