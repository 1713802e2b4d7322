"""Chain replication with one open batch, for the suite path_queues. It handles no faults.

Every node syncs a batch before it passes it on. With --journal, the head also writes each request
on arrival, so that requests share fsyncs with earlier batches.
"""

import marshal
import sys
from functools import partial

from ordeal import MILLISECOND, Boot, Message, MessageType, Node, Protocol, Request, serve

BATCH_REQUESTS = 2
MARSHAL_VERSION = 2
PROTOCOL = Protocol(
    name="batching-chain",
    summary="chain replication with one open batch",
    timeout=1000 * MILLISECOND,
    messages=[MessageType("Batch", []), MessageType("Ack", [])],
)


class Link(Node):
    """The head queues requests, and the tail responds to them."""

    def on_boot(self, boot: Boot) -> None:
        self.queue: list[tuple[int, bytes]] = []
        self.is_busy = False
        self.index = 0

    def on_request(self, request: Request) -> None:
        if self.id != self.members[0]:
            self.redirect(request.id, self.members[0])
            return
        self.queue.append((request.id, request.data))
        if "--journal" in sys.argv:
            self.put(1, request.data)
            self.sync(lambda: None)
        self.start_batch()

    def start_batch(self) -> None:
        if self.queue and not self.is_busy:
            self.is_busy = True
            self.store(marshal.dumps(self.queue[:BATCH_REQUESTS], MARSHAL_VERSION))
            del self.queue[:BATCH_REQUESTS]

    def store(self, batch: bytes) -> None:
        self.put(0, batch)
        self.sync(partial(self.pass_on, batch))

    def pass_on(self, batch: bytes) -> None:
        is_tail = self.id == self.members[-1]
        for request_id, command in marshal.loads(batch):
            self.index += 1
            self.apply(self.index, command, respond_to=request_id if is_tail else None)
        if is_tail:
            self.send(self.members[0], "Ack", [])
        else:
            self.send(self.id + 1, "Batch", [], batch)

    def on_message(self, message: Message) -> None:
        if message.type == "Batch":
            self.store(message.data)
        else:
            self.is_busy = False
            self.start_batch()


if __name__ == "__main__":
    serve(PROTOCOL, Link)
