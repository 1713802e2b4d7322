/*
 * A replicated server for the workloads of `server.workload`, and its client program:
 *
 *     workload_server serve NODE FLAW[+FLAW]
 *     workload_server client FLAW
 *
 * n1 appends each update to a log, and syncs it before it responds. The other nodes fetch the log
 * and apply it in memory. The client sends reads of sets and counters to its own node, and all
 * other requests to n1. A message is one line of JSON on its own connection.
 *
 *     none      The design is correct.
 *     unsynced  n1 does not sync its log, so a power cut loses acknowledged updates.
 *     retries   The client repeats an update after a timeout, so it may take effect twice.
 *     local     The client sends every read to its own node, which may lag. Transactions are still
 *               serializable.
 *     skips     Like `local`, and n3 does not apply every fourth update.
 *     stuck     Like `local`, and n3 stops fetching after its fifth update.
 *     shy       Like `local`, and n3 refuses reads.
 *     garbles   Like `local`, and n3 returns a wrong value for everything that was written. It
 *               refuses its first read of a set or counter.
 *     verifies  A node refuses reads unless its file `data` starts with `a`, which is correct.
 *     trims     A log loses its first message once a poll has returned it with a later one.
 *     caches    A node repeats its result for a set or counter for 5 s, which is correct.
 *     cuts      An echo is truncated.
 */
#include <fcntl.h>
#include <jansson.h>
#include <netdb.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PORT "7000"

enum { TIMEOUT_US = 80000, FETCH_US = 250000, POLL_MESSAGES = 5, ECHO_BYTES = 13, NAME_BYTES = 32 };
enum { CACHE_SECONDS = 5 };
enum { UNAVAILABLE = 11, CRASH = 13, NO_KEY = 20, MISMATCH = 22 };

static const char *flaw, *node;
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static json_t *updates, *values, *elements;
static json_int_t total;
static int log_file;

static bool has_flaw(const char *name)
{
	return strstr(flaw, name) != NULL;
}

static bool is(const json_t *text, const char *expected)
{
	return json_is_string(text) && strcmp(json_string_value(text), expected) == 0;
}

static bool has_type(const json_t *body, const char *type)
{
	return is(json_object_get(body, "type"), type);
}

static json_t *error(int code)
{
	return json_pack("{s:s, s:i}", "type", "error", "code", code);
}

static bool is_update(const json_t *request)
{
	const json_t *parts = json_object_get(request, "txn");

	for (size_t i = 0; i < json_array_size(parts); i++)
		if (!is(json_array_get(json_array_get(parts, i), 0), "r"))
			return true;
	return has_type(request, "add") || has_type(request, "broadcast") ||
	       has_type(request, "generate") || has_type(request, "send") ||
	       has_type(request, "write") || has_type(request, "cas");
}

/* ---- Messages -------------------------------------------------------------------------------- */

static void write_line(int descriptor, const json_t *body)
{
	char *text = json_dumps(body, JSON_COMPACT);

	dprintf(descriptor, "%s\n", text);
	free(text);
}

/* Returns NULL unless the next line is complete. */
static json_t *read_line(FILE *stream)
{
	char *line = NULL;
	size_t room = 0;
	ssize_t size = getline(&line, &room, stream);
	json_t *body = size > 0 && line[size - 1] == '\n' ? json_loads(line, 0, NULL) : NULL;

	free(line);
	return body;
}

static FILE *open_stream(int descriptor)
{
	const struct timeval timeout = {0, TIMEOUT_US};

	setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	return fdopen(descriptor, "r");
}

