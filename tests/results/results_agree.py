"""Compares the results in a run's trace.jsonl with those that its clients recorded.

Usage: results_agree.py FOLDER. Prints the kinds of results that it has compared.
"""
import json
import pathlib
import sys
from typing import Any


def read(name: str) -> list[Any]:
    return [json.loads(line) for line in pathlib.Path(sys.argv[1], name).read_text().splitlines()]


def numbers(value: Any) -> list[int]:
    if isinstance(value, list):
        return [int(number) for number in value]
    return [] if value is None else [int(value)]


def compare_read(part: dict[str, Any], recorded: Any) -> str:
    expected = numbers(recorded)
    assert numbers(part["result"]) == expected[-16:], (part, recorded)
    assert part.get("result_length", len(expected)) == len(expected), (part, recorded)
    return "long-list" if len(expected) > 16 else ["null", "value", "list"][min(len(expected), 2)]


def main() -> None:
    answers = {
        (int(record["operation"]), int(record["time"])): record["command"]
        for record in read("trace.jsonl")
        if record.get("class") == "answer" and "operation" in record
    }
    seen = set()
    for line in read("history.jsonl"):
        parts = answers.get((line.get("operation"), line.get("time")))
        if parts is None:
            assert line.get("type") != "ok", line
            continue
        succeeded = line["type"] == "ok" and line.get("result") is not False
        assert all(part["ok"] for part in parts) == succeeded, (parts, line)
        seen.add("ok" if succeeded else "failed")
        if line["f"] == "txn" and succeeded:
            steps = zip(parts, line["value"])
            seen |= {compare_read(part, step[2]) for part, step in steps if step[0] == "r"}
        elif line["f"] == "get":
            seen.add(compare_read(parts[0], line["value"]))
    print(*sorted(seen))


main()
