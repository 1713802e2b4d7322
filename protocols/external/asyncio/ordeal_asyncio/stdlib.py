"""Makes the standard library serve the running node. Outside a node, it behaves as usual."""

from __future__ import annotations

import asyncio
import ctypes
import datetime
import gc
import os
import random
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable
from functools import partial, update_wrapper
from importlib.machinery import SourceFileLoader
from itertools import takewhile
from types import CodeType, FrameType, ModuleType
from typing import Any, Optional

from ordeal import SECOND

from .loop import Future, Loop, Task, running, seeded_hash
from .network import address_info, resolve
from .reports import is_own

_USE_STORAGE = "use Node.save and Node.load"
_USE_TASKS = "use a task or asyncio.to_thread"
_USE_HOST = "use ordeal_asyncio.host"
_REFUSED_AUDIT_EVENTS = {
    **dict.fromkeys("open os.chmod os.link os.listdir os.mkdir os.remove os.rename os.rmdir "
                    "os.scandir os.symlink os.truncate".split(), _USE_STORAGE),
    **dict.fromkeys("_thread.start_new_thread os.exec os.fork os.forkpty os.posix_spawn os.system "
                    "subprocess.Popen _thread.start_joinable_thread".split(), _USE_TASKS),
    **dict.fromkeys("socket.gethostbyaddr socket.gethostbyname socket.getnameinfo".split(),
                    _USE_HOST),
    **dict.fromkeys("socket.bind socket.connect socket.sendmsg socket.sendto".split(),
                    "create the socket in the node"),
    "os.kill": "use Node.exit",
    "sqlite3.connect": _USE_STORAGE,
}
# These packages of the standard library read only source code and the system's constant data.
_SYSTEM_READERS = frozenset("gettext importlib linecache mimetypes pdb pkgutil platform sysconfig "
                            "tokenize zipimport zoneinfo".split())

_replacements: dict[int, tuple[object, object]] = {}  # By ID: the original and its replacement.
_compiled: dict[str, CodeType] = {}
_exec_module = SourceFileLoader.exec_module


def _in_nodes(real: Callable[..., Any], simulated: Callable[..., Any]) -> Callable[..., Any]:
    """Returns a function that calls simulated(loop, ...) in a node, and otherwise real(...)."""
    def dispatch(*arguments: Any, **options: Any) -> Any:
        if running.loop:
            return simulated(running.loop, *arguments, **options)
        return real(*arguments, **options)
    return dispatch


class _Builtin(partial[Any]):
    """Like a built-in function, it does not become a method in a class."""

    def __get__(self, instance: object, owner: object = None) -> _Builtin:
        return self


def _replace(original: object, replacement: object) -> None:
    _replacements[id(original)] = original, replacement


def _replace_function(real: Callable[..., Any], simulated: Callable[..., Any]) -> None:
    _replace(real, update_wrapper(_Builtin(_in_nodes(real, simulated)), real))


def _replace_method(owner: type, name: str, simulated: Callable[..., Any]) -> None:
    setattr(owner, name, _in_nodes(getattr(owner, name), simulated))


def _refusal(call: str, alternative: str) -> Callable[..., Any]:
    return lambda loop, *arguments, **options: loop.refuse(call, alternative)


def _is_harmless(event: str, arguments: tuple[object, ...], caller: FrameType) -> bool:
    """Returns True unless the operation could keep or change state outside the simulation."""
    if event == "sqlite3.connect":
        return arguments[0] in (":memory:", b":memory:")
    # C code has no frame. The parser opens a SyntaxError's file without flags, unlike open().
    if event == "open" and arguments[1] in ("r", "rb"):
        if arguments[2] == 0 or "/zoneinfo/" in str(arguments[0]):
            return True
    library = takewhile(lambda each: not is_own(each[0]), traceback.walk_stack(caller))
    return any(frame.f_globals.get("__name__", "").partition(".")[0] in _SYSTEM_READERS
               for frame, _ in library)


def _audit(event: str, arguments: tuple[object, ...]) -> None:
    if event in _REFUSED_AUDIT_EVENTS and running.loop:
        if not _is_harmless(event, arguments, sys._getframe(1)):
            running.loop.refuse(event, _REFUSED_AUDIT_EVENTS[event])


def _outside_node(function: Callable[..., Any], loop: Loop, *arguments: Any) -> Any:
    running.loop = None
    try:
        return function(*arguments)
    finally:
        running.loop = loop


def _import_in_node(loop: Loop, loader: SourceFileLoader, module: ModuleType) -> None:
    """A shared module is initialized outside the node, because later boots skip that step."""
    name = module.__name__
    if name.partition(".")[0] not in loop.private_modules:
        _outside_node(_exec_module, loop, loader, module)
        return
    if name not in _compiled:
        _compiled[name] = _outside_node(loader.get_code, loop, name)
    exec(_compiled[name], vars(module))


