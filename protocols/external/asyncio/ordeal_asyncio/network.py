"""Non-blocking TCP and UDP sockets that are layered on Ordeal's messages.

Messages can be lost, duplicated and reordered, so streams use a small TCP with the timeouts of
Linux. The manual page server-linux.md has its contract, which Go's package blocking implements in
the same way. Each end has a random ID, so that no message reaches a later connection.
"""

from __future__ import annotations

import errno
import itertools
import os
import re
import socket
import struct
from collections import deque
from collections.abc import Container, Iterable, Sequence
from selectors import EVENT_READ, EVENT_WRITE
from typing import TYPE_CHECKING, Any, NoReturn, Optional

import ordeal
from ordeal import MICROSECOND, MILLISECOND, SECOND, Field, Message, MessageType

if TYPE_CHECKING:
    from .loop import Loop

DATAGRAM = MessageType("UdpDatagram", ["port", "from_port"])
CONNECT = MessageType("TcpConnect", ["port", "from_port", "from_socket"])
SEGMENT = MessageType("TcpSegment", ["socket", "from_socket", "offset", "ack", Field("fin", "flag"),
                                     Field("probe", "flag"), "limit", "beyond_gap"])
RESET = MessageType("TcpReset", ["socket", "from_socket"])  # A refusal is from socket 0.
TCP_MESSAGES = CONNECT, SEGMENT, RESET
TCP_TIMER = "tcp"  # Its key is the ID of a connection.

DATAGRAM_BYTES_MAX = 65507
SEGMENT_BYTES_MAX = 64 << 10
BUFFER_BYTES = 208 << 10  # For sending, and for receiving.
EPHEMERAL_PORTS = range(32768, 61000)
SHORT_READ_PROBABILITY = 1 / 16
SHORT_READ_NOTES_MAX = 16  # For each segment, because Ordeal limits the effects of an event.
CONNECT_TIMEOUT = 127 * SECOND
TRANSMISSION_TIMEOUT = 924 * SECOND
RESTART_CHECK_IDLE_MAX = 60  # In seconds. See restart_check_at().
REORDERING_WINDOW = 5 * MILLISECOND  # An older gap counts as a loss.
CONGESTED_SEGMENTS = 32  # See fast_retransmit().
NEVER = 1 << 63

KEEPALIVE = socket.SOL_SOCKET, socket.SO_KEEPALIVE
LINGER = socket.SOL_SOCKET, socket.SO_LINGER
KEEPIDLE = socket.IPPROTO_TCP, socket.TCP_KEEPIDLE
KEEPINTVL = socket.IPPROTO_TCP, socket.TCP_KEEPINTVL
KEEPCNT = socket.IPPROTO_TCP, socket.TCP_KEEPCNT
USER_TIMEOUT = socket.IPPROTO_TCP, getattr(socket, "TCP_USER_TIMEOUT")  # mypy lacks the name.
# These are the defaults of Linux, which asyncio keeps.
DEFAULT_OPTIONS = {KEEPALIVE: 0, KEEPIDLE: 7200, KEEPINTVL: 75, KEEPCNT: 9, USER_TIMEOUT: 0}

Address = tuple[str, int]
_LOCAL = ("0.0.0.0", "127.0.0.1")
_Binding = tuple[int, bool]  # A port, and whether it is that of the loopback interface.


def host(node: int) -> str:
    """Returns a node's IP address. Node 0 has "10.0.0.1", and the host name "n1"."""
    return f"10.0.0.{node + 1}"


def resolve(name: Optional[str]) -> str:
    """Returns the IP address of a host name."""
    if not name or name in _LOCAL:
        return name or "0.0.0.0"
    if name == "localhost":
        return "127.0.0.1"
    if match := re.fullmatch(r"(?:n|10\.0\.0\.)([1-9]\d*)", name):
        return host(int(match[1]) - 1)
    raise socket.gaierror(socket.EAI_NONAME, f"{name} is not a node; use ordeal_asyncio.host()")


