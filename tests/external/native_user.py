"""One server that logs how it is hosted: native_user.py STYLE.

Each boot inside a worker appends a line to the file forms.txt: the worker's process ID, and whether
Node.append and Node.sync are Python functions.
"""

import inspect
import os
import sys
import threading

import ordeal
from probe import Compacting

STYLE = sys.argv[1]
IS_HOSTED = "ORDEAL_EXCHANGE" in os.environ


class Logged(Compacting):
    def on_boot(self, boot):
        if IS_HOSTED:
            with open("forms.txt", "a") as forms:
                print(os.getpid(), *("python" if inspect.isfunction(method) else "c"
                                     for method in (type(self).append, type(self).sync)),
                      file=forms)
        super().on_boot(boot)


class Overriding(Logged):
    def append(self, index, term, data=b"", tag=0):
        super().append(index, term, data, tag=tag)


class Drifting(Logged):
    """If the file `late` exists, it stores its process ID in a cell. No fingerprint covers that."""

    boots = 0

    def on_boot(self, boot):
        super().on_boot(boot)
        Drifting.boots += boot.reason == "first"
        if Drifting.boots > 50:
            open("late", "w").close()
        self.put(99, b"%08d" % (os.getpid() if os.path.exists("late") else 0))


class Overloaded(Logged):
    """Its backlog outlasts a run, so only a drain reaches the last requests."""

    def on_request(self, request):
        self.charge_cpu(400 * ordeal.MILLISECOND)
        if self.now > 30 * ordeal.SECOND and STYLE == "overloaded-raising":
            raise KeyError
        if self.now > 30 * ordeal.SECOND and STYLE == "overloaded-exiting":
            os._exit(3)
        super().on_request(request)


if STYLE == "overloaded-threaded":
    threading.Thread(target=threading.Event().wait, daemon=True).start()
if STYLE == "patched":
    original = ordeal.Node.append
    ordeal.Node.append = lambda *arguments, **named: original(*arguments, **named)
CLASSES = {"overriding": Overriding, "drifting": Drifting, "overloaded": Overloaded}
ordeal.serve(Compacting.protocol, CLASSES.get(STYLE.split("-")[0], Logged))
