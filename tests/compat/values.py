"""Compares the values in Ordeal's output with those in a stored sample.

    values.py CHECK SAMPLE OUTPUT

Each check parses the sample without Ordeal, so it needs no recorded output.
"""

import base64
import csv
import json
import math
import re
import sqlite3
import statistics
import sys
import zlib
from collections.abc import Sequence
from pathlib import Path
from typing import Any

Rows = Sequence[Sequence[float]]
MILLISECOND, SECOND = 1e6, 1e9
HEAL = 1500 * MILLISECOND  # Of small.yaml. Plots omit the operations that start later.


def records(path: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in path.read_text().splitlines()]


def table(path: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(path.read_text().splitlines()))


def plotted(path: Path, block: str, *columns: int) -> Rows:
    """Returns columns of one block in a plot's data file."""
    lines = path.read_text().partition(f"# {block}\n")[2].partition("\nNaN")[0].splitlines()
    return [[float(line.split()[column]) for column in columns] for line in lines if line[0] != "#"]


def require_equal(name: str, stored: object, read: object) -> None:
    if not stored or stored != read:
        sys.exit(f"{name}: the sample has {stored}, but the output has {read}")


def require_close(name: str, stored: Rows, read: Rows) -> None:
    """Plots have six decimals."""
    same = len(stored) == len(read) and all(
        math.isclose(left, right, abs_tol=1e-6)
        for rows in zip(sorted(stored), sorted(read)) for left, right in zip(*rows))
    require_equal(name, stored, stored if same else read)


def run(sample: Path, output: Path) -> None:
    """The plots of a run show its history, and the roles in its series."""
    invoked, latencies = {}, []
    for record in records(sample / "history.jsonl"):
        if record["type"] == "invoke":
            invoked[record["process"]] = record["time"]
        elif record["type"] == "ok" and invoked[record["process"]] < HEAL:
            start = invoked[record["process"]]
            latencies.append([start / SECOND, (record["time"] - start) / MILLISECOND])
    require_close("latencies", latencies, plotted(output / "latency.dat", "ok", 0, 1))
    elections = [[int(row["process"][1:]) - 1, int(row["time_ns"]) / SECOND, int(row["term"])]
                 for row in table(sample / "series.csv") if row["role"] == "leader"]
    require_close("elections", elections, plotted(output / "leaders.dat", "terms", 0, 1, 2))


def seeds(sample: Path, output: Path) -> None:
    """A comparison starts with all values of its first runs.csv, perhaps under newer names."""
    stored = [set(row.values()) - {""} for row in table(sample)]
    require_equal("seeds", stored,
                  [cells & set(row.values()) for cells, row in zip(stored, table(output))])


def bars(sample: Path, output: Path) -> None:
    """The first bar of `v1_availability vs result` is the mean in the first runs.csv."""
    mean = statistics.mean(100 * float(row["availability"]) for row in table(sample))
    require_close("availability", [[mean]], plotted(output, "points-01", 1)[:1])


def sweep(sample: Path, output: Path) -> None:
    """The plot `latency_p50 vs sync stat=median` shows the medians in sweep.csv."""
    points: dict[float, list[float]] = {}
    for row in table(sample):
        sync = float(row["disk.sync"].removesuffix("ms"))
        points.setdefault(sync, []).append(int(row["latency_p50_ns"]) / MILLISECOND)
    medians = [[sync, statistics.median(latencies)] for sync, latencies in points.items()]
    require_close("medians", medians, plotted(output, "points-01", 0, 1))


def diagram(sample: Path, output: Path) -> None:
    """The sequence diagram has the text of the last vote."""
    texts = [record.get("what", "") for record in records(sample) if "to" in record]
    last = [text for text in texts if text.startswith("RequestVoteReply")][-1]
    require_equal("the last vote", last, last if last in output.read_text() else None)


def trace(sample: Path, output: Path) -> None:
    """The viewer has every record of the trace. It adds the history as operations."""
    packed = re.findall(r'<script id="records"[^>]*>([^<]*)', output.read_text())[0]
    lines = zlib.decompress(base64.b64decode(packed)).splitlines()
    require_equal("records", records(sample),
                  [record for record in map(json.loads, lines) if record["kind"] != "operation"])


def history(sample: Path, output: Path) -> None:
    """`ordeal check --json` counts the operations that the release counted."""
    stored, read = json.loads(sample.read_text()), json.loads(output.read_text())
    for key in "verdict", "model", "objects":
        require_equal(key, stored[key], read[key])
    require_equal("operations", stored["operations"],
                  {key: read["operations"][key] for key in stored["operations"]})


def search(sample: Path, output: Path) -> None:
    """`ordeal merge --json` has the runs and the findings of a fuzzing database."""
    database = sqlite3.connect(f"file:{sample}?mode=ro", uri=True)
    read = json.loads(output.read_text())
    require_equal("runs and events",
                  database.execute("SELECT count(*), sum(events) FROM runs").fetchone(),
                  (read["runs"], read["events"]))
    findings = database.execute(
        "SELECT run, sentence, path, steps, events,"
        " (SELECT count(*) FROM runs WHERE runs.finding = findings.run) FROM findings")
    keys = "first_run", "message", "scenario", "steps", "events", "runs"
    require_equal("findings", [sorted(findings)],
                  [sorted(tuple(finding[key] for key in keys) for finding in read["findings"])])


def examples(sample: Path, output: Path) -> None:
    """`ordeal merge --json` lists the findings and examples that the release listed."""
    stored, read = ([(finding["finding"], [each["scenario"] for each in finding["examples"]])
                     for finding in json.loads(path.read_text())["findings"]]
                    for path in (sample, output))
    require_equal("examples", stored, read)


if __name__ == "__main__":
    checks = run, seeds, bars, sweep, diagram, trace, history, search, examples
    {check.__name__: check for check in checks}[sys.argv[1]](Path(sys.argv[2]), Path(sys.argv[3]))
