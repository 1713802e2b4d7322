// The viewer's tests in Chromium. They share one browser; a console error fails the current test.
// $ORDEAL is the command, and $ONLY_TEST selects tests by a part of their names.
"use strict";
const assert = require("assert");
const fs = require("fs");
const path = require("path");
const { Browser } = require("./browser.js");
const { TREE, inspect, run, scratch, shell } = require("./fixtures.js");

const EXAMPLES = '"$TREE"/reports/viewer/examples';
const STALE_READ = "raft/majority-partition --bug raft.serves-stale-reads --seed 1";
const tests = new Map();

async function currentEvent(page) {
  return Number((await page.text("#current h2")).replace("Event ", ""));
}

async function search(page, text) {
  await page.press("/");
  await page.type(text);
  await page.press("Enter", "Escape");
}

/** Compares the page after an event with the simulator's own inspection. */
async function assertStateMatches(page, result, event) {
  await search(page, `#${event}`);
  assert.strictEqual(await currentEvent(page), event);
  const shown = await page.evaluate(() => {
    const all = (query, read) => Array.from(document.querySelectorAll(query), read);
    const nodeOf = (element) => element.closest("[data-node]").dataset.node;
    return {
      values: all("td[data-name]", (td) =>
        `${nodeOf(td)} ${td.dataset.name} ${td.lastChild.innerText}`),
      timers: all("[data-due]", (one) => [nodeOf(one), Number(one.dataset.due)]),
      entries: all(".cell[title^=Index]", (cell) => [nodeOf(cell), cell.title]),
    };
  });
  let compared = 0;
  for (const { name, inspectors, timers, entries } of inspect(result, event)) {
    const own = (list) => list.filter(([node]) => node === name).map(([, value]) => value);
    const due = own(shown.timers).map((time) => (Math.floor(time / 1e3) / 1e6).toFixed(6));
    for (const [inspector, value] of inspectors) {
      const expected = `${name} ${inspector} ${value}`;
      assert(shown.values.includes(expected), expected);
      compared++;
    }
    assert.deepStrictEqual(due, timers.sort((a, b) => a - b).slice(0, 4), `timers of ${name}`);
    entries.forEach(([index, term, volatile], i) => {
      const title = own(shown.entries).find((one) => one.startsWith(`Index ${index},`));
      assert(title || i < entries.length - 1, `${name} shows its last entry`);
      if (!title) return;
      assert.strictEqual(title.split("\n")[0], `Index ${index}, term ${term}`);
      assert.strictEqual(title.includes("not durable"), Boolean(volatile), title);
    });
  }
  assert(compared > 0);
}

/** Runs the command that an element shows. Returns the folder of its page. */
async function runShown(page, selector) {
  const [command] = await page.texts(`${selector} .copyable code`);
  const printed = shell(`ordeal() { "$ORDEAL" "$@"; }; ${command}`).trim().replace("viewer: ", "");
  return path.dirname(path.resolve(scratch, printed));
}

function recordsOf(folder, kind) {
  return fs.readFileSync(path.join(folder, "trace.jsonl"), "utf8").trim().split("\n")
    .map((line) => JSON.parse(line)).filter((record) => record.kind === kind);
}

async function messagesInView(page) {
  await page.painted();
  const text = (await page.text("#density")).replace(/,/g, "");
  return Number(/(\d+) messages? (are|in view)/.exec(text)[1]);
}

