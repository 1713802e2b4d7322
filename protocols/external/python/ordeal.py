"""Write Ordeal nodes in Python.

Subclass Node, describe it with a Protocol, and call serve(). The manual page
reference/wire-protocol.md specifies the events and effects. This module needs Python 3.9 and only
the standard library.

Nodes are numbered from 0, times are integers in nanoseconds, and payloads are bytes.
"""

from __future__ import annotations

import json
import os
import struct
import sys
from binascii import a2b_base64, b2a_base64, crc32
from collections import deque
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from enum import IntEnum
from functools import lru_cache, partial
from random import Random
from types import SimpleNamespace
from typing import IO, Any, ClassVar, Literal, NoReturn, Optional, Union

# `from ordeal import *` gives the names that it gave in 1.7.0. Do not add one: it could replace a
# name of the importing program.
__all__ = [
    "Any", "Boot", "Bug", "BuggifyPoint", "Callable", "ClassVar", "Entry", "Event", "EventType",
    "Field", "FieldKind", "FieldValue", "Hashable", "IO", "Inspector", "Invariant", "Iterable",
    "Iterator", "Literal", "MICROSECOND", "MILLISECOND", "Mapping", "Message", "MessageType",
    "Metric", "NoReturn", "Node", "Option", "Optional", "Protocol", "Random", "Reply", "Request",
    "Result", "Rule", "SECOND", "Sequence", "Snapshot", "Union", "VERSION", "a2b_base64",
    "annotations", "asdict", "b2a_base64", "contextmanager", "dataclass", "deque", "field", "json",
    "lru_cache", "os", "partial", "request_id", "serve", "struct", "sys",
]

VERSION = 1
MICROSECOND = 1_000
MILLISECOND = 1_000_000
SECOND = 1_000_000_000

# An integer, or a set of nodes. A set arrives as a bit mask.
FieldValue = Union[int, Iterable[int]]
# The result of an operation: a flag for a write, a number for `read`, or a list for `get`.
Result = Union[bool, int, Sequence[int]]
FieldKind = Literal[
    "number", "flag", "node", "request", "term", "ballot", "durable_index", "durable_cell"
]
_Json = dict[str, Any]

# ---- Declarations --------------------------------------------------------------------------------


@dataclass(frozen=True)
class Field:
    """An integer in a message that traces show and checkers read."""

    name: str
    kind: FieldKind = "number"


@dataclass(frozen=True)
class MessageType:
    """A message type. Set `promises` if it is a vote or acknowledges durable data."""

    name: str
    fields: Sequence[Union[str, Field]] = ()
    promises: bool = False


@dataclass(frozen=True)
class Inspector:
    """A number that Node.status() reports. `values` names the values from 0."""

    name: str
    values: Sequence[str] = ()


@dataclass(frozen=True)
class Option:
    """A key of a scenario's `options`. `default` is written as in a scenario: "150ms"."""

    name: str
    type: Literal["flag", "count", "duration", "range", "choice"]
    default: Union[str, int, bool]
    help: str = ""
    min: Optional[int] = None
    max: Optional[int] = None
    choices: Sequence[str] = ()
    timeout_factor: int = 0
    shortest_timeout_factor: int = 0


@dataclass(frozen=True)
class Bug:
    """A planted bug, and the checker that should detect it."""

    name: str
    breaks: str
    cite: str = ""


@dataclass(frozen=True)
class Rule:
    """The place in the protocol's paper that states the rule of the checker `name`."""

    name: str
    cite: str


@dataclass(frozen=True)
class Metric:
    """A quantity for Node.measure(). Summaries, result files and sweeps show its `statistic`."""

    name: str
    unit: Literal["number", "duration", "fraction", "bytes"] = "number"
    statistic: Literal["sum", "mean", "max", "min", "last"] = "sum"


@dataclass(frozen=True)
class BuggifyPoint:
    """A legal but unusual code path that the fuzzer may select."""

    name: str
    help: str
    hinders_progress: bool = False


@dataclass(frozen=True)
class EventType:
    """A type of event for Node.report(), with the names of its integers.

    A `durable` event waits for the syncs that the node has requested, and a crash discards it.
    """

    name: str
    fields: Sequence[str] = ()
    durable: bool = False


@dataclass(frozen=True)
class Protocol:
    """The hello reply. `timeout` is the protocol's longest timeout."""

    name: str
    timeout: int
    summary: Optional[str] = None
    state_machine: Literal["ordeal", "register", "kv"] = "ordeal"
    app: Optional[str] = None
    consistency: Literal["linearizable", "sequential", "eventual"] = "linearizable"
    messages: Sequence[Union[str, MessageType]] = ()
    timers: Sequence[str] = ()
    inspectors: Sequence[Union[str, Inspector]] = ()
    options: Sequence[Option] = ()
    observes: Sequence[str] = ()
    bugs: Sequence[Bug] = ()
    coverage: Sequence[str] = ()
    buggify: Sequence[BuggifyPoint] = ()
    features: Sequence[str] = ()
    survives: Mapping[str, Union[bool, int, str]] = field(default_factory=dict)
    inapplicable_checkers: Sequence[str] = ()
    nodes_max: Optional[int] = None
    nodes_min: Optional[int] = None
    shortest_timeout: Optional[int] = None
    event_cost: Optional[int] = None
    boot_cost: Optional[int] = None
    idle_cost: Optional[int] = None
    write_copies: Optional[int] = None
    ack_copies: Optional[int] = None
    nonblocking_crashes: Optional[int] = None
    repair_delay: Optional[int] = None
    scrub_interval: Optional[int] = None
    tolerates: Optional[Sequence[int]] = None
    fewest_serving: Optional[Sequence[int]] = None
    events: Sequence[EventType] = ()
    invariants: Sequence[type[Invariant]] = ()
    ballots: Optional[str] = None
    fast_quorums: Optional[Sequence[int]] = None
    isolation: Optional[str] = None
    # Positions in the group: 0 is the first member, and -1 is the last.
    witnesses: Optional[Sequence[int]] = None
    faulty: Optional[Sequence[int]] = None
    learners_max: Optional[int] = None
    # The sizes for 1, 2, 3, ... voters, if they are not majorities.
    election_quorums: Optional[Sequence[int]] = None
    commit_quorums: Optional[Sequence[int]] = None
    metrics: Optional[Sequence[Metric]] = None
    paper: Optional[str] = None
    rules: Optional[Sequence[Rule]] = None
    fuzz_scenarios: Optional[Sequence[str]] = None
    unused_messages: Optional[Sequence[str]] = None
    implements: Optional[str] = None
    asked_protocols: Optional[Sequence[str]] = None
    asked_app: Optional[str] = None
    # Declarations that depend on options: {"when": {"lease": True}, "survives": {...}}.
    variants: Optional[Sequence[Mapping[str, object]]] = None
    # The types that the node still receives after on_killed().
    kernel_messages: Optional[Sequence[str]] = None


