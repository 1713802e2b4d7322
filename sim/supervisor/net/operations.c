/* Recognizes the socket calls that are points: those on a connection between servers. */
#include "sim/supervisor/net/tcp.h"

/* Each call has the socket as its first argument. Other calls have the value 0. */
static const uint8_t socket_calls[] = {[SYS_connect] = SOCKET_CONNECT,
				       [SYS_accept] = SOCKET_ACCEPT,
				       [SYS_accept4] = SOCKET_ACCEPT,
				       [SYS_write] = SOCKET_SEND,
				       [SYS_writev] = SOCKET_SEND,
				       [SYS_sendto] = SOCKET_SEND,
				       [SYS_sendmsg] = SOCKET_SEND,
				       [SYS_sendmmsg] = SOCKET_SEND,
				       [SYS_sendfile] = SOCKET_SEND,
				       [SYS_read] = SOCKET_RECV,
				       [SYS_readv] = SOCKET_RECV,
				       [SYS_recvfrom] = SOCKET_RECV,
				       [SYS_recvmsg] = SOCKET_RECV,
				       [SYS_recvmmsg] = SOCKET_RECV,
				       [SYS_getsockopt] = SOCKET_GETSOCKOPT,
				       [SYS_setsockopt] = SOCKET_SETSOCKOPT,
				       [SYS_getpeername] = SOCKET_GETPEERNAME,
				       [SYS_shutdown] = SOCKET_SHUTDOWN};

bool net_describe_call(struct task *task, struct net_call *call)
{
	const size_t number = (size_t)task->call.number;
	struct socket *socket;

	if (number >= sizeof(socket_calls) || !socket_calls[number])
		return false;
	const bool has_accepted = socket_calls[number] == SOCKET_ACCEPT && task->call.progress[0];

	if (socket_of_call(task,
			   has_accepted ? task->call.progress[0] - 1 : task->call.arguments[0],
			   &socket))
		return false;
	const struct connection *connection = socket->connection;

	if (!connection || !connection->between_servers || connection->state == CLOSED)
		return false;
	*call = (struct net_call){socket_calls[number], connection->id,
				  connection->accepted ? connection->local.port
						       : connection->remote.port};
	return true;
}
