"""Prints each change of an SDK's names that can break a program: sdk_names.py TREE.

The lists are those of 1.7.0. Do not extend them.
"""

import re
import sys
from collections.abc import Iterator
from pathlib import Path

PYTHON_NAMES = set("""
Any Boot Bug BuggifyPoint Callable ClassVar Entry Event EventType Field FieldKind FieldValue
Hashable IO Inspector Invariant Iterable Iterator Literal MICROSECOND MILLISECOND Mapping Message
MessageType Metric NoReturn Node Option Optional Protocol Random Reply Request Result Rule SECOND
Sequence Snapshot Union VERSION a2b_base64 annotations asdict b2a_base64 contextmanager dataclass
deque field json lru_cache os partial request_id serve struct sys
""".split())
GO_METHODS = set("""
AppliedHandler.OnApplied DisconnectHandler.OnDisconnected Env.Abandon Env.Append Env.Apply
Env.Atomic Env.Barrier Env.Bug Env.Buggify Env.Call Env.CancelTimer Env.ChargeCPU
Env.CountStopwatches Env.Cover Env.Discard Env.Drop Env.Exit Env.Get Env.Image Env.IsQuorum
Env.Measure Env.MeasureRatio Env.MeasureStopwatch Env.Notef Env.Observe Env.ObserveCommand
Env.Option Env.Placement Env.Put Env.Query Env.QuorumSize Env.Redirect Env.Refuse Env.ReplyList
Env.ReplyOK Env.ReplyValue Env.Report Env.ReportData Env.Restore Env.SaveSnapshot Env.Send
Env.SetTimer Env.SetTimerBetween Env.Status Env.Sync Env.Truncate GroupChangeHandler.OnGroupChange
Monitor.First Monitor.Inspect Monitor.Link Monitor.Option Monitor.Require Node.OnMessage
Node.OnRequest Node.OnTimer ReplyHandler.OnReplied TransferHandler.OnTransfer VotersHandler.OnVoters
""".split())
GO_TYPES = set("""
AppliedHandler Boot Bug BuggifyPoint DisconnectHandler Entry Env Event EventType Field
GroupChangeHandler Inspector Invariant Message MessageType Metric Monitor Node Option Protocol Reply
ReplyHandler Request Rule Snapshot TransferHandler VotersHandler
""".split())


def python_changes(folder: Path) -> Iterator[str]:
    sys.path.insert(0, str(folder))
    imported: dict[str, object] = {}
    exec("from ordeal import *", imported)
    for name in sorted((set(imported) - {"__builtins__"}) ^ PYTHON_NAMES):
        yield f"`from ordeal import *` {'adds' if name in imported else 'lacks'} {name}"


def go_changes(folder: Path) -> Iterator[str]:
    """A struct that embeds two types with one method name cannot call that method."""
    source = re.sub(r"//.*", "", "".join(file.read_text() for file in folder.glob("*.go")))
    methods = set(re.findall(r"(?m)^func \((?:\w+ )?\*?(\w+)\) ([A-Z]\w*)", source))
    interfaces = dict(re.findall(r"(?m)^type (\w+) interface ?{(.*}$|[\s\S]*?^})", source))
    for owner, body in interfaces.items():
        methods.update((owner, name) for name in re.findall(r"(?m)^\s*([A-Z]\w*)", body))
    for owner, name in sorted(methods):
        if owner not in GO_TYPES or f"{owner}.{name}" in GO_METHODS:
            continue
        if owner in interfaces:
            yield f"users' types lack the new Go method {owner}.{name}; add another interface"
        elif not name.startswith("Ordeal"):
            yield f"the new Go method {owner}.{name} may collide; add a function, or Ordeal{name}"
    for name in sorted(GO_METHODS - {".".join(method) for method in methods}):
        yield f"the Go SDK lacks {name}"


if __name__ == "__main__":
    sdks = Path(sys.argv[1], "protocols/external")
    sys.exit("\n".join([*python_changes(sdks / "python"), *go_changes(sdks / "go")]) or None)
