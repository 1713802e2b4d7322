/* A server for two supervised nodes. n1 listens, n2 connects, and the argument selects the test. */
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <resolv.h>
#include <sys/epoll.h>
#include <time.h>

#include "../programs/sockets.h"

enum { PORT = 7000, STREAM_BYTES = 1 << 21, PERIOD = 251 };

static struct timespec start;

/* Prints an event with the number of whole seconds since the start of the process. */
static void print_event(const char *text, long result)
{
	const char *outcome = result < 0 ? strerrorname_np(errno) : "ok";
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	dprintf(1, "%s %s at %ld\n", text, outcome,
		now.tv_sec - start.tv_sec - (now.tv_nsec < start.tv_nsec));
}

static int connect_at(int type, const char *host, unsigned short port)
{
	union name name = {.ipv4 = {AF_INET, htons(port), {inet_addr(host)}, {0}}};
	int descriptor = socket(AF_INET, type, 0);

	return connect(descriptor, &name.any, sizeof(name.ipv4)) ? -1 : descriptor;
}

static int bind_any(int type)
{
	union name name = {.ipv6 = {.sin6_family = AF_INET6, .sin6_port = htons(PORT)}};
	int descriptor = socket(AF_INET6, type, 0);

	set_option(descriptor, SOL_SOCKET, SO_REUSEADDR, getenv("REUSE") != NULL);
	if (bind(descriptor, &name.any, sizeof(name)))
		exit(1);
	return descriptor;
}

static int meet(int is_server)
{
	int descriptor;

	if (is_server) {
		descriptor = bind_any(SOCK_STREAM);
		return listen(descriptor, 1) ? -1 : accept(descriptor, NULL, NULL);
	}
	while ((descriptor = connect_at(SOCK_STREAM, "10.0.0.1", PORT)) < 0)
		usleep(10000);
	return descriptor;
}

/* Like many event loops, it takes a short read to mean that no more bytes are waiting. */
static void receive_stream(int peer)
{
	struct epoll_event event = {EPOLLIN | EPOLLRDHUP | EPOLLET, {0}};
	int epoll = epoll_create1(0);
	long total = 0, wrong = 0, count = 1;

	epoll_ctl(epoll, EPOLL_CTL_ADD, peer, &event);
	while (count && epoll_wait(epoll, &event, 1, -1) == 1) {
		do {
			count = recv(peer, buffer, sizeof(buffer), MSG_DONTWAIT);
			for (long i = 0; i < count; i++)
				wrong += (unsigned char)buffer[i] != total++ % PERIOD;
		} while (count == sizeof(buffer) || (count > 0 && event.events & EPOLLRDHUP));
	}
	dprintf(1, "received %ld bytes, %ld wrong\n", total, wrong);
}

static void stream(int peer)
{
	if (fork()) {
		receive_stream(peer);
		return;
	}
	for (long sent = 0, size = 1; sent < STREAM_BYTES; sent += size) {
		size = size * 7 % 60013;
		if (size > STREAM_BYTES - sent)
			size = STREAM_BYTES - sent;
		for (long i = 0; i < size; i++)
			buffer[i] = (char)((sent + i) % PERIOD);
		if (write(peer, buffer, (size_t)size) != size)
			abort();
		usleep(50000);
	}
	shutdown(peer, SHUT_WR);
}

static void count_short_reads(int peer, int is_server)
{
	int short_reads = 0;

	for (int round = 0; round < 200; round++) {
		if (is_server && write(peer, buffer, 100) != 100)
			abort();
		for (long left = is_server ? 1 : 100; left; short_reads += left > 0)
			left -= read(peer, buffer, (size_t)left);
		if (!is_server && write(peer, buffer, 1) != 1)
			abort();
	}
	if (!is_server)
		dprintf(1, "%s reads were short\n", short_reads ? "some" : "no");
}

static void resolve_names(void)
{
	struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_ADDRCONFIG}, *found;
	unsigned char response[512];
	struct ifaddrs *list;

	if (getaddrinfo("n1", NULL, &hints, &found) == 0)
		dprintf(1, "hosts: %s\n", inet_ntoa(((union name *)found->ai_addr)->ipv4.sin_addr));
	dprintf(1, "n3: %s\n", gai_strerror(getaddrinfo("n3", NULL, &hints, &found)));
	int size = res_query("n1", C_IN, T_A, response, sizeof(response));

	if (size > 4)
		dprintf(1, "DNS: %s\n", inet_ntop(AF_INET, response + size - 4, buffer, 99));
	for (getifaddrs(&list); list; list = list->ifa_next)
		if (list->ifa_addr->sa_family == AF_INET)
			dprintf(1, "%s: %s\n", list->ifa_name,
				inet_ntoa(((union name *)list->ifa_addr)->ipv4.sin_addr));
	print_event("no node:", connect_at(SOCK_STREAM, "10.0.0.3", PORT));
	print_event("closed port:", connect_at(SOCK_STREAM, "10.0.0.1", PORT + 1));
}

