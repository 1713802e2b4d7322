"""Non-blocking TCP and UDP sockets that are layered on Ordeal's messages.

Messages can be lost, duplicated and reordered, so streams use a small TCP: a three-way handshake,
cumulative acknowledgements, retransmission and keepalive. A stream delivers a prefix of the written
bytes, and reports their end only after all of them. Each end has a random ID, so that no message
reaches a later connection.
"""

from __future__ import annotations

import errno
import itertools
import os
import re
import socket
from collections import deque
from collections.abc import Iterable
from selectors import EVENT_READ, EVENT_WRITE
from typing import TYPE_CHECKING, Any, NoReturn, Optional

import ordeal
from ordeal import MILLISECOND, Field, Message, MessageType

if TYPE_CHECKING:
    from .loop import Loop

DATAGRAM = MessageType("UdpDatagram", ["port", "from_port"])
CONNECT = MessageType("TcpConnect", ["port", "from_port", "from_socket"])
SEGMENT = MessageType("TcpSegment", ["socket", "from_socket", "offset", "ack", Field("fin", "flag"),
                                     Field("probe", "flag")])
RESET = MessageType("TcpReset", ["socket"])
TICK_TIMER = "tcp"

DATAGRAM_BYTES_MAX = 65507
SEGMENT_BYTES_MAX = 64 << 10
BUFFER_BYTES = 256 << 10
EPHEMERAL_PORTS = range(32768, 61000)
TICK_MAX = 100 * MILLISECOND
EARLY_RETRIES = (3, 5)  # In ticks. An acknowledgement may itself wait for one tick.
RETRY_TICKS = 8  # The longest interval between retransmissions or probes.
SILENT_TICKS_MAX = 200

