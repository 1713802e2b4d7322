/*
 * A store with revisions and watches on one node, for the workloads revisions, watches and
 * lossy-watches:
 *
 *     watch_server serve
 *     watch_server client FLAW
 *
 * The store is a log file, which each client process locks, reads and appends to. A line is the
 * [key, value] changes of the next revision, or the revision of a compaction.
 *
 *     none       The design is correct.
 *     unsynced   The log is not synced, so a power cut lowers the revision.
 *     reuses     Every fifth write reports the revision of the previous one.
 *     stale      A read ignores the latest revision.
 *     forgets    Keys 0 to 2 lose their values after the first second, but the revision stays.
 *     redeletes  A deletion finds its key even if it has been deleted.
 *     repeats    A watch repeats its last revision in the next poll.
 *     leaks      A watch delivers the changes of all keys.
 *     skips      A watch delivers only the latest revision of each poll. In lossy-watches, that
 *                is correct.
 *     silent     A watch does not deliver deletions, and reports progress instead.
 *     splits     Each event has its own notification.
 *     cancels    A watch is cancelled even if the compaction has kept its next revision.
 *     stalls     A watch delivers nothing after revision 20.
 */
#include <fcntl.h>
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <time.h>
#include <unistd.h>

enum { REUSE_EVERY = 5, STALL_REVISION = 20, FORGOTTEN_KEYS = 3, RUN_START_S = 1767225600 };

static const char *flaw;
static int log_file;
static off_t log_size;    /* Of the lines that this process has applied. */
static json_t *revisions; /* Item n - 1 has the changes of revision n. */
static json_int_t compacted;
static json_int_t first_key, last_key, position; /* Of this process's watch. */

static bool has_flaw(const char *name)
{
	return strcmp(flaw, name) == 0;
}

