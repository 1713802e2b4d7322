// The nodes' logged and printed lines: ticks above their lanes, and a list in the side panel.
import { oncePerFrame } from "./canvas.js";
import { byId, fill, html } from "./dom.js";
import { endpointOf, firstIndex, formatCounted, formatTime } from "./format.js";

/** The list shows this many lines on each side of the current event. */
const LOG_LINES_AROUND = 150;
const LOG_PROBLEM = /\b(panic|fatal|error|exception|assert)/i;

/**
 * Returns the lines with Ordeal's names of the nodes. The program's names may start at n0.
 * @param {Run} run
 * @returns {LogLine[]}
 */
export function logLines({ description: { log }, verdict, steps }) {
  const shift = verdict && verdict.first_node === 0 ? 1 : 0;
  const logged = (log || []).map(([microseconds, event, node, text]) =>
    ({ time: microseconds * 1000, event, node: `n${node + shift}`, text }));
  const printed = steps.flatMap((step) => step.records.filter(({ kind }) => kind === "print"))
    .map(({ time, event, node, text }) => ({ time: Number(time), event, node: node || "", text }));
  return logged.concat(printed).sort((a, b) => a.event - b.event);
}

/**
 * Lines of a node that fall on the same pixel share one tick.
 * @param {Frame} frame
 * @param {LogLine[]} lines
 */
export function paintLog({ context, layout, x, left, right, color, targets }, lines) {
  const first = firstIndex(lines.length, (i) => x(lines[i].time, lines[i].event) >= left);
  /** @type {Map<string, {at: number, y: number, lines: LogLine[]}>} */
  const ticks = new Map();
  for (let i = first; i < lines.length; i++) {
    const at = Math.round(x(lines[i].time, lines[i].event));
    if (at > right) break;
    const lane = layout.lanes[layout.laneOf[endpointOf(lines[i].node)]];
    if (!lane || !lane.node) continue;
    const key = `${lane.label} ${at}`;
    const tick = ticks.get(key) || { at, y: lane.y - 11, lines: [] };
    ticks.set(key, tick);
    tick.lines.push(lines[i]);
  }
  for (const { at, y, lines: group } of ticks.values()) {
    const problem = group.find((line) => LOG_PROBLEM.test(line.text));
    const { event, node, text } = problem || group[0];
    const more = group.length > 1 ? ` (and ${formatCounted(group.length - 1, "more line")})` : "";
    context.fillStyle = color(problem ? "bad" : "muted");
    context.fillRect(at - 0.5, y - 3, 1.5, 6);
    targets.push({ x1: at, y1: y, x2: at, y2: y, event, text: `${node} logs: ${text}${more}` });
  }
}

/** @param {import("./session.js").Session} session */
export function startLogList(session) {
  const list = byId("log-lines");
  const filter = /** @type {HTMLInputElement} */ (byId("log-filter"));
  const render = oncePerFrame(() => {
    const { shownEndpoints, step } = session;
    const wanted = filter.value.toLowerCase();
    const lines = session.log.filter(({ node, text }) => text.toLowerCase().includes(wanted) &&
      (!shownEndpoints.size || shownEndpoints.has(endpointOf(node))));
    const next = firstIndex(lines.length, (i) => lines[i].event > step.event);
    const first = Math.max(next - LOG_LINES_AROUND, 0);
    const rows = lines.slice(first, next + LOG_LINES_AROUND).map((line) => html("a", {
      "href": `#event=${line.event}`,
      "class": line.event > step.event ? "muted" : undefined,
      "aria-current": String(line.event === step.event),
    }, html("b", {}, `#${line.event} ${formatTime(line.time)} ${line.node} `), line.text));
    byId("log-count").textContent = formatCounted(lines.length, "line");
    fill(list, ...rows);
    const latest = rows[Math.max(next - first - 1, 0)];
    if (latest) list.scrollTop = latest.offsetTop - list.offsetTop - list.clientHeight / 2;
  });
  filter.addEventListener("input", render);
  new ResizeObserver(render).observe(list);
  session.subscribe(["event", "filter"], render);
}
