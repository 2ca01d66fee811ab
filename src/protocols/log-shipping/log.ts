import type { SharedList } from '../../core/copy.ts';
import type { MachineId, OpId } from '../../core/ids.ts';

/**
 * An entry of a single-writer replicated log (write-ahead log, binary log, oplog or replication
 * backlog). Positions start at 1. Each term (timeline, epoch, replication id) has one writer, so
 * position and term identify an entry, and two logs that share an entry are identical up to it (the
 * Log Matching Property, section 5.3 of the Raft paper).
 */
export interface ReplicationLogEntry<C> {
  readonly term: number;
  /** The operation that wrote the entry, or NO_OP. */
  readonly op: OpId;
  readonly change: C;
}

/** An upper bound on the ids of the machines that can write to a log. */
const MAX_WRITERS = 512;

/**
 * The term of a writer that was promoted by hand. Two replicas can be promoted concurrently and
 * choose the same number, so the term also encodes the writer.
 */
export function encodeTerm(number: number, writer: MachineId): number {
  return number * MAX_WRITERS + writer;
}

export function termNumberOf(term: number): number {
  return Math.floor(term / MAX_WRITERS);
}

/** The position at which a term starts. A connecting replica summarises its history with these. */
export interface TermStart {
  readonly term: number;
  readonly from: number;
}

export function termStartsOf<C>(log: SharedList<ReplicationLogEntry<C>>): readonly TermStart[] {
  const marks: TermStart[] = [];
  for (const [i, { term }] of log.items.entries()) if (term !== marks.at(-1)?.term) marks.push({ term, from: i + 1 });
  return marks;
}

/**
 * The length of the prefix that `log` shares with a peer's log, given the peer's term starts and
 * length.
 */
export function commonPrefixLength<C>(
  log: SharedList<ReplicationLogEntry<C>>,
  marks: readonly TermStart[],
  length: number,
): number {
  const own = termStartsOf(log);
  let end = length;
  for (const { term, from } of marks.toReversed()) {
    const at = own.findIndex((start) => start.term === term && start.from === from);
    if (at >= 0) return Math.min(end, (own[at + 1]?.from ?? log.length + 1) - 1);
    end = from - 1;
  }
  return 0;
}
