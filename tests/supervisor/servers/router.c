/*
 * A router in front of several instances of store.c. Key k is on shard k modulo their number.
 *
 *     router [--cache] HOST...
 *
 * The bug --cache repeats the last response to a read until this router gets a write. That is
 * correct only if there is one router.
 */
#include <netdb.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 8080, MESSAGE_MAX = 1024, CACHED_KEYS = 16, TIMEOUT_US = 200000 };

static char **shards;
static unsigned shard_count;
static bool caches;
static char cache[CACHED_KEYS][MESSAGE_MAX];

/* Reads one HTTP request or response. */
static bool receive(int connection, char message[MESSAGE_MAX])
{
	const char *end = NULL;
	size_t size = 0, body = 0;

	while (!end || message + size < end + 4 + body) {
		ssize_t more = read(connection, message + size, MESSAGE_MAX - 1 - size);

		if (more <= 0)
			return false;
		size += (size_t)more;
		message[size] = '\0';
		end = strstr(message, "\r\n\r\n");
		const char *length = strcasestr(message, "Content-Length:");

		body = length ? strtoul(strchr(length, ':') + 1, NULL, 10) : 0;
	}
	return true;
}

static bool transmit(int connection, const char *message)
{
	return send(connection, message, strlen(message), MSG_NOSIGNAL) > 0;
}

static bool forward(const char *host, const char *request, char response[MESSAGE_MAX])
{
	const struct addrinfo hints = {.ai_family = AF_INET, .ai_socktype = SOCK_STREAM};
	const struct timeval timeout = {.tv_usec = TIMEOUT_US};
	struct addrinfo *address;

	if (getaddrinfo(host, "8080", &hints, &address) != 0)
		abort();
	int shard = socket(AF_INET, SOCK_STREAM, 0);

	setsockopt(shard, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof(timeout));
	setsockopt(shard, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof(timeout));
	/* The store blocks on an incomplete request, so this one is sent in a single packet. */
	bool done = connect(shard, address->ai_addr, address->ai_addrlen) == 0 &&
		    transmit(shard, request) && receive(shard, response);

	close(shard);
	freeaddrinfo(address);
	return done;
}

static void *serve(void *argument)
{
	const int client = (int)(intptr_t)argument;
	char request[MESSAGE_MAX], response[MESSAGE_MAX];

	while (receive(client, request)) {
		unsigned long key = strtoul(strchr(request, '/') + 1, NULL, 10);
		bool reads = request[0] == 'G', cached = caches && key < CACHED_KEYS;

		if (cached && reads && cache[key][0])
			memcpy(response, cache[key], MESSAGE_MAX);
		else if (!forward(shards[key % shard_count], request, response))
			snprintf(response, MESSAGE_MAX,
				 "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n");
		else if (cached)
			snprintf(cache[key], MESSAGE_MAX, "%s", reads ? response : "");
		if (!transmit(client, response))
			break;
	}
	close(client);
	return NULL;
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	int listener = socket(AF_INET, SOCK_STREAM, 0);

	caches = argc > 1 && strcmp(argv[1], "--cache") == 0;
	shards = argv + 1 + caches;
	shard_count = (unsigned)(argc - 1 - caches);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (!shard_count || bind(listener, (struct sockaddr *)&address, sizeof(address)) != 0 ||
	    listen(listener, SOMAXCONN) != 0)
		return 1;
	for (;;) {
		intptr_t client = accept(listener, NULL, NULL);
		pthread_t thread;

		if (client >= 0 && pthread_create(&thread, NULL, serve, (void *)client) == 0)
			pthread_detach(thread);
	}
}
