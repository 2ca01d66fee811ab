import type { MachineId, OpId } from '../core/ids.ts';

// The terms in which the session and `why` follow a client's write. A copy is one node's record of that write.

/**
 * What a node has of one write.
 *
 * - `stored`: in the node's log or memory, but not yet returned by its reads, as before a commit.
 * - `visible`: the node's own data reflects it, alone, as a sibling, or as part of a counter or set.
 * - `superseded`: the node has a version that comes later or wins, and reads return that instead.
 * - `hinted`: the node keeps it only on behalf of another replica.
 */
export type CopyState = 'stored' | 'visible' | 'superseded' | 'hinted';

/**
 * A write's fate is what has become of it in the whole cluster.
 *
 * - `kept`: a node, a disk, a hint or a message has it.
 * - `hidden`: no read returns it, but it is kept as a conflict, or may yet reach a replica.
 * - `overwritten`: an ordinary overwrite, a delete or an expiry has replaced it.
 * - `lost in a conflict`: another version has superseded it, other than by an ordinary overwrite.
 * - `vanished`: no copy is left, and no overwrite accounts for that.
 * - `unacknowledged`: neither its client nor a node has a sign that it took effect.
 * - `undecided`: the session does not know enough to tell.
 */
export type WriteFate =
  | 'kept'
  | 'hidden'
  | 'overwritten'
  | 'lost in a conflict'
  | 'vanished'
  | 'unacknowledged'
  | 'undecided';

export const isLoss = (fate: WriteFate | undefined): boolean => fate === 'lost in a conflict' || fate === 'vanished';

/** True if no read returns a write that nobody has overwritten. `why` looks for the cause of that. */
export const isLostOrHidden = (fate: WriteFate | undefined): boolean => isLoss(fate) || fate === 'hidden';

/** Receives the arguments of `effects.wrote`, and the node that called it. */
export type WriteListener = (op: OpId, node: MachineId, version: unknown) => void;

/** The data from which a read was answered. By default, it is the answering node's current data. */
export interface ReadSource {
  /** The replicas whose responses were merged. */
  readonly replicas?: readonly MachineId[];
  /**
   * What the data has of a write, if it is a snapshot or a merge. `version` comes from
   * `effects.wrote`, and `current` is what the node's current data has. It is called at once.
   */
  stateOf?(version: unknown, current: CopyState | undefined): CopyState | undefined;
}
