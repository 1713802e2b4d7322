"""Compares the JSON of `run` and `compare` with their text and CSV: measurements.py ORDEAL."""

import csv
import json
import math
import re
import subprocess
import sys

EXPERIMENT = ["--crash", "coordinator", "--seeds", "1..6", "--duration", "5s", "--no-plots"]


def ordeal(*words):
    return subprocess.run([sys.argv[1], *words, *EXPERIMENT], check=True, text=True,
                          stdout=subprocess.PIPE).stdout


def check_run():
    """Returns the measurements of 2PC, after comparing them with the summary."""
    text = ordeal("run", "2pc")
    measured = json.loads(ordeal("run", "2pc", "--json"))["files"][0]["measurements"]
    for pattern, value in [
            (r"availability +([\d.]+)%", 100 * measured["availability"]["value"]),
            (r"worst run ([\d.]+)%", 100 * measured["availability"]["worst_run"]),
            (r"p50 ([\d.]+)ms", measured["latency"]["p50"]["value"] / 1e6),
            (r"p99 ([\d.]+)ms", measured["latency"]["p99"]["value"] / 1e6),
            (r"latency .* ([\d.]+)%", 100 * measured["refusals"]["value"]),
            (r"in doubt .* ([\d.]+)s", measured["in_doubt_longest"]["value"] / 1e9)]:
        assert math.isclose(float(re.search(pattern, text)[1]), value, rel_tol=0.005), pattern
    assert measured["outage"]["partial"] == bool(re.search(r"outage .* for \d+%", text))
    return measured


def check_point(point, line, rows):
    measured = point["measurements"]
    values = [(100, measured["availability"]), (1e-6, measured["latency"]["p50"])]
    printed = re.findall(r"([\d.]+)%? \(([\d.]+)-([\d.]+)\)", line)
    assert len(printed) >= len(values), line
    for (scale, exact), (value, low, high) in zip(values, printed):
        assert math.isclose(float(value), scale * exact["value"], rel_tol=0.005), line
        assert float(low) <= scale * exact["low"] <= scale * exact["high"] <= float(high), line
    served = sum(float(row["availability"]) for row in rows) / len(rows)
    assert math.isclose(measured["availability"]["value"], served, abs_tol=0.01)
    assert point["runs"] == point["verdicts"]["holds"] == len(rows)


def main():
    single = check_run()
    lines = ordeal("compare", "paxoscommit", "2pc").splitlines()
    document = json.loads(ordeal("compare", "paxoscommit", "2pc", "--json"))
    with open(f"{document['folder']}/sweep.csv", encoding="utf-8") as table:
        rows = list(csv.DictReader(table))
    assert document["status"] == 0 and document["runs"]["passed"] == len(rows)
    assert [point["parameters"]["protocol"] for point in document["points"]] == [
        "paxoscommit", "2pc"]
    for point in document["points"]:
        name = point["parameters"]["protocol"]
        check_point(point, next(line for line in lines if line.startswith(f"{name} ")),
                    [row for row in rows if row["protocol"] == name])
    compared = document["points"][1]["measurements"]
    for name in "availability", "refusals", "in_doubt_longest":
        assert math.isclose(compared[name]["value"], single[name]["value"], rel_tol=0.01), name


csv.field_size_limit(sys.maxsize)
main()
