// The data of a page, and the parts of d3 and of the browser that TypeScript 4.8 does not declare.
// Times are simulated nanoseconds. Endpoints number nodes from 0 and clients from 64.

/** A record of trace.jsonl (sim/docs/reference/trace-format.md), or one of those in README.md. */
interface TraceRecord {
  kind: string;
  event: number;
  time: string;
  [key: string]: any;
}

/** The element #description. */
interface Description {
  title: string;
  message: string;
  command: string;
  /** verdict.json. A page of `ordeal check` has `report` and `passed` instead. */
  verdict?: any;
  report?: string[];
  passed?: boolean;
  scenario?: string | null;
  /** The scalar members of each item in these lists of the scenario. */
  faults?: Record<string, string>[];
  overrides?: Record<string, string>[];
  /** The end of node-log.txt, if the run has one. */
  log?: [microseconds: number, event: number, node: number, text: string][];
  windows?: EventWindow[];
  /** The first and last event of each span of a partial trace. Empty for a complete trace. */
  kept?: [number, number][];
  notes?: { at: number | object; text: string }[];
  /** null if a history checker failed, but no built-in model explains the failure. */
  counterexample?: Counterexample | null;
}

interface LogLine {
  time: number;
  event: number;
  node: string;
  text: string;
}

/** A range of events, both inclusive, for which the page has all records. */
interface EventWindow {
  first: number;
  last: number;
  from: number;
  until: number;
}

interface Counterexample {
  operations: ShownOperation[];
  /** Indexes into `operations`: `to` depends on `from`. */
  edges?: { from: number; to: number; name: string; key: string | null }[];
  anomaly?: string;
  faults: { label: string; position: number }[];
  omitted: number;
  source: string | null;
}

/** `invoked` and `returned` are positions in the history. Lines count from 1. */
interface ShownOperation {
  label: string;
  /** All reads and writes of a transaction. */
  transaction?: string;
  outcome: string;
  process: number;
  invoked: number;
  returned: number | null;
  invokedTime: string | null;
  returnedTime: string | null;
  line: number;
  returnedLine: number;
  core?: boolean;
  stuck?: boolean;
  possible?: string[];
  more?: boolean;
}

/** One event with its records. */
interface Step {
  event: number;
  time: number;
  records: TraceRecord[];
  summary?: Summary;
}

interface Summary {
  title: string;
  detail: string;
  effects: string[];
  endpoints: number[];
  /** True for faults, elections, decisions, notes and violations. */
  important: boolean;
  /** All of the text in lower case, for searching. */
  text: string;
}

/** All messages in order of arrival, as columns. */
interface Messages {
  event: number[];
  time: number[];
  departure: number[];
  from: number[];
  to: number[];
  type: number[];
  lost: number[];
  longestFlight: number;
  /** The messages inside a window have a record. */
  records: Map<number, TraceRecord>;
  /** Those messages by the event that created them. */
  bySender: Map<number, number[]>;
}

/** The state of a node after an event. */
interface NodeState {
  event: number;
  time: number;
  status: string;
  inspectors: Record<string, string | null>;
  indexes: Record<string, string>;
  timers: { type: string; key: string; due: string; exact: boolean }[];
  timerCount: number;
}

/** A period in which a node has one status, role and term. */
interface Band {
  event: number;
  time: number;
  role: string;
  term: string;
}

/** For each log index, slot or transaction, the values that it had, in order. */
type Versions = Map<string, { event: number; value: any }[]>;

interface ClusterNode {
  id: number;
  name: string;
  group: Group;
  states: NodeState[];
  bands: Band[];
  log: Versions;
  slots: Versions;
  transactions: Versions;
}

interface Group {
  protocol: string;
  inspectors: Record<string, string[]>;
  nodes: ClusterNode[];
}

interface Fault {
  type: string;
  text: string;
  nodes: number[];
  from: number;
  until: number;
  event: number;
  endEvent?: number;
}