static json_int_t number(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static json_int_t key_of(const json_t *change)
{
	return json_integer_value(json_array_get(change, 0));
}

static json_int_t current_revision(void)
{
	return (json_int_t)json_array_size(revisions);
}

static const json_t *changes_of(json_int_t revision)
{
	return json_array_get(revisions, (size_t)revision - 1);
}

/* ---- The log --------------------------------------------------------------------------------- */

/* Applies the new lines, and removes a torn one. A killed process may not have synced its line. */
static void catch_up(void)
{
	FILE *stream = fopen("log", "r");
	const off_t old_size = log_size;
	char *line = NULL;
	size_t room = 0;

	if (!stream || fseeko(stream, log_size, SEEK_SET) != 0)
		abort();
	for (ssize_t size; (size = getline(&line, &room, stream)) > 0; log_size += size) {
		json_t *entry = json_loadb(line, (size_t)size, JSON_DECODE_ANY, NULL);

		if (line[size - 1] != '\n' || !entry) {
			if (ftruncate(log_file, log_size) != 0)
				abort();
			break;
		}
		if (json_is_array(entry))
			json_array_append(revisions, entry);
		else if (json_integer_value(entry) > compacted)
			compacted = json_integer_value(entry);
		json_decref(entry);
	}
	if (log_size != old_size && !has_flaw("unsynced") && fsync(log_file) != 0)
		abort();
	free(line);
	fclose(stream);
}

static void append(const json_t *entry)
{
	char *text = json_dumps(entry, JSON_COMPACT | JSON_ENCODE_ANY);

	dprintf(log_file, "%s\n", text);
	free(text);
	catch_up();
}

/* ---- Keys ------------------------------------------------------------------------------------ */

/* Returns the key's value at `*revision`, which becomes the revision of that change. */
static json_t *value_at(json_int_t key, json_int_t *revision)
{
	for (; *revision > 0; --*revision)
		for (size_t i = 0; i < json_array_size(changes_of(*revision)); i++)
			if (key_of(json_array_get(changes_of(*revision), i)) == key)
				return json_array_get(json_array_get(changes_of(*revision), i), 1);
	return json_null();
}

static json_t *read_key(json_int_t key)
{
	json_int_t modified = current_revision() - has_flaw("stale");
	json_t *value = value_at(key, &modified);

	if (has_flaw("forgets") && key < FORGOTTEN_KEYS && time(NULL) > RUN_START_S)
		value = json_null();
	return json_pack("{s:I, s:O, s:I}", "revision", current_revision(), "value", value,
			 "modified", modified);
}

/* Releases `changes`. */
static json_t *change_keys(json_t *changes)
{
	bool deleted = false;

	for (size_t i = json_array_size(changes); i-- > 0;) {
		const json_t *change = json_array_get(changes, i);
		json_int_t revision = current_revision();

		if (!json_is_null(json_array_get(change, 1)))
			continue;
		deleted = !json_is_null(value_at(key_of(change), &revision)) ||
			  has_flaw("redeletes");
		if (!deleted)
			json_array_remove(changes, i);
	}
	if (json_array_size(changes))
		append(changes);
	json_decref(changes);
	bool reuses = has_flaw("reuses") && current_revision() % REUSE_EVERY == 0;

	return json_pack("{s:I, s:b}", "revision", current_revision() - reuses, "deleted", deleted);
}

/* ---- Watches --------------------------------------------------------------------------------- */

static json_t *watch(const json_t *request)
{
	first_key = number(request, "first");
	last_key = number(request, "last");
	position = json_is_null(json_object_get(request, "after")) ? current_revision()
								   : number(request, "after");
	return json_pack("{s:I}", "revision", current_revision());
}

static void notify(json_t *notifications, json_int_t revision)
{
	json_t *events = NULL;

	for (size_t i = 0; i < json_array_size(changes_of(revision)); i++) {
		const json_t *change = json_array_get(changes_of(revision), i);
		json_t *value = json_array_get(change, 1);
		bool is_watched = key_of(change) >= first_key && key_of(change) <= last_key;

		if ((!is_watched && !has_flaw("leaks")) ||
		    (json_is_null(value) && has_flaw("silent")))
			continue;
		if (!events && has_flaw("skips"))
			json_array_clear(notifications);
		if (!events || has_flaw("splits")) {
			events = json_array();
			json_array_append_new(notifications, json_pack("{s:o}", "events", events));
		}
		json_array_append_new(events,
				      json_pack("[I I O]", revision, key_of(change), value));
	}
}

static json_t *poll_watch(void)
{
	if (position + !has_flaw("cancels") < compacted)
		return json_pack("{s:[{s:I}]}", "notifications", "compacted", compacted);
	json_t *notifications = json_array();

	while (position < current_revision() && (position < STALL_REVISION || !has_flaw("stalls")))
		notify(notifications, ++position);
	if (position <= current_revision())
		json_array_append_new(notifications, json_pack("{s:I}", "progress", position));
	position -= has_flaw("repeats") && position > 0;
	return json_pack("{s:o}", "notifications", notifications);
}

/* ---- The client ------------------------------------------------------------------------------ */

static json_t *execute(const char *type, const json_t *request)
{
	if (!strcmp(type, "write") || !strcmp(type, "delete"))
		return change_keys(json_pack("[[I O?]]", number(request, "key"),
					     json_object_get(request, "value")));
	if (!strcmp(type, "batch"))
		return change_keys(json_copy(json_object_get(request, "changes")));
	if (!strcmp(type, "read"))
		return read_key(number(request, "key"));
	if (!strcmp(type, "watch"))
		return watch(request);
	if (!strcmp(type, "poll"))
		return poll_watch();
	if (!strcmp(type, "compact") && number(request, "revision") <= current_revision())
		append(json_object_get(request, "revision"));
	return json_object();
}

static int run_client(void)
{
	revisions = json_array();
	log_file = open("log", O_WRONLY | O_APPEND);
	for (json_t *request; (request = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL));) {
		const char *type = json_string_value(json_object_get(request, "type"));

		if (flock(log_file, LOCK_EX) != 0)
			return 1;
		catch_up();
		json_t *response = execute(type, request);

		flock(log_file, LOCK_UN);
		json_object_set_new(response, "type", json_sprintf("%s_ok", type));
		json_object_set(response, "in_reply_to", json_object_get(request, "msg_id"));
		json_dumpf(response, stdout, JSON_COMPACT);
		puts("");
		fflush(stdout);
		json_decref(response);
		json_decref(request);
	}
	return 0;
}

int main(int count, char **words)
{
	flaw = words[count - 1];
	if (count == 3)
		return run_client();
	fputs("ready\n", stderr);
	return pause();
}
