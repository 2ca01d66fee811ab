import { openSession } from '../../commands/index.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { isProblem } from '../../core/problem.ts';
import { clipInput } from '../../core/text.ts';
import { StatementCache, Trial } from '../../hunt/trial.ts';
import { operationHistoryOf } from '../../session/history-operations.ts';
import { SessionState } from '../../session/state.ts';
import { TRACE_BOOT, TRACE_CALL_CLOSED, TRACE_MESSAGE, TRACE_REASON, TRACE_TIMER, Trace } from '../../sim/trace.ts';
import { LEARNER_SYSTEM } from '../../systems/index.ts';
import type { DiskRecord } from '../runtime/types.ts';
import { defectOf, recordsOf } from '../system/inspect.ts';
import { describe, labelOf, type Message } from '../system/messages.ts';
import { rules } from '../system/rules.ts';

// What a replay of a failure shows of the disks and the logs. Nothing here interprets the learner's data.

const MAX_CHANGES_PER_NODE = 4;
const MAX_LOGS = 6;
/** A longer record is reduced to the part that changed. */
const RECORD_LENGTH = 44;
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
  /** The number of the `powerloss` that erased it. */
  readonly erasedBy?: number;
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
}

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

/** Replays a script with tracing. It prefers the last erased change, and then those that mention the key of command `op`. */
export function collectEvidence({ setup, lines, state }: Trial, op: OpId | undefined): Evidence | undefined {
  const history = operationHistoryOf(state);
  const key = history.find(({ id }) => id === op)?.key;
  const written = history.filter((each) => (key ?? each.key) === each.key && each.effect !== 'read' && each.effect !== 'add');
  const values = written.map(({ value }) => JSON.stringify(value));
  const trial = new Trial(new StatementCache(openSession(), LEARNER_SYSTEM), setup, Number.POSITIVE_INFINITY);
  const { trace, events, logs } = observeReplay(trial, lines, values);
  // The trace counts towards the code's memory, so the replay of a busy store can stop where the run did not.
  if (trial.state.world.machines.some((machine) => defectOf(machine)?.isRunaway)) return undefined;
  const origins = new Set(events.flatMap(({ origin, record }) => (record === undefined ? [] : [origin])));
  const toChange = ({ node, command, origin, record, before, erasedBy }: DiskEvent): DiskChange => ({
    node: state.name(node),
    command,
    ...(record && { stored: clipInput(describeChange(record[0], before && JSON.parse(before), JSON.parse(record[1])), MAX_TEXT_LENGTH) }),
    cause: describeOrigin(trace, origin, state),
    ...(erasedBy === undefined ? {} : { erasedBy }),
  });
  const isRelevant = ({ stored }: DiskChange): boolean =>
    stored === undefined || stored.split(/\W/).includes(key ?? '') || values.some((value) => stored.includes(value));
  const changes = state.world.machines.flatMap(({ self }) => {
    const own = events.filter(({ node, origin, record }) => node === self && (record !== undefined || !origins.has(origin))).map(toChange);
    const erased = own.findLast(({ erasedBy }) => erasedBy !== undefined);
    const rank = (change: DiskChange): number => (change === erased ? 2 : Number(isRelevant(change)));
    const chosen = own.toSorted((a, b) => rank(a) - rank(b)).slice(-MAX_CHANGES_PER_NODE);
    return own.filter((change) => chosen.includes(change));
  });
  return { changes, changeCount: events.filter(({ record }) => record).length, logs: logs.slice(-MAX_LOGS), logCount: logs.length };
}

