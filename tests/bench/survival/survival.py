#!/usr/bin/env python3
"""Measures whether saved findings still fail after unrelated edits, and pass after the fix.

Usage, from the top of the source tree: survival.py ORDEAL plugins|raftkv. SURVIVAL_SEED sets the
first seed and selects other bugs. If SURVIVAL_FOLDER is set, builds and findings stay in that
folder, and are used again. BENCH_SLOWNESS scales the limits on time.
"""

import json
import os
import re
import statistics
import subprocess
import sys
import tempfile
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import NamedTuple

ROOT = Path.cwd()
HERE = ROOT / "tests/bench/survival"
ORDEAL = os.path.abspath(sys.argv[1])
SLOWNESS = float(os.environ.get("BENCH_SLOWNESS", "1"))
SEED = int(os.environ.get("SURVIVAL_SEED", "1"))
CC = ["cc", "-O1", "-fPIC", "-I.", f"-I{ROOT}"]

# Substitutions in the sources, each of which must match.
Edit = list[tuple[str, str | Callable[[re.Match[str]], str]]]


class Replay(NamedTuple):
    good: bool
    seconds: float  # CPU time.
    stage: str  # The kind of run that has decided.


def at_boot(statement: str) -> Edit:
    head = "static void boot(struct env *env, void *s, enum boot b)"
    wrapper = rf"{head} {{ \2(env, s, b); {statement}; }}"
    return [(r"(?s)(\nconst struct protocol .*?\.boot = )(\w+)", wrapper + r"\1boot")]


def new_timer(handler: str) -> Edit:
    return [
        (FIRST_TIMERS, r"\1STATISTICS, \2, \3"),
        (r"\[(ELECTION|COORDINATE)\] = {", rf'{{"statistics", {handler}}}, \g<0>'),
    ]


FIRST_MESSAGES = r"(enum {\s*)(REQUEST_VOTE|PREPARE|EXECUTE),\s*(\w+)"
FIRST_TIMERS = r"(enum { )(ELECTION|COORDINATE), (\w+)"
LAST_TIMER = r"on_heartbeat_due},|paxos_on_beat},|(\(PING_TIMER\)),"
NEW_MESSAGE: Edit = [
    (FIRST_MESSAGES, r"\1GOSSIP, \2, \3"),
    (
        r"\[(REQUEST_VOTE|PREPARE)\] = {",
        r'[GOSSIP] = {.name = "Gossip", .handle = on_gossip}, \g<0>',
    ),
]
ARM_AT_BOOT = at_boot("on_statistics(env, s, 0)")
PLUGIN_EDITS: dict[str, Edit] = {
    "enums": [
        (FIRST_MESSAGES, r"\1\3, \2"),
        (FIRST_TIMERS, r"\1\3, \2"),
        (LAST_TIMER, lambda old: old[0] + (" [3] =" if old[1] else " [2] =")),
    ],
    "timer": ARM_AT_BOOT + new_timer("on_statistics"),
    "message": ARM_AT_BOOT + new_timer("send_gossip") + NEW_MESSAGE,
    # Multi-Paxos would take any new cell for a slot, so the write drops one.
    "boot_write": at_boot("env_cell_drop(env, UINT64_MAX - 1, UINT64_MAX - 1)"),
    "longer": [(r"env_arm\(", "arm_scaled(107, ")],
    "shorter": [(r"env_arm\((?!env, ELECTION)", "arm_scaled(80, ")],
    "defaults": [
        (
            r'((pre_vote|thrifty|presumes), OPT_\w+, )"\w+"',
            lambda old: old[1] + ('"commit"' if old[2] == "presumes" else '"true"'),
        ),
        (r'"(150|100)ms\.\.(\d+)ms"', '"200ms..400ms"'),
    ],
    "campaign": at_boot("campaign_at_once(env, b, ELECTION)"),
    # A node collects requests for 1 ms.
    "batch": new_timer("flush")
    + [
        (r"(?s)(\nstruct (raft|multipaxos|commit_node) {.*?)\n};", r"\1\nstruct held *held;\n};"),
        (
            r'(?s)^(.*#include "[^\n]*\n)'
            r"(.*state_size = sizeof\(struct (\w+).*?\.request = )(\w+)",
            r"\1static void hold(struct env *env, void *s, const struct request *r)"
            r"{ hold_request(env, &((struct \3 *)s)->held, r); }"
            r"static void flush(struct env *env, void *s, uint64_t key)"
            r"{ flush_batch(env, s, &((struct \3 *)s)->held, \4); }\2hold",
        ),
    ],
    # A Raft leader appends at once, and replicates after 1 ms.
    "late_replication": [
        (r"\tbool extended;", r"bool flush_due; \g<0>"),
        (
            r"if \(!env_buggify\(env, LATE_REPLICATION\)\)\s*raft_replicate_to_all\(env, raft\);",
            "if (!raft->flush_due) env_arm(env, HEARTBEAT, 1, 1000000, 1000000);"
            "raft->flush_due = true;",
        ),
        (
            r"(on_heartbeat_due\([^)]*\)\n{[^}]*?)\(void\)key;",
            r"\1if (key) { raft->flush_due = false;"
            "if (raft->role == LEADER) raft_replicate_to_all(env, raft); return; }",
        ),
    ],
}
INAPPLICABLE = {"multipaxos": ["late_replication"], "twopc": ["campaign", "late_replication"]}
SERVER_BUGS: dict[str, Edit] = {
    "local-reads": [(r"a\.localReads && ", "")],
    "empty-restore": [(r"s\.values = values", "s.values = map[string]string{}")],
}
START = r"flag\.Parse\(\)"
READY_LINE: Edit = [
    (START, r'\g<0>; println("raftkv is ready")'),
    ("  ports:", r"  ready: raftkv is ready\n\g<0>"),
]
SERVER_EDITS: dict[str, Edit] = {
    "random": [('"io/fs"', '"io/fs"; "math/rand"'), (START, r"\g<0>; rand.Int63()")],
    "ticker": [(START, r"\g<0>; go func() { for range time.Tick(170e6) {} }()")],
    "log": [(r"c := command", r"println(r.Method); \g<0>")],
    "boot_write": [(START, r'\g<0>; os.WriteFile("id", []byte("1"), 0o600); syncFiles("id")')],
    "timeout": [(r"= 500 \*", "= 535 *")],
    # These two also change the scenario.
    "flag": [('"peers"', '"members"'), ("--peers", "--members")],
    "ready": [("raftkv is ready", "accepting clients")],
}


