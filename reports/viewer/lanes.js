// Lays out the diagram, and paints its axis, faults and lanes.
import {
  BOLD_FONT, SMALL_FONT, fillCircle, fillFittingText, fillOutlinedText, strokeCross, strokeLine,
} from "./canvas.js";
import { roleColor } from "./colors.js";
import { recordTitle, triggerOf } from "./describe.js";
import { FIRST_CLIENT, endpointName, endpointOf, firstIndex } from "./format.js";
import { windowAt } from "./nodes.js";
/** @typedef {import("./session.js").Session} Session */

export const GUTTER = 62;
export const BAND_HEIGHT = 14;
export const SERIES_HEIGHT = 64;
const AXIS_HEIGHT = 22;
const FAULT_HEIGHT = 16;
const FAULT_ROWS = 4;
const CLIENT_LANES = 16;

/**
 * Returns the pixel at which the run ends.
 * @param {Frame} frame
 * @param {Run} run
 */
function endPixel({ x }, run) {
  return x(run.endTime, run.verdict.events);
}

/** @param {Run} run */
export function hasSeries(run) {
  return run.operations.some((operation) => operation.ok);
}

/**
 * Gives each fault the first row in which it overlaps no other.
 * @param {Fault[]} faults
 */
function packFaults(faults) {
  /** @type {number[]} */
  const ends = [];
  return faults.map((fault) => {
    const free = ends.findIndex((end) => end <= fault.from);
    const row = free >= 0 ? free : Math.min(ends.length, FAULT_ROWS - 1);
    ends[row] = Math.max(ends[row] || 0, fault.until, fault.from + 1);
    return row;
  });
}

/**
 * Endpoints that the filter excludes share one lane. So do clients beyond the first sixteen.
 * @param {Session} session
 * @returns {Layout}
 */
export function layOut({ run, shownEndpoints }) {
  const faultRows = packFaults(run.faults);
  const lanesTop = AXIS_HEIGHT + FAULT_HEIGHT * faultRows.reduce((n, r) => Math.max(n, r + 1), 0);
  const clients = Array.from({ length: run.clientCount }, (_, i) => FIRST_CLIENT + i);
  const endpoints = [...run.nodes.map((node) => node.id), ...clients];
  const own = endpoints.filter((endpoint) =>
    shownEndpoints.size ? shownEndpoints.has(endpoint) : endpoint < FIRST_CLIENT + CLIENT_LANES);
  const nodeCount = own.filter((endpoint) => endpoint < FIRST_CLIENT).length;
  const pitch = Math.max(Math.min(Math.round(190 / nodeCount), 72), 22);
  /** @type {Lane[]} */
  const lanes = [];
  const laneOf = new Array(FIRST_CLIENT + run.clientCount).fill(own.length);
  let y = lanesTop + 4;
  for (const endpoint of own) {
    const height = endpoint < FIRST_CLIENT ? pitch : 13;
    laneOf[endpoint] = lanes.length;
    lanes.push({ label: endpointName(endpoint), y: y + height / 2, node: run.nodes[endpoint] });
    y += height;
  }
  if (own.length < endpoints.length) {
    lanes.push({ label: `${endpoints.length - own.length} more`, y: y + 14 });
    y += 24;
  }
  const seriesTop = y + 10;
  const height = seriesTop + (hasSeries(run) ? SERIES_HEIGHT : 0);
  return { lanes, laneOf, faultRows, lanesTop, lanesBottom: y + 4, seriesTop, height };
}

/** @param {Frame} frame */
export function paintAxis({ context, layout, axis, scale, left, right, color }) {
  const spacing = axis.name === "time" ? 100 : 170;
  const ticks = scale.ticks((right - left) / spacing).filter((position) => position >= 0);
  context.textAlign = "center";
  context.strokeStyle = color("grid");
  context.fillStyle = color("muted");
  for (const [index, label] of axis.labels(ticks).entries()) {
    if (!label) continue;
    const at = Math.round(scale(ticks[index])) + 0.5;
    const half = context.measureText(label).width / 2;
    strokeLine(context, at, AXIS_HEIGHT - 3, at, layout.height);
    if (at - half > left - 12 && at + half < right) {
      context.fillText(label, Math.max(at, left + half), 10);
    }
  }
  context.textAlign = "left";
}

/**
 * @param {Frame} frame
 * @param {Run} run
 */
