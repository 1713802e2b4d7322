"""Tests the projects of `ordeal init --from NAME --language python`, in the working directory.

    textbook.py ORDEAL correct RUNS         each one passes `make test` with this many fuzz runs
    textbook.py ORDEAL designs RUNS [TEXT]  so do other designs of 2PC from python-sdk.md
    textbook.py ORDEAL mistakes [TEXT...]   `make fuzz` finds each mistake with a TEXT in its name
"""

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple


class Mistake(NamedTuple):
    name: str  # It starts with the protocol.
    correct: str
    wrong: str
    support: tuple[tuple[str, str], ...] = ()  # Further edits, which keep the use of the API valid.
    verdict: str = "violated"


NO_SYNC = ("self.sync(partial(self.send, to, type, fields, data))",
           "self.send(to, type, fields, data)")
MISTAKES = [
    Mistake("raft-no-sync", "self.sync(partial(send, self.term))", "send(self.term)"),
    Mistake("raft-votes-twice", " and self.voted_for in (NO_NODE, candidate)", ""),
    Mistake("raft-forgets-vote", "self.term, self.voted_for = marshal", "self.term, _ = marshal"),
    Mistake("raft-compares-lengths", "(last_term, last_index) >= (self.term_at(-1), ",
            "last_index >= ("),
    Mistake("raft-commits-old-term", "self.term_at(stored) == self.term", "True"),
    Mistake("raft-always-truncates", "self.term_at(index) != term", "True"),
    Mistake("raft-skips-log-check", "self.term_at(prev_index) != prev_term", "False"),
    Mistake("raft-unconfirmed-read", " and self.reads[0].round <= confirmed", ""),
    Mistake("raft-reads-before-no-op", "self.term_at(self.commit_index) != self.term", "False"),
    Mistake("paxos-no-sync", *NO_SYNC),
    Mistake("paxos-forgets-promise", "self.ballot = self.promised", "self.ballot = 0"),
    Mistake("paxos-forgets-votes", "if key < CHOSEN_CELLS", "if False"),
    Mistake("paxos-breaks-promise", "if ballot < self.ballot:",
            'if ballot < self.ballot and message.type != "Accept":'),
    Mistake("paxos-adopts-lowest-vote", "command = max(", "command = min("),
    Mistake("paxos-keeps-old-promises", "self.promises.clear()", "pass"),
    Mistake("paxos-half-is-a-majority", "len(self.members) // 2 + 1",
            "(len(self.members) + 1) // 2"),
    Mistake("paxos-ignores-retry", "self.waiting.add(request.id)",
            "if request.id in self.waiting: return\n            self.waiting.add(request.id)",
            verdict="inconclusive"),
    Mistake("2pc-no-sync", *NO_SYNC),
    Mistake("2pc-commits-on-majority", "== len(voting.participants)",
            "> len(voting.participants) // 2",
            (("self.respond(voting)",
              "if len(voting.results) == len(voting.participants): self.respond(voting)"),
             ("self.respond(self.abort(txn))", "self.abort(txn)"))),
    Mistake("2pc-aborts-in-doubt", "self.inquire(key)", "self.finish(key, False)"),
    Mistake("2pc-aborts-while-voting", "txn not in self.voting and ", ""),
    Mistake("2pc-forgets-after-one-ack", "if not self.committing[txn]:", "if True:"),
    Mistake("2pc-forgets-prepared", "in in_doubt.items()", "in ()"),
    Mistake("2pc-ignores-read-locks", "access.writes or exclusive", "exclusive"),
    Mistake("2pc-replays-aborted", 'if kind == "committed":', "if command:"),
    Mistake("2pc-never-inquires", "self.inquire(key)", "pass"),
]

