// The space-time diagram: painting, zooming and pointing.
import { paintInFlight, paintMessages } from "./arrows.js";
import {
  BOLD_FONT, SMALL_FONT, fillCircle, oncePerFrame, prepareCanvas, strokeLine,
} from "./canvas.js";
import { causeOf } from "./causes.js";
import { themeColors } from "./colors.js";
import {
  eventAtTime, messageTitle, messagesAt, recordDetail, stepAt, summaryOf, triggerOf,
} from "./describe.js";
import { byId, fill, html } from "./dom.js";
import { endpointOf, formatCount, formatCounted } from "./format.js";
import {
  BAND_HEIGHT, GUTTER, hasSeries, layOut, paintAxis, paintFaults, paintLandmarks, paintLaneLabels,
  paintLanes, paintLocalEvents, paintOperations,
} from "./lanes.js";
import { paintLog } from "./logs.js";
import { paintPath } from "./path.js";
import { latencyRange, paintSeries, paintSeriesLabels } from "./series.js";

const POINTER_REACH = 6;

/**
 * @param {Target} target
 * @param {number} x
 * @param {number} y
 */
function distanceTo({ x1, y1, x2, y2 }, x, y) {
  const [dx, dy] = [x2 - x1, y2 - y1];
  const along = ((x - x1) * dx + (y - y1) * dy) / (dx * dx + dy * dy || 1);
  const share = Math.min(Math.max(along, 0), 1);
  return Math.hypot(x1 + share * dx - x, y1 + share * dy - y);
}

export class Diagram {
  /** @param {import("./session.js").Session} session */
  constructor(session) {
    this.session = session;
    this.canvas = /** @type {HTMLCanvasElement} */ (byId("diagram"));
    this.layout = layOut(session);
    this.hasSeries = hasSeries(session.run);
    this.latencies = latencyRange(session.run.operations);
    /** @type {Target[]} Of the last paint. */
    this.targets = [];
    this.chain = session.facts.flatMap((fact) =>
      fact.chain.flatMap((event) => this.deliveredIn(event)));
    const repaint = oncePerFrame(() => this.paint());
    session.subscribe(["filter"], () => (this.layout = layOut(session)));
    session.subscribe(["event", "range", "filter", "theme"], repaint);
    new ResizeObserver(repaint).observe(this.canvas);
    this.startZooming();
    this.canvas.addEventListener("click", (event) => this.click(event));
    this.canvas.addEventListener("mousemove", (event) => this.hover(event));
    this.canvas.addEventListener("mouseleave", () => (byId("tooltip").hidden = true));
  }

  /** @param {number} event */
  deliveredIn(event) {
    const run = this.session.run;
    return messagesAt(run, event).filter((message) => !run.messages.lost[message]);
  }

  /**
   * @param {number} from
   * @param {number} until
   */
  scale(from = this.session.from, until = this.session.until) {
    return d3.scaleLinear().domain([from, until]).range([GUTTER, this.canvas.clientWidth]);
  }

  /** A diagram that fills the window leaves the wheel to the page. */
  isTall() {
    return this.layout.height > 0.75 * innerHeight;
  }

