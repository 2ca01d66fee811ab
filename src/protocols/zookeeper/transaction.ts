import type { OpId } from '../../core/ids.ts';

/**
 * A transaction id: epoch × 2^32 + a per-epoch counter. A JavaScript number has room for two
 * million epochs.
 */
export type Zxid = number;
export const ZXIDS_PER_EPOCH = 4_294_967_296;

export function formatZxid(zxid: Zxid): string {
  return `0x${zxid.toString(16)}`;
}

/** An entry of the replicated transaction log. */
export interface ZkTxn {
  readonly kind: 'txn';
  readonly zxid: Zxid;
  /**
   * The client's call on the server that received the request, or NO_OP if the leader initiated the
   * transaction.
   */
  readonly op: OpId;
  readonly change: ZnodeChange;
}

/** A write's version: its 1-based position in the log, and the call that made it. */
export interface LoggedWrite {
  readonly position: number;
  readonly op: OpId;
}

/** A transaction's change to the data tree. `session` is the requesting session. */
export type ZnodeChange =
  /** Creates the znode if it does not exist, unless `mustExist` is set. */
  | {
      readonly kind: 'set';
      readonly key: string;
      readonly value: string;
      readonly mustExist?: boolean;
      readonly session: number;
    }
  /**
   * Models a client that loops over getData and a versioned setData until there is no version
   * conflict.
   */
  | {
      readonly kind: 'cas';
      readonly key: string;
      readonly expected: string;
      readonly value: string;
      readonly session: number;
    }
  | {
      readonly kind: 'create';
      readonly key: string;
      readonly value: string;
      readonly ephemeral: boolean;
      readonly session: number;
    }
  | { readonly kind: 'delete'; readonly key: string; readonly session: number }
  /** `guid` lets a retry recognise its own znode, as in Curator's protected mode. */
  | {
      readonly kind: 'lock';
      readonly key: string;
      readonly value: string;
      readonly session: number;
      readonly guid: OpId;
    }
  | { readonly kind: 'unlock'; readonly key: string; readonly session: number }
  /** Cancels the lock request made on this call. */
  | { readonly kind: 'leave'; readonly key: string; readonly call: OpId }
  /** Closes a session. `keys` are its ephemeral nodes as the leader saw them. */
  | { readonly kind: 'close'; readonly session: number; readonly keys: readonly string[] };
