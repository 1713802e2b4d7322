"""Checks protocols/external/parity.tsv, and prints each gap.

    parity.py TREE                 against sim/ordeal.h and the sources of the SDKs
    parity.py TREE ORDEAL FOLDER   also against the wire protocol

A member, event, effect or function of the wire protocol exists if it occurs in a run that FOLDER
records. A value exists if Ordeal accepts it in a hello reply, and rejects its misspelling.
"""

import json
import re
import subprocess
import sys
from collections.abc import Iterator
from fnmatch import filter as matching
from functools import cache
from pathlib import Path
from typing import Any, Optional

LANGUAGES = ("python", "go", "rust", "java")
# For each language: its sources, the parts that belong to TYPE, and a public declaration of NAME.
SYNTAX = {
    "python": ("*.py", r"^class TYPE:\n(?:(?: .*)?\n)*", r"^(?:    )?(?:def NAME\(|NAME:)"),
    "go": ("*.go", r"^type TYPE (?:.*}$|[\s\S]*?^})|^func \(\w \*?TYPE\).*",
           r"^\t(?:\w+, )*NAME\b|(?:^func|[){]) NAME\("),
    "rust": ("src/*.rs", r"^(?:impl|pub \w+) TYPE\b[\s\S]*?^}",
             r"pub NAME:|fn NAME[(<]|const NAME:|^    NAME[,(]"),
    "java": ("src/**/*.java", r"^public [\w ]+ TYPE\b[\s\S]*?^}",
             r"^ +(?:public|default|void|Node)\b[^(\n]* NAME\(|^public record[^{]* NAME[,)]"),
}


def without_comments(text: str) -> str:
    return re.sub(r"/\*[\s\S]*?\*/|//.*", "", text)


def header_names(header: str) -> Iterator[str]:
    code = re.sub(r"(?m)^#(?:.*\\\n)*.*", "", without_comments(header))
    yield from re.findall(r"(?m)^(?:\w[\w *]*[ *])?(\w+)\(", code)
    for body in re.findall(r"enum \w+ {([^}]*)}", code):
        yield from re.findall(r"(?:^|,)\s*(\w+)", body)
    for struct, body in re.findall(r"(?ms)^struct (\w+) {(.*?)^};", code):
        body = re.sub(r"\(\*(\w+)\)[^;]*|\[\w+\]", r" \1", body)
        yield from (f"{struct}.{member}" for member in re.findall(r"(\w+)\s*[,;]", body))


@cache
def sdk_scope(language: str, source: str, owner: str) -> str:
    return "\n".join(re.findall(SYNTAX[language][1].replace("TYPE", owner), source, re.M))


def sdk_has(language: str, source: str, symbol: str) -> bool:
    declaration = SYNTAX[language][2]
    owner, _, name = symbol.rpartition(".")
    if owner:
        source = sdk_scope(language, source, owner)
    return bool(name and re.search(declaration.replace("NAME", name), source, re.M))


def paths(prefix: str, value: Any) -> Iterator[str]:
    if value is not None:
        yield prefix
    if isinstance(value, dict):
        for key, member in value.items():
            yield from paths(f"{prefix}.{key}", member)
    elif isinstance(value, list):
        for item in value:
            yield from paths(prefix, item)


class Wire:
    def __init__(self, ordeal: str, folder: Path) -> None:
        self.ordeal, self.folder = ordeal, folder
        self.hello = (folder / "declarations.json").read_text()
        self.seen = set(paths("hello", json.loads(self.hello)))
        for recording in folder.glob("**/node-*.jsonl"):
            for line in map(json.loads, recording.read_text().splitlines()):
                if isinstance(line, dict):
                    prefix = f"event.{line['event']}" if "event" in line else "hello"
                    self.seen.update(paths(prefix, line))
                    continue
                for effect in line:
                    self.seen.update(paths(f"effect.{effect['do']}", effect))
                    self.seen.add(f"function.{effect.get('function')}")

    def rejects(self, path: str, value: str) -> bool:
        """Other errors, such as a conflict with another declaration, do not quote the value."""
        parent = hello = json.loads(self.hello)
        _, *steps, last = path.split(".")
        for step in steps:
            parent = parent[step][-1] if isinstance(parent[step], list) else parent[step]
        parent[last] = {list: [value], dict: {value: True}, str: value}[type(parent[last])]
        (self.folder / "probe.json").write_text(json.dumps(hello) + "\n")
        command = "read _ <&3; cat probe.json >&4; read _ <&3"
        errors = subprocess.run([self.ordeal, "list", "protocols", "--exec", command],
                                cwd=self.folder, capture_output=True, text=True).stderr
        return f'"{value}"' in errors

    def has(self, token: str) -> bool:
        path, _, value = token.partition("=")
        if path not in self.seen:
            return False
        return not value or (self.rejects(path, value + "x") and not self.rejects(path, value))


def gaps(tree: Path, wire: Optional[Wire]) -> Iterator[str]:
    sdks = tree / "protocols/external"
    sources = {}
    for language in LANGUAGES:
        files = (sdks / language).glob(SYNTAX[language][0])
        sources[language] = "".join(without_comments(file.read_text()) for file in files)
    unlisted = set(header_names((tree / "sim/ordeal.h").read_text()))
    for line in (sdks / "parity.tsv").read_text().splitlines():
        if line.startswith("#"):
            continue
        patterns, tokens, *symbols, note = (line + "\t" * 6).split("\t")[:7]
        names = []
        for pattern in patterns.split():
            found = matching(unlisted, pattern)
            if not found:
                yield f"{pattern} is not in ordeal.h, or has an earlier row"
            names += found
        unlisted -= set(names)
        if tokens == "-":
            if not note:
                yield f"{patterns} has neither a counterpart nor a reason"
            continue
        for language, symbol in zip(LANGUAGES, symbols):
            if not sdk_has(language, sources[language], symbol):
                yield f"{patterns}: the {language} SDK lacks {symbol}"
        for token in {token.replace("*", name.partition("_")[2].lower())
                      for token in tokens.split(" ") for name in names}:
            if wire and not wire.has(token):
                yield f"{patterns}: the wire protocol lacks {token}"
    yield from (f"{name} has no row in parity.tsv" for name in sorted(unlisted))


if __name__ == "__main__":
    recorded = Wire(sys.argv[2], Path(sys.argv[3])) if sys.argv[2:] else None
    sys.exit("\n".join(gaps(Path(sys.argv[1]), recorded)) or None)
