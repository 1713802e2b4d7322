/* The calls that create, name and connect sockets of any family. */
#include "sim/supervisor/net/socket.h"

#include <linux/netlink.h>
#include <sys/ioctl.h>

/* ---- The file ---- */

static unsigned socket_poll(struct file *file, struct task *task)
{
	struct socket *socket = file->data;

	(void)task;
	return socket->family->poll(socket);
}

static long socket_ioctl(struct file *file, struct task *task, unsigned request, uint64_t argument)
{
	struct socket *socket = file->data;

	if (request == SIOCATMARK)
		return net_write_int(task, argument, 0);
	if (request != FIONREAD && request != TIOCOUTQ)
		return interfaces_ioctl(socket->net, task, request, argument);
	long size = socket->family->queued(socket, request == TIOCOUTQ);

	return size < 0 ? size : net_write_int(task, argument, (int)size);
}

static void socket_release(struct file *file)
{
	struct socket *socket = file->data;

	*(socket->previous ? &socket->previous->next : &socket->net->sockets) = socket->next;
	if (socket->next)
		socket->next->previous = socket->previous;
	if (socket->family->release)
		socket->family->release(socket);
	datagram_queue_clear(&socket->received);
	free(socket);
}

static const struct file_operations socket_operations = {.name = "socket",
							 .mode = S_IFSOCK | 0777,
							 .read = message_read,
							 .write = message_write,
							 .poll = socket_poll,
							 .ioctl = socket_ioctl,
							 .release = socket_release};

struct socket *socket_new(struct net *net, const struct socket_family *family, int domain, int type,
			  int protocol)
{
	struct socket *socket = array_new(1, sizeof(*socket));

	socket->net = net;
	socket->file = file_create(net->machine, &socket_operations, socket, O_RDWR);
	socket->family = family;
	socket->domain = domain;
	socket->type = type;
	socket->protocol = protocol;
	socket->peer_owner = (struct ucred){0, (uid_t)-1, (gid_t)-1};
	options_set_defaults(socket);
	inet_disconnect(socket);
	socket->next = net->sockets;
	if (socket->next)
		socket->next->previous = socket;
	net->sockets = socket;
	return socket;
}

/* ---- Helpers for the families ---- */

long socket_of_call(struct task *task, uint64_t descriptor, struct socket **socket)
{
	struct file *file = task_file(task, descriptor);

	if (!file)
		return -EBADF;
	if (file->operations != &socket_operations)
		return -ENOTSOCK;
	*socket = file->data;
	return 0;
}

void socket_wake(struct socket *socket, unsigned events)
{
	wait_queue_wake(&socket->file->waiters, events);
}

long socket_take_error(struct socket *socket)
{
	int error = socket->error;

	socket->error = 0;
	return -error;
}

long socket_wait(struct socket *socket, struct task *task, int flags, int64_t timeout)
{
	if (flags & MSG_DONTWAIT || socket->file->flags & O_NONBLOCK)
		return -EAGAIN;
	int64_t deadline = task_deadline(task, timeout);

	if (task_now(task) >= deadline)
		return -EAGAIN;
	task_wait_on(task, &socket->file->waiters);
	return task_block(task, deadline,
			  timeout == TIME_NEVER ? BLOCK_RESTARTABLE : BLOCK_INTERRUPTIBLE);
}

unsigned socket_common_events(const struct socket *socket)
{
	return (socket->error ? POLLERR : 0u) | (socket->read_shut ? READABLE | POLLRDHUP : 0u) |
	       (socket->read_shut && socket->write_shut ? POLLHUP : 0u);
}

void socket_add_waiting(struct socket *listener, struct socket *socket)
{
	*(listener->last_waiting ? &listener->last_waiting->next_waiting
				 : &listener->first_waiting) = socket;
	listener->last_waiting = socket;
	listener->waiting_count++;
	socket_wake(listener, READABLE);
}

struct socket *socket_take_waiting(struct socket *listener)
{
	struct socket *socket = listener->first_waiting;

	if (!socket)
		return NULL;
	if (!(listener->first_waiting = socket->next_waiting))
		listener->last_waiting = NULL;
	listener->waiting_count--;
	return socket;
}

struct ucred socket_credentials(const struct task *task)
{
	return (struct ucred){task->process->id, KERNEL_USER_ID, KERNEL_USER_ID};
}

long socket_read_name(struct task *task, uint64_t address, uint64_t size, struct socket_name *name)
{
	memset(name, 0, sizeof(*name));
	name->size = (socklen_t)size;
	if (name->size > sizeof(name->storage))
		return -EINVAL;
	return name->size ? task_read(task, address, &name->storage, name->size) : 0;
}