/* The caller frees the result. */
static struct addrinfo *address_of(const char *host)
{
	const struct addrinfo hints = {
		.ai_family = AF_INET, .ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
	struct addrinfo *address;

	if (getaddrinfo(host, PORT, &hints, &address) != 0)
		abort();
	return address;
}

static json_t *call(const char *host, const json_t *request)
{
	struct addrinfo *address = address_of(host);
	FILE *stream = open_stream(socket(AF_INET, SOCK_STREAM, 0));
	json_t *response = NULL;

	if (connect(fileno(stream), address->ai_addr, address->ai_addrlen) == 0) {
		write_line(fileno(stream), request);
		response = read_line(stream);
	} else {
		response = error(UNAVAILABLE);
	}
	fclose(stream);
	freeaddrinfo(address);
	return response ? response : error(CRASH);
}

/* ---- The state machine ----------------------------------------------------------------------- */

static const char *key_name(const json_t *key, char name[NAME_BYTES])
{
	snprintf(name, NAME_BYTES, "%" JSON_INTEGER_FORMAT, json_integer_value(key));
	return json_is_string(key) ? json_string_value(key) : name;
}

/* Returns the index of the new item. */
static json_int_t append(const char *key, json_t *value)
{
	if (!json_object_get(values, key))
		json_object_set_new(values, key, json_array());
	json_array_append(json_object_get(values, key), value);
	return (json_int_t)json_array_size(json_object_get(values, key)) - 1;
}

static json_t *transact(const json_t *request)
{
	json_t *parts = json_deep_copy(json_object_get(request, "txn"));
	char name[NAME_BYTES];

	for (size_t i = 0; i < json_array_size(parts); i++) {
		json_t *part = json_array_get(parts, i), *value = json_array_get(part, 2);
		const char *key = key_name(json_array_get(part, 1), name);

		if (is(json_array_get(part, 0), "append"))
			append(key, value);
		else if (is(json_array_get(part, 0), "w"))
			json_object_set(values, key, value);
		else if (json_object_get(values, key))
			json_array_set_new(part, 2, json_deep_copy(json_object_get(values, key)));
	}
	return json_pack("{s:o}", "txn", parts);
}

static json_t *poll_logs(json_t *offsets)
{
	json_t *messages = json_object(), *offset;
	const char *key;

	json_object_foreach (offsets, key, offset) {
		json_t *log = json_object_get(values, key), *pairs = json_array();

		for (size_t i = (size_t)json_integer_value(offset);
		     i < json_array_size(log) && json_array_size(pairs) < POLL_MESSAGES; i++)
			if (!json_is_null(json_array_get(log, i)))
				json_array_append_new(pairs, json_pack("[I O]", (json_int_t)i,
								       json_array_get(log, i)));
		if (has_flaw("trims") && !json_integer_value(offset) && json_array_size(pairs) > 1)
			json_array_set_new(log, 0, json_null());
		json_object_set_new(messages, key, pairs);
	}
	return json_pack("{s:o}", "msgs", messages);
}

static json_t *access_key(const json_t *request, const char *key)
{
	json_t *old = json_object_get(values, key);

	if (has_type(request, "send"))
		return json_pack("{s:I}", "offset", append(key, json_object_get(request, "msg")));
	if (!has_type(request, "write") && !old)
		return error(NO_KEY);
	if (has_type(request, "read"))
		return json_pack("{s:O}", "value", old);
	if (has_type(request, "cas") && !json_equal(old, json_object_get(request, "from")))
		return error(MISMATCH);
	json_object_set(values, key,
			json_object_get(request, has_type(request, "cas") ? "to" : "value"));
	return json_object();
}

static json_t *read_all(const json_t *workload)
{
	if (is(workload, "broadcast") || is(workload, "g-set"))
		return json_pack("{s:o}", is(workload, "g-set") ? "value" : "messages",
				 json_copy(elements));
	return json_pack("{s:I}", "value", total);
}

static json_t *read_cache(const json_t *workload)
{
	static json_t *cache;
	static time_t expiry;

	if (!has_flaw("caches") || time(NULL) >= expiry) {
		json_decref(cache);
		cache = read_all(workload);
		expiry = time(NULL) + CACHE_SECONDS;
	}
	return json_deep_copy(cache);
}

static json_t *execute(const json_t *request)
{
	const char *echo = json_string_value(json_object_get(request, "echo"));
	char name[NAME_BYTES];

	if (echo)
		return json_pack("{s:s%}", "echo", echo,
				 has_flaw("cuts") ? ECHO_BYTES : strlen(echo));
	if (json_object_get(request, "key"))
		return access_key(request, key_name(json_object_get(request, "key"), name));
	if (has_type(request, "txn"))
		return transact(request);
	if (has_type(request, "poll"))
		return poll_logs(json_object_get(request, "offsets"));
	if (has_type(request, "generate"))
		return json_pack("{s:I}", "id", ++total);
	if (has_type(request, "read"))
		return read_cache(json_object_get(request, "workload"));
	if (has_type(request, "list_committed_offsets"))
		return json_pack("{s:{}}", "offsets");
	total += json_integer_value(json_object_get(request, "delta"));
	json_array_append(elements, json_object_get(request, "element"));
	json_array_append(elements, json_object_get(request, "message"));
	return json_object();
}

/* ---- The server ------------------------------------------------------------------------------ */

static bool is_flawed_replica(const char *name)
{
	return has_flaw(name) && strcmp(node, "n3") == 0;
}

static bool has_intact_data(void)
{
	int file = open("data", O_RDONLY);
	char first;
	bool intact = read(file, &first, 1) == 1 && first == 'a';

	close(file);
	return intact;
}

static json_t *respond(json_t *request)
{
	static unsigned reads;

	if (has_type(request, "fetch")) {
		json_t *news = json_array();

		for (size_t i = (size_t)json_integer_value(json_object_get(request, "from"));
		     i < json_array_size(updates); i++)
			json_array_append_new(news, json_deep_copy(json_array_get(updates, i)));
		return news;
	}
	if (is_flawed_replica("shy") && !has_type(request, "list_committed_offsets"))
		return error(UNAVAILABLE);
	if (has_flaw("verifies") && !is_update(request) && !has_intact_data())
		return error(UNAVAILABLE);
	if (is_flawed_replica("garbles") && has_type(request, "read") &&
	    !json_object_get(request, "key") && reads++ == 0)
		return error(UNAVAILABLE);
	if (is_update(request)) {
		write_line(log_file, request);
		if (!has_flaw("unsynced") && fsync(log_file) != 0)
			exit(1);
		json_array_append(updates, request);
	}
	return execute(request);
}

static void *serve_connection(void *context)
{
	FILE *stream = context;
	json_t *request = read_line(stream);

	if (request) {
		pthread_mutex_lock(&lock);
		json_t *response = respond(request);

		json_decref(request);
		pthread_mutex_unlock(&lock);
		write_line(fileno(stream), response);
		json_decref(response);
	}
	fclose(stream);
	return NULL;
}

static void garble(json_t *update)
{
	enum { WRONG = 987654 };
	static const char *const members[] = {"element", "message", "delta", "msg", "value"};
	const json_t *parts = json_object_get(update, "txn");

	for (size_t i = 0; i < sizeof(members) / sizeof(members[0]); i++)
		json_integer_set(json_object_get(update, members[i]), WRONG);
	for (size_t i = 0; i < json_array_size(parts); i++)
		json_integer_set(json_array_get(json_array_get(parts, i), 2), WRONG);
}

static void apply(json_t *update)
{
	if (is_flawed_replica("garbles"))
		garble(update);
	json_array_append(updates, update);
	if (!is_flawed_replica("skips") || json_array_size(updates) % 4)
		json_decref(execute(update));
}

static void *replicate(void *context)
{
	while (!is_flawed_replica("stuck") || json_array_size(updates) < 5) {
		json_t *request = json_pack("{s:s, s:I}", "type", "fetch", "from",
					    (json_int_t)json_array_size(updates));
		json_t *news = call("n1", request);

		pthread_mutex_lock(&lock);
		for (size_t i = 0; i < json_array_size(news); i++)
			apply(json_array_get(news, i));
		json_decref(news);
		pthread_mutex_unlock(&lock);
		json_decref(request);
		usleep(FETCH_US);
	}
	return context;
}

/* Removes a torn line, and syncs the others before any client can see them. */
static void recover(void)
{
	log_file = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
	FILE *stream = fopen("log", "r");
	long size = 0;

	for (json_t *update; stream && (update = read_line(stream)); size = ftell(stream)) {
		apply(update);
		json_decref(update);
	}
	if (!stream || ftruncate(log_file, size) != 0 || fsync(log_file) != 0 ||
	    fsync(open(".", O_RDONLY)) != 0)
		exit(1);
	fclose(stream);
}

static int serve(void)
{
	struct addrinfo *address = address_of(NULL);
	int listener = socket(AF_INET, SOCK_STREAM, 0);
	pthread_t thread;

	updates = json_array();
	values = json_object();
	elements = json_array();
	if (strcmp(node, "n1") == 0)
		recover();
	else
		pthread_create(&thread, NULL, replicate, NULL);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, address->ai_addr, address->ai_addrlen) != 0 ||
	    listen(listener, SOMAXCONN) != 0)
		return 1;
	fprintf(stderr, "%s listens\n", node);
	for (int peer; (peer = accept(listener, NULL, NULL)) >= 0; pthread_detach(thread))
		pthread_create(&thread, NULL, serve_connection, open_stream(peer));
	return 1;
}