Address = tuple[str, int]
_LOCAL = ("0.0.0.0", "127.0.0.1")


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
        self.udp_ports: dict[int, _UdpSocket] = {}
        self.tcp_ports: dict[int, _TcpSocket] = {}
        self.connections: dict[int, _TcpSocket] = {}  # By ID. A closed one may still be sending.
        self.ids = itertools.count(1 + loop.random.getrandbits(40))
        self.descriptor_numbers = itertools.count(1 << 20)  # No real descriptor is this high.
        self.ephemeral_ports = itertools.cycle(EPHEMERAL_PORTS)
        # A retransmission must be quick in relation to the protocol's timeouts.
        self.tick = max(MILLISECOND, min(TICK_MAX, longest_timeout(protocol, node.options) // 4))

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

    def add_connection(self, connection: _TcpSocket) -> None:
        if not self.connections:
            self.node.set_timer(TICK_TIMER, self.tick)
        self.connections[connection.id] = connection

    def on_tick(self) -> None:
        for connection in list(self.connections.values()):
            connection.on_tick()
        if self.connections:
            self.node.set_timer(TICK_TIMER, self.tick)

    def deliver(self, message: Message) -> bool:
        """Returns False if the message is not for a socket."""
        sender, fields = message.sender, message.fields
        if message.type == DATAGRAM.name:
            if endpoint := self.udp_ports.get(fields[0]):
                endpoint.on_datagram(message.data, (host(sender), fields[1]))
        elif message.type == CONNECT.name:
            port, from_port, from_id = fields
            if port in self.tcp_ports and self.tcp_ports[port].listening:
                _TcpSocket(self).on_connect(self.tcp_ports[port], sender, from_port, from_id)
            else:
                self.node.send(sender, RESET.name, [from_id])
        elif message.type == SEGMENT.name:
            connection = self.connections.get(fields[0])
            if connection and connection.peer_id in (0, fields[1]):
                connection.on_segment(message.data, *fields[1:])
            else:
                self.node.send(sender, RESET.name, [fields[1]])
        elif message.type == RESET.name:
            if connection := self.connections.get(fields[0]):
                connection.end(errno.ECONNRESET if connection.established else errno.ECONNREFUSED)
        else:
            return False
        return True


class _Socket:
    """The part of socket.socket that asyncio and typical set-up code use."""

    family, proto = socket.AF_INET, 0

    def __init__(self, network: Network, ports: dict[int, Any]) -> None:
        self.network, self.node, self.ports = network, network.node, ports
        self.descriptor = next(network.descriptor_numbers)
        self.port = self.error = 0
        self.peer: Optional[Address] = None
        self.timeout: Optional[float] = None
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
        if address[1] in self.ports or len(self.ports) >= len(EPHEMERAL_PORTS):
            raise _error(errno.EADDRINUSE)
        free_ports = (port for port in self.network.ephemeral_ports if port not in self.ports)
        self.port = address[1] or next(free_ports)
        self.ports[self.port] = self

    def connect(self, address: Address) -> None:
        self.peer = host(self.network.node_at(address[0])), address[1]
        if not self.port:
            self.bind(("", 0))

    def close(self) -> None:
        self.network.descriptors.pop(self.descriptor, None)
        self.descriptor = -1
        if self.ports.get(self.port) is self:
            del self.ports[self.port]

    def fileno(self) -> int:
        return self.descriptor

    def getsockname(self) -> Address:
        return host(self.node.id), self.port

    def getpeername(self) -> Address:
        if not self.peer:
            raise _error(errno.ENOTCONN)
        return self.peer

    def getsockopt(self, level: int, option: int) -> int:
        return self.error if (level, option) == (socket.SOL_SOCKET, socket.SO_ERROR) else 0

    def setsockopt(self, *option: object) -> None:
        """Options have no effect."""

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
        to = self.network.node_at(address[0])
        self.node.send(to, DATAGRAM.name, [address[1], self.port], bytes(data))
        return len(data)

    def send(self, data: bytes) -> int:
        return self.sendto(data, self.getpeername())


class _TcpSocket(_Socket):
    """A listener, or one end of a connection. As in TCP, the end of the data takes one offset."""

    type = socket.SOCK_STREAM

    def __init__(self, network: Network) -> None:
        super().__init__(network, network.tcp_ports)
        self.id: int = next(network.ids)
        self.peer_id: int = 0  # Until the handshake supplies it.
        self.peer_node = 0
        self.listening: bool = False
        self.established: bool = False
        self.sent_fin = self.received_fin = False
        self.listener: Optional[_TcpSocket] = None
        self.backlog: deque[_TcpSocket] = deque()
        self.unacked, self.unread = bytearray(), bytearray()
        self.early: dict[int, tuple[bytes, int]] = {}  # Segments after a gap, by offset.
        self.sent = self.acked = self.received = 0  # Offsets in the two directions.
        self.owes_ack = False
        self.stalled_ticks = 0  # Since the peer last acknowledged new data.
        self.silent_ticks = 0  # Since the peer's last segment.

    # ---- The calls of the program ----

    def poll(self) -> int:
        readable = self.unread or self.backlog or self.received_fin or self.error
        writable = self.established and len(self.unacked) < BUFFER_BYTES or self.error
        return (EVENT_READ if readable else 0) | (EVENT_WRITE if writable else 0)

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
        self.network.add_connection(self)
        self.retransmit()
        self.would_block("connect")

    def recv(self, size: int) -> bytes:
        if not self.unread and not self.received_fin:
            if self.error:
                raise _error(self.error)
            self.would_block("recv")
        data = bytes(self.unread[:size])
        del self.unread[:size]
        return data

    def recv_into(self, buffer: memoryview) -> int:
        data = self.recv(len(buffer))
        buffer[:len(data)] = data
        return len(data)

    def send(self, data: bytes) -> int:
        if self.error or self.sent_fin:
            raise _error(errno.EPIPE if self.sent_fin or self.received_fin else self.error)
        if not self.poll() & EVENT_WRITE:
            self.would_block("send")
        data = bytes(data[:BUFFER_BYTES - len(self.unacked)])
        self.transmit(self.sent, data)
        self.unacked += data
        self.sent += len(data)
        return len(data)

    def sendmsg(self, buffers: Iterable[bytes]) -> int:
        return self.send(b"".join(buffers))

    def shutdown(self, how: int) -> None:
        if how != socket.SHUT_RD and not self.sent_fin and not self.error:
            self.transmit(self.sent, fin=True)
            self.sent, self.sent_fin = self.sent + 1, True

    def close(self) -> None:
        super().close()
        self.listening = False
        while self.backlog:
            self.backlog.popleft().reset()
        if self.established and not self.unread:
            self.shutdown(socket.SHUT_WR)
        else:
            self.reset()

    # ---- The protocol ----

    def transmit(self, offset: int, data: bytes = b"", fin: bool = False,
                 probe: bool = False) -> None:
        self.owes_ack = False
        for start in range(0, len(data) or 1, SEGMENT_BYTES_MAX):
            end = start + SEGMENT_BYTES_MAX
            fields = (self.peer_id, self.id, offset + start, self.received,
                      fin and end >= len(data), probe)
            self.node.send(self.peer_node, SEGMENT.name, fields, data[start:end])

    def retransmit(self) -> None:
        if self.peer_id:
            fin = self.sent_fin and self.acked < self.sent
            self.transmit(self.acked, bytes(self.unacked), fin, probe=True)
        else:
            fields = self.getpeername()[1], self.port, self.id
            self.node.send(self.peer_node, CONNECT.name, fields)

    def reset(self) -> None:
        if self.peer_id and not self.error:
            self.node.send(self.peer_node, RESET.name, [self.peer_id])
        self.end(errno.ECONNRESET)

    def end(self, error: int) -> None:
        self.error = error
        self.network.connections.pop(self.id, None)

    def on_connect(self, listener: _TcpSocket, node: int, port: int, peer_id: int) -> None:
        self.listener, self.port = listener, listener.port
        self.peer, self.peer_node, self.peer_id = (host(node), port), node, peer_id
        self.network.add_connection(self)
        self.retransmit()

    def on_segment(self, data: bytes, peer_id: int, offset: int, ack: int, fin: int,
                   probe: int) -> None:
        self.silent_ticks = 0
        if not self.established:
            self.established, self.peer_id, self.stalled_ticks = True, peer_id, 0
            if self.listener and not self.listener.listening:
                return self.reset()
            if self.listener:
                self.listener.backlog.append(self)
        if ack > self.acked:
            del self.unacked[:ack - self.acked]
            self.acked, self.stalled_ticks = ack, 0
        if (data or fin) and len(self.unread) < BUFFER_BYTES:
            self.reassemble(offset, data, fin)
        if self.descriptor < 0 and self.unread:
            self.reset()
        elif probe or len(data) == SEGMENT_BYTES_MAX:
            self.transmit(self.sent)

    def reassemble(self, offset: int, data: bytes, fin: int) -> None:
        self.early[offset], self.owes_ack = (data, fin), True
        while self.early and (offset := min(self.early)) <= self.received:
            data, fin = self.early.pop(offset)
            self.unread += data[self.received - offset:]
            self.received = max(self.received, offset + len(data) + fin)
            self.received_fin |= bool(fin)

    def on_tick(self) -> None:
        waits = self.acked < self.sent or not self.established
        self.stalled_ticks += waits
        self.silent_ticks += waits or not self.received_fin
        ticks = self.stalled_ticks if waits else self.silent_ticks
        if self.silent_ticks > SILENT_TICKS_MAX:
            self.end(errno.ETIMEDOUT)
        elif (waits and ticks in EARLY_RETRIES) or (ticks and ticks % RETRY_TICKS == 0):
            self.retransmit()
        elif self.owes_ack:
            self.transmit(self.sent)
        elif self.descriptor < 0 and not waits:
            self.end(errno.EBADF)
