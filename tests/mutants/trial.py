"""Builds one mutant, fuzzes it, and decides its outcome."""
import functools
import shlex
import shutil
import subprocess
import tempfile
import threading
from dataclasses import dataclass
from pathlib import Path
from typing import Optional

from fuzzing import Baseline, Crash, Failure, Finding, Search
from population import Mutant, Protocols

Row = dict[str, str]
# The unmodified protocols only supply evidence about survivors, so they get less CPU time.
BASELINE_SECONDS_MAX = 3.0


@dataclass(frozen=True)
class Build:
    """The unmodified build, and the commands that made it."""

    variant: Path
    objects: list[Path]
    coverage_program: Path
    compile_command: str
    link_libraries: str


def yes_or_no(value: Optional[bool]) -> str:
    return "" if value is None else "yes" if value else "no"


class Trials:
    """Tests mutants. Several threads may share one instance."""

    def __init__(self, build: Build, protocols: Protocols, limit: float, scratch: Path):
        self._build = build
        self._protocols = protocols
        self._limit = limit
        self._scratch = scratch
        self._lock = threading.Lock()
        self._baselines: dict[tuple[str, ...], Baseline] = {}
        self._original_object = functools.cache(self._compile)

    def _compile(self, path: Path, text: str) -> Optional[bytes]:
        """Returns the object code, or None if the text does not compile."""
        with tempfile.TemporaryDirectory(dir=self._scratch) as folder:
            output = Path(folder, "out.o")
            result = subprocess.run(
                [*shlex.split(self._build.compile_command), "-w", "-c", "-o", output, "-xc", "-"],
                input=f'#line 1 "{path}"\n{text}', encoding="latin-1", stderr=subprocess.DEVNULL)
            return output.read_bytes() if result.returncode == 0 else None

    def compile(self, mutant: Mutant) -> tuple[Optional[bytes], bool]:
        """Returns the mutant's object code, and whether it is identical to the original's."""
        original = self._original_object(mutant.path, mutant.text)
        if original is None:
            raise Failure(f"cannot compile the unmodified {mutant.path}")
        code = self._compile(mutant.path, mutant.source())
        return code, code == original

    def _link(self, mutant: Mutant, code: bytes, folder: Path) -> Path:
        replaced = self._build.variant / mutant.path.with_suffix(".o")
        (folder / "mutant.o").write_bytes(code)
        objects = [folder / "mutant.o" if item == replaced else item
                   for item in self._build.objects]
        linker = ["-fuse-ld=lld"] if shutil.which("ld.lld") else []
        subprocess.run([*shlex.split(self._build.compile_command), *linker, "-Wl,-S", "-o",
                        folder / "ordeal", *objects, *shlex.split(self._build.link_libraries)],
                       check=True)
        return folder / "ordeal"

    def _original_holds(self, protocols: tuple[str, ...], run: int, folder: Path) -> bool:
        search = Search(self._build.variant / "ordeal", protocols, folder / f"original-{run}",
                        "--runs", str(run), "--shard", f"{run}/{run}")
        search.run(float("inf"))
        if run not in search.fingerprints():
            raise Failure(f"cannot repeat run {run} of {' '.join(protocols)} without a mutant")
        return not search.findings()

    def _compare(self, mutant: Mutant, protocols: tuple[str, ...], search: Search) -> Row:
        """Returns the evidence for classifying a survivor."""
        with self._lock:
            if protocols not in self._baselines:
                self._baselines[protocols] = Baseline(
                    self._build.coverage_program, protocols,
                    self._scratch / f"baseline-{len(self._baselines)}",
                    min(self._limit, BASELINE_SECONDS_MAX))
        baseline = self._baselines[protocols]
        differs = [fingerprint != baseline.fingerprints[run]
                   for run, fingerprint in search.fingerprints().items()
                   if run in baseline.fingerprints]
        return {"compared": str(len(differs)), "differed": str(sum(differs)),
                "line_ran": yes_or_no(baseline.executed(mutant.path, mutant.line))}

    def _fuzz(self, mutant: Mutant, program: Path, folder: Path) -> Row:
        protocols = self._protocols.exercising(mutant.path)
        search = Search(program, protocols, folder / "search")
        original_holds = functools.cache(lambda run: self._original_holds(protocols, run, folder))

        def first_new(inconclusive: bool) -> Optional[Finding]:
            return next((finding for finding in search.findings()
                         if finding.inconclusive == inconclusive and original_holds(finding.run)),
                        None)

        try:
            search.run(self._limit, lambda: first_new(False) is not None)
        except Crash as crash:
            # The simulator may reject the mutant before the first run. The original must work.
            original_holds(1)
            return {"outcome": "killed", "detail": str(crash)}
        row = {"outcome": "survived", "runs": str(len(search.fingerprints())),
               "cpu_seconds": f"{search.cpu_seconds:.1f}"}
        finding = first_new(False) or first_new(True)
        if finding:
            row |= {"checker": finding.checker, "detail": finding.sentence}
            if not finding.inconclusive:
                return row | {"outcome": "killed", "runs": str(finding.run)}
            row["outcome"] = "inconclusive"
        return row | self._compare(mutant, protocols, search)

    def test(self, mutant: Mutant, code: bytes) -> Row:
        """Fuzzes a compiled mutant, and returns the columns that describe the result."""
        with tempfile.TemporaryDirectory(dir=self._scratch) as name:
            return self._fuzz(mutant, self._link(mutant, code, Path(name)), Path(name))
