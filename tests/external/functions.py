"""Small protocols that depend on the effects `call` and `get`. Usage: functions.py CLASS

The file hello.json has further members of the hello reply.
"""

import json
import struct
import sys
from pathlib import Path

from ordeal import (
    MILLISECOND as MS, Boot, Bug, Message, MessageType, Metric, Node, Option, Protocol, Reply,
    Request, request_id, serve)

OPENS_SESSION = 2**64 - 1


class Base(Node):
    features: list[str] = []

    def number(self, function: str, *fields: int, data: bytes = b"") -> int:
        return self.get(function, *fields, data=data)[0][0]


class Primary(Base):
    """n1 commits each request on a quorum. It tolerates neither loss nor crashes."""

    def on_boot(self, boot: Boot) -> None:
        self.log: list[bytes] = []
        self.stored, self.commit = dict.fromkeys(self.members, 0), 0

    def on_request(self, request: Request) -> None:
        if self.id != 0:
            return self.redirect(request.id, 0)
        self.log.append(request.data)
        for member in self.members:
            self.send(member, "Append", [len(self.log)], request.data)

    def on_message(self, message: Message) -> None:
        index, = message.fields
        if message.type == "Append":
            self.append(index, 1, message.data)
            self.barrier()
            return self.send(0, "Ack", [index])
        self.stored[message.sender] = index
        holders = [member for member in self.members if self.stored[member] >= index]
        if "wrong" in self.bugs:  # Any two members suffice, even learners.
            commits = len(holders) >= 2
        else:
            commits = self.is_quorum(2, self.voters, holders)
        while commits and self.commit < index:
            self.commit += 1
            self.observe("commit_advanced", self.commit, 1, 1)
            command = self.log[self.commit - 1]
            self.apply(self.commit, command, request_id(command))


class Sessions(Base):
    """One server that repeats its response to a repeated write, and moves each key out and in."""

    features = ["sessions"]

    def on_boot(self, boot: Boot) -> None:
        self.results: dict[int, bytes] = {}
        self.index = 0

    def on_request(self, request: Request) -> None:
        id, session = struct.unpack_from("<2Q", request.data)
        if session == OPENS_SESSION:
            return self.call("reply", id, data=struct.pack("<Q", id))
        (writes, *keys), _ = self.get("keys", data=request.data)
        assert bool(writes) != request.read
        assert writes or self.number("allowed", data=request.data)
        part = self.get("part", 1, data=request.data)[1]
        assert self.get("keys", data=part)[0] == [writes & 1, keys[0]]
        state = self.get("key_export", keys[0])[1]
        self.call("key_drop", keys[0])
        assert not self.get("key_export", keys[0])[1]
        self.call("key_import", keys[0], data=state)
        if request.read:
            self.results[id] = self.get("query", data=request.data)[1]
        elif id not in self.results or "wrong" in self.bugs:
            self.index += 1
            self.results[id] = self.get("apply", self.index, data=request.data)[1]
        self.call("stopwatch_start_at_reply", id)
        self.call("notify", id, data=b"news")
        self.call("reply", id, data=self.results[id])


class Layer(Base):
    """Orders all requests through the log of its base group."""

    features = ["applied"]

    def on_boot(self, boot: Boot) -> None:
        self.seen: set[bytes] = set()
        group = self.number("group")
        assert self.number("members", group) == sum(1 << member for member in self.members)
        assert self.number("siblings") == 1 << group and self.number("servers")
        self.note(f"base leads: {self.number('base_leads')}")

    def on_request(self, request: Request) -> None:
        if request.read and "wrong" in self.bugs:
            return self.query(request)
        self.call("propose", self.number("base"), data=bytes([request.read]) + request.data)

    def on_applied(self, group: int, index: int, entry: bytes) -> None:
        command = b"" if entry in self.seen else entry[1:]
        self.seen.add(entry)
        if command and entry[0]:
            self.apply(index)
            self.query(Request(request_id(command), True, command))
        else:
            self.apply(index, command, request_id(command))


class Proxy(Base):
    """Forwards each request to n1."""

    features = ["replied"]

    def on_boot(self, boot: Boot) -> None:
        self.clients: dict[int, int] = {}
        assert self.number("asks") == 1 and self.number("asked_again", 0) < 3
        assert self.number("workload_active") and self.number("cluster_id")

    def on_request(self, request: Request) -> None:
        self.clients[self.number("ask", 0, 0, request.read, data=request.data)] = request.id

    def on_replied(self, reply: Reply) -> None:
        if reply.type == "reply":
            self.call("reply", self.clients[reply.id], data=reply.data)


class Partitioned(Base):
    """Node k % n stores key k."""

    features = ["placement", "own_logs", "needs_all_members"]

    def on_boot(self, boot: Boot) -> None:
        if "wrong" not in self.bugs:
            self.placement(*([member] for member in self.members))

    def on_request(self, request: Request) -> None:
        owner = self.get("keys", data=request.data)[0][1] % len(self.members)
        if owner != self.id:
            self.redirect(request.id, owner)
        elif request.read:
            self.query(request)
        else:
            self.apply(0, request.data, request.id)


class Metrics(Base):
    """Measures the time that a message of 1 MB needs."""

    def on_boot(self, boot: Boot) -> None:
        if self.id == 0:
            self.set_timer("start", 100 * MS)

    def on_timer(self, name: str, key: int) -> None:
        self.call("stopwatch_start", 1)
        self.call("stopwatch_start", 2)
        self.call("stopwatch_start_at_crash", 2)
        self.call("stopwatch_clear", 2)
        self.send(1, "Append", [1])
        self.call("weigh", 1_000_000)

    def on_message(self, message: Message) -> None:
        self.measure_stopwatch("transfer", 1)
        self.count_stopwatches("total")
        self.measure("total", 40)
        self.measure_ratio("ratio", 1, 4)


node_class = globals()[sys.argv[1]]
serve(Protocol(**{
    "name": "f", "timeout": 300 * MS, "features": node_class.features, "timers": ["start"],
    "messages": [MessageType("Append", ["index"]), MessageType("Ack", ["index"])],
    "observes": ["commit_advanced"] * (node_class is Primary),
    "bugs": [Bug("wrong", "linearizable")],
    "options": [Option("fast", "flag", False), Option("copies", "count", 1, max=9),
                Option("reads", "choice", "log", choices=["log", "local"])],
    "metrics": [Metric("transfer", "duration", "max"), "total", Metric("ratio", statistic="mean")],
    **json.loads(Path("hello.json").read_text())}), node_class)