export function paintFaults(frame, run) {
  const { context, layout, x, left, right, from, until, color, targets } = frame;
  run.faults.forEach((fault, index) => {
    if (fault.from > until || fault.until < from) return;
    const start = Math.max(x(fault.from, fault.event), left);
    const end = fault.until > run.endTime ? endPixel(frame, run) : x(fault.until, fault.endEvent);
    if (end < left) return;
    const width = Math.max(Math.min(end, right) - start, 3);
    const top = AXIS_HEIGHT + FAULT_HEIGHT * layout.faultRows[index];
    const y = top + FAULT_HEIGHT / 2;
    context.fillStyle = color("fault");
    context.fillRect(start, top + 1, width, FAULT_HEIGHT - 2);
    context.fillStyle = color("fault-strong");
    if (fault.from >= from) context.fillRect(start, top + 1, 1.5, FAULT_HEIGHT - 2);
    context.fillStyle = color("text");
    fillFittingText(context, [fault.text, fault.type], start + 4, y + 0.5, width - 6);
    context.fillStyle = color("fault-wash");
    const hit = new Set(fault.nodes.map((node) => layout.laneOf[node]));
    for (const lane of hit) context.fillRect(start, layout.lanes[lane].y - 11, width, 22);
    if (!hit.size) context.fillRect(start, layout.lanesTop, width, layout.lanesBottom - top);
    targets.push({
      x1: start, y1: y, x2: start + width, y2: y, event: fault.event, text: `Fault: ${fault.text}`,
    });
  });
}

/**
 * @param {Frame} frame
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {number} y
 */
function paintRoles(frame, run, node, y) {
  const { context, x, left, right, from, until, color } = frame;
  const bands = node.bands;
  const first = Math.max(firstIndex(bands.length, (i) => bands[i].time >= from) - 1, 0);
  for (let i = first; i < bands.length && bands[i].time <= until; i++) {
    const { event, time, role, term } = bands[i];
    const next = bands[i + 1];
    const start = Math.max(x(time, event), left);
    const width = Math.min(next ? x(next.time, next.event) : endPixel(frame, run), right) - start;
    if (width < 0) continue;
    context.fillStyle = color(roleColor(node, role));
    context.fillRect(start, y - BAND_HEIGHT / 2, width > 4 ? width - 1 : width + 0.5, BAND_HEIGHT);
    context.fillStyle = color(role === "down" ? "muted" : "text");
    const labels = term ? [`${role}, term ${term}`, term] : [role === "up" ? "" : role];
    fillFittingText(context, labels, start + 7, y + 0.5, width - 10);
  }
}

/**
 * Marks the periods in which a node has voted on a transaction and waits for the decision.
 * A partial trace has them only inside the windows.
 * @param {Frame} frame
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {number} y
 */
function paintDoubt(frame, run, node, y) {
  const { context, x, left, right, from, until, color } = frame;
  const partial = (run.description.kept || []).length > 0;
  const states = node.group.inspectors.in_doubt ? node.states : [];
  const doubts = (/** @type {number} */ i) => Number(states[i].inspectors.in_doubt) > 0;
  let i = Math.max(firstIndex(states.length, (at) => states[at].time >= from) - 1, 0);
  for (; i < states.length && states[i].time <= until; i++) {
    const { event, time } = states[i];
    const known = doubts(i) && (partial
      ? windowAt(run, event) || windowAt(run, event + 1)
      : { last: run.verdict.events, until: run.endTime });
    if (!known) continue;
    const start = Math.max(x(time, event), left);
    while (states[i + 1] && doubts(i + 1) && states[i + 1].event <= known.last) i++;
    const next = states[i + 1];
    const end = next && next.event <= known.last
      ? x(next.time, next.event)
      : x(known.until, known.last);
    const width = Math.min(end, right) - start;
    context.fillStyle = color("candidate");
    context.fillRect(start, y - BAND_HEIGHT / 2, Math.max(width, 0), BAND_HEIGHT);
    context.fillStyle = color("text");
    fillFittingText(context, ["in doubt"], start + 7, y + 0.5, width - 10);
  }
}

/**
 * @param {Frame} frame
 * @param {Run} run
 */
export function paintLanes(frame, run) {
  const { context, layout, left, right, color } = frame;
  for (const { node, y } of layout.lanes) {
    if (node) {
      paintRoles(frame, run, node, y);
      paintDoubt(frame, run, node, y);
    } else {
      context.strokeStyle = color("border");
      strokeLine(context, left, Math.floor(y) + 0.5, right, Math.floor(y) + 0.5);
    }
  }
}

/**
 * Paints each operation on the lane of its client, from invocation to completion, if there is room.
 * @param {Frame} frame
 * @param {Run} run
 */
