"""Nodes whose mistake only a story explains. The argument selects it."""
import sys

from ordeal import MILLISECOND, Boot, Message, MessageType, Node, Protocol, Request, serve

MISTAKE = sys.argv[1]
BOOTED: set[int] = set()


class Replica(Node):
    """n1 polls n2, which rejects each poll. No node ever responds to a client."""

    def on_boot(self, boot: Boot) -> None:
        if MISTAKE == "shares":
            BOOTED.add(self.id)
        if MISTAKE == "logs-boots":
            with open("boots", "a", encoding="ascii") as log:
                print(self.id, file=log)
        if self.id == 1 and MISTAKE == "waits":
            self.set_timer("poll", 900 * MILLISECOND)
        if self.id == 0:
            self.set_timer("poll", 10 * MILLISECOND)

    def on_timer(self, name: str, key: int) -> None:
        self.send(1, "Poll", [len(BOOTED)])
        self.set_timer("poll", 10 * MILLISECOND)

    def on_request(self, request: Request) -> None:
        pass

    def on_message(self, message: Message) -> None:
        if MISTAKE != "deaf":
            attempt = message.fields[0] + (MISTAKE == "counts")
            self.send(message.sender, "Reject" if message.type == "Poll" else "Poll", [attempt])


serve(Protocol(name="stories", timeout=50 * MILLISECOND, timers=["poll"], event_cost=50000,
               messages=[MessageType("Poll", ["attempt"]), MessageType("Reject", ["attempt"])]),
      Replica)
