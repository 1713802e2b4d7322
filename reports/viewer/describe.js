// Describes records and events in words.
import { endpointName, endpointOf, firstIndex, latestAt, typeName } from "./format.js";
import { inspectorText, stateAt, windowAt } from "./nodes.js";

const ROUTINE_OBSERVATIONS = new Set([
  "appended", "commit-advanced", "read-served", "accepted", "proposed", "chosen", "locked",
  "unlocked", "lease-held", "txn-begun", "txn-voted", "txn-decided", "follower-matched",
  "leader-acknowledged", "read-confirmed", "lease-promised", "lease-used", "round-answered",
  "quorum-counted", "votes-requested", "candidate-endorsed", "vote-stored", "compacted",
  "last-vote-sent", "majority-counted",
]);
const ROUTINE_KINDS = new Set([
  "deliver", "lost", "timer", "write", "sync", "state", "append", "apply", "query", "print",
]);
const COMMAND_KINDS = new Set(["append", "apply", "query", "restore"]);
const ENVELOPE = new Set([
  "event", "time", "kind", "node", "from", "to", "class", "type", "sent", "departed",
  "departure_time", "nth", "cause", "fields", "text", "operation", "command", "due",
  "payload_utf8", "payload_shortened", "path",
]);
/** @type {Record<string, string>} */
const NODE_VERBS = {
  "crash": "crashes",
  "exit": "exits",
  "silent": "stops after losing data",
  "pause": "is paused",
  "resume": "resumes",
  "sync": "completes an fsync",
};
/** @type {Record<string, string>} */
const BOOT_VERBS = { first: "starts", restart: "restarts", empty: "restarts with an empty disk" };

const VOTES = ["no", "yes", "read-only"];
/**
 * The enumerations of `enum txn_vote` and protocols/common/work.h, by a record's type and fields.
 * @type {Map<string, Record<string, string[]>>}
 */
const VALUE_NAMES = new Map([
  ["txn-voted transaction vote", { vote: VOTES }],
  ["Vote txn vote", { vote: VOTES }],
  ["Executed txn boots how", { how: ["done", "not-allowed", "gave-up"] }],
].map(([key, names]) => /** @type {[string, any]} */ ([key, names])));

/** @param {TraceRecord} record */
function namedFields({ type, fields }) {
  const named = { ...fields };
  const enumerations = VALUE_NAMES.get([type, ...Object.keys(fields)].join(" ")) || {};
  for (const [name, values] of Object.entries(enumerations)) {
    named[name] = values[fields[name]] || fields[name];
  }
  return named;
}

/**
 * An entry with index 0 and term 0 is in no log; it only carries a command.
 * @param {{index: string, term: string, count: number}} range
 */
function entriesText({ index, term, count }) {
  if (index === "0" && term === "0" && count === 1) return "a command";
  const last = count > 1 ? `..${BigInt(index) + BigInt(count - 1)}` : "";
  return `${index}${last}${term === "0" ? "" : ` of term ${term}`}`;
}

/**
 * @param {any} value
 * @returns {string}
 */
function valueText(value) {
  const isRange = value && typeof value.count === "number" && value.index && value.term;
  if (isRange) return entriesText(value);
  if (value && value.hex && value.utf8) return `'${value.utf8}'${value.shortened ? "…" : ""}`;
  if (Array.isArray(value)) return `[${value.map(valueText).join(", ")}]`;
  if (value === null) return "none";
  if (value === "18446744073709551615") return "max";
  return typeof value === "object" ? `{${membersText(value)}}` : String(value);
}

/** @param {object} members */
function membersText(members) {
  return Object.entries(members).map(([name, value]) => `${name}=${valueText(value)}`).join(" ");
}

/**
 * Returns text such as " (ok)" or " returned 17", or "" if the read or write has no result.
 * @param {any} part
 */
function resultText({ ok, result, result_length: length }) {
  if (ok === undefined) return "";
  if (result === undefined) return ok ? " (ok)" : " (failed)";
  if (!Array.isArray(result)) return ` returned ${result}`;
  return ` returned [${length > result.length ? "…, " : ""}${result.join(", ")}]`;
}

/**
 * Returns text such as "operation 4: put k3 = 17".
 * @param {any} holder A message or a log entry.
 */
export function commandText(holder) {
  const parts = (holder.command || []).map((/** @type {any} */ part) => {
    const expected = part.expected ? ` if ${part.expected}` : "";
    if (part.key === undefined) return [part.name, part.value].filter(Boolean).join(" ");
    const value = part.value ? ` = ${part.value}` : part.increment ? ` by ${part.increment}` : "";
    return `${part.name} k${part.key}${value}${expected}${resultText(part)}`;
  });
  const operation = holder.operation ? `operation ${holder.operation}` : "";
  return [operation, parts.join(", ")].filter(Boolean).join(": ");
}

