// The counterexample of a history checker: operations as intervals, and a dependency cycle.
import { oncePerFrame } from "./canvas.js";
import { fill, html, svg } from "./dom.js";
import { formatCounted, formatDuration } from "./format.js";

/**
 * How a page names and links an operation.
 * @typedef {{client: (o: ShownOperation) => string, place: (o: ShownOperation) => string,
 *   link: (o: ShownOperation) => string | undefined}} Naming
 */

/** @type {Record<string, string>} */
const DEPENDENCIES = {
  ww: "overwrites a value written by",
  wr: "reads a value written by",
  rw: "overwrites a value read by",
  rt: "began after the completion of",
};
const CHARACTER_WIDTH = 7.3;

/** @param {ShownOperation} operation */
function possibleText({ possible = [] }) {
  return possible.length ? `could have returned ${possible.join(" or ")}` : "";
}

/**
 * Returns the positions in the history that the chart shows, in ascending order.
 * @param {Counterexample} example
 */
function positionsOf({ operations, faults }) {
  const positions = new Set(faults.map((fault) => fault.position - 0.5));
  for (const { invoked, returned } of operations) {
    positions.add(invoked);
    if (returned !== null) positions.add(returned);
  }
  return Array.from(positions).sort((a, b) => a - b);
}

/**
 * Places an operation's bar, and its label inside the bar or else beside it.
 * @param {Counterexample} example
 * @param {ShownOperation} operation
 * @param {(position: number | null) => number} x
 */
function placeOperation(example, operation, x) {
  const number = example.edges && `T${example.operations.indexOf(operation) + 1}`;
  const outcome = operation.outcome === "ok" ? "" : ` (${operation.outcome})`;
  const label = (number || operation.label.replace(" -> ", " → ")) + outcome;
  const note = possibleText(operation);
  const [start, end, edge] = [x(operation.invoked), x(operation.returned), x(null)];
  const size = CHARACTER_WIDTH * label.length + 12;
  const noteSize = CHARACTER_WIDTH * note.length;
  const labelX = size <= end - start ? start : end + size <= edge ? end : Math.max(start - size, 0);
  const noteX = Math.max(Math.min(start, edge - noteSize), 0);
  return {
    operation, label, note, start, end, labelX, noteX,
    left: Math.min(start, labelX, noteX),
    right: Math.max(end, labelX + size, noteX + noteSize),
  };
}

/**
 * Gives each client one row, and more if its labels would overlap.
 * @param {ReturnType<typeof placeOperation>[]} bars
 * @param {Naming} naming
 */
function packBars(bars, naming) {
  /** @type {(typeof bars)[]} */
  const rows = [];
  for (const bar of bars.sort((a, b) => a.start - b.start)) {
    const row = rows.find((one) =>
      naming.client(one[0].operation) === naming.client(bar.operation) &&
      one[one.length - 1].right <= bar.left);
    if (row) row.push(bar);
    else rows.push([bar]);
  }
  return rows;
}

/**
 * The axis is ordinal: only the order of invocations and responses matters to the checker.
 * @param {Counterexample} example
 * @param {Naming} naming
 * @param {number} width
 */
