"""Finds the mutants of the built-in protocols, and the protocols that exercise each source file."""
import hashlib
import re
import subprocess
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

# These files hold checkers and planted bugs, not the rules of a protocol.
EXCLUDED_FILES = {"invariants.c", "bugs.c"}
# These callbacks describe a protocol to the simulator, generate its workload, or are part of the
# checkers. A mistake in a checker is either undetectable or a false alarm.
DECLARATION = re.compile(r"\.(?:declare|digest|draw|fewest_serving|patience|step|tell|tolerates|"
                         r"undersized|unsound) = (\w+)[,}]")
FUNCTION_HEADER = re.compile(r"^\w[^;{}=]*?(\w+)\([^;{}]*\)\n\{$", re.MULTILINE)
PROTOCOL_NAME = re.compile(
    r'^const struct protocol \w+ = \{$.*?\.name = "(\w+)"', re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class Mutant:
    """A source file in which text[start:end] is replaced."""

    path: Path
    text: str
    start: int
    end: int
    replacement: str

    @property
    def line(self) -> int:
        return self.text.count("\n", 0, self.start) + 1

    def _excerpt(self, middle: str) -> str:
        first = self.text.rfind("\n", 0, self.start) + 1
        last = self.text.index("\n", self.end)
        return " ".join((self.text[first:self.start] + middle + self.text[self.end:last]).split())

    @property
    def change(self) -> tuple[str, str]:
        """The changed lines, before and after."""
        return self._excerpt(self.text[self.start:self.end]), self._excerpt(self.replacement)

    def source(self) -> str:
        """The mutated file. Line numbers are kept, because assertions compile them in."""
        line_breaks = "\n" * self.text.count("\n", self.start, self.end)
        return self.text[:self.start] + self.replacement + line_breaks + self.text[self.end:]


def read_source(path: Path) -> str:
    """Reads one character per byte, so that the offsets of the list program apply."""
    return path.read_text("latin-1")


def mutants_of(path: Path, lister: Path) -> list[Mutant]:
    """Returns the mutants of one file, except those in declarations and invariants."""
    text = read_source(path)
    declarations = {name for sibling in path.parent.glob("*.c")
                    for name in DECLARATION.findall(read_source(sibling))}
    excluded = [range(header.end(), text.index("\n}", header.end()))
                for header in FUNCTION_HEADER.finditer(text)
                if header[1] in declarations or "_assert_" in header[1]
                or "invariant_context" in header[0]]
    listing = subprocess.run([lister], input=text, encoding="latin-1", stdout=subprocess.PIPE,
                             check=True).stdout
    rows = (line.split("\t") for line in listing.splitlines())
    return [Mutant(path, text, int(start), int(end), replacement)
            for start, end, replacement in rows
            if not any(int(start) in body for body in excluded)]


def shuffled(mutants: list[Mutant], seed: int) -> list[Mutant]:
    """Orders mutants by a hash of their text, so that a sample survives edits of other lines."""
    seen: Counter[str] = Counter()

    def rank(mutant: Mutant) -> bytes:
        name = f"{seed} {mutant.path} {mutant.change}"
        seen[name] += 1
        return hashlib.sha256(f"{name} {seen[name]}".encode()).digest()

    return sorted(mutants, key=rank)


class Protocols:
    """The source files of the built-in protocols, and the references between their objects."""

    def __init__(self, objects: list[Path], variant: Path):
        sources = {item: item.relative_to(variant).with_suffix(".c") for item in objects}
        sources = {item: path for item, path in sources.items() if path.match("protocols/*/*.c")}
        self.files = sorted(path for path in sources.values() if path.name not in EXCLUDED_FILES)
        defined: dict[str, Path] = {}
        used: dict[Path, list[str]] = {path: [] for path in sources.values()}
        symbols = subprocess.run(["nm", "-APg", *sources], text=True, stdout=subprocess.PIPE,
                                 check=True).stdout
        for line in symbols.splitlines():
            item, symbol, kind = line.split()[:3]
            if kind == "U":
                used[sources[Path(item[:-1])]].append(symbol)
            else:
                defined[symbol] = sources[Path(item[:-1])]
        self._homes = {name: path for path in sources.values()
                       for name in PROTOCOL_NAME.findall(read_source(path))}
        self._reached: dict[str, list[Path]] = {}
        for name, home in self._homes.items():
            reached = self._reached[name] = [home]
            for path in reached:
                reached += {defined[symbol] for symbol in used[path]
                            if symbol in defined} - set(reached)

    def files_of(self, name: str) -> list[Path]:
        """Returns the files of a folder in protocols/, or a protocol's files in its own folder."""
        in_folder = [path for path in self.files if path.parent.name == name]
        return in_folder or [path for path in self.files if name in self._homes and
                             self._homes[name].parent == path.parent and
                             name in self.exercising(path)]

    def exercising(self, path: Path) -> tuple[str, ...]:
        """Returns the protocols to fuzz for a file. Those of its own folder take precedence."""
        callers = {name for name, reached in self._reached.items() if path in reached}
        neighbours = {name for name, home in self._homes.items() if home.parent == path.parent}
        return tuple(sorted(callers & neighbours or neighbours or callers or self._homes))
