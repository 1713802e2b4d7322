"""Performs the steps of cases.txt on the SDK, or with `NODE [START]` on the kernel's sockets."""

import asyncio
import errno
import socket
import struct
import sys
import time
from pathlib import Path

# Each line has a name, a node, its peer (0 to listen), a port, and steps.
SCRIPTS = [line.split() for line in Path(__file__).with_name("scripts").read_text().splitlines()]


def pattern(offset: int, size: int) -> bytes:
    return (b"0123456" * (size // 7 + 2))[offset % 7:][:size]


class End:
    """One end of a connection. Each step is a method, which returns its result or None."""

    def __init__(self, start: float, node: str, peer: str, port: str) -> None:
        self.loop, self.socket = asyncio.get_running_loop(), socket.socket()
        self.socket.setblocking(False)
        self.start, self.peer, self.port = start, int(peer), int(port)
        self.address, self.listeners = f"10.0.0.{node[1:]}", []
        self.deadline, self.written, self.received = 2000, 0, 0

    def now(self) -> float:
        return time.time() - self.start

    async def perform(self, name: str, steps: list[str]) -> None:
        if not self.peer and not steps[0].startswith("listen"):
            self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            self.socket.bind(("0.0.0.0", self.port))
            self.socket.listen()
            self.socket, _ = await self.loop.sock_accept(self.socket)
        for step in steps:
            call, _, expected = step.partition("=")
            method, *arguments = call.replace("-", "_").split(":")
            try:
                result = getattr(self, method)(*map(int, arguments))
                if asyncio.iscoroutine(result):
                    result = await asyncio.wait_for(result, self.deadline - self.now())
            except (OSError, asyncio.TimeoutError) as error:
                result = errno.errorcode.get(getattr(error, "errno", 0), "blocks")
            if (result or "") != expected:
                sys.stderr.write(f"case {name}: {step} gave {result} at {self.now()}\n")
                return
        sys.stderr.write(f"case {name}: passed at {self.now():.1f}\n")

    async def dial(self) -> None:
        await self.at(0.5)
        await self.loop.sock_connect(self.socket, (f"10.0.0.{self.peer}", self.port))

    def listen(self, first: int) -> None:
        self.listeners.append(socket.socket())
        self.listeners[-1].bind(({127: "127.0.0.1", 10: self.address, 0: ""}[first], self.port))
        self.listeners[-1].listen()

    async def at(self, seconds: float) -> None:
        await asyncio.sleep(seconds - self.now())

    def time(self, least: int, most: int) -> str:
        return "" if least - 0.2 <= self.now() <= most else "another time"

    def limit(self, seconds: int) -> None:
        self.deadline = seconds

    async def write(self, size: int) -> None:
        await self.loop.sock_sendall(self.socket, pattern(self.written, size))
        self.written += size

    async def read(self, size: int) -> str:
        while size:
            data = await self.loop.sock_recv(self.socket, size)
            if not data or data != pattern(self.received, len(data)):
                return "other bytes" if data else "EOF"
            self.received, size = self.received + len(data), size - len(data)
        return ""

    async def ticks(self, count: int, interval_ms: int) -> None:
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        start = self.now()
        for i in range(count):
            await self.at(start + i * interval_ms / 1000)
            await self.loop.sock_sendall(self.socket, struct.pack("d", time.time()))

    async def late(self, count: int, least: int, most: int) -> str:
        delays = []
        for _ in range(count):
            data = b""
            while len(data) < 8:
                data += await self.loop.sock_recv(self.socket, 8 - len(data))
            delays.append(time.time() - struct.unpack("d", data)[0])
        limit = min(delays) + 0.1
        late = 1000 * sum(delay > limit for delay in delays) / count
        return "" if least <= late <= most else f"{late} in 1,000"

    def short(self, count: int) -> str:
        return "" if any(0 < len(self.socket.recv(10)) < 10 for _ in range(count)) else "whole"

    def shutdown(self) -> None:
        self.socket.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        self.socket.close()

    def keepalive(self, *values: int) -> None:
        for option, value in enumerate(values, socket.TCP_KEEPIDLE):
            self.socket.setsockopt(socket.IPPROTO_TCP, option, value)
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)

    def no_keepalive(self) -> None:
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 0)

    def user_timeout(self, seconds: int) -> None:
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1000 * seconds)

    def no_linger(self) -> None:
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


async def run(node: str, start: str = "") -> None:
    ends = [(End(float(start or time.time()), node, peer, port), name, steps)
            for name, owner, peer, port, *steps in SCRIPTS if owner == node]
    await asyncio.gather(*(end.perform(name, steps) for end, name, steps in ends))
    await asyncio.Event().wait()  # The sockets stay open.


if sys.argv[1:]:
    asyncio.run(run(*sys.argv[1:]))
else:
    from ordeal import SECOND, Boot, Protocol
    from ordeal_asyncio import Node, serve

    class Peer(Node):
        async def main(self, boot: Boot) -> None:
            await run(f"n{self.id + 1}")

    serve(Protocol("peer", 20 * SECOND), Peer, streams=True)
