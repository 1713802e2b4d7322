"""The event loop of one boot of one node.

It is CPython's selector loop with a simulated clock and selector, so the transports and servers are
asyncio's own. A search spends most of its time here. The loop therefore has shorter versions of
the methods that schedule and run callbacks, with the same order and without the debug mode.
"""

from __future__ import annotations

import asyncio
import selectors
import sys
import threading
import weakref
from collections import deque
from collections.abc import Callable, Collection, Sequence
from contextvars import Context, copy_context
from functools import partial
from heapq import heappop, heappush
from random import Random
from types import ModuleType
from typing import Any, ClassVar, NoReturn, Optional

import ordeal
from ordeal import MILLISECOND, SECOND, BuggifyPoint

from .network import Network, address_info, longest_timeout
from .reports import describe_error, ungrouped

WAKE_TIMER = "wake"
TIMER_SLACK = MILLISECOND  # epoll rounds a timeout up to this unit.
CLOCK_READ_TIME = 100  # Each reading advances the clock, so equal delays expire in their order.
_ITERATIONS = range(200)  # In one event. A task that polls with sleep(0) must let time pass.
STALL = BuggifyPoint("stall", "The event loop stalls between two iterations.", True)
STALL_PROBABILITY = 1 / 4  # That an iteration is an opportunity for a stall.
STALL_SCALES = 7  # A stall lasts 1 ms << 0 to 6, or until the node's next event.
EXECUTOR_SECONDS_MAX = 0.002
WAIT_MAX = 3600 * SECOND  # A sleep may be infinite.
WALL_EPOCH = 10**9 * SECOND  # September 2001. Ordeal's own wall clock starts near 0.
WALL_NODE_OFFSET = 250  # Nodes that seed a generator from the clock must get different seeds.
UNAWAITED_TIMEOUTS = 2  # The time to await a failed task, in protocol timeouts.
_PROGRAMMING_ERRORS = (ArithmeticError, AttributeError, LookupError, NameError, TypeError)
# A real program logs these if no code catches them, and injected faults are bound to cause them.
_NETWORK_ERRORS = (ConnectionError, TimeoutError, asyncio.TimeoutError, asyncio.IncompleteReadError)


class NotSimulatedError(RuntimeError):
    """A node has used a real socket, file, thread or process."""


class _Running:
    """These are not class variables, because each assignment would flush CPython's caches."""

    def __init__(self) -> None:
        self.loop: Optional[Loop] = None  # None outside a node.
        self.latest: Optional[Loop] = None  # asyncio keeps this one between events.


running = _Running()


def seeded_hash(instance: Any) -> int:
    """A `__hash__` method. The seed then decides the order of a set, instead of addresses."""
    if not hasattr(instance, "_seeded_hash"):
        loop = running.loop
        instance._seeded_hash = loop.random.getrandbits(60) if loop else object.__hash__(instance)
    return int(instance._seeded_hash)


class Future(asyncio.Future[Any]):
    """Replaces asyncio.Future, whose methods cannot be changed."""

    __hash__ = seeded_hash

    def set_exception(self, exception: Any) -> None:
        """gather() and executors pass exceptions on with this method."""
        super().set_exception(exception)
        if running.loop:
            running.loop.on_exception(self)


class Task(asyncio.Task[Any], Future):
    """Replaces asyncio.Task. Each boot numbers and lists its own tasks."""

    __hash__ = seeded_hash
    _is_handler = False  # No code awaits it, so its exception ends the node.
    _woken_at = 0  # The time of the last event in which it ran.

    def __init__(self, coro: Any, *, name: Optional[str] = None, **options: Any) -> None:
        loop = running.loop
        if loop and name is None:
            loop.unnamed_tasks += 1
            name = f"Task-{loop.unnamed_tasks}"
        self._seeded_hash = loop.random.getrandbits(60) if loop else id(self)
        super().__init__(coro, name=name, **options)
        if loop:
            loop.tasks[self._seeded_hash], self._woken_at = self, loop.node.now
            self.add_done_callback(loop.on_task_done)


class _Handle(asyncio.Handle):
    """Creating one runs no Python code. The loop sets the other attributes."""

    __init__: Any = object.__init__
    _cancelled, _repr, _source_traceback = False, None, None
    _callback: Any
    _args: Any
    _context: Context
    _loop: Loop

    def cancel(self) -> None:
        self._cancelled, self._callback, self._args = True, None, None


class _TimerHandle(_Handle, asyncio.TimerHandle):
    _when: float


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
        self.sockets = network.descriptors
        # The keys that may be ready. Only a network event or a registration adds to them.
        self.candidates: Collection[selectors.SelectorKey] = ()

    def poll_all(self) -> None:
        self.candidates = self._fd_to_key.values()

    def register(self, fileobj: Any, events: int, data: Any = None) -> selectors.SelectorKey:
        self.poll_all()
        return super().register(fileobj, events, data)

    def ready_handles(self) -> list[_Handle]:
        """Returns the callbacks of the ready sockets, in the order of their registration."""
        keys, handles = [], []
        for candidate in self.candidates:
            socket = self.sockets.get(candidate.fd)
            events = candidate.events & socket.poll() if socket else 0
            if events and (key := self._fd_to_key.get(candidate.fd)):
                keys.append(key)
                reader, writer = key.data
                if events & selectors.EVENT_READ and not reader._cancelled:
                    handles.append(reader)
                if events & selectors.EVENT_WRITE and not writer._cancelled:
                    handles.append(writer)
        self.candidates = keys
        return handles


