/*
 * A reliable byte stream over packets that may be lost, duplicated and reordered. It follows TCP
 * (RFC 9293) with the timeouts of Linux, but has no congestion control and no Nagle delay.
 *
 * Each packet costs the simulator an event. So the writes of one run of a machine share segments,
 * and an acknowledgement waits for any packet to the same node, which then carries it.
 */
#include "sim/supervisor/net/tcp.h"

#include <stddef.h>

#include "sim/base/compare.h"

#define RETRANSMIT_MIN (200 * MILLISECOND)
/* Linux's default is 120 s. A stall that long after a heal would look like a liveness bug. */
#define RETRANSMIT_MAX       SECOND
#define ACKNOWLEDGE_DELAY    (40 * MILLISECOND)
#define REORDERING_WINDOW    (5 * MILLISECOND)
#define CONNECT_TIMEOUT      (127 * SECOND)
#define HANDSHAKE_TIMEOUT    (63 * SECOND)
#define TRANSMISSION_TIMEOUT (924 * SECOND)
#define ORPHAN_TIMEOUT       (60 * SECOND)

enum { SEGMENT_SIZE = 32768, FIRST_WINDOW = 65535 };
/* Linux delays the acknowledgement of at most one full Ethernet segment. */
enum { DELAYED_BYTES_MAX = 1448 };
enum { CONGESTED_SEGMENTS = 32 };

struct early_segment {
	struct early_segment *next;
	struct segment segment;
	char payload[];
};

static int64_t now(const struct connection *connection)
{
	return machine_now(connection->net->machine);
}

static bool is_local(const struct connection *connection)
{
	return connection->peer_node == connection->net->setup.node;
}

static int option(const struct connection *connection, enum socket_option which)
{
	return connection->socket ? socket_option(connection->socket, which) : 0;
}

static void wake(struct connection *connection, unsigned events)
{
	if (connection->socket)
		socket_wake(connection->socket, events);
}

/* ---- Creation and destruction ---- */

static void on_alarm(struct alarm *alarm);

/* Returns the link to the connection with this ID, or else the last link of its bucket. */
static struct connection **find_link(struct net *net, uint64_t id)
{
	struct connection **link = &net->buckets[id / 2 % CONNECTION_BUCKETS]; /* IDs are odd. */

	while (*link && (*link)->id != id)
		link = &(*link)->next_in_bucket;
	return link;
}

static struct connection *create(struct net *net, const struct endpoint *local,
				 const struct endpoint *remote, unsigned peer_node)
{
	struct connection *connection = array_new(1, sizeof(*connection));

	*connection = (struct connection){.net = net,
					  .next = net->connections,
					  .local = *local,
					  .remote = *remote,
					  .peer_node = peer_node,
					  .id = pcg32_next64(&net->random) | 1,
					  .alarm = {.ring = on_alarm, .context = connection},
					  .retransmit_at = TIME_NEVER,
					  .acknowledge_at = TIME_NEVER,
					  .orphaned_at = TIME_NEVER};
	connection->heard_at = connection->waiting_since = now(connection);
	if (net->connections)
		net->connections->previous = connection;
	net->connections = connection;
	*find_link(net, connection->id) = connection;
	return connection;
}

static void remove_from_due(struct connection *connection)
{
	struct net *net = connection->net;
	struct connection **link = &net->first_due, *before = NULL;

	if (!connection->due)
		return;
	for (; *link != connection; link = &before->next_due)
		before = *link;
	*link = connection->next_due;
	if (net->last_due == connection)
		net->last_due = before;
	connection->next_due = NULL;
	connection->due = false;
}

/* Ends the protocol. Unread bytes remain readable. Frees a connection that has no socket. */
static void finish(struct connection *connection, int error)
{
	struct socket *socket = connection->socket;

	connection->state = CLOSED;
	connection->acknowledge_at = TIME_NEVER;
	alarm_cancel(&connection->alarm);
	remove_from_due(connection);
	byte_queue_clear(&connection->unacknowledged);
	for (struct early_segment *early; (early = connection->early); free(early))
		connection->early = early->next;
	if (socket) {
		if (error)
			socket->error = error;
		socket->read_shut = socket->write_shut = true;
		socket_wake(socket, READABLE | WRITABLE | POLLRDHUP | POLLHUP | POLLERR);
		return;
	}
	*(connection->previous ? &connection->previous->next
			       : &connection->net->connections) = connection->next;
	if (connection->next)
		connection->next->previous = connection->previous;
	*find_link(connection->net, connection->id) = connection->next_in_bucket;
	byte_queue_clear(&connection->unread);
	free(connection);
}