/**
 * Returns the contents of a record that its title does not state.
 * @param {Run} run
 * @param {TraceRecord} record
 */
export function recordDetail(run, record) {
  if (record.text) return "";
  if (COMMAND_KINDS.has(record.kind)) return record.size === "0" ? "no-op" : commandText(record);
  const { payload_utf8: payload, payload_shortened: shortened } = record;
  const extra = Object.entries(record).filter(([name]) =>
    !ENVELOPE.has(name) && !(payload && !shortened && name.startsWith("payload_")));
  const words = [commandText(record)];
  const operation = run.operationsByNumber.get(Number(record.operation));
  // Only the history has the results of older traces and of recorded workloads.
  const lacksResult = record.class === "answer" && !(record.command || []).some(resultText);
  if (lacksResult && operation && operation.label) {
    words[0] = `operation ${record.operation}: ${operation.label}`;
  }
  if (record.fields) words.push(membersText(namedFields(record)));
  if (payload) words.push(`${payload}${shortened ? "…" : ""}`);
  if (record.kind !== "timer" || record.key !== "0") {
    words.push(membersText(Object.fromEntries(extra)));
  }
  return words.filter(Boolean).join(" ");
}

/** @param {TraceRecord} record */
export function recordTitle(record) {
  const { kind, node, type, text, index } = record;
  if (record.class) {
    const fate = kind === "deliver" ? "" : ` (${kind})`;
    return `${record.from} → ${record.to} ${typeName(type || record.class)}${fate}`;
  }
  switch (kind) {
    case "timer": return `${node} timer ${type} fires`;
    case "boot": return `${node} ${BOOT_VERBS[type]}`;
    case "observation": return `${node} ${type}`;
    case "write": return `${node} writes ${type}`;
    case "append": return `${node} appends entry ${index} of term ${record.term}`;
    case "apply": return `${node} applies${index === "0" ? "" : ` entry ${index}`}`;
    case "query": return `${node} queries${index === "0" ? "" : ` after entry ${index}`}`;
    case "restore": return `${node} restores its state machine at index ${index}`;
    case "print": return `${node ? `${node} prints` : "Printed"}: ${text}`;
    case "fault-begin": return `Fault: ${text}`;
    case "fault-end": return `Fault ends: ${text}`;
    case "heal": return `Heal: ${text}`;
    case "violation": return `Violation of ${record.checker}`;
    case "excused": return `Violation of ${record.checker}, outside the fault model`;
    default: return [node, NODE_VERBS[kind] || kind, type, text].filter(Boolean).join(" ");
  }
}

/**
 * Lists the inspectors and indexes of a node that an event changed.
 * @param {Run} run
 * @param {ClusterNode} node
 * @param {number} event
 */
function stateChanges(run, node, event) {
  const before = stateAt(node, event - 1);
  const after = stateAt(node, event);
  const changes = new Set();
  for (const part of /** @type {const} */ (["inspectors", "indexes"])) {
    for (const [name, value] of Object.entries(after[part])) {
      const old = before[part][name];
      if (old === value || !event) continue;
      if (part === "inspectors" && !(name in node.group.inspectors)) continue;
      const from = old === undefined ? "" : `${inspectorText(run, node, name, old)} → `;
      changes.add(`${name} ${from}${inspectorText(run, node, name, value)}`);
    }
  }
  return changes.size ? `${node.name}: ${Array.from(changes).join(", ")}` : "";
}

/**
 * Returns the messages that arrived or were lost in an event.
 * @param {Run} run
 * @param {number} event
 */
export function messagesAt(run, event) {
  const events = run.messages.event;
  const found = [];
  // The column is sorted, except that a number may be one too high.
  let index = firstIndex(events.length, (i) => events[i] >= event - 1);
  for (; index < events.length && events[index] <= event + 1; index++) {
    if (events[index] === event) found.push(index);
  }
  return found;
}

/**
 * @param {Run} run
 * @param {number} message
 */
export function messageTitle(run, message) {
  const { from, to, type, lost } = run.messages;
  const route = `${endpointName(from[message])} → ${endpointName(to[message])}`;
  return `${route} ${run.types[type[message]]}${lost[message] ? " (lost)" : ""}`;
}

/**
 * Returns the record that triggered an event.
 * @param {Step} step
 */
export function triggerOf(step) {
  if (!step.event) return undefined;
  const find = (/** @type {string[]} */ kinds) =>
    step.records.find((record) => kinds.includes(record.kind));
  return find(["deliver", "timer", "fault-begin", "fault-end"]) ||
    step.records.find((record) => record.kind !== "lost" && record.kind !== "state");
}