class Loop(asyncio.selector_events.BaseSelectorEventLoop):
    """Runs only inside run(), once for each of the node's events."""

    private_modules: ClassVar[frozenset[str]] = frozenset()

    _ready: deque[Optional[_Handle]]  # None ends the current iteration.
    _selector: _Selector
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
        self._clock = self._started_at = node.now  # Each iteration advances the clock.
        self._timers: list[tuple[float, _TimerHandle]] = []  # A heap.
        self._wake_at: Optional[float] = None
        self._jobs_end: dict[object, float] = {}  # For each executor with one thread.
        self._modules: dict[str, ModuleType] = {}
        super().__init__(_Selector(self.network))
        self._thread_id = threading.get_ident()  # This marks the loop as running.
        self._debug = False  # The debug mode reads the clock more often.
        setattr(self, "create_future", partial(Future, loop=self))

    def run(self, first: Callable[..., object], arguments: Sequence[object],
            last: Optional[Callable[[], None]]) -> None:
        """Calls `first`, then callbacks until all tasks wait, and then `last`.

        Without `last`, it calls only `first`. Meanwhile, the standard library serves this node.
        """
        assert running.loop is None
        running.loop = self
        if running.latest is not self:
            running.latest = self
            asyncio._set_running_loop(self)
            sys.set_asyncgen_hooks(None, self._asyncgen_finalizer_hook)
        if self.private_modules:
            sys.modules.update(self._modules)
            self._module_count = len(sys.modules)
        if self._clock < self.node.now:
            self._clock = self.node.now
        try:
            first(*arguments)
            if last:
                self._run_callbacks()
                self._end_event()
                last()
        finally:
            if self.private_modules:
                self._hide_private_modules()
            running.loop = None

    def _hide_private_modules(self) -> None:
        if len(sys.modules) != self._module_count:
            self._modules = {name: module for name, module in sys.modules.items()
                             if name.partition(".")[0] in self.private_modules}
        for name in self._modules:
            del sys.modules[name]

    def _run_callbacks(self) -> None:
        """As in asyncio, an iteration runs earlier callbacks, then sockets, and then timers."""
        ready, timers, selector = self._ready, self._timers, self._selector
        may_stall = STALL.name in self.node._enabled_points
        for iteration in _ITERATIONS:
            if may_stall and self._stalls():
                return
            if selector.candidates:
                ready += selector.ready_handles()
            if iteration and (not ready or self.failure):
                return
            self._clock += CLOCK_READ_TIME
            while timers and timers[0][0] * SECOND <= self._clock:
                ready.append(heappop(timers)[1])
            ready.append(None)
            while handle := ready.popleft():
                try:
                    if not handle._cancelled:
                        handle._context.run(handle._callback, *handle._args)
                except (SystemExit, KeyboardInterrupt):
                    raise
                except BaseException as error:
                    self.call_exception_handler({"message": "Exception in callback",
                                                 "exception": error, "handle": handle})
        self.call_later(TIMER_SLACK / SECOND, lambda: None)

    def _stalls(self) -> bool:
        """Decides whether the next iteration waits, so that it also handles the next event."""
        has_started = self._clock != self._started_at  # on_idle() may need main()'s first step.
        if not has_started or not (self._ready or self._selector.ready_handles()):
            return False
        if self.random.random() >= STALL_PROBABILITY or not self.node.buggify(STALL.name):
            return False
        self.call_later((MILLISECOND << self.random.randrange(STALL_SCALES)) / SECOND, lambda: None)
        return True

    def _end_event(self) -> None:
        """Raises the node's failure, or sets Ordeal's timer for the next callback."""
        if self._just_failed:
            self._watch_failed_futures()
        if self.node._atomic_writes is not None:
            self.fail(RuntimeError("a task waits inside atomic()"))
        if self.failure:
            raise self.failure
        timers = self._timers
        while timers and timers[0][1]._cancelled:
            heappop(timers)
        if timers and (when := timers[0][0]) != self._wake_at:
            self._wake_at = when
            delay = round(min(max(when * SECOND - self.node.now, 0), WAIT_MAX))
            self.node.set_timer(WAKE_TIMER, delay, delay + TIMER_SLACK)

    def call_soon(self, callback: Callable[..., object], *args: Any,
                  context: Optional[Context] = None) -> asyncio.Handle:
        handle: _Handle = _Handle()
        handle._callback, handle._args, handle._loop = callback, args, self
        handle._context = copy_context() if context is None else context
        if isinstance(task := getattr(callback, "__self__", None), Task):
            task._woken_at = self.node.now
        self._ready.append(handle)
        return handle

    def call_at(self, when: float, callback: Callable[..., object], *args: Any,
                context: Optional[Context] = None) -> asyncio.TimerHandle:
        timer: _TimerHandle = _TimerHandle()
        timer._callback, timer._args, timer._loop = callback, args, self
        timer._when, timer._context = when, copy_context() if context is None else context
        heappush(self._timers, (float(when), timer))
        return timer

    def on_wake(self) -> None:
        self._wake_at = None

    # ---- Time ----

    def monotonic_ns(self) -> int:
        self._clock += CLOCK_READ_TIME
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
        del self.tasks[task._seeded_hash]
        if task._exception:
            self.on_exception(task)
            if task._is_handler and (error := task.exception()):
                self.fail(error)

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
            elif error and not _is_network_error(error):
                self._failed.append(future)
                self.call_later(self._await_seconds, self._report_if_unawaited, future)
            elif error and type(future()) is not Future:  # A stream keeps one for wait_closed().
                self._failed.append(future)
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
