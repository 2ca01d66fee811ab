import type { MachineId } from '../../core/ids.ts';
import { NO_OP } from '../../core/ids.ts';
import { TRACE_FAULT } from '../../sim/trace.ts';
import { findSurvivedElection } from '../facts/elections.ts';
import { sourcesOf } from '../facts/reading.ts';
import { findReplicationObstacles, findRoute, findUnappliedWriteEvents } from '../facts/replication.ts';
import type { Reading } from '../facts/run-facts.ts';
import { lifeOf } from '../facts/run-facts.ts';
import type { CopyChange, WriteLife } from '../facts/write-life.ts';
import type { IndexedRun } from '../indexed-run.ts';
import type { Clause } from '../text/clause.ts';
import { clause, condenseClauses } from '../text/clause.ts';
import { findOperationReasons, summarizeReasons } from '../trace/protocol-decisions.ts';
import type { OperationToExplain } from '../types.ts';
import { SLOW_OPERATION_US } from '../types.ts';
import { describeTakeover } from './cluster-state.ts';
import { claimCopies, describeLateCommit } from './copies.ts';

// How the replicas that served a read came to have its value. If `isIntroduced`, the previous
// sentence has named the only source.

const nameWrite = ({ write }: WriteLife, isIntroduced: boolean): Clause =>
  isIntroduced ? clause('it') : clause('{op:command}', { op: write.op });

/** The changes that gave the replicas that served a read a copy in one of these states. */
function findGains(
  { replicas, row }: Reading,
  life: WriteLife,
  states: readonly CopyChange['after'][] = ['visible'],
): readonly CopyChange[] {
  return replicas.flatMap(
    (node) =>
      life.changes.findLast((change) => change.node === node && change.row <= row && states.includes(change.after)) ??
      [],
  );
}

/** Reports the last copy that was made by a repair or by an operator's command. */
export function describeRoutes(
  run: IndexedRun,
  { op: read, reading, facts: { adminCommands } }: OperationToExplain,
  isIntroduced: boolean = false,
): readonly Clause[] {
  if (reading === undefined) return [];
  const describeGain = (life: WriteLife, gain: CopyChange): readonly Clause[] => {
    const op = run.index.trace.op(gain.row);
    const route = findRoute(run, gain)?.name;
    const facts = { node: gain.node, write: nameWrite(life, isIntroduced), op, route: route ?? '' };
    const isOtherCommand = gain.isExact && op !== NO_OP && op !== life.write.op;
    if (route === undefined)
      return isOtherCommand && gain.before === undefined && adminCommands.includes(op)
        ? [clause('{node:each} got {write:clause} through {op:command}', facts)]
        : [];
    const trigger =
      lifeOf(run.context.facts, op) === undefined ? '{op:command}' : 'the read that preceded {op:command}';
    const during = op === read ? ' during this operation' : `, triggered by ${trigger}`;
    return [clause(`{node:each} got {write:clause} by {route}${isOtherCommand ? during : ''}`, facts)];
  };
  // A fallback answers from the copies that it keeps as hints.
  const routes = condenseClauses(
    sourcesOf(reading).flatMap((life) =>
      findGains(reading, life, ['visible', 'hinted']).flatMap((gain) => describeGain(life, gain)),
    ),
  );
  // The read found the value where an earlier command had put it, before repairing any other replica.
  const earlier = routes.filter(({ facts }) => facts['op'] !== read);
  return (earlier.length > 0 ? earlier : routes).slice(-1);
}

/** Reports the replicas that served a read without having the write that it returned. */
export function describeDisagreement(run: IndexedRun, reading: Reading, isIntroduced: boolean): readonly Clause[] {
  const [life, ...others] = sourcesOf(reading);
  if (life === undefined || others.length > 0 || life.changes.some(({ isExact }) => !isExact)) return [];
  const { replicas, row } = reading;
  const lacking = replicas.filter((node) => life.stateOn(node, row) === undefined);
  const holders = replicas.filter((node) => life.stateOn(node, row) === 'visible');
  if (lacking.length === 0 || holders.length === 0) return [];
  const facts = { lacking, holders, write: nameWrite(life, isIntroduced) };
  return [
    clause(
      '{lacking:nodes} lacked {write:clause}, but the read also reached {holders:nodes}, which had it',
      facts,
      claimCopies(life, lacking, 'missing', run.timeUs(row)),
    ),
  ];
}

