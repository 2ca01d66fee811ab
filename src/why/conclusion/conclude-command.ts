import { groupBy } from '../../core/arrays.ts';
import { type MachineId, NO_OP, type OpId } from '../../core/ids.ts';
import { compareNumbers } from '../../core/order.ts';
import { isLoss, isLostOrHidden } from '../../sim/copy-state.ts';
import { TRACE_FAULT, TRACE_FINISHED, TRACE_INVOKED } from '../../sim/trace.ts';
import { findLeaderWithout, isManualTakeover, leadersOf } from '../facts/leaders.ts';
import { findDiscardReasons, findReplicationObstacles } from '../facts/replication.ts';
import { findObstacle, MESSAGE_OBSTACLES, periodBetween } from '../facts/waits.ts';
import type { CopyChange, WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import { type Clause, claimsOf, clause } from '../text/clause.ts';
import { summarizeReasons } from '../trace/protocol-decisions.ts';
import { describeRivalLeaders, describeTakeover, describeValues, replicasDiffer } from './cluster-state.ts';
import { claimCopies, claimFate, describeDrops, describeLateOverwrite, withMissedWriteCause } from './copies.ts';
import { describeDivergence } from './divergence.ts';
import { describeObstacles } from './obstacles.ts';

const MAX_WRITES = 3;
/** Replicas that differ after a shorter wait may simply not have had time. */
const CONVERGENCE_US = 500_000;

/**
 * What a fault, wait or administrative command did to earlier writes, and the state that it left:
 * a lost write, a replica that caught up, replicas that still differ, or two leaders.
 */
export function concludeCommand(run: IndexedRun, isWait: boolean): readonly Clause[] {
  const { facts } = run.context;
  const { before, after } = facts;
  const changesOf = (life: WriteLife): readonly CopyChange[] =>
    life.changes.filter(({ row }) => row > before.row && row <= after.row);
  const earlier = facts.writes.filter(({ attempts }) => attempts.some(({ row }) => row <= after.row));
  const losses = describeLosses(
    run,
    earlier.filter((life) => changesOf(life).length > 0),
  );
  const stranded = losses.length > 0 ? [] : describeStrandedWrite(run, earlier);
  const key = (earlier.findLast((life) => changesOf(life).length > 0) ?? earlier.at(-1))?.write.key;
  if (key === undefined) return [];
  // After a loss, the replicas' values show what took its place.
  const gains =
    losses.length > 0 ? [] : mergeCatchUps(earlier.flatMap((life) => describeGains(run, life, changesOf(life))));
  const events = [...stranded, ...losses, ...gains.slice(-MAX_WRITES)];
  const rivals = describeRivalLeaders(run, key, after);
  const hasWaited = isWait && (after.atUs - before.atUs >= CONVERGENCE_US || after.atUs === before.atUs);
  const isDivergent = replicasDiffer(run, key, after) && (hasWaited || rivals.length > 0 || events.length > 0);
  const hasNewSiblings =
    gains.length > 0 && facts.replicasOf(key).some((node) => after.valuesOn(node).get(key)?.isSiblings === true);
  const values = isDivergent || hasNewSiblings || losses.length > 0 ? describeValues(run, key, after) : [];
  const isHinted = earlier.some((life) => life.write.key === key && life.nodesWith(['hinted'], after.row).length > 0);
  const isUnexplained =
    isWait && rivals.length + stranded.length === 0 && (isHinted || replicasDiffer(run, key, after));
  // After a short wait, a lag is news only if a fault causes it.
  const isDueToFault = (sentence: Clause): boolean => claimsOf(sentence).some(({ kind }) => kind === 'obstacle');
  const reason = isUnexplained
    ? describeDivergence(run, earlier, key).filter((sentence) => hasWaited || isDueToFault(sentence))
    : [];
  return [...events, ...reason, ...rivals, ...values];
}

/** Reports the pending writes that were acknowledged during the command. */
export function describeAcknowledgedDuring(run: IndexedRun): readonly Clause[] {
  const { index, context } = run;
  const { before, after, writes } = context.facts;
  const ops = new Set(writes.flatMap(({ write }) => (write.status === 'ok' ? [write.op] : [])));
  return [...ops]
    .flatMap((op) => {
      const finished = index.lastRowOfKind(op, TRACE_FINISHED);
      const invoked = index.lastRowOfKind(op, TRACE_INVOKED);
      if (invoked === 0 || finished <= before.row || finished > after.row) return [];
      const tookUs = run.timeUs(finished) - run.timeUs(invoked);
      return [
        clause('{op:command} was acknowledged after {tookUs:time}', { op, tookUs }, { kind: 'time', op, tookUs }),
      ];
    })
    .slice(-MAX_WRITES);
}

/** Reports the writes whose last visible or stored copy went during the command. */
function describeLosses(run: IndexedRun, lives: readonly WriteLife[]): readonly Clause[] {
  const { before, after } = run.context.facts;
  const isDuring = (row: number): boolean => row > before.row && row <= after.row;
  const gone = lives
    .filter((life) => life.nodesWith(['visible', 'stored', 'hinted'], after.row).length === 0)
    // A purged tombstone is no lost write.
    .filter((life) => life.write.value !== null || life.firstEffect === undefined || isKeyPresent(run, life));
  const removed = gone
    .filter((life) => life.fate !== 'overwritten' && isDuring(life.lossBy(after.row)?.row ?? 0))
    .slice(-MAX_WRITES);
  const overruled = gone
    .filter((life) => life.lossBy(after.row) === undefined && !wasSeenBySuccessor(life, run.context.facts.writes))
    .flatMap((life) => {
      const reasons = summarizeReasons(run, findDiscardReasons(run, life.write.op, life).filter(isDuring)).slice(-1);
      if (reasons.length === 0)
        return [describeLateOverwrite(run, life, before.row, after.row)].filter(({ length }) => length > 0);
      return [
        isLostOrHidden(life.fate)
          ? [...describeEnds([life], isLoss(life.fate) ? 'lost' : 'hidden from ordinary reads', after.atUs), ...reasons]
          : reasons,
      ];
    });
  const last = removed.at(-1);
  if (last === undefined) return overruled.slice(-MAX_WRITES).flat();
  // An earlier fault that erased a copy is part of the story too.
  const drops = last.dropsBy(after.row).filter(({ row }) => isDuring(row) || run.index.trace.kind(row) === TRACE_FAULT);
  const nodes = drops.map(({ node }) => node).sort(compareNumbers);
  const failover = describeFailover(run, last);
  const causes =
    removed.length > 1 && failover.length > 0 && drops.every(({ row }) => run.index.trace.kind(row) !== TRACE_FAULT)
      ? [clause('{nodes:nodes} discarded them', { nodes })]
      : describeDrops(run, last, drops);
  // An unacknowledged write is only called discarded, which stays true if its client retries it.
  const isFinal = (life: WriteLife): boolean => life.lossBy() === life.lossBy(after.row) && isLoss(life.fate);
  const lost = removed.filter((life) => life.write.status !== 'ok' || isFinal(life));
  const ops = removed.filter((life) => !lost.includes(life)).map(({ write }) => write.op);
  const underway =
    ops.length === 0
      ? []
      : [clause('no node had {ops:command} any more, but messages were still on their way', { ops })];
  return [...describeEnds(lost, 'lost', after.atUs), ...underway, ...failover, ...causes];
}

/** True if a later write began on a node that had this one, so that there is nothing to explain. */
function wasSeenBySuccessor(life: WriteLife, lives: readonly WriteLife[]): boolean {
  return lives.some(
    (other) =>
      other.write.key === life.write.key &&
      other.write.op > life.write.op &&
      other.origin !== undefined &&
      other.nodesWith(['visible']).length > 0 &&
      life.stateOn(other.origin.node, other.origin.row - 1) === 'visible',
  );
}

/** Says that writes are gone, and what their clients had been told. */
function describeEnds(lives: readonly WriteLife[], verb: string, atUs: number): readonly Clause[] {
  return [...groupBy(lives, ({ write }) => write.status)].map(([status, same]) => {
    const ops = same.map(({ write }) => write.op);
    if (status !== 'ok')
      return clause('{ops:command}, whose {ops?outcome was|outcomes were} unknown, {ops?was|were} discarded', { ops });
    const claims = same.map((life) => claimFate(life, 'lost', atUs));
    return clause(
      '{ops:command} {ops?was|were} {verb}, although {ops?it|they} had been acknowledged',
      { ops, verb },
      ...claims,
    );
  });
}

/** Names the node that took over without a write, and the fault that kept the write from it. */
function describeFailover(run: IndexedRun, life: WriteLife): readonly Clause[] {
  const { after } = run.context.facts;
  const leader = findLeaderWithout(run, life, after.row);
  if (leader === undefined || life.origin === undefined) return [];
  const { node, row } = life.origin;
  const period = periodBetween(run, Math.min(row, leader.takeoverRow), Math.max(row, leader.takeoverRow));
  const obstacle = findObstacle(run, leader.node, node, period, NO_OP, MESSAGE_OBSTACLES);
  const takeover = describeTakeover(run, leader, 'had become');
  const [cause] = describeObstacles(run, obstacle === undefined ? [] : [obstacle]);
  return [cause === undefined ? takeover : clause('{takeover:clause} while {cause:clause}', { takeover, cause })];
}

/** Reports an acknowledged write that a node lacked when it took over during the command. */
function describeStrandedWrite(run: IndexedRun, lives: readonly WriteLife[]): readonly Clause[] {
  const { before, after } = run.context.facts;
  for (const life of lives.toReversed()) {
    const { op, key, status } = life.write;
    const leader = leadersOf(run, key, after.row).at(-1);
    if (
      status !== 'ok' ||
      leader === undefined ||
      leader.takeoverRow <= before.row ||
      life.stateOn(leader.node, after.row) !== undefined
    )
      continue;
    if (life.nodesWith(['visible'], after.row).length === 0) continue;
    const facts = { node: leader.node, title: run.context.facts.leaderTitle, op };
    const claim = claimCopies(life, [leader.node], 'missing', after.atUs);
    const takeover = clause(
      '{node:node} became {title} without {op:command}, which had been acknowledged',
      facts,
      claim,
    );
    // The account of an automatic failover already names its fault.
    const isPromotion = isManualTakeover(run, leader);
    return [isPromotion ? withMissedWriteCause(run, takeover, life, leader) : takeover];
  }
  return [];
}

function isKeyPresent({ context: { facts } }: IndexedRun, { write: { key } }: WriteLife): boolean {
  return facts.replicasOf(key).some((node) => facts.after.valuesOn(node).has(key));
}

/** Reports a write that took effect during the command, or that replicas caught up on. */
function describeGains(run: IndexedRun, life: WriteLife, changes: readonly CopyChange[]): readonly Clause[] {
  const { before, after, replicasOf } = run.context.facts;
  const { op, key, status } = life.write;
  const isNew = (node: MachineId): boolean => life.stateOn(node, after.row) === 'visible' && !hasShown(node);
  // A node that was down may hide a write again without having lost it.
  const hasShown = (node: MachineId): boolean => {
    const last = life.changes.findLast(
      (change) => change.node === node && change.row <= before.row && change.after !== 'stored',
    );
    return last?.after === 'visible' || last?.after === 'superseded';
  };
  const nodes = replicasOf(key).filter(isNew);
  const finished = run.index.lastRowOfKind(op, TRACE_FINISHED);
  const claim = claimCopies(life, nodes, 'visible', after.atUs);
  if (finished > before.row && finished <= after.row && status === 'ok') return [];
  if (nodes.length === 0) {
    const again = changes
      .filter(
        ({ before: old, node }) => old === 'stored' && hasShown(node) && life.stateOn(node, after.row) === 'visible',
      )
      .map(({ node }) => node);
    const template = '{nodes:nodes} had kept {ops:command} on disk, and showed {ops?it|them} again';
    return again.length === 0
      ? []
      : [clause(template, { nodes: again, ops: [op] }, claimCopies(life, again, 'visible', after.atUs))];
  }
  if (status !== 'ok' && (life.firstEffect?.row ?? 0) > before.row) {
    const template =
      finished === 0 || finished > after.row
        ? '{op:command} took effect on {nodes:nodes}, although it was still pending'
        : '{op:command} took effect on {nodes:nodes}, although its outcome was unknown';
    return [clause(template, { op, nodes }, claim)];
  }
  const lacked = nodes.filter((node) => life.stateOn(node, before.row) !== 'stored');
  if (lacked.length === 0) {
    const obstacles = nodes.flatMap((node) => {
      const [stored, shown] = life.changes
        .filter((change) => change.node === node && change.row <= after.row)
        .slice(-2);
      return (
        (stored &&
          shown &&
          findObstacle(run, node, node, periodBetween(run, stored.row, shown.row), NO_OP, [
            'slow disk',
            'slow',
            'paused',
          ])) ??
        []
      );
    });
    const commands = [...new Set(obstacles.map(({ fault }) => fault.command))];
    const delay = obstacles.length === nodes.length ? ', after a delay caused by {commands:command}' : '';
    return [clause(`{ops:command} became visible on {nodes:nodes}${delay}`, { nodes, ops: [op], commands }, claim)];
  }
  return [describeCatchUp(run, life, lacked, changes[0]?.row ?? after.row)];
}

/** Says that nodes have received a write at a row, and what had kept it from them. */
function describeCatchUp(run: IndexedRun, life: WriteLife, nodes: readonly MachineId[], row: number): Clause {
  const { before, after } = run.context.facts;
  const { op, status } = life.write;
  const claim = claimCopies(life, nodes, 'visible', after.atUs);
  const isAcknowledged = status === 'ok';
  const caughtUp = isAcknowledged
    ? '{nodes:nodes} caught up on {ops:command}'
    : '{ops:command}, whose {ops?outcome was|outcomes were} unknown, reached {nodes:nodes}';
  const which = (verb: string): string =>
    isAcknowledged ? `which {nodes?it|they} had ${verb}` : `which had ${verb} {ops?it|them}`;
  const erasures = life
    .dropsBy(before.row)
    .filter((drop) => nodes.includes(drop.node) && run.index.trace.kind(drop.row) === TRACE_FAULT);
  if (erasures.length === nodes.length) {
    const commands = [...new Set(erasures.map((drop) => run.index.trace.fault(drop.row).command))];
    return clause(`${caughtUp}, ${which('lost')} in {commands:command}`, { nodes, ops: [op], commands }, claim);
  }
  const missed = nodes.filter((node) =>
    life.changes.every((change) => change.node !== node || change.row > before.row),
  );
  const obstacles = findReplicationObstacles(run, life.origin, missed, row);
  const commands = [...new Set(obstacles.map(({ fault }) => fault.command))];
  if (commands.length === 0 || obstacles.length < nodes.length) return clause(caughtUp, { nodes, ops: [op] }, claim);
  const claims = describeObstacles(run, obstacles).flatMap(claimsOf);
  const wasOnItsWay = obstacles.every(({ fault }) => fault.delayUs < Number.POSITIVE_INFINITY);
  const cause = wasOnItsWay ? 'after a delay caused by' : `${which('missed')} because of`;
  return clause(`${caughtUp}, ${cause} {commands:command}`, { nodes, ops: [op], commands }, claim, ...claims);
}

/** Tells the writes on which the same nodes caught up, for the same reason, in one clause. */
function mergeCatchUps(gains: readonly Clause[]): readonly Clause[] {
  return [
    ...groupBy(gains, ({ template, facts: { ops: _, ...others } }) => JSON.stringify([template, others])).values(),
  ].map((same) => {
    const ops = same.flatMap(({ facts }) => (facts['ops'] ?? []) as readonly OpId[]).slice(-MAX_WRITES);
    const { template, facts } = same[0] as Clause;
    return clause(template, { ...facts, ops }, ...same.flatMap(claimsOf));
  });
}
