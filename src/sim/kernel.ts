import type { SharedMap } from '../core/copy.ts';
import type { OpId } from '../core/ids.ts';
import type { PendingTable } from '../core/pending-table.ts';
import type { Call, Machine, ProcessInstance, ProcessKind, SimEvent } from './entities.ts';
import type { EventQueue } from './event-queue.ts';
import type { StalledChannel } from './network/backlog.ts';
import type { Network } from './network/network.ts';
import type { PendingExpiry, PendingOp, SystemWrite } from './operations.ts';
import type { Outcome } from './process.ts';
import type { Trace } from './trace.ts';

/**
 * The part of `World` that the network and the handler context use to perform effects. They cannot import `World`,
 * which imports them. Its members are described in world.ts.
 */
export interface Kernel {
  readonly changedUs: number;
  readonly nowUs: number;
  readonly queue: EventQueue;
  readonly machines: readonly Machine[];
  readonly network: Network;
  readonly open: PendingTable<PendingOp>;
  readonly calls: PendingTable<Call>;
  readonly stalledChannels: Map<number, StalledChannel>;
  readonly systemWrites: SystemWrite[];
  readonly systemWriteIds: SharedMap<string, true>;
  readonly expiries: SharedMap<string, PendingExpiry>;
  readonly trace: Trace | undefined;
  pending: number;
  nextCall: OpId;
  seq: number;
  rank: number;
  kindNamed(name: string): ProcessKind;
  clientHostOf(process: ProcessInstance, op: OpId): Machine | undefined;
  createEvent(
    kind: number,
    to: ProcessInstance,
    from: ProcessInstance,
    op: OpId,
    cause: number,
    background: boolean,
    weight: 0 | 1,
  ): SimEvent;
  push(event: SimEvent): void;
  withdraw(event: SimEvent): void;
  finish(op: OpId, outcome: Outcome, cause: number): void;
}
