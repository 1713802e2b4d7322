"""The protocol of tickets.c as an external node. An argument selects a faulty monitor."""

import os
import sys
from typing import Optional

import ordeal

PERIOD = 10 * ordeal.MILLISECOND
LAST_TICKET_AT = 305 * ordeal.MILLISECOND
FAULT = sys.argv[1] if len(sys.argv) > 1 else ""
shared: dict[int, "Tickets"] = {}


class Tickets(ordeal.Node):
    def on_boot(self, boot: ordeal.Boot) -> None:
        shared[self.id] = self
        self.ticket = 0 if "forgets-counter" in self.bugs else int(boot.cells.get(0, b"0"))
        if self.id == 0:
            self.set_timer("tick", PERIOD)

    def on_timer(self, name: str, key: int) -> None:
        issues = self.now < LAST_TICKET_AT and "never-issues" not in self.bugs
        if issues:
            self.ticket += 1
            self.put(0, str(self.ticket).encode())
            self.barrier()
            self.report("issued", self.ticket, data=b"ticket")
        if issues or "announces-once" not in self.bugs:
            for peer in self.peers:
                self.send(peer, "Announce", [self.ticket])
        self.set_timer("tick", PERIOD)

    def on_message(self, message: ordeal.Message) -> None:
        if message.fields[0] > self.ticket:
            self.report("learned", message.fields[0], self.ticket)
            self.ticket = message.fields[0]


class Unique(ordeal.Invariant):
    name = "unique-tickets"
    summary = "No ticket is issued twice."
    events = ["issued"]

    def on_event(self, event: ordeal.Event) -> None:
        assert event.data == b"ticket"
        self.require(not self.first(event.fields[0]), f"ticket {event.fields[0]} was issued twice")
        if FAULT == "raises":
            raise ValueError("planted")
        if FAULT == "exits":
            os._exit(7)
        if FAULT == "writes" and 0 in shared:
            shared[0].ticket += 1
        while FAULT == "loops":
            pass


class AllLearn(ordeal.Invariant):
    name = "all-learn"
    summary = "Every node learns the last ticket."
    kind = "eventually"

    def __init__(self) -> None:
        self.known = dict.fromkeys(self.members, 0)
        self.last: Optional[ordeal.Event] = None

    def on_event(self, event: ordeal.Event) -> None:
        self.known[event.node] = event.fields[0]
        if event.type == "issued":
            self.last = event

    def check(self) -> None:
        for node in self.up:
            if self.last:
                self.require(self.known[node] >= self.last.fields[0],
                             f"n{node + 1} has not learned the last ticket", self.last)


class Skips(ordeal.Invariant):
    name = "skips-tickets"
    summary = "A node misses a ticket and catches up."
    kind = "sometimes"
    events = ["delivered_Announce", "learned"]

    def on_event(self, event: ordeal.Event) -> None:
        if event.type == "delivered_Announce":
            self.announced = event.fields[1]
        self.gap = event.type == "learned" and self.announced > event.fields[1] + 1

    def check(self) -> None:
        self.require(self.gap)


ordeal.serve(
    ordeal.Protocol(
        name="tickets",
        timeout=PERIOD,
        messages=[ordeal.MessageType("Announce", ["ticket"])],
        timers=["tick"],
        survives={"needs_everyone_back": True},
        bugs=[
            ordeal.Bug("forgets-counter", "unique-tickets"),
            ordeal.Bug("announces-once", "all-learn"),
            ordeal.Bug("never-issues", "skips-tickets"),
        ],
        events=[
            ordeal.EventType("issued", ["ticket"], durable=True),
            ordeal.EventType("learned", ["ticket", "previous"]),
        ],
        invariants=[Unique, AllLearn, Skips],
    ),
    Tickets,
)
