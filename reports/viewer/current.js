// The details of the current event, and the commands that would change it.
import { causeOf } from "./causes.js";
import { changeCommand } from "./commands.js";
import {
  messageTitle, recordDetail, recordTitle, stepAt, summaryOf, triggerOf,
} from "./describe.js";
import { byId, copyable, eventLink, fill, html } from "./dom.js";
import { endpointOf, formatDuration, formatTime } from "./format.js";
import { stateAt } from "./nodes.js";
import { pathSummary } from "./path.js";

/** @typedef {import("./session.js").Session} Session */

const SENT_SHOWN = 12;

/** @param {string} name */
function yamlScalar(name) {
  return /^[A-Za-z]\w*$/.test(name) ? name : JSON.stringify(name);
}

/**
 * @param {string} purpose
 * @param {string} command
 * @param {boolean} selected
 */
function commandLine(purpose, command, selected) {
  return html("div", { class: `line${selected ? " selected" : ""}` },
    html("div", { class: "muted" }, `${purpose}, run:`), copyable(command));
}

/**
 * @param {Session} session
 * @param {TraceRecord | undefined} record
 */
function dropLine({ run, selection }, record) {
  if (!record || !record.nth || record.kind === "lost") return null;
  const { from, to, nth } = record;
  const type = yamlScalar(record.type || record.class);
  const override = `{choice: loss, of: ${type}, from: ${from}, to: ${to}, nth: ${nth}}`;
  return commandLine("To drop this message", changeCommand(run, "overrides", override),
    selection.message !== undefined);
}

/**
 * @param {Session} session
 * @param {ClusterNode | undefined} node
 */
function crashLine({ run, step, selection }, node) {
  if (!node) return null;
  const healed = run.verdict.healed !== null && step.time >= run.verdict.healed;
  const obstacle = stateAt(node, step.event).status === "down" ? `${node.name} is already down.`
    : healed && "A scenario cannot inject a fault after the heal.";
  if (obstacle) return selection.node && html("p", { class: "line selected" }, obstacle);
  const fault = `{at: ${step.time + 1}ns, crash: ${node.name}, for: 500ms}`;
  return commandLine(`To crash ${node.name} within 10 ms`, changeCommand(run, "faults", fault),
    Boolean(selection.node));
}

/**
 * @param {Run} run
 * @param {Step} step
 * @param {TraceRecord | undefined} record The event's trigger, or the selected message.
 */
function causeParagraph(run, step, record) {
  const cause = record && record.class ? record.sent : causeOf(run, step);
  if (!record || cause === undefined) return null;
  const verb = record.class ? "Sent" : record.kind === "timer" ? "Armed" : "Written";
  const held = record.departed > record.sent;
  return html("p", { class: "muted" }, `${verb} in `, eventLink(cause),
    `, ${formatDuration(Number(record.time) - stepAt(run, cause).time)} earlier`,
    held && ", and held until ", held && eventLink(record.departed), ".");
}

/**
 * @param {Run} run
 * @param {number} event
 */
function sentItems(run, event) {
  const sent = run.messages.bySender.get(event) || [];
  const items = sent.slice(0, SENT_SHOWN).map((message) => html("li", { class: "sent" },
    "sends ", eventLink(run.messages.event[message], messageTitle(run, message)), " ",
    html("span", { class: "muted" },
      recordDetail(run, /** @type {TraceRecord} */ (run.messages.records.get(message))))));
  const flying = run.inFlight.filter((record) => record.sent === event);
  items.push(...flying.slice(0, SENT_SHOWN - items.length).map((record) =>
    html("li", { class: "sent" }, `sends ${recordTitle(record)} `,
      html("span", { class: "muted" }, recordDetail(run, record)))));
  const more = sent.length + flying.length - SENT_SHOWN;
  return more > 0 ? [...items, html("li", { class: "sent" }, `sends ${more} more`)] : items;
}

/** @param {Session} session */
function renderCurrent(session) {
  const { run, step, selection } = session;
  const summary = summaryOf(run, step);
  const trigger = triggerOf(step);
  const selected = selection.message === undefined ? -1 : selection.message;
  const record = run.messages.records.get(selected) || trigger;
  const name = trigger && (trigger.to || trigger.node);
  const node = selection.node || (name ? run.nodes[endpointOf(name)] : undefined);
  // A lost message shares its number with an unrelated event.
  const lost = run.messages.lost[selected] === 1;
  const lines = [dropLine(session, record), crashLine(session, node)];
  const details = [
    html("p", { class: "detail" }, lost && record ? recordDetail(run, record) : summary.detail),
    causeParagraph(run, step, record),
    !lost && html("ul", {}, ...summary.effects.map((effect) => html("li", {}, effect)),
      ...sentItems(run, step.event)),
  ];
  const chosen = selection.node ? lines.pop() : selected >= 0 && lines.shift();
  fill(byId("current"),
    html("div", { class: "heading" },
      html("h2", {}, `Event ${step.event}`),
      html("span", { class: "muted" }, formatTime(step.time))),
    html("h3", { "aria-live": "polite" }, lost ? messageTitle(run, selected) : summary.title),
    !lost && pathSummary(session), chosen, ...details, ...lines);
  byId("current").scrollTop = 0;
}

/** @param {Session} session */
export function startCurrentEvent(session) {
  session.subscribe(["event"], () => renderCurrent(session));
}