def copy_edited(source: Path, target: Path, substitutions: Edit) -> set[str]:
    """Copies a file or the files of a folder, and returns the patterns that matched."""
    matched: set[str] = set()
    target.mkdir(parents=True, exist_ok=True)
    for path in source.iterdir() if source.is_dir() else [source]:
        text = path.read_text()
        for pattern, replacement in substitutions:
            text, count = re.subn(pattern, replacement, text)
            matched |= {pattern} if count else set()
        (target / path.name).write_text(text)
    return matched


def build_plugin(protocol: str, bug: int, edit: str) -> None:
    """`bug` is an index into the protocol's table, or -1."""
    folder = Path(f"{protocol}-{edit}")
    if not (folder / "all.o").exists():
        substitutions = PLUGIN_EDITS.get(edit, []) + [
            (
                rf'(?s)protocol {protocol}_protocol(.*?)"{protocol}"',
                r'protocol ordeal_protocol\1"edited"',
            )
        ]
        parts = [f"protocols/{name}" for name in (protocol, "common")]
        matched = set().union(
            *(copy_edited(ROOT / part, folder / part, substitutions) for part in parts)
        )
        assert len(matched) == len(substitutions), f"{edit} does not apply to {protocol}"
        sources = [path.relative_to(folder) for path in sorted(folder.rglob("*.c"))]
        include = ["-include", HERE / "edits.h"]
        subprocess.run([*CC, *include, "-r", "-o", "all.o", *sources], cwd=folder, check=True)
    Path("bug.c").write_text(f"const unsigned planted_bug = {bug};\n")
    subprocess.run([*CC, "-shared", "-o", "edited.so", "bug.c", folder / "all.o"], check=True)


def build_server(edit: Edit) -> None:
    substitutions = READY_LINE + edit
    matched = copy_edited(ROOT / "protocols/servers/raftkv", Path("raftkv"), substitutions)
    matched |= copy_edited(ROOT / "scenarios/servers/raftkv.yaml", Path(), substitutions)
    assert matched == {pattern for pattern, _ in substitutions}, "an edit does not change raftkv"
    env = dict(os.environ, GO111MODULE="off", GOPATH="/usr/share/gocode", CGO_ENABLED="0")
    subprocess.run(
        ["go", "build", "-o", "../build/servers/raftkv"], cwd="raftkv", env=env, check=True
    )