static void exchange_datagrams(int is_server)
{
	union name name = {.ipv4 = {AF_INET, htons(PORT), {inet_addr("10.0.0.255")}, {0}}};
	int own = is_server ? bind_any(SOCK_DGRAM) : socket(AF_INET, SOCK_DGRAM, 0);

	if (is_server) {
		recvfrom(own, buffer, 9, 0, &name.any, &(socklen_t){sizeof(name)});
		sendto(own, "y", 1, 0, &name.any, sizeof(name));
		return;
	}
	usleep(500000);
	print_event("forbidden broadcast:", sendto(own, "x", 1, 0, &name.any, sizeof(name)));
	set_option(own, SOL_SOCKET, SO_BROADCAST, 1);
	sendto(own, "x", 1, 0, &name.any, sizeof(name));
	print_event("response:", read(own, buffer, 9));
	own = connect_at(SOCK_DGRAM, "10.0.0.1", PORT + 1);
	print_event("closed port:", write(own, "x", 1) == 1 ? read(own, buffer, 9) : 0);
}

/* n2 waits for its connection to fail. With "write" and "timeout", it writes after 5 seconds. */
static void watch(int peer, const char *test)
{
	if (strcmp(test, "keepalive") == 0) {
		set_option(peer, SOL_SOCKET, SO_KEEPALIVE, 1);
		set_option(peer, IPPROTO_TCP, TCP_KEEPIDLE, 2);
		set_option(peer, IPPROTO_TCP, TCP_KEEPINTVL, 1);
		set_option(peer, IPPROTO_TCP, TCP_KEEPCNT, 3);
	} else if (strcmp(test, "unread") == 0) {
		print_event("write", write(peer, "x", 1));
	} else if (strcmp(test, "idle") != 0) {
		set_option(peer, IPPROTO_TCP, TCP_USER_TIMEOUT, strcmp(test, "timeout") ? 0 : 2000);
		if (poll(&(struct pollfd){peer, POLLIN, 0}, 1, 5000) == 0)
			print_event("write", write(peer, "x", 1));
	}
	print_event("read", read(peer, buffer, 1));
	print_event("reconnect", connect_at(SOCK_STREAM, "10.0.0.1", PORT));
}

static char bytes[1 << 20];

/* n1 writes more than n2's buffer holds, and n2 reads it after a second. */
static void leave_queued(int peer, int is_server)
{
	enum { QUEUED_BYTES = 300000 };

	for (long i = 0; i < QUEUED_BYTES; i++)
		bytes[i] = (char)(i % PERIOD);
	if (is_server) {
		print_event("write", write(peer, bytes, QUEUED_BYTES));
		return;
	}
	sleep(1);
	receive_stream(peer);
	print_event("end", read(peer, buffer, 1));
}

/* n1 only reads, so no packet of its own carries the acknowledgements. */
static void send_one_way(int peer, int is_server, const char *test)
{
	long result = 0;

	if (is_server) {
		receive_stream(peer);
	} else if (strcmp(test, "bulk") == 0) {
		set_option(peer, SOL_SOCKET, SO_SNDBUF, 8192);
		print_event("write", write(peer, bytes, sizeof(bytes)));
	} else {
		set_option(peer, IPPROTO_TCP, TCP_USER_TIMEOUT, 10);
		for (int i = 0; i < 40 && result >= 0; i++, usleep(50000))
			result = write(peer, "x", 1);
		print_event("heartbeats", result);
	}
}

static void fill(int peer, int is_server)
{
	sleep(is_server ? 3 : 0);
	print_event(is_server ? "read" : "write",
		    is_server ? recv(peer, bytes, sizeof(bytes), MSG_WAITALL)
			      : write(peer, bytes, sizeof(bytes)));
}

int main(int count, char **arguments)
{
	char host[64] = "";

	gethostname(host, sizeof(host) - 1);
	int is_server = strcmp(host, "n1") == 0;

	/* The addresses above exist only under the supervisor. */
	if (count != 2 || (!is_server && strcmp(host, "n2") != 0))
		return 2;
	const char *test = arguments[1];

	clock_gettime(CLOCK_MONOTONIC, &start);
	int peer = meet(is_server);

	if (strcmp(test, "stream") == 0)
		stream(peer);
	else if (strcmp(test, "split") == 0)
		count_short_reads(peer, is_server);
	else if (strcmp(test, "udp") == 0)
		exchange_datagrams(is_server);
	else if (strcmp(test, "fill") == 0)
		fill(peer, is_server);
	else if (strcmp(test, "queued") == 0)
		leave_queued(peer, is_server);
	else if (strcmp(test, "bulk") == 0 || strcmp(test, "heartbeat") == 0)
		send_one_way(peer, is_server, test);
	else if (strcmp(test, "names") == 0 && !is_server)
		resolve_names();
	else if (!is_server)
		watch(peer, test);
	for (;;)
		pause();
}
