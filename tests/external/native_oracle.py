"""Compares the C form of ordeal.py with its Python form: native_oracle.py SEED CASES.

Run it as a node of `ordeal fuzz`. Inside the worker, it binds the C code to an exchange function of
its own, and gives both forms the same generated calls and events. It writes "equal", or the first
difference, to the file oracle.txt. It then serves the search with the Python form.
"""

import ctypes
import gc
import inspect
import json
import os
import random
import struct
import sys
import traceback
from base64 import b64encode
from enum import IntEnum

import ordeal
from probe import Compacting

SEED, CASES = map(int, sys.argv[1:])
METHODS = ("send set_timer cancel_timer append put sync apply redirect cover status observe report "
           "call get").split()
BOOT = {"node": 1, "members": [0, 1, 2], "voters": [], "options": {}, "bugs": [], "seed": 0}


class Text(str):
    pass


class Index:
    def __index__(self):
        return 4


INTEGERS = [0, 1, 2, 300, 2**53, 2**63, 2**64 - 1, True, IntEnum("Role", "LEADER").LEADER]
TEXTS = ["Ping", "", "a b", "n" * 300, "a\0b"]
DATA = [b"", b"x", bytes(range(256)) * 3]
UNUSUAL = [None, -1, 2**64, 1.0, Index(), "é", "\ud800", Text("Ping"), "7", b"7", bytearray(b"x"),
           memoryview(b"x"), {0, 2}, [], [1, {2}], (None,), range(3), list(range(33)), print]


def generate_value(rng, parameter):
    if rng.random() < 0.08:
        return rng.choice(UNUSUAL)
    if parameter in ("type", "name", "function"):
        return rng.choice(TEXTS)
    if parameter in ("data", "command"):
        return rng.choice(DATA)
    if parameter == "fields":
        return rng.choice([list, tuple])(rng.choices(INTEGERS, k=rng.choice([0, 1, 5, 32])))
    return rng.choice([None, print] if parameter == "then" else [*INTEGERS, *INTEGERS, None])


def generate_call(rng, function):
    """Most calls match the signature."""
    positional, named = [], {}
    for each in list(inspect.signature(function).parameters.values())[1:]:
        if each.kind == each.VAR_POSITIONAL:
            positional += [generate_value(rng, "") for _ in range(rng.choice([0, 1, 2, 3, 33]))]
        elif rng.random() < (0.03 if each.default is each.empty else 0.4):
            continue
        elif named or each.kind == each.KEYWORD_ONLY or rng.random() < 0.2:
            named[sys.intern(each.name)] = generate_value(rng, each.name)
        else:
            positional.append(generate_value(rng, each.name))
    if rng.random() < 0.05:
        named.setdefault(rng.choice(["to", "type", "data", "key", "other"]), 1)
    return positional + [1] * (rng.random() < 0.05), named


def generate_response(rng):
    fields = [value if value < 2**53 else str(value)
              for value in map(int, rng.choices(INTEGERS, k=rng.randrange(4)))]
    members = {"fields": fields, "data": b64encode(rng.choice(DATA)).decode()}
    event = {"event": "get", **(members if rng.random() < 0.9 else {"fire": False})}
    return bytes(ordeal._HEAD.size) + json.dumps(event, separators=(",", ":")).encode()


def generate_event(rng):
    kind = rng.choice([ordeal._MESSAGE, ordeal._TIMER, ordeal._DURABLE, ordeal._REQUEST])
    fields = rng.choices(INTEGERS, k=rng.randrange(9) * (kind == ordeal._MESSAGE))
    name = b"name%d" % rng.randrange(600)
    timer, type = name * (kind == ordeal._TIMER), name * (kind == ordeal._MESSAGE)
    data = rng.choice(DATA) * (kind in (ordeal._MESSAGE, ordeal._REQUEST))
    others = rng.choice([b"", b"", b'{"buggify":["a"]}', b'{"buggify":["b"],"seen_index":7}'])
    head = ordeal._HEAD.pack(
        kind, 1, rng.randrange(3), rng.randrange(2), 0, len(fields), len(timer), len(type),
        rng.randrange(2**62), rng.randrange(-2**62, 2**62), rng.choice(INTEGERS),
        rng.choice(INTEGERS), 0, 0, len(data))
    return head + struct.pack(f"<{len(fields)}Q", *fields) + timer + type + data + others