/** Reports the election that the only source came through, if the write was at stake in it. */
export function describeSurvivedElection(run: IndexedRun, reading: Reading): readonly Clause[] {
  const [life] = sourcesOf(reading);
  const election = life && findSurvivedElection(run, life, reading.row);
  if (life === undefined || election === undefined || life.changes.some(({ isExact }) => !isExact)) return [];
  const { leader, vacancyRow, safeguards } = election;
  const lateCommit = describeLateCommit(run, life, reading.row);
  if (lateCommit.length > 0) return lateCommit;
  const wasMissed = reading.replicas.some((node) => life.stateOn(node, vacancyRow) === undefined);
  if (!wasMissed || safeguards.length === 0) return [];
  const claim = claimCopies(life, [leader.node], 'held', run.timeUs(leader.takeoverRow));
  return [
    ...summarizeReasons(run, safeguards).slice(-2),
    clause('{node:node} had the write when it took over', { node: leader.node }, claim),
  ];
}

/** Reports that a read of several replicas was bound to meet its only source, because the two quorums overlap. */
export function describeOverlap(run: IndexedRun, reading: Reading | undefined): readonly Clause[] {
  const [life, otherSource] = sourcesOf(reading);
  if (reading === undefined || life?.write.status !== 'ok' || otherSource !== undefined) return [];
  const { trace } = run.index;
  const acknowledgement = findOperationReasons(run, life.write.op, ['answered'])
    .map((row) => trace.because(row))
    .findLast(({ rule }) => rule.holders !== undefined);
  const writers = [acknowledgement?.facts[acknowledgement.rule.holders ?? ''] ?? []].flat() as readonly MachineId[];
  const replicas = run.context.facts.replicasOf(life.write.key);
  const shared = reading.replicas.filter((node) => writers.includes(node));
  const isStrict = [...writers, ...reading.replicas].every((node) => replicas.includes(node));
  const [w, r, n] = [writers.length, reading.replicas.length, replicas.length];
  if (!isStrict || w + r <= n || w === n || r === n || shared.length === 0) return [];
  return [
    clause('its write quorum and the read quorum overlap in {shared:nodes}, because {w} + {r} > {n}', {
      shared,
      w,
      r,
      n,
    }),
  ];
}

/** The rule by which a write was acknowledged, if that had waited until the node showed the write. */
function describeAwaitedCopy(run: IndexedRun, life: WriteLife, node: MachineId): readonly Clause[] {
  const { trace } = run.index;
  const rows = findOperationReasons(run, life.write.op, ['answered']).filter((row) => {
    const { rule, facts } = trace.because(row);
    return [facts[rule.holders ?? '']].flat().includes(node) && life.stateOn(node, row) === 'visible';
  });
  return node === life.origin?.node ? [] : summarizeReasons(run, rows).slice(-1);
}

export function describeDisturbances(run: IndexedRun, reading: Reading, isIntroduced: boolean): readonly Clause[] {
  const sentences = sourcesOf(reading).flatMap((life) =>
    findGains(reading, life).flatMap(({ node }) =>
      describeDisturbedCopy(run, life, node, reading.row, nameWrite(life, isIntroduced)),
    ),
  );
  const [life, otherSource] = sourcesOf(reading);
  const [node, otherReplica] = reading.replicas;
  const isSingleCopy =
    life !== undefined && node !== undefined && otherSource === undefined && otherReplica === undefined;
  const awaited = isSingleCopy ? describeAwaitedCopy(run, life, node) : [];
  const found = [...awaited, ...condenseClauses(sentences).slice(-1)];
  return found.length > 0 || life === undefined ? found : describeRecovery(run, life, reading.row);
}

