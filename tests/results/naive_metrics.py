"""Recomputes the client-side metrics of generated runs from history.jsonl, by brute force.

Usage: naive_metrics.py ORDEAL COUNT. The definitions are those of sim/docs/reference/metrics.md.
An outage is a statistical finding, so its definition gives only a range.
"""

import csv
import itertools
import json
import math
import random
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import NamedTuple

MS, SECOND = 10**6, 10**9
RANKS = {"p50": 500, "p95": 950, "p99": 990, "p999": 999, "max": 1000}
SIDES = {"minority": ["n1", "c1"], "majority": ["n2", "n3", "c2", "c3", "c4"]}
RTT = {"minority": {"minority": "1ms", "majority": "7ms"}, "majority": {"majority": "2ms"}}
# This many failures in a row are an outage in any generated run.
CERTAIN_FAILURES = 30
# If up to 90% of the other operations fail too, only this many are a total outage of the reads or
# writes: 0.9^88 < 0.0001.
CERTAIN_TOTAL_FAILURES = 88


class Range(NamedTuple):
    least: float
    most: float


def generate(number):
    pick = random.Random(number).choice
    clusters = [
        {"protocol": "raft", "options": {"reads": "lease"}},
        {"protocol": "dynamo", "options": {"r": 1, "w": 1}},
        {"protocol": "multipaxos"},
        {"protocol": "twopc", "app": "bank"},
    ]
    read, write = ("read", "transfer") if number % 4 == 3 else ("get", "put")
    reads = pick([0, 50, 90])
    arrival = pick([{"think": "30ms"}, {"arrival": "poisson", "rate": pick(["20/s", "150/s"])}])
    if number % 8 == 1:  # Enough operations to separate p99.9 from the maximum.
        arrival, reads = {"arrival": "poisson", "rate": "700/s"}, 50
    kinds = [{"partition": list(SIDES.values())}, {"crash": ["n2", "n3"]}, {"pause": "n1"}]
    return {
        "scenario": 1,
        "name": f"case-{number}",
        "cluster": {"nodes": 3, "app": "kv", **clusters[number % 4]},
        "network": {"regions": SIDES, "rtt": RTT},
        "workload": {
            "clients": 4,
            "keys": 8,
            "timeout": pick(["200ms", "700ms"]),
            "mix": {read: f"{reads}%", write: f"{100 - reads}%"},
            **arrival,
        },
        "run": {"duration": "2530ms", "warmup": pick(["0s", "610ms"]), "seeds": number + 1},
        "faults": [
            {**kind, "at": f"{pick(range(300, 1500))}ms", "for": pick(["80ms", "900ms", "5s"])}
            for kind in kinds
            if pick([False, True])
        ],
    }


def read_history(path, ended):
    calls, faults = {}, {}
    for event in map(json.loads, path.read_text().splitlines()):
        time = event["time"]
        if event["process"] == "nemesis":
            if event.get("phase") == "begin":
                faults[event["f"]] = [time, ended]
            elif event["f"] in faults:
                faults[event["f"]][1] = time
        elif event["type"] == "invoke":
            calls[event["operation"]] = SimpleNamespace(**event, end=math.inf, ok=False)
        else:
            call = calls[event["operation"]]
            ok = event["type"] == "ok" or event.get("result") is False  # A lack of funds.
            vars(call).update(event, time=call.time, end=time, ok=ok)
    return [call for call in calls.values() if not hasattr(call, "probe")], faults


def mean(values):
    return sum(values) / len(values) if values else None


def success_rate(calls):
    return mean([call.ok for call in calls])


def timed_out(call, run):
    return not call.ok and call.end - call.time >= run.timeout


def note_omissions(calls, run):
    """Sets the operations that a client would have invoked while it waited for a timeout."""
    steps_of = {}
    for client in {call.client for call in calls}:
        own = within([c for c in calls if c.client == client], run.warmup, run.until + 1)
        steps_of[client] = [(a, b) for a, b in zip(own, own[1:]) if not timed_out(a, run)]
    for call in calls:
        steps = steps_of[call.client] or list(itertools.chain(*steps_of.values()))
        call.omitted = 0
        if run.is_closed and steps and timed_out(call, run) and call.time >= run.warmup:
            period = mean([b.time - a.time for a, b in steps])
            latency = mean([a.end - a.time for a, _ in steps])
            free = min(call.time + run.timeout, run.until)
            call.omitted = max(free - (call.time + latency), 0) / period


def availability(calls, is_whole_run=False):
    """Ordeal counts whole operations. It rounds each wait, without an error that adds up."""
    if not any(call.omitted for call in calls):
        return success_rate(calls)
    ok, omitted = sum(c.ok for c in calls), sum(c.omitted for c in calls)
    rounding = 1 if is_whole_run else sum(c.omitted > 0 for c in calls)
    return Range(*(ok / (len(calls) + max(omitted + side * rounding, 0)) for side in (1, -1)))


