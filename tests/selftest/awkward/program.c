/*
 * The store of replica.h as an external node, a Maelstrom program, or an HTTP server:
 *
 *     program external|maelstrom|1|2|3 CAPACITY QUEUEING BOOT_MS FAILOVER_MS DROPPING
 *
 * A server gets its node's number. Like most servers, it executes a request whose client has left.
 */
#include <assert.h>
#include <fcntl.h>
#include <jansson.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

#include "tests/selftest/awkward/replica.h"

#define GET(object, name)      json_object_get(object, name)
#define NUMBER(object, name)   json_integer_value(GET(object, name))
#define TEXT(object, name)     json_string_value(GET(object, name))
#define IS(object, name, text) (strcmp(TEXT(object, name), text) == 0)
#define EFFECT(format, ...)    json_array_append_new(effects, json_pack(format, "do", __VA_ARGS__))

enum { PORT = 7000, SUBNET = 10 << 24, NS_PER_S = 1000000000, SOCKETS_MAX = 2 * QUEUE_MAX };

static enum { EXTERNAL, MAELSTROM, SERVER } kind;
static struct design design;
static struct replica replicas[3], *current = replicas;
static unsigned seeds[3];
static json_t *effects;              /* Of an external node's current event. */
static json_int_t init_id;           /* Of Maelstrom's `init`. */
static int file, peers;              /* The data file, and a server's datagram socket. */
static int64_t awaited[SOCKETS_MAX]; /* The ID of each connection's request, or 0. */

/* Two letters for each byte. This is also valid base64, because the size is even. */
static json_t *encode(const void *bytes, size_t size)
{
	char text[2 * sizeof(struct packet)];

	for (size_t i = 0; i < 2 * size; i++)
		text[i] = (char)('a' + (((const uint8_t *)bytes)[i / 2] >> i % 2 * 4 & 15));
	return json_stringn(text, 2 * size);
}

static void *decode(const char *text, void *bytes)
{
	for (uint8_t *byte = bytes; text && *text; text += 2)
		*byte++ = (uint8_t)((text[0] - 'a') | (text[1] - 'a') << 4);
	return bytes;
}

static void write_line(json_t *line)
{
	json_dumpf(line, stdout, JSON_COMPACT);
	putchar('\n');
	fflush(stdout);
	json_decref(line);
}

static void send_body(char prefix, int64_t to, json_t *body)
{
	write_line(json_pack("{s:o, s:o, s:o}", "src", json_sprintf("n%ld", current->self), "dest",
			     json_sprintf("%c%ld", prefix, to), "body", body));
}

/* ---- The host's functions -------------------------------------------------------------------- */

void host_send(int64_t to, const struct packet *packet)
{
	const struct sockaddr_in address = {AF_INET, htons(PORT), {htonl(SUBNET + to + 1)}, {0}};

	if (kind == EXTERNAL)
		EFFECT("{s:s, s:I, s:s, s:o}", "send", "to", to, "type", "Packet", "data",
		       encode(packet, sizeof(*packet)));
	else if (kind == MAELSTROM)
		send_body('n', to,
			  json_pack("{s:s, s:o}", "type", "packet", "data",
				    encode(packet, sizeof(*packet))));
	else
		sendto(peers, packet, sizeof(*packet), 0, (const struct sockaddr *)&address,
		       sizeof(address));
}

static void respond_external(const struct replica *replica, const struct job *job)
{
	if (job->outcome == JOB_NOT_EXECUTED)
		EFFECT("{s:s, s:I, s:I}", "redirect", "id", job->id, "to",
		       replica->leader == NO_LEADER ? replica->self : replica->leader);
	else if (job->outcome == JOB_UNKNOWN || job->outcome == JOB_REFUSED)
		EFFECT("{s:s, s:I}", job->outcome == JOB_UNKNOWN ? "abandon" : "refuse", "id",
		       job->id);
	else if (job->type == JOB_READ)
		EFFECT("{s:s, s:I, s:I}", "reply", "id", job->id, "value", job->value);
	else
		EFFECT("{s:s, s:I, s:b}", "reply", "id", job->id, "ok", job->outcome == JOB_DONE);
}

/* The store holds each value plus 1, because these clients may write 0. */
static void respond_maelstrom(const struct job *job)
{
	static const char *const types[] = {"read_ok", "write_ok", "cas_ok"};
	static const int codes[] = {[JOB_MISMATCH] = 22,
				    [JOB_NOT_EXECUTED] = 11,
				    [JOB_UNKNOWN] = 13,
				    [JOB_REFUSED] = 14};
	const int code = job->outcome == JOB_DONE && !job->value ? 20 : codes[job->outcome];
	json_t *body = json_pack("{s:s, s:I}", "type", code ? "error" : types[job->type],
				 "in_reply_to", job->id >> 16);

	if (code || job->type == JOB_READ)
		json_object_set_new(body, code ? "code" : "value",
				    json_integer(code ? code : job->value - 1));
	send_body('c', job->id & UINT16_MAX, body);
}

