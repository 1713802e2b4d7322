/*
 * The workloads revisions, watches and lossy-watches: a store whose changes have revisions, and
 * watches of its keys. sim/docs/reference/server-clients.md has the messages.
 *
 * A client has one watch on each node that it has used. A *position* is an object with the ID
 * "watch", its keys "first" and "last", and the revision "after" which it must continue.
 * "delivered" is that revision without progress notifications, and "revision" is the start of a
 * watch from now. The result of a poll repeats the position before it, so the history can be
 * checked even if other results were lost.
 *
 *     session  "position" of the open watch, and the "request" that is opening one
 *     memory   "position" of the client's latest result on any node, from which it resumes
 *     shared   "highest" known revision, those of the latest "deletion" and "compaction", and
 *              the "latest" acknowledged change of each key
 */
#include <assert.h>

#include "sim/workload/catalog/catalog.h"

enum { WRITE, DELETE, READ, BATCH, COMPACT, WATCH, POLL };
/* The workload lossy-watches has neither batches nor compactions. */
enum { LOSSY_WATCH = BATCH, LOSSY_POLL };

enum {
	KEY_TEXT_MAX = 24,
	LAST_KEY = INT32_MAX,
	RANGE_KEYS_MAX = 3,
	REVISIONS_AWAY_MAX = 24 /* Between the highest revision and an old or a future one. */
};

static unsigned operation_of(const struct catalog_call *call, bool lossy)
{
	return lossy && call->operation >= LOSSY_WATCH ? call->operation - LOSSY_WATCH + WATCH
						       : call->operation;
}

/* The details of a request derive from the operation's unique value, so a script repeats them. */
enum decision { DECIDE_SIZE, DECIDE_DELETED, DECIDE_KIND, DECIDE_DISTANCE, DECIDE_ALL_KEYS };

static json_int_t decide(const struct catalog_call *call, enum decision decision, unsigned bound)
{
	const uint64_t golden_ratio = UINT64_C(0x9E3779B97F4A7C15);
	uint64_t bits = (call->value << 8 | decision) * golden_ratio;

	bits = (bits ^ bits >> 29) * golden_ratio;
	return (json_int_t)((bits >> 32) % bound);
}