interface Operation {
  invoked: number;
  /** The events of its first request and its last response. Known inside a window only. */
  firstEvent?: number;
  lastEvent?: number;
  /** NaN while it is open. */
  completed: number;
  ok: boolean;
  /** Known inside a window only. */
  label?: string;
}

/** The member `path` of a response's record. */
interface CriticalPath {
  messages: number;
  fsyncs: number;
  parts: Record<string, string>;
  from: string;
  segments: [part: string, to: string, duration: string][];
}

interface Run {
  description: Description;
  verdict: any;
  windows: EventWindow[];
  seed: string;
  endTime: number;
  groups: Group[];
  nodes: ClusterNode[];
  clientCount: number;
  steps: Step[];
  messages: Messages;
  /** The listed messages that were in flight at the end, and the number of all of them. */
  inFlight: TraceRecord[];
  inFlightCount: number;
  types: string[];
  faults: Fault[];
  /** Crashes, boots, the heal and similar records. */
  landmarks: TraceRecord[];
  /** By operation number, and in order of invocation. */
  operationsByNumber: Map<number, Operation>;
  operations: Operation[];
  /** Those that were invoked inside a window, by endpoint. */
  operationsByClient: Map<number, Operation[]>;
  /** The records of history.jsonl inside a window, by line. */
  historyLines: Map<number, any>;
  /** Each change of a slot or transaction, in order. */
  touches: Record<"slots" | "transactions", { event: number; key: string }[]>;
}

/** A conflicting event, and the events that led to it in ascending order. */
interface Fact {
  event: number;
  time: number;
  node: string | null;
  text: string;
  /** The command that the node proposed, accepted, committed or applied. */
  value?: string;
  chain: number[];
}

/** The horizontal axis. A position is a time, or an event number. */
interface Axis {
  name: "time" | "order";
  /** The positions that can be shown, with a margin around the run. */
  extent: [number, number];
  /** The length of the shortest range that can be shown. */
  shortest: number;
  /** The positions of each message's ends. Arrivals are in ascending order. */
  arrivals: ArrayLike<number>;
  departures: ArrayLike<number>;
  longestFlight: number;
  /** Without `event`, a time that several events have is the position of the first. */
  positionOf(time: number, event?: number): number;
  timeAt(position: number): number;
  /** A tick with an empty label is not drawn. */
  labels(ticks: number[]): string[];
}

interface Lane {
  label: string;
  y: number;
  node?: ClusterNode;
}

/** The geometry of the diagram, in CSS pixels. */
interface Layout {
  lanes: Lane[];
  /** The lane of each endpoint. */
  laneOf: number[];
  faultRows: number[];
  lanesTop: number;
  lanesBottom: number;
  seriesTop: number;
  height: number;
}

/** A line or a point of the diagram that the pointer can select. */
interface Target {
  x1: number;
  y1: number;
  x2: number;
  y2: number;
  event: number;
  message?: number;
  text?: string;
}

/** The arguments of the functions that paint a part of the diagram. */
interface Frame {
  context: CanvasRenderingContext2D;
  layout: Layout;
  axis: Axis;
  /** From a position to a pixel. */
  scale: LinearScale;
  /** From a time, and its event if that is known, to a pixel. */
  x: (time: number, event?: number) => number;
  left: number;
  right: number;
  /** The positions of the left and right edge. */
  first: number;
  last: number;
  /** The times of the left and right edge. */
  from: number;
  until: number;
  color: (name: string) => string;
  targets: Target[];
}

interface LinearScale {
  (value: number): number;
  invert(pixel: number): number;
  domain(values: number[]): LinearScale;
  range(values: number[]): LinearScale;
  ticks(count: number): number[];
}

declare const d3: {
  scaleLinear(): LinearScale;
  scaleLog(): LinearScale;
  select(element: Element): any;
  zoom(): any;
  zoomIdentity: any;
  event: any;
};

declare class DecompressionStream extends TransformStream<Uint8Array, Uint8Array> {
  constructor(format: string);
}
