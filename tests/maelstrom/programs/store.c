/*
 * A program for the workloads lin-kv, txn-list-append and txn-rw-register. Its argument selects the
 * design:
 *
 *   primary   Correct. The first node executes every request, and sends the changes to the others.
 *   cached    Broken: the other nodes answer read-only requests from their copies.
 *   local     Broken: every node executes all requests on its own copy.
 *   synced    Like primary, and the first node syncs each change to its disk before it responds.
 *   unsynced  Broken by a power cut: like synced, without the fsync.
 *   lin-kv, seq-kv, lww-kv   Passes each request of lin-kv to that service. Only lin-kv is correct.
 *
 * These designs are like primary, and broken only for some values:
 *
 *   falsy      It does not store the value 0.
 *   defaults   A `cas` treats a missing key as if it had the value 0.
 *   narrow     It stores only the lowest byte of a value.
 *   once       It ignores a value that the key has had before.
 *   global     It ignores a value that any key has had before.
 *
 * These are like primary, except for a `cas` that matches:
 *
 *   throws     It gets an error whose outcome is unknown.
 *   hesitates  It is refused in the first 2 s.
 *
 * These refuse their first requests:
 *
 *   obeys      It executes them all the same.
 *   fussy      It does not, but each `cas` fails.
 *   eager      It does not, but each `cas` of an existing key succeeds.
 */
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { UNAVAILABLE = 11, CRASH = 13, KEY_DOES_NOT_EXIST = 20, PRECONDITION_FAILED = 22 };
enum { KEY_BYTES = 24, REFUSED_REQUESTS = 40 };

static const char *design;
static json_t *self, *nodes, *values, *forwarded, *written;
static FILE *journal;
static time_t started;

static bool is(const json_t *text, const char *expected)
{
	return json_is_string(text) && strcmp(json_string_value(text), expected) == 0;
}

static bool is_design(const char *name)
{
	return strcmp(design, name) == 0;
}

/* Takes `body`. main() flushes the output. */
static void send_message(json_t *source, json_t *dest, json_t *body)
{
	json_t *message = json_pack("{s:O, s:O, s:o}", "src", source, "dest", dest, "body", body);

	json_dumpf(message, stdout, JSON_COMPACT);
	putchar('\n');
	json_decref(message);
}

/* Takes `body`. */
static void reply(const json_t *request, json_t *body)
{
	json_object_set(body, "in_reply_to",
			json_object_get(json_object_get(request, "body"), "msg_id"));
	send_message(self, json_object_get(request, "src"), body);
}

/* ---- The state machine ----------------------------------------------------------------------- */

static const char *key_text(const json_t *key, char text[KEY_BYTES])
{
	snprintf(text, KEY_BYTES, "%" JSON_INTEGER_FORMAT, json_integer_value(key));
	return text;
}

/* Returns whether the design ignores a value because it has been written before. */
static bool is_duplicate(const char *key, const json_t *value)
{
	char name[2 * KEY_BYTES];

	snprintf(name, sizeof(name), "%s %" JSON_INTEGER_FORMAT, is_design("once") ? key : "",
		 json_integer_value(value));
	const bool known = json_object_get(written, name) != NULL;

	json_object_set_new(written, name, json_true());
	return known && (is_design("once") || is_design("global"));
}

/* Returns a new reference. */
static json_t *stored(const json_t *number)
{
	return json_integer(json_integer_value(number) & (is_design("narrow") ? 0xff : -1));
}

/* Takes `value`. */
static void store(const char *key, json_t *value, json_t *changes)
{
	json_object_set(values, key, value);
	json_object_set_new(changes, key, value);
}

static void store_number(const char *key, const json_t *number, json_t *changes)
{
	if ((json_integer_value(number) || !is_design("falsy")) && !is_duplicate(key, number))
		store(key, stored(number), changes);
}

static json_t *execute_transaction(json_t *transaction, json_t *changes)
{
	char key[KEY_BYTES];
	json_t *part;
	size_t i;

	json_array_foreach(transaction, i, part)
	{
		json_t *current = json_object_get(values, key_text(json_array_get(part, 1), key));

		if (is(json_array_get(part, 0), "r")) {
			json_array_set(part, 2, current ? current : json_null());
		} else if (is(json_array_get(part, 0), "w")) {
			store_number(key, json_array_get(part, 2), changes);
		} else if (!is_duplicate(key, json_array_get(part, 2))) {
			json_t *list = current ? json_copy(current) : json_array();

			json_array_append_new(list, stored(json_array_get(part, 2)));
			store(key, list, changes);
		}
	}
	return json_pack("{s:s, s:O}", "type", "txn_ok", "txn", transaction);
}