tests.set("Raft: the page opens at the violation, steps and searches", async (page) => {
  const result = run(`${EXAMPLES}/figure-8.yaml`, 0);
  const { violation, replay } = result.verdict;
  const elections = result.trace().filter((record) => record.type === "leader-elected");
  await page.open(result.page);
  assert.match(await page.text("#title"), /^Violated leader-completeness figure-8, seed 1/);
  assert.strictEqual(await page.text("#message"), violation.sentence);
  assert.strictEqual(await page.text("#command code"), replay);
  assert.strictEqual(await currentEvent(page), violation.event);
  assert.deepStrictEqual(await page.texts("#why .facts .when"), violation.facts.map((fact) =>
    `#${fact.event} · ${(fact.time / 1e9).toFixed(6)} s`));
  assert.match((await page.texts("#why .subject")).join(), /Story of entry[^]*n1 appended/i);
  assert.deepStrictEqual(
    (await page.texts("#why .steps .when")).map((text) => parseInt(text.slice(1))),
    result.verdict.story.steps.map((step) => step.event));
  assert.strictEqual((await page.texts("#why h2"))[0].toLowerCase(), "decisive steps");
  assert.deepStrictEqual(
    (await page.texts("#why .decisive .when")).map((text) => parseInt(text.slice(1))),
    result.verdict.story.rows.map((row) => row.event));
  assert.match(await page.text("#why .chain"), /n\d → n5 RequestVoteReply[^]*n5 timer election/);
  await page.press("ArrowLeft");
  assert.strictEqual(await currentEvent(page), violation.event - 1);
  await page.press("Home", "ArrowRight");
  assert.strictEqual(await page.text("#current h3"), "n1 timer election fires");
  assert((await page.texts(".state td.changed")).includes("followercandidate"));
  await search(page, "leader-elected");
  assert.strictEqual(await page.text("#match-count"), `${elections.length} matches`);
  assert.strictEqual(await currentEvent(page), elections[0].event);
  await page.press("n", "n", "N");
  assert.strictEqual(await currentEvent(page), elections[1].event);
  await page.press("c");
  assert.match(await page.text("#current li.sent"), /→ n5 RequestVoteReply/);
  await page.press("v");
  assert.strictEqual(await currentEvent(page), violation.event);
  await page.until((event) => location.hash.startsWith(`#event=${event}&`), violation.event);
  for (const { event } of [...elections.slice(0, 3), violation.facts[0]]) {
    await assertStateMatches(page, result, event);
  }
  await page.press("Home", " ");
  await page.until(() => document.querySelector("#current h2").textContent !== "Event 1");
  await page.press(" ");
  assert.strictEqual(await page.text("#play"), "Play");
});

tests.set("the commands drop that message and crash that node", async (page) => {
  const result = run(`${EXAMPLES}/election.yaml --trace`, 0);
  shell(`"$ORDEAL" report ${result.folder} --viewer`);
  const isMessage = (record) => record.type === "AppendEntries" && record.to === "n2";
  const message = result.trace().filter(isMessage)[2];
  await page.open(`${result.page}#event=${message.event}`);
  await page.press("+", "+", "+", "+", "ArrowLeft");
  await search(page, `#${message.event}`);
  await page.painted();
  const { x, y, width } = await page.box("#diagram");
  const column = x + (width + 62) / 2 - 12;
  let row = y;
  do await page.mouse("mouseMoved", column, (row += 6));
  while (row < y + 200 && (await page.text("#tooltip b")) !== "n1 → n2 AppendEntries");
  await page.clickAt(column, row);
  const lost = recordsOf(await runShown(page, ".line.selected"), "lost");
  assert.deepStrictEqual(lost.map((one) => [one.sent, one.to]), [[message.sent, "n2"]]);
  await page.click(".state th:last-child .node");
  const [crashed] = recordsOf(await runShown(page, ".line.selected"), "crash");
  assert.strictEqual(crashed.node, "n3");
  assert(crashed.event > message.event && crashed.time - message.time <= 1e7 + 1);
});

tests.set("a changed run stays short, keeps its faults and opens at the loss", async (page) => {
  let folder = path.dirname(shell("\"$ORDEAL\" view 2pc --out \"$PWD/it's short\"").trim());
  const [end] = recordsOf(folder, "end");
  for (const [earlier, type] of ["Decision", "Vote"].entries()) {
    const message = recordsOf(folder, "deliver").find((record) => record.type === type);
    await page.open(`${folder}/run.html#event=${message.event}`);
    folder = await runShown(page, "#current");
    await page.open(`${folder}/run.html`);
    assert.strictEqual(await page.text("#current h3"),
      `${message.from} → ${message.to} ${type} (lost)`);
    assert(recordsOf(folder, "end")[0].event < 2 * end.event);
    const scenario = fs.readFileSync(`${folder}/scenario.yaml`, "utf8");
    assert.strictEqual(scenario.match(/choice: loss/g).length, earlier + 1);
  }
  fs.copyFileSync(`${folder}/scenario.yaml`, `${scratch}/scenario.yaml`);
  assert.deepStrictEqual(recordsOf(await runShown(page, "#about"), "end"),
    recordsOf(folder, "end"));
  await openPassing(page, "raft --crash n1@100ms..200ms --until 300ms --seed 1");
  await page.click(".state th:last-child .node");
  assert.deepStrictEqual(recordsOf(await runShown(page, ".line.selected"), "crash")
    .map((record) => record.node), ["n3", "n1"]);
});

