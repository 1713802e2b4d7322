"""Programs whose violations have known causes. The argument is the name of a class."""

import sys

from ordeal import MILLISECOND, Boot, Field, Message, MessageType, Node, Protocol, Request, serve


class Counter(Node):
    """n1 counts replies of any round, and skips an index at the 16th. It serves no request."""

    def on_boot(self, boot: Boot) -> None:
        self.round = self.replies = 0
        if self.id == 0:
            self.apply(1, b"")
            self.set_timer("tick", 50 * MILLISECOND)

    def on_timer(self, name: str, key: int) -> None:
        self.round += 1
        for peer in self.peers:
            self.send(peer, "Beat", [self.round])
        self.set_timer("tick", 50 * MILLISECOND)

    def on_request(self, request: Request) -> None:
        pass

    def on_message(self, message: Message) -> None:
        if message.type == "Beat":
            self.send(message.sender, "Ack", message.fields)
            return
        self.replies += 1
        print(self.replies, "replies")
        if self.replies == 16:
            self.apply(3, b"")


class Matcher(Counter):
    """Only the first Ack of n2 advances its match index. n1 skips an index in round 8."""

    def on_message(self, message: Message) -> None:
        if message.type == "Beat":
            self.send(message.sender, "Ack", message.fields)
        elif (message.sender, message.fields[0]) == (1, 1):
            self.observe("follower_matched", 1, 0, 0)
        elif (message.sender, message.fields[0]) == (2, 8):
            self.apply(3, b"")


class Rejecter(Counter):
    """n2 rejects every Copy, between healthy heartbeats. n3 sends only at its boot."""

    def on_boot(self, boot: Boot) -> None:
        super().on_boot(boot)
        if self.id == 2:
            for _ in range(3):
                self.send(1, "Beat", [0])

    def on_timer(self, name: str, key: int) -> None:
        self.send(1, "Copy", [self.round])
        super().on_timer(name, key)

    def on_message(self, message: Message) -> None:
        if message.type == "Copy":
            self.send(message.sender, "Nack", [])
        elif message.type == "Beat":
            self.send(message.sender, "Ack", message.fields)


class LateReport(Node):
    """Reports a term only after it has stored it."""

    def on_boot(self, boot: Boot) -> None:
        if boot.cells:
            self.send(1, "Ask", [1])
        elif self.id == 0:
            self.set_timer("tick", 100 * MILLISECOND)

    def on_timer(self, name: str, key: int) -> None:
        self.put(0, b"1")
        self.barrier()
        self.observe("term_entered", 1)

    def on_message(self, message: Message) -> None:
        pass


class Gap(Node):
    """Discards more entries than its snapshot covers, and needs one after a restart."""

    def on_boot(self, boot: Boot) -> None:
        if boot.snapshot:
            self.set_timer("tick", MILLISECOND)
            return
        for index in 1, 2, 3:
            self.append(index, 0, b"")
        self.apply(1, b"")
        self.save_snapshot(1, self.image())
        self.discard(3)
        self.barrier()

    def on_timer(self, name: str, key: int) -> None:
        self.truncate(2)


MESSAGES = [
    MessageType("Beat", ["round"]),
    MessageType("Ack", ["round"]),
    MessageType("Ask", [Field("term", "term")]),
    MessageType("Copy", ["count"]),
    MessageType("Nack", []),
]
serve(
    Protocol(
        name="causes",
        timeout=100 * MILLISECOND,
        timers=["tick"],
        messages=MESSAGES,
        observes=["term_entered", "follower_matched"],
    ),
    globals()[sys.argv[1]],
)
