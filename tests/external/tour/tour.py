"""The conformance protocol in Python. README.md describes it."""

import sys
from dataclasses import replace

from ordeal import (
    MILLISECOND as MS, Boot, Bug, BuggifyPoint, Event, EventType, Field, Inspector, Invariant,
    Message, MessageType, Metric, Node, Option, Protocol, Reply, Request, Rule, Transactions,
    TxnVote, request_id, serve)

LARGE = 2**64 - 2
STORE = 0  # The node that layers.yaml asks.


def word(flag: bool) -> str:
    return str(flag).lower()


class Tour(Node):
    def on_boot(self, disk: Boot) -> None:
        self.values: dict[int, list[int]] = {}
        if self.id != 0:
            return
        self.status(1)
        self.observe("term_entered", 2)
        if disk.reason == "first":
            self.note_options()
            self.write_disk()
            self.set_timer("alarm", MS, key=LARGE)
            self.set_timer("alarm", 20 * MS, 21 * MS, key=1)
            self.set_timer("alarm", MS, key=2)
            self.cancel_timer("alarm", 2)
            return
        last, snapshot = disk.log[-1], disk.snapshot
        self.note(f"{disk.reason}: {len(disk.cells)} cells, {disk.cells[LARGE].decode()}")
        self.note(
            f"log {disk.log_first} to {last.index}: {last.term} {last.tag} {last.data.decode()}")
        self.note(f"snapshot {snapshot.index} {snapshot.header.decode()}")
        self.restore(snapshot.index, snapshot.data)

    def note_options(self) -> None:
        on, count, wait, span, kind = self.options.values()
        self.note(f'options {word(on)} {count} {wait // MS}ms {span[1] // MS}ms {kind} "quoted"')
        self.note(f"peers {self.peers} voters {self.voters}")
        self.note(f"quorum of {self.quorum_size(2, self.members)}, "
                  f"elects {word(self.is_quorum(1, self.members, self.voters))}")

    def write_disk(self) -> None:
        self.put(1, b"")
        self.put(2, b"")
        self.put(LARGE, b"cell")
        self.drop(1, 2)
        for index in range(1, 5):
            self.append(index, 2, b"entry", 7)
        self.truncate(4)
        self.apply(1)
        image = self.image()
        with self.atomic():
            self.save_snapshot(1, image, b"header")
            self.discard(1)
        self.sync(lambda: self.note("sync 1"))
        self.sync(lambda: self.note("sync 2"))

    def on_message(self, m: Message) -> None:
        self.note(f"{m.type} from {m.sender}: {m.fields[0]} {m.fields[1]} {m.data[1]}")
        self.note(f"clocks {self.now} {self.wall}")
        self.measure_stopwatch("delay", LARGE)
        self.count_stopwatches("samples")
        self.measure("samples", 10)
        self.measure_ratio("ratio", 1, 4)

    def on_timer(self, name: str, key: int) -> None:
        self.send(1, "Large", [LARGE, 5], bytes([0, 255]))
        self.cover("a timer expires")
        self.charge_cpu(7)
        self.call("stopwatch_start", LARGE)
        self.report("rang", key, data=b"bell")
        self.note(f"{name} {key} detour {word(self.buggify('detour'))}")
        assert "panics" not in self.bugs, "planted panic"

    def on_voters(self, voters: list[int]) -> None:
        self.note(f"{len(voters)} voters")
        self.observe("voters_changed", 1, voters)

    def on_disconnected(self, peer: int) -> None:
        self.note(f"disconnected from {peer}")

    def on_transfer(self, to: int) -> None:
        self.note(f"transfer to {to}")
        self.barrier()
        self.exit("transferred")

    def on_applied(self, group: int, index: int, command: bytes) -> None:
        self.note(f"group {group} applied {index}: {command.decode()}")

    def on_replied(self, reply: Reply) -> None:
        self.note(f"{reply.type} from {reply.sender} to {reply.to}: {len(reply.data)} bytes "
                  f"for {reply.id}")

    def on_group_change(self, joins: bool) -> None:
        self.note(f"joins {word(joins)}")
        self.placement(self.members)
        self.put(1, b"")
        self.barrier()
        self.call("propose", self.get("base")[0][0], data=b"proposal")

    def on_request(self, request: Request) -> None:
        old = self.values.get(request.key, [])
        if not request.op and request.read:
            self.call("ask", STORE, 0, 1, data=request.data)
            size = len(self.get("query", data=request.data)[1])
            self.note(f"a result of {size} bytes after index {request.seen_index}")
            self.query(request)
        elif not request.op:
            self.abandon(request.id)
        elif self.id != 0:
            self.redirect(request.id, 0)
        elif request.op == "get":
            self.reply(request.id, old)
        elif request.op == "read":
            self.reply(request.id, old[0] if old else 0)
        elif request.op in ("put", "write"):
            self.values[request.key] = [request.value]
            self.reply(request_id(request.data), True)
        else:
            self.refuse(request.id)