tests.set("a stale read is in view, and the search finds the story's words", async (page) => {
  const result = run(STALE_READ, 1);
  const { rows } = result.verdict.story;
  const count = async (query) => {
    await search(page, query);
    return parseInt(await page.text("#match-count"));
  };
  await page.open(result.page);
  assert.strictEqual(await currentEvent(page), rows.findLast((row) => row.cited).event);
  assert(await page.evaluate(() => {
    const box = (query) => document.querySelector(query).getBoundingClientRect();
    const [item, pane] = [box(".decisive [aria-current=true]"), box("#why")];
    return item.top >= pane.top && item.bottom <= pane.bottom;
  }));
  for (const { text } of rows) assert(await count(`"${text}"`) > 0, text);
  // The story's words also find the same action on an entry that is not in the story.
  const [verb] = /\w+ entry/.exec(rows.find((row) => row.cited).text);
  assert(await count(`"${verb} 1"`) > 0, verb);
  const late = result.trace().find((record) => record.event > 25000 && record.operation);
  assert.strictEqual(await count(`"operation ${late.operation}"`), 0);
  assert.match(await page.text("#match-count"), /0 to 20,000/);
  await page.open(`${await runShown(page, "#window-note")}/run.html`);
  assert(await count(`"operation ${late.operation}"`) > 0);
});

tests.set("2PC: the state, transactions and violation are shown", async (page) => {
  const result = run("zoo/twopc-commits-without-all", 0);
  const vote = result.trace().find((record) => record.type === "txn-voted");
  const facts = result.verdict.violation.facts;
  await page.open(`${result.page}#event=${vote.event}`);
  assert.strictEqual(await currentEvent(page), vote.event);
  assert.match(await page.text(`.strip [data-node=${vote.node}] .changed`), /^(yes|no|read)$/);
  await page.press("ArrowRight", "ArrowLeft");
  await search(page, "txn-decided commit=true");
  assert.match(await page.text("#current"), /txn-decided transaction=\d+ commit=true/);
  const single = { words: `${result.words} --seed ${result.verdict.seed}` };
  await assertStateMatches(page, single, vote.event);
  await page.click("#failure");
  assert.strictEqual(await currentEvent(page), Math.max(...facts.map((fact) => fact.event)));
});

tests.set("a count of one has a singular noun", async (page) => {
  const result = run("raft/calm --seed 1 --until 1 --trace", 0);
  shell(`"$ORDEAL" report ${result.folder} --viewer`);
  await page.open(result.page);
  assert.match(await page.text("body"), /Length\s*1 event, /);
});

tests.set("2PC: enumerations have names, and messages in flight are shown", async (page) => {
  const result = run("zoo/twopc-commits-without-all", 0);
  const trace = result.trace();
  const goToFirst = (accepts) => search(page, `#${trace.find(accepts).event}`);
  await page.open(result.page);
  await goToFirst((one) => one.kind === "deliver" && one.type === "Execute" && one.entries);
  assert.match(await page.text("#current .detail"), /entries=\[a command\]/);
  await goToFirst((one) => one.kind === "deliver" && one.type === "Executed");
  assert.match(await page.text("#current .detail"), /how=(done|not-allowed|gave-up)/);
  await goToFirst((one) => one.kind === "deliver" && one.type === "Vote");
  assert.match(await page.text("#current .detail"), /vote=(yes|no|read-only)/);
  const flying = trace[trace.length - 1].in_flight;
  await search(page, `#${flying[0].sent}`);
  assert.match(await page.text("#current"), /sends .* \(in flight\)/);
  await page.press("0");
  await page.painted();
  assert((await page.text("#density")).includes(`Dotted: ${flying.length} still in flight`));
});

