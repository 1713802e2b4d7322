"""Checks that a user's text leaves every result file valid and complete.

Usage: awkward_text.py ORDEAL COMMAND... It runs the named commands of COMMANDS on the C template
twice: with plain text, and with awkward text in each name, message, label and path that accepts
it. Python's parsers must accept each file, and JSON files must have the same members both times.
"""

import csv
import io
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from xml.dom.minidom import parseString

ORDEAL = os.path.abspath(sys.argv[1])
# Scenarios accept only UTF-8 text. Plug-ins and paths may also have other bytes.
MARKUP = "]]>&#x<\",é"
BYTES = os.fsdecode(b"\xe9\x01") + MARKUP
STRINGS = ["Append", "resend", "follower", "a backup has entry "]

RUN = '"$O" run "$S" --jobs 1 --plot-formats svg'
BUG = "--bug primary-backup.sends-unsynced"
REPORTS = "--junit junit.xml --json >stdout.json"
COMMANDS = {
    "run": f"{RUN} --seed 1 {BUG} --set 'plots=[latency, messages]' {REPORTS}",
    "plots": f'{RUN} --seeds 1..2 --trace {REPORTS}; "$O" report "$PWD/out" --html index.html',
    "stall": f"{RUN} --seed 1 --no-plots --set 'faults=[{{at: 0s, crash: n1}}]' "
    f"--set 'expect=[availability: {{min: 99%}}]' {REPORTS}",
    "fuzz": f'PATH= "$O" fuzz --plugin ../protocol.so {BUG} --runs 20 --jobs 1 '
    f'--fail-fast --found "$PWD/found" --db f.db {REPORTS}; "$O" merge f.db --json >merge.json',
    "sweep": '"$O" sweep "$S" --jobs 1 --seeds 1 --vary disk.sync=1ms,2ms --plot-formats svg '
    '--dir "$PWD/sweep" --plot "throughput vs time by sync" --junit junit.xml',
    "check": 'cp "$H" "$PWD/history.edn"; '
    '"$O" check "$PWD/history.edn" --out "$PWD/checked" --json >stdout.json',
    "calibrate": '"$O" calibrate "$S" --json >stdout.json',
}
HISTORY = """{:process 0, :type :invoke, :f :write, :value "a"}
{:process 0, :type :ok, :f :write, :value "a"}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value "TEXT"}
"""


def create_project(folder: Path, any_bytes: str, text: str) -> dict[str, str]:
    """Returns the variables of the commands."""
    subprocess.run([ORDEAL, "init", "project"], check=True, capture_output=True)
    os.rename("project", folder)
    source = (folder / "protocol.c").read_text()
    escaped = "".join(f"\\{byte:03o}" for byte in os.fsencode(any_bytes))
    for string in STRINGS:
        assert f'"{string}' in source
        source = source.replace(f'"{string}', f'"{string}{escaped}')
    (folder / "protocol.c").write_text(source)
    include = subprocess.check_output([ORDEAL, "--data-dir"], text=True).strip()
    build = ["cc", "-shared", "-fPIC", "-I", include, "-o", "protocol.so", "protocol.c"]
    subprocess.run(build, cwd=folder, check=True)
    name = "text" if text.isascii() else "選挙-выборы-चुनाव"
    (folder / f"{any_bytes}.yaml").write_text(
        f"scenario: 1\nname: {name}\nshows: '{text}'\ndirectory: .\n"
        "cluster: {protocol: ./protocol.so, nodes: 3, app: register}\n"
        "workload: {clients: 2, rate: 100/s, arrival: poisson, timeout: 300ms}\n"
        f"run: {{duration: 1s}}\nfaults: [{{at: 0s, crash: n3, for: 500ms, label: '{text}'}}]\n"
    )
    quoted = os.fsencode(any_bytes).replace(b'"', b'\\"')
    (folder / "history").write_bytes(HISTORY.encode().replace(b"TEXT", quoted))
    return {
        "O": ORDEAL,
        "S": f"{folder}/{any_bytes}.yaml",
        "H": f"{folder}/history",
    }


def members(value: object, path: str) -> Iterator[str]:
    """Yields the path and the type of each value."""
    yield f"{path}: {type(value).__name__}"
    if isinstance(value, dict):
        for key, member in value.items():
            known = next((string for string in STRINGS if string in key), key)
            yield from members(member, f"{path}.{known}")
    elif isinstance(value, list):
        for element in value:
            yield from members(element, f"{path}[]")


def parse(path: Path) -> Iterator[str]:
    """Raises an exception if the file is invalid. Yields its name, and its members if any."""
    text = path.read_bytes().decode()
    yield path.suffix
    if path.suffix in (".svg", ".xml"):
        parseString(text)
    elif path.suffix == ".csv":
        assert len({len(row) for row in csv.reader(io.StringIO(text))}) == 1
    elif path.suffix != ".html":
        for document in text.split("\n")[:-1] if path.suffix == ".jsonl" else [text]:
            yield from members(json.loads(document), path.name.rpartition("-")[2])


def results(name: str, any_bytes: str, text: str) -> set[str]:
    folder = Path(name).absolute()
    variables = os.environ | create_project(folder, any_bytes, text)
    found = set()
    for command in sys.argv[2:]:
        place = folder / (command + any_bytes)
        place.mkdir()
        done = subprocess.run(
            COMMANDS[command], shell=True, cwd=place, env=variables, capture_output=True
        )
        found.add(f"{command}: status {done.returncode}")
        if done.returncode > 1:
            found.add(f"{command}: {name}: {done.stderr!r}")
        for path in place.rglob("*"):
            if path.suffix in (".csv", ".html", ".json", ".jsonl", ".svg", ".xml"):
                try:
                    found |= {f"{command}: {line}" for line in parse(path)}
                except Exception as error:
                    found.add(f"{command}: {name}: {path.name} is invalid: {error}")
    return found


def main() -> None:
    plain, awkward = results("plain", "x", "x"), results("awkward", BYTES, MARKUP)
    for line in sorted(plain ^ awkward):
        print("-" if line in plain else "+", line)
    sys.exit(plain != awkward)


if __name__ == "__main__":
    main()
