import type { MachineId, OpId } from '../../../src/core/ids.ts';
import { runToCompletion } from '../../../src/core/run-to-completion.ts';
import type { TimelineEntry } from '../../../src/session/command.ts';
import type { Session } from '../../../src/session/session.ts';
import type { SessionState } from '../../../src/session/state.ts';
import { createSessionState, replayCommand } from '../../../src/session/timeline.ts';
import { TRACE_MESSAGE, TRACE_REQUEST, TRACE_RESPONSE, Trace } from '../../../src/sim/trace.ts';

/** The point before or after an event or a command. Its state lasts until the next moment. */
interface Moment {
  readonly atUs: number;
  /** One bit for each machine that is paused or down. */
  readonly stopped: number;
}

interface ReplayedCommand {
  readonly entry: TimelineEntry;
  readonly before: SessionState;
  readonly firstMoment: number;
}

/** A search can stop after this many events. */
const SLICE_EVENTS = 100;

/** A session's complete trace, and its state at any time. */
export class Replay {
  readonly session: Session;
  readonly trace = new Trace();
  private readonly moments: Moment[] = [];
  private readonly commands: ReplayedCommand[] = [];
  private readonly statesByTime = new Map<number, readonly SessionState[]>();

  constructor(session: Session) {
    this.session = session;
    const state = createSessionState(session.state.setup, this.trace);
    for (const entry of session.path()) {
      this.commands.push({ entry, before: state.copy(), firstMoment: this.moments.length });
      runToCompletion(
        this.runCommand(entry, state, this.trace, () => {
          const { nowUs, machines } = state.world;
          this.moments.push({
            atUs: nowUs,
            stopped: machines.reduce((bits, { up, paused, self }) => (up && !paused ? bits : bits | (1 << self)), 0),
          });
        }),
      );
    }
  }

  private *runCommand(
    entry: TimelineEntry,
    state: SessionState,
    trace: Trace,
    onMoment: () => void,
  ): Generator<void, void> {
    state.world.trace = trace;
    trace.observer = onMoment;
    onMoment();
    const slice = { budget: SLICE_EVENTS };
    for (const _ of replayCommand(this.session, state, entry, slice)) {
      slice.budget = SLICE_EVENTS;
      yield;
    }
    onMoment();
  }

  /** True if `test` holds in some state from just before `fromUs` to just after `toUs`. */
  some(fromUs: number, toUs: number, test: (state: SessionState) => boolean): boolean {
    const first = Math.max(
      0,
      this.moments.findLastIndex(({ atUs }) => atUs < fromUs),
    );
    const last = this.moments.findLastIndex(({ atUs }) => atUs <= toUs);
    const start = this.commands.findLastIndex(({ firstMoment }) => firstMoment <= first);
    let isFound = false;
    for (const { entry, before, firstMoment } of this.commands.slice(start)) {
      if (isFound || firstMoment > last) break;
      const state = before.copy();
      let moment = firstMoment;
      const run = this.runCommand(entry, state, new Trace(), () => {
        if (moment >= first && moment <= last) isFound ||= test(state);
        moment++;
      });
      for (const _ of run) if (isFound || moment > last) break;
    }
    return isFound;
  }

  /** The states before, between and after the events of one instant. They cannot be resumed. */
  statesAt(atUs: number): readonly SessionState[] {
    const known = this.statesByTime.get(atUs);
    if (known !== undefined) return known;
    const states: SessionState[] = [];
    this.some(atUs, atUs, (state) => {
      states.push(state.copy());
      return false;
    });
    this.statesByTime.set(atUs, states);
    return states;
  }

  stateBefore(command: number): SessionState | undefined {
    return this.commands.find(({ entry }) => entry.n === command)?.before;
  }

  /** The parts of an interval in which none of the machines was paused or down. */
  runningIntervals(
    machines: readonly MachineId[],
    fromUs: number,
    toUs: number,
  ): readonly (readonly [number, number])[] {
    const mask = machines.reduce((bits, machine) => bits | (1 << machine), 0);
    return this.moments.flatMap(({ atUs, stopped }, index) => {
      const [start, end] = [Math.max(atUs, fromUs), Math.min(this.moments[index + 1]?.atUs ?? atUs, toUs)];
      return start < end && (stopped & mask) === 0 ? [[start, end] as const] : [];
    });
  }

  /** True if a machine handled a message in this row. */
  isReceipt(row: number): boolean {
    const kind = this.trace.kind(row);
    return kind === TRACE_REQUEST || kind === TRACE_MESSAGE || kind === TRACE_RESPONSE;
  }

  /**
   * When a machine first handled a message of an operation, or infinity. A replication stream does
   * not name the operations that it carries, so a message with the operation's value also counts.
   */
  firstReceiptUs(op: OpId, machine: MachineId): number {
    const { trace, session } = this;
    const entry = session.path().find(({ n }) => n === op);
    const { words } = (entry?.args ?? {}) as { readonly words?: Readonly<Record<string, string>> };
    // Increments repeat their amounts, so a value does not identify one.
    const [key, value] = [words?.['key'], entry?.statement.verb === 'add' ? undefined : words?.['value']];
    const isOfOperation = (row: number): boolean =>
      trace.op(row) === op || (key !== undefined && value !== undefined && containsWrite(trace.data(row), key, value));
    const calledUs = this.stateBefore(op)?.world.nowUs ?? 0;
    for (let row = 1; row <= trace.length; row++) {
      const atUs = trace.atUs(row);
      if (trace.machine(row) === machine && atUs >= calledUs && this.isReceipt(row) && isOfOperation(row)) return atUs;
    }
    return Number.POSITIVE_INFINITY;
  }

  /** The numbers of the trace rows that pass the test. */
  rows(test: (row: number) => boolean): readonly number[] {
    const rows: number[] = [];
    for (let row = 1; row <= this.trace.length; row++) if (test(row)) rows.push(row);
    return rows;
  }
}

function containsWrite(data: unknown, key: string, value: string): boolean {
  if (typeof data !== 'object' || data === null) return false;
  if ('key' in data && data.key === key && 'value' in data && data.value === value) return true;
  return Object.values(data).some((part) => containsWrite(part, key, value));
}

const replays = new WeakMap<object, Replay>();

/** Claims about the same run share a replay. */
export function replayOf(session: Session): Replay {
  const key = session.head ?? session;
  const replay = replays.get(key) ?? new Replay(session.fork());
  replays.set(key, replay);
  return replay;
}
