"""A single server that compacts its log, and reports nothing. Its arguments are features."""

import sys

from ordeal import MILLISECOND, Boot, Bug, Node, Protocol, Request, serve


class Server(Node):
    def on_boot(self, boot: Boot) -> None:
        self.index = 0

    def on_request(self, request: Request) -> None:
        self.index += 1
        self.append(self.index, 1, request.data)
        self.barrier()
        self.apply(self.index, request.data, respond_to=request.id)
        if self.index % 5 == 0:
            if "discards-first" in self.bugs:
                self.discard(self.index)
            self.save_snapshot(self.index, self.image())
            self.discard(self.index)
            self.barrier()


PROTOCOL = Protocol(
    name="compacts",
    timeout=100 * MILLISECOND,
    features=sys.argv[1:],
    bugs=[Bug("discards-first", breaks="log-guards")],
)
serve(PROTOCOL, Server)