/* ---- The client ------------------------------------------------------------------------------ */

static json_t *forward(json_t *request, json_t *init)
{
	bool all_local = has_flaw("local") || has_flaw("skips") || has_flaw("stuck") ||
			 has_flaw("shy") || has_flaw("garbles");
	bool may_lag = has_type(request, "read") && !json_object_get(request, "key");
	const char *own = json_string_value(json_object_get(init, "node_id"));
	const char *host = !is_update(request) && (all_local || may_lag) ? own : "n1";

	json_object_set(request, "workload", json_object_get(init, "workload"));
	json_t *response = call(host, request);

	if (has_flaw("retries") && json_integer_value(json_object_get(response, "code")) == CRASH) {
		json_decref(response);
		response = call(host, request);
		if (json_integer_value(json_object_get(response, "code")) == UNAVAILABLE)
			json_object_set_new(response, "code", json_integer(CRASH));
	}
	return response;
}

static int run_client(void)
{
	json_t *init = read_line(stdin);

	for (json_t *request = init; request; request = read_line(stdin)) {
		json_t *response = request == init ? json_object() : forward(request, init);

		if (!has_type(response, "error"))
			json_object_set_new(response, "type",
					    json_sprintf("%s_ok", json_string_value(json_object_get(
									  request, "type"))));
		json_object_set(response, "in_reply_to", json_object_get(request, "msg_id"));
		write_line(STDOUT_FILENO, response);
		json_decref(response);
		if (request != init)
			json_decref(request);
	}
	return 0;
}

int main(int count, char **words)
{
	signal(SIGPIPE, SIG_IGN);
	flaw = words[count - 1];
	node = count > 2 ? words[2] : "";
	return count == 4 ? serve() : run_client();
}