static json_t *execute(const json_t *body, json_t *changes)
{
	const json_t *type = json_object_get(body, "type");
	char key[KEY_BYTES];
	json_t *current = json_object_get(values, key_text(json_object_get(body, "key"), key));

	if (is(type, "txn"))
		return execute_transaction(json_object_get(body, "txn"), changes);
	if (is(type, "write")) {
		store_number(key, json_object_get(body, "value"), changes);
		return json_pack("{s:s}", "type", "write_ok");
	}
	if (is_design("defaults") && !current && is(type, "cas") &&
	    !json_integer_value(json_object_get(body, "from")))
		current = json_object_get(body, "from");
	if (!current)
		return json_pack("{s:s, s:i}", "type", "error", "code", KEY_DOES_NOT_EXIST);
	if (is(type, "read"))
		return json_pack("{s:s, s:O}", "type", "read_ok", "value", current);
	if (is_design("fussy") ||
	    (!json_equal(current, json_object_get(body, "from")) && !is_design("eager")))
		return json_pack("{s:s, s:i}", "type", "error", "code", PRECONDITION_FAILED);
	if (is_design("throws") || (is_design("hesitates") && time(NULL) < started + 2))
		return json_pack("{s:s, s:i}", "type", "error", "code",
				 is_design("throws") ? CRASH : UNAVAILABLE);
	store_number(key, json_object_get(body, "to"), changes);
	return json_pack("{s:s}", "type", "cas_ok");
}

static bool only_reads(const json_t *body)
{
	const json_t *transaction = json_object_get(body, "txn");

	for (size_t i = 0; i < json_array_size(transaction); i++)
		if (!is(json_array_get(json_array_get(transaction, i), 0), "r"))
			return false;
	return transaction || is(json_object_get(body, "type"), "read");
}

/* ---- Replication and the disk ---------------------------------------------------------------- */

static void publish(json_t *changes)
{
	json_t *node;
	size_t i;

	if (journal) {
		json_dumpf(changes, journal, JSON_COMPACT);
		if (fflush(journal) != 0 || (is_design("synced") && fsync(fileno(journal)) != 0))
			abort();
	}
	json_array_foreach(nodes, i, node) if (!json_equal(node, self)) send_message(
		self, node, json_pack("{s:s, s:O}", "type", "replicate", "changes", changes));
}

/* A power cut may leave an incomplete record at the end. */
static void recover(void)
{
	long end = 0;

	journal = fopen("journal", "a+");
	if (!journal)
		abort();
	for (json_t *changes; (changes = json_loadf(journal, JSON_DISABLE_EOF_CHECK, NULL));) {
		json_object_update_new(values, changes);
		end = ftell(journal);
	}
	if (ftruncate(fileno(journal), end) != 0 || fseek(journal, 0, SEEK_END) != 0)
		abort();
	sync();
}

/* ---- Messages -------------------------------------------------------------------------------- */

static void call_service(json_t *request)
{
	json_t *body = json_copy(json_object_get(request, "body")), *service = json_string(design);

	json_object_set_new(body, "msg_id", json_integer((json_int_t)json_array_size(forwarded)));
	json_array_append(forwarded, request);
	send_message(self, service, body);
	json_decref(service);
}

static void refuse(json_t *request)
{
	json_t *changes = json_object();

	if (is_design("obeys"))
		json_decref(execute(json_object_get(request, "body"), changes));
	json_decref(changes);
	reply(request, json_pack("{s:s, s:i}", "type", "error", "code", UNAVAILABLE));
}

static void handle_request(json_t *request)
{
	static unsigned count;
	json_t *body = json_object_get(request, "body"), *primary = json_array_get(nodes, 0);

	if (strstr(design, "-kv")) {
		call_service(request);
	} else if ((is_design("obeys") || is_design("fussy") || is_design("eager")) &&
		   count++ < REFUSED_REQUESTS) {
		refuse(request);
	} else if (json_equal(self, primary) || is_design("local") ||
		   (is_design("cached") && only_reads(body))) {
		json_t *changes = json_object(), *response = execute(body, changes);

		if (json_object_size(changes))
			publish(changes);
		reply(request, response);
		json_decref(changes);
	} else {
		send_message(json_object_get(request, "src"), primary, json_incref(body));
	}
}

static void handle(json_t *message)
{
	json_t *body = json_object_get(message, "body"), *type = json_object_get(body, "type");
	const json_t *replied = json_object_get(body, "in_reply_to");

	if (is(type, "init")) {
		self = json_incref(json_object_get(body, "node_id"));
		nodes = json_incref(json_object_get(body, "node_ids"));
		fprintf(stderr, "%s is one of %zu nodes\n", json_string_value(self),
			json_array_size(nodes));
		reply(message, json_pack("{s:s}", "type", "init_ok"));
	} else if (is(type, "replicate")) {
		json_object_update(values, json_object_get(body, "changes"));
	} else if (replied) {
		reply(json_array_get(forwarded, (size_t)json_integer_value(replied)),
		      json_incref(body));
	} else {
		handle_request(message);
	}
}

int main(int argc, char **argv)
{
	char *line = NULL;
	size_t capacity = 0;

	design = argc > 1 ? argv[1] : "primary";
	started = time(NULL);
	values = json_object();
	forwarded = json_array();
	written = json_object();
	if (strstr(design, "synced"))
		recover();
	while (getline(&line, &capacity, stdin) > 0) {
		json_t *message = json_loads(line, 0, NULL);

		handle(message);
		json_decref(message);
		fflush(stdout);
	}
	free(line);
	return 0;
}