class Store(Node):
    def on_request(self, request: Request) -> None:
        txns, txn = Transactions(self), request.id
        keys, allowed = txns.keys(request.data), txns.allowed(request.data)
        for access in keys:
            txns.locked(access.key, txn, access.writes)
        txns.begun(txn, self.members, request.id)
        results = []
        if allowed:
            txns.voted(txn, TxnVote.YES if keys[0].writes else TxnVote.READ_ONLY)
            txns.decided(txn, True)
            for part in txns.split(request.data, lambda key: key % 2).values():
                results.append(txns.apply(part) if keys[0].writes else txns.read(part))
        else:
            txns.voted(txn, TxnVote.NO)
            txns.decided_heuristically(txn, False)
        txns.respond(request.id, results)
        for access in keys:
            txns.unlocked(access.key, txn)
        self.note(f"{len(keys)} keys, {len(results)} results")


class Rings(Invariant):
    name, summary = "rings", "The leader's alarm rings."
    kind, events, across_groups = "eventually", ["rang"], True
    rang = False

    def on_event(self, event: Event) -> None:
        first = self.first(0)
        self.rang = True
        self.require(
            first is None or self.options["count"] != 9,
            f"{event.type} on {event.node} of {len(self.members)}, {len(self.up)} up, role "
            f"{self.inspect(event.node, 'role')}: {event.fields[0]} {event.data.decode()} "
            f"{event.digest} at {event.time} {self.now}", event)

    def check(self) -> None:
        self.require(self.rang or self.members[0] != 0, "silence")


def declare_the_rest(protocol: Protocol) -> Protocol:
    return replace(
        protocol, summary="A tour.", paper="A paper.", app="kv", isolation="serializable",
        rules=[Rule("vote-once", "5.2")], inapplicable_checkers=["commit-rule"], nodes_min=2,
        observes=["fast_accepted"], ballots="fast", fast_quorums=[1, 2], election_quorums=None,
        commit_quorums=None, tolerates=[0, 1], fewest_serving=[1], shortest_timeout=MS,
        event_cost=1, boot_cost=2, idle_cost=3, write_copies=4, ack_copies=5, nonblocking_crashes=6,
        repair_delay=7, scrub_interval=8, implements="single", asked_protocols=["single"],
        asked_app="kv", unused_messages=["Ack"], fuzz_scenarios=["cluster: {protocol: $self}"])


def main(mode: str) -> None:
    if mode == "transactions":
        observes = ["txn_begun", "txn_voted", "txn_decided", "locked", "unlocked"]
        return serve(Protocol("tour", 1000 * MS, observes=observes, features=["own_logs"]), Store)
    protocol = Protocol(
        name="tour", timeout=1000 * MS, nodes_max=2, witnesses=[-3], faulty=[2],
        election_quorums=[1, 2], commit_quorums=[1, 1], learners_max=1,
        messages=[MessageType("Large", ["a", "b"]),
                  MessageType("Ack", [Field("last", "durable_index")], True)],
        timers=["alarm"], inspectors=[Inspector("role", ["follower", "leader"])],
        options=[
            Option("on", "flag", True, "A flag."),
            Option("count", "count", 5, min=1, max=9),
            Option("wait", "duration", "2ms", min=MS, max=9 * MS, timeout_factor=1,
                   shortest_timeout_factor=1),
            Option("span", "range", "1ms..3ms", min=MS, max=9 * MS),
            Option("kind", "choice", "b", choices=["a", "b"])],
        observes=["term_entered", "voters_changed"], bugs=[Bug("panics", "protocol-crashed", "1")],
        coverage=["a timer expires"], buggify=[BuggifyPoint("detour", "Does nothing.", True)],
        survives={"loss": False, "clock_drift_ppm": 100, "rot": "no"},
        metrics=[Metric("delay", "duration", "max"), Metric("samples"),
                 Metric("ratio", "fraction", "mean")],
        events=[EventType("rang", ["key"], True)], invariants=[Rings],
        variants=[{"when": {"count": 9}, "unsound": "Nine is too many."}])
    if mode in ("register", "kv"):
        protocol = replace(protocol, state_machine=mode,
                           features=["voters", "transfer", "disconnected"])
    else:
        protocol = replace(protocol, consistency="sequential", features=[
            "applied", "replied", "changes_groups", "placement", "learners"])
    serve(declare_the_rest(protocol) if mode == "declarations" else protocol, Tour)


main(sys.argv[1])
