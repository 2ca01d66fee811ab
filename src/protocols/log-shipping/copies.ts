import type { OpId } from '../../core/ids.ts';
import type { ReplicationLogEntry } from './log.ts';

type Entry<C> = Omit<ReplicationLogEntry<C>, 'term'>;

/** A key that an entry writes. An increment or an append `accumulates`: it keeps the earlier ones. */
interface KeyChange {
  readonly key: string;
  readonly accumulates: boolean;
}

interface IndexedWrite {
  readonly op: OpId;
  readonly at: number;
  readonly accumulates: boolean;
  /** The position of the oldest write that the key's value still reflects after this one. */
  readonly reflectsFrom: number;
}

interface LogIndex {
  length: number;
  last: unknown;
  readonly keys: Map<string, { readonly writes: IndexedWrite[]; readonly byOp: Map<OpId, IndexedWrite> }>;
}

/**
 * Builds the lookup behind `System.probeCopy`. A write's version is the `op` of its entry, the call
 * that carried it: unlike a position, it is never reused. Each log is indexed on demand, outside the
 * simulated state.
 */
export function createCopyLookup<C>(changesOf: (change: C) => readonly KeyChange[]) {
  const indexes = new WeakMap<object, LogIndex>();

  function indexOf(log: readonly Entry<C>[]): LogIndex {
    let index = indexes.get(log);
    if (index === undefined || log[index.length - 1] !== index.last) {
      index = { length: 0, last: undefined, keys: new Map() };
      indexes.set(log, index);
    }
    while (index.length < log.length) {
      const entry = log[index.length] as Entry<C>;
      const at = ++index.length;
      index.last = entry;
      for (const { key, accumulates } of changesOf(entry.change)) {
        const history = index.keys.get(key) ?? { writes: [] as IndexedWrite[], byOp: new Map<OpId, IndexedWrite>() };
        const previous = history.writes.at(-1);
        const write = {
          op: entry.op,
          at,
          accumulates,
          reflectsFrom: accumulates && previous?.accumulates ? previous.reflectsFrom : at,
        };
        history.writes.push(write);
        history.byOp.set(entry.op, write);
        index.keys.set(key, history);
      }
    }
    return index;
  }

  return (
    log: readonly Entry<C>[],
    key: string,
    op: OpId,
    isApplied: (write: { readonly op: OpId; readonly at: number }) => boolean,
  ): 'stored' | 'visible' | 'superseded' | undefined => {
    const history = indexOf(log).keys.get(key);
    const write = history?.byOp.get(op);
    if (history === undefined || write === undefined) return undefined;
    if (!isApplied(write)) return 'stored';
    return (history.writes.findLast(isApplied) ?? write).reflectsFrom <= write.at ? 'visible' : 'superseded';
  };
}
