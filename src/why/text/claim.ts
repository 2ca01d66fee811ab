import type { MachineId, OpId } from '../../core/ids.ts';
import type { Value } from '../../sim/process.ts';

/**
 * What a clause asserts about the run, in a form that a test can check without reading the text.
 * Times are virtual. A state "at" a time holds just before or just after the events of that instant.
 */
export type Claim =
  | SourceClaim
  | CopiesClaim
  | ValueClaim
  | CommitClaim
  | DeliveryClaim
  | ObstacleClaim
  | TimeClaim
  | LeadersClaim;

/** The value that an operation read includes each of these writes. */
interface SourceClaim {
  readonly kind: 'source';
  readonly read: OpId;
  readonly key: string;
  readonly writes: readonly OpId[];
}

/** Each of the nodes has the write, lacks it, returns it to reads, or has it without returning it. */
interface CopiesClaim {
  readonly kind: 'copies';
  readonly write: OpId;
  readonly key: string;
  readonly nodes: readonly MachineId[];
  readonly state: 'held' | 'missing' | 'visible' | 'not visible';
  readonly atUs: number;
}

/** Each of the nodes has this value for the key. */
interface ValueClaim {
  readonly kind: 'value';
  readonly key: string;
  readonly nodes: readonly MachineId[];
  readonly value: Value;
  readonly atUs: number;
}

/**
 * `took effect`: some node has returned the write to reads, or would have. `undecided`: none has
 * yet, but one stores it. `lost`: no node has it, and repairing every fault does not bring it back.
 */
interface CommitClaim {
  readonly kind: 'commit';
  readonly write: OpId;
  readonly key: string;
  readonly fate: 'took effect' | 'undecided' | 'lost';
  readonly atUs: number;
}

/** Each of the nodes had, or had not, handled a message of the operation. */
interface DeliveryClaim {
  readonly kind: 'delivery';
  readonly op: OpId;
  readonly nodes: readonly MachineId[];
  readonly isReceived: boolean;
  readonly atUs: number;
}

/** What keeps a node from replying in time. `cut`, `loss` and `delay` concern a link. */
export type ObstacleKind = 'down' | 'off' | 'paused' | 'cut' | 'loss' | 'delay' | 'slow' | 'slow disk';

/**
 * At some time in an interval, a command's fault affected each of the nodes or, for a link, its
 * messages to or from `waiter`. A client uses the links of the node at which it is located.
 */
interface ObstacleClaim {
  readonly kind: 'obstacle';
  readonly waiter: MachineId;
  readonly nodes: readonly MachineId[];
  readonly obstacle: ObstacleKind;
  readonly command: number;
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * An operation took this long. With `inTransit`, most of that time went to messages that were on
 * their way between these two machines, rather than waiting at one of them.
 */
export interface TimeClaim {
  readonly kind: 'time';
  readonly op: OpId;
  readonly tookUs: number;
  readonly inTransit?: readonly [MachineId, MachineId];
}

/** Each of the nodes is running and considers itself the leader. */
interface LeadersClaim {
  readonly kind: 'leaders';
  readonly nodes: readonly MachineId[];
  readonly atUs: number;
}