export function paintOperations(frame, run) {
  const { context, layout, x, left, right, from, until, color } = frame;
  for (const [client, operations] of run.operationsByClient) {
    const { label, y } = layout.lanes[layout.laneOf[client]];
    const end = firstIndex(operations.length, (i) => operations[i].invoked > until);
    const first = firstIndex(operations.length, (i) => operations[i].invoked >= from);
    if (label !== endpointName(client) || end - first > (right - left) / 12) continue;
    // Of the operations that began earlier, only the last few are likely to be open.
    const shown = operations.slice(Math.max(first - 4, 0), end);
    for (const [index, operation] of shown.entries()) {
      const { invoked, completed, ok, firstEvent, lastEvent } = operation;
      const next = shown[index + 1];
      const open = Number.isNaN(completed);
      const start = Math.max(x(invoked, firstEvent), left);
      const width = Math.min(open ? endPixel(frame, run) : x(completed, lastEvent), right) - start;
      if (width <= 0) continue;
      if (lastEvent !== undefined) {
        const text = operation.label;
        frame.targets.push({ x1: start, y1: y, x2: start + width, y2: y, event: lastEvent, text });
      }
      context.fillStyle = color("surface");
      context.fillRect(start, y - 5.5, width, 11);
      context.fillStyle = color(ok || open ? "accent-wash" : "bad-wash");
      context.fillRect(start, y - 5.5, width, 11);
      context.fillStyle = color("muted");
      if (invoked >= from) context.fillRect(start, y - 5.5, 1, 11);
      const room = Math.min(width, next ? x(next.invoked, next.firstEvent) - start : width);
      fillFittingText(context, [operation.label || ""], start + 4, y + 0.5, room - 6);
    }
  }
}

/** @param {Frame} frame */
export function paintLaneLabels({ context, layout, color }) {
  context.textAlign = "right";
  for (const { node, label, y } of layout.lanes) {
    context.font = node ? BOLD_FONT : SMALL_FONT;
    context.fillStyle = color(node ? "text" : "muted");
    context.fillText(label, GUTTER - 8, y + 0.5);
  }
  context.font = SMALL_FONT;
  context.fillStyle = color("muted");
  if (layout.faultRows.length) context.fillText("faults", GUTTER - 8, AXIS_HEIGHT + 8);
}

/**
 * Marks crashes, restarts and the heal.
 * @param {Frame} frame
 * @param {Run} run
 */
export function paintLandmarks(frame, run) {
  const { context, layout, x, from, until, color, targets } = frame;
  for (const record of run.landmarks) {
    const time = Number(record.time);
    if (time < from || time > until || record.type === "first") continue;
    const at = x(time, record.event);
    if (!record.node) {
      context.strokeStyle = color("good");
      strokeLine(context, at, layout.lanesTop, at, layout.height);
      fillOutlinedText(frame, "heal", at + 4, layout.lanesTop + 6, "good");
      continue;
    }
    const y = layout.lanes[layout.laneOf[endpointOf(record.node)]].y;
    const starts = record.kind === "boot" || record.kind === "resume";
    context.lineWidth = 2;
    context.strokeStyle = context.fillStyle = color(starts ? "good" : "bad");
    if (starts) fillCircle(context, at, y, 4);
    else strokeCross(context, at, y, 4.5);
    context.lineWidth = 1;
    targets.push({ x1: at, y1: y, x2: at, y2: y, event: record.event, text: recordTitle(record) });
  }
}

/**
 * Marks timers with a diamond and fsyncs with a square, if there is room.
 * @param {Frame} frame
 * @param {Session} session
 */
export function paintLocalEvents(frame, { steps }) {
  const { context, layout, x, left, right, color, targets } = frame;
  const first = firstIndex(steps.length, (i) => x(steps[i].time, steps[i].event) >= left);
  const end = firstIndex(steps.length, (i) => x(steps[i].time, steps[i].event) > right);
  if (end - first > right - left) return;
  context.fillStyle = color("muted");
  for (const step of steps.slice(first, end)) {
    const trigger = triggerOf(step);
    if (!trigger || (trigger.kind !== "timer" && trigger.kind !== "sync")) continue;
    const at = x(step.time, step.event);
    const y = layout.lanes[layout.laneOf[endpointOf(trigger.node)]].y + BAND_HEIGHT / 2;
    context.save();
    context.translate(at, y);
    if (trigger.kind === "timer") context.rotate(Math.PI / 4);
    context.fillRect(-2.5, -2.5, 5, 5);
    context.restore();
    targets.push({ x1: at, y1: y, x2: at, y2: y, event: step.event });
  }
}
