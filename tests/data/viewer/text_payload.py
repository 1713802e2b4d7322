"""Nodes that send a message with a field and a JSON payload."""
from ordeal import MILLISECOND, MessageType, Node, Protocol, serve


class Sender(Node):
    def on_boot(self, boot):
        self.set_timer("send", MILLISECOND)

    def on_timer(self, name, key):
        self.send(self.peers[0], "Append", [0], b'[[1, "0a"]]')

    def on_message(self, message):
        pass


serve(Protocol(name="text", timeout=100 * MILLISECOND, timers=["send"],
               messages=[MessageType("Append", ["commit"])]), Sender)
