"""A single leader with a log. Its arguments are its observations, and the words of FLAGS."""

import sys

import ordeal

FLAGS = ["logs-reads", "discards", "snapshots", "enforces_guards", "own_logs",
         "needs_all_members", "sends", "in-memory"]
OBSERVES = [word for word in sys.argv[1:] if word not in FLAGS]


class Reader(ordeal.Node):
    def observe_if_listed(self, name: str, *fields: int) -> None:
        if name in OBSERVES:
            self.observe(name, *fields)

    def on_boot(self, boot: ordeal.Boot) -> None:
        self.last = 0
        self.observe_if_listed("term_entered", 1)
        self.observe_if_listed("voted", 1, self.id)
        self.observe_if_listed("leader_elected", 1)

    def on_request(self, request: ordeal.Request) -> None:
        if request.read and "logs-reads" not in sys.argv:
            self.observe_if_listed("read_confirmed", request.id, 1)
            self.observe_if_listed("read_served", request.id, self.last)
            self.query(request)
            return
        self.last += 1
        if "chosen" in OBSERVES:
            self.put(self.last, b"promise")
            self.observe("promised", self.last, self.last, 1)
            for name in "proposed", "accepted", "chosen":
                self.barrier()
                self.put(self.last, request.data)
                self.observe(name, self.last, 1, data=request.data)
        if "in-memory" not in sys.argv:
            self.append(self.last, 1, request.data)
        self.barrier()
        self.observe_if_listed("commit_advanced", self.last, 1, 1)
        self.apply(self.last, request.data, request.id)
        if "snapshots" in sys.argv:
            self.save_snapshot(self.last, self.image())
            self.barrier()
        if "discards" in sys.argv:
            self.observe_if_listed("compacted", self.last)
            self.discard(self.last)


ordeal.serve(ordeal.Protocol(name="reader", timeout=100 * ordeal.MILLISECOND, observes=OBSERVES,
                             messages=[ordeal.MessageType("Ping", [])] * ("sends" in sys.argv),
                             features=[word for word in sys.argv if word in FLAGS and "_" in word]),
             Reader)