/* ---- Timers ---- */

static int64_t retransmit_interval(const struct connection *connection)
{
	int64_t interval = connection->state == OPEN ? RETRANSMIT_MIN : RETRANSMIT_MAX;

	for (unsigned i = 0; i < connection->timeouts && interval < RETRANSMIT_MAX; i++)
		interval *= 2;
	return lesser(interval, RETRANSMIT_MAX) + 2 * connection->round_trip;
}

/* Whether queued bytes wait only for the peer's program to read. */
static bool is_window_closed(const struct connection *connection)
{
	return connection->unacknowledged.size &&
	       connection->window_end <= connection->acknowledged;
}

static int64_t give_up_at(const struct connection *connection)
{
	int64_t user_timeout = option(connection, OPTION_USER_TIMEOUT_MS) * MILLISECOND;

	if (connection->retransmit_at == TIME_NEVER)
		return connection->orphaned_at == TIME_NEVER
			       ? TIME_NEVER
			       : connection->orphaned_at + ORPHAN_TIMEOUT;
	/* Linux starts this timeout after a loss probe and a retransmission timeout. For a SYN, it
	 * starts at once, but cannot end before the first retransmission. */
	if (user_timeout && connection->state == OPEN)
		return connection->waiting_since + 2 * (RETRANSMIT_MIN + connection->round_trip) +
		       user_timeout;
	if (user_timeout)
		return connection->waiting_since +
		       (user_timeout > RETRANSMIT_MAX ? user_timeout : RETRANSMIT_MAX);
	if (connection->state != OPEN)
		return connection->waiting_since +
		       (connection->state == SYN_SENT ? CONNECT_TIMEOUT : HANDSHAKE_TIMEOUT);
	return (is_window_closed(connection) ? connection->heard_at : connection->waiting_since) +
	       TRANSMISSION_TIMEOUT;
}

static int64_t keepalive_at(const struct connection *connection)
{
	if (!option(connection, OPTION_KEEPALIVE) || is_local(connection) ||
	    connection->retransmit_at != TIME_NEVER)
		return TIME_NEVER;
	return connection->heard_at + option(connection, OPTION_KEEPALIVE_IDLE_S) * SECOND +
	       option(connection, OPTION_KEEPALIVE_INTERVAL_S) * SECOND *
		       connection->keepalive_probes;
}

static void schedule(struct connection *connection)
{
	int64_t deadline = lesser(lesser(connection->retransmit_at, connection->acknowledge_at),
				  lesser(give_up_at(connection), keepalive_at(connection)));

	alarm_set(&connection->alarm, connection->net->machine, deadline);
}

/* ---- Sending ---- */

static uint64_t receive_window_end(const struct connection *connection)
{
	size_t buffer = connection->socket ? (size_t)option(connection, OPTION_RECEIVE_BUFFER)
					   : FIRST_WINDOW;
	uint64_t end = connection->received - connection->unread.size + buffer;

	/* A new socket's buffer may be smaller, but a window never shrinks. */
	return end > connection->advertised_end ? end : connection->advertised_end;
}

/* Returns the header of the next segment, which acknowledges all that has arrived. */
static struct segment next_segment(struct connection *connection, unsigned flags)
{
	int64_t held = now(connection) - connection->heard_at;

	connection->acknowledge_at = TIME_NEVER;
	connection->received_acknowledged = connection->received;
	connection->advertised_end = receive_window_end(connection);
	if (connection->early && now(connection) - connection->gap_since >= REORDERING_WINDOW)
		flags |= SEGMENT_GAP;
	else if (connection->early)
		connection->acknowledge_at = connection->gap_since + REORDERING_WINDOW;
	return (struct segment){
		.source_id = connection->id,
		.destination_id = connection->peer_id,
		.offset = connection->sent,
		.acknowledged = connection->received + connection->fin_received,
		.window_end = connection->advertised_end,
		.timestamp = now(connection),
		.echo = connection->peer_timestamp ? connection->peer_timestamp + held : 0,
		.source = connection->local,
		.destination = connection->remote,
		.flags = (uint16_t)flags};
}

