/*
 * A program for the workloads from echo to kafka. Its first argument names the workload. With the
 * second argument `broken`, it has this flaw:
 *
 *   echo        It truncates a long payload.
 *   unique-ids  An ID is the node's counter, without the node's name.
 *   broadcast   It passes a message on once, so a partition loses it. The correct design gossips.
 *   g-set       A gossiped set replaces the node's own, instead of being merged with it.
 *   g-counter   All nodes share one total, and merging takes its maximum.
 *   pn-counter  A node has one total for increments and decrements, and merging takes its maximum.
 *   kafka       Each node has its own logs. In the correct design, the first node has them all.
 *
 * Other second arguments select a flaw that only some requests reveal:
 *
 *   falsy       A set does not store the element 0.
 *   once        `echo` and `send` take a value that they have seen before for a retry, even if it
 *               had another key.
 *   narrow      A set or a log stores only the lowest 6 bits of a value.
 *   stops       A node ignores every request but `read` and `poll` after its 40th.
 *   hides       A poll returns nothing in the first 30 s, and each node lists only its own offsets.
 *   racy        `generate` runs in a thread, which logs between reading and writing the counter.
 */
#include <jansson.h>
#include <poll.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
	GOSSIP_MS = 500,
	ECHO_BYTES = 13,
	POLL_MESSAGES = 3,
	STOPS_AFTER = 40,
	HIDES_UNTIL_S = 1767225600 + 30,
	NAME_BYTES = 48,
	INPUT_BYTES = 1 << 20
};

static const char *workload, *flaw;
static bool broken;
static unsigned requests;
static json_t *self, *nodes, *neighbours;
/* A set maps the text of each element to the element. A counter maps names to totals. Kafka maps
 * keys to arrays of messages. */
static json_t *state, *committed, *responses;

static bool is(const json_t *text, const char *expected)
{
	return json_is_string(text) && strcmp(json_string_value(text), expected) == 0;
}

static bool runs(const char *name)
{
	return strcmp(workload, name) == 0;
}

static bool has_flaw(const char *name)
{
	return strcmp(flaw, name) == 0;
}

static json_t *stored(json_t *value)
{
	if (has_flaw("narrow"))
		json_integer_set(value, json_integer_value(value) & 0x3f);
	return value;
}

static json_int_t integer_in(const json_t *object, const char *key)
{
	return json_integer_value(json_object_get(object, key));
}

/* Takes `body`. main() flushes the output. */
static void send_message(json_t *source, json_t *dest, json_t *body)
{
	json_t *message = json_pack("{s:O, s:O, s:o}", "src", source, "dest", dest, "body", body);

	json_dumpf(message, stdout, JSON_COMPACT);
	putchar('\n');
	json_decref(message);
}

/* ---- Sets and counters ----------------------------------------------------------------------- */

static void gossip(json_t *part)
{
	for (size_t i = 0; i < json_array_size(neighbours) && json_object_size(part); i++)
		if (!json_equal(json_array_get(neighbours, i), self))
			send_message(self, json_array_get(neighbours, i),
				     json_pack("{s:s, s:O}", "type", "gossip", "state", part));
}

/* Elements never change and totals only grow, so one merge serves both. */
static void merge(json_t *other)
{
	json_t *changes = json_object(), *value;
	const char *key;

	json_object_foreach (other, key, value)
		if (!json_object_get(state, key) ||
		    json_integer_value(value) > integer_in(state, key))
			json_object_set(changes, key, value);
	json_object_update(state, changes);
	if (runs("broadcast"))
		gossip(changes);
	json_decref(changes);
}

static void add_element(json_t *element)
{
	char name[NAME_BYTES];

	if (has_flaw("falsy") && !json_integer_value(element))
		return;
	snprintf(name, sizeof(name), "%" JSON_INTEGER_FORMAT, json_integer_value(element));
	json_t *set = json_pack("{s:O}", name, stored(element));

	merge(set);
	json_decref(set);
}

