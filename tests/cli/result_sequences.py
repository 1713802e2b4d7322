"""Runs random commands on similar experiments in one folder, and checks that nothing is lost.

Usage: result_sequences.py ORDEAL SEED STEPS, in an empty folder. The oracle knows nothing of
Ordeal's manifests or names: it searches all files for the rows, histories and edits that it has
seen. A run is deterministic, so a repeated experiment restores all that it deletes.
"""

import os
import random
import resource
import signal
import subprocess
import sys
import time
from pathlib import Path

TEMPORARY = ".ordeal-tmp-"
SHORT = "--duration 400ms --jobs 1"
SCENARIO = """scenario: 1
name: raft
cluster: {{protocol: raft}}
network: {{default: {{loss: {loss}%}}}}
run: {{duration: 400ms, seeds: 1..3}}
plots: [latency]
{more}"""
SWEEP = "sweep: {vary: {cluster.nodes: [3, 5]}}\n"
FILES = {"a.yaml": "", "b.yaml": "", "c.yaml": "expect: [latency: {p50: 1ms}]\n", "s.yaml": SWEEP}
SEEDS = ["", "--seeds 1..2", "--seeds 1..4", "--seeds 2..2"]
EDITABLE = {".gp": "# {}\n", ".yaml": "# {}\n", ".txt": "{}\n", ".html": "<!-- {} -->\n"}


def choose_command(pick):
    """Returns a command, and the table that it documents for its results, or None."""
    seeds, file = pick(SEEDS), pick(["a.yaml", "b.yaml", "c.yaml"])
    others = pick(["paxos", "zab"])
    return pick(
        [
            (f"run {file} {seeds} --jobs 1", "out/raft/runs.csv"),
            (f"run {file} {seeds} --jobs 1", "out/raft/runs.csv"),
            (f"view {file} {seeds} --jobs 1", None),
            ("view", None),
            (f"run out/raft/seed-1/scenario.yaml {seeds} --jobs 1", None),
            (f"compare raft {others} {seeds or '--seeds 1..2'} {SHORT} --dir p", "p/sweep.csv"),
            (f"sweep s.yaml {seeds} --jobs 1 --dir p", "p/sweep.csv"),
            (f"sweep p/scenario.yaml {seeds} --jobs 1 --dir p", "p/sweep.csv"),
            ("sweep s.yaml --jobs 1 --dir p --resume", "p/sweep.csv"),
            (f"report {pick(['p', 'out/raft'])} --width {pick(['column', 'page'])}", None),
        ]
    )


def all_files():
    return [p for p in Path().rglob("*") if p.is_file() and "latest" not in p.parts]


def lasting_files():
    return [path for path in all_files() if TEMPORARY not in str(path)]


def results_in(paths):
    """Returns the rows of the tables, and the whole histories."""
    found = set()
    for path in paths:
        if path.suffix == ".csv" and path.name.startswith(("runs", "sweep")):
            found.update(path.read_bytes().splitlines())
        elif path.name == "history.jsonl":
            found.add(path.read_bytes())
    return found


def limit_files(size):
    signal.signal(signal.SIGXFSZ, signal.SIG_IGN)
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))


def execute(ordeal, command, trouble, generator):
    """Returns the exit status, which is negative after a kill."""
    size = generator.choice([0, 100, 4000, 30000])
    process = subprocess.Popen(
        [ordeal, *command.split(), "--plot-formats", "svg"],
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
        preexec_fn=(lambda: limit_files(size)) if trouble == "full" else None,
    )
    if trouble in (signal.SIGKILL, signal.SIGINT):
        time.sleep(generator.uniform(0, 0.15))
        os.killpg(process.pid, trouble)
    return process.wait()


class Workspace:
    def __init__(self, ordeal, seed):
        self.ordeal, self.generator = ordeal, random.Random(seed)
        self.results, self.edits = set(), []
        for loss, (name, more) in enumerate(FILES.items()):
            Path(name).write_text(SCENARIO.format(loss=loss, more=more))

    def edit(self):
        paths = sorted(p for p in lasting_files() if p.suffix in EDITABLE and len(p.parts) > 1)
        if not paths:
            return
        path = self.generator.choice(paths)
        if self.generator.random() < 0.2:
            path = path.with_name("notes.txt")
        self.edits.append(f"edit number {len(self.edits)} of {path}".encode())
        print("edit", path)
        with path.open("a") as file:
            file.write(EDITABLE[path.suffix].format(self.edits[-1].decode()))

    def command(self):
        command, table = choose_command(self.generator.choice)
        trouble = self.generator.choice([None] * 5 + ["full", signal.SIGKILL, signal.SIGINT])
        inputs = {w: Path(w).read_bytes() for w in command.split() if Path(w).is_file()}
        status = execute(self.ordeal, command, trouble, self.generator)
        print(command, trouble or "", "->", status)
        assert status != 70, "an internal error"
        for path, text in inputs.items():
            assert Path(path).read_bytes() == text, f"the input {path} has changed"
        if table and status in (0, 1):
            assert len(Path(table).read_text().splitlines()) > 1, f"{table} has no rows"
            self.results |= results_in([Path(table), *Path(table).parent.glob("seed-?/*")])

    def check(self):
        paths = lasting_files()
        lost = self.results - results_in(paths)
        assert not lost, f"{len(lost)} results are lost, such as {min(lost)[:80]}"
        texts = b"".join(p.read_bytes() for p in paths if p.suffix in EDITABLE)
        assert not [edit for edit in self.edits if edit not in texts], "an edit is lost"

    def check_tidiness(self):
        """A repeated command leaves no further copy, and no temporary file stays."""
        for command in "run a.yaml", "compare raft paxos --seeds 1..2 --dir q " + SHORT:
            listings = []
            for _ in range(3):
                assert execute(self.ordeal, command, None, self.generator) == 0
                listings.append(sorted(all_files()))
            assert listings[1] == listings[2], f"{command} accumulates files"
        assert not list(Path("out").glob(f"*/{TEMPORARY}*")), "a temporary file stays"


def main():
    workspace = Workspace(sys.argv[1], int(sys.argv[2]))
    for _ in range(int(sys.argv[3])):
        if workspace.generator.random() < 0.25:
            workspace.edit()
        else:
            workspace.command()
        workspace.check()
    workspace.check_tidiness()
    workspace.check()


main()
