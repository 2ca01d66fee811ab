import type { Explanation } from '../shared/explanation.ts';

/**
 * Transaction anomalies, simplest first. The verdict explains the first one present. The cycles are
 * Adya's (Weak Consistency, MIT 1999, chapter 4; Adya, Liskov & O'Neil, ICDE 2000); the others are
 * from Kingsbury & Alvaro, PVLDB 14(3), 2020, sections 4 and 6.
 *
 * G1a is a read of an aborted write, and G1b a read of a write that the writing transaction later
 * superseded. The other G names are cycles of write-write (ww), write-read (wr) and read-write (rw)
 * dependencies:
 *
 *     G0             only ww
 *     G1c            at least one wr, and no rw
 *     G-single       exactly one rw
 *     G-nonadjacent  several rw, no two in a row
 *     G2-item        several rw, or an inferred edge
 *
 * A `-process` cycle also uses session order, and a `-realtime` one real-time order. `no-order`
 * means that a search ruled out every order, although none of the other anomalies was found.
 */
const ANOMALY_PRIORITY = [
  'internal',
  'future-read',
  'garbage-read',
  'G1a',
  'dirty-update',
  'duplicate-elements',
  'incompatible-order',
  'G1b',
  'G0',
  'G1c',
  'lost-update',
  'G-single',
  'G-nonadjacent',
  'G2-item',
  'G0-process',
  'G1c-process',
  'G-single-process',
  'G-nonadjacent-process',
  'G2-item-process',
  'G0-realtime',
  'G1c-realtime',
  'G-single-realtime',
  'G2-item-realtime',
  'no-order',
] as const;

export type AnomalyName = (typeof ANOMALY_PRIORITY)[number];

/** One occurrence of an anomaly, with the rows of the transactions involved. */
export interface Anomaly extends Explanation {
  readonly name: AnomalyName;
  readonly rows: readonly number[];
}

/** Counts anomalies and keeps the first example of each type. */
export class AnomalyCollector {
  private readonly counts = new Map<AnomalyName, number>();
  private readonly examples = new Map<AnomalyName, Anomaly>();

  /** Records an anomaly. `make` is called only for the first of each type. */
  add(name: AnomalyName, make: () => Omit<Anomaly, 'name'>): void {
    this.counts.set(name, (this.counts.get(name) ?? 0) + 1);
    if (!this.examples.has(name)) this.examples.set(name, { name, ...make() });
  }

  /** Discards the anomalies that are not forbidden. */
  retain(forbidden: (name: AnomalyName) => boolean): void {
    for (const name of this.counts.keys()) {
      if (forbidden(name)) continue;
      this.counts.delete(name);
      this.examples.delete(name);
    }
  }

  get isEmpty(): boolean {
    return this.counts.size === 0;
  }

  has(name: AnomalyName): boolean {
    return this.counts.has(name);
  }

  get first(): Anomaly | undefined {
    const name = ANOMALY_PRIORITY.find((each) => this.examples.has(each));
    return name === undefined ? undefined : this.examples.get(name);
  }

  get figures(): readonly { readonly name: AnomalyName; readonly value: number }[] {
    return ANOMALY_PRIORITY.flatMap((name) => {
      const value = this.counts.get(name);
      return value === undefined ? [] : [{ name, value }];
    });
  }
}
