import { OK } from '../../history/columns.ts';
import { describeClient } from '../shared/format.ts';
import { PairInterner } from '../shared/pair-interner.ts';
import { INITIAL_STATE } from '../shared/reads-from.ts';
import { assignOldestSources, createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { describeReadAfter, formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';

const NONE = -1;

/**
 * Follows one process's reads in program order, looking for the three violations listed at `monotonicReads`. For
 * example, reading 1, 2 and 1 again is a violation if 1 was written once. All values in the arrays are rows, or `NONE`.
 * Each interner numbers what the process has met so far, and its ids index the arrays below it.
 */
class ReadTracker {
  private readonly index: SessionIndex;
  private readonly source: Int32Array;

  private readonly keys = new PairInterner();
  /** For each key, the last write read, and the read that observed it. */
  private readonly lastSource: Int32Array;
  private readonly lastRead: Int32Array;

  private readonly sources = new PairInterner();
  private readonly lastReadOfSource: Int32Array;

  private readonly keyWriters = new PairInterner();
  /** For each key and writing process, the newest write read, and the read that observed it. */
  private readonly newestWrite: Int32Array;
  private readonly newestWriteRead: Int32Array;

  /** `size` is an upper bound on the number of reads and sources. */
  constructor(index: SessionIndex, size: number, source: Int32Array) {
    this.index = index;
    this.source = source;
    this.lastSource = new Int32Array(size).fill(NONE);
    this.lastRead = new Int32Array(size).fill(NONE);
    this.lastReadOfSource = new Int32Array(size).fill(NONE);
    this.newestWrite = new Int32Array(size).fill(NONE);
    this.newestWriteRead = new Int32Array(size).fill(NONE);
  }

  /** Checks the next read. Records it only if it is valid, so that the caller can try another source. */
  read(row: number): SessionViolation | undefined {
    const { columns, sessions } = this.index;
    const { id, status, key } = columns;
    const source = this.source[row];
    const keyId = this.keys.add(key[row], 0);
    const lastRead = this.lastRead[keyId];
    const lastSource = this.lastSource[keyId];

    // The initial state after a write.
    if (source === INITIAL_STATE) {
      if (lastRead === NONE) return undefined;
      return { rows: [lastSource, lastRead, row], reason: describeReadAfter(columns, row, lastRead) };
    }

    // A write after a later write of the same process. One with unknown outcome may have taken effect late.
    const sourceId = this.sources.add(source, 0);
    const writerId = this.keyWriters.add(key[row], sessions.sessionOf[source]);
    const newest = this.newestWrite[writerId];
    if (newest > source && status[source] === OK) {
      const read = this.newestWriteRead[writerId];
      const reason = `${describeReadAfter(columns, row, read)}, which ${describeClient(columns, newest)} had written after ${formatReadValue(columns, row)}`;
      return { rows: [source, newest, read, row], reason };
    }

    // A write, then another, then the first again.
    const earlierRead = this.lastReadOfSource[sourceId];
    if (earlierRead !== NONE && lastSource !== source) {
      const reason =
        `#${id[row]} read ${formatReadValue(columns, row)} again, as #${id[earlierRead]} had, ` +
        `although #${id[lastRead]} had read ${formatReadValue(columns, lastRead)} in between`;
      return { rows: [source, lastSource, earlierRead, lastRead, row], reason };
    }

    this.lastReadOfSource[sourceId] = row;
    this.lastSource[keyId] = source;
    this.lastRead[keyId] = row;
    if (source > newest) {
      this.newestWrite[writerId] = source;
      this.newestWriteRead[writerId] = row;
    }
    return undefined;
  }
}

const guarantee: SessionGuarantee = {
  groupCount: ({ sessions }) => sessions.count,
  groupOf: ({ sessions }, row) => sessions.sessionOf[row],
  assignGreedily(index, group, source) {
    const tracker = new ReadTracker(index, index.columns.count, source);
    assignOldestSources(index, group, source, (row) => tracker.read(row) === undefined);
  },
  findViolation(index, group, source): SessionViolation | undefined {
    const { columns, byProcess } = index;
    const tracker = new ReadTracker(index, byProcess.from[group + 1] - byProcess.from[group], source);
    for (let at = byProcess.from[group]; at < byProcess.from[group + 1]; at++) {
      const row = byProcess.rows[at];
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
