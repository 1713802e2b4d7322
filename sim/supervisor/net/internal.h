/* The state of one machine's network, its addresses, and the format of packets. */
#ifndef SIM_SUPERVISOR_NET_INTERNAL_H
#define SIM_SUPERVISOR_NET_INTERNAL_H

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

#include "sim/base/array.h"
#include "sim/supervisor/kernel/constants.h"
#include "sim/supervisor/net/net.h"
#include "sim/supervisor/net/queue.h"
#include "sim/world/core/pcg.h"

enum { READABLE = POLLIN | POLLRDNORM, WRITABLE = POLLOUT | POLLWRNORM };

/* ---- Addresses (address.c) ---- */

/* An IPv6 address. An IPv4 address is stored in its mapped form, ::ffff:a.b.c.d. */
struct address {
	uint8_t bytes[16];
};

struct endpoint {
	struct address address;
	uint16_t port;
};

/* IPv4 addresses in host byte order. */
#define CLUSTER_BROADCAST UINT32_C(0x0A0000FF)
#define NAME_SERVER       UINT32_C(0x7F000035)
enum { NAME_SERVER_PORT = 53 };
enum { INTERFACE_LOOPBACK = 1, INTERFACE_ETHERNET = 2 };

struct net;

struct address address_from_ipv4(uint32_t ipv4);
/* Returns the last four bytes in host byte order. */
uint32_t address_ipv4(const struct address *address);
struct address address_of_node(unsigned node);
bool address_equal(const struct address *a, const struct address *b);
bool address_is_ipv4(const struct address *address);
/* Whether it is 0.0.0.0 or ::. */
bool address_is_any(const struct address *address);
bool address_is_loopback(const struct address *address);
bool address_is_multicast(const struct address *address);
bool address_is_broadcast(const struct address *address);
/* Returns the node that has the address, or -1 if it is outside the cluster. */
int address_node(const struct net *net, const struct address *address);

/* ---- Packets (net.c) ---- */

enum segment_flag {
	SEGMENT_SYN = 1,
	SEGMENT_FIN = 2,
	SEGMENT_RESET = 4,
	SEGMENT_PROBE = 8, /* Requests an acknowledgement at once. */
	SEGMENT_GAP = 16,  /* Later bytes have arrived, but those at `acknowledged` have not. */
	SEGMENT_UDP = 32,
	SEGMENT_UNREACHABLE = 64,
	SEGMENT_FROM_SERVER = 128 /* In a SYN: see `between_servers` in struct connection. */
};

/*
 * A packet is a series of segments, each followed by its payload. Segments after the first are
 * acknowledgements of other connections. UDP uses only the endpoints, `size` and `flags`.
 * Between machines, a checksum of the headers ends the packet.
 *
 * Each end of a TCP connection has a random ID in place of an initial sequence number, so a late or
 * duplicated segment never enters another connection. Offsets count from 0, and the FIN has one.
 */
struct segment {
	uint64_t source_id, destination_id; /* The first SYN has no destination ID. */
	uint64_t offset;                    /* Of the payload. */
	uint64_t acknowledged;              /* All earlier offsets have arrived. */
	uint64_t window_end;                /* The receiver may send bytes below this offset. */
	int64_t timestamp;                  /* The sender's clock. */
	int64_t echo; /* The latest timestamp received plus the time since then, or 0. */
	struct endpoint source, destination;
	uint16_t size, flags;
};
static_assert(sizeof(struct segment) == 96, "a segment has no padding");

enum { SEGMENT_PAYLOAD_MAX = 65507, PACKET_SIZE_MAX = (128 << 10) - 8 /* Without the checksum. */ };

struct packet {
	struct packet *next;
	unsigned to;
	struct text bytes;
};

struct packet_queue {
	struct packet *first, *last;
};

/* A local endpoint that a socket or a connection occupies, and its options for sharing it. */
struct binding {
	struct endpoint local;
	bool ipv6_only, reuse_address, reuse_port;
};

/* Stands for all connections in TIME-WAIT that have this binding. */
struct time_wait {
	struct binding binding;
	int64_t until;
};

enum { CONNECTION_BUCKETS = 256 };

struct net {
	struct machine *machine;
	struct net_setup setup;
	struct pcg32 random;
	struct socket *sockets;                         /* Newest first. */
	struct connection *connections;                 /* Newest first. */
	struct connection *buckets[CONNECTION_BUCKETS]; /* The same ones, hashed by their IDs. */
	struct time_wait *time_waits;
	size_t time_wait_count;
	struct pipe *named_pipes;
	struct packet_queue outgoing, loopback;
	struct connection *first_due, *last_due; /* Remote connections that may have to send. */
	uint16_t next_port;
	uint32_t next_name; /* For automatic names of Unix and netlink sockets. */
};

struct net *net_of(const struct machine *machine);
/* Queues a segment for a node, which may be this one. */
void net_transmit(struct net *net, unsigned to, const struct segment *segment, const void *payload);
/* Delivers the queued loopback segments, and those that they cause. This may free connections, so
 * call it only at the end of an operation. */
void net_run_loopback(struct net *net);

/* ---- Other files ---- */

/* Waits for an event of the file, or returns -EAGAIN if the file is non-blocking. */
long net_wait_for_file(struct file *file, struct task *task);
/* A waiter's callback that passes each event on to the file in its `context`. */
void net_wake_file(struct waiter *waiter, unsigned events);
/* Creates a file for reading and writing, and returns its descriptor or -EMFILE. Of `flags`, only
 * O_NONBLOCK and O_CLOEXEC count. */
long net_install(struct task *task, const struct file_operations *operations, void *data,
		 int flags);
/* Writes an int to a program's memory. Returns 0 or -EFAULT. */
long net_write_int(struct task *task, uint64_t address, int value);
/* Installs two files and writes their descriptors to `address`. It takes over both references. */
long net_install_pair(struct task *task, struct file *first, struct file *second,
		      bool close_on_exec, uint64_t address);

/* Whether a fault has broken the connection of this TCP segment. */
bool firewall_drops(const struct net *net, const struct segment *segment);

/* Appends the response to a DNS query. Appends nothing if the query is malformed. */
void names_respond(const struct net *net, const uint8_t *query, size_t size, struct text *response);

/* Each registers the system calls of one file. */
void epoll_register(void);
void eventfd_register(void);
void message_register(void);
void options_register(void);
void pipe_register(void);
void poll_register(void);
void signalfd_register(void);
void socket_register(void);
void timerfd_register(void);

#endif