function intervalChart(example, naming, width) {
  const positions = positionsOf(example);
  const names = example.operations.map((operation) => naming.client(operation).length);
  const margin = CHARACTER_WIDTH * Math.max(...names) + 14;
  const scale = d3.scaleLinear().domain([0, positions.length - 0.7]).range([0, width - margin - 2]);
  const x = (/** @type {number | null} */ position) =>
    scale(position === null ? positions.length - 0.7 : positions.indexOf(position));
  const parts = [];
  let y = 2 + 15 * example.faults.length;
  const bars = example.operations.map((one) => placeOperation(example, one, x));
  for (const row of packBars(bars, naming)) {
    parts.push(svg("text", { x: -10, y: y + 16, class: "client" }, naming.client(row[0].operation)),
      svg("line", { x1: 0, x2: x(null), y1: y + 24.5, y2: y + 24.5, class: "rule" }));
    for (const { operation, label, note, start, end, labelX, noteX } of row) {
      const style = operation.stuck ? "stuck" : operation.core ? "core" : "context";
      const open = operation.returned === null && "open";
      parts.push(svg("a", { href: naming.link(operation), class: `operation ${style}` },
        svg("title", {}, `${label}\n${naming.place(operation)}`),
        svg("rect", { x: start, y: y + 2, width: end - start, height: 20, rx: 4, class: open }),
        svg("text", { x: labelX + 6, y: y + 16 }, label),
        svg("text", { x: noteX, y: y + 38, class: "possible" }, note)));
    }
    y += row.some((bar) => bar.note) ? 44 : 25;
  }
  const faults = example.faults.flatMap(({ label, position }, index) => {
    const at = x(position - 0.5);
    const [offset, anchor] = at > width / 2 ? [-5, "end"] : [5, "start"];
    return [
      svg("line", { x1: at, x2: at, y1: 15 * index + 2, y2: y }),
      svg("text", { "x": at + offset, "y": 15 * index + 12, "text-anchor": anchor }, label),
    ];
  });
  const viewBox = [-margin, 0, width, y + 2].join(" ");
  return svg("svg", { width, height: y + 2, viewBox, class: "intervals" },
    svg("g", { class: "fault" }, ...faults), ...parts);
}

/** @param {Counterexample} example */
function cycleChart({ edges = [] }) {
  const radius = Math.max(48, 13 * edges.length);
  const pointAt = (/** @type {number} */ turn, distance = radius) => {
    const angle = 2 * Math.PI * (turn / edges.length - (edges.length === 2 ? 0.5 : 0.25));
    return [distance * Math.cos(angle), distance * Math.sin(angle)];
  };
  const gap = (edges.length * 22) / (2 * Math.PI * radius);
  const parts = edges.flatMap(({ from, name }, index) => {
    const [x, y] = pointAt(index);
    const [labelX, labelY] = pointAt(index + 0.5, radius + 16);
    const path = `M${pointAt(index + gap)} A${radius},${radius} 0 0 1 ${pointAt(index + 1 - gap)}`;
    return [
      svg("path", { "d": path, "class": "edge", "marker-end": "url(#head)" }),
      svg("circle", { cx: x, cy: y, r: 17 }),
      svg("text", { x, y: y + 4 }, `T${from + 1}`),
      svg("text", { x: labelX, y: labelY + 4, class: "name" }, name),
    ];
  });
  const size = 2 * radius + 56;
  const viewBox = [-size / 2, -size / 2, size, size].join(" ");
  const head = { id: "head", refX: 3, refY: 2, markerWidth: 4, markerHeight: 4, orient: "auto" };
  return svg("svg", { width: size, height: size, viewBox, class: "cycle", role: "img" },
    svg("title", {}, "The dependency cycle"),
    svg("marker", head, svg("path", { d: "M0,0 L4,2 L0,4 z" })), ...parts);
}

/** @param {Counterexample} example */
function cycleSection(example) {
  if (!example.edges || !example.edges.length) return null;
  const items = example.edges.map(({ from, to, name, key }) => html("li", {},
    html("b", {}, `T${from + 1} → T${to + 1}`),
    ` (${name}${key ? ` on ${key}` : ""}): T${to + 1} `,
    `${DEPENDENCIES[name] || "depends indirectly on"} T${from + 1}.`));
  return html("div", { class: "cycle-section" }, cycleChart(example), html("div", {},
    html("p", {}, "Each transaction must precede the next one in a serial order. " +
      "The dependencies form a cycle, so there is no such order."),
    html("ul", {}, ...items)));
}

/** @param {Counterexample} example */
function summaryText({ operations, anomaly, source }) {
  if (anomaly) return `Anomaly ${anomaly}.`;
  const stuck = operations.find((operation) => operation.stuck);
  const possible = stuck && possibleText(stuck);
  return [
    stuck ? `No valid order exists after the response to “${stuck.label}”.` : "",
    possible ? `That operation ${possible}.` : "",
    source ? `${source[0].toUpperCase()}${source.slice(1)}.` : "",
  ].join(" ");
}

