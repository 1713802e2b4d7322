/*
 * A replicated register after Attiya, Bar-Noy and Dolev, for the tests of damaged files.
 *
 *     replica ID BUG ADDRESS...
 *
 * A child process serves GET /KEY and PUT /KEY on port 8080. Its parent keeps the data in one file
 * with a checksum, which it reads at its start. It exits if that file is damaged, except with these
 * bugs:
 *
 *     no-checksum   uses the damaged data
 *     start-empty   starts without data, also after a read error
 *     hang          never starts, and does not exit either
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { CLIENT_PORT = 8080, PEER_PORT = 7000, KEYS = 64, NODES = 8, RETRY_MS = 10, TRIES = 3 };

struct version {
	uint64_t stamp, value;
};
struct message {
	uint64_t round, key, node;
	struct version version;
};
static struct {
	struct version keys[KEYS];
	uint64_t checksum;
} state;

static uint64_t id, rounds;
static int node_count;
static char **addresses;

static int checked(long result)
{
	if (result >= 0)
		return (int)result;
	perror("replica");
	exit(1);
}

static uint64_t checksum(void)
{
	uint64_t sum = 1;

	for (size_t i = 0; i < sizeof(state.keys); i++)
		sum = sum * 1000003 + ((const unsigned char *)state.keys)[i];
	return sum;
}

static void load(const char *bug)
{
	int fd = open("state", O_RDONLY);

	if (fd < 0 && errno == ENOENT)
		return;
	bool intact = read(checked(fd), &state, sizeof(state)) == sizeof(state) &&
		      state.checksum == checksum();

	close(fd);
	if (intact || strcmp(bug, "no-checksum") == 0)
		return;
	fputs("the state is corrupt\n", stderr);
	if (strcmp(bug, "hang") == 0)
		pause();
	if (strcmp(bug, "start-empty") != 0)
		abort();
	memset(&state, 0, sizeof(state));
}

static void save(int directory)
{
	int fd = checked(open("new", O_WRONLY | O_CREAT | O_TRUNC, 0600));

	state.checksum = checksum();
	checked(write(fd, &state, sizeof(state)) == sizeof(state) ? 0 : -1);
	checked(fsync(fd));
	close(fd);
	checked(rename("new", "state"));
	checked(fsync(directory));
}

static int bound(int type, uint16_t port)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
	int fd = checked(socket(AF_INET, type, 0));

	checked(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
	checked(bind(fd, (struct sockaddr *)&address, sizeof(address)));
	return fd;
}

/* Stores each newer version, and responds with the newest one. */
static void serve_peers(int directory)
{
	for (int fd = bound(SOCK_DGRAM, PEER_PORT);;) {
		struct sockaddr_in from;
		struct message message;

		checked(recvfrom(fd, &message, sizeof(message), 0, (struct sockaddr *)&from,
				 &(socklen_t){sizeof(from)}));
		if (message.version.stamp > state.keys[message.key].stamp) {
			state.keys[message.key] = message.version;
			save(directory);
		}
		message.version = state.keys[message.key];
		message.node = id;
		sendto(fd, &message, sizeof(message), 0, (struct sockaddr *)&from, sizeof(from));
	}
}

/* Sends a version to all nodes, and replaces it with the newest one that a majority has. */
static bool exchange(int fd, uint64_t key, struct version *version)
{
	const struct message request = {++rounds, key, id, *version};
	struct message response;
	unsigned heard = 0;

	for (int try = 0; try < TRIES; try++) {
		for (int i = 0; i < node_count; i++) {
			struct sockaddr_in to = {.sin_family = AF_INET,
						 .sin_port = htons(PEER_PORT),
						 .sin_addr.s_addr = inet_addr(addresses[i])};

			sendto(fd, &request, sizeof(request), 0, (struct sockaddr *)&to,
			       sizeof(to));
		}
		while (poll(&(struct pollfd){fd, POLLIN, 0}, 1, RETRY_MS << try) > 0) {
			if (recv(fd, &response, sizeof(response), 0) < 0 ||
			    response.round != rounds)
				continue;
			if (response.version.stamp > version->stamp)
				*version = response.version;
			heard |= 1U << response.node;
			if (2 * __builtin_popcount(heard) > node_count)
				return true;
		}
	}
	return false;
}

/* Returns the HTTP status. `value` is 0 for a read. */
static int perform(int fd, uint64_t key, uint64_t *value)
{
	struct version newest = {0};

	if (!exchange(fd, key, &newest))
		return 500;
	if (*value) /* Values are unique, so they break ties. */
		newest = (struct version){((newest.stamp >> 32) + 1) << 32 | (uint32_t)*value,
					  *value};
	*value = newest.value;
	return !exchange(fd, key, &newest) ? 500 : *value ? 200 : 404;
}

static void serve_client(int connection, int peers)
{
	char text[1024] = "", body[32];
	const char *end = NULL;

	for (size_t size = 0, expected = 0; !end || strlen(end + 4) < expected;) {
		ssize_t more = read(connection, text + size, sizeof(text) - 1 - size);

		if (more <= 0)
			return;
		size += (size_t)more;
		end = strstr(text, "\r\n\r\n");
		const char *length = strcasestr(text, "Content-Length:");

		expected = length ? strtoul(strchr(length, ':') + 1, NULL, 10) : 0;
	}
	/* Abandoned requests would delay the others until their clients give up too. */
	if (poll(&(struct pollfd){connection, POLLRDHUP, 0}, 1, 0) > 0)
		return;
	uint64_t value = strtoull(end + 4, NULL, 10);
	int status = perform(peers, strtoull(strchr(text, '/') + 1, NULL, 10) % KEYS, &value);
	int size = snprintf(body, sizeof(body), "%llu", (unsigned long long)value);

	size = snprintf(text, sizeof(text),
			"HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s",
			status, size, body);
	send(connection, text, (size_t)size, MSG_NOSIGNAL);
}

int main(int argc, char **argv)
{
	int directory = checked(open(".", O_RDONLY));

	if (argc < 4 || argc > 3 + NODES)
		return 2;
	id = strtoull(argv[1], NULL, 10);
	node_count = argc - 3;
	addresses = argv + 3;
	checked(getentropy(&rounds, sizeof(rounds)));
	load(argv[2]);
	save(directory); /* A crash may have left an unsynced version. */
	if (checked(fork()))
		serve_peers(directory);
	int peers = bound(SOCK_DGRAM, 0), listener = bound(SOCK_STREAM, CLIENT_PORT);

	for (checked(listen(listener, SOMAXCONN));;) {
		int connection = checked(accept(listener, NULL, NULL));

		serve_client(connection, peers);
		close(connection);
	}
}
