/* Unix sockets: pairs, names, credentials and the passing of descriptors. */
#include <sys/stat.h>
#include <sys/un.h>

#include "sockets.h"

static void pair_of(int type)
{
	int pair[2];

	SHOW(socketpair(AF_UNIX, type | SOCK_NONBLOCK, 0, pair));
	SHOW(events(pair[0]));
	SHOW(write(pair[0], "abc", 3));
	SHOW(write(pair[0], "defg", 4));
	SHOW(readable_bytes(pair[1]));
	SHOW(recv(pair[1], buffer, 9, MSG_PEEK));
	SHOW(read(pair[1], buffer, 2));
	SHOW(read(pair[1], buffer, 9));
	SHOW(read(pair[1], buffer, 9));
	while (write(pair[0], buffer, 10000) > 0)
		continue;
	SHOW(write(pair[0], buffer, 10000));
	SHOW(events(pair[0]));
	SHOW(close(pair[1]));
	SHOW(events(pair[0]));
	SHOW(read(pair[0], buffer, 9));
	SHOW(read(pair[0], buffer, 9));
	SHOW(write(pair[0], "x", 1));
}

static void half_close(void)
{
	int pair[2];

	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	SHOW(shutdown(pair[0], SHUT_WR));
	SHOW(events(pair[0]));
	SHOW(events(pair[1]));
	SHOW(read(pair[1], buffer, 1));
	SHOW(transfer(pair[1], pair[0]));
}

/* A read that returns some bytes, and would have waited for more, discards the error. */
static void reset_after_data(int flags)
{
	int pair[2];

	socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
	SHOW(write(pair[0], "x", 1) + write(pair[1], "y", 1));
	close(pair[1]);
	SHOW(recv(pair[0], buffer, 2, flags));
	SHOW(recv(pair[0], buffer, 2, flags));
}

static long pass(int socket, int descriptor)
{
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = {0};
	struct msghdr header = {NULL, 0, &(struct iovec){buffer, 2}, 1, control, sizeof(control),
				0};

	*CMSG_FIRSTHDR(&header) = (struct cmsghdr){.cmsg_len = CMSG_LEN(sizeof(int)),
						   .cmsg_level = SOL_SOCKET,
						   .cmsg_type = SCM_RIGHTS};
	memcpy(CMSG_DATA((struct cmsghdr *)control), &descriptor, sizeof(int));
	return sendmsg(socket, &header, 0);
}

static void passing(void)
{
	_Alignas(struct cmsghdr) char control[100];
	struct msghdr header = {NULL, 0, &(struct iovec){buffer, 9}, 1, control, sizeof(control),
				0};
	int pair[2], ends[2], received;
	struct ucred peer;

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, pair) || pipe(ends))
		abort();
	SHOW(getsockopt(pair[0], SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){sizeof(peer)}));
	SHOW(peer.pid == getpid() && peer.uid == getuid());
	SHOW(pass(pair[0], 999));
	SHOW(pass(pair[0], ends[1]));
	SHOW(pass(pair[0], ends[1]));
	close(ends[1]);
	SHOW(recvmsg(pair[1], &header, MSG_CMSG_CLOEXEC));
	SHOW(header.msg_controllen);
	memcpy(&received, CMSG_DATA((struct cmsghdr *)control), sizeof(int));
	SHOW(fcntl(received, F_GETFD));
	SHOW(write(received, "x", 1));
	close(received);
	SHOW(events(ends[0]));
	header.msg_controllen = 0;
	SHOW(recvmsg(pair[1], &header, 0));
	SHOW(header.msg_flags);
	SHOW(events(ends[0]));
	SHOW(pass(pair[0], pair[1])); /* A cycle, which outlives the process. */
}

static void named(const struct sockaddr_un *name, socklen_t size)
{
	int listener = socket(AF_UNIX, SOCK_STREAM, 0), client = socket(AF_UNIX, SOCK_STREAM, 0);
	const struct sockaddr *address = (const struct sockaddr *)name;
	struct sockaddr_un peer;
	socklen_t peer_size = sizeof(peer);

	SHOW(events(client));
	SHOW(connect(client, address, size));
	SHOW(listen(listener, 1));
	SHOW(bind(listener, address, size));
	SHOW(bind(client, address, size));
	SHOW(connect(client, address, size));
	SHOW(listen(listener, 0));
	SHOW(connect(client, address, size));
	SHOW(connect(client, address, 0));
	SHOW(connect(socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), address, size));
	SHOW(write(client, "early", 5));
	int server = accept(listener, (struct sockaddr *)&peer, &peer_size);

	SHOW(peer_size);
	SHOW(read(server, buffer, 9));
	peer_size = sizeof(peer);
	SHOW(getpeername(client, (struct sockaddr *)&peer, &peer_size));
	SHOW(peer_size);
	close(listener);
	SHOW(connect(socket(AF_UNIX, SOCK_STREAM, 0), address, size));
}

static void named_datagrams(void)
{
	int receiver = socket(AF_UNIX, SOCK_DGRAM, 0), sender = socket(AF_UNIX, SOCK_DGRAM, 0);
	struct sockaddr_un name = {.sun_family = AF_UNIX};
	socklen_t size = sizeof(name);

	SHOW(bind(receiver, (struct sockaddr *)&name, sizeof(sa_family_t)));
	SHOW(getsockname(receiver, (struct sockaddr *)&name, &size));
	SHOW(size);
	SHOW(write(sender, "x", 1));
	SHOW(sendto(sender, "abc", 3, 0, (struct sockaddr *)&name, size));
	SHOW(recvfrom(receiver, buffer, 9, 0, (struct sockaddr *)&name, &size));
	SHOW(size);
}

int main(void)
{
	struct sockaddr_un name = {.sun_family = AF_UNIX, .sun_path = "socket"};
	struct stat status;

	signal(SIGPIPE, SIG_IGN);
	pair_of(SOCK_STREAM);
	pair_of(SOCK_SEQPACKET);
	pair_of(SOCK_DGRAM);
	half_close();
	reset_after_data(0);
	reset_after_data(MSG_WAITALL);
	passing();
	named(&name, sizeof(name));
	SHOW(stat("socket", &status) == 0 && S_ISSOCK(status.st_mode));
	SHOW(unlink("socket"));
	name.sun_path[0] = '\0';
	snprintf(name.sun_path + 1, 40, "ordeal-conformance-%d", getpid());
	named(&name, sizeof(name));
	named_datagrams();
	return 0;
}
