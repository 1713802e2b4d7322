/*
 * The sequences on Unix, TCP and UDP sockets. Every connection and datagram goes to a loopback port
 * that the sequence holds until its end. Transfers are small, because the sizes of buffers vary.
 */
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "sequence.h"

/* A packet causes at most a response and a response to that. */
enum { ROUNDS = 3 };

static int domain, type;
static int listener;
static int marker; /* A UDP socket that is connected to itself. */

struct address {
	union {
		struct sockaddr any;
		struct sockaddr_in inet;
		struct sockaddr_un local;
	};
	socklen_t size;
};

static struct address address_of(int fd)
{
	struct address address = {.size = sizeof(struct sockaddr_un)};

	must(getsockname(fd, &address.any, &address.size));
	return address;
}

static int new_socket(void)
{
	int fd = (int)must(socket(domain, type | SOCK_NONBLOCK, 0));

	if (domain == AF_INET && type == SOCK_STREAM)
		must(setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)));
	return fd;
}

/* Binds a socket to a free port of the loopback address, or to a new path. */
static int bound(int fd)
{
	static unsigned paths;
	struct address address = {.inet = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {0}},
				  .size = sizeof(struct sockaddr_in)};

	if (domain == AF_UNIX) {
		address = (struct address){.local = {AF_UNIX, ""}, .size = sizeof(address.local)};
		snprintf(address.local.sun_path, sizeof(address.local.sun_path), "s%u", paths++);
	}
	must(bind(fd, &address.any, address.size));
	return fd;
}

static int connect_to(int fd, struct address address)
{
	return connect(fd, &address.any, address.size);
}

/* Linux may deliver a loopback packet after its call has returned, but delivers them in order. */
static void await_packets(void)
{
	char byte;

	for (int round = 0; round < ROUNDS; round++) {
		for (int fd = FIRST_SLOT; fd < FIRST_SLOT + SLOTS && type == SOCK_STREAM; fd++)
			setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &(int){1}, sizeof(int));
		must(write(marker, "", 1));
		must(read(marker, &byte, 1));
	}
}

static void begin_inet(int socket_type)
{
	domain = AF_INET;
	type = socket_type;
	marker = bound((int)must(socket(AF_INET, SOCK_DGRAM, 0)));
	must(connect_to(marker, address_of(marker)));
}

/* ---- All sockets ---- */

static void call_send(int fd)
{
	size_t size = random_size();
	int flags = (int)ONE_OF(0, MSG_NOSIGNAL);

	report(send(fd, random_bytes(size), size, flags), "send(%d, %zu, %#x)", fd, size,
	       (unsigned)flags);
}

static void call_recvmsg(int fd)
{
	static char bytes[DATA_MAX];
	struct iovec part = {bytes, random_size()};
	struct msghdr message = {.msg_iov = &part, .msg_iovlen = 1};
	int flags = (int)ONE_OF(0, 0, MSG_PEEK, MSG_WAITALL, MSG_TRUNC);

	memset(bytes, 0, part.iov_len);
	long done = recvmsg(fd, &message, flags);
	report(done, "recvmsg(%d, %zu, %#x) [%x, flags %#x]", fd, part.iov_len, (unsigned)flags,
	       checksum(bytes, (long)part.iov_len), (unsigned)message.msg_flags);
}

static void call_shutdown(int fd)
{
	int how = (int)ONE_OF(SHUT_RD, SHUT_WR, SHUT_WR, SHUT_RDWR);
	struct address peer = {.size = sizeof(struct sockaddr_un)};

	/* Without a peer, a later write has two errors, and versions of Linux differ in the first.
	 */
	if (domain == AF_UNIX && type == SOCK_DGRAM && getpeername(fd, &peer.any, &peer.size) != 0)
		how = SHUT_RD;
	report(shutdown(fd, how), "shutdown(%d, %d)", fd, how);
}

static void take_error(int fd)
{
	int error = 0;

	report(getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof(error)}) ? -1
											 : error,
	       "SO_ERROR(%d)", fd);
}

static void call_getpeername(int fd)
{
	struct address address = {.size = sizeof(struct sockaddr_un)};

	report(getpeername(fd, &address.any, &address.size), "getpeername(%d)", fd);
}

static const struct call socket_calls[] = {{6, call_send},        {8, call_recvmsg},
					   {2, call_shutdown},    {1, take_error},
					   {1, call_getpeername}, {0, NULL}};

/* ---- Connections ---- */

static void call_connect(int fd)
{
	put_in_slot(new_socket(), fd);
	report(connect_to(fd, address_of(listener)), "connect(%d)", fd);
}

