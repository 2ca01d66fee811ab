import { openSession } from '../../commands/index.ts';
import { groupBy } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import type { Operation } from '../../history/operation.ts';
import { StatementCache, Trial } from '../../hunt/trial.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { SessionState } from '../../session/state.ts';
import type { Machine } from '../../sim/entities.ts';
import { TRACE_BOOT, TRACE_CALL_CLOSED, TRACE_REASON, TRACE_TIMER, Trace } from '../../sim/trace.ts';
import { LEARNER_SYSTEM } from '../../systems/index.ts';
import type { DiskRecord } from '../runtime/types.ts';
import { defectOf, recordsOf } from '../system/inspect.ts';
import { clipData, describe, formatMessage, type Message } from '../system/messages.ts';
import { rules } from '../system/rules.ts';
import { listReceived, messageAt, type ReceivedMessages } from './received-messages.ts';

// What a replay of a failure shows of the disks and the logs. Nothing here interprets the learner's data.
// For example: "during command 4, b stored `x = {value:"apple"}` while it handled `put x apple` from a,
// and the power loss of command 6 erased it".
//
// A node's disk is an append-only list of records, each a name and JSON text. The latest record of a name
// counts, and a power loss cuts the unflushed ones off the end. A client's value is recognised by finding
// its JSON text in a record or message. Trace rows count from 1, and row 0 means none.

/** A node keeps this many erased changes, and as many others. */
const MAX_CHANGES_PER_NODE = 100;
const MAX_LOGS = 500;
/** A longer record is reduced to the part that changed. */
const RECORD_LENGTH = 44;
/** A longer row of the final disks is split into its fields or elements. */
const ROW_LENGTH = 70;
const MAX_DISK_PARTS = 500;
const MAX_TEXT_LENGTH = 120;

/** The field names are those of `lab --json`. */
export interface DiskChange {
  readonly node: string;
  /** The number of the command during which it happened. */
  readonly command: number;
  /** Absent for a message that brought a client's value to the node for the first time, and changed nothing. */
  readonly stored?: string;
  /** The request, message or timer that the code was handling. */
  readonly cause: string;
  /** For a message that arrived during a later command, the one during which it was sent. */
  readonly sentDuring?: number;
  /** The number of the `powerloss` that erased it. */
  readonly erasedBy?: number;
  /** The name under which it is stored. */
  readonly record?: string;
  /** Set if it has a value that a client wrote, or else the key of the failed operation. */
  readonly mentions?: 'value' | 'key';
}

/** A record on the final disks, or one field or element of a long record. Nodes that agree share a version. */
export interface DiskPart {
  readonly record: string;
  readonly versions: readonly { readonly nodes: readonly string[]; readonly stored: string }[];
}

export interface LogLine {
  readonly node: string;
  readonly command: number;
  readonly text: string;
}

/** The last changes on each node, and the last lines of the log. The counts include those left out. */
export interface Evidence {
  readonly changes: readonly DiskChange[];
  readonly changeCount: number;
  readonly logs: readonly LogLine[];
  readonly logCount: number;
  readonly received: readonly ReceivedMessages[];
  readonly disks: readonly DiskPart[];
  readonly diskPartCount: number;
}

/** A write to a disk, or without `record`, a message that first brought a client's value to the node. */
interface DiskEvent {
  readonly node: MachineId;
  readonly command: number;
  /** The trace row of the request, message or timer. */
  readonly origin: number;
  readonly record?: DiskRecord;
  /** What the record replaced. */
  readonly before?: string | undefined;
  erasedBy?: number;
}

/** Replays a script with tracing. `op` is the failed operation, and `named` are those that the reason is about. */
export function collectEvidence(
  { setup, lines, state }: Trial,
  op: OpId | undefined,
  named: readonly OpId[],
): Evidence | undefined {
  const history = operationHistoryOf(state);
  const key = history.find(({ id }) => id === op)?.key;
  const valuesOfKey = valuesOf(history.filter((each) => key === undefined || each.key === key));
  const allValues = valuesOf(history);

  const trial = new Trial(new StatementCache(openSession(), LEARNER_SYSTEM), setup, Number.POSITIVE_INFINITY);
  const { trace, events, logs, lateMessages } = observeReplay(trial, lines, valuesOfKey);
  // The trace counts towards the code's memory, so the replay of a busy store can stop where the run did not.
  if (trial.state.world.machines.some((machine) => defectOf(machine)?.isRunaway)) return undefined;

  const describeRecord = (
    [name, json]: DiskRecord,
    before: string | undefined,
  ): Pick<DiskChange, 'stored' | 'record' | 'mentions'> => {
    const stored = clipData(describeChange(name, before && JSON.parse(before), JSON.parse(json)));
    const record = clipInput(name, MAX_TEXT_LENGTH);
    if (allValues.some((value) => stored.includes(value))) return { stored, record, mentions: 'value' };
    return stored.split(/\W/).includes(key ?? '') ? { stored, record, mentions: 'key' } : { stored, record };
  };
  const toChange = ({ node, command, origin, record, before, erasedBy }: DiskEvent): DiskChange => ({
    node: state.name(node),
    command,
    ...(record === undefined ? { mentions: 'value' } : describeRecord(record, before)),
    cause: describeOrigin(trace, origin, state),
    ...lateMessages.get(origin),
    ...(erasedBy === undefined ? {} : { erasedBy }),
  });
  const changes = selectEvents(events).map(toChange);

  // An operation without a reply has decided nothing, unless that is the failure.
  const operations = history.filter(({ id, status }) => named.includes(id) && (status !== 'unknown' || id === op));
  const received = operations.map((operation) => listReceived(trace, operation, state, lateMessages));
  const changeCount = events.filter(({ record }) => record).length;
  const parts = listFinalDisks(trial.state);
  const disks = parts.slice(0, MAX_DISK_PARTS);
  return {
    changes,
    changeCount,
    logs: logs.slice(-MAX_LOGS),
    logCount: logs.length,
    received,
    disks,
    diskPartCount: parts.length,
  };
}

