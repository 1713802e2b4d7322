/* TCP connections. tcp.c has the protocol, and tcp_socket.c the calls of programs. */
#ifndef SIM_SUPERVISOR_NET_TCP_H
#define SIM_SUPERVISOR_NET_TCP_H

#include "sim/supervisor/net/socket.h"

/* A connection stays open until both FINs are acknowledged. inet.c has its TIME-WAIT state. */
enum connection_state { SYN_SENT, SYN_RECEIVED, OPEN, CLOSED };

/* One end of a connection. It outlives its socket until its last byte is acknowledged. */
struct connection {
	struct net *net;
	struct connection *next, *previous, *next_due, *next_in_bucket;
	struct socket
		*socket; /* NULL before the handshake of a listener ends, and after close(). */
	enum connection_state state;
	struct endpoint local, remote;
	bool has_fixed_port;    /* A listener or bind() has given it the local port. */
	struct binding binding; /* Of its socket, once that is closed. */
	unsigned peer_node;
	uint64_t id, peer_id;
	bool serves_locally;  /* A listener has accepted it from a client on the same machine. */
	bool accepted;        /* The peer has opened it. */
	bool between_servers; /* A server has opened it to another node. */
	bool due; /* It is in the network's list of connections that may have to send. */
	struct alarm alarm;

	/* Sending. `unacknowledged` starts at the offset `acknowledged`. */
	struct byte_queue unacknowledged;
	uint64_t acknowledged, sent, window_end;
	bool fin_queued, fin_acknowledged;
	bool writer_waits; /* The buffer was full, so free space is an event. */
	unsigned timeouts; /* Retransmission timeouts since the last progress. */
	int64_t retransmit_at, waiting_since, round_trip;
	uint64_t segments,
		segments_at_loss; /* Counts of those with new data; the second may be 0. */
	uint64_t resent_end;      /* The offset after the last fast retransmission. */
	int64_t resent_at;
	bool is_congested; /* See fast_retransmit(). */

	/* Receiving. `unread` ends at the offset `received`, not counting the FIN. */
	struct byte_queue unread;
	struct early_segment *early; /* Segments beyond a gap, in order of offset. */
	uint64_t received, received_acknowledged, advertised_end;
	bool fin_received;
	bool closed_first; /* Its FIN was queued before the peer's arrived. */
	size_t announced;  /* Unread bytes that the program knows of. No short read hides them. */
	int64_t gap_since; /* With `early`: when the oldest of them arrived. */
	int64_t acknowledge_at, heard_at, peer_timestamp, orphaned_at;
	unsigned keepalive_probes;
};

/* Starts a connection between the socket's endpoints. */
void tcp_open(struct socket *socket, unsigned peer_node, bool by_server);
/* Handles a reset from the network. This frees a connection that has no socket. */
void tcp_receive_reset(struct connection *connection);
/* Sends queued bytes, a FIN or a window update: at once on loopback, otherwise in tcp_flush(). */
void tcp_push(struct connection *connection);
/* Takes the connection from its socket. It is reset if `abort` is set or bytes are unread. */
void tcp_detach(struct connection *connection, bool abort);
/* Returns the free space of the send buffer. */
size_t tcp_send_room(const struct connection *connection);
/* Whether a third of the send buffer is free, which is Linux's condition for POLLOUT. */
bool tcp_is_writable(const struct connection *connection);

void tcp_input(struct net *net, const struct segment *segment, const void *payload);
/* Queues the segments of all connections that have something to send. */
void tcp_flush(struct net *net);
/* Appends the delayed acknowledgements for the packet's destination. */
void tcp_add_acknowledgements(struct net *net, struct packet *packet);
/* Frees the connections, all of which must be without a socket. */
void tcp_free_all(struct net *net);

/* Returns the number of the state in `struct tcp_info`. */
uint8_t tcp_linux_state(const struct socket *socket);

#endif