static void send_flags(struct connection *connection, unsigned flags)
{
	struct segment segment = next_segment(connection, flags);

	net_transmit(connection->net, connection->peer_node, &segment, NULL);
}

/* Sends one segment from `offset`, if the window allows it. Returns the offset after it. */
static uint64_t send_from(struct connection *connection, uint64_t offset)
{
	uint64_t end = connection->acknowledged + connection->unacknowledged.size;
	uint64_t allowed = end < connection->window_end ? end : connection->window_end;
	size_t size = offset < allowed ? smaller_size(allowed - offset, SEGMENT_SIZE) : 0;
	bool fin = connection->fin_queued && !connection->fin_acknowledged && offset + size == end;

	assert(offset >= connection->acknowledged);
	if (!size && !fin)
		return offset;
	struct segment segment = next_segment(connection, fin ? SEGMENT_FIN : 0);
	const char *bytes = byte_queue_front(&connection->unacknowledged);

	segment.offset = offset;
	segment.size = (uint16_t)size;
	net_transmit(connection->net, connection->peer_node, &segment,
		     size ? bytes + (offset - connection->acknowledged) : NULL);
	return offset + size + fin;
}

/* Whether the peer should hear now that its bytes have arrived or have been read. */
static bool owes_update(const struct connection *connection)
{
	uint64_t end = receive_window_end(connection);
	uint64_t buffer = end - (connection->received - connection->unread.size);

	return connection->received - connection->received_acknowledged > DELAYED_BYTES_MAX ||
	       (!connection->fin_received && end - connection->advertised_end >= buffer / 2);
}

static void output(struct connection *connection)
{
	assert(connection->state == OPEN);
	/* After a timeout, only retransmissions leave until the peer responds. */
	for (uint64_t next; !connection->timeouts &&
			    (next = send_from(connection, connection->sent)) != connection->sent;
	     connection->segments++)
		connection->sent = next;
	if (connection->acknowledge_at <= now(connection) || owes_update(connection))
		send_flags(connection, 0);
	if (connection->retransmit_at == TIME_NEVER &&
	    (connection->unacknowledged.size || connection->sent > connection->acknowledged)) {
		connection->waiting_since = now(connection);
		connection->retransmit_at = now(connection) + retransmit_interval(connection);
	}
	schedule(connection);
}

void tcp_push(struct connection *connection)
{
	struct net *net = connection->net;

	if (connection->state != OPEN || connection->due)
		return;
	if (is_local(connection)) {
		output(connection);
		return;
	}
	connection->due = true;
	*(net->last_due ? &net->last_due->next_due : &net->first_due) = connection;
	net->last_due = connection;
}

void tcp_flush(struct net *net)
{
	for (struct connection *connection; (connection = net->first_due);) {
		remove_from_due(connection);
		output(connection);
	}
}

void tcp_add_acknowledgements(struct net *net, struct packet *packet)
{
	for (struct connection *connection = net->connections; connection;
	     connection = connection->next) {
		if (connection->peer_node != packet->to ||
		    connection->acknowledge_at == TIME_NEVER || connection->early ||
		    packet->bytes.size + sizeof(struct segment) > PACKET_SIZE_MAX)
			continue;
		struct segment segment = next_segment(connection, 0);

		text_append(&packet->bytes, &segment, sizeof(segment));
		schedule(connection);
	}
}

static void send_syn(struct connection *connection)
{
	send_flags(connection,
		   SEGMENT_SYN | (connection->between_servers ? SEGMENT_FROM_SERVER : 0));
	connection->retransmit_at = now(connection) + retransmit_interval(connection);
	schedule(connection);
}

