/* The calls of programs on TCP sockets, with the results of Linux. */
#include <netinet/tcp.h>

#include "sim/supervisor/net/tcp.h"

/* With `split_reads`, one in this many reads returns only a part of the available bytes. */
enum { SHORT_READ_ODDS = 16 };

static bool is_in(const struct socket *socket, enum connection_state state)
{
	return (socket->connection ? socket->connection->state : CLOSED) == state;
}

static void disconnect(struct socket *socket, bool abort)
{
	if (socket->connection)
		tcp_detach(socket->connection, abort);
	socket->listening = false;
	for (struct socket *waiting; (waiting = socket_take_waiting(socket));) {
		tcp_detach(waiting->connection, true);
		file_release(waiting->file);
	}
	socket->connecting = socket->read_shut = socket->write_shut = false;
	inet_disconnect(socket);
	net_run_loopback(socket->net);
}

static long start_connection(struct socket *socket, const struct endpoint *remote, bool by_server)
{
	int node = address_node(socket->net, &remote->address);
	struct address source;
	long error = node < 0 ? -ENETUNREACH : inet_source(socket, &remote->address, &source);

	if (error)
		return error;
	if (!inet_choose_port(socket))
		return -EADDRNOTAVAIL;
	socket->local.address = source;
	socket->remote = *remote;
	socket->error = 0;
	socket->read_shut = socket->write_shut = false;
	tcp_open(socket, (unsigned)node, by_server);
	net_run_loopback(socket->net);
	return 0;
}

static long tcp_connect(struct socket *socket, struct task *task, const struct socket_name *name)
{
	const struct net_setup *setup = &socket->net->setup;
	const bool by_server = setup->is_server && setup->is_server(task->process);
	struct endpoint remote;
	long error;

	if (name->storage.ss_family == AF_UNSPEC) {
		disconnect(socket, true);
		return 0;
	}
	if (socket->connecting && is_in(socket, SYN_SENT))
		return -EALREADY;
	if (socket->connecting && is_in(socket, OPEN)) {
		socket->connecting = false;
		return 0;
	}
	if (socket->connecting) {
		error = socket_take_error(socket);
		disconnect(socket, true);
		return error ? error : -ECONNABORTED;
	}
	if (socket->connection || socket->listening)
		return -EISCONN;
	if ((error = inet_parse_destination(socket, name, &remote)) ||
	    (error = start_connection(socket, &remote, by_server)))
		return error;
	socket->connecting = true;
	return -EINPROGRESS;
}

static long tcp_listen(struct socket *socket, struct task *task)
{
	(void)task;
	if (socket->connection)
		return -EINVAL;
	if (!inet_choose_port(socket) || inet_conflicts(socket))
		return -EADDRINUSE;
	return 0;
}

static long tcp_name(struct socket *socket, bool of_peer, struct socket_name *name)
{
	if (of_peer && !is_in(socket, OPEN))
		return -ENOTCONN;
	inet_make_name(socket->domain, of_peer ? &socket->remote : &socket->local, name);
	return 0;
}

static long tcp_send(struct socket *socket, struct message *message)
{
	struct io *io = message->io;

	do {
		struct connection *connection = socket->connection;

		/* After a partial write, the next call reports the error. */
		if (socket->error && !io->done)
			return socket_take_error(socket);
		if (is_in(socket, SYN_SENT))
			return -EAGAIN;
		if (!is_in(socket, OPEN) || socket->write_shut)
			return -EPIPE;
		if (io_left(io) && !tcp_send_room(connection)) {
			connection->writer_waits = true;
			return -EAGAIN;
		}
		if (byte_queue_fill(&connection->unacknowledged, io, tcp_send_room(connection)) < 0)
			return -EFAULT;
		if (connection->serves_locally && io->task)
			io->task->process->responded_at = task_now(io->task);
		tcp_push(connection);
		net_run_loopback(socket->net);
	} while (io_left(io));
	return 0;
}

/* Returns how many of `size` available bytes a read gets. */
static size_t read_size(struct socket *socket, size_t size)
{
	struct pcg32 *random = &socket->net->random;
	size_t least = socket->connection->announced;

	if (least < (size_t)socket_option(socket, OPTION_RECEIVE_LOW_WATER))
		least = (size_t)socket_option(socket, OPTION_RECEIVE_LOW_WATER);
	/* A program that has seen POLLRDHUP may rely on all earlier bytes having arrived. */
	if (!socket->net->setup.split_reads || size <= least || socket->read_shut ||
	    pcg32_below(random, SHORT_READ_ODDS))
		return size;
	return least + pcg32_below(random, (uint32_t)(size - least));
}

static long receive_nothing(struct socket *socket, const struct io *io)
{
	if (socket->connection && socket->connection->fin_received)
		return 0;
	if (socket->error)
		return io->done ? 0 : socket_take_error(socket);
	if (socket->read_shut)
		return 0;
	return is_in(socket, CLOSED) ? -ENOTCONN : -EAGAIN;
}