static void respond_http(const struct job *job)
{
	static const int codes[] = {[JOB_DONE] = 200,
				    [JOB_NOT_EXECUTED] = 503,
				    [JOB_UNKNOWN] = 500,
				    [JOB_REFUSED] = 503};
	const int socket = (int)(job->id % SOCKETS_MAX);
	char text[100];
	const int size = snprintf(
		text, sizeof(text), "HTTP/1.1 %d -\r\nContent-Length: %d\r\n\r\n%ld",
		job->outcome == JOB_DONE && !job->value ? 404 : codes[job->outcome],
		snprintf(NULL, 0, "%ld", job->value), job->value);

	if (awaited[socket] != job->id)
		return;
	awaited[socket] = 0;
	send(socket, text, (size_t)size, MSG_NOSIGNAL);
}

void host_respond(const struct replica *replica, const struct job *job)
{
	if (kind == EXTERNAL)
		respond_external(replica, job);
	else if (kind == MAELSTROM)
		respond_maelstrom(job);
	else
		respond_http(job);
}

void host_save(const struct durable *disk)
{
	if (kind == EXTERNAL) {
		EFFECT("{s:s, s:i, s:o}", "put", "key", 0, "data", encode(disk, sizeof(*disk)));
		EFFECT("{s:s}", "barrier");
	} else if (pwrite(file, disk, sizeof(*disk), 0) != sizeof(*disk) || fsync(file) != 0) {
		exit(1);
	}
}

void host_ready(void)
{
	if (kind == MAELSTROM)
		send_body('c', 0,
			  json_pack("{s:s, s:I}", "type", "init_ok", "in_reply_to", init_id));
	else if (kind == SERVER)
		fputs("ready\n", stderr);
}

void host_leads(int64_t ballot, bool leads)
{
	if (kind == EXTERNAL) {
		EFFECT("{s:s, s:[i]}", "status", "fields", leads);
		EFFECT("{s:s, s:s, s:[I]}", "observe", "type",
		       leads ? "leader_elected" : "leader_stepped_down", "fields", ballot);
	} else {
		fprintf(stderr, leads ? "leads %ld\n" : "follows after %ld\n", ballot);
	}
}

int64_t host_random(void)
{
	return rand_r(&seeds[current->self]);
}

/* ---- Event loops ----------------------------------------------------------------------------- */

static enum job_type job_type_of(const char *name)
{
	return name[0] == 'r' ? JOB_READ : name[0] == 'w' ? JOB_WRITE : JOB_CAS;
}

static void handle_external(const json_t *event)
{
	current = &replicas[NUMBER(event, "node")];
	if (IS(event, "event", "boot")) {
		*current = (struct replica){design, .self = NUMBER(event, "node")};
		seeds[current->self] = (unsigned)NUMBER(event, "seed");
		decode(TEXT(json_array_get(GET(event, "cells"), 0), "data"), &current->disk);
	}
	current->now = NUMBER(event, "now");
	if (IS(event, "event", "message"))
		replica_receive(current, decode(TEXT(event, "data"), &(struct packet){0}));
	if (IS(event, "event", "request"))
		replica_request(current, (struct job){.id = strtol(TEXT(event, "id"), NULL, 10),
						      .type = job_type_of(TEXT(event, "op")),
						      .key = NUMBER(event, "key"),
						      .value = NUMBER(event, "value"),
						      .expected = NUMBER(event, "expected")});
	const int64_t next = replica_advance(current);

	if (next != INT64_MAX)
		EFFECT("{s:s, s:s, s:I}", "timer", "name", "advance", "after", next - current->now);
}

static void run_external(void)
{
	json_decref(json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL));
	write_line(json_pack(
		"{s:i, s:s, s:s, s:I, s:I, s:[s], s:[s], s:[s], s:[s, s], s:[{s:s, s:[s, s]}]}",
		"version", 1, "name", "awkward", "state_machine", "register", "timeout",
		design_timeout(&design), "shortest_timeout", design.failover_ms * NS_PER_MS / 2,
		"messages", "Packet", "timers", "advance", "features", "leader_responds",
		"observes", "leader_elected", "leader_stepped_down", "inspectors", "name", "role",
		"values", "follower", "leader"));
	for (json_t *event; (event = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL));) {
		effects = json_array();
		handle_external(event);
		write_line(effects);
		json_decref(event);
	}
}

static void read_clock(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	current->now = now.tv_sec * NS_PER_S + now.tv_nsec;
}

/* Waits for input or for the replica's next timer. Returns whether there is input. */
static bool await_input(int descriptor)
{
	struct pollfd input = {descriptor, POLLIN, 0};
	const int64_t next = replica_advance(current);

	read_clock();
	const int64_t wait = next > current->now ? next - current->now : 0;

	ppoll(&input, 1,
	      next == INT64_MAX ? NULL : &(struct timespec){wait / NS_PER_S, wait % NS_PER_S},
	      NULL);
	read_clock();
	return input.revents;
}