static void reset(struct connection *connection, int error)
{
	if (connection->state == OPEN)
		output(connection); /* Linux would have sent these bytes at their write. */
	if (connection->state == OPEN || connection->state == SYN_RECEIVED)
		send_flags(connection, SEGMENT_RESET);
	finish(connection, error);
}

static void retransmit(struct connection *connection)
{
	if (connection->state != OPEN) {
		send_syn(connection);
		return;
	}
	connection->timeouts++;
	connection->retransmit_at = now(connection) + retransmit_interval(connection);
	connection->sent = send_from(connection, connection->acknowledged);
	if (connection->sent == connection->acknowledged)
		send_flags(connection, SEGMENT_PROBE);
}

static bool keepalive_has_failed(const struct connection *connection)
{
	int64_t user_timeout = option(connection, OPTION_USER_TIMEOUT_MS) * MILLISECOND;

	if (user_timeout)
		return connection->keepalive_probes &&
		       now(connection) - connection->heard_at >= user_timeout;
	return connection->keepalive_probes >= (unsigned)option(connection, OPTION_KEEPALIVE_COUNT);
}

static void on_alarm(struct alarm *alarm)
{
	struct connection *connection = alarm->context;
	struct net *net = connection->net;
	bool idle = now(connection) >= keepalive_at(connection);

	if (now(connection) >= give_up_at(connection)) {
		finish(connection, ETIMEDOUT);
	} else if (idle && keepalive_has_failed(connection)) {
		reset(connection, ETIMEDOUT);
	} else {
		if (idle) {
			connection->keepalive_probes++;
			send_flags(connection, SEGMENT_PROBE);
		}
		if (now(connection) >= connection->retransmit_at)
			retransmit(connection);
		tcp_push(connection);
	}
	net_run_loopback(net);
}

size_t tcp_send_room(const struct connection *connection)
{
	size_t buffer = (size_t)option(connection, OPTION_SEND_BUFFER);

	return buffer - smaller_size(buffer, connection->unacknowledged.size);
}

bool tcp_is_writable(const struct connection *connection)
{
	size_t room = tcp_send_room(connection);

	return room && room >= connection->unacknowledged.size / 2;
}

/* ---- Receiving ---- */

static void reject(struct net *net, const struct segment *segment)
{
	struct segment reply = {.source_id = segment->destination_id,
				.destination_id = segment->source_id,
				.source = segment->destination,
				.destination = segment->source,
				.flags = SEGMENT_RESET};
	int node = address_node(net, &segment->source.address);

	if (!(segment->flags & SEGMENT_RESET) && node >= 0)
		net_transmit(net, (unsigned)node, &reply, NULL);
}

static void note_segment(struct connection *connection, const struct segment *segment)
{
	int64_t sample = now(connection) - segment->echo;

	if (segment->echo && sample > 0)
		connection->round_trip +=
			(lesser(sample, RETRANSMIT_MAX) - connection->round_trip) / 8;
	connection->heard_at = now(connection);
	connection->peer_timestamp = segment->timestamp;
	connection->keepalive_probes = 0;
	if (segment->window_end <= connection->window_end)
		return;
	if (is_window_closed(connection)) {
		connection->timeouts = 0;
		connection->retransmit_at = TIME_NEVER;
	}
	connection->window_end = segment->window_end;
}

static void receive_syn(struct net *net, const struct segment *segment)
{
	struct connection *connection = net->connections;
	int node = address_node(net, &segment->source.address);

	while (connection && connection->peer_id != segment->source_id)
		connection = connection->next;
	if (connection) {
		if (connection->state == SYN_RECEIVED)
			send_syn(connection);
		return;
	}
	struct socket *listener = inet_find_receiver(net, &tcp_family, &segment->source,
						     &segment->destination);

	if (!listener) {
		reject(net, segment);
	} else if (listener->waiting_count <= listener->backlog && node >= 0) {
		connection = create(net, &segment->destination, &segment->source, (unsigned)node);
		connection->state = SYN_RECEIVED;
		connection->has_fixed_port = connection->accepted = true;
		connection->between_servers = segment->flags & SEGMENT_FROM_SERVER;
		connection->serves_locally = is_local(connection);
		connection->peer_id = segment->source_id;
		note_segment(connection, segment);
		send_syn(connection);
	}
}

