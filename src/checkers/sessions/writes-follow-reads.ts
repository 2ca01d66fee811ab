import { INITIAL_STATE } from '../shared/reads-from.ts';
import { vectorClockLimit } from '../shared/search-limits.ts';
import { createSessionModel, type SessionGuarantee, type SessionViolation } from './guarantee.ts';
import { formatReadValue } from './read-your-writes.ts';
import { isSuccessfulRead, type SessionIndex } from './session-index.ts';
import { findDependencyPath, WriteDependencies } from './write-dependencies.ts';

/** Limits the vector clocks to half a gigabyte. */
const MAX_CLOCK_ENTRIES = 1 << 27;

class WritesFollowReadsChecker {
  private readonly observations: SessionIndex;
  private readonly source: Int32Array;
  private readonly dependencies: WriteDependencies;

  constructor(observations: SessionIndex, source: Int32Array) {
    this.observations = observations;
    this.source = source;
    this.dependencies = new WriteDependencies(observations, source);
  }

  find(): SessionViolation | undefined {
    return this.dependencies.run((row) => this.checkRead(row)) ?? this.findCycle();
  }

  private checkRead(row: number): SessionViolation | undefined {
    const { dependencies } = this;
    const { columns, sessions } = this.observations;
    const process = sessions.sessionOf[row];
    const source = this.source[row];
    const { from, rows } = dependencies.cells;
    const cells = dependencies.cellsOfKey;
    const k = columns.key[row];
    if (source !== INITIAL_STATE) {
      if (!dependencies.mayBeOverwritten(k, source) || !dependencies.isKnown(process, source)) return undefined;
      const before = dependencies.previousRead(row);
      if (before >= 0 && dependencies.overwrittenAt(before, source)) return this.olderVersionViolation(row, source);
    }
    for (let cell = cells[k]; cell < cells[k + 1]; cell++) {
      const first = rows[from[cell]];
      const bound = dependencies.bound(process, sessions.sessionOf[first]);
      if (bound < first) continue;
      if (source === INITIAL_STATE || dependencies.overwrittenAt(dependencies.lastUpTo(cell, bound), source))
        return this.missedDependencyViolation(row, source);
    }
    return undefined;
  }

  /** The earlier reads of `row`'s process, optionally restricted to one key. */
  private earlierReads(row: number, key?: number): number[] {
    const { columns, rows, sessions } = this.observations;
    const process = sessions.sessionOf[row];
    const reads: number[] = [];
    for (let at = rows.from[process]; at < rows.from[process + 1] && rows.rows[at] < row; at++) {
      const read = rows.rows[at];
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
    const path = findDependencyPath(this.observations, this.source, starts, isTarget);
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
    const { columns } = this.observations;
    const { id, key } = columns;
    const path = this.dependencyPath(row, this.earlierReads(row, key[row]), (read) => this.source[read] === source);
    const seen = path.at(-1) as number;
    const reason = `#${id[row]} read ${formatReadValue(columns, row)} after #${id[seen]} had read ${formatReadValue(columns, seen)}, which was written after #${id[path[0]]} had read ${formatReadValue(columns, row)}`;
    return { rows: [source, ...path, row], reason };
  }

  /** The process missed a version that a write it had already read depends on. */
  private missedDependencyViolation(row: number, source: number): SessionViolation {
    const { columns } = this.observations;
    const { id, key } = columns;
    const newer = (read: number): boolean => {
      if (key[read] !== key[row] || !this.dependencies.readsFromWrite(read)) return false;
      const write = this.source[read];
      return source === INITIAL_STATE || (write !== source && this.dependencies.dependsOn(write, source));
    };
    const path = this.dependencyPath(row, this.earlierReads(row), newer);
    const first = path[0];
    const write = this.source[first];
    const sourcePath =
      source === INITIAL_STATE
        ? []
        : (findDependencyPath(this.observations, this.source, [write], (read) => this.source[read] === source) ?? []);
    const seen = path.at(-1) as number;
    const reason = `#${id[row]} read ${formatReadValue(columns, row)} after #${id[seen]} had read ${formatReadValue(columns, seen)}, which was written after #${id[first]} had read the newer ${formatReadValue(columns, first)}`;
    return { rows: [source, ...sourcePath, write, ...path, row], reason };
  }

  /** Finds a cycle of reads, each of which observed a write that depends on the next. */
  private findCycle(): SessionViolation | undefined {
    const { sessions, columns } = this.observations;
    const blocked = Array.from({ length: sessions.count }, (_, process) => this.dependencies.blockedRead(process));
    const start = blocked.findIndex((row) => row >= 0);
    if (start < 0) return undefined;
    const seen: number[] = [];
    let process = start;
    while (!seen.includes(process)) {
      seen.push(process);
      process = sessions.sessionOf[this.source[blocked[process]]];
    }
    const reads = seen.slice(seen.indexOf(process)).map((other) => blocked[other]);
    const names = reads.map((row) => `#${columns.id[row]}`);
    const reason =
      `${names.join(' and ')} read ` +
      `${reads.length === 1 ? 'a write that depends on that same read' : 'writes that depend on those same reads'}, ` +
      'forming a cycle';
    return { rows: reads.flatMap((row) => [row, this.source[row]]), reason };
  }
}

const guarantee: SessionGuarantee = {
  groupCount: () => 1,
  groupOf: () => 0,
  tooLarge({ columns, sessions }) {
    let vectors = 0;
    for (let i = 0; i < columns.count; i++) if (isSuccessfulRead(columns, i)) vectors += 2;
    return (vectors + sessions.count) * sessions.count > MAX_CLOCK_ENTRIES
      ? vectorClockLimit(MAX_CLOCK_ENTRIES)
      : undefined;
  },
  findViolation: (observations, _group, source) => new WritesFollowReadsChecker(observations, source).find(),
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
