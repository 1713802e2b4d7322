"""The textbook protocols with group commit, late sends and background phases; see ../README.md.

Usage: designs.py raft|multipaxos|twopc
"""

import sys
from dataclasses import replace
from functools import partial
from itertools import count

import multipaxos
import raft
import twopc
from ordeal import MILLISECOND, Bug, Node, Option, serve

SYNC_DELAY = 2 * MILLISECOND
BACKGROUND_DELAY = 20 * MILLISECOND
TERM_ENTRIES = 100
PERSIST = "persist-before-send"  # The checker that detects most bugs.


class Design(Node):
    """Changes the start of each sync, and the handler that runs its callback."""

    OPTIONS = {"group_commit": "a timer starts one sync for many writes",
               "late_sends": "a timer after the sync sends the messages"}
    BUGS = {"flushes-newer-writes": PERSIST}

    def on_boot(self, boot):
        self.outbox, self.tasks, self.task_keys = [], {}, count()
        super().on_boot(boot)

    def later(self, task, delay):
        key = next(self.task_keys)
        self.tasks[key] = task
        self.set_timer("task", delay // 4, delay, key)

    def on_timer(self, name, key):
        if name == "task":
            self.tasks.pop(key)()
        else:
            super().on_timer(name, key)

    def run(self, option, task):
        """Runs the task at once, or from a timer if the option is set."""
        if self.options[option]:
            self.later(task, BACKGROUND_DELAY)
        else:
            task()

    def sync(self, then=None):
        self.outbox.append(then)
        if not self.options["group_commit"]:
            self.start_sync()
        elif len(self.outbox) == 1:
            self.later(self.start_sync, SYNC_DELAY)

    def start_sync(self):
        batch, self.outbox = self.outbox, []
        super().sync(partial(self.on_synced, batch))

    def on_synced(self, batch):
        if "flushes-newer-writes" in self.bugs:
            batch, self.outbox = batch + self.outbox, []
        self.run("late_sends", lambda: [then() for then in batch if then])


class Raft(Design, raft.Raft):
    OPTIONS = {"resigns": f"a leader resigns after {TERM_ENTRIES} entries"}
    BUGS = {"syncs-before-write": PERSIST}

    def grant_vote(self, candidate):
        if "syncs-before-write" not in self.bugs:
            return super().grant_vote(candidate)
        self.send_after_sync(candidate, "Vote", True)
        self.store_vote(candidate)
        self.observe("voted", self.term, candidate)
        self.reset_election_timer()

    def on_appended(self, *fields):
        super().on_appended(*fields)
        if (self.options["resigns"] and self.commit_index == self.last_index() > TERM_ENTRIES
                and self.term_at(-TERM_ENTRIES) == self.term and not self.reads):
            self.observe("leader_stepped_down", self.term)
            self.cancel_timer("heartbeat")
            self.reset_election_timer()
            self.set_role(raft.FOLLOWER)
            self.leader = raft.NO_NODE


class Paxos(Design, multipaxos.Paxos):
    OPTIONS = {"late_apply": "a timer applies the chosen commands"}
    BUGS = {"acks-repeat-early": PERSIST}

    def on_accept(self, proposer, ballot, slot, command):
        if "acks-repeat-early" in self.bugs and self.votes.get(slot) == (ballot, command):
            self.send(proposer, "Accepted", [ballot, slot])
        else:
            super().on_accept(proposer, ballot, slot, command)

    def apply_chosen(self):
        self.run("late_apply", super().apply_chosen)


class TwoPhaseCommit(Design, twopc.TwoPhaseCommit):
    OPTIONS = {"late_phase_2": "a timer sends the first Commit",
               "late_unlock": "a timer releases the locks"}
    BUGS = {"acks-repeat-early": PERSIST, "acks-decision-early": PERSIST,
            "keeps-read-locks": "two-phase-locking"}

    def on_prepare(self, coordinator, txn, request, command):
        if "acks-repeat-early" in self.bugs and txn in self.prepared:
            self.send(coordinator, "Yes", [txn], self.prepared[txn].result)
        else:
            super().on_prepare(coordinator, txn, request, command)

    def send_after_sync(self, to, type, fields, data=b""):
        if "acks-decision-early" in self.bugs and type == "Ack":
            self.send(to, type, fields)
            self.sync()
        else:
            super().send_after_sync(to, type, fields, data)

    def on_commit_durable(self, txn, voting):
        if not self.options["late_phase_2"]:
            return super().on_commit_durable(txn, voting)
        self.respond(voting)
        self.set_timer("resend", twopc.TIMEOUT // 2, key=txn)

    def finish(self, txn, commit):
        if txn in self.prepared:
            accesses, self.prepared[txn].accesses = self.prepared[txn].accesses, []
            super().finish(txn, commit)
            self.run("late_unlock", partial(self.unlock, txn, accesses))

    def unlock(self, txn, accesses):
        for access in accesses:
            if access.writes or "keeps-read-locks" not in self.bugs:
                del self.locks[access.key][txn]
                self.txns.unlocked(access.key, txn)


def main(name):
    module, node = {"raft": (raft, Raft), "multipaxos": (multipaxos, Paxos),
                    "twopc": (twopc, TwoPhaseCommit)}[name]
    options = {**Design.OPTIONS, **node.OPTIONS}
    serve(replace(module.PROTOCOL, name="designs", timers=[*module.PROTOCOL.timers, "task"],
                  options=[Option(key, "flag", False, text) for key, text in options.items()],
                  bugs=[Bug(*each) for each in {**Design.BUGS, **node.BUGS}.items()]), node)


if __name__ == "__main__":
    main(sys.argv[1])
