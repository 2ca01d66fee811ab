import { addToGroup } from '../../core/arrays.ts';
import { type HistoryColumns, isRecordedRun, OK, UNKNOWN } from '../../history/columns.ts';
import { computeReadsFrom, type ReadsFrom, type SessionOrder } from '../shared/reads-from.ts';

/** Sentinel for a missing row, chain or edge index. */
export const NONE = -1;

/** A read from a later write of its own process is left to the checks, which report it as a cycle. */
export const computeCausalReadsFrom = (columns: HistoryColumns): ReadsFrom =>
  computeReadsFrom(columns, { realTime: isRecordedRun(columns), sessions: false });

/**
 * The operations that took effect under a reads-from assignment, arranged in chains. A chain is one
 * process's operations in program order.
 *
 * An unread write with unknown outcome is omitted, which cannot violate any causal model. Any other
 * operation with unknown outcome follows its process's earlier operations but precedes none of the
 * later ones, so if the process continued, the operation gets its own chain, branching off at
 * `parent`. For example, if a process runs a, b and c, and b times out but is read, the chains are [a, c] and [b]. The
 * parent of the second is a, and the positions of a, b and c are 1, 2 and 2.
 */
export interface EffectiveHistory {
  readonly columns: HistoryColumns;
  /** The assignment: for each row, the write that it read from, or a negative constant of shared/reads-from.ts. */
  readonly source: Int32Array;
  /** The number of operations that took effect. The arrays for rows also have entries for the others. */
  readonly count: number;
  /**
   * For each operation, the program-order chain that contains it, or NONE if it did not take
   * effect.
   */
  readonly chain: Int32Array;
  /**
   * Each row's successor and predecessor in its chain. The predecessor of a branch's first row is
   * its parent.
   */
  readonly next: Int32Array;
  readonly predecessor: Int32Array;
  /**
   * For each chain, its first operation and the operation that it branches off from. Either may be `NONE`. Chain n
   * belongs to session n, and the branches follow those.
   */
  readonly first: readonly number[];
  readonly parent: readonly number[];
  /** The chains that branch off after each row, or at the start of the history (`NONE`). */
  readonly branches: ReadonlyMap<number, readonly number[]>;
  /** Each operation's 1-based position in its chain. A branch continues the count of its parent. */
  readonly position: Int32Array;
  /**
   * Each chain's index in the vector clocks, or NONE if no other chain reads or branches from it.
   */
  readonly column: Int32Array;
  /** The number of entries in a vector clock. */
  readonly width: number;
}

export function buildEffectiveHistory(
  columns: HistoryColumns,
  source: Int32Array,
  sessions: SessionOrder,
): EffectiveHistory {
  const { count: rows, status } = columns;
  const effective = markEffectiveRows(columns, source);
  const chain = new Int32Array(rows).fill(NONE);
  const next = new Int32Array(rows).fill(NONE);
  const predecessor = new Int32Array(rows).fill(NONE);
  const position = new Int32Array(rows);
  const first: number[] = Array.from({ length: sessions.count }, () => NONE);
  const parent: number[] = Array.from({ length: sessions.count }, () => NONE);
  const branches = new Map<number, number[]>();

  const finalRow = new Int32Array(sessions.count).fill(NONE);
  for (let i = 0; i < rows; i++) if (effective[i] === 1) finalRow[sessions.sessionOf[i]] = i;

  // For each session, the last row that has been added to its own chain.
  const tail = new Int32Array(sessions.count).fill(NONE);
  let count = 0;
  for (let i = 0; i < rows; i++) {
    if (effective[i] === 0) continue;
    count++;
    const session = sessions.sessionOf[i];
    const previous = tail[session];
    predecessor[i] = previous;
    position[i] = previous === NONE ? 1 : position[previous] + 1;

    const branchesOff = status[i] === UNKNOWN && finalRow[session] !== i;
    if (branchesOff) {
      chain[i] = first.length;
      first.push(i);
      parent.push(previous);
      addToGroup(branches, previous, chain[i]);
      continue;
    }

    chain[i] = session;
    if (previous === NONE) first[session] = i;
    else next[previous] = i;
    tail[session] = i;
  }

  const { column, width } = assignClockColumns(chain, source, parent);
  return { columns, source, count, chain, next, predecessor, first, parent, branches, position, column, width };
}

function assignClockColumns(
  chain: Int32Array,
  source: Int32Array,
  parent: readonly number[],
): { readonly column: Int32Array; readonly width: number } {
  const needed = new Uint8Array(parent.length);
  for (let i = 0; i < chain.length; i++) {
    const write = source[i];
    const readsOtherChain = chain[i] !== NONE && write >= 0 && chain[write] !== chain[i];
    if (readsOtherChain) needed[chain[write]] = 1;
  }
  for (const row of parent) if (row !== NONE) needed[chain[row]] = 1;

  let width = 0;
  return { column: Int32Array.from(needed, (flag) => (flag === 0 ? NONE : width++)), width };
}

/**
 * Flags the successful operations, and the writes with unknown outcome that they read from,
 * directly or transitively.
 */
function markEffectiveRows({ count, status }: HistoryColumns, source: Int32Array): Uint8Array {
  const effective = new Uint8Array(count);
  for (let i = 0; i < count; i++) {
    if (status[i] !== OK) continue;
    effective[i] = 1;
    for (let at = source[i]; at >= 0 && status[at] === UNKNOWN && effective[at] === 0; at = source[at]) {
      effective[at] = 1;
    }
  }
  return effective;
}
