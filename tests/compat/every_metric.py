"""Requires that stored metrics of version 1 can be plotted, each under a name with its definition.

    every_metric.py CHECK ORDEAL FOLDER...

A folder has a sweep.csv or a runs.csv. The tables below follow the manual of 1.10.0, and do not
depend on Ordeal's own table of stored names.
"""

import csv
import math
import re
import shutil
import statistics
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

Row = dict[str, str]

COSTS = ["messages", "bytes", "link_bytes", "forced_writes", "fsyncs"]
RENAMED = {f"measured_{cost}_per_operation": f"{cost}_per_operation" for cost in COSTS} | {
    "unrefused_p50": "latency_p50",
    "unrefused_p99": "latency_p99",
    "leader_changes": "elections",
}
# These names still exist, with another definition.
REDEFINED = re.compile(
    r"availability(_m..ority)?|latency_(p\d+|max|mean|mean_censored)|outage(_censored)?"
    r"|(messages|bytes|link_bytes|forced_writes)_per_operation|in_doubt_longest"
)
RETIRED = re.compile(r"p\d+|max|(total_outage|(service|read|write)_gap)(_censored)?|partial_outage")
# No release could plot these columns.
NO_METRICS = {"seed", "verdict", "judge", "because", "finding", "fingerprint", "scenario_hash"}
NO_METRICS |= {"ended_ns", "deadline_ns", "faults_never_fired", "series", "conditions"}
SERIES_METRICS = ["aborts", "timely", "utilization", "disk_utilization"]
PLOTS_PER_COMMAND = 30
TIME_UNITS = [1, 1e3, 1e6, 1e9]


def table(path: Path) -> list[Row]:
    csv.field_size_limit(sys.maxsize)
    return list(csv.DictReader(path.read_text().splitlines()))


def ordeal(*words: str | Path) -> subprocess.CompletedProcess[str]:
    command = [sys.argv[2], *words]
    return subprocess.run(command, capture_output=True, text=True, env={"PATH": "/"}, check=False)


def base_of(column: str) -> str:
    return column.removesuffix("_ns").rpartition(".")[2]


def named(column: str, base: str) -> str:
    """Returns a metric's name with the prefixes of a column."""
    return column[: column.rfind(".") + 1] + base


def name_of(column: str) -> str:
    """Returns the name that has the definition of a stored column."""
    base = base_of(column)
    is_former = REDEFINED.fullmatch(base) or RETIRED.fullmatch(base)
    return named(column, "v1_" + base if is_former else RENAMED.get(base, base))


class Stored:
    """A sweep, or the result of `ordeal run`, which is compared with a copy of itself."""

    def __init__(self, folder: Path) -> None:
        self.is_sweep = (folder / "sweep.csv").exists()
        self.path = folder / ("sweep.csv" if self.is_sweep else "runs.csv")
        self.rows = table(self.path)
        header = list(self.rows[0])
        first = header.index("seed")
        self.parameters = header[:first]
        self.columns = [
            column
            for column in header[first:]
            if column not in NO_METRICS and not column.startswith("series_part_")
        ]
        self.output = folder if self.is_sweep else Path("compared")
        varied = [key for key in self.parameters if len({row[key] for row in self.rows}) > 1]
        self.axes = " by ".join(varied or self.parameters) if self.is_sweep else "result"

    def report(self, *specs: str) -> subprocess.CompletedProcess[str]:
        folder, plots = self.path.parent, [f"--plot={spec}" for spec in specs]
        if self.is_sweep:
            return ordeal("report", folder, *plots)
        shutil.rmtree("twin", ignore_errors=True)
        shutil.copytree(folder, "twin")
        return ordeal("report", folder, "twin", "--compare", "--out", self.output, *plots)

    def plot(self, names: list[str]) -> Iterator[Path]:
        """Yields the stem of each metric's files."""
        for first in range(0, len(names), PLOTS_PER_COMMAND):
            part = names[first:][:PLOTS_PER_COMMAND]
            spec = "bars {} vs {} name=m{} stat=mean table=true"
            done = self.report(*(spec.format(name, self.axes, i) for i, name in enumerate(part)))
            assert done.returncode == 0, (self.path, done.stderr)
            yield from (self.output / f"m{i}" for i in range(len(part)))

    def cells(self, rows: list[Row], column: str) -> dict[tuple[str, ...], float]:
        keys = [*self.parameters, "seed"]
        return {tuple(row[key] for key in keys): float(row[column]) for row in rows if row[column]}

    def plotted(self, stem: Path) -> tuple[str, dict[tuple[str, ...], float]]:
        """Returns the heading and the values of a plot's table."""
        path = stem.with_suffix(".runs.csv")
        heading = path.read_text().partition("\n")[0].partition("accuracy,")[2].split(",")[0]
        return heading, self.cells(table(path), heading)


def blocks(path: Path, pattern: str) -> dict[str, list[list[str]]]:
    """Returns the numeric rows of the matching blocks of a plot's data file."""
    found = re.findall(rf"^# ([a-z0-9-]*?{pattern}-\d+)\n(.*?)^NaN", path.read_text(), re.M | re.S)
    rows = {name: re.findall(r"^[-\d].*", text, re.M) for name, text in found}
    return {name: [row.split() for row in lines] for name, lines in rows.items() if lines}


