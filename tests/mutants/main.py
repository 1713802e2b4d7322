"""Measures how many one-statement mutants of the built-in protocols default fuzzing kills.

`make mutants` starts this program. See tests/mutants/README.md.
"""
import argparse
import csv
import signal
import sys
import tempfile
import threading
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Optional

from fuzzing import Failure, cancelled
from population import Mutant, Protocols, mutants_of, shuffled
from trial import Build, Row, Trials

COLUMNS = ["file", "line", "original", "mutant", "outcome", "checker", "runs", "cpu_seconds",
           "compared", "differed", "line_ran", "class", "reason", "detail"]
FUZZED = ("killed", "survived", "inconclusive")


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="mutants", description=__doc__)
    for name in ("variant", "coverage", "table"):
        parser.add_argument(f"--{name}", type=Path, required=True)
    for name in ("compile", "libraries", "protocol", "at"):
        parser.add_argument(f"--{name}", default="")
    for name in ("sample", "seed", "jobs"):
        parser.add_argument(f"--{name}", type=int, required=True)
    parser.add_argument("--limit", type=float, required=True)
    parser.add_argument("--mode", choices=["new", "resume", "survivors"], required=True)
    parser.add_argument("objects", type=Path, nargs="+")
    arguments = parser.parse_args()
    if not (arguments.sample > 0 and arguments.jobs > 0 and arguments.limit > 0):
        parser.error("SAMPLE, JOBS and LIMIT must be positive")
    return arguments


def select_mutants(arguments: argparse.Namespace, protocols: Protocols) -> list[Mutant]:
    """Returns all mutants that AT or PROTOCOL selects, in the order of the seed."""
    places = arguments.at.split()
    for name in [] if places else arguments.protocol.split():
        if not protocols.files_of(name):
            raise Failure(f"PROTOCOL={name}: expected a built-in protocol or a folder of them")
        places += map(str, protocols.files_of(name))
    mutants = []
    for place in dict.fromkeys(places or map(str, protocols.files)):
        path, _, line = place.partition(":")
        if Path(path) not in protocols.files:
            raise Failure(f"AT={place}: expected FILE or FILE:LINE, such as protocols/abd/abd.c:84")
        mutants += [mutant for mutant in mutants_of(Path(path), arguments.lister)
                    if not line or line == str(mutant.line)]
    if not mutants:
        raise Failure("the selected code has no mutants")
    return shuffled(mutants, arguments.seed)


def find_mutant(row: Row, lister: Path) -> Optional[Mutant]:
    """Returns the mutant of a row. Its line may have moved since the row was written."""
    path = Path(row["file"])
    same = [mutant for mutant in (mutants_of(path, lister) if path.exists() else [])
            if mutant.change == (row["original"], row["mutant"])]
    return min(same, key=lambda mutant: abs(mutant.line - int(row["line"])), default=None)


def identify(mutant: Mutant) -> Row:
    return dict(zip(COLUMNS, (str(mutant.path), str(mutant.line), *mutant.change)))


