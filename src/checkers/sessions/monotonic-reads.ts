import { OK } from '../../history/columns.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import { assignOldestSources, createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { formatReadValue } from './read-your-writes.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

/** Tracks the writes that one process has read so far. */
class ReadTracker {
  private readonly observations: SessionIndex;
  private readonly source: Int32Array;
  private readonly keys = new PairInterner();
  /** For each key, the last write read, and the read that observed it. */
  private readonly lastSource: Int32Array;
  private readonly lastRead: Int32Array;
  private readonly sources = new PairInterner();
  private readonly lastReadOfSource: Int32Array;
  private readonly writers = new PairInterner();
  /** For each key and writing process, the latest write read, and the read that observed it. */
  private readonly latest: Int32Array;
  private readonly latestRead: Int32Array;

  /** `size` is an upper bound on the number of reads and sources. */
  constructor(observations: SessionIndex, size: number, source: Int32Array) {
    this.observations = observations;
    this.source = source;
    this.lastSource = new Int32Array(size).fill(NONE);
    this.lastRead = new Int32Array(size).fill(NONE);
    this.lastReadOfSource = new Int32Array(size).fill(NONE);
    this.latest = new Int32Array(size).fill(NONE);
    this.latestRead = new Int32Array(size).fill(NONE);
  }

  read(row: number): SessionViolation | undefined {
    const { columns, sessions } = this.observations;
    const { id, status, key } = columns;
    const source = this.source[row];
    const k = this.keys.add(key[row], 0);
    const before = this.lastRead[k];
    const readText = `#${id[row]} read ${formatReadValue(columns, row)}`;
    if (source === INITIAL_STATE) {
      if (before === NONE) return undefined;
      const found = this.lastSource[k];
      return {
        rows: [found, before, row],
        reason: `${readText} after #${id[before]} had read ${formatReadValue(columns, before)}`,
      };
    }
    const s = this.sources.add(source, 0);
    const writer = this.writers.add(key[row], sessions.sessionOf[source]);
    const newer = this.latest[writer];
    if (newer > source && status[source] === OK) {
      const read = this.latestRead[writer];
      const reason = `${readText} after #${id[read]} had read ${formatReadValue(columns, read)}, which the same process had written after ${formatReadValue(columns, row)}`;
      return { rows: [source, newer, read, row], reason };
    }
    const earlierRead = this.lastReadOfSource[s];
    if (earlierRead !== NONE && this.lastSource[k] !== source) {
      const between = this.lastSource[k];
      const reason = `${readText} again, as #${id[earlierRead]} had, although #${id[before]} had read ${formatReadValue(columns, before)} in between`;
      return { rows: [source, between, earlierRead, before, row], reason };
    }
    this.lastReadOfSource[s] = row;
    this.lastSource[k] = source;
    this.lastRead[k] = row;
    if (source > newer) {
      this.latest[writer] = source;
      this.latestRead[writer] = row;
    }
    return undefined;
  }
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  groupOf: ({ sessions }, row) => sessions.sessionOf[row],
  assignGreedily(observations, group, source) {
    const tracker = new ReadTracker(observations, observations.columns.count, source);
    assignOldestSources(observations, group, source, (row) => tracker.read(row) === undefined);
  },
  findViolation(observations, group, source): SessionViolation | undefined {
    const { columns, rows } = observations;
    const tracker = new ReadTracker(observations, rows.from[group + 1] - rows.from[group], source);
    for (let at = rows.from[group]; at < rows.from[group + 1]; at++) {
      const row = rows.rows[at];
      const violation = isSuccessfulRead(columns, row) ? tracker.read(row) : undefined;
      if (violation !== undefined) return violation;
    }
    return undefined;
  },
};

/**
 * Monotonic reads. Reads, sources and program order are defined as for `read-your-writes`. For each
 * process and key there must be a total order of the key's writes in which the process's reads
 * never move backwards. The order starts with the initial state and respects each writer's program
 * order (a write with unknown outcome follows the writer's earlier acknowledged ones). Orders for
 * different processes and keys need not agree, and real time is ignored.
 *
 * There are three kinds of violation: reading the initial state after a write; reading a write
 * after a later write of the same process; and reading a write, then another, then the first again.
 * The list is complete: a process's reads arrange their sources in a chain and program order is
 * transitive, so any cycle has an edge from a later to an earlier element of that chain.
 *
 * If values repeat, some assignment of sources must be valid. A stale read is allowed as long as
 * the process has read nothing newer.
 */
export const monotonicReads = createSessionModel(guarantee, {
  name: 'monotonic-reads',
  aliases: ['mr'],
  says: 'no process reads an older version of a key after a newer one',
  source:
    'Terry et al., Session guarantees for weakly consistent replicated data, PDIS 1994, section 3.2; Viotti & Vukolic, ACM Computing Surveys 49(1), 2016',
});