# ---- Events --------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Entry:
    """A log entry on the disk. If it is corrupt, only its index is valid."""

    index: int
    term: int
    data: bytes
    tag: int = 0
    corrupt: bool = False


@dataclass(frozen=True)
class Snapshot:
    """The snapshot on the disk. If it is corrupt, no other member is valid."""

    index: int
    data: bytes
    header: bytes = b""
    corrupt: bool = False


@dataclass(frozen=True)
class Boot:
    """The reason for a boot, and the contents of the disk."""

    reason: Literal["first", "restart", "wiped"]
    cells: dict[int, bytes]
    corrupt_cells: list[int]
    log_first: int
    log: list[Entry]
    snapshot: Optional[Snapshot]


@dataclass
class Message:
    """A message from another node."""

    sender: int
    type: str
    fields: list[int]
    data: bytes


@dataclass
class Request:
    """A client's operation. The members from `op` on need a `state_machine` of your own."""

    id: int
    read: bool
    data: bytes
    seen_index: int = 0
    op: str = ""
    key: int = 0
    value: int = 0
    expected: int = 0
    expected_list: list[int] = field(default_factory=list)


@dataclass(frozen=True)
class Reply:
    """Another group's response to the function `ask`. `to` is the target of a redirect."""

    sender: int
    id: int
    type: Literal["reply", "redirect", "refuse", "abandon", "notify"]
    to: int
    data: bytes


def request_id(command: bytes) -> int:
    """Returns the ID of the request whose `data` is `command`."""
    return int.from_bytes(command[:8], "little")


def _base64(data: bytes) -> str:
    return b2a_base64(data, newline=False).decode()


def _integers(values: Iterable[FieldValue]) -> list[Union[int, list[int]]]:
    return [int(value) if isinstance(value, int) else sorted(value) for value in values]


class _Exit(BaseException):
    """Leaves a handler after Node.exit()."""


# ---- Binary frames -------------------------------------------------------------------------------

_INTEGER, _FLAG, _TEXT, _BYTES, _INTEGERS = 1, 4, 5, 6, 7  # The kinds of binary members.
_MESSAGE, _TIMER, _DURABLE, _REQUEST, _MONITOR = range(1, 6)  # The kinds of events.
_HEAD = struct.Struct("<8B2q5Q")
_WORDS = [struct.Struct(f"<{count}Q").unpack_from for count in range(32)]

# Frequent effects are binary. After one of these errors, they are JSON like all other effects:
# the channel has no frames, a field is a set, or Ordeal must explain that a value is invalid.
_NOT_BINARY = (struct.error, TypeError, ValueError)


def _member_head(kind: int, name: bytes, size: int) -> bytes:
    return struct.pack("<BBI", kind, len(name) + 1, size) + name + b"\0"


def _number_encoder(kind: int, name: bytes, count: int = 1) -> Callable[..., bytes]:
    """Returns a function that encodes `count` integers as a member."""
    head = _member_head(kind, name, 8 * count)
    return partial(struct.Struct(f"<{len(head)}s{count}Qx").pack, head)


def _text_member(name: bytes, text: str) -> bytes:
    return _member_head(_TEXT, name, len(text)) + bytes(text, "ascii") + b"\0"


def _data(data: bytes) -> bytes:
    value = b"%b\0" % (data,)
    return _data_head(len(value) - 1) + value


# Each of these encodes the member of its name. _fields(count) returns such an encoder.
_do, _type, _name, _function = (lru_cache(None)(partial(_text_member, name))
                                for name in (b"do", b"type", b"name", b"function"))
_to, _key, _after, _latest, _index, _term, _tag, _id, _value = (
    _number_encoder(_INTEGER, name)
    for name in b"to key after latest index term tag id value".split())
_fields = lru_cache(None)(partial(_number_encoder, _INTEGERS, b"fields"))
_data_head = lru_cache(1024)(partial(_member_head, _BYTES, b"data"))
_SYNC = _do("sync")
_PASSED = _do("assert") + _number_encoder(_FLAG, b"ok")(True)


@lru_cache(1024, typed=True)
def _typed_effect(do: str, type: str, count: int, *to: int) -> Callable[..., bytes]:
    """Returns a function that encodes an effect up to its `count` fields, which it takes."""
    head = b"".join([_do(do), *map(_to, to), _type(type),
                     _member_head(_INTEGERS, b"fields", 8 * count)])
    return partial(struct.Struct(f"<{len(head)}s{count}Qx").pack, head)


@lru_cache(1024)
def _nodes_in(bits: int) -> tuple[int, ...]:
    return tuple(node for node in range(bits.bit_length()) if bits >> node & 1)


