"""Compares plots against time with the histories of their runs, if the data change during a run.

Usage: changes_truth.py ORDEAL faults|rates LEVEL. LEVEL is 0 for a sample of the cases.
"""

import json
import math
import sys
from pathlib import Path
from typing import Any

from series_truth import Window, average, curves, expect, failures, ordeal, run_curve

Operation = tuple[float, float]  # Its invocation, and its successful response or infinity.
TIMEOUT = 0.2


def simulate(scenario: dict[str, Any], seeds: int, metric: str) -> list[Operation]:
    """Writes the plot p and the plots of the last run. Returns the operations of all seeds."""
    scenario = {"scenario": 1, "name": "s", "plots": ["availability"], **scenario}
    scenario.setdefault("cluster", {"protocol": "single", "nodes": 1, "app": "kv"})
    scenario["network"] = {"default": {"latency": "uniform(1ms, 5ms)"}}
    scenario["workload"].update(clients=40, arrival="poisson", keys=1000, timeout=f"{TIMEOUT}s")
    Path("s.yaml").write_text(json.dumps(scenario))
    options = ["--vary=workload.keys=1000", f"--plot={metric} vs time name=p", "--jobs=1"]
    ordeal("sweep", "s.yaml", "--dir=.", f"--seeds=1..{seeds}", *options)
    operations: dict[tuple[int, int], Operation] = {}
    for seed in range(1, seeds + 1):
        ordeal("run", "s.yaml", f"--seed={seed}")
        for line in Path("out/latest/history.jsonl").read_text().splitlines():
            event = json.loads(line)
            if event["type"] == "invoke":
                operations[seed, event["operation"]] = (event["time"] / 1e9, math.inf)
            elif event["type"] == "ok":
                invoked = operations[seed, event["operation"]][0]
                operations[seed, event["operation"]] = (invoked, event["time"] / 1e9)
    return list(operations.values())


def check_spikes(case: str, seeds: int, rate: Any = "50/s", **rest: Any) -> None:
    """The p99 is high only near slow operations, and it is high if many of them are slow."""
    run = {"duration": "20s", "warmup": "2s", "waive": ["nemesis-never-fired"]}
    scenario = {"workload": {"rate": rate}, "run": run, **rest}
    operations = simulate(scenario, seeds, "latency_p99")
    slow = [start for start, end in operations if end - start > TIMEOUT / 2]
    line = curves("p")[0]
    smeared = hidden = shown = 0
    for time in (tenth / 10 for tenth in range(20, 200, 2)):
        value = average(line, time + 0.01, time + 0.19)
        shown += not math.isnan(value)
        smeared += value > 0.6 * TIMEOUT and all(abs(time + 0.1 - t) > 0.5 for t in slow)
        hidden += sum(time <= t < time + 0.2 for t in slow) > 5 and not value > 0.4 * TIMEOUT
    message = f"{case}: of 90 slices, {shown} are shown, {smeared} smeared and {hidden} hidden"
    expect(bool(slow) and shown >= 60 and not smeared and not hidden, message)


def check_faults(level: int) -> None:
    crash = {"at": "uniform(10s, 10050ms)", "crash": "leader", "for": "3s"}
    raft = {"protocol": "raft", "nodes": 3, "app": "kv"}
    check_spikes("sampled crash", 6, cluster=raft, faults=[crash])
    if not level:
        return
    for seeds in (2, 6, 20):
        pause = {"at": "uniform(6s, 12s)", "pause": "n1", "for": "uniform(300ms, 600ms)"}
        check_spikes(f"{seeds} scattered pauses", seeds, "100/s", faults=[pause])
    nemesis = {"every": "uniform(5s, 9s)", "for": "500ms", "choose": {"pause": 1}}
    check_spikes("nemesis", 3, "200/s", nemesis=[{**nemesis, "target": "n1", "beyond_model": True}])
    burst = [{"at": f"{at}s", "rate": f"{n}/s"} for at, n in ((0, 40), (9, 400), (9.4, 40))]
    check_spikes("overload", 2, burst, process={"service": "4ms"})


def check_rates(steps: list[tuple[int, int]], seeds: int) -> None:
    """Each step of the load is drawn at the rate that the histories have in it."""
    rate = [{"at": f"{at}s", "rate": f"{n}/s"} for at, n in steps]
    scenario = {"workload": {"rate": rate}, "run": {"duration": "50s", "warmup": "0s"}}
    operations = simulate(scenario, seeds, "throughput")
    lines: list[list[Window]] = curves("p")
    if seeds == 1:
        lines.append(run_curve("availability", "rates", 2, 1))
    for (start, _), (end, _) in zip(steps, [*steps[1:], (50, 0)]):
        truth = sum(start <= time < end for _, time in operations) / (end - start) / seeds
        for line in lines:
            drawn = average(line, start, end)
            if not truth and math.isnan(drawn):  # The plot of a run omits idle time.
                continue
            message = f"{start} to {end} s: {truth:.1f}/s is drawn as {drawn:.1f}/s"
            expect(abs(drawn - truth) <= 0.1 * truth + 0.5, message)


def main() -> None:
    level = int(sys.argv[3])
    if sys.argv[2] == "faults":
        check_faults(level)
    else:
        burst = [(0, 5), (20, 100), (22, 5)]
        dip = [(0, 20), (13, 1), (16, 20)]
        wave = [(at, 2 if at % 2 else 40) for at in (0, 1, 10, 11, 20, 21, 30, 31, 40, 41)]
        for steps in [burst, dip, wave, [(0, 0), (31, 30), (33, 0)]] if level else [burst]:
            for seeds in (1, 3) if level else (1,):
                check_rates(steps, seeds)
    sys.exit("\n".join(failures) or None)


if __name__ == "__main__":
    main()