tests.set("Paxos: the cause follows the chain, and the legend has the colors", async (page) => {
  const result = run("zoo/67-accepts-without-promise", 0);
  const looks = (query) => page.evaluate((selector) =>
    Array.from(document.querySelectorAll(selector), (one) => getComputedStyle(one).background),
  query);
  await page.open(result.page);
  await page.press("v");
  const legend = await looks(".legend .cell");
  const slots = await looks(".cell[title*=ballot]");
  assert(slots.length && slots.every((look) => legend.includes(look)));
  const [, cause] = (await page.texts("#why .chain .when")).map((text) => parseInt(text.slice(1)));
  assert.match(await page.text("#current"), new RegExp(`Written in #${cause},`));
  await page.press("c");
  assert.strictEqual(await currentEvent(page), cause);
});

tests.set("a plug-in's names and notes stay text", async (page) => {
  shell('cc -std=c23 -shared -fPIC -I"$TREE" -o markup.so "$TREE"/tests/data/viewer/markup.c');
  const result = run('"$TREE"/tests/data/viewer/markup.yaml', 1);
  const markup = "</script><img src=x onerror=alert(1)><!--";
  await page.open(result.page);
  await page.press("Home", "ArrowRight");
  await search(page, '"request </script>"');
  assert((await page.text("#current")).includes(`request ${markup}`));
  assert((await page.text(".node")).includes(`n2 ${markup}`));
  assert((await page.text("#about")).includes("</script><img"));
  await assertStateMatches(page, result, await currentEvent(page));
  await page.press("v");
  assert.strictEqual(await currentEvent(page), result.verdict.violation.event);
  assert.deepStrictEqual(await page.texts("img, .state th[scope=row] b"), []);
});

tests.set("a long run has windows, and counts every message", async (page) => {
  const result = run(STALE_READ, 1);
  const messages = result.trace().filter((record) => record.class);
  const count = (accepts) => messages.filter(accepts).length;
  shell(`"$ORDEAL" report ${result.folder} --from 14000 --to 15000`);
  await page.open(result.page);
  assert.match(await page.text("#window-note"), / and 14,000 to 15,000 of /);
  assert.match(await page.text(".intervals .stuck"), /get k\d+ → \d+could have returned \d+/);
  await page.click(".intervals .core rect");
  assert.match(await page.text("#current h3"), /^n\d → c\d response$/);
  await assertStateMatches(page, result, 14000);
  await assertStateMatches(page, result, 14777);
  await search(page, "#500");
  assert.match(await page.text("#state"), /no node state for event 500/);
  await page.press("0");
  assert.strictEqual(await messagesInView(page), messages.length);
  assert.match(await page.text("#density"), /aggregated/);
  const [type] = await page.texts(".chip.type");
  await page.click(".chip.type");
  await page.click("#node-menu summary");
  await page.painted();
  await page.click("#node-filter .chip:nth-child(3)");
  assert.strictEqual(await messagesInView(page),
    count((one) => (one.type || one.class) !== type && [one.from, one.to].includes("n2")));
  assert.deepStrictEqual(await page.texts("#node-count"), ["n2"]);
  await page.press("Escape");
  const before = await messagesInView(page);
  const { x, y } = await page.box("#diagram");
  await page.mouse("mouseWheel", x + 300, y + 60, { deltaX: 0, deltaY: -1000 });
  await page.until((text) => !document.querySelector("#density").textContent.includes(text),
    `of ${before.toLocaleString("en-US")} `);
  assert((await messagesInView(page)) < before);
});

tests.set("each client of a counterexample has its own row", async (page) => {
  await page.open(run('"$TREE"/tests/viewer/two-clients.yaml', 1).page);
  assert.deepStrictEqual(await page.texts(".intervals .client"), ["c1", "c2"]);
});

tests.set("a dependency cycle is shown for a recorded history", async (page) => {
  shell('cp "$TREE"/tests/data/histories/elle/paper-example.edn h.edn');
  shell('"$ORDEAL" check h.edn --out checked', 1);
  await page.open(path.join(scratch, "checked/h.edn.html"));
  const edges = await page.texts(".cycle .name");
  assert.match(await page.text("#title"), /^Violated h.edn: not serializable/);
  assert.strictEqual(await page.text("#command code"), "ordeal check h.edn");
  assert(edges.includes("rw"));
  assert.match(await page.text("#counterexample dl"), /\[:append 256 3\]/);
  assert.strictEqual((await page.texts(".intervals .operation")).length, edges.length);
});