static void call_accept(int fd)
{
	int accepted = accept4(listener, NULL, NULL, SOCK_NONBLOCK);

	report(accepted < 0 ? -1 : fd, "accept()");
	put_in_slot(accepted, fd);
}

static void connect_pair(int fd)
{
	call_connect(fd);
	if (domain == AF_INET)
		await_packets();
	call_accept(fd ^ 1);
}

/* The target is bound, but does not listen. It stays open, so that no other program gets its port.
 */
static void connect_in_vain(int fd)
{
	static int target;

	if (!target)
		target = bound(new_socket());
	put_in_slot(new_socket(), fd);
	report(connect_to(fd, address_of(target)), "connect(%d) without a listener", fd);
}

/* Closing a listener resets the connections in its queue. That of TCP never fills, because a client
 * then repeats its SYN after a second of real time. */
static void replace_listener(int fd)
{
	int next = bound(new_socket());
	int backlog = domain == AF_UNIX ? (int)ONE_OF(0, 1, 64) : 64;

	(void)fd;
	if (listener)
		close(listener);
	listener = next;
	report(listen(listener, backlog), "a new listener with a backlog of %d", backlog);
}

static void begin_connections(void)
{
	replace_listener(-1);
	connect_pair(FIRST_SLOT);
	connect_pair(FIRST_SLOT + 2);
}

/* ---- TCP ---- */

static void reset_at_close(int fd)
{
	report(setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger)),
	       "SO_LINGER(%d, 0)", fd);
}

static const struct call tcp_calls[] = {
	{1, call_connect},    {1, call_accept},    {1, connect_pair},
	{1, connect_in_vain}, {1, reset_at_close}, {1, replace_listener},
	{8, call_write},      {8, call_read},      {0, NULL}};

static void begin_tcp(void)
{
	begin_inet(SOCK_STREAM);
	begin_connections();
}

const struct family tcp_family = {
	"TCP", begin_tcp, {descriptor_calls, socket_calls, tcp_calls}, await_packets, NULL};

/* ---- The port of a server that restarts ---- */

static struct address server_address;

/* Returns a socket with random options for sharing its port. */
static int sharing(int fd)
{
	int address = (int)below(2), port = below(4) == 0;

	must(setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &address, sizeof(address)));
	must(setsockopt(fd, SOL_SOCKET, SO_REUSEPORT, &port, sizeof(port)));
	note("SO_REUSEADDR %d, SO_REUSEPORT %d", address, port);
	return fd;
}

/* Closes the listener if there is one, and otherwise tries to start another on the same port. */
static void stop_or_start(int fd)
{
	if (listener >= 0) {
		report(close(listener), "close(listener)");
		listener = -1;
		return;
	}
	fd = sharing(new_socket());
	if (report(bind(fd, &server_address.any, server_address.size), "bind()") == 0 &&
	    report(listen(fd, 64), "listen()") == 0)
		listener = fd;
	else
		close(fd);
}

static void connect_if_listening(int fd)
{
	if (listener >= 0)
		connect_pair(fd);
}

/*
 * The server has a loopback address that no other process uses. A socket at a second such address
 * keeps its port from programs that bind to all addresses.
 */
static void begin_restarts(void)
{
	uint32_t own = INADDR_LOOPBACK + 2 * (uint32_t)getpid();
	struct address address = {.inet = {AF_INET, 0, {htonl(own)}, {0}},
				  .size = sizeof(struct sockaddr_in)};

	begin_inet(SOCK_STREAM);
	listener = new_socket();
	must(bind(listener, &address.any, address.size));
	address = server_address = address_of(listener);
	address.inet.sin_addr.s_addr = htonl(own + 1);
	must(bind(new_socket(), &address.any, address.size));
	must(listen(sharing(listener), 64));
	connect_pair(FIRST_SLOT);
}

static const struct call restart_calls[] = {
	{8, stop_or_start},  {2, connect_if_listening}, {6, call_close}, {2, call_shutdown},
	{1, reset_at_close}, {2, call_write},           {2, call_read},  {0, NULL}};

const struct family restart_family = {
	"restarts", begin_restarts, {restart_calls}, await_packets, NULL};

/* ---- UDP ---- */

/* The sockets of the slots. These copies keep the ports after a slot is closed. */
static int ports[SLOTS];

/* The marker's port refuses the datagrams of other sockets. */
static struct address random_port(unsigned *index)
{
	*index = below(SLOTS + 1);
	return address_of(*index < SLOTS ? ports[*index] : marker);
}