def _install_time() -> None:
    def now(cls: Any, tz: Any = None) -> Any:
        return cls.fromtimestamp(time.time(), tz)

    def utcnow(cls: Any) -> Any:
        return now(cls, datetime.timezone.utc).replace(tzinfo=None)

    def clock_ns(loop: Loop, clock: int) -> int:
        return loop.wall_ns() if clock == time.CLOCK_REALTIME else loop.monotonic_ns()

    def convert(real: Callable[[float], Any], loop: Loop, seconds: Optional[float] = None) -> Any:
        return real(time.time() if seconds is None else seconds)

    for name in "gmtime", "localtime", "ctime":
        _replace_function(getattr(time, name), partial(convert, getattr(time, name)))
    asctime, strftime = time.asctime, time.strftime
    _replace_function(asctime, lambda loop, at=None: asctime(at or time.localtime()))
    _replace_function(strftime, lambda loop, form, at=None: strftime(form, at or time.localtime()))
    _replace_function(time.clock_gettime, lambda loop, clock: clock_ns(loop, clock) / SECOND)
    _replace_function(time.clock_gettime_ns, clock_ns)
    for name in "monotonic", "perf_counter", "process_time", "thread_time":
        _replace_function(getattr(time, name), Loop.time)
        _replace_function(getattr(time, name + "_ns"), Loop.monotonic_ns)
    _replace_function(time.time, lambda loop: loop.wall_ns() / SECOND)
    _replace_function(time.time_ns, Loop.wall_ns)
    _replace_function(time.sleep, Loop.block)
    # The type is immutable, and a subclass in its place would break isinstance() and pickle.
    methods, = gc.get_referents(vars(datetime.datetime))
    methods.update(now=classmethod(now), utcnow=classmethod(utcnow))
    ctypes.pythonapi.PyType_Modified(ctypes.py_object(datetime.datetime))


def _install_random() -> None:
    real_seed = random.Random.seed

    def seed(loop: Loop, generator: random.Random, a: Any = None, version: int = 2) -> None:
        real_seed(generator, loop.random.getrandbits(64) if a is None else a, version)

    def call(name: str, loop: Loop, *arguments: Any, **options: Any) -> Any:
        return getattr(loop.node.random, name)(*arguments, **options)

    _replace_method(random.Random, "seed", seed)
    _replace_function(os.urandom, lambda loop, size: loop.random.randbytes(size))
    for name, function in vars(random).items():
        if isinstance(getattr(function, "__self__", None), random.Random):
            _replace_function(function, partial(call, name))


def _install_asyncio() -> None:
    def all_tasks(current: Loop, loop: object = None) -> set[Task]:
        return {task for task in current.tasks.values() if not task.done()}

    gathering = getattr(asyncio.tasks, "_GatheringFuture")
    _replace(gathering, type(gathering.__name__, (gathering, Future), {"__hash__": seeded_hash}))
    _replace(asyncio.Future, Future)
    _replace(asyncio.Task, Task)
    _replace_function(asyncio.all_tasks, all_tasks)
    if create_factory := getattr(asyncio, "create_eager_task_factory", None):
        _replace(getattr(asyncio, "eager_task_factory"), create_factory(Task))
    for owner in (asyncio.StreamReader, asyncio.StreamWriter, asyncio.Queue, asyncio.Event,
                  getattr(asyncio.selector_events, "_SelectorTransport")):
        setattr(owner, "__hash__", seeded_hash)
    # These two start coroutines in the order of a set, and a coroutine's hash is its address.
    as_completed, wait = asyncio.as_completed, asyncio.wait
    _replace_function(as_completed, partial(_with_tasks, as_completed))
    if sys.version_info < (3, 11):
        _replace_function(wait, partial(_with_tasks, wait))


def _with_tasks(function: Callable[..., Any], current: Loop, fs: Any, **options: Any) -> Any:
    awaitables = list(dict.fromkeys(fs))
    current.random.shuffle(awaitables)
    return function([asyncio.ensure_future(each) for each in awaitables], **options)


def _install_system() -> None:
    _replace_method(socket.socket, "__new__",
                    lambda loop, _, *rest, **options: loop.network.open(*rest, **options))
    _replace_function(socket.getaddrinfo, lambda _, *rest, **named: address_info(*rest, **named))
    _replace_function(socket.gethostbyname, lambda loop, name: resolve(name))
    _replace_function(socket.gethostname, lambda loop: f"n{loop.node.id + 1}")
    _replace_function(os.getpid, lambda loop: loop.process_id)
    _replace_function(gc.collect, lambda loop, generation=2: 0)  # It would affect other nodes.
    hook: Any
    for hook in sys.__excepthook__, sys.__unraisablehook__:  # They read source code, in C.
        _replace_function(hook, partial(_outside_node, hook))
    _replace_method(SourceFileLoader, "exec_module", _import_in_node)
    _replace_method(threading.Thread, "start", _refusal("Thread.start", _USE_TASKS))
    _replace_method(threading.Condition, "wait", _refusal("a wait for a thread", "use await"))
    for name in "subprocess_exec", "subprocess_shell":
        _replace_method(Loop, name, _refusal(name, _USE_TASKS))
    for name in ("create_unix_connection", "create_unix_server", "connect_read_pipe",
                 "connect_write_pipe"):
        _replace_method(Loop, name, _refusal(name, "use asyncio.open_connection or start_server"))


def install() -> None:
    """Replaces the functions in all modules, including copies made by `from time import time`."""
    assert not _replacements
    _install_time()
    _install_random()
    _install_asyncio()
    _install_system()
    for module in list(sys.modules.values()):
        variables = getattr(module, "__dict__", {})
        for name, value in list(variables.items()):
            if id(value) in _replacements:
                variables[name] = _replacements[id(value)][1]
    sys.addaudithook(_audit)
