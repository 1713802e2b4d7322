"""Runs paced.py with an exit handler. Arguments: the handler's behaviour, then those of paced.py.

Each process that reaches the handler adds a line to the file "exits".
"""
import atexit
import os
import runpy
import select
import sys
import time


def handle_exit(behaviour: str) -> None:
    with open("exits", "a") as exits:
        print(os.getpid(), file=exits)
    if behaviour == "prints":
        print("farewell\n" * 100_000, flush=True)
        os._exit(9)
    if behaviour == "aborts":
        os.abort()
    while behaviour == "sleeps":
        time.sleep(1)
    while behaviour == "spins":
        pass


def count_ordeal_processes(pid: int) -> int:
    """Counts the consecutive processes of Ordeal from this one upwards."""
    if not os.path.samefile(f"/proc/{pid}/exe", os.environ["ORDEAL"]):
        return 0
    with open(f"/proc/{pid}/stat") as stat:
        return 1 + count_ordeal_processes(int(stat.read().rpartition(")")[2].split()[1]))


def await_end_of_input() -> None:
    with open("waiting", "a") as waiting:
        print(os.getpid(), file=waiting)
    poll = select.poll()
    poll.register(3, select.POLLHUP)
    poll.poll()


atexit.register(handle_exit, sys.argv[1])
# The keeper, a worker, that worker's parent, and the main process.
if sys.argv.pop(1) == "waits-if-nested" and count_ordeal_processes(os.getppid()) >= 4:
    await_end_of_input()
print("started", flush=True)
runpy.run_path(os.path.join(os.path.dirname(os.path.realpath(__file__)), "paced.py"))