def within(calls, start, end):
    return [call for call in calls if start <= call.time < end]


def overlaps(call, faults):
    return any(start <= call.end and call.time < end for start, end in faults.values())


def without_heal(calls, verdict):
    measured = [SimpleNamespace(**vars(call)) for call in calls]
    for index, kind, time in verdict.get("without_heal", []):
        vars(measured[index]).update(ok=kind == "ok", end=time)
    return measured


def summary(calls, start, end, run, waiting=()):
    limit = end + (end == run.until)
    invoked = within(calls, start, limit) or waiting
    unrefused = [c for c in invoked if c.ok or timed_out(c, run)]
    times = sorted(c.end - c.time if c.ok else run.timeout for c in unrefused)
    result = {
        "availability": availability(invoked),
        "throughput": sum(c.ok and start <= c.end < limit for c in calls) * SECOND / (end - start),
        "latency_mean": sum(times) // len(times) if times else None,
    }
    for name, rank in RANKS.items():
        reached = (time for i, time in enumerate(times, 1) if i * 1000 >= rank * len(times))
        result["latency_" + name] = next(reached, None)
    return result


def longest_without_service(calls, run):
    """Returns the longest period that does not contain a whole successful operation."""
    good = [c for c in calls if c.ok and c.time >= run.warmup]
    starts = [run.warmup] + [c.time + 1 for c in good]
    return max(min([run.until] + [c.end for c in good if c.time >= s]) - s + 1 for s in starts)


def longest_failing(calls, run, least=CERTAIN_FAILURES):
    """Returns the longest period in which many operations were invoked, and none succeeded."""
    longest = 0
    ends = [c.end for c in calls if c.ok]
    for ok, group in itertools.groupby(within(calls, run.warmup, run.until), lambda c: c.ok):
        failed = [] if ok else list(group)
        last = max((end for end in ends if failed and end <= failed[-1].time), default=0)
        failed = [c for c in failed if c.time >= last]
        if sum(1 + c.omitted for c in failed) >= least:
            longest = max(longest, failed[-1].time - failed[0].time)
    return longest


def check_outages(name, calls, run, actual):
    """An outage is time without service, for all reads, all writes, or some operations."""
    reads = [c for c in calls if c.f in ("get", "read")]
    writes = [c for c in calls if c.f in ("put", "transfer")]
    if actual["outage_too_few"]:
        compare(name, dict.fromkeys(["outage", "read_outage", "write_outage"]), actual)
        assert not longest_failing(calls, run), f"{name}: the operations show an outage"
        return
    for key, part in ("read_outage", reads), ("write_outage", writes):
        least = longest_failing(part, run, CERTAIN_TOTAL_FAILURES)
        compare(name, {key: Range(least, longest_without_service(part, run))}, actual)
    failing = [longest_failing(part, run) for part in (reads, writes, calls)]
    total = max(actual["read_outage"], actual["write_outage"], *failing)
    clients = [[c for c in calls if c.client == client] for client in {c.client for c in calls}]
    is_served = all(c.ok for c in calls)
    most = max(longest_without_service(part, run) for part in [reads, writes, *clients])
    compare(name, {"outage": Range(total, most if is_served else run.until - run.warmup)}, actual)
    compare(name, {"outage_share": Range(1e-9, 1) if actual["outage"] else None}, actual)


