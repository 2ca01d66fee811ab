import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { formatDuration } from '../../core/units.ts';
import { TRACE_REPLIED } from '../../sim/trace.ts';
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
import type { OperationToExplain } from '../types.ts';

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
  const where =
    holders === undefined
      ? ''
      : ` and ${holders.length === 0 ? 'was not on any node' : `was on ${run.names(holders)}`}`;
  const servedBy = queried.length === 0 ? '' : `; the read was served by ${run.names(queried)}`;
  const agoUs = callUs - missedWrite.returnUs;
  const ago = agoUs < 1 ? 'just before' : `${formatDuration(agoUs)} earlier`;
  const head = line('the latest write, ', run.citeCommand(write), `, was acknowledged ${ago}${where}${servedBy}`);
  const isLoss = absence.kind === 'removed' || (missedWrite.isLost === true && absence.kind !== 'purged');
  const losses = isLoss ? explainLoss(run, write, life) : [];
  // A wrong clock can invalidate a lease or a timestamp.
  const clocks = run.faults
    .active(['skew', 'drift'])
    .filter(
      ({ nodes }) =>
        absence.kind === 'overruled' || nodes.some((node) => queried.includes(node) || holders?.includes(node)),
    )
    .map((fault) =>
      tree(line(`the clock on ${run.names(fault.nodes)} is wrong because of `, run.citeCommand(fault.command))),
    );
  const reasons = losses.length > 0 ? losses : copies.map((copy) => explainCopy(run, absence, copy));
  return [tree(head, [...reasons, ...clocks])];
}

export function explainLoss(run: IndexedRun, write: OpId, life: WriteLife | undefined): readonly TreeNode[] {
  return describeLoss(run, write, life, run.index.lastRow).map((reason) => tree(run.format(reason)));
}

function explainCopy(run: IndexedRun, absence: Absence, copy: QueriedCopy): TreeNode {
  const { write } = absence;
  const { node } = copy;
  const { trace } = run.index;
  const notes = explainHints(run, write, node);
  const ignored = findOperationReasons(run, write, ['dropped', 'refused']).findLast(
    (row) => trace.machine(row) === node,
  );
  if (ignored !== undefined) return tree(run.formatReason(ignored), notes);
  const unapplied = copy.state === 'stored' ? findUnappliedWriteEvents(run, write, [node]).at(-1) : undefined;
  if (unapplied === undefined) return tree(describeCopy(run, absence, copy), notes);
  const late = findMessagesLostTo(run, node, 1);
  const children =
    late.length === 0
      ? []
      : [tree(line(`messages to ${run.name(node)} were `, run.explainLosses(run.groupLosses(late))))];
  return tree(run.formatReason(unapplied), [...children, ...notes]);
}

/** Says what a replica had of the write and, if it had nothing, what became of the messages to it. */
function describeCopy(run: IndexedRun, { write, life }: Absence, { node, row, state }: QueriedCopy): Line {
  const { trace } = run.index;
  const name = styledSpan(run.name(node), 'node');
  if (state === 'stored') return line(name, ' had the write, but had not made it visible to this read');
  if (state === 'superseded') return line(name, ' had a version that superseded the write');
  if (state === 'visible') return line(name, ' had the write');
  const [drop] =
    life === undefined
      ? []
      : describeDrops(
          run,
          life,
          life.dropsBy(row).filter((each) => each.node === node),
        );
  if (drop !== undefined) return run.format(drop);

  const rows = run.index.rowsOfOperation(write);
  const sent = rows.filter(
    (each) => trace.peer(each) === node && run.index.isBetweenMachines(each) && trace.kind(each) !== TRACE_REPLIED,
  );
  const outbound = classifyDeliveries(run, trace.machine(sent[0] ?? 0), node, sent);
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
  const lost = findMessagesLostTo(run, node, rows[0] ?? 1);
  return lost.length === 0 ? lack : line(lack, '; messages to it were ', run.explainLosses(run.groupLosses(lost)));
}

function explainHints(run: IndexedRun, write: OpId, node: MachineId): readonly TreeNode[] {
  return groupRepeatedReasons(run, findHintedHandoffEvents(run, write, node))
    .slice(-2)
    .map((group) => tree(formatReasonGroup(run, group)));
}