class Table:
    """The results. The file is replaced after each mutant, so an interrupt loses nothing."""

    def __init__(self, path: Path, mode: str):
        self._path = path
        self._lock = threading.Lock()
        self.rows: list[Row] = []
        if mode == "new" and path.exists():
            raise Failure(f"{path} exists; set MODE=resume, MODE=survivors or another TABLE")
        if mode == "survivors" or path.exists():
            with path.open(newline="", encoding="utf-8") as file:
                reader = csv.DictReader(file)
                self.rows = list(reader)
                if reader.fieldnames != COLUMNS or not all(map(self._is_valid, self.rows)):
                    raise Failure(f"{path}: expected rows with the columns {','.join(COLUMNS)}")
        path.parent.mkdir(parents=True, exist_ok=True)

    @staticmethod
    def _is_valid(row: Row) -> bool:
        return list(row) == COLUMNS and None not in row.values() and row["line"].isdecimal()

    def record(self, result: Row, earlier: Optional[Row] = None) -> None:
        """Adds a row, or replaces an earlier one and keeps its classification."""
        row = dict.fromkeys(COLUMNS, "") | result
        with self._lock:
            if earlier is None:
                self.rows.append(row)
            else:
                earlier |= row | {key: earlier[key] for key in ("class", "reason")}
            temporary = self._path.with_name(self._path.name + ".new")
            with temporary.open("w", newline="", encoding="utf-8") as file:
                writer = csv.DictWriter(file, COLUMNS, lineterminator="\n")
                writer.writeheader()
                writer.writerows(self.rows)
            temporary.replace(self._path)
            details = ", ".join(f"{key} {row[key]}" for key in COLUMNS[5:11] if row[key])
            print(f"{row['file']}:{row['line']}: {row['outcome']}" + (details and f" ({details})"),
                  f"  - {row['original']}", f"  + {row['mutant']}", sep="\n", flush=True)

    def summary(self) -> str:
        count = Counter(row["outcome"] for row in self.rows)
        fuzzed = sum(count[outcome] for outcome in FUZZED)
        equivalent = sum(row["outcome"] in FUZZED[1:] and row["class"] == "equivalent"
                         for row in self.rows)
        return (f"{fuzzed} mutants: {count['killed']} killed, {count['survived']} survived, "
                f"{count['inconclusive']} inconclusive\n"
                f"killed {count['killed']} of the {fuzzed - equivalent} that are not classified as "
                f"equivalent\nskipped {count['identical']} with identical object code; "
                f"the table is {self._path}")


class Queue:
    """Hands out mutants in order. Only those that compile to new code count toward the sample."""

    def __init__(self, tasks: list[tuple[Mutant, Optional[Row]]], wanted: int):
        self._tasks = iter(tasks)
        self._wanted = wanted
        self._lock = threading.Lock()

    def work(self, trials: Trials, table: Table) -> None:
        """Tests mutants until the sample is complete."""
        while not cancelled.is_set():
            with self._lock:
                task = next(self._tasks, None) if self._wanted > 0 else None
                if task is None:
                    return
                mutant, earlier = task
                code, identical = trials.compile(mutant)
                self._wanted -= code is not None and not identical
            if code is not None:
                result = {"outcome": "identical"} if identical else trials.test(mutant, code)
                table.record(identify(mutant) | result, earlier)


def plan(arguments: argparse.Namespace, protocols: Protocols, table: Table) -> Queue:
    tasks: list[tuple[Mutant, Optional[Row]]] = []
    if arguments.mode == "survivors":
        for row in table.rows:
            if row["outcome"] in FUZZED[1:] and row["class"] != "equivalent":
                mutant = find_mutant(row, arguments.lister)
                if mutant:
                    tasks.append((mutant, row))
                else:
                    print(f"{row['file']}:{row['line']}: the code has changed; keeping the row")
        return Queue(tasks, len(tasks))
    done = {find_mutant(row, arguments.lister) for row in table.rows}
    tasks += [(mutant, None) for mutant in select_mutants(arguments, protocols)
              if mutant not in done]
    return Queue(tasks, arguments.sample - sum(row["outcome"] in FUZZED for row in table.rows))


def measure(arguments: argparse.Namespace) -> None:
    arguments.lister = arguments.variant / "tests/mutants/list"
    build = Build(arguments.variant, arguments.objects, arguments.coverage, arguments.compile,
                  arguments.libraries)
    protocols = Protocols(build.objects, build.variant)
    table = Table(arguments.table, arguments.mode)
    queue = plan(arguments, protocols, table)
    with tempfile.TemporaryDirectory(dir=build.variant) as scratch:
        trials = Trials(build, protocols, arguments.limit, Path(scratch))

        def work(_: int) -> Optional[Exception]:
            try:
                queue.work(trials, table)
            except Exception as error:
                if not cancelled.is_set():
                    cancelled.set()
                    return error
            return None

        with ThreadPoolExecutor(arguments.jobs) as pool:
            errors = [error for error in pool.map(work, range(arguments.jobs)) if error]
    if errors:
        raise errors[0]
    print(table.summary())


def main() -> int:
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: cancelled.set())
    try:
        measure(parse_arguments())
    except (Failure, OSError, UnicodeError, csv.Error) as error:
        print(f"mutants: {error}", file=sys.stderr)
        return 2
    return 130 if cancelled.is_set() else 0


if __name__ == "__main__":
    sys.exit(main())