  /** The session owns the range. d3 only translates gestures, starting from that range. */
  startZooming() {
    const { session, canvas } = this;
    const selection = d3.select(canvas);
    const zoom = d3.zoom();
    let echo = false;
    const withoutEcho = (/** @type {() => void} */ action) => {
      if (echo) return;
      echo = true;
      action();
      echo = false;
    };
    const follow = () => withoutEcho(() => {
      const { extent: [start, end], shortest } = session.axis;
      const area = [[GUTTER, 0], [canvas.clientWidth, 1]];
      const factor = (end - start) / (session.until - session.from);
      const shift = GUTTER - factor * this.scale(start, end)(session.from);
      zoom.scaleExtent([1, Math.max((end - start) / shortest, 1)]);
      zoom.extent(area).translateExtent(area);
      selection.call(zoom.transform, d3.zoomIdentity.translate(shift, 0).scale(factor));
    });
    zoom.clickDistance(4);
    zoom.filter(() => {
      const { type, button, offsetX, ctrlKey } = d3.event;
      return !button && !(offsetX < GUTTER) && !(type === "wheel" && this.isTall() && !ctrlKey);
    });
    canvas.addEventListener("wheel", (event) => {
      if (Math.abs(event.deltaX) <= Math.abs(event.deltaY)) return;
      const shift = (event.deltaX / canvas.clientWidth) * (session.until - session.from);
      event.preventDefault();
      event.stopImmediatePropagation();
      session.show(session.from + shift, session.until + shift);
    });
    zoom.on("zoom", () => withoutEcho(() => {
      const whole = this.scale(...session.axis.extent);
      const [from, until] = d3.event.transform.rescaleX(whole).domain();
      session.show(from, until);
    }));
    selection.call(zoom);
    session.subscribe(["range"], follow);
    new ResizeObserver(follow).observe(canvas);
  }

  /** @param {MouseEvent} event */
  targetAt({ offsetX, offsetY }) {
    let best;
    let reach = offsetX < GUTTER ? -1 : POINTER_REACH;
    for (const target of this.targets) {
      const distance = distanceTo(target, offsetX, offsetY);
      if (distance <= reach) [best, reach] = [target, distance];
    }
    return best;
  }

  /** @param {MouseEvent} event */
  nodeAt({ offsetY }) {
    const lane = this.layout.lanes.find(({ y }) => Math.abs(y - offsetY) <= BAND_HEIGHT / 2 + 1);
    return lane && lane.node;
  }

  /** @param {MouseEvent} event */
  click(event) {
    const { session } = this;
    const target = this.targetAt(event);
    const node = this.nodeAt(event);
    if (target && target.event >= 0) session.goTo(target.event, { message: target.message });
    else if (event.offsetX < GUTTER) session.goTo(session.step.event, { node });
    else session.goTo(this.eventAt(event), { node });
  }

  /** @param {MouseEvent} event */
  eventAt({ offsetX }) {
    const { run, axis } = this.session;
    const position = this.scale().invert(offsetX);
    return axis.name === "order" ? Math.round(position) : eventAtTime(run, position);
  }

  /**
   * Returns the title and the detail of a tooltip.
   * @param {Target} target
   */
  describe({ text, message, event }) {
    const run = this.session.run;
    if (text) return [text, ""];
    if (message === undefined) return [summaryOf(run, stepAt(run, event)).title, ""];
    const record = run.messages.records.get(message);
    return [messageTitle(run, message), record ? recordDetail(run, record) : ""];
  }

  /** @param {MouseEvent} event */
  hover(event) {
    const tooltip = byId("tooltip");
    const target = event.buttons ? undefined : this.targetAt(event);
    tooltip.hidden = !target;
    this.canvas.style.cursor = target || this.nodeAt(event) ? "pointer" : "";
    if (!target) return;
    const [title, detail] = this.describe(target);
    fill(tooltip, html("b", {}, title), html("div", {}, detail.slice(0, 400)));
    const x = Math.min(event.clientX + 12, innerWidth - tooltip.offsetWidth - 8);
    tooltip.style.transform = `translate(${x}px, ${event.clientY + 16}px)`;
  }

  /**
   * Paints the current time, and the node of the current event.
   * @param {Frame} frame
   */
  paintCursor({ context, layout, x, color }) {
    const step = this.session.step;
    const trigger = triggerOf(step);
    const name = trigger && (trigger.to || trigger.node);
    context.strokeStyle = context.fillStyle = color("accent");
    const at = x(step.time, step.event);
    strokeLine(context, at, 18, at, layout.height);
    if (name) fillCircle(context, at, layout.lanes[layout.laneOf[endpointOf(name)]].y, 4);
  }

