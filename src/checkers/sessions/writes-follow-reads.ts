import { INITIAL_STATE } from '../shared/reads-from.ts';
import { vectorClockLimit } from '../shared/search-limits.ts';
import { createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { describeReadAfter, formatReadValue, isSuccessfulRead, type SessionIndex } from './session-index.ts';
import { findDependencyPath, WriteDependencies } from './write-dependencies.ts';

// A write depends on what its process had read before it, transitively. A process that reads the write is then required
// to see all of that:
//
//   A: write x 1
//   B: read x 1, write y 2
//   C: read y 2, read x nil     a violation, because y = 2 depends on x = 1
//
// A read's source is the row of the write that it read from, or `INITIAL_STATE`. A version of a key is one of its
// writes, and it is newer than the versions on which it depends. The exact definition is at `writesFollowReads`.

/** Limits the vector clocks to half a gigabyte. */
const MAX_CLOCK_ENTRIES = 1 << 27;

class WritesFollowReadsChecker {
  private readonly index: SessionIndex;
  private readonly source: Int32Array;
  private readonly dependencies: WriteDependencies;

  constructor(index: SessionIndex, source: Int32Array) {
    this.index = index;
    this.source = source;
    this.dependencies = new WriteDependencies(index, source);
  }

  find(): SessionViolation | undefined {
    return this.dependencies.run((row) => this.checkRead(row)) ?? this.findCycle();
  }

  private checkRead(row: number): SessionViolation | undefined {
    const { dependencies } = this;
    const { columns, sessions } = this.index;
    const source = this.source[row];
    if (source !== INITIAL_STATE) {
      // Two quick filters. A source can be stale only if another version of its key depends on it, and if this process
      // has read a write that depends on it.
      if (!dependencies.mayBeOverwritten(columns.key[row], source)) return undefined;
      if (!dependencies.hasReadDependentOf(sessions.sessionOf[row], source)) return undefined;

      const before = dependencies.previousRead(row);
      if (before >= 0 && dependencies.hasSeenOverwrite(before, source)) return this.olderVersionViolation(row, source);
    }
    return this.missesDependency(row, source) ? this.missedDependencyViolation(row, source) : undefined;
  }

  /**
   * True if a write that `row`'s process has read depends on a read of `row`'s key that saw a version newer than
   * `source`.
   */
  private missesDependency(row: number, source: number): boolean {
    const { dependencies } = this;
    const { cells, cellsOfKey } = dependencies;
    const { columns, sessions } = this.index;
    const process = sessions.sessionOf[row];
    const key = columns.key[row];

    // Each cell holds one reader's reads of the key. Those up to the row `lastRequired` are among the dependencies.
    for (let cell = cellsOfKey[key]; cell < cellsOfKey[key + 1]; cell++) {
      const firstRead = cells.rows[cells.from[cell]];
      const reader = sessions.sessionOf[firstRead];
      const lastRequired = dependencies.lastRequiredRead(process, reader);
      if (lastRequired < firstRead) continue;

      // Cells hold only reads of writes, and any write is newer than the initial state.
      if (source === INITIAL_STATE) return true;
      const lastRead = dependencies.lastUpTo(cell, lastRequired);
      if (dependencies.hasSeenOverwrite(lastRead, source)) return true;
    }
    return false;
  }

  /** The earlier reads of `row`'s process, optionally restricted to one key. */
  private earlierReads(row: number, key?: number): number[] {
    const { columns, byProcess, sessions } = this.index;
    const process = sessions.sessionOf[row];
    const reads: number[] = [];
    for (let at = byProcess.from[process]; at < byProcess.from[process + 1] && byProcess.rows[at] < row; at++) {
      const read = byProcess.rows[at];
      if (this.dependencies.readsFromWrite(read) && (key === undefined || columns.key[read] === key)) reads.push(read);
    }
    return reads;
  }

  /**
   * A dependency path from a target read to the source of one of `reads`, ending with the read of
   * that source.
   */
  private dependencyPath(
    row: number,
    reads: readonly number[],
    isTarget: (read: number) => boolean,
  ): readonly number[] {
    const starts = [...new Set(reads.map((read) => this.source[read]))];
    const path = findDependencyPath(this.index, this.source, starts, isTarget);
    if (path === undefined)
      throw new Error(`the vector clocks mark row ${row} as stale, but no dependency path confirms it`);
    const end = path.at(-1);
    return [...path, reads.find((read) => this.source[read] === end) as number];
  }

  /**
   * The process read `source` after a newer version of the same key, whose writer had read
   * `source`.
   */
  private olderVersionViolation(row: number, source: number): SessionViolation {
    const { columns } = this.index;
    const { id, key } = columns;
    const path = this.dependencyPath(row, this.earlierReads(row, key[row]), (read) => this.source[read] === source);
    const ownRead = path.at(-1) as number;
    const reason = `${describeReadAfter(columns, row, ownRead)}, which was written after #${id[path[0]]} had read ${formatReadValue(columns, row)}`;
    return { rows: [source, ...path, row], reason };
  }

  /** The process missed a version that a write it had already read depends on. */
  private missedDependencyViolation(row: number, source: number): SessionViolation {
    const { columns } = this.index;
    const { id, key } = columns;
    const sawNewerVersion = (read: number): boolean => {
      if (key[read] !== key[row] || !this.dependencies.readsFromWrite(read)) return false;
      const write = this.source[read];
      return source === INITIAL_STATE || (write !== source && this.dependencies.dependsOn(write, source));
    };
    const path = this.dependencyPath(row, this.earlierReads(row), sawNewerVersion);
    const newerRead = path[0];
    const newerWrite = this.source[newerRead];

    // A second path shows why that version is newer than the source.
    let sourcePath: readonly number[] = [];
    if (source !== INITIAL_STATE) {
      const sawSource = (read: number): boolean => this.source[read] === source;
      sourcePath = findDependencyPath(this.index, this.source, [newerWrite], sawSource) ?? [];
    }

    const ownRead = path.at(-1) as number;
    const reason = `${describeReadAfter(columns, row, ownRead)}, which was written after #${id[newerRead]} had read the newer ${formatReadValue(columns, newerRead)}`;
    return { rows: [source, ...sourcePath, newerWrite, ...path, row], reason };
  }

  /** Finds a cycle of reads, each of which observed a write that depends on the next. */
  private findCycle(): SessionViolation | undefined {
    const { sessions, columns } = this.index;
    const blocked = Array.from({ length: sessions.count }, (_, process) => this.dependencies.blockedRead(process));
    const start = blocked.findIndex((row) => row >= 0);
    if (start < 0) return undefined;

    // A blocked process waits for the writer of its read's source, which is blocked too. Follow them until one repeats.
    const visited: number[] = [];
    let process = start;
    while (!visited.includes(process)) {
      visited.push(process);
      process = sessions.sessionOf[this.source[blocked[process]]];
    }
    const reads = visited.slice(visited.indexOf(process)).map((other) => blocked[other]);

    const names = reads.map((row) => `#${columns.id[row]}`);
    const reason =
      `${names.join(' and ')} read ` +
      `${reads.length === 1 ? 'a write that depends on that same read' : 'writes that depend on those same reads'}, ` +
      'forming a cycle';
    return { rows: reads.flatMap((row) => [row, this.source[row]]), reason };
  }
}

const guarantee: SessionGuarantee = {
  // Dependencies cross processes, so the whole history is one group.
  groupCount: () => 1,
  groupOf: () => 0,
  tooLarge({ columns, sessions }) {
    // Each process has a clock, and each read needs at most two: its own and its source's.
    let clocks = sessions.count;
    for (let i = 0; i < columns.count; i++) if (isSuccessfulRead(columns, i)) clocks += 2;
    return clocks * sessions.count > MAX_CLOCK_ENTRIES ? vectorClockLimit(MAX_CLOCK_ENTRIES) : undefined;
  },
  findViolation: (index, _group, source) => new WritesFollowReadsChecker(index, source).find(),
};

/**
 * Writes follow reads: once a process has read a write, it sees everything the writer had read
 * before writing. Reads, sources and program order are defined as for `read-your-writes`.
 *
 * Let w < v be the transitive closure of: a read of w precedes write v in its process, or is v
 * itself (a compare-and-set). The guarantee is violated if w < w for some write, or if a process
 * reads from v and later reads key k:
 * - from the initial state, although w < v for some write w of k; or
 * - from a write u with u < w < v for some write w of k; or
 * - from a write u with u < v, where v also writes k.
 *
 * Unrelated versions may appear in any order. If values repeat, one assignment of sources must be
 * valid for all processes. Unread writes are not checked, nor is the order of one process's writes
 * (see `monotonic-writes`).
 */
export const writesFollowReads = createSessionModel(guarantee, {
  name: 'writes-follow-reads',
  aliases: ['wfr', 'session-causality'],
  says: 'every process orders a write after the writes that its writer had read; writes that no read links may be seen in any order',
  source:
    'Terry et al., Session guarantees for weakly consistent replicated data, PDIS 1994, section 3.3; as it can be observed: Viotti & Vukolic, ACM Computing Surveys 49(1), 2016',
});