class Recorder(ordeal.Node):
    """Each handler raises its arguments, which also ends the loop of the C form."""

    def record(self, *arguments):
        raise LookupError(repr((arguments, self.now, self.wall, list(self._enabled_points))))

    on_message = on_timer = on_durable = on_request = record


class Form:
    """A node and its channel. Each exchange stores the reply, and returns `event`."""

    def __init__(self, native):
        self.replies, self.event = [], b""
        self.callback = ctypes.PYFUNCTYPE(ctypes.c_void_p, ctypes.c_void_p,
                                          ctypes.POINTER(ctypes.c_size_t))(self.exchange)
        self.channel = ordeal._Worker(ctypes.cast(self.callback, ctypes.c_void_p).value)
        server = ordeal._Server(Compacting.protocol, Recorder, self.channel)
        self.deliver = self.channel.frame_handler(server) if native else server.deliver_frame
        self.methods = dict(vars(ordeal.Node)) if native else ordeal._NODE_METHODS
        self.node = server.nodes[1] = Recorder(self.channel, BOOT)
        self.channel.start_frames({})
        self.channel.receive()
        self.replies.clear()

    def exchange(self, reply, size):
        self.replies.append(ctypes.string_at(reply, size[0]))
        size[0] = len(self.event)
        return ctypes.cast(self.event, ctypes.c_void_p).value

    def outcome(self, function, /, *positional, **named):
        try:
            result = repr(function(*positional, **named))
        except (Exception, ordeal._Exit) as error:
            result = repr(error)
        self.channel.flush_effects()
        self.channel.receive()
        outcome = result, self.replies[:], list(self.node._syncs)
        self.replies.clear()
        self.node._syncs.clear()
        return outcome

    def call(self, name, positional, named, response, atomic_writes):
        self.event, self.node._atomic_writes = response, atomic_writes
        return self.outcome(self.methods[name], self.node, *positional, **named)

    def receive(self, event, has_callback):
        self.event = event
        self.node._syncs.append((lambda: self.node.record("then")) if has_callback else None)
        return self.outcome(self.deliver, self.channel.receive())[0]


def compare_cases(pure, native):
    rng = random.Random(SEED)
    for _ in range(CASES):
        name = rng.choice(METHODS)
        call = (name, *generate_call(rng, pure.methods[name]), generate_response(rng),
                rng.choice([None, None, None, 0, 1]))
        assert pure.call(*call) == native.call(*call), (call, pure.call(*call), native.call(*call))
        event = generate_event(rng), rng.random() < 0.5
        assert pure.receive(*event) == native.receive(*event), event
        assert pure.receive(*event).startswith("LookupError"), event


def held_objects():
    gc.collect()
    return sys.getallocatedblocks() + sum(map(sys.getrefcount, [*TEXTS, *DATA, None, print]))


def check_forms():
    plain_init = ordeal.Message.__init__
    ordeal.Message.__init__ = lambda self, sender, *rest: plain_init(self, sender + 10, *rest)
    pure, native = Form(False), Form(True)
    assert {name for name in pure.methods if pure.methods[name] is not native.methods[name]
            and name[0] != "_"} == set(METHODS)
    for kind, names in ordeal._DECLARED.items():
        counts = [0, 1, 5, 1] if kind in ("messages", "events") else [0, 0, 0, 0]
        names.update(zip(TEXTS[1:], counts))
    compare_cases(pure, native)
    before = held_objects()
    compare_cases(pure, native)
    assert abs(held_objects() - before) < CASES / 100, "the C form miscounts references"


if os.environ.get("ORDEAL_EXCHANGE"):
    with open("oracle.txt", "w") as report:
        try:
            check_forms()
            print("equal", file=report)
        except Exception:
            traceback.print_exc(file=report)
ordeal.serve(Compacting.protocol, Compacting)