static json_int_t number_in(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static void raise_number(json_t *object, const char *name, json_int_t number)
{
	if (number > number_in(object, name))
		json_object_set_new(object, name, json_integer(number));
}

static json_int_t old_revision(const struct catalog_call *call)
{
	json_int_t revision = number_in(call->shared, "highest") -
			      decide(call, DECIDE_DISTANCE, REVISIONS_AWAY_MAX);

	return revision > 0 ? revision : 0;
}

/* Returns a new array of [key, value], in which null deletes the key. A batch has two or three
 * adjacent keys, and deletes at most one of them. */
static json_t *changes_of(const struct catalog_call *call)
{
	json_int_t count = call->operation == BATCH ? 2 + decide(call, DECIDE_SIZE, 2) : 1;
	json_int_t deleted = call->operation == BATCH    ? decide(call, DECIDE_DELETED, 5)
			     : call->operation == DELETE ? 0
							 : count;
	json_t *changes = json_array();

	for (json_int_t i = 0; i < count; i++) {
		json_t *value = i == deleted ? NULL : json_integer(catalog_number(call->value));

		json_array_append_new(changes,
				      json_pack("[I o?]", (json_int_t)call->key + i, value));
	}
	return changes;
}

static json_t *invocation(const struct catalog_call *call, bool lossy)
{
	unsigned operation = operation_of(call, lossy);

	if (operation == READ)
		return json_pack("{s:I}", "value", (json_int_t)call->key);
	return json_pack("{s:o?}", "value", operation <= BATCH ? changes_of(call) : NULL);
}

/* ---- Requests -------------------------------------------------------------------------------- */

/* A deletion at the compacted revision is a special case for the store: no key remains that has
 * this revision. */
static json_int_t revision_to_compact(const struct catalog_call *call)
{
	const json_int_t choices[] = {number_in(call->shared, "deletion"),
				      number_in(call->shared, "highest"), old_revision(call)};
	json_int_t revision = choices[decide(call, DECIDE_KIND, 3)];

	return revision ? revision : 1;
}

/* Returns a new position, whose "after" is null if the watch starts now. */
static json_t *new_position(const struct catalog_call *call, bool lossy)
{
	enum { NOW, OLD, FUTURE, AT_COMPACTION, KINDS };
	json_int_t first = (json_int_t)call->key, last = first;
	json_int_t compaction = number_in(call->shared, "compaction");
	json_int_t kind = decide(call, DECIDE_KIND, lossy ? FUTURE : KINDS);
	json_t *after = NULL;

	if (!lossy && decide(call, DECIDE_ALL_KEYS, 2)) {
		first = 0;
		last = LAST_KEY;
	} else if (!lossy) {
		last += decide(call, DECIDE_SIZE, RANGE_KEYS_MAX);
	}
	if (kind == OLD)
		after = json_integer(old_revision(call));
	else if (kind == FUTURE)
		after = json_integer(number_in(call->shared, "highest") +
				     decide(call, DECIDE_DISTANCE, REVISIONS_AWAY_MAX));
	else if (kind == AT_COMPACTION && compaction)
		after = json_integer(compaction - 1);
	return json_pack("{s:I, s:I, s:o?}", "first", first, "last", last, "after", after);
}

/* A poll on a node without a watch resumes the client's latest watch there. */
static json_t *watch_request(struct catalog_call *call, bool lossy)
{
	json_t *latest = json_object_get(call->memory, "position");
	bool resumes = latest && operation_of(call, lossy) == POLL;
	json_t *position = resumes ? json_copy(latest) : new_position(call, lossy);
	json_t *body = json_pack("{s:s}", "type", "watch");

	json_object_del(call->session, "position");
	json_object_update(body, position);
	json_object_del(body, "watch");
	json_object_del(body, "delivered");
	json_object_del(body, "revision");
	json_object_set_new(position, "watch", json_integer(catalog_number(call->value)));
	json_object_set_new(call->session, "request", position);
	return body;
}

static json_t *request(struct catalog_call *call, bool lossy)
{
	const json_int_t key = (json_int_t)call->key;
	const unsigned operation = operation_of(call, lossy);

	switch (operation) {
	case WRITE:
		return json_pack("{s:s, s:I, s:I}", "type", "write", "key", key, "value",
				 catalog_number(call->value));
	case DELETE: return json_pack("{s:s, s:I}", "type", "delete", "key", key);
	case READ: return json_pack("{s:s, s:I}", "type", "read", "key", key);
	case BATCH: return json_pack("{s:s, s:o}", "type", "batch", "changes", changes_of(call));
	case COMPACT:
		json_decref(call->result);
		call->result = json_pack("{s:I}", "value", revision_to_compact(call));
		return json_pack("{s:s, s:I}", "type", "compact", "revision",
				 number_in(call->result, "value"));
	default: assert(call->session); break;
	}
	if (operation == POLL && json_object_get(call->session, "position"))
		return json_pack("{s:s}", "type", "poll");
	return watch_request(call, lossy);
}

/* ---- Responses ------------------------------------------------------------------------------- */

static enum catalog_outcome reject(struct catalog_call *call, const char *expectation)
{
	call->expectation = expectation;
	return CATALOG_MALFORMED;
}

static enum catalog_outcome succeed(struct catalog_call *call, json_t *value)
{
	assert(!call->result);
	call->result = json_pack("{s:o}", "value", value);
	return CATALOG_OK;
}

/* The bound leaves room for future revisions. */
static bool read_revision(const json_t *value, json_int_t *revision)
{
	return json_read_integer(value, revision) && *revision >= 0 &&
	       *revision < INT64_MAX - REVISIONS_AWAY_MAX;
}

/* Returns a new integer or null. Any other value stays as it is, and the checker reports it. */
static json_t *stored_value(json_t *value)
{
	json_int_t number;

	if (json_read_integer(value, &number))
		return json_integer(number);
	return value ? json_incref(value) : json_null();
}

static void note_change(struct catalog_call *call, const json_t *change, json_int_t revision)
{
	char key[KEY_TEXT_MAX];

	if (!json_object_get(call->shared, "latest"))
		json_object_set_new(call->shared, "latest", json_object());
	snprintf(key, sizeof(key), "%" JSON_INTEGER_FORMAT,
		 json_integer_value(json_array_get(change, 0)));
	raise_number(json_object_get(call->shared, "latest"), key, revision);
	if (json_is_null(json_array_get(change, 1)))
		raise_number(call->shared, "deletion", revision);
}

/* The result omits the deletion of a key that did not exist. */
static enum catalog_outcome on_changed(struct catalog_call *call, const json_t *body)
{
	const json_t *deleted = json_object_get(body, "deleted");
	json_int_t revision;

	if (!read_revision(json_object_get(body, "revision"), &revision))
		return reject(call, "an integer \"revision\"");
	if (call->operation != WRITE && !json_is_boolean(deleted))
		return reject(call, "a boolean \"deleted\"");
	json_t *changes = changes_of(call);

	for (size_t i = json_array_size(changes); i-- > 0;) {
		const json_t *change = json_array_get(changes, i);

		if (json_is_null(json_array_get(change, 1)) && json_is_false(deleted))
			json_array_remove(changes, i);
		else
			note_change(call, change, revision);
	}
	raise_number(call->shared, "highest", revision);
	return succeed(call, json_pack("{s:I, s:o}", "revision", revision, "changes", changes));
}

static enum catalog_outcome on_read(struct catalog_call *call, const json_t *body)
{
	json_t *value = json_object_get(body, "value");
	json_int_t revision, modified = 0;

	if (!read_revision(json_object_get(body, "revision"), &revision))
		return reject(call, "an integer \"revision\"");
	if (value && !json_is_null(value) &&
	    !read_revision(json_object_get(body, "modified"), &modified))
		return reject(call, "an integer \"modified\" beside the \"value\"");
	raise_number(call->shared, "highest", revision);
	return succeed(call, json_pack("{s:I, s:o, s:I}", "revision", revision, "value",
				       stored_value(value), "modified", modified));
}

static enum catalog_outcome on_opened(struct catalog_call *call, const json_t *body, bool polls)
{
	json_t *position = json_object_get(call->session, "request");
	json_int_t revision;

	assert(position);
	if (json_is_null(json_object_get(position, "after"))) {
		if (!read_revision(json_object_get(body, "revision"), &revision))
			return reject(call, "an integer \"revision\"");
		json_object_set_new(position, "after", json_integer(revision));
		json_object_set_new(position, "revision", json_integer(revision));
	}
	json_object_set_new(position, "delivered", json_integer(number_in(position, "after")));
	json_object_set(call->session, "position", position);
	json_object_set_new(call->memory, "position", json_copy(position));
	json_object_del(call->session, "request");
	return polls ? CATALOG_CONTINUE : succeed(call, json_copy(position));
}

/* Returns a new array of [revision, key, value], or NULL if `events` is malformed. */
static json_t *read_events(const json_t *events, json_t *position)
{
	json_t *list = json_is_array(events) ? json_array() : NULL;

	for (size_t i = 0; i < json_array_size(events); i++) {
		const json_t *event = json_array_get(events, i);
		json_int_t revision, key;

		if (json_array_size(event) != 3 ||
		    !read_revision(json_array_get(event, 0), &revision) ||
		    !json_read_integer(json_array_get(event, 1), &key)) {
			json_decref(list);
			return NULL;
		}
		raise_number(position, "after", revision);
		raise_number(position, "delivered", revision);
		json_array_append_new(list, json_pack("[I I o]", revision, key,
						      stored_value(json_array_get(event, 2))));
	}
	return list;
}

/* Advances the position, and returns a new copy of the notification; or NULL if it is malformed.
 * After a compaction, the client resumes with the oldest revision that remains. */
static json_t *read_notification(const json_t *notification, json_t *position)
{
	json_int_t revision;

	if (read_revision(json_object_get(notification, "progress"), &revision)) {
		raise_number(position, "after", revision);
		return json_pack("{s:I}", "progress", revision);
	}
	if (read_revision(json_object_get(notification, "compacted"), &revision)) {
		raise_number(position, "after", revision - 1);
		return json_pack("{s:I}", "compacted", revision);
	}
	json_t *events = read_events(json_object_get(notification, "events"), position);

	return events ? json_pack("{s:o}", "events", events) : NULL;
}

/* Returns whether an acknowledged change of the watched keys follows the position. */
static bool lags(const struct catalog_call *call, const json_t *position)
{
	const char *text;
	json_t *revision;

	json_object_foreach (json_object_get(call->shared, "latest"), text, revision) {
		json_int_t key = strtoll(text, NULL, 10);

		if (key >= number_in(position, "first") && key <= number_in(position, "last") &&
		    json_integer_value(revision) > number_in(position, "after"))
			return true;
	}
	return false;
}

static enum catalog_outcome on_polled(struct catalog_call *call, const json_t *body)
{
	const json_t *received = json_object_get(body, "notifications");
	json_t *position = json_object_get(call->session, "position");
	json_t *value = json_copy(position), *notifications = json_array();
	bool valid = json_is_array(received), cancelled = false;

	json_object_set_new(value, "notifications", notifications);
	for (size_t i = 0; valid && !cancelled && i < json_array_size(received); i++) {
		json_t *notification = read_notification(json_array_get(received, i), position);

		cancelled = json_object_get(notification, "compacted") != NULL;
		valid = json_array_append_new(notifications, notification) == 0;
	}
	if (!valid) {
		json_decref(value);
		return reject(call, "an array \"notifications\" of objects with an integer "
				    "\"progress\" or \"compacted\", or with \"events\" of the form "
				    "[revision, key, value]");
	}
	succeed(call, value);
	if (call->final && lags(call, position))
		json_object_set_new(call->result, CATALOG_UNSEEN, json_true());
	json_object_set_new(call->memory, "position", json_copy(position));
	if (cancelled)
		json_object_del(call->session, "position");
	return CATALOG_OK;
}

static enum catalog_outcome response(struct catalog_call *call, const json_t *body, bool lossy)
{
	switch (operation_of(call, lossy)) {
	case READ: return on_read(call, body);
	case COMPACT:
		raise_number(call->shared, "compaction", number_in(call->result, "value"));
		return CATALOG_OK;
	case WATCH: return on_opened(call, body, false);
	case POLL:
		return json_object_get(call->session, "position") ? on_polled(call, body)
								  : on_opened(call, body, true);
	default: return on_changed(call, body);
	}
}

/* An error ends a watch, and the next poll opens a new one. */
static enum catalog_outcome error(struct catalog_call *call, json_int_t code, bool lossy)
{
	if (operation_of(call, lossy) < WATCH)
		return maelstrom_code_is_definite(code) ? CATALOG_FAILED : CATALOG_UNKNOWN;
	json_object_del(call->session, "position");
	return CATALOG_FAILED;
}

/* ---- The workloads --------------------------------------------------------------------------- */

static json_t *strict_invocation(const struct catalog_call *call)
{
	return invocation(call, false);
}

static json_t *strict_request(struct catalog_call *call)
{
	return request(call, false);
}

static enum catalog_outcome strict_response(struct catalog_call *call, json_t *body)
{
	return response(call, body, false);
}

static enum catalog_outcome strict_error(struct catalog_call *call, json_int_t code)
{
	return error(call, code, false);
}

static json_t *lossy_invocation(const struct catalog_call *call)
{
	return invocation(call, true);
}

static json_t *lossy_request(struct catalog_call *call)
{
	return request(call, true);
}

static enum catalog_outcome lossy_response(struct catalog_call *call, json_t *body)
{
	return response(call, body, true);
}

static enum catalog_outcome lossy_error(struct catalog_call *call, json_int_t code)
{
	return error(call, code, true);
}

#define KEY_OPERATIONS                                                                             \
	[WRITE] = {.name = "write", .blind = true}, [DELETE] = {.name = "delete"},                 \
	[READ] = {.name = "read", .reads = true}
#define STORE_OPERATIONS                                                                           \
	KEY_OPERATIONS, [BATCH] = {.name = "batch", .blind = true}, [COMPACT] = {.name = "compact"}

const struct catalog_workload catalog_revisions = {
	.name = "revisions",
	.servers_only = true,
	.operations = (const struct app_operation[]){STORE_OPERATIONS, {0}},
	.sends_key = ~(1U << COMPACT),
	.sends_value = ~(1U << DELETE | 1U << READ),
	.mix = "{write: 30%, delete: 20%, read: 30%, batch: 15%, compact: 5%}",
	.optional = 1U << BATCH | 1U << COMPACT,
	.keys = 4,
	.final = "read",
	.request = strict_request,
	.response = strict_response,
	.invocation = strict_invocation,
};

const struct catalog_workload catalog_watches = {
	.name = "watches",
	.servers_only = true,
	.operations = (const struct app_operation[]){STORE_OPERATIONS,
						     [WATCH] = {.name = "watch", .reads = true},
						     [POLL] = {.name = "poll", .reads = true},
						     {0}},
	.own_connection = 1U << WATCH | 1U << POLL,
	.sends_key = ~(1U << COMPACT),
	.sends_value = ~(1U << DELETE | 1U << READ),
	.mix = "{write: 25%, delete: 12%, read: 10%, batch: 12%, compact: 2%, watch: 4%, poll: "
	       "35%}",
	.optional = 1U << BATCH | 1U << COMPACT | 1U << WATCH,
	.keys = 4,
	.final = "poll",
	.request = strict_request,
	.response = strict_response,
	.error = strict_error,
	.invocation = strict_invocation,
};

const struct catalog_workload catalog_lossy_watches = {
	.name = "lossy-watches",
	.servers_only = true,
	.operations = (const struct app_operation[]){KEY_OPERATIONS,
						     [LOSSY_WATCH] = {.name = "watch",
								      .reads = true},
						     [LOSSY_POLL] = {.name = "poll", .reads = true},
						     {0}},
	.own_connection = 1U << LOSSY_WATCH | 1U << LOSSY_POLL,
	.sends_key = ~0U,
	.sends_value = ~(1U << DELETE | 1U << READ),
	.mix = "{write: 30%, delete: 10%, read: 10%, watch: 5%, poll: 45%}",
	.optional = 1U << LOSSY_WATCH,
	.keys = 2,
	.final = "poll",
	.request = lossy_request,
	.response = lossy_response,
	.error = lossy_error,
	.invocation = lossy_invocation,
};
