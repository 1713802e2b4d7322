/* Unix sockets: streams, datagrams and sequenced packets. A write goes into the peer's queue. */
#include <stddef.h>
#include <sys/un.h>

#include "sim/supervisor/net/socket.h"

enum {
	PATH_START = offsetof(struct sockaddr_un, sun_path),
	STREAM_CHUNK_MAX = 32768,
	UNPAIRED_DATAGRAMS_MAX = 512 /* net.unix.max_dgram_qlen, as systemd sets it. */
};

static struct net_paths paths;

void net_use_paths(const struct net_paths *new_paths)
{
	paths = *new_paths;
}

/* ---- Names ---- */

/* The storage is larger than any valid name and zeroed beyond it, so a path is terminated. */
static const char *path_of(const struct socket_name *name)
{
	return (const char *)&name->storage + PATH_START;
}

static bool is_valid(const struct socket_name *name)
{
	return name->size > PATH_START && name->size <= sizeof(struct sockaddr_un) &&
	       name->storage.ss_family == AF_UNIX;
}

static struct socket *find_abstract(const struct socket *like, const struct socket_name *name)
{
	for (struct socket *other = like->net->sockets; other; other = other->next)
		if (other->family == &unix_family && other->port_chosen &&
		    other->type == like->type && other->name.size == name->size &&
		    memcmp(path_of(&other->name), path_of(name), name->size - PATH_START) == 0)
			return other;
	return NULL;
}

static long find(struct socket *socket, struct task *task, const struct socket_name *name,
		 struct socket **found)
{
	uint64_t inode;

	if (!is_valid(name))
		return -EINVAL;
	if (!*path_of(name))
		return (*found = find_abstract(socket, name)) ? 0 : -ECONNREFUSED;
	long error = paths.find ? paths.find(task, path_of(name), &inode) : -ENOENT;

	if (error)
		return error;
	for (*found = socket->net->sockets; *found; *found = (*found)->next)
		if ((*found)->inode && (*found)->inode == inode)
			return (*found)->type == socket->type ? 0 : -EPROTOTYPE;
	return -ECONNREFUSED;
}

static void choose_name(struct socket *socket)
{
	struct socket_name name = {.size = PATH_START + 6, .storage.ss_family = AF_UNIX};

	do
		snprintf((char *)&name.storage + PATH_START + 1, 6, "%05x",
			 socket->net->next_name++ & 0xFFFFF);
	while (find_abstract(socket, &name));
	socket->name = name;
}

static long unix_bind(struct socket *socket, struct task *task, const struct socket_name *name)
{
	bool automatic = name->size == PATH_START && name->storage.ss_family == AF_UNIX;

	if (socket->name.size || (!automatic && !is_valid(name)))
		return -EINVAL;
	if (automatic) {
		choose_name(socket);
	} else if (*path_of(name)) {
		long error = paths.bind ? paths.bind(task, path_of(name), &socket->inode) : -EROFS;

		if (error) {
			socket->inode = 0;
			return error == -EEXIST ? -EADDRINUSE : error;
		}
		socket->name = *name;
		socket->name.size = (socklen_t)(PATH_START + strlen(path_of(name)) + 1);
	} else if (find_abstract(socket, name)) {
		return -EADDRINUSE;
	} else {
		socket->name = *name;
	}
	socket->port_chosen = true; /* An accepted socket shows the name, but does not own it. */
	return 0;
}

static long unix_name(struct socket *socket, bool of_peer, struct socket_name *name)
{
	if (of_peer && !socket->connected)
		return -ENOTCONN;
	*name = !of_peer ? socket->name : socket->peer ? socket->peer->name : socket->peer_name;
	if (!name->size)
		*name = (struct socket_name){.size = PATH_START, .storage.ss_family = AF_UNIX};
	return 0;
}

/* ---- Connections ---- */

/* Wakes the sockets that may wait for room in this socket's queues. */
static void wake_senders(struct socket *socket)
{
	if (socket->connected && socket->type != SOCK_DGRAM) {
		if (socket->peer && unix_family.poll(socket->peer) & POLLOUT)
			socket_wake(socket->peer, WRITABLE);
		return;
	}
	for (struct socket *other = socket->net->sockets; other; other = other->next) {
		if (other->waits_for_room || other->peer == socket) {
			other->waits_for_room = false;
			socket_wake(other, WRITABLE);
		}
	}
}

