import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import { FIRST_ROW, NO_ROW, TRACE_REPLIED } from '../../sim/trace.ts';
import type { Line, TreeNode } from '../../view/block.ts';
import { describeDrops } from '../conclusion/copies.ts';
import { describeLoss } from '../conclusion/write-fate.ts';
import type { Absence, QueriedCopy } from '../diagnosis/absence.ts';
import { findMessagesLostTo } from '../facts/lost-messages.ts';
import { findHintedHandoffEvents, findUnappliedWriteEvents } from '../facts/replication.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { line, styledSpan, tree } from '../text/format.ts';
import { classifyDeliveries, describeUndelivered } from '../trace/message-delivery.ts';
import { findOperationReasons, formatReasonGroup, groupRepeatedReasons } from '../trace/protocol-decisions.ts';
import type { MissedWrite, OperationToExplain } from '../types.ts';

// The tree of `why more` for a read that missed a write. Its children say what removed the write from the cluster, or
// else why each replica that served the read lacked it:
//
//   the latest write, `set x 2` (command 4), was acknowledged 0.99 ms earlier and was on a and b; the read was ...
//   └ c did not receive the write: it was lost on link a–c because of `partition c` (command 3)

const MAX_HINT_EVENTS = 2;

/** Explains a stale read: which replicas had the missed write, which served the read, and why those lacked it. */
export function explainStaleRead(
  run: IndexedRun,
  { missedWrite, callUs }: OperationToExplain,
  absence: Absence,
): readonly TreeNode[] {
  if (missedWrite === undefined) return [];
  const { write, life, copies } = absence;
  const queried = copies.map(({ node }) => node);
  // The copies of a write by the system itself, such as an expiry, are not followed.
  const holders = write === NO_OP ? undefined : life?.nodesWith(['visible', 'stored'], run.index.lastRow);
  const servedBy = queried.length === 0 ? '' : `; the read was served by ${run.names(queried)}`;
  const acknowledged = `, was acknowledged ${describeAge(missedWrite, callUs)}${describeHolders(run, holders)}`;
  const head = line('the latest write, ', run.citeCommand(write), `${acknowledged}${servedBy}`);

  const isLoss = absence.kind === 'removed' || (missedWrite.isLost === true && absence.kind !== 'purged');
  const losses = isLoss ? explainLoss(run, write, life) : [];
  const reasons = losses.length > 0 ? losses : copies.map((copy) => explainCopy(run, absence, copy));
  return [tree(head, [...reasons, ...explainWrongClocks(run, absence, [...queried, ...(holders ?? [])])])];
}

function describeAge({ returnUs }: MissedWrite, readUs: number): string {
  const agoUs = readUs - returnUs;
  return agoUs < 1 ? 'just before' : `${formatDuration(agoUs)} earlier`;
}

/** `holders` is undefined if the write's copies are unknown. */
function describeHolders(run: IndexedRun, holders: readonly MachineId[] | undefined): string {
  if (holders === undefined) return '';
  return holders.length === 0 ? ' and was not on any node' : ` and was on ${run.names(holders)}`;
}

/** A wrong clock can invalidate a lease or a timestamp. If another version won, any node's clock counts. */
function explainWrongClocks(run: IndexedRun, { kind }: Absence, involved: readonly MachineId[]): readonly TreeNode[] {
  return run.faults
    .active(['skew', 'drift'])
    .filter(({ nodes }) => kind === 'overruled' || nodes.some((node) => involved.includes(node)))
    .map(({ nodes, command }) =>
      tree(line(`the clock on ${run.names(nodes)} is wrong because of `, run.citeCommand(command))),
    );
}

export function explainLoss(run: IndexedRun, write: OpId, life: WriteLife | undefined): readonly TreeNode[] {
  return describeLoss(run, write, life, run.index.lastRow).map((reason) => tree(run.format(reason)));
}

/** Why one replica lacked the write: the decision that it recorded, if there is one, or else the state of its copy. */
function explainCopy(run: IndexedRun, absence: Absence, copy: QueriedCopy): TreeNode {
  const { write } = absence;
  const { node } = copy;
  const hints = explainHints(run, write, node);
  const rejection = findOperationReasons(run, write, ['dropped', 'refused']).findLast(
    (row) => run.index.trace.machine(row) === node,
  );
  if (rejection !== undefined) return tree(run.formatReason(rejection), hints);

  const unapplied = copy.state === 'stored' ? findUnappliedWriteEvents(run, write, [node]).at(-1) : undefined;
  if (unapplied === undefined) return tree(describeCopyState(run, absence, copy), hints);

  // An unapplied write may be waiting for an earlier message.
  const lost = findMessagesLostTo(run, node, FIRST_ROW);
  if (lost.length === 0) return tree(run.formatReason(unapplied), hints);
  const losses = tree(line(`messages to ${run.name(node)} were `, run.explainLosses(run.groupLosses(lost))));
  return tree(run.formatReason(unapplied), [losses, ...hints]);
}

/** Says what a replica had of the write and, if it had nothing, what became of the messages to it. */
function describeCopyState(run: IndexedRun, absence: Absence, copy: QueriedCopy): Line {
  const { life } = absence;
  const { node, row, state } = copy;
  const name = styledSpan(run.name(node), 'node');
  if (state === 'stored') return line(name, ' had the write, but had not made it visible to this read');
  if (state === 'superseded') return line(name, ' had a version that superseded the write');
  if (state === 'visible') return line(name, ' had the write');
  if (life === undefined) return describeDelivery(run, absence, copy);

  const ownDrops = life.dropsBy(row).filter((drop) => drop.node === node);
  const [drop] = describeDrops(run, life, ownDrops);
  return drop === undefined ? describeDelivery(run, absence, copy) : run.format(drop);
}

/** Says why the write had not reached a replica when it served the read. */
function describeDelivery(run: IndexedRun, { write, life }: Absence, { node, row }: QueriedCopy): Line {
  const { trace } = run.index;
  const name = styledSpan(run.name(node), 'node');
  const rows = run.index.rowsOfOperation(write);
  const sent = rows.filter(
    (each) => trace.peer(each) === node && run.index.isBetweenMachines(each) && trace.kind(each) !== TRACE_REPLIED,
  );
  const outbound = classifyDeliveries(run, trace.machine(sent[0] ?? NO_ROW), node, sent);

  const [arrival] = outbound.handled;
  if (arrival !== undefined && arrival > row)
    return line(
      'the write reached ',
      name,
      ` ${formatDuration(run.timeUs(arrival) - run.timeUs(row))} after the read did`,
    );
  if (arrival === undefined && outbound.lost.length > 0)
    return line(name, ' did not receive the write: it was ', run.explainLosses(run.groupLosses(outbound.lost)));
  if (arrival === undefined && outbound.inFlight.length > 0)
    return line('the write sent to ', name, ' ', describeUndelivered(run, outbound));

  const lack = line(name, life === undefined ? ' did not return the write' : ' did not have the write');
  const lost = findMessagesLostTo(run, node, rows[0] ?? FIRST_ROW);
  return lost.length === 0 ? lack : line(lack, '; messages to it were ', run.explainLosses(run.groupLosses(lost)));
}

/** What became of the hints that other nodes kept of the write for this one. */
function explainHints(run: IndexedRun, write: OpId, node: MachineId): readonly TreeNode[] {
  return groupRepeatedReasons(run, findHintedHandoffEvents(run, write, node))
    .slice(-MAX_HINT_EVENTS)
    .map((group) => tree(formatReasonGroup(run, group)));
}
