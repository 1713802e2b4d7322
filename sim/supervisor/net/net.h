/*
 * The network of supervised machines, as the host sees it. Programs never get a real socket.
 *
 * Machines exchange packets, which the host may lose, delay, duplicate, reorder and corrupt. A
 * corrupt payload is delivered, and a packet with a corrupt header is dropped. TCP retransmits, so
 * a connection stalls on a cut link and continues after the heal. Loopback traffic never reaches
 * the host. Node 0 has the name n1 and the address 10.0.0.1.
 */
#ifndef SIM_SUPERVISOR_NET_NET_H
#define SIM_SUPERVISOR_NET_NET_H

#include <stddef.h>
#include <stdint.h>

#include "sim/base/text_buffer.h"
#include "sim/server_config/names.h"

struct file;
struct machine;
struct process;
struct task;

/* An outgoing packet. Only `bytes` must reach the receiver; the other members are for traces. */
struct net_packet {
	unsigned to; /* Another node. */
	enum net_packet_kind kind;
	uint16_t source_port, destination_port;
	uint32_t payload_size;
	const void *bytes; /* At most 128 KiB. Valid during the callback. */
	size_t size;
};

/* The connections whose packets are dropped. The machines of a run share it, so it outlasts their
 * sockets and reboots. It starts zeroed, and the host frees `rules`. */
struct net_firewall {
	struct firewall_rule *rules;
	size_t count;
	uint64_t dropped; /* The number of dropped segments. */
};

struct net_setup {
	unsigned node, node_count;
	uint64_t seed;    /* Of this boot. It selects ports, sequence numbers and short reads. */
	bool split_reads; /* Whether a read of a TCP socket may return only part of the data. */
	void (*send)(struct machine *machine, const struct net_packet *packet);
	/* Is called if Linux would refuse a port because of a closed connection, as in TIME-WAIT.
	 * Returns whether to refuse it. */
	bool (*refuses_closed_port)(struct machine *machine, uint16_t port);
	/* Unless it is NULL, gets a copy of the bytes that a program has written to a socket. */
	void (*sent)(const struct process *process, const struct text *bytes);
	/* Only the connections that such a process opens to another node have faults and points. */
	bool (*is_server)(const struct process *process); /* May be NULL. */
	struct net_firewall *firewall;                    /* NULL if `is_server` is. */
};

/* Registers the module's system calls with the kernel module. Call it once. */
void net_register(void);

/* Gives a machine its network, before its first process starts. `setup` is copied. */
void net_boot(struct machine *machine, const struct net_setup *setup);

/* Returns whether the bytes of a packet have these members of its struct net_packet. */
bool net_header_matches(const void *bytes, size_t size, uint64_t source_port,
			uint64_t destination_port, uint64_t payload_size);

/* Delivers the bytes of a packet from the node `from`. Run the machine afterwards. */
void net_receive(struct machine *machine, unsigned from, const void *bytes, size_t size);

/* Sends the data and acknowledgements that are ready. Call it after each run of the machine, and
 * before reading the machine's next deadline. */
void net_flush(struct machine *machine);

/* Closes the sockets that only other sockets still hold. Call it after killing all processes. Their
 * TCP connections go on until the last byte and the FIN are acknowledged. */
void net_close_sockets(struct machine *machine);

/* Frees the machine's network and sends nothing, as in a power cut. Call it after killing the
 * processes and before the next net_boot(). It does nothing if the machine has no network. */
void net_shutdown(struct machine *machine);

/* Whether a socket of the machine accepts TCP connections on this port. */
bool net_is_listening(struct machine *machine, uint16_t port);
/* Returns one such port, or 0 if there is none. */
uint16_t net_listening_port(struct machine *machine);

/* If the network defines the file /etc/`name`, such as "hosts", appends its contents to `out` and
 * returns true. */
bool net_etc_file(struct machine *machine, const char *name, struct text *out);

/* Appends the table of the machine's TCP (SOCK_STREAM) or UDP sockets of one domain, AF_INET or
 * AF_INET6, in the format of /proc/net/tcp. */
void net_socket_table(struct machine *machine, int domain, int type, struct text *out);

/* Returns the node that a host name or IPv4 address names, or -1. A loopback address names the
 * machine's own node. */
int net_find_node(struct machine *machine, const char *host);

/* Connects to a node's TCP port from the supervisor. Returns a non-blocking socket, which the
 * caller releases, or NULL if the node is this one and no socket listens there. The socket's `read`
 * and `write` need no task. */
struct file *net_connect(struct machine *machine, unsigned node, uint16_t port);

/* Selects one of a machine's connections between servers. */
struct net_selection {
	/* It was opened to a node of the first set, or accepted from one of the second. */
	uint64_t connects_to, accepts_from;
	uint64_t preferred; /* The `connection` of a struct net_call, or 0. */
	unsigned ordinal;   /* Otherwise the Nth oldest open one is selected, cyclically from 1. */
};
/* Drops all later packets of the connection, and appends its endpoints to `description`. Returns
 * false if none matches. */
bool net_drop_connection(struct machine *machine, unsigned fault,
			 const struct net_selection *selection, struct text *description);
/* Resets the machine's side of the connection that this fault has dropped, if it still exists. */
void net_reset_connection(struct machine *machine, unsigned fault);

/* A call on a connection between servers. */
struct net_call {
	enum socket_operation operation;
	uint64_t connection; /* Never 0. */
	uint16_t port;       /* Of the listener. */
};
/* Returns false unless the thread is about to make such a call, or is finishing it. */
bool net_describe_call(struct task *task, struct net_call *call);

/* The file system's part in named Unix sockets. Each stores the socket's inode number and returns
 * 0, or returns -errno. */
struct net_paths {
	/* Creates a socket file. Fails with EEXIST if the path exists. */
	long (*bind)(struct task *task, const char *path, uint64_t *inode);
	/* Fails with ECONNREFUSED if the path is not a socket. */
	long (*find)(struct task *task, const char *path, uint64_t *inode);
};
/* `paths` is copied. Without it, Unix sockets have only abstract names. */
void net_use_paths(const struct net_paths *paths);

/* Performs open() on the FIFO with this inode number. Returns like a call's handler. */
long pipe_open_named(struct task *task, uint64_t inode, int flags);

#endif
