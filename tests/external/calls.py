"""Tests the output of `ordeal explain --calls` with the real SDKs.

    calls.py ORDEAL write LANGUAGE    prints a program that makes every call at its boot
    calls.py ORDEAL check FLAG...     runs it, and compares each field in the trace with its meaning
"""

import json
import re
import subprocess
import sys
from pathlib import Path
from string import Template

# The variables of the calls. The arguments of one call differ, so that a wrong order shows.
VARIABLES = dict(term=5, candidate=1, follower=2, leader=1, holder=2, index=0, leads=1, nanos=900,
                 request=65536, first=3, last=4, slot=3, ballot=7, transaction=9, participants=3,
                 vote=1, key=6, exclusive=1, commit=1, entry=1)
FIELDS = dict(term=5, candidate="n2", follower="n3", leader="n2", holder="n3", index=0,
              remaining_ns=900, operation=1, first_slot=3, last_slot=4, slot=3, ballot=7,
              transaction=9, participants=["n1", "n2"], vote=1, pending_voters=[], key=6,
              exclusive=True, commit=True, unilateral=False, successors_wait=False)
EXCEPTIONS = {"commit-advanced": {"leader": True}, "appended": {"index": 1},
              "truncated": {"index": 1}}

# For each language: the declaration of a variable, and the program.
PROGRAMS = {
    "c": ("uint64_t {} = {};", """#include "sim/ordeal.h"
static void boot(struct env *env, void *state, enum boot how) {
    const char *command = "abc";
    size_t size = 3;
    $body
}
static void on_request(struct env *env, void *state, const struct request *request) {}
static nanoseconds patience(const void *options) { return 1000000000; }
const struct protocol ordeal_protocol = {ORDEAL_VERSION, sizeof(struct protocol), .name = "calls",
    .state_size = 8, .patience = patience, .boot = boot, .request = on_request,
    .observes = (const unsigned[]){$names, OBSERVATION_COUNT}};"""),
    "python": ("{} = {}", """import ordeal
def boot(self, disk, command=b"abc"):
    $body
class Calls(ordeal.Node):
    on_boot = boot
    def on_request(self, request): pass
ordeal.serve(ordeal.Protocol("calls", 10**9, observes=[$names]), Calls)"""),
    "wire": ("{} = {}", """import json, os
def boot(command_base64="YWJj"):
    $body
hello = {"version": 1, "name": "calls", "timeout": 10**9, "observes": [$names]}
for line in os.fdopen(3):
    reply = {"hello": hello, "boot": list(boot())}.get(json.loads(line)["event"], [])
    os.write(4, json.dumps(reply).encode() + b"\\n")"""),
    "go": ("var {} uint64 = {}", """package main
import "ordeal.invalid/ordeal"
type calls struct{ ordeal.Node }
func (calls) OnRequest(ordeal.Request) {}
func boot(env *ordeal.Env, _ ordeal.Boot) ordeal.Node {
    command := []byte("abc")
    $body
    return calls{}
}
func main() {
    ordeal.Serve(ordeal.Protocol{Name: "calls", Timeout: 1e9, Observes: []string{$names}}, boot)
}"""),
    "rust": ("let {}: u64 = {};", """use ordeal::*;
struct Calls;
impl Node for Calls {
  fn boot(env: &mut Env, _: Boot) -> Self {
    let command = b"abc";
    $body
    Calls
  }
  fn on_request(&mut self, _: &mut Env, _: Request) {}
}
ordeal::library!(main);
fn main() {
    let timeout = std::time::Duration::from_secs(1);
    serve::<Calls>(&Protocol {name: "calls", timeout, observes: &[$names], ..Protocol::default()});
}"""),
    "java": ("long {} = {};", """import ordeal.*;
public final class Replica implements Node {
  Replica(Env env, Boot disk) {
    byte[] command = {'a', 'b', 'c'};
    $body
  }
  public void onRequest(Request request) {}
  public void onMessage(Message message) {}
  public void onTimer(String name, long key) {}
  public static void main(String[] args) {
    Protocol protocol = new Protocol("calls", java.time.Duration.ofSeconds(1));
    Ordeal.serve(args, protocol.observes($names), Replica::new);
  }
}"""),
}


def explain(ordeal: str, language: str) -> str:
    return subprocess.check_output([ordeal, "explain", "--calls", language], text=True)


def names(ordeal: str) -> list[str]:
    return re.findall(r"SAW_(\w+)", explain(ordeal, "c"))


def write(ordeal: str, language: str) -> None:
    variable, program = PROGRAMS[language]
    lines = [variable.format(*item) for item in VARIABLES.items()]
    lines += explain(ordeal, language).replace("\n{", "\nyield {").splitlines()
    listed = [f"SAW_{name}" if language == "c" else f'"{name.lower()}"' for name in names(ordeal)]
    print(Template(program).substitute(body="\n    ".join(lines), names=", ".join(listed)))


def check(ordeal: str, flags: list[str]) -> None:
    Path("calls.yaml").write_text(
        "scenario: 1\nname: calls\ncluster: {protocol: calls, nodes: 3, app: register}\n"
        "run: {duration: 1ms}\n")
    # The calls describe no legal execution, so a checker ends the run after the boot.
    subprocess.run([ordeal, "run", "calls.yaml", "--seed", "1", "--jobs", "1", "--no-plots",
                    "--trace", *flags], check=False)
    trace = map(json.loads, Path("out/latest/trace.jsonl").read_text().splitlines())
    seen = [line for line in trace if line.get("kind") == "observation" and line["node"] == "n1"]
    assert seen and [line["type"].upper().replace("-", "_") for line in seen] == names(ordeal), seen
    for line in seen:
        expected = dict(FIELDS, **EXCEPTIONS.get(line["type"], {}))
        assert all(str(value) == str(expected[key]) for key, value in line["fields"].items()), line
        has_command = line["type"] in ("proposed", "accepted", "chosen")
        assert ("abc" in line.get("value", "")) == has_command, line


if sys.argv[2] == "write":
    write(sys.argv[1], sys.argv[3])
else:
    check(sys.argv[1], sys.argv[3:])