/**
 * Names operations by their lines, or in a run by their clients and numbers.
 * @param {Run} [run]
 * @returns {Naming}
 */
export function namingOf(run) {
  const recordOf = (/** @type {ShownOperation} */ { line, returnedLine }) =>
    run && (run.historyLines.get(returnedLine) || run.historyLines.get(line));
  return {
    client: (operation) => (recordOf(operation) || {}).client ||
      (operation.process < 0 ? "client" : `process ${operation.process}`),
    place: (operation) => {
      const { line, returnedLine, invokedTime, returnedTime } = operation;
      const record = recordOf(operation);
      const lines = `Line ${line}${returnedLine ? ` to line ${returnedLine}` : ""} of the history`;
      if (!record) return lines + (invokedTime ? `, time ${invokedTime} to ${returnedTime}` : "");
      const took = Number(returnedTime) - Number(invokedTime);
      return `Operation ${record.operation}${returnedTime ? `, ${formatDuration(took)}` : ""}`;
    },
    link: ({ returnedTime, invokedTime }) => run && `#time=${returnedTime || invokedTime}`,
  };
}

/**
 * @param {HTMLElement} panel
 * @param {Counterexample} example
 * @param {Naming} naming
 */
export function startCounterexample(panel, example, naming) {
  const chart = html("div");
  const hasContext = example.operations.some((operation) => !operation.core);
  const caption = [
    "Each bar runs from invocation to response. The axis shows their order, not their duration.",
    hasContext && "Gray operations overlap the counterexample but are not part of it.",
    example.operations.some((operation) => operation.more) &&
      "Older values were not tried as results.",
    example.omitted > 0 &&
      `${formatCounted(example.omitted, "more operation is", "more operations are")} not shown.`,
  ];
  fill(panel, html("details", { open: "" },
    html("summary", {}, html("h2", {}, "Counterexample in the clients' history")),
    html("p", {}, summaryText(example)), chart,
    html("p", { class: "muted" }, caption.filter(Boolean).join(" ")),
    example.edges && html("dl", {}, ...example.operations.flatMap((operation, index) => [
      html("dt", { title: naming.place(operation) }, `T${index + 1}`),
      html("dd", {}, html("code", {}, operation.transaction)),
    ])),
    cycleSection(example)));
  panel.hidden = false;
  const render = () => fill(chart, intervalChart(example, naming, panel.clientWidth - 32));
  addEventListener("resize", oncePerFrame(render));
  render();
}

/**
 * Builds a counterexample from the conflicting events alone.
 * @param {Run} run
 * @param {Fact[]} facts
 * @returns {Counterexample | undefined}
 */
function counterexampleOfFacts(run, facts) {
  const lines = Array.from(run.historyLines);
  const operations = facts.flatMap(({ time }, index) => {
    const end = lines.find(([, record]) => record.time === time && record.type !== "invoke");
    const operation = end && run.operationsByNumber.get(end[1].operation);
    if (!end || !operation) return [];
    return [{
      label: operation.label || "", outcome: "ok", process: end[1].process,
      invoked: operation.invoked, returned: time, line: end[0], returnedLine: end[0],
      invokedTime: String(operation.invoked), returnedTime: String(time),
      core: true, stuck: index === facts.length - 1,
    }];
  });
  return operations.length ? { operations, faults: [], omitted: 0, source: null } : undefined;
}

/**
 * Returns the counterexample of a run whose history checker failed. The embedded one comes from a
 * second check with a guessed model, so it is used only if it includes a conflicting operation.
 * @param {Run} run
 * @param {Fact[]} facts
 */
export function counterexampleOfRun(run, facts) {
  const example = run.description.counterexample;
  if (example === undefined) return undefined;
  const conflicts = (/** @type {ShownOperation} */ { core, returnedTime }) =>
    core && facts.some((fact) => fact.time === Number(returnedTime));
  if (example && example.operations.some(conflicts)) return example;
  return counterexampleOfFacts(run, facts);
}
