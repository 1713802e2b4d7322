// Explains the verdict: its story, the conflicting events, their causes, and a stalled cluster.
import { eventAtTime, recordTitle, stepAt, summaryOf } from "./describe.js";
import { eventLink, html, prose } from "./dom.js";
import { formatDuration, formatTime } from "./format.js";

/** @typedef {import("./session.js").Session} Session */

const FAULTS_SHOWN = 8;

/**
 * Returns a list item that leads to an event, and is marked while that event is current.
 * @param {number} event
 * @param {number} time
 * @param {import("./dom.js").Child[]} contents
 */
export function eventItem(event, time, ...contents) {
  return html("li", { "data-event": event }, eventLink(event, ...contents,
    html("span", { class: "when" }, `#${event} · ${formatTime(time)}`)));
}

/**
 * @param {Run} run
 * @param {number} event
 */
function chainItem(run, event) {
  const step = stepAt(run, event);
  const { title, detail, effects } = summaryOf(run, step);
  return eventItem(event, step.time, html("b", {}, title), " ",
    html("span", { class: "muted" }, detail),
    ...effects.slice(0, 6).map((effect) => html("div", { class: "effect" }, effect)));
}

/**
 * Lists what each node did with one subject of the story.
 * @param {any} subject From verdict.json.
 */
function subjectSection({ name, nodes }) {
  const actionLinks = (/** @type {any[]} */ actions) => actions.flatMap((action, index) => [
    index > 0 && (action.after_gap ? ", …, " : ", "), `${action.verb} `, eventLink(action.event)]);
  return nodes.length > 0 && html("div", { class: "subject" }, html("h2", {}, `Story of ${name}`),
    ...nodes.map((/** @type {any} */ { node, actions }) =>
      html("div", {}, html("b", {}, node), " ", ...actionLinks(actions))));
}

/** @param {any} story From verdict.json. Results of releases before 1.7.0 have none. */
function storySections(story) {
  const { broken_guard: guard, results, request, subjects, waits, steps, hint } = story;
  const stepItem = (/** @type {any} */ { event, time, node, text, cited, brief, printed = [] }) =>
    eventItem(event, time, cited && html("span", { class: "badge" }, "!"), " ",
      node && html("b", {}, node), " ", html("span", { class: brief ? "" : "muted" }, text),
      ...printed.map((/** @type {string} */ line) =>
        html("div", { class: "effect" }, `printed: ${line}`)));
  // Releases before 1.10.0 saved no rows.
  const rows = story.rows ?? steps.filter((/** @type {any} */ step) => step.brief)
    .map((/** @type {any} */ step) => ({ ...step, text: step.brief }));
  const decisive = rows.map((/** @type {any} */ row) => stepItem({ ...row, brief: true }));
  return [
    decisive.length > 0 && html("div", {}, html("h2", {}, "Decisive steps"),
      html("ol", { class: "links decisive" }, ...decisive)),
    guard && html("p", {}, html("b", {}, "Earlier broken guard: "), guard),
    ...results.map((/** @type {string} */ text) => html("p", {}, html("b", {}, "Result: "), text)),
    hint && html("p", {}, html("b", {}, "Hint: "), ...prose(hint)),
    request && html("div", {}, html("h2", {}, `Operation ${request.operation} (${request.type})`),
      ...request.outcomes.map((/** @type {any} */ { nodes, text, times }) =>
        html("p", {}, html("b", {}, nodes), " ", text, times > 1 && ` [${times} times]`))),
    ...subjects.map(subjectSection),
    waits.length > 0 && html("h2", {}, "Nodes at the end"),
    ...waits.map((/** @type {any} */ { node, text }) =>
      html("p", {}, html("b", {}, node), " ", text)),
    steps.length > 0 && html("div", {}, html("h2", {}, "Steps that led to it"),
      html("ol", { class: "links steps" }, ...steps.map(stepItem))),
  ];
}

