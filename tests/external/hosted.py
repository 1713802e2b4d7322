"""One server that commits a fault: hosted.py FAULT library|both FIRST_BOOT.

The fault starts with that boot of the process. Each boot appends its form to the file $BOOTS.
"""

import os
import signal
import sys
import time

from ordeal import serve
from probe import Compacting

FAULT, FORMS, FIRST_BOOT = sys.argv[1], sys.argv[2], int(sys.argv[3])
FORM = "process" if "python" in os.path.basename(os.readlink("/proc/self/exe")) else "library"


class Faulty(Compacting):
    boots = 0

    def on_boot(self, boot):
        super().on_boot(boot)
        Faulty.boots += 1
        print("noise", file=sys.stderr)
        print("noise")
        self.note(FORM)
        with open(os.environ["BOOTS"], "a") as boots:
            print(FORM, os.path.basename(sys.prefix), file=boots)
        if FORMS in (FORM, "both") and Faulty.boots >= FIRST_BOOT:
            self.commit_fault()

    def commit_fault(self):
        if FAULT == "exit":
            os._exit(3)
        elif FAULT == "signal":
            os.kill(os.getpid(), signal.SIGSEGV)
        elif FAULT == "sleep":
            time.sleep(1000)
        elif FAULT == "raise":
            raise KeyError
        elif FAULT == "invalid":
            self.send(-1, "Ping")
        elif FAULT == "lose":
            self.bugs = {"no-fsync"}
        elif FAULT == "exit-late" and self.restarted and self.last > 2:
            os._exit(3)
        elif FAULT == "raise-late" and self.restarted and self.last > 2:
            raise KeyError


serve(Faulty.protocol, Faulty)
