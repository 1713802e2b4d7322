/* The names that a scenario has for nodes, packets, folders and system calls. */
#ifndef SIM_SERVER_CONFIG_NAMES_H
#define SIM_SERVER_CONFIG_NAMES_H

#include <stdint.h>

#define CLUSTER_NETWORK UINT32_C(0x0A000000) /* 10.0.0.0, in host byte order. */
enum { NET_NODES_MAX = 250 };

enum net_packet_kind {
	NET_SYN,
	NET_DATA,
	NET_ACK,
	NET_FIN,
	NET_RESET,
	NET_DATAGRAM,
	NET_UNREACHABLE, /* No socket is bound to the port that a datagram was sent to. */
	NET_PACKET_KINDS
};
/* The names of the kinds in traces, such as "Syn". */
extern const char *const net_packet_names[NET_PACKET_KINDS];

enum { NET_TEXT_MAX = 16 };
/* Write a node's host name or IPv4 address into NET_TEXT_MAX bytes, and return `text`. */
const char *net_node_name(unsigned node, char *text);
const char *net_node_address(unsigned node, char *text);

/* The path of every node's private folder. */
#define FILES_HOME "/node"

/* Each stands for a family of calls, such as rename(), renameat() and renameat2(). */
enum file_operation {
	FILE_OPEN, /* Only if it creates the file. */
	FILE_READ,
	FILE_WRITE,
	FILE_FSYNC,
	FILE_FDATASYNC,
	FILE_FTRUNCATE,
	FILE_FALLOCATE,
	FILE_RENAME,
	FILE_LINK,
	FILE_UNLINK,
	FILE_MKDIR,
	FILE_OPERATIONS
};
/* Likewise for the calls on a TCP connection between servers. They continue that numbering. */
enum socket_operation {
	SOCKET_CONNECT = FILE_OPERATIONS,
	SOCKET_ACCEPT,
	SOCKET_SEND,
	SOCKET_RECV,
	SOCKET_GETSOCKOPT,
	SOCKET_SETSOCKOPT,
	SOCKET_GETPEERNAME,
	SOCKET_SHUTDOWN,
	POINT_CALLS
};
/* The names of both kinds of operation in the trigger `call`. */
extern const char *const point_call_names[POINT_CALLS];

#endif
