/* See names.h. */
#include "sim/server_config/names.h"

#include <arpa/inet.h>
#include <stdio.h>

const char *const net_packet_names[NET_PACKET_KINDS] = {"Syn",   "Data",     "Ack",        "Fin",
							"Reset", "Datagram", "Unreachable"};

const char *const point_call_names[POINT_CALLS] = {
	"open",   "read",       "write",      "fsync",       "fdatasync", "ftruncate", "fallocate",
	"rename", "link",       "unlink",     "mkdir",       "connect",   "accept",    "send",
	"recv",   "getsockopt", "setsockopt", "getpeername", "shutdown"};

const char *net_node_name(unsigned node, char *text)
{
	snprintf(text, NET_TEXT_MAX, "n%u", node + 1);
	return text;
}

const char *net_node_address(unsigned node, char *text)
{
	struct in_addr address = {htonl(CLUSTER_NETWORK + node + 1)};

	return inet_ntop(AF_INET, &address, text, NET_TEXT_MAX);
}
