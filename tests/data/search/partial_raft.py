"""The textbook Raft, in raft.py, with fewer declarations. Each argument changes one thing:

    -NAME          omits an observation
    +NAME          declares an observation, and never reports it
    plain-fields   gives no field a kind
    early-round    confirms a read with a round that began before it
    fixed-leader   declares that the first member cannot be replaced
"""

import sys
from dataclasses import replace

import ordeal
import raft

OBSERVES = [name for name in raft.PROTOCOL.observes if "-" + name not in sys.argv]


class PartialRaft(raft.Raft):
    def observe(self, type, *fields, data=b""):
        if type in OBSERVES:
            super().observe(type, *fields, data=data)

    def serve_reads(self):
        if "early-round" in sys.argv and self.reads:
            done = sorted(each.round for each in self.progress.values())[-self.majority]
            read = self.reads.pop()
            self.reads.append(raft.Read(read.request, min(read.round, done + 1)))
        super().serve_reads()


def plain(message):
    return replace(message, fields=[getattr(each, "name", each) for each in message.fields])


protocol = replace(raft.PROTOCOL, observes=OBSERVES + [w[1:] for w in sys.argv if w[0] == "+"])
if "plain-fields" in sys.argv:
    protocol = replace(protocol, messages=[plain(each) for each in protocol.messages])
if "fixed-leader" in sys.argv:
    protocol = replace(protocol, survives={"needs_first_member": True})
ordeal.serve(protocol, PartialRaft)
