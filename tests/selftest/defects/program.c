/*
 * The store with one defect, as an external node, a Maelstrom program, or a server and its client:
 *
 *     program external|maelstrom|1|2 WORKLOAD OPERATION SCOPE MODE NODE FROM_MS
 *     program
 *
 * A server gets its node's number. The last four arguments are members of `struct defect`.
 */
#include <netinet/in.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "tests/selftest/defects/defect.h"
#include "tests/selftest/defects/store.h"

enum { PORT = 7000, SUBNET = 10 << 24, RUN_START_S = 1767225600, NS_PER_MS = 1000000 };

static const char *workload, *operation;
static struct defect defect;
static json_t *effects; /* Of an external node's current event. */
/* `claimed` is the state that the responses imply. */
static struct store {
	json_t *actual, *claimed;
	unsigned requests;
	bool spent, visible, fired;
} store;

static void record(bool fired)
{
	const char *text = fired ? DEFECT_FIRED : DEFECT_MASKED;

	if (effects)
		json_array_append(effects, json_pack("{s:s, s:s}", "do", "log", "text", text));
	else
		fprintf(stderr, "%s\n", text);
}

/* A transaction counts as the operation `read` or `write`, and as `multi` if it has two keys. */
static enum defect_mode mode_of(const json_t *request, bool *writes)
{
	const json_t *parts = GET(request, "txn"), *key = GET(request, "key");
	const json_t *pairs = parts ? parts : GET(request, "changes");
	struct defect_request facts = {NUMBER(request, "node"), NUMBER(request, "now") / NS_PER_MS,
				       store.requests, .is_spent = store.spent || store.fired};
	bool multi = false;

	*writes = !strstr("read poll watch echo txn list_committed_offsets", TEXT(request, "type"));
	facts.has_key = json_integer_value(key ? key : GET(request, "lock")) == DEFECT_KEY ||
			json_equal(key, json_string("1")) || GET(GET(request, "offsets"), "1");
	for (size_t i = 0; i < json_array_size(pairs); i++) {
		const json_t *part = json_array_get(pairs, i),
			     *next = json_array_get(part, !!parts);

		multi |= key && !json_equal(key, next);
		key = next;
		facts.has_key |= json_integer_value(key) == DEFECT_KEY;
		*writes |= json_is_integer(json_array_get(part, 2));
	}
	facts.has_operation = !parts ? IS(request, operation)
			      : strcmp(operation, "multi") == 0
				      ? multi
				      : strcmp(operation, *writes ? "write" : "read") == 0;
	return defect_mode_of(&defect, facts);
}

static json_t *execute(json_t *request, enum defect_mode mode, bool writes)
{
	const bool loses = mode == LOSES && writes;
	/* Revisions may skip, so one refused write that is overwritten leaves no wrong result. */
	const bool may_skip = defect.scope == ONE_REQUEST && GET(store.actual, "log");
	const bool denies = mode == LIES && writes && !may_skip && !IS(request, "generate") &&
			    !IS(request, "renew");
	json_t *response = store_execute(loses ? json_deep_copy(store.actual) : store.actual,
					 request, mode == LIES && !denies);

	if (mode == LOSES)
		json_array_clear(GET(response, "notifications"));
	if (loses && IS(request, "renew") && json_is_true(GET(response, "held")))
		json_object_del(store.actual, json_dumps(GET(request, "lock"), JSON_ENCODE_ANY));
	/* A counter's reads may be stale, so two lost additions can cancel out. */
	if (!denies && !json_equal(response, store_execute(store.claimed, request, false)))
		store.visible |= mode == LIES || !strstr(workload, "counter");
	const bool fired = store.visible || !json_equal(store.actual, store.claimed);

	if (fired != store.fired)
		record(fired);
	store.fired = fired;
	return denies ? ERROR(ABORTED) : response;
}

/* n2 has no data, so it can exit without losing any. The parent of a child continues. */
static void die(int node)
{
	if (effects)
		json_array_append(effects,
				  json_pack("{s:s, s:s}", "do", node == 2 ? "exit" : "panic",
					    "text", "out of order"));
	else if (node == 2)
		exit(0);
	else if (defect.scope != ONE_CHILD || fork() == 0)
		raise(SIGSEGV);
	wait(NULL);
}

/* Returns the response, NULL if there is none, or `request` if n1 must handle it. */
static json_t *handle(json_t *request, int node)
{
	struct timespec now;
	bool writes;

	clock_gettime(CLOCK_REALTIME, &now);
	json_object_update_missing(request,
				   json_pack("{s:s, s:i}", "workload", workload, "node", node));
	if (!effects)
		json_object_set(
			request, "now",
			json_integer((now.tv_sec - RUN_START_S) * 1000000000 + now.tv_nsec));
	store.requests += node == 1;
	const enum defect_mode mode = node == 1 || defect.scope == ONE_NODE
					      ? mode_of(request, &writes)
					      : WORKS;

	if (mode == REFUSES || mode == HANGS || mode == DIES) {
		record(true);
		store.spent = true;
		if (mode != DIES)
			return mode == REFUSES ? ERROR(ABORTED) : NULL;
		die(node);
	}
	return node == 1 ? execute(request, mode, writes) : request;
}

static json_t *read_line(void)
{
	return json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL);
}

static void write_line(const json_t *line)
{
	puts(json_dumps(line, JSON_COMPACT));
	fflush(stdout);
}

static json_t *in_reply(json_t *response, const json_t *request)
{
	json_object_update_missing(response,
				   json_pack("{s:s+, s:O}", "type", TEXT(request, "type"), "_ok",
					     "in_reply_to", GET(request, "msg_id")));
	return response;
}

