import { groupBy } from '../../core/arrays.ts';
import type { MachineId, OpId } from '../../core/ids.ts';
import { TRACE_FINISHED } from '../../sim/trace.ts';
import { describeDefault } from '../causes/defaults-and-recovery.ts';
import type { ExplanationBuilder } from '../explanation-builder.ts';
import type { CopyChange, WriteLife } from '../facts/write-life.ts';
import { type Clause, claimsOf, clause } from '../text/clause.ts';
import { summarizeReasons } from '../trace/protocol-decisions.ts';
import { describeRivalLeaders, describeValues, leadersOf, replicasDiffer } from './cluster-state.ts';
import { claimCopies, claimFate, describeDrops, describeLeaderWithout, findDiscardReasons, findReplicationObstacles } from './copies.ts';
import { describeObstacles, withObstacles } from './obstacles.ts';

const MAX_WRITES = 3;
const CAUGHT_UP = '{nodes:nodes} caught up on {ops:command}';
/** Replicas that differ after a shorter wait may simply not have had time. */
const CONVERGENCE_US = 500_000;

/**
 * What a fault, wait or administrative command did to earlier writes, and the state that it left:
 * a lost write, a replica that caught up, replicas that still differ, or two leaders.
 */
export function concludeCommand(builder: ExplanationBuilder, isWait: boolean): readonly Clause[] {
  const { facts } = builder.context;
  const { before, after } = facts;
  const changesOf = (life: WriteLife): readonly CopyChange[] => life.changes.filter(({ row }) => row > before.row && row <= after.row);
  const earlier = facts.writes.filter(({ attempts }) => attempts.some(({ row }) => row <= after.row));
  const losses = earlier.map((life) => describeLostDuring(builder, life, changesOf(life))).filter(({ length }) => length > 0);
  const stranded = losses.length > 0 ? [] : describeStrandedWrite(builder, earlier);
  const gains = mergeCatchUps(earlier.flatMap((life) => describeGains(builder, life, changesOf(life))));
  const events = [...stranded, ...losses.slice(-MAX_WRITES).flat(), ...gains.slice(-MAX_WRITES)];
  const key = (earlier.findLast((life) => changesOf(life).length > 0) ?? earlier.at(-1))?.write.key;
  if (key === undefined) return [];
  const rivals = describeRivalLeaders(builder, key, after);
  const hasWaited = isWait && (after.atUs - before.atUs >= CONVERGENCE_US || after.atUs === before.atUs);
  const isDivergent = replicasDiffer(builder, key, after) && (hasWaited || rivals.length > 0 || events.length > 0);
  const values = isDivergent || losses.length > 0 ? describeValues(builder, key, after) : [];
  const reason = isDivergent && hasWaited && rivals.length + stranded.length === 0 ? describeDivergence(builder, earlier, key) : [];
  return [...events, ...reason, ...rivals, ...values];
}

/** Reports a write whose last visible or stored copy went during the command. */
function describeLostDuring(builder: ExplanationBuilder, life: WriteLife, changes: readonly CopyChange[]): readonly Clause[] {
  const { before, after } = builder.context.facts;
  const { op, status } = life.write;
  if (changes.length === 0 || life.nodesWith(['visible', 'stored', 'hinted'], after.row).length > 0) return [];
  const loss = life.lossBy(after.row);
  const isDuring = (row: number): boolean => row > before.row && row <= after.row;
  const reasons =
    loss !== undefined && isDuring(loss.row)
      ? describeDrops(
          builder,
          life,
          life.dropsBy(after.row).filter(({ row }) => isDuring(row)),
        )
      : summarizeReasons(builder, findDiscardReasons(builder, op, life).filter(isDuring)).slice(-1);
  // A purged tombstone is no lost write.
  if (reasons.length === 0 || (life.write.value === null && life.firstEffect !== undefined && !isKeyPresent(builder, life))) return [];
  const verb = loss === undefined ? 'overwritten' : 'lost';
  const template =
    status === 'ok'
      ? '{op:command} was {verb}, although it had been acknowledged'
      : '{op:command}, whose outcome was unknown, was discarded';
  const told = clause(template, { op, verb }, ...(status === 'ok' ? [claimFate(life, 'lost', after.atUs)] : []));
  return [told, ...(loss === undefined ? [] : describeLeaderWithout(builder, life, after.row, false)), ...reasons];
}

/** Reports an acknowledged write that a node lacked when it took over during the command. */
function describeStrandedWrite(builder: ExplanationBuilder, lives: readonly WriteLife[]): readonly Clause[] {
  const { before, after } = builder.context.facts;
  for (const life of lives.toReversed()) {
    const { op, key, status } = life.write;
    const leader = leadersOf(builder, key, after.row).at(-1);
    if (status !== 'ok' || leader === undefined || leader.takeoverRow <= before.row || life.stateOn(leader.node, after.row) !== undefined)
      continue;
    if (life.nodesWith(['visible'], after.row).length === 0) continue;
    const facts = { node: leader.node, title: builder.context.facts.leaderTitle, op };
    const claim = claimCopies(life, [leader.node], 'missing', after.atUs);
    return [clause('{node:node} became {title} without {op:command}, which had been acknowledged', facts, claim)];
  }
  return [];
}

