/* The calls that send and receive on sockets of any family, and their control messages. */
#include <stddef.h>
#include <stdlib.h>

#include "sim/supervisor/net/socket.h"

enum { CONTROL_SIZE_MAX = 20480, BATCH_MAX = 1024 };

/* ---- Transfers ---- */

static void start_message(struct message *message, struct io *io, int flags)
{
	message->io = io;
	message->flags = flags;
	message->result_flags = 0;
	message->name.size = 0;
	message->file_count = 0;
	message->sender = (struct ucred){0};
	message->destination = (struct address){{0}};
}

/* Waits for the socket, unless the call should return the bytes that it has transferred. */
static long wait_or_count(struct socket *socket, const struct message *message, int64_t timeout)
{
	struct io *io = message->io;

	if (io->done && (!io->task || task_interrupted(io->task)))
		return (long)io->done;
	long result = socket_wait(socket, io->task, message->flags, timeout);

	if (result == CALL_BLOCKED)
		io->task->call.progress[0] = io->done;
	return result != CALL_BLOCKED && io->done ? (long)io->done : result;
}

/* A second read of the program's memory would change the machine's digest. */
static long send_and_report(struct socket *socket, struct message *message)
{
	struct io *io = message->io;
	struct text bytes = {0}, *other_copy = io->copy;

	io->copy = &bytes;
	long error = socket->family->send(socket, message);

	io->copy = other_copy;
	if (other_copy && bytes.size)
		text_append(other_copy, bytes.bytes, bytes.size);
	if (io->task && bytes.size)
		socket->net->setup.sent(io->task->process, &bytes);
	free(bytes.bytes);
	return error;
}

static long send_message(struct socket *socket, struct message *message)
{
	struct io *io = message->io;

	if (message->flags & (MSG_OOB | MSG_FASTOPEN)) {
		machine_note_unsupported(socket->net->machine, "%s",
					 message->flags & MSG_OOB ? "MSG_OOB" : "MSG_FASTOPEN");
		return -EOPNOTSUPP;
	}
	long error = socket->net->setup.sent ? send_and_report(socket, message)
					     : socket->family->send(socket, message);

	if (error == -EAGAIN)
		return wait_or_count(socket, message, socket->options.send_timeout);
	if (!error || io->done)
		return (long)io->done;
	if (error == -EPIPE && socket->type == SOCK_STREAM && io->task &&
	    !(message->flags & MSG_NOSIGNAL))
		task_raise(io->task, SIGPIPE);
	return error;
}

static long receive_message(struct socket *socket, struct message *message)
{
	struct io *io = message->io;
	bool is_stream = socket->type == SOCK_STREAM;
	size_t wanted = message->flags & MSG_PEEK ? 0
			: message->flags & MSG_WAITALL
				? io->size
				: smaller_size(io->size, (size_t)socket_option(
								 socket, OPTION_RECEIVE_LOW_WATER));
	long result;

	if (message->flags & MSG_ERRQUEUE)
		return -EAGAIN;
	if (message->flags & MSG_OOB)
		return is_stream ? -EINVAL : -EOPNOTSUPP;
	do
		result = socket->family->receive(socket, message);
	while (is_stream && result > 0 && io->done < wanted && !message->file_count);
	if (result == -EAGAIN)
		return wait_or_count(socket, message, socket->options.receive_timeout);
	return is_stream && io->done ? (long)io->done : result;
}

static void release_files(struct message *message)
{
	while (message->file_count)
		file_release(message->files[--message->file_count]);
}

long message_write(struct file *file, struct io *io)
{
	struct message message;

	start_message(&message, io, 0);
	return send_message(file->data, &message);
}

long message_read(struct file *file, struct io *io)
{
	struct message message;

	start_message(&message, io, 0);
	long result = io->size ? receive_message(file->data, &message) : 0;

	release_files(&message);
	return result;
}

