// The state of each node over time.
import { appendTo, endpointName, latestAt } from "./format.js";

/** @type {NodeState} */
const NO_STATE = {
  event: -1, time: 0, status: "down", inspectors: {}, indexes: {}, timers: [], timerCount: 0,
};

/**
 * @param {ClusterNode} node
 * @param {number} event
 */
export function stateAt(node, event) {
  return latestAt(node.states, event) || NO_STATE;
}

/**
 * Returns the window that has the complete state after an event, if there is one.
 * @param {Run} run
 * @param {number} event
 */
export function windowAt(run, event) {
  return run.windows.find((window) => event >= window.first && event <= window.last);
}

/**
 * Formats an inspector's value like `ordeal run --inspect`.
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {string} name
 * @param {string | null | undefined} value
 */
export function inspectorText(run, node, name, value) {
  if (typeof value !== "string") return value === null ? "failed" : "";
  const label = (node.group.inspectors[name] || [])[Number(value)];
  if (typeof label === "string") return label;
  if (name !== "leader") return value;
  return Number(value) < run.nodes.length ? endpointName(Number(value)) : "unknown";
}

/**
 * Returns the node's role, or its status if it is not running or has no roles.
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {NodeState} state
 */
export function roleOf(run, node, state) {
  if (state.status !== "up") return state.status;
  return inspectorText(run, node, "role", state.inspectors.role) || "up";
}

/**
 * Returns true if the heal has left the node cut off after an event.
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {number} event
 */
export function isCutOff({ faults }, node, event) {
  return faults.some((fault) =>
    fault.type === "cut off" && fault.event <= event && fault.nodes.includes(node.id));
}

/**
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {TraceRecord} record A `state` record.
 */
export function addState(run, node, record) {
  const before = node.states[node.states.length - 1] || NO_STATE;
  const status = record.status || before.status;
  const running = status === "up" || status === "paused";
  const state = {
    event: record.event,
    time: Number(record.time),
    status,
    inspectors: running ? { ...before.inspectors, ...record.inspectors } : {},
    indexes: record.indexes ? { ...before.indexes, ...record.indexes } : before.indexes,
    timers: record.timers || before.timers,
    timerCount: record.timers ? record.timer_count : before.timerCount,
  };
  node.states.push(state);
  for (const value of record.log || []) {
    appendTo(node.log, value.index, { event: record.event, value });
  }
  const band = node.bands[node.bands.length - 1];
  const role = roleOf(run, node, state);
  const term = state.inspectors.term || "";
  if (!band || band.role !== role || band.term !== term) {
    node.bands.push({ event: state.event, time: state.time, role, term });
  }
}

/**
 * Tracks the Paxos slots and the transactions that a node reports.
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {TraceRecord} record An `observation` record.
 */
export function addObservation(run, node, record) {
  const { event, type, fields } = record;
  const promisesOneSlot = type === "promised" && fields.first_slot === fields.last_slot;
  if (type === "accepted" || type === "chosen" || promisesOneSlot) {
    const key = fields.slot || fields.first_slot;
    appendTo(node.slots, key, { event, value: record });
    run.touches.slots.push({ event, key });
  } else if (type.startsWith("txn-")) {
    appendTo(node.transactions, fields.transaction, { event, value: record });
    run.touches.transactions.push({ event, key: fields.transaction });
  }
}

/**
 * Returns true if the page has the details of every event.
 * @param {Run} run
 */
export function hasWholeRun({ windows: [{ first, last }], verdict }) {
  return first <= 1 && last >= verdict.events;
}
