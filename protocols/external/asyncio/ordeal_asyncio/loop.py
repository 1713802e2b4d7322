"""The event loop of one boot of one node.

It is CPython's selector loop with a simulated clock and selector. Callbacks therefore run in
asyncio's own order, and the transports and servers are asyncio's own.
"""

from __future__ import annotations

import asyncio
import selectors
import sys
import threading
import weakref
from collections import deque
from collections.abc import Callable
from random import Random
from types import ModuleType
from typing import Any, ClassVar, NoReturn, Optional

import ordeal
from ordeal import MILLISECOND, SECOND

from .network import Network, address_info, longest_timeout
from .reports import describe_error, ungrouped

WAKE_TIMER = "wake"
TIMER_SLACK = MILLISECOND  # epoll rounds a timeout up to this unit.
CLOCK_READ_TIME = 100  # Each reading advances the clock, so equal delays expire in their order.
ITERATIONS_MAX = 200  # In one event. A task that polls with sleep(0) must let time pass.
EXECUTOR_SECONDS_MAX = 0.002
WAIT_SECONDS_MAX = 3600  # A sleep may be infinite.
WALL_EPOCH = 10**9 * SECOND  # September 2001. Ordeal's own wall clock can be negative.
WALL_NODE_OFFSET = 250  # Nodes that seed a generator from the clock must get different seeds.
UNAWAITED_TIMEOUTS = 2  # The time to await a failed task, in protocol timeouts.
_PROGRAMMING_ERRORS = (ArithmeticError, AttributeError, LookupError, NameError, TypeError)
# A real program logs these if no code catches them, and injected faults are bound to cause them.
_NETWORK_ERRORS = (ConnectionError, TimeoutError, asyncio.TimeoutError, asyncio.IncompleteReadError)


class NotSimulatedError(RuntimeError):
    """A node has used a real socket, file, thread or process."""


def seeded_hash(instance: Any) -> int:
    """A `__hash__` method. The seed then decides the order of a set, instead of addresses."""
    if not hasattr(instance, "_seeded_hash"):
        loop = Loop.current
        instance._seeded_hash = loop.random.getrandbits(60) if loop else object.__hash__(instance)
    return int(instance._seeded_hash)


class Future(asyncio.Future[Any]):
    """Replaces asyncio.Future, whose methods cannot be changed."""

    __hash__ = seeded_hash

    def set_exception(self, exception: Any) -> None:
        """gather() and executors pass exceptions on with this method."""
        super().set_exception(exception)
        if Loop.current:
            Loop.current.on_exception(self)


class Task(asyncio.Task[Any], Future):
    """Replaces asyncio.Task. Each boot numbers and lists its own tasks."""

    __hash__ = seeded_hash

    def __init__(self, coro: Any, *, name: Optional[str] = None, **options: Any) -> None:
        loop = Loop.current
        if loop and name is None:
            loop.unnamed_tasks += 1
            name = f"Task-{loop.unnamed_tasks}"
        super().__init__(coro, name=name, **options)
        if loop:
            loop.tasks[id(self)] = self
            self.add_done_callback(loop.on_task_done)


def _is_network_error(error: BaseException) -> bool:
    return all(isinstance(each, _NETWORK_ERRORS) for each in ungrouped(error))


def _unawaited_error(reference: weakref.ref[Future]) -> Optional[BaseException]:
    """Returns a future's exception, if some code has raised it and none has retrieved it."""
    future = reference()
    error = future._exception if future and future._log_traceback else None
    if error and error.__traceback__ and not isinstance(error, asyncio.CancelledError):
        return ungrouped(error)[0]
    return None


class _Selector(selectors.SelectSelector):
    """Reports the ready simulated sockets, and never waits."""

    _fd_to_key: dict[int, selectors.SelectorKey]

    def __init__(self, network: Network) -> None:
        super().__init__()
        self.network = network

    def select(self, timeout: Optional[float] = None) -> list[tuple[selectors.SelectorKey, int]]:
        sockets = self.network.descriptors
        return [(key, events) for descriptor, key in self._fd_to_key.items()
                if descriptor in sockets and (events := key.events & sockets[descriptor].poll())]


