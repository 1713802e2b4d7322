// The critical path of the operation that the current event completes.
import { strokeLine } from "./canvas.js";
import { triggerOf } from "./describe.js";
import { html } from "./dom.js";
import { endpointOf, formatCounted, formatDuration } from "./format.js";

/** @type {Record<string, [title: string, color: string]>} */
const PATH_PARTS = {
  network: ["network", "line-0"],
  fsync: ["fsync", "fault-strong"],
  disk_wait: ["disk wait", "line-7"],
  cpu: ["CPU", "line-4"],
  cpu_wait: ["CPU wait", "line-1"],
  timer: ["timer", "line-2"],
  client: ["client", "line-6"],
  node_wait: ["node wait", "line-5"],
};

/** @param {string} part */
function partStyle(part) {
  return PATH_PARTS[part] || [part, "muted"];
}

/**
 * @param {Step} step
 * @returns {CriticalPath | undefined}
 */
function pathAt(step) {
  const trigger = triggerOf(step);
  return trigger && trigger.path;
}

/**
 * Paints the segments as wide lines, backwards from the response.
 * @param {Frame} frame
 * @param {Step} step
 */
export function paintPath({ context, layout, x, color }, step) {
  const path = pathAt(step);
  if (!path) return;
  const { segments } = path;
  const yOf = (/** @type {string} */ name) => layout.lanes[layout.laneOf[endpointOf(name)]].y;
  let [time, right] = [step.time, x(step.time, step.event)];
  context.save();
  context.lineWidth = 7;
  for (let i = segments.length - 1; i >= 0; i--) {
    const [part, to, duration] = segments[i];
    const from = part !== "network" ? to : i ? segments[i - 1][1] : path.from;
    time -= Number(duration);
    context.globalAlpha = part === "network" || part === "client" ? 0.4 : 1;
    context.strokeStyle = color(partStyle(part)[1]);
    strokeLine(context, x(time), yOf(from), right, yOf(to));
    right = x(time);
  }
  context.restore();
}

/**
 * Returns the parts of the latency, which are also the legend of the path.
 * @param {import("./session.js").Session} session
 */
export function pathSummary(session) {
  const path = pathAt(session.step);
  if (!path) return null;
  const parts = Object.entries(path.parts);
  const latency = parts.reduce((sum, [, time]) => sum + Number(time), 0);
  const zoom = () => {
    const start = session.axis.positionOf(session.step.time - latency);
    const margin = (session.position - start) / 10;
    session.show(start - margin, session.position + margin);
  };
  const approximate = (session.run.verdict.metrics || {}).path_approximate;
  return html("div", { id: "path", class: "line selected" },
    html("div", { class: "heading" },
      html("b", {}, `${approximate ? "Approximate critical" : "Critical"} path: `,
        `${formatDuration(latency)}, ${formatCounted(path.messages, "message delay")}, `,
        formatCounted(path.fsyncs, "fsync")),
      html("button", { class: "small", onclick: zoom }, "Zoom")),
    ...parts.map(([part, time]) =>
      html("span", { style: `border-color: var(--${partStyle(part)[1]})` },
        `${partStyle(part)[0]} ${formatDuration(Number(time))}`)));
}
