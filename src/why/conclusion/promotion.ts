import type { MachineId } from '../../core/ids.ts';
import { findLeaderWithout, isManualTakeover } from '../facts/leaders.ts';
import type { LeaderPeriod } from '../facts/leadership.ts';
import { findDetached } from '../facts/node-conditions.ts';
import { isUnattached } from '../facts/waits.ts';
import type { WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, clause } from '../text/clause.ts';

// How a manual failover kept a write from a node, or left it at risk. A command such as `promote b` makes b a leader,
// but the other replicas may go on following the old one. A write's `origin` is its first copy.

/** The period in which a node accepted the write, if an operator's command had promoted it. */
function findPromotedOrigin(run: IndexedRun, { origin }: WriteLife): LeaderPeriod | undefined {
  const period = origin && run.context.facts.leadership.promotedAt(origin.row);
  if (period === undefined || period.node !== origin?.node) return undefined;
  return isManualTakeover(run, period) ? period : undefined;
}

/**
 * "c still followed a after `promote b`". This is why c lacked a write that b accepted, when c took over in its turn.
 */
export function describeStraySuccessor(run: IndexedRun, life: WriteLife | undefined, row: number): readonly Clause[] {
  if (life?.origin === undefined) return [];
  const promoted = findPromotedOrigin(run, life);
  const successor = findLeaderWithout(run, life, row);
  if (promoted === undefined || successor === undefined) return [];

  const { node } = successor;
  const [condition] = findDetached(run, [node], promoted.node, life.origin.row);
  const source = run.context.facts.leadership.upstreamAt(node, promoted.takeoverRow)?.source;
  if (condition?.kind !== 'follows' || condition.source !== source) return [];

  const command = run.index.trace.op(promoted.takeoverRow);
  return [clause('{node:node} still followed {source:node} after {command:command}', { node, source, command })];
}

/** Reports that the promoted node went down after the write, and had restarted as a replica by `row`. */
export function describeUndonePromotion(run: IndexedRun, life: WriteLife, row: number): readonly Clause[] {
  const promoted = findPromotedOrigin(run, life);
  if (promoted === undefined || promoted.endRow > row) return [];

  const { node, endRow, takeoverRow } = promoted;
  const isDownAt = (at: number): boolean => run.faults.on(node, ['down', 'off'], at) !== undefined;
  const hasLedAgain = run.context.facts.leadership.periods.some((each) => each.node === node && each.row >= endRow);
  if (!isDownAt(endRow) || isDownAt(row) || hasLedAgain) return [];

  const command = run.index.trace.op(takeoverRow);
  return [clause('{node:node} restarted as a replica, which undid {command:command}', { node, command })];
}

/**
 * Adds "it had stopped replicating when it was promoted" to `missing`, a sentence that says that some nodes lack a
 * write. This applies if there is just one such node, and the old leader accepted the write after its promotion.
 */
export function withPromotion(
  run: IndexedRun,
  missing: Clause,
  { origin }: WriteLife,
  [node, other]: readonly MachineId[],
): Clause {
  if (origin === undefined || node === undefined || other !== undefined) return missing;
  if (!isUnattached(run, node, origin.node, origin.row, run.index.lastRow)) return missing;
  const [condition] = findDetached(run, [node], origin.node, origin.row);
  if (condition?.kind !== 'new leader') return missing;
  return clause('{missing:clause}: it had stopped replicating when it was promoted', { missing });
}