void unix_join(struct socket *first, struct socket *second, struct task *task)
{
	first->peer = second;
	second->peer = first;
	first->connected = second->connected = true;
	first->peer_owner = second->peer_owner = socket_credentials(task);
}

static long unix_connect(struct socket *socket, struct task *task, const struct socket_name *name)
{
	struct socket *target = NULL;
	bool dissolves = socket->type == SOCK_DGRAM && name->storage.ss_family == AF_UNSPEC;
	long error = dissolves ? 0 : find(socket, task, name, &target);

	if (error)
		return error;
	if (socket->type == SOCK_DGRAM) {
		if (target && target->peer && target->peer != socket)
			return -EPERM;
		socket->peer = target;
		socket->connected = target != NULL;
		return 0;
	}
	assert(target);
	if (!target->listening || target->read_shut)
		return -ECONNREFUSED;
	if (socket->connected || socket->listening)
		return socket->connected ? -EISCONN : -EINVAL;
	if (target->waiting_count > target->backlog) {
		socket->waits_for_room = true;
		return -EAGAIN;
	}
	struct socket *accepted = socket_new(socket->net, &unix_family, AF_UNIX, socket->type, 0);

	accepted->name = target->name;
	accepted->options.values[OPTION_PASS_CREDENTIALS] = socket_option(target,
									  OPTION_PASS_CREDENTIALS);
	unix_join(socket, accepted, task);
	socket->peer_owner = target->owner;
	socket_add_waiting(target, accepted);
	return 0;
}

static long unix_listen(struct socket *socket, struct task *task)
{
	if (socket->type == SOCK_DGRAM)
		return -EOPNOTSUPP;
	if (!socket->name.size || socket->connected)
		return -EINVAL;
	socket->owner = socket_credentials(task);
	return 0;
}

static struct socket *unix_accept(struct socket *socket)
{
	if (socket->waiting_count > socket->backlog)
		wake_senders(socket);
	return socket_take_waiting(socket);
}

static long unix_shutdown(struct socket *socket, bool reading, bool writing)
{
	socket->read_shut |= reading;
	socket->write_shut |= writing;
	if (socket->peer && socket->type != SOCK_DGRAM) {
		socket->peer->write_shut |= reading;
		socket->peer->read_shut |= writing;
		socket_wake(socket->peer, READABLE | WRITABLE | POLLRDHUP | POLLHUP);
	}
	return 0;
}

static void unix_release(struct socket *socket)
{
	if (socket->peer && socket->type != SOCK_DGRAM) {
		/* A socket that was never accepted resets its peer too. */
		if (socket->received.first || socket->connecting)
			socket->peer->error = ECONNRESET;
		unix_shutdown(socket, true, true);
	}
	for (struct socket *other = socket->net->sockets; other; other = other->next) {
		if (other->waits_for_room || other->peer == socket)
			socket_wake(other, WRITABLE);
		if (other->peer == socket) {
			other->peer = NULL;
			other->peer_name = socket->name;
		}
	}
	for (struct socket *waiting; (waiting = socket_take_waiting(socket));) {
		waiting->connecting = true;
		file_release(waiting->file);
	}
}

/* ---- Data ---- */

static size_t send_buffer(const struct socket *socket)
{
	return (size_t)socket_option(socket, OPTION_SEND_BUFFER);
}

static bool has_room(const struct socket *socket, const struct socket *target)
{
	if (target->peer == socket)
		return target->received.charge < send_buffer(socket);
	return target->received.count <= UNPAIRED_DATAGRAMS_MAX;
}

static long send_part(struct socket *socket, struct socket *target, struct message *message,
		      size_t size)
{
	if (!has_room(socket, target)) {
		socket->waits_for_room = true;
		return -EAGAIN;
	}
	struct datagram *datagram = datagram_new(size);
	bool first = message->io->done == 0;

	if (io_get(message->io, datagram->bytes, size) < 0) {
		free(datagram);
		return -EFAULT;
	}
	datagram->source = socket->name;
	datagram->sender = socket_credentials(message->io->task);
	if (first && message->file_count) {
		datagram->files = array_new(message->file_count, sizeof(struct file *));
		for (size_t i = 0; i < message->file_count; i++)
			datagram->files[datagram->file_count++] = file_hold(message->files[i]);
	}
	datagram_queue_push(&target->received, datagram);
	socket_wake(target, READABLE);
	return 0;
}