REPLICATED = {
    "self.txns.split(request.data, self.owner)": "dict.fromkeys(self.replicas, request.data)",
    "voting.results.values()": "[voting.results[self.replicas[0]]]",
    '"own_logs"': '"own_logs", "placement"',
    "self.recover(boot)":
        "self.replicas = self.members; self.placement(self.replicas); self.recover(boot)",
}
DESIGNS = {
    "2pc-own-state": {
        "timeout=TIMEOUT,": 'timeout=TIMEOUT, state_machine="kv",',
        "self.txns.split(request.data, self.owner)":
            "dict.fromkeys(self.members, marshal.dumps(vars(request), 2))",
        "self.apply(0, command)": "self.execute(command)",
        "self.apply(0, part.command)": "self.execute(part.command)",
        "self.txns.respond(voting.request.id, voting.results.values())":
            "self.reply(voting.request.id, marshal.loads(voting.results[0]))",
        "self.recover(boot)": """self.store = {}
        self.txns.keys = lambda command: [KeyAccess(marshal.loads(command)["key"], True)]
        self.txns.allowed = bool
        self.txns.read = partial(self.execute, commit=False)
        self.recover(boot)""",
        "def owner(": """def execute(self, command, commit=True):
        r = Request(**marshal.loads(command))
        old = self.store.get(r.key, [])
        result = old if r.op == "get" else r.op != "cas" or old == r.expected_list
        if commit and result is True:
            self.store[r.key] = {"append": old + [r.value], "delete": []}.get(r.op, [r.value])
        return marshal.dumps(result, 2)

    def owner("""},
    "2pc-local-reads": {**REPLICATED, "txn = next(": """if request.read and not self.prepared:
            return self.query(request)
        txn = next("""},
    "2pc-dedicated-coordinator": {
        **REPLICATED, "= self.members;": "= self.members[1:] or self.members;",
        ', "locked", "unlocked"': "", "self.txns.locked": "", "self.txns.unlocked": "",
        "if rejected:": "if False:", "txn = next(": """if self.id != 0:
            return self.redirect(request.id, 0)
        txn = next("""},
}


def make(folder: str, *arguments: str) -> tuple[int, str]:
    result = subprocess.run(
        ["make", "-sC", folder, f"PYTHON={sys.executable}", "RUN_FLAGS=--no-plots --seed 1",
         "FUZZ_FLAGS=--jobs 1 --fail-fast --shrink-budget 1", *arguments],
        env=dict(os.environ, MAKEFLAGS=""), capture_output=True, text=True)
    return result.returncode, result.stdout + result.stderr


def create(folder: str, edits: dict[str, str]) -> None:
    protocol = folder.partition("-")[0]
    subprocess.check_output([sys.argv[1], "init", folder, "--from", protocol, "--language=python"])
    node = Path(folder, "node.py")
    for old, new in edits.items():
        assert node.read_text().count(old) == 1, old
        node.write_text(node.read_text().replace(old, new))


def passes(protocol: str, runs: int) -> bool:
    create(protocol, DESIGNS.get(protocol, {}))
    status, output = make(protocol, "test" if runs else "run", f"FUZZ_RUNS={runs}")
    print(output)
    is_complete = protocol in DESIGNS or "explain --calls" not in output
    return status == 0 and "warning" not in output and is_complete


def is_found(mistake: Mistake) -> bool:
    create(mistake.name, {mistake.correct: mistake.wrong, **dict(mistake.support)})
    status, output = make(mistake.name, "fuzz", "FUZZ_RUNS=1000")
    findings = " ".join(re.findall(rf"{mistake.verdict} \[(\S+)]", output))
    print(mistake.name, *re.findall(r"(?m)^\d+ runs?", output), findings or output, flush=True)
    # A crash would only show that the edit is invalid.
    return status != 0 and findings != "" and "protocol-crashed" not in findings


if __name__ == "__main__":
    if sys.argv[2] == "correct":
        results = [passes(protocol, int(sys.argv[3])) for protocol in ("raft", "paxos", "2pc")]
    elif sys.argv[2] == "designs":
        results = [passes(design, int(sys.argv[3])) for design in DESIGNS
                   if "".join(sys.argv[4:]) in design]
    else:
        results = [is_found(mistake) for mistake in MISTAKES
                   if any(text in mistake.name for text in sys.argv[3:] or [""])]
    sys.exit(0 if results and all(results) else 1)