/* The total of decrements has a name that starts with a minus sign. */
static void add_delta(json_int_t delta)
{
	const bool subtracts = delta < 0 && !broken;
	char name[NAME_BYTES];

	snprintf(name, sizeof(name), "%s%s", subtracts ? "-" : "",
		 broken && runs("g-counter") ? "all" : json_string_value(self));
	json_object_set_new(state, name,
			    json_integer(integer_in(state, name) + (subtracts ? -delta : delta)));
}

static json_t *read_state(void)
{
	json_t *elements = json_array(), *value;
	json_int_t sum = 0;
	const char *key;

	json_object_foreach (state, key, value) {
		json_array_append(elements, value);
		sum += key[0] == '-' ? -json_integer_value(value) : json_integer_value(value);
	}
	if (runs("broadcast") || runs("g-set"))
		return json_pack("{s:o}", runs("g-set") ? "value" : "messages", elements);
	json_decref(elements);
	return json_pack("{s:I}", "value", sum);
}

/* ---- Kafka ----------------------------------------------------------------------------------- */

static json_t *append_message(const json_t *body)
{
	const char *key = json_string_value(json_object_get(body, "key"));

	if (!json_object_get(state, key))
		json_object_set_new(state, key, json_array());
	json_t *log = json_object_get(state, key);
	char name[NAME_BYTES];

	snprintf(name, sizeof(name), "%" JSON_INTEGER_FORMAT, integer_in(body, "msg"));
	if (has_flaw("once") && json_object_get(responses, name))
		return json_pack("{s:I}", "offset", integer_in(responses, name));
	json_object_set_new(responses, name, json_integer((json_int_t)json_array_size(log)));
	json_array_append(log, stored(json_object_get(body, "msg")));
	return json_pack("{s:I}", "offset", (json_int_t)json_array_size(log) - 1);
}

static json_t *poll_messages(json_t *offsets)
{
	json_t *messages = json_object(), *first;
	const char *key;

	json_object_foreach (offsets, key, first) {
		const bool is_hidden = has_flaw("hides") && time(NULL) < HIDES_UNTIL_S;
		const json_t *log = is_hidden ? NULL : json_object_get(state, key);
		json_t *pairs = json_array();

		for (size_t at = (size_t)json_integer_value(first);
		     at < json_array_size(log) && json_array_size(pairs) < POLL_MESSAGES; at++)
			json_array_append_new(
				pairs, json_pack("[I O]", (json_int_t)at, json_array_get(log, at)));
		json_object_set_new(messages, key, pairs);
	}
	return json_pack("{s:o}", "msgs", messages);
}

static json_t *list_offsets(const json_t *keys)
{
	json_t *offsets = json_object();

	for (size_t i = 0; i < json_array_size(keys); i++) {
		const char *key = json_string_value(json_array_get(keys, i));

		if (json_object_get(committed, key))
			json_object_set(offsets, key, json_object_get(committed, key));
	}
	return json_pack("{s:o}", "offsets", offsets);
}

/* ---- Requests -------------------------------------------------------------------------------- */

static json_t *echo(json_t *payload)
{
	if (broken && json_string_length(payload) > ECHO_BYTES)
		return json_pack("{s:s#}", "echo", json_string_value(payload), ECHO_BYTES);
	if (has_flaw("once") && json_object_get(responses, json_string_value(payload)))
		return json_pack("{s:s}", "echo", "the same");
	json_object_set_new(responses, json_string_value(payload), json_true());
	return json_pack("{s:O}", "echo", payload);
}

static json_t *generate(void)
{
	static json_int_t count;

	return broken ? json_pack("{s:I}", "id", count++)
		      : json_pack("{s:[O I]}", "id", self, count++);
}