static void connect_udp(int fd)
{
	unsigned index;
	int result = connect_to(fd, random_port(&index));

	report(result, "connect(%d, port %u)", fd, index);
}

static void call_sendto(int fd)
{
	unsigned index;
	struct address address = random_port(&index);
	size_t size = below(20) ? random_size() : 65508;

	report(sendto(fd, random_bytes(size), size, 0, &address.any, address.size),
	       "sendto(%d, %zu, port %u)", fd, size, index);
}

static const struct call udp_calls[] = {
	{2, connect_udp}, {6, call_sendto}, {2, call_recvmsg}, {0, NULL}};

static void begin_udp(void)
{
	begin_inet(SOCK_DGRAM);
	for (int i = 0; i < SLOTS; i++) {
		ports[i] = bound(new_socket());
		must(dup2(ports[i], FIRST_SLOT + i));
	}
	connect_udp(FIRST_SLOT);
	connect_udp(FIRST_SLOT + 1);
}

const struct family udp_family = {
	"UDP", begin_udp, {descriptor_calls, socket_calls, udp_calls}, await_packets, NULL};

/* ---- Unix sockets ---- */

static void call_socketpair(int fd)
{
	int ends[2];

	must(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, ends));
	put_in_slot(ends[0], fd);
	put_in_slot(ends[1], fd ^ 1);
	note("socketpair(%d, %d)", fd, fd ^ 1);
}

static void connect_unix(int fd)
{
	if (type == SOCK_DGRAM)
		call_socketpair(fd);
	else
		step((const struct call[]){{1, call_connect},
					   {1, call_accept},
					   {1, connect_in_vain},
					   {1, call_socketpair},
					   {1, replace_listener},
					   {0, NULL}},
		     fd);
}

union rights {
	struct cmsghdr header;
	char bytes[CMSG_SPACE(sizeof(int))];
};

/* The read end of the pipe whose write end was passed last. It shows when that end is closed. */
static int witness = -1;

static void poll_witness(void)
{
	if (witness >= 0 && poll(&(struct pollfd){witness, POLLIN, 0}, 1, 0) == 1) {
		note("the passed descriptor is closed");
		close(witness);
		witness = -1;
	}
}

/* Passes no socket, because Linux collects cycles of them at a time of its own choice. */
static void send_descriptor(int fd)
{
	union rights rights = {.header = {CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS}};
	struct iovec part = {NULL, random_size()};
	int ends[2];

	close(witness);
	must(pipe(ends));
	witness = ends[0];
	int passed = ends[1];
	part.iov_base = random_bytes(part.iov_len);
	memcpy(CMSG_DATA(&rights.header), &passed, sizeof(passed));
	report(sendmsg(fd, &(struct msghdr){NULL, 0, &part, 1, &rights, sizeof(rights), 0}, 0),
	       "sendmsg(%d, %zu) with a descriptor", fd, part.iov_len);
	close(passed);
}

static void receive_descriptor(int fd)
{
	static char bytes[DATA_MAX];
	union rights rights;
	struct iovec part = {bytes, random_size()};
	struct msghdr message = {NULL, 0, &part, 1, &rights, sizeof(rights), 0};
	long done = recvmsg(fd, &message, 0);
	int passed = -1;

	if (done >= 0 && message.msg_controllen > 0)
		memcpy(&passed, CMSG_DATA(&rights.header), sizeof(passed));
	report(done, "recvmsg(%d, %zu) [%x, descriptor %d]", fd, part.iov_len,
	       checksum(bytes, done), passed >= 0);
	close(passed);
}

static const struct call unix_calls[] = {{2, connect_unix},
					 {2, send_descriptor},
					 {3, receive_descriptor},
					 {2, call_write},
					 {0, NULL}};

static void begin_unix(void)
{
	domain = AF_UNIX;
	type = (int)ONE_OF(SOCK_STREAM, SOCK_STREAM, SOCK_SEQPACKET, SOCK_DGRAM);
	note("type %d", type);
	/* Versions of Linux differ in whether closing with an unread empty packet resets the peer.
	 */
	transfer_least = type == SOCK_SEQPACKET;
	if (type != SOCK_DGRAM) {
		begin_connections();
		return;
	}
	call_socketpair(FIRST_SLOT);
	call_socketpair(FIRST_SLOT + 2);
}

const struct family unix_family = {"Unix sockets",
				   begin_unix,
				   {descriptor_calls, socket_calls, unix_calls},
				   poll_witness,
				   NULL};
