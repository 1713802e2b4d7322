/*
 * The part of a socket that all families share. A family's functions never block: they return
 * -EAGAIN, and the caller waits for the socket's file and calls them again.
 */
#ifndef SIM_SUPERVISOR_NET_SOCKET_H
#define SIM_SUPERVISOR_NET_SOCKET_H

#include <netinet/in.h>

#include "sim/supervisor/net/internal.h"

enum { PASSED_FILES_MAX = 253, BACKLOG_MAX = 4096, GROUPS_MAX = 20, OPTIONS_MAX = 64 };

/* The integer options that have an effect. options.c only stores the others. */
enum socket_option {
	OPTION_REUSE_ADDRESS,
	OPTION_REUSE_PORT,
	OPTION_BROADCAST,
	OPTION_SEND_BUFFER,
	OPTION_RECEIVE_BUFFER,
	OPTION_RECEIVE_LOW_WATER,
	OPTION_PASS_CREDENTIALS,
	OPTION_KEEPALIVE,
	OPTION_KEEPALIVE_IDLE_S,
	OPTION_KEEPALIVE_INTERVAL_S,
	OPTION_KEEPALIVE_COUNT,
	OPTION_USER_TIMEOUT_MS,
	OPTION_IPV6_ONLY,
	OPTION_FREE_BIND,
	OPTION_MULTICAST_LOOP,
	OPTION_PACKET_INFO,
	OPTION_PACKET_INFO_IPV6
};

/* An accepted TCP socket inherits these from its listener. */
struct socket_options {
	int values[OPTIONS_MAX];
	struct linger linger;
	int64_t receive_timeout, send_timeout; /* TIME_NEVER: none. */
};

/* The arguments and results of one send or receive. */
struct message {
	struct io *io;
	int flags;               /* MSG_PEEK and so on. */
	int result_flags;        /* MSG_TRUNC and MSG_CTRUNC. */
	struct socket_name name; /* The destination, or the source. */
	/* A sender lends these files. A receiver owns a reference to each. */
	struct file *files[PASSED_FILES_MAX];
	size_t file_count;
	struct ucred sender;
	struct address destination; /* Of a received UDP datagram. */
};

struct socket;

/* Each function that returns `long` returns 0 or -errno, unless it says otherwise. */
struct socket_family {
	long (*bind)(struct socket *socket, struct task *task, const struct socket_name *name);
	/* Returns -EINPROGRESS, -EALREADY or -EAGAIN if a blocking call must wait. */
	long (*connect)(struct socket *socket, struct task *task, const struct socket_name *name);
	long (*listen)(struct socket *socket, struct task *task); /* May be NULL. */
	/* Removes the oldest socket from the listener's queue, or returns NULL. May be NULL. */
	struct socket *(*accept)(struct socket *socket);
	long (*name)(struct socket *socket, bool of_peer, struct socket_name *name);
	/* Advances `io->done`. Returns -EAGAIN if bytes remain that do not fit now. */
	long (*send)(struct socket *socket, struct message *message);
	/* Returns the number of bytes, which is 0 at the end of a stream. */
	long (*receive)(struct socket *socket, struct message *message);
	long (*shutdown)(struct socket *socket, bool reading, bool writing); /* May be NULL. */
	unsigned (*poll)(struct socket *socket);
	/* Returns the result of FIONREAD, or of TIOCOUTQ if `outgoing` is set. */
	long (*queued)(struct socket *socket, bool outgoing);
	void (*release)(struct socket *socket); /* May be NULL. */
};

struct socket {
	struct net *net;
	struct file *file;
	struct socket *next, *previous;
	const struct socket_family *family;
	int domain, type, protocol;
	struct socket_options options;
	int error; /* Pending, as SO_ERROR reports it. */
	bool read_shut, write_shut, listening;
	struct datagram_queue received; /* Of all families but TCP. */

	/* Sockets that wait for accept(), oldest first. The listener owns their files. */
	struct socket *first_waiting, *last_waiting, *next_waiting;
	unsigned waiting_count, backlog;

	/* TCP and UDP. A port of 0 means unbound or unconnected. */
	struct endpoint local, remote;
	bool address_chosen, port_chosen; /* By bind(), so they outlast a disconnection. */
	struct connection *connection;
	bool connecting; /* connect() has not reported its result yet. */
	struct address groups[GROUPS_MAX];
	unsigned group_count;