void message_describe(struct message *message, const struct datagram *datagram)
{
	assert(!message->file_count);
	message->name = datagram->source;
	message->sender = datagram->sender;
	memcpy(&message->destination, datagram->destination, sizeof(datagram->destination));
	for (size_t i = 0; i < datagram->file_count; i++)
		message->files[message->file_count++] = file_hold(datagram->files[i]);
}

long message_receive_datagram(struct socket *socket, struct message *message)
{
	const struct datagram *datagram = socket->received.first;
	bool may_wait = !(message->flags & MSG_DONTWAIT) && !(socket->file->flags & O_NONBLOCK);

	if (socket->error)
		return socket_take_error(socket);
	if (!datagram)
		return socket->read_shut && (may_wait || socket->type == SOCK_SEQPACKET) ? 0
											 : -EAGAIN;
	long count = io_put(message->io, datagram->bytes, datagram->size);

	if (count >= 0) {
		message_describe(message, datagram);
		if ((size_t)count < datagram->size)
			message->result_flags |= MSG_TRUNC;
		if (message->flags & MSG_TRUNC)
			count = (long)datagram->size;
	}
	if (!(message->flags & MSG_PEEK))
		datagram_queue_pop(&socket->received);
	return count;
}

long message_next_size(struct socket *socket, bool outgoing)
{
	return !outgoing && socket->received.first ? (long)socket->received.first->size : 0;
}

/* ---- Control messages ---- */

static long read_rights(struct task *task, const char *data, size_t count, struct message *message)
{
	if (count > PASSED_FILES_MAX - message->file_count)
		return -EINVAL;
	for (size_t i = 0; i < count; i++) {
		int descriptor;

		memcpy(&descriptor, data + i * sizeof(int), sizeof(int));
		if (!(message->files[message->file_count++] = descriptor_file(task->process,
									      descriptor)))
			return -EBADF;
	}
	return 0;
}

/* Reads the descriptors to pass. Other control messages, such as IP_PKTINFO, have no effect. */
static long read_control(struct task *task, const struct msghdr *header, struct message *message)
{
	static char control[CONTROL_SIZE_MAX];
	size_t size = header->msg_controllen;
	struct cmsghdr part;
	long error = 0;

	if (size > sizeof(control))
		return -ENOBUFS;
	if (size && task_read(task, (uintptr_t)header->msg_control, control, size))
		return -EFAULT;
	for (size_t at = 0; !error && at + sizeof(part) <= size; at += CMSG_ALIGN(part.cmsg_len)) {
		memcpy(&part, control + at, sizeof(part));
		if (part.cmsg_len < sizeof(part) || part.cmsg_len > size - at)
			return -EINVAL;
		if (part.cmsg_level == SOL_SOCKET && part.cmsg_type == SCM_RIGHTS)
			error = read_rights(task, control + at + sizeof(part),
					    (part.cmsg_len - sizeof(part)) / sizeof(int), message);
	}
	return error;
}

/* The control messages of a receiver, which has room for `capacity` bytes. */
struct control {
	size_t size, capacity;
	bool truncated;
	char bytes[4096];
};

static size_t control_room(const struct control *control)
{
	size_t left = control->capacity - control->size;

	return left - smaller_size(left, sizeof(struct cmsghdr));
}

static void add_control(struct control *control, int level, int type, const void *data, size_t size)
{
	size_t kept = smaller_size(size, control_room(control));
	size_t space = smaller_size(CMSG_SPACE(kept), control->capacity - control->size);
	struct cmsghdr part = {.cmsg_len = CMSG_LEN(kept), .cmsg_level = level, .cmsg_type = type};

	control->truncated |= kept < size;
	if (space < sizeof(part))
		return;
	memset(control->bytes + control->size, 0, space);
	memcpy(control->bytes + control->size, &part, sizeof(part));
	memcpy(control->bytes + control->size + sizeof(part), data, kept);
	control->size += space;
}