class Loop(asyncio.selector_events.BaseSelectorEventLoop):
    """Runs only inside `with loop:`, where the standard library also serves this node."""

    current: ClassVar[Optional[Loop]] = None
    private_modules: ClassVar[frozenset[str]] = frozenset()

    _ready: deque[asyncio.Handle]
    _scheduled: list[asyncio.TimerHandle]
    _selector: _Selector
    _run_once: Callable[[], None]
    _asyncgen_finalizer_hook: Callable[[Any], None]

    def __init__(self, node: ordeal.Node, protocol: ordeal.Protocol) -> None:
        self.node = node
        self.random = Random(node.random.getrandbits(64))  # random.seed() does not affect it.
        self.network = Network(node, protocol, self)
        self.tasks: dict[int, Task] = {}  # The unfinished ones.
        self.unnamed_tasks = 0
        self.failure: Optional[BaseException] = None  # The first reason to end the node.
        self.process_id = self.random.randrange(2, 1 << 22)
        self._just_failed: list[weakref.ref[Future]] = []  # In this event.
        self._failed: list[weakref.ref[Future]] = []  # Those that their event did not await.
        self._await_seconds = UNAWAITED_TIMEOUTS * longest_timeout(protocol, node.options) / SECOND
        self._clock = 0
        self._wake_at: Optional[float] = None
        self._jobs_end: dict[object, float] = {}  # For each executor with one thread.
        self._modules: dict[str, ModuleType] = {}
        super().__init__(_Selector(self.network))
        self._thread_id = threading.get_ident()  # This marks the loop as running.
        self._debug = False  # The debug mode reads the clock more often.

    def __enter__(self) -> None:
        assert Loop.current is None
        Loop.current = self
        asyncio._set_running_loop(self)
        sys.set_asyncgen_hooks(finalizer=self._asyncgen_finalizer_hook)
        sys.modules.update(self._modules)
        self._module_count = len(sys.modules)

    def __exit__(self, *error: object) -> None:
        if len(sys.modules) != self._module_count:
            self._modules = {name: module for name, module in sys.modules.items()
                             if name.partition(".")[0] in self.private_modules}
        for name in self._modules:
            del sys.modules[name]
        asyncio._set_running_loop(None)
        Loop.current = None

    def run_until_blocked(self) -> None:
        """Runs callbacks until all tasks wait, and sets Ordeal's timer for the next one."""
        assert Loop.current is self
        for _ in range(ITERATIONS_MAX):
            self._run_once()
            if self.failure or self._is_blocked():
                break
        else:
            self.call_later(TIMER_SLACK / SECOND, lambda: None)
        if self._just_failed:
            self._watch_failed_futures()
        if self.node._atomic_writes is not None:
            self.fail(RuntimeError("a task waits inside atomic()"))
        if self.failure:
            raise self.failure
        if self._scheduled and (when := self._scheduled[0].when()) != self._wake_at:
            self._wake_at = when
            seconds = min(max(when - self.node.now / SECOND, 0), WAIT_SECONDS_MAX)
            delay = round(seconds * SECOND)
            self.node.set_timer(WAKE_TIMER, delay, delay + TIMER_SLACK)

    def _is_blocked(self) -> bool:
        # The next iteration removes a cancelled timer, which saves an event.
        is_cancelled = self._scheduled and self._scheduled[0].cancelled()
        return not (self._ready or is_cancelled or self._selector.select())

    def on_wake(self) -> None:
        self._wake_at = None

    # ---- Time ----

    def monotonic_ns(self) -> int:
        self._clock = max(self._clock, self.node.now) + CLOCK_READ_TIME
        return self._clock

    def wall_ns(self) -> int:
        offset = WALL_EPOCH + self.node.id * WALL_NODE_OFFSET
        return self.monotonic_ns() - self.node.now + self.node.wall + offset

    def time(self) -> float:
        return self.monotonic_ns() / SECOND

    def block(self, seconds: float) -> None:
        """Implements time.sleep(), during which no task of the node runs."""
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        self._clock = self.monotonic_ns() + round(seconds * SECOND)
        self.node.charge_cpu(round(seconds * SECOND))

    # ---- Failures ----

    def fail(self, error: BaseException) -> None:
        """Ends the node after this iteration, even if the program catches the error."""
        self.failure = self.failure or error

    def refuse(self, call: str, alternative: str) -> NoReturn:
        error = NotSimulatedError(f"{call} is not simulated; {alternative}")
        self.fail(error)
        raise error

    def on_task_done(self, task: Task) -> None:
        del self.tasks[id(task)]
        if task._exception:
            self.on_exception(task)

    def on_exception(self, future: Future) -> None:
        if isinstance(future._exception, ordeal._Exit):
            self.fail(future._exception)
        else:
            self._just_failed.append(weakref.ref(future))

    def _watch_failed_futures(self) -> None:
        """asyncio reports an exception only when it frees the task, which may never happen."""
        for future in self._just_failed:
            if isinstance(error := _unawaited_error(future), AssertionError):
                self.fail(error)
            elif error:
                self._failed.append(future)
                if not _is_network_error(error):
                    self.call_later(self._await_seconds, self._report_if_unawaited, future)
        self._just_failed.clear()

    def _report_if_unawaited(self, future: weakref.ref[Future]) -> None:
        if isinstance(error := _unawaited_error(future), _PROGRAMMING_ERRORS):
            self.call_exception_handler({"message": "Task exception was never retrieved",
                                         "exception": error, "future": future()})
        elif error:  # The program may expect this one, and await it later.
            name = describe_error(error)[0]
            self.node._do(do="warn", text=f"a task failed and was not awaited: {name}")

    def unawaited_errors(self) -> list[BaseException]:
        """Returns the exceptions of the tasks that the program holds but has not awaited."""
        return [error for future in self._failed if (error := _unawaited_error(future))]

    def default_exception_handler(self, context: dict[str, Any]) -> None:
        error = context.get("exception")
        if error is None or isinstance(error, asyncio.CancelledError):
            return
        # An exception that was never raised is only a result, such as that of a rejected proposal.
        if _is_network_error(error) or not error.__traceback__:
            self.node.note(f"uncaught {error!r}")
        else:
            self.fail(error)

    # ---- The methods of asyncio that would use the operating system ----

    def run_in_executor(self, executor: Any, func: Callable[..., Any], *args: Any) -> Future:
        """Calls the function without interruption, after a random delay."""
        future = Future(loop=self)

        def run_job() -> None:
            if not future.cancelled():
                try:
                    future.set_result(func(*args))
                except Exception as error:
                    future.set_exception(error)

        executor = executor or getattr(self, "_default_executor")
        when = max(self.time(), self._jobs_end.get(executor, 0))
        when += self.random.uniform(0, EXECUTOR_SECONDS_MAX)
        if getattr(executor, "_max_workers", None) == 1:
            self._jobs_end[executor] = when
        self.call_at(when, run_job)
        return future

    async def getaddrinfo(self, *arguments: Any, **options: Any) -> Any:
        return address_info(*arguments, **options)

    def add_signal_handler(self, sig: int, callback: Callable[..., object], *args: Any) -> None:
        """Does nothing, because a node gets no signals."""

    def remove_signal_handler(self, sig: int) -> bool:
        return False

    def _make_self_pipe(self) -> None:
        """No other thread needs to wake the loop."""

    _write_to_self = _make_self_pipe

    def __del__(self) -> None:
        """A crashed node closes nothing."""