@lru_cache(1024)
def _other_members(text: bytes) -> _Json:
    """Parses the last part of a frame, which often repeats. The caller must not change it."""
    members: _Json = json.loads(text.decode()) if text else {}
    return members


# ---- Transports ----------------------------------------------------------------------------------


class _Channel:
    """The effects of the current event, and a way to send them."""

    def __init__(self) -> None:
        self.framed = False  # Frames have replaced JSON lines.
        self.effects: list[bytes] = []  # Each is binary, or a comma and a JSON object.
        self.add_binary: Callable[[bytes], None] = self._refuse_binary
        self.encode = json.JSONEncoder(separators=(",", ":"), check_circular=False).encode

    @staticmethod
    def _refuse_binary(effect: bytes) -> None:
        raise ValueError("the channel has no frames")

    def receive(self) -> bytes:
        """Returns the next line or frame, or nothing at the end of the events."""
        raise NotImplementedError

    def send(self, reply: bytes) -> None:
        """Sends a line without its newline, or a frame without its size."""
        raise NotImplementedError

    def frame_handler(self, server: _Server) -> Callable[[bytes], None]:
        """Returns the function that delivers a frame. Call it before the first receive()."""
        return server.deliver_frame

    def start_frames(self, event: _Json) -> None:
        self.write(_library_offer() if event.get("library") else {})
        self.framed, self.add_binary = True, self.effects.append

    def parse(self, event: bytes) -> _Json:
        """Parses a line, or a frame that has all members as JSON."""
        members: _Json = json.loads(event[_HEAD.size if self.framed else 0:].decode())
        return members

    def write(self, reply: _Json) -> None:
        self.send(self.encode(reply).encode())

    def add(self, effect: _Json) -> None:
        self.effects.append(b"," + self.encode(effect).encode())

    def flush_effects(self) -> None:
        reply = b"".join(self.effects)
        self.effects.clear()
        self.send(reply if self.framed else b"[%b]" % reply[1:])

    def query(self, effect: _Json) -> _Json:
        """Ends the reply with a query, and returns the event that responds to it."""
        self.add(effect)
        return self.await_response()

    def await_response(self) -> _Json:
        """Sends a reply whose last effect is a query, and returns the response."""
        self.flush_effects()
        return self.parse(self.receive() or sys.exit(0))


class _Pipes(_Channel):
    """The two streams of a process."""

    def __init__(self, events: IO[bytes], replies: IO[bytes]) -> None:
        super().__init__()
        self.events = events
        self.replies = replies

    def receive(self) -> bytes:
        if self.framed:
            return self.events.read(int.from_bytes(self.events.read(4), "little"))
        return self.events.readline()

    def send(self, reply: bytes) -> None:
        size = len(reply).to_bytes(4, "little")
        self.replies.write(size + reply if self.framed else reply + b"\n")
        self.replies.flush()


class _Worker(_Channel):
    """The exchange function of Ordeal's worker, which has loaded the interpreter as a library."""

    def __init__(self, address: int) -> None:
        import ctypes

        super().__init__()
        self.address = address
        self.exchange = ctypes.PYFUNCTYPE(ctypes.POINTER(ctypes.c_char))(address)
        self.size = ctypes.c_size_t()
        self.size_address = ctypes.byref(self.size)
        self.reply = b""

    def receive(self) -> bytes:
        self.size.value = len(self.reply)
        event: bytes = self.exchange(self.reply, self.size_address)[:self.size.value]
        return event

    def send(self, reply: bytes) -> None:
        self.reply = reply

    def frame_handler(self, server: _Server) -> Callable[[bytes], None]:
        """Replaces the channel's methods, and the frequent ones of Node, by Ordeal's C code."""
        native = self.native_functions(server)
        if not native:
            return server.deliver_frame
        extend = native["extend_reply"]
        vars(self).update(receive=native["receive"], send=extend, flush_effects=lambda: None,
                          effects=SimpleNamespace(append=extend, clear=native["clear_reply"]))
        for name, method in _NODE_METHODS.items():
            if name in native and vars(Node).get(name) is method:
                setattr(Node, name, native[name])
        return native["deliver"]

    def native_functions(self, server: _Server) -> dict[str, Callable[..., None]]:
        """Returns none if this file is not exactly the one of Ordeal's release."""
        import ctypes

        try:
            bind = ctypes.pythonapi.ordeal_python_bind
            with open(__file__, "rb") as file:
                checksum = crc32(file.read())
        except (AttributeError, NameError, OSError):
            return {}
        bind.argtypes = ctypes.c_uint32, ctypes.c_void_p, ctypes.py_object
        bind.restype = ctypes.py_object
        functions: dict[str, Callable[..., None]] = bind(checksum, self.address, {
            "channel": self, "nodes": server.nodes, "deliver_frame": server.deliver_frame,
            "points_of": lambda text: _other_members(text).get("buggify", ()),
            "methods": _NODE_METHODS, "Node": Node, "Message": Message, "Request": Request,
            "Exit": _Exit})
        return functions


def _library_offer() -> _Json:
    """Names the shared library of this interpreter."""
    from sysconfig import get_config_var

    name = f"libpython{get_config_var('LDVERSION')}.so.1.0"
    return {"pid": os.getpid(), "library": f"{get_config_var('LIBDIR')}/{name}", "python": True}


# ---- Nodes ---------------------------------------------------------------------------------------


def _prefer_mixins(subclass: type, base: type, names: str) -> None:
    """Lets a mixin keep these names, even if it follows `base`, which once lacked them."""
    for name in names.split():
        owners = [each for each in subclass.__mro__ if name in vars(each)]
        if owners[0] is base and len(owners) > 1:
            setattr(subclass, name, vars(owners[1])[name])