def ordeal(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run([ORDEAL, *arguments], capture_output=True, text=True, check=False)


def find(name: str, seed: int, *system: str) -> Path | None:
    """Returns the first violation that default fuzzing saves, or None."""
    folder = Path(f"found/{name}-{seed}")
    if not folder.exists():
        ordeal("fuzz", *system, f"--seed={seed}00000", "--fail-fast", "--found", folder, "--jobs=1")
        folder.mkdir(parents=True, exist_ok=True)
    return next(
        (path for path in sorted(folder.glob("*.yaml")) if "-unknown-" not in path.name), None
    )


def replay(path: Path, label: str, status: int) -> Replay:
    before = sum(os.times()[2:4])
    result = ordeal("run", path, "--no-plots", "--jobs=1", "--json")
    finding = re.findall("# Finding: (.*)", path.read_text())[0]
    if result.returncode != status:
        print(f"  {path}: status {result.returncode} after the edit `{label}`", flush=True)
    tried = json.loads(result.stdout)["files"][0].get("nearby", {})
    stages = {
        "other ID": result.returncode == 1 and finding not in result.stdout,
        "fresh": tried.get("fresh_runs"),
        "original": tried.get("original_runs"),
        "nearby": tried,
    }
    stage = next((name for name, applies in stages.items() if applies), "recorded")
    return Replay(result.returncode == status, sum(os.times()[2:4]) - before, stage)


def report(name: str, value: float, unit: str, good: bool) -> bool:
    print(f"{name:32} {value:16.2f}  {unit}{'' if good else '  BEYOND THE LIMIT'}", flush=True)
    return good


def report_share(name: str, replays: list[Replay], least: int) -> bool:
    share = 100 * statistics.mean(good for good, _, _ in replays)
    stages = Counter(stage for good, _, stage in replays if good).most_common()
    unit = f"% of {len(replays)} replays: " + ", ".join(f"{n} {stage}" for stage, n in stages)
    return report(name, share, unit, share >= least)


def report_cost(name: str, replays: list[Replay], limit: float) -> bool:
    median = statistics.median(seconds for _, seconds, _ in replays)
    return report(name, median, "CPU seconds on fixed code (median)", median < limit * SLOWNESS)


def measure_plugins() -> list[bool]:
    """Takes every third planted bug that 3,000 runs find. They are strict, as in the templates."""
    bugs = re.findall(
        r"^\s*(raft|multipaxos|twopc)\.([a-z-]+)", ordeal("list", "bugs").stdout, re.M
    )
    replays = {edit: [] for edit in PLUGIN_EDITS}
    fixed = []
    for protocol, bug in bugs[SEED % 3::3]:
        index = [name for of, name in bugs if of == protocol].index(bug)
        build_plugin(protocol, index, "none")
        flags = "--plugin=./edited.so", "--runs=3000", "--set=run.strict=true"
        path = find(f"{protocol}.{bug}", SEED, *flags)
        if not path:
            print(f"  {protocol}.{bug} was not found", flush=True)
            continue
        edits = [edit for edit in PLUGIN_EDITS if edit not in INAPPLICABLE.get(protocol, [])]
        for edit in edits:
            build_plugin(protocol, index, edit)
            replays[edit].append(replay(path, edit, 1))
        for edit in "none", edits[len(fixed) // 2 % len(edits)]:
            build_plugin(protocol, -1, edit)
            fixed.append(replay(path, f"{edit}, fixed", 0))
    return [
        *(
            report_share(f"survival.plugins.{edit}", results, 95)
            for edit, results in replays.items()
        ),
        report_share("survival.plugins.fixed", fixed, 100),
        report("survival.plugins.findings", len(fixed) / 2, "bugs", len(fixed) >= 2 * 33),
        report_cost("survival.plugins.cost", fixed, 2),
    ]


def measure_server() -> list[bool]:
    """Takes two findings of each bug."""
    edited, fixed = [], []
    for bug, mistake in SERVER_BUGS.items():
        build_server(mistake)
        paths = [find(bug, seed, "raftkv.yaml", "--runs=1000") for seed in (SEED, SEED + 1)]
        assert all(paths), f"{bug} was not found"
        for edit, substitutions in SERVER_EDITS.items():
            build_server(mistake + substitutions)
            edited += [replay(path, edit, 1) for path in paths]
        build_server(SERVER_EDITS["flag"] + SERVER_EDITS["ready"])
        fixed += [replay(path, "fixed", 0) for path in paths]
    return [
        report_share("survival.raftkv", edited, 95),
        report_share("survival.raftkv.fixed", fixed, 100),
        report_cost("survival.raftkv.cost", fixed, 240),
    ]


def main() -> None:
    measure = {"plugins": measure_plugins, "raftkv": measure_server}[sys.argv[2]]
    with tempfile.TemporaryDirectory() as folder:
        os.chdir(os.environ.get("SURVIVAL_FOLDER", folder))
        results = measure()
    sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
