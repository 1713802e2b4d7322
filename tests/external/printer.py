"""A node that prints. Its argument selects how the third request ends."""
import os
import signal
import sys
import time

from ordeal import MILLISECOND, Boot, Node, Protocol, Request, serve


class Printer(Node):
    def on_boot(self, boot: Boot) -> None:
        self.index = 0
        print("I am", self.id + 1, "at", time.time(), os.getpid())

    def on_request(self, request: Request) -> None:
        self.index += 1
        ending = sys.argv[1] if self.index == 3 else ""
        if ending == "flood":
            print("flood\n" * 50_000, end="")
        os.write(2, b"\x1b[1;31m</script><b>\x1b[0m \xc3\xa9\xff\x00\r\n" * 2)
        print("entry", self.index, end="")
        if ending == "kill":
            os.kill(os.getpid(), signal.SIGKILL)
        if ending == "raise":
            raise KeyError("planted")
        if sys.argv[1] == "stall" and self.index >= 3:
            return
        command = b"" if ending == "no-op" else request.data
        self.append(self.index, 1, command)
        self.barrier()
        self.apply(self.index, command, respond_to=request.id)


serve(Protocol(name="printer", timeout=100 * MILLISECOND), Printer)