long socket_write_name(struct task *task, const struct socket_name *name, uint64_t address,
		       uint64_t size_address)
{
	int capacity;

	if (!address)
		return 0;
	if (task_read(task, size_address, &capacity, sizeof(capacity)))
		return -EFAULT;
	if (capacity < 0)
		return -EINVAL;
	if (task_write(task, address, &name->storage, smaller_size((size_t)capacity, name->size)))
		return -EFAULT;
	return net_write_int(task, size_address, (int)name->size);
}

/* ---- Calls ---- */

enum { CREATION_FLAGS = SOCK_NONBLOCK | SOCK_CLOEXEC, TYPE_MASK = 0xF };

/* Finds the family for the arguments of socket(), and normalizes the protocol. It finds none if
 * the arguments may be valid on Linux, but are not emulated. */
static long choose_family(int domain, int type, int *protocol, const struct socket_family **family)
{
	int usual = type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP;

	switch (domain) {
	case AF_UNIX:
		if (type != SOCK_STREAM && type != SOCK_DGRAM && type != SOCK_SEQPACKET)
			return -ESOCKTNOSUPPORT;
		if (*protocol && *protocol != PF_UNIX)
			return -EPROTONOSUPPORT;
		*protocol = 0;
		*family = &unix_family;
		return 0;
	case AF_INET:
	case AF_INET6:
		if (type != SOCK_STREAM && type != SOCK_DGRAM)
			return type == SOCK_RAW ? -EPERM : -ESOCKTNOSUPPORT;
		if (*protocol && *protocol != IPPROTO_TCP && *protocol != IPPROTO_UDP)
			return -EPROTONOSUPPORT;
		*family = type == SOCK_STREAM ? &tcp_family : &udp_family;
		if (*protocol && *protocol != usual)
			return -EPROTONOSUPPORT;
		*protocol = usual;
		return 0;
	case AF_NETLINK:
		if (type != SOCK_RAW && type != SOCK_DGRAM)
			return -ESOCKTNOSUPPORT;
		*family = &netlink_family;
		return *protocol == NETLINK_ROUTE ? 0 : -EPROTONOSUPPORT;
	default: return -EAFNOSUPPORT;
	}
}

static void note_unsupported(struct machine *machine, int domain, int type, int protocol)
{
	bool is_ip = domain == AF_INET || domain == AF_INET6;

	if (domain == AF_NETLINK)
		machine_note_unsupported(machine, "socket(AF_NETLINK, %s)",
					 constant_name(CONSTANT_NETLINK_PROTOCOL, protocol).text);
	/* Go probes Multipath TCP, which many kernels lack. */
	else if (!is_ip || protocol != IPPROTO_MPTCP)
		machine_note_unsupported(
			machine, "socket(%s, %s, %s)",
			constant_name(CONSTANT_SOCKET_DOMAIN, domain).text,
			constant_name(CONSTANT_SOCKET_TYPE, type).text,
			constant_name(is_ip ? CONSTANT_IP_PROTOCOL : CONSTANT_NUMBER, protocol)
				.text);
}

static long create(struct task *task, const uint64_t *arguments, struct socket **socket)
{
	int domain = (int)arguments[0], flags = (int)arguments[1], protocol = (int)arguments[2];
	int type = flags & TYPE_MASK;
	const struct socket_family *family = NULL;

	if (flags & ~(TYPE_MASK | CREATION_FLAGS))
		return -EINVAL;
	long error = choose_family(domain, type, &protocol, &family);

	if (error && family != &tcp_family && family != &udp_family)
		note_unsupported(task->machine, domain, type, protocol);
	if (error)
		return error;
	*socket = socket_new(net_of(task->machine), family, domain, type, protocol);
	if (flags & SOCK_NONBLOCK)
		(*socket)->file->flags |= O_NONBLOCK;
	return 0;
}

static long call_socket(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	long error = create(task, arguments, &socket);

	return error ? error
		     : descriptor_install(task->process, socket->file, arguments[1] & SOCK_CLOEXEC);
}

static long call_socketpair(struct task *task, const uint64_t *arguments)
{
	struct socket *first, *second;
	long error = (int)arguments[0] == AF_UNIX ? create(task, arguments, &first) : -EOPNOTSUPP;

	if (error)
		return error;
	second = socket_new(first->net, first->family, AF_UNIX, first->type, 0);
	second->file->flags = first->file->flags;
	unix_join(first, second, task);
	return net_install_pair(task, first->file, second->file, arguments[1] & SOCK_CLOEXEC,
				arguments[3]);
}

static long call_bind(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	struct socket_name name;
	long error;

	if ((error = socket_of_call(task, arguments[0], &socket)) ||
	    (error = socket_read_name(task, arguments[1], arguments[2], &name)))
		return error;
	return socket->family->bind(socket, task, &name);
}

