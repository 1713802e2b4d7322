"""Describes a node's exceptions and blocked tasks by the frames of the program's own code."""

from __future__ import annotations

import os
import traceback
from collections import Counter
from types import FrameType
from typing import TYPE_CHECKING, Any

from ordeal import SECOND

if TYPE_CHECKING:
    from .loop import Loop

_STANDARD_LIBRARY = os.path.dirname(traceback.__file__) + os.sep


def is_own(frame: FrameType) -> bool:
    """Returns False for a frame of the standard library or of the SDK."""
    path, module = frame.f_code.co_filename, frame.f_globals.get("__name__", "")
    is_standard = path.startswith((_STANDARD_LIBRARY, "<frozen")) and "-packages" not in path
    return not is_standard and module.partition(".")[0] not in ("ordeal", __package__)


def _place(frame: FrameType, line: int) -> str:
    return f"{frame.f_code.co_name} ({os.path.basename(frame.f_code.co_filename)}:{line})"


def ungrouped(error: BaseException) -> list[BaseException]:
    """Returns the exceptions in a group, such as that of a TaskGroup, or else the exception."""
    if not type(error).__name__.endswith("ExceptionGroup"):
        return [error]
    return [each for member in getattr(error, "exceptions") for each in ungrouped(member)]


def describe_error(error: BaseException) -> tuple[str, str]:
    """Returns a name for the finding's ID, and the name followed by the exception's message."""
    error = ungrouped(error)[0]
    places = [_place(*each) for each in traceback.walk_tb(error.__traceback__) if is_own(each[0])]
    name = " in ".join([type(error).__name__, *places[-1:]])
    return name, f"{name}: {error}" if str(error) else name


def _wait(coroutine: Any) -> tuple[str, str]:
    """Returns the awaited library function, and the frames from the innermost one."""
    awaited, lines = "", ""
    while frame := getattr(coroutine, "cr_frame", None):
        if is_own(frame):
            awaited, lines = "", f"  {_place(frame, frame.f_lineno)}\n{lines}"
        else:
            awaited = awaited or coroutine.__qualname__
        coroutine = coroutine.cr_await
    return awaited or "Future", lines


def _tasks(count: int) -> str:
    return "1 task" if count == 1 else f"{count} tasks"


def describe_tasks(loop: Loop, now: int) -> str:
    """Lists the failed tasks, and then the blocked ones from the longest wait on.

    It merges equal stacks, and runs no task.
    """
    errors = Counter(describe_error(error)[1] for error in loop.unawaited_errors())
    text = [f"{_tasks(count)} [failed, not awaited]:\n  {error}\n"
            for error, count in errors.items()]
    waits: dict[tuple[str, str], list[float]] = {}
    for task in sorted(loop.tasks.values(), key=lambda task: task._woken_at):
        waits.setdefault(_wait(task.get_coro()), []).append((now - task._woken_at) / SECOND)
    for (awaited, frames), seconds in waits.items():
        bound = "up to " if seconds[1:] else ""
        text.append(f"{_tasks(len(seconds))} [{awaited}] for {bound}{seconds[0]:.3f}s:\n{frames}")
    return "".join(text)
