// The header and the tabs of the side panel.
import { viewCommand } from "./commands.js";
import { byId, copyable, fill, html, prose } from "./dom.js";
import { formatCount, formatCounted, formatDuration } from "./format.js";
import { unmetExpectations } from "./why.js";

/** @type {Record<string, [string, string]>} The label and the style of each verdict. */
const VERDICTS = {
  holds: ["Passed", "good"],
  violated: ["Violated", "bad"],
  unmet: ["Expectation not met", "bad"],
  died: ["Crashed", "bad"],
  unknown: ["Inconclusive", "unsure"],
};

/**
 * @param {Description} description
 * @param {string} seed
 */
export function renderHeader({ verdict, title, message, command, passed, scenario }, seed) {
  const [label, style] = verdict
    ? VERDICTS[verdict.verdict] || VERDICTS.unknown
    : VERDICTS[passed ? "holds" : "violated"];
  const partial = verdict && verdict.verdict === "holds" && verdict.cut_short;
  const checker = verdict && verdict.violation && verdict.violation.judge;
  const name = verdict && `${verdict.scenario}${seed && `, seed ${seed}`}`;
  const reason = verdict && verdict.verdict !== "holds" && unmetExpectations(verdict)[0];
  fill(byId("title"), html("span", { class: `verdict ${style}` }, label, partial && " so far"), " ",
    checker || name || title, " ", checker && html("span", { class: "muted" }, name));
  // A violation quotes the run's own values, in which a backtick is data.
  const text = message || reason || (verdict && verdict.shows);
  fill(byId("message"), ...(checker ? [text] : prose(text)));
  fill(byId("command"), html("span", { class: "muted" }, "Reproduce"), copyable(command));
  byId("node-names").hidden =
    !/^maelstrom:/m.test(scenario || "") || /^ {2}first_node: 1$/m.test(scenario || "");
}

/** @param {Run} run */
export function runContents(run) {
  const { verdict, description, groups, clientCount } = run;
  const { invoked, ok, failed, unknown } = verdict.operations;
  const facts = [
    ["Description", verdict.shows],
    ["Cluster", groups.map((group) => `${group.protocol} × ${group.nodes.length}`).join(", ")],
    ["Node names", verdict.first_node === 0 && "n1 is the program's n0"],
    ["Clients", formatCount(clientCount)],
    ["Planted bugs", verdict.bugs.join(", ")],
    ["Length", `${formatCounted(verdict.events, "event")}, ${formatDuration(verdict.ended)}`],
    ["Operations", `${invoked} invoked, ${ok} ok, ${failed} failed, ${unknown} unknown`],
    ["Finding", verdict.finding],
    ["Fingerprint", verdict.fingerprint],
    ["Build", verdict.build],
  ].filter(([, value]) => value);
  const scenario = description.scenario;
  const file = scenario && URL.createObjectURL(new Blob([scenario], { type: "text/yaml" }));
  return [
    html("dl", {},
      ...facts.flatMap(([name, value]) => [html("dt", {}, name), html("dd", {}, value)])),
    file && html("div", { class: "heading" }, html("h2", {}, "Scenario"),
      html("a", { href: file, download: "scenario.yaml" }, "Download")),
    file && copyable(viewCommand(run, "scenario.yaml")),
    file && html("pre", {}, scenario),
  ];
}

/**
 * Creates the tabs and selects the first. Returns a function that selects one by its ID.
 * @param {[string, string][]} tabs Pairs of an ID and a label.
 */
export function startTabs(tabs) {
  const select = (/** @type {string} */ selected) => {
    for (const [id] of tabs) byId(id).hidden = id !== selected;
    fill(byId("tabs"), ...tabs.map(([id, label]) => html("button", {
      "id": `${id}-tab`,
      "aria-pressed": String(id === selected),
      "aria-controls": id,
      "onclick": () => select(id),
    }, label)));
  };
  select(tabs[0][0]);
  return select;
}