class Node:
    """One node from its boot to its crash. Override the on_ methods, and not __init__.

    Keep all state in attributes of the node: one process hosts every node of many runs.
    """

    id: int
    members: list[int]  # All nodes of the group.
    peers: list[int]  # The members except this node.
    voters: list[int]  # The initial voters.
    options: dict[str, Any]
    bugs: frozenset[str]  # The planted bugs that are enabled.
    random: Random  # Seeded by Ordeal. Use no other source of randomness.
    now: int  # The monotonic clock.
    wall: int  # The wall clock, which faults can step.

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        _prefer_mixins(cls, Node, "abandon call count_stopwatches get is_quorum measure "
                       "measure_ratio measure_stopwatch on_applied on_group_change on_replied "
                       "placement quorum_size")

    def __init__(self, channel: _Channel, event: _Json) -> None:
        self.id = event["node"]
        self.members = event["members"]
        self.peers = [member for member in self.members if member != self.id]
        self.voters = event["voters"]
        self.options = event["options"]
        self.bugs = frozenset(event["bugs"])
        self.random = Random(event["seed"])
        self._channel = channel
        self._enabled_points: Sequence[str] = ()
        self._syncs: deque[Optional[Callable[[], None]]] = deque()
        self._atomic_writes: Optional[int] = None

    # ---- Handlers ----

    def on_boot(self, boot: Boot) -> None:
        """Initializes the node from its disk."""

    def on_request(self, request: Request) -> None:
        """Handles a client's operation."""
        raise NotImplementedError("on_request")

    def on_message(self, message: Message) -> None:
        """Handles a message from a node."""
        raise NotImplementedError("on_message")

    def on_timer(self, name: str, key: int) -> None:
        """Handles an expired timer."""
        raise NotImplementedError("on_timer")

    def on_durable(self) -> None:
        """Handles the end of a sync() that has no callback."""

    def on_voters(self, voters: list[int]) -> None:
        """Handles a request for a membership change. Needs the feature "voters"."""
        raise NotImplementedError("on_voters")

    def on_transfer(self, to: int) -> None:
        """Handles a request to transfer leadership. Needs the feature "transfer"."""
        raise NotImplementedError("on_transfer")

    def on_disconnected(self, peer: int) -> None:
        """Handles a broken connection. Needs the feature "disconnected"."""
        raise NotImplementedError("on_disconnected")

    def on_applied(self, group: int, index: int, command: bytes) -> None:
        """Handles an entry of the base group's log. Needs the feature "applied"."""
        raise NotImplementedError("on_applied")

    def on_replied(self, reply: Reply) -> None:
        """Handles a response from another group. Needs the feature "replied"."""
        raise NotImplementedError("on_replied")

    def on_group_change(self, joins: bool) -> None:
        """Handles a request to join or leave a sharded store. Needs "changes_groups"."""
        raise NotImplementedError("on_group_change")

    def on_killed(self, sent: Optional[int]) -> None:
        """Closes the node's connections after a crash. It may only send. Needs `kernel_messages`.

        If the crash has interrupted a handler, `sent` is the number of kernel messages that have
        left for other nodes since the boot.
        """
        raise NotImplementedError("on_killed")

    # ---- Network and timers ----

    def send(
        self, to: int, type: str, fields: Iterable[FieldValue] = (), data: bytes = b""
    ) -> None:
        """Sends a message at once, even if earlier writes are not durable."""
        fields = tuple(fields)
        try:
            self._channel.add_binary(
                _typed_effect("send", type, len(fields), to)(*fields) + _data(data))
        except _NOT_BINARY:
            self._do(do="send", to=to, type=type, fields=_integers(fields), data=_base64(data))

    def set_timer(self, name: str, after: int, latest: Optional[int] = None, key: int = 0) -> None:
        """Sets or moves a timer. With `latest`, Ordeal samples the delay from the range."""
        latest = after if latest is None else latest
        try:
            self._channel.add_binary(
                _do("timer") + _name(name) + _key(key) + _after(after) + _latest(latest))
        except _NOT_BINARY:
            self._do(do="timer", name=name, key=key, after=after, latest=latest)

    def cancel_timer(self, name: str, key: int = 0) -> None:
        """Cancels a timer if it is set."""
        try:
            self._channel.add_binary(_do("cancel") + _name(name) + _key(key))
        except _NOT_BINARY:
            self._do(do="cancel", name=name, key=key)

    # ---- Disk. A crash can lose any write that has not been synced. ----

    def append(self, index: int, term: int, data: bytes = b"", tag: int = 0) -> None:
        """Writes a log entry, after removing any entries from `index` on."""
        try:
            if self._atomic_writes is None:
                return self._channel.add_binary(
                    _do("append") + _index(index) + _term(term) + _data(data) + _tag(tag))
        except _NOT_BINARY:
            pass
        self._write(do="append", index=index, term=term, data=_base64(data), tag=tag)

    def truncate(self, index: int) -> None:
        """Removes the log entries from `index` on."""
        self._write(do="truncate", index=index)

    def discard(self, index: int) -> None:
        """Removes the log entries up to and including `index`."""
        self._write(do="discard", index=index)

    def put(self, key: int, data: bytes) -> None:
        """Replaces a cell atomically."""
        try:
            if self._atomic_writes is None:
                return self._channel.add_binary(_do("put") + _key(key) + _data(data))
        except _NOT_BINARY:
            pass
        self._write(do="put", key=key, data=_base64(data))

    def drop(self, key: int, last: Optional[int] = None) -> None:
        """Removes a cell, or the cells from `key` to `last`."""
        self._write(do="drop", key=key, last=last)

    def save_snapshot(self, index: int, data: bytes, header: bytes = b"") -> None:
        """Replaces the snapshot atomically."""
        self._write(do="snapshot", index=index, data=_base64(data), header=_base64(header))

    @contextmanager
    def atomic(self) -> Iterator[None]:
        """A crash keeps all writes of the `with` block, or none of them."""
        outermost = self._atomic_writes is None
        if outermost:
            self._atomic_writes = 0
        try:
            yield
        finally:
            if outermost:
                self._atomic_writes = None

    def sync(self, then: Optional[Callable[[], None]] = None) -> None:
        """Starts an fsync. Calls `then`, or on_durable(), after all writes so far are durable."""
        self._syncs.append(then)
        self._channel.effects.append(_SYNC if self._channel.framed else b',{"do":"sync"}')

    def barrier(self) -> None:
        """Performs a blocking fsync: later effects happen after all writes so far are durable."""
        self._do(do="barrier")

    # ---- Clients and Ordeal's state machine ----

    def apply(self, index: int, command: bytes = b"", respond_to: Optional[int] = None) -> None:
        """Applies a request's data, or a no-op. Sends the result to the request `respond_to`."""
        id = respond_to or 0
        try:
            self._channel.add_binary(_do("apply") + _index(index) + _data(command) + _id(id))
        except _NOT_BINARY:
            self._do(do="apply", index=index, data=_base64(command), id=id)

    def query(self, request: Request) -> None:
        """Responds to a read from the current state of the state machine."""
        try:
            self._channel.add_binary(_do("query") + _id(request.id) + _data(request.data))
        except _NOT_BINARY:
            self._do(do="query", id=request.id, data=_base64(request.data))

    def image(self) -> bytes:
        """Returns the state of the state machine, for a snapshot."""
        return a2b_base64(self._channel.query({"do": "image"})["data"])

    def restore(self, index: int, image: bytes) -> None:
        """Replaces the state of the state machine with an image that was taken at `index`."""
        self._do(do="restore", index=index, data=_base64(image))

    def reply(self, id: int, result: Result) -> None:
        """Responds to a request, if the protocol has a `state_machine` of its own."""
        if isinstance(result, bool):
            self._do(do="reply", id=id, ok=result)
        elif isinstance(result, int):
            self._do(do="reply", id=id, value=result)
        else:
            self._do(do="reply", id=id, list=list(result))

    def redirect(self, id: int, to: Optional[int] = None) -> None:
        """Sends the client to another node. Without `to`, the client tries again later."""
        to = self.id if to is None else to
        try:
            self._channel.add_binary(_do("redirect") + _id(id) + _to(to))
        except _NOT_BINARY:
            self._do(do="redirect", id=id, to=to)

    def refuse(self, id: int) -> None:
        """Tells the client that the request has not taken effect and never will."""
        self._do(do="refuse", id=id)

    def abandon(self, id: int) -> None:
        """Tells the client that the outcome of the request is unknown."""
        self._do(do="abandon", id=id)

    # ---- Quorums, metrics and other functions of the simulator ----

    def is_quorum(self, phase: int, voters: FieldValue, nodes: FieldValue) -> bool:
        """Returns True if `nodes` include a quorum of `voters`. Phase 1 elects, and 2 commits."""
        return Node.get(self, "is_quorum", phase, voters, nodes)[0][0] != 0

    def quorum_size(self, phase: int, voters: FieldValue) -> int:
        """Returns the least number such that any that many voters are a quorum."""
        return Node.get(self, "quorum_size", phase, voters)[0][0]

    def measure(self, metric: str, value: int) -> None:
        """Adds a sample to a metric."""
        self._do(do="call", function="measure", name=metric, fields=_integers([value]))

    def measure_ratio(self, metric: str, part: int, whole: int) -> None:
        """Adds the sample part / whole to a metric whose statistic is "mean" or "last"."""
        self._do(do="call", function="measure_ratio", name=metric, fields=_integers([part, whole]))

    def measure_stopwatch(self, metric: str, key: int) -> None:
        """Samples the time since any node called the function `stopwatch_start` with this key."""
        self._do(do="call", function="stopwatch_measure", name=metric, fields=[key])

    def count_stopwatches(self, metric: str) -> None:
        """Samples the number of stopwatches that have been started and not cleared."""
        self._do(do="call", function="stopwatch_count", name=metric)

    def call(self, function: str, *fields: FieldValue, data: bytes = b"") -> None:
        """Calls a function of the wire protocol, such as `propose`, and ignores its result."""
        try:
            self._channel.add_binary(
                _do("call") + _function(function) + _fields(len(fields))(*fields) + _data(data))
        except _NOT_BINARY:
            self._do(do="call", function=function, fields=_integers(fields), data=_base64(data))

    def get(self, function: str, *fields: FieldValue, data: bytes = b"") -> tuple[list[int], bytes]:
        """Calls such a function, and returns its integers and its bytes.

        It does not return if the node has crashed in an earlier barrier().
        """
        try:
            self._channel.add_binary(
                _do("get") + _function(function) + _fields(len(fields))(*fields) + _data(data))
        except _NOT_BINARY:
            self._do(do="get", function=function, fields=_integers(fields), data=_base64(data))
        result = self._channel.await_response()
        if "fields" not in result:
            raise _Exit
        return [int(value) for value in result["fields"]], a2b_base64(result["data"])

    # ---- Reports ----

    def placement(self, *replicas: FieldValue) -> None:
        """Reports that replicas[k % len(replicas)] hold key k. Needs the feature "placement"."""
        self._do(do="placement", fields=_integers(replicas))

    def observe(self, type: str, *fields: FieldValue, data: bytes = b"") -> None:
        """Reports an observation to the checkers."""
        try:
            self._channel.add_binary(
                _typed_effect("observe", type, len(fields))(*fields) + _data(data))
        except _NOT_BINARY:
            self._do(do="observe", type=type, fields=_integers(fields), data=_base64(data))

    def report(self, type: str, *fields: FieldValue, data: bytes = b"") -> None:
        """Reports an event of a type in Protocol.events to the custom invariants."""
        try:
            self._channel.add_binary(
                _typed_effect("report", type, len(fields))(*fields) + _data(data))
        except _NOT_BINARY:
            self._do(do="report", type=type, fields=_integers(fields), data=_base64(data))

    def status(self, *values: FieldValue) -> None:
        """Reports the values of all inspectors, in the order of their declaration."""
        try:
            self._channel.add_binary(_do("status") + _fields(len(values))(*values))
        except _NOT_BINARY:
            self._do(do="status", fields=_integers(values))

    def cover(self, name: str) -> None:
        """Reports that a coverage point was reached."""
        try:
            self._channel.add_binary(_do("cover") + _name(name))
        except _NOT_BINARY:
            self._do(do="cover", name=name)

    def charge_cpu(self, duration: int) -> None:
        """Occupies the CPU for this many nanoseconds. Later messages and writes wait for it."""
        self._do(do="charge_cpu", value=int(duration))

    def buggify(self, name: str) -> bool:
        """Returns True if the node should take this unusual path now."""
        if name not in self._enabled_points:
            return False
        try:
            self._channel.add_binary(_do("buggify") + _name(name))
        except _NOT_BINARY:
            self._do(do="buggify", name=name)
        return bool(self._channel.await_response()["fire"])

    def note(self, text: str) -> None:
        """Adds a line to the trace."""
        self._do(do="note", text=text)

    def exit(self, reason: str) -> NoReturn:
        """Ends the node on purpose. Its writes survive, and it restarts soon."""
        self._do(do="exit", text=reason)
        raise _Exit

    # ---- Internals ----

    def _do(self, **effect: object) -> None:
        self._channel.add(effect)

    def _write(self, **effect: object) -> None:
        if self._atomic_writes is not None:
            effect["joined"] = self._atomic_writes > 0
            self._atomic_writes += 1
        self._channel.add(effect)

    def _dispatch(self, event: _Json) -> None:
        kind = event["event"]
        self.now = event["now"]
        self.wall = event["wall"]
        self._enabled_points = event.get("buggify", ())
        if kind == "message":
            fields = [int(value) for value in event["fields"]]
            data = a2b_base64(event["data"])
            self.on_message(Message(event["from"], event["type"], fields, data))
        elif kind == "timer":
            self.on_timer(event["name"], int(event["key"]))
        elif kind == "durable":
            (self._syncs.popleft() or self.on_durable)()
        elif kind == "request":
            request = Request(int(event["id"]), event["read"], a2b_base64(event["data"]))
            self.on_request(_complete_request(request, event.get("key", 0), event))
        elif kind == "boot":
            self.on_boot(_parse_boot(event))
        elif kind == "voters":
            self.on_voters(event["voters"])
        elif kind == "transfer":
            self.on_transfer(event["to"])
        elif kind == "disconnected":
            self.on_disconnected(event["from"])
        elif kind == "applied":
            self.on_applied(event["group"], event["index"], a2b_base64(event["data"]))
        elif kind == "replied":
            self.on_replied(Reply(event["from"], int(event["id"]), event["type"], event["to"],
                                  a2b_base64(event["data"])))
        elif kind in ("join", "leave"):
            self.on_group_change(kind == "join")
        elif kind == "killed":
            self.on_killed(event.get("sent"))