static void add_rights(struct control *control, const struct message *message)
{
	size_t room = control_room(control) / sizeof(int), count = 0;
	int descriptors[PASSED_FILES_MAX];

	for (; count < message->file_count && count < room; count++) {
		descriptors[count] = (int)descriptor_install(message->io->task->process,
							     file_hold(message->files[count]),
							     message->flags & MSG_CMSG_CLOEXEC);
		if (descriptors[count] < 0)
			break;
	}
	control->truncated |= count < message->file_count;
	if (count)
		add_control(control, SOL_SOCKET, SCM_RIGHTS, descriptors, count * sizeof(int));
}

static void add_packet_info(struct control *control, const struct socket *socket,
			    const struct address *to)
{
	int interface = address_is_loopback(to) ? INTERFACE_LOOPBACK : INTERFACE_ETHERNET;
	struct in_addr ipv4 = {htonl(address_ipv4(to))};
	struct in6_pktinfo ipv6 = {.ipi6_ifindex = (unsigned)interface};

	memcpy(&ipv6.ipi6_addr, to->bytes, sizeof(to->bytes));
	if (socket_option(socket, OPTION_PACKET_INFO_IPV6))
		add_control(control, IPPROTO_IPV6, IPV6_PKTINFO, &ipv6, sizeof(ipv6));
	if (socket_option(socket, OPTION_PACKET_INFO) && address_is_ipv4(to))
		add_control(control, IPPROTO_IP, IP_PKTINFO,
			    &(struct in_pktinfo){interface, ipv4, ipv4}, sizeof(struct in_pktinfo));
}

/* Writes the name, the control messages and the flags of a received message. */
static long write_header(struct socket *socket, struct message *message, struct msghdr *header,
			 uint64_t address)
{
	struct task *task = message->io->task;
	struct control control;

	control.size = 0;
	control.capacity = header->msg_control
				   ? smaller_size(header->msg_controllen, sizeof(control.bytes))
				   : 0;
	control.truncated = false;
	if (socket->family == &udp_family)
		add_packet_info(&control, socket, &message->destination);
	if (socket_option(socket, OPTION_PASS_CREDENTIALS) && socket->family == &unix_family)
		add_control(&control, SOL_SOCKET, SCM_CREDENTIALS, &message->sender,
			    sizeof(message->sender));
	add_rights(&control, message);
	int flags = message->result_flags | (control.truncated ? MSG_CTRUNC : 0) |
		    (message->flags & MSG_CMSG_CLOEXEC);

	if (socket_write_name(task, &message->name, (uintptr_t)header->msg_name,
			      address + offsetof(struct msghdr, msg_namelen)) ||
	    (control.size &&
	     task_write(task, (uintptr_t)header->msg_control, control.bytes, control.size)) ||
	    task_write(task, address + offsetof(struct msghdr, msg_controllen), &control.size,
		       sizeof(control.size)))
		return -EFAULT;
	return net_write_int(task, address + offsetof(struct msghdr, msg_flags), flags);
}

/* ---- Calls ---- */

static long call_sendto(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	struct message message;
	struct io io;
	long error;

	io_from_buffer(&io, task, arguments[1], arguments[2]);
	io.done = task->call.progress[0];
	start_message(&message, &io, (int)arguments[3]);
	if ((error = socket_of_call(task, arguments[0], &socket)) ||
	    (arguments[4] &&
	     (error = socket_read_name(task, arguments[4], arguments[5], &message.name))))
		return error;
	return send_message(socket, &message);
}

static long call_recvfrom(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	struct message message;
	struct io io;
	long result = socket_of_call(task, arguments[0], &socket);

	if (result)
		return result;
	io_from_buffer(&io, task, arguments[1], arguments[2]);
	io.done = task->call.progress[0];
	start_message(&message, &io, (int)arguments[3]);
	result = receive_message(socket, &message);
	release_files(&message);
	long error = result < 0
			     ? 0
			     : socket_write_name(task, &message.name, arguments[4], arguments[5]);

	return error ? error : result;
}

