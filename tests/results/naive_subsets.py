"""Recomputes metrics by region, operation and period from history.jsonl, by brute force.

Usage: naive_subsets.py ORDEAL. It checks tables, plots against time and expectations.
"""

import csv
import itertools
import json
import math
import subprocess
import sys
from fractions import Fraction
from pathlib import Path

from naive_metrics import MS, SECOND, mean, overlaps, read_history

WARMUP, UNTIL, TIMEOUT = 200 * MS, 3 * SECOND, 150 * MS
REGIONS = {"near": ["n1", "c1", "c2", "c3"], "far": ["c4", "c5", "c6"]}
RTT = {"near": 2 * MS, "far": 30 * MS}
# One server and no retries: the network time of a success is the round trip of its region.
SCENARIO = {
    "scenario": 1,
    "name": "s",
    "cluster": {"protocol": "single", "nodes": 1, "app": "kv"},
    "network": {
        "regions": REGIONS,
        "rtt": {"near": {"near": "2ms", "far": "30ms"}, "far": {"far": "2ms"}},
    },
    "disk": {"sync": "uniform(1ms, 4ms)"},
    "workload": {
        "clients": 6,
        "keys": 100,
        "arrival": "poisson",
        "rate": "300/s",
        "timeout": "150ms",
        "patience": "0s",
        "connect": False,
        "mix": {"get": "50%", "put": "50%"},
    },
    "run": {"duration": "3s", "warmup": "200ms", "seeds": 1},
    "faults": [
        {"at": "1013ms", "slow_disk": "all", "times": "5x", "for": "400ms"},
        {"at": "2007ms", "drop": "n1 -> c4", "type": "answer", "for": "300ms"},
    ],
}
PERIODS = ["before", "during", "after", "0ms..777ms", "1111ms..9000ms"]
EXACT = ["invoked", "availability", "throughput", "latency_mean", "latency_p90", "latency_p99"]
EXACT += ["latency_max", "path_latency", "path_network", "path_messages", "tail_latency"]
BINNED = ["latency_p5", "latency_p75", "latency_p97.5"]


def ordeal(*words: str, status: int = 0) -> str:
    done = subprocess.run([sys.argv[1], *words], capture_output=True, text=True, env={"PATH": "/"})
    assert done.returncode == status, (words, done.stdout, done.stderr)
    return done.stdout + done.stderr


def intervals(period: str | None) -> list[tuple[int, ...]]:
    if period and ".." in period:
        start, end = (int(time[:-2]) * MS for time in period.split(".."))
        return [(max(start, WARMUP), min(end, UNTIL))]
    (a, b), (c, d) = sorted(faults.values())
    named = {"before": [(WARMUP, a)], "during": [(a, b), (c, d)], "after": [(b, c), (d, UNTIL)]}
    return named[period] if period else [(WARMUP, UNTIL)]


def truth(metric: str, subset: dict[str, str]) -> tuple[float, bool]:
    """Returns the value, and whether it is only a lower bound."""
    spans = intervals(subset.get("period"))
    chosen = [c for c in calls if subset.get("operation", c.f) == c.f]
    chosen = [c for c in chosen if subset.get("region", c.region) == c.region]
    invoked = [c for c in chosen for start, end in spans if start <= c.time < end]
    if subset.get("period") == "during":
        invoked = [c for c in chosen if overlaps(c, faults)]
    elif subset.get("period") in ("before", "after"):
        invoked = [c for c in invoked if not overlaps(c, faults)]
    good = sorted(c.end - c.time for c in invoked if c.ok)
    times = good + [TIMEOUT] * (len(invoked) - len(good))
    if metric.startswith("latency_p") or metric == "latency_max":
        percent = Fraction(metric.replace("max", "p100").removeprefix("latency_p"))
        rank = math.ceil(len(times) * percent / 100)
        return times[rank - 1], rank > len(good)
    completed = sum(c.ok and start <= c.end < end for c in chosen for start, end in spans)
    slowest = math.ceil(len(good) / 100)
    values = {
        "invoked": len(invoked),
        "availability": len(good) / len(invoked),
        "throughput": completed * SECOND / sum(end - start for start, end in spans),
        "latency_mean": mean(times),
        "path_latency": mean(good),
        "path_network": mean([RTT[c.region] for c in invoked if c.ok]),
        "path_messages": 2,
        "tail_latency": mean(good[-slowest:]),
    }
    return values[metric], metric == "latency_mean" and times != good