tests.set("a run's transactions and a stall are explained", async (page) => {
  const bank = run("zoo/twopc-loses-money", 0);
  const [, client] = /(c\d+)'s operation/.exec(bank.verdict.violation.sentence);
  await page.open(bank.page);
  assert.match(await page.text("#counterexample p"), /^Anomaly wrong-total/);
  assert.deepStrictEqual(await page.texts(".intervals .client"), [client]);
  const duel = run(`${EXAMPLES}/duel.yaml`, 0);
  shell(`"$ORDEAL" report ${duel.folder} --from 10000 --to 10100`);
  await page.open(duel.page);
  assert.match(await page.text("#why"), /The last response was to operation \d+/);
  assert.match(await page.text("#window-note"), /events 10,000 to 10,100 and [\d,]+ to /);
});

tests.set("every note of the examples has its event, in both themes and widths", async (page) => {
  shell('"$TREE"/reports/viewer/examples.sh "$ORDEAL" examples');
  const index = fs.readFileSync(path.join(scratch, "examples/index.html"), "utf8");
  const links = new Set(index.match(/[\w-]+\/seed-1\/run\.html/g));
  const background = () => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  assert.strictEqual(links.size, 4);
  await page.resize(700, 900);
  for (const link of links) {
    const notes = require(`${TREE}/reports/viewer/examples/${link.split("/")[0]}.json`);
    await page.open(path.join(scratch, "examples", link));
    assert.strictEqual((await page.texts(".notes a")).length, notes.length, link);
    await page.press(".");
    assert((await page.text(".notes [aria-current=true]")).includes(notes[1].text), link);
    assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), link);
  }
  // The tour of the duel must not hide that values are chosen.
  await page.open(path.join(scratch, "examples/duel/seed-1/run.html"));
  const stops = (await page.texts(".notes .when")).map((text) => parseInt(text.slice(1)));
  const chosen = recordsOf(path.join(scratch, "examples/duel/seed-1"), "observation")
    .filter((record) => record.type === "chosen");
  for (const { event } of [chosen[0], chosen.find((record) => record.fields.slot === "0")]) {
    assert(stops.includes(event), `a note at event ${event}`);
  }
  const light = await background();
  await page.press("t");
  assert.notStrictEqual(await background(), light);
  await page.resize(1280, 800);
});

tests.set("stacked groups and a cluster without a leader are shown", async (page) => {
  for (const [name, groups] of [["commit/shards-calm", 2], ["abd/calm", 1]]) {
    const result = run(`${name} --seed 1 --until 600`, 0);
    shell(`"$ORDEAL" report ${result.folder} --viewer`);
    await page.open(result.page);
    await page.press("End");
    assert((await page.texts(".group")).length >= groups);
    await assertStateMatches(page, { words: `${name} --seed 1` }, 500);
  }
});

/** Counts the diagram's pixels that have a color of the theme, in a rectangle of fractions. */
async function pixelsOf(page, name, [left, top, right, bottom]) {
  await page.painted();
  return page.evaluate((color, area) => {
    const canvas = document.querySelector("#diagram");
    const wanted = getComputedStyle(document.documentElement).getPropertyValue(`--${color}`);
    const [x1, y1, x2, y2] = area.map((part, i) => part * (i % 2 ? canvas.height : canvas.width));
    const { data } = canvas.getContext("2d").getImageData(x1, y1, x2 - x1, y2 - y1);
    const value = parseInt(wanted.trim().slice(1), 16);
    let count = 0;
    for (let i = 0; i < data.length; i += 4) {
      count += Number(((data[i] << 16) | (data[i + 1] << 8) | data[i + 2]) === value);
    }
    return count;
  }, name, [left, top, right, bottom]);
}

/** Performs a run that passes, and opens its page. */
async function openPassing(page, words) {
  const result = run(`${words} --viewer`, 0);
  await page.open(result.page);
  return result;
}

