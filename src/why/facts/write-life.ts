import type { MachineId, OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import type { CopyState, WriteFate } from '../../sim/copy-state.ts';
import type { Outcome, Value } from '../../sim/process.ts';
import type { TracedWrite } from '../../sim/trace.ts';

/** A client's write to one key, as the history has it. A transaction's writes belong to its commit. */
export interface ClientWrite {
  readonly op: OpId;
  /** The command that gave the value. It differs from `op` in a transaction. */
  readonly statement?: OpId;
  readonly key: string;
  readonly value: Value;
  /** False for an update of a counter, set or list, which keeps the earlier ones. */
  readonly isOverwrite: boolean;
  /** The value that a compare-and-set expects, which is null for an absent key. Undefined for any other write. */
  readonly expected: string | null | undefined;
  /** True if it gives the key a time to live. */
  readonly hasTtl: boolean;
  /** `unknown` while it is pending. */
  readonly status: Outcome['status'];
}

/** A change in what one node has of a write. */
export interface CopyChange {
  readonly node: MachineId;
  readonly before: CopyState | undefined;
  readonly after: CopyState | undefined;
  /** The handler or fault that made the change. */
  readonly row: number;
  readonly atUs: number;
  /** False if the change happened among untraced events, at some time up to `atUs`. */
  readonly isExact: boolean;
}

export const HELD: readonly CopyState[] = ['stored', 'visible', 'superseded', 'hinted'];
export const APPLIED: readonly CopyState[] = ['visible', 'superseded'];

const END = Number.POSITIVE_INFINITY;

/**
 * The life of one write: when each node stored it, made it visible to reads and dropped it. Times
 * are rows of the trace, which numbers the simulator's events in order.
 */
export class WriteLife {
  readonly write: ClientWrite;
  /** The versions under which the system stored the write. Empty if no node has accepted it. */
  readonly attempts: TracedWrite[] = [];
  readonly changes: CopyChange[] = [];
  /** What has become of the write by the end of the replay. Set only for a write that may be lost. */
  fate: WriteFate | undefined;

  /** True if nodes apply a log in order, so that a stored write takes effect before a later one does. */
  private readonly isLogged: boolean;

  constructor(write: ClientWrite, isLogged: boolean) {
    this.write = write;
    this.isLogged = isLogged;
  }

  /** The first copy. */
  get origin(): CopyChange | undefined {
    return this.changes[0];
  }

  stateOn(node: MachineId, row: number = END): CopyState | undefined {
    return this.changes.findLast((change) => change.node === node && change.row <= row)?.after;
  }

  /** The nodes whose copy is in one of these states after a row, in order. */
  nodesWith(states: readonly CopyState[], row: number = END): readonly MachineId[] {
    const latest = new Map(this.changes.filter((change) => change.row <= row).map(({ node, after }) => [node, after]));
    return [...latest]
      .flatMap(([node, state]) => (state !== undefined && states.includes(state) ? [node] : []))
      .sort(compareNumbers);
  }

  /** True once any node has applied the write, even if a later version hid it at once. */
  get wasApplied(): boolean {
    return this.changes.some(({ after }) => after !== undefined && APPLIED.includes(after));
  }

  /** The first time that a node applied the write. One that has only a later version never did. */
  get firstEffect(): CopyChange | undefined {
    return this.changes.find(
      ({ before, after }) => after === 'visible' || (this.isLogged && before === 'stored' && after === 'superseded'),
    );
  }

  /** The change after which no node had the write, unless one has stored it again since. */
  lossBy(row: number = END): CopyChange | undefined {
    const changes = this.changes.filter((change) => change.row <= row);
    const lastGain = changes.findLastIndex(({ after }) => after === 'visible' || after === 'stored');
    return changes
      .slice(lastGain + 1)
      .find((change) => change.after === undefined && this.nodesWith(HELD, change.row).length === 0);
  }

  /** Each node's last loss of its copy up to a row. Handing over a hint is no loss. */
  dropsBy(row: number = END): readonly CopyChange[] {
    const drops = this.changes.filter(
      ({ before, after, row: at }) => at <= row && after === undefined && before !== 'hinted',
    );
    return [...new Map(drops.map((drop) => [drop.node, drop])).values()];
  }
}
