/*
 * A supervised program that logs what it experiences: its arguments, environment, files and clocks,
 * and its traffic. Without arguments, it uses only the disk and the clocks.
 *
 * With arguments, it also sends datagrams to the other nodes, and accepts requests for HTTP, Redis,
 * Sentinel and ZooKeeper, to which it gives fixed responses. With the argument `dial`, it also
 * keeps a TCP connection to n1.
 */
#include <arpa/inet.h>
#include <dirent.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { HTTP = 7000, REDIS = 6379, SENTINEL = 26379, ZOOKEEPER = 2181, GOSSIP = 7001 };
enum { LISTENERS = 4, SOCKETS = 64, TICKS = 12, TICK_MS = 25, TEXT_SIZE = 1 << 14 };

static struct pollfd sockets[SOCKETS];
static int ports[SOCKETS] = {HTTP, REDIS, SENTINEL, ZOOKEEPER, GOSSIP};
static nfds_t used;
static char text[TEXT_SIZE];

static long microseconds(clockid_t clock)
{
	struct timespec now;

	clock_gettime(clock, &now);
	return now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Logs `size` bytes of `text` by their checksum. */
static void report(const char *what, long size)
{
	unsigned sum = 0;

	for (long i = 0; i < size; i++)
		sum = sum * 31 + (unsigned char)text[i];
	fprintf(stderr, "%s: size %ld, sum %u, at %ld, wall %ld\n", what, size, sum,
		microseconds(CLOCK_MONOTONIC), microseconds(CLOCK_REALTIME));
}

static void report_files(void)
{
	struct dirent **entries;
	int count = scandir(".", &entries, NULL, alphasort);

	for (int i = 0; i < count; i++)
		report(entries[i]->d_name,
		       read(open(entries[i]->d_name, O_RDONLY), text, sizeof(text)));
}

static void write_files(int tick)
{
	int file = open("data", O_WRONLY | O_APPEND | O_CREAT, 0600);

	memset(text, 'a' + tick, 1200);
	report("write", write(file, text, 1200));
	if (tick % 6 == 0)
		report("sync", fsync(file) + fsync(open(".", O_RDONLY)));
	close(file);
	snprintf(text, sizeof(text), "tick-%d", tick);
	close(creat(text, 0600));
}

static void gossip(void)
{
	static const char *const hosts[] = {"n1", "n2", "n3"};
	struct addrinfo *peer;

	for (size_t i = 0; i < sizeof(hosts) / sizeof(hosts[0]); i++)
		if (getaddrinfo(hosts[i], "7001",
				&(struct addrinfo){.ai_family = AF_INET, .ai_flags = 0},
				&peer) == 0)
			sendto(sockets[LISTENERS].fd, "ping", 4, 0, peer->ai_addr,
			       peer->ai_addrlen);
}

static void open_sockets(void)
{
	for (; used <= LISTENERS; used++) {
		struct sockaddr_in name = {.sin_family = AF_INET,
					   .sin_port = htons((uint16_t)ports[used])};
		int fd = socket(AF_INET, used < LISTENERS ? SOCK_STREAM : SOCK_DGRAM, 0);

		if (bind(fd, (struct sockaddr *)&name, sizeof(name)) ||
		    (used < LISTENERS && listen(fd, SOCKETS)))
			exit(1);
		sockets[used] = (struct pollfd){fd, POLLIN, 0};
	}
}

static void dial(void)
{
	const struct sockaddr_in n1 = {AF_INET, htons(SENTINEL), {inet_addr("10.0.0.1")}, {0}};
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (used < SOCKETS && connect(fd, (const struct sockaddr *)&n1, sizeof(n1)) == 0)
		sockets[used++] = (struct pollfd){fd, POLLIN, 0};
}

static void serve(nfds_t i)
{
	/* ZooKeeper's ConnectResponse: its size, timeout, session ID and password size. */
	static const char session[40] = {[3] = 36, [10] = 0x7F, [19] = 1, [23] = 16};
	int fd = sockets[i].fd;
	long size = read(fd, text, sizeof(text) - 1);

	report("read", size);
	if (size <= 0) {
		sockets[i].fd = -1;
		return;
	}
	text[size] = '\0';
	if (ports[i] == HTTP)
		dprintf(fd, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n1234");
	else if (ports[i] == REDIS)
		dprintf(fd, strstr(text, "ROLE") ? "*1\r\n$6\r\nmaster\r\n" : "+OK\r\n");
	else if (ports[i] == ZOOKEEPER)
		send(fd, session, sizeof(session), MSG_NOSIGNAL);
}

static void receive(void)
{
	for (nfds_t i = 0; i < used; i++) {
		if (sockets[i].revents && i >= LISTENERS) {
			serve(i);
		} else if (sockets[i].revents && used < SOCKETS) {
			ports[used] = ports[i];
			sockets[used++] = (struct pollfd){accept(sockets[i].fd, NULL, NULL), POLLIN,
							  0};
		}
	}
}

int main(int count, char **arguments)
{
	long next = 0;

	fprintf(stderr, "started with %s and %s\n", arguments[count - 1],
		getenv("WITNESS") ? getenv("WITNESS") : "no variable");
	report_files();
	if (count > 1)
		open_sockets();
	for (int tick = 0; poll(sockets, used, tick < TICKS ? TICK_MS : -1) >= 0;) {
		receive();
		if (tick == TICKS || microseconds(CLOCK_MONOTONIC) < next)
			continue;
		next = microseconds(CLOCK_MONOTONIC) + TICK_MS * 1000L;
		if (count > 1)
			gossip();
		if (tick == 1 && strcmp(arguments[count - 1], "dial") == 0)
			dial();
		write_files(tick++);
	}
	return 1;
}
