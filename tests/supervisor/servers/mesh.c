/*
 * A grow-only set on three nodes, and its client program:
 *
 *     mesh NODE BUG
 *     mesh NODE
 *
 * Each pair of nodes has one TCP connection, on which both send their logs and heartbeats. An add
 * succeeds once a peer has sent its element back. Only the leader serves reads. Clients use UDP.
 *
 *     none        The design is correct.
 *     no-timeout  A node never gives up on a silent connection.
 *     peer-name   A node aborts if a connection is reset between accept() and getpeername().
 *     forgets     Reads omit the elements that the node has loaded at its start.
 *     unchecked   A node does not verify the copy of an element that reads return.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { NODES = 3, PORT = 7000, ELEMENTS_MAX = 8000, STATIC_FILES = 20 };
enum { HEARTBEAT_MS = 200, ELECTION_MS = 500, DEAD_MS = 2000, CLIENT_MS = 400 };
#define NO_ELEMENT INT64_MIN /* Of a heartbeat or a read. */

struct record {
	int64_t element, inverse, copy;
};

struct message {
	int64_t term, element;
};

static struct entry {
	struct record record;
	struct sockaddr_in client; /* It waits for the add, unless its port is 0. */
	bool replicated;           /* A peer has sent it, so reads may return it. */
} entries[ELEMENTS_MAX];
static struct peer {
	int socket;
	size_t sent;
	int64_t heard;
} peers[NODES];
static size_t entry_count, loaded;
static int64_t term, term_began, view[ELEMENTS_MAX];
static int self, log_file, clients;
static const char *bug;

static bool has_bug(const char *name)
{
	return strcmp(bug, name) == 0;
}

static int checked(long result)
{
	if (result < 0)
		exit(1);
	return (int)result;
}

static int64_t now_ms(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* These addresses exist only under the supervisor. The result lasts until the next call. */
static const struct sockaddr *address_of(int node)
{
	static struct sockaddr_in address;

	address = (struct sockaddr_in){
		AF_INET, htons(PORT), {htonl(0x0A000001 + (unsigned)node)}, {0}};
	return (const struct sockaddr *)&address;
}

/* ---- Storage --------------------------------------------------------------------------------- */

/* The peers send the elements of damaged records again. The other files never change. */
static void recover(void)
{
	struct record record;
	char page[4096];
	off_t size = 0;

	memset(page, 'x', sizeof(page));
	for (char name[] = "a.table"; *name < 'a' + STATIC_FILES; ++*name) {
		const int file = open(name, O_WRONLY | O_CREAT | O_EXCL, 0600);

		if (file >= 0 &&
		    (write(file, page, sizeof(page)) < 0 || fsync(file) || close(file)))
			exit(1);
	}
	log_file = checked(open("log", O_RDWR | O_CREAT | O_APPEND, 0600));
	for (; checked(read(log_file, &record, sizeof(record))) == sizeof(record);
	     size += (off_t)sizeof(record))
		if (record.inverse == ~record.element &&
		    (record.copy == record.inverse || has_bug("unchecked")))
			entries[entry_count++].record = record;
	loaded = entry_count;
	checked(ftruncate(log_file, size));
	checked(syncfs(log_file));
}

static struct entry *store(int64_t element)
{
	const struct record record = {element, ~element, ~element};

	for (size_t i = 0; i < entry_count; i++)
		if (entries[i].record.element == element)
			return &entries[i];
	if (entry_count == ELEMENTS_MAX ||
	    write(log_file, &record, sizeof(record)) != sizeof(record))
		exit(1);
	checked(fsync(log_file));
	entries[entry_count].record = record;
	return &entries[entry_count++];
}

/* ---- Peers ----------------------------------------------------------------------------------- */

static void enter_term(int64_t next)
{
	term = next;
	term_began = now_ms();
	fputs(term % NODES == self ? "now leading\n" : "now following\n", stderr);
}

static void replace_socket(struct peer *peer, int socket)
{
	if (peer->socket >= 0)
		close(peer->socket);
	peer->socket = socket;
	peer->sent = 0;
	if (socket >= 0 && !has_bug("no-timeout"))
		setsockopt(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){DEAD_MS}, sizeof(int));
}

static bool send_to(struct peer *peer, int64_t element)
{
	const struct message message = {term, element};
	const ssize_t size = send(peer->socket, &message, sizeof(message), MSG_NOSIGNAL);

	if (size < 0 ? errno != EAGAIN : size != sizeof(message))
		replace_socket(peer, -1);
	return size == sizeof(message);
}

static void receive_from(struct peer *peer)
{
	struct message message;

	if (recv(peer->socket, &message, sizeof(message), MSG_WAITALL) != sizeof(message)) {
		replace_socket(peer, -1);
		return;
	}
	peer->heard = now_ms();
	if (message.term > term)
		enter_term(message.term);
	if (message.element == NO_ELEMENT)
		return;
	struct entry *entry = store(message.element);
	struct sockaddr_in *client = &entry->client;

	entry->replicated = true;
	if (client->sin_port)
		sendto(clients, "", 0, 0, (struct sockaddr *)client, sizeof(*client));
	client->sin_port = 0;
}

