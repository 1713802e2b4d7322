// The position, axis, range and filters of the page. Views subscribe to their changes.
import { hasNoLatency, orderAxis, timeAxis } from "./axis.js";
import { factsOf } from "./causes.js";
import { eventAtTime, stepAt, summaryOf, triggerOf } from "./describe.js";
import { firstIndex, typeName } from "./format.js";
import { logLines } from "./logs.js";
import { windowAt } from "./nodes.js";

/** @typedef {"event" | "range" | "filter" | "theme"} Change */

/** On the axis by order, this many events fit into the diagram with their labels. */
const LEGIBLE_EVENTS = 40;

/**
 * Compiles a query. Every word or quoted phrase must occur; "n1" does not match "n12".
 * @param {string} query
 */
function searchPatterns(query) {
  const words = query.toLowerCase().replace(/->/g, "→").match(/"[^"]+"|[^\s"]+/g) || [];
  return words.map((word) => new RegExp(word
    .replace(/"/g, "")
    .replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
    .replace(/^\d/, "\\b$&")
    .replace(/\d$/, "$&(?!\\d)")));
}

/**
 * Returns a time in flight that nine in ten of the last messages before a time did not exceed.
 * @param {Messages} messages
 * @param {number} end
 */
function usualFlight({ time, departure }, end) {
  const last = firstIndex(time.length, (i) => time[i] > end);
  const first = Math.max(last - 40, 0);
  const flights = time.slice(first, last).map((arrival, i) => arrival - departure[first + i]);
  return flights.sort((a, b) => a - b)[Math.floor(0.9 * (flights.length - 1))] || 0;
}

export class Session {
  /** @param {Run} run */
  constructor(run) {
    this.run = run;
    this.facts = factsOf(run);
    this.log = logLines(run);
    this.chainEvents = new Set(this.facts.flatMap((fact) => fact.chain));
    this.step = run.steps[0];
    /** @type {{message?: number, node?: ClusterNode}} The user's choice within the event. */
    this.selection = {};
    // By time, the few messages of a short run would be squeezed between its idle periods.
    const isShort = run.verdict.verdict === "holds" && run.steps.length <= 2 * LEGIBLE_EVENTS;
    this.axis = isShort || hasNoLatency(run) ? orderAxis(run) : timeAxis(run);
    /** The positions of the diagram's edges on the axis. */
    this.from = this.axis.extent[0];
    this.until = this.axis.extent[1];
    /** @type {Set<number>} Endpoints. An empty set selects all. */
    this.shownEndpoints = new Set();
    /** @type {Set<number>} */
    this.hiddenTypes = new Set();
    this.importantOnly = false;
    this.query = "";
    /** The steps that pass the filters. */
    this.steps = run.steps;
    /** Those of them that match the query. */
    this.matches = run.steps;
    /** @type {{changes: Change[], listener: () => void}[]} */
    this.subscriptions = [];
  }

  /**
   * @param {Change[]} changes
   * @param {() => void} listener
   */
  subscribe(changes, listener) {
    this.subscriptions.push({ changes, listener });
  }

  /** @param {Change} change */
  notify(change) {
    for (const { changes, listener } of this.subscriptions) {
      if (changes.includes(change)) listener();
    }
  }

  /**
   * Shows the state after an event, and scrolls the diagram to it.
   * @param {number} event
   * @param {{message?: number, node?: ClusterNode}} selection
   */
  goTo(event, selection = {}) {
    this.step = stepAt(this.run, Math.min(Math.max(event, 0), this.run.verdict.events));
    this.selection = selection;
    const span = this.until - this.from;
    if (!this.isInView) this.show(this.position - span / 2, this.position + span / 2);
    this.notify("event");
  }

  /**
   * Moves to the next or previous of some steps. Returns false at their end.
   * @param {1 | -1} direction
   * @param {Step[]} steps
   * @param {(step: Step) => boolean} accepts
   */
  advance(direction, steps = this.steps, accepts = () => true) {
    const bound = this.step.event + (direction > 0 ? 1 : 0);
    let index = firstIndex(steps.length, (i) => steps[i].event >= bound) - Number(direction < 0);
    while (steps[index] && !accepts(steps[index])) index += direction;
    if (steps[index]) this.goTo(steps[index].event);
    return Boolean(steps[index]);
  }

  /** The position of the current event on the axis. */
  get position() {
    return this.axis.positionOf(this.step.time, this.step.event);
  }

  get isInView() {
    return this.position >= this.from && this.position <= this.until;
  }

  /**
   * Changes the axis. The diagram then shows the whole run if it did before, and otherwise the
   * surroundings of the current event.
   * @param {Axis["name"]} name
   */
  selectAxis(name) {
    if (name === this.axis.name) return;
    const [start, end] = this.axis.extent;
    const whole = this.until - this.from > 0.999 * (end - start);
    this.axis = name === "order" ? orderAxis(this.run) : timeAxis(this.run);
    if (whole) this.show(...this.axis.extent);
    else this.showSurroundings();
  }

  /**
   * Sets the range of the diagram, as far as the run allows.
   * @param {number} from
   * @param {number} until
   */
  show(from, until) {
    const [start, end] = this.axis.extent;
    const span = Math.min(Math.max(until - from, this.axis.shortest), end - start);
    this.from = Math.min(Math.max((from + until - span) / 2, start), end - span);
    this.until = this.from + span;
    this.notify("range");
  }