function isKeyPresent({ context: { facts } }: ExplanationBuilder, { write: { key } }: WriteLife): boolean {
  return facts.replicasOf(key).some((node) => facts.after.valuesOn(node).has(key));
}

/** Reports a write that took effect during the command, or that replicas caught up on. */
function describeGains(builder: ExplanationBuilder, life: WriteLife, changes: readonly CopyChange[]): readonly Clause[] {
  const { before, after, replicasOf } = builder.context.facts;
  const { op, key, status } = life.write;
  const isNew = (node: MachineId): boolean => life.stateOn(node, after.row) === 'visible' && !hasShown(node);
  // A node that was down may hide a write again without having lost it.
  const hasShown = (node: MachineId): boolean =>
    life.changes.findLast((change) => change.node === node && change.row <= before.row && change.after !== 'stored')?.after === 'visible';
  const nodes = replicasOf(key).filter(isNew);
  const finished = builder.index.lastRowOfKind(op, TRACE_FINISHED);
  const claim = claimCopies(life, nodes, 'visible', after.atUs);
  if (finished > before.row && finished <= after.row && status === 'ok') {
    const tookUs = builder.timeUs(finished) - builder.timeUs(builder.index.rowsOfOperation(op)[0] ?? finished);
    return [clause('{op:command} was acknowledged after {tookUs:time}', { op, tookUs }, { kind: 'time', op, tookUs })];
  }
  if (nodes.length === 0) return [];
  if (status !== 'ok' && (life.firstEffect?.row ?? 0) > before.row) {
    const template =
      finished === 0 || finished > after.row
        ? '{op:command} took effect on {nodes:nodes}, although it was still pending'
        : '{op:command} took effect on {nodes:nodes}, although its outcome was unknown';
    return [clause(template, { op, nodes }, claim)];
  }
  const missed = nodes.filter(
    (node) => life.changes.find((change) => change.node === node) === changes.find((change) => change.node === node),
  );
  const obstacles = findReplicationObstacles(builder, life.origin, missed, changes[0]?.row ?? after.row);
  const commands = [...new Set(obstacles.map(({ fault }) => fault.command))];
  if (commands.length === 0 || obstacles.length < nodes.length) return [clause(CAUGHT_UP, { nodes, ops: [op] }, claim)];
  const claims = describeObstacles(builder, obstacles).flatMap(claimsOf);
  return [
    clause(
      `${CAUGHT_UP}, which {nodes?it|they} had missed because of {commands:command}`,
      { nodes, ops: [op], commands },
      claim,
      ...claims,
    ),
  ];
}

/** Tells the writes on which the same nodes caught up, for the same reason, in one clause. */
function mergeCatchUps(gains: readonly Clause[]): readonly Clause[] {
  return [...groupBy(gains, ({ template, facts: { ops: _, ...others } }) => JSON.stringify([template, others])).values()].map((same) => {
    const ops = same.flatMap(({ facts }) => (facts['ops'] ?? []) as readonly OpId[]).slice(-MAX_WRITES);
    const { template, facts } = same[0] as Clause;
    return clause(template, { ...facts, ops }, ...same.flatMap(claimsOf));
  });
}

/** Says why some replicas still lack the key's latest write after a wait. */
function describeDivergence(builder: ExplanationBuilder, lives: readonly WriteLife[], key: string): readonly Clause[] {
  const { after, replicasOf, repairCommand } = builder.context.facts;
  const lackOf = (life: WriteLife): readonly MachineId[] =>
    replicasOf(key).filter((node) => (life.stateOn(node, after.row) ?? 'hinted') === 'hinted');
  const life = lives.findLast(
    (each) => each.write.key === key && each.nodesWith(['visible'], after.row).length > 0 && lackOf(each).length > 0,
  );
  const holder = life?.nodesWith(['visible'], after.row)[0];
  if (life === undefined || holder === undefined) return [];
  const nodes = lackOf(life);
  const facts = { nodes, op: life.write.op };
  const lack = clause('{nodes:nodes} still lacked {op:command}', facts, claimCopies(life, nodes, 'missing', after.atUs));
  const option = builder.context.defaults?.find(({ when }) => when === 'diverged');
  if (option !== undefined) return [lack, describeDefault(option)];
  const obstacles = findReplicationObstacles(builder, { node: holder, row: after.row }, nodes, after.row, after.atUs);
  if (obstacles.length > 0) return [withObstacles(builder, lack, nodes, obstacles)];
  return [repairCommand === undefined ? lack : clause('{lack:clause}, which {repairCommand:code} would copy', { lack, repairCommand })];
}