def check_tables(metrics: list[str], spec: str, count: int, **fixed: str) -> None:
    ordeal("report", "d", *(f"--plot={spec.format(m)} name={m} table=true" for m in metrics))
    for metric in metrics:
        rows = list(csv.DictReader(Path(f"d/{metric}.runs.csv").read_text().splitlines()))
        assert len(rows) == count, (spec, rows)
        for row in rows:
            expected, bound = truth(metric, row | fixed)
            first = list(row).index("accuracy") + 1
            value, *parts = map(float, list(row.values())[first:])
            binned = row["accuracy"] == "within_1_percent"
            assert math.isclose(value, expected, rel_tol=0.01 if binned else 1e-5), (row, expected)
            assert bound == (row["accuracy"] == "lower_bound"), row
            assert metric in BINNED or not binned, row
            if parts:
                assert math.isclose(parts.pop(), truth("availability", row)[0]), row
                assert sum(parts) == value, row


def check_stack_against_time() -> None:
    spec = "stack path_latency vs time where operation=put window=700ms name=t"
    ordeal("report", "d", "--plot", spec)
    network = Path("d/t.dat").read_text().split("# part-01\n")[1].split("NaN")[0].splitlines()[1:]
    assert len(network) == 4, network
    for _, height, start, end, *_ in map(str.split, network):
        period = f"{1000 * float(start):.0f}ms..{1000 * float(end):.0f}ms"
        expected, _ = truth("path_network", {"operation": "put", "period": period})
        assert math.isclose(float(height) * MS, expected, rel_tol=1e-6), (height, expected)


def expect(bounds: list[dict[str, str]], status: int) -> str:
    setting = "expect=" + json.dumps([{"latency": bound} for bound in bounds])
    return ordeal("run", "s.yaml", "--no-plots", "--jobs=1", "--set", setting, status=status)


def check_expectations() -> None:
    subset = {"region": "near", "operation": "put", "period": "during"}
    limits = {m: int(truth(m, subset)[0]) for m in [*BINNED, "latency_mean", "tail_latency"]}
    expect([{"metric": m, "max": f"{ns}ns", **subset} for m, ns in limits.items()], 0)
    text = expect([{"metric": m, "max": f"{ns - 1}ns", **subset} for m, ns in limits.items()], 1)
    assert all(f"period during: {metric} " in " ".join(text.split()) for metric in limits), text
    expect([{"max": "1s", "period": "before"}], 0)
    text = expect([{"metric": "path_latency", "max": "1s", "period": "during"}], 1)
    assert "path_latency is over " in " ".join(text.split()), text
    for bad in ({"period": "soon"}, {"metric": "elections"}, {"metric": "path_cpu", "p50": "1s"}):
        assert "accepted" in expect([{"max": "1s", **bad}], 2)


Path("s.yaml").write_text(json.dumps(SCENARIO))
summary = " ".join(ordeal("run", "s.yaml", "--no-plots", "--jobs=1", "--verbose").split())
calls, faults = read_history(Path("out/latest/history.jsonl"), UNTIL)
for call in calls:
    call.region = "near" if call.client in REGIONS["near"] else "far"
assert f"omits the {100 - 100 * truth('availability', {})[0]:.3g}% of" in summary, summary
listed = " periods=" + ",".join(PERIODS)
plot = "--plot=throughput vs time and invoked vs period" + listed
ordeal("sweep", "s.yaml", "--vary=cluster.nodes=1", "--dir=d", "--jobs=1", "--no-plots", plot)
for by, period in itertools.product(["", "region", "operation", "region,operation"], [False, True]):
    axes = ("{} vs period" + listed if period else "{} vs nodes") + (f" by {by}" if by else "")
    subsets = 2 ** (("region" in by) + ("operation" in by)) * (len(PERIODS) if period else 1)
    # The column `invoked` of a whole run includes its warm-up.
    check_tables([m for m in EXACT + BINNED if subsets > 1 or m != "invoked"], axes, subsets)
check_tables(["path_latency", "tail_latency"], "stack {} vs period by region,operation", 12)
check_tables(EXACT, "period.during.region.far.{} vs operation", 2, period="during", region="far")
# A period that the sweep did not record must consist of whole slices of its series.
from_slices = ["invoked", "throughput", "path_latency", "path_network", *BINNED]
check_tables(from_slices, "{} vs region by operation where period=1000ms..2500ms", 4)
ordeal("report", "d", "--plot=latency_p90 vs region where period=1001ms..2500ms", status=2)
check_stack_against_time()
check_expectations()
