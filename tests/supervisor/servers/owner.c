/*
 * A key-value store whose data lives on one node, the owner, and the operator's tool for it.
 *
 *     owner serve BUG [first]        The server. `first` makes a new node the owner.
 *     owner compact                  Removes overwritten values from the local server's log.
 *     owner leave SELF MEMBER...     Hands the local data, if any, to the first other member.
 *
 * BUG is `none`, `compact` (the oldest value of a key survives) or `leave` (the last write is not
 * handed over). Each connection carries one HTTP request.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 8080, RECORDS_MAX = 2000, HEAD_MAX = 1000 };
enum role { FOLLOWER, OWNER, LEAVING };

static struct state {
	long epoch, role, count;
	struct record {
		long key, value;
	} records[RECORDS_MAX];
} state;
static const char *bug;

static int checked(long result)
{
	if (result >= 0)
		return (int)result;
	perror("owner");
	exit(1);
}

static size_t size_of(const struct state *of)
{
	return (size_t)((const char *)&of->records[of->count] - (const char *)of);
}

/* Returns false if the data ends early. */
static bool read_state(int fd, struct state *into)
{
	into->count = 0;
	for (size_t size = 0; size < size_of(into);) {
		ssize_t got = read(fd, (char *)into + size, size_of(into) - size);

		if (got <= 0)
			return false;
		size += (size_t)got;
	}
	return true;
}

static void save(void)
{
	int file = checked(open("new", O_WRONLY | O_CREAT | O_TRUNC, 0600));
	int folder = checked(open(".", O_RDONLY));

	checked(write(file, &state, size_of(&state)));
	checked(fsync(file));
	checked(rename("new", "state"));
	checked(fsync(folder));
	close(file);
	close(folder);
}

/* Returns the last record of a key among the first `count`, or NULL. */
static struct record *find(long key, long count)
{
	while (count-- > 0)
		if (state.records[count].key == key)
			return &state.records[count];
	return NULL;
}

static void compact(bool keeps_oldest)
{
	long kept = 0;

	for (long i = 0; i < state.count; i++) {
		struct record *earlier = find(state.records[i].key, kept);

		if (!earlier)
			state.records[kept++] = state.records[i];
		else if (!keeps_oldest)
			*earlier = state.records[i];
	}
	state.count = kept;
}

/* ---- The server ------------------------------------------------------------------------------ */

static void respond(int peer, int status, long value)
{
	char body[32] = "";

	if (value)
		snprintf(body, sizeof(body), "%ld", value);
	dprintf(peer, "HTTP/1.1 %d -\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s", status,
		strlen(body), body);
}

/* The path is /KEY for a read, and /KEY/VALUE for a write. */
static void serve_client(int peer, const char *path)
{
	char *end;
	long key = strtol(path + 1, &end, 10);
	const struct record *record = find(key, state.count);

	if (state.role != OWNER) {
		respond(peer, 503, 0);
	} else if (*end != '/') {
		respond(peer, record ? 200 : 404, record ? record->value : 0);
	} else {
		if (state.count == RECORDS_MAX)
			compact(false);
		state.records[state.count++] = (struct record){key, strtol(end + 1, NULL, 10)};
		save();
		respond(peer, 200, 0);
	}
}

/* Each request of the tool is safe to repeat, and gets the state as its response. */
static void serve_tool(int peer, const char *request)
{
	static struct state offered;

	if (strncmp(request, "compact", strlen("compact")) == 0) {
		compact(strcmp(bug, "compact") == 0);
	} else if (strncmp(request, "freeze", strlen("freeze")) == 0 && state.role == OWNER) {
		state.role = LEAVING;
		state.epoch++;
		state.count -= state.count && strcmp(bug, "leave") == 0;
	} else if (strncmp(request, "adopt", strlen("adopt")) == 0) {
		if (!read_state(peer, &offered))
			return;
		if (offered.epoch > state.epoch) {
			state = offered;
			state.role = OWNER;
		}
	}
	save();
	send(peer, &state, size_of(&state), MSG_NOSIGNAL);
}

static void serve_connection(int peer)
{
	char head[HEAD_MAX] = "";
	struct timeval patience = {0, 50000};

	setsockopt(peer, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof(patience));
	for (size_t size = 0; !strstr(head, "\r\n\r\n");) {
		/* A state may follow the request of the tool, which starts in lower case. */
		size_t most = head[0] >= 'A' && head[0] <= 'Z' ? sizeof(head) - 1 - size : 1;
		ssize_t got = read(peer, head + size, most);

		if (got <= 0)
			return;
		size += (size_t)got;
	}
	if (strchr(head, '/'))
		serve_client(peer, strchr(head, '/'));
	else
		serve_tool(peer, head);
}

static _Noreturn void serve(bool is_first)
{
	const struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	int listener = checked(socket(AF_INET, SOCK_STREAM, 0)), file = open("state", O_RDONLY);

	if (file < 0)
		state.role = is_first ? OWNER : FOLLOWER;
	else if (!read_state(file, &state))
		abort();
	save(); /* The last process may have ended before its sync. */
	signal(SIGPIPE, SIG_IGN);
	checked(setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
	checked(bind(listener, (const struct sockaddr *)&address, sizeof(address)));
	checked(listen(listener, SOMAXCONN));
	for (;;) {
		int peer = checked(accept(listener, NULL, NULL));

		serve_connection(peer);
		close(peer);
	}
}

/* ---- The tool -------------------------------------------------------------------------------- */

static void call(const char *host, const char *request)
{
	const struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr = {inet_addr(host)}};
	int server = checked(socket(AF_INET, SOCK_STREAM, 0));

	checked(connect(server, (const struct sockaddr *)&address, sizeof(address)));
	checked(dprintf(server, "%s\r\n\r\n", request));
	if (strcmp(request, "adopt") == 0)
		checked(write(server, &state, size_of(&state)));
	if (!read_state(server, &state))
		exit(1);
}

int main(int argc, char **argv)
{
	if (strcmp(argv[1], "serve") == 0) {
		bug = argv[2];
		serve(argc > 3);
	}
	call("127.0.0.1", strcmp(argv[1], "leave") == 0 ? "freeze" : "compact");
	if (strcmp(argv[1], "leave") == 0 && state.role == LEAVING)
		call(argv[strcmp(argv[2], argv[3]) == 0 ? 4 : 3], "adopt");
	return 0;
}
