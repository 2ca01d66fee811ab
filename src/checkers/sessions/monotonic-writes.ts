import { OK } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import { assignOldestSources, createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { formatReadValue } from './read-your-writes.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

/** Tracks how far one process has read into the writes of each process, including its own. */
class WriterTracker {
  private readonly observations: SessionIndex;
  private readonly writers = new PairInterner();
  /** For each writing process, the latest write read, and the read that observed it. */
  private readonly latest: Int32Array;
  private readonly latestRead: Int32Array;
  private readonly cells = new PairInterner();
  /** For each key and writing process, the latest write read, and the read that observed it. */
  private readonly latestOfKey: Int32Array;
  private readonly latestOfKeyRead: Int32Array;

  constructor(observations: SessionIndex, size: number) {
    this.observations = observations;
    this.latest = new Int32Array(size).fill(NONE);
    this.latestRead = new Int32Array(size).fill(NONE);
    this.latestOfKey = new Int32Array(size).fill(NONE);
    this.latestOfKeyRead = new Int32Array(size).fill(NONE);
  }

  read(row: number, source: number): SessionViolation | undefined {
    if (source === INITIAL_STATE) return this.checkInitialRead(row);
    const { columns, sessions, nextWrite } = this.observations;
    const { key, status, id } = columns;
    const process = sessions.sessionOf[source];
    const writer = this.writers.add(process, 0);
    const cell = this.cells.add(key[row], process);
    const readText = `#${id[row]} read ${formatReadValue(columns, row)}`;
    if (status[source] === OK) {
      const newer = this.latestOfKey[cell];
      if (newer > source) {
        const read = this.latestOfKeyRead[cell];
        const reason = `${readText} after #${id[read]} had read ${formatReadValue(columns, read)}, although #${id[source]} came before #${id[newer]} in their process`;
        return { rows: [source, newer, read, row], reason };
      }
      const overwrite = nextWrite[source];
      const seen = this.latest[writer];
      if (overwrite !== NONE && overwrite < seen)
        return this.missedWriteViolation(row, overwrite, seen, this.latestRead[writer], [source]);
    }
    if (source > this.latest[writer]) {
      this.latest[writer] = source;
      this.latestRead[writer] = row;
    }
    if (source > this.latestOfKey[cell]) {
      this.latestOfKey[cell] = source;
      this.latestOfKeyRead[cell] = row;
    }
    return undefined;
  }

  private checkInitialRead(row: number): SessionViolation | undefined {
    const { columns, sessions, firstWrites } = this.observations;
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

  private missedWriteViolation(
    row: number,
    overwrite: number,
    seen: number,
    read: number,
    sources: readonly number[],
  ): SessionViolation {
    const { columns } = this.observations;
    const { id } = columns;
    const reason = `#${id[row]} read ${formatReadValue(columns, row)} after #${id[read]} had read ${formatReadValue(columns, read)}, before which the same process wrote #${id[overwrite]}`;
    return { rows: [...sources, overwrite, seen, read, row], reason };
  }
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  groupOf: ({ sessions }, row) => sessions.sessionOf[row],
  assignGreedily(observations, group, source) {
    const tracker = new WriterTracker(observations, observations.columns.count);
    assignOldestSources(observations, group, source, (row) => tracker.read(row, source[row]) === undefined);
  },
  findViolation(observations, group, source): SessionViolation | undefined {
    const { columns, rows } = observations;
    const start = rows.from[group];
    const end = rows.from[group + 1];
    const tracker = new WriterTracker(observations, end - start);
    for (let at = start; at < end; at++) {
      const row = rows.rows[at];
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