def recovery(calls, end, run):
    width = 20 * MS
    starts = range(end // width * width, run.until, width)
    parts = [(s, within(calls, s, min(s + width, run.until + 1))) for s in starts]
    good = [(s, success_rate(part) >= 0.95) for s, part in parts if part]
    for i, (start, _) in enumerate(good):
        if all(ok for _, ok in good[i:][:3]):
            return max(start - end, 0)
    return run.settled - end if run.settled and not good else None


def staleness(calls, run):
    def age(read):
        writes = [c for c in calls if c.f == "put" and c.key == read.key]
        source = next((w.end if w.ok else math.inf for w in writes if w.value == read.value), -1)
        newer = [w for w in writes if w.ok and w.time >= source and w.end <= read.time]
        return max((read.time - w.end for w in newer), default=None)

    reads = [c for c in calls if c.f == "get" and c.ok]
    ages = [age(read) for read in within(reads, run.warmup, run.until)]
    stale = [value for value in ages if value is not None]
    lost = [age(read) is not None for read in reads if hasattr(read, "final")]
    return {
        "stale_reads": len(stale) / len(ages) if ages else None,
        "stale_age": sum(stale) // len(stale) if stale else None,
        "stale_age_max": max(stale, default=None),
        "lost_keys": sum(lost) if lost else None,
    }


def worst_window(calls, width, run):
    starts = {run.warmup} | {c.time + 1 - shift for c in calls for shift in (0, width)}
    windows = [within(calls, s, s + width) for s in starts if run.warmup <= s <= run.until - width]
    values = [availability(window) for window in windows or [calls] if window]
    ranges = [value if isinstance(value, Range) else (value, value) for value in values]
    return Range(*map(min, zip(*ranges)))


def availabilities(calls, faults, run):
    starts = range(0, run.until, 20 * MS)
    slices = [within(calls, s, s + 20 * MS) for s in starts if s >= run.warmup]
    calm = [c for c in calls if not overlaps(c, faults)]
    result = {
        "available_slices": mean([success_rate(part) >= 0.95 for part in slices if part]),
        "availability_outside_faults": availability(calm),
        "worst_window": {f"{s}s": worst_window(calls, s * SECOND, run) for s in (1, 2, 5, 10, 30)},
        "availability": availability(calls, is_whole_run=True),
        "latency_mean_censored": any(timed_out(c, run) for c in calls),
        "refusals": mean([not c.ok and not timed_out(c, run) for c in calls]),
    }
    start, end = faults.get("partition", (0, 0))
    for side, members in SIDES.items():
        part = [c for c in within(calls, start, end - run.timeout) if c.client in members]
        result["availability_" + side] = availability(part)
    return result


def compare(path, expected, actual):
    if isinstance(expected, dict):
        for key, value in expected.items():
            compare(f"{path} {key}", value, actual[key])
    elif isinstance(expected, Range):
        inside = actual is not None and (
            expected.least * (1 - 1e-5) <= actual <= expected.most * (1 + 1e-5)
        )
        assert inside, f"{path}: expected {expected}, got {actual}"
    elif expected != actual:
        close = isinstance(expected, float) and math.isclose(expected, actual, rel_tol=1e-5)
        assert close, f"{path}: expected {expected}, got {actual}"


def check_sweep(name, calls, faults, run):
    (row,) = csv.DictReader(Path(name, "sweep.csv").read_text().splitlines())
    series = json.loads(row["series"])
    for i, start in enumerate(range(run.warmup, run.until, series["width"])):
        waiting = [c for c in calls if c.time < start < c.end]
        window = summary(calls, start, min(start + series["width"], run.until), run, waiting)
        compare(f"{name} window {i}", window, {key: series[key][i] for key in window})
    compare(name, faults, {kind: [start, end] for start, end, kind in series["faults"]})
    good = [c for c in within(calls, run.warmup, run.until + 1) if c.ok]
    binned = [time for time, count in series["latency"] for _ in range(count)]
    assert len(binned) == len(good)
    assert all(t <= b <= 1.01 * t for t, b in zip(sorted(c.end - c.time for c in good), binned))
    for key in ("p50", "p95", "p99", "max"):
        expected = summary(calls, run.warmup, run.until, run)["latency_" + key]
        compare(f"{name} {key}", str(expected or ""), row[f"latency_{key}_ns"])


def check(ordeal, scenario):
    name = scenario["name"]
    Path("case.yaml").write_text(json.dumps(scenario))
    for words in (["run"], ["sweep", "--plot=cdf latency", "--vary=disk.sync=1ms", "--dir", name]):
        command = [ordeal, *words, "case.yaml", "--no-plots", "--jobs=1"]
        done = subprocess.run(command, capture_output=True, check=False)
        assert done.returncode in (0, 1, 3), done.stderr
    verdict = json.loads(Path("out/latest/verdict.json").read_text())
    actual = verdict["metrics"]
    run = SimpleNamespace(warmup=verdict["warmup"], until=verdict["healed"])
    run.settled = verdict["settled"]
    run.timeout = int(scenario["workload"]["timeout"][:-2]) * MS
    run.is_closed = "think" in scenario["workload"]
    run.ended = verdict["ended"] - verdict["final_reads"]["duration"]
    calls, faults = read_history(Path("out/latest/history.jsonl"), run.ended)
    compare(name, staleness(calls, run), actual)
    real = [call for call in calls if not hasattr(call, "final")]
    calls = without_heal(real, verdict)
    note_omissions(calls, run)
    compare(name, summary(calls, run.warmup, run.until, run), actual)
    check_outages(name, calls, run, actual)
    compare(name, availabilities(within(calls, run.warmup, run.until + 1), faults, run), actual)
    for outage in actual["outages"]:
        compare(name, {"recovered_after": recovery(real, faults[outage["fault"]][1], run)}, outage)
    for key in [*SIDES, *actual["by_operation"]]:
        part = [c for c in calls if c.f == key or c.client in SIDES.get(key, [])]
        expected = summary(part, run.warmup, run.until, run)
        expected["invoked"] = len(within(part, run.warmup, run.until + 1))
        del expected["latency_mean"], expected["latency_p999"]
        compare(f"{name} {key}", expected, {**actual["by_region"], **actual["by_operation"]}[key])
    check_sweep(name, calls, faults, run)


if __name__ == "__main__":
    for case in range(int(sys.argv[2])):
        check(sys.argv[1], generate(case))
