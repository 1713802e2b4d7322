"""Nodes that use every event and effect through the SDK. The argument selects one of them.

They report what they see as notes, which the tests look for in the trace.
"""

import sys
from enum import IntFlag

from ordeal import MILLISECOND, SECOND, Bug, BuggifyPoint, Field, Inspector, MessageType, Node
from ordeal import Option, Protocol, request_id, serve

LARGE = 2**64 - 2
NEEDS_ALL = {"needs_everyone_back": True}


class Tour(Node):
    """Timers, messages, the disk and the operator's events."""

    protocol = Protocol(
        name="tour",
        timeout=SECOND,
        messages=["Plain", MessageType("Large", ["number", Field("set")])],
        timers=["first", "second"],
        inspectors=[Inspector("role", ["follower", "leader"]), "term"],
        options=[
            Option("on", "flag", True),
            Option("count", "count", 3, max=9),
            Option("wait", "duration", "2ms", max=SECOND, timeout_factor=2),
            Option("range", "range", "1ms..2ms", max=SECOND),
            Option("kind", "choice", "b", choices=["a", "b"]),
        ],
        bugs=[Bug("one", "linearizability"), Bug("two", "linearizability")],
        coverage=["booted", "unreachable"],
        buggify=[BuggifyPoint("detour", "Takes a detour."), BuggifyPoint("other", "Is unused.")],
        features=["voters", "transfer", "disconnected"],
    )

    def on_boot(self, boot):
        self.cover("booted")
        self.status(self.id == 0, 7)
        if self.id != 0:
            return
        if boot.reason == "restart":
            self.note(f"cells {boot.cells} first {boot.log_first} {boot.snapshot}")
            self.note(f"log {boot.log}")
            return
        self.note(f"{self.options} {sorted(self.bugs)} {self.members} {self.voters}")
        self.set_timer("first", 5 * MILLISECOND, key=1)
        self.set_timer("first", 5 * MILLISECOND, key=2)
        self.cancel_timer("first", key=2)
        self.set_timer("second", 20 * MILLISECOND, 30 * MILLISECOND, key=LARGE)
        for index in range(1, 6):
            self.append(index, 1, b"%d" % index, tag=index)
        self.truncate(5)
        self.append(4, 2, b"replaced")
        with self.atomic():
            self.save_snapshot(2, b"image", b"header")
            self.discard(2)
        for key in (1, 2, 3, 4, LARGE):
            self.put(key, b"%d" % (key % 10))
        self.drop(1)
        self.drop(3, 4)
        self.sync(lambda: self.note(f"first sync at {self.now // MILLISECOND} ms"))
        self.sync()

    def on_durable(self):
        self.note("second sync")
        flags = IntFlag("Flags", "A B")(LARGE)  # It is iterable, but no set of nodes.
        self.send(1, "Large", [flags, {0, 2}], bytes(range(256)) * 400)
        self.sync(lambda: self.note("empty sync"))

    def on_timer(self, name, key):
        self.note(f"timer {name} {key} at {self.now // (20 * MILLISECOND)}")
        self.note(f"detour {self.buggify('detour')}")

    def on_message(self, message):
        intact = message.data == bytes(range(256)) * 400
        self.note(f"{message.type} from {message.sender}: {message.fields} {intact}")

    def on_request(self, request):
        self.refuse(request.id)

    def on_voters(self, voters):
        self.note(f"voters {voters}")

    def on_transfer(self, to):
        self.note(f"transfer to {to}")

    def on_disconnected(self, peer):
        self.note(f"disconnected from {peer}")


class Compacting(Node):
    """One server on Ordeal's state machine, which takes a snapshot after every third entry."""

    protocol = Protocol(
        name="compacting",
        timeout=SECOND,
        observes=["snapshot_taken", "snapshot_restored"],
        bugs=[Bug("no-fsync", "linearizability"), Bug("raises", "protocol-crashed"),
              Bug("exits", "progress")],
        survives=NEEDS_ALL,
    )

    def on_boot(self, boot):
        self.last = boot.log_first - 1
        self.term = self.now + 1
        self.restarted = boot.reason == "restart"
        if boot.snapshot:
            self.restore(boot.snapshot.index, boot.snapshot.data)
            self.observe("snapshot_restored", boot.snapshot.index)
        for entry in boot.log:
            self.last = entry.index
            self.apply(entry.index, entry.data)

    def on_request(self, request):
        assert request_id(request.data) == request.id
        if "raises" in self.bugs:
            raise KeyError(request.id)
        if "exits" in self.bugs and not self.restarted:
            self.exit("out of patience")
        if request.read:
            self.query(request)
            return
        self.last += 1
        self.append(self.last, self.term, request.data)
        if "no-fsync" not in self.bugs:
            self.barrier()
        self.apply(self.last, request.data, request.id)
        if self.last % 3 == 0:
            image = self.image()
            self.observe("snapshot_taken", self.last)
            with self.atomic():
                self.save_snapshot(self.last, image)
                self.discard(self.last)


class Store(Node):
    """One server with its own kv state machine, in memory."""

    protocol = Protocol(name="store", timeout=SECOND, state_machine="kv", survives=NEEDS_ALL,
                        bugs=[Bug("wrong-result", "linearizability")])

    def on_boot(self, boot):
        self.lists = {}

    def on_request(self, request):
        old = self.lists.get(request.key, [])
        if request.op == "get":
            self.reply(request.id, 0 if "wrong-result" in self.bugs else old)
        elif request.op == "cas" and old != request.expected_list:
            self.reply(request.id, False)
        else:
            if request.op == "cas" and len(old) > 1:
                self.note("cas on a list")
            kept = old if request.op == "append" else []
            self.lists[request.key] = [] if request.op == "delete" else kept + [request.value]
            self.reply(request.id, True)


class Signing(Node):
    """One server that takes 30 ms for a request, and a witness that does nothing."""

    protocol = Protocol(name="signing", timeout=SECOND, witnesses=[-1], survives=NEEDS_ALL)

    def on_boot(self, boot):
        self.last = 0

    def on_request(self, request):
        self.last += 1
        self.charge_cpu(30_000_000)
        self.apply(self.last, request.data, respond_to=request.id)


if __name__ == "__main__":
    node_class = globals()[sys.argv[1]]
    serve(node_class.protocol, node_class)