static long tcp_receive(struct socket *socket, struct message *message)
{
	struct connection *connection = socket->connection;
	struct io *io = message->io;

	if (!connection || !connection->unread.size)
		return receive_nothing(socket, io);
	size_t available = smaller_size(connection->unread.size, io_left(io));
	bool whole = !io->task || message->flags & (MSG_PEEK | MSG_WAITALL);
	size_t size = whole ? available : read_size(socket, available);

	if (message->flags & MSG_TRUNC)
		io->done += size;
	else if (io_put(io, byte_queue_front(&connection->unread), size) < 0)
		return -EFAULT;
	if (message->flags & MSG_PEEK) {
		if (connection->announced < size)
			connection->announced = size;
		return (long)size;
	}
	byte_queue_drop(&connection->unread, size);
	connection->announced -= smaller_size(connection->announced, size);
	if (size < available) /* The rest arrives now, which is an edge for epoll. */
		socket_wake(socket, READABLE);
	tcp_push(connection);
	net_run_loopback(socket->net);
	return (long)size;
}

static long tcp_shutdown(struct socket *socket, bool reading, bool writing)
{
	if (socket->listening && !reading)
		return 0;
	if (socket->listening || is_in(socket, SYN_SENT)) {
		socket->error = socket->listening ? 0 : ECONNRESET;
		disconnect(socket, true);
		return 0;
	}
	socket->read_shut |= reading;
	socket->write_shut |= writing;
	if (!is_in(socket, OPEN))
		return -ENOTCONN;
	socket->connecting = false;
	socket->connection->fin_queued |= writing;
	tcp_push(socket->connection);
	net_run_loopback(socket->net);
	return 0;
}

static unsigned tcp_poll(struct socket *socket)
{
	struct connection *connection = socket->connection;
	unsigned events = socket_common_events(socket);

	if (socket->listening)
		return socket->waiting_count ? READABLE : 0;
	if (is_in(socket, SYN_SENT))
		return events;
	if (is_in(socket, CLOSED))
		return events | POLLHUP | WRITABLE;
	if (connection->unread.size >= (size_t)socket_option(socket, OPTION_RECEIVE_LOW_WATER))
		events |= READABLE;
	if (socket->write_shut || tcp_is_writable(connection))
		return events | WRITABLE;
	connection->writer_waits = true;
	return events;
}

static long tcp_queued(struct socket *socket, bool outgoing)
{
	struct connection *connection = socket->connection;

	if (!connection)
		return socket->listening ? -EINVAL : 0;
	if (outgoing)
		return (long)connection->unacknowledged.size;
	connection->announced = connection->unread.size;
	return (long)connection->unread.size;
}

static void tcp_release(struct socket *socket)
{
	disconnect(socket, socket->options.linger.l_onoff && !socket->options.linger.l_linger);
}

const struct socket_family tcp_family = {.bind = inet_bind,
					 .connect = tcp_connect,
					 .listen = tcp_listen,
					 .accept = socket_take_waiting,
					 .name = tcp_name,
					 .send = tcp_send,
					 .receive = tcp_receive,
					 .shutdown = tcp_shutdown,
					 .poll = tcp_poll,
					 .queued = tcp_queued,
					 .release = tcp_release};

uint8_t tcp_linux_state(const struct socket *socket)
{
	const struct connection *connection = socket->connection;

	if (!is_in(socket, OPEN))
		return socket->listening         ? TCP_LISTEN
		       : is_in(socket, SYN_SENT) ? TCP_SYN_SENT
						 : TCP_CLOSE;
	if (!connection->fin_queued)
		return connection->fin_received ? TCP_CLOSE_WAIT : TCP_ESTABLISHED;
	if (connection->fin_received)
		return TCP_LAST_ACK;
	return connection->fin_acknowledged ? TCP_FIN_WAIT2 : TCP_FIN_WAIT1;
}

/* Finds a local address at which the port accepts connections. Loopback is preferred, because some
 * servers trust only that address by default. */
static bool find_listening_endpoint(struct net *net, uint16_t port, struct endpoint *endpoint)
{
	const struct address addresses[] = {address_from_ipv4(INADDR_LOOPBACK),
					    address_of_node(net->setup.node),
					    {.bytes[15] = 1}};

	for (size_t i = 0; i < sizeof(addresses) / sizeof(*addresses); i++) {
		*endpoint = (struct endpoint){addresses[i], port};
		if (inet_find_receiver(net, &tcp_family, endpoint, endpoint))
			return true;
	}
	return false;
}

bool net_is_listening(struct machine *machine, uint16_t port)
{
	struct endpoint endpoint;

	return find_listening_endpoint(net_of(machine), port, &endpoint);
}

uint16_t net_listening_port(struct machine *machine)
{
	for (const struct socket *socket = net_of(machine)->sockets; socket; socket = socket->next)
		if (socket->family == &tcp_family && net_is_listening(machine, socket->local.port))
			return socket->local.port;
	return 0;
}

struct file *net_connect(struct machine *machine, unsigned node, uint16_t port)
{
	struct net *net = net_of(machine);
	struct endpoint endpoint = {address_of_node(node), port};

	if (node == net->setup.node && !find_listening_endpoint(net, port, &endpoint))
		return NULL;
	struct socket *socket = socket_new(net, &tcp_family, AF_INET6, SOCK_STREAM, IPPROTO_TCP);

	socket->file->flags |= O_NONBLOCK;
	if (start_connection(socket, &endpoint, false) == 0)
		return socket->file;
	file_release(socket->file);
	return NULL;
}
