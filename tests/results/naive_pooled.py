"""Compares plots against time with the pooled operations of many seeds.

Usage: naive_pooled.py ORDEAL. Ordeal adds more than 32 seeds to 32 groups, here of unequal size.
"""

import json
import math
import statistics
import subprocess
import sys
from pathlib import Path

from naive_metrics import MS, SECOND, mean, read_history, within

SEEDS, WINDOW, UNTIL, TIMEOUT = 45, 500 * MS, 2 * SECOND, 50 * MS
SCENARIO = {
    "scenario": 1,
    "name": "s",
    "cluster": {"protocol": "single", "nodes": 1, "app": "kv"},
    "network": {"default": {"latency": "uniform(1ms, 9ms)", "loss": "5%"}},
    "workload": {"arrival": "poisson", "rate": "100/s", "timeout": "50ms", "patience": "0s"},
    "run": {"duration": "2s", "warmup": "0s", "heal": "2s", "seeds": f"1..{SEEDS}"},
}


def ordeal(*words: str) -> None:
    command = [sys.argv[1], *words]
    done = subprocess.run(command, capture_output=True, env={"PATH": "/"}, check=False)
    assert done.returncode == 0, (words, done.stdout, done.stderr)


def history(seed: int) -> list:
    ordeal("run", "s.yaml", f"--seed={seed}", "--no-plots", "--jobs=1")
    calls, _ = read_history(Path("out/latest/history.jsonl"), UNTIL)
    return [call for call in calls if not hasattr(call, "final")]


def truth(start: int) -> dict[str, tuple[float, float]]:
    """Returns the value of each plot in a window, and its relative accuracy."""
    invoked = [call for run in runs for call in within(run, start, start + WINDOW)]
    times = sorted((c.end - c.time if c.ok else TIMEOUT) / MS for c in invoked)
    completed = [sum(c.ok and start <= c.end < start + WINDOW for c in run) for run in runs]
    return {
        "throughput vs time": (mean(completed) * SECOND / WINDOW, 1e-6),
        "throughput vs time stat=median": (statistics.median(completed) * SECOND / WINDOW, 1e-6),
        "availability vs time": (100 * mean([call.ok for call in invoked]), 1e-6),
        "latency_mean vs time": (mean(times), 0.01),
        "latency_p50 vs time": (statistics.median_low(times), 0.01),
    }


Path("s.yaml").write_text(json.dumps(SCENARIO))
runs = [history(seed) for seed in range(1, SEEDS + 1)]
windows = [truth(start) for start in range(0, UNTIL, WINDOW)]
plots = [f"--plot={spec} window=500ms name=p{i}" for i, spec in enumerate(windows[0])]
ordeal("sweep", "s.yaml", "--vary=cluster.nodes=1", "--dir=d", "--jobs=1", *plots)
for i, spec in enumerate(windows[0]):
    block = Path(f"d/p{i}.dat").read_text().split("# line-01\n")[1].split("\nNaN")[0]
    steps = [line.split() for line in block.splitlines() if line[:1].isdigit()]
    for index, window in enumerate(windows):
        middle = (index + 0.5) / len(windows) * float(steps[-1][0])
        plotted = [float(y) for x, y, *_ in steps if float(x) <= middle][-1]
        expected, accuracy = window[spec]
        assert math.isclose(plotted, expected, rel_tol=accuracy), (spec, index, plotted, expected)
