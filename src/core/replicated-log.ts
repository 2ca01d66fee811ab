import { SharedList } from './copy.ts';

export interface LogEntry {
  /** Two logs have the same entry at a position if its ids are equal. They then agree up to there. */
  readonly id: number;
  /** The term, epoch or timeline in which the entry was written. */
  readonly term: string | number;
  /** May contain a `nodeReference`. */
  readonly text: string;
  /** Routine entries, such as lease renewals, appear only where logs differ. */
  readonly isRoutine?: boolean;
}

export interface LogDescription {
  /** The system's words for a position and a term, such as `offset` and `epoch`. */
  readonly labels: readonly [position: string, term: string];
  /** The position of the first entry that has not been compacted. Default: 1. */
  readonly first?: number;
  /** The last position that the node knows to be committed. Absent if every entry counts at once. */
  readonly committed?: number;
  /** The system's words for the later entries. Default: `not known to be committed`. */
  readonly uncommittedLabel?: string;
  readonly formatPosition?: ((position: number) => string) | undefined;
  /** Only the logs of one shard are replicas of each other. */
  readonly shard?: number | undefined;
  /** What `log` adds about this node, such as `commit index 3, applied index 3`. */
  readonly note?: string;
}

/**
 * A snapshot of one node's replica of a log. It shares the node's entries, and describes only those
 * that are asked for, so its cost does not depend on the length of the log.
 */
export class ReplicatedLog {
  readonly description: LogDescription;
  readonly first: number;
  readonly last: number;
  readonly #entryAt: (position: number) => LogEntry | undefined;

  private constructor(description: LogDescription, length: number, entryAt: (index: number) => LogEntry | undefined) {
    this.description = description;
    this.first = description.first ?? 1;
    this.last = this.first + length - 1;
    this.#entryAt = (position) =>
      position < this.first || position > this.last ? undefined : entryAt(position - this.first);
  }

  static of<E>(
    entries: SharedList<E> | readonly E[],
    description: LogDescription,
    describe: (entry: E) => LogEntry,
  ): ReplicatedLog {
    const copy = entries instanceof SharedList ? entries.copy() : entries.slice();
    return new ReplicatedLog(description, copy.length, (index) => describe(copy.at(index) as E));
  }

  at(position: number): LogEntry | undefined {
    return this.#entryAt(position);
  }

  /** The first position at which the logs have different entries, or infinity if there is none. */
  findConflict(other: ReplicatedLog): number {
    const differs = (position: number): boolean => this.at(position)?.id !== other.at(position)?.id;
    let [low, high] = [Math.max(this.first, other.first), Math.min(this.last, other.last)];
    if (low > high || !differs(high)) return Number.POSITIVE_INFINITY;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (differs(middle)) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