tests.set("a click on an operation shows its critical path", async (page) => {
  const result = await openPassing(page, '"$TREE"/tests/data/viewer/path.yaml');
  const response = result.trace().filter((one) => one.path)[2];
  const fsyncPixels = () => pixelsOf(page, "fault-strong", [0, 0, 1, 1]);
  await search(page, `#${response.event}`);
  await page.click("#path button");
  assert.deepStrictEqual(await page.texts("#path b, #path span"), [
    "Critical path: 24.3 ms, 4 message delays, 1 fsync",
    "network 20 ms", "fsync 4 ms", "CPU 300 µs",
  ]);
  assert(await fsyncPixels() > 300);
  assert.doesNotMatch(await page.text("#current"), /segments/);
  await search(page, `#${response.sent}`);
  assert.deepStrictEqual([await page.texts("#path"), await fsyncPixels()], [[], 0]);
  // The middle of the diagram has no arrow to the client, so only the operation can be hit.
  const { x, y, width, height } = await page.box("#diagram");
  for (let down = 20; down < height && await currentEvent(page) !== response.event; down += 10) {
    await page.clickAt(x + width / 2, y + down);
  }
  assert.strictEqual((await page.texts("#path")).length, 1);
});

tests.set("without latency, the axis is by order and separates events", async (page) => {
  const result = await openPassing(page, '"$TREE"/tests/data/viewer/no-latency.yaml');
  const pressed = () => page.texts("#by-order[aria-pressed=true]");
  const votes = result.trace().filter((one) => one.type === "RequestVote");
  assert.strictEqual(votes[0].time, votes[1].time);
  assert.deepStrictEqual(await pressed(), ["By order"]);
  await search(page, `#${votes[0].event}`);
  await page.press("z");
  await page.painted();
  const { x, y, width } = await page.box("#diagram");
  const clicked = [];
  for (const share of [0.5, 0.525, 0.55]) {
    await page.clickAt(x + 62 + share * (width - 62), y + 10);
    clicked.push(await currentEvent(page));
  }
  assert.deepStrictEqual(clicked.map((event) => event - clicked[0]), [0, 1, 2]);
  await page.press("0");
  assert.strictEqual(await messagesInView(page), result.trace().filter((one) => one.class).length);
  await page.press("o");
  assert.deepStrictEqual(await pressed(), []);
  await page.until(() => location.hash.includes("&axis=time"));
  const long = run(STALE_READ, 1);
  await page.open(long.page);
  assert.deepStrictEqual(await pressed(), []);
  await page.open(result.page);
  await page.open(`${long.page}#axis=order`);
  assert.deepStrictEqual(await pressed(), ["By order"]);
  await page.press("0");
  assert.strictEqual(await messagesInView(page), long.trace().filter((one) => one.class).length);
});

tests.set("nodes that the heal leaves cut off are marked", async (page) => {
  const { verdict } = await openPassing(page, '"$TREE"/tests/data/viewer/no-latency.yaml');
  const marked = async () => (await page.texts(".state .node"))
    .filter((text) => text.endsWith(", cut off")).map((text) => text.split(" ")[0]);
  assert(verdict.heal.cut.length > 0);
  assert.deepStrictEqual(await marked(), []);
  await page.press("End", "0");
  assert.deepStrictEqual(await marked(), verdict.heal.cut);
  assert.strictEqual(await pixelsOf(page, "fault", [0.1, 0, 0.4, 1]), 0);
  assert((await pixelsOf(page, "fault", [0.9, 0, 1, 1])) > 0);
});