static long read_header(struct task *task, uint64_t address, struct msghdr *header, struct io *io)
{
	if (task_read(task, address, header, sizeof(*header)))
		return -EFAULT;
	if (header->msg_iovlen > IO_SEGMENTS_MAX)
		return -EMSGSIZE;
	long error = io_from_vector(io, task, (uintptr_t)header->msg_iov, header->msg_iovlen);

	if (!error)
		io->done = smaller_size(task->call.progress[0], io->size);
	return error;
}

/* Sends or receives the `struct msghdr` at `address`. */
typedef long header_transfer(struct socket *socket, struct task *task, uint64_t address, int flags);

static long send_header(struct socket *socket, struct task *task, uint64_t address, int flags)
{
	struct msghdr header;
	struct message message;
	struct io io;
	long error = read_header(task, address, &header, &io);

	start_message(&message, &io, flags);
	if (!error && header.msg_name)
		error = socket_read_name(
			task, (uintptr_t)header.msg_name,
			smaller_size(header.msg_namelen, sizeof(message.name.storage)),
			&message.name);
	if (!error && !io.done)
		error = read_control(task, &header, &message);
	return error ? error : send_message(socket, &message);
}

static long receive_header(struct socket *socket, struct task *task, uint64_t address, int flags)
{
	struct msghdr header;
	struct message message;
	struct io io;
	long result = read_header(task, address, &header, &io);

	if (result)
		return result;
	start_message(&message, &io, flags);
	result = receive_message(socket, &message);
	long error = result < 0 ? 0 : write_header(socket, &message, &header, address);

	release_files(&message);
	return error ? error : result;
}

static long call_one_header(struct task *task, const uint64_t *arguments)
{
	header_transfer *transfer = task->call.number == SYS_sendmsg ? send_header : receive_header;
	struct socket *socket;
	long error = socket_of_call(task, arguments[0], &socket);

	return error ? error : transfer(socket, task, arguments[1], (int)arguments[2]);
}

/* sendmmsg() and recvmmsg(). As on Linux, the timeout is checked only after each datagram. */
static long call_batch(struct task *task, const uint64_t *arguments)
{
	bool sends = task->call.number == SYS_sendmmsg;
	size_t count = smaller_size((unsigned)arguments[2], BATCH_MAX);
	uint64_t *done = &task->call.progress[1];
	int flags = (int)arguments[3];
	int64_t timeout = TIME_NEVER;
	struct socket *socket = NULL;
	long result = socket_of_call(task, arguments[0], &socket);

	if (!result && !sends && arguments[4])
		result = task_read_time(task, arguments[4], 1, &timeout);
	while (result >= 0 && *done < count) {
		uint64_t address = arguments[1] + *done * sizeof(struct mmsghdr);

		if (*done && !sends && (flags & MSG_WAITFORONE || socket->error))
			flags |= MSG_DONTWAIT;
		if (*done && (socket->error || task_now(task) >= task_deadline(task, timeout)))
			break;
		result = (sends ? send_header : receive_header)(socket, task, address, flags);
		if (result < 0)
			break;
		result = net_write_int(task, address + offsetof(struct mmsghdr, msg_len),
				       (int)result);
		*done += !result;
		task->call.progress[0] = 0;
		if (sends && socket->type == SOCK_STREAM &&
		    !(file_poll(socket->file, task) & POLLOUT))
			break; /* The last message may be incomplete. */
	}
	return result == CALL_BLOCKED || (result < 0 && !*done) ? result : (long)*done;
}

void message_register(void)
{
	call_register(SYS_sendto, call_sendto);
	call_register(SYS_recvfrom, call_recvfrom);
	call_register(SYS_sendmsg, call_one_header);
	call_register(SYS_recvmsg, call_one_header);
	call_register(SYS_sendmmsg, call_batch);
	call_register(SYS_recvmmsg, call_batch);
}
