/*
 * A key-value server over HTTP. n1 keeps the values in memory, and the other nodes redirect to it.
 * The arguments are those of flaw.h, and then the node's number.
 */
#include <netinet/in.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/selftest/programs/flaw.h"

enum { PORT = 8000, KEYS = 1024, SOCKETS = 1000, PATH_SIZE = 100 };

/* The path is /OPERATION/KEY/VALUE/EXPECTED. */
struct request {
	int socket;
	char path[PATH_SIZE];
};

static long node, values[KEYS];
static struct request held = {.socket = -1};
static bool confirms_cas = true;

static void respond(const struct request *request, int status, const char *body)
{
	dprintf(request->socket, "HTTP/1.1 %d -\r\nContent-Length: %zu\r\n\r\n%s", status,
		strlen(body), body);
}

static void redirect(const struct request *request, long to)
{
	dprintf(request->socket,
		"HTTP/1.1 307 -\r\nLocation: http://n%ld:%d%s\r\nContent-Length: 0\r\n\r\n", to,
		PORT, request->path);
}

static void execute(const struct request *request)
{
	char *rest = (char *)strchr(request->path + 1, '/'), text[PATH_SIZE] = "";
	long *stored = &values[strtol(rest + 1, &rest, 10) % KEYS];

	if (node != 1) {
		redirect(request, 1);
		return;
	}
	if (request->path[1] == 'r') {
		snprintf(text, sizeof(text), "%ld", *stored);
		respond(request, *stored ? 200 : 404, text);
		return;
	}
	long value = strtol(rest + 1, &rest, 10);
	bool matches = !*rest || strtol(rest + 1, NULL, 10) == *stored;

	if (matches)
		*stored = value;
	respond(request, !matches ? 409 : *rest && !confirms_cas ? 500 : 200, "");
}

/* Reads the file `data`, which the tests fill with the letter a. */
static bool is_intact(void)
{
	FILE *file = fopen("data", "r");
	bool intact = file && fgetc(file) == 'a';

	if (file)
		fclose(file);
	return intact;
}

/* A flaw whose name starts with `damage-` applies only if the file is damaged. */
static void serve(char **words, const struct request *request)
{
	char operation[PATH_SIZE] = "";

	sscanf(request->path, "/%99[a-z]", operation);
	const char *flaw = flaw_of_request(words, node, operation);

	if (strncmp(flaw, "damage-", strlen("damage-")) == 0)
		flaw = is_intact() ? "none" : flaw + strlen("damage-");
	if (strcmp(flaw, "exits") == 0)
		exit(1);
	if (held.socket >= 0)
		execute(&held);
	held.socket = -1;
	confirms_cas = strcmp(flaw, "unconfirmed") != 0;
	if (strcmp(flaw, "refuses") == 0)
		respond(request, 503, "read-only");
	else if (strcmp(flaw, "errs") == 0)
		respond(request, 500, "out of order");
	else if (strcmp(flaw, "circles") == 0)
		redirect(request, node % 3 + 1);
	else if (strcmp(flaw, "closes") == 0)
		shutdown(request->socket, SHUT_RDWR);
	else if (strcmp(flaw, "holds") == 0)
		held = *request;
	else if (strcmp(flaw, "drops") != 0)
		execute(request);
}

/* A request has no body. Returns false if the client has gone. */
static bool receive(char **words, int socket)
{
	struct request request = {.socket = socket};
	char text[1000] = "";

	while (!strstr(text, "\r\n\r\n"))
		if (read(socket, text + strlen(text), sizeof(text) - 1 - strlen(text)) <= 0)
			return false;
	sscanf(text, "%*s %99s", request.path);
	serve(words, &request);
	return true;
}

int main(int argc, char **argv)
{
	struct sockaddr_in any = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	struct pollfd sockets[SOCKETS] = {{socket(AF_INET, SOCK_STREAM, 0), POLLIN, 0}};
	nfds_t count = 1;
	int on = 1;

	signal(SIGPIPE, SIG_IGN);
	if (argc != FLAW_WORDS + 2 ||
	    setsockopt(sockets[0].fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) ||
	    bind(sockets[0].fd, (struct sockaddr *)&any, sizeof(any)) ||
	    listen(sockets[0].fd, SOCKETS))
		return 1;
	node = strtol(argv[FLAW_WORDS + 1], NULL, 10);
	while (count < SOCKETS && poll(sockets, count, -1) > 0) {
		for (nfds_t i = count - 1; i > 0; i--) {
			if (!sockets[i].revents || receive(argv + 1, sockets[i].fd))
				continue;
			if (held.socket == sockets[i].fd)
				held.socket = -1;
			close(sockets[i].fd);
			sockets[i] = sockets[--count];
		}
		if (sockets[0].revents)
			sockets[count++] = (struct pollfd){accept(sockets[0].fd, 0, 0), POLLIN, 0};
	}
	return 1;
}
