"""Compares the report of a random planted bug with its trace: story_in_trace.py ORDEAL ZOO SEED."""

import json
import random
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

ROW = re.compile(r"^[ >] +([\d.]+)s +(\d+)  (n\d+)? +(.*(?:\n {20,}.*)*)", re.MULTILINE)


def check_step(event: int, node: str, text: str, records: list[dict[str, Any]]) -> None:
    """The input and each protocol message of a step must have a record."""
    own = [each for each in records
           if each.get("event") == event and node in (each.get("node"), each.get("to"))]
    assert own, f"{node} has no event {event}"
    if received := re.search(r"(?:^received|^ignored|, on) ([A-Z]\w*) .*?from (n\d+)", text):
        assert (received[1], received[2]) in [
            (each.get("type"), each.get("from")) for each in own], text
    if re.search("(^handled|, on) timer ", text):
        assert any(each["kind"] == "timer" and f" timer {each['type']}" in text
                   for each in own), text
    for name in re.findall(r"(?:^|; )sent ([A-Z]\w*)", text):
        assert any((each.get("type"), each.get("from"), each.get("sent")) == (name, node, event)
                   for each in records), text


def check_faults(report: str, listed: list[str], verdict: dict[str, Any]) -> None:
    """The table has the last faults before the violation, and counts the earlier ones."""
    begun = [fault["what"] for fault in sorted(
        (fault for fault in verdict["faults"] if fault["state"] in ("active", "over")),
        key=lambda fault: fault["began"])]
    more = re.search(r"has (\d+) more fault", report)
    first = int(more[1]) if more else 0
    assert sorted(re.sub(r"^fault: |, for [\d.]+\w+$", "", text) for text in listed) == sorted(
        begun[first:first + len(listed)]), (listed, begun)


def check_report(ordeal: str, scenario: Path) -> int:
    """Returns the number of printed steps."""
    print(scenario.name, file=sys.stderr)
    report = subprocess.run([ordeal, "run", scenario, "--no-plots", "--jobs", "1"], check=True,
                            stdout=subprocess.PIPE, text=True).stdout
    rows = [(float(time), int(event), node, " ".join(text.split()))
            for time, event, node, text in ROW.findall(report)]
    if not rows:
        return 0
    folder = Path("out/latest")
    records = [json.loads(line) for line in (folder / "trace.jsonl").read_text().splitlines()]
    records += records[-1].get("in_flight", [])
    assert [row[:2] for row in rows] == sorted(row[:2] for row in rows)
    check_faults(report, [text for _, _, node, text in rows if not node],
                 json.loads((folder / "verdict.json").read_text()))
    for _, event, node, text in rows:
        if node:
            check_step(event, node, text, records)
    return sum(bool(node) for _, _, node, _ in rows)


def main(ordeal: str, zoo: str, seed: str) -> None:
    scenarios = sorted(Path(zoo).glob("*.yaml"))
    # Some bugs only miss an expectation, and have no steps.
    assert any(check_report(ordeal, each) for each in random.Random(seed).sample(scenarios, 5))


if __name__ == "__main__":
    main(*sys.argv[1:])