/* Returns the response, without its type. */
static json_t *execute(const json_t *body)
{
	const json_t *type = json_object_get(body, "type");

	if (is(type, "echo"))
		return echo(json_object_get(body, "echo"));
	if (is(type, "generate"))
		return generate();
	if (is(type, "read"))
		return read_state();
	if (is(type, "send"))
		return append_message(body);
	if (is(type, "poll"))
		return poll_messages(json_object_get(body, "offsets"));
	if (is(type, "list_committed_offsets"))
		return list_offsets(json_object_get(body, "keys"));
	if (is(type, "init")) {
		self = json_incref(json_object_get(body, "node_id"));
		neighbours = nodes = json_incref(json_object_get(body, "node_ids"));
	} else if (is(type, "topology")) {
		neighbours = json_incref(json_object_get(json_object_get(body, "topology"),
							 json_string_value(self)));
	} else if (is(type, "commit_offsets")) {
		json_object_update(committed, json_object_get(body, "offsets"));
	} else if (json_object_get(body, "delta")) {
		add_delta(integer_in(body, "delta"));
	} else {
		add_element(json_object_get(body, is(type, "add") ? "element" : "message"));
	}
	return json_object();
}

/* Takes the request. */
static void *generate_in_thread(void *request)
{
	static int count;
	const int id = count;

	fprintf(stderr, "generating %d\n", id);
	count = id + 1;
	flockfile(stdout);
	send_message(self, json_object_get(request, "src"),
		     json_pack("{s:s, s:i, s:I}", "type", "generate_ok", "id", id, "in_reply_to",
			       integer_in(json_object_get(request, "body"), "msg_id")));
	fflush(stdout);
	funlockfile(stdout);
	json_decref(request);
	return NULL;
}

static void receive(const json_t *message)
{
	json_t *source = json_object_get(message, "src"), *body = json_object_get(message, "body");
	const json_t *type = json_object_get(body, "type");

	if (is(type, "gossip")) {
		if (broken && runs("g-set"))
			json_object_clear(state);
		merge(json_object_get(body, "state"));
		return;
	}
	if (has_flaw("stops") && ++requests > STOPS_AFTER && !is(type, "read") && !is(type, "poll"))
		return;
	if (has_flaw("racy") && is(type, "generate")) {
		pthread_t thread;

		if (pthread_create(&thread, NULL, generate_in_thread, json_deep_copy(message)) == 0)
			pthread_detach(thread);
		return;
	}
	const bool is_local = broken || (has_flaw("hides") && is(type, "list_committed_offsets"));

	if (runs("kafka") && !is_local && self && !json_equal(self, json_array_get(nodes, 0))) {
		send_message(source, json_array_get(nodes, 0), json_incref(body));
		return;
	}
	json_t *response = execute(body);

	json_object_set_new(response, "type", json_sprintf("%s_ok", json_string_value(type)));
	json_object_set(response, "in_reply_to", json_object_get(body, "msg_id"));
	send_message(self, source, response);
}

/* Handles the complete lines that are available. Returns false at the end of the input. */
static bool read_input(void)
{
	static char input[INPUT_BYTES];
	static size_t used;
	ssize_t count = read(STDIN_FILENO, input + used, sizeof(input) - used);
	char *line = input, *end;

	if (count <= 0)
		return false;
	used += (size_t)count;
	for (; (end = memchr(line, '\n', used - (size_t)(line - input))); line = end + 1) {
		json_t *message = json_loadb(line, (size_t)(end - line), 0, NULL);

		receive(message);
		json_decref(message);
	}
	used -= (size_t)(line - input);
	memmove(input, line, used);
	return true;
}

static long long now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000LL + now.tv_nsec / 1000000;
}

int main(int argc, char **argv)
{
	workload = argc > 1 ? argv[1] : "";
	flaw = argc > 2 ? argv[2] : "";
	broken = has_flaw("broken");
	responses = json_object();
	state = json_object();
	committed = json_object();
	const bool gossips = !runs("kafka") && !(broken && runs("broadcast"));

	for (long long next = now_ms() + GOSSIP_MS;; fflush(stdout)) {
		const long long wait = next - now_ms();

		if (wait <= 0) {
			if (gossips)
				gossip(state);
			next = now_ms() + GOSSIP_MS;
		} else if (poll(&(struct pollfd){.fd = STDIN_FILENO, .events = POLLIN}, 1,
				(int)wait) > 0 &&
			   !read_input()) {
			return 0;
		}
	}
}