/** @param {TraceRecord} record */
function isImportant(record) {
  if (record.kind === "observation") {
    return !ROUTINE_OBSERVATIONS.has(record.type) || Boolean(record.fields.unilateral);
  }
  if (record.kind === "state") return Boolean(record.inspectors && record.inspectors.role);
  return !ROUTINE_KINDS.has(record.kind);
}

/**
 * Returns the title and detail of an event that has no trigger.
 * @param {Run} run
 * @param {Step} step
 */
function untriggeredText(run, step) {
  if (!step.event) return ["The run starts", ""];
  const request = run.messages.records.get((run.messages.bySender.get(step.event) || [-1])[0]);
  if (request) {
    return [`${request.from} sends ${request.type || request.class}`, recordDetail(run, request)];
  }
  const [message] = messagesAt(run, step.event);
  if (message !== undefined) return [messageTitle(run, message), ""];
  return [step.records.length ? "State change" : "No record", ""];
}

/**
 * Returns the words that the story of a violation would use for a record, if they differ.
 * @param {TraceRecord} record
 */
function storyWords({ kind, type, node, index, term, fields }) {
  if (kind === "append") return `${node} appended entry ${index} of term ${term}`;
  if (kind === "apply") return `${node} applied entry ${index}`;
  switch (kind === "observation" && type) {
    case "commit-advanced": return `${node} committed entry ${fields.index}`;
    case "leader-elected": return `${node} was elected leader of term ${fields.term}`;
    case "voted": return `${node} voted in term ${fields.term} for ${fields.candidate}`;
    default: return "";
  }
}

/**
 * Returns the lines of the story that lead to an event.
 * @param {Run} run
 * @param {number} event
 */
function storyLines({ verdict: { story } }, event) {
  return (story ? [...(story.rows || []), ...story.steps] : [])
    .filter((line) => line.event === event).map(({ node, text }) => `${node || ""} ${text}`);
}

/**
 * @param {Run} run
 * @param {Step} step
 * @returns {Summary}
 */
export function summaryOf(run, step) {
  if (step.summary) return step.summary;
  const trigger = triggerOf(step);
  const [title, detail] = trigger
    ? [recordTitle(trigger), recordDetail(run, trigger)]
    : untriggeredText(run, step);
  // Equal effects are listed once, but each printed line has its own key.
  const listed = new Map();
  const endpoints = new Set();
  const sent = run.messages.bySender.get(step.event) || [];
  for (const record of step.records) {
    for (const name of [record.node, record.from, record.to, ...(record.nodes || [])]) {
      if (name) endpoints.add(endpointOf(name));
    }
    if (record.kind === "state") {
      const changes = stateChanges(run, run.nodes[endpointOf(record.node)], step.event);
      listed.set(changes, changes);
    } else if (record !== trigger && record.kind !== "lost") {
      const contents = recordDetail(run, record);
      const separator = COMMAND_KINDS.has(record.kind) && contents ? ": " : " ";
      const effect = `${recordTitle(record)}${separator}${contents}`.trim();
      listed.set(record.kind === "print" ? record : effect, effect);
    }
  }
  for (const message of sent) endpoints.add(run.messages.from[message]);
  const effects = Array.from(listed.values()).filter(Boolean);
  const losses = step.records.filter((record) => record.kind === "lost");
  const earlier = losses.filter((loss) => loss.sent !== step.event).map(recordTitle);
  step.summary = {
    title,
    detail,
    effects: [...effects, ...earlier.map((loss) => `Meanwhile: ${loss}`)],
    endpoints: Array.from(endpoints),
    important: step.records.some(isImportant),
    text: [
      title, detail, ...effects, ...step.records.map(storyWords), ...storyLines(run, step.event),
      ...losses.map((loss) => `${recordTitle(loss)} ${recordDetail(run, loss)}`),
    ].join("\n").replace(/->/g, "→").toLowerCase(),
  };
  return step.summary;
}

/**
 * Returns the step of an event. If the page has no record of the event, the step is empty.
 * @param {Run} run
 * @param {number} event
 * @returns {Step}
 */
export function stepAt(run, event) {
  const step = latestAt(run.steps, event) || run.steps[0];
  if (step.event === event) return step;
  const { event: events, time: times } = run.messages;
  const message = firstIndex(events.length, (i) => events[i] > event) - 1;
  const time = windowAt(run, event) ? step.time : Math.max(step.time, times[message] || 0);
  return { event, time, records: [] };
}

/**
 * Returns the last event at or before a time.
 * @param {Run} run
 * @param {number} time
 */
export function eventAtTime(run, time) {
  const { steps, messages } = run;
  const step = steps[Math.max(firstIndex(steps.length, (i) => steps[i].time > time) - 1, 0)];
  const message = firstIndex(messages.time.length, (i) => messages.time[i] > time) - 1;
  return message < 0 || messages.lost[message]
    ? step.event
    : Math.max(step.event, messages.event[message]);
}
