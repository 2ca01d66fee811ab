import type { MachineId } from '../../core/ids.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Fault } from './fault-timeline.ts';
import { HELD, type WriteLife } from './write-life.ts';

// Finds out whether a write had left its `origin`, the node with its first copy, for a replica. A fault of the sender
// does not stop a message that has left. After `use postgresql net=wan; set x 1; crash a`, b gets the write 40 ms later,
// so the crash is not why b lacks it until then.

/** True if a message that the write had caused was in flight to `node` at `row`. */
export function isUnderway(run: IndexedRun, life: WriteLife, node: MachineId, row: number): boolean {
  const { index } = run.whole;
  const handler = handlerOfOrigin(run, life);
  return listMessagesInFlight(run, life, node, row)
    .filter((message) => index.trace.op(message) === life.write.op || index.causalChain(message).includes(handler))
    .some((message) => !isAbandoned(run, message, row));
}

/**
 * True if the write may have left for `node` before `fault`: the message that delivered it had been sent, or one that
 * may carry it was still in flight at row `last`, or when `node` took over.
 */
export function mayHaveLeft(run: IndexedRun, life: WriteLife, node: MachineId, fault: Fault, last: number): boolean {
  const { periods } = run.context.facts.leadership;
  const takeover = periods.find((period) => period.node === node && period.takeoverRow > fault.row);
  const inFlight = listMessagesInFlight(run, life, node, Math.min(last, takeover?.takeoverRow ?? last));
  const delivered = findDeliveredMessage(run, life, node) ?? [];
  const viable = inFlight.filter((message) => !isAbandoned(run, message, fault.row));
  return viable.concat(delivered).some((message) => message < fault.row);
}

/**
 * The fault that stopped the origin while an acknowledged write was in flight to `nodes`, if they have got the write by
 * `row`, and no node that had it before the fault is running then.
 */
export function findOutrunFault(
  run: IndexedRun,
  life: WriteLife,
  nodes: readonly MachineId[],
  row: number,
): Fault | undefined {
  const outageOf = (node: MachineId): Fault | undefined => run.faults.on(node, ['down', 'off', 'paused'], row);
  const fault = life.origin && outageOf(life.origin.node);
  if (fault === undefined || life.write.status !== 'ok' || nodes.length === 0) return undefined;
  const holders = life.nodesWith(HELD, fault.row - 1);
  if (holders.length === 0 || holders.some((node) => outageOf(node) === undefined)) return undefined;

  const wasInFlight = (node: MachineId): boolean => {
    const message = findDeliveredMessage(run, life, node);
    if (message === undefined || holders.includes(node) || life.stateOn(node, row) === undefined) return false;
    return message < fault.row && run.index.trace.machine(message) === life.origin?.node;
  };
  return nodes.every(wasInFlight) ? fault : undefined;
}

/** The message that gave `node` its first copy. */
function findDeliveredMessage(run: IndexedRun, life: WriteLife, node: MachineId): number | undefined {
  const { index } = run.whole;
  const gain = life.changes.find((change) => change.node === node);
  if (gain?.isExact !== true) return undefined;
  const message = index
    .causalChain(gain.row)
    .find((row) => index.isBetweenMachines(row) && index.trace.peer(row) === node);
  return message !== undefined && mayCarry(run, life, message) ? message : undefined;
}

/** The messages that may carry the write to `node`, and were in flight at `row` on a link that could deliver them. */
function listMessagesInFlight(run: IndexedRun, life: WriteLife, node: MachineId, row: number): readonly number[] {
  const { index, faults } = run.whole;
  const { origin } = life;
  const ofOrigin = origin?.isExact ? index.messagesBetween(origin.node, node, handlerOfOrigin(run, life), row) : [];
  const ofWrite = index
    .rowsOfOperation(life.write.op)
    .filter((each) => each <= row && index.isBetweenMachines(each) && index.trace.peer(each) === node);

  // A lost message may be delivered later, after a heal. One without a traced end may have gone with its connection.
  const lost = new Set(index.losses.filter((loss) => loss <= row).map((loss) => index.trace.cause(loss)));
  const isInFlight = (message: number): boolean => {
    const end = Math.abs(index.deliveryOf(message));
    const endsLater = end === 0 ? run.context.facts.pendingCauses.includes(message) : end > row;
    const isBlocked = faults.outages(node, index.trace.machine(message), row, row).length > 0;
    const hasStopped = faults.during(node, message, row).some(({ kind }) => kind === 'down' || kind === 'off');
    return endsLater && !lost.has(message) && !isBlocked && !hasStopped;
  };
  return [...ofOrigin, ...ofWrite].filter((message) => mayCarry(run, life, message) && isInFlight(message));
}

/** True if the receiver had given up the connection of a message by `row`, as when it was pointed at another node. */
function isAbandoned({ whole: { index }, context }: IndexedRun, message: number, row: number): boolean {
  const [sender, receiver] = [index.trace.machine(message), index.trace.peer(message)];
  // The sender goes on using the old connection until it hears from the receiver again.
  const disconnection = context.facts.leadership.findDisconnection(receiver, sender, row);
  if (disconnection === undefined) return false;
  const deliveries = index
    .messagesBetween(receiver, sender, disconnection, message)
    .map((each) => index.deliveryOf(each));
  return !deliveries.some((delivery) => delivery > 0 && delivery < message);
}

/** A message on a shared connection belongs to no operation, so it may carry any earlier write. */
function mayCarry(run: IndexedRun, life: WriteLife, message: number): boolean {
  const { trace } = run.index;
  return !trace.isLookup(message) && (trace.op(message) === life.write.op || message > handlerOfOrigin(run, life));
}

function handlerOfOrigin({ whole }: IndexedRun, { origin }: WriteLife): number {
  return whole.index.handlerOf(origin?.row ?? 0);
}