function observeReplay(
  trial: Trial,
  lines: readonly string[],
  values: readonly string[],
): { readonly trace: Trace; readonly events: readonly DiskEvent[]; readonly logs: readonly LogLine[] } {
  const trace = new Trace();
  // Code can write and log while the cluster starts.
  const state = SessionState.start(trial.setup, trace);
  if (isProblem(state)) throw new Error(`a setup that has run failed: ${state.what}`);
  trial.state = state;
  const events: DiskEvent[] = [];
  const logs: LogLine[] = [];
  const nodes = state.world.machines.map((machine) => ({ machine, handler: 0, writes: [] as DiskEvent[], unseen: values }));
  let row = 0;
  const observe = (): void => {
    const command = trial.n;
    while (row < trace.length) {
      const node = nodes[trace.machine(++row)];
      if (node === undefined) continue;
      if (trace.kind(row) < TRACE_CALL_CLOSED) node.handler = row;
      if (trace.kind(row) === TRACE_REASON && trace.because(row).rule === rules.logged)
        logs.push({ node: state.name(node.machine.self), command, text: String(trace.because(row).facts['text']) });
      const message = messageAt(trace, row);
      if (message?.kind !== 'peer' || message.message.kind === 'answer') continue;
      const unseen = node.unseen.filter((value) => !message.message.body.includes(value));
      if (unseen.length < node.unseen.length) events.push({ node: node.machine.self, command, origin: row });
      node.unseen = unseen;
    }
    for (const node of nodes) {
      const { machine, handler, writes } = node;
      const records = recordsOf(machine);
      for (const erased of writes.splice(records.length)) erased.erasedBy = command;
      for (const record of records.slice(writes.length)) {
        const before = writes.findLast((earlier) => earlier.record?.[0] === record[0])?.record?.[1];
        const event = { node: machine.self, command, origin: findOrigin(trace, handler), record, before };
        writes.push(event);
        events.push(event);
        node.unseen = node.unseen.filter((value) => !record[1].includes(value));
      }
    }
  };
  trace.observer = observe;
  observe();
  for (const line of lines) {
    trial.execute(line);
    observe();
  }
  return { trace, events, logs };
}

function messageAt(trace: Trace, row: number): Exclude<Message, { status: string }> | undefined {
  return trace.kind(row) === TRACE_MESSAGE ? (trace.data(row) as Exclude<Message, { status: string }>) : undefined;
}

/** Code that has waited for a flush is still handling whatever started the flush. */
function findOrigin(trace: Trace, handler: number): number {
  let row = handler;
  while (row > 0 && (trace.kind(row) > TRACE_CALL_CLOSED || messageAt(trace, row)?.kind === 'flushed')) row = trace.cause(row);
  return row;
}

function describeOrigin(trace: Trace, row: number, state: SessionState): string {
  if (row === 0 || trace.kind(row) === TRACE_BOOT) return 'at start';
  if (trace.kind(row) === TRACE_TIMER) return 'timer';
  const message = messageAt(trace, row);
  if (message?.kind !== 'peer') return `#${trace.op(row)}: ${describe(trace.data(row) as Message)}`;
  const { kind, body } = message.message;
  return `${kind === 'answer' ? 'answer of' : 'from'} ${state.name(trace.peer(row))}: ${labelOf(body, MAX_TEXT_LENGTH)}`;
}

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === 'object' && value !== null;

/** JSON without the quotes around plain field names. */
const formatData = (data: unknown): string =>
  (JSON.stringify(data) ?? 'undefined').replace(/"(\w+)":|"(?:[^"\\]|\\.)*"/g, (text, name) => (name === undefined ? text : `${name}:`));

/** `x = {value:"apple",version:1}`, or for a long record, such as a log, `state.log[3] = …`. */
function describeChange(path: string, before: unknown, after: unknown): string {
  const whole = `${path} = ${formatData(after)}`;
  if (whole.length <= RECORD_LENGTH || !isObject(after)) return whole;
  const old = isObject(before) ? before : {};
  const names = [...new Set([...Object.keys(after), ...Object.keys(old)])];
  const changed = names.filter((name) => JSON.stringify(old[name]) !== JSON.stringify(after[name]));
  const [only] = changed;
  if (only !== undefined && changed.length === 1)
    return describeChange(Array.isArray(after) ? `${path}[${only}]` : `${path}.${only}`, old[only], after[only]);
  const parts = changed.map((name) => describeChange(Array.isArray(after) ? `[${name}]` : `.${name}`, old[name], after[name]));
  const partial = `${path}${parts.join(', ')}`;
  return parts.length > 0 && partial.length < whole.length ? partial : whole;
}