_NODE_METHODS = dict(vars(Node))  # As they are before a program or _Worker replaces any.

# ---- Transactions --------------------------------------------------------------------------------


class TxnVote(IntEnum):
    """A participant's vote. After YES, it must be able to commit after any crash."""

    NO = 0
    YES = 1
    READ_ONLY = 2  # Votes to commit, and needs no record and no decision.


@dataclass(frozen=True)
class KeyAccess:
    """A key that a command reads or writes."""

    key: int
    writes: bool


class Transactions:
    """A node's methods for atomic commit. The manual page observations.md gives their order.

    A `command` is a request's data, or a result of split(). `txn` identifies one attempt to commit
    it, and must be unique across nodes and restarts.
    """

    def __init__(self, node: Node) -> None:
        self._node = node

    def keys(self, command: bytes) -> list[KeyAccess]:
        """Returns the keys that the command uses."""
        writes, *keys = Node.get(self._node, "keys", data=command)[0]
        return [KeyAccess(key, bool(writes >> i & 1)) for i, key in enumerate(keys)]

    def split(self, command: bytes, owner: Callable[[int], int]) -> dict[int, bytes]:
        """Returns a command for each owner(key), in ascending order, with only its keys."""
        parts: dict[int, int] = {}
        for i, shard in enumerate(owner(access.key) for access in self.keys(command)):
            parts[shard] = parts.get(shard, 0) | 1 << i
        return {shard: Node.get(self._node, "part", parts[shard], data=command)[1]
                for shard in sorted(parts)}

    def allowed(self, command: bytes) -> bool:
        """Returns False if the state machine would now reject the command, as for an overdraft."""
        return Node.get(self._node, "allowed", data=command)[0][0] != 0

    def read(self, command: bytes) -> bytes:
        """Returns a transaction's result for respond(), without applying its writes."""
        return Node.get(self._node, "query", data=command)[1]

    def apply(self, command: bytes) -> bytes:
        """Applies a committed command without a log index, and returns its result."""
        return Node.get(self._node, "apply", 0, data=command)[1]

    def respond(self, request: int, results: Iterable[bytes]) -> None:
        """Responds with one result per shard, in any order, or with none if allowed() failed."""
        Node.call(self._node, "reply", request, data=b"".join(results))

    def begun(self, txn: int, participants: Iterable[int], request: int) -> None:
        """Reports "txn_begun": this node requests votes for a request's ID, or for 0 if none."""
        self._node.observe("txn_begun", txn, participants, request)

    def voted(self, txn: int, vote: TxnVote) -> None:
        """Reports "txn_voted", in the handler that writes or recovers the vote."""
        self._node.observe("txn_voted", txn, vote)

    def decided(self, txn: int, commit: bool) -> None:
        """Reports "txn_decided", in the handler that makes, learns or recovers the decision."""
        self._node.observe("txn_decided", txn, commit)

    def decided_heuristically(self, txn: int, commit: bool) -> None:
        """Reports "txn_decided" for a participant in doubt that stops waiting."""
        self._node.observe("txn_decided", txn, commit, True)

    def locked(self, key: int, txn: int, exclusive: bool) -> None:
        """Reports "locked": this node takes a lock, or takes it again after a restart."""
        self._node.observe("locked", key, txn, exclusive)

    def unlocked(self, key: int, txn: int) -> None:
        """Reports "unlocked": this node releases a lock."""
        self._node.observe("unlocked", key, txn)