/** Reports that the cluster has elected a leader since the write, once the network had healed. */
function describeRecovery(run: IndexedRun, life: WriteLife, row: number): readonly Clause[] {
  const leader = findSurvivedElection(run, life, row)?.leader;
  const { trace, faults } = run.index;
  const last = faults.findLast((each) => each < (leader?.takeoverRow ?? 0));
  if (leader === undefined || last === undefined || trace.fault(last).rules?.length !== 0) return [];
  return [
    clause('after {command:command}, {takeover:clause}', {
      command: trace.fault(last).command,
      takeover: describeTakeover(run, leader, 'had become'),
    }),
  ];
}

/** Reports a fault or failover that a node's copy of a write came through. */
function describeDisturbedCopy(
  run: IndexedRun,
  life: WriteLife,
  node: MachineId,
  row: number,
  write: Clause,
): readonly Clause[] {
  const { faults, index, context } = run;
  const { origin } = life;
  const gain = life.changes.findLast(
    (change) => change.node === node && change.row <= row && change.before === undefined,
  );
  if (origin === undefined || gain?.isExact !== true) return [];
  const say = (template: string, command: number): readonly Clause[] => [
    clause(template, { node, write, command }, claimCopies(life, [node], 'held', gain.atUs)),
  ];

  const drop = life.dropsBy(row).find((each) => each.node === node);
  if (drop !== undefined)
    return drop.isExact && index.trace.kind(drop.row) === TRACE_FAULT
      ? say(
          '{node:each} had lost {write:clause} in {command:command}, and got it back later',
          index.trace.fault(drop.row).command,
        )
      : [];
  const [obstacle] =
    gain.atUs - origin.atUs < SLOW_OPERATION_US ? [] : findReplicationObstacles(run, origin, [node], gain.row);
  if (obstacle?.fault.delayUs === Number.POSITIVE_INFINITY)
    return say(
      '{node:each} had missed {write:clause} because of {command:command}, but had caught up since',
      obstacle.fault.command,
    );
  if (obstacle !== undefined)
    return say(
      '{node:each} had received {write:clause} after a delay caused by {command:command}',
      obstacle.fault.command,
    );
  const [wait] =
    node === origin.node
      ? []
      : summarizeReasons(run, findUnappliedWriteEvents(run, life.write.op, [node])).filter(
          ({ rule }) => rule?.prominence === 'major',
        );
  if (wait !== undefined) return [clause('at first, {wait:clause}', { wait })];
  const outage = faults
    .during(node, gain.row, row)
    .findLast(
      ({ kind, row: start, process }) =>
        (kind === 'down' || kind === 'off') && start > gain.row && process === undefined,
    );
  if (outage?.kind === 'off')
    return say('{node:each} had flushed {write:clause} to disk before {command:command}', outage.command);
  if (outage !== undefined) {
    const isTotal = context.facts
      .replicasOf(life.write.key)
      .every((replica) => faults.injectedBy(outage.command)?.nodes.includes(replica));
    return say(
      `{node:each} kept {write:clause} through {command:command}${isTotal ? ': unlike a power loss, a crash spares even unflushed disk writes' : ''}`,
      outage.command,
    );
  }
  const takeover = context.facts.leadership
    .leadersAt(row)
    .find((period) => period.node === node && period.takeoverRow > gain.row && node !== origin.node);
  if (takeover !== undefined)
    return [
      clause('{takeover:clause} after receiving {write:clause}', {
        takeover: describeTakeover(run, takeover, 'became'),
        write,
      }),
    ];
  const [cut] =
    node === origin.node ? [] : faults.outages(origin.node, node, row, row).filter((fault) => fault.row > gain.row);
  return cut === undefined ? [] : say('{node:each} had received {write:clause} before {command:command}', cut.command);
}
