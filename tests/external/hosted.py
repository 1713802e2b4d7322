"""One server that commits a fault: hosted.py FAULT library|both FIRST_BOOT|alone.

The fault starts with that boot of the process, or after the library has run without a process.
Each boot appends its form to the file $BOOTS.
"""

import ctypes
import os
import signal
import subprocess
import sys
import time

from ordeal import serve
from probe import Compacting

FAULT, FORMS, FIRST_BOOT = sys.argv[1:]
FORM = "process" if "python" in os.path.basename(os.readlink("/proc/self/exe")) else "library"


def is_due(boot: int) -> bool:
    if FIRST_BOOT != "alone":
        return boot >= int(FIRST_BOOT)
    with open(os.environ["BOOTS"]) as boots:  # The forms alternate while they are compared.
        return "library library" in " ".join(line.split()[0] for line in boots)


def is_inside_reported_stack() -> bool:
    """CPython 3.14 relies on these bounds."""
    libc, attributes = ctypes.CDLL(None), (ctypes.c_long * 32)()
    start, size = ctypes.c_size_t(), ctypes.c_size_t()
    libc.pthread_self.restype = ctypes.c_void_p
    libc.pthread_getattr_np(ctypes.c_void_p(libc.pthread_self()), attributes)
    libc.pthread_attr_getstack(attributes, ctypes.byref(start), ctypes.byref(size))
    with open("/proc/self/syscall") as call:
        stack_pointer = int(call.read().split()[-2], 16)
    return 0 <= stack_pointer - start.value < size.value


class Faulty(Compacting):
    boots = faults = 0

    def on_boot(self, boot):
        super().on_boot(boot)
        Faulty.boots += 1
        print("noise", file=sys.stderr)
        print("noise")
        self.note(FORM)
        with open(os.environ["BOOTS"], "a") as boots:
            print(FORM, os.path.basename(sys.prefix), file=boots)
        if FORMS in (FORM, "both") and is_due(Faulty.boots):
            Faulty.faults += 1
            self.commit_fault()

    def commit_fault(self):
        if FAULT == "exit":
            os._exit(3)
        elif FAULT == "signal":
            os.kill(os.getpid(), signal.SIGSEGV)
        elif FAULT == "sleep":
            time.sleep(1000)
        elif FAULT == "fork":
            os.fork() or time.sleep(1000)
            os._exit(3)
        elif FAULT == "spawn":
            subprocess.Popen(["flock", "lock", "sh", "-c", "echo; sleep 60"],
                             stdout=subprocess.PIPE).stdout.readline()
            os._exit(3)
        elif FAULT == "ignore-stop":
            signal.signal(signal.SIGUSR1, signal.SIG_IGN)
            os.kill(os.getppid(), signal.SIGTERM)
            time.sleep(0.3)
        elif FAULT == "raise" or (FAULT == "raise-once" and Faulty.faults == 1):
            raise KeyError
        elif FAULT == "invalid":
            self.redirect(1, -1)
        elif FAULT == "lose":
            self.bugs = {"no-fsync"}
        elif FAULT == "exit-late" and self.restarted and self.last > 2:
            os._exit(3)
        elif FAULT == "raise-late" and self.restarted and self.last > 2:
            raise KeyError


if FAULT == "none" and not is_inside_reported_stack():
    sys.exit("the thread reports another stack")
serve(Faulty.protocol, Faulty)
