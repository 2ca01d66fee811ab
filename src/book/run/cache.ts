import type { SessionFactory, Task } from '../types.ts';

/**
 * Caches simulation results, which are deterministic. Each session factory has its own entries
 * because its seed or options may differ.
 */
export class RunCache<K, V> {
  private readonly byFactory = new WeakMap<SessionFactory, Map<K, V>>();

  forFactory(open: SessionFactory): Map<K, V> {
    const entries = this.byFactory.get(open) ?? new Map<K, V>();
    this.byFactory.set(open, entries);
    return entries;
  }

  /** Returns the cached result, or else runs `simulate` and stores its result. */
  *getOrRun(open: SessionFactory, key: K, simulate: () => Task<V>): Task<V> {
    const result = this.forFactory(open).get(key) ?? (yield* simulate());
    this.forFactory(open).set(key, result);
    return result;
  }
}