# ---- Custom invariants ---------------------------------------------------------------------------


@dataclass(frozen=True)
class Event:
    """An event that a node or the simulator reported. `time` is true simulated time."""

    type: str
    node: int
    fields: tuple[int, ...]
    data: bytes
    digest: int  # Of `data`, or of the command of a built-in event; 0 if there is none.
    time: int
    id: int


class Invariant:
    """A checker of your own. List the subclass in Protocol.invariants.

    Each run creates one instance, which receives events from all nodes and survives their crashes.
    Keep its state in attributes that __init__ sets. It must not share any object with a node.
    """

    name: ClassVar[str]  # Lower-case letters, digits and hyphens.
    summary: ClassVar[str]  # The property, in one sentence.
    kind: ClassVar[Literal["always", "eventually", "sometimes"]] = "always"
    events: ClassVar[Sequence[str]] = ()  # The types to receive. Default: all of Protocol.events.
    across_groups: ClassVar[bool] = False

    members: list[int]  # The monitored nodes. Like `options`, it is already set in __init__.
    options: dict[str, Any]
    up: list[int]  # The running nodes. For "eventually", check() sees only healed ones.
    now: int  # True simulated time.

    __channel: _Channel
    _firsts: dict[Hashable, Event]
    _current: Optional[Event]
    _linked: list[Event]
    _passed: int
    _failures: list[_Json]  # The first false requirement of this call, if there is one.

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        _prefer_mixins(cls, Invariant, "inspect")

    def on_event(self, event: Event) -> None:
        """Handles an event."""

    def check(self) -> None:
        """For "eventually": is called after the heal, until all its requirements are true.

        For the other kinds it is optional, and is called after each on_event().
        """
        if self.kind == "eventually":
            raise NotImplementedError("check")

    def require(self, condition: object, message: str = "", *earlier: Optional[Event]) -> bool:
        """Counts one check. If it is false, the report shows `message` and the `earlier` events.

        The default message is `summary`. For "sometimes", one true condition is enough.
        """
        if condition:
            self._passed += 1
        elif not self._failures:
            linked = [event.id for event in (*self._linked, *earlier) if event is not None]
            self._failures.append({"do": "assert", "ok": False, "text": message, "list": linked})
        return bool(condition)

    def first(self, key: Hashable) -> Optional[Event]:
        """Returns the first event that had this key, and links it to a violation in this call.

        If there is none, it stores the current event and returns None.
        """
        if self._current is None:
            raise RuntimeError("first() is allowed only in on_event()")
        first = self._firsts.setdefault(key, self._current)
        if first is self._current:
            return None
        self._linked.append(first)
        return first

    def inspect(self, node: int, inspector: str) -> int:
        """Returns the value of a node's inspector, or 0 if the node is not in `up`."""
        query = {"do": "get", "function": "inspect", "name": inspector, "fields": [node]}
        return int(self.__channel.query(query).get("fields", [0])[0])

    def _dispatch(self, channel: _Channel, up: list[int], now: int, event: Optional[Event]) -> None:
        """Without an event, it only calls check()."""
        self.__channel, self.up, self.now = channel, up, now
        self._current, self._linked, self._passed, self._failures = event, [], 0, []
        if event is not None:
            self.on_event(event)
            self._current = None
        if event is None or self.kind != "eventually":
            self.check()
        if channel.framed:
            channel.add_binary(_PASSED + _value(self._passed))
        else:
            channel.add({"do": "assert", "ok": True, "value": self._passed})
        for failure in self._failures:
            channel.add(failure)