  /**
   * Numbers the conflicting events, and joins the steps of their chains within a node.
   * @param {Frame} frame
   */
  paintFacts({ context, layout, x, color, targets }) {
    const { run, facts } = this.session;
    const yOf = (/** @type {string} */ name) => layout.lanes[layout.laneOf[endpointOf(name)]].y;
    context.strokeStyle = color("bad");
    context.lineWidth = 2.25;
    for (const event of this.session.chainEvents) {
      const trigger = triggerOf(stepAt(run, event));
      const cause = causeOf(run, stepAt(run, event));
      if (!trigger || trigger.kind === "timer" || cause === undefined) continue;
      if (!this.session.chainEvents.has(cause)) continue;
      const y = yOf(trigger.from || trigger.node) + BAND_HEIGHT / 2;
      const end = x(Number(trigger.departure_time || trigger.time), trigger.departed || event);
      strokeLine(context, x(stepAt(run, cause).time, cause), y, end, y);
    }
    const places = facts.map(({ event, node }) => {
      const trigger = triggerOf(stepAt(run, event));
      const place = trigger && trigger.class === "answer" ? trigger.to : node;
      return place ? yOf(place) : layout.lanesTop + 9;
    });
    context.font = BOLD_FONT;
    context.textAlign = "center";
    facts.forEach(({ event, time, node, text, value }, index) => {
      const y = places[index];
      const covering = facts.filter((other, i) =>
        i > index && Math.abs(places[i] - y) < 16 &&
        x(other.time, other.event) - x(time, event) < 16);
      const at = x(time, event) - 17 * covering.length;
      context.fillStyle = color("bad");
      fillCircle(context, at, y, 8.5);
      context.fillStyle = color("surface");
      context.fillText(facts.length > 1 ? String(index + 1) : "!", at, y + 0.5);
      const title = text && `${node} ${text}${value ? `: ${value}` : ""}`;
      targets.push({ x1: at, y1: y, x2: at, y2: y, event, text: title });
    });
    context.font = SMALL_FONT;
    context.lineWidth = 1;
  }

  paint() {
    const { session, layout, canvas } = this;
    const { run, axis, from: first, until: last, step, selection } = session;
    const scale = this.scale();
    const context = prepareCanvas(canvas, layout.height);
    const right = canvas.clientWidth;
    this.targets = [];
    /** @type {Frame} */
    const frame = {
      context, layout, axis, scale, first, last, right, left: GUTTER,
      from: axis.timeAt(first), until: axis.timeAt(last),
      x: (time, event) => scale(axis.positionOf(time, event)),
      color: themeColors(), targets: this.targets,
    };
    context.save();
    context.beginPath();
    context.rect(GUTTER, 0, right - GUTTER, layout.height);
    context.clip();
    paintAxis(frame);
    paintFaults(frame, run);
    paintLanes(frame, run);
    paintOperations(frame, run);
    if (this.hasSeries) paintSeries(frame, run, this.latencies);
    paintLocalEvents(frame, session);
    paintPath(frame, step);
    const current = selection.message === undefined
      ? this.deliveredIn(step.event)
      : [selection.message];
    const flying = paintInFlight(frame, session);
    const { visible, aggregated } = paintMessages(frame, session, this.chain, current);
    paintLog(frame, session.log);
    paintLandmarks(frame, run);
    this.paintCursor(frame);
    this.paintFacts(frame);
    context.restore();
    paintLaneLabels(frame);
    if (this.hasSeries) paintSeriesLabels(frame, this.latencies);
    const density = aggregated
      ? `${formatCount(aggregated)} of ${formatCount(visible)} messages are aggregated as bars ` +
        "(red: lost). Zoom in for arrows."
      : `${formatCounted(visible, "message")} in view. ` +
        `${this.isTall() ? "Ctrl+scroll" : "Scroll"} to zoom, drag to pan, click to select.`;
    const unlisted = run.inFlightCount > run.inFlight.length ? ` of ${run.inFlightCount}` : "";
    byId("density").textContent =
      density + (flying ? ` Dotted: ${flying}${unlisted} still in flight at the end.` : "");
  }
}
