"""Runs `ordeal fuzz` under a CPU limit, and reads its database."""
import os
import signal
import sqlite3
import subprocess
import threading
import time
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Callable, Optional, Sequence

POLL_SECONDS = 0.1
# With status 70, a run has ended its worker. That run is a finding like any other.
EXPECTED_STATUSES = {0, 1, 3, 70, 130}

# Set after an interrupt or an error. All searches then stop.
cancelled = threading.Event()


class Failure(Exception):
    """An error that ends the measurement."""


@dataclass(frozen=True)
class Finding:
    """A run that did not hold."""

    run: int
    checker: str
    sentence: str
    inconclusive: bool


def tree_cpu_seconds(pid: int) -> float:
    """Returns the CPU time of a process and its descendants, whether running or ended."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except (FileNotFoundError, ProcessLookupError):
        return 0
    own = sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
    return own + sum(tree_cpu_seconds(int(child)) for child in children)


class Search:
    """One default `ordeal fuzz` command. Its files go to `folder`, which must not exist."""

    def __init__(self, program: Path, protocols: Sequence[str], folder: Path, *options: str):
        folder.mkdir()
        self.folder = folder
        self.cpu_seconds = 0.0
        self._command = [str(program.resolve()), "fuzz", "--jobs", "1", "--shrink-budget", "1",
                         "--for", "1000h", "--db", "runs.db", *options]
        for name in protocols:
            self._command += ["--protocol", name]

    def run(self, limit: float, is_done: Callable[[], bool] = lambda: False) -> None:
        """Fuzzes until `limit` CPU seconds are used, or is_done() returns true."""
        log = self.folder / "log.txt"
        # An empty PATH keeps gnuplot from plotting findings. Coverage needs objdump.
        covers = "--lcov" in self._command
        environment = None if covers else {"PATH": ""}
        start_up = 0.0
        with log.open("w") as out, subprocess.Popen(self._command, cwd=self.folder, stdout=out,
                                                    stderr=out, env=environment) as process:
            try:
                while process.poll() is None and self.cpu_seconds < limit and not is_done():
                    if cancelled.is_set():
                        break
                    time.sleep(POLL_SECONDS)
                    used = tree_cpu_seconds(process.pid)
                    if covers and not (self.folder / "runs.db").exists():
                        start_up = used  # Disassembling the program takes seconds.
                    self.cpu_seconds = max(self.cpu_seconds, used - start_up)
            finally:
                process.terminate()
        if cancelled.is_set():
            raise Failure("interrupted")
        if process.returncode not in EXPECTED_STATUSES | {-signal.SIGTERM}:
            raise Crash(f"ordeal fuzz ended with status {process.returncode}: "
                        + log.read_text(errors="replace").strip()[-200:])

    def _query(self, sql: str) -> list[Any]:
        try:
            address = (self.folder / "runs.db").resolve().as_uri() + "?mode=ro"
            with closing(sqlite3.connect(address, uri=True)) as database:
                return database.execute(sql).fetchall()
        except sqlite3.OperationalError as error:
            if "no such table" in str(error) or "unable to open" in str(error):
                return []  # The command is still starting.
            raise

    def findings(self) -> list[Finding]:
        """Returns the failed runs so far, in order. A run that ends its process is conclusive."""
        rows = self._query(
            "SELECT runs.run, id, sentence, verdict = 'unknown' AND NOT died FROM runs"
            " JOIN findings ON runs.finding = findings.run ORDER BY runs.run")
        return [Finding(run, name, sentence, bool(unknown))
                for run, name, sentence, unknown in rows]

    def fingerprints(self) -> dict[int, int]:
        """Returns the fingerprint of each finished run."""
        return dict(self._query("SELECT run, fingerprint FROM runs"))


class Crash(Failure):
    """The command itself failed, outside a run."""


class Baseline:
    """The runs of the unmodified protocols, with line coverage."""

    def __init__(self, program: Path, protocols: Sequence[str], folder: Path, limit: float):
        search = Search(program, protocols, folder, "--lcov", "lines.info")
        search.run(limit)
        self.fingerprints = search.fingerprints()
        self._executed: dict[tuple[Path, int], bool] = {}
        source = Path()
        for line in (folder / "lines.info").read_text().splitlines():
            if line.startswith("SF:"):
                source = Path(*Path(line[3:]).parts[-3:])
            elif line.startswith("DA:"):
                number, count = line[3:].split(",")[:2]
                self._executed[source, int(number)] = count != "0"

    def executed(self, path: Path, line: int) -> Optional[bool]:
        """Returns whether a line ran, or None if no code is attributed to it."""
        return self._executed.get((path, line))
