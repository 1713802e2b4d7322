"""Runs the conformance protocol in Python, and compares another language with it.

    compare.py ORDEAL [COMMAND]

It writes its results into the working directory.
"""

import json
import os
import shlex
import subprocess
import sys
from difflib import unified_diff
from pathlib import Path
from typing import Any

TOUR = Path(__file__).resolve().parent
CLIENTS = ("--set faults=[] --set expect=[linearizable] "
           "--set 'workload={clients: 2, rate: 10/s, arrival: poisson, random_server: true}' "
           "--set workload.keys=5 --set run.warmup=0s")
# The name, the mode, the scenario, further arguments, and the exit status of each run.
CASES = [
    ("events", "register", "tour.yaml", "", 0),
    ("invariant", "register", "tour.yaml", "--set cluster.options.count=9", 1),
    ("liveness", "layers", "layers.yaml", "--set faults=[] --set run.safety_only=false "
     "--set expect=[live] --set 'workload={clients: 0}'", 0),
    ("register", "register", "tour.yaml",
     CLIENTS + " --set 'workload.mix={read: 34%, write: 33%, cas: 33%}'", 0),
    ("kv", "kv", "tour.yaml", CLIENTS + " --set cluster.app=kv "
     "--set 'workload.mix={get: 20%, put: 20%, delete: 20%, append: 20%, cas: 20%}'", 0),
    ("layers", "layers", "layers.yaml", "", 0),
    ("transactions", "transactions", "transactions.yaml", "", 0),
]
DEFAULTS = {"kind": "number", "unit": "number", "statistic": "sum", "state_machine": "ordeal",
            "consistency": "linearizable"}
# These members and features describe the SDK, and not the protocol.
TRANSPORT = ("sdk", "frames", "costly_start", "survives_panic")


def normalize(value: Any) -> Any:
    """Gives one form to the spellings that the wire protocol treats as equal."""
    if isinstance(value, list):
        return [sum(1 << node for node in item) if isinstance(item, list) else normalize(item)
                for item in value if item not in TRANSPORT]
    if isinstance(value, dict):
        members = {key: member if key == "survives" else normalize(member)
                   for key, member in value.items() if key not in TRANSPORT}
        members = {key: member for key, member in members.items()
                   if member and member != DEFAULTS.get(key)}
        return members["name"] if list(members) == ["name"] else members
    if isinstance(value, str) and (value.isdigit() or value == "true"):
        return json.loads(value)
    return value


def normalized_lines(replies: str) -> list[str]:
    return [json.dumps(normalize(json.loads(line)), sort_keys=True)
            for line in replies.splitlines()]


def run(command: str, status: int = 0, events: str = "") -> str:
    result = subprocess.run(command, shell=True, input=events, capture_output=True, text=True)
    if result.returncode != status:
        sys.exit(f"{command}: exit status {result.returncode}\n{result.stdout}{result.stderr}")
    return result.stdout


def simulate(program: str, scenario: str, arguments: str, status: int, out: str) -> Path:
    command = [sys.argv[1], "run", str(TOUR / scenario), "--exec", program, "--out", out]
    run(f"{shlex.join(command)} --no-plots {arguments}", status)
    return Path(out, "latest")


def observe(program: str, folder: str) -> list[str]:
    """Returns the declarations, and the fingerprint and the replies of each run."""
    hello = run(f"{program} declarations 3<&0 4>&1", events='{"event":"hello","version":1}\n')
    run(shlex.join([sys.argv[1], "list", "protocols", "--exec", f"{program} declarations"]))
    lines, traces = normalized_lines(hello), ""
    for name, mode, scenario, arguments, status in CASES:
        out = simulate(f"{program} {mode}", scenario, f"--trace {arguments}", status,
                       f"{folder}/{name}")
        fingerprint = json.loads((out / "verdict.json").read_text())["fingerprint"]
        print(folder, name, fingerprint)
        replies = normalized_lines((out / "node-replies.jsonl").read_text())
        # The run has used binary frames, and its replay uses JSON lines.
        replayed = run(f"{program} {mode} 3<{out}/node-events.jsonl 4>&1 >/dev/null")
        require_equal(replies, normalized_lines(replayed))
        lines += [f"{name} {fingerprint}", *replies]
        traces += (out / "trace.txt").read_text()
    notes = (TOUR / "notes.txt").read_text().splitlines()
    require_equal(notes, [note for note in notes if note in traces])
    assert "alarm 2 detour" not in traces, "a cancelled timer has expired"
    out = simulate(f"{program} register", "tour.yaml", "--bug tour.panics", 1, f"{folder}/panic")
    assert "planted panic" in (out / "verdict.json").read_text()
    Path(folder, "declarations.json").write_text(hello)
    return lines


def require_equal(expected: list[str], actual: list[str]) -> None:
    if expected != actual:
        sys.exit("\n".join(list(unified_diff(expected, actual, n=0))[:20]))


if __name__ == "__main__":
    os.environ["PYTHONPATH"] = str(TOUR.parents[2] / "protocols/external/python")
    os.environ["PYTHONDONTWRITEBYTECODE"] = "1"
    reference = observe(shlex.join([sys.executable, str(TOUR / "tour.py")]), "reference")
    if sys.argv[2:]:
        require_equal(reference, observe(sys.argv[2], "compared"))
