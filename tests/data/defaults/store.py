"""One server with durable registers. The argument selects a defect; `correct` has none."""

import json
import os
import sys
from base64 import b64decode, b64encode

DEFECT = sys.argv[1]
EXIT_AT = {"exits": 20, "exits-late": 300}
QUEUE_MAX = 16
HELLO = {"version": 1, "name": "store", "timeout": 100_000_000, "nodes_max": 1,
         "state_machine": "register", "timers": ["respond"],
         "features": ["deduplicates", "blind_writes_only"] if "copies" in DEFECT else [],
         "survives": {"needs_everyone_back": True, "restart": DEFECT != "never-restarts"}}


class Store:
    def __init__(self, boot):
        self.values = {cell["key"]: int(b64decode(cell["data"])) for cell in boot["cells"]}
        self.has_restarted = boot["reason"] != "first"
        self.requests = 0
        self.pending, self.done = {}, {}

    def on_request(self, request):
        self.requests += 1
        if DEFECT == "drops" and self.requests % 101 == 0:
            return []
        if DEFECT == "drops-reads" and request["op"] == "read" and self.requests % 31 == 0:
            return []
        if DEFECT in EXIT_AT and self.requests % EXIT_AT[DEFECT] == 0:
            return [{"do": "exit", "text": "the table is full"}]
        if DEFECT == "bounded-queue":
            return self.enqueue(request)
        if DEFECT == "writes-need-restart" and request["op"] != "read" and not self.has_restarted:
            return []
        if "copies" in DEFECT and request["op"] != "read":
            return self.deduplicate(request)
        return self.execute(request)

    def execute(self, request):
        reply = {"do": "reply", "id": request["id"]}
        old = self.values.get(request["key"], 0)
        if request["op"] == "read":
            return [{**reply, "value": old}]
        if request["op"] == "cas" and old != request["expected"]:
            return [{**reply, "ok": False}]
        self.values[request["key"]] = request["value"]
        data = b64encode(b"%d" % request["value"]).decode()
        return [{"do": "put", "key": request["key"], "data": data}, {"do": "barrier"},
                {**reply, "ok": True}]

    def enqueue(self, request):
        """Correct. It ignores a request while too many others are pending."""
        id = int(request["id"])
        if len(self.pending) >= QUEUE_MAX or id in self.pending:
            return []
        *effects, self.pending[id] = self.execute(request)
        return [*effects, {"do": "timer", "name": "respond", "key": id, "after": 20_000_000}]

    def deduplicate(self, request):
        """Refuses a copy that arrives early. `refuses-all-copies` then refuses the original too."""
        id = int(request["id"])
        refusal = {"do": "refuse", "id": id}
        if id in self.done:
            return [self.done[id]]
        if id in self.pending:
            if DEFECT == "refuses-all-copies":
                self.pending[id] = refusal
            return [refusal]
        *effects, self.pending[id] = self.execute(request)
        return [*effects, {"do": "timer", "name": "respond", "key": id, "after": 20_000_000}]

    def on_timer(self, timer):
        id = int(timer["key"])
        self.done[id] = self.pending.pop(id)
        return [self.done[id]]


with os.fdopen(3) as events, os.fdopen(4, "w") as replies:
    for event in map(json.loads, events):
        effects = HELLO if event["event"] == "hello" else []
        if event["event"] == "boot":
            store = Store(event)
        elif event["event"] == "request":
            effects = store.on_request(event)
        elif event["event"] == "timer":
            effects = store.on_timer(event)
        print(json.dumps(effects), file=replies, flush=True)