static long call_connect(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	struct socket_name name;
	long result;

	if ((result = socket_of_call(task, arguments[0], &socket)) ||
	    (result = socket_read_name(task, arguments[1], arguments[2], &name)))
		return result;
	if (name.size < sizeof(sa_family_t))
		return -EINVAL;
	if (task->call.attempts && socket->family == &tcp_family && !socket->connecting)
		return socket->connection ? 0 : -ECONNRESET; /* Another thread has intervened. */
	result = socket->family->connect(socket, task, &name);
	if (socket->file->flags & O_NONBLOCK)
		return result;
	if (result == -EINPROGRESS) /* A loopback connection may be complete already. */
		result = socket->family->connect(socket, task, &name);
	if (result != -EALREADY && result != -EAGAIN)
		return result;
	long waited = socket_wait(socket, task, 0, socket->options.send_timeout);

	return waited == -EAGAIN && result == -EALREADY ? -EINPROGRESS : waited;
}

static long call_listen(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	long error = socket_of_call(task, arguments[0], &socket);

	if (error)
		return error;
	if (!socket->family->listen)
		return -EOPNOTSUPP;
	if ((error = socket->family->listen(socket, task)))
		return error;
	socket->listening = true;
	socket->backlog = (unsigned)smaller_size((unsigned)arguments[1], BACKLOG_MAX);
	return 0;
}

static long accept_with(struct task *task, const uint64_t *arguments, int flags)
{
	struct socket *listener, *socket;
	struct socket_name name;
	long result = flags & ~CREATION_FLAGS ? -EINVAL
					      : socket_of_call(task, arguments[0], &listener);

	if (result)
		return result;
	if (!listener->family->accept || listener->type == SOCK_DGRAM)
		return -EOPNOTSUPP;
	if (!listener->listening || (listener->read_shut && !listener->first_waiting))
		return -EINVAL;
	if (!listener->first_waiting)
		return socket_wait(listener, task, 0, listener->options.receive_timeout);
	/* The connection stays queued if the process has no free descriptor. */
	result = descriptor_install(task->process, file_hold(listener->first_waiting->file),
				    flags & SOCK_CLOEXEC);
	if (result < 0)
		return result;
	task->call.progress[0] = (uint64_t)result + 1; /* For net_describe_call(). */
	socket = listener->family->accept(listener);
	file_release(socket->file);
	if (flags & SOCK_NONBLOCK)
		socket->file->flags |= O_NONBLOCK;
	if (socket->family == &tcp_family)
		inet_make_name(socket->domain, &socket->remote, &name);
	else
		socket->family->name(socket, true, &name);
	long error = socket_write_name(task, &name, arguments[1], arguments[2]);

	if (error)
		descriptor_close(task->process, (int)result);
	return error ? error : result;
}

static long call_accept(struct task *task, const uint64_t *arguments)
{
	return accept_with(task, arguments, 0);
}

static long call_accept4(struct task *task, const uint64_t *arguments)
{
	return accept_with(task, arguments, (int)arguments[3]);
}

static long call_get_name(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	struct socket_name name;
	long error;

	if ((error = socket_of_call(task, arguments[0], &socket)) ||
	    (error = socket->family->name(socket, task->call.number == SYS_getpeername, &name)))
		return error;
	return arguments[1] ? socket_write_name(task, &name, arguments[1], arguments[2]) : -EFAULT;
}

static long call_shutdown(struct task *task, const uint64_t *arguments)
{
	struct socket *socket;
	int how = (int)arguments[1];
	long result = socket_of_call(task, arguments[0], &socket);

	if (result)
		return result;
	if (how != SHUT_RD && how != SHUT_WR && how != SHUT_RDWR)
		return -EINVAL;
	if (!socket->family->shutdown)
		return -EOPNOTSUPP;
	result = socket->family->shutdown(socket, how != SHUT_WR, how != SHUT_RD);
	socket_wake(socket, READABLE | WRITABLE | POLLRDHUP | POLLHUP);
	return result;
}

void socket_register(void)
{
	call_register(SYS_socket, call_socket);
	call_register(SYS_socketpair, call_socketpair);
	call_register(SYS_bind, call_bind);
	call_register(SYS_connect, call_connect);
	call_register(SYS_listen, call_listen);
	call_register(SYS_accept4, call_accept4);
	call_register(SYS_getsockname, call_get_name);
	call_register(SYS_getpeername, call_get_name);
	call_register(SYS_shutdown, call_shutdown);
#ifdef SYS_accept
	call_register(SYS_accept, call_accept);
#endif
}
