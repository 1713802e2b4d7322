"""Recomputes the client-side metrics of generated runs from history.jsonl, by brute force.

Usage: naive_metrics.py ORDEAL COUNT. The definitions are those of sim/docs/metrics.md.
"""

import csv
import json
import math
import random
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

MS, SECOND = 10**6, 10**9
RANKS = {"p50": 500, "p95": 950, "p99": 990, "p999": 999, "max": 1000}
SIDES = {"minority": ["n1", "c1"], "majority": ["n2", "n3", "c2", "c3", "c4"]}
RTT = {"minority": {"minority": "1ms", "majority": "7ms"}, "majority": {"majority": "2ms"}}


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


def availability(calls):
    return mean([call.ok for call in calls])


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
    times = sorted(c.end - c.time if c.ok else run.timeout for c in invoked)
    result = {
        "availability": availability(invoked),
        "throughput": sum(c.ok and start <= c.end < limit for c in calls) * SECOND / (end - start),
        "latency_mean": sum(times) // len(times) if times else None,
    }
    for name, rank in RANKS.items():
        reached = (time for i, time in enumerate(times, 1) if i * 1000 >= rank * len(times))
        result["latency_" + name] = next(reached, None)
    return result


def longest_gap(calls, run):
    successes = sorted(c.end for c in calls if c.ok and run.warmup <= c.end <= run.until)
    gaps = []
    for start, end in zip([run.warmup, *successes], [*successes, run.until]):
        waiting = [c for c in calls if c.time <= end and c.end > start]
        if waiting:
            first, last = min(c.time for c in waiting), max(c.end for c in waiting)
            failed = max((c.end for c in waiting if not c.ok and c.end <= end), default=first)
            pause = max(min((c.time for c in waiting if c.end > failed), default=0) - failed, 0)
            gaps.append((min(last, end) - max(first, start) - pause, end not in successes))
    return max(gaps, default=(None, None))


def outages(calls, measured, faults, run):
    reads = [c for c in calls if c.f in ("get", "read")]
    writes = [c for c in calls if c.f in ("put", "transfer")]
    found = {"read_gap": longest_gap(reads, run), "write_gap": longest_gap(writes, run)}
    found["service_gap"] = max(g for g in [*found.values(), longest_gap(calls, run)] if g[0])
    onsets = []
    for start, _ in faults.values():
        before = max((c.end for c in calls if c.ok and c.end <= start), default=start)
        after = [c.end for c in calls if c.ok and c.time >= start]
        rescued = not any(c.ok for c in within(measured, start, run.until))
        onsets.append((min(after, default=run.ended) - before, not after or rescued))
    found["outage"] = [max(values) for values in zip(*onsets)] or (None, None)
    return {n + end: two[i] for n, two in found.items() for i, end in enumerate(["", "_censored"])}


def recovery(calls, end, run):
    width = 20 * MS
    starts = range(end // width * width, run.until, width)
    parts = [(s, within(calls, s, min(s + width, run.until + 1))) for s in starts]
    good = [(s, availability(part) >= 0.95) for s, part in parts if part]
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
    return min(availability(window) for window in windows or [calls] if window)


def availabilities(calls, faults, run):
    starts = range(0, run.until, 20 * MS)
    slices = [within(calls, s, s + 20 * MS) for s in starts if s >= run.warmup]
    calm = [c for c in calls if not overlaps(c, faults)]
    result = {
        "available_slices": mean([availability(part) >= 0.95 for part in slices if part]),
        "availability_outside_faults": availability(calm),
        "worst_window": {f"{s}s": worst_window(calls, s * SECOND, run) for s in (1, 2, 5, 10, 30)},
        "throughput_per_second": sum(c.ok for c in calls) * SECOND / (run.until - run.warmup),
        "latency_mean_censored": availability(calls) < 1,
    }
    unrefused = [c for c in calls if c.ok or c.end - c.time >= run.timeout]
    latencies = summary(unrefused, run.warmup, run.until, run)
    result.update({"unrefused_" + p: latencies["latency_" + p] for p in ("p50", "p99")})
    result["refusals"] = 1 - len(unrefused) / len(calls)
    start, end = faults.get("partition", (0, 0))
    for side, members in SIDES.items():
        part = [c for c in within(calls, start, end - run.timeout) if c.client in members]
        result["availability_" + side] = availability(part)
    return result


def compare(path, expected, actual):
    if isinstance(expected, dict):
        for key, value in expected.items():
            compare(f"{path} {key}", value, actual[key])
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
        expected = summary(good, run.warmup, run.until, run)["latency_" + key]
        compare(f"{name} {key}", str(expected or ""), row[key + "_ns"])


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
    run.ended = verdict["ended"] - verdict["final_reads"]["duration"]
    calls, faults = read_history(Path("out/latest/history.jsonl"), run.ended)
    compare(name, staleness(calls, run), actual)
    real = [call for call in calls if not hasattr(call, "final")]
    calls = without_heal(real, verdict)
    compare(name, summary(calls, run.warmup, run.until, run), actual)
    compare(name, outages(real, calls, faults, run), actual)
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
