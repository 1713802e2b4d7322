/*
 * A key-value server of one node, with a log and a snapshot. Each bug is in its recovery.
 *
 *     journal [BUG]
 *
 * It serves GET /KEY and PUT /KEY on port 8080, one connection at a time. At each start, it moves
 * the records of the log into a new snapshot. It exits if a call fails, unless the bug ignores
 * that.
 */
#include <fcntl.h>
#include <netinet/in.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 8080, KEYS = 1 << 17, VALUE_MAX = 1 << 16, MAGIC = 0x6a6f7572 };

struct header {
	unsigned magic, key, size, checksum;
};

static const char *bug = "";
static char *values[KEYS];
static unsigned key_end;

static bool has_bug(const char *name)
{
	return strcmp(bug, name) == 0;
}

/* Exits after a failure, unless the server has the bug `ignored`. */
static void require(bool succeeded, const char *ignored)
{
	if (succeeded || (ignored && has_bug(ignored)))
		return;
	perror("journal");
	exit(1);
}

static unsigned checksum(unsigned key, const char *value, unsigned size)
{
	while (size--)
		key = key * 31 + (unsigned char)*value++;
	return key;
}

static void set(unsigned key, const char *value, unsigned size)
{
	values[key] = memcpy(realloc(values[key], size + 1), value, size);
	values[key][size] = '\0';
	key_end = key < key_end ? key_end : key + 1;
}

static bool append(int file, unsigned key)
{
	static char record[sizeof(struct header) + VALUE_MAX];
	const unsigned size = (unsigned)strlen(values[key]);
	const struct header header = {MAGIC, key, size, checksum(key, values[key], size)};

	memcpy(record, &header, sizeof(header));
	memcpy(record + sizeof(header), values[key], size);
	return write(file, record, sizeof(header) + size) == (ssize_t)(sizeof(header) + size);
}

static bool reads_all(int file, void *bytes, size_t size)
{
	const ssize_t count = read(file, bytes, size);

	require(count >= 0, "ignored-read");
	return (size_t)count == size;
}

/* Applies the records before the first invalid one. */
static void load(int file)
{
	static char value[VALUE_MAX];
	struct header header;

	while (reads_all(file, &header, sizeof(header)) && header.magic == MAGIC &&
	       header.key < KEYS && header.size <= VALUE_MAX &&
	       reads_all(file, value, header.size) &&
	       (has_bug("only-length") ||
		header.checksum == checksum(header.key, value, header.size)))
		set(header.key, value, header.size);
}

static void empty_log(int log)
{
	require(ftruncate(log, 0) == 0, "ignored-truncate");
	require(fsync(log) == 0, NULL);
}

/* Returns the log. */
static int recover(void)
{
	const int directory = open(".", O_RDONLY), old = open("snapshot", O_RDONLY);
	const int log = open("log", O_RDWR | O_CREAT | O_APPEND, 0600);
	const int next = open("next", O_WRONLY | O_CREAT | O_TRUNC, 0600);

	/* After a crash, the log may have unsynced records. The snapshot must not get ahead of it.
	 */
	require(directory >= 0 && log >= 0 && next >= 0 && fsync(log) == 0, NULL);
	if (old >= 0)
		load(old);
	load(log);
	for (unsigned key = 0; key < key_end; key++)
		require(!values[key] || append(next, key), "ignored-write");
	require(fsync(next) == 0, "ignored-sync");
	if (has_bug("early-truncate"))
		empty_log(log);
	require(rename("next", "snapshot") == 0, "ignored-rename");
	require(fsync(directory) == 0, NULL);
	empty_log(log);
	return log;
}

static void serve(int connection, int log)
{
	static char text[2 * VALUE_MAX];
	const char *end = NULL;
	size_t size = 0, expected = 0;

	while (!end || text + size < end + 4 + expected) {
		const ssize_t more = read(connection, text + size, sizeof(text) - 1 - size);

		if (more <= 0)
			return;
		text[size += (size_t)more] = '\0';
		end = strstr(text, "\r\n\r\n");
		const char *length = strcasestr(text, "Content-Length:");

		expected = length ? strtoul(strchr(length, ':') + 1, NULL, 10) : 0;
	}
	const unsigned key = (unsigned)strtoul(strchr(text, '/') + 1, NULL, 10) % KEYS;
	const bool writes = text[0] == 'P';

	if (writes) {
		set(key, end + 4, (unsigned)expected);
		require(append(log, key) && fsync(log) == 0, NULL);
	}
	const char *body = values[key] && !writes ? values[key] : "";

	size = (size_t)snprintf(text, sizeof(text),
				"HTTP/1.1 %s\r\nConnection: close\r\nContent-Length: %zu\r\n\r\n%s",
				values[key] ? "200 OK" : "404 Not Found", strlen(body), body);
	send(connection, text, size, MSG_NOSIGNAL);
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	const int listener = socket(AF_INET, SOCK_STREAM, 0);

	bug = argc > 1 ? argv[1] : "";
	const int log = recover();

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	require(bind(listener, (struct sockaddr *)&address, sizeof(address)) == 0, NULL);
	require(listen(listener, 1024) == 0, NULL);
	for (;;) {
		const int connection = accept(listener, NULL, NULL);

		require(connection >= 0, NULL);
		serve(connection, log);
		close(connection);
	}
}
