import { OK } from '../../history/columns.ts';
import { describeClient } from '../shared/format.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import { assignOldestSources, createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { describeReadAfter, formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

/**
 * Tracks how far one process has read into the writes of each process, including its own, looking for the violations
 * listed at `monotonicWrites`. For example, if a writer sets x and then y, a process that has read that y must not find
 * x unset. All values in the arrays are rows, or `NONE`. Each interner numbers what the process has met so far, and its
 * ids index the arrays below it.
 */
class WriterTracker {
  private readonly index: SessionIndex;

  private readonly writers = new PairInterner();
  /** For each writing process, the latest write read, and the read that observed it. */
  private readonly latest: Int32Array;
  private readonly latestRead: Int32Array;

  private readonly keyWriters = new PairInterner();
  /** For each key and writing process, the latest write read, and the read that observed it. */
  private readonly latestOfKey: Int32Array;
  private readonly latestOfKeyRead: Int32Array;

  /** `size` is an upper bound on the number of sources. */
  constructor(index: SessionIndex, size: number) {
    this.index = index;
    this.latest = new Int32Array(size).fill(NONE);
    this.latestRead = new Int32Array(size).fill(NONE);
    this.latestOfKey = new Int32Array(size).fill(NONE);
    this.latestOfKeyRead = new Int32Array(size).fill(NONE);
  }

  /** Checks the next read. Records it only if it is valid, so that the caller can try another source. */
  read(row: number, source: number): SessionViolation | undefined {
    if (source === INITIAL_STATE) return this.checkInitialRead(row);
    const { columns, sessions, nextWrite } = this.index;
    const { key, status, id } = columns;
    const process = sessions.sessionOf[source];
    const writer = this.writers.add(process, 0);
    const keyWriter = this.keyWriters.add(key[row], process);

    // A write with unknown outcome may have taken effect after the later writes of its process.
    if (status[source] === OK) {
      // The process has already read a later write of this key by the same writer.
      const newer = this.latestOfKey[keyWriter];
      if (newer > source) {
        const read = this.latestOfKeyRead[keyWriter];
        const reason = `${describeReadAfter(columns, row, read)}, although ${describeClient(columns, source)} made the write #${id[source]} before #${id[newer]}`;
        return { rows: [source, newer, read, row], reason };
      }

      // The writer overwrote the source before another write that the process has read.
      const overwrite = nextWrite[source];
      const seen = this.latest[writer];
      if (overwrite !== NONE && overwrite < seen)
        return this.missedWriteViolation(row, overwrite, seen, this.latestRead[writer], [source]);
    }

    if (source > this.latest[writer]) {
      this.latest[writer] = source;
      this.latestRead[writer] = row;
    }
    if (source > this.latestOfKey[keyWriter]) {
      this.latestOfKey[keyWriter] = source;
      this.latestOfKeyRead[keyWriter] = row;
    }
    return undefined;
  }

  /** The initial state is stale if some writer wrote the key before a write of its own that the process has read. */
  private checkInitialRead(row: number): SessionViolation | undefined {
    const { columns, sessions, firstWrites } = this.index;
    const k = columns.key[row];
    if (this.writers.size === 0) return undefined;
    for (let at = firstWrites.from[k]; at < firstWrites.from[k + 1]; at++) {
      const first = firstWrites.rows[at];
      const writer = this.writers.find(sessions.sessionOf[first], 0);
      const seen = writer < 0 ? NONE : this.latest[writer];
      if (first < seen) return this.missedWriteViolation(row, first, seen, this.latestRead[writer], []);
    }
    return undefined;
  }

  /** `row` missed `overwrite`, although `read` had observed `seen`, a later write of the same writer. */
  private missedWriteViolation(
    row: number,
    overwrite: number,
    seen: number,
    read: number,
    sources: readonly number[],
  ): SessionViolation {
    const { columns } = this.index;
    const { id } = columns;
    const reason = `#${id[row]} read ${formatReadValue(columns, row)} and so missed #${id[overwrite]}, although #${id[read]} had seen #${id[seen]}, a later write by ${describeClient(columns, seen)}`;
    return { rows: [...sources, overwrite, seen, read, row], reason };
  }
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  groupOf: ({ sessions }, row) => sessions.sessionOf[row],
  assignGreedily(index, group, source) {
    const tracker = new WriterTracker(index, index.columns.count);
    assignOldestSources(index, group, source, (row) => tracker.read(row, source[row]) === undefined);
  },
  findViolation(index, group, source): SessionViolation | undefined {
    const { columns, byProcess } = index;
    const start = byProcess.from[group];
    const end = byProcess.from[group + 1];
    const tracker = new WriterTracker(index, end - start);
    for (let at = start; at < end; at++) {
      const row = byProcess.rows[at];
      const violation = isSuccessfulRead(columns, row) ? tracker.read(row, source[row]) : undefined;
      if (violation !== undefined) return violation;
    }
    return undefined;
  },
};

/**
 * Monotonic writes: once a process has read a write, it sees all earlier writes of that writer, in
 * order. Reads, sources and program order are defined as for `read-your-writes`.
 *
 * Let w < v mean that write w precedes write v in the same process (so w is acknowledged; v may
 * have an unknown outcome). The guarantee is violated if any process, including the writer, reads
 * from v and later reads key k:
 * - from the initial state, although w < v for some write w of k; or
 * - from a write u with u < w < v for some write w of k; or
 * - from a write u with u < v, where v also writes k.
 *
 * Writes of different processes may appear in any order. Going back from a process's only write of
 * a key to the initial state violates `monotonic-reads` instead. If values repeat, each reading
 * process needs some valid assignment of sources.
 */
export const monotonicWrites = createSessionModel(guarantee, {
  name: 'monotonic-writes',
  aliases: ['mw'],
  says: 'every process sees the writes of any one process in the order they were issued',
  source:
    'Terry et al., Session guarantees for weakly consistent replicated data, PDIS 1994, section 3.4; as it can be observed: Viotti & Vukolic, ACM Computing Surveys 49(1), 2016',
});
