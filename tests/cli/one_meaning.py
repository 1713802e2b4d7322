"""The checks of test_one_meaning.c: one_meaning.py FUNCTION [ARGUMENT...], with $ORDEAL set."""

import csv
import json
import math
import os
import pathlib
import re
import statistics
import subprocess
import sys

NANOSECONDS = {"ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9}
TIME = r"(?:over )?([\d.]+)([nuµm]?s)"
DURING_P50, DURING_P99 = "period.during.latency_p50", "period.during.latency_p99"
# A metric's row in a summary, the pattern of its value there, and its column in a table.
PRINTED = {
    "availability": ("availability", r"([\d.]+)(%)", "availability"),
    "latency_p50": ("latency", f"p50 {TIME}", "p50, ms"),
    "latency_p99": ("latency", f"p99 {TIME}", "p99, ms"),
    DURING_P50: ("latency", rf"p50 [^(,]*\({TIME}", "p50 in fault, ms"),
    DURING_P99: ("latency", rf"p99 [^(,]*\({TIME}", "p99 in fault, ms"),
    "outage": ("availability", f"outage {TIME}", "outage, ms"),
    "outage_share": ("availability", r"outage.* ([\d.]+)(%)", "outage, ms"),
    "refusals": ("latency", r"([\d.]+)(%)", "refused"),
    "in_doubt_longest": ("in doubt", TIME, "in doubt, ms"),
}
COST = "messages_per_operation"
RATIOS = {"availability", "outage_share", "refusals", COST}
DIGITS = 1e-5  # The files have six significant digits.


def ordeal(*words, status=0):
    """Returns the output. Without a PATH, the command writes a plot's data but draws nothing."""
    done = subprocess.run([os.environ["ORDEAL"], *words], env={**os.environ, "PATH": ""},
                          text=True, capture_output=True, check=False)
    assert done.returncode == status, (words, done.returncode, done.stdout, done.stderr)
    return done.stdout


def assert_close(what, found, expected, rel_tol=DIGITS, abs_tol=0.0):
    assert found is expected is None or (None not in (found, expected) and math.isclose(
        found, expected, rel_tol=rel_tol, abs_tol=abs_tol)), f"{what}: {found} is not {expected}"


# ---- Readers. Each returns nanoseconds or fractions, and None for an absent value. ----

def summary_values(text):
    rows = dict(re.findall(r"^  (\S.{12}) (.*)", re.sub(r"\n {16,}", " ", text), re.M))
    rows = {label.strip(): row for label, row in rows.items()}
    values = {}
    for name, (label, pattern, _) in PRINTED.items():
        found = re.search(pattern, rows.get(label, ""))
        values[name] = found and float(found[1]) * NANOSECONDS.get(found[2], 0.01)
    return values


def table_rows(text):
    """Returns each row of the table of `compare` or `sweep`, as its cells by their headings."""
    lines = text.splitlines()
    top = next(i for i, line in enumerate(lines) if re.search(r"\bverdict  ", line))
    headings = list(re.finditer(r"\S+(?: \S+)*", lines[top]))
    rows = [{heading[0]: line[heading.start():].split("  ")[0] for heading in headings}
            for line in lines[top + 1:]]
    return rows[:next(i for i, line in enumerate(lines[top + 1:]) if "  " not in line)]


def table_values(row):
    values = {}
    for name, (_, _, heading) in PRINTED.items():
        found = re.search(r"for (\d+)%" if name == "outage_share" else r"([\d.]+)",
                          row.get(heading, ""))
        values[name] = found and float(found[1]) * (0.01 if name in RATIOS else 1e6)
    return values


def json_values(measured):
    values = {}
    for name in PRINTED.keys() - {"outage_share"}:
        found = measured
        for key in name.removeprefix("period.").replace("latency_", "latency.").split("."):
            found = found[key]
        values[name] = found and found["value"]
    return {**values, "outage_share": measured["outage"]["share"]}


def csv_rows(path):
    with open(path, encoding="utf-8") as table:
        return list(csv.DictReader(table))


def csv_value(row, name):
    field = row[name if name in RATIOS else f"{name}_ns"]
    return float(field) if field else None


def plotted(folder, name, metric):
    """Returns the points of the panel of a plot that shows the metric, by curve and then by x."""
    plots = json.loads(pathlib.Path(folder, "plots.json").read_text("utf-8"))["sweep_plots"]
    panels = next(plot["spec"] for plot in plots if plot["name"] == name).split(" and ")
    number = [panel.split()[0] for panel in panels].index(metric) + 1
    prefix = f"# panel-{number}-" if len(panels) > 1 else "# "
    data = pathlib.Path(folder, f"{name}.dat").read_text("utf-8")
    blocks = [block.strip() for block in data.split("\n\n\n")]
    labels = "".join(block for block in blocks if block.startswith(f"{prefix}text-"))
    unit = re.search(r'\((%|[nuµm]?s)\)" 90 ', labels)
    scale = NANOSECONDS.get(unit[1], 0.01) if unit else 1
    points = [(block.split("\n")[0][-2:], float(x), float(y) * scale) for block in blocks
              if block.startswith((f"{prefix}points-", f"{prefix}bounds-"))
              for x, y in re.findall(r"^([\d.e+-]+) ([\d.e+-]+) ", block, re.M)]
    return [y for _, _, y in sorted(points)]


def plot_options():
    return [word for i, name in enumerate([*PRINTED, COST])
            for word in ("--plot", f"{name} vs protocol name=m{i} table=true")]


def plot_values(folder):
    return {name: next(iter(plotted(folder, f"m{i}", name)), None)
            for i, name in enumerate([*PRINTED, COST])}


def during_values(folder, name):
    """Returns each run's value. sweep.csv has no column for a period, but a plot's table has."""
    rows = csv_rows(f"{folder}/m{list(PRINTED).index(name)}.runs.csv")
    return [csv_value(row, name) for row in rows]


# ---- One name, one value ----

def assert_printed(printed, exact):
    """A text may omit no refusals, the share of a total outage and an unchanged latency."""
    for name, value in exact.items():
        if printed[name] is not None or value is None:
            assert_close(f"printed {name}", printed[name], value, 0.005,
                         0.005 if name == "outage_share" else 0.0005 if name in RATIOS else 0)
        elif name in (DURING_P50, DURING_P99):
            assert 0.5 < value / exact[name.removeprefix("period.during.")] < 2, name
        else:
            assert value >= 0.9 if name == "outage_share" else value == 0, name


def limit(name, value, slack):
    """Returns an expectation that the value meets if `slack` is 1, and misses if it is -1."""
    if name == "availability":
        return {name: {"min": f"{100 * min(1, value - slack * DIGITS):.4f}%"}}
    if name in RATIOS:
        bound = min(value * (1 + slack * DIGITS), math.inf if name == COST else 1)
        return {"limit": {"metric": name,
                          "max": f"{bound:.7f}" if name == COST else f"{100 * bound:.7f}%"}}
    bound = f"{int(value) + slack}ns"
    if "latency" not in name:
        return {"limit": {"metric": name, "max": bound}}
    return {"latency": {name[-3:]: bound, **({"period": "during"} if "during" in name else {})}}


def assert_limits(experiment, worst, deadline):
    """`worst` has each metric's value in its worst run. A timeout is within no latency limit."""
    for slack in 1, -1:
        names = [name for name, value in worst.items()
                 if value and (slack, name, value) != (-1, "availability", 1)]
        expected = ["met" if slack > 0 and ("latency" not in name or worst[name] < deadline)
                    else "unmet" for name in names]
        limits = json.dumps([limit(name, worst[name], slack) for name in names])
        result = json.loads(ordeal("run", *experiment, "--no-plots", "--json", "--set",
                                   f"expect={limits}", status=int("unmet" in expected)))
        found = result["files"][0]["expectations"][-len(names):]
        assert [one["outcome"] for one in found] == expected, found


def run_and_compare(experiment, *flags):
    """Checks that both commands print and plot the same values. Returns the summary, these values,
    each run's own, and the deadline."""
    text = ordeal("run", *experiment, "--no-plots", *flags)
    measured = json.loads(ordeal("run", *experiment, "--no-plots", "--json", "--out", "run"))[
        "files"][0]["measurements"]
    exact = json_values(measured)
    assert exact["outage"] > 0 and exact[DURING_P99] > 0
    assert_printed(summary_values(text), exact)

    table = ordeal("compare", *experiment, "--dir", "sweep", *plot_options())
    point = json.loads(ordeal("compare", *experiment, "--no-plots", "--json"))["points"][0]
    assert_printed(table_values(table_rows(table)[0]), exact)
    compared, plots = json_values(point["measurements"]), plot_values("sweep")
    for name, value in exact.items():
        assert_close(f"{name} of compare", compared[name], value)
        assert_close(f"plotted {name}", plots[name], value)

    rows = csv_rows(next(pathlib.Path("run").glob("*/runs.csv")))
    runs = {name: during_values("sweep", name) for name in (DURING_P50, DURING_P99)}
    for name in plots.keys() - runs.keys():
        runs[name] = [csv_value(row, name) for row in rows]
        assert runs[name] == [csv_value(row, name) for row in csv_rows("sweep/sweep.csv")], name
    assert_close(f"plotted {COST}", plots[COST], statistics.median(runs[COST]))
    return text, exact, runs, measured["availability"]["deadline"]


def one_seed(*experiment):
    experiment += ("--seeds", "1..1")
    text, exact, runs, deadline = run_and_compare(experiment, "--verbose")
    metrics = json.loads(pathlib.Path("run/latest/verdict.json").read_text("utf-8"))["metrics"]
    exact[COST] = metrics[COST]
    assert_close("printed cost", float(re.search(r"cost +([\d.]+)", text)[1]), exact[COST], 0, 0.05)
    for name, value in exact.items():
        assert_close(f"{name} in the CSV file", runs[name][0], value)
        if name not in (DURING_P50, DURING_P99):
            assert_close(f"{name} in verdict.json", metrics[name], value)
    assert_limits(experiment, exact, deadline)


def several_seeds(*experiment):
    experiment += ("--seeds", "1..3")
    _, exact, runs, deadline = run_and_compare(experiment)
    runs = {name: [one for one in values if one is not None] for name, values in runs.items()}
    runs["outage"] = [one for one in runs["outage"] if one]
    for name, value in exact.items():
        if value is None:
            assert not runs[name], name
            continue
        # The other metrics are those of all runs' operations together.
        low, high = (statistics.median_low, statistics.median_high) if name in (
            "outage", "outage_share", "in_doubt_longest") else (min, max)
        assert low(runs[name]) * (1 - DIGITS) <= value <= high(runs[name]) * (1 + DIGITS), name
    assert_limits(experiment, {name: (min if name == "availability" else max)(values, default=None)
                               for name, values in runs.items()}, deadline)


# ---- Figures that once misled ----

def measurements(*words):
    return json.loads(ordeal("run", *words, "--no-plots", "--json"))["files"][0]["measurements"]


def points(*words):
    return [point["measurements"] for point in json.loads(ordeal(*words, "--json"))["points"]]


def limit_with_refusals():
    experiment = ["2pc", "--crash", "leader", "--seed", "1"]
    values = json_values(measurements(*experiment))
    assert values["refusals"] > 0.01 and values["latency_p99"] < 500e6
    limited = ["run", *experiment, "--no-plots", "--set", "expect.latency.p99=500ms"]
    remedy = re.search(r"availability: \{min: (\d+%)\}",
                       " ".join(ordeal(*limited, status=3).split()))
    ordeal(*limited, "--set", f"expect.availability.min={remedy[1]}")
    # The median leaves out more operations than were refused.
    assert values["refusals"] < 0.5
    ordeal("run", *experiment, "--no-plots", "--set", "expect.latency.p50=500ms")


def partial_outage_in_default_plots():
    experiment = ["--crash", "leader", "--nodes", "3,5", "--seeds", "1..3"]
    for command, plot in (["compare", "raft", "2pc"], "availability"), (["sweep", "2pc"], "outage"):
        rows = table_rows(ordeal(*command, *experiment, "--dir", plot))
        drawn = plotted(plot, plot, "outage")
        assert len(drawn) == len(rows) == 2 * (len(command) - 1)
        for value, row in zip(drawn, rows):
            assert_close("plotted outage", value, table_values(row)["outage"], 0.005)
        # The keys of one node are unavailable for the 3 s of its crash. Raft needs one election.
        assert all(2.5e9 < value < 3.5e9 for value in drawn[-2:]), drawn
        assert all(0 < value < 1e9 for value in drawn[:-2]), drawn
        assert all(0 < table_values(row)["outage_share"] < 0.9 for row in rows[-2:])


def too_few_operations():
    experiment = ["raft", "--crash", "leader", "--rate", "2/s"]
    outage = measurements(*experiment)["outage"]
    assert outage["too_few"] and outage["value"] is None
    assert "too few" in ordeal("run", *experiment, "--no-plots")
    assert table_rows(ordeal("compare", *experiment, "--no-plots"))[0]["outage, ms"] == "too few"
    ordeal("run", *experiment, "--no-plots", "--set", "expect=[limit: {metric: outage, max: 1h}]",
           status=3)


def slow_leader():
    experiment = ["compare", "raft", "--seeds", "1..3", "--dir", "slow",
                  "--set", "faults=[{at: 4s, delay: leader <-> rest, by: 30ms, for: 3s}]",
                  "--vary", "faults.1.by=30ms,100ms,300ms"]
    exact = [json_values(point) for point in points(*experiment, "--no-plots")]
    # Only the longest delay exceeds the election timeout, and so interrupts the service.
    assert exact[0]["outage"] == exact[1]["outage"] == 0 < exact[2]["outage"] < 1e9, exact
    # An operation needs a round trip between the leader and a follower.
    assert exact[0][DURING_P50] > 60e6 and exact[1][DURING_P50] > 200e6, exact
    rows = table_rows(ordeal(*experiment))
    for values, row, drawn in zip(exact, rows, plotted("slow", "latency", DURING_P50), strict=True):
        assert_printed(table_values(row), values)
        assert_close("plotted latency", drawn, values[DURING_P50])


def open_wait():
    experiment = ["2pc", "--crash", "coordinator@4s..end", "--until", "9s", "--seed", "1"]
    wait = measurements(*experiment)["in_doubt_longest"]
    assert wait["at_least"] and 4.5e9 < wait["value"] < 5.1e9, wait
    text = ordeal("run", *experiment, "--no-plots")
    assert_close("printed wait", summary_values(text)["in_doubt_longest"], wait["value"], 0.005)
    assert re.search(r"in doubt .* over \d", text)


def open_outage():
    """An outage that lasts until the end misses a shorter limit, and meets no longer one."""
    for bound, status in ("500ms", 1), ("1h", 3):
        ordeal("run", "raft", "--crash", "n1+n2@2s..end", "--duration", "4s", "--seed", "1",
               "--no-plots", "--set", f"expect=[limit: {{metric: outage, max: {bound}}}]",
               status=status)


def crashed_version():
    """new.so crashes in every seed before the fault of crash.yaml, which old.so goes through."""
    experiment = ["compare", "crash.yaml", "--base", "./old.so", "--dir", "crash"]
    result = json.loads(ordeal(*experiment, "--no-plots", "--json", status=1))
    base, new = result["points"]
    assert base["truncated_runs"] == 0 and base["measurements"]["availability"]["value"] < 1
    assert new["truncated_runs"] == new["runs"] and new["measurements"]["availability"] is None
    assert all(metric["change"] is None for metric in result["changes"][0]["metrics"].values())
    text = ordeal(*experiment, "--plot", "availability vs protocol name=shown", status=1)
    verdict = text[text.rindex("FAIL"):]
    assert verdict.index(result["failures"][0]["finding"]) < verdict.index("differ"), verdict
    assert "availability" not in verdict and "latency" not in verdict, verdict
    assert set(table_values(table_rows(text)[1]).values()) == {None}
    drawn, = plotted("crash", "shown", "availability")
    assert_close("plotted availability", drawn, base["measurements"]["availability"]["value"])


csv.field_size_limit(sys.maxsize)
globals()[sys.argv[1]](*sys.argv[2:])
