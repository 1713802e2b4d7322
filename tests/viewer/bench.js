// Measures the size and the opening time of run.html, for `make bench`. The argument is the table
// to append to. BENCH_SLOWNESS scales the limits on time.
"use strict";
const fs = require("fs");
const { Browser } = require("./browser.js");
const { run, shell } = require("./fixtures.js");

const ROUNDS = 5;
const CASES = [
  { name: "viewer.10k", events: 1e4, megabytes: 1, seconds: 1 },
  { name: "viewer.1m", events: 1e6, megabytes: Infinity, seconds: 5 },
];
const table = process.argv[2];
const slowness = Number(process.env.BENCH_SLOWNESS || 1);

function report(name, value, unit, limit = Infinity) {
  console.log(`${name.padEnd(32)} ${value.toFixed(2).padStart(16)}  ${unit}`);
  fs.appendFileSync(table, `${name}\t${value.toFixed(2)}\t${unit}\n`);
  if (value <= limit) return;
  console.error(`${name}: above the limit of ${limit} ${unit}`);
  process.exitCode = 1;
}

async function measure(page, { name, events, megabytes, seconds }) {
  const result = run("raft/calm --seed 1 --set run.duration=3600s --set run.heal=null " +
    `--set 'expect=[safe]' --until ${events} --trace`, 0);
  if (result.verdict.events !== events) throw new Error(`${name}: the run ended early`);
  const start = Date.now();
  shell(`"$ORDEAL" report ${result.folder} --viewer`);
  report(`${name}.write`, (Date.now() - start) / 1000, "s");
  report(`${name}.size`, fs.statSync(result.page).size / 1e6, "MB", megabytes);
  let best = Infinity;
  for (let round = 0; round < ROUNDS; round++) best = Math.min(best, await page.open(result.page));
  report(`${name}.open`, best / 1000, "s", seconds * slowness);
}

async function main() {
  const page = await Browser.start();
  try {
    for (const one of CASES) await measure(page, one);
    if (page.problems.length) throw new Error(page.problems.join("\n"));
  } finally {
    await page.close();
  }
}

main();