def check_heights(column: str, cells: dict[tuple[str, ...], float], stem: Path) -> None:
    """Each bar is the mean of a point's cells. A bar of pooled operations lies between them."""
    points: dict[tuple[str, ...], list[float]] = {}
    for key, value in cells.items():
        points.setdefault(key[:-1], []).append(value)
    rows = blocks(stem.with_suffix(".dat"), "(?:points|bounds)").values()
    heights = [float(row[1]) for block in rows for row in block if row[1] != "nan"]
    caption = stem.with_suffix(".txt").read_text()
    is_pooled = "pool" in caption

    def shows(value: float, values: list[float]) -> bool:
        if is_pooled:  # Its latencies are in bins of 2%.
            return 0.98 * min(values) <= value <= 1.02 * max(values)
        return math.isclose(value, statistics.mean(values), rel_tol=1e-6, abs_tol=1e-6)

    assert any(
        all(any(shows(h * unit, values) for values in points.values()) for h in heights)
        for unit in (TIME_UNITS if column.endswith("_ns") else [1, 0.01])
    ), (column, heights, points, caption)
    # A percentile needs enough operations.
    assert heights or not cells or re.fullmatch(r"(.*_)?p9\d+", base_of(column)), (column, caption)


def values(folder: Path) -> None:
    """The plot of each column has its cells."""
    stored = Stored(folder)
    columns = [column for column in stored.columns if any(row[column] for row in stored.rows)]
    requested = [name_of(column) for column in columns]
    assert "v1_availability" in requested
    for column, name, stem in zip(columns, requested, stored.plot(requested)):
        heading, plotted = stored.plotted(stem)
        cells = stored.cells(stored.rows, column)
        assert plotted == cells, (stored.path, column, cells, plotted)
        assert heading.removesuffix("_ns") == name, (stored.path, name, heading)
        check_heights(column, cells, stem)


def names(folder: Path, old: Path) -> None:
    """The names of the metrics in the sweep `old` work in another sweep."""
    stored, known = Stored(folder), [column.removesuffix("_ns") for column in Stored(old).columns]
    for name, stem in zip(known, stored.plot(known)):
        assert stem.with_suffix(".dat").exists(), name
    done = stored.report(*(f"{name} vs time" for name in SERIES_METRICS + ["p50", "unrefused_p50"]))
    assert done.returncode == 0, done.stderr


def marker(column: str) -> str:
    """Returns a value that no run has measured."""
    if base_of(column).endswith("_censored"):
        return "0"
    return "123456789" if column.endswith("_ns") else "0.654321"


def definitions(folder: Path) -> None:
    """In runs with refusals and timeouts, a redefined metric must appear as a former one."""
    stored = Stored(folder)
    changed = [column for column in stored.columns if "v1_" in name_of(column)]
    for row in stored.rows:
        row.update({column: marker(column) for column in changed})
        row.update({"refusals": "0.1"} if "refusals" in row else {})
        row.update({key: "" for key in row if key.startswith("series")})
    with stored.path.open("w") as file:
        writer = csv.DictWriter(file, list(stored.rows[0]), lineterminator="\n")
        writer.writeheader()
        writer.writerows(stored.rows)
    for column in changed:
        name, former = column.removesuffix("_ns"), name_of(column)
        if name.endswith("_censored") or not REDEFINED.fullmatch(base_of(column)):
            continue
        plot = f"bars {{}} vs {stored.axes} stat=mean table=true name={{}}"
        done = stored.report(plot.format(name, "asked"), plot.format(former, "former"))
        if done.returncode:  # The message must lead to the stored values.
            assert done.returncode == 2 and "v1_" in done.stderr, (name, done.stderr)
            continue
        heading, plotted = stored.plotted(stored.output / "asked")
        if float(marker(column)) in plotted.values():
            assert heading.removesuffix("_ns") == former, (stored.path, name, heading)
            for suffix in ".txt", ".dat":  # They have the caption and the titles.
                paths = [stored.output / (stem + suffix) for stem in ("asked", "former")]
                texts = {path.read_text() for path in paths}
                assert len(texts) == 1, (stored.path, name, texts)
    if not stored.is_sweep:
        check_comparison(stored)


def check_comparison(stored: Stored) -> None:
    """The merged and the printed table have marked values only as former ones."""
    words = ["report", stored.path.parent, "twin", "--compare", "--out", stored.output]
    heading, first = ordeal(*words).stdout.splitlines()[:2]
    cells = list(zip(re.split(r"  +", heading), re.split(r"  +", first), strict=True))
    marked = [title for title, cell in cells if re.search(r"\b(123|65\.4|0\.654)", cell)]
    assert marked and all("v1" in title for title in marked), cells
    row = table(stored.output / "sweep.csv")[0]
    marked = [column for column, cell in row.items() if cell in ("123456789", "0.654321")]
    assert marked and all("v1_" in column for column in marked), marked


def points(folder: Path) -> None:
    """The stored plots keep their points. Only some samples have the data of their plots."""
    stored = {path: blocks(path, "(?:line|points|bounds)") for path in folder.glob("*.dat")}
    assert any(stored.values())
    for path in stored:
        path.unlink()
    assert ordeal("report", folder).returncode == 0
    for path, before in stored.items():
        after = blocks(path, "(?:line|points|bounds)")
        assert before == after, (path, before, after)


if __name__ == "__main__":
    checks = {check.__name__: check for check in (values, names, definitions, points)}
    checks[sys.argv[1]](*map(Path, sys.argv[3:]))