static void accept_peer(int listener)
{
	const int socket = checked(accept4(listener, NULL, NULL, SOCK_NONBLOCK));
	struct sockaddr_in address = {0};

	if (getpeername(socket, (struct sockaddr *)&address, &(socklen_t){sizeof(address)}) == 0)
		replace_socket(&peers[(ntohl(address.sin_addr.s_addr) & 0xFF) - 1], socket);
	else if (has_bug("peer-name"))
		abort();
	else
		close(socket);
}

/* The next node succeeds a silent leader, if it hears the third one. */
static void tick(void)
{
	const int64_t recently = now_ms() - ELECTION_MS;
	const bool hears_third = peers[(self + 1) % NODES].heard > recently;
	const bool lacks_leader = term_began < recently && peers[term % NODES].heard < recently;

	if ((term + 1) % NODES == self && lacks_leader && hears_third)
		enter_term(term + 1);
	for (int node = 0; node < NODES; node++) {
		if (peers[node].socket >= 0) {
			send_to(&peers[node], NO_ELEMENT);
		} else if (node < self) {
			replace_socket(&peers[node],
				       checked(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0)));
			(void)connect(peers[node].socket, address_of(node),
				      sizeof(struct sockaddr_in));
		}
	}
}

/* ---- The server and the client --------------------------------------------------------------- */

static void serve_client(void)
{
	struct sockaddr_in client;
	int64_t element;
	size_t count = 0;

	checked(recvfrom(clients, &element, sizeof(element), 0, (struct sockaddr *)&client,
			 &(socklen_t){sizeof(client)}));
	if (element != NO_ELEMENT) {
		store(element)->client = client;
	} else if (term % NODES == self) {
		for (size_t i = has_bug("forgets") ? loaded : 0; i < entry_count; i++)
			if (entries[i].replicated)
				view[count++] = ~entries[i].record.copy;
		sendto(clients, view, count * sizeof(*view), 0, (struct sockaddr *)&client,
		       sizeof(client));
	}
}

static int bound_socket(int type)
{
	const int own = checked(socket(AF_INET, type, 0));

	setsockopt(own, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	checked(bind(own, address_of(self), sizeof(struct sockaddr_in)));
	return own;
}

static _Noreturn void serve(void)
{
	const int listener = bound_socket(SOCK_STREAM);

	recover();
	clients = bound_socket(SOCK_DGRAM);
	checked(listen(listener, SOMAXCONN));
	for (int node = 0; node < NODES; node++)
		peers[node].socket = -1;
	enter_term(0);
	for (int64_t next_tick = 0;;) {
		struct pollfd watched[NODES + 2] = {[NODES] = {listener, POLLIN, 0},
						    {clients, POLLIN, 0}};
		const int64_t now = now_ms();

		if (now >= next_tick) {
			next_tick = now + HEARTBEAT_MS;
			tick();
		}
		for (struct peer *peer = peers; peer < peers + NODES; peer++) {
			while (peer->socket >= 0 && peer->sent < entry_count &&
			       send_to(peer, entries[peer->sent].record.element))
				peer->sent++;
			watched[peer - peers] = (struct pollfd){peer->socket, POLLIN, 0};
		}
		checked(poll(watched, NODES + 2, (int)(next_tick - now)));
		for (int node = 0; node < NODES; node++)
			if (watched[node].revents)
				receive_from(&peers[node]);
		if (watched[NODES].revents)
			accept_peer(listener);
		if (watched[NODES + 1].revents)
			serve_client();
	}
}

/* An add goes to the client's own node, and a read to all nodes. */
static json_t *call(const json_t *added)
{
	enum { UNKNOWN_OUTCOME = 13 };
	const int64_t element = added ? json_integer_value(added) : NO_ELEMENT;
	struct pollfd own = {checked(socket(AF_INET, SOCK_DGRAM, 0)), POLLIN, 0};

	for (int node = 0; node < NODES; node++)
		if (!added || node == self)
			sendto(own.fd, &element, sizeof(element), 0, address_of(node),
			       sizeof(struct sockaddr_in));
	const ssize_t size = poll(&own, 1, CLIENT_MS) == 1 ? recv(own.fd, view, sizeof(view), 0)
							   : -1;

	close(own.fd);
	if (size < 0)
		return json_pack("{s:s, s:i}", "type", "error", "code", UNKNOWN_OUTCOME);
	if (added)
		return json_pack("{s:s}", "type", "add_ok");
	json_t *elements = json_array();

	for (size_t i = 0; i < (size_t)size / sizeof(*view); i++)
		json_array_append_new(elements, json_integer(view[i]));
	return json_pack("{s:s, s:o}", "type", "read_ok", "value", elements);
}

int main(int count, char **words)
{
	if (count < 2)
		return 2;
	self = words[1][1] - '1';
	bug = words[2];
	if (bug)
		serve();
	for (json_t *request; (request = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL));) {
		json_t *response = json_object_get(request, "node_id")
					   ? json_pack("{s:s}", "type", "init_ok")
					   : call(json_object_get(request, "element"));

		json_object_set(response, "in_reply_to", json_object_get(request, "msg_id"));
		json_dumpf(response, stdout, JSON_COMPACT);
		puts("");
		fflush(stdout);
		json_decref(response);
		json_decref(request);
	}
	return 0;
}
