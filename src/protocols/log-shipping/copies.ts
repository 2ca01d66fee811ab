import type { OpId } from '../../core/ids.ts';
import type { ReplicationLogEntry } from './log.ts';

// Tells what a node's log has of one write. `System.probeCopy` uses this, so that `why` can follow the write from node
// to node. With the first three entries of this log applied, the answers are:
//
//   1  set x 1    superseded   a later write has replaced it
//   2  set x 2    visible      a read reflects it
//   3  set y 1    visible
//   4  set x 3    stored       logged, but not applied yet
//
// A write is identified by the `op` of its entry, the call that carried it: unlike a position, that is never reused.

type Entry<C> = Omit<ReplicationLogEntry<C>, 'term'>;

/** A key that an entry writes. An increment or an append `accumulates`: it keeps the earlier ones. */
interface KeyChange {
  readonly key: string;
  readonly accumulates: boolean;
}

interface IndexedWrite {
  readonly op: OpId;
  /** The position of its entry, from 1. */
  readonly at: number;
  readonly accumulates: boolean;
  /**
   * The position of the oldest write that the key's value still reflects after this one: the first of an unbroken run
   * of accumulating writes, or else `at`.
   */
  readonly reflectsFrom: number;
}

/** The writes to one key, in log order and by operation. */
interface KeyHistory {
  readonly writes: IndexedWrite[];
  readonly byOp: Map<OpId, IndexedWrite>;
}

/** The history of each key in the first `length` entries of a log. */
interface LogIndex<C> {
  length: number;
  lastEntry: Entry<C> | undefined;
  readonly keys: Map<string, KeyHistory>;
}

/** Lists the keys that a system's log entry writes. */
type ChangesOf<C> = (change: C) => readonly KeyChange[];

/** What `log` has of the write that `op` made to `key`, or undefined if it lacks that write. */
type CopyLookup<C> = (
  log: readonly Entry<C>[],
  key: string,
  op: OpId,
  isApplied: (write: { readonly op: OpId; readonly at: number }) => boolean,
) => 'stored' | 'visible' | 'superseded' | undefined;

export function createCopyLookup<C>(changesOf: ChangesOf<C>): CopyLookup<C> {
  const cachedIndexOf = createIndexCache(changesOf);

  return (log, key, op, isApplied) => {
    const history = cachedIndexOf(log).keys.get(key);
    const write = history?.byOp.get(op);
    if (history === undefined || write === undefined) return undefined;
    if (!isApplied(write)) return 'stored';

    const latestApplied = history.writes.findLast(isApplied) ?? write;
    return latestApplied.reflectsFrom <= write.at ? 'visible' : 'superseded';
  };
}

/**
 * Keeps an index for each log, outside the simulated state, so that a lookup need not scan the log. The index is
 * extended as the log grows, and rebuilt if a truncation has removed its last entry.
 */
function createIndexCache<C>(changesOf: ChangesOf<C>): (log: readonly Entry<C>[]) => LogIndex<C> {
  const indexes = new WeakMap<object, LogIndex<C>>();

  return (log) => {
    let index = indexes.get(log);
    if (index === undefined || log[index.length - 1] !== index.lastEntry) {
      index = { length: 0, lastEntry: undefined, keys: new Map() };
      indexes.set(log, index);
    }
    while (index.length < log.length) appendToIndex(index, log[index.length] as Entry<C>, changesOf);
    return index;
  };
}

function appendToIndex<C>(index: LogIndex<C>, entry: Entry<C>, changesOf: ChangesOf<C>): void {
  const at = ++index.length;
  index.lastEntry = entry;
  for (const { key, accumulates } of changesOf(entry.change)) {
    const history: KeyHistory = index.keys.get(key) ?? { writes: [], byOp: new Map() };
    const previous = history.writes.at(-1);
    const reflectsFrom = accumulates && previous?.accumulates ? previous.reflectsFrom : at;
    const write = { op: entry.op, at, accumulates, reflectsFrom };
    history.writes.push(write);
    history.byOp.set(entry.op, write);
    index.keys.set(key, history);
  }
}
