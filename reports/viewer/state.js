// The state of all nodes after the current event, side by side.
import { oncePerFrame } from "./canvas.js";
import { roleColor } from "./colors.js";
import { windowCommand } from "./commands.js";
import { byId, copyable, eventLink, fill, html } from "./dom.js";
import { formatCount, formatDuration } from "./format.js";
import { inspectorText, isCutOff, roleOf, stateAt, windowAt } from "./nodes.js";
import { stripSections } from "./strips.js";

/** @typedef {import("./session.js").Session} Session */

const TIMERS_SHOWN = 4;

/**
 * @param {Session} session
 * @param {ClusterNode} node
 * @param {"inspectors" | "indexes"} part
 * @param {string} name
 */
function valueCell({ run, step }, node, part, name) {
  const [before, after] = [step.event - 1, step.event].map((event) =>
    inspectorText(run, node, name, stateAt(node, event)[part][name]));
  const changed = step.event > 0 && before !== after;
  return html("td", { "class": changed && "changed", "data-node": node.name, "data-name": name },
    changed && html("del", {}, before), html("span", {}, after));
}

/**
 * @param {Session} session
 * @param {ClusterNode} node
 */
function timersCell({ step }, node) {
  const { timers, timerCount } = stateAt(node, step.event);
  const before = stateAt(node, step.event - 1).timers;
  const more = timerCount - TIMERS_SHOWN;
  const lines = timers.slice(0, TIMERS_SHOWN).map(({ type, key, due, exact }) => {
    const old = before.some((one) => one.type === type && one.key === key &&
      (one.due === due || (exact && !one.exact)));
    const remaining = formatDuration(Math.max(Number(due) - step.time, 0));
    return html("div", { "class": !old && "changed", "data-due": due },
      `${type}${key === "0" ? "" : ` ${key}`} `,
      html("span", { class: "muted" }, `${exact ? "" : "≥ "}${remaining}`));
  });
  return html("td", { "class": "timers", "data-node": node.name }, ...lines,
    more > 0 && html("div", { class: "muted" }, `${more} more`));
}

/**
 * @param {Session} session
 * @param {ClusterNode} node
 */
function nodeHeading(session, node) {
  const { run, step } = session;
  const role = roleOf(run, node, stateAt(node, step.event));
  const changed = step.event > 0 && role !== roleOf(run, node, stateAt(node, step.event - 1));
  return html("th", { scope: "col" }, html("button", {
    class: `node${changed ? " changed" : ""}`,
    style: `background: var(--${roleColor(node, role)})`,
    title: `Show the scenario line that crashes ${node.name}`,
    onclick: () => session.goTo(step.event, { node }),
  }, html("b", {}, node.name), ` ${role}`, isCutOff(run, node, step.event) && ", cut off"));
}

/**
 * @param {Session} session
 * @param {ClusterNode[]} nodes Of one group.
 */
function stateTable(session, nodes) {
  const inspectors = Object.keys(nodes[0].group.inspectors);
  const hasLog = nodes.some((node) => node.log.size);
  const indexes = [...(hasLog ? ["log_last", "log_durable"] : []), "applied"].filter((name) =>
    !inspectors.includes(name) && nodes.some((node) =>
      Number(stateAt(node, Infinity).indexes[name]) > 0));
  /** @type {(name: string, cellOf: (node: ClusterNode) => Element) => Element} */
  const row = (name, cellOf) =>
    html("tr", {}, html("th", { scope: "row" }, name), ...nodes.map(cellOf));
  return html("div", { class: "scroller" }, html("table", { class: "state" },
    html("tr", {}, html("td"), ...nodes.map((node) => nodeHeading(session, node))),
    ...inspectors.map((name) => row(name, (node) => valueCell(session, node, "inspectors", name))),
    ...indexes.map((name) => row(name, (node) => valueCell(session, node, "indexes", name))),
    row("timers", (node) => timersCell(session, node))));
}

/**
 * Returns links to the windows: "events 5 to 9 and 100 to 200".
 * @param {Run} run
 */
export function windowLinks(run) {
  return run.windows.flatMap(({ first, last }, index) => [
    index ? " and " : "events ", eventLink(first, `${formatCount(first)} to ${formatCount(last)}`),
  ]);
}

/** @param {Session} session */
function missingState({ run, step }) {
  return html("section", { class: "notice" },
    html("p", {}, `This page has no node state for event ${formatCount(step.event)}, only for `,
      ...windowLinks(run), ". To include it, run:"),
    copyable(windowCommand(step.event - 10000)));
}

/** @param {Session} session */
export function startStatePanel(session) {
  const { run } = session;
  const panel = byId("state");
  const index = /** @type {HTMLInputElement} */ (byId("log-index"));
  /** @type {(group: Group, window: EventWindow) => Element | false} */
  const groupElement = (group, window) => {
    const shown = session.shownEndpoints;
    const nodes = group.nodes.filter((node) => !shown.size || shown.has(node.id));
    return nodes.length > 0 && html("div", { class: "group" },
      run.groups.length > 1 && html("h2", { class: "group-name" }, group.protocol),
      ...stripSections(session, window, nodes, panel.clientWidth, index.valueAsNumber),
      html("section", {},
        html("div", { class: "heading" },
          html("h2", {}, `State after event ${session.step.event}`)),
        stateTable(session, nodes)));
  };
  const render = () => {
    const window = windowAt(run, session.step.event);
    const offsets = Array.from(panel.querySelectorAll(".scroller"), (one) => one.scrollLeft);
    if (window) fill(panel, ...run.groups.map((group) => groupElement(group, window)));
    else fill(panel, missingState(session));
    panel.querySelectorAll(".scroller").forEach((scroller, i) => {
      if (offsets[i]) scroller.scrollLeft = offsets[i];
    });
  };
  byId("log-index-label").hidden = !run.nodes.some((node) => node.log.size);
  index.addEventListener("input", render);
  addEventListener("resize", oncePerFrame(render));
  session.subscribe(["event", "filter"], render);
}
