"""n1 sends n2 a message with the most fields, and a monitor reports what it receives."""

import ordeal

FIELDS = 16


class Wide(ordeal.Node):
    def on_boot(self, boot: ordeal.Boot) -> None:
        if self.id == 0:
            self.report("delivered_Shadowed", 7)
            for name in ("Ignored", "Shadowed", "Empty"):
                self.send(1, name)
            self.set_timer("last", 50 * ordeal.MILLISECOND)

    def on_timer(self, name: str, key: int) -> None:
        self.send(1, "Wide", list(range(1, FIELDS + 1)), b"payload")

    def on_message(self, message: ordeal.Message) -> None:
        pass


class Seen(ordeal.Invariant):
    name = "seen"
    summary = "It fails at the last message, with a list of its events."
    events = ["delivered_Shadowed", "delivered_Empty", "delivered_Wide"]

    def __init__(self) -> None:
        self.seen = ""

    def on_event(self, event: ordeal.Event) -> None:
        self.seen += f"<{event.node} {list(event.fields)} {event.data!r} {event.digest != 0}>"
        self.require(event.type != "delivered_Wide", self.seen)


ordeal.serve(
    ordeal.Protocol(
        name="wide",
        timeout=100 * ordeal.MILLISECOND,
        messages=["Ignored", "Shadowed", "Empty",
                  ordeal.MessageType("Wide", [f"f{i}" for i in range(FIELDS)])],
        timers=["last"],
        events=[ordeal.EventType("delivered_Shadowed", ["own"])],
        invariants=[Seen],
    ),
    Wide,
)
