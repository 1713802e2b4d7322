/*
 * Prints what a program sees of the faults of its process and files. Times are in milliseconds
 * since its start.
 *
 *     observer syncs            syncs the files `a` and `b` in two processes, and prints slow syncs
 *     observer listen           prints each gap in its own time, and the bytes that arrived in it
 *     observer connect ADDRESS  connects and sends 100 bytes, and prints when they are acknowledged
 *     observer reads            reads a synced page, a dirty page, a hole and a mapping
 *
 * The last two act once, after 300 ms.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <linux/sockios.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

enum { PORT = 7000, PAGE = 4096, SLOW_MS = 100, STEP_US = 10000, ACTION_US = 300000 };

static int checked(long result)
{
	if (result >= 0)
		return (int)result;
	perror("observer");
	exit(1);
}

static long now(void)
{
	static long start;
	struct timespec time;

	clock_gettime(CLOCK_MONOTONIC, &time);
	long milliseconds = time.tv_sec * 1000 + time.tv_nsec / 1000000;

	start = start ? start : milliseconds;
	return milliseconds - start;
}

static void sync_forever(const char *name)
{
	for (int fd = checked(open(name, O_WRONLY | O_CREAT, 0600));; usleep(STEP_US)) {
		long start = now();

		checked(write(fd, "x", 1));
		checked(fdatasync(fd));
		if (now() - start > SLOW_MS)
			printf("a sync of %s lasted until %ld0\n", name, (now() + 5) / 10);
	}
}

static void listen_forever(void)
{
	struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
	int listener = checked(socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
	char bytes[PAGE];

	checked(bind(listener, (struct sockaddr *)&address, sizeof(address)));
	checked(listen(listener, 1));
	for (long before = now();; before = now()) {
		checked(usleep(STEP_US));
		if (now() - before < SLOW_MS)
			continue;
		int connection = accept(listener, NULL, NULL);

		printf("continued at %ld0 with %ld bytes\n", (now() + 5) / 10,
		       connection < 0 ? 0 : (long)recv(connection, bytes, PAGE, MSG_DONTWAIT));
	}
}

static void connect_once(const char *host)
{
	struct sockaddr_in address = {
		.sin_family = AF_INET, .sin_port = htons(PORT), .sin_addr.s_addr = inet_addr(host)};
	int fd = checked(socket(AF_INET, SOCK_STREAM, 0));

	usleep(ACTION_US);
	checked(connect(fd, (struct sockaddr *)&address, sizeof(address)));
	checked(write(fd, (char[100]){0}, 100));
	for (int unacknowledged = 1; unacknowledged; usleep(STEP_US))
		checked(ioctl(fd, SIOCOUTQ, &unacknowledged));
	printf("acknowledged at %ld00\n", now() / 100);
}

static void show_read(const char *what, int fd, size_t pages, off_t page)
{
	char bytes[3 * PAGE];
	ssize_t size = pread(fd, bytes, pages * PAGE, page * PAGE);

	printf("%s: %zd%s\n", what, size, size < 0 && errno == EIO ? " EIO" : "");
}

static void read_once(void)
{
	int fd = checked(open("data", O_RDWR | O_CREAT, 0600));

	checked(pwrite(fd, "synced", 6, 2 * PAGE));
	checked(fallocate(fd, 0, 3 * PAGE, PAGE));
	checked(fsync(fd));
	checked(pwrite(fd, "dirty", 5, PAGE));
	const char *mapping = mmap(NULL, 3 * PAGE, PROT_READ, MAP_SHARED, fd, 0);

	usleep(ACTION_US);
	show_read("hole", fd, 1, 0);
	show_read("dirty", fd, 1, 1);
	show_read("clean", fd, 1, 2);
	show_read("all", fd, 3, 0);
	show_read("preallocated", fd, 1, 3);
	show_read("end", fd, 1, 4);
	printf("mapping: \"%s\"\n", mapping + 2 * PAGE);
}

int main(int argc, char **argv)
{
	setvbuf(stdout, NULL, _IOLBF, 0);
	now();
	if (argc == 3)
		connect_once(argv[2]);
	else if (argc == 2 && strcmp(argv[1], "syncs") == 0)
		sync_forever(checked(fork()) ? "a" : "b");
	else if (argc == 2 && strcmp(argv[1], "listen") == 0)
		listen_forever();
	else
		read_once();
	return pause();
}
