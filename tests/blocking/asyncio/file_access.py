"""The standard library may read source code and system data, but a node has no files of its own."""

import asyncio
from contextlib import suppress
from importlib import import_module

# Each expression is evaluated while an exception is handled.
ALLOWED = """
    logging.exception("lost the connection", stack_info=True)
    traceback.format_exc()
    sys.excepthook(*sys.exc_info())
    warnings.warn("old")
    asyncio.sleep(0)
    asyncio.current_task().print_stack()
    FailsWhenFreed()
    inspect.getsource(check)
    ast.literal_eval("[1,")
    compile("return", "rule.py", "exec")
    "\\xe9".encode("idna").decode("cp1252")
    datetime.datetime.strptime("2001", "%Y")
    decimal.Decimal(1) + statistics.mean([1])
    dataclasses.make_dataclass("Entry", ["term"])
    argparse.ArgumentParser().format_help()
    import_module("importlib.metadata").version("missing")
    mimetypes.guess_type("index.html")
    platform.libc_ver()
    sysconfig.get_paths()
    zoneinfo.ZoneInfo("Europe/Paris")
    sqlite3.connect(":memory:").close()
"""
REFUSED = """
    open(__file__, "rb")
    open(":memory:", "w")
    os.open(__file__, os.O_RDONLY)
    os.listdir()
    pathlib.Path(__file__).read_text()
    configparser.ConfigParser().read("forbidden")
    gzip.open("forbidden", "w")
    logging.FileHandler("forbidden")
    shutil.copy(__file__, "forbidden")
    sqlite3.connect("forbidden")
    tempfile.mkstemp(dir=".")
    traceback.format_exception_only(OpensWhenPrinted, OpensWhenPrinted())
"""


class FailsWhenFreed:
    def __del__(self) -> None:
        raise ValueError


class OpensWhenPrinted(Exception):
    def __str__(self) -> str:
        return open("forbidden", "w").name


class Modules(dict[str, object]):
    """Imports a module inside the node, at its first use."""

    def __missing__(self, name: str) -> object:
        try:
            return import_module(name)
        except ImportError:
            raise KeyError(name)


def is_refused(expression: str) -> bool:
    code, loop = compile(expression, __file__, "eval"), asyncio.get_running_loop()
    try:
        for _ in 0:  # From Python 3.13 on, a traceback tries to parse such a line.
            pass
    except TypeError:
        with suppress(ImportError, KeyError, RuntimeError, SyntaxError):
            eval(code, globals(), Modules())
    failure, loop.failure = loop.failure, None
    return failure is not None


def check() -> None:
    wrong = [line for lines in (ALLOWED, REFUSED) for line in lines.strip().splitlines()
             if is_refused(line.strip()) != (lines is REFUSED)]
    assert not wrong, wrong
