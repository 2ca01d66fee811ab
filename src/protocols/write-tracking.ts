import type { Disk } from '../sim/disk.ts';

// Helpers for `System.probeCopy`, a *probe* that `why` and the pictures call to ask what one node has of one write.

/** Whether a replica's value of a key reflects a write, or a later or winning write instead. */
export type WriteStatus = 'visible' | 'superseded';

/** Caches a function of a disk's records until they change, because probes run after each event. */
export function cachedPerDisk<R, T>(compute: (records: readonly R[]) => T): (disk: Disk<R>) => T {
  const cache = new WeakMap<Disk<R>, { readonly length: number; readonly last: R | undefined; readonly result: T }>();
  return (disk) => {
    const { length, records } = disk;
    const known = cache.get(disk);
    if (known?.length === length && known.last === records.at(-1)) return known.result;
    const result = compute(records);
    cache.set(disk, { length, last: records.at(-1), result });
    return result;
  };
}

/**
 * Records which of a node's numbered updates each one builds on. The numbers alone do not tell: a node that loses its
 * update 2 in a power loss gives that number to another, and its update 3 then does not include the lost one. Only
 * traced runs record links.
 */
export class UpdateLineage<T extends object> {
  private readonly previous = new WeakMap<T, T | 'none'>();
  private readonly numberOf: (update: T) => number;

  constructor(numberOf: (update: T) => number) {
    this.numberOf = numberOf;
  }

  link(update: T, previous: T | undefined): void {
    this.previous.set(update, previous ?? 'none');
  }

  /** True if `latest` is `update` or builds on it. Untraced updates are assumed to be in sequence. */
  includes(latest: T, update: T): boolean {
    let current = latest;
    while (this.numberOf(current) > this.numberOf(update)) {
      const previous = this.previous.get(current);
      const wasNeverLinked = previous === undefined;
      if (wasNeverLinked) return true;
      if (previous === 'none') return false;
      current = previous;
    }
    return current === update;
  }
}