tests.set("the conflicting values of a violation are shown", async (page) => {
  const result = run("zoo/64-takes-any-value", 0);
  const values = result.verdict.violation.facts.map((fact) => fact.value);
  await page.open(result.page);
  assert.strictEqual(new Set(values).size, 2);
  assert(values.every((value) => /^operation \d+: propose k\d+ = \d+ #/.test(value)), values);
  assert.deepStrictEqual(await page.texts("#why .facts .value code"), values);
  await page.press("v");
  assert((await page.text("#current")).includes(`value=${values[1]}`));
});

tests.set("a text payload is shown and can be searched", async (page) => {
  process.env.PYTHONPATH = `${TREE}/protocols/external/python`;
  await openPassing(page, '"$TREE"/tests/data/viewer/text-payload.yaml --seed 1 --until 50ms');
  await search(page, "Append [[1,");
  assert.match(await page.text("#current"), /commit=\d+ \[\[1, "[0-9a-f]*"\]/);
  assert.doesNotMatch(await page.text("#current"), /payload_/);
});

tests.set("a rejected transfer counts as available", async (page) => {
  const result = await openPassing(page, '"$TREE"/tests/data/viewer/rejected-transfers.yaml');
  const strip = [0, 0.93, 1, 1];
  assert(result.read("history.jsonl").includes('"result":false'));
  assert((await pixelsOf(page, "leader", strip)) > 1000);
  assert.strictEqual(await pixelsOf(page, "bad", strip), 0);
});

tests.set("2PC: doubt is marked in the whole run, and all types look different", async (page) => {
  const result = await openPassing(page, "commit/twopc-coordinator-dies --seed 1");
  shell(`"$ORDEAL" report ${result.folder} --from 0 --to 100`);
  const late = result.trace().filter((one) => one.type === "txn-voted" && one.fields.vote === "1");
  await page.open(`${result.page}#event=${late.pop().event}`);
  assert.match(await page.text("#window-note"), /events 0 to 100 of /);
  assert((await pixelsOf(page, "candidate", [0, 0, 1, 1])) > 100);
  const looks = await page.evaluate(() => Array.from(document.querySelectorAll(".chip.type line"),
    (line) => `${getComputedStyle(line).stroke} ${getComputedStyle(line).strokeDasharray}`));
  assert(looks.length > 8);
  assert.strictEqual(new Set(looks).size, looks.length);
});

tests.set("a server's log is on the time axis and in a list", async (page) => {
  await openPassing(page, '"$TREE"/tests/data/viewer/logging-server.yaml');
  assert((await pixelsOf(page, "bad", [0, 0, 1, 1])) > 0);
  await page.evaluate(() => Array.from(document.querySelectorAll("#tabs button"))
    .find((button) => button.textContent === "Logs").click());
  await page.painted();
  await page.painted();
  const lines = await page.texts("#log-lines a");
  assert.strictEqual(lines.length, 4);
  assert(lines.some((line) => line.endsWith("n2 <b>hello</b> from n2")), lines);
});

tests.set("an event shows its printed lines, commands and results", async (page) => {
  process.env.PYTHONPATH = `${TREE}/protocols/external/python`;
  await page.open(`${run('"$TREE"/tests/external/printer.yaml', 1).page}#event=6`);
  const effects = await page.texts("#current li");
  const markup = "</script><b> é\\xff\\x00";
  assert.deepStrictEqual(effects.slice(0, 4), [`n1 prints: ${markup}`, `n1 prints: ${markup}`,
    "n1 prints: entry 2", "n1 appends entry 2 of term 1: operation 2: propose k0 = 2"]);
  assert(effects.includes("n1 applies entry 2: operation 2: propose k0 = 2 returned 1"), effects);
  await page.evaluate(() => Array.from(document.querySelectorAll("#tabs button"))
    .find((button) => button.textContent === "Logs").click());
  await page.painted();
  await page.painted();
  assert.match((await page.texts('#log-lines [aria-current="true"]'))[2], /^#6 .* n1 entry 2$/);
});

tests.set("a page for Maelstrom explains its node names", async (page) => {
  shell("printf '#!/bin/sh\\nread line\\nexit 1\\n' > exits && chmod +x exits");
  for (const [nodes, reminders] of [["--node-count 2", 1], ["--nodes n1,n2", 0]]) {
    shell(`"$ORDEAL" maelstrom test -w echo --bin ./exits ${nodes} --scenario m.yaml`, 1);
    await page.open(run("m.yaml", 1).page);
    assert.strictEqual((await page.texts("#node-names:not([hidden])")).length, reminders);
    const rows = await page.texts("table.state th");
    assert(rows.includes("timers") && !rows.includes("awaits_readiness"), rows);
  }
});

tests.set("a protocol alone opens on few messages, spaced by order", async (page) => {
  for (const protocol of ["raft", "paxos", "2pc"]) {
    await page.open(path.join(scratch, shell(`"$ORDEAL" view ${protocol}`).trim()));
    const count = await messagesInView(page);
    assert(count >= 10 && count <= 40, `${protocol}: ${count}`);
    assert.strictEqual((await page.texts('#by-order[aria-pressed="true"]')).length, 1);
  }
});

tests.set("a comparison's page fits a phone and a laptop", async (page) => {
  const command = "compare raft paxos 2pc --crash leader --seeds 1..6";
  const printed = shell(`"$ORDEAL" ${command} --dir compared`).split("\n");
  const words = (text) => text.trim().split(/\s+/).join(" ");
  for (const width of [360, 390, 700, 1300]) {
    await page.resize(width, 800);
    await page.open(path.join(scratch, "compared/index.html"));
    const shown = await page.evaluate(() => {
      const top = (query) => document.querySelector(query).getBoundingClientRect().top;
      return {
        title: document.title,
        tops: ["h1", "code", "dl", "table", "img"].map(top),
        rows: Array.from(document.querySelectorAll("tbody tr"),
          (row) => Array.from(row.cells, (cell) => cell.textContent).join(" ")),
        right: document.documentElement.scrollWidth,
        scale: Math.min(...Array.from(document.images,
          (image) => image.getBoundingClientRect().width / image.naturalWidth)),
        // The part of its image that each panel shows, in panels from the top left corner.
        crops: Array.from(document.querySelector(".plot").children, (panel) => {
          const [outer, inner] = [panel, panel.firstChild].map((e) => e.getBoundingClientRect());
          return [(outer.x - inner.x) / outer.width, (outer.y - inner.y) / outer.height]
            .map((offset) => Math.abs(offset).toFixed(1)).join(" ");
        }),
        hasPlots: Array.from(document.images).every((image) => image.naturalWidth > 0),
      };
    });
    assert.match(shown.title, /raft.*paxos.*2pc/);
    assert.strictEqual((await page.texts("code"))[0], `ordeal ${command}`);
    assert.match(await page.text("dl"), /crash leader/);
    assert.deepStrictEqual(shown.tops, [...shown.tops].sort((a, b) => a - b));
    assert.deepStrictEqual(shown.rows.map(words),
      printed.filter((line) => /^(raft|paxos|2pc) /.test(line)).map(words));
    assert(shown.right <= width && shown.hasPlots, `${shown.right} at a width of ${width}`);
    assert(shown.scale > 0.9, `plots have a scale of ${shown.scale} at a width of ${width}`);
    assert.deepStrictEqual(shown.crops.slice(0, 2), ["0.0 0.0", "1.0 0.0"]);
  }
  assert.doesNotMatch(await page.text("body"), /`/);
  assert((await page.texts("p code")).includes("leader"));
  await page.resize(1280, 800);
});

tests.set("a plot's colours differ, and its legend uses them", async (page) => {
  shell('"$ORDEAL" compare raft paxos zab 2pc --crash leader --seeds 1..2 --dir hues ' +
    "--plot-formats svg --plot 'availability vs time by protocol name=p'");
  const image = fs.readFileSync(path.join(scratch, "hues/p.svg"), "utf8");
  const hueOf = ([r, g, b]) => Math.atan2(Math.sqrt(3) * (g - b), 2 * r - g - b) * 180 / Math.PI;
  const hues = Array.from(new Set(image.match(/(?<=stroke='rgb\()[^)]*/g)),
    (text) => text.split(",").map(Number)).filter(([r, g, b]) => r !== g || g !== b).map(hueOf);
  assert.strictEqual(hues.length, 4);
  assert(hues.every((a, i) => hues.slice(i + 1).every((b) => Math.abs(a - b) > 30)), `${hues}`);
  // The bars of outages and their sample in the legend are the only solid polygons.
  assert.doesNotMatch(image, /<polygon fill = 'rgb\( *0, *0, *0\)'/);
  assert.match(image, /<polygon fill = 'rgb\( *0, 114, 178\)' points/);
  await page.resize(390, 800);
  await page.open(path.join(scratch, "hues/index.html"));
  assert(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth &&
    document.images[0].width > 0.9 * document.images[0].naturalWidth));
  await page.resize(1280, 800);
});

/** The last line has the format of CUnit's summary, which tests/step.sh counts. */
async function main() {
  const selected = [...tests].filter(([name]) => name.includes(process.env.ONLY_TEST || ""));
  const page = await Browser.start();
  let failed = 0;
  for (const [name, test] of selected) {
    try {
      await test(page);
      await page.painted();
      assert.deepStrictEqual(page.problems, []);
      console.log(`  Test: ${name} ...passed`);
    } catch (error) {
      failed++;
      console.log(`  Test: ${name} ...FAILED\n${error.stack}\n${page.problems.join("\n")}`);
    }
    page.problems = [];
  }
  await page.close();
  console.log("tests", selected.length, selected.length, selected.length - failed, failed, 0);
  process.exitCode = failed ? 1 : 0;
}

main();