/**
 * The latest events of each node. A message that led to a write is left out, because the write names it as its
 * cause.
 */
function selectEvents(events: readonly DiskEvent[]): readonly DiskEvent[] {
  const writeOrigins = new Set(events.flatMap(({ origin, record }) => (record === undefined ? [] : [origin])));
  const listed = events.filter(({ origin, record }) => record !== undefined || !writeOrigins.has(origin));
  const groups = groupBy(listed, ({ node, erasedBy }) => `${node} ${erasedBy === undefined}`);
  const latest = new Set([...groups.values()].flatMap((group) => group.slice(-MAX_CHANGES_PER_NODE)));
  return listed.filter((event) => latest.has(event));
}

/** The written values, as JSON. */
const valuesOf = (operations: readonly Operation[]): readonly string[] =>
  operations.flatMap(({ effect, value }) => (effect === 'read' || effect === 'add' ? [] : [JSON.stringify(value)]));

/** Runs the lines on a traced cluster. `values` are the clients' values whose arrival at a node is an event. */
function observeReplay(trial: Trial, lines: readonly string[], values: readonly string[]): ReplayObserver {
  const trace = new Trace();
  // Code can write and log while the cluster starts.
  const state = SessionState.start(trial.setup, trace);
  if (isProblem(state)) throw new Error(`a setup that has run failed: ${state.what}`);
  trial.state = state;

  const observer = new ReplayObserver(trace, state, values);
  const observe = (): void => observer.catchUp(trial.n);
  trace.observer = observe;
  observe();
  for (const line of lines) {
    trial.execute(line);
    observe();
  }
  return observer;
}

interface ObservedNode {
  readonly machine: Machine;
  /** The trace row of the node's latest handler. */
  handler: number;
  /** One event for each record that is on the node's disk. */
  readonly writes: DiskEvent[];
  /** The clients' values that the node has neither received nor stored yet. */
  unseen: readonly string[];
}

/** Follows a trace as it grows, and compares the nodes' disks with what it saw before. */
class ReplayObserver {
  readonly trace: Trace;
  readonly events: DiskEvent[] = [];
  readonly logs: LogLine[] = [];
  /** The messages that arrived during a later command than they were sent in, by trace row. */
  readonly lateMessages = new Map<number, { sentDuring: number }>();
  private readonly state: SessionState;
  private readonly nodes: readonly ObservedNode[];
  private readonly commandByRow: number[] = [];
  private lastRow = 0;

  constructor(trace: Trace, state: SessionState, values: readonly string[]) {
    this.trace = trace;
    this.state = state;
    this.nodes = state.world.machines.map((machine) => ({ machine, handler: 0, writes: [], unseen: values }));
  }

  /** Attributes everything that is new to `command`. */
  catchUp(command: number): void {
    while (this.lastRow < this.trace.length) this.observeRow(++this.lastRow, command);
    for (const node of this.nodes) this.observeDisk(node, command);
  }

  private observeRow(row: number, command: number): void {
    const { trace } = this;
    this.commandByRow[row] = command;
    const node = this.nodes[trace.machine(row)];
    if (node === undefined) return;

    // The kinds are ordered (sim/trace.ts): handlers come first, and their consequences follow `TRACE_CALL_CLOSED`.
    if (trace.kind(row) < TRACE_CALL_CLOSED) node.handler = row;
    if (trace.kind(row) === TRACE_REASON && trace.because(row).rule === rules.logged) {
      this.logs.push({
        node: this.state.name(node.machine.self),
        command,
        text: String(trace.because(row).facts['text']),
      });
    }

    const received = messageAt(trace, row);
    if (received?.kind !== 'peer') return;
    const sentDuring = this.commandByRow[trace.cause(row)] ?? command;
    if (sentDuring < command) this.lateMessages.set(row, { sentDuring });

    const { message } = received;
    if (message.kind === 'answer') return;
    const unseen = node.unseen.filter((value) => !message.body.includes(value));
    if (unseen.length < node.unseen.length) this.events.push({ node: node.machine.self, command, origin: row });
    node.unseen = unseen;
  }

