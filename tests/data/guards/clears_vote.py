"""A correct single server that stores its term without its vote. Its arguments are features."""

import sys

from ordeal import MILLISECOND, Boot, Node, Protocol, Request, serve

NO_NODE = 255


class Server(Node):
    def on_boot(self, boot: Boot) -> None:
        self.index = 0
        self.observe("voted", 1, self.id)
        self.observe("vote_stored", 1, NO_NODE)

    def on_request(self, request: Request) -> None:
        self.index += 1
        self.apply(self.index, request.data, respond_to=request.id)


PROTOCOL = Protocol(
    name="clears-vote",
    timeout=100 * MILLISECOND,
    observes=["voted", "vote_stored"],
    features=sys.argv[1:],
)
serve(PROTOCOL, Server)
