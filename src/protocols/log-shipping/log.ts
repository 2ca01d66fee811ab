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
export const MAX_WRITERS = 512;

/**
 * The term of a writer that was promoted by hand. Two replicas can be promoted concurrently and
 * choose the same number, so the term also encodes the writer.
 */
export function encodeTerm(number: number, writer: MachineId): number {
  return number * MAX_WRITERS + writer;
}

/** The number that was passed to `encodeTerm`. */
export function termNumberOf(term: number): number {
  return Math.floor(term / MAX_WRITERS);
}

/** The position at which a term starts. A connecting replica summarises its history with these. */
export interface TermStart {
  readonly term: number;
  readonly from: number;
}

export function termStartsOf<C>(log: SharedList<ReplicationLogEntry<C>>): readonly TermStart[] {
  const starts: TermStart[] = [];
  for (const [i, { term }] of log.items.entries()) {
    if (term !== starts.at(-1)?.term) starts.push({ term, from: i + 1 });
  }
  return starts;
}

/**
 * The length of the prefix that `log` shares with a peer's log. It finds the latest term that starts at the same
 * position in both, and the prefix ends where either log leaves that term. If the entries' terms are 1 1 2 2 2 in one
 * log and 1 1 2 3 in the other, that is term 2, and the length is 3.
 */
export function commonPrefixLength<C>(
  log: SharedList<ReplicationLogEntry<C>>,
  peerStarts: readonly TermStart[],
  peerLength: number,
): number {
  const ownStarts = termStartsOf(log);
  let peerTermEnd = peerLength;
  for (const { term, from } of peerStarts.toReversed()) {
    const match = ownStarts.findIndex((start) => start.term === term && start.from === from);
    if (match >= 0) {
      const nextStart = ownStarts[match + 1];
      const ownTermEnd = nextStart === undefined ? log.length : nextStart.from - 1;
      return Math.min(peerTermEnd, ownTermEnd);
    }
    peerTermEnd = from - 1;
  }
  return 0;
}