def _start_invariant(protocol: Protocol, name: str, event: _Json) -> Invariant:
    invariant_class = next(each for each in protocol.invariants if each.name == name)
    invariant = invariant_class.__new__(invariant_class)
    invariant.members, invariant.options, invariant._firsts = event["members"], event["options"], {}
    invariant_class.__init__(invariant)
    return invariant


def _hello(protocol: Protocol) -> _Json:
    members = ("name", "summary", "kind", "events", "across_groups")
    invariants = [{member: getattr(each, member, None) for member in members}
                  for each in protocol.invariants]
    return {"version": VERSION, "sdk": "python", **asdict(protocol), "invariants": invariants}


# ---- The event loop ------------------------------------------------------------------------------


def _complete_request(request: Request, key: Union[int, str], event: _Json) -> Request:
    request.seen_index = event.get("seen_index", 0)
    request.op = event.get("op", "")
    request.key = int(key)
    request.value = int(event.get("value", 0))
    request.expected = int(event.get("expected", 0))
    request.expected_list = [int(value) for value in event.get("expected_list", ())]
    return request


def _parse_reported(event: _Json) -> Event:
    fields = tuple(int(value) for value in event["fields"])
    return Event(event["type"], event["node"], fields, a2b_base64(event["data"]),
                 int(event["digest"]), event["now"], int(event["id"]))


