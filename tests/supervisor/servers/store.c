/*
 * A key-value server of one node, with several ways to store a value and a bug for each.
 *
 *     store METHOD [BUG]
 *
 * It serves GET /KEY and PUT /KEY on port 8080, one request at a time. Keys and values are numbers,
 * and each key has a file. It exits if a call fails, unless the bug is `retry` or `ignored-error`.
 */
#include <fcntl.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PORT = 8080, SECTOR = 512, PAGE = 4096, RECORD = 3000, CONNECTIONS = 64 };

static const char *method, *bug = "";
static int directory;

static bool is(const char *setting, const char *name)
{
	return strcmp(setting, name) == 0;
}

static int checked(long result)
{
	if (result >= 0)
		return (int)result;
	perror("store");
	exit(1);
}

static void sync_or_exit(int fd)
{
	int result;

	while ((result = fsync(fd)) != 0 && is(bug, "retry"))
		continue;
	checked(result);
}

static void sync_file(int fd)
{
	if (is(bug, "ignored-error"))
		fsync(fd);
	else if (!is(bug, "no-file-sync"))
		sync_or_exit(fd);
}

/* Two bugs rely on the file system to commit the directory together with another file. */
static void sync_directory(void)
{
	if (is(bug, "overwrite-instead") || is(bug, "append-instead")) {
		int fd = checked(
			open("log", O_WRONLY | O_CREAT | (*bug == 'a' ? O_APPEND : 0), 0600));
		checked(write(fd, "", 1));
		checked(fdatasync(fd));
		close(fd);
	} else if (!is(bug, "no-directory-sync")) {
		sync_or_exit(directory);
	}
}

/* Opens a key's file. A new one has room for three sectors. */
static int open_key(const char *name, int flags)
{
	int fd = checked(open(name, O_RDWR | O_CREAT | flags, 0600));

	if (lseek(fd, 0, SEEK_END) < 3 * SECTOR) {
		checked(ftruncate(fd, 3 * SECTOR));
		sync_or_exit(fd);
		sync_directory();
	}
	return fd;
}

/* Returns the sector that holds the value. With `slots`, the first sector names it. */
static char current_sector(int fd)
{
	char sector = 0;

	if (is(method, "slots"))
		checked(pread(fd, &sector, 1, 0));
	return sector;
}

static void put_by_rename(const char *name, const char *record)
{
	int fd = checked(open("new", O_WRONLY | O_CREAT | O_TRUNC, 0600));

	checked(write(fd, record, SECTOR));
	sync_file(fd);
	close(fd);
	if (is(bug, "unlink-first"))
		unlink(name);
	checked(rename("new", name));
	sync_directory();
}

/* Writes the unused slot, and then makes it the current one. */
static void put_in_slot(int fd, const char *record)
{
	char slot = current_sector(fd) == 1 ? 2 : 1;

	checked(pwrite(fd, record, SECTOR, slot * SECTOR));
	if (!is(bug, "write-order"))
		sync_file(fd);
	checked(pwrite(fd, &slot, 1, 0));
	sync_file(fd);
}

/* Returns the offset of the last complete record of a log. */
static off_t last_record(int fd)
{
	return (lseek(fd, 0, SEEK_END) / RECORD - 1) * RECORD;
}

/* The value is at the end of its record, so a partial record has none. */
static void put_in_log(int fd, const char *value)
{
	char record[RECORD] = "";

	memcpy(record + RECORD - SECTOR, value, SECTOR);
	if (checked(pwrite(fd, record, RECORD, last_record(fd) + RECORD)) < RECORD &&
	    !is(bug, "short-write"))
		exit(1);
	sync_file(fd);
}

/* Also marks a new page at the end of the file, for which the bug `sparse` reserves no space. */
static void put_through_mapping(int fd, const char *record)
{
	size_t size = (size_t)lseek(fd, 0, SEEK_END) + PAGE;

	checked(is(bug, "sparse") ? ftruncate(fd, (off_t)size) : fallocate(fd, 0, 0, (off_t)size));
	char *mapping = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	checked(mapping == MAP_FAILED ? -1 : 0);
	mapping[size - 1] = 1;
	memcpy(mapping, record, SECTOR);
	checked(msync(mapping, SECTOR, is(bug, "no-file-sync") ? MS_ASYNC : MS_SYNC));
	munmap(mapping, size);
}