/** @param {Session} session */
function factSections({ run, facts }) {
  const mark = (/** @type {number} */ index) =>
    html("span", { class: "badge" }, facts.length > 1 ? String(index + 1) : "!");
  const items = facts.map(({ event, time, node, text, value }, index) =>
    eventItem(event, time, mark(index),
      text ? `${node} ${text}` : summaryOf(run, stepAt(run, event)).title,
      value && html("div", { class: "value" }, "Value: ", html("code", {}, value))));
  const hasOwnChain = (/** @type {number} */ index) => facts[index].node !== null &&
    !facts.slice(index + 1).some((later) => later.event === facts[index].event);
  const chains = facts.map(({ chain }, index) => hasOwnChain(index) && html("div", {},
    html("h2", {}, "Causal chain of ", mark(index), ", latest first"),
    html("ol", { class: "links chain" }, ...chain.map((one) => chainItem(run, one)).reverse())));
  return [
    html("h2", {}, facts.length > 1 ? "Conflicting events" : "Detected at"),
    html("ol", { class: "links facts" }, ...items),
    ...chains.reverse(),
  ];
}

/**
 * Lists the last faults and restarts before an event.
 * @param {Run} run
 * @param {number} event
 */
function faultSection(run, event) {
  const landmarks = run.landmarks.filter(({ type, kind }) => type !== "first" && kind !== "pause");
  const all = [
    ...run.faults.map((fault) => ({ ...fault, time: fault.from, text: `Fault: ${fault.text}` })),
    ...landmarks.map((one) => ({ ...one, time: Number(one.time), text: recordTitle(one) })),
  ].filter((one) => one.event <= event).sort((a, b) => b.time - a.time);
  const items = all.slice(0, FAULTS_SHOWN).map((one) => eventItem(one.event, one.time, one.text));
  const part = all.length > items.length ? ` (${items.length} of ${all.length})` : "";
  return items.length > 0 && html("div", {},
    html("h2", {}, `Earlier faults and restarts, latest first${part}`),
    html("ol", { class: "links" }, ...items));
}

/**
 * @param {Run} run
 * @param {any} stall From verdict.json.
 */
function stallSection(run, stall) {
  const waiting = stall.waiting.map((/** @type {any} */ operation) =>
    eventItem(eventAtTime(run, operation.since), operation.since,
      `${operation.client} has waited ${formatDuration(stall.at - operation.since)} for ` +
      `operation ${operation.operation}, ${operation.asks}, last sent to ${operation.asked}.`));
  const time = stall.last_answer;
  const last = time !== null && html("ol", { class: "links" },
    eventItem(eventAtTime(run, time), time,
      `The last response was to operation ${stall.last_answered}.`));
  return html("div", {},
    html("h2", {}, "Progress"), last || html("p", {}, "No operation got a response."),
    html("h2", {}, `Open operations at ${formatTime(stall.at)}: ${stall.open}`),
    html("ol", { class: "links" }, ...waiting));
}

/** @param {any} verdict */
export function unmetExpectations(verdict) {
  return verdict.expectations
    .filter((/** @type {any} */ one) => one.outcome !== "met" && one.because)
    .map((/** @type {any} */ one) => `${one.expected}: ${one.because}`);
}

/** @param {Session} session */
export function whyContents(session) {
  const { run, facts, failureEvent } = session;
  const { violation, stall, story, because } = run.verdict;
  const reasons = violation ? [] : [because, ...unmetExpectations(run.verdict)].filter(Boolean);
  return [
    ...reasons.map((reason) => html("p", {}, ...prose(reason))),
    ...(story ? storySections(story) : []),
    ...(facts.length && !(stall && facts[0].node === null) ? factSections(session) : []),
    stall && stallSection(run, stall),
    faultSection(run, failureEvent === undefined ? Infinity : failureEvent),
    violation && html("div", {}, html("h2", {}, `The invariant: ${violation.judge}`),
      html("p", {}, violation.rule, " ", html("span", { class: "muted" }, violation.source))),
  ];
}
