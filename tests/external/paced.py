"""A minimal external node. Arguments: a mode, and JSON members to add to the hello reply.

The first node serves registers from memory. Every node greets the others at each tick, and greets
a node again when their connection breaks. Each process adds a line to the file "starts".
"""
import json
import os
import sys
from typing import Any

SECOND = 10**9
Json = dict[str, Any]
mode = sys.argv[1]
nodes: dict[int, Json] = {}
boots = 0


def hello() -> Json:
    reply = {
        "version": 1, "name": "paced", "timeout": SECOND, "state_machine": "register",
        "messages": ["Hello"], "timers": ["tick"], "features": ["disconnected"],
        "survives": {"restart": False, "needs_everyone_back": True},
    }
    for members in sys.argv[2:]:
        reply.update(json.loads(members))
    return reply


def on_boot(event: Json) -> list[Json]:
    global boots
    boots += 1
    period = event.get("options", {}).get("period", SECOND)
    peers = [member for member in event["members"] if member != event["node"]]
    remembers = event["reason"] != "first" and event["node"] in nodes
    nodes[event["node"]] = {"peers": peers, "values": {}, "period": period}
    effects: list[Json] = [{"do": "timer", "name": "tick", "after": SECOND // 10}]
    if mode == "note":
        effects.append({"do": "note", "text": f"\0 \ud800 {os.getpid()}"})
    if mode == "global":
        effects.append({"do": "put", "key": boots})
    if mode == "pid":
        effects.append({"do": "put", "key": os.getpid()})
    if mode == "remembers" and remembers:
        effects.append({"do": "put", "key": 1})
    return effects


def on_tick(event: Json) -> list[Json]:
    node = nodes[event["node"]]
    if mode in ("late", "large") and event["now"] > 2 * SECOND:
        return [{"do": "panic", "text": "too late"}]
    if mode == "exits":
        sys.exit(7)
    effects = [{"do": "send", "to": peer, "type": "Hello"} for peer in node["peers"]]
    if mode == "large":
        return [{"do": "timer", "name": "tick", "after": SECOND // 10},
                {"do": "note", "text": "x" * 1_000_000}]
    period = 0 if mode == "spin" else node["period"]
    return effects + [{"do": "timer", "name": "tick", "after": period}]


def on_request(event: Json) -> list[Json]:
    if event["node"] != 0:
        return [{"do": "redirect", "id": event["id"], "to": 0}]
    values = nodes[0]["values"]
    old = values.get(event["key"], 0)
    if event["op"] == "read":
        return [{"do": "reply", "id": event["id"], "value": old}]
    ok = event["op"] == "write" or old == event["expected"]
    if ok:
        values[event["key"]] = event["value"]
    return [{"do": "reply", "id": event["id"], "ok": ok}]


def handle(event: Json) -> Any:
    if event["event"] == "hello":
        return hello()
    if event["event"] == "disconnected":
        return [{"do": "send", "to": event["from"], "type": "Hello"}]
    handlers = {"boot": on_boot, "timer": on_tick, "request": on_request}
    return handlers[event["event"]](event) if event["event"] in handlers else []


with open("starts", "a") as starts:
    print(os.getpid(), file=starts)
with open(3) as events, open(4, "w", buffering=1) as replies:
    for line in events:
        print(json.dumps(handle(json.loads(line))), file=replies)