/* Ends the handshake of a listener. Returns false if the segment must be dropped. */
static bool give_to_listener(struct connection *connection)
{
	struct socket *listener = inet_find_receiver(connection->net, &tcp_family,
						     &connection->remote, &connection->local);

	if (!listener) {
		reset(connection, 0);
		return false;
	}
	if (listener->waiting_count > listener->backlog)
		return false;
	struct socket *socket = socket_new(connection->net, &tcp_family, listener->domain,
					   SOCK_STREAM, IPPROTO_TCP);

	socket->options = listener->options;
	socket->local = connection->local;
	socket->remote = connection->remote;
	socket->connection = connection;
	connection->socket = socket;
	connection->state = OPEN;
	connection->retransmit_at = TIME_NEVER;
	socket_add_waiting(listener, socket);
	return true;
}

/* Repairs the gap that the peer reports. If the retransmission is lost too, a segment that was sent
 * after it shows that. After two losses in a short time, however, Linux's congestion window leaves
 * no room for such a segment, so the timer must expire. */
static void fast_retransmit(struct connection *connection, const struct segment *report)
{
	if (connection->acknowledged >= connection->resent_end) {
		connection->is_congested = connection->segments_at_loss &&
					   connection->segments - connection->segments_at_loss <=
						   CONGESTED_SEGMENTS;
		connection->segments_at_loss = connection->segments;
	} else if (connection->is_congested || report->echo <= connection->resent_at) {
		return;
	}
	connection->resent_end = send_from(connection, connection->acknowledged);
	connection->resent_at = now(connection);
}

static void receive_acknowledgement(struct connection *connection, const struct segment *segment)
{
	if (segment->acknowledged > connection->acknowledged && !connection->fin_acknowledged) {
		uint64_t count = segment->acknowledged - connection->acknowledged;
		size_t size = smaller_size(count, connection->unacknowledged.size);

		assert(count - size <= connection->fin_queued);
		connection->fin_acknowledged = count > size;
		byte_queue_drop(&connection->unacknowledged, size);
		connection->acknowledged = segment->acknowledged;
		if (connection->sent < connection->acknowledged)
			connection->sent = connection->acknowledged;
		connection->timeouts = 0;
		connection->retransmit_at = TIME_NEVER;
		if (connection->writer_waits && tcp_is_writable(connection)) {
			connection->writer_waits = false;
			wake(connection, WRITABLE);
		}
	}
	if (segment->flags & SEGMENT_GAP && segment->acknowledged == connection->acknowledged)
		fast_retransmit(connection, segment);
}

static void keep_early(struct connection *connection, const struct segment *segment,
		       const void *payload)
{
	struct early_segment **link = &connection->early;

	while (*link && (*link)->segment.offset < segment->offset)
		link = &(*link)->next;
	if (*link && (*link)->segment.offset == segment->offset &&
	    (*link)->segment.size >= segment->size && (*link)->segment.flags == segment->flags)
		return;
	struct early_segment *early = array_new(1, sizeof(*early) + segment->size);

	early->next = *link;
	early->segment = *segment;
	memcpy(early->payload, payload, segment->size);
	*link = early;
}

/* Takes the new part of a segment that starts at or before the next expected byte. */
static void take_payload(struct connection *connection, const struct segment *segment,
			 const char *payload)
{
	uint64_t end = segment->offset + segment->size;

	if (end > connection->received) {
		byte_queue_append(&connection->unread,
				  payload + (connection->received - segment->offset),
				  end - connection->received);
		connection->received = end;
		wake(connection, READABLE);
	}
	if (segment->flags & SEGMENT_FIN && !connection->fin_received) {
		connection->fin_received = true;
		connection->closed_first = connection->fin_queued;
		if (connection->socket)
			connection->socket->read_shut = true;
		wake(connection, READABLE | POLLRDHUP | POLLHUP);
	}
}