	/* Unix and netlink sockets. */
	struct socket_name name, peer_name;
	uint64_t inode;      /* Of the socket file, or 0. */
	struct socket *peer; /* NULL after the peer was closed. */
	bool connected;
	bool waits_for_room; /* In another socket's queue. */
	struct ucred owner, peer_owner;
};

extern const struct socket_family tcp_family, udp_family, unix_family, netlink_family;

/* ---- socket.c ---- */

/* Returns a socket whose file has one reference, which the caller owns. */
struct socket *socket_new(struct net *net, const struct socket_family *family, int domain, int type,
			  int protocol);
/* Finds the socket of a call's descriptor. Returns 0, -EBADF or -ENOTSOCK. */
long socket_of_call(struct task *task, uint64_t descriptor, struct socket **socket);
void socket_wake(struct socket *socket, unsigned events);
/* Returns the pending error as -errno, or 0, and clears it. */
long socket_take_error(struct socket *socket);
/* Waits for an event of the socket. Returns -EAGAIN if `flags` has MSG_DONTWAIT, if the socket is
 * non-blocking, or after `timeout`. */
long socket_wait(struct socket *socket, struct task *task, int flags, int64_t timeout);
/* Returns the events that follow from the pending error and from shutdown(). */
unsigned socket_common_events(const struct socket *socket);
void socket_add_waiting(struct socket *listener, struct socket *socket);
/* Removes the oldest socket that waits for accept(), or returns NULL. */
struct socket *socket_take_waiting(struct socket *listener);
struct ucred socket_credentials(const struct task *task);
/* Each returns 0 or -errno. Writing does nothing if `address` is 0. */
long socket_read_name(struct task *task, uint64_t address, uint64_t size, struct socket_name *name);
long socket_write_name(struct task *task, const struct socket_name *name, uint64_t address,
		       uint64_t size_address);

/* ---- message.c ---- */

long message_read(struct file *file, struct io *io);
long message_write(struct file *file, struct io *io);
/* Copies a datagram's source, sender and files into a message. */
void message_describe(struct message *message, const struct datagram *datagram);
/* A `receive` function for datagrams. */
long message_receive_datagram(struct socket *socket, struct message *message);
/* A `queued` function for datagrams. */
long message_next_size(struct socket *socket, bool outgoing);

/* ---- options.c ---- */

void options_set_defaults(struct socket *socket);
static inline int socket_option(const struct socket *socket, enum socket_option option)
{
	return socket->options.values[option];
}

/* ---- inet.c: the addresses and ports of TCP and UDP sockets ---- */

/* An unspecified address becomes the loopback address. Returns 0, -EINVAL or -EAFNOSUPPORT. */
long inet_parse_destination(const struct socket *socket, const struct socket_name *name,
			    struct endpoint *endpoint);
void inet_make_name(int domain, const struct endpoint *endpoint, struct socket_name *name);
long inet_bind(struct socket *socket, struct task *task, const struct socket_name *name);
/* Gives an unbound socket a free port. Returns false if there is none. */
bool inet_choose_port(struct socket *socket);
struct binding inet_binding(const struct socket *socket);
/* Keeps the binding of a connection that has ended for the duration of TIME-WAIT. */
void inet_enter_time_wait(struct net *net, const struct binding *binding);
/* Whether another socket or a closed connection keeps this one from using its local endpoint. */
bool inet_conflicts(const struct socket *socket);
/* Finds the source address for a destination. Returns 0 or -errno. */
long inet_source(const struct socket *socket, const struct address *to, struct address *source);
/* Forgets the peer, and the parts of the local endpoint that bind() did not choose. */
void inet_disconnect(struct socket *socket);
/* Whether the socket's local endpoint covers the destination. */
bool inet_accepts(const struct socket *socket, const struct endpoint *destination);
/* Returns the listening TCP socket or the UDP socket that receives a segment, or NULL. */
struct socket *inet_find_receiver(struct net *net, const struct socket_family *family,
				  const struct endpoint *source,
				  const struct endpoint *destination);

/* ---- Other files ---- */

void udp_input(struct net *net, const struct segment *segment, const void *payload);
/* Connects two new Unix sockets to each other. */
void unix_join(struct socket *first, struct socket *second, struct task *task);
/* Handles the SIOCGIF* requests. Returns -ENOTTY for others. */
long interfaces_ioctl(struct net *net, struct task *task, unsigned request, uint64_t argument);

#endif