def address_info(host: Optional[str], port: Any, family: int = 0, type: int = 0, proto: int = 0,
                 flags: int = 0) -> list[tuple[int, int, int, str, Address]]:
    """Implements getaddrinfo()."""
    address = resolve(host), int(port or 0)
    return [(socket.AF_INET, type or socket.SOCK_STREAM, proto, "", address)]


def _error(code: int) -> OSError:
    return OSError(code, os.strerror(code))


def longest_timeout(protocol: ordeal.Protocol, options: dict[str, Any]) -> int:
    """Returns the protocol's timeout with these options, in nanoseconds."""
    timeout = protocol.timeout
    for option in protocol.options:
        if option.timeout_factor:
            value = options[option.name]
            timeout += option.timeout_factor * (value[1] if option.type == "range" else value)
    return timeout


class Network:
    """The sockets of one boot of one node."""

    def __init__(self, node: ordeal.Node, protocol: ordeal.Protocol, loop: Loop) -> None:
        self.node, self.protocol, self.loop = node, protocol, loop
        self.descriptors: dict[int, _Socket] = {}  # The open sockets.
        self.udp_ports: dict[_Binding, _UdpSocket] = {}
        self.tcp_ports: dict[_Binding, _TcpSocket] = {}
        self.connections: dict[int, _TcpSocket] = {}  # By ID. A closed one may still be sending.
        self.ids = itertools.count(1 + loop.random.getrandbits(40))
        self.descriptor_numbers = itertools.count(1 << 20)  # No real descriptor is this high.
        self.ephemeral_ports = itertools.cycle(EPHEMERAL_PORTS)
        self.is_killed = False
        self.sent_count = 0  # TCP messages to other nodes.
        self.writes: list[tuple[int, _TcpSocket, int]] = []  # See note_write().
        # A stall that is long in relation to the protocol's timeout would look like a liveness bug.
        self.restart_check = timeout = max(MILLISECOND, longest_timeout(protocol, node.options))
        self.retransmit_min = min(200 * MILLISECOND, timeout // 2)
        self.retransmit_max = min(SECOND, timeout)
        self.ack_delay = min(40 * MILLISECOND, timeout // 4)

    def open(self, family: int = -1, type: int = -1, proto: int = -1,
             fileno: Optional[int] = None) -> _Socket:
        """Implements socket.socket()."""
        if family in (-1, socket.AF_INET) and fileno is None:
            if type in (-1, socket.SOCK_STREAM) and SEGMENT in self.protocol.messages:
                return _TcpSocket(self)
            if type == socket.SOCK_DGRAM and DATAGRAM in self.protocol.messages:
                return _UdpSocket(self)
        self.loop.refuse("socket.socket", "use IPv4, and serve(streams=True, datagrams=True)")

    def node_at(self, name: str) -> int:
        address = resolve(name)
        return self.node.id if address in _LOCAL else int(address.rpartition(".")[2]) - 1

    def route_to(self, name: str) -> int:
        """Returns the node at a destination. Only a shard has peers outside its group."""
        node = self.node_at(name)
        if node not in self.node.members and "shards" not in self.protocol.features:
            raise _error(errno.ENETUNREACH)
        return node

    def binding_for(self, ports: Container[_Binding], port: int, sender: int) -> _Binding:
        """A node reaches its own sockets at either of its addresses."""
        return port, sender == self.node.id and (port, False) not in ports

    def send(self, to: int, type: MessageType, fields: Sequence[int], data: bytes = b"") -> None:
        """Sends a TCP message."""
        self.sent_count += to != self.node.id
        self.node.send(to, type.name, fields, data)

    def note_write(self, connection: _TcpSocket) -> None:
        """Records a write of the current event, which a crash may turn out to precede."""
        self.writes.append((self.sent_count, connection, connection.written))

    def on_killed(self, sent: Optional[int]) -> None:
        """Closes all sockets, as the kernel does. See ordeal.Node.on_killed() for `sent`."""
        self.is_killed = True
        for sent_before, connection, offset in self.writes:
            if sent is not None and sent_before >= sent:
                connection.take_back(offset)
        for connection in self.connections.values():  # Some segments may not have left.
            connection.sent, connection.timeouts = connection.acked, 0
        for each in [*self.descriptors.values(), *self.connections.values()]:
            each.close()

    def on_timer(self, key: int) -> None:
        if connection := self.connections.get(key):
            connection.on_timer()

    def deliver(self, message: Message) -> bool:
        """Returns False if the message is not for a socket."""
        sender, fields = message.sender, message.fields
        if message.type == DATAGRAM.name:
            if endpoint := self.udp_ports.get(self.binding_for(self.udp_ports, fields[0], sender)):
                endpoint.on_datagram(message.data, (host(sender), fields[1]))
        elif message.type == CONNECT.name:
            port, from_port, from_id = fields
            listener = self.tcp_ports.get(self.binding_for(self.tcp_ports, port, sender))
            if listener and listener.listening:
                _TcpSocket(self).on_connect(listener, sender, from_port, from_id)
            else:
                self.send(sender, RESET, [from_id, 0])
        elif message.type == SEGMENT.name:
            connection = self.connections.get(fields[0])
            if connection and connection.peer_id in (0, fields[1]):
                connection.on_segment(message.data, *fields[1:])
                if self.is_killed and self.node.now >= connection.timer_at:  # No timer fires.
                    connection.on_timer()
            else:
                self.send(sender, RESET, [fields[1], fields[0]])
        elif message.type == RESET.name:
            connection = self.connections.get(fields[0])
            if connection and connection.peer_id in (0, fields[1]):
                connection.on_reset()
        else:
            return False
        return True


class _Socket:
    """The part of socket.socket that asyncio and typical set-up code use."""

    family, proto = socket.AF_INET, 0

    def __init__(self, network: Network, ports: dict[_Binding, Any]) -> None:
        self.network, self.node, self.ports = network, network.node, ports
        self.descriptor = next(network.descriptor_numbers)
        self.port = self.error = 0
        self.peer: Optional[Address] = None
        self.timeout: Optional[float] = None
        self.options = dict(DEFAULT_OPTIONS)
        network.descriptors[self.descriptor] = self

    def poll(self) -> int:
        """Returns the selector events that are ready."""
        raise NotImplementedError

    def would_block(self, call: str) -> NoReturn:
        if self.timeout != 0:
            self.network.loop.refuse(f"a blocking socket.{call}", "use asyncio's streams")
        raise _error(errno.EAGAIN)

    def bind(self, address: Address) -> None:
        if self.network.node_at(address[0]) != self.node.id:
            raise _error(errno.EADDRNOTAVAIL)
        ip = resolve(address[0])
        interfaces = (False, True) if ip == "0.0.0.0" else (ip == "127.0.0.1",)
        automatic = itertools.islice(self.network.ephemeral_ports, len(EPHEMERAL_PORTS))
        for port in [address[1]] if address[1] else automatic:
            bindings = {(port, is_loopback): self for is_loopback in interfaces}
            if self.ports.keys().isdisjoint(bindings):
                self.port = port
                return self.ports.update(bindings)
        raise _error(errno.EADDRINUSE)

    def connect(self, address: Address) -> None:
        self.peer = host(self.network.route_to(address[0])), address[1]
        if not self.port:
            self.bind(("", 0))

    def close(self) -> None:
        self.network.descriptors.pop(self.descriptor, None)
        self.descriptor = -1
        for binding in (self.port, False), (self.port, True):
            if self.ports.get(binding) is self:
                del self.ports[binding]

    def fileno(self) -> int:
        return self.descriptor

    def getsockname(self) -> Address:
        return host(self.node.id), self.port

    def getpeername(self) -> Address:
        if not self.peer:
            raise _error(errno.ENOTCONN)
        return self.peer

    def getsockopt(self, level: int, option: int) -> int:
        if (level, option) == (socket.SOL_SOCKET, socket.SO_ERROR):
            return self.error
        return self.options.get((level, option), 0)

    def setsockopt(self, level: int, option: int, value: Any, length: int = 0) -> None:
        """Only LINGER and the keys of DEFAULT_OPTIONS have an effect."""
        key = level, option
        if key == LINGER:
            enabled, seconds = struct.unpack("ii", value)
            value = seconds if enabled else -1
        elif not isinstance(value, int):
            value = int.from_bytes((value or b"")[:4], "little")
        if key in (KEEPIDLE, KEEPINTVL, KEEPCNT) and not 0 < value < 1 << 15:
            raise _error(errno.EINVAL)
        self.options[key] = value

    def gettimeout(self) -> Optional[float]:
        return self.timeout

    def settimeout(self, timeout: Optional[float]) -> None:
        self.timeout = timeout

    def setblocking(self, blocking: bool) -> None:
        self.timeout = None if blocking else 0

    def __enter__(self) -> _Socket:
        return self

    def __exit__(self, *error: object) -> None:
        self.close()


class _UdpSocket(_Socket):
    type = socket.SOCK_DGRAM

    def __init__(self, network: Network) -> None:
        super().__init__(network, network.udp_ports)
        self.datagrams: deque[tuple[bytes, Address]] = deque()

    def poll(self) -> int:
        return EVENT_WRITE | (EVENT_READ if self.datagrams else 0)

    def on_datagram(self, data: bytes, sender: Address) -> None:
        if self.peer in (None, sender):
            self.datagrams.append((data, sender))

    def recvfrom(self, size: int) -> tuple[bytes, Address]:
        if not self.datagrams:
            self.would_block("recvfrom")
        data, sender = self.datagrams.popleft()
        return data[:size], sender

    def recv(self, size: int) -> bytes:
        return self.recvfrom(size)[0]

    def sendto(self, data: bytes, address: Address) -> int:
        if len(data) > DATAGRAM_BYTES_MAX:
            raise _error(errno.EMSGSIZE)
        if not self.port:
            self.bind(("", 0))
        to = self.network.route_to(address[0])
        self.node.send(to, DATAGRAM.name, [address[1], self.port], bytes(data))
        return len(data)

    def send(self, data: bytes) -> int:
        return self.sendto(data, self.getpeername())


class _TcpSocket(_Socket):
    """A listener, or one end of a connection. As in TCP, the end of the data takes one offset."""

    type = socket.SOCK_STREAM
    acked: int
    sent: int
    written: int
    timeouts: int
    timer_at: int

    def __init__(self, network: Network) -> None:
        super().__init__(network, network.tcp_ports)
        self.id: int = next(network.ids)
        self.peer_id: int = 0  # Until the handshake supplies it.
        self.peer_node = 0
        self.listening: bool = False
        self.established: bool = False
        self.finished = self.received_fin = self.broken = False
        self.listener: Optional[_TcpSocket] = None
        self.backlog: deque[_TcpSocket] = deque()
        self.unacked, self.unread = bytearray(), bytearray()
        self.early: dict[int, tuple[bytes, int]] = {}  # Segments after a gap, by offset.
        self.acked = self.sent = self.written = 0  # Offsets, in ascending order.
        self.received = 0
        self.read_limit = self.write_limit = 0  # The offsets at which the two windows end.
        self.ack_at = self.retransmit_at = self.timer_at = NEVER
        self.waiting_since = self.heard_at = self.probed_at = 0
        self.active_at = 0  # The last segment in either direction.
        self.round_trip = network.retransmit_max
        self.timeouts = 0  # Retransmissions since the last progress.
        self.segments = self.segments_at_loss = 0  # Counts of those that output() has sent.
        self.resent_end = self.sent_at_resend = 0  # Offsets, of the last fast retransmission.
        self.is_congested = False
        self.is_refused = False  # The next timer reports it.
        self.gap_since = 0  # With `early`: when the oldest of them arrived.
        self.probes = 0  # Keep-alives since heard_at.
        self.short_reads = 0  # Since heard_at.

    # ---- The calls of the program ----

    def poll(self) -> int:
        readable = self.unread or self.backlog or self.received_fin or self.broken
        writable = self.established and len(self.unacked) < BUFFER_BYTES or self.broken
        return (EVENT_READ if readable else 0) | (EVENT_WRITE if writable else 0)

    def setsockopt(self, level: int, option: int, value: Any, length: int = 0) -> None:
        super().setsockopt(level, option, value)
        self.output()

    def listen(self, backlog: int = 0) -> None:
        self.listening = True

    def accept(self) -> tuple[_TcpSocket, Address]:
        if not self.backlog:
            self.would_block("accept")
        connection = self.backlog.popleft()
        return connection, connection.getpeername()

    def connect(self, address: Address) -> None:
        super().connect(address)
        self.peer_node = self.network.node_at(address[0])
        self.start_handshake()
        self.would_block("connect")

    def recv(self, size: int) -> bytes:
        if not self.unread and not self.received_fin:
            if not self.broken:
                self.would_block("recv")
            self.raise_error_once()
        size, random = min(size, len(self.unread)), self.network.loop.random
        if size > 1 and random.random() < SHORT_READ_PROBABILITY:
            size, self.short_reads = random.randrange(1, size), self.short_reads + 1
            if self.short_reads <= SHORT_READ_NOTES_MAX:
                self.node.note(f"read returned {size} of {len(self.unread)} available bytes")
        data = bytes(self.unread[:size])
        del self.unread[:size]
        if self.window_end() - self.read_limit >= BUFFER_BYTES // 2 and not self.received_fin:
            self.ack_at = self.node.now
            self.output()
        return data

    def recv_into(self, buffer: memoryview) -> int:
        data = self.recv(len(buffer))
        buffer[:len(data)] = data
        return len(data)

    def send(self, data: bytes) -> int:
        if self.broken or self.finished:
            self.raise_error_once()
            raise _error(errno.EPIPE)
        if not self.poll() & EVENT_WRITE:
            self.would_block("send")
        data = bytes(data[:BUFFER_BYTES - len(self.unacked)])
        self.network.note_write(self)
        self.unacked += data
        self.written += len(data)
        self.output()
        return len(data)

    def sendmsg(self, buffers: Iterable[bytes]) -> int:
        return self.send(b"".join(buffers))

    def shutdown(self, how: int) -> None:
        if how != socket.SHUT_RD and not self.finished:
            self.network.note_write(self)
            self.finished, self.written = True, self.written + 1
        self.output()

    def close(self) -> None:
        super().close()
        self.listening = False
        while self.backlog:
            self.backlog.popleft().reset()
        if self.established and not self.unread and self.options.get(LINGER) != 0:
            self.shutdown(socket.SHUT_WR)
        else:
            self.reset()

    def take_back(self, offset: int) -> None:
        """Undoes the writes from this offset on, of which the peer has seen nothing."""
        if offset < self.written:
            del self.unacked[offset - self.acked:]
            self.written, self.finished = offset, False

    def raise_error_once(self) -> None:
        code, self.error = self.error, 0
        if code:
            raise _error(code)

    # ---- Sending ----

    def start_handshake(self) -> None:
        self.network.connections[self.id] = self
        self.retransmit()
        self.output()

    def window_end(self) -> int:
        return self.received - len(self.unread) + BUFFER_BYTES

    def transmit(self, data: bytes = b"", fin: bool = False, probe: bool = False) -> None:
        self.ack_at, self.read_limit, self.active_at = NEVER, self.window_end(), self.node.now
        beyond_gap = 0
        if self.early and self.node.now >= self.gap_since + REORDERING_WINDOW:
            beyond_gap = max(self.early)
        elif self.early:
            self.ack_at = self.gap_since + REORDERING_WINDOW
        fields = (self.peer_id, self.id, self.sent, self.received, fin, probe, self.read_limit,
                  beyond_gap)
        self.network.send(self.peer_node, SEGMENT, fields, data)

    def send_segment(self) -> bool:
        """Returns False if everything has been sent, or if the peer's window is closed."""
        end = min(self.write_limit, self.sent + SEGMENT_BYTES_MAX)
        data = bytes(self.unacked[self.sent - self.acked:end - self.acked])
        fin = self.finished and self.sent + len(data) + 1 == self.written
        if not data and not fin:
            return False
        self.transmit(data, fin)
        self.sent += len(data) + fin
        return True

    def retransmit(self) -> None:
        self.sent = self.acked
        if not self.peer_id:
            fields = self.getpeername()[1], self.port, self.id
            self.network.send(self.peer_node, CONNECT, fields)
        elif not self.send_segment():
            self.transmit(probe=True)

    def fast_retransmit(self, beyond_gap: int) -> None:
        """Repairs a gap. `beyond_gap` is the offset of the peer's last segment after it.

        If the retransmission is lost too, a segment that was sent after it shows that. After two
        losses in a short time, however, Linux's congestion window leaves no room for such a
        segment, so the timer must expire.
        """
        if self.acked >= self.resent_end:
            since = self.segments - self.segments_at_loss
            self.is_congested = 0 < self.segments_at_loss and since <= CONGESTED_SEGMENTS
            self.segments_at_loss = self.segments
        elif self.is_congested or beyond_gap < self.sent_at_resend:
            return
        self.sent_at_resend, self.sent = self.sent, self.acked
        self.send_segment()
        self.resent_end, self.sent = self.sent, max(self.sent, self.sent_at_resend)

    def output(self) -> None:
        """Sends the segments that are due, and sets the timer. Call it after each change."""
        if self.id not in self.network.connections:
            return
        now = self.node.now
        # After a timeout, the peer must respond first.
        while self.sent < self.written and not self.timeouts and self.send_segment():
            self.segments += 1
        if self.ack_at <= now:
            self.transmit()
        due = self.ack_at
        if self.acked < self.written or not self.established:
            if self.retransmit_at == NEVER:
                self.waiting_since, self.retransmit_at = now, now + self.retransmit_interval()
            due = min(due, self.retransmit_at, self.give_up_at())
        elif self.descriptor < 0:
            return self.end(0)
        elif self.options[KEEPALIVE]:
            due = min(due, self.keepalive_at(), self.restart_check_at())
        self.set_timer(due)

    def reset(self, error: int = 0) -> None:
        if self.peer_id and not self.broken:
            self.network.send(self.peer_node, RESET, [self.peer_id, self.id])
        self.end(error)

    def end(self, error: int) -> None:
        self.broken, self.error = True, error
        self.network.connections.pop(self.id, None)
        self.set_timer(NEVER)

    # ---- Timers ----

    def set_timer(self, due: int) -> None:
        if due == self.timer_at:
            return
        self.timer_at = due
        if due == NEVER:
            self.node.cancel_timer(TCP_TIMER, self.id)
        else:  # A drifting clock is rounded, so an exact timer could be early.
            self.node.set_timer(TCP_TIMER, max(due - self.node.now, 0) + MICROSECOND, key=self.id)

    def retransmit_interval(self) -> int:
        first = self.network.retransmit_min + 2 * self.round_trip
        return min(first << self.timeouts, self.network.retransmit_max)

    def give_up_at(self) -> int:
        if self.retransmit_at == NEVER:
            return NEVER
        if limit := self.options[USER_TIMEOUT] * MILLISECOND:
            # Linux starts it after a loss probe and a retransmission.
            return self.waiting_since + 2 * self.network.retransmit_min + limit
        if not self.established:
            return self.waiting_since + CONNECT_TIMEOUT
        if self.write_limit <= self.acked:  # The reader may only be slow.
            return max(self.waiting_since, self.heard_at) + TRANSMISSION_TIMEOUT
        return self.waiting_since + TRANSMISSION_TIMEOUT

    def keepalive_at(self) -> int:
        is_local = self.peer_node == self.node.id
        if not self.options[KEEPALIVE] or self.retransmit_at != NEVER or is_local:
            return NEVER
        if self.probes:
            return self.probed_at + self.options[KEEPINTVL] * SECOND
        return self.heard_at + self.options[KEEPIDLE] * SECOND

    def restart_check_at(self) -> int:
        """Returns the time for an extra acknowledgement, which a restarted peer resets.

        A keep-alive would soon get that reset too, but possibly after the liveness checks.
        """
        is_rare = self.options[KEEPIDLE] > RESTART_CHECK_IDLE_MAX
        if is_rare or self.received_fin or self.keepalive_at() == NEVER:
            return NEVER
        return self.active_at + self.network.restart_check

    def keepalive_has_failed(self, now: int) -> bool:
        if limit := self.options[USER_TIMEOUT] * MILLISECOND:
            return self.probes > 0 and now - self.heard_at >= limit
        return self.probes >= self.options[KEEPCNT]

    def on_timer(self) -> None:
        now, self.timer_at = self.node.now, NEVER
        if self.is_refused:
            self.end(errno.ECONNREFUSED)
        elif now >= self.give_up_at():
            self.end(errno.ETIMEDOUT)
        elif now >= self.retransmit_at:
            self.timeouts += 1
            self.retransmit_at = now + self.retransmit_interval()
            self.retransmit()
        elif now >= self.keepalive_at():
            if self.keepalive_has_failed(now):
                return self.reset(errno.ETIMEDOUT)
            self.probes, self.probed_at = self.probes + 1, now
            self.transmit(probe=True)
        elif now >= self.restart_check_at():
            self.ack_at = now
        self.output()

    # ---- Receiving ----

    def on_connect(self, listener: _TcpSocket, node: int, port: int, peer_id: int) -> None:
        self.listener, self.port, self.options = listener, listener.port, dict(listener.options)
        self.peer, self.peer_node, self.peer_id = (host(node), port), node, peer_id
        self.start_handshake()

    def on_reset(self) -> None:
        if self.established:
            self.end(errno.EPIPE if self.received_fin else errno.ECONNRESET)
        elif self.node.now > self.waiting_since:
            self.end(errno.ECONNREFUSED)
        else:  # Without latency, a loop of attempts would stop the clock.
            self.is_refused = True
            self.set_timer(self.node.now + MILLISECOND)

    def on_segment(self, data: bytes, peer_id: int, offset: int, ack: int, fin: int,
                   probe: int, limit: int, beyond_gap: int) -> None:
        now = self.heard_at = self.active_at = self.node.now
        self.probes = self.short_reads = 0
        if not self.established:
            self.established, self.peer_id = True, peer_id
            if self.listener and not self.listener.listening:
                return self.reset()
            if self.listener:
                self.listener.backlog.append(self)
        self.on_ack(ack, limit)
        if beyond_gap and ack == self.acked:
            self.fast_retransmit(beyond_gap)
        if data or fin:
            is_urgent = offset < self.received or len(data) == SEGMENT_BYTES_MAX
            self.ack_at = now if is_urgent else min(self.ack_at, now + self.network.ack_delay)
            self.reassemble(offset, data, fin)
        elif probe:
            self.ack_at = now
        if self.descriptor < 0 and self.unread:
            self.reset()
        self.output()

    def on_ack(self, ack: int, limit: int) -> None:
        advances = self.acked < ack <= self.written
        opens_window = self.write_limit <= self.acked and limit > self.write_limit
        if advances or opens_window:
            if not self.timeouts and self.retransmit_at != NEVER:
                self.round_trip = self.node.now - self.waiting_since
            self.timeouts, self.retransmit_at = 0, NEVER
        if advances:
            del self.unacked[:ack - self.acked]
            self.acked, self.sent = ack, max(self.sent, ack)
        self.write_limit = max(self.write_limit, limit)

    def reassemble(self, offset: int, data: bytes, fin: int) -> None:
        if not self.early:
            self.gap_since = self.node.now
        self.early[offset] = max((data, fin), self.early.get(offset, (b"", 0)))
        while self.early and (offset := min(self.early)) <= self.received:
            data, fin = self.early.pop(offset)
            self.unread += data[self.received - offset:]
            self.received = max(self.received, offset + len(data) + fin)
            self.received_fin |= bool(fin)
        if self.early:
            self.ack_at = min(self.ack_at, self.gap_since + REORDERING_WINDOW)