static void put(const char *name, unsigned long value)
{
	char record[SECTOR] = "";
	bool synchronous = is(method, "dsync") && !is(bug, "no-file-sync");

	snprintf(record, sizeof(record), is(method, "version-2") ? "0x%lx" : "%lu", value);
	if (is(method, "rename")) {
		put_by_rename(name, record);
		return;
	}
	int fd = open_key(name, synchronous ? O_DSYNC : 0);
	if (is(method, "slots")) {
		put_in_slot(fd, record);
	} else if (is(method, "log")) {
		put_in_log(fd, record);
	} else if (is(method, "mapping")) {
		put_through_mapping(fd, record);
	} else {
		/* A synchronous write covers no other page. */
		int writer = is(bug, "other-page") ? checked(open(name, O_WRONLY))
						   : checked(dup(fd));
		checked(pwrite(writer, record, SECTOR, 0));
		close(writer);
		if (is(bug, "other-page"))
			checked(pwrite(fd, "c", 1, 8 * SECTOR));
		if (!synchronous)
			sync_file(fd);
	}
	close(fd);
}

static bool get(const char *name, unsigned long *value)
{
	char record[SECTOR + 1] = "";
	int fd = open(name, O_RDONLY);

	if (fd < 0)
		return false;
	char sector = current_sector(fd);
	if (is(method, "log") && last_record(fd) >= 0)
		checked(pread(fd, record, SECTOR, last_record(fd) + RECORD - SECTOR));
	else if (sector || !is(method, "slots"))
		checked(pread(fd, record, SECTOR, sector * SECTOR));
	close(fd);
	/* Version 2 writes hexadecimal numbers, and must still read the decimal ones. */
	*value = strtoul(record, NULL, is(bug, "new-format-only") ? 16 : 0);
	return record[0] != '\0';
}

/* The bug `garbage` damages every value that is read, and `late-garbage` all but the first. */
static bool corrupts(void)
{
	static unsigned reads;

	return is(bug, "garbage") || (is(bug, "late-garbage") && reads++);
}

/* Serves one request. Returns false at the end of the connection. */
static bool serve(int connection)
{
	char request[1024] = "", name[32], body[32] = "";
	const char *end = NULL;
	size_t size = 0, expected = 0;
	unsigned long value;

	while (!end || request + size < end + 4 + expected) {
		ssize_t more = read(connection, request + size, sizeof(request) - 1 - size);
		if (more <= 0)
			return false;
		size += (size_t)more;
		end = strstr(request, "\r\n\r\n");
		const char *length = strcasestr(request, "Content-Length:");
		expected = length ? strtoul(strchr(length, ':') + 1, NULL, 10) : 0;
	}
	snprintf(name, sizeof(name), "key-%lu", strtoul(strchr(request, '/') + 1, NULL, 10));
	bool found = true;
	if (request[0] == 'P')
		put(name, strtoul(end + 4, NULL, 10));
	else if ((found = get(name, &value)))
		snprintf(body, sizeof(body), corrupts() ? "?%lu" : "%lu", value);
	size = (size_t)snprintf(request, sizeof(request),
				"HTTP/1.1 %s\r\nContent-Length: %zu\r\n\r\n%s",
				found ? "200 OK" : "404 Not Found", strlen(body), body);
	return send(connection, request, size, MSG_NOSIGNAL) > 0;
}

int main(int argc, char **argv)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	struct pollfd watched[CONNECTIONS] = {
		{checked(socket(AF_INET, SOCK_STREAM, 0)), POLLIN, 0}};
	nfds_t count = 1;

	method = argc > 1 ? argv[1] : "overwrite";
	bug = argc > 2 ? argv[2] : "";
	directory = checked(open(".", O_RDONLY));
	/* After a process crash, the files may hold unsynced values, which no client may read. */
	checked(syncfs(directory));
	checked(setsockopt(watched[0].fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int)));
	checked(bind(watched[0].fd, (struct sockaddr *)&address, sizeof(address)));
	checked(listen(watched[0].fd, CONNECTIONS));
	for (;;) {
		checked(poll(watched, count, -1));
		for (nfds_t i = count; i-- > 1;)
			if (watched[i].revents && !serve(watched[i].fd)) {
				close(watched[i].fd);
				watched[i] = watched[--count];
			}
		if (watched[0].revents && count < CONNECTIONS)
			watched[count++] = (struct pollfd){
				checked(accept(watched[0].fd, NULL, NULL)), POLLIN, 0};
	}
}