def _parse_boot(event: _Json) -> Boot:
    cells = event["cells"]
    log = [
        Entry(item["index"], int(item["term"]), a2b_base64(item["data"]), item["tag"],
              "corrupt" in item)
        for item in event["log"]
    ]
    snapshot = None
    if "snapshot" in event:
        item = event["snapshot"]
        snapshot = Snapshot(
            item["index"], a2b_base64(item["data"]), a2b_base64(item["header"]), "corrupt" in item
        )
    return Boot(
        event["reason"],
        {int(cell["key"]): a2b_base64(cell["data"]) for cell in cells if "corrupt" not in cell},
        [int(cell["key"]) for cell in cells if "corrupt" in cell],
        event["log_first"],
        log,
        snapshot,
    )


def _describe(error: Exception) -> str:
    """Prints the traceback, and returns its summary. Finding IDs omit the summary's numbers."""
    import traceback  # Most processes never need it, and a run can start many of them.

    traceback.print_exc()
    frame = traceback.extract_tb(error.__traceback__)[-1]
    place = f"{os.path.basename(frame.filename)}:{frame.lineno}"
    summary = f"{type(error).__name__} in {frame.name} ({place})"
    return f"{summary}: {error}" if str(error) else summary


def _open_channel() -> _Channel:
    pid, _, address = os.environ.pop("ORDEAL_EXCHANGE", "").partition(":")
    if pid == str(os.getpid()):
        return _Worker(int(address))
    try:
        os.fstat(3)
        os.fstat(4)
    except OSError:
        sys.exit(
            "This program is an Ordeal node. Run it with `ordeal fuzz --exec COMMAND`, or replay\n"
            "a recorded run with `COMMAND 3<node-events.jsonl 4>/dev/null`."
        )
    return _Pipes(open(3, "rb"), open(4, "wb"))


class _Server:
    """Delivers events to the nodes and invariants of the current run."""

    def __init__(self, protocol: Protocol, node_class: type[Node], channel: _Channel) -> None:
        self.protocol, self.node_class, self.channel = protocol, node_class, channel
        self.nodes: dict[int, Node] = {}
        self.invariants: dict[tuple[str, int], Invariant] = {}

    def invariant(self, name: str, group: int, event: _Json) -> Invariant:
        if event.get("start"):
            self.invariants[name, group] = _start_invariant(self.protocol, name, event)
        return self.invariants[name, group]

    def deliver_json(self, event: _Json) -> None:
        if event["event"] in ("monitor", "check"):
            reported = _parse_reported(event) if event["event"] == "monitor" else None
            invariant = self.invariant(event["name"], event["group"], event)
            invariant._dispatch(self.channel, event["up"], event["now"], reported)
            return
        if event["event"] == "boot":
            self.nodes[event["node"]] = self.node_class(self.channel, event)
        self.nodes[event["node"]]._dispatch(event)

    def deliver_frame(self, frame: bytes) -> None:
        (kind, number, sender, read, group, field_count, name_size, type_size,
         now, wall, key, id, digest, up, data_size) = _HEAD.unpack_from(frame)
        name_at = _HEAD.size + 8 * field_count
        type_at = name_at + name_size
        data_at = type_at + type_size
        end = data_at + data_size
        if not kind:
            return self.deliver_json(json.loads(frame[end:].decode()))
        if kind == _MONITOR:
            others = json.loads(frame[end:].decode()) if len(frame) > end else {}
            fields = _WORDS[field_count](frame, _HEAD.size)
            event = Event(frame[type_at:data_at].decode(), number, fields, frame[data_at:end],
                          digest, now, id)
            invariant = self.invariant(frame[name_at:type_at].decode(), group, others)
            return invariant._dispatch(self.channel, list(_nodes_in(up)), now, event)
        node, others = self.nodes[number], _other_members(frame[end:])
        node.now, node.wall, node._enabled_points = now, wall, others.get("buggify", ())
        if kind == _MESSAGE:
            fields = _WORDS[field_count](frame, _HEAD.size)
            node.on_message(
                Message(sender, frame[type_at:data_at].decode(), list(fields), frame[data_at:end]))
        elif kind == _DURABLE:
            (node._syncs.popleft() or node.on_durable)()
        elif kind == _TIMER:
            node.on_timer(frame[name_at:type_at].decode(), key)
        elif kind == _REQUEST:
            request = Request(id, read != 0, frame[data_at:end])
            node.on_request(_complete_request(request, key, others) if others else request)


def serve(protocol: Protocol, node_class: type[Node]) -> None:
    """Hosts nodes of `node_class` until the events end.

    An exception in a handler is reported to Ordeal as a panic. During a replay it is then raised
    again, so that a debugger stops at it.
    """
    channel = _open_channel()
    server = _Server(protocol, node_class, channel)
    deliver_frame = channel.frame_handler(server)
    if hasattr(sys.stdout, "reconfigure"):
        sys.stdout.reconfigure(line_buffering=True)  # Ordeal discards the output of the exit.
    while received := channel.receive():
        event = {} if channel.framed else channel.parse(received)
        if event and event["event"] == "hello":
            channel.write({**_hello(protocol), "frames": 1 if event.get("frames") else None})
            continue
        if event and event["event"] == "frames":
            channel.start_frames(event)
            continue
        try:
            if event:
                server.deliver_json(event)
            else:
                deliver_frame(received)
        except _Exit:
            pass
        except Exception as error:
            channel.effects.clear()
            channel.add({"do": "panic", "text": _describe(error)})
            if not channel.framed:  # Otherwise Ordeal ends the process, or reuses the library.
                channel.flush_effects()
                raise
        channel.flush_effects()
