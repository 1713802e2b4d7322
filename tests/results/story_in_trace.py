"""Compares the report of a random planted bug with its trace: story_in_trace.py ORDEAL ZOO SEED."""

import json
import random
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

FAULTS_LISTED = 16


def check_step(event: int, node: str, text: str, records: list[dict[str, Any]]) -> None:
    """The input and each protocol message of a step must have a record."""
    own = [each for each in records
           if each.get("event") == event and node in (each.get("node"), each.get("to"))]
    assert own, f"{node} has no event {event}"
    if received := re.match(r"(?:received|ignored) ([A-Z]\w*) .*?from (n\d+) #(\d+)", text):
        assert (received[1], received[2], int(received[3])) in [
            (each.get("type"), each.get("from"), each.get("sent")) for each in own], text
    if text.startswith("timer "):
        assert any(each["kind"] == "timer" and text.startswith(f"timer {each['type']}")
                   for each in own), text
    for name in re.findall(r"(?:=>|;) sent ([A-Z]\w*)", text):
        assert any((each.get("type"), each.get("from"), each.get("sent")) == (name, node, event)
                   for each in records), text


def check_faults(report: str, verdict: dict[str, Any]) -> None:
    begun = sorted((fault["began"], fault["what"]) for fault in verdict["faults"]
                   if fault["state"] in ("active", "over"))
    listed = [(fault["time"], fault["text"]) for fault in verdict["story"]["faults"]]
    assert re.findall(r" fault: (.*?) at [\d.]+ s", report) == [text for _, text in listed]
    assert [time for time, _ in listed] == sorted(time for time, _ in listed)
    if len(begun) <= FAULTS_LISTED:
        assert sorted(listed) == begun, (listed, begun)
    else:
        assert listed and set(listed) <= set(begun)
        assert f" {len(begun) - len(listed)} other faults are omitted" in report


def check_report(ordeal: str, scenario: Path) -> int:
    """Returns the number of printed steps."""
    print(scenario.name, file=sys.stderr)
    output = subprocess.run([ordeal, "run", scenario, "--no-plots", "--jobs", "1"], check=True,
                            stdout=subprocess.PIPE, text=True).stdout
    report = " ".join(output.split())
    trace = re.search(r" trace: (\S+)/trace.txt", report)
    if not trace:
        return 0
    folder, report = Path(trace[1]), report[:trace.start()]
    records = [json.loads(line) for line in (folder / "trace.jsonl").read_text().splitlines()]
    records += records[-1].get("in_flight", [])
    check_faults(report, json.loads((folder / "verdict.json").read_text()))
    steps = re.findall(r"[|>] #(\d+) (n\d+) (.*?)(?= [|>] |$)", report)
    for event, node, text in steps:
        check_step(int(event), node, text, records)
    return len(steps)


def main(ordeal: str, zoo: str, seed: str) -> None:
    scenarios = sorted(Path(zoo).glob("*.yaml"))
    # A crash of C code has a stack in place of steps, so another bug is tried.
    assert any(check_report(ordeal, each) for each in random.Random(seed).sample(scenarios, 5))


if __name__ == "__main__":
    main(*sys.argv[1:])