static void receive_payload(struct connection *connection, const struct segment *segment,
			    const void *payload)
{
	bool repeated = segment->offset < connection->received + connection->fin_received;
	int64_t delay = repeated || is_local(connection) ? 0 : ACKNOWLEDGE_DELAY;

	if (!connection->early)
		connection->gap_since = now(connection);
	if (segment->offset > connection->received)
		keep_early(connection, segment, payload);
	else
		take_payload(connection, segment, payload);
	for (struct early_segment *early;
	     (early = connection->early) && early->segment.offset <= connection->received;
	     free(early)) {
		connection->early = early->next;
		take_payload(connection, &early->segment, early->payload);
	}
	if (connection->early)
		delay = greater(connection->gap_since + REORDERING_WINDOW - now(connection), 0);
	connection->acknowledge_at = lesser(connection->acknowledge_at, now(connection) + delay);
}

static int reset_error(const struct connection *connection)
{
	if (connection->state == SYN_SENT)
		return ECONNREFUSED;
	if (!connection->fin_received)
		return ECONNRESET;
	/* A peer that has finished rejects a repeated FIN, as TIME-WAIT only occupies its port. */
	return connection->fin_queued ? 0 : EPIPE;
}

void tcp_receive_reset(struct connection *connection)
{
	assert(connection->state != CLOSED);
	finish(connection, reset_error(connection));
}

static void receive_when_open(struct connection *connection, const struct segment *segment,
			      const void *payload)
{
	bool unwanted = !connection->socket ||
			(connection->socket->read_shut && connection->fin_queued);

	if (unwanted && segment->size && segment->offset + segment->size > connection->received) {
		reset(connection, ECONNRESET);
		return;
	}
	note_segment(connection, segment);
	receive_acknowledgement(connection, segment);
	if (segment->size || segment->flags & SEGMENT_FIN)
		receive_payload(connection, segment, payload);
	if (segment->flags & (SEGMENT_SYN | SEGMENT_PROBE))
		connection->acknowledge_at = now(connection);
	if (!connection->fin_received || !connection->fin_acknowledged) {
		tcp_push(connection);
		return;
	}
	if (connection->acknowledge_at != TIME_NEVER)
		send_flags(connection, 0);
	if (connection->socket)
		connection->binding = inet_binding(connection->socket);
	if (connection->closed_first && connection->has_fixed_port)
		inet_enter_time_wait(connection->net, &connection->binding);
	finish(connection, 0);
}

void tcp_input(struct net *net, const struct segment *segment, const void *payload)
{
	struct connection *connection = *find_link(net, segment->destination_id);

	if (!segment->destination_id) {
		if (segment->flags & SEGMENT_SYN)
			receive_syn(net, segment);
		return;
	}
	if (!connection || connection->state == CLOSED ||
	    (connection->state != SYN_SENT && connection->peer_id != segment->source_id)) {
		reject(net, segment);
		return;
	}
	if (segment->flags & SEGMENT_RESET) {
		tcp_receive_reset(connection);
		return;
	}
	if (connection->state == SYN_SENT) {
		connection->state = OPEN;
		connection->peer_id = segment->source_id;
		connection->retransmit_at = TIME_NEVER;
		wake(connection, WRITABLE);
	} else if (connection->state == SYN_RECEIVED && !give_to_listener(connection)) {
		return;
	}
	receive_when_open(connection, segment, payload);
}

/* ---- Opening and closing ---- */

void tcp_open(struct socket *socket, unsigned peer_node, bool by_server)
{
	struct connection *connection = create(socket->net, &socket->local, &socket->remote,
					       peer_node);

	assert(!socket->connection);
	socket->connection = connection;
	connection->socket = socket;
	connection->has_fixed_port = socket->port_chosen;
	connection->between_servers = by_server && !is_local(connection);
	send_syn(connection);
}

void tcp_detach(struct connection *connection, bool abort)
{
	connection->binding = inet_binding(connection->socket);
	connection->socket->connection = NULL;
	connection->socket = NULL;
	if (abort || connection->unread.size || connection->state != OPEN) {
		reset(connection, 0);
		return;
	}
	connection->fin_queued = true;
	connection->orphaned_at = now(connection);
	tcp_push(connection);
}

void tcp_free_all(struct net *net)
{
	for (struct connection *connection = net->connections, *next; connection;
	     connection = next) {
		next = connection->next;
		assert(!connection->socket);
		finish(connection, 0);
	}
}
