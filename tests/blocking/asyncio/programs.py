"""Generates asyncio programs whose results do not depend on the speed of the machine.

`programs.py COUNT` runs them on CPython's own loop, with servers on the loopback interface, and
prints the results. nodes.py runs the same programs in Ordeal.
"""

import asyncio
import gc
import json
import os
import sys
import zlib
from contextlib import closing, suppress
from random import Random

NEVER = 1000  # Seconds.


class TaskProgram:
    """Tasks perform random operations. The result is the exact order of their outcomes."""

    def __init__(self, seed: int) -> None:
        self.random, self.trace, self.tasks = Random(seed), [], []
        self.locks = [asyncio.Lock(), asyncio.Semaphore(2)]
        self.queue, self.event = asyncio.Queue(2), asyncio.Event()
        self.condition = asyncio.Condition()
        self.operations = [name for name in vars(TaskProgram) if name.startswith("do_")]

    async def step(self, depth: int) -> object:
        if depth > 3:
            return None
        name, start = self.random.choice(self.operations), len(self.trace)
        try:
            result = await getattr(self, name)(depth + 1)
        except BaseException as error:
            self.trace.append(f"{start} {name} raised {type(error).__name__}")
            raise
        self.trace.append(f"{start} {name} returned {result!r}")
        return result

    async def do_yield(self, depth: int) -> None:
        await asyncio.sleep(0)

    async def do_lock(self, depth: int) -> None:
        async with self.random.choice(self.locks):
            await self.step(depth)

    async def do_queue(self, depth: int) -> object:
        return await (self.queue.get() if self.random.randrange(2) else self.queue.put(depth))

    async def do_wait(self, depth: int) -> None:
        async with self.condition:
            await self.random.choice([self.condition, self.condition, self.event]).wait()

    async def do_wake(self, depth: int) -> None:
        self.random.choice([self.event.set, self.event.clear])()
        async with self.condition:
            self.condition.notify(depth)

    async def do_gather(self, depth: int) -> object:
        return await asyncio.gather(self.step(depth), self.step(depth), return_exceptions=True)

    async def do_wait_for(self, depth: int) -> object:
        return await asyncio.wait_for(self.step(depth), self.random.choice([0, NEVER]))

    async def do_group(self, depth: int) -> None:
        if sys.version_info >= (3, 11):
            seconds = self.random.choice([0, NEVER])
            async with asyncio.timeout(seconds), asyncio.TaskGroup() as group:
                group.create_task(self.step(depth))

    async def do_race(self, depth: int) -> int:
        rivals = self.random.sample(self.tasks, 2)
        return len((await asyncio.wait(rivals, return_when=asyncio.FIRST_COMPLETED))[0])

    async def do_cancel(self, depth: int) -> bool:
        return self.random.choice(self.tasks).cancel()

    async def do_callback(self, depth: int) -> None:
        loop = asyncio.get_running_loop()
        loop.call_later(0, self.trace.append, "timer")
        loop.call_soon(self.trace.append, "callback")

    async def work(self) -> None:
        for _ in range(8):
            with suppress(Exception, asyncio.CancelledError):
                await self.step(0)

    async def run(self) -> list[str]:
        self.tasks = [asyncio.create_task(self.work()) for _ in range(self.random.randint(2, 6))]
        for _ in range(8):
            length = -1
            while length != len(self.trace):  # A timer starts only after all tasks are blocked.
                length = len(self.trace)
                for _ in range(30):
                    await asyncio.sleep(0)
            task = self.random.choice(self.tasks)
            try:
                await asyncio.wait_for(asyncio.shield(task), 0.001)
            except (asyncio.TimeoutError, asyncio.CancelledError) as error:
                self.trace.append(type(error).__name__)
                task.cancel()
        return list(self.trace)


async def echo(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    with closing(writer):
        while data := await reader.read(50000):
            writer.write(data)
            await writer.drain()


class Echo(asyncio.BufferedProtocol):
    """Pauses after each read, so that the sender's buffers fill."""

    def connection_made(self, transport: asyncio.Transport) -> None:
        self.transport, self.buffer = transport, bytearray(30000)

    def get_buffer(self, size: int) -> bytearray:
        return self.buffer

    def buffer_updated(self, size: int) -> None:
        self.transport.write(self.buffer[:size])
        self.transport.pause_reading()
        asyncio.get_running_loop().call_later(0.002, self.transport.resume_reading)


class Deaf(asyncio.Protocol):
    """Reads nothing and closes, so that a writer gets an error."""

    def connection_made(self, transport: asyncio.Transport) -> None:
        transport.pause_reading()
        asyncio.get_running_loop().call_later(0.002, transport.close)


async def start_servers(host: str, ports: list[int]) -> list[int]:
    """The last port is bound, but refuses connections."""
    loop = asyncio.get_running_loop()
    loop.servers = [await asyncio.start_server(echo, host, ports[0]),
                    await loop.create_server(Echo, host, ports[1]),
                    await loop.create_server(Deaf, host, ports[2]),
                    await loop.create_server(Deaf, host, ports[3], start_serving=False)]
    return [server.sockets[0].getsockname()[1] for server in loop.servers]


async def write_randomly(random: Random, writer: asyncio.StreamWriter) -> None:
    for _ in range(random.randrange(8)):
        data = random.randbytes(random.choice([1, 1, 10, 10, 500, 500, 3000, 65536, 400000]))
        if random.randrange(2):
            writer.writelines([data, b"\n"])
        else:
            writer.write(data)
        await (writer.drain() if random.randrange(2) else asyncio.sleep(0.001))
    writer.write_eof()


async def run_stream(seed: int, host: str, ports: list[int]) -> list[str]:
    random, trace = Random(seed), []
    server = random.choice([0, 0, 0, 1, 1, 1, 2, 3])
    try:
        reader, writer = await asyncio.open_connection(host, ports[server])
        while server == 2:
            writer.write(b"unread")
            await writer.drain()
            await asyncio.sleep(0.005)
    except ConnectionError as error:
        return ["refused" if isinstance(error, ConnectionRefusedError) else "broken"]
    assert writer.get_extra_info("peername")[1] == ports[server]
    writing = asyncio.create_task(write_randomly(Random(-seed), writer))
    reads = [reader.readline, reader.readuntil, lambda: reader.readexactly(random.randrange(900))]
    for read in [*random.choices(reads, k=5), reader.read]:
        try:
            data = await read()
            trace.append(f"{len(data)} bytes, CRC {zlib.crc32(data)}")
        except asyncio.IncompleteReadError as error:
            trace.append(str(error))
    await writing
    writer.close()
    await writer.wait_closed()
    return trace


async def run_program(seed: int, host: str, ports: list[int]) -> list[str]:
    return await TaskProgram(seed).run() + await run_stream(seed, host, ports)


async def main(count: int) -> None:
    gc.disable()  # It would destroy deadlocked tasks.
    ports = await start_servers("127.0.0.1", [0] * 4)
    print(json.dumps([await run_program(seed, "127.0.0.1", ports) for seed in range(count)]))
    sys.stdout.flush()
    os._exit(0)  # Some generated tasks are deadlocked.


if __name__ == "__main__":
    asyncio.run(main(int(sys.argv[1])))