  /** @param {number} factor Above 1, the range becomes shorter. */
  zoom(factor) {
    const center = this.isInView ? this.position : (this.from + this.until) / 2;
    this.show(center - (center - this.from) / factor, center + (this.until - center) / factor);
  }

  /**
   * Zooms in on the events before and after the current one.
   * @param {number} count How many messages to show on each side.
   */
  showSurroundings(count = 12) {
    if (this.axis.name === "order") {
      this.show(this.position - LEGIBLE_EVENTS / 2, this.position + LEGIBLE_EVENTS / 2);
      return;
    }
    const times = this.run.messages.time;
    const time = this.step.time;
    const index = firstIndex(times.length, (i) => times[i] >= time);
    const before = time - times[Math.max(index - count, 0)];
    const after = times[Math.min(index + count, times.length - 1)] - time;
    // The denser side sets the scale. At either end of the run, only one side has messages.
    const sides = [before, after].filter((distance) => distance > 0);
    const flight = usualFlight(this.run.messages, time);
    const reach = Math.max(Math.min(this.run.endTime, ...sides), 1.2 * flight, 5e6);
    const until = Math.min(time + reach, this.run.endTime + reach / 5);
    this.show(until - 2 * reach, until);
  }

  /** The event that explains the verdict best, if the run failed. */
  get failureEvent() {
    const stall = this.run.verdict.stall;
    if (this.facts.length) return this.facts[this.facts.length - 1].event;
    return stall ? eventAtTime(this.run, stall.at) : undefined;
  }

  /** Goes to the message that the scenario's last override drops, or else to the first event. */
  showStart() {
    const { description: { overrides = [] }, messages, windows } = this.run;
    const { choice, of, from, to, nth } = overrides[overrides.length - 1] || {};
    const loss = choice === "loss" && Array.from(messages.records).find(([, record]) =>
      record.kind === "lost" && (record.type || record.class) === of &&
      record.from === from && record.to === to && String(record.nth) === nth);
    this.goTo(loss ? loss[1].event : windows[0].first, loss ? { message: loss[0] } : {});
    if (loss) this.showSurroundings();
  }

  /** Goes to the last step that the story marks. The checker may have detected it only later. */
  showViolatingStep() {
    const rows = (this.run.verdict.story || {}).rows || [];
    const last = rows.filter((/** @type {any} */ row) => row.cited).pop();
    this.showFailure();
    if (last && windowAt(this.run, last.event)) this.goTo(last.event);
  }

  /** Goes to the violation, and shows as much of its causal chains as stays legible. */
  showFailure() {
    const event = this.failureEvent;
    if (event === undefined) return;
    this.goTo(event);
    if (this.axis.name === "order") this.showChainsByOrder(event);
    else this.showChainsByTime();
  }

  /** @param {number} end The event of the violation. */
  showChainsByOrder(end) {
    const near = Array.from(this.chainEvents).filter((cause) => end - cause <= 2 * LEGIBLE_EVENTS);
    const span = Math.max(end - Math.min(end, ...near), LEGIBLE_EVENTS / 2);
    if (this.run.verdict.stall && near.length < 2) this.show(...this.axis.extent);
    else this.show(end - 1.12 * span, end + 0.12 * span);
  }

  showChainsByTime() {
    const times = this.run.messages.time;
    const end = this.step.time;
    const legible = times[firstIndex(times.length, (i) => times[i] >= end) - 150] || 0;
    const starts = Array.from(this.chainEvents, (cause) => stepAt(this.run, cause).time);
    const chained = end - Math.min(end, ...starts.filter((time) => time >= legible));
    // The senders must be in view too, above all that of the last message in the chain.
    const chain = this.facts.length ? this.facts[this.facts.length - 1].chain : [];
    const last = chain.map((cause) => triggerOf(stepAt(this.run, cause)))
      .filter((trigger) => trigger && trigger.departure_time).pop();
    const sent = last ? end - Number(last.departure_time) : 0;
    const span = chained && Math.max(chained, sent, 1.5 * usualFlight(this.run.messages, end));
    if (this.run.verdict.stall && !span) this.show(...this.axis.extent);
    else if (span) this.show(end - 1.12 * span, end + 0.12 * span);
    else this.showSurroundings(40);
  }

  /** @param {Step} step */
  passesFilters(step) {
    const trigger = triggerOf(step) || step.records[0];
    const type = trigger && trigger.class &&
      this.run.types.indexOf(typeName(trigger.type || trigger.class));
    if (this.hiddenTypes.has(type)) return false;
    const { endpoints, important } = summaryOf(this.run, step);
    if (this.importantOnly && !important && !this.chainEvents.has(step.event)) return false;
    return !this.shownEndpoints.size || !endpoints.length ||
      endpoints.some((endpoint) => this.shownEndpoints.has(endpoint));
  }

  /** Call this after changing a filter or the query. */
  applyFilters() {
    const filtered = this.shownEndpoints.size || this.hiddenTypes.size || this.importantOnly;
    const patterns = searchPatterns(this.query);
    const matches = (/** @type {Step} */ step) =>
      patterns.every((pattern) => pattern.test(summaryOf(this.run, step).text));
    this.steps = filtered ? this.run.steps.filter((s) => this.passesFilters(s)) : this.run.steps;
    this.matches = patterns.length ? this.steps.filter(matches) : this.steps;
    this.notify("filter");
  }
}