static long send_datagram(struct socket *socket, struct message *message)
{
	struct socket *target = socket->peer;

	if (message->name.size) {
		long error = find(socket, message->io->task, &message->name, &target);

		if (error)
			return error;
	} else if (!target) {
		bool was_connected = socket->connected;

		if (!was_connected || socket->write_shut)
			return was_connected ? -EPIPE : -ENOTCONN;
		socket->connected = false;
		datagram_queue_clear(&socket->received);
		return -ECONNREFUSED;
	}
	if (socket->write_shut || target->read_shut)
		return -EPIPE;
	if (target->peer && target->peer != socket)
		return -EPERM;
	return send_part(socket, target, message, message->io->size);
}

static long unix_send(struct socket *socket, struct message *message)
{
	struct io *io = message->io;
	long error = 0;

	if (socket->type == SOCK_SEQPACKET && socket->error)
		return socket_take_error(socket);
	if (socket->type != SOCK_STREAM && io->size + 32 > send_buffer(socket))
		return -EMSGSIZE;
	if (socket->type == SOCK_DGRAM)
		return send_datagram(socket, message);
	if (socket->type == SOCK_STREAM && message->name.size)
		return socket->connected ? -EISCONN : -EOPNOTSUPP;
	if (!socket->connected)
		return -ENOTCONN;
	if (socket->write_shut)
		return -EPIPE;
	if (socket->type == SOCK_SEQPACKET)
		return send_part(socket, socket->peer, message, io->size);
	while (!error && io_left(io))
		error = send_part(socket, socket->peer, message,
				  smaller_size(io_left(io), STREAM_CHUNK_MAX));
	return error;
}

/* A read of a stream continues across writes, but ends after one that carries descriptors. */
static long receive_stream(struct socket *socket, struct message *message)
{
	struct io *io = message->io;
	size_t start = io->done;

	if (!socket->received.first) {
		/* As on Linux, a read that has some bytes and wants more discards the error. */
		if (socket->error)
			return socket_take_error(socket);
		return socket->read_shut ? 0 : -EAGAIN;
	}
	for (struct datagram *part = socket->received.first, *next; part && !message->file_count;
	     part = next) {
		long count = io_put(io, part->bytes + part->consumed, part->size - part->consumed);

		if (count < 0)
			return io->done > start ? (long)(io->done - start) : count;
		/* Linux peeks as far as the first descriptors, even beyond the end of the buffer.
		 */
		next = io_left(io) || message->flags & MSG_PEEK ? part->next : NULL;
		message_describe(message, part);
		if (message->flags & MSG_PEEK)
			continue;
		datagram_release_files(part);
		part->consumed += (size_t)count;
		if (part->consumed == part->size)
			datagram_queue_pop(&socket->received);
	}
	return (long)(io->done - start);
}

static long unix_receive(struct socket *socket, struct message *message)
{
	size_t count = socket->received.count;

	if (socket->type != SOCK_DGRAM && !socket->connected)
		return socket->type == SOCK_STREAM ? -EINVAL : -ENOTCONN;
	long result = socket->type == SOCK_STREAM ? receive_stream(socket, message)
						  : message_receive_datagram(socket, message);

	if (socket->received.count < count)
		wake_senders(socket);
	return result;
}

static unsigned unix_poll(struct socket *socket)
{
	const struct socket *peer = socket->peer;
	unsigned events = socket_common_events(socket);

	if (socket->received.first || socket->waiting_count)
		events |= READABLE;
	if (socket->listening)
		return events;
	if (socket->type != SOCK_DGRAM && !socket->connected)
		events |= POLLHUP;
	if (!peer || (peer->peer == socket ? 4 * peer->received.charge <= send_buffer(socket)
					   : has_room(socket, peer)))
		events |= WRITABLE | POLLWRBAND;
	return events;
}

static long unix_queued(struct socket *socket, bool outgoing)
{
	size_t size = 0;

	if (outgoing)
		return socket->peer ? (long)socket->peer->received.charge : 0;
	if (socket->listening)
		return -EINVAL;
	if (socket->type == SOCK_DGRAM)
		return message_next_size(socket, false);
	for (const struct datagram *part = socket->received.first; part; part = part->next)
		size += part->size - part->consumed;
	return (long)size;
}

const struct socket_family unix_family = {.bind = unix_bind,
					  .connect = unix_connect,
					  .listen = unix_listen,
					  .accept = unix_accept,
					  .name = unix_name,
					  .send = unix_send,
					  .receive = unix_receive,
					  .shutdown = unix_shutdown,
					  .poll = unix_poll,
					  .queued = unix_queued,
					  .release = unix_release};
