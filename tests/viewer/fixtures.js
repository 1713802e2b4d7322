// Runs Ordeal for the browser tests, and reads its results independently of the viewer.
"use strict";
const assert = require("assert");
const { spawnSync } = require("child_process");
const fs = require("fs");
const os = require("os");
const path = require("path");

const TREE = path.resolve(__dirname, "../..");
const ORDEAL = path.resolve(process.env.ORDEAL || "build/ordeal");
const scratch = fs.mkdtempSync(path.join(os.tmpdir(), "ordeal-viewer-"));
process.on("exit", () => fs.rmSync(scratch, { recursive: true }));
let runCount = 0;

/** Runs a line of sh in the scratch folder, with $ORDEAL and $TREE. Returns its output. */
function shell(line, status = 0) {
  const env = { ...process.env, ORDEAL, TREE, DISPLAY: "", WAYLAND_DISPLAY: "", BROWSER: "" };
  const result = spawnSync("sh", ["-c", line], { cwd: scratch, env, encoding: "utf8" });
  assert.strictEqual(result.status, status, `${line}\n${result.stdout}${result.stderr}`);
  return result.stdout;
}

/** Performs `ordeal run WORDS`, and returns the files of its result. */
function run(words, status) {
  const out = `out${++runCount}`;
  shell(`"$ORDEAL" run ${words} --no-plots --out ${out}`, status);
  const folder = fs.realpathSync(path.join(scratch, out, "latest"));
  const read = (name) => fs.readFileSync(path.join(folder, name), "utf8");
  return {
    words,
    folder,
    read,
    page: path.join(folder, "run.html"),
    verdict: JSON.parse(read("verdict.json")),
    trace: () => read("trace.jsonl").trim().split("\n").map((line) => JSON.parse(line)),
  };
}

/** Returns each node's inspectors, timers and last log entries as `--until --inspect` has them. */
function inspect({ words }, event) {
  const out = `out${++runCount}`;
  const options = `--until ${event} --inspect all --no-plots --out ${out}`;
  shell(`"$ORDEAL" run ${words} ${options}; [ $? != 2 ]`);
  const text = fs.readFileSync(path.join(scratch, out, "latest/inspect.txt"), "utf8");
  const all = (block, pattern) => Array.from(block.matchAll(pattern), (match) => match.slice(1));
  return text.trim().split("\n\n").map((block) => ({
    name: block.split(" ")[0],
    inspectors: all(block.split("\n  clock ")[0], /^ {2}(\S+) +(.*)$/gm),
    timers: all(block, /^ {2}timer .* (\d+\.\d+) s$/gm).flat(),
    entries: all(block, /^ {4}(\d+)\/(\d+) .*?(not durable)?$/gm),
  }));
}

module.exports = { TREE, inspect, run, scratch, shell };
