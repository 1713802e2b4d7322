"""A fixed leader that confirms reads by rounds. A finished round also confirms all earlier ones.

With the planted bug, the request's ID identifies its round, so a copy of a follower's request
starts a round that old acknowledgements can finish.
"""

import ordeal

LEADER, TERM = 0, 1


class Rounds(ordeal.Node):
    def on_boot(self, boot: ordeal.Boot) -> None:
        self.values: dict[int, int] = {}
        self.started = 0
        # By round, oldest first: the client's node, the request, its key, and the acknowledgers.
        self.rounds: dict[int, tuple[int, int, int, set[int]]] = {}
        self.waiting: set[int] = set()
        self.status(int(self.id == LEADER))
        if self.id == LEADER:
            self.observe("leader_elected", TERM)

    def on_request(self, request: ordeal.Request) -> None:
        if request.read:
            self.waiting.add(request.id)
            if self.id == LEADER:
                self.start_round(LEADER, request.id, request.key)
            else:
                self.send(LEADER, "Read", [request.id, request.key])
        elif self.id != LEADER:
            self.redirect(request.id, LEADER)
        else:
            ok = request.op == "write" or self.values.get(request.key, 0) == request.expected
            if ok:
                self.values[request.key] = request.value
            self.reply(request.id, ok)

    def start_round(self, node: int, request: int, key: int) -> None:
        self.started += 1
        number = request if "request-names-round" in self.bugs else self.started
        self.rounds.setdefault(number, (node, request, key, {LEADER}))
        for follower in self.members[1:]:
            self.send(follower, "Confirm", [number])

    def count(self, follower: int, number: int) -> None:
        acknowledgers = self.rounds[number][3]
        acknowledgers.add(follower)
        while 2 * len(acknowledgers) > len(self.members) and number in self.rounds:
            node, request, key, _ = self.rounds.pop(next(iter(self.rounds)))
            self.observe("read_confirmed", request, TERM)
            self.send(node, "Value", [request, self.values.get(key, 0)])

    def on_message(self, message: ordeal.Message) -> None:
        first = message.fields[0]
        if message.type == "Read":
            self.start_round(message.sender, first, message.fields[1])
        elif message.type == "Confirm":
            self.observe("leader_acknowledged", LEADER, TERM)
            self.send(LEADER, "Ack", [first])
        elif message.type == "Ack" and first in self.rounds:
            self.count(message.sender, first)
        elif message.type == "Value" and first in self.waiting:
            self.waiting.remove(first)
            self.reply(first, message.fields[1])


ordeal.serve(ordeal.Protocol(
    name="rounds", timeout=100 * ordeal.MILLISECOND, state_machine="register", nodes_min=3,
    messages=[ordeal.MessageType("Read", ["request", "key"]),
              ordeal.MessageType("Confirm", ["round"]), ordeal.MessageType("Ack", ["round"]),
              ordeal.MessageType("Value", ["request", "value"])],
    inspectors=[ordeal.Inspector("role", ["follower", "leader"])],
    observes=["leader_elected", "leader_acknowledged", "read_confirmed"],
    bugs=[ordeal.Bug("request-names-round", "read-confirmation")],
    survives={"restart": False, "needs_everyone_back": True}), Rounds)
