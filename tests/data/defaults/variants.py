"""Variants of the textbook protocols that are hard to classify. Usage: variants.py NAME"""

import sys
from dataclasses import replace
from functools import partial

import multipaxos
import raft
import twopc
from ordeal import MILLISECOND, MessageType, serve

SYNC_DELAY = 20 * MILLISECOND


class GroupCommit:
    """A timer starts each sync."""

    def on_boot(self, boot):
        self.outbox = []
        super().on_boot(boot)

    def sync(self, then=None):
        if not self.outbox:
            self.set_timer("sync", SYNC_DELAY)
        self.outbox.append(then)

    def on_timer(self, name, key):
        if name != "sync":
            return super().on_timer(name, key)
        batch, self.outbox = self.outbox, []
        super().sync(lambda: [then() for then in batch if then])


class UnsyncedPromise(multipaxos.Paxos):
    """Broken. No type and no quorum check covers its promises."""

    def observe(self, type, *fields, data=b""):
        if type not in ("proposed", "last_vote_sent"):
            super().observe(type, *fields, data=data)

    def send_after_sync(self, to, type, fields, data=b""):
        send = self.send if type in ("Prepare", "Promise") else super().send_after_sync
        send(to, type, fields, data)


class BatchAck(GroupCommit, multipaxos.Paxos):
    """Correct. It acknowledges slots in a payload, so only the ballot is a field. An acceptor that
    has missed phase 1 makes its promise with a later acceptance."""

    prepared = 0

    def on_prepare(self, proposer, ballot, first_slot):
        self.prepared = ballot
        super().on_prepare(proposer, ballot, first_slot)

    def on_accept(self, proposer, ballot, slot, command):
        super().on_accept(proposer, ballot, slot, command)
        if self.prepared < ballot and slot % 8 == 0:
            self.prepared = ballot
            self.observe("promised", slot + 1, multipaxos.LAST_SLOT, ballot)

    def send(self, to, type, fields=(), data=b""):
        if type == "Accepted":
            fields, data = fields[:1], b"%d" % fields[1]
        super().send(to, type, fields, data)

    def on_ballot_message(self, message):
        if message.type == "Accepted" and message.fields[0] == self.ballot:
            return self.on_accepted(message.sender, int(message.data))
        super().on_ballot_message(message)


class LocalVote(GroupCommit, twopc.TwoPhaseCommit):
    """Correct. The callback that counts the coordinator's own vote may decide, and then write."""

    def send_after_sync(self, to, type, fields, data=b""):
        if to == self.id and type == "Yes":
            return self.sync(partial(self.count_own_vote, fields[0], data))
        super().send_after_sync(to, type, fields, data)

    def count_own_vote(self, txn, result):
        if txn in self.voting:
            self.on_result(self.id, txn, result, is_repeated=False)


class LoggedAbort(GroupCommit, twopc.TwoPhaseCommit):
    """Correct. A coordinator announces only a durable abort, and otherwise resumes after a boot."""

    def on_boot(self, boot):
        self.aborting = set()
        super().on_boot(boot)
        records = [twopc.marshal.loads(entry.data) for entry in boot.log]
        decided = {txn for kind, txn, _ in records if kind in ("commit", "abort")}
        for kind, txn, details in records:
            if kind == "begin" and txn not in decided:
                id, read, parts = details
                self.voting[txn] = twopc.Voting(Resumed(id, read), parts)
                self.send_prepare(txn)

    def on_request(self, request):
        txn = next(self.txn_ids)
        parts = self.txns.split(request.data, self.owner)
        self.write("begin", txn, (request.id, request.read, parts))
        self.sync(partial(self.begin, txn, twopc.Voting(request, parts)))

    def begin(self, txn, voting):
        self.voting[txn] = voting
        self.txns.begun(txn, list(voting.participants), voting.request.id)
        self.send_prepare(txn)

    def on_timer(self, name, key):
        if name != "votes" or self.voting[key].prepares < twopc.PREPARES:
            return super().on_timer(name, key)
        self.abort_later(key, self.refuse)

    def on_no(self, txn, rejected, busy):
        reject = partial(self.txns.respond, results=[])
        self.abort_later(txn, reject if rejected else self.redirect if busy else self.refuse)

    def abort_later(self, txn, respond):
        self.write("abort", txn)
        self.aborting.add(txn)
        self.sync(partial(self.announce_abort, txn, self.decide(txn, commit=False), respond))

    def announce_abort(self, txn, voting, respond):
        self.aborting.remove(txn)
        respond(voting.request.id)
        for participant in voting.participants:
            self.send(participant, "Abort", [txn])

    def on_inquiry(self, participant, txn):
        if txn not in self.aborting:
            super().on_inquiry(participant, txn)


class Resumed:
    def __init__(self, id, read):
        self.id, self.read = id, read


class EarlyAbort(LoggedAbort):
    """Broken. A timer announces the abort before its sync."""

    def on_boot(self, boot):
        self.early = {}
        super().on_boot(boot)

    def abort_later(self, txn, respond):
        self.write("abort", txn)
        self.aborting.add(txn)
        self.early[txn] = partial(self.announce_abort, txn, self.decide(txn, False), respond)
        self.set_timer("announce", 0, key=txn)

    def on_timer(self, name, key):
        return self.early.pop(key)() if name == "announce" else super().on_timer(name, key)


class HangingLeader(raft.Raft):
    """Broken. Concurrent requests make a leader fall silent."""

    hangs_in, arrivals = 0, ()

    def on_request(self, request):
        self.arrivals = [at for at in self.arrivals if at > self.now - 5 * MILLISECOND] + [self.now]
        if len(self.arrivals) > 2 and self.role == raft.LEADER:
            self.hangs_in = self.term
        super().on_request(request)

    def send_entries(self, peer):
        if self.hangs_in != self.term:
            super().send_entries(peer)


def changed(protocol, messages=(), unobserved=()):
    types = {type.name: type for type in [*protocol.messages, *messages]}
    return replace(protocol, timers=[*protocol.timers, "sync", "announce"],
                   messages=list(types.values()),
                   observes=[name for name in protocol.observes if name not in unobserved])


VARIANTS = {
    "unsynced-promise": (changed(multipaxos.PROTOCOL, [MessageType("Promise", [multipaxos.BALLOT])],
                                 ["proposed", "last_vote_sent"]), UnsyncedPromise),
    "batch-ack": (changed(multipaxos.PROTOCOL,
                          [MessageType("Accepted", [multipaxos.BALLOT], promises=True)]), BatchAck),
    "local-vote": (changed(twopc.PROTOCOL), LocalVote),
    "logged-abort": (changed(twopc.PROTOCOL), LoggedAbort),
    "early-abort": (changed(twopc.PROTOCOL), EarlyAbort),
    "hanging-leader": (raft.PROTOCOL, HangingLeader),
}
serve(*VARIANTS[sys.argv[1]])
