"""One server that logs how it is hosted: native_user.py plain|patched|overriding.

Each boot inside a worker appends a line to the file forms.txt: the worker's process ID, and whether
Node.append and Node.sync are Python functions.
"""

import inspect
import os
import sys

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


if STYLE == "patched":
    original = ordeal.Node.append
    ordeal.Node.append = lambda *arguments, **named: original(*arguments, **named)
ordeal.serve(Compacting.protocol, Overriding if STYLE == "overriding" else Logged)