static void run_maelstrom(void)
{
	for (json_t *message; (message = read_line());) {
		json_t *body = GET(message, "body"), *from = GET(message, "src");
		json_t *response = IS(body, "init") || IS(body, "topology")
					   ? json_object()
					   : handle(body, TEXT(message, "dest")[1] - '0');

		if (response == body)
			write_line(json_pack("{s:O, s:s, s:O}", "src", from, "dest", "n1", "body",
					     body));
		else if (response)
			write_line(json_pack("{s:O, s:O, s:O}", "src", GET(message, "dest"), "dest",
					     from, "body", in_reply(response, body)));
	}
}

static void send_datagram(int socket, json_int_t node, json_int_t port, const json_t *body)
{
	const struct sockaddr_in to = {AF_INET, htons(port), {htonl(SUBNET + node)}, {0}};
	const char *text = json_dumps(body, JSON_COMPACT);

	sendto(socket, text, strlen(text), 0, (const struct sockaddr *)&to, sizeof(to));
}

/* Adds the member `port`, which is that of the first sender. */
static json_t *receive_datagram(int socket)
{
	static char text[1 << 16];
	struct sockaddr_in from = {0};
	const ssize_t size = recvfrom(socket, text, sizeof(text), 0, (struct sockaddr *)&from,
				      &(socklen_t){sizeof(from)});
	json_t *body = size > 0 ? json_loadb(text, (size_t)size, 0, NULL) : NULL;

	json_object_update_missing(body, json_pack("{s:i}", "port", ntohs(from.sin_port)));
	return body;
}

static void run_server(int socket, int node)
{
	const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(PORT)};

	if (bind(socket, (const struct sockaddr *)&any, sizeof(any)) == 0)
		fputs("ready\n", stderr);
	for (json_t *request; (request = receive_datagram(socket));) {
		const json_t *response = handle(request, node);

		if (response == request)
			send_datagram(socket, 1, PORT, request);
		else if (response)
			send_datagram(socket, NUMBER(request, "node"), NUMBER(request, "port"),
				      response);
	}
}

static void run_client(int socket)
{
	const json_t *init = read_line();

	write_line(in_reply(json_object(), init));
	for (json_t *request; (request = read_line());) {
		send_datagram(socket, TEXT(init, "node_id")[1] - '0', PORT, request);
		write_line(in_reply(receive_datagram(socket), request));
	}
}

/* Translates a request for the state machine `register` or `kv`. Returns its effect, or NULL. */
static json_t *handle_external(const json_t *event)
{
	const char *op = TEXT(event, "op");
	const bool lists = strcmp(workload, "kv") == 0, reads = json_is_true(GET(event, "read"));
	json_t *from = GET(event, lists ? "expected_list" : "expected"),
	       *value = GET(event, "value");
	json_t *empty = lists ? json_array() : json_integer(0);

	if (lists && strcmp(op, "append") != 0)
		value = json_pack("[O?]", value);
	json_t *request = json_pack("{s:s, s:O, s:O, s:O?, s:O?, s:O?}", "type",
				    reads ? "read" : op, "key", GET(event, "key"), "now",
				    GET(event, "wall"), "value", value, "to", value, "from",
				    json_equal(from, empty) ? NULL : from);
	const json_t *response = handle(request, (int)NUMBER(event, "node") + 1);

	if (response == request)
		return json_pack("{s:s, s:i}", "do", "redirect", "to", 0);
	if (!response || NUMBER(response, "code") == ABORTED)
		return response ? json_pack("{s:s}", "do", "refuse") : NULL;
	if (!reads)
		return json_pack("{s:s, s:b}", "do", "reply", "ok", !GET(response, "code"));
	return json_pack("{s:s, s:O}", "do", "reply", lists ? "list" : "value",
			 GET(response, "code") ? empty : GET(response, "value"));
}

static void reset_store(void)
{
	store = (struct store){.actual = json_pack("{s:i}", "total", 0),
			       .claimed = json_pack("{s:i}", "total", 0)};
}

static void run_external(void)
{
	read_line();
	write_line(json_pack("{s:i, s:s, s:s, s:i, s:{s:b}}", "version", 1, "name", "defective",
			     "state_machine", workload, "timeout", 100 * NS_PER_MS, "survives",
			     "needs_everyone_back", true));
	for (json_t *event; (event = read_line()); write_line(effects)) {
		effects = json_array();
		json_t *effect = GET(event, "op") ? handle_external(event) : NULL;

		json_object_set(effect, "id", GET(event, "id"));
		json_array_append(effects, effect);
		if (strcmp(TEXT(event, "event"), "boot") == 0 && NUMBER(event, "node") == 0)
			reset_store();
	}
}

int main(int argc, char **argv)
{
	if (argc != 8) {
		run_client(socket(AF_INET, SOCK_DGRAM, 0));
		return 0;
	}
	workload = argv[2];
	operation = argv[3];
	defect = (struct defect){strtol(argv[4], NULL, 10), strtol(argv[5], NULL, 10),
				 strtol(argv[6], NULL, 10), .from_ms = strtol(argv[7], NULL, 10)};
	reset_store();
	if (strcmp(argv[1], "external") == 0)
		run_external();
	else if (strcmp(argv[1], "maelstrom") == 0)
		run_maelstrom();
	else
		run_server(socket(AF_INET, SOCK_DGRAM, 0), argv[1][0] - '0');
	return 0;
}