  private observeDisk(node: ObservedNode, command: number): void {
    const { machine, handler, writes } = node;
    const records = recordsOf(machine);
    // Only a power loss shortens the list of records.
    for (const erased of writes.splice(records.length)) erased.erasedBy = command;

    for (const record of records.slice(writes.length)) {
      const [key, value] = record;
      const before = writes.findLast((earlier) => earlier.record?.[0] === key)?.record?.[1];
      const event = { node: machine.self, command, origin: findOrigin(this.trace, handler), record, before };
      writes.push(event);
      this.events.push(event);
      node.unseen = node.unseen.filter((text) => !value.includes(text));
    }
  }
}

/**
 * The row of the request, message, timer or boot behind a handler. Code that has waited for a flush is still
 * handling whatever started the flush, so this goes back through flushes and rows that are not handlers.
 */
function findOrigin(trace: Trace, handler: number): number {
  let row = handler;
  while (row > 0 && (trace.kind(row) > TRACE_CALL_CLOSED || messageAt(trace, row)?.kind === 'flushed'))
    row = trace.cause(row);
  return row;
}

function describeOrigin(trace: Trace, row: number, state: SessionState): string {
  if (row === 0 || trace.kind(row) === TRACE_BOOT) return 'at start';
  if (trace.kind(row) === TRACE_TIMER) return 'timer';
  const message = messageAt(trace, row);
  if (message?.kind !== 'peer') return `#${trace.op(row)}: ${describe(trace.data(row) as Message)}`;
  const { kind, body } = message.message;
  return `${kind === 'answer' ? 'answer of' : 'from'} ${state.name(trace.peer(row))}: ${formatMessage(body)}`;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null;

/**
 * JSON without the quotes around plain field names. Other strings are matched whole, so that their content
 * stays as it is.
 */
const formatData = (data: unknown): string =>
  (JSON.stringify(data) ?? 'undefined').replace(/"(\w+)":|"(?:[^"\\]|\\.)*"/g, (text, name) =>
    name === undefined ? text : `${name}:`,
  );

/** The next part of a path: `[3]` for an element, or `.term` for a field. */
const accessorOf = (data: unknown, name: string): string =>
  Array.isArray(data) && name !== 'length' ? `[${name}]` : `.${name}`;

/** `x = {value:"apple",version:1}`, or for a long record, such as a log, `state.log[3] = …`. */
function describeChange(path: string, before: unknown, after: unknown): string {
  const whole = `${path} = ${formatData(after)}`;
  if (whole.length <= RECORD_LENGTH || !isObject(after)) return whole;
  const old = isObject(before) ? before : {};
  // A truncated list is shown by its new `length`, instead of each removed element.
  const isShorter = Array.isArray(after) && Array.isArray(old) && after.length < old.length;
  const names = new Set([...Object.keys(after), ...(isShorter ? ['length'] : Object.keys(old))]);
  const changed = [...names].filter((name) => JSON.stringify(old[name]) !== JSON.stringify(after[name]));
  const [only] = changed;
  if (only !== undefined && changed.length === 1)
    return describeChange(path + accessorOf(after, only), old[only], after[only]);
  const parts = changed.map((name) => describeChange(accessorOf(after, name), old[name], after[name]));
  const partial = `${path}${parts.join(', ')}`;
  return parts.length > 0 && partial.length < whole.length ? partial : whole;
}

function listFinalDisks(state: SessionState): readonly DiskPart[] {
  const copies = state.world.machines.flatMap((machine) =>
    [...new Map(recordsOf(machine))].map(([path, json]) => ({
      node: state.name(machine.self),
      path,
      data: JSON.parse(json),
    })),
  );
  return splitRecords(copies);
}

/**
 * Splits a long record in the same way on every node, so that its parts can be compared: `state` becomes
 * `state.term`, `state.log[0]` and so on. In a recursive call, `parent` is the name of the whole record.
 */
function splitRecords(
  all: readonly { node: string; path: string; data: unknown }[],
  parent?: string,
): readonly DiskPart[] {
  return [...groupBy(all, ({ path }) => path)].flatMap(([path, copies]) => {
    const record = parent ?? clipInput(path, MAX_TEXT_LENGTH);
    const byText = [...groupBy(copies, ({ data }) => `${path} = ${formatData(data)}`)];
    // An element of a list, such as a log entry, reads better whole.
    const isLong = byText.some(([text]) => text.length > (path.endsWith(']') ? MAX_TEXT_LENGTH : ROW_LENGTH));
    const canSplit =
      path.length < ROW_LENGTH &&
      copies.every(({ data }) => isObject(data) && Object.keys(data).length < MAX_DISK_PARTS);
    if (!isLong || !canSplit)
      return {
        record,
        versions: byText.map(([text, equal]) => ({ nodes: equal.map(({ node }) => node), stored: clipData(text) })),
      };
    const parts = copies.flatMap(({ node, data }) =>
      Object.entries(data as object).map(([name, part]) => ({ node, path: path + accessorOf(data, name), data: part })),
    );
    return splitRecords(parts, record);
  });
}