static void boot_process(int64_t self)
{
	current->design = design;
	current->self = self;
	current->forwards = true;
	file = open("data", O_RDWR | O_CREAT, 0600);
	if (file < 0 || read(file, &current->disk, sizeof(current->disk)) < 0 || fsync(file) != 0 ||
	    fsync(open(".", O_RDONLY)) != 0 || getentropy(seeds, sizeof(seeds)) != 0)
		exit(1);
	read_clock();
}

static void handle_maelstrom(json_t *message)
{
	const json_t *body = GET(message, "body");

	assert(NUMBER(body, "key") < STORE_KEYS);
	if (IS(body, "type", "init")) {
		init_id = NUMBER(body, "msg_id");
		boot_process(TEXT(body, "node_id")[1] - '0');
	} else if (IS(body, "type", "packet")) {
		replica_receive(current, decode(TEXT(body, "data"), &(struct packet){0}));
	} else {
		replica_request(
			current,
			(struct job){.id = NUMBER(body, "msg_id") << 16 |
					   strtol(TEXT(message, "src") + 1, NULL, 10),
				     .type = job_type_of(TEXT(body, "type")),
				     .key = NUMBER(body, "key"),
				     .value = NUMBER(body, "value") + NUMBER(body, "to") + 1,
				     .expected = NUMBER(body, "from") + 1});
	}
	json_decref(message);
}

static void run_maelstrom(void)
{
	static char text[1 << 16];
	size_t size = 0;

	for (ssize_t more; (more = read(0, text + size, sizeof(text) - size)) > 0;) {
		size += (size_t)more;
		for (char *end; (end = memchr(text, '\n', size)); memmove(text, end + 1, size)) {
			handle_maelstrom(json_loadb(text, (size_t)(end - text), 0, NULL));
			size -= (size_t)(end + 1 - text);
		}
		while (!await_input(0))
			;
	}
}

static int bound_socket(int type)
{
	const struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	const int bound = socket(AF_INET, type | SOCK_NONBLOCK, 0);

	if (bound < 0 || setsockopt(bound, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)) != 0 ||
	    bind(bound, (const struct sockaddr *)&any, sizeof(any)) != 0)
		exit(1);
	return bound;
}

/* The path is /KEY/VALUE, with the value 0 for a read. */
static void handle_http(int socket)
{
	static char texts[SOCKETS_MAX][256];
	char *text = texts[socket], *rest = text + strlen(text);
	const ssize_t more = read(socket, rest, sizeof(texts[0]) - 1 - strlen(text));

	awaited[socket] = 0;
	if (more <= 0) {
		text[0] = '\0';
		close(socket);
		return;
	}
	rest[more] = '\0';
	if (!strstr(text, "\r\n\r\n"))
		return;
	struct job job = {.id = (host_random() + 1) * SOCKETS_MAX + socket,
			  .key = strtol(text + strcspn(text, "0123456789"), &rest, 10)};

	job.value = strtol(rest + 1, NULL, 10);
	job.type = job.value ? JOB_WRITE : JOB_READ;
	text[0] = '\0';
	awaited[socket] = job.id;
	replica_request(current, job);
}

static void watch(int epoll, int socket)
{
	if (socket >= SOCKETS_MAX || epoll_ctl(epoll, EPOLL_CTL_ADD, socket,
					       &(struct epoll_event){EPOLLIN, {.fd = socket}}) != 0)
		close(socket);
}

static void run_server(int64_t self)
{
	const int listener = bound_socket(SOCK_STREAM), epoll = epoll_create1(0);
	struct epoll_event event;
	struct packet packet;

	setrlimit(RLIMIT_NOFILE, &(struct rlimit){SOCKETS_MAX + 1, SOCKETS_MAX + 1});
	boot_process(self);
	peers = bound_socket(SOCK_DGRAM);
	listen(listener, SOCKETS_MAX);
	watch(epoll, peers);
	watch(epoll, listener);
	for (;;) {
		if (!await_input(epoll))
			continue;
		while (epoll_wait(epoll, &event, 1, 0) == 1) {
			if (event.data.fd == listener)
				watch(epoll, accept(listener, NULL, NULL));
			else if (event.data.fd != peers)
				handle_http(event.data.fd);
			else if (read(peers, &packet, sizeof(packet)) > 0)
				replica_receive(current, &packet);
		}
	}
}

int main(int argc, char **argv)
{
	if (argc != 7)
		return 2;
	design = (struct design){strtol(argv[2], NULL, 10), strtol(argv[3], NULL, 10),
				 strtol(argv[4], NULL, 10), strtol(argv[5], NULL, 10),
				 strtol(argv[6], NULL, 10)};
	kind = argv[1][0] == 'e' ? EXTERNAL : argv[1][0] == 'm' ? MAELSTROM : SERVER;
	if (kind == EXTERNAL)
		run_external();
	else if (kind == MAELSTROM)
		run_maelstrom();
	else
		run_server(argv[1][0] - '1');
	return 0;
}
