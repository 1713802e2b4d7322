"""The nodes of test.sh. The first argument names the class, and the second is for that class."""

import asyncio
import json
import os
import random
import socket
import subprocess
import sys
import threading
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress
from datetime import datetime
from time import CLOCK_REALTIME, asctime, clock_gettime, ctime, monotonic, sleep, strftime, time

import file_access
import programs
from ordeal import MILLISECOND, SECOND, Boot, Message, Protocol
from ordeal_asyncio import Node, host, serve

PORTS = [7000, 7001, 7002, 7003]


class Oracle(Node):
    """n1 runs the generated programs against servers on n2."""

    async def main(self, boot: Boot) -> None:
        await programs.start_servers(host(self.id), PORTS)
        if self.id == 0:
            for seed, expected in enumerate(EXPECTED):
                actual = await programs.run_program(seed, "n2", PORTS)
                for pair in zip([*actual, "end"], [*expected, "end"]):
                    assert pair[0] == pair[1], f"program {seed}: {pair}"
            self.note(f"compared {len(EXPECTED)} programs")


class Busy(Node, asyncio.DatagramProtocol):
    """Sends values from every source of nondeterminism, so that Ordeal compares them."""

    async def main(self, boot: Boot) -> None:
        import counter

        counter.boots += 1
        assert counter.boots == 1
        assert self.load(0) == self.load(1)[::-1]
        self.writers, self.greetings = set(), set()
        await asyncio.start_server(self.receive, port=PORTS[0])
        self.udp, _ = await asyncio.get_running_loop().create_datagram_endpoint(
            lambda: self, local_addr=("0.0.0.0", PORTS[0]))
        self.set_timer("own", MILLISECOND)
        try:
            await asyncio.gather(self.work(), *map(self.stream_to, self.members))
        finally:
            self.put(0, b"a crashed node has written")
            self.publish(random.random())

    def publish(self, *values: object) -> None:
        self.send(self.id, "Own", data=repr(values).encode())

    async def work(self) -> None:
        while True:
            self.publish(time(), datetime.now(), uuid.uuid4(), random.Random().random(), {*"abcd"},
                         [task.get_name() for task in asyncio.all_tasks()],
                         [writer.get_extra_info("peername") for writer in self.writers])
            self.publish(os.getpid(), clock_gettime(CLOCK_REALTIME))
            naps = [asyncio.sleep(0, number) for number in range(4)]
            self.publish([await each for each in asyncio.as_completed(naps)])
            cycle = [self.generate()]
            cycle.append(cycle)
            await cycle[0].__anext__()
            await self.check_time()
            data, peer = random.randbytes(random.choice([0, 9, 4096, 9000])), self.members[-1]
            await self.save(data, data[::-1])
            assert self.load(0) == data
            assert await self.call_node(peer, "Reverse", data, 0.1) in (None, data[::-1])
            self.udp.sendto(host(self.id).encode(), (host(peer), PORTS[0]))
            await asyncio.sleep(random.random())
            if random.random() < 0.05:
                self.exit("on purpose")

    async def generate(self) -> object:
        try:
            yield
        finally:
            self.publish("collected")

    async def check_time(self) -> None:
        assert asctime()[-4:] == ctime()[-4:] == strftime("%Y") == "2001"
        start, order, loop = monotonic(), [], asyncio.get_running_loop()
        sleep(0.01)
        await asyncio.sleep(0.01)
        assert monotonic() - start >= 0.02
        with ThreadPoolExecutor(1) as pool:
            await asyncio.gather(*(loop.run_in_executor(pool, order.append, n) for n in range(4)))
        assert order == [0, 1, 2, 3]
        job = asyncio.create_task(asyncio.to_thread(int))
        while not job.done() and self.id == 0:
            await asyncio.sleep(0)

    async def stream_to(self, peer: int) -> None:
        while True:
            with suppress(OSError):
                _, writer = await asyncio.open_connection(host(peer), PORTS[0])
                with closing(writer):
                    writer.write(uuid.uuid4().bytes)
                    for number in range(8):
                        writer.write(bytes([number]))
                        await writer.drain()
                        await asyncio.sleep(random.choice([0, 0.1]))
            await asyncio.sleep(0.5)

    async def receive(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """A stream arrives at most once, and in order. A killed sender ends it early."""
        self.writers.add(writer)
        with closing(writer), suppress(OSError):
            data = await reader.read()
            assert bytes(range(8)).startswith(data[16:]) and data not in self.greetings
            if len(data) == 24:
                self.greetings.add(data)
                self.note("got a stream")
        self.writers.remove(writer)

    def datagram_received(self, data: bytes, sender: tuple[str, int]) -> None:
        assert sender == (data.decode(), PORTS[0])
        self.note("got a datagram")

    async def handle_call(self, sender: int, method: str, arguments: bytes) -> bytes:
        self.note("got a call")
        return await asyncio.sleep(0.01, arguments[::-1])

    async def handle_message(self, message: Message) -> None:
        self.note("got a message")

    async def handle_timer(self, name: str, key: int) -> None:
        self.note("got a timer")


class OneShot(Node):
    """n2 closes each listener after one connection, which a late duplicate must not reset."""

    async def main(self, boot: Boot) -> None:
        await asyncio.gather(*map(self.accept if self.id else self.dial, range(7000, 7060)))
        self.note(f"n{self.id + 1} has finished")

    async def accept(self, port: int) -> None:
        async def respond(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            server.close()
            await asyncio.sleep(0.2)
            writer.close()

        server = await asyncio.start_server(respond, port=port)

    async def dial(self, port: int) -> None:
        await asyncio.sleep(0.1)
        reader, writer = await asyncio.open_connection("n2", port)
        with closing(writer):
            await reader.read()


class Racy(Node):
    """Fails only if the handlers of two events share an iteration of the loop."""

    async def main(self, boot: Boot) -> None:
        self.is_busy = False
        for key in range(200):
            self.set_timer("own", key * MILLISECOND, key=key)

    async def handle_timer(self, name: str, key: int) -> None:
        assert not self.is_busy
        self.is_busy = True
        await asyncio.sleep(0)
        self.is_busy = False


class Faulty(Node):
    """Commits the fault that the second argument names."""

    async def main(self, boot: Boot) -> None:
        await getattr(self, sys.argv[2])()

    async def file(self) -> None:
        with suppress(Exception):
            open("forbidden", "w")

    async def classifies_files(self) -> None:
        file_access.check()

    async def thread(self) -> None:
        threading.Thread().start()

    async def process(self) -> None:
        subprocess.run("true")

    async def blocking_socket(self) -> None:
        socket.create_server(("127.0.0.1", 0)).accept()

    async def system_exit(self) -> None:
        sys.exit(3)

    async def fail(self, wait: object, error: type) -> None:
        await wait
        raise error(uuid.uuid4().hex)

    async def after_timer(self) -> None:
        asyncio.create_task(self.fail(asyncio.sleep(0.1), KeyError))

    async def after_sync(self) -> None:
        await self.fail(self.save(b"data"), KeyError)

    async def held_task(self) -> None:
        self.task = asyncio.create_task(self.fail(asyncio.sleep(0), AssertionError))

    async def held_typo(self) -> None:
        self.task = asyncio.create_task(self.fail(asyncio.sleep(0), NameError))

    async def held_gather(self) -> None:
        self.task = asyncio.gather(self.fail(asyncio.sleep(0), AttributeError))

    async def waits_in_atomic(self) -> None:
        with self.atomic():
            await self.flush()

    async def harmless(self) -> None:
        """None of these exceptions fails the run."""
        asyncio.get_running_loop().create_future().set_exception(RuntimeError("not the leader"))
        if sys.version_info >= (3, 11):
            asyncio.create_task(self.lose_connection_in_group())
        self.task = asyncio.create_task(self.fail(asyncio.sleep(0), RuntimeError))
        awaited_later = asyncio.create_task(self.fail(asyncio.sleep(0), KeyError))
        await asyncio.sleep(0.5)
        with suppress(KeyError):
            await awaited_later

    async def lose_connection_in_group(self) -> None:
        async with asyncio.TaskGroup() as group:
            group.create_task(self.fail(asyncio.sleep(0), ConnectionResetError))

    async def stuck(self) -> None:
        self.task = asyncio.create_task(self.fail(asyncio.sleep(0), ValueError))
        with socket.create_server(("", PORTS[0])):
            reader, self.writer = await asyncio.open_connection("localhost", PORTS[0])
            await asyncio.sleep(0.1)
        with suppress(ConnectionResetError):  # The report must omit this one.
            await reader.read()
        while True:  # This is the oldest task, but its wait is the shortest.
            await asyncio.sleep(0.01)

    async def handle_request(self, request: object) -> None:
        await asyncio.Queue().get()


# Every event of the SDK reaches a task.
EVENTS = {name for name in vars(Node.__base__) if name.startswith("on_")}
assert EVENTS <= {*vars(Node), "on_durable"}
if sys.argv[1] == "Oracle":
    with open(sys.argv[2]) as results:
        EXPECTED = json.load(results)
serve(Protocol("probe", SECOND // 2, messages=["Own"], timers=["own"]), globals()[sys.argv[1]],
      methods=["Reverse"], promises=["Reverse"], streams=True, datagrams=True,
      private_modules=["counter"])
